// The pages of the file of payments. tests/world/scenes/coins/two_coins_test.c has the command.
#include <stdio.h>
#include <string.h>
#include "node/base/text/payment_csv.h"
#include "node/books/payments/payment_walk.h"
#include "node/coin/address.h"
#include "tests/support/unit.h"
#include "tests/unit/node/api/documents/ask.h"
#include "tests/unit/node/node_fixture.h"

#define BEGIN_S 1700000000

// Blocks from the height 1 on, `together` in each second.
static void pay(struct node_fixture *fixture, enum coin coin, struct script script, uint32_t count,
                uint32_t together)
{
    struct coinbase_output output = {.script = script};
    for (uint32_t i = 0; i < count; i++) {
        const struct ledger_block block = {.coin = coin,
                                           .id = {{(uint8_t)i, (uint8_t)(i >> 8), 1}},
                                           .height = i + 1,
                                           .time = BEGIN_S + i / together,
                                           .outputs = &output,
                                           .outputs_count = 1};
        output.amount = 1000 + i;
        assert_true(payments_set(fixture->node.store, &block, true));
    }
}

struct reading {
    char members[200]; // of each request
    char after[PAYMENT_WALK_CURSOR_SIZE + 20];
    struct payment_csv file;
};

// False after the last page.
static bool read_page(struct node_fixture *fixture, struct reading *reading)
{
    char request[600], next[PAYMENT_WALK_CURSOR_SIZE];
    struct answer answer;
    snprintf(request, sizeof(request), "{\"command\":\"payment_rows\",%s%s}", reading->members,
             reading->after);
    ask(&fixture->node, &answer, request);
    struct json_value rows = json_get(answer.root, "payments");
    assert_true(json_is_array(rows) && json_size(rows) <= PAYMENT_WALK_PAGE_MAX);
    for (struct json_value v = json_first(rows); json_exists(v); v = json_next(v)) {
        struct payment_csv_row row = {};
        row_from_json(&payment_csv_row_schema, v, &row);
        payment_csv_add(&reading->file, &row);
    }
    for (struct json_value v = json_first(json_get(answer.root, "notes")); json_exists(v);
         v = json_next(v)) {
        struct payment_csv_note note = {""};
        row_from_json(&payment_csv_note_schema, v, &note);
        payment_csv_add_note(&reading->file, "%s", note.text);
    }
    bool has_more = json_to_text(json_get(answer.root, "next"), next, sizeof(next));
    if (has_more)
        snprintf(reading->after, sizeof(reading->after), ",\"after\":\"%s\"", next);
    answer_clear(&answer);
    return has_more;
}

static void begin_address(const struct node_fixture *fixture, struct reading *reading,
                          char address[ADDRESS_SIZE_MAX])
{
    const struct script payout = maker_script(1);
    assert_true(address_encode(fixture->pool.chain, &payout, address));
    *reading = (struct reading){.after = ""};
    snprintf(reading->members, sizeof(reading->members), "\"address\":\"%s\"", address);
}

// Each second has seven payments, so that no batch ends with a page.
UNIT_TEST(pages_of_an_address_add_up_to_its_file, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct reading reading;
    struct document_call call;
    char address[ADDRESS_SIZE_MAX];
    size_t pages = 1;
    pair_book_add_own(ledger_pairs(fixture->node.books.ledger),
                      &(struct payee){maker_script(1), maker_aux_script(1)});
    pair_book_add_own(ledger_pairs(fixture->node.books.ledger),
                      &(struct payee){maker_script(2), maker_aux_script(1)});
    pay(fixture, COIN_OWN, maker_script(1), 1800, 3);
    pay(fixture, COIN_AUX, maker_aux_script(1), 2400, 4);
    ledger_add_gap(fixture->node.books.ledger, COIN_AUX,
                   &(struct gap){GAP_NO_BLOCKS, .since_s = BEGIN_S, .until_s = BEGIN_S + 9});
    begin_address(fixture, &reading, address);
    while (read_page(fixture, &reading))
        pages++;
    assert_int_equal(pages, 9);
    assert_int_equal(reading.file.rows_count, 1800 + 2400);
    assert_true(reading.file.notes_count >= 2);

    struct buffer joined = buffer_init(DOCUMENT_SIZE_MAX);
    struct buffer whole = buffer_init(DOCUMENT_SIZE_MAX);
    payment_csv_write(&reading.file, &joined);
    document_call_init(&call, document_find("payments_csv"), API_PUBLIC);
    assert_true(document_set(&call, "address", address, strlen(address)));
    assert_int_equal(report_write(idle_node_sources(&fixture->node), &call, &whole), FOUND_YES);
    assert_int_equal(joined.size, whole.size);
    assert_true(memcmp(joined.data, whole.data, whole.size) == 0);
    buffer_clear(&joined);
    buffer_clear(&whole);
    payment_csv_clear(&reading.file);
}

