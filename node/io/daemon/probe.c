#include <stdio.h>
#include <string.h>
#include "node/io/daemon/internal.h"

static const char method[] = "getblockchaininfo";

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
    error_set(&daemon->error, "%s", error);
    if (strcmp(daemon->logged.text, daemon->error.text) != 0) {
        daemon->logged = daemon->error;
        // Miners need no daemon of the auxiliary chain unless one was configured or found.
        bool is_optional =
            daemon->client.is_local && !daemon->is_found && daemon->backend->config.is_aux;
        log_event(daemon->backend->env->log, is_optional ? LOG_WARN : LOG_ERROR, "backend",
                  "coin daemon not usable", LOG_TEXT("daemon", daemon->client.shown),
                  LOG_TEXT("problem", daemon->error.text));
    }
}

void coin_daemon_fail(struct coin_daemon *daemon, enum daemon_state state, const char *error,
                      bool is_template_fault)
{
    struct backend *backend = daemon->backend;
    int64_t wait_ms = backend_back_off(backend, &daemon->backoff_ms);
    if (state == DAEMON_WRONG_CHAIN)
        // Retrying does not help until the configuration changes
        wait_ms = backend->config.backoff_max_ms;
    daemon_call_cancel(&daemon->probe.call);
    daemon->state = state;
    daemon->failures_count++;
    daemon->is_template_fault = is_template_fault;
    daemon->fault_state = state;
    if (!is_template_fault) { // it may restart with another configuration
        daemon->version_at.ms = 0;
        daemon->has_anchor = false;
    }
    daemon->is_behind = false;
    daemon->behind_since = MONO_NEVER;
    daemon->has_batch = true; // try batches again: the daemon may have been replaced
    daemon->has_longpoll = true;
    daemon->can_wait = true;
    daemon->has_retried_longpoll = false;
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
}

