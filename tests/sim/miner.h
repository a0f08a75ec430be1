// The miners of a full node. They find shares at random, as their hashrate and the targets of the
// node's mint imply, while node/mining/plan.h chooses jobs of the pool. As in a real node, jobs
// change with each link and block and after 30 s, and node/mining/work/surge.h limits the shares.
// Devices begin a job half a second after the node has made it, except while time is skipped.
//
// `pace_ms` tries a policy that real nodes do not have (credit/older_links.c): the devices keep a
// job for that long, unless a block of either coin or a surge comes first.
#ifndef SHOAL_TESTS_SIM_MINER_H
#define SHOAL_TESTS_SIM_MINER_H

#include "node/mining/plan.h"
#include "tests/sim/full_node.h"

// The miner's first payout script on each chain.
struct payee miner_payee(const struct full_node *node);
// The jobs that the plan of a real node would give. Only those for the pool are mined.
enum work_jobs miner_jobs(struct full_node *node);
void miner_set_hashrate(struct full_node *node, double hashrate);
// The node has a new block of either coin, or a new best link. All may be called from a callback of
// the share-chain.
void miner_renew(struct full_node *node);
void miner_aux_block_arrived(struct full_node *node);
void miner_link_changed(struct full_node *node);
// Call it before the node's chain is freed.
void miner_drop_jobs(struct full_node *node);
// A mint on the node's best link and block, or nullptr; the caller releases it.
struct mint *miner_mint(struct full_node *node);
// Finds a share at once, whatever the hashrate. False if it is not valid, or there is no mint.
bool miner_find(struct full_node *node, enum maker_want want);
// miner_fill prepares a share of this mint without a nonce; miner_solve finishes it.
void miner_fill(struct full_node *node, const struct mint *mint, struct share *share);
void miner_solve(const struct mint *mint, enum maker_want want, struct share *share,
                 struct made_share *made);

// Divides this hashrate evenly among the honest nodes with an open chain.
void miners_spread(struct full_net *net, double hashrate);
// Lets the nodes connect, spreads FULL_HASHRATE, and waits until the target fits it.
void miners_warm_up(struct full_net *net);
// Lets time pass without mining.
void miners_pause(struct full_net *net, int64_t ms);

#endif
