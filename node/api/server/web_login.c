#include "node/api/server/web_login.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/accounts/access_task.h"
#include "node/api/actions/access.h"
#include "node/api/server/dashboard.h"
#include "node/api/server/web_server.h"
#include "node/base/memory.h"
#include "node/base/addresses/url.h"
#include "node/io/net/lane.h"

// Limit on waiting and running password jobs. One runs at a time, and takes 50 to 100 ms and 64
// MiB.
#define PASSWORDS_MAX 4

struct web_login {
    struct node_dashboard *dashboard;
    struct net_lane *passwords;
};

// Where the browser sends the session cookie.
struct cookie_scope {
    char path[112];
    bool is_secure;
};

// A request that waits for its password job and then runs as a task.
struct waiting_login {
    struct access_task task;
    struct node_dashboard *dashboard;
    struct cookie_scope scope;
    // Its password job is also used to add an account, change a password or remove a second factor.
    struct access_login attempt;
    struct api_value name; // of the account that is added or changed
    enum api_role role;
    struct access_session session;
    const struct api_route *route;
};

static void write_answer(const struct api_route *route, struct now now, const void *row,
                         struct http_reply *reply)
{
    http_reply_keep_back(reply);
    struct json_writer writer = json_writer_init(reply->text);
    struct sink sink = api_answer_begin(route, now, &writer, nullptr);
    sink_put(&sink, row, route->schema->row_size);
    json_end_object(&writer);
}

struct session_answer {
    const char *role, *name, *token, *csrf;
    bool has_totp;
};

static const struct column session_columns[] = {
    COLUMN("role", session_answer, role, TEXT, "Each role includes the rights of those before it.",
           .words = "public viewer operator admin", .ref = "Role"),
    COLUMN("name", session_answer, name, TEXT,
           "Name of the account; empty without a session or token."),
    COLUMN("token", session_answer, token, TEXT,
           "Id of the token that the request used; null: none.", .null = IF_ZERO),
    COLUMN("csrf", session_answer, csrf, TEXT,
           "Value for the header X-Shoal-Csrf; empty without a session."),
    COLUMN("has_totp", session_answer, has_totp, BOOL, "True if signing in needs a one-time code."),
};
static const struct schema session_schema =
    SCHEMA(session_answer, session_columns, .name = "Session");

static void write_session(const struct node_dashboard *dashboard, const struct api_route *route,
                          const struct api_identity *who, const char *csrf,
                          struct http_reply *reply)
{
    struct now now = net_loop_now(dashboard->loop);
    struct session_answer row = {api_role_text(who->role), who->name, who->token, csrf,
                                 access_has_totp(dashboard->access, who->name)};
    write_answer(route, now, &row, reply);
}

// A proxy may serve the dashboard below a path, beside other programs that must not get the cookie.
// Origin has the scheme that the browser uses, even if that proxy terminates TLS.
static struct cookie_scope cookie_scope_of(const struct http_request *request)
{
    const char *base = request->fields[HTTP_BASE];
    struct cookie_scope scope = {
        .path = "/",
        .is_secure = request->is_secure || url_has_scheme(request->fields[HTTP_ORIGIN], "https"),
    };
    size_t size = 0;
    while (base[size] > ' ' && base[size] <= '~' && base[size] != ';')
        size++;
    if (base[0] == '/' && base[size] == '\0' && size < sizeof(scope.path))
        memcpy(scope.path, base, size + 1);
    return scope;
}

static void set_cookie(struct http_reply *reply, const char *id, int age_s,
                       const struct cookie_scope *scope)
{
    snprintf(reply->set_cookie, sizeof(reply->set_cookie),
             ACCESS_COOKIE "=%.64s; Path=%s; HttpOnly; SameSite=Strict; Max-Age=%d%s", id,
             scope->path, age_s, scope->is_secure ? "; Secure" : "");
}

static void fill_login(void *context, struct http_reply *reply)
{
    const struct waiting_login *held = context;
    struct now now = net_loop_now(held->dashboard->loop);
    if (held->task.change.problem.status != 0) {
        api_problem_reply(&held->task.change.problem, reply);
    } else if (held->route->schema == &session_schema) {
        set_cookie(reply, held->session.id, ACCESS_SESSION_MAX_S, &held->scope);
        write_session(held->dashboard, held->route, &held->session.identity, held->session.csrf,
                      reply);
    } else {
        write_answer(held->route, now, &held->name, reply);
    }
}

static void on_login_answer(struct access_task *task)
{
    web_server_answer(task->caller.context, task->caller.ticket, fill_login, task);
}

static bool check_enter(struct access_task *task);

static void run_password(void *data, struct net_call *)
{
    struct waiting_login *held = data;
    password_job_run(&held->attempt.job);
}

static void free_held(void *data)
{
    struct waiting_login *held = data;
    access_task_free(&held->task);
}

