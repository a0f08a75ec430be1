// Requests, streams and mails of libcurl on a loop with a proxy. All hosts are this machine, so a
// connection that went around the proxy would reach nothing else.
#include "node/io/http/client_route.h"
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/io/http/client_stream.h"
#include "node/io/http/client.h"
#include "node/io/http/mail.h"
#include "node/io/net/lane.h"
#include "node/io/net/resolve.h"
#include "tests/support/unit.h"
#include "tests/unit/node/io/net/scripted_proxy.h"

#define HERE       "socks5://127.0.0.1"
#define TIMEOUT_MS 60000
#define REDIRECT                                                                                   \
    "HTTP/1.1 302 Found\r\nLocation: http://127.0.0.1:1/\r\nContent-Length: 0\r\n"                 \
    "Connection: close\r\n\r\n"

struct outcome {
    struct net_loop *loop;
    enum http_result result;
    int status;
    char text[256];
};

static void on_answered(void *context, const struct http_answer *answer)
{
    struct outcome *outcome = context;
    outcome->result = answer->result;
    outcome->status = answer->status;
    snprintf(outcome->text, sizeof(outcome->text), "%s", answer->detail);
    net_loop_stop(outcome->loop);
}

static struct outcome request(struct scripted_proxy *proxy, enum net_party party, const char *url)
{
    struct outcome outcome = {.loop = proxy->loop};
    struct http_client *client = http_client_new(proxy->loop);
    const struct http_call call = {.url = url,
                                   .party = party,
                                   .timeout_ms = TIMEOUT_MS,
                                   .answered = on_answered,
                                   .context = &outcome};
    assert_non_null(http_client_start(client, &call));
    net_loop_run(proxy->loop);
    http_client_free(client);
    return outcome;
}

UNIT_TEST(request_uses_the_proxy_whatever_the_environment_says, scripted_proxy_set_up,
          scripted_proxy_tear_down)
{
    struct scripted_proxy *proxy = *state;
    scripted_proxy_use(proxy, "socks5://ana:p%40:/s@127.0.0.1");
    proxy->script = (struct script){{ANSWERS_LOGIN, ANSWER(REPLY_CONNECTED), ANSWER(REDIRECT)}};
    assert_int_equal(request(proxy, NET_PARTY_OWN, "http://hook.localhost/").status, 302);
    assert_message(proxy, 1, "\1\3ana\5p@:/s");
    assert_message(proxy, 2, "\5\1\0\3\16hook.localhost\0\x50");
    assert_int_equal(proxy->connections_count, 1);
}

// The proxy's port stands for the server.
UNIT_TEST(daemon_and_private_receiver_are_asked_directly, scripted_proxy_set_up,
          scripted_proxy_tear_down)
{
    struct scripted_proxy *proxy = *state;
    char url[64];
    scripted_proxy_use(proxy, HERE);
    proxy->script = (struct script){{ANSWER(REDIRECT)}};
    snprintf(url, sizeof(url), "http://localhost:%u/", (unsigned)proxy->port);
    assert_int_equal(request(proxy, NET_PARTY_OWN, url).status, 302);
    assert_int_equal(request(proxy, NET_PARTY_STRANGER, url).result, HTTP_PROXY_FAILED);
    snprintf(url, sizeof(url), "http://daemon.localhost:%u/", (unsigned)proxy->port);
    assert_int_equal(request(proxy, NET_PARTY_DAEMON, url).status, 302);
}

UNIT_TEST(failed_request_names_the_proxy_or_the_target, scripted_proxy_set_up,
          scripted_proxy_tear_down)
{
    struct scripted_proxy *proxy = *state;
    const char *url = "http://hook.localhost:1/";
    scripted_proxy_use(proxy, HERE);
    proxy->script = (struct script){{ANSWERS_LOGIN, ANSWER("\5\2\0\1\0\0\0\0\0\0")}};
    assert_string_equal(request(proxy, NET_PARTY_OWN, url).text,
                        "the proxy cannot connect: its rules forbid this address or port");
    proxy->script = (struct script){{ANSWER("\5\2"), ANSWER("\1\1")}};
    assert_non_null(
        strstr(request(proxy, NET_PARTY_OWN, url).text, "usable: it refuses the login"));
    scripted_proxy_stop(proxy);
    assert_non_null(strstr(request(proxy, NET_PARTY_OWN, url).text, "usable: connection refused"));
}