// Any miner can name a further auxiliary address at any time.
UNIT_TEST(address_that_is_named_between_two_pages_repeats_no_row, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct reading reading;
    char address[ADDRESS_SIZE_MAX];
    pair_book_add_own(ledger_pairs(fixture->node.books.ledger),
                      &(struct payee){maker_script(1), maker_aux_script(5)});
    pay(fixture, COIN_AUX, maker_aux_script(5), 2100, 1);
    begin_address(fixture, &reading, address);
    assert_true(read_page(fixture, &reading));
    for (uint32_t i = 1; i < 5; i++) {
        pair_book_add_own(ledger_pairs(fixture->node.books.ledger),
                          &(struct payee){maker_script(1), maker_aux_script(i)});
        pay(fixture, COIN_AUX, maker_aux_script(i), 3, 1);
    }
    while (read_page(fixture, &reading))
        continue;
    assert_int_equal(reading.file.rows_count, 2100);
    payment_csv_clear(&reading.file);
}

// Without a seek to the next miner, a page would end after 200 strangers.
UNIT_TEST(file_of_the_miners_here_passes_many_strangers_in_one_page, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct reading reading = {.members = "\"miners\":\"here\""};
    for (uint32_t i = 0; i < 1000; i++)
        pay(fixture, COIN_OWN, maker_script(i), 1, 1);
    for (uint8_t i = 1; i <= 101; i += 50)
        ledger_add_found(
            fixture->node.books.ledger,
            &(struct ledger_block){.id = {{i}}, .height = i, .payout_script = maker_script(i)});
    assert_true(read_page(fixture, &reading));
    assert_int_equal(reading.file.rows_count, 3);
    assert_false(read_page(fixture, &reading)); // the auxiliary coin
    payment_csv_clear(&reading.file);
}

static size_t count_notes(const struct payment_csv *file, const char *part)
{
    size_t count = 0;
    for (size_t i = 0; i < file->notes_count; i++)
        count += strstr(file->notes[i].text, part) != nullptr;
    return count;
}

UNIT_TEST(file_states_a_gap_once_and_only_that_of_all_miners_has_unknown_ones,
          node_fixture_set_up_merged, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    pay(fixture, COIN_OWN, maker_script(1), 5, 1);
    pay(fixture, COIN_AUX, maker_aux_script(7), 2100, 1);
    payments_mark_unpaired(fixture->node.store, BEGIN_S);
    ledger_add_gap(fixture->node.books.ledger, COIN_AUX,
                   &(struct gap){GAP_NO_BLOCKS, .since_s = BEGIN_S, .until_s = BEGIN_S + 9});
    for (size_t is_all = 0; is_all <= 1; is_all++) {
        struct reading reading = {.after = ""};
        snprintf(reading.members, sizeof(reading.members), "\"miners\":\"%s\"",
                 is_all ? "all" : "here");
        while (read_page(fixture, &reading))
            continue;
        assert_int_equal(reading.file.rows_count, 2105 * is_all);
        assert_int_equal(count_notes(&reading.file, "from 2023-11-14 22:13:20 to"), 1);
        assert_int_equal(count_notes(&reading.file, "without their miner"), 1 - is_all);
        payment_csv_clear(&reading.file);
    }
}

UNIT_TEST(wrong_cursor_and_coin_without_an_address_are_explained, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    static const char *const cursors[] = {"x", "-1", "4294967296", "00000000ffffffff0d"};
    struct node_fixture *fixture = *state;
    struct reading reading;
    struct answer answer;
    char address[ADDRESS_SIZE_MAX], request[400];
    begin_address(fixture, &reading, address);
    for (size_t i = 0; i < 2 * sizeof(cursors) / sizeof(cursors[0]); i++) {
        snprintf(request, sizeof(request), "{\"command\":\"payment_rows\",%s,\"after\":\"%s\"}",
                 i % 2 == 0 ? reading.members : "\"miners\":\"all\"", cursors[i / 2]);
        ask(&fixture->node, &answer, request);
        assert_text_has(answer.root, "error", "of the previous page");
        answer_clear(&answer);
    }
    ask(&fixture->node, &answer, "{\"command\":\"payment_rows\",\"coin\":\"aux\"}");
    assert_text_has(answer.root, "error", "needs \"address\"");
    answer_clear(&answer);
}

// More payments than one step reads, and more addresses than the notes name.
UNIT_TEST(note_on_a_stranger_has_its_whole_sum_once, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct pair_book *pairs = ledger_pairs(fixture->node.books.ledger);
    struct reading reading;
    char address[ADDRESS_SIZE_MAX];
    pair_book_add_own(pairs, &(struct payee){maker_script(1), maker_aux_script(1)});
    pay(fixture, COIN_AUX, maker_aux_script(1), 1200, 1);
    pay(fixture, COIN_AUX, maker_aux_script(2), 5000, 1);
    pair_book_add_foreign(pairs, &(struct payee){maker_script(1), maker_aux_script(2)});
    for (size_t round = 0; round < 2; round++) {
        begin_address(fixture, &reading, address);
        while (read_page(fixture, &reading))
            continue;
        assert_int_equal(reading.file.rows_count, 1200);
        assert_int_equal(count_notes(&reading.file, address), round == 0 ? 1 : 100);
        assert_int_equal(count_notes(&reading.file, " 100 "), round);
        assert_true(round > 0 || count_notes(&reading.file, " 5000 ") == 1);
        payment_csv_clear(&reading.file);
        for (uint32_t i = 3; i < 150 && round == 0; i++) {
            pay(fixture, COIN_AUX, maker_aux_script(i), 1, 1);
            pair_book_add_foreign(pairs, &(struct payee){maker_script(1), maker_aux_script(i)});
        }
    }
}
