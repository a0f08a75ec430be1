// Tasks on a loop: their order, a disk that does not respond, the end of the process. A closed gate
// stands for the disk.
#include "node/api/accounts/access_task.h"
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include <string.h>
#include "node/api/accounts/access_state.h"
#include "tests/support/unit.h"
#include "tests/unit/node/api/accounts/access_fixture.h"

#define LONG_MS     60000 // never reached
#define ANSWERS_MAX 4

struct test {
    struct access_fixture *fixture;
    struct net_loop *loop;
    pthread_mutex_t gate;
    sem_t freed;
    int statuses[ANSWERS_MAX]; // of the answers, in their order; 0: done
    uint64_t tickets[ANSWERS_MAX];
    int answers_count, awaited;
};

// Adds an account.
struct adding {
    struct access_task task;
    struct test *test;
    char name[ACCESS_NAME_SIZE];
    bool stops; // the loop, when the task is checked
};

static int set_up(void **state)
{
    struct test *test = calloc(1, sizeof(*test));
    void *fixture;
    access_fixture_open(&fixture);
    test->fixture = fixture;
    test->loop = net_loop_new();
    pthread_mutex_init(&test->gate, nullptr);
    sem_init(&test->freed, 0, 0);
    access_serve(test->fixture->access, test->loop);
    *state = test;
    return 0;
}

static int tear_down(void **state)
{
    struct test *test = *state;
    void *fixture = test->fixture;
    access_fixture_close(&fixture);
    net_loop_free(test->loop);
    pthread_mutex_destroy(&test->gate);
    sem_destroy(&test->freed);
    free(test);
    return 0;
}

static void on_answer(struct access_task *task)
{
    struct test *test = task->caller.context;
    assert_true(test->answers_count < ANSWERS_MAX);
    test->statuses[test->answers_count] = task->change.problem.status;
    test->tickets[test->answers_count] = task->caller.ticket;
    test->answers_count++;
    if (test->answers_count == test->awaited)
        net_loop_stop(test->loop);
}

static bool check_adding(struct access_task *task)
{
    struct adding *adding = (struct adding *)task;
    if (adding->stops)
        net_loop_stop(adding->test->loop);
    return access_account_add(task->access, &task->change, adding->name, API_ADMIN,
                              access_fixture_hash());
}

static struct adding *adding_new(struct test *test, const char *name, uint64_t ticket)
{
    struct api_identity who = access_local();
    struct adding *adding = access_task_new(sizeof(*adding), &who, test->fixture->now);
    adding->test = test;
    adding->task.caller = (struct access_caller){on_answer, test, ticket};
    adding->task.check = check_adding;
    snprintf(adding->name, sizeof(adding->name), "%s", name);
    return adding;
}

static void add(struct test *test, const char *name, uint64_t ticket)
{
    access_task_run(test->fixture->access, &adding_new(test, name, ticket)->task);
}

static void await(struct test *test, int count)
{
    test->awaited = count;
    net_loop_run(test->loop);
}

static void assert_answer(const struct test *test, int i, uint64_t ticket, int status)
{
    assert_int_equal(test->tickets[i], ticket);
    assert_int_equal(test->statuses[i], status);
}

static bool has_account(const struct test *test, const char *name)
{
    return access_account_find(test->fixture->access->book, name) != nullptr;
}

UNIT_TEST(each_task_sees_what_the_one_before_has_changed, set_up, tear_down)
{
    struct test *test = *state;
    add(test, "bob", 1);
    add(test, "bob", 2);
    add(test, "eve", 3);
    assert_int_equal(test->answers_count, 0); // never inside the call
    await(test, 3);
    assert_answer(test, 0, 1, 0);
    assert_answer(test, 1, 2, 409);
    assert_answer(test, 2, 3, 0);
    access_fixture_reopen(test->fixture); // reads the files
    assert_true(has_account(test, "bob") && has_account(test, "eve"));
}

UNIT_TEST(session_that_an_earlier_task_has_ended_changes_nothing, set_up, tear_down)
{
    struct test *test = *state;
    struct adding *adding = adding_new(test, "eve", 1);
    adding->task.who.session = 77;
    access_task_run(test->fixture->access, &adding->task);
    await(test, 1);
    assert_answer(test, 0, 1, 401);
    assert_false(has_account(test, "eve"));
}

static void pass_gate(void *files, struct net_call *)
{
    struct test *test = *(struct test **)files;
    pthread_mutex_lock(&test->gate);
    pthread_mutex_unlock(&test->gate);
}

static void free_files(void *files)
{
    struct test *test = *(struct test **)files;
    free(files);
    sem_post(&test->freed);
}

UNIT_TEST(task_whose_files_are_blocked_delays_no_other_for_long, set_up, tear_down)
{
    struct test *test = *state;
    struct adding *adding = adding_new(test, "bob", 1);
    struct test **files = malloc(sizeof(test));
    *files = test;
    adding->task.files = files;
    adding->task.read = pass_gate;
    adding->task.free_files = free_files;
    pthread_mutex_lock(&test->gate);
    access_task_run(test->fixture->access, &adding->task);
    adding->task.until = mono_after(net_loop_now(test->loop).mono, 20);
    await(test, 1);
    add(test, "eve", 2);
    await(test, 2);
    pthread_mutex_unlock(&test->gate);
    sem_wait(&test->freed);
    // Until its thread is back, access_close takes the task for blocked and frees nothing.
    assert_true(net_lane_wait(test->fixture->access->tasks.reads, NET_LANE_FOREVER));
    assert_answer(test, 0, 1, 503);
    assert_answer(test, 1, 2, 0);
    assert_false(has_account(test, "bob"));
    assert_true(has_account(test, "eve"));
}

