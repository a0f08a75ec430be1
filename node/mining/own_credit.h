// Connects the credit watch to the node: passes it the node's shares, stores its record, logs its
// strikes, and reports to work.c whether the node rests from the pool.
#ifndef SHOAL_NODE_MINING_OWN_CREDIT_H
#define SHOAL_NODE_MINING_OWN_CREDIT_H

#include "node/mining/credit_watch.h"
#include "node/mining/work/work.h"

struct own_credit {
    struct node_work *work; // borrowed
    struct credit_watch watch;
    bool is_loaded; // until then, the store may belong to an earlier process
};

void own_credit_init(struct own_credit *credit, const struct node_core *core,
                     struct node_work *work);
// False if the store cannot be read, because a read error must not end a rest from the pool.
bool own_credit_load(struct own_credit *credit, struct error *error);
void own_credit_save(struct own_credit *credit);
void own_credit_share_checked(struct own_credit *credit,
                              const struct stratum_checked_share *checked);
void own_credit_follow(struct own_credit *credit, struct now now);
void own_credit_rejoin(struct own_credit *credit);

#endif
