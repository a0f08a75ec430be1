// Trimming a template to its limits, and writing a block from it.
#include "node/coin/block_template.h"

#include "tests/support/unit.h"
#include "tests/unit/node/coin/support.h"
#include "tests/unit/node/coin/template_source.h"
#include "node/coin/tx.h"

UNIT_TEST(tight_weight_drops_the_last_transaction_and_its_fee)
{
    struct source source = usual();
    source.coinbase.weight = 4000000 - FRAME_WEIGHT - FIRST_WEIGHT - SECOND_WEIGHT;
    struct block_template *made = parse_good(&source);
    assert_int_equal(made->txs_dropped, 0);
    block_template_release(made);

    source.coinbase.weight++;
    made = parse_good(&source);
    assert_int_equal(made->txs_dropped, 1);
    assert_int_equal(made->txs_count, 1);
    assert_int_equal(made->coinbase_value, 5000000700);
    // The daemon's commitment covers both transactions, the node's those that are left.
    struct hash256 commitment = wire_hash(COMMITMENT_ONE);
    assert_hash_equal(&made->witness_commitment, &commitment);
    assert_true(made->has_witness);
    struct hash256 txid = shown_hash(FIRST_PAYMENT_TXID);
    assert_int_equal(made->branch.count, 1);
    assert_hash_equal(&made->branch.hashes[0], &txid);
    block_template_release(made);
}

UNIT_TEST(tight_sigops_drop_what_has_them_and_its_dependants)
{
    struct source source = usual();
    source.transactions = LIST_2(FIRST("'depends':[],'fee':700,'sigops':8"),
                                 SECOND("'depends':[1],'fee':300,'sigops':0"));
    source.coinbase.sigops = 80000 - 8;
    struct block_template *made = parse_good(&source);
    assert_int_equal(made->txs_dropped, 0);
    block_template_release(made);
    source.coinbase.sigops++;
    made = parse_good(&source);
    assert_int_equal(made->txs_dropped, 2);
    assert_int_equal(made->coinbase_value, 5000000000);
    block_template_release(made);
    // Without the dependency only the transaction with sigops is dropped.
    source.transactions = LIST_2(FIRST("'depends':[],'fee':700,'sigops':8"),
                                 SECOND("'depends':[],'fee':300,'sigops':0"));
    made = parse_good(&source);
    assert_int_equal(made->txs_dropped, 1);
    struct hash256 txid = shown_hash(BIP143_TXID);
    assert_txid(&made->txs[0], &txid);
    assert_int_equal(made->coinbase_value, 5000000300);
    block_template_release(made);
}

UNIT_TEST(limits_of_consensus_hold_where_none_are_named)
{
    struct source source = usual();
    source.weightlimit = nullptr;
    source.sigoplimit = "null";
    source.coinbase.weight = 4000000 - FRAME_WEIGHT - FIRST_WEIGHT - SECOND_WEIGHT;
    source.coinbase.sigops = 80000 - 13;
    struct block_template *made = parse_good(&source);
    assert_int_equal(made->txs_dropped, 0);
    block_template_release(made);
    source.coinbase.sigops++;
    made = parse_good(&source);
    assert_int_equal(made->txs_dropped, 1);
    block_template_release(made);
    source.coinbase.sigops--;
    source.coinbase.weight++;
    made = parse_good(&source);
    assert_int_equal(made->txs_dropped, 1);
    block_template_release(made);
}

// As Dogecoin Core 1.14 has them: no segwit, sigops in their old unit, and a limit in bytes, which
// is that of the weight without witnesses.
UNIT_TEST(template_without_segwit_has_room_for_a_megabyte)
{
    struct source source = usual();
    source.chain = "dogecoin";
    source.version = "6422532";
    source.rules = "['csv']";
    source.default_witness_commitment = nullptr;
    source.transactions = LIST_1(FIRST("'depends':[],'fee':700,'sigops':2"));
    source.coinbasevalue = "1000000000700";
    source.sigoplimit = "20000";
    source.weightlimit = nullptr;
    source.coinbase.weight = 4 * (1000000 - FRAME_WEIGHT / 4) - FIRST_WEIGHT;
    struct block_template *made = parse_good(&source);
    assert_int_equal(made->version, 0x00620004);
    assert_false(made->has_witness);
    assert_int_equal(made->txs_dropped, 0);
    block_template_release(made);
    source.coinbase.weight++;
    made = parse_good(&source);
    assert_int_equal(made->txs_dropped, 1);
    assert_int_equal(made->coinbase_value, 1000000000000);
    block_template_release(made);
    source.coinbasevalue = "999999999999";
    assert_refused(&source, TEMPLATE_COINBASE_LOW, "coinbasevalue");
}

