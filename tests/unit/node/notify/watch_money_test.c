// Blocks, payments, records and the daily summary.
#include "node/notify/watch_money.h"
#include "node/notify/compose.h"
#include "tests/unit/node/notify/small_farm.h"

struct fixture {
    struct farm farm;
    struct watch_money *watch;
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
    fixture->watch = watch_money_new(&farm->env, farm_happened, farm);
    *state = fixture;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *fixture = *state;
    watch_money_free(fixture->watch);
    maker_env_clear(&fixture->farm.env);
    free(fixture);
    return 0;
}

static void pass(struct fixture *fixture, int64_t ms)
{
    for (int64_t passed = 0; passed < ms; passed += MINUTE_MS) {
        farm_pass(&fixture->farm, MINUTE_MS);
        const struct look look = farm_look(&fixture->farm);
        watch_money_look(fixture->watch, &look, 3600);
    }
}

static void restart(struct fixture *fixture)
{
    struct buffer saved;
    buffer_init(&saved, 10000);
    struct codec codec = codec_writer(CODEC_PACKED, &saved);
    watch_money_save(fixture->watch, &codec);
    watch_money_free(fixture->watch);
    fixture->watch = watch_money_new(&fixture->farm.env, farm_happened, &fixture->farm);
    codec = codec_reader(CODEC_PACKED, saved.data, saved.size);
    watch_money_load(fixture->watch, &codec);
    assert_true(codec_is_done(&codec));
    buffer_clear(&saved);
}

static void payments_are_reported_once_and_history_is_not(void **state)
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

static void coins_are_reported_apart(void **state)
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

static void best_share_is_news_if_the_last_record_stood_for_days(void **state)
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
static void summary_comes_at_eight_and_sums_up_payments(void **state)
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

#define FARM_TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

// The last messages for the operator.
struct site_news {
    struct notify_message payment, summary;
};

static void site_happened(void *context, const struct notify_event *event)
{
    struct site_news *news = context;
    bool is_summary = strcmp(event->kind, "summary") == 0;
    assert_true(
        compose_message(event, farm_pool(), NULL, is_summary ? &news->summary : &news->payment));
}

static void payments_and_summary_have_all_addresses_of_a_full_book(void **state)
{
    struct farm *farm = &((struct fixture *)*state)->farm;
    static struct site_news news;
    farm->site_addresses = 4096; // as many as the book of miners holds
    struct watch_money *watch = watch_money_new(&farm->env, site_happened, &news);
    for (int i = 0; i < 2; i++) {
        const struct look look = farm_look(farm);
        watch_money_look(watch, &look, 0);
        farm_pass(farm, 12 * HOUR_MS);
    }
    assert_non_null(strstr(news.payment.text, "To 4096 addresses, from blocks 1 to 2."));
    assert_int_equal(news.payment.sats, 8192000);
    assert_string_equal(news.summary.title, "4096 of 4096 workers mining");
    assert_non_null(strstr(news.summary.text, "0.08192 BTC in 8192 payments"));
    watch_money_free(watch);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FARM_TEST(payments_are_reported_once_and_history_is_not),
        FARM_TEST(coins_are_reported_apart),
        FARM_TEST(best_share_is_news_if_the_last_record_stood_for_days),
        FARM_TEST(summary_comes_at_eight_and_sums_up_payments),
        cmocka_unit_test_setup_teardown(payments_and_summary_have_all_addresses_of_a_full_book,
                                        set_up, tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
