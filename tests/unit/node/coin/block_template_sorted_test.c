// Templates with sorted transactions, and the choice among them if they exceed a block.
#include <stdio.h>
#include <string.h>
#include "node/base/limits.h"
#include "node/coin/pow/sha256.h"
#include "tests/support/unit.h"
#include "tests/unit/node/coin/template_source.h"

#define COINBASE_SIZE    2000
#define PAYMENT_SIZE     275 // of FIRST_PAYMENT
#define SUBSIDY          5000000000
#define SMALL_SIZE       60
#define PAYMENT(members) FIRST("'hash':'" FIRST_PAYMENT_TXID "'," members)

// With the members of Bitcoin Cash Node 28.
static struct source sorted(void)
{
    struct source source = usual();
    source.chain = "bitcoincash";
    source.rules = source.default_witness_commitment = source.weightlimit = nullptr;
    source.sigoplimit = "226950";
    source.sizelimit = "32000000";
    source.transactions = LIST_1(PAYMENT("'fee':1000,'sigops':1"));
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

struct made_tx {
    struct buffer entry;
    struct hash256 txid;
};

// A transaction of SMALL_SIZE, or of `size` bytes from 65,600 on, with one input.
static struct made_tx make_tx(struct hash256 spent, size_t size, unsigned fee)
{
    struct made_tx made;
    char display[65];
    size_t script_size = size > SMALL_SIZE ? size - SMALL_SIZE - 4 : 0;
    struct buffer tx = buffer_init(SIZE_MAX);
    write_bytes(&tx, "\2\0\0\0\1", 5);
    write_bytes(&tx, spent.bytes, sizeof spent.bytes);
    write_bytes(&tx, "\0\0\0\0\0\xff\xff\xff\xff\1", 10);
    write_u64(&tx, 0);
    write_varint(&tx, script_size);
    for (size_t i = 0; i < script_size; i++)
        write_u8(&tx, 0x6a);
    write_u32(&tx, 0);
    made.txid = sha256d(tx.data, tx.size);
    hash_to_display(&made.txid, display);
    made.entry = buffer_init(SIZE_MAX);
    write_format(&made.entry, "{'hash':'%s','fee':%u,'data':'", display, fee);
    for (size_t i = 0; i < 2 * tx.size; i++)
        write_u8(&made.entry, (uint8_t)"0123456789abcdef"[tx.data[i / 2] >> (i % 2 ? 0 : 4) & 15]);
    write_text(&made.entry, "'}");
    buffer_clear(&tx);
    return made;
}

// Consumes the entry.
static void append(struct buffer *list, struct made_tx *tx)
{
    write_text(list, list->size == 0 ? "[" : ",");
    write_bytes(list, tx->entry.data, tx->entry.size);
    buffer_clear(&tx->entry);
}

// Each transaction spends the one before it. Only the last has a fee, so it is considered first.
static void assert_chain_mined(size_t count, size_t size, size_t kept)
{
    struct source source = sorted();
    struct made_tx tx = {.txid = {{1}}};
    struct buffer list = buffer_init(SIZE_MAX);
    for (size_t i = 0; i < count; i++) {
        tx = make_tx(tx.txid, size, i == count - 1 ? 1000 : 0);
        append(&list, &tx);
    }
    write_bytes(&list, "]", 2);
    source.transactions = (const char *)list.data;
    assert_mined(&source, kept, count - kept);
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

// The order of the list, with the fees: a child 500, its parent 10, 300, 190, a grandchild 0.
UNIT_TEST(best_fee_rates_stay_in_their_order_and_with_their_parents)
{
    static const char *const kept_of_room[] = {"", "1", "01", "012", "0123", "01234"};
    struct made_tx txs[5];
    txs[1] = make_tx((struct hash256){{1}}, SMALL_SIZE, 10);
    txs[0] = make_tx(txs[1].txid, SMALL_SIZE, 500);
    txs[2] = make_tx((struct hash256){{2}}, SMALL_SIZE, 300);
    txs[3] = make_tx((struct hash256){{3}}, SMALL_SIZE, 190);
    txs[4] = make_tx(txs[0].txid, SMALL_SIZE, 0);
    struct buffer list = buffer_init(SIZE_MAX);
    for (size_t i = 0; i < 5; i++)
        append(&list, &txs[i]);
    write_bytes(&list, "]", 2);
    for (int room = 0; room <= 5; room++) {
        char limit[16];
        struct source source = sorted();
        snprintf(limit, sizeof limit, "%d", HEADER_SIZE + 1 + COINBASE_SIZE + room * SMALL_SIZE);
        source.sizelimit = limit;
        source.transactions = (const char *)list.data;
        struct block_template *made = parse_good(&source);
        assert_int_equal(made->txs_count, room);
        for (int i = 0; i < room; i++)
            assert_txid(&made->txs[i], &txs[kept_of_room[room][i] - '0'].txid);
        assert_has_usual_subsidy(made);
        block_template_release(made);
    }
    buffer_clear(&list);
}

UNIT_TEST(child_is_dropped_with_a_parent_that_does_not_fit)
{
    struct made_tx parent = make_tx((struct hash256){{1}}, 70000, 100);
    struct made_tx child = make_tx(parent.txid, SMALL_SIZE, 900);
    struct made_tx other = make_tx((struct hash256){{2}}, SMALL_SIZE, 0);
    struct source source = sorted();
    struct buffer list = buffer_init(SIZE_MAX);
    append(&list, &child);
    append(&list, &other);
    append(&list, &parent);
    write_bytes(&list, "]", 2);
    source.sizelimit = "60000";
    source.transactions = (const char *)list.data;
    assert_mined(&source, 1, 2);
    buffer_clear(&list);
}

UNIT_TEST(transaction_beyond_the_daemons_limit_is_dropped)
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
    source.sizelimit = nullptr;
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
    assert_empty_value(oversized(LIST_1(PAYMENT("'fee':4500001000"))), SUBSIDY / 10);
    assert_empty_value(oversized("{'count':9,'fee':4750001000}"), SUBSIDY / 20);
    assert_bad_fee(oversized("{'count':9}"), TEMPLATE_MALFORMED);
    const struct source negative = oversized(LIST_1(PAYMENT("'fee':-1")));
    assert_refused(&negative, TEMPLATE_MALFORMED, "transactions");
    assert_bad_fee(oversized(LIST_1(PAYMENT("'fee':9000000000"))), TEMPLATE_COINBASE_LOW);
}

UNIT_TEST(block_is_trimmed_so_that_peers_can_receive_it)
{
    size_t room = LIMIT_TEMPLATE_BLOCK_SIZE - HEADER_SIZE - 1 - COINBASE_SIZE;
    assert_chain_mined(1, room, 1);
    assert_chain_mined(1, room + 1, 0);
    assert_chain_mined(9, 1000000, 8);
}

UNIT_TEST(block_with_too_many_transactions_is_trimmed)
{
    assert_chain_mined(LIMIT_TEMPLATE_TXS, SMALL_SIZE, LIMIT_TEMPLATE_TXS);
    assert_chain_mined(LIMIT_TEMPLATE_TXS + 1, SMALL_SIZE, LIMIT_TEMPLATE_TXS);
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
    struct buffer saved = buffer_init(SIZE_MAX);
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
