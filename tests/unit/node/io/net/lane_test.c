// Tasks beside the loop. A gate that the test opens stands for a disk that does not respond.
#include "node/io/net/lane.h"
#include <pthread.h>
#include <semaphore.h>
#include <stdlib.h>
#include "tests/support/unit.h"

#define LONG_MS  60000 // never reached
#define JOBS_MAX 8

struct job {
    struct test *test;
    bool is_gated, commits_first;
    // Written by `run`.
    bool has_run, is_committed;
    pthread_t thread;
    size_t thread_number;
    // How often each callback came.
    int done, given_up, freed;
    int rank; // among the calls of `done`, from 1
};

struct test {
    struct net_loop *loop;
    struct net_lane *lane;
    sem_t started, gate, freed;
    struct job jobs[JOBS_MAX];
    int done_count;
    void (*after_done)(struct test *test);
};

static int set_up(void **state)
{
    struct test *test = calloc(1, sizeof(*test));
    test->loop = net_loop_new();
    sem_init(&test->started, 0, 0);
    sem_init(&test->gate, 0, 0);
    sem_init(&test->freed, 0, 0);
    for (size_t i = 0; i < JOBS_MAX; i++)
        test->jobs[i].test = test;
    *state = test;
    return 0;
}

static int tear_down(void **state)
{
    struct test *test = *state;
    assert_true(net_lane_free(test->lane, LONG_MS));
    net_loop_free(test->loop);
    free(test);
    return 0;
}

static void run(void *data, struct net_call *call)
{
    struct job *job = data;
    job->is_committed = job->commits_first && net_call_commit(call);
    if (job->is_gated) {
        sem_post(&job->test->started);
        sem_wait(&job->test->gate);
    }
    job->is_committed = job->is_committed || net_call_commit(call);
    job->thread = pthread_self();
    job->thread_number = net_call_thread(call);
    job->has_run = true;
}

static void done(void *context, void *data)
{
    struct job *job = context;
    struct test *test = job->test;
    assert_true(data == nullptr || data == job);
    job->done += data != nullptr;
    job->given_up += data == nullptr;
    job->rank = ++test->done_count;
    if (test->after_done != nullptr)
        test->after_done(test);
}

static void free_job(void *data)
{
    struct job *job = data;
    job->freed++;
    sem_post(&job->test->freed);
}

static struct net_task task_of(struct job *job)
{
    return (struct net_task){
        .run = run, .done = done, .free_data = free_job, .context = job, .data = job};
}

static bool submit(struct test *test, size_t i, int64_t limit_ms)
{
    struct net_task task = task_of(&test->jobs[i]);
    task.limit_ms = limit_ms;
    return net_lane_submit(test->lane, &task);
}

// Returns when the job runs and waits at the gate.
static void block(struct test *test, size_t i, int64_t limit_ms)
{
    test->jobs[i].is_gated = true;
    assert_true(submit(test, i, limit_ms));
    sem_wait(&test->started);
}

static struct test *open_lane(void **state, size_t load_max, size_t threads_max)
{
    struct test *test = *state;
    test->lane = net_lane_new(&(struct net_lane_options){
        .loop = test->loop, .load_max = load_max, .threads_max = threads_max});
    return test;
}

static void assert_calls(const struct job *job, int done_count, int given_up, int freed)
{
    assert_int_equal(job->done, done_count);
    assert_int_equal(job->given_up, given_up);
    assert_int_equal(job->freed, freed);
}

UNIT_TEST(tasks_run_in_order_on_another_thread_and_end_on_the_loop, set_up, tear_down)
{
    struct test *test = open_lane(state, JOBS_MAX, 1);
    for (size_t i = 0; i < JOBS_MAX; i++)
        assert_true(submit(test, i, LONG_MS));
    assert_true(net_lane_wait(test->lane, LONG_MS));
    assert_int_equal(test->done_count, 0);
    net_loop_run(test->loop); // ends by itself: an idle lane does not keep it
    for (size_t i = 0; i < JOBS_MAX; i++) {
        assert_calls(&test->jobs[i], 1, 0, 0);
        assert_int_equal(test->jobs[i].rank, i + 1);
        assert_false(pthread_equal(test->jobs[i].thread, pthread_self()));
    }
}

UNIT_TEST(full_lane_refuses_until_a_task_is_reported, set_up, tear_down)
{
    struct test *test = open_lane(state, 10, 1);
    struct net_task heavy = task_of(&test->jobs[0]);
    heavy.load = 9;
    assert_true(net_lane_submit(test->lane, &heavy));
    assert_false(net_lane_submit(test->lane, &heavy));
    assert_true(submit(test, 1, 0));
    assert_true(net_lane_wait(test->lane, LONG_MS));
    assert_false(submit(test, 2, 0));
    net_loop_run(test->loop);
    assert_calls(&test->jobs[2], 0, 0, 0);
    assert_true(net_lane_submit(test->lane, &heavy));
}

UNIT_TEST(threads_run_side_by_side_each_with_its_number, set_up, tear_down)
{
    struct test *test = open_lane(state, 3, 2);
    block(test, 0, 0);
    block(test, 1, 0);
    assert_true(submit(test, 2, 0));
    assert_false(net_lane_wait(test->lane, 1));
    assert_false(test->jobs[2].has_run);
    sem_post(&test->gate);
    sem_post(&test->gate);
    net_loop_run(test->loop);
    assert_int_equal(test->jobs[0].thread_number + test->jobs[1].thread_number, 1);
    assert_calls(&test->jobs[2], 1, 0, 0);
}

