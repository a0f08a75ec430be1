// Deferred writes to a farm of socket pairs. The test plays the scheduler: a writer may never run,
// or be interrupted in its write until the loop waits for it.
#include "node/io/net/writers.h"
#include <errno.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/base/thread.h"
#include "node/io/net/cores.h"
#include "node/io/net/lane.h"
#include "node/io/net/uv_state.h"
#include "tests/support/seeded.h"
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"

#define MINERS   300 // the rest of the farm is only counted, so that 1024 open files are enough
#define LIMIT_MS 60000
#define LARGE    NET_WRITERS_SIZE_MAX // more than a socket of this test takes

enum scheduling { WRITERS_RUN, WRITERS_NEVER_RUN, WRITERS_FAIL_TO_START };

// Each byte of a stream follows from its miner and its position.
struct miner {
    struct net_connection *connection; // nullptr after `closed`
    int socket;                        // the miner's end
    uint64_t number;
    size_t written, read;
    size_t drained_count;
    bool has_ended;
};

struct farm {
    struct net_loop *loop;
    struct log *log;
    struct net_listener *listener;
    struct miner miners[MINERS];
    uint64_t joined_count;
    pthread_t loop_thread;
    size_t cores;
    int64_t skipped_ms;
    enum scheduling scheduling;
    size_t starts; // of threads, also those that fail
    void *(*run_writer)(void *context);
    sem_t test_ended;
    atomic_int send_error;    // of the next deferred write; 0: none
    atomic_int to_interrupt;  // so many of the next writes of writers
    size_t interrupted_count; // writers that go on when the loop waits
    sem_t interrupted, resumed, asleep;
    size_t sends_of_loop;
};

static struct farm *the_farm(void)
{
    static struct farm farm;
    return &farm;
}

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
typeof(net_cores_granted) __wrap_net_cores_granted;
size_t __wrap_net_cores_granted(const char *)
{
    return the_farm()->cores;
}

typeof(net_loop_now) __real_net_loop_now, __wrap_net_loop_now;
struct now __wrap_net_loop_now(struct net_loop *loop)
{
    struct now now = __real_net_loop_now(loop);
    now.mono.ms += the_farm()->skipped_ms;
    return now;
}

static void *run_after_test(void *context)
{
    while (sem_wait(&the_farm()->test_ended) != 0)
        continue;
    return the_farm()->run_writer(context);
}

typeof(thread_start) __real_thread_start, __wrap_thread_start;
bool __wrap_thread_start(pthread_t *thread, void *(*run)(void *), void *context)
{
    struct farm *farm = the_farm();
    farm->starts++;
    if (farm->scheduling == WRITERS_NEVER_RUN && farm->run_writer == nullptr)
        farm->run_writer = run;
    return farm->scheduling != WRITERS_FAIL_TO_START &&
           __real_thread_start(thread, farm->scheduling == WRITERS_RUN ? run : run_after_test,
                               context);
}

typeof(sem_wait) __real_sem_wait, __wrap_sem_wait;
int __wrap_sem_wait(sem_t *semaphore)
{
    struct farm *farm = the_farm();
    if (!pthread_equal(pthread_self(), farm->loop_thread)) {
        sem_post(&farm->asleep);
    } else {
        for (; farm->interrupted_count > 0; farm->interrupted_count--)
            sem_post(&farm->resumed);
    }
    return __real_sem_wait(semaphore);
}

typeof(send) __real_send, __wrap_send;
ssize_t __wrap_send(int descriptor, const void *data, size_t size, int flags)
{
    struct farm *farm = the_farm();
    if (pthread_equal(pthread_self(), farm->loop_thread)) {
        farm->sends_of_loop++;
    } else if (atomic_fetch_sub(&farm->to_interrupt, 1) > 0) {
        sem_post(&farm->interrupted);
        __real_sem_wait(&farm->resumed);
    }
    errno = atomic_exchange(&farm->send_error, 0);
    return errno != 0 ? -1 : __real_send(descriptor, data, size, flags);
}

