// A node without peers: configuration errors, when mining may start, stored data, and its seed
// address. tests/world/scenes/network/cluster_test.c tests connected nodes.
#include "node/mining/swarm/swarm.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "dht/network/state.h"
#include "node/io/start_check.h"
#include "node/base/encoding/hex.h"
#include "node/config/check.h"
#include "node/mining/work/jobs.h"
#include "node/mining/swarm/bans.h"
#include "node/mining/swarm/identity_file.h"
#include "node/mining/swarm/state.h"
#include "tests/support/raw_store.h"
#include "tests/support/test_folder.h"
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

#define KEY      "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
#define LIMIT_MS 20000

struct test {
    struct node_fixture fixture;
    struct test_folder data;
    struct error error;
    struct chain_params coin;
};

static int set_up(void **state)
{
    struct test *test = calloc(1, sizeof(*test));
    node_fixture_open(&test->fixture);
    struct config *config = &test->fixture.config;
    test->data = test_folder_new();
    snprintf(config->data, sizeof(config->data), "%s", test->data.path);
    config->peer_inbound = 64;
    config->peer_outbound = 8;
    *state = test;
    return 0;
}

static int tear_down(void **state)
{
    struct test *test = *state;
    node_fixture_close(&test->fixture);
    test_folder_remove(&test->data);
    free(test);
    return 0;
}

// Each time with new parts of mining, as after a restart.
static bool try_open(struct test *test)
{
    struct idle_node *node = &test->fixture.node;
    mining_close(&node->mining);
    mining_init(&node->mining, &node->core, &node->books);
    node->stratum = node->mining.miners.stratum;
    idle_node_sources(node);
    assert_true(mining_open_daemons(&node->mining, COIN_OWN, &test->error));
    return swarm_open(node->mining.swarm, &test->error);
}

static struct swarm *open_swarm(struct test *test)
{
    if (!try_open(test))
        fail_msg("%s", test->error.text);
    return test->fixture.node.mining.swarm;
}

static void add_text(struct config_list *list, const char *text)
{
    snprintf(list->items[list->count], CONFIG_TEXT_SIZE, "%s", text);
    list->count++;
}

static bool has_begun(void *context)
{
    struct test *test = context;
    struct swarm_view view = swarm_view(test->fixture.node.mining.swarm);
    return view.network != nullptr;
}

// Runs until the network engine has started.
static void run_until_begun(struct test *test)
{
    assert_true(test_loop_run_until(test->fixture.node.loop, has_begun, test, LIMIT_MS));
}

UNIT_TEST(node_that_knows_nobody_is_told_what_to_give, set_up, tear_down)
{
    struct test *test = *state;
    assert_false(try_open(test));
    assert_non_null(strstr(test->error.text, "seed: missing; give --seed HOST:PORT"));
    assert_non_null(strstr(test->error.text, "--first-node"));
}

UNIT_TEST(first_node_of_its_pool_may_mint_as_soon_as_it_has_an_identity, set_up, tear_down)
{
    struct test *test = *state;
    test->fixture.config.is_first_node = true;
    struct swarm *swarm = open_swarm(test);
    assert_false(swarm_is_synced(swarm));
    assert_non_null(strstr(swarm_problem(swarm).text, "identity"));
    run_until_begun(test);
    assert_true(swarm_is_synced(swarm));
    swarm_stop(swarm);
}

UNIT_TEST(node_that_has_met_nobody_may_not_mint, set_up, tear_down)
{
    struct test *test = *state;
    add_text(&test->fixture.config.seed, "127.0.0.1:9/" KEY);
    struct swarm *swarm = open_swarm(test);
    run_until_begun(test);
    struct swarm_problem problem = swarm_problem(swarm);
    assert_false(swarm_is_synced(swarm));
    assert_string_equal(problem.text, "no node of this pool has answered");
    // The advice names the pool file first, then the seeds.
    char id[16];
    hex_encode(test->fixture.pool.id.bytes, 4, id);
    const char *pool = strstr(problem.advice, "shoal pool check");
    assert_non_null(pool);
    assert_non_null(strstr(pool, id));
    assert_non_null(strstr(pool, "the seeds"));
    assert_non_null(strstr(pool, "this node has none")); // the secret of a private pool
    struct swarm_view view = swarm_view(swarm);
    assert_false(view.has_had_peers);
    assert_false(view.is_first);
    assert_false(swarm_has_outside_peer(swarm));
}

