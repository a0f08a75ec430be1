// What the server itself answers, over loopback: limits, foreign sites, header fields for browsers
// and caches, and WebSockets. server_test.c covers connections and streams.
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include "node/io/http/server.h"
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"
#include "tests/unit/node/io/net/tcp_pair.h"

#define TURNS_MAX 30000 // of a millisecond, for one answer
#define FRIEND    "http://home.example:8123"
#define HOST      "Host: localhost\r\n"
#define UPGRADE   "GET /events HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
#define KEY       "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
#define VERSION   "Sec-WebSocket-Version: 13\r\n"

struct fixture {
    struct net_loop *loop;
    struct log *log;
    struct http_server *server;
    size_t streams;
    uint64_t stream_ticket; // of the newest
    int client;
    bool is_closed;
    char received[1 << 20]; // on this connection
    size_t size;
};

static void on_request(void *, const struct http_request *request, struct http_reply *reply)
{
    reply->is_stream = strcmp(request->path, "/events") == 0;
    reply->stream_kinds = 1;
    reply->has_etag = true;
    write_format(reply->text, "[%s %zu]", request->path, (size_t)request->body_size);
}

static void on_opened(void *context, uint64_t ticket)
{
    struct fixture *fixture = context;
    fixture->stream_ticket = ticket;
    fixture->streams++;
}

static void on_closed(void *, uint64_t)
{
}

static int open_server(void **state, const char *origin)
{
    struct error error;
    struct fixture *fixture = *state = calloc(1, sizeof(*fixture));
    fixture->loop = net_loop_new();
    fixture->log = log_new_silent();
    fixture->client = -1;
    struct http_server_options options = {.address = "127.0.0.1:0",
                                          .names = {"pool.example.org"},
                                          .names_count = 1,
                                          .origins = {origin},
                                          .origins_count = origin == nullptr ? 0 : 1,
                                          .reply_size_max = 65536,
                                          .handler = on_request,
                                          .stream_opened = on_opened,
                                          .stream_closed = on_closed,
                                          .context = fixture,
                                          .log = fixture->log};
    fixture->server = http_server_open(fixture->loop, &options, &error);
    return fixture->server == nullptr ? -1 : 0;
}

static int set_up(void **state)
{
    return open_server(state, nullptr);
}

static int set_up_with_friend(void **state)
{
    return open_server(state, FRIEND);
}

static int tear_down(void **state)
{
    struct fixture *fixture = *state;
    close(fixture->client);
    http_server_close(fixture->server);
    net_loop_free(fixture->loop);
    log_free(fixture->log);
    free(fixture);
    return 0;
}

static void turn(struct fixture *fixture)
{
    test_loop_run_for(fixture->loop, 1);
    ssize_t got = recv(fixture->client, fixture->received + fixture->size,
                       sizeof(fixture->received) - 1 - fixture->size, MSG_DONTWAIT);
    fixture->size += got > 0 ? (size_t)got : 0;
    fixture->received[fixture->size] = '\0';
    fixture->is_closed = got == 0 || (got < 0 && errno != EAGAIN);
}

// The server may close the connection before it has read everything.
static void write_raw(const struct fixture *fixture, const void *data, size_t size)
{
    (void)send(fixture->client, data, size, MSG_NOSIGNAL);
}

// Writes to a new connection.
__attribute__((format(printf, 2, 3))) static void request(struct fixture *fixture,
                                                          const char *format, ...)
{
    static char text[32768];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    if (fixture->client >= 0)
        close(fixture->client);
    fixture->client = plain_client(http_server_port(fixture->server));
    fixture->size = 0;
    fixture->is_closed = false;
    write_raw(fixture, text, strlen(text));
}

static bool has(const struct fixture *fixture, const char *text)
{
    return memmem(fixture->received, fixture->size, text, strlen(text)) != nullptr;
}

static void expect(struct fixture *fixture, const char *text)
{
    for (int i = 0; i < TURNS_MAX && !has(fixture, text) && !fixture->is_closed; i++)
        turn(fixture);
    if (!has(fixture, text))
        fail_msg("\"%s\" is not in \"%.900s\"", text, fixture->received);
}

