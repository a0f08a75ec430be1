// node/io/net/tcp.h without PROXY headers. A socket is what the kernel keeps of one end of a
// stream; during an upgrade, connections of two processes share it.
#include <assert.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/io/net/turn.h"
#include "node/io/net/writers.h"
#include "tests/world/io/internal.h"

#define KERNEL_BYTES       (256u << 10) // unread bytes beyond these count as queued by the sender
#define SEND_BYTES_DEFAULT 65536
#define DIAL_AGAIN_MS      1000
#define UNANSWERED_MS      60000
#define NARROW_BYTES       1400

// Bytes on their way, or the end of the stream.
struct segment {
    STAILQ_ENTRY(segment) link;
    int64_t arrival_ms;
    const char *end; // its reason; nullptr for bytes
    size_t size;
    uint8_t data[];
};

struct socket {
    struct socket *peer; // nullptr after its end
    struct route route;
    STAILQ_HEAD(, segment) incoming;
    size_t unread_bytes;
    LIST_HEAD(, net_connection) users;
    int descriptor;
};

struct net_listener {
    struct binding binding;
    struct net_listen_options options;
    size_t connections;
    uint64_t refused;
    bool is_closed; // it is freed with its last connection
};

// MET: a dial of the other side has connected it, and its owner does not know yet.
enum stream_state { DIALING, MET, ARRIVED, OPEN, ENDED };

struct net_connection {
    TAILQ_ENTRY(net_connection) link;
    LIST_ENTRY(net_connection) user_link;
    struct net_loop *loop;
    struct net_timer *timer; // for all its events
    enum stream_state state;
    struct socket *socket;
    struct net_listener *listener;
    const struct net_connection_events *events;
    void *context;
    struct net_address peer;
    const char *path;  // dialed
    uint16_t own_port; // as the peer sees it, if it dials from a listener; else 0
    const char *reason;
    size_t send_bytes_max;
    size_t unreported; // queued bytes of a deferred write
    int64_t dialed_ms;
    int64_t give_up_ms; // while dialing, or while the route is cut; otherwise 0
    bool is_paused, is_behind, was_closed_here;
    bool is_preferred;
};

static TAILQ_HEAD(, net_connection) connections = TAILQ_HEAD_INITIALIZER(connections);
static int last_descriptor = 1 << 24; // above all real ones

static void alert(struct socket *socket, int64_t ms)
{
    struct net_connection *user;
    LIST_FOREACH(user, &socket->users, user_link)
        timer_hasten(user->timer, ms);
}

static void send_segment(struct socket *from, const void *data, size_t size, const char *end)
{
    if (from->peer == nullptr)
        return;
    if (size > NARROW_BYTES && from->route.from->is_narrow_to[from->route.to->number]) {
        from->route.breaks = from->peer->route.breaks = UINT_MAX;
        alert(from, 0);
    }
    struct segment *segment = memory_resize(nullptr, 1, sizeof(*segment) + size);
    segment->arrival_ms = the_world->elapsed_ms + from->route.delay_ms;
    segment->end = end;
    segment->size = size;
    if (size > 0)
        memcpy(segment->data, data, size);
    STAILQ_INSERT_TAIL(&from->peer->incoming, segment, link);
    from->peer->unread_bytes += size;
    alert(from->peer, from->route.delay_ms);
}

static struct segment *take_segment(struct socket *socket)
{
    struct segment *segment = STAILQ_FIRST(&socket->incoming);
    if (segment == nullptr)
        return nullptr;
    STAILQ_REMOVE_HEAD(&socket->incoming, link);
    if (socket->unread_bytes > KERNEL_BYTES && socket->peer != nullptr)
        alert(socket->peer, 0);
    socket->unread_bytes -= segment->size;
    return segment;
}

static struct socket *socket_new(const struct route *route)
{
    struct socket *socket = memory_new(1, sizeof(*socket));
    socket->route = *route;
    socket->descriptor = ++last_descriptor;
    STAILQ_INIT(&socket->incoming);
    return socket;
}

