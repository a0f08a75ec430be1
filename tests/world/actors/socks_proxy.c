// The world delivers each write in one piece, so a message of the client is one `received`.
#include "tests/world/actors/socks_proxy.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include "node/base/bytes.h"
#include "node/base/memory.h"
#include "node/io/net/tcp.h"

#define QUEUE_MAX (64u << 20)

enum tunnel_step { AT_GREETING, AT_LOGIN, AT_REQUEST, AT_DIAL, AT_RELAY };

// It is freed with the last of its two connections.
struct tunnel {
    LIST_ENTRY(tunnel) link;
    struct socks_proxy *proxy; // nullptr after the world's end
    struct net_connection *client, *target;
    struct net_timer *timer;
    enum tunnel_step step;
    char host[256];
    uint16_t port;
};

struct socks_proxy {
    struct net_loop *loop;
    struct net_listener *listener;
    const char *url;
    struct socks_settings settings;
    LIST_HEAD(, tunnel) tunnels;
    const char **targets;
    size_t targets_count;
    struct world *world;
};

static void reply(struct tunnel *tunnel, uint8_t code)
{
    const uint8_t bytes[10] = {5, code, 0, 1};
    net_connection_write(tunnel->client, bytes, sizeof(bytes));
    if (code != 0)
        net_connection_close(tunnel->client);
}

static void read_part(struct reader *in, char out[256])
{
    size_t size = read_u8(in);
    read_bytes(in, out, size);
    out[size] = '\0';
}

static void read_greeting(struct tunnel *tunnel, struct reader *in)
{
    static const char status[] = "HTTP/1.0 400 Bad Request\r\n\r\n";
    assert_int_equal(read_u8(in), 5);
    size_t count = read_u8(in);
    assert_int_equal(in->left, count);
    assert_non_null(memchr(in->at, 2, count));
    tunnel->step = AT_LOGIN;
    if (tunnel->proxy->settings.fault == SOCKS_PROXY_IS_HTTP)
        net_connection_write(tunnel->client, status, sizeof(status) - 1);
    else if (tunnel->proxy->settings.fault != SOCKS_PROXY_HANGS)
        net_connection_write(tunnel->client, "\5\2", 2);
}

static void read_login(struct tunnel *tunnel, struct reader *in)
{
    char user[256], password[256], login[512];
    const char *demanded = tunnel->proxy->settings.login;
    assert_int_equal(read_u8(in), 1);
    read_part(in, user);
    read_part(in, password);
    assert_true(!in->failed && in->left == 0);
    snprintf(login, sizeof(login), "%s:%s", user, password);
    bool is_right = demanded == nullptr || strcmp(login, demanded) == 0;
    net_connection_write(tunnel->client, is_right ? "\1\0" : "\1\1", 2);
    tunnel->step = AT_REQUEST;
    if (!is_right)
        net_connection_close(tunnel->client);
}

static void read_request(struct tunnel *tunnel, struct reader *in)
{
    struct socks_proxy *proxy = tunnel->proxy;
    assert_int_equal(read_u32_be(in), 0x05010003); // CONNECT to a name
    read_part(in, tunnel->host);
    tunnel->port = __builtin_bswap16(read_u16(in));
    assert_true(!in->failed && in->left == 0);
    proxy->targets = memory_resize(proxy->targets, proxy->targets_count + 1, sizeof(char *));
    proxy->targets[proxy->targets_count++] =
        world_text(proxy->world, "%s:%u", tunnel->host, (unsigned)tunnel->port);
    tunnel->step = AT_DIAL;
    if (proxy->settings.fault == SOCKS_PROXY_IS_OFFLINE)
        reply(tunnel, 1);
    else if (proxy->settings.fault != SOCKS_PROXY_STALLS)
        net_timer_start(tunnel->timer,
                        mono_after(net_loop_now(proxy->loop).mono, proxy->settings.delay_ms));
}

static void on_connected(void *context, struct net_connection *)
{
    struct tunnel *tunnel = context;
    tunnel->step = AT_RELAY;
    reply(tunnel, 0);
}

