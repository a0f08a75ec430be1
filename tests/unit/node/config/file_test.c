// The INI file: syntax, encodings and errors.
#include "node/config/config.h"
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/config/setup.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"
#include "tests/support/utf16.h"
#include "tests/unit/node/config/fixture.h"

static void assert_file_fails(struct fixture *fixture, const char *text, const char *says)
{
    write_file(fixture, text);
    assert_false(READ(fixture, "--config", fixture->path));
    assert_says(fixture, says);
    assert_says(fixture, fixture->path);
}

UNIT_TEST(bad_line_of_the_file_is_named, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_file_fails(fixture, "pool = p\nnonsense\n", ":2: the line is neither \"key = value\"");
    assert_file_fails(fixture, "pool = p\n[stratum\n", ":2: \"[\" without \"]\"");
    assert_file_fails(fixture, "pool = p ; mine\n", ":1: ambiguous \" #\" or \" ;\"");
    assert_file_fails(fixture, "[daemon]\npassword = a #b\n", ":2: ambiguous \" #\" or \" ;\"");
    assert_file_fails(fixture, "pool = p\npo–ol = p\n",
                      ":2); it contains U+2013, a dash instead of a hyphen");
    assert_file_fails(fixture, "config = x\n", "config: cannot be set in the file itself");
    char line[1200];
    memset(line, 'y', sizeof(line));
    memcpy(line, "pool = ", 7);
    line[1199] = '\0';
    assert_file_fails(fixture, line, ":1) is too long");
}

UNIT_TEST(indented_line_is_a_key_and_no_continuation, set_up, tear_down)
{
    struct fixture *fixture = *state;
    write_file(fixture,
               "# comment\n; comment\npool = p\r\n   daemon = http://a\n\n[log]\n\tlevel = "
               "warn");
    assert_true(READ(fixture, "--config", fixture->path));
    assert_string_equal(fixture->config.pool, "p");
    assert_string_equal(fixture->config.daemon.urls.items[0], "http://a");
    assert_int_equal(fixture->config.log_level, LOG_WARN);
}

UNIT_TEST(key_in_its_section_can_have_its_full_name, set_up, tear_down)
{
    struct fixture *fixture = *state;
    write_file(fixture, "pool = p\ndaemon = http://a\n[daemon]\ndaemon-user = ana\npassword = x\n"
                        "[Log]\nlog_level = warn\n");
    assert_true(READ(fixture, "--config", fixture->path));
    assert_string_equal(fixture->config.daemon.user, "ana");
    assert_int_equal(fixture->config.log_level, LOG_WARN);
}

UNIT_TEST(whole_name_is_valid_below_any_section, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct config *config = &fixture->config;
    write_file(fixture, "pool = p\n[stratum]\nnotify = https://ntfy.sh/a\n[upstream]\nDevices = 1\n"
                        "log-level = warn\n[aux]\ndaemon = http://doge\ncoin-price = 0.2\n");
    assert_true(READ(fixture, "--config", fixture->path));
    assert_int_equal(config->notify.count, 1);
    assert_true(config->devices && config->log_level == LOG_WARN);
    assert_true(config->daemon.urls.count == 0 && config->aux_daemon.urls.count == 1);
    assert_true(config->aux_coin_price > 0 && !(config->coin_price > 0));
    assert_int_equal(config->warnings.count, 1);
    assert_non_null(strstr(config->warnings.items[0].text, "below [aux] sets aux-coin-price"));
}

