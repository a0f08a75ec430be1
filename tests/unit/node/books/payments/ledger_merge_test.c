// The blocks, finds and gaps of two stores that disagree. tests/unit/node/books/intake_test.c takes
// in a whole store.
#include "node/books/payments/ledger_merge.h"
#include <stdlib.h>
#include <string.h>
#include "node/books/payments/earlier_gaps.h"
#include "node/books/payments/ledger_state.h"
#include "tests/support/unit.h"
#include "tests/unit/node/books/payments/late_read.h"
#include "tests/unit/node/mining/chain_port/fixture.h"

struct side {
    struct pool pool;
    struct port_node node;
    struct ledger *ledger;
};

struct test {
    struct side earlier, used;
    struct side plain; // its pool has no auxiliary chain
};

static void reopen(struct side *side)
{
    ledger_free(side->ledger);
    side->ledger = ledger_new(&side->node.env, side->node.chain, side->node.store, 0);
    assert_true(ledger_is_loaded(side->ledger));
}

static void open_side(struct side *side, void (*make_pool)(struct pool *))
{
    make_pool(&side->pool);
    port_node_open(&side->node, &side->pool, 1);
    reopen(side);
}

static void close_side(struct side *side)
{
    ledger_free(side->ledger);
    port_node_close(&side->node);
}

static int set_up(void **state)
{
    struct test *test = *state = calloc(1, sizeof(*test));
    open_side(&test->earlier, port_pool_aux);
    open_side(&test->used, port_pool_aux);
    open_side(&test->plain, port_pool);
    return 0;
}

static int tear_down(void **state)
{
    struct test *test = *state;
    close_side(&test->earlier);
    close_side(&test->used);
    close_side(&test->plain);
    free(test);
    return 0;
}

static const uint8_t earlier_id[POOL_KEPT_ID_SIZE] = {1};

static enum pool_merge_result try_merge(const struct side *from, const struct side *to)
{
    struct pool_merge merge = {from->node.store, to->node.store, &from->pool, .to_pool = &to->pool};
    pool_merge_plain_kinds(&merge);
    ledger_merge(&merge);
    bool is_read = earlier_gaps_merge(&merge, earlier_id, EARLIER_COMPLETE);
    return is_read ? merge.result : POOL_MERGE_READ_FAILED;
}

static void merge(const struct side *from, struct side *to)
{
    assert_int_equal(try_merge(from, to), POOL_MERGE_OK);
    reopen(to);
}

enum origin { OF_POOL, SOLO };

// A block whose id is its height pays the script with that number. Returns its record.
static struct ledger_block *add(const struct side *side, enum coin coin, uint8_t height,
                                enum origin origin, enum block_state state)
{
    struct coinbase_output output = {1000, maker_script(height)};
    const struct ledger_block facts = {.coin = coin,
                                       .id = {{height}},
                                       .height = height,
                                       .is_solo = origin == SOLO,
                                       .value_sats = output.amount,
                                       .outputs = &output,
                                       .outputs_count = 1,
                                       .payout_script =
                                           coin == COIN_OWN ? output.script : maker_script(0),
                                       .link_height = 1,
                                       .find.aux_script = output.script};
    struct ledger_block *block =
        origin == SOLO ? ledger_add_found(side->ledger, &facts) : ledger_add(side->ledger, &facts);
    block->state = state;
    if (origin == OF_POOL)
        ledger_store_block(side->ledger, block);
    ledger_store_state(side->ledger, block);
    assert_true(payments_set(side->node.store, block, block_is_paying(block)));
    return block;
}

static const struct ledger_block *find(const struct side *side, enum coin coin, uint8_t height)
{
    return ledger_find(side->ledger, coin, &(struct hash256){{height}});
}

static bool is_paid(const struct side *side, enum coin coin, uint8_t height)
{
    const struct script script = maker_script(height);
    return payments_find_any(side->node.store, coin, &script) == FOUND_YES;
}

