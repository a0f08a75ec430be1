// Problems of the node: reported once they last, together, and once when they end.
#include "node/notify/watch_node.h"
#include "tests/unit/node/notify/small_farm.h"

static void pass(struct farm *farm, struct watch_node *watch, int64_t ms)
{
    struct notify_source source = farm_source(farm);
    for (int64_t passed = 0; passed < ms; passed += 10000) {
        farm_pass(farm, 10000);
        watch_node_look(watch, &source, MINUTE_MS, farm->now);
    }
}

static void lasting_problem_is_reported_with_its_effects(void **state)
{
    (void)state;
    struct farm farm;
    struct watch_node watch = {.happened = farm_happened, .context = &farm};
    farm_open(&farm, 1);
    farm.problems[0] = "daemon";
    pass(&farm, &watch, 50000);
    farm.problems[0] = NULL; // a restart of the daemon
    pass(&farm, &watch, HOUR_MS);
    assert_int_equal(farm.events_count, 0);
    farm.problems[0] = "daemon";
    farm.problems[1] = "paused";
    pass(&farm, &watch, HOUR_MS);
    assert_string_equal(farm.events[0].text, "Problem with daemon 1.5. Problem with paused 1.5.");
    assert_string_equal(farm.events[0].advice, "Repair it.");
    farm_expect(&farm, "problem", 1);
    farm.problems[0] = farm.problems[1] = NULL;
    pass(&farm, &watch, HOUR_MS);
    assert_int_equal(farm.events[0].first.until.ms - farm.events[0].first.since.ms, HOUR_MS);
    farm_expect(&farm, "solved", 1);
    assert_int_equal(watch.count, 0);
    maker_env_clear(&farm.env);
}

static void restart_does_not_repeat_a_problem(void **state)
{
    (void)state;
    struct farm farm;
    struct watch_node watch = {.happened = farm_happened, .context = &farm}, next = watch;
    struct buffer saved;
    farm_open(&farm, 1);
    farm.problems[0] = "disk";
    pass(&farm, &watch, HOUR_MS);
    farm_expect(&farm, "problem", 1);
    buffer_init(&saved, 10000);
    struct codec codec = codec_writer(CODEC_PACKED, &saved);
    watch_node_save(&watch, &codec);
    codec = codec_reader(CODEC_PACKED, saved.data, saved.size);
    watch_node_load(&next, &codec, farm.now);
    assert_true(codec_is_done(&codec));
    pass(&farm, &next, HOUR_MS);
    assert_int_equal(farm.events_count, 0);
    farm.problems[0] = NULL;
    pass(&farm, &next, HOUR_MS);
    farm_expect(&farm, "solved", 1);
    buffer_clear(&saved);
    maker_env_clear(&farm.env);
}

static void see_the_one(void *context, notify_problem_seen *seen, void *visitor)
{
    const struct notify_problem *problem = context;
    if (problem->code != NULL)
        seen(visitor, problem);
}

static void pass_with(struct farm *farm, struct watch_node *watch, struct notify_problem problem,
                      int64_t ms)
{
    const struct notify_source source = {.context = &problem, .each_problem = see_the_one};
    for (int64_t passed = 0; passed < ms; passed += 10000) {
        farm_pass(farm, 10000);
        watch_node_look(watch, &source, MINUTE_MS, farm->now);
    }
}

static void end_has_the_text_that_was_sent_also_after_a_restart(void **state)
{
    (void)state;
    struct farm farm;
    struct watch_node watch = {.happened = farm_happened, .context = &farm}, next = watch;
    struct notify_problem problem = {"network", "The node searches.", "", NOTIFY_LASTING};
    struct buffer saved;
    farm_open(&farm, 1);
    pass_with(&farm, &watch, problem, 10000);
    problem.text = "DHT not reachable.";
    pass_with(&farm, &watch, problem, HOUR_MS);
    assert_string_equal(farm.events[0].text, "DHT not reachable.");
    farm_expect(&farm, "problem", 1);
    problem.text = "The node is syncing.";
    pass_with(&farm, &watch, problem, MINUTE_MS);
    buffer_init(&saved, 10000);
    struct codec codec = codec_writer(CODEC_PACKED, &saved);
    watch_node_save(&watch, &codec);
    codec = codec_reader(CODEC_PACKED, saved.data, saved.size);
    watch_node_load(&next, &codec, farm.now);
    pass_with(&farm, &next, problem, MINUTE_MS);
    pass_with(&farm, &next, (struct notify_problem){.code = NULL}, HOUR_MS);
    assert_string_equal(farm.events[0].text, "DHT not reachable.");
    farm_expect(&farm, "solved", 1);
    buffer_clear(&saved);
    maker_env_clear(&farm.env);
}

static void urgent_problem_is_reported_at_once_and_not_again_while_it_comes_and_goes(void **state)
{
    (void)state;
    struct farm farm;
    struct watch_node watch = {.happened = farm_happened, .context = &farm};
    const struct notify_problem urgent = {"share_refused", "Refused.", "", NOTIFY_URGENT},
                                undecided = {"share_refused", "", "", NOTIFY_UNDECIDED},
                                none = {.code = NULL};
    farm_open(&farm, 1);
    pass_with(&farm, &watch, undecided, HOUR_MS);
    assert_int_equal(farm.events_count, 0);
    pass_with(&farm, &watch, urgent, 10000);
    farm_expect(&farm, "problem", 1);
    for (int i = 0; i < 10; i++) {
        pass_with(&farm, &watch, none, 30000);
        pass_with(&farm, &watch, urgent, 10000);
    }
    pass_with(&farm, &watch, undecided, HOUR_MS);
    assert_int_equal(farm.events_count, 0);
    pass_with(&farm, &watch, none, HOUR_MS);
    farm_expect(&farm, "solved", 1);
    maker_env_clear(&farm.env);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(lasting_problem_is_reported_with_its_effects),
        cmocka_unit_test(restart_does_not_repeat_a_problem),
        cmocka_unit_test(end_has_the_text_that_was_sent_also_after_a_restart),
        cmocka_unit_test(urgent_problem_is_reported_at_once_and_not_again_while_it_comes_and_goes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
