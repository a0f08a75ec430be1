// The parts of mining that exist once for each coin: the pool's own, and its auxiliary chain.
// mining.c makes them. Those of the auxiliary chain stay idle in a pool without merged mining.
#ifndef SHOAL_NODE_MINING_WORK_COIN_MINING_H
#define SHOAL_NODE_MINING_WORK_COIN_MINING_H

#include "node/mining/daemons/blocks.h"
#include "node/mining/loans/borrow_status.h"
#include "node/mining/check_result.h"
#include "node/mining/work/sources.h"

struct lender;
struct self_check;

struct coin_mining {
    struct node_daemons daemons;
    struct coin_sources sources;
    struct node_blocks blocks;
    struct lender *lender;
    struct self_check *check;
    struct self_check_result self_check; // `check` keeps it up to date
    struct borrow_status borrowing;      // the borrower keeps it up to date
};

#endif