UNIT_TEST(later_state_counts_and_an_orphan_keeps_the_payments_of_neither_store, set_up, tear_down)
{
    static const enum block_state order[] = {BLOCK_PENDING, BLOCK_IN_CHAIN, BLOCK_ORPHANED,
                                             BLOCK_MATURE};
    struct test *test = *state;
    // The bits of i choose the two states, the origin and the coin.
    for (uint8_t i = 0; i < 64; i++) {
        add(&test->earlier, i / 32, i + 1, i / 16 % 2, order[i % 4]);
        add(&test->used, i / 32, i + 1, i / 16 % 2, order[i / 4 % 4]);
    }
    merge(&test->earlier, &test->used);
    for (uint8_t i = 0; i < 64; i++) {
        const struct ledger_block *block = find(&test->used, i / 32, i + 1);
        assert_int_equal(block->state, order[i % 4 > i / 4 % 4 ? i % 4 : i / 4 % 4]);
        assert_int_equal(is_paid(&test->used, i / 32, i + 1), block_is_paying(block));
        assert_false(block->find.is_carried);
    }
    assert_int_equal(ledger_found(test->used.ledger, COIN_OWN).count, 16);
    assert_int_equal(ledger_found(test->used.ledger, COIN_AUX).count, 16);
}

UNIT_TEST(scanned_solo_block_keeps_its_miner_and_joins_its_find, set_up, tear_down)
{
    struct test *test = *state;
    for (uint8_t height = 1; height <= 2; height++) {
        const struct side *finder = height == 1 ? &test->plain : &test->used;
        ledger_adopt(test->earlier.ledger, add(finder, COIN_OWN, height, SOLO, BLOCK_IN_CHAIN));
    }
    merge(&test->earlier, &test->used);
    const struct ledger_block *block = find(&test->used, COIN_OWN, 1);
    const struct script miner = maker_script(1);
    assert_true(block->is_solo && script_equal(&block->payout_script, &miner));
    assert_false(block_is_found_here(block) || ledger_is_pool_block(block));
    assert_true(block_is_found_here(find(&test->used, COIN_OWN, 2)));
    assert_int_equal(ledger_blocks(test->used.ledger, COIN_OWN).count, 2);
}

UNIT_TEST(new_finds_get_the_next_numbers_of_their_coin_once, set_up, tear_down)
{
    struct test *test = *state;
    struct ledger_block *carried = add(&test->earlier, COIN_OWN, 3, SOLO, BLOCK_IN_CHAIN);
    ledger_keep_bytes(test->earlier.ledger, carried, "bytes", 5);
    add(&test->earlier, COIN_OWN, 1, SOLO, BLOCK_IN_CHAIN);
    add(&test->earlier, COIN_AUX, 4, SOLO, BLOCK_IN_CHAIN);
    add(&test->used, COIN_OWN, 8, SOLO, BLOCK_IN_CHAIN);
    add(&test->used, COIN_OWN, 2, SOLO, BLOCK_IN_CHAIN);
    ledger_keep_bytes(test->used.ledger, add(&test->used, COIN_OWN, 1, SOLO, BLOCK_IN_CHAIN), "",
                      1);
    add(&test->used, COIN_AUX, 5, SOLO, BLOCK_IN_CHAIN);
    merge(&test->earlier, &test->used);
    carried->state = BLOCK_MATURE;
    ledger_store_state(test->earlier.ledger, carried);
    merge(&test->earlier, &test->used);
    const struct ledger_block *own = find(&test->used, COIN_OWN, 3);
    assert_true(own->find.number == 4 && own->find.is_carried && own->state == BLOCK_MATURE);
    assert_int_equal(find(&test->used, COIN_AUX, 4)->find.number, 2);
    assert_int_equal(ledger_found(test->used.ledger, COIN_OWN).count, 4);
    assert_int_equal(ledger_found(test->used.ledger, COIN_AUX).count, 2);
    const struct earlier_book *book = ledger_earlier(test->used.ledger);
    const struct script finder = maker_script(3), stranger = maker_script(9);
    assert_true(earlier_book_has_miner(book, &finder) && !earlier_book_has_miner(book, &stranger));
}

