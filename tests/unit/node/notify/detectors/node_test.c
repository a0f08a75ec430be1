// Problems of the node: reported once they last, together, and once when they end.
#include "node/notify/detectors/node.h"
#include "node/base/private.h"
#include "tests/support/unit.h"
#include "tests/unit/node/notify/small_farm.h"

static void pass(struct farm *farm, struct detector_node *detector, int64_t ms)
{
    for (int64_t passed = 0; passed < ms; passed += 10000) {
        farm_pass(farm, 10000);
        const struct look look = farm_look(farm);
        detector_node_look(detector, &look);
    }
}

static void pass_with(struct farm *farm, struct detector_node *detector,
                      const struct view_problem *problem, int64_t ms)
{
    farm->problems[0] = problem;
    pass(farm, detector, ms);
}

static void restart(struct farm *farm, struct detector_node *detector)
{
    struct buffer saved = buffer_init(10000);
    struct codec codec = codec_writer(CODEC_PACKED, &saved);
    detector_node_save(detector, &codec);
    *detector = (struct detector_node){.happened = farm_happened, .context = farm};
    codec = codec_reader(CODEC_PACKED, saved.data, saved.size);
    detector_node_load(detector, &codec, false, farm->now);
    assert_true(codec_is_done(&codec));
    buffer_clear(&saved);
}

static const struct view_problem no_daemon = {
    .kind = PROBLEM_NO_DAEMON, .text = "No daemon 1.5.", .advice = "Repair it."};
static const struct view_problem paused = {
    .kind = PROBLEM_PAUSED, .text = "Paused 1.5.", .advice = "Wait."};

UNIT_TEST(lasting_problem_is_reported_with_its_effects)
{
    struct farm farm;
    struct detector_node detector = {.happened = farm_happened, .context = &farm};
    farm_open(&farm, 1);
    farm.problems[0] = &no_daemon;
    pass(&farm, &detector, 50000);
    farm.problems[0] = nullptr; // a restart of the daemon
    pass(&farm, &detector, HOUR_MS);
    assert_int_equal(farm.events_count, 0);
    farm.problems[0] = &no_daemon;
    farm.problems[1] = &paused;
    pass(&farm, &detector, HOUR_MS);
    assert_string_equal(farm.events[0].text, "No daemon 1.5.");
    assert_string_equal(farm.events[0].advice, "Repair it. Miners get no work. Paused 1.5. Wait.");
    farm_expect(&farm, "problem", 1);
    farm.problems[0] = farm.problems[1] = nullptr;
    pass(&farm, &detector, HOUR_MS);
    assert_int_equal(farm.events[0].first.until.ms - farm.events[0].first.since.ms, HOUR_MS);
    farm_expect(&farm, "solved", 1);
    assert_int_equal(detector.count, 0);
    maker_env_clear(&farm.env);
}

UNIT_TEST(end_of_a_problem_of_an_earlier_release_marks_its_path)
{
    static const struct view_problem unmarked = {
        .kind = PROBLEM_DISK, .text = "The disk of /anna is full.", .advice = ""};
    struct farm farm;
    struct detector_node detector = {.happened = farm_happened, .context = &farm};
    farm_open(&farm, 1);
    pass_with(&farm, &detector, &unmarked, HOUR_MS);
    farm_expect(&farm, "problem", 1);
    restart(&farm, &detector);
    pass_with(&farm, &detector, nullptr, HOUR_MS);
    assert_string_equal(farm.events[0].text,
                        "The disk of " PRIVATE_BEGIN "/anna" PRIVATE_END " is full.");
    farm_expect(&farm, "solved", 1);
    maker_env_clear(&farm.env);
}

static const struct view_problem warning = {
    .kind = PROBLEM_DAEMON_WARNING, .text = "Warning.", .advice = "Read it."};

UNIT_TEST(cause_leads_the_messages_although_its_effect_is_older)
{
    struct farm farm;
    struct detector_node detector = {.happened = farm_happened, .context = &farm};
    farm_open(&farm, 1);
    pass_with(&farm, &detector, &paused, 30000);
    farm.problems[1] = &paused;
    pass_with(&farm, &detector, &no_daemon, HOUR_MS);
    assert_string_equal(farm.events[0].text, no_daemon.text);
    assert_string_equal(farm.events[0].advice, "Repair it. Miners get no work. Paused 1.5. Wait.");
    farm_expect(&farm, "problem", 1);
    restart(&farm, &detector);
    pass_with(&farm, &detector, nullptr, HOUR_MS);
    assert_string_equal(farm.events[0].text, no_daemon.text);
    farm_expect(&farm, "solved", 1);
    maker_env_clear(&farm.env);
}

