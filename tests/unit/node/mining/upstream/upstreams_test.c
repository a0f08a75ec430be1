// Logins and connections to other pools, with small pools on the same loop.
#include "node/mining/upstream/upstreams.h"
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include "node/io/net/tcp.h"
#include "tests/support/test_loop.h"
#include "tests/unit/stratum/rig.h"

#define LIMIT_MS   120000
#define POOLS_MAX  3
#define CLIENTS    64
#define SCRIPT     "00140102030405060708090a0b0c0d0e0f1011121314"
#define ANA        RIG_ADDRESS
#define BOB        RIG_OTHER_ADDRESS
#define LINE(text) text "\n"

struct mock {
    struct world *world;
    struct net_listener *listener; // NULL: its port is closed
    uint16_t port;
    const char *refuses; // part of the user names that it refuses
    const char *trailer; // lines that arrive together with its first job
    unsigned extranonce2_size;
    struct net_connection *clients[CLIENTS];
    size_t count; // of clients
    char received[65536];
};

struct world {
    struct net_loop *loop;
    struct env env;
    struct config config;
    struct mock mocks[POOLS_MAX];
    struct upstreams *upstreams;
    struct rig *rig;     // the engine, and its miners
    uint64_t miner;      // that the loop runs for
    size_t pool;         // until the miner works for this one
    size_t first_count;  // and the first mock has had so many clients
    bool has_node;       // the third mock is a node of the same pool
    unsigned nodes_away; // so many nodes are found before it, on the port of the first mock
};

static void reply(struct mock *mock, struct net_connection *connection, const char *text)
{
    (void)mock;
    net_connection_write(connection, text, strlen(text));
}

static void log_in(struct mock *mock, struct net_connection *connection, const char *text)
{
    if (mock->refuses != NULL && strstr(text, mock->refuses) != NULL) {
        reply(mock, connection, LINE("{\"id\":3,\"result\":false,\"error\":\"No such user\"}"));
        return;
    }
    char lines[1024];
    snprintf(lines, sizeof(lines), "%s%s",
             LINE("{\"id\":3,\"result\":true,\"error\":null}")
                 LINE("{\"id\":null,\"method\":\"mining.set_difficulty\",\"params\":[8]}")
                     LINE("{\"id\":null,\"method\":\"mining.notify\",\"params\":[\"1\","
                          "\"0000000000000000000000000000000000000000000000000000000000000001\","
                          "\"01\",\"" SCRIPT "00000000\",[],\"20000000\",\"1d00ffff\",\"504e86b9\","
                          "true]}"),
             mock->trailer);
    reply(mock, connection, lines);
}

static void on_mock_received(void *context, struct net_connection *connection, const uint8_t *data,
                             size_t size)
{
    struct mock *mock = context;
    char text[4096];
    assert_true(size < sizeof(text));
    memcpy(text, data, size);
    text[size] = '\0';
    size_t used = strlen(mock->received);
    snprintf(mock->received + used, sizeof(mock->received) - used, "%s", text);
    if (strstr(text, "mining.subscribe") != NULL) {
        char answer[128];
        reply(mock, connection, LINE("{\"id\":1,\"result\":null,\"error\":\"No rolling\"}"));
        snprintf(answer, sizeof(answer),
                 LINE("{\"id\":2,\"result\":[[],\"0%u\",%u],\"error\":null}"),
                 (unsigned)(mock - mock->world->mocks), mock->extranonce2_size);
        reply(mock, connection, answer);
    }
    if (strstr(text, "mining.authorize") != NULL)
        log_in(mock, connection, text);
}

static void on_mock_closed(void *context, struct net_connection *connection, const char *reason)
{
    struct mock *mock = context;
    (void)reason;
    for (size_t i = 0; i < CLIENTS; i++) {
        if (mock->clients[i] == connection)
            mock->clients[i] = NULL;
    }
}

static const struct net_connection_events mock_events = {.received = on_mock_received,
                                                         .closed = on_mock_closed};

static void on_accepted(void *context, struct net_connection *connection)
{
    struct mock *mock = context;
    assert_true(mock->count < CLIENTS);
    mock->clients[mock->count++] = connection;
    net_connection_begin(connection, &mock_events, mock);
}

static void open_mock(struct world *world, size_t i)
{
    struct error error;
    struct mock *mock = &world->mocks[i];
    const struct net_listen_options options = {
        .address = "127.0.0.1:0", .accepted = on_accepted, .context = mock, .log = world->env.log};
    mock->world = world;
    mock->extranonce2_size = 8;
    mock->trailer = "";
    mock->listener = net_listener_open(world->loop, &options, &error);
    assert_non_null(mock->listener);
    mock->port = net_listener_port(mock->listener);
}

