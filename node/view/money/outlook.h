// Decides what an address is doing, and what a block that is found now would pay it. Estimates,
// pages, commands and messages take this answer, and derive none of their own.
#ifndef SHOAL_NODE_VIEW_MONEY_OUTLOOK_H
#define SHOAL_NODE_VIEW_MONEY_OUTLOOK_H

#include "node/view/money/credited.h"
#include "sharechain/sharechain.h"

// In each state, the address can also have credit from earlier work.
enum view_doing {
    DOING_POOL,      // it has workers here, and some of its work is for the pool
    DOING_ALONE,     // its workers would mine for the pool, but the node gives out solo jobs
    DOING_SOLO,      // all its work at this node is solo by choice
    DOING_FALL_BACK, // a fall-back pool gets all its work
    DOING_ELSEWHERE, // no worker mines here, but the share-chain has recent shares of it
    DOING_IDLE,      // it has mined here, and does not now
    DOING_ABSENT,    // it has never mined here, and no recent share is known
};
#define VIEW_DOING_WORDS "pool alone solo fall_back elsewhere idle absent"

struct view_occupation {
    enum view_doing doing;
    struct view_credited credited;
    bool has_forecast; // its hashrate predicts its next payment; else only its credit does
};
struct view_occupation view_occupation(const struct view *view, const struct miner_view *miner);

// The window of the next shared payout. Without a job that has one, the newest is the best guess.
struct hash256 view_next_epoch(const struct view *view);
// The part of an address in that window.
double view_credit_part(const struct view *view, const struct script *payout);

// How the next block pays an address: exactly, or by lot (docs/protocol/protocol.md, section 8).
struct view_outlook {
    const char *state; // one of VIEW_DOING_WORDS
    struct script_weights weights;
    double part;        // of the work in the paying window
    double credit_part; // view_credit_part
    bool is_decided;    // the block has a list of payees that includes the address
    bool is_exact;
    uint64_t drawn_sats; // payout from the next block that another address finds here; 0 for none
    uint64_t own_sats;   // from one that its own workers find here
    bool can_find;       // it has workers on this node's jobs
    uint64_t expected_sats;
    const char *explanation;
};
struct view_outlook view_outlook(const struct view *view, const struct script *payout);

#endif
