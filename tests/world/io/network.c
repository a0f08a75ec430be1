// Hosts, the routes between them, and who listens where. The network has IPv4 only.
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "tests/world/io/internal.h"

#define FIRST_SELECTED_PORT 40000

static const struct ip any_ipv4 = {.family = IP_V4}, any_ipv6 = {.family = IP_V6};
static const struct ip loopback = {IP_V4, {127, 0, 0, 1}};

static struct host *find_host(const char *name)
{
    for (size_t i = 0; i < the_world->hosts_count; i++) {
        if (strcmp(the_world->hosts[i].name, name) == 0)
            return &the_world->hosts[i];
    }
    return nullptr;
}

static struct host *find_or_add_host(struct world *world, const char *name, bool is_home)
{
    struct host *host = find_host(name);
    if (host != nullptr)
        return host;
    assert(world->hosts_count < WORLD_HOSTS_MAX);
    size_t number = world->hosts_count++;
    host = &world->hosts[number];
    *host = (struct host){.name = world_text(world, "%s", name),
                          .ip_text =
                              world_text(world, is_home ? "10.%zu.1.1" : "%zu.1.1.1", 31 + number),
                          .number = number,
                          .mono_ahead_ms = (int64_t)(number + 1) * HOUR,
                          .last_port = FIRST_SELECTED_PORT};
    ip_parse(host->ip_text, &host->ip);
    return host;
}

struct host *world_host(struct world *world, const char *name)
{
    return find_or_add_host(world, name, false);
}

struct host *world_home_host(struct world *world, const char *name)
{
    return find_or_add_host(world, name, true);
}

const char *host_ip(const struct host *host)
{
    return host->ip_text;
}

void host_set_clock(struct host *host, int64_t ahead_ms)
{
    host->wall_ahead_ms = ahead_ms;
}

void host_skip_time(struct host *host, int64_t ms)
{
    host->mono_ahead_ms += ms;
}

void host_take_long(struct host *host, int64_t ms)
{
    host->long_turn_ms = ms;
}

uint16_t host_select_port(struct host *host)
{
    host->last_port = host->last_port == UINT16_MAX ? FIRST_SELECTED_PORT : host->last_port + 1;
    return host->last_port;
}

void world_cut(struct world *, struct host *a, struct host *b)
{
    if (b == nullptr)
        a->is_cut_from_all = true;
    else
        a->is_cut_from[b->number] = b->is_cut_from[a->number] = true;
    connections_check_routes();
}

void host_set_narrow(struct host *a, struct host *b, bool is_narrow)
{
    a->is_narrow_to[b->number] = b->is_narrow_to[a->number] = is_narrow;
}

void world_heal(struct world *world)
{
    for (size_t i = 0; i < world->hosts_count; i++) {
        world->hosts[i].is_cut_from_all = false;
        memset(world->hosts[i].is_cut_from, 0, sizeof(world->hosts[i].is_cut_from));
    }
    connections_check_routes();
}

void host_set_line_down(struct host *host, bool is_down)
{
    host->is_line_down = is_down;
    connections_check_routes();
}

void host_add_to_lan(struct host *host, const struct host *other)
{
    host->shares_lan[other->number] = true;
}

bool network_resolve(struct host *from, const char *name, struct ip *ip)
{
    const struct host *host = find_host(name);
    if (ip_parse(name, ip))
        return true;
    from->lookups_count++;
    if (host == nullptr && strcmp(name, "localhost") != 0)
        return false;
    *ip = host != nullptr ? host->ip : loopback;
    return true;
}

struct route route_to(struct host *from, const struct net_address *address)
{
    if (address->is_unix)
        return (struct route){.from = from, .to = from, .source.is_unix = true};
    if (ip_is_loopback(&address->ip))
        return (struct route){.from = from, .to = from, .source.ip = loopback};
    struct route route = {.from = from, .source.ip = from->ip};
    for (size_t i = 0; i < the_world->hosts_count; i++) {
        if (ip_equal(&the_world->hosts[i].ip, &address->ip))
            route.to = &the_world->hosts[i];
    }
    route.breaks = from->breaks + (route.to != nullptr ? route.to->breaks : 0);
    route.delay_ms = route.to == from ? 0 : WORLD_DELAY;
    *(route.to != nullptr ? &from->has_contacted[route.to->number] : &from->has_contacted_unknown) =
        true;
    return route;
}

struct host *network_reach_proxy(struct net_loop *loop)
{
    struct net_address address = {.port = loop->proxy.url.port};
    if (!net_proxy_is_set(loop) || !network_resolve(loop->host, loop->proxy.url.host, &address.ip))
        return nullptr;
    const struct route route = route_to(loop->host, &address);
    bool is_up =
        route_is_open(&route) && binding_find(BINDING_STREAM, route.to, &address) != nullptr;
    return is_up ? route.to : nullptr;
}

