// `shoal node`: reads configuration and pool file, creates log, event loop and node, and runs them
// until a signal arrives.
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "node/api/backup/upload.h"
#include "node/api/backup/replacement.h"
#include "node/cli/command/line.h"
#include "node/client/node_client.h"
#include "node/io/data_store.h"
#include "node/io/start_check.h"
#include "node/io/start_failure.h"
#include "node/io/start_mark.h"
#include "node/config/setup.h"
#include "node/io/net/log_output.h"
#include "node/io/net/service.h"
#include "node/io/net/tcp.h"
#include "node/node.h"
#include "node/api/actions/action.h"
#include "node/setup/notice.h"
#include "node/setup/setup.h"
#include "node/mining/upgrade/takeover.h"

// Open files besides miner connections: daemons, store, log, peers, dashboard, control socket.
#define FILES_RESERVED 192

struct program {
    struct command_line *line; // its arguments are read again by reloads
    struct pool pool;
    struct log_output *output;
    struct log *log; // of the output
    struct net_loop *loop;
    struct node *node;
    struct takeover *takeover; // nullptr unless it continues for a running process
    bool is_restart;           // the same process had a node before
    bool wants_restart;
};

// Saves why the start failed, for `shoal status`. Nothing is saved if another node runs on this
// data directory or a live upgrade has failed, because the running node is not affected.
static void save_failure(const struct program *program, const char *reason)
{
    char notice[SETUP_NOTICE_SIZE];
    struct error ignored;
    const char *data = program->line->config.data;
    if (program->takeover != nullptr || setup_notice_read(data, notice))
        return;
    struct node_client *client = node_client_open(data, &ignored);
    if (client == nullptr)
        start_failure_save(data, reason);
    node_client_close(client);
}

// For a failure before the log exists. Returns the status.
static int fail_early(const struct program *program, int status, const struct error *error)
{
    save_failure(program, error->text);
    command_fail(status, "%s", error->text);
    return status;
}

static int fail_start(const struct program *program, const char *reason)
{
    log_event(program->log, LOG_ERROR, "node", "cannot start", LOG_TEXT("reason", reason));
    save_failure(program, reason);
    return EXIT_FAILED;
}

// EXIT_OK, or the status after an error, which has been reported.
static int read_all(struct program *program)
{
    struct error error;
    struct command_line *line = program->line;
    if (!config_read(line->argc, line->argv, &line->config, &error))
        return fail_early(program, EXIT_MISUSED, &error);
    if (start_check_read_pool(&line->config, &program->pool, &error))
        return EXIT_OK;
    return fail_early(program, EXIT_FAILED, &error);
}

static void log_start(struct program *program)
{
    const struct config *config = &program->line->config;
    char pool_id[65];
    hash_to_hex(&program->pool.id, pool_id);
    log_event(program->log, LOG_INFO, "node", "starting", LOG_TEXT("version", SHOAL_VERSION),
              LOG_TEXT("pool", program->pool.name), LOG_TEXT("pool_id", pool_id),
              LOG_TEXT("chain", program->pool.chain->name), LOG_TEXT("data", config->data));
    for (size_t i = 0; i < config->warnings.count; i++)
        log_event(program->log, LOG_WARN, "config", "suspicious configuration value",
                  LOG_TEXT("what", config->warnings.items[i].text));
    size_t files_max = net_open_files_max();
    if (files_max < (size_t)config->stratum_connections + FILES_RESERVED)
        log_event(program->log, LOG_WARN, "config",
                  "limit of open files is too low for stratum-connections",
                  LOG_U64("open_files", files_max),
                  LOG_U64("stratum_connections", config->stratum_connections),
                  LOG_TEXT("what_to_do",
                           "raise the limit (ulimit -n, LimitNOFILE of systemd) or "
                           "lower stratum-connections; further channels of Stratum V2 "
                           "need no files"));
    size_t backlog_max = net_backlog_max();
    if (backlog_max < config->stratum_connections)
        log_event(program->log, LOG_WARN, "config",
                  "system limit delays miners that reconnect at the same time",
                  LOG_U64("somaxconn", backlog_max),
                  LOG_U64("stratum_connections", config->stratum_connections),
                  LOG_TEXT("what_to_do",
                           "set net.core.somaxconn to 65535 with sysctl, then restart "
                           "the node"));
}

static void on_signal(void *context, enum net_signal which)
{
    struct program *program = context;
    switch (which) {
    case NET_SIGNAL_INTERRUPT:
    case NET_SIGNAL_TERMINATE:
        net_service_notify("STOPPING=1\nSTATUS=asking miners to reconnect");
        node_stop(program->node);
        return;
    case NET_SIGNAL_HANGUP:
        node_reload(program->node);
        return;
    }
}

