#include "node/mining/trial/ports.h"
#include <stdlib.h>
#include <string.h>
#include "node/config/values/pool_url.h"
#include "node/io/net/interfaces.h"
#include "node/io/net/proxy.h"
#include "node/io/net/resolve.h"
#include "node/io/net/udp.h"

#define NO_RESOURCES "The system lacks resources for the test"

uint16_t trial_ports_of(const char *address)
{
    const char *colon = strrchr(address, ':');
    if (colon == nullptr || strncmp(address, "unix:", 5) == 0)
        return 0;
    return (uint16_t)strtoul(colon + 1, nullptr, 10);
}

static void on_datagram(void *, const struct net_address *, const uint8_t *, size_t)
{
}

static void on_accepted(void *, struct net_connection *connection)
{
    net_connection_reset(connection);
}

static bool can_bind_udp(struct net_loop *loop, const char *address, struct error *error)
{
    struct net_udp *udp = net_udp_open(loop, address, on_datagram, nullptr, error);
    net_udp_close(udp);
    return udp != nullptr;
}

static bool can_listen(struct net_loop *loop, const char *address, struct error *error)
{
    struct log *log = log_new_silent();
    const struct net_listen_options options = {
        .address = address, .is_ipv6_only = address[0] == '[', .accepted = on_accepted, .log = log};
    struct net_listener *listener = net_listener_open(loop, &options, error);
    net_listener_close(listener);
    log_free(log);
    return listener != nullptr;
}

bool trial_ports_is_free(const struct config_list *addresses, uint16_t port, bool has_udp,
                         struct error *error)
{
    struct net_loop *loop = net_loop_new();
    if (loop == nullptr)
        return error_set(error, NO_RESOURCES);
    // On a machine without IPv6, the node leaves out such addresses if it has others.
    bool skips_ipv6 = addresses->count > 1 && !can_bind_udp(loop, "[::]:0", error);
    bool is_free = true;
    for (size_t i = 0; is_free && i < addresses->count; i++) {
        const char *address = addresses->items[i];
        if (trial_ports_of(address) == port && !(skips_ipv6 && address[0] == '['))
            is_free = can_listen(loop, address, error) &&
                      (!has_udp || can_bind_udp(loop, address, error));
    }
    net_loop_free(loop);
    return is_free;
}

struct own_search {
    struct net_loop *loop;
    const struct config *config;
    bool is_own;
};

static bool is_of_machine(const struct net_loop *loop, const struct ip *ip)
{
    struct net_addresses own = net_interfaces_addresses(loop);
    // A connection to 0.0.0.0 or :: reaches this machine.
    bool is_own = ip_is_loopback(ip) || ip_equal(ip, &(struct ip){.family = ip->family});
    for (size_t i = 0; i < own.count; i++)
        is_own = is_own || ip_equal(&own.items[i], ip);
    free(own.items);
    return is_own;
}

// Another pool on this machine may have the same port at another address. ip: nullptr for any.
static bool listens_at(const struct config_list *addresses, const struct ip *ip, uint16_t port)
{
    for (size_t i = 0; i < addresses->count; i++) {
        const char *address = addresses->items[i];
        struct ip own;
        if (trial_ports_of(address) != port)
            continue;
        if (ip == nullptr ||
            !ip_parse_host(address, (size_t)(strrchr(address, ':') - address), &own) ||
            ip_equal(&own, &(struct ip){.family = own.family}) || ip_equal(&own, ip))
            return true;
    }
    return false;
}

static bool serves_miners_at(const struct config *config, const struct ip *ip, uint16_t port)
{
    return listens_at(&config->stratum_listen, ip, port) ||
           listens_at(&config->stratum_listen_customers, ip, port) ||
           (config->stratum_public && listens_at(&config->peer_listen, ip, port));
}

static void on_resolved(void *context, const struct net_address *addresses, size_t count,
                        const char *)
{
    struct own_search *search = context;
    // The reason is not needed, because the test of the pool reports a name that is not found.
    for (size_t i = 0; i < count; i++) {
        if (is_of_machine(search->loop, &addresses[i].ip) &&
            serves_miners_at(search->config, &addresses[i].ip, addresses[i].port))
            search->is_own = true;
    }
    net_loop_stop(search->loop);
}

static bool is_own_url(const char *url, const char *proxy, const struct config *config)
{
    struct pool_url pool;
    struct error ignored;
    if (!pool_url_parse(url, &pool, &ignored) || pool.is_own_pool ||
        !serves_miners_at(config, nullptr, pool.port))
        return false;
    struct own_search search = {.loop = net_loop_new(), .config = config};
    if (search.loop == nullptr)
        return false;
    net_proxy_set(search.loop, proxy); // so that no name is looked up
    if (net_resolve_begin(search.loop, pool.host, pool.port, on_resolved, &search) != nullptr)
        net_loop_run(search.loop);
    net_loop_free(search.loop);
    return search.is_own;
}

bool trial_ports_check_foreign(const struct config_list *urls, const char *proxy,
                               const struct config *config, struct error *problem)
{
    for (size_t i = 0; i < urls->count; i++) {
        if (is_own_url(urls->items[i], proxy, config))
            return error_set(problem,
                             "%.200s is this node's own port for miners. A fall-back pool gives "
                             "work while this node has none, so enter another pool.",
                             urls->items[i]);
    }
    return true;
}
