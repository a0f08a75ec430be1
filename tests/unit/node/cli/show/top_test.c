#include "node/cli/show/top.h"
#include <stdio.h>
#include <string.h>
#include "tests/support/unit.h"

#define STATUS                                                                                     \
    "{\"document\":\"status\",\"now\":45296,\"version\":\"1\",\"pool\":{\"name\":\"reef\","        \
    "\"chain\":\"regtest\"},\"stratum\":{\"hashrate_1m\":5e9}}"
#define MINER(user, rate) "{\"user\":\"" user "\",\"hashrate_10m\":" #rate ",\"shares\":{}}"
#define MINERS                                                                                     \
    "{\"document\":\"miners\",\"now\":45296,\"miners\":[" MINER("ana", 3) "," MINER(               \
        "ben", 9) "," MINER("c\\u001by", 1) "," MINER("dee", 7) "]}"

static int set_up(void **state)
{
    struct top *top = top_new(true);
    assert_non_null(top);
    top_set_document(top, "status", STATUS, strlen(STATUS));
    top_set_document(top, "miners", MINERS, strlen(MINERS));
    *state = top;
    return 0;
}

static int tear_down(void **state)
{
    top_free(*state);
    return 0;
}

static enum top_action type(struct top *top, const char *keys)
{
    return top_type(top, (const uint8_t *)keys, strlen(keys));
}

// What is drawn, as text.
static const char *drawn(struct top *top)
{
    static char text[65536];
    struct buffer out = buffer_init(sizeof(text));
    top_draw(top, &out);
    assert_false(out.failed);
    memcpy(text, out.data != nullptr ? (const char *)out.data : "", out.size);
    text[out.size] = '\0';
    buffer_clear(&out);
    return text;
}

static void assert_order(const char *text, const char *const names[4])
{
    for (size_t i = 0; i < 4; i++) {
        text = strstr(text, names[i]);
        if (text == nullptr)
            fail_msg("\"%s\" is not there, or not behind the others", names[i]);
    }
}

UNIT_TEST(verdict_and_a_miner_stay_visible_and_an_old_verdict_is_hidden, set_up, tear_down)
{
    struct top *top = *state;
    static const char status[] = "{\"verdict\":{\"label\":\"Working\",\"title\":\"4 miners\"}}";
    top_set_document(top, "status", status, strlen(status));
    top_resize(top, 80, 9);
    const char *text = drawn(top);
    assert_non_null(strstr(text, "Working: 4 miners"));
    assert_non_null(strstr(text, "ben"));
    top_set_problem(top, "no node answers");
    top_resize(top, 80, 24);
    assert_null(strstr(drawn(top), "Working"));
}

UNIT_TEST(overview_shows_pool_and_miners, set_up, tear_down)
{
    struct top *top = *state;
    const char *text = drawn(top);
    assert_non_null(strstr(text, "reef on regtest   12:34:56 UTC"));
    assert_non_null(strstr(text, "[1 Overview]"));
    assert_non_null(strstr(text, "5.00 GH/s"));
    assert_order(text, (const char *const[4]){"ben", "dee", "ana", "c?y"});
    assert_null(strstr(text, "c\x1by"));
}

UNIT_TEST(overview_leaves_room_for_miners_on_a_small_terminal, set_up, tear_down)
{
    struct top *top = *state;
    static const char status[] =
        "{\"document\":\"status\",\"now\":45296,\"pool\":{\"name\":\"reef\"},\"job\":{"
        "\"explanation\":"
        "\"No work is recorded yet; the next link records it. Shared payouts start six blocks "
        "later. Until then a block pays only the miner that finds it.\"},\"stratum\":{\"ports\":"
        "[3333],\"authority_key\":\"9buDCJnBGeMrP6CGbNVa6CSrc1F3zkobz62yvRXYVaAUR33T55K\"},"
        "\"network\":{\"sync\":\"alone\",\"is_first\":true}}";
    top_set_document(top, "status", status, strlen(status));
    top_resize(top, 80, 24);
    assert_order(drawn(top), (const char *const[4]){"ben", "dee", "ana", "c?y"});
}

