#include "node/api/server/web_login.h"
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/accounts/access_task.h"
#include "node/api/routing/parameter.h"
#include "node/api/server/dashboard.h"
#include "node/api/server/web_server.h"
#include "node/base/memory.h"
#include "node/io/net/lane.h"

#define ROUTES_COUNT 5

// Waiting and running. One at a time is hashed: each takes 50 to 100 ms and 64 MiB.
#define PASSWORDS_MAX 4

struct web_login {
    struct node_dashboard *dashboard;
    struct net_lane *passwords;
    struct api_route routes[ROUTES_COUNT];
};

// A request that waits for its password job and then runs as a task.
struct waiting_login {
    struct access_task task;
    struct node_dashboard *dashboard;
    bool is_secure;
    struct access_login attempt; // its job also serves the two other routes
    char name[ACCESS_NAME_SIZE];
    enum api_role role;
    struct access_session session;
    const char *document; // the answer's; NULL: "session", with a cookie
};

static void begin(const char *document, struct now now, struct http_reply *reply,
                  struct json_writer *writer)
{
    http_reply_keep_back(reply);
    json_writer_init(writer, reply->text);
    json_begin_object(writer, NULL);
    json_write_text(writer, "document", document);
    json_write_i64(writer, "now", wall_seconds(now.wall));
}

static void write_session(const struct api_identity *who, const char *csrf, struct now now,
                          struct http_reply *reply)
{
    struct json_writer writer;
    begin("session", now, reply, &writer);
    json_write_text(&writer, "role", api_role_text(who->role));
    json_write_text(&writer, "name", who->name);
    json_write_text(&writer, "token", who->token[0] != '\0' ? who->token : NULL);
    json_write_text(&writer, "csrf", csrf);
    json_end_object(&writer);
}

static void set_cookie(struct http_reply *reply, const char *id, int64_t age_s, bool is_secure)
{
    snprintf(reply->set_cookie, sizeof(reply->set_cookie),
             ACCESS_COOKIE "=%s; Path=/; HttpOnly; SameSite=Strict; Max-Age=%lld%s", id,
             (long long)age_s, is_secure ? "; Secure" : "");
}

static void fill_login(void *context, struct http_reply *reply)
{
    const struct waiting_login *held = context;
    struct now now = net_loop_now(held->dashboard->loop);
    struct json_writer writer;
    if (held->task.change.problem.status != 0) {
        api_problem_reply(&held->task.change.problem, reply);
    } else if (held->document == NULL) {
        set_cookie(reply, held->session.id, ACCESS_SESSION_MAX_S, held->is_secure);
        write_session(&held->session.identity, held->session.csrf, now, reply);
    } else {
        begin(held->document, now, reply, &writer);
        json_write_text(&writer, "name", held->name);
        json_end_object(&writer);
    }
}

static void on_login_answer(struct access_task *task)
{
    web_server_answer(task->caller.context, task->caller.ticket, fill_login, task);
}

static bool check_enter(struct access_task *task);

static void run_password(void *data, struct net_call *call)
{
    struct waiting_login *held = data;
    (void)call;
    password_job_run(&held->attempt.job);
}

static void free_held(void *data)
{
    struct waiting_login *held = data;
    access_task_free(&held->task);
}

// The change is made even if the client has disconnected.
static void on_password(void *context, void *data)
{
    struct waiting_login *held = data;
    struct access_task *task = &held->task;
    (void)context;
    struct access *access = held->dashboard->access;
    task->change.now = net_loop_now(held->dashboard->loop);
    if (task->check != check_enter ||
        access_login_is_right(access, &held->attempt, task->change.now)) {
        access_task_run(access, task);
        return;
    }
    // Refused at once: strangers cause it, and tasks may have to wait for the disk.
    (void)check_enter(task);
    on_login_answer(task);
    access_task_free(task);
}

// Origin has the scheme that the browser uses, even if a proxy terminates TLS.
static bool is_by_tls(const struct http_request *request)
{
    return request->is_secure || strncmp(request->fields[HTTP_ORIGIN], "https://", 8) == 0;
}

