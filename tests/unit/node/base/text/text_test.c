#include "node/base/text/text.h"
#include "tests/support/unit.h"

static void assert_text(struct buffer *out, const char *text)
{
    write_u8(out, '\0');
    assert_false(out->failed);
    assert_string_equal((const char *)out->data, text);
    buffer_clear(out);
}

static void assert_safe(const char *text, const char *safe)
{
    struct buffer out = buffer_init(4096);
    text_write_safe(&out, text);
    assert_text(&out, safe);
}

UNIT_TEST(foreign_text_cannot_steer_the_terminal)
{
    assert_safe("\x1b[2Jx\n\t\x7f", "?[2Jx???");
    assert_safe("\xc2\x9b"
                "31m",
                "?31m"); // CSI in one character
    // Right-to-left override, written as bytes: it would also reorder this source line.
    assert_safe((const char[]){'a', (char)0xe2, (char)0x80, (char)0xae, 'b', '\0'}, "a?b");
    assert_safe("a\xe2\x80\x8b"
                "b",
                "a?b"); // no width at all
    assert_safe("caf\xc3\xa9 \xe6\xb1\xa0", "caf\xc3\xa9 \xe6\xb1\xa0");
}

UNIT_TEST(bytes_that_are_no_utf8_become_question_marks)
{
    assert_safe("\xff\xfe", "??");
    assert_safe("a\xc3", "a?");    // cut off
    assert_safe("\xc0\xaf", "??"); // not the shortest form of /
    assert_safe("\xe0\x80\xaf", "???");
    assert_safe("\xed\xa0\x80", "???");      // half of a pair
    assert_safe("\xf4\x90\x80\x80", "????"); // beyond the last character
    assert_safe("\xf0\x9f\xa6\x91", "\xf0\x9f\xa6\x91");
}

UNIT_TEST(accents_do_not_pile_up)
{
    assert_safe("e\xcc\x81\xcc\x81\xcc\x81\xcc\x81", "e\xcc\x81\xcc\x81??");
    assert_safe("\xcc\x81", "?");
}

UNIT_TEST(width_is_what_a_terminal_shows)
{
    assert_int_equal(text_width("abc"), 3);
    assert_int_equal(text_width("\xc3\xa9"), 1);
    assert_int_equal(text_width("e\xcc\x81"), 1);
    assert_int_equal(text_width("\xe6\xb1\xa0x"), 3);
    assert_int_equal(text_fit("\xe6\xb1\xa0x", 1), 0);
    assert_int_equal(text_fit("\xe6\xb1\xa0x", 2), 3);
    assert_int_equal(text_fit("e\xcc\x81x", 1), 3);
}

static void assert_column(const char *text, size_t columns, const char *written)
{
    struct buffer out = buffer_init(4096);
    text_write_column(&out, text, columns);
    assert_text(&out, written);
}

UNIT_TEST(column_is_filled_or_cut_to_its_width)
{
    assert_column("abc", 5, "abc  ");
    assert_column("abc", 3, "abc");
    assert_column("abcd", 3, "ab\xe2\x80\xa6");
    assert_column("abcd", 1, "\xe2\x80\xa6");
    assert_column("abcd", 0, "");
    assert_column("\xe6\xb1\xa0\xe6\xb1\xa0", 3, "\xe6\xb1\xa0\xe2\x80\xa6");
    assert_column("a\xe6\xb1\xa0\xe6\xb1\xa0", 3, "a\xe2\x80\xa6 ");
}

UNIT_TEST(both_ends_stay_of_a_text_that_is_cut_in_its_middle)
{
    static const struct {
        const char *text, *cut;
        size_t columns;
    } cases[] = {
        {"bcrt1qer8hq8e.s19-138", "bcrt1qer8hq8e.s19-138", 21},
        {"bcrt1qer8hq8e.s19-138", "bcrt1…8e.s19-138", 16},
        {"bcrt1qer8hq8e.s19-138", "bc…9-138", 8},
        {"bcrt1qer8hq8e.s19-138", "b…", 2},
        {"\xe6\xb1\xa0\xe6\xb1\xa0\xe6\xb1\xa0", "…\xe6\xb1\xa0 ", 4},
        {"bitcoincash:qp3wjpa3tjlj.a:b", "bitcoincash:qp3wjpa3tjlj.a:b", 28},
        {"bitcoincash:qp3wjpa3tjlj.a:b", "qp3wjpa3tjlj.a:b ", 17},
        {"BITCOINCASH:QP3WJPA3TJLJ", "QP3…A3TJLJ", 10},
        {"qp3wjpa3tjlj.a:b", "qp3…lj.a:b", 10},
        {"abcdefge\xcc\x81z", "ab…ge\xcc\x81z", 6},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct buffer out = buffer_init(4096);
        text_write_column_middle(&out, cases[i].text, cases[i].columns);
        assert_text(&out, cases[i].cut);
    }
}

UNIT_TEST(paragraphs_are_wrapped_at_spaces)
{
    struct buffer out = buffer_init(4096);
    text_wrap(&out, "one two three four\n\n as it  is, however long\nlast", 2, 10);
    assert_text(&out, "  one two\n  three\n  four\n\n   as it  is, however long\n  last\n");
}

UNIT_TEST(distance_counts_edits)
{
    assert_int_equal(text_distance("status", "status"), 0);
    assert_int_equal(text_distance("stats", "status"), 1);
    assert_int_equal(text_distance("", "abc"), 3);
    assert_int_equal(text_distance("kitten", "sitting"), 3);
    size_t least = SIZE_MAX;
    assert_false(text_is_nearer("json", "pool", &least));
    assert_true(text_is_nearer("dta", "data", &least));
    assert_int_equal(least, 1);
    assert_false(text_is_nearer("dta", "date", &least));
}
