#include "node/setup/setup.h"
#include <ctype.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/api/routing/rate.h"
#include "node/api/settings/ports.h"
#include "node/base/memory.h"
#include "node/io/pool/kept.h"
#include "node/io/pool/value.h"
#include "node/config/table.h"
#include "node/io/certificate.h"
#include "node/api/server/web_files.h"
#include "node/api/server/web_restore.h"
#include "node/io/http/server.h"
#include "node/io/net/interfaces.h"
#include "node/io/net/log_output.h"
#include "node/io/net/service.h"
#include "node/io/net/lane.h"
#include "node/io/start_failure.h"
#include "node/setup/notice.h"
#include "node/setup/task.h"
#include "sharechain/pool/anchor.h"

#define BODY_SIZE_MAX  (2 * LIMIT_POOL_FILE_SIZE + 16384)
#define REPLY_SIZE_MAX 65536
#define HELD_MS        120000 // a task makes up to 30 calls to a daemon
#define LEAVE_AFTER_MS 500    // the page gets its last answer first
#define STOP_WAIT_MS   1000   // for a task that is saving; others may wait for a silent server
#define CODE_LETTERS   "ABCDEFGHJKLMNPQRSTUVWXYZ23456789"
#define CODE_SIZE      8              // 40 bits; the server answers 50 requests a second at most
#define CODE_TEXT_SIZE 65             // of setup-code, with the final zero
#define CODE_MIN       8              // letters and digits of setup-code
#define LISTEN_DEFAULT "0.0.0.0:8080" // for browsers in the home network

struct setup {
    const struct config *config;
    struct config *served;    // a copy, whose http_listen is the address of the page
    struct setup_start start; // with that copy
    struct log_output *output;
    struct log *log; // of the output
    struct env env;
    struct net_loop *loop;
    struct net_service *service;
    struct http_server *http;
    struct api_rate *rate;
    struct web_files *files;
    struct net_lane *jobs;
    struct net_timer *leave;
    struct setup_notice *notice;
    struct web_restore *restore;
    char code[CODE_TEXT_SIZE]; // normalised
    struct error failure;      // of the start
    bool is_complete, is_stopped;
};

// A task with the request that waits for it.
struct waiting_request {
    struct setup_task *task;
    uint64_t ticket;
};

bool setup_is_needed(const struct config *config)
{
    return config->setup && !config_is_complete(config);
}

static void held_free(void *data)
{
    struct waiting_request *held = data;
    setup_task_free(held->task);
    free(held);
}

static void run(void *data, struct net_call *)
{
    struct waiting_request *held = data;
    setup_task_run(held->task);
}

static void on_done(void *context, void *data)
{
    struct setup *setup = context;
    struct waiting_request *held = data;
    struct buffer text = buffer_init(REPLY_SIZE_MAX);
    struct http_reply reply = http_reply_init(&text);
    if (setup_task_answer(held->task, &reply)) {
        setup->is_complete = true;
        net_timer_start(setup->leave, mono_after(net_loop_now(setup->loop).mono, LEAVE_AFTER_MS));
    }
    http_server_answer(setup->http, held->ticket, &reply);
    buffer_clear(&text);
    held_free(held);
}

static void answer_task(struct setup *setup, enum setup_task_kind kind,
                        const struct http_request *request, struct http_reply *reply)
{
    struct setup_task *task =
        setup_task_new(kind, &setup->start, (struct text_span){request->body, request->body_size},
                       net_loop_now(setup->loop).wall);
    if (task == nullptr) {
        setup_task_refuse("The request is not valid JSON.", reply);
        return;
    }
    // These quick tasks bypass the lane, because the page requests them while the operator types,
    // perhaps during a test of the daemon.
    if (kind == SETUP_INVITATION || kind == SETUP_HASHRATE) {
        setup_task_run(task);
        (void)setup_task_answer(task, reply);
        setup_task_free(task);
        return;
    }
    struct waiting_request *held = memory_new(1, sizeof(*held));
    *held = (struct waiting_request){task, request->ticket};
    const struct net_task job = {
        .run = run, .done = on_done, .free_data = held_free, .context = setup, .data = held};
    reply->is_held = !setup->is_complete && net_lane_submit(setup->jobs, &job);
    if (reply->is_held)
        return;
    setup_task_refuse("The node is busy with another request. Try again.", reply);
    held_free(held);
}

