// Text in the encodings that editors and shells of Windows, macOS and Linux produce.
#include "node/config/values/text_file.h"
#include <string.h>
#include "tests/support/unit.h"

#define BYTES(text) text, sizeof(text) - 1

// line: that of the fault; nullptr if there is none.
static void assert_decoded(const char *bytes, size_t size, const char *text, const char *line)
{
    struct error wrong;
    struct buffer out = buffer_init(1000);
    assert_int_equal(text_file_decode(bytes, size, &out, &wrong), line == nullptr);
    write_u8(&out, '\0');
    assert_int_equal(out.size, strlen(text) + 1);
    assert_string_equal((const char *)out.data, text);
    buffer_clear(&out);
    if (line == nullptr)
        return;
    assert_int_equal(wrong.code, ERROR_NOT_UTF8);
    assert_non_null(strstr(wrong.text, line));
}

UNIT_TEST(byte_order_mark_selects_the_encoding)
{
    assert_decoded(BYTES("x=\xc3\xa9\n"), "x=é\n", nullptr);
    assert_decoded(BYTES("\xef\xbb\xbfx=\xc3\xa9\n"), "x=é\n", nullptr);
    assert_decoded(BYTES("\xff\xfex\0=\0\xe9\0\n\0"), "x=é\n", nullptr);
    assert_decoded(BYTES("\xfe\xff\0x\0=\0\xe9\0\n"), "x=é\n", nullptr);
    assert_decoded(BYTES("\xff\xfe\x3d\xd8\x00\xde"), "\xf0\x9f\x98\x80", nullptr);
    assert_decoded(BYTES("\xff\xfe\x60\x6c\x60\x6c\x60\x6c\x60\x6c"), "池池池池", nullptr);
    assert_decoded(BYTES("\xff\xfe"), "", nullptr);
    assert_decoded(BYTES(""), "", nullptr);
}

UNIT_TEST(invalid_utf8_is_left_to_the_reader)
{
    assert_decoded(BYTES("# \xe9\n"), "# \xe9\n", nullptr);
}

UNIT_TEST(half_a_character_at_the_end_is_refused)
{
    assert_decoded(BYTES("\xfe\xff\0x\0"), "", "line 1 ");
}

UNIT_TEST(utf16_without_a_mark_is_refused)
{
    assert_decoded(BYTES("x\0=\0\xe9\0\n\0"), "", "line 1 ");
    assert_decoded(BYTES("\0#\0\n"), "", "line 1 ");
    assert_decoded(BYTES("x=1\r\ny=2\rz\0=\0"), "x=1\r\ny=2\r", "line 3 "); // >> of PowerShell
    assert_decoded(BYTES("\xff\xfe\0\0x\0\0\0"), "", "line 1 ");            // UTF-32
}

UNIT_TEST(damaged_utf16_is_refused_at_its_line)
{
    assert_decoded(BYTES("\xff\xfex\0\n\0y\0\x3d\xd8z\0"), "x\n", "line 2 ");
}

UNIT_TEST(text_is_never_cut_to_fit)
{
    char small[3];
    struct error wrong;
    struct buffer out = buffer_init_fixed(small, sizeof(small));
    assert_false(text_file_decode(BYTES("x=12"), &out, &wrong));
}
