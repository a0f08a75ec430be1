// Connections through a proxy that works, stalls or lies, and the rule for those that stay direct.
#include "node/io/net/proxy.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>
#include "node/io/net/resolve.h"
#include "node/io/net/udp.h"
#include "tests/support/simulated_time.h"
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"
#include "tests/unit/node/io/net/scripted_proxy.h"

#define HERE "socks5://127.0.0.1"

struct owner {
    struct net_loop *loop;
    bool closes_at_once;
    int connected, closed;
    char received[16], reason[256];
};

static void on_connected(void *context, struct net_connection *connection)
{
    struct owner *owner = context;
    owner->connected++;
    if (owner->closes_at_once)
        net_connection_close(connection);
    else
        net_connection_write(connection, "ping", 4);
}

static void on_received(void *context, struct net_connection *, const uint8_t *data, size_t size)
{
    struct owner *owner = context;
    assert_int_equal(owner->connected, 1);
    assert_true(strlen(owner->received) + size < sizeof(owner->received));
    memcpy(owner->received + strlen(owner->received), data, size);
}

static void on_closed(void *context, struct net_connection *, const char *reason)
{
    struct owner *owner = context;
    owner->closed++;
    snprintf(owner->reason, sizeof(owner->reason), "%s", reason);
    net_loop_stop(owner->loop);
}

static const struct net_connection_events events = {
    .connected = on_connected, .received = on_received, .closed = on_closed};

static struct net_connection *begin(struct owner *owner, const char *host)
{
    const struct net_connect_options options = {.host = host, .port = 0x1234};
    return net_connect(owner->loop, &options, &events, owner);
}

static struct owner dial(struct scripted_proxy *proxy, struct script script)
{
    struct owner owner = {.loop = proxy->loop};
    proxy->script = script;
    begin(&owner, "seed.localhost");
    net_loop_run(proxy->loop);
    assert_int_equal(owner.closed, 1);
    return owner;
}

static const struct net_proxy_view *view_of(struct scripted_proxy *proxy)
{
    return &net_loop_proxy(proxy->loop)->view;
}

static const struct script working = {{ANSWERS_LOGIN, ANSWER(REPLY_CONNECTED), ANSWER("")}};

UNIT_TEST(name_and_login_reach_the_proxy_as_they_are, scripted_proxy_set_up,
          scripted_proxy_tear_down)
{
    struct scripted_proxy *proxy = *state;
    scripted_proxy_use(proxy, "socks5://ana:p%40ss@127.0.0.1");
    assert_int_equal(view_of(proxy)->state, NET_PROXY_UNTRIED);
    assert_int_equal(dial(proxy, working).connected, 1);
    assert_message(proxy, 0, "\5\2\0\2");
    assert_message(proxy, 1, "\1\3ana\4p@ss");
    assert_message(proxy, 2, "\5\1\0\3\16seed.localhost\x12\x34");
    assert_message(proxy, 3, "ping");
    assert_int_equal(view_of(proxy)->state, NET_PROXY_UP);
    assert_null(strstr(view_of(proxy)->name, "ana"));
}

UNIT_TEST(each_connection_has_a_login_of_its_own, scripted_proxy_set_up, scripted_proxy_tear_down)
{
    struct scripted_proxy *proxy = *state;
    uint8_t first[64];
    scripted_proxy_use(proxy, HERE);
    dial(proxy, working);
    memcpy(first, proxy->messages[1].bytes, sizeof(first));
    dial(proxy, working);
    assert_memory_not_equal(first, proxy->messages[1].bytes, sizeof(first));
}

