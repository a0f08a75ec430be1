#include "node/coin/block_template.h"

#include "tests/support/unit.h"
#include "tests/unit/node/coin/support.h"
#include "tests/unit/node/coin/template_source.h"

UNIT_TEST(fields_and_transactions_are_taken_over)
{
    struct source source = usual();
    struct block_template *made = parse_good(&source);
    struct hash256 prev = shown_hash(PREV);
    assert_int_equal(made->height, 2);
    assert_hash_equal(&made->prev, &prev);
    assert_int_equal(made->version, 0x20000000);
    assert_int_equal(made->bits, 0x1d00ffff);
    assert_int_equal(made->time, 1700000600);
    assert_int_equal(made->min_time, 1700000001);
    assert_int_equal(made->coinbase_value, 5000001000);
    assert_string_equal(made->longpoll_id, PREV "17");
    assert_int_equal(made->txs_count, 2);
    assert_int_equal(made->txs_dropped, 0);
    assert_null(made->mweb);
    struct hash256 txid = shown_hash(BIP143_TXID);
    assert_txid(&made->txs[1], &txid);
    assert_int_equal(made->txs[1].weight, SECOND_WEIGHT);
    assert_int_equal(made->txs[0].weight, FIRST_WEIGHT);
    assert_int_equal(made->txs[1].fee, 300);
    assert_int_equal(made->txs[1].sigops, 5);
    block_template_release(made);
}

UNIT_TEST(branch_and_commitment_are_over_the_transactions)
{
    struct source source = usual();
    struct block_template *made = parse_good(&source);
    struct hash256 commitment = wire_hash(COMMITMENT_TWO);
    assert_true(made->has_witness);
    assert_hash_equal(&made->witness_commitment, &commitment);
    struct hash256 leaves[3] = {shown_hash(BLOCK_1_COINBASE_TXID), shown_hash(FIRST_PAYMENT_TXID),
                                shown_hash(BIP143_TXID)};
    struct hash256 expected = merkle_root(leaves, 3);
    struct hash256 root = merkle_branch_root(&made->branch, &leaves[0]);
    assert_hash_equal(&root, &expected);
    block_template_release(made);
}

UNIT_TEST(empty_block_has_no_branch)
{
    struct source source = usual();
    source.transactions = "[]";
    source.coinbasevalue = "5000000000";
    source.default_witness_commitment = "'" HEAD COMMITMENT_NONE "'";
    struct block_template *made = parse_good(&source);
    assert_int_equal(made->txs_count, 0);
    assert_int_equal(made->branch.count, 0);
    assert_true(made->has_witness);
    block_template_release(made);
}

static bool has_witness(const char *rules, const char *commitment, const char *transactions)
{
    struct source source = usual();
    source.rules = rules;
    source.default_witness_commitment = commitment;
    source.transactions = transactions;
    struct block_template *made = parse_good(&source);
    bool answer = made->has_witness;
    block_template_release(made);
    return answer;
}

UNIT_TEST(commitment_is_due_when_segwit_is_active)
{
    const char *one_tx = LIST_1(FIRST("'depends':[],'fee':1000,'sigops':8"));
    const char *commitment = "'" HEAD COMMITMENT_ONE "'";
    assert_true(has_witness("['!segwit']", commitment, one_tx));
    assert_true(has_witness("['segwit']", commitment, one_tx));
    assert_true(has_witness(nullptr, commitment, one_tx));
    assert_true(has_witness("null", commitment, one_tx));
    // bcoin sends a commitment before the rule is active, when a block with a witness is invalid.
    assert_false(has_witness("['csv']", commitment, one_tx));
    assert_false(has_witness("[]", commitment, one_tx));
    assert_false(has_witness("['!segwit']", nullptr, one_tx));
    assert_false(has_witness(nullptr, nullptr, one_tx));
    // A block with witnesses is invalid without a commitment.
    assert_true(has_witness("['!segwit']", nullptr, TWO_TXS));
    assert_true(has_witness(nullptr, "null", TWO_TXS));
}

