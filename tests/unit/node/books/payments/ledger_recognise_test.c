// Which blocks of the daemon's chain the ledger records, and which of them count as the pool's.
#include <stdlib.h>
#include "node/books/payments/ledger_state.h"
#include "tests/support/unit.h"
#include "tests/unit/node/books/payments/read_payments.h"
#include "tests/unit/node/mining/chain_port/fixture.h"

#define TIP 1000 // of the auxiliary chain, when the node starts
// Numbers of miners. The first has a share in the pool.
enum { MEMBER = 1, OUTSIDER };

struct test {
    struct pool pool;
    struct port_node node;
    struct ledger *ledger;
    uint32_t link_s;             // time of the newest link
    struct hash256 ids[2 * TIP]; // of the blocks made so far, by height
};

static void mine_link(struct test *test, uint32_t miner)
{
    struct made_share made;
    test->link_s += 30;
    const struct maker_spec spec = {.prev =
                                        header_chain_best(sharechain_headers(test->node.chain))->id,
                                    .now = {test->link_s * INT64_C(1000)},
                                    .script = maker_script(miner),
                                    .aux_script = maker_aux_script(miner),
                                    .want = MAKER_LINK};
    assert_true(maker_share(test->node.chain, &spec, &made));
    assert_int_equal(maker_add(test->node.chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    made_share_clear(&made);
}

static void follow(const struct test *test)
{
    while (ledger_follow(test->ledger)) {
    }
}

static void restart(struct test *test)
{
    ledger_free(test->ledger);
    test->ledger = ledger_new(&test->node.env, test->node.chain, test->node.store, test->link_s);
    ledger_set_tip(test->ledger, COIN_AUX, &(struct chain_query_tip){.id = {{1}}, .height = TIP});
    follow(test);
}

static int set_up(void **state)
{
    struct test *test = calloc(1, sizeof(*test));
    port_pool_aux(&test->pool);
    port_node_open(&test->node, &test->pool, 1);
    test->link_s = test->pool.genesis_time + 100;
    mine_link(test, MEMBER);
    restart(test);
    *state = test;
    return 0;
}

static int tear_down(void **state)
{
    struct test *test = *state;
    ledger_free(test->ledger);
    port_node_close(&test->node);
    free(test);
    return 0;
}

// Gives the ledger a block with the tag of shoal. An output of 0 ends the list. Returns the block's
// record, if it has one.
static const struct ledger_block *show(struct test *test, int64_t height, uint32_t time,
                                       struct coinbase_output first, struct coinbase_output second)
{
    const struct coinbase_output outputs[] = {first, second};
    const struct aux_work work = {
        .time = time, .height = (uint32_t)height, .value = first.amount + second.amount};
    uint8_t bytes[512] = {[HEADER_SIZE] = 1};
    struct buffer coinbase = buffer_init_fixed(bytes + HEADER_SIZE + 1, 256);
    aux_block_make(&work, outputs, second.amount == 0 ? 1 : 2, &coinbase, bytes);
    test->ids[height] = header_id(bytes);
    assert_true(ledger_recognise(test->ledger, &test->ledger->books[COIN_AUX], height,
                                 (struct bytes_view){bytes, HEADER_SIZE + 1 + coinbase.size}));
    return ledger_find(test->ledger, COIN_AUX, &test->ids[height]);
}

static struct coinbase_output pay(uint32_t miner, uint64_t amount)
{
    return (struct coinbase_output){amount, maker_aux_script(miner)};
}

static size_t count_gaps(const struct test *test)
{
    struct gaps gaps;
    ledger_gaps(test->ledger, COIN_AUX, test->link_s, &gaps);
    return gaps.count;
}

// The daemon names this block for each height that the ledger asks about.
static void answer_with(const struct test *test, const struct hash256 *id)
{
    struct chain_query_question question;
    while (ledger_questions(test->ledger, COIN_AUX, &question, 1) == 1)
        ledger_receive(test->ledger, COIN_AUX,
                       &(struct ledger_answer){.question = &question, .id = id});
}

static size_t count_payments(const struct test *test, uint32_t miner)
{
    struct payment_list list;
    const struct script script = maker_aux_script(miner);
    assert_int_not_equal(payments_read(test->node.store, COIN_AUX, &script, &list), FOUND_LATER);
    free(list.items);
    return list.count;
}

UNIT_TEST(block_is_paid_whoever_it_pays_and_is_not_of_the_pool, set_up, tear_down)
{
    struct test *test = *state;
    const struct ledger_block *block =
        show(test, 1, test->link_s, pay(MEMBER, 1), pay(OUTSIDER, 999));
    answer_with(test, &block->id);
    assert_int_equal(count_payments(test, MEMBER), 1);
    assert_int_equal(count_payments(test, OUTSIDER), 1);
    assert_int_equal(count_gaps(test), 0);
    assert_false(ledger_is_pool_block(block));
}

static struct ledger_block *add_share(struct test *test, int64_t height)
{
    return ledger_add(test->ledger, &(struct ledger_block){.coin = COIN_AUX,
                                                           .id = test->ids[height],
                                                           .height = height,
                                                           .payout_script = maker_script(MEMBER),
                                                           .link_height = 1});
}

UNIT_TEST(blocks_without_a_share_displace_none_of_the_pool, set_up, tear_down)
{
    struct test *test = *state;
    const int64_t last = LEDGER_SCANNED_MAX + 11;
    for (int64_t height = 1; height <= last; height++) {
        answer_with(test, &show(test, height, test->link_s, pay(OUTSIDER, 1), pay(0, 0))->id);
        if (height == 1)
            assert_true(ledger_is_pool_block(add_share(test, 1)));
    }
    follow(test);
    struct ledger_list blocks = ledger_blocks(test->ledger, COIN_AUX);
    assert_int_equal(blocks.count, 1 + LEDGER_SCANNED_MAX);
    assert_true(blocks.items[0]->height == 1 && blocks.items[1]->height == 12);
    assert_int_equal(count_payments(test, OUTSIDER), last);
}

UNIT_TEST(scanned_block_survives_a_restart_before_the_daemon_confirms_it, set_up, tear_down)
{
    struct test *test = *state;
    show(test, 1, test->link_s, pay(MEMBER, 1000), pay(0, 0));
    restart(test);
    assert_non_null(ledger_find(test->ledger, COIN_AUX, &test->ids[1]));
}

UNIT_TEST(settled_orphan_is_checked_again_when_the_scan_meets_it, set_up, tear_down)
{
    struct test *test = *state;
    const struct ledger_block *block = show(test, 1, test->link_s, pay(MEMBER, 1000), pay(0, 0));
    answer_with(test, &(struct hash256){{7}});
    assert_true(block->upkeep.is_settled);
    show(test, 1, test->link_s, pay(MEMBER, 1000), pay(0, 0));
    answer_with(test, &block->id);
    assert_int_equal(block->state, BLOCK_MATURE);
}

UNIT_TEST(block_that_the_scan_meets_again_costs_no_write_and_no_question, set_up, tear_down)
{
    struct test *test = *state;
    struct chain_query_question question;
    const struct ledger_block *block = show(test, TIP, test->link_s, pay(MEMBER, 1), pay(0, 0));
    answer_with(test, &block->id);
    uint64_t written = store_durable(test->node.store);
    show(test, TIP, test->link_s, pay(MEMBER, 1), pay(0, 0));
    assert_int_equal(ledger_questions(test->ledger, COIN_AUX, &question, 1), 0);
    assert_int_equal(store_durable(test->node.store), written);
}
