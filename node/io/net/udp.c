#include "node/io/net/udp.h"
#include "node/io/net/inherited.h"
#include "node/io/net/uv_state.h"
#include "node/base/memory.h"

// Size of the kernel's receive queue.
#define KERNEL_QUEUE_BYTES (1 << 20)

struct net_udp {
    uv_udp_t handle;
    struct net_loop *loop;
    net_udp_received *received;
    void *context;
    bool is_ipv6;
    bool is_closed;
    struct net_udp_stats stats;
};

// libuv reads right after this call and then calls on_datagram, so all sockets can share one
// buffer.
static void give_read_buffer(uv_handle_t *handle, size_t, uv_buf_t *out)
{
    struct net_udp *udp = handle->data;
    *out = uv_buf_init((char *)udp->loop->read_buffer, NET_READ_SIZE);
}

// libuv stops after NET_UDP_TURN_DATAGRAMS and continues in the next turn. Errors concern single
// datagrams (returned ICMP messages) and are ignored.
static void on_datagram(uv_udp_t *handle, ssize_t size, const uv_buf_t *buffer,
                        const struct sockaddr *from, unsigned flags)
{
    struct net_udp *udp = handle->data;
    if (size < 0 || from == nullptr || udp->is_closed || (flags & UV_UDP_PARTIAL) != 0)
        return;
    struct net_address address;
    net_address_from_socket(from, &address);
    udp->stats.received++;
    udp->received(udp->context, &address, (const uint8_t *)buffer->base, (size_t)size);
}

static int bind_udp(struct net_udp *udp, const struct net_target *target)
{
    udp->is_ipv6 = target->address.ss_family == AF_INET6;
    const struct sockaddr *wanted = (const struct sockaddr *)&target->address;
    struct net_address address;
    net_address_from_socket(wanted, &address);
    // Port 0 would match any inherited socket, which another call needs.
    int descriptor = address.port == 0 ? -1 : net_inherited_take(SOCK_DGRAM, wanted);
    int result = descriptor >= 0
                     ? uv_udp_open(&udp->handle, descriptor)
                     : uv_udp_bind(&udp->handle, wanted, udp->is_ipv6 ? UV_UDP_IPV6ONLY : 0);
    if (result == 0)
        result = uv_udp_recv_start(&udp->handle, give_read_buffer, on_datagram);
    int queue_bytes = KERNEL_QUEUE_BYTES;
    if (result == 0)
        uv_recv_buffer_size((uv_handle_t *)&udp->handle, &queue_bytes); // the kernel may limit it
    return result;
}

struct net_udp *net_udp_open(struct net_loop *loop, const char *address, net_udp_received *received,
                             void *context, struct error *error)
{
    struct net_target target;
    if (net_proxy_is_set(loop)) {
        error_set(error, "cannot receive datagrams on %s: they would go around the proxy", address);
        return nullptr;
    }
    if (!net_target_parse(address, &target) || target.path != nullptr || target.is_any_family) {
        error_set(error,
                  "cannot receive datagrams on \"%s\": write an address and a port such as "
                  "0.0.0.0:8400 or [::]:8400",
                  address);
        return nullptr;
    }
    struct net_udp *udp = memory_new(1, sizeof(*udp));
    udp->loop = loop;
    udp->received = received;
    udp->context = context;
    uv_udp_init(&loop->uv, &udp->handle);
    udp->handle.data = udp;
    int result = bind_udp(udp, &target);
    if (result == 0)
        return udp;
    net_describe_error(error, "receive datagrams on", address, result);
    net_udp_close(udp);
    return nullptr;
}

void net_udp_close(struct net_udp *udp)
{
    if (udp == nullptr)
        return;
    udp->is_closed = true;
    uv_close((uv_handle_t *)&udp->handle, net_handle_free);
}

void net_udp_send(struct net_udp *udp, const struct net_address *to, const void *data, size_t size)
{
    struct sockaddr_storage address;
    bool is_sent = false;
    if (net_address_to_socket(to, &address) && !udp->is_closed &&
        (address.ss_family == AF_INET6) == udp->is_ipv6) {
        uv_buf_t buffer = net_borrow(data, size);
        is_sent = uv_udp_try_send(&udp->handle, &buffer, 1, (const struct sockaddr *)&address) >= 0;
    }
    udp->stats.sent += is_sent ? 1 : 0;
    udp->stats.failures += is_sent ? 0 : 1;
}

struct net_udp_stats net_udp_stats(const struct net_udp *udp)
{
    return udp->stats;
}
