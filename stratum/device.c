// Refuses devices whose firmware truncates a coinbase as large as the pool's present one. They
// receive the reason in the answer and as client.show_message, and no work that they would spoil.
// They are accepted while the coinbase is small enough.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/log.h"
#include "node/coin/address.h"
#include "stratum/engine.h"

#define V2_COINBASE_MAX 65000 // its messages have 16-bit lengths
#define LOG_AGAIN_MS    600000

static const struct token_limit log_limit = {.count = 1, .per_ms = 60000, .burst = 20};

struct stratum_refused_device device_describe(const struct channel *channel, const char *reason)
{
    const struct aux_chain *aux = channel->session->engine->config.aux_chain;
    struct stratum_refused_device device = {.time = channel->session->engine->now.wall,
                                            .kind = channel->session->kind->name};
    _Static_assert(sizeof(device.aux_address) >= ADDRESS_SIZE_MAX, "has room for an address");
    if (aux != NULL)
        address_encode(&aux->params, &channel->payee.aux, device.aux_address);
    snprintf(device.address, sizeof(device.address), "%s", channel->session->peer.text);
    snprintf(device.user, sizeof(device.user), "%s", channel->user.text);
    snprintf(device.user_agent, sizeof(device.user_agent), "%s", channel->session->user_agent);
    snprintf(device.reason, sizeof(device.reason), "%s", reason);
    return device;
}

static void record(struct channel *channel, uint32_t coinbase_max, const char *reason)
{
    struct stratum *stratum = channel->session->engine;
    struct stratum_refused_device device = device_describe(channel, reason);
    device.coinbase_max = coinbase_max;
    // A device that reconnects every minute is reported once.
    if (refused_ring_add(&stratum->refused, &device, stratum->now.mono) ||
        !channel->session->kind->drops_long_jobs)
        stratum->events.device_refused(stratum->events.context, &device);
}

static bool is_trusted(const struct channel *channel)
{
    const struct stratum_config *config = &channel->session->engine->config;
    for (size_t i = 0; i < config->devices_trusted_count; i++) {
        const char *pattern = config->devices_trusted[i];
        if (strcmp(pattern, "*") == 0 ||
            (pattern[0] != '\0' &&
             miner_kind_matches(MINER_PREFIX, pattern, channel->session->user_agent)))
            return true;
    }
    return false;
}

// Keeps the connection open for a time that doubles, so that the device shows the message and does
// not reconnect at once.
static void hold_then_close(struct channel *channel)
{
    struct stratum *stratum = channel->session->engine;
    const char *user = channel->user.size > 0 ? channel->user.text : channel->session->peer.text;
    int64_t wait_ms = ban_user_backoff_ms(stratum->bans, user, stratum->now.mono);
    channel->is_authorized = false;
    channel->is_mining = false;
    channel->session->close_reason = STRATUM_CLOSE_DEVICE_REFUSED;
    channel->session->authorize_by.ms = stratum->now.mono.ms + wait_ms;
    session_reschedule(channel->session);
}

static void refuse(struct channel *channel, const struct request_id *id, const char *reason)
{
    channel->session->dialect->refused(channel, id, reason);
    if (channel->is_closed || channel->session->channels_count > 0)
        return; // the other miners of the connection go on
    if (channel->session->kind->drops_long_jobs)
        session_close(channel->session, STRATUM_CLOSE_DEVICE_REFUSED);
    else
        hold_then_close(channel);
}

uint32_t device_coinbase_max(const struct channel *channel)
{
    uint32_t most = miner_kind_coinbase_max(channel->session->kind, channel->is_early);
    if (channel->is_standard)
        return 0;
    bool is_v2 = channel->session->v2 != NULL;
    return is_v2 && (most == 0 || most > V2_COINBASE_MAX) ? V2_COINBASE_MAX : most;
}

bool device_check(struct channel *channel, const struct request_id *id)
{
    const struct stratum *stratum = channel->session->engine;
    const struct miner_kind *kind = channel->session->kind;
    const struct workbase *work = channel->feed->work;
    size_t size = work != NULL ? workbase_coinbase_size(work, channel->is_early) : 0;
    uint32_t coinbase_max = device_coinbase_max(channel);
    char reason[sizeof(((struct stratum_refused_device *)0)->reason)];
    // The coinbase of a solo job pays one address.
    bool is_always_solo = channel->solo_percent == 100 && channel->feed == stratum->own;
    if (coinbase_max == 0 || size <= coinbase_max || channel->is_device_overridden ||
        is_always_solo)
        return true;
    snprintf(reason, sizeof(reason),
             "Device refused by pool %s: the coinbase has %zu bytes, %s accepts at most %u and "
             "would %s. Use other firmware, or a pool with fewer outputs%s",
             stratum->config.pool_name, size, kind->name, coinbase_max,
             kind->drops_long_jobs ? "ignore all jobs" : "send invalid shares",
             // These are refused before they log in.
             kind->drops_long_jobs ? "" : ", or mine solo: add solo to the password");
    if (is_trusted(channel)) {
        log_event(stratum->env->log, LOG_WARN, "stratum",
                  "device accepted despite its coinbase limit",
                  LOG_TEXT("address", channel->session->peer.text),
                  LOG_TEXT("user_agent", channel->session->user_agent), LOG_TEXT("why", reason));
        channel->is_device_overridden = true;
        return true;
    }
    record(channel, coinbase_max, reason);
    refuse(channel, id, reason);
    return false;
}

