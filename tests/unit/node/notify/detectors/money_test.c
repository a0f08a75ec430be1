// Blocks, payments, records and the daily summary.
#include "node/notify/detectors/money.h"
#include "node/notify/messages/compose.h"
#include "tests/support/unit.h"
#include "tests/unit/node/notify/small_farm.h"

struct fixture {
    struct farm farm;
    struct detector_money *detector;
};

static int set_up(void **state)
{
    struct fixture *fixture = calloc(1, sizeof(*fixture));
    struct farm *farm = &fixture->farm;
    farm_open(farm, 2);
    for (size_t i = 0; i < 8; i++) {
        farm->payments[i] = farm->blocks[i] = (struct view_news){.payout = &farm->workers[0].payout,
                                                                 .coin = "BTC",
                                                                 .height = 100 + (int64_t)i,
                                                                 .sats = 1000};
    }
    farm->payments_count = farm->blocks_count = 2; // history
    fixture->detector = detector_money_new(&farm->env, farm_happened, farm);
    *state = fixture;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *fixture = *state;
    detector_money_free(fixture->detector);
    maker_env_clear(&fixture->farm.env);
    free(fixture);
    return 0;
}

static void pass(struct fixture *fixture, int64_t ms)
{
    for (int64_t passed = 0; passed < ms; passed += MINUTE_MS) {
        farm_pass(&fixture->farm, MINUTE_MS);
        const struct look look = farm_look(&fixture->farm);
        detector_money_look(fixture->detector, &look, 3600);
    }
}

// Without the record of the marks, as in an upgrade from a release that has none.
static void restart(struct fixture *fixture)
{
    struct buffer saved = buffer_init(10000);
    struct codec codec = codec_writer(CODEC_PACKED, &saved);
    detector_money_save(fixture->detector, &codec);
    detector_money_free(fixture->detector);
    fixture->detector = detector_money_new(&fixture->farm.env, farm_happened, &fixture->farm);
    codec = codec_reader(CODEC_PACKED, saved.data, saved.size);
    detector_money_load(fixture->detector, &codec);
    assert_true(codec_is_done(&codec));
    buffer_clear(&saved);
}

UNIT_TEST(payments_are_reported_once_and_history_is_not, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    pass(fixture, HOUR_MS);
    assert_int_equal(farm->events_count, 0);
    farm->payments_count = 3;
    pass(fixture, MINUTE_MS);
    assert_int_equal(farm->events[0].first.height, 102);
    farm_expect(farm, "payment", 1);
    farm->payments_count = 6; // soon after: together, and later
    pass(fixture, 5 * MINUTE_MS);
    assert_int_equal(farm->events_count, 0);
    pass(fixture, 6 * MINUTE_MS);
    farm_expect(farm, "payment", 3);
    farm->blocks_count = 3;
    pass(fixture, MINUTE_MS);
    farm_expect(farm, "block", 1);
    restart(fixture);
    pass(fixture, HOUR_MS);
    assert_int_equal(farm->events_count, 0);
    farm->payments_count = 7; // during the restart
    restart(fixture);
    pass(fixture, MINUTE_MS);
    farm_expect(farm, "payment", 1);
}

static void add_payment(struct fixture *fixture, int64_t height)
{
    fixture->farm.payments[fixture->farm.payments_count++].height = height;
    pass(fixture, 20 * MINUTE_MS);
}

UNIT_TEST(late_payment_is_news_unless_it_is_history_or_from_before_a_restore, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    pass(fixture, MINUTE_MS);
    add_payment(fixture, 200);
    farm_expect(farm, "payment", 1);
    add_payment(fixture, 50);
    add_payment(fixture, 150);
    farm_expect(farm, "payment", 1);
    paid_marks_doubt_up_to(detector_money_marks(fixture->detector, COIN_OWN), INT64_MAX);
    pass(fixture, MINUTE_MS);
    add_payment(fixture, 160);
    farm_expect(farm, "restored_payments", 1);
    add_payment(fixture, 201);
    farm_expect(farm, "payment", 1);
}

UNIT_TEST(payment_whose_mark_has_given_way_is_history, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct paid_marks *marks = detector_money_marks(fixture->detector, COIN_OWN);
    pass(fixture, MINUTE_MS);
    add_payment(fixture, 200);
    for (int64_t i = 0; i < PAID_MARKS_MAX; i++)
        paid_marks_add(marks, 300 + i, &(struct hash256){{1}}, fixture->farm.now.wall);
    assert_int_equal(marks->count, PAID_MARKS_MAX);
    pass(fixture, 20 * MINUTE_MS);
    farm_expect(&fixture->farm, "payment", 1);
}

