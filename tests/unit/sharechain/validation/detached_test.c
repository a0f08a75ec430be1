// Detached shares of peers (protocol section 9, Relay): easing makes them cheap, so only those that
// help to wake the pool are kept.
#include "node/coin/header.h"
#include "node/coin/pow/target.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

#define BLOCK_BITS 0x1f3fffff // one hash in 1024 is a block

// Both nodes have the same links, of about 100 hashes each.
static void open_pool(struct pair *pair, void **state)
{
    struct pool pool;
    struct pool_error error;
    port_pool_version(&pool, *(const uint8_t *)*state);
    struct header anchor = header_decode(pool.anchor_header);
    anchor.bits = BLOCK_BITS;
    header_encode(&anchor, pool.anchor_header);
    pool.window_blocks = 100;
    assert_true(pool_finish(&pool, &error));
    pair_open_with(pair, &pool, 1);
    pair_learn(pair, &pair->a, &pair->b);
    pair->clock_s += 30;
}

// A mint of `a` on its best link, with a prev that is this many blocks beyond the last one that
// would be attached. In version 3, each of them halves the work.
static struct mint *detached_mint(struct pair *pair, int64_t blocks)
{
    struct header_chain *headers = sharechain_headers(pair->a.chain);
    struct link_view tip = sharechain_tip(pair->a.chain);
    const struct header_node *prev = header_chain_find(headers, &tip.tip);
    while (prev->height < tip.tip_height + 5 + blocks) {
        uint8_t header[HEADER_SIZE];
        maker_header(pair->a.chain, prev, (uint32_t)pair->clock_s, 1, header);
        assert_int_equal(sharechain_add_header(pair->a.chain, header), VERDICT_VALID);
        assert_int_equal(sharechain_add_header(pair->b.chain, header), VERDICT_VALID);
        struct hash256 id = header_id(header);
        prev = header_chain_find(headers, &id);
    }
    struct maker_spec spec = {.prev = prev->id, .now = {pair->clock_s * 1000}};
    struct mint *mint = maker_mint(pair->a.chain, &spec);
    assert_true(mint != nullptr && mint->is_detached);
    return mint;
}

static struct made_share share_of(struct pair *pair, const struct mint *mint, enum maker_want want,
                                  bool is_block)
{
    struct u256 target;
    struct made_share made;
    struct maker_spec spec = {.script = maker_script(1), .want = want};
    assert_true(target_expand(BLOCK_BITS, &target));
    for (;; made_share_clear(&made)) {
        spec.salt = env_random_u64(&pair->a.env);
        assert_true(maker_share_of(mint, &spec, &made));
        if (target_is_met(&made.pow, &target) == is_block)
            return made;
    }
}

// Whether b keeps and announces such a share of a peer.
static bool is_kept(struct pair *pair, const struct mint *mint, enum maker_want want, bool is_block)
{
    struct made_share made = share_of(pair, mint, want, is_block);
    size_t told = pair->b.told_links + pair->b.told_shares;
    uint64_t ignored = stats_of(&pair->b).ignored;
    enum verdict verdict = pair_relay(pair, &pair->b, &made);
    bool is_there = sharechain_has_share(pair->b.chain, &made.id);
    assert_int_equal(verdict, is_there ? VERDICT_VALID : VERDICT_IGNORED);
    assert_int_equal(pair->b.told_links + pair->b.told_shares - told, is_there);
    assert_int_equal(stats_of(&pair->b).ignored - ignored, !is_there);
    made_share_clear(&made);
    return is_there;
}

TWO_VERSIONS_TEST(detached_grain_is_dropped_in_version_3, 1, 3)
{
    struct pair pair;
    open_pool(&pair, state);
    struct mint *mint = detached_mint(&pair, 1);
    assert_int_equal(is_kept(&pair, mint, MAKER_GRAIN, false), pair.pool.version < 3);
    mint_release(mint);
    pair_close(&pair);
}

VERSION_TEST(links_that_wake_the_pool_are_kept_down_to_half_the_work, 3)
{
    struct pair pair;
    open_pool(&pair, state);
    struct mint *first = detached_mint(&pair, 1);
    struct mint *half = detached_mint(&pair, 2);
    struct mint *eighth = detached_mint(&pair, 4);
    assert_true(is_kept(&pair, first, MAKER_LINK, false));
    assert_int_equal(port_node_height(&pair.b), 13);
    for (size_t i = 0; i < 4; i++)
        assert_true(is_kept(&pair, first, MAKER_LINK, false));
    assert_true(is_kept(&pair, half, MAKER_LINK, false));
    assert_false(is_kept(&pair, eighth, MAKER_LINK, false));
    assert_true(is_kept(&pair, eighth, MAKER_LINK, true));
    mint_release(first);
    mint_release(half);
    mint_release(eighth);
    pair_close(&pair);
}

VERSION_TEST(cheap_share_of_an_own_miner_is_kept, 3)
{
    struct pair pair;
    open_pool(&pair, state);
    struct mint *mint = detached_mint(&pair, 1);
    struct made_share made = share_of(&pair, mint, MAKER_GRAIN, false);
    struct share_arrival own = {.bytes = made.bytes, .size = made.size, .source = SHARECHAIN_OWN};
    assert_int_equal(sharechain_add_share(pair.b.chain, &own), VERDICT_VALID);
    made_share_clear(&made);
    mint_release(mint);
    pair_close(&pair);
}

VERSION_TEST(dropped_link_is_fetched_only_as_part_of_a_proven_chain, 3)
{
    struct pair pair;
    struct hash256 id;
    uint32_t source;
    open_pool(&pair, state);
    struct mint *rival = detached_mint(&pair, 1);
    struct mint *cheap = detached_mint(&pair, 4);
    assert_true(is_kept(&pair, rival, MAKER_LINK, false));
    struct made_share dropped = share_of(&pair, cheap, MAKER_LINK, false);
    assert_int_equal(pair_relay(&pair, &pair.a, &dropped), VERDICT_VALID);
    assert_int_equal(pair_relay(&pair, &pair.b, &dropped), VERDICT_IGNORED);
    pair.clock_s += 30;
    struct made_share child = pair_make(&pair, &pair.a, MAKER_LINK);
    assert_int_equal(pair_relay(&pair, &pair.b, &child), VERDICT_UNKNOWN);
    assert_int_equal(pair.b.table.lacking(pair.b.port, MISSING_SHARE, &id, &source, 1), 0);
    assert_int_equal(pair_relay(&pair, &pair.a, &child), VERDICT_VALID);
    pair_grow(&pair, &pair.a, 20);
    pair_learn(&pair, &pair.a, &pair.b);
    made_share_clear(&dropped);
    made_share_clear(&child);
    mint_release(rival);
    mint_release(cheap);
    pair_close(&pair);
}
