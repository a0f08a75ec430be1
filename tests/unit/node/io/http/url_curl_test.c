// Compares the URL that libcurl gets, and the host that the rules get, with what libcurl makes of
// the whole text, on seeded URLs. Nothing is connected.
#include <stdio.h>
#include <string.h>
#include <curl/curl.h>
#include <strings.h>
#include "node/base/addresses/ip.h"
#include "node/config/values/http_url.h"
#include "tests/support/seeded.h"
#include "tests/support/unit.h"

#define ROUNDS           20000
#define TEXT_SIZE        256
#define PICK(rng, texts) (texts)[seeded_below(rng, sizeof(texts) / sizeof((texts)[0]))]

static void draw_valid(struct seeded *rng, char text[TEXT_SIZE])
{
    static const char *const schemes[] = {"http", "HTTPS"};
    static const char *const logins[] = {"", "", "u@", ":p@", "u;x:p:%40%zz@", "127.0.0.1:80@"};
    static const char *const hosts[] = {
        "localhost",         "Far.example.",  "my_nas",      "x.onion",
        "127.0.0.1",         "0x7f.1",        "010.0.0.1",   "2130706433",
        "4294967296",        "1.2.3.256",     "1.2.3.4.5",   "n%61s",
        "b\xc3\xbc.example", "[::1]",         "[FD00:0::1]", "[::ffff:7f00:1]",
        "[fe80::1%eth0]",    "[fe80::1%252]",
    };
    static const char *const ports[] = {"", "", ":", ":80", ":08332", ":65535"};
    static const char *const tails[] = {
        "", "/", "/a/../b%20@c", "?@10.0.0.1/", "#@nas", "//x?y=http://z"};
    const char *scheme = PICK(rng, schemes), *login = PICK(rng, logins), *host = PICK(rng, hosts);
    const char *port = PICK(rng, ports), *tail = PICK(rng, tails);
    snprintf(text, TEXT_SIZE, "%s://%s%s%s%s", scheme, login, host, port, tail);
}

static void insert_piece(struct seeded *rng, char text[TEXT_SIZE])
{
    static const char *const pieces[] = {"@",   ":",   "/",   "\\",  "?",   "#",   "[",  "]", "%",
                                         ".",   ";",   " ",   "\t",  "-",   "+",   "0",  "9", "0x",
                                         "%00", "%2e", "%2f", "%25", "%31", "%40", "://"};
    char before[TEXT_SIZE];
    memcpy(before, text, TEXT_SIZE);
    int at = (int)seeded_below(rng, strlen(text) + 1);
    assert_true(snprintf(text, TEXT_SIZE, "%.*s%s%s", at, before, PICK(rng, pieces), before + at) <
                TEXT_SIZE);
}

// False if libcurl refuses the URL. A missing part is "".
static bool ask_curl(const char *text, CURLUPart part, char out[TEXT_SIZE])
{
    CURLU *url = curl_url();
    char *found = nullptr;
    bool is_login = part == CURLUPART_USER || part == CURLUPART_PASSWORD;
    bool is_valid = curl_url_set(url, CURLUPART_URL, text, 0) == CURLUE_OK;
    bool has_part =
        is_valid && curl_url_get(url, part, &found, is_login ? CURLU_URLDECODE : 0) == CURLUE_OK;
    snprintf(out, TEXT_SIZE, "%s", has_part ? found : "");
    curl_free(found);
    curl_url_cleanup(url);
    return is_valid;
}

static void assert_host(const char *text, const char *of_curl)
{
    char host[HTTP_HOST_SIZE];
    struct ip ours, theirs;
    assert_true(http_url_read_host(text, host));
    if (ip_parse(host, &ours) && ip_parse_host(of_curl, strlen(of_curl), &theirs)
            ? !ip_equal(&ours, &theirs)
            : strcasecmp(host, of_curl) != 0)
        fail_msg("%s has the host %s, but %s in libcurl", text, host, of_curl);
}

UNIT_TEST(libcurl_gets_the_host_that_the_rules_have_seen)
{
    struct seeded rng = {1};
    size_t compared = 0;
    for (size_t i = 0; i < ROUNDS; i++) {
        char text[TEXT_SIZE] = "", host[TEXT_SIZE];
        struct http_url target;
        draw_valid(&rng, text);
        for (size_t n = 0; n < i % 4; n++)
            insert_piece(&rng, text);
        if (!http_url_parse(text, 0, &target))
            continue;
        assert_true(ask_curl(target.url, CURLUPART_HOST, host));
        assert_host(text, host);
        assert_host(target.url, host);
        compared++;
    }
    assert_in_range(compared, ROUNDS / 3, ROUNDS * 2 / 3);
}

// Earlier releases gave the configured text to libcurl.
UNIT_TEST(valid_url_means_what_it_means_to_libcurl)
{
    static const CURLUPart parts[] = {CURLUPART_SCHEME, CURLUPART_ZONEID, CURLUPART_PORT,
                                      CURLUPART_PATH, CURLUPART_QUERY};
    struct seeded rng = {2};
    for (size_t i = 0; i < ROUNDS / 10; i++) {
        char text[TEXT_SIZE], expected[TEXT_SIZE], found[TEXT_SIZE];
        struct http_url target;
        draw_valid(&rng, text);
        if (!ask_curl(text, CURLUPART_HOST, expected))
            continue; // its versions differ about numbers that are no IP address
        assert_true(http_url_parse(text, 0, &target));
        assert_host(text, expected);
        assert_true(ask_curl(text, CURLUPART_USER, expected));
        assert_string_equal(target.user, expected);
        assert_true(ask_curl(text, CURLUPART_PASSWORD, expected));
        assert_string_equal(target.password, expected);
        for (size_t n = 0; n < sizeof(parts) / sizeof(parts[0]); n++) {
            assert_true(ask_curl(text, parts[n], expected) &&
                        ask_curl(target.url, parts[n], found));
            assert_string_equal(found, expected);
        }
    }
}
