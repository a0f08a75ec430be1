#include "tests/support/unit.h"
#include "tests/unit/stratum/rig_feed.h"
#include <string.h>

static bool on_job_commitment(void *context, const struct stratum_job_request *request,
                              struct stratum_commitment *commitment, struct buffer *)
{
    const struct rig_feed *pool = context;
    assert_ptr_equal(request->owner, pool);
    commitment->grain_target = rig_target(pool->rig, pool->difficulty);
    commitment->time_max = UINT32_MAX;
    return true;
}

static uint64_t on_share_found(void *context, const struct stratum_share *share)
{
    struct rig_feed *pool = context;
    assert_ptr_equal(share->owner, pool);
    pool->shares_count++;
    pool->share = *share;
    return 0;
}

static void on_work_released(void *context, void *owner)
{
    struct rig_feed *pool = context;
    assert_ptr_equal(owner, pool);
    pool->released_count++;
}

void rig_feed_open(struct rig_feed *pool, struct rig *rig, size_t extranonce_size)
{
    const struct stratum_feed_events events = {.context = pool,
                                               .job_commitment = on_job_commitment,
                                               .share_found = on_share_found,
                                               .work_released = on_work_released};
    *pool = (struct rig_feed){
        .rig = rig, .extranonce_size = extranonce_size, .difficulty = RIG_FEED_DIFFICULTY};
    memset(pool->before, 0xb1, sizeof(pool->before));
    memset(pool->after, 0xa2, sizeof(pool->after));
    pool->feed = stratum_feed_open(&events);
    assert_non_null(pool->feed);
}

void rig_feed_work(struct rig_feed *pool, uint8_t prev, bool is_clean)
{
    uint32_t time = pool->time != 0 ? pool->time : (uint32_t)(pool->rig->now.wall.ms / 1000);
    struct stratum_work work = {.feed = pool->feed,
                                .version = 0x20000000 | pool->version_bits,
                                .bits = 0x1d00ffff,
                                .network_target = pool->network_target,
                                .time = time,
                                .min_time = time,
                                .branch = {.count = 2},
                                .is_clean = is_clean,
                                .prefix = pool->before,
                                .prefix_size = sizeof(pool->before),
                                .suffix = pool->after,
                                .suffix_size = sizeof(pool->after),
                                .extranonce_size = pool->extranonce_size,
                                .version_fixed = pool->version_fixed,
                                .owner = pool};
    memset(work.prev.bytes, prev, sizeof(work.prev.bytes));
    memset(work.branch.hashes[0].bytes, 0x31, 32);
    memset(work.branch.hashes[1].bytes, 0x32, 32);
    stratum_set_work(pool->rig->stratum, &work, pool->rig->now);
}

struct rig *rig_with_fall_back(void)
{
    struct rig *rig = rig_new("regtest");
    rig->config.difficulty_fixed = 1e-7;
    rig->config.extranonce_max = 8;
    rig_start(rig);
    return rig;
}

void rig_feed_assign(struct rig_miner *miner, struct rig_feed *pool)
{
    stratum_feed_assign(miner->rig->stratum, stratum_v1_channel(miner->session),
                        pool != nullptr ? pool->feed : nullptr, miner->rig->now);
}

bool rig_feed_mine(struct rig_miner *miner, struct rig_feed *pool, double difficulty)
{
    size_t before = pool->shares_count;
    struct rig_solution solution = rig_miner_mine(miner, difficulty);
    rig_miner_expect(miner, &solution, "null");
    if (pool->shares_count == before)
        return false;
    uint8_t header[80];
    rig_header(miner, &miner->job, &solution, header);
    assert_memory_equal(pool->share.header, header, sizeof(header));
    assert_memory_equal(miner->job.coinbase1, pool->before, sizeof(pool->before));
    return true;
}