static void use_socket(struct net_connection *connection, struct socket *socket)
{
    connection->socket = socket;
    LIST_INSERT_HEAD(&socket->users, connection, user_link);
}

static void leave_socket(struct net_connection *connection, const char *peer_reason)
{
    struct socket *socket = connection->socket;
    connection->socket = nullptr;
    LIST_REMOVE(connection, user_link);
    if (!LIST_EMPTY(&socket->users))
        return;
    while (!STAILQ_EMPTY(&socket->incoming))
        free(take_segment(socket));
    send_segment(socket, nullptr, 0, peer_reason);
    if (socket->peer != nullptr)
        socket->peer->peer = nullptr;
    free(socket);
}

static void end(struct net_connection *connection, const char *reason, bool is_reset)
{
    if (connection->state == ENDED)
        return;
    connection->state = ENDED;
    connection->reason = reason;
    if (connection->socket != nullptr)
        leave_socket(connection, is_reset ? "connection reset by peer" : "closed by the peer");
    timer_start_in(connection->timer, 0);
}

static void release_listener(struct net_listener *listener)
{
    if (listener->is_closed && listener->connections == 0)
        free(listener);
}

static void report_end(struct net_connection *connection)
{
    if (connection->listener != nullptr) {
        connection->listener->connections--;
        release_listener(connection->listener);
    }
    if (connection->events != nullptr)
        connection->events->closed(connection->context, connection, connection->reason);
    TAILQ_REMOVE(&connections, connection, link);
    net_timer_free(connection->timer);
    free(connection);
}

// Each segment is a batch.
static struct batch {
    bool is_open;
    net_batch_ended *ended;
    void *context;
} *present_batch(void)
{
    static struct batch batch;
    return &batch;
}

bool net_turn_after_batch(struct net_loop *, net_batch_ended *ended, void *context)
{
    struct batch *batch = present_batch();
    batch->ended = ended;
    batch->context = context;
    return batch->is_open;
}

static void deliver(struct net_connection *connection, const struct segment *segment)
{
    struct batch *batch = present_batch();
    *batch = (struct batch){.is_open = true};
    connection->events->received(connection->context, connection, segment->data, segment->size);
    batch->is_open = false;
    if (batch->ended != nullptr)
        (void)batch->ended(batch->context);
}

static void receive(struct net_connection *connection)
{
    while (connection->state == OPEN && !connection->is_paused && !connection->loop->is_dead) {
        const struct segment *next = STAILQ_FIRST(&connection->socket->incoming);
        if (next == nullptr)
            return;
        if (next->arrival_ms > the_world->elapsed_ms) {
            timer_hasten(connection->timer, next->arrival_ms - the_world->elapsed_ms);
            return;
        }
        struct segment *segment = take_segment(connection->socket);
        if (segment->end != nullptr)
            end(connection, segment->end, false);
        else
            deliver(connection, segment);
        free(segment);
    }
}

// Tries again in `ms`, or ends the connection at its time limit.
static void wait_for_route(struct net_connection *connection, int64_t ms)
{
    int64_t left_ms = connection->give_up_ms - the_world->elapsed_ms;
    if (left_ms <= 0)
        end(connection, "connection timed out", true);
    else
        timer_start_in(connection->timer, ms < left_ms ? ms : left_ms);
}

static void serve(struct net_connection *connection)
{
    if (!route_is_open(&connection->socket->route)) {
        if (connection->give_up_ms == 0)
            connection->give_up_ms = the_world->elapsed_ms + UNANSWERED_MS;
        wait_for_route(connection, UNANSWERED_MS);
        return;
    }
    connection->give_up_ms = 0;
    if (connection->is_behind && net_connection_queued(connection) == 0) {
        connection->is_behind = false;
        connection->unreported = 0;
        if (connection->events->drained != nullptr)
            connection->events->drained(connection->context, connection);
    }
    receive(connection);
}

