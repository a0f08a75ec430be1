#include "testnet/devchain/auxpow.h"

#include <string.h>
#include "node/coin/header.h"
#include "node/coin/pow/sha256.h"

#define HASH_SIZE         32
#define CHAINS_BRANCH_MAX 30
#define ROOT_OFFSET_MAX   20 // without a marker
#define TREE_SIZE         8  // number of leaves and nonce, behind the root

static const uint8_t marker[] = {0xfa, 0xbe, 'm', 'm'};

static void read_branch(struct reader *reader, struct auxpow_branch *branch)
{
    uint64_t count = read_varint(reader);
    reader->failed = reader->failed || count > reader->left / HASH_SIZE;
    branch->count = reader->failed ? 0 : (size_t)count;
    branch->hashes = read_view(reader, branch->count * HASH_SIZE);
    branch->index = read_u32(reader);
}

bool auxpow_read(struct reader *reader, struct auxpow *auxpow)
{
    if (!tx_view_read(reader, &auxpow->coinbase))
        return false;
    read_view(reader, HASH_SIZE); // the hash of the parent, which is not checked
    read_branch(reader, &auxpow->blocks);
    read_branch(reader, &auxpow->chains);
    auxpow->parent = read_view(reader, HEADER_SIZE);
    return !reader->failed;
}

static struct hash256 branch_root(const struct auxpow_branch *branch, struct hash256 hash)
{
    uint32_t index = branch->index;
    for (size_t i = 0; i < branch->count; i++, index >>= 1) {
        uint8_t pair[2 * HASH_SIZE];
        bool is_right = index % 2 == 1;
        memcpy(pair + (is_right ? HASH_SIZE : 0), hash.bytes, HASH_SIZE);
        memcpy(pair + (is_right ? 0 : HASH_SIZE), branch->hashes + i * HASH_SIZE, HASH_SIZE);
        sha256d_64(pair, &hash);
    }
    return hash;
}

// The leaf of our chain is fixed, so that a parent cannot prove two of our blocks.
static uint32_t slot(uint32_t nonce, size_t branch_size)
{
    uint32_t random = nonce * 1103515245u + 12345u;
    random = (random + AUXPOW_CHAIN_ID) * 1103515245u + 12345u;
    return random & ((1u << branch_size) - 1);
}

// Searches the script for the root, which stands there in display order.
static enum block_verdict check_commitment(const struct auxpow *auxpow, const struct hash256 *root)
{
    uint8_t wanted[HASH_SIZE];
    for (size_t i = 0; i < HASH_SIZE; i++)
        wanted[i] = root->bytes[HASH_SIZE - 1 - i];
    struct tx_inputs walk = tx_inputs_begin(&auxpow->coinbase);
    struct tx_input input;
    tx_inputs_next(&walk, &input);
    const uint8_t *script = input.script;
    const uint8_t *end = script + input.script_size;
    const uint8_t *found = memmem(script, input.script_size, wanted, HASH_SIZE);
    const uint8_t *mark = memmem(script, input.script_size, marker, sizeof marker);
    if (found == nullptr)
        return VERDICT_AUX_ROOT_MISSING;
    if (mark == nullptr && found - script > ROOT_OFFSET_MAX)
        return VERDICT_AUX_ROOT_LATE;
    if (mark != nullptr &&
        memmem(mark + 1, (size_t)(end - mark - 1), marker, sizeof marker) != nullptr)
        return VERDICT_AUX_MARKER_TWICE;
    if (mark != nullptr && mark + sizeof marker != found)
        return VERDICT_AUX_MARKER_APART;
    found += HASH_SIZE;
    struct reader tree = reader_init(found, (size_t)(end - found));
    if (tree.left < TREE_SIZE)
        return VERDICT_AUX_TREE_MISSING;
    if (read_u32(&tree) != 1u << auxpow->chains.count)
        return VERDICT_AUX_TREE_SIZE;
    return auxpow->chains.index == slot(read_u32(&tree), auxpow->chains.count) ? VERDICT_OK
                                                                               : VERDICT_AUX_SLOT;
}

enum block_verdict auxpow_check(const struct auxpow *auxpow, const struct hash256 *id)
{
    struct header parent = header_decode(auxpow->parent);
    if (auxpow->blocks.index != 0)
        return VERDICT_AUX_NOT_COINBASE;
    if (parent.version >> AUXPOW_CHAIN_ID_SHIFT == AUXPOW_CHAIN_ID)
        return VERDICT_AUX_PARENT_CHAIN;
    if (auxpow->chains.count > CHAINS_BRANCH_MAX)
        return VERDICT_AUX_BRANCH_LONG;
    struct hash256 parent_root = branch_root(&auxpow->blocks, auxpow->coinbase.summary.txid);
    if (!hash_equal(&parent_root, &parent.merkle_root))
        return VERDICT_AUX_PARENT_ROOT;
    struct hash256 chains_root = branch_root(&auxpow->chains, *id);
    return check_commitment(auxpow, &chains_root);
}
