#include "node/api/actions/access_action.h"
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"

#define PAGE     50
#define PAGE_MAX 500
#define EXACT    (UINT64_C(1) << 53) // the largest number that all JSON readers preserve

#define MEMBERS(array) .members = (array), .members_count = sizeof(array) / sizeof((array)[0])
#define NAME_MEMBER                                                                                \
    {                                                                                              \
        {"name", API_NAME, 1, ACCESS_NAME_SIZE - 1, 0, NULL, "Name of the account."}, true         \
    }
#define HASH_MEMBER                                                                                \
    {                                                                                              \
        {"hash", API_NAME, 1, PASSWORD_HASH_SIZE - 1, 0, NULL, "Password hash (argon2id)."}, true  \
    }
#define ROLE_MEMBER                                                                                \
    {                                                                                              \
        {"role", API_WORD, 0, 0, 0, "viewer operator admin", "Role to give."}, true                \
    }

static void begin(const char *name, struct now now, struct json_writer *answer)
{
    json_begin_object(answer, NULL);
    json_write_text(answer, "document", name);
    json_write_i64(answer, "now", wall_seconds(now.wall));
}

static enum api_role role_of(const struct api_value *value)
{
    enum api_role role = API_PUBLIC;
    api_role_from_text(value->text, &role); // already validated
    return role;
}

static bool list_accounts(struct access_call *call, struct json_writer *answer)
{
    access_write_accounts(call->task.access, answer);
    return true;
}

static const struct api_member add_members[] = {NAME_MEMBER, ROLE_MEMBER, HASH_MEMBER};

static bool add_account(struct access_call *call, struct json_writer *answer)
{
    json_write_text(answer, "name", call->values[0].text);
    return access_account_add(call->task.access, &call->task.change, call->values[0].text,
                              role_of(&call->values[1]), call->values[2].text);
}

static const struct api_member name_members[] = {NAME_MEMBER};

static const struct api_member password_members[] = {NAME_MEMBER, HASH_MEMBER};

static bool set_password(struct access_call *call, struct json_writer *answer)
{
    struct password_job job = {.is_right = false};
    const char *hash = call->values[1].text;
    if (!password_hash_is_ours(hash))
        return api_problem_set(&call->task.change.problem, 400, "hash",
                               "hash: not an argon2id hash with the limits of this program.");
    snprintf(job.hash, sizeof(job.hash), "%.127s", hash);
    json_write_text(answer, "name", call->values[0].text);
    return access_password_end(call->task.access, &call->task.change, call->values[0].text, &job);
}

static const struct api_member totp_members[] = {
    NAME_MEMBER,
    {{"code", API_NAME, 6, 6, 0, NULL, "One-time code of the new secret, which activates it."},
     false},
};

static bool set_totp(struct access_call *call, struct json_writer *answer)
{
    uint8_t secret[TOTP_SECRET_SIZE];
    char text[TOTP_TEXT_SIZE], uri[TOTP_URI_SIZE];
    const char *name = call->values[0].text;
    bool is_confirmed = call->values[1].is_given;
    json_write_text(answer, "name", name);
    json_write_bool(answer, "is_in_force", is_confirmed);
    if (is_confirmed)
        return access_totp_confirm(call->task.access, &call->task.change, name,
                                   call->values[1].text);
    if (!access_totp_begin(call->task.access, &call->task.change, name, secret))
        return false;
    totp_secret_write(secret, text);
    totp_uri(secret, name, uri);
    json_write_text(answer, "secret", text);
    json_write_text(answer, "uri", uri);
    sodium_memzero(secret, sizeof(secret));
    sodium_memzero(text, sizeof(text));
    sodium_memzero(uri, sizeof(uri));
    return true;
}

static bool list_tokens(struct access_call *call, struct json_writer *answer)
{
    access_write_tokens(call->task.access, call->task.change.now, answer);
    return true;
}

static const struct api_member create_members[] = {
    {{"label", API_NAME, 1, ACCESS_LABEL_SIZE - 1, 0, NULL, "Purpose of the token, for people."},
     true},
    ROLE_MEMBER,
    {{"expires_s", API_NUMBER, 0, ACCESS_TOKEN_MAX_S, ACCESS_TOKEN_S, NULL,
      "Seconds until the token expires; 0: never."},
     false},
};

