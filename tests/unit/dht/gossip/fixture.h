// A chain for the tests of gossip, which takes its verdict from the share. A share has a header of
// 80 bytes and a verdict byte; its id is the hash of the header, so the same id can have any
// verdict. The header of a link begins with 'L'.
#ifndef SHOAL_TESTS_UNIT_DHT_GOSSIP_FIXTURE_H
#define SHOAL_TESTS_UNIT_DHT_GOSSIP_FIXTURE_H

#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "dht/gossip/gossip.h"
#include "node/base/collections/map.h"

// Version, header, and the verdict, which the id does not cover.
#define TOY_VERDICT_AT (1 + CHAIN_HEADER_SIZE)
#define TOY_SIZE       (TOY_VERDICT_AT + 1)

enum toy_byte { TOY_VALID = 1, TOY_UNKNOWN, TOY_INVALID, TOY_IGNORED };

struct toy_share {
    struct hash256 id;
    uint8_t bytes[TOY_SIZE];
    uint8_t *body; // nullptr: none
    size_t body_size;
};

struct toy_chain {
    struct map *shares;
    struct toy_share *newest; // the last one that became valid and was not relayed yet
    size_t judged;
    bool is_aux_unknown; // our auxiliary daemon lacks the parents of blocks
    bool has_hanging_disk;
    enum chain_copy copy; // the result for a block that is not wrong
    struct network_chain table;
};

static inline struct hash256 toy_make(uint8_t bytes[TOY_SIZE], enum toy_byte verdict, bool is_link,
                                      uint64_t number)
{
    struct hash256 id;
    memset(bytes, 0, TOY_SIZE);
    bytes[0] = 1;
    bytes[TOY_VERDICT_AT] = (uint8_t)verdict;
    bytes[1] = is_link ? 'L' : 'G';
    memcpy(bytes + 2, &number, sizeof number);
    crypto_hash_sha256(id.bytes, bytes + 1, CHAIN_HEADER_SIZE);
    crypto_hash_sha256(id.bytes, id.bytes, sizeof id.bytes);
    return id;
}

static inline bool toy_has_share(void *context, const struct hash256 *id)
{
    const struct toy_chain *chain = context;
    return map_find(chain->shares, id) != nullptr;
}

static inline bool toy_has_link(void *context, const struct hash256 *id)
{
    const struct toy_chain *chain = context;
    const struct toy_share *share = map_find(chain->shares, id);
    return share != nullptr && share->body != nullptr;
}

static inline enum found toy_share_bytes(void *context, const struct hash256 *id,
                                         struct buffer *out)
{
    const struct toy_chain *chain = context;
    const struct toy_share *share = map_find(chain->shares, id);
    if (chain->has_hanging_disk)
        return FOUND_LATER;
    if (share != nullptr)
        write_bytes(out, share->bytes, TOY_SIZE);
    return found_if(share != nullptr);
}

static inline enum found toy_body_bytes(void *context, const struct hash256 *id, struct buffer *out)
{
    const struct toy_chain *chain = context;
    const struct toy_share *share = map_find(chain->shares, id);
    if (share == nullptr || share->body == nullptr)
        return FOUND_NO;
    write_bytes(out, share->body, share->body_size);
    return FOUND_YES;
}

// Ids that begin with ffff are above any target.
static inline bool toy_is_plausible(void *, const struct hash256 *id)
{
    return id->bytes[0] != 0xff || id->bytes[1] != 0xff;
}

