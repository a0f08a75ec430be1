// What a proof may cost a node that has a chain, and when the node starts from the base again.
#include "node/mining/chain_port/state.h"
#include "sharechain/state.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

#define LONG_LINKS 2200 // more skeletons than a proof keeps in memory

static void open_pool(struct pair *pair, uint32_t window_blocks)
{
    struct pool pool;
    struct pool_error error;
    port_pool_version(&pool, 3);
    pool.window_blocks = window_blocks;
    pool.window_multiple = 1000000000; // so that these end it
    assert_true(pool_finish(&pool, &error));
    pair_open_with(pair, &pool, 1);
}

// At the easiest target, without grains.
static void grow_long(struct pair *pair, struct port_node *node, uint32_t links)
{
    const struct port_growth growth = {
        .links = links, .seconds = 40, .block_links = 50, .scripts = 1};
    port_node_grow(node, &growth, &pair->clock_s);
    pair->sync.clock_s = pair->clock_s;
}

// The locator then names no link, and the peer answers from its oldest one.
static void false_tip(void *context, struct chain_tip *tip)
{
    port_tip(context, tip);
    tip->id.bytes[0] ^= 1;
    tip->work = u256_shift_left(&tip->work, 8);
    tip->level = 1;
    tip->oldest = UINT32_MAX;
}

static enum found links_from_the_oldest(void *context, const struct locator *locator,
                                        size_t count_max, struct hash256 *from, struct buffer *out)
{
    const struct chain_port *port = context;
    // Only a request that continues the proof begins with a link below the newest ones.
    struct link_view first;
    bool continues = sharechain_link(port->chain, &locator->ids[0], &first) &&
                     first.height + 2 < sharechain_tip_height(port->chain);
    const struct locator used = {locator->ids, continues};
    uint32_t height;
    assert_int_equal(sharechain_common_height(port->chain, &used, from, &height), FOUND_YES);
    return sharechain_skeletons_from(port->chain, height + 1, count_max, out);
}

UNIT_TEST(lighter_chain_is_not_written_to_the_store)
{
    struct pair pair;
    const struct port_growth fast = {.links = 30, .seconds = 1, .scripts = 1};
    open_pool(&pair, 20);
    grow_long(&pair, &pair.a, 2 * LONG_LINKS);
    port_node_tidy(&pair.a, pair.clock_s);
    port_node_give_daemon(&pair.b, &pair.a);
    port_node_grow(&pair.b, &fast, &pair.clock_s);
    port_node_tidy(&pair.b, pair.clock_s);
    pair.a.table.tip = false_tip;
    uint64_t sequence = sharechain_sequence(pair.b.chain);
    assert_false(port_sync_run(&pair.sync));
    assert_int_equal(sharechain_sequence(pair.b.chain), sequence);
    pair_close(&pair);
}

UNIT_TEST(one_link_on_top_of_the_own_chain_is_fetched_alone)
{
    struct pair pair;
    open_pool(&pair, 6);
    pair_grow_far(&pair, &pair.a);
    pair_learn(&pair, &pair.a, &pair.b);
    port_node_tidy(&pair.b, pair.clock_s);
    pair_grow(&pair, &pair.a, 1);
    pair.a.table.links_after = links_from_the_oldest;
    uint64_t sequence = sharechain_sequence(pair.b.chain);
    assert_true(port_sync_run(&pair.sync));
    assert_int_equal(port_node_height(&pair.b), port_node_height(&pair.a));
    assert_int_equal(pair.b.chain->home->generation_last, 1);
    assert_true(sharechain_sequence(pair.b.chain) - sequence < 20);
    pair_close(&pair);
}

