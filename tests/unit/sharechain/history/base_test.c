// History in version 3 (protocol section 9): the base, what is kept, and recent work.
#include "sharechain/state.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

#define HEIGHTS_MAX 4096
#define MARGIN      160 // M of the pool

// The height of the tip of each link that a node ever had.
struct tips {
    int64_t heights[HEIGHTS_MAX];
};

static void tips_note(struct tips *tips, const struct port_node *node)
{
    struct link_view link;
    assert_true(port_node_height(node) < HEIGHTS_MAX);
    for (uint32_t i = sharechain_root_height(node->chain); i <= port_node_height(node); i++) {
        assert_true(sharechain_link_at(node->chain, i, &link));
        tips->heights[i] = link.tip_height;
    }
}

static int64_t blocks_below(const struct tips *tips, int64_t link, int64_t blocks)
{
    int64_t wanted = tips->heights[link] - blocks;
    while (link > 0 && tips->heights[link] > wanted)
        link--;
    return link;
}

// base(T) by the formula of the protocol.
static int64_t base_of(const struct pool *pool, const struct tips *tips, int64_t link)
{
    link -= 2 * (int64_t)pool->horizon;
    link = blocks_below(tips, link > 0 ? link : 0, 6);
    link = blocks_below(tips, link, pool->window_blocks + 1);
    link = blocks_below(tips, link, pool->window_blocks + 1);
    return link > MARGIN ? link - MARGIN : 0;
}

static struct chain_tip hello_of(const struct port_node *node)
{
    struct chain_tip tip;
    node->table.tip(node->table.context, &tip);
    return tip;
}

VERSION_TEST(new_node_starts_at_the_base_also_from_one_that_has_just_joined, 3)
{
    static struct tips tips;
    struct pair pair;
    struct port_node c;
    pair_open(&pair, state, 1);
    pair_grow_far(&pair, &pair.a);
    tips_note(&tips, &pair.a);
    int64_t base = base_of(&pair.pool, &tips, port_node_height(&pair.a));
    pair_learn(&pair, &pair.a, &pair.b);
    assert_int_equal(sharechain_root_height(pair.b.chain), base);
    assert_int_equal(sharechain_whole_from(pair.b.chain), base + MARGIN);
    assert_int_equal(hello_of(&pair.b).oldest, base);
    port_assert_clean(&pair.b, pair.clock_s);
    // The base is the first skeleton of this proof.
    port_node_open(&c, &pair.pool, 3);
    pair_learn(&pair, &pair.b, &c);
    assert_int_equal(sharechain_root_height(c.chain), base);
    port_node_restart(&c);
    pair_assert_serves(&pair, &c);
    pair_grow(&pair, &c, 30);
    pair_learn(&pair, &c, &pair.a);
    port_node_close(&c);
    pair_close(&pair);
}

VERSION_TEST(proof_that_does_not_reach_the_base_is_not_followed, 3)
{
    struct pair pair;
    struct hash256 from;
    pair_open(&pair, state, 2);
    pair_grow_far(&pair, &pair.a);
    pair_learn(&pair, &pair.a, &pair.b);
    uint32_t base = sharechain_root_height(pair.b.chain);
    struct buffer out = buffer_init(1 << 20);
    for (uint32_t first = base; first <= base + 1; first++) {
        struct port_node c;
        struct link_view link;
        struct chain_proof_state reached;
        struct chain_plan plan;
        port_node_open(&c, &pair.pool, 3);
        port_node_give_headers(&c, &pair.a);
        assert_true(sharechain_link_at(pair.a.chain, first - 1, &link));
        buffer_reset(&out);
        assert_int_equal(
            pair.a.table.links_after(pair.a.port, &(struct locator){&link.id, 1}, 999, &from, &out),
            FOUND_YES);
        struct chain_proof *proof = c.table.proof_new(c.port, &from);
        for (struct reader reader = reader_init(out.data, out.size); reader.left > 0;) {
            size_t size = read_u16(&reader);
            assert_int_equal(c.table.proof_step(proof, read_view(&reader, size), size, &reached),
                             CHAIN_PROOF_OK);
        }
        assert_int_equal(c.table.proof_accept(c.port, proof, &plan, port_now(pair.clock_s)),
                         first == base);
        c.table.proof_free(proof);
        port_node_close(&c);
    }
    buffer_clear(&out);
    pair_close(&pair);
}

