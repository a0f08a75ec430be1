#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/api/accounts/access.h"
#include "node/base/memory.h"
#include "node/api/server/web_events.h"
#include "node/api/metrics/meter.h"
#include "node/api/actions/control.h"
#include "node/api/documents/report_notify.h"
#include "node/books/standings/standings.h"
#include "node/state.h"
#include "node/mining/swarm/swarm.h"
#include "sharechain/store_copy.h"
#include "node/mining/upgrade/takeover.h"

#define STOP_WAIT_MS 1500
// Between two steps of books that have many links to read.
#define BOOKS_STEP_MS 5
// A longer step has waited for the disk. A pause of PAUSE_FACTOR times that wait leaves half of the
// time for reads (store_limit_reads) to peers and documents.
#define PAUSE_FACTOR 20
#define PAUSE_MAX_MS 4000
// A signal sent to a process group may arrive twice, once directly and once forwarded by the group
// leader. A repeat within this time is not a second request to stop.
#define STOP_AGAIN_MS 200

static void log_store_health(struct node *node)
{
    enum store_health health = store_health(node->store);
    if (health == node->store_health)
        return;
    node->store_health = health;
    char text[256];
    store_health_text(node->store, text, sizeof(text));
    if (health == STORE_HEALTHY)
        log_plain(node->log, LOG_INFO, "store", "disk writes succeed again");
    else
        log_event(node->log, LOG_ERROR, "store", "disk write failed", LOG_TEXT("reason", text),
                  LOG_U64("pending_bytes", store_pending_bytes(node->store)));
}

static void log_store_notices(struct node *node)
{
    struct store_notice notice;
    while (store_next_notice(node->store, &notice)) {
        if (notice.kind != STORE_REPAIRED) {
            log_event(node->log, LOG_INFO, "store",
                      notice.kind == STORE_MIGRATED ? "checksums added to all records"
                                                    : "file compacted",
                      LOG_U64("file_bytes", notice.file_bytes));
            continue;
        }
        log_event(node->log, LOG_ERROR, "store", "damaged file repaired",
                  LOG_TEXT("lost", notice.lost),
                  LOG_TEXT("what_to_do",
                           notice.may_lack_own
                               ? "check the disk; the node fetches the share-chain from its peers, "
                                 "but only a backup has lost payments, found blocks and histories"
                               : "check the disk; the node fetches lost records from its peers"));
    }
}

// Returns when the next step is due; MONO_NEVER: at any turn.
static struct mono_time follow_standings(struct node *node, struct now now)
{
    if (!mono_is_due(node->standings_pause, now))
        return node->standings_pause;
    uint64_t reads_refused = store_reads_refused(node->store);
    uint64_t begun_ns = net_clock_ns();
    if (!standings_follow(node->standings, node->chain_watch.seen.is_behind) &&
        store_reads_refused(node->store) == reads_refused)
        return MONO_NEVER;
    int64_t waited_ms = (int64_t)((net_clock_ns() - begun_ns) / 1000000) - BOOKS_STEP_MS;
    if (store_reads_refused(node->store) != reads_refused && waited_ms < BOOKS_STEP_MS)
        waited_ms = BOOKS_STEP_MS;
    if (waited_ms <= 0)
        return mono_after(now.mono, BOOKS_STEP_MS);
    int64_t pause_ms = PAUSE_FACTOR * waited_ms;
    node->standings_pause = mono_after(now.mono, pause_ms < PAUSE_MAX_MS ? pause_ms : PAUSE_MAX_MS);
    return node->standings_pause;
}

// The books that are computed from the share-chain each take one short step.
static void follow_chain(struct node *node, struct now now)
{
    struct mono_time next = follow_standings(node, now);
    bool has_more = payout_book_follow(node->payout_book);
    if (node->work.mint != NULL)
        payout_book_record(node->payout_book, &node->work.mint->prev);
    const struct block_template *aux = node->merged.block_template;
    if (aux_book_follow(node->aux_book, aux == NULL ? NULL : &aux->prev)) {
        blocks_place_aux(&node->aux_blocks);
        aux_paid_record(&node->aux_paid, node->store);
        aux_paid_watch(&node->aux_paid, node->aux_daemons.backend);
    }
    if (has_more || aux_book_has_more(node->aux_book))
        next = mono_min(next, mono_after(now.mono, BOOKS_STEP_MS));
    net_timer_start(node->books_timer, next);
}

