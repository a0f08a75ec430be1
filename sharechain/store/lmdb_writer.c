#include "sharechain/store/lmdb_writer.h"

#include <errno.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/base/collections/ring.h"
#include "sharechain/store/lmdb_thread.h"

// Minimum time between the starts of two batches. Puts that arrive meanwhile share the next batch:
// its sync, the pages that LMDB copies, and the wake-up of both threads. A flush on an idle disk
// begins at once.
#define GATHER_MS 5
// Once this many bytes or puts wait, they are committed without the delay. A node that catches up
// with its pool pauses when its backlog for the disk is much larger than this, so its puts must not
// wait for the timer.
#define FLUSH_BYTES   (2u << 20)
#define FLUSH_ENTRIES 8192u
// Maximum size of a batch. The first put of a burst need not wait for the last, and a full disk
// needs less free space.
#define BATCH_BYTES   (4u << 20)
#define BATCH_ENTRIES 16384u

struct lmdb_writer {
    struct lmdb_writer_options options;
    struct lmdb_thread thread; // its mutex protects everything below
    // The puts form one list, oldest first. Those before `waiting` are on disk, and wait for the
    // event loop to take them back. The thread reads the `next` pointers within its batch without
    // the mutex; the event loop changes only that of the newest put.
    struct store_entry *oldest;
    struct store_entry *waiting;
    struct store_entry *newest;
    uint64_t sequence; // of the newest put
    uint64_t durable;  // puts up to this one are on disk
    uint64_t pending_bytes;
    uint64_t flushed;       // puts up to this one are written without delay
    uint64_t delayed_bytes; // the size of the puts after `flushed`
    uint64_t delayed_us;    // when their delay ends
    uint64_t gathered_us;   // earliest start of the next batch
    bool is_hurried;        // the event loop waits in store_settle
    bool is_held;           // no commit or chore may start
    bool may_have_chore;
    int trouble;       // the result of the last commit
    uint64_t begun_us; // start of the commit or chore in progress; 0: none
    struct store_commit commits[STORE_COMMITS_KEPT]; // ring of commits not yet returned
    struct ring commits_ring;
};

struct commit_batch {
    const struct store_entry *first;
    struct store_entry *last;
    uint64_t bytes;
    uint64_t duration_us;
};

static void flush(struct lmdb_writer *writer)
{
    if (writer->flushed == writer->sequence)
        return;
    // While earlier flushed puts are not on disk, the thread is busy with them and needs no signal.
    if (writer->flushed <= writer->durable)
        pthread_cond_signal(&writer->thread.changed);
    writer->flushed = writer->sequence;
    writer->delayed_bytes = 0;
}

// The earliest start of the next batch; UINT64_MAX: there is none.
static uint64_t batch_due_us(const struct lmdb_writer *writer)
{
    if (writer->waiting == nullptr || writer->is_held)
        return UINT64_MAX;
    if (writer->flushed <= writer->durable)
        return writer->delayed_us;
    return writer->is_hurried || writer->pending_bytes >= BATCH_BYTES ? 0 : writer->gathered_us;
}

// The callback runs without the mutex, so that the woken event loop does not have to wait for it.
static void wake(struct lmdb_writer *writer)
{
    if (writer->options.wake == nullptr)
        return;
    pthread_mutex_unlock(&writer->thread.mutex);
    writer->options.wake(writer->options.context);
    pthread_mutex_lock(&writer->thread.mutex);
}

static void do_chore(struct lmdb_writer *writer)
{
    writer->may_have_chore = false;
    writer->begun_us = thread_clock_us();
    pthread_mutex_unlock(&writer->thread.mutex);
    bool has_chore = lmdb_committer_has_chore(writer->options.committer);
    if (has_chore)
        lmdb_committer_do_chore(writer->options.committer);
    pthread_mutex_lock(&writer->thread.mutex);
    writer->begun_us = 0;
    pthread_cond_broadcast(&writer->thread.done);
    if (has_chore) {
        writer->may_have_chore = true;
        wake(writer);
    }
}

// Does chores until a batch is due. Returns false when the thread must stop.
static bool wait_for_batch(struct lmdb_writer *writer)
{
    struct lmdb_thread *thread = &writer->thread;
    while (thread->state == LMDB_THREAD_RUNNING) {
        uint64_t due_us = batch_due_us(writer), now_us = thread_clock_us();
        if (due_us <= now_us)
            return true;
        if (writer->may_have_chore && !writer->is_held) {
            do_chore(writer);
        } else if (due_us == UINT64_MAX) {
            pthread_cond_wait(&thread->changed, &thread->mutex);
        } else {
            struct timespec until = thread_after_us(due_us - now_us);
            (void)pthread_cond_timedwait(&thread->changed, &thread->mutex, &until);
        }
    }
    return false;
}

