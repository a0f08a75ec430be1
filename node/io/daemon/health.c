// Judges a daemon by its progress, and ranks it for backend.c, which takes templates from the first
// daemon of the best rank. probe.c, tip.c and templates.c make the calls and report here.
//
// States:
//   CHECKING     no answer yet
//   READY        its last probe has passed
//   SYNCING      it lags behind its own headers or the pool's anchor, or refuses templates
//                until it has synced
//   DOWN         a call has failed, it has no peers after its initial download, or it is a
//                release that has left the coin's chain
//   WRONG_CHAIN  it reports another chain, or has a refused block or one of another coin
//
// Transitions:
//   any -> DOWN, WRONG_CHAIN  at the answer that shows it. Its calls for templates are cancelled.
//   any -> SYNCING            it was syncing at its last answer, and is silent. A daemon answers
//                             nothing while it writes its cache, which can take many minutes.
//   READY -> SYNCING          it is still BACKLOG_BLOCKS below a header that it had
//                             BACKLOG_MS ago
//   others -> SYNCING         it is BACKLOG_BLOCKS below its headers
//   any -> SYNCING            it is below the anchor, except on a test chain
//   SYNCING -> READY          it has caught up, has reached its headers within BACKLOG_MS, or has
//                             a block that is younger than those headers
//   others -> READY           at the next probe that passes
//
// A READY daemon can have marks, which lower its rank and cancel no call:
//   slow       a template, or a small call made meanwhile, has taken request_timeout_ms. Daemons
//              answer nothing else while they create a template. The mark is removed after a fast
//              template, or after SLOW_FOR_MS.
//   disagrees  its last template has other rules than the pool (activation.c), or its release
//              lacks a consensus rule (version.c)
//   behind     another daemon has had a better tip for behind_after_ms
//   syncing    it reports an initial block download, which is normal on a test chain
//
// Timers, with the defaults of backend.h:
//   probe        every 10 s; after a failure in 1 s, doubling to 5 s
//   small call   fails after 10 s, or after 60 s if the daemon is slow. A call that times out
//                while the daemon checks a proposal is repeated instead. A daemon keeps abandoned
//                calls in its queue, which has few places. So one that is DOWN gets as long as it
//                has been silent, up to 10 min, and one that syncs gets 55 min. The HTTP client
//                notices a dead connection, but not a proxy that holds a call for ever.
//   template     fails after 60 s
//   trust        a daemon that has failed replaces a working one after 5 min without a failure
#include <string.h>
#include "node/io/daemon/internal.h"

// A header always arrives before its block, so a gap of one block is normal. The limit counts
// blocks and not levels: BACKLOG_MS covers the time, and work on a tip that is two blocks old is
// lost even if these are fast blocks.
#define BACKLOG_BLOCKS 2
#define BACKLOG_MS     60000
// The time in a header is usually at most this far ahead of the clock.
#define HEADER_AHEAD_S 60
// How long a daemon stays marked as slow. It is long, because each return to a slow daemon can
// delay a block.
#define SLOW_FOR_MS        3600000
#define DOWN_TIMEOUT_MS    600000
#define SYNCING_TIMEOUT_MS 3300000

// Until a daemon has the anchor, its blocks may turn out to be those of another coin. A test chain
// that is too short was deleted, and will never get there; the fetch of headers reports that.
static bool is_below_anchor(const struct coin_daemon *daemon)
{
    const struct backend_config *config = &daemon->backend->config;
    return daemon->height < config->header_floor && !chain_is_toy(config->params);
}

// A daemon that has worked, and is merely some blocks behind, has no reason for a long silence.
static bool was_syncing(const struct coin_daemon *daemon)
{
    bool is_first = daemon->backend->is_in_first_sync;
    if (daemon->height < 0)
        return is_first;
    bool lacks_templates = daemon->is_template_fault && daemon->fault_state == DAEMON_SYNCING;
    return is_below_anchor(daemon) ||
           ((daemon->is_syncing || is_first) && (daemon->backlog.is_too_long || lacks_templates));
}

// Clears the problem, and logs that if the problem was logged.
static void clear_error(struct coin_daemon *daemon)
{
    error_clear(&daemon->error);
    daemon->is_template_fault = false;
    daemon->backoff_ms = 0;
    if (error_is_set(&daemon->logged)) {
        error_clear(&daemon->logged);
        log_event(daemon->backend->env->log, LOG_INFO, "backend", "coin daemon works again",
                  LOG_TEXT("daemon", daemon->client.shown), LOG_I64("height", daemon->height));
    }
}

