// Which workers are reported, when, and how often.
#include "node/notify/watch_workers.h"
#include "tests/unit/node/notify/small_farm.h"

struct fixture {
    struct farm farm;
    struct watch_workers *watch;
};

static int set_up(void **state)
{
    struct fixture *fixture = calloc(1, sizeof(*fixture));
    farm_open(&fixture->farm, 100);
    fixture->watch =
        watch_workers_new(&fixture->farm.env, farm_happened, &fixture->farm, fixture->farm.now);
    *state = fixture;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *fixture = *state;
    watch_workers_free(fixture->watch);
    maker_env_clear(&fixture->farm.env);
    free(fixture);
    return 0;
}

// Looks every half a minute.
static void pass(struct fixture *fixture, int64_t ms)
{
    for (int64_t passed = 0; passed < ms; passed += MINUTE_MS / 2) {
        farm_pass(&fixture->farm, MINUTE_MS / 2);
        const struct look look = farm_look(&fixture->farm);
        watch_workers_look(fixture->watch, &look);
    }
}

// The node ends and starts again.
static void restart(struct fixture *fixture, int64_t down_ms)
{
    struct buffer saved;
    buffer_init(&saved, 1 << 20);
    struct codec codec = codec_writer(CODEC_PACKED, &saved);
    watch_workers_save(fixture->watch, &codec);
    watch_workers_free(fixture->watch);
    farm_pass(&fixture->farm, down_ms);
    fixture->farm.now.mono.ms = 77; // begins anew with the system
    fixture->watch =
        watch_workers_new(&fixture->farm.env, farm_happened, &fixture->farm, fixture->farm.now);
    codec = codec_reader(CODEC_PACKED, saved.data, saved.size);
    watch_workers_load(fixture->watch, &codec, false, fixture->farm.now);
    assert_true(codec_is_done(&codec));
    buffer_clear(&saved);
}

static void worker_that_stops_is_reported_once_after_ten_minutes(void **state)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    pass(fixture, HOUR_MS);
    farm_stop(farm, 7);
    pass(fixture, AWAY_MS - MINUTE_MS);
    assert_int_equal(farm->events_count, 0);
    pass(fixture, 2 * MINUTE_MS);
    assert_string_equal(farm->events[0].first.name, "rig007");
    assert_false(farm->events[0].first.is_after_outage);
    farm_expect(farm, "worker_away", 1);
    pass(fixture, 24 * HOUR_MS);
    assert_int_equal(farm->events_count, 0);
    farm->workers[7].is_mining = true;
    pass(fixture, 3 * MINUTE_MS);
    farm_expect(farm, "worker_back", 1);
    pass(fixture, HOUR_MS);
    assert_int_equal(farm->events_count, 0);
}

static void worker_that_reconnects_in_time_is_no_news(void **state)
{
    struct fixture *fixture = *state;
    pass(fixture, HOUR_MS);
    for (int i = 0; i < 20; i++) {
        farm_stop(&fixture->farm, 7);
        pass(fixture, AWAY_MS - MINUTE_MS);
        fixture->farm.workers[7].is_mining = true;
        pass(fixture, MINUTE_MS / 2);
    }
    assert_int_equal(fixture->farm.events_count, 0);
}

// Their connections are lost over some minutes.
static void workers_behind_one_switch_are_one_message(void **state)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    pass(fixture, HOUR_MS);
    for (size_t i = 0; i < 50; i++) {
        farm_stop(farm, i);
        if (i % 10 == 9)
            pass(fixture, MINUTE_MS / 2);
    }
    pass(fixture, HOUR_MS);
    farm_expect(farm, "worker_away", 50);
    for (size_t i = 0; i < 50; i++) {
        farm->workers[i].is_mining = true;
        if (i % 25 == 24)
            pass(fixture, MINUTE_MS / 2);
    }
    pass(fixture, HOUR_MS);
    farm_expect(farm, "worker_back", 50);
}