static struct commit_batch take_batch(struct lmdb_writer *writer)
{
    struct commit_batch batch = {.first = writer->waiting, .last = writer->waiting};
    batch.bytes = store_entry_size(batch.last);
    for (unsigned count = 1; batch.last->next != nullptr && count < BATCH_ENTRIES; count++) {
        if (batch.bytes >= BATCH_BYTES)
            break;
        batch.last = batch.last->next;
        batch.bytes += store_entry_size(batch.last);
    }
    flush(writer); // puts that did not fit have waited long enough
    writer->begun_us = thread_clock_us();
    writer->gathered_us = writer->begun_us + GATHER_MS * 1000;
    return batch;
}

static void note_commit(struct lmdb_writer *writer, const struct commit_batch *batch)
{
    writer->commits[ring_push(&writer->commits_ring, STORE_COMMITS_KEPT)] =
        (struct store_commit){.duration_us = batch->duration_us, .bytes = batch->bytes};
}

// New puts signal the condition too, and must not shorten the pause.
static void wait_for_retry(struct lmdb_writer *writer)
{
    struct timespec until = thread_after_us(writer->options.retry_ms * UINT64_C(1000));
    while (writer->thread.state == LMDB_THREAD_RUNNING &&
           pthread_cond_timedwait(&writer->thread.changed, &writer->thread.mutex, &until) !=
               ETIMEDOUT)
        continue;
}

static void *run(void *context)
{
    struct lmdb_writer *writer = context;
    pthread_mutex_lock(&writer->thread.mutex);
    while (wait_for_batch(writer)) {
        struct commit_batch batch = take_batch(writer);
        pthread_mutex_unlock(&writer->thread.mutex);
        int result = lmdb_committer_commit(writer->options.committer, batch.first, batch.last);
        pthread_mutex_lock(&writer->thread.mutex);
        batch.duration_us = thread_clock_us() - writer->begun_us;
        writer->begun_us = 0;
        // The same failure again is no news, and does not wake the event loop every second.
        bool is_news = result == 0 || result != writer->trouble;
        writer->trouble = result;
        if (result == 0) {
            writer->waiting = batch.last->next;
            writer->durable = batch.last->sequence;
            writer->pending_bytes -= batch.bytes;
            writer->may_have_chore = true;
            note_commit(writer, &batch);
        }
        pthread_cond_broadcast(&writer->thread.done);
        if (is_news)
            wake(writer);
        if (result != 0)
            wait_for_retry(writer);
    }
    lmdb_thread_end(&writer->thread);
    return nullptr;
}

static void free_writer(struct lmdb_writer *writer)
{
    while (writer->oldest != nullptr) {
        struct store_entry *next = writer->oldest->next;
        free(writer->oldest);
        writer->oldest = next;
    }
    free(writer);
}

struct lmdb_writer *lmdb_writer_start(const struct lmdb_writer_options *options)
{
    struct lmdb_writer *writer = memory_new(1, sizeof *writer);
    writer->options = *options;
    if (lmdb_thread_start(&writer->thread, run, writer))
        return writer;
    free_writer(writer);
    return nullptr;
}

bool lmdb_writer_stop(struct lmdb_writer *writer, unsigned timeout_ms)
{
    if (writer == nullptr)
        return true;
    if (!lmdb_thread_stop(&writer->thread, timeout_ms))
        return false;
    free_writer(writer);
    return true;
}

uint64_t lmdb_writer_add(struct lmdb_writer *writer, struct store_entry *entry)
{
    pthread_mutex_lock(&writer->thread.mutex);
    uint64_t sequence = ++writer->sequence;
    entry->sequence = sequence;
    if (writer->newest != nullptr)
        writer->newest->next = entry;
    else
        writer->oldest = entry;
    writer->newest = entry;
    writer->pending_bytes += store_entry_size(entry);
    if (writer->waiting == nullptr)
        writer->waiting = entry;
    writer->delayed_bytes += store_entry_size(entry);
    if (writer->delayed_bytes >= FLUSH_BYTES || sequence - writer->flushed >= FLUSH_ENTRIES) {
        flush(writer);
    } else if (sequence == writer->flushed + 1) { // the first put after a flush starts the delay
        writer->delayed_us = thread_clock_us() + writer->options.delay_ms * UINT64_C(1000);
        if (writer->waiting == entry)
            pthread_cond_signal(&writer->thread.changed);
    }
    pthread_mutex_unlock(&writer->thread.mutex);
    return sequence;
}