// Keeps letters and digits, as capitals, so that a code can be typed with spaces or dashes. Returns
// their number; `out` is filled up with zeros.
static size_t normalise_code(const char *text, char out[CODE_TEXT_SIZE])
{
    size_t size = 0;
    memset(out, 0, CODE_TEXT_SIZE);
    for (; *text != '\0' && size + 1 < CODE_TEXT_SIZE; text++) {
        if (isalnum((unsigned char)*text))
            out[size++] = (char)toupper((unsigned char)*text);
    }
    return size;
}

static bool has_code(const struct setup *setup, const struct http_request *request)
{
    static const char scheme[] = "Bearer ";
    char code[CODE_TEXT_SIZE];
    const char *authorization = request->fields[HTTP_AUTHORIZATION];
    if (strncmp(authorization, scheme, sizeof(scheme) - 1) != 0)
        return false;
    normalise_code(authorization + sizeof(scheme) - 1, code);
    return sodium_memcmp(code, setup->code, sizeof(code)) == 0;
}

static void answer_restore(struct setup *setup, const struct http_request *request,
                           struct http_reply *reply)
{
    struct api_call call = {
        .request = request, .route = &web_restore_route, .identity = {.name = "setup page"}};
    snprintf(call.identity.address, sizeof(call.identity.address), "%s", request->address);
    if (api_call_read(&call, reply))
        web_restore_answer(setup->restore, &call, reply);
    api_call_clear(&call);
}

static void answer_post(struct setup *setup, const struct http_request *request,
                        struct http_reply *reply)
{
    static const struct {
        const char *path;
        enum setup_task_kind task;
    } tasks[] = {{"/setup/find", SETUP_FIND},         {"/setup/test", SETUP_TEST},
                 {"/setup/proxy", SETUP_PROXY},       {"/setup/invitation", SETUP_INVITATION},
                 {"/setup/hashrate", SETUP_HASHRATE}, {"/setup/finish", SETUP_FINISH},
                 {"/setup/account", SETUP_ACCOUNT}};
    if (!has_code(setup, request)) {
        http_reply_fail(reply, 401, "code", "The code is wrong.");
        return;
    }
    if (strcmp(request->path, "/setup/restore") == 0) {
        answer_restore(setup, request, reply);
        return;
    }
    for (size_t i = 0; i < sizeof(tasks) / sizeof(tasks[0]); i++) {
        if (strcmp(request->path, tasks[i].path) == 0) {
            answer_task(setup, tasks[i].task, request, reply);
            return;
        }
    }
    reply->status = 404;
}

static void on_request(void *context, const struct http_request *request, struct http_reply *reply)
{
    struct setup *setup = context;
    if (request->method == HTTP_POST) {
        answer_post(setup, request, reply);
        return;
    }
    const char *path = strcmp(request->path, "/") == 0 ? "/setup.html" : request->path;
    if (web_files_answer(setup->files, path, request, reply))
        return;
    if (strcmp(path, "/livez") == 0) {
        write_text(reply->text, "alive\n");
        return;
    }
    reply->status = strcmp(path, "/readyz") == 0 || strcmp(path, "/healthz") == 0 ? 503 : 404;
    write_text(reply->text, "not ready: open the page / in a browser to set up this node\n");
}

static bool is_in_time(void *context, const struct http_request *request, struct mono_time now)
{
    return api_rate_take(context, request->address, now);
}

static void on_leave(void *context, struct now)
{
    struct setup *setup = context;
    net_loop_stop(setup->loop);
}

static void on_signal(void *context, enum net_signal which)
{
    struct setup *setup = context;
    if (which == NET_SIGNAL_HANGUP)
        return;
    setup->is_stopped = true;
    net_loop_stop(setup->loop);
}

// The code as it is shown: "ABCD-2345". False if the configured one is too short.
static bool choose_code(struct setup *setup, char shown[CODE_SIZE + 2])
{
    const char *given = setup->config->setup_code;
    size_t size = 0;
    for (size_t i = 0; i < CODE_SIZE; i++) {
        shown[size++] = CODE_LETTERS[randombytes_uniform(sizeof(CODE_LETTERS) - 1)];
        if (i == CODE_SIZE / 2 - 1)
            shown[size++] = '-';
    }
    shown[size] = '\0';
    return normalise_code(given[0] == '\0' ? shown : given, setup->code) >= CODE_MIN;
}