static void unstable_worker_is_reported_away_until_it_stays(void **state)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    pass(fixture, HOUR_MS);
    farm_stop(farm, 7);
    pass(fixture, HOUR_MS);
    farm_expect(farm, "worker_away", 1);
    for (int i = 0; i < 20; i++) {
        farm->workers[7].is_mining = true;
        pass(fixture, MINUTE_MS);
        farm_stop(farm, 7);
        pass(fixture, 5 * MINUTE_MS);
    }
    assert_int_equal(farm->events_count, 0);
}

static void restart_of_the_node_repeats_and_invents_nothing(void **state)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    pass(fixture, HOUR_MS);
    farm_stop(farm, 7);
    pass(fixture, HOUR_MS);
    farm_expect(farm, "worker_away", 1);
    for (size_t i = 0; i < farm->count; i++)
        if (i != 7)
            farm_stop(farm, i);
    restart(fixture, 2 * HOUR_MS);
    pass(fixture, 20 * MINUTE_MS); // they return from their backup pool
    for (size_t i = 0; i < farm->count; i++)
        farm->workers[i].is_mining = i != 7 && i != 8;
    pass(fixture, 5 * MINUTE_MS);
    assert_int_equal(farm->events_count, 0);
    pass(fixture, HOUR_MS); // one does not
    assert_string_equal(farm->events[0].first.name, "rig008");
    assert_true(farm->events[0].first.is_after_outage);
    farm_expect(farm, "worker_away", 1);
    farm->workers[7].is_mining = true;
    pass(fixture, HOUR_MS);
    farm_expect(farm, "worker_back", 1);
}

static void workers_are_not_missed_while_the_node_serves_none(void **state)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    pass(fixture, HOUR_MS);
    farm->is_serving = false;
    for (size_t i = 0; i < farm->count; i++)
        farm_stop(farm, i);
    pass(fixture, 5 * HOUR_MS);
    farm->is_serving = true;
    pass(fixture, 20 * MINUTE_MS);
    for (size_t i = 0; i < farm->count; i++)
        farm->workers[i].is_mining = true;
    pass(fixture, HOUR_MS);
    assert_int_equal(farm->events_count, 0);
}

static void workers_that_left_before_the_first_start_are_no_news(void **state)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    farm->workers[3].is_mining = false;
    farm->workers[3].stopped_at.ms = farm->now.wall.ms - HOUR_MS;
    pass(fixture, 24 * HOUR_MS);
    assert_int_equal(farm->events_count, 0);
}

static void low_hashrate_and_its_end_are_reported(void **state)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    pass(fixture, HOUR_MS);
    for (size_t i = 1; i < 4; i++)
        farm->workers[i].is_low = farm->workers[i].is_slow = true;
    pass(fixture, HOUR_MS);
    assert_true(farm->events[0].first.value < farm->events[0].first.usual);
    farm_expect(farm, "worker_low", 3);
    for (size_t i = 1; i < 4; i++)
        farm->workers[i].is_low = farm->workers[i].is_slow = false;
    farm->workers[3].is_slow = true; // its usual hashrate has fallen
    pass(fixture, HOUR_MS);
    farm_expect(farm, "worker_usual", 2);
    farm->workers[5].has_rejects = true;
    pass(fixture, HOUR_MS);
    farm_expect(farm, "worker_rejects", 1);
    farm->workers[5].has_rejects = false;
    pass(fixture, HOUR_MS);
    assert_int_equal(farm->events_count, 0);
}

static void margin_around_zero_is_reported_once(void **state)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    farm->workers[3].watts = 2;
    for (int i = 0; i < 6; i++) {
        farm->income = i % 2 == 0 ? 1.9 : 2.1;
        pass(fixture, HOUR_MS);
    }
    assert_true(farm->events[0].first.value < farm->events[0].first.usual);
    farm_expect(farm, "worker_unprofitable", 1);
    farm->workers[3].watts = 1.5; // its owner has tuned it
    pass(fixture, 2 * HOUR_MS);
    farm_expect(farm, "worker_profitable", 1);
    farm->income = 1;
    pass(fixture, HOUR_MS);
    farm_expect(farm, "worker_unprofitable", 1);
}