// The change is made even if the client has disconnected.
static void on_password(void *, void *data)
{
    struct waiting_login *held = data;
    struct access_task *task = &held->task;
    struct access *access = held->dashboard->access;
    task->change.now = net_loop_now(held->dashboard->loop);
    if (task->check != check_enter ||
        access_login_is_right(access, &held->attempt, task->change.now)) {
        access_task_run(access, task);
        return;
    }
    // Refuse a wrong login without queuing a task: any stranger can send one, and tasks may have to
    // wait for the disk.
    (void)check_enter(task);
    on_login_answer(task);
    access_task_free(task);
}

static struct waiting_login *held_new(const struct web_login *login, const struct api_call *call)
{
    struct waiting_login *held = access_task_new(sizeof(*held), &call->identity, call->now);
    held->task.caller = (struct access_caller){
        .answer = on_login_answer, .context = login->dashboard, .ticket = call->request->ticket};
    held->route = call->route;
    held->dashboard = login->dashboard;
    held->scope = cookie_scope_of(call->request);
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
    error_set(&full.detail, "The node is busy checking passwords. Try again in a second.");
    const struct net_task task = {
        .run = run_password, .done = on_password, .free_data = free_held, .data = held};
    reply->is_held = net_lane_submit(login->passwords, &task);
    if (!reply->is_held)
        refuse(held, &full, reply);
}

static void answer_who(void *context, const struct api_call *call, struct http_reply *reply)
{
    const struct web_login *login = context;
    write_session(login->dashboard, call->route, &call->identity,
                  access_session_csrf(login->dashboard->access, call->identity.session), reply);
}

#define PARAMETER_PASSWORD(text)                                                                   \
    "password", API_NAME, .min = 1, .max = PASSWORD_SIZE_MAX, .meaning = (text), .is_required = true

static const struct api_parameter enter_parameters[] = {
    {PARAMETER_ACCOUNT},
    {PARAMETER_PASSWORD("Password of the account.")},
    {"code", API_NAME, .min = 6, .max = TOTP_TYPED_SIZE - 1,
     .meaning = "One-time code, if the account uses them."},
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
    const struct api_value *values = call->values;
    struct api_problem problem;
    struct waiting_login *held = held_new(login, call);
    held->task.check = check_enter;
    held->task.saved = begin_session;
    struct access_attempt attempt = {values[0].text, values[1].text, values[2].text,
                                     call->identity.address};
    if (access_login_begin(login->dashboard->access, &attempt, call->now, &held->attempt,
                           &problem)) {
        held->task.who = access_login_identity(&held->attempt);
        hold(login, held, reply);
    } else {
        refuse(held, &problem, reply);
    }
}

static void answer_leave(void *context, const struct api_call *call, struct http_reply *reply)
{
    struct web_login *login = context;
    struct access_change change = {.who = &call->identity, .now = call->now};
    struct api_identity nobody = {.role = API_PUBLIC};
    if (access_session_end(login->dashboard->access, &change))
        write_session(login->dashboard, call->route, &nobody, "", reply);
    else
        api_problem_reply(&change.problem, reply);
    struct cookie_scope scope = cookie_scope_of(call->request);
    set_cookie(reply, "", 0, &scope);
}

static const struct api_parameter add_parameters[] = {
    {PARAMETER_ACCOUNT},
    {PARAMETER_ROLE},
    {PARAMETER_PASSWORD("Password, 10 to 128 bytes.")},
};

static bool check_add(struct access_task *task)
{
    const struct waiting_login *held = (const struct waiting_login *)task;
    const char *hash = held->attempt.job.hash;
    if (hash[0] == '\0') // argon2id needs 64 MiB
        return api_problem_set(&task->change.problem, 503, nullptr,
                               "Nothing was changed: out of memory.");
    return access_account_add(held->dashboard->access, &task->change, held->name.text, held->role,
                              hash);
}

static bool begin_add(struct waiting_login *held, const struct api_value *values,
                      struct api_problem *problem)
{
    const char *wrong = password_wrong(values[2].text);
    held->name = values[0];
    api_role_from_text(values[1].text, &held->role);
    snprintf(held->attempt.job.fresh, sizeof(held->attempt.job.fresh), "%.128s", values[2].text);
    return wrong == nullptr || api_problem_set(problem, 400, "password", "password: it %s.", wrong);
}

static void answer_add(void *context, const struct api_call *call, struct http_reply *reply)
{
    const struct api_value *values = call->values;
    struct api_problem problem;
    struct waiting_login *held = held_new(context, call);
    held->task.check = check_add;
    if (begin_add(held, values, &problem))
        hold(context, held, reply);
    else
        refuse(held, &problem, reply);
}

static const struct api_parameter password_parameters[] = {
    {PARAMETER_ACCOUNT},
    {PARAMETER_PASSWORD("New password, 10 to 128 bytes.")},
    {"old", API_NAME, .min = 1, .max = PASSWORD_SIZE_MAX,
     .meaning = "Current password; needed to change the own one."},
};

static bool check_password(struct access_task *task)
{
    const struct waiting_login *held = (const struct waiting_login *)task;
    return access_password_end(held->dashboard->access, &task->change, held->name.text,
                               &held->attempt.job);
}

