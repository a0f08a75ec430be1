#include "dht/gossip/serve.h"

#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/pow/sha256.h"

// Cost of looking up an id, in bytes of the limit, whether or not it is found. So requests for
// unknown ids are not cheaper.
#define COST_REQUEST 1024
#define COST_ID      64

#define ITEMS_SIZE_MAX (PEER_ANSWER_BYTES_MAX - PEER_ANSWER_OVERHEAD)
#define HEADER_PREV_AT 4
// Assumed sizes of objects that the disk has not returned yet.
#define SHARE_SIZE_GUESSED 400
#define BODY_SIZE_GUESSED  4096

struct serve_draft {
    struct buffer items;
    struct buffer ids;
    struct hash256 from; // of skeletons
    size_t ids_done;     // requested ids that need no further read
    size_t ids_asked;    // requested ids that were read at least once
};

static const struct token_limit bytes_allowed = {
    .count = SERVE_BYTES_SECOND, .per_ms = 1000, .burst = SERVE_BURST};

bool serve_is_allowed(struct serve *serve, struct now now, struct mono_time *when)
{
    return token_bucket_is_ready(&serve->bytes, &bytes_allowed, now.mono, when);
}

static enum found read_object(const struct network_chain *chain, const struct peer_message *request,
                              size_t index, struct buffer *object)
{
    struct hash256 id = peer_id_at(&request->ids, index);
    buffer_reset(object);
    return request->type == PEER_GET_BODIES ? chain->body_bytes(chain->context, &id, object)
                                            : chain->share_bytes(chain->context, &id, object);
}

// Starts the disk reads of all remaining objects together, so that the answer does not wait for
// them one by one.
static void read_ahead(const struct network_chain *chain, const struct peer_message *request,
                       struct serve_draft *draft, struct buffer *object)
{
    if (draft->ids_asked > draft->ids_done)
        return;
    size_t guessed = request->type == PEER_GET_BODIES ? BODY_SIZE_GUESSED : SHARE_SIZE_GUESSED;
    size_t size = draft->items.size;
    size_t i = draft->ids_done + 1;
    for (; i < peer_ids_count(&request->ids) && size < ITEMS_SIZE_MAX; i++)
        size += read_object(chain, request, i, object) == FOUND_LATER ? guessed : object->size;
    draft->ids_asked = i;
}

// Collects the first requested objects that are stored and fit into one answer. Bodies are sent
// with their ids, as a body does not contain the id of its share.
static enum found find_objects(const struct network_chain *chain,
                               const struct peer_message *request, struct serve_draft *draft)
{
    size_t id_size = request->type == PEER_GET_BODIES ? sizeof(struct hash256) : 0;
    enum found found = FOUND_YES;
    struct buffer object =
        buffer_init(request->type == PEER_GET_BODIES ? CHAIN_BODY_MAX : CHAIN_SHARE_MAX);
    for (; draft->ids_done < peer_ids_count(&request->ids); draft->ids_done++) {
        found = read_object(chain, request, draft->ids_done, &object);
        if (found == FOUND_LATER) {
            read_ahead(chain, request, draft, &object);
            break;
        }
        if (found == FOUND_NO || object.failed || object.size == 0)
            continue;
        size_t needed = object.size + sizeof(uint32_t) + id_size;
        if (draft->items.size + draft->ids.size + needed > ITEMS_SIZE_MAX)
            break;
        peer_item_write(peer_message_answer(request->type), object.data, object.size,
                        &draft->items);
        write_bytes(&draft->ids, request->ids.data + draft->ids_done * id_size, id_size);
    }
    buffer_clear(&object);
    return found;
}

// Appends skeletons or headers. *from is the id of the item before the first new one; it stays
// unchanged if there is none.
static enum found read_after(const struct network_chain *chain, const struct peer_message *request,
                             const struct locator *locator, struct serve_draft *draft,
                             struct hash256 *from)
{
    struct buffer *items = &draft->items;
    const struct peer_message have = {.type = peer_message_answer(request->type),
                                      .items = {items->data, items->size}};
    size_t count_max = request->max - peer_items_count(&have);
    if (request->type == PEER_GET_LINKS) {
        struct hash256 common;
        enum found found = chain->links_after(chain->context, locator, count_max, &common, items);
        if (found != FOUND_LATER || items->size > have.items.size)
            *from = common;
        return found;
    }
    const struct hash256 *wanted = hash_is_zero(&request->wanted) ? nullptr : &request->wanted;
    enum found found = chain->headers_after(chain->context, wanted, locator, count_max, items);
    if (items->size >= have.items.size + CHAIN_HEADER_SIZE)
        memcpy(from->bytes, items->data + have.items.size + HEADER_PREV_AT, sizeof from->bytes);
    return found;
}

