#include "testnet/devchain/settings.h"

#include <stdio.h>
#include <string.h>
#include "node/coin/pow/target.h"
#include "tests/support/unit.h"

// Splits a command line at spaces; the settings point into `line`.
static enum options_result read_line(char *line, struct devchain_settings *settings,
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
    struct devchain_settings settings;
    struct error error;
    char a[] = "devchain --no-auth";
    assert_int_equal(read_line(a, &settings, &error), OPTIONS_OK);
    assert_string_equal(settings.daemon.params->name, "devchain");
    assert_int_equal(settings.port, 18643);
    assert_true(settings.is_open);
    assert_string_equal(settings.cookie_path, "");
    char b[] = "devchain --scrypt --bits 1e0fffff --data /x --transactions 0 --port 0";
    assert_int_equal(read_line(b, &settings, &error), OPTIONS_OK);
    assert_string_equal(settings.daemon.params->name, "devchain-scrypt");
    assert_int_equal(settings.daemon.bits, 0x1e0fffff);
    assert_int_equal(settings.port, 0);
    assert_string_equal(settings.cookie_path, "/x/.cookie");
    assert_false(settings.is_open);
    char c[] = "devchain --user me --password a:b --data /x --fault hang --bind 0.0.0.0";
    assert_int_equal(read_line(c, &settings, &error), OPTIONS_OK);
    assert_string_equal(settings.password, "me:a:b");
    assert_string_equal(settings.cookie_path, "");
    assert_int_equal(settings.fault, FAULT_HANG);
    char f[] = "devchain --aux --no-auth";
    assert_int_equal(read_line(f, &settings, &error), OPTIONS_OK);
    assert_string_equal(settings.daemon.params->name, "devchain-aux");
    assert_int_equal(settings.port, 20643);
    char g[] = "devchain --cash --no-auth --upgrade2027activationtime 1826280000";
    assert_int_equal(read_line(g, &settings, &error), OPTIONS_OK);
    assert_int_equal(settings.daemon.activation_time, 1826280000);
    char d[] = "devchain --print-anchor";
    assert_int_equal(read_line(d, &settings, &error), OPTIONS_OK);
    char e[] = "devchain --help";
    assert_int_equal(read_line(e, &settings, &error), OPTIONS_HELP);
}

// The target that hashrate and spacing ask for takes that many hashes on average.
UNIT_TEST(hashrate_and_spacing_make_the_bits)
{
    static const struct {
        const char *line;
        double hashes;
    } cases[] = {{"devchain --no-auth --hashrate 2M --spacing 5", 1e7},
                 {"devchain --no-auth --hashrate 1k --spacing 0.5", 500},
                 {"devchain --no-auth --hashrate 5T --spacing 600", 3e15},
                 {"devchain --no-auth --hashrate 1 --spacing 0.001", 2}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        char line[100];
        struct error error;
        struct devchain_settings settings;
        struct u256 target;
        snprintf(line, sizeof line, "%s", cases[i].line);
        assert_int_equal(read_line(line, &settings, &error), OPTIONS_OK);
        assert_true(target_bits_are_canonical(settings.daemon.bits));
        assert_true(target_expand(settings.daemon.bits, &target));
        struct u256 work = target_work(&target);
        double ratio = u256_to_double(&work) / cases[i].hashes;
        assert_true(ratio > 0.9999 && ratio < 1.01);
    }
}

UNIT_TEST(errors_say_what_would_be_right)
{
    static const struct {
        const char *line;
        const char *error;
    } cases[] = {
        {"devchain", "use --user with --password, --cookie FILE, --data DIR"},
        {"devchain --user a", "--user: needs --password"},
        {"devchain --password a", "--password: needs --user"},
        {"devchain --user a:b --password c", "--user: must not contain a colon"},
        {"devchain --no-auth --cookie /x", "use only one of these"},
        {"devchain --no-auth --user a --password b", "use only one of these"},
        {"devchain --no-auth --bind 0.0.0.0", "--no-auth: allowed only with a loopback address"},
        {"devchain --no-auth --bits 1d00fff", "--bits 1d00fff: must be 8 hex digits"},
        {"devchain --no-auth --bits 1d00fffff", "--bits 1d00fffff: must be 8 hex digits"},
        {"devchain --no-auth --bits 20800000", "--bits 20800000: must be 8 hex digits"},
        {"devchain --no-auth --bits 217fffff", "not easier than 207fffff"},
        {"devchain --no-auth --bits 1e00000f", "--bits 1e00000f: must be 8 hex digits"},
        {"devchain --no-auth --cash --bits 1e0fffff", "--cash: its chain has SHA-256d and fixed"},
        {"devchain --no-auth --upgrade2027activationtime 1", "needs --cash"},
        {"devchain --no-auth --cash --scrypt", "remove --scrypt, --aux and --bits"},
        {"devchain --no-auth --cash --aux", "remove --scrypt, --aux and --bits"},
        {"devchain --no-auth --cash --bip54 active", "--bip54: only the chain devchain has it"},
        {"devchain --no-auth --spacing 0", "--spacing: must be at least 0.001 seconds"},
        {"devchain --no-auth --port 65536", "--port 65536: must be a number from 0 to 65535"},
        {"devchain --no-auth --transactions 2001", "--transactions 2001: must be"},
        {"devchain --no-auth --fault sulk", "--fault sulk: must be one of off|hang"},
        {"devchain --no-auth --log-level loud", "--log-level loud: must be one of error|warn"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        char line[100];
        struct error error;
        struct devchain_settings settings;
        snprintf(line, sizeof line, "%s", cases[i].line);
        assert_int_equal(read_line(line, &settings, &error), OPTIONS_BAD);
        if (strstr(error.text, cases[i].error) == nullptr)
            fail_msg("%s: %s", cases[i].line, error.text);
    }
}
