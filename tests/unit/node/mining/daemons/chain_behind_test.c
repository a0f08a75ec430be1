// The rules of chains whose real blocks are too hard for a test. tests/world has the others.
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

#define MINUTE_MS INT64_C(60000)

struct look {
    enum coin coin;
    struct block_template newest;
    struct chain_behind behind;
    bool is_tip_handed;
};

// The pool claims to be on Litecoin's main chain.
static enum behind_state judge(struct node_fixture *fixture, struct look *look, int64_t minute)
{
    struct idle_node *node = &fixture->node;
    struct pool pool = fixture->pool;
    struct node_core core = node->core;
    pool.chain = chain_params_by_name("litecoin");
    core.pool = &pool;
    const struct behind_evidence evidence = {
        &core,      node->books.ledger, node->mining.coins[COIN_OWN].daemons.backend,
        look->coin, &look->newest,      look->is_tip_handed};
    chain_behind_judge(&look->behind, &evidence, (struct now){.mono = {minute * MINUTE_MS}});
    return look->behind.state;
}

UNIT_TEST(headers_below_the_usual_difficulty_do_not_lead, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct header_chain *headers = sharechain_headers(fixture->node.sharechain);
    struct header_node *tip = (struct header_node *)(uintptr_t)header_chain_best(headers);
    struct look look = {.newest = {.prev = tip->id, .height = tip->height + 1}};
    node_fixture_add_blocks(fixture, 6);
    assert_int_equal(judge(fixture, &look, 0), BEHIND_SUSPECTED);
    assert_int_equal(judge(fixture, &look, 60), BEHIND_SUSPECTED); // the daemon has not been asked
    tip->usual_bits = 0x1d00ffff;                                  // as on testnet4
    assert_int_equal(judge(fixture, &look, 60), BEHIND_NO);
}

UNIT_TEST(auxiliary_daemon_is_behind_after_twenty_minutes_without_any_share,
          node_fixture_set_up_merged, node_fixture_tear_down)
{
    struct look look = {.coin = COIN_AUX,
                        .newest = {.prev = {{1}}, .time = 1360, .min_time = 1000}};
    assert_int_equal(judge(*state, &look, 0), BEHIND_UNKNOWN);
    assert_int_equal(judge(*state, &look, 19), BEHIND_UNKNOWN);
    assert_int_equal(judge(*state, &look, 20), BEHIND_PROVEN);
    look.newest.prev.bytes[0]++;
    assert_int_equal(judge(*state, &look, 30), BEHIND_NO);
    assert_int_equal(judge(*state, &look, 49), BEHIND_NO);
    assert_int_equal(judge(*state, &look, 50), BEHIND_PROVEN);
}

UNIT_TEST(old_auxiliary_tip_counts_from_before_the_start, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct look look = {.coin = COIN_AUX,
                        .newest = {.prev = {{1}}, .time = 3400, .min_time = 1000}};
    assert_int_equal(judge(*state, &look, 0), BEHIND_PROVEN);
}

UNIT_TEST(block_of_a_borrower_is_no_sign_of_life, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct look look = {.coin = COIN_AUX,
                        .newest = {.prev = {{1}}, .time = 1360, .min_time = 1000},
                        .is_tip_handed = true};
    judge(*state, &look, 0);
    look.newest.prev.bytes[0]++;
    judge(*state, &look, 10);
    assert_int_equal(judge(*state, &look, 20), BEHIND_PROVEN);
}
