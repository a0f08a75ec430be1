// Merge-mined blocks, submitted by RPC to an auxiliary chain: what it accepts, and each fault with
// its answer and the reason in the log.
#include <string.h>
#include "tests/support/unit.h"
#include "tests/unit/testnet/devchain/aux_maker.h"
#include "tests/unit/testnet/devchain/rpc_fixture.h"

static struct json_value submit(struct rpc_fixture *f, const struct buffer *block)
{
    struct buffer params = buffer_init(8u << 20);
    struct json_writer writer = json_writer_init(&params);
    json_begin_array(&writer, nullptr);
    json_write_hex(&writer, nullptr, block->data, block->size);
    json_end_array(&writer);
    write_u8(&params, 0);
    test_log_reset(&f->warnings);
    struct json_value result = rpc_result(f, "submitblock", (const char *)params.data);
    buffer_clear(&params);
    return result;
}

static void set_up(struct rpc_fixture *f, struct aux_spec *spec)
{
    rpc_set_up_aux(f);
    aux_spec_init(spec, f->daemon->chain);
}

static void expect_accepted(struct rpc_fixture *f, const struct aux_spec *spec)
{
    struct buffer block;
    aux_make(spec, &block);
    assert_true(json_is_null(submit(f, &block)));
    assert_int_equal(chain_tip(f->daemon->chain)->height, 1);
    assert_string_equal(f->warnings.last, "");
    rpc_assert_text(submit(f, &block), "duplicate");
    buffer_clear(&block);
    rpc_tear_down(f);
}

// The same block without its fault must be accepted.
static void expect_refused(struct rpc_fixture *f, const struct aux_spec *spec, const char *answer,
                           const char *reason)
{
    struct buffer block;
    struct aux_spec right;
    aux_make(spec, &block);
    rpc_assert_text(submit(f, &block), answer);
    if (strstr(f->warnings.last, reason) == nullptr)
        fail_msg("\"%s\" is not in: %s", reason, f->warnings.last);
    buffer_clear(&block);
    aux_spec_init(&right, f->daemon->chain);
    assert_int_equal(right.height, 1);
    expect_accepted(f, &right);
}

#define BLOCK_TEST(name, change, expect)                                                           \
    UNIT_TEST(name)                                                                                \
    {                                                                                              \
        struct rpc_fixture f;                                                                      \
        struct aux_spec spec;                                                                      \
        set_up(&f, &spec);                                                                         \
        change;                                                                                    \
        expect;                                                                                    \
    }
#define ACCEPTED(name, change) BLOCK_TEST(name, change, expect_accepted(&f, &spec))
#define REFUSED_AS(name, change, answer, reason)                                                   \
    BLOCK_TEST(name, change, expect_refused(&f, &spec, answer, reason))

// Faults of an AuxPoW have one answer; only the log tells them apart.
#define REFUSED(name, change, reason)       REFUSED_AS(name, change, "high-hash", reason)
#define REFUSED_BLOCK(name, change, answer) REFUSED_AS(name, change, answer, "reason=" answer " ")

ACCEPTED(one_payee_is_accepted, spec.payees = 1)
ACCEPTED(thousand_payees_are_accepted, spec.payees = 1000)
ACCEPTED(less_than_the_full_value_is_accepted, spec.value -= 5)
ACCEPTED(parent_without_transactions_is_accepted, spec.parent_branch = 0)
ACCEPTED(rolled_version_bits_of_the_parent_are_accepted, spec.parent_version = 0x3fffe004)
ACCEPTED(bytes_before_the_marker_are_accepted, spec.zeros = 50)
ACCEPTED(bytes_behind_the_tree_are_accepted, spec.tail = 20)
ACCEPTED(tree_of_four_chains_is_accepted, (spec.chain_branch = 2, spec.tree_nonce = 7))
ACCEPTED(tree_of_thirty_levels_is_accepted, (spec.chain_branch = 30, spec.tree_nonce = 99))
ACCEPTED(early_root_needs_no_marker, (spec.markers = 0, spec.zeros = 20))

