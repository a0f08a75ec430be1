// Payments of any age: recorded from accepted blocks, removed with orphaned ones, listed by address
// and period.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/address.h"
#include "node/books/payments/payments.h"
#include "node/view/money/news.h"
#include "node/base/text/calendar.h"
#include "tests/support/unit.h"
#include "tests/unit/node/books/payments/read_payments.h"
#include "tests/unit/node/node_fixture.h"
#include "tests/unit/node/api/documents/ask.h"

#define DAY_S 86400

static void get_address(const struct node_fixture *fixture, uint32_t script, char *out)
{
    struct script payout = maker_script(script);
    assert_true(address_encode(fixture->pool.chain, &payout, out));
}

// more: further members of the request.
static void ask_payments(struct node_fixture *fixture, uint32_t script, const char *more,
                         struct answer *answer)
{
    char address[ADDRESS_SIZE_MAX], request[320];
    get_address(fixture, script, address);
    snprintf(request, sizeof(request), "{\"command\":\"payments\",\"address\":\"%s\"%s}", address,
             more);
    ask(&fixture->node, answer, request);
}

static uint64_t get_sats(struct json_value object)
{
    struct u256 amount = get_u256(object, "amount_sats");
    return u256_low_u64(&amount);
}

static uint64_t sum_of(struct json_value list)
{
    uint64_t sum = 0;
    for (struct json_value v = json_first(list); json_exists(v); v = json_next(v))
        sum += get_sats(v);
    return sum;
}

static struct payment_list read_payments(struct node_fixture *fixture, uint32_t script)
{
    struct payment_list list;
    struct script payout = maker_script(script);
    assert_int_not_equal(payments_read(fixture->node.store, COIN_OWN, &payout, &list), FOUND_LATER);
    return list;
}

// Makes a link that is also a block, and adds only its header.
static struct made_share find_block_without_share(struct node_fixture *fixture)
{
    struct sharechain *chain = fixture->node.sharechain;
    struct made_share made = {};
    enum verdict verdict = VERDICT_INVALID;
    for (uint64_t salt = 1000; verdict != VERDICT_VALID; salt++) {
        made_share_clear(&made);
        struct maker_spec spec = {
            .prev = header_chain_best(sharechain_headers(chain))->id,
            .now = {fixture->clock_s * 1000},
            .script = maker_script(1),
            .want = MAKER_LINK,
            .salt = salt,
            .branch_count = 3,
        };
        assert_true(maker_share(chain, &spec, &made));
        verdict = sharechain_add_header(chain, made.bytes + share_header_at(&fixture->pool));
    }
    return made;
}

static void connect_miner(struct idle_node *node, uint32_t script)
{
    struct script payout = maker_script(script);
    struct stratum_session_view view = {
        .channel = {script}, .worker = "rig", .kind = "", .team = "", .payout = &payout};
    miner_book_connected(node->books.miner_book, &view, net_loop_now(node->loop));
}

static void count_payment(void *visitor, const struct view_news *payment)
{
    size_t *count = visitor;
    *count += payment->sats > 0 ? 1 : 0;
}

// The outputs of a pool's blocks are the payments of all its miners.
UNIT_TEST(payments_are_the_outputs_of_accepted_blocks, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    uint64_t paid = 0, outputs = 0;
    node_fixture_grow(fixture, 60, 3);
    for (int i = 0; i < 5; i++) {
        node_fixture_find_block(fixture);
        node_fixture_grow(fixture, 5, 3);
    }
    node_fixture_follow(fixture);
    struct ledger_list blocks = ledger_blocks(fixture->node.books.ledger, COIN_OWN);
    for (size_t i = 0; i < blocks.count; i++)
        outputs += ledger_is_pool_block(blocks.items[i]) ? blocks.items[i]->value_sats : 0;
    for (uint32_t script = 1; script <= 3; script++) {
        struct answer answer;
        ask_payments(fixture, script, ",\"limit\":2000", &answer);
        struct json_value list = json_get(answer.root, "payments");
        assert_true(json_size(list) >= 5);
        assert_int_equal(json_size(list), get_u64(answer.root, "total"));
        assert_int_equal(sum_of(list), sum_of(json_get(answer.root, "sums")));
        paid += sum_of(list);
        answer_clear(&answer);
    }
    assert_int_equal(paid, outputs);
    assert_true(paid > 0);
}

// Until a daemon has accepted a block, it may never pay.
UNIT_TEST(block_above_the_daemons_tip_pays_nothing_yet, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    node_fixture_grow(fixture, 60, 3);
    node_fixture_follow(fixture);
    struct payment_list before = read_payments(fixture, 1);
    struct hash256 id = node_fixture_find_block(fixture);
    node_fixture_read_shares(fixture);
    assert_non_null(ledger_find(fixture->node.books.ledger, COIN_OWN, &id));
    struct payment_list waiting = read_payments(fixture, 1);
    assert_int_equal(waiting.count, before.count);
    node_fixture_follow(fixture);
    struct payment_list accepted = read_payments(fixture, 1);
    assert_int_equal(accepted.count, before.count + 1);
    assert_true(hash_equal(&accepted.items[before.count].id, &id));
    free(before.items);
    free(waiting.items);
    free(accepted.items);
}

