#include "node/node.h"
#include <stdlib.h>
#include "node/api/accounts/access.h"
#include "node/api/accounts/owner_history.h"
#include "node/api/actions/http_port.h"
#include "node/api/actions/action.h"
#include "node/api/backup/overrides.h"
#include "node/api/documents/document.h"
#include "node/api/documents/queue.h"
#include "node/api/metrics/metrics.h"
#include "node/notify/notify.h"
#include "node/api/server/control.h"
#include "node/api/server/dashboard.h"
#include "node/api/server/web_events.h"
#include "node/api/traces/exporter.h"
#include "node/base/memory.h"
#include "node/books/intake.h"
#include "node/io/crashes.h"
#include "node/io/data_store.h"
#include "node/io/net/proxy.h"
#include "node/io/proxy_copy.h"
#include "node/io/start_check.h"
#include "node/mining/mining.h"
#include "node/mining/upgrade/takeover.h"
#include "node/mining/upgrade/upgrade.h"
#include "node/view/view.h"
#include "sharechain/history/stored_pool.h"
#include "sharechain/pool/built_in.h"
#include "sharechain/store/copy.h"

#define STOP_WAIT_MS 1500
// A signal sent to a process group may arrive twice, once directly and once forwarded by the group
// leader. A repeat within this time is not a second request to stop.
#define STOP_AGAIN_MS 200
// A disk that hangs or keeps failing wakes no one, so a timer does that while a read waits.
#define READ_CHECK_MS 500

// In the order in which they are made.
struct node {
    struct node_options options;
    struct env env;
    struct data_store data;
    struct crashes crashes;
    struct intake intake;
    struct node_core core;
    struct books books;
    struct mining mining;
    struct node_upgrade upgrade;
    struct view *view;

    struct access *access; // accounts and the audit log
    struct exporter *exporter;
    struct notify *notify;
    struct document_sources sources;
    struct document_queue *queue;
    struct metrics *metrics;
    struct http_port http_port;
    struct node_actions actions;
    struct control *control;
    struct node_dashboard dashboard;

    struct net_proxy_monitor *proxy_monitor;
    struct net_timer *read_timer;
    bool is_read_timed;
    bool is_refused; // its start has failed, and no other process runs
    bool wants_restart;
    struct net_timer *stop_timer;
    struct mono_time stop_at_once_from; // a second request to stop counts from here on
};

// Subscribers of node/api miss what happens before they are made and after they are freed.
static void publish(void *context, const struct event *event)
{
    struct node *node = context;
    books_apply(&node->books, event);
    if (node->metrics != nullptr)
        metrics_apply(node->metrics, event);
    if (node->exporter != nullptr)
        exporter_apply(node->exporter, event);
    if (node->notify != nullptr)
        notify_apply(node->notify, event);
    if (node->dashboard.events != nullptr)
        web_events_apply(node->dashboard.events, event);
}

static void on_turn_ended(void *context, struct now now)
{
    struct node *node = context;
    data_store_follow_health(&node->data);
    mining_turn_ended(&node->mining, now);
    action_end_first_node(&node->actions, now);
    dashboard_follow(&node->dashboard);
    if (!node->is_read_timed && store_reading(node->core.store) != STORE_IDLE) {
        node->is_read_timed = true;
        net_timer_start(node->read_timer, mono_after(now.mono, READ_CHECK_MS));
    }
}

static void pass_on_repair(struct node *node)
{
    struct data_store *data = &node->data;
    if (data->is_repaired)
        repair_note(&node->books.repair, data->lost_tables);
    data->is_repaired = false;
    data->lost_tables = 0;
}

// Called after a commit, when a pending read has finished, and when the disk stops answering.
static void on_store_woken(void *context)
{
    struct node *node = context;
    data_store_log_notices(&node->data);
    pass_on_repair(node);
    mining_store_woken(&node->mining);
    document_queue_wake(node->queue);
}

static void on_read_timer(void *context, struct now)
{
    struct node *node = context;
    node->is_read_timed = false;
    on_store_woken(node);
}

static int accounts_lock(void *context)
{
    const struct node *node = context;
    return access_lock(node->access);
}

static bool is_saving_action(void *context)
{
    const struct node *node = context;
    return access_is_busy(node->access);
}

