// Whole blocks: over slow connections, altered copies, and those of the auxiliary chain.
#include "tests/support/unit.h"
#include "tests/unit/dht/gossip/bench.h"

// Finds a block at this node. Peer 3 is the only one that has delivered a share.
static struct bench *find_block(size_t size)
{
    static const uint8_t block[100000];
    struct bench *bench = bench_new(0);
    uint8_t bytes[TOY_SIZE];
    open_peers(bench, 1, 4);
    toy_make(bytes, TOY_VALID, false, 2);
    give_share(bench, 3, bytes);
    bench->sent_count = 0;
    bench->is_slow = true;
    struct new_share share = {.bytes = bytes, .size = TOY_SIZE, .is_own = true};
    share.id = toy_make(bytes, TOY_VALID, false, 1);
    const struct chain_block found = {COIN_OWN, block, size};
    gossip_announce_block(bench->gossip, &share, &found, toy_now(bench->ms));
    return bench;
}

static void end(struct bench *bench, size_t first)
{
    for (size_t i = first; i < bench->on_way_count; i++)
        shared_bytes_release(bench->on_way[i]);
    bench_free(bench);
}

UNIT_TEST(block_leaves_to_one_peer_after_the_other)
{
    struct bench *bench = find_block(100000);
    run_until(bench, bench->ms + 500);
    assert_int_equal(count_sent(bench, 0, PEER_SHARE), 4);
    assert_int_equal(count_sent(bench, 0, PEER_BLOCK), 1);
    assert_int_equal(count_sent(bench, 3, PEER_BLOCK), 1); // the best relay
    shared_bytes_release(bench->on_way[0]);
    run_until(bench, bench->ms + 500);
    assert_int_equal(count_sent(bench, 0, PEER_BLOCK), 2);
    run_until(bench, bench->ms + 10000); // a peer that does not read must not block the others
    assert_int_equal(count_sent(bench, 0, PEER_BLOCK), 4);
    end(bench, 1);
}

UNIT_TEST(small_block_leaves_to_all_at_once)
{
    struct bench *bench = find_block(100);
    run_until(bench, bench->ms);
    assert_int_equal(count_sent(bench, 0, PEER_BLOCK), 4);
    end(bench, 0);
}

// They are found more often, and one share can be a block of both chains.
UNIT_TEST(auxiliary_blocks_do_not_displace_a_block)
{
    static const uint8_t txs[100];
    struct bench *bench = find_block(100000);
    const struct chain_block found = {COIN_AUX, txs, sizeof txs};
    for (uint64_t i = 1; i <= 10; i++) {
        uint8_t bytes[TOY_SIZE];
        struct new_share share = {.bytes = bytes, .size = TOY_SIZE, .is_own = true};
        share.id = toy_make(bytes, TOY_VALID, false, i); // the first is the block's
        gossip_announce_block(bench->gossip, &share, &found, toy_now(bench->ms));
    }
    run_until(bench, bench->ms + 10000);
    assert_int_equal(count_sent(bench, 0, PEER_BLOCK), 4);
    assert_true(count_sent(bench, 0, PEER_AUX_BLOCK) > 0);
    end(bench, 0);
}

static void give_copy(struct bench *bench, uint32_t peer, enum peer_message_type type,
                      uint8_t variant)
{
    uint8_t bytes[TOY_SIZE];
    uint8_t block[200] = {[199] = variant};
    toy_make(bytes, TOY_VALID, false, 1);
    memcpy(block, bytes + 1, 80);
    block[80] = 'B';
    const struct peer_message message = {
        .type = type, .share = {bytes, TOY_SIZE}, .body = {block, sizeof block}};
    give(bench, peer, &message);
}

static void give_block(struct bench *bench, enum peer_message_type type)
{
    give_copy(bench, 1, type, 0);
}

// Peers 1 to 4 are unchoked.
static struct bench *bench_with_unchecked_blocks(void)
{
    struct bench *bench = bench_new(0);
    bench->chain.copy = CHAIN_COPY_LIKELY;
    open_peers(bench, 1, 12);
    return bench;
}

