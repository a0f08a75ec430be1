// Logins and connections to other pools, with small pools on the same loop.
#include "node/mining/upstream/upstreams.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/address.h"
#include "node/base/encoding/hex.h"
#include "node/io/http/client_stream.h"
#include "node/io/net/tcp.h"
#include "tests/support/store_memory.h"
#include "tests/support/test_log.h"
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig.h"

#define LIMIT_MS   120000
#define POOLS_MAX  3
#define CLIENTS    64
#define SCRIPT     "00140102030405060708090a0b0c0d0e0f1011121314"
#define ANA        RIG_ADDRESS
#define ANA_UPPER  "BCRT1QW508D6QEJXTDG4Y5R3ZARVARY0C5XW7KYGT080"
#define BOB        RIG_OTHER_ADDRESS
#define LINE(text) text "\n"

struct mock {
    struct site *site;
    struct net_listener *listener; // nullptr: its port is closed
    uint16_t port;
    const char *refuses;        // part of the user names that it refuses
    const char *trailer;        // lines that arrive together with its first job
    const char *before, *after; // of its coinbase
    unsigned extranonce2_size;
    struct net_connection *clients[CLIENTS];
    size_t count; // of clients
    char received[65536];
};

struct site {
    struct net_loop *loop;
    struct env env;
    struct test_log lines;
    struct config config;
    struct mock mocks[POOLS_MAX];
    struct store *store;
    struct upstreams *upstreams;
    struct rig *rig;     // the engine, and its miners
    uint64_t miner;      // that the loop runs for
    size_t pool;         // until the miner works for this one
    size_t first_count;  // and the first mock has had so many clients
    bool has_node;       // the third mock is a node of the same pool
    unsigned nodes_away; // so many nodes are found before it, on the port of the first mock
};

static void reply(struct mock *, struct net_connection *connection, const char *text)
{
    net_connection_write(connection, text, strlen(text));
}

static void log_in(struct mock *mock, struct net_connection *connection, const char *text)
{
    if (mock->refuses != nullptr && strstr(text, mock->refuses) != nullptr) {
        reply(mock, connection, LINE("{\"id\":3,\"result\":false,\"error\":\"No such user\"}"));
        return;
    }
    char lines[1024];
    snprintf(lines, sizeof(lines),
             LINE("{\"id\":3,\"result\":true,\"error\":null}")
                 LINE("{\"id\":null,\"method\":\"mining.set_difficulty\",\"params\":[8]}")
                     LINE("{\"id\":null,\"method\":\"mining.notify\",\"params\":[\"1\","
                          "\"0000000000000000000000000000000000000000000000000000000000000001\","
                          "\"%s\",\"%s00000000\",[],\"20000000\",\"1d00ffff\",\"504e86b9\","
                          "true]}") "%s",
             mock->before, mock->after, mock->trailer);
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
    if (strstr(text, "mining.subscribe") != nullptr) {
        char answer[128];
        reply(mock, connection, LINE("{\"id\":1,\"result\":null,\"error\":\"No rolling\"}"));
        snprintf(answer, sizeof(answer),
                 LINE("{\"id\":2,\"result\":[[],\"0%u\",%u],\"error\":null}"),
                 (unsigned)(mock - mock->site->mocks), mock->extranonce2_size);
        reply(mock, connection, answer);
    }
    if (strstr(text, "mining.authorize") != nullptr)
        log_in(mock, connection, text);
}

