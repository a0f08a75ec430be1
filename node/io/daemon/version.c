// Requests the version of a daemon, and whether it accepts transactions from its peers. An unknown
// version counts as recent enough.
//
// The request follows each probe, because the node does not notice every restart of a daemon. A
// failed request does not count against the daemon.
#include <string.h>
#include "node/io/daemon/internal.h"
#include "node/coin/test_networks.h"

// The pause after a refused request. It is long, because a daemon logs each call that its
// rpcwhitelist denies.
#define AFTER_REFUSAL_MS 3600000

static const char method[] = "getnetworkinfo";

bool version_lacks_rules(const struct coin_daemon *daemon)
{
    return daemon->version != 0 &&
           daemon->version < daemon->backend->config.params->daemon_version_rules;
}

void version_describe(const struct coin_daemon *daemon, struct error *warning)
{
    const struct chain_params *params = daemon->backend->config.params;
    char own[PROGRAM_VERSION_SIZE], least[PROGRAM_VERSION_SIZE];
    error_clear(warning);
    if (daemon->version == 0 || daemon->version >= params->daemon_version_min) {
        activation_describe_missing(daemon, warning);
        return;
    }
    program_write_version(params, daemon->version, own);
    program_write_version(params, params->daemon_version_min, least);
    error_set(warning,
              "%s at %s has version %s, which is too old for %s: it lacks %s; upgrade "
              "to %s or later",
              params->daemon_product, daemon->client.shown, own,
              chain_is_test(params) ? params->name : "mainnet",
              version_lacks_rules(daemon) ? "consensus rules, so its templates give only solo jobs"
                                          : "fixes, so blocks may be lost",
              least);
}

// Other programs for the same coin count their releases in their own way.
static bool is_comparable(const struct chain_params *params, struct json_value info)
{
    char name[RPC_MESSAGE_SIZE];
    const char *usual = params->daemon_subversion;
    rpc_read_message(json_get(info, "subversion"), name);
    return usual == nullptr || strncmp(name, usual, strlen(usual)) == 0;
}

// 0 if the daemon lacks the method, denies it, or is another program.
static uint32_t read_version(const struct chain_params *params, struct json_value info)
{
    uint64_t version = 0;
    bool is_read = is_comparable(params, info) && json_to_u64(json_get(info, "version"), &version);
    return is_read && version <= UINT32_MAX ? (uint32_t)version : 0;
}

// These releases of Bitcoin Knots refuse Bitcoin's blocks, and still call their chain "main".
static bool has_left_bitcoin(const struct chain_params *params, struct json_value info)
{
    static const char first[] = "/Knots:20260508";
    char name[RPC_MESSAGE_SIZE];
    rpc_read_message(json_get(info, "subversion"), name);
    const char *release = strstr(name, "/Knots:");
    bool is_main_chain = params->coin != nullptr;
    return is_main_chain && release != nullptr && strcmp(release, first) >= 0;
}

static void take_program(struct coin_daemon *daemon, struct json_value info)
{
    char name[RPC_MESSAGE_SIZE];
    if (!json_is_text(json_get(info, "subversion")))
        return;
    rpc_read_message(json_get(info, "subversion"), name);
    daemon->client.program = program_identify(daemon->client.params, name);
}

static void take_relay(struct coin_daemon *daemon, struct json_value info)
{
    enum daemon_relay relay = rpc_is_blocks_only(info) ? RELAY_BLOCKS_ONLY : RELAY_ALL;
    if (relay == RELAY_BLOCKS_ONLY && daemon->relay != relay)
        log_event(
            daemon->backend->env->log, LOG_WARN, "backend",
            "coin daemon accepts no transactions, so its blocks earn no fees",
            LOG_TEXT("daemon", daemon->client.shown),
            LOG_TEXT("what_to_do", "remove blocksonly from its configuration once it has synced"));
    daemon->relay = relay;
}

static void log_age(struct coin_daemon *daemon)
{
    struct error warning;
    version_describe(daemon, &warning);
    if (error_is_set(&warning) && !daemon->is_age_logged)
        log_event(daemon->backend->env->log, LOG_WARN, "backend", "coin daemon is too old",
                  LOG_TEXT("daemon", daemon->client.shown), LOG_TEXT("problem", warning.text));
    daemon->is_age_logged = error_is_set(&warning);
}

static void take_version(struct coin_daemon *daemon, uint32_t version)
{
    const struct backend *backend = daemon->backend;
    if (version == 0)
        daemon->version_at = mono_after(net_loop_now(backend->loop).mono, AFTER_REFUSAL_MS);
    if (version != daemon->version) {
        daemon->version = version;
        daemon->is_age_logged = false;
        backend_wake(daemon->backend); // its rank may have changed
    }
    log_age(daemon);
}

void version_refuse(struct coin_daemon *daemon)
{
    struct error error = error_make(
        "%s is not on Bitcoin's chain: it is Bitcoin Knots 29.3.knots20260508 or later. Use "
        "Bitcoin Core",
        daemon->client.shown);
    templates_doubt(daemon);
    coin_daemon_fail(daemon, DAEMON_DOWN, error.text, false);
}

static void on_version(void *context, const struct daemon_answer *answer)
{
    struct coin_daemon *daemon = context;
    struct error error;
    struct rpc_reply reply = {.is_error = false};
    struct json *json = nullptr;
    if (answer->body == nullptr && answer->status != 403)
        return; // the next probe shows whether the daemon is down
    if (answer->body != nullptr)
        json = daemon_parse_reply(&daemon->client, answer, method, &reply, &error);
    struct json_value info =
        json != nullptr ? reply.result : (struct json_value){.document = nullptr};
    take_program(daemon, info);
    take_version(daemon, read_version(daemon->client.params, info));
    daemon->has_left_bitcoin = has_left_bitcoin(daemon->client.params, info);
    if (json_is_object(info) || daemon->relay != RELAY_BLOCKS_ONLY) // an error shows no change
        take_relay(daemon, info);
    json_free(json);
    if (daemon->has_left_bitcoin)
        version_refuse(daemon);
}

void version_request(struct coin_daemon *daemon, struct now now)
{
    const struct backend_config *config = &daemon->backend->config;
    if (!mono_is_due(daemon->version_at, now) || daemon_call_is_pending(&daemon->version_call.call))
        return;
    call_slot_begin(&daemon->version_call, method);
    call_slot_send(&daemon->version_call, daemon, config->request_timeout_ms, on_version, false);
}
