// Shares of the node's own mint skip some checks. Two chains that receive the same shares, one with
// the short check and one with the full one, must always give the same verdicts, whatever a miner
// rolled and whatever error occurs before a mint is proven.
#include <stdlib.h>
#include <string.h>
#include "node/coin/header.h"
#include "node/coin/pow/sha256.h"
#include "node/coin/pow/target.h"
#include "tests/support/share_maker.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"

#define MINTS           1500
#define SHARES_EACH     12
#define NONCES_TRIED    64
#define BLOCK_EVERY     5
#define PROVEN_MIN      1000 // shares that used the short check
#define VERDICT_OF_EACH 300
#define SHARES_MAX      100000

struct pair {
    struct pool pool;
    struct maker_random random;
    struct env env;
    struct store *own_store, *other_store;
    struct sharechain *own, *other;
    int64_t clock_s;
    size_t valid, invalid, links, short_ways;
};

enum form { ONE_COIN, WITH_AUX_CHAIN };

static void pair_open(struct pair *pair, uint64_t seed, uint8_t version, enum form form)
{
    memset(pair, 0, sizeof(*pair));
    maker_pool(&pair->pool, 10, 30);
    pair->pool.version = version;
    // A pool file would need scrypt, which these rules do not depend on.
    pair->pool.aux_chain = form == WITH_AUX_CHAIN ? aux_chain_by_name("devchain-aux") : nullptr;
    maker_env_init(&pair->env, &pair->random, seed);
    pair->own_store = store_memory_new();
    pair->other_store = store_memory_new();
    pair->own = sharechain_new(&pair->env, &pair->pool, pair->own_store, nullptr);
    pair->other = sharechain_new(&pair->env, &pair->pool, pair->other_store, nullptr);
    assert_non_null(pair->own);
    assert_non_null(pair->other);
    pair->clock_s = pair->pool.genesis_time + 100;
}

static void pair_close(struct pair *pair)
{
    sharechain_free(pair->own);
    sharechain_free(pair->other);
    store_close(pair->own_store);
    store_close(pair->other_store);
    maker_env_clear(&pair->env);
}

static uint32_t pick(struct pair *pair, uint64_t below)
{
    return (uint32_t)env_random_below(&pair->env, below);
}

static void find_block(struct pair *pair)
{
    uint8_t header[HEADER_SIZE];
    maker_header(pair->own, header_chain_best(sharechain_headers(pair->own)),
                 (uint32_t)pair->clock_s, env_random_u64(&pair->env), header);
    assert_int_equal(sharechain_add_header(pair->own, header), VERDICT_VALID);
    assert_int_equal(sharechain_add_header(pair->other, header), VERDICT_VALID);
}

// Of the auxiliary daemon. Any values are allowed but for the coinbase value.
static struct aux_work new_aux_work(struct pair *pair)
{
    struct aux_work aux = {.version = 0x620104, .bits = 0x1e0ffff0, .height = pick(pair, 40)};
    aux.prev.bytes[0] = (uint8_t)pick(pair, 4);
    aux.value = 1000000000000 + pick(pair, 3);
    aux.branch.count = pick(pair, AUX_BRANCH_MAX + 1);
    return aux;
}

static struct mint *new_mint(struct pair *pair)
{
    struct aux_work aux_work = new_aux_work(pair);
    const struct header_node *best = header_chain_best(sharechain_headers(pair->own));
    struct mint_spec spec = {
        .prev = best->id,
        .coinbase_value =
            chain_subsidy(pair->pool.chain, best->pace, best->height + 1) + pick(pair, 1000),
        .has_witness = pick(pair, 2) == 0,
        .aux_work = pick(pair, 3) > 0 ? &aux_work : nullptr,
        .now = {pair->clock_s * 1000},
    };
    spec.witness_commitment.bytes[0] = (uint8_t)pick(pair, 256);
    struct mint *mint;
    assert_int_equal(sharechain_mint(pair->own, &spec, &mint), MINT_OK);
    return mint;
}

// Values that a miner can vary, and errors in matching a share to its job.
static void vary(struct pair *pair, const struct mint *mint, struct share *share,
                 struct header *header)
{
    const struct header_node *prev = header_chain_find(sharechain_headers(pair->own), &mint->prev);
    header->version = (uint32_t)env_random_u64(&pair->env);
    switch (pick(pair, 12)) {
    case 0:
        header->time = prev->median_time - pick(pair, 2);
        break;
    case 1:
        header->time = mint->info.time + 7200 + pick(pair, 3);
        break;
    case 2:
        header->time = (uint32_t)env_random_u64(&pair->env);
        break;
    case 3:
        header->bits ^= 1u << pick(pair, 8);
        break;
    case 4:
        share->info.grain_shift = (uint8_t)(mint->grain_shift_max + pick(pair, 2));
        break;
    case 5:
        share->info.time -= pick(pair, 400);
        break;
    case 6:
        share->info.link_height += pick(pair, 3);
        break;
    case 7:
        share->aux_work.value = UINT64_C(1) << 53;
        break;
    default: // not an enum value: no change
        break;
    }
}

