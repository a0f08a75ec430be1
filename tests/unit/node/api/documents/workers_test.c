// The documents "workers" and "worker": order, groups, filters and pages.
#include <stdio.h>
#include <string.h>
#include "node/coin/address.h"
#include "tests/support/hanging_store.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"
#include "tests/unit/node/api/documents/ask.h"

#define FARM 20000u

static void add_worker(struct node_fixture *fixture, const char *name, bool is_away)
{
    static uint64_t session = 1000;
    struct miner_book *book = fixture->node.books.miner_book;
    struct now now = net_loop_now(fixture->node.loop);
    struct script payout = maker_script(1);
    struct stratum_session_view view = {
        .channel = {++session}, .worker = name, .kind = "bitaxe", .team = "", .payout = &payout};
    struct stratum_checked_share checked = {
        .channel = {session}, .worker = name, .verdict = STRATUM_ACCEPTED, .difficulty = 1};
    miner_book_connected(book, &view, now);
    miner_book_checked(book, &checked, now);
    if (is_away)
        miner_book_gone(book, (struct channel_id){session}, now);
}

static void add_farm(struct node_fixture *fixture)
{
    static const char *const names[] = {"hall1-10", "hall2-1", "office", "hall1-9", "hall2-2"};
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        add_worker(fixture, names[i], strcmp(names[i], "hall2-2") == 0);
}

// The names of the list in one line.
static void assert_names(struct node_fixture *fixture, const char *parameters, const char *names)
{
    char request[256], found[256] = "";
    struct answer answer;
    snprintf(request, sizeof(request), "{\"command\":\"workers\"%s}", parameters);
    ask(&fixture->node, &answer, request);
    struct json_value workers = json_get(answer.root, "workers");
    for (struct json_value v = json_first(workers); json_exists(v); v = json_next(v)) {
        char name[64];
        assert_true(json_to_text(json_get(v, "name"), name, sizeof(name)));
        snprintf(found + strlen(found), sizeof(found) - strlen(found), "%s ", name);
    }
    assert_string_equal(found, names);
    answer_clear(&answer);
}

UNIT_TEST(absent_workers_come_first_and_numbers_in_order, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    add_farm(fixture);
    assert_names(fixture, "", "hall2-2 hall1-9 hall1-10 hall2-1 office ");
    assert_names(fixture, ",\"sort\":\"name\"", "hall1-9 hall1-10 hall2-1 hall2-2 office ");
    assert_names(fixture, ",\"limit\":2,\"from\":1", "hall1-9 hall1-10 ");
}

UNIT_TEST(workers_are_found_by_state_name_and_prefix, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    add_farm(fixture);
    assert_names(fixture, ",\"state\":\"away,low\"", "hall2-2 ");
    assert_names(fixture, ",\"state\":\"low\"", "");
    assert_names(fixture, ",\"search\":\"OFF\"", "office ");
    assert_names(fixture, ",\"prefix\":\"hall1-\"", "hall1-9 hall1-10 ");
    struct answer answer;
    ask(&fixture->node, &answer, "{\"command\":\"workers\",\"state\":\"away,gone\"}");
    assert_text_has(answer.root, "error", "away, silent, low, mining, inactive");
    answer_clear(&answer);
}

UNIT_TEST(groups_follow_from_names, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct answer answer;
    add_farm(fixture);
    ask(&fixture->node, &answer, "{\"command\":\"workers\",\"state\":\"low\"}");
    assert_int_equal(get_u64(answer.root, "workers_count"), 5);
    assert_int_equal(get_u64(answer.root, "total"), 0);
    struct json_value groups = json_get(answer.root, "groups");
    assert_int_equal(json_size(groups), 2);
    struct json_value second = json_next(json_first(groups));
    assert_text_has(json_first(groups), "prefix", "hall1-");
    assert_text_has(second, "prefix", "hall2-");
    assert_int_equal(get_u64(second, "workers_count"), 2);
    assert_int_equal(get_u64(second, "workers_away"), 1);
    answer_clear(&answer);
    // Names that differ only in their numbers have no groups.
    ask(&fixture->node, &answer, "{\"command\":\"workers\",\"prefix\":\"hall1-\"}");
    assert_int_equal(json_size(json_get(answer.root, "groups")), 0);
    answer_clear(&answer);
}

