// What mining earns. All figures are averages at the current difficulty: luck decides about each
// block. Unknown ones are NaN, hashrates are hashes per second, and parts go from 0 to 1.
#ifndef SHOAL_NODE_VIEW_MONEY_EARNINGS_H
#define SHOAL_NODE_VIEW_MONEY_EARNINGS_H

#include "node/books/miners/miner_book.h"
#include "node/view/money/credited.h"
#include "sharechain/sharechain.h"

// Difficulty of the block being mined, on the scale of shares; 0 without work.
double view_network_difficulty(const struct view *view);
// Average income of a hashrate.
double view_sats_per_day(const struct view *view, enum coin coin, double hashrate);
// The part of an address's work that also earns the auxiliary coin.
double view_aux_part(const struct view *view, const struct script *payout);

// The average hashes that the next block needs, and its value.
struct view_block {
    double work, sats;
};

// What any miner earns with the hashrate of a small device.
struct view_income {
    double hashrate, sats_per_day, aux_sats_per_day;
    bool has_aux;
    double pool_hashrate, counts_after_s, first_payment_s;
    struct view_block block;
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

// How the next block pays an address: exactly, or by lot (docs/protocol/protocol.md, section 8).
struct view_outlook {
    struct script_weights weights;
    double part;     // of the work in the paying window
    bool is_decided; // the block has a list of payees that includes the address
    bool is_exact;
    uint64_t drawn_sats; // payout from the next block; 0 for none
    uint64_t expected_sats;
    const char *explanation;
};
struct view_outlook view_outlook(const struct view *view, const struct script *payout);

// The next payment to an address.
struct view_prospect {
    bool is_expected;
    double wait_s; // infinite unless it is expected
    double interval_s, sats, work_part, blocks_part;
    double chance_month, chance_year;
};
// The next auxiliary payment. part: the miner's addresses' fraction of that chain's window.
struct view_prospect view_aux_prospect(const struct view *view, const struct miner_view *miner,
                                       double part);

// The chances of the miners of an address that mine solo.
struct view_solo {
    double hashrate;
    uint64_t value_sats, aux_value_sats;
    bool has_aux;
    double block_s, block_chance_day, block_chance_year;
};

struct view_earnings {
    struct view_credited credited;
    double hashrate; // for the pool: the hourly average here, or as credited at all nodes
    double sats_per_day, aux_sats_per_day;
    bool has_aux, has_solo;
    struct view_prospect payment;
    struct view_solo solo;
    double split_hashrate, split_sats_per_day; // for a fall-back pool, in a split or not
    double payment_chance_day, block_chance_year, best_part;
    double solo_wait_s; // wait for a block if this hashrate mined solo
    double times_solo;  // payment frequency in the pool, relative to solo
};
// part: that of view_outlook.
struct view_earnings view_earnings(const struct view *view, const struct miner_view *miner,
                                   double part);

#endif
