// Listening: addresses, unix sockets, limits, and error messages.
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"
#include "tests/unit/node/io/net/tcp_pair.h"

UNIT_TEST(star_listens_for_both_families)
{
    struct tcp_pair pair;
    tcp_pair_init(&pair, "*:0", 0);
    tcp_pair_echo(&pair, "127.0.0.1", net_listener_port(pair.listener));
    char text[NET_ADDRESS_TEXT_SIZE];
    net_address_to_text(net_connection_peer(pair.server.connection), text);
    assert_memory_equal(text, "127.0.0.1:", 10); // not [::ffff:127.0.0.1]
    tcp_pair_clear(&pair);
}

UNIT_TEST(each_family_has_a_listener_of_its_own_if_it_wants)
{
    struct tcp_pair pair;
    tcp_pair_init(&pair, "0.0.0.0:0", 0);
    char address[32];
    struct error error = {};
    snprintf(address, sizeof(address), "[::]:%u", (unsigned)net_listener_port(pair.listener));
    struct net_listen_options options = {
        .address = address, .accepted = tcp_pair_accept, .context = &pair, .log = pair.log};
    assert_null(net_listener_open(pair.loop, &options, &error));
    options.is_ipv6_only = true;
    struct net_listener *v6 = net_listener_open(pair.loop, &options, &error);
    if (v6 == nullptr)
        assert_non_null(strstr(error.text, "no IPv6")); // of this machine, then
    net_listener_close(v6);
    tcp_pair_clear(&pair);
}

// The address of such a connection is no longer available, so it is not reported.
UNIT_TEST(connection_that_was_reset_before_it_was_accepted_is_none)
{
    struct tcp_pair pair;
    tcp_pair_init(&pair, "127.0.0.1:0", 0);
    int client = plain_client(net_listener_port(pair.listener));
    plain_reset(client);
    tcp_pair_run_for(&pair, 100);
    assert_int_equal(pair.accepted_count, 0);
    assert_int_equal(test_loop_connections(pair.loop, pair.listener), 0);
    tcp_pair_clear(&pair);
}

static void make_socket_path(struct tcp_pair *pair, char address[80])
{
    snprintf(pair->socket_path, sizeof(pair->socket_path), "/tmp/shoal-tcp-test-%d.sock",
             (int)getpid());
    snprintf(address, 80, "unix:%s", pair->socket_path);
}

UNIT_TEST(unix_socket_is_private_and_removed)
{
    struct tcp_pair paths;
    struct tcp_pair pair;
    char address[80];
    struct stat status;
    make_socket_path(&paths, address);
    tcp_pair_init(&pair, address, 0);
    assert_int_equal(stat(paths.socket_path, &status), 0);
    assert_int_equal(status.st_mode & 0777, 0600);
    tcp_pair_echo(&pair, address, 0);
    assert_true(net_connection_peer(pair.server.connection)->is_unix);
    tcp_pair_clear(&pair);
    assert_int_not_equal(stat(paths.socket_path, &status), 0);
}

UNIT_TEST(socket_of_a_dead_process_is_replaced_but_no_other_file)
{
    struct tcp_pair paths;
    struct tcp_pair pair;
    char address[80];
    struct error error = {};
    make_socket_path(&paths, address);
    struct sockaddr_un bound = {.sun_family = AF_UNIX};
    memcpy(bound.sun_path, paths.socket_path, strlen(paths.socket_path) + 1);
    int dead = socket(AF_UNIX, SOCK_STREAM, 0);
    assert_int_equal(bind(dead, (struct sockaddr *)&bound, sizeof(bound)), 0);
    close(dead);
    tcp_pair_init(&pair, address, 0);

    // While the first listener is open, a second one is refused and the first still works.
    struct net_listen_options options = {
        .address = address, .accepted = tcp_pair_accept, .context = &pair, .log = pair.log};
    assert_null(net_listener_open(pair.loop, &options, &error));
    assert_non_null(strstr(error.text, "the file exists"));
    tcp_pair_echo(&pair, address, 0);
    tcp_pair_clear(&pair);

    int file = open(paths.socket_path, O_CREAT | O_WRONLY, 0600);
    close(file);
    struct net_loop *loop = net_loop_new();
    assert_null(net_listener_open(loop, &options, &error));
    net_loop_free(loop);
    struct stat status;
    assert_int_equal(stat(paths.socket_path, &status), 0);
    assert_true(S_ISREG(status.st_mode));
    unlink(paths.socket_path);
}