static struct client_route route_of(struct scripted_proxy *proxy, const char *url)
{
    struct client_route route;
    client_route_find(proxy->loop, NET_PARTY_OWN, url, &route);
    return route;
}

UNIT_TEST(route_follows_the_host_that_libcurl_reads, scripted_proxy_set_up,
          scripted_proxy_tear_down)
{
    static const char *const public[] = {"http://0xcb007107/", "http://127.0.0.1@hook.example/",
                                         "http://hook.example#@nas/", "smtp://[2001:db8::7]",
                                         "/usr/local/bin/notify"};
    struct scripted_proxy *proxy = *state;
    assert_int_equal(route_of(proxy, public[0]).way, CLIENT_WAY_DIRECT);
    scripted_proxy_use(proxy, HERE);
    for (size_t i = 0; i < sizeof(public) / sizeof(public[0]); i++)
        assert_int_equal(route_of(proxy, public[i]).way, CLIENT_WAY_PROXY);
    assert_int_equal(route_of(proxy, "smtps://[fd00::5]:465").way, CLIENT_WAY_PRIVATE);
    const struct client_route one = route_of(proxy, "http://a.example/1");
    const struct client_route same = route_of(proxy, "https://a.example/2");
    const struct client_route other = route_of(proxy, "http://b.example/1");
    assert_string_equal(one.proxy_url, same.proxy_url);
    assert_string_not_equal(one.proxy_url, other.proxy_url);
    assert_int_equal(client_route_limit_ms(&one, 1), 1 + NET_PROXY_EXTRA_MS);
}

static void on_stream_closed(void *context, const char *reason)
{
    struct outcome *outcome = context;
    snprintf(outcome->text, sizeof(outcome->text), "%s", reason);
    net_loop_stop(outcome->loop);
}

static struct outcome open_stream(struct scripted_proxy *proxy, const char *host)
{
    struct outcome outcome = {.loop = proxy->loop};
    const struct client_stream_events events = {.closed = on_stream_closed};
    const struct client_stream_options options = {host, 1, true, TIMEOUT_MS};
    struct client_stream *stream = client_stream_open(proxy->loop, &options, &events, &outcome);
    net_loop_run(proxy->loop);
    client_stream_close(stream);
    return outcome;
}

UNIT_TEST(stream_to_a_private_pool_has_its_tls_inside_the_proxy, scripted_proxy_set_up,
          scripted_proxy_tear_down)
{
    struct scripted_proxy *proxy = *state;
    scripted_proxy_use(proxy, HERE);
    proxy->script = (struct script){{ANSWERS_LOGIN, ANSWER(REPLY_CONNECTED), ANSWER("")}};
    open_stream(proxy, "localhost");
    assert_message(proxy, 2, "\5\1\0\3\11localhost\0\1");
    assert_int_equal(proxy->messages[3].bytes[0], 22); // a handshake of TLS
    scripted_proxy_stop(proxy);
    assert_non_null(
        strstr(open_stream(proxy, "localhost").text, "is not usable: connection refused"));
}

struct mailing {
    struct mail mail;
    struct mail_answer answer;
};

static void run_mail(void *data, struct net_call *)
{
    struct mailing *mailing = data;
    mailing->answer = mail_send(&mailing->mail);
}

static void on_mailed(void *context, void *)
{
    net_loop_stop(context);
}

static struct mail_answer send_mail(struct scripted_proxy *proxy, const char *url,
                                    struct client_route route)
{
    static const atomic_bool is_cancelled;
    struct mailing mailing = {.mail = {.url = url,
                                       .route = route,
                                       .user = "",
                                       .from = "a@example.org",
                                       .to = "b@example.org",
                                       .timeout_ms = TIMEOUT_MS,
                                       .is_cancelled = &is_cancelled}};
    struct net_lane *lane =
        net_lane_new(&(struct net_lane_options){.loop = proxy->loop, .load_max = 1});
    const struct net_task task = {
        .run = run_mail, .done = on_mailed, .context = proxy->loop, .data = &mailing};
    assert_true(net_lane_submit(lane, &task));
    net_loop_run(proxy->loop);
    (void)net_lane_free(lane, NET_LANE_FOREVER);
    return mailing.answer;
}

