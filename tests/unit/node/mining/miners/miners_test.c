// Sockets of miners: whom the engine takes them for.
#include <gnutls/gnutls.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>
#include "node/mining/miners/tls.h"
#include "tests/support/test_folder.h"
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

#define LIMIT_MS  60000
#define LINE      "{\"id\":1,\"result\":true}\n"
#define FLOOD     4200 // lines at once, more than a connection may send
#define FLOODS    3    // enough for a ban
#define CROWD     40   // miners that connect at once
#define SUBSCRIBE "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[]}\n"

struct test {
    struct node_fixture node;
    struct test_folder folder;
    struct net_timer *limit;
    const char *words; // of the client that is open
    struct buffer heard;
    bool is_closed;
};

static void on_connected(void *context, struct net_connection *connection)
{
    struct test *test = context;
    net_connection_write(connection, test->words, strlen(test->words));
}

static void on_received(void *context, struct net_connection *connection, const uint8_t *data,
                        size_t size)
{
    struct test *test = context;
    write_bytes(&test->heard, data, size);
    net_connection_reset(connection);
}

static void on_closed(void *context, struct net_connection *, const char *)
{
    struct test *test = context;
    test->is_closed = true;
    net_loop_stop(test->node.node.loop);
}

// Work that nobody authorizes for: enough for connections to be taken.
static void serve_work(struct idle_node *node)
{
    static const uint8_t prefix[50]; // with an empty scriptSig
    struct stratum_work work = {.prefix = prefix,
                                .prefix_size = sizeof(prefix),
                                .owner = calloc(1, sizeof(struct node_workbase))};
    assert_non_null(work.owner);
    stratum_set_work(node->stratum, &work, net_loop_now(node->loop));
}

static int set_up(void **state)
{
    struct test *test = calloc(1, sizeof(*test));
    struct error error;
    node_fixture_open(&test->node);
    struct idle_node *node = &test->node.node;
    test->folder = test_folder_new();
    struct config *config = &test->node.config;
    config->stratum_connections = 100;
    config->stratum_listen.count = 1;
    snprintf(config->stratum_listen.items[0], CONFIG_TEXT_SIZE, "unix:%s/s", test->folder.path);
    config->stratum_listen_proxied.count = 1;
    snprintf(config->stratum_listen_proxied.items[0], CONFIG_TEXT_SIZE, "unix:%s/p",
             test->folder.path);
    assert_true(miners_listen(&node->mining.miners, &error));
    serve_work(node);
    test->heard = buffer_init(4096);
    test->limit = test_loop_limit(node->loop, LIMIT_MS);
    *state = test;
    return 0;
}

static int tear_down(void **state)
{
    struct test *test = *state;
    struct idle_node *node = &test->node.node;
    miners_close_listeners(&node->mining.miners);
    stratum_pause(node->stratum, "the test is over", net_loop_now(node->loop));
    net_timer_free(test->limit);
    node_fixture_close(&test->node);
    buffer_clear(&test->heard);
    test_folder_remove(&test->folder);
    free(test);
    return 0;
}

// Connects, says it, and waits for an answer or the end.
static void say_to(struct test *test, const char *address, const char *words)
{
    static const struct net_connection_events events = {
        .connected = on_connected, .received = on_received, .closed = on_closed};
    struct net_connect_options options = {.host = address};
    test->words = words;
    test->is_closed = false;
    buffer_reset(&test->heard);
    assert_non_null(net_connect(test->node.node.loop, &options, &events, test));
    net_loop_run(test->node.node.loop);
    assert_true(test->is_closed);
}

static void say(struct test *test, const char *words)
{
    say_to(test, test->node.config.stratum_listen.items[0], words);
}

// Connects several times and sends far too many lines after `head`.
static void flood(struct test *test, const char *address, const char *head)
{
    struct buffer words = buffer_init(1 << 20);
    write_text(&words, head);
    for (size_t i = 0; i < FLOOD; i++)
        write_text(&words, LINE);
    write_u8(&words, '\0');
    for (size_t i = 0; i < FLOODS; i++)
        say_to(test, address, (const char *)words.data);
    buffer_clear(&words);
}

