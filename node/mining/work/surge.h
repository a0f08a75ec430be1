// Limits the shares of this node while its miners are far too fast for the pool's target (protocol
// section 9, Jobs). The target rises by 3 % with each link, and links advance once a second at
// most, so a large site in a small pool would otherwise make thousands of competing links a second.
//
// A surge begins when the shares exceed a budget that no pool reaches at its normal pace. The node
// then keeps only the best hashes, about four a second, and jobs may be harder than grains. The
// other work earns nothing. The surge ends when the pool's target has caught up, or the site has
// left. Only own shares count, so peers cannot start one.
//
// Pure arithmetic. own_shares.c, jobs.c, work.c, mining.c and the simulator's miners call it.
#ifndef SHOAL_NODE_MINING_WORK_SURGE_H
#define SHOAL_NODE_MINING_WORK_SURGE_H

#include "node/base/pacing/token_bucket.h"
#include "sharechain/sharechain.h"

// All zero: no surge.
struct surge {
    struct token_bucket budget;
    double work_min; // hashes that a share had to prove at `at`; it falls with time
    struct mono_time at;
};

// A share that meets its grain target. Both values are targets, as u256_to_double returns them.
struct surge_share {
    double grain_target;
    double hash;
};

// Counts a share that is not a block. False if the node must neither store nor relay it.
bool surge_keeps(struct surge *surge, const struct pool *pool, struct surge_share share,
                 struct mono_time now);
// True while shares of this mint can be dropped.
bool surge_is_on(const struct surge *surge, const struct mint *mint, struct mono_time now);
// The number of times that a job may halve this grain target; 0 outside a surge.
uint8_t surge_job_shift(const struct surge *surge, const struct u256 *grain_target,
                        struct mono_time now);
// Whether a new best link of this height calls for new jobs at once. In a surge, competing links
// would otherwise replace jobs faster than devices begin them. `mint` is that of the newest jobs,
// or nullptr.
bool surge_wants_job(const struct surge *surge, const struct mint *mint, uint32_t tip_height,
                     struct mono_time now);
// The time until a job of this mint is replaced even without a new link or block: `usual_ms`, or
// until the clock's next second if the difficulty or the anchor can have changed by then.
int64_t surge_job_ms(const struct surge *surge, const struct mint *mint, struct now now,
                     int64_t usual_ms);

#endif
