// Calls that may block: a closed gate stands for the disk that does not respond.
#include "node/io/net/blocking.h"
#include <pthread.h>
#include <semaphore.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <cmocka.h>

#define LONG_MS 60000 // never reached

struct test {
    struct net_loop *loop;
    struct net_blocking *blocking;
    pthread_mutex_t gate;
    sem_t freed; // counts the data freed by threads
    int done, given_up;
    int value; // of the last job
};

// On the heap, because a thread may use it until the end of the process.
struct work {
    struct test *test;
    int value;
    bool is_committed;
};

static int set_up(void **state)
{
    struct test *test = calloc(1, sizeof(*test));
    test->loop = net_loop_new();
    test->blocking = net_blocking_new(test->loop);
    assert_non_null(test->blocking);
    pthread_mutex_init(&test->gate, NULL);
    sem_init(&test->freed, 0, 0);
    *state = test;
    return 0;
}

static int tear_down(void **state)
{
    struct test *test = *state;
    assert_true(net_blocking_free(test->blocking, LONG_MS));
    net_loop_free(test->loop);
    pthread_mutex_destroy(&test->gate);
    sem_destroy(&test->freed);
    free(test);
    return 0;
}

static void pass_gate(struct test *test)
{
    pthread_mutex_lock(&test->gate);
    pthread_mutex_unlock(&test->gate);
}

static void run(void *data, struct net_blocking_call *call)
{
    struct work *work = data;
    pass_gate(work->test);
    work->is_committed = net_blocking_commit(call);
    work->value *= 2;
}

static void run_committed(void *data, struct net_blocking_call *call)
{
    struct work *work = data;
    work->is_committed = net_blocking_commit(call);
    pass_gate(work->test);
}

static void done(void *context, void *data)
{
    struct test *test = context;
    struct work *work = data;
    test->done++;
    test->given_up += work == NULL ? 1 : 0;
    test->value = work == NULL ? 0 : work->value;
    assert_true(work == NULL || work->is_committed);
    free(work);
    net_loop_stop(test->loop);
}

static void free_work(void *data)
{
    struct work *work = data;
    struct test *test = work->test;
    assert_false(work->is_committed);
    free(work);
    sem_post(&test->freed);
}

static struct net_blocking_job make_job(struct test *test, net_blocking_run *what, int64_t wait_ms)
{
    struct work *work = calloc(1, sizeof(*work));
    *work = (struct work){.test = test, .value = 21};
    return (struct net_blocking_job){.run = what,
                                     .done = done,
                                     .free_data = free_work,
                                     .context = test,
                                     .data = work,
                                     .wait_ms = wait_ms};
}

static bool start(struct test *test, net_blocking_run *what, int64_t wait_ms)
{
    const struct net_blocking_job job = make_job(test, what, wait_ms);
    if (net_blocking_start(test->blocking, &job))
        return true;
    free(job.data);
    return false;
}

static void call_ends_on_the_loop_one_at_a_time(void **state)
{
    struct test *test = *state;
    assert_true(start(test, run, LONG_MS));
    assert_false(start(test, run, LONG_MS));
    assert_int_equal(test->done, 0);
    net_loop_run(test->loop);
    assert_int_equal(test->done, 1);
    assert_int_equal(test->value, 42);
    assert_true(start(test, run, LONG_MS));
    net_loop_run(test->loop);
    assert_int_equal(test->done, 2);
    assert_int_equal(test->given_up, 0);
}

static void blocked_call_is_given_up_and_commits_nothing(void **state)
{
    struct test *test = *state;
    pthread_mutex_lock(&test->gate);
    assert_true(start(test, run, 0));
    net_loop_run(test->loop);
    assert_int_equal(test->given_up, 1);
    assert_false(start(test, run, 0)); // one blocked thread is enough
    pthread_mutex_unlock(&test->gate);
}

static void committed_call_is_awaited(void **state)
{
    struct test *test = *state;
    assert_true(start(test, run_committed, LONG_MS));
    assert_true(net_blocking_free(test->blocking, LONG_MS)); // as at the end of the process
    assert_int_equal(test->done, 1);
    assert_int_equal(test->given_up, 0);
    assert_int_equal(test->value, 21);
    test->blocking = NULL;
}

static void end_of_the_process_does_not_wait_for_a_blocked_call(void **state)
{
    struct test *test = *state;
    pthread_mutex_lock(&test->gate);
    assert_true(start(test, run, LONG_MS));
    assert_false(net_blocking_free(test->blocking, 0));
    assert_int_equal(test->given_up, 1);
    test->blocking = NULL;
    pthread_mutex_unlock(&test->gate);
    sem_wait(&test->freed);
}

static void awaited_call_returns_its_result_or_is_given_up(void **state)
{
    struct test *test = *state;
    const struct net_blocking_job quick = make_job(test, run, LONG_MS);
    assert_true(net_blocking_wait(&quick));
    assert_int_equal(((struct work *)quick.data)->value, 42);
    free(quick.data);
    pthread_mutex_lock(&test->gate);
    const struct net_blocking_job blocked = make_job(test, run, 0);
    assert_false(net_blocking_wait(&blocked));
    pthread_mutex_unlock(&test->gate);
    sem_wait(&test->freed);
    assert_int_equal(test->done, 0);
}

int main(void)
{
#define BLOCKING_TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
    const struct CMUnitTest tests[] = {
        BLOCKING_TEST(call_ends_on_the_loop_one_at_a_time),
        BLOCKING_TEST(blocked_call_is_given_up_and_commits_nothing),
        BLOCKING_TEST(committed_call_is_awaited),
        BLOCKING_TEST(end_of_the_process_does_not_wait_for_a_blocked_call),
        BLOCKING_TEST(awaited_call_returns_its_result_or_is_given_up),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
