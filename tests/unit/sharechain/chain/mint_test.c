// The times of new work, and its restore in another process.
#include "tests/support/share_maker.h"
#include "tests/support/unit.h"

#define SPACING_S 10
#define DAY_S     86400

static void mine_link(struct sharechain *chain, int64_t clock_s)
{
    struct made_share made;
    struct maker_spec spec = {
        .prev = header_chain_best(sharechain_headers(chain))->id,
        .now = {clock_s * 1000},
        .script = maker_script(1),
        .want = MAKER_LINK,
    };
    assert_true(maker_share(chain, &spec, &made));
    assert_int_equal(maker_add(chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    made_share_clear(&made);
}

// Otherwise all new links would be siblings until the clock has caught up, and after six blocks
// their work would not be credited.
UNIT_TEST(chain_goes_on_when_a_clock_that_was_a_day_ahead_is_set)
{
    struct pool pool;
    struct maker_random random;
    struct env env;
    maker_pool(&pool, SPACING_S, 4);
    maker_env_init(&env, &random, 1);
    struct sharechain *chain = sharechain_new(&env, &pool, nullptr, nullptr);
    assert_non_null(chain);
    int64_t clock_s = pool.genesis_time;
    for (unsigned i = 0; i < 20; i++) {
        bool is_wrong = i >= 5 && i < 10;
        clock_s += SPACING_S;
        mine_link(chain, clock_s + (is_wrong ? DAY_S : 0));
    }
    struct link_view tip = sharechain_tip(chain);
    assert_int_equal(tip.time, clock_s);
    assert_int_equal(tip.height, 15);
    sharechain_free(chain);
    maker_env_clear(&env);
}

static void assert_mints_link(struct sharechain *chain, int64_t clock_s, uint32_t height,
                              bool is_best_ahead)
{
    const struct maker_spec spec = {.prev = header_chain_best(sharechain_headers(chain))->id,
                                    .now = {clock_s * 1000}};
    struct mint *mint = maker_mint(chain, &spec);
    assert_non_null(mint);
    assert_int_equal(mint->info.link_height, height);
    assert_int_equal(mint->is_best_ahead, is_best_ahead);
    mint_release(mint);
}

UNIT_TEST(mint_at_the_limit_of_the_clock_lasts_for_one_second)
{
    struct pool pool;
    struct maker_random random;
    struct env env;
    maker_pool(&pool, 1, 4);
    maker_env_init(&env, &random, 1);
    struct sharechain *chain = sharechain_new(&env, &pool, nullptr, nullptr);
    assert_non_null(chain);
    int64_t clock_s = pool.genesis_time;
    for (unsigned i = 0; i < 60; i++)
        mine_link(chain, clock_s);
    assert_mints_link(chain, clock_s - 10, 50, false);
    assert_mints_link(chain, clock_s, 60, true);
    assert_mints_link(chain, clock_s + 1, 61, false);
    sharechain_free(chain);
    maker_env_clear(&env);
}

// Adds a header with a proof of work that meets every target.
static void add_header(struct header_chain *headers, uint32_t time)
{
    static const struct hash256 best_pow;
    const struct header_node *parent = header_chain_best(headers);
    const struct header header = {.version = 0x20000000,
                                  .prev = parent->id,
                                  .time = time,
                                  .bits = header_chain_required_bits(headers, parent, time)};
    uint8_t bytes[HEADER_SIZE];
    header_encode(&header, bytes);
    assert_int_equal(header_chain_add(headers, bytes, &best_pow), VERDICT_VALID);
}

// bitcoind refuses earlier ones as "time-timewarp-attack".
UNIT_TEST(first_block_of_a_testnet4_period_is_at_most_ten_minutes_before_its_parent)
{
    struct pool pool;
    struct maker_random random;
    struct env env;
    struct mint *mint;
    maker_pool(&pool, SPACING_S, 4);
    pool.chain = chain_params_by_name("testnet4");
    maker_env_init(&env, &random, 1);
    struct sharechain *chain = sharechain_new(&env, &pool, nullptr, nullptr);
    assert_non_null(chain);
    struct header_chain *headers = sharechain_headers(chain);
    uint32_t clock_s = (uint32_t)pool.genesis_time;
    for (unsigned i = 1; i < 2015; i++)
        add_header(headers, clock_s += SPACING_S);
    uint32_t ahead_s = clock_s + 7000;
    add_header(headers, ahead_s);
    const struct mint_spec spec = {.prev = header_chain_best(headers)->id,
                                   .coinbase_value = chain_subsidy(pool.chain, PACE_USUAL, 2016),
                                   .now = {(int64_t)clock_s * 1000}};
    assert_int_equal(sharechain_mint(chain, &spec, &mint), MINT_OK);
    assert_int_equal(mint->height, 2016);
    assert_int_equal(mint->header_time_min, ahead_s - 600);
    assert_in_range(mint->header_time_max, mint->header_time_min + 1, clock_s + 7200);
    mint_release(mint);
    sharechain_free(chain);
    maker_env_clear(&env);
}

// The time of a new share, less the clock.
static int64_t date_of(struct sharechain *chain, int64_t clock_s, int64_t lead_s)
{
    const struct maker_spec spec = {.prev = header_chain_best(sharechain_headers(chain))->id,
                                    .now = {clock_s * 1000},
                                    .lead_s = lead_s};
    struct mint *mint = maker_mint(chain, &spec);
    assert_non_null(mint);
    int64_t date_s = mint->info.time - clock_s;
    assert_int_equal(mint->early_s, date_s < 0 ? -date_s : 0);
    mint_release(mint);
    return date_s;
}

UNIT_TEST(share_is_dated_early_by_at_most_ten_minutes_and_within_the_rules)
{
    struct pool pool;
    struct maker_random random;
    struct env env;
    maker_pool(&pool, SPACING_S, 4);
    maker_env_init(&env, &random, 1);
    struct sharechain *chain = sharechain_new(&env, &pool, nullptr, nullptr);
    int64_t clock_s = pool.genesis_time + DAY_S;
    assert_int_equal(date_of(chain, clock_s, 0), 0);
    assert_int_equal(date_of(chain, clock_s, 540), -540);
    assert_int_equal(date_of(chain, clock_s, clock_s), -600);
    // The own clock chooses the anchor.
    mine_link(chain, clock_s - 100);
    assert_int_equal(date_of(chain, clock_s, 540), -99);
    assert_int_equal(date_of(chain, clock_s - 150, 540), 51);
    // No header would have a valid time with the early date.
    clock_s += DAY_S;
    add_header(sharechain_headers(chain), (uint32_t)clock_s + 7000);
    assert_int_equal(date_of(chain, clock_s, 540), 0);
    sharechain_free(chain);

    pool.chain = chain_params_by_name("testnet4");
    chain = sharechain_new(&env, &pool, nullptr, nullptr);
    assert_int_equal(date_of(chain, clock_s, 540), 0);
    sharechain_free(chain);
    maker_env_clear(&env);
}

// Mints on `from`, and restores the record in `to` without its last `cut` bytes.
static bool is_restored(struct sharechain *from, struct sharechain *to, bool is_alone, size_t cut)
{
    const struct pool *pool = sharechain_pool(from);
    const struct header_node *prev = header_chain_best(sharechain_headers(from));
    const struct mint_spec spec = {.prev = prev->id,
                                   .coinbase_value =
                                       chain_subsidy(pool->chain, prev->pace, prev->height + 1),
                                   .now = {((int64_t)pool->genesis_time + 100) * 1000},
                                   .is_alone = is_alone};
    struct mint *mint;
    assert_int_equal(sharechain_mint(from, &spec, &mint), MINT_OK);
    struct buffer saved = buffer_init(SIZE_MAX);
    struct codec codec = codec_writer(CODEC_NAMED, &saved);
    mint_save(mint, &codec);
    mint_release(mint);
    codec = codec_reader(CODEC_NAMED, saved.data, saved.size - cut);
    mint = sharechain_mint_restore(to, &codec);
    bool result = mint != nullptr;
    mint_release(mint);
    buffer_clear(&saved);
    return result;
}

// Without its anchor or its block, the payouts are unknown. Solo work needs neither.
UNIT_TEST(mint_is_restored_only_whole_and_with_what_its_payouts_need)
{
    struct pool pool;
    struct maker_random random;
    struct env env;
    uint8_t header[HEADER_SIZE];
    maker_pool(&pool, SPACING_S, 4);
    maker_env_init(&env, &random, 1);
    struct sharechain *empty = sharechain_new(&env, &pool, nullptr, nullptr);
    struct sharechain *with_link = sharechain_new(&env, &pool, nullptr, nullptr);
    struct sharechain *with_block = sharechain_new(&env, &pool, nullptr, nullptr);
    mine_link(with_link, pool.genesis_time + SPACING_S);
    maker_header(with_block, header_chain_best(sharechain_headers(with_block)),
                 (uint32_t)pool.genesis_time + 1, 1, header);
    assert_int_equal(sharechain_add_header(with_block, header), VERDICT_VALID);
    assert_true(is_restored(empty, with_link, false, 0));
    assert_false(is_restored(with_link, empty, false, 0));
    assert_false(is_restored(with_block, empty, false, 0));
    assert_true(is_restored(with_link, empty, true, 0));
    for (size_t cut = 1; cut < 40; cut++)
        assert_false(is_restored(empty, with_link, false, cut));
    sharechain_free(empty);
    sharechain_free(with_link);
    sharechain_free(with_block);
    maker_env_clear(&env);
}

static struct hash256 mine_on(struct sharechain *chain, const struct hash256 *prev,
                              enum maker_want want, int64_t clock_s)
{
    struct made_share made;
    const struct maker_spec spec = {
        .prev = *prev, .now = {clock_s * 1000}, .script = maker_script(1), .want = want};
    assert_true(maker_share(chain, &spec, &made));
    assert_int_equal(maker_add(chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    made_share_clear(&made);
    return made.id;
}

// A node with a late daemon mints beside the best branch, and overtakes it.
UNIT_TEST(side_branch_credits_the_shares_of_the_best_branch_before_it_wins)
{
    struct pool pool;
    struct maker_random random;
    struct env env;
    uint8_t header[HEADER_SIZE];
    maker_pool(&pool, SPACING_S, 4);
    pool.easiest_bits = 0x2000ffff; // leaves room for grains
    maker_env_init(&env, &random, 1);
    struct sharechain *chain = sharechain_new(&env, &pool, nullptr, nullptr);
    const struct header_node *old = header_chain_best(sharechain_headers(chain));
    int64_t clock_s = pool.genesis_time;
    mine_on(chain, &old->id, MAKER_LINK, clock_s += SPACING_S);
    maker_header(chain, old, (uint32_t)clock_s, 1, header);
    assert_int_equal(sharechain_add_header(chain, header), VERDICT_VALID);
    const struct hash256 *new = &header_chain_best(sharechain_headers(chain))->id;
    struct hash256 shares[4];
    for (size_t i = 0; i < 4; i++)
        shares[i] = mine_on(chain, new, i % 2 == 0 ? MAKER_GRAIN : MAKER_LINK,
                            clock_s + SPACING_S * (1 + (int64_t)i / 2));
    // The first of these links begins the side branch, and the last one is the best link.
    struct hash256 side;
    for (uint32_t i = 0; i < 3; i++) {
        side = mine_on(chain, &old->id, MAKER_LINK, clock_s += SPACING_S);
        struct link_view link;
        assert_true(sharechain_link(chain, &side, &link));
        assert_int_equal(link.grains_count, i < 2 ? 2 : 0);
    }
    struct link_view tip = sharechain_tip(chain);
    assert_true(hash_equal(&tip.id, &side));
    for (size_t i = 0; i < 4; i++)
        assert_int_equal(sharechain_share_credit(chain, &shares[i]), SHARE_CREDIT_FULL);
    sharechain_free(chain);
    maker_env_clear(&env);
}