// The port of `b` changes to scrypt, so a link that it hashed again would lack its work.
UNIT_TEST(own_links_in_a_proof_are_not_hashed_again)
{
    struct pair pair;
    open_pool(&pair, 6);
    pair_grow(&pair, &pair.a, 30);
    pair_learn(&pair, &pair.a, &pair.b);
    pow_memory_free(pair.b.port->pow_memory);
    pair.b.port->pow_memory = pow_memory_new(POW_SCRYPT);
    const struct network_chain *table = &pair.b.table;
    struct chain_proof *proof = table->proof_new(table->context, &pair.pool.id);
    for (uint32_t height = 1; height <= port_node_height(&pair.a); height++) {
        uint8_t bytes[2 + SKELETON_SIZE_MAX];
        struct chain_proof_state proven;
        struct buffer skeleton = buffer_init_fixed(bytes, sizeof(bytes));
        assert_int_equal(sharechain_skeletons_from(pair.a.chain, height, 1, &skeleton), FOUND_YES);
        assert_int_equal(table->proof_step(proof, bytes + 2, skeleton.size - 2, &proven),
                         CHAIN_PROOF_OK);
    }
    table->proof_free(proof);
    pair_close(&pair);
}

UNIT_TEST(long_heavier_chain_is_proven_again_and_replaces_the_own_one)
{
    struct pair pair;
    open_pool(&pair, 20);
    grow_long(&pair, &pair.a, 2 * LONG_LINKS);
    port_node_tidy(&pair.a, pair.clock_s);
    assert_true(sharechain_root_height(pair.a.chain) > 0);
    assert_true(port_node_height(&pair.a) - sharechain_root_height(pair.a.chain) > LONG_LINKS);
    port_node_give_daemon(&pair.b, &pair.a);
    grow_long(&pair, &pair.b, 3);
    pair_learn(&pair, &pair.a, &pair.b);
    assert_int_equal(stats_of(&pair.b).replacements, 1);
    port_assert_clean(&pair.b, pair.clock_s);
    pair_assert_serves(&pair, &pair.b);
    pair_close(&pair);
}

static enum found last_links_only(void *context, const struct locator *, size_t count_max,
                                  struct hash256 *from, struct buffer *out)
{
    const struct chain_port *port = context;
    struct link_view link;
    assert_true(sharechain_link_at(port->chain, sharechain_tip_height(port->chain) - 5, &link));
    *from = link.id;
    return sharechain_skeletons_from(port->chain, link.height + 1, count_max, out);
}

UNIT_TEST(proof_that_is_too_short_does_not_bar_its_tip)
{
    struct pair pair;
    open_pool(&pair, 6);
    pair_grow(&pair, &pair.a, 30);
    struct port_node honest = pair.a;
    pair.a.table.links_after = last_links_only;
    pair.sync.second = &honest;
    assert_true(port_sync_run(&pair.sync));
    port_assert_equal(&pair.a, &pair.b);
    pair_close(&pair);
}

struct carrier {
    struct pair *pair;
    uint32_t height;
    size_t altered;
};

// No credit changes, so a node that takes this share on trust keeps and serves the altered copy.
static void alter_extranonce(void *context, uint8_t *bytes, size_t size)
{
    struct carrier *carrier = context;
    struct share share;
    assert_true(share_decode(&carrier->pair->pool, bytes, size, &share));
    if (share.info.link_height != carrier->height)
        return;
    share.extranonce[0] ^= 1;
    struct buffer out = buffer_init_fixed(bytes, size);
    share_encode(&share, &out);
    carrier->altered++;
}

UNIT_TEST(returning_node_starts_from_the_base_if_its_peers_carry_an_altered_share)
{
    struct pair pair;
    struct port_node joined;
    open_pool(&pair, 20);
    pair_grow(&pair, &pair.a, 600);
    pair_learn(&pair, &pair.a, &pair.b);
    struct carrier carrier = {&pair, port_node_height(&pair.b) + 5, 0};
    pair_grow(&pair, &pair.a, 430);
    port_node_open(&joined, &pair.pool, 5);
    struct port_sync sync = {.from = &pair.a,
                             .to = &joined,
                             .clock_s = pair.clock_s,
                             .meddle = alter_extranonce,
                             .context = &carrier};
    assert_true(port_sync_run(&sync));
    assert_true(carrier.altered > 0);
    port_assert_equal(&pair.a, &joined);
    port_node_give_daemon(&pair.b, &pair.a);
    pair_learn(&pair, &joined, &pair.b);
    assert_true(sharechain_root_height(pair.b.chain) > 0);
    port_node_close(&joined);
    pair_close(&pair);
}

