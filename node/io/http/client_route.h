// The route of one libcurl connection: direct, or through the loop's proxy by the rule of
// node/io/net/proxy.h. A route is plain data, so a lane can use it. Proxy variables of the
// environment, such as no_proxy, have no effect on it.
#ifndef SHOAL_NODE_IO_HTTP_CLIENT_ROUTE_H
#define SHOAL_NODE_IO_HTTP_CLIENT_ROUTE_H

#include "node/io/net/proxy.h"

#define CLIENT_ROUTE_URL_SIZE (PROXY_URL_NAME_SIZE + 6 * PROXY_URL_PART_SIZE + 16)

enum client_way {
    CLIENT_WAY_DIRECT,
    CLIENT_WAY_PRIVATE, // bypasses the proxy; fails if the name resolves to a public address
    CLIENT_WAY_PROXY,
    CLIENT_WAY_NONE, // an onion address without a proxy: fails before its name is looked up
};

// The owner wipes it. Its texts are empty unless the way is CLIENT_WAY_PROXY.
struct client_route {
    enum client_way way;
    bool has_private_address; // with CLIENT_WAY_PRIVATE: libcurl has dialed a private address
    char proxy_name[PROXY_URL_NAME_SIZE];
    char proxy_url[CLIENT_ROUTE_URL_SIZE]; // socks5h://USER:PASSWORD@HOST:PORT
};

// A text that is no URL with a host, such as the path of a program, counts as a public host.
void client_route_find(struct net_loop *loop, enum net_party party, const char *url,
                       struct client_route *route);
// Sets the route, and how names are looked up, on a handle of libcurl, which borrows the route. The
// handle must not be used if that fails.
bool client_route_apply(struct client_route *route, void *easy);
// Adjusts a time limit for this route; 0 (no limit) is returned unchanged.
int64_t client_route_limit_ms(const struct client_route *route, int64_t direct_ms);
// True if the result of libcurl is a failure of the route, and then rewrites `detail` to tell a
// proxy that is down from a target that it cannot reach.
bool client_route_explain(const struct client_route *route, void *easy, int result, char *detail,
                          size_t detail_size);

#endif
