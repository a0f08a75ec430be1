#include "tests/support/share_maker.h"
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/header.h"
#include "node/coin/pow/target.h"
#include "tests/support/seeded.h"

#define NONCES_MAX 1000000u
#define RARE_BITS  16 // a grain that takes more than 2^16 hashes is not searched for

void maker_env_init(struct env *env, struct maker_random *random, uint64_t seed)
{
    random->state = seed;
    *env =
        (struct env){.random = seeded_random, .context = &random->state, .log = log_new_silent()};
}

void maker_env_clear(struct env *env)
{
    log_free(env->log);
}

static void fill_pool(struct pool *pool, uint32_t link_spacing, uint16_t grains_per_link)
{
    pool->version = POOL_VERSION_MAX;
    pool->chain = chain_params_by_code(CHAIN_DEVCHAIN);
    memcpy(pool->name, "made", sizeof("made"));
    pool->link_spacing = link_spacing;
    pool->easiest_bits = 0x207fffff;
    pool->grains_per_link = grains_per_link;
    pool->genesis_time = 1700000000;
    struct header anchor = {.version = 1, .time = 1700000000, .bits = 0x207fffff};
    header_encode(&anchor, pool->anchor_header);
    struct pool_error error;
    bool is_good = pool_finish(pool, &error);
    assert(is_good);
}

void maker_pool(struct pool *pool, uint32_t link_spacing, uint16_t grains_per_link)
{
    pool_defaults(pool);
    fill_pool(pool, link_spacing, grains_per_link);
}

void maker_merged_pool(struct pool *pool, struct aux_chain *aux_chain)
{
    *aux_chain = *aux_chain_by_name("devchain-aux");
    aux_chain->params.pow = POW_SHA256D;
    pool_defaults(pool);
    pool->aux_chain = aux_chain;
    fill_pool(pool, 30, 16);
}

struct script maker_script(uint32_t i)
{
    struct script script = {.size = 22, .bytes = {0x00, 0x14}};
    memcpy(script.bytes + 2, &i, sizeof(i));
    return script;
}

struct script maker_aux_script(uint32_t i)
{
    struct script script = {.size = 25, .bytes = {0x76, 0xa9, 0x14}};
    memcpy(script.bytes + 3, &i, sizeof(i));
    script.bytes[23] = 0x88;
    script.bytes[24] = 0xac;
    return script;
}

void maker_fill(const struct mint *mint, const struct maker_spec *spec, struct share *share)
{
    struct payee payee = {.payout = spec->script, .aux = spec->aux_script};
    struct share_info info;
    mint_share_info(mint, &payee, spec->grain_shift, &info);
    team_to_tag(&spec->team, info.node_tag);
    mint_share(mint, &info, share);
    share->is_early = spec->is_early;
    memcpy(share->extranonce, &spec->salt, sizeof(spec->salt));
    share->branch.count = spec->branch_count;
    for (size_t i = 0; i < spec->branch_count; i++)
        share->branch.hashes[i].bytes[0] = (uint8_t)(i + 1);
    struct buffer bytes = buffer_init(coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX));
    mint_write_prefix(mint, &payee, &bytes);
    struct coinbase_prefix prefix;
    coinbase_prefix_init(&prefix, bytes.data, bytes.size, share->is_early);
    struct hash256 info_hash, txid;
    struct coinbase_end end = {&info_hash, share->extranonce, mint->height};
    struct header header = {.version = 0x20000000, .prev = mint->prev, .bits = mint->header_bits};
    header.time = mint->info.time > mint->header_time_min ? mint->info.time : mint->header_time_min;
    info_hash = share_info_hash(&share->info);
    coinbase_txid(&prefix, &end, &txid);
    header.merkle_root = merkle_branch_root(&share->branch, &txid);
    header_encode(&header, share->header);
    buffer_clear(&bytes);
}

static bool is_block(const struct mint *mint, const struct hash256 *pow)
{
    struct u256 target;
    return target_expand(mint->header_bits, &target) && target_is_met(pow, &target);
}

