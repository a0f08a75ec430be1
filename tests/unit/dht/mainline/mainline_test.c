#include <string.h>
#include "dht/mainline/mainline.h"
#include "node/base/encoding/hex.h"
#include "node/base/memory.h"
#include "dht/mainline/lookup.h"
#include "tests/support/mainline_model.h"
#include "tests/support/seeded.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/mainline/fixture.h"

#define SECOND  1000ll
#define MINUTE  (60 * SECOND)
#define HOUR    (60 * MINUTE)
#define NODES   200
#define HOLDERS 24 // of all announcements of a round

struct datagram {
    struct endpoint to;
    uint8_t bytes[KRPC_QUERY_SIZE_MAX];
    size_t size;
};

// An engine and a model of the DHT that answers at once.
struct rig {
    struct seeded seeded;
    struct env env;
    enum mainline_scope scope;
    struct membership membership;
    struct mainline_model model;
    struct mainline *mainline;
    struct mainline_standing standing;
    struct endpoint own;
    struct now now;
    struct datagram *sent; // not delivered yet
    size_t sent_count;
    size_t sent_capacity;
    unsigned resolutions;
    unsigned resolved;
    bool is_offline;
    uint64_t knocks;
    struct endpoint knocked; // the latest one
    struct endpoint sought;
    uint64_t sought_knocks;
};

static const struct hash256 blocks[3] = {{{1}}, {{2}}, {{3}}};

// All tests check that the engine sends only to acceptable addresses.
static void on_send(void *context, const struct endpoint *to, const uint8_t *data, size_t size)
{
    struct rig *rig = context;
    struct model_query query;
    assert_true(model_query_decode(data, size, &query));
    assert_true(rig->scope == MAINLINE_TEST || ip_is_public(&to->address) ||
                endpoint_equal(to, &rig->model.nodes[0].node.endpoint));
    rig->sent = memory_grow(rig->sent, rig->sent_count, &rig->sent_capacity, sizeof *rig->sent);
    rig->sent[rig->sent_count] = (struct datagram){.to = *to, .size = size};
    memcpy(rig->sent[rig->sent_count++].bytes, data, size);
}

static void on_knock(void *context, const struct endpoint *to, struct now)
{
    struct rig *rig = context;
    assert_true(rig->scope == MAINLINE_TEST || ip_is_public(&to->address));
    rig->knocks++;
    rig->knocked = *to;
    rig->sought_knocks += endpoint_equal(to, &rig->sought);
}

static void on_bootstrap_wanted(void *context, struct now)
{
    struct rig *rig = context;
    rig->resolutions++;
}

static void stand(struct rig *rig, bool is_searching, bool is_reachable)
{
    rig->standing.is_searching = is_searching;
    rig->standing.is_reachable = is_reachable;
    mainline_set_standing(rig->mainline, &rig->standing, rig->now);
}

static void start(struct rig *rig)
{
    const struct mainline_config config = {
        &rig->membership, rig->scope, {rig, on_send, on_knock, on_bootstrap_wanted}};
    rig->mainline = mainline_new(&rig->env, &config);
    mainline_set_block(rig->mainline, &blocks[1], &blocks[0], rig->now);
    stand(rig, true, false);
}

// Node 0 is the bootstrap host. On a test chain all nodes are on loopback.
static void begin(struct rig *rig, enum mainline_scope scope)
{
    *rig = (struct rig){.seeded = {1}, .scope = scope, .standing.own.port = 8400};
    rig->env = seeded_env(&rig->seeded);
    rig->own = endpoint_at(scope == MAINLINE_TEST ? "127.0.0.1" : "30.0.0.1", 8400);
    mainline_model_init(&rig->model, &rig->env, NODES);
    for (size_t i = 0; i < NODES; i++) {
        bool is_public = scope == MAINLINE_PUBLIC;
        const struct endpoint at =
            is_public ? public_endpoint(i) : endpoint_at("127.0.0.1", (uint16_t)(7000 + i));
        mainline_model_add(&rig->model, &at, MODEL_HONEST, is_public);
    }
    mainline_model_aim(&rig->model, nullptr, 0);
    start(rig);
}