static void on_received(void *context, struct net_connection *connection, const uint8_t *data,
                        size_t size)
{
    struct tunnel *tunnel = context;
    struct reader in = reader_init(data, size);
    struct net_connection *other = connection == tunnel->client ? tunnel->target : tunnel->client;
    assert_int_not_equal(tunnel->step, AT_DIAL); // the client must wait for the reply
    if (tunnel->step == AT_GREETING)
        read_greeting(tunnel, &in);
    else if (tunnel->step == AT_LOGIN)
        read_login(tunnel, &in);
    else if (tunnel->step == AT_REQUEST)
        read_request(tunnel, &in);
    else if (other != nullptr)
        net_connection_write(other, data, size);
}

static void on_closed(void *context, struct net_connection *connection, const char *reason)
{
    struct tunnel *tunnel = context;
    bool is_client = connection == tunnel->client;
    *(is_client ? &tunnel->client : &tunnel->target) = nullptr;
    struct net_connection *other = is_client ? tunnel->target : tunnel->client;
    net_timer_stop(tunnel->timer);
    if (other != nullptr && !is_client && tunnel->step == AT_DIAL) {
        reply(tunnel, strcmp(reason, "connection refused") == 0 ? 5 : 4);
    } else if (other != nullptr) {
        net_connection_close(other);
    } else {
        if (tunnel->proxy != nullptr)
            LIST_REMOVE(tunnel, link);
        net_timer_free(tunnel->timer);
        free(tunnel);
    }
}

static const struct net_connection_events events = {
    .connected = on_connected, .received = on_received, .closed = on_closed};

static void on_dial(void *context, struct now)
{
    struct tunnel *tunnel = context;
    if (net_connection_is_ending(tunnel->client))
        return;
    // This party may have a name.
    const struct net_connect_options options = {.host = tunnel->host,
                                                .port = tunnel->port,
                                                .party = NET_PARTY_DAEMON,
                                                .send_bytes_max = QUEUE_MAX};
    tunnel->target = net_connect(tunnel->proxy->loop, &options, &events, tunnel);
}

static void on_accepted(void *context, struct net_connection *connection)
{
    struct socks_proxy *proxy = context;
    struct tunnel *tunnel = memory_new(1, sizeof(*tunnel));
    tunnel->proxy = proxy;
    tunnel->client = connection;
    tunnel->timer = net_timer_new(proxy->loop, on_dial, tunnel);
    LIST_INSERT_HEAD(&proxy->tunnels, tunnel, link);
    net_connection_begin(connection, &events, tunnel);
}

void socks_proxy_start(struct socks_proxy *proxy)
{
    struct error error;
    const struct net_listen_options options = {.address = "0.0.0.0:9050",
                                               .send_bytes_max = QUEUE_MAX,
                                               .accepted = on_accepted,
                                               .context = proxy,
                                               .log = world_env(proxy->world)->log};
    proxy->listener = net_listener_open(proxy->loop, &options, &error);
    assert_non_null(proxy->listener);
}

void socks_proxy_stop(struct socks_proxy *proxy)
{
    struct tunnel *tunnel;
    net_listener_close(proxy->listener);
    proxy->listener = nullptr;
    LIST_FOREACH(tunnel, &proxy->tunnels, link) {
        if (tunnel->client != nullptr)
            net_connection_reset(tunnel->client);
        if (tunnel->target != nullptr)
            net_connection_reset(tunnel->target);
    }
}

static void end_proxy(void *context)
{
    struct socks_proxy *proxy = context;
    struct tunnel *tunnel;
    socks_proxy_stop(proxy);
    LIST_FOREACH(tunnel, &proxy->tunnels, link)
        tunnel->proxy = nullptr;
    free(proxy->targets);
    free(proxy);
}

struct socks_proxy *socks_proxy_new(struct world *world, const char *name)
{
    struct host *host = world_host(world, name);
    struct socks_proxy *proxy = memory_new(1, sizeof(*proxy));
    proxy->world = world;
    proxy->loop = host_loop(host);
    proxy->url = world_text(world, "socks5://%s:9050", host_ip(host));
    socks_proxy_start(proxy);
    world_at_end(world, end_proxy, proxy);
    return proxy;
}

const char *socks_proxy_url(const struct socks_proxy *proxy)
{
    return proxy->url;
}

struct socks_settings *socks_proxy_settings(struct socks_proxy *proxy)
{
    return &proxy->settings;
}

size_t socks_proxy_requests(const struct socks_proxy *proxy, const char *text)
{
    size_t count = 0;
    for (size_t i = 0; i < proxy->targets_count; i++)
        count += strstr(proxy->targets[i], text) != nullptr;
    return count;
}
