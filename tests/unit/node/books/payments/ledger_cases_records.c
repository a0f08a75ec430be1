// The records of the ledger in the store, also those of earlier releases, and a restart from them.
#include "tests/support/unit.h"
#include "tests/unit/node/books/payments/ledger_cases.h"

// The bytes that 7ad9790 and 7abf79fc write for a block of the pool.
static void put_released_block(const struct test *test, const struct ledger_block *block)
{
    uint8_t key[40] = {'p', 'a', 'i', 'd', 0, 0, 0, (uint8_t)block->height}, bytes[128];
    const struct script *script = &block->outputs[0].script;
    memcpy(key + 8, block->id.bytes, 32);
    struct buffer value = buffer_init_fixed(bytes, sizeof(bytes));
    write_bytes(&value, "\1\1\0\0\0\2\0\0\0", 9); // version, time, bits
    write_u8(&value, script->size);
    write_bytes(&value, script->bytes, script->size);
    write_bytes(&value, "\3\0\0\0\1", 5); // link_height, is_link
    write_u64(&value, 0);                 // work, expected and done
    write_u64(&value, 0);
    write_u8(&value, 1);
    write_u64(&value, block->outputs[0].amount);
    write_u8(&value, script->size);
    write_bytes(&value, script->bytes, script->size);
    store_put(test->node.store, STORE_META, key, sizeof(key), value.data, value.size);
}

UNIT_TEST(released_blocks_get_their_state_from_their_payments, set_up, tear_down)
{
    struct test *test = *state;
    struct coinbase_output output = {1000, maker_aux_script(1)};
    struct ledger_block paid = {.id = {{1}}, .height = 7, .outputs = &output, .outputs_count = 1};
    struct ledger_block unpaid = paid;
    unpaid.id.bytes[0] = 2;
    put_released_block(test, &paid);
    put_released_block(test, &unpaid);
    payments_set(test->node.store, &paid, true);
    reopen(test);
    const struct ledger_block *block = ledger_find(test->ledger, COIN_OWN, &paid.id);
    assert_true(block->state == BLOCK_IN_CHAIN && ledger_is_pool_block(block));
    assert_true(block->value_sats == 1000 && block->link_height == 3 && block->is_link);
    assert_int_equal(ledger_find(test->ledger, COIN_OWN, &unpaid.id)->state, BLOCK_PENDING);
}

// 7ad9790 saved no payments, and the state only of the blocks that its miners found.
UNIT_TEST(mature_finds_of_the_first_release_are_paid_out, set_up, tear_down)
{
    struct test *test = *state;
    struct coinbase_output output = {1000, maker_aux_script(1)};
    for (int64_t height = 1; height <= 3; height++) {
        struct ledger_block block = {
            .id = id_at(test, height), .height = height, .payout_script = output.script};
        struct ledger_block *found = ledger_add_found(test->ledger, &block);
        found->state = BLOCK_MATURE;
        ledger_save_fate(test->ledger, found);
        block.outputs = &output;
        put_released_block(test, &block);
    }
    reopen(test);
    answer_about(test, COIN_OWN, 1000);
    assert_int_equal(count_payments(test, COIN_OWN), 3);
    assert_int_equal(ledger_found(test->ledger, COIN_OWN).items[0]->state, BLOCK_MATURE);
}

UNIT_TEST(block_with_payments_is_in_the_chain_before_the_daemon_answers, set_up, tear_down)
{
    struct test *test = *state;
    struct hanging_store hanging;
    hanging_store_hang(&hanging, test->node.store);
    const struct ledger_block *block = add_three_outputs(test, 1);
    hanging_store_respond(&hanging, test->node.store);
    assert_true(payments_set(test->node.store, block, true));
    assert_int_equal(block->state, BLOCK_PENDING);
    ledger_follow(test->ledger);
    assert_int_equal(block->state, BLOCK_IN_CHAIN);
}

UNIT_TEST(find_keeps_its_number_and_its_own_share, set_up, tear_down)
{
    struct test *test = *state;
    const struct ledger_block *block = add_find(test, 1);
    const struct script finder = maker_script(1);
    add_find(test, 1);
    add_share_without_outputs(test, 1);
    assert_int_equal(ledger_found(test->ledger, COIN_AUX).count, 1);
    assert_true(block->find.number == 1 && block->share.bytes[0] == 1);
    assert_true(script_equal(&block->payout_script, &finder));
}