static void hash_coinbase(const struct mint *mint, const struct share *share, struct hash256 *txid)
{
    const struct payee payee = {share->info.payout_script, share->info.aux_script};
    struct coinbase_prefix prefix;
    struct hash256 info_hash;
    struct coinbase_end end = {&info_hash, share->extranonce, mint->height};
    struct buffer bytes = buffer_init(coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX));
    mint_write_prefix(mint, &payee, &bytes);
    assert_false(bytes.failed);
    coinbase_prefix_init(&prefix, bytes.data, bytes.size, share->is_early);
    info_hash = share_info_hash(&share->info);
    coinbase_txid(&prefix, &end, txid);
    buffer_clear(&bytes);
}

// Some shares reach only the link target, some only the grain target, some none.
static void roll(struct pair *pair, const struct mint *mint, struct header *header,
                 struct share *share, struct hash256 *pow)
{
    struct u256 target = mint_grain_target(mint, 0);
    bool wants_grain = pick(pair, 8) != 0;
    for (unsigned i = 0; i < NONCES_TRIED; i++) {
        header->nonce = (uint32_t)env_random_u64(&pair->env);
        header_encode(header, share->header);
        *pow = header_id(share->header);
        if (target_is_met(pow, &target) == wants_grain)
            return;
    }
}

static struct share make_share(struct pair *pair, const struct mint *mint, struct hash256 *pow)
{
    const uint8_t key[20] = {(uint8_t)pick(pair, 6)};
    struct payee payee = {.payout = maker_script(pick(pair, 6))};
    if (pick(pair, 4) > 0)
        payee.aux = script_p2pkh(key);
    struct share_info info;
    struct share share;
    mint_share_info(mint, &payee, 0, &info);
    mint_share(mint, &info, &share);
    share.branch.count = pick(pair, 4);
    share.is_early = pair->pool.version > 1 && pick(pair, 2) == 0;
    env_random_bytes(&pair->env, share.branch.hashes, sizeof(share.branch.hashes));
    env_random_bytes(&pair->env, share.extranonce, sizeof(share.extranonce));
    struct header header = {.prev = mint->prev, .bits = mint->header_bits};
    header.time = mint->info.time > mint->header_time_min ? mint->info.time : mint->header_time_min;
    vary(pair, mint, &share, &header);
    struct hash256 txid;
    hash_coinbase(mint, &share, &txid);
    header.merkle_root = merkle_branch_root(&share.branch, &txid);
    roll(pair, mint, &header, &share, pow);
    return share;
}

static enum verdict add(struct sharechain *chain, const struct share *share,
                        const struct hash256 *pow, struct mint *mint, struct mint *own)
{
    uint8_t bytes[SHARE_SIZE_MAX];
    struct buffer buffer = buffer_init_fixed(bytes, sizeof(bytes));
    share_encode(share, &buffer);
    struct share_arrival arrival = {
        .bytes = bytes,
        .size = buffer.size,
        .pow = pow,
        .mint = own,
        .body = target_is_met(pow, &mint->link_target) ? mint->body : nullptr,
        .body_size = mint->body_size,
        .source = own != nullptr ? SHARECHAIN_OWN : 1,
    };
    return sharechain_add_share(chain, &arrival);
}

static void add_to_both(struct pair *pair, struct mint *mint)
{
    struct hash256 pow;
    struct share share = make_share(pair, mint, &pow);
    bool is_link = target_is_met(&pow, &mint->link_target);
    bool is_short = mint->is_proven && !mint_is_own(mint) && !is_link;
    enum verdict own = add(pair->own, &share, &pow, mint, mint);
    enum verdict other = add(pair->other, &share, &pow, mint, nullptr);
    assert_int_equal(own, other);
    assert_int_not_equal(own, VERDICT_UNKNOWN);
    pair->valid += own == VERDICT_VALID ? 1 : 0;
    pair->invalid += own == VERDICT_INVALID ? 1 : 0;
    pair->links += own == VERDICT_VALID && is_link ? 1 : 0;
    pair->short_ways += is_short ? 1 : 0;
}

static void assert_same_state(const struct pair *pair)
{
    struct link_view own_tip = sharechain_tip(pair->own);
    struct link_view other_tip = sharechain_tip(pair->other);
    assert_memory_equal(&own_tip.id, &other_tip.id, sizeof(own_tip.id));
    struct sharechain_counts own = sharechain_counts(pair->own);
    struct sharechain_counts other = sharechain_counts(pair->other);
    assert_int_equal(own.shares, other.shares);
    assert_int_equal(own.links, other.links);
    assert_int_equal(own.loose, other.loose);
}

static void compare_ways(uint8_t version, enum form form)
{
    struct pair pair;
    pair_open(&pair, 11, version, form);
    for (size_t i = 0; i < MINTS; i++) {
        pair.clock_s += pick(&pair, 8);
        if (i % BLOCK_EVERY == 0)
            find_block(&pair);
        struct mint *mint = new_mint(&pair);
        for (size_t k = 0; k < SHARES_EACH; k++)
            add_to_both(&pair, mint);
        mint_release(mint);
        assert_same_state(&pair);
    }
    assert_true(pair.short_ways >= PROVEN_MIN);
    assert_true(pair.valid >= VERDICT_OF_EACH);
    assert_true(pair.invalid >= VERDICT_OF_EACH);
    assert_true(pair.links >= MINTS / 10);
    pair_close(&pair);
}

