// Merge-mined blocks for tests, written byte by byte after the description of the format, without
// the code that checks them. Blocks are valid by default; a test changes a field of the spec to
// introduce one defect.
#ifndef SHOAL_TESTS_UNIT_TESTNET_DEVCHAIN_AUX_MAKER_H
#define SHOAL_TESTS_UNIT_TESTNET_DEVCHAIN_AUX_MAKER_H

#include "node/base/bytes.h"
#include "testnet/devchain/chain.h"

struct aux_spec {
    // The auxiliary block
    uint32_t version;
    struct hash256 prev;
    uint32_t time;
    uint32_t bits;
    int64_t height;
    uint64_t value;     // split among the payees
    size_t payees;      // outputs to P2PKH
    size_t padding;     // bytes in one more output script, without sigops
    bool has_witness;   // in its coinbase
    bool is_root_wrong; // the merkle root
    // The parent block
    uint32_t parent_version;
    uint32_t coinbase_index;
    size_t parent_branch; // number of hashes
    bool is_parent_root_wrong;
    bool is_parent_without_work;
    // The scriptSig of its coinbase: zeros, marker, gap, root, tree, tail, more markers
    size_t zeros;
    unsigned markers;
    size_t gap;
    bool is_root_in_wire_order;
    size_t tree_bytes;  // default: 8
    uint32_t tree_size; // 0: the size that matches the branch
    uint32_t tree_nonce;
    size_t tail;
    size_t chain_branch; // number of hashes
    uint32_t slots_off;  // distance from the right slot
};

// Fills in the spec of a valid block on the tip.
void aux_spec_init(struct aux_spec *spec, const struct chain *chain);
// Writes the whole block with its proof of work to `out`, which the caller clears.
void aux_make(const struct aux_spec *spec, struct buffer *out);

#endif
