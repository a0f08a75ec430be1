// Work per worker and day, and the parts that workers get of a sum.
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/address.h"
#include "node/books/payments/statement.h"
#include "tests/support/hanging_store.h"
#include "tests/support/unit.h"
#include "tests/support/work_days_add.h"
#include "tests/unit/node/node_fixture.h"
#include "tests/unit/node/api/documents/ask.h"

#define DAY_S  86400
#define DAY_MS ((int64_t)1000 * DAY_S)

static struct now time_of(int64_t day, int64_t seconds)
{
    int64_t ms = day * DAY_MS + seconds * 1000;
    return (struct now){.mono = {ms}, .wall = {ms}};
}

static void add(struct work_days *days, uint32_t script, const char *worker, double shares,
                struct now now)
{
    struct script payout = maker_script(script);
    struct stratum_checked_share share = {
        .worker = worker, .payout = &payout, .difficulty = shares, .verdict = STRATUM_ACCEPTED};
    work_days_add(days, &share, now);
}

static double read_shares(struct work_days *days, uint32_t script, int64_t day, const char *worker)
{
    struct work_list list = {};
    struct script payout = maker_script(script);
    double shares = 0;
    assert_int_not_equal(work_days_read(days, &payout, day, &list), FOUND_LATER);
    for (size_t i = 0; i < list.count; i++)
        shares += strcmp(list.items[i].name, worker) == 0 ? list.items[i].shares : 0;
    work_list_clear(&list);
    return shares;
}

static void assert_shares(double found, double wanted)
{
    assert_true(found > wanted - 1e-6 && found < wanted + 1e-6);
}

UNIT_TEST(work_counts_for_its_day_also_after_a_restart, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct env *env = &fixture->node.env;
    struct work_days *days = work_days_new(env, fixture->node.store);
    add(days, 1, "a", 3, time_of(20000, 0));
    add(days, 1, "a", 4, time_of(20000, DAY_S - 1));
    add(days, 1, "b", 5, time_of(20000, DAY_S - 1));
    add(days, 2, "a", 9, time_of(20000, DAY_S - 1));
    work_days_tick(days, time_of(20000, DAY_S - 1));
    add(days, 1, "a", 1, time_of(20000, DAY_S - 1)); // after the save
    add(days, 1, "a", 10, time_of(20001, 0));
    assert_shares(read_shares(days, 1, 20000, "a"), 8);
    assert_shares(read_shares(days, 1, 20001, "a"), 10);
    work_days_free(days);
    days = work_days_new(env, fixture->node.store);
    add(days, 1, "a", 100, time_of(20001, 60));
    assert_shares(read_shares(days, 1, 20000, "a"), 8);
    assert_shares(read_shares(days, 1, 20000, "b"), 5);
    assert_shares(read_shares(days, 2, 20000, "a"), 9);
    assert_shares(read_shares(days, 1, 20001, "a"), 110);
    assert_shares(read_shares(days, 1, 20002, "a"), 0);
    work_days_free(days);
}

UNIT_TEST(invented_names_share_one_row, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct work_days *days = work_days_new(&fixture->node.env, fixture->node.store);
    struct now now = time_of(20000, 0);
    for (int i = 0; i < WORK_WORKERS_MAX + 100; i++) {
        char name[16];
        snprintf(name, sizeof(name), "rig%05d", i);
        add(days, 1, name, 1, now);
    }
    add(days, 1, "rig00007", 1, now);
    work_days_tick(days, now);
    assert_shares(read_shares(days, 1, 20000, "rig00007"), 2);
    assert_shares(read_shares(days, 1, 20000, ""), 100);
    work_days_free(days);
}

static void add_site(struct work_days *days, uint32_t script, int workers, struct now now)
{
    for (int i = 0; i < workers; i++) {
        char name[16];
        int number = i * 37 % workers;
        snprintf(name, sizeof(name), "rig%d", number);
        add(days, script, name, 1 + number, now);
    }
}