UNIT_TEST(key_below_the_wrong_section_gets_its_whole_name, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_file_fails(fixture, "[aux]\nuser = a\n", "did you mean \"aux-daemon-user\"?");
    assert_file_fails(fixture, "[aux]\nPassword = a\n", "did you mean \"aux-daemon-password\"?");
    assert_file_fails(fixture, "[aux]\ncookie = a\n", "did you mean \"aux-daemon-cookie\"?");
    assert_file_fails(fixture, "[aux]\nurl = a\n", "did you mean \"aux-daemon\"?");
    assert_file_fails(fixture, "[daemon]\nurl = a\n", "did you mean \"daemon\"?");
    assert_file_fails(fixture, "[notify]\nurl = a\n", "did you mean \"notify\"?");
    assert_file_fails(fixture, "[log]\nlisten = 1\n", "\"stratum-listen\" or \"http-listen\"?");
    assert_file_fails(fixture, "[stratum]\nnotfy = a\n", "did you mean \"notify\"?");
    assert_file_fails(fixture, "[test]\nupnp = 0\n", "[test] is not a section");
}

UNIT_TEST(written_file_has_no_empty_section_and_reads_back, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct buffer out = buffer_init(65536);
    assert_true(READ(fixture, REQUIRED, "--coin-price", "85.1250", "--log-level", "warn"));
    config_write_values(&fixture->config, &out);
    write_u8(&out, 0);
    assert_null(strstr((const char *)out.data, "[]"));
    write_file(fixture, (const char *)out.data);
    buffer_clear(&out);
    assert_true(READ(fixture, "--config", fixture->path));
    assert_float_equal(fixture->config.coin_price, 85.125, 0);
    assert_int_equal(fixture->config.log_level, LOG_WARN);
}

UNIT_TEST(mixed_currencies_start_with_a_warning, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct config *config = &fixture->config;
    const char *warning = config->warnings.items[0].text;
    assert_true(READ(fixture, REQUIRED, "--coin-price", "$85", "--power-price", "0.3 EUR"));
    assert_non_null(strstr(warning, "power-price: the price is in EUR, but coin-price is in $."));
    assert_string_equal(config->currency, "$");
    assert_true(READ(fixture, REQUIRED, "--coin-price", "$85", "--currency", "EUR"));
    assert_non_null(strstr(warning, "coin-price: the price is in $, but currency is EUR."));
    assert_true(READ(fixture, REQUIRED, "--coin-price", "¥85", "--power-price", "0.3 EUR"));
    assert_int_equal(config->warnings.count, 1);
    assert_true(READ(fixture, REQUIRED, "--coin-price", "$85", "--power-price", "0.3 CAD"));
    assert_int_equal(config->warnings.count, 0);
    write_file(fixture, "coin-price = $85\npower-price = 0.3 EUR\n");
    assert_true(READ(fixture, REQUIRED, "--config", fixture->path, "--coin-price", "80"));
    assert_int_equal(config->warnings.count, 0); // an overridden price does not count
    assert_string_equal(config->currency, "EUR");
}

UNIT_TEST(number_with_three_decimals_is_refused_unless_the_node_has_run_before, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct test_folder folder = test_folder_new();
    char store[TEST_PATH_SIZE];
    assert_false(READ(fixture, REQUIRED, "--coin-price", "61.000"));
    assert_says(fixture, "is ambiguous: write 61000 for thousands, or 61.0000 for decimals");
    assert_false(READ(fixture, REQUIRED, "--power-price", "1.444"));
    assert_false(READ(fixture, REQUIRED, "--coin-price", "61,000"));
    assert_true(READ(fixture, REQUIRED, "--power-price", "0,25"));
    assert_float_equal(fixture->config.power_price, 0.25, 0);
    assert_false(READ(fixture, REQUIRED, "--stratum-difficulty", "65.536"));
    assert_true(READ(fixture, REQUIRED, "--power-price", "0.320", "--coin-price", "61000.125",
                     "--stratum-shares-per-minute", "15.000"));
    test_folder_file(&folder, "chain", store);
    assert_int_equal(mkdir(store, 0700), 0);
    bool is_read = READ(fixture, REQUIRED, "--data", folder.path, "--coin-price", "61.000");
    test_folder_remove(&folder);
    assert_true(is_read && !(fixture->config.coin_price > 0));
    assert_non_null(
        strstr(fixture->config.warnings.items[0].text, "is ignored, because it is ambiguous"));
}

