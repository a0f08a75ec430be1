// Holds the data of one batch, and checks that an answer has the requested form. All received bytes
// are in one buffer, in order of arrival, and items store offsets into it. So a batch of thousands
// of shares needs only a few allocations.
#include "dht/sync/batch.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/collections/sorted.h"
#include "node/base/memory.h"
#include "node/coin/pow/sha256.h"

#define ID_SIZE sizeof(struct hash256)

struct batch *sync_batch_new(uint64_t serial)
{
    struct batch *batch = memory_new(1, sizeof *batch);
    batch->serial = serial;
    batch->bytes = buffer_init(BATCH_BYTES_MAX);
    return batch;
}

static void forget_bytes(struct batch *batch)
{
    buffer_clear(&batch->bytes);
    free(batch->items);
    batch->items = nullptr;
    batch->items_count = 0;
    batch->missing_count = 0;
    free(batch->side_bodies);
    batch->side_bodies = nullptr;
    batch->side_bodies_count = 0;
    for (size_t i = 0; i < batch->links_count; i++)
        batch->bodies[i].size = 0;
}

void sync_batch_free(struct batch *batch)
{
    if (batch == nullptr)
        return;
    forget_bytes(batch);
    free(batch);
}

size_t sync_batch_memory(const struct batch *batch)
{
    return sizeof *batch + batch->bytes.capacity +
           (batch->items_count + batch->side_bodies_count) * sizeof *batch->items;
}

// False if the body is malformed.
static bool read_body(const uint8_t *bytes, size_t size, const uint8_t **ids, size_t *count)
{
    struct reader reader = reader_init(bytes, size);
    uint64_t ids_count = read_varint(&reader);
    if (reader.failed || ids_count > size / ID_SIZE)
        return false;
    *count = (size_t)ids_count;
    *ids = read_view(&reader, *count * ID_SIZE);
    return reader_is_done(&reader);
}

size_t sync_batch_missing(const struct batch *batch, struct hash256 *ids)
{
    const struct item *items = batch->items;
    size_t items_count = batch->items_count;
    size_t count = 0;
    if (batch->stage == BATCH_WANTS_BODIES) {
        items = batch->bodies;
        items_count = batch->links_count;
    } else if (batch->stage == BATCH_WANTS_SIDE_BODIES) {
        items = batch->side_bodies;
        items_count = batch->side_bodies_count;
    }
    for (size_t i = 0; i < items_count && count < PEER_GET_IDS_MAX; i++) {
        if (items[i].size == 0)
            ids[count++] = items[i].id;
    }
    return count;
}

struct item *sync_batch_find_share(const struct batch *batch, const struct hash256 *id)
{
    struct item key = {.id = *id};
    if (batch->items_count == 0)
        return nullptr;
    return bsearch(&key, batch->items, batch->items_count, sizeof key, sorted_compare_hashes);
}

bool sync_batch_has_share_of(const struct batch *batch, uint32_t peer)
{
    for (size_t i = 0; i < batch->items_count; i++) {
        if (batch->items[i].peer == peer)
            return true;
    }
    return false;
}

static bool keep(struct batch *batch, struct item *item, struct bytes_view bytes, uint32_t peer)
{
    if (!buffer_reserve(&batch->bytes, bytes.size))
        return false;
    item->offset = (uint32_t)batch->bytes.size;
    item->size = (uint32_t)bytes.size;
    item->peer = peer;
    write_bytes(&batch->bytes, bytes.data, bytes.size);
    return true;
}

static struct item *find_body(struct batch *batch, const struct hash256 *id)
{
    bool is_side = batch->stage == BATCH_WANTS_SIDE_BODIES;
    struct item *bodies = is_side ? batch->side_bodies : batch->bodies;
    for (size_t i = 0; i < (is_side ? batch->side_bodies_count : batch->links_count); i++) {
        if (hash_equal(&bodies[i].id, id))
            return &bodies[i];
    }
    return nullptr;
}

bool sync_batch_add_bodies(struct batch *batch, const struct peer_message *message, uint32_t peer,
                           size_t *added)
{
    struct bytes_view bytes;
    const uint8_t *ids;
    size_t offset = 0;
    size_t count = 0;
    for (*added = 0; peer_item_next(message, &offset, &bytes); count++) {
        if (count == peer_ids_count(&message->ids))
            return false;
        struct hash256 id = peer_id_at(&message->ids, count);
        struct item *body = find_body(batch, &id);
        size_t ids_count;
        if (body == nullptr || !read_body(bytes.data, bytes.size, &ids, &ids_count))
            return false;
        if (body->size == 0 && keep(batch, body, bytes, peer))
            (*added)++;
    }
    return count == peer_ids_count(&message->ids);
}

bool sync_batch_add_shares(struct batch *batch, const struct peer_message *message, uint32_t peer,
                           size_t *added)
{
    struct bytes_view bytes;
    size_t offset = 0;
    *added = 0;
    while (peer_item_next(message, &offset, &bytes)) {
        struct hash256 id;
        if (!peer_share_id(&bytes, &id))
            return false;
        struct item *item = sync_batch_find_share(batch, &id);
        if (item == nullptr)
            return false;
        if (item->size > 0 || !keep(batch, item, bytes, peer))
            continue;
        batch->missing_count--;
        (*added)++;
    }
    return true;
}

size_t sync_batch_grains(const struct batch *batch, size_t link, const uint8_t **ids)
{
    const struct item *body = &batch->bodies[link];
    size_t count = 0;
    // This cannot fail, because the body was checked when it arrived.
    (void)read_body(batch->bytes.data + body->offset, body->size, ids, &count);
    return count;
}