UNIT_TEST(workers_that_begin_in_any_order_have_one_row_each, node_fixture_set_up,
          node_fixture_tear_down)
{
    enum { WORKERS = 3000 };
    struct node_fixture *fixture = *state;
    struct work_days *days = work_days_new(&fixture->node.env, fixture->node.store);
    struct work_list list = {};
    struct script payout = maker_script(1);
    for (int64_t day = 20000; day < 20002; day++) {
        add_site(days, 1, WORKERS / 2, time_of(day, 0));
        work_days_save(days);
        add_site(days, 1, WORKERS, time_of(day, 1));
        assert_int_equal(work_days_read(days, &payout, day, &list), FOUND_YES);
        assert_int_equal(list.count, WORKERS);
        for (size_t i = 0; i < list.count; i++) {
            long number = strtol(list.items[i].name + strlen("rig"), nullptr, 10);
            assert_shares(list.items[i].shares,
                          (double)((1 + number) * (number < WORKERS / 2 ? 2 : 1)));
            assert_true(i == 0 || strcmp(list.items[i - 1].name, list.items[i].name) < 0);
        }
    }
    work_list_clear(&list);
    work_days_free(days);
}

UNIT_TEST(large_addresses_are_saved_in_a_tick_each, node_fixture_set_up, node_fixture_tear_down)
{
    enum { ADDRESSES = 3 };
    struct node_fixture *fixture = *state;
    struct work_days *days = work_days_new(&fixture->node.env, fixture->node.store);
    for (uint32_t script = 1; script <= ADDRESSES; script++)
        add_site(days, script, WORK_SAVED_AT_ONCE, time_of(20000, 0));
    for (int ticks = 1; ticks <= ADDRESSES; ticks++) {
        double saved = 0;
        work_days_tick(days, time_of(20000, 0));
        struct work_days *stored = work_days_new(&fixture->node.env, fixture->node.store);
        for (uint32_t script = 1; script <= ADDRESSES; script++)
            saved += read_shares(stored, script, 20000, "rig0");
        assert_shares(saved, ticks);
        work_days_free(stored);
    }
    work_days_free(days);
}

UNIT_TEST(work_at_midnight_survives_a_disk_that_hangs, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct hanging_store hanging;
    struct work_days *days = work_days_new(&fixture->node.env, fixture->node.store);
    add(days, 1, "a", 3, time_of(20000, DAY_S - 1));
    hanging_store_hang(&hanging, fixture->node.store);
    add(days, 1, "a", 4, time_of(20001, 0));
    hanging_store_respond(&hanging, fixture->node.store);
    add(days, 1, "a", 5, time_of(20001, 60));
    assert_shares(read_shares(days, 1, 20000, "a"), 3);
    assert_shares(read_shares(days, 1, 20001, "a"), 9);
    work_days_free(days);
}

UNIT_TEST(work_is_saved_at_a_stop_while_reads_are_late, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct store *store = fixture->node.store;
    struct hanging_store hanging;
    struct now now = time_of(20000, 0);
    struct work_days *days = work_days_new(&fixture->node.env, store);
    add(days, 1, "b", 1, now);
    work_days_save(days);
    hanging_store_hang(&hanging, store);
    add(days, 1, "b", 2, now);
    work_days_tick(days, now);
    add(days, 1, "b", 4, now);
    add(days, 1, "a", 8, now);
    work_days_free(days);
    hanging_store_respond(&hanging, store);
    for (int start = 0; start < 2; start++) {
        days = work_days_new(&fixture->node.env, store);
        assert_shares(read_shares(days, 1, 20000, "b"), 7);
        work_days_tick(days, now);
        assert_shares(read_shares(days, 1, 20000, "b"), 7);
        assert_shares(read_shares(days, 1, 20000, "a"), 8);
        work_days_free(days);
    }
}

static bool add_size(void *sum, struct bytes_view key, struct bytes_view value)
{
    *(size_t *)sum += key.size + value.size;
    return true;
}