static void set_error(struct coin_daemon *daemon, const char *error)
{
    const struct backend *backend = daemon->backend;
    error_set(&daemon->error, "%s", error);
    if (strcmp(daemon->logged.text, daemon->error.text) == 0)
        return;
    daemon->logged = daemon->error;
    // A missing daemon is not an error if the node may borrow templates, or if it is the daemon of
    // the auxiliary chain. That holds only if no daemon was configured or found before.
    bool is_sought = daemon->client.is_local && !daemon->is_found;
    if (is_sought && backend->config.may_borrow)
        log_event(backend->env->log, LOG_INFO, "backend",
                  "borrowing templates until a coin daemon is ready on this machine",
                  LOG_TEXT("daemon", daemon->client.shown), LOG_TEXT("reason", daemon->error.text));
    else
        log_event(backend->env->log, is_sought && backend->config.is_aux ? LOG_WARN : LOG_ERROR,
                  "backend", "coin daemon not usable", LOG_TEXT("daemon", daemon->client.shown),
                  LOG_TEXT("problem", daemon->error.text));
}

void coin_daemon_fail(struct coin_daemon *daemon, enum daemon_state state, const char *error,
                      bool is_template_fault)
{
    struct backend *backend = daemon->backend;
    int64_t wait_ms = backend_back_off(backend, &daemon->backoff_ms);
    if (state == DAEMON_WRONG_CHAIN) {
        // Retrying does not help until the configuration changes
        wait_ms = backend->config.backoff_max_ms;
        templates_doubt(daemon);
    }
    daemon_call_cancel(&daemon->probe.call);
    daemon->state = state;
    daemon->is_absent = false;
    if (state != DAEMON_SYNCING)
        daemon->stall.proven_at = MONO_NEVER;
    daemon->failures_count++;
    daemon->is_template_fault = is_template_fault;
    daemon->fault_state = state;
    if (!is_template_fault) { // it may restart with another configuration
        daemon->version_at.ms = 0;
        daemon->is_checked = false;
        daemon->activation.template_height = 0;
    }
    daemon->is_behind = false;
    daemon->behind_since = MONO_NEVER;
    daemon->slow_until.ms = 0;
    daemon->has_batch = true; // try batches again: the daemon may have been replaced
    daemon->has_longpoll = true;
    daemon->wait = WAIT_USABLE;
    daemon->probe_at = mono_after(net_loop_now(backend->loop).mono, wait_ms);
    set_error(daemon, error);
    if (backend->active == daemon->index)
        backend_leave_active(backend);
    backend_wake(backend);
}

void coin_daemon_answered(struct coin_daemon *daemon, const struct call_slot *slot)
{
    daemon->answered_at = net_loop_now(daemon->backend->loop).mono;
    daemon->served_at = slot->sent_at;
    templates_acquit_longpoll(daemon, slot);
}

void coin_daemon_unanswered(struct coin_daemon *daemon, const struct daemon_answer *answer,
                            bool is_template_fault)
{
    if (answer->is_unreachable) {
        daemon->is_unasked = true;
        daemon->longpoll_free_at.ms = 0; // it may restart with more threads
        daemon->longpoll_pause_ms = 0;
    }
    if (answer->has_timed_out && !answer->is_unsent && was_syncing(daemon)) {
        struct error error = error_make(
            "%s at %s gives no answer, which is normal for some minutes in a sync; if it "
            "lasts for hours, check its URL and log, and restart it",
            daemon->client.program.name, daemon->client.shown);
        coin_daemon_fail(daemon, DAEMON_SYNCING, error.text, daemon->is_template_fault);
        return;
    }
    if (answer->has_timed_out)
        templates_blame_longpoll(daemon);
    coin_daemon_fail(daemon, DAEMON_DOWN, answer->error->text, is_template_fault);
    daemon->error.code = answer->error->code;
    daemon->is_absent = answer->is_unreachable;
}

void coin_daemon_sent_template(struct coin_daemon *daemon)
{
    if (daemon->is_template_fault)
        clear_error(daemon);
    daemon->backoff_ms = 0;
}

// Compares tips by chainwork if both daemons report it, else by height.
static bool has_better_tip(const struct coin_daemon *a, const struct coin_daemon *b)
{
    if (strlen(a->chainwork) == 64 && strlen(b->chainwork) == 64)
        return strcmp(a->chainwork, b->chainwork) > 0;
    return a->height > b->height;
}

// Returns the ready daemon with the best tip, if that tip is better than this daemon's; else
// nullptr.
static const struct coin_daemon *find_better(const struct coin_daemon *daemon)
{
    const struct backend *backend = daemon->backend;
    const struct coin_daemon *best = daemon;
    for (size_t i = 0; i < backend->config.daemons_count; i++) {
        const struct coin_daemon *other = &backend->daemons[i];
        if (other->state == DAEMON_READY && has_better_tip(other, best))
            best = other;
    }
    return best == daemon ? nullptr : best;
}