static void tick_later(struct test *test, int64_t ms)
{
    struct now later = net_loop_now(test->fixture.node.loop);
    later.mono.ms += ms;
    network_tick(test->fixture.node.mining.swarm->network, later);
}

UNIT_TEST(first_node_of_a_new_pool_misses_nobody, set_up, tear_down)
{
    struct test *test = *state;
    test->fixture.config.is_first_node = true;
    struct swarm *swarm = open_swarm(test);
    run_until_begun(test);
    tick_later(test, NETWORK_ALONE_MS);
    struct swarm_view view = swarm_view(swarm);
    assert_true(view.is_alone);
    assert_true(view.is_first);
    assert_null(swarm_problem(swarm).text);
}

UNIT_TEST(first_node_misses_the_others_once_it_has_a_seed, set_up, tear_down)
{
    struct test *test = *state;
    test->fixture.config.is_first_node = true;
    add_text(&test->fixture.config.seed, "127.0.0.1:9/" KEY);
    struct swarm *swarm = open_swarm(test);
    run_until_begun(test);
    assert_null(swarm_problem(swarm).text);
    tick_later(test, NETWORK_ALONE_MS);
    struct swarm_problem problem = swarm_problem(swarm);
    assert_non_null(strstr(problem.text, "for two minutes"));
    assert_true(swarm_is_synced(swarm));
}

// Such as a recreated container.
static void assert_finds_seed_that_moved(struct test *test, bool has_peer)
{
    struct net_loop *loop = test->fixture.node.loop;
    add_text(&test->fixture.config.seed, "127.0.0.1:9/" KEY);
    struct swarm *swarm = open_swarm(test);
    run_until_begun(test);
    swarm->peers[0].number = has_peer ? 1 : 0;
    snprintf(swarm->seeds[0].name.host, sizeof(swarm->seeds[0].name.host), "127.0.0.2");
    net_timer_start(swarm->seeds_timer, net_loop_now(loop).mono);
    for (int turns = 0; turns < 3 || swarm->seeds_pending > 0; turns++)
        run_until_begun(test);
    assert_int_equal(swarm->resolved_count, 2);
}

UNIT_TEST(seed_with_another_address_is_found_while_there_is_no_peer, set_up, tear_down)
{
    assert_finds_seed_that_moved(*state, false);
}

UNIT_TEST(seed_with_another_address_is_found_beside_other_peers, set_up, tear_down)
{
    assert_finds_seed_that_moved(*state, true);
}

UNIT_TEST(identity_and_mark_are_the_same_after_a_restart, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->fixture.node;
    struct node_id id;
    uint8_t tag[SHARE_NODE_TAG_SIZE];
    test->fixture.config.is_first_node = true;
    test->fixture.config.peer_proof = true;
    open_swarm(test);
    run_until_begun(test);
    struct swarm_view view = swarm_view(node->mining.swarm);
    id = view.identity->id;
    memcpy(tag, swarm_node_tag(node->mining.swarm), sizeof(tag));
    open_swarm(test);
    view = swarm_view(node->mining.swarm);
    assert_non_null(view.network); // the identity was not created again
    assert_memory_equal(&view.identity->id, &id, sizeof(id));
    assert_memory_equal(swarm_node_tag(node->mining.swarm), tag, sizeof(tag));
    uint8_t salt[RECORD_SALT_SIZE], expected[16];
    struct buffer value = buffer_init_fixed(salt, sizeof(salt));
    assert_true(raw_get(node->store, STORE_META, "work_salt", 9, &value));
    record_node_tag(&view.identity->sign_key, salt, expected);
    assert_memory_equal(swarm_node_tag(node->mining.swarm), expected, sizeof(expected));
}

