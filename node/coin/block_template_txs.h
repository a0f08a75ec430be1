// The transactions of a getblocktemplate result (BIP 22, 145): reads them into flat memory, and
// selects those to keep when the coinbase needs room. Steps of block_template_parse.
#ifndef SHOAL_NODE_COIN_BLOCK_TEMPLATE_TXS_H
#define SHOAL_NODE_COIN_BLOCK_TEMPLATE_TXS_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/json/json.h"
#include "node/coin/block_template.h"

struct template_tx_ids {
    struct hash256 txid;
    struct hash256 wtxid;
};

struct template_txs {
    struct template_tx *txs;
    size_t count;
    // One for each of txs. They can outweigh the transactions, and jobs keep many templates, so
    // they are freed once the merkle trees are built.
    struct template_tx_ids *ids;
    uint8_t *bytes; // txs[i].data points into it
    bool *has_fee;  // false if the daemon sent no fee
    // Indices of the parents of txs[0], then of txs[1], and so on; all smaller than the child's.
    uint32_t *parents;
    uint32_t *parents_end; // the parents of txs[i] lie between parents_end[i - 1] and [i]
};

// Reads and checks all transactions: ids, order of dependencies, no trailing bytes. On failure
// `out` is empty and *field (static text) is the name of the wrong field. A HogEx is refused on a
// chain without MWEB. Sorted transactions get no parents and no sigops, and only they may
// be filtered by is_kept, which has an element for each; nullptr keeps all.
enum template_result template_txs_read(struct json_value array, const bool *is_kept,
                                       const struct chain_params *params, struct template_txs *out,
                                       const char **field);
// The bytes of all transactions, without reading them.
uint64_t template_txs_size(struct json_value array);
// Accepts a zeroed struct.
void template_txs_clear(struct template_txs *txs);

struct template_room {
    uint64_t weight;
    uint64_t sigops; // sigop cost
    bool keeps_last; // the last transaction and its ancestors must stay (Litecoin's HogEx)
};

// Marks the transactions to keep in is_kept (`count` elements). Drops transactions from the end,
// only if that reduces what exceeds a limit, together with their dependants. False if that is not
// enough.
bool template_txs_trim(const struct template_txs *txs, const struct template_room *room,
                       bool *is_kept);

#endif