static inline struct toy_share *toy_keep(struct toy_chain *chain, const uint8_t bytes[TOY_SIZE],
                                         const uint8_t *body, size_t body_size)
{
    struct hash256 id;
    crypto_hash_sha256(id.bytes, bytes + 1, CHAIN_HEADER_SIZE);
    crypto_hash_sha256(id.bytes, id.bytes, sizeof id.bytes);
    struct toy_share *share = map_find(chain->shares, &id);
    if (share == nullptr) {
        share = calloc(1, sizeof *share);
        if (share == nullptr)
            abort();
        share->id = id;
        memcpy(share->bytes, bytes, TOY_SIZE);
        map_set(chain->shares, &id, share);
    }
    if (body != nullptr && share->body == nullptr && bytes[1] == 'L') {
        share->body = malloc(body_size);
        if (share->body == nullptr)
            abort();
        memcpy(share->body, body, body_size);
        share->body_size = body_size;
    }
    return share;
}

static inline enum verdict toy_add_share(void *context, const struct share_arrival *arrival,
                                         struct now)
{
    struct toy_chain *chain = context;
    chain->judged++;
    if (arrival->size != TOY_SIZE || arrival->bytes[TOY_VERDICT_AT] == TOY_INVALID)
        return VERDICT_INVALID;
    if (arrival->bytes[TOY_VERDICT_AT] == TOY_UNKNOWN)
        return VERDICT_UNKNOWN;
    if (arrival->bytes[TOY_VERDICT_AT] != TOY_VALID)
        return VERDICT_IGNORED;
    chain->newest = toy_keep(chain, arrival->bytes, arrival->body, arrival->body_size);
    return VERDICT_VALID;
}

// A block begins with the share's header, which is followed by 'B'.
static inline bool toy_is_block(void *context, const struct hash256 *id,
                                const struct chain_block *block)
{
    const struct toy_chain *chain = context;
    const struct toy_share *share = map_find(chain->shares, id);
    return share != nullptr && block->size > 80 && memcmp(share->bytes + 1, block->data, 80) == 0 &&
           block->data[80] == 'B';
}

static inline enum chain_copy toy_check_block(void *context, const struct hash256 *id,
                                              const struct chain_block *block)
{
    const struct toy_chain *chain = context;
    if (chain->has_hanging_disk)
        return CHAIN_COPY_LATER;
    return toy_is_block(context, id, block) ? chain->copy : CHAIN_COPY_WRONG;
}

static inline enum found toy_awaits_block(void *context, const struct hash256 *id, enum coin coin)
{
    const struct toy_chain *chain = context;
    return found_if(map_find(chain->shares, id) != nullptr &&
                    !(coin == COIN_AUX && chain->is_aux_unknown));
}

static inline void toy_chain_init(struct toy_chain *chain, const struct env *env)
{
    *chain = (struct toy_chain){
        .shares = map_new(env),
        .copy = CHAIN_COPY_FINAL,
        .table = {.context = chain,
                  .has_share = toy_has_share,
                  .has_link = toy_has_link,
                  .share_bytes = toy_share_bytes,
                  .body_bytes = toy_body_bytes,
                  .is_plausible = toy_is_plausible,
                  .add_share = toy_add_share,
                  .check_block = toy_check_block,
                  .awaits_block = toy_awaits_block},
    };
}

static inline void toy_chain_clear(struct toy_chain *chain)
{
    size_t cursor = 0;
    for (struct toy_share *share; (share = map_next(chain->shares, &cursor)) != nullptr;) {
        map_remove_current(chain->shares, cursor);
        free(share->body);
        free(share);
    }
    map_free(chain->shares);
}

// As the caller of gossip does after each message: relays what became valid.
static inline void toy_tell(struct toy_chain *chain, struct gossip *gossip, bool is_own,
                            struct now now)
{
    const struct toy_share *share = chain->newest;
    if (share == nullptr)
        return;
    struct new_share newest = {.id = share->id,
                               .bytes = share->bytes,
                               .size = TOY_SIZE,
                               .body = share->body,
                               .body_size = share->body_size,
                               .is_own = is_own};
    chain->newest = nullptr;
    gossip_announce(gossip, &newest, now);
}

static inline struct now toy_now(int64_t ms)
{
    return (struct now){.mono = {ms}, .wall = {ms}};
}

#endif