UNIT_TEST(find_of_equal_state_keeps_the_fate_of_the_store_in_use, set_up, tear_down)
{
    struct test *test = *state;
    struct ledger_block *block = add(&test->used, COIN_OWN, 1, SOLO, BLOCK_PENDING);
    block->find.has_fate = true;
    ledger_save_fate(test->used.ledger, block);
    add(&test->earlier, COIN_OWN, 1, SOLO, BLOCK_PENDING);
    merge(&test->earlier, &test->used);
    assert_true(find(&test->used, COIN_OWN, 1)->find.has_fate);
}

UNIT_TEST(carried_block_is_the_pools_only_with_a_share_of_this_pool, set_up, tear_down)
{
    struct test *test = *state;
    struct ledger_block *found = add(&test->earlier, COIN_OWN, 1, OF_POOL, BLOCK_IN_CHAIN);
    const struct ledger_block facts = *found;
    ledger_add_found(test->earlier.ledger, &facts);
    add(&test->earlier, COIN_OWN, 2, OF_POOL, BLOCK_IN_CHAIN);
    merge(&test->earlier, &test->used);
    assert_int_equal(ledger_found(test->used.ledger, COIN_OWN).count, 1);
    assert_false(ledger_is_pool_block(find(&test->used, COIN_OWN, 1)));
    assert_false(ledger_is_pool_block(find(&test->used, COIN_OWN, 2)));
    assert_true(ledger_is_pool_block(ledger_add(test->used.ledger, &facts)));
}

UNIT_TEST(blocks_of_a_coin_that_the_pool_does_not_pay_wait_for_a_later_pool, set_up, tear_down)
{
    struct test *test = *state;
    enum coin number = pool_coins_number(&test->plain.pool, &test->earlier.pool.aux_chain->params);
    add(&test->earlier, COIN_AUX, 1, OF_POOL, BLOCK_MATURE);
    add(&test->earlier, COIN_AUX, 2, SOLO, BLOCK_MATURE);
    add(&test->earlier, COIN_AUX, 3, SOLO, BLOCK_IN_CHAIN);
    assert_false(ledger_earlier(test->plain.ledger)->has_coin[number]);
    merge(&test->earlier, &test->plain);
    merge(&test->earlier, &test->plain);
    add(&test->used, COIN_AUX, 4, SOLO, BLOCK_MATURE);
    merge(&test->used, &test->plain);
    assert_int_equal(ledger_blocks(test->plain.ledger, COIN_AUX).count, 0);
    assert_int_equal(record_any(test->plain.node.store, RECORD_FIND, RECORD_NO_KEY), FOUND_NO);
    assert_true(is_paid(&test->plain, number, 1));
    assert_true(ledger_earlier(test->plain.ledger)->has_coin[number]);
    merge(&test->plain, &test->used);
    assert_int_equal(find(&test->used, COIN_AUX, 1)->state, BLOCK_MATURE);
    assert_int_equal(ledger_found(test->used.ledger, COIN_AUX).count, 3);
}

static void put_at(const struct side *side, uint8_t height, size_t key_size, const char *value)
{
    const uint8_t key[37] = {[3] = height, [4] = height};
    record_put(side->node.store, RECORD_BLOCK, (struct bytes_view){key, key_size},
               (struct bytes_view){(const uint8_t *)value, strlen(value)});
}

UNIT_TEST(damaged_blocks_are_left_behind_and_damaged_states_count_as_pending, set_up, tear_down)
{
    struct test *test = *state;
    for (uint8_t height = 1; height <= 3; height++)
        add(&test->earlier, COIN_OWN, height, OF_POOL, BLOCK_PENDING);
    put_at(&test->earlier, 1, 36, "\1");
    put_at(&test->earlier, 2, 37, "\2\2");
    put_at(&test->earlier, 3, 37, "\177");
    reopen(&test->earlier);
    assert_null(find(&test->earlier, COIN_OWN, 1));
    merge(&test->earlier, &test->used);
    assert_null(find(&test->used, COIN_OWN, 1));
    assert_int_equal(find(&test->used, COIN_OWN, 2)->state, BLOCK_PENDING);
    assert_int_equal(find(&test->used, COIN_OWN, 3)->state, BLOCK_PENDING);
}

