#include "node/io/net/router.h"
#include <arpa/inet.h>
#include <miniupnpc/miniupnpc.h>
#include <miniupnpc/miniwget.h>
#include <miniupnpc/upnpcommands.h>
#include <miniupnpc/upnperrors.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define DISCOVERY_MS 2000
#define TIME_TO_LIVE 2
// Where miniupnpc sends its search.
#define SSDP_GROUP "239.255.255.250"
#define SSDP_PORT  1900
// Number of outside ports to try in sequence.
#define PORTS_TRIED 4
#define DESCRIPTION "shoal"
#define NO_ANSWER   "no answer to UPnP from a router"
// UPnP error codes.
#define INVALID_ARGUMENTS 402
#define CONFLICT          718
#define ONLY_PERMANENT    725
#define CONFLICT_STATIC   729

// A mapping as the router lists it, with the sizes that upnpcommands.h demands.
struct upnp_entry {
    char client[16], inside[6], description[80], enabled[4], lease[16];
};

static bool fail(struct net_port_map_failure *failure, enum net_port_map_cause cause,
                 const char *reason)
{
    failure->cause = cause;
    return error_set(&failure->reason, "%s", reason);
}

static bool copy_text(char *out, size_t capacity, const char *text)
{
    int size = snprintf(out, capacity, "%s", text == nullptr ? "" : text);
    return size > 0 && (size_t)size < capacity;
}

static int find_connected(struct UPNPDev *devices, struct UPNPUrls *urls, struct IGDdatas *data,
                          char *own, int own_size)
{
#if MINIUPNPC_API_VERSION >= 18
    char outside[64];
    return UPNP_GetValidIGD(devices, urls, data, own, own_size, outside, sizeof(outside));
#else
    return UPNP_GetValidIGD(devices, urls, data, own, own_size);
#endif
}

bool router_has_route(struct error *reason)
{
    struct sockaddr_in group = {.sin_family = AF_INET, .sin_port = htons(SSDP_PORT)};
    inet_pton(AF_INET, SSDP_GROUP, &group.sin_addr);
    int probe = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    // For a datagram socket, connect() only looks up the route.
    bool has_route =
        probe >= 0 && connect(probe, (const struct sockaddr *)&group, sizeof(group)) == 0;
    if (probe >= 0)
        close(probe);
    if (!has_route)
        error_set(reason, "no network route to a router");
    return has_route;
}

// The results of UPNP_GetValidIGD differ between its versions, so the device itself is examined.
static bool use_device(struct router *router, struct UPNPUrls *urls, struct IGDdatas *data,
                       struct net_port_map_failure *failure)
{
    // Any device may answer the search, such as a television. Only a gateway has this service.
    if (data->first.servicetype[0] == '\0')
        return fail(failure, NET_PORT_MAP_NO_UPNP, NO_ANSWER);
    if (!UPNPIGD_IsConnected(urls, data))
        return fail(failure, NET_PORT_MAP_DISCONNECTED,
                    "the router is not connected to the internet");
    if (!copy_text(router->description_url, sizeof(router->description_url), urls->rootdescURL) ||
        !copy_text(router->control_url, sizeof(router->control_url), urls->controlURL) ||
        !copy_text(router->service, sizeof(router->service), data->first.servicetype))
        return fail(failure, NET_PORT_MAP_REFUSED, "the router's description is not usable");
    return true;
}

bool router_find(struct router *router, const char *url, struct net_port_map_failure *failure)
{
    struct UPNPUrls urls = {};
    struct IGDdatas data = {};
    int found = 0;
    *router = (struct router){};
    if (url != nullptr) {
        found = UPNP_GetIGDFromUrl(url, &urls, &data, router->own_address, ROUTER_ADDRESS_SIZE);
    } else {
        int error = 0;
        struct UPNPDev *devices = upnpDiscover(DISCOVERY_MS, nullptr, nullptr, UPNP_LOCAL_PORT_ANY,
                                               0, TIME_TO_LIVE, &error);
        found = find_connected(devices, &urls, &data, router->own_address, ROUTER_ADDRESS_SIZE);
        freeUPNPDevlist(devices);
    }
    if (found <= 0)
        return fail(failure, NET_PORT_MAP_NO_UPNP, NO_ANSWER);
    bool is_found = use_device(router, &urls, &data, failure);
    FreeUPNPUrls(&urls);
    return is_found;
}

bool router_locate(struct router *router)
{
    char own[ROUTER_ADDRESS_SIZE] = "";
    int size;
    free(miniwget_getaddr(router->description_url, &size, own, sizeof(own), 0, nullptr));
    return copy_text(router->own_address, sizeof(router->own_address), own);
}

// miniupnpd reports an empty address in place of one that is not public.
static bool request_outside(const struct router *router, struct ip *outside)
{
    char text[64] = ""; // miniupnpc writes at most 16 characters
    return UPNP_GetExternalIPAddress(router->control_url, router->service, text) ==
               UPNPCOMMAND_SUCCESS &&
           ip_parse(text[0] == '\0' ? "0.0.0.0" : text, outside) && outside->family == IP_V4;
}