static void end(struct rig *rig)
{
    mainline_free(rig->mainline);
    mainline_model_clear(&rig->model);
    seeded_env_clear(&rig->env);
    free(rig->sent);
}

static void deliver(struct rig *rig, struct datagram datagram)
{
    const struct model_arrival arrival = {rig->own, {datagram.bytes, datagram.size}, rig->now.mono};
    uint8_t bytes[MODEL_ANSWER_MAX];
    struct buffer out = buffer_init_fixed(bytes, sizeof bytes);
    for (size_t i = 0; i < rig->model.count && !rig->is_offline; i++) {
        struct model_node *node = &rig->model.nodes[i];
        if (endpoint_equal(&node->node.endpoint, &datagram.to) &&
            mainline_model_answer(&rig->model, node, &arrival, &out))
            mainline_receive(rig->mainline, &datagram.to, bytes, out.size, rig->now);
    }
}

static void run_until(struct rig *rig, int64_t ms)
{
    for (;;) {
        for (; rig->resolved < rig->resolutions; rig->resolved++)
            mainline_add_bootstrap(rig->mainline, &rig->model.nodes[0].node.endpoint, rig->now);
        for (size_t i = 0; i < rig->sent_count; i++)
            deliver(rig, rig->sent[i]);
        rig->sent_count = 0;
        int64_t due_ms = mainline_next_deadline(rig->mainline).ms;
        if (due_ms > ms)
            break;
        rig->now.mono.ms = due_ms > rig->now.mono.ms ? due_ms : rig->now.mono.ms;
        mainline_tick(rig->mainline, rig->now);
    }
    rig->now.mono.ms = ms;
}

static struct mainline_stats stats_of(const struct rig *rig)
{
    struct mainline_stats stats;
    mainline_stats(rig->mainline, &stats);
    return stats;
}

// Another node announces itself at the first `count` DHT nodes, for ever.
static void plant(struct rig *rig, const struct hash256 *block, struct endpoint other, size_t count)
{
    for (uint8_t i = 0; i < MAINLINE_KEYS; i++) {
        const struct model_announcement announcement = {
            mainline_info_hash(&rig->membership, block, i), other, MONO_NEVER};
        for (size_t n = 0; n < count; n++)
            model_node_store(&rig->model.nodes[n], &announcement);
    }
}

// Number of our announcements under the keys of this block.
static size_t count_announced(const struct rig *rig, const struct hash256 *block)
{
    const struct mainline_id keys[] = {mainline_info_hash(&rig->membership, block, 0),
                                       mainline_info_hash(&rig->membership, block, 1)};
    size_t count = 0;
    for (size_t i = 0; i < rig->model.count; i++) {
        for (size_t n = 0; n < rig->model.nodes[i].stored_count; n++) {
            const struct model_announcement *stored = &rig->model.nodes[i].stored[n];
            count += endpoint_equal(&stored->endpoint, &rig->own) &&
                     (memcmp(&stored->info_hash, &keys[0], MAINLINE_ID_SIZE) == 0 ||
                      memcmp(&stored->info_hash, &keys[1], MAINLINE_ID_SIZE) == 0);
        }
    }
    return count;
}

static void assert_round_at(struct rig *rig, int64_t ms)
{
    uint64_t rounds = stats_of(rig).rounds;
    run_until(rig, ms - 1);
    assert_int_equal(stats_of(rig).rounds, rounds);
    run_until(rig, ms);
    assert_int_equal(stats_of(rig).rounds, rounds + 1);
}

// The expected values are from Python's hashlib.
UNIT_TEST(info_hash_depends_on_pool_secret_block_and_number)
{
    struct membership membership = {.pool_id = {{9}}};
    char text[2 * MAINLINE_ID_SIZE + 1];
    struct mainline_id hash = mainline_info_hash(&membership, &blocks[0], 1);
    hex_encode(hash.bytes, MAINLINE_ID_SIZE, text);
    assert_string_equal(text, "c2c15b325f037f84acb636c1163dceb9ce18d6e9");
    membership.is_private = true;
    membership.secret[0] = 5;
    hash = mainline_info_hash(&membership, &blocks[0], 0);
    hex_encode(hash.bytes, MAINLINE_ID_SIZE, text);
    assert_string_equal(text, "5969e2cb446dea60c1f81d36ebcf50c8b4c8deeb");
    hash = mainline_fixed_info_hash(&membership);
    hex_encode(hash.bytes, MAINLINE_ID_SIZE, text);
    assert_string_equal(text, "5503e4e341c0a916899519f1ab4c0922a12dabb7");
}