UNIT_TEST(factory_address_is_never_the_user_at_a_fall_back_pool, set_up, tear_down)
{
    static const char user[] = "bc1q7n70rumyv6lvu8avpml0c3uggvssfu52egum3q.{worker}";
    struct fixture *fixture = *state;
    char store[TEST_PATH_SIZE];
    assert_false(READ(fixture, REQUIRED, "--upstream-user", user));
    assert_says(fixture, "upstream-user: ");
    const struct test_folder folder = test_folder_new();
    assert_int_equal(mkdir(test_folder_file(&folder, "chain", store), 0700), 0);
    bool is_read = READ(fixture, REQUIRED, "--data", folder.path, "--upstream-user", user);
    test_folder_remove(&folder);
    assert_true(is_read);
    assert_string_equal(fixture->config.upstream_user, "{address}.{worker}");
    assert_false(config_has_upstream_user(&fixture->config));
    assert_int_equal(fixture->config.warnings.count, 1);
}

UNIT_TEST(new_node_refuses_a_mail_address, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_false(READ(fixture, REQUIRED, "--notify", "ntfy.sh/a, ana@example.org"));
    assert_says(fixture, "notify: receiver 2 is a mail address without a server: write smtps://");
}

static void put_file(const char *folder, const char *name, const struct buffer *text)
{
    char path[128];
    snprintf(path, sizeof(path), "%s/%s", folder, name);
    FILE *file = fopen(path, "w");
    assert_int_equal(fwrite(text->data, 1, text->size, file), text->size);
    fclose(file);
}

UNIT_TEST(paths_inside_the_data_directory_follow_its_move, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct test_folder folder = test_folder_new();
    const char *data = folder.path;
    char wanted[TEST_PATH_SIZE];
    struct buffer text = buffer_init(65536);
    assert_true(READ(fixture, REQUIRED, "--data", "/nowhere/old/", "--daemon-cookie",
                     "/nowhere/old/in/cookie", "--aux-daemon-cookie", "/nowhere/older/cookie"));
    config_write_setup(&fixture->config, &text);
    // Earlier releases stored this line.
    write_text(&text, "pool = \"/nowhere/old/pool\"\n");
    put_file(data, CONFIG_SETUP_FILE, &text);
    put_file(data, "pool", &text);
    buffer_clear(&text);
    assert_true(READ(fixture, "--data", folder.path));
    snprintf(wanted, sizeof(wanted), "%s/in/cookie", data);
    assert_string_equal(fixture->config.daemon.cookie, wanted);
    assert_string_equal(fixture->config.aux_daemon.cookie, "/nowhere/older/cookie");
    snprintf(wanted, sizeof(wanted), "%s/pool", data);
    assert_string_equal(fixture->config.pool, wanted);
    test_folder_remove(&folder);
}

UNIT_TEST(file_in_the_data_directory_is_read_unless_another_is_named, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct test_folder folder = test_folder_new();
    char path[TEST_PATH_SIZE];
    test_folder_file(&folder, CONFIG_DEFAULT_FILE, path);
    assert_int_equal(symlink(fixture->path, path), 0);
    write_file(fixture, "node-name = file\nupnp = 0\n");
    assert_true(READ(fixture, REQUIRED, "--data", folder.path, "--node-name", "flag"));
    assert_string_equal(fixture->config.config_file, path);
    assert_string_equal(fixture->config.node_name, "flag");
    assert_int_equal(config_layer_of(&fixture->config, "upnp"), CONFIG_LAYER_FILE);
    assert_true(READ(fixture, REQUIRED, "--data", folder.path, "--config", "/dev/null"));
    assert_int_equal(config_layer_of(&fixture->config, "upnp"), CONFIG_LAYER_DEFAULT);

    // Only the default directory can be overridden by its own file.
    char home[TEST_PATH_SIZE];
    test_folder_file(&folder, ".shoal", home);
    assert_int_equal(symlink(folder.path, home), 0);
    setenv("HOME", folder.path, 1);
    assert_true(READ(fixture, REQUIRED));
    assert_string_equal(fixture->config.node_name, "file");
    setenv("SHOAL_NODE_NAME", "", 1);
    bool is_read = READ(fixture, REQUIRED);
    unsetenv("SHOAL_NODE_NAME");
    assert_true(is_read);
    assert_int_equal(fixture->config.warnings.count, 1); // the empty variable overrides the file
    write_file(fixture, "data = ~/.shoal/\n");
    assert_true(READ(fixture, REQUIRED));
    write_file(fixture, "data = /nowhere\n");
    assert_false(READ(fixture, REQUIRED));
    assert_says(fixture, "data: ");
    test_folder_remove(&folder);
}

