// Compares the terms of a fall-back pool with the needs of miners, and describes a mismatch.
#ifndef SHOAL_NODE_MINING_UPSTREAM_TERMS_H
#define SHOAL_NODE_MINING_UPSTREAM_TERMS_H

#include "stratum/stratum.h"
#include "stratum/client/upstream.h"

// The terms of one job.
struct pool_terms {
    size_t room; // bytes of extranonce2
    size_t coinbase_size;
    uint32_t version_mask;
    double difficulty;
    bool is_own_pool; // if set, presumed coinbase limits apply
};

struct pool_terms terms_of(const struct upstream_job *job);
// The first need that the terms do not meet. `rolled` has the version bits that the miners roll
// even if a pool forbids it. Unless `reason` is nullptr, it receives a text that begins with
// "pool".
enum stratum_lack terms_find_lack(const struct pool_terms *terms, const struct stratum_needs *needs,
                                  uint32_t rolled, struct error *reason);

#endif