// NiceHash leaves a pool without a message if jobs are below its minimum difficulty, and reconnects
// later. The reason appears in the list of refused miners.
void device_report_too_easy(struct channel *channel, double difficulty)
{
    struct stratum *stratum = channel->session->engine;
    double minimum = channel->difficulty_min;
    if (channel->is_too_easy)
        return;
    channel->is_too_easy = true;
    bool is_of_kind = minimum <= channel->session->kind->difficulty_min;
    char reason[sizeof(((struct stratum_refused_device *)0)->reason)];
    snprintf(reason, sizeof(reason),
             "Difficulty too low: jobs of pool %s have at most %.10g, the minimum of %s is %.10g",
             stratum->config.pool_name, difficulty,
             is_of_kind ? channel->session->kind->name : "this miner", minimum);
    struct stratum_refused_device device = device_describe(channel, reason);
    if (is_of_kind && !refused_ring_add(&stratum->refused, &device, stratum->now.mono))
        return;
    log_event(
        stratum->env->log, LOG_WARN, "stratum", "jobs are below the miner's minimum difficulty",
        LOG_TEXT("address", channel->session->peer.text), LOG_TEXT("user", channel->user.text),
        LOG_TEXT("device", channel->session->kind->name), LOG_NUMBER("minimum", minimum),
        LOG_NUMBER("difficulty", difficulty), LOG_TEXT("why", reason));
}

void device_refuse_spoiler(struct channel *channel, const struct job *job)
{
    char reason[sizeof(((struct stratum_refused_device *)0)->reason)];
    size_t size = job_coinbase_size(job);
    snprintf(
        reason, sizeof(reason),
        "Device refused by pool %s: all its shares are invalid. Its firmware probably truncates "
        "the coinbase of %zu bytes. Use other firmware, or a pool with fewer outputs",
        channel->session->engine->config.pool_name, size);
    record(channel, 0, reason);
    refuse(channel, NULL, reason);
}

void stratum_each_refused(const struct stratum *stratum, stratum_refused_visitor *visitor,
                          void *context)
{
    const struct refused_ring *ring = &stratum->refused;
    for (size_t i = 0; i < ring->order.count; i++)
        visitor(context,
                &ring->entries[ring_from_newest(&ring->order, i, STRATUM_REFUSED_MAX)].device);
}

// Compares hosts without ports.
static size_t host_size(const char *address)
{
    size_t ipv6 = strcspn(address, "]");
    return address[ipv6] == ']' ? ipv6 : strcspn(address, ":");
}

// Compares user names without workers.
static size_t owner_size(const char *user)
{
    return strcspn(user, "._@");
}

// A miner that reconnects every minute, or a whole farm, must not displace other entries.
static struct refused_entry *find(struct refused_ring *ring,
                                  const struct stratum_refused_device *device)
{
    size_t owner = owner_size(device->user);
    for (size_t i = 0; i < ring->order.count; i++) {
        const struct stratum_refused_device *a = &ring->entries[i].device;
        if (strncmp(a->address, device->address, host_size(a->address)) == 0 &&
            owner_size(a->user) == owner && memcmp(a->user, device->user, owner) == 0 &&
            strcmp(a->aux_address, device->aux_address) == 0 &&
            strcmp(a->user_agent, device->user_agent) == 0 && strcmp(a->kind, device->kind) == 0)
            return &ring->entries[i];
    }
    return NULL;
}

static struct refused_entry *add(struct refused_ring *ring, struct mono_time now)
{
    struct refused_entry *entry = &ring->entries[ring_push(&ring->order, STRATUM_REFUSED_MAX)];
    entry->logged_at.ms = now.ms - LOG_AGAIN_MS;
    return entry;
}

bool refused_ring_add(struct refused_ring *ring, const struct stratum_refused_device *device,
                      struct mono_time now)
{
    struct refused_entry *entry = find(ring, device);
    // Workers with the same problem are listed under their common name.
    bool is_shared = entry != NULL && strcmp(entry->device.user, device->user) != 0;
    if (entry == NULL)
        entry = add(ring, now);
    entry->device = *device;
    if (is_shared)
        entry->device.user[owner_size(device->user)] = '\0';
    if (now.ms - entry->logged_at.ms < LOG_AGAIN_MS ||
        !token_bucket_take(&ring->log_lines, &log_limit, 1, now))
        return false;
    entry->logged_at = now;
    return true;
}
