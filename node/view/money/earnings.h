// What mining earns at this node: the inputs for the formulas of odds.h, and their results.
#ifndef SHOAL_NODE_VIEW_MONEY_EARNINGS_H
#define SHOAL_NODE_VIEW_MONEY_EARNINGS_H

#include "node/books/miners/miner_book.h"
#include "node/view/money/odds.h"
#include "node/view/money/outlook.h"

// Usual difficulty of the block being mined, on the scale of shares; 0 without work.
double view_network_difficulty(const struct view *view);
// Average income of a hashrate.
double view_sats_per_day(const struct view *view, enum coin coin, double hashrate);
// The part of an address's work that also earns the auxiliary coin.
double view_aux_part(const struct view *view, const struct script *payout);

// An income, with the payments in which it arrives.
struct view_odds {
    double hashrate, sats_per_day, aux_sats_per_day;
    bool has_aux, has_estimates;
    struct odds_payment payment, aux_payment;
    double solo_wait_s; // wait for a block if this hashrate mined solo
    double times_solo;  // payment frequency in the pool, relative to solo
    // A pool that does not exist, for a hashrate whose wait no pool shortens.
    double example_hashrate;
    struct odds_payment example;
};

struct view_income {
    struct view_odds newcomer;         // a small device that would join now
    struct view_odds own, solo;        // the owner's connected miners together; `solo` by choice
    size_t addresses, guest_addresses; // of all connected miners, and of the guests among them
    double sats_per_day, aux_sats_per_day, first_payment_s; // of the newcomer; unknown without work
    double pool_hashrate, counts_after_s;
    bool has_own, has_solo;
    struct odds_block block;
    size_t payouts_max; // of that block
};
struct view_income view_income(const struct view *view);

// The configured prices of the coins; 0 and "" where unset.
struct view_prices {
    double coin, aux_coin;
    bool has_aux;
    const char *currency;
};
struct view_prices view_prices(const struct view *view);

// The chances of the miners of an address that mine solo.
struct view_solo {
    double hashrate;
    uint64_t value_sats, aux_value_sats;
    bool has_aux;
    double block_s, aux_block_s, block_chance_day, block_chance_year;
};

struct view_earnings {
    struct view_credited credited;
    // For its hashrate in the pool: the hourly average here, or as credited at all nodes.
    struct view_odds odds;
    struct view_odds split; // if the hashrate for fall-back pools worked here
    bool has_solo, has_split;
    struct view_solo solo;
    double payment_chance_day, block_chance_year, best_part;
};
// aux_window: the part of its auxiliary addresses in that chain's window, which includes the work
// of other payout addresses for them; 0: unknown.
struct view_earnings view_earnings(const struct view *view, const struct miner_view *miner,
                                   double aux_window);
// The average time between the payments to an address, in the coin that pays most often; 0 without
// any.
double view_payment_interval(const struct view *view, const struct script *payout);

#endif
