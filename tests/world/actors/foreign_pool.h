// Another pool with Stratum V1, to which a node sends its miners while it has no work of its own.
// It shares no Stratum code with the node, rebuilds the header of each share to check it, and fails
// in the ways in which pools do.
#ifndef SHOAL_TESTS_WORLD_ACTORS_FOREIGN_POOL_H
#define SHOAL_TESTS_WORLD_ACTORS_FOREIGN_POOL_H

#include "tests/world/world.h"

// 65536 hashes of SHA-256d, so that a header with a wrong field practically never passes.
#define FOREIGN_POOL_DIFFICULTY (1.0 / 65536)

enum foreign_fault {
    FOREIGN_WORKS,
    FOREIGN_HANGS,   // accepts connections and sends nothing
    FOREIGN_REFUSES, // refuses every user name
    FOREIGN_SILENT,  // answers the login and sends no job
    FOREIGN_STALE,   // sends one job and no further ones
    FOREIGN_CLOSES,  // ends each connection after its first job
    FOREIGN_REJECTS, // rejects every share
    FOREIGN_MUTE,    // does not answer shares
};

// A test may change these at any time. They apply from the pool's next message on.
struct foreign_settings {
    enum foreign_fault fault;
    double difficulty;
    size_t extranonce2_size; // 8
    uint32_t version_mask;   // 1fffe000; 0: no version rolling
};

struct foreign_counts {
    size_t connections; // since its creation
    size_t open;
    size_t accepted;
    size_t rejected;
};

struct foreign_pool;

// A running pool on the host of this name. It sends a job every 30 seconds.
struct foreign_pool *foreign_pool_new(struct world *world, const char *name);
const char *foreign_pool_url(const struct foreign_pool *pool);
struct foreign_settings *foreign_pool_settings(struct foreign_pool *pool);
// Ends all connections, and refuses new ones until foreign_pool_start.
void foreign_pool_stop(struct foreign_pool *pool);
void foreign_pool_start(struct foreign_pool *pool);
// Sends a job now. After a new block, earlier jobs are stale.
void foreign_pool_send_job(struct foreign_pool *pool, bool is_new_block);

struct foreign_counts foreign_pool_counts(const struct foreign_pool *pool);
// Accepted shares of one user.
size_t foreign_pool_credited(const struct foreign_pool *pool, const char *user);
// The block that its jobs build on, for rig_works_on. Each pool has other blocks.
const char *foreign_pool_tip(const struct foreign_pool *pool);

#endif
