// Solo jobs: jobs on the node's own template whose block pays only the miner that finds it. Their
// results are not pool shares: the share-chain and the peers do not receive them. A miner gets one
// by its own choice (docs/guides/miners.md), or while its node may not mint (plan.c). own_shares.c
// submits the blocks.
#ifndef SHOAL_NODE_MINING_WORK_SOLO_H
#define SHOAL_NODE_MINING_WORK_SOLO_H

#include "node/mining/work/work.h"

// What a solo job commits to. Appends its coinbase up to the extranonce. payee: see jobs_payee.
// Without an address on the auxiliary chain, the job finds no blocks there.
void solo_commitment(const struct chain_params *chain, const struct node_workbase *work,
                     const struct payee *payee, struct stratum_commitment *commitment,
                     struct buffer *prefix);
// Appends the coinbase of the auxiliary block and makes its header.
void solo_aux_block(const struct node_workbase *work, const struct payee *payee,
                    struct buffer *coinbase, uint8_t header[HEADER_SIZE]);

#endif
