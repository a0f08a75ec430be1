// How long the bytes of a found block are kept, and when they go to the daemons again.
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include "tests/support/hanging_store.h"
#include "tests/unit/node/node_fixture.h"

static const uint8_t bytes[] = "the whole block";

static struct ledger_block *keep_block(struct node_fixture *fixture)
{
    struct hash256 id = node_fixture_find_block(fixture);
    struct ledger_block *block = ledger_find(fixture->node.books.ledger, COIN_OWN, &id);
    assert_non_null(block);
    blocks_keep(&fixture->node.mining.blocks, block, bytes, sizeof(bytes));
    return block;
}

static void judge(struct node_fixture *fixture, const struct ledger_block *block,
                  enum block_fate fate, bool is_final_for_all)
{
    const struct block_report report = {
        .hash = block->id, .fate = fate, .reason = "", .is_final_for_all = is_final_for_all};
    blocks_result(&fixture->node.mining.blocks, &report);
}

static size_t submissions(struct node_fixture *fixture)
{
    struct backend_view view;
    backend_get_view(fixture->node.mining.daemons.backend, &view);
    return view.submissions_count;
}

static void refused_block_is_kept_until_every_daemon_has_refused_it(void **state)
{
    struct node_fixture *fixture = *state;
    struct ledger_block *block = keep_block(fixture);
    judge(fixture, block, BLOCK_REJECTED, false);
    assert_true(block->find.is_kept);
    judge(fixture, block, BLOCK_UNREACHABLE, false);
    assert_true(block->find.is_kept);
    judge(fixture, block, BLOCK_STALE, true);
    assert_false(block->find.is_kept);
}

static void taken_block_is_kept_until_it_is_mature(void **state)
{
    struct node_fixture *fixture = *state;
    struct ledger_block *block = keep_block(fixture);
    judge(fixture, block, BLOCK_ACCEPTED, false);
    judge(fixture, block, BLOCK_REJECTED, true); // a daemon on a fork
    node_fixture_place(fixture, block, 1);
    assert_true(block->find.is_kept);
    node_fixture_place(fixture, block, 100);
    assert_false(block->find.is_kept);
}

static void block_that_a_daemon_has_lost_goes_to_it_again(void **state)
{
    struct node_fixture *fixture = *state;
    struct ledger_block *block = keep_block(fixture);
    judge(fixture, block, BLOCK_ACCEPTED, true);
    assert_int_equal(submissions(fixture), 0);
    node_fixture_place(fixture, block, 1);
    // The daemon's chain ends below the block. The second answer comes before the result.
    for (int i = 0; i < 2; i++) {
        struct ledger *ledger = fixture->node.books.ledger;
        struct watch_question question;
        ledger_set_tip(ledger, COIN_OWN,
                       &(struct watch_tip){{{(uint8_t)(1 + i)}}, block->height - 1});
        assert_int_equal(ledger_questions(ledger, COIN_OWN, &question, 1), 1);
        chain_reader_answered(&fixture->node.mining.blocks.reader, &question, NULL);
        assert_int_equal(block->state, BLOCK_IN_CHAIN);
        assert_int_equal(submissions(fixture), 1);
    }
}

static void block_is_not_submitted_again_during_its_first_submission(void **state)
{
    struct node_fixture *fixture = *state;
    struct ledger *ledger = fixture->node.books.ledger;
    const struct ledger_block *block = keep_block(fixture);
    struct watch_question question;
    ledger_set_tip(ledger, COIN_OWN, &(struct watch_tip){{{1}}, block->height - 1});
    assert_int_equal(ledger_questions(ledger, COIN_OWN, &question, 1), 1);
    chain_reader_answered(&fixture->node.mining.blocks.reader, &question, NULL);
    assert_int_equal(submissions(fixture), 0);
}

static void block_that_nobody_took_goes_to_the_daemons_at_the_next_start(void **state)
{
    struct node_fixture *fixture = *state;
    judge(fixture, keep_block(fixture), BLOCK_ACCEPTED, true);
    judge(fixture, keep_block(fixture), BLOCK_REJECTED, false);
    judge(fixture, keep_block(fixture), BLOCK_REJECTED, true);
    keep_block(fixture);
    struct idle_node *node = &fixture->node;
    node_fixture_reopen_ledger(fixture);
    assert_int_equal(ledger_found(node->books.ledger, COIN_OWN).count, 4);
    assert_int_equal(submissions(fixture), 2);
}

