#include "node/api/actions/access.h"
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include "node/base/memory.h"

#define PAGE     50
#define PAGE_MAX 500

#define PARAMETER_HASH                                                                             \
    "hash", API_NAME, .min = 1, .max = PASSWORD_HASH_SIZE - 1,                                     \
        .meaning = "Password hash (argon2id).", .is_required = true

static const struct column name_columns[] = {COLUMN("name", api_value, text, TEXT, nullptr)};
const struct schema access_name_schema = SCHEMA(api_value, name_columns);

static const struct column id_columns[] = {COLUMN("id", api_value, text, TEXT, nullptr)};
const struct schema access_id_schema = SCHEMA(api_value, id_columns);

static enum api_role role_of(const struct api_value *value)
{
    enum api_role role = API_PUBLIC;
    api_role_from_text(value->text, &role); // already validated
    return role;
}

static bool put_list(struct access_call *call, struct sink *answer)
{
    const struct api_identity *who = call->task.change.who;
    struct access_list list = {call->task.access, call->task.change.now,
                               who->role < API_ADMIN ? who->name : nullptr};
    // A token may have a lower role than its owner, so it does not get the owner's list.
    if (list.owner != nullptr && who->token[0] != '\0')
        return api_problem_set(&call->task.change.problem, 403, nullptr,
                               "A token needs the role admin to list tokens.");
    SINK_PUT(answer, &list);
    return true;
}

static const struct api_parameter add_parameters[] = {
    {PARAMETER_ACCOUNT}, {PARAMETER_ROLE}, {PARAMETER_HASH}};

static bool add_account(struct access_call *call, struct sink *answer)
{
    SINK_PUT(answer, &call->values[0]);
    return access_account_add(call->task.access, &call->task.change, call->values[0].text,
                              role_of(&call->values[1]), call->values[2].text);
}

static const struct api_parameter name_parameters[] = {{PARAMETER_ACCOUNT}};

static const struct api_parameter password_parameters[] = {{PARAMETER_ACCOUNT}, {PARAMETER_HASH}};

static bool set_password(struct access_call *call, struct sink *answer)
{
    struct password_job job = {.is_right = false};
    const char *hash = call->values[1].text;
    if (!password_hash_is_ours(hash))
        return api_problem_set(&call->task.change.problem, 400, "hash",
                               "hash: not an argon2id hash with the limits of this program.");
    snprintf(job.hash, sizeof(job.hash), "%.127s", hash);
    SINK_PUT(answer, &call->values[0]);
    return access_password_end(call->task.access, &call->task.change, call->values[0].text, &job);
}

static const struct api_parameter totp_parameters[] = {
    {PARAMETER_ACCOUNT},
    {"code", API_NAME, .min = 6, .max = TOTP_TYPED_SIZE - 1,
     .meaning = "One-time code of the new secret, which activates it."},
};

struct totp_row {
    const char *name;
    bool is_in_force;
    char secret[TOTP_TEXT_SIZE], uri[TOTP_URI_SIZE];
};

static const struct column totp_columns[] = {
    COLUMN("name", totp_row, name, TEXT, nullptr),
    COLUMN("is_in_force", totp_row, is_in_force, BOOL,
           "True if signing in needs a one-time code from now on."),
    COLUMN("secret", totp_row, secret, TEXT, "New secret in base32; missing when a code was sent.",
           .omit = IF_ZERO),
    COLUMN("uri", totp_row, uri, TEXT,
           "The same as an otpauth URI, for a QR code; missing when a code was sent.",
           .omit = IF_ZERO),
};
static const struct schema totp_schema = SCHEMA(totp_row, totp_columns);

static bool set_totp(struct access_call *call, struct sink *answer)
{
    uint8_t secret[TOTP_SECRET_SIZE];
    struct totp_row row = {.name = call->values[0].text, .is_in_force = call->values[1].is_given};
    if (row.is_in_force) {
        SINK_PUT(answer, &row);
        return access_totp_confirm(call->task.access, &call->task.change, row.name,
                                   call->values[1].text);
    }
    if (!access_totp_begin(call->task.access, &call->task.change, row.name, secret))
        return false;
    totp_secret_write(secret, row.secret);
    totp_uri(secret, row.name, row.uri);
    SINK_PUT(answer, &row);
    sodium_memzero(secret, sizeof(secret));
    sodium_memzero(&row, sizeof(row));
    return true;
}