static void expect_end(struct fixture *fixture)
{
    for (int i = 0; i < TURNS_MAX && !fixture->is_closed; i++)
        turn(fixture);
    assert_true(fixture->is_closed);
}

static void expect_problem(struct fixture *fixture, const char *status, const char *detail)
{
    expect(fixture, status);
    expect(fixture, "content-type: application/problem+json\r\n");
    expect(fixture, detail);
}

UNIT_TEST(each_limit_is_named_in_its_refusal, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char fields[70 * 6 + 1] = "";
    for (size_t i = 0; i < 70; i++)
        memcpy(fields + 6 * i, "X: y\r\n", 7);
    request(fixture, "GET /%02100d HTTP/1.1\r\n" HOST "\r\n", 0);
    expect_problem(fixture, "HTTP/1.1 414 ", "2048 characters");
    request(fixture, "GET / HTTP/1.1\r\n" HOST "X: %09000d\r\n\r\n", 0);
    expect_problem(fixture, "HTTP/1.1 431 ", "8192 bytes");
    request(fixture, "GET / HTTP/1.1\r\n" HOST "%s\r\n", fields);
    expect_problem(fixture, "HTTP/1.1 431 ", "64 header fields");
    request(fixture, "POST / HTTP/1.1\r\n" HOST "Content-Length: 16384\r\n\r\n%016384d", 0);
    expect(fixture, "[/ 16384]");
    request(fixture, "POST / HTTP/1.1\r\n" HOST "Content-Length: 4000000000\r\n\r\n");
    expect_problem(fixture, "HTTP/1.1 413 ", "16384 bytes");
    expect_end(fixture);
    request(fixture, "POST / HTTP/1.1\r\n" HOST "Content-Length: -1\r\n\r\n");
    expect(fixture, "HTTP/1.1 400 ");
    expect_end(fixture);
}

UNIT_TEST(only_own_hosts_are_served, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const char *const own[] = {"[::1]:8080", "192.0.2.1", "Pool.Example.Org:443"};
    static const char *const foreign[] = {"evil.example", "127.0.0.1.evil.example", "a@127.0.0.1"};
    for (size_t i = 0; i < 3; i++) {
        request(fixture, "GET / HTTP/1.1\r\nHost: %s\r\n\r\n", own[i]);
        expect(fixture, "[/ 0]");
        request(fixture, "GET / HTTP/1.1\r\nHost: %s\r\n\r\n", foreign[i]);
        expect_problem(fixture, "HTTP/1.1 403 ", "http-host");
    }
}

UNIT_TEST(other_sites_change_nothing, set_up, tear_down)
{
    struct fixture *fixture = *state;
    request(fixture, "POST / HTTP/1.1\r\n" HOST "Origin: http://evil.example\r\n\r\n");
    expect_problem(fixture, "HTTP/1.1 403 ", "Origin");
    request(fixture, "DELETE / HTTP/1.1\r\n" HOST "Origin: null\r\n\r\n");
    expect_problem(fixture, "HTTP/1.1 403 ", "Origin");
    request(fixture, "POST / HTTP/1.1\r\n" HOST "Origin: http://localhost\r\n\r\n");
    expect(fixture, "[/ 0]");
}

