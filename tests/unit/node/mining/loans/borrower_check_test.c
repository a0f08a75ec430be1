#include <stdlib.h>
#include "node/mining/loans/borrower_check.h"
#include "tests/support/share_maker.h"
#include "tests/support/unit.h"

#define SUBSIDY   UINT64_C(5000000000)
#define VALUE_MAX (UINT64_C(1) << 53)
#define EASY_BITS 0x207fffffu
#define HARD_BITS 0x2000ffffu // 128 times the work

// A share-chain whose anchor header has HARD_BITS, with one header on top.
struct headers {
    struct maker_random random;
    struct env env;
    struct chain_params params;
    struct aux_chain aux_chain;
    struct pool pool;
    struct sharechain *chain;
    struct lent_aux_tips aux_tips;
    int64_t aux_height;
    const struct header_node *tip;
    int64_t clock_s;
    uint64_t salt;
};

static const struct header_node *mine(struct headers *headers, const struct header_node *parent,
                                      uint32_t seconds)
{
    uint8_t bytes[HEADER_SIZE];
    maker_header(headers->chain, parent, parent->time + seconds, ++headers->salt, bytes);
    assert_int_equal(sharechain_add_header(headers->chain, bytes), VERDICT_VALID);
    struct hash256 id = header_id(bytes);
    return header_chain_find(sharechain_headers(headers->chain), &id);
}

static int set_up(void **state)
{
    struct headers *headers = calloc(1, sizeof(*headers));
    maker_env_init(&headers->env, &headers->random, 1);
    maker_merged_pool(&headers->pool, &headers->aux_chain);
    headers->params = *headers->pool.chain;
    headers->pool.chain = &headers->params;
    struct header anchor = header_decode(headers->pool.anchor_header);
    anchor.bits = HARD_BITS;
    header_encode(&anchor, headers->pool.anchor_header);
    headers->chain = sharechain_new(&headers->env, &headers->pool, nullptr, nullptr);
    headers->tip = mine(headers, header_chain_anchor(sharechain_headers(headers->chain)), 600);
    headers->clock_s = headers->tip->time + 10;
    *state = headers;
    return 0;
}

static int tear_down(void **state)
{
    struct headers *headers = *state;
    sharechain_free(headers->chain);
    maker_env_clear(&headers->env);
    free(headers);
    return 0;
}

static struct block_template good(const struct headers *headers, enum coin coin)
{
    bool is_aux = coin == COIN_AUX;
    return (struct block_template){
        .height = is_aux ? 5000 : headers->tip->height + 1,
        .prev = is_aux ? (struct hash256){{1}} : headers->tip->id,
        .version = 0x20000000,
        .bits = HARD_BITS,
        .time = (uint32_t)headers->clock_s,
        .coinbase_value = is_aux ? headers->aux_chain.nominal_value : SUBSIDY,
        .has_witness = !is_aux,
        .branch = {.count = is_aux ? AUX_BRANCH_MAX : MERKLE_BRANCH_MAX}};
}

static struct loan_check check(struct headers *headers, enum coin coin,
                               const struct block_template *lent)
{
    const struct borrower_evidence evidence = {
        headers->chain,
        &headers->aux_tips,
        headers->aux_height,
        {.mono = {1000 * headers->clock_s}, .wall = {1000 * headers->clock_s}}};
    return borrower_check(&evidence, coin, lent);
}

// Checks a good template with one other field.
#define ASSERT_VERDICT(coin, field, value, wanted)                                                 \
    do {                                                                                           \
        struct block_template altered = good(*state, coin);                                        \
        altered.field = (value);                                                                   \
        assert_int_equal(check(*state, coin, &altered).verdict, wanted);                           \
    } while (0)