// Commits come every ten seconds for an hour, and each address has new work at each of them.
UNIT_TEST(commits_of_a_farm_save_work_in_turns_within_their_budget, node_fixture_set_up,
          node_fixture_tear_down)
{
    enum { ADDRESSES = 200, COMMITS = 360 };
    struct node_fixture *fixture = *state;
    struct store *store = fixture->node.store;
    struct work_days *days = work_days_new(&fixture->node.env, store);
    for (int64_t commit = 0; commit < COMMITS; commit++) {
        for (uint32_t i = 1; i <= ADDRESSES; i++)
            add(days, i, "a", 1, time_of(20000, 10 * commit));
        work_days_join_commit(days, time_of(20000, 10 * commit));
    }
    // The budget is 100 MB a day and a burst of half a megabyte. Each commit costs two more pages.
    size_t bytes = COMMITS * 8192;
    const struct record_walk walk = {
        .kind = RECORD_WORK_LOG, .visitor = add_size, .context = &bytes};
    assert_int_equal(record_each(store, &walk), FOUND_YES);
    assert_in_range(bytes, 3500000, 4700000);
    struct work_days *after_crash = work_days_new(&fixture->node.env, store);
    for (uint32_t i = 1; i <= ADDRESSES; i++)
        assert_true(read_shares(after_crash, i, 20000, "a") > (double)COMMITS / 2);
    work_days_free(after_crash);
    work_days_free(days);
}

UNIT_TEST(days_older_than_three_years_are_removed, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct work_days *days = work_days_new(&fixture->node.env, fixture->node.store);
    add(days, 1, "a", 1, time_of(20000, 0));
    work_days_tick(days, time_of(20000, 0));
    add(days, 1, "a", 1, time_of(20001, 0));
    work_days_tick(days, time_of(20000 + WORK_DAYS_KEPT, 60));
    assert_shares(read_shares(days, 1, 20000, "a"), 1);
    work_days_tick(days, time_of(20001 + WORK_DAYS_KEPT, 60));
    assert_shares(read_shares(days, 1, 20000, "a"), 0);
    assert_shares(read_shares(days, 1, 20001, "a"), 1);
    work_days_free(days);
}

UNIT_TEST(parts_add_up_to_the_sum)
{
    for (int64_t sum = 0; sum < 2000; sum += 7) {
        struct statement_row rows[7];
        int64_t total = 0;
        memset(rows, 0, sizeof(rows));
        for (int i = 0; i < 7; i++)
            rows[i].counted = i * 1.1; // the first worker has none
        statement_divide(rows, 7, sum);
        for (int i = 0; i < 7; i++) {
            double exact = (double)sum * rows[i].counted / (1.1 * 21);
            assert_true((double)rows[i].amount > exact - 1 && (double)rows[i].amount < exact + 1);
            total += rows[i].amount;
        }
        assert_int_equal(total, sum);
        assert_int_equal(rows[0].amount, 0);
    }
}

UNIT_TEST(equal_work_differs_by_one_unit_at_most)
{
    struct statement_row rows[3] = {{.counted = 5}, {.counted = 5}, {.counted = 5}};
    statement_divide(rows, 3, 10000); // 100.00
    assert_int_equal(rows[0].amount, 3334);
    assert_int_equal(rows[1].amount, 3333);
    assert_int_equal(rows[2].amount, 3333);
    struct statement_row none[2] = {{.counted = 0}};
    statement_divide(none, 2, 100);
    assert_int_equal(none[0].amount, 0);
}

