// What the job of one miner commits to: its addresses, team and grain shift, on a workbase of
// work.h. The Stratum engine asks for it; own_shares.c makes the share from it.
#ifndef SHOAL_NODE_MINING_WORK_JOBS_H
#define SHOAL_NODE_MINING_WORK_JOBS_H

#include "node/mining/work/work.h"

// The scripts that shares of this work pay. Without an auxiliary template, that is only the script
// of the pool's own coin (protocol section 9).
struct payee jobs_payee(const struct node_workbase *base, const struct payee *payee);
// Fills in the share_info that the shares of a job commit to.
void jobs_share_info(const struct node_workbase *base, const struct payee *payee,
                     const struct stratum_commitment *commitment, struct share_info *info);
// False while a block of this mint would pay only its finder, on a coin that the miner earns. Such
// work is solo work in effect, so it is free of the operator's fee.
bool jobs_may_take_fee(const struct mint *mint, bool has_aux_address);
// False if the miner gets no job.
bool jobs_commitment(struct node_work *work, const struct stratum_job_request *request,
                     struct stratum_commitment *commitment, struct buffer *own_prefix);

#endif
