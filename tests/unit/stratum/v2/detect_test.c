#include "stratum/v2/detect.h"

#include "tests/support/unit.h"
#include "tests/unit/stratum/v2/support.h"

static enum v2_detected detect(const char *text)
{
    return v2_detect(text, strlen(text));
}

UNIT_TEST(first_bytes_name_the_protocol)
{
    static const char subscribe[] =
        "{\"id\": 1, \"method\": \"mining.subscribe\", \"params\": []}\n";
    assert_int_equal(detect(subscribe), V2_DETECTED_TEXT);
    assert_int_equal(detect("GET / HTTP/1.1\r\n"), V2_DETECTED_TEXT);
    assert_int_equal(detect("PROXY TCP4 192.0.2.1 192.0.2.2 1 2\r\n"), V2_DETECTED_TEXT);
    assert_int_equal(detect("{}\n"), V2_DETECTED_TEXT);
    assert_int_equal(detect("\x16"), V2_DETECTED_TLS);
    assert_int_equal(v2_detect("\x16\3\1\2\0\1\0", 7), V2_DETECTED_TLS);
    assert_int_equal(v2_detect("\x16\3\1\2\0\2\0", 7), V2_DETECTED_V2);
    assert_int_equal(v2_detect("\0\0\0\x25\0\0\0\2\0", 9), V2_DETECTED_V2_PLAIN);
    assert_int_equal(v2_detect("\r\n\r\n\0\r\nQUIT\n\x21\x11\0\x0c", 16), V2_DETECTED_PROXY);
    // A client that sends its first line in pieces.
    for (size_t size = 1; size < 24; size++)
        assert_int_equal(v2_detect(subscribe, size), V2_DETECTED_NOTHING);
    assert_int_equal(v2_detect(subscribe, 24), V2_DETECTED_TEXT);
}

// Also hellos that begin like a line of Stratum V1.
UNIT_TEST(random_hellos_are_version_2)
{
    uint64_t seed = 6;
    for (size_t i = 0; i < 100000; i++) {
        uint8_t hello[64];
        seeded_random(&seed, hello, sizeof hello);
        if (i % 2 == 0)
            memcpy(hello, "{\"", 2);
        assert_int_equal(v2_detect(hello, sizeof hello), V2_DETECTED_V2);
    }
}
