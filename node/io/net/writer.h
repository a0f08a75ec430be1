// Runs writes that may block (paused terminal, full pipe, slow disk) on a separate thread, in
// order. The queue is bounded: entries that do not fit are dropped and counted. Used for everything
// that the event loop writes regularly or at a client's request.
#ifndef SHOAL_NODE_IO_NET_WRITER_H
#define SHOAL_NODE_IO_NET_WRITER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct net_writer;

// Runs on the thread and writes one entry. False if that failed; the entry then counts as dropped.
typedef bool net_write(void *context, const void *data, size_t size);

struct net_writer_options {
    size_t queue_size_max; // in bytes; twice as much is allocated
    // Runs on the thread, at the position where `count` entries are missing, to report them. False
    // if that failed; it is called again after the next entry. May be NULL.
    bool (*report)(void *context, uint64_t count);
    void *context;
};

// NULL if the system lacks resources.
struct net_writer *net_writer_new(const struct net_writer_options *options);
// Copies an entry into the queue. Callable from any thread, never blocks. False if it was dropped.
// `context` is passed to `write` and must stay valid until the entry is written.
bool net_writer_put(struct net_writer *writer, net_write *write, void *context, const void *data,
                    size_t size);
// Entries dropped since the start. Callable from any thread.
uint64_t net_writer_dropped(const struct net_writer *writer);
// Waits until everything is written, at most wait_ms. False if the thread is still writing. After
// true, the thread is idle until the next entry.
bool net_writer_flush(struct net_writer *writer, int64_t wait_ms);
// Flushes and ends the thread. False if a write blocks for longer than wait_ms: the thread and
// every context must then stay until the process ends. Accepts NULL.
bool net_writer_free(struct net_writer *writer, int64_t wait_ms);

#endif
