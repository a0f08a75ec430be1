// Turns of the loop while many clients send at once.
#include <sys/resource.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>
#include <unistd.h>
#include <cmocka.h>
#include "tests/unit/node/io/net/tcp_pair.h"

#define CLIENTS 100

struct crowd {
    struct tcp_pair pair;
    struct net_connection *connections[CLIENTS];
    size_t accepted_count;
    size_t received_count;
    struct net_connection *preferred;
    size_t unread_count; // when the preferred connection is served
};

// A connection whose bytes the loop holds for a later turn has no descriptor to hand over.
static size_t count_unread(const struct crowd *crowd)
{
    size_t count = 0;
    for (size_t i = 0; i < CLIENTS; i++)
        count += net_connection_descriptor(crowd->connections[i]) >= 0;
    return count;
}

static void on_received(void *context, struct net_connection *connection, const uint8_t *data,
                        size_t size)
{
    (void)data;
    struct crowd *crowd = context;
    crowd->received_count += size;
    if (connection == crowd->preferred)
        crowd->unread_count = count_unread(crowd);
    if (crowd->received_count == CLIENTS)
        net_loop_stop(crowd->pair.loop);
}

static void on_closed(void *context, struct net_connection *connection, const char *reason)
{
    (void)context;
    (void)connection;
    (void)reason;
}

static void on_accepted(void *context, struct net_connection *connection)
{
    static const struct net_connection_events events = {.received = on_received,
                                                        .closed = on_closed};
    struct crowd *crowd = context;
    crowd->connections[crowd->accepted_count++] = connection;
    net_connection_begin(connection, &events, crowd);
    if (crowd->accepted_count == CLIENTS)
        net_loop_stop(crowd->pair.loop);
}

static void demote_all(const struct crowd *crowd)
{
    struct rlimit usual;
    assert_int_equal(getrlimit(RLIMIT_NOFILE, &usual), 0);
    rlim_t last = (rlim_t)net_connection_descriptor(crowd->connections[CLIENTS - 1]);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &(struct rlimit){2 * last, usual.rlim_max}), 0);
    size_t in_lower_half = 0;
    for (size_t i = 0; i < CLIENTS; i++)
        in_lower_half += net_connection_demote(crowd->connections[i]);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &usual), 0);
    assert_in_range(in_lower_half, 1, CLIENTS - 1);
}

static void assert_preferred_is_read_early(bool is_listener_patient)
{
    struct crowd crowd = {.accepted_count = 0};
    int clients[CLIENTS];
    struct error error = {0};
    tcp_pair_init(&crowd.pair, "127.0.0.1:0", 0);
    const struct net_listen_options options = {.address = "127.0.0.1:0",
                                               .is_patient = is_listener_patient,
                                               .accepted = on_accepted,
                                               .context = &crowd,
                                               .log = crowd.pair.log};
    struct net_listener *listener = net_listener_open(crowd.pair.loop, &options, &error);
    assert_non_null(listener);
    for (size_t i = 0; i < CLIENTS; i++)
        clients[i] = plain_client(net_listener_port(listener));
    net_loop_run(crowd.pair.loop);
    if (!is_listener_patient)
        demote_all(&crowd);
    crowd.preferred = crowd.connections[CLIENTS - 1];
    net_connection_prefer(crowd.preferred);
    for (size_t i = 0; i < CLIENTS; i++)
        assert_int_equal(send(clients[i], "x", 1, 0), 1);
    net_loop_run(crowd.pair.loop);
    assert_int_equal(crowd.received_count, CLIENTS);
    assert_true(crowd.unread_count > CLIENTS / 2);
    for (size_t i = 0; i < CLIENTS; i++)
        close(clients[i]);
    net_listener_close(listener);
    tcp_pair_clear(&crowd.pair);
}

static void preferred_connection_does_not_wait_until_a_burst_is_read(void **state)
{
    (void)state;
    assert_preferred_is_read_early(true);
}

static void demoted_connections_wait_and_get_half_of_the_descriptors(void **state)
{
    (void)state;
    assert_preferred_is_read_early(false);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(preferred_connection_does_not_wait_until_a_burst_is_read),
        cmocka_unit_test(demoted_connections_wait_and_get_half_of_the_descriptors),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
