// The server with real loopback sockets and plain clients.
#include "node/io/http/server.h"
#include <arpa/inet.h>
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"
#include "tests/unit/node/io/http/texts.h"
#include "tests/unit/node/io/net/tcp_pair.h"

#define LIMIT_MS     120000 // one test takes 10 s under ThreadSanitizer on an idle machine
#define LARGE_SIZE   (4u << 20)
#define UNREAD_SIZE  (1u << 20) // more than twice what the kernel holds for a connection
#define GET(path)    "GET " path " HTTP/1.1\r\nHost: localhost\r\n\r\n"
#define MESSAGE_SIZE 30000

struct fixture {
    struct net_loop *loop;
    struct log *log;
    struct http_server *server;
    uint64_t ticket; // of the newest request
    uint64_t opened, closed;
    unsigned kept;       // answers that may be cached
    unsigned slow_turns; // with a request for /slow
    struct mono_time slow_turn_at;
    struct http_body *large;
};

static void on_request(void *context, const struct http_request *request, struct http_reply *reply)
{
    struct fixture *fixture = context;
    const char *path = request->path;
    fixture->ticket = request->ticket;
    if (strcmp(path, "/slow") == 0) {
        struct mono_time turn_at = net_loop_now(fixture->loop).mono;
        fixture->slow_turns += turn_at.ms != fixture->slow_turn_at.ms ? 1 : 0;
        fixture->slow_turn_at = turn_at;
        for (uint64_t end_ns = net_clock_ns() + 3000000; net_clock_ns() < end_ns;)
            continue;
    }
    if (strcmp(path, "/held") == 0) {
        reply->is_held = true;
    } else if (strcmp(path, "/kept") == 0) {
        fixture->kept++;
        reply->good_ms = request->query[0] == '\0' ? LIMIT_MS : 1;
        write_format(reply->text, "answer %u", fixture->kept);
    } else if (request->method == HTTP_OPTIONS) {
        reply->status = 405;
        snprintf(reply->allow, sizeof(reply->allow), "GET, HEAD");
        write_text(reply->text, "refused");
    } else if (strcmp(path, "/events") == 0) {
        reply->is_stream = true;
        reply->stream_kinds = 5;
    } else if (strcmp(path, "/large") == 0) {
        write_digits(reply->text, LARGE_SIZE);
    } else if (strcmp(path, "/shared") == 0) {
        reply->body = http_body_ref(fixture->large);
    } else if (strcmp(path, "/unread") == 0) {
        reply->body = http_body_new_part(fixture->large->data, UNREAD_SIZE);
    } else if (strcmp(path, "/copy") == 0) {
        reply->body = http_body_new_part(fixture->large->data, LARGE_SIZE);
        reply->is_signed_in = strcmp(request->query, "own") == 0;
    } else if (strcmp(path, "/parts") == 0) {
        reply->body = http_body_new_part("first", 5);
        reply->has_parts = true;
    } else if (strcmp(path, "/endless") == 0) {
        write_digits(reply->text, 8 * (size_t)LARGE_SIZE);
    } else {
        write_format(reply->text, "%s %zu %.*s", path, request->body_size, (int)request->body_size,
                     request->body);
    }
}

static void on_opened(void *context, uint64_t ticket)
{
    struct fixture *fixture = context;
    fixture->opened = ticket;
}

static void on_stream_closed(void *context, uint64_t ticket)
{
    struct fixture *fixture = context;
    fixture->closed = ticket;
}

static void on_part_sent(void *, uint64_t, bool)
{
}

