// Connections over real loopback sockets on one loop.
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include <uv.h>
#include "tests/support/simulated_time.h"
#include "tests/support/unit.h"
#include "tests/unit/node/io/net/tcp_pair.h"

// Returns a plain client whose connection has been accepted.
static int tcp_pair_init_with_client(struct tcp_pair *pair)
{
    tcp_pair_init(pair, "127.0.0.1:0", 0);
    int client = plain_client(net_listener_port(pair->listener));
    tcp_pair_run_for(pair, 5);
    return client;
}

UNIT_TEST(echo_over_ipv4_knows_the_peer)
{
    struct tcp_pair pair;
    char text[NET_ADDRESS_TEXT_SIZE];
    tcp_pair_init(&pair, "127.0.0.1:0", 0);
    tcp_pair_echo(&pair, "127.0.0.1", net_listener_port(pair.listener));
    const struct net_address *peer = net_connection_peer(pair.server.connection);
    static const struct ip loopback = {IP_V4, {127, 0, 0, 1}};
    assert_true(ip_equal(&peer->ip, &loopback));
    assert_true(peer->port != 0);
    net_address_to_text(net_connection_peer(pair.client.connection), text);
    char wanted[32];
    snprintf(wanted, sizeof(wanted), "127.0.0.1:%u", net_listener_port(pair.listener));
    assert_string_equal(text, wanted);
    tcp_pair_clear(&pair);
}

UNIT_TEST(echo_over_ipv6_knows_the_peer)
{
    struct tcp_pair pair;
    char text[NET_ADDRESS_TEXT_SIZE];
    tcp_pair_init(&pair, "[::1]:0", 0);
    tcp_pair_echo(&pair, "::1", net_listener_port(pair.listener));
    net_address_to_text(net_connection_peer(pair.server.connection), text);
    assert_memory_equal(text, "[::1]:", 6);
    tcp_pair_clear(&pair);
}

// Milliseconds after which the kernel gives up on the peer at this port; -1 if there is no such
// connection.
static int unheard_ms_of_peer(uint16_t port)
{
    for (int descriptor = 3; descriptor < 256; descriptor++) {
        struct sockaddr_in peer = {};
        socklen_t size = sizeof(peer);
        unsigned unheard_ms = 0;
        socklen_t option_size = sizeof(unheard_ms);
        if (getpeername(descriptor, (struct sockaddr *)&peer, &size) == 0 &&
            peer.sin_family == AF_INET && ntohs(peer.sin_port) == port &&
            getsockopt(descriptor, IPPROTO_TCP, TCP_USER_TIMEOUT, &unheard_ms, &option_size) == 0)
            return (int)unheard_ms;
    }
    return -1;
}

UNIT_TEST(peer_that_lost_its_power_is_given_up_within_a_minute)
{
    struct tcp_pair pair;
    tcp_pair_init(&pair, "127.0.0.1:0", 0);
    tcp_pair_echo(&pair, "127.0.0.1", net_listener_port(pair.listener));
    assert_int_equal(unheard_ms_of_peer(net_connection_peer(pair.server.connection)->port), 60000);
    assert_int_equal(unheard_ms_of_peer(net_listener_port(pair.listener)), 60000);
    tcp_pair_clear(&pair);
}

UNIT_TEST(refused_connection_is_told_as_closed)
{
    struct tcp_pair pair;
    tcp_pair_init(&pair, "127.0.0.1:0", 0);
    uint16_t port = net_listener_port(pair.listener);
    net_listener_close(pair.listener);
    pair.listener = nullptr;
    tcp_pair_run_for(&pair, 1);
    pair.stop_when_closed = &pair.client;
    tcp_pair_connect(&pair, "127.0.0.1", port);
    assert_int_equal(pair.client.closed_count, 0); // events come later
    net_loop_run(pair.loop);
    assert_int_equal(pair.client.connected_count, 0);
    assert_string_equal(pair.client.reason, uv_strerror(UV_ECONNREFUSED));
    tcp_pair_clear(&pair);
}

