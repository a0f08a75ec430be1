// Asks each daemon for its chain, tip and headers at intervals. health.c judges the result.
#include <string.h>
#include "node/io/daemon/internal.h"

static const char method[] = "getblockchaininfo";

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
    uint64_t height = 0, headers = 0;
    bool is_syncing = false;
    if (!json_to_text(json_get(info, "chain"), chain, 64) ||
        !json_to_u64(json_get(info, "blocks"), &height) || height > UINT32_MAX ||
        !json_to_text(json_get(info, "bestblockhash"), tip, sizeof(tip)) ||
        !hash_from_display(&daemon->tip, tip))
        return false;
    if (!json_to_text(json_get(info, "chainwork"), daemon->chainwork, sizeof(daemon->chainwork)))
        daemon->chainwork[0] = '\0';
    daemon->height = (int64_t)height;
    json_to_u64(json_get(info, "headers"), &headers);
    daemon->headers_height = headers <= UINT32_MAX ? (int64_t)headers : 0;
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

static void on_tip_header(void *context, const struct daemon_answer *answer)
{
    struct coin_daemon *daemon = context;
    struct error error;
    struct rpc_reply reply;
    int64_t time_s = 0; // without an answer, the daemon keeps counting as syncing
    if (answer->body != NULL) {
        struct json *json =
            daemon_parse_reply(&daemon->client, answer, "getblockheader", &reply, &error);
        if (json != NULL)
            json_to_i64(json_get(reply.result, "time"), &time_s);
        json_free(json);
    }
    coin_daemon_dated_tip(daemon, time_s);
    backend_wake(daemon->backend);
}

// Only Bitcoin Core from 23 has the time of its tip in getblockchaininfo.
static void ask_for_tip_time(struct coin_daemon *daemon)
{
    char id[65];
    if (!daemon->lag.is_lagging || hash_equal(&daemon->tip, &daemon->lag.dated_tip))
        return;
    hash_to_display(&daemon->tip, id);
    struct json_writer *writer = call_slot_begin(&daemon->probe, "getblockheader");
    json_write_text(writer, NULL, id);
    json_write_bool(writer, NULL, true);
    call_slot_send(&daemon->probe, daemon, coin_daemon_timeout_ms(daemon), on_tip_header, false);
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
    coin_daemon_probed(daemon, now);
    ask_for_tip_time(daemon);
    version_request(daemon, now);
    backend_wake(daemon->backend);
}

static void on_probe(void *context, const struct daemon_answer *answer)
{
    struct coin_daemon *daemon = context;
    struct error error;
    struct rpc_reply reply;
    if (coin_daemon_excuse(daemon, &daemon->probe, answer)) {
        daemon->probe_at = net_loop_now(daemon->backend->loop).mono;
        return;
    }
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
    call_slot_send(&daemon->probe, daemon, coin_daemon_timeout_ms(daemon), on_probe, false);
}