UNIT_TEST(searching_node_announces_after_0_1_2_4_and_8_minutes_then_every_15)
{
    static const int64_t minutes[] = {0, 1, 2, 4, 8, 23, 38};
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    for (size_t i = 0; i < sizeof minutes / sizeof minutes[0]; i++) {
        assert_round_at(&rig, minutes[i] * MINUTE);
        assert_int_equal(stats_of(&rig).announcements, HOLDERS * (i + 1));
    }
    assert_true(count_announced(&rig, &blocks[1]) >= 16);
    assert_int_equal(count_announced(&rig, &blocks[0]), 0);
    // Its own announcements are no result.
    assert_int_equal(rig.knocks + stats_of(&rig).addresses_found, 0);
    assert_int_equal(rig.resolutions, 1);
    end(&rig);
}

UNIT_TEST(only_a_searching_node_finds_nodes_of_the_block_before)
{
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    plant(&rig, &blocks[0], public_endpoint(999), NODES);
    run_until(&rig, 0);
    assert_int_equal(rig.knocks, 1);
    stand(&rig, false, false);
    assert_round_at(&rig, 6 * HOUR);
    assert_int_equal(rig.knocks, 1);
    end(&rig);
}

UNIT_TEST(searching_node_follows_new_blocks_with_few_rounds)
{
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    run_until(&rig, 10 * MINUTE);
    mainline_set_block(rig.mainline, &blocks[2], &blocks[1], rig.now);
    assert_round_at(&rig, 10 * MINUTE + 3 * SECOND);
    assert_int_equal(count_announced(&rig, &blocks[2]), 16);
    uint64_t rounds = stats_of(&rig).rounds;
    for (size_t i = 0; i < 60; i++) {
        mainline_set_block(rig.mainline, &blocks[i % 2], nullptr, rig.now);
        run_until(&rig, rig.now.mono.ms + SECOND);
    }
    assert_int_equal(stats_of(&rig).rounds, rounds + 2);
    end(&rig);
}

UNIT_TEST(other_nodes_knock_every_six_hours_and_announce_only_if_reachable)
{
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    plant(&rig, &blocks[1], public_endpoint(999), NODES);
    run_until(&rig, 0);
    stand(&rig, false, false);
    assert_round_at(&rig, 6 * HOUR);
    assert_int_equal(rig.knocks, 2);
    assert_int_equal(stats_of(&rig).announcements, HOLDERS);
    rig.standing.population = 50;
    stand(&rig, false, true);
    for (int64_t i = 1; i <= 24; i++) {
        assert_round_at(&rig, 6 * HOUR + i * 15 * MINUTE);
        assert_int_equal(stats_of(&rig).announcements, HOLDERS * (i + 1));
        assert_int_equal(rig.knocks, i < 24 ? 2 : 3);
    }
    end(&rig);
}

UNIT_TEST(about_50_nodes_of_a_large_pool_announce)
{
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    rig.standing.population = 500;
    stand(&rig, false, true);
    run_until(&rig, 250 * HOUR);
    assert_in_range(stats_of(&rig).announcements / HOLDERS, 70, 130);
    end(&rig);
}

UNIT_TEST(node_that_loses_its_peers_searches_again_but_not_each_time)
{
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    run_until(&rig, 0);
    stand(&rig, false, false);
    run_until(&rig, HOUR);
    stand(&rig, true, false);
    run_until(&rig, HOUR);
    assert_int_equal(stats_of(&rig).rounds, 2);
    stand(&rig, false, false);
    stand(&rig, true, false);
    assert_round_at(&rig, HOUR + MINUTE);
    end(&rig);
}

