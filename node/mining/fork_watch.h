// Tells the owner what a change to another branch of the share-chain has cost the node's miners.
//
// The loss is not known at the change: the new branch may still be arriving, and its next link can
// credit shares of the old one. So the watch keeps each abandoned tip until its shares have their
// verdicts. A fork that costs nothing stays silent, unless it is deeper than SHARECHAIN_DEEP_FORK.
#ifndef SHOAL_NODE_MINING_FORK_WATCH_H
#define SHOAL_NODE_MINING_FORK_WATCH_H

#include "node/books/miners/miner_book.h"
#include "node/mining/core.h"

#define FORKS_WATCHED_MAX 8

// The caller sets `core`; the other members start zeroed.
struct fork_watch {
    const struct node_core *core; // borrowed
    struct watched_fork {
        struct hash256 left;
        uint32_t depth;
        struct mono_time due_at; // a known loss is reported by then, even if it may still grow
    } forks[FORKS_WATCHED_MAX];
    size_t count;
    struct mono_time look_at; // MONO_NEVER: nothing has changed since the last look
};

void fork_watch_tip_changed(struct fork_watch *watch, const struct new_tip *tip, struct now now);
// Call it about once a second. is_behind: the node is still fetching links. `miners` is nullptr
// until the books are open.
void fork_watch_follow(struct fork_watch *watch, const struct miner_book *miners, bool is_behind,
                       struct now now);
// Reports the losses that are known by now, because the next process watches no earlier fork.
void fork_watch_finish(struct fork_watch *watch, const struct miner_book *miners, struct now now);

#endif