static void await(sem_t *semaphore)
{
    alarm(LIMIT_MS / 1000); // ends a test that hangs
    assert_int_equal(__real_sem_wait(semaphore), 0);
    alarm(0);
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

static void on_received(void *, struct net_connection *, const uint8_t *, size_t)
{
}

static void on_drained(void *context, struct net_connection *)
{
    ((struct miner *)context)->drained_count++;
}

static void on_closed(void *context, struct net_connection *connection, const char *)
{
    struct miner *miner = context;
    if (miner->connection == connection)
        miner->connection = nullptr;
}

static void join(struct farm *farm, struct miner *miner)
{
    static const struct net_connection_events events = {
        .received = on_received, .drained = on_drained, .closed = on_closed};
    int ends[2], room = 8192;
    assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends), 0);
    assert_int_equal(setsockopt(ends[0], SOL_SOCKET, SO_SNDBUF, &room, sizeof(room)), 0);
    *miner = (struct miner){.socket = ends[1], .number = ++farm->joined_count};
    miner->connection =
        net_listener_adopt(farm->listener, ends[0], &(struct net_address){.is_unix = true});
    assert_non_null(miner->connection);
    net_connection_begin(miner->connection, &events, miner);
}

static int set_up(void **state)
{
    struct error error = {};
    struct farm *farm = *state = the_farm();
    *farm = (struct farm){.loop = test_loop_new(LIMIT_MS),
                          .log = log_new_silent(),
                          .loop_thread = pthread_self(),
                          .cores = 2,
                          .scheduling = WRITERS_NEVER_RUN};
    sem_init(&farm->interrupted, 0, 0);
    sem_init(&farm->resumed, 0, 0);
    sem_init(&farm->asleep, 0, 0);
    sem_init(&farm->test_ended, 0, 0);
    farm->loop->turn.others.count = NET_WRITERS_CONNECTIONS - MINERS;
    const struct net_listen_options options = {
        .address = "127.0.0.1:0", .is_patient = true, .send_bytes_max = 1 << 20, .log = farm->log};
    farm->listener = net_listener_open(farm->loop, &options, &error);
    assert_non_null(farm->listener);
    for (size_t i = 0; i < MINERS; i++)
        join(farm, &farm->miners[i]);
    return 0;
}

static int tear_down(void **state)
{
    struct farm *farm = *state;
    for (size_t i = 0; i < NET_WRITERS_MAX; i++) {
        sem_post(&farm->resumed);
        sem_post(&farm->test_ended);
    }
    for (size_t i = 0; i < MINERS; i++)
        close(farm->miners[i].socket);
    net_listener_close(farm->listener);
    test_loop_free(farm->loop);
    log_free(farm->log);
    return 0;
}

static uint8_t byte_at(const struct miner *miner, size_t position)
{
    return (uint8_t)(((miner->number << 24) + position) * 0x9e3779b97f4a7c15u >> 56);
}

static size_t send_job(struct miner *miner, size_t size)
{
    uint8_t *job = memory_new(size + 1, 1);
    for (size_t i = 0; i < size; i++)
        job[i] = byte_at(miner, miner->written++);
    size_t queued = net_connection_write(miner->connection, job, size);
    memset(job, 0, size); // the bytes were only borrowed
    free(job);
    return queued;
}

// Checks what has arrived, and returns the number of bytes so far.
static size_t receive(struct miner *miner)
{
    uint8_t data[4096];
    ssize_t size;
    while ((size = read(miner->socket, data, sizeof(data))) > 0) {
        for (ssize_t i = 0; i < size; i++) {
            if (data[i] != byte_at(miner, miner->read++))
                fail_msg("byte %zu is wrong", miner->read - 1);
        }
    }
    miner->has_ended = size == 0;
    return miner->read;
}

static void receive_all(struct farm *farm, struct miner *miner)
{
    while (receive(miner) < miner->written)
        test_loop_run_for(farm->loop, 0);
    assert_int_equal(miner->read, miner->written);
}