UNIT_TEST(known_txid_replaces_only_an_unknown_one, set_up, tear_down)
{
    // The txid in the store in use, in the earlier one, and afterwards; 0: unknown.
    static const uint8_t txids[][3] = {{0, 7, 7}, {5, 7, 5}, {5, 0, 5}, {0, 0, 0}};
    struct test *test = *state;
    for (int64_t i = 0; i < 4; i++) {
        coinbases_put(test->used.node.store,
                      &(struct block_coinbase){.height = i, .txid = {{txids[i][0]}}, .time = 1});
        coinbases_put(test->earlier.node.store,
                      &(struct block_coinbase){.height = i, .txid = {{txids[i][1]}}, .time = 2});
    }
    coinbases_put(test->earlier.node.store, &(struct block_coinbase){.height = 9});
    merge(&test->earlier, &test->used);
    for (int64_t i = 0; i < 4; i++) {
        struct block_coinbase coinbase = {.height = i};
        assert_int_equal(coinbases_get(test->used.node.store, &coinbase), FOUND_YES);
        assert_true(coinbase.txid.bytes[0] == txids[i][2] && coinbase.time == (i == 0 ? 2 : 1));
    }
    assert_int_equal(coinbases_get(test->used.node.store, &(struct block_coinbase){.height = 9}),
                     FOUND_YES);
}

UNIT_TEST(later_mark_of_missing_pairs_counts, set_up, tear_down)
{
    struct test *test = *state;
    int64_t until_s;
    payments_mark_unpaired(test->used.node.store, 500);
    for (int64_t earlier_s = 400; earlier_s <= 600; earlier_s += 200) {
        payments_mark_unpaired(test->earlier.node.store, earlier_s);
        merge(&test->earlier, &test->used);
        assert_int_equal(payments_read_unpaired(test->used.node.store, &until_s), FOUND_YES);
        assert_int_equal(until_s, earlier_s == 400 ? 500 : 600);
    }
}

UNIT_TEST(any_late_read_of_either_store_fails_the_merge, set_up, tear_down)
{
    struct test *test = *state;
    add(&test->earlier, COIN_OWN, 1, OF_POOL, BLOCK_ORPHANED);
    add(&test->earlier, COIN_AUX, 2, SOLO, BLOCK_ORPHANED);
    for (int i = 0; i < 2; i++) {
        struct store *store = i == 0 ? test->earlier.node.store : test->used.node.store;
        struct hanging_store hanging = {.late_count = 1};
        for (unsigned before = 0; hanging.late_count > 0; before++) {
            late_read_after(&hanging, store, before);
            enum pool_merge_result result = try_merge(&test->earlier, &test->used);
            hanging_store_respond(&hanging, store);
            assert_int_equal(result,
                             hanging.late_count > 0 ? POOL_MERGE_READ_FAILED : POOL_MERGE_OK);
        }
    }
}

UNIT_TEST(any_late_read_fails_the_load_of_a_ledger, set_up, tear_down)
{
    struct test *test = *state;
    struct side *side = &test->used;
    struct hanging_store hanging = {.late_count = 1};
    add(side, COIN_OWN, 1, OF_POOL, BLOCK_PENDING);
    add(side, COIN_OWN, 2, OF_POOL, BLOCK_MATURE);
    add(side, COIN_AUX, 3, SOLO, BLOCK_MATURE);
    for (unsigned before = 0; hanging.late_count > 0; before++) {
        late_read_after(&hanging, side->node.store, before);
        struct ledger *ledger = ledger_new(&side->node.env, side->node.chain, side->node.store, 0);
        hanging_store_respond(&hanging, side->node.store);
        assert_int_equal(ledger_is_loaded(ledger), hanging.late_count == 0);
        ledger_free(ledger);
    }
}

