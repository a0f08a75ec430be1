// The requests that the reader sends, and their times. This file replaces the daemons
// (daemon/chain_query.h) and the event loop; the ledger is the real one.
#include "node/mining/daemons/chain_reader.h"
#include <stdlib.h>
#include <string.h>
#include "node/books/payments/coinbases.h"
#include "node/mining/daemons/daemons.h"
#include "tests/support/hanging_store.h"
#include "tests/support/test_log.h"
#include "tests/support/unit.h"
#include "tests/unit/node/mining/chain_port/fixture.h"

#define BEGIN_MS 1000000

struct net_timer {
    struct mono_time at;
};

struct net_loop {
    struct now now;
    struct net_timer timer;
};

// Block i has the id i.
struct backend {
    int64_t tip;      // 0: no daemon works
    unsigned working; // a bit for each daemon
    uint64_t arrivals;
    // The open request
    bool is_busy;
    struct chain_query_events events;
    struct chain_query_question questions[CHAIN_QUERY_QUESTIONS_MAX];
    size_t count; // 0: it is for a block
    size_t daemon;
    int64_t height;
};

struct now net_loop_now(struct net_loop *loop)
{
    return loop->now;
}

struct net_timer *net_timer_new(struct net_loop *loop, net_timer_fired *, void *)
{
    return &loop->timer;
}

void net_timer_start(struct net_timer *timer, struct mono_time deadline)
{
    timer->at = deadline;
}

void net_timer_free(struct net_timer *)
{
}

static struct hash256 id_at(int64_t height)
{
    return (struct hash256){{(uint8_t)height, (uint8_t)(height >> 8)}};
}

bool chain_query_tip(const struct backend *backend, struct chain_query_tip *tip)
{
    *tip = (struct chain_query_tip){.id = id_at(backend->tip), .height = backend->tip};
    return backend->tip > 0;
}

bool backend_is_only_sought(const struct backend *)
{
    return false;
}

const struct refused_branches *backend_refused_branches(struct backend *)
{
    return nullptr;
}

bool chain_query_is_busy(const struct backend *backend)
{
    return backend->is_busy;
}

void chain_query_ask(struct backend *backend, const struct chain_query_question *questions,
                     size_t count, const struct chain_query_events *events)
{
    assert_true(!backend->is_busy && count > 0);
    memcpy(backend->questions, questions, count * sizeof(*questions));
    backend->count = count;
    backend->events = *events;
    backend->is_busy = true;
}

void chain_query_request_block(struct backend *backend, size_t daemon, const struct hash256 *id,
                               const struct chain_query_events *events)
{
    assert_false(backend->is_busy);
    backend->count = 0;
    backend->daemon = daemon;
    backend->height = id->bytes[0] | id->bytes[1] << 8;
    backend->events = *events;
    backend->is_busy = true;
}

bool chain_query_choose_daemon(const struct backend *backend, unsigned excluded, size_t *daemon)
{
    unsigned usable = backend->working & ~excluded;
    if (usable != 0 && (usable >> *daemon & 1) == 0)
        *daemon = (usable & 1) != 0 ? 0 : 1;
    return usable != 0;
}

uint64_t chain_query_arrivals(const struct backend *backend)
{
    return backend->arrivals;
}

struct test {
    struct pool pool;
    struct port_node node;
    struct test_log lines;
    struct net_loop loop;
    struct backend backend;
    struct node_core core;
    struct books books;
    struct node_daemons daemons;
    struct chain_reader reader;
};

static int set_up(void **state)
{
    struct test *test = *state = calloc(1, sizeof(*test));
    port_pool_aux(&test->pool);
    port_node_open(&test->node, &test->pool, 1);
    test->loop.now.mono.ms = BEGIN_MS;
    test->backend = (struct backend){.tip = 9, .working = 1};
    test->core = (struct node_core){.pool = &test->pool,
                                    .loop = &test->loop,
                                    .log = test_log_new(&test->lines, LOG_WARN),
                                    .store = test->node.store};
    test->books.ledger = ledger_new(&test->node.env, test->node.chain, test->node.store, 0);
    ledger_follow(test->books.ledger);
    test->daemons.backend = &test->backend;
    test->reader =
        (struct chain_reader){&test->core, &test->books, &test->daemons, .coin = COIN_AUX};
    chain_reader_open(&test->reader);
    return 0;
}

