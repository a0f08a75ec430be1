// The control socket, asked by clients on the same loop.
#include "node/api/server/control.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/api/documents/queue.h"
#include "tests/support/hanging_store.h"
#include "tests/support/test_folder.h"
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

#define CLIENTS_MAX 260

struct client {
    struct test *test;
    struct net_connection *connection; // nullptr once it is closed
    struct buffer answers;
    size_t lines;
    bool is_connected;
};

struct test {
    struct node_fixture node;
    struct test_folder data;
    struct document_queue *queue;
    struct control *control;
    struct client clients[CLIENTS_MAX];
    struct net_timer *limit;
    size_t closed, connected;
};

static void on_connected(void *context, struct net_connection *)
{
    struct client *client = context;
    client->is_connected = true;
    client->test->connected++;
    net_loop_stop(client->test->node.node.loop);
}

static void on_received(void *context, struct net_connection *, const uint8_t *data, size_t size)
{
    struct client *client = context;
    write_bytes(&client->answers, data, size);
    for (size_t i = 0; i < size; i++)
        client->lines += data[i] == '\n' ? 1 : 0;
    net_loop_stop(client->test->node.node.loop);
}

static void on_closed(void *context, struct net_connection *, const char *)
{
    struct client *client = context;
    client->connection = nullptr;
    client->test->closed++;
    net_loop_stop(client->test->node.node.loop);
}

static const struct net_connection_events events = {
    .connected = on_connected, .received = on_received, .closed = on_closed};

static int set_up(void **state)
{
    struct test *test = calloc(1, sizeof(*test));
    struct error error;
    node_fixture_open(&test->node);
    test->data = test_folder_new();
    snprintf(test->node.config.data, sizeof(test->node.config.data), "%s", test->data.path);
    test->queue = document_queue_new(test->node.node.loop, test->node.node.store);
    test->control = control_new(&test->node.node.actions, test->queue, &error);
    assert_non_null(test->control);
    test->limit = test_loop_limit(test->node.node.loop, 300000); // the thread sanitizer is slow
    *state = test;
    return 0;
}

static int tear_down(void **state)
{
    struct test *test = *state;
    control_free(test->control);
    document_queue_free(test->queue);
    for (size_t i = 0; i < CLIENTS_MAX; i++) {
        if (test->clients[i].connection != nullptr)
            net_connection_reset(test->clients[i].connection);
    }
    net_timer_free(test->limit);
    node_fixture_close(&test->node);
    for (size_t i = 0; i < CLIENTS_MAX; i++)
        buffer_clear(&test->clients[i].answers);
    test_folder_remove(&test->data);
    free(test);
    return 0;
}

static void run_until(struct test *test, const size_t *counter, size_t wanted)
{
    while (*counter < wanted)
        net_loop_run(test->node.node.loop);
}

static struct client *dial(struct test *test, size_t i)
{
    struct client *client = &test->clients[i];
    char host[CONFIG_TEXT_SIZE + 32];
    snprintf(host, sizeof(host), "unix:%s/control.sock", test->node.config.data);
    struct net_connect_options options = {.host = host, .send_bytes_max = 1 << 20};
    client->test = test;
    client->answers = buffer_init(64 << 20);
    client->connection = net_connect(test->node.node.loop, &options, &events, client);
    assert_non_null(client->connection);
    return client;
}

static struct client *open_client(struct test *test, size_t i)
{
    struct client *client = dial(test, i);
    run_until(test, &test->connected, test->connected + 1);
    return client;
}

static void send_text(struct client *client, const char *text)
{
    assert_true(net_connection_write(client->connection, text, strlen(text)) != NET_WRITE_OVERFLOW);
}

UNIT_TEST(socket_is_for_its_user_only, set_up, tear_down)
{
    struct test *test = *state;
    char path[CONFIG_TEXT_SIZE + 32];
    struct stat status;
    snprintf(path, sizeof(path), "%s/control.sock", test->node.config.data);
    assert_int_equal(stat(path, &status), 0);
    assert_true(S_ISSOCK(status.st_mode));
    assert_int_equal(status.st_mode & 0777, 0600);
}

UNIT_TEST(line_in_pieces_is_one_request, set_up, tear_down)
{
    struct test *test = *state;
    struct client *client = open_client(test, 0);
    send_text(client, "{\"comm");
    send_text(client, "and\":\"dae");
    send_text(client, "mons\"}\n");
    run_until(test, &client->lines, 1);
    assert_memory_equal(client->answers.data, "{\"document\":\"daemons\"", 21);
}

UNIT_TEST(several_lines_are_answered_in_order, set_up, tear_down)
{
    struct test *test = *state;
    struct client *client = open_client(test, 0);
    send_text(client, "{\"command\":\"daemons\"}\nnonsense\n{\"command\":\"blocks\"}\n");
    run_until(test, &client->lines, 3);
    write_u8(&client->answers, '\0');
    const char *text = (const char *)client->answers.data;
    const char *first = strstr(text, "\"daemons\""), *second = strstr(text, "{\"error\":");
    const char *third = strstr(text, "\"blocks\"");
    assert_true(first != nullptr && second != nullptr && third != nullptr);
    assert_true(first < second && second < third);
}

