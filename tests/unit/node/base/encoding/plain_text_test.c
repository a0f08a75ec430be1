// Text in the forms that editors and shells of Windows, macOS and Linux produce.
#include "node/base/encoding/plain_text.h"
#include <stdlib.h>
#include <string.h>
#include "tests/support/unit.h"

static void assert_span(struct text_span span, const char *text)
{
    assert_int_equal(span.size, strlen(text));
    assert_memory_equal(span.at, text, span.size);
}

UNIT_TEST(only_the_value_must_be_utf8)
{
    const struct text_span text = text_span_of("# \xe9\r\nx = é\ry = \xe9\n");
    struct error wrong;
    assert_true(plain_text_check(text, (struct text_span){text.at + 9, 2}, &wrong));
    assert_true(plain_text_check(text, text_span_of(""), &wrong));
    assert_false(plain_text_check(text, (struct text_span){text.at + 9, 8}, &wrong));
    assert_int_equal(wrong.code, ERROR_NOT_UTF8);
    assert_non_null(strstr(wrong.text, "line 3 "));
}

UNIT_TEST(lines_end_with_lf_crlf_or_cr)
{
    struct text_span remainder = text_span_of("a\nb\r\nc\rd\n\ne");
    static const char *const lines[] = {"a", "b", "c", "d", "", "e"};
    for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++)
        assert_span(plain_text_line(&remainder), lines[i]);
    assert_int_equal(remainder.size, 0);
}

UNIT_TEST(blanks_around_text_are_dropped)
{
    assert_span(plain_text_trim(text_span_of(" \t\u00a0a b\u202f\u200b \r")), "a b");
    assert_span(plain_text_trim(text_span_of("\ufeff\u202a/home/x\u202c")), "/home/x");
    assert_span(plain_text_trim(text_span_of("\xa0x\xa0")), "\xa0x\xa0"); // not UTF-8
    assert_span(plain_text_trim(text_span_of("à")), "à");                 // ends with the byte A0
    assert_span(plain_text_trim(text_span_of(" \u00a0 ")), "");
    assert_span(plain_text_trim_item(text_span_of(" “http://a” ")), "http://a");
}

static void assert_value(const char *text, const char *value)
{
    char *found = plain_text_value(text_span_of(text));
    assert_string_equal(found, value);
    free(found);
}

UNIT_TEST(one_pair_of_quotes_is_not_part_of_a_value)
{
    static const char *const quoted[] = {"\"a b\"", "'a b'",  "“a b”", "„a b“",
                                         "‘a b’",   "\"a b”", "«a b»", "\u00a0\"a b\"\u00a0",
                                         "a b\r"};
    for (size_t i = 0; i < sizeof(quoted) / sizeof(quoted[0]); i++)
        assert_value(quoted[i], "a b");
    assert_value("\"\"a\"\"", "\"a\"");
    assert_value("'\"a\"'", "\"a\"");
    assert_value("\" a \"", " a ");
    assert_value(" a ", " a ");
    assert_value("\"a", "\"a");
    assert_value("a\"b\"", "a\"b\"");
    assert_value("\"a'", "\"a'");
    assert_value("\"", "\"");
    assert_value("\"\"", "");
    assert_value("", "");
    assert_value("\223a b\224", "\223a b\224"); // the quotes of Windows-1252
}

static void assert_cut(const char *text, const char *value, bool is_quoted)
{
    bool has_quotes;
    assert_span(plain_text_cut_comment(text_span_of(text), &has_quotes), value);
    assert_int_equal(has_quotes, is_quoted);
}

UNIT_TEST(comment_begins_behind_a_space_and_outside_of_quotes)
{
    assert_cut(" a # b", " a ", false);
    assert_cut(" a\t; b", " a\t", false);
    assert_cut(" # b", " ", false);
    assert_cut("#a;b#c", "#a;b#c", false);
    assert_cut("", "", false);
    assert_cut(" \"a # b\"", " \"a # b\"", true);
    assert_cut(" \"a # b\" # c", " \"a # b\"", true);
    assert_cut(" 'it's' ; c", " 'it's'", true);
    assert_cut(" \"a\", \"b\" ;c", " \"a\", \"b\"", true);
    assert_cut(" \"a # b", " \"a ", false);
}

UNIT_TEST(names_are_the_same_in_capitals_and_with_underscores)
{
    assert_true(plain_text_is_same_name("log-level", "LOG_Level"));
    assert_false(plain_text_is_same_name("log-level", "log-leve"));
    assert_false(plain_text_is_same_name("log", "log-level"));
    assert_false(plain_text_is_same_name("log level", "log-level"));
}

static void assert_note(const char *text, const char *wanted)
{
    char note[PLAIN_TEXT_NOTE_SIZE];
    plain_text_note(text_span_of(text), note);
    assert_string_equal(note, wanted);
}

UNIT_TEST(character_that_misleads_is_named)
{
    assert_note("3000", "");
    assert_note("3\u00a0000", "; it contains U+00A0, a no-break space");
    assert_note("–pool", "; it contains U+2013, a dash instead of a hyphen");
    assert_note("a”", "; it contains U+201D, a curly quote");
    assert_note("a\u200b", "; it contains U+200B, an invisible character");
    assert_note("٦", "; it contains U+0666");
    assert_note("é\xe9", "; it contains the byte E9: " PLAIN_TEXT_REMEDY);
    assert_note("\ufffd", "; it contains U+FFFD, in place of an invalid byte: " PLAIN_TEXT_REMEDY);
    assert_note("\xe9", "; it contains the byte E9: save the file as UTF-8");
}

UNIT_TEST(utf8_is_read_in_its_shortest_form_only)
{
    static const uint32_t codes[] = {0, 'a', 0x7f, 0x80, 0x7ff, 0x800, 0xffff, 0x10000, 0x10ffff};
    static const char *const wrong[] = {
        "\x80",         "\xc0\x80", "\xe0\x80\x80", "\xc3", "\xf4\x90\x80\x80",
        "\xed\xa0\x80", "\xe2\x82", "\xff"};
    uint32_t code;
    for (size_t i = 0; i < sizeof(codes) / sizeof(codes[0]); i++) {
        char bytes[4];
        size_t size = utf8_write(codes[i], bytes);
        assert_int_equal(utf8_read(bytes, size, &code), size);
        assert_int_equal(code, codes[i]);
        assert_int_equal(utf8_read(bytes, size - 1, &code), 0);
    }
    for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
        assert_int_equal(utf8_read(wrong[i], 4, &code), 0);
}