UNIT_TEST(daemon_that_commits_to_something_else_is_refused)
{
    struct source source = usual();
    source.default_witness_commitment = "'" HEAD COMMITMENT_ONE "'";
    assert_refused(&source, TEMPLATE_MALFORMED, "default_witness_commitment");
    source.default_witness_commitment = "'6a24aa21a9ee" COMMITMENT_TWO "'";
    assert_refused(&source, TEMPLATE_MALFORMED, "default_witness_commitment");
    source.default_witness_commitment = "'" COMMITMENT_ONE "'";
    assert_refused(&source, TEMPLATE_MALFORMED, "default_witness_commitment");
    source.default_witness_commitment = "'" COMMITMENT_TWO "'"; // as btcd
    block_template_release(parse_good(&source));
}

static void set_member(struct source *source, size_t offset, const char *value)
{
    memcpy((char *)source + offset, &value, sizeof value);
}

// Replaces one member of the usual template by each of the values; nullptr ends the list.
static void assert_refused_values(size_t member_offset, const char *field,
                                  const char *const *values)
{
    for (; *values != nullptr; values++) {
        struct source source = usual();
        set_member(&source, member_offset, *values);
        assert_refused(&source, TEMPLATE_MALFORMED, field);
    }
}

#define ASSERT_REFUSED(member, ...)                                                                \
    assert_refused_values(offsetof(struct source, member), #member,                                \
                          (const char *const[]){__VA_ARGS__, nullptr})

UNIT_TEST(malformed_fields_are_refused_by_name)
{
    ASSERT_REFUSED(version, "null", "'1'", "4294967296", "-2147483649", "1.5");
    ASSERT_REFUSED(previousblockhash, "null", "1", "''", "'" PREV "0'", "'0x" PREV "'");
    ASSERT_REFUSED(bits, "null", "486604799", "'1d00fff'", "'1d00ffff0'", "'00000000'",
                   "'1d80ffff'", "'ff00ffff'");
    ASSERT_REFUSED(curtime, "null", "'1'", "-1", "4294967296");
    ASSERT_REFUSED(height, "null", "0", "-1", "4294967296", "'2'");
    ASSERT_REFUSED(coinbasevalue, "null", "-1", "9007199254740993", "18446744073709551616", "50.0",
                   "'5000000000'");
    ASSERT_REFUSED(rules, "1", "'segwit'", "[1]", "{}");
    ASSERT_REFUSED(sigoplimit, "'80000'", "-1", "[]");
    ASSERT_REFUSED(weightlimit, "'4000000'", "-1", "1e6");
    ASSERT_REFUSED(transactions, "null", "{}", "''");
}

UNIT_TEST(curtime_before_mintime_is_refused)
{
    struct source source = usual();
    source.mintime = "1700000601";
    assert_refused(&source, TEMPLATE_MALFORMED, "mintime");
    source.mintime = "1700000600";
    block_template_release(parse_good(&source));
}

UNIT_TEST(missing_fields_are_refused_but_for_the_optional_ones)
{
    static const struct {
        size_t offset;
        bool is_optional;
    } members[] = {
        {offsetof(struct source, version), false},
        {offsetof(struct source, previousblockhash), false},
        {offsetof(struct source, bits), false},
        {offsetof(struct source, curtime), false},
        {offsetof(struct source, height), false},
        {offsetof(struct source, coinbasevalue), false},
        {offsetof(struct source, transactions), false},
        {offsetof(struct source, mintime), true},
        {offsetof(struct source, rules), true},
        {offsetof(struct source, default_witness_commitment), true},
        {offsetof(struct source, sigoplimit), true},
        {offsetof(struct source, weightlimit), true},
        {offsetof(struct source, longpollid), true},
    };
    for (size_t i = 0; i < sizeof members / sizeof members[0]; i++) {
        struct source source = usual();
        struct block_template *made;
        const char *field;
        set_member(&source, members[i].offset, nullptr);
        assert_int_equal(parse(&source, &made, &field),
                         members[i].is_optional ? TEMPLATE_OK : TEMPLATE_MALFORMED);
        block_template_release(made);
    }
}

