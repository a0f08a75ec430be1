// The commands that control a running node. One row each translates the command line into an action
// of operate.h.
#include "node/cli/command/command_operate.h"
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include "node/cli/command/command_line.h"
#include "node/config/config_table.h"
#include "node/base/text/units.h"

struct operator_command {
    const char *command;
    const char *option; // selects this row; NULL: the default, last row of its command
    const char *action;
    const char *argument; // member for the first argument; NULL: no argument
    const char *done;     // message on success, "" for none; NULL: depends on the answer
};

static const struct operator_command rows[] = {
    {"ban", "miners", "miners/ban", "address", NULL},
    {"ban", NULL, "peers/ban", "address", NULL},
    {"unban", "miners", "miners/unban", "address", "unbanned"},
    {"unban", NULL, "peers/unban", "address", "unbanned"},
    {"disconnect", NULL, "miners/disconnect", "session", "disconnected"},
    {"forget", NULL, "workers/remove", "address", NULL},
    {"log-level", NULL, "log-level", "level", "log level set until the next reload or restart"},
    {"reload", NULL, "config/reload", NULL, NULL},
    {"drain", NULL, "drain", NULL, NULL},
    {"undrain", NULL, "undrain", NULL, "accepting miners again"},
    {"new-block", NULL, "new-block", "hash", ""},
};

static const struct operator_command *find_row(const struct command_line *line)
{
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const struct operator_command *row = &rows[i];
        if (strcmp(row->command, line->command->name) == 0 &&
            (row->option == NULL || command_line_has(line, row->option)))
            return row;
    }
    return NULL;
}

static uint64_t get_count(struct json_value answer, const char *name)
{
    uint64_t count = 0;
    json_to_u64(json_get(answer, name), &count);
    return count;
}

// EXIT_FAILED if a change could not be applied.
static int print_reload(struct json_value answer)
{
    int status = EXIT_OK;
    struct json_value changed = json_get(answer, "changed");
    if (json_size(changed) == 0)
        printf("no changes\n");
    for (struct json_value v = json_first(changed); json_exists(v); v = json_next(v)) {
        char key[64] = "";
        struct error problem = {.text = ""};
        bool needs_restart = false;
        json_to_text(json_get(v, "key"), key, sizeof(key));
        json_to_bool(json_get(v, "needs_restart"), &needs_restart);
        json_to_text(json_get(v, "problem"), problem.text, sizeof(problem.text));
        const struct config_row *row = config_row_find(key);
        printf("%s: %s%s\n", row == NULL ? key : row->name,
               needs_restart            ? "needs a restart"
               : error_is_set(&problem) ? "not applied: "
                                        : "applied",
               problem.text);
        if (error_is_set(&problem))
            status = EXIT_FAILED;
    }
    struct json_value warnings = json_get(answer, "warnings");
    for (struct json_value v = json_first(warnings); json_exists(v); v = json_next(v)) {
        char text[512] = "";
        json_to_text(v, text, sizeof(text));
        fprintf(stderr, "shoal: warning: %s\n", text);
    }
    return status;
}

int command_operate_reload(struct node_client *client)
{
    struct error error;
    struct json *json = node_client_get(client, "config/reload", &error);
    int status = json == NULL ? command_fail(EXIT_FAILED, "not reloaded: %s", error.text)
                              : print_reload(json_root(json));
    json_free(json);
    return status;
}

static int print_answer(const struct operator_command *row, struct json_value answer)
{
    if (strcmp(row->command, "reload") == 0)
        return print_reload(answer);
    if (row->done != NULL)
        printf("%s%s", row->done, row->done[0] == '\0' ? "" : "\n");
    else if (strcmp(row->action, "miners/ban") == 0)
        printf("banned; miner connections closed: %" PRIu64 "\n",
               get_count(answer, "sessions_ended"));
    else if (strcmp(row->action, "peers/ban") == 0)
        printf("banned; peer connections closed: %" PRIu64 "\n", get_count(answer, "links_ended"));
    else if (strcmp(row->command, "forget") == 0)
        printf("removed workers: %" PRIu64 "\n", get_count(answer, "workers_removed"));
    else
        printf("drained; miner connections closed: %" PRIu64
               ". \"shoal undrain\" accepts miners again.\n",
               get_count(answer, "miners_sent_away"));
    return EXIT_OK;
}

int command_operate(struct command_line *line)
{
    struct error error;
    const struct operator_command *row = find_row(line);
    const char *length = command_line_value(line, "for");
    const char *reason = command_line_value(line, "reason");
    int64_t seconds;
    if (length != NULL && !units_parse_duration(length, &seconds))
        return command_fail(EXIT_MISUSED,
                            "--for: \"%.60s\" must be a duration such as 1d, 12h or 30m", length);
    struct node_client *client = node_client_open(line->config.data, &error);
    if (client == NULL)
        return command_fail_unreached(line, error.text);
    struct json_writer *request = node_client_request(client, row->action);
    if (row->argument != NULL)
        json_write_text(request, row->argument, line->arguments[0]);
    if (line->arguments[1] != NULL)
        json_write_text(request, "name", line->arguments[1]);
    if (length != NULL)
        json_write_i64(request, "seconds", seconds);
    if (reason != NULL)
        json_write_text(request, "reason", reason);
    struct json *json = node_client_answer(client, &error);
    int status = json == NULL ? command_fail(EXIT_FAILED, "%s", error.text)
                              : print_answer(row, json_root(json));
    json_free(json);
    node_client_close(client);
    return status;
}
