// Queries about the daemon's chain. World tests read its blocks.
#include "node/io/daemon/chain_query.h"
#include "tests/support/unit.h"
#include "tests/unit/node/io/daemon/harness.h"

#define HEIGHTS 50

struct answers {
    size_t count, unknown, refusals;
    struct hash256 ids[HEIGHTS + 1]; // by height
};

static void on_answered(void *context, const struct chain_query_question *question,
                        const struct hash256 *id)
{
    struct answers *answers = context;
    answers->count++;
    if (id == nullptr)
        answers->unknown++;
    else
        answers->ids[question->height] = *id;
}

static void on_block(void *context, const uint8_t *bytes, size_t size, const char *error)
{
    struct answers *answers = context;
    assert_true(bytes == nullptr && size == 0 && error[0] != '\0');
    answers->refusals++;
}

static bool is_idle(struct harness *harness)
{
    return !chain_query_is_busy(harness->backend);
}

static void begin(struct harness *harness)
{
    harness_start(harness);
    harness_run_until(harness, has_work);
}

UNIT_TEST(heights_are_asked_for_together_or_one_by_one)
{
    for (int kind = BATCH_TAKEN; kind <= BATCH_REFUSED; kind++) {
        struct harness harness;
        struct answers answers = {.count = 0};
        struct chain_query_question questions[HEIGHTS + 1];
        harness_init(&harness, 1);
        fake_daemon_mine(harness.daemons[0], HEIGHTS - 10, 1);
        fake_daemon_settings(harness.daemons[0])->batch = (enum fake_batch)kind;
        begin(&harness);
        for (int64_t i = 0; i <= HEIGHTS; i++)
            questions[i] = (struct chain_query_question){.height = i + 1};
        chain_query_ask(harness.backend, questions, HEIGHTS + 1,
                        &(struct chain_query_events){&answers, on_answered, on_block});
        harness_run_until(&harness, is_idle);
        assert_int_equal(answers.count, HEIGHTS + 1);
        assert_int_equal(answers.unknown, 1); // above the tip
        for (int64_t height = 1; height <= HEIGHTS; height++) {
            struct hash256 id = fake_daemon_id(harness.daemons[0], height);
            assert_true(hash_equal(&answers.ids[height], &id));
        }
        harness_clear(&harness);
    }
}

UNIT_TEST(daemon_reports_which_blocks_it_has)
{
    struct harness harness;
    struct answers answers = {.count = 0};
    struct chain_query_tip tip;
    harness_init(&harness, 1);
    begin(&harness);
    assert_true(chain_query_tip(harness.backend, &tip));
    assert_int_equal(tip.height, 10);
    const struct chain_query_question questions[] = {{.is_by_id = true, .id = tip.id},
                                                     {.is_by_id = true, .id = {{7}}}};
    chain_query_ask(harness.backend, questions, 2,
                    &(struct chain_query_events){&answers, on_answered, on_block});
    harness_run_until(&harness, is_idle);
    assert_int_equal(answers.count, 2);
    assert_int_equal(answers.unknown, 1);
    assert_true(hash_equal(&answers.ids[0], &tip.id));
    harness_clear(&harness);
}

static bool is_refused(struct harness *harness)
{
    return harness_daemon_view(harness, 0).state == DAEMON_WRONG_CHAIN;
}

static bool is_on_long_chain(struct harness *harness)
{
    struct chain_query_tip tip;
    return chain_query_tip(harness->backend, &tip) && tip.height == HEIGHTS;
}

static bool is_on_short_chain(struct harness *harness)
{
    struct chain_query_tip tip;
    assert_false(is_on_long_chain(harness));
    return chain_query_tip(harness->backend, &tip);
}

// Both daemons have the anchor. Then the first one has a longer chain without it.
static void begin_with_swap(struct harness *harness, enum fake_batch batch)
{
    harness_init(harness, 2);
    fake_daemon_settings(harness->daemons[0])->batch = batch;
    harness->config.header_floor = 5;
    harness->config.anchor = fake_daemon_id(harness->daemons[0], 5);
    harness->config.probe_ms = harness->config.unsafe_after_ms = 3600000;
    begin(harness);
    fake_daemon_reorganise(harness->daemons[0], 10, HEIGHTS, 7);
    harness_run_until(harness, is_on_long_chain);
}

UNIT_TEST(daemon_that_loses_the_anchor_is_refused_with_its_answers_and_its_tip)
{
    for (int kind = BATCH_TAKEN; kind <= BATCH_REFUSED; kind++) {
        struct harness harness;
        struct answers answers = {.count = 0};
        begin_with_swap(&harness, (enum fake_batch)kind);
        chain_query_ask(harness.backend, &(struct chain_query_question){.height = 7}, 1,
                        &(struct chain_query_events){&answers, on_answered, on_block});
        harness_run_until(&harness, is_idle);
        assert_int_equal(answers.count, 0);
        assert_false(is_on_long_chain(&harness));
        harness_run_until(&harness, is_refused);
        harness_run_until(&harness, is_on_short_chain);
        assert_int_equal(test_log_count(&harness.lines, "another block at height 5"), 1);
        harness_clear(&harness);
    }
}

UNIT_TEST(tip_of_a_daemon_that_the_probe_refuses_is_not_used)
{
    struct harness harness;
    harness_init(&harness, 2);
    harness.config.unsafe_after_ms = 3600000;
    begin(&harness);
    fake_daemon_mine(harness.daemons[0], HEIGHTS - 10, 7);
    harness_run_until(&harness, is_on_long_chain);
    fake_daemon_settings(harness.daemons[0])->chain = "main";
    harness_run_until(&harness, is_refused);
    harness_run_until(&harness, is_on_short_chain);
    harness_clear(&harness);
}

// The fake daemon has no getblock.
UNIT_TEST(only_an_error_reply_counts_as_a_refusal_of_a_block)
{
    struct harness harness;
    struct answers answers = {.count = 0};
    const struct chain_query_events events = {&answers, on_answered, on_block};
    const struct hash256 id = {{7}};
    harness_init(&harness, 1);
    begin(&harness);
    chain_query_request_block(harness.backend, 0, &id, &events);
    harness_run_until(&harness, is_idle);
    assert_int_equal(answers.refusals, 1);
    harness_kill(&harness, 0);
    chain_query_request_block(harness.backend, 0, &id, &events);
    harness_run_until(&harness, is_idle);
    assert_int_equal(answers.refusals, 1);
    harness_clear(&harness);
}