UNIT_TEST(knocks_repeat_at_addresses_that_two_nodes_named_until_the_next_round)
{
    const struct endpoint named_twice = public_endpoint(999);
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    plant(&rig, &blocks[1], named_twice, NODES);
    plant(&rig, &blocks[1], public_endpoint(998), 1); // by the bootstrap host, under both keys
    run_until(&rig, 20 * SECOND - 1);
    assert_int_equal(rig.knocks, 2);
    run_until(&rig, 40 * SECOND);
    assert_int_equal(rig.knocks, 4);
    assert_true(endpoint_equal(&rig.knocked, &named_twice));
    for (size_t i = 0; i < NODES; i++)
        rig.model.nodes[i].stored_count = 0;
    run_until(&rig, MINUTE);
    rig.knocks = 0;
    run_until(&rig, HOUR);
    assert_int_equal(rig.knocks, 0);
    end(&rig);
}

static void restart(struct rig *rig)
{
    struct buffer saved = buffer_init(MAINLINE_SAVED_SIZE_MAX);
    mainline_save(rig->mainline, &saved);
    mainline_free(rig->mainline);
    start(rig);
    assert_true(mainline_load(rig->mainline, saved.data, saved.size));
    buffer_clear(&saved);
}

UNIT_TEST(bootstrap_hosts_are_wanted_only_if_no_saved_node_answers)
{
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    run_until(&rig, 0);
    // Other keys lead to other nodes.
    for (uint8_t i = 1; i <= 3; i++) {
        mainline_set_block(rig.mainline, &(struct hash256){{i, 1}}, &blocks[2], rig.now);
        run_until(&rig, 3 * SECOND * i);
    }
    run_until(&rig, 10 * SECOND);
    restart(&rig);
    assert_int_equal(stats_of(&rig).saved_nodes, 64);
    run_until(&rig, 10 * SECOND);
    assert_int_equal(stats_of(&rig).announcements, HOLDERS);
    assert_int_equal(rig.resolutions, 1);
    restart(&rig);
    rig.is_offline = true;
    // The look-ups share the saved nodes: three queries each, every two seconds.
    run_until(&rig, 20 * SECOND);
    assert_int_equal(rig.resolutions, 1);
    while (rig.resolutions == 1)
        run_until(&rig, rig.now.mono.ms + SECOND);
    assert_true(rig.now.mono.ms <= 30 * SECOND);
    // The first query to the bootstrap host was lost as well.
    rig.is_offline = false;
    run_until(&rig, rig.now.mono.ms + 2 * SECOND);
    assert_int_equal(stats_of(&rig).announcements, HOLDERS);
    end(&rig);
}

UNIT_TEST(round_without_any_answer_ends_and_the_next_one_succeeds)
{
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    rig.is_offline = true;
    assert_round_at(&rig, 10 * SECOND);
    assert_int_equal(stats_of(&rig).nodes_answered, 0);
    assert_int_equal(stats_of(&rig).queries, 5 * 3);
    rig.is_offline = false;
    assert_round_at(&rig, MINUTE);
    assert_true(stats_of(&rig).nodes_answered >= 8);
    end(&rig);
}

UNIT_TEST(private_dht_on_loopback_works_on_test_chains_only)
{
    for (enum mainline_scope scope = MAINLINE_PUBLIC; scope <= MAINLINE_TEST; scope++) {
        struct rig rig;
        begin(&rig, MAINLINE_TEST);
        plant(&rig, &blocks[1], endpoint_at("127.0.0.1", 8401), NODES);
        rig.scope = scope;
        restart(&rig);
        run_until(&rig, 0);
        assert_int_equal(rig.knocks, scope == MAINLINE_TEST);
        // The operator's own bootstrap node is used in any case.
        assert_int_equal(count_announced(&rig, &blocks[1]), scope == MAINLINE_TEST ? 16 : 2);
        end(&rig);
    }
}

UNIT_TEST(dht_of_liars_causes_bounded_traffic)
{
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    struct mainline_id keys[MODEL_KEYS_MAX];
    for (uint8_t i = 0; i < MODEL_KEYS_MAX; i++)
        keys[i] = mainline_info_hash(&rig.membership, &blocks[i / 2], i % 2);
    for (size_t i = 1; i < NODES; i++)
        rig.model.nodes[i].role = MODEL_SPY + i % 4;
    mainline_model_aim(&rig.model, keys, MODEL_KEYS_MAX);
    run_until(&rig, 20 * MINUTE);
    const struct mainline_stats stats = stats_of(&rig);
    assert_int_equal(stats.addresses_found, 32);
    assert_in_range(stats.rounds, 1, 5);
    assert_true(stats.queries <= stats.rounds * 5 * 100);
    assert_true(stats.announcements <= stats.rounds * 3 * 16);
    assert_true(rig.knocks <= 32 * (stats.rounds + 20 * 3));
    end(&rig);
}

