// Measures the time or work spent on an outdated block: from when the node first saw a newer block
// until a source of templates adopted it. Only the adoption proves a block, so an invented or
// invalid one counts for nothing. No I/O.
//
// The measure is any total that never falls, such as the time or the accepted work.
#ifndef SHOAL_NODE_MINING_DAEMONS_BLOCK_DELAY_H
#define SHOAL_NODE_MINING_DAEMONS_BLOCK_DELAY_H

#include "node/base/encoding/hash.h"

#define BLOCK_DELAY_AWAITED_MAX 32

struct header_chain;

struct seen_block {
    struct hash256 id;
    int64_t height;
};

// Starts zeroed.
struct block_delay {
    struct seen_block tip; // the source's tip
    double settled;        // the total up to which delays have been counted
    size_t count;
    struct awaited_block {
        struct seen_block place;
        double total; // the total when the node first saw the block
    } awaited[BLOCK_DELAY_AWAITED_MAX];
};

// Notes that the node has seen this block. Repeats, and blocks that the source has, are ignored.
void block_delay_note(struct block_delay *block_delay, const struct seen_block *block,
                      double total);
// Sets the source's tip. Returns how much of the total's latest growth was spent on an outdated
// block. `headers` is nullptr for the auxiliary chain, where a tip proves only itself and not its
// ancestors.
double block_delay_follow(struct block_delay *block_delay, const struct seen_block *tip,
                          const struct header_chain *headers, double total);
// The source has no tip. Nothing counts until it has one again.
void block_delay_interrupt(struct block_delay *block_delay);

#endif
