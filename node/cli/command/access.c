// `shoal account`, `shoal token` and `shoal audit`: dashboard accounts, API tokens and the audit
// log. Uses the running node, or its files if none runs.
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/accounts/password.h"
#include "node/client/access_client.h"
#include "node/cli/command/line.h"
#include "node/cli/command/text.h"
#include "node/cli/command/password_prompt.h"
#include "node/base/text/table.h"
#include "node/base/text/units.h"

#define LINE_SIZE 1024
#define NAME_SIZE 64

// Sends the request. nullptr after an error, which has been reported.
static struct json *get_answer(struct access_client *client)
{
    struct error error;
    struct json *json = access_client_answer(client, &error);
    if (json == nullptr)
        command_fail(EXIT_FAILED, "%s", error.text);
    return json;
}

// Sends the request for a change and prints the message `done`.
static int change(struct access_client *client, const char *done)
{
    struct json *json = get_answer(client);
    if (json == nullptr)
        return EXIT_FAILED;
    json_free(json);
    printf("%s\n", done);
    return EXIT_OK;
}

static void text_of(struct json_value object, const char *name, char *out, size_t size)
{
    if (!json_to_text(json_get(object, name), out, size))
        snprintf(out, size, "-");
}

// Reads a new password and hashes it. False after an error, which has been reported.
static bool read_new_password(char hash[PASSWORD_HASH_SIZE])
{
    char first[PASSWORD_PROMPT_SIZE], second[PASSWORD_PROMPT_SIZE] = "";
    struct password_job job = {.is_right = false};
    struct error unread;
    bool is_terminal = password_prompt_is_terminal();
    const char *wrong = "is missing; type it, or pass it as one line on standard input";
    if (password_prompt_read("New password: ", first, &unread))
        wrong = password_wrong(first);
    if (error_is_set(&unread)) {
        error_prefix(&unread, "cannot be read from standard input: ");
        wrong = unread.text;
    }
    if (wrong == nullptr && is_terminal &&
        (!password_prompt_read("Repeat password: ", second, &unread) || strcmp(first, second) != 0))
        wrong = "differs from the repeated one";
    if (wrong == nullptr) {
        snprintf(job.fresh, sizeof(job.fresh), "%.128s", first);
        password_job_run(&job);
        wrong = job.hash[0] == '\0' ? "cannot be hashed: out of memory" : nullptr;
    }
    sodium_memzero(first, sizeof(first));
    sodium_memzero(second, sizeof(second));
    if (wrong != nullptr)
        command_fail(EXIT_FAILED, "the password %s", wrong);
    snprintf(hash, PASSWORD_HASH_SIZE, "%s", job.hash);
    return wrong == nullptr;
}

static int account_add(const struct command_line *line, struct access_client *client)
{
    char hash[PASSWORD_HASH_SIZE];
    const char *role = command_line_value(line, "role");
    if (role == nullptr)
        return command_fail(EXIT_MISUSED, "--role is missing; use --role viewer, operator or "
                                          "admin");
    if (!read_new_password(hash))
        return EXIT_FAILED;
    struct json_writer *request = access_client_request(client, "accounts/add");
    json_write_text(request, "name", line->arguments[0]);
    json_write_text(request, "role", role);
    json_write_text(request, "hash", hash);
    return change(client, "account created");
}

static int account_list(const struct command_line *, struct access_client *client)
{
    access_client_request(client, "accounts");
    struct json *json = get_answer(client);
    if (json == nullptr)
        return EXIT_FAILED;
    struct text_table *table = show_accounts_table(json_root(json));
    json_free(json);
    return command_print_table(table,
                               "no accounts; create one with: shoal account add NAME --role admin");
}

static int account_remove(const struct command_line *line, struct access_client *client)
{
    json_write_text(access_client_request(client, "accounts/remove"), "name", line->arguments[0]);
    return change(client, "account removed with its sessions and tokens");
}

static int account_password(const struct command_line *line, struct access_client *client)
{
    char hash[PASSWORD_HASH_SIZE];
    if (!read_new_password(hash))
        return EXIT_FAILED;
    struct json_writer *request = access_client_request(client, "accounts/password");
    json_write_text(request, "name", line->arguments[0]);
    json_write_text(request, "hash", hash);
    return change(client, "password changed; all sessions of the account have ended, but its "
                          "tokens stay valid: \"shoal token list\" shows them");
}

