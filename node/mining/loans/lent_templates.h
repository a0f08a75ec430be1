// The templates of one coin that a lender keeps, so that it can complete the blocks of its
// borrowers (lender.h).
//
// Invariants:
// - The templates are at most LENT_TEMPLATES_MAX, and their transactions at most LENT_SIZE_MAX
//   bytes.
// - A template on the newest tip stays for LOAN_KEPT_MS after it was last lent. If a newer one has
//   no room beside it, the older transactions are lent again.
// - A template on an earlier tip stays for at most LENT_STALE_MS, and gives way to newer ones.
// - A template that no borrower has received stays only while it is on offer.
#ifndef SHOAL_NODE_MINING_LOANS_LENT_TEMPLATES_H
#define SHOAL_NODE_MINING_LOANS_LENT_TEMPLATES_H

#include "node/base/limits.h"
#include "node/base/time.h"
#include "node/coin/handed_block.h"

#define LENT_TEMPLATES_MAX 16
#define LENT_SIZE_MAX      LIMIT_NEWER_TEMPLATES_SIZE
#define LENT_STALE_MS      60000

// A zeroed struct is empty.
struct lent_templates {
    struct lent_template {
        struct block_template *block_template;
        size_t size;
        struct mono_time until; // MONO_NEVER while it is on offer
        bool is_lent;
    } items[LENT_TEMPLATES_MAX]; // oldest first
    size_t count;
    size_t size; // of all items
};

void lent_templates_clear(struct lent_templates *lent);
// Returns the template whose transactions are on offer from now on: this one, or an earlier one for
// the same block.
const struct block_template *lent_templates_add(struct lent_templates *lent,
                                                struct block_template *block_template,
                                                struct mono_time now);
// The template on offer has gone to a borrower.
void lent_templates_mark(struct lent_templates *lent);
// Ends the offer.
void lent_templates_retire(struct lent_templates *lent, struct mono_time now);
// Drops the templates whose time is over.
void lent_templates_expire(struct lent_templates *lent, struct mono_time now);
// The template that, combined with this block's coinbase, yields its header; nullptr if none does.
// Among several, the witness commitment decides.
struct block_template *lent_templates_find(const struct lent_templates *lent,
                                           const struct handed_block *block);

#endif