static void accept_arrived(struct net_connection *connection)
{
    struct net_listener *listener = connection->listener;
    size_t max = listener->options.connections_max;
    bool is_starved =
        !listener->is_closed && connection->loop->lacks_descriptors && listener->options.is_patient;
    if (is_starved && listener->options.starved != nullptr)
        listener->options.starved(listener->options.context, connection);
    if (listener->is_closed || is_starved || (max > 0 && listener->connections > max)) {
        listener->refused++;
        end(connection, "refused", true);
        return;
    }
    connection->state = OPEN;
    listener->options.accepted(listener->options.context, connection);
}

static net_timer_fired on_timer;

static struct net_connection *connection_new(struct net_loop *loop, size_t send_bytes_max)
{
    struct net_connection *connection = memory_new(1, sizeof(*connection));
    connection->loop = loop;
    connection->timer = net_timer_new(loop, on_timer, connection);
    connection->send_bytes_max = send_bytes_max > 0 ? send_bytes_max : SEND_BYTES_DEFAULT;
    TAILQ_INSERT_TAIL(&connections, connection, link);
    return connection;
}

static struct net_connection *join(struct net_listener *listener, struct socket *socket,
                                   const struct net_address *peer)
{
    struct net_connection *connection =
        connection_new(listener->binding.loop, listener->options.send_bytes_max);
    connection->listener = listener;
    connection->peer = *peer;
    listener->connections++;
    use_socket(connection, socket);
    return connection;
}

static void report_connected(struct net_connection *connection)
{
    connection->state = OPEN;
    connection->give_up_ms = 0;
    if (connection->events->connected != nullptr)
        connection->events->connected(connection->context, connection);
}

static void report_met(struct net_connection *connection)
{
    timer_start_in(connection->timer, 0); // for bytes that have arrived meanwhile
    report_connected(connection);
}

// Simultaneous open: a dial between the same two ports, in the other direction.
static struct net_connection *find_opposite(const struct net_connection *connection,
                                            const struct route *route)
{
    struct net_connection *other;
    TAILQ_FOREACH(other, &connections, link)
    {
        if (other != connection && other->state == DIALING && other->loop->host == route->to &&
            other->own_port != 0 && other->own_port == connection->peer.port &&
            net_address_equal(&other->peer, &route->source))
            return other;
    }
    return nullptr;
}

// Runs when the answer to a SYN is due. That SYN has reached the other router one delay earlier.
static void dial(struct net_connection *connection)
{
    struct route route = route_to(connection->loop->host, &connection->peer);
    route.source.port = connection->own_port;
    struct net_connection *arrived = find_opposite(connection, &route);
    if (!route_is_open(&route) || (route.to != route.from && route.to->router.blocks_tcp)) {
        wait_for_route(connection, DIAL_AGAIN_MS);
        return;
    }
    struct net_address inside = connection->peer;
    bool resets = habit_traits(route.to->router.habit)->resets;
    if (resets && arrived != nullptr && arrived->dialed_ms > the_world->elapsed_ms - route.delay_ms)
        arrived = nullptr;
    if (arrived == nullptr && !router_admits(&route, &inside.port)) {
        if (resets)
            end(connection, "connection refused", false);
        else
            wait_for_route(connection, DIAL_AGAIN_MS);
        return;
    }
    struct net_listener *listener = connection->path != nullptr
                                        ? binding_find_path(connection->path)
                                        : binding_find(BINDING_STREAM, route.to, &inside);
    if (listener == nullptr && arrived == nullptr) {
        end(connection, "connection refused", false);
        return;
    }
    struct socket *own = socket_new(&route), *other = socket_new(&route);
    own->peer = other;
    other->peer = own;
    if (route.source.port == 0 && !route.source.is_unix)
        route.source.port = host_select_port(route.from);
    if (arrived != nullptr) {
        use_socket(arrived, other);
        arrived->state = MET;
    } else {
        arrived = join(listener, other, &route.source);
        arrived->state = ARRIVED;
    }
    timer_start_in(arrived->timer, 0);
    use_socket(connection, own);
    report_connected(connection);
}

