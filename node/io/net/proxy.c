#include "node/io/net/dial.h"
#include <assert.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/base/addresses/home_network.h"

#define LOGIN_SIZE 16 // random bytes of a user name

void net_proxy_set(struct net_loop *loop, const char *url)
{
    struct net_proxy *proxy = net_loop_proxy(loop);
    struct error wrong;
    if (url[0] == '\0')
        return;
    bool is_valid = proxy_url_parse(url, &proxy->url, &wrong);
    assert(is_valid && "the configuration has checked it");
    proxy->view = (struct net_proxy_view){NET_PROXY_UNTRIED, .since = net_loop_now(loop).mono};
    proxy_url_name(&proxy->url, proxy->view.name);
    randombytes_buf(proxy->isolation_key, sizeof(proxy->isolation_key));
}

bool net_proxy_is_set(struct net_loop *loop)
{
    return net_loop_proxy(loop)->view.state != NET_PROXY_NONE;
}

void net_proxy_await(struct net_loop *loop, bool is_configured)
{
    net_loop_proxy(loop)->view.is_awaited = is_configured && !net_proxy_is_set(loop);
}

bool net_proxy_is_lacking(struct net_loop *loop, const char *host)
{
    return !net_proxy_is_set(loop) && host_port_is_onion(host);
}

bool net_proxy_is_private(const struct ip *ip)
{
    return ip_is_home(ip) || home_network_is_shared_address(ip);
}

static bool is_private_host(const char *host)
{
    struct ip ip;
    if (ip_parse(host, &ip))
        return net_proxy_is_private(&ip);
    return host_port_is_name(text_span_of(host)) && home_network_has_name(host);
}

static bool is_direct(enum net_party party, const char *host)
{
    switch (party) {
    case NET_PARTY_STRANGER:
        return false;
    case NET_PARTY_OWN:
        return is_private_host(host);
    case NET_PARTY_DAEMON:
        return !host_port_is_onion(host); // a look-up would fail, and reveal the name
    }
    return false;
}

const struct net_proxy *net_proxy_find(struct net_loop *loop, enum net_party party,
                                       const char *host)
{
    return !net_proxy_is_set(loop) || is_direct(party, host) ? nullptr : net_loop_proxy(loop);
}

struct net_connection *net_connect(struct net_loop *loop, const struct net_connect_options *options,
                                   const struct net_connection_events *events, void *context)
{
    return net_proxy_find(loop, options->party, options->host) == nullptr
               ? net_dial(loop, options, events, context)
               : net_proxy_dial(loop, options, events, context);
}

struct net_resolve *net_resolve_begin(struct net_loop *loop, const char *host, uint16_t port,
                                      net_resolved *resolved, void *context)
{
    struct ip ip;
    if (host_port_is_onion(host) || (net_proxy_is_set(loop) && !ip_parse(host, &ip)))
        return nullptr;
    return net_resolve_directly(loop, host, port, resolved, context);
}

void net_proxy_login(const struct net_proxy *proxy, const char *group,
                     char user[PROXY_URL_PART_SIZE], char password[PROXY_URL_PART_SIZE])
{
    uint8_t bytes[LOGIN_SIZE];
    if (proxy->url.user[0] != '\0') {
        memcpy(user, proxy->url.user, PROXY_URL_PART_SIZE);
        memcpy(password, proxy->url.password, PROXY_URL_PART_SIZE);
        return;
    }
    if (group == nullptr)
        randombytes_buf(bytes, sizeof(bytes));
    else
        crypto_generichash(bytes, sizeof(bytes), (const uint8_t *)group, strlen(group),
                           proxy->isolation_key, sizeof(proxy->isolation_key));
    hex_encode(bytes, sizeof(bytes), user);
    snprintf(password, PROXY_URL_PART_SIZE, "x");
}

static void log_state(struct net_proxy *proxy, struct now now)
{
    if (proxy->log == nullptr ||
        !log_budget_take(&proxy->log_budget, proxy->log, "proxy", "the proxy", now))
        return;
    if (proxy->view.state == NET_PROXY_UP)
        log_event(proxy->log, LOG_INFO, "proxy", "proxy reachable",
                  LOG_TEXT("proxy", proxy->view.name));
    else
        log_event(proxy->log, LOG_WARN, "proxy", "proxy not usable",
                  LOG_TEXT("proxy", proxy->view.name), LOG_TEXT("error", proxy->view.reason),
                  LOG_TEXT("action", "check the proxy; no connection goes around it"));
}

void net_proxy_note(struct net_loop *loop, enum net_proxy_state state, const char *reason)
{
    struct net_proxy *proxy = net_loop_proxy(loop);
    struct now now = net_loop_now(loop);
    proxy->tried_at = now.mono;
    snprintf(proxy->view.reason, sizeof(proxy->view.reason), "%s", reason);
    if (state == proxy->view.state)
        return;
    proxy->view.state = state;
    proxy->view.since = now.mono;
    log_state(proxy, now);
}