// Sends a slice of jobs. True if the first one was deferred.
static bool defers(struct farm *farm)
{
    net_writers_begin(farm->loop);
    for (size_t i = 0; i < 100; i++)
        assert_int_equal(send_job(&farm->miners[i], 100), 0);
    bool is_deferred = receive(&farm->miners[0]) < farm->miners[0].written;
    net_writers_end(farm->loop);
    for (size_t i = 0; i < 100; i++)
        assert_int_equal(receive(&farm->miners[i]), farm->miners[i].written);
    return is_deferred;
}

UNIT_TEST(loop_writes_what_a_writer_that_never_runs_has_left, set_up, tear_down)
{
    struct farm *farm = *state;
    assert_true(defers(farm));
    assert_true(defers(farm));
    assert_int_equal(farm->starts, 1);
    send_job(&farm->miners[0], 100); // outside a slice
    assert_int_equal(receive(&farm->miners[0]), 300);
}

UNIT_TEST(few_miners_need_no_writer, set_up, tear_down)
{
    struct farm *farm = *state;
    net_connection_reset(farm->miners[MINERS - 1].connection);
    assert_false(defers(farm));
    assert_int_equal(farm->starts, 0);
    close(farm->miners[MINERS - 1].socket);
    join(farm, &farm->miners[MINERS - 1]);
    net_connection_demote(farm->miners[MINERS - 1].connection); // like one without a share
    assert_true(defers(farm));
}

UNIT_TEST(each_round_has_as_many_writers_as_other_cores_up_to_a_limit, set_up, tear_down)
{
    static const size_t cores[] = {1, 2, 3, 64, 1}, starts[] = {0, 1, 2, NET_WRITERS_MAX};
    struct farm *farm = *state;
    for (size_t i = 0; i < 5; i++) {
        farm->cores = cores[i];
        farm->skipped_ms += 1000;
        assert_int_equal(defers(farm), cores[i] > 1);
        assert_int_equal(farm->starts, starts[i < 3 ? i : 3]);
    }
}

static void compute(void *, struct net_call *)
{
}

static void on_computed(void *, void *)
{
}

UNIT_TEST(writers_leave_a_core_to_each_thread_of_a_lane_that_reserves_it, set_up, tear_down)
{
    struct farm *farm = *state;
    const struct net_task task = {.run = compute, .done = on_computed, .data = farm};
    struct net_lane *lane = net_lane_new(&(struct net_lane_options){
        .loop = farm->loop, .load_max = 3, .threads_max = 2, .reserves_cores = true});
    farm->scheduling = WRITERS_RUN;
    for (size_t i = 0; i < 3; i++)
        assert_true(net_lane_submit(lane, &task));
    farm->scheduling = WRITERS_NEVER_RUN;
    for (farm->cores = 2; farm->cores <= 4; farm->cores++) {
        farm->skipped_ms += 1000;
        assert_int_equal(defers(farm), farm->cores == 4);
    }
    assert_true(net_lane_wait(lane, NET_LANE_FOREVER));
    net_lane_settle(lane);
    farm->cores = 2;
    farm->skipped_ms += 1000;
    assert_true(defers(farm));
    net_lane_free(lane, NET_LANE_FOREVER);
}

UNIT_TEST(loop_writes_alone_while_the_system_provides_no_thread, set_up, tear_down)
{
    struct farm *farm = *state;
    farm->scheduling = WRITERS_FAIL_TO_START;
    assert_true(defers(farm));
    assert_false(defers(farm));
    assert_int_equal(farm->starts, 1);
    farm->skipped_ms += 1000;
    assert_true(defers(farm));
    assert_int_equal(farm->starts, 2);
}

UNIT_TEST(slice_may_have_any_number_of_writes_and_bytes, set_up, tear_down)
{
    struct farm *farm = *state;
    net_writers_begin(farm->loop);
    for (size_t i = 0; i < MINERS; i++)
        assert_int_equal(send_job(&farm->miners[i], i < 20 ? LARGE : 10), 0);
    net_writers_end(farm->loop);
    for (size_t i = 0; i < MINERS; i++)
        receive_all(farm, &farm->miners[i]);
}

