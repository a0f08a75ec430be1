// What mining earns: member "income" of the document "status", for any miner, and "earnings" of
// the document "address". All figures are averages at the current difficulty: luck decides about
// each block.
#include "node/api/documents/parts.h"
#include "node/view/money/earnings.h"

#define ESTIMATES_DOC "False on regtest, where waits, incomes and luck do not hold."

static const struct column prospect_columns[] = {
    COLUMN("wait_s", odds_payment, wait_s, ESTIMATE, "Average time until the payment, in seconds."),
    COLUMN("sats", odds_payment, sats, ESTIMATE, "Its size."),
    COLUMN("interval_s", odds_payment, interval_s, ESTIMATE,
           "Average time between such payments: `wait_s` without the time until new work counts."),
    COLUMN("work_part", odds_payment, work_part, ESTIMATE,
           "Part of the pool's work that it is for, from 0 to 1.", .unit = UNIT_PART),
    COLUMN("blocks_part", odds_payment, blocks_part, ESTIMATE,
           "Part of the pool's blocks that pay the address, from 0 to 1.", .unit = UNIT_PART),
    COLUMN("is_steady", odds_payment, is_steady, BOOL,
           "False while the work in the payout window does not match the hashrate."),
    COLUMN("chance_month", odds_payment, chance_month, ESTIMATE,
           "Chance of a payment within a month, from 0 to 1.", .unit = UNIT_PART),
    COLUMN("chance_year", odds_payment, chance_year, ESTIMATE,
           "Chance of a payment within a year, from 0 to 1.", .unit = UNIT_PART),
};
const struct schema document_prospect_schema =
    SCHEMA(odds_payment, prospect_columns, .name = "Prospect",
           .doc = "The next payment that an address can expect from a block of the pool.");

static const struct column odds_columns[] = {
    COLUMN("hashrate", view_odds, hashrate, ESTIMATE, "Hashes per second that the figures are for.",
           .unit = UNIT_HASHRATE),
    COLUMN("sats_per_day", view_odds, sats_per_day, ESTIMATE,
           "Income in a day; without fees while the node has no work; null: unknown.",
           .null = IF_UNSET),
    COLUMN("aux_sats_per_day", view_odds, aux_sats_per_day, ESTIMATE,
           "The same on the auxiliary chain; only in pools that have one.", .null = IF_UNSET,
           .omit = UNLESS(view_odds, has_aux)),
    COLUMN("has_estimates", view_odds, has_estimates, BOOL, ESTIMATES_DOC),
    NESTED("payment", view_odds, payment, document_prospect_schema,
           "Size and chance of its next payment; null: not to be expected.",
           .null = UNLESS(view_odds, payment.is_expected)),
    NESTED("aux_payment", view_odds, aux_payment, document_prospect_schema,
           "The same on the auxiliary chain; only in pools that have one.",
           .null = UNLESS(view_odds, aux_payment.is_expected), .omit = UNLESS(view_odds, has_aux)),
    COLUMN("solo_wait_s", view_odds, solo_wait_s, ESTIMATE,
           "Average seconds in which this hashrate would find a block alone; null: no hashrate.",
           .null = IF_UNSET),
    COLUMN("times_solo", view_odds, times_solo, ESTIMATE,
           "How many times as often the pool pays it as solo mining would, in the long run; null: "
           "no hashrate.",
           .null = IF_UNSET),
    COLUMN("example_hashrate", view_odds, example_hashrate, ESTIMATE,
           "Hashes per second of the pool of `example`.", .unit = UNIT_HASHRATE),
    NESTED("example", view_odds, example, document_prospect_schema,
           "Its payment in an imagined pool; null if a real one shortens the wait, or none can.",
           .null = UNLESS(view_odds, example.is_expected)),
};
static const struct schema odds_schema =
    SCHEMA(view_odds, odds_columns, .name = "Odds",
           .doc = "An income, and the payments in which it arrives.");

