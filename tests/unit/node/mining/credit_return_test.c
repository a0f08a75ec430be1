// The loss that renews a rest. After all nodes have rested, a miner with x times their hashrate can
// erase their first x windows (`sim --scenario return`).
#include "node/mining/credit_watch.h"
#include "sharechain/pool/built_in.h"
#include "tests/support/share_maker.h"
#include "tests/support/unit.h"

static bool rests_again(const char *name, double erased_windows)
{
    struct maker_random random;
    struct env env;
    struct pool pool;
    maker_env_init(&env, &random, 1);
    assert_true(pool_built_in_find(name, &pool));
    struct sharechain *chain = sharechain_new(&env, &pool, nullptr, nullptr);
    const struct level now = sharechain_coin_level(chain);
    struct credit_watch watch = {.env = &env,
                                 .chain = chain,
                                 .may_rest = true,
                                 .count = 2,
                                 .phase = CREDIT_RETURNED,
                                 .rest_until = level_add(now, -3 * (int64_t)pool.window_blocks / 4),
                                 .forgive_at = level_add(now, pool.window_blocks)};
    struct credit_set *set = &watch.sets[CREDIT_OWNER];
    int64_t slot = levels_above(watch.rest_until, (struct level){}) / CREDIT_SLOT_LEVELS;
    set->count = (size_t)(erased_windows * pool.window_blocks / CREDIT_SLOT_LEVELS);
    for (size_t i = 0; i < set->count; i++)
        set->samples[i] = (struct credit_sample){.slot = slot++, .weight = 1};
    credit_watch_follow(&watch, true, (struct wall_time){});
    bool is_resting = credit_watch_is_resting(&watch);
    sharechain_free(chain);
    maker_env_clear(&env);
    return is_resting;
}

UNIT_TEST(quarter_of_all_hashrate_renews_no_rest_even_with_luck)
{
    assert_false(rests_again("bitcoincash", 1.25 / 3));
    assert_false(rests_again("litecoin", 1.25 / 3));
}

UNIT_TEST(larger_loss_renews_the_rest)
{
    assert_true(rests_again("bitcoincash", 0.43));
    assert_true(rests_again("litecoin", 0.43));
}