static void on_mock_closed(void *context, struct net_connection *connection, const char *)
{
    struct mock *mock = context;
    for (size_t i = 0; i < CLIENTS; i++) {
        if (mock->clients[i] == connection)
            mock->clients[i] = nullptr;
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

static void open_mock(struct site *site, size_t i)
{
    struct error error;
    struct mock *mock = &site->mocks[i];
    const struct net_listen_options options = {
        .address = "127.0.0.1:0", .accepted = on_accepted, .context = mock, .log = site->env.log};
    mock->site = site;
    mock->extranonce2_size = 8;
    mock->trailer = "";
    mock->before = "01";
    mock->after = SCRIPT;
    mock->listener = net_listener_open(site->loop, &options, &error);
    assert_non_null(mock->listener);
    mock->port = net_listener_port(mock->listener);
}

static void close_mock(struct mock *mock)
{
    if (mock->listener != nullptr)
        net_listener_close(mock->listener);
    mock->listener = nullptr;
    for (size_t i = 0; i < CLIENTS; i++) {
        if (mock->clients[i] != nullptr)
            net_connection_reset(mock->clients[i]);
    }
}

static void on_changed(void *)
{
}

static bool find_node(void *context, char *host, uint16_t *port)
{
    struct site *site = context;
    bool is_away = site->nodes_away > 0;
    site->nodes_away -= is_away ? 1 : 0;
    snprintf(host, 46, "127.0.0.1");
    *port = site->mocks[is_away ? 0 : 2].port;
    return site->has_node;
}

static bool is_done(struct site *site)
{
    upstreams_take_miners(site->upstreams, STRATUM_ONE_COIN, CLIENTS, &(struct upstreams_search){});
    struct upstreams_view view = upstreams_view(site->upstreams);
    struct stratum_session_view miner = rig_view(site->rig, site->miner);
    const char *url = upstreams_url_of(site->upstreams, &miner);
    return url != nullptr && url == view.pools[site->pool].url &&
           site->mocks[0].count >= site->first_count;
}

static void on_turn(void *context, struct now now)
{
    struct site *site = context;
    site->rig->now = now;
    if (is_done(site))
        net_loop_stop(site->loop);
}

// Runs until the miner works for the pool at this place of the configuration.
static void await_work(struct site *site, uint64_t miner, size_t pool)
{
    site->miner = miner;
    site->pool = pool;
    if (!is_done(site))
        net_loop_run(site->loop);
}

static void set_urls(struct site *site, size_t count)
{
    site->config.upstream_url.count = count;
    for (size_t i = 0; i < count; i++)
        snprintf(site->config.upstream_url.items[i], CONFIG_TEXT_SIZE, "127.0.0.1:%u",
                 (unsigned)site->mocks[i].port);
}

static int set_up_on(void **state, const char *chain)
{
    struct site *site = calloc(1, sizeof(*site));
    site->loop = test_loop_new(LIMIT_MS);
    assert_true(net_env_init(&site->env, test_log_new(&site->lines, LOG_INFO)));
    net_loop_each_turn(site->loop, on_turn, site);
    for (size_t i = 0; i < POOLS_MAX; i++)
        open_mock(site, i);
    set_urls(site, POOLS_MAX);
    snprintf(site->config.upstream_user, sizeof(site->config.upstream_user), "{address}.{worker}");
    site->config.stratum_version_mask = 0x1fffe000;
    site->rig = rig_new(chain);
    site->rig->now = net_loop_now(site->loop);
    rig_start(site->rig);
    stratum_hold(site->rig->stratum, "no daemon", site->rig->now);
    site->store = store_memory_new();
    const struct upstreams_options options = {.loop = site->loop,
                                              .env = &site->env,
                                              .config = &site->config,
                                              .stratum = site->rig->stratum,
                                              .store = site->store,
                                              .chain = site->rig->config.chain,
                                              .find_node = find_node,
                                              .context = site};
    site->upstreams = upstreams_new(&options, on_changed, nullptr);
    *state = site;
    return site->upstreams == nullptr;
}

static int set_up(void **state)
{
    return set_up_on(state, "regtest");
}

static int set_up_litecoin(void **state)
{
    return set_up_on(state, "litecoin");
}

static int tear_down(void **state)
{
    struct site *site = *state;
    upstreams_free(site->upstreams);
    store_close(site->store);
    rig_free(site->rig);
    for (size_t i = 0; i < POOLS_MAX; i++)
        close_mock(&site->mocks[i]);
    test_loop_free(site->loop);
    log_free(site->env.log);
    free(site);
    return 0;
}

static uint64_t open_miner_at(struct site *site, const char *user, const char *address)
{
    char line[256];
    uint64_t session = rig_connect(site->rig, address);
    rig_send(site->rig, session,
             "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[\"cpuminer\"]}");
    rig_send(site->rig, session, "{\"id\":2,\"method\":\"mining.extranonce.subscribe\"}");
    snprintf(line, sizeof(line), "{\"id\":3,\"method\":\"mining.authorize\",\"params\":[\"%s\"]}",
             user);
    rig_send(site->rig, session, line);
    upstreams_take_miners(site->upstreams, STRATUM_ONE_COIN, CLIENTS, &(struct upstreams_search){});
    return session;
}

static uint64_t open_miner(struct site *site, const char *user)
{
    return open_miner_at(site, user, "192.0.2.7");
}

static bool share_a_login(struct site *site, uint64_t a, uint64_t b)
{
    const struct stratum_feed *feed = rig_view(site->rig, a).feed;
    assert_non_null(feed);
    return feed == rig_view(site->rig, b).feed;
}

static void set_user(struct site *site, const char *pattern)
{
    snprintf(site->config.upstream_user, sizeof(site->config.upstream_user), "%s", pattern);
    assert_true(upstreams_configure(site->upstreams, &site->config));
}

static void allow_all(struct site *site)
{
    site->config.upstream_allow = (struct config_list){.count = 1, .items = {UPSTREAM_ALLOW_ALL}};
}

static void prefer_own_pool(struct site *site)
{
    snprintf(site->config.upstream_url.items[0], CONFIG_TEXT_SIZE, "pool");
    assert_true(upstreams_configure(site->upstreams, &site->config));
}

UNIT_TEST(third_pool_takes_over_from_two_that_are_down, set_up, tear_down)
{
    struct site *site = *state;
    close_mock(&site->mocks[0]);
    close_mock(&site->mocks[1]);
    await_work(site, open_miner(site, ANA), 2);
    struct upstreams_view view = upstreams_view(site->upstreams);
    assert_true(view.pools[2].is_current);
    assert_string_not_equal(view.pools[0].error, "");
    assert_non_null(strstr(site->mocks[2].received, "[\"" ANA "\",")); // without a dot
}

UNIT_TEST(next_pool_takes_over_from_one_that_ends_the_connection, set_up, tear_down)
{
    struct site *site = *state;
    uint64_t miner = open_miner(site, ANA ".rig");
    await_work(site, miner, 0);
    close_mock(&site->mocks[0]);
    await_work(site, miner, 1);
    assert_int_equal(rig_count(rig_take(site->rig, miner), ":\"mining.notify"), 2);
}

UNIT_TEST(only_the_refused_miner_changes_the_pool, set_up, tear_down)
{
    struct site *site = *state;
    site->mocks[0].refuses = ANA;
    uint64_t refused = open_miner(site, ANA ".rig"), other = open_miner(site, BOB ".rig");
    await_work(site, refused, 1);
    await_work(site, other, 0);
    assert_int_equal(site->mocks[1].count, 1);
}

UNIT_TEST(many_workers_of_one_address_share_logins, set_up, tear_down)
{
    struct site *site = *state;
    uint64_t miners[20], same = open_miner(site, BOB ".rig");
    size_t count = 0;
    for (size_t i = 0; i < 20; i++) {
        char user[80];
        snprintf(user, sizeof(user), "%s.rig%zu", i % 2 == 0 ? ANA : ANA_UPPER, i);
        miners[i] = open_miner(site, user);
        bool is_new = true;
        for (size_t k = 0; k < i; k++)
            is_new = is_new && !share_a_login(site, miners[k], miners[i]);
        count += is_new;
    }
    assert_int_equal(count, 8);
    assert_true(share_a_login(site, open_miner(site, BOB ".rig"), same));
}

// One byte has 256 values, and the engine counts connections.
UNIT_TEST(miners_with_the_same_short_extranonce_get_different_connections, set_up, tear_down)
{
    struct site *site = *state;
    site->mocks[0].extranonce2_size = 4;
    uint64_t first = open_miner(site, ANA ".rig");
    for (size_t i = 1; i < 256; i++) {
        char address[32];
        snprintf(address, sizeof(address), "198.51.100.%zu", i);
        rig_connect(site->rig, address);
    }
    uint64_t twin = open_miner(site, ANA ".rig");
    assert_true(share_a_login(site, first, twin)); // the pool's size is not known yet
    await_work(site, first, 0);
    await_work(site, twin, 0);
    assert_false(share_a_login(site, first, twin));
    assert_int_equal(site->mocks[0].count, 2);
}

// Miners with different options cannot share a login.
static uint64_t open_more_miners_than_logins(struct site *site)
{
    uint64_t last = 0;
    for (unsigned i = 0; i <= 1024; i++) {
        char user[128], address[32];
        snprintf(user, sizeof(user), "%s.rig%u+solo=%u", i % 2 == 0 ? ANA : BOB, i,
                 1 + i / 2 % 100);
        snprintf(address, sizeof(address), "198.51.100.%u", i % 256);
        last = open_miner_at(site, user, address);
    }
    struct upstreams_view view = upstreams_view(site->upstreams);
    assert_int_equal(view.group_miners[STRATUM_ONE_COIN], 1024);
    return last;
}

UNIT_TEST(miner_beyond_the_limit_of_logins_is_disconnected, set_up, tear_down)
{
    struct site *site = *state;
    rig_assert_closed(site->rig, open_more_miners_than_logins(site), STRATUM_CLOSE_OPERATOR);
}

UNIT_TEST(miner_beyond_the_limit_of_logins_stays_out_of_a_split, set_up, tear_down)
{
    struct site *site = *state;
    upstreams_set_use(site->upstreams, STRATUM_ONE_COIN, UPSTREAMS_SPLIT);
    uint64_t last = open_more_miners_than_logins(site);
    rig_assert_open(site->rig, last);
    struct stratum_session_view miner = rig_view(site->rig, last);
    assert_non_null(strstr(upstreams_split_obstacle(site->upstreams, &miner), "1024 logins"));
}

UNIT_TEST(split_finds_a_miner_behind_many_that_get_no_login, set_up, tear_down)
{
    struct site *site = *state;
    struct upstreams_search search = {};
    struct rig_miner miner;
    upstreams_set_use(site->upstreams, STRATUM_ONE_COIN, UPSTREAMS_SPLIT);
    open_more_miners_than_logins(site);
    for (size_t i = 0; i <= UPSTREAMS_MOVES_AT_ONCE; i++) {
        miner =
            (struct rig_miner){.rig = site->rig, .session = rig_connect(site->rig, "192.0.2.7")};
        rig_miner_begin(&miner, "cpuminer",
                        i < UPSTREAMS_MOVES_AT_ONCE ? ANA ".new" : ANA ".rig0+solo=1", nullptr);
    }
    while (!search.walk.is_done)
        upstreams_take_miners(site->upstreams, STRATUM_ONE_COIN, SIZE_MAX, &search);
    assert_int_equal(search.moved, 1);
    assert_non_null(rig_view(site->rig, miner.session).feed);
}

UNIT_TEST(pool_without_room_for_any_miner_is_passed_over, set_up, tear_down)
{
    struct site *site = *state;
    site->mocks[0].extranonce2_size = 1;
    await_work(site, open_miner(site, ANA ".rig"), 1);
    assert_int_equal(site->mocks[0].count, 1);
}

// The node closes the connection at the job, while the rest of those bytes is still to be read.
UNIT_TEST(lines_behind_an_unsuitable_job_have_no_effect, set_up, tear_down)
{
    struct site *site = *state;
    site->mocks[0].extranonce2_size = 1;
    site->mocks[0].trailer = LINE("{\"method\":\"client.reconnect\"}") LINE("nonsense");
    await_work(site, open_miner(site, ANA ".rig"), 1);
    struct upstreams_view view = upstreams_view(site->upstreams);
    assert_string_equal(view.pools[0].error, "");
}

UNIT_TEST(node_that_sends_its_miners_away_is_replaced_by_another, set_up, tear_down)
{
    struct site *site = *state;
    site->has_node = true;
    prefer_own_pool(site);
    uint64_t miner = open_miner(site, ANA ".rig");
    await_work(site, miner, 0);
    site->nodes_away = 1;
    site->first_count = 1;
    reply(&site->mocks[2], site->mocks[2].clients[0], LINE("{\"method\":\"client.reconnect\"}"));
    await_work(site, miner, 0);
    assert_int_equal(site->mocks[2].count, 1);
}

UNIT_TEST(new_configuration_connects_to_the_new_pools, set_up, tear_down)
{
    struct site *site = *state;
    uint64_t miner = open_miner(site, ANA ".rig");
    await_work(site, miner, 0);
    assert_false(upstreams_configure(site->upstreams, &site->config));
    memcpy(site->config.upstream_url.items[0], site->config.upstream_url.items[2],
           CONFIG_TEXT_SIZE);
    site->config.upstream_url.count = 1;
    set_user(site, "account.{worker}");
    await_work(site, miner, 0);
    assert_non_null(strstr(site->mocks[2].received, "[\"account.rig\","));
    site->config.upstream_url.count = 0;
    assert_true(upstreams_configure(site->upstreams, &site->config));
    assert_false(upstreams_is_configured(site->upstreams));
    assert_null(rig_view(site->rig, miner).feed);
}

// Otherwise the pool would pay one of them for the work of both.
UNIT_TEST(miners_of_an_account_are_separated_when_addresses_are_paid, set_up, tear_down)
{
    struct site *site = *state;
    allow_all(site);
    set_user(site, "account");
    uint64_t ana = open_miner(site, ANA ".rig"), bob = open_miner(site, BOB ".rig");
    await_work(site, ana, 0);
    assert_true(share_a_login(site, ana, bob));
    set_user(site, "{address}");
    await_work(site, ana, 0);
    await_work(site, bob, 0);
    assert_false(share_a_login(site, ana, bob));
    assert_non_null(strstr(site->mocks[0].received, "[\"" BOB "\","));
}

UNIT_TEST(own_pool_pays_addresses_whatever_the_account, set_up, tear_down)
{
    struct site *site = *state;
    site->has_node = true;
    prefer_own_pool(site);
    set_user(site, "account");
    await_work(site, open_miner(site, ANA ".rig"), 0);
    await_work(site, open_miner(site, BOB ".rig"), 0);
    assert_non_null(strstr(site->mocks[2].received, "[\"" ANA ".rig\","));
    assert_non_null(strstr(site->mocks[2].received, "[\"" BOB ".rig\","));
}

// The other node would refuse the old form.
UNIT_TEST(own_pool_gets_the_present_form_of_an_old_address, set_up_litecoin, tear_down)
{
    static const char old[] = "3CNHUhP3uyB9EUtRLsmvFUmvGdjGdkTxJw";
    struct site *site = *state;
    const struct chain_params *chain = site->rig->config.chain;
    char present[ADDRESS_SIZE_MAX];
    site->has_node = true;
    prefer_own_pool(site);
    assert_int_equal(address_decode(chain, old, strlen(old), &site->rig->mined), ADDRESS_OK);
    assert_true(address_encode(chain, &site->rig->mined, present));
    await_work(site, open_miner(site, old), 0);
    assert_non_null(strstr(site->mocks[2].received, present));
}

// Its blocks would else be shared.
UNIT_TEST(solo_miner_stays_solo_at_the_own_pool, set_up, tear_down)
{
    struct site *site = *state;
    site->has_node = true;
    prefer_own_pool(site);
    await_work(site, open_miner(site, ANA ".rig+solo=20"), 0);
    assert_non_null(strstr(site->mocks[2].received, "[\"" ANA ".rig\",\"solo=20\"]"));
}

UNIT_TEST(own_pool_is_passed_over_if_no_node_serves_miners, set_up, tear_down)
{
    struct site *site = *state;
    prefer_own_pool(site);
    await_work(site, open_miner(site, ANA ".rig"), 1);
    assert_int_equal(site->mocks[2].count, 0);
}

UNIT_TEST(other_nodes_of_the_own_pool_are_tried_before_the_next_pool, set_up, tear_down)
{
    struct site *site = *state;
    close_mock(&site->mocks[0]);
    site->has_node = true;
    site->nodes_away = 2;
    prefer_own_pool(site);
    await_work(site, open_miner(site, ANA ".rig"), 0);
    assert_int_equal(site->mocks[1].count, 0);
}

#define UNPAID "do not pay the miner's address directly"

#define HOST_WITHOUT_RESOURCES "127.0.0.2"

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
typedef struct client_stream *stream_opener(struct net_loop *loop,
                                            const struct client_stream_options *options,
                                            const struct client_stream_events *events,
                                            void *context);
stream_opener __real_client_stream_open, __wrap_client_stream_open;

struct client_stream *__wrap_client_stream_open(struct net_loop *loop,
                                                const struct client_stream_options *options,
                                                const struct client_stream_events *events,
                                                void *context)
{
    if (strcmp(options->host, HOST_WITHOUT_RESOURCES) == 0)
        return nullptr;
    return __real_client_stream_open(loop, options, events, context);
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

UNIT_TEST(pool_is_passed_over_if_the_system_lacks_resources_for_it, set_up, tear_down)
{
    struct site *site = *state;
    snprintf(site->config.upstream_url.items[0], CONFIG_TEXT_SIZE, HOST_WITHOUT_RESOURCES ":1");
    assert_true(upstreams_configure(site->upstreams, &site->config));
    await_work(site, open_miner(site, ANA), 1);
    struct upstreams_view view = upstreams_view(site->upstreams);
    assert_non_null(strstr(view.pools[0].error, "lacks resources"));
}

UNIT_TEST(own_pool_has_failed_when_four_of_its_nodes_have, set_up, tear_down)
{
    struct site *site = *state;
    close_mock(&site->mocks[0]);
    site->has_node = true;
    site->nodes_away = 10;
    prefer_own_pool(site);
    await_work(site, open_miner(site, ANA ".rig"), 1);
    assert_int_equal(site->nodes_away, 10 - 4);
}

// Each job clears the count of failed nodes, and the next node is tried without the usual wait.
UNIT_TEST(own_pool_is_left_when_four_of_its_nodes_hang_up_after_a_job, set_up, tear_down)
{
    struct site *site = *state;
    site->has_node = true;
    site->mocks[2].trailer = LINE("nonsense");
    prefer_own_pool(site);
    await_work(site, open_miner(site, ANA ".rig"), 1);
    assert_int_equal(site->mocks[2].count, 4);
}

UNIT_TEST(miners_of_an_account_share_a_login_only_with_the_same_password, set_up, tear_down)
{
    struct site *site = *state;
    snprintf(site->config.upstream_password, sizeof(site->config.upstream_password), "{worker}");
    allow_all(site);
    set_user(site, "account");
    uint64_t first = open_miner(site, ANA ".one");
    assert_false(share_a_login(site, first, open_miner(site, ANA ".two")));
    assert_true(share_a_login(site, first, open_miner(site, BOB ".one")));
}

UNIT_TEST(pool_that_holds_the_pay_of_addresses_is_named_once, set_up, tear_down)
{
    struct site *site = *state;
    await_work(site, open_miner(site, ANA), 0);
    await_work(site, open_miner(site, BOB), 0);
    assert_int_equal(test_log_count(&site->lines, UNPAID), 1);
}

UNIT_TEST(pool_that_pays_as_the_operator_expects_is_not_named, set_up, tear_down)
{
    struct site *site = *state;
    char script[2 * SCRIPT_SIZE_MAX + 1];
    uint64_t miner = open_miner(site, ANA);
    const struct script *payout = rig_view(site->rig, miner).payout;
    hex_encode(payout->bytes, payout->size, script);
    site->mocks[0].after = script;
    await_work(site, miner, 0);

    site->mocks[0].before = script;
    site->mocks[0].after = SCRIPT;
    await_work(site, open_miner(site, ANA ".rig"), 0);

    site->mocks[0].before = "01";
    set_user(site, "account");
    await_work(site, miner, 0);

    site->has_node = true;
    prefer_own_pool(site);
    set_user(site, "{address}");
    await_work(site, miner, 0);
    assert_true(share_a_login(site, miner, open_miner(site, ANA ".other")));
    assert_int_equal(test_log_count(&site->lines, UNPAID), 0);
}

// A node of the pool knows all options, so its refusal has another cause.
UNIT_TEST(own_pool_is_not_asked_again_with_fewer_options, set_up, tear_down)
{
    struct site *site = *state;
    site->has_node = true;
    site->mocks[2].refuses = ANA;
    prefer_own_pool(site);
    await_work(site, open_miner(site, ANA ".rig+team=reef"), 1);
    assert_int_equal(site->mocks[2].count, 1);
}
