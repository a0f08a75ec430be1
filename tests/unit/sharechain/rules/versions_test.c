// The rules in which version 3 differs from version 2, as a node that mints follows them.
#include <stdlib.h>
#include "node/coin/pow/target.h"
#include "sharechain/rules/retarget.h"
#include "tests/support/share_maker.h"
#include "tests/support/unit.h"

#define SPACING_S 62 // a link after two seconds halves the target
#define HORIZON   4

struct node {
    struct pool pool;
    struct maker_random random;
    struct env env;
    struct sharechain *chain;
    int64_t clock_s;
    uint32_t miner;
};

static void node_open(struct node *node, uint8_t version, uint32_t miner)
{
    struct pool_error error;
    maker_pool(&node->pool, SPACING_S, 16);
    node->pool.version = version;
    node->pool.half_life = 60;
    node->pool.horizon = HORIZON;
    assert_true(pool_finish(&node->pool, &error));
    maker_env_init(&node->env, &node->random, miner);
    node->chain = sharechain_new(&node->env, &node->pool, nullptr, nullptr);
    assert_non_null(node->chain);
    node->clock_s = node->pool.genesis_time;
    node->miner = miner;
}

static void node_close(struct node *node)
{
    sharechain_free(node->chain);
    maker_env_clear(&node->env);
}

static struct maker_spec spec_of(const struct node *node)
{
    return (struct maker_spec){.prev = header_chain_best(sharechain_headers(node->chain))->id,
                               .now = {node->clock_s * 1000},
                               .script = maker_script(node->miner),
                               .want = MAKER_LINK};
}

static struct mint *mint_after(struct node *node, int64_t seconds)
{
    node->clock_s += seconds;
    struct maker_spec spec = spec_of(node);
    struct mint *mint = maker_mint(node->chain, &spec);
    assert_non_null(mint);
    return mint;
}