UNIT_TEST(only_the_file_sets_a_program, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct test_folder folder = test_folder_new();
    char setup[TEST_PATH_SIZE];
    assert_file_fails(fixture, "notify-program = pause\n", "must be the absolute path");
    write_file(fixture, "[notify]\nprogram = /bin/sh -c true\n");
    assert_true(READ(fixture, REQUIRED, "--config", fixture->path));
    assert_non_null(strstr(fixture->config.warnings.items[0].text, "it takes no arguments"));
    struct buffer backup = buffer_init(65536);
    config_write_setup(&fixture->config, &backup);
    assert_null(memmem(backup.data, backup.size, "program", 7));
    buffer_clear(&backup);

    assert_false(READ(fixture, REQUIRED, "--notify-program", "/bin/true"));
    assert_says(fixture, "cannot be set here (flag --notify-program)");
    setenv("SHOAL_NOTIFY_PROGRAM", "/bin/true", 1);
    bool is_read = READ(fixture, REQUIRED);
    unsetenv("SHOAL_NOTIFY_PROGRAM");
    assert_false(is_read);
    test_folder_file(&folder, CONFIG_SETUP_FILE, setup);
    assert_int_equal(symlink(fixture->path, setup), 0);
    is_read = READ(fixture, REQUIRED, "--data", folder.path);
    test_folder_remove(&folder);
    assert_false(is_read);
    assert_says(fixture, "setup.conf:2); set it in the configuration file");
}

UNIT_TEST(semicolon_inside_of_a_value_belongs_to_it, set_up, tear_down)
{
    struct fixture *fixture = *state;
    write_file(fixture, "pool = p\ndaemon = http://a\n[daemon]\nuser = ana\npassword = a;b#c=d\n");
    assert_true(READ(fixture, "--config", fixture->path));
    assert_string_equal(fixture->config.daemon.password, "a;b#c=d");
}

// Every spelling and encoding of the file must give these values.
static void assert_is_as_typed(struct fixture *fixture)
{
    assert_true(READ(fixture, "--config", fixture->path));
    const struct config *config = &fixture->config;
    assert_string_equal(config->pool, "/a b/p");
    assert_int_equal(config->daemon.urls.count, 2);
    assert_string_equal(config->daemon.urls.items[1], "http://b");
    assert_string_equal(config->daemon.password, "\"x #;=\"");
    assert_int_equal(config->daemon.poll_s, 9);
    assert_int_equal(config->stratum_connections_per_address, 7);
}

UNIT_TEST(file_means_the_same_however_it_is_typed, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const char *const files[] = {
        "pool = /a b/p\ndaemon = http://a, http://b\n[daemon]\npassword = '\"x #;=\"'\npoll = 9\n"
        "[stratum]\nconnections-per-address = 7\n",
        "Pool = \"/a b/p\"\t\r\nDAEMON = \"http://a\", \"http://b\"\r\n[DAEMON]\r\nPassword = "
        "“\"x #;=\"” # ours\r\nPoll = 9 ; seconds\r\n[Stratum]\r\nconnections_per_address = 7",
        "\ufeffpool\u00a0=\u00a0/a b/p\u00a0\rdaemon = 'http://a, http://b'\r[ daemon ] # c\r"
        "password = \"\"x #;=\"\"\rpoll = '9'\r[stratum]\rConnections_Per-Address: 7\r"};
    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
        write_file(fixture, files[i]);
        assert_is_as_typed(fixture);
    }
}

