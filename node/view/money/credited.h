// The work that the share-chain credits to an address, at whichever nodes it mines.
#ifndef SHOAL_NODE_VIEW_MONEY_CREDITED_H
#define SHOAL_NODE_VIEW_MONEY_CREDITED_H

#include "node/books/miners/miner_book.h"
#include "node/books/standings/standings.h"
#include "node/view/view.h"

struct view_credited {
    struct standings_pace pace; // equal at all nodes on the same chain
    bool is_mining;             // chance can explain the time since its last credited share
    bool is_elsewhere;          // it is mining, and the miners of this node do not explain its work
};
// pool_part: the part of the address's hashes at this node that may have worked for the pool.
struct view_credited view_credited(const struct view *view, const struct miner_view *miner,
                                   double pool_part);

#endif
