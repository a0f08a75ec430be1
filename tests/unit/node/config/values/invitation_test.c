// The format of invitations: its fields and its limits.
#include "node/config/values/invitation_text.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/bech32.h"
#include "tests/support/unit.h"
#include "tests/unit/node/config/values/invitation_sample.h"

#define BYTES_32     "0123456789abcdef0123456789abcdef"
#define POOL         "\0\1p"
#define SEED         "\1\43" BYTES_32 "h:1"
#define SECRET       "\2\40" BYTES_32
#define MAKER        "\5\40" BYTES_32
#define FIELDS(text) (const uint8_t *)(text), sizeof(text) - 1

struct reading {
    struct invitation invitation;
    struct error error;
};

static enum invitation_result read_text(const char *text, struct reading *out)
{
    return invitation_text_read(text_span_of(text), &out->invitation, &out->error);
}

static enum invitation_result read_fields(const uint8_t *fields, size_t size, struct reading *out)
{
    uint8_t values[1200];
    char text[1200];
    bech32_write(BECH32M, "shoal", values, bech32_from_bytes(fields, size, values), text);
    return read_text(text, out);
}

static void assert_refused(const uint8_t *fields, size_t size, const char *cause)
{
    struct reading got;
    assert_int_equal(read_fields(fields, size, &got), INVITATION_REFUSED);
    if (strstr(got.error.text, cause) == nullptr)
        fail_msg("\"%s\" is not in \"%s\"", cause, got.error.text);
}

UNIT_TEST(sample_is_read_and_written_byte_for_byte)
{
    struct reading got;
    char text[INVITATION_TEXT_SIZE];
    assert_int_equal(read_text(SAMPLE, &got), INVITATION_OK);
    assert_memory_equal(got.invitation.pool, "\3\4reef\4", 7);
    assert_int_equal(got.invitation.seeds_count, 1);
    assert_string_equal(got.invitation.seeds[0], SAMPLE_SEED);
    assert_string_equal(got.invitation.secret, SAMPLE_SECRET);
    assert_true(got.invitation.has_rendezvous);
    assert_true(invitation_encode(&got.invitation, text));
    assert_string_equal(text, SAMPLE);
}

UNIT_TEST(fields_come_in_any_order_and_unknown_odd_ones_are_skipped)
{
    struct reading got;
    assert_int_equal(read_fields(FIELDS("\7\2xy" SECRET SEED POOL "\377\0" SEED SEED SEED), &got),
                     INVITATION_OK);
    assert_int_equal(got.invitation.pool_size, 1);
    assert_int_equal(got.invitation.seeds_count, 4);
    assert_int_equal(strlen(got.invitation.secret), 64);
    assert_false(got.invitation.has_rendezvous);
}

UNIT_TEST(malformed_fields_are_refused_with_the_cause)
{
    static const uint8_t zero_secret[3 + 2 + 32] = {0, 1, 'p', 2, 32};
    assert_refused(FIELDS(POOL "\4\0"), "unknown type 4, which needs a newer release");
    assert_refused(FIELDS(""), "no pool");
    assert_refused(FIELDS(SEED), "no pool");
    assert_refused(FIELDS("\0\0" POOL), "pool is empty");
    assert_refused(FIELDS(POOL POOL), "two pools");
    assert_refused(FIELDS(POOL SEED SEED SEED SEED SEED), "more than four seeds");
    assert_refused(FIELDS(POOL "\1\40" BYTES_32), "seed is too short");
    assert_refused(FIELDS(POOL "\1\43" BYTES_32 "h:0"), "no valid HOST:PORT");
    assert_refused(FIELDS(POOL "\1\45" BYTES_32 "a\nb:1"), "no valid HOST:PORT");
    assert_refused(FIELDS(POOL "\1\45" BYTES_32 "a,b:1"), "no valid HOST:PORT");
    assert_refused(FIELDS(POOL SECRET SECRET), "two secrets");
    assert_refused(FIELDS(POOL "\2\1x"), "not 32 random bytes");
    assert_refused(zero_secret, sizeof(zero_secret), "not 32 random bytes");
    assert_refused(FIELDS(POOL "\3\1x"), "rendezvous is not empty");
    assert_refused(FIELDS(POOL MAKER MAKER), "two makers");
    assert_refused(FIELDS(POOL "\5\2xy"), "its maker is not 32 bytes");
    assert_refused(FIELDS(POOL "\5\7xy"), "last field is cut short");
    assert_refused(FIELDS(POOL "\5"), "last field is cut short");
}

UNIT_TEST(checksum_of_plain_bech32_is_refused)
{
    struct reading got;
    uint8_t values[16];
    char text[32];
    bech32_write(BECH32, "shoal", values, bech32_from_bytes(FIELDS(POOL), values), text);
    assert_int_equal(read_text(text, &got), INVITATION_REFUSED);
}

// 631 bytes take 1,022 characters, and 632 bytes 1,024.
UNIT_TEST(invitation_has_at_most_1023_characters)
{
    struct reading got;
    uint8_t fields[632] = {0, 255, [257] = 7, 255, [514] = 7, 115};
    char host[224], text[INVITATION_TEXT_SIZE];
    assert_int_equal(read_fields(fields, 631, &got), INVITATION_OK);
    fields[515]++;
    assert_refused(fields, 632, "more than 1,023 characters");

    got.invitation = (struct invitation){.pool_size = 255};
    snprintf(host, sizeof(host), "%0221d:1", 0);
    assert_true(invitation_add_seed(&got.invitation, text_span_of(host), fields));
    assert_true(invitation_encode(&got.invitation, text));
    assert_true(invitation_add_seed(&got.invitation, text_span_of(host), fields));
    assert_false(invitation_encode(&got.invitation, text));
}
