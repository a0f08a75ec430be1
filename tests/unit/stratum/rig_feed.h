// Feeds of work from other pools, for the engine's test bench.
#ifndef SHOAL_TESTS_UNIT_STRATUM_RIG_FEED_H
#define SHOAL_TESTS_UNIT_STRATUM_RIG_FEED_H

#include "tests/unit/stratum/rig_v2.h"

#define RIG_FEED_DIFFICULTY 1e-6

// Another pool, as the owner of a feed sees it.
struct rig_feed {
    struct rig *rig;
    struct stratum_feed *feed;
    uint8_t before[200];
    uint8_t after[100];
    size_t extranonce_size;
    uint32_t version_bits; // version bits set in its work
    uint32_t version_fixed;
    uint32_t time; // header time of its work; 0: the current time
    double difficulty;
    struct u256 network_target; // zero: no share is a block
    size_t shares_count;
    struct stratum_share share; // do not use the pointers in it
    size_t released_count;
};

// Miners of this rig use eight bytes of the extranonce, as when a fall-back pool is configured.
struct rig *rig_with_fall_back(void);
void rig_feed_open(struct rig_feed *pool, struct rig *rig, size_t extranonce_size);
// Sets work on a previous block whose hash consists of this byte.
void rig_feed_work(struct rig_feed *pool, uint8_t prev, bool is_clean);
// Assigns the miner to this pool's feed, or to the node's own feed if `pool` is nullptr.
void rig_feed_assign(struct rig_miner *miner, struct rig_feed *pool);
// The miner hashes the coinbase as the pool sent it. Returns true if the pool got the share.
bool rig_feed_mine(struct rig_miner *miner, struct rig_feed *pool, double difficulty);

#endif