UNIT_TEST(coinbase_that_fits_no_block_is_refused)
{
    struct source source = usual();
    source.coinbase.weight = 4000000 - FRAME_WEIGHT;
    struct block_template *made = parse_good(&source);
    assert_int_equal(made->txs_count, 0);
    assert_int_equal(made->coinbase_value, 5000000000);
    block_template_release(made);
    source.coinbase.weight++;
    assert_refused(&source, TEMPLATE_TOO_LARGE, "weightlimit");
    source = usual();
    source.coinbase.sigops = 80001;
    assert_refused(&source, TEMPLATE_TOO_LARGE, "sigoplimit");
}

UNIT_TEST(transactions_with_unknown_or_false_fees_cannot_be_dropped)
{
    struct source source = usual();
    source.transactions =
        LIST_2(FIRST("'depends':[],'sigops':8"), SECOND("'depends':[],'fee':1001,'sigops':0"));
    struct block_template *made = parse_good(&source);
    assert_int_equal(made->txs_count, 2);
    block_template_release(made);
    // The fee of the second transaction alone exceeds the total.
    source.weightlimit = "3000";
    assert_refused(&source, TEMPLATE_COINBASE_LOW, "transactions[].fee");
    source.weightlimit = "1400";
    assert_refused(&source, TEMPLATE_MALFORMED, "transactions[].fee");
}

static struct source litecoin(void)
{
    struct source source = usual();
    source.chain = "litecoin";
    source.bits = "'1e0fffff'";
    source.rules = "['csv','!segwit','taproot','mweb']";
    source.default_witness_commitment = nullptr;
    source.transactions = LIST_3(FIRST("'depends':[],'fee':700,'sigops':8"),
                                 SECOND("'depends':[],'fee':300,'sigops':5"),
                                 HOGEX("'depends':[],'fee':0,'sigops':0"));
    source.mweb = "'c0ffee'";
    return source;
}

UNIT_TEST(extension_block_keeps_its_hogex_and_what_that_spends)
{
    struct source source = litecoin();
    struct block_template *made = parse_good(&source);
    assert_int_equal(made->txs_count, 3);
    assert_int_equal(made->mweb_size, 3);
    assert_memory_equal(made->mweb, "\xc0\xff\xee", 3);
    block_template_release(made);

    struct hash256 hogex = shown_hash(HOGEX_TXID);
    struct hash256 second = shown_hash(BIP143_TXID);
    source.weightlimit = "3000";
    made = parse_good(&source);
    assert_int_equal(made->txs_count, 2);
    assert_txid(&made->txs[1], &hogex);
    block_template_release(made);
    // A peg-in transaction that the HogEx spends must also stay.
    source.transactions = LIST_3(FIRST("'depends':[],'fee':700,'sigops':8"),
                                 SECOND("'depends':[],'fee':300,'sigops':5"),
                                 HOGEX("'depends':[2],'fee':0,'sigops':0"));
    made = parse_good(&source);
    assert_int_equal(made->txs_count, 2);
    assert_txid(&made->txs[0], &second);
    assert_txid(&made->txs[1], &hogex);
    assert_int_equal(made->coinbase_value, 5000000300);
    block_template_release(made);
    source.weightlimit = "2700";
    assert_refused(&source, TEMPLATE_TOO_LARGE, "weightlimit");
}

UNIT_TEST(extension_block_must_be_there_when_its_rule_is)
{
    struct source source = litecoin();
    source.mweb = nullptr;
    assert_refused(&source, TEMPLATE_MALFORMED, "mweb");
    source.mweb = "''";
    assert_refused(&source, TEMPLATE_MALFORMED, "mweb");
    source.mweb = "'c0ffe'";
    assert_refused(&source, TEMPLATE_MALFORMED, "mweb");
    source.mweb = "7";
    assert_refused(&source, TEMPLATE_MALFORMED, "mweb");
    source = litecoin();
    source.transactions = "[]";
    source.default_witness_commitment = nullptr;
    assert_refused(&source, TEMPLATE_MALFORMED, "mweb");
    // Without an active rule, or with daemons that do not support it, there is no extension.
    source = litecoin();
    source.rules = "['!segwit']";
    source.mweb = nullptr;
    struct block_template *made = parse_good(&source);
    assert_null(made->mweb);
    block_template_release(made);
}

