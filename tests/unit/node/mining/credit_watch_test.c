// The rules of the credit watch, on real share-chains. A share is lost by adding it to a side chain
// that the watch no longer follows when it judges.
#include "node/mining/credit_watch.h"
#include "tests/support/share_maker.h"
#include "tests/support/unit.h"

#define WINDOW_SLOTS INT64_C(168)

struct screening_test {
    struct maker_random random;
    struct env env;
    struct pool pool;
    struct sharechain *best, *side;
    struct credit_watch watch;
    struct header_node tip; // of the daemon
    uint32_t shares;
    unsigned warnings; // strikes that were news
};

static int set_up(void **state)
{
    struct screening_test *test = *state = test_calloc(1, sizeof(*test));
    struct pool_error error;
    maker_env_init(&test->env, &test->random, 1);
    maker_pool(&test->pool, 30, 8);
    test->pool.easiest_bits = 0x2007ffff; // leaves room for grains
    assert_true(pool_finish(&test->pool, &error));
    test->best = sharechain_new(&test->env, &test->pool, nullptr, nullptr);
    test->side = sharechain_new(&test->env, &test->pool, nullptr, nullptr);
    test->watch = (struct credit_watch){.env = &test->env, .chain = test->best, .may_rest = true};
    return 0;
}

static int tear_down(void **state)
{
    struct screening_test *test = *state;
    sharechain_free(test->best);
    sharechain_free(test->side);
    maker_env_clear(&test->env);
    test_free(test);
    return 0;
}

