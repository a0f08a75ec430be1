#include <string.h>
#include "sharechain/headers/chain.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/headers/fixture.h"

#define PERIOD 2016

UNIT_TEST(version_3_has_no_median_near_the_anchor_but_a_time_for_daemons)
{
    struct fixture f;
    open_chain(&f, "bitcoin", PERIOD, 0x1c123456);
    const struct header_node *node = extend(&f, header_chain_anchor(f.chain), START - 100);
    assert_int_equal(header_chain_time_min(f.chain, node), START + 1);
    node = extend_by(&f, node, 8, 600);
    assert_int_equal(node->median_time, 0);
    assert_int_equal(header_chain_time_min(f.chain, node), START - 100 + 4 * 600 + 1);
    node = extend_by(&f, node, 1, 600);
    assert_int_equal(node->median_time, START - 100 + 4 * 600);
    close_chain(&f);
}

UNIT_TEST(bits_change_every_2016_blocks_by_the_time_they_took)
{
    struct fixture f;
    open_chain(&f, "bitcoin", PERIOD, 0x1c123456);
    const struct header_node *first = header_chain_anchor(f.chain);
    const struct header_node *last = extend_by(&f, first, PERIOD - 2, 550);
    assert_int_equal(header_chain_required_bits(f.chain, last, last->time + 1), 0x1c123456);
    last = extend(&f, last, last->time + 550);
    assert_int_equal(last->height, 2 * PERIOD - 1);
    uint32_t due = chain_retarget_bits(f.pool.chain, 0x1c123456, START, START + 2015 * 550);
    assert_int_not_equal(due, 0x1c123456);
    assert_int_equal(header_chain_required_bits(f.chain, last, last->time + 1), due);
    assert_int_equal(header_chain_plain_bits(f.chain, last), 0x1c123456);
    uint8_t bytes[HEADER_SIZE];
    header_make(bytes, &last->id, last->time + 1, 0x1c123456, 0);
    assert_int_equal(header_chain_add(f.chain, bytes, &best_pow), VERDICT_INVALID);
    const struct header_node *next = extend(&f, last, last->time + 550);
    assert_int_equal(next->bits, due);
    assert_int_equal(header_chain_plain_bits(f.chain, next), due);
    assert_int_equal(header_chain_plain_bits(f.chain, extend(&f, next, next->time + 1)), due);
    close_chain(&f);
}

UNIT_TEST(litecoin_retarget_reaches_the_block_before_the_period)
{
    struct fixture f;
    open_chain(&f, "litecoin", PERIOD, 0x1d123456);
    f.pool.anchor_prev_time = START - 40000;
    header_chain_free(f.chain);
    f.chain = header_chain_new(&f.env, &f.pool, nullptr);
    const struct header_node *last = extend_by(&f, header_chain_anchor(f.chain), PERIOD - 1, 100);
    assert_int_equal(header_chain_required_bits(f.chain, last, last->time + 1),
                     chain_retarget_bits(f.pool.chain, 0x1d123456, START - 40000, last->time));
    // In the second period, the block before it is on the chain.
    uint32_t before = last->time;
    last = extend_by(&f, last, PERIOD, 170);
    assert_int_equal(header_chain_required_bits(f.chain, last, last->time + 1),
                     chain_retarget_bits(f.pool.chain, last->bits, before, last->time));
    close_chain(&f);
}

UNIT_TEST(litecoin_first_period_measures_from_height_0)
{
    struct fixture f;
    open_chain(&f, "litecoin", 0, 0x1d123456);
    const struct header_node *last = extend_by(&f, header_chain_anchor(f.chain), PERIOD - 1, 130);
    assert_int_equal(header_chain_required_bits(f.chain, last, last->time + 1),
                     chain_retarget_bits(f.pool.chain, 0x1d123456, START, last->time));
    close_chain(&f);
}

UNIT_TEST(testnet4_block_after_twenty_minutes_may_be_easy)
{
    struct fixture f;
    open_chain(&f, "testnet4", PERIOD, 0x1c123456);
    const struct header_node *node = extend_by(&f, header_chain_anchor(f.chain), 20, 600);
    assert_int_equal(header_chain_required_bits(f.chain, node, node->time + 1200), 0x1c123456);
    assert_int_equal(header_chain_required_bits(f.chain, node, node->time + 1201), 0x1d00ffff);
    const struct header_node *easy = extend(&f, node, node->time + 1201);
    easy = extend(&f, easy, easy->time + 1201);
    assert_int_equal(easy->bits, 0x1d00ffff);
    // The next one on time looks back past both exceptions.
    assert_int_equal(header_chain_required_bits(f.chain, easy, easy->time + 600), 0x1c123456);
    assert_int_equal(header_chain_plain_bits(f.chain, easy), 0x1c123456);
    close_chain(&f);
}