static void check_behind(struct coin_daemon *daemon, struct now now)
{
    const struct coin_daemon *better = find_better(daemon);
    if (better == nullptr) {
        daemon->behind_since = MONO_NEVER;
        if (daemon->is_behind) {
            daemon->is_behind = false;
            daemon->good_since = now.mono;
            clear_error(daemon);
        }
        return;
    }
    if (daemon->behind_since.ms == MONO_NEVER.ms)
        daemon->behind_since = now.mono;
    if (daemon->is_behind ||
        now.mono.ms - daemon->behind_since.ms < daemon->backend->config.behind_after_ms)
        return;
    daemon->is_behind = true;
    daemon->failures_count++;
    struct error error =
        error_make("its tip (height %lld) is behind the tip of %s (height %lld): check its network "
                   "connection and its log",
                   (long long)daemon->height, better->client.shown, (long long)better->height);
    set_error(daemon, error.text);
}

bool coin_daemon_is_slow(const struct coin_daemon *daemon)
{
    return !mono_is_due(daemon->slow_until, net_loop_now(daemon->backend->loop));
}

void coin_daemon_describe_slow(const struct coin_daemon *daemon, struct error *error)
{
    const struct backend_config *config = &daemon->backend->config;
    error_set(error,
              "%s at %s is slow: an answer has taken more than %lld s, so new blocks reach miners "
              "late; check its log, the disk and memory of its machine, and whether other programs "
              "use all its RPC connections",
              daemon->client.program.name, daemon->client.shown,
              (long long)config->request_timeout_ms / 1000);
}

void coin_daemon_mark_slow(struct coin_daemon *daemon, bool is_slow)
{
    struct backend *backend = daemon->backend;
    bool was_slow = coin_daemon_is_slow(daemon);
    daemon->slow_until = mono_after(net_loop_now(backend->loop).mono, is_slow ? SLOW_FOR_MS : 0);
    if (is_slow == was_slow)
        return;
    daemon->has_batch = true; // a batch that was only late looks like one that is not supported
    backend_wake(backend);
    if (daemon->is_template_fault)
        return; // that failure is in the log, and each further try would add two lines
    struct error error;
    coin_daemon_describe_slow(daemon, &error);
    if (is_slow)
        log_event(backend->env->log, LOG_WARN, "backend", "coin daemon is slow",
                  LOG_TEXT("daemon", daemon->client.shown), LOG_TEXT("problem", error.text));
    else
        log_event(backend->env->log, LOG_INFO, "backend", "coin daemon answers in time again",
                  LOG_TEXT("daemon", daemon->client.shown));
}

int64_t backend_long_timeout_ms(const struct backend *backend)
{
    return 2 * backend->config.template_timeout_ms; // a template may wait behind another one
}

int64_t coin_daemon_timeout_ms(const struct coin_daemon *daemon)
{
    const struct backend *backend = daemon->backend;
    if (was_syncing(daemon))
        return SYNCING_TIMEOUT_MS;
    int64_t heard_ms = daemon->height < 0 ? backend->started_at.ms : daemon->answered_at.ms;
    int64_t silent_ms = net_loop_now(backend->loop).mono.ms - heard_ms;
    if (daemon->state == DAEMON_DOWN && silent_ms > backend->config.request_timeout_ms)
        return silent_ms < DOWN_TIMEOUT_MS ? silent_ms : DOWN_TIMEOUT_MS;
    return coin_daemon_is_slow(daemon) ? backend_long_timeout_ms(backend)
                                       : backend->config.request_timeout_ms;
}

bool coin_daemon_excuse(struct coin_daemon *daemon, const struct call_slot *slot,
                        const struct daemon_answer *answer)
{
    struct backend *backend = daemon->backend;
    bool is_late = answer->has_timed_out && answer->status == 0;
    if (!is_late || slot->call.timeout_ms != backend->config.request_timeout_ms)
        return false;
    if (mono_is_due(daemon->proposal_until, net_loop_now(backend->loop))) {
        if (!coin_daemon_is_slow(daemon) && !templates_are_awaited(daemon))
            return false;
        coin_daemon_mark_slow(daemon, true);
        templates_blame_longpoll(daemon);
    }
    backend_wake(backend);
    return true;
}

bool coin_daemon_has_headers_ahead(const struct coin_daemon *daemon)
{
    return daemon->headers_height - daemon->height >= BACKLOG_BLOCKS &&
           daemon->headers_height != daemon->backlog.dead_end;
}