REFUSED(other_chain_id_is_refused, spec.version = 0x00630104, "without chain id 0x62")
REFUSED(transaction_behind_the_coinbase_is_refused, spec.coinbase_index = 1, "is not 0")
REFUSED(parent_with_our_chain_id_is_refused, spec.parent_version = 0x00620104,
        "parent version has chain id 0x62")
REFUSED(branch_of_31_hashes_is_refused, spec.chain_branch = 31, "more than 30 hashes")
REFUSED(other_merkle_root_of_the_parent_is_refused, spec.is_parent_root_wrong = true,
        "does not lead to the parent merkle root")
REFUSED(root_in_wire_order_is_refused, spec.is_root_in_wire_order = true,
        "not in the parent scriptSig")
REFUSED(late_root_needs_a_marker, (spec.markers = 0, spec.zeros = 21), "not in the first 20 bytes")
REFUSED(second_marker_is_refused, spec.markers = 2, "fabe6d6d twice")
REFUSED(byte_between_marker_and_root_is_refused, spec.gap = 1, "not directly behind fabe6d6d")
REFUSED(missing_tree_size_is_refused, spec.tree_bytes = 0, "missing behind the root")
REFUSED(missing_end_of_the_tree_nonce_is_refused, spec.tree_bytes = 7, "missing behind the root")
REFUSED(other_tree_size_is_refused, spec.tree_size = 2, "does not match its branch")
REFUSED(other_slot_is_refused, (spec.chain_branch = 2, spec.slots_off = 1), "wrong index")
REFUSED(parent_without_work_is_refused, spec.is_parent_without_work = true, "above the target")
REFUSED(block_without_auxpow_needs_own_work, (spec.version = 0x00620004, spec.bits = 0x1c00ffff),
        "reason=high-hash")

REFUSED_BLOCK(satoshi_too_much_is_refused, spec.value++, "bad-cb-amount")
REFUSED_BLOCK(other_height_is_refused, spec.height = 2, "bad-cb-height")
REFUSED_BLOCK(unknown_parent_is_refused, spec.prev.bytes[0] ^= 1, "bad-prevblk")
REFUSED_BLOCK(other_bits_are_refused, spec.bits = 0x207ffffe, "bad-diffbits")
REFUSED_BLOCK(base_version_three_is_refused, spec.version = 0x00620103, "bad-version")
REFUSED_BLOCK(other_merkle_root_is_refused, spec.is_root_wrong = true, "bad-txnmrklroot")
REFUSED_BLOCK(witness_is_refused, spec.has_witness = true, "unexpected-witness")
REFUSED_BLOCK(too_many_sigops_are_refused, spec.payees = 20001, "bad-blk-sigops")

// The AuxPoW counts: the largest block has a million bytes with it.
UNIT_TEST(block_of_a_million_bytes_is_the_largest)
{
    struct rpc_fixture f;
    struct aux_spec spec;
    struct buffer block;
    set_up(&f, &spec);
    spec.padding = 900000;
    aux_make(&spec, &block);
    spec.padding += 1000001 - block.size;
    buffer_clear(&block);
    aux_make(&spec, &block);
    assert_int_equal(block.size, 1000001);
    rpc_assert_text(submit(&f, &block), "bad-blk-length");
    buffer_clear(&block);
    spec.padding--;
    expect_accepted(&f, &spec);
}

UNIT_TEST(truncated_or_longer_blocks_are_undecodable)
{
    struct rpc_fixture f;
    struct aux_spec spec;
    struct buffer block;
    set_up(&f, &spec);
    aux_make(&spec, &block);
    for (size_t size = 0; size <= block.size + 1; size++) {
        uint8_t bytes[2000] = {};
        assert_true(size <= sizeof bytes);
        memcpy(bytes, block.data, size < block.size ? size : block.size);
        enum block_verdict verdict = chain_accept(f.daemon->chain, bytes, size, f.now.wall);
        assert_int_equal(verdict, size == block.size ? VERDICT_OK : VERDICT_UNDECODABLE);
    }
    buffer_clear(&block);
    rpc_tear_down(&f);
}
