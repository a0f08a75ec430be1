// Asks each daemon for its chain, tip and headers at intervals, and for the blocks that tell its
// coin (lineage.h). health.c judges the result.
#include "node/base/private.h"
#include "node/io/daemon/internal.h"

static const char method[] = "getblockchaininfo";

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
    json_to_u64(json_get(info, "headers"), &headers);
    daemon->height = (int64_t)height;
    daemon->headers_height = headers <= UINT32_MAX ? (int64_t)headers : 0;
    if (!json_to_double(json_get(info, "verificationprogress"), &daemon->progress))
        daemon->progress = 0;
    json_to_bool(json_get(info, "initialblockdownload"), &is_syncing);
    if (is_syncing && !daemon->is_syncing)
        log_event(daemon->backend->env->log, LOG_WARN, "backend",
                  "coin daemon is still downloading the chain",
                  LOG_TEXT("daemon", daemon->client.shown), LOG_I64("height", daemon->height));
    daemon->is_syncing = is_syncing;
    return true;
}

static void on_tip_header(void *context, const struct daemon_answer *answer)
{
    struct coin_daemon *daemon = context;
    struct error error;
    struct rpc_reply reply;
    if (answer->body != nullptr) {
        struct json *json =
            daemon_parse_reply(&daemon->client, answer, "getblockheader", &reply, &error);
        if (json != nullptr)
            json_to_i64(json_get(reply.result, "time"), &daemon->tip_time_s);
        json_free(json);
    }
    if (daemon->backlog.is_too_long) // without an answer, it keeps counting as syncing
        coin_daemon_dated_tip(daemon, daemon->tip_time_s);
    backend_wake(daemon->backend);
}

// Only Bitcoin Core from 23 has the time of its tip in getblockchaininfo. The node has no headers
// of the auxiliary chain, so it asks for each tip there.
static void ask_for_tip_time(struct coin_daemon *daemon)
{
    char id[65];
    bool is_late = daemon->backlog.is_too_long;
    if ((!is_late && !daemon->backend->config.is_aux) ||
        hash_equal(&daemon->tip, is_late ? &daemon->backlog.dated_tip : &daemon->timed_tip))
        return;
    daemon->timed_tip = daemon->tip;
    daemon->tip_time_s = 0;
    hash_to_display(&daemon->tip, id);
    struct json_writer *writer = call_slot_begin(&daemon->probe, "getblockheader");
    json_write_text(writer, nullptr, id);
    json_write_bool(writer, nullptr, true);
    call_slot_send(&daemon->probe, daemon, coin_daemon_timeout_ms(daemon), on_tip_header, false);
}

static void note_found(struct coin_daemon *daemon)
{
    if (!daemon->client.is_local || daemon->is_found)
        return;
    daemon->is_found = true;
    daemon->client.other_url[0] = '\0'; // a call must not move to a daemon that was not checked
    daemon->client.needs_conf = false;
    error_clear(&daemon->logged); // in place of "works again"
    log_event(daemon->backend->env->log, LOG_INFO, "backend", "coin daemon found on this machine",
              LOG_TEXT("chain", daemon->backend->config.params->name),
              LOG_TEXT("daemon", daemon->client.shown),
              LOG_TEXT("cookie_file", daemon->client.cookie_file));
}

static void end_probe(struct coin_daemon *daemon)
{
    struct now now = net_loop_now(daemon->backend->loop);
    note_found(daemon);
    stall_follow(&daemon->stall, daemon->height, daemon->headers_height, now.mono);
    if (daemon->state != DAEMON_READY || daemon->is_unasked)
        submit_hurry(daemon->backend, daemon);
    daemon->is_unasked = false;
    coin_daemon_probed(daemon, now);
    ask_for_tip_time(daemon);
    branches_request(daemon);
    version_request(daemon, now);
    backend_wake(daemon->backend);
}

// Checks that the daemon's program name fits the coin. If the daemon denies getnetworkinfo, it
// passes the check.
static void on_program(void *context, const struct daemon_answer *answer)
{
    struct coin_daemon *daemon = context;
    const struct chain_params *wanted = daemon->lineage.wanted, *hinted = nullptr;
    struct error error;
    struct rpc_reply reply;
    struct json *json = nullptr;
    if (answer->body == nullptr && answer->status != 403) {
        coin_daemon_unanswered(daemon, answer, false);
        return;
    }
    if (answer->body != nullptr)
        json = daemon_parse_reply(&daemon->client, answer, "getnetworkinfo", &reply, &error);
    if (json != nullptr) {
        char subversion[RPC_MESSAGE_SIZE];
        rpc_read_message(json_get(reply.result, "subversion"), subversion);
        hinted = lineage_hint(wanted, subversion);
    }
    json_free(json);
    daemon->is_checked = lineage_fits_hint(wanted, hinted, daemon->client.shown, &error);
    if (daemon->is_checked)
        end_probe(daemon);
    else
        coin_daemon_fail(daemon, DAEMON_WRONG_CHAIN, error.text, false);
}

// Until a daemon has synced to the fork, its blocks fit both coins. If the node has found the
// daemon by itself, the name of the program must then decide.
static bool needs_hint(const struct coin_daemon *daemon)
{
    const struct lineage *lineage = &daemon->lineage;
    return daemon->client.is_local && !daemon->is_found && lineage_has_forks(lineage->wanted) &&
           lineage_is_open(lineage) && lineage->tip_height < lineage->anchor_height;
}

static void on_block_id(void *context, const struct daemon_answer *answer);