static void close_mock(struct mock *mock)
{
    if (mock->listener != NULL)
        net_listener_close(mock->listener);
    mock->listener = NULL;
    for (size_t i = 0; i < CLIENTS; i++) {
        if (mock->clients[i] != NULL)
            net_connection_reset(mock->clients[i]);
    }
}

static void on_changed(void *context)
{
    (void)context;
}

static bool find_node(void *context, char *host, uint16_t *port)
{
    struct world *world = context;
    bool is_away = world->nodes_away > 0;
    world->nodes_away -= is_away ? 1 : 0;
    snprintf(host, 46, "127.0.0.1");
    *port = world->mocks[is_away ? 0 : 2].port;
    return world->has_node;
}

static bool is_done(struct world *world)
{
    struct upstreams_view view;
    upstreams_take_miners(world->upstreams, CLIENTS);
    upstreams_view(world->upstreams, &view);
    struct stratum_session_view miner = rig_view(world->rig, world->miner);
    const char *url = upstreams_url_of(world->upstreams, &miner);
    return url != NULL && url == view.pools[world->pool].url &&
           world->mocks[0].count >= world->first_count;
}

static void on_turn(void *context, struct now now)
{
    struct world *world = context;
    world->rig->now = now;
    if (is_done(world))
        net_loop_stop(world->loop);
}

// Runs until the miner works for the pool at this place of the configuration.
static void await_work(struct world *world, uint64_t miner, size_t pool)
{
    world->miner = miner;
    world->pool = pool;
    if (!is_done(world))
        net_loop_run(world->loop);
}

static void set_urls(struct world *world, size_t count)
{
    world->config.upstream_url.count = count;
    for (size_t i = 0; i < count; i++)
        snprintf(world->config.upstream_url.items[i], CONFIG_TEXT_SIZE, "127.0.0.1:%u",
                 (unsigned)world->mocks[i].port);
}

static int set_up(void **state)
{
    struct world *world = calloc(1, sizeof(*world));
    world->loop = test_loop_new(LIMIT_MS);
    assert_true(net_env_init(&world->env, log_new_silent()));
    net_loop_each_turn(world->loop, on_turn, world);
    for (size_t i = 0; i < POOLS_MAX; i++)
        open_mock(world, i);
    set_urls(world, POOLS_MAX);
    snprintf(world->config.upstream_user, sizeof(world->config.upstream_user),
             "{address}.{worker}");
    world->config.stratum_version_mask = 0x1fffe000;
    world->rig = rig_new("regtest");
    world->rig->now = net_loop_now(world->loop);
    rig_start(world->rig);
    stratum_hold(world->rig->stratum, "no daemon", world->rig->now);
    const struct upstreams_options options = {.loop = world->loop,
                                              .env = &world->env,
                                              .config = &world->config,
                                              .stratum = world->rig->stratum,
                                              .pow = POW_SHA256D,
                                              .find_node = find_node,
                                              .find_context = world};
    world->upstreams = upstreams_new(&options, on_changed, NULL);
    *state = world;
    return world->upstreams == NULL;
}

static int tear_down(void **state)
{
    struct world *world = *state;
    upstreams_free(world->upstreams);
    rig_free(world->rig);
    for (size_t i = 0; i < POOLS_MAX; i++)
        close_mock(&world->mocks[i]);
    test_loop_free(world->loop);
    log_free(world->env.log);
    free(world);
    return 0;
}

static uint64_t open_miner_at(struct world *world, const char *user, const char *address)
{
    char line[256];
    uint64_t session = rig_connect(world->rig, address);
    rig_send(world->rig, session, "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[]}");
    rig_send(world->rig, session, "{\"id\":2,\"method\":\"mining.extranonce.subscribe\"}");
    snprintf(line, sizeof(line), "{\"id\":3,\"method\":\"mining.authorize\",\"params\":[\"%s\"]}",
             user);
    rig_send(world->rig, session, line);
    assert_false(upstreams_take_miners(world->upstreams, CLIENTS));
    return session;
}

static uint64_t open_miner(struct world *world, const char *user)
{
    return open_miner_at(world, user, "192.0.2.7");
}

static bool share_a_login(struct world *world, uint64_t a, uint64_t b)
{
    const struct stratum_feed *feed = rig_view(world->rig, a).feed;
    assert_non_null(feed);
    return feed == rig_view(world->rig, b).feed;
}

static void set_user(struct world *world, const char *pattern)
{
    snprintf(world->config.upstream_user, sizeof(world->config.upstream_user), "%s", pattern);
    assert_true(upstreams_configure(world->upstreams, &world->config));
}