UNIT_TEST(errors_of_listening_say_what_to_do)
{
    struct tcp_pair pair;
    tcp_pair_init(&pair, "127.0.0.1:0", 0);
    char taken[32];
    snprintf(taken, sizeof(taken), "127.0.0.1:%u", net_listener_port(pair.listener));
    const struct {
        const char *address;
        const char *part;
    } cases[] = {
        {taken, "the port is in use"},
        {"192.0.2.1:3333", "does not have the address"},
        {"3333", "write an address and a port"},
        {"0.0.0.0", "write an address and a port"},
        {"0.0.0.0:", "write an address and a port"},
        {"0.0.0.0:65536", "write an address and a port"},
        {"127.0.0.1:000000", "write an address and a port"},
        {"0.0.0.0:33x", "write an address and a port"},
        {"[::1:3333", "write an address and a port"},
        {":3333", "write an address and a port"},
        {"localhost:3333", "write an address and a port"},
        {"unix:", "write an address and a port"},
        {"unix:/nowhere/at/all.sock", "directory must exist"},
        {"unix:/tmp/"
         "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
         "aaaaaaaaaaaaaaaa",
         "too long"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct error error = {};
        const struct net_listen_options options = {.address = cases[i].address,
                                                   .accepted = tcp_pair_accept,
                                                   .context = &pair,
                                                   .log = pair.log};
        assert_null(net_listener_open(pair.loop, &options, &error));
        if (strstr(error.text, cases[i].part) == nullptr ||
            strstr(error.text, cases[i].address) == nullptr)
            fail_msg("%s: %s", cases[i].address, error.text);
    }
    tcp_pair_clear(&pair);
}

UNIT_TEST(connections_beyond_the_limit_are_reset_and_counted)
{
    struct tcp_pair pair;
    tcp_pair_init(&pair, "127.0.0.1:0", 2);
    int clients[4];
    for (size_t i = 0; i < 4; i++)
        clients[i] = plain_client(net_listener_port(pair.listener));
    tcp_pair_run_for(&pair, 20);
    assert_int_equal(pair.accepted_count, 2);
    assert_int_equal(test_loop_connections(pair.loop, pair.listener), 2);
    assert_int_equal(net_listener_refused_count(pair.listener), 2);
    char byte;
    assert_int_equal(recv(clients[3], &byte, 1, 0), -1);
    assert_int_equal(errno, ECONNRESET);
    close(clients[0]);
    tcp_pair_run_for(&pair, 20);
    int next = plain_client(net_listener_port(pair.listener));
    tcp_pair_run_for(&pair, 20);
    assert_int_equal(pair.accepted_count, 3);
    close(next);
    for (size_t i = 1; i < 4; i++)
        close(clients[i]);
    tcp_pair_clear(&pair);
}

UNIT_TEST(connection_refused_by_its_receiver_tells_nothing)
{
    struct tcp_pair pair;
    tcp_pair_init(&pair, "127.0.0.1:0", 0);
    pair.resets_accepted = true;
    int client = plain_client(net_listener_port(pair.listener));
    tcp_pair_run_for(&pair, 20);
    assert_int_equal(pair.accepted_count, 1);
    assert_int_equal(test_loop_connections(pair.loop, pair.listener), 0);
    close(client);
    tcp_pair_clear(&pair);
}

UNIT_TEST(lack_of_descriptors_refuses_newcomers_and_keeps_the_rest)
{
    struct rlimit before;
    assert_int_equal(getrlimit(RLIMIT_NOFILE, &before), 0);
    struct tcp_pair pair;
    struct rlimit small = {.rlim_cur = 64, .rlim_max = before.rlim_max};
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &small), 0);
    tcp_pair_init(&pair, "127.0.0.1:0", 0);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &before), 0);
    int clients[80];
    for (size_t i = 0; i < 80; i++) { // their descriptors fill the numbers below the reserve
        clients[i] = plain_client(net_listener_port(pair.listener));
    }
    tcp_pair_run_for(&pair, 20);
    assert_int_equal(pair.accepted_count, 0);
    assert_int_equal(net_listener_refused_count(pair.listener), 80);
    for (size_t i = 0; i < 80; i++)
        close(clients[i]);
    tcp_pair_run_for(&pair, 5);
    pair.is_echo = true;
    tcp_pair_echo(&pair, "127.0.0.1", net_listener_port(pair.listener));
    tcp_pair_clear(&pair);
}

static void count_starved(void *, const struct net_connection *connection)
{
    assert_int_equal(net_connection_peer(connection)->ip.family, IP_V4);
    function_called();
}

UNIT_TEST(spare_files_end_at_the_limit_of_the_miners)
{
    struct rlimit before;
    int files[64];
    size_t count = 0;
    assert_int_equal(getrlimit(RLIMIT_NOFILE, &before), 0);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &(struct rlimit){64, before.rlim_max}), 0);
    do // the limit of the miners is 48
        files[count] = dup(STDERR_FILENO);
    while (files[count++] < 44);
    close(files[0]);
    const bool results[] = {
        net_has_spare_files(nullptr, 4, false), net_has_spare_files(nullptr, 5, false),
        net_has_spare_files(nullptr, 1, true), net_has_spare_files(nullptr, 2, true)};
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &before), 0);
    while (count > 1)
        close(files[--count]);
    assert_true(results[0] && !results[1] && results[2] && !results[3]);
}

