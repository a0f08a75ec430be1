#include "node/io/net/router.h"
#include <miniupnpc/miniupnpc.h>
#include <miniupnpc/upnpcommands.h>
#include <miniupnpc/upnperrors.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "node/io/net/uv_state.h"

#define DISCOVERY_MS 2000
#define TIME_TO_LIVE 2
// Where miniupnpc sends its search.
#define SSDP_GROUP "239.255.255.250"
#define SSDP_PORT  1900
// Number of outside ports to try in sequence.
#define PORTS_TRIED 4
// UPnP error codes.
#define CONFLICT        718
#define ONLY_PERMANENT  725
#define CONFLICT_STATIC 729

// Results of UPNP_GetValidIGD and UPNP_GetIGDFromUrl.
#define IGD_CONNECTED    1
#define IGD_DISCONNECTED 2

static bool copy_text(char *out, size_t capacity, const char *text)
{
    int size = snprintf(out, capacity, "%s", text == NULL ? "" : text);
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

bool router_find(struct router *router, const char *url, struct error *reason)
{
    struct UPNPUrls urls = {0};
    struct IGDdatas data = {0};
    char own[sizeof(router->own_address)] = "";
    int found = 0;
    if (url != NULL) {
        found = UPNP_GetIGDFromUrl(url, &urls, &data, own, sizeof(own));
        if (found == IGD_CONNECTED && !UPNPIGD_IsConnected(&urls, &data))
            found = IGD_DISCONNECTED;
    } else {
        int error = 0;
        struct UPNPDev *devices =
            upnpDiscover(DISCOVERY_MS, NULL, NULL, UPNP_LOCAL_PORT_ANY, 0, TIME_TO_LIVE, &error);
        if (devices != NULL)
            found = find_connected(devices, &urls, &data, own, sizeof(own));
        freeUPNPDevlist(devices);
        // miniupnpc also gives this result for a router whose outside address is not public.
        if (found == IGD_DISCONNECTED && UPNPIGD_IsConnected(&urls, &data))
            found = IGD_CONNECTED;
    }
    bool is_found = found == IGD_CONNECTED &&
                    copy_text(router->control_url, sizeof(router->control_url), urls.controlURL) &&
                    copy_text(router->service, sizeof(router->service), data.first.servicetype) &&
                    copy_text(router->own_address, sizeof(router->own_address), own);
    if (found == IGD_CONNECTED && !is_found)
        error_set(reason, "the router's description is not usable");
    else if (!is_found)
        error_set(reason,
                  found == 0
                      ? "no answer to UPnP from a router"
                      : "the router supports UPnP but is not connected or has no public address");
    if (found != 0)
        FreeUPNPUrls(&urls);
    return is_found;
}

static bool request_outside(const struct router *router, struct net_address *outside,
                            struct error *reason)
{
    char text[64] = ""; // miniupnpc writes at most 16 characters
    struct net_target target;
    char address[80];
    int result = UPNP_GetExternalIPAddress(router->control_url, router->service, text);
    snprintf(address, sizeof(address), "%.63s:0", text);
    if (result == UPNPCOMMAND_SUCCESS && net_target_parse(address, &target) &&
        target.address.ss_family == AF_INET) {
        net_address_from_socket((const struct sockaddr *)&target.address, outside);
        return true;
    }
    return error_set(reason, "the router does not report its outside address");
}

static int add_mapping(const struct router *router, const char *protocol, const char *outside,
                       const char *inside, uint32_t lease_s)
{
    char lease[16];
    snprintf(lease, sizeof(lease), "%u", (unsigned)lease_s);
    return UPNP_AddPortMapping(router->control_url, router->service, outside, inside,
                               router->own_address, "shoal", protocol, NULL, lease);
}

// Adds both mappings or none.
static int add_both(const struct router *router, uint16_t port, uint16_t outside_port,
                    uint32_t lease_s)
{
    char outside[8], inside[8];
    snprintf(outside, sizeof(outside), "%u", (unsigned)outside_port);
    snprintf(inside, sizeof(inside), "%u", (unsigned)port);
    int result = add_mapping(router, "TCP", outside, inside, lease_s);
    if (result != UPNPCOMMAND_SUCCESS)
        return result;
    result = add_mapping(router, "UDP", outside, inside, lease_s);
    if (result != UPNPCOMMAND_SUCCESS)
        UPNP_DeletePortMapping(router->control_url, router->service, outside, "TCP", NULL);
    return result;
}

bool router_map(const struct router *router, struct router_mapping *mapping, struct error *reason)
{
    if (!request_outside(router, &mapping->outside, reason))
        return false;
    int result = CONFLICT;
    uint16_t tried = mapping->wanted;
    for (int i = 0; i < PORTS_TRIED && (result == CONFLICT || result == CONFLICT_STATIC); i++) {
        tried = (uint16_t)(mapping->wanted + i <= UINT16_MAX ? mapping->wanted + i
                                                             : mapping->wanted - i);
        result = add_both(router, mapping->port, tried, mapping->lease_s);
        if (result == ONLY_PERMANENT && mapping->lease_s != 0) {
            mapping->lease_s = 0;
            result = add_both(router, mapping->port, tried, 0);
        }
    }
    mapping->outside.port = tried;
    if (result == UPNPCOMMAND_SUCCESS)
        return true;
    const char *text = strupnperror(result);
    return error_set(reason, "the router refused to forward a port: %.100s (%d)",
                     text == NULL ? "no reason" : text, result);
}

bool router_has_mapping(const struct router *router, const struct net_address *outside)
{
    struct net_address present = {0};
    struct error reason;
    char port[8];
    // The sizes that upnpcommands.h demands.
    char client[16] = "", inside[6], description[80], enabled[4], lease[16];
    snprintf(port, sizeof(port), "%u", (unsigned)outside->port);
    return request_outside(router, &present, &reason) && ip_equal(&present.ip, &outside->ip) &&
           UPNP_GetSpecificPortMappingEntry(router->control_url, router->service, port, "TCP", NULL,
                                            client, inside, description, enabled,
                                            lease) == UPNPCOMMAND_SUCCESS &&
           strcmp(client, router->own_address) == 0;
}

void router_unmap(const struct router *router, uint16_t outside_port)
{
    char outside[8];
    snprintf(outside, sizeof(outside), "%u", (unsigned)outside_port);
    UPNP_DeletePortMapping(router->control_url, router->service, outside, "TCP", NULL);
    UPNP_DeletePortMapping(router->control_url, router->service, outside, "UDP", NULL);
}
