// Invitations as people bring them. INVITATION_ROUNDS sets the number of random ones.
#include "node/config/values/invitation_text.h"
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "tests/sim/random.h"
#include "tests/support/unit.h"
#include "tests/unit/node/config/values/invitation_sample.h"

#define TEXT_SIZE           16384
#define PICK(random, table) (table)[random_below(random, sizeof(table) / sizeof((table)[0]))]

static const char sample[] = SAMPLE;

static void assert_result(const char *text, enum invitation_result wanted, const char *cause)
{
    struct invitation invitation;
    struct error error = {};
    enum invitation_result result = invitation_text_read(text_span_of(text), &invitation, &error);
    if (result != wanted || strstr(error.text, cause) == nullptr)
        fail_msg("%d \"%s\" instead of %d \"%s\" for %s", result, error.text, wanted, cause, text);
}

static void make_invitation(struct random *random, struct invitation *invitation)
{
    static const char *const hosts[] = {"203.0.113.5:8400", "[2001:db8::1]:1",
                                        "Reef.example:65535"};
    uint8_t key[32];
    *invitation = (struct invitation){.pool_size = 1 + random_below(random, INVITATION_FIELD_MAX),
                                      .has_rendezvous = random_chance(random, 500)};
    random_bytes(random, invitation->pool, invitation->pool_size);
    for (uint64_t i = random_below(random, INVITATION_SEEDS_MAX + 1); i > 0; i--) {
        random_bytes(random, key, sizeof(key));
        assert_true(invitation_add_seed(invitation, text_span_of(PICK(random, hosts)), key));
    }
    random_bytes(random, key, sizeof(key));
    if (random_chance(random, 500))
        hex_encode(key, sizeof(key), invitation->secret);
}

// The invitation after a mail program, a chat or a web page.
static void write_mailed(struct random *random, const char *text, struct buffer *out)
{
    static const char *const before[] = {"",
                                         "\"",
                                         "\u201c",
                                         "Join shoal 1 day with ",
                                         "--pool=",
                                         "\ufeff",
                                         "<https://a.example/#",
                                         "web+shoal:",
                                         "https://a.example/?pool%3D",
                                         "Hi Ben,\r\n\r\n> "};
    static const char *const after[] = {
        "", "\"", "\u201d.", " and see you", "\n", "&from=mail>", "\r\n\r\n-- \r\nAna", "thanks"};
    static const char *const breaks[] = {
        "\n",     "\r\n",   "\r\n> ", "\n> > ", "=\r\n",    "=20\r\n", "-\n",  "\u2010\n",
        "\u00ad", "\u200b", "\u00a0", " ",      "\\\n    ", "%0D%0A",  "\n| ", "\xa0"};
    const char *line_end = PICK(random, breaks);
    uint64_t width = 3 + random_below(random, 100);
    unsigned capitals_permille = 500 * (unsigned)random_below(random, 3);
    write_text(out, PICK(random, before));
    for (size_t i = 0; text[i] != '\0'; i++) {
        write_text(out, i > 0 && i % width == 0 ? line_end : "");
        write_u8(out,
                 (uint8_t)(random_chance(random, capitals_permille) ? toupper(text[i]) : text[i]));
    }
    write_text(out, PICK(random, after));
}

UNIT_TEST(random_invitation_survives_the_mail_and_no_typing_error)
{
    const char *rounds = getenv("INVITATION_ROUNDS");
    for (uint64_t seed = 0; seed < (rounds == nullptr ? 2000 : strtoull(rounds, nullptr, 10));
         seed++) {
        struct random random;
        struct invitation sent, received;
        char text[INVITATION_TEXT_SIZE], bytes[TEXT_SIZE];
        struct error error = {};
        random_init(&random, seed, 0);
        make_invitation(&random, &sent);
        assert_true(invitation_encode(&sent, text));
        struct buffer mail = buffer_init_fixed(bytes, sizeof(bytes));
        write_mailed(&random, text, &mail);
        struct text_span span = {bytes, mail.size};
        if (invitation_text_read(span, &received, &error) != INVITATION_OK ||
            !invitation_equal(&sent, &received))
            fail_msg("seed %llu: %s", (unsigned long long)seed, error.text);
        char *typo = &text[random_below(&random, strlen(text))];
        *typo = *typo == 'x' ? 'y' : 'x';
        if (invitation_text_read(text_span_of(text), &received, &error) == INVITATION_OK)
            fail_msg("seed %llu: a typing error is accepted", (unsigned long long)seed);
    }
}