UNIT_TEST(worse_problem_after_a_warning_has_its_own_message_if_it_lasts)
{
    for (size_t lasts = 0; lasts <= 1; lasts++) {
        struct farm farm;
        struct detector_node detector = {.happened = farm_happened, .context = &farm};
        farm_open(&farm, 1);
        pass_with(&farm, &detector, &warning, 50000);
        farm.problems[1] = &no_daemon;
        pass(&farm, &detector, 30000);
        assert_string_equal(farm.events[0].advice, warning.advice);
        farm_expect(&farm, "problem", 1);
        farm.problems[1] = lasts ? &no_daemon : nullptr;
        pass(&farm, &detector, HOUR_MS);
        assert_int_equal(farm.events_count, lasts);
        if (lasts)
            assert_string_equal(farm.events[0].advice, no_daemon.advice);
        maker_env_clear(&farm.env);
    }
}

UNIT_TEST(loss_leads_a_message_before_a_warning_of_an_earlier_kind)
{
    struct farm farm;
    struct detector_node detector = {.happened = farm_happened, .context = &farm};
    farm_open(&farm, 1);
    farm.problems[1] = &(const struct view_problem){
        .kind = PROBLEM_LOGIN_REFUSED, .is_error = true, .text = "Refused.", .advice = "Fix it."};
    farm.loss = "login_refused";
    pass_with(&farm, &detector, &warning, HOUR_MS);
    assert_string_equal(farm.events[0].advice, "Fix it. Warning.");
    farm_expect(&farm, "problem", 1);
    maker_env_clear(&farm.env);
}

