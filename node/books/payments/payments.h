// Payments by payout address, for records of any age. The ledger writes them, and holds only the
// newest blocks itself.
//
// Only blocks on the chain of this node's coin daemon count. The payments are in STORE_META:
//   "payment" || coin || size of script || script || be32 height || be16 output || block id
//   -> version || time || amount
// so that those of one address are read without any others.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_PAYMENTS_H
#define SHOAL_NODE_BOOKS_PAYMENTS_PAYMENTS_H

#include "node/books/payments/ledger_block.h"
#include "sharechain/store/store.h"

// Saves the payments of a block that is on the daemon's chain, or removes those of one that is not.
// Saved ones are not written again: they keep their time. False if the disk does not respond in
// time; nothing has changed then.
bool payments_set(struct store *store, const struct ledger_block *block, bool is_in_chain);
// True if the payments of the block are saved; *time is then set to theirs.
bool payments_has(struct store *store, const struct ledger_block *block, uint32_t *time);

struct payment {
    struct hash256 id; // of the block
    int64_t height;
    uint32_t time;
    uint64_t amount_sats;
};

struct payment_list {
    struct payment *items; // lowest block first; the caller frees them
    size_t count, capacity;
};

// Reads all payments to a script. False if the disk cannot be read or does not respond in time.
bool payments_read(struct store *store, enum coin coin, const struct script *script,
                   struct payment_list *list);

#define PAYMENTS_SCRIPTS_MAX 100

// A page of scripts, ordered by size and then by bytes.
struct payments_scripts {
    struct script items[PAYMENTS_SCRIPTS_MAX];
    size_t count;
    bool has_more;
};

// Reads the scripts that have payments in this coin, at one read of the store each. after: the last
// one of the previous page; NULL: from the first on. Fails like payments_read.
bool payments_read_payees(struct store *store, enum coin coin, const struct script *after,
                          struct payments_scripts *page);

// Saves that a miner has named these two addresses together:
//   "pair" || size of payout || payout || size of aux || aux -> version
//   "miner_of" || size of aux || aux || size of payout || payout -> version
void payments_add_pair(struct store *store, const struct payee *payee);
// Reads the auxiliary scripts that were ever named with a payout script, as above.
bool payments_read_aux_scripts(struct store *store, const struct script *payout,
                               const struct script *after, struct payments_scripts *page);
// The reverse: the payout scripts that were ever named with an auxiliary script.
bool payments_read_payouts(struct store *store, const struct script *aux,
                           const struct script *after, struct payments_scripts *page);

// Saves that the auxiliary payments so far, if there are any, may lack their pairs:
//   "unpaired" -> version || time
void payments_mark_unpaired(struct store *store, int64_t now_s);
// Sets *until_s to that time while a paid auxiliary script may have no pair, else to 0. Reads one
// page of scripts at most, and fails like payments_read.
bool payments_read_unpaired(struct store *store, int64_t *until_s);

#endif
