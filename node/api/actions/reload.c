// The action "config/reload" reads the configuration file and the environment again, with the
// original arguments. An invalid configuration changes nothing. A valid one changes all keys that
// config/table.c marks as reloadable; the answer lists the others. A key that the node cannot apply
// keeps its old value. Certificates and the cryptographic keys of Stratum V2 are read again, too.
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include "node/api/accounts/owner_history.h"
#include "node/base/memory.h"
#include "node/config/table.h"
#include "node/io/pool/earlier.h"
#include "node/io/pool/value.h"
#include "node/io/net/proxy.h"
#include "node/notify/notify.h"
#include "node/api/actions/http_port.h"
#include "node/api/actions/table.h"
#include "node/api/documents/document.h"
#include "node/api/traces/exporter.h"
#include "node/mining/miners/handshakes.h"
#include "node/mining/upgrade/upgrade.h"

struct reload_keys {
    char data[CONFIG_TEXT_SIZE]; // of the running configuration
    enum private_file result;
    struct v2_keys fresh;
    struct error error;
};

struct reload_files {
    int argc;
    const char *const *argv;
    char config_file[CONFIG_TEXT_SIZE]; // of the running configuration
    struct config fresh;
    struct pool running_pool;
    struct error pool_problem; // why the next start would refuse the pool of `fresh`
    struct certificate_files certificate;
    struct reload_keys keys;
    struct api_problem problem;
};

// A pipe, as from `--config <(command)`, is already empty, or blocks until it has a writer.
static bool can_be_read_again(const char *key, const char *path, struct api_problem *problem)
{
    struct stat status;
    if (path[0] == '\0' || stat(path, &status) != 0 || !S_ISFIFO(status.st_mode))
        return true;
    return api_problem_set(problem, 409, nullptr,
                           "Nothing was changed: %s: \"%.300s\" is a pipe, which can be read only "
                           "once. Use a regular file to reload.",
                           key, path);
}

static bool read_config(struct reload_files *files)
{
    struct error error;
    const struct config *fresh = &files->fresh;
    struct api_problem *problem = &files->problem;
    if (!can_be_read_again("config", files->config_file, problem))
        return false;
    if (!config_read(files->argc, files->argv, &files->fresh, &error))
        return api_problem_set(problem, 409, nullptr, "Nothing was changed: %s", error.text);
    return can_be_read_again("http-tls-cert", fresh->http_tls_cert, problem) &&
           can_be_read_again("http-tls-key", fresh->http_tls_key, problem);
}

static void read_files(void *data, struct net_call *)
{
    struct reload_files *files = data;
    struct reload_keys *keys = &files->keys;
    struct pool pool;
    struct error ignored;
    if (!read_config(files))
        return;
    if (pool_value_read(files->fresh.pool, &pool, &ignored) &&
        !hash_equal(&pool.id, &files->running_pool.id))
        (void)pool_earlier_check_change(&files->fresh, &files->running_pool, &pool,
                                        &files->pool_problem);
    certificate_files_read(&files->certificate, &files->fresh);
    keys->result = v2_keys_read(keys->data, nullptr, &keys->fresh, &keys->error);
}

static void free_files(void *data)
{
    struct reload_files *files = data;
    certificate_files_clear(&files->certificate);
    sodium_memzero(&files->fresh, sizeof(files->fresh));
    sodium_memzero(&files->keys, sizeof(files->keys));
    free(files);
}

void action_read_config(struct operation *operation)
{
    const struct node_actions *actions = operation->actions;
    struct reload_files *files = memory_new(1, sizeof(*files));
    files->argc = actions->argc;
    files->argv = actions->argv;
    files->running_pool = *actions->core->pool;
    snprintf(files->config_file, sizeof(files->config_file), "%s", actions->config->config_file);
    snprintf(files->keys.data, sizeof(files->keys.data), "%s", actions->config->data);
    operation->task.files = files;
    operation->task.read = read_files;
    operation->task.free_files = free_files;
}