static int set_up(void **state)
{
    static const char *const open_paths[] = {"/ready"};
    struct error error;
    struct fixture *fixture = calloc(1, sizeof(*fixture));
    fixture->loop = test_loop_new(LIMIT_MS);
    fixture->log = log_new_silent();
    char *zeros = calloc(1, LARGE_SIZE);
    fixture->large = http_body_new_part(zeros, LARGE_SIZE);
    free(zeros);
    struct http_server_options options = {
        .address = "127.0.0.1:0",
        .open_paths = open_paths,
        .open_paths_count = 1,
        .reply_size_max = LARGE_SIZE,
        .handler = on_request,
        .stream_opened = on_opened,
        .stream_closed = on_stream_closed,
        .part_sent = on_part_sent,
        .context = fixture,
        .log = fixture->log,
    };
    fixture->server = http_server_open(fixture->loop, &options, &error);
    *state = fixture;
    return fixture->server == nullptr ? -1 : 0;
}

static int tear_down(void **state)
{
    struct fixture *fixture = *state;
    http_server_close(fixture->server);
    test_loop_free(fixture->loop);
    log_free(fixture->log);
    http_body_unref(fixture->large);
    free(fixture);
    return 0;
}

// Runs some turns of the loop.
static void turn(struct fixture *fixture)
{
    test_loop_run_for(fixture->loop, 5);
}

static int dial(struct fixture *fixture)
{
    return plain_client(http_server_port(fixture->server));
}

// Reads until the text contains `wanted` or the server closes the connection. The caller frees the
// text.
static char *hear(struct fixture *fixture, int client, const char *wanted, size_t *size)
{
    size_t capacity = LARGE_SIZE + 65536;
    char *text = calloc(1, capacity + 1);
    *size = 0;
    for (;;) {
        ssize_t count = recv(client, text + *size, capacity - *size, MSG_DONTWAIT);
        *size += count > 0 ? (size_t)count : 0;
        if (count == 0 || (count < 0 && errno != EAGAIN))
            return text;
        if (wanted != nullptr && memmem(text, *size, wanted, strlen(wanted)) != nullptr)
            return text;
        turn(fixture);
    }
}

static void assert_hears(struct fixture *fixture, int client, const char *wanted)
{
    size_t size;
    char *text = hear(fixture, client, wanted, &size);
    if (memmem(text, size, wanted, strlen(wanted)) == nullptr)
        fail_msg("\"%s\" is not in \"%.300s\"", wanted, text);
    free(text);
}

static void assert_ended(struct fixture *fixture, int client)
{
    size_t size;
    free(hear(fixture, client, nullptr, &size));
    close(client);
}

UNIT_TEST(request_and_body_reach_the_handler, set_up, tear_down)
{
    struct fixture *fixture = *state;
    int client = dial(fixture);
    say(client, "POST /a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 5\r\n\r\nhel");
    turn(fixture);
    say(client, "lo" GET("/b"));
    assert_hears(fixture, client, "/a 5 hello");
    say(client, GET("/c"));
    assert_hears(fixture, client, "/c 0 ");
    close(client);
}

static void assert_answer(struct fixture *fixture, const char *request, const char *answer)
{
    int client = dial(fixture);
    say(client, request);
    assert_hears(fixture, client, answer);
    close(client);
}