// The chain of a pool that has had a link every second for seventy years.
VERSION_TEST(huge_link_height_changes_nothing, 3)
{
    const uint32_t height = (1U << 31) - 1000;
    struct pair pair;
    pair_open(&pair, state, 4);
    port_node_close(&pair.a);
    port_node_open(&pair.a, &pair.pool, 4);
    pair.a.chain->genesis->height = height;
    best_reset(pair.a.chain);
    pair.clock_s += height;
    pair_grow_far(&pair, &pair.a);
    pair_learn(&pair, &pair.a, &pair.b);
    assert_true(port_node_height(&pair.b) > 1U << 31);
    assert_in_range(sharechain_root_height(pair.b.chain), height + 700, height + 900);
    port_node_restart(&pair.b);
    pair_grow(&pair, &pair.a, 30);
    pair_learn(&pair, &pair.a, &pair.b);
    port_assert_clean(&pair.b, pair.clock_s);
    pair_assert_serves(&pair, &pair.b);
    pair_close(&pair);
}

static size_t chain_records(const struct port_node *node)
{
    return port_node_entries(node, STORE_SHARES) + port_node_entries(node, STORE_BODIES) +
           port_node_entries(node, STORE_SKELETONS) + port_node_entries(node, STORE_OLD_LINKS) +
           port_node_entries(node, STORE_META);
}

// Links are pruned 64 at a time.
VERSION_TEST(pruning_keeps_an_earlier_base_and_the_store_does_not_grow, 3)
{
    static struct tips tips;
    struct pair pair;
    pair_open(&pair, state, 5);
    pair_grow(&pair, &pair.a, 1300);
    tips_note(&tips, &pair.a);
    port_node_tidy(&pair.a, pair.clock_s);
    size_t records = chain_records(&pair.a);
    for (size_t i = 0; i < 20; i++) {
        pair_grow(&pair, &pair.a, 7 * PAIR_BLOCK_LINKS);
        tips_note(&tips, &pair.a);
        port_node_tidy(&pair.a, pair.clock_s);
        int64_t kept = base_of(&pair.pool, &tips, port_node_height(&pair.a) - 4 * MARGIN);
        assert_in_range(sharechain_root_height(pair.a.chain), kept - 63, kept);
        assert_int_equal(port_node_entries(&pair.a, STORE_OLD_LINKS), 1); // the root
        assert_true(chain_records(&pair.a) < records + (size_t)80 * 7);
    }
    uint32_t root = sharechain_root_height(pair.a.chain);
    port_node_restart(&pair.a);
    assert_int_equal(hello_of(&pair.a).oldest, root);
    port_assert_clean(&pair.a, pair.clock_s);
    assert_int_equal(pair.a.damage_reports, 0);
    pair_assert_serves(&pair, &pair.a);
    pair_close(&pair);
}

static void add_blocks(struct pair *pair, struct port_node *node, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        uint8_t header[HEADER_SIZE];
        maker_header(node->chain, header_chain_best(sharechain_headers(node->chain)),
                     (uint32_t)pair->clock_s, i, header);
        assert_int_equal(sharechain_add_header(node->chain, header), VERDICT_VALID);
    }
}

// b mines much on the present block. a mines little, on each of the next four blocks.
static void fork_into_heavy_and_recent(struct pair *pair)
{
    pair_grow(pair, &pair->a, 20);
    pair_learn(pair, &pair->a, &pair->b);
    int64_t parted = pair->clock_s;
    struct port_growth heavy = {.links = 30, .seconds = 30, .scripts = 3};
    port_node_grow(&pair->b, &heavy, &pair->clock_s);
    struct port_growth light = {.links = 8, .seconds = 30, .block_links = 2, .scripts = 3};
    port_node_grow(&pair->a, &light, &parted);
    pair->sync.clock_s = pair->clock_s;
}