// An invalid configuration was read only up to its error. A proxy in that part counts, but its
// absence proves nothing, because a later line may set one.
void action_note_proxy(const struct operation *operation)
{
    const struct reload_files *files = operation->task.files;
    bool has_proxy = files->fresh.proxy[0] != '\0';
    if (has_proxy || files->problem.status == 0)
        net_proxy_await(operation->actions->core->loop, has_proxy);
}

static bool check(struct operation *operation)
{
    const struct reload_files *files = operation->task.files;
    struct api_problem *problem = &operation->task.change.problem;
    action_note_proxy(operation);
    *problem = files->problem;
    if (problem->status != 0)
        return false;
    operation->task.change.settings =
        owner_history_hash(&files->fresh, operation->actions->core->pool);
    // New seeds, pools and receivers would otherwise be contacted without the new proxy.
    return strcmp(files->fresh.proxy, operation->actions->config->proxy) == 0 ||
           api_problem_set(problem, 409, nullptr,
                           "Nothing was changed: proxy has another value, and open connections "
                           "would keep their way. Restart the node.");
}

#define PARTS_COUNT (CONFIG_DASHBOARD + 1)

struct reload {
    struct node_actions *actions;
    const struct config *fresh;
    const struct certificate_files *certificate;
    const char *pool_problem;
    struct config *before;
    bool has_news[PARTS_COUNT];
    struct error problems[PARTS_COUNT]; // empty: applied
    struct error certificate_problem;
    const char *v2_file; // key file that has changed or was refused; nullptr: none
    struct error v2_problem;
};

// Applies the configuration to one part of the node.
static bool apply_part(const struct reload *reload, enum config_reload part, struct error *error)
{
    struct node_actions *actions = reload->actions;
    switch (part) {
    case CONFIG_RESTART:
        break;
    case CONFIG_AT_ONCE:
        log_set_level(actions->core->log, actions->config->log_level);
        mining_configure(actions->mining);
        if (memcmp(&reload->before->seed, &actions->config->seed, sizeof(struct config_list)) != 0)
            swarm_configure(actions->mining->swarm);
        if (actions->notify != nullptr)
            notify_configure(actions->notify, actions->config);
        if (actions->sources->exporter != nullptr)
            exporter_configure(actions->sources->exporter, actions->config);
        break;
    case CONFIG_DAEMONS:
        return mining_open_daemons(actions->mining, COIN_OWN, error);
    case CONFIG_AUX_DAEMONS:
        return mining_open_daemons(actions->mining, COIN_AUX, error);
    case CONFIG_LISTENERS:
        miners_set_limits(&actions->mining->miners);
        miners_close_listeners(&actions->mining->miners);
        return miners_listen(&actions->mining->miners, error);
    case CONFIG_DASHBOARD:
        return http_port_begin_change(actions->http_port, reload->before, reload->certificate,
                                      error);
    }
    return true;
}

static void note_part(void *context, const char *key)
{
    struct reload *reload = context;
    reload->has_news[config_row_find(key)->reload] = true;
}

static void change_part(struct reload *reload, enum config_reload part)
{
    struct node_actions *actions = reload->actions;
    struct error error = {};
    config_copy_part(actions->config, reload->fresh, part);
    if (apply_part(reload, part, &error))
        return;
    reload->problems[part] = error;
    config_copy_part(actions->config, reload->before, part);
    // A failed change leaves daemons and dashboard running, but it has closed the old Stratum
    // ports. Reopen them.
    if (part == CONFIG_LISTENERS && !apply_part(reload, part, &error))
        log_event(actions->core->log, LOG_ERROR, "config",
                  "Stratum ports closed, miners cannot connect", LOG_TEXT("reason", error.text));
}

struct changed_key {
    const char *key, *name, *problem;
    bool needs_restart;
};

static const struct column key_columns[] = {
    COLUMN("key", changed_key, key, TEXT,
           "Identifies the key; it stays the same if the key is renamed. For the keys of Stratum "
           "V2, the name of a file."),
    COLUMN("name", changed_key, name, TEXT, "Name in the configuration file and flags."),
    COLUMN("needs_restart", changed_key, needs_restart, BOOL,
           "True if the change takes effect at the next start."),
    COLUMN("problem", changed_key, problem, TEXT,
           "Why the change was not applied; null: applied, or it needs a restart.",
           .null = IF_ZERO),
};
static const struct schema key_schema = SCHEMA(changed_key, key_columns);

