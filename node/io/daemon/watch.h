// Queries about the best chain of the daemon in use: its tip, the ids at heights, and blocks.
//
// One request runs at a time. It ends without an answer if the daemon fails or another one takes
// over, so the caller keeps what it needs to know, and asks again when the backend is not busy.
#ifndef SHOAL_NODE_IO_DAEMON_WATCH_H
#define SHOAL_NODE_IO_DAEMON_WATCH_H

#include "node/io/daemon/backend.h"

#define WATCH_QUESTIONS_MAX 256

struct watch_tip {
    struct hash256 id;
    int64_t height;
};

// Which block has this height in the best chain? With `is_by_id`: does the daemon have this block,
// on any branch?
struct watch_question {
    bool is_by_id;
    int64_t height;
    struct hash256 id;
};

// Called from a later turn of the loop. Arguments are borrowed.
struct watch_events {
    void *context;
    // id: NULL if the daemon has no such block.
    void (*answered)(void *context, const struct watch_question *question,
                     const struct hash256 *id);
    // The first BLOCK_PAYOUTS_SIZE_MAX bytes of the block, its header at least. If the daemon
    // refuses to supply it, they are NULL and `error` says why.
    void (*block_arrived)(void *context, const uint8_t *bytes, size_t size, const char *error);
};

// The block that the current template builds on. False while no daemon works.
bool watch_tip(const struct backend *backend, struct watch_tip *tip);
bool watch_is_busy(const struct backend *backend);
// These need a tip and a backend that is not busy. count: 1 to WATCH_QUESTIONS_MAX.
void watch_ask(struct backend *backend, const struct watch_question *questions, size_t count,
               const struct watch_events *events);
void watch_request_block(struct backend *backend, const struct hash256 *id,
                         const struct watch_events *events);

#endif