// All miners on a unix socket have the same address.
UNIT_TEST(one_bad_miner_on_a_unix_socket_does_not_ban_the_others, set_up, tear_down)
{
    struct test *test = *state;
    flood(test, test->node.config.stratum_listen.items[0], "");
    say(test, SUBSCRIBE);
    assert_true(test->heard.size > 0);
    assert_memory_equal(test->heard.data, "{\"id\":1,\"result\":[[", 18);
}

UNIT_TEST(one_bad_miner_behind_a_load_balancer_is_banned_alone, set_up, tear_down)
{
    struct test *test = *state;
    const char *balancer = test->node.config.stratum_listen_proxied.items[0];
    flood(test, balancer, "PROXY TCP4 192.0.2.7 198.51.100.1 40312 3333\r\n");
    say_to(test, balancer, "PROXY TCP4 192.0.2.7 198.51.100.1 40313 3333\r\n" SUBSCRIBE);
    assert_int_equal(test->heard.size, 0);
    say_to(test, balancer, "PROXY TCP4 192.0.2.8 198.51.100.1 40312 3333\r\n" SUBSCRIBE);
    assert_true(test->heard.size > 0);
}

struct crowd {
    struct idle_node *node;
    int clients[CROWD];
    size_t connected; // after the last turn of the loop
    size_t most;      // connections that a turn has opened or closed
    size_t wanted;    // connections at the end of the run
    bool is_asking;   // the run ends with an answer to the first client
};

static bool has_answer(int client)
{
    char byte;
    return recv(client, &byte, 1, MSG_PEEK | MSG_DONTWAIT) == 1;
}

static void on_turn(void *context, struct now)
{
    struct crowd *crowd = context;
    size_t connected =
        test_loop_connections(crowd->node->loop, crowd->node->mining.miners.listeners[0]);
    size_t before = crowd->connected;
    size_t moved = connected > before ? connected - before : before - connected;
    crowd->connected = connected;
    if (moved > crowd->most)
        crowd->most = moved;
    if (connected == crowd->wanted && (!crowd->is_asking || has_answer(crowd->clients[0])))
        net_loop_stop(crowd->node->loop);
}

static void run_crowd(struct crowd *crowd, size_t wanted)
{
    crowd->wanted = wanted;
    crowd->most = 0;
    net_loop_each_turn(crowd->node->loop, on_turn, crowd);
    net_loop_run(crowd->node->loop);
    net_loop_each_turn(crowd->node->loop, nullptr, nullptr);
    assert_int_equal(crowd->connected, wanted);
}

static void connect_crowd(struct crowd *crowd, struct test *test)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    snprintf(address.sun_path, sizeof(address.sun_path), "%s/s", test->folder.path);
    *crowd = (struct crowd){.node = &test->node.node};
    for (size_t i = 0; i < CROWD; i++) {
        crowd->clients[i] = socket(AF_UNIX, SOCK_STREAM, 0);
        assert_int_equal(connect(crowd->clients[i], (struct sockaddr *)&address, sizeof(address)),
                         0);
    }
    run_crowd(crowd, CROWD);
}

static void leave_crowd(struct crowd *crowd)
{
    for (size_t i = 0; i < CROWD; i++)
        close(crowd->clients[i]);
    run_crowd(crowd, 0);
}

UNIT_TEST(turn_of_the_loop_opens_and_closes_few_connections, set_up, tear_down)
{
    struct crowd crowd;
    connect_crowd(&crowd, *state);
    assert_in_range(crowd.most, 1, 2);
    leave_crowd(&crowd);
    assert_in_range(crowd.most, 1, 2);
}

// The end of a connection can arrive together with its last bytes.
UNIT_TEST(last_lines_of_a_crowd_are_processed, set_up, tear_down)
{
    struct crowd crowd;
    connect_crowd(&crowd, *state);
    for (size_t i = 0; i < CROWD; i++)
        assert_int_equal(send(crowd.clients[i], SUBSCRIBE, strlen(SUBSCRIBE), 0),
                         strlen(SUBSCRIBE));
    leave_crowd(&crowd);
    struct stratum_totals totals =
        stratum_totals(crowd.node->stratum, net_loop_now(crowd.node->loop));
    assert_int_equal(totals.lines, CROWD);
}

