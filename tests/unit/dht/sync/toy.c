#include "tests/unit/dht/sync/toy.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/pow/sha256.h"

#define HEADER_AT  1
#define ROOT_AT    81
#define CHECK_AT   113
#define FILLER_AT  121
#define GRAINS_MAX 4000
#define COIN_EVERY 10

struct toy_body {
    struct toy_body *next;
    size_t size;
    uint8_t bytes[];
};

static uint64_t check_sum(const uint8_t *bytes)
{
    uint64_t sum;
    uint8_t all[TOY_SHARE_SIZE];
    memcpy(all, bytes, TOY_SHARE_SIZE);
    memset(all + CHECK_AT, 0, 8);
    struct hash256 hash = sha256_once(all, sizeof all);
    memcpy(&sum, hash.bytes, sizeof sum);
    return sum;
}

struct hash256 toy_make(const struct toy_spec *spec, uint8_t *bytes)
{
    static const uint8_t none[1] = {};
    memset(bytes, 0x5a, TOY_SHARE_SIZE);
    bytes[0] = 1;
    memcpy(bytes + 1, spec->anchor.bytes, 32);
    memcpy(bytes + 33, spec->coin.bytes, 32);
    memcpy(bytes + 65, &spec->height, 4);
    memcpy(bytes + 69, &spec->work, 4);
    memcpy(bytes + 73, &spec->nonce, 8);
    struct hash256 id = sha256_once(spec->body != nullptr ? spec->body : none,
                                    spec->body != nullptr ? spec->body_size : 1);
    memcpy(bytes + ROOT_AT, id.bytes, 32);
    uint64_t sum = check_sum(bytes);
    memcpy(bytes + CHECK_AT, &sum, 8);
    sha256d_80(bytes + HEADER_AT, &id);
    return id;
}

struct hash256 toy_make_header(const struct hash256 *prev, uint64_t nonce, uint8_t *bytes)
{
    struct hash256 id;
    memset(bytes, 0, CHAIN_HEADER_SIZE);
    memcpy(bytes, prev->bytes, 32);
    memcpy(bytes + 32, &nonce, sizeof nonce);
    sha256d_80(bytes, &id);
    return id;
}

static int compare_ids(const void *a, const void *b)
{
    return hash_compare(a, b);
}

size_t toy_make_body(struct hash256 *ids, size_t count, uint8_t *out)
{
    qsort(ids, count, sizeof *ids, compare_ids);
    struct buffer buffer = buffer_init_fixed(out, TOY_BODY_MAX);
    write_varint(&buffer, count);
    for (size_t i = 0; i < count; i++)
        write_bytes(&buffer, ids[i].bytes, 32);
    assert(!buffer.failed);
    return buffer.size;
}

struct hash256 toy_anchor_header(void)
{
    uint8_t bytes[CHAIN_HEADER_SIZE];
    struct hash256 zero = {};
    return toy_make_header(&zero, 7, bytes);
}

struct toy_share *toy_find_share(const struct toy_chain *toy, const struct hash256 *id)
{
    struct toy_share *share = map_find(toy->shares, id);
    return share != nullptr && share->is_valid ? share : nullptr;
}

bool toy_is_link(const struct toy_chain *toy, const struct hash256 *id)
{
    const struct toy_share *share = toy_find_share(toy, id);
    return hash_equal(id, &toy->pool_id) || (share != nullptr && share->is_link);
}

static const uint8_t *body_grains(const uint8_t *body, size_t size, size_t *count)
{
    struct reader reader = reader_init(body, size);
    *count = (size_t)read_varint(&reader);
    const uint8_t *ids = *count > GRAINS_MAX ? nullptr : read_view(&reader, *count * 32);
    if (!reader_is_done(&reader))
        *count = 0;
    return ids;
}

// The first missing object that a share needs, for a share that is not valid yet or not a link yet.
// False if it lacks nothing of this kind.
struct lacking {
    enum missing_kind kind;
    struct hash256 id;
};

static bool find_lack(const struct toy_chain *toy, const struct toy_share *share,
                      struct lacking *lack)
{
    if (map_find(toy->headers, &share->coin_id) == nullptr) {
        *lack = (struct lacking){MISSING_HEADER, share->coin_id};
        return true;
    }
    if (!toy_is_link(toy, &share->anchor_id)) {
        // A stored anchor that is not a link yet reports what it lacks itself.
        const struct toy_share *anchor = toy_find_share(toy, &share->anchor_id);
        // If it lacks nothing, it is about to become a link.
        if (anchor != nullptr && anchor->work > 0 && find_lack(toy, anchor, lack))
            return true;
        *lack = (struct lacking){MISSING_SHARE, share->anchor_id};
        return true;
    }
    if (!share->is_valid || share->work == 0 || share->is_link)
        return false;
    const struct toy_body *body = map_find(toy->bodies, &share->root);
    if (body == nullptr) {
        *lack = (struct lacking){MISSING_BODY, share->id};
        return true;
    }
    size_t count;
    const uint8_t *ids = body_grains(body->bytes, body->size, &count);
    for (size_t i = 0; i < count; i++) {
        struct hash256 id;
        memcpy(id.bytes, ids + 32 * i, 32);
        *lack = (struct lacking){MISSING_SHARE, id};
        if (toy_find_share(toy, &id) == nullptr)
            return true;
    }
    return false;
}

