// The newest blocks of the auxiliary chain that the pool's shares prove, found by any node, with
// their payouts. The node's own auxiliary daemon reports their state in the chain. A block that it
// never received pays no miner, although its share earned credit.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_AUX_PAID_H
#define SHOAL_NODE_BOOKS_PAYMENTS_AUX_PAID_H

#include "node/io/daemon/backend.h"
#include "sharechain/sharechain.h"

#define AUX_PAID_MAX 500

struct aux_paid_block {
    struct hash256 id, share;
    int64_t height;
    uint32_t time;               // of the link that credits the share
    struct script payout_script; // of the miner that found it
    uint32_t link_height;        // of its share
    bool is_link;                // its share is one
    struct coinbase_output *outputs;
    size_t outputs_count;
    bool has_state; // the daemon has answered
    enum block_state state;
    int64_t confirmations;        // when the state changed
    bool is_missing;              // the daemon does not know it
    bool is_checked, is_recorded; // by aux_paid_record
};

struct aux_paid {
    struct aux_paid_block *blocks; // lowest first
    size_t count;
};

void aux_paid_clear(struct aux_paid *paid);
// Adds the block that a credited share proves, unless it is there or too old.
void aux_paid_add(struct aux_paid *paid, struct sharechain *chain,
                  const struct credited_share *share, uint32_t time);
// NULL if unknown.
const struct aux_paid_block *aux_paid_find(const struct aux_paid *paid, const struct hash256 *id);
// Saves the payments of the blocks in the daemon's chain for good (payments.h), and removes those
// of orphaned ones. Call it at each new block.
void aux_paid_record(struct aux_paid *paid, struct store *store);
// Asks the daemon for the newest blocks that can still change their state.
void aux_paid_watch(const struct aux_paid *paid, struct backend *backend);
// Answers of the daemon; those about other blocks are ignored.
void aux_paid_moved(struct aux_paid *paid, const struct hash256 *id, enum block_state state,
                    int64_t confirmations);
void aux_paid_missing(struct aux_paid *paid, const struct hash256 *id);
// True if the daemon never received the block.
bool aux_paid_is_unseen(const struct aux_paid_block *block);

#endif