// The end of the turn takes the step.
static void on_books_timer(void *context, struct now now)
{
    (void)context;
    (void)now;
}

// Events of one turn of the loop lead to one new job at most.
static void on_turn_ended(void *context, struct now now)
{
    struct node *node = context;
    log_store_health(node);
    if (node->work.is_wanted && !node->is_stopping)
        work_make(&node->work);
    chain_watch_turn_ended(&node->chain_watch, node->swarm, now);
    miners_deadline(&node->miners);
    miners_count_shares(&node->miners);
    web_events_turn_ended(node->dashboard.events);
    miner_book_tick(node->miner_book, now);
    work_days_tick(node->work_days, now);
    follow_chain(node, now);
    blocks_turn_ended(&node->blocks);
    blocks_turn_ended(&node->aux_blocks);
    daemons_turn_ended(&node->daemons, now);
    daemons_turn_ended(&node->aux_daemons, now);
    swarm_turn_ended(node->swarm, now);
    meter_turn_ended(node->meter);
}

static void on_store_woken(void *context)
{
    struct node *node = context;
    meter_store_woken(node->meter);
    log_store_notices(node);
    if (node->stratum != NULL)
        stratum_release(node->stratum, store_durable(node->store), net_loop_now(node->loop));
    if (node->work.is_paused_for_store)
        work_want(&node->work);
}

static void wake_loop(void *context)
{
    net_wake_send(context);
}

static void on_share_became_valid(void *context, const struct new_share *news)
{
    struct node *node = context;
    if (log_wants(node->log, LOG_DEBUG)) {
        char text[65];
        hash_to_hex(&news->id, text);
        log_event(node->log, LOG_DEBUG, "sharechain",
                  news->is_announced ? "share became a link" : "new share", LOG_TEXT("id", text));
    }
    swarm_share_became_valid(node->swarm, news);
    if (!news->is_announced)
        web_events_grain(node->dashboard.events, news);
}

static void on_tip_changed(void *context, const struct new_tip *tip)
{
    struct node *node = context;
    enum log_level level = tip->depth > 0 ? LOG_INFO : LOG_DEBUG;
    if (log_wants(node->log, level)) {
        struct link_view link;
        char text[65];
        sharechain_tip(node->sharechain, &link);
        hash_to_hex(&tip->id, text);
        log_event(node->log, level, "sharechain",
                  tip->depth > 0 ? "switched to a heavier branch" : "new link",
                  LOG_U64("height", link.height), LOG_TEXT("id", text),
                  LOG_U64("grains", link.grains_count), LOG_U64("links_left", tip->depth));
    }
    swarm_tip_changed(node->swarm);
    meter_tip_changed(node->meter, tip->depth);
    web_events_link(node->dashboard.events, tip);
    work_want(&node->work);
}

static bool make_folder(const char *path, char error[NODE_ERROR_SIZE])
{
    struct stat status;
    if (mkdir(path, 0700) == 0)
        return true;
    const char *reason = strerror(errno);
    if (stat(path, &status) == 0 && S_ISDIR(status.st_mode))
        return true;
    snprintf(error, NODE_ERROR_SIZE,
             "data: cannot create the directory \"%.300s\" (%s); its parent directory must exist "
             "and be writable",
             path, reason);
    return false;
}

// After a start with sudo the files belong to root; "Permission denied" alone does not tell the
// operator that.
static bool may_use(const char *path, char error[NODE_ERROR_SIZE])
{
    if (access(path, R_OK | W_OK | X_OK) == 0 || errno == ENOENT)
        return true;
    snprintf(error, NODE_ERROR_SIZE,
             "data: no write access to \"%.300s\" (%s); if the node ran with sudo before, change "
             "the owner of its files (chown -R) or use sudo again",
             path, strerror(errno));
    return false;
}

