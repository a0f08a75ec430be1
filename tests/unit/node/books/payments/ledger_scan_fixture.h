// A ledger, and a daemon whose chain is a table.
#ifndef SHOAL_TESTS_UNIT_NODE_BOOKS_PAYMENTS_LEDGER_SCAN_FIXTURE_H
#define SHOAL_TESTS_UNIT_NODE_BOOKS_PAYMENTS_LEDGER_SCAN_FIXTURE_H

#include <stdlib.h>
#include <string.h>
#include "node/books/payments/ledger_state.h"
#include "node/coin/pow/sha256.h"
#include "tests/support/share_maker.h"
#include "tests/support/unit.h"
#include "tests/unit/node/books/payments/read_payments.h"
#include "tests/unit/node/mining/chain_port/fixture.h"

// Block counts of the auxiliary chain, which has one block a minute.
#define BLOCKS      16000
#define WEEK_BLOCKS 10080
#define MIDDLE      4 // the miner of the second output of a pool's block

struct test {
    struct pool pool;
    struct port_node node;
    struct ledger *ledger;
    int64_t clock_s;
    struct hash256 ids[BLOCKS + 1];
    int64_t fork; // blocks above this height are those of another branch; 0: none
    int64_t pruned_below, damaged;
    int64_t solo_from, solo_until; // heights of solo blocks, both included
    bool is_read[BLOCKS + 1];
    size_t requests;
};

struct made_block {
    uint8_t bytes[512];
    size_t size;
    struct hash256 txid;
};

static inline uint32_t time_at(const struct test *test, int64_t height)
{
    return test->pool.genesis_time + 60 * (uint32_t)height;
}

static inline struct made_block make_solo(struct aux_work work)
{
    const struct script payout = maker_script(1), aux = maker_aux_script(1);
    const struct merkle_branch branch = {.count = 0};
    uint8_t header[HEADER_SIZE], bytes[256];
    struct made_block made = {.size = 0};
    struct buffer coinbases = buffer_init_fixed(bytes, sizeof(bytes));
    struct buffer block = buffer_init_fixed(made.bytes, sizeof(made.bytes));
    work.version = AUX_VERSION_AUXPOW;
    aux_block_make_solo(&work, &payout, &coinbases, header); // stands in for the parent's coinbase
    size_t parent_size = coinbases.size;
    aux_block_make_solo(&work, &aux, &coinbases, header);
    aux_block_write_begin(header, &(struct aux_proof){bytes, parent_size, &branch, header}, &block);
    write_varint(&block, 1);
    write_bytes(&block, bytes + parent_size, coinbases.size - parent_size);
    made.size = block.size;
    return made;
}

// Blocks 100 and 200 have the tag of a pool, and pay three unknown miners.
static inline struct made_block block_at(const struct test *test, int64_t height)
{
    const struct coinbase_output output = {1000, maker_aux_script(1)};
    const struct coinbase_output three[] = {
        {500, maker_aux_script(3)}, {300, maker_aux_script(MIDDLE)}, {200, maker_aux_script(5)}};
    const struct aux_work work = {.prev = test->ids[height - 1],
                                  .time = time_at(test, height),
                                  .bits = test->fork != 0 && height > test->fork,
                                  .height = (uint32_t)height,
                                  .value = output.amount};
    if (height >= test->solo_from && height <= test->solo_until)
        return make_solo(work);
    struct made_block made = {.bytes[HEADER_SIZE] = 1};
    struct buffer coinbase = buffer_init_fixed(made.bytes + HEADER_SIZE + 1, 256);
    if (height == 100 || height == 200)
        aux_block_make(&work, three, 3, &coinbase, made.bytes);
    else
        aux_block_make_solo(&work, &output.script, &coinbase, made.bytes);
    made.size = HEADER_SIZE + 1 + coinbase.size;
    made.txid = sha256d(coinbase.data, coinbase.size);
    return made;
}