static const struct api_parameter create_parameters[] = {
    {"label", API_NAME, .min = 1, .max = ACCESS_LABEL_SIZE - 1,
     .meaning = "Purpose of the token, for people.", .is_required = true},
    {PARAMETER_ROLE},
    {"expires_s", API_NUMBER, .max = ACCESS_TOKEN_MAX_S, .number = ACCESS_TOKEN_S,
     .meaning = "Seconds until the token expires; 0: never."},
};

struct new_token {
    char id[17], text[ACCESS_TOKEN_TEXT];
};

static const struct column token_columns[] = {
    COLUMN("id", new_token, id, TEXT, "Id of the token, to revoke it."),
    COLUMN("token", new_token, text, TEXT, "The token itself, shown only once."),
};
static const struct schema token_schema = SCHEMA(new_token, token_columns);

static bool create_token(struct access_call *call, struct sink *answer)
{
    struct new_token token;
    struct access_token_wish wish = {
        .label = call->values[0].text,
        .role = role_of(&call->values[1]),
        .expires_s = (int64_t)call->values[2].number,
    };
    if (!access_token_create(call->task.access, &call->task.change, &wish, token.text))
        return false;
    snprintf(token.id, sizeof(token.id), "%.16s", token.text + sizeof("shoal_") - 1);
    SINK_PUT(answer, &token);
    sodium_memzero(&token, sizeof(token));
    return true;
}

static const struct api_parameter id_parameters[] = {
    {"id", API_NAME, .min = 16, .max = 16, .meaning = "Id of the token: 16 hex digits.",
     .is_required = true},
};

static const struct api_parameter audit_parameters[] = {
    {"limit", API_NUMBER, .min = 1, .max = PAGE_MAX, .number = PAGE,
     .meaning = "Maximum number of entries."},
    {"from", API_NUMBER, .max = API_NUMBER_MAX,
     .meaning = "Number of the first entry on the page; 0: the newest."},
};

// Used by the thread that reads the log.
struct audit_page {
    const struct api_route *route;
    struct audit *audit;
    uint64_t from, limit;
    struct now now;
    struct buffer document;
};

static void read_page(void *files, struct net_call *)
{
    struct audit_page *page = files;
    struct json_writer writer = json_writer_init(&page->document);
    struct sink sink = api_answer_begin(page->route, page->now, &writer, nullptr);
    audit_list(page->audit, page->from, page->limit, &sink);
    json_end_object(&writer);
}

static void free_page(void *files)
{
    struct audit_page *page = files;
    buffer_clear(&page->document);
    free(page);
}

static bool take_page(struct access_task *task)
{
    struct audit_page *page = task->files;
    struct buffer empty = task->document;
    task->document = page->document;
    page->document = empty;
    return true;
}

static void list_audit(struct access *access, struct access_call *call)
{
    struct access_task *task = &call->task;
    struct audit_page *page = memory_new(1, sizeof(*page));
    page->route = &call->action->route;
    page->audit = access_audit(access);
    page->limit = call->values[0].number;
    page->from = call->values[1].number;
    page->now = task->change.now;
    page->document = buffer_init(call->task.document.size_max);
    task->files = page;
    task->read = read_page;
    task->free_files = free_page;
    task->check = take_page;
}

