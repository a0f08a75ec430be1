// An invitation as the value of `pool`: what it sets, and where it does not appear.
#include "tests/support/unit.h"
#include "tests/unit/node/config/fixture.h"
#include "node/config/replaced.h"
#include "node/config/values/invitation.h"
#include "tests/unit/node/config/values/invitation_sample.h"

#define DAEMON       "--daemon", "http://127.0.0.1:8332"
#define OTHER_SECRET SAMPLE_KEY

static const char sample[] = SAMPLE, sample_seed[] = SAMPLE_SEED;

static void assert_is_applied(const struct config *config)
{
    assert_int_equal(config->seed.count, 1);
    assert_string_equal(config->seed.items[0], SAMPLE_SEED);
    assert_string_equal(config->secret, SAMPLE_SECRET);
    assert_int_equal(config->rendezvous, CONFIG_ON);
}

static void assert_keeps_the_secret(const char *text)
{
    char part[13];
    snprintf(part, sizeof(part), "%.12s", sample + SAMPLE_SECRET_AT);
    assert_null(strstr(text, part));
    assert_null(strstr(text, "shoal1q"));
    assert_null(strstr(text, SAMPLE_SECRET));
}

UNIT_TEST(flag_environment_and_file_take_an_invitation, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char sentence[4000];
    snprintf(sentence, sizeof(sentence), "%2000s \"%s\".", "Join with", sample);
    assert_true(READ(fixture, DAEMON, "--pool", sentence));
    assert_string_equal(fixture->config.pool, sample);
    assert_is_applied(&fixture->config);
    assert_int_equal(fixture->config.warnings.count, 1);
    assert_non_null(strstr(fixture->config.warnings.items[0].text, "pool: flags are visible"));

    setenv("SHOAL_POOL", sample, 1);
    bool is_read = READ(fixture, DAEMON);
    unsetenv("SHOAL_POOL");
    assert_true(is_read);
    assert_is_applied(&fixture->config);
    assert_int_equal(fixture->config.warnings.count, 0);

    write_file(fixture, "pool = " SAMPLE "\n");
    assert_true(READ(fixture, DAEMON, "--config", fixture->path));
    assert_is_applied(&fixture->config);
    assert_int_equal(fixture->config.warnings.count, 0);
    chmod(fixture->path, 0644);
    assert_true(READ(fixture, DAEMON, "--config", fixture->path));
    assert_non_null(strstr(fixture->config.warnings.items[0].text, "readable by all users"));
    // A later source replaces the whole invitation.
    assert_true(READ(fixture, DAEMON, "--config", fixture->path, "--pool", "p"));
    assert_string_equal(fixture->config.secret, "");
    assert_int_equal(fixture->config.seed.count, 0);
}

UNIT_TEST(invitation_may_be_saved_in_a_file_but_not_in_a_pool_file, set_up, tear_down)
{
    struct fixture *fixture = *state;
    write_file(fixture, "\ufeffOur pool:\r\n" SAMPLE "\r\n");
    assert_true(READ(fixture, DAEMON, "--pool", fixture->path));
    assert_string_equal(fixture->config.pool, fixture->path);
    assert_is_applied(&fixture->config);
    assert_int_equal(fixture->config.warnings.count, 0);
    chmod(fixture->path, 0644);
    assert_true(READ(fixture, DAEMON, "--pool", fixture->path));
    assert_non_null(strstr(fixture->config.warnings.items[0].text, "readable by all users"));
    write_file(fixture, "# " SAMPLE "\nanchor_header = 00\n");
    assert_true(READ(fixture, DAEMON, "--pool", fixture->path));
    assert_string_equal(fixture->config.secret, "");
}

