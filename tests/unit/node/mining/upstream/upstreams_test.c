// Connections to other pools, with small pools on the same loop.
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

#define GUARD_MS   120000
#define POOLS_MAX  3
#define CLIENTS    64
#define SCRIPT     "00140102030405060708090a0b0c0d0e0f1011121314"
#define LINE(text) text "\n"

struct mock {
    struct world *world;
    struct net_listener *listener; // NULL: its port is closed
    uint16_t port;
    const char *refuses; // part of the user names that it refuses
    unsigned extranonce2_size;
    struct net_connection *clients[CLIENTS];
    size_t count; // of clients
    char received[65536];
};

struct world {
    struct net_loop *loop;
    struct env env;
    struct net_timer *guard;
    struct config config;
    struct mock mocks[POOLS_MAX];
    struct upstreams *upstreams;
    bool (*is_done)(const struct world *world);
    // Events
    unsigned jobs, losses, answers;
    uint64_t feed, job_id; // of the last event
    size_t extranonce2_size;
    uint64_t token;
    enum upstream_verdict verdict;
    char reason[256];
    bool closes_feeds;        // in the event
    struct script aux_payout; // of miners
    unsigned solo_percent;    // the same
    bool has_node;            // the third mock is a node of the same pool
    unsigned nodes_away;      // so many nodes are found before it, on the port of the first mock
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
    reply(mock, connection,
          LINE("{\"id\":3,\"result\":true,\"error\":null}")
              LINE("{\"id\":null,\"method\":\"mining.set_difficulty\",\"params\":[8]}")
                  LINE("{\"id\":null,\"method\":\"mining.notify\",\"params\":[\"1\","
                       "\"0000000000000000000000000000000000000000000000000000000000000001\","
                       "\"01\",\"" SCRIPT "00000000\",[],\"20000000\",\"1d00ffff\",\"504e86b9\","
                       "true]}"));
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
    if (strstr(text, "mining.submit") != NULL)
        reply(mock, connection, LINE("{\"id\":100,\"result\":true,\"error\":null}"));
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
    char error[NET_ERROR_SIZE];
    struct mock *mock = &world->mocks[i];
    const struct net_listen_options options = {
        .address = "127.0.0.1:0", .accepted = on_accepted, .context = mock, .log = world->env.log};
    mock->world = world;
    mock->extranonce2_size = 8;
    mock->listener = net_listener_open(world->loop, &options, error);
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

static void on_job(void *context, uint64_t feed, const struct upstream_job *job)
{
    struct world *world = context;
    world->jobs++;
    world->feed = feed;
    world->job_id = job->id;
    world->extranonce2_size = job->extranonce2_size;
    if (world->closes_feeds)
        upstreams_close(world->upstreams, feed);
}

static void on_lost(void *context, uint64_t feed, const char *reason)
{
    struct world *world = context;
    world->losses++;
    world->feed = feed;
    snprintf(world->reason, sizeof(world->reason), "%s", reason);
}

static void on_answered(void *context, uint64_t token, enum upstream_verdict verdict,
                        const char *reason)
{
    struct world *world = context;
    (void)reason;
    world->answers++;
    world->token = token;
    world->verdict = verdict;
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

static void on_guard(void *context, struct now now)
{
    (void)context;
    (void)now;
    fail_msg("the test hangs");
}

static void on_turn(void *context, struct now now)
{
    struct world *world = context;
    (void)now;
    if (world->is_done != NULL && world->is_done(world))
        net_loop_stop(world->loop);
}

static void run_until(struct world *world, bool (*is_done)(const struct world *world))
{
    world->is_done = is_done;
    if (!is_done(world))
        net_loop_run(world->loop);
    world->is_done = NULL;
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
    world->loop = net_loop_new();
    assert_true(net_env_init(&world->env, log_new_silent()));
    world->guard = net_timer_new(world->loop, on_guard, NULL);
    net_timer_start(world->guard, mono_after(net_loop_now(world->loop).mono, GUARD_MS));
    net_loop_each_turn(world->loop, on_turn, world);
    for (size_t i = 0; i < POOLS_MAX; i++)
        open_mock(world, i);
    set_urls(world, POOLS_MAX);
    snprintf(world->config.upstream_user, sizeof(world->config.upstream_user),
             "{address}.{worker}");
    world->config.stratum_version_mask = 0x1fffe000;
    const struct upstreams_options options = {
        .loop = world->loop,
        .env = &world->env,
        .config = &world->config,
        .aux_chain = aux_chain_by_name("dogecoin"),
        .find_node = find_node,
        .find_context = world,
        .events = {.context = world, .job = on_job, .lost = on_lost, .answered = on_answered}};
    world->upstreams = upstreams_new(&options);
    *state = world;
    return world->upstreams == NULL;
}

static int tear_down(void **state)
{
    struct world *world = *state;
    upstreams_free(world->upstreams);
    for (size_t i = 0; i < POOLS_MAX; i++)
        close_mock(&world->mocks[i]);
    net_timer_free(world->guard);
    net_loop_free(world->loop);
    log_free(world->env.log);
    free(world);
    return 0;
}

static uint64_t open_miner(struct world *world, const char *address, const char *worker)
{
    const struct script payout = {
        .size = 22,
        .bytes = {0, 0x14, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20}};
    const struct upstreams_miner miner = {
        .address = address,
        .worker = worker,
        .payout = &payout,
        .options = {.aux = world->aux_payout, .solo_percent = (uint8_t)world->solo_percent}};
    uint64_t feed = upstreams_open(world->upstreams, &miner);
    assert_int_not_equal(feed, 0);
    return feed;
}

static bool has_one_job(const struct world *world)
{
    return world->jobs >= 1;
}

static bool has_two_jobs(const struct world *world)
{
    return world->jobs >= 2;
}

static bool has_loss(const struct world *world)
{
    return world->losses >= 1;
}

static bool has_answer(const struct world *world)
{
    return world->answers >= 1;
}

static void share_reaches_the_pool_and_its_answer_comes_back(void **state)
{
    struct world *world = *state;
    struct upstreams_view view;
    struct upstreams_feed_view feed_view;
    uint64_t feed = open_miner(world, "bc1qme", "rig");
    run_until(world, has_one_job);
    assert_true(world->feed == feed);
    assert_int_equal(upstreams_job(world->upstreams, feed)->id, world->job_id);
    const uint8_t extranonce2[8] = {0xab};
    const struct upstream_share share = {
        .job = world->job_id, .extranonce2 = extranonce2, .token = 77};
    assert_true(upstreams_submit(world->upstreams, feed, &share));
    run_until(world, has_answer);
    assert_int_equal(world->token, 77);
    assert_int_equal(world->verdict, UPSTREAM_ACCEPTED);
    assert_non_null(strstr(world->mocks[0].received, "[\"bc1qme.rig\",\"1\",\"ab00000000000000\""));
    upstreams_view(world->upstreams, &view);
    assert_int_equal(view.state, UPSTREAMS_WORKING);
    assert_int_equal(view.pools[0].sent, 1);
    assert_int_equal(view.pools[0].answers[UPSTREAM_ACCEPTED], 1);
    assert_true(upstreams_feed_view(world->upstreams, feed, &feed_view));
    assert_string_equal(feed_view.user, "bc1qme.rig");
    assert_true(feed_view.is_paid_directly);
    assert_true(feed_view.difficulty == 8);
}

static void third_pool_takes_over_from_two_that_are_down(void **state)
{
    struct world *world = *state;
    struct upstreams_view view;
    close_mock(&world->mocks[0]);
    close_mock(&world->mocks[1]);
    open_miner(world, "bc1qme", "");
    run_until(world, has_one_job);
    upstreams_view(world->upstreams, &view);
    assert_true(view.pools[2].is_current);
    assert_string_not_equal(view.pools[0].error, "");
    assert_int_equal(world->losses, 0);
    assert_non_null(strstr(world->mocks[2].received, "[\"bc1qme\",")); // without a dot
}

static void next_pool_takes_over_from_one_that_ends_the_connection(void **state)
{
    struct world *world = *state;
    uint64_t feed = open_miner(world, "bc1qme", "rig");
    run_until(world, has_one_job);
    uint64_t first = world->job_id;
    close_mock(&world->mocks[0]);
    run_until(world, has_two_jobs);
    assert_true(world->feed == feed);
    assert_int_equal(upstreams_job(world->upstreams, feed)->extranonce1[0], 1);
    const uint8_t extranonce2[8] = {0};
    const struct upstream_share share = {.job = first, .extranonce2 = extranonce2};
    assert_false(upstreams_submit(world->upstreams, feed, &share));
}

static void loss_of_all_pools_is_reported_with_the_reason(void **state)
{
    struct world *world = *state;
    for (size_t i = 0; i < POOLS_MAX; i++)
        close_mock(&world->mocks[i]);
    uint64_t feed = open_miner(world, "bc1qme", "rig");
    run_until(world, has_loss);
    assert_true(world->feed == feed);
    assert_string_not_equal(world->reason, "");
    assert_null(upstreams_job(world->upstreams, feed));
}

static void only_the_refused_miner_changes_the_pool(void **state)
{
    struct world *world = *state;
    struct upstreams_feed_view view;
    char first[CONFIG_TEXT_SIZE];
    world->mocks[0].refuses = "bc1qold";
    snprintf(first, sizeof(first), "%s", world->config.upstream_url.items[0]);
    uint64_t refused = open_miner(world, "bc1qold", "rig");
    uint64_t other = open_miner(world, "bc1qnew", "rig");
    run_until(world, has_two_jobs);
    assert_true(upstreams_feed_view(world->upstreams, refused, &view));
    assert_string_equal(view.url, world->config.upstream_url.items[1]);
    assert_true(upstreams_feed_view(world->upstreams, other, &view));
    assert_string_equal(view.url, first);
}

static void many_workers_of_one_address_share_connections(void **state)
{
    struct world *world = *state;
    uint64_t feeds[20], same = open_miner(world, "bc1qother", "rig");
    size_t count = 0;
    for (size_t i = 0; i < 20; i++) {
        char worker[8];
        snprintf(worker, sizeof(worker), "rig%zu", i);
        feeds[i] = open_miner(world, "bc1qfarm", worker);
        bool is_new = true;
        for (size_t k = 0; k < i; k++)
            is_new = is_new && feeds[k] != feeds[i];
        count += is_new;
    }
    assert_int_equal(count, 8);
    assert_true(open_miner(world, "bc1qother", "rig") == same);
    upstreams_close(world->upstreams, same);
    assert_true(open_miner(world, "bc1qother", "rig") == same);
}

static void short_extranonce_has_room_for_one_miner(void **state)
{
    struct world *world = *state;
    world->mocks[0].extranonce2_size = 3;
    uint64_t first = open_miner(world, "bc1qme", "rig");
    run_until(world, has_one_job);
    assert_int_equal(world->extranonce2_size, 3);
    uint64_t second = open_miner(world, "bc1qme", "rig");
    assert_true(second != first);
    run_until(world, has_two_jobs);
    assert_true(world->feed == second);
}

static void feed_can_be_closed_in_its_own_event(void **state)
{
    struct world *world = *state;
    struct upstreams_view view;
    world->closes_feeds = true;
    open_miner(world, "bc1qme", "rig");
    run_until(world, has_one_job);
    upstreams_view(world->upstreams, &view);
    assert_int_equal(view.feeds, 0);
    assert_int_equal(view.state, UPSTREAMS_OFF);
    world->closes_feeds = false;
    open_miner(world, "bc1qme", "rig");
    run_until(world, has_two_jobs);
}

static void new_configuration_connects_to_the_new_pools(void **state)
{
    struct world *world = *state;
    uint64_t feed = open_miner(world, "bc1qme", "rig");
    run_until(world, has_one_job);
    memcpy(world->config.upstream_url.items[0], world->config.upstream_url.items[2],
           CONFIG_TEXT_SIZE);
    world->config.upstream_url.count = 1;
    snprintf(world->config.upstream_user, sizeof(world->config.upstream_user), "account.{worker}");
    upstreams_configure(world->upstreams, &world->config);
    run_until(world, has_two_jobs);
    assert_true(world->feed == feed);
    assert_non_null(strstr(world->mocks[2].received, "[\"account.rig\","));
    world->config.upstream_url.count = 0;
    upstreams_configure(world->upstreams, &world->config);
    assert_false(upstreams_is_configured(world->upstreams));
    run_until(world, has_loss);
}

static bool has_three_jobs(const struct world *world)
{
    return world->jobs >= 3;
}

// Otherwise the pool would pay one of them for the work of both.
static void miners_of_an_account_are_separated_when_addresses_are_paid(void **state)
{
    struct world *world = *state;
    snprintf(world->config.upstream_user, sizeof(world->config.upstream_user), "account");
    upstreams_configure(world->upstreams, &world->config);
    uint64_t feed = open_miner(world, "bc1qana", "rig");
    assert_true(open_miner(world, "bc1qbob", "rig") == feed);
    run_until(world, has_one_job);
    snprintf(world->config.upstream_user, sizeof(world->config.upstream_user), "{address}");
    upstreams_configure(world->upstreams, &world->config);
    run_until(world, has_loss);
    assert_true(world->feed == feed);
    assert_null(strstr(world->mocks[0].received, "bc1q"));
    assert_true(open_miner(world, "bc1qana", "rig") != feed);
    assert_true(open_miner(world, "bc1qbob", "rig") != feed);
    run_until(world, has_three_jobs);
    assert_non_null(strstr(world->mocks[0].received, "[\"bc1qbob\","));
}

static void own_pool_pays_addresses_whatever_the_account(void **state)
{
    struct world *world = *state;
    world->has_node = true;
    snprintf(world->config.upstream_url.items[0], CONFIG_TEXT_SIZE, "pool");
    snprintf(world->config.upstream_user, sizeof(world->config.upstream_user), "account");
    upstreams_configure(world->upstreams, &world->config);
    assert_true(open_miner(world, "bc1qana", "rig") != open_miner(world, "bc1qbob", "rig"));
    run_until(world, has_two_jobs);
    assert_non_null(strstr(world->mocks[2].received, "[\"bc1qana.rig\","));
    assert_non_null(strstr(world->mocks[2].received, "[\"bc1qbob.rig\","));
}

// Its blocks would else be shared.
static void solo_miner_stays_solo_at_the_own_pool(void **state)
{
    struct world *world = *state;
    world->has_node = true;
    world->solo_percent = 20;
    snprintf(world->config.upstream_url.items[0], CONFIG_TEXT_SIZE, "pool");
    upstreams_configure(world->upstreams, &world->config);
    open_miner(world, "bc1qme", "rig");
    run_until(world, has_one_job);
    assert_non_null(strstr(world->mocks[2].received, "[\"bc1qme.rig\",\"doge=none,solo=20\"]"));
}

static void own_pool_is_used_if_a_node_serves_miners(void **state)
{
    struct world *world = *state;
    snprintf(world->config.upstream_url.items[0], CONFIG_TEXT_SIZE, "pool");
    upstreams_configure(world->upstreams, &world->config);
    uint64_t feed = open_miner(world, "bc1qme", "rig");
    run_until(world, has_one_job);
    assert_int_equal(upstreams_job(world->upstreams, feed)->extranonce1[0], 1); // the second URL
    upstreams_close(world->upstreams, feed);
    world->config.upstream_url.count = 1;
    upstreams_configure(world->upstreams, &world->config);
    world->has_node = true;
    world->aux_payout = script_p2pkh((const uint8_t[20]){1, 2, 3});
    feed = open_miner(world, "bc1qme", "rig");
    run_until(world, has_two_jobs);
    assert_int_equal(upstreams_job(world->upstreams, feed)->extranonce1[0], 2);
    assert_non_null(strstr(world->mocks[2].received, "[\"bc1qme.rig\",\"doge=D"));
    assert_non_null(strstr(world->mocks[1].received, "[\"bc1qme.rig\",\"doge=none\"]"));
}

static void other_nodes_of_the_own_pool_are_tried_before_the_next_pool(void **state)
{
    struct world *world = *state;
    close_mock(&world->mocks[0]);
    world->has_node = true;
    world->nodes_away = 2;
    snprintf(world->config.upstream_url.items[0], CONFIG_TEXT_SIZE, "pool");
    upstreams_configure(world->upstreams, &world->config);
    uint64_t feed = open_miner(world, "bc1qme", "rig");
    run_until(world, has_one_job);
    assert_int_equal(upstreams_job(world->upstreams, feed)->extranonce1[0], 2);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(share_reaches_the_pool_and_its_answer_comes_back),
        TEST(third_pool_takes_over_from_two_that_are_down),
        TEST(next_pool_takes_over_from_one_that_ends_the_connection),
        TEST(loss_of_all_pools_is_reported_with_the_reason),
        TEST(only_the_refused_miner_changes_the_pool),
        TEST(many_workers_of_one_address_share_connections),
        TEST(short_extranonce_has_room_for_one_miner),
        TEST(feed_can_be_closed_in_its_own_event),
        TEST(new_configuration_connects_to_the_new_pools),
        TEST(miners_of_an_account_are_separated_when_addresses_are_paid),
        TEST(own_pool_pays_addresses_whatever_the_account),
        TEST(solo_miner_stays_solo_at_the_own_pool),
        TEST(own_pool_is_used_if_a_node_serves_miners),
        TEST(other_nodes_of_the_own_pool_are_tried_before_the_next_pool),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