UNIT_TEST(queries_of_other_nodes_get_no_answer)
{
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    mainline_tick(rig.mainline, rig.now);
    mainline_add_bootstrap(rig.mainline, &rig.model.nodes[0].node.endpoint, rig.now);
    const struct datagram echo = rig.sent[0];
    rig.sent_count = 0;
    mainline_receive(rig.mainline, &echo.to, echo.bytes, echo.size, rig.now);
    assert_int_equal(rig.sent_count + stats_of(&rig).answers, 0);
    end(&rig);
}

UNIT_TEST(node_without_a_peer_port_does_not_announce)
{
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    rig.standing.own.port = 0;
    stand(&rig, true, false);
    assert_round_at(&rig, 0);
    assert_int_equal(stats_of(&rig).announcements, 0);
    end(&rig);
}

UNIT_TEST(engine_without_a_block_waits_and_the_same_block_starts_no_round)
{
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    const struct mainline_config config = {.membership = &rig.membership};
    struct mainline *idle = mainline_new(&rig.env, &config);
    assert_int_equal(mainline_next_deadline(idle).ms, MONO_NEVER.ms);
    mainline_free(idle);
    run_until(&rig, SECOND);
    mainline_set_block(rig.mainline, &blocks[1], &blocks[1], rig.now);
    run_until(&rig, MINUTE - 1);
    assert_int_equal(stats_of(&rig).rounds, 1);
    mainline_tick(rig.mainline, (struct now){.mono = {MINUTE}});
    assert_int_equal(rig.sent_count, MAINLINE_ANNOUNCED * MAINLINE_PARALLEL);
    end(&rig);
}

UNIT_TEST(latest_sixteen_bootstrap_addresses_of_ipv4_are_kept_each_once)
{
    struct rig rig;
    begin(&rig, MAINLINE_TEST);
    const struct endpoint v6 = endpoint_at("::1", 7000);
    for (uint16_t i = 0; i < 4 * MAINLINE_BOOTSTRAP_MAX; i++) {
        const uint16_t port = i < 2 * MAINLINE_BOOTSTRAP_MAX ? 6000 + i : 6016;
        const struct endpoint at = endpoint_at("127.0.0.1", port);
        mainline_add_bootstrap(rig.mainline, &at, rig.now);
        mainline_add_bootstrap(rig.mainline, &v6, rig.now);
    }
    mainline_tick(rig.mainline, rig.now);
    assert_int_equal(rig.sent_count, (MAINLINE_ANNOUNCED + MAINLINE_KEYS) * MAINLINE_PARALLEL);
    for (size_t i = 0; i < rig.sent_count; i++)
        assert_int_equal(rig.sent[i].to.port, 6016 + i % MAINLINE_PARALLEL);
    end(&rig);
}

UNIT_TEST(answer_to_no_query_is_not_counted)
{
    static const char answer[] = "d1:rd2:id20:abcdefghij0123456789e1:t4:wxyz1:y1:re";
    struct rig rig;
    const struct endpoint from = public_endpoint(1);
    begin(&rig, MAINLINE_PUBLIC);
    mainline_tick(rig.mainline, rig.now);
    mainline_receive(rig.mainline, &from, answer, sizeof answer - 1, rig.now);
    assert_int_equal(stats_of(&rig).answers, 0);
    end(&rig);
}