// Finds a share with the work of a link, gives it to the node and to `other`, which may be nullptr,
// and releases the mint. Returns its id.
static struct hash256 mine(struct node *node, struct mint *mint, struct node *other)
{
    struct made_share made;
    struct maker_spec spec = spec_of(node);
    assert_true(maker_share_of(mint, &spec, &made));
    mint_release(mint);
    assert_int_equal(maker_add(node->chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    if (other != nullptr)
        assert_int_equal(maker_add(other->chain, &made, 1), VERDICT_VALID);
    struct hash256 id = made.id;
    made_share_clear(&made);
    return id;
}

static void add_blocks(struct node *node, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        uint8_t header[HEADER_SIZE];
        const struct header_node *best = header_chain_best(sharechain_headers(node->chain));
        maker_header(node->chain, best, best->time + 1, 0, header);
        assert_int_equal(sharechain_add_header(node->chain, header), VERDICT_VALID);
    }
}

// Makes the link target a 64th of the easiest one, then adds five blocks.
static void open_before_a_pause(struct node *node, uint8_t version)
{
    node_open(node, version, 1);
    for (unsigned i = 0; i < 6; i++)
        mine(node, mint_after(node, 2), nullptr);
    add_blocks(node, 5);
}

UNIT_TEST(each_block_of_a_pause_doubles_the_targets_of_new_work)
{
    static const uint8_t shifts_max[] = {4, 4, 4, 3, 2, 1, 0, 0, 0}; // grains end at 2^255
    struct node node;
    open_before_a_pause(&node, 3);
    struct mint *first = mint_after(&node, SPACING_S);
    for (unsigned doublings = 0; doublings < sizeof(shifts_max); doublings++) {
        struct mint *mint = mint_after(&node, 0);
        struct u256 wanted = u256_shift_left(&first->link_target, doublings < 6 ? doublings : 6);
        struct u256 grain_target;
        uint32_t bits = doublings > 6 ? node.pool.easiest_bits : target_compact(&wanted);
        assert_int_equal(mint->info.link_bits, bits);
        assert_int_equal(target_compact(&mint->link_target), bits);
        assert_true(retarget_grain_target(&node.pool, &mint->link_target, 0, &grain_target));
        assert_int_equal(u256_compare(&mint->grain_target, &grain_target), 0);
        assert_int_equal(mint->grain_shift_max, shifts_max[doublings]);
        assert_int_equal(mint->is_detached, doublings > 0);
        mint_release(mint);
        add_blocks(&node, 1);
    }
    mint_release(first);
    node_close(&node);
}

UNIT_TEST(link_after_a_pause_counts_and_retargets_by_its_own_bits)
{
    for (uint8_t version = 2; version <= 3; version++) {
        struct node node;
        open_before_a_pause(&node, version);
        struct mint *mint = mint_after(&node, SPACING_S);
        struct u256 target = u256_shift_left(&mint->link_target, version == 3 ? 2 : 0);
        mint_release(mint);
        struct link_view before = sharechain_tip(node.chain);
        add_blocks(&node, 2);
        mine(&node, mint_after(&node, 0), nullptr);
        struct link_view after = sharechain_tip(node.chain);
        struct u256 work = target_work(&target);
        work = u256_add(&work, &before.work);
        assert_int_equal(u256_compare(&after.work, &work), 0);
        assert_true(u256_is_zero(&after.credits));
        mint = mint_after(&node, SPACING_S);
        assert_false(mint->is_detached);
        assert_int_equal(mint->info.link_bits, target_compact(&target));
        mint_release(mint);
        node_close(&node);
    }
}

// Bits hold at most 23 bits of a target, so doubling them one by one is exact up to the limit.
UNIT_TEST(easing_by_any_number_of_blocks_equals_repeated_doubling)
{
    const struct pool pool = {.version = 3, .easiest_bits = 0x21008000};
    const struct u256 one = u256_from_u64(1), easiest = u256_shift_left(&one, 255);
    for (unsigned exponent = 0; exponent <= 240; exponent += 5) {
        const struct u256 mantissa = u256_from_u64(0x4321);
        struct u256 target = u256_shift_left(&mantissa, exponent);
        uint32_t bits = target_compact(&target);
        for (int64_t blocks = -2; blocks < 300; blocks++) {
            if (blocks > 5)
                target = u256_bit_length(&target) >= 255 ? easiest : u256_add(&target, &target);
            assert_int_equal(retarget_ease(&pool, bits, (struct level){blocks}, (struct level){}),
                             target_compact(&target));
        }
        assert_int_equal(
            retarget_ease(&pool, bits, (struct level){(INT64_C(1) << 32) + 5}, (struct level){}),
            pool.easiest_bits);
    }
}

UNIT_TEST(work_passed_to_a_new_process_still_commits_to_the_pool)
{
    struct node node;
    node_open(&node, 3, 1);
    struct mint *mint = mint_after(&node, SPACING_S);
    struct buffer saved = buffer_init(100000);
    struct codec codec = codec_writer(CODEC_NAMED, &saved);
    mint_save(mint, &codec);
    codec = codec_reader(CODEC_NAMED, saved.data, saved.size);
    mint_release(mint);
    mint = sharechain_mint_restore(node.chain, &codec);
    assert_non_null(mint);
    struct hash256 id = mine(&node, mint, nullptr);
    assert_int_equal(sharechain_link_verdict(node.chain, &id, nullptr), VERDICT_VALID);
    buffer_clear(&saved);
    node_close(&node);
}

static void set_body(struct mint *mint, const struct hash256 *grain)
{
    struct buffer body = buffer_init(64);
    body_encode(grain, 1, &body);
    free(mint->body);
    mint->body = body.data;
    mint->body_size = body.size;
    mint->info.body_root = body_root(body.data, body.size);
}

// A side branch begins at link `fork` and stays two links behind. Returns the verdict on the first
// link that includes one of its links against rule 6.
static enum verdict follow_side_branch(uint8_t version, uint32_t fork)
{
    struct node node, side;
    node_open(&node, version, 1);
    node_open(&side, version, 2);
    for (uint32_t i = 0; i < fork + 2; i++)
        mine(&node, mint_after(&node, SPACING_S), i < fork ? &side : nullptr);
    side.clock_s += (int64_t)fork * SPACING_S;
    struct hash256 last;
    struct mint *mint;
    for (;;) {
        last = mine(&side, mint_after(&side, SPACING_S), &node);
        mint = mint_after(&node, SPACING_S);
        if (mint->info.link_height > fork + HORIZON + 120)
            break;
        assert_int_equal(mint->grains_count, 1);
        struct hash256 id = mine(&node, mint, nullptr);
        assert_int_equal(sharechain_link_verdict(node.chain, &id, nullptr), VERDICT_VALID);
    }
    assert_int_equal(mint->grains_count, 0);
    set_body(mint, &last);
    last = mine(&node, mint, nullptr);
    enum verdict verdict = sharechain_link_verdict(node.chain, &last, nullptr);
    node_close(&node);
    node_close(&side);
    return verdict;
}

UNIT_TEST(long_side_branch_is_left_out_and_in_version_3_invalid)
{
    assert_int_equal(follow_side_branch(1, 1), VERDICT_VALID);
    assert_int_equal(follow_side_branch(2, 3), VERDICT_VALID);
    assert_int_equal(follow_side_branch(3, 0), VERDICT_INVALID);
    assert_int_equal(follow_side_branch(3, 3), VERDICT_INVALID);
}