static void put_key(struct sink *sink, const char *name, bool needs_restart, const char *problem)
{
    struct changed_key row = {config_row_key(config_row_find(name)), name, problem, needs_restart};
    SINK_PUT(sink, &row);
}

struct key_report {
    const struct reload *reload;
    struct sink *sink;
};

// Logs a changed key, and puts it into the answer.
static void report_key(void *context, const char *key)
{
    const struct key_report *report = context;
    const struct reload *reload = report->reload;
    enum config_reload part = config_row_find(key)->reload;
    const char *problem =
        strcmp(key, "pool") == 0 ? reload->pool_problem : reload->problems[part].text;
    bool needs_restart = part == CONFIG_RESTART && problem[0] == '\0';
    const char *event = needs_restart        ? "changed, needs a restart"
                        : problem[0] != '\0' ? "not changed"
                                             : "changed";
    if (strcmp(key, "config") == 0)
        return;
    log_event(reload->actions->core->log, strcmp(event, "changed") == 0 ? LOG_INFO : LOG_WARN,
              "config", event, LOG_TEXT("key", key), LOG_TEXT("reason", problem));
    put_key(report->sink, key, needs_restart, problem);
}

static void change(struct reload *reload)
{
    // Also resets log-level, which can be changed at run time.
    *reload->before = *reload->actions->config;
    config_compare(reload->before, reload->fresh, note_part, reload);
    for (size_t part = CONFIG_AT_ONCE; part < PARTS_COUNT; part++) {
        if (reload->has_news[part])
            change_part(reload, (enum config_reload)part);
    }
}

// Reloads the TLS certificate even if its settings are unchanged: the files may have new content.
static void renew_certificate(struct reload *reload)
{
    struct node_actions *actions = reload->actions;
    struct error error;
    if (reload->has_news[CONFIG_DASHBOARD] ||
        http_port_set_certificate(actions->http_port, reload->certificate, &error))
        return;
    log_event(actions->core->log, LOG_ERROR, "http", "certificate not reloaded, the old one stays",
              LOG_TEXT("reason", error.text));
    reload->certificate_problem = error;
}

// Checks the reloaded keys of Stratum V2. A new certificate must be valid now. The one in use is
// accepted even outside its validity period, because the status already reports that.
static bool check_v2_keys(const struct reload_keys *keys, const struct handshakes_view *present,
                          struct wall_time now, struct error *error)
{
    const struct v2_certificate *fresh = &keys->fresh.certificate.sent;
    if (keys->result == PRIVATE_FILE_MISSING && present->certificate == nullptr)
        return error_set(error, "the file is missing; restore a copy, or restart the node: it then "
                                "creates a new key, which miners with Stratum V2 need in their "
                                "settings");
    if (keys->result == PRIVATE_FILE_MISSING)
        return error_set(error, "the certificate and " V2_SERVER_KEY_FILE_NAME
                                " are missing in the data directory; restore copies of both");
    if (keys->result == PRIVATE_FILE_FAILED)
        return error_set(error, "%s", keys->error.text);
    return keys->fresh.place == V2_AUTHORITY_ON_NODE ||
           (present->certificate != nullptr &&
            v2_certificate_equal(fresh, &present->certificate->sent)) ||
           v2_keys_check_time(fresh, now, error);
}