static void assert_not_utf8(struct fixture *fixture, const char *line)
{
    assert_false(READ(fixture, "--config", fixture->path));
    assert_int_equal(fixture->error.code, ERROR_NOT_UTF8);
    assert_says(fixture, fixture->path);
    assert_says(fixture, line);
}

UNIT_TEST(file_in_utf16_needs_its_mark, set_up, tear_down)
{
    struct fixture *fixture = *state;
    for (enum utf16_form form = 0; form < UTF16_FORMS; form++) {
        assert_true(utf16_write_file(fixture->path, "pool = p\r\ndaemon = http://a\r\n", form));
        if (!utf16_has_mark(form)) {
            assert_not_utf8(fixture, "line 1 ");
            continue;
        }
        assert_true(READ(fixture, "--config", fixture->path));
        assert_string_equal(fixture->config.pool, "p");
        assert_string_equal(fixture->config.daemon.urls.items[0], "http://a");
    }
}

UNIT_TEST(other_encodings_are_refused_only_in_values, set_up, tear_down)
{
    struct fixture *fixture = *state;
    write_file(fixture,
               "# K\xf6ln\npool = p\n[daemon] ; \x80\npassword = \"é\" # \x80\npoll = 9 ; \x80");
    assert_true(READ(fixture, "--config", fixture->path));
    assert_string_equal(fixture->config.daemon.password, "é");
    write_file(fixture, "pool = p\ndaemon-password = hunter\xe9\n");
    assert_not_utf8(fixture, ":2)");
    assert_null(strstr(fixture->error.text, "hunter"));
    write_file(fixture, "pool = \223p\224\n");
    assert_not_utf8(fixture, ":1)");
}

UNIT_TEST(stored_setting_may_have_any_bytes_of_a_flag, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_true(READ(fixture, REQUIRED, "--daemon-cookie", "/home/j\xf6rg/.cookie"));
    struct buffer text = buffer_init(65536);
    config_write_setup(&fixture->config, &text);
    write_u8(&text, '\0');
    write_file(fixture, (const char *)text.data);
    buffer_clear(&text);
    assert_true(config_setup_read(fixture->path, &fixture->config, &fixture->error));
    assert_string_equal(fixture->config.daemon.cookie, "/home/j\xf6rg/.cookie");
}

UNIT_TEST(lines_before_zero_bytes_are_read, set_up, tear_down)
{
    struct fixture *fixture = *state;
    write_file(fixture, "proxy = 127.0.0.1:9050\nnode-name = cut");
    assert_int_equal(truncate(fixture->path, 4096), 0);
    assert_false(config_setup_read(fixture->path, &fixture->config, &fixture->error));
    assert_string_equal(fixture->config.proxy, "socks5://127.0.0.1:9050");
    assert_string_equal(fixture->config.node_name, "");
}

UNIT_TEST(variables_and_flags_lose_their_quotes_too, set_up, tear_down)
{
    struct fixture *fixture = *state;
    setenv("SHOAL_DAEMON_PASSWORD", "\" a\"b \"\r", 1);
    setenv("SHOAL_LOG_LEVEL", "'warn'\u00a0", 1);
    bool is_read =
        READ(fixture, "--pool", "“p”", "--daemon=\"http://a\"", "--stratum_connections", "\u00a07");
    unsetenv("SHOAL_DAEMON_PASSWORD");
    unsetenv("SHOAL_LOG_LEVEL");
    assert_true(is_read);
    assert_string_equal(fixture->config.daemon.password, " a\"b ");
    assert_int_equal(fixture->config.log_level, LOG_WARN);
    assert_string_equal(fixture->config.pool, "p");
    assert_string_equal(fixture->config.daemon.urls.items[0], "http://a");
    assert_int_equal(fixture->config.stratum_connections, 7);
}