static void find_first(void *context, const struct stratum_session_line *session)
{
    uint64_t *first = context;
    if (*first == 0 || session->channel.number < *first)
        *first = session->channel.number;
}

UNIT_TEST(share_is_answered_before_the_logins_of_a_crowd, set_up, tear_down)
{
    struct crowd crowd;
    struct stratum_events events;
    struct stratum_checked_share share = {.worker = "", .verdict = STRATUM_ACCEPTED};
    connect_crowd(&crowd, *state);
    struct idle_node *node = crowd.node;
    stratum_each_line(node->stratum, net_loop_now(node->loop), find_first, &share.channel.number);
    miners_fill_events(&node->mining.miners, &events);
    events.share_checked(&node->mining.miners, &share); // the first client mines
    for (size_t i = CROWD; i-- > 0;)
        assert_int_equal(send(crowd.clients[i], SUBSCRIBE, strlen(SUBSCRIBE), 0),
                         strlen(SUBSCRIBE));
    crowd.is_asking = true;
    run_crowd(&crowd, CROWD);
    size_t answers = 0;
    for (size_t i = 1; i < CROWD; i++)
        answers += has_answer(crowd.clients[i]);
    assert_in_range(answers, 0, 2);
    crowd.is_asking = false;
    leave_crowd(&crowd);
}

UNIT_TEST(flood_leaves_the_turn_to_others, set_up, tear_down)
{
    struct crowd crowd;
    char answers[1 << 16];
    connect_crowd(&crowd, *state);
    struct buffer lines = buffer_init(1 << 20);
    for (size_t i = 0; i < 1000; i++)
        write_text(&lines, "{\"id\":1,\"method\":\"x\"}\n");
    assert_int_equal(send(crowd.clients[1], lines.data, lines.size, 0), lines.size);
    assert_int_equal(send(crowd.clients[0], SUBSCRIBE, strlen(SUBSCRIBE), 0), strlen(SUBSCRIBE));
    crowd.is_asking = true;
    run_crowd(&crowd, CROWD);
    ssize_t size = recv(crowd.clients[1], answers, sizeof(answers), MSG_DONTWAIT);
    size_t count = 0;
    for (ssize_t i = 0; i < size; i++)
        count += answers[i] == '\n';
    assert_in_range(count, 1, 500);
    buffer_clear(&lines);
    crowd.is_asking = false;
    leave_crowd(&crowd);
}

// Shares are counted at the end of the turn, which a session does not always live to see.
UNIT_TEST(last_share_before_a_disconnect_is_counted, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->node.node;
    const struct script payout = {.size = 22, .bytes = {0, 20, 1}};
    const struct stratum_session_view session = {.channel = {7},
                                                 .address = "192.0.2.7",
                                                 .user = "user",
                                                 .user_agent = "agent",
                                                 .worker = "worker",
                                                 .kind = "test",
                                                 .team = "",
                                                 .payout = &payout};
    const struct stratum_share found = {.payee = &(struct payee){.payout = payout}};
    const struct stratum_checked_share share = {.channel = {7},
                                                .worker = "worker",
                                                .payout = &payout,
                                                .verdict = STRATUM_ACCEPTED,
                                                .difficulty = 1000,
                                                .share = &found};
    struct stratum_events events;
    struct worker_view worker;
    miners_fill_events(&node->mining.miners, &events);
    events.session_authorized(&node->mining.miners, &session);
    events.share_checked(&node->mining.miners, &share);
    events.session_closed(&node->mining.miners, &session, STRATUM_CLOSE_DISCONNECTED);
    assert_true(miner_book_find_worker(node->books.miner_book, &payout, "worker",
                                       net_loop_now(node->loop), &worker));
    assert_int_equal(worker.figures.shares[STRATUM_ACCEPTED], 1);
}

static size_t read_file(const char *path, char text[4096])
{
    FILE *file = fopen(path, "r");
    assert_non_null(file);
    size_t size = fread(text, 1, 4095, file);
    fclose(file);
    text[size] = '\0';
    return size;
}

