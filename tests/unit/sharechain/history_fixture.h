// Two nodes of chain_port/fixture.h with a long history: `a` mines, and `b` catches up with it.
#ifndef SHOAL_TESTS_UNIT_SHARECHAIN_HISTORY_FIXTURE_H
#define SHOAL_TESTS_UNIT_SHARECHAIN_HISTORY_FIXTURE_H

#include "tests/support/unit.h"
#include "tests/unit/node/mining/chain_port/fixture.h"

#define PAIR_BLOCK_LINKS 11
#define PAIR_KEPT_S      (25 * 3600) // after this time, an unfinished competing chain is deleted

struct pair {
    struct pool pool;
    struct port_node a, b;
    int64_t clock_s;
    struct port_sync sync; // from a to b
};

// `state` is the argument of a VERSION_TEST. `a` has 12 links.
void pair_open(struct pair *pair, void **state, uint64_t seed);
void pair_open_with(struct pair *pair, const struct pool *pool, uint64_t seed);
// In the current version. `a` has enough links to prune about 100 of them.
void pair_open_long(struct pair *pair);
void pair_close(struct pair *pair);
// Mines links with four grains each at any node of the pool.
void pair_grow(struct pair *pair, struct port_node *node, uint32_t links);
// Like pair_grow, until the node has pruned all links that it had before.
void pair_grow_far(struct pair *pair, struct port_node *node);
// Syncs `to` from `from`. Asserts that no fault occurs and that both then agree.
void pair_learn(const struct pair *pair, struct port_node *from, struct port_node *to);
// Checks that a new node can join with this one as its only peer.
void pair_assert_serves(const struct pair *pair, struct port_node *node);
// Makes a share on the best link and the best header, without adding it to the node.
struct made_share pair_make(const struct pair *pair, struct port_node *node, enum maker_want want);
// Gives the node a share as gossip does.
enum verdict pair_relay(const struct pair *pair, struct port_node *node,
                        const struct made_share *made);

struct hash256 tip_of(const struct port_node *node);
void assert_tip(const struct port_node *node, const struct hash256 *id);
struct chain_port_stats stats_of(const struct port_node *node);

#endif