UNIT_TEST(line_with_a_long_label_fits_into_80_columns, set_up, tear_down)
{
    struct top *top = *state;
    static const char status[] = "{\"document\":\"status\",\"pool\":{\"aux_chain\":"
                                 "\"dogecoin-regtest\"},\"job\":{\"aux\":{}}}";
    top_set_document(top, "status", status, strlen(status));
    top_resize(top, 80, 24);
    const char *text = strstr(drawn(top), "not mined: no full node");
    assert_non_null(text);
    assert_true(strlen("dogecoin-regtest ") + strcspn(text, "\x1b") <= 80);
}

UNIT_TEST(what_has_not_changed_is_not_drawn_again, set_up, tear_down)
{
    struct top *top = *state;
    drawn(top);
    assert_string_equal(drawn(top), "");
    top_set_document(top, "status", STATUS, strlen(STATUS)); // one more sample of the hashrate
    const char *text = drawn(top);
    assert_non_null(strstr(text, "hashrate"));
    assert_null(strstr(text, "ben"));
    assert_null(strstr(text, "\x1b[2J"));
    top_resize(top, 80, 24);
    text = drawn(top);
    assert_non_null(strstr(text, "\x1b[2J"));
    assert_non_null(strstr(text, "ben"));
}

// Behind a full line the cursor stands on its last character, which would go.
UNIT_TEST(nothing_is_erased_behind_a_line, set_up, tear_down)
{
    struct top *top = *state;
    size_t erased = 0;
    for (const char *at = drawn(top); (at = strstr(at, "\x1b[K")) != nullptr; at++) {
        assert_memory_equal(at - 2, "1H", 2);
        erased++;
    }
    assert_true(erased > 4);
}

UNIT_TEST(list_is_sorted_by_the_chosen_column, set_up, tear_down)
{
    struct top *top = *state;
    assert_int_equal(type(top, "m"), TOP_REQUEST);
    assert_order(drawn(top), (const char *const[4]){"ben", "dee", "ana", "c?y"});
    assert_int_equal(type(top, "r"), TOP_DRAW);
    assert_order(drawn(top), (const char *const[4]){"c?y", "ana", "dee", "ben"});
    type(top, "r<<<<<"); // to the user's name
    assert_order(drawn(top), (const char *const[4]){"ana", "ben", "c?y", "dee"});
}

UNIT_TEST(absent_workers_have_a_view, set_up, tear_down)
{
    struct top *top = *state;
    static const char workers[] = "{\"document\":\"workers\",\"now\":45296,\"workers\":["
                                  "{\"name\":\"rig7\",\"state\":\"away\"}]}";
    assert_int_equal(type(top, "w"), TOP_REQUEST);
    assert_string_equal(top_wants(top, 1), "workers");
    top_set_document(top, "workers", workers, strlen(workers));
    assert_non_null(strstr(drawn(top), "rig7"));
}

UNIT_TEST(list_scrolls_as_far_as_it_goes, set_up, tear_down)
{
    struct top *top = *state;
    type(top, "m");
    top_resize(top, 80, 6); // two bars, the headings, two miners, the keys
    const char *text = drawn(top);
    assert_non_null(strstr(text, "dee"));
    assert_null(strstr(text, "ana"));
    assert_int_equal(type(top, "\x1b[B"), TOP_DRAW);
    text = drawn(top);
    assert_non_null(strstr(text, "ana"));
    type(top, "jjjjj\x1b[6~"); // beyond the end
    assert_non_null(strstr(drawn(top), "c?y"));
    type(top, "\x1b[H");
    assert_non_null(strstr(drawn(top), "ben"));
}

