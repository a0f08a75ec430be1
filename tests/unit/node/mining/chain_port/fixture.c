#include "tests/support/count_entry.h"
#include "tests/support/raw_store.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"
#include "tests/unit/node/mining/chain_port/fixture.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/mining/chain_port/state.h"
#include "sharechain/headers/state.h"

#define TIDY_STEPS_MAX 1000

void port_pool_window(struct pool *pool, uint32_t window_multiple)
{
    struct pool_error error;
    maker_pool(pool, 30, 4);
    pool->half_life = 60;
    pool->window_multiple = window_multiple;
    pool->horizon = 40;
    assert_true(pool_finish(pool, &error));
}

void port_pool(struct pool *pool)
{
    port_pool_window(pool, 1500000);
}

void port_pool_aux(struct pool *pool)
{
    port_pool(pool);
    pool->aux_chain = aux_chain_by_name("devchain-aux"); // a pool file would need scrypt for it
}

void port_pool_shorten(struct pool *pool)
{
    pool->horizon = 10;
    pool->window_blocks = 2;
}

void port_pool_version(struct pool *pool, uint8_t version)
{
    struct pool_error error;
    port_pool(pool);
    pool->version = version;
    if (version >= 3)
        pool->window_blocks = 6;
    assert_true(pool_finish(pool, &error));
    if (version == 2)
        pool->aux_chain = aux_chain_by_name("devchain-aux");
}

void port_pool_for_pruning(struct pool *pool, void **state)
{
    struct pool_error error;
    pool->version = *(const uint8_t *)*state;
    assert_true(pool_finish(pool, &error));
    if (pool->version >= 3)
        port_pool_shorten(pool);
}

static void on_share(void *context, const struct new_share *news)
{
    struct port_node *node = context;
    if (news->body != nullptr)
        node->told_links++;
    else
        node->told_shares++;
    node->told_own += news->is_own ? 1 : 0;
}

static void on_tip(void *context, const struct new_tip *tip)
{
    struct port_node *node = context;
    node->tip_changes++;
    node->own_tips += tip->is_own ? 1 : 0;
    if (tip->is_replaced)
        node->replaced_at = sharechain_sequence(node->chain);
}

static void on_log(void *context, enum log_level, const char *line, size_t size)
{
    struct port_node *node = context;
    char text[256];
    snprintf(text, sizeof(text), "%.*s", (int)size, line);
    node->damage_reports +=
        strstr(text, "damaged") != nullptr || strstr(text, "is missing") != nullptr;
}

static struct wall_time no_time(void *)
{
    return (struct wall_time){};
}

static void node_start(struct port_node *node)
{
    struct sharechain_events events = {node, on_share, on_tip};
    struct error error = {};
    node->chain = sharechain_new(&node->env, node->pool, node->store, &events);
    assert_non_null(node->chain);
    size_t reports = node->damage_reports;
    assert_true(sharechain_load(node->chain, &error));
    // Each kind of damage that a test causes must reach both the log and the caller.
    assert_int_equal(sharechain_load_found_damage(node->chain), node->damage_reports > reports);
    node->port = chain_port_new(&node->env, node->chain);
    assert_non_null(node->port);
    chain_port_table(node->port, &node->table);
}

void port_node_open(struct port_node *node, const struct pool *pool, uint64_t seed)
{
    memset(node, 0, sizeof(*node));
    maker_env_init(&node->env, &node->random, seed);
    log_free(node->env.log);
    node->env.log = log_new(LOG_WARN, LOG_FORM_TEXT, on_log, no_time, node);
    node->pool = pool;
    node->store = store_memory_new();
    node_start(node);
}

static void node_stop(struct port_node *node)
{
    chain_port_free(node->port);
    sharechain_free(node->chain);
}

void port_node_restart(struct port_node *node)
{
    node_stop(node);
    node_start(node);
}

uint32_t port_node_height(const struct port_node *node)
{
    struct link_view tip = sharechain_tip(node->chain);
    return tip.height;
}

size_t port_node_entries(const struct port_node *node, enum store_table table)
{
    size_t count = 0;
    raw_each(node->store, table, nullptr, 0, count_entry, &count);
    return count;
}

void port_node_tidy(struct port_node *node, int64_t clock_s)
{
    struct now now = port_now(clock_s);
    chain_port_tick(node->port, now);
    for (size_t i = 0; !sharechain_is_tidy(node->chain); i++) {
        assert_true(i < TIDY_STEPS_MAX);
        now.mono = node->port->tidy_at;
        chain_port_tick(node->port, now);
    }
}

void port_node_close(struct port_node *node)
{
    node_stop(node);
    store_close(node->store);
    maker_env_clear(&node->env);
}

struct now port_now(int64_t seconds)
{
    return (struct now){.mono = {seconds * 1000 - 1600000000000}, .wall = {seconds * 1000}};
}

