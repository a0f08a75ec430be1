// Which blocks of the daemon's chain count as the pool's, and which ones become a gap.
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <cmocka.h>
#include "node/books/payments/ledger_state.h"
#include "tests/unit/node/mining/chain_port/chain_port_fixture.h"

#define TIP 1000 // of the auxiliary chain, when the node starts
// Numbers of miners. The first has a share in the pool.
enum { MEMBER = 1, OUTSIDER, NEWCOMER };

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
    ledger_set_tip(test->ledger, COIN_AUX, &(struct watch_tip){.id = {{1}}, .height = TIP});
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
    struct buffer coinbase;
    buffer_init_fixed(&coinbase, bytes + HEADER_SIZE + 1, 256);
    aux_block_make(&work, outputs, second.amount == 0 ? 1 : 2, &coinbase, bytes);
    header_id(bytes, &test->ids[height]);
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
    struct watch_question question;
    while (ledger_questions(test->ledger, COIN_AUX, &question, 1) == 1)
        ledger_receive(test->ledger, COIN_AUX,
                       &(struct ledger_answer){.question = &question, .id = id});
}

static void block_counts_only_if_most_of_its_value_goes_to_miners_of_the_pool(void **state)
{
    struct test *test = *state;
    assert_null(show(test, 1, test->link_s, pay(MEMBER, 1), pay(OUTSIDER, 999)));
    assert_null(show(test, 2, test->link_s, pay(MEMBER, 500), pay(OUTSIDER, 500)));
    assert_non_null(show(test, 3, test->link_s, pay(OUTSIDER, 499), pay(MEMBER, 501)));
}

static void scanned_block_survives_a_restart_before_the_daemon_confirms_it(void **state)
{
    struct test *test = *state;
    show(test, 1, test->link_s, pay(MEMBER, 1000), pay(0, 0));
    restart(test);
    assert_non_null(ledger_find(test->ledger, COIN_AUX, &test->ids[1]));
}

static void block_of_a_share_gets_its_outputs_whoever_they_pay(void **state)
{
    struct test *test = *state;
    assert_null(show(test, 1, test->link_s, pay(OUTSIDER, 1), pay(NEWCOMER, 1)));
    ledger_add(test->ledger,
               &(struct ledger_block){.coin = COIN_AUX, .id = test->ids[1], .height = 1});
    assert_int_equal(show(test, 1, test->link_s, pay(OUTSIDER, 1), pay(NEWCOMER, 1))->outputs_count,
                     2);
}

static void settled_orphan_is_checked_again_when_the_scan_meets_it(void **state)
{
    struct test *test = *state;
    const struct ledger_block *block = show(test, 1, test->link_s, pay(MEMBER, 1000), pay(0, 0));
    answer_with(test, &(struct hash256){{7}});
    assert_true(block->upkeep.is_settled);
    show(test, 1, test->link_s, pay(MEMBER, 1000), pay(0, 0));
    answer_with(test, &block->id);
    assert_int_equal(block->state, BLOCK_MATURE);
}

static void foreign_block_is_a_gap_only_if_the_node_cannot_know_its_miners(void **state)
{
    struct test *test = *state;
    const struct coinbase_output outsider = pay(OUTSIDER, 1), none = pay(0, 0);
    const struct coinbase_output no_address = {1, {.size = 1, .bytes = {0x6a}}};
    show(test, 1, test->pool.genesis_time - 1, outsider, none);
    show(test, 2, test->link_s, no_address, none);
    show(test, 3, test->link_s, outsider, outsider);       // the node has the links of that time
    show(test, TIP + 1, test->link_s + 1, outsider, none); // found while the node ran
    assert_int_equal(count_gaps(test), 0);
    show(test, 4, test->link_s, outsider, none); // a detached share pays like this
    assert_int_equal(count_gaps(test), 1);
    show(test, 5, test->link_s + 1, outsider, outsider); // newer than the node's links
    assert_int_equal(count_gaps(test), 2);
    show(test, TIP + 2, test->link_s - 1, outsider, none); // the daemon was behind at the start
    assert_int_equal(count_gaps(test), 3);
}

static void candidate_counts_when_its_miner_appears_and_old_blocks_do_not_displace_it(void **state)
{
    struct test *test = *state;
    test->ledger->books[COIN_AUX].scan.height = TIP - 1;
    assert_null(show(test, TIP, test->link_s, pay(NEWCOMER, 1000), pay(0, 0)));
    for (int64_t height = 1; height <= CANDIDATES_MAX; height++)
        show(test, height, test->link_s, pay(OUTSIDER, 1), pay(OUTSIDER, 1));
    assert_int_equal(count_gaps(test), 1);
    mine_link(test, NEWCOMER);
    follow(test);
    assert_int_equal(ledger_blocks(test->ledger, COIN_AUX).count, 1);
    answer_with(test, &test->ids[TIP]);
    assert_int_equal(count_gaps(test), 0);
}

