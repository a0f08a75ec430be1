#include "node/config/values/http_url.h"
#include "tests/support/unit.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

UNIT_TEST(url_for_libcurl_has_a_port_and_a_path_but_no_login)
{
    static const char *const cases[][3] = {
        {"HTTP://u:p@Node.lan", "http://Node.lan:7/", "Node.lan"},
        {"http://010.0.0.1/", "http://010.0.0.1:7/", "8.0.0.1"},
        {"http://0x7f.1:080?a", "http://0x7f.1:080/?a", "127.0.0.1"},
        {"http://n%61s:/a", "http://n%61s:7/a", "nas"},
        {"http://[fe80::1%eth0]:1", "http://[fe80::1%eth0]:1/", "fe80::1"},
        {"http://[fe80::1%25eth0]", "http://[fe80::1%25eth0]:7/", "fe80::1"},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct http_url url;
        char host[HTTP_HOST_SIZE];
        assert_true(http_url_parse(cases[i][0], 7, &url));
        assert_string_equal(url.url, cases[i][1]);
        assert_true(http_url_read_host(cases[i][0], host));
        assert_string_equal(host, cases[i][2]);
    }
}

UNIT_TEST(invalid_address_has_no_host)
{
    static const char *const urls[] = {
        "http://far%2f@",   "http://far%2fnas",      "http://nas%00.far", "http://::1:80",
        "http://nas:65536", "http://nas:4294967376", "http://nas:80:",    "http:///nas"};
    for (size_t i = 0; i < COUNT(urls); i++) {
        struct http_url url;
        char host[HTTP_HOST_SIZE];
        assert_false(http_url_parse(urls[i], 0, &url));
        assert_false(http_url_read_host(urls[i], host));
        assert_string_equal(host, "");
    }
}

UNIT_TEST(request_needs_its_scheme_and_a_valid_path)
{
    struct http_url url;
    assert_false(http_url_parse("http://nas/a\r\nb", 7, &url));
    assert_false(http_url_parse("smtp://nas", 7, &url));
    assert_false(http_url_parse("nas", 7, &url));
}
