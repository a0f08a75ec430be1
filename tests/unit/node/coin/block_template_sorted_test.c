// Templates with sorted transactions: all are mined, or none.
#include <stdio.h>
#include "node/base/limits.h"
#include "tests/support/unit.h"
#include "tests/unit/node/coin/template_source.h"

#define COINBASE_SIZE 2000
#define PAYMENT_SIZE  275 // of FIRST_PAYMENT
#define SUBSIDY       5000000000

// With the members of Bitcoin Cash Node 28.
static struct source sorted(void)
{
    struct source source = usual();
    source.chain = "bitcoincash";
    source.rules = source.default_witness_commitment = source.weightlimit = NULL;
    source.sigoplimit = "226950";
    source.sizelimit = "32000000";
    source.transactions = LIST_1(FIRST("'fee':1000,'sigops':1"));
    source.coinbase = (struct coinbase_needs){.weight = 4 * COINBASE_SIZE, .sigops = 240};
    return source;
}

// On the day of the fast blocks, only the exact subsidy passes.
static void assert_has_usual_subsidy(const struct block_template *made)
{
    struct chain_params chain = *chain_params_by_name("bitcoincash");
    chain.fast_time = made->min_time - 1;
    assert_true(chain.fast_time != 0 && block_template_has_pace(made, &chain, PACE_USUAL));
}

static void assert_mined(const struct source *source, size_t kept, size_t dropped)
{
    struct block_template *made = parse_good(source);
    assert_int_equal(made->txs_count, kept);
    assert_int_equal(made->txs_dropped, dropped);
    assert_int_equal(made->coinbase_value, dropped > 0 ? SUBSIDY : SUBSIDY + 1000);
    assert_has_usual_subsidy(made);
    assert_int_equal(made->branch.count == 0, kept == 0);
    assert_false(made->has_witness);
    block_template_release(made);
}

// A transaction of 60 bytes, or of `size` bytes from 65,600 on. `number` makes its id.
static void write_entry(struct buffer *list, uint32_t number, size_t size)
{
    size_t script_size = size > 60 ? size - 64 : 0;
    write_format(list, "%s{'data':'0200000001%064x0000000000ffffffff010000000000000000",
                 list->size == 0 ? "[" : ",", number);
    if (script_size == 0)
        write_text(list, "00");
    else
        write_format(list, "fe%02zx%02zx%02zx00", script_size & 255, script_size >> 8 & 255,
                     script_size >> 16);
    for (size_t i = 0; i < script_size; i++)
        write_bytes(list, "6a", 2);
    write_format(list, "00000000','fee':%d}", number == 0 ? 1000 : 0);
}

static void assert_list_mined(size_t count, size_t size, bool fits)
{
    struct source source = sorted();
    struct buffer list;
    buffer_init(&list, SIZE_MAX);
    for (uint32_t i = 0; i < count; i++)
        write_entry(&list, i, size);
    write_bytes(&list, "]", 2);
    source.transactions = (const char *)list.data;
    assert_mined(&source, fits ? count : 0, fits ? 0 : count);
    buffer_clear(&list);
}

UNIT_TEST(dependencies_sigops_and_weights_are_ignored)
{
    struct source source = sorted();
    assert_mined(&source, 1, 0);
    source.sigoplimit = source.weightlimit = "1";
    assert_mined(&source, 1, 0);
    source.default_witness_commitment = "'" HEAD COMMITMENT_ONE "'";
    assert_mined(&source, 1, 0);
    // As bchd writes them, but a parent follows its child.
    source.transactions = LIST_2(ENTRY(BLOCK_1_COINBASE, "'depends':[2],'fee':300,'sigchecks':1"),
                                 ENTRY(FIRST_PAYMENT, "'depends':[],'fee':700,'sigchecks':1"));
    struct block_template *made = parse_good(&source);
    struct hash256 child = shown_hash(BLOCK_1_COINBASE_TXID);
    assert_int_equal(made->txs_count, 2);
    assert_txid(&made->txs[0], &child);
    assert_int_equal(made->txs[0].fee, 300);
    block_template_release(made);
}

UNIT_TEST(block_beyond_the_daemons_limit_is_empty)
{
    char limit[16];
    struct source source = sorted();
    source.sizelimit = limit;
    snprintf(limit, sizeof limit, "%d", HEADER_SIZE + 1 + COINBASE_SIZE + PAYMENT_SIZE);
    assert_mined(&source, 1, 0);
    source.coinbase.weight += 4;
    assert_mined(&source, 0, 1);
    source.coinbase.weight = 4 * (COINBASE_SIZE + PAYMENT_SIZE + 1);
    assert_refused(&source, TEMPLATE_TOO_LARGE, "sizelimit");
    source.sizelimit = NULL;
    assert_mined(&source, 1, 0);
    source.sizelimit = "'large'";
    assert_refused(&source, TEMPLATE_MALFORMED, "sizelimit");
}