UNIT_TEST(cut_records_are_skipped_whole, set_up, tear_down)
{
    struct test *test = *state;
    const uint8_t coin = COIN_AUX, number[8] = {0x80, [7] = 1};
    const uint8_t one_gap[] = {1, 1, GAP_NO_SHARES}, find[] = {2, 7};
    add_find(test, 1);
    add_find(test, 2);
    record_put(test->node.store, RECORD_GAPS, (struct bytes_view){&coin, 1},
               (struct bytes_view){one_gap, sizeof(one_gap)});
    record_put(test->node.store, RECORD_FIND, (struct bytes_view){number, sizeof(number)},
               (struct bytes_view){find, sizeof(find)});
    reopen(test);
    assert_int_equal(count_stated_gaps(test), 0);
    assert_int_equal(ledger_found(test->ledger, COIN_AUX).count, 1);
    assert_int_equal(add_find(test, 3)->find.number, 3);
}

UNIT_TEST(record_keeps_what_it_has_and_saves_each_fact_that_it_lacked, set_up, tear_down)
{
    struct test *test = *state;
    struct coinbase_output output = {7, maker_aux_script(1)};
    const struct ledger_block none = {.coin = COIN_AUX, .id = id_at(test, 1), .height = 1};
    struct ledger_block facts = none;
    ledger_store_block(test->ledger, add_three_outputs(test, 1));
    uint64_t written = store_durable(test->node.store);
    ledger_add(test->ledger, &none);
    assert_int_equal(store_durable(test->node.store), written);
    for (uint8_t i = 1; i <= 3; i++) {
        facts.txid.bytes[0] = i;
        facts.link_height = i - 1u;
        facts.time = 99;
        facts.outputs = &output;
        facts.outputs_count = 1;
        assert_int_equal(ledger_add(test->ledger, &facts)->txid.bytes[0], 1);
        assert_int_equal(store_durable(test->node.store) > written, i < 3);
        written = store_durable(test->node.store);
    }
    const struct ledger_block *block = ledger_find(test->ledger, COIN_AUX, &none.id);
    assert_true(block->link_height == 1 && block->outputs_count == 3 && block->time == 0);
}

UNIT_TEST(repeated_checks_and_facts_write_nothing, set_up, tear_down)
{
    struct test *test = *state;
    const struct ledger_block *block = add_share_without_outputs(test, 1);
    add_three_outputs(test, 2);
    answer_at(test, 2);
    uint64_t written = store_durable(test->node.store);
    add_share_without_outputs(test, 1);
    struct hanging_store hanging;
    hanging_store_hang(&hanging, test->node.store);
    ask(test, COIN_AUX, 3);
    hanging_store_respond(&hanging, test->node.store);
    assert_true(hanging.reads == 0 && !ledger_is_pool_block(block));
    assert_int_equal(store_durable(test->node.store), written);
}

UNIT_TEST(block_that_has_payments_keeps_their_time_and_its_own_state, set_up, tear_down)
{
    struct test *test = *state;
    struct ledger_block *block = add_share_without_outputs(test, 1);
    struct coinbase_output output = {1000, maker_aux_script(2)};
    struct ledger_block paid = *block;
    struct hanging_store hanging;
    paid.time = 77;
    paid.outputs = &output;
    paid.outputs_count = 1;
    assert_true(payments_set(test->node.store, &paid, true));
    answer_at(test, 1000);
    hanging_store_hang(&hanging, test->node.store);
    add_three_outputs(test, 1);
    hanging_store_respond(&hanging, test->node.store);
    ledger_store_block(test->ledger, block); // as the scan does
    ledger_follow(test->ledger);
    assert_int_equal(block->state, BLOCK_MATURE);
    reopen(test);
    assert_int_equal(ledger_find(test->ledger, COIN_AUX, &paid.id)->time, 77);
}

