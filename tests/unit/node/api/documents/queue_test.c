// The order and pace in which waiting requests are repeated. World tests have the time limits.
#include "node/api/documents/queue.h"
#include <stdlib.h>
#include "node/io/net/loop.h"
#include "sharechain/store/store.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"

#define REQUESTS_COUNT 20

struct request {
    struct test *test;
    struct document_wait wait;
    size_t answered_as; // 1 for the first answer
};

struct test {
    struct net_loop *loop;
    struct store *store;
    struct document_queue *queue;
    struct request requests[REQUESTS_COUNT];
    size_t answers, repeats_in_turn;
};

static bool on_repeat(void *context)
{
    struct request *request = context;
    struct test *test = request->test;
    assert_int_equal(test->repeats_in_turn++, 0);
    request->answered_as = ++test->answers;
    if (test->answers == REQUESTS_COUNT - 1)
        net_loop_stop(test->loop);
    return true;
}

static void on_turn_ended(void *context, struct now)
{
    ((struct test *)context)->repeats_in_turn = 0;
}

static void clear_test(struct test *test)
{
    document_queue_free(test->queue);
    store_close(test->store);
    net_loop_each_turn(test->loop, nullptr, nullptr);
    net_loop_free(test->loop);
}

static bool on_step(void *context)
{
    struct test *test = context;
    assert_int_equal(test->repeats_in_turn++, 0);
    return ++test->answers == 3;
}

static void expect_step(void *context, struct now now)
{
    struct test *test = context;
    assert_int_equal(test->repeats_in_turn, 1);
    on_turn_ended(test, now);
    if (test->answers == 3)
        net_loop_stop(test->loop);
}

UNIT_TEST(request_with_steps_left_gets_one_in_each_turn)
{
    struct test test = {.loop = net_loop_new(), .store = store_memory_new()};
    struct document_wait wait = {
        .repeat = on_step, .context = &test, .progress.has_steps_left = true};
    struct api_problem problem;
    test.queue = document_queue_new(test.loop, test.store);
    net_loop_each_turn(test.loop, expect_step, &test);
    assert_true(document_queue_add(test.queue, &wait, &problem));
    net_loop_run(test.loop);
    clear_test(&test);
}

UNIT_TEST(turn_repeats_one_request_and_signed_in_clients_come_first)
{
    struct test test = {.loop = net_loop_new(), .store = store_memory_new()};
    struct api_problem problem;
    test.queue = document_queue_new(test.loop, test.store);
    net_loop_each_turn(test.loop, on_turn_ended, &test);
    for (size_t i = 0; i < REQUESTS_COUNT; i++) {
        struct request *request = &test.requests[i];
        *request = (struct request){.test = &test,
                                    .wait = {.repeat = on_repeat,
                                             .context = request,
                                             .role = i % 2 == 0 ? API_PUBLIC : API_VIEWER}};
        assert_true(document_queue_add(test.queue, &request->wait, &problem));
    }
    document_queue_remove(test.queue, &test.requests[0].wait);
    document_queue_wake(test.queue);
    net_loop_run(test.loop);
    assert_int_equal(test.requests[0].answered_as, 0);
    for (size_t i = 1; i < REQUESTS_COUNT; i++)
        assert_int_equal(test.requests[i].answered_as, i / 2 + (i % 2 ? 1 : REQUESTS_COUNT / 2));
    clear_test(&test);
}
