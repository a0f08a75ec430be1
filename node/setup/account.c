#include "node/setup/account.h"
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include "node/api/accounts/password.h"
#include "node/base/json.h"
#include "node/client/access_client.h"

// Creates the data directory if it is missing. NULL with an error.
static struct access_client *open_client(const char *data, struct error *error)
{
    if (mkdir(data, 0700) == 0 || errno == EEXIST)
        return access_client_open(data, error);
    error_set(error, "cannot create the data directory \"%.300s\": %s", data, strerror(errno));
    return NULL;
}

static bool find_account(struct access_client *client, const char *name, bool *exists,
                         struct error *error)
{
    access_client_request(client, "accounts");
    struct json *answer = access_client_answer(client, error);
    if (answer == NULL)
        return false;
    struct json_value account = json_first(json_get(json_root(answer), "accounts"));
    while (name != NULL && json_exists(account) &&
           !json_text_equals(json_get(account, "name"), name))
        account = json_next(account);
    *exists = json_exists(account);
    json_free(answer);
    return true;
}

bool setup_account_exists(const char *data, const char *name, bool *exists, struct error *error)
{
    struct access_client *client = open_client(data, error);
    bool is_known = client != NULL && find_account(client, name, exists, error);
    access_client_close(client);
    return is_known;
}

bool setup_account_set(const char *data, const char *name, const char *password,
                       struct error *error)
{
    struct password_job job = {.is_right = false};
    struct json *answer = NULL;
    bool exists = false;
    struct access_client *client = open_client(data, error);
    if (client != NULL && find_account(client, name, &exists, error)) {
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
    return answer != NULL;
}