static struct waiting_login *held_new(const struct web_login *login, const struct api_call *call)
{
    struct waiting_login *held = access_task_new(sizeof(*held), &call->identity, call->now);
    held->task.caller = (struct access_caller){
        .answer = on_login_answer, .context = login->dashboard, .ticket = call->request->ticket};
    held->dashboard = login->dashboard;
    held->is_secure = is_by_tls(call->request);
    return held;
}

static void refuse(struct waiting_login *held, const struct api_problem *problem,
                   struct http_reply *reply)
{
    api_problem_reply(problem, reply);
    access_task_free(&held->task);
}

// Takes ownership of `held`.
static void hold(const struct web_login *login, struct waiting_login *held,
                 struct http_reply *reply)
{
    struct api_problem full = {.status = 429, .retry_after_s = 1};
    snprintf(full.detail, sizeof(full.detail),
             "The node is busy checking passwords. Try again in a second.");
    const struct net_task task = {
        .run = run_password, .done = on_password, .free_data = free_held, .data = held};
    reply->is_held = net_lane_submit(login->passwords, &task);
    if (!reply->is_held)
        refuse(held, &full, reply);
}

static void answer_who(void *context, const struct api_call *call, struct http_reply *reply)
{
    const struct web_login *login = context;
    write_session(&call->identity,
                  access_session_csrf(login->dashboard->access, call->identity.session), call->now,
                  reply);
}

#define NAME_MEMBER                                                                                \
    {                                                                                              \
        {"name", API_NAME, 1, ACCESS_NAME_SIZE - 1, 0, NULL, "Name of the account."}, true         \
    }
#define PASSWORD_MEMBER(meaning)                                                                   \
    {                                                                                              \
        {"password", API_NAME, 1, PASSWORD_SIZE_MAX, 0, NULL, meaning}, true                       \
    }

static const struct api_member enter_members[] = {
    NAME_MEMBER,
    PASSWORD_MEMBER("Password of the account."),
    {{"code", API_NAME, 6, 6, 0, NULL, "One-time code, if the account uses them."}, false},
};

static bool check_enter(struct access_task *task)
{
    const struct waiting_login *held = (const struct waiting_login *)task;
    return access_login_end(held->dashboard->access, &task->change, &held->attempt);
}

static void begin_session(struct access_task *task)
{
    struct waiting_login *held = (struct waiting_login *)task;
    if (task->change.problem.status == 0)
        access_session_begin(held->dashboard->access, &held->attempt, task->change.now,
                             &held->session);
}

static void answer_enter(void *context, const struct api_call *call, struct http_reply *reply)
{
    const struct web_login *login = context;
    struct api_value values[3];
    struct api_problem problem;
    struct api_body body = {enter_members, 3, NULL};
    struct waiting_login *held = held_new(login, call);
    held->task.check = check_enter;
    held->task.saved = begin_session;
    bool is_read = api_body_read(&body, call->body, values, &problem);
    struct access_attempt attempt = {values[0].text, values[1].text, values[2].text,
                                     call->identity.address};
    if (is_read && access_login_begin(login->dashboard->access, &attempt, call->now, &held->attempt,
                                      &problem)) {
        held->task.who = access_login_identity(&held->attempt);
        hold(login, held, reply);
    } else {
        refuse(held, &problem, reply);
    }
    sodium_memzero(values, sizeof(values));
}

static void answer_leave(void *context, const struct api_call *call, struct http_reply *reply)
{
    struct web_login *login = context;
    struct access_change change = {.who = &call->identity, .now = call->now};
    struct api_identity nobody = {.role = API_PUBLIC};
    if (access_session_end(login->dashboard->access, &change))
        write_session(&nobody, "", call->now, reply);
    else
        api_problem_reply(&change.problem, reply);
    set_cookie(reply, "", 0, is_by_tls(call->request));
}

static const struct api_member add_members[] = {
    NAME_MEMBER,
    {{"role", API_WORD, 0, 0, 0, "viewer operator admin", "Role to give."}, true},
    PASSWORD_MEMBER("Password, 10 to 128 bytes."),
};

static bool check_add(struct access_task *task)
{
    const struct waiting_login *held = (const struct waiting_login *)task;
    const char *hash = held->attempt.job.hash;
    if (hash[0] == '\0') // argon2id needs 64 MiB
        return api_problem_set(&task->change.problem, 503, NULL,
                               "Nothing was changed: out of memory.");
    return access_account_add(held->dashboard->access, &task->change, held->name, held->role, hash);
}