static void enter_gate(void *files, struct net_call *call)
{
    sem_post(&(*(struct test **)files)->freed); // it has started
    pass_gate(files, call);
}

UNIT_TEST(close_reports_a_thread_that_is_still_blocked, set_up, tear_down)
{
    struct test *test = *state;
    struct access *access = test->fixture->access;
    struct test **files = malloc(sizeof(test));
    const struct net_task task = {.run = enter_gate, .free_data = free_files, .data = files};
    *files = test;
    pthread_mutex_lock(&test->gate);
    assert_true(net_lane_submit(access->tasks.reads, &task));
    sem_wait(&test->freed);
    bool is_idle = access_tasks_close(access, 0);
    access->tasks.reads = access->tasks.writes = nullptr;
    pthread_mutex_unlock(&test->gate);
    sem_wait(&test->freed);
    assert_false(is_idle);
}

struct late {
    struct test *test;
    struct access_change change;
};

static void save_late(void *data, struct net_call *call)
{
    struct late *late = data;
    sem_post(&late->test->freed); // it has started
    pthread_mutex_lock(&late->test->gate);
    pthread_mutex_unlock(&late->test->gate);
    assert_false(access_change_save(late->test->fixture->access, &late->change, call));
}

static void free_late(void *data)
{
    struct late *late = data;
    struct test *test = late->test;
    access_change_clear(&late->change);
    free(late);
    sem_post(&test->freed);
}

static void on_late(void *, void *data)
{
    assert_null(data);
}

UNIT_TEST(change_that_is_saved_too_late_is_taken_back, set_up, tear_down)
{
    struct test *test = *state;
    struct access_fixture *fixture = test->fixture;
    struct late *late = calloc(1, sizeof(*late));
    struct net_lane *lane =
        net_lane_new(&(struct net_lane_options){.loop = test->loop, .load_max = 1});
    const struct net_task job = {
        .run = save_late, .done = on_late, .free_data = free_late, .context = test, .data = late};
    late->test = test;
    late->change = (struct access_change){.who = &fixture->local, .now = fixture->now};
    assert_true(access_account_add(fixture->access, &late->change, "bob", API_ADMIN,
                                   access_fixture_hash()));
    pthread_mutex_lock(&test->gate);
    assert_true(net_lane_submit(lane, &job));
    sem_wait(&test->freed);
    net_lane_settle(lane);
    pthread_mutex_unlock(&test->gate);
    sem_wait(&test->freed);
    assert_true(net_lane_free(lane, LONG_MS));
    assert_true(access_fixture_has_line(fixture, "\"result\":\"done\""));
    assert_true(access_fixture_has_line(fixture, "\"result\":\"not done: it was not saved in"));
    access_fixture_reopen(fixture);
    assert_false(has_account(test, "bob"));
}

UNIT_TEST(task_that_is_being_saved_ends_with_the_process_and_no_other_begins, set_up, tear_down)
{
    struct test *test = *state;
    struct adding *adding = adding_new(test, "bob", 1);
    adding->stops = true;
    access_task_run(test->fixture->access, &adding->task);
    add(test, "eve", 2);
    net_loop_run(test->loop);
    assert_int_equal(test->answers_count, 0);
    access_fixture_reopen(test->fixture);
    assert_int_equal(test->answers_count, 2);
    assert_answer(test, 0, 1, 0);
    assert_answer(test, 1, 2, 503);
    assert_true(has_account(test, "bob"));
    assert_false(has_account(test, "eve"));
}

static void count_refusal(struct access_task *task)
{
    struct test *test = task->caller.context;
    test->answers_count += task->change.problem.status == 503;
    test->tickets[0] = task->caller.ticket;
}

UNIT_TEST(full_queue_refuses_its_oldest_task, set_up, tear_down)
{
    struct test *test = *state;
    for (uint64_t ticket = 1; ticket <= ACCESS_TASKS_MAX + 1; ticket++) {
        struct adding *adding = adding_new(test, "alice", ticket);
        adding->task.caller.answer = count_refusal;
        access_task_run(test->fixture->access, &adding->task);
    }
    assert_int_equal(test->answers_count, 1);
    assert_int_equal(test->tickets[0], 1);
}

UNIT_TEST(task_that_was_refused_before_its_turn_is_not_checked, set_up, tear_down)
{
    struct test *test = *state;
    struct adding *adding = adding_new(test, "alice", 1);
    api_problem_set(&adding->task.change.problem, 400, nullptr, "refused");
    test->awaited = 1;
    access_task_run(test->fixture->access, &adding->task);
    net_loop_run(test->loop);
    assert_int_equal(test->statuses[0], 400);
    assert_false(access(test->fixture->path, F_OK) == 0);
}
