// The rules of chains whose real blocks are too hard for a test. tests/world has the others.
#include <string.h>
#include "tests/support/seeded.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

#define MINUTE_MS  INT64_C(60000)
#define START_S    INT64_C(1800000000)
#define AUX_BLOCKS 6

struct look {
    enum coin coin;
    struct block_template newest;
    struct chain_behind behind;
    bool is_tip_handed, lacks_tip_time;
    int64_t times[AUX_BLOCKS]; // of the daemon's blocks, the newest first
    int64_t node_ahead_s, daemon_ahead_s;
};

// The pool claims to be on Litecoin's main chain.
static enum behind_state judge(struct node_fixture *fixture, struct look *look, int64_t minute)
{
    struct idle_node *node = &fixture->node;
    struct pool pool = fixture->pool;
    struct node_core core = node->core;
    pool.chain = chain_params_by_name("litecoin");
    core.pool = &pool;
    const struct behind_evidence evidence = {&core,
                                             node->books.ledger,
                                             node->mining.coins[COIN_OWN].daemons.backend,
                                             look->coin,
                                             &look->newest,
                                             look->is_tip_handed,
                                             look->lacks_tip_time ? 0 : look->times[0]};
    int64_t now_s = START_S + 60 * minute;
    look->newest.time = (uint32_t)(now_s + look->daemon_ahead_s);
    look->newest.min_time = (uint32_t)look->times[AUX_BLOCKS - 1] + 1;
    chain_behind_judge(
        &look->behind, &evidence,
        (struct now){.mono = {minute * MINUTE_MS}, .wall = {1000 * (now_s + look->node_ahead_s)}});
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

// A full node whose six newest blocks are one minute apart, and end in this minute.
static struct look aux_look(int64_t minute)
{
    struct look look = {.coin = COIN_AUX, .newest = {.prev = {{1}}}};
    for (int64_t i = 0; i < AUX_BLOCKS; i++)
        look.times[i] = START_S + 60 * (minute - i);
    return look;
}

static void add_block(struct look *look, int64_t time_s)
{
    memmove(look->times + 1, look->times, sizeof(look->times) - sizeof(look->times[0]));
    look->times[0] = time_s;
    look->newest.height++;
    memcpy(look->newest.prev.bytes + 1, &look->newest.height, sizeof(look->newest.height));
}

UNIT_TEST(auxiliary_daemon_is_behind_after_twenty_minutes_without_any_share,
          node_fixture_set_up_merged, node_fixture_tear_down)
{
    struct look look = aux_look(0);
    assert_int_equal(judge(*state, &look, 0), BEHIND_UNKNOWN);
    assert_int_equal(judge(*state, &look, 19), BEHIND_UNKNOWN);
    assert_int_equal(judge(*state, &look, 20), BEHIND_PROVEN);
    for (int i = 0; i < AUX_BLOCKS; i++)
        add_block(&look, START_S + 20 * MINUTE_MS / 1000); // Only the arrival of these counts.
    assert_int_equal(judge(*state, &look, 30), BEHIND_NO);
    assert_int_equal(judge(*state, &look, 49), BEHIND_NO);
    assert_int_equal(judge(*state, &look, 50), BEHIND_PROVEN);
}

UNIT_TEST(first_auxiliary_tip_counts_from_the_time_in_its_header, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct look look = aux_look(-15);
    look.lacks_tip_time = true;
    assert_int_equal(judge(*state, &look, 0), BEHIND_UNKNOWN);
    look.lacks_tip_time = false;
    assert_int_equal(judge(*state, &look, 4), BEHIND_UNKNOWN);
    assert_int_equal(judge(*state, &look, 5), BEHIND_PROVEN);

    look = aux_look(60);
    assert_int_equal(judge(*state, &look, 0), BEHIND_UNKNOWN);
    assert_int_equal(judge(*state, &look, 20), BEHIND_PROVEN);
}

UNIT_TEST(one_fast_clock_shortens_no_auxiliary_limit, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    for (int is_daemons = 0; is_daemons <= 1; is_daemons++) {
        struct look look = aux_look(0);
        *(is_daemons ? &look.daemon_ahead_s : &look.node_ahead_s) = 3600;
        assert_int_equal(judge(*state, &look, 0), BEHIND_UNKNOWN);
        assert_int_equal(judge(*state, &look, 19), BEHIND_UNKNOWN);
    }
}

UNIT_TEST(auxiliary_daemon_is_behind_while_it_has_fewer_than_six_blocks_in_forty_minutes,
          node_fixture_set_up_merged, node_fixture_tear_down)
{
    struct look look = aux_look(0);
    for (int64_t minute = 0; minute < 120; minute++) {
        if (minute > 0 && minute % 15 == 0)
            add_block(&look, START_S + 60 * minute);
        // After two more blocks, the sixth newest is that of minute -3.
        assert_int_equal(judge(*state, &look, minute) == BEHIND_PROVEN, minute > 37);
    }
    for (int i = 0; i < 4; i++) { // The blocks of minutes 90 and 105 make six.
        assert_int_equal(judge(*state, &look, 120), BEHIND_PROVEN);
        add_block(&look, START_S + 120 * MINUTE_MS / 1000);
    }
    assert_int_equal(judge(*state, &look, 120), BEHIND_NO);
}

// Headers are up to two minutes off, and the node restarts about once an hour.
UNIT_TEST(healthy_auxiliary_chain_raises_no_alarm_in_ten_weeks, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct seeded seeded = {140};
    struct look look = aux_look(0);
    for (int64_t minute = 1; minute < INT64_C(70) * 1440; minute++) {
        for (int64_t second = -59; second <= 0; second++) {
            if (seeded_below(&seeded, 63) == 0) // Dogecoin's blocks take 63 seconds.
                add_block(&look, START_S + 60 * minute + second - 120 +
                                     (int64_t)seeded_below(&seeded, 240));
        }
        if (seeded_below(&seeded, 60) == 0)
            look.behind = (struct chain_behind){};
        assert_int_not_equal(judge(*state, &look, minute), BEHIND_PROVEN);
    }
}

UNIT_TEST(block_of_a_borrower_is_no_sign_of_life, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct look look = aux_look(0);
    look.is_tip_handed = true;
    judge(*state, &look, 0);
    add_block(&look, START_S + 10 * MINUTE_MS / 1000);
    judge(*state, &look, 10);
    assert_int_equal(judge(*state, &look, 20), BEHIND_PROVEN);
}