static int tear_down(void **state)
{
    struct test *test = *state;
    chain_reader_close(&test->reader);
    ledger_free(test->books.ledger);
    log_free(test->core.log);
    port_node_close(&test->node);
    free(test);
    return 0;
}

// Ends a turn of the loop after this time. True if a request is open then.
static bool turn(struct test *test, int64_t ms)
{
    test->loop.now.mono.ms += ms;
    chain_reader_turn_ended(&test->reader, test->loop.now);
    return test->backend.is_busy;
}

// The next request comes exactly after this time, and the timer says so.
static void assert_pause(struct test *test, int64_t ms)
{
    assert_false(turn(test, ms - 1));
    assert_int_equal(test->loop.timer.at.ms, test->loop.now.mono.ms + 1);
    assert_true(turn(test, 1));
}

// Ends the open request with answers to its first questions. The chain ends at `tip`.
static void answer(struct test *test, size_t count, int64_t tip)
{
    struct backend *backend = &test->backend;
    assert_true(backend->is_busy && count <= backend->count);
    backend->is_busy = false;
    for (size_t i = 0; i < count; i++) {
        const struct chain_query_question *question = &backend->questions[i];
        const struct hash256 id = id_at(question->height);
        backend->events.answered(backend->events.context, question,
                                 !question->is_by_id && question->height <= tip ? &id : nullptr);
    }
}

// Answers the question for an id, and expects the request for that block at this daemon.
static void expect_block(struct test *test, int64_t height, size_t daemon)
{
    assert_true(turn(test, 0));
    answer(test, 1, test->backend.tip);
    assert_true(turn(test, 0) && test->backend.count == 0);
    assert_int_equal(test->backend.height, height);
    assert_int_equal(test->backend.daemon, daemon);
}

static void make_header(int64_t height, uint8_t bytes[HEADER_SIZE])
{
    struct header header = {.time = UINT32_MAX / 2};
    for (int64_t i = 1; i <= height; i++) {
        header_encode(&header, bytes);
        header.prev = header_id(bytes);
    }
}

static void supply(struct test *test, bool has_block)
{
    uint8_t bytes[HEADER_SIZE];
    make_header(test->backend.height, bytes);
    test->backend.is_busy = false;
    test->backend.events.block_arrived(test->backend.events.context, has_block ? bytes : nullptr,
                                       sizeof(bytes), has_block ? nullptr : "pruned");
}

static void read_block(struct test *test, int64_t height, size_t daemon, bool has_block)
{
    expect_block(test, height, daemon);
    supply(test, has_block);
}

static size_t count_gaps(const struct test *test)
{
    struct gaps gaps;
    ledger_gaps(test->books.ledger, COIN_AUX, UINT32_MAX, &gaps);
    return gaps.count;
}

static size_t count_warnings(const struct test *test)
{
    return test_log_count(&test->lines, "does not supply a block");
}

UNIT_TEST(daemon_gets_a_pause_after_a_slow_block_and_before_the_newest_one, set_up, tear_down)
{
    struct test *test = *state;
    test->backend.tip = 3;
    expect_block(test, 1, 0);
    assert_true(turn(test, 100));
    supply(test, true);
    assert_pause(test, 300);
    read_block(test, 2, 0, true);
    assert_pause(test, 2000 - 400);
    expect_block(test, 3, 0);
    turn(test, 1000);
    supply(test, true);
    test->backend.tip = 4;
    turn(test, 0);
    assert_pause(test, 3000);
}

UNIT_TEST(incomplete_answer_and_a_shorter_chain_are_asked_again_after_a_second, set_up, tear_down)
{
    struct test *test = *state;
    ledger_add(test->books.ledger, &(struct ledger_block){.coin = COIN_AUX, .height = 5});
    ledger_add(test->books.ledger, &(struct ledger_block){COIN_AUX, {{7}}, .height = 20});
    assert_true(turn(test, 0) && test->backend.count == 3);
    answer(test, 1, 0);
    assert_pause(test, 1000);
    answer(test, 2, 0); // it lacks the block to read
    assert_pause(test, 1000);
    answer(test, test->backend.count, 9);
    ledger_add(test->books.ledger, &(struct ledger_block){COIN_AUX, {{8}}, .height = 20});
    assert_true(turn(test, 0) && test->backend.count == 1);
    answer(test, 1, 0); // this "none" is a complete answer
    assert_true(turn(test, 0) && test->backend.count == 0 && test->backend.height == 1);
}