static struct hash256 find(struct screening_test *test, struct sharechain *chain,
                           enum maker_want want)
{
    struct made_share made;
    test->shares++;
    const struct maker_spec spec = {
        .prev = header_chain_best(sharechain_headers(chain))->id,
        .now = {INT64_C(1000) * (test->pool.genesis_time + 30 * test->shares)},
        .script = maker_script(1),
        .want = want,
        .salt = test->shares};
    assert_true(maker_share(chain, &spec, &made));
    assert_int_equal(maker_add(chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    const struct hash256 id = made.id;
    made_share_clear(&made);
    test->watch.chain = chain;
    credit_watch_add(&test->watch, CREDIT_OWNER, &id);
    test->watch.chain = test->best;
    return id;
}

static void pass(struct screening_test *test, int64_t slots, bool is_synced)
{
    for (int64_t i = 0; i < slots; i++) {
        test->tip.height += CREDIT_SLOT_LEVELS;
        sharechain_set_daemon_tip(test->best, &test->tip);
        sharechain_set_daemon_tip(test->side, &test->tip);
        test->warnings += credit_watch_follow(&test->watch, is_synced, (struct wall_time){1})
                              .has_strike[CREDIT_OWNER];
    }
}

// One link in each slot. All are ripe at the end.
static void mine(struct screening_test *test, struct sharechain *chain, int slots)
{
    for (int i = 0; i < slots; i++) {
        find(test, chain, MAKER_LINK);
        pass(test, 1, true);
    }
    pass(test, 2, true);
}

static size_t ripe(const struct screening_test *test)
{
    return credit_watch_figures(&test->watch, CREDIT_OWNER).samples;
}

UNIT_TEST(strike_needs_three_lost_samples_however_old, set_up, tear_down)
{
    struct screening_test *test = *state;
    mine(test, test->side, 2);
    pass(test, 3 * WINDOW_SLOTS, true);
    assert_int_equal(test->watch.count, 0);
    mine(test, test->side, 1);
    assert_int_equal(test->watch.count, 1);
    assert_int_equal(ripe(test), 0);
}

UNIT_TEST(strike_needs_a_twentieth_of_the_newest_samples, set_up, tear_down)
{
    struct screening_test *test = *state;
    mine(test, test->best, 300);
    mine(test, test->side, 8);
    assert_int_equal(test->warnings, 0);
    assert_int_equal(ripe(test), CREDIT_SAMPLES_MAX);
    mine(test, test->side, 1);
    assert_int_equal(test->warnings, 1);
}

UNIT_TEST(strike_is_counted_only_beyond_chance_and_told_once, set_up, tear_down)
{
    struct screening_test *test = *state;
    mine(test, test->best, 300);
    mine(test, test->side, 21);
    assert_int_equal(test->watch.count, 0);
    mine(test, test->side, 1);
    assert_int_equal(test->watch.count, 1);
    assert_int_equal(test->warnings, 1);
    mine(test, test->side, 3);
    assert_true(credit_watch_is_resting(&test->watch));
    assert_int_equal(test->warnings, 2);
}

UNIT_TEST(warning_ends_after_a_window_without_a_further_loss, set_up, tear_down)
{
    struct screening_test *test = *state;
    mine(test, test->best, 20);
    mine(test, test->side, 3);
    assert_int_equal(ripe(test), 23);
    pass(test, WINDOW_SLOTS - 1, true);
    assert_true(test->watch.sets[CREDIT_OWNER].strike.is_recent);
    pass(test, 1, true);
    assert_false(test->watch.sets[CREDIT_OWNER].strike.is_recent);
    assert_int_equal(test->warnings, 1);
}

// Takes one of two shares as the sample of a slot, which is cheaper than finding a new one.
static void repeat(struct screening_test *test, const struct hash256 ids[2], bool is_lost)
{
    test->watch.chain = is_lost ? test->side : test->best;
    credit_watch_add(&test->watch, CREDIT_OWNER, &ids[is_lost]);
    test->watch.chain = test->best;
    pass(test, 1, true);
}

// Each `heavy_every`-th slot has a hundred times the weight of the others.
static void lose_at_random(struct screening_test *test, int64_t heavy_every)
{
    const struct hash256 ids[] = {find(test, test->best, MAKER_LINK),
                                  find(test, test->side, MAKER_LINK)};
    for (int64_t slot = 0; slot < 52 * WINDOW_SLOTS; slot++) {
        struct credit_set *set = &test->watch.sets[CREDIT_OWNER];
        repeat(test, ids, env_random_u64(&test->env) % 1000 < 45);
        if (slot % heavy_every == 0 && set->count > 0)
            set->samples[set->count - 1].weight *= 100;
        assert_false(credit_watch_is_resting(&test->watch));
    }
    assert_in_range(test->warnings, 10, 52);
}

UNIT_TEST(random_loss_just_below_the_limit_causes_no_rest_in_a_year, set_up, tear_down)
{
    lose_at_random(*state, 1);
}

UNIT_TEST(nor_does_it_if_a_few_slots_have_most_of_the_work, set_up, tear_down)
{
    lose_at_random(*state, 12);
}

// The newest 168 samples alone could not tell this loss from chance.
UNIT_TEST(even_loss_of_a_twelfth_causes_a_rest, set_up, tear_down)
{
    struct screening_test *test = *state;
    const struct hash256 ids[] = {find(test, test->best, MAKER_LINK),
                                  find(test, test->side, MAKER_LINK)};
    for (int64_t slot = 0; !credit_watch_is_resting(&test->watch); slot++) {
        assert_true(slot < 9 * WINDOW_SLOTS);
        repeat(test, ids, slot % 12 == 11);
    }
}

UNIT_TEST(merged_samples_do_not_hide_a_later_loss, set_up, tear_down)
{
    struct screening_test *test = *state;
    const struct hash256 ids[] = {find(test, test->best, MAKER_LINK),
                                  find(test, test->side, MAKER_LINK)};
    for (int64_t slot = 0; slot < 8 * WINDOW_SLOTS; slot++)
        repeat(test, ids, slot % 18 == 17);
    while (credit_watch_figures(&test->watch, CREDIT_OWNER).lost_part > 0.049)
        repeat(test, ids, false);
    assert_int_equal(test->watch.count, 0);
    for (int i = 0; i < 25; i++)
        repeat(test, ids, true);
    assert_int_not_equal(test->watch.count, 0);
}

// The slow loss fills the set with lost samples. New ones must not merely replace these.
UNIT_TEST(nor_do_they_if_the_loss_never_falls_below_the_limit, set_up, tear_down)
{
    struct screening_test *test = *state;
    const struct hash256 ids[] = {find(test, test->best, MAKER_LINK),
                                  find(test, test->side, MAKER_LINK)};
    for (int64_t slot = 0; slot < 20 * WINDOW_SLOTS; slot++)
        repeat(test, ids, slot % 18 == 17);
    assert_int_equal(test->watch.count, 0);
    for (int64_t slot = 0; !credit_watch_is_resting(&test->watch); slot++) {
        assert_true(slot < WINDOW_SLOTS / 2);
        repeat(test, ids, slot % 20 != 0);
    }
}

UNIT_TEST(light_losses_do_not_crowd_out_the_heavy_ones, set_up, tear_down)
{
    struct screening_test *test = *state;
    struct credit_set *set = &test->watch.sets[CREDIT_OWNER];
    const struct hash256 ids[] = {find(test, test->best, MAKER_LINK),
                                  find(test, test->side, MAKER_LINK)};
    for (int64_t slot = 0; test->watch.count == 0; slot++) {
        bool is_heavy = slot % 6 == 0;
        assert_true(slot < 6 * WINDOW_SLOTS);
        repeat(test, ids, !is_heavy || slot % 60 == 54);
        if (is_heavy && set->count > 0)
            set->samples[set->count - 1].weight *= 100;
    }
}

UNIT_TEST(share_that_can_still_be_credited_is_not_ripe, set_up, tear_down)
{
    struct screening_test *test = *state;
    find(test, test->best, MAKER_GRAIN);
    pass(test, 10, true);
    assert_int_equal(ripe(test), 0);
    mine(test, test->best, 1);
    assert_int_equal(ripe(test), 2);
}

UNIT_TEST(sample_that_was_not_judged_within_a_window_is_dropped, set_up, tear_down)
{
    struct screening_test *test = *state;
    find(test, test->side, MAKER_LINK);
    assert_int_equal(credit_watch_present_loss(&test->watch).lost_samples, 1);
    pass(test, WINDOW_SLOTS, false);
    assert_int_equal(credit_watch_present_loss(&test->watch).samples, 0);
    pass(test, 1, true);
    assert_int_equal(test->watch.sets[CREDIT_OWNER].count, 0);
}

UNIT_TEST(each_share_of_a_slot_is_drawn_alike, set_up, tear_down)
{
    struct screening_test *test = *state;
    struct credit_set *set = &test->watch.sets[CREDIT_OWNER];
    struct hash256 ids[4];
    size_t drawn[4] = {};
    for (size_t i = 0; i < 4; i++)
        ids[i] = find(test, test->best, MAKER_GRAIN);
    for (int round = 0; round < 4000; round++) {
        set->count = 0;
        for (size_t i = 0; i < 4; i++)
            credit_watch_add(&test->watch, CREDIT_OWNER, &ids[i]);
        for (size_t i = 0; i < 4; i++)
            drawn[i] += hash_equal(&set->samples[0].id, &ids[i]);
    }
    for (size_t i = 0; i < 4; i++)
        assert_in_range(drawn[i], 880, 1120);
}

UNIT_TEST(rests_grow_and_strikes_are_forgiven, set_up, tear_down)
{
    static const int64_t windows[] = {1, 4, 13, 13};
    struct screening_test *test = *state;
    mine(test, test->side, 3);
    for (size_t i = 0; i < 4; i++) {
        assert_false(credit_watch_is_resting(&test->watch));
        mine(test, test->side, 3);
        pass(test, windows[i] * WINDOW_SLOTS - 1, true);
        assert_true(credit_watch_is_resting(&test->watch));
        pass(test, 1, false);
        mine(test, test->side, 10); // the first window after a rest excuses these
        assert_int_equal(ripe(test), 10);
        pass(test, WINDOW_SLOTS - 12, true);
    }
    pass(test, 12 * WINDOW_SLOTS - 1, true);
    assert_int_equal(test->watch.count, 4);
    pass(test, 1, true);
    assert_int_equal(test->watch.count, 3);
    pass(test, 39 * WINDOW_SLOTS, true);
    assert_int_equal(test->watch.count, 0);
}

UNIT_TEST(record_keeps_the_samples_and_a_cut_one_leaves_the_watch_empty, set_up, tear_down)
{
    struct screening_test *test = *state;
    mine(test, test->side, 3);
    mine(test, test->side, 2);
    struct buffer record = buffer_init(SIZE_MAX);
    struct codec writer = codec_writer(CODEC_PACKED, &record);
    assert_true(credit_watch_fields(&writer, &test->watch));
    for (size_t size = 0; size <= record.size; size++) {
        struct codec reader = codec_reader(CODEC_PACKED, record.data, size);
        assert_int_equal(credit_watch_fields(&reader, &test->watch), size == record.size);
        assert_int_equal(test->watch.count, size == record.size);
    }
    buffer_clear(&record);
    mine(test, test->side, 1);
    assert_true(credit_watch_is_resting(&test->watch));
}
