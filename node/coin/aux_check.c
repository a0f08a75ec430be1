#include "node/coin/aux_check.h"

#include <stdlib.h>
#include <string.h>
#include "node/base/bytes.h"
#include "node/base/memory.h"
#include "node/coin/header.h"
#include "node/coin/tx.h"
#include "node/coin/pow/sha256.h"
#include "node/coin/pow/target.h"

#define BLOCK_SIZE_MAX    1000000
#define VERSION_AUXPOW    0x100u
#define CHAIN_ID_SHIFT    16
#define CHAINS_BRANCH_MAX 30
#define TX_SIZE_MIN       60
#define SCRIPT_OFFSET     (4 + 1 + 36) // in a coinbase without witness: version, count, outpoint

struct branch {
    const uint8_t *hashes;
    size_t count;
    uint32_t index;
};

struct aux_pow {
    struct tx_summary coinbase; // of the parent
    const uint8_t *script;      // of its input
    size_t script_size;
    struct branch coinbase_branch, chains_branch;
    const uint8_t *parent; // its header
};

static void read_branch(struct reader *reader, struct branch *branch)
{
    uint64_t count = read_varint(reader);
    reader->failed |= count > CHAINS_BRANCH_MAX;
    branch->count = reader->failed ? 0 : (size_t)count;
    branch->hashes = read_view(reader, branch->count * 32);
    branch->index = read_u32(reader);
}

static bool read_aux_pow(struct reader *reader, struct aux_pow *proof)
{
    const uint8_t *coinbase = reader->at;
    if (!tx_read(reader, &proof->coinbase) || proof->coinbase.size != proof->coinbase.base_size)
        return false;
    struct reader script = reader_init(coinbase, proof->coinbase.size);
    read_view(&script, SCRIPT_OFFSET);
    proof->script_size = (size_t)read_varint(&script);
    proof->script = read_view(&script, proof->script_size);
    read_view(reader, 32); // hash of the parent, which no daemon checks
    read_branch(reader, &proof->coinbase_branch);
    read_branch(reader, &proof->chains_branch);
    proof->parent = read_view(reader, HEADER_SIZE);
    return !reader->failed && !script.failed;
}

const uint8_t *aux_pow_read(struct reader *reader)
{
    struct aux_pow proof;
    return read_aux_pow(reader, &proof) ? proof.parent : nullptr;
}

static struct hash256 fold(const struct branch *branch, struct hash256 hash)
{
    for (size_t i = 0; i < branch->count; i++) {
        uint8_t pair[64];
        bool is_right = (branch->index >> i & 1) != 0;
        memcpy(pair + (is_right ? 32 : 0), hash.bytes, 32);
        memcpy(pair + (is_right ? 0 : 32), branch->hashes + 32 * i, 32);
        sha256d_64(pair, &hash);
    }
    return hash;
}

// The scriptSig has fabe6d6d once and behind it the root in display order, the number of leaves and
// a nonce.
static const char *check_script(const struct aux_pow *proof, const struct hash256 *root)
{
    static const uint8_t marker[] = {0xfa, 0xbe, 0x6d, 0x6d};
    const uint8_t *end = proof->script + proof->script_size;
    const uint8_t *at = memmem(proof->script, proof->script_size, marker, sizeof marker);
    if (at == nullptr)
        return "the parent's coinbase commits to no auxiliary chain";
    at += sizeof marker;
    if (memmem(at, (size_t)(end - at), marker, sizeof marker) != nullptr)
        return "the marker fabe6d6d stands twice in the parent's coinbase";
    struct reader tree = reader_init(at, (size_t)(end - at));
    struct hash256 shown, wanted;
    read_bytes(&tree, shown.bytes, 32);
    for (size_t i = 0; i < 32; i++)
        wanted.bytes[i] = root->bytes[31 - i];
    if (tree.failed || !hash_equal(&shown, &wanted))
        return "the parent's coinbase commits to another block";
    if (read_u32(&tree) != 1u << proof->chains_branch.count)
        return "the commitment has a wrong number of chains";
    read_u32(&tree);
    // With one chain, its slot is 0 for every nonce.
    if (tree.failed || proof->chains_branch.count != 0 || proof->chains_branch.index != 0)
        return "the commitment is not that of a single chain";
    return nullptr;
}

static const char *check_aux_pow(const struct aux_pow *proof, const uint8_t *block,
                                 const struct hash256 *pow)
{
    struct u256 target;
    struct header header = header_decode(block);
    struct header parent = header_decode(proof->parent);
    struct hash256 id = sha256d(block, HEADER_SIZE);
    struct hash256 parent_root = fold(&proof->coinbase_branch, proof->coinbase.txid);
    if (proof->coinbase_branch.index != 0 || !hash_equal(&parent_root, &parent.merkle_root))
        return "the parent's merkle root does not contain its coinbase";
    if (parent.version >> CHAIN_ID_SHIFT == header.version >> CHAIN_ID_SHIFT)
        return "the parent's version has the id of the auxiliary chain";
    if (!target_expand(header.bits, &target) || !target_is_met(pow, &target))
        return "the proof of work does not meet the target";
    struct hash256 root = fold(&proof->chains_branch, id);
    return check_script(proof, &root);
}

static const char *check_txs(struct reader *reader, const uint8_t *block)
{
    struct hash256 root;
    uint64_t count = read_varint(reader);
    struct header header = header_decode(block);
    if (reader->failed || count == 0 || count > reader->left / TX_SIZE_MIN)
        return "the number of transactions is wrong";
    struct hash256 *txids = memory_new((size_t)count, sizeof *txids);
    const char *fault = nullptr;
    for (size_t i = 0; i < count && fault == nullptr; i++) {
        struct tx_summary tx;
        if (!tx_read(reader, &tx) || tx.has_witness)
            fault = "a transaction is malformed";
        else
            txids[i] = tx.txid;
    }
    if (fault == nullptr)
        root = merkle_root(txids, (size_t)count);
    if (fault == nullptr && !hash_equal(&root, &header.merkle_root))
        fault = "the merkle root does not match the transactions";
    free(txids);
    return fault != nullptr || reader_is_done(reader) ? fault : "bytes follow the transactions";
}

// Leaves the reader behind the AuxPoW.
static const char *check_head(struct reader *reader, const struct hash256 *pow)
{
    const uint8_t *block = reader->at;
    struct aux_pow proof;
    uint32_t version = read_u32(reader);
    read_view(reader, HEADER_SIZE - 4);
    if (reader->failed || (version & VERSION_AUXPOW) == 0)
        return "the version does not announce an AuxPoW";
    if (!read_aux_pow(reader, &proof))
        return "the AuxPoW is malformed";
    return check_aux_pow(&proof, block, pow);
}

const char *aux_pow_fault(const uint8_t *block, size_t size, const struct hash256 *pow)
{
    struct reader reader = reader_init(block, size);
    return check_head(&reader, pow);
}

const char *aux_block_fault(const uint8_t *block, size_t size, const struct hash256 *pow)
{
    struct reader reader = reader_init(block, size);
    if (size > BLOCK_SIZE_MAX)
        return "the block is larger than 1,000,000 bytes";
    const char *fault = check_head(&reader, pow);
    return fault != nullptr ? fault : check_txs(&reader, block);
}