UNIT_TEST(results_that_are_no_objects_are_refused)
{
    static const char *const texts[] = {"null", "[]", "'busy'", "1"};
    static const struct coinbase_needs needs = {.weight = 1000, .sigops = 8};
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        struct json *json = json_parse(texts[i], strlen(texts[i]), 10);
        struct block_template *made;
        const char *field;
        assert_int_equal(block_template_parse(chain_params_by_name("bitcoin"), json_root(json),
                                              &needs, &made, &field),
                         TEMPLATE_MALFORMED);
        assert_string_equal(field, "result");
        json_free(json);
    }
}

UNIT_TEST(absent_mintime_and_longpollid_have_safe_values)
{
    struct source source = usual();
    source.mintime = nullptr;
    source.longpollid = nullptr;
    struct block_template *made = parse_good(&source);
    assert_int_equal(made->min_time, made->time);
    assert_string_equal(made->longpoll_id, "");
    block_template_release(made);
    char id[302];
    memset(id, 'x', sizeof id);
    id[0] = '"';
    id[300] = '"';
    id[301] = '\0';
    source.longpollid = id;
    made = parse_good(&source);
    assert_string_equal(made->longpoll_id, "");
    block_template_release(made);
}

UNIT_TEST(negative_and_unsigned_versions_mean_the_same_bits)
{
    struct source source = usual();
    source.version = "-536870912";
    struct block_template *made = parse_good(&source);
    assert_int_equal(made->version, 0xe0000000);
    block_template_release(made);
    source.version = "3758096384";
    made = parse_good(&source);
    assert_int_equal(made->version, 0xe0000000);
    block_template_release(made);
}

UNIT_TEST(rules_that_must_be_known_and_are_not_stop_the_work)
{
    struct source source = usual();
    source.rules = "['!segwit','!signet']";
    assert_refused(&source, TEMPLATE_RULES_UNKNOWN, "rules");
    source.rules = "['!segwit','!blake2b']"; // Bitcoin Knots 29.4.1, not on Bitcoin's chain
    assert_refused(&source, TEMPLATE_RULES_UNKNOWN, "rules");
    source.rules = "['!segwit','!']";
    assert_refused(&source, TEMPLATE_RULES_UNKNOWN, "rules");
    source.rules = "['!segwitt']";
    assert_refused(&source, TEMPLATE_RULES_UNKNOWN, "rules");
    source.rules = "['!segwit','signet','','a-rule-with-a-very-long-name-that-means-nothing']";
    block_template_release(parse_good(&source));
}

UNIT_TEST(value_below_the_subsidy_is_another_chains)
{
    struct source source = usual();
    source.coinbasevalue = "4999999999";
    assert_refused(&source, TEMPLATE_COINBASE_LOW, "coinbasevalue");
    source.coinbasevalue = "5000000000";
    block_template_release(parse_good(&source));
    source.height = "840000";
    source.coinbasevalue = "312500000";
    block_template_release(parse_good(&source));
    source.coinbasevalue = "9007199254740992";
    block_template_release(parse_good(&source));
}

UNIT_TEST(empty_template_is_a_coinbase_worth_the_subsidy)
{
    const struct header header = {
        .version = 0x20000000, .prev = shown_hash(PREV), .time = 1700000600, .bits = 0x1d00ffff};
    const uint8_t head[HEADER_SIZE] = {4, 5, 6};
    uint8_t coinbase[100] = {1};
    uint8_t bytes[300];
    struct buffer out = buffer_init_fixed(bytes, sizeof bytes);
    const struct chain_params *bitcoin = chain_params_by_name("bitcoin");
    struct block_template *last =
        block_template_new_empty(bitcoin, PACE_USUAL, &header, 1049999, header.time - 100);
    assert_int_equal(last->coinbase_value, 312500000);
    block_template_release(last);
    struct block_template *made =
        block_template_new_empty(bitcoin, PACE_USUAL, &header, 1050000, header.time - 100);
    assert_int_equal(made->coinbase_value, 156250000);
    assert_hash_equal(&made->prev, &header.prev);
    assert_int_equal(made->bits, header.bits);
    assert_int_equal(made->branch.count, 0);
    assert_true(made->is_provisional);
    // Without a commitment the coinbase must have no witness either (BIP 141).
    assert_true(block_template_write_block(made, head, coinbase, sizeof coinbase, &out));
    assert_int_equal(out.size, HEADER_SIZE + 1 + sizeof coinbase);
    assert_memory_equal(bytes, head, HEADER_SIZE);
    assert_int_equal(bytes[HEADER_SIZE], 1);
    assert_memory_equal(bytes + HEADER_SIZE + 1, coinbase, sizeof coinbase);
    block_template_release(made);
}