UNIT_TEST(miners_leave_descriptors_to_other_listeners)
{
    struct rlimit before;
    struct tcp_pair pair;
    struct error error;
    int files[64];
    size_t count = 0;
    assert_int_equal(getrlimit(RLIMIT_NOFILE, &before), 0);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &(struct rlimit){64, before.rlim_max}), 0);
    tcp_pair_init(&pair, "127.0.0.1:0", 0);
    const struct net_listen_options options = {.address = "127.0.0.1:0",
                                               .is_patient = true,
                                               .accepted = tcp_pair_accept,
                                               .starved = count_starved,
                                               .context = &pair,
                                               .log = pair.log};
    struct net_listener *miners = net_listener_open(pair.loop, &options, &error);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &before), 0);
    expect_function_call(count_starved);
    do // up to the limit of the miners, which is 8 below that of the others
        files[count] = dup(STDERR_FILENO);
    while (files[count++] < 47);
    files[count++] = plain_client(net_listener_port(miners));
    files[count++] = plain_client(net_listener_port(pair.listener));
    tcp_pair_run_for(&pair, 20);
    assert_int_equal(net_listener_refused_count(miners), 1);
    assert_int_equal(pair.accepted_count, 1);
    while (count > 0)
        close(files[--count]);
    net_listener_close(miners);
    tcp_pair_clear(&pair);
}

static struct net_listener *listen_proxied(struct tcp_pair *pair)
{
    struct error error = {};
    tcp_pair_init(pair, "127.0.0.1:0", 0);
    const struct net_listen_options options = {.address = "127.0.0.1:0",
                                               .is_proxied = true,
                                               .accepted = tcp_pair_accept,
                                               .context = pair,
                                               .log = pair->log};
    struct net_listener *listener = net_listener_open(pair->loop, &options, &error);
    assert_non_null(listener);
    return listener;
}

static void say(struct tcp_pair *pair, int client, const char *text)
{
    assert_int_equal(send(client, text, strlen(text), 0), strlen(text));
    tcp_pair_run_for(pair, 20);
}

UNIT_TEST(proxied_connection_is_of_whom_its_header_names)
{
    struct tcp_pair pair;
    struct net_listener *listener = listen_proxied(&pair);
    char text[NET_ADDRESS_TEXT_SIZE];
    int client = plain_client(net_listener_port(listener));
    say(&pair, client, "PROXY TCP4 192.0.2.7 198.51");
    assert_int_equal(pair.accepted_count, 0);
    say(&pair, client, ".100.1 40312 3333\r\nhello");
    assert_int_equal(pair.accepted_count, 1);
    net_address_to_text(net_connection_peer(pair.server.connection), text);
    assert_string_equal(text, "192.0.2.7:40312");
    say(&pair, client, ", you");
    assert_int_equal(pair.server.in_size, 10);
    assert_memory_equal(pair.server.in, "hello, you", 10);
    close(client);
    tcp_pair_run_for(&pair, 20);
    assert_int_equal(pair.server.closed_count, 1);
    net_listener_close(listener);
    tcp_pair_clear(&pair);
}

// Extensions of the largest size, such as certificates, arrive in several parts.
UNIT_TEST(extensions_of_a_proxy_header_are_skipped)
{
    static const char start[] = "\r\n\r\n\0\r\nQUIT\n\x21\x11\xff\xff"
                                "\xc0\x00\x02\x07\xc6\x33\x64\x01\x9d\x78\x0d\x05";
    static char header[16 + 65535 + 5];
    struct tcp_pair pair;
    struct net_listener *listener = listen_proxied(&pair);
    int client = plain_client(net_listener_port(listener));
    memcpy(header, start, sizeof(start) - 1);
    memcpy(header + sizeof(header) - 5, "hello", 5);
    for (size_t sent = 0; sent < sizeof(header);) {
        size_t size = sizeof(header) - sent < 9000 ? sizeof(header) - sent : 9000;
        assert_int_equal(pair.accepted_count, 0);
        assert_int_equal(send(client, header + sent, size, 0), size);
        tcp_pair_run_for(&pair, 5);
        sent += size;
    }
    char text[NET_ADDRESS_TEXT_SIZE];
    assert_int_equal(pair.accepted_count, 1);
    net_address_to_text(net_connection_peer(pair.server.connection), text);
    assert_string_equal(text, "192.0.2.7:40312");
    assert_int_equal(pair.server.in_size, 5);
    assert_memory_equal(pair.server.in, "hello", 5);
    close(client);
    net_listener_close(listener);
    tcp_pair_clear(&pair);
}