static void on_replaced(void *context)
{
    const struct node *node = context;
    node->options.replaced(node->options.context);
}

static void warn_of_public_pool(const struct node_options *options)
{
    if (!pool_is_built_in(options->pool))
        return;
    log_event(options->log, LOG_WARN, "node", "joining a public pool",
              LOG_TEXT("pool", options->pool->name),
              LOG_TEXT("what_becomes_public",
                       options->config->proxy[0] != '\0' ? PROXY_PUBLIC : POOL_BUILT_IN_PUBLIC));
}

static bool open_store(struct node *node, struct error *error)
{
    const struct node_options *options = &node->options;
    const struct data_store_options data = {.loop = options->loop,
                                            .log = options->log,
                                            .config = options->config,
                                            .pool = options->pool,
                                            .lock = takeover_lock(options->takeover),
                                            .woken = on_store_woken,
                                            .context = node};
    error_set(error, "the operating system provides no random numbers");
    if (!net_env_init(&node->env, options->log) || !data_store_open(&node->data, &data, error))
        return false;
    crashes_open(&node->crashes, options->config->data, options->takeover != nullptr,
                 net_loop_now(options->loop));
    if (node->crashes.is_new)
        log_event(options->log, LOG_WARN, "node", "previous run ended unexpectedly",
                  LOG_U64("count", node->crashes.count), LOG_TEXT("what_to_do", CRASHES_ADVICE));
    node->intake = (struct intake){.env = &node->env,
                                   .log = options->log,
                                   .data = options->config->data,
                                   .pool = options->pool,
                                   .store = node->data.store,
                                   .is_live = options->takeover != nullptr,
                                   .merge_others = firsts_merge};
    return intake_open(&node->intake, error);
}

static void make_mining(struct node *node)
{
    const struct node_options *options = &node->options;
    const struct sharechain_events events = mining_chain_events(&node->mining);
    struct store *store = node->data.store;
    struct sharechain *sharechain = sharechain_new(&node->env, options->pool, store, &events);
    node->core = (struct node_core){.config = options->config,
                                    .pool = options->pool,
                                    .is_built_in = pool_is_built_in(options->pool),
                                    .switch_level = options->switch_level,
                                    .loop = options->loop,
                                    .log = options->log,
                                    .env = &node->env,
                                    .store = store,
                                    .sharechain = sharechain,
                                    .crashes = &node->crashes,
                                    .publish = publish,
                                    .context = node,
                                    .started = net_loop_now(options->loop),
                                    .process_started = net_loop_now(options->loop)};
    node->books = (struct books){.env = &node->env,
                                 .pool = options->pool,
                                 .loop = options->loop,
                                 .store = store,
                                 .sharechain = sharechain,
                                 .repair = {.store = store, .pool = options->pool}};
    mining_init(&node->mining, &node->core, &node->books);
    node->upgrade = (struct node_upgrade){
        .mining = &node->mining,
        .host = {.context = node,
                 .accounts_lock = accounts_lock,
                 .is_busy = is_saving_action,
                 .replaced = options->replaced == nullptr ? nullptr : on_replaced}};
    node->view = view_new(&node->mining, &node->upgrade);
}

static bool load_chain(struct node *node, struct error *error)
{
    const struct node_core *core = &node->core;
    struct hash256 id;
    bool is_new = stored_pool_read(core->store, &id) == FOUND_NO;
    if (!sharechain_load(core->sharechain, error))
        return false;
    // A store without its pool file cannot be left for another pool. An old one gets the file from
    // the intake. A new one needs it now, because its start may still fail.
    if (is_new && !pool_kept_save_rules(core->store, core->pool))
        return error_set(error, "the records of the pool" RECORD_UNREADABLE);
    struct sharechain_counts counts = sharechain_counts(core->sharechain);
    log_event(core->log, LOG_INFO, "sharechain", "loaded from disk", LOG_U64("links", counts.links),
              LOG_U64("shares", counts.shares), LOG_U64("headers", counts.headers),
              LOG_U64("height", sharechain_tip_height(core->sharechain)));
    if (!books_open_standings(&node->books, error))
        return false;
    net_loop_renew_now(core->loop); // this may have taken minutes
    return true;
}