UNIT_TEST(chain_with_mweb_has_no_empty_template)
{
    const struct header header = {.version = 0x20000000, .bits = 0x1e0fffff};
    assert_null(block_template_new_empty(chain_params_by_name("litecoin"), PACE_USUAL, &header,
                                         3000000, 0));
    assert_null(block_template_new_empty(chain_params_by_name("litecoin-regtest"), PACE_USUAL,
                                         &header, 3000, 0));
}

UNIT_TEST(template_lives_until_its_last_reference_is_released)
{
    struct source source = usual();
    struct block_template *made = parse_good(&source);
    assert_ptr_equal(block_template_hold(made), made);
    block_template_release(made);
    assert_int_equal(made->txs_count, 2);
    struct hash256 txid = shown_hash(FIRST_PAYMENT_TXID);
    uint8_t bytes[300];
    size_t size = unhex(FIRST_PAYMENT, bytes, sizeof bytes);
    assert_txid(&made->txs[0], &txid);
    assert_memory_equal(made->txs[0].data, bytes, size);
    block_template_release(made);
    block_template_release(nullptr);
}

UNIT_TEST(saved_template_writes_the_same_block)
{
    static const uint8_t header[HEADER_SIZE], coinbase[100];
    struct source source = usual();
    struct block_template *made = parse_good(&source);
    struct buffer blocks[2];
    struct buffer saved = buffer_init(1 << 20);
    struct codec codec = codec_writer(CODEC_NAMED, &saved);
    block_template_save(made, &codec);
    codec = codec_reader(CODEC_NAMED, saved.data, saved.size);
    struct block_template *again = block_template_restore(&codec);
    assert_non_null(again);
    for (size_t i = 0; i < 2; i++) {
        blocks[i] = buffer_init(1 << 20);
        assert_true(block_template_write_block(i == 0 ? made : again, header, coinbase,
                                               sizeof coinbase, &blocks[i]));
    }
    assert_true(made->txs_count > 0);
    assert_int_equal(blocks[0].size, blocks[1].size);
    assert_memory_equal(blocks[0].data, blocks[1].data, blocks[0].size);
    assert_int_equal(again->txs[0].fee, made->txs[0].fee);
    assert_null(again->mweb);
    write_bytes(&saved, "\004mweb\003\0\0\0abc", 12); // as releases write it
    codec = codec_reader(CODEC_NAMED, saved.data, saved.size);
    struct block_template *extended = block_template_restore(&codec);
    assert_int_equal(extended->mweb_size, 3);
    assert_memory_equal(extended->mweb, "abc", 3);
    block_template_release(extended);
    for (size_t size = 0; size < saved.size; size += 5) { // refused or harmless
        codec = codec_reader(CODEC_NAMED, saved.data, size);
        block_template_release(block_template_restore(&codec));
    }
    block_template_release(made);
    block_template_release(again);
    for (size_t i = 0; i < 2; i++)
        buffer_clear(&blocks[i]);
    buffer_clear(&saved);
}

UNIT_TEST(every_result_has_a_sentence_of_its_own)
{
    for (int i = TEMPLATE_OK; i <= TEMPLATE_TX_BAD; i++) {
        for (int j = TEMPLATE_OK; j < i; j++)
            assert_string_not_equal(template_result_text((enum template_result)i),
                                    template_result_text((enum template_result)j));
    }
}
