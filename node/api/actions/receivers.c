// The actions on receivers of notifications. Only operators may call them, because a receiver makes
// the node send requests to any address.
#include <stdio.h>
#include <string.h>
#include "node/api/actions/access.h"
#include "node/api/actions/table.h"
#include "node/config/values/receiver.h"
#include "node/notify/notify.h"

enum { RECEIVER_URL, RECEIVER_AUDIENCE, RECEIVER_KIND };
static const struct api_parameter receiver_parameters[] = {
    [RECEIVER_URL] = {"url", API_NAME, .min = 1, .max = API_TEXT_SIZE - 1,
                      .meaning = "Receiver, as in the configuration key notify.",
                      .is_required = true},
    [RECEIVER_AUDIENCE] = {"audience", API_NAME, .min = 1, .max = 90,
                           .meaning =
                               "Payout address whose messages it gets, or owners. Default: all "
                               "messages."},
    [RECEIVER_KIND] = {"kind", API_WORD, .words = "discord slack mattermost",
                       .has_no_default = true,
                       .meaning = "Refuses a URL that does not have the form of this service."},
};

// "URL", or "AUDIENCE URL" as in the configuration.
static void join(const struct operation *operation, char out[2 * API_TEXT_SIZE])
{
    const struct api_value *audience = &operation->values[RECEIVER_AUDIENCE];
    snprintf(out, 2 * API_TEXT_SIZE, "%s%s%s", audience->is_given ? audience->text : "",
             audience->is_given ? " " : "", operation->values[RECEIVER_URL].text);
}

static bool has_notify(struct operation *operation)
{
    return operation->actions->notify != nullptr ||
           api_problem_set(&operation->task.change.problem, 503, nullptr,
                           "The node is still starting. Try again in a few seconds.");
}

static bool check_receiver(struct operation *operation)
{
    char text[2 * API_TEXT_SIZE];
    struct error problem;
    struct receiver receiver;
    const struct api_value *kind = &operation->values[RECEIVER_KIND];
    join(operation, text);
    if (!has_notify(operation))
        return false;
    bool is_valid = notify_check(operation->actions->notify, text, &problem);
    if (is_valid && kind->is_given && receiver_parse(text, &receiver, &problem) &&
        strcmp(receiver_kind_text(receiver.kind), kind->text) != 0)
        is_valid = error_set(&problem, "This is not a webhook URL of that service. Copy it again.");
    explicit_bzero(&receiver, sizeof(receiver));
    explicit_bzero(text, sizeof(text));
    return is_valid ||
           api_problem_set(&operation->task.change.problem, 400, "url", "%s", problem.text);
}

struct receiver_answer {
    char id[NOTIFY_ID_SIZE];
};

static const struct column added_columns[] = {
    COLUMN("id", receiver_answer, id, TEXT, nullptr, .null = IF_ZERO),
};
static const struct schema added_schema = SCHEMA(receiver_answer, added_columns);

static void add_receiver(struct operation *operation, struct sink *answer)
{
    char text[2 * API_TEXT_SIZE];
    struct receiver_answer row = {.id = ""};
    join(operation, text);
    if (!notify_add(operation->actions->notify, text, row.id))
        row.id[0] = '\0';
    explicit_bzero(text, sizeof(text));
    SINK_PUT(answer, &row);
}

const struct action action_notifications_add = {
    .route = {.name = "notifications/add",
              .method = HTTP_POST,
              .path = "notifications/add",
              .role = API_OPERATOR,
              .summary = "Add a receiver of notifications.",
              API_PARAMETERS(receiver_parameters),
              .changes_store = true,
              .schema = &added_schema,
              .problems = {409}},
    .has_secret = true,
    .check = check_receiver,
    .apply = add_receiver,
    .is_owners = true,
};

static const struct api_parameter receiver_id_parameters[] = {
    {"id", API_NAME, .min = 16, .max = 16,
     .meaning = "Id of the receiver, as the document notifications shows it.", .is_required = true},
};

static bool check_remove_receiver(struct operation *operation)
{
    return has_notify(operation) &&
           (notify_can_remove(operation->actions->notify, operation->values[0].text) ||
            api_problem_set(&operation->task.change.problem, 404, "id",
                            "id: no receiver \"%.16s\" was added here. Receivers in the "
                            "configuration file are removed there.",
                            operation->values[0].text));
}

static void remove_receiver(struct operation *operation, struct sink *answer)
{
    notify_remove(operation->actions->notify, operation->values[0].text);
    SINK_PUT(answer, &operation->values[0]);
}

const struct action action_notifications_remove = {
    .route = {.name = "notifications/remove",
              .method = HTTP_POST,
              .path = "notifications/{id}/remove",
              .role = API_OPERATOR,
              .summary = "Remove a receiver that was added by this API or in the dashboard.",
              API_PARAMETERS(receiver_id_parameters),
              .changes_store = true,
              .schema = &access_id_schema,
              .problems = {404, 409}},
    .check = check_remove_receiver,
    .apply = remove_receiver,
    .is_owners = true,
};

static bool check_test_receiver(struct operation *operation)
{
    return has_notify(operation) &&
           (notify_has(operation->actions->notify, operation->values[0].text) ||
            api_problem_set(&operation->task.change.problem, 404, "id",
                            "id: there is no receiver \"%.16s\".", operation->values[0].text));
}

struct test_row {
    const char *id;
    int64_t answers;
};

static const struct column test_columns[] = {
    COLUMN("id", test_row, id, TEXT, nullptr),
    COLUMN("answers", test_row, answers, INTEGER,
           "Answers of the receiver so far; the next one is that to the test."),
};
static const struct schema test_schema = SCHEMA(test_row, test_columns);

static void test_receiver(struct operation *operation, struct sink *answer)
{
    struct test_row row = {operation->values[0].text,
                           notify_test(operation->actions->notify, operation->values[0].text)};
    SINK_PUT(answer, &row);
}

const struct action action_notifications_test = {
    .route = {.name = "notifications/test",
              .method = HTTP_POST,
              .path = "notifications/{id}/test",
              .role = API_OPERATOR,
              .summary = "Send a test message to a receiver.",
              .doc = "The document notifications shows its answer as soon as there is one.",
              API_PARAMETERS(receiver_id_parameters),
              .changes_store = true,
              .schema = &test_schema,
              .problems = {404, 409}},
    .check = check_test_receiver,
    .apply = test_receiver,
};
