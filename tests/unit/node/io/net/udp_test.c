// Datagram sockets on loopback: both address families, refusals, dropped datagrams, and a flood
// that must not block other events.
#include "node/io/net/udp.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/io/net/uv_state.h"
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"

#define LIMIT_MS 5000

struct receiver {
    struct net_loop *loop;
    size_t wanted; // number of datagrams that ends the run
    size_t received_count;
    size_t turn_count; // in this turn
    size_t turn_most;
    uint8_t data[2048]; // of the last
    size_t size;
    struct net_address from;
};

static void on_received(void *context, const struct net_address *from, const uint8_t *data,
                        size_t size)
{
    struct receiver *receiver = context;
    assert_true(size <= sizeof(receiver->data));
    memcpy(receiver->data, data, size);
    receiver->size = size;
    receiver->from = *from;
    receiver->received_count++;
    receiver->turn_count++;
    if (receiver->turn_count > receiver->turn_most)
        receiver->turn_most = receiver->turn_count;
    if (receiver->received_count == receiver->wanted)
        net_loop_stop(receiver->loop);
}

static void on_turn_ended(void *context, struct now)
{
    struct receiver *receiver = context;
    receiver->turn_count = 0;
}

static int set_up(void **state)
{
    struct receiver *receiver = calloc(1, sizeof(*receiver));
    receiver->loop = net_loop_new();
    net_loop_each_turn(receiver->loop, on_turn_ended, receiver);
    *state = receiver;
    return 0;
}

static int tear_down(void **state)
{
    struct receiver *receiver = *state;
    net_loop_free(receiver->loop);
    free(receiver);
    return 0;
}

static void run_until(struct receiver *receiver, size_t wanted)
{
    receiver->wanted = wanted;
    test_loop_run_for(receiver->loop, LIMIT_MS);
    assert_int_equal(receiver->received_count, wanted);
}

static struct net_udp *open_udp(struct receiver *receiver, const char *address)
{
    struct error error = {};
    struct net_udp *udp = net_udp_open(receiver->loop, address, on_received, receiver, &error);
    if (udp == nullptr)
        fail_msg("%s", error.text);
    return udp;
}

static struct net_address address_of(const char *text)
{
    struct net_target target;
    struct net_address address;
    assert_true(net_target_parse(text, &target));
    net_address_from_socket((const struct sockaddr *)&target.address, &address);
    return address;
}

static struct net_address loopback(const struct receiver *receiver, const struct net_udp *udp,
                                   bool is_ipv6)
{
    char text[32];
    snprintf(text, sizeof(text), is_ipv6 ? "[::1]:%u" : "127.0.0.1:%u",
             (unsigned)test_loop_udp_port(receiver->loop, udp));
    return address_of(text);
}

UNIT_TEST(datagram_arrives_with_its_sender, set_up, tear_down)
{
    struct receiver *receiver = *state;
    struct net_udp *a = open_udp(receiver, "127.0.0.1:0"), *b = open_udp(receiver, "0.0.0.0:0");
    struct net_address to = loopback(receiver, b, false);
    net_udp_send(a, &to, "hello", 5);
    run_until(receiver, 1);
    assert_int_equal(receiver->size, 5);
    assert_memory_equal(receiver->data, "hello", 5);
    char from[NET_ADDRESS_TEXT_SIZE], expected[NET_ADDRESS_TEXT_SIZE];
    struct net_address own = loopback(receiver, a, false);
    net_address_to_text(&receiver->from, from);
    net_address_to_text(&own, expected);
    assert_string_equal(from, expected);
    assert_int_equal(net_udp_stats(a).sent, 1);
    assert_int_equal(net_udp_stats(b).received, 1);
    net_udp_close(a);
    net_udp_close(b);
}

UNIT_TEST(both_families_have_the_same_port, set_up, tear_down)
{
    struct receiver *receiver = *state;
    struct net_udp *v4 = open_udp(receiver, "0.0.0.0:0");
    char address[32];
    struct error error;
    snprintf(address, sizeof(address), "[::]:%u", (unsigned)test_loop_udp_port(receiver->loop, v4));
    struct net_udp *v6 = net_udp_open(receiver->loop, address, on_received, receiver, &error);
    if (v6 == nullptr) { // only where the machine has no IPv6
        assert_non_null(strstr(error.text, "no IPv6"));
        net_udp_close(v4);
        skip();
    }
    struct net_address to_v6 = loopback(receiver, v6, true), to_v4 = loopback(receiver, v4, false);
    net_udp_send(v6, &to_v6, "six", 3);
    net_udp_send(v4, &to_v4, "four", 4);
    run_until(receiver, 2);
    assert_int_equal(net_udp_stats(v4).received, 1);
    assert_int_equal(net_udp_stats(v6).received, 1);
    net_udp_close(v4);
    net_udp_close(v6);
}