UNIT_TEST(names_of_the_home_network_need_a_proxy_on_loopback, set_up, tear_down)
{
    struct fixture *fixture = *state;
    unsigned port = http_server_port(fixture->server);
    request(fixture, "GET / HTTP/1.1\r\nHost: nas.local:%u\r\n\r\n", port);
    expect_problem(fixture, "HTTP/1.1 403 ", "add nas.local in Settings");
    request(fixture, "GET / HTTP/1.1\r\nHost: nas.local\r\n\r\n");
    expect(fixture, "[/ 0]");
    request(fixture, "GET / HTTP/1.1\r\nHost: nas.fritz.box:81\r\n\r\n");
    expect(fixture, "[/ 0]");
    // A browser through a tunnel, with fields that a page can add.
    request(fixture, "GET / HTTP/1.1\r\nHost: evil.local:9000\r\nConnection: keep-alive\r\n"
                     "X-Forwarded-For: 192.168.1.20\r\nX-Shoal-Base: /\r\n\r\n");
    expect_problem(fixture, "HTTP/1.1 403 ", "add evil.local in Settings");
    request(fixture, "GET / HTTP/1.1\r\nHost: localhost:9000\r\nConnection: keep-alive\r\n\r\n");
    expect(fixture, "[/ 0]");
    request(fixture, "GET / HTTP/1.1\r\nHost: nas.tail1234.ts.net:%u\r\n\r\n", port);
    expect(fixture, "[/ 0]");
}

UNIT_TEST(own_page_changes_the_node_through_a_proxy_that_replaces_host, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const char format[] = "POST / HTTP/1.1\r\nHost: 127.0.0.1:8080\r\nOrigin: %s\r\n%s\r\n";
    static const char base[] = "X-Shoal-Base: /shoal/\r\n";
    request(fixture, format, "https://pool.example.org:8443", base);
    expect(fixture, "[/ 0]");
    request(fixture, format, "http://nas.lan:81", "");
    expect_problem(fixture, "HTTP/1.1 403 ",
                   "Origin is http://nas.lan:81, but Host is 127.0.0.1:8080");
    expect(fixture, "Host $http_host");
    // A foreign page whose name resolves to the proxy can set the field.
    request(fixture, format, "http://evil.example", base);
    expect_problem(fixture, "HTTP/1.1 403 ", "Origin: evil.example");
    request(fixture, format, "null", base);
    expect_problem(fixture, "HTTP/1.1 403 ", "Origin is null");
}

UNIT_TEST(page_of_a_refusal_has_no_markup_of_the_client_and_stays_below_a_path, set_up, tear_down)
{
    struct fixture *fixture = *state;
    request(fixture, "GET /a/b HTTP/1.1\r\nHost: <b>.example\r\nAccept: text/html\r\n\r\n");
    expect(fixture, "Host: ?b?.example");
    expect(fixture, "href=\"../style.css\"");
}

UNIT_TEST(no_site_gets_permission_to_send_own_fields, set_up_with_friend, tear_down)
{
    struct fixture *fixture = *state;
    request(fixture, "OPTIONS / HTTP/1.1\r\n" HOST "Origin: " FRIEND "\r\n"
                     "Access-Control-Request-Method: POST\r\n"
                     "Access-Control-Request-Headers: x-shoal-base\r\n\r\n");
    expect(fixture, "\r\n\r\n");
    assert_false(has(fixture, "access-control-allow-headers"));
}

UNIT_TEST(answers_and_refusals_restrict_the_browser, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const char *const hosts[] = {"localhost", "evil.example"};
    for (size_t i = 0; i < 2; i++) {
        request(fixture, "GET / HTTP/1.1\r\nHost: %s\r\nOrigin: " FRIEND "\r\n\r\n", hosts[i]);
        expect(fixture, "\r\n\r\n");
        expect(fixture, "content-security-policy: default-src 'none';");
        expect(fixture, "frame-ancestors 'none'\r\n");
        expect(fixture, "x-content-type-options: nosniff\r\n");
        expect(fixture, "referrer-policy: no-referrer\r\n");
        expect(fixture, "cross-origin-opener-policy: same-origin\r\n");
        expect(fixture, "cross-origin-resource-policy: same-origin\r\n");
        assert_false(has(fixture, "unsafe") || has(fixture, "access-control"));
    }
}