static const char *refuse_restore(void *context)
{
    const struct setup *setup = context;
    return setup->is_complete ? "The setup has ended. Restore the backup in Settings." : nullptr;
}

static void on_restored(void *context)
{
    struct setup *setup = context;
    setup->is_complete = true;
    net_timer_start(setup->leave, mono_after(net_loop_now(setup->loop).mono, LEAVE_AFTER_MS));
}

static void open_restore(struct setup *setup, const char *address)
{
    setup->restore = web_restore_new(&(struct web_restore_options){.loop = setup->loop,
                                                                   .log = setup->log,
                                                                   .http = setup->http,
                                                                   .config = setup->config,
                                                                   .argc = setup->start.argc,
                                                                   .argv = setup->start.argv,
                                                                   .setup_address = address,
                                                                   .refusal = refuse_restore,
                                                                   .restart = on_restored,
                                                                   .context = setup});
}

// nullptr with an error.
static struct http_server *open_server(struct setup *setup, const char *address,
                                       struct tls_identity *identity, struct error *error)
{
    const struct config *config = setup->config;
    struct http_server_options options = {
        .address = address,
        .identity = identity,
        .is_home_only = identity == nullptr && !config->http_plain,
        .names_count = config->http_host.count,
        .body_size_max = BODY_SIZE_MAX,
        .reply_size_max = REPLY_SIZE_MAX,
        .held_ms = HELD_MS,
        .handler = on_request,
        .limiter = is_in_time,
        .limiter_context = setup->rate,
        .context = setup,
        .log = setup->log,
    };
    for (size_t i = 0; i < config->http_host.count; i++)
        options.names[i] = config->http_host.items[i];
    return http_server_open(setup->loop, &options, error);
}

// Chooses the address of the page. If another program uses the default port, or a port that was set
// in the browser, a free port is used instead: the owner could not change it without the page.
static void choose_address(struct setup *setup)
{
    struct config *served = setup->served;
    enum config_layer layer = served->given[config_row_index(config_row_find("http-listen"))];
    bool is_default = layer == CONFIG_LAYER_DEFAULT || served->http_listen[0] == '\0';
    if (is_default)
        strncpy(served->http_listen, LISTEN_DEFAULT, sizeof(served->http_listen));
    uint16_t port = is_default || layer == CONFIG_LAYER_SETUP
                        ? settings_ports_find_free(served, SETTINGS_PORT_HTTP)
                        : 0;
    if (port != 0)
        settings_ports_replace(served, SETTINGS_PORT_HTTP, port);
}

static void write_url(const struct setup *setup, bool is_secure, char url[CONFIG_TEXT_SIZE])
{
    char host[IP_TEXT_SIZE] = "127.0.0.1";
    const char *address = setup->served->http_listen;
    struct ip own = net_interfaces_own_ip(setup->loop);
    bool is_any = strncmp(address, "0.0.0.0:", 8) == 0;
    if (own.family == IP_V4)
        ip_to_text(&own, host);
    snprintf(url, CONFIG_TEXT_SIZE, "http%s://%s%.900s/", is_secure ? "s" : "", is_any ? host : "",
             is_any ? address + 7 : address);
}

static bool listen_at(struct setup *setup, const char *code)
{
    const struct config *config = setup->config;
    char url[CONFIG_TEXT_SIZE];
    struct error reason;
    choose_address(setup);
    const char *address = setup->served->http_listen;
    struct certificate_files files = {.identity = nullptr};
    certificate_files_read(&files, config);
    bool is_secure = files.identity != nullptr;
    reason = files.error;
    bool is_listening_tried = !error_is_set(&files.error);
    if (is_listening_tried)
        setup->http = open_server(setup, address, files.identity, &reason);
    certificate_files_clear(&files);
    if (setup->http == nullptr) {
        setup->failure = reason;
        return is_listening_tried && config_error_name_key(config, "http-listen", &setup->failure);
    }
    write_url(setup, is_secure, url);
    log_event(
        setup->log, LOG_INFO, "setup", "open this page in a browser to set up the node",
        LOG_TEXT("url", url), LOG_TEXT("code", code),
        LOG_TEXT("from_other_devices", "use the address of this machine, if it is another one"));
    open_restore(setup, address);
    setup->notice = setup_notice_open(config->data, url, code, setup->start.warning.text);
    return true;
}

