// Documents in pages, and what the public does not see.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"
#include "tests/unit/node/api/documents/ask.h"

UNIT_TEST(pages_of_blocks_hold_every_block_once, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct ledger_block block = {.payout_script = maker_script(1)};
    for (uint32_t i = 1; i <= 1234; i++) {
        block.id.bytes[0] = (uint8_t)i;
        block.id.bytes[1] = (uint8_t)(i >> 8);
        assert_non_null(blocks_add(&fixture->node.mining.coins[COIN_OWN].blocks, &block));
    }
    uint64_t from = 0, number = 1235;
    size_t pages = 0;
    for (bool is_last = false; !is_last; pages++) {
        char request[128];
        struct answer answer;
        snprintf(request, sizeof(request), "{\"command\":\"blocks\",\"limit\":100,\"from\":%llu}",
                 (unsigned long long)from);
        ask(&fixture->node, &answer, request);
        struct json_value array = json_get(answer.root, "blocks");
        assert_true(json_size(array) <= 100);
        for (struct json_value v = json_first(array); json_exists(v); v = json_next(v))
            assert_int_equal(get_u64(v, "number"), --number);
        is_last = !json_to_u64(json_get(answer.root, "next"), &from);
        answer_clear(&answer);
    }
    assert_int_equal(number, 1);
    assert_int_equal(pages, 13);
}

UNIT_TEST(pages_of_miners_hold_every_connection_once, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    struct now now = net_loop_now(node->loop);
    uint64_t from = 0, last = 0;
    size_t count = 0;
    node_fixture_serve(node);
    for (uint8_t i = 0; i < 120; i++) {
        struct stratum_peer peer = {.ip = {IP_V4, {192, 0, 2, i}}, .text = "somewhere"};
        uint64_t session;
        assert_int_equal(stratum_connected(node->stratum, &peer, now, &session), STRATUM_CONNECTED);
    }
    for (bool is_last = false; !is_last;) {
        char request[128];
        struct answer answer;
        snprintf(request, sizeof(request), "{\"command\":\"miners\",\"limit\":50,\"from\":%llu}",
                 (unsigned long long)from);
        ask(node, &answer, request);
        assert_int_equal(get_u64(answer.root, "total"), 120);
        struct json_value array = json_get(answer.root, "miners");
        // None works yet: those that came first are first.
        for (struct json_value v = json_first(array); json_exists(v); v = json_next(v), count++) {
            assert_true(get_u64(v, "session") > last);
            last = get_u64(v, "session");
        }
        is_last = !json_to_u64(json_get(answer.root, "next"), &from);
        answer_clear(&answer);
    }
    assert_int_equal(count, 120);
}

// Each address has a worker here, and one that has left.
UNIT_TEST(workers_away_are_counted_on_all_pages, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct miner_book *book = fixture->node.books.miner_book;
    struct now now = net_loop_now(fixture->node.loop);
    for (uint32_t i = 0; i < 30; i++) {
        struct script payout = maker_script(i);
        struct stratum_session_view view = {.channel = {2 * i + 1},
                                            .worker = "old",
                                            .kind = "bitaxe",
                                            .team = "",
                                            .payout = &payout};
        struct stratum_checked_share checked = {.channel = view.channel,
                                                .worker = view.worker,
                                                .verdict = STRATUM_ACCEPTED,
                                                .difficulty = 1};
        miner_book_connected(book, &view, now);
        miner_book_checked(book, &checked, now);
        miner_book_gone(book, view.channel, now);
        view.channel.number++;
        view.worker = "new";
        miner_book_connected(book, &view, now);
    }
    struct answer answer;
    ask(&fixture->node, &answer, "{\"command\":\"addresses\",\"limit\":25}");
    assert_int_equal(json_size(json_get(answer.root, "addresses")), 25);
    assert_int_equal(get_u64(answer.root, "workers_away"), 30);
    assert_int_equal(get_u64(answer.root, "workers_silent"), 0);
    answer_clear(&answer);
}

UNIT_TEST(addresses_of_miners_are_not_for_the_public, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    struct stratum_peer peer = {.ip = {IP_V4, {192, 0, 2, 77}}, .text = "192.0.2.77:4711"};
    const struct stratum_peer banned = {.ip = {IP_V4, {192, 0, 2, 78}}};
    struct now now = net_loop_now(node->loop);
    uint64_t session;
    node_fixture_serve(node);
    assert_int_equal(stratum_connected(node->stratum, &peer, now, &session), STRATUM_CONNECTED);
    stratum_ban(node->stratum, &banned.ip, 60000, now);
    for (enum api_role role = API_PUBLIC; role <= API_ADMIN; role++) {
        struct document_call call;
        struct buffer out = buffer_init(DOCUMENT_SIZE_MAX);
        document_call_init(&call, document_find("miners"), role);
        assert_int_equal(report_write(idle_node_sources(node), &call, &out), FOUND_YES);
        write_u8(&out, 0);
        assert_non_null(strstr((const char *)out.data, "\"session\""));
        bool is_told = strstr((const char *)out.data, peer.text) != nullptr;
        bool is_ban_told = strstr((const char *)out.data, "{\"address\":\"192.0.2.78\"") != nullptr;
        assert_int_equal(is_told, role >= API_VIEWER);
        assert_int_equal(is_ban_told, role >= API_VIEWER);
        buffer_clear(&out);
    }
}