UNIT_TEST(configured_site_may_embed_and_read_without_cookies, set_up_with_friend, tear_down)
{
    struct fixture *fixture = *state;
    request(fixture, "GET / HTTP/1.1\r\n" HOST "Origin: " FRIEND "\r\n\r\n");
    expect(fixture, "[/ 0]");
    expect(fixture, "access-control-allow-origin: " FRIEND "\r\n");
    expect(fixture, "frame-ancestors " FRIEND "\r\n");
    expect(fixture, "vary: origin\r\n");
    assert_false(has(fixture, "x-frame-options") || has(fixture, "allow-credentials"));
    request(fixture, "GET / HTTP/1.1\r\n" HOST "Origin: https://evil.example\r\n\r\n");
    expect(fixture, "[/ 0]");
    assert_false(has(fixture, "access-control"));
}

UNIT_TEST(known_body_is_not_sent_again, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char etag[HTTP_ETAG_SIZE];
    request(fixture, "HEAD /a HTTP/1.0\r\n\r\n");
    expect_end(fixture);
    expect(fixture, "Content-Length: 6\r\n");
    expect(fixture, "etag: \"");
    assert_false(has(fixture, "[/a"));
    snprintf(etag, sizeof(etag), "%.34s", strstr(fixture->received, "etag: ") + 6);
    request(fixture, "GET /a HTTP/1.0\r\nIf-None-Match: \"x\", W/%s\r\n\r\n", etag);
    expect_end(fixture);
    expect(fixture, " 304 ");
    expect(fixture, etag);
    assert_false(has(fixture, "[/a"));
    request(fixture, "GET /b HTTP/1.0\r\nIf-None-Match: %s\r\n\r\n", etag);
    expect(fixture, "[/b 0]");
}

UNIT_TEST(client_that_waits_before_its_body_is_asked_for_it, set_up, tear_down)
{
    struct fixture *fixture = *state;
    request(fixture,
            "POST / HTTP/1.1\r\n" HOST "Expect: 100-continue\r\nContent-Length: 2\r\n\r\n");
    expect(fixture, "HTTP/1.1 100 ");
    write_raw(fixture, "{}", 2);
    expect(fixture, "[/ 2]");
}

UNIT_TEST(requests_may_come_byte_by_byte_or_many_at_once, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char text[64];
    request(fixture, "G");
    for (const char *at = "ET /slow HTTP/1.1\r\n" HOST "\r\n"; *at != '\0'; at++) {
        turn(fixture);
        write_raw(fixture, at, 1);
    }
    expect(fixture, "[/slow 0]");
    for (int i = 0; i <= 100; i++) { // the last ends the connection
        snprintf(text, sizeof(text), "GET /%d HTTP/1.%d\r\n" HOST "\r\n", i, i < 100);
        write_raw(fixture, text, strlen(text));
    }
    expect_end(fixture);
    const char *at = fixture->received;
    for (int i = 0; i <= 100 && at != nullptr; i++) {
        snprintf(text, sizeof(text), "[/%d 0]", i);
        at = strstr(at, text);
    }
    assert_non_null(at);
}

UNIT_TEST(junk_ends_the_connection, set_up, tear_down)
{
    struct fixture *fixture = *state;
    request(fixture, "\x16\x03\x01\x02\x01\xfc\x03\x03\r\n\r\n");
    expect_end(fixture);
    assert_false(has(fixture, " 200 "));
}

// The answer to the first request shows that the server has read the piece after it.
UNIT_TEST(request_that_is_cut_off_gets_no_answer, set_up, tear_down)
{
    static const char *const pieces[] = {"GET /cut HT", "GET /cut HTTP/1.1\r\n" HOST,
                                         "POST /cut HTTP/1.1\r\n" HOST
                                         "Content-Length: 5\r\n\r\nhel"};
    struct fixture *fixture = *state;
    for (size_t i = 0; i < sizeof(pieces) / sizeof(pieces[0]); i++) {
        request(fixture, "GET /whole HTTP/1.1\r\n" HOST "\r\n%s", pieces[i]);
        expect(fixture, "[/whole 0]");
        size_t size = fixture->size;
        assert_int_equal(shutdown(fixture->client, SHUT_WR), 0);
        expect_end(fixture);
        assert_int_equal(fixture->size, size);
    }
}

