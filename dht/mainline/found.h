// The endpoints that the look-ups of one round have found, and the choice of those to knock at.
// Memory is bounded. A new endpoint can replace one that only a single DHT node returned, or that
// no node with a valid id returned.
#ifndef SHOAL_DHT_MAINLINE_FOUND_H
#define SHOAL_DHT_MAINLINE_FOUND_H

#include <stddef.h>
#include "dht/mainline/krpc.h"
#include "node/base/env.h"

#define MAINLINE_RESULTS_MAX   32
#define MAINLINE_PORTS_MAX     2 // results per address
#define MAINLINE_ADDRESSES_MAX 4 // per /24

struct mainline_found;

struct mainline_result {
    struct endpoint endpoint;
    unsigned namers; // DHT nodes that named it
};

// env is borrowed.
struct mainline_found *mainline_found_new(const struct env *env, enum mainline_scope scope);
void mainline_found_free(struct mainline_found *found);
// Adds the usable values of an answer. A DHT node counts once, however many answers it gives.
void mainline_found_add(struct mainline_found *found, const struct endpoint *from,
                        const struct krpc_answer *answer);
// Number of different DHT nodes whose answers were added.
size_t mainline_found_nodes(const struct mainline_found *found);
// The address that most DHT nodes report as ours; no family if there is none.
struct ip mainline_found_seen_as(const struct mainline_found *found);
// Chooses the results within the limits, once, and returns their number. Up to half are drawn from
// the endpoints that DHT nodes with valid ids named; the others are those that most nodes named.
// They are ordered by `namers`, highest first, and at random where that is equal.
// This node's own announcement is left out: `own`, and its port at the address that most DHT nodes
// report as ours.
size_t mainline_found_rank(struct mainline_found *found, const struct endpoint *own,
                           struct mainline_result results[MAINLINE_RESULTS_MAX]);

#endif