UNIT_TEST(names_that_begin_alike_are_a_group)
{
    static const char *const cases[][5] = {
        {"ana-01", "ana-02", "ben-01", "ben-02", "ana ben"},
        {"site1.ana-01", "site1.ana-02", "site1.ben", "site1.ben-7", "site1.ana site1.ben"},
        {"ana", "ana-1", "ben", "cleo", "ana ben cleo"},
        {"ana-1", "ana2-1", "ana_2", "ben", "ana ana2 ben"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct statement_row rows[4];
        char names[400] = "";
        double shares = 0;
        memset(rows, 0, sizeof(rows));
        for (size_t j = 0; j < 4; j++) {
            snprintf(rows[j].name, sizeof(rows[j].name), "%s", cases[i][j]);
            rows[j].shares = rows[j].counted = (double)j + 1;
        }
        size_t count = statement_group(rows, 4);
        for (size_t j = 0; j < count; j++) {
            snprintf(names + strlen(names), sizeof(names) - strlen(names), "%s%s",
                     j == 0 ? "" : " ", rows[j].name);
            shares += rows[j].counted;
        }
        assert_string_equal(names, cases[i][4]);
        assert_shares(shares, 10);
    }
}

// ana: 100 shares a day for four days; ben: 100 on the last two.
static void mine_four_days(struct node_fixture *fixture, int64_t today)
{
    for (int64_t day = today - 3; day <= today; day++) {
        add(fixture->node.books.work_days, 1, "ana-1", 60, time_of(day, 0));
        add(fixture->node.books.work_days, 1, "ana-2", 40, time_of(day, 1));
        if (day >= today - 1)
            add(fixture->node.books.work_days, 1, "ben-1", 100, time_of(day, 2));
    }
}

static void ask_statement(struct node_fixture *fixture, const char *more, struct answer *answer)
{
    char address[ADDRESS_SIZE_MAX], request[400];
    struct script payout = maker_script(1);
    assert_true(address_encode(fixture->pool.chain, &payout, address));
    snprintf(request, sizeof(request), "{\"command\":\"statement\",\"address\":\"%s\"%s}", address,
             more);
    ask(&fixture->node, answer, request);
}

static void assert_amounts(struct json_value statement, const char *first, const char *second,
                           const char *remainder)
{
    struct json_value workers = json_get(statement, "workers");
    assert_text_has(json_first(workers), "amount", first);
    assert_text_has(json_next(json_first(workers)), "amount", second);
    assert_text_has(statement, "rest", remainder);
}

UNIT_TEST(each_method_divides_as_it_says, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct answer answer;
    int64_t today = wall_seconds(net_loop_now(fixture->node.loop).wall) / DAY_S;
    mine_four_days(fixture, today);
#define GROUPS ",\"since\":\"2020\",\"by\":\"group\",\"decimals\":2,\"sum\":\"60\""
    ask_statement(fixture, GROUPS, &answer);
    assert_int_equal(json_size(json_get(answer.root, "workers")), 2);
    assert_amounts(answer.root, "40.00", "20.00", "0.00");
    answer_clear(&answer);
    // The last 500 shares: all of the last two days, and the day before.
    ask_statement(fixture, GROUPS ",\"method\":\"pplns\",\"last\":500", &answer);
    assert_amounts(answer.root, "36.00", "24.00", "0.00");
    answer_clear(&answer);
    ask_statement(fixture, GROUPS ",\"method\":\"pplns\",\"last\":50", &answer);
    assert_amounts(answer.root, "30.00", "30.00", "0.00");
    answer_clear(&answer);
    ask_statement(fixture, GROUPS ",\"method\":\"fixed\",\"price\":\"50000\"", &answer);
    assert_amounts(answer.root, "20.00", "10.00", "30.00");
    answer_clear(&answer);
    // A single share costs 0.0115, which has no exact binary form.
    ask_statement(fixture, GROUPS ",\"method\":\"fixed\",\"price\":\"11500\"", &answer);
    assert_amounts(answer.root, "4.60", "2.30", "53.10");
    answer_clear(&answer);
    ask_statement(fixture, GROUPS ",\"method\":\"fixed\",\"price\":\"500000\"", &answer);
    assert_amounts(answer.root, "200.00", "100.00", "-240.00");
    answer_clear(&answer);
}

#define PPLNS_WORKERS 3
#define PPLNS_DAYS    6

static uint32_t below(uint64_t *seed, uint32_t end)
{
    *seed = *seed * 6364136223846793005u + 1442695040888963407u;
    return (uint32_t)(*seed >> 33) % end;
}

// What each worker has of the last shares, counted in integers as far as whole days go.
static void count_last(uint32_t work[PPLNS_DAYS][PPLNS_WORKERS], uint32_t last,
                       double parts[PPLNS_WORKERS])
{
    uint32_t counted = 0;
    for (size_t day = 0; day < PPLNS_DAYS; day++) {
        uint32_t all = work[day][0] + work[day][1] + work[day][2];
        uint32_t taken = all < last - counted ? all : last - counted;
        for (size_t i = 0; i < PPLNS_WORKERS && taken > 0; i++)
            parts[i] += (double)work[day][i] * taken / all;
        counted += taken;
    }
    for (size_t i = 0; i < PPLNS_WORKERS; i++)
        parts[i] /= counted;
}

static void assert_last_shares_are_paid(struct node_fixture *fixture,
                                        uint32_t work[PPLNS_DAYS][PPLNS_WORKERS], uint32_t last)
{
    const int64_t sum = 1000000007;
    struct answer answer;
    char more[200], name[8], amount[32];
    double parts[PPLNS_WORKERS] = {};
    int64_t paid = 0;
    count_last(work, last, parts);
    snprintf(more, sizeof(more),
             ",\"since\":\"2020\",\"decimals\":0,\"sum\":\"%lld\",\"method\":\"pplns\",\"last\":%u",
             (long long)sum, last);
    ask_statement(fixture, more, &answer);
    struct json_value workers = json_get(answer.root, "workers");
    for (struct json_value v = json_first(workers); json_exists(v); v = json_next(v)) {
        assert_true(json_to_text(json_get(v, "name"), name, sizeof(name)));
        assert_true(json_to_text(json_get(v, "amount"), amount, sizeof(amount)));
        double part = parts[name[0] - 'a'], found = strtod(amount, nullptr);
        if (!(fabs(found - part * (double)sum) < 1) || (!(part > 0) && found > 0))
            fail_msg("last=%u: %s gets %s for a part of %f", last, name, amount, part);
        paid += (int64_t)found;
    }
    assert_int_equal(paid, sum);
    answer_clear(&answer);
}

// work[0] is today. Days without work are frequent, and so are workers that only have old work.
UNIT_TEST(pplns_pays_the_last_shares_and_no_older_ones, node_fixture_set_up, node_fixture_tear_down)
{
    static const char *const names[PPLNS_WORKERS] = {"a", "b", "c"};
    struct node_fixture *fixture = *state;
    int64_t today = wall_seconds(net_loop_now(fixture->node.loop).wall) / DAY_S;
    uint32_t work[PPLNS_DAYS][PPLNS_WORKERS] = {};
    uint64_t seed = 1;
    for (int round = 0; round < 40; round++) {
        for (int day = PPLNS_DAYS - 1; day >= 0; day--) {
            size_t worker = day == 0 ? 0 : below(&seed, PPLNS_WORKERS);
            uint32_t shares = 1 + below(&seed, 100);
            if (day % 3 == 1)
                continue;
            work[day][worker] += shares;
            add(fixture->node.books.work_days, 1, names[worker], shares, time_of(today - day, 0));
        }
        for (int i = 0; i < 10; i++)
            assert_last_shares_are_paid(fixture, work,
                                        1 + below(&seed, 250 * (uint32_t)(round + 1)));
    }
}

// 7 - 7 / 100 * 100 is below 0 in floating point.
UNIT_TEST(pplns_does_not_count_the_days_before_a_day_without_work, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    int64_t today = wall_seconds(net_loop_now(fixture->node.loop).wall) / DAY_S;
    uint32_t work[PPLNS_DAYS][PPLNS_WORKERS] = {{100}, {}, {0, 1000}};
    add(fixture->node.books.work_days, 1, "b", 1000, time_of(today - 2, 0));
    add(fixture->node.books.work_days, 1, "a", 100, time_of(today, 0));
    assert_last_shares_are_paid(fixture, work, 7);
}

UNIT_TEST(largest_sum_is_divided_to_the_unit)
{
    struct statement_row rows[3] = {{.counted = 1e-30}, {.counted = 1}, {.counted = 9}};
    statement_divide(rows, 3, 9007199254740990);
    assert_int_equal(rows[0].amount, 0);
    assert_int_equal(rows[1].amount, 900719925474099);
    assert_int_equal(rows[2].amount, 8106479329266891);
}

UNIT_TEST(sum_is_an_amount_with_any_number_of_decimals, node_fixture_set_up, node_fixture_tear_down)
{
    static const char *const cases[][2] = {
        {"3.125", "3.12500000"},       {"3.1250", "3.12500000"}, {"0,125", "0.12500000"},
        {"3,12", "3.12000000"},        {" 50 ", "50.00000000"},  {".5", "0.50000000"},
        {"1234,567", "1234.56700000"},
    };
    struct node_fixture *fixture = *state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct answer answer;
        char more[100];
        snprintf(more, sizeof(more), ",\"sum\":\"%s\",\"method\":\"fixed\",\"price\":\"1.125\"",
                 cases[i][0]);
        ask_statement(fixture, more, &answer);
        assert_text_has(answer.root, "sum", cases[i][1]);
        answer_clear(&answer);
    }
}

