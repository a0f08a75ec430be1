// A store of a release without fast blocks, whose node has mined on after they began.
#include "sharechain/state.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

static const struct port_growth block = {
    .links = 3, .grains = 2, .seconds = 30, .block_links = 3, .scripts = 3};

// The earlier release has the fast_time 0. Returns the right one.
static uint32_t open_earlier(struct pair *pair, struct chain_params *params)
{
    struct pool pool;
    port_pool_version(&pool, 3);
    *params = *pool.chain;
    pool.chain = params;
    pair_open_with(pair, &pool, 1);
    for (size_t i = 0; i < 12; i++)
        port_node_grow(&pair->a, &block, &pair->clock_s);
    pair_learn(pair, &pair->a, &pair->b);
    uint32_t fast_time = header_chain_best(pair->a.chain->headers)->median_time + 1;
    uint8_t header[HEADER_SIZE];
    maker_header(pair->a.chain, header_chain_best(pair->a.chain->headers),
                 (uint32_t)++pair->clock_s, 0, header);
    assert_int_equal(sharechain_add_header(pair->a.chain, header), VERDICT_VALID);
    for (size_t i = 0; i < 3; i++)
        port_node_grow(&pair->a, &block, &pair->clock_s);
    return fast_time;
}

UNIT_TEST(late_update_keeps_all_credits_from_before_and_follows_its_peers)
{
    struct pair pair;
    struct chain_params params;
    params.fast_time = open_earlier(&pair, &params);
    port_node_restart(&pair.a);
    port_node_give_headers(&pair.b, &pair.a);
    port_assert_equal(&pair.a, &pair.b);
    assert_int_equal(stats_of(&pair.a).replacements, 1);
    assert_int_equal(stats_of(&pair.a).links_left, 9);
    port_assert_clean(&pair.a, pair.clock_s);
    port_node_grow(&pair.b, &block, &pair.clock_s);
    pair_learn(&pair, &pair.b, &pair.a);
    port_node_restart(&pair.a);
    port_assert_equal(&pair.a, &pair.b);
    assert_int_equal(stats_of(&pair.a).replacements, 0);
    assert_int_equal(pair.a.damage_reports, 0);
    pair_close(&pair);
}

UNIT_TEST(lost_share_from_before_is_still_damage)
{
    struct pair pair;
    struct chain_params params;
    params.fast_time = open_earlier(&pair, &params);
    persist_drop(pair.a.chain, best_at(pair.a.chain, 20)->entry);
    port_node_restart(&pair.a);
    assert_int_equal(pair.a.damage_reports, 1);
    pair_close(&pair);
}

UNIT_TEST(crash_before_the_removal_is_no_damage)
{
    struct pair pair;
    struct chain_params params;
    params.fast_time = open_earlier(&pair, &params);
    port_node_restart(&pair.a);
    port_node_restart(&pair.a);
    assert_int_equal(stats_of(&pair.a).links_left, 9);
    port_node_grow(&pair.a, &block, &pair.clock_s);
    const struct hash256 tip = tip_of(&pair.a);
    port_node_restart(&pair.a);
    assert_tip(&pair.a, &tip);
    assert_int_equal(pair.a.damage_reports, 0);
    pair_close(&pair);
}

// Mines at `b`, whose links end before U.
static struct hash256 add_at_both(struct pair *pair, const struct header_node *prev,
                                  enum maker_want want)
{
    struct made_share made;
    const struct maker_spec spec = {
        .prev = prev->id, .now = {++pair->clock_s * 1000}, .script = maker_script(0), .want = want};
    assert_true(maker_share(pair->b.chain, &spec, &made));
    assert_int_equal(maker_add(pair->a.chain, &made, 1), VERDICT_VALID);
    assert_int_equal(maker_add(pair->b.chain, &made, 1), VERDICT_VALID);
    const struct hash256 id = made.id;
    made_share_clear(&made);
    return id;
}

UNIT_TEST(lost_share_that_follows_outdated_ones_is_damage)
{
    struct pair pair;
    struct chain_params params;
    uint32_t fast_time = open_earlier(&pair, &params);
    const struct hash256 lost =
        add_at_both(&pair, header_chain_best(pair.b.chain->headers), MAKER_LINK);
    add_at_both(&pair, header_chain_best(pair.b.chain->headers), MAKER_LINK);
    persist_drop(pair.a.chain, map_find(pair.a.chain->entries, &lost));
    params.fast_time = fast_time;
    port_node_restart(&pair.a);
    assert_int_equal(pair.a.damage_reports, 1);
    pair_close(&pair);
}

UNIT_TEST(slow_links_above_an_outdated_grain_are_no_damage)
{
    struct pair pair;
    struct chain_params params;
    uint32_t fast_time = open_earlier(&pair, &params);
    const struct header_node *slow = header_chain_best(pair.b.chain->headers);
    const struct hash256 tip = tip_of(&pair.b);
    port_node_give_headers(&pair.b, &pair.a);
    add_at_both(&pair, header_chain_best(pair.b.chain->headers), MAKER_GRAIN);
    for (size_t i = 0; i < 3; i++)
        add_at_both(&pair, slow, MAKER_LINK);
    params.fast_time = fast_time;
    port_node_restart(&pair.b);
    assert_tip(&pair.b, &tip);
    assert_int_equal(pair.b.damage_reports, 0);
    pair_close(&pair);
}
