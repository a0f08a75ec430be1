// A store of a release without fast blocks, whose node has mined on after they began.
#include "sharechain/state.h"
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

static void late_update_keeps_all_credits_from_before_and_follows_its_peers(void **state)
{
    (void)state;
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

static void lost_share_from_before_is_still_damage(void **state)
{
    (void)state;
    struct pair pair;
    struct chain_params params;
    params.fast_time = open_earlier(&pair, &params);
    persist_drop(pair.a.chain, best_at(pair.a.chain, 20)->entry);
    port_node_restart(&pair.a);
    assert_int_equal(pair.a.damage_reports, 1);
    pair_close(&pair);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(late_update_keeps_all_credits_from_before_and_follows_its_peers),
        cmocka_unit_test(lost_share_from_before_is_still_damage),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
