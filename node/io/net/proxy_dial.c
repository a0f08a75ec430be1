// A connection through the proxy, until it is passed to its owner. The owner has the connection
// from the start and may close it, but gets no event before the handshake has ended.
//
// A failure before the proxy has accepted the login changes the proxy's state. A later one counts
// for the target only: Tor also stalls or closes when one circuit is bad.
#include "node/io/net/dial.h"
#include <stdio.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/io/net/socks.h"

#define LOGIN_MS  10000 // from the start until the proxy has accepted the login
#define NOT_SOCKS "its answer is not SOCKS5"

struct handshake {
    struct net_loop *loop;
    struct net_connection *connection;
    const struct net_connection_events *events; // of the owner
    void *context;
    struct net_timer *timer;
    struct mono_time deadline; // for the target
    struct socks socks;
    char failure[PROXY_URL_NAME_SIZE + NET_PROXY_REASON_SIZE + 32]; // "": none so far
};

static void free_handshake(struct handshake *handshake)
{
    net_timer_free(handshake->timer);
    memory_free_secret(handshake, sizeof(*handshake));
}

static void blame_proxy(struct handshake *handshake, enum net_proxy_state state, const char *reason)
{
    net_proxy_note(handshake->loop, state, reason);
    snprintf(handshake->failure, sizeof(handshake->failure), NET_PROXY_UNUSABLE,
             net_loop_proxy(handshake->loop)->view.name, reason);
}

static void blame_target(struct handshake *handshake, const char *reason)
{
    struct net_proxy_view *view = &net_loop_proxy(handshake->loop)->view;
    view->unreached_count++;
    snprintf(view->unreached_reason, sizeof(view->unreached_reason), "%s", reason);
    snprintf(handshake->failure, sizeof(handshake->failure), NET_PROXY_UNREACHED, reason);
}

// The step decides whether the proxy or the target has failed.
static void blame(struct handshake *handshake, enum net_proxy_state state, const char *reason)
{
    if (handshake->socks.step == SOCKS_AT_REPLY)
        blame_target(handshake, reason);
    else
        blame_proxy(handshake, state, reason);
}

static void on_timeout(void *context, struct now)
{
    struct handshake *handshake = context;
    if (net_connection_is_ending(handshake->connection))
        return;
    blame(handshake, NET_PROXY_DOWN, "no answer in time");
    net_connection_reset(handshake->connection);
}

static void on_connected(void *, struct net_connection *connection)
{
    struct buffer out = BUFFER_ON_STACK(SOCKS_MESSAGE_SIZE);
    socks_begin(&out);
    net_connection_write(connection, out.data, out.size);
}

// Passes the connection to its owner, and then the bytes that followed the reply.
static void pass_on(struct handshake *handshake, struct reader *remainder)
{
    struct net_connection *connection = handshake->connection;
    const struct net_connection_events *events = handshake->events;
    void *context = handshake->context;
    if (handshake->socks.port != 0)
        net_loop_proxy(handshake->loop)->view.unreached_count = 0;
    free_handshake(handshake);
    net_connection_hand_over(connection, events, context);
    if (events->connected != nullptr)
        events->connected(context, connection);
    size_t size = remainder->left;
    if (size > 0 && !net_connection_is_ending(connection))
        events->received(context, connection, read_view(remainder, size), size);
}

static enum socks_result take_answer(struct handshake *handshake, struct reader *in)
{
    uint8_t bytes[SOCKS_MESSAGE_SIZE];
    enum socks_step before = handshake->socks.step;
    struct buffer out = buffer_init_fixed(bytes, sizeof(bytes));
    enum socks_result result = socks_receive(&handshake->socks, in, &out);
    if (before != SOCKS_AT_REPLY && handshake->socks.step == SOCKS_AT_REPLY) {
        net_proxy_note(handshake->loop, NET_PROXY_UP, "");
        net_timer_start(handshake->timer, handshake->deadline);
    }
    net_connection_write(handshake->connection, out.data, out.size);
    explicit_bzero(bytes, sizeof(bytes));
    return result;
}

static void on_received(void *context, struct net_connection *connection, const uint8_t *data,
                        size_t size)
{
    struct handshake *handshake = context;
    struct reader in = reader_init(data, size);
    enum socks_result result = SOCKS_MORE;
    while (result == SOCKS_MORE && in.left > 0)
        result = take_answer(handshake, &in);
    if (net_connection_is_ending(connection))
        return;
    bool has_login = net_loop_proxy(handshake->loop)->url.user[0] != '\0';
    switch (result) {
    case SOCKS_MORE:
        return;
    case SOCKS_DONE:
        pass_on(handshake, &in);
        return;
    case SOCKS_UNREACHABLE:
        blame_target(handshake, socks_reply_text(handshake->socks.reply));
        break;
    case SOCKS_LOGIN_REFUSED:
        blame_proxy(handshake, NET_PROXY_LOGIN_REFUSED,
                    has_login ? "it refuses the user and password"
                              : "it needs a user and password");
        break;
    case SOCKS_MALFORMED:
        blame(handshake, NET_PROXY_NOT_SOCKS, NOT_SOCKS);
        break;
    }
    net_connection_reset(connection);
}

static void on_closed(void *context, struct net_connection *connection, const char *reason)
{
    struct handshake *handshake = context;
    if (handshake->failure[0] == '\0' && !net_connection_was_closed_here(connection))
        blame(handshake, NET_PROXY_DOWN, reason);
    handshake->events->closed(handshake->context, connection,
                              handshake->failure[0] != '\0' ? handshake->failure : reason);
    free_handshake(handshake);
}

struct net_connection *net_proxy_dial(struct net_loop *loop,
                                      const struct net_connect_options *options,
                                      const struct net_connection_events *events, void *context)
{
    static const struct net_connection_events own_events = {
        .connected = on_connected, .received = on_received, .closed = on_closed};
    const struct net_proxy *proxy = net_loop_proxy(loop);
    struct mono_time now = net_loop_now(loop).mono;
    int64_t timeout_ms = options->timeout_ms > 0 ? options->timeout_ms : NET_DIAL_TIMEOUT_MS;
    struct handshake *handshake = memory_new(1, sizeof(*handshake));
    *handshake = (struct handshake){.loop = loop,
                                    .events = events,
                                    .context = context,
                                    .timer = net_timer_new(loop, on_timeout, handshake),
                                    .deadline = mono_after(now, timeout_ms + NET_PROXY_EXTRA_MS),
                                    .socks.port = options->port};
    snprintf(handshake->socks.host, sizeof(handshake->socks.host), "%s", options->host);
    net_proxy_login(proxy, nullptr, handshake->socks.user, handshake->socks.password);
    net_timer_start(handshake->timer, mono_after(now, LOGIN_MS));
    const struct net_connect_options to_proxy = {.host = proxy->url.host,
                                                 .port = proxy->url.port,
                                                 .party = NET_PARTY_DAEMON,
                                                 .timeout_ms = LOGIN_MS,
                                                 .send_bytes_max = options->send_bytes_max};
    handshake->connection = net_dial(loop, &to_proxy, &own_events, handshake);
    return handshake->connection;
}