static void continue_check(struct coin_daemon *daemon)
{
    struct error error;
    int64_t height;
    if (lineage_next(&daemon->lineage, &height)) {
        json_write_i64(call_slot_begin(&daemon->probe, "getblockhash"), nullptr, height);
        call_slot_send(&daemon->probe, daemon, coin_daemon_timeout_ms(daemon), on_block_id, false);
        return;
    }
    if (!lineage_is_right(&daemon->lineage, daemon->client.shown, &error)) {
        coin_daemon_fail(daemon, DAEMON_WRONG_CHAIN, error.text, false);
    } else if (needs_hint(daemon)) {
        call_slot_begin(&daemon->probe, "getnetworkinfo");
        call_slot_send(&daemon->probe, daemon, coin_daemon_timeout_ms(daemon), on_program, false);
    } else {
        daemon->is_checked = true;
        end_probe(daemon);
    }
}

static void on_block_id(void *context, const struct daemon_answer *answer)
{
    struct coin_daemon *daemon = context;
    struct error error;
    struct rpc_reply reply = {.is_error = false};
    struct json *json = nullptr;
    bool is_needed = daemon->lineage.step >= LINEAGE_ANCHOR;
    if (coin_daemon_excuse(daemon, &daemon->probe, answer)) {
        daemon->probe_at = net_loop_now(daemon->backend->loop).mono;
        return;
    }
    if (answer->body == nullptr && (is_needed || answer->status == 0 || answer->has_timed_out)) {
        coin_daemon_unanswered(daemon, answer, false);
        return;
    }
    if (answer->body != nullptr)
        json = daemon_parse_reply(&daemon->client, answer, "getblockhash", &reply, &error);
    if (json == nullptr && is_needed) {
        coin_daemon_fail(daemon, DAEMON_DOWN, error.text, false);
        return;
    }
    lineage_take(&daemon->lineage, reply.result);
    json_free(json);
    continue_check(daemon);
}

// Checks which coin the daemon follows. The check is repeated for each new tip while the daemon is
// below the anchor. On a chain with forks it is repeated above the anchor too, because a proxy can
// switch to a daemon of the other coin without any call failing.
static void check_coin(struct coin_daemon *daemon)
{
    const struct backend_config *config = &daemon->backend->config;
    bool may_change =
        lineage_has_forks(config->params) || daemon->lineage.tip_height < config->header_floor;
    if (daemon->is_checked && (!may_change || hash_equal(&daemon->tip, &daemon->checked_tip))) {
        end_probe(daemon);
        return;
    }
    daemon->is_checked = false;
    daemon->checked_tip = daemon->tip;
    daemon->lineage = (struct lineage){.wanted = config->params,
                                       .tip_height = daemon->height,
                                       .anchor_height = config->header_floor,
                                       .refused = daemon->lineage.refused};
    if (!config->is_anchor_of_file)
        daemon->lineage.anchor = config->anchor;
    continue_check(daemon);
}

static void take_info(struct coin_daemon *daemon, const struct rpc_reply *reply)
{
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
    if (!lineage_has_name(daemon->backend->config.params, chain)) {
        const struct chain_params *params = daemon->backend->config.params;
        char name[33];
        rpc_copy_safe(chain, name, sizeof(name));
        error_set(&error,
                  "%s is on the chain \"%s\", but %s %s (\"%s\"): start %s on that chain, or "
                  "correct the URL or the pool file",
                  daemon->client.shown, private_foreign(name).text,
                  daemon->backend->config.is_aux ? "the auxiliary chain of this pool is"
                                                 : "this pool is on",
                  params->name, params->rpc_chain_names[0], daemon->client.program.name);
        coin_daemon_fail(daemon, DAEMON_WRONG_CHAIN, error.text, false);
        return;
    }
    notice_read(daemon, reply->result);
    activation_read(daemon, reply->result);
    if (was_syncing && !daemon->is_syncing)
        submit_hurry(daemon->backend, daemon);
    check_coin(daemon);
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
    if (answer->body == nullptr) {
        coin_daemon_unanswered(daemon, answer, false);
        return;
    }
    coin_daemon_answered(daemon, &daemon->probe);
    daemon->latency_ms = answer->duration_ms;
    struct json *json = daemon_parse_reply(&daemon->client, answer, method, &reply, &error);
    if (json == nullptr) {
        coin_daemon_fail(daemon, DAEMON_DOWN, error.text, false);
        return;
    }
    take_info(daemon, &reply);
    json_free(json);
}

void probe_doubt(struct coin_daemon *daemon)
{
    templates_doubt(daemon);
    daemon_call_cancel(&daemon->probe.call); // its answers may be from before the change
    daemon->is_checked = false;
    daemon->probe_at = net_loop_now(daemon->backend->loop).mono;
    backend_wake(daemon->backend);
}

void backend_refuse_block(struct backend *backend, int64_t height, const struct hash256 *id)
{
    for (size_t i = 0; i < backend->config.daemons_count; i++) {
        struct coin_daemon *daemon = &backend->daemons[i];
        if (daemon->state == DAEMON_WRONG_CHAIN) // perhaps for another block
            continue;
        daemon->lineage.refused = (struct lineage_block){height, *id};
        probe_doubt(daemon);
    }
}

void probe_tick(struct coin_daemon *daemon, struct now now)
{
    if (now.mono.ms < daemon->probe_at.ms || daemon_call_is_pending(&daemon->probe.call))
        return;
    daemon->probe_at = MONO_NEVER; // until the answer arrives
    daemon_client_search_anew(&daemon->client);
    call_slot_begin(&daemon->probe, method);
    call_slot_send(&daemon->probe, daemon, coin_daemon_timeout_ms(daemon), on_probe, false);
}
