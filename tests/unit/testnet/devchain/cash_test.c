// The mode for Bitcoin Cash: its rules, and the answers in which its daemon differs from bitcoind.
#include "testnet/devchain/cash.h"

#include <stdio.h>
#include <string.h>
#include "tests/support/unit.h"
#include "tests/unit/testnet/devchain/rpc_fixture.h"

// The makers of blocks use the chain of the daemon.
static struct test_chain chain_of(const struct rpc_fixture *f)
{
    return (struct test_chain){.chain = f->daemon->chain, .now = f->now.wall};
}

static struct block_spec plain_spec(const struct test_chain *test, const struct block_entry *parent)
{
    struct block_spec spec;
    block_spec_init(&spec, test, parent);
    spec.has_commitment = spec.has_nonce = false;
    return spec;
}

static enum block_verdict offer(struct test_chain *test, struct block_spec spec)
{
    enum block_verdict verdict = block_offer(test, &spec);
    block_spec_clear(&spec);
    return verdict;
}

UNIT_TEST(child_precedes_its_parent_if_its_id_is_lower)
{
    struct rpc_fixture f;
    rpc_set_up_cash(&f, 0);
    struct test_chain test = chain_of(&f);
    struct tx_spec parent = tx_spec_genesis(&test, 0), child = parent;
    child.txid = tx_spec_txid(&parent);
    child.amount -= parent.fee;
    char parent_id[65], child_id[65];
    hash_to_display(&child.txid, parent_id);
    do {
        child.fee++;
        struct hash256 id = tx_spec_txid(&child);
        hash_to_display(&id, child_id);
    } while (strcmp(child_id, parent_id) > 0);

    struct block_spec spec = plain_spec(&test, chain_tip(test.chain));
    block_spec_add(&spec, &parent);
    block_spec_add(&spec, &child);
    assert_int_equal(offer(&test, spec), VERDICT_TX_ORDER);
    spec = plain_spec(&test, chain_tip(test.chain));
    block_spec_add(&spec, &child);
    assert_int_equal(offer(&test, spec), VERDICT_INPUT_MISSING);
    spec = plain_spec(&test, chain_tip(test.chain));
    block_spec_add(&spec, &child);
    block_spec_add(&spec, &parent);
    assert_int_equal(offer(&test, spec), VERDICT_OK);

    rpc_result(&f, "devreorg", "[1]");
    assert_int_equal(mempool_count(f.daemon->mempool), 2);
    rpc_tear_down(&f);
}

UNIT_TEST(witness_does_not_decode_and_sigops_of_outputs_do_not_count)
{
    struct rpc_fixture f;
    rpc_set_up_cash(&f, 0);
    struct test_chain test = chain_of(&f);
    struct block_spec spec = plain_spec(&test, chain_tip(test.chain));
    spec.has_commitment = spec.has_nonce = true;
    assert_int_equal(offer(&test, spec), VERDICT_UNDECODABLE);
    spec.has_nonce = false; // a commitment is an output like any other
    spec.p2pkh_outputs = 20001;
    assert_int_equal(offer(&test, spec), VERDICT_OK);

    struct tx_spec tx = tx_spec_genesis(&test, 1);
    struct buffer bytes = buffer_init(1000);
    tx_write(&tx, &bytes);
    assert_int_equal(mempool_accept(f.daemon->mempool, test.chain, bytes.data, bytes.size),
                     VERDICT_UNDECODABLE);
    buffer_clear(&bytes);
    rpc_tear_down(&f);
}

// A coinbase with two bytes of scriptSig and one output.
static enum block_verdict verdict_of(uint32_t version, uint8_t opcode, size_t script_size)
{
    static const uint8_t zeros[32];
    struct tx_view tx;
    struct buffer bytes = buffer_init(2 * CASH_TX_SIZE_MAX);
    write_u32(&bytes, version);
    write_varint(&bytes, 1);
    write_bytes(&bytes, zeros, 32);
    write_bytes(&bytes, "\xff\xff\xff\xff\x02\x51\x51\xff\xff\xff\xff\x01", 12);
    write_u64(&bytes, 0);
    write_varint(&bytes, script_size);
    for (size_t i = 0; i < script_size; i++)
        write_u8(&bytes, opcode);
    write_u32(&bytes, 0);
    struct reader reader = reader_init(bytes.data, bytes.size);
    assert_true(tx_view_read(&reader, &tx));
    enum block_verdict verdict = cash_check_txs(&tx, 1);
    buffer_clear(&bytes);
    return verdict;
}

UNIT_TEST(transaction_has_limits_for_size_and_version)
{
    assert_int_equal(verdict_of(2, 0x51, 2), VERDICT_TX_TOO_SMALL);
    assert_int_equal(verdict_of(2, 0x51, 3), VERDICT_OK); // 65 bytes
    assert_int_equal(verdict_of(1, 0x51, CASH_TX_SIZE_MAX - 66), VERDICT_OK);
    assert_int_equal(verdict_of(1, 0x51, CASH_TX_SIZE_MAX - 65), VERDICT_TX_TOO_LARGE);
    assert_int_equal(verdict_of(0, 0x51, 3), VERDICT_TX_VERSION);
    assert_int_equal(verdict_of(3, 0x51, 3), VERDICT_TX_VERSION);
    assert_int_equal(verdict_of(2, 0xef, 3), VERDICT_COINBASE_TOKENS);
}