static int account_totp(const struct command_line *line, struct access_client *client)
{
    char secret[NAME_SIZE], uri[LINE_SIZE], code[PASSWORD_PROMPT_SIZE];
    const char *name = line->arguments[0];
    if (command_line_has(line, "remove")) {
        json_write_text(access_client_request(client, "accounts/totp-remove"), "name", name);
        return change(client, "two-factor sign-in is off");
    }
    json_write_text(access_client_request(client, "accounts/totp"), "name", name);
    struct json *json = get_answer(client);
    if (json == nullptr)
        return EXIT_FAILED;
    text_of(json_root(json), "secret", secret, sizeof(secret));
    text_of(json_root(json), "uri", uri, sizeof(uri));
    json_free(json);
    printf("%s\n%s\nEnter this secret in an authenticator app, or turn the second line into a QR "
           "code and scan it.\n",
           secret, uri);
    fflush(stdout);
    struct error unread;
    if (!password_prompt_read("Current code of the app: ", code, &unread))
        return command_fail(EXIT_FAILED, "%s; nothing has changed",
                            error_is_set(&unread) ? unread.text : "no code entered");
    struct json_writer *request = access_client_request(client, "accounts/totp");
    json_write_text(request, "name", name);
    json_write_text(request, "code", code);
    return change(client, "two-factor sign-in is on; signing in requires a code");
}

struct verb {
    const char *name;
    int (*run)(const struct command_line *line, struct access_client *client);
};

static int run_verb(const struct verb *verbs, const struct command_line *line)
{
    struct error error;
    struct access_client *client = access_client_open(line->config.data, &error);
    if (client == nullptr) {
        command_fail_unreached(line, error.text);
        return EXIT_FAILED;
    }
    while (line->verb != nullptr && strcmp(verbs->name, line->verb->name) != 0)
        verbs++;
    int status = verbs->run(line, client);
    access_client_close(client);
    return status;
}

int command_account(struct command_line *line)
{
    static const struct verb verbs[] = {{"add", account_add},
                                        {"list", account_list},
                                        {"remove", account_remove},
                                        {"password", account_password},
                                        {"totp", account_totp}};
    return run_verb(verbs, line);
}

static int token_create(const struct command_line *line, struct access_client *client)
{
    char token[LINE_SIZE];
    int64_t seconds = 0;
    const char *role = command_line_value(line, "role"), *label = command_line_value(line, "label");
    const char *expires = command_line_value(line, "expires");
    if (role == nullptr || label == nullptr)
        return command_fail(EXIT_MISUSED, "--role or --label is missing; use --role viewer, "
                                          "operator or admin, and --label TEXT");
    if (expires != nullptr && strcmp(expires, "never") != 0 &&
        !units_parse_duration(expires, &seconds))
        return command_fail(
            EXIT_MISUSED,
            "--expires: \"%.60s\" must be a duration such as 90d, 12h or 30m, or never", expires);
    struct json_writer *request = access_client_request(client, "tokens/create");
    json_write_text(request, "label", label);
    json_write_text(request, "role", role);
    if (expires != nullptr)
        json_write_i64(request, "expires_s", seconds);
    struct json *json = get_answer(client);
    if (json == nullptr)
        return EXIT_FAILED;
    text_of(json_root(json), "token", token, sizeof(token));
    json_free(json);
    printf("%s\n", token);
    fprintf(
        stderr,
        "This token is shown only once. Send it in the header \"Authorization: Bearer TOKEN\".\n");
    sodium_memzero(token, sizeof(token));
    return EXIT_OK;
}

static int token_list(const struct command_line *, struct access_client *client)
{
    access_client_request(client, "tokens");
    struct json *json = get_answer(client);
    if (json == nullptr)
        return EXIT_FAILED;
    struct text_table *table = show_tokens_table(json_root(json));
    json_free(json);
    return command_print_table(
        table, "no tokens; create one with: shoal token create --role ROLE --label TEXT");
}

static int token_revoke(const struct command_line *line, struct access_client *client)
{
    json_write_text(access_client_request(client, "tokens/revoke"), "id", line->arguments[0]);
    return change(client, "revoked");
}

int command_token(struct command_line *line)
{
    static const struct verb verbs[] = {
        {"create", token_create}, {"list", token_list}, {"revoke", token_revoke}};
    return run_verb(verbs, line);
}

static int audit_show(const struct command_line *line, struct access_client *client)
{
    const char *limit = command_line_value(line, "limit");
    json_write_text(access_client_request(client, "audit"), "limit",
                    limit != nullptr ? limit : "50");
    struct json *json = get_answer(client);
    if (json == nullptr)
        return EXIT_FAILED;
    struct text_table *table = show_audit_table(json_root(json));
    json_free(json);
    return command_print_table(table, "the audit log is empty");
}

int command_audit(struct command_line *line)
{
    static const struct verb verbs[] = {{"", audit_show}};
    return run_verb(verbs, line);
}