UNIT_TEST(chains_without_extension_blocks_ignore_one)
{
    struct source source = usual();
    source.mweb = "'c0ffee'";
    struct block_template *made = parse_good(&source);
    assert_null(made->mweb);
    block_template_release(made);
    source.transactions = LIST_1(HOGEX("'depends':[],'fee':0,'sigops':0"));
    assert_refused(&source, TEMPLATE_TX_BAD, "transactions[].data");
}

static void assert_tx_at(struct reader *reader, const char *hex)
{
    uint8_t expected[400];
    size_t size = unhex(hex, expected, sizeof expected);
    const uint8_t *found = read_view(reader, size);
    assert_non_null(found);
    assert_memory_equal(found, expected, size);
}

UNIT_TEST(block_is_written_as_submitblock_wants_it)
{
    struct source source = litecoin();
    struct block_template *made = parse_good(&source);
    uint8_t header[HEADER_SIZE];
    uint8_t coinbase[200];
    memset(header, 0xab, sizeof header);
    size_t coinbase_size = unhex(BLOCK_1_COINBASE, coinbase, sizeof coinbase);
    struct buffer out = buffer_init(10000);
    write_text(&out, "before");
    assert_true(block_template_write_block(made, header, coinbase, coinbase_size, &out));

    struct reader reader = reader_init(out.data, out.size);
    assert_memory_equal(read_view(&reader, 6), "before", 6);
    assert_memory_equal(read_view(&reader, HEADER_SIZE), header, HEADER_SIZE);
    assert_int_equal(read_varint(&reader), 4);
    const uint8_t *written = reader.at;
    struct tx_summary summary;
    assert_true(tx_read(&reader, &summary));
    struct hash256 txid = shown_hash(BLOCK_1_COINBASE_TXID);
    assert_hash_equal(&summary.txid, &txid);
    assert_true(summary.has_witness);
    assert_int_equal(summary.size, coinbase_size + 36);
    // One item of 32 zero bytes, before the locktime.
    uint8_t witness[34] = {1, 32};
    assert_memory_equal(written + summary.size - 38, witness, sizeof witness);
    assert_tx_at(&reader, FIRST_PAYMENT);
    assert_tx_at(&reader, BIP143_TX);
    assert_tx_at(&reader, HOGEX_TX);
    assert_tx_at(&reader, "01c0ffee");
    assert_true(reader_is_done(&reader));
    buffer_clear(&out);
    block_template_release(made);
}

UNIT_TEST(block_without_witnesses_has_the_coinbase_as_it_is)
{
    struct source source = usual();
    source.rules = "[]";
    source.transactions = LIST_1(FIRST("'depends':[],'fee':1000,'sigops':8"));
    struct block_template *made = parse_good(&source);
    uint8_t header[HEADER_SIZE] = {};
    uint8_t coinbase[200];
    size_t coinbase_size = unhex(BLOCK_1_COINBASE, coinbase, sizeof coinbase);
    struct buffer out = buffer_init(10000);
    assert_true(block_template_write_block(made, header, coinbase, coinbase_size, &out));
    struct reader reader = reader_init(out.data, out.size);
    read_view(&reader, HEADER_SIZE);
    assert_int_equal(read_varint(&reader), 2);
    assert_tx_at(&reader, BLOCK_1_COINBASE);
    assert_tx_at(&reader, FIRST_PAYMENT);
    assert_true(reader_is_done(&reader));
    size_t size = out.size;
    buffer_clear(&out);

    // A buffer that is one byte too small.
    out = buffer_init(size - 1);
    assert_false(block_template_write_block(made, header, coinbase, coinbase_size, &out));
    buffer_clear(&out);
    block_template_release(made);
}

// The node declares the rule segwit to every daemon, but a Dogecoin coinbase has no commitment.
UNIT_TEST(chain_without_segwit_gets_no_witness_in_its_blocks)
{
    char rule[TEMPLATE_RULE_SIZE];
    struct source source = usual();
    source.chain = "dogecoin";
    source.coinbasevalue = "2000000000000";
    assert_refused(&source, TEMPLATE_RULES_UNKNOWN, "transactions");
    static const char rules[] = "{\"rules\":[\"csv\",\"!segwit\"]}";
    struct json *json = json_parse(rules, strlen(rules), 16);
    block_template_unknown_rule(json_root(json), rule);
    json_free(json);
    assert_string_equal(rule, "segwit");

    source.transactions = LIST_1(FIRST("'depends':[],'fee':1000,'sigops':8"));
    source.default_witness_commitment = "'" HEAD COMMITMENT_ONE "'";
    struct block_template *made = parse_good(&source);
    assert_false(made->has_witness);
    block_template_release(made);
}
