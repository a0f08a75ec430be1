// The order of miners and workers, and the problem of a book that is full.
#include "node/view/miners/workers.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/view/problems/problems.h"
#include "tests/support/unit.h"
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

static void expect_initial(void *context, const struct view_worker *worker)
{
    const char **names = context;
    assert_int_equal(worker->book.name[0], *(*names)++);
}

static void assert_order(const struct idle_node *node, const char *order, const char *names)
{
    struct worker_choice choice = {.prefix = "", .text = "", .order = order, .page.end = SIZE_MAX};
    struct view_workers list = {};
    memset(choice.states, true, sizeof(choice.states));
    assert_true(view_workers_step(&list, node->view, nullptr, &choice));
    assert_int_equal(list.picks_count, strlen(names));
    view_workers_each(&list, node->view, expect_initial, &names);
    assert_string_equal(names, "");
    view_workers_clear(&list);
}

static void note_full_book(void *is_full, const struct view_problem *problem)
{
    *(bool *)is_full |= problem->kind == PROBLEM_BOOK_FULL;
}

static void connect_worker(struct idle_node *node, uint64_t id, const char *name)
{
    const struct script payout = maker_script(1);
    const struct stratum_session_view session = {
        .channel = {id}, .worker = name, .kind = "bitaxe", .team = "", .payout = &payout};
    miner_book_connected(node->books.miner_book, &session, net_loop_now(node->loop));
}

UNIT_TEST(long_list_takes_steps_between_which_workers_come_and_go, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct idle_node *node = &((struct node_fixture *)*state)->node;
    struct worker_choice choice = {.prefix = "",
                                   .text = "",
                                   .order = "name",
                                   .wants_groups = true,
                                   .page = {VIEW_WORKERS_AT_ONCE - 2, VIEW_WORKERS_AT_ONCE + 2}};
    struct view_workers list = {};
    const char *names = "abb";
    memset(choice.states, true, sizeof(choice.states));
    for (unsigned i = 1; i <= VIEW_WORKERS_AT_ONCE; i++) {
        char name[32];
        snprintf(name, sizeof(name), "a-rack%u-%u", i / 10, i);
        connect_worker(node, i, name);
    }
    assert_false(view_workers_step(&list, node->view, nullptr, &choice));
    // A worker without shares is forgotten when it leaves.
    miner_book_gone(node->books.miner_book, (struct channel_id){VIEW_WORKERS_AT_ONCE},
                    net_loop_now(node->loop));
    connect_worker(node, 9001, "b-1");
    connect_worker(node, 9002, "b-2");
    connect_worker(node, 9003, "c-1");
    for (int again = 0; again < 2; again++)
        assert_true(view_workers_step(&list, node->view, nullptr, &choice));
    view_workers_each(&list, node->view, expect_initial, &names);
    assert_string_equal(names, "");
    assert_int_equal(list.groups_count, 2);
    assert_string_equal(list.groups[0].prefix, "a-");
    assert_int_equal(list.groups[0].workers.of[WORKER_MINING], VIEW_WORKERS_AT_ONCE);
    assert_int_equal(list.groups[1].count, 2);
    view_workers_clear(&list);
}

UNIT_TEST(far_page_keeps_only_its_own_names, node_fixture_set_up, node_fixture_tear_down)
{
    struct idle_node *node = &((struct node_fixture *)*state)->node;
    const struct worker_choice choice = {
        .prefix = "",
        .text = "",
        .order = "name",
        .states[WORKER_MINING] = true,
        .page = {VIEW_WORKERS_AT_ONCE + 1, VIEW_WORKERS_AT_ONCE + 4}};
    for (unsigned i = 1; i <= VIEW_WORKERS_AT_ONCE; i++) {
        char name[32];
        snprintf(name, sizeof(name), "a%u", i);
        connect_worker(node, i, name);
    }
    for (unsigned i = 0; i < 5; i++)
        connect_worker(node, 9000 + i, (char[]){"fedcb"[i], '\0'});
    for (int has_left = 0; has_left < 2; has_left++) {
        struct view_workers list = {};
        const char *names = has_left ? "ce" : "cde";
        for (int step = 0; step < 2; step++)
            assert_false(view_workers_step(&list, node->view, nullptr, &choice));
        if (has_left)
            miner_book_gone(node->books.miner_book, (struct channel_id){9002},
                            net_loop_now(node->loop));
        assert_true(view_workers_step(&list, node->view, nullptr, &choice));
        assert_in_range(list.picked_capacity, 0, 3);
        assert_int_equal(list.picks_count, VIEW_WORKERS_AT_ONCE + 5);
        view_workers_each(&list, node->view, expect_initial, &names);
        assert_string_equal(names, "");
        view_workers_clear(&list);
    }
}

UNIT_TEST(workers_are_sorted_by_hashrate_or_by_their_last_share, node_fixture_set_up,
          node_fixture_tear_down)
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

UNIT_TEST(of_equal_miners_the_one_with_the_last_share_is_first, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct idle_node *node = &((struct node_fixture *)*state)->node;
    static const uint32_t expected[] = {4, 2, 3, 1};
    mine(node, 4, "rig", 1000, 40);
    mine(node, 1, "rig", 0, 30);
    mine(node, 3, "rig", 0, 20);
    mine(node, 2, "rig", 0, 10);
    struct view_miners list = view_miners(node->view, (struct sorted_range){0, 4}, false);
    for (size_t i = 0; i < 4; i++) {
        const struct script payout = maker_script(expected[i]);
        assert_true(script_equal(&list.items[i].payout, &payout));
    }
    free(list.items);
}

UNIT_TEST(more_miners_than_the_book_holds_are_a_problem, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct idle_node *node = &((struct node_fixture *)*state)->node;
    bool is_full = false;
    view_each_problem(node->view, false, note_full_book, &is_full);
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
    view_each_problem(node->view, false, note_full_book, &is_full);
    assert_true(is_full);
}

UNIT_TEST(workers_are_found_by_their_device_and_form_a_hundred_groups_at_most, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct idle_node *node = &((struct node_fixture *)*state)->node;
    struct worker_choice choice = {
        .prefix = "", .text = "AXE", .order = "name", .wants_groups = true};
    struct view_workers list = {};
    memset(choice.states, true, sizeof(choice.states));
    for (unsigned i = 0; i < 202; i++) {
        char name[32];
        snprintf(name, sizeof(name), "rack%u-%u", i / 2, i % 2);
        mine(node, 1, name, 1, i + 1);
    }
    assert_true(view_workers_step(&list, node->view, nullptr, &choice));
    assert_int_equal(list.picks_count, 202);
    assert_int_equal(list.groups_count, 100);
    view_workers_clear(&list);
}