static void renew_v2_keys(struct reload *reload, const struct reload_keys *keys)
{
    const struct node_core *core = reload->actions->core;
    struct handshakes *handshakes = reload->actions->mining->miners.handshakes;
    const struct handshakes_view present = handshakes_view(handshakes);
    // Ignore a missing authority key: a node that could not save it has logged that at its start.
    // Report it after keys were refused, though, because the status then tells the operator that a
    // reload names the cause.
    if (handshakes == nullptr || (keys->result == PRIVATE_FILE_MISSING &&
                                  present.certificate == nullptr && !present.has_refused_keys))
        return;
    bool is_on_node = keys->fresh.place == V2_AUTHORITY_ON_NODE;
    if (!check_v2_keys(keys, &present, net_loop_now(core->loop).wall, &reload->v2_problem)) {
        is_on_node = is_on_node && present.certificate == nullptr;
        handshakes_refuse_keys(handshakes);
        log_event(core->log, LOG_ERROR, "stratum",
                  "keys for Stratum V2 not reloaded, the old ones stay",
                  LOG_TEXT("reason", reload->v2_problem.text));
    } else if (handshakes_set_keys(handshakes, &keys->fresh)) {
        log_event(core->log, LOG_INFO, "stratum", "keys for Stratum V2 reloaded",
                  LOG_TEXT("authority", handshakes_view(handshakes).authority));
    } else {
        return;
    }
    reload->v2_file = is_on_node ? AUTHORITY_FILE_NAME : V2_CERTIFICATE_FILE_NAME;
}

static void put_changed(struct sink *sink, const void *parent)
{
    const struct reload *reload = parent;
    config_compare(reload->before, reload->fresh, report_key, &(struct key_report){reload, sink});
    if (error_is_set(&reload->certificate_problem))
        put_key(sink, "http-tls-cert", false, reload->certificate_problem.text);
    if (reload->v2_file != nullptr) {
        struct changed_key row = {reload->v2_file, reload->v2_file, reload->v2_problem.text, false};
        SINK_PUT(sink, &row);
    }
}

struct warning_row {
    const char *text;
};

static const struct column warning_columns[] = {
    COLUMN(nullptr, warning_row, text, TEXT, nullptr),
};
static const struct schema warning_schema =
    SCHEMA(warning_row, warning_columns, .shape = SCHEMA_VALUE);

static void put_warnings(struct sink *sink, const void *parent)
{
    const struct config *fresh = ((const struct reload *)parent)->fresh;
    for (size_t i = 0; i < fresh->warnings.count; i++) {
        struct warning_row row = {fresh->warnings.items[i].text};
        SINK_PUT(sink, &row);
    }
}

static const struct column reload_columns[] = {
    LIST("changed", put_changed, key_schema, "Keys whose value changed."),
    LIST("warnings", put_warnings, warning_schema,
         "Warnings about the configuration, as at the start."),
};
static const struct schema reload_schema = SCHEMA(reload, reload_columns);

static void apply(struct operation *operation, struct sink *answer)
{
    struct node_actions *actions = operation->actions;
    const struct reload_files *files = operation->task.files;
    struct reload reload = {.actions = actions,
                            .fresh = &files->fresh,
                            .certificate = &files->certificate,
                            .pool_problem = files->pool_problem.text};
    reload.before = memory_new(1, sizeof(*reload.before));
    change(&reload);
    // The value is unchanged, but it may now come from another configuration layer.
    config_copy_key(actions->config, &files->fresh, "proxy");
    renew_certificate(&reload);
    renew_v2_keys(&reload, &files->keys);
    SINK_PUT(answer, &reload);
    memory_free_secret(reload.before, sizeof(*reload.before));
    upgrade_outdate(actions->upgrade);
    log_plain(actions->core->log, LOG_INFO, "config", "configuration reloaded");
}

void action_apply_config(struct node_actions *actions, const struct config *fresh,
                         const struct certificate_files *certificate, struct error *problem)
{
    struct reload reload = {.actions = actions, .fresh = fresh, .certificate = certificate};
    reload.before = memory_new(1, sizeof(*reload.before));
    change(&reload);
    for (size_t part = 0; part < PARTS_COUNT; part++) {
        if (error_is_set(&reload.problems[part]))
            *problem = reload.problems[part];
    }
    memory_free_secret(reload.before, sizeof(*reload.before));
    upgrade_outdate(actions->upgrade);
}

const struct action action_config_reload = {
    .route = {.name = "config/reload",
              .method = HTTP_POST,
              .path = "config/reload",
              .role = API_OPERATOR,
              .summary = "Reload the configuration.",
              .doc = "A wrong configuration changes nothing and is answered with 409.",
              .changes_store = true,
              .schema = &reload_schema,
              .problems = {409}},
    .prepare = action_read_config,
    .check = check,
    .apply = apply,
};
