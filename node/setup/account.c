#include "node/setup/account.h"
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include "node/api/accounts/access.h"
#include "node/api/accounts/password.h"
#include "node/api/settings/card.h"
#include "node/base/json/json.h"
#include "node/client/access_client.h"

// Creates the data directory if it is missing. nullptr with an error.
static struct access_client *open_client(const char *data, struct error *error)
{
    if (mkdir(data, 0700) == 0 || errno == EEXIST)
        return access_client_open(data, error);
    error_set(error, "cannot create the data directory \"%.300s\": %s", data, strerror(errno));
    return nullptr;
}

static bool find_account(struct access_client *client, const char *name, bool *exists,
                         struct error *error)
{
    access_client_request(client, "accounts");
    struct json *answer = access_client_answer(client, error);
    if (answer == nullptr)
        return false;
    struct json_value account = json_first(json_get(json_root(answer), "accounts"));
    while (name != nullptr && json_exists(account) &&
           !json_text_equals(json_get(account, "name"), name))
        account = json_next(account);
    *exists = json_exists(account);
    json_free(answer);
    return true;
}

bool setup_account_exists(const char *data, const char *name, bool *exists, struct error *error)
{
    struct access_client *client = open_client(data, error);
    bool is_known = client != nullptr && find_account(client, name, exists, error);
    access_client_close(client);
    return is_known;
}

bool setup_account_set(const char *data, const char *name, const char *password,
                       struct error *error)
{
    struct password_job job = {.is_right = false};
    struct json *answer = nullptr;
    bool exists = false;
    struct access_client *client = open_client(data, error);
    if (client != nullptr && find_account(client, name, &exists, error)) {
        snprintf(job.fresh, sizeof(job.fresh), "%s", password);
        password_job_run(&job);
        error_set(error, "out of memory");
    }
    if (job.hash[0] != '\0') {
        struct json_writer *request =
            access_client_request(client, exists ? "accounts/password" : "accounts/add");
        json_write_text(request, "name", name);
        if (!exists)
            json_write_text(request, "role", "admin");
        json_write_text(request, "hash", job.hash);
        answer = access_client_answer(client, error);
        json_free(answer);
    }
    access_client_close(client);
    return answer != nullptr;
}

// The page always asks for a password. If the node has an account, an empty one changes nothing.
static bool edit(struct settings_change *change)
{
    char name[SETTINGS_TEXT_SIZE], password[SETTINGS_TEXT_SIZE];
    struct error error;
    bool exists, is_right = true;
    if (!setup_account_exists(change->running.data, nullptr, &exists, &error))
        return settings_fail(change, nullptr, error.text);
    settings_member_plain(change, "account", name);
    settings_member(change, "account_password", password);
    const char *wrong = password_wrong(password);
    bool is_wanted = !exists || password[0] != '\0';
    explicit_bzero(password, sizeof(password));
    if (is_wanted && (!access_name_is_right(name) || strcmp(name, ACCESS_LOCAL_NAME) == 0))
        is_right = settings_fail(change, "account",
                                 "Choose a name of small letters and digits, such as admin.");
    if (is_wanted && wrong != nullptr)
        is_right = settings_refuse(change, 400, "account_password", "The password %s.", wrong);
    return is_right;
}

bool setup_account_save(struct settings_change *change)
{
    char name[SETTINGS_TEXT_SIZE], password[SETTINGS_TEXT_SIZE];
    struct error error;
    settings_member_plain(change, "account", name);
    settings_member(change, "account_password", password);
    bool is_saved =
        password[0] == '\0' || setup_account_set(change->running.data, name, password, &error);
    explicit_bzero(password, sizeof(password));
    return is_saved || settings_fail(change, nullptr, error.text);
}

const struct settings_card setup_account_card = {"account", edit, nullptr};
