// One look-up: chooses which nodes to query on the way to the nodes nearest to a key
// (docs/protocol/p2p.md, Finding nodes).
//
// It uses one path, or up to 8 disjoint ones, so that a malicious node can affect one path only.
// Each path queries its three nearest nodes in parallel, or five once an answer is late or lost. A
// single path first also queries the fastest of the near nodes, and all remaining ones once the
// nearest has answered. A path ends when the 16 nearest nodes it knows have answered.
//
// It sends nothing and has no clock. The caller sends the queries and reports the results.
#ifndef SHOAL_DHT_KADEMLIA_LOOKUP_H
#define SHOAL_DHT_KADEMLIA_LOOKUP_H

#include <stddef.h>
#include "dht/transport/contact.h"
#include "node/base/encoding/hash.h"

#define LOOKUP_PATHS_MAX      8
#define LOOKUP_RESULTS_MAX    16
#define LOOKUP_ALPHA          3
#define LOOKUP_ALPHA_LOSS     5
#define LOOKUP_QUICK          2  // fast nodes queried first, from those known at the beginning
#define LOOKUP_QUICK_AMONG    12 // chosen from this many nearest nodes of the path
#define LOOKUP_QUICK_MS       50 // the second one must be faster than this
#define LOOKUP_CANDIDATES_MAX 48 // kept per path, the nearest
#define LOOKUP_QUERIES_MAX    64 // per path
#define LOOKUP_NEAR_MAX       3  // candidates of a path in one /24 or /48

struct lookup;

struct lookup_config {
    struct hash256 target;
    struct dht_key own;
    unsigned paths;  // 1..LOOKUP_PATHS_MAX
    bool is_crowded; // no limit per network, see routing_table.h
};

struct lookup *lookup_new(const struct lookup_config *config);
void lookup_free(struct lookup *lookup);

struct lookup_start {
    struct contact contact;
    uint32_t round_trip_ms; // 0: not known
};
// Initial nodes, nearest first. They are distributed over the paths.
void lookup_begin(struct lookup *lookup, const struct lookup_start *starts, size_t count);
// The next node to query, and its path. False if there is none at the moment.
bool lookup_next(struct lookup *lookup, struct hint *hint, unsigned *path);

// Result of a query from lookup_next. Late: no answer within the usual time; it may still be lost
// or answered. Lost: timed out, or the answer was invalid.
void lookup_late(struct lookup *lookup, unsigned path, const struct dht_key *key);
void lookup_lost(struct lookup *lookup, unsigned path, const struct dht_key *key);
// `contact` is the node that answered, with its proven id; `hints` are the nodes it returned.
void lookup_answered(struct lookup *lookup, unsigned path, const struct contact *contact,
                     const struct hint *hints, size_t hints_count);

// No candidates and no outstanding answers are left.
bool lookup_is_done(const struct lookup *lookup);
// The nearest nodes that answered, of all paths, nearest first. Returns their number, at most
// LOOKUP_RESULTS_MAX.
size_t lookup_results(const struct lookup *lookup, struct contact out[LOOKUP_RESULTS_MAX]);
const struct hash256 *lookup_target(const struct lookup *lookup);
// Number of sequential queries that led to the nearest node; 0 if no node answered.
unsigned lookup_hops(const struct lookup *lookup);
// Queries sent on all paths.
size_t lookup_queries(const struct lookup *lookup);

#endif