const char *host_contacts(const struct host *host)
{
    const char *names = host->has_contacted_unknown ? " ?" : "";
    for (size_t i = 0; i < the_world->hosts_count; i++) {
        if (host->has_contacted[i] && i != host->number)
            names = world_text(the_world, "%s %s", names, the_world->hosts[i].name);
    }
    return names + (names[0] == ' ');
}

size_t host_lookups(const struct host *host)
{
    return host->lookups_count;
}

void host_forget_contacts(struct host *host)
{
    memset(host->has_contacted, 0, sizeof(host->has_contacted));
    host->has_contacted_unknown = false;
    host->lookups_count = 0;
}

static bool has_way_to(const struct host *host, const struct host *other)
{
    return !host->is_cut_from_all && (!host->is_line_down || host->shares_lan[other->number]);
}

bool route_is_open(const struct route *route)
{
    const struct host *from = route->from, *to = route->to;
    return to == from ||
           (to != nullptr && has_way_to(from, to) && has_way_to(to, from) &&
            !from->is_cut_from[to->number] && route->breaks == from->breaks + to->breaks);
}

// "1.2.3.4:5", "[::1]:5" or "*:5"
static bool parse_socket(const char *text, struct net_address *address)
{
    const char *colon = strrchr(text, ':');
    if (colon == nullptr)
        return false;
    *address =
        (struct net_address){.ip = any_ipv6, .port = (uint16_t)strtoul(colon + 1, nullptr, 10)};
    return text[0] == '*' || ip_parse_host(text, (size_t)(colon - text), &address->ip);
}

static bool covers(const struct binding *binding, const struct net_address *address)
{
    const struct ip *bound = &binding->address.ip;
    bool is_ipv4 = address->ip.family == IP_V4;
    if (binding->path != nullptr || binding->address.port != address->port)
        return false;
    if (ip_equal(bound, &any_ipv6))
        return !is_ipv4 || !binding->is_ipv6_only;
    return ip_equal(bound, &address->ip) || (ip_equal(bound, &any_ipv4) && is_ipv4);
}

static bool is_in_the_way(const struct binding *other, const struct binding *binding)
{
    if (other->loop == binding->loop->predecessor)
        return false;
    if (other->path != nullptr && binding->path != nullptr)
        return strcmp(other->path, binding->path) == 0;
    return other->loop->host == binding->loop->host &&
           (other->kind == BINDING_DATAGRAM) == (binding->kind == BINDING_DATAGRAM) &&
           (covers(other, &binding->address) || covers(binding, &other->address));
}

// nullptr if nothing prevents it.
static const char *bind_problem(struct binding *binding, const char *text)
{
    struct net_address *address = &binding->address;
    struct host *host = binding->loop->host;
    if (strncmp(text, "unix:", 5) == 0)
        binding->path = world_text(the_world, "%s", text + 5);
    else if (!parse_socket(text, address))
        return "write an address and a port";
    else if (!ip_equal(&address->ip, &any_ipv4) && !ip_equal(&address->ip, &any_ipv6) &&
             route_to(host, address).to != host)
        return "this machine does not have the address";
    else if (address->port == 0)
        address->port = host_select_port(host);
    const struct binding *other;
    TAILQ_FOREACH(other, &the_world->bindings, link)
    {
        if (is_in_the_way(other, binding))
            return "the port is in use";
    }
    return nullptr;
}

bool binding_open(struct binding *binding, const char *address, struct error *error)
{
    const char *problem = bind_problem(binding, address);
    if (problem != nullptr)
        error_set(error, "cannot listen on %.160s: %s", address, problem);
    else
        TAILQ_INSERT_TAIL(&the_world->bindings, binding, link);
    return problem == nullptr;
}

void binding_close(struct binding *binding)
{
    TAILQ_REMOVE(&the_world->bindings, binding, link);
}

void *binding_find(enum binding_kind kind, const struct host *host,
                   const struct net_address *address)
{
    const struct binding *binding;
    TAILQ_FOREACH(binding, &the_world->bindings, link)
    {
        if (binding->kind == kind && binding->loop->host == host && !binding->loop->is_starting &&
            covers(binding, address))
            return binding->owner;
    }
    return nullptr;
}

void *binding_find_path(const char *path)
{
    const struct binding *binding;
    TAILQ_FOREACH(binding, &the_world->bindings, link)
    {
        if (binding->path != nullptr && strcmp(binding->path, path) == 0)
            return binding->owner;
    }
    return nullptr;
}
