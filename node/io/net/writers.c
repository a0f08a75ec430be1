// The loop adds writes to a ring, and any thread takes the next one by raising `taken`. A writer
// touches only the write that it has taken, and nothing is assigned to it in advance. So the loop
// never waits for a writer that has not woken up, only for one that is in the middle of a write.
//
// The writers do not use a lane, whose mutex and condition variable can make the loop wait for an
// idle thread that the system does not schedule. sem_post never waits.
#include "node/io/net/writers.h"
#include <sched.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/thread.h"
#include "node/io/net/cores.h"
#include "node/io/net/uv_state.h"

#define WRITES_MAX  256
#define BYTES_MAX   (1u << 20)
#define WAKE_WRITES 2     // waiting writes for each writer that is woken
#define SPIN_NS     50000 // most writes end sooner than a sleeping loop would wake up
#define RECOUNT_MS  1000  // the cores are counted again after this time

struct deferred_write {
    struct net_connection *connection; // only for the loop; nullptr once the write is complete
    int descriptor;
    const uint8_t *data;
    size_t size;
    int result; // bytes sent, or an error of libuv
    sem_t written;
};

struct net_writers {
    struct deferred_write ring[WRITES_MAX];
    // These count writes, and never decrease: completed <= taken <= added.
    _Atomic uint64_t added, taken;
    sem_t wake;
    atomic_size_t awake; // writers that run, or for which `wake` was posted
    atomic_bool is_closed;
    // Only for the loop
    uint64_t completed;
    pthread_t threads[NET_WRITERS_MAX];
    size_t threads_count;
    size_t used; // of `bytes`
    uint8_t bytes[BYTES_MAX];
};

// Takes the next write and sends it. False if all writes below `end` are taken.
static bool send_next(struct net_writers *writers, uint64_t end)
{
    uint64_t next = writers->taken;
    do {
        if (next >= end)
            return false;
    } while (!atomic_compare_exchange_weak(&writers->taken, &next, next + 1));
    struct deferred_write *write = &writers->ring[next % WRITES_MAX];
    write->result = net_tcp_send(write->descriptor, write->data, write->size);
    sem_post(&write->written);
    return true;
}

static void *run_writer(void *context)
{
    struct net_writers *writers = context;
    // With this policy, a writer that wakes up does not preempt the loop or another program.
    pthread_setschedparam(pthread_self(), SCHED_BATCH, &(struct sched_param){});
    while (!writers->is_closed) {
        if (sem_wait(&writers->wake) != 0)
            continue;
        while (send_next(writers, writers->added))
            continue;
        writers->awake--;
    }
    return nullptr;
}

void net_writers_complete(struct net_connection *connection)
{
    struct net_writers *writers = connection->loop->writers;
    if (connection->deferred == 0)
        return;
    struct deferred_write *write = &writers->ring[(connection->deferred - 1) % WRITES_MAX];
    while (send_next(writers, connection->deferred))
        continue;
    // If the writer was interrupted, a sleeping loop leaves its core to it.
    for (uint64_t until = 0; sem_trywait(&write->written) != 0;) {
        until = until != 0 ? until : net_clock_ns() + SPIN_NS;
        if (net_clock_ns() > until && sem_wait(&write->written) == 0)
            break;
    }
    write->connection = nullptr;
    connection->deferred = 0;
    net_connection_finish_write(connection, write->data, write->size, write->result);
    connection->unreported = (uint32_t)net_connection_queued(connection);
}

static void complete_all(struct net_writers *writers)
{
    while (send_next(writers, writers->added))
        continue;
    while (writers->completed < writers->added) {
        struct net_connection *connection =
            writers->ring[writers->completed++ % WRITES_MAX].connection;
        if (connection != nullptr)
            net_writers_complete(connection);
    }
    writers->used = 0;
}

// The cores that neither the loop nor a lane needs. A writer must not delay the parser of a
// template.
static size_t count_spare_cores(const struct net_loop *loop)
{
    size_t used = 1 + loop->cores_reserved;
    return loop->cores > used ? loop->cores - used : 0;
}

static void wake_writer(struct net_loop *loop)
{
    struct net_writers *writers = loop->writers;
    size_t awake = writers->awake;
    if (awake == NET_WRITERS_MAX || awake >= count_spare_cores(loop) ||
        writers->added - writers->taken < WAKE_WRITES * (awake + 1))
        return;
    if (awake == writers->threads_count) {
        if (!thread_start(&writers->threads[awake], run_writer, writers)) {
            loop->cores = 1 + awake; // until they are counted again
            return;
        }
        writers->threads_count++;
    }
    writers->awake++;
    sem_post(&writers->wake);
}

bool net_writers_defer(struct net_connection *connection, const void *data, size_t size)
{
    struct net_loop *loop = connection->loop;
    struct net_writers *writers = loop->writers;
    uv_os_fd_t descriptor;
    if (!loop->is_deferring || !connection->is_patient || size > NET_WRITERS_SIZE_MAX ||
        uv_fileno(&connection->uv.handle, &descriptor) != 0)
        return false;
    if (writers->added - writers->completed == WRITES_MAX || size > BYTES_MAX - writers->used)
        complete_all(writers);
    struct deferred_write *write = &writers->ring[writers->added % WRITES_MAX];
    write->connection = connection;
    write->descriptor = descriptor;
    write->data = memcpy(writers->bytes + writers->used, data, size);
    write->size = size;
    writers->used += size;
    connection->deferred = ++writers->added;
    wake_writer(loop);
    return true;
}

static struct net_writers *writers_new(void)
{
    struct net_writers *writers = memory_new(1, sizeof(*writers));
    for (size_t i = 0; i < WRITES_MAX; i++)
        sem_init(&writers->ring[i].written, 0, 0);
    sem_init(&writers->wake, 0, 0);
    return writers;
}

size_t net_loop_cores(struct net_loop *loop)
{
    struct now now = net_loop_now(loop);
    if (mono_is_due(loop->cores_until, now)) {
        loop->cores = net_cores_granted("");
        loop->cores_until = mono_after(now.mono, RECOUNT_MS);
    }
    return loop->cores;
}

void net_writers_begin(struct net_loop *loop)
{
    if (loop->turn.preferred.count + loop->turn.others.count < NET_WRITERS_CONNECTIONS)
        return;
    loop->is_deferring = net_loop_cores(loop) > 1 && count_spare_cores(loop) > 0;
    if (loop->is_deferring && loop->writers == nullptr)
        loop->writers = writers_new();
}

void net_writers_end(struct net_loop *loop)
{
    loop->is_deferring = false;
    if (loop->writers != nullptr)
        complete_all(loop->writers);
}

void net_writers_free(struct net_writers *writers)
{
    if (writers == nullptr)
        return;
    writers->is_closed = true;
    for (size_t i = 0; i < writers->threads_count; i++)
        sem_post(&writers->wake);
    for (size_t i = 0; i < writers->threads_count; i++)
        pthread_join(writers->threads[i], nullptr);
    free(writers);
}
