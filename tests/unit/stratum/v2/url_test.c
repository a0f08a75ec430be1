#include "stratum/v2/url.h"

#include <stdio.h>
#include "tests/support/unit.h"
#include "tests/unit/stratum/v2/support.h"

#define KEY "9axyEG5bASfivgHzqZTvGPnforoki8Z1qXvSAe6CbAK3wFAVETn"

#define V2_URL_SIZE (V2_URL_ADDRESS_SIZE + V2_URL_KEY_SIZE + 16)

static void write_url(const struct v2_url *url, char out[V2_URL_SIZE])
{
    char key[V2_URL_KEY_SIZE];
    v2_url_write_key(&url->authority, key);
    snprintf(out, V2_URL_SIZE, "stratum2+tcp://%s/%s", url->address, key);
}

UNIT_TEST(known_keys_and_their_text_convert_both_ways)
{
    static const char *const pairs[][2] = {
        {"2c0b7cf95324a07d05398b240174dc0c2be444d96b159aa6c7f7b1e668680991", KEY},
        {"76637000979c1c11af0c300bcd8c7fe48610fce9b9c11e3daee35ae0b08a7455",
         "9bXiEd8boQVhq7WddEcERUL5tyyJVFYdU8th3HfbNXK3Yw6GRXh"}, // from the specification
    };
    for (size_t i = 0; i < 2; i++) {
        struct v2_url url = {.address = "[2001:db8::1]:3336", .has_authority = true};
        struct v2_url parsed;
        char text[V2_URL_SIZE];
        unhex(pairs[i][0], url.authority.bytes, sizeof url.authority.bytes);
        write_url(&url, text);
        assert_non_null(strstr(text, pairs[i][1]));
        assert_int_equal(v2_url_parse(text, &parsed), V2_URL_OK);
        assert_string_equal(parsed.address, url.address);
        assert_true(parsed.has_authority);
        assert_memory_equal(&parsed.authority, &url.authority, sizeof url.authority);
    }
}

UNIT_TEST(longest_url_fits)
{
    struct v2_url url = {.has_authority = true};
    struct v2_url parsed;
    char text[V2_URL_SIZE];
    memset(url.address, 'a', sizeof url.address - 1);
    memset(&url.authority, 0xff, sizeof url.authority);
    write_url(&url, text);
    assert_int_equal(v2_url_parse(text, &parsed), V2_URL_OK);
    assert_memory_equal(&parsed.authority, &url.authority, sizeof url.authority);
}

UNIT_TEST(urls_are_accepted_without_a_key_or_refused)
{
    static const struct {
        const char *text;
        enum v2_url_result result;
    } rows[] = {
        {"stratum2+tcp://192.0.2.1:3336", V2_URL_OK},
        {"Stratum2+TCP://192.0.2.1:3336/", V2_URL_OK},
        {"stratum+tcp://192.0.2.1:3336/" KEY, V2_URL_OTHER_SCHEME},
        {"192.0.2.1:3336/" KEY, V2_URL_OTHER_SCHEME},
        {"", V2_URL_OTHER_SCHEME},
        {"stratum2+tcp://", V2_URL_BAD_ADDRESS},
        {"stratum2+tcp:///" KEY, V2_URL_BAD_ADDRESS},
        {"stratum2+tcp://a:1/9axyEG5bASfivgHzqZTvGPnforoki8Z1qXvSAe6CbAK3wFAVETm", V2_URL_BAD_KEY},
        {"stratum2+tcp://a:1/9axyEG5bASfivgHzqZTvGPnforoki8Z1qXvSAe6CbAK3wFAVET", V2_URL_BAD_KEY},
        {"stratum2+tcp://a:1/" KEY "1", V2_URL_BAD_KEY},
        {"stratum2+tcp://a:1/1A1zP1eP5QGefi2DMPTfTL5SLmv7DivfNa", V2_URL_BAD_KEY},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct v2_url url = {.has_authority = true};
        assert_int_equal(v2_url_parse(rows[i].text, &url), rows[i].result);
        if (rows[i].result == V2_URL_OK)
            assert_false(url.has_authority);
    }
}
