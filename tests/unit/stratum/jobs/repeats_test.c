// Jobs with the same content: their times, and shares that are sent for two of them.
#include <string.h>
#include "stratum/engine.h"
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig_feed.h"

#define DIFFICULTY 1e-7 // of rig_calm
#define STEP       41
#define ROLLED_MAX 255

static uint32_t clock_of(const struct rig *rig)
{
    return (uint32_t)(rig->now.wall.ms / 1000);
}

static struct rig *with_one_commitment(void)
{
    struct rig *rig = rig_calm();
    rig->has_one_commitment = true;
    return rig;
}

// Sets new work on the same block, and returns how far the job's time is ahead of the clock.
static uint32_t lead_after_work(struct rig_miner *miner, size_t prefix_size, size_t branches)
{
    rig_work_sized(miner->rig, 0x11, false, prefix_size, branches);
    rig_miner_read(miner);
    return miner->job.time - clock_of(miner->rig);
}

UNIT_TEST(only_the_same_content_gets_a_later_time)
{
    struct rig *rig = with_one_commitment();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    assert_int_equal(lead_after_work(&miner, 300, 3), 0);
    assert_int_equal(lead_after_work(&miner, 300, 4), 0);
    assert_int_equal(lead_after_work(&miner, 301, 3), 0);
    assert_int_equal(lead_after_work(&miner, 300, 3), STEP);
    rig_pass_on(rig, nullptr);
    assert_int_equal(lead_after_work(&miner, 300, 3), 2 * STEP);
    rig_free(rig);
}

UNIT_TEST(times_differ_but_leave_room_for_rolling)
{
    for (uint32_t room = 300; room <= 600; room += 100) {
        struct rig *rig = with_one_commitment();
        rig->time_max = room < 600 ? clock_of(rig) + room : UINT32_MAX;
        struct rig_miner miner = rig_miner_open(rig, "test/1");
        for (uint32_t i = 0, lead = 0; i < room / 60; i++) {
            uint32_t next = lead_after_work(&miner, rig->prefix_size, 3);
            assert_in_range(next, lead + 1, room - ROLLED_MAX);
            lead = next;
        }
        rig_free(rig);
    }
}

UNIT_TEST(resent_job_of_a_fast_block_can_still_be_rolled)
{
    struct rig *rig = with_one_commitment();
    rig->is_fast = true;
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    for (size_t i = 0; i < 20; i++) {
        rig_work(rig, 0x11, false);
        rig_miner_read(&miner);
        miner.job.time += ROLLED_MAX;
        const struct rig_solution solution = rig_miner_mine(&miner, DIFFICULTY);
        rig_miner_expect(&miner, &solution, "null");
    }
    for (size_t i = 0; i < 400; i++)
        assert_in_range(lead_after_work(&miner, rig->prefix_size, 3), 300, 600);
    rig_free(rig);
}

UNIT_TEST(header_stays_a_duplicate_after_its_job_is_dropped)
{
    struct rig *rig = with_one_commitment();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    const struct rig_solution solution = rig_miner_mine(&miner, DIFFICULTY);
    rig_miner_expect(&miner, &solution, "null");
    for (size_t i = 0; i < 2 * LIMIT_SESSION_JOBS; i++) {
        lead_after_work(&miner, 300, 3);
        lead_after_work(&miner, rig->prefix_size, 3);
        rig_miner_expect(&miner, &solution, RIG_DUPLICATE);
    }
    rig_free(rig);
}

UNIT_TEST(other_pool_can_resend_its_job_for_an_hour)
{
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool;
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    rig_feed_open(&pool, rig, 8);
    pool.time = clock_of(rig);
    rig_feed_work(&pool, 0x33, true);
    rig_feed_assign(&miner, &pool);
    rig_miner_read(&miner);
    const struct rig_solution solution = rig_miner_mine(&miner, RIG_FEED_DIFFICULTY);
    rig_miner_expect(&miner, &solution, "null");
    for (size_t i = 0; i < 90; i++) {
        uint32_t before = miner.job.time;
        rig_run_ms(rig, 39000);
        rig_feed_work(&pool, 0x33, i % 2 == 0);
        rig_miner_read(&miner);
        assert_int_equal(miner.job.time, before + STEP);
    }
    rig_miner_expect(&miner, &solution, RIG_DUPLICATE);
    assert_int_equal(pool.shares_count, 1);
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    rig_free(rig);
}

// The jobs of a turn at this pool, with or without blocks, fill the miner's list.
UNIT_TEST(job_of_another_pool_returns_with_a_later_time_after_many_own_jobs)
{
    for (uint8_t has_blocks = 0; has_blocks <= 1; has_blocks++) {
        struct rig *rig = rig_with_fall_back();
        struct rig_feed pool;
        struct rig_miner miner = rig_miner_open(rig, "test/1");
        rig_feed_open(&pool, rig, 8);
        rig_feed_work(&pool, 0x33, true);
        rig_feed_assign(&miner, &pool);
        rig_miner_read(&miner);
        uint32_t before = miner.job.time;
        rig_feed_assign(&miner, nullptr);
        for (uint8_t i = 0; i < 2 * LIMIT_SESSION_JOBS; i++) {
            rig_work(rig, (uint8_t)(0x11 + has_blocks * (i + 1)), has_blocks);
            rig_miner_read(&miner);
        }
        rig_feed_assign(&miner, &pool);
        rig_miner_read(&miner);
        assert_int_equal(miner.job.time, before + STEP);
        stratum_feed_close(rig->stratum, pool.feed, rig->now);
        rig_free(rig);
    }
}

UNIT_TEST(job_of_a_group_is_new_to_each_member)
{
    struct rig *rig = with_one_commitment();
    struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
    struct rig_v2_channel first = rig_v2_channel(v2, V2_OPEN_EXTENDED_CHANNEL, RIG_ADDRESS);
    rig_pass_ms(rig, 30000);
    struct rig_v2_channel second = rig_v2_channel(v2, V2_OPEN_EXTENDED_CHANNEL, RIG_ADDRESS);
    rig_run_ms(rig, 10000);
    rig_v2_read_job(v2, &first, false);
    assert_int_equal(first.job.new_extended_job.channel_id, second.group);
    assert_int_equal(first.time, second.time + STEP);
    rig_v2_free(v2);
    rig_free(rig);
}

UNIT_TEST(standard_job_needs_a_later_time_only_if_its_root_recurs)
{
    struct rig *rig = with_one_commitment();
    struct rig_v2 *v2 = rig_v2_open(rig, "device", 0);
    struct rig_v2_channel channel = rig_v2_channel(v2, V2_OPEN_STANDARD_CHANNEL, RIG_ADDRESS);
    struct rig_feed pool;
    rig_feed_open(&pool, rig, 3);
    rig_feed_work(&pool, 0x33, true);
    stratum_feed_assign(rig->stratum, rig->authorized_channel, pool.feed, rig->now);
    rig_v2_read_job(v2, &channel, true);
    const struct rig_v2_channel first = channel;
    rig_feed_work(&pool, 0x33, false);
    rig_v2_read_job(v2, &channel, false);
    assert_int_equal(channel.time, first.time);
    rig->stratum->next_job += 0x10000 - 2; // for the other miners of a large site
    rig_feed_work(&pool, 0x33, false);
    rig_v2_read_job(v2, &channel, false);
    assert_memory_equal(channel.root, first.root, sizeof(first.root));
    assert_int_equal(channel.time, first.time + STEP);
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    rig_v2_free(v2);
    rig_free(rig);
}
