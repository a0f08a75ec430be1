// How long the bytes of a found block are kept, and when they go to the daemons again.
#include <stdlib.h>
#include <string.h>
#include "tests/support/hanging_store.h"
#include "tests/support/test_log.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

static const uint8_t bytes[] = "the whole block";

static struct ledger_block *keep_block(struct node_fixture *fixture)
{
    struct hash256 id = node_fixture_find_block(fixture);
    struct ledger_block *block = ledger_find(fixture->node.books.ledger, COIN_OWN, &id);
    assert_non_null(block);
    blocks_keep(&fixture->node.mining.coins[COIN_OWN].blocks, block, bytes, sizeof(bytes));
    return block;
}

static void judge(struct node_fixture *fixture, const struct ledger_block *block,
                  enum block_fate fate, bool is_final_for_all)
{
    const struct block_report report = {
        .hash = block->id, .fate = fate, .reason = "", .is_final_for_all = is_final_for_all};
    blocks_result(&fixture->node.mining.coins[COIN_OWN].blocks, &report);
}

static size_t submissions(struct node_fixture *fixture)
{
    struct backend_view view;
    backend_get_view(fixture->node.mining.coins[COIN_OWN].daemons.backend, &view);
    return view.submissions_count;
}

UNIT_TEST(refused_block_is_kept_until_every_daemon_has_refused_it, node_fixture_set_up,
          node_fixture_tear_down)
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

UNIT_TEST(taken_block_is_kept_until_it_is_mature, node_fixture_set_up, node_fixture_tear_down)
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

UNIT_TEST(block_that_a_daemon_has_lost_goes_to_it_again, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct ledger_block *block = keep_block(fixture);
    judge(fixture, block, BLOCK_ACCEPTED, true);
    assert_int_equal(submissions(fixture), 0);
    node_fixture_place(fixture, block, 1);
    // The daemon's chain ends below the block. The second answer comes before the result.
    for (int i = 0; i < 2; i++) {
        struct ledger *ledger = fixture->node.books.ledger;
        struct chain_query_question question;
        ledger_set_tip(
            ledger, COIN_OWN,
            &(struct chain_query_tip){.id = {{(uint8_t)(1 + i)}}, .height = block->height - 1});
        assert_int_equal(ledger_questions(ledger, COIN_OWN, &question, 1), 1);
        chain_reader_answered(&fixture->node.mining.coins[COIN_OWN].blocks.reader, &question,
                              nullptr);
        assert_int_equal(block->state, BLOCK_IN_CHAIN);
        assert_int_equal(submissions(fixture), 1);
    }
}

UNIT_TEST(block_is_not_submitted_again_during_its_first_submission, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct ledger *ledger = fixture->node.books.ledger;
    const struct ledger_block *block = keep_block(fixture);
    struct chain_query_question question;
    ledger_set_tip(ledger, COIN_OWN,
                   &(struct chain_query_tip){.id = {{1}}, .height = block->height - 1});
    assert_int_equal(ledger_questions(ledger, COIN_OWN, &question, 1), 1);
    chain_reader_answered(&fixture->node.mining.coins[COIN_OWN].blocks.reader, &question, nullptr);
    assert_int_equal(submissions(fixture), 0);
}

UNIT_TEST(block_that_nobody_took_goes_to_the_daemons_at_the_next_start, node_fixture_set_up,
          node_fixture_tear_down)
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

UNIT_TEST(block_is_submitted_again_when_the_disk_has_supplied_its_bytes, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    struct hanging_store hanging;
    keep_block(fixture);
    hanging_store_hang(&hanging, node->store);
    blocks_resume(&node->mining.coins[COIN_OWN].blocks);
    hanging_store_respond(&hanging, node->store);
    assert_int_equal(submissions(fixture), 0);
    blocks_turn_ended(&node->mining.coins[COIN_OWN].blocks, net_loop_now(node->mining.core->loop));
    assert_int_equal(submissions(fixture), 1);
}

UNIT_TEST(block_outside_the_chain_is_submitted_again_only_if_no_daemon_was_reached,
          node_fixture_set_up, node_fixture_tear_down)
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

UNIT_TEST(bytes_of_an_orphan_go_when_it_cannot_return, node_fixture_set_up, node_fixture_tear_down)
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
UNIT_TEST(refused_block_is_not_told_as_an_orphan, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct ledger_block *block = keep_block(fixture);
    judge(fixture, block, BLOCK_REJECTED, true);
    node_fixture_place(fixture, block, -1);
    assert_int_not_equal(block->state, BLOCK_ORPHANED);
    assert_int_equal(block->find.fate, BLOCK_REJECTED);
}