UNIT_TEST(invitation_that_is_cut_short_is_refused_as_such)
{
    char text[TEXT_SIZE];
    for (int size = 7; size < (int)strlen(sample); size++) {
        snprintf(text, sizeof(text), "%.*s", size, sample);
        assert_result(text, INVITATION_REFUSED, "cut short");
    }
    for (size_t skipped = 1; skipped <= SAMPLE_SECRET_AT; skipped++)
        assert_result(sample + skipped, INVITATION_REFUSED, "cut short at its beginning");
}

UNIT_TEST(mistyped_invitation_is_refused_as_such)
{
    char text[TEXT_SIZE];
    for (int i = 0; sample[i] != '\0'; i++) {
        const char *other = sample[i] == 'x' ? "y" : "x";
        snprintf(text, sizeof(text), "Use %.*s%s%s today", i, sample, other, sample + i + 1);
        assert_result(text, INVITATION_REFUSED, "mistyped");
        snprintf(text, sizeof(text), "%.*s%s", i, sample, sample + i + 1);
        assert_result(text, INVITATION_REFUSED, "mistyped");
    }
    snprintf(text, sizeof(text), "%.100so%s", sample, sample + 101);
    assert_result(text, INVITATION_REFUSED, "b, i, o or 1");
}

UNIT_TEST(text_has_one_invitation_however_often)
{
    char other[INVITATION_TEXT_SIZE], text[TEXT_SIZE];
    assert_result("[shoal1qzxq...](https://a.example/#" SAMPLE ") " SAMPLE, INVITATION_OK, "");
    assert_true(invitation_encode(&(struct invitation){.pool_size = 1}, other));
    snprintf(text, sizeof(text), "%s or %s", other, sample);
    assert_result(text, INVITATION_REFUSED, "two different invitations");
}

UNIT_TEST(paths_and_names_are_no_invitations)
{
    static const char *const texts[] = {"",
                                        "litecoin",
                                        "/srv/shoal1/pool",
                                        "shoal1.pool",
                                        "shoal-1-test-pool",
                                        "/var/lib/docker/volumes/" SAMPLE_POOL_ID "/pool",
                                        "/nix/store/0c7c96gkmzv87v7l7xqvq5s2cmfjd6zf-shoal/pool"};
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
        assert_result(texts[i], INVITATION_ABSENT, "not an invitation");
}

UNIT_TEST(messages_lose_invitations_and_keep_addresses_and_hashes)
{
    static const char kept[] = "bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t4 " SAMPLE_POOL_ID
                               " 1BvBMSEYstWetqTFn5Au4m4GFg7xJaNVN2 stratum-connections"
                               " qr6m7j9njldwwzlg9v7v53unlr4jkmx6eylep8ekg2"
                               " bitcoincash:qr6m7j9njldwwzlg9v7v53unlr4jkmx6eylep8ek";
    char message[TEXT_SIZE];
    snprintf(message, sizeof(message), "%s", kept);
    invitation_text_hide(message, sizeof(message));
    assert_string_equal(message, kept);
    snprintf(message, sizeof(message), "\"%s\", %.20s!", sample, sample + SAMPLE_SECRET_AT);
    invitation_text_hide(message, sizeof(message));
    assert_ptr_equal(strstr(message, "\"***\", ***!; *** seems to be an invitation"), message);
    snprintf(message, sizeof(message), "bchreg:%.50s pool:%.20s", sample,
             sample + SAMPLE_SECRET_AT);
    invitation_text_hide(message, sizeof(message));
    assert_ptr_equal(strstr(message, "bchreg:*** pool:***;"), message);
}
