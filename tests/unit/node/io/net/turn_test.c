// Turns of the loop while many clients send at once.
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>
#include "node/io/net/turn.h"
#include "tests/support/unit.h"
#include "tests/unit/node/io/net/tcp_pair.h"

#define CLIENTS 100

struct crowd {
    struct tcp_pair pair;
    struct net_connection *connections[CLIENTS];
    size_t accepted_count;
    struct net_listener *listener;
    int clients[CLIENTS];
    size_t received_count, wanted_count, closed_count;
    struct net_connection *noted;
    size_t unread_count;          // when the noted connection is served
    size_t turn_begun, turn_most; // of bytes and ends
    size_t batches;
    struct net_connection *unanswered; // until the batch ends
    struct net_pause pause;
};

static struct net_pause on_batch_ended(void *context)
{
    struct crowd *crowd = context;
    crowd->batches++;
    if (crowd->unanswered != nullptr)
        net_connection_write(crowd->unanswered, "!", 1);
    crowd->unanswered = nullptr;
    return crowd->pause;
}

static void on_received(void *context, struct net_connection *connection, const uint8_t *,
                        size_t size)
{
    struct crowd *crowd = context;
    crowd->received_count += size;
    (void)net_turn_after_batch(crowd->pair.loop, on_batch_ended, crowd);
    if (connection == crowd->noted)
        crowd->unread_count = crowd->wanted_count - crowd->received_count;
    if (crowd->received_count == crowd->wanted_count)
        net_loop_stop(crowd->pair.loop);
}

static void on_closed(void *context, struct net_connection *, const char *)
{
    struct crowd *crowd = context;
    if (++crowd->closed_count == CLIENTS)
        net_loop_stop(crowd->pair.loop);
}

static void on_turn_ended(void *context, struct now)
{
    struct crowd *crowd = context;
    size_t done = crowd->received_count + crowd->closed_count;
    if (done - crowd->turn_begun > crowd->turn_most)
        crowd->turn_most = done - crowd->turn_begun;
    crowd->turn_begun = done;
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

static void open_crowd(struct crowd *crowd, bool is_listener_patient)
{
    struct error error = {};
    *crowd = (struct crowd){.accepted_count = 0};
    tcp_pair_init(&crowd->pair, "127.0.0.1:0", 0);
    const struct net_listen_options options = {.address = "127.0.0.1:0",
                                               .is_patient = is_listener_patient,
                                               .accepted = on_accepted,
                                               .context = crowd,
                                               .log = crowd->pair.log};
    crowd->listener = net_listener_open(crowd->pair.loop, &options, &error);
    assert_non_null(crowd->listener);
    for (size_t i = 0; i < CLIENTS; i++)
        crowd->clients[i] = plain_client(net_listener_port(crowd->listener));
    net_loop_each_turn(crowd->pair.loop, on_turn_ended, crowd);
    net_loop_run(crowd->pair.loop);
}

static void run_crowd(struct crowd *crowd)
{
    crowd->turn_most = 0;
    net_loop_run(crowd->pair.loop);
    on_turn_ended(crowd, net_loop_now(crowd->pair.loop));
}

static void send_and_run(struct crowd *crowd, size_t size)
{
    static const char bytes[4096];
    crowd->wanted_count += CLIENTS * size;
    for (size_t i = 0; i < CLIENTS; i++)
        assert_int_equal(send(crowd->clients[i], bytes, size, 0), size);
    run_crowd(crowd);
    assert_int_equal(crowd->received_count, crowd->wanted_count);
}

static void close_crowd(struct crowd *crowd)
{
    for (size_t i = 0; i < CLIENTS; i++)
        close(crowd->clients[i]);
    run_crowd(crowd);
    assert_in_range(crowd->turn_most, 1, CLIENTS / 4);
    net_listener_close(crowd->listener);
    tcp_pair_clear(&crowd->pair);
}

static void assert_preferred_is_read_early(bool is_listener_patient)
{
    struct crowd crowd;
    open_crowd(&crowd, is_listener_patient);
    if (!is_listener_patient)
        demote_all(&crowd);
    crowd.noted = crowd.connections[CLIENTS - 1];
    net_connection_prefer(crowd.noted);
    send_and_run(&crowd, 1);
    assert_true(crowd.unread_count > CLIENTS / 2);
    close_crowd(&crowd);
}

UNIT_TEST(preferred_connection_does_not_wait_until_a_burst_is_read)
{
    assert_preferred_is_read_early(true);
}

UNIT_TEST(demoted_connections_wait_and_get_half_of_the_descriptors)
{
    assert_preferred_is_read_early(false);
}

UNIT_TEST(backlog_takes_many_turns_and_lets_a_new_connection_in)
{
    struct crowd crowd;
    open_crowd(&crowd, true);
    for (size_t i = 0; i < CLIENTS - 1; i++)
        net_connection_prefer(crowd.connections[i]);
    crowd.noted = crowd.connections[CLIENTS - 1];
    send_and_run(&crowd, 4000);
    assert_in_range(crowd.turn_most, NET_TURN_BYTES / 2, 3 * NET_TURN_BYTES);
    assert_true(crowd.unread_count > crowd.wanted_count / 2);
    close_crowd(&crowd);
}

UNIT_TEST(next_batch_follows_the_rest_that_the_owner_wants)
{
    struct crowd crowd;
    open_crowd(&crowd, true);
    assert_false(net_turn_after_batch(crowd.pair.loop, on_batch_ended, &crowd));
    for (size_t i = 0; i < CLIENTS; i++)
        net_connection_prefer(crowd.connections[i]);
    crowd.pause.ms = 20;
    int64_t begun_ms = net_loop_now(crowd.pair.loop).mono.ms;
    send_and_run(&crowd, 1);
    send_and_run(&crowd, 1);
    assert_in_range(crowd.batches, 2, CLIENTS / 4);
    assert_true(net_loop_now(crowd.pair.loop).mono.ms >= begun_ms + crowd.pause.ms);
    close_crowd(&crowd);
}

UNIT_TEST(deferred_answer_precedes_an_end_in_the_same_batch)
{
    static char bytes[4096]; // Full reads prolong the batch.
    struct crowd crowd;
    open_crowd(&crowd, true);
    crowd.unanswered = crowd.connections[0];
    net_connection_prefer(crowd.unanswered);
    crowd.wanted_count = sizeof(bytes);
    assert_int_equal(send(crowd.clients[0], bytes, sizeof(bytes), 0), sizeof(bytes));
    assert_int_equal(shutdown(crowd.clients[0], SHUT_WR), 0);
    run_crowd(&crowd);
    assert_int_equal(recv(crowd.clients[0], bytes, 1, 0), 1);
    close_crowd(&crowd);
}

UNIT_TEST(backlog_waits_for_urgent_work_of_the_owner)
{
    struct crowd crowd;
    open_crowd(&crowd, true);
    for (size_t i = 0; i < CLIENTS; i++)
        net_connection_prefer(crowd.connections[i]);
    crowd.pause.least_ms = 10;
    int64_t begun_ms = net_loop_now(crowd.pair.loop).mono.ms;
    send_and_run(&crowd, 1000);
    assert_true(crowd.batches > 3);
    assert_true(net_loop_now(crowd.pair.loop).mono.ms >=
                begun_ms + 2 * (int64_t)crowd.pause.least_ms);
    close_crowd(&crowd);
}