void coin_daemon_unanswered(struct coin_daemon *daemon, const struct daemon_answer *answer,
                            bool is_template_fault)
{
    if (answer->is_unreachable) {
        daemon->is_unasked = true;
        daemon->longpoll_free_at.ms = 0; // the restart has ended the old long-poll
    }
    if (answer->has_timed_out)
        templates_blame_longpoll(daemon);
    coin_daemon_fail(daemon, DAEMON_DOWN, answer->error->text, is_template_fault);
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

// Returns the ready daemon with the best tip, if that tip is better than this daemon's; else NULL.
static const struct coin_daemon *find_better(const struct coin_daemon *daemon)
{
    const struct backend *backend = daemon->backend;
    const struct coin_daemon *best = daemon;
    for (size_t i = 0; i < backend->config.daemons_count; i++) {
        const struct coin_daemon *other = &backend->daemons[i];
        if (other->state == DAEMON_READY && has_better_tip(other, best))
            best = other;
    }
    return best == daemon ? NULL : best;
}

static void check_behind(struct coin_daemon *daemon, struct now now)
{
    const struct coin_daemon *better = find_better(daemon);
    if (better == NULL) {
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
    struct error error;
    daemon->is_behind = true;
    daemon->failures_count++;
    error_set(&error,
              "its tip (height %lld) is behind the tip of %s (height %lld): check its network "
              "connection and its log",
              (long long)daemon->height, better->client.shown, (long long)better->height);
    set_error(daemon, error.text);
}

static bool is_right_chain(const struct chain_params *params, const char *chain)
{
    for (size_t i = 0; i < 4 && params->rpc_chain_names[i] != NULL; i++) {
        if (strcmp(params->rpc_chain_names[i], chain) == 0)
            return true;
    }
    return false;
}

// False if the reply lacks a member that every daemon sends.
static bool read_info(struct coin_daemon *daemon, struct json_value info, char chain[64])
{
    char tip[65];
    uint64_t height = 0;
    bool is_syncing = false;
    if (!json_to_text(json_get(info, "chain"), chain, 64) ||
        !json_to_u64(json_get(info, "blocks"), &height) || height > UINT32_MAX ||
        !json_to_text(json_get(info, "bestblockhash"), tip, sizeof(tip)) ||
        !hash_from_display(&daemon->tip, tip))
        return false;
    if (!json_to_text(json_get(info, "chainwork"), daemon->chainwork, sizeof(daemon->chainwork)))
        daemon->chainwork[0] = '\0';
    daemon->height = (int64_t)height;
    json_to_bool(json_get(info, "initialblockdownload"), &is_syncing);
    if (is_syncing && !daemon->is_syncing)
        log_event(daemon->backend->env->log, LOG_WARN, "backend",
                  "coin daemon is still downloading the chain",
                  LOG_TEXT("daemon", daemon->client.shown), LOG_I64("height", daemon->height));
    daemon->is_syncing = is_syncing;
    return true;
}

static void on_anchor(void *context, const struct daemon_answer *answer)
{
    struct coin_daemon *daemon = context;
    const struct backend_config *config = &daemon->backend->config;
    char found[65] = "", wanted[65];
    struct error error;
    struct rpc_reply reply;
    if (answer->body == NULL) {
        coin_daemon_unanswered(daemon, answer, false);
        return;
    }
    struct json *json = daemon_parse_reply(&daemon->client, answer, "getblockhash", &reply, &error);
    if (json == NULL) {
        coin_daemon_fail(daemon, DAEMON_DOWN, error.text, false);
        return;
    }
    struct hash256 id;
    daemon->has_anchor = json_to_text(reply.result, found, sizeof(found)) &&
                         hash_from_display(&id, found) && hash_equal(&id, &config->anchor);
    json_free(json);
    if (daemon->has_anchor) {
        daemon->probe_at = net_loop_now(daemon->backend->loop).mono;
        backend_wake(daemon->backend);
        return;
    }
    hash_to_display(&config->anchor, wanted);
    error_set(
        &error,
        "%.80s has another block at height %lld than the pool's anchor (%.64s instead of %s): "
        "use a %s on the chain %s",
        daemon->client.shown, (long long)config->header_floor, found, wanted,
        config->params->daemon_name, config->params->name);
    coin_daemon_fail(daemon, DAEMON_WRONG_CHAIN, error.text, false);
}

// Other coins and forks report the same name of the chain. True if the daemon is asked; the probe
// is repeated if it passes.
static bool ask_for_anchor(struct coin_daemon *daemon)
{
    const struct backend_config *config = &daemon->backend->config;
    if (daemon->has_anchor || hash_is_zero(&config->anchor) ||
        daemon->height < config->header_floor)
        return false;
    json_write_i64(call_slot_begin(&daemon->probe, "getblockhash"), NULL, config->header_floor);
    call_slot_send(&daemon->probe, daemon, config->request_timeout_ms, on_anchor, false);
    return true;
}

static void note_found(struct coin_daemon *daemon)
{
    if (!daemon->client.is_local || daemon->is_found)
        return;
    daemon->is_found = true;
    error_clear(&daemon->logged); // in place of "works again"
    log_event(daemon->backend->env->log, LOG_INFO, "backend", "coin daemon found on this machine",
              LOG_TEXT("chain", daemon->backend->config.params->name),
              LOG_TEXT("daemon", daemon->client.shown),
              LOG_TEXT("cookie_file", daemon->client.cookie_file));
}

static void take_info(struct coin_daemon *daemon, const struct rpc_reply *reply)
{
    struct now now = net_loop_now(daemon->backend->loop);
    struct error error;
    char chain[64] = "";
    bool was_syncing = daemon->is_syncing;
    if (!read_info(daemon, reply->result, chain)) {
        error_set(
            &error,
            "answer of %s to %s lacks chain, blocks or bestblockhash: check that it is a full node",
            daemon->client.shown, method);
        coin_daemon_fail(daemon, DAEMON_DOWN, error.text, false);
        return;
    }
    if (!is_right_chain(daemon->backend->config.params, chain)) {
        const struct chain_params *params = daemon->backend->config.params;
        error_set(&error,
                  "%s is on the chain \"%.32s\", but %s %s (\"%s\"): start %s on that chain, or "
                  "correct the URL or the pool file",
                  daemon->client.shown, chain,
                  daemon->backend->config.is_aux ? "the auxiliary chain of this pool is"
                                                 : "this pool is on",
                  params->name, params->rpc_chain_names[0], params->daemon_name);
        coin_daemon_fail(daemon, DAEMON_WRONG_CHAIN, error.text, false);
        return;
    }
    if (ask_for_anchor(daemon))
        return;
    note_found(daemon);
    if (daemon->state != DAEMON_READY || daemon->is_unasked || (was_syncing && !daemon->is_syncing))
        submit_hurry(daemon->backend, daemon);
    daemon->is_unasked = false;
    if (daemon->state != DAEMON_READY) {
        daemon->state = DAEMON_READY;
        daemon->good_since = now.mono;
    }
    if (!daemon->is_template_fault && !daemon->is_behind)
        clear_error(daemon);
    check_behind(daemon, now);
    daemon->probe_at = mono_after(now.mono, daemon->backend->config.probe_ms);
    version_request(daemon, now);
    backend_wake(daemon->backend);
}

static void on_probe(void *context, const struct daemon_answer *answer)
{
    struct coin_daemon *daemon = context;
    struct error error;
    struct rpc_reply reply;
    if (answer->body == NULL) {
        coin_daemon_unanswered(daemon, answer, false);
        return;
    }
    coin_daemon_answered(daemon, &daemon->probe);
    daemon->latency_ms = answer->duration_ms;
    struct json *json = daemon_parse_reply(&daemon->client, answer, method, &reply, &error);
    if (json == NULL) {
        coin_daemon_fail(daemon, DAEMON_DOWN, error.text, false);
        return;
    }
    take_info(daemon, &reply);
    json_free(json);
}

void probe_tick(struct coin_daemon *daemon, struct now now)
{
    if (now.mono.ms < daemon->probe_at.ms || daemon_call_is_pending(&daemon->probe.call))
        return;
    daemon->probe_at = MONO_NEVER; // until the answer arrives
    call_slot_begin(&daemon->probe, method);
    call_slot_send(&daemon->probe, daemon, daemon->backend->config.request_timeout_ms, on_probe,
                   false);
}