static void best_set(struct toy_chain *toy, struct toy_share *tip)
{
    while (toy->best_capacity < tip->height) {
        size_t capacity = toy->best_capacity == 0 ? 64 : toy->best_capacity * 2;
        toy->best = realloc(toy->best, capacity * sizeof(struct toy_share *));
        assert(toy->best != nullptr);
        for (; toy->best_capacity < capacity; toy->best_capacity++)
            toy->best[toy->best_capacity] = nullptr;
    }
    toy->best_count = tip->height;
    for (struct toy_share *at = tip; at != nullptr; at = at->anchor) {
        struct toy_share **place = &toy->best[at->height - 1];
        if (at != tip && *place == at)
            break;
        *place = at;
    }
}

static uint64_t total_of(const struct toy_chain *toy)
{
    return toy->best_count == 0 ? 0 : toy->best[toy->best_count - 1]->total;
}

void toy_link_became_valid(struct toy_chain *toy, struct toy_share *share)
{
    share->is_link = true;
    share->total = share->work + (share->anchor == nullptr ? 0 : share->anchor->total);
    if (share->total > total_of(toy))
        best_set(toy, share);
}

static enum verdict judge(struct toy_chain *toy, struct toy_share *share)
{
    struct lacking lack;
    if (!share->is_valid) {
        if (find_lack(toy, share, &lack))
            return VERDICT_UNKNOWN;
        share->anchor = toy_find_share(toy, &share->anchor_id);
        if (share->height != 1 + (share->anchor == nullptr ? 0 : share->anchor->height))
            return VERDICT_INVALID;
        share->is_valid = true;
        map_set(toy->shares, &share->id, share);
    }
    if (share->work > 0 && !share->is_link && !find_lack(toy, share, &lack)) {
        const struct toy_body *body = map_find(toy->bodies, &share->root);
        size_t count;
        body_grains(body->bytes, body->size, &count);
        share->body = malloc(body->size);
        assert(share->body != nullptr);
        memcpy(share->body, body->bytes, body->size);
        share->body_size = body->size;
        toy_link_became_valid(toy, share);
    }
    return VERDICT_VALID;
}

static bool is_settled(const struct toy_share *share)
{
    return share->is_valid && (share->work == 0 || share->is_link);
}

void toy_keep_share(struct toy_chain *toy, struct toy_share *share)
{
    struct toy_share **list = is_settled(share) ? &toy->first : &toy->waiting;
    share->next = *list;
    *list = share;
}

static void free_share(struct toy_share *share)
{
    free(share->body);
    free(share);
}

// Validates waiting objects until nothing changes any more.
static void settle(struct toy_chain *toy)
{
    bool has_changed = true;
    while (has_changed) {
        has_changed = false;
        struct toy_share *waiting = toy->waiting;
        toy->waiting = nullptr;
        while (waiting != nullptr) {
            struct toy_share *share = waiting;
            bool was_valid = share->is_valid;
            waiting = share->next;
            if (judge(toy, share) == VERDICT_INVALID) {
                free_share(share);
                continue;
            }
            has_changed = has_changed || was_valid != share->is_valid || is_settled(share);
            toy_keep_share(toy, share);
        }
    }
}

static void keep_body(struct toy_chain *toy, const uint8_t *bytes, size_t size)
{
    struct hash256 root = sha256_once(bytes, size);
    if (map_find(toy->bodies, &root) != nullptr)
        return;
    struct toy_body *body = malloc(sizeof *body + size);
    assert(body != nullptr);
    body->size = size;
    memcpy(body->bytes, bytes, size);
    map_set(toy->bodies, &root, body);
}

static struct toy_share *decode(const uint8_t *bytes, size_t size)
{
    uint64_t sum;
    if (size != TOY_SHARE_SIZE || bytes[0] != 1)
        return nullptr;
    memcpy(&sum, bytes + CHECK_AT, 8);
    if (sum != check_sum(bytes))
        return nullptr;
    struct toy_share *share = calloc(1, sizeof *share);
    assert(share != nullptr);
    memcpy(share->bytes, bytes, size);
    share->size = size;
    sha256d_80(bytes + HEADER_AT, &share->id);
    memcpy(share->anchor_id.bytes, bytes + 1, 32);
    memcpy(share->coin_id.bytes, bytes + 33, 32);
    memcpy(&share->height, bytes + 65, 4);
    memcpy(&share->work, bytes + 69, 4);
    memcpy(share->root.bytes, bytes + ROOT_AT, 32);
    return share;
}

static bool is_waiting(const struct toy_chain *toy, const struct hash256 *id)
{
    for (const struct toy_share *at = toy->waiting; at != nullptr; at = at->next) {
        if (hash_equal(&at->id, id))
            return true;
    }
    return false;
}