UNIT_TEST(late_tasks_are_given_up_and_commit_nothing, set_up, tear_down)
{
    struct test *test = open_lane(state, 2, 1);
    block(test, 0, 1);
    assert_true(submit(test, 1, 1));
    net_loop_run(test->loop);
    assert_calls(&test->jobs[0], 0, 1, 0);
    assert_calls(&test->jobs[1], 0, 1, 1);
    assert_true(submit(test, 2, 0));
    assert_false(submit(test, 3, 0)); // the blocked task still counts
    sem_post(&test->gate);
    net_loop_run(test->loop);
    assert_calls(&test->jobs[0], 0, 1, 1);
    assert_false(test->jobs[0].is_committed);
    assert_false(test->jobs[1].has_run);
    assert_calls(&test->jobs[2], 1, 0, 0);
}

static void open_gate(void *context, struct now)
{
    struct test *test = context;
    sem_post(&test->gate);
}

UNIT_TEST(committed_task_is_never_given_up, set_up, tear_down)
{
    struct test *test = open_lane(state, 1, 1);
    struct net_timer *after_limit = net_timer_new(test->loop, open_gate, test);
    test->jobs[0].commits_first = true;
    block(test, 0, 1);
    net_lane_settle(test->lane);
    net_timer_start(after_limit, mono_after(net_loop_now(test->loop).mono, 2));
    net_loop_run(test->loop);
    assert_calls(&test->jobs[0], 1, 0, 0);
    net_timer_free(after_limit);
}

UNIT_TEST(settling_reports_ended_tasks_and_gives_up_the_others, set_up, tear_down)
{
    struct test *test = *state;
    test->lane = net_lane_new(&(struct net_lane_options){.load_max = 3});
    assert_true(submit(test, 0, 0));
    block(test, 1, 0);
    assert_true(submit(test, 2, 0));
    net_lane_settle(test->lane);
    assert_calls(&test->jobs[0], 1, 0, 0);
    assert_calls(&test->jobs[1], 0, 1, 0);
    assert_calls(&test->jobs[2], 0, 1, 1);
    sem_post(&test->gate);
}

UNIT_TEST(blocked_task_delays_neither_other_lanes_nor_the_end, set_up, tear_down)
{
    struct test *test = open_lane(state, 3, 1);
    struct net_lane *blocked = test->lane;
    assert_true(submit(test, 0, 0));
    block(test, 1, LONG_MS);
    assert_true(submit(test, 2, 0));
    open_lane(state, 1, 1);
    assert_true(submit(test, 3, 0));
    assert_true(net_lane_wait(test->lane, LONG_MS));
    assert_false(net_lane_free(blocked, 1));
    net_loop_run(test->loop);
    assert_calls(&test->jobs[0], 0, 0, 1);
    assert_calls(&test->jobs[2], 0, 0, 1);
    assert_calls(&test->jobs[3], 1, 0, 0);
    sem_post(&test->gate);
    for (size_t i = 0; i < 3; i++)
        sem_wait(&test->freed);
    assert_calls(&test->jobs[1], 0, 0, 1);
    assert_false(test->jobs[2].has_run);
}

static void free_lane(struct test *test)
{
    assert_true(net_lane_free(test->lane, NET_LANE_FOREVER));
    test->lane = nullptr;
}

UNIT_TEST(done_may_free_its_lane, set_up, tear_down)
{
    struct test *test = open_lane(state, 2, 1);
    test->after_done = free_lane;
    assert_true(submit(test, 0, 0) && submit(test, 1, 0));
    assert_true(net_lane_wait(test->lane, LONG_MS));
    net_loop_run(test->loop);
    assert_calls(&test->jobs[0], 1, 0, 0);
    assert_calls(&test->jobs[1], 0, 0, 1);
}

static void submit_next_and_await_it(struct test *test)
{
    assert_true(submit(test, (size_t)test->done_count, 0));
    assert_true(net_lane_wait(test->lane, LONG_MS));
    net_loop_stop(test->loop);
}

UNIT_TEST(task_that_done_submits_is_reported_in_a_later_turn, set_up, tear_down)
{
    struct test *test = open_lane(state, 1, 1);
    test->after_done = submit_next_and_await_it;
    assert_true(submit(test, 0, 0));
    net_loop_run(test->loop);
    assert_int_equal(test->done_count, 1);
    net_loop_run(test->loop);
    assert_int_equal(test->done_count, 2);
}

static void *submit_without_done(void *data)
{
    struct job *job = data;
    const struct net_task task = {.run = run, .free_data = free_job, .data = job};
    return net_lane_submit(job->test->lane, &task) ? job : nullptr;
}

UNIT_TEST(any_thread_may_submit_a_task_without_done, set_up, tear_down)
{
    struct test *test = *state;
    pthread_t threads[JOBS_MAX];
    test->lane = net_lane_new(&(struct net_lane_options){.load_max = JOBS_MAX});
    for (size_t i = 0; i < JOBS_MAX; i++)
        assert_int_equal(pthread_create(&threads[i], nullptr, submit_without_done, &test->jobs[i]),
                         0);
    for (size_t i = 0; i < JOBS_MAX; i++)
        pthread_join(threads[i], nullptr);
    assert_true(net_lane_wait(test->lane, LONG_MS));
    for (size_t i = 0; i < JOBS_MAX; i++) {
        assert_true(test->jobs[i].has_run);
        assert_calls(&test->jobs[i], 0, 0, 1);
    }
}