// The id of the last skeleton or header of a draft. False if it has none.
static bool last_id(const struct serve_draft *draft, enum peer_message_type type,
                    struct hash256 *id)
{
    const struct peer_message have = {.type = type,
                                      .items = {draft->items.data, draft->items.size}};
    const uint8_t *header = nullptr;
    struct bytes_view item;
    for (size_t offset = 0; peer_item_next(&have, &offset, &item);)
        header = peer_item_header(type, &item);
    if (header != nullptr)
        sha256d_80(header, id);
    return header != nullptr;
}

// Continues after the last item of the draft, and begins again if the best chain has left it.
static enum found find_chain(const struct network_chain *chain, const struct peer_message *request,
                             struct serve_draft *draft)
{
    struct hash256 last;
    if (last_id(draft, peer_message_answer(request->type), &last)) {
        struct hash256 from = last;
        enum found found = read_after(chain, request, &(struct locator){&last, 1}, draft, &from);
        if (hash_equal(&from, &last))
            return found;
    }
    const struct locator locator = {(const struct hash256 *)request->ids.data,
                                    peer_ids_count(&request->ids)};
    buffer_reset(&draft->items);
    return read_after(chain, request, &locator, draft, &draft->from);
}

static void find_loose(const struct network_chain *chain, struct buffer *ids)
{
    if (chain->loose == nullptr)
        return;
    struct hash256 *found = memory_resize(nullptr, PEER_LOOSE_IDS_MAX, sizeof *found);
    size_t count = chain->loose(chain->context, found, PEER_LOOSE_IDS_MAX);
    write_bytes(ids, found, count * sizeof *found);
    free(found);
}

// Fills the draft. False while a read waits for the disk.
static bool complete(const struct network_chain *chain, const struct peer_message *request,
                     struct serve_draft *draft)
{
    if (request->type == PEER_GET_LINKS || request->type == PEER_GET_HEADERS)
        return find_chain(chain, request, draft) != FOUND_LATER;
    if (request->type != PEER_GET_LOOSE)
        return find_objects(chain, request, draft) != FOUND_LATER;
    find_loose(chain, &draft->ids);
    return true;
}

static struct serve_draft *draft_new(enum peer_message_type type)
{
    struct serve_draft *draft = memory_new(1, sizeof *draft);
    draft->items = buffer_init(ITEMS_SIZE_MAX - (type == PEER_GET_LINKS ? sizeof draft->from : 0));
    draft->ids = buffer_init(PEER_LOOSE_IDS_MAX * sizeof(struct hash256));
    return draft;
}

static void draft_end(struct serve *serve, size_t ids_count, size_t size)
{
    token_bucket_charge(&serve->bytes, &bytes_allowed,
                        (double)(COST_REQUEST + COST_ID * ids_count + size));
    buffer_clear(&serve->draft->items);
    buffer_clear(&serve->draft->ids);
    free(serve->draft);
    serve->draft = nullptr;
}

void serve_drop_draft(struct serve *serve)
{
    if (serve->draft != nullptr)
        draft_end(serve, 0, PEER_ANSWER_BYTES_MAX);
}

enum found serve_answer(const struct network_chain *chain, const struct peer_message *request,
                        struct serve *serve, enum peer_message_type *type, struct buffer *out)
{
    struct peer_message answer = {.type = peer_message_answer(request->type),
                                  .request = request->request};
    if (answer.type == PEER_TYPES_END)
        return FOUND_NO;
    if (serve->draft == nullptr)
        serve->draft = draft_new(request->type);
    struct serve_draft *draft = serve->draft;
    if (!complete(chain, request, draft))
        return FOUND_LATER;
    answer.from = draft->from;
    if (!draft->items.failed && !draft->ids.failed) { // else too large: as if nothing were found
        answer.items = (struct bytes_view){draft->items.data, draft->items.size};
        answer.ids = (struct bytes_view){draft->ids.data, draft->ids.size};
    }
    size_t before = out->size;
    peer_message_encode(&answer, out);
    *type = answer.type;
    draft_end(serve, peer_ids_count(&request->ids), out->size - before);
    return FOUND_YES;
}
