// A second process continues with the share-chain of a running one: it reads the store while the
// first still adds to it.
#include "tests/support/unit.h"
#include "tests/support/store_memory.h"
#include "tests/unit/node/mining/chain_port/fixture.h"

struct pair {
    struct pool pool;
    struct port_node old;
    struct port_node successor;
    int64_t clock_s;
};

static void grow(struct pair *pair, uint32_t links)
{
    const struct port_growth growth = {
        .links = links, .grains = 4, .seconds = 30, .block_links = 11, .scripts = 9};
    port_node_grow(&pair->old, &growth, &pair->clock_s);
}

static void pair_open(struct pair *pair, uint32_t height)
{
    pair->clock_s = pair->pool.genesis_time + 100;
    port_node_open(&pair->old, &pair->pool, 1);
    port_node_open(&pair->successor, &pair->pool, 2);
    const struct port_growth fast = {.links = 12, .seconds = 1, .block_links = 6, .scripts = 3};
    port_node_grow(&pair->old, &fast, &pair->clock_s);
    port_node_fill(&pair->old, height - 100, &pair->clock_s);
    grow(pair, 100);
    store_close(pair->successor.store);
    pair->successor.store = pair->old.store;
    port_node_restart(&pair->successor);
    port_assert_equal(&pair->old, &pair->successor);
}

static void pair_close(struct pair *pair)
{
    pair->successor.store = store_memory_new(); // the other one has two users
    port_node_close(&pair->successor);
    port_node_close(&pair->old);
}

TWO_VERSIONS_TEST(successor_adds_what_was_stored_meanwhile, 1, 3)
{
    struct pair pair;
    port_pool_window(&pair.pool, 100000);
    port_pool_for_pruning(&pair.pool, state);
    pair_open(&pair, PORT_KEPT_LINKS);
    uint32_t root = sharechain_root_height(pair.old.chain);
    sharechain_keep_root(pair.old.chain, true);
    for (unsigned i = 0; i < 3; i++) {
        grow(&pair, 100);
        assert_int_equal(sharechain_prune(pair.old.chain, 1000), 0);
        assert_int_equal(sharechain_root_height(pair.old.chain), root);
        assert_true(sharechain_load_newer(pair.successor.chain));
        port_assert_equal(&pair.old, &pair.successor);
    }
    assert_true(sharechain_load_newer(pair.successor.chain)); // nothing new
    port_assert_equal(&pair.old, &pair.successor);
    sharechain_keep_root(pair.old.chain, false);
    assert_true(sharechain_prune(pair.old.chain, 1000) > 0);
    pair_close(&pair);
}

static void assert_same_shares(const struct mint *a, const struct mint *b, uint32_t script)
{
    const struct payee payee = {.payout = maker_script(script)};
    struct buffer prefixes[2];
    struct share_info infos[2];
    const struct mint *mints[2] = {a, b};
    for (size_t i = 0; i < 2; i++) {
        prefixes[i] = buffer_init(1 << 20);
        mint_write_prefix(mints[i], &payee, &prefixes[i]);
        memset(&infos[i], 0, sizeof(infos[i]));
        mint_share_info(mints[i], &payee, 0, &infos[i]);
    }
    assert_int_equal(prefixes[0].size, prefixes[1].size);
    assert_memory_equal(prefixes[0].data, prefixes[1].data, prefixes[0].size);
    assert_true(hash_equal(&infos[0].anchor, &infos[1].anchor) &&
                hash_equal(&infos[0].body_root, &infos[1].body_root));
    assert_int_equal(infos[0].time, infos[1].time);
    buffer_clear(&prefixes[0]);
    buffer_clear(&prefixes[1]);
}

// A miner still sends shares for jobs of the old process.
UNIT_TEST(successor_makes_the_same_shares)
{
    struct pair pair;
    for (uint8_t version = 1; version <= POOL_VERSION_MAX; version++) {
        port_pool_version(&pair.pool, version);
        pair_open(&pair, 200);
        struct maker_spec spec = {
            .prev = header_chain_best(sharechain_headers(pair.old.chain))->id,
            .now = {pair.clock_s * 1000},
            .script = maker_script(3),
            .want = MAKER_LINK,
        };
        struct mint *mint = maker_mint(pair.old.chain, &spec);
        grow(&pair, 10);
        assert_true(sharechain_load_newer(pair.successor.chain));
        struct buffer saved = buffer_init(1 << 20);
        struct codec codec = codec_writer(CODEC_NAMED, &saved);
        mint_save(mint, &codec);
        codec = codec_reader(CODEC_NAMED, saved.data, saved.size);
        struct mint *again = sharechain_mint_restore(pair.successor.chain, &codec);
        assert_non_null(again);
        assert_same_shares(mint, again, 3);
        struct made_share made;
        assert_true(maker_share_of(again, &spec, &made));
        assert_int_equal(maker_add(pair.old.chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
        made_share_clear(&made);
        mint_release(again);
        mint_release(mint);
        // Damaged in any place, it is refused or harmless.
        for (size_t size = 0; size < saved.size; size += 7) {
            codec = codec_reader(CODEC_NAMED, saved.data, size);
            mint_release(sharechain_mint_restore(pair.successor.chain, &codec));
        }
        buffer_clear(&saved);
        pair_close(&pair);
    }
}