// The intake comes second: it may fill the disk, and the swarm must save a new identity.
static bool open_swarm_and_take_in(struct node *node, struct error *error)
{
    struct net_loop *loop = node->core.loop;
    if (!swarm_open(node->mining.swarm, error))
        return false;
    pass_on_repair(node);
    if (!repair_open(&node->books.repair))
        return error_set(error, "the records of repairs" RECORD_UNREADABLE);
    if (!intake_run(&node->intake, wall_seconds(net_loop_now(loop).wall), error))
        return false;
    if (node->intake.has_met_damage)
        repair_note(&node->books.repair, 1u << STORE_BLOCKS); // so that the advice names the backup
    net_loop_renew_now(loop);                                 // this may have taken minutes
    return true;
}

static bool open_books(struct node *node, struct error *error)
{
    if (!books_open(&node->books, error) || !own_credit_load(&node->mining.credit, error) ||
        !miners_load_payees(&node->mining.miners, error))
        return false;
    error_set(error, "the stored blocks cannot be read");
    return mining_load_blocks(&node->mining);
}

static bool open_documents(struct node *node, struct error *error)
{
    const struct node_core *core = &node->core;
    node->access = access_open(core->config->data, core->env, error);
    if (node->access == nullptr)
        return false;
    access_serve(node->access, core->loop);
    node->exporter =
        exporter_new(&(struct exporter_options){core->loop, core->env, core->pool, node->view});
    exporter_configure(node->exporter, core->config);
    node->sources = (struct document_sources){.config = core->config,
                                              .pool = core->pool,
                                              .view = node->view,
                                              .books = &node->books,
                                              .sharechain = core->sharechain,
                                              .store = core->store,
                                              .access = node->access,
                                              .exporter = node->exporter};
    node->queue = document_queue_new(core->loop, core->store);
    node->metrics = metrics_new(&node->sources, node->options.log_output);
    struct notify_options notify = {.loop = core->loop,
                                    .env = core->env,
                                    .store = core->store,
                                    .pool = core->pool,
                                    .view = node->view,
                                    .clock = &node->books.clock,
                                    .was_repaired = repair_may_have_lost(&node->books.repair)};
    node->notify = notify_new(&notify, error);
    if (node->notify == nullptr)
        return false;
    node->sources.notify = node->notify;
    notify_configure(node->notify, core->config);
    return true;
}

static void restart(void *context)
{
    struct node *node = context;
    if (node->core.is_stopping)
        return;
    log_plain(node->core.log, LOG_INFO, "node", "restarting with changed settings");
    node_stop(node);
    node->wants_restart = true;
}

static bool open_servers(struct node *node, struct error *error)
{
    const struct node_options *options = &node->options;
    node->http_port = (struct http_port){.config = options->config,
                                         .loop = options->loop,
                                         .log = options->log,
                                         .miners = &node->mining.miners};
    node->actions = (struct node_actions){.config = options->config,
                                          .core = &node->core,
                                          .mining = &node->mining,
                                          .upgrade = &node->upgrade,
                                          .access = node->access,
                                          .notify = node->notify,
                                          .sources = &node->sources,
                                          .http_port = &node->http_port,
                                          .restart = restart,
                                          .context = node,
                                          .argc = options->argc,
                                          .argv = options->argv};
    node->dashboard = (struct node_dashboard){.config = options->config,
                                              .loop = options->loop,
                                              .log = options->log,
                                              .env = &node->env,
                                              .access = node->access,
                                              .metrics = node->metrics,
                                              .actions = &node->actions,
                                              .port = &node->http_port,
                                              .sources = &node->sources,
                                              .queue = node->queue};
    node->control = control_new(&node->actions, node->queue, error);
    return node->control != nullptr && dashboard_open(&node->dashboard, error);
}

// Nothing happens in the parts until the loop runs.
//
// In a live upgrade, miners wait from takeover_join on, so the slow steps come before it. The swarm
// opens after it, because the peer ports and the latest records are available only then.
//
// In a normal start, the node listens for miners only after it has found a seed in its
// configuration and has ended the intake, so that they use their backup pool until then.
static bool open_parts(struct node *node, struct error *error)
{
    struct takeover *takeover = node->options.takeover;
    if (!start_check(node->options.config, node->options.pool, error))
        return false;
    warn_of_public_pool(&node->options);
    if (!open_store(node, error))
        return false;
    make_mining(node);
    return load_chain(node, error) &&
           (takeover != nullptr || open_swarm_and_take_in(node, error)) &&
           mining_open(&node->mining, error) && takeover_join(takeover, &node->upgrade, error) &&
           (takeover == nullptr || open_swarm_and_take_in(node, error)) &&
           open_books(node, error) && open_documents(node, error) && open_servers(node, error) &&
           takeover_finish(takeover, &node->upgrade, error);
}

