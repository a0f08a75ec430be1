// The operator's fee in estimates: it moves hashrate from the customers to the fee's address.
#ifndef SHOAL_NODE_VIEW_MONEY_FEE_H
#define SHOAL_NODE_VIEW_MONEY_FEE_H

#include "node/books/miners/miner_book.h"
#include "node/view/view.h"

// The part of an address's hashrate that it pays as a fee. view_parts counts it under `pool`.
double view_fee_part(const struct view *view, const struct script *payout, enum rate_span span);
bool view_is_fee_address(const struct view *view, const struct miner_view *miner);
// The hashrate that connected customers give to this address; 0 unless it is the fee's address.
double view_fee_hashrate(const struct view *view, const struct miner_view *miner,
                         enum rate_span span);
// True if this is the fee's address, and a customer's present jobs may credit it.
bool view_gets_fee_jobs(const struct view *view, const struct miner_view *miner);

#endif