static const struct access_action actions[] = {
    {.route = {.name = "accounts",
               .path = "accounts",
               .role = API_ADMIN,
               .summary = "All accounts.",
               .schema = &access_accounts_schema},
     .run = put_list},
    {.route = {.name = "accounts/add",
               API_PARAMETERS(add_parameters),
               .schema = &access_name_schema},
     .run = add_account},
    {.route = {.name = "accounts/remove",
               .method = HTTP_DELETE,
               .path = "accounts/{name}",
               .role = API_ADMIN,
               .summary = "Remove an account.",
               .doc =
                   "Its sessions end and its tokens are revoked. The last admin cannot be removed.",
               API_PARAMETERS(name_parameters),
               .schema = &access_name_schema,
               .problems = {404, 409}},
     .change = access_account_remove},
    {.route = {.name = "accounts/password",
               API_PARAMETERS(password_parameters),
               .schema = &access_name_schema},
     .run = set_password},
    {.route = {.name = "accounts/totp",
               .method = HTTP_POST,
               .path = "accounts/{name}/totp",
               .role = API_VIEWER,
               .summary = "Set up one-time codes: for the own account, or for any as admin.",
               .doc =
                   "Without a code, the answer has a new secret. With a code of that secret, "
                   "signing in needs one from then on. To replace the own secret, remove it first.",
               API_PARAMETERS(totp_parameters),
               .schema = &totp_schema,
               .problems = {404, 409}},
     .run = set_totp},
    {.route = {.name = "accounts/totp-remove",
               API_PARAMETERS(name_parameters),
               .schema = &access_name_schema},
     .change = access_totp_remove},
    {.route = {.name = "tokens",
               .path = "tokens",
               .role = API_VIEWER,
               .summary = "The own tokens, or all as admin, without their secrets.",
               .schema = &access_tokens_schema},
     .run = put_list},
    {.route = {.name = "tokens/create",
               .method = HTTP_POST,
               .path = "tokens",
               .role = API_VIEWER,
               .summary = "Create a token; only this answer contains it.",
               .doc = "Its role is at most that of the own account.",
               API_PARAMETERS(create_parameters),
               .schema = &token_schema,
               .problems = {409}},
     .run = create_token},
    {.route = {.name = "tokens/revoke",
               .method = HTTP_DELETE,
               .path = "tokens/{id}",
               .role = API_VIEWER,
               .summary = "Revoke an own token, or any as admin.",
               API_PARAMETERS(id_parameters),
               .schema = &access_id_schema,
               .problems = {404}},
     .change = access_token_revoke},
    {.route = {.name = "audit",
               .path = "audit",
               .role = API_ADMIN,
               .summary = "Audit log, the newest entry first.",
               API_PARAMETERS(audit_parameters),
               .schema = &audit_schema}},
};

const struct api_route *access_action_route(size_t i)
{
    return i < sizeof(actions) / sizeof(actions[0]) ? &actions[i].route : nullptr;
}

static bool write_answer(struct access_task *task)
{
    struct access_call *call = (struct access_call *)task;
    struct json_writer writer = json_writer_init(&task->document);
    const struct access_action *action = call->action;
    const char *name = call->values[0].text;
    struct sink sink = api_answer_begin(&action->route, task->change.now, &writer, nullptr);
    if (action->change != nullptr)
        SINK_PUT(&sink, &call->values[0]);
    if (action->change != nullptr ? !action->change(task->access, &task->change, name)
                                  : !action->run(call, &sink))
        return false;
    json_end_object(&writer);
    return true;
}

struct access_call *access_call_new(const struct access_action *action,
                                    const struct api_identity *who, struct now now)
{
    struct access_call *call = access_task_new(sizeof(*call), who, now);
    call->action = action;
    return call;
}

void access_call_run(struct access *access, struct access_call *call)
{
    call->task.check = write_answer;
    if (call->action->run == nullptr && call->action->change == nullptr)
        list_audit(access, call);
    access_task_run(access, &call->task);
}

struct access_call *access_call_read(struct json_value line, struct now now)
{
    struct api_identity owner = access_local();
    for (size_t i = 0; i < sizeof(actions) / sizeof(actions[0]); i++) {
        if (!json_text_equals(json_get(line, "command"), actions[i].route.name))
            continue;
        struct access_call *call = access_call_new(&actions[i], &owner, now);
        (void)api_route_read_line(&actions[i].route, line, call->values,
                                  &call->task.change.problem);
        return call;
    }
    return nullptr;
}
