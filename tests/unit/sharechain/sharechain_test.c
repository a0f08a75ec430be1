// The engine with shares that it mints itself: small pools with blocks, races, late messages and
// restarts.
#include <stdlib.h>
#include <string.h>
#include "node/base/limits.h"
#include "tests/support/raw_store.h"
#include "tests/support/share_maker.h"
#include "tests/support/store_memory.h"
#include "tests/support/test_log.h"
#include "tests/support/unit.h"

#define PEERS 3

struct peer {
    struct maker_random random;
    struct env env;
    struct store *store;
    struct sharechain *chain;
};

struct message {
    bool is_header;
    uint8_t header[HEADER_SIZE];
    struct made_share share;
};

struct toynet {
    struct pool pool;
    struct maker_random random;
    struct env env;
    struct peer peers[PEERS];
    struct message *messages;
    size_t messages_count, messages_capacity;
    int64_t clock_s;
};

static void peer_open(struct peer *peer, const struct pool *pool, uint64_t seed)
{
    maker_env_init(&peer->env, &peer->random, seed);
    peer->store = store_memory_new();
    peer->chain = sharechain_new(&peer->env, pool, peer->store, nullptr);
    assert_non_null(peer->chain);
}

static void peer_close(struct peer *peer)
{
    sharechain_free(peer->chain);
    store_close(peer->store);
    maker_env_clear(&peer->env);
}

static void toynet_open(struct toynet *toynet, uint64_t seed)
{
    memset(toynet, 0, sizeof(*toynet));
    maker_pool(&toynet->pool, 10, 4);
    maker_env_init(&toynet->env, &toynet->random, seed);
    toynet->clock_s = toynet->pool.genesis_time + 100;
    for (size_t i = 0; i < PEERS; i++)
        peer_open(&toynet->peers[i], &toynet->pool, seed + i + 1);
}

static void toynet_close(struct toynet *toynet)
{
    for (size_t i = 0; i < toynet->messages_count; i++)
        made_share_clear(&toynet->messages[i].share);
    free(toynet->messages);
    for (size_t i = 0; i < PEERS; i++)
        peer_close(&toynet->peers[i]);
    maker_env_clear(&toynet->env);
}

static struct message *toynet_message(struct toynet *toynet)
{
    if (toynet->messages_count == toynet->messages_capacity) {
        toynet->messages_capacity = toynet->messages_capacity * 2 + 64;
        toynet->messages =
            realloc(toynet->messages, toynet->messages_capacity * sizeof(*toynet->messages));
        assert_non_null(toynet->messages);
    }
    struct message *message = &toynet->messages[toynet->messages_count++];
    memset(message, 0, sizeof(*message));
    return message;
}

static void deliver(struct peer *peer, const struct message *message)
{
    if (message->is_header)
        assert_int_equal(sharechain_add_header(peer->chain, message->header) == VERDICT_INVALID, 0);
    else
        assert_int_equal(maker_add(peer->chain, &message->share, 1) == VERDICT_INVALID, 0);
}

static void find_block(struct toynet *toynet, struct peer *peer)
{
    struct message *message = toynet_message(toynet);
    message->is_header = true;
    struct header_chain *headers = sharechain_headers(peer->chain);
    maker_header(peer->chain, header_chain_best(headers), (uint32_t)toynet->clock_s,
                 env_random_u64(&toynet->env), message->header);
    assert_int_equal(sharechain_add_header(peer->chain, message->header), VERDICT_VALID);
}

static void find_share(struct toynet *toynet, struct peer *peer)
{
    struct message *message = toynet_message(toynet);
    struct maker_spec spec = {
        .prev = header_chain_best(sharechain_headers(peer->chain))->id,
        .now = {toynet->clock_s * 1000},
        .script = maker_script((uint32_t)env_random_below(&toynet->env, 6)),
        .want = env_random_below(&toynet->env, 3) == 0 ? MAKER_LINK : MAKER_GRAIN,
        .salt = env_random_u64(&toynet->env),
    };
    if (!maker_share(peer->chain, &spec, &message->share)) {
        spec.want = MAKER_LINK; // at the easiest target every grain is a link
        assert_true(maker_share(peer->chain, &spec, &message->share));
    }
    // A node accepts its own shares at once.
    assert_int_equal(maker_add(peer->chain, &message->share, SHARECHAIN_OWN), VERDICT_VALID);
}