UNIT_TEST(testnet4_exceptions_end_with_their_period)
{
    struct fixture f;
    open_chain(&f, "testnet4", PERIOD, 0x1c7fff80);
    const struct header_node *node = extend_by(&f, header_chain_anchor(f.chain), PERIOD - 1, 500);
    // A slower period sets the bits of the second one. The search back from an exception ends
    // there.
    node = extend(&f, node, node->time + 1);
    uint32_t second = node->bits;
    assert_int_not_equal(second, 0x1c7fff80);
    assert_int_not_equal(second, 0x1d00ffff);
    node = extend(&f, node, node->time + 1201);
    assert_int_equal(node->bits, 0x1d00ffff);
    assert_int_equal(header_chain_required_bits(f.chain, node, node->time + 1), second);
    // Four times slower: the third period starts at the limit, and its first header is not an
    // exception.
    node = extend_by(&f, node, PERIOD - 3, 1200);
    node = extend(&f, node, node->time + 40 * 86400);
    assert_int_equal((node->height + 1) % PERIOD, 0);
    node = extend(&f, node, node->time + 1);
    assert_int_equal(node->bits, 0x1d00ffff);
    node = extend(&f, node, node->time + 1);
    assert_int_equal(node->bits, 0x1d00ffff);
    assert_int_equal(header_chain_required_bits(f.chain, node, node->time + 1), 0x1d00ffff);
    close_chain(&f);
}

UNIT_TEST(testnet4_retarget_scales_the_first_bits_of_the_period)
{
    struct fixture f;
    open_chain(&f, "testnet4", PERIOD, 0x1c123456);
    const struct header_node *last = extend_by(&f, header_chain_anchor(f.chain), PERIOD - 2, 400);
    last = extend(&f, last, last->time + 1300);
    assert_int_equal(last->bits, 0x1d00ffff);
    uint32_t due = chain_retarget_bits(f.pool.chain, 0x1c123456, START, last->time);
    // A retarget has no exception for late blocks.
    assert_int_equal(header_chain_required_bits(f.chain, last, last->time + 1), due);
    assert_int_equal(header_chain_required_bits(f.chain, last, last->time + 5000), due);
    close_chain(&f);
}

UNIT_TEST(mark_of_easy_blocks_exists_only_where_it_changes_the_bits)
{
    struct fixture f;
    open_chain(&f, "testnet4", PERIOD, 0x1c123456);
    const struct header_node *node = extend_by(&f, header_chain_anchor(f.chain), PERIOD - 2, 400);
    assert_int_equal(header_chain_easy_mark(f.chain, node), node->time + 1200);
    assert_int_equal(header_chain_easy_mark(f.chain, extend_by(&f, node, 1, 400)), INT64_MAX);
    close_chain(&f);
    // This anchor is years behind its schedule, so each block has the lowest difficulty.
    open_chain(&f, "chipnet", 116928, 0x1d00ffff);
    assert_int_equal(header_chain_easy_mark(f.chain, header_chain_anchor(f.chain)), INT64_MAX);
    close_chain(&f);
}

// BIP 54. The first header of the second period is dated two weeks ahead.
static void assert_time_limits(const char *chain, uint32_t bits, size_t period, bool has_limits)
{
    struct fixture f;
    open_chain(&f, chain, PERIOD, bits);
    const struct header_node *node = extend_by(&f, header_chain_anchor(f.chain), period - 2, 1);
    uint32_t late = node->time + 14 * 86400;
    node = extend(&f, node, late);
    assert_int_equal(header_chain_time_min(f.chain, node),
                     has_limits ? late - 7200 : node->median_time + 1);

    node = extend(&f, extend(&f, node, late), late - 86400);
    node = extend_by(&f, node, period - 4, 1);
    assert_int_equal(header_chain_time_min(f.chain, node), node->median_time + 1);
    node = extend_by(&f, node, 1, 1);
    assert_int_equal(header_chain_time_min(f.chain, node),
                     has_limits ? late : node->median_time + 1);
    close_chain(&f);
}

UNIT_TEST(first_and_last_header_of_a_period_have_time_limits_on_bitcoins_chains)
{
    assert_time_limits("bitcoin", 0x1c123456, PERIOD, true);
    assert_time_limits("regtest", 0x207fffff, 144, true);
    assert_time_limits("litecoin-regtest", 0x207fffff, PERIOD, false);
    assert_time_limits("bitcoincash", 0x1c123456, PERIOD, false);
    assert_time_limits("bitcoincash-regtest", 0x207fffff, 144, false);
}

UNIT_TEST(test_chains_never_change_their_bits)
{
    static const struct {
        const char *chain;
        uint32_t anchor_bits;
        uint32_t due;
    } rows[] = {
        {"regtest", 0x207fffff, 0x207fffff},
        {"regtest", 0x1d00ffff, 0x207fffff}, // the anchor header is checked no further
        {"litecoin-regtest", 0x207fffff, 0x207fffff},
        {"devchain", 0x1f123456, 0x1f123456},
        {"devchain-scrypt", 0x1e0fffff, 0x1e0fffff},
    };
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct fixture f;
        open_chain(&f, rows[i].chain, 0, rows[i].anchor_bits);
        const struct header_node *last = extend_by(&f, header_chain_anchor(f.chain), PERIOD - 1, 7);
        assert_int_equal(header_chain_required_bits(f.chain, last, last->time + 99999),
                         rows[i].due);
        assert_int_equal(header_chain_plain_bits(f.chain, last), rows[i].due);
        close_chain(&f);
    }
}
