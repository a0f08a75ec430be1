// `shoal statement`: the work of each worker of an address, and its part of a sum.
#include <strings.h>
#include "node/api/documents/table.h"
#include "node/cli/command/line.h"
#include "node/cli/command/period.h"
#include "node/cli/command/text.h"
#include "node/cli/command/worker.h"
#include "node/client/node_client.h"
#include "node/base/text/csv.h"

#define TEXT_SIZE_MAX  (1u << 28)
#define SCOPE_SIZE_MAX 1024

static struct json *get_statement(const struct command_line *line, struct node_client *client,
                                  const struct command_period *period, struct error *error)
{
    static const char *const options[] = {"sum", "method", "last", "price", "decimals"};
    struct command_worker worker;
    if (!command_worker_read_address(client, line->arguments[0], &worker, error))
        return nullptr;
    struct json_writer *request = node_client_request(client, "statement");
    command_period_write(period, request);
    json_write_text(request, "address", worker.address);
    json_write_text(request, "by", command_line_has(line, "groups") ? "group" : "worker");
    for (size_t i = 0; i < sizeof(options) / sizeof(options[0]); i++) {
        const char *value = command_line_value(line, options[i]);
        if (value != nullptr)
            json_write_text(request, options[i], value);
    }
    const char *method = command_line_value(line, "method");
    if (!command_line_has(line, "sum") && (method == nullptr || strcasecmp(method, "fixed") != 0))
        json_write_text(request, "sum", "paid");
    return node_client_answer(client, error);
}

static int print_csv(const struct command_line *line, struct json_value statement)
{
    char scope[SCOPE_SIZE_MAX];
    bool is_incomplete;
    struct csv csv = {.form = csv_form(command_line_value(line, "format"))};
    struct buffer text = buffer_init(TEXT_SIZE_MAX);
    csv_begin(&csv, schema_get(document_find("statement")->route.schema, "workers")->schema, &text);
    struct json_value workers = json_get(statement, "workers");
    for (struct json_value v = json_first(workers); json_exists(v); v = json_next(v))
        csv_add_json(&csv, v);
    if (json_to_bool(json_get(statement, "is_incomplete"), &is_incomplete) && is_incomplete &&
        json_to_text(json_get(statement, "scope"), scope, sizeof(scope))) {
        csv_add_note(&csv, scope);
        command_fail(EXIT_OK, "%s", scope); // a plain file has no notes
    }
    return command_print(&text);
}

static int run(const struct command_line *line, struct node_client *client,
               const struct command_period *period)
{
    struct error error;
    struct json *json = get_statement(line, client, period, &error);
    if (json == nullptr)
        return command_fail(EXIT_FAILED, "%s", error.text);
    struct command_answer answer = {"statement", json_root(json), node_client_text(client),
                                    nullptr};
    int status = command_line_has(line, "csv") ? print_csv(line, answer.document)
                                               : command_print_answer(line, &answer);
    json_free(json);
    return status;
}

int command_statement(struct command_line *line)
{
    struct error error;
    struct command_period period;
    if (!command_period_read(line, &period))
        return EXIT_MISUSED;
    struct node_client *client = node_client_open(line->config.data, &error);
    if (client == nullptr)
        return command_fail_unreached(line, error.text);
    int status = run(line, client, &period);
    node_client_close(client);
    return status;
}