static inline void make_chain(struct test *test)
{
    for (int64_t height = 1; height <= BLOCKS; height++)
        test->ids[height] = header_id(block_at(test, height).bytes);
}

static inline void set_tip(struct test *test, int64_t height)
{
    ledger_set_tip(test->ledger, COIN_AUX,
                   &(struct chain_query_tip){.id = test->ids[height], .height = height});
    while (ledger_follow(test->ledger)) {
    }
}

static inline void restart(struct test *test, int64_t tip)
{
    ledger_free(test->ledger);
    test->ledger = ledger_new(&test->node.env, test->node.chain, test->node.store, test->clock_s);
    assert_true(ledger_is_loaded(test->ledger));
    set_tip(test, tip);
}

static inline int set_up(void **state)
{
    struct test *test = calloc(1, sizeof(*test));
    port_pool_aux(&test->pool);
    port_node_open(&test->node, &test->pool, 1);
    test->clock_s = time_at(test, BLOCKS);
    make_chain(test);
    *state = test;
    return 0;
}

static inline int tear_down(void **state)
{
    struct test *test = *state;
    ledger_free(test->ledger);
    port_node_close(&test->node);
    free(test);
    return 0;
}

// Answers the ledger's next request, and returns its height; 0 if there is none.
static inline int64_t supply(struct test *test)
{
    int64_t height;
    while (ledger_seek_txid(test->ledger, COIN_AUX)) {
    }
    bool is_scan = ledger_scan_height(test->ledger, COIN_AUX, &height);
    bool is_unread = !is_scan && ledger_unread_height(test->ledger, COIN_AUX, &height);
    if (!is_scan && !is_unread && !ledger_txid_height(test->ledger, COIN_AUX, &height))
        return 0;
    const struct made_block made = block_at(test, height);
    const uint8_t *bytes =
        height < test->pruned_below || height == test->damaged ? nullptr : made.bytes;
    test->requests++;
    test->is_read[height] |= bytes != nullptr;
    if (is_scan)
        ledger_scan_block(test->ledger, COIN_AUX, bytes, made.size);
    else if (is_unread)
        ledger_unread_block(test->ledger, COIN_AUX, bytes, made.size);
    else
        ledger_txid_block(test->ledger, COIN_AUX, bytes, made.size);
    return height;
}

// Returns the number of requests.
static inline size_t supply_all(struct test *test)
{
    test->requests = 0;
    while (supply(test) != 0) {
    }
    return test->requests;
}

static inline size_t count_gaps(const struct test *test, enum gap_cause cause, struct gap *last)
{
    struct gaps gaps;
    size_t count = 0;
    ledger_gaps(test->ledger, COIN_AUX, test->clock_s, &gaps);
    for (size_t i = 0; i < gaps.count; i++) {
        if (gaps.items[i].cause == cause && ++count > 0 && last != nullptr)
            *last = gaps.items[i];
    }
    return count;
}

// Asserts that exactly one gap has this cause, and that it spans the times of these two blocks.
static inline void assert_gap(const struct test *test, enum gap_cause cause, int64_t since,
                              int64_t until)
{
    struct gap gap = {.since_s = 0};
    assert_int_equal(count_gaps(test, cause, &gap), 1);
    assert_int_equal(gap.since_s, time_at(test, since));
    assert_int_equal(gap.until_s, time_at(test, until));
}

static inline void answer_questions(const struct test *test)
{
    struct chain_query_question question;
    while (ledger_questions(test->ledger, COIN_AUX, &question, 1) == 1)
        ledger_receive(
            test->ledger, COIN_AUX,
            &(struct ledger_answer){.question = &question, .id = &test->ids[question.height]});
}

static inline size_t count_middle_payments(struct test *test)
{
    const struct script script = maker_aux_script(MIDDLE);
    struct payment_list list;
    answer_questions(test);
    while (ledger_follow(test->ledger)) {
    }
    assert_int_not_equal(payments_read(test->node.store, COIN_AUX, &script, &list), FOUND_LATER);
    free(list.items);
    return list.count;
}

#endif