static void give_links(struct port_node *from, struct port_node *to, uint32_t count)
{
    for (uint32_t height = port_node_height(from) - count + 1; count > 0; count--, height++) {
        struct link_view link;
        struct made_share made;
        struct buffer share = buffer_init_fixed(made.bytes, sizeof(made.bytes));
        struct buffer body = buffer_init(CHAIN_BODY_MAX);
        assert_true(sharechain_link_at(from->chain, height, &link));
        assert_true(sharechain_share_bytes(from->chain, &link.id, &share) == FOUND_YES);
        assert_true(sharechain_body_bytes(from->chain, &link.id, &body) == FOUND_YES);
        made.size = share.size;
        made.body = body.data;
        made.body_size = body.size;
        assert_int_equal(maker_add(to->chain, &made, 5), VERDICT_VALID);
        buffer_clear(&body);
    }
}

// No link arrives: a block alone makes the work of the heavy branch too old.
TWO_VERSIONS_TEST(best_link_changes_when_only_the_cut_moves, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 6);
    fork_into_heavy_and_recent(&pair);
    struct hash256 heavy = tip_of(&pair.b), recent = tip_of(&pair.a);
    add_blocks(&pair, &pair.a, 1);
    port_node_give_daemon(&pair.b, &pair.a);
    give_links(&pair.a, &pair.b, 8);
    port_node_tidy(&pair.b, pair.clock_s);
    assert_tip(&pair.b, &heavy);
    // A header counts only when the daemon has its block.
    add_blocks(&pair, &pair.a, 1);
    port_node_give_headers(&pair.b, &pair.a);
    port_node_tidy(&pair.b, pair.clock_s);
    assert_tip(&pair.b, &heavy);
    port_node_give_daemon(&pair.b, &pair.a);
    port_node_tidy(&pair.b, pair.clock_s);
    assert_tip(&pair.b, pair.pool.version >= 3 ? &recent : &heavy);
    port_node_restart(&pair.b);
    assert_tip(&pair.b, pair.pool.version >= 3 ? &recent : &heavy);
    // When neither has recent work, cumulative work decides again.
    add_blocks(&pair, &pair.b, 4);
    port_node_tidy(&pair.b, pair.clock_s);
    assert_tip(&pair.b, &heavy);
    pair_close(&pair);
}

VERSION_TEST(sync_follows_recent_work_in_a_fork_older_than_the_window, 3)
{
    struct pair pair;
    pair_open(&pair, state, 7);
    fork_into_heavy_and_recent(&pair);
    struct link_view heavy = sharechain_tip(pair.b.chain);
    struct link_view recent = sharechain_tip(pair.a.chain);
    assert_true(u256_compare(&heavy.work, &recent.work) > 0);
    port_node_give_daemon(&pair.b, &pair.a);
    assert_false(port_sync_run(&pair.sync));
    add_blocks(&pair, &pair.a, 2);
    // b's daemon is two blocks behind: a's claim is true at a's cut, and b chooses at its own.
    assert_false(port_sync_run(&pair.sync));
    assert_int_equal(pair.sync.faults, 0);
    port_node_give_daemon(&pair.b, &pair.a);
    pair_learn(&pair, &pair.a, &pair.b);
    assert_int_equal(stats_of(&pair.b).replacements, 0);
    pair_close(&pair);
}

VERSION_TEST(deep_fork_is_counted, 3)
{
    struct pair pair;
    pair_open(&pair, state, 8);
    pair_learn(&pair, &pair.a, &pair.b);
    int64_t parted = pair.clock_s;
    pair_grow(&pair, &pair.b, SHARECHAIN_DEEP_FORK + 1);
    pair.clock_s = parted;
    pair_grow(&pair, &pair.a, SHARECHAIN_DEEP_FORK + 100);
    port_node_give_daemon(&pair.b, &pair.a);
    pair_learn(&pair, &pair.a, &pair.b);
    assert_int_equal(stats_of(&pair.b).deep_forks, 1);
    assert_int_equal(stats_of(&pair.b).links_left, SHARECHAIN_DEEP_FORK + 1);
    assert_int_equal(stats_of(&pair.b).replacements, 0);
    port_node_restart(&pair.b);
    assert_int_equal(stats_of(&pair.b).deep_forks, 0);
    port_assert_equal(&pair.a, &pair.b);
    pair_close(&pair);
}
