// The node's part of rendezvous in the mainline DHT (dht/mainline): resolves the bootstrap hosts
// when the engine asks for them, and words the reasons why it has found no peer.
#include <stdio.h>
#include "node/config/values/proxy_url.h"
#include "node/mining/swarm/state.h"
#include "sharechain/pool/built_in.h"

static const char *const public_hosts[] = {"dht.libtorrent.org:25401",
                                           "dht.transmissionbt.com:6881",
                                           "router.bt.ouinet.work:6881", "relay.pkarr.org:6881"};

#define PUBLIC_HOSTS_COUNT (sizeof(public_hosts) / sizeof(public_hosts[0]))

#define OTHER_WAY "Or join with the invitation (\"shoal invite\") of a node of the pool."
#define NONE_IN_PUBLIC                                                                             \
    "No other node of this pool has answered. The node keeps searching, and nodes that start "     \
    "later find it."
#define NONE_IN_CLUB                                                                               \
    "No other node of this pool has answered. The node keeps searching. Check that the other "     \
    "nodes are findable without an open port (rendezvous = 1), and have the same pool file and, "  \
    "in a private pool, the same secret. " OTHER_WAY

bool swarm_wants_rendezvous(const struct config *config, const struct pool *pool)
{
    return config->rendezvous == CONFIG_AUTO ? pool_is_built_in(pool)
                                             : config->rendezvous == CONFIG_ON;
}

static void add_host(struct swarm *swarm, const char *text)
{
    struct swarm_bootstrap *host = &swarm->bootstrap[swarm->bootstrap_count++];
    struct error wrong;
    host->swarm = swarm;
    host_port_parse(text_span_of(text), host->name, &host->port, &wrong); // it was checked
}

static void word_unreachable(struct swarm *swarm)
{
    char *text = swarm->unreachable_text;
    unsigned outer = swarm_outside_port(swarm);
    if (swarm->listen_port == 0) {
        snprintf(text, sizeof(swarm->unreachable_text), "nodes found, none reachable: open a port");
        return;
    }
    snprintf(swarm->unanswered_advice, sizeof(swarm->unanswered_advice),
             "%s If you know that another node runs, it may help to forward port %u, TCP and UDP, "
             "on the router.",
             swarm->core->is_built_in ? NONE_IN_PUBLIC : NONE_IN_CLUB, outer);
    snprintf(text, sizeof(swarm->unreachable_text), "nodes found, none reachable: forward port %u",
             outer);
}

void swarm_rendezvous_open(struct swarm *swarm)
{
    const struct config_list *nodes = &swarm->core->config->rendezvous_node;
    if (!swarm->has_rendezvous && nodes->count > 0)
        log_event(swarm->core->log, LOG_WARN, "network", "rendezvous-node is not used",
                  LOG_TEXT("what_to_do", "set rendezvous = 1, or remove rendezvous-node"));
    if (!swarm->has_rendezvous)
        return;
    for (size_t i = 0; i < nodes->count; i++)
        add_host(swarm, nodes->items[i]);
    bool is_public = nodes->count == 0 && !chain_is_toy(swarm->core->pool->chain);
    for (size_t i = 0; is_public && i < PUBLIC_HOSTS_COUNT; i++)
        add_host(swarm, public_hosts[i]);
    word_unreachable(swarm);
}

void swarm_rendezvous_close(struct swarm *swarm)
{
    for (size_t i = 0; i < swarm->bootstrap_count; i++)
        net_resolve_cancel(swarm->bootstrap[i].resolve);
}

// Logs only the first failure in a row, as each look-up without an answer resolves the names again.
static void note_failure(struct swarm_bootstrap *host, const char *reason)
{
    if (!host->has_failed)
        log_event(host->swarm->core->log, LOG_INFO, "network",
                  "bootstrap host of the mainline DHT not resolved", LOG_TEXT("host", host->name),
                  LOG_TEXT("reason", reason));
    host->has_failed = true;
}

// DNS filters resolve BitTorrent's host names to a local address. So a local address is accepted
// only if the operator has configured the host.
static bool is_acceptable(const struct swarm *swarm, const struct endpoint *endpoint)
{
    if (swarm->core->config->rendezvous_node.count > 0)
        return endpoint->address.family == IP_V4;
    return mainline_endpoint_is_usable(endpoint, MAINLINE_PUBLIC);
}