// One day ends with a full part, and one has its work in the record.
UNIT_TEST(days_of_a_large_site_are_read_in_parts, node_fixture_set_up, node_fixture_tear_down)
{
    enum { PART = 16384 };
    struct node_fixture *fixture = *state;
    struct work_days *days = fixture->node.books.work_days;
    int64_t today = wall_seconds(net_loop_now(fixture->node.loop).wall) / DAY_S;
    struct answer answer;
    for (int i = 0; i < 3 * PART + 5; i++) {
        char name[16];
        snprintf(name, sizeof(name), "hall%d-%05d", i % 2, i);
        add(days, 1, name, 1, time_of(i < PART ? today - 2 : today, 0));
    }
    work_days_tick(days, time_of(today, 0));
    ask_statement(fixture,
                  ",\"since\":\"2020\",\"by\":\"group\","
                  "\"method\":\"fixed\",\"price\":\"1000000\",\"sum\":\"50000\"",
                  &answer);
    assert_text_has(answer.root, "rest", "843.00000000");
    answer_clear(&answer);
}

// Returns the status.
static int write_three_years(struct node_fixture *fixture, enum api_role role)
{
    char address[ADDRESS_SIZE_MAX];
    struct script payout = maker_script(1);
    struct document_call call;
    assert_true(address_encode(fixture->pool.chain, &payout, address));
    document_call_init(&call, document_find("statement"), role);
    assert_true(document_set(&call, "address", address, strlen(address)));
    assert_true(document_set(&call, "since", "2020", 4));
    struct buffer out = buffer_init(DOCUMENT_SIZE_MAX);
    assert_int_not_equal(report_write(idle_node_sources(&fixture->node), &call, &out), FOUND_LATER);
    buffer_clear(&out);
    return call.status;
}

