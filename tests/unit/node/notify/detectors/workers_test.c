// Which workers are reported, when, and how often.
#include "node/notify/detectors/workers.h"
#include "tests/support/unit.h"
#include "tests/unit/node/notify/small_farm.h"

struct fixture {
    struct farm farm;
    struct detector_workers *detector;
};

static int set_up(void **state)
{
    struct fixture *fixture = calloc(1, sizeof(*fixture));
    farm_open(&fixture->farm, 100);
    fixture->detector =
        detector_workers_new(&fixture->farm.env, farm_happened, &fixture->farm, fixture->farm.now);
    *state = fixture;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *fixture = *state;
    detector_workers_free(fixture->detector);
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
        while (!detector_workers_look(fixture->detector, &look))
            continue;
    }
}

// The node ends and starts again.
static void restart(struct fixture *fixture, int64_t down_ms)
{
    struct buffer saved = buffer_init(1 << 20);
    struct codec codec = codec_writer(CODEC_PACKED, &saved);
    detector_workers_save(fixture->detector, &codec);
    detector_workers_free(fixture->detector);
    farm_pass(&fixture->farm, down_ms);
    fixture->farm.now.mono.ms = 77; // begins anew with the system
    fixture->detector =
        detector_workers_new(&fixture->farm.env, farm_happened, &fixture->farm, fixture->farm.now);
    codec = codec_reader(CODEC_PACKED, saved.data, saved.size);
    detector_workers_load(fixture->detector, &codec, false, false, fixture->farm.now);
    assert_true(codec_is_done(&codec));
    buffer_clear(&saved);
}

UNIT_TEST(worker_that_stops_is_reported_once_after_ten_minutes, set_up, tear_down)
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

UNIT_TEST(worker_that_reconnects_in_time_is_no_news, set_up, tear_down)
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
UNIT_TEST(workers_behind_one_switch_are_one_message, set_up, tear_down)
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

UNIT_TEST(unstable_worker_is_reported_away_until_it_stays, set_up, tear_down)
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

UNIT_TEST(restart_of_the_node_repeats_and_invents_nothing, set_up, tear_down)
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

UNIT_TEST(workers_are_not_missed_while_the_node_serves_none, set_up, tear_down)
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

UNIT_TEST(workers_that_left_before_the_first_start_are_no_news, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    farm->workers[3].is_mining = false;
    farm->workers[3].stopped_at.ms = farm->now.wall.ms - HOUR_MS;
    pass(fixture, 24 * HOUR_MS);
    assert_int_equal(farm->events_count, 0);
}

UNIT_TEST(low_hashrate_and_its_end_are_reported, set_up, tear_down)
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

UNIT_TEST(margin_around_zero_is_reported_once, set_up, tear_down)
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

UNIT_TEST(paused_worker_is_profitable_again_by_its_last_efficiency, set_up, tear_down)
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

UNIT_TEST(pause_does_not_count_against_a_resumed_worker, set_up, tear_down)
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

UNIT_TEST(swings_of_the_second_coins_difficulty_are_no_news, set_up, tear_down)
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

// The following tests have a farm of this one worker.
static struct farm_worker *only_worker(struct fixture *fixture)
{
    fixture->farm.count = 1;
    pass(fixture, 2 * MINUTE_MS);
    return &fixture->farm.workers[0];
}

static void report_away(struct fixture *fixture)
{
    farm_stop(&fixture->farm, 0);
    pass(fixture, AWAY_MS - MINUTE_MS / 2);
    assert_int_equal(fixture->farm.events_count, 0);
    pass(fixture, MINUTE_MS / 2);
    farm_expect(&fixture->farm, "worker_away", 1);
}

UNIT_TEST(worker_is_back_with_its_first_share_and_the_message_has_both_times, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct farm_worker *worker = only_worker(fixture);
    const struct notify_fact *fact = &fixture->farm.events[0].first;
    const int64_t stopped_ms = fixture->farm.now.wall.ms;
    report_away(fixture);
    assert_true(fact->since.ms == stopped_ms && fact->until.ms == 0);
    worker->is_mining = worker->sends_no_share = true;
    pass(fixture, AWAY_MS);
    worker->is_mining = false;
    worker->share_at.ms++; // a late share of a worker that has left
    pass(fixture, AWAY_MS);
    assert_int_equal(fixture->farm.events_count, 0);
    worker->is_mining = true;
    worker->stopped_at = fixture->farm.now.wall; // the book's time of its present state
    worker->stopped_at.ms += HOUR_MS;
    pass(fixture, AWAY_MS);
    farm_expect(&fixture->farm, "worker_back", 1);
    assert_true(fact->since.ms == stopped_ms && fact->until.ms > stopped_ms);
}