static bool open_store(struct node *node, int lock, char error[NODE_ERROR_SIZE])
{
    const char *data = node->config->data;
    char path[CONFIG_TEXT_SIZE + 16];
    snprintf(path, sizeof(path), "%s/chain", data);
    if (!make_folder(data, error) || !may_use(data, error) || !may_use(path, error))
        return false;
    struct store_lmdb_options options = {
        .path = path, .wake = wake_loop, .context = node->store_wake, .lock = lock};
    node->store = store_lmdb_open(&options, error, NODE_ERROR_SIZE);
    if (node->store != NULL)
        log_store_notices(node);
    return node->store != NULL;
}

static bool make_sharechain(struct node *node, char error[NODE_ERROR_SIZE])
{
    struct sharechain_events events = {.context = node,
                                       .share_became_valid = on_share_became_valid,
                                       .tip_changed = on_tip_changed};
    node->sharechain = sharechain_new(&node->env, node->pool, node->store, &events);
    if (!sharechain_load(node->sharechain, error, NODE_ERROR_SIZE))
        return false;
    struct sharechain_counts counts;
    struct link_view tip;
    sharechain_counts(node->sharechain, &counts);
    sharechain_tip(node->sharechain, &tip);
    log_event(node->log, LOG_INFO, "sharechain", "loaded from disk", LOG_U64("links", counts.links),
              LOG_U64("shares", counts.shares), LOG_U64("headers", counts.headers),
              LOG_U64("height", tip.height));
    node->standings = standings_new(&node->env, node->sharechain, node->store);
    standings_follow(node->standings, false);
    return true;
}

// Everything that does not read the latest accounts and data of the store: a process that takes
// over opens it before miners have to wait. Nothing happens there until the loop runs.
static bool open_services(struct node *node, char error[NODE_ERROR_SIZE])
{
    bool is_open = miners_open(&node->miners, error);
    node->stratum = node->miners.stratum;
    node->feeds = node->miners.feeds;
    if (!is_open)
        return false;
    node_join(node);
    node->control = control_new(&node->operate, error);
    if (node->control == NULL || !daemons_open(&node->daemons, error) ||
        !merged_open(&node->merged, error))
        return false;
    miners_configure_devices(&node->miners);
    return dashboard_open(&node->dashboard, error);
}

static bool open_swarm(struct node *node, char error[NODE_ERROR_SIZE])
{
    if (node->swarm == NULL)
        node->swarm = swarm_new(&node->swarm_parts, error);
    node_join(node);
    return node->swarm != NULL;
}

static bool open_books(struct node *node, char error[NODE_ERROR_SIZE])
{
    node->access = access_open(node->config->data, &node->env, error);
    if (node->access == NULL || !open_swarm(node, error))
        return false;
    snprintf(error, NODE_ERROR_SIZE, "the system provides no thread");
    if (!access_serve(node->access, node->loop))
        return false;
    node->miner_book = miners_open_book(&node->miners);
    node->work_days = work_days_new(&node->env, node->store);
    node->payout_book = payout_book_new(node->sharechain, node->store);
    node->aux_book = aux_book_new(&node->env, node->sharechain, &node->aux_paid);
    node_join(node);
    snprintf(error, NODE_ERROR_SIZE, "the stored blocks cannot be read");
    if (!blocks_load(&node->blocks) || !blocks_load(&node->aux_blocks))
        return false;
    struct notify_options notify = {.loop = node->loop,
                                    .env = &node->env,
                                    .store = node->store,
                                    .pool = node->pool->name,
                                    .source = report_notify_source(&node->sources)};
    snprintf(error, NODE_ERROR_SIZE, "notifications cannot start: libcurl fails");
    node->notify = notify_new(&notify);
    if (node->notify == NULL)
        return false;
    notify_configure(node->notify, node->config);
    return true;
}