static void on_resolved(void *context, const struct net_address *addresses, size_t count,
                        const char *reason)
{
    struct swarm_bootstrap *host = context;
    struct swarm *swarm = host->swarm;
    size_t added = 0;
    host->resolve = nullptr;
    for (size_t i = 0; i < count; i++) {
        struct endpoint endpoint = swarm_endpoint(&addresses[i]);
        if (!is_acceptable(swarm, &endpoint))
            continue;
        network_add_bootstrap(swarm->network, &endpoint, net_loop_now(swarm->core->loop));
        added++;
    }
    if (added > 0)
        host->has_failed = false;
    else
        note_failure(host, count == 0 ? reason : "the name has no public IPv4 address");
}

void swarm_bootstrap_wanted(void *context, struct now)
{
    struct swarm *swarm = context;
    for (size_t i = 0; i < swarm->bootstrap_count && swarm->udp_ipv4_count > 0; i++) {
        struct swarm_bootstrap *host = &swarm->bootstrap[i];
        if (host->resolve != nullptr)
            continue;
        host->resolve =
            net_resolve_begin(swarm->core->loop, host->name, host->port, on_resolved, host);
        if (host->resolve == nullptr)
            note_failure(host, host_port_is_onion(host->name) ? PROXY_ONION_BOOTSTRAP
                                                              : "not a valid host name");
    }
}

static const char *no_dht_advice(const struct swarm *swarm)
{
    size_t failures = 0;
    for (size_t i = 0; i < swarm->bootstrap_count; i++)
        failures += swarm->bootstrap[i].has_failed ? 1 : 0;
    if (swarm->udp_ipv4_count == 0)
        return "Rendezvous in the mainline DHT needs IPv4: add an IPv4 address to the peer port "
               "(peer-listen). " OTHER_WAY;
    if (swarm->bootstrap_count == 0)
        return "Regtest and devchain have no bootstrap hosts: name a node of a private mainline "
               "DHT (set rendezvous-node). " OTHER_WAY;
    if (failures == swarm->bootstrap_count && host_port_is_onion(swarm->bootstrap[0].name))
        return "The bootstrap host is not usable: " PROXY_ONION_BOOTSTRAP ".";
    if (failures == swarm->bootstrap_count)
        return "No bootstrap host of the mainline DHT could be resolved. Check the internet "
               "connection and the DNS of this machine. " OTHER_WAY;
    return "Nodes find each other through BitTorrent's network, which does not answer. "
           "Check the internet connection, and that no "
           "firewall blocks outgoing UDP or BitTorrent. " OTHER_WAY;
}

// A router that changes ports also keeps the knocks of a true node from being answered.
static const char *none_found_advice(const struct swarm *swarm, const struct rendezvous_view *view)
{
    if (view->stats.addresses_found > 0 && swarm->listen_port != 0 &&
        swarm_could_forwarding_help(swarm))
        return swarm->unanswered_advice;
    return swarm->core->is_built_in ? NONE_IN_PUBLIC : NONE_IN_CLUB;
}

struct swarm_problem swarm_rendezvous_problem(const struct swarm *swarm)
{
    struct rendezvous_view view;
    network_rendezvous(swarm->network, &view);
    const char *text = swarm_rendezvous_text(view.state);
    switch (view.state) {
    case RENDEZVOUS_OFF:
    case RENDEZVOUS_CONNECTED:
        break;
    case RENDEZVOUS_LOOKING:
        return (struct swarm_problem){.is_unknown = true};
    case RENDEZVOUS_NO_DHT:
        return (struct swarm_problem){
            .text = text, .advice = no_dht_advice(swarm), .cause = SWARM_CAUSE_NO_DHT};
    case RENDEZVOUS_NONE_FOUND:
        if (swarm_is_only_node(swarm))
            break;
        return (struct swarm_problem){.text = text,
                                      .advice = none_found_advice(swarm, &view),
                                      .cause = SWARM_CAUSE_NONE_FOUND};
    case RENDEZVOUS_NONE_REACHABLE:
        if (!swarm_could_forwarding_help(swarm))
            return (struct swarm_problem){.text = text, .advice = swarm_port_advice(swarm)};
        return (struct swarm_problem){.text = swarm->unreachable_text,
                                      .advice = swarm_port_advice(swarm),
                                      .cause = SWARM_CAUSE_CLOSED_PORT};
    }
    return (struct swarm_problem){.text = nullptr};
}

const char *swarm_rendezvous_text(enum rendezvous_state state)
{
    static const char *const texts[] = {
        [RENDEZVOUS_OFF] = "off",
        [RENDEZVOUS_CONNECTED] = "connected",
        [RENDEZVOUS_LOOKING] = "searching",
        [RENDEZVOUS_NO_DHT] = "DHT not reachable",
        [RENDEZVOUS_NONE_FOUND] = "no other node found",
        [RENDEZVOUS_NONE_REACHABLE] = "nodes found, none reachable",
    };
    return texts[state];
}