// Worker 3 costs 2 a day. A program pauses it as soon as that is too much.
static void pause_unprofitable(struct fixture *fixture)
{
    struct farm *farm = &fixture->farm;
    farm->workers[3].watts = 2;
    pass(fixture, 70 * MINUTE_MS);
    farm_expect(farm, "worker_unprofitable", 1);
    farm->workers[3].watts = 0.1; // and the node takes minutes to miss its shares
    pass(fixture, 5 * MINUTE_MS);
    farm_stop(farm, 3);
    pass(fixture, HOUR_MS);
    farm_expect(farm, "worker_away", 1);
    assert_int_equal(farm->events[0].first.device.bytes[3], 3);
}

static void paused_worker_is_profitable_again_by_its_last_efficiency(void **state)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    int64_t began_ms = farm->now.wall.ms + HOUR_MS;
    farm->income = 1.9;
    pause_unprofitable(fixture);
    farm->workers[3].is_forgotten = true;
    pass(fixture, HOUR_MS);
    restart(fixture, 100 * 24 * HOUR_MS);
    farm->income = 2.15;
    pass(fixture, HOUR_MS);
    assert_int_equal(farm->events_count, 0);
    farm->income = 2.25;
    pass(fixture, 3 * MINUTE_MS);
    farm_expect(farm, "worker_profitable", 1);
    const struct notify_fact *fact = &farm->events[0].first;
    assert_int_equal(fact->device.bytes[3], 3);
    assert_in_range(fact->since.ms, began_ms, began_ms + 2 * MINUTE_MS);
    assert_in_range(fact->until.ms, farm->now.wall.ms - 3 * MINUTE_MS, farm->now.wall.ms);
    assert_float_equal(fact->usual, 2, 1e-6);
}

static void pause_does_not_count_against_a_resumed_worker(void **state)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    farm->income = 1.9;
    pause_unprofitable(fixture);
    farm->income = 2.25;
    pass(fixture, 3 * MINUTE_MS);
    farm_expect(farm, "worker_profitable", 1);
    farm->workers[3].is_mining = true;
    farm->workers[3].share_at = farm->now.wall;
    farm->workers[3].watts = 2;
    pass(fixture, 5 * HOUR_MS);
    farm_expect(farm, "worker_back", 1);
}

static void swings_of_the_second_coins_difficulty_are_no_news(void **state)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    farm->income = 0.4;
    farm->aux_income = 1.5;
    farm->aux_yield = farm->workers[3].aux_part = 1;
    pause_unprofitable(fixture);
    for (int i = 0; i < 12; i++) {
        farm->aux_yield = i % 2 == 0 ? 1.4 : 0.6;
        pass(fixture, 15 * MINUTE_MS);
    }
    assert_int_equal(farm->events_count, 0);
    farm->aux_yield = 1.4;
    pass(fixture, 4 * HOUR_MS);
    farm_expect(farm, "worker_profitable", 1);
}

#define FARM_TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        FARM_TEST(worker_that_stops_is_reported_once_after_ten_minutes),
        FARM_TEST(worker_that_reconnects_in_time_is_no_news),
        FARM_TEST(workers_behind_one_switch_are_one_message),
        FARM_TEST(unstable_worker_is_reported_away_until_it_stays),
        FARM_TEST(restart_of_the_node_repeats_and_invents_nothing),
        FARM_TEST(workers_are_not_missed_while_the_node_serves_none),
        FARM_TEST(workers_that_left_before_the_first_start_are_no_news),
        FARM_TEST(low_hashrate_and_its_end_are_reported),
        FARM_TEST(margin_around_zero_is_reported_once),
        FARM_TEST(paused_worker_is_profitable_again_by_its_last_efficiency),
        FARM_TEST(pause_does_not_count_against_a_resumed_worker),
        FARM_TEST(swings_of_the_second_coins_difficulty_are_no_news),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