UNIT_TEST(only_a_returned_knock_at_the_own_port_removes_a_result)
{
    struct rig rig;
    const struct endpoint other = endpoint_at("40.0.0.1", 8400);
    begin(&rig, MAINLINE_PUBLIC);
    plant(&rig, &blocks[1], other, NODES);
    run_until(&rig, SECOND);
    uint64_t knocks = stats_of(&rig).knocks;
    mainline_tick(rig.mainline, rig.now);
    assert_int_equal(stats_of(&rig).knocks, knocks);
    mainline_knock_returned(rig.mainline, &rig.own);
    rig.standing.own.port = 8401;
    stand(&rig, true, false);
    mainline_knock_returned(rig.mainline, &other);
    assert_int_equal(stats_of(&rig).addresses_found, 1);
    rig.standing.own.port = 8400;
    stand(&rig, true, false);
    mainline_knock_returned(rig.mainline, &other);
    assert_int_equal(stats_of(&rig).addresses_found, 0);
    assert_int_equal(stats_of(&rig).found_since.ms, MONO_NEVER.ms);
    end(&rig);
}

UNIT_TEST(search_that_goes_on_does_not_start_again)
{
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    run_until(&rig, 16 * MINUTE);
    uint64_t rounds = stats_of(&rig).rounds;
    stand(&rig, true, false);
    run_until(&rig, 17 * MINUTE);
    assert_int_equal(stats_of(&rig).rounds, rounds);
    end(&rig);
}

UNIT_TEST(nodes_without_a_common_block_meet_under_the_fixed_key)
{
    for (unsigned is_searching = 0; is_searching < 2; is_searching++) {
        struct rig rig;
        begin(&rig, MAINLINE_PUBLIC);
        const struct endpoint member = rig.own;
        stand(&rig, is_searching, true);
        run_until(&rig, HOUR);
        rig.own = endpoint_at("40.0.0.1", 8400);
        restart(&rig);
        mainline_set_block(rig.mainline, &blocks[2], nullptr, rig.now);
        run_until(&rig, HOUR);
        assert_true(endpoint_equal(&rig.knocked, &member));
        end(&rig);
    }
}

UNIT_TEST(siege_of_the_fixed_key_hides_no_node_with_the_same_block)
{
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    rig.sought = rig.own;
    run_until(&rig, 0);
    const struct mainline_id fixed = mainline_fixed_info_hash(&rig.membership);
    for (struct model_node *node = rig.model.nodes; node < rig.model.nodes + NODES; node++) {
        for (size_t i = 0; i < node->stored_count; i++) {
            if (memcmp(&node->stored[i].info_hash, &fixed, sizeof fixed) == 0)
                node->stored[i].endpoint = public_endpoint(999);
        }
        for (size_t i = 0; i < 100; i++)
            model_node_store(node, &(struct model_announcement){
                                       fixed, public_endpoint(1000 + i), {MODEL_KEEP_MS}});
    }
    rig.own = endpoint_at("40.0.0.1", 8400);
    restart(&rig);
    run_until(&rig, 0);
    assert_int_equal(rig.knocks, 32);
    assert_int_equal(rig.sought_knocks, 1);
    end(&rig);
}

static void set_ties(struct rig *rig, size_t ties)
{
    rig->standing.ties = ties;
    stand(rig, true, false);
}

UNIT_TEST(lost_tie_brings_rounds_until_it_is_back_or_for_six_minutes)
{
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    set_ties(&rig, 2);
    run_until(&rig, HOUR);
    set_ties(&rig, 1);
    run_until(&rig, HOUR);
    assert_round_at(&rig, HOUR + 90 * SECOND);
    set_ties(&rig, 2);
    assert_round_at(&rig, HOUR + 90 * SECOND + 15 * MINUTE);
    run_until(&rig, 2 * HOUR);
    set_ties(&rig, 0);
    run_until(&rig, 2 * HOUR);
    for (int64_t i = 1; i <= 4; i++)
        assert_round_at(&rig, 2 * HOUR + i * 90 * SECOND);
    assert_round_at(&rig, 2 * HOUR + 21 * MINUTE);
    end(&rig);
}

UNIT_TEST(new_address_is_announced_at_once)
{
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    run_until(&rig, 10 * MINUTE);
    rig.standing.own = rig.own; // it only learns this one
    stand(&rig, true, true);
    assert_round_at(&rig, 23 * MINUTE);
    run_until(&rig, 25 * MINUTE);
    rig.standing.own = rig.own = endpoint_at("40.0.0.1", 8400);
    stand(&rig, true, true);
    assert_round_at(&rig, 25 * MINUTE);
    assert_int_equal(count_announced(&rig, &blocks[1]), 16);
    assert_round_at(&rig, 40 * MINUTE);
    end(&rig);
}