struct store_entry *lmdb_writer_take_done(struct lmdb_writer *writer)
{
    pthread_mutex_lock(&writer->thread.mutex);
    struct store_entry *entry = writer->oldest;
    if (entry != nullptr && entry->sequence <= writer->durable) {
        writer->oldest = entry->next;
        if (writer->newest == entry)
            writer->newest = nullptr;
    } else {
        entry = nullptr;
    }
    pthread_mutex_unlock(&writer->thread.mutex);
    return entry;
}

const struct store_entry *lmdb_writer_waiting(struct lmdb_writer *writer,
                                              const struct store_entry **last)
{
    pthread_mutex_lock(&writer->thread.mutex);
    const struct store_entry *first = writer->waiting;
    *last = writer->newest;
    pthread_mutex_unlock(&writer->thread.mutex);
    return first;
}

uint64_t lmdb_writer_flush(struct lmdb_writer *writer)
{
    pthread_mutex_lock(&writer->thread.mutex);
    flush(writer);
    uint64_t sequence = writer->sequence;
    pthread_mutex_unlock(&writer->thread.mutex);
    return sequence;
}

void lmdb_writer_look_for_chores(struct lmdb_writer *writer)
{
    pthread_mutex_lock(&writer->thread.mutex);
    writer->may_have_chore = true;
    pthread_cond_signal(&writer->thread.changed);
    pthread_mutex_unlock(&writer->thread.mutex);
}

uint64_t lmdb_writer_durable(struct lmdb_writer *writer)
{
    pthread_mutex_lock(&writer->thread.mutex);
    uint64_t durable = writer->durable;
    pthread_mutex_unlock(&writer->thread.mutex);
    return durable;
}

uint64_t lmdb_writer_pending_bytes(struct lmdb_writer *writer)
{
    pthread_mutex_lock(&writer->thread.mutex);
    uint64_t bytes = writer->pending_bytes;
    pthread_mutex_unlock(&writer->thread.mutex);
    return bytes;
}

int lmdb_writer_trouble(struct lmdb_writer *writer, unsigned limit_ms)
{
    pthread_mutex_lock(&writer->thread.mutex);
    bool hangs =
        writer->begun_us != 0 && thread_clock_us() - writer->begun_us > limit_ms * UINT64_C(1000);
    int trouble = hangs ? ETIMEDOUT : writer->trouble;
    pthread_mutex_unlock(&writer->thread.mutex);
    return trouble;
}

bool lmdb_writer_next_commit(struct lmdb_writer *writer, struct store_commit *commit)
{
    pthread_mutex_lock(&writer->thread.mutex);
    bool is_there = writer->commits_ring.count > 0;
    if (is_there)
        *commit = writer->commits[ring_pop(&writer->commits_ring, STORE_COMMITS_KEPT)];
    pthread_mutex_unlock(&writer->thread.mutex);
    return is_there;
}

bool lmdb_writer_hold(struct lmdb_writer *writer, bool is_held)
{
    pthread_mutex_lock(&writer->thread.mutex);
    writer->is_held = is_held;
    bool is_done = !is_held || writer->begun_us == 0;
    pthread_cond_signal(&writer->thread.changed);
    pthread_mutex_unlock(&writer->thread.mutex);
    return is_done;
}

bool lmdb_writer_settle(struct lmdb_writer *writer, unsigned timeout_ms)
{
    struct timespec until = thread_after_us(timeout_ms * UINT64_C(1000));
    pthread_mutex_lock(&writer->thread.mutex);
    writer->is_hurried = true;
    flush(writer);
    pthread_cond_signal(&writer->thread.changed);
    while ((writer->is_held ? writer->begun_us != 0 : writer->durable < writer->sequence) &&
           pthread_cond_timedwait(&writer->thread.done, &writer->thread.mutex, &until) != ETIMEDOUT)
        continue;
    writer->is_hurried = false;
    bool is_settled = writer->durable == writer->sequence || writer->is_held;
    pthread_mutex_unlock(&writer->thread.mutex);
    return is_settled;
}
