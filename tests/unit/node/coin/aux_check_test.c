// Faults of auxiliary blocks, which Dogecoin Core does not name.
#include "node/coin/aux_check.h"

#include <stdlib.h>
#include "node/coin/header.h"
#include "node/coin/pow/pow.h"
#include "node/coin/pow/sha256.h"
#include "tests/support/unit.h"
#include "tests/unit/node/coin/support.h"
#include "tests/unit/testnet/devchain/aux_maker.h"

#define PARENT_SIZE HEADER_SIZE

static struct aux_spec usual(void)
{
    return (struct aux_spec){
        .version = 0x00620104,
        .time = 1700000000,
        .bits = 0x207fffff,
        .height = 20,
        .value = 1000000000000,
        .payees = 3,
        .parent_version = 0x20000000,
        .parent_branch = 2,
        .markers = 1,
        .tree_bytes = 8,
    };
}

// The parent's header is in front of the transactions, which are only a coinbase here.
static struct hash256 proof_of_work(const struct buffer *block, size_t txs_size)
{
    struct hash256 pow;
    struct pow_memory *memory = pow_memory_new(POW_SCRYPT);
    pow_hash(memory, block->data + block->size - txs_size - PARENT_SIZE, &pow);
    pow_memory_free(memory);
    return pow;
}

// 1 for the number of transactions; the coinbase has `payees` outputs to P2PKH.
static size_t txs_size(const struct aux_spec *spec)
{
    return 1 + 4 + 1 + 36 + 1 + 2 + 6 + 4 + 1 + spec->payees * 34 + 4;
}

static void assert_fault(const struct aux_spec *spec, const char *expected)
{
    struct buffer block;
    aux_make(spec, &block);
    struct hash256 pow = proof_of_work(&block, txs_size(spec));
    const char *fault = aux_block_fault(block.data, block.size, &pow);
    buffer_clear(&block);
    if (expected == nullptr)
        assert_null(fault);
    else
        assert_string_equal(fault, expected);
}

UNIT_TEST(good_block_has_no_fault)
{
    struct aux_spec spec = usual();
    assert_fault(&spec, nullptr);
    spec.parent_branch = 0;
    spec.zeros = 20;
    spec.tail = 13; // an extranonce
    assert_fault(&spec, nullptr);
}

UNIT_TEST(each_fault_is_named)
{
    struct aux_spec spec = usual();
    spec.version = 0x00620004;
    assert_fault(&spec, "the version does not announce an AuxPoW");
    spec = usual();
    spec.is_root_wrong = true;
    assert_fault(&spec, "the merkle root does not match the transactions");
    spec = usual();
    spec.is_parent_root_wrong = true;
    assert_fault(&spec, "the parent's merkle root does not contain its coinbase");
    spec = usual();
    spec.parent_version = 0x00620000;
    assert_fault(&spec, "the parent's version has the id of the auxiliary chain");
    spec = usual();
    spec.markers = 0;
    assert_fault(&spec, "the parent's coinbase commits to no auxiliary chain");
    spec = usual();
    spec.markers = 2;
    assert_fault(&spec, "the marker fabe6d6d stands twice in the parent's coinbase");
    spec = usual();
    spec.is_root_in_wire_order = true;
    assert_fault(&spec, "the parent's coinbase commits to another block");
    spec = usual();
    spec.gap = 1;
    assert_fault(&spec, "the parent's coinbase commits to another block");
    spec = usual();
    spec.tree_size = 2;
    assert_fault(&spec, "the commitment has a wrong number of chains");
    spec = usual();
    spec.tree_bytes = 4;
    assert_fault(&spec, "the commitment is not that of a single chain");
}

UNIT_TEST(proof_of_work_and_size_have_limits)
{
    struct aux_spec spec = usual();
    struct buffer block;
    struct hash256 pow;
    memset(&pow, 0xff, sizeof(pow));
    aux_make(&spec, &block);
    assert_string_equal(aux_block_fault(block.data, block.size, &pow),
                        "the proof of work does not meet the target");
    memset(&pow, 0, sizeof(pow));
    assert_null(aux_block_fault(block.data, block.size, &pow));
    write_u8(&block, 0);
    assert_string_equal(aux_block_fault(block.data, block.size, &pow),
                        "bytes follow the transactions");
    buffer_clear(&block);
    spec.padding = 1000000;
    aux_make(&spec, &block);
    assert_string_equal(aux_block_fault(block.data, block.size, &pow),
                        "the block is larger than 1,000,000 bytes");
    buffer_clear(&block);
}

UNIT_TEST(cut_block_is_malformed)
{
    const struct aux_spec spec = usual();
    const struct hash256 pow = {};
    struct buffer block;
    aux_make(&spec, &block);
    for (size_t size = 0; size < block.size; size++) {
        uint8_t *bytes = malloc(size + 1); // so that a sanitizer sees each read behind the end
        memcpy(bytes, block.data, size);
        assert_non_null(aux_block_fault(bytes, size, &pow));
        free(bytes);
    }
    buffer_clear(&block);
}