UNIT_TEST(restart_keeps_the_state_and_the_share_of_each_block, set_up, tear_down)
{
    struct test *test = *state;
    struct ledger_block facts = {.id = {{5}}, .height = 5};
    ledger_store_block(test->ledger, ledger_add(test->ledger, &facts));
    facts = (struct ledger_block){.id = {{6}}, .height = 6, .link_height = 1};
    ledger_store_block(test->ledger, ledger_add(test->ledger, &facts));
    ledger_store_block(test->ledger, add_share_without_outputs(test, 7));
    ledger_store_block(test->ledger, add_find(test, 1));
    add_find(test, 2)->state = BLOCK_ORPHANED;
    add_find(test, 3)->state = BLOCK_IN_CHAIN;
    struct ledger_block *const *found = ledger_found(test->ledger, COIN_AUX).items;
    for (size_t i = 0; i < 3; i++)
        ledger_save_fate(test->ledger, found[i]);
    // A crash can come between the state of a block and that of its find.
    struct ledger_block *ahead = add_find(test, 4);
    ahead->state = BLOCK_ORPHANED;
    ledger_store_block(test->ledger, ahead);
    add_solo(test, COIN_OWN, 9);
    reopen(test);
    assert_int_equal(ledger_found(test->ledger, COIN_OWN).items[0]->time, 99);
    struct ledger_block *const *own = ledger_blocks(test->ledger, COIN_OWN).items;
    struct ledger_block *const *aux = ledger_blocks(test->ledger, COIN_AUX).items;
    assert_true(hash_is_zero(&own[0]->share) && own[1]->share.bytes[0] == 6);
    assert_true(aux[0]->state == BLOCK_PENDING && aux[1]->state == BLOCK_ORPHANED);
    assert_true(aux[2]->state == BLOCK_IN_CHAIN && aux[3]->state == BLOCK_ORPHANED);
    assert_true(aux[4]->share.bytes[0] == 2 && aux[0]->outputs == nullptr);
}

UNIT_TEST(find_that_is_mature_only_by_its_own_record_waits_for_the_daemon, set_up, tear_down)
{
    struct test *test = *state;
    struct coinbase_output output = {1000, maker_aux_script(1)};
    struct ledger_block block = {.id = {{1}}, .height = 1, .payout_script = output.script};
    struct ledger_block *found = ledger_add_found(test->ledger, &block);
    found->state = BLOCK_MATURE;
    ledger_save_fate(test->ledger, found);
    block.outputs = &output;
    put_released_block(test, &block);
    reopen(test);
    assert_int_equal(count_payments(test, COIN_OWN), 0);
}

UNIT_TEST(bytes_belong_only_to_the_find_with_their_number, set_up, tear_down)
{
    struct test *test = *state;
    uint8_t key[10] = {0x80, [7] = 1}, small[2];
    struct ledger_block *block = add_find(test, 1);
    ledger_keep_bytes(test->ledger, block, "block", 5);
    struct buffer out = buffer_init_fixed(small, sizeof(small));
    assert_int_equal(ledger_read_bytes(test->ledger, block, &out), FOUND_NO);
    ledger_drop_bytes(test->ledger, block);
    uint64_t written = store_durable(test->node.store);
    ledger_drop_bytes(test->ledger, block);
    assert_int_equal(store_durable(test->node.store), written);
    record_put(test->node.store, RECORD_FIND, (struct bytes_view){key, 10}, RECORD_NO_KEY);
    key[7] = 2;
    record_put(test->node.store, RECORD_FIND, (struct bytes_view){key, 9}, RECORD_NO_KEY);
    key[0] = 0; // of the coin that has no find
    record_put(test->node.store, RECORD_FIND, (struct bytes_view){key, 9}, RECORD_NO_KEY);
    reopen(test);
    assert_false(ledger_found(test->ledger, COIN_AUX).items[0]->find.is_kept);
}

UNIT_TEST(pair_is_saved_once_and_ends_the_mark_of_missing_pairs, set_up, tear_down)
{
    struct test *test = *state;
    struct store *store = test->node.store;
    const struct payee pair = {maker_script(1), maker_aux_script(1)};
    struct hanging_store hanging;
    int64_t until_s;
    add(test, 1, id_at(test, 1));
    ask(test, COIN_AUX, 1);
    reopen(test); // without a scan in the store, as after an earlier release
    answer_at(test, 1);
    assert_int_equal(payments_read_unpaired(store, &until_s), FOUND_YES);
    pair_book_add_own(ledger_pairs(test->ledger), &(struct payee){.payout = pair.payout});
    hanging_store_hang(&hanging, store);
    ledger_follow(test->ledger);
    hanging_store_respond(&hanging, store);
    assert_int_equal(hanging.reads, 0);
    pair_book_add_own(ledger_pairs(test->ledger), &pair);
    uint64_t written = store_durable(store);
    pair_book_add_own(ledger_pairs(test->ledger), &pair);
    assert_int_equal(store_durable(store), written);
    answer_at(test, 1);
    assert_int_equal(payments_read_unpaired(store, &until_s), FOUND_YES); // a block is unread
    scan(test, 0, &(struct hash256){{1}});
    answer_at(test, 1);
    reopen(test);
    assert_int_equal(payments_read_unpaired(store, &until_s), FOUND_NO);
}

