// Flags and variables at the first start after a restore. The scene restored_settings has the file.
#include "node/api/backup/overrides.h"
#include "node/config/values/invitation_text.h"
#include "node/io/private_file.h"
#include "tests/support/test_folder.h"
#include "tests/support/test_log.h"
#include "tests/support/unit.h"
#include "tests/unit/node/config/fixture.h"

#define PROXY "socks5://127.0.0.1:1"

// Starts once with the flag, and then reads the configuration without it. Returns the log.
static const char *start_once(struct fixture *fixture, const char *flag)
{
    static const char text[] =
        BACKUP_OVERRIDES_DUE "\npool = ./pool\nproxy = " PROXY "\nupstream-url = other:3333\n";
    static struct test_log lines;
    const struct test_folder folder = test_folder_new();
    char path[TEST_PATH_SIZE];
    struct log *log = test_log_new(&lines, LOG_INFO);
    test_folder_file(&folder, CONFIG_SETUP_FILE, path);
    assert_true(private_file_write(path, text, strlen(text), &fixture->error));
    assert_true(READ(fixture, "--data", folder.path, flag));
    backup_overrides_remove(&fixture->config, log);
    unsetenv("SHOAL_PROXY");
    unsetenv("SHOAL_UPSTREAM_URL");
    assert_true(READ(fixture, "--data", folder.path));
    log_free(log);
    test_folder_remove(&folder);
    return lines.text;
}

UNIT_TEST(flag_removes_only_its_own_value, set_up, tear_down)
{
    struct fixture *fixture = *state;
    start_once(fixture, "--upstream-url=other:3333");
    assert_int_equal(fixture->config.upstream_url.count, 0);
    const char *log = start_once(fixture, "--upstream-url=");
    assert_int_equal(fixture->config.upstream_url.count, 1);
    assert_non_null(
        strstr(log, "keeping settings of the backup keys=\"pool, proxy, upstream-url\""));
    start_once(fixture, "--pool=/mnt/copy");
    assert_non_null(strstr(fixture->config.pool, "/pool"));
}

UNIT_TEST(invitation_to_another_pool_in_a_flag_leaves_the_restored_pool, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char flag[sizeof("--pool=") + INVITATION_TEXT_SIZE] = "--pool=";
    assert_true(invitation_encode(&(struct invitation){.pool_size = 1}, flag + strlen(flag)));
    assert_non_null(
        strstr(start_once(fixture, flag), "keeping settings of the backup keys=\"pool,"));
}

UNIT_TEST(variable_removes_any_value_and_the_log_names_it, set_up, tear_down)
{
    struct fixture *fixture = *state;
    setenv("SHOAL_UPSTREAM_URL", "third:3333", 1);
    assert_non_null(strstr(start_once(fixture, "--no-upnp"), "removed keys=upstream-url "));
    assert_int_equal(fixture->config.upstream_url.count, 0);
}

UNIT_TEST(no_flag_or_variable_removes_the_proxy, set_up, tear_down)
{
    struct fixture *fixture = *state;
    start_once(fixture, "--proxy=" PROXY);
    assert_string_equal(fixture->config.proxy, PROXY);
    setenv("SHOAL_PROXY", "127.0.0.1:2", 1);
    start_once(fixture, "--no-upnp");
    assert_string_equal(fixture->config.proxy, PROXY);
}