// Asks for all pages and checks that each worker of the farm is on one of them.
static void assert_farm_is_listed(struct node_fixture *fixture)
{
    uint64_t from = 0, count = 0;
    for (bool is_last = false; !is_last;) {
        struct answer answer;
        char request[128], name[64], wanted[64];
        snprintf(request, sizeof(request),
                 "{\"command\":\"workers\",\"sort\":\"name\",\"limit\":500,\"from\":%llu}",
                 (unsigned long long)from);
        ask(&fixture->node, &answer, request);
        assert_int_equal(get_u64(answer.root, "total"), FARM);
        struct json_value workers = json_get(answer.root, "workers");
        for (struct json_value v = json_first(workers); json_exists(v); v = json_next(v)) {
            snprintf(wanted, sizeof(wanted), "s19-%llu", (unsigned long long)count++);
            assert_true(json_to_text(json_get(v, "name"), name, sizeof(name)));
            assert_string_equal(name, wanted);
            assert_int_equal(get_u64(json_get(v, "shares"), "accepted"), 1);
        }
        is_last = !json_to_u64(json_get(answer.root, "next"), &from);
        answer_clear(&answer);
    }
    assert_int_equal(count, FARM);
}

UNIT_TEST(all_workers_of_a_large_farm_are_listed_also_after_a_restart, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    for (uint32_t i = 0; i < FARM; i++) {
        char name[64];
        snprintf(name, sizeof(name), "s19-%u", i * 7 % FARM); // in no order
        add_worker(fixture, name, i % 2 == 0);
    }
    assert_farm_is_listed(fixture);
    books_close(&node->books);
    struct error error;
    assert_true(books_open_standings(&node->books, &error));
    assert_true(books_open(&node->books, &error));
    assert_farm_is_listed(fixture);
}

UNIT_TEST(worker_has_a_document_with_its_history, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct answer answer;
    char address[ADDRESS_SIZE_MAX], request[256];
    struct script payout = maker_script(1);
    add_farm(fixture);
    assert_true(address_encode(fixture->node.pool->chain, &payout, address));
    snprintf(request, sizeof(request),
             "{\"command\":\"worker\",\"address\":\"%s\",\"name\":\"office\"}", address);
    ask(&fixture->node, &answer, request);
    assert_text_has(json_get(answer.root, "worker"), "state", "mining");
    struct json_value history = json_get(answer.root, "history");
    assert_int_equal(json_size(json_get(history, "day")), 144);
    assert_int_equal(json_size(json_get(history, "week")), 168);
    answer_clear(&answer);
    snprintf(request, sizeof(request), "{\"command\":\"worker\",\"address\":\"%s\"}", address);
    ask(&fixture->node, &answer, request);
    assert_text_has(answer.root, "error", "No worker");
    answer_clear(&answer);
}

UNIT_TEST(hanging_disk_leaves_the_charts_that_are_in_memory, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct hanging_store hanging;
    struct answer answer;
    char address[128], page[256];
    add_farm(fixture);
    ask(&fixture->node, &answer, "{\"command\":\"workers\"}");
    struct json_value worker = json_first(json_get(answer.root, "workers"));
    assert_true(json_to_text(json_get(worker, "address"), address, sizeof(address)));
    answer_clear(&answer);
    snprintf(page, sizeof(page), "{\"command\":\"address\",\"address\":\"%s\"}", address);
    for (int i = 0; i < 2; i++) {
        hanging_store_hang(&hanging, fixture->node.store);
        ask(&fixture->node, &answer, i == 0 ? page : "{\"command\":\"activity\"}");
        hanging_store_respond(&hanging, fixture->node.store);
        assert_true(hanging.late_count > 0);
        assert_true(json_exists(json_first(json_get(json_get(answer.root, "history"), "day"))));
        answer_clear(&answer);
    }
}