static void on_timer(void *context, struct now)
{
    static void (*const steps[])(struct net_connection *connection) = {[DIALING] = dial,
                                                                       [MET] = report_met,
                                                                       [ARRIVED] = accept_arrived,
                                                                       [OPEN] = serve,
                                                                       [ENDED] = report_end};
    struct net_connection *connection = context;
    steps[connection->state](connection);
}

void connections_check_routes(void)
{
    struct net_connection *connection;
    TAILQ_FOREACH(connection, &connections, link)
    {
        if (connection->state == OPEN)
            timer_hasten(connection->timer, 0);
    }
}

void connections_end(struct net_loop *loop)
{
    struct net_connection *connection;
    TAILQ_FOREACH(connection, &connections, link)
    {
        if (connection->loop == loop)
            end(connection, "shutting down", false);
    }
}

struct net_connection *net_dial(struct net_loop *loop, const struct net_connect_options *options,
                                const struct net_connection_events *events, void *context)
{
    struct net_connection *connection = connection_new(loop, options->send_bytes_max);
    connection->events = events;
    connection->context = context;
    connection->dialed_ms = the_world->elapsed_ms;
    connection->give_up_ms = the_world->elapsed_ms +
                             (options->timeout_ms > 0 ? options->timeout_ms : NET_DIAL_TIMEOUT_MS);
    if (strncmp(options->host, "unix:", 5) == 0) {
        connection->path = world_text(the_world, "%s", options->host + 5);
        connection->peer.is_unix = true;
    } else if (ip_parse(options->host, &connection->peer.ip) ||
               (options->party == NET_PARTY_DAEMON &&
                network_resolve(loop->host, options->host, &connection->peer.ip))) {
        connection->peer.port = options->port;
    } else {
        end(connection, "invalid argument", false);
        return connection;
    }
    const struct route route = route_to(loop->host, &connection->peer);
    if (options->from != nullptr)
        connection->own_port = router_source_port(&route, net_listener_port(options->from));
    timer_start_in(connection->timer, 2 * route.delay_ms);
    return connection;
}

struct net_listener *net_listener_open(struct net_loop *loop,
                                       const struct net_listen_options *options,
                                       struct error *error)
{
    assert(!options->is_proxied && "the world has no load balancers");
    struct net_listener *listener = memory_new(1, sizeof(*listener));
    listener->options = *options;
    listener->binding = (struct binding){.kind = BINDING_STREAM,
                                         .loop = loop,
                                         .is_ipv6_only = options->is_ipv6_only,
                                         .owner = listener};
    if (binding_open(&listener->binding, options->address, error))
        return listener;
    free(listener);
    return nullptr;
}

void net_listener_close(struct net_listener *listener)
{
    if (listener == nullptr)
        return;
    binding_close(&listener->binding);
    listener->is_closed = true;
    release_listener(listener);
}

bool net_has_spare_files(const struct net_loop *loop, size_t, bool)
{
    return !loop->lacks_descriptors;
}

size_t net_backlog_max(void)
{
    return 65535;
}

enum ip_family net_listener_family(const struct net_listener *listener)
{
    return listener->binding.address.ip.family;
}

uint16_t net_listener_port(const struct net_listener *listener)
{
    return listener->binding.address.port;
}

uint64_t net_listener_refused_count(const struct net_listener *listener)
{
    return listener->refused;
}

struct net_connection *net_listener_adopt(struct net_listener *listener, int descriptor,
                                          const struct net_address *peer)
{
    struct net_connection *other;
    TAILQ_FOREACH(other, &connections, link)
    {
        if (other->socket == nullptr || other->socket->descriptor != descriptor)
            continue;
        struct net_connection *connection = join(listener, other->socket, peer);
        connection->state = OPEN;
        return connection;
    }
    return nullptr;
}