// Number of links, at least one, whose shares fit into one batch.
static size_t links_that_fit(const struct batch *batch, size_t *shares_count)
{
    size_t links = 0;
    *shares_count = 0;
    while (links < batch->links_count) {
        const uint8_t *ids;
        size_t count = 1 + sync_batch_grains(batch, links, &ids);
        if (links > 0 && *shares_count + count > BATCH_SHARES_MAX)
            break;
        *shares_count += count;
        links++;
    }
    return links;
}

static size_t list_link(struct batch *batch, size_t link, const struct fetching *fetching,
                        size_t count)
{
    const struct network_chain *chain = fetching->chain;
    const uint8_t *ids = nullptr;
    size_t ids_count =
        batch->heights[link] > fetching->bodies_only_to ? sync_batch_grains(batch, link, &ids) : 0;
    batch->items[count++] = (struct item){.id = batch->bodies[link].id};
    for (size_t i = 0; i < ids_count; i++) {
        struct item item = {.size = 0};
        memcpy(item.id.bytes, ids + i * ID_SIZE, ID_SIZE);
        if (!chain->has_share(chain->context, &item.id))
            batch->items[count++] = item;
    }
    return count;
}

void sync_batch_list_shares(struct batch *batch, const struct fetching *fetching)
{
    size_t shares_max;
    size_t count = 0;
    assert(batch->links_count > 0);
    batch->links_now = links_that_fit(batch, &shares_max);
    batch->items = memory_new(shares_max, sizeof *batch->items);
    for (size_t i = 0; i < batch->links_now; i++)
        count = list_link(batch, i, fetching, count);
    qsort(batch->items, count, sizeof *batch->items, sorted_compare_hashes);
    for (size_t i = 0; i < count; i++) {
        size_t last = batch->items_count;
        if (last == 0 || !hash_equal(&batch->items[last - 1].id, &batch->items[i].id))
            batch->items[batch->items_count++] = batch->items[i];
    }
    batch->missing_count = batch->items_count;
    batch->stage = BATCH_WANTS_SHARES;
}

// Requesting these bodies later would delay all batches by a round trip for each side link.
void sync_batch_list_side_bodies(struct batch *batch, const struct fetching *fetching)
{
    const struct network_chain *chain = fetching->chain;
    size_t most = sync_side_count(fetching, MISSING_BODY);
    size_t capacity = 0;
    batch->stage = BATCH_WANTS_SIDE_BODIES;
    for (size_t i = 0; chain->side_anchor != nullptr && i < batch->items_count; i++) {
        const struct item *item = &batch->items[i];
        const struct bytes_view share = {batch->bytes.data + item->offset, item->size};
        struct hash256 id;
        if (batch->side_bodies_count == most || !chain->side_anchor(fetching->proof, &share, &id) ||
            chain->has_link(chain->context, &id) || find_body(batch, &id) != nullptr)
            continue;
        MEMORY_APPEND(batch->side_bodies, batch->side_bodies_count, capacity,
                      (struct item){.id = id});
    }
    if (batch->side_bodies_count == 0)
        batch->stage = BATCH_RECEIVED;
}

void sync_batch_suspect(struct batch *batch, size_t link)
{
    const struct item *body = &batch->bodies[link];
    if (batch->suspects_count == FAILURES_MAX)
        return;
    struct suspect *suspect = &batch->suspects[batch->suspects_count++];
    suspect->peer = body->peer;
    suspect->link = body->id;
    suspect->hash = sha256_once(batch->bytes.data + body->offset, body->size);
}

// The suspect is compared with the stored body. The batch's latest copy would prove nothing,
// because the link may have received its body in another way. If the disk has not returned the
// stored body yet, the suspect counts as correct.
bool sync_suspect_is_false(const struct suspect *suspect, const struct network_chain *chain)
{
    struct hash256 hash = suspect->hash;
    struct buffer body = buffer_init(CHAIN_BODY_MAX);
    if (chain->has_link(chain->context, &suspect->link) &&
        chain->body_bytes(chain->context, &suspect->link, &body) == FOUND_YES)
        hash = sha256_once(body.data, body.size);
    buffer_clear(&body);
    return !hash_equal(&hash, &suspect->hash);
}

bool sync_batch_find_missing(const struct batch *batch, size_t *link)
{
    for (size_t i = 0; i < batch->links_now; i++) {
        const uint8_t *ids = nullptr;
        size_t count = sync_batch_grains(batch, i, &ids);
        for (size_t k = 0; k < count; k++) {
            struct hash256 id;
            memcpy(id.bytes, ids + k * ID_SIZE, ID_SIZE);
            const struct item *item = sync_batch_find_share(batch, &id);
            *link = i;
            if (item != nullptr && item->size == 0)
                return true;
        }
    }
    return false;
}

void sync_batch_reset(struct batch *batch, const struct network_chain *chain)
{
    size_t kept = 0;
    for (size_t i = 0; i < batch->links_count; i++) {
        if (chain->has_link(chain->context, &batch->bodies[i].id))
            continue;
        batch->bodies[kept] = batch->bodies[i];
        batch->heights[kept] = batch->heights[i];
        kept++;
    }
    forget_bytes(batch);
    batch->links_count = kept;
    batch->links_now = 0;
    batch->stage = BATCH_WANTS_BODIES;
    batch->link = 0;
    batch->grain = 0;
}
