// The RPC of an auxiliary chain, which answers like Dogecoin Core: what a node must cope with.
#include <stdio.h>
#include <string.h>
#include "node/coin/aux_block.h"
#include "node/coin/chain_params.h"
#include "node/coin/pow/sha256.h"
#include "node/coin/pow/target.h"
#include "testnet/devchain/template.h"
#include "tests/support/unit.h"
#include "tests/unit/testnet/devchain/aux_maker.h"
#include "tests/unit/testnet/devchain/rpc_fixture.h"

UNIT_TEST(template_is_without_segwit)
{
    struct rpc_fixture f;
    rpc_set_up_aux(&f);
    struct json_value result = rpc_result(&f, "getblocktemplate", "[]");
    assert_int_equal(rpc_integer(json_get(result, "version")), 0x00620004);
    assert_int_equal(rpc_integer(json_get(result, "height")), 1);
    assert_int_equal(rpc_integer(json_get(result, "sigoplimit")), 20000);
    assert_int_equal(rpc_integer(json_get(result, "sizelimit")), 1000000);
    rpc_assert_text(json_get(result, "bits"), "207fffff");
    assert_int_equal(json_size(json_get(result, "rules")), 0);
    assert_false(json_exists(json_get(result, "weightlimit")));
    assert_false(json_exists(json_get(result, "default_witness_commitment")));
    struct json_value txs = json_get(result, "transactions");
    int64_t value = 1000000000000;
    assert_int_equal(json_size(txs), 10);
    for (struct json_value tx = json_first(txs); json_exists(tx); tx = json_next(tx)) {
        char txid[65];
        json_to_text(json_get(tx, "txid"), txid, sizeof txid);
        rpc_assert_text(json_get(tx, "hash"), txid);
        assert_in_range(rpc_integer(json_get(tx, "sigops")), 1, 4);
        value += rpc_integer(json_get(tx, "fee"));
    }
    assert_int_equal(rpc_integer(json_get(result, "coinbasevalue")), value);
    rpc_tear_down(&f);
}

UNIT_TEST(witness_transaction_is_refused)
{
    struct rpc_fixture f;
    char message[100];
    rpc_set_up_aux(&f);
    struct tx_spec tx = {.txid = chain_genesis(f.daemon->chain)->block.txs[0].summary.txid,
                         .index = 3,
                         .purse = 3,
                         .amount = 100000000000,
                         .fee = 1000,
                         .sequence = 0xffffffff};
    struct buffer bytes = buffer_init(1000);
    tx_write(&tx, &bytes);
    struct buffer params = buffer_init(3000);
    struct json_writer writer = json_writer_init(&params);
    json_begin_array(&writer, nullptr);
    json_write_hex(&writer, nullptr, bytes.data, bytes.size);
    json_end_array(&writer);
    write_u8(&params, 0);
    assert_int_equal(rpc_error(&f, "sendrawtransaction", (const char *)params.data), -26);
    json_to_text(json_get(json_get(json_root(f.json), "error"), "message"), message,
                 sizeof message);
    assert_string_equal(message, "no-witness-yet");
    buffer_clear(&params);
    buffer_clear(&bytes);
    rpc_tear_down(&f);
}

UNIT_TEST(blocks_are_made_by_command)
{
    struct rpc_fixture f;
    rpc_set_up_aux(&f);
    rpc_result(&f, "generate", "[3]");
    rpc_result(&f, "devreorg", "[1]");
    rpc_result(&f, "generatetoaddress", "[1,\"mfWxJ45yp2SFn7UciZyNpvDKrzbhyfKrY8\"]");
    assert_int_equal(chain_tip(f.daemon->chain)->height, 5);
    for (int64_t height = 1; height <= 5; height++) {
        const struct block *block = &chain_at(f.daemon->chain, height)->block;
        assert_int_equal(block->header.version, 0x00620004);
        assert_false(block->has_auxpow);
        for (size_t i = 0; i < block->txs_count; i++)
            assert_false(block->txs[i].summary.has_witness);
    }
    rpc_tear_down(&f);
}

// getblockheader gives the whole header, which includes the AuxPoW.
UNIT_TEST(auxpow_is_in_block_and_header)
{
    struct rpc_fixture f;
    struct aux_spec spec;
    struct buffer bytes;
    char id[65], params[100], text[6000];
    rpc_set_up_aux(&f);
    aux_spec_init(&spec, f.daemon->chain);
    aux_make(&spec, &bytes);
    assert_int_equal(chain_accept(f.daemon->chain, bytes.data, bytes.size, f.now.wall), VERDICT_OK);
    const struct block *block = &chain_tip(f.daemon->chain)->block;
    hash_to_display(&block->id, id);

    snprintf(params, sizeof params, "[\"%s\"]", id);
    struct json_value result = rpc_result(&f, "getblock", params);
    struct json_value auxpow = json_get(result, "auxpow");
    assert_int_equal(rpc_integer(json_get(result, "version")), 0x00620104);
    assert_int_equal(rpc_integer(json_get(auxpow, "index")), 0);
    assert_int_equal(rpc_integer(json_get(auxpow, "chainindex")), 0);
    assert_int_equal(json_size(json_get(auxpow, "merklebranch")), 2);
    assert_int_equal(json_size(json_get(auxpow, "chainmerklebranch")), 0);
    assert_true(json_to_text(json_get(auxpow, "parentblock"), text, sizeof text));
    assert_int_equal(strlen(text), 160);

    snprintf(params, sizeof params, "[\"%s\",false]", id);
    assert_true(json_to_text(rpc_result(&f, "getblockheader", params), text, sizeof text));
    size_t txs_size = 1 + block->txs[0].summary.size;
    assert_int_equal(strlen(text), 2 * (bytes.size - txs_size));
    buffer_clear(&bytes);
    rpc_tear_down(&f);
}