static void block_is_submitted_again_when_the_disk_has_supplied_its_bytes(void **state)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    struct hanging_store hanging;
    keep_block(fixture);
    hanging_store_hang(&hanging, node->store);
    blocks_resume(&node->mining.blocks);
    hanging_store_respond(&hanging, node->store);
    assert_int_equal(submissions(fixture), 0);
    blocks_turn_ended(&node->mining.blocks, true, net_loop_now(node->mining.core->loop));
    assert_int_equal(submissions(fixture), 1);
}

static void block_outside_the_chain_is_submitted_again_only_if_no_daemon_was_reached(void **state)
{
    struct node_fixture *fixture = *state;
    struct ledger_block *block = keep_block(fixture);
    node_fixture_place(fixture, block, -1); // the first submission has no result yet
    assert_int_equal(submissions(fixture), 0);
    judge(fixture, block, BLOCK_UNREACHABLE, false);
    node_fixture_place(fixture, block, -1);
    assert_int_equal(submissions(fixture), 1);
    assert_int_equal(block->find.offer, OFFER_SENT);
    judge(fixture, block, BLOCK_INCONCLUSIVE, false);
    node_fixture_place(fixture, block, -1);
    assert_int_equal(block->find.offer, OFFER_NONE);
}

static void bytes_of_an_orphan_go_when_it_cannot_return(void **state)
{
    struct node_fixture *fixture = *state;
    struct ledger_block *block = keep_block(fixture);
    judge(fixture, block, BLOCK_ACCEPTED, true);
    node_fixture_place(fixture, block, -99);
    assert_true(block->find.is_kept);
    node_fixture_place(fixture, block, -100);
    assert_false(block->find.is_kept);
}

// After a restart it is watched, too, and no daemon has it in its chain.
static void refused_block_is_not_told_as_an_orphan(void **state)
{
    struct node_fixture *fixture = *state;
    struct ledger_block *block = keep_block(fixture);
    judge(fixture, block, BLOCK_REJECTED, true);
    node_fixture_place(fixture, block, -1);
    assert_int_not_equal(block->state, BLOCK_ORPHANED);
    assert_int_equal(block->find.fate, BLOCK_REJECTED);
}

// Another node of the pool gave it to its daemon while ours was away.
static void block_that_others_delivered_is_known(void **state)
{
    struct node_fixture *fixture = *state;
    struct ledger_block *block = keep_block(fixture);
    judge(fixture, block, BLOCK_UNREACHABLE, false);
    node_fixture_place(fixture, block, 3);
    assert_int_equal(block->find.fate, BLOCK_KNOWN);
}

static void copy_that_a_peer_relays_cannot_decide_the_fate_of_an_own_block(void **state)
{
    static const uint8_t altered[HEADER_SIZE + 1] = {0};
    struct node_fixture *fixture = *state;
    struct node_blocks *blocks = &fixture->node.mining.blocks;
    blocks_submit_relayed(blocks, &keep_block(fixture)->id, altered, sizeof(altered));
    assert_int_equal(submissions(fixture), 0);
    blocks_submit_relayed(blocks, &(struct hash256){{7}}, altered, sizeof(altered));
    assert_int_equal(submissions(fixture), 1);
}

#define NODE_TEST(f) cmocka_unit_test_setup_teardown(f, node_fixture_set_up, node_fixture_tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        NODE_TEST(refused_block_is_kept_until_every_daemon_has_refused_it),
        NODE_TEST(taken_block_is_kept_until_it_is_mature),
        NODE_TEST(block_that_a_daemon_has_lost_goes_to_it_again),
        NODE_TEST(block_is_not_submitted_again_during_its_first_submission),
        NODE_TEST(block_that_nobody_took_goes_to_the_daemons_at_the_next_start),
        NODE_TEST(block_is_submitted_again_when_the_disk_has_supplied_its_bytes),
        NODE_TEST(block_outside_the_chain_is_submitted_again_only_if_no_daemon_was_reached),
        NODE_TEST(bytes_of_an_orphan_go_when_it_cannot_return),
        NODE_TEST(refused_block_is_not_told_as_an_orphan),
        NODE_TEST(block_that_others_delivered_is_known),
        NODE_TEST(copy_that_a_peer_relays_cannot_decide_the_fate_of_an_own_block),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
