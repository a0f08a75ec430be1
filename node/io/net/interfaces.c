#include "node/io/net/interfaces.h"
#include <uv.h>
#include "node/base/memory.h"

// Bridges of containers and virtual machines have private addresses that end at this machine.
static bool is_virtual(const char *name)
{
    static const char *const prefixes[] = {"docker", "br-", "veth",  "virbr",
                                           "podman", "cni", "lxcbr", "lxdbr"};
    for (size_t i = 0; i < sizeof(prefixes) / sizeof(prefixes[0]); i++) {
        if (strncmp(name, prefixes[i], strlen(prefixes[i])) == 0)
            return true;
    }
    return false;
}

struct ip net_interfaces_own_ip(const struct net_loop *)
{
    static const struct ip link_local = {IP_V4, {169, 254}};
    struct ip best = {.family = IP_NONE};
    uv_interface_address_t *list;
    int count;
    if (uv_interface_addresses(&list, &count) != 0)
        return best;
    for (int i = 0; i < count; i++) {
        const struct sockaddr_in *address = &list[i].address.address4;
        if (address->sin_family != AF_INET || is_virtual(list[i].name))
            continue;
        struct ip ip = ip_v4((const uint8_t *)&address->sin_addr);
        if (ip_is_loopback(&ip) || ip_is_in(&ip, &link_local, 16))
            continue;
        if (best.family == IP_NONE || (ip_is_home(&ip) && !ip_is_home(&best)))
            best = ip;
    }
    uv_free_interface_addresses(list, count);
    return best;
}

struct net_addresses net_interfaces_addresses(const struct net_loop *)
{
    uv_interface_address_t *list;
    int count;
    if (uv_interface_addresses(&list, &count) != 0)
        return (struct net_addresses){.count = 0};
    struct net_addresses own = {memory_new((size_t)count + 1, sizeof(struct ip)), (size_t)count};
    for (int i = 0; i < count; i++) {
        bool is_v6 = list[i].address.address4.sin_family == AF_INET6;
        own.items[i] = is_v6 ? ip_v6(list[i].address.address6.sin6_addr.s6_addr)
                             : ip_v4((const uint8_t *)&list[i].address.address4.sin_addr);
    }
    uv_free_interface_addresses(list, count);
    return own;
}