static void mine_block(struct port_node *node, int64_t clock_s)
{
    uint8_t header[HEADER_SIZE];
    maker_header(node->chain, header_chain_best(sharechain_headers(node->chain)), (uint32_t)clock_s,
                 env_random_u64(&node->env), header);
    assert_int_equal(sharechain_add_header(node->chain, header), VERDICT_VALID);
}

static struct team any_team(struct port_node *node, uint32_t teams)
{
    struct team team = {.name = ""};
    uint32_t i = teams == 0 ? 0 : (uint32_t)env_random_below(&node->env, teams + 1);
    for (; i > 0; i /= 2)
        team.name[strlen(team.name)] = i % 2 == 0 ? 'a' : 'b';
    return team;
}

// One miner in four gives the coins of the auxiliary chain up.
static struct script any_aux_script(struct port_node *node)
{
    const uint8_t key[20] = {(uint8_t)env_random_below(&node->env, 12)};
    return key[0] < 9 ? script_p2pkh(key) : (struct script){.size = 0};
}

static void mine_share(struct port_node *node, enum maker_want want,
                       const struct port_growth *growth, int64_t clock_s)
{
    struct made_share made;
    struct maker_spec spec = {
        .prev = header_chain_best(sharechain_headers(node->chain))->id,
        .now = {clock_s * 1000},
        .script = maker_script((uint32_t)env_random_below(&node->env, growth->scripts)),
        .team = any_team(node, growth->teams),
        .want = want,
        .salt = env_random_u64(&node->env),
    };
    if (sharechain_pool(node->chain)->aux_chain != nullptr) {
        spec.aux_script = any_aux_script(node);
        spec.is_early = spec.salt % 2 == 0;
    }
    if (!maker_share(node->chain, &spec, &made)) {
        spec.want = MAKER_LINK; // at the easiest target, every grain is a link
        assert_true(maker_share(node->chain, &spec, &made));
    }
    assert_int_equal(maker_add(node->chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    made_share_clear(&made);
}

void port_node_grow(struct port_node *node, const struct port_growth *growth, int64_t *clock_s)
{
    for (uint32_t i = 0; i < growth->links; i++) {
        *clock_s += growth->seconds;
        if (growth->block_links > 0 && i % growth->block_links == 0)
            mine_block(node, *clock_s);
        for (uint32_t j = 0; j < growth->grains; j++)
            mine_share(node, MAKER_GRAIN, growth, *clock_s);
        mine_share(node, MAKER_LINK, growth, *clock_s);
    }
}

static bool give_header(void *context, const void *, size_t, const void *value, size_t value_size)
{
    struct header_node node;
    const struct bytes_view record = {value, value_size};
    assert_int_not_equal(header_store_parse(sharechain_headers(context), record, &node),
                         HEADER_FORM_NONE);
    assert_int_equal(sharechain_add_header(context, node.bytes), VERDICT_VALID);
    return true;
}

void port_node_fill(struct port_node *node, uint32_t height, int64_t *clock_s)
{
    assert_true(height >= port_node_height(node));
    const struct port_growth growth = {
        .links = height - port_node_height(node), .seconds = 30, .block_links = 9, .scripts = 6};
    port_node_grow(node, &growth, clock_s);
}

void port_node_give_headers(struct port_node *node, const struct port_node *from)
{
    raw_each(from->store, STORE_HEADERS, nullptr, 0, give_header, node->chain);
}

void port_node_give_daemon(struct port_node *node, const struct port_node *from)
{
    port_node_give_headers(node, from);
    chain_port_set_daemon_tip(node->port, &header_chain_best(sharechain_headers(from->chain))->id);
}

#define WEIGHTS_MAX 256

struct weights {
    struct payout_weight list[WEIGHTS_MAX];
    size_t count;
};

static void weights_add(void *context, const struct script *script, const struct u256 *weight)
{
    struct weights *weights = context;
    assert_true(weights->count < WEIGHTS_MAX);
    weights->list[weights->count].script = *script;
    weights->list[weights->count].weight = *weight;
    weights->count++;
}

static int compare_weights(const void *a, const void *b)
{
    const struct payout_weight *left = a;
    const struct payout_weight *right = b;
    return memcmp(left->script.bytes, right->script.bytes, left->script.size);
}

static void sort_and_compare(struct weights *a, struct weights *b)
{
    assert_int_equal(a->count, b->count);
    qsort(a->list, a->count, sizeof(a->list[0]), compare_weights);
    qsort(b->list, b->count, sizeof(b->list[0]), compare_weights);
    for (size_t i = 0; i < a->count; i++) {
        assert_memory_equal(a->list[i].script.bytes, b->list[i].script.bytes,
                            a->list[i].script.size);
        assert_memory_equal(&a->list[i].weight, &b->list[i].weight, sizeof(struct u256));
    }
    a->count = 0;
    b->count = 0;
}

static void assert_equal_payout(struct port_node *a, struct port_node *b, const struct hash256 *id,
                                enum coin coin)
{
    struct coinbase_output *outputs[2];
    size_t counts[2];
    for (size_t i = 0; i < 2; i++) {
        outputs[i] = calloc(COINBASE_OUTPUTS_MAX, sizeof(struct coinbase_output));
        assert_non_null(outputs[i]);
        struct sharechain *chain = i == 0 ? a->chain : b->chain;
        assert_true(sharechain_share_outputs(chain, id, coin, outputs[i], &counts[i]) == FOUND_YES);
    }
    assert_int_equal(counts[0], counts[1]);
    for (size_t i = 0; i < counts[0]; i++) {
        assert_int_equal(outputs[0][i].amount, outputs[1][i].amount);
        assert_memory_equal(outputs[0][i].script.bytes, outputs[1][i].script.bytes,
                            outputs[0][i].script.size);
    }
    free(outputs[0]);
    free(outputs[1]);
}

static void assert_equal_weights(struct port_node *a, struct port_node *b, enum coin coin)
{
    struct weights *weights = calloc(2, sizeof(*weights));
    assert_non_null(weights);
    struct link_view link;
    struct window_view window = {};
    struct link_view tip = sharechain_tip(a->chain);
    bool is_whole = sharechain_window(a->chain, &tip.id, &window);
    for (uint32_t i = 0; i < window.links_count; i++) {
        assert_true(sharechain_link_at(a->chain, tip.height - i, &link));
        sharechain_link_credits(a->chain, &link.id, coin, weights_add, &weights[0]);
        sharechain_link_credits(b->chain, &link.id, coin, weights_add, &weights[1]);
        sort_and_compare(&weights[0], &weights[1]);
    }
    assert_int_equal(sharechain_window_weights(a->chain, &tip.id, coin, weights_add, &weights[0]),
                     is_whole);
    assert_int_equal(sharechain_window_weights(b->chain, &tip.id, coin, weights_add, &weights[1]),
                     is_whole);
    assert_true(coin == COIN_OWN || tip.height < 20 || weights[0].count > 0);
    sort_and_compare(&weights[0], &weights[1]);
    free(weights);
}

void port_assert_equal(struct port_node *a, struct port_node *b)
{
    struct link_view tip_a = sharechain_tip(a->chain);
    struct link_view tip_b = sharechain_tip(b->chain);
    assert_memory_equal(&tip_a.id, &tip_b.id, sizeof(tip_a.id));
    struct u256 work_a, work_b;
    sharechain_work_at(a->chain, &tip_a.id, tip_a.tip_level, &work_a);
    sharechain_work_at(b->chain, &tip_a.id, tip_a.tip_level, &work_b);
    assert_memory_equal(&work_a, &work_b, sizeof(work_a));
    struct window_view window_a = {}, window_b = {};
    assert_int_equal(sharechain_window(a->chain, &tip_a.id, &window_a),
                     sharechain_window(b->chain, &tip_a.id, &window_b));
    assert_memory_equal(&window_a, &window_b, sizeof(window_a));
    bool has_aux = sharechain_pool(a->chain)->aux_chain != nullptr;
    for (enum coin coin = COIN_OWN; coin <= (has_aux ? COIN_AUX : COIN_OWN); coin++) {
        assert_equal_weights(a, b, coin);
        if (tip_a.height > 0)
            assert_equal_payout(a, b, &tip_a.id, coin);
    }
}

static bool refuse_proof_mark(void *, const void *key, size_t key_size, const void *, size_t)
{
    assert_false(key_size >= 5 && memcmp(key, "proof", 5) == 0);
    return true;
}

void port_assert_clean(struct port_node *node, int64_t clock_s)
{
    port_node_tidy(node, clock_s);
    struct sharechain_counts counts = sharechain_counts(node->chain);
    uint32_t root = sharechain_root_height(node->chain);
    uint32_t height = port_node_height(node);
    assert_null(sharechain_other(node->chain));
    assert_int_equal(counts.waiting, 0);
    assert_int_equal(counts.waiting_bytes, 0);
    // Of the root, only the skeleton is stored, among the old links.
    size_t links = counts.links - (root > 0);
    assert_int_equal(port_node_entries(node, STORE_SHARES), counts.shares - (root > 0));
    assert_int_equal(port_node_entries(node, STORE_BODIES), links);
    assert_in_range(port_node_entries(node, STORE_SKELETONS), 0, links);
    // Those of a proof reach up to its last link. Versions 1 and 2 also have an index by id.
    size_t old = port_node_entries(node, STORE_OLD_LINKS);
    if (node->pool->version >= 3)
        assert_in_range(old, root > 0, height - root + (root > 0));
    else
        assert_in_range(old, 2 * root, 2 * height);
    raw_each(node->store, STORE_META, nullptr, 0, refuse_proof_mark, nullptr);
}
