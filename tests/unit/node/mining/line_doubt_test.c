// When a node that has lost its last outside peer doubts its internet line, and for how long.
#include "node/mining/line_doubt.h"
#include "tests/support/unit.h"

#define MINUTE_MS INT64_C(60000)
#define HOUR_MS   (60 * MINUTE_MS)

struct line {
    struct line_doubt doubt;
    struct line_evidence evidence;
    struct mono_time now;
};

static enum line_state state_after(struct line *line, int64_t ms)
{
    line->now.ms += ms;
    line_doubt_follow(&line->doubt, &line->evidence, line->now);
    return line->doubt.state;
}

static struct line lose_last_peer(void)
{
    struct line line = {.evidence = {.has_outside_peer = true, .spacing_s = 600, .level = {100}}};
    assert_int_equal(state_after(&line, HOUR_MS), LINE_ARMED);
    line.evidence.has_outside_peer = false;
    assert_int_equal(state_after(&line, 0), LINE_IN_DOUBT);
    return line;
}

UNIT_TEST(only_a_new_block_of_another_miner_proves_the_line)
{
    struct line line = lose_last_peer();
    assert_int_equal(state_after(&line, MINUTE_MS), LINE_IN_DOUBT);
    line.evidence.level.number++;
    line.evidence.is_own_block = true;
    assert_int_equal(state_after(&line, MINUTE_MS), LINE_IN_DOUBT);
    line.evidence.level.number++;
    line.evidence.is_own_block = false;
    assert_int_equal(state_after(&line, MINUTE_MS), LINE_PROVEN);
}

UNIT_TEST(proven_line_is_doubted_again_only_after_a_peer_has_stayed)
{
    for (int64_t stay_ms = LINE_STAY_MS - 1; stay_ms <= LINE_STAY_MS; stay_ms++) {
        struct line line = lose_last_peer();
        line.evidence.level.number++;
        assert_int_equal(state_after(&line, MINUTE_MS), LINE_PROVEN);
        line.evidence.has_outside_peer = true;
        assert_int_equal(state_after(&line, MINUTE_MS), LINE_PROVEN);
        line.evidence.has_outside_peer = false;
        assert_int_equal(state_after(&line, stay_ms),
                         stay_ms < LINE_STAY_MS ? LINE_PROVEN : LINE_IN_DOUBT);
    }
}

UNIT_TEST(doubt_is_long_after_two_hours_and_until_a_peer_returns)
{
    struct line line = lose_last_peer();
    state_after(&line, 2 * HOUR_MS - 1);
    assert_false(line_doubt_is_long(&line.doubt, line.now));
    state_after(&line, 1);
    assert_true(line_doubt_is_long(&line.doubt, line.now));
    line.evidence.has_outside_peer = true;
    assert_int_equal(state_after(&line, 0), LINE_IN_DOUBT);
    assert_false(line_doubt_is_long(&line.doubt, line.now));
}

UNIT_TEST(peer_ends_a_short_doubt_at_once)
{
    struct line line = lose_last_peer();
    line.evidence.has_outside_peer = true;
    assert_int_equal(state_after(&line, 30 * MINUTE_MS - 1), LINE_ARMED);
}

UNIT_TEST(doubt_outlasts_an_outage_until_a_peer_has_had_time_to_send_its_chain)
{
    struct line line = lose_last_peer();
    assert_int_equal(state_after(&line, 30 * MINUTE_MS), LINE_IN_DOUBT);
    // The first visit is too short, and proves nothing.
    for (int visit = 0; visit < 2; visit++) {
        line.evidence.has_outside_peer = false;
        assert_int_equal(state_after(&line, 1), LINE_IN_DOUBT);
        line.evidence.has_outside_peer = true;
        assert_int_equal(state_after(&line, MINUTE_MS), LINE_IN_DOUBT);
        assert_int_equal(state_after(&line, LINE_FETCH_MS - 1), LINE_IN_DOUBT);
    }
    assert_int_equal(state_after(&line, 1), LINE_ARMED);
}