UNIT_TEST(mail_uses_the_proxy, scripted_proxy_set_up, scripted_proxy_tear_down)
{
    struct scripted_proxy *proxy = *state;
    const char *url = "smtp://mail.localhost:1";
    scripted_proxy_use(proxy, HERE);
    proxy->script =
        (struct script){{ANSWERS_LOGIN, ANSWER(REPLY_CONNECTED "220 hi\r\n"), ANSWER("")}};
    send_mail(proxy, url, route_of(proxy, url));
    assert_message(proxy, 2, "\5\1\0\3\16mail.localhost\0\1");
    assert_message(proxy, 3, "EHLO localhost\r\n");
    scripted_proxy_stop(proxy);
    assert_non_null(strstr(send_mail(proxy, url, route_of(proxy, url)).text, "is not usable"));
}

// 0.0.0.0 stands for the public address of a name: it is not private, but leads to this machine.
UNIT_TEST(private_route_dials_no_other_address, scripted_proxy_set_up, scripted_proxy_tear_down)
{
    struct scripted_proxy *proxy = *state;
    char url[64];
    proxy->script = (struct script){{ANSWER("")}};
    snprintf(url, sizeof(url), "smtps://0.0.0.0:%u", (unsigned)proxy->port);
    const struct client_route private = {.way = CLIENT_WAY_PRIVATE};
    assert_non_null(strstr(send_mail(proxy, url, private).text, "has no private address"));
    assert_int_equal(proxy->connections_count, 0);
    send_mail(proxy, url, (struct client_route){.way = CLIENT_WAY_DIRECT});
    assert_int_equal(proxy->connections_count, 1);
    scripted_proxy_stop(proxy);
    snprintf(url, sizeof(url), "smtps://localhost:%u", (unsigned)proxy->port);
    assert_null(strstr(send_mail(proxy, url, private).text, "has no private address"));
}

static atomic_uint *lookups_count(void)
{
    static atomic_uint count;
    return &count;
}

// Replaces the resolver for libcurl and libuv. libcurl needs none for localhost. The parameter
// names in the system header are reserved.
// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
int getaddrinfo(const char *, const char *, const struct addrinfo *, struct addrinfo **result)
{
    *result = nullptr;
    ++*lookups_count();
    return EAI_NONAME;
}

static void on_dial_closed(void *context, struct net_connection *, const char *)
{
    net_loop_stop(context);
}

UNIT_TEST(onion_address_without_a_proxy_is_not_looked_up, scripted_proxy_set_up,
          scripted_proxy_tear_down)
{
    static const char *const hosts[] = {"abc.onion", "www.ABC.Onion.", "abc.%6fnion"};
    static const struct net_connection_events events = {.closed = on_dial_closed};
    struct scripted_proxy *proxy = *state;
    char url[64];
    *lookups_count() = 0;
    for (size_t i = 0; i < sizeof(hosts) / sizeof(hosts[0]); i++) {
        snprintf(url, sizeof(url), "http://%s/", hosts[i]);
        assert_string_equal(request(proxy, NET_PARTY_DAEMON, url).text, PROXY_ONION);
        assert_int_equal(request(proxy, NET_PARTY_OWN, url).result, HTTP_PROXY_FAILED);
        assert_string_equal(open_stream(proxy, hosts[i]).text, PROXY_ONION);
        snprintf(url, sizeof(url), "smtp://%s", hosts[i]);
        assert_string_equal(send_mail(proxy, url, route_of(proxy, url)).text, PROXY_ONION);
    }
    assert_null(net_resolve_begin(proxy->loop, hosts[1], 1, nullptr, nullptr));
    const struct net_connect_options to = {.host = hosts[1], .port = 1, .party = NET_PARTY_DAEMON};
    net_connect(proxy->loop, &to, &events, proxy->loop);
    net_loop_run(proxy->loop);
    assert_int_equal(*lookups_count(), 0);

    assert_int_equal(request(proxy, NET_PARTY_OWN, "http://a.onion.test/").result,
                     HTTP_NAME_UNKNOWN);
    assert_true(*lookups_count() > 0);
}

int main(void)
{
    setenv("no_proxy", "*", 1);
    setenv("NO_PROXY", "*", 1);
    setenv("ALL_PROXY", "socks5://127.0.0.1:1", 1);
    return unit_run("tests", nullptr);
}