UNIT_TEST(own_and_others_way_give_the_same_verdicts)
{
    for (uint8_t version = 1; version <= POOL_VERSION_MAX; version++) {
        compare_ways(version, ONE_COIN);
        if (version >= 2)
            compare_ways(version, WITH_AUX_CHAIN);
    }
}

// Until the window has credits, each miner has a coinbase of its own. Until links have become
// harder, every grain is a link.
static struct mint *shared_mint(struct pair *pair)
{
    for (size_t i = 0; i < MINTS; i++) {
        pair->clock_s += 1;
        if (i % BLOCK_EVERY == 0)
            find_block(pair);
        struct mint *mint = new_mint(pair);
        struct u256 half = u256_shift_right(&mint->grain_target, 1);
        if (!mint_is_own(mint) && u256_compare(&mint->link_target, &half) < 0)
            return mint;
        for (size_t k = 0; k < SHARES_EACH; k++)
            add_to_both(pair, mint);
        mint_release(mint);
    }
    fail_msg("no mint of %d is as it should be", MINTS);
    return nullptr;
}

static struct share good_share(struct pair *pair, struct mint *mint, bool is_link,
                               struct hash256 *pow)
{
    for (size_t i = 0; i < SHARES_MAX; i++) {
        struct share share = make_share(pair, mint, pow);
        if (target_is_met(pow, &mint->link_target) == is_link &&
            add(pair->other, &share, pow, mint, nullptr) == VERDICT_VALID)
            return share;
    }
    fail_msg("no such share among %d", SHARES_MAX);
    return (struct share){.has_witness = false};
}

static void spoil(struct share *share)
{
    share->extranonce[5] ^= 1;
}

UNIT_TEST(wrong_coinbase_is_found_out_until_a_mint_is_proven)
{
    struct pair pair;
    pair_open(&pair, 12, POOL_VERSION_MAX, WITH_AUX_CHAIN);
    struct mint *mint = shared_mint(&pair);
    struct hash256 pow;
    struct share share = good_share(&pair, mint, false, &pow);
    struct share bad = share;
    spoil(&bad);
    assert_int_equal(add(pair.own, &bad, &pow, mint, mint), VERDICT_INVALID);
    assert_false(mint->is_proven);
    assert_int_equal(add(pair.own, &share, &pow, mint, mint), VERDICT_VALID);
    assert_true(mint->is_proven);
    mint_release(mint);
    pair_close(&pair);
}

UNIT_TEST(wrong_coinbase_of_a_link_is_always_found_out)
{
    struct pair pair;
    pair_open(&pair, 13, POOL_VERSION_MAX, WITH_AUX_CHAIN);
    struct mint *mint = shared_mint(&pair);
    struct hash256 pow;
    struct share share = good_share(&pair, mint, false, &pow);
    assert_int_equal(add(pair.own, &share, &pow, mint, mint), VERDICT_VALID);
    assert_true(mint->is_proven);
    share = good_share(&pair, mint, true, &pow);
    spoil(&share);
    assert_int_equal(add(pair.own, &share, &pow, mint, mint), VERDICT_INVALID);
    mint_release(mint);
    pair_close(&pair);
}

// A share that is assigned to the wrong mint must not pass.
UNIT_TEST(share_of_another_coinbase_is_not_taken_for_the_mints)
{
    struct pair pair;
    pair_open(&pair, 14, POOL_VERSION_MAX, WITH_AUX_CHAIN);
    struct mint *mint = shared_mint(&pair);
    struct hash256 pow;
    struct share share = good_share(&pair, mint, false, &pow);
    assert_int_equal(add(pair.own, &share, &pow, mint, mint), VERDICT_VALID);
    assert_true(mint->is_proven);
    share = good_share(&pair, mint, false, &pow);
    share.coinbase_value += 1;
    assert_int_equal(add(pair.own, &share, &pow, mint, mint), VERDICT_INVALID);
    mint_release(mint);
    pair_close(&pair);
}

UNIT_TEST(copies_of_own_shares_that_come_back_are_judged_by_their_bytes)
{
    struct pair pair;
    pair_open(&pair, 15, POOL_VERSION_MAX, WITH_AUX_CHAIN);
    struct mint *mint = shared_mint(&pair);
    struct hash256 pow;
    for (size_t i = 0; i < 3; i++) {
        struct share share = good_share(&pair, mint, false, &pow);
        assert_int_equal(add(pair.own, &share, &pow, mint, mint), VERDICT_VALID);
        assert_int_equal(add(pair.own, &share, &pow, mint, nullptr), VERDICT_VALID);
        spoil(&share);
        assert_int_equal(add(pair.own, &share, &pow, mint, nullptr), VERDICT_INVALID);
    }
    struct sharechain_counts counts = sharechain_counts(pair.own);
    assert_int_equal(counts.waiting, 0);
    mint_release(mint);
    pair_close(&pair);
}
