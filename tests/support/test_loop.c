#include "tests/support/test_loop.h"
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>
#include "node/io/net/uv_state.h"

static struct net_timer *timer_after(struct net_loop *loop, net_timer_fired *fired, int64_t ms)
{
    struct net_timer *timer = net_timer_new(loop, fired, loop);
    net_timer_start(timer, mono_after(net_loop_now(loop).mono, ms));
    return timer;
}

static void fail_test(void *, struct now)
{
    fail_msg("the test hangs");
}

struct net_timer *test_loop_limit(struct net_loop *loop, int64_t limit_ms)
{
    return timer_after(loop, fail_test, limit_ms);
}

// The timer of the loop that test_loop_new made last.
static struct net_timer **limit(void)
{
    static struct net_timer *timer;
    return &timer;
}

struct net_loop *test_loop_new(int64_t limit_ms)
{
    struct net_loop *loop = net_loop_new();
    assert_non_null(loop);
    *limit() = test_loop_limit(loop, limit_ms);
    return loop;
}

void test_loop_free(struct net_loop *loop)
{
    net_timer_free(*limit());
    *limit() = nullptr;
    net_loop_free(loop);
}

static void stop_loop(void *context, struct now)
{
    net_loop_stop(context);
}

void test_loop_run_for(struct net_loop *loop, int64_t ms)
{
    // From libuv 1.45 on, a timer that is due would stop the loop before it has read any socket.
    if (ms == 0) {
        loop->is_running = true;
        uv_run(&loop->uv, UV_RUN_NOWAIT);
        loop->is_running = false;
        return;
    }
    struct net_timer *end = timer_after(loop, stop_loop, ms);
    net_loop_run(loop);
    net_timer_free(end);
}

struct wait {
    struct net_loop *loop;
    test_condition *condition;
    void *context;
    bool is_met;
};

static void check_condition(void *context, struct now)
{
    struct wait *wait = context;
    wait->is_met = wait->condition(wait->context);
    if (wait->is_met)
        net_loop_stop(wait->loop);
}

bool test_loop_run_until(struct net_loop *loop, test_condition *condition, void *context,
                         int64_t ms)
{
    struct wait wait = {.loop = loop, .condition = condition, .context = context};
    net_loop_each_turn(loop, check_condition, &wait);
    test_loop_run_for(loop, ms);
    net_loop_each_turn(loop, nullptr, nullptr);
    return wait.is_met;
}

size_t test_loop_connections(struct net_loop *loop, const struct net_listener *listener)
{
    size_t count = 0;
    const struct net_connection *connection = LIST_FIRST(&loop->connections);
    for (; connection != nullptr; connection = LIST_NEXT(connection, list_entry))
        count += connection->listener == listener;
    return count;
}

struct port_search {
    const struct net_udp *udp;
    struct net_address bound;
};

static void read_address(uv_handle_t *handle, void *context)
{
    struct port_search *search = context;
    struct sockaddr_storage bound;
    int size = sizeof(bound);
    if (handle->data != search->udp)
        return;
    assert_int_equal(uv_udp_getsockname((uv_udp_t *)handle, (struct sockaddr *)&bound, &size), 0);
    net_address_from_socket((const struct sockaddr *)&bound, &search->bound);
}

uint16_t test_loop_udp_port(struct net_loop *loop, const struct net_udp *udp)
{
    struct port_search search = {.udp = udp};
    uv_walk(&loop->uv, read_address, &search);
    assert_int_not_equal(search.bound.port, 0);
    return search.bound.port;
}