UNIT_TEST(template_must_follow_the_rules_of_shares, set_up, tear_down)
{
    struct headers *headers = *state;
    ASSERT_VERDICT(COIN_OWN, height, 1, LOAN_INVALID);
    ASSERT_VERDICT(COIN_OWN, height, 2, LOAN_CURRENT);
    ASSERT_VERDICT(COIN_OWN, height, 3, LOAN_INVALID);
    ASSERT_VERDICT(COIN_OWN, bits, HARD_BITS - 1, LOAN_INVALID);
    ASSERT_VERDICT(COIN_OWN, coinbase_value, SUBSIDY - 1, LOAN_INVALID);
    ASSERT_VERDICT(COIN_OWN, coinbase_value, VALUE_MAX, LOAN_CURRENT);
    ASSERT_VERDICT(COIN_OWN, coinbase_value, VALUE_MAX + 1, LOAN_INVALID);
    ASSERT_VERDICT(COIN_OWN, version, 3, LOAN_INVALID);
    ASSERT_VERDICT(COIN_OWN, version, 4, LOAN_CURRENT);
    ASSERT_VERDICT(COIN_OWN, version, 0x80000004, LOAN_INVALID);
    headers->params.bech32_prefix = nullptr; // the chain has no segwit
    ASSERT_VERDICT(COIN_OWN, has_witness, true, LOAN_INVALID);
    ASSERT_VERDICT(COIN_OWN, has_witness, false, LOAN_CURRENT);
}

UNIT_TEST(unknown_prev_is_fetched_and_an_invalid_one_refused, set_up, tear_down)
{
    struct headers *headers = *state;
    uint8_t bytes[HEADER_SIZE];
    struct block_template lent = good(headers, COIN_OWN);
    header_encode(&(struct header){.prev = headers->tip->id, .bits = EASY_BITS}, bytes);
    lent.prev = header_id(bytes);
    struct loan_check lacking = check(headers, COIN_OWN, &lent);
    assert_int_equal(lacking.verdict, LOAN_LACKS_HEADER);
    assert_memory_equal(&lacking.prev, &lent.prev, sizeof(lent.prev));
    assert_int_equal(sharechain_add_hashed_header(headers->chain, bytes, &header_pow_checked),
                     VERDICT_INVALID);
    assert_int_equal(check(headers, COIN_OWN, &lent).verdict, LOAN_INVALID);
}

UNIT_TEST(prev_with_less_work_is_behind_and_at_last_unusable, set_up, tear_down)
{
    struct headers *headers = *state;
    const struct block_template lent = good(headers, COIN_OWN);
    const struct header_node *rival = mine(headers, headers->tip->parent, 601);
    ASSERT_VERDICT(COIN_OWN, prev, rival->id, LOAN_CURRENT); // it has the same work
    const struct header_node *best = mine(headers, mine(headers, rival, 600), 600);
    struct loan_check behind = check(headers, COIN_OWN, &lent);
    assert_int_equal(behind.verdict, LOAN_BEHIND);
    assert_int_equal(u256_compare(&behind.rank, &headers->tip->chainwork), 0);
    mine(headers, best, 600);
    assert_int_equal(check(headers, COIN_OWN, &lent).verdict, LOAN_UNUSABLE);
}

static void use_testnet4_rules(struct headers *headers)
{
    headers->params.bits_rule = BITS_RETARGET_BIP94;
    headers->params.has_easy_blocks = true;
    headers->params.bits_limit = EASY_BITS;
}

UNIT_TEST(cheap_headers_of_testnet4_leave_a_template_usable, set_up, tear_down)
{
    struct headers *headers = *state;
    const struct header_node *best = headers->tip;
    use_testnet4_rules(headers);
    for (int i = 0; i < 6; i++)
        best = mine(headers, best, 1201);
    ASSERT_VERDICT(COIN_OWN, bits, HARD_BITS, LOAN_BEHIND);
}

UNIT_TEST(bits_of_another_time_are_no_fault_on_testnet4, set_up, tear_down)
{
    struct headers *headers = *state;
    use_testnet4_rules(headers);
    const struct block_template earlier = good(headers, COIN_OWN);
    headers->clock_s += 1260;
    assert_int_equal(check(headers, COIN_OWN, &earlier).verdict, LOAN_UNUSABLE);
    ASSERT_VERDICT(COIN_OWN, bits, EASY_BITS, LOAN_CURRENT);
}