static bool open_all(struct setup *setup)
{
    char code[CODE_SIZE + 2];
    setup->loop = net_loop_new();
    if (setup->loop == nullptr || !net_env_init(&setup->env, setup->log) ||
        !net_loop_catch_signals(setup->loop, on_signal, setup))
        return error_set(&setup->failure, "no event loop");
    setup->rate = api_rate_new(&setup->env);
    setup->files = web_files_new();
    setup->jobs = net_lane_new(&(struct net_lane_options){.loop = setup->loop, .load_max = 1});
    setup->leave = net_timer_new(setup->loop, on_leave, setup);
    if (!choose_code(setup, code))
        return error_set(&setup->failure, "setup-code has fewer than 8 letters and digits");
    if (!listen_at(setup, setup->config->setup_code[0] == '\0' ? code : "that of setup-code"))
        return false;
    setup->service = net_service_new(setup->loop, setup->log,
                                     "waiting for the first start in a "
                                     "browser; the log shows its code");
    return true;
}

// An invalid pool in the configuration stops the start, and so does one that the store refuses. The
// page could not fix that, because the configuration overrides the page's choice.
static bool check_pool(struct setup *setup)
{
    struct pool pool, *stored = &setup->start.stored;
    struct error error;
    const struct config *config = setup->config;
    pool_kept_read_active(config->data, stored);
    if (pool_value_read(config->pool, &pool, &error) && pool_anchor_check(&pool, &error))
        return hash_is_zero(&stored->id) || hash_equal(&stored->id, &pool.id) ||
               pool_earlier_check_change(config, stored, &pool, &setup->failure);
    if (config_layer_of(config, "pool") > CONFIG_LAYER_SETUP)
        return error_set(&setup->failure, "pool: %s", error.text);
    if (hash_is_zero(&stored->id))
        return true;
    error_set(
        &setup->start.warning,
        "This node's data belongs to a pool (%s), but the setting \"pool\" is missing. To "
        "continue there, use an invitation to that pool, or restore \"pool\" and, in a private "
        "pool, \"secret\".%s",
        stored->chain != nullptr ? stored->name : "name unknown",
        stored->chain != nullptr ? " If you choose another pool, the node keeps this one's data."
                                 : "");
    log_event(setup->log, LOG_WARN, "setup", "pool setting lost",
              LOG_TEXT("what_to_do", setup->start.warning.text));
    return true;
}

// A second process would take the next free port, and both pages would write the same settings.
static bool check_alone(struct setup *setup)
{
    char notice[SETUP_NOTICE_SIZE];
    return !setup_notice_read(setup->config->data, notice) ||
           error_set(&setup->failure,
                     "another process already serves the setup page for %.300s; \"shoal status\" "
                     "shows its address and code",
                     setup->config->data);
}

bool setup_run(const struct config *config, int argc, const char *const *argv,
               struct error *failure)
{
    struct setup setup = {.config = config, .served = memory_copy(config, sizeof(*config))};
    setup.start = (struct setup_start){.config = setup.served, .argc = argc, .argv = argv};
    // The code must be in the log, whatever its level.
    enum log_level level = config->log_level < LOG_INFO ? LOG_INFO : config->log_level;
    setup.output = log_output_new(STDERR_FILENO, level, config->log_form);
    setup.log = log_output_log(setup.output);
    bool is_open = check_alone(&setup) && check_pool(&setup) && open_all(&setup);
    if (is_open) {
        start_failure_remove(config->data);
        net_loop_run(setup.loop);
    } else {
        *failure = setup.failure;
        log_event(setup.log, LOG_ERROR, "setup", "cannot start", LOG_TEXT("reason", failure->text));
    }
    setup_notice_close(setup.notice);
    web_restore_free(setup.restore);
    http_server_close(setup.http);
    net_timer_free(setup.leave);
    net_service_free(setup.service);
    // A task uses only its own data, but must finish saving before the node starts.
    (void)net_lane_free(setup.jobs, setup.is_stopped ? STOP_WAIT_MS : NET_LANE_FOREVER);
    net_loop_free(setup.loop);
    web_files_free(setup.files);
    api_rate_free(setup.rate);
    log_output_free(setup.output);
    memory_free_secret(setup.served, sizeof(*setup.served));
    return setup.is_complete && !setup.is_stopped;
}