static bool request_entry(const struct router *router, uint16_t outside_port, const char *protocol,
                          struct upnp_entry *entry)
{
    char outside[8];
    snprintf(outside, sizeof(outside), "%u", (unsigned)outside_port);
    *entry = (struct upnp_entry){};
    return UPNP_GetSpecificPortMappingEntry(router->control_url, router->service, outside, protocol,
                                            nullptr, entry->client, entry->inside,
                                            entry->description, entry->enabled,
                                            entry->lease) == UPNPCOMMAND_SUCCESS;
}

static bool delete_entry(const struct router *router, uint16_t outside_port, const char *protocol)
{
    char outside[8];
    snprintf(outside, sizeof(outside), "%u", (unsigned)outside_port);
    return UPNP_DeletePortMapping(router->control_url, router->service, outside, protocol,
                                  nullptr) == UPNPCOMMAND_SUCCESS;
}

static int add_entry(const struct router *router, const struct router_mapping *mapping,
                     const char *protocol)
{
    char outside[8], inside[8], lease[16];
    snprintf(outside, sizeof(outside), "%u", (unsigned)mapping->outside.port);
    snprintf(inside, sizeof(inside), "%u", (unsigned)mapping->port);
    snprintf(lease, sizeof(lease), "%u", (unsigned)mapping->lease_s);
    return UPNP_AddPortMapping(router->control_url, router->service, outside, inside,
                               router->own_address, DESCRIPTION, protocol, nullptr, lease);
}

// True if this node has made the entry, in this run or an earlier one. A rule that the owner has
// made for the same machine and port has another description.
static bool is_own_entry(const struct router *router, const struct router_mapping *mapping,
                         const char *protocol)
{
    struct upnp_entry entry;
    if (!request_entry(router, mapping->outside.port, protocol, &entry) ||
        entry.client[0] == '\0' || strtoul(entry.inside, nullptr, 10) != mapping->port)
        return false;
    bool is_named = strcmp(entry.description, DESCRIPTION) == 0;
    if (mapping->outside.port == mapping->wanted && strcmp(entry.client, mapping->holder) == 0)
        return is_named || entry.description[0] == '\0';
    return is_named && strcmp(entry.client, router->own_address) == 0;
}

// The own entry is a conflict after the machine has moved, and for some routers at each renewal.
// Another outside port would outdate the node's invitations.
static int replace_entry(const struct router *router, const struct router_mapping *mapping,
                         const char *protocol)
{
    int result = add_entry(router, mapping, protocol);
    if (result == CONFLICT && is_own_entry(router, mapping, protocol) &&
        delete_entry(router, mapping->outside.port, protocol))
        result = add_entry(router, mapping, protocol);
    return result;
}

// Adds both mappings or none.
static int add_both(const struct router *router, const struct router_mapping *mapping)
{
    int result = replace_entry(router, mapping, "TCP");
    if (result != UPNPCOMMAND_SUCCESS)
        return result;
    result = replace_entry(router, mapping, "UDP");
    if (result != UPNPCOMMAND_SUCCESS)
        delete_entry(router, mapping->outside.port, "TCP");
    return result;
}

// The port is also mapped behind a second router, because the owner may forward it on that one.
bool router_map(const struct router *router, struct router_mapping *mapping,
                struct net_port_map_failure *failure)
{
    if (!request_outside(router, &mapping->outside.ip))
        return fail(failure, NET_PORT_MAP_REFUSED,
                    "the router does not report its outside address");
    int result = CONFLICT;
    for (int i = 0; i < PORTS_TRIED && (result == CONFLICT || result == CONFLICT_STATIC); i++) {
        mapping->outside.port = (uint16_t)(mapping->wanted + i <= UINT16_MAX ? mapping->wanted + i
                                                                             : mapping->wanted - i);
        result = add_both(router, mapping);
        if ((result == ONLY_PERMANENT || result == INVALID_ARGUMENTS) && mapping->lease_s != 0) {
            mapping->lease_s = 0;
            result = add_both(router, mapping);
        }
    }
    if (result == UPNPCOMMAND_SUCCESS)
        return true;
    if (!ip_is_public(&mapping->outside.ip))
        return fail(failure, NET_PORT_MAP_SECOND_ROUTER, "the router is behind another one");
    const char *text = strupnperror(result);
    failure->cause = NET_PORT_MAP_REFUSED;
    return error_set(&failure->reason, "the router refused to forward a port: %.100s (%d)",
                     text == nullptr ? "no reason" : text, result);
}

bool router_has_mapping(const struct router *router, const struct net_address *outside)
{
    struct ip present = {};
    struct upnp_entry entry;
    return request_outside(router, &present) && ip_equal(&present, &outside->ip) &&
           request_entry(router, outside->port, "TCP", &entry) &&
           strcmp(entry.client, router->own_address) == 0;
}

void router_unmap(const struct router *router, uint16_t outside_port)
{
    delete_entry(router, outside_port, "TCP");
    delete_entry(router, outside_port, "UDP");
}
