#include "node/mining/daemons/daemons.h"
#include <string.h>
#include "dht/gossip/peer_message.h"
#include "node/coin/aux_block.h"
#include "node/coin/coinbase.h"
#include "node/io/daemon/local.h"

// Replaced daemons still receive found blocks for this long. Their work is served for a minute at
// most, but a daemon that is down may take long to accept a block.
#define LEFT_FOR_MS     600000
#define UNSAFE_AFTER_MS 60000
#define POLLS_MISSED    3 // a single one can be lost
#define POLL_LEAST_MS   INT64_C(1000)

static_assert(LIMIT_TEMPLATE_BLOCK_SIZE == PEER_BLOCK_SIZE_MAX, "every block can be relayed");

static struct backend *open_backend(const struct node_daemons *daemons,
                                    const struct config_daemons *settings,
                                    struct backend_config config, struct error *error)
{
    char local[LOCAL_URL_SIZE];
    bool is_local = settings->urls.count == 0;
    local_url(config.params, local);
    config.may_borrow = config_borrows(daemons->core->config);
    config.daemons_count = is_local ? 1 : settings->urls.count;
    for (size_t i = 0; i < config.daemons_count; i++)
        config.daemons[i] = (struct backend_daemon_config){
            .url = is_local ? local : settings->urls.items[i],
            .user = settings->user,
            .password = settings->password,
            .cookie_file = settings->cookie[0] == '\0' ? nullptr : settings->cookie,
            .is_local = is_local,
            .data = daemons->core->config->data,
        };
    if (is_local)
        log_event(daemons->core->log, LOG_INFO, "backend",
                  "no daemon is configured, looking on this machine",
                  LOG_TEXT("chain", config.params->name), LOG_TEXT("daemon", local));
    return backend_new(daemons->core->loop, daemons->core->env, &config, &daemons->events, error);
}

// A fall-back pool has other work for miners, so the end of the own work must be noticed in time.
static bool has_short_wait(const struct config *config)
{
    return config->upstream_url.count > 0 &&
           INT64_C(1000) * config->upstream_after_s <= UNSAFE_AFTER_MS;
}

int64_t daemons_unsafe_after_ms(const struct config *config)
{
    int64_t after_ms = INT64_C(1000) * config->upstream_after_s;
    int64_t least_ms = POLLS_MISSED * POLL_LEAST_MS;
    if (!has_short_wait(config))
        return UNSAFE_AFTER_MS;
    return after_ms > least_ms ? after_ms : least_ms;
}

int64_t daemons_poll_ms(const struct config *config)
{
    int64_t poll_ms = INT64_C(1000) * config->daemon.poll_s;
    int64_t most_ms = daemons_unsafe_after_ms(config) / POLLS_MISSED;
    return has_short_wait(config) && poll_ms > most_ms ? most_ms : poll_ms;
}

static struct backend *open_own(const struct node_daemons *daemons, struct error *error)
{
    struct backend_config config = {
        .params = daemons->core->pool->chain,
        .coinbase_weight = coinbase_weight_max(daemons->core->pool->outputs),
        .coinbase_sigops = coinbase_sigops_max(daemons->core->pool->outputs),
        .header_floor = daemons->core->pool->anchor_height,
        .unsafe_after_ms = daemons_unsafe_after_ms(daemons->core->config),
        .poll_ms = daemons_poll_ms(daemons->core->config),
        .is_anchor_of_file = !daemons->core->is_built_in,
    };
    config.anchor = header_id(daemons->core->pool->anchor_header);
    return open_backend(daemons, &daemons->core->config->daemon, config, error);
}

