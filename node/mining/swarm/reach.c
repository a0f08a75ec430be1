// Whether other nodes can reach this one: the mapping on the router, and what the owner can do
// about a closed peer port.
#include <stdio.h>
#include "node/mining/swarm/state.h"

enum router_state swarm_router_state(const struct swarm *swarm)
{
    if (swarm->router != ROUTER_UNCONFIRMED || swarm->network == nullptr)
        return swarm->router;
    struct network_stats stats = network_stats(swarm->network);
    enum network_reach reach = network_reach(swarm->network);
    if (reach == NETWORK_NOT_REACHED || !endpoint_equal(&stats.own_ipv4, &swarm->mapped))
        return ROUTER_BLOCKED;
    return reach == NETWORK_REACHED ? ROUTER_CONFIRMED : ROUTER_UNCONFIRMED;
}

const char *swarm_router_code(enum router_state state)
{
    static const char *const codes[] = {
        [ROUTER_OFF] = "off",
        [ROUTER_NO_UPNP] = "no_upnp",
        [ROUTER_DISCONNECTED] = "disconnected",
        [ROUTER_SECOND] = "second_router",
        [ROUTER_REFUSED] = "refused",
        [ROUTER_UNCONFIRMED] = "unconfirmed",
        [ROUTER_CONFIRMED] = "confirmed",
        [ROUTER_BLOCKED] = "blocked",
    };
    return codes[state];
}

void swarm_router_text(const struct swarm *swarm, char out[SWARM_ROUTER_SIZE])
{
    enum router_state state = swarm_router_state(swarm);
    char address[ENDPOINT_TEXT_SIZE];
    if (swarm->mapped.port == 0) {
        snprintf(out, SWARM_ROUTER_SIZE, "%s", swarm->router_reason);
        return;
    }
    endpoint_to_text(&swarm->mapped, address);
    snprintf(out, SWARM_ROUTER_SIZE, "%s is %s", address,
             state == ROUTER_CONFIRMED ? "forwarded to this machine"
             : state == ROUTER_BLOCKED ? "mapped, but other nodes cannot connect to it"
                                       : "mapped, but no other node has confirmed it yet");
}

static bool is_reached(const struct swarm *swarm)
{
    return swarm->network != nullptr && network_reach(swarm->network) == NETWORK_REACHED;
}

bool swarm_could_forwarding_help(const struct swarm *swarm)
{
    return !is_reached(swarm) && (swarm->router == ROUTER_OFF || swarm->router == ROUTER_NO_UPNP ||
                                  swarm->router == ROUTER_REFUSED);
}

const char *swarm_port_advice(const struct swarm *swarm)
{
    if (swarm_could_forwarding_help(swarm))
        return swarm->forwarding_advice;
    if (swarm->router == ROUTER_SECOND && !is_reached(swarm) && swarm->public_ipv6.port == 0)
        return "The router is behind another one, perhaps that of the internet provider. Unless "
               "you control both, another member of the pool has to open the peer port.";
    if (swarm->router == ROUTER_DISCONNECTED && !is_reached(swarm))
        return "Check the internet connection of the router.";
    return swarm->firewall_advice;
}

uint16_t swarm_outside_port(const struct swarm *swarm)
{
    return swarm->public_ipv4.port != 0 ? swarm->public_ipv4.port : swarm->listen_port;
}

static void word_advice(struct swarm *swarm)
{
    unsigned port = swarm->listen_port;
    snprintf(swarm->firewall_advice, sizeof(swarm->firewall_advice),
             "Check that the firewall of this machine admits port %u, TCP and UDP, from the "
             "internet. If it does, the router's firewall or a VPN may block the connections.",
             port);
    if (port == 0)
        snprintf(swarm->forwarding_advice, sizeof(swarm->forwarding_advice),
                 "One node of the pool has to accept connections. Set the peer port (peer-listen), "
                 "and forward it, TCP and UDP, on the router to this machine.");
    else
        snprintf(
            swarm->forwarding_advice, sizeof(swarm->forwarding_advice),
            "On the router, forward port %u, TCP and UDP, to port %u of this machine, and open it "
            "in the firewall. One reachable node is enough for the whole pool.",
            (unsigned)swarm_outside_port(swarm), port);
}