static void prefer_own_pool(struct world *world)
{
    snprintf(world->config.upstream_url.items[0], CONFIG_TEXT_SIZE, "pool");
    assert_true(upstreams_configure(world->upstreams, &world->config));
}

static void third_pool_takes_over_from_two_that_are_down(void **state)
{
    struct world *world = *state;
    struct upstreams_view view;
    close_mock(&world->mocks[0]);
    close_mock(&world->mocks[1]);
    await_work(world, open_miner(world, ANA), 2);
    upstreams_view(world->upstreams, &view);
    assert_true(view.pools[2].is_current);
    assert_string_not_equal(view.pools[0].error, "");
    assert_non_null(strstr(world->mocks[2].received, "[\"" ANA "\",")); // without a dot
}

static void next_pool_takes_over_from_one_that_ends_the_connection(void **state)
{
    struct world *world = *state;
    uint64_t miner = open_miner(world, ANA ".rig");
    await_work(world, miner, 0);
    close_mock(&world->mocks[0]);
    await_work(world, miner, 1);
    assert_int_equal(rig_count(rig_take(world->rig, miner), ":\"mining.notify"), 2);
}

static void only_the_refused_miner_changes_the_pool(void **state)
{
    struct world *world = *state;
    world->mocks[0].refuses = ANA;
    uint64_t refused = open_miner(world, ANA ".rig"), other = open_miner(world, BOB ".rig");
    await_work(world, refused, 1);
    await_work(world, other, 0);
    assert_int_equal(world->mocks[1].count, 1);
}

static void many_workers_of_one_address_share_logins(void **state)
{
    struct world *world = *state;
    uint64_t miners[20], same = open_miner(world, BOB ".rig");
    size_t count = 0;
    for (size_t i = 0; i < 20; i++) {
        char user[80];
        snprintf(user, sizeof(user), ANA ".rig%zu", i);
        miners[i] = open_miner(world, user);
        bool is_new = true;
        for (size_t k = 0; k < i; k++)
            is_new = is_new && !share_a_login(world, miners[k], miners[i]);
        count += is_new;
    }
    assert_int_equal(count, 8);
    assert_true(share_a_login(world, open_miner(world, BOB ".rig"), same));
}

// One byte has 256 values, and the engine counts connections.
static void miners_with_the_same_short_extranonce_get_different_connections(void **state)
{
    struct world *world = *state;
    world->mocks[0].extranonce2_size = 4;
    uint64_t first = open_miner(world, ANA ".rig");
    for (size_t i = 1; i < 256; i++) {
        char address[32];
        snprintf(address, sizeof(address), "198.51.100.%zu", i);
        rig_connect(world->rig, address);
    }
    uint64_t twin = open_miner(world, ANA ".rig");
    assert_true(share_a_login(world, first, twin)); // the pool's size is not known yet
    await_work(world, first, 0);
    await_work(world, twin, 0);
    assert_false(share_a_login(world, first, twin));
    assert_int_equal(world->mocks[0].count, 2);
}

// Miners with different options cannot share a login.
static void miner_beyond_the_limit_of_logins_is_disconnected(void **state)
{
    struct world *world = *state;
    struct upstreams_view view;
    uint64_t last = 0;
    for (unsigned i = 0; i <= 1024; i++) {
        char user[128], address[32];
        snprintf(user, sizeof(user), "%s.rig%u+solo=%u", i % 2 == 0 ? ANA : BOB, i,
                 1 + i / 2 % 100);
        snprintf(address, sizeof(address), "198.51.100.%u", i % 256);
        last = open_miner_at(world, user, address);
    }
    upstreams_view(world->upstreams, &view);
    assert_int_equal(view.miners, 1024);
    rig_assert_closed(world->rig, last, STRATUM_CLOSE_OPERATOR);
}

static void pool_without_room_for_any_miner_is_passed_over(void **state)
{
    struct world *world = *state;
    world->mocks[0].extranonce2_size = 1;
    await_work(world, open_miner(world, ANA ".rig"), 1);
    assert_int_equal(world->mocks[0].count, 1);
}

// The node closes the connection at the job, while the rest of those bytes is still to be read.
static void lines_behind_an_unsuitable_job_have_no_effect(void **state)
{
    struct world *world = *state;
    struct upstreams_view view;
    world->mocks[0].extranonce2_size = 1;
    world->mocks[0].trailer = LINE("{\"method\":\"client.reconnect\"}") LINE("nonsense");
    await_work(world, open_miner(world, ANA ".rig"), 1);
    upstreams_view(world->upstreams, &view);
    assert_string_equal(view.pools[0].error, "");
}

