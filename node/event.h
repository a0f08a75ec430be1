// The events that mining publishes. node.c passes each at once to the books, the metrics, the
// traces, the notifications and the pages. This header is a layer of its own below all of them, so
// that mining and its subscribers do not depend on each other.
//
// A subscriber borrows the event, may read the node, and must not change what mining does.
#ifndef SHOAL_NODE_EVENT_H
#define SHOAL_NODE_EVENT_H

#include "node/base/time.h"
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
    EVENT_SHARE,          // a share from a miner of this node has got its verdict
    EVENT_GRAIN,          // a share of any node is valid
    EVENT_LINK,           // the share-chain has a new tip
    EVENT_TEMPLATE,       // a daemon of the pool's own coin has sent a template
    EVENT_JOB,            // miners have new work
    EVENT_BLOCK,          // a block of either coin was found here, or its fate or state changed
    EVENT_MINER_UP,       // a miner has signed in
    EVENT_MINER_DOWN,     // a session has ended, also one that has not signed in
    EVENT_PEER_UP,        // a peer has connected
    EVENT_PEER_DOWN,      // a peer has disconnected
    EVENT_CHAIN_REPLACED, // another chain has replaced the own one
    EVENT_DEEP_FORK,      // a change of branch has cost credit, or has left very many links
    EVENT_SELF_CHECK,     // the self-check of a coin has changed state
    EVENT_TRACE,          // a new or found block has passed its stages
};

struct fork_loss {
    uint64_t links_left;
    // Fractions of the miners' work since that time
    double lost_part;     // NaN: unknown
    double lost_aux_part; // it has lost only its auxiliary credit
    struct wall_time since;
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
    bool is_new_block;  // template or job: it builds on a different block than the last one
    bool is_sent_away;  // EVENT_MINER_DOWN: the node disconnected it, for no fault of the miner
    const char *reason; // why a miner or peer is down
};

#endif
