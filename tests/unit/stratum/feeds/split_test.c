// Miners whose time is divided between the node's own work and another pool.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/limits.h"
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig_feed.h"

#define PERIOD_S 600

static void begin_split(struct rig *rig, struct rig_feed *pool, unsigned percent)
{
    rig_feed_open(pool, rig, 8);
    rig_feed_work(pool, 0x55, true);
    stratum_set_split(rig->stratum, percent, rig->now);
}

static void end(struct rig *rig, struct rig_feed *pool)
{
    stratum_feed_close(rig->stratum, pool->feed, rig->now);
    rig_free(rig);
}

static bool is_there(struct rig_miner *miner, const struct rig_feed *pool)
{
    rig_miner_read(miner);
    return miner->job.coinbase1[0] == pool->before[0];
}

static void await_side(struct rig_miner *miner, const struct rig_feed *pool, bool is_wanted)
{
    for (int second = 0; is_there(miner, pool) != is_wanted; second++) {
        assert_in_range(second, 0, PERIOD_S);
        rig_run_ms(miner->rig, 1000);
    }
}

// On one clock, the solo slices of these cases would repeat with those of the split.
UNIT_TEST(solo_has_its_part_of_the_time_that_the_split_leaves)
{
    static const unsigned cases[][2] = {{90, 50}, {50, 20}, {90, 10}};
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct rig *rig = rig_with_fall_back();
        struct rig_feed pool;
        struct rig_miner miner = {.rig = rig, .session = rig_connect(rig, "192.0.2.1")};
        char user[128];
        unsigned there_s = 0, solo_s = 0;
        snprintf(user, sizeof(user), RIG_ADDRESS "+solo=%u", cases[i][1]);
        rig_miner_begin(&miner, "test/1", user, nullptr);
        begin_split(rig, &pool, cases[i][0]);
        rig_feed_assign(&miner, &pool);
        rig_run_ms(rig, 60000); // The job from before the split has expired.
        uint64_t jobs = rig_totals(rig).jobs_sent;
        for (int second = 0; second < 10 * PERIOD_S; second++) {
            rig_run_ms(rig, 1000);
            if (is_there(&miner, &pool))
                there_s++;
            else
                solo_s += rig->asked_solo;
        }
        assert_int_equal(there_s, 60 * cases[i][0]);
        assert_true(abs((int)solo_s - (int)((10 * PERIOD_S - there_s) * cases[i][1] / 100)) <= 10);
        // One in 40 s, and the switches.
        assert_in_range(rig_totals(rig).jobs_sent - jobs, 150, 200);
        end(rig, &pool);
    }
}

UNIT_TEST(side_with_work_gets_all_at_once)
{
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool;
    struct rig_miner miner = rig_miner_open(rig, "cgminer/4.12");
    begin_split(rig, &pool, 10);
    rig_feed_assign(&miner, &pool);
    await_side(&miner, &pool, true);
    await_side(&miner, &pool, false);
    stratum_hold(rig->stratum, "no daemon", rig->now);
    rig_run_ms(rig, 20);
    assert_true(is_there(&miner, &pool) && miner.job.is_clean);
    rig_work(rig, 0x12, false);
    assert_true(!is_there(&miner, &pool) && miner.job.is_clean);
    end(rig, &pool);
}

UNIT_TEST(low_difficulty_of_one_side_does_not_carry_over)
{
    struct rig *rig = rig_new("regtest");
    rig->config.extranonce_max = 8;
    rig->config.difficulty_start = 1e-6;
    rig->config.shares_per_minute = 0.01; // so that silence does not lower the difficulty
    rig_start(rig);
    struct rig_feed pool;
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    double usual = miner.difficulty;
    begin_split(rig, &pool, 10);
    pool.difficulty = usual / 1000;
    rig_feed_assign(&miner, &pool);
    await_side(&miner, &pool, true);
    assert_true(miner.difficulty <= pool.difficulty);
    stratum_set_split(rig->stratum, 0, rig->now);
    rig_feed_assign(&miner, nullptr);
    assert_true(!is_there(&miner, &pool) && miner.difficulty > 10 * pool.difficulty);
    end(rig, &pool);
}

