#include "testnet/miner/settings.h"

#include <stdio.h>
#include <string.h>
#include "tests/support/unit.h"

// Splits a command line at spaces; the settings point into `line`.
static enum options_result read_line(char *line, struct miner_settings *settings,
                                     struct error *error)
{
    char *argv[32];
    int argc = 0;
    error_clear(error);
    for (char *at = line; at != nullptr && argc < 32; argc++) {
        argv[argc] = at;
        at = strchr(at, ' ');
        if (at != nullptr)
            *at++ = '\0';
    }
    return settings_read(argc, argv, settings, error);
}

UNIT_TEST(good_command_lines_are_understood)
{
    struct miner_settings settings;
    char user[SETTINGS_USER_SIZE];
    struct error error;
    char a[] = "miner --url h:1 --user u";
    assert_int_equal(read_line(a, &settings, &error), OPTIONS_OK);
    assert_int_equal(settings.pow, POW_SHA256D);
    assert_int_equal(settings.threads, 1);
    assert_int_equal(settings.connections, 1);
    assert_int_equal(settings.hashrate, 0);
    assert_int_equal(settings.version_mask, 0x1fffe000);
    assert_string_equal(settings.password, "x");
    char b[] =
        "miner --scrypt --url h:1 --url g:2 --user a.%n --user b --connections 5 --hashrate 2M "
        "--no-version-rolling --json --shares 7 --seconds 1.5";
    assert_int_equal(read_line(b, &settings, &error), OPTIONS_OK);
    assert_int_equal(settings.pow, POW_SCRYPT);
    assert_int_equal(settings.pools.count, 2);
    assert_int_equal(settings.hashrate, 2000000);
    assert_int_equal(settings.version_mask, 0);
    assert_int_equal(settings.shares, 7);
    assert_true(settings.is_json);
    settings_user(&settings, 0, user);
    assert_string_equal(user, "a.1");
    settings_user(&settings, 1, user);
    assert_string_equal(user, "b");
    settings_user(&settings, 4, user);
    assert_string_equal(user, "a.5");
    char c[] = "miner --v2 --channels 20 --extended --url h:1 --user u";
    assert_int_equal(read_line(c, &settings, &error), OPTIONS_OK);
    assert_true(settings.pools.list[0].is_v2 && settings.is_extended);
    assert_int_equal(settings.channels, 20);
    char d[] = "miner --help";
    assert_int_equal(read_line(d, &settings, &error), OPTIONS_HELP);
}

UNIT_TEST(errors_say_what_would_be_right)
{
    static const struct {
        const char *line;
        const char *error;
    } cases[] = {
        {"miner --user u", "--url is missing: use --url HOST:PORT"},
        {"miner --url h:1", "--user is missing: use --user ADDRESS"},
        {"miner --user u --url h", "--url h: must be HOST:PORT"},
        {"miner --user u --url h:70000", "--url h:70000: must be HOST:PORT"},
        {"miner --user u --url h:1 --threads 0", "--threads 0: must be a number from 1 to 256"},
        {"miner --user u --url h:1 --connections 0", "--connections 0: must be"},
        {"miner --user u --url h:1 --hashrate fast", "--hashrate fast: must be a number"},
        {"miner --user u --url h:1 --seconds -1", "--seconds -1: must be a number from 0"},
        {"miner --user u --url h:1 --scrypt=yes", "--scrypt=yes: takes no value"},
        {"miner --user u --url h:1 --channels 2", "--channels: needs Stratum V2: add --v2"},
        {"miner --user u --url h:1 --extended", "--extended: needs Stratum V2: add --v2"},
        {"miner --user u --url h:1 --v2 --channels 5k --connections 99",
         "--channels 5000: limited"},
        {"miner --user u --url h:1 --speed 3", "--speed: unknown option"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        char line[100];
        struct error error;
        struct miner_settings settings;
        snprintf(line, sizeof line, "%s", cases[i].line);
        assert_int_equal(read_line(line, &settings, &error), OPTIONS_BAD);
        if (strstr(error.text, cases[i].error) == nullptr)
            fail_msg("%s: %s", cases[i].line, error.text);
    }
}