UNIT_TEST(other_troubles_end_silently_with_an_absence_but_not_with_a_return, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct farm_worker *worker = only_worker(fixture);
    worker->is_low = worker->is_slow = true;
    pass(fixture, AWAY_MS);
    farm_expect(&fixture->farm, "worker_low", 1);
    report_away(fixture);
    worker->is_mining = true;
    pass(fixture, 3 * MINUTE_MS);
    farm_expect(&fixture->farm, "worker_back", 1);
    pass(fixture, 3 * MINUTE_MS);
    farm_expect(&fixture->farm, "worker_low", 1);
    worker->is_low = false; // its usual hashrate has fallen, which is no recovery
    pass(fixture, AWAY_MS);
    assert_int_equal(fixture->farm.events_count, 0);
}

UNIT_TEST(slow_worker_is_reported_once_despite_a_pause_and_a_restart, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct farm_worker *worker = only_worker(fixture);
    const struct worker_trend slow = {
        .recent_samples = 5, .is_slow = true, .hashrate = 70, .usual = 100};
    worker->trend = slow;
    pass(fixture, AWAY_MS);
    farm_expect(&fixture->farm, "worker_slow", 1);
    report_away(fixture);
    worker->is_mining = true;
    pass(fixture, HOUR_MS);
    farm_expect(&fixture->farm, "worker_back", 1);
    restart(fixture, MINUTE_MS);
    worker->trend = (struct worker_trend){.is_slow = false};
    pass(fixture, HOUR_MS);
    worker->trend = slow;
    pass(fixture, HOUR_MS);
    worker->trend.is_slow = false;
    worker->trend.hashrate = 95;
    pass(fixture, AWAY_MS);
    farm_expect(&fixture->farm, "worker_usual", 1);
}

UNIT_TEST(long_outage_of_the_node_is_no_absence_of_a_worker, set_up, tear_down)
{
    struct fixture *fixture = *state;
    only_worker(fixture);
    fixture->farm.is_serving = false;
    farm_stop(&fixture->farm, 0);
    pass(fixture, 3 * HOUR_MS);
    fixture->farm.is_serving = true;
    pass(fixture, 3 * AWAY_MS);
    assert_int_equal(fixture->farm.events_count, 0);
    pass(fixture, MINUTE_MS);
    farm_expect(&fixture->farm, "worker_away", 1);
}

UNIT_TEST(forgotten_worker_returns_silently_unless_the_clock_was_in_doubt, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct farm_worker *worker = only_worker(fixture);
    for (int is_confirmed = 0; is_confirmed < 2; is_confirmed++) {
        report_away(fixture);
        fixture->farm.clock = is_confirmed ? nullptr : &(struct book_clock){.is_confirmed = false};
        worker->is_forgotten = true;
        pass(fixture, MINUTE_MS);
        worker->is_forgotten = false;
        worker->is_mining = true;
        pass(fixture, AWAY_MS);
        assert_int_equal(fixture->farm.events_count, !is_confirmed);
        fixture->farm.events_count = 0;
        fixture->farm.clock = nullptr;
    }
}

UNIT_TEST(clock_that_was_ahead_at_the_first_start_hides_no_worker, set_up, tear_down)
{
    struct fixture *fixture = *state;
    fixture->farm.now.wall.ms -= 1000 * HOUR_MS;
    fixture->farm.clock = &(struct book_clock){.is_confirmed = false};
    only_worker(fixture);
    assert_false(detector_workers_has_changed(fixture->detector));
    fixture->farm.clock = nullptr;
    only_worker(fixture);
    assert_true(detector_workers_has_changed(fixture->detector));
    report_away(fixture);
}

