// Gaps in the records of payments, as documents and files state them.
#include <stdio.h>
#include <string.h>
#include "node/books/payments/ledger.h"
#include "node/coin/address.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"
#include "tests/unit/node/api/documents/ask.h"

// 2020-06-30 from 23:10 to 23:20 UTC, which in London is July 1.
static const struct gap gap = {GAP_NO_BLOCKS, .since_s = 1593558600, .until_s = 1593559200};

static void write_address(const struct node_fixture *fixture, char address[ADDRESS_SIZE_MAX])
{
    struct script payout = maker_script(1);
    assert_true(address_encode(fixture->pool.chain, &payout, address));
}

UNIT_TEST(documents_have_the_gaps_of_the_requested_days, node_fixture_set_up,
          node_fixture_tear_down)
{
    static const struct {
        const char *days;
        size_t gaps;
    } cases[] = {
        {"\"until\":\"2020-06-29\"", 0},
        {"\"until\":\"2020-06-30\"", 1},
        // In London, the hour before the gap is in June. In Berlin, it is not.
        {"\"until\":\"2020-06-30\",\"zone\":\"Europe/London\"", 1},
        {"\"until\":\"2020-06-30\",\"zone\":\"Europe/Berlin\"", 0},
        {"\"since\":\"2020-07\",\"until\":\"2020-07\",\"zone\":\"Europe/London\"", 1},
        {"\"since\":\"2020-07\",\"until\":\"2020-07\"", 0},
    };
    struct node_fixture *fixture = *state;
    char address[ADDRESS_SIZE_MAX], requests[2][400];
    write_address(fixture, address);
    ledger_add_gap(fixture->node.books.ledger, COIN_OWN, &gap);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        snprintf(requests[0], 400, "{\"command\":\"payees\",%s}", cases[i].days);
        snprintf(requests[1], 400, "{\"command\":\"payments\",\"address\":\"%s\",%s}", address,
                 cases[i].days);
        for (size_t j = 0; j < 2; j++) {
            struct answer answer;
            ask(&fixture->node, &answer, requests[j]);
            struct json_value gaps = json_get(answer.root, "gaps");
            assert_true(json_is_array(gaps));
            assert_int_equal(json_size(gaps), cases[i].gaps);
            if (cases[i].gaps > 0)
                assert_text_has(json_first(gaps), "cause", "no_blocks");
            answer_clear(&answer);
        }
    }
}

UNIT_TEST(file_states_a_gap_in_a_row_with_all_columns_and_no_amount, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct document_call call;
    char address[ADDRESS_SIZE_MAX];
    write_address(fixture, address);
    ledger_add_gap(fixture->node.books.ledger, COIN_OWN, &gap);
    const char *const parameters[][2] = {
        {"address", address}, {"until", "2020"}, {"zone", "Europe/London"}, {"price", "9"}};
    document_call_init(&call, document_find("payments_csv"), API_PUBLIC);
    for (size_t i = 0; i < 4; i++)
        assert_true(
            document_set(&call, parameters[i][0], parameters[i][1], strlen(parameters[i][1])));
    struct buffer out = buffer_init(DOCUMENT_SIZE_MAX);
    assert_int_equal(report_write(idle_node_sources(&fixture->node), &call, &out), FOUND_YES);
    write_u8(&out, 0);
    const char *text = (const char *)out.data;
    assert_non_null(
        strstr(text, ",address,price,value,txid,mature\r\nNote: Gap in the records: payments of "));
    assert_non_null(
        strstr(text, " from 2020-07-01 00:10:00 to 2020-07-01 00:20:00 may be missing"));
    assert_string_equal(strrchr(text, '.'), ".,,,,,,,,,\r\n");
    buffer_clear(&out);
}

UNIT_TEST(text_of_each_gap_is_whole, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct answer answer;
    for (enum gap_cause cause = 0; cause < GAP_CAUSES_COUNT; cause++)
        ledger_add_gap(fixture->node.books.ledger, COIN_OWN,
                       &(struct gap){cause, gap.since_s, gap.until_s});
    ask(&fixture->node, &answer, "{\"command\":\"payees\",\"until\":\"2020\"}");
    struct json_value gaps = json_get(answer.root, "gaps");
    assert_int_equal(json_size(gaps), GAP_CAUSES_COUNT);
    for (struct json_value row = json_first(gaps); json_exists(row); row = json_next(row))
        assert_text_has(row, "text", "as well.");
    answer_clear(&answer);
}

static size_t count_notes(struct node_fixture *fixture, const char *since)
{
    char address[ADDRESS_SIZE_MAX], request[400];
    struct answer answer;
    write_address(fixture, address);
    snprintf(request, sizeof(request),
             "{\"command\":\"payments\",\"address\":\"%s\",\"since\":\"%s\"}", address, since);
    ask(&fixture->node, &answer, request);
    struct json_value notes = json_get(answer.root, "notes");
    size_t count = json_size(notes);
    if (count > 0)
        assert_text_has(json_first(notes), "text", "addresses without their miner");
    answer_clear(&answer);
    return count;
}

// Earlier releases saved auxiliary payments, but not whose addresses they went to.
UNIT_TEST(note_warns_of_an_auxiliary_address_from_before_the_upgrade, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct store *store = fixture->node.store;
    struct coinbase_output former = {1000, maker_aux_script(7)};
    const struct ledger_block block = {
        .coin = COIN_AUX, .height = 5, .outputs = &former, .outputs_count = 1};
    pair_book_add_own(ledger_pairs(fixture->node.books.ledger),
                      &(struct payee){maker_script(1), maker_aux_script(1)});
    payments_set(store, &block, true);
    assert_int_equal(count_notes(fixture, "2020"), 0);
    node_fixture_reopen_ledger(fixture);
    assert_int_equal(count_notes(fixture, "2020"), 1);
    assert_int_equal(count_notes(fixture, "2099"), 0);
    pair_book_add_own(ledger_pairs(fixture->node.books.ledger),
                      &(struct payee){maker_script(2), former.script});
    ledger_set_tip(fixture->node.books.ledger, COIN_AUX, &(struct chain_query_tip){.id = {{1}}});
    ledger_questions(fixture->node.books.ledger, COIN_AUX, &(struct chain_query_question){}, 1);
    node_fixture_read_shares(fixture);
    assert_int_equal(count_notes(fixture, "2020"), 0);
}