// Peers work for `steps` rounds and receive each other's shares after random delays.
static void toynet_run(struct toynet *toynet, size_t steps)
{
    size_t heard[PEERS] = {};
    for (size_t step = 0; step < steps; step++) {
        toynet->clock_s += (int64_t)env_random_below(&toynet->env, 3);
        struct peer *peer = &toynet->peers[env_random_below(&toynet->env, PEERS)];
        if (env_random_below(&toynet->env, 12) == 0)
            find_block(toynet, peer);
        else
            find_share(toynet, peer);
        size_t i = (size_t)env_random_below(&toynet->env, PEERS);
        size_t until = heard[i] + (size_t)env_random_below(&toynet->env, 8);
        for (; heard[i] < toynet->messages_count && heard[i] < until; heard[i]++)
            deliver(&toynet->peers[i], &toynet->messages[heard[i]]);
    }
    for (size_t i = 0; i < PEERS; i++) {
        for (; heard[i] < toynet->messages_count; heard[i]++)
            deliver(&toynet->peers[i], &toynet->messages[heard[i]]);
    }
}

static void shuffle(struct toynet *toynet, size_t *order, size_t count)
{
    for (size_t i = 0; i < count; i++)
        order[i] = i;
    for (size_t i = count; i > 1; i--) {
        size_t j = (size_t)env_random_below(&toynet->env, i);
        size_t kept = order[i - 1];
        order[i - 1] = order[j];
        order[j] = kept;
    }
}

// All answers of a node: its links with their windows, and the verdict on each object.
static void assert_same_state(struct toynet *toynet, struct sharechain *a, struct sharechain *b)
{
    struct link_view tip_a = sharechain_tip(a);
    struct link_view tip_b = sharechain_tip(b);
    assert_memory_equal(&tip_a.id, &tip_b.id, sizeof(tip_a.id));
    struct sharechain_counts counts_a = sharechain_counts(a);
    struct sharechain_counts counts_b = sharechain_counts(b);
    assert_int_equal(counts_a.shares, counts_b.shares);
    assert_int_equal(counts_a.links, counts_b.links);
    assert_int_equal(counts_a.headers, counts_b.headers);
    assert_int_equal(counts_a.loose, counts_b.loose);
    for (size_t i = 0; i < toynet->messages_count; i++) {
        const struct made_share *made = &toynet->messages[i].share;
        if (toynet->messages[i].is_header)
            continue;
        assert_int_equal(sharechain_share_verdict(a, &made->id, made->bytes, made->size),
                         sharechain_share_verdict(b, &made->id, made->bytes, made->size));
        assert_int_equal(sharechain_link_verdict(a, &made->id, nullptr),
                         sharechain_link_verdict(b, &made->id, nullptr));
        struct window_view window_a = {}, window_b = {};
        assert_int_equal(sharechain_window(a, &made->id, &window_a),
                         sharechain_window(b, &made->id, &window_b));
        assert_memory_equal(&window_a, &window_b, sizeof(window_a));
    }
}

UNIT_TEST(peers_that_work_at_once_agree_when_they_have_heard_all)
{
    for (uint64_t seed = 1; seed <= 6; seed++) {
        struct toynet toynet;
        toynet_open(&toynet, seed * 1000);
        toynet_run(&toynet, 400);
        struct link_view tip = sharechain_tip(toynet.peers[0].chain);
        assert_true(tip.height > 20);
        assert_same_state(&toynet, toynet.peers[0].chain, toynet.peers[1].chain);
        assert_same_state(&toynet, toynet.peers[0].chain, toynet.peers[2].chain);
        toynet_close(&toynet);
    }
}

UNIT_TEST(any_order_of_arrival_gives_the_same_state)
{
    struct toynet toynet;
    toynet_open(&toynet, 77);
    toynet_run(&toynet, 400);
    size_t *order = calloc(toynet.messages_count, sizeof(*order));
    for (uint64_t round = 0; round < 4; round++) {
        struct peer late;
        peer_open(&late, &toynet.pool, 5000 + round);
        shuffle(&toynet, order, toynet.messages_count);
        for (size_t i = 0; i < toynet.messages_count; i++)
            deliver(&late, &toynet.messages[order[i]]);
        assert_same_state(&toynet, toynet.peers[0].chain, late.chain);
        struct sharechain_counts counts = sharechain_counts(late.chain);
        assert_int_equal(counts.waiting, 0);
        peer_close(&late);
    }
    free(order);
    toynet_close(&toynet);
}

UNIT_TEST(restart_reads_the_same_chain_from_the_store)
{
    struct toynet toynet;
    toynet_open(&toynet, 99);
    toynet_run(&toynet, 400);
    struct peer *peer = &toynet.peers[1];
    struct sharechain *again = sharechain_new(&peer->env, &toynet.pool, peer->store, nullptr);
    struct error error = {};
    assert_true(sharechain_load(again, &error));
    assert_same_state(&toynet, peer->chain, again);
    sharechain_free(again);
    toynet_close(&toynet);
}

