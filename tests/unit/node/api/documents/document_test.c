// What a node tells: documents are held against the share-chain that they are made from.
#include "node/api/documents/table.h"
#include "node/api/server/control_documents.h"
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/base/json/json.h"
#include "tests/support/raw_store.h"
#include "tests/support/u256_decimal.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"
#include "tests/unit/node/api/documents/ask.h"

UNIT_TEST(every_document_is_an_object_that_names_itself, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct document *document;
    unsigned count = 0;
    for (int round = 0; round < 2; round++) { // an empty chain, then one that pays
        for (count = 0; (document = document_get(count)) != nullptr; count++) {
            char request[128];
            struct answer answer;
            if (document->route.path != nullptr && strchr(document->route.path, '{') != nullptr)
                continue; // of one thing only
            snprintf(request, sizeof(request), "{\"command\":\"%s\"}", document->route.name);
            ask(&fixture->node, &answer, request);
            assert_true(json_text_equals(json_get(answer.root, "document"), document->route.name));
            answer_clear(&answer);
        }
        node_fixture_grow(fixture, 40, 2);
        node_fixture_find_block(fixture);
        node_fixture_mint(fixture);
    }
    assert_true(count >= 7);
}

UNIT_TEST(bad_request_gets_a_sentence, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    static const char *const cases[][2] = {
        {"", "not valid JSON"},
        {"{\"command\":", "not valid JSON"},
        {"[1]", "send an object"},
        {"{}", "send an object"},
        {"{\"command\":7}", "send an object"},
        {"{\"command\":\"stat\"}", "unknown command"},
        {"{\"command\":\"a command whose name is far longer than any is\"}", "send an object"},
        {"{\"command\":\"credits\",\"from\":-1}", "\"from\" is \"-1\", but must be a whole number"},
        {"{\"command\":\"credits\",\"from\":1.5}", "must be a whole number"},
        {"{\"command\":\"credits\",\"from\":[1]}", "must be a whole number"},
        {"{\"command\":\"credits\",\"from\":9007199254740993}", "must be a whole number"},
        {"{\"command\":\"blocks\",\"limit\":501}", "from 1 to 500"},
        {"{\"command\":\"blocks\",\"limit\":0}", "from 1 to 500"},
        {"{\"command\":\"blocks\",\"form\":1}", "unknown parameter \"form\""},
        {"{\"command\":\"status\",\"from\":1}", "\"status\" accepts none"},
        {"{\"command\":\"credits\",\"tip\":\"00\"}", "must be 64 hex digits"},
        {"{\"command\":\"block\"}", "\"block\" needs \"id\""},
        {"{\"command\":\"block\",\"id\":5}", "must be 64 hex digits"},
        {"{\"command\":\"credits\",\"tip\":"
         "\"0000000000000000000000000000000000000000000000000000000000000000\"}",
         "not on the best chain"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct answer answer;
        ask(&fixture->node, &answer, cases[i][0]);
        assert_text_has(answer.root, "error", cases[i][1]);
        answer_clear(&answer);
    }
}

UNIT_TEST(document_beyond_the_cap_is_an_error, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    static const char request[] = "{\"command\":\"status\"}";
    struct buffer out = buffer_init(200);
    assert_int_not_equal(control_documents_answer(idle_node_sources(&fixture->node), request,
                                                  sizeof(request) - 1,
                                                  &(struct document_progress){}, &out),
                         FOUND_LATER);
    assert_false(out.failed);
    assert_memory_equal(out.data, "{\"error\":", 9);
    buffer_clear(&out);
}

struct sum {
    struct u256 total;
    size_t count;
};

static void add_weight(void *context, const struct script *, const struct u256 *weight)
{
    struct sum *sum = context;
    sum->total = u256_add(&sum->total, weight);
    sum->count++;
}

static void assert_link_is(struct node_fixture *fixture, struct json_value link, uint32_t height)
{
    struct link_view view;
    struct sum told = {}, known = {};
    char id[65];
    assert_true(sharechain_link_at(fixture->node.sharechain, height, &view));
    assert_int_equal(get_u64(link, "height"), height);
    hash_to_hex(&view.id, id);
    assert_true(json_text_equals(json_get(link, "id"), id));
    hash_to_hex(&view.anchor, id);
    assert_true(json_text_equals(json_get(link, "anchor"), id));
    hash_to_display(&view.tip, id);
    assert_true(json_text_equals(json_get(link, "tip"), id));
    sharechain_link_credits(fixture->node.sharechain, &view.id, COIN_OWN, add_weight, &known);
    struct json_value credits = json_get(link, "credits");
    for (struct json_value v = json_first(credits); json_exists(v); v = json_next(v)) {
        char text[80];
        struct u256 weight;
        assert_true(json_to_text(json_next(json_first(v)), text, sizeof(text)));
        assert_true(u256_from_decimal(&weight, text));
        told.total = u256_add(&told.total, &weight);
        told.count++;
    }
    assert_int_equal(told.count, known.count);
    assert_int_equal(u256_compare(&told.total, &known.total), 0);
    assert_int_equal(u256_compare(&told.total, &view.credits), 0);
}

// As on a machine without a battery for its clock, which has the time from the network.
UNIT_TEST(clock_that_was_set_does_not_change_for_how_long_a_node_runs, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct now now = net_loop_now(fixture->node.loop);
    fixture->node.core.started = (struct now){{now.mono.ms - 90000}, {}};
    struct answer answer;
    ask(&fixture->node, &answer, "{\"command\":\"status\"}");
    assert_in_range(get_u64(answer.root, "uptime_s"), 90, 100);
    assert_in_range(get_u64(answer.root, "started_at"), wall_seconds(now.wall) - 91,
                    wall_seconds(now.wall) - 89);
    answer_clear(&answer);
}

UNIT_TEST(pages_of_credits_hold_every_link_once, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const uint32_t links = 1100; // more than two pages
    node_fixture_grow(fixture, links, 7);
    struct link_view tip = sharechain_tip(fixture->node.sharechain);
    uint64_t from = 1;
    uint32_t height = 0;
    char id[65], request[256];
    hash_to_hex(&tip.id, id);
    for (bool is_last = false; !is_last;) {
        struct answer answer;
        snprintf(request, sizeof(request), "{\"command\":\"credits\",\"from\":%llu,\"tip\":\"%s\"}",
                 (unsigned long long)from, id);
        ask(&fixture->node, &answer, request);
        assert_int_equal(get_u64(json_get(answer.root, "tip"), "height"), tip.height);
        struct json_value array = json_get(answer.root, "links");
        assert_true(json_size(array) > 0);
        assert_true(json_size(array) <= 500);
        for (struct json_value v = json_first(array); json_exists(v); v = json_next(v))
            assert_link_is(fixture, v, ++height);
        is_last = !json_to_u64(json_get(answer.root, "next"), &from);
        answer_clear(&answer);
    }
    assert_int_equal(height, tip.height);
}

UNIT_TEST(credits_of_an_older_tip_end_there, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    node_fixture_grow(fixture, 20, 7);
    struct link_view link;
    char id[65], request[256];
    struct answer answer;
    assert_true(sharechain_link_at(fixture->node.sharechain, 12, &link));
    hash_to_hex(&link.id, id);
    snprintf(request, sizeof(request), "{\"command\":\"credits\",\"tip\":\"%s\"}", id);
    ask(&fixture->node, &answer, request);
    assert_int_equal(json_size(json_get(answer.root, "links")), 12);
    assert_true(json_is_null(json_get(answer.root, "next")));
    answer_clear(&answer);
}

UNIT_TEST(credits_carry_the_whole_pool_file, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct answer answer;
    struct pool again;
    struct pool_error error;
    ask(&fixture->node, &answer, "{\"command\":\"credits\"}");
    struct json_value pool = json_get(answer.root, "pool");
    pool_defaults(&again);
    struct pool_key_info key;
    for (size_t i = 0; pool_key_row(i, &key); i++) {
        char value[2 * HEADER_SIZE + 1];
        assert_true(json_to_text(json_get(pool, key.name), value, sizeof(value)));
        assert_true(pool_set(&again, key.name, value, &error));
    }
    assert_true(pool_finish(&again, &error));
    assert_true(hash_equal(&again.id, &fixture->pool.id));
    answer_clear(&answer);
}

// Parts and weights of a window, added up anew.
static void assert_window_adds_up(struct json_value window, size_t payees)
{
    struct u256 sum = u256_from_u64(0), told = get_u256(window, "sum");
    double parts = 0;
    struct json_value array = json_get(window, "payees");
    struct u256 before = u256_max();
    assert_int_equal(json_size(array), payees);
    for (struct json_value v = json_first(array); json_exists(v); v = json_next(v)) {
        double part;
        struct u256 weight = get_u256(v, "weight");
        assert_true(json_to_double(json_get(v, "part"), &part));
        assert_true(u256_compare(&weight, &before) <= 0);
        before = weight;
        sum = u256_add(&sum, &weight);
        parts += part;
    }
    assert_int_equal(u256_compare(&sum, &told), 0);
    assert_true(fabs(parts - 1) < 1e-9);
}

UNIT_TEST(payouts_are_those_of_the_work_that_is_served, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    node_fixture_grow(fixture, 60, 3);
    node_fixture_mint(fixture);
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    size_t count = mint_outputs(fixture->node.mining.work.mint, COIN_OWN, nullptr, outputs), i = 0;
    struct answer answer;
    ask(&fixture->node, &answer, "{\"command\":\"payouts\"}");
    struct json_value block = json_get(answer.root, "next_block");
    struct json_value array = json_get(block, "outputs");
    assert_int_equal(json_size(array), count);
    assert_int_equal(count, 3);
    uint64_t total = 0;
    for (struct json_value v = json_first(array); json_exists(v); v = json_next(v), i++) {
        struct u256 amount = get_u256(v, "amount_sats");
        assert_int_equal(u256_low_u64(&amount), outputs[i].amount);
        total += outputs[i].amount;
    }
    struct u256 value = get_u256(block, "value_sats");
    assert_int_equal(total, u256_low_u64(&value));
    assert_window_adds_up(json_get(block, "window"), 3);
    assert_window_adds_up(json_get(answer.root, "upcoming"), 3);
    answer_clear(&answer);
}

struct script_sum {
    struct script script;
    struct u256 total;
};

static void add_weight_of_script(void *context, const struct script *script,
                                 const struct u256 *weight)
{
    struct script_sum *sum = context;
    if (script_equal(script, &sum->script))
        sum->total = u256_add(&sum->total, weight);
}

UNIT_TEST(weight_of_a_payee_is_what_the_links_of_the_window_credit_him, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct sharechain *chain = fixture->node.sharechain;
    node_fixture_grow(fixture, 200, 3); // longer than the window
    struct window_view window;
    struct link_view link = sharechain_tip(chain);
    assert_true(sharechain_window(chain, &link.id, &window));
    assert_true(window.links_count < link.height);
    struct script_sum sum = {.script = maker_script(2)};
    for (uint32_t i = 0; i < window.links_count; i++) {
        assert_true(sharechain_link_at(chain, window.epoch_height - i, &link));
        sharechain_link_credits(chain, &link.id, COIN_OWN, add_weight_of_script, &sum);
    }
    struct answer answer;
    char hex[2 * SCRIPT_SIZE_MAX + 1];
    bool is_found = false;
    hex_encode(sum.script.bytes, sum.script.size, hex);
    ask(&fixture->node, &answer, "{\"command\":\"payouts\"}");
    struct json_value payees = json_get(json_get(answer.root, "upcoming"), "payees");
    for (struct json_value v = json_first(payees); json_exists(v); v = json_next(v)) {
        struct u256 weight = get_u256(v, "weight");
        if (!json_text_equals(json_get(v, "script"), hex))
            continue;
        assert_int_equal(u256_compare(&weight, &sum.total), 0);
        is_found = true;
    }
    assert_true(is_found);
    answer_clear(&answer);
}

UNIT_TEST(window_of_the_next_block_is_the_one_that_its_share_is_paid_by, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    node_fixture_grow(fixture, 60, 3);
    node_fixture_mint(fixture);
    struct answer answer;
    ask(&fixture->node, &answer, "{\"command\":\"payouts\"}");
    uint64_t told = get_u64(json_get(json_get(answer.root, "next_block"), "window"), "link_height");
    struct hash256 id = node_fixture_find_block(fixture);
    struct window_view window;
    assert_true(sharechain_share_window(fixture->node.sharechain, &id, &window));
    assert_int_equal(told, window.epoch_height);
    assert_true(told > 0);
    answer_clear(&answer);
}

UNIT_TEST(status_says_how_long_blocks_pay_their_finder_alone, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct answer answer;
    ask(&fixture->node, &answer, "{\"command\":\"status\"}");
    assert_true(json_is_null(json_get(answer.root, "job")));
    answer_clear(&answer);
    node_fixture_mint(fixture);
    ask(&fixture->node, &answer, "{\"command\":\"status\"}");
    assert_text_has(json_get(answer.root, "job"), "explanation", "No work is recorded yet");
    answer_clear(&answer);
    for (int64_t left = 5; left >= 1; left--) {
        int64_t told;
        node_fixture_grow(fixture, 1, 1); // a link, and a block on top
        node_fixture_mint(fixture);
        ask(&fixture->node, &answer, "{\"command\":\"status\"}");
        struct json_value job = json_get(answer.root, "job");
        assert_text_has(job, "explanation", "Shared payouts start in about");
        assert_true(json_to_i64(json_get(job, "solo_blocks_left"), &told));
        assert_int_equal(told, left);
        assert_true(fixture->node.mining.work.mint->is_solo);
        answer_clear(&answer);
    }
    node_fixture_grow(fixture, 1, 1);
    node_fixture_mint(fixture);
    assert_false(fixture->node.mining.work.mint->is_solo);
    ask(&fixture->node, &answer, "{\"command\":\"status\"}");
    assert_text_has(json_get(answer.root, "job"), "explanation",
                    "The pool's next block pays 3 addresses");
    answer_clear(&answer);
}

UNIT_TEST(block_tells_whom_it_paid_and_how_deep_it_lies, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    node_fixture_grow(fixture, 60, 3);
    struct hash256 id = node_fixture_find_block(fixture);
    node_fixture_grow(fixture, 4, 1);
    char hash[65], request[128];
    struct answer answer;
    hash_to_display(&id, hash);
    snprintf(request, sizeof(request), "{\"command\":\"block\",\"id\":\"%s\"}", hash);
    node_fixture_follow(fixture);
    ask(&fixture->node, &answer, request);
    struct json_value found = json_get(answer.root, "found");
    assert_int_equal(get_u64(found, "confirmations"), 5);
    assert_true(json_text_equals(json_get(found, "place"), "in_chain"));
    // 95 blocks are missing; this chain finds one in about 30 s.
    assert_in_range(get_u64(found, "spendable_in_s"), 95 * 25, 95 * 35);
    assert_true(json_text_equals(json_get(found, "fate"), "already known"));
    uint64_t total = 0;
    struct json_value outputs = json_get(answer.root, "outputs");
    assert_int_equal(json_size(outputs), 3);
    for (struct json_value v = json_first(outputs); json_exists(v); v = json_next(v)) {
        struct u256 amount = get_u256(v, "amount_sats");
        total += u256_low_u64(&amount);
    }
    struct u256 value = get_u256(found, "value_sats");
    assert_int_equal(total, u256_low_u64(&value));
    answer_clear(&answer);
}

UNIT_TEST(block_beside_the_best_chain_has_no_confirmations, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    node_fixture_grow(fixture, 6, 3);
    const struct header_node *fork = header_chain_best(sharechain_headers(node->sharechain));
    struct hash256 id = node_fixture_find_block(fixture);
    for (int i = 0; i < 2; i++) { // another branch becomes longer
        uint8_t header[HEADER_SIZE];
        maker_header(node->sharechain, fork, (uint32_t)fixture->clock_s, 99, header);
        sharechain_add_header(node->sharechain, header);
        struct hash256 on_top = header_id(header);
        fork = header_chain_find(sharechain_headers(node->sharechain), &on_top);
    }
    node_fixture_place(fixture, ledger_find(node->books.ledger, COIN_OWN, &id), -1);
    struct answer answer;
    ask(node, &answer, "{\"command\":\"blocks\"}");
    struct json_value block = json_first(json_get(answer.root, "blocks"));
    assert_int_equal(get_u64(block, "confirmations"), 0);
    assert_true(json_text_equals(json_get(block, "place"), "orphaned"));
    answer_clear(&answer);
}

static size_t kept_bytes(struct idle_node *node, uint8_t number, uint8_t first)
{
    const uint8_t key[9] = {0, 0, 0, 0, 0, 0, 0, number, 0};
    struct buffer bytes = buffer_init(1000);
    bool is_there = raw_get(node->store, STORE_BLOCKS, key, sizeof(key), &bytes);
    size_t size = is_there && bytes.data[0] == first ? bytes.size : 0;
    buffer_clear(&bytes);
    return size;
}

UNIT_TEST(bytes_of_a_block_are_in_the_store_until_they_are_not_needed, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    node_fixture_grow(fixture, 6, 3);
    struct hash256 first = node_fixture_find_block(fixture);
    struct hash256 second = node_fixture_find_block(fixture);
    uint8_t bytes[700] = {'b'};
    blocks_keep(&node->mining.coins[COIN_OWN].blocks,
                ledger_find(node->books.ledger, COIN_OWN, &first), bytes, 500);
    blocks_keep(&node->mining.coins[COIN_OWN].blocks,
                ledger_find(node->books.ledger, COIN_OWN, &second), bytes, sizeof(bytes));
    node_fixture_reopen_ledger(fixture);
    assert_int_equal(ledger_found(node->books.ledger, COIN_OWN).count, 2);
    assert_true(ledger_found(node->books.ledger, COIN_OWN).items[0]->find.is_kept &&
                ledger_found(node->books.ledger, COIN_OWN).items[1]->find.is_kept);
    assert_int_equal(kept_bytes(node, 2, 'b'), sizeof(bytes));
    struct block_report report = {
        .hash = first, .daemon = 0, .fate = BLOCK_UNREACHABLE, .reason = "away"};
    blocks_result(&node->mining.coins[COIN_OWN].blocks, &report);
    assert_int_equal(kept_bytes(node, 1, 'b'), 500);
    report.fate = BLOCK_STALE;
    report.is_final_for_all = true;
    blocks_result(&node->mining.coins[COIN_OWN].blocks, &report);
    assert_int_equal(kept_bytes(node, 1, 'b'), 0);
    node_fixture_place(fixture, ledger_find(node->books.ledger, COIN_OWN, &second),
                       1); // the answer was lost
    assert_int_equal(kept_bytes(node, 2, 'b'), sizeof(bytes));
    node_fixture_place(fixture, ledger_find(node->books.ledger, COIN_OWN, &second), 100);
    assert_int_equal(kept_bytes(node, 2, 'b'), 0);
    assert_int_equal(ledger_found(node->books.ledger, COIN_OWN).items[1]->find.fate, BLOCK_KNOWN);
    node_fixture_reopen_ledger(fixture);
    assert_false(ledger_found(node->books.ledger, COIN_OWN).items[0]->find.is_kept ||
                 ledger_found(node->books.ledger, COIN_OWN).items[1]->find.is_kept);
}

UNIT_TEST(ledger_is_read_back_from_the_store, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    node_fixture_grow(fixture, 6, 3);
    struct hash256 id = node_fixture_find_block(fixture);
    struct block_report report = {
        .hash = id, .daemon = 0, .fate = BLOCK_REJECTED, .reason = "high-hash"};
    blocks_result(&node->mining.coins[COIN_OWN].blocks, &report);
    report.fate = BLOCK_ACCEPTED;
    report.reason = "";
    blocks_result(&node->mining.coins[COIN_OWN].blocks,
                  &report); // the better answer of another daemon
    report.fate = BLOCK_STALE;
    blocks_result(&node->mining.coins[COIN_OWN].blocks, &report); // a worse one changes nothing
    node_fixture_place(fixture, ledger_find(node->books.ledger, COIN_OWN, &id), 1);
    struct ledger_block before = *ledger_found(node->books.ledger, COIN_OWN).items[0];
    node_fixture_reopen_ledger(fixture);
    assert_int_equal(ledger_found(node->books.ledger, COIN_OWN).count, 1);
    assert_memory_equal(&ledger_found(node->books.ledger, COIN_OWN).items[0]->id, &before.id,
                        sizeof(before.id));
    assert_int_equal(ledger_found(node->books.ledger, COIN_OWN).items[0]->find.number, 1);
    assert_int_equal(ledger_found(node->books.ledger, COIN_OWN).items[0]->find.fate,
                     BLOCK_ACCEPTED);
    assert_int_equal(ledger_found(node->books.ledger, COIN_OWN).items[0]->height, before.height);
    assert_int_equal(ledger_found(node->books.ledger, COIN_OWN).items[0]->value_sats,
                     before.value_sats);
    assert_string_equal(ledger_found(node->books.ledger, COIN_OWN).items[0]->find.user,
                        before.find.user);
    assert_true(ledger_found(node->books.ledger, COIN_OWN).items[0]->is_link);
    assert_true(script_equal(&ledger_found(node->books.ledger, COIN_OWN).items[0]->payout_script,
                             &before.payout_script));
}

UNIT_TEST(daemons_are_told_without_their_secrets, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct answer answer;
    ask(&fixture->node, &answer, "{\"command\":\"daemons\"}");
    assert_text_has(json_first(json_get(answer.root, "daemons")), "url", "127.0.0.1:1");
    assert_null(memmem(answer.text.data, answer.text.size, "secret", strlen("secret")));
    answer_clear(&answer);
}