UNIT_TEST(start_completes_the_payments_of_mature_finds_and_then_writes_nothing, set_up, tear_down)
{
    struct test *test = *state;
    struct coinbase_output output = {1000, maker_aux_script(1)};
    struct ledger_block *finds[] = {
        add_solo(test, COIN_OWN, 1),
        ledger_add_found(test->ledger, &(struct ledger_block){.id = id_at(test, 2),
                                                              .height = 2,
                                                              .payout_script = output.script,
                                                              .outputs = &output,
                                                              .outputs_count = 1})};
    finds[0]->state = finds[1]->state = BLOCK_MATURE;
    ledger_store_block(test->ledger, finds[1]);
    assert_true(ledger_is_pool_block(finds[1]));
    for (size_t i = 0; i < 2; i++)
        ledger_save_fate(test->ledger, finds[i]);
    reopen(test);
    assert_int_equal(count_payments(test, COIN_OWN), 2);
    uint64_t written = store_durable(test->node.store);
    reopen(test);
    answer_about(test, COIN_OWN, 120);
    assert_int_equal(store_durable(test->node.store), written);
}

// Returns the size of the record.
static size_t encode_find(enum coin coin, bool is_solo, enum block_state state, uint8_t bytes[200])
{
    struct ledger_block block = {
        .coin = coin, .is_solo = is_solo, .state = state, .payout_script = maker_script(1)};
    struct buffer value = buffer_init_fixed(bytes, 200);
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    ledger_find_fields(&codec, &block);
    return value.size;
}

// The record of the own coin ends with 8 bytes of confirmations and an empty reason.
UNIT_TEST(find_has_the_bytes_that_earlier_releases_read, set_up, tear_down)
{
    struct test *test = *state;
    uint8_t bytes[200];
    const size_t size = encode_find(COIN_OWN, true, BLOCK_ORPHANED, bytes);
    assert_true(bytes[0] == 1 && bytes[size - 9] == 0xff);
    assert_true(encode_find(COIN_AUX, false, BLOCK_MATURE, bytes) == size + 32 && bytes[0] == 2);
    assert_int_equal(encode_find(COIN_AUX, true, BLOCK_MATURE, bytes), size + 33);
    assert_true(encode_find(COIN_OWN, false, BLOCK_MATURE, bytes) == size && bytes[size - 9] == 1);
    bytes[size - 9] = 0; // only a block in the chain is pending without confirmations
    uint8_t key[10] = {[7] = 1};
    record_put(test->node.store, RECORD_FIND, (struct bytes_view){key, 8},
               (struct bytes_view){bytes, size});
    record_put(test->node.store, RECORD_FIND, (struct bytes_view){key, 10},
               (struct bytes_view){bytes, size});
    reopen(test);
    struct ledger_list found = ledger_found(test->ledger, COIN_OWN);
    assert_true(found.count == 1 && found.items[0]->state == BLOCK_MATURE);
}

UNIT_TEST(mark_of_missing_pairs_stays_without_a_daemon_and_with_unread_blocks, set_up, tear_down)
{
    struct test *test = *state;
    int64_t until_s;
    payments_mark_unpaired(test->node.store, 1);
    ledger_follow(test->ledger);
    answer_at(test, 1);
    ledger_scan_block(test->ledger, COIN_AUX, nullptr, 0);
    answer_at(test, 1);
    assert_int_equal(payments_read_unpaired(test->node.store, &until_s), FOUND_YES);
}

UNIT_TEST(idle_ledger_reads_nothing_and_a_claim_or_a_repeated_share_writes_nothing, set_up,
          tear_down)
{
    struct test *test = *state;
    struct hanging_store hanging;
    answer_at(test, 0);
    hanging_store_hang(&hanging, test->node.store);
    ledger_follow(test->ledger);
    hanging_store_respond(&hanging, test->node.store);
    assert_int_equal(hanging.reads, 0);
    uint64_t written = store_durable(test->node.store);
    struct ledger_block *block = add_share_without_outputs(test, 1);
    assert_int_equal(store_durable(test->node.store), written);
    ledger_store_block(test->ledger, block);
    written = store_durable(test->node.store);
    add_share_without_outputs(test, 1);
    assert_int_equal(store_durable(test->node.store), written);
}

UNIT_TEST(older_record_of_a_loss_does_not_erase_the_finder, set_up, tear_down)
{
    struct test *test = *state;
    ledger_store_loss(test->ledger, add_three_outputs(test, 1));
    ledger_store_loss(test->ledger, add_three_outputs(test, 2));
    ledger_store_block(test->ledger, add_share_without_outputs(test, 1));
    add_find(test, 2);
    reopen(test);
    for (size_t i = 0; i < 2; i++)
        assert_true(block_has_share(ledger_blocks(test->ledger, COIN_AUX).items[i]));
}