// After an outage the headers are complete long before the share-chain.
UNIT_TEST(block_is_paid_although_its_share_arrives_many_headers_later, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    size_t payments = 0;
    connect_miner(node, 1);
    node_fixture_grow(fixture, 60, 3);
    int64_t before = header_chain_best(sharechain_headers(node->sharechain))->height;
    struct made_share made = find_block_without_share(fixture);
    node_fixture_add_blocks(fixture, 100);
    node_fixture_follow(fixture);
    assert_null(ledger_find(node->books.ledger, COIN_OWN, &made.id));
    assert_int_equal(maker_add(node->sharechain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    node_fixture_add_link(fixture);
    node_fixture_follow(fixture);
    assert_non_null(ledger_find(node->books.ledger, COIN_OWN, &made.id));
    const struct view_news_reader reader = {.visit = count_payment, .context = &payments};
    assert_true(view_each_new_payment(node->view, COIN_OWN, before, &reader) > before);
    assert_int_equal(payments, 1);
    struct payment_list recorded = read_payments(fixture, 1);
    size_t found = 0;
    for (size_t i = 0; i < recorded.count; i++)
        found += hash_equal(&recorded.items[i].id, &made.id) ? 1 : 0;
    assert_int_equal(found, 1);
    free(recorded.items);
    made_share_clear(&made);
}

// Replaces the newest block by a branch of two others.
static void replace_tip(struct node_fixture *fixture)
{
    struct sharechain *chain = fixture->node.sharechain;
    const struct header_node *parent = header_chain_best(sharechain_headers(chain))->parent;
    for (uint64_t i = 1; i <= 2; i++) {
        uint8_t header[HEADER_SIZE];
        maker_header(chain, parent, (uint32_t)fixture->clock_s, 1000000 + i, header);
        assert_int_equal(sharechain_add_header(chain, header), VERDICT_VALID);
        struct hash256 id = header_id(header);
        parent = header_chain_find(sharechain_headers(chain), &id);
    }
    assert_ptr_equal(parent, header_chain_best(sharechain_headers(chain)));
}

UNIT_TEST(payments_leave_with_an_orphaned_block, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    node_fixture_grow(fixture, 60, 3);
    node_fixture_follow(fixture);
    struct payment_list before = read_payments(fixture, 1);
    struct hash256 id = node_fixture_find_block(fixture);
    node_fixture_follow(fixture);
    struct payment_list with = read_payments(fixture, 1);
    assert_int_equal(with.count, before.count + 1);
    replace_tip(fixture);
    // The node was restarted meanwhile.
    node_fixture_reopen_ledger(fixture);
    node_fixture_follow(fixture);
    assert_non_null(ledger_find(node->books.ledger, COIN_OWN, &id));
    struct payment_list without = read_payments(fixture, 1);
    assert_int_equal(without.count, before.count);
    free(before.items);
    free(with.items);
    free(without.items);
}

// An older version has stored blocks, but no payments by address.
UNIT_TEST(payments_of_stored_blocks_are_recorded_after_an_upgrade, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    node_fixture_grow(fixture, 60, 3);
    node_fixture_find_block(fixture);
    node_fixture_read_shares(fixture);
    struct payment_list none = read_payments(fixture, 1);
    assert_int_equal(none.count, 0);
    node_fixture_reopen_ledger(fixture);
    node_fixture_follow(fixture);
    struct payment_list all = read_payments(fixture, 1);
    assert_true(all.count > 0);
    free(all.items);
}

static size_t count_aux_payments(struct node_fixture *fixture)
{
    struct payment_list list;
    struct script payout = maker_aux_script(1);
    assert_int_not_equal(payments_read(fixture->node.store, COIN_AUX, &payout, &list), FOUND_LATER);
    free(list.items);
    return list.count;
}

UNIT_TEST(payments_of_the_auxiliary_chain_follow_its_daemon, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct coinbase_output output = {.amount = 7, .script = maker_aux_script(1)};
    const struct ledger_block facts = {.coin = COIN_AUX,
                                       .id = {{5}},
                                       .height = 9,
                                       .time = 1700000000,
                                       .outputs = &output,
                                       .outputs_count = 1};
    const struct ledger_block *block = ledger_add(fixture->node.books.ledger, &facts);
    assert_int_equal(count_aux_payments(fixture), 0); // the daemon has not answered
    node_fixture_place(fixture, block, 1);
    assert_int_equal(count_aux_payments(fixture), 1);
    node_fixture_reopen_ledger(fixture); // the block is orphaned while the node restarts
    node_fixture_place(fixture, ledger_find(fixture->node.books.ledger, COIN_AUX, &facts.id), -1);
    assert_int_equal(count_aux_payments(fixture), 0);
}

// One payment of 1000 + i sats per day, at 23:30 UTC.
static void pay_daily(struct node_fixture *fixture, const char *first_date, size_t days)
{
    int64_t first, end;
    assert_true(calendar_read_days(first_date, &first, &end));
    for (size_t i = 0; i < days; i++) {
        struct coinbase_output outputs[] = {{.amount = 1000 + i, .script = maker_script(7)},
                                            {.amount = 5, .script = maker_script(8)}};
        struct ledger_block block = {.coin = COIN_OWN,
                                     .id = {{(uint8_t)i, (uint8_t)(i >> 8), 1}},
                                     .height = (int64_t)i + 1,
                                     .time = (uint32_t)((first + (int64_t)i + 1) * DAY_S - 1800),
                                     .outputs = outputs,
                                     .outputs_count = 2};
        payments_set(fixture->node.store, &block, true);
    }
}

static void assert_sum(struct json_value sum, const char *period, uint64_t payments)
{
    assert_true(json_text_equals(json_get(sum, "period"), period));
    assert_int_equal(get_u64(sum, "payments"), payments);
}

UNIT_TEST(periods_follow_the_time_zone, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct answer answer;
    pay_daily(fixture, "2027-12-30", 400); // until 2029-02-01, over a leap year
    ask_payments(fixture, 7, ",\"by\":\"year\"", &answer);
    struct json_value sums = json_get(answer.root, "sums");
    assert_int_equal(json_size(sums), 3);
    assert_sum(json_first(sums), "2029", 32);
    assert_sum(json_next(json_first(sums)), "2028", 366);
    answer_clear(&answer);
    ask_payments(fixture, 7, ",\"by\":\"year\",\"zone\":\"+01:00\"", &answer);
    assert_true(json_text_equals(json_get(answer.root, "zone"), "UTC+01:00"));
    sums = json_get(answer.root, "sums");
    assert_int_equal(json_size(sums), 3);
    assert_sum(json_first(sums), "2029", 33); // that of December 31 is in January there
    answer_clear(&answer);
    ask_payments(fixture, 7, ",\"since\":\"2028-02\",\"until\":\"2028-02\"", &answer);
    assert_int_equal(json_size(json_get(answer.root, "sums")), 1);
    assert_sum(json_first(json_get(answer.root, "sums")), "2028-02", 29);
    answer_clear(&answer);
}

UNIT_TEST(pages_list_every_payment_once_newest_first, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    uint64_t from = 0, last = UINT64_MAX, count = 0;
    pay_daily(fixture, "2026-01-01", 123);
    for (bool is_last = false; !is_last;) {
        char more[64];
        struct answer answer;
        snprintf(more, sizeof(more), ",\"limit\":50,\"from\":%llu", (unsigned long long)from);
        ask_payments(fixture, 7, more, &answer);
        struct json_value list = json_get(answer.root, "payments");
        for (struct json_value v = json_first(list); json_exists(v); v = json_next(v), count++) {
            assert_true(get_u64(v, "height") < last);
            last = get_u64(v, "height");
        }
        is_last = !json_to_u64(json_get(answer.root, "next"), &from);
        answer_clear(&answer);
    }
    assert_int_equal(count, 123);
}

UNIT_TEST(file_contains_the_payments_of_the_year, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct document_call call;
    char address[ADDRESS_SIZE_MAX];
    pay_daily(fixture, "2026-12-30", 4);
    get_address(fixture, 7, address);
    struct buffer out = buffer_init(DOCUMENT_SIZE_MAX);
    document_call_init(&call, document_find("payments_csv"), API_PUBLIC);
    assert_true(document_set(&call, "address", address, strlen(address)));
    assert_true(document_set(&call, "until", "2026", 4));
    assert_true(document_set(&call, "price", "1000", 4));
    assert_int_equal(report_write(idle_node_sources(&fixture->node), &call, &out), FOUND_YES);
    write_u8(&out, 0);
    const char *text = (const char *)out.data;
    assert_non_null(strstr(text, "\r\n2026-12-30 23:30:00,"));
    assert_non_null(strstr(text, "\r\n2026-12-31 23:30:00,"));
    assert_null(strstr(text, "2027"));
    assert_non_null(strstr(text, ",0.00001001,"));
    assert_non_null(strstr(text, ",1000,0.01,,")); // the txid is unknown
    buffer_clear(&out);
}

UNIT_TEST(wrong_dates_and_zones_are_explained, node_fixture_set_up, node_fixture_tear_down)
{
    static const char *const cases[][2] = {
        {",\"since\":\"31.12.2026\"", "2026-12-31"},
        {",\"since\":\"2026\",\"until\":\"2025\"", "earlier"},
        {",\"zone\":\"Berlin\"", "+01:00"},
        {",\"coin\":\"aux\"", "no auxiliary chain"},
    };
    struct node_fixture *fixture = *state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct answer answer;
        ask_payments(fixture, 7, cases[i][0], &answer);
        assert_text_has(answer.root, "error", cases[i][1]);
        answer_clear(&answer);
    }
}