// A miner that checks the certificate has to be told about another one.
UNIT_TEST(certificate_for_miners_is_made_once, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->node.node;
    char path[CONFIG_TEXT_SIZE], made[4096], found[4096];
    snprintf(test->node.config.data, sizeof(test->node.config.data), "%s", test->folder.path);
    snprintf(path, sizeof(path), "%s/%s", test->folder.path, MINERS_TLS_FILE_NAME);
    for (int i = 0; i < 2; i++) {
        struct miners_tls *tls = miners_tls_new(node->loop, node->core.log, node->config);
        assert_non_null(tls);
        miners_tls_free(tls);
        assert_true(read_file(path, i == 0 ? made : found) > 0);
    }
    assert_string_equal(found, made);
    // A damaged file stays for its owner to repair; miners are served meanwhile.
    assert_int_equal(truncate(path, 100), 0);
    struct miners_tls *tls = miners_tls_new(node->loop, node->core.log, node->config);
    assert_non_null(tls);
    miners_tls_free(tls);
    assert_int_equal(read_file(path, found), 100);
    unlink(path);
}

#define TLS_THREADS 2 // of one server
// Begins like the first record of a client, but has no valid hello.
#define BAD_HELLO "\x16\x03\x01\xff\xff\x01 is no hello"

// The next `count` handshakes occupy their threads until the test lets them go.
struct held_handshakes {
    atomic_int count;
    sem_t has_begun, may_end;
    struct net_loop *loop;
};

static struct held_handshakes *held(void)
{
    static struct held_handshakes handshakes;
    return &handshakes;
}

// The linker prescribes these names. NOLINTBEGIN(bugprone-reserved-identifier)
typeof(gnutls_handshake) __real_gnutls_handshake, __wrap_gnutls_handshake;
int __wrap_gnutls_handshake(gnutls_session_t session)
{
    if (held()->count > 0) {
        held()->count--;
        sem_post(&held()->has_begun);
        sem_wait(&held()->may_end);
    }
    return __real_gnutls_handshake(session);
}

typeof(tls_stream_begin) __real_tls_stream_begin, __wrap_tls_stream_begin;
bool __wrap_tls_stream_begin(struct tls_server *server, struct tls_identity *identity,
                             struct net_connection *connection, const uint8_t *data, size_t size)
{
    bool will_hold = held()->count > 0;
    assert_true(__real_tls_stream_begin(server, identity, connection, data, size));
    if (will_hold) {
        sem_wait(&held()->has_begun);
        net_loop_stop(held()->loop);
    }
    return true;
}
// NOLINTEND(bugprone-reserved-identifier)

UNIT_TEST(tls_handshakes_of_customers_never_delay_those_of_the_owner, set_up, tear_down)
{
    static const struct net_connection_events events = {
        .connected = on_connected, .received = on_received, .closed = on_closed};
    struct test *test = *state;
    struct idle_node *node = &test->node.node;
    struct node_miners *miners = &node->mining.miners;
    struct config *config = &test->node.config;
    struct error error;
    char *port = config->stratum_listen_customers.items[config->stratum_listen_customers.count++];
    snprintf(port, CONFIG_TEXT_SIZE, "unix:%s/c", test->folder.path);
    snprintf(config->data, sizeof(config->data), "%s", test->folder.path);
    miners_close_listeners(miners);
    assert_true(miners_listen(miners, &error));
    miners->tls = miners_tls_new(node->loop, node->core.log, config);
    sem_init(&held()->has_begun, 0, 0);
    sem_init(&held()->may_end, 0, 0);
    held()->loop = node->loop;
    held()->count = TLS_THREADS;
    test->words = BAD_HELLO;
    for (size_t i = 0; i < TLS_THREADS; i++) {
        assert_non_null(
            net_connect(node->loop, &(struct net_connect_options){.host = port}, &events, test));
        net_loop_run(node->loop);
    }
    assert_false(test->is_closed);

    say(test, BAD_HELLO);
    assert_true(test->heard.size > 0);
    assert_int_equal(test->heard.data[0], 0x15); // the alert that ends its handshake

    for (size_t i = 0; i < TLS_THREADS; i++) {
        sem_post(&held()->may_end);
        net_loop_run(node->loop);
    }
}