UNIT_TEST(unreadable_file_of_certificates_is_a_warning, set_up, tear_down)
{
    struct fixture *fixture = *state;
    setenv("SSL_CERT_FILE", "/nowhere/own.pem", 1);
    bool is_read = READ(fixture, "--pool", "p", "--daemon", "http://a");
    unsetenv("SSL_CERT_FILE");
    assert_true(is_read);
    assert_non_null(strstr(fixture->config.warnings.items[0].text, "\"/nowhere/own.pem\": "));
    assert_non_null(strstr(fixture->config.warnings.items[0].text, strerror(ENOENT)));
}

UNIT_TEST(file_that_cannot_be_read_is_named, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_false(READ(fixture, "--config", "/nowhere/shoal.conf"));
    assert_says(fixture, "config: cannot read \"/nowhere/shoal.conf\": ");
    assert_says(fixture, strerror(ENOENT));
    assert_false(READ(fixture, "--config", "/tmp"));
    assert_says(fixture, strerror(EISDIR));
}

UNIT_TEST(file_larger_than_any_configuration_is_refused, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char *text = malloc(LIMIT_CONFIG_FILE_SIZE + 64);
    for (size_t i = 0; i < LIMIT_CONFIG_FILE_SIZE + 32; i++)
        text[i] = i % 16 == 15 ? '\n' : '#';
    text[LIMIT_CONFIG_FILE_SIZE + 32] = '\0';
    assert_file_fails(fixture, text, "too large");
    free(text);
}

UNIT_TEST(password_in_a_file_that_all_can_read_is_a_warning, set_up, tear_down)
{
    struct fixture *fixture = *state;
    write_file(fixture, "pool = p\ndaemon = http://a\n[daemon]\npassword = x\n");
    assert_true(READ(fixture, "--config", fixture->path));
    assert_int_equal(fixture->config.warnings.count, 0);
    chmod(fixture->path, 0644);
    assert_true(READ(fixture, "--config", fixture->path));
    assert_int_equal(fixture->config.warnings.count, 1);
    assert_non_null(strstr(fixture->config.warnings.items[0].text, "chmod o="));
    write_file(fixture, "pool = p\ndaemon = http://ana:x@host\n");
    chmod(fixture->path, 0644);
    assert_true(READ(fixture, "--config", fixture->path));
    assert_int_equal(fixture->config.warnings.count, 1);
}

