// A SOCKS5 proxy at port 9050 of its host, which resolves the names of the world. Targets see its
// host as the source, like the exit of Tor. It shares no code with the node's client.
//
//     struct socks_proxy *tor = socks_proxy_new(world, "tor");
//     shoal_configure(node, "proxy = %s", socks_proxy_url(tor));
//
// A world does not carry HTTP requests and mails as streams: they only need the proxy to be
// running, and do not appear in its counts.
#ifndef SHOAL_TESTS_WORLD_ACTORS_SOCKS_PROXY_H
#define SHOAL_TESTS_WORLD_ACTORS_SOCKS_PROXY_H

#include "tests/world/world.h"

enum socks_fault {
    SOCKS_PROXY_WORKS,
    SOCKS_PROXY_HANGS,      // accepts connections and sends nothing
    SOCKS_PROXY_STALLS,     // accepts the login, and never answers the request
    SOCKS_PROXY_IS_OFFLINE, // answers each request with a general failure
    SOCKS_PROXY_IS_HTTP,    // answers with a status line
};

// A test may change these at any time.
struct socks_settings {
    enum socks_fault fault;
    const char *login; // "user:password" that it demands; nullptr: it accepts any, as Tor does
    int64_t delay_ms;  // before it dials a target, as for a new circuit
};

struct socks_proxy;

struct socks_proxy *socks_proxy_new(struct world *world, const char *name);
const char *socks_proxy_url(const struct socks_proxy *proxy);
struct socks_settings *socks_proxy_settings(struct socks_proxy *proxy);
// Ends all connections, and refuses new ones until socks_proxy_start.
void socks_proxy_stop(struct socks_proxy *proxy);
void socks_proxy_start(struct socks_proxy *proxy);
// The number of requests so far whose target, "HOST:PORT" as the client sent it, contains the text.
size_t socks_proxy_requests(const struct socks_proxy *proxy, const char *text);

#endif