UNIT_TEST(other_family_is_counted_and_dropped, set_up, tear_down)
{
    struct receiver *receiver = *state;
    struct net_udp *v4 = open_udp(receiver, "127.0.0.1:0");
    struct net_address v6 = address_of("[::1]:9"), none = {.is_unix = true};
    net_udp_send(v4, &v6, "x", 1);
    net_udp_send(v4, &none, "x", 1);
    assert_int_equal(net_udp_stats(v4).failures, 2);
    assert_int_equal(net_udp_stats(v4).sent, 0);
    net_udp_close(v4);
}

UNIT_TEST(datagram_that_does_not_fit_is_counted_and_dropped, set_up, tear_down)
{
    struct receiver *receiver = *state;
    struct net_udp *udp = open_udp(receiver, "127.0.0.1:0");
    struct net_address to = loopback(receiver, udp, false);
    uint8_t *large = calloc(1, 70000);
    net_udp_send(udp, &to, large, 70000);
    assert_int_equal(net_udp_stats(udp).failures, 1);
    free(large);
    net_udp_close(udp);
}

// A node probes for IPv6 with port 0, also during a live upgrade.
UNIT_TEST(port_0_leaves_an_inherited_socket_to_its_address, set_up, tear_down)
{
    struct receiver *receiver = *state;
    struct sockaddr_in bound = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t size = sizeof(bound);
    char address[32];
    int inherited = socket(AF_INET, SOCK_DGRAM, 0);
    assert_int_equal(bind(inherited, (struct sockaddr *)&bound, size), 0);
    assert_int_equal(getsockname(inherited, (struct sockaddr *)&bound, &size), 0);
    struct net_udp *probe = open_udp(receiver, "127.0.0.1:0");
    assert_int_not_equal(test_loop_udp_port(receiver->loop, probe), ntohs(bound.sin_port));
    net_udp_close(probe);
    snprintf(address, sizeof(address), "127.0.0.1:%u", (unsigned)ntohs(bound.sin_port));
    net_udp_close(open_udp(receiver, address));
}

UNIT_TEST(flood_is_taken_in_portions, set_up, tear_down)
{
    struct receiver *receiver = *state;
    struct net_udp *a = open_udp(receiver, "127.0.0.1:0"), *b = open_udp(receiver, "127.0.0.1:0");
    struct net_address to = loopback(receiver, b, false);
    for (int i = 0; i < 100; i++)
        net_udp_send(a, &to, "flood", 5);
    assert_int_equal(net_udp_stats(a).sent, 100);
    run_until(receiver, 100);
    assert_int_equal(receiver->turn_most, NET_UDP_TURN_DATAGRAMS);
    net_udp_close(a);
    net_udp_close(b);
}

UNIT_TEST(address_nobody_can_bind_is_refused_with_a_sentence, set_up, tear_down)
{
    struct receiver *receiver = *state;
    static const char *const addresses[][2] = {
        {"*:8400", "0.0.0.0:8400"},
        {"unix:/tmp/x", "0.0.0.0:8400"},
        {"somewhere", "0.0.0.0:8400"},
        {"192.0.2.1:0", "does not have the address"},
    };
    struct error error;
    for (size_t i = 0; i < sizeof(addresses) / sizeof(addresses[0]); i++) {
        assert_null(net_udp_open(receiver->loop, addresses[i][0], on_received, receiver, &error));
        assert_non_null(strstr(error.text, addresses[i][0]));
        assert_non_null(strstr(error.text, addresses[i][1]));
    }
    struct net_udp *first = open_udp(receiver, "127.0.0.1:0");
    char address[32];
    snprintf(address, sizeof(address), "127.0.0.1:%u",
             (unsigned)test_loop_udp_port(receiver->loop, first));
    assert_null(net_udp_open(receiver->loop, address, on_received, receiver, &error));
    assert_non_null(strstr(error.text, "port is in use"));
    net_udp_close(first);
}