UNIT_TEST(keys_do_what_they_say, set_up, tear_down)
{
    struct top *top = *state;
    static const struct {
        const char *keys;
        enum top_action action;
    } cases[] = {
        {"q", TOP_QUIT},           {"\x03", TOP_QUIT},          {"\x1a", TOP_SUSPEND},
        {"\x0c", TOP_DRAW},        {"x", TOP_NOTHING},          {"3", TOP_REQUEST},
        {"\t", TOP_REQUEST},       {"\x1b[D", TOP_REQUEST},     {"\x1b", TOP_NOTHING},
        {"\x1b[", TOP_NOTHING},    {"\x1b[1;5Zx", TOP_NOTHING}, {"mq", TOP_QUIT},
        {"\xc3\xa9", TOP_NOTHING},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_int_equal(type(top, cases[i].keys), cases[i].action);
}

UNIT_TEST(each_view_says_what_it_needs, set_up, tear_down)
{
    struct top *top = *state;
    static const char keys[] = "omyphb";
    static const char *const second[] = {"miners", "miners", "payouts", "peers", nullptr, "blocks"};
    for (size_t i = 0; keys[i] != '\0'; i++) {
        char key[2] = {keys[i], '\0'};
        type(top, key);
        assert_string_equal(top_wants(top, 0), "status");
        if (second[i] == nullptr)
            assert_null(top_wants(top, 1));
        else
            assert_string_equal(top_wants(top, 1), second[i]);
        assert_null(top_wants(top, 2));
    }
}

UNIT_TEST(payouts_of_a_block_that_pays_its_finder_are_explained, set_up, tear_down)
{
    struct top *top = *state;
    static const char none[] = "{\"next_block\":null}",
                      solo[] = "{\"next_block\":{\"is_solo\":true,\"outputs\":[]}}";
    type(top, "y");
    top_set_document(top, "payouts", none, strlen(none));
    assert_non_null(strstr(drawn(top), "No work yet"));
    top_set_document(top, "payouts", solo, strlen(solo));
    assert_non_null(strstr(drawn(top), "pays only the miner that finds it."));
}

#define MERGED_STATUS                                                                              \
    "{\"document\":\"status\",\"now\":45296,\"pool\":{\"name\":\"reef\",\"chain\":\"litecoin\","   \
    "\"coin\":\"LTC\",\"aux_coin\":\"DOGE\",\"aux_chain\":\"dogecoin\"}}"

static void append(char *text, size_t size, const char *format, ...)
{
    size_t used = strlen(text);
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text + used, size - used, format, arguments);
    va_end(arguments);
}

// Payouts of the next block to the addresses NAME0, NAME1 and so on.
static void append_next_block(char *text, size_t size, const char *name, int count)
{
    append(text, size, "\"next_block\":{\"outputs\":[");
    for (int i = 0; i < count; i++)
        append(text, size,
               "%s{\"address\":\"%s%d\",\"amount_sats\":\"%d00000000\",\"part\":0.01,"
               "\"beside\":[{\"address\":\"the-address-of-this-miner-on-the-other-chain\"}]}",
               i == 0 ? "" : ",", name, i, 99 - i);
    append(text, size, "]}");
}

static void show_payouts_of_both_coins(struct top *top, int own, int aux)
{
    static char text[65536];
    text[0] = '\0';
    append(text, sizeof(text), "{");
    append_next_block(text, sizeof(text), "ltc", own);
    append(text, sizeof(text), ",\"aux\":{");
    append_next_block(text, sizeof(text), "doge", aux);
    append(text, sizeof(text), "}}");
    top_set_document(top, "status", MERGED_STATUS, strlen(MERGED_STATUS));
    top_set_document(top, "payouts", text, strlen(text));
}