// Exits without cleaning up. The new process now owns the sockets and the store, and closing them
// here would end its connections.
static void on_replaced(void *context)
{
    struct program *program = context;
    log_plain(program->log, LOG_INFO, "node", "replaced by the installed version");
    log_output_free(program->output);
    net_service_leave();
    _exit(EXIT_OK);
}

static int run_node(struct program *program)
{
    struct node_options options = {.config = &program->line->config,
                                   .argc = program->line->argc,
                                   .argv = program->line->argv,
                                   .pool = &program->pool,
                                   .loop = program->loop,
                                   .log = program->log,
                                   .log_output = program->output,
                                   .takeover = program->takeover,
                                   .replaced = on_replaced,
                                   .context = program};
    struct error error;
    // Before creating the node: a signal during the long read of the chain must wait for the loop.
    if (!net_loop_catch_signals(program->loop, on_signal, program))
        return fail_start(program, "no signal handlers");
    int mark = start_mark_open(program->line->config.data);
    program->node = node_new(&options, &error);
    start_mark_close(mark);
    if (program->node == nullptr)
        return fail_start(program, error.text);
    start_failure_remove(program->line->config.data);
    takeover_free(program->takeover);
    program->takeover = nullptr;
    (void)config_setup_settle(program->line->config.data, true);
    log_plain(program->log, LOG_INFO, "node", "running");
    // Miners can connect.
    struct net_service *service = net_service_new(program->loop, program->log, "running");
    net_loop_run(program->loop);
    net_service_free(service);
    program->wants_restart = node_wants_restart(program->node);
    if (program->wants_restart)
        net_service_restart();
    node_free(program->node);
    log_plain(program->log, LOG_INFO, "node", "stopped");
    return EXIT_OK;
}

// Serves the page of the first start if it is needed. False with the exit status if the node must
// not start.
static bool set_up(struct program *program, int *status)
{
    struct command_line *line = program->line;
    struct error error;
    *status = command_line_read_config(line, line->argc, line->argv);
    if (*status != EXIT_OK)
        return false;
    replacement_tidy(line->config.data);
    if (backup_upload_is_ready(line->config.data))
        return true;
    backup_upload_discard(line->config.data);
    if (!setup_is_needed(&line->config))
        return true;
    // Without a data directory, the setup page could neither save the answers nor leave its code
    // for `shoal status`.
    if (!data_store_make_folder(line->config.data, &error)) {
        *status = fail_early(program, EXIT_FAILED, &error);
        return false;
    }
    error_clear(&error);
    bool is_set_up = setup_run(&line->config, line->argc, line->argv, &error);
    if (error_is_set(&error)) {
        save_failure(program, error.text);
        *status = EXIT_FAILED;
    }
    return is_set_up;
}

// Restores a backup from the setup page or from Settings. If that fails, a node that was set up
// before continues with its own files, provided that they are all back.
static int restore_upload(const struct program *program)
{
    struct error error, ignored;
    const char *data = program->line->config.data;
    if (program->takeover != nullptr || !backup_upload_is_ready(data))
        return EXIT_OK;
    net_service_restart();
    if (backup_upload_restore(data, &error))
        return EXIT_OK;
    error_prefix(&error, "the uploaded backup was not restored: ");
    if (setup_is_needed(&program->line->config) ||
        replacement_recover(data, &ignored) == REPLACEMENT_MIXED)
        return fail_early(program, EXIT_FAILED, &error);
    return command_fail(EXIT_OK, "%s", error.text);
}

static int run_program(struct program *program)
{
    int status = EXIT_OK;
    program->takeover = program->is_restart ? nullptr : takeover_new();
    if (program->takeover == nullptr && !program->is_restart && !set_up(program, &status))
        return status;
    status = restore_upload(program);
    if (status == EXIT_OK)
        status = read_all(program);
    if (status != EXIT_OK)
        return status;
    takeover_begin(program->takeover);
    const struct config *config = &program->line->config;
    program->output = log_output_new(STDERR_FILENO, config->log_level, config->log_form);
    program->log = log_output_log(program->output);
    program->loop = net_loop_new();
    if (program->loop == nullptr)
        return fail_start(program, "no event loop");
    log_start(program);
    return run_node(program);
}

// A restart stays in this process, so it needs no service manager, and a container keeps running.
int command_node(struct command_line *line)
{
    char data[CONFIG_TEXT_SIZE] = "";
    for (bool is_restart = false;; is_restart = true) {
        struct program program = {.line = line, .is_restart = is_restart};
        int status = run_program(&program);
        net_loop_free(program.loop);
        log_output_free(program.output);
        takeover_free(program.takeover);
        if (program.wants_restart)
            memcpy(data, line->config.data, sizeof(data));
        else if (is_restart && status != EXIT_OK && config_setup_settle(data, false))
            fprintf(stderr, "shoal: the changed settings failed; starting with the earlier ones\n");
        else
            return status;
    }
}
