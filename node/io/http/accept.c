// Accepts connections of the HTTP server: limits their number, passes them to libmicrohttpd and
// watches their TLS handshakes.
#include <gnutls/gnutls.h>
#include <microhttpd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include "node/base/addresses/home_network.h"
#include "node/base/memory.h"
#include "node/io/http/internal.h"

#define TAILSCALE_INTERFACE     "tailscale" // the interface's name is this prefix and a number
#define CONNECTIONS_PER_ADDRESS 64
// Limit of unsent bytes in the kernel for a client that does not read; the default is megabytes.
#define UNREAD_MAX 131072

// libmicrohttpd 0.9.75 polls a pending handshake in a busy loop, so the connection stays suspended
// and is resumed once whenever there is data to read.
struct http_handshake {
    uv_poll_t poll;
    struct http_connection *connection; // nullptr after it is closed
    gnutls_session_t session;
};

void http_handshake_end(struct http_connection *connection)
{
    struct http_handshake *handshake = connection->handshake;
    if (handshake == nullptr)
        return;
    connection->handshake = nullptr;
    handshake->connection = nullptr;
    uv_close((uv_handle_t *)&handshake->poll, net_handle_free);
}

// True if the handshake is complete. GnuTLS has no function for this, but it derives a secret (RFC
// 5705) only after the handshake.
static bool is_over(gnutls_session_t session)
{
    static const char label[] = "EXPORTER-shoal";
    char secret[16];
    return gnutls_prf_rfc5705(session, sizeof(label) - 1, label, 0, nullptr, sizeof(secret),
                              secret) == GNUTLS_E_SUCCESS;
}

static void on_poll(uv_poll_t *poll, int, int)
{
    struct http_handshake *handshake = poll->data;
    uv_poll_stop(poll);
    http_connection_resume(handshake->connection);
    http_core_turn(handshake->connection->core);
    // The library may have closed the connection meanwhile.
    if (handshake->connection == nullptr || handshake->connection->state == HTTP_ENDED)
        return;
    if (is_over(handshake->session)) {
        http_handshake_end(handshake->connection);
        return;
    }
    http_connection_suspend(handshake->connection);
    uv_poll_start(poll, UV_READABLE, on_poll);
}

static bool begin_handshake(struct http_connection *connection)
{
    struct http_handshake *handshake = memory_new(1, sizeof(*handshake));
    handshake->connection = connection;
    handshake->session =
        MHD_get_connection_info(connection->library, MHD_CONNECTION_INFO_GNUTLS_SESSION)
            ->tls_session;
    connection->handshake = handshake;
    uv_poll_init(&connection->core->loop->uv, &handshake->poll, connection->descriptor);
    handshake->poll.data = handshake;
    http_connection_suspend(connection);
    return uv_poll_start(&handshake->poll, UV_READABLE, on_poll) == 0;
}

static bool is_from(const struct http_connection *connection, const struct ip *host)
{
    return host == nullptr || ip_equal(&connection->host, host);
}

// Counts connections of this host, or of all if `host` is nullptr.
static size_t count_open(const struct http_core *core, const struct ip *host)
{
    size_t count = 0;
    const struct http_connection *at;
    LIST_FOREACH(at, &core->connections, list_entry)
        count += at->state != HTTP_ENDED && is_from(at, host);
    return count;
}

// Returns the connection that has waited longest for its client: for a request, for the rest of
// one, or for a visitor to read an answer. nullptr if there is none. In a tie, the oldest
// connection is chosen, which is the last in the list.
static struct http_connection *find_silent(const struct http_core *core, const struct ip *host)
{
    struct http_connection *silent = nullptr, *at;
    LIST_FOREACH(at, &core->connections, list_entry) {
        bool is_waiting =
            at->state == HTTP_READING || (at->state == HTTP_SENDING && !at->is_signed_in);
        if (is_waiting && is_from(at, host) &&
            (silent == nullptr || at->since.ms <= silent->since.ms))
            silent = at;
    }
    return silent;
}

// True if there is room for this connection. The longest waiting one is closed if necessary, since
// its client may be gone.
static bool make_room(const struct http_connection *connection)
{
    struct http_core *core = connection->core;
    const struct ip *host = &connection->host;
    bool is_crowd =
        !connection->request.is_loopback && count_open(core, host) >= CONNECTIONS_PER_ADDRESS;
    if (!is_crowd && count_open(core, nullptr) < HTTP_CONNECTIONS_MAX)
        return true;
    struct http_connection *silent = find_silent(core, is_crowd ? host : nullptr);
    if (silent == nullptr)
        return false;
    http_connection_drop(silent);
    // libuv 1.44 accepts all waiting connections at once. The library must free the closed ones in
    // between, or it reaches its own limit and refuses the newest clients. The turn also reads
    // complete requests, which then keep their places.
    http_core_turn(core);
    return true;
}

// The IPv6 addresses of Tailscale are private ones. Its IPv4 addresses are in the range that
// providers use for their customers (carrier-grade NAT), so the connection must have arrived at
// Tailscale's interface.
static bool is_through_tailscale(const struct ip *client, const struct ip *own)
{
    uv_interface_address_t *list;
    int count;
    bool is_found = false;
    if (!home_network_is_shared_address(client) || !home_network_is_shared_address(own) ||
        uv_interface_addresses(&list, &count) != 0)
        return false;
    for (int i = 0; i < count && !is_found; i++) {
        struct net_address address;
        net_address_from_socket((const struct sockaddr *)&list[i].address, &address);
        is_found = ip_equal(&address.ip, own) &&
                   strncmp(list[i].name, TAILSCALE_INTERFACE, strlen(TAILSCALE_INTERFACE)) == 0;
    }
    uv_free_interface_addresses(list, count);
    return is_found;
}

static void read_own_end(struct http_request *request, const struct ip *client, int descriptor)
{
    struct sockaddr_storage address;
    socklen_t size = sizeof(address);
    struct net_address own = {.port = 0};
    if (getsockname(descriptor, (struct sockaddr *)&address, &size) == 0)
        net_address_from_socket((const struct sockaddr *)&address, &own);
    request->port = own.port;
    request->is_home = ip_is_home(client) || is_through_tailscale(client, &own.ip);
}

void http_connection_accept(void *context, struct net_connection *socket)
{
    struct http_core *core = context;
    struct http_connection *connection = memory_new(1, sizeof(*connection));
    struct sockaddr_storage address;
    connection->core = core;
    const struct net_address *peer = net_connection_peer(socket);
    connection->host = ip_host(&peer->ip);
    ip_to_text(&peer->ip, connection->address);
    connection->request.address = connection->address;
    connection->request.is_loopback = ip_is_loopback(&peer->ip);
    if (!net_address_to_socket(peer, &address) || !make_room(connection)) {
        core->counts.refused++;
        free(connection);
        net_connection_reset(socket);
        return;
    }
    int unread_max = UNREAD_MAX;
    const struct ip client = peer->ip;
    int descriptor = net_connection_release(socket);
    read_own_end(&connection->request, &client, descriptor);
    setsockopt(descriptor, SOL_SOCKET, SO_SNDBUF, &unread_max, sizeof(unread_max));
    core->accepted = connection;
    // On failure the library closes the descriptor.
    bool is_accepted = descriptor >= 0 && MHD_add_connection(core->library, descriptor,
                                                             (const struct sockaddr *)&address,
                                                             sizeof(address)) == MHD_YES;
    free(core->accepted); // nullptr if the library has accepted it
    core->accepted = nullptr;
    if (is_accepted && core->identity != nullptr && !begin_handshake(connection))
        http_connection_drop(connection);
}