UNIT_TEST(proxied_connection_may_be_refused_by_its_receiver)
{
    struct tcp_pair pair;
    struct net_listener *listener = listen_proxied(&pair);
    pair.resets_accepted = true;
    int client = plain_client(net_listener_port(listener));
    say(&pair, client, "PROXY UNKNOWN\r\nhello");
    assert_int_equal(pair.accepted_count, 1);
    assert_int_equal(test_loop_connections(pair.loop, listener), 0);
    close(client);
    net_listener_close(listener);
    tcp_pair_clear(&pair);
}

UNIT_TEST(who_sends_no_header_to_a_proxied_listener_is_reset)
{
    struct tcp_pair pair;
    struct net_listener *listener = listen_proxied(&pair);
    int client = plain_client(net_listener_port(listener));
    say(&pair, client, "{\"id\":1}\n");
    assert_int_equal(pair.accepted_count, 0);
    assert_int_equal(net_listener_refused_count(listener), 1);
    char byte;
    assert_int_equal(recv(client, &byte, 1, 0), -1);
    assert_int_equal(errno, ECONNRESET);
    close(client);
    // One client that only checks whether the port is open, and one that sends nothing until the
    // end.
    close(plain_client(net_listener_port(listener)));
    client = plain_client(net_listener_port(listener));
    tcp_pair_run_for(&pair, 20);
    assert_int_equal(test_loop_connections(pair.loop, listener), 1);
    net_listener_close(listener);
    tcp_pair_clear(&pair);
    close(client);
}

// Returns the port from which a second listener sees the connection come.
static uint16_t connect_from_listener(struct tcp_pair *pair, const struct net_listener *from,
                                      const char *host)
{
    struct error error;
    const struct net_listen_options other = {
        .address = strchr(host, ':') != nullptr ? "[::1]:0" : "127.0.0.1:0",
        .accepted = tcp_pair_accept,
        .context = pair,
        .log = pair->log};
    struct net_listener *called = net_listener_open(pair->loop, &other, &error);
    assert_non_null(called);
    const struct net_connect_options options = {
        .host = host, .port = net_listener_port(called), .from = from};
    size_t accepted = pair->accepted_count;
    net_connect(pair->loop, &options, &side_events, &pair->client);
    while (pair->accepted_count == accepted)
        tcp_pair_run_for(pair, 1);
    net_listener_close(called);
    return net_connection_peer(pair->server.connection)->port;
}

UNIT_TEST(connections_leave_from_the_listening_port_which_stays_taken)
{
    struct tcp_pair pair;
    char address[32];
    struct error error;
    tcp_pair_init(&pair, "127.0.0.1:0", 0);
    uint16_t port = net_listener_port(pair.listener);
    assert_int_equal(net_listener_family(pair.listener), IP_V4);
    assert_int_equal(connect_from_listener(&pair, pair.listener, "127.0.0.1"), port);
    assert_int_equal(connect_from_listener(&pair, pair.listener, "127.0.0.1"), port);
    snprintf(address, sizeof(address), "127.0.0.1:%u", (unsigned)port);
    const struct net_listen_options same = {
        .address = address, .accepted = tcp_pair_accept, .context = &pair, .log = pair.log};
    assert_null(net_listener_open(pair.loop, &same, &error));
    assert_non_null(strstr(error.text, "the port is in use"));
    int client = plain_client(port);
    while (test_loop_connections(pair.loop, pair.listener) == 0)
        tcp_pair_run_for(&pair, 1);
    // After a restart, while these connections still exist.
    net_listener_close(pair.listener);
    pair.listener = net_listener_open(pair.loop, &same, &error);
    assert_non_null(pair.listener);
    close(client);
    tcp_pair_clear(&pair);
}

UNIT_TEST(ipv6_connection_leaves_from_the_listening_port)
{
    struct tcp_pair pair;
    struct error error;
    tcp_pair_init(&pair, "127.0.0.1:0", 0);
    const struct net_listen_options options = {.address = "[::1]:0",
                                               .is_ipv6_only = true,
                                               .accepted = tcp_pair_accept,
                                               .context = &pair,
                                               .log = pair.log};
    struct net_listener *ipv6 = net_listener_open(pair.loop, &options, &error);
    if (ipv6 == nullptr) { // this machine has no IPv6
        tcp_pair_clear(&pair);
        skip();
    }
    assert_int_equal(net_listener_family(ipv6), IP_V6);
    assert_int_equal(connect_from_listener(&pair, ipv6, "::1"), net_listener_port(ipv6));
    net_listener_close(ipv6);
    tcp_pair_clear(&pair);
}