// Another node of the pool gave it to its daemon while ours was away.
UNIT_TEST(block_that_others_delivered_is_known, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct ledger_block *block = keep_block(fixture);
    judge(fixture, block, BLOCK_UNREACHABLE, false);
    node_fixture_place(fixture, block, 3);
    assert_int_equal(block->find.fate, BLOCK_KNOWN);
}

UNIT_TEST(copy_that_a_peer_relays_cannot_decide_the_fate_of_an_own_block, node_fixture_set_up,
          node_fixture_tear_down)
{
    static const uint8_t altered[HEADER_SIZE + 1] = {};
    struct node_fixture *fixture = *state;
    struct node_blocks *blocks = &fixture->node.mining.coins[COIN_OWN].blocks;
    blocks_submit_relayed(blocks, &keep_block(fixture)->id, altered, sizeof(altered));
    assert_int_equal(submissions(fixture), 0);
    blocks_submit_relayed(blocks, &(struct hash256){{7}}, altered, sizeof(altered));
    assert_int_equal(submissions(fixture), 1);
}

// The events and log lines of a node's blocks from now on.
struct observed {
    struct test_log lines;
    struct node_core core;
    size_t events;
};

static void count_event(void *context, const struct event *)
{
    ((struct observed *)context)->events++;
}

static struct observed *observe(struct node_fixture *fixture)
{
    struct observed *observed = calloc(1, sizeof(*observed));
    observed->core = fixture->node.core;
    observed->core.log = test_log_new(&observed->lines, LOG_WARN);
    observed->core.publish = count_event;
    observed->core.context = observed;
    fixture->node.mining.coins[COIN_OWN].blocks.core = &observed->core;
    return observed;
}

static void end_observing(struct node_fixture *fixture, struct observed *observed)
{
    fixture->node.mining.coins[COIN_OWN].blocks.core = &fixture->node.core;
    log_free(observed->core.log);
    free(observed);
}

UNIT_TEST(each_change_of_state_is_published_and_an_orphan_is_logged_once, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct ledger_block *block = keep_block(fixture);
    judge(fixture, block, BLOCK_ACCEPTED, true);
    struct observed *observed = observe(fixture);
    for (int i = 0; i < 4; i++) {
        node_fixture_place(fixture, block, i < 2 ? 1 : -1);
        assert_int_equal(observed->events, 1 + i / 2);
        assert_int_equal(test_log_count(&observed->lines, "not on the best chain"), i / 2);
        assert_int_equal(submissions(fixture), i / 2); // it has just left the chain
    }
    assert_int_equal(block->find.fate, BLOCK_ACCEPTED);
    end_observing(fixture, observed);
}

UNIT_TEST(result_of_a_block_of_a_peer_is_only_logged_and_a_good_one_is_no_warning,
          node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct node_blocks *blocks = &fixture->node.mining.coins[COIN_OWN].blocks;
    const struct ledger_block unknown = {.id = {{7}}};
    const struct ledger_block *own = keep_block(fixture);
    const struct ledger_block *known =
        ledger_add(fixture->node.books.ledger, &(struct ledger_block){.id = {{8}}});
    struct observed *observed = observe(fixture);
    judge(fixture, &unknown, BLOCK_ACCEPTED, true);
    judge(fixture, &unknown, BLOCK_KNOWN, true);
    judge(fixture, known, BLOCK_REJECTED, true);
    assert_true(!known->find.has_fate && test_log_count(&observed->lines, "") == 1);
    assert_non_null(strstr(observed->lines.last, "found by a peer"));
    judge(fixture, own, BLOCK_REJECTED, true);
    assert_non_null(strstr(observed->lines.last, "result of a found block"));
    blocks_submit_relayed(blocks, &known->id, (uint8_t[HEADER_SIZE + 1]){}, HEADER_SIZE + 1);
    assert_int_equal(submissions(fixture), 1);
    end_observing(fixture, observed);
}

static uint64_t count_measured(const struct prometheus_histogram *times)
{
    uint64_t count = 0;
    for (size_t i = 0; i <= PROMETHEUS_BOUNDS_COUNT; i++)
        count += times->counts[i];
    return count;
}