UNIT_TEST(coins_are_reported_apart, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    pass(fixture, HOUR_MS);
    farm->aux_blocks[0] = farm->blocks[0];
    farm->aux_blocks[0].coin = "DOGE";
    farm->aux_count = 1;
    pass(fixture, MINUTE_MS);
    assert_string_equal(farm->events[0].first.coin, "DOGE");
    farm_expect(farm, "block", 1);
    farm->blocks_count = 3; // without waiting for the pause of the other coin
    pass(fixture, MINUTE_MS);
    assert_string_equal(farm->events[0].first.coin, "BTC");
    farm_expect(farm, "block", 1);
}

UNIT_TEST(best_share_is_news_if_the_last_record_stood_for_days, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    for (int i = 1; i < 20; i++) {
        farm->best_difficulty = 100 * i;
        farm->best_at = farm->now.wall;
        pass(fixture, HOUR_MS / 4);
    }
    assert_int_equal(farm->events_count, 0);
    int64_t wait_ms = 4 * 24 * HOUR_MS;
    farm_pass(farm, wait_ms);
    pass(fixture, MINUTE_MS);
    farm->events_count = 0; // the summary
    farm->best_difficulty = 1e6;
    farm->best_at = farm->now.wall;
    pass(fixture, HOUR_MS);
    assert_true(farm->events[0].first.value > 999999 && farm->events[0].first.usual > 1e13);
    farm_expect(farm, "best_share", 1);
}

// The clock of the test begins at 22:13 UTC, which is 23:13 in the time zone of `pass`.
UNIT_TEST(summary_comes_at_eight_and_sums_up_payments, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    pass(fixture, MINUTE_MS);
    farm->payments_count = 4;
    pass(fixture, HOUR_MS);
    farm_expect(farm, "payment", 2);
    restart(fixture);
    pass(fixture, 7 * HOUR_MS + 40 * MINUTE_MS); // 7:54
    assert_int_equal(farm->events_count, 0);
    pass(fixture, 10 * MINUTE_MS);
    assert_int_equal(farm->events[0].first.sats, 2000);
    assert_int_equal(farm->events[0].first.payments, 2);
    farm_expect(farm, "summary", 1);
    pass(fixture, 24 * HOUR_MS);
    assert_int_equal(farm->events[0].first.sats, 0);
    farm_expect(farm, "summary", 1);
}

// The last messages for the operator.
struct site_news {
    struct notify_message payment, summary;
};

static void site_happened(void *context, const struct notify_event *event)
{
    struct site_news *news = context;
    bool is_summary = strcmp(event->kind, "summary") == 0;
    assert_true(
        compose_message(event, farm_pool(), nullptr, is_summary ? &news->summary : &news->payment));
}

UNIT_TEST(payments_and_summary_have_all_addresses_of_a_full_book, set_up, tear_down)
{
    struct farm *farm = &((struct fixture *)*state)->farm;
    static struct site_news news;
    farm->site_addresses = 4096; // as many as the book of miners holds
    struct detector_money *detector = detector_money_new(&farm->env, site_happened, &news);
    for (int i = 0; i < 2; i++) {
        const struct look look = farm_look(farm);
        detector_money_look(detector, &look, 0);
        farm_pass(farm, 12 * HOUR_MS);
    }
    assert_non_null(strstr(news.payment.text, "To 4096 addresses, from blocks 1 to 2."));
    assert_int_equal(news.payment.sats, 8192000);
    assert_string_equal(news.summary.title, "All is well: 4096 of 4096 workers mining");
    assert_non_null(strstr(news.summary.text, "0.08192 BTC in 8192 payments"));
    detector_money_free(detector);
}

static void look_once(struct fixture *fixture)
{
    pass(fixture, MINUTE_MS);
}

UNIT_TEST(ledger_that_is_behind_neither_repeats_payments_nor_makes_history_news, set_up, tear_down)
{
    struct fixture *fixture = *state;
    for (int i = 0; i < 4; i++) {
        fixture->farm.is_ledger_behind = i % 2 == 0;
        pass(fixture, 3 * MINUTE_MS);
    }
    assert_int_equal(fixture->farm.events_count, 0);
}