static void doubt_begins_with_the_pool_and_ends_with_the_start(void **state)
{
    struct test *test = *state;
    const struct coinbase_output outsider = pay(OUTSIDER, 1), none = pay(0, 0);
    const uint32_t start_s = test->link_s;
    show(test, 1, test->pool.genesis_time, outsider, outsider);
    assert_int_equal(count_gaps(test), 0); // the node has all links since then
    show(test, 2, test->pool.genesis_time, outsider, none);
    show(test, TIP, start_s + 1, outsider, none);
    show(test, TIP + 1, start_s, outsider, none);
    assert_int_equal(count_gaps(test), 3);
    mine_link(test, MEMBER);
    show(test, TIP + 2, start_s + 1, outsider, none);
    assert_int_equal(count_gaps(test), 3);
}

static void node_that_has_joined_later_cannot_judge_blocks_from_before_its_links(void **state)
{
    struct test *test = *state;
    struct port_node first;
    struct link_view oldest;
    int64_t clock_s = test->link_s;
    port_node_open(&first, &test->pool, 2);
    port_node_grow(&first, &(struct port_growth){12, .seconds = 1, .block_links = 6, .scripts = 2},
                   &clock_s);
    port_node_grow(&first,
                   &(struct port_growth){600, .seconds = 30, .block_links = 9, .scripts = 2},
                   &clock_s);
    port_node_give_headers(&test->node, &first);
    assert_true(port_sync_run(&(struct port_sync){&first, &test->node, .clock_s = clock_s}));
    port_node_close(&first);
    restart(test);
    uint32_t root = sharechain_root_height(test->node.chain);
    uint32_t whole = sharechain_whole_from(test->node.chain);
    assert_true(sharechain_link_at(test->node.chain, whole > root ? whole : root, &oldest));
    assert_true(oldest.height > 0);
    show(test, 1, oldest.time + 1, pay(99, 1), pay(99, 1));
    assert_int_equal(count_gaps(test), 0);
    show(test, 2, oldest.time, pay(99, 1), pay(99, 1));
    assert_int_equal(count_gaps(test), 1);
}

static void block_that_the_scan_meets_again_costs_no_write_and_no_question(void **state)
{
    struct test *test = *state;
    struct watch_question question;
    const struct ledger_block *block = show(test, TIP, test->link_s, pay(MEMBER, 1), pay(0, 0));
    answer_with(test, &block->id);
    uint64_t written = store_durable(test->node.store);
    show(test, TIP, test->link_s, pay(MEMBER, 1), pay(0, 0));
    assert_int_equal(ledger_questions(test->ledger, COIN_AUX, &question, 1), 0);
    assert_int_equal(store_durable(test->node.store), written);
}

static void new_candidate_displaces_an_old_one_and_an_old_one_takes_a_free_slot(void **state)
{
    struct test *test = *state;
    test->ledger->books[COIN_AUX].scan.height = TIP;
    for (int64_t height = 1; height <= CANDIDATES_MAX; height++)
        show(test, height, test->link_s, pay(NEWCOMER, 1), pay(NEWCOMER, 1));
    show(test, TIP, test->link_s, pay(NEWCOMER, 1), pay(NEWCOMER, 1));
    show(test, TIP + 1, test->link_s, pay(NEWCOMER, 1), pay(NEWCOMER, 1));
    for (int i = 0; i < 2; i++) {
        mine_link(test, NEWCOMER);
        follow(test);
    }
    struct ledger_list blocks = ledger_blocks(test->ledger, COIN_AUX);
    assert_true(blocks.count == CANDIDATES_MAX && blocks.items[0]->height == 2);
    assert_int_equal(blocks.items[CANDIDATES_MAX - 1]->height, TIP + 1);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
    const struct CMUnitTest tests[] = {
        TEST(block_counts_only_if_most_of_its_value_goes_to_miners_of_the_pool),
        TEST(scanned_block_survives_a_restart_before_the_daemon_confirms_it),
        TEST(block_of_a_share_gets_its_outputs_whoever_they_pay),
        TEST(settled_orphan_is_checked_again_when_the_scan_meets_it),
        TEST(foreign_block_is_a_gap_only_if_the_node_cannot_know_its_miners),
        TEST(candidate_counts_when_its_miner_appears_and_old_blocks_do_not_displace_it),
        TEST(doubt_begins_with_the_pool_and_ends_with_the_start),
        TEST(node_that_has_joined_later_cannot_judge_blocks_from_before_its_links),
        TEST(block_that_the_scan_meets_again_costs_no_write_and_no_question),
        TEST(new_candidate_displaces_an_old_one_and_an_old_one_takes_a_free_slot),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