static void mine(struct peer *peer, enum maker_want want, int64_t clock_s, uint64_t salt)
{
    struct maker_spec spec = {
        .prev = header_chain_anchor(sharechain_headers(peer->chain))->id,
        .now = {clock_s * 1000},
        .script = maker_script(1),
        .want = want,
        .salt = salt,
    };
    struct made_share made;
    assert_true(maker_share(peer->chain, &spec, &made));
    assert_int_equal(maker_add(peer->chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    made_share_clear(&made);
}

// Links without grains have the same body, however many others are between them.
UNIT_TEST(restart_finds_a_body_that_was_used_long_before)
{
    struct toynet toynet;
    toynet_open(&toynet, 15);
    struct peer *peer = &toynet.peers[0];
    for (uint64_t i = 0; i < 1100; i++) {
        toynet.clock_s += 5;
        mine(peer, MAKER_LINK, toynet.clock_s, i);
        if (i > 1 && i < 1098)
            mine(peer, MAKER_GRAIN, toynet.clock_s, i);
    }
    struct link_view before = sharechain_tip(peer->chain);
    assert_int_equal(before.height, 1100);
    assert_int_equal(before.grains_count, 0);
    struct sharechain *again = sharechain_new(&peer->env, &toynet.pool, peer->store, nullptr);
    struct error error = {};
    assert_true(sharechain_load(again, &error));
    struct link_view after = sharechain_tip(again);
    assert_int_equal(after.height, before.height);
    sharechain_free(again);
    toynet_close(&toynet);
}

static size_t complaints_of_load(struct toynet *toynet, struct peer *peer)
{
    struct test_log lines;
    struct error error = {};
    struct env env = peer->env;
    env.log = test_log_new(&lines, LOG_INFO);
    struct sharechain *again = sharechain_new(&env, &toynet->pool, peer->store, nullptr);
    assert_true(sharechain_load(again, &error));
    sharechain_free(again);
    log_free(env.log);
    return test_log_count(&lines, "part of the stored share-chain is damaged");
}

static bool keep_first_key(void *context, const void *key, size_t key_size, const void *, size_t)
{
    struct buffer *kept = context;
    write_bytes(kept, key, key_size);
    return false;
}

UNIT_TEST(damage_on_disk_is_said_aloud)
{
    static const enum store_table tables[] = {STORE_HEADERS, STORE_SHARES};
    for (size_t i = 0; i < sizeof(tables) / sizeof(tables[0]); i++) {
        struct toynet toynet;
        toynet_open(&toynet, 98);
        toynet_run(&toynet, 100);
        struct peer *peer = &toynet.peers[1];
        assert_int_equal(complaints_of_load(&toynet, peer), 0);
        uint8_t key[64];
        struct buffer kept = buffer_init_fixed(key, sizeof(key));
        raw_each(peer->store, tables[i], nullptr, 0, keep_first_key, &kept);
        assert_true(kept.size > 0);
        store_put(peer->store, tables[i], key, kept.size, "noise", 5);
        assert_int_equal(complaints_of_load(&toynet, peer), 1);
        toynet_close(&toynet);
    }
}

UNIT_TEST(store_of_another_pool_is_refused)
{
    struct toynet toynet;
    toynet_open(&toynet, 5);
    struct error error = {};
    assert_true(sharechain_load(toynet.peers[0].chain, &error));
    struct pool other = toynet.pool;
    other.link_spacing = 11;
    struct pool_error pool_error;
    assert_true(pool_finish(&other, &pool_error));
    struct sharechain *chain = sharechain_new(&toynet.env, &other, toynet.peers[0].store, nullptr);
    assert_false(sharechain_load(chain, &error));
    assert_non_null(strstr(error.text, "another pool"));
    sharechain_free(chain);
    toynet_close(&toynet);
}

// Sums over whole chains: credits must equal the weights of the credited shares.
static void add_weight(void *context, const struct script *, const struct u256 *weight)
{
    struct u256 *sum = context;
    *sum = u256_add(sum, weight);
}

struct loose_sum {
    const struct sharechain *chain;
    size_t count;
};

static void check_loose(void *context, const struct share_view *view)
{
    struct loose_sum *sum = context;
    struct share_view again;
    struct link_view anchor;
    assert_true(sharechain_share(sum->chain, &view->id, &again));
    assert_memory_equal(&again.weight, &view->weight, sizeof(view->weight));
    assert_true(view->payout_script.size > 0);
    assert_false(u256_is_zero(&view->weight));
    assert_true(sharechain_link(sum->chain, &view->anchor, &anchor));
    assert_int_equal(view->link_height, anchor.height + 1);
    sum->count++;
}

UNIT_TEST(nothing_is_credited_twice_or_lost)
{
    struct toynet toynet;
    toynet_open(&toynet, 31);
    toynet_run(&toynet, 600);
    struct sharechain *chain = toynet.peers[0].chain;
    struct link_view link;
    struct link_view tip = sharechain_tip(chain);
    struct u256 credits = u256_from_u64(0);
    uint64_t credited = 0;
    for (uint32_t height = 1; height <= tip.height; height++) {
        assert_true(sharechain_link_at(chain, height, &link));
        sharechain_link_credits(chain, &link.id, COIN_OWN, add_weight, &credits);
        credited += link.grains_count + 1;
    }
    struct sharechain_counts counts = sharechain_counts(chain);
    // Every valid share is credited by the best chain or loose; none is detached or expired here.
    assert_int_equal(credited + counts.loose, counts.shares);
    assert_false(u256_is_zero(&credits));
    struct loose_sum loose = {.chain = chain};
    sharechain_each_loose(chain, check_loose, &loose);
    assert_int_equal(loose.count, counts.loose);
    toynet_close(&toynet);
}

UNIT_TEST(flood_of_unknown_shares_is_bounded_and_own_ones_stay)
{
    struct toynet toynet;
    toynet_open(&toynet, 8);
    struct peer *peer = &toynet.peers[0];
    struct maker_spec spec = {
        .prev = header_chain_best(sharechain_headers(peer->chain))->id,
        .now = {toynet.clock_s * 1000},
        .script = maker_script(1),
        .want = MAKER_LINK,
    };
    struct made_share made;
    assert_true(maker_share(peer->chain, &spec, &made));
    // The same share with an unknown anchor, repeatedly.
    for (uint32_t i = 0; i < 60000; i++) {
        struct share share;
        assert_true(share_decode(&toynet.pool, made.bytes, made.size, &share));
        memcpy(share.info.anchor.bytes, &i, sizeof(i));
        uint8_t bytes[SHARE_SIZE_MAX];
        struct buffer buffer = buffer_init_fixed(bytes, sizeof(bytes));
        share_encode(&share, &buffer);
        struct share_arrival arrival = {.bytes = bytes, .size = buffer.size, .source = 7};
        assert_int_equal(sharechain_add_share(peer->chain, &arrival), VERDICT_UNKNOWN);
    }
    struct sharechain_counts counts = sharechain_counts(peer->chain);
    assert_true(counts.waiting > 0);
    assert_true(counts.waiting_bytes <= LIMIT_PENDING_SOURCE_BYTES);
    sharechain_forget_source(peer->chain, 7);
    counts = sharechain_counts(peer->chain);
    assert_int_equal(counts.waiting, 0);
    assert_int_equal(counts.waiting_bytes, 0);
    assert_int_equal(maker_add(peer->chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    made_share_clear(&made);
    toynet_close(&toynet);
}

// The correct share arrives without its body, which arrived with an invalid copy.
UNIT_TEST(body_serves_a_link_whatever_copy_it_came_with)
{
    struct toynet toynet;
    toynet_open(&toynet, 14);
    struct sharechain *chain = toynet.peers[0].chain;
    struct maker_spec spec = {
        .prev = header_chain_anchor(sharechain_headers(chain))->id,
        .now = {toynet.clock_s * 1000},
        .script = maker_script(1),
        .want = MAKER_LINK,
    };
    struct made_share made;
    assert_true(maker_share(chain, &spec, &made));
    struct share_arrival arrival = {
        .bytes = made.bytes,
        .size = made.size - 1,
        .body = made.body,
        .body_size = made.body_size,
        .source = 7,
    };
    assert_int_equal(sharechain_add_share(chain, &arrival), VERDICT_INVALID);
    arrival.size = made.size;
    arrival.body = nullptr;
    assert_int_equal(sharechain_add_share(chain, &arrival), VERDICT_VALID);
    assert_int_equal(sharechain_link_verdict(chain, &made.id, nullptr), VERDICT_VALID);
    made_share_clear(&made);
    toynet_close(&toynet);
}

// An impossible value must be refused because of the value. The payout list must therefore be exact
// for it too.
UNIT_TEST(largest_value_of_64_bits_is_split_without_overflow)
{
    struct payout_spec spec = {.outputs_max = 1000, .min_payout = 1, .subsidy = 5000000000};
    struct payout_weight *weights = calloc(1200, sizeof(*weights));
    struct coinbase_output *outputs = calloc(1000, sizeof(*outputs));
    assert_true(weights != nullptr && outputs != nullptr);
    for (uint32_t i = 0; i < 1200; i++) {
        weights[i].script = maker_script(i);
        weights[i].weight = u256_from_u64((UINT64_C(1) << 56) / 1200);
    }
    struct payout_plan *plan = payout_plan_new(&spec, weights, 1200);
    assert_int_equal(payout_plan_branch(plan), PAYOUT_SAMPLED);
    assert_int_equal(payout_plan_count(plan), 1000);
    payout_plan_outputs(plan, UINT64_MAX, nullptr, outputs);
    for (size_t i = 0; i < 1000; i++)
        assert_in_range(outputs[i].amount, UINT64_MAX / 1000, UINT64_MAX / 1000 + 1);
    payout_plan_release(plan);
    free(weights);
    free(outputs);
}

// No header time is late enough for the coin and early enough for the share.
UNIT_TEST(mint_refuses_a_clock_far_behind_the_coin)
{
    struct toynet toynet;
    toynet_open(&toynet, 14);
    struct sharechain *chain = toynet.peers[0].chain;
    struct mint *mint = nullptr;
    struct mint_spec spec = {.coinbase_value = 50 * UINT64_C(100000000),
                             .now = {toynet.clock_s * 1000}};
    const struct header_node *anchor = header_chain_anchor(sharechain_headers(chain));
    uint8_t header[HEADER_SIZE];
    maker_header(chain, anchor, (uint32_t)toynet.clock_s + 7200, 1, header);
    assert_int_equal(sharechain_add_header(chain, header), VERDICT_VALID);
    spec.prev = header_id(header);
    assert_int_equal(sharechain_mint(chain, &spec, &mint), MINT_CLOCK_BEHIND);
    spec.now.ms += 1000;
    assert_int_equal(sharechain_mint(chain, &spec, &mint), MINT_OK);
    mint_release(mint);
    toynet_close(&toynet);
}

UNIT_TEST(links_that_outrun_the_clock_do_not_stop_the_miners)
{
    struct toynet toynet;
    toynet_open(&toynet, 13);
    struct sharechain *chain = toynet.peers[0].chain;
    struct maker_spec spec = {
        .prev = header_chain_anchor(sharechain_headers(chain))->id,
        .now = {toynet.clock_s * 1000},
        .script = maker_script(1),
        .want = MAKER_LINK,
    };
    for (spec.salt = 0; spec.salt < 80; spec.salt++) {
        struct made_share made;
        assert_true(maker_share(chain, &spec, &made));
        assert_int_equal(maker_add(chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
        made_share_clear(&made);
    }
    struct link_view tip = sharechain_tip(chain);
    assert_int_equal(tip.time, toynet.clock_s + 60);
    struct mint *mint = nullptr;
    struct mint_spec mint_spec = {.prev = spec.prev, .now = spec.now};
    mint_spec.coinbase_value = 50 * UINT64_C(100000000);
    assert_int_equal(sharechain_mint(chain, &mint_spec, &mint), MINT_OK);
    assert_int_equal(mint->info.time, toynet.clock_s + 60);
    mint_release(mint);
    toynet_close(&toynet);
}

UNIT_TEST(mint_refuses_what_could_not_become_valid)
{
    struct toynet toynet;
    toynet_open(&toynet, 12);
    struct sharechain *chain = toynet.peers[0].chain;
    struct mint *mint = nullptr;
    struct mint_spec spec = {.prev = {{1}}, .now = {toynet.clock_s * 1000}};
    assert_int_equal(sharechain_mint(chain, &spec, &mint), MINT_PREV_UNKNOWN);
    spec.prev = header_chain_anchor(sharechain_headers(chain))->id;
    spec.coinbase_value = 50 * UINT64_C(100000000) - 1;
    assert_int_equal(sharechain_mint(chain, &spec, &mint), MINT_VALUE_BAD);
    spec.coinbase_value++;
    spec.now.ms = ((int64_t)toynet.pool.genesis_time - 61) * 1000;
    assert_int_equal(sharechain_mint(chain, &spec, &mint), MINT_CLOCK_BEHIND);
    assert_null(mint);
    spec.now.ms += 1000 * 1;
    assert_int_equal(sharechain_mint(chain, &spec, &mint), MINT_CLOCK_BEHIND);
    spec.now.ms += 1000 * 1;
    assert_int_equal(sharechain_mint(chain, &spec, &mint), MINT_OK);
    assert_true(mint->is_solo);
    mint_release(mint);
    toynet_close(&toynet);
}