UNIT_TEST(altered_copies_of_one_peer_do_not_hide_the_true_one)
{
    struct bench *bench = bench_with_unchecked_blocks();
    for (uint8_t variant = 1; variant <= 20; variant++)
        give_copy(bench, 1, PEER_BLOCK, variant);
    assert_int_equal(bench->blocks, 3);
    assert_int_equal(count_sent(bench, 5, PEER_BLOCK), 1);
    give_copy(bench, 2, PEER_BLOCK, 0);
    give_copy(bench, 3, PEER_BLOCK, 0);
    assert_int_equal(bench->blocks, 4);
    assert_int_equal(count_sent(bench, 5, PEER_BLOCK), 2);
    assert_int_equal(count_sent(bench, 2, PEER_BLOCK), 1);
    bench->chain.copy = CHAIN_COPY_FINAL; // the daemon has accepted it
    give_copy(bench, 4, PEER_BLOCK, 21);
    assert_int_equal(bench->blocks, 4);
    bench_free(bench);
}

UNIT_TEST(altered_copies_of_many_peers_are_bounded)
{
    struct bench *bench = bench_with_unchecked_blocks();
    for (uint8_t variant = 0; variant < 24; variant++)
        give_copy(bench, 5 + variant % 8u, PEER_BLOCK, variant);
    assert_int_equal(bench->blocks, 8);
    for (uint8_t variant = 24; variant < 48; variant++)
        give_copy(bench, 1 + variant % 4u, PEER_BLOCK, variant);
    assert_int_equal(bench->blocks, 16);
    assert_int_equal(count_sent(bench, 1, PEER_BLOCK), 3);
    bench_free(bench);
}

// Earlier releases relay such a copy.
UNIT_TEST(copy_that_is_known_to_be_altered_is_dropped_without_points)
{
    struct bench *bench = bench_with_unchecked_blocks();
    bench->chain.copy = CHAIN_COPY_ALTERED;
    give_copy(bench, 1, PEER_BLOCK, 1);
    assert_int_equal(bench->blocks + count_sent(bench, 0, PEER_BLOCK), 0);
    assert_int_equal(bench->faults[1][PEER_FAULT_INVALID_SHARE], 0);
    bench->chain.copy = CHAIN_COPY_FINAL;
    give_copy(bench, 1, PEER_BLOCK, 0);
    assert_int_equal(bench->blocks, 1);
    bench_free(bench);
}

UNIT_TEST(only_three_altered_copies_of_a_peer_are_checked)
{
    struct bench *bench = bench_with_unchecked_blocks();
    uint8_t bytes[TOY_SIZE];
    struct hash256 id;
    toy_make(bytes, TOY_VALID, false, 1);
    assert_true(peer_share_id(&(struct bytes_view){bytes, TOY_SIZE}, &id));
    bench->chain.copy = CHAIN_COPY_ALTERED;
    for (uint8_t variant = 1; variant <= 3; variant++)
        give_copy(bench, 1, PEER_BLOCK, variant);
    assert_false(gossip_awaits_block(bench->gossip, 1, &id, COIN_OWN));
    assert_true(gossip_awaits_block(bench->gossip, 2, &id, COIN_OWN));
    bench_free(bench);
}

// Its sender follows another tip of the auxiliary chain.
UNIT_TEST(auxiliary_block_on_an_unknown_tip_is_ignored)
{
    struct bench *bench = bench_new(0);
    open_peers(bench, 1, 3);
    bench->chain.is_aux_unknown = true;
    give_block(bench, PEER_AUX_BLOCK);
    assert_int_equal(bench->blocks, 0);
    assert_int_equal(bench->faults[1][PEER_FAULT_INVALID_SHARE], 0);
    assert_int_equal(count_sent(bench, 0, PEER_AUX_BLOCK), 0);
    bench->chain.is_aux_unknown = false;
    give_block(bench, PEER_AUX_BLOCK);
    assert_int_equal(bench->blocks, 1);
    assert_int_equal(count_sent(bench, 0, PEER_AUX_BLOCK), 2);
    bench_free(bench);
}

UNIT_TEST(block_that_cannot_be_checked_is_no_fault_of_its_sender)
{
    struct bench *bench = bench_new(0);
    open_peers(bench, 1, 3);
    bench->chain.has_hanging_disk = true;
    give_block(bench, PEER_BLOCK);
    assert_int_equal(bench->blocks, 0);
    assert_int_equal(bench->faults[1][PEER_FAULT_INVALID_SHARE], 0);
    bench->chain.has_hanging_disk = false;
    give_block(bench, PEER_BLOCK);
    assert_int_equal(bench->blocks, 1);
    bench_free(bench);
}