UNIT_TEST(damaged_identity_is_no_start, set_up, tear_down)
{
    struct test *test = *state;
    char path[CONFIG_TEXT_SIZE + 32];
    snprintf(path, sizeof(path), "%s/" IDENTITY_FILE_NAME, test->fixture.config.data);
    FILE *file = fopen(path, "wb");
    assert_non_null(file);
    fputs("nonsense", file);
    fclose(file);
    chmod(path, 0600);
    test->fixture.config.is_first_node = true;
    assert_false(try_open(test));
    assert_non_null(strstr(test->error.text, path));
}

UNIT_TEST(seed_line_names_the_best_address_that_is_known, set_up, tear_down)
{
    struct test *test = *state;
    struct config *config = &test->fixture.config;
    char text[SWARM_SEED_TEXT_SIZE], listen[64], expected[64];
    struct error error;
    // A port that is probably free for TCP and UDP, on an address of its own: on 127.0.0.1, other
    // programs use ports at any time.
    struct net_udp *probe =
        net_udp_open(test->fixture.node.loop, "127.0.0.2:0", nullptr, nullptr, &error);
    unsigned port = test_loop_udp_port(test->fixture.node.loop, probe);
    net_udp_close(probe);
    config->is_first_node = true;
    snprintf(listen, sizeof(listen), "127.0.0.2:%u", port);
    add_text(&config->peer_listen, listen);
    swarm_seed_text(open_swarm(test), text);
    snprintf(expected, sizeof(expected), "127.0.0.2:%u/", port);
    assert_ptr_equal(strstr(text, expected), text);
    struct seed_name seed;
    struct error wrong;
    assert_true(seed_name_parse(text, &seed, &wrong)); // can be used as a seed
    struct swarm_view view = swarm_view(test->fixture.node.mining.swarm);
    assert_memory_equal(seed.key, view.identity->dht_key.bytes, 32);
    add_text(&config->peer_public, "203.0.113.5");
    swarm_seed_text(open_swarm(test), text);
    snprintf(expected, sizeof(expected), "203.0.113.5:%u/", port);
    assert_ptr_equal(strstr(text, expected), text);
}

static bool is_banned(struct test *test, const struct ip *address)
{
    struct swarm_view view = swarm_view(test->fixture.node.mining.swarm);
    return peers_is_banned(network_peers(view.network), address,
                           net_loop_now(test->fixture.node.loop));
}

// Adds a grain with this node_tag to the chain; returns its bytes.
static struct hash256 grain_with_tag(struct test *test, const uint8_t tag[SHARE_NODE_TAG_SIZE],
                                     struct buffer *out)
{
    struct sharechain *chain = test->fixture.node.sharechain;
    struct buffer bytes;
    struct share share;
    struct hash256 id = {};
    bool is_grain = false;
    struct link_view link = sharechain_tip(chain);
    for (uint32_t height = link.height; !is_grain && height > 0; height--) {
        struct body body;
        bytes = buffer_init(1 << 16);
        assert_true(sharechain_link_at(chain, height, &link));
        assert_true(sharechain_body_bytes(chain, &link.id, &bytes) == FOUND_YES);
        assert_true(body_decode(bytes.data, bytes.size, 4000, &body));
        for (size_t i = 0; !is_grain && i < body.count; i++) {
            id = body_id_at(&body, i);
            sharechain_link_verdict(chain, &id, &is_grain);
        }
        buffer_clear(&bytes);
    }
    assert_true(is_grain);
    bytes = buffer_init(SHARE_SIZE_MAX);
    assert_true(sharechain_share_bytes(chain, &id, &bytes) == FOUND_YES);
    assert_true(share_decode(&test->fixture.pool, bytes.data, bytes.size, &share));
    memcpy(share.info.node_tag, tag, SHARE_NODE_TAG_SIZE);
    share_encode(&share, out);
    buffer_clear(&bytes);
    return id;
}

static void tell_own_grain(struct test *test, const uint8_t tag[SHARE_NODE_TAG_SIZE])
{
    struct buffer bytes = buffer_init(SHARE_SIZE_MAX);
    struct new_share news = {.id = grain_with_tag(test, tag, &bytes), .is_own = true};
    struct share share;
    assert_true(share_decode(&test->fixture.pool, bytes.data, bytes.size, &share));
    news.share = &share;
    news.bytes = bytes.data;
    news.size = bytes.size;
    swarm_share_became_valid(test->fixture.node.mining.swarm, &news);
    buffer_clear(&bytes);
}

