// The pages of the document "work" have each worker's day exactly once.
#include <stdio.h>
#include <string.h>
#include "tests/support/hanging_store.h"
#include "tests/support/unit.h"
#include "tests/support/work_days_add.h"
#include "tests/unit/node/api/documents/ask.h"
#include "tests/unit/node/node_fixture.h"

#define DAY 20000 // 2024-10-04

static void add(struct node_fixture *fixture, int64_t day, uint32_t script, const char *worker)
{
    struct script payout = maker_script(script);
    struct stratum_checked_share share = {.worker = worker, .payout = &payout, .difficulty = 1};
    work_days_add(fixture->node.books.work_days, &share, (struct now){.wall = {day * 86400000}});
}

struct reading {
    char after[API_TEXT_SIZE]; // "" before the first page and after the last
    size_t pages, late, rows;
    double shares;
};

// False after the last page.
static bool read_page(struct node_fixture *fixture, struct reading *reading)
{
    struct document_call call;
    document_call_init(&call, document_find("work"), API_VIEWER);
    if (reading->after[0] != '\0')
        assert_true(document_set(&call, "after", reading->after, strlen(reading->after)));
    struct buffer out = buffer_init(DOCUMENT_SIZE_MAX);
    enum found found;
    while ((found = report_write(idle_node_sources(&fixture->node), &call, &out)) == FOUND_LATER)
        assert_true(++reading->late < 1000);
    assert_int_equal(found, FOUND_YES);
    struct json *json = json_parse((const char *)out.data, out.size, 100000);
    struct json_value rows = json_get(json_root(json), "work");
    assert_in_range(json_size(rows), 0, 5000);
    for (struct json_value row = json_first(rows); json_exists(row); row = json_next(row)) {
        reading->rows++;
        reading->shares += (double)get_u64(row, "shares");
    }
    assert_true(++reading->pages < 1000);
    bool has_more = json_to_text(json_get(json_root(json), "next"), reading->after, API_TEXT_SIZE);
    json_free(json);
    buffer_clear(&out);
    return has_more;
}

static void read_remainder(struct node_fixture *fixture, struct reading *reading)
{
    while (read_page(fixture, reading))
        continue;
}

UNIT_TEST(new_workers_between_pages_make_no_row_repeat, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct reading reading = {.after = ""};
    char name[LIMIT_WORKER_NAME + 1];
    for (int i = 0; i < 6000; i++) {
        snprintf(name, sizeof(name), "r%062d", i);
        add(fixture, DAY, 1, name);
    }
    assert_true(read_page(fixture, &reading));
    add(fixture, DAY, 1, "a");
    add(fixture, DAY, 1, "z");
    read_remainder(fixture, &reading);
    assert_int_equal(reading.pages, 2);
    assert_int_equal(reading.rows, 6000 + 1);
}

// Each worker has one share in the store, in a rest and in memory, or in some of them.
UNIT_TEST(pages_of_one_address_add_up_the_work_from_all_places, node_fixture_set_up,
          node_fixture_tear_down)
{
    enum { WORKERS = 12000 };
    struct node_fixture *fixture = *state;
    struct reading reading = {.after = ""};
    struct hanging_store hanging;
    char name[16];
    int shares = 0;
    for (int place = 1; place <= 4; place *= 2) {
        for (int i = 0; i < WORKERS; i++) {
            snprintf(name, sizeof(name), "%06d", i);
            if (((1 + i % 7) & place) == 0)
                continue;
            add(fixture, DAY, 1, name);
            shares++;
        }
        if (place == 2)
            hanging_store_hang(&hanging, fixture->node.store);
        if (place < 4)
            work_days_save(fixture->node.books.work_days);
        if (place == 2)
            hanging_store_respond(&hanging, fixture->node.store);
    }
    read_remainder(fixture, &reading);
    assert_int_equal(reading.pages, 3);
    assert_int_equal(reading.rows, WORKERS);
    assert_int_equal((int)reading.shares, shares);
}

// Of the second day, two thirds are in the log, and a third is only in memory.
static void add_two_days(struct node_fixture *fixture, uint32_t addresses)
{
    struct hanging_store hanging;
    for (uint32_t i = 0; i < addresses; i++) {
        add(fixture, DAY, i, "");
        add(fixture, DAY, i, "rig");
    }
    for (uint32_t i = 0; i < addresses; i += 3)
        add(fixture, DAY + 2, i, "");
    work_days_save(fixture->node.books.work_days);
    for (uint32_t i = 1; i < addresses; i += 3)
        add(fixture, DAY + 2, i, "");
    hanging_store_hang(&hanging, fixture->node.store);
    work_days_save(fixture->node.books.work_days);
    hanging_store_respond(&hanging, fixture->node.store);
    for (uint32_t i = 2; i < addresses; i += 3)
        add(fixture, DAY + 2, i, "");
}

UNIT_TEST(pages_have_saved_and_unsaved_work_of_all_addresses, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct reading reading = {.after = ""};
    add_two_days(fixture, 120);
    read_remainder(fixture, &reading);
    assert_int_equal(reading.pages, 3);
    assert_int_equal(reading.rows, 3 * 120);
    assert_int_equal((int)reading.shares, 3 * 120);
}

UNIT_TEST(late_reads_end_pages_early_and_lose_no_row, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    add_two_days(fixture, 30);
    store_end_start(fixture->node.store);
    for (unsigned period = 4; period < 9; period++) {
        struct hanging_store hanging;
        struct reading reading = {.after = ""};
        hanging_store_delay(&hanging, fixture->node.store, period);
        read_remainder(fixture, &reading);
        hanging_store_respond(&hanging, fixture->node.store);
        assert_true(reading.late > 0 && reading.pages > 1);
        assert_int_equal(reading.rows, 3 * 30);
    }
}

UNIT_TEST(invented_cursor_is_refused, node_fixture_set_up, node_fixture_tear_down)
{
    static const char *const cursors[] = {"x", "00004e20", "00004e2000", "00004e20ff00"};
    struct node_fixture *fixture = *state;
    for (size_t i = 0; i < sizeof(cursors) / sizeof(cursors[0]); i++) {
        char request[100];
        struct answer answer;
        snprintf(request, sizeof(request), "{\"command\":\"work\",\"after\":\"%s\"}", cursors[i]);
        ask(&fixture->node, &answer, request);
        assert_text_has(answer.root, "error", "of the previous page");
        answer_clear(&answer);
    }
}