// A host name, and a multicast address: connecting fails at once, and nothing is sent.
UNIT_TEST(host_that_cannot_be_connected_to_is_told_as_closed)
{
    static const char *const hosts[] = {"localhost", "224.0.0.1"};
    static const int codes[] = {UV_EINVAL, UV_ENETUNREACH};
    for (size_t i = 0; i < sizeof(hosts) / sizeof(hosts[0]); i++) {
        struct tcp_pair pair;
        tcp_pair_init(&pair, "127.0.0.1:0", 0);
        pair.stop_when_closed = &pair.client;
        tcp_pair_connect(&pair, hosts[i], 1);
        assert_int_equal(pair.client.closed_count, 0); // events come later
        net_loop_run(pair.loop);
        assert_string_equal(pair.client.reason, uv_strerror(codes[i]));
        tcp_pair_clear(&pair);
    }
}

UNIT_TEST(dialing_ends_at_its_timeout_and_may_be_ended_before)
{
    struct tcp_pair pair;
    tcp_pair_init(&pair, "127.0.0.1:0", 0);
    // A listener with a full backlog does not answer, so connecting hangs.
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t size = sizeof(address);
    int full = socket(AF_INET, SOCK_STREAM, 0);
    assert_int_equal(bind(full, (struct sockaddr *)&address, sizeof(address)), 0);
    assert_int_equal(listen(full, 0), 0);
    assert_int_equal(getsockname(full, (struct sockaddr *)&address, &size), 0);
    int fillers[4];
    for (size_t i = 0; i < 4; i++) {
        fillers[i] = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
        (void)connect(fillers[i], (struct sockaddr *)&address, sizeof(address));
    }
    struct net_connect_options options = {
        .host = "127.0.0.1", .port = ntohs(address.sin_port), .timeout_ms = 100};
    struct side other = {.pair = &pair};
    struct side never = {.pair = &pair};
    net_connect(pair.loop, &options, &side_events, &pair.client);
    struct net_connection *early = net_connect(pair.loop, &options, &side_events, &other);
    net_connection_close(early);
    options.timeout_ms = 60000;
    net_connect(pair.loop, &options, &side_events, &never);
    pair.stop_when_closed = &pair.client;
    net_loop_run(pair.loop);
    assert_string_equal(pair.client.reason, uv_strerror(UV_ETIMEDOUT));
    assert_string_equal(other.reason, "closed by this node");
    assert_int_equal(never.closed_count, 0);
    tcp_pair_clear(&pair);
    assert_string_equal(never.reason, "shutting down");
    close(full);
    for (size_t i = 0; i < 4; i++)
        close(fillers[i]);
}

UNIT_TEST(slow_reader_is_queued_then_drained)
{
    struct tcp_pair pair;
    int client = tcp_pair_init_with_client(&pair);
    static uint8_t block[1 << 18];
    for (size_t i = 0; i < sizeof(block); i++)
        block[i] = (uint8_t)(i * 7 + (i >> 8));
    size_t sent = 0;
    while (net_connection_queued(pair.server.connection) == 0) {
        size_t queued = net_connection_write(pair.server.connection, block, sizeof(block));
        assert_int_not_equal(queued, NET_WRITE_OVERFLOW);
        sent += sizeof(block);
    }
    size_t queued = net_connection_write(pair.server.connection, "end", 3);
    sent += 3;
    assert_int_equal(queued, net_connection_queued(pair.server.connection));
    assert_true(queued > 3 && queued <= sizeof(block) + 3);
    assert_int_equal(pair.server.drained_count, 0);

    size_t received = 0;
    uint8_t part[65536];
    while (received < sent) {
        ssize_t size = recv(client, part, sizeof(part), MSG_DONTWAIT);
        if (size < 0) {
            tcp_pair_run_for(&pair, 1);
            continue;
        }
        for (ssize_t i = 0; i < size && received + 3 < sent; i++, received++)
            assert_int_equal(part[i], block[received % sizeof(block)]);
        received = received + 3 >= sent ? sent : received;
    }
    tcp_pair_run_for(&pair, 5);
    assert_int_equal(pair.server.drained_count, 1);
    assert_int_equal(net_connection_queued(pair.server.connection), 0);
    close(client);
    tcp_pair_clear(&pair);
}