static bool is_wanted(const struct mint *mint, enum maker_want want, const struct hash256 *pow)
{
    if (want == MAKER_LINK)
        return target_is_met(pow, &mint->link_target);
    return !target_is_met(pow, &mint->link_target) && target_is_met(pow, &mint->grain_target);
}

// Near the easiest target, almost every grain is a link.
static bool has_grains(const struct mint *mint)
{
    struct u256 between = u256_subtract(&mint->grain_target, &mint->link_target);
    return u256_compare(&mint->grain_target, &mint->link_target) > 0 &&
           u256_bit_length(&between) > 256 - RARE_BITS;
}

static bool find_nonce(const struct mint *mint, const struct maker_spec *spec, struct share *share)
{
    if (spec->want == MAKER_GRAIN && !has_grains(mint))
        return false;
    struct hash256 pow;
    struct header header = header_decode(share->header);
    for (header.nonce = 0; header.nonce < NONCES_MAX; header.nonce++) {
        header_encode(&header, share->header);
        pow = header_id(share->header);
        if (is_wanted(mint, spec->want, &pow) && !(spec->is_no_block && is_block(mint, &pow)))
            return true;
    }
    return false;
}

struct mint *maker_mint(struct sharechain *chain, const struct maker_spec *spec)
{
    const struct header_node *prev = header_chain_find(sharechain_headers(chain), &spec->prev);
    struct mint_spec mint_spec = {.prev = spec->prev, .now = spec->now, .aux_work = spec->aux_work};
    mint_spec.lead_s = spec->lead_s;
    mint_spec.coinbase_value = spec->coinbase_value;
    if (spec->coinbase_value == 0 && prev != nullptr)
        mint_spec.coinbase_value =
            chain_subsidy(sharechain_pool(chain)->chain, prev->pace, prev->height + 1);
    struct mint *mint;
    return sharechain_mint(chain, &mint_spec, &mint) == MINT_OK ? mint : nullptr;
}

void maker_encode(const struct mint *mint, const struct share *share, struct made_share *made)
{
    struct buffer bytes = buffer_init_fixed(made->bytes, sizeof(made->bytes));
    share_encode(share, &bytes);
    made->id = header_id(share->header);
    made->pow = made->id;
    made->size = bytes.size;
    made->body_size = mint->body_size;
    made->body = malloc(mint->body_size);
    assert(made->body != nullptr);
    memcpy(made->body, mint->body, mint->body_size);
}

bool maker_share_of(const struct mint *mint, const struct maker_spec *spec, struct made_share *made)
{
    struct share share;
    maker_fill(mint, spec, &share);
    bool is_found = find_nonce(mint, spec, &share);
    maker_encode(mint, &share, made);
    if (!is_found)
        made_share_clear(made);
    return is_found;
}

bool maker_share(struct sharechain *chain, const struct maker_spec *spec, struct made_share *made)
{
    struct mint *mint = maker_mint(chain, spec);
    if (mint == nullptr)
        return false;
    bool is_found = maker_share_of(mint, spec, made);
    mint_release(mint);
    return is_found;
}

void made_share_clear(struct made_share *made)
{
    free(made->body);
    made->body = nullptr;
}

enum verdict maker_add(struct sharechain *chain, const struct made_share *made, uint32_t source)
{
    struct share_arrival arrival = {
        .bytes = made->bytes,
        .size = made->size,
        .body = made->body,
        .body_size = made->body_size,
        .source = source,
        .is_sync = true,
    };
    return sharechain_add_share(chain, &arrival);
}

void maker_header(struct sharechain *chain, const struct header_node *prev, uint32_t time,
                  uint64_t salt, uint8_t out[HEADER_SIZE])
{
    struct header header = {.version = 0x20000000, .prev = prev->id, .time = time};
    if (header.time <= prev->median_time)
        header.time = prev->median_time + 1;
    header.bits = header_chain_required_bits(sharechain_headers(chain), prev, header.time);
    memcpy(header.merkle_root.bytes, &salt, sizeof(salt));
    struct u256 target;
    bool is_good = target_expand(header.bits, &target);
    assert(is_good);
    struct hash256 id;
    do {
        header.nonce++;
        header_encode(&header, out);
        id = header_id(out);
    } while (!target_is_met(&id, &target));
}
