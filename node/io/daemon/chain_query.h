// Queries about the best chain of the daemon in use: its tip, the ids at heights, and blocks.
//
// One request runs at a time. It ends without an answer if the daemon fails, lacks the anchor, or
// is replaced. So the caller keeps what it needs to know, and asks again when the backend is idle.
#ifndef SHOAL_NODE_IO_DAEMON_CHAIN_QUERY_H
#define SHOAL_NODE_IO_DAEMON_CHAIN_QUERY_H

#include "node/io/daemon/backend.h"

#define CHAIN_QUERY_QUESTIONS_MAX 255

struct chain_query_tip {
    struct hash256 id;
    int64_t height;
    uint32_t median_time;   // an overestimate if the daemon does not report it
    struct pace other_pace; // set only if the daemon's pace differs from the pool's rules
};

// Which block has this height in the best chain? With `is_by_id`: does the daemon have this block,
// on any branch?
struct chain_query_question {
    bool is_by_id;
    int64_t height;
    struct hash256 id;
};

// Called from a later turn of the loop. Arguments are borrowed.
struct chain_query_events {
    void *context;
    // id: nullptr if the daemon has no such block.
    void (*answered)(void *context, const struct chain_query_question *question,
                     const struct hash256 *id);
    // The first BLOCK_PAYOUTS_SIZE_MAX bytes of the block, its header at least. If the daemon
    // refuses to supply it, they are nullptr and `error` says why.
    void (*block_arrived)(void *context, const uint8_t *bytes, size_t size, const char *error);
};

// The current template. nullptr while no daemon works, or if the template may be of another chain.
const struct block_template *chain_query_template(const struct backend *backend);
// The block that the current template builds on; false without a template.
bool chain_query_tip(const struct backend *backend, struct chain_query_tip *tip);
bool chain_query_is_busy(const struct backend *backend);
// These need a tip and a backend that is not busy. count: 1 to CHAIN_QUERY_QUESTIONS_MAX.
void chain_query_ask(struct backend *backend, const struct chain_query_question *questions,
                     size_t count, const struct chain_query_events *events);
// daemon: from chain_query_choose_daemon.
void chain_query_request_block(struct backend *backend, size_t daemon, const struct hash256 *id,
                               const struct chain_query_events *events);

// Any daemon that works can supply a block, and one may have what another has pruned. Keeps *daemon
// if it works and its bit is not in `excluded`, else chooses a daemon that meets both conditions,
// preferably the active one. False if there is none.
bool chain_query_choose_daemon(const struct backend *backend, unsigned excluded, size_t *daemon);
// A number that rises when a daemon begins to work, also after a restart.
uint64_t chain_query_arrivals(const struct backend *backend);

#endif
