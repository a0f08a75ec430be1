// Judges the blocks of one coin that were handed over to a lender (docs/protocol/borrowing.md,
// Found blocks). A receipt is only the lender's claim, so the first higher template decides:
//
//   it builds on the block                            delivered
//   it is too high to tell                            the receipt stands
//   it builds on another block of that height         lost; the lender's fault unless it came early
//   there is none after 45 s of templates             lost; the lender's fault
//
// A lost block is reported. Its lender is barred for a fault, but never if the loan was interrupted
// since the block's template: a restart or a failed daemon loses blocks without ill will.
//
// A daemon that hangs, or a host without power, causes no interruption at first. So the bar is a
// lasting one (borrower_bars.h) only for a *spoiled* block: the lender has answered, and well
// afterwards has lent a new template of the block's height. Its daemon then works, and has neither
// block nor rival. Without that proof or a rival, the receipt of an auxiliary block stands.
#ifndef SHOAL_NODE_MINING_LOANS_BORROWER_HANDED_H
#define SHOAL_NODE_MINING_LOANS_BORROWER_HANDED_H

#include "dht/loans/loan.h"
#include "node/base/collections/ring.h"
#include "node/mining/loans/borrower_bars.h"

#define HANDED_MAX 16 // blocks that wait for their verdict

enum next_tip { NEXT_TIP_NONE, NEXT_TIP_FOLLOWS, NEXT_TIP_RIVAL, NEXT_TIP_UNCLEAR };

struct handed_over {
    struct hash256 id;
    int64_t height;
    struct node_id lender;
    bool is_excused;   // its loss is no fault of the lender
    bool is_on_newest; // found on the newest template, which the lender must still have
    // Set from borrower_handed_add on:
    bool is_acknowledged, is_spoiled;
    struct mono_time answered_at; // MONO_NEVER without a receipt that makes the lender responsible
    struct mono_time at;
    enum next_tip next_tip;
};

struct borrower_handed {
    struct node_blocks *blocks; // borrowed, as is `swarm`
    struct swarm *swarm;
    struct borrower_bars bars;
    struct ring ring;
    struct handed_over items[HANDED_MAX];
};

void borrower_handed_add(struct borrower_handed *handed, struct handed_over block, struct now now);
// Call it for each new template, and with the newest one after a block was added.
void borrower_handed_note_tip(struct borrower_handed *handed, const struct block_template *newest,
                              struct now now);
// Call it for a template that the lender's daemon has just made.
void borrower_handed_note_renewal(struct borrower_handed *handed,
                                  const struct block_template *renewed, struct now now);
void borrower_handed_note_receipt(struct borrower_handed *handed, const struct hash256 *id,
                                  enum loan_receipt receipt, struct now now);
// Call when the loan is interrupted: the lender is not blamed for the blocks that await a verdict.
void borrower_handed_excuse(struct borrower_handed *handed);
// Forgets the blocks without a verdict.
void borrower_handed_clear(struct borrower_handed *handed);
// Returns when the next verdict is due.
struct mono_time borrower_handed_judge(struct borrower_handed *handed,
                                       const struct borrow_status *status, struct now now);

#endif