UNIT_TEST(beginning_and_end_are_led_in_the_order_of_the_alerts)
{
    static const struct {
        enum problem_kind earlier, later;
        bool is_later_loss;
        const char *alert_with_loss, *leader;
    } cases[] = {
        {PROBLEM_NETWORK, PROBLEM_LOGIN_REFUSED, false, nullptr, "earlier"},
        {PROBLEM_NETWORK, PROBLEM_LOGIN_REFUSED, true, nullptr, "later"},
        {PROBLEM_NETWORK, PROBLEM_PAUSED, true, "network", "earlier"}, // its effect
        {PROBLEM_BORROWING, PROBLEM_DEVICE_LIMIT, false, nullptr, "later"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct farm farm;
        struct detector_node detector = {.happened = farm_happened, .context = &farm};
        const struct view_problem earlier = {cases[i].earlier, .text = "earlier", .advice = ""};
        struct view_problem later = {cases[i].later, .is_loss = cases[i].is_later_loss,
                                     .text = "later", .advice = ""};
        farm_open(&farm, 1);
        farm.problems[1] = &later;
        farm.loss = cases[i].alert_with_loss;
        pass_with(&farm, &detector, &earlier, HOUR_MS);
        assert_string_equal(farm.events[0].text, cases[i].leader);
        farm_expect(&farm, "problem", 1);
        farm.loss = nullptr;
        later.is_loss = false;
        pass(&farm, &detector, HOUR_MS);
        pass_with(&farm, &detector, nullptr, HOUR_MS);
        assert_string_equal(farm.events[0].text, cases[i].leader);
        farm_expect(&farm, "solved", 1);
        maker_env_clear(&farm.env);
    }
}

UNIT_TEST(restart_does_not_repeat_a_problem)
{
    struct farm farm;
    struct detector_node detector = {.happened = farm_happened, .context = &farm};
    farm_open(&farm, 1);
    farm.problems[0] = &no_daemon;
    pass(&farm, &detector, HOUR_MS);
    farm_expect(&farm, "problem", 1);
    restart(&farm, &detector);
    pass(&farm, &detector, HOUR_MS);
    assert_int_equal(farm.events_count, 0);
    farm.problems[0] = nullptr;
    pass(&farm, &detector, HOUR_MS);
    farm_expect(&farm, "solved", 1);
    maker_env_clear(&farm.env);
}

UNIT_TEST(end_has_the_text_that_was_sent_also_after_a_restart)
{
    struct farm farm;
    struct detector_node detector = {.happened = farm_happened, .context = &farm};
    struct view_problem problem = {
        .kind = PROBLEM_NETWORK, .text = "The node searches.", .advice = ""};
    farm_open(&farm, 1);
    pass_with(&farm, &detector, &problem, 10000);
    problem.text = "DHT not reachable.";
    pass_with(&farm, &detector, &problem, HOUR_MS);
    assert_string_equal(farm.events[0].text, "DHT not reachable.");
    farm_expect(&farm, "problem", 1);
    problem.text = "The node is syncing.";
    pass_with(&farm, &detector, &problem, MINUTE_MS);
    restart(&farm, &detector);
    pass_with(&farm, &detector, &problem, MINUTE_MS);
    pass_with(&farm, &detector, nullptr, HOUR_MS);
    assert_string_equal(farm.events[0].text, "DHT not reachable.");
    farm_expect(&farm, "solved", 1);
    maker_env_clear(&farm.env);
}

UNIT_TEST(urgent_problem_is_reported_at_once_and_not_again_while_it_comes_and_goes)
{
    struct farm farm;
    struct detector_node detector = {.happened = farm_happened, .context = &farm};
    const struct view_problem urgent = {
        .kind = PROBLEM_SHARE_REFUSED, .text = "Refused.", .advice = ""};
    farm_open(&farm, 1);
    farm.is_unchecked = true;
    pass_with(&farm, &detector, nullptr, HOUR_MS);
    farm.is_unchecked = false;
    assert_int_equal(farm.events_count, 0);
    pass_with(&farm, &detector, &urgent, 10000);
    farm_expect(&farm, "problem", 1);
    for (int i = 0; i < 10; i++) {
        pass_with(&farm, &detector, nullptr, 30000);
        pass_with(&farm, &detector, &urgent, 10000);
    }
    farm.is_unchecked = true;
    pass_with(&farm, &detector, nullptr, HOUR_MS);
    farm.is_unchecked = false;
    assert_int_equal(farm.events_count, 0);
    pass_with(&farm, &detector, nullptr, HOUR_MS);
    farm_expect(&farm, "solved", 1);
    maker_env_clear(&farm.env);
}

UNIT_TEST(intended_problem_and_pause_after_refused_work_are_no_news)
{
    struct farm farm;
    struct detector_node detector = {.happened = farm_happened, .context = &farm};
    struct view_problem problem = {
        .kind = PROBLEM_DRAINED, .is_intended = true, .text = "Drained.", .advice = ""};
    farm_open(&farm, 1);
    pass_with(&farm, &detector, &problem, HOUR_MS);
    assert_int_equal(farm.events_count, 0);
    problem = (struct view_problem){.kind = PROBLEM_WORK_REFUSED, .text = "Refused.", .advice = ""};
    farm.problems[1] = &paused;
    pass(&farm, &detector, HOUR_MS);
    farm_expect(&farm, "problem", 1);
    maker_env_clear(&farm.env);
}

UNIT_TEST(fall_back_is_news_unless_the_message_of_its_cause_has_named_it)
{
    struct farm farm;
    struct detector_node detector = {.happened = farm_happened, .context = &farm};
    const struct view_problem cause = {.kind = PROBLEM_WORK_REFUSED,
                                       .names_upstream = true,
                                       .text = "Refused, so they work for a.",
                                       .advice = ""};
    const struct view_problem effect = {
        .kind = PROBLEM_UPSTREAM, .text = "Miners work for a.", .advice = ""};
    farm_open(&farm, 1);
    farm.problems[1] = &effect;
    pass_with(&farm, &detector, &cause, HOUR_MS);
    farm_expect(&farm, "problem", 1);
    farm.problems[1] = nullptr;
    pass(&farm, &detector, HOUR_MS);
    farm_expect(&farm, "solved", 1);
    farm.problems[1] = &effect;
    pass(&farm, &detector, HOUR_MS);
    farm_expect(&farm, "problem", 1);
    maker_env_clear(&farm.env);
}

UNIT_TEST(long_advice_is_kept_whole)
{
    struct farm farm;
    struct detector_node detector = {.happened = farm_happened, .context = &farm};
    char advice[900] = "";
    memset(advice, 'a', sizeof(advice) - 1);
    const struct view_problem problem = {
        .kind = PROBLEM_NETWORK, .text = "Alone.", .advice = advice};
    farm_open(&farm, 1);
    pass_with(&farm, &detector, &problem, HOUR_MS);
    restart(&farm, &detector);
    assert_string_equal(detector.problems[0].advice, advice);
    maker_env_clear(&farm.env);
}

UNIT_TEST(each_further_incident_is_reported_once_and_at_most_one_a_minute)
{
    struct farm farm;
    struct detector_node detector = {.happened = farm_happened, .context = &farm};
    struct view_problem block = {.kind = PROBLEM_BLOCK_REJECTED, .text = "First.", .advice = ""};
    farm_open(&farm, 1);
    block.happened_at = farm.now.wall;
    pass_with(&farm, &detector, &block, HOUR_MS);
    farm_expect(&farm, "problem", 1);
    block.text = "Second.";
    block.happened_at = farm.now.wall;
    pass(&farm, &detector, 10000);
    assert_string_equal(farm.events[0].text, "Second.");
    farm_expect(&farm, "problem", 1);
    block.happened_at = farm.now.wall;
    pass(&farm, &detector, 50000);
    assert_int_equal(farm.events_count, 0);
    pass(&farm, &detector, 10000);
    farm_expect(&farm, "problem", 1);
    restart(&farm, &detector);
    pass(&farm, &detector, HOUR_MS);
    assert_int_equal(farm.events_count, 0);
    // The node stops before its next look.
    block.text = "Fourth.";
    block.happened_at = farm.now.wall;
    restart(&farm, &detector);
    pass(&farm, &detector, HOUR_MS);
    farm_expect(&farm, "problem", 1);
    pass_with(&farm, &detector, nullptr, HOUR_MS);
    assert_string_equal(farm.events[0].text, "Fourth.");
    farm_expect(&farm, "solved", 1);
    maker_env_clear(&farm.env);
}