// The scan of the side has read the blocks up to this time since its pool began.
static void set_scanned(const struct side *side, enum coin coin, int64_t age_s)
{
    struct coin_book *book = &side->ledger->books[coin];
    book->scan.until_s = side->pool.genesis_time + age_s;
    ledger_store_progress(side->ledger, book, PROGRESS_SCAN);
}

static struct gaps gaps_of(const struct side *side, enum coin coin, int64_t age_s)
{
    struct gaps gaps;
    ledger_gaps(side->ledger, coin, side->pool.genesis_time + age_s, &gaps);
    for (size_t i = 0; i < gaps.count; i++) {
        gaps.items[i].since_s -= side->pool.genesis_time;
        gaps.items[i].until_s -= side->pool.genesis_time;
    }
    return gaps;
}

UNIT_TEST(pool_that_had_miners_here_leaves_a_gap_until_their_work_is_paid, set_up, tear_down)
{
    struct test *test = *state;
    const struct pool *pool = &test->earlier.pool;
    const int64_t end_s = 1000 + ((int64_t)pool->window_blocks + 6) * pool->chain->spacing;
    set_scanned(&test->earlier, COIN_OWN, 1000);
    set_scanned(&test->earlier, COIN_AUX, end_s);
    merge(&test->earlier, &test->used);
    assert_int_equal(gaps_of(&test->used, COIN_OWN, 2000).count, 0);
    record_put(test->earlier.node.store, RECORD_ADDRESS, (struct bytes_view){earlier_id, 1},
               RECORD_NO_KEY);
    merge(&test->earlier, &test->used);
    assert_int_equal(gaps_of(&test->used, COIN_AUX, 2000).count, 0);
    assert_int_equal(gaps_of(&test->used, COIN_OWN, end_s + 1).items[0].until_s, end_s);
    assert_int_equal(gaps_of(&test->used, COIN_OWN, 1001).items[0].until_s, 1001);
    assert_int_equal(gaps_of(&test->used, COIN_OWN, 500).items[0].until_s, 1000);

    // The gap passes from store to store, and an older copy does not replace it.
    merge(&test->used, &test->plain);
    set_scanned(&test->earlier, COIN_OWN, 900);
    merge(&test->earlier, &test->plain);
    assert_int_equal(gaps_of(&test->plain, COIN_OWN, 2000).items[0].since_s, 1000);
}

UNIT_TEST(other_coin_is_a_gap_from_a_repair_until_its_store_is_taken_in_again, set_up, tear_down)
{
    struct test *test = *state;
    struct side *side = &test->plain;
    enum coin coin = pool_coins_number(&side->pool, &test->earlier.pool.aux_chain->params);
    merge(&test->earlier, side);
    assert_int_equal(gaps_of(side, coin, 9).count, 0);
    assert_true(earlier_gaps_renew(side->node.store, GAP_DAMAGED));
    assert_true(ledger_renew(side->ledger, side->pool.genesis_time + 9));
    assert_int_equal(gaps_of(side, COIN_AUX, 9).count, 0);
    for (int i = 0; i < 2; i++) {
        const struct gaps gaps = gaps_of(side, coin, 9);
        assert_true(gaps.count == 1 && gaps.items[0].cause == GAP_DAMAGED);
        reopen(side);
    }
    merge(&test->earlier, side);
    assert_int_equal(gaps_of(side, coin, 9).count, 0);
}

UNIT_TEST(ledger_takes_over_the_gaps_that_blocks_can_close, set_up, tear_down)
{
    struct test *test = *state;
    const int64_t at_s = test->earlier.pool.genesis_time;
    const enum gap_cause causes[] = {GAP_JOINED_LATER, GAP_NO_SOLO, GAP_NO_SHARES, GAP_DAMAGED};
    for (int64_t i = 0; i < 4; i++)
        ledger_add_gap(test->earlier.ledger, COIN_OWN,
                       &(struct gap){causes[i], at_s + i, at_s + i});
    merge(&test->earlier, &test->used);
    reopen(&test->used);
    assert_int_equal(gaps_of(&test->used, COIN_OWN, 9).count, 4);
    assert_int_equal(test->used.ledger->books[COIN_OWN].gaps.count, 3);
}