UNIT_TEST(payouts_of_both_coins_share_the_screen, set_up, tear_down)
{
    struct top *top = *state;
    type(top, "y");
    show_payouts_of_both_coins(top, 30, 30); // 21 rows: 10 and 10, and one between them
    const char *text = drawn(top);
    assert_order(text, (const char *const[4]){"LTC", "ltc8", "Dogecoin:", "DOGE"});
    assert_non_null(strstr(text, "doge8"));
    assert_null(strstr(text, "ltc9"));
    assert_null(strstr(text, "doge9"));
    type(top, "\x1b[F"); // both lists scroll
    text = drawn(top);
    assert_non_null(strstr(text, "ltc29"));
    assert_non_null(strstr(text, "doge29"));
    show_payouts_of_both_coins(top, 30, 2); // a short list leaves its rows to the other
    type(top, "\x1b[H");
    text = drawn(top);
    assert_non_null(strstr(text, "ltc15"));
    assert_non_null(strstr(text, "doge1"));
    show_payouts_of_both_coins(top, 2, 30);
    text = drawn(top);
    assert_non_null(strstr(text, "doge15"));
}

UNIT_TEST(blocks_of_both_coins_are_listed, set_up, tear_down)
{
    struct top *top = *state;
    static const char blocks[] =
        "{\"now\":45296,\"blocks\":[],\"aux\":{\"blocks\":[{\"height\":5551234,\"found_at\":45000,"
        "\"value_sats\":\"1000000000000\",\"fate\":\"accepted\",\"user\":\"ana\"}]}}";
    type(top, "b");
    top_set_document(top, "status", MERGED_STATUS, strlen(MERGED_STATUS));
    top_set_document(top, "blocks", blocks, strlen(blocks));
    assert_order(drawn(top),
                 (const char *const[4]){"No LTC blocks", "Dogecoin:", "DOGE", "5551234"});
    static const char own[] = "{\"now\":45296,\"blocks\":[]}";
    top_set_document(top, "blocks", own, strlen(own));
    top_resize(top, 80, 24);
    assert_null(strstr(drawn(top), "Dogecoin"));
}

// A pool with an auxiliary chain has one more column, but only while the list has rows.
UNIT_TEST(list_sorted_by_its_last_column_can_become_empty, set_up, tear_down)
{
    struct top *top = *state;
    static const char none[] = "{\"miners\":[]}",
                      one[] = "{\"miners\":[{\"user\":\"ana\",\"aux_address\":null}]}";
    type(top, "m");
    top_set_document(top, "miners", one, strlen(one));
    type(top, "<<<<<<"); // from column 5 over the first to the last
    assert_non_null(strstr(drawn(top), "ana"));
    top_set_document(top, "miners", none, strlen(none));
    assert_non_null(strstr(drawn(top), "No miner is connected."));
}

UNIT_TEST(problem_is_shown_until_the_next_document, set_up, tear_down)
{
    struct top *top = *state;
    top_set_problem(top, "no node answers\x1b[2J");
    const char *text = drawn(top);
    assert_non_null(strstr(text, "no node answers?[2J"));
    assert_non_null(strstr(text, "(old)"));
    assert_non_null(strstr(text, "ben"));
    top_set_problem(top,
                    "no node answers at /a/path/that/is/rather/long/control.sock (no such file "
                    "or directory): is \"shoal node\" running, with this --data?");
    assert_non_null(strstr(drawn(top), "--data?"));
    top_set_document(top, "status", STATUS, strlen(STATUS));
    text = drawn(top);
    assert_null(strstr(text, "(old)"));
}

UNIT_TEST(any_size_and_any_document_can_be_drawn, set_up, tear_down)
{
    struct top *top = *state;
    static const char *const wrong[] = {"", "[", "[]", "{}", "{\"miners\":7}", "{\"miners\":[1]}"};
    for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
        for (const char *key = "123456"; *key != '\0'; key++) {
            top_set_document(top, "status", wrong[i], strlen(wrong[i]));
            top_set_document(top, "miners", wrong[i], strlen(wrong[i]));
            top_type(top, (const uint8_t *)key, 1);
            for (size_t size = 0; size < 30; size++) {
                top_resize(top, 3 * size, size);
                drawn(top);
            }
        }
    }
    top_resize(top, 100000, 100000);
    drawn(top);
}
