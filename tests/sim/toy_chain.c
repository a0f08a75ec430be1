#include "tests/sim/toy_chain.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/pow/sha256.h"
#include "tests/support/no_headers.h"

#define SLOTS   (4 * TOY_SHARES_MAX)
#define NOWHERE TOY_SHARES_MAX

static size_t slot_of(const struct hash256 *id)
{
    uint64_t start;
    memcpy(&start, id->bytes, sizeof start);
    return (size_t)start % SLOTS;
}

// Its index, or NOWHERE.
static size_t find(const struct toy_pool *pool, const struct hash256 *id)
{
    for (size_t slot = slot_of(id); pool->by_id[slot] != 0; slot = (slot + 1) % SLOTS) {
        size_t share = pool->by_id[slot] - 1u;
        if (hash_equal(&pool->shares[share].id, id))
            return share;
    }
    return NOWHERE;
}

void toy_pool_init(struct toy_pool *pool, const struct hash256 *pool_id)
{
    memset(pool, 0, sizeof *pool);
    pool->pool_id = *pool_id;
}

size_t toy_pool_make(struct toy_pool *pool, struct random *random, int64_t now_us)
{
    assert(pool->count < TOY_SHARES_MAX);
    struct toy_share *share = &pool->shares[pool->count];
    random_bytes(random, share->bytes, sizeof share->bytes);
    share->bytes[0] = 1;
    share->made_us = now_us;
    sha256d_80(share->bytes + 1, &share->id);
    size_t slot = slot_of(&share->id);
    while (pool->by_id[slot] != 0)
        slot = (slot + 1) % SLOTS;
    pool->by_id[slot] = (uint16_t)++pool->count;
    return pool->count - 1;
}

struct new_share toy_gossip_share(const struct toy_pool *pool, size_t share, bool is_own)
{
    const struct toy_share *made = &pool->shares[share];
    return (struct new_share){
        .id = made->id, .bytes = made->bytes, .size = TOY_SHARE_SIZE, .is_own = is_own};
}

static bool get_bit(const uint8_t *bits, size_t i)
{
    return (bits[i / 8] >> (i % 8)) & 1;
}

static void set_bit(uint8_t *bits, size_t i)
{
    bits[i / 8] |= (uint8_t)(1u << (i % 8));
}

bool toy_chain_has(const struct toy_chain *chain, size_t share)
{
    return get_bit(chain->here, share);
}

void toy_chain_add_own(struct toy_chain *chain, size_t share)
{
    set_bit(chain->here, share);
    set_bit(chain->coming, share);
    chain->became_valid(chain->context, share, true);
}

static void get_tip(void *context, struct chain_tip *tip)
{
    const struct toy_chain *chain = context;
    *tip = (struct chain_tip){.id = chain->pool->pool_id};
}

static bool has_share(void *context, const struct hash256 *id)
{
    const struct toy_chain *chain = context;
    size_t share = find(chain->pool, id);
    return share != NOWHERE && get_bit(chain->here, share);
}

static bool has_link(void *context, const struct hash256 *id)
{
    const struct toy_chain *chain = context;
    return hash_equal(id, &chain->pool->pool_id);
}

static bool has_header(void *, const struct hash256 *)
{
    return true;
}

static enum found share_bytes(void *context, const struct hash256 *id, struct buffer *out)
{
    const struct toy_chain *chain = context;
    size_t share = find(chain->pool, id);
    if (share == NOWHERE || !get_bit(chain->here, share) || chain->is_hole)
        return FOUND_NO;
    write_bytes(out, chain->pool->shares[share].bytes, TOY_SHARE_SIZE);
    return FOUND_YES;
}

static enum found body_bytes(void *, const struct hash256 *, struct buffer *)
{
    return FOUND_NO;
}

static bool is_plausible(void *, const struct hash256 *)
{
    return true;
}

struct check {
    struct toy_chain *chain;
    size_t share;
};

static void end_check(void *context)
{
    struct check check = *(struct check *)context;
    free(context);
    set_bit(check.chain->here, check.share);
    check.chain->became_valid(check.chain->context, check.share, false);
}

static enum verdict add_share(void *context, const struct share_arrival *arrival, struct now)
{
    struct toy_chain *chain = context;
    struct hash256 id;
    if (arrival->size != TOY_SHARE_SIZE)
        return VERDICT_INVALID;
    sha256d_80(arrival->bytes + 1, &id);
    size_t share = find(chain->pool, &id);
    if (share != NOWHERE && get_bit(chain->coming, share))
        return VERDICT_VALID;
    chain->checked++;
    int64_t done_us = host_work(chain->host, TOY_CHECK_US);
    if (share == NOWHERE)
        return VERDICT_INVALID;
    set_bit(chain->coming, share);
    struct check *check = malloc(sizeof *check);
    if (check == nullptr)
        abort();
    *check = (struct check){chain, share};
    host_at(chain->host, done_us, end_check, check);
    return VERDICT_VALID;
}

static enum chain_copy check_block(void *context, const struct hash256 *id,
                                   const struct chain_block *)
{
    return has_share(context, id) ? CHAIN_COPY_FINAL : CHAIN_COPY_WRONG;
}

static enum found awaits_block(void *context, const struct hash256 *id, enum coin)
{
    return found_if(has_share(context, id));
}

static void forget_source(void *, uint32_t)
{
}

static size_t locator(void *context, struct hash256 *ids)
{
    const struct toy_chain *chain = context;
    ids[0] = chain->pool->pool_id;
    return 1;
}

static enum found links_after(void *context, const struct locator *known, size_t count_max,
                              struct hash256 *from, struct buffer *out)
{
    const struct toy_chain *chain = context;
    *from = chain->pool->pool_id;
    return no_headers_after(context, nullptr, known, count_max, out);
}

// There are no links, so there is nothing to prove.
static size_t link_locator(void *context, uint32_t, struct hash256 *ids)
{
    return locator(context, ids);
}

static struct chain_proof *proof_new(void *, const struct hash256 *)
{
    return nullptr;
}

static enum chain_proof_result proof_step(struct chain_proof *, const uint8_t *, size_t,
                                          struct chain_proof_state *)
{
    return CHAIN_PROOF_BAD;
}

static void proof_free(struct chain_proof *proof)
{
    assert(proof == nullptr);
}

static enum found proof_accept(void *, const struct chain_proof *, struct chain_plan *, struct now)
{
    return FOUND_NO;
}

static bool proof_link(const struct chain_proof *, uint32_t, struct hash256 *)
{
    return false;
}

static size_t lacking(void *, enum missing_kind, struct hash256 *, uint32_t *, size_t)
{
    return 0;
}

void toy_chain_init(struct toy_chain *chain, struct toy_pool *pool, struct host *host)
{
    memset(chain, 0, sizeof *chain);
    chain->pool = pool;
    chain->host = host;
    chain->table = (struct network_chain){
        .context = chain,
        .tip = get_tip,
        .has_share = has_share,
        .has_link = has_link,
        .has_header = has_header,
        .share_bytes = share_bytes,
        .body_bytes = body_bytes,
        .is_plausible = is_plausible,
        .add_share = add_share,
        .check_block = check_block,
        .awaits_block = awaits_block,
        .add_body = no_headers_body,
        .add_headers = no_headers_add,
        .forget_source = forget_source,
        .link_locator = link_locator,
        .header_locator = locator,
        .headers_after = no_headers_after,
        .links_after = links_after,
        .proof_new = proof_new,
        .proof_step = proof_step,
        .proof_free = proof_free,
        .proof_accept = proof_accept,
        .proof_link = proof_link,
        .lacking = lacking,
    };
}
