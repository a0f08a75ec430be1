// The list of loose shares, when the best link changes between branches of very different heights.
#include "sharechain/sharechain.h"
#include "tests/support/share_maker.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"

#define SPACING_S  30
#define LONG_LINKS 1500

// A miner that sees only its own branch.
struct island {
    struct sharechain *chain;
    int64_t clock_s;
};

// `both` gets the shares of two islands, which fork at link 0.
struct islands {
    struct maker_random random;
    struct env env;
    struct pool pool;
    struct store *store;
    struct sharechain *both;
    struct island high, low;
    uint64_t salt;
};

static void restart(struct islands *islands)
{
    struct error error;
    sharechain_free(islands->both);
    islands->both = sharechain_new(&islands->env, &islands->pool, islands->store, nullptr);
    assert_true(sharechain_load(islands->both, &error));
}

static int open_islands(void **state)
{
    struct islands *islands = test_calloc(1, sizeof(*islands));
    struct pool *pool = &islands->pool;
    struct pool_error error;
    maker_env_init(&islands->env, &islands->random, 1);
    maker_pool(pool, SPACING_S, 8);
    pool->easiest_bits = 0x2007ffff;
    assert_true(pool_finish(pool, &error));
    islands->store = store_memory_new();
    restart(islands);
    islands->high.chain = sharechain_new(&islands->env, pool, nullptr, nullptr);
    islands->low.chain = sharechain_new(&islands->env, pool, nullptr, nullptr);
    islands->high.clock_s = islands->low.clock_s = pool->genesis_time;
    *state = islands;
    return 0;
}

static int close_islands(void **state)
{
    struct islands *islands = *state;
    sharechain_free(islands->high.chain);
    sharechain_free(islands->low.chain);
    sharechain_free(islands->both);
    store_close(islands->store);
    maker_env_clear(&islands->env);
    test_free(islands);
    return 0;
}

static struct maker_spec spec_at(struct islands *islands, int64_t clock_s)
{
    return (struct maker_spec){.prev = header_chain_anchor(sharechain_headers(islands->both))->id,
                               .now = {clock_s * 1000},
                               .script = maker_script(1),
                               .salt = islands->salt++};
}

// The island does not get a grain, so its links never credit it.
static struct hash256 find(struct islands *islands, struct island *island, enum maker_want want)
{
    struct maker_spec spec = spec_at(islands, island->clock_s);
    struct made_share made;
    spec.want = want;
    assert_true(maker_share(island->chain, &spec, &made));
    if (want == MAKER_LINK)
        assert_int_equal(maker_add(island->chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    assert_int_equal(maker_add(islands->both, &made, SHARECHAIN_OWN), VERDICT_VALID);
    made_share_clear(&made);
    return made.id;
}

static void grow_to(struct islands *islands, struct island *island, uint32_t height)
{
    while (sharechain_tip_height(island->chain) < height) {
        island->clock_s += SPACING_S;
        find(islands, island, MAKER_LINK);
    }
}

// Fast links get harder, so that a few of them outweigh the other branch.
static void overtake(struct islands *islands, struct island *island)
{
    struct link_view tip;
    struct hash256 id;
    do {
        island->clock_s++;
        id = find(islands, island, MAKER_LINK);
        tip = sharechain_tip(islands->both);
    } while (!hash_equal(&tip.id, &id));
}

static size_t count_loose(const struct islands *islands)
{
    struct sharechain_counts counts = sharechain_counts(islands->both);
    return counts.loose;
}

// The number of grains in the body of the next link, which must have this one.
static size_t assert_included(struct islands *islands, const struct hash256 *id)
{
    const struct maker_spec spec =
        spec_at(islands, islands->high.clock_s + islands->low.clock_s - islands->pool.genesis_time);
    struct mint *mint = maker_mint(islands->both, &spec);
    struct body body;
    assert_true(body_decode(mint->body, mint->body_size, islands->pool.body_grains_max, &body));
    assert_true(body_contains(&body, id));
    mint_release(mint);
    return body.count;
}

UNIT_TEST(shares_of_a_higher_branch_expire, open_islands, close_islands)
{
    struct islands *islands = *state;
    uint32_t reach = islands->pool.horizon + history_margin(&islands->pool);
    const struct hash256 first = find(islands, &islands->high, MAKER_LINK);
    grow_to(islands, &islands->high, LONG_LINKS);
    overtake(islands, &islands->low);
    assert_int_equal(count_loose(islands), reach + 1);
    assert_int_equal(assert_included(islands, &first), sharechain_tip_height(islands->both) + 1);
    grow_to(islands, &islands->low, reach + 1);
    assert_int_equal(count_loose(islands), 0);
    find(islands, &islands->high, MAKER_GRAIN);
    const struct hash256 live = find(islands, &islands->low, MAKER_GRAIN);
    struct hash256 offered[2];
    assert_int_equal(sharechain_loose_ids(islands->both, offered, 2), 1);
    assert_true(hash_equal(&offered[0], &live));
    restart(islands);
    assert_int_equal(count_loose(islands), 1);
}

UNIT_TEST(expired_grains_are_included_after_a_flip_back, open_islands, close_islands)
{
    struct islands *islands = *state;
    grow_to(islands, &islands->high, LONG_LINKS);
    const struct hash256 before = find(islands, &islands->high, MAKER_GRAIN);
    overtake(islands, &islands->low);
    const struct hash256 meanwhile = find(islands, &islands->high, MAKER_GRAIN);
    overtake(islands, &islands->high);
    for (int run = 0; run < 2; run++) {
        assert_int_equal(count_loose(islands), 2);
        assert_included(islands, &before);
        assert_included(islands, &meanwhile);
        restart(islands);
    }
}

UNIT_TEST(grain_of_a_lower_branch_is_included_once_that_wins, open_islands, close_islands)
{
    struct islands *islands = *state;
    grow_to(islands, &islands->high, LONG_LINKS);
    grow_to(islands, &islands->low, LONG_LINKS / 2);
    const struct hash256 grain = find(islands, &islands->low, MAKER_GRAIN);
    assert_int_equal(count_loose(islands), 0);
    overtake(islands, &islands->low);
    assert_included(islands, &grain);
    restart(islands);
    assert_included(islands, &grain);
}
