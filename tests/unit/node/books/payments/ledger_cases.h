// The set-up of ledger_test: a ledger, and a daemon whose chain is a table.
#ifndef SHOAL_TESTS_UNIT_NODE_BOOKS_PAYMENTS_LEDGER_CASES_H
#define SHOAL_TESTS_UNIT_NODE_BOOKS_PAYMENTS_LEDGER_CASES_H

#include <stdlib.h>
#include <string.h>
#include "node/books/payments/ledger_state.h"
#include "tests/support/hanging_store.h"
#include "tests/support/share_maker.h"
#include "tests/support/unit.h"
#include "tests/unit/node/books/payments/read_payments.h"
#include "tests/unit/node/books/payments/late_read.h"
#include "tests/unit/node/mining/chain_port/fixture.h"

struct test {
    struct pool pool;
    struct port_node node;
    struct ledger *ledger;
    int64_t fork; // blocks of the daemon above this height are those of `branch`
    uint8_t branch;
    size_t questions;
};

static inline void reopen(struct test *test)
{
    ledger_free(test->ledger);
    test->ledger =
        ledger_new(&test->node.env, test->node.chain, test->node.store, test->pool.genesis_time);
    assert_true(ledger_is_loaded(test->ledger));
}

static inline int set_up(void **state)
{
    struct test *test = calloc(1, sizeof(*test));
    port_pool_aux(&test->pool);
    port_node_open(&test->node, &test->pool, 1);
    reopen(test);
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

static inline struct hash256 id_at(const struct test *test, int64_t height)
{
    return (struct hash256){
        {(uint8_t)height, (uint8_t)(height >> 8), height > test->fork ? test->branch : 0, 1}};
}

static inline void add(struct test *test, int64_t height, struct hash256 id)
{
    struct coinbase_output output = {1000, maker_aux_script(1)};
    ledger_add(test->ledger, &(struct ledger_block){.coin = COIN_AUX,
                                                    .id = id,
                                                    .height = height,
                                                    .outputs = &output,
                                                    .outputs_count = 1,
                                                    .payout_script = maker_script(1),
                                                    .link_height = 1});
}

// Sets the daemon's tip to this height, and answers all questions of the ledger.
static inline void ask(struct test *test, enum coin coin, int64_t height)
{
    struct chain_query_question questions[CHAIN_QUERY_QUESTIONS_MAX];
    test->questions = 0;
    ledger_set_tip(test->ledger, coin,
                   &(struct chain_query_tip){.id = id_at(test, height), .height = height});
    for (size_t count = 1; count > 0; test->questions += count) {
        assert_in_range(test->questions, 0, 100000); // endless questions must not hang the test
        count = ledger_questions(test->ledger, coin, questions, CHAIN_QUERY_QUESTIONS_MAX);
        for (size_t i = 0; i < count; i++) {
            struct hash256 id = id_at(test, questions[i].height);
            bool has_it = !questions[i].is_by_id && questions[i].height <= height;
            ledger_receive(
                test->ledger, coin,
                &(struct ledger_answer){&questions[i], has_it ? &id : nullptr, nullptr, nullptr});
        }
    }
}

static inline void answer_about(struct test *test, enum coin coin, int64_t height)
{
    ask(test, coin, height);
    while (ledger_follow(test->ledger)) {
    }
}

static inline void answer_at(struct test *test, int64_t height)
{
    answer_about(test, COIN_AUX, height);
}

static inline size_t count_payments(const struct test *test, enum coin coin)
{
    struct payment_list list;
    const struct script script = maker_aux_script(1);
    assert_int_not_equal(payments_read(test->node.store, coin, &script, &list), FOUND_LATER);
    free(list.items);
    return list.count;
}

// Scans the next block, dated `age_s` after the pool's genesis. Updates *prev to its id.
static inline void scan(struct test *test, int64_t age_s, struct hash256 *prev)
{
    uint8_t bytes[HEADER_SIZE];
    header_encode(
        &(struct header){.prev = *prev, .time = test->pool.genesis_time + (uint32_t)age_s}, bytes);
    *prev = header_id(bytes);
    assert_false(ledger_scan_block(test->ledger, COIN_AUX, bytes, sizeof(bytes)));
}

static inline struct ledger_block *add_three_outputs(struct test *test, int64_t height)
{
    struct coinbase_output outputs[] = {
        {1000, maker_aux_script(2)}, {1000, maker_aux_script(3)}, {1000, maker_aux_script(4)}};
    return ledger_add(test->ledger, &(struct ledger_block){.coin = COIN_AUX,
                                                           .id = id_at(test, height),
                                                           .height = height,
                                                           .outputs = outputs,
                                                           .outputs_count = 3});
}

static inline size_t count_paid_outputs(const struct test *test)
{
    size_t count = 0;
    for (uint32_t i = 2; i <= 4; i++) {
        const struct script script = maker_aux_script(i);
        count += payments_find_any(test->node.store, COIN_AUX, &script) == FOUND_YES ? 1 : 0;
    }
    return count;
}

static inline size_t count_stated_gaps(const struct test *test)
{
    struct gaps gaps;
    ledger_gaps(test->ledger, COIN_AUX, test->pool.genesis_time, &gaps);
    return gaps.count;
}

static inline struct ledger_block *add_share_without_outputs(struct test *test, int64_t height)
{
    return ledger_add(test->ledger, &(struct ledger_block){.coin = COIN_AUX,
                                                           .id = id_at(test, height),
                                                           .height = height,
                                                           .share = {{2}},
                                                           .payout_script = maker_script(2),
                                                           .link_height = 1});
}

static inline struct ledger_block *add_find(struct test *test, int64_t height)
{
    return ledger_add_found(test->ledger, &(struct ledger_block){.coin = COIN_AUX,
                                                                 .id = id_at(test, height),
                                                                 .height = height,
                                                                 .share = {{1}},
                                                                 .payout_script = maker_script(1)});
}

// Mines a share that claims an auxiliary block at this height.
static inline struct hash256 mine_aux_block(struct test *test, uint32_t height)
{
    struct made_share made;
    const uint32_t time = test->pool.genesis_time + 100;
    const uint64_t value = test->pool.aux_chain->nominal_value;
    const struct aux_work work = {
        .time = time, .bits = 0x207fffff, .height = height, .value = value};
    const struct maker_spec spec = {.prev =
                                        header_chain_best(sharechain_headers(test->node.chain))->id,
                                    .now = {time * INT64_C(1000)},
                                    .script = maker_script(1),
                                    .aux_script = maker_aux_script(1),
                                    .aux_work = &work,
                                    .want = MAKER_LINK};
    assert_true(maker_share(test->node.chain, &spec, &made));
    assert_int_equal(maker_add(test->node.chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    made_share_clear(&made);
    return made.id;
}

// The scan supplies the outputs of a block that is mature already, while the disk hangs.
static inline void complete_mature_block_late(struct test *test)
{
    struct hanging_store hanging;
    struct ledger_block *block = add_share_without_outputs(test, 1);
    ledger_store_block(test->ledger, block);
    ask(test, COIN_AUX, 1000);
    assert_int_equal(block->state, BLOCK_MATURE);
    hanging_store_hang(&hanging, test->node.store);
    add_three_outputs(test, 1);
    ledger_follow(test->ledger);
    hanging_store_respond(&hanging, test->node.store);
}

// Sets the daemon's tip, and answers up to `count` questions. Returns the number answered.
static inline size_t answer_some(struct test *test, int64_t tip, size_t count)
{
    struct chain_query_question questions[CHAIN_QUERY_QUESTIONS_MAX];
    ledger_set_tip(test->ledger, COIN_AUX,
                   &(struct chain_query_tip){.id = id_at(test, tip), .height = tip});
    count = ledger_questions(test->ledger, COIN_AUX, questions, count);
    for (size_t i = 0; i < count; i++) {
        const struct hash256 id = id_at(test, questions[i].height);
        ledger_receive(test->ledger, COIN_AUX,
                       &(struct ledger_answer){.question = &questions[i], .id = &id});
    }
    return count;
}

static inline struct ledger_block *add_solo(struct test *test, enum coin coin, int64_t height)
{
    const struct ledger_block facts = {
        .coin = coin,
        .id = id_at(test, height),
        .height = height,
        .is_solo = true,
        .value_sats = 1000,
        .share = {{3}},
        .payout_script = maker_aux_script(coin == COIN_OWN ? 1 : 9),
        .find = {.found_at = 99, .aux_script = maker_aux_script(coin == COIN_AUX ? 1 : 9)}};
    return ledger_add_found(test->ledger, &facts);
}

#endif
