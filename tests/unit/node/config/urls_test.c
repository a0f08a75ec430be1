// The keys whose URLs reach libcurl: the configuration refuses what libcurl would refuse.
#include "node/config/check.h"
#include "node/config/setup.h"
#include "node/config/table.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"
#include "tests/unit/node/config/fixture.h"

// Each key, with a value that has the address in place of %s.
static const char *const url_keys[][2] = {
    {"daemon", "http://ana:hunter2@%s"},     {"daemon", "http://nas, http://%s"},
    {"aux-daemon", "http://ana:hunter2@%s"}, {"otlp-url", "http://%s/?token=hunter2"},
    {"notify", "https://%s/hunter2"},        {"notify", "smtps://ana:hunter2@%s/ana@example.org"},
    {"upstream-url", "stratum+tcp://%s"},    {"proxy", "socks5://ana:hunter2@%s"},
};

static void fill_in(const char *form, const char *address, char value[CONFIG_TEXT_SIZE])
{
    const char *place = strstr(form, "%s");
    snprintf(value, CONFIG_TEXT_SIZE, "%.*s%s%s", (int)(place - form), form, address, place + 2);
}

// Sets the key in the file, by a flag, by a variable, and as Settings does.
static void assert_each_way(struct fixture *fixture, const char *key, const char *value,
                            bool is_valid)
{
    char flag[64], variable[64], line[2 * CONFIG_TEXT_SIZE];
    snprintf(flag, sizeof(flag), "--%s", key);
    snprintf(line, sizeof(line), "%s = %s\n", key, value);
    config_variable(key, variable);
    for (int way = 0; way < 3; way++) {
        write_file(fixture, way == 0 ? line : "");
        if (way == 1)
            setenv(variable, value, 1);
        bool is_read = way == 2 ? READ(fixture, "--pool", "p", flag, value)
                                : READ(fixture, "--pool", "p", "--config", fixture->path);
        unsetenv(variable);
        if (is_read != is_valid)
            fail_msg("%s: %s", line, fixture->error.text);
        assert_true(is_valid || strncmp(fixture->error.text, key, strlen(key)) == 0);
        assert_null(strstr(fixture->error.text, "hunter2"));
    }
    if (strcmp(key, "notify") == 0)
        assert_int_equal(config_check_receiver(value, &fixture->error), is_valid);
    else
        assert_int_equal(config_setup_set(&fixture->config, key, value, &fixture->error), is_valid);
}

UNIT_TEST(address_that_libcurl_refuses_is_refused_for_each_key, set_up, tear_down)
{
    static const char *const wrong[] = {"127.0.0.1:8332:8332", "127.0.0.1 8332", "::1:8332",
                                        "[::1::]:8332",        "{nas}:8332",     "nas;:8332"};
    char value[CONFIG_TEXT_SIZE];
    for (size_t k = 0; k < sizeof(url_keys) / sizeof(url_keys[0]); k++) {
        fill_in(url_keys[k][1], "[::1]:8332", value);
        assert_each_way(*state, url_keys[k][0], value, true);
        for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
            fill_in(url_keys[k][1], wrong[i], value);
            assert_each_way(*state, url_keys[k][0], value, false);
        }
    }
}

UNIT_TEST(daemon_whose_url_does_not_fit_its_client_is_refused, set_up, tear_down)
{
    char value[CONFIG_TEXT_SIZE];
    snprintf(value, sizeof(value), "http://ana:%0256d@nas", 0);
    assert_each_way(*state, "daemon", value, false);
    snprintf(value, sizeof(value), "http://nas/%0500d", 0); // too long with the port
    assert_each_way(*state, "daemon", value, false);
}

UNIT_TEST(stored_url_still_opens_and_stops_a_node_only_for_a_daemon, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct test_folder data = test_folder_new();
    char path[TEST_PATH_SIZE], value[CONFIG_TEXT_SIZE], line[2 * CONFIG_TEXT_SIZE];
    assert_int_equal(mkdir(test_folder_file(&data, "chain", path), 0700), 0);
    for (size_t k = 0; strcmp(url_keys[k][0], "proxy") != 0; k++) {
        fill_in(url_keys[k][1], "{nas}:8332", value);
        snprintf(line, sizeof(line), "%s = %s\n", url_keys[k][0], value);
        write_file(fixture, line);
        assert_true(config_setup_read(fixture->path, &fixture->config, &fixture->error));
        bool is_read = READ(fixture, "--pool", "p", "--config", fixture->path, "--data", data.path);
        assert_int_equal(is_read, strstr(url_keys[k][0], "daemon") == nullptr);
        assert_int_equal(fixture->config.warnings.count, is_read);
        // As the restore of a backup reads it, on a new machine.
        assert_int_equal(config_read_with_setup(2, (const char *const[]){"--pool", "p"},
                                                fixture->path, &fixture->config, &fixture->error),
                         is_read);
    }
    test_folder_remove(&data);
}