UNIT_TEST(older_job_of_the_pool_keeps_no_large_templates_alive)
{
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool;
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    begin_split(rig, &pool, 10);
    rig_feed_assign(&miner, &pool);
    await_side(&miner, &pool, true);
    await_side(&miner, &pool, false);
    rig->new_template_size = LIMIT_NEWER_TEMPLATES_SIZE + 1;
    for (size_t i = 0; i < 4; i++)
        rig_work(rig, 0x11, false);
    assert_int_equal(rig_totals(rig).works, 2); // the newest of each side
    end(rig, &pool);
}

static void assert_stays(struct rig_miner *miner, struct rig_feed *pool, const char *why)
{
    rig_feed_assign(miner, pool);
    rig_run_ms(miner->rig, 1000);
    assert_false(is_there(miner, pool));
    rig_assert_open(miner->rig, miner->session);
    assert_non_null(strstr(rig_view(miner->rig, miner->session).split_obstacle, why));
}

UNIT_TEST(device_that_cannot_take_the_other_coinbase_stays)
{
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool;
    struct rig_miner miner = {.rig = rig, .session = rig_connect(rig, "192.0.2.1")};
    rig_miner_begin(&miner, "NerdMiner/1.7", RIG_ADDRESS "+solo", nullptr);
    begin_split(rig, &pool, 100);
    assert_stays(&miner, &pool, "coinbase");
    end(rig, &pool);
}

// In a pool of version 1, its own jobs have eleven bytes of extranonce.
UNIT_TEST(bitaxe_of_an_old_pool_stays_until_it_subscribes)
{
    struct rig *rig = rig_new("regtest");
    rig->config.pool_version = 1;
    rig->config.extranonce_max = 8;
    rig_start(rig);
    struct rig_feed pool;
    begin_split(rig, &pool, 100);
    struct rig_miner miner = rig_miner_open(rig, "bitaxe/BM1370/v2.14.2");
    assert_stays(&miner, &pool, "extranonce subscription");
    rig_send(rig, miner.session, "{\"id\":9,\"method\":\"mining.extranonce.subscribe\"}");
    rig_run_ms(rig, 20);
    assert_non_null(strstr(rig_take(rig, miner.session), "mining.set_extranonce"));
    assert_false(rig_view(rig, miner.session).has_own_jobs);
    end(rig, &pool);
}

// A member gets copies of the group's jobs, which must not make it miss the end of its slice.
UNIT_TEST(members_of_a_group_follow_their_own_feeds)
{
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool;
    struct rig_v2 *v2 = rig_v2_open(rig, "test", 0);
    struct rig_v2_channel channels[3];
    unsigned there_s[3] = {};
    begin_split(rig, &pool, 90);
    for (size_t i = 0; i < 3; i++) {
        channels[i] = rig_v2_channel(v2, V2_OPEN_EXTENDED_CHANNEL, RIG_ADDRESS);
        assert_int_equal(channels[i].group, channels[0].group);
    }
    for (uint64_t i = 2; i <= 3; i++) // The first one has no login at the pool.
        stratum_feed_assign(rig->stratum, (struct channel_id){v2->session + (i << 24)}, pool.feed,
                            rig->now);
    for (int second = 0; second < 2 * PERIOD_S; second++) {
        rig_run_ms(rig, 1000);
        for (const struct v2_message *message; (message = rig_v2_next(v2)) != nullptr;) {
            for (size_t i = 0; i < 3; i++)
                rig_v2_apply(&channels[i], message);
        }
        for (size_t i = 0; i < 3; i++)
            there_s[i] += channels[i].prev[0] == 0x55;
    }
    assert_int_equal(there_s[0], 0);
    assert_int_equal(there_s[1], 2 * PERIOD_S * 9 / 10);
    assert_int_equal(there_s[2], there_s[1]);
    rig_v2_free(v2);
    end(rig, &pool);
}