// The settings themselves are intact, so a full disk is no reason to refuse miners.
static void copy_proxy(const struct node_options *options)
{
    struct error error;
    if (!proxy_copy_follow(options->config, &error))
        log_event(options->log, LOG_WARN, "proxy", "copy of the proxy not updated",
                  LOG_TEXT("reason", error.text));
}

// On a full disk, the next start notes the change.
static void follow_settings(const struct node_options *options)
{
    struct error error;
    const struct hash256 settings = owner_history_hash(options->config, options->pool);
    if (!owner_history_follow(options->config->data, &settings, &error))
        log_event(options->log, LOG_WARN, "config", "history of changes not updated",
                  LOG_TEXT("reason", error.text));
}

struct node *node_new(const struct node_options *options, struct error *error)
{
    struct node *node = memory_new(1, sizeof(*node));
    node->options = *options;
    net_proxy_set(options->loop, options->config->proxy);
    node->proxy_monitor = net_proxy_monitor_new(options->loop, options->log, nullptr, nullptr);
    if (!open_parts(node, error)) {
        takeover_fail(options->takeover, error->text);
        node->is_refused = options->takeover == nullptr;
        node_free(node);
        return nullptr;
    }
    backup_overrides_remove(options->config, options->log);
    follow_settings(options);
    data_store_end_start(&node->data);
    node->read_timer = net_timer_new(options->loop, on_read_timer, node);
    net_loop_each_turn(options->loop, on_turn_ended, node);
    copy_proxy(options);
    return node;
}

static void on_stop_timer(void *context, struct now)
{
    net_loop_stop(context);
}

void node_stop(struct node *node)
{
    struct node_core *core = &node->core;
    struct now now = net_loop_now(core->loop);
    node->wants_restart = false;
    if (core->is_stopping) {
        if (mono_is_due(node->stop_at_once_from, now))
            net_loop_stop(core->loop);
        return;
    }
    core->is_stopping = true;
    node->stop_at_once_from = mono_after(now.mono, STOP_AGAIN_MS);
    log_plain(core->log, LOG_INFO, "node", "stopping, asking miners to reconnect");
    upgrade_close(&node->upgrade);
    notify_stop(node->notify);
    mining_stop(&node->mining);
    document_queue_stop(node->queue);
    node->stop_timer = net_timer_new(core->loop, on_stop_timer, core->loop);
    net_timer_start(node->stop_timer, mono_after(now.mono, STOP_WAIT_MS));
}

bool node_wants_restart(const struct node *node)
{
    return node->wants_restart;
}

void node_reload(struct node *node)
{
    action_hangup(&node->actions);
}

static void close_api(struct node *node)
{
    action_end_tests(&node->actions);
    access_close(node->access); // early: an action that is being saved still takes effect
    if (node->control != nullptr)
        dashboard_close(&node->dashboard);
    control_free(node->control);
    document_queue_free(node->queue);
    store_copy_end(node->actions.copy);
    notify_free(node->notify);
    node->notify = nullptr;
    metrics_free(node->metrics);
    node->metrics = nullptr;
    exporter_free(node->exporter);
    node->exporter = nullptr;
}

void node_free(struct node *node)
{
    if (node == nullptr)
        return;
    net_loop_each_turn(node->options.loop, nullptr, nullptr);
    net_proxy_monitor_free(node->proxy_monitor);
    upgrade_close(&node->upgrade);
    close_api(node);
    view_free(node->view);
    if (node->core.sharechain != nullptr) {
        mining_close(&node->mining);
        books_close(&node->books);
        sharechain_free(node->core.sharechain);
    }
    intake_close(&node->intake);
    crashes_close(&node->crashes, node->core.is_stopping || node->is_refused);
    data_store_close(&node->data);
    net_timer_free(node->read_timer);
    net_timer_free(node->stop_timer);
    free(node);
}