UNIT_TEST(target_bytes_follow_a_reply_of_any_form_in_any_pieces, scripted_proxy_set_up,
          scripted_proxy_tear_down)
{
    static const struct script scripts[] = {
        {{ANSWERS_LOGIN, ANSWER(REPLY_CONNECTED "hello")}},
        {{ANSWER("\5\0"), ANSWER("\5\0\0\4"
                                 "0123456789abcdef"
                                 "\0\0hello")}},
        {{ANSWER("\5\2"), ANSWER("\5\0"), ANSWER("\5\0\0\3\3tor\0\0hello")}},
        {{ANSWER("\5\0"), ANSWER("\5\0\0\3\0\0\0hello")}},
    };
    struct scripted_proxy *proxy = *state;
    scripted_proxy_use(proxy, HERE);
    for (size_t i = 0; i < 2 * sizeof(scripts) / sizeof(scripts[0]); i++) {
        struct owner owner = {.loop = proxy->loop};
        proxy->script = scripts[i / 2];
        proxy->is_slow = i % 2 == 1;
        struct net_connection *connection = begin(&owner, "::1");
        while (strlen(owner.received) < 5 && owner.closed == 0)
            test_loop_run_for(proxy->loop, 1);
        assert_string_equal(owner.received, "hello");
        net_connection_reset(connection);
        net_loop_run(proxy->loop);
    }
}

UNIT_TEST(owner_that_closes_gets_only_the_last_event, scripted_proxy_set_up,
          scripted_proxy_tear_down)
{
    struct scripted_proxy *proxy = *state;
    struct owner owner = {.loop = proxy->loop, .closes_at_once = true};
    scripted_proxy_use(proxy, HERE);
    proxy->script = (struct script){{ANSWERS_LOGIN, ANSWER(REPLY_CONNECTED "hello")}};
    begin(&owner, "127.0.0.1");
    net_loop_run(proxy->loop);
    assert_string_equal(owner.received, "");

    // An end within the handshake is no failure of the proxy or of the target.
    for (size_t messages = 0; messages <= 3; messages++) {
        owner = (struct owner){.loop = proxy->loop};
        proxy->messages_count = 0;
        proxy->script = (struct script){{ANSWERS_LOGIN}};
        struct net_connection *connection = begin(&owner, "127.0.0.1");
        while (proxy->messages_count < messages)
            test_loop_run_for(proxy->loop, 0);
        net_connection_close(connection);
        net_loop_run(proxy->loop);
        assert_true(owner.closed == 1 && owner.connected == 0);
        assert_int_equal(view_of(proxy)->state, NET_PROXY_UP);
        assert_int_equal(view_of(proxy)->unreached_count, 0);
    }
}

// The configuration replaces this name, but it is the only one that needs no name server.
UNIT_TEST(proxy_may_have_a_name, scripted_proxy_set_up, scripted_proxy_tear_down)
{
    struct scripted_proxy *proxy = *state;
    struct owner owner = {.loop = proxy->loop};
    scripted_proxy_use(proxy, HERE);
    snprintf(net_loop_proxy(proxy->loop)->url.host, CONFIG_HOST_SIZE, "localhost");
    net_connection_close(begin(&owner, "127.0.0.1")); // during the look-up
    net_loop_run(proxy->loop);
    assert_int_equal(owner.closed, 1);
    assert_int_equal(dial(proxy, working).connected, 1);
    assert_int_equal(proxy->connections_count, 1);
}

UNIT_TEST(only_daemons_and_own_private_hosts_stay_direct, scripted_proxy_set_up,
          scripted_proxy_tear_down)
{
    static const char *const private[] = {"127.0.0.1", "::1",        "192.168.1.5",
                                          "fd00::5",   "100.64.0.9", "nas",
                                          "localhost", "ntfy.LAN",   "nas.local"};
    static const char *const public[] = {"203.0.113.7",  "2001:db8::7",  "::ffff:203.0.113.7",
                                         "ntfy.example", "lan.example",  "10.0.0.1.example",
                                         "3405803783",   "nas.a.ts.net", ""};
    struct scripted_proxy *proxy = *state;
    struct net_loop *loop = proxy->loop;
    assert_null(net_proxy_find(loop, NET_PARTY_STRANGER, public[0]));
    scripted_proxy_use(proxy, HERE);
    for (size_t i = 0; i < sizeof(private) / sizeof(private[0]); i++) {
        assert_non_null(net_proxy_find(loop, NET_PARTY_STRANGER, private[i]));
        assert_null(net_proxy_find(loop, NET_PARTY_OWN, private[i]));
    }
    for (size_t i = 0; i < sizeof(public) / sizeof(public[0]); i++) {
        assert_non_null(net_proxy_find(loop, NET_PARTY_OWN, public[i]));
        assert_null(net_proxy_find(loop, NET_PARTY_DAEMON, public[i]));
    }
    assert_non_null(net_proxy_find(loop, NET_PARTY_OWN, "abc.onion"));
    assert_non_null(net_proxy_find(loop, NET_PARTY_DAEMON, "abc.ONION."));
}

