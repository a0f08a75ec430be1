// Connects the credit watch to the node: gives it the own shares, keeps its record, logs its
// strikes, and tells the work whether the node rests.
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
// False if the store cannot be read: a node must not forget its rest for that.
bool own_credit_load(struct own_credit *credit, struct error *error);
void own_credit_save(struct own_credit *credit);
void own_credit_share_checked(struct own_credit *credit,
                              const struct stratum_checked_share *checked);
void own_credit_follow(struct own_credit *credit, struct now now);
void own_credit_rejoin(struct own_credit *credit);

#endif
