// A block template from getblocktemplate (BIP 22, 23, 145): parsed, checked and trimmed once, then
// immutable and reference counted. Created by node/io/daemon; the node builds jobs and blocks from
// it.
#ifndef SHOAL_NODE_COIN_BLOCK_TEMPLATE_H
#define SHOAL_NODE_COIN_BLOCK_TEMPLATE_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/encoding/codec.h"
#include "node/base/encoding/hash.h"
#include "node/base/json/json.h"
#include "node/coin/chain_params.h"
#include "node/coin/header.h"

struct template_tx {
    const uint8_t *data; // view into the template's memory
    uint32_t size;
    uint64_t fee;
    uint32_t weight;
    uint32_t sigops; // sigop cost (BIP 141)
};

struct block_template {
    int64_t height;
    struct hash256 prev;
    uint32_t version;
    uint32_t bits;
    uint32_t time; // curtime
    // Mintime: median time of prev plus one; curtime if the daemon sends none
    uint32_t min_time;
    bool has_min_time;                 // the daemon sent mintime
    uint64_t coinbase_value;           // in satoshi, with the fees of the kept transactions
    bool has_witness;                  // the coinbase must commit to the witnesses
    struct hash256 witness_commitment; // of the kept transactions, with a nonce of 32 zero bytes
    struct merkle_branch branch;
    struct template_tx *txs; // in the daemon's order
    size_t txs_count;
    size_t txs_dropped;    // dropped to make room for the coinbase
    char longpoll_id[256]; // empty if the daemon sends none or a longer one
    const uint8_t *mweb;   // Litecoin's extension block; nullptr if none
    size_t mweb_size;
    bool is_provisional; // made by this node, until the daemon's template arrives
    // Node id of the peer that lent it; else zero. A borrowed template has no `txs` and no `mweb`.
    struct hash256 lender;
    // For a borrowed template: how many loans this process had lost when it arrived. Blocks of jobs
    // with a lower number may be undeliverable, so miners must leave those jobs at once.
    uint32_t loans_lost;
    // Private: memory and references.
    struct template_memory *memory;
};

enum template_result {
    TEMPLATE_OK,
    TEMPLATE_MALFORMED,     // a field is missing or has the wrong type; see *field
    TEMPLATE_TOO_LARGE,     // above the limits, or no room for the coinbase
    TEMPLATE_RULES_UNKNOWN, // requires an unsupported rule, marked with "!"
    // Coinbasevalue without the fees of dropped transactions is below the subsidy
    TEMPLATE_COINBASE_LOW,
    TEMPLATE_TX_BAD, // a transaction is malformed or has a wrong txid
};
const char *template_result_text(enum template_result result);

// Space reserved for the coinbase: weight units and sigop cost; see coinbase_weight_max.
struct coinbase_needs {
    uint32_t weight;
    uint32_t sigops;
};

// Parses the result object of the RPC reply; nothing refers to it afterwards.
//
// Transactions are dropped from the end, with their dependants, until weight and sigops are within
// the template's limits (the consensus limits if it has none), and their fees are subtracted from
// coinbase_value. Litecoin's last transaction and its ancestors are never dropped.
//
// Sorted transactions (has_sorted_txs) are chosen by their fee rates, to fit the template's
// sizelimit, LIMIT_TEMPLATE_BLOCK_SIZE and LIMIT_TEMPLATE_TXS. They keep their order.
//
// On a chain with fast blocks, only the header of prev determines the subsidy. There, the caller
// must compare coinbase_value with the subsidy.
//
// Merkle branch and witness commitment are computed for the kept transactions. If none was dropped,
// default_witness_commitment must be equal. has_witness is set if the segwit rule is active and the
// daemon sent a commitment, or if any transaction has a witness. On a chain without segwit it is
// never set, and a transaction with a witness gives TEMPLATE_RULES_UNKNOWN.
//
// On failure *field (static text) is the name of the wrong field.
enum template_result block_template_parse(const struct chain_params *params,
                                          struct json_value result,
                                          const struct coinbase_needs *needs,
                                          struct block_template **block_template,
                                          const char **field);
// True if the template's daemon has this pace, as its subsidy shows: the value less the named fees.
// A daemon without PACE_USUAL has fast blocks. Always true on a chain that never gets them.
bool block_template_has_pace(const struct block_template *block_template,
                             const struct chain_params *params, struct pace pace);
// Makes a provisional template without transactions, worth the subsidy. header: that of the block,
// without merkle root and nonce. It has no witness commitment, which BIP 141 leaves optional here.
// nullptr if blocks of this chain need more than a coinbase (MWEB).
struct block_template *block_template_new_empty(const struct chain_params *params, struct pace pace,
                                                const struct header *header, int64_t height,
                                                uint32_t min_time);
#define TEMPLATE_RULE_SIZE 32
// For TEMPLATE_RULES_UNKNOWN: returns the first such rule, cut if it is long.
void block_template_unknown_rule(struct json_value result, char name[TEMPLATE_RULE_SIZE]);
// The memory that its transactions take.
size_t block_template_memory_size(const struct block_template *block_template);
// Takes one more reference; every one needs its release.
struct block_template *block_template_hold(struct block_template *block_template);
void block_template_release(struct block_template *block_template); // nullptr is fine
// Writes a template as a named record, and reads it. nullptr if it is damaged.
void block_template_save(const struct block_template *block_template, struct codec *codec);
struct block_template *block_template_restore(struct codec *codec);

#define TEMPLATE_ENCODED_SIZE_MAX (94 + 32 * MERKLE_BRANCH_MAX)
// Appends the template without its transactions, for a borrower.
void block_template_encode(const struct block_template *block_template, struct buffer *out);
// Makes a borrowed template of these bytes; nullptr if they are malformed. Its bits are a valid
// target. The rules of pool and chain are not checked.
struct block_template *block_template_decode(const uint8_t *bytes, size_t size,
                                             const struct hash256 *lender);
bool block_template_is_borrowed(const struct block_template *block_template); // nullptr: false
// Marks a new template from block_template_new_empty as the empty block that a node mines if it has
// neither a daemon nor a lender. It counts as borrowed, with a `lender` that is the id of no node,
// and is not provisional.
void block_template_mark_empty_block(struct block_template *block_template);
bool block_template_is_empty_block(const struct block_template *block_template); // nullptr: false
// True if it is borrowed, and only its lender can complete its blocks.
bool block_template_needs_lender(const struct block_template *block_template);

// Appends what follows the header in a block: the number of transactions, the coinbase (given
// without witness; the 32-zero-byte nonce is added if has_witness), the others and, if there is
// one, 01 and the MWEB part. If the template needs its lender, it appends only the coinbase as it
// is given; the lender completes that block (handed_block.h).
bool block_template_write_txs(const struct block_template *block_template, const uint8_t *coinbase,
                              size_t coinbase_size, struct buffer *out);
// Appends the whole block for submitblock.
bool block_template_write_block(const struct block_template *block_template,
                                const uint8_t header[HEADER_SIZE], const uint8_t *coinbase,
                                size_t coinbase_size, struct buffer *out);

#endif