UNIT_TEST(only_a_small_write_to_an_idle_miner_is_deferred, set_up, tear_down)
{
    struct farm *farm = *state;
    struct miner *behind = &farm->miners[0], *proxy = &farm->miners[1], *peer = &farm->miners[2];
    size_t queued = send_job(behind, LARGE);
    assert_true(queued > 0);
    net_writers_begin(farm->loop);
    assert_int_equal(send_job(behind, 100), queued + 100);
    assert_int_equal(send_job(behind, 0), queued + 100);
    assert_true(send_job(proxy, LARGE + 1) > 0);
    peer->connection->is_patient = false;
    send_job(peer, 100);
    assert_int_equal(receive(peer), 100);
    net_writers_end(farm->loop);
    receive_all(farm, behind);
    receive_all(farm, proxy);
}

// The engine closes a miner whose queue is too long, and could not hold back its second job.
UNIT_TEST(rest_of_a_short_write_is_queued_but_not_counted, set_up, tear_down)
{
    struct farm *farm = *state;
    struct miner *miner = &farm->miners[0];
    net_writers_begin(farm->loop);
    assert_int_equal(send_job(miner, LARGE), 0);
    assert_int_equal(send_job(miner, 100), 100);
    net_writers_end(farm->loop);
    assert_int_equal(net_connection_descriptor(miner->connection), -1);
    receive(miner);
    test_loop_run_for(farm->loop, 0); // sends a part of the rest
    assert_true(send_job(miner, 100) > 0);
    receive_all(farm, miner);
    test_loop_run_for(farm->loop, 0);
    assert_int_equal(miner->drained_count, 1);
    size_t queued = send_job(miner, 3 * (size_t)LARGE);
    assert_int_equal(queued, net_connection_queued(miner->connection));
}

UNIT_TEST(errors_have_the_same_effects_as_those_of_the_loop, set_up, tear_down)
{
    static const int errors[] = {EAGAIN, ENOBUFS, EINTR, EPIPE, ECONNRESET, ETIMEDOUT};
    struct farm *farm = *state;
    for (size_t i = 0; i < 6; i++) {
        struct miner *miner = &farm->miners[i];
        farm->send_error = errors[i];
        net_writers_begin(farm->loop);
        send_job(miner, 100);
        net_writers_end(farm->loop);
        assert_int_equal(net_connection_is_ending(miner->connection), errors[i] == ETIMEDOUT);
        assert_int_equal(receive(miner), i < 3 ? 100 : 0);
    }
}

UNIT_TEST(second_write_ends_where_the_first_has_failed, set_up, tear_down)
{
    struct farm *farm = *state;
    farm->send_error = ETIMEDOUT;
    net_writers_begin(farm->loop);
    send_job(&farm->miners[0], 100);
    assert_int_equal(send_job(&farm->miners[0], 100), 0);
    net_writers_end(farm->loop);
    assert_int_equal(receive(&farm->miners[0]), 0);
    assert_true(farm->miners[0].has_ended);
}

// Begins a slice of ten jobs for each writer. The first ones have been taken but not sent.
static void interrupt_writers(struct farm *farm, size_t count)
{
    farm->scheduling = WRITERS_RUN;
    farm->to_interrupt = (int)count;
    net_writers_begin(farm->loop);
    for (size_t i = 0; i < 10 * count; i++)
        send_job(&farm->miners[i], 100);
    for (; farm->interrupted_count < count; farm->interrupted_count++)
        await(&farm->interrupted);
}

static struct miner *interrupt_writer(struct farm *farm)
{
    interrupt_writers(farm, 1);
    return &farm->miners[0];
}

UNIT_TEST(several_writers_work_at_once, set_up, tear_down)
{
    struct farm *farm = *state;
    farm->cores = 1 + NET_WRITERS_MAX;
    interrupt_writers(farm, NET_WRITERS_MAX);
    net_writers_end(farm->loop);
    assert_int_equal(farm->sends_of_loop, 9 * NET_WRITERS_MAX);
}