UNIT_TEST(seeds_add_up_rendezvous_0_wins_and_another_secret_is_refused, set_up, tear_down)
{
    struct fixture *fixture = *state;
    write_file(fixture, "rendezvous = 0\nseed = a.example:1\nsecret = " SAMPLE_SECRET "\n");
    assert_true(READ(fixture, DAEMON, "--config", fixture->path, "--pool", sample));
    assert_int_equal(fixture->config.rendezvous, CONFIG_OFF);
    assert_int_equal(fixture->config.seed.count, 2);
    assert_true(READ(fixture, DAEMON, "--seed", sample_seed, "--secret=", "--pool", sample));
    assert_is_applied(&fixture->config);
    assert_false(READ(fixture, DAEMON, "--secret", OTHER_SECRET, "--pool", sample));
    assert_says(fixture, "secret: differs from the secret of the invitation");
    assert_keeps_the_secret(fixture->error.text);
}

UNIT_TEST(replaced_secret_of_an_invitation_never_returns, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct config *config = &fixture->config;
    char replaced[CONFIG_TEXT_SIZE];
    assert_true(READ(fixture, DAEMON, "--pool", sample));
    for (unsigned i = 1; i <= 200; i++) { // more than the key can hold
        config_write_replaced(config, "", replaced);
        memcpy(config->replaced_secrets, replaced, sizeof(replaced));
        assert_true(config_has_replaced(config, config->secret));
        snprintf(config->secret, sizeof(config->secret), "%.56s%08x", OTHER_SECRET, i);
        assert_false(config_has_replaced(config, config->secret));
    }
    assert_true(READ(fixture, DAEMON, "--pool", sample, "--replaced-secrets", replaced, "--secret",
                     OTHER_SECRET));
    assert_string_equal(config->secret, OTHER_SECRET);
    assert_false(READ(fixture, DAEMON, "--pool", sample, "--replaced-secrets", replaced));
    assert_says(fixture, "pool: ");
    assert_keeps_the_secret(fixture->error.text);
}

UNIT_TEST(only_an_invitation_without_a_secret_is_shown, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char open[INVITATION_TEXT_SIZE];
    struct buffer text = buffer_init(65536);
    assert_true(READ(fixture, DAEMON, "--pool", sample));
    config_write_values(&fixture->config, &text);
    write_u8(&text, '\0');
    assert_non_null(strstr((const char *)text.data, "pool = ***\n"));
    assert_keeps_the_secret((const char *)text.data);
    buffer_reset(&text);
    assert_true(invitation_encode(&(struct invitation){.pool_size = 1}, open));
    assert_true(READ(fixture, DAEMON, "--pool", open));
    assert_int_equal(fixture->config.warnings.count, 0);
    assert_int_equal(fixture->config.rendezvous, CONFIG_AUTO);
    config_write_values(&fixture->config, &text);
    write_u8(&text, '\0');
    assert_non_null(strstr((const char *)text.data, open));
    buffer_clear(&text);
}

UNIT_TEST(errors_name_the_cause_and_repeat_nothing, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const char *tail = sample + SAMPLE_SECRET_AT;
    char text[1024];
    assert_false(READ(fixture, DAEMON, "--pool", sample + 1));
    assert_says(fixture, "pool: the value (flag --pool) is refused: the invitation is mistyped");
    assert_keeps_the_secret(fixture->error.text);
    assert_false(READ(fixture, DAEMON, "--pool", "shoal1qzxq", tail));
    assert_says(fixture, "as one line or in quotes");
    assert_keeps_the_secret(fixture->error.text);
    assert_false(READ(fixture, REQUIRED, "--seed", sample));
    assert_says(fixture, "it belongs in pool");
    assert_keeps_the_secret(fixture->error.text);
    snprintf(text, sizeof(text), "pool = %.*s\n%s\n", SAMPLE_SECRET_AT, sample, tail);
    write_file(fixture, text);
    assert_false(READ(fixture, DAEMON, "--config", fixture->path));
    assert_says(fixture, "as one line");
    assert_keeps_the_secret(fixture->error.text);
}
