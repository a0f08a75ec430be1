// Checks whether a daemon changes to fast blocks at the same time as the pool. A difference in
// getblockchaininfo only causes a warning, and a missing member is ignored. If the node finds that
// a template follows other rules (backend_set_disagreement), the daemon's rank is lowered, too.
//
// On regtest, a daemon that switches late causes only the warning: its larger coinbase value is
// valid in the pool, and the bits never change.
#include "node/io/daemon/activation.h"
#include "node/base/text/calendar.h"
#include "node/io/daemon/internal.h"

// The coin has one upgrade a year. An upgrade that is this long before the pool's fast_time is
// therefore not the change to fast blocks.
#define OTHER_UPGRADE_S (INT64_C(180) * 86400)

bool activation_disagrees(const struct coin_daemon *daemon)
{
    return daemon->activation.template_height > 0;
}

void activation_describe(const struct coin_daemon *daemon, struct error *warning)
{
    const struct chain_params *params = daemon->backend->config.params;
    const struct daemon_activation *its = &daemon->activation;
    char when[CALENDAR_TEXT_SIZE];
    error_clear(warning);
    if (its->time == 0 && its->spacing_s == 0 && !activation_disagrees(daemon))
        return;
    error_set(warning, "%s at %s ", daemon->client.program.name, daemon->client.shown);
    calendar_write_time(its->time, 0, when);
    if (its->spacing_s != 0)
        error_append(warning, "expects a block every %lld s", (long long)its->spacing_s);
    else if (its->time != 0)
        error_append(warning, "announces an upgrade for %s UTC", when);
    else
        error_append(warning, "has other rules for block %lld", (long long)its->template_height);
    calendar_write_time(params->fast_time, 0, when);
    error_append(warning,
                 ". In this release of shoal, blocks can change to one minute only at %s UTC. "
                 "Update both",
                 when);
}

// Bitcoin Cash Node announces its own expiry. bchd does not expire, and has "upgrade_status" from
// the release with fast blocks on.
void activation_describe_missing(const struct coin_daemon *daemon, struct error *warning)
{
    int64_t due = daemon->backend->config.params->fast_time;
    int64_t now_s = wall_seconds(net_loop_now(daemon->backend->loop).wall);
    char when[CALENDAR_TEXT_SIZE];
    error_clear(warning);
    if (daemon->client.program.is_usual || !daemon->lacks_upgrade_status ||
        now_s < due - DAEMON_EXPIRY_NOTICE_S)
        return;
    calendar_write_time(due, 0, when);
    error_set(
        warning,
        "%s at %s lacks the coin's upgrade of %s UTC, so it cannot follow the chain after that "
        "time: upgrade the full node",
        daemon->client.program.name, daemon->client.shown, when);
}

// "upgrade_status" describes the last upgrade that the daemon's release knows. A future release
// describes a later upgrade there, so the status counts only until the coin reaches the pool's
// fast_time. Returns the time of a pending upgrade that differs from fast_time, else 0.
static int64_t read_other_time(const struct coin_daemon *daemon, struct json_value status)
{
    bool is_activated = false;
    int64_t time = 0;
    json_to_bool(json_get(status, "mempool_activated"), &is_activated);
    json_to_i64(json_get(status, "mempool_activation_mtp"), &time);
    if (is_activated || daemon->is_syncing || time <= 0 ||
        time == daemon->backend->config.params->fast_time)
        return 0;
    return time < UINT32_MAX ? time : UINT32_MAX;
}

static bool excludes_early_upgrade(const struct chain_params *params, struct json_value status)
{
    int64_t time;
    if (!json_to_i64(json_get(status, "mempool_activation_mtp"), &time) || time <= 0)
        return false;
    return time >= params->fast_time || time < params->fast_time - OTHER_UPGRADE_S;
}

// A daemon that is not in use sends no template, and its restart may go unnoticed. It has the
// pool's rules again if it has followed a daemon with those rules beyond the disputed block.
static bool has_rejoined(const struct coin_daemon *daemon)
{
    const struct templates_state *templates = &daemon->backend->templates;
    return templates->current != nullptr && templates->daemon != NO_DAEMON &&
           !activation_disagrees(&daemon->backend->daemons[templates->daemon]) &&
           daemon->height >= daemon->activation.template_height &&
           hash_equal(&daemon->tip, &templates->current->prev);
}

static void log_difference(const struct coin_daemon *daemon)
{
    struct error warning;
    activation_describe(daemon, &warning);
    log_event(daemon->backend->env->log, LOG_WARN, "backend",
              "coin daemon expects another upgrade of the coin",
              LOG_TEXT("daemon", daemon->client.shown), LOG_TEXT("problem", warning.text));
}

void activation_read(struct coin_daemon *daemon, struct json_value info)
{
    const struct chain_params *params = daemon->backend->config.params;
    struct daemon_activation *its = &daemon->activation;
    int64_t median_time = 0, spacing_s = 0;
    if (params->fast_time == 0)
        return;
    if (has_rejoined(daemon))
        its->template_height = 0;
    // Median times never fall, so the median time of the daemon's tip shows whether it has passed
    // the day, even if the pool lacks its headers. A branch with real bits may then stay slow.
    if (json_to_i64(json_get(info, "mediantime"), &median_time) && daemon->height > 0)
        json_to_i64(json_get(info, "next_target_time"), &spacing_s);
    bool is_due = median_time >= params->fast_time;
    if (spacing_s < 0 || spacing_s == params->spacing / (is_due ? FAST_BLOCKS_PER_LEVEL : 1) ||
        (spacing_s == params->spacing && params->bits_rule == BITS_ASERT))
        spacing_s = 0;
    struct json_value status = json_get(info, "upgrade_status");
    daemon->lacks_upgrade_status = !json_is_object(status);
    daemon->excludes_early_upgrade = excludes_early_upgrade(params, status);
    int64_t time = is_due ? 0 : read_other_time(daemon, status);
    if (time == its->time && spacing_s == its->spacing_s)
        return;
    its->time = time;
    its->spacing_s = spacing_s;
    if (time != 0 || spacing_s != 0)
        log_difference(daemon);
    else
        its->template_height = 0; // the daemon was updated
}

void backend_set_disagreement(struct backend *backend, const struct block_template *block_template,
                              bool disagrees)
{
    if (block_template != backend->templates.current ||
        backend->templates.daemon != backend->active || backend->active == NO_DAEMON)
        return;
    struct coin_daemon *daemon = backend_active(backend);
    bool is_news = disagrees != activation_disagrees(daemon);
    daemon->activation.template_height = disagrees ? block_template->height : 0;
    if (is_news)
        backend_wake(backend);
    if (is_news && disagrees)
        log_difference(daemon);
}

bool activation_may_be_early(const struct backend *backend)
{
    return backend->config.params->fast_time != 0 &&
           (backend->active == NO_DAEMON ||
            !backend->daemons[backend->active].excludes_early_upgrade);
}

bool backend_has_other_activation(const struct backend *backend)
{
    if (backend->active == NO_DAEMON)
        return false;
    const struct daemon_activation *its = &backend->daemons[backend->active].activation;
    return its->time != 0 || its->spacing_s != 0;
}
