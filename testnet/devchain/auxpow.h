// The proof of work of merged mining (AuxPoW): the coinbase and header of a parent block, and the
// merkle branches that lead from our block to that header. Read by block.c. The rules are those of
// Dogecoin Core, with its chain id; the parent need not be a block of any chain.
#ifndef SHOAL_TESTNET_DEVCHAIN_AUXPOW_H
#define SHOAL_TESTNET_DEVCHAIN_AUXPOW_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/encoding/hash.h"
#include "testnet/devchain/tx_view.h"

// A block version has the chain id in its upper 16 bits, then the flag of an AuxPoW.
#define AUXPOW_CHAIN_ID          0x62u
#define AUXPOW_CHAIN_ID_SHIFT    16
#define AUXPOW_FLAG              0x100u
#define AUXPOW_BASE_VERSION_MASK 0xffu

struct auxpow_branch {
    const uint8_t *hashes; // 32 bytes each
    size_t count;
    uint32_t index; // of the leaf
};

// Views of the block's bytes.
struct auxpow {
    struct tx_view coinbase;     // of the parent block
    struct auxpow_branch blocks; // from that coinbase to the merkle root of the parent
    struct auxpow_branch chains; // from our block to the root in that coinbase
    const uint8_t *parent;       // HEADER_SIZE bytes
};

// False if the bytes are malformed.
bool auxpow_read(struct reader *reader, struct auxpow *auxpow);
// Checks everything except the hash of the parent header. `id` is that of our block.
enum block_verdict auxpow_check(const struct auxpow *auxpow, const struct hash256 *id);

#endif