UNIT_TEST(loop_with_a_proxy_has_no_datagrams_and_no_look_ups, scripted_proxy_set_up,
          scripted_proxy_tear_down)
{
    struct scripted_proxy *proxy = *state;
    struct error error;
    scripted_proxy_use(proxy, HERE);
    assert_null(net_udp_open(proxy->loop, "127.0.0.1:0", nullptr, nullptr, &error));
    assert_null(net_resolve_begin(proxy->loop, "localhost", 1, nullptr, nullptr));
}

// last: it replaces the clock
UNIT_TEST(failure_is_that_of_the_proxy_or_of_the_target, scripted_proxy_set_up,
          scripted_proxy_tear_down)
{
    static const struct {
        struct script script;
        enum net_proxy_state state;
        int64_t seconds;
        const char *reason;
    } cases[] = {
        {{{ANSWER("")}}, NET_PROXY_DOWN, 0, "is not usable: closed by the peer"},
        {{{ANSWER("\5")}}, NET_PROXY_DOWN, 10, "is not usable: no answer in time"},
        {{{ANSWER("HTTP/1.0 501")}}, NET_PROXY_NOT_SOCKS, 0, "is not usable: its answer is not"},
        {{{ANSWER("\4\0")}}, NET_PROXY_NOT_SOCKS, 0, "is not usable: its answer is not"},
        {{{ANSWER("\5\1")}}, NET_PROXY_NOT_SOCKS, 0, "is not usable: its answer is not"},
        {{{ANSWER("\5\xff")}}, NET_PROXY_LOGIN_REFUSED, 0, "it needs a user and password"},
        {{{ANSWER("\5\2"), ANSWER("\1\1")}}, NET_PROXY_LOGIN_REFUSED, 0, "it needs a user"},
        {{{ANSWERS_LOGIN, ANSWER("\5\5")}}, NET_PROXY_UP, 0, "cannot connect: connection refused"},
        {{{ANSWERS_LOGIN, ANSWER("\5\xf2")}}, NET_PROXY_UP, 0, "cannot connect: the onion service"},
        {{{ANSWERS_LOGIN, ANSWER("\5\x09")}}, NET_PROXY_UP, 0, "cannot connect: unknown error"},
        {{{ANSWERS_LOGIN, ANSWER("\5\0\0\2\0")}}, NET_PROXY_UP, 0, "cannot connect: its answer"},
        {{{ANSWERS_LOGIN, ANSWER("\5\0\0\3\xffx")}}, NET_PROXY_UP, 30, "cannot connect: no answer"},
        {{{ANSWERS_LOGIN, ANSWER("")}}, NET_PROXY_UP, 0, "cannot connect: closed by the peer"},
    };
    struct scripted_proxy *proxy = *state;
    simulated_time_start();
    scripted_proxy_use(proxy, HERE);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        net_loop_renew_now(proxy->loop);
        int64_t start_ms = net_loop_now(proxy->loop).mono.ms;
        struct owner owner = dial(proxy, cases[i].script);
        if (strstr(owner.reason, cases[i].reason) == nullptr)
            fail_msg("case %zu: %s", i, owner.reason);
        assert_int_equal(owner.connected, 0);
        assert_int_equal(view_of(proxy)->state, cases[i].state);
        assert_int_equal((net_loop_now(proxy->loop).mono.ms - start_ms) / 1000, cases[i].seconds);
    }
    assert_int_equal(view_of(proxy)->unreached_count, 6);
    dial(proxy, working);
    assert_int_equal(view_of(proxy)->unreached_count, 0);
    scripted_proxy_stop(proxy);
    const struct owner refused = dial(proxy, working);
    assert_non_null(strstr(refused.reason, "is not usable: "));
    assert_non_null(strstr(refused.reason, uv_strerror(UV_ECONNREFUSED)));
    assert_int_equal(view_of(proxy)->state, NET_PROXY_DOWN);
}