UNIT_TEST(peer_that_never_reads_is_reset_at_the_cap)
{
    struct tcp_pair pair;
    int client = tcp_pair_init_with_client(&pair);
    static uint8_t block[1 << 18];
    size_t queued = 0;
    size_t writes = 0;
    while (queued != NET_WRITE_OVERFLOW) {
        queued = net_connection_write(pair.server.connection, block, sizeof(block));
        assert_true(queued == NET_WRITE_OVERFLOW || queued <= 1 << 20);
        assert_true(++writes < 1000);
    }
    assert_int_equal(pair.server.closed_count, 0);
    assert_int_equal(net_connection_write(pair.server.connection, "x", 1), 0);
    pair.stop_when_closed = &pair.server;
    net_loop_run(pair.loop);
    assert_int_equal(pair.server.closed_count, 1);
    assert_string_equal(pair.server.reason, "peer does not read, send queue full");
    assert_int_equal(pair.server.drained_count, 0);
    close(client);
    tcp_pair_clear(&pair);
}

// While reading is paused, only a write shows that the peer has disconnected.
UNIT_TEST(peer_that_has_gone_is_no_slow_reader_and_its_last_words_are_read)
{
    struct tcp_pair pair;
    int client = tcp_pair_init_with_client(&pair);
    net_connection_pause(pair.server.connection, true);
    assert_int_equal(send(client, "last words", 10, 0), 10);
    plain_reset(client);
    tcp_pair_run_for(&pair, 5);
    assert_int_equal(pair.server.closed_count, 0);
    for (size_t i = 0; i < 3; i++)
        assert_int_equal(net_connection_write(pair.server.connection, "answer", 6), 0);
    net_connection_pause(pair.server.connection, false);
    pair.stop_when_closed = &pair.server;
    net_loop_run(pair.loop);
    assert_int_equal(pair.server.closed_count, 1);
    assert_int_equal(pair.server.in_size, 10);
    tcp_pair_clear(&pair);
}

UNIT_TEST(close_delivers_the_last_words_to_a_peer_that_still_talks)
{
    struct tcp_pair pair;
    int client = tcp_pair_init_with_client(&pair);
    // Because of the unread bytes, a plain close() would send a reset.
    assert_int_equal(send(client, "unread", 6, 0), 6);
    net_connection_write(pair.server.connection, "last words", 10);
    net_connection_close(pair.server.connection);
    tcp_pair_run_for(&pair, 20);
    assert_int_equal(send(client, "more", 4, MSG_NOSIGNAL), 4);
    tcp_pair_run_for(&pair, 20);
    assert_int_equal(pair.server.in_size, 0); // nothing is received after close
    assert_int_equal(pair.server.closed_count, 0);
    char text[16];
    assert_int_equal(recv(client, text, sizeof(text), 0), 10);
    assert_memory_equal(text, "last words", 10);
    assert_int_equal(recv(client, text, sizeof(text), 0), 0); // a clean end
    close(client);
    pair.stop_when_closed = &pair.server;
    net_loop_run(pair.loop);
    assert_string_equal(pair.server.reason, "closed by this node");
    tcp_pair_clear(&pair);
}

