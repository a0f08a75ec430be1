#include "node/io/net/writer.h"
#include <errno.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include "node/io/net/thread.h"
#include "node/base/memory.h"

struct queued_write {
    net_write *write;
    void *context;
    size_t size; // of the data, which follows
};

// Consecutive entries.
struct write_batch {
    uint8_t *bytes;
    size_t size;
    uint64_t refused_count; // entries that came after these and were dropped
};

struct net_writer {
    struct net_writer_options options;
    pthread_t thread;
    atomic_uint_fast64_t dropped_count;
    pthread_mutex_t mutex;  // never held during a write
    pthread_cond_t changed; // signals work for the thread
    pthread_cond_t settled; // signals that all work is done
    // Guarded by the mutex.
    struct write_batch filling;
    bool is_writing;
    bool is_stopping;
    bool is_ended;
    bool is_abandoned; // freed while the thread was blocked: the thread frees the writer
    // Used by the thread only.
    struct write_batch writing;
    uint64_t unreported_count;
};

static bool is_empty(const struct write_batch *batch)
{
    return batch->size == 0 && batch->refused_count == 0;
}

static void free_writer(struct net_writer *writer)
{
    pthread_cond_destroy(&writer->settled);
    pthread_cond_destroy(&writer->changed);
    pthread_mutex_destroy(&writer->mutex);
    free(writer->filling.bytes);
    free(writer->writing.bytes);
    free(writer);
}

static void report(struct net_writer *writer)
{
    const struct net_writer_options *options = &writer->options;
    if (writer->unreported_count > 0 && options->report != NULL &&
        options->report(options->context, writer->unreported_count))
        writer->unreported_count = 0;
}

static void write_batch(struct net_writer *writer)
{
    struct write_batch *batch = &writer->writing;
    size_t at = 0;
    while (at < batch->size) {
        struct queued_write entry;
        memcpy(&entry, batch->bytes + at, sizeof(entry));
        at += sizeof(entry);
        report(writer);
        if (!entry.write(entry.context, batch->bytes + at, entry.size)) {
            writer->unreported_count++;
            atomic_fetch_add(&writer->dropped_count, 1);
        }
        at += entry.size;
    }
    writer->unreported_count += batch->refused_count;
    report(writer);
    batch->size = 0;
    batch->refused_count = 0;
}

static void *run(void *context)
{
    struct net_writer *writer = context;
    pthread_mutex_lock(&writer->mutex);
    while (!writer->is_stopping || !is_empty(&writer->filling)) {
        if (is_empty(&writer->filling)) {
            pthread_cond_wait(&writer->changed, &writer->mutex);
            continue;
        }
        struct write_batch batch = writer->filling;
        writer->filling = writer->writing;
        writer->writing = batch;
        writer->is_writing = true;
        pthread_mutex_unlock(&writer->mutex);
        write_batch(writer);
        pthread_mutex_lock(&writer->mutex);
        writer->is_writing = false;
        pthread_cond_broadcast(&writer->settled);
    }
    writer->is_ended = true;
    bool is_abandoned = writer->is_abandoned;
    pthread_cond_broadcast(&writer->settled);
    pthread_mutex_unlock(&writer->mutex);
    if (is_abandoned)
        free_writer(writer);
    return NULL;
}

struct net_writer *net_writer_new(const struct net_writer_options *options)
{
    struct net_writer *writer = memory_new(1, sizeof(*writer));
    writer->options = *options;
    writer->filling.bytes = memory_resize(NULL, options->queue_size_max, 1);
    writer->writing.bytes = memory_resize(NULL, options->queue_size_max, 1);
    pthread_mutex_init(&writer->mutex, NULL);
    pthread_cond_init(&writer->changed, NULL);
    net_thread_condition_init(&writer->settled);
    if (net_thread_start(&writer->thread, run, writer))
        return writer;
    free_writer(writer);
    return NULL;
}

// After a dropped entry, all further ones wait for the next batch, so that the log has one gap
// instead of several.
static bool append(struct net_writer *writer, const struct queued_write *entry, const void *data)
{
    struct write_batch *batch = &writer->filling;
    size_t room = writer->options.queue_size_max - batch->size;
    if (batch->refused_count > 0 || room < sizeof(*entry) || room - sizeof(*entry) < entry->size) {
        batch->refused_count++;
        atomic_fetch_add(&writer->dropped_count, 1);
        return false;
    }
    memcpy(batch->bytes + batch->size, entry, sizeof(*entry));
    memcpy(batch->bytes + batch->size + sizeof(*entry), data, entry->size);
    batch->size += sizeof(*entry) + entry->size;
    return true;
}

bool net_writer_put(struct net_writer *writer, net_write *write, void *context, const void *data,
                    size_t size)
{
    const struct queued_write entry = {.write = write, .context = context, .size = size};
    pthread_mutex_lock(&writer->mutex);
    bool is_taken = append(writer, &entry, data);
    if (!writer->is_writing)
        pthread_cond_signal(&writer->changed);
    pthread_mutex_unlock(&writer->mutex);
    return is_taken;
}

uint64_t net_writer_dropped(const struct net_writer *writer)
{
    return atomic_load(&writer->dropped_count);
}

static bool is_settled(const struct net_writer *writer)
{
    if (writer->is_stopping)
        return writer->is_ended;
    return !writer->is_writing && is_empty(&writer->filling);
}

// Call with the mutex held.
static bool settle(struct net_writer *writer, int64_t wait_ms)
{
    struct timespec until = net_thread_after(wait_ms);
    int result = 0;
    while (!is_settled(writer) && result != ETIMEDOUT)
        result = pthread_cond_timedwait(&writer->settled, &writer->mutex, &until);
    return is_settled(writer);
}

bool net_writer_flush(struct net_writer *writer, int64_t wait_ms)
{
    pthread_mutex_lock(&writer->mutex);
    bool is_done = settle(writer, wait_ms);
    pthread_mutex_unlock(&writer->mutex);
    return is_done;
}

bool net_writer_free(struct net_writer *writer, int64_t wait_ms)
{
    if (writer == NULL)
        return true;
    pthread_mutex_lock(&writer->mutex);
    writer->is_stopping = true;
    pthread_cond_signal(&writer->changed);
    pthread_t thread = writer->thread;
    bool is_ended = settle(writer, wait_ms);
    writer->is_abandoned = !is_ended;
    pthread_mutex_unlock(&writer->mutex);
    if (!is_ended) {
        pthread_detach(thread);
        return false;
    }
    pthread_join(thread, NULL);
    free_writer(writer);
    return true;
}