UNIT_TEST(setting_of_the_daemons_own_file_says_what_to_write_instead, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const char *const sections[] = {"", "[daemon]\n", "[aux]\n", "[log]\n", "[main]\n"};
    static const char *const lines[][2] = {
        {"rpcuser=hunter", "daemon-user"},
        {"RPC_Password = hunter", "daemon-password"},
        {"main.rpcpassword=hunter", "daemon-password"},
        {"rpcauth=ada:12$hunter", "Your password"},
        {"rpccookiefile=/a", "daemon-cookie"},
        {"rpcport=8332", "http://HOST:PORT"},
        {"rpcconnect=10.0.0.2", "http://HOST:PORT"},
        {"rpcallowip=10.0.0.0/8", "remove it here"},
        {"server=1", "remove it here"},
        {"zmqpubrawblock=tcp://127.0.0.1:28332", "remove it here"},
    };
    for (size_t i = 0; i < sizeof(sections) / sizeof(sections[0]); i++) {
        for (size_t k = 0; k < sizeof(lines) / sizeof(lines[0]); k++) {
            char text[128];
            snprintf(text, sizeof(text), "%s%s\n", sections[i], lines[k][0]);
            assert_file_fails(fixture, text, lines[k][1]);
            assert_says(fixture, "a setting of the full node");
            assert_null(strstr(fixture->error.text, "hunter"));
        }
        write_file(fixture, "daemon-cookie = __cookie__:hunter\n");
        assert_true(READ(fixture, REQUIRED, "--config", fixture->path));
        assert_string_equal(fixture->config.daemon.cookie, "");
        assert_non_null(strstr(fixture->config.warnings.items[0].text, "content of a cookie file"));
        assert_null(strstr(fixture->config.warnings.items[0].text, "hunter"));
    }
    assert_file_fails(fixture, "[test]\nwallet=a\n", "[test] is a section of the full node's");
    assert_file_fails(fixture, "[Main]\nlisten=1\n", "[Main] is a section of the full node's");
    assert_file_fails(fixture, "daemon=1\n", "a setting of the full node");
    static const char *const values[][2] = {
        {"daemon = rpcpassword=hunter\n", "must be a URL"},
        {"daemon = 10.0.0.2 rpcauth=ada:12$hunter\n", "must be a URL"},
    };
    for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++) {
        assert_file_fails(fixture, values[i][0], values[i][1]);
        assert_null(strstr(fixture->error.text, "hunter"));
    }
    write_file(fixture, "daemon-cookie = __cookie__:hunter\n");
    assert_true(READ(fixture, REQUIRED, "--config", fixture->path));
    assert_string_equal(fixture->config.daemon.cookie, "");
    assert_non_null(strstr(fixture->config.warnings.items[0].text, "content of a cookie file"));
    assert_null(strstr(fixture->config.warnings.items[0].text, "hunter"));
}

UNIT_TEST(setting_of_the_daemon_is_explained_in_flags_and_variables, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_false(READ(fixture, REQUIRED, "--aux-rpcuser", "ada"));
    assert_says(fixture, "aux-daemon-user");
    assert_says(fixture, "a setting of the full node");
    assert_false(READ(fixture, REQUIRED, "-rpcpassword=hunter"));
    assert_says(fixture, "daemon-password");
    assert_null(strstr(fixture->error.text, "hunter"));
    setenv("SHOAL_DAEMON_RPC_PORT", "8332", 1);
    bool is_read = READ(fixture, REQUIRED);
    unsetenv("SHOAL_DAEMON_RPC_PORT");
    assert_true(is_read);
    assert_non_null(strstr(fixture->config.warnings.items[0].text, "http://HOST:PORT"));
}

UNIT_TEST(setting_behind_its_section_applies, set_up, tear_down)
{
    struct fixture *fixture = *state;
    write_file(fixture, "pool = p\n[log] # how much\nlevel = warn\n[aux][http] public = 0\n");
    assert_true(READ(fixture, "--config", fixture->path));
    assert_int_equal(fixture->config.log_level, LOG_WARN);
    assert_false(fixture->config.http_public);
    assert_file_fails(fixture, "pool = p\n[http] nonsense\n", ":2: ");
}

UNIT_TEST(joined_lines_are_refused_unless_the_value_has_quotes, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_file_fails(fixture, "pool = p\nhttp-host = a.example.org http-public = 0\n", ":2: ");
    assert_file_fails(fixture, "pool = p\nupstream-user = ana\tUpstream_Password=x\n", ":2: ");
    assert_file_fails(fixture, "pool = p\n[upstream]\nuser = ana password = x\n", ":3: ");
    assert_file_fails(fixture, "[upstream]\nuser = \"ana\" password = \"x\"\n", ":2: ");
    assert_file_fails(fixture, "pool: p\nupstream-user: ana http-public: 0\n", ":2: ");
    assert_file_fails(fixture, "pool = p\n[upstream]\nuser = ana [http]\n", ":3: ");
    write_file(fixture,
               "pool = p\n[upstream]\nuser = \"ana password = x\"\npassword = x d=8 [y]\n");
    assert_true(READ(fixture, "--config", fixture->path));
    assert_string_equal(fixture->config.upstream_user, "ana password = x");
    assert_string_equal(fixture->config.upstream_password, "x d=8 [y]");
}