UNIT_TEST(peer_that_ends_its_sending_side_still_gets_queued_answers)
{
    struct tcp_pair pair;
    int client = tcp_pair_init_with_client(&pair);
    static uint8_t block[1 << 18];
    size_t sent = 0;
    while (net_connection_queued(pair.server.connection) == 0) {
        net_connection_write(pair.server.connection, block, sizeof(block));
        sent += sizeof(block);
    }
    shutdown(client, SHUT_WR);
    tcp_pair_run_for(&pair, 20);
    assert_int_equal(pair.server.closed_count, 0);
    size_t received = 0;
    for (;;) {
        ssize_t size = recv(client, block, sizeof(block), MSG_DONTWAIT);
        if (size == 0)
            break;
        if (size < 0) {
            assert_int_equal(errno, EAGAIN);
            tcp_pair_run_for(&pair, 1);
            continue;
        }
        received += (size_t)size;
    }
    assert_int_equal(received, sent);
    tcp_pair_run_for(&pair, 5);
    assert_string_equal(pair.server.reason, "closed by the peer");
    close(client);
    tcp_pair_clear(&pair);
}

UNIT_TEST(reset_drops_at_once)
{
    struct tcp_pair pair;
    int client = tcp_pair_init_with_client(&pair);
    net_connection_reset(pair.server.connection);
    net_connection_reset(pair.server.connection); // a second call does nothing
    net_connection_close(pair.server.connection);
    assert_int_equal(pair.server.closed_count, 0);
    tcp_pair_run_for(&pair, 5);
    assert_int_equal(pair.server.closed_count, 1);
    char byte;
    assert_int_equal(recv(client, &byte, 1, 0), -1);
    assert_int_equal(errno, ECONNRESET);
    close(client);
    tcp_pair_clear(&pair);
}

UNIT_TEST(paused_connection_receives_nothing_until_resumed)
{
    struct tcp_pair pair;
    int client = tcp_pair_init_with_client(&pair);
    net_connection_pause(pair.server.connection, true);
    assert_int_equal(send(client, "wait", 4, 0), 4);
    tcp_pair_run_for(&pair, 20);
    assert_int_equal(pair.server.in_size, 0);
    net_connection_pause(pair.server.connection, false);
    tcp_pair_run_for(&pair, 20);
    assert_int_equal(pair.server.in_size, 4);
    close(client);
    tcp_pair_clear(&pair);
}

UNIT_TEST(loop_that_is_freed_ends_what_is_open)
{
    struct tcp_pair pair;
    tcp_pair_init(&pair, "127.0.0.1:0", 0);
    tcp_pair_echo(&pair, "127.0.0.1", net_listener_port(pair.listener));
    tcp_pair_clear(&pair);
    assert_int_equal(pair.client.closed_count, 1);
    assert_int_equal(pair.server.closed_count, 1);
    assert_string_equal(pair.server.reason, "shutting down");
}

// Discarding a flood would occupy the loop until the connection is reset.
// This one is last, because the clock stays simulated.
UNIT_TEST(closing_connection_stops_reading_a_flood)
{
    simulated_time_start(); // the connection ends at a timer of some seconds
    struct tcp_pair pair;
    int client = tcp_pair_init_with_client(&pair);
    net_connection_write(pair.server.connection, "last words", 10);
    net_connection_close(pair.server.connection);
    static uint8_t block[1 << 18];
    size_t sent = 0;
    for (size_t refusals = 0; refusals < 5;) {
        ssize_t size = send(client, block, sizeof(block), MSG_DONTWAIT | MSG_NOSIGNAL);
        assert_true(size > 0 || errno == EAGAIN);
        sent += size > 0 ? (size_t)size : 0;
        assert_true(sent < 64u << 20); // far more than the kernel's buffers
        refusals = size > 0 ? 0 : refusals + 1;
        tcp_pair_run_for(&pair, 2);
    }
    assert_int_equal(recv(client, block, sizeof(block), 0), 10);
    pair.stop_when_closed = &pair.server;
    net_loop_run(pair.loop);
    assert_string_equal(pair.server.reason, "closed by this node");
    close(client);
    tcp_pair_clear(&pair);
}