// The backend of the auxiliary chain fetches no headers.
static struct backend *open_aux(const struct node_daemons *daemons, struct error *error)
{
    const struct aux_chain *aux = daemons->core->pool->aux_chain;
    struct backend_config config = {
        .params = &aux->params,
        .is_aux = true,
        .coinbase_weight =
            coinbase_weight_max(aux->outputs) + aux_proof_weight_max(daemons->core->pool->outputs),
        .coinbase_sigops = coinbase_sigops_max(aux->outputs),
        .unsafe_after_ms = DAEMONS_AUX_UNSAFE_AFTER_MS,
        .template_age_max_ms = DAEMONS_AUX_UNSAFE_AFTER_MS,
        .poll_ms = INT64_C(1000) * daemons->core->config->aux_daemon.poll_s,
    };
    return open_backend(daemons, &daemons->core->config->aux_daemon, config, error);
}

bool daemons_open(struct node_daemons *daemons, struct error *error)
{
    bool is_aux = daemons->coin == COIN_AUX;
    if (daemons->left_count == NODE_DAEMONS_LEFT_MAX)
        return error_set(
            error,
            "the full nodes were changed %d times within ten minutes; wait ten minutes and "
            "reload again",
            NODE_DAEMONS_LEFT_MAX);
    struct backend *backend = is_aux ? open_aux(daemons, error) : open_own(daemons, error);
    if (backend == nullptr)
        return false;
    daemons->is_removed = is_aux && daemons->has_url && !daemons_are_named(daemons);
    daemons->has_url = daemons_are_named(daemons);
    if (daemons->backend != nullptr) {
        struct mono_time until = mono_after(net_loop_now(daemons->core->loop).mono, LEFT_FOR_MS);
        backend_take_over(daemons->is_removed ? nullptr : backend, daemons->backend);
        daemons->left[daemons->left_count++] = (struct daemons_left){daemons->backend, until};
    }
    daemons->backend = backend;
    daemons->has_had_url |= daemons->has_url;
    return true;
}

void daemons_continue(struct node_daemons *daemons, const struct chain_behind *behind)
{
    daemons->behind = *behind;
}

static size_t urls_count(const struct node_daemons *daemons)
{
    const struct config *config = daemons->core->config;
    return (daemons->coin == COIN_AUX ? &config->aux_daemon : &config->daemon)->urls.count;
}

bool daemons_are_named(const struct node_daemons *daemons)
{
    return urls_count(daemons) > 0;
}

size_t daemons_count(const struct node_daemons *daemons)
{
    return daemons_are_named(daemons) ? urls_count(daemons) : 1;
}

bool daemons_fail(const struct node_daemons *daemons)
{
    return daemons->backend == nullptr || backend_is_failing(daemons->backend);
}

bool daemons_are_current(const struct node_daemons *daemons)
{
    return !daemons_fail(daemons) && daemons->behind.state != BEHIND_SUSPECTED &&
           daemons->behind.state != BEHIND_PROVEN;
}

void daemons_configure(const struct node_daemons *daemons)
{
    backend_set_polling(daemons->backend, daemons_poll_ms(daemons->core->config),
                        daemons_unsafe_after_ms(daemons->core->config));
}

void daemons_submit_block(const struct node_daemons *daemons, const struct hash256 *id,
                          const uint8_t *block, size_t size)
{
    if (daemons->backend != nullptr)
        backend_submit_block(daemons->backend, id, block, size);
    for (size_t i = 0; i < daemons->left_count; i++)
        backend_submit_block(daemons->left[i].backend, id, block, size);
}

void daemons_turn_ended(struct node_daemons *daemons, struct now now)
{
    if (daemons->left_count == 0 || !mono_is_due(daemons->left[0].until, now) ||
        backend_is_submitting(daemons->left[0].backend))
        return;
    backend_free(daemons->left[0].backend);
    daemons->left_count--;
    memmove(&daemons->left[0], &daemons->left[1], daemons->left_count * sizeof(daemons->left[0]));
}

void daemons_close(struct node_daemons *daemons)
{
    for (size_t i = 0; i < daemons->left_count; i++)
        backend_free(daemons->left[i].backend);
    daemons->left_count = 0;
    backend_free(daemons->backend);
    daemons->backend = nullptr;
}