static void answer_password(void *context, const struct api_call *call, struct http_reply *reply)
{
    const struct web_login *login = context;
    const struct api_value *values = call->values;
    struct waiting_login *held = held_new(login, call);
    struct access_change *change = &held->task.change;
    held->task.check = check_password;
    held->name = values[0];
    struct access_password_wish wish = {held->name.text, values[2].text, values[1].text};
    if (access_password_begin(login->dashboard->access, change, &wish, &held->attempt.job))
        hold(login, held, reply);
    else
        refuse(held, &change->problem, reply);
}

static const struct api_parameter totp_parameters[] = {
    {PARAMETER_ACCOUNT},
    {"password", API_NAME, .min = 1, .max = PASSWORD_SIZE_MAX, .meaning = "Current password."},
    {"code", API_NAME, .min = 6, .max = TOTP_TYPED_SIZE - 1,
     .meaning = "One-time code that was not used before."},
};

static bool check_totp_remove(struct access_task *task)
{
    const struct waiting_login *held = (const struct waiting_login *)task;
    return access_totp_remove_end(held->dashboard->access, &task->change, held->name.text,
                                  &held->attempt.job, held->attempt.code);
}

static void answer_totp_remove(void *context, const struct api_call *call, struct http_reply *reply)
{
    const struct web_login *login = context;
    const struct api_value *values = call->values;
    struct waiting_login *held = held_new(login, call);
    struct access_change *change = &held->task.change;
    held->task.check = check_totp_remove;
    held->name = values[0];
    snprintf(held->attempt.code, sizeof(held->attempt.code), "%.*s", TOTP_TYPED_SIZE - 1,
             values[2].text);
    if (access_totp_remove_begin(login->dashboard->access, change, held->name.text, values[1].text,
                                 &held->attempt.job))
        hold(login, held, reply);
    else
        refuse(held, &change->problem, reply);
}

static const struct login_route {
    struct api_route route;
    api_answer *answer;
} routes[] = {
    {.route = {.name = "session",
               .path = "session",
               .is_open = true,
               .summary = "Account and role of the request.",
               .schema = &session_schema},
     .answer = answer_who},
    {.route = {.name = "session",
               .method = HTTP_POST,
               .path = "session",
               .is_open = true,
               .id = "session_enter",
               .summary = "Sign in and set the session cookie.",
               .doc = "A 401 does not say which of name, password and code is wrong. After too "
                      "many attempts the answer is 429 with Retry-After.",
               API_PARAMETERS(enter_parameters),
               .schema = &session_schema,
               .problems = {401}},
     .answer = answer_enter},
    {.route = {.name = "session",
               .method = HTTP_DELETE,
               .path = "session",
               .is_open = true,
               .id = "session_leave",
               .summary = "Sign out.",
               .schema = &session_schema,
               .problems = {401}},
     .answer = answer_leave},
    {.route = {.name = "accounts/add",
               .method = HTTP_POST,
               .path = "accounts",
               .role = API_ADMIN,
               .summary = "Add an account.",
               .doc = "Names have 1 to 32 of the characters a-z 0-9 . _ - and begin with a letter "
                      "or digit.",
               API_PARAMETERS(add_parameters),
               .schema = &access_name_schema,
               .problems = {409}},
     .answer = answer_add},
    {.route = {.name = "accounts/password",
               .method = HTTP_PUT,
               .path = "accounts/{name}/password",
               .role = API_VIEWER,
               .summary = "Change a password: the own one, or any as admin.",
               .doc = "All other sessions of the account end. Its tokens stay valid.",
               API_PARAMETERS(password_parameters),
               .schema = &access_name_schema,
               .problems = {404}},
     .answer = answer_password},
    {.route = {.name = "accounts/totp-remove",
               .method = HTTP_DELETE,
               .path = "accounts/{name}/totp",
               .role = API_VIEWER,
               .summary = "Remove one-time codes: of the own account, or of any as admin.",
               .doc = "For the own account, the body must have the password or a code.",
               API_PARAMETERS(totp_parameters),
               .schema = &access_name_schema,
               .problems = {404, 409}},
     .answer = answer_totp_remove},
};

const struct api_route *web_login_route(size_t i)
{
    return i < sizeof(routes) / sizeof(routes[0]) ? &routes[i].route : nullptr;
}

struct web_login *web_login_new(struct node_dashboard *dashboard, struct api_router *router)
{
    struct web_login *login = memory_new(1, sizeof(*login));
    login->dashboard = dashboard;
    login->passwords = net_lane_new(&(struct net_lane_options){
        .loop = dashboard->loop, .load_max = PASSWORDS_MAX, .is_low_priority = true});
    for (size_t i = 0; i < sizeof(routes) / sizeof(routes[0]); i++)
        api_router_add(router, &routes[i].route, routes[i].answer, login);
    return login;
}

void web_login_free(struct web_login *login)
{
    if (login == nullptr)
        return;
    (void)net_lane_free(login->passwords, NET_LANE_FOREVER);
    free(login);
}