static struct source oversized(const char *list)
{
    struct source source = sorted();
    source.sizelimit = "2100";
    source.transactions = list;
    return source;
}

static void assert_empty_value(struct source source, uint64_t paid)
{
    struct block_template *made = parse_good(&source);
    assert_int_equal(made->coinbase_value, paid);
    block_template_release(made);
}

static void assert_bad_fee(struct source source, enum template_result result)
{
    assert_refused(&source, result, "transactions[].fee");
}

UNIT_TEST(empty_block_pays_at_most_the_value_without_the_fees)
{
    assert_empty_value(oversized(LIST_1(FIRST("'fee':4500001000"))), SUBSIDY / 10);
    assert_empty_value(oversized("{'count':9,'fee':4750001000}"), SUBSIDY / 20);
    assert_bad_fee(oversized("{'count':9}"), TEMPLATE_MALFORMED);
    assert_bad_fee(oversized(LIST_1(FIRST("'fee':-1"))), TEMPLATE_MALFORMED);
    assert_bad_fee(oversized(LIST_1(FIRST("'fee':9000000000"))), TEMPLATE_COINBASE_LOW);
}

UNIT_TEST(block_that_peers_could_not_receive_is_empty)
{
    size_t room = LIMIT_TEMPLATE_BLOCK_SIZE - HEADER_SIZE - 1 - COINBASE_SIZE;
    assert_list_mined(1, room, true);
    assert_list_mined(1, room + 1, false);
}

UNIT_TEST(block_with_too_many_transactions_is_empty)
{
    assert_list_mined(LIMIT_TEMPLATE_TXS, 60, true);
    assert_list_mined(LIMIT_TEMPLATE_TXS + 1, 60, false);
}

UNIT_TEST(list_that_the_sieve_has_replaced_gives_an_empty_block)
{
    struct source source = sorted();
    source.transactions = "{'count':40,'fee':1000}";
    assert_mined(&source, 0, 40);
    source.transactions = "null";
    assert_refused(&source, TEMPLATE_MALFORMED, "transactions");
}

UNIT_TEST(transaction_with_a_witness_is_of_another_coin)
{
    struct source source = sorted();
    source.transactions = LIST_1(SECOND("'fee':1000"));
    assert_refused(&source, TEMPLATE_RULES_UNKNOWN, "transactions");
}

UNIT_TEST(subsidy_needs_no_walk_and_survives_an_upgrade)
{
    struct source source = sorted();
    struct block_template *made = parse_good(&source);
    struct buffer saved;
    buffer_init(&saved, SIZE_MAX);
    struct codec codec = codec_writer(CODEC_NAMED, &saved);
    block_template_save(made, &codec);
    codec = codec_reader(CODEC_NAMED, saved.data, saved.size);
    struct block_template *again = block_template_restore(&codec);
    made->txs[0].fee = again->txs[0].fee = 0; // a walk would see this
    assert_has_usual_subsidy(made);
    assert_has_usual_subsidy(again);
    block_template_release(made);
    block_template_release(again);
    buffer_clear(&saved);
}

// The template has a fee of 1000, and `left` besides.
static bool has_pace(uint64_t left, bool is_due, struct pace pace)
{
    struct chain_params chain = *chain_params_by_name("bitcoincash");
    struct source source = sorted();
    struct block_template *made = parse_good(&source);
    chain.fast_time = made->min_time - is_due;
    made->coinbase_value = left + 1000;
    bool has_it = block_template_has_pace(made, &chain, pace);
    block_template_release(made);
    return has_it;
}

UNIT_TEST(subsidy_without_the_fees_shows_the_pace)
{
    const struct pace fast = {.fast_above = 1};
    for (int is_due = 0; is_due <= 1; is_due++) {
        assert_true(has_pace(SUBSIDY, is_due, PACE_USUAL));
        assert_false(has_pace(SUBSIDY - 1, is_due, PACE_USUAL));
        assert_true(has_pace(SUBSIDY / 10, is_due, fast));
    }
    assert_false(has_pace(SUBSIDY, true, fast));
    assert_false(has_pace(SUBSIDY + 1, true, PACE_USUAL));
    assert_true(has_pace(SUBSIDY + 1, false, PACE_USUAL)); // a fee that it has not named
}