// The requests behind the late one are more than one line may have.
UNIT_TEST(answers_keep_their_order_behind_a_late_document, set_up, tear_down)
{
    struct test *test = *state;
    struct hanging_store hanging;
    node_fixture_grow(&test->node, 3, 3);
    store_end_start(test->node.node.store);
    hanging_store_delay(&hanging, test->node.node.store, 1);
    struct buffer requests = buffer_init(16384);
    write_text(&requests, "{\"command\":\"shares\"}\n");
    for (int i = 0; i < 300; i++)
        write_text(&requests, "{\"command\":\"routes\"}\n");
    struct client *client = open_client(test, 0), *other = open_client(test, 1);
    net_connection_write(client->connection, requests.data, requests.size);
    for (size_t lines = 1; hanging.late_count == 0; lines++) {
        send_text(other, "{\"command\":\"routes\"}\n");
        run_until(test, &other->lines, lines);
    }
    assert_int_equal(client->lines, 0);
    hanging_store_respond(&hanging, test->node.node.store);
    document_queue_wake(test->queue);
    run_until(test, &client->lines, 301);
    assert_memory_equal(client->answers.data, "{\"document\":\"shares\"", 20);
    buffer_clear(&requests);
}

UNIT_TEST(line_that_is_too_long_ends_the_connection, set_up, tear_down)
{
    struct test *test = *state;
    struct client *client = open_client(test, 0);
    char *text = malloc(9001);
    memset(text, 'x', 9000);
    text[9000] = '\0';
    send_text(client, text);
    free(text);
    run_until(test, &test->closed, 1);
    assert_null(client->connection);
    write_u8(&client->answers, '\0');
    assert_non_null(strstr((const char *)client->answers.data, "longer than 4095 characters"));
    client = open_client(test, 1); // the others are served as before
    send_text(client, "{\"command\":\"blocks\"}\n");
    run_until(test, &client->lines, 1);
}

UNIT_TEST(client_that_does_not_read_costs_one_answer, set_up, tear_down)
{
    struct test *test = *state;
    node_fixture_grow(&test->node, 300, 7); // a large document
    struct client *client = open_client(test, 0);
    net_connection_pause(client->connection, true);
    for (int i = 0; i < 40; i++)
        send_text(client, "{\"command\":\"credits\"}\n");
    struct client *other = open_client(test, 1);
    send_text(other, "{\"command\":\"blocks\"}\n");
    run_until(test, &other->lines, 1);
    net_connection_pause(client->connection, false);
    run_until(test, &client->lines, 40); // nothing was lost meanwhile
    assert_non_null(client->connection);
}

// Answers that clients do not read may not fill the memory: beyond a limit, the clients that have
// been quiet for longest lose their connection.
UNIT_TEST(unread_answers_of_all_clients_are_limited, set_up, tear_down)
{
    struct test *test = *state;
    node_fixture_grow(&test->node, 500, 7); // the largest page of a list
    struct client *reader = open_client(test, 0);
    const size_t count = 240;
    for (size_t i = 1; i <= count; i++) {
        struct client *client = open_client(test, i);
        net_connection_pause(client->connection, true);
        send_text(client, "{\"command\":\"credits\"}\n");
        send_text(reader, "{\"command\":\"blocks\"}\n");
        run_until(test, &reader->lines, i);
    }
    for (size_t i = 1; i <= count; i++)
        net_connection_pause(test->clients[i].connection, false);
    run_until(test, &test->clients[count].lines, 1); // the newest answer is always allowed
    run_until(test, &test->closed, 1);
    assert_null(test->clients[1].connection);
    assert_non_null(reader->connection);
    // What the kernel keeps for each connection comes on top of the limit.
    assert_true(test->clients[count].answers.size * count > 2 * DOCUMENT_SIZE_MAX);
}

UNIT_TEST(clients_that_hang_give_way_to_new_ones, set_up, tear_down)
{
    struct test *test = *state;
    struct client *active = open_client(test, 0);
    for (size_t i = 1; i < 256; i++)
        open_client(test, i);
    send_text(active, "{\"command\":\"blocks\"}\n");
    run_until(test, &active->lines, 1);
    for (size_t i = 256; i < CLIENTS_MAX; i++)
        open_client(test, i);
    run_until(test, &test->closed, CLIENTS_MAX - 256);
    for (size_t i = 1; i <= CLIENTS_MAX - 256; i++)
        assert_null(test->clients[i].connection);
    send_text(&test->clients[CLIENTS_MAX - 1], "{\"command\":\"blocks\"}\n");
    run_until(test, &test->clients[CLIENTS_MAX - 1].lines, 1);
    send_text(active, "{\"command\":\"blocks\"}\n");
    run_until(test, &active->lines, 2);
    assert_int_equal(test->closed, CLIENTS_MAX - 256);
}

UNIT_TEST(data_directory_that_is_not_there_is_named, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->node.node;
    struct config other = {.data = "/nowhere/at/all"};
    struct error error;
    node->actions.config = &other;
    assert_null(control_new(&node->actions, test->queue, &error));
    assert_non_null(strstr(error.text, "/nowhere/at/all/control.sock"));
}