void swarm_address_learned(void *context, const struct endpoint *endpoint, bool is_reachable,
                           struct now now)
{
    struct swarm *swarm = context;
    char text[ENDPOINT_TEXT_SIZE], advice[SWARM_ADVICE_SIZE];
    if (!log_budget_take(&swarm->address_lines, swarm->core->log, "network", "public address", now))
        return;
    endpoint_to_text(endpoint, text);
    if (is_reachable) {
        log_event(swarm->core->log, LOG_INFO, "network", "public address is reachable",
                  LOG_TEXT("address", text));
        return;
    }
    snprintf(advice, sizeof(advice), "Mining continues without an open port. %s",
             endpoint->address.family == IP_V6 ? swarm->firewall_advice : swarm_port_advice(swarm));
    log_event(swarm->core->log, LOG_WARN, "network", "public address is not reachable",
              LOG_TEXT("address", text), LOG_TEXT("what_to_do", advice));
}

static void set_router(struct swarm *swarm, enum router_state state, struct endpoint mapped)
{
    swarm->router = state;
    swarm->mapped = mapped;
    if (swarm->network != nullptr)
        network_set_mapping(swarm->network, &mapped, net_loop_now(swarm->core->loop));
}

static void on_mapped(void *context, const struct net_address *outside)
{
    struct swarm *swarm = context;
    char text[SWARM_ROUTER_SIZE];
    bool is_public = ip_is_public(&outside->ip);
    if (is_public) {
        set_router(swarm, ROUTER_UNCONFIRMED, swarm_endpoint(outside));
    } else {
        set_router(swarm, ROUTER_SECOND, (struct endpoint){.port = 0});
        snprintf(swarm->router_reason, sizeof(swarm->router_reason),
                 "port %u is mapped, but the router is behind another one",
                 (unsigned)outside->port);
    }
    swarm_router_text(swarm, text);
    log_event(swarm->core->log, is_public ? LOG_INFO : LOG_WARN, "network",
              "port mapped by the router", LOG_TEXT("mapping", text));
}

static void on_unmapped(void *context, const struct net_port_map_failure *failure)
{
    static const enum router_state states[] = {[NET_PORT_MAP_NO_UPNP] = ROUTER_NO_UPNP,
                                               [NET_PORT_MAP_DISCONNECTED] = ROUTER_DISCONNECTED,
                                               [NET_PORT_MAP_SECOND_ROUTER] = ROUTER_SECOND,
                                               [NET_PORT_MAP_REFUSED] = ROUTER_REFUSED};
    struct swarm *swarm = context;
    char advice[SWARM_ADVICE_SIZE];
    set_router(swarm, states[failure->cause], (struct endpoint){.port = 0});
    snprintf(swarm->router_reason, sizeof(swarm->router_reason), "%.199s", failure->reason.text);
    snprintf(advice, sizeof(advice), "Nothing, if the node finds peers. %s",
             swarm_port_advice(swarm));
    log_event(swarm->core->log, LOG_INFO, "network", "UPnP port mapping failed",
              LOG_TEXT("reason", failure->reason.text), LOG_TEXT("what_to_do", advice));
}

bool swarm_listens_outside(const struct swarm *swarm)
{
    const struct config_list *listen = &swarm->core->config->peer_listen;
    for (size_t i = 0; i < listen->count; i++) {
        struct endpoint endpoint;
        if (swarm_parse_endpoint(listen->items[i], 0, &endpoint) &&
            endpoint.address.family == IP_V4 && !ip_is_loopback(&endpoint.address))
            return true;
    }
    return false;
}

void swarm_reach_open(struct swarm *swarm)
{
    const struct net_port_map_options options = {
        .port = swarm->listen_port,
        .events = {.context = swarm, .mapped = on_mapped, .failed = on_unmapped},
    };
    word_advice(swarm);
    if (swarm->core->config->upnp && swarm_listens_outside(swarm) && swarm->public_ipv4.port == 0)
        swarm->port_map = net_port_map_new(swarm->core->loop, &options);
}
