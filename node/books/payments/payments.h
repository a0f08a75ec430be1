// Payments by payout address, for records of any age. The ledger writes them, and holds only the
// newest blocks itself.
//
// Only blocks on the chain of this node's coin daemon count, and vouched ones. The key begins with
// the script, so that the payments of one address are read without any others:
//   RECORD_PAYMENT   coin || size of script || script || be32 height || be16 output || block id
//                    -> version || time || amount
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_PAYMENTS_H
#define SHOAL_NODE_BOOKS_PAYMENTS_PAYMENTS_H

#include "node/books/payments/ledger_block.h"
#include "sharechain/store/record.h"

// Saves the payments of a block that is on the daemon's chain, or removes those of one that is not.
// Saved ones keep their time, and a change that a crash has interrupted is completed. Other
// missing ones are noticed only with may_lack_records. False if a read is pending; nothing has
// changed then.
bool payments_set(struct store *store, const struct ledger_block *block, bool is_in_chain);
// Finds the saved payments of the block, and sets *time to their time.
enum found payments_find(struct store *store, const struct ledger_block *block, uint32_t *time);
// True if this key of a payment is that of its block's first output. Sets height and id then.
bool payments_is_first(struct bytes_view key, int64_t *height, struct hash256 *id);

struct payment {
    struct hash256 id;   // of the block
    struct hash256 txid; // of its coinbase; zero: unknown
    int64_t height;
    uint32_t time;
    uint64_t amount_sats;
};

struct payment_list {
    struct payment *items; // the caller frees them
    size_t count, capacity;
};

#define PAYMENTS_KEY_SIZE_MAX (2 + SCRIPT_SIZE_MAX + 4 + 2 + 32)

// For qsort: scripts in the order of the keys, by size and then by bytes.
int payments_compare_scripts(const void *a, const void *b);
// Writes the beginning of the keys of a script's payments at this height.
void payments_write_key(struct buffer *key, enum coin coin, const struct script *script,
                        uint32_t height);
// Decodes a record, without its txid. False if it is of a newer version.
bool payments_decode(struct bytes_view key, struct bytes_view value, struct script *script,
                     struct payment *payment);
// Finds whether the script has any payment.
enum found payments_find_any(struct store *store, enum coin coin, const struct script *script);

#define PAYMENTS_SCRIPTS_MAX 100

// A page of scripts, ordered by size and then by bytes.
struct payments_scripts {
    struct script items[PAYMENTS_SCRIPTS_MAX];
    size_t count;
    bool has_more;
};

// Reads the scripts that have payments in this coin, at one read of the store each. after: the last
// one of the previous page; nullptr: from the first on. FOUND_NO: the page is empty.
enum found payments_read_payees(struct store *store, enum coin coin, const struct script *after,
                                struct payments_scripts *page);
// Advances *script (size 0: to the first) to the next one with payments and an address.
enum found payments_next_payee(struct store *store, enum coin coin, struct script *script);

// Earlier releases saved no pairs, and a repair or a restore can lose some. Saves a mark that the
// auxiliary payments up to this time may lack their pairs, so that documents can say so:
//   RECORD_UNPAIRED   -> version || time
void payments_mark_unpaired(struct store *store, int64_t until_s);
// Sets *until_s to that time, or to 0 without the mark. It takes one read.
enum found payments_read_unpaired(struct store *store, int64_t *until_s);
void payments_unmark_unpaired(struct store *store);

#endif