UNIT_TEST(gap_of_a_store_ends_with_its_last_change_if_that_time_is_plausible, set_up, tear_down)
{
    static const int64_t times_s[][2] = {{500, 500}, {0, 1000}, {2000, 1000}};
    struct test *test = *state;
    struct side *side = &test->plain;
    struct pool_kept kept = {.has_pool = true, .pool = test->earlier.pool};
    enum coin number = pool_coins_number(&side->pool, &kept.pool.aux_chain->params);
    for (size_t i = 0; i < 3; i++) {
        kept.changed_ns = (kept.pool.genesis_time + times_s[i][0]) * 1000000000;
        earlier_gaps_add(side->node.store, &side->pool, &kept, GAP_DAMAGED,
                         kept.pool.genesis_time + 1000);
        reopen(side);
        const struct gaps gaps = gaps_of(side, number, 5000);
        assert_true(gaps.count == 1 && gaps.items[0].since_s == 0);
        assert_int_equal(gaps.items[0].until_s, times_s[i][1]);
        assert_true(ledger_earlier(side->ledger)->has_coin[number]);
    }
}

UNIT_TEST(gap_of_the_current_pool_and_damaged_gaps_are_not_stated, set_up, tear_down)
{
    struct test *test = *state;
    struct store *store = test->earlier.node.store;
    const uint8_t value[36] = {[8] = 1, [9] = 1}; // with one gap, and a byte too many
    uint8_t key[11] = {COIN_OWN, [9] = GAP_LEFT_POOL};
    record_put(store, RECORD_EARLIER_GAPS, (struct bytes_view){key, 10},
               (struct bytes_view){value, 36});
    record_put(store, RECORD_EARLIER_GAPS, (struct bytes_view){key, 11},
               (struct bytes_view){value, 35});
    memcpy(key + 1, test->earlier.pool.id.bytes, POOL_KEPT_ID_SIZE);
    record_put(store, RECORD_EARLIER_GAPS, (struct bytes_view){key, 10},
               (struct bytes_view){value, 35});
    reopen(&test->earlier);
    assert_int_equal(gaps_of(&test->earlier, COIN_OWN, 0).count, 0);
    merge(&test->earlier, &test->used); // of a pool with the same id
    assert_int_equal(gaps_of(&test->used, COIN_OWN, 0).count, 0);
    test->used.pool.id.bytes[0] ^= 1;
    reopen(&test->used);
    assert_int_equal(gaps_of(&test->used, COIN_OWN, 0).count, 1);
}

UNIT_TEST(miners_of_earlier_pools_are_known_whatever_the_size_of_their_scripts, set_up, tear_down)
{
    struct test *test = *state;
    struct side *side = &test->plain;
    const struct script scripts[] = {maker_script(1),
                                     {.size = 34, .bytes = {0x51, 0x20}},
                                     {.size = 34, .bytes = {0x51, 0x20, 1}},
                                     maker_aux_script(1)};
    const struct earlier_book *book = ledger_earlier(side->ledger);
    assert_false(earlier_book_has_miner(book, &scripts[0]));
    assert_true(book->has_coin[COIN_OWN] && !book->has_coin[COIN_AUX]);
    for (size_t i = 0; i < 4; i++)
        record_put(side->node.store, RECORD_MINED_HERE,
                   (struct bytes_view){scripts[i].bytes, scripts[i].size}, RECORD_NO_KEY);
    record_put(side->node.store, RECORD_MINED_HERE,
               (struct bytes_view){(uint8_t[SCRIPT_SIZE_MAX + 1]){1}, SCRIPT_SIZE_MAX + 1},
               RECORD_NO_KEY);
    reopen(side);
    book = ledger_earlier(side->ledger);
    assert_int_equal(book->miners_count, 4);
    assert_false(book->has_guests || earlier_book_has_owner(book, &scripts[0]));
    for (size_t i = 0; i < 4; i++)
        assert_true(earlier_book_has_miner(book, &scripts[i]));
    assert_false(earlier_book_has_miner(book, &(struct script){.size = 2, .bytes = {0x51, 0x20}}));
}