static bool create_token(struct access_call *call, struct json_writer *answer)
{
    char text[ACCESS_TOKEN_TEXT], id[17];
    struct access_token_wish wish = {
        .label = call->values[0].text,
        .role = role_of(&call->values[1]),
        .expires_s = (int64_t)call->values[2].number,
    };
    if (!access_token_create(call->task.access, &call->task.change, &wish, text))
        return false;
    snprintf(id, sizeof(id), "%.16s", text + sizeof("shoal_") - 1);
    json_write_text(answer, "id", id);
    json_write_text(answer, "token", text);
    sodium_memzero(text, sizeof(text));
    return true;
}

static const struct api_member id_members[] = {
    {{"id", API_NAME, 16, 16, 0, NULL, "Id of the token: 16 hex digits."}, true},
};

static const struct api_member audit_members[] = {
    {{"limit", API_NUMBER, 1, PAGE_MAX, PAGE, NULL, "Maximum number of entries."}, false},
    {{"from", API_NUMBER, 0, EXACT, 0, NULL,
      "Number of the first entry on the page; 0: the newest."},
     false},
};

// Used by the thread that reads the log.
struct audit_page {
    struct audit *audit;
    uint64_t from, limit;
    struct now now;
    struct buffer document;
};

static void read_page(void *files, struct net_call *call)
{
    struct audit_page *page = files;
    struct json_writer writer;
    (void)call;
    json_writer_init(&writer, &page->document);
    begin("audit", page->now, &writer);
    audit_list(page->audit, page->from, page->limit, &writer);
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
    page->audit = access_audit(access);
    page->limit = call->values[0].number;
    page->from = call->values[1].number;
    page->now = task->change.now;
    buffer_init(&page->document, call->task.document.size_max);
    task->files = page;
    task->read = read_page;
    task->free_files = free_page;
    task->check = take_page;
}

static const struct access_action actions[] = {
    {.name = "accounts", .path = "accounts", .role = API_ADMIN, .run = list_accounts},
    {.name = "accounts/add", MEMBERS(add_members), .run = add_account},
    {.name = "accounts/remove",
     .method = HTTP_DELETE,
     .path = "accounts/{name}",
     .role = API_ADMIN,
     MEMBERS(name_members),
     .change = access_account_remove},
    {.name = "accounts/password", MEMBERS(password_members), .run = set_password},
    {.name = "accounts/totp",
     .method = HTTP_POST,
     .path = "accounts/{name}/totp",
     .role = API_VIEWER,
     MEMBERS(totp_members),
     .has_secret = true,
     .run = set_totp},
    {.name = "accounts/totp-remove",
     .method = HTTP_DELETE,
     .path = "accounts/{name}/totp",
     .role = API_VIEWER,
     MEMBERS(name_members),
     .change = access_totp_remove},
    {.name = "tokens", .path = "tokens", .role = API_ADMIN, .run = list_tokens},
    {.name = "tokens/create",
     .method = HTTP_POST,
     .path = "tokens",
     .role = API_VIEWER,
     MEMBERS(create_members),
     .has_secret = true,
     .run = create_token},
    {.name = "tokens/revoke",
     .method = HTTP_DELETE,
     .path = "tokens/{id}",
     .role = API_VIEWER,
     MEMBERS(id_members),
     .change = access_token_revoke},
    {.name = "audit",
     .method = HTTP_GET,
     .path = "audit",
     .role = API_ADMIN,
     MEMBERS(audit_members)},
};

const struct access_action *access_action_get(size_t i)
{
    return i < sizeof(actions) / sizeof(actions[0]) ? &actions[i] : NULL;
}

static bool write_answer(struct access_task *task)
{
    struct access_call *call = (struct access_call *)task;
    struct json_writer writer;
    json_writer_init(&writer, &task->document);
    const struct access_action *action = call->action;
    const char *name = call->values[0].text;
    begin(action->name, task->change.now, &writer);
    if (action->change != NULL)
        json_write_text(&writer, action->members[0].row.name, name);
    if (action->change != NULL ? !action->change(task->access, &task->change, name)
                               : !action->run(call, &writer))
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
    if (call->action->run == NULL && call->action->change == NULL)
        list_audit(access, call);
    access_task_run(access, &call->task);
}

struct access_call *access_call_read(struct json_value line, struct now now)
{
    const struct access_action *action;
    struct api_identity owner = access_local();
    for (size_t i = 0; (action = access_action_get(i)) != NULL; i++) {
        if (json_text_equals(json_get(line, "command"), action->name))
            break;
    }
    struct access_call *call = action == NULL ? NULL : access_call_new(action, &owner, now);
    if (call == NULL)
        return NULL;
    struct api_body body = {action->members, action->members_count, "command"};
    (void)api_body_read(&body, line, call->values, &call->task.change.problem);
    return call;
}
