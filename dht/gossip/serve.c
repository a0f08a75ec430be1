#include "dht/gossip/serve.h"

#include <assert.h>
#include <stdlib.h>
#include "node/base/memory.h"

// Cost of looking up an id, in bytes of the limit, whether or not it is found. So requests for
// unknown ids are not cheaper.
#define COST_REQUEST 1024
#define COST_ID      64

#define AGAIN_MS 100 // until the next attempt if the disk did not respond in time

static const struct token_limit bytes_allowed = {
    .count = SERVE_BYTES_SECOND, .per_ms = 1000, .burst = SERVE_BURST};

bool serve_is_allowed(struct token_bucket *bucket, struct now now, struct mono_time *when)
{
    return token_bucket_is_ready(bucket, &bytes_allowed, now.mono, when);
}

// Keeps as many skeletons as fit into an answer.
static void cut_links(struct buffer *items)
{
    struct reader reader = reader_init(items->data, items->size);
    size_t most = PEER_ANSWER_BYTES_MAX - PEER_ANSWER_OVERHEAD - sizeof(struct hash256);
    size_t size = 0;
    while (reader.left > 0 && !reader.failed) {
        read_view(&reader, read_u16(&reader));
        if (items->size - reader.left > most)
            break;
        size = items->size - reader.left;
    }
    items->size = size;
}

// Collects the first requested objects that are stored and fit into one answer. Bodies are sent
// with their ids, as a body does not contain the id of its share.
static void find_objects(const struct network_chain *chain, const struct peer_message *request,
                         struct peer_message *answer, struct buffer *items, struct buffer *ids)
{
    bool is_bodies = request->type == PEER_GET_BODIES;
    size_t size_max = PEER_ANSWER_BYTES_MAX - PEER_ANSWER_OVERHEAD;
    struct buffer object;
    buffer_init(&object, is_bodies ? CHAIN_BODY_MAX : CHAIN_SHARE_MAX);
    for (size_t i = 0; i < peer_ids_count(&request->ids); i++) {
        struct hash256 id;
        peer_id_at(&request->ids, i, &id);
        buffer_reset(&object);
        bool is_here = is_bodies ? chain->body_bytes(chain->context, &id, &object)
                                 : chain->share_bytes(chain->context, &id, &object);
        if (!is_here || object.failed || object.size == 0)
            continue;
        size_t needed = object.size + sizeof(uint32_t) + (is_bodies ? sizeof id : 0);
        if (items->size + ids->size + needed > size_max)
            break;
        peer_item_write(answer->type, object.data, object.size, items);
        if (is_bodies)
            write_bytes(ids, id.bytes, sizeof id.bytes);
    }
    buffer_clear(&object);
}

static void find_loose(const struct network_chain *chain, struct buffer *ids)
{
    if (chain->loose == NULL)
        return;
    struct hash256 *found = memory_resize(NULL, PEER_LOOSE_IDS_MAX, sizeof *found);
    size_t count = chain->loose(chain->context, found, PEER_LOOSE_IDS_MAX);
    write_bytes(ids, found, count * sizeof *found);
    free(found);
}

// False if the message is not a GET_ request.
static bool find(const struct network_chain *chain, const struct peer_message *request,
                 struct peer_message *answer, struct buffer *items, struct buffer *ids)
{
    const struct locator locator = {(const struct hash256 *)request->ids.data,
                                    peer_ids_count(&request->ids)};
    if (request->type == PEER_GET_LINKS) {
        chain->links_after(chain->context, &locator, request->max, &answer->from, items);
        cut_links(items);
    } else if (request->type == PEER_GET_HEADERS)
        chain->headers_after(chain->context,
                             hash_is_zero(&request->wanted) ? NULL : &request->wanted, &locator,
                             request->max, items);
    else if (request->type == PEER_GET_BODIES || request->type == PEER_GET_SHARES)
        find_objects(chain, request, answer, items, ids);
    else if (request->type == PEER_GET_LOOSE)
        find_loose(chain, ids);
    else
        return false;
    if (items->failed || ids->failed) { // too large: answer as if nothing were found
        buffer_reset(items);
        buffer_reset(ids);
    }
    return true;
}

bool serve_answer(const struct network_chain *chain, const struct peer_message *request,
                  struct token_bucket *bucket, enum peer_message_type *type, struct buffer *out)
{
    struct peer_message answer = {.type = peer_message_answer(request->type),
                                  .request = request->request};
    uint64_t reads_refused = chain_reads_refused(chain);
    size_t before = out->size;
    struct buffer items;
    struct buffer ids;
    buffer_init(&items, CHAIN_SKELETONS_MAX * (2 + CHAIN_SKELETON_MAX));
    buffer_init(&ids, PEER_LOOSE_IDS_MAX * sizeof(struct hash256));
    bool is_request = find(chain, request, &answer, &items, &ids);
    bool is_late = chain_reads_refused(chain) != reads_refused;
    if (is_late) {
        double left = token_bucket_left(bucket, &bytes_allowed, bucket->at);
        token_bucket_charge(bucket, &bytes_allowed, left + SERVE_BYTES_SECOND / 1000.0 * AGAIN_MS);
    } else if (is_request) {
        answer.items = (struct bytes_view){items.data, items.size};
        answer.ids = (struct bytes_view){ids.data, ids.size};
        peer_message_encode(&answer, out);
        size_t cost = COST_REQUEST + COST_ID * peer_ids_count(&request->ids) + out->size - before;
        token_bucket_charge(bucket, &bytes_allowed, (double)cost);
        *type = answer.type;
    }
    buffer_clear(&items);
    buffer_clear(&ids);
    return is_request && !is_late;
}
