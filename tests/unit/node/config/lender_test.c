// The key `lender`, as people paste it.
#include "node/config/check.h"
#include "node/config/values/invitation_text.h"
#include "tests/support/unit.h"
#include "tests/unit/node/config/fixture.h"
#include "tests/unit/node/config/values/invitation_sample.h"

#define KEY       "abcdef0123456789abcdef0123456789abcdef0123456789abcdef0123456789"
#define KEY_UPPER "ABCDEF0123456789ABCDEF0123456789ABCDEF0123456789ABCDEF0123456789"

static void write_invitation_with_maker(const char *id, char text[INVITATION_TEXT_SIZE])
{
    struct invitation invitation;
    struct error error;
    assert_int_equal(invitation_text_read(text_span_of(SAMPLE), &invitation, &error),
                     INVITATION_OK);
    memcpy(invitation.maker, id, sizeof(KEY));
    assert_true(invitation_encode(&invitation, text));
}

UNIT_TEST(every_form_gives_the_same_key, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char invitation[INVITATION_TEXT_SIZE];
    write_invitation_with_maker(KEY, invitation);
    const char *const forms[] = {
        KEY,
        " \"" KEY_UPPER "\"\r\n",
        "node id    " KEY,
        "Node ID: " KEY ".",
        "<" KEY ">",
        "`" KEY "`",
        KEY "@192.0.2.1:8400",
        "\"node_id\": \"" KEY "\",",
        "lender = " KEY ", " KEY_UPPER,
        invitation,
    };
    for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++) {
        assert_true(READ(fixture, REQUIRED, "--lender", forms[i]));
        assert_int_equal(fixture->config.lender.count, 1);
        assert_string_equal(fixture->config.lender.items[0], KEY);
        assert_int_equal(fixture->config.seed.count, 0);
    }
}

UNIT_TEST(invitations_and_ids_mix_but_nothing_is_guessed, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct config_list *lenders = &fixture->config.lender;
    char first[INVITATION_TEXT_SIZE], second[INVITATION_TEXT_SIZE], text[3 * INVITATION_TEXT_SIZE];
    write_invitation_with_maker(KEY, first);
    write_invitation_with_maker(SAMPLE_KEY, second);
    snprintf(text, sizeof(text), "Join us:\r\n> %.70s\r\n> %s\r\nAna", first, first + 70);
    assert_true(config_read_lenders(text, lenders, &fixture->error));
    assert_string_equal(lenders->items[0], KEY);
    snprintf(text, sizeof(text), "%s\n%s\n" SAMPLE_SECRET, first, second);
    assert_true(config_read_lenders(text, lenders, &fixture->error));
    assert_int_equal(lenders->count, 3);
    snprintf(text, sizeof(text), "%s\n%.60s", first, KEY);
    assert_false(config_read_lenders(text, lenders, &fixture->error));
    snprintf(text, sizeof(text), "%s pool id " SAMPLE_POOL_ID, first);
    assert_false(config_read_lenders(text, lenders, &fixture->error));
}

UNIT_TEST(joining_trusts_neither_seed_nor_maker, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char invitation[INVITATION_TEXT_SIZE];
    write_invitation_with_maker(KEY, invitation);
    assert_true(READ(fixture, "--pool", invitation, "--borrow-templates"));
    assert_int_equal(fixture->config.seed.count, 1);
    assert_int_equal(fixture->config.lender.count, 0);
}

UNIT_TEST(borrowing_follows_the_secret_unless_it_is_set, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct config *config = &fixture->config;
    assert_true(READ(fixture, "--pool", "regtest"));
    assert_false(config_borrows(config));
    assert_true(READ(fixture, "--pool", "regtest", "--secret", KEY));
    assert_true(config_borrows(config));
    assert_false(config_is_complete(config)); // the setup still asks for a full node
    assert_true(READ(fixture, "--pool", "regtest", "--secret", KEY, "--no-borrow-templates"));
    assert_false(config_borrows(config));
    assert_true(READ(fixture, "--pool", "regtest", "--borrow-templates"));
    assert_true(config_borrows(config) && config_is_complete(config));

    setenv("SHOAL_SECRET", KEY, 1);
    assert_true(READ(fixture, "--pool", "regtest") && config_borrows(config));
    setenv("SHOAL_BORROW_TEMPLATES", "0", 1);
    assert_true(READ(fixture, "--pool", "regtest") && !config_borrows(config));
    unsetenv("SHOAL_SECRET");
    unsetenv("SHOAL_BORROW_TEMPLATES");
}

UNIT_TEST(text_without_a_key_is_refused_with_the_cause, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const char *const cases[][2] = {
        {"reef.example:8400", "an address or a seed line"},
        {"seed line  " SAMPLE_SEED, "a seed line, which does not contain the node id"},
        {KEY "0", "not a whole node id"},
        {KEY " abcdef012345", "not a whole node id"},
        {"NODE_ID", "ends without a node id"},
        {SAMPLE, "an invitation of an earlier release"},
        {"shoal1qz9qxprjv4jkvpq7qqqqqkqzqqq0llmlyqyqqsqq7qqxgqzqruqqpuqrqqqrqqzscv",
         "cannot be read: the invitation"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        assert_false(READ(fixture, REQUIRED, "--lender", cases[i][0]));
        assert_says(fixture, cases[i][1]);
        assert_null(strstr(fixture->error.text, "shoal1q"));
    }
}

UNIT_TEST(ninth_key_is_refused, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char key[] = KEY;
    for (key[0] = '1'; key[0] < '9'; key[0]++)
        assert_true(config_read_lenders(key, &fixture->config.lender, &fixture->error));
    assert_false(config_read_lenders(key, &fixture->config.lender, &fixture->error));
    assert_says(fixture, "more than 8");
}