static void open_socket(struct fixture *fixture)
{
    size_t streams = fixture->streams;
    request(fixture, UPGRADE HOST KEY VERSION "Origin: http://localhost\r\n\r\n");
    expect(fixture, "sec-websocket-accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n");
    for (int i = 0; i < TURNS_MAX && fixture->streams == streams; i++)
        turn(fixture);
}

static void publish(const struct fixture *fixture)
{
    struct http_message *message = http_message_new("news", 1, "[42]", 4);
    http_server_publish(fixture->server, 1, message);
    http_message_unref(message);
}

// The frames of the client have the mask 0.
UNIT_TEST(web_socket_gets_messages_and_answers_ping_and_close, set_up, tear_down)
{
    struct fixture *fixture = *state;
    open_socket(fixture);
    publish(fixture);
    expect(fixture, "\x81\x04[42]");
    write_raw(fixture, "\x89\x82\0\0\0\0hi", 8);
    expect(fixture, "\x8a\x02hi");
    write_raw(fixture, "\x88\x82\0\0\0\0\x03\xe8", 8);
    expect(fixture, "\x88\x02");
    expect_end(fixture);
}

UNIT_TEST(web_socket_gets_a_close_frame_when_the_server_stops, set_up, tear_down)
{
    struct fixture *fixture = *state;
    open_socket(fixture);
    publish(fixture);
    expect(fixture, "[42]");
    http_server_close(fixture->server);
    fixture->server = nullptr;
    expect(fixture, "\x88\x02\x03\xe9");
    expect_end(fixture);
}

UNIT_TEST(web_socket_gets_a_close_frame_when_its_stream_is_ended, set_up, tear_down)
{
    struct fixture *fixture = *state;
    open_socket(fixture);
    publish(fixture);
    expect(fixture, "[42]");
    http_server_end(fixture->server, fixture->stream_ticket);
    expect(fixture, "\x88\x02\x03\xf0");
    expect_end(fixture);
}

UNIT_TEST(wrong_handshakes_get_no_web_socket, set_up, tear_down)
{
    struct fixture *fixture = *state;
    request(fixture, UPGRADE HOST KEY VERSION "Origin: https://evil.example\r\n\r\n");
    expect_problem(fixture, "HTTP/1.1 403 ", "Origin");
    request(fixture, UPGRADE KEY VERSION "Host: evil.example\r\n\r\n");
    expect_problem(fixture, "HTTP/1.1 403 ", "Host");
    request(fixture, UPGRADE HOST VERSION "Sec-WebSocket-Key: short\r\n\r\n");
    expect_problem(fixture, "HTTP/1.1 400 ", "16 bytes");
    request(fixture, UPGRADE HOST KEY "Sec-WebSocket-Version: 8\r\n\r\n");
    expect_problem(fixture, "HTTP/1.1 426 ", "version 13");
    expect(fixture, "upgrade: websocket\r\n"); // RFC 9110, 15.5.22
}

UNIT_TEST(web_socket_ends_for_a_wrong_frame_or_much_input, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const uint8_t frame[4008] = {0x81, 0xfe, 4000 >> 8, 4000 & 255};
    open_socket(fixture);
    write_raw(fixture, "\x81\x01x", 3); // without a mask
    expect(fixture, "\x88\x02");
    expect_end(fixture);
    open_socket(fixture);
    for (int i = 0; i < 100; i++)
        write_raw(fixture, frame, sizeof(frame));
    expect_end(fixture);
}

UNIT_TEST(input_after_the_request_of_a_stream_is_ignored, set_up, tear_down)
{
    struct fixture *fixture = *state;
    request(fixture, "GET /events HTTP/1.1\r\n" HOST "\r\n%020000d", 0);
    expect(fixture, "content-type: text/event-stream\r\n");
    expect(fixture, "retry: ");
    for (int i = 0; i < TURNS_MAX && fixture->streams == 0; i++)
        turn(fixture);
    publish(fixture);
    expect(fixture, "id: 1\nevent: news\ndata: [42]\n\n");
}