// Requests of load balancers and monitors. Browsers always send Host, so a request without it does
// not come from a page.
UNIT_TEST(health_check_is_answered_with_any_host_or_none, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const struct {
        const char *request;
        const char *answer;
    } cases[] = {
        {"GET /a HTTP/1.0\r\n\r\n", "/a 0 "},
        {"HEAD /a HTTP/1.0\r\n\r\n", " 200 "},
        {"GET /a HTTP/1.1\r\nHost:\r\n\r\n", "/a 0 "},
        {"GET /a HTTP/1.1\r\n\r\n", " 400 "},
        {"GET /a HTTP/1.1\r\nHost: LocalHost.:80\r\n\r\n", "/a 0 "},
        {"GET /a HTTP/1.1\r\nHost: pool.example\r\n\r\n", " 403 "},
        {"GET / HTTP/1.1\r\nHost: pool.example\r\nAccept: text/html\r\n\r\n", "http-host.</p>"},
        {"GET /ready HTTP/1.1\r\nHost: pool.example\r\n\r\n", "/ready 0 "},
        {"OPTIONS / HTTP/1.0\r\n\r\n", " 204 "},
        {"OPTIONS * HTTP/1.1\r\nHost: www\r\n\r\n", " 204 "},
        {"OPTIONS / HTTP/1.0\r\n\r\n", "llow: GET, HEAD\r\n"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_answer(fixture, cases[i].request, cases[i].answer);
}

UNIT_TEST(host_of_an_absolute_target_is_the_one_that_counts, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const struct {
        const char *request;
        const char *answer;
    } cases[] = {
        {"GET http://localhost:80/a HTTP/1.1\r\nHost: pool.example\r\n\r\n", "/a 0 "},
        {"GET HTTPS://[::1]?b HTTP/1.1\r\nHost: pool.example\r\n\r\n", "/ 0 "},
        {"GET http://pool.example/a HTTP/1.1\r\nHost: localhost\r\n\r\n", " 403 "},
        {"GET ftp://localhost/a HTTP/1.1\r\nHost: localhost\r\n\r\n", " 400 "},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_answer(fixture, cases[i].request, cases[i].answer);
}

// libmicrohttpd accepts these; the server refuses them, as a proxy may parse them differently.
UNIT_TEST(heads_that_can_be_read_in_two_ways_are_refused, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const struct {
        const char *text;
        const char *answer;
    } cases[] = {
        {"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n", "HTTP/1.1 200 "},
        {"GET / HTTP/1.1\r\n\r\n", "HTTP/1.1 400 "},
        {"GET / HTTP/1.1\r\nHost: localhost\r\nHost: localhost\r\n\r\n", "HTTP/1.1 400 "},
        {"GET /a b HTTP/1.1\r\nHost: localhost\r\n\r\n", "HTTP/1.1 400 "},
        {"GET /\xc3\xa9 HTTP/1.1\r\nHost: localhost\r\n\r\n", "HTTP/1.1 400 "},
        {"GET a HTTP/1.1\r\nHost: localhost\r\n\r\n", "HTTP/1.1 400 "},
        {"POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\na",
         "HTTP/1.1 400 "},
        {"POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: +1\r\n\r\na", "HTTP/1.1 400 "},
        {"POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length : 1\r\n\r\na", "HTTP/1.1 400 "},
        {"POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n"
         "Transfer-Encoding\t: chunked\r\n\r\na",
         "HTTP/1.1 400 "},
        {"POST / HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n"
         "1\r\na\r\n0\r\n\r\n",
         "HTTP/1.1 411 "},
        {"POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n"
         "Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n",
         "HTTP/1.1 4"}, // 411 or 400, by the library's version
        {"POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 16385\r\n\r\n", "HTTP/1.1 413 "},
        {"GET / HTTP/2.0\r\nHost: localhost\r\n\r\n", "HTTP/1.1 505 "},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_answer(fixture, cases[i].text, cases[i].answer);
}

// Without the guard in on_target, some of these sizes crash libmicrohttpd 1.0.1 (Debian 13).
UNIT_TEST(long_request_line_that_ends_in_a_bare_argument_is_survived, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char line[34000];
    for (int size = 8000; size <= 33000; size += 500) {
        int client = dial(fixture);
        snprintf(line, sizeof(line), "GET /%0*d?b HTTP/1.0\r\n\r\n", size, 0);
        say(client, line);
        assert_ended(fixture, client);
    }
    assert_answer(fixture, GET("/a?b"), "/a 0 ");
}

static void dial_many(struct fixture *fixture, int *clients, size_t count, const char *text)
{
    for (size_t i = 0; i < count; i++) {
        clients[i] = dial(fixture);
        say(clients[i], text);
        if (i % 10 == 0)
            turn(fixture);
    }
}

static void assert_served(struct fixture *fixture)
{
    int client = dial(fixture);
    say(client, GET("/whole"));
    assert_hears(fixture, client, "/whole 0 ");
    close(client);
}

// Some clients have disconnected, which is not visible if half of a head was their last data.
UNIT_TEST(who_began_to_ask_long_ago_gives_way_to_who_asks, set_up, tear_down)
{
    struct fixture *fixture = *state;
    int clients[HTTP_CONNECTIONS_MAX + 50];
    const size_t count = sizeof(clients) / sizeof(clients[0]);
    dial_many(fixture, clients, count, "GET /half HT");
    assert_served(fixture);
    assert_ended(fixture, clients[0]);
    say(clients[count - 1], "TP/1.1\r\nHost: localhost\r\n\r\n");
    assert_hears(fixture, clients[count - 1], "/half 0 ");
    for (size_t i = 1; i < count; i++)
        close(clients[i]);
}

#define DOWNLOADS_MAX (HTTP_UNSENT_MAX / LARGE_SIZE)

// Returns the client when the head of its answer has been read.
static int begin_download(struct fixture *fixture, const char *target)
{
    char text[64], last[4] = "";
    int client = dial(fixture);
    snprintf(text, sizeof(text), "GET %s HTTP/1.0\r\n\r\n", target);
    say(client, text);
    while (memcmp(last, "\r\n\r\n", 4) != 0) {
        ssize_t count = recv(client, text, 1, MSG_DONTWAIT);
        assert_int_not_equal(count, 0);
        if (count < 0) {
            test_loop_run_for(fixture->loop, 1);
            continue;
        }
        memmove(last, last + 1, 3);
        last[3] = text[0];
    }
    return client;
}

// Returns fewer bytes if the server closes the connection.
static size_t download(int client, size_t wanted)
{
    char piece[65536];
    size_t size = 0;
    while (size < wanted) {
        poll(&(struct pollfd){.fd = client, .events = POLLIN}, 1, LIMIT_MS);
        ssize_t count =
            recv(client, piece, wanted - size < sizeof(piece) ? wanted - size : sizeof(piece), 0);
        if (count <= 0)
            break;
        size += (size_t)count;
    }
    return size;
}

// Ends the downloads, and counts those that the server has not closed.
static size_t count_whole(const int *clients, size_t count)
{
    size_t whole = 0;
    for (size_t i = 0; i < count; i++) {
        whole += download(clients[i], LARGE_SIZE) == LARGE_SIZE;
        close(clients[i]);
    }
    return whole;
}

UNIT_TEST(slow_visitors_keep_limited_memory_and_the_owner_is_served, set_up, tear_down)
{
    struct fixture *fixture = *state;
    int visitors[250];
    int owner = begin_download(fixture, "/copy?own");
    for (size_t i = 0; i < 250; i++)
        visitors[i] = begin_download(fixture, "/unread");
    assert_served(fixture);
    assert_int_equal(count_whole(&owner, 1), 1);
    size_t kept = 0;
    for (size_t i = 0; i < 250; i++) {
        kept += download(visitors[i], UNREAD_SIZE) == UNREAD_SIZE ? UNREAD_SIZE : 0;
        close(visitors[i]);
    }
    assert_int_equal(kept, HTTP_UNSENT_MAX - LARGE_SIZE);
}

UNIT_TEST(slowest_download_is_closed_even_if_a_faster_one_is_older, set_up, tear_down)
{
    struct fixture *fixture = *state;
    int slow[DOWNLOADS_MAX - 1];
    uint64_t began_ns = net_clock_ns();
    int fast = begin_download(fixture, "/copy");
    for (size_t i = 0; i < DOWNLOADS_MAX - 1; i++)
        slow[i] = begin_download(fixture, "/copy");
    // So the ages differ by at most a factor of two, however long the beginning took.
    test_loop_run_for(fixture->loop, (int64_t)((net_clock_ns() - began_ns) / 1000000));
    assert_int_equal(download(fast, LARGE_SIZE / 2), LARGE_SIZE / 2);
    int newest = begin_download(fixture, "/copy");
    assert_int_equal(download(fast, LARGE_SIZE), LARGE_SIZE / 2);
    assert_int_equal(count_whole(&newest, 1), 1);
    assert_int_equal(count_whole(slow, DOWNLOADS_MAX - 1), DOWNLOADS_MAX - 2);
    close(fast);
}

UNIT_TEST(body_that_many_clients_read_counts_once, set_up, tear_down)
{
    struct fixture *fixture = *state;
    int clients[2 * DOWNLOADS_MAX];
    for (size_t i = 0; i < 2 * DOWNLOADS_MAX; i++)
        clients[i] = begin_download(fixture, "/shared");
    assert_int_equal(count_whole(clients, 2 * DOWNLOADS_MAX), 2 * DOWNLOADS_MAX);
}

UNIT_TEST(signed_in_clients_have_twice_the_limit_and_leave_no_room_then, set_up, tear_down)
{
    struct fixture *fixture = *state;
    int clients[3 * DOWNLOADS_MAX];
    for (size_t i = 0; i < 3 * DOWNLOADS_MAX; i++)
        clients[i] = begin_download(fixture, "/copy?own");
    int visitor = dial(fixture);
    say(visitor, GET("/copy"));
    assert_ended(fixture, visitor);
    assert_served(fixture);
    assert_int_equal(count_whole(clients, 3 * DOWNLOADS_MAX), 2 * DOWNLOADS_MAX);
}

UNIT_TEST(download_of_the_owner_does_not_give_way_to_new_connections, set_up, tear_down)
{
    struct fixture *fixture = *state;
    int clients[HTTP_CONNECTIONS_MAX];
    int owner = begin_download(fixture, "/copy?own");
    dial_many(fixture, clients, HTTP_CONNECTIONS_MAX, "GET /half HT");
    assert_served(fixture);
    assert_int_equal(count_whole(&owner, 1), 1);
    for (size_t i = 0; i < HTTP_CONNECTIONS_MAX; i++)
        close(clients[i]);
}

UNIT_TEST(broken_answer_ends_with_a_reset_because_old_clients_have_no_chunks, set_up, tear_down)
{
    static const char request[] = "GET /parts HTTP/1.0\r\n\r\n";
    struct fixture *fixture = *state;
    for (int is_whole = 0; is_whole <= 1; is_whole++) {
        char bytes[64];
        size_t size;
        ssize_t count;
        int client = dial(fixture);
        assert_int_equal(send(client, request, strlen(request), 0), strlen(request));
        free(hear(fixture, client, "first", &size));
        http_server_send_part(fixture->server, fixture->ticket,
                              is_whole ? http_body_new_part("last", 4) : nullptr, true);
        while ((count = recv(client, bytes, sizeof(bytes), MSG_DONTWAIT)) > 0 ||
               (count < 0 && errno == EAGAIN))
            turn(fixture);
        assert_int_equal(count < 0 ? errno : 0, is_whole ? 0 : ECONNRESET);
        close(client);
    }
}

UNIT_TEST(head_of_an_answer_in_parts_is_followed_by_no_chunk, set_up, tear_down)
{
    struct fixture *fixture = *state;
    size_t size;
    int client = dial(fixture);
    say(client, "HEAD /parts HTTP/1.1\r\nHost: localhost\r\n\r\n" GET("/next"));
    char *text = hear(fixture, client, "/next 0 ", &size);
    const char *rest = strstr(text, "\r\n\r\n") + 4;
    assert_non_null(strstr(text, " 200 "));
    assert_true(rest[0] == '\0' || strncmp(rest, "HTTP/", 5) == 0);
    free(text);
    close(client);
}

UNIT_TEST(clients_that_do_not_read_their_answers_give_way, set_up, tear_down)
{
    struct fixture *fixture = *state;
    int clients[HTTP_CONNECTIONS_MAX];
    dial_many(fixture, clients, HTTP_CONNECTIONS_MAX, GET("/shared"));
    for (size_t i = 0; i < HTTP_CONNECTIONS_MAX; i++) {
        char first;
        while (recv(clients[i], &first, 1, MSG_PEEK | MSG_DONTWAIT) != 1)
            turn(fixture);
    }
    assert_served(fixture);
    for (size_t i = 0; i < HTTP_CONNECTIONS_MAX; i++)
        close(clients[i]);
}

UNIT_TEST(answer_may_come_later_and_the_next_request_waits, set_up, tear_down)
{
    struct fixture *fixture = *state;
    int client = dial(fixture);
    say(client, GET("/held") GET("/next"));
    while (fixture->ticket == 0)
        turn(fixture);
    turn(fixture);
    uint64_t ticket = fixture->ticket;
    struct buffer body = buffer_init(100);
    write_text(&body, "at last");
    struct http_reply reply = {.status = 201, .content_type = "text/plain", .text = &body};
    http_server_answer(fixture->server, ticket, &reply);
    // Only once, and only waiting ones.
    buffer_reset(&body);
    write_text(&body, "again");
    http_server_answer(fixture->server, ticket, &reply);
    http_server_answer(fixture->server, ticket + 99, &reply);
    size_t size;
    char *text = hear(fixture, client, "/next 0 ", &size);
    assert_non_null(strstr(text, "at last"));
    assert_null(strstr(text, "again"));
    free(text);
    buffer_clear(&body);
    close(client);
}

UNIT_TEST(answer_to_a_client_that_is_gone_is_dropped, set_up, tear_down)
{
    struct fixture *fixture = *state;
    int client = dial(fixture);
    say(client, GET("/held"));
    while (fixture->ticket == 0)
        turn(fixture);
    plain_reset(client);
    turn(fixture);
    int next = dial(fixture);
    struct buffer body = buffer_init(100);
    struct http_reply reply = {.status = 200, .content_type = "text/plain", .text = &body};
    http_server_answer(fixture->server, fixture->ticket, &reply);
    turn(fixture);
    say(next, GET("/c"));
    assert_hears(fixture, next, "/c 0 ");
    close(next);
    buffer_clear(&body);
}

UNIT_TEST(answer_for_everybody_is_given_again_while_it_is_good, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const struct {
        const char *text;
        const char *answer;
    } cases[] = {
        {GET("/kept"), "answer 1"},
        {GET("/kept"), "answer 1"},
        {"GET /kept HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer a\r\n\r\n", "answer 2"},
        {"GET /kept HTTP/1.1\r\nHost: localhost\r\nCookie: a=b\r\n\r\n", "answer 3"},
        {"POST /kept HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n", "answer 4"},
        {GET("/kept?soon=over"), "answer 5"},
        {GET("/kept?soon=over"), "answer 6"},
        {GET("/kept"), "answer 1"},
    };
    int client = dial(fixture);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        say(client, cases[i].text);
        assert_hears(fixture, client, cases[i].answer);
        turn(fixture); // some milliseconds
    }
    close(client);
}

UNIT_TEST(large_answer_is_whole_and_one_too_large_is_500, set_up, tear_down)
{
    struct fixture *fixture = *state;
    size_t size;
    int client = dial(fixture);
    say(client, "GET /large HTTP/1.0\r\nHost: localhost\r\n\r\n");
    char *text = hear(fixture, client, nullptr, &size);
    char *body = memmem(text, size, "\r\n\r\n", 4);
    assert_non_null(body);
    assert_int_equal(size - (size_t)(body + 4 - text), LARGE_SIZE);
    free(text);
    close(client);
    client = dial(fixture);
    say(client, GET("/endless"));
    assert_hears(fixture, client, "HTTP/1.1 500 ");
    close(client);
}

static struct http_message *make_message(uint64_t number)
{
    char text[MESSAGE_SIZE];
    memset(text, 'x', sizeof(text));
    return http_message_new("test", number, text, sizeof(text));
}

static int open_stream(struct fixture *fixture)
{
    fixture->opened = 0;
    int client = dial(fixture);
    say(client, GET("/events"));
    while (fixture->opened == 0)
        turn(fixture);
    return client;
}

static void wait_closed(struct fixture *fixture, uint64_t ticket)
{
    while (fixture->closed == 0)
        turn(fixture);
    assert_int_equal(fixture->closed, ticket);
}

// More messages than the queue takes: the reader gets all of them in order or is disconnected.
UNIT_TEST(flood_of_messages_reaches_the_reader_or_ends_it, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char wanted[32];
    size_t size;
    int client = open_stream(fixture);
    struct http_message *message = nullptr;
    for (unsigned number = 1; number <= 200000; number++) {
        http_message_unref(message);
        message = http_message_new("k", number, "1", 1);
        http_server_publish(fixture->server, 1, message);
    }
    http_message_unref(message);
    snprintf(wanted, sizeof(wanted), "id: %u\n", 200000);
    char *text = hear(fixture, client, wanted, &size);
    unsigned number = 0;
    for (char *at = text; (at = strstr(at, "id: ")) != nullptr; at += 4) {
        if (strchr(at, '\n') != nullptr) // the last may be cut
            assert_int_equal(strtoul(at + 4, nullptr, 10), ++number);
    }
    if (number < 200000)
        wait_closed(fixture, fixture->opened);
    free(text);
    close(client);
    close(open_stream(fixture)); // the next one is served
}

UNIT_TEST(stream_gets_the_kinds_that_it_wants, set_up, tear_down)
{
    struct fixture *fixture = *state;
    size_t size;
    int client = open_stream(fixture);
    for (unsigned kind = 0; kind < 4; kind++) {
        char json[] = {'"', (char)('a' + kind), '"'};
        struct http_message *message = http_message_new("k", kind, json, sizeof(json));
        http_server_publish(fixture->server, 1u << kind, message);
        http_message_unref(message);
    }
    char *text = hear(fixture, client, "data: \"c\"\n\n", &size);
    assert_non_null(strstr(text, "data: \"a\"\n\n"));
    assert_null(strstr(text, "data: \"b\"\n\n"));
    assert_null(strstr(text, "data: \"d\"\n\n"));
    free(text);
    close(client);
}

UNIT_TEST(reader_that_does_not_read_is_dropped_and_others_are_not, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct http_server_counts counts = {};
    int slow = open_stream(fixture);
    uint64_t slow_ticket = fixture->opened;
    int quick = open_stream(fixture);
    char wanted[32];
    uint64_t number = 0;
    // The kernel accepts some megabytes for the slow client; then its queue fills up.
    while (counts.dropped == 0 && number < 2000) {
        struct http_message *message = make_message(++number);
        http_server_publish(fixture->server, 1, message);
        http_message_unref(message);
        snprintf(wanted, sizeof(wanted), "id: %u\n", (unsigned)number);
        assert_hears(fixture, quick, wanted);
        http_server_counts(fixture->server, &counts);
    }
    assert_int_equal(counts.dropped, 1);
    wait_closed(fixture, slow_ticket);
    assert_int_equal(counts.streams, 1);
    struct http_message *last = http_message_new("k", 1, "\"last\"", 6);
    http_server_publish(fixture->server, 1, last);
    http_message_unref(last);
    assert_hears(fixture, quick, "data: \"last\"\n\n");
    close(quick);
    assert_ended(fixture, slow);
}

// The missed messages at the start of a stream may exceed its queue limit.
UNIT_TEST(beginning_of_a_stream_may_be_large, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct http_server_counts counts;
    int client = open_stream(fixture);
    for (uint64_t i = 1; i <= 70; i++) {
        struct http_message *message = make_message(i);
        http_server_send(fixture->server, fixture->opened, message);
        http_message_unref(message);
    }
    assert_hears(fixture, client, "id: 70\n");
    http_server_counts(fixture->server, &counts);
    assert_int_equal(counts.dropped, 0);
    assert_int_equal(counts.streams, 1);
    close(client);
    while (counts.streams > 0) {
        turn(fixture);
        http_server_counts(fixture->server, &counts);
    }
    wait_closed(fixture, fixture->opened);
}

UNIT_TEST(stream_is_ended_by_its_ticket, set_up, tear_down)
{
    struct fixture *fixture = *state;
    int other = open_stream(fixture);
    int client = open_stream(fixture);
    uint64_t ticket = fixture->opened;
    http_server_end(fixture->server, ticket);
    wait_closed(fixture, ticket);
    assert_ended(fixture, client);
    http_server_end(fixture->server, ticket);
    struct http_message *last = http_message_new("k", 1, "\"last\"", 6);
    http_server_publish(fixture->server, 1, last);
    http_message_unref(last);
    assert_hears(fixture, other, "data: \"last\"\n\n");
    close(other);
}

UNIT_TEST(closing_ends_streams_and_requests_under_way, set_up, tear_down)
{
    struct fixture *fixture = *state;
    int stream = open_stream(fixture);
    int held = dial(fixture);
    say(held, GET("/held"));
    turn(fixture);
    http_server_close(fixture->server);
    fixture->server = nullptr;
    assert_int_equal(fixture->closed, fixture->opened);
    assert_ended(fixture, stream);
    assert_ended(fixture, held);
}

UNIT_TEST(address_that_is_none_or_taken_is_refused, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char address[64];
    struct error error;
    struct http_server_options options = {
        .address = "nowhere", .handler = on_request, .log = fixture->log};
    assert_null(http_server_open(fixture->loop, &options, &error));
    assert_non_null(strstr(error.text, "nowhere"));
    snprintf(address, sizeof(address), "127.0.0.1:%u", http_server_port(fixture->server));
    options.address = address;
    assert_null(http_server_open(fixture->loop, &options, &error));
    assert_non_null(strstr(error.text, "port is in use"));
}

// ThreadSanitizer reports a race here unless it sees libuv close (tests/support/visible_close.c).
// The client uses raw system calls, since the sanitizer treats connect and write as locks.
UNIT_TEST(connection_reuses_descriptors_that_another_thread_has_closed, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct error error;
    const struct sockaddr_in address = {.sin_family = AF_INET,
                                        .sin_port = htons(http_server_port(fixture->server)),
                                        .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    int client = socket(AF_INET, SOCK_STREAM, 0);
    // The server needs two numbers: one to accept, and one for the library's copy.
    const struct net_listen_options options = {.address = "127.0.0.1:0", .log = fixture->log};
    struct net_listener *first = net_listener_open(fixture->loop, &options, &error);
    struct net_listener *second = net_listener_open(fixture->loop, &options, &error);
    assert_true(first != nullptr && second != nullptr);
    net_listener_close(first);
    net_listener_close(second);
    assert_int_equal(syscall(SYS_connect, client, &address, sizeof(address)), 0);
    const char request[] = GET("/a");
    assert_int_equal(syscall(SYS_write, client, request, strlen(request)), strlen(request));
    assert_hears(fixture, client, "/a 0 ");
    close(client);
}

UNIT_TEST(slow_requests_get_a_turn_each, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct http_server_counts counts = {.requests = 0};
    int clients[4];
    for (size_t i = 0; i < 4; i++) {
        clients[i] = dial(fixture);
        say(clients[i], GET("/slow"));
    }
    while (counts.requests < 4)
        http_server_counts(fixture->server, &counts);
    for (size_t i = 0; i < 4; i++) {
        assert_hears(fixture, clients[i], "/slow 0 ");
        close(clients[i]);
    }
    assert_int_equal(fixture->slow_turns, 4);
}