UNIT_TEST(answer_about_another_height_does_not_name_the_wanted_block, set_up, tear_down)
{
    struct test *test = *state;
    ledger_add(test->books.ledger, &(struct ledger_block){COIN_AUX, id_at(5), .height = 5});
    assert_true(turn(test, 0));
    answer(test, 1, 9);
    assert_pause(test, 1000);
    expect_block(test, 1, 0);
}

UNIT_TEST(daemon_that_fails_five_times_is_replaced_and_only_the_last_leaves_a_gap, set_up,
          tear_down)
{
    struct test *test = *state;
    test->backend.working = 3;
    for (size_t daemon = 0; daemon < 2; daemon++) {
        for (int i = 0; i < 5; i++) {
            expect_block(test, 1, daemon);
            answer(test, 0, 0);
            assert_pause(test, 1000);
        }
        assert_int_equal(count_warnings(test), 0);
        answer(test, 1, 9);
        assert_false(turn(test, 0));
    }
    assert_int_equal(count_warnings(test), 1);
    expect_block(test, 2, 0);
}

UNIT_TEST(daemon_that_has_refused_is_asked_again_if_no_other_is_left, set_up, tear_down)
{
    struct test *test = *state;
    test->backend.working = 3;
    read_block(test, 1, 0, false);
    test->backend.working = 0;
    assert_false(turn(test, 0));
    test->backend.working = 1;
    expect_block(test, 1, 0);
}

// Reads up to a tip of 3, which is then two seconds old. No daemon supplies the blocks 1 and 2.
static void leave_two_unread(struct test *test)
{
    test->backend.tip = 3;
    turn(test, 0);
    turn(test, 2000);
    read_block(test, 1, 0, false);
    read_block(test, 2, 0, false);
    read_block(test, 3, 0, true);
    assert_int_equal(count_warnings(test), 1);
}

UNIT_TEST(refused_blocks_are_requested_at_doubling_times_and_from_a_new_daemon, set_up, tear_down)
{
    struct test *test = *state;
    leave_two_unread(test);
    for (int64_t ms = 60000; ms <= 120000; ms *= 2) {
        assert_false(turn(test, ms - 1));
        assert_true(turn(test, 1));
        read_block(test, 2, 0, false);
        read_block(test, 1, 0, false);
    }
    assert_false(turn(test, 0));
    test->backend.arrivals++;
    read_block(test, 2, 0, true);
    read_block(test, 1, 0, false); // this begins a gap, and the times begin again
    assert_int_equal(count_warnings(test), 2);
    assert_false(turn(test, 59999));
    assert_true(turn(test, 1));
}

UNIT_TEST(new_gap_shortens_the_wait_of_earlier_ones, set_up, tear_down)
{
    struct test *test = *state;
    leave_two_unread(test);
    turn(test, 60000);
    read_block(test, 2, 0, false);
    read_block(test, 1, 0, false);
    test->backend.tip = 4;
    turn(test, 0);
    turn(test, 2000);
    read_block(test, 4, 0, false);
    assert_true(turn(test, 60000));
}

UNIT_TEST(daemon_that_had_an_old_block_is_asked_first_for_old_blocks_only, set_up, tear_down)
{
    struct test *test = *state;
    leave_two_unread(test);
    test->backend.working = 3;
    test->backend.arrivals++;
    read_block(test, 2, 0, false);
    read_block(test, 2, 1, true);
    test->backend.tip = 5;
    read_block(test, 4, 0, true);
    test->backend.tip = 4;
    expect_block(test, 1, 1);
}

UNIT_TEST(block_that_the_ledger_no_longer_wants_is_dropped, set_up, tear_down)
{
    struct test *test = *state;
    expect_block(test, 1, 0);
    test->backend.tip = 0;
    turn(test, 0);
    supply(test, false);
    test->backend.tip = 9;
    expect_block(test, 1, 0);
    test->backend.tip = 5000; // the scan skips to the newest blocks
    turn(test, 0);
    supply(test, false);
    assert_int_equal(count_warnings(test), 0);
    expect_block(test, 5000 - 120 + 1, 0);
}

static void finish_scan(struct test *test)
{
    uint8_t bytes[HEADER_SIZE];
    const int64_t tip = test->backend.tip;
    ledger_set_tip(test->books.ledger, COIN_AUX,
                   &(struct chain_query_tip){.id = id_at(tip), .height = tip});
    for (int64_t height = 1; height <= tip; height++) {
        make_header(height, bytes);
        ledger_scan_block(test->books.ledger, COIN_AUX, bytes, sizeof(bytes));
    }
}