UNIT_TEST(damaged_gap_is_replaced_and_that_of_an_unknown_coin_is_left_behind, set_up, tear_down)
{
    struct test *test = *state;
    const uint8_t value[35] = {[8] = 1, [9] = 1}, damaged[9] = {9};
    uint8_t key[10] = {COIN_OWN, 7};
    record_put(test->used.node.store, RECORD_EARLIER_GAPS, (struct bytes_view){key, 10},
               (struct bytes_view){damaged, sizeof(damaged)});
    for (key[0] = COIN_OWN; key[0] < COINS_COUNT; key[0]++, key[9]++)
        record_put(test->plain.node.store, RECORD_EARLIER_GAPS, (struct bytes_view){key, 10},
                   (struct bytes_view){value, sizeof(value)});
    merge(&test->plain, &test->used);
    assert_int_equal(gaps_of(&test->used, COIN_OWN, 0).count, 1);
    assert_int_equal(gaps_of(&test->used, COIN_AUX, 0).count, 0);
    const uint8_t as_own[10] = {COIN_OWN, 7, [9] = 1};
    assert_int_equal(
        record_any(test->used.node.store, RECORD_EARLIER_GAPS, (struct bytes_view){as_own, 10}),
        FOUND_NO);
    reopen(&test->plain);
    assert_int_equal(gaps_of(&test->plain, COIN_AUX, 0).count, 0);
    assert_int_equal(ledger_maturity(test->plain.ledger, COIN_AUX, 1),
                     test->plain.pool.chain->maturity);
}

UNIT_TEST(coin_with_the_lowest_number_of_an_earlier_pool_is_not_the_auxiliary_one, set_up,
          tear_down)
{
    struct test *test = *state;
    struct side earlier = test->earlier;
    add(&earlier, COIN_OWN, 1, OF_POOL, BLOCK_MATURE);
    add(&earlier, COIN_OWN, 2, SOLO, BLOCK_MATURE);
    earlier.pool.chain = chain_params_by_record_number(COINS_COUNT);
    merge(&earlier, &test->used);
    const uint8_t key[] = {COINS_COUNT, 0, 0, 0, 2, 2};
    assert_int_equal(record_any(test->used.node.store, RECORD_EARLIER_BLOCK, RECORD_NO_KEY),
                     FOUND_YES);
    assert_int_equal(
        record_any(test->used.node.store, RECORD_EARLIER_FIND, (struct bytes_view){key, 6}),
        FOUND_YES);
}

UNIT_TEST(damaged_find_of_the_store_in_use_keeps_its_number, set_up, tear_down)
{
    static const uint8_t first[8] = {[7] = 1};
    struct test *test = *state;
    record_put(test->used.node.store, RECORD_FIND, (struct bytes_view){first, sizeof(first)},
               (struct bytes_view){first, 1});
    add(&test->earlier, COIN_OWN, 3, SOLO, BLOCK_IN_CHAIN);
    merge(&test->earlier, &test->used);
    assert_int_equal(ledger_found(test->used.ledger, COIN_OWN).count, 1);
    assert_int_equal(find(&test->used, COIN_OWN, 3)->find.number, 2);
}

UNIT_TEST(gap_of_a_pool_with_one_coin_is_carried_over, set_up, tear_down)
{
    struct test *test = *state;
    ledger_add_gap(test->plain.ledger, COIN_OWN, &(struct gap){GAP_JOINED_LATER, 1, 2});
    merge(&test->plain, &test->used);
    assert_int_equal(gaps_of(&test->used, COIN_OWN, 9).count, 1);
}

UNIT_TEST(late_read_fails_a_renewal, set_up, tear_down)
{
    struct test *test = *state;
    struct side *side = &test->used;
    struct hanging_store hanging;
    hanging_store_hang(&hanging, side->node.store);
    assert_false(earlier_gaps_renew(side->node.store, GAP_DAMAGED));
    assert_false(ledger_renew(side->ledger, side->pool.genesis_time));
    hanging_store_respond(&hanging, side->node.store);
}

