// Which answers of the daemons are problems, and how the self-check is shown.
#include <stdio.h>
#include <string.h>
#include "node/cli/show/parts.h"
#include "tests/support/unit.h"
#include "tests/unit/node/api/documents/ask.h"
#include "tests/unit/node/node_fixture.h"

static int64_t now_s(const struct node_fixture *fixture)
{
    return wall_seconds(net_loop_now(fixture->node.loop).wall);
}

static struct ledger_block *find_block(struct node_fixture *fixture)
{
    struct hash256 id = node_fixture_find_block(fixture);
    struct ledger_block *block = ledger_find(fixture->node.books.ledger, COIN_OWN, &id);
    block->find.found_at = now_s(fixture);
    blocks_keep(&fixture->node.mining.coins[COIN_OWN].blocks, block, "block", 5);
    return block;
}

static void judge(struct node_fixture *fixture, const struct hash256 *id, enum block_fate fate,
                  bool is_final_for_all)
{
    const struct block_report report = {
        .hash = *id, .fate = fate, .reason = "bad\n\x1b[2J", .is_final_for_all = is_final_for_all};
    blocks_result(&fixture->node.mining.coins[COIN_OWN].blocks, &report);
}

static size_t count_problems(struct node_fixture *fixture)
{
    struct answer answer;
    ask(&fixture->node, &answer, "{\"command\":\"status\"}");
    size_t count = json_size(json_get(answer.root, "block_problems"));
    answer_clear(&answer);
    return count;
}

static void assert_problem_has(struct node_fixture *fixture, const char *member, const char *text)
{
    struct answer answer;
    ask(&fixture->node, &answer, "{\"command\":\"status\"}");
    assert_text_has(json_first(json_get(answer.root, "block_problems")), member, text);
    answer_clear(&answer);
}

static void assert_shown(struct node_fixture *fixture, const char *part)
{
    struct answer answer;
    ask(&fixture->node, &answer, "{\"command\":\"status\"}");
    struct buffer text = buffer_init(SIZE_MAX);
    show_status(answer.root, &(struct show_out){.text = &text, .width = 1000, .coin = "BTC"});
    write_u8(&text, 0);
    if (strstr((const char *)text.data, part) == nullptr)
        fail_msg("no \"%s\" in:\n%s", part, text.data);
    buffer_clear(&text);
    answer_clear(&answer);
}

UNIT_TEST(lost_race_and_rejected_block_of_a_peer_are_no_problem, node_fixture_set_up,
          node_fixture_tear_down)
{
    static const enum block_fate fates[] = {BLOCK_KNOWN, BLOCK_INCONCLUSIVE, BLOCK_STALE};
    struct node_fixture *fixture = *state;
    for (size_t i = 0; i < sizeof(fates) / sizeof(fates[0]); i++)
        judge(fixture, &find_block(fixture)->id, fates[i], true);
    judge(fixture, &(struct hash256){{7}}, BLOCK_REJECTED, true);
    assert_int_equal(count_problems(fixture), 0);
    assert_shown(fixture, "3 blocks of devchain in pool mining (1 lost);");
}

UNIT_TEST(other_daemons_have_a_minute_to_accept_a_rejected_block, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct ledger_block *block = find_block(fixture);
    judge(fixture, &block->id, BLOCK_REJECTED, false);
    assert_int_equal(count_problems(fixture), 0);
    block->find.found_at -= 60;
    assert_int_equal(count_problems(fixture), 1);
    judge(fixture, &block->id, BLOCK_ACCEPTED, true);
    assert_int_equal(count_problems(fixture), 0);
}

UNIT_TEST(rejected_blocks_are_one_problem_for_a_day_whatever_the_clock_was, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct ledger_block *first = find_block(fixture), *second = find_block(fixture);
    judge(fixture, &first->id, BLOCK_REJECTED, true);
    judge(fixture, &second->id, BLOCK_REJECTED, true);
    assert_int_equal(count_problems(fixture), 1);
    assert_problem_has(fixture, "text", "rejected 2 blocks within a day");
    assert_problem_has(fixture, "advice", "Reason: bad??[2J.");
    assert_shown(fixture, "rejected 2 blocks within a day"); // the banner is about the pause
    first->find.found_at -= 86400;
    second->find.found_at += 2 * 86400;
    assert_int_equal(count_problems(fixture), 0);
    assert_shown(fixture, "2 blocks of devchain in pool mining (2 rejected);");
}

UNIT_TEST(each_state_of_the_self_check_has_its_line, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct self_check_result *check = &fixture->node.mining.coins[COIN_OWN].self_check;
    assert_shown(fixture, "checks the first work within a minute");
    *check = (struct self_check_result){.state = SELF_CHECK_VALID,
                                        .checked_at = {(now_s(fixture) - 12 * 60) * 1000},
                                        .payouts_count = 48};
    assert_shown(fixture, "checked a block of this node 12 min ago: valid, 48 payouts");
    *check = (struct self_check_result){.state = SELF_CHECK_UNSUPPORTED, .reason = "Invalid mode"};
    assert_shown(fixture, "has no proposal mode (Invalid mode)");
    assert_int_equal(count_problems(fixture), 0);
}

UNIT_TEST(fault_of_a_miner_is_a_warning_with_a_harmless_name, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct self_check_result *check = &fixture->node.mining.coins[COIN_OWN].self_check;
    // The text reverses its direction on purpose. NOLINTBEGIN(misc-misleading-bidirectional)
    *check = (struct self_check_result){
        .state = SELF_CHECK_REFUSED, .reason = "time-too-old", .user = "bc1q.s19\n\xe2\x80\xae"};
    // NOLINTEND(misc-misleading-bidirectional)
    assert_problem_has(fixture, "level", "warning");
    assert_problem_has(fixture, "text", "The worker is \"s19??\".");
    assert_shown(fixture, "checked a block of a miner");
    snprintf(check->user, sizeof(check->user), "bc1q");
    assert_problem_has(fixture, "text", "The worker is \"bc1q\".");
    snprintf(check->user, sizeof(check->user), "bc1q.");
    assert_problem_has(fixture, "text", "The worker is \"bc1q.\".");
    // The limit of the reason falls inside its last character.
    snprintf(check->reason, sizeof(check->reason), "%0126d\xc3\xa4", 0);
    assert_problem_has(fixture, "advice", "00. The node's own test block was not refused");
    assert_problem_has(fixture, "advice", "Mining continues.");
}