UNIT_TEST(visitors_cannot_keep_the_node_busy_with_statements, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct work_days *days = fixture->node.books.work_days;
    int written = 0;
    while (written < 100 && write_three_years(fixture, API_PUBLIC) == 200)
        written++;
    assert_in_range(written, 2, 20);
    assert_int_equal(write_three_years(fixture, API_PUBLIC), 429);
    assert_int_equal(write_three_years(fixture, API_VIEWER), 200);
    struct now later = net_loop_now(fixture->node.loop);
    later.mono.ms += 10000;
    assert_true(work_days_may_read(days, later));
}

UNIT_TEST(what_a_method_lacks_is_named, node_fixture_set_up, node_fixture_tear_down)
{
    static const char *const cases[][2] = {
        {",\"method\":\"pplns\"", "\"last\""},
        {",\"method\":\"fixed\"", "\"price\""},
        {",\"sum\":\"1.05,00\"", "1234.50"},
        {",\"sum\":\"3,125\"", "write 3125 for thousands, or 3.1250"},
        {",\"sum\":\"1.000\",\"decimals\":2", "at most 2 decimals"},
        {",\"sum\":\"2026 5\"", "1234.50"},
        {",\"sum\":\"1.0055\",\"decimals\":2", "at most 2 decimals"},
        {",\"sum\":\"99999999999999\"", "at most 8 decimals"},
    };
    struct node_fixture *fixture = *state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct answer answer;
        ask_statement(fixture, cases[i][0], &answer);
        assert_text_has(answer.root, "error", cases[i][1]);
        answer_clear(&answer);
    }
}
