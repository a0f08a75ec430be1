// Parses the parts of a transaction that a pool needs: its size, both ids, its weight and the
// outputs of a coinbase. Reads the legacy form, BIP 144, and Litecoin's HogEx (flag 8 and an empty
// MWEB part). Counts are checked against the available bytes; the caller must refuse trailing bytes
// (reader_is_done). Does not run scripts.
#ifndef SHOAL_NODE_COIN_TX_H
#define SHOAL_NODE_COIN_TX_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/encoding/hash.h"

struct tx_output {
    uint64_t amount;
    const uint8_t *script; // view into the transaction's bytes
    size_t script_size;
};

struct tx_summary {
    size_t size;      // all bytes, including the witness
    size_t base_size; // size of the part that is hashed for the txid
    size_t mweb_size; // bytes of the MWEB part, which have no weight; 0 except for a HogEx
    bool has_witness;
    bool is_hogex; // Litecoin's last transaction of a block, which represents its extension block
    uint32_t inputs_count;
    uint32_t outputs_count;
    struct hash256 txid;
    struct hash256 wtxid;
    size_t outputs_offset; // offset of the first output
    uint32_t locktime;
};

// Reads one transaction. False, and the reader has failed, if it is malformed, has no inputs or
// outputs, or uses the extended form without a witness.
bool tx_read(struct reader *reader, struct tx_summary *summary);
// 3 * base size + size (BIP 141).
uint64_t tx_weight(const struct tx_summary *summary);
// Output i < outputs_count of a transaction that tx_read accepted.
bool tx_output_at(const uint8_t *bytes, const struct tx_summary *summary, uint32_t i,
                  struct tx_output *output);

#endif
