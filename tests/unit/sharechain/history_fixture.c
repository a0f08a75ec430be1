#include "tests/unit/sharechain/history_fixture.h"
#include <string.h>

void pair_open_with(struct pair *pair, const struct pool *pool, uint64_t seed)
{
    memset(pair, 0, sizeof(*pair));
    pair->pool = *pool;
    port_node_open(&pair->a, &pair->pool, seed);
    port_node_open(&pair->b, &pair->pool, seed + 1);
    pair->clock_s = pair->pool.genesis_time + 100;
    struct port_growth fast = {.links = 12, .seconds = 1, .block_links = 6, .scripts = 3};
    port_node_grow(&pair->a, &fast, &pair->clock_s);
    pair->sync =
        (struct port_sync){.from = &pair->a, .to = &pair->b, .source = 7, .clock_s = pair->clock_s};
}

void pair_open(struct pair *pair, void **state, uint64_t seed)
{
    struct pool pool;
    port_pool_version(&pool, *(const uint8_t *)*state);
    pair_open_with(pair, &pool, seed);
}

void pair_open_long(struct pair *pair)
{
    struct pool pool;
    port_pool(&pool);
    port_pool_shorten(&pool);
    pair_open_with(pair, &pool, 1);
    pair_grow(pair, &pair->a, 200);
    port_node_fill(&pair->a, PORT_KEPT_LINKS + 100, &pair->clock_s);
    pair->sync.clock_s = pair->clock_s;
}

void pair_close(struct pair *pair)
{
    port_node_close(&pair->a);
    port_node_close(&pair->b);
}

void pair_grow(struct pair *pair, struct port_node *node, uint32_t links)
{
    struct port_growth growth = {
        .links = links,
        .grains = 4,
        .seconds = 30,
        .block_links = PAIR_BLOCK_LINKS,
        .scripts = 9,
    };
    port_node_grow(node, &growth, &pair->clock_s);
    pair->sync.clock_s = pair->clock_s;
}

void pair_grow_far(struct pair *pair, struct port_node *node)
{
    uint32_t height = port_node_height(node);
    pair_grow(pair, node, pair->pool.version >= 3 ? 1250 : 700);
    port_node_tidy(node, pair->clock_s);
    assert_true(sharechain_root_height(node->chain) > height);
}

void pair_learn(const struct pair *pair, struct port_node *from, struct port_node *to)
{
    struct port_sync sync = {.from = from, .to = to, .clock_s = pair->clock_s};
    assert_true(port_sync_run(&sync));
    assert_int_equal(sync.faults, 0);
    port_assert_equal(from, to);
}

void pair_assert_serves(const struct pair *pair, struct port_node *node)
{
    struct port_node fresh;
    port_node_open(&fresh, &pair->pool, 77);
    pair_learn(pair, node, &fresh);
    port_node_close(&fresh);
    assert_false(sharechain_is_damaged(node->chain));
}

struct made_share pair_make(const struct pair *pair, struct port_node *node, enum maker_want want)
{
    struct made_share made;
    struct maker_spec spec = {
        .prev = header_chain_best(sharechain_headers(node->chain))->id,
        .now = {pair->clock_s * 1000},
        .script = maker_script(1),
        .want = want,
        .salt = env_random_u64(&node->env),
    };
    assert_true(maker_share(node->chain, &spec, &made));
    return made;
}

enum verdict pair_relay(const struct pair *pair, struct port_node *node,
                        const struct made_share *made)
{
    struct share_arrival arrival = {
        .source = 9,
        .bytes = made->bytes,
        .size = made->size,
        .body = made->body,
        .body_size = made->body_size,
    };
    return node->table.add_share(node->table.context, &arrival, port_now(pair->clock_s));
}

struct hash256 tip_of(const struct port_node *node)
{
    struct link_view tip = sharechain_tip(node->chain);
    return tip.id;
}

void assert_tip(const struct port_node *node, const struct hash256 *id)
{
    struct hash256 tip = tip_of(node);
    assert_memory_equal(&tip, id, sizeof(tip));
}

struct chain_port_stats stats_of(const struct port_node *node)
{
    struct chain_port_stats stats;
    chain_port_stats(node->port, &stats);
    return stats;
}