// The rule measures time and not only the distance, because on a fast test chain a daemon is
// always some blocks behind.
static void judge_backlog(struct coin_daemon *daemon, struct now now)
{
    struct block_backlog *backlog = &daemon->backlog;
    if (!coin_daemon_has_headers_ahead(daemon)) {
        *backlog = (struct block_backlog){.dead_end = backlog->dead_end};
        return;
    }
    bool is_overdue = now.mono.ms - backlog->since.mono.ms > BACKLOG_MS;
    bool has_arrived = backlog->awaited - daemon->height < BACKLOG_BLOCKS;
    if (backlog->is_too_long)
        backlog->is_too_long = !has_arrived || is_overdue;
    else // a daemon that gives no work yet gets no time to catch up
        backlog->is_too_long = daemon->state != DAEMON_READY || (!has_arrived && is_overdue);
    if (!has_arrived)
        return;
    backlog->awaited = daemon->headers_height;
    backlog->since = now;
    backlog->dated_tip = daemon->tip;
}

// Headers can lead to blocks that are withheld or invalid, and Dogecoin Core keeps reporting those
// of an invalid chain. A block that was found after they had arrived is not their ancestor, so the
// network builds on another branch and the daemon follows it.
void coin_daemon_dated_tip(struct coin_daemon *daemon, int64_t time_s)
{
    struct block_backlog *backlog = &daemon->backlog;
    backlog->dated_tip = daemon->tip;
    if (time_s > wall_seconds(backlog->since.wall) + HEADER_AHEAD_S)
        coin_daemon_ignore_headers(daemon);
}

void coin_daemon_ignore_headers(struct coin_daemon *daemon)
{
    daemon->backlog.dead_end = daemon->headers_height;
    log_event(daemon->backend->env->log, LOG_WARN, "backend",
              "coin daemon has headers of another branch, ignoring them",
              LOG_TEXT("daemon", daemon->client.shown), LOG_I64("height", daemon->height),
              LOG_I64("headers", daemon->headers_height));
}

// Marks the daemon as syncing. The heights in the message change with every probe, but the whole
// sync is counted and logged as one failure.
static void report_sync(struct coin_daemon *daemon, struct now now)
{
    const struct backend_config *config = &daemon->backend->config;
    struct error error = error_make("%s at %s is still downloading the chain, ",
                                    daemon->client.program.name, daemon->client.shown);
    if (daemon->backlog.is_too_long)
        error_append(&error, "%lld blocks behind its headers (block %lld of %lld)",
                     (long long)(daemon->headers_height - daemon->height),
                     (long long)daemon->height, (long long)daemon->headers_height);
    else
        error_append(&error, "and has not reached the pool's anchor (block %lld of at least %lld)",
                     (long long)daemon->height, (long long)config->header_floor);
    error_append(&error, ": wait until it has synced; if the height does not rise, check its log, "
                         "disk and network connection");
    if (daemon->state != DAEMON_SYNCING || daemon->is_template_fault)
        coin_daemon_fail(daemon, DAEMON_SYNCING, error.text, false);
    daemon->error = error;
    daemon->probe_at = mono_after(now.mono, config->backoff_max_ms);
}

void coin_daemon_probed(struct coin_daemon *daemon, struct now now)
{
    if (daemon->has_left_bitcoin) { // until the next answer about its version
        version_refuse(daemon);
        return;
    }
    judge_backlog(daemon, now);
    if (daemon->backlog.is_too_long || is_below_anchor(daemon)) {
        report_sync(daemon, now);
        return;
    }
    if (daemon->state != DAEMON_READY) {
        daemon->state = DAEMON_READY;
        daemon->good_since = now.mono;
    }
    if (!daemon->is_template_fault && !daemon->is_behind)
        clear_error(daemon);
    check_behind(daemon, now);
    daemon->probe_at = mono_after(now.mono, daemon->backend->config.probe_ms);
}

enum daemon_rank coin_daemon_rank(const struct coin_daemon *daemon)
{
    if (daemon->state != DAEMON_READY)
        return RANK_FAILED;
    if (daemon->is_syncing || daemon->is_behind)
        return RANK_BEHIND;
    if (activation_disagrees(daemon) || version_lacks_rules(daemon))
        return RANK_DISAGREES;
    return coin_daemon_is_slow(daemon) ? RANK_SLOW : RANK_GOOD;
}

bool coin_daemon_is_trusted(const struct coin_daemon *daemon, struct now now)
{
    const struct backend_config *config = &daemon->backend->config;
    return daemon->failures_count == 0 ||
           now.mono.ms - daemon->good_since.ms >= config->return_after_ms;
}
