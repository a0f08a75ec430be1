#include "node/base/addresses/home_network.h"
#include <stddef.h>
#include <string.h>
#include <strings.h>
#include "node/base/addresses/ip.h"

// An ending belongs here only if the public cannot register names below it.
static const char *const local_endings[] = {
    ".local",     // multicast DNS (RFC 6762), and "cluster.local" of Kubernetes
    ".home.arpa", // RFC 8375
    ".internal",  // reserved by ICANN for private use
    // Not delegated, and in private use (RFC 6762, appendix G)
    ".lan", ".home", ".corp", ".intranet", ".private",
    // Not delegated: the default of many routers, Kubernetes, and the routers of Deutsche Telekom
    ".localdomain", ".svc", ".speedport.ip",
    ".fritz.box", // belongs to the maker of these routers; other names in ".box" are for sale
    nullptr};

static const char *const assigned_endings[] = {
    ".localhost", // always loopback (RFC 6761)
    ".onion",     // the name is the key of the service (RFC 7686)
    ".ts.net",    // its users choose names, but Tailscale sets their addresses
    nullptr};

static bool has_ending(const char *name, const char *const *endings)
{
    size_t size = strlen(name);
    for (; *endings != nullptr; endings++) {
        size_t ending_size = strlen(*endings);
        if (size > ending_size && strcasecmp(name + size - ending_size, *endings) == 0)
            return true;
    }
    return false;
}

bool home_network_has_name(const char *name)
{
    return (name[0] != '\0' && strchr(name, '.') == nullptr) || has_ending(name, local_endings);
}

bool home_network_is_assigned_name(const char *name)
{
    return strcasecmp(name, "localhost") == 0 || has_ending(name, assigned_endings);
}

bool home_network_is_shared_address(const struct ip *ip)
{
    static const struct ip network = {IP_V4, {100, 64}};
    return ip_is_in(ip, &network, 10);
}
