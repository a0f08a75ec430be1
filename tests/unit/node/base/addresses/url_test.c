#include <stdio.h>
#include <string.h>
#include "node/base/addresses/url.h"
#include "tests/support/unit.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static void assert_parts(struct url url, const char *expected)
{
    const struct text_span parts[] = {url.scheme, url.user, url.password, url.host,
                                      url.port,   url.path, url.query};
    char text[200];
    struct buffer out = buffer_init_fixed(text, sizeof(text));
    for (size_t i = 0; i < COUNT(parts); i++)
        write_format(&out, "%s%.*s", i == 0 ? "" : "|", (int)parts[i].size, parts[i].at);
    assert_string_equal(text, expected);
}

UNIT_TEST(text_is_split_into_its_parts)
{
    static const char *const cases[][2] = {
        {"https://ana:secret@example.org:8443/hook?token=1#top",
         "https|ana|secret|example.org|8443|/hook|?token=1"},
        {"", "||||||"},
        {"node.lan:8332", "|||node.lan|8332||"},
        {"smtp://a@b.org:p:w@[::1]/to@b.org", "smtp|a@b.org|p:w|[::1]||/to@b.org|"},
        {"ntfy.sh/topic?click=http://x", "|||ntfy.sh||/topic|?click=http://x"},
        {"http://far#?@127.0.0.1/", "http|||far|||"},
        {"http://far?@127.0.0.1/", "http|||far|||?@127.0.0.1/"},
    };
    for (size_t i = 0; i < COUNT(cases); i++)
        assert_parts(url_split(cases[i][0]), cases[i][1]);
    assert_parts(url_split_at_last_login(text_span_of("u:a://#@?@tor:9050/")),
                 "|u|a://#@?|tor|9050|/|");
}

UNIT_TEST(new_scheme_leaves_no_old_bytes)
{
    char text[16] = "btcrpc://u:p@h";
    assert_true(url_set_scheme(text, sizeof(text), "http"));
    assert_memory_equal(text, "http://u:p@h\0\0\0", sizeof(text));
    assert_false(url_set_scheme(text, sizeof(text), "12345678"));
    assert_true(url_set_scheme(text, sizeof(text), "1234567"));
}

UNIT_TEST(secrets_are_found_in_wrong_urls_too)
{
    static const char *const proxies[] = {"tor:9050:u:1234", "u:secret", "[::1]:1:u:p]",
                                          "tor:1/secret", "tor:1:u:p://w"};
    for (size_t i = 0; i < COUNT(proxies); i++)
        assert_true(url_may_have_secret(text_span_of(proxies[i]), URL_SECRET_EXTRA));
    assert_false(url_may_have_secret(text_span_of("socks5://[::1]:9050/"), URL_SECRET_EXTRA));
    assert_true(url_may_have_secret(text_span_of("http://h?t=1"), URL_SECRET_QUERY));
    assert_false(url_may_have_secret(text_span_of("http://h?t=1"), URL_SECRET_LOGIN));
    assert_true(url_may_have_secret(text_span_of("http://u:p/w@h"), URL_SECRET_LOGIN));
}

UNIT_TEST(secrets_are_hidden)
{
    char text[64] = "no route /api/12345678 at example.org";
    url_hide_in(text, "https://example.org/api/12345678");
    assert_string_equal(text, "no route /api/******** at example.org");
    struct buffer out = buffer_init_fixed(text, sizeof(text));
    url_write_hidden(&out, "http://u:p@/#w@h:1/x");
    assert_string_equal(text, "http://***@h:1/x");
}
