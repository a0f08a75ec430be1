// The event loop of a test with real sockets or threads. A test that hangs fails at a time limit.
// The clock is the real one, unless the test calls simulated_time_start.
#ifndef SHOAL_TESTS_SUPPORT_TEST_LOOP_H
#define SHOAL_TESTS_SUPPORT_TEST_LOOP_H

#include <stdint.h>
#include "node/io/net/loop.h"
#include "node/io/net/udp.h"

// The test fails if it runs this loop later than limit_ms from now. One such loop at a time.
struct net_loop *test_loop_new(int64_t limit_ms);
void test_loop_free(struct net_loop *loop);
// The same limit for a loop that a fixture has made. Free the timer before the loop.
struct net_timer *test_loop_limit(struct net_loop *loop, int64_t limit_ms);

// Runs the loop for this time, or until a callback stops it. With 0 it runs one turn.
void test_loop_run_for(struct net_loop *loop, int64_t ms);
// Runs the loop until the condition holds at the end of a turn; false if it does not within this
// time. Overwrites the callback of net_loop_each_turn, and clears it afterwards.
typedef bool test_condition(void *context);
bool test_loop_run_until(struct net_loop *loop, test_condition *condition, void *context,
                         int64_t ms);

// Open connections of a listener, also those that its owner has not received yet.
size_t test_loop_connections(struct net_loop *loop, const struct net_listener *listener);
// The port that the system has given to a datagram socket.
uint16_t test_loop_udp_port(struct net_loop *loop, const struct net_udp *udp);

#endif