UNIT_TEST(store_of_an_unknown_pool_is_a_lasting_gap_of_the_known_coins, set_up, tear_down)
{
    struct test *test = *state;
    struct side *side = &test->plain;
    earlier_gaps_add(side->node.store, &side->pool, &(struct pool_kept){.has_pool = false},
                     GAP_DAMAGED, 9);
    reopen(side);
    for (unsigned coin = 0; coin < COINS_RECORDED_MAX; coin++)
        assert_int_equal(ledger_earlier(side->ledger)->gaps[coin].count, coin == COIN_OWN);
}

UNIT_TEST(other_store_of_the_current_pool_is_a_gap_until_it_is_taken_in, set_up, tear_down)
{
    struct test *test = *state;
    struct side *side = &test->plain;
    struct pool_kept kept = {.has_pool = true, .pool = side->pool};
    memcpy(kept.id, side->pool.id.bytes, POOL_KEPT_ID_SIZE);
    earlier_gaps_add(side->node.store, &side->pool, &kept, GAP_NOT_TAKEN,
                     side->pool.genesis_time + 9);
    reopen(side);
    assert_int_equal(gaps_of(side, COIN_OWN, 9).count, 1);
}

enum damage { LONGER_KEY, LONGER_VALUE };

// Appends a byte to the key or the value of a record. With LONGER_KEY, key.data must have that
// byte.
static void damage_record(const struct side *side, enum record_kind kind, struct bytes_view key,
                          enum damage damage)
{
    uint8_t bytes[512] = {};
    struct buffer value = buffer_init_fixed(bytes, sizeof(bytes) - 1);
    assert_int_equal(record_get(side->node.store, kind, key, &value), FOUND_YES);
    record_remove(side->node.store, kind, key);
    key.size += damage == LONGER_KEY;
    record_put(side->node.store, kind, key,
               (struct bytes_view){bytes, value.size + (damage == LONGER_VALUE)});
}

UNIT_TEST(record_with_a_byte_too_many_is_neither_a_block_nor_a_find, set_up, tear_down)
{
    struct test *test = *state;
    const uint8_t block[37] = {[3] = 9, [4] = 9};
    add(&test->earlier, COIN_OWN, 9, OF_POOL, BLOCK_MATURE);
    damage_record(&test->earlier, RECORD_BLOCK, (struct bytes_view){block, 36}, LONGER_KEY);
    for (uint8_t i = 1; i <= 2; i++) {
        const uint8_t key[9] = {[7] = i};
        add(&test->earlier, COIN_OWN, i, SOLO, BLOCK_MATURE);
        add(&test->used, COIN_OWN, i, SOLO, BLOCK_MATURE);
        damage_record(&test->used, RECORD_FIND, (struct bytes_view){key, 8},
                      i == 1 ? LONGER_KEY : LONGER_VALUE);
    }
    merge(&test->earlier, &test->used);
    assert_int_equal(record_any(test->used.node.store, RECORD_BLOCK, RECORD_NO_KEY), FOUND_NO);
    assert_int_equal(find(&test->used, COIN_OWN, 2)->find.number, 4);
}

UNIT_TEST(damaged_find_of_another_coin_is_replaced, set_up, tear_down)
{
    struct test *test = *state;
    enum coin coin = pool_coins_number(&test->plain.pool, &test->earlier.pool.aux_chain->params);
    const uint8_t key[37] = {(uint8_t)coin, [4] = 1, [5] = 1};
    add(&test->earlier, COIN_AUX, 1, SOLO, BLOCK_PENDING);
    merge(&test->earlier, &test->plain);
    damage_record(&test->plain, RECORD_EARLIER_FIND, (struct bytes_view){key, 37}, LONGER_VALUE);
    merge(&test->earlier, &test->plain);
    merge(&test->plain, &test->used);
    assert_non_null(find(&test->used, COIN_AUX, 1));
}
