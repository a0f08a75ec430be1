// A dishonest lender or borrower: a whole node, whose templates and found blocks are changed
// between its mining and its network. The node is honest until one of the calls below.
#ifndef SHOAL_TESTS_WORLD_ACTORS_CHEAT_H
#define SHOAL_TESTS_WORLD_ACTORS_CHEAT_H

#include "dht/loans/loan.h"
#include "node/coin/block_template.h"
#include "tests/world/shoal.h"

struct cheat;

typedef void cheat_edit(struct block_template *block_template);

// Call before the node starts.
struct cheat *cheat_new(struct shoal *node);

// As a lender. Each call replaces the earlier ones, from the node's next template on.

// Lends its templates of this coin with a change; nullptr: unchanged.
void cheat_lend_edited(struct cheat *cheat, enum coin coin, cheat_edit *edit);
// Lends these bytes, which are borrowed, in place of each template.
void cheat_lend_bytes(struct cheat *cheat, enum coin coin, struct bytes_view bytes);
// Keeps lending its current template of this coin, and updates only the time.
void cheat_stay_behind(struct cheat *cheat, enum coin coin);
// Answers that it has submitted the blocks of this coin, and drops them.
void cheat_keep_blocks(struct cheat *cheat, enum coin coin);
// The number of changed templates lent to borrowers, plus the number of blocks dropped.
size_t cheat_tricks(const struct cheat *cheat, enum coin coin);

// What it answers from now on when a borrower asks about auxiliary blocks.
enum cheat_word { CHEAT_SAYS_TRUTH, CHEAT_SAYS_NOTHING, CHEAT_CONFIRMS_ALL, CHEAT_DENIES_ALL };
void cheat_answer_aux_ids(struct cheat *cheat, enum cheat_word word);

// From now on, its daemons get none of the whole blocks that peers send.
void cheat_drop_relayed(struct cheat *cheat);

// As a borrower.

// Mines on the next templates of this coin with a change; nullptr: unchanged.
void cheat_borrow_edited(struct cheat *cheat, enum coin coin, cheat_edit *edit);
// From now on, its found blocks are kept for cheat_found instead of being sent.
void cheat_hold_back(struct cheat *cheat);
// The last block of this coin that it has held back.
struct bytes_view cheat_found(const struct cheat *cheat, enum coin coin);
// Sends these bytes to its lender as a block, without advancing the time.
void cheat_hand_over(struct cheat *cheat, enum coin coin, struct bytes_view bytes);
// The receipts of this kind that it has got so far.
size_t cheat_receipts(const struct cheat *cheat, enum loan_receipt receipt);

#endif