// Whether the next job of a miner of team "reef" names that team.
static bool job_is_of_team(struct test *test)
{
    struct idle_node *node = &test->fixture.node;
    struct node_workbase work = {.mint = node->mining.work.mint};
    struct payee payee = {.payout = maker_script(1)};
    struct team team = {.name = "reef"}, read;
    struct stratum_job_request request = {
        .owner = &work, .payee = &payee, .team = &team, .hashrate = 1};
    struct stratum_commitment commitment;
    struct share_info info;
    struct buffer prefix = buffer_init(4096);
    assert_true(jobs_commitment(&node->mining.work, &request, &commitment, &prefix));
    buffer_clear(&prefix);
    jobs_share_info(&work, &payee, &commitment, &info);
    struct hash256 hash = share_info_hash(&info);
    assert_true(hash_equal(&hash, &commitment.share_info_hash));
    assert_memory_equal(info.node_tag, node->mining.work.mint->info.node_tag, TEAM_TAG_OWN);
    if (!team_from_tag(info.node_tag, &read)) {
        assert_memory_equal(info.node_tag, node->mining.work.mint->info.node_tag,
                            SHARE_NODE_TAG_SIZE);
        return false;
    }
    assert_string_equal(read.name, "reef");
    return true;
}

UNIT_TEST(node_without_proof_names_the_team_in_every_job, set_up, tear_down)
{
    struct test *test = *state;
    test->fixture.config.is_first_node = true;
    node_fixture_grow(&test->fixture, 3, 7);
    node_fixture_mint(&test->fixture);
    assert_true(swarm_open(test->fixture.node.mining.swarm, &test->error));
    run_until_begun(test);
    for (size_t i = 0; i < 16; i++)
        assert_true(job_is_of_team(test));
}

UNIT_TEST(endpoint_with_a_malformed_port_does_not_get_the_default)
{
    struct endpoint endpoint;
    assert_false(swarm_parse_endpoint("203.0.113.5:65536", 8400, &endpoint));
    assert_false(swarm_parse_endpoint("[2001:db8::1]8401", 8400, &endpoint));
}

UNIT_TEST(public_address_needs_a_port, set_up, tear_down)
{
    struct test *test = *state;
    test->fixture.config.is_first_node = true;
    add_text(&test->fixture.config.peer_public, "203.0.113.5");
    assert_false(start_check(&test->fixture.config, &test->fixture.pool, &test->error));
    assert_non_null(strstr(test->error.text, "peer-public: \"203.0.113.5\" has no port"));
}

UNIT_TEST(bans_of_the_operator_hold_after_a_restart_until_they_end, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->fixture.node;
    const struct ip banned = ip_v4((const uint8_t[4]){192, 0, 2, 1});
    const struct ip over = ip_v4((const uint8_t[4]){192, 0, 2, 2});
    int64_t now_s = wall_seconds(net_loop_now(node->loop).wall);
    struct ban_list left = {.items = nullptr};
    test->fixture.config.is_first_node = true;
    bans_keep(node->store, BANS_NODES, &banned, now_s + 3600);
    bans_keep(node->store, BANS_NODES, &over, now_s - 1);
    open_swarm(test);
    run_until_begun(test);
    assert_true(is_banned(test, &banned));
    assert_false(is_banned(test, &over));
    assert_true(bans_remove_ended(node->store, net_loop_now(node->loop).wall));
    assert_true(bans_load(node->store, BANS_NODES, &left));
    assert_int_equal(left.count, 1);
    ban_list_clear(&left);
    bans_forget(node->store, BANS_NODES, &banned);
    open_swarm(test);
    assert_false(is_banned(test, &banned));
}

