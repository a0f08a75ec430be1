// The order of miners and workers, and the problem of a book that is full.
#include "node/view/view_workers.h"
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include "node/view/view_problems.h"
#include "tests/unit/node/node_fixture.h"

// A worker with ten minutes of shares, the last one so many seconds ago. Its session is that
// number.
static void mine(struct idle_node *node, uint32_t miner, const char *name, double difficulty,
                 uint64_t age_s)
{
    const struct script payout = maker_script(miner);
    struct now now = net_loop_now(node->loop);
    now.mono.ms -= ((int64_t)age_s + 600) * 1000;
    now.wall.ms -= ((int64_t)age_s + 600) * 1000;
    const struct stratum_session_view session = {
        .channel = {age_s}, .worker = name, .kind = "bitaxe", .team = "", .payout = &payout};
    const struct stratum_checked_share share = {
        .channel = {age_s}, .worker = name, .verdict = STRATUM_ACCEPTED, .difficulty = difficulty};
    miner_book_connected(node->books.miner_book, &session, now);
    for (int i = 0; i < 10; i++) {
        now.mono.ms += 60000;
        now.wall.ms += 60000;
        miner_book_checked(node->books.miner_book, &share, now);
    }
}

static void assert_order(const struct idle_node *node, const char *order, const char *names)
{
    struct worker_choice choice = {.prefix = "", .text = "", .order = order, .page.end = SIZE_MAX};
    struct view_workers list;
    memset(choice.states, true, sizeof(choice.states));
    view_workers_init(&list, node->view, NULL, &choice);
    assert_int_equal(list.picks_count, strlen(names));
    for (size_t i = 0; i < list.picks_count; i++)
        assert_int_equal(view_workers_get(&list, i).book.name[0], names[i]);
    view_workers_clear(&list);
}

static void workers_are_sorted_by_hashrate_or_by_their_last_share(void **state)
{
    struct idle_node *node = &((struct node_fixture *)*state)->node;
    mine(node, 1, "b", 1000, 30);
    mine(node, 1, "c", 1000000, 20);
    mine(node, 1, "a", 1, 10);
    assert_order(node, "name", "abc");
    assert_order(node, "share", "bca");
    assert_order(node, "hashrate", "cba");
    miner_book_gone(node->books.miner_book, (struct channel_id){20}, net_loop_now(node->loop));
    assert_order(node, "hashrate", "bac");
}

static void of_equal_miners_the_one_with_the_last_share_is_first(void **state)
{
    struct idle_node *node = &((struct node_fixture *)*state)->node;
    static const uint32_t expected[] = {4, 2, 3, 1};
    mine(node, 4, "rig", 1000, 40);
    mine(node, 1, "rig", 0, 30);
    mine(node, 3, "rig", 0, 20);
    mine(node, 2, "rig", 0, 10);
    struct view_miners list = view_miners(node->view);
    for (size_t i = 0; i < 4; i++) {
        const struct script payout = maker_script(expected[i]);
        assert_true(script_equal(&list.items[i].payout, &payout));
    }
    free(list.items);
}

static void note_full_book(void *is_full, const struct view_problem *problem)
{
    *(bool *)is_full |= problem->kind == PROBLEM_BOOK_FULL;
}

static void more_miners_than_the_book_holds_are_a_problem(void **state)
{
    struct idle_node *node = &((struct node_fixture *)*state)->node;
    bool is_full = false;
    view_each_problem(node->view, note_full_book, &is_full);
    assert_false(is_full);
    for (uint32_t i = 1; miner_book_count(node->books.miner_book) == i - 1; i++) {
        const struct script payout = maker_script(i);
        const struct stratum_session_view session = {
            .channel = {i}, .worker = "rig", .kind = "bitaxe", .team = "", .payout = &payout};
        const struct stratum_checked_share share = {
            .channel = {i}, .worker = "rig", .payout = &payout, .difficulty = 1};
        miner_book_connected(node->books.miner_book, &session, net_loop_now(node->loop));
        miner_book_checked(node->books.miner_book, &share, net_loop_now(node->loop));
    }
    view_each_problem(node->view, note_full_book, &is_full);
    assert_true(is_full);
}

static void count_group(void *count, const struct view_group *group)
{
    (void)group;
    ++*(size_t *)count;
}

static void workers_are_found_by_their_device_and_form_a_hundred_groups_at_most(void **state)
{
    struct idle_node *node = &((struct node_fixture *)*state)->node;
    struct worker_choice choice = {.prefix = "", .text = "AXE", .order = "name"};
    struct view_workers list;
    size_t groups = 0;
    memset(choice.states, true, sizeof(choice.states));
    for (unsigned i = 0; i < 202; i++) {
        char name[32];
        snprintf(name, sizeof(name), "rack%u-%u", i / 2, i % 2);
        mine(node, 1, name, 1, i + 1);
    }
    view_workers_init(&list, node->view, NULL, &choice);
    view_workers_each_group(&list, count_group, &groups);
    assert_int_equal(list.picks_count, 202);
    assert_int_equal(groups, 100);
    view_workers_clear(&list);
}

#define TEST(name)                                                                                 \
    cmocka_unit_test_setup_teardown(name, node_fixture_set_up, node_fixture_tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(workers_are_sorted_by_hashrate_or_by_their_last_share),
        TEST(of_equal_miners_the_one_with_the_last_share_is_first),
        TEST(more_miners_than_the_book_holds_are_a_problem),
        TEST(workers_are_found_by_their_device_and_form_a_hundred_groups_at_most),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
