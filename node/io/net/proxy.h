// The SOCKS5 proxy of a loop (the key `proxy`): the rule for the connections that may go around it,
// and its state. net_connect and node/io/http ask net_proxy_find for each connection, so their
// callers only name the party. A connection that needs the proxy fails if the proxy does, and is
// never retried directly. A loop with a proxy also refuses net_udp_open and net_resolve_begin. No
// loop looks up an onion address (RFC 7686, section 2): without a proxy, its connection fails with
// PROXY_ONION.
#ifndef SHOAL_NODE_IO_NET_PROXY_H
#define SHOAL_NODE_IO_NET_PROXY_H

#include "node/base/telemetry/log_limit.h"
#include "node/config/values/proxy_url.h"
#include "node/io/net/tcp.h"

// Added to the time limit of a connection through the proxy: Tor may have to build a circuit.
#define NET_PROXY_EXTRA_MS    20000
#define NET_PROXY_REASON_SIZE 128
// The two reasons for which a connection through the proxy fails.
#define NET_PROXY_UNUSABLE  "proxy %s is not usable: %s"
#define NET_PROXY_UNREACHED "the proxy cannot connect: %s"

// The result of the latest handshake.
enum net_proxy_state {
    NET_PROXY_NONE,          // the loop has no proxy
    NET_PROXY_UNTRIED,       // until the first handshake has ended
    NET_PROXY_UP,            // it accepts this node; targets may still be unreachable
    NET_PROXY_DOWN,          // no connection to it, or no answer
    NET_PROXY_NOT_SOCKS,     // another kind of server answers
    NET_PROXY_LOGIN_REFUSED, // it needs a user and password, or other ones
};

// Proxy state for the view. Contains no secrets and no text sent by the proxy.
struct net_proxy_view {
    enum net_proxy_state state;
    char name[PROXY_URL_NAME_SIZE];     // "127.0.0.1:9050"
    struct mono_time since;             // when the state began
    char reason[NET_PROXY_REASON_SIZE]; // cause of a failure state: "connection refused"
    // Targets that the proxy has not reached since the last one that it reached, and the latest
    // reason. Tor without a network is NET_PROXY_UP, and this count grows.
    uint32_t unreached_count;
    char unreached_reason[NET_PROXY_REASON_SIZE];
    bool is_awaited; // a proxy is configured, but takes effect only at the next start
};

// A part of each loop (net_loop_proxy). Only node/io changes it.
struct net_proxy {
    struct net_proxy_view view;
    struct proxy_url url;
    uint8_t isolation_key[32];
    struct mono_time tried_at; // the end of the latest handshake
    struct log *log;           // nullptr unless a net_proxy_monitor exists
    struct log_budget log_budget;
};

// Sets the proxy for the remainder of the loop's life; call it before the loop's first connection.
// `url` is config->proxy, where "" means none.
void net_proxy_set(struct net_loop *loop, const char *url);
bool net_proxy_is_set(struct net_loop *loop);
// Notes for the view whether the next start will have a proxy.
void net_proxy_await(struct net_loop *loop, bool is_configured);
// The proxy that a connection to this host must use; nullptr if it is direct. `host` is a name or
// an IP address without brackets. Looks up no name.
const struct net_proxy *net_proxy_find(struct net_loop *loop, enum net_party party,
                                       const char *host);
// True if the host is an onion address and the loop has no proxy.
bool net_proxy_is_lacking(struct net_loop *loop, const char *host);
// True for the addresses at which NET_PARTY_OWN stays direct.
bool net_proxy_is_private(const struct ip *ip);
// The user and password for a connection: those of the URL, or else random ones, because Tor gives
// each pair a circuit of its own. Connections with the same `group` get the same pair; nullptr: a
// new one.
void net_proxy_login(const struct net_proxy *proxy, const char *group,
                     char user[PROXY_URL_PART_SIZE], char password[PROXY_URL_PART_SIZE]);

// Keeps the state current while the loop makes no connections, by handshakes without a target, and
// logs its changes. The first handshake begins in the next turn; `tried` follows each of them, may
// be nullptr, and may stop the loop. nullptr without a proxy.
struct net_proxy_monitor;
struct net_proxy_monitor *net_proxy_monitor_new(struct net_loop *loop, struct log *log,
                                                void (*tried)(void *context), void *context);
void net_proxy_monitor_free(struct net_proxy_monitor *monitor);

#endif