UNIT_TEST(state_is_saved_after_each_change_and_only_then, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    farm->clock = &(struct book_clock){.is_confirmed = false};
    farm->is_ledger_behind = true;
    look_once(fixture); // the other coin begins
    assert_true(detector_money_has_changed(fixture->detector));
    farm->clock = nullptr;
    look_once(fixture); // the day of the summary is noted
    look_once(fixture);
    assert_true(detector_money_has_changed(fixture->detector));
    farm->is_ledger_behind = false;
    for (int i = 0; i < 3; i++) {
        farm->blocks_count += i == 1;
        farm->payments_count += i == 2;
        look_once(fixture);
        assert_true(detector_money_has_changed(fixture->detector));
        look_once(fixture);
        assert_false(detector_money_has_changed(fixture->detector));
    }
}

UNIT_TEST(blocks_in_quick_succession_are_one_message, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    look_once(fixture);
    farm->blocks[2].user = "ana";
    farm->blocks_count = 3;
    look_once(fixture);
    assert_string_equal(farm->events[0].first.name, "ana");
    farm_expect(farm, "block", 1);
    for (farm->blocks_count = 4; farm->blocks_count < 6; farm->blocks_count++)
        look_once(fixture);
    pass(fixture, 10 * MINUTE_MS);
    farm_expect(farm, "block", 3);
}

UNIT_TEST(record_is_news_after_three_days_and_an_equal_share_is_none, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    const double bests[] = {100, 100, 200};
    for (size_t i = 0; i < 3; i++) {
        farm->best_difficulty = bests[i];
        farm->best_at.ms = 72 * HOUR_MS * (i > 0);
        look_once(fixture);
        assert_int_equal(farm->events_count, i == 2);
    }
}

// The number of summaries after a jump of the clock.
static size_t count_after_jump(struct fixture *fixture, int64_t days)
{
    fixture->farm.events_count = 0;
    fixture->farm.now.wall.ms += days * 24 * HOUR_MS;
    look_once(fixture);
    return fixture->farm.events_count;
}

UNIT_TEST(wrong_clock_neither_repeats_nor_ends_the_summaries, set_up, tear_down)
{
    struct fixture *fixture = *state;
    look_once(fixture);
    assert_int_equal(count_after_jump(fixture, -1) + count_after_jump(fixture, 1), 0);
    fixture->farm.clock = &(struct book_clock){.is_confirmed = false};
    assert_int_equal(count_after_jump(fixture, 400), 0);
    fixture->farm.clock = nullptr;
    assert_int_equal(count_after_jump(fixture, -500), 0);
    assert_int_equal(count_after_jump(fixture, 1), 1);
}

UNIT_TEST(address_without_workers_has_a_summary_only_after_a_payment, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct farm *farm = &fixture->farm;
    const struct script aux = maker_aux_script(1);
    farm->other_miner = &(struct view_miner){.book.payout = farm->workers[0].payout};
    look_once(fixture);
    assert_int_equal(count_after_jump(fixture, 1), 0);
    farm->payments[2].aux_script = &aux;
    farm->payments[3].is_repeated = true;
    farm->payments_count = 4;
    look_once(fixture);
    assert_true(script_equal(&farm->events[0].first.aux_script, &aux));
    assert_string_equal(farm->events[0].first.name, "");
    assert_int_equal(count_after_jump(fixture, 1), 1);
    assert_int_equal(farm->events[0].first.sats, 1000);
}

static size_t saved_size(struct fixture *fixture)
{
    uint8_t bytes[1000];
    struct buffer saved = buffer_init_fixed(bytes, sizeof(bytes));
    struct codec codec = codec_writer(CODEC_PACKED, &saved);
    detector_money_save(fixture->detector, &codec);
    return saved.size;
}

UNIT_TEST(only_known_addresses_with_payments_are_saved, set_up, tear_down)
{
    struct fixture *fixture = *state;
    size_t empty = saved_size(fixture) + strlen("BTC");
    look_once(fixture);
    assert_true(saved_size(fixture) < empty);
    fixture->farm.payments_count = 3;
    look_once(fixture);
    assert_true(saved_size(fixture) > empty);
    fixture->farm.other_miner = &(struct view_miner){.workers_mining = 0};
    look_once(fixture);
    assert_int_equal(saved_size(fixture), empty);
    detector_money_free(nullptr);
}