static bool begin_add(struct waiting_login *held, const struct api_value *values,
                      struct api_problem *problem)
{
    const char *wrong = password_wrong(values[2].text);
    snprintf(held->name, sizeof(held->name), "%.32s", values[0].text);
    api_role_from_text(values[1].text, &held->role);
    snprintf(held->attempt.job.fresh, sizeof(held->attempt.job.fresh), "%.128s", values[2].text);
    return wrong == NULL || api_problem_set(problem, 400, "password",
                                            "password: it %s. Use 10 to 128 bytes.", wrong);
}

static void answer_add(void *context, const struct api_call *call, struct http_reply *reply)
{
    struct api_value values[3];
    struct api_problem problem;
    struct api_body body = {add_members, 3, NULL};
    struct waiting_login *held = held_new(context, call);
    held->task.check = check_add;
    held->document = "accounts/add";
    if (api_body_read(&body, call->body, values, &problem) && begin_add(held, values, &problem))
        hold(context, held, reply);
    else
        refuse(held, &problem, reply);
    sodium_memzero(values, sizeof(values));
}

static const struct api_parameter name_parameter = {
    "name", API_NAME, 1, ACCESS_NAME_SIZE - 1, 0, NULL, "Name of the account."};
static const struct api_member password_members[] = {
    PASSWORD_MEMBER("New password, 10 to 128 bytes."),
    {{"old", API_NAME, 1, PASSWORD_SIZE_MAX, 0, NULL,
      "Current password; needed to change the own one."},
     false},
};

static bool check_password(struct access_task *task)
{
    const struct waiting_login *held = (const struct waiting_login *)task;
    return access_password_end(held->dashboard->access, &task->change, held->name,
                               &held->attempt.job);
}

static void answer_password(void *context, const struct api_call *call, struct http_reply *reply)
{
    const struct web_login *login = context;
    struct api_value values[2];
    struct api_body body = {password_members, 2, NULL};
    struct waiting_login *held = held_new(login, call);
    struct access_change *change = &held->task.change;
    held->task.check = check_password;
    held->document = "accounts/password";
    snprintf(held->name, sizeof(held->name), "%.32s", call->values[0].text);
    bool is_read = api_body_read(&body, call->body, values, &change->problem);
    struct access_password_wish wish = {held->name, values[1].text, values[0].text};
    if (is_read &&
        access_password_begin(login->dashboard->access, change, &wish, &held->attempt.job))
        hold(login, held, reply);
    else
        refuse(held, &change->problem, reply);
    sodium_memzero(values, sizeof(values));
}

struct web_login *web_login_new(struct node_dashboard *dashboard, struct web_server *web)
{
    static const struct api_route routes[] = {
        {.method = HTTP_GET, .path = "session", .answer = answer_who, .is_open = true},
        {.method = HTTP_POST,
         .path = "session",
         .has_body = true,
         .answer = answer_enter,
         .is_open = true},
        {.method = HTTP_DELETE, .path = "session", .answer = answer_leave, .is_open = true},
        {.method = HTTP_POST,
         .path = "accounts",
         .role = API_ADMIN,
         .has_body = true,
         .answer = answer_add},
        {.method = HTTP_PUT,
         .path = "accounts/{name}/password",
         .role = API_VIEWER,
         .has_body = true,
         .parameters = &name_parameter,
         .parameters_count = 1,
         .answer = answer_password},
    };
    struct web_login *login = memory_new(1, sizeof(*login));
    login->dashboard = dashboard;
    login->passwords = net_lane_new(&(struct net_lane_options){
        .loop = dashboard->loop, .load_max = PASSWORDS_MAX, .is_low_priority = true});
    _Static_assert(sizeof(routes) == sizeof(login->routes), "ROUTES_COUNT");
    for (size_t i = 0; i < ROUTES_COUNT; i++) {
        login->routes[i] = routes[i];
        login->routes[i].context = login;
    }
    web_server_add(web, login->routes, ROUTES_COUNT);
    return login;
}

void web_login_free(struct web_login *login)
{
    if (login == NULL)
        return;
    (void)net_lane_free(login->passwords, NET_LANE_FOREVER);
    free(login);
}