UNIT_TEST(time_to_the_first_answer_of_a_daemon_is_measured_once, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct prometheus_histogram *times =
        &fixture->node.mining.coins[COIN_OWN].blocks.stopwatch->stages[STAGE_BLOCK];
    for (int i = 0; i < 2; i++) {
        struct ledger_block *block = keep_block(fixture);
        block->find.found_ns = 1;
        judge(fixture, block, i == 0 ? BLOCK_UNREACHABLE : BLOCK_ACCEPTED, false);
        judge(fixture, block, BLOCK_ACCEPTED, true);
        assert_int_equal(count_measured(times), i);
    }
    struct ledger_block *aux = ledger_add_found(
        fixture->node.books.ledger, &(struct ledger_block){COIN_AUX, .find.found_ns = 1});
    blocks_result(&fixture->node.mining.coins[COIN_AUX].blocks,
                  &(struct block_report){.hash = aux->id, .fate = BLOCK_ACCEPTED, .reason = ""});
    assert_int_equal(count_measured(times), 1);
}

// The daemon reports a deep tip, and then that its chain ends below the block.
static void place_above_chain(struct node_fixture *fixture, const struct ledger_block *block)
{
    struct ledger *ledger = fixture->node.books.ledger;
    struct chain_query_question questions[CHAIN_QUERY_QUESTIONS_MAX];
    ledger_set_tip(ledger, COIN_OWN, nullptr);
    ledger_set_tip(ledger, COIN_OWN,
                   &(struct chain_query_tip){.id = {{1}}, .height = block->height + 200});
    ledger_questions(ledger, COIN_OWN, questions, CHAIN_QUERY_QUESTIONS_MAX);
    chain_reader_answered(&fixture->node.mining.coins[COIN_OWN].blocks.reader,
                          &(struct chain_query_question){.height = block->height}, nullptr);
}

UNIT_TEST(bytes_stay_until_the_daemon_has_shown_a_final_state, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct hanging_store hanging;
    struct ledger_block *block = keep_block(fixture);
    node_fixture_read_shares(fixture);
    judge(fixture, block, BLOCK_REJECTED, false);
    place_above_chain(fixture, block);
    assert_true(block->find.is_kept && submissions(fixture) == 0); // it was refused
    hanging_store_hang(&hanging, fixture->node.store);
    node_fixture_place(fixture, block, 100);
    hanging_store_respond(&hanging, fixture->node.store);
    assert_true(block->state == BLOCK_IN_CHAIN && block->find.is_kept);
}

UNIT_TEST(late_offer_keeps_its_cause_and_waits_for_a_daemon, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct node_blocks *blocks = &fixture->node.mining.coins[COIN_OWN].blocks;
    struct backend *backend = fixture->node.mining.coins[COIN_OWN].daemons.backend;
    const struct now now = net_loop_now(fixture->node.loop);
    struct ledger_block *block = keep_block(fixture);
    struct observed *observed = observe(fixture);
    struct hanging_store hanging;
    judge(fixture, block, BLOCK_UNREACHABLE, true);
    blocks_keep(blocks, block, bytes, sizeof(bytes));
    hanging_store_hang(&hanging, fixture->node.store);
    place_above_chain(fixture, block);
    hanging_store_respond(&hanging, fixture->node.store);
    judge(fixture, block, BLOCK_UNREACHABLE, false); // of an earlier submission
    fixture->node.mining.coins[COIN_OWN].daemons.backend = nullptr;
    blocks_turn_ended(blocks, now);
    blocks_resume(blocks);
    fixture->node.mining.coins[COIN_OWN].daemons.backend = backend;
    blocks_turn_ended(blocks, now);
    assert_int_equal(test_log_count(&observed->lines, "not on the full node's chain"), 1);
    blocks_resume(blocks);
    assert_int_equal(test_log_count(&observed->lines, "no full node has accepted it yet"), 1);
    end_observing(fixture, observed);
}

UNIT_TEST(block_without_bytes_costs_no_read, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct node_blocks *blocks = &fixture->node.mining.coins[COIN_OWN].blocks;
    struct ledger_block *block = keep_block(fixture);
    struct ledger *ledger = fixture->node.books.ledger;
    struct hanging_store hanging;
    judge(fixture, block, BLOCK_UNREACHABLE, true);
    hanging_store_hang(&hanging, fixture->node.store);
    place_above_chain(fixture, block);
    blocks_resume(blocks);
    hanging_store_respond(&hanging, fixture->node.store);
    assert_int_equal(hanging.reads, 0);
    block->find.is_kept = true; // but the disk has lost them
    blocks_resume(blocks);
    assert_int_equal(block->find.offer, OFFER_NONE);
    fixture->node.books.ledger = nullptr; // the daemons are opened before the books
    blocks_resume(blocks);
    fixture->node.books.ledger = ledger;
}
