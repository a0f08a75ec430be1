// The operator's account of the first start, in the files of a data directory.
#include "node/setup/account.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/api/accounts/password.h"
#include "node/base/json/json.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

// Whether accounts.json has one account, with this name and password.
static bool has_only(const char *data, const char *name, const char *password)
{
    char path[TEST_PATH_SIZE], text[4096];
    snprintf(path, sizeof(path), "%s/accounts.json", data);
    FILE *file = fopen(path, "r");
    assert_non_null(file);
    size_t size = fread(text, 1, sizeof(text), file);
    fclose(file);
    struct json *json = json_parse(text, size, 100);
    struct json_value accounts = json_get(json_root(json), "accounts");
    struct json_value account = json_first(accounts);
    struct password_job job = {.is_right = false};
    snprintf(job.old, sizeof(job.old), "%s", password);
    bool is_named = json_size(accounts) == 1 && json_text_equals(json_get(account, "name"), name) &&
                    json_text_equals(json_get(account, "role"), "admin") &&
                    json_to_text(json_get(account, "password"), job.against, sizeof(job.against));
    json_free(json);
    password_job_run(&job);
    return is_named && job.is_right;
}

UNIT_TEST(repeated_attempt_sets_the_new_password)
{
    const struct test_folder folder = test_folder_new();
    const char *data = folder.path;
    struct error error;
    bool exists;
    assert_true(setup_account_exists(data, nullptr, &exists, &error));
    assert_false(exists);
    assert_true(setup_account_set(data, "admin", "first password", &error));
    assert_true(has_only(data, "admin", "first password"));
    assert_true(setup_account_set(data, "admin", "second password", &error));
    assert_true(has_only(data, "admin", "second password"));
    assert_true(setup_account_exists(data, nullptr, &exists, &error));
    assert_true(exists);
    assert_true(setup_account_exists(data, "other", &exists, &error));
    assert_false(exists);
    test_folder_remove(&folder);
}
