// The payments and blocks of this node's miners that a caller has not received yet. Only the blocks
// in the ledger's memory are read.
#ifndef SHOAL_NODE_VIEW_MONEY_NEWS_H
#define SHOAL_NODE_VIEW_MONEY_NEWS_H

#include "node/base/coin.h"
#include "node/base/encoding/hash.h"
#include "node/coin/script.h"
#include "node/view/view.h"

// A payment to an address that mines here, or a block that a miner of this node has found.
struct view_news {
    const struct script *payout;     // of the miner
    const struct script *aux_script; // what a payment of the auxiliary chain went to; else nullptr
    const char *coin;                // "BTC"
    int64_t height;
    uint64_t sats;
    int64_t at_s;          // Unix time of the block
    const char *user;      // the worker that has found a block; nullptr for a payment
    bool is_solo;          // the block pays this miner alone
    bool is_repeated;      // the previous payment again, for another miner with the same aux_script
    bool is_guest;         // a payment to an address that only guests use
    bool is_unconfirmed;   // no current daemon of this node has the block
    struct hash256 id;     // of the block
    const char *solo_text; // of a find: why the node mined solo; may be nullptr
    const char *loss;      // a sentence on why it pays nothing; nullptr: it may still pay
};
typedef void view_news_visit(void *context, const struct view_news *news);

// `wants` and `finish` get only height, id and is_unconfirmed of a block, and may be nullptr.
struct view_news_reader {
    bool (*wants)(void *context, const struct view_news *block);
    view_news_visit *visit;
    view_news_visit *finish; // after all payments of a block, also if it has none
    void *context;
    bool needs_all; // visit nothing until one call can cover the daemon's whole chain
};

// Visits the payments of the wanted blocks above this height that are deep enough to stay. A long
// backlog or a pending read leaves blocks for the next call. Returns the height up to which blocks
// are that deep, which is below `above` only if `above` is from another chain; below 0: not known
// yet. With `above` INT64_MAX, it needs no reader and returns the starting height.
int64_t view_each_new_payment(const struct view *view, enum coin coin, int64_t above,
                              const struct view_news_reader *reader);
// As view_each_new_payment, for unconfirmed payments. Returns `above` for the next call; below 0
// without a borrowed template. With COIN_AUX, that value is not a height and is valid only in this
// process, and blocks need no depth.
int64_t view_each_new_unconfirmed(const struct view *view, enum coin coin, int64_t above,
                                  const struct view_news_reader *reader);
// Visits the blocks after this number that a daemon or a lender has accepted. Returns the number of
// the last one that is decided. UINT64_MAX visits none, and returns the number to start from.
uint64_t view_each_new_block(const struct view *view, enum coin coin, uint64_t after,
                             view_news_visit *visit, void *context);
// Visits all blocks found here after this number, whatever their fate. Returns the last number.
// UINT64_MAX visits those that may still be lost.
uint64_t view_each_find(const struct view *view, enum coin coin, uint64_t after,
                        view_news_visit *visit, void *context);
// True if this block needs no further reports: it is mature, forgotten or lost. For a lost one, it
// visits the block if that was found here, and the payments that it would have made.
bool view_block_outcome(const struct view *view, enum coin coin, const struct hash256 *id,
                        view_news_visit *visit, void *context);

#endif