enum verdict toy_add_share(void *context, const struct share_arrival *arrival, struct now)
{
    struct toy_chain *toy = context;
    toy->shares_judged++;
    struct toy_share *share = decode(arrival->bytes, arrival->size);
    if (share == nullptr)
        return VERDICT_INVALID;
    if (arrival->body != nullptr)
        keep_body(toy, arrival->body, arrival->body_size);
    const struct toy_share *same = toy_find_share(toy, &share->id);
    if (same != nullptr || is_waiting(toy, &share->id)) {
        free(share);
        settle(toy);
        return same != nullptr ? VERDICT_VALID : VERDICT_UNKNOWN;
    }
    share->source = arrival->source;
    share->is_sync = arrival->is_sync;
    enum verdict verdict = judge(toy, share);
    if (verdict == VERDICT_INVALID) {
        free(share);
        return verdict;
    }
    toy_keep_share(toy, share);
    if (verdict == VERDICT_VALID && toy->waiting != nullptr)
        settle(toy);
    return verdict;
}

void toy_add_body(void *context, uint32_t, const uint8_t *bytes, size_t size, bool)
{
    struct toy_chain *toy = context;
    keep_body(toy, bytes, size);
    settle(toy);
}

static enum verdict add_header(struct toy_chain *toy, const uint8_t *bytes)
{
    struct hash256 prev;
    struct toy_header *header = calloc(1, sizeof *header);
    assert(header != nullptr);
    memcpy(prev.bytes, bytes, 32);
    memcpy(header->bytes, bytes, CHAIN_HEADER_SIZE);
    sha256d_80(bytes, &header->id);
    header->prev = map_find(toy->headers, &prev);
    enum verdict verdict = VERDICT_VALID;
    if (bytes[CHAIN_HEADER_SIZE - 1] != 0)
        verdict = VERDICT_INVALID;
    else if (header->prev == nullptr && toy->first_header != nullptr)
        verdict = VERDICT_UNKNOWN;
    if (verdict != VERDICT_VALID || map_find(toy->headers, &header->id) != nullptr) {
        free(header);
        return verdict;
    }
    header->height = header->prev == nullptr ? 0 : header->prev->height + 1;
    header->next = toy->first_header;
    toy->first_header = header;
    map_set(toy->headers, &header->id, header);
    if (toy->best_header == nullptr || header->height > toy->best_header->height)
        toy->best_header = header;
    return VERDICT_VALID;
}

enum verdict toy_add_headers(void *context, uint32_t, const uint8_t *headers, size_t count,
                             struct now)
{
    struct toy_chain *toy = context;
    for (size_t i = 0; i < count; i++) {
        enum verdict verdict = add_header(toy, headers + i * CHAIN_HEADER_SIZE);
        if (verdict != VERDICT_VALID)
            return verdict;
    }
    settle(toy);
    return VERDICT_VALID;
}

bool toy_is_in(const struct hash256 *ids, size_t count, const struct hash256 *id)
{
    for (size_t i = 0; i < count; i++) {
        if (hash_equal(&ids[i], id))
            return true;
    }
    return false;
}

// Source 0: all that sync has added.
static void forget(struct toy_chain *toy, uint32_t source)
{
    for (struct toy_share **at = &toy->waiting; *at != nullptr;) {
        struct toy_share *share = *at;
        if ((source == 0 ? !share->is_sync : share->source != source) || share->is_valid) {
            at = &share->next;
            continue;
        }
        *at = share->next;
        free_share(share);
    }
}

void toy_forget_source(void *context, uint32_t source)
{
    forget(context, source);
}

void toy_forget_fetched(void *context)
{
    forget(context, 0);
}

// A link of zeros: for gossip.
size_t toy_link_lacking(void *context, const struct link_lack *wanted, struct hash256 *ids,
                        uint32_t *sources, size_t count_max)
{
    const struct toy_chain *toy = context;
    enum missing_kind kind = wanted->kind;
    size_t count = 0;
    for (const struct toy_share *at = toy->waiting; at != nullptr && count < count_max;
         at = at->next) {
        struct lacking lack;
        // As in the share-chain, a valid share counts for a batch only if another one needs it.
        bool is_asked_for =
            hash_is_zero(&wanted->link) ? !at->is_sync : at->is_sync && !at->is_valid;
        if (!is_asked_for && !hash_equal(&at->id, &wanted->link))
            continue;
        if (!find_lack(toy, at, &lack) || lack.kind != kind || toy_is_in(ids, count, &lack.id) ||
            (kind == MISSING_SHARE && is_waiting(toy, &lack.id)))
            continue;
        ids[count] = lack.id;
        sources[count++] = at->source;
    }
    return count;
}

size_t toy_lacking(void *context, enum missing_kind kind, struct hash256 *ids, uint32_t *sources,
                   size_t count_max)
{
    return toy_link_lacking(context, &(struct link_lack){.kind = kind}, ids, sources, count_max);
}
