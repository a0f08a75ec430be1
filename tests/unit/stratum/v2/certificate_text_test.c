#include "stratum/v2/certificate_text.h"

#include <ctype.h>
#include <stdio.h>
#include "tests/support/unit.h"
#include "tests/unit/stratum/v2/support.h"

// Signed with @noble/curves by the rules of the specification. The secret of the authority is 1,
// and the server key is its example of a public key.
#define LINE_1 "000000d2496b8068e26b76637000979c1c11af0c300bcd8c7fe48610fce9b9c11e3da"
#define LINE_2 "ee35ae0b08a745579be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f281"
#define LINE_3 "5b16f81798af1d54a8055682fbc7ca321f601be7f3e9070ffd5403ee934958f613aaa"
#define LINE_4 "711622c5bd15156f24a425d40b38f5d90086f5a7332c691ef0be71405726cdf384106"
#define TEXT   LINE_1 "\n" LINE_2 "\n" LINE_3 "\n" LINE_4 "\n"
#define KEY    "9bXiEd8boQVhq7WddEcERUL5tyyJVFYdU8th3HfbNXK3Yw6GRXh"

static void assert_is_read(const void *data, size_t size)
{
    struct v2_whole_certificate certificate;
    char text[V2_CERTIFICATE_TEXT_SIZE], key[V2_SERVER_KEY_TEXT_SIZE];
    struct error wrong;
    assert_true(v2_certificate_text_read(data, size, &certificate, &wrong));
    assert_int_equal(certificate.sent.valid_from, 1800000000);
    assert_int_equal(certificate.sent.valid_until, 1810000000);
    v2_server_key_write(&certificate.server, key);
    assert_string_equal(key, "server-" KEY);
    v2_certificate_text_write(&certificate, text);
    assert_string_equal(text, TEXT);
}

static void assert_is_refused(const char *text, const char *reason)
{
    struct v2_whole_certificate certificate;
    struct error wrong;
    assert_false(v2_certificate_text_read(text, strlen(text), &certificate, &wrong));
    assert_non_null(strstr(wrong.text, reason));
}

UNIT_TEST(certificate_is_read_as_people_bring_it)
{
    static const char *const texts[] = {
        TEXT,
        "\xef\xbb\xbf" LINE_1 "\r\n" LINE_2 "\r\n" LINE_3 "\r\n" LINE_4 "\r\n",
        "\n  \"" LINE_1 " " LINE_2 "\t" LINE_3 "\xc2\xa0" LINE_4 "\"\xe2\x80\x8b",
        "> " LINE_1 "\n> " LINE_2 "\n> " LINE_3 "\n> " LINE_4,
    };
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
        assert_is_read(texts[i], strlen(texts[i]));
    char upper[] = TEXT;
    for (char *c = upper; *c != '\0'; c++)
        *c = (char)toupper(*c);
    assert_is_read(upper, strlen(upper));
}

UNIT_TEST(other_text_is_refused_with_its_fault)
{
    assert_is_refused("", "0 of the 276 digits");
    assert_is_refused(LINE_1 LINE_2 LINE_3, "207 of the 276 digits");
    assert_is_refused(TEXT TEXT, "other text");
    assert_is_refused("server-" KEY, "other text");
    assert_is_refused(TEXT "\xff", "line 5 ");
}

UNIT_TEST(each_changed_byte_is_noticed)
{
    char text[] = LINE_1 LINE_2 LINE_3 LINE_4;
    for (size_t i = 0; text[i] != '\0'; i += 2) {
        char digit = text[i];
        text[i] = digit == '0' ? '1' : '0';
        assert_is_refused(text, "is damaged");
        text[i] = digit;
    }
}

UNIT_TEST(server_key_differs_from_other_keys_and_has_a_checksum)
{
    struct curve_x key;
    struct v2_url url;
    assert_true(v2_server_key_read(" \"Server-" KEY "\"\r\n", &key));
    assert_int_equal(key.bytes[0], 118);
    assert_false(v2_server_key_read(KEY, &key));
    assert_false(v2_server_key_read("server-", &key));
    assert_false(
        v2_server_key_read("server-9bXiEd8boQVhq7WddEcERUL5tyyJVFYdU8th3HfbNXK3Yw6GRXi", &key));
    assert_int_equal(v2_url_parse("stratum2+tcp://a:1/server-" KEY, &url), V2_URL_BAD_KEY);
}