UNIT_TEST(information_has_the_form_of_dogecoin_core)
{
    struct rpc_fixture f;
    rpc_set_up_aux(&f);
    struct json_value info = rpc_result(&f, "getblockchaininfo", "[]");
    rpc_assert_text(json_get(info, "chain"), "devchain-aux");
    rpc_assert_text(json_get(info, "warnings"), "");
    assert_false(json_exists(json_get(info, "bits")));
    assert_false(json_exists(json_get(info, "time")));
    rpc_assert_text(json_get(rpc_result(&f, "getnetworkinfo", "[]"), "warnings"), "");
    rpc_tear_down(&f);
}

// Blocks from an earlier run are checked again.
UNIT_TEST(stored_block_is_accepted_by_a_new_chain)
{
    struct rpc_fixture first, second;
    struct aux_spec spec;
    struct buffer bytes;
    rpc_set_up_aux(&first);
    rpc_set_up_aux(&second);
    aux_spec_init(&spec, first.daemon->chain);
    aux_make(&spec, &bytes);
    assert_int_equal(chain_accept_stored(second.daemon->chain, bytes.data, bytes.size), VERDICT_OK);
    buffer_clear(&bytes);
    rpc_tear_down(&second);
    rpc_tear_down(&first);
}

// A pool file names this chain, and the node expects these values.
UNIT_TEST(chain_is_that_of_the_pool_file)
{
    struct rpc_fixture f;
    rpc_set_up_aux(&f);
    const struct chain_params *params = chain_params(f.daemon->chain);
    const struct aux_chain *expected = aux_chain_by_name(params->name);
    assert_non_null(expected);
    rpc_assert_text(json_get(rpc_result(&f, "getblockchaininfo", "[]"), "chain"),
                    expected->params.rpc_chain_names[0]);
    assert_int_equal(params->rpc_port, expected->params.rpc_port);
    assert_int_equal(params->pow, expected->params.pow);
    assert_int_equal(params->p2pkh_version, expected->params.p2pkh_version);
    assert_int_equal(params->p2sh_versions[0], expected->params.p2sh_versions[0]);
    assert_int_equal(chain_reward(f.daemon->chain, chain_tip(f.daemon->chain)),
                     expected->nominal_value);
    rpc_tear_down(&f);
}

static void mine_parent(const struct buffer *coinbase, const struct merkle_branch *branch,
                        uint32_t bits, uint8_t bytes[HEADER_SIZE])
{
    struct header header = {.version = 0x20000000};
    struct u256 target;
    struct pow_memory *memory = pow_memory_new(POW_SCRYPT);
    struct hash256 hash = sha256d(coinbase->data, coinbase->size);
    header.merkle_root = merkle_branch_root(branch, &hash);
    target_expand(bits, &target);
    do {
        header.nonce++;
        header_encode(&header, bytes);
        pow_hash(memory, bytes, &hash);
    } while (!target_is_met(&hash, &target));
    pow_memory_free(memory);
}

// The pool's own code makes the block, without knowing this daemon's: a template with
// transactions, 400 payees, and a commitment in the coinbase of a parent of the pool's chain.
UNIT_TEST(block_of_the_pool_is_accepted)
{
    struct rpc_fixture f;
    rpc_set_up_aux(&f);
    struct template template;
    template_build(f.daemon->chain, f.daemon->mempool, f.now.wall, &template);
    struct aux_work work = {.version = template.version | 0x100,
                            .prev = template.parent->block.id,
                            .time = template.time,
                            .bits = template.bits,
                            .height = (uint32_t)template.height,
                            .value = template.coinbase_value};
    struct hash256 txids[20];
    for (size_t i = 0; i < template.txs_count; i++)
        txids[i] = template.txs[i]->tx.summary.txid;
    assert_true(merkle_branch_build(txids, template.txs_count, &work.branch));
    struct coinbase_output outputs[400];
    for (size_t i = 0; i < 400; i++)
        outputs[i] = (struct coinbase_output){.amount = template.coinbase_value / 400,
                                              .script = script_p2pkh((uint8_t[20]){(uint8_t)i})};

    uint8_t header[HEADER_SIZE], parent[HEADER_SIZE], commitment[COINBASE_AUX_SIZE];
    struct buffer coinbase = buffer_init(1 << 20);
    aux_block_make(&work, outputs, 400, &coinbase, header);
    aux_commitment(header, commitment);
    struct buffer parent_coinbase = buffer_init(1000);
    coinbase_write_head(5, commitment, &parent_coinbase);
    write_bytes(&parent_coinbase, "\xfe\xff\xff\xff\x01\0\0\0\0\0\0\0\0\x01\x51\0\0\0\0", 19);
    struct merkle_branch branch = {.count = 1, .hashes = {{{3}}}};
    mine_parent(&parent_coinbase, &branch, work.bits, parent);
    struct aux_proof proof = {parent_coinbase.data, parent_coinbase.size, &branch, parent};
    struct buffer block = buffer_init(1 << 20);
    aux_block_write_begin(header, &proof, &block);
    write_varint(&block, template.txs_count + 1);
    write_bytes(&block, coinbase.data, coinbase.size);
    for (size_t i = 0; i < template.txs_count; i++)
        write_bytes(&block, template.txs[i]->tx.bytes, template.txs[i]->tx.summary.size);

    assert_int_equal(daemon_submit(f.daemon, block.data, block.size, f.now.wall), VERDICT_OK);
    template_clear(&template);
    buffer_clear(&block);
    buffer_clear(&parent_coinbase);
    buffer_clear(&coinbase);
    rpc_tear_down(&f);
}