UNIT_TEST(neighbours_in_ipv6_are_banned_and_forgotten_one_by_one, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->fixture.node;
    const struct ip first = ip_v6((const uint8_t[16]){0x20, 1, 0x0d, 0xb8, 0, 0, 0, 1});
    const struct ip second = ip_v6((const uint8_t[16]){0x20, 1, 0x0d, 0xb8, 0, 0, 0, 2});
    int64_t until_s = wall_seconds(net_loop_now(node->loop).wall) + 3600;
    test->fixture.config.is_first_node = true;
    bans_keep(node->store, BANS_NODES, &first, until_s);
    bans_keep(node->store, BANS_NODES, &second, until_s);
    bans_forget(node->store, BANS_NODES, &second);
    open_swarm(test);
    run_until_begun(test);
    assert_true(is_banned(test, &first));
    assert_false(is_banned(test, &second));
}

UNIT_TEST(share_of_a_team_proves_nothing_and_one_job_in_eight_makes_up_for_it, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->fixture.node;
    test->fixture.config.is_first_node = true;
    test->fixture.config.peer_proof = true;
    node_fixture_grow(&test->fixture, 80, 7);
    node_fixture_mint(&test->fixture);
    assert_true(job_is_of_team(test)); // without peers, no proof is needed
    assert_true(swarm_open(node->mining.swarm, &test->error));
    run_until_begun(test);
    uint8_t of_team[SHARE_NODE_TAG_SIZE];
    struct team team = {.name = "reef"};
    memcpy(of_team, swarm_node_tag(node->mining.swarm), sizeof(of_team));
    team_to_tag(&team, of_team);
    tell_own_grain(test, of_team);
    assert_true(swarm_wants_proof(node->mining.swarm));
    size_t of_none = 0;
    for (size_t i = 0; i < 80; i++)
        of_none += job_is_of_team(test) ? 0 : 1;
    assert_int_equal(of_none, 10);
    tell_own_grain(test, swarm_node_tag(node->mining.swarm));
    assert_false(swarm_wants_proof(node->mining.swarm));
    for (size_t i = 0; i < 80; i++)
        assert_true(job_is_of_team(test));
}

// The fixture's coin with U = 1 and the switch of bitcoincash.
static struct swarm *begin_with_fast_blocks(struct test *test)
{
    test->coin = *test->fixture.pool.chain;
    test->coin.fast_time = test->fixture.pool.genesis_time;
    test->coin.fast_warning_level = chain_params_by_name("bitcoincash")->fast_warning_level;
    test->fixture.pool.chain = &test->coin;
    test->fixture.config.is_first_node = true;
    struct swarm *swarm = open_swarm(test);
    run_until_begun(test);
    node_fixture_add_blocks(&test->fixture, 1);
    return swarm;
}

// network/switch_test.c shows that only nodes with a lower switch warn.
UNIT_TEST(hello_names_the_switch_of_the_coin, set_up, tear_down)
{
    struct swarm *swarm = begin_with_fast_blocks(*state);
    assert_int_equal(swarm->network->config.switch_level, 1003501);
    assert_int_equal(chain_params_by_name("bitcoincash-regtest")->fast_warning_level, 0);
    swarm_stop(swarm);
}

UNIT_TEST(warning_names_the_first_block_of_the_level, set_up, tear_down)
{
    struct swarm *swarm = begin_with_fast_blocks(*state);
    swarm_rules_change(swarm, (struct level){502});
    assert_non_null(strstr(swarm_rules_problem(swarm).text, "update before block 5002"));
    swarm_stop(swarm);
}

static int64_t topic_height_after(struct test *test, uint32_t blocks)
{
    struct idle_node *node = &test->fixture.node;
    node_fixture_add_blocks(&test->fixture, blocks);
    swarm_chain_turn(node->mining.swarm, net_loop_now(node->loop));
    return header_chain_height_of(sharechain_headers(node->sharechain),
                                  &node->mining.swarm->topic_block);
}

UNIT_TEST(topic_keys_change_every_144_levels, set_up, tear_down)
{
    struct swarm *swarm = begin_with_fast_blocks(*state);
    assert_int_equal(topic_height_after(*state, 1480), 0); // the end of level 149
    assert_int_equal(topic_height_after(*state, 1), 1431);
    assert_int_equal(topic_height_after(*state, 1439), 1431);
    assert_int_equal(topic_height_after(*state, 1), 2871);
    swarm_stop(swarm);
}