UNIT_TEST(line_that_returns_is_noticed_by_one_query_a_minute)
{
    for (int64_t lost_ms = -1; lost_ms < HOUR; lost_ms += HOUR) { // without and with saved nodes
        struct rig rig;
        begin(&rig, MAINLINE_PUBLIC);
        run_until(&rig, lost_ms);
        rig.is_offline = true;
        run_until(&rig, 10 * HOUR + 10 * MINUTE);
        const struct mainline_stats before = stats_of(&rig);
        run_until(&rig, 10 * HOUR + 15 * MINUTE);
        assert_int_equal(stats_of(&rig).queries, before.queries + 5);
        rig.is_offline = false;
        run_until(&rig, 10 * HOUR + 16 * MINUTE);
        assert_int_equal(stats_of(&rig).announcements, before.announcements + HOLDERS);
        end(&rig);
    }
}

UNIT_TEST(peer_that_comes_and_goes_adds_at_most_a_quarter_to_the_rounds)
{
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    for (int64_t ms = 0; ms < 24 * HOUR; ms += MINUTE) {
        set_ties(&rig, (size_t)(ms / MINUTE % 2));
        run_until(&rig, ms + MINUTE);
    }
    assert_in_range(stats_of(&rig).rounds, 101, 100 + 24);
    end(&rig);
}

UNIT_TEST(unreachable_member_knocks_at_a_newcomer_within_three_minutes)
{
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    const struct model_announcement newcomer = {mainline_fixed_info_hash(&rig.membership),
                                                public_endpoint(998), MONO_NEVER};
    rig.sought = public_endpoint(999); // of a release without the fixed key
    plant(&rig, &blocks[1], rig.sought, NODES);
    run_until(&rig, 23 * MINUTE);
    for (size_t i = 0; i < NODES; i++)
        model_node_store(&rig.model.nodes[i], &newcomer);
    run_until(&rig, 26 * MINUTE);
    assert_true(endpoint_equal(&rig.knocked, &newcomer.endpoint));
    rig.knocks = rig.sought_knocks = 0;
    run_until(&rig, 27 * MINUTE);
    assert_int_equal(rig.knocks, 6);
    assert_int_equal(rig.sought_knocks, 3);
    end(&rig);
}

UNIT_TEST(lone_node_learns_its_new_address_from_the_dht)
{
    struct rig rig;
    begin(&rig, MAINLINE_PUBLIC);
    stand(&rig, true, true);
    run_until(&rig, 27 * MINUTE);
    uint64_t before = stats_of(&rig).announcements;
    rig.own = endpoint_at("40.0.0.1", 8400);
    for (int64_t minutes = 29; minutes < 38; minutes += 3) {
        run_until(&rig, minutes * MINUTE);
        assert_int_equal(stats_of(&rig).announcements, before + MAINLINE_NEAREST);
    }
    end(&rig);
}

UNIT_TEST(daily_traffic_is_at_most_twice_that_without_the_fixed_key)
{
    static const struct {
        bool is_searching, has_only_anchor, has_flapping_peer;
        uint64_t released; // datagrams of 818c7855 in this model
    } cases[] = {{true, false, false, 5669},
                 {true, false, true, 5669},
                 {true, true, false, 3601},
                 {true, true, true, 3601},
                 {false, false, false, 3499}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct rig rig;
        begin(&rig, MAINLINE_PUBLIC);
        if (cases[i].has_only_anchor)
            mainline_set_block(rig.mainline, &blocks[1], nullptr, rig.now);
        for (int64_t minute = 0; minute < 24 * 60; minute++) {
            if (minute == 700 && !cases[i].has_only_anchor)
                mainline_set_block(rig.mainline, &blocks[2], &blocks[1], rig.now);
            rig.standing.ties = cases[i].has_flapping_peer && minute % 2 == 1;
            stand(&rig, cases[i].is_searching, !cases[i].is_searching);
            run_until(&rig, (minute + 1) * MINUTE);
        }
        assert_in_range(stats_of(&rig).queries + stats_of(&rig).announcements, 1,
                        2 * cases[i].released);
        end(&rig);
    }
}
