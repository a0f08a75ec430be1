// Chooses the grain shift of a job from its address's part of the pool (docs/development/jobs.md,
// Grains). A large address gets fewer, heavier grains, however many devices and nodes it uses. The
// expected credit per hash is the same at every shift, so this is policy and no rule of the pool.
//
// work.c calls it. The parts are read from the share-chain once per link, not for each job.
#ifndef SHOAL_NODE_MINING_WORK_GRAIN_SHIFT_H
#define SHOAL_NODE_MINING_WORK_GRAIN_SHIFT_H

#include "sharechain/sharechain.h"

// All zero: no address has a part.
struct address_parts {
    struct map *parts;     // hash of a script -> struct address_part
    struct hash256 anchor; // the newest link that they include
    uint32_t window_links;
};

// Reads the parts for the anchor of a mint, unless they were already read for that link.
void address_parts_update(struct address_parts *parts, const struct env *env,
                          struct sharechain *chain, const struct mint *mint);
void address_parts_clear(struct address_parts *parts);
// The script's part of the window or of the newest links, whichever is larger: 0 to 1.
double address_parts_get(const struct address_parts *parts, const struct script *script);

struct grain_wish {
    double part;           // the address's fraction of the pool
    uint32_t window_links; // 0 gives the finest grains that one connection may have
    double hashrate;       // of the connection
    double difficulty_min; // the miner submits no easier share
};
uint8_t grain_shift_choose(const struct pool *pool, const struct mint *mint,
                           const struct grain_wish *wish);

#endif