static void node_that_sends_its_miners_away_is_replaced_by_another(void **state)
{
    struct world *world = *state;
    world->has_node = true;
    prefer_own_pool(world);
    uint64_t miner = open_miner(world, ANA ".rig");
    await_work(world, miner, 0);
    world->nodes_away = 1;
    world->first_count = 1;
    reply(&world->mocks[2], world->mocks[2].clients[0], LINE("{\"method\":\"client.reconnect\"}"));
    await_work(world, miner, 0);
    assert_int_equal(world->mocks[2].count, 1);
}

static void new_configuration_connects_to_the_new_pools(void **state)
{
    struct world *world = *state;
    uint64_t miner = open_miner(world, ANA ".rig");
    await_work(world, miner, 0);
    assert_false(upstreams_configure(world->upstreams, &world->config));
    memcpy(world->config.upstream_url.items[0], world->config.upstream_url.items[2],
           CONFIG_TEXT_SIZE);
    world->config.upstream_url.count = 1;
    set_user(world, "account.{worker}");
    await_work(world, miner, 0);
    assert_non_null(strstr(world->mocks[2].received, "[\"account.rig\","));
    world->config.upstream_url.count = 0;
    assert_true(upstreams_configure(world->upstreams, &world->config));
    assert_false(upstreams_is_configured(world->upstreams));
    assert_null(rig_view(world->rig, miner).feed);
}

// Otherwise the pool would pay one of them for the work of both.
static void miners_of_an_account_are_separated_when_addresses_are_paid(void **state)
{
    struct world *world = *state;
    set_user(world, "account");
    uint64_t ana = open_miner(world, ANA ".rig"), bob = open_miner(world, BOB ".rig");
    await_work(world, ana, 0);
    assert_true(share_a_login(world, ana, bob));
    set_user(world, "{address}");
    await_work(world, ana, 0);
    await_work(world, bob, 0);
    assert_false(share_a_login(world, ana, bob));
    assert_non_null(strstr(world->mocks[0].received, "[\"" BOB "\","));
}

static void own_pool_pays_addresses_whatever_the_account(void **state)
{
    struct world *world = *state;
    world->has_node = true;
    prefer_own_pool(world);
    set_user(world, "account");
    await_work(world, open_miner(world, ANA ".rig"), 0);
    await_work(world, open_miner(world, BOB ".rig"), 0);
    assert_non_null(strstr(world->mocks[2].received, "[\"" ANA ".rig\","));
    assert_non_null(strstr(world->mocks[2].received, "[\"" BOB ".rig\","));
}

// Its blocks would else be shared.
static void solo_miner_stays_solo_at_the_own_pool(void **state)
{
    struct world *world = *state;
    world->has_node = true;
    prefer_own_pool(world);
    await_work(world, open_miner(world, ANA ".rig+solo=20"), 0);
    assert_non_null(strstr(world->mocks[2].received, "[\"" ANA ".rig\",\"solo=20\"]"));
}

static void own_pool_is_passed_over_if_no_node_serves_miners(void **state)
{
    struct world *world = *state;
    prefer_own_pool(world);
    await_work(world, open_miner(world, ANA ".rig"), 1);
    assert_int_equal(world->mocks[2].count, 0);
}

static void other_nodes_of_the_own_pool_are_tried_before_the_next_pool(void **state)
{
    struct world *world = *state;
    close_mock(&world->mocks[0]);
    world->has_node = true;
    world->nodes_away = 2;
    prefer_own_pool(world);
    await_work(world, open_miner(world, ANA ".rig"), 0);
    assert_int_equal(world->mocks[1].count, 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(third_pool_takes_over_from_two_that_are_down),
        TEST(next_pool_takes_over_from_one_that_ends_the_connection),
        TEST(only_the_refused_miner_changes_the_pool),
        TEST(many_workers_of_one_address_share_logins),
        TEST(miners_with_the_same_short_extranonce_get_different_connections),
        TEST(miner_beyond_the_limit_of_logins_is_disconnected),
        TEST(pool_without_room_for_any_miner_is_passed_over),
        TEST(lines_behind_an_unsuitable_job_have_no_effect),
        TEST(node_that_sends_its_miners_away_is_replaced_by_another),
        TEST(new_configuration_connects_to_the_new_pools),
        TEST(miners_of_an_account_are_separated_when_addresses_are_paid),
        TEST(own_pool_pays_addresses_whatever_the_account),
        TEST(solo_miner_stays_solo_at_the_own_pool),
        TEST(own_pool_is_passed_over_if_no_node_serves_miners),
        TEST(other_nodes_of_the_own_pool_are_tried_before_the_next_pool),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
