// Selects the pool: the first one in the list that works. A pool that failed is not used for a time
// that doubles with each failure. When a preferred pool may be working again, a single connection
// tries it; the others follow after it has received work there.
#ifndef SHOAL_TESTNET_MINER_POOLS_H
#define SHOAL_TESTNET_MINER_POOLS_H

#include <stddef.h>
#include <stdint.h>
#include "node/coin/curve.h"

#define POOLS_MAX           16
#define POOLS_NONE          ((size_t)-1)
#define POOL_HOST_MAX       253
#define POOL_BACKOFF_MIN_MS 1000
#define POOL_BACKOFF_MAX_MS 30000

struct pool_address {
    char host[POOL_HOST_MAX + 1];
    char port[6];
    bool is_v2; // Stratum V2
    bool has_authority;
    struct curve_x authority; // must have signed the certificate of the pool
    unsigned failures;        // in a row
    int64_t retry_at_ms;      // earliest time of the next try
    bool is_good;             // a connection receives work there
    bool is_probed;           // a connection is trying it
};

struct pools {
    struct pool_address list[POOLS_MAX]; // most preferred first
    size_t count;
};

// Adds "host:port" or "[v6]:port", optionally with "stratum+tcp://" for Stratum V1, or with
// "stratum2+tcp://" and the pool's key at the end for V2. `is_v2` applies if there is no scheme.
// Returns nullptr, or a message that names the fault in the text.
const char *pools_add(struct pools *pools, const char *url, bool is_v2);
// The pool to connect to now; POOLS_NONE if all must wait after a failure.
size_t pools_pick(const struct pools *pools, int64_t now_ms);
// A preferred pool to change to from `current`; POOLS_NONE to stay. Marks it as probed if it has no
// connection yet. `lot` is random: after the probe, each call moves with a chance of one in eight.
size_t pools_return(struct pools *pools, size_t current, int64_t now_ms, uint32_t lot);
// The pool has sent work.
void pools_succeed(struct pools *pools, size_t i);
// The pool was not reachable, refused the login or closed the connection. `lot` is random and
// spreads the next tries.
void pools_fail(struct pools *pools, size_t i, int64_t now_ms, uint32_t lot);

#endif