// Memory has only the headers from the oldest link's tip on, and the last 2016.
UNIT_TEST(grain_on_a_header_below_every_link_is_fetched)
{
    struct pair pair = {.clock_s = 0};
    struct pool_error error;
    port_pool_version(&pair.pool, 3);
    pair.pool.window_blocks = 3000;
    assert_true(pool_finish(&pair.pool, &error));
    port_node_open(&pair.a, &pair.pool, 1);
    port_node_open(&pair.b, &pair.pool, 2);
    pair.clock_s = pair.pool.genesis_time + 100;
    struct header_chain *headers = sharechain_headers(pair.a.chain);
    struct made_share early = {.size = 0};
    for (uint32_t height = 1; height <= 2500; height++) {
        uint8_t header[HEADER_SIZE];
        maker_header(pair.a.chain, header_chain_best(headers), (uint32_t)++pair.clock_s, 1, header);
        assert_int_equal(sharechain_add_header(pair.a.chain, header), VERDICT_VALID);
        if (height == 2)
            early = pair_make(&pair, &pair.a, MAKER_LINK);
        if (height != 4)
            continue;
        grow_long(&pair, &pair.a, 2);
        assert_int_equal(maker_add(pair.a.chain, &early, SHARECHAIN_OWN), VERDICT_VALID);
        grow_long(&pair, &pair.a, 1);
    }
    assert_true(sharechain_is_credited(pair.a.chain, &early.id, 10));
    port_node_give_daemon(&pair.b, &pair.a);
    port_node_tidy(&pair.b, pair.clock_s);
    pair_learn(&pair, &pair.a, &pair.b);
    made_share_clear(&early);
    pair_close(&pair);
}

UNIT_TEST(start_from_the_base_is_called_off_when_gossip_brings_the_link)
{
    struct pair pair;
    struct hash256 ids[CHAIN_LOCATOR_MAX];
    struct chain_proof_state proven;
    open_pool(&pair, 20);
    pair_learn(&pair, &pair.a, &pair.b);
    const struct network_chain *table = &pair.b.table;
    const struct hash256 own = tip_of(&pair.b);
    uint32_t height = port_node_height(&pair.b) + 1;
    pair.clock_s += 30;
    struct made_share link = pair_make(&pair, &pair.a, MAKER_LINK);
    assert_int_equal(pair_relay(&pair, &pair.a, &link), VERDICT_VALID);
    struct buffer skeleton = buffer_init(2 + SKELETON_SIZE_MAX);
    assert_int_equal(sharechain_skeletons_from(pair.a.chain, height, 1, &skeleton), FOUND_YES);
    struct chain_proof *proof = table->proof_new(table->context, &own);
    assert_int_equal(table->proof_step(proof, skeleton.data + 2, skeleton.size - 2, &proven),
                     CHAIN_PROOF_OK);
    assert_true(table->proof_stuck(proof, height, port_now(pair.clock_s)));
    table->proof_free(proof);
    assert_int_equal(table->link_locator(table->context, 1, ids), 1);
    assert_int_equal(pair_relay(&pair, &pair.b, &link), VERDICT_VALID);
    assert_true(table->link_locator(table->context, 1, ids) > 1);
    buffer_clear(&skeleton);
    made_share_clear(&link);
    pair_close(&pair);
}

static enum found no_links(void *, const struct locator *locator, size_t, struct hash256 *from,
                           struct buffer *)
{
    *from = locator->ids[0];
    return FOUND_NO;
}

TWO_VERSIONS_TEST(proof_without_a_new_link_does_not_discard_a_partly_fetched_chain, 2, 3)
{
    struct pair pair;
    pair_open(&pair, state, 7);
    pair_grow_far(&pair, &pair.a);
    struct port_node faulty = pair.a;
    faulty.table.links_after = no_links;
    struct port_sync empty = {.from = &faulty, .to = &pair.b, .clock_s = pair.clock_s};
    pair.sync.links_max = 60;
    for (int i = 0; i < 20 && port_node_height(&pair.b) == 0; i++) {
        assert_true(port_sync_run(&pair.sync));
        port_sync_run(&empty);
    }
    port_sync_run(&pair.sync);
    assert_true(port_node_height(&pair.b) > 0);
    assert_int_equal(pair.b.chain->home->generation_last, 1);
    pair_close(&pair);
}
