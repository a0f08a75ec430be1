#include "testnet/miner/workers.h"

#include <pthread.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>
#include "testnet/common/clock.h"
#include "node/base/memory.h"

#define SECOND_NS INT64_C(1000000000)
#define IDLE_NS   (SECOND_NS / 2)
// Of all threads, at least; more slices make a limited hashrate smoother
#define SLICES_PER_SECOND 200
#define SLICE_FAST        131072
#define SLICE_SLOW_LANES  16

struct workers {
    struct miner *miner;
    uint64_t slice; // hashes between two uses of the lock
    size_t count;
    pthread_t *threads;
};

static uint64_t slice_size(const struct miner_settings *settings, uint32_t lanes)
{
    bool is_slow = pow_algorithm(settings->pow)->is_slow;
    uint64_t most = is_slow ? (uint64_t)lanes * SLICE_SLOW_LANES : SLICE_FAST;
    if (settings->hashrate == 0)
        return most;
    // Serve each device several times a second.
    uint64_t turns = settings->connections * settings->channels * 4;
    uint64_t slices = turns > SLICES_PER_SECOND ? turns : SLICES_PER_SECOND;
    uint64_t slice = settings->hashrate / slices;
    // Use full lanes unless a low hashrate would become uneven.
    if (slice > lanes)
        slice -= slice % lanes;
    if (slice == 0)
        slice = 1;
    return slice < most ? slice : most;
}

// Waits until this time or a change. Call with the lock held.
static void wait_until(struct miner *miner, int64_t ns)
{
    struct timespec until = {.tv_sec = ns / SECOND_NS, .tv_nsec = ns % SECOND_NS};
    pthread_cond_timedwait(&miner->changed, &miner->lock, &until);
}

void workers_add_client(struct miner *miner, size_t client)
{
    miner->positions[client] = miner->working_count;
    miner->working[miner->working_count++] = client;
    pthread_cond_broadcast(&miner->changed);
}

void workers_remove_client(struct miner *miner, size_t client)
{
    size_t last = miner->working[--miner->working_count];
    miner->working[miner->positions[client]] = last;
    miner->positions[last] = miner->positions[client];
}

// Takes a task from the next client; SIZE_MAX if none has work.
static size_t take(struct miner *miner, uint64_t slice, struct client_task *task)
{
    for (size_t i = 0; i < miner->working_count && !miner->is_paused; i++) {
        miner->next_working = (miner->next_working + 1) % miner->working_count;
        size_t client = miner->working[miner->next_working];
        if (miner_client_take(miner->clients[client], slice, task))
            return client;
    }
    return SIZE_MAX;
}

static void wake_network(struct miner *miner, size_t client)
{
    const uint64_t one = 1;
    if (miner->is_dirty[client])
        return;
    miner->is_dirty[client] = true;
    miner->dirty[miner->dirty_count++] = client;
    // A failed write means that the counter is full, which also wakes the reader.
    if (miner->dirty_count == 1 && write(miner->wake_fd, &one, sizeof one) < 0)
        return;
}

// A share that awaits its answer counts towards --shares. Call with the lock held.
static bool can_submit(const struct miner *miner)
{
    const struct stats *stats = &miner->stats;
    uint64_t shares = stats->submitted - stats->rejected - stats->unanswered;
    return !miner_has_all_blocks(miner) &&
           (miner->settings->shares == 0 || shares < miner->settings->shares);
}

// Hashes a whole task without holding the lock.
static void work_on(struct miner *miner, struct scanner *scanner, size_t client,
                    const struct client_task *task)
{
    struct scan_hits hits;
    for (uint64_t done = 0; done < task->count && !miner->is_stopping;) {
        pthread_mutex_unlock(&miner->lock);
        uint64_t looked_at = scanner_scan(scanner, &task->work, task->first + (uint32_t)done,
                                          task->count - done, &hits);
        pthread_mutex_lock(&miner->lock);
        done += looked_at;
        miner->stats.hashes += looked_at;
        for (size_t i = 0; i < hits.count && can_submit(miner); i++)
            miner_client_found(miner->clients[client], task, &hits.hits[i], clock_mono_ns() / 1000);
        if (hits.count > 0)
            wake_network(miner, client);
    }
}

static void mine(const struct workers *workers, struct scanner *scanner)
{
    struct miner *miner = workers->miner;
    struct client_task task;
    pthread_mutex_lock(&miner->lock);
    while (!miner->is_stopping) {
        int64_t begin = limiter_reserve(&miner->limiter, workers->slice, clock_mono_ns());
        while (clock_mono_ns() < begin && !miner->is_stopping)
            wait_until(miner, begin);
        size_t client = take(miner, workers->slice, &task);
        if (client != SIZE_MAX)
            work_on(miner, scanner, client, &task);
        else if (!miner->is_stopping)
            wait_until(miner, clock_mono_ns() + IDLE_NS);
    }
    pthread_mutex_unlock(&miner->lock);
}

static void *run(void *context)
{
    const struct workers *workers = context;
    struct scanner *scanner = scanner_new(workers->miner->settings->pow);
    mine(workers, scanner);
    scanner_free(scanner);
    return nullptr;
}

struct workers *workers_start(struct miner *miner)
{
    struct scanner *scanner = scanner_new(miner->settings->pow);
    struct workers *workers = memory_new(1, sizeof *workers);
    workers->miner = miner;
    workers->slice = slice_size(miner->settings, scanner_lanes(scanner));
    scanner_free(scanner);
    workers->threads = memory_new(miner->settings->threads, sizeof *workers->threads);
    while (workers->count < miner->settings->threads) {
        pthread_t *thread = &workers->threads[workers->count];
        if (pthread_create(thread, nullptr, run, workers) != 0) {
            workers_stop(workers);
            return nullptr;
        }
        workers->count++;
    }
    return workers;
}

void workers_stop(struct workers *workers)
{
    if (workers == nullptr)
        return;
    pthread_mutex_lock(&workers->miner->lock);
    workers->miner->is_stopping = true;
    pthread_cond_broadcast(&workers->miner->changed);
    pthread_mutex_unlock(&workers->miner->lock);
    for (size_t i = 0; i < workers->count; i++)
        pthread_join(workers->threads[i], nullptr);
    free(workers->threads);
    free(workers);
}
