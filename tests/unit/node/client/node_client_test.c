// The client of the control socket, with a node that closes connections as in a live upgrade.
#include "node/client/node_client.h"
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include "node/io/net/tcp.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

struct test {
    struct net_loop *loop;
    unsigned unanswered; // requests after which the node closes the connection
    unsigned requests;
    bool is_answered;
};

static void on_request(void *context, struct net_connection *connection, const uint8_t *, size_t)
{
    struct test *test = context;
    if (++test->requests > test->unanswered)
        net_connection_write(connection, "{}\n", 3);
    net_connection_close(connection);
}

static void on_closed(void *, struct net_connection *, const char *)
{
}

static void on_accepted(void *context, struct net_connection *connection)
{
    static const struct net_connection_events events = {.received = on_request,
                                                        .closed = on_closed};
    net_connection_begin(connection, &events, context);
}

static void on_answered(void *context, struct json *answer, const struct error *)
{
    struct test *test = context;
    test->is_answered = answer != nullptr;
    json_free(answer);
    net_loop_stop(test->loop);
}

static struct test ask(const char *command, unsigned unanswered)
{
    const struct test_folder folder = test_folder_new();
    char address[TEST_PATH_SIZE];
    struct error error;
    struct test test = {.loop = net_loop_new(), .unanswered = unanswered};
    snprintf(address, sizeof(address), "unix:%s/control.sock", folder.path);
    const struct net_listen_options options = {
        .address = address, .accepted = on_accepted, .context = &test, .log = log_new_silent()};
    struct net_listener *listener = net_listener_open(test.loop, &options, &error);
    struct node_client *client = node_client_new(test.loop, folder.path, on_answered, &test);
    node_client_request(client, command);
    assert_true(node_client_send(client));
    net_loop_run(test.loop);
    node_client_close(client);
    net_listener_close(listener);
    net_loop_run(test.loop); // until all connections have closed
    net_loop_free(test.loop);
    log_free(options.log);
    test_folder_remove(&folder);
    return test;
}

UNIT_TEST(request_for_a_document_is_repeated_once)
{
    assert_true(ask("payees", 1).is_answered);
    struct test test = ask("payees", 2);
    assert_false(test.is_answered);
    assert_int_equal(test.requests, 2);
}

UNIT_TEST(action_is_never_repeated)
{
    struct test test = ask("drain", 1);
    assert_false(test.is_answered);
    assert_int_equal(test.requests, 1);
}