const struct net_listener *net_connection_listener(const struct net_connection *connection)
{
    return connection->listener;
}

int net_connection_descriptor(struct net_connection *connection)
{
    bool is_idle = connection->state == OPEN && net_connection_queued(connection) == 0;
    return is_idle ? connection->socket->descriptor : -1;
}

void net_connection_begin(struct net_connection *connection,
                          const struct net_connection_events *events, void *context)
{
    assert(connection->state == OPEN && connection->events == nullptr);
    net_connection_hand_over(connection, events, context);
    timer_hasten(connection->timer, 0);
}

void net_connection_prefer(struct net_connection *connection)
{
    connection->is_preferred = true;
}

bool host_is_preferred(const struct host *host)
{
    const struct net_connection *connection;
    TAILQ_FOREACH(connection, &connections, link)
    {
        if (connection->is_preferred && ip_equal(&host->ip, &connection->peer.ip))
            return true;
    }
    return false;
}

bool net_connection_demote(struct net_connection *)
{
    return true;
}

void net_connection_hand_over(struct net_connection *connection,
                              const struct net_connection_events *events, void *context)
{
    connection->events = events;
    connection->context = context;
}

// A deferred write goes out at once, but does not report its queue. Every node counts as a large
// farm, so that the scenes meet this.
void net_writers_begin(struct net_loop *loop)
{
    loop->is_deferring = !the_world->has_one_core;
}

void net_writers_end(struct net_loop *loop)
{
    loop->is_deferring = false;
}

size_t net_connection_write(struct net_connection *connection, const void *data, size_t size)
{
    assert(connection->state != DIALING && connection->events != nullptr);
    if (connection->state != OPEN || connection->loop->is_dead)
        return 0;
    bool is_deferred = connection->loop->is_deferring && connection->listener != nullptr &&
                       connection->listener->options.is_patient && size <= NET_WRITERS_SIZE_MAX &&
                       net_connection_queued(connection) == 0;
    if (size > 0)
        send_segment(connection->socket, data, size, nullptr);
    size_t queued = net_connection_queued(connection);
    if (queued > connection->send_bytes_max) {
        end(connection, "peer does not read, send queue full", true);
        return NET_WRITE_OVERFLOW;
    }
    connection->is_behind = connection->is_behind || queued > 0;
    if (is_deferred) {
        the_world->deferred_writes++;
        connection->unreported = queued;
        return 0;
    }
    return queued > connection->unreported ? queued - connection->unreported : queued;
}

size_t net_connection_queued(const struct net_connection *connection)
{
    const struct socket *peer = connection->socket == nullptr ? nullptr : connection->socket->peer;
    return peer == nullptr || peer->unread_bytes <= KERNEL_BYTES
               ? 0
               : peer->unread_bytes - KERNEL_BYTES;
}

bool net_connection_is_ending(const struct net_connection *connection)
{
    return connection->state == ENDED;
}

bool net_connection_was_closed_here(const struct net_connection *connection)
{
    return connection->was_closed_here;
}

void net_connection_close(struct net_connection *connection)
{
    connection->was_closed_here |= connection->state != ENDED;
    end(connection, "closed by this node", false);
}

void net_connection_reset(struct net_connection *connection)
{
    connection->was_closed_here |= connection->state != ENDED;
    end(connection, "closed by this node", true);
}

void net_connection_pause(struct net_connection *connection, bool is_paused)
{
    connection->is_paused = is_paused;
    if (connection->state == OPEN && !is_paused)
        timer_hasten(connection->timer, 0);
}

const struct net_address *net_connection_peer(const struct net_connection *connection)
{
    return &connection->peer;
}

bool net_connection_is_proxied(const struct net_connection *)
{
    return false;
}
