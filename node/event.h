// The events that mining publishes. node.c passes each at once to the books, the metrics, the
// traces, the notifications and the pages. This header is a layer of its own below all of them, so
// that mining and its subscribers need not know each other.
//
// A subscriber borrows the event, may read the node, and must not change what mining does.
#ifndef SHOAL_NODE_EVENT_H
#define SHOAL_NODE_EVENT_H

#include <stdbool.h>
#include <stdint.h>

struct hash256;
struct ledger_block;
struct mint;
struct new_share;
struct new_tip;
struct stratum_checked_share;
struct stratum_session_view;
struct trace;

enum event_kind {
    EVENT_SHARE,          // a miner of this node has submitted one, and it has a verdict
    EVENT_GRAIN,          // a share of any node is valid
    EVENT_LINK,           // the share-chain has a new tip
    EVENT_TEMPLATE,       // a daemon of the pool's own coin has sent one
    EVENT_JOB,            // miners have new work
    EVENT_BLOCK,          // found here, of either coin: it is new, or its fate or state is
    EVENT_MINER_UP,       // a miner has signed in
    EVENT_MINER_DOWN,     // a session has ended, also one that has not signed in
    EVENT_PEER_UP,        // a peer has connected
    EVENT_PEER_DOWN,      // its connection has ended
    EVENT_CHAIN_REPLACED, // another chain has replaced the own one
    EVENT_DEEP_FORK,      // the own chain has switched to a branch from long ago
    EVENT_SELF_CHECK,     // the self-check of a coin has another state
    EVENT_TRACE,          // a new or found block has passed its stages
};

struct fork_loss {
    uint64_t links_left;
    double lost_part; // of the owner's work in the last `levels`; NaN: not known
    int64_t levels;
};

struct event {
    enum event_kind kind;
    union {
        const struct stratum_checked_share *share;
        const struct new_share *grain;
        const struct new_tip *link;
        const struct mint *job;
        const struct ledger_block *block;
        const struct stratum_session_view *miner;
        const struct trace *trace;
        struct {
            const struct hash256 *id;
            bool is_inbound;
        } peer;
        struct fork_loss fork; // of a replaced chain or a deep fork
    };
    bool is_new_block; // of a template or job: it builds on another block than the last one
    bool is_sent_away; // of a miner that is down: the node has closed it, for no fault of the miner
    const char *reason; // why a miner or peer is down
};

#endif