// The verdict on a template with these times, all in seconds after the mark of easy blocks.
static enum loan_verdict judge_at_mark(struct headers *headers, int clock_s, int time_s, int min_s)
{
    int64_t mark = headers->tip->time + 1200;
    struct block_template lent = good(headers, COIN_OWN);
    headers->clock_s = mark + clock_s;
    lent.time = (uint32_t)(mark + time_s);
    lent.min_time = (uint32_t)(mark + min_s);
    lent.bits = time_s > 0 ? EASY_BITS : HARD_BITS;
    return check(headers, COIN_OWN, &lent).verdict;
}

UNIT_TEST(clocks_may_differ_by_a_minute_at_the_mark_of_easy_blocks, set_up, tear_down)
{
    struct headers *headers = *state;
    use_testnet4_rules(headers);
    assert_int_equal(judge_at_mark(headers, 60, 0, -1000), LOAN_CURRENT);
    assert_int_equal(judge_at_mark(headers, 61, 0, -1000), LOAN_UNUSABLE);
    assert_int_equal(judge_at_mark(headers, -59, 1, -1000), LOAN_CURRENT);
    assert_int_equal(judge_at_mark(headers, -60, 1, -1000), LOAN_UNUSABLE);
    // No time would be left for a share.
    assert_int_equal(judge_at_mark(headers, 1, 0, 1), LOAN_UNUSABLE);
}

UNIT_TEST(auxiliary_template_must_fit_into_a_share, set_up, tear_down)
{
    struct headers *headers = *state;
    ASSERT_VERDICT(COIN_AUX, branch.count, AUX_BRANCH_MAX, LOAN_CURRENT);
    ASSERT_VERDICT(COIN_AUX, branch.count, AUX_BRANCH_MAX + 1, LOAN_INVALID);
    ASSERT_VERDICT(COIN_AUX, coinbase_value, headers->aux_chain.nominal_value - 1, LOAN_INVALID);
    ASSERT_VERDICT(COIN_AUX, coinbase_value, VALUE_MAX + 1, LOAN_INVALID);
    ASSERT_VERDICT(COIN_AUX, has_witness, true, LOAN_INVALID);
    ASSERT_VERDICT(COIN_AUX, prev.bytes[0], 0, LOAN_INVALID);
}

UNIT_TEST(auxiliary_time_and_bits_must_be_plausible, set_up, tear_down)
{
    const struct headers *headers = *state;
    uint32_t clock = (uint32_t)headers->clock_s;
    ASSERT_VERDICT(COIN_AUX, time, clock + 7200, LOAN_CURRENT);
    ASSERT_VERDICT(COIN_AUX, time, clock + 7201, LOAN_UNUSABLE);
    ASSERT_VERDICT(COIN_AUX, time, clock - 7201, LOAN_UNUSABLE);
    ASSERT_VERDICT(COIN_AUX, bits, 0x203fffc0, LOAN_CURRENT); // 64 times easier
    ASSERT_VERDICT(COIN_AUX, bits, 0x203fffc1, LOAN_UNUSABLE);
}

UNIT_TEST(auxiliary_tip_below_the_one_in_use_is_behind, set_up, tear_down)
{
    struct headers *headers = *state;
    headers->aux_height = 5000;
    ASSERT_VERDICT(COIN_AUX, height, 4999, LOAN_BEHIND);
    ASSERT_VERDICT(COIN_AUX, height, 5000, LOAN_CURRENT);
}

// Another lender has a new tip every 20 s, more than the node remembers.
UNIT_TEST(auxiliary_tip_of_twenty_minutes_is_unusable_except_on_a_test_chain, set_up, tear_down)
{
    struct headers *headers = *state;
    for (uint8_t i = 0; i < 60; i++) {
        ASSERT_VERDICT(COIN_AUX, prev.bytes[0], 1, LOAN_CURRENT);
        ASSERT_VERDICT(COIN_AUX, prev.bytes[0], (uint8_t)(2 + i), LOAN_CURRENT);
        headers->clock_s += 20;
    }
    ASSERT_VERDICT(COIN_AUX, prev.bytes[0], 1, LOAN_CURRENT);
    headers->params = *chain_params_by_name("litecoin");
    ASSERT_VERDICT(COIN_AUX, prev.bytes[0], 1, LOAN_UNUSABLE);
    headers->clock_s--;
    ASSERT_VERDICT(COIN_AUX, prev.bytes[0], 1, LOAN_CURRENT);
}
