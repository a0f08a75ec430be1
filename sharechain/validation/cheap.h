// Which shares of peers are worth keeping (protocol section 9, Cheap shares). Part of state.h.
//
// Shares with an easy target could fill the disk at little cost. So a share *earns* bytes of
// storage by its work, and a small budget that all peers share covers a shortfall. See cheap.c.
#ifndef SHOAL_SHARECHAIN_VALIDATION_CHEAP_H
#define SHOAL_SHARECHAIN_VALIDATION_CHEAP_H

#include "node/base/collections/map.h"
#include "sharechain/sharechain.h"

struct candidate;
struct copy;
struct link;

struct cheap_state {
    struct hash_set dropped; // ids of shares: see sharechain_drop_cheap_shares
    // Bytes spent from the common budget, and the height of the best link at the last charge.
    double spent;
    uint32_t spent_height;
    // Earned bytes that peers' shares and bodies have used while the best link was at kept_height.
    // They are capped in a surge.
    double kept;
    uint32_t kept_height;
};

// The work of a link with these bits, as a fraction of the current work on this tip.
double work_part(const struct link *tip, uint32_t bits);
bool candidate_would_be_best(const struct sharechain *chain, const struct candidate *candidate);
// The first decides whether to keep a valid share, the second whether a candidate with a valid body
// becomes a link. Both account for the bytes of what they admit.
bool cheap_admit_share(struct sharechain *chain, const struct copy *copy, struct link *anchor,
                       const struct header_node *prev);
bool cheap_admit_link(struct sharechain *chain, const struct candidate *candidate,
                      size_t body_size);

#endif