UNIT_TEST(paused_worker_is_forgotten_after_400_days, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    farm->count = 4;
    farm->income = 1.9;
    pause_unprofitable(fixture);
    farm->workers[3].is_forgotten = true;
    restart(fixture, 400 * 24 * HOUR_MS);
    farm->income = 3;
    pass(fixture, HOUR_MS);
    assert_int_equal(farm->events_count, 0);
}

static bool changes_within(struct fixture *fixture, int64_t ms)
{
    restart(fixture, 0);
    pass(fixture, ms);
    return detector_workers_has_changed(fixture->detector);
}

UNIT_TEST(efficiency_is_saved_when_that_of_a_reported_worker_has_changed, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct farm_worker *worker = only_worker(fixture);
    fixture->farm.income = 9;
    worker->watts = 2;
    assert_true(changes_within(fixture, MINUTE_MS)); // its device is new
    assert_false(changes_within(fixture, 2 * HOUR_MS));
    fixture->farm.income = 1;
    assert_true(changes_within(fixture, 2 * HOUR_MS));
    farm_expect(&fixture->farm, "worker_unprofitable", 1);
    worker->watts = 2.02;
    assert_false(changes_within(fixture, 2 * HOUR_MS));
    worker->watts = 2.2;
    assert_true(changes_within(fixture, 2 * HOUR_MS));
    restart(fixture, 0);
    for (int i = 0; i < 2 * 70; i++) {
        worker->work += 300; // a tenth more
        pass(fixture, MINUTE_MS / 2);
    }
    assert_true(detector_workers_has_changed(fixture->detector));
}

UNIT_TEST(device_of_a_worker_without_trouble_survives_a_restart, set_up, tear_down)
{
    struct fixture *fixture = *state;
    only_worker(fixture)->watts = 2;
    pass(fixture, MINUTE_MS);
    farm_stop(&fixture->farm, 0);
    restart(fixture, 0);
    pass(fixture, HOUR_MS);
    assert_int_equal(fixture->farm.events[0].first.device.family, IP_V4);
    farm_expect(&fixture->farm, "worker_away", 1);
}

static struct buffer save(struct fixture *fixture)
{
    struct buffer saved = buffer_init(SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &saved);
    detector_workers_save(fixture->detector, &codec);
    return saved;
}

static size_t saved_size(struct fixture *fixture)
{
    struct buffer saved = save(fixture);
    size_t size = saved.size;
    buffer_clear(&saved);
    return size;
}

UNIT_TEST(forgotten_worker_without_a_reported_trouble_is_not_saved, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct farm_worker *worker = only_worker(fixture);
    const size_t empty = saved_size(fixture);
    worker->watts = 2;
    pass(fixture, MINUTE_MS);
    assert_true(saved_size(fixture) > empty);
    fixture->farm.clock = &(struct book_clock){.is_confirmed = false};
    worker->is_forgotten = true;
    pass(fixture, MINUTE_MS);
    assert_int_equal(saved_size(fixture), empty);
    detector_workers_free(nullptr);
}

static void load(struct fixture *fixture, struct buffer *saved)
{
    struct codec codec = codec_reader(CODEC_PACKED, saved->data, saved->size);
    detector_workers_load(fixture->detector, &codec, false, false, fixture->farm.now);
    assert_true(codec_is_done(&codec));
    buffer_clear(saved);
}

UNIT_TEST(trouble_of_a_later_version_is_ignored, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct farm_worker *worker = only_worker(fixture);
    report_away(fixture);
    struct buffer saved = save(fixture);
    for (char *kind; (kind = memmem(saved.data, saved.size, "worker_away", 11)) != nullptr;)
        kind[0] = 'W';
    load(fixture, &saved);
    worker->is_mining = true;
    pass(fixture, AWAY_MS);
    assert_int_equal(fixture->farm.events_count, 0);
}

// A record as earlier releases wrote it, without the second list, of workers that are away.
static void load_absent(struct fixture *fixture, uint32_t first, uint32_t count)
{
    struct wall_time time = {};
    struct buffer saved = buffer_init(SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &saved);
    codec_wall(&codec, "began_at", &time);
    for (uint32_t i = first; i < first + count; i++) {
        struct script payout = maker_script(i);
        codec_count(&codec, "troubles", &(size_t){1}, 16);
        codec_text(&codec, "kind", (char[32]){"worker_away"}, 32);
        codec_double(&codec, "usual", &(double){});
        codec_script(&codec, "payout", &payout);
        codec_text(&codec, "name", (char[NOTIFY_NAME_SIZE]){"rig"}, NOTIFY_NAME_SIZE);
        codec_wall(&codec, "stopped_at", &time);
    }
    codec_count(&codec, "troubles", &(size_t){}, 16);
    load(fixture, &saved);
}