UNIT_TEST(writer_sends_all_that_waits_and_returns_for_later_slices, set_up, tear_down)
{
    struct farm *farm = *state;
    for (size_t slice = 0; slice < 2; slice++) {
        interrupt_writer(farm);
        if (slice == 0)
            await(&farm->asleep); // its wait for the first wake-up
        farm->interrupted_count = 0;
        sem_post(&farm->resumed);
        await(&farm->asleep);
        net_writers_end(farm->loop);
        assert_int_equal(farm->sends_of_loop, 0);
    }
    assert_int_equal(farm->starts, 1);
}

UNIT_TEST(interrupted_writer_holds_only_its_own_write, set_up, tear_down)
{
    struct farm *farm = *state;
    interrupt_writer(farm);
    net_writers_end(farm->loop);
    assert_int_equal(farm->sends_of_loop, 9);
    for (size_t i = 0; i < 10; i++)
        assert_int_equal(receive(&farm->miners[i]), 100);
}

UNIT_TEST(second_write_waits_for_the_first, set_up, tear_down)
{
    struct farm *farm = *state;
    struct miner *miner = interrupt_writer(farm);
    send_job(&farm->miners[5], 100);
    assert_int_equal(farm->interrupted_count, 1); // that of another miner does not
    send_job(miner, 100);
    assert_int_equal(farm->interrupted_count, 0);
    net_writers_end(farm->loop);
    assert_int_equal(receive(miner), 200);
}

UNIT_TEST(close_waits_for_the_write, set_up, tear_down)
{
    struct farm *farm = *state;
    struct miner *miner = interrupt_writer(farm);
    net_connection_close(miner->connection);
    assert_int_equal(receive(miner), 100);
    net_writers_end(farm->loop);
}

UNIT_TEST(reset_waits_for_the_write_before_it_frees_the_descriptor, set_up, tear_down)
{
    struct farm *farm = *state;
    struct miner *miner = interrupt_writer(farm);
    net_connection_reset(miner->connection);
    assert_int_equal(receive(miner), 100);
    assert_true(miner->has_ended);
    net_writers_end(farm->loop);
}

UNIT_TEST(hand_over_waits_for_the_write, set_up, tear_down)
{
    struct farm *farm = *state;
    struct miner *miner = interrupt_writer(farm);
    assert_true(net_connection_descriptor(miner->connection) >= 0);
    assert_int_equal(receive(miner), 100);
    net_writers_end(farm->loop);
}

// The newcomer gets the descriptor of the miner that has just been reset.
static void replace(struct farm *farm, struct miner *miner)
{
    bool is_idle = net_connection_descriptor(miner->connection) >= 0;
    net_connection_reset(miner->connection);
    if (is_idle)
        assert_int_equal(receive(miner), miner->written);
    close(miner->socket);
    join(farm, miner);
}

// Also for ThreadSanitizer. Only 64 miners get jobs, so that their writes often meet.
UNIT_TEST(streams_stay_whole_while_miners_stall_and_are_replaced, set_up, tear_down)
{
    struct farm *farm = *state;
    struct seeded seeded = {1};
    farm->scheduling = WRITERS_RUN;
    farm->cores = 1 + NET_WRITERS_MAX;
    for (size_t slice = 0; slice < 200; slice++) {
        net_writers_begin(farm->loop);
        for (size_t i = 0; i < 56; i++) {
            struct miner *miner = &farm->miners[seeded_below(&seeded, 64)];
            send_job(miner, 1 + seeded_below(&seeded, 4000));
            if (seeded_below(&seeded, 50) == 0)
                replace(farm, miner);
            else if (miner->number % 4 != 0 || seeded_below(&seeded, 20) == 0)
                receive(miner);
        }
        net_writers_end(farm->loop);
        test_loop_run_for(farm->loop, 0);
    }
    for (size_t i = 0; i < 64; i++)
        receive_all(farm, &farm->miners[i]);
}
