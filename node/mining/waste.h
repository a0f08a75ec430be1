// Finds out what became of each share of the owner's miners, and with what delay the daemons get
// new blocks. node/books/efficiency.h keeps the counts.
//
// New blocks of the pool's own coin are known by their headers. Those of the auxiliary chain are
// known by the shares of other nodes, and by a lender's templates.
#ifndef SHOAL_NODE_MINING_WASTE_H
#define SHOAL_NODE_MINING_WASTE_H

#include "node/books/books.h"
#include "node/mining/daemons/block_delay.h"
#include "node/mining/work/work.h"

struct node_waste {
    // Borrowed
    const struct node_work *work;
    struct books *books;
    // State
    struct coin_waste {
        double accepted;                 // work on the newest jobs of the node, since the start
        struct block_delay jobs;         // measures the work on outdated blocks
        struct block_delay daemon;       // measures the daemon's delay in milliseconds
        struct mono_time daemon_late_at; // when the daemon last adopted a block with a delay
        // Arrivals of other nodes' shares, which reveal new blocks.
        bool has_had_news;
        struct mono_time news_at;
        double news_gap_ms; // a moving average
    } coins[COINS_COUNT];
    double rejected[STRATUM_VERDICTS_COUNT]; // work by verdict; it fades with each rejected share
    struct channel_id echoing;               // the last miner that has repeated a share at once
    struct wall_time echo_at;
};

void waste_share_checked(struct node_waste *waste, const struct stratum_checked_share *checked);
void waste_share_became_valid(struct node_waste *waste, const struct new_share *news);
// True while another node mines this coin, so that new blocks become known.
bool waste_can_compare(const struct node_waste *waste, enum coin coin);
// Call it after the work of the turn has been made.
void waste_turn_ended(struct node_waste *waste, struct now now);

#endif
