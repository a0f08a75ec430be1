// Seeds of the configuration. Their host names are resolved periodically in the background, as
// their addresses may change. While the node has no peer, the states of the seeds show the cause.
//
// Behind a proxy, only the proxy resolves names. The engine knows addresses alone, so it gets a
// private IPv6 address as a stand-in, and its dials to that address go to the name.
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/config/values/proxy_url.h"
#include "node/mining/swarm/state.h"

#define LOOK_UP_ALONE_MS 15000 // between two lookups without a peer
#define LOOK_UP_MS       600000
#define ANSWER_WAIT_MS   3000

bool swarm_seeds_init(struct swarm *swarm, struct error *error)
{
    const struct config_list *list = &swarm->core->config->seed;
    struct error wrong;
    swarm->seeds_text[0] = '\0';
    for (size_t i = 0; i < list->count; i++) {
        const char *item = list->items[i];
        struct swarm_seed *seed = &swarm->seeds[i];
        *seed = (struct swarm_seed){.swarm = swarm, .logged = SEED_UNKNOWN};
        if (!seed_name_parse(item, &seed->name, &wrong))
            return error_set(error, "seed: \"%.120s\" %s", item, wrong.text);
        int size = (int)strcspn(item, "/");
        size_t used = strlen(swarm->seeds_text);
        snprintf(seed->text, sizeof(seed->text), "%.*s", size, item);
        snprintf(swarm->seeds_text + used, sizeof(swarm->seeds_text) - used, "%s%.*s",
                 i == 0 ? "" : ", ", size, item);
    }
    swarm->seeds_count = list->count;
    return true;
}

bool swarm_is_hidden(const struct swarm *swarm)
{
    for (size_t i = 0; i < swarm->seeds_count; i++) {
        if (!swarm->seeds[i].name.has_key)
            return false;
    }
    return swarm->membership.is_private && !swarm->has_rendezvous;
}

// All nodes may share one list of seeds, so it may contain this node. Without a key that is not
// known here; the node ignores its own knock.
static bool is_own(const struct swarm_seed *seed)
{
    return memcmp(seed->name.key, seed->swarm->identity.dht_key.bytes, sizeof(seed->name.key)) == 0;
}

static struct network_seed address_at(const struct swarm_seed *seed, size_t index)
{
    struct network_seed address = {.endpoint = seed->endpoints[index]};
    memcpy(address.key.bytes, seed->name.key, sizeof(address.key.bytes));
    return address;
}

static enum seed_state state_of(const struct swarm_seed *seed)
{
    const struct swarm *swarm = seed->swarm;
    struct now now = net_loop_now(swarm->core->loop);
    bool has_other_key = false, is_awaited = false, refuses = false;
    if (is_own(seed))
        return SEED_OWN;
    for (size_t i = 0; i < seed->endpoints_count && swarm->network != nullptr; i++) {
        const struct network_seed address = address_at(seed, i);
        enum network_seed_state state = network_seed_state(swarm->network, &address, now);
        if (state == NETWORK_SEED_ANSWERS || state == NETWORK_SEED_NO_TCP)
            return state == NETWORK_SEED_ANSWERS ? SEED_ANSWERS : SEED_NO_TCP;
        has_other_key = has_other_key || state == NETWORK_SEED_OTHER_KEY;
        is_awaited = is_awaited || state == NETWORK_SEED_UNKNOWN;
        refuses = refuses || state == NETWORK_SEED_REFUSES;
    }
    if (has_other_key)
        return SEED_OTHER_KEY;
    if (seed->failure != nullptr)
        return SEED_UNRESOLVED;
    bool has_waited = mono_is_due(mono_after(seed->queried_since, ANSWER_WAIT_MS), now);
    if (is_awaited || !has_waited || mono_is_due(seed->queried_until, now))
        return SEED_UNKNOWN;
    return refuses ? SEED_REFUSES : SEED_SILENT;
}

enum seed_state swarm_seeds_state(const struct swarm *swarm, const struct swarm_seed **seed)
{
    enum seed_state found = SEED_UNKNOWN;
    for (size_t i = 0; i < swarm->seeds_count; i++) {
        enum seed_state state = state_of(&swarm->seeds[i]);
        if (i > 0 && state <= found)
            continue;
        found = state;
        *seed = &swarm->seeds[i];
    }
    return found;
}

