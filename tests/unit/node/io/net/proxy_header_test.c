// Headers of both versions of the PROXY protocol: complete, in pieces and invalid.
#include <string.h>
#include "node/io/net/proxy_header.h"
#include "tests/support/unit.h"

#define SIGNATURE "\r\n\r\n\0\r\nQUIT\n"
#define TCP4_BODY "\xc0\x00\x02\x07\xc6\x33\x64\x01\x9d\x78\x0d\x05"

// A header followed by the miner's first bytes, and the expected address; "" for the balancer's own
// connection.
struct sample {
    const char *bytes;
    size_t size;
    size_t header_size;
    const char *source;
};

#define SAMPLE(header, source)                                                                     \
    {header "{\"id\":1}\n", sizeof(header "{\"id\":1}\n") - 1, sizeof(header) - 1, source}

static const struct sample samples[] = {
    SAMPLE("PROXY TCP4 192.0.2.7 198.51.100.1 40312 3333\r\n", "192.0.2.7:40312"),
    SAMPLE("PROXY TCP6 2001:db8::7 2001:db8::1 40312 3333\r\n", "[2001:db8::7]:40312"),
    SAMPLE("PROXY UNKNOWN\r\n", ""),
    SAMPLE("PROXY UNKNOWN ffff::1 ffff::2 65535 65535\r\n", ""),
    SAMPLE(SIGNATURE "\x21\x11\x00\x0c" TCP4_BODY, "192.0.2.7:40312"),
    // With an extension of four bytes.
    SAMPLE(SIGNATURE "\x21\x11\x00\x10" TCP4_BODY "\x04\x00\x01\x00", "192.0.2.7:40312"),
    SAMPLE(SIGNATURE "\x21\x21\x00\x24"
                     "\x20\x01\x0d\xb8\0\0\0\0\0\0\0\0\0\0\0\x07"
                     "\x20\x01\x0d\xb8\0\0\0\0\0\0\0\0\0\0\0\x01\x9d\x78\x0d\x05",
           "[2001:db8::7]:40312"),
    SAMPLE(SIGNATURE "\x20\x00\x00\x00", ""),
    SAMPLE(SIGNATURE "\x20\x11\x00\x0c" TCP4_BODY, ""),
    SAMPLE(SIGNATURE "\x21\x00\x00\x00", ""), // unknown address family
};

static const struct net_address balancer = {.ip = {IP_V6, {[15] = 1}}, .port = 5};

UNIT_TEST(header_is_read_however_much_of_it_has_come)
{
    for (size_t i = 0; i < sizeof(samples) / sizeof(samples[0]); i++) {
        const struct sample *sample = &samples[i];
        const uint8_t *bytes = (const uint8_t *)sample->bytes;
        bool is_read = false;
        for (size_t size = 0; size <= sample->size; size++) {
            struct net_address source = balancer;
            size_t header_size = 0;
            char text[NET_ADDRESS_TEXT_SIZE];
            enum proxy_header_result result = proxy_header_read(bytes, size, &source, &header_size);
            if (is_read || size >= sample->header_size)
                assert_int_equal(result, PROXY_HEADER_OK);
            else
                assert_true(result == PROXY_HEADER_OK || result == PROXY_HEADER_SHORT);
            is_read = result == PROXY_HEADER_OK;
            assert_int_equal(header_size, is_read ? sample->header_size : 0);
            net_address_to_text(&source, text);
            assert_string_equal(text,
                                is_read && sample->source[0] != '\0' ? sample->source : "[::1]:5");
        }
    }
}

#define LONG_BLANK "                                                                              "

#define BAD(reason, bytes) {bytes, sizeof(bytes) - 1, PROXY_HEADER_##reason}

UNIT_TEST(what_is_no_header_is_refused)
{
    static const struct {
        const char *bytes;
        size_t size;
        enum proxy_header_result result;
    } bad[] = {
        BAD(MISSING, "{\"id\":1,\"method\":\"mining.subscribe\"}\n"),
        BAD(MISSING, "\x16\x03\x01"),
        BAD(MISSING, "PROXY\r\n"),
        BAD(BAD_LINE, "PROXY  TCP4 192.0.2.7 198.51.100.1 1 2\r\n"),
        BAD(BAD_LINE, "PROXY TCP4\r\n"),
        BAD(BAD_LINE, "PROXY TCP4 192.0.2.7 198.51.100.1 1\r\n"),
        BAD(BAD_LINE, "PROXY TCP4 192.0.2.7 198.51.100.1 1 2 3\r\n"),
        BAD(BAD_LINE, "PROXY TCP4 192.0.2.7 198.51.100.1 1 65536\r\n"),
        BAD(BAD_LINE, "PROXY TCP4 2001:db8::7 2001:db8::1 1 2\r\n"),
        BAD(BAD_LINE, "PROXY TCP4 * * 1 2\r\n"),
        BAD(BAD_LINE, "PROXY TCP4 unix unix 1 2\r\n"),
        BAD(BAD_LINE, "PROXY TCP6 192.0.2.7 198.51.100.1 1 2\r\n"),
        BAD(BAD_LINE, "PROXY TCP5 192.0.2.7 198.51.100.1 1 2\r\n"),
        BAD(BAD_LINE, "PROXY UNKNOWN \0\r\n"),
        BAD(BAD_LINE, "PROXY UNKNOWN " LONG_BLANK "                 "),
        BAD(BAD_COMMAND, SIGNATURE "\x11\x11\x00\x0c"), // version 1 in this form
        BAD(BAD_COMMAND, SIGNATURE "\x22\x11\x00\x0c"), // no command
        BAD(BAD_LENGTH, SIGNATURE "\x21\x11\x00\x0b"),  // too short for its addresses
        BAD(BAD_LENGTH, SIGNATURE "\x21\x21\x00\x23"),  // the same
    };
    for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
        struct net_address source = balancer;
        size_t header_size;
        const uint8_t *bytes = (const uint8_t *)bad[i].bytes;
        if (proxy_header_read(bytes, bad[i].size, &source, &header_size) != bad[i].result)
            fail_msg("not %s: %s", proxy_header_result_text(bad[i].result), bad[i].bytes);
        assert_true(ip_equal(&source.ip, &balancer.ip));
    }
}