UNIT_TEST(name_of_the_dashboard_must_be_a_host, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const char *const wrong[] = {"*.example.org", "a.example.org = 0", "a.example.org #"};
    for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
        assert_false(READ(fixture, REQUIRED, "--http-host", wrong[i]));
        assert_says(fixture, "--http-host");
    }
    assert_true(
        READ(fixture, REQUIRED, "--http-host", "https://Pool.example.org./ my_nas 10.0.0.1"));
}

UNIT_TEST(comment_in_a_variable_is_kept_with_a_warning, set_up, tear_down)
{
    struct fixture *fixture = *state;
    setenv("SHOAL_UPSTREAM_PASSWORD", "hunter2 # since May", 1);
    assert_true(READ(fixture, REQUIRED));
    assert_string_equal(fixture->config.upstream_password, "hunter2 # since May");
    assert_int_equal(fixture->config.warnings.count, 1);
    assert_non_null(strstr(fixture->config.warnings.items[0].text, "SHOAL_UPSTREAM_PASSWORD"));
    assert_null(strstr(fixture->config.warnings.items[0].text, "hunter2"));
    setenv("SHOAL_UPSTREAM_PASSWORD", "'hunter2 # since May'", 1);
    assert_true(READ(fixture, REQUIRED));
    assert_int_equal(fixture->config.warnings.count, 0);
    unsetenv("SHOAL_UPSTREAM_PASSWORD");
}

static bool read_as_saved(struct fixture *fixture, const char *text)
{
    write_file(fixture, text);
    return config_read_with_setup(4, (const char *const[]){REQUIRED}, fixture->path,
                                  &fixture->config, &fixture->error);
}

UNIT_TEST(empty_variable_that_overrides_a_file_is_a_warning, set_up, tear_down)
{
    struct fixture *fixture = *state;
    setenv("SHOAL_NODE_NAME", "", 1);
    assert_true(READ(fixture, REQUIRED));
    assert_int_equal(fixture->config.warnings.count, 0);
    assert_true(read_as_saved(fixture, "node-name = barn\n"));
    assert_int_equal(fixture->config.warnings.count, 1);
    assert_true(READ(fixture, REQUIRED, "--config", fixture->path));
    assert_int_equal(fixture->config.warnings.count, 1);
    unsetenv("SHOAL_NODE_NAME");
}

UNIT_TEST(node_needs_a_port_for_miners, set_up, tear_down)
{
    struct fixture *fixture = *state;
    setenv("SHOAL_STRATUM_LISTEN", "", 1);
    assert_false(READ(fixture, REQUIRED));
    assert_says(fixture, "SHOAL_STRATUM_LISTEN");
    assert_true(READ(fixture, REQUIRED, "--stratum-listen-proxied", "3334"));
    unsetenv("SHOAL_STRATUM_LISTEN");
    assert_file_fails(fixture, "pool = p\n[stratum]\nlisten =\n", "stratum-listen");
}

UNIT_TEST(saved_mistakes_do_not_stop_a_restored_node, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_true(read_as_saved(fixture, "stratum-listen =\nhttp-host = *.example.org\n"));
    assert_int_equal(fixture->config.warnings.count, 2);
    assert_int_equal(fixture->config.stratum_listen.count, 1);
}

UNIT_TEST(port_of_a_full_node_belongs_in_its_url, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_file_fails(fixture, "pool = p\n[daemon]\nport = 8332\n", "HOST:PORT");
    setenv("SHOAL_DAEMON_PORT", "8332", 1);
    assert_true(READ(fixture, REQUIRED));
    assert_non_null(strstr(fixture->config.warnings.items[0].text, "HOST:PORT"));
    unsetenv("SHOAL_DAEMON_PORT");
}
