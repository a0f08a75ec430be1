// Measures how much happened on an old block: after the node had learned of a newer one, and before
// a source of templates adopted it. Only the adoption proves a block, so an invented or invalid one
// counts for nothing. No I/O.
//
// The measure is any total that never falls, such as the time or the accepted work.
#ifndef SHOAL_NODE_MINING_DAEMONS_LATENESS_H
#define SHOAL_NODE_MINING_DAEMONS_LATENESS_H

#include "node/base/hash.h"

#define LATENESS_AWAITED_MAX 32

struct header_chain;

struct seen_block {
    struct hash256 id;
    int64_t height;
};

// It begins as zeros.
struct lateness {
    struct seen_block tip; // of the source
    double settled;        // the total at the end of the last late stretch
    size_t count;
    struct awaited_block {
        struct seen_block place;
        double total; // when the node learned of it
    } awaited[LATENESS_AWAITED_MAX];
};

// The node has learned of this block. It may be one that the source has, or that was noted before.
void lateness_note(struct lateness *lateness, const struct seen_block *block, double total);
// The source has this tip. Returns how much of the newest total has proved to be late. `headers` is
// NULL for the auxiliary chain, where a tip proves only itself and not its ancestors.
double lateness_follow(struct lateness *lateness, const struct seen_block *tip,
                       const struct header_chain *headers, double total);
// The source has no tip. Nothing counts until it has one again.
void lateness_interrupt(struct lateness *lateness);

#endif
