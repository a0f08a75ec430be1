// The mining that goes on in every story. The coins' networks find blocks, and devices reconnect
// and send shares for whatever job they have. Only the hashes of these finds are calculated. A
// real device also sends 15 small shares a minute, which show the node that it works.
#ifndef SHOAL_TESTS_WORLD_SEARCH_HASHING_H
#define SHOAL_TESTS_WORLD_SEARCH_HASHING_H

#include "tests/world/search/stage.h"

// The variants of COIN_PAUSES.
enum { PAUSE_OF_OWN_COIN, PAUSE_OF_BOTH_COINS };

// Runs the actions that are due in the step of this number.
void hashing_step(struct stage *stage, uint64_t step);
// The device finds a link, if it has a job. That is a block only on a regtest.
void hashing_find_link(struct stage *stage, struct device *device);
// The device finds a hash that is a block of each coin, if it has a job.
void hashing_find_block(struct stage *stage, struct device *device);
// One more address sends a share at site 0, if that node has work for it.
void hashing_add_newcomer(struct stage *stage);
// Sends a share that is no block, if the rig has a job of its node. True if the node accepts it.
bool hashing_send_least(struct rig *rig);
// True while the coin's network finds no block.
bool hashing_is_paused(const struct stage *stage, enum coin coin);

#endif