static const struct column income_columns[] = {
    COLUMN("hashrate", view_income, newcomer.hashrate, ESTIMATE,
           "Hashes per second that the income is for: 1 TH/s; 1 GH/s for scrypt; 1 MH/s on test "
           "chains whose blocks a CPU finds.",
           .unit = UNIT_HASHRATE),
    COLUMN("sats_per_day", view_income, sats_per_day, ESTIMATE,
           "Income of this hashrate in a day; null: no work yet.", .null = IF_UNSET),
    COLUMN("aux_sats_per_day", view_income, aux_sats_per_day, ESTIMATE,
           "The same on the auxiliary chain; only in pools that have one.", .null = IF_UNSET,
           .omit = UNLESS(view_income, newcomer.has_aux)),
    COLUMN("pool_hashrate", view_income, pool_hashrate, ESTIMATE,
           "Hashes per second of the pool that all expected times assume: the measured ones, but "
           "at least those of this node.",
           .unit = UNIT_HASHRATE),
    COLUMN("counts_after_s", view_income, counts_after_s, ESTIMATE,
           "Average time until blocks pay for new work, in seconds."),
    COLUMN(
        "first_payment_s", view_income, first_payment_s, ESTIMATE,
        "Average seconds from the start of this hashrate to its first payment; null: no work yet.",
        .null = IF_UNSET),
    COLUMN("block_work", view_income, block.work, ESTIMATE,
           "Average hashes for a block; by the newest known header while the node has no work."),
    COLUMN("block_sats", view_income, block.sats, ESTIMATE,
           "Value of a block; without fees while the node has no work."),
    COLUMN("payouts_max", view_income, payouts_max, COUNT, "The most addresses that it can pay."),
    COLUMN("has_estimates", view_income, newcomer.has_estimates, BOOL, ESTIMATES_DOC),
    NESTED("newcomer", view_income, newcomer, odds_schema, "For `hashrate`, if it started now."),
    NESTED("own", view_income, own, odds_schema,
           "For the owner's connected miners together, without those of `solo`; null: none.",
           .null = UNLESS(view_income, has_own)),
    NESTED("solo", view_income, solo, odds_schema, "The same for those that have chosen solo.",
           .null = UNLESS(view_income, has_solo)),
    COLUMN("addresses", view_income, addresses, COUNT, "Connected addresses with a hashrate."),
    COLUMN("guest_addresses", view_income, guest_addresses, COUNT,
           "Of these, those that only guests use. `own` and `solo` leave them out."),
};
const struct schema document_income_schema = SCHEMA(view_income, income_columns);

static const struct column solo_columns[] = {
    COLUMN("hashrate", view_solo, hashrate, ESTIMATE,
           "Hashes per second for solo blocks, averaged over an hour.", .unit = UNIT_HASHRATE),
    COLUMN("value_sats", view_solo, value_sats, SATS, "What a solo block pays now."),
    COLUMN("aux_value_sats", view_solo, aux_value_sats, SATS,
           "The same on the auxiliary chain; only in pools that have one; null: not mined.",
           .null = IF_ZERO, .omit = UNLESS(view_solo, has_aux)),
    COLUMN("block_s", view_solo, block_s, ESTIMATE,
           "Average time until they find a block, in seconds.", .null = IF_UNSET),
    COLUMN("aux_block_s", view_solo, aux_block_s, ESTIMATE,
           "The same on the auxiliary chain; only in pools that have one; null: not mined.",
           .null = IF_UNSET, .omit = UNLESS(view_solo, has_aux)),
    COLUMN("block_chance_day", view_solo, block_chance_day, ESTIMATE,
           "Chance of a solo block within a day, from 0 to 1.", .null = IF_UNSET,
           .unit = UNIT_PART),
    COLUMN("block_chance_year", view_solo, block_chance_year, ESTIMATE,
           "Chance of a solo block within a year, from 0 to 1.", .null = IF_UNSET,
           .unit = UNIT_PART),
};
static const struct schema solo_schema = SCHEMA(view_solo, solo_columns);

static const struct column earnings_columns[] = {
    INLINE(
        view_earnings, odds, odds_schema,
        .doc =
            "Hashes per second for the pool: the average of an hour at this node, or at least the "
            "credited ones if it mines elsewhere. The figures apply to this hashrate."),
    COLUMN("next_payment_s", view_earnings, odds.payment.wait_s, ESTIMATE,
           "The same as `payment.wait_s`.", .null = IF_UNSET),
    COLUMN("payment_chance_day", view_earnings, payment_chance_day, ESTIMATE,
           "Chance of a payment within a day, from 0 to 1; null: no work yet.", .null = IF_UNSET,
           .unit = UNIT_PART),
    COLUMN("block_chance_year", view_earnings, block_chance_year, ESTIMATE,
           "Chance that its own miners find a block within a year; null: no work yet.",
           .null = IF_UNSET, .unit = UNIT_PART),
    COLUMN(
        "best_part", view_earnings, best_part, ESTIMATE,
        "Best difficulty divided by that of the block being mined; null: no share or no work yet.",
        .null = IF_UNSET, .unit = UNIT_PART),
    COLUMN("split_hashrate", view_earnings, split.hashrate, ESTIMATE,
           "Hashes per second for a fall-back pool, in a split or not; the other fields omit them.",
           .unit = UNIT_HASHRATE),
    COLUMN("split_sats_per_day", view_earnings, split.sats_per_day, ESTIMATE,
           "Their worth in a day on this pool's chain, before any fee; null: none, or unknown.",
           .null = IF_ZERO),
    NESTED("split", view_earnings, split, odds_schema, "What they would earn here; null: none.",
           .null = UNLESS(view_earnings, has_split)),
    NESTED("solo", view_earnings, solo, solo_schema,
           "Chances of its solo miners; null: there are none, or no work yet.",
           .null = UNLESS(view_earnings, has_solo)),
};
const struct schema document_earnings_schema = SCHEMA(view_earnings, earnings_columns);
