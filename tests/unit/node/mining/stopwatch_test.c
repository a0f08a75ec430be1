// The traces of the stopwatch, with a clock that moves between its stages. metrics/metrics_test.c
// has the histograms.
#include "node/mining/stopwatch.h"
#include <stdlib.h>
#include "node/mining/core.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

#define TRACES_MAX 16
#define PEERS      3

struct timed {
    struct node_core core;
    struct stopwatch watch;
    struct trace traces[TRACES_MAX];
    size_t count;
    uint32_t owed[PEERS];
};

static uint64_t *clock_ns(void)
{
    static uint64_t now_ns;
    return &now_ns;
}

static uint64_t read_clock(void)
{
    return *clock_ns();
}

// The stopwatch, for a call at this time.
static struct stopwatch *at(struct timed *timed, uint64_t now_ns)
{
    *clock_ns() = now_ns;
    return &timed->watch;
}

static void keep(void *context, const struct event *event)
{
    struct timed *timed = context;
    assert_int_equal(event->kind, EVENT_TRACE);
    assert_true(timed->count < TRACES_MAX);
    timed->traces[timed->count++] = *event->trace;
}

static int set_up(void **state)
{
    struct timed *timed = calloc(1, sizeof(*timed));
    timed->core = (struct node_core){.publish = keep, .context = timed};
    timed->watch = (struct stopwatch){.core = &timed->core, .clock = read_clock};
    *state = timed;
    return 0;
}

static int tear_down(void **state)
{
    free(*state);
    return 0;
}

static void find(struct timed *timed, uint64_t now_ns, uint8_t id, bool is_relayed)
{
    stopwatch_share_found(at(timed, now_ns));
    stopwatch_block_found(&timed->watch, &(struct trace_block){.id = {{id}}}, 1, is_relayed);
}

static void answer(struct timed *timed, uint64_t now_ns, uint8_t id, size_t daemon)
{
    const struct stopwatch_answer taken = {
        &(struct hash256){{id}}, daemon, true, "accepted", "", 0};
    stopwatch_block_answered(at(timed, now_ns), &taken);
}

static void relay(struct timed *timed)
{
    uint32_t *const owed[PEERS] = {&timed->owed[0], &timed->owed[1], &timed->owed[2]};
    stopwatch_share_relayed(&timed->watch, owed, PEERS);
}

UNIT_TEST(block_that_overtakes_another_ends_its_trace, set_up, tear_down)
{
    struct timed *timed = *state;
    stopwatch_tip_seen(at(timed, 10));
    stopwatch_work_made(at(timed, 20), &(struct trace_block){.height = 1});
    stopwatch_sent(at(timed, 30));
    stopwatch_template_seen(at(timed, 40));
    stopwatch_work_made(at(timed, 50), &(struct trace_block){.height = 2});
    stopwatch_sent(at(timed, 60));
    stopwatch_work_made(at(timed, 65), nullptr); // a new link
    stopwatch_sent(at(timed, 70));
    stopwatch_work_sent(at(timed, 80));
    stopwatch_work_sent(at(timed, 90));
    assert_int_equal(timed->count, 2);
    const uint64_t wanted[2][5] = {{10, 20, 30, 0, 50}, {40, 50, 60, 80, 80}};
    for (size_t i = 0; i < 2; i++) {
        const struct trace *trace = &timed->traces[i];
        const uint64_t times[] = {trace->began_ns, trace->work_made_ns, trace->first_ns,
                                  trace->last_ns, trace->ended_ns};
        assert_memory_equal(times, wanted[i], sizeof(times));
        assert_int_equal(trace->block.height, i + 1);
        assert_int_equal(trace->is_overtaken, i == 0);
    }
}

UNIT_TEST(found_block_waits_for_the_last_peer_that_stays, set_up, tear_down)
{
    struct timed *timed = *state;
    find(timed, 10, 1, true);
    relay(timed);
    stopwatch_stream_written(at(timed, 20), &timed->owed[0]);
    answer(timed, 30, 1, 0);
    answer(timed, 35, 1, 0); // of a replaced daemon, as the next
    answer(timed, 35, 1, 1);
    stopwatch_stream_gone(at(timed, 40), &timed->owed[1]);
    stopwatch_turn_ended(at(timed, 45), 0);
    assert_int_equal(timed->count, 0);
    stopwatch_stream_written(at(timed, 50), &timed->owed[2]);
    stopwatch_turn_ended(at(timed, 60), 0);
    const struct trace *trace = &timed->traces[0];
    assert_int_equal(timed->count, 1);
    const uint64_t wanted[] = {10, 20, 30, 50, 50};
    const uint64_t times[] = {trace->began_ns, trace->first_ns, trace->answers[0].at_ns,
                              trace->last_ns, trace->ended_ns};
    assert_memory_equal(times, wanted, sizeof(times));
    assert_int_equal(trace->peers_count, 2);
    assert_int_equal(trace->answers[1].at_ns, 0);
}

UNIT_TEST(relay_of_another_share_is_no_part_of_a_trace, set_up, tear_down)
{
    struct timed *timed = *state;
    find(timed, 10, 1, true); // while the node has no network
    stopwatch_turn_ended(at(timed, 15), 0);
    find(timed, 20, 2, false); // solo
    stopwatch_share_found(at(timed, 25));
    relay(timed);
    stopwatch_stream_written(at(timed, 30), &timed->owed[0]);
    answer(timed, 40, 2, 0);
    answer(timed, 50, 1, 0);
    stopwatch_turn_ended(at(timed, 60), 0);
    assert_int_equal(timed->count, 2);
    for (size_t i = 0; i < 2; i++) {
        assert_int_equal(timed->traces[i].first_ns, 0);
        assert_int_equal(timed->traces[i].ended_ns, i == 0 ? 50 : 40);
    }
}

UNIT_TEST(oldest_of_too_many_found_blocks_ends_early, set_up, tear_down)
{
    struct timed *timed = *state;
    for (uint8_t i = 1; i <= STOPWATCH_FINDS_MAX + 1; i++)
        find(timed, 10 * i, i, false);
    assert_int_equal(timed->count, 1);
    assert_int_equal(timed->traces[0].block.id.bytes[0], 1);
    assert_int_equal(timed->traces[0].ended_ns, 10 * (STOPWATCH_FINDS_MAX + 1));
    stopwatch_turn_ended(at(timed, 1000 + STOPWATCH_FIND_MS * UINT64_C(1000000)), 0);
    assert_int_equal(timed->count, STOPWATCH_FINDS_MAX + 1);
}