UNIT_TEST(silent_store_gets_no_blocks, set_up, tear_down)
{
    struct test *test = *state;
    struct hanging_store hanging;
    hanging_store_hang(&hanging, test->node.store);
    assert_false(turn(test, 0));
    hanging_store_respond(&hanging, test->node.store);
    assert_true(turn(test, 0));
}

UNIT_TEST(reader_pauses_between_txids, set_up, tear_down)
{
    struct test *test = *state;
    struct hanging_store hanging;
    finish_scan(test);
    for (int64_t height = 4; height <= 5; height++)
        coinbases_put(test->node.store, &(struct block_coinbase){COIN_AUX, .height = height});
    store_end_start(test->node.store);
    hanging_store_hang(&hanging, test->node.store);
    turn(test, 0);
    hanging_store_respond(&hanging, test->node.store);
    assert_pause(test, 250);
    read_block(test, 5, 0, true);
    assert_pause(test, 250);
    read_block(test, 4, 0, true);
    assert_false(turn(test, 250));
    assert_int_equal(test->loop.timer.at.ms, MONO_NEVER.ms);
}

UNIT_TEST(scan_is_a_gap_after_five_seconds_behind_or_at_once_without_a_daemon, set_up, tear_down)
{
    struct test *test = *state;
    for (int i = 0; i < 2; i++) {
        test->backend.tip = 1;
        turn(test, 0);
        turn(test, 9000);
        assert_int_equal(count_gaps(test), 0);
        test->backend.tip = i == 0 ? 2 : 0;
        turn(test, 9000);
        turn(test, 4999);
        assert_int_equal(count_gaps(test), 0);
        turn(test, 1);
        assert_int_equal(count_gaps(test), 1);
    }
    test->backend.tip = 1;
    turn(test, 0);
    test->daemons.backend = nullptr;
    turn(test, 0);
    assert_int_equal(count_gaps(test), 1);
}

UNIT_TEST(pool_with_one_coin_has_no_auxiliary_chain_to_read, set_up, tear_down)
{
    struct test *test = *state;
    struct pool pool;
    assert_string_equal(chain_reader_name(&test->reader), "devchain-aux");
    port_pool(&pool);
    test->core.pool = &pool;
    assert_false(turn(test, 0));
    test->reader.coin = COIN_OWN;
    turn(test, 0);
    assert_true(ledger_has_tip(test->books.ledger, COIN_OWN));
    assert_string_equal(chain_reader_name(&test->reader), pool.chain->name);
}

UNIT_TEST(questions_go_on_without_a_pause_while_no_block_is_wanted, set_up, tear_down)
{
    struct test *test = *state;
    finish_scan(test);
    for (uint8_t i = 1; i <= 2; i++) {
        ledger_add(test->books.ledger, &(struct ledger_block){COIN_AUX, {{i}}, .height = 20});
        assert_true(turn(test, 0));
        answer(test, 1, 0);
    }
}

UNIT_TEST(block_that_is_wanted_for_another_reason_begins_with_the_daemon_in_use, set_up, tear_down)
{
    struct test *test = *state;
    finish_scan(test);
    test->backend.working = 3;
    coinbases_put(test->node.store, &(struct block_coinbase){COIN_AUX, .height = 1});
    read_block(test, 1, 0, false);
    test->backend.tip++;
    turn(test, 0);
    turn(test, 2000);
    expect_block(test, test->backend.tip, 0);
}

UNIT_TEST(backlog_of_a_release_is_read_downwards_after_new_blocks, set_up, tear_down)
{
    struct test *test = *state;
    const uint8_t backlog_key[] = {COIN_AUX, 0};
    const int64_t heights[] = {1, 2, 3, 2, 1};
    for (size_t i = 0; i < sizeof(heights) / sizeof(heights[0]); i++) {
        if (heights[i] == 3) {
            ledger_free(test->books.ledger);
            record_remove(test->node.store, RECORD_SCAN, (struct bytes_view){backlog_key, 2});
            test->books.ledger = ledger_new(&test->node.env, test->node.chain, test->node.store, 0);
            ledger_follow(test->books.ledger);
            test->backend.tip = 3;
            turn(test, 0);
            assert_pause(test, 2000);
        }
        expect_block(test, heights[i], 0);
        supply(test, true);
    }
    assert_false(turn(test, 10000));
}