static bool make_parts(struct node *node, struct takeover *takeover, char error[NODE_ERROR_SIZE])
{
    snprintf(error, NODE_ERROR_SIZE, "the operating system provides no random numbers");
    if (!net_env_init(&node->env, node->log))
        return false;
    snprintf(error, NODE_ERROR_SIZE, "too many open files: raise the limit (ulimit -n)");
    node->store_wake = net_wake_new(node->loop, on_store_woken, node);
    node_join(node);
    node->meter = meter_new(&node->sources, node->log_output, net_clock_ns);
    if (node->store_wake == NULL)
        return false;
    node_join(node);
    work_open(&node->work);
    if (!open_store(node, takeover_lock(takeover), error) || !make_sharechain(node, error))
        return false;
    node_join(node);
    net_loop_renew_now(node->loop); // the share-chain may have taken minutes
    // A missing seed is reported before the node listens to miners. A process that takes over gets
    // the ports and peers of the running one later.
    if (takeover == NULL && !open_swarm(node, error))
        return false;
    return open_services(node, error) && takeover_join(takeover, &node->upgrade, error) &&
           open_books(node, error) && takeover_finish(takeover, &node->upgrade, error);
}

struct node *node_new(const struct node_options *options, char error[NODE_ERROR_SIZE])
{
    struct node *node = memory_new(1, sizeof(*node));
    node->config = options->config;
    node->operate = (struct node_operate){.argc = options->argc, .argv = options->argv};
    node->upgrade =
        (struct node_upgrade){.replaced = options->replaced, .replaced_context = options->context};
    node->pool = options->pool;
    node->loop = options->loop;
    node->log = options->log;
    node->log_output = options->log_output;
    node->started = net_loop_now(node->loop);
    if (!make_parts(node, options->takeover, error)) {
        takeover_fail(options->takeover, error);
        node_free(node);
        return NULL;
    }
    node_join(node);
    store_limit_reads(node->store);
    node->books_timer = net_timer_new(node->loop, on_books_timer, node);
    net_loop_each_turn(node->loop, on_turn_ended, node);
    return node;
}

static void on_stop_timer(void *context, struct now now)
{
    (void)now;
    struct node *node = context;
    net_loop_stop(node->loop);
}

void node_stop(struct node *node)
{
    struct now now = net_loop_now(node->loop);
    if (node->is_stopping) {
        if (mono_is_due(node->stop_at_once_from, now))
            net_loop_stop(node->loop);
        return;
    }
    node->is_stopping = true;
    node_join(node); // documents show it
    node->stop_at_once_from = mono_after(now.mono, STOP_AGAIN_MS);
    log_plain(node->log, LOG_INFO, "node", "stopping, asking miners to reconnect");
    upgrade_close(&node->upgrade);
    stratum_drain(node->stratum, now);
    miners_close_listeners(&node->miners);
    swarm_stop(node->swarm);
    node->stop_timer = net_timer_new(node->loop, on_stop_timer, node);
    net_timer_start(node->stop_timer, mono_after(now.mono, STOP_WAIT_MS));
}

void node_reload(struct node *node)
{
    operate_hangup(&node->operate);
}

void node_free(struct node *node)
{
    char reason[256];
    if (node == NULL)
        return;
    net_loop_each_turn(node->loop, NULL, NULL);
    upgrade_close(&node->upgrade);
    access_close(node->access); // first: an action that is being saved still takes effect
    node->access = NULL;
    node_join(node);
    dashboard_close(&node->dashboard);
    control_free(node->control);
    store_copy_end(node->operate.copy);
    notify_free(node->notify);
    swarm_free(node->swarm);
    node->swarm = NULL;
    node_join(node);
    daemons_close(&node->daemons);
    daemons_close(&node->aux_daemons);
    miners_close(&node->miners);
    merged_close(&node->merged);
    work_close(&node->work);
    miner_book_free(node->miner_book, net_loop_now(node->loop));
    work_days_free(node->work_days);
    payout_book_free(node->payout_book);
    aux_book_free(node->aux_book);
    aux_paid_clear(&node->aux_paid);
    standings_free(node->standings);
    sharechain_free(node->sharechain);
    if (!store_close_with_reason(node->store, reason, sizeof(reason)))
        log_event(
            node->log, LOG_ERROR, "store", "stopped with unsaved data", LOG_TEXT("reason", reason),
            LOG_TEXT("what_to_do", "free disk space or repair the disk before the next start; the "
                                   "node then downloads missing shares from its peers"));
    net_timer_free(node->books_timer);
    net_timer_free(node->stop_timer);
    net_wake_free(node->store_wake);
    meter_free(node->meter);
    free(node->blocks.items);
    free(node->aux_blocks.items);
    free(node);
}