// Logs the state of a seed that the engine has just queried, and knocks if it has not answered. A
// request with an outdated key gets no readable answer, so only a knock distinguishes a changed key
// from a closed port.
static void check(struct swarm_seed *seed)
{
    struct swarm *swarm = seed->swarm;
    struct now now = net_loop_now(swarm->core->loop);
    enum seed_state state = state_of(seed);
    if (state != seed->logged &&
        (state == SEED_SILENT || state == SEED_REFUSES || state == SEED_OTHER_KEY))
        log_event(swarm->core->log, LOG_WARN, "network",
                  state == SEED_OTHER_KEY ? "seed has another key" : "seed does not answer",
                  LOG_TEXT("seed", seed->text));
    seed->logged = state;
    if (mono_is_due(seed->queried_until, now))
        seed->queried_since = now.mono;
    seed->queried_until = mono_after(now.mono, 3 * LOOK_UP_ALONE_MS);
    if (state >= SEED_NO_TCP || !seed->name.has_key || swarm_is_hidden(swarm))
        return;
    for (size_t i = 0; i < seed->endpoints_count; i++)
        network_check_seed(swarm->network, &seed->endpoints[i], now);
}

static void add_address(struct swarm *swarm, const struct network_seed *address)
{
    if (swarm->network != nullptr)
        network_add_seed(swarm->network, address, net_loop_now(swarm->core->loop));
    if (swarm->resolved_count == SWARM_SEEDS_MAX)
        return;
    for (size_t i = 0; i < swarm->resolved_count; i++) {
        if (endpoint_equal(&swarm->resolved[i].endpoint, &address->endpoint))
            return;
    }
    swarm->resolved[swarm->resolved_count] = *address;
    swarm->resolved_count++;
}

static void use_addresses(struct swarm_seed *seed, const struct net_address *addresses,
                          size_t count)
{
    struct swarm *swarm = seed->swarm;
    seed->failure = nullptr;
    if (is_own(seed))
        return;
    seed->endpoints_count = count;
    for (size_t i = 0; i < count; i++) {
        seed->endpoints[i] = swarm_endpoint(&addresses[i]);
        const struct network_seed address = address_at(seed, i);
        add_address(swarm, &address);
    }
    if (swarm->network != nullptr && !swarm_has_peers(swarm))
        check(seed);
}

// Logs each reason only once, as lookups are repeated.
static void log_failure(struct swarm_seed *seed, const char *reason)
{
    if (seed->failure != nullptr && strcmp(seed->failure, reason) == 0)
        return;
    seed->failure = reason;
    log_event(seed->swarm->core->log, LOG_WARN, "network", "seed host name not resolved",
              LOG_TEXT("host", seed->name.host), LOG_TEXT("reason", reason));
}

static void on_resolved(void *context, const struct net_address *addresses, size_t count,
                        const char *reason)
{
    struct swarm_seed *seed = context;
    struct swarm *swarm = seed->swarm;
    seed->resolve = nullptr;
    if (count == 0)
        log_failure(seed, reason);
    else
        use_addresses(seed, addresses, count);
    swarm->seeds_pending--;
    swarm_begin_if_ready(swarm);
}

const char *swarm_name_of(const struct swarm *swarm, const struct ip *address)
{
    for (size_t i = 0; i < swarm->names_count; i++) {
        if (ip_equal(&swarm->names[i].stand_in, address))
            return swarm->names[i].host;
    }
    return nullptr;
}

void swarm_endpoint_text(const struct swarm *swarm, const struct endpoint *endpoint,
                         char out[ENDPOINT_TEXT_SIZE])
{
    const int room = ENDPOINT_TEXT_SIZE - (int)sizeof("...:65535");
    const char *name = swarm_name_of(swarm, &endpoint->address);
    if (name == nullptr)
        endpoint_to_text(endpoint, out);
    else
        snprintf(out, ENDPOINT_TEXT_SIZE, "%.*s%s:%u", room, name,
                 strlen(name) > (size_t)room ? "..." : "", (unsigned)endpoint->port);
}

