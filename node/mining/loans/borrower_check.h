// Judges a borrowed template (docs/protocol/borrowing.md, Checks). All shares on a template that
// passes are valid. Its transactions cannot be checked, so its blocks may not be.
#ifndef SHOAL_NODE_MINING_LOANS_BORROWER_CHECK_H
#define SHOAL_NODE_MINING_LOANS_BORROWER_CHECK_H

#include "dht/loans/loan.h"
#include "node/coin/block_template.h"
#include "sharechain/sharechain.h"

#define AUX_TIP_AGE_MAX_MS 1200000 // twenty of Dogecoin's blocks
#define AUX_TIPS_MAX       32

// No header proves an auxiliary tip, so its age counts from the first template that named it.
// Starts zeroed.
struct lent_aux_tips {
    struct seen_tip {
        struct hash256 prev;
        struct mono_time first_at, last_at;
    } seen[AUX_TIPS_MAX];
};

struct borrower_evidence {
    const struct sharechain *chain;
    struct lent_aux_tips *aux_tips; // updated by the checks
    int64_t aux_height;             // of the template in use; 0: none
    struct now now;
};

// True if this auxiliary tip has lasted too long. On a test chain such pauses are normal.
bool borrower_check_is_stalled(const struct borrower_evidence *evidence,
                               const struct hash256 *prev);
struct loan_check borrower_check(const struct borrower_evidence *evidence, enum coin coin,
                                 const struct block_template *block_template);

#endif