UNIT_TEST(template_is_sorted_and_leaves_1000_bytes_below_the_size_limit)
{
    struct rpc_fixture f;
    char before[65] = "", id[65];
    rpc_set_up_cash(&f, 41000);
    assert_int_equal(rpc_integer(rpc_result(&f, "devfill", "[101, 400]")), 101);
    struct json_value result = rpc_result(&f, "getblocktemplate", "[]");
    assert_int_equal(rpc_integer(json_get(result, "sizelimit")), 41000);
    assert_int_equal(rpc_integer(json_get(result, "sigoplimit")), 290);
    static const char *const absent[] = {"rules", "vbavailable", "vbrequired", "weightlimit",
                                         "default_witness_commitment"};
    for (size_t i = 0; i < sizeof absent / sizeof absent[0]; i++)
        assert_false(json_exists(json_get(result, absent[i])));
    struct json_value txs = json_get(result, "transactions");
    assert_int_equal(json_size(txs), 100);
    for (struct json_value tx = json_first(txs); json_exists(tx); tx = json_next(tx)) {
        assert_true(json_to_text(json_get(tx, "txid"), id, sizeof id) && strcmp(before, id) < 0);
        assert_false(json_exists(json_get(tx, "depends")) || json_exists(json_get(tx, "weight")));
        memcpy(before, id, sizeof id);
    }
    rpc_result(&f, "generate", "[1]");
    assert_int_equal(mempool_count(f.daemon->mempool), 1);

    struct test_chain test = chain_of(&f);
    struct block_spec spec = plain_spec(&test, chain_tip(test.chain));
    spec.p2pkh_outputs = 41000 / 34;
    assert_int_equal(offer(&test, spec), VERDICT_SIZE);
    rpc_tear_down(&f);
}

// Mines on a branch that replaces `depth` blocks, until it is the best chain. Returns its length.
static int64_t blocks_to_replace(struct rpc_fixture *f, int64_t depth)
{
    struct test_chain test = chain_of(f);
    int64_t height = chain_tip(test.chain)->height;
    const struct block_entry *entry = chain_at(test.chain, height - depth);
    do {
        struct buffer bytes;
        struct block_spec spec = plain_spec(&test, entry);
        spec.time = (uint32_t)wall_seconds(test.now) + 10 * (uint32_t)(entry->height + 1);
        spec.extra = (uint32_t)depth;
        block_make(&spec, &bytes);
        chain_accept(test.chain, bytes.data, bytes.size, test.now);
        struct hash256 id = header_id(bytes.data);
        buffer_clear(&bytes);
        entry = chain_find(test.chain, &id);
        assert_non_null(entry);
        bool is_ahead = entry->height > height && !entry->is_active;
        struct json_value info = rpc_result(f, "getblockchaininfo", "[]");
        assert_int_equal(rpc_integer(json_get(info, "headers")),
                         is_ahead ? entry->height : chain_tip(test.chain)->height);
        char wanted[200], hash[65];
        hash_to_display(&id, hash);
        snprintf(wanted, sizeof wanted, "\"%s\",\"branchlen\":%d,\"status\":\"%s\"", hash,
                 (int)(entry->height - height + depth), depth > 1 ? "parked" : "valid-headers");
        rpc_result(f, "getchaintips", "[]");
        write_u8(&f->reply.body, 0);
        assert_int_equal(strstr((const char *)f->reply.body.data, wanted) != nullptr,
                         !entry->is_active);
    } while (!entry->is_active);
    return entry->height - height + depth;
}

UNIT_TEST(deep_fork_is_parked_until_it_has_a_clear_lead)
{
    struct rpc_fixture f;
    rpc_set_up_cash(&f, 0);
    rpc_result(&f, "generate", "[1]");
    assert_int_equal(blocks_to_replace(&f, 1), 2);
    assert_int_equal(blocks_to_replace(&f, 2), 3);
    assert_int_equal(blocks_to_replace(&f, 3), 5);
    assert_int_equal(blocks_to_replace(&f, 4), 9);
    rpc_result(&f, "devreorg", "[5]");
    assert_int_equal(chain_tip(f.daemon->chain)->height, 10 - 5 + 11);
    rpc_tear_down(&f);
}

UNIT_TEST(daemon_has_the_version_warning_and_expiry_of_bitcoin_cash_node)
{
    struct rpc_fixture f;
    rpc_set_up_cash(&f, 0);
    struct json_value info = rpc_result(&f, "getnetworkinfo", "[]");
    assert_int_equal(rpc_integer(json_get(info, "version")), 29000000);
    rpc_assert_text(json_get(info, "subversion"), "/Bitcoin Cash Node:29.0.0(EB32.0)/");
    info = rpc_result(&f, "getblockchaininfo", "[]");
    rpc_assert_text(json_get(info, "chain"), "regtest");
    rpc_assert_text(json_get(info, "bestblockhash"),
                    "0f9188f13cb7b2c71f2a335e3a4fc328bf5beb436012afca590b1a11466e2206");
    rpc_assert_text(json_get(info, "warnings"), "");
    f.daemon->warning = "old";
    rpc_assert_text(json_get(rpc_result(&f, "getblockchaininfo", "[]"), "warnings"), "old");
    rpc_result(&f, "devfault", "[\"expired\"]");
    assert_int_equal(rpc_error(&f, "getblockcount", "[]"), -100);
    rpc_tear_down(&f);
}