// Each name gets a network of its own, so that a ban of one seed leaves the others.
static void use_stand_in(struct swarm_seed *seed)
{
    struct swarm *swarm = seed->swarm;
    const char *host = seed->name.host;
    uint8_t bytes[16];
    crypto_generichash(bytes, sizeof(bytes), (const uint8_t *)host, strlen(host), nullptr, 0);
    bytes[0] = 0xfd;
    const struct net_address address = {.ip = ip_v6(bytes), .port = seed->name.port};
    if (swarm_name_of(swarm, &address.ip) == nullptr) {
        if (swarm->names_count == SWARM_SEEDS_MAX) {
            log_failure(seed, "too many seeds since the start: restart the node");
            return;
        }
        struct swarm_name *name = &swarm->names[swarm->names_count++];
        name->stand_in = address.ip;
        snprintf(name->host, sizeof(name->host), "%s", host);
    }
    use_addresses(seed, &address, 1);
}

void swarm_seeds_resolve(struct swarm *swarm)
{
    struct now now = net_loop_now(swarm->core->loop);
    net_timer_start(swarm->seeds_timer,
                    mono_after(now.mono, swarm_has_peers(swarm) ? LOOK_UP_MS : LOOK_UP_ALONE_MS));
    for (size_t i = 0; i < swarm->seeds_count; i++) {
        struct swarm_seed *seed = &swarm->seeds[i];
        struct ip literal;
        if (seed->resolve != nullptr)
            continue;
        if (swarm->is_proxied && !ip_parse(seed->name.host, &literal)) {
            use_stand_in(seed);
            continue;
        }
        seed->resolve = net_resolve_begin(swarm->core->loop, seed->name.host, seed->name.port,
                                          on_resolved, seed);
        if (seed->resolve == nullptr)
            log_failure(seed, host_port_is_onion(seed->name.host) ? PROXY_ONION
                                                                  : "not a valid host name");
        swarm->seeds_pending += seed->resolve != nullptr ? 1 : 0;
    }
}

void swarm_seeds_clear(struct swarm *swarm)
{
    for (size_t i = 0; i < swarm->seeds_count; i++) {
        net_resolve_cancel(swarm->seeds[i].resolve);
        swarm->seeds[i].resolve = nullptr;
    }
}

static bool has_host(const struct endpoint *endpoint)
{
    return endpoint->address.family != IP_NONE;
}

struct endpoint swarm_own_endpoint(struct swarm *swarm)
{
    struct endpoint own = swarm->public_ipv4;
    if (!has_host(&own))
        own = swarm->public_ipv6;
    if (!has_host(&own) && swarm->network != nullptr) {
        struct network_stats stats = network_stats(swarm->network);
        own = has_host(&stats.own_ipv4) ? stats.own_ipv4 : stats.own_ipv6;
    }
    if (!has_host(&own))
        own = swarm->mapped;
    // No peer can confirm the address until it has the new invitation, which needs that address.
    if (!has_host(&own) && swarm->contact.has_new_secret &&
        !swarm_parse_endpoint(swarm->contact.endpoint, 0, &own))
        own = (struct endpoint){.port = 0};
    const struct config_list *listen = &swarm->core->config->peer_listen;
    for (size_t i = 0; i < listen->count && !has_host(&own); i++) {
        static const uint8_t any[16] = {};
        if (!swarm_parse_endpoint(listen->items[i], 0, &own) ||
            memcmp(own.address.bytes, any, sizeof(any)) == 0)
            own = (struct endpoint){.port = 0};
    }
    return own;
}

void swarm_seed_text(struct swarm *swarm, char out[SWARM_SEED_TEXT_SIZE])
{
    struct endpoint own = swarm_own_endpoint(swarm);
    char host[ENDPOINT_TEXT_SIZE], key[65];
    if (has_host(&own))
        endpoint_to_text(&own, host);
    else
        snprintf(host, sizeof(host), "ADDRESS:%u", (unsigned)swarm->listen_port);
    hex_encode(swarm->identity.dht_key.bytes, sizeof(swarm->identity.dht_key.bytes), key);
    snprintf(out, SWARM_SEED_TEXT_SIZE, "%s/%s", host, key);
}

void swarm_configure(struct swarm *swarm)
{
    struct error ignored; // the configuration has checked them
    swarm_seeds_clear(swarm);
    swarm->seeds_pending = 0;
    swarm->resolved_count = 0;
    if (!swarm_seeds_init(swarm, &ignored))
        return;
    swarm_problem_init(swarm);
    swarm_seeds_resolve(swarm);
}