UNIT_TEST(no_more_than_20000_workers_are_saved, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const size_t empty = saved_size(fixture);
    load_absent(fixture, 0, 1);
    const size_t each = saved_size(fixture) - empty;
    load_absent(fixture, 1, 20000);
    assert_int_equal(saved_size(fixture), empty + 20000 * each);
}

UNIT_TEST(beginning_of_a_trouble_survives_a_restart_and_none_is_found_without_service, set_up,
          tear_down)
{
    struct fixture *fixture = *state;
    struct farm_worker *worker = only_worker(fixture);
    worker->is_low = worker->is_slow = true;
    fixture->farm.is_serving = false;
    pass(fixture, AWAY_MS);
    fixture->farm.is_serving = true;
    pass(fixture, MINUTE_MS);
    restart(fixture, 0); // before it is reported
    assert_int_equal(fixture->farm.events_count, 0);
    const int64_t began_ms = fixture->farm.now.wall.ms + MINUTE_MS / 2;
    pass(fixture, AWAY_MS);
    farm_expect(&fixture->farm, "worker_low", 1);
    restart(fixture, 0);
    worker->is_low = worker->is_slow = false;
    pass(fixture, AWAY_MS);
    assert_int_equal(fixture->farm.events[0].first.since.ms, began_ms);
}

UNIT_TEST(look_at_a_large_site_takes_several_turns_and_is_one_event, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    maker_env_clear(&farm->env);
    farm_open(farm, FARM_MAX);
    const struct look look = farm_look(farm);
    assert_false(detector_workers_look(fixture->detector, &look));
    assert_int_equal(farm->visited, DETECTOR_WORKERS_AT_ONCE - 1);
    assert_true(detector_workers_look(fixture->detector, &look));
    pass(fixture, MINUTE_MS);
    for (size_t i = 0; i < FARM_MAX; i++)
        farm_stop(farm, i);
    pass(fixture, AWAY_MS + MINUTE_MS);
    farm_expect(farm, "worker_away", FARM_MAX);
    // With no group due, a look makes three passes.
    const struct look later = farm_look(farm);
    size_t turns = 1;
    while (!detector_workers_look(fixture->detector, &later))
        turns++;
    assert_int_equal(turns, 4);
    assert_false(detector_workers_prepare(fixture->detector));
    restart(fixture, 0);
    for (size_t i = 0; i < FARM_MAX; i++)
        farm->workers[i].is_mining = true;
    pass(fixture, MINUTE_MS);
    farm_pass(farm, 2 * MINUTE_MS);
    const struct look last = farm_look(farm);
    while (farm->events_count == 0)
        assert_false(detector_workers_look(fixture->detector, &last));
    // All facts can be read until the next call.
    const struct fact_source all = farm->events[0].all;
    for (size_t i = 0; i < FARM_MAX; i++) {
        const struct notify_fact fact = all.read(all.context, i);
        assert_string_equal(fact.name, farm->workers[i].name);
        assert_true(fact.until.ms > fact.since.ms);
    }
    pass(fixture, 3 * MINUTE_MS);
    farm_expect(farm, "worker_back", FARM_MAX);
}

UNIT_TEST(guests_take_no_place_of_the_owner_in_the_saved_state, set_up, tear_down)
{
    struct fixture *fixture = *state;
    pass(fixture, HOUR_MS);
    fixture->farm.clock = &(struct book_clock){.is_confirmed = false}; // keeps unlisted workers
    load_absent(fixture, 0, 20000);
    for (size_t i = 0; i < fixture->farm.count; i++) {
        fixture->farm.workers[i].is_guest = true;
        farm_stop(&fixture->farm, i);
    }
    pass(fixture, 2 * AWAY_MS);
    farm_expect(&fixture->farm, "worker_away", fixture->farm.count);
    struct buffer saved = save(fixture);
    assert_null(memmem(saved.data, saved.size, "rig0", 4));
    buffer_clear(&saved);
}
