// Miners that get the work of another pool while the node has none of its own.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig_feed.h"

UNIT_TEST(miner_changes_to_another_pool_and_back_on_its_connection)
{
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool;
    rig_feed_open(&pool, rig, 8);
    struct rig_miner miner = rig_miner_open(rig, "cgminer/4.12");
    assert_int_equal(miner.extranonce2_size, 4);
    struct rig_solution late = rig_miner_mine(&miner, 1e-6);
    struct rig_job own = miner.job;

    stratum_hold(rig->stratum, "no daemon", rig->now);
    rig_feed_work(&pool, 0x55, true);
    rig_feed_assign(&miner, &pool);
    rig_miner_read(&miner);
    assert_true(miner.job.is_clean);
    assert_int_equal(miner.job.coinbase2_size, sizeof(pool.after));
    assert_true(rig_feed_mine(&miner, &pool, RIG_FEED_DIFFICULTY));
    assert_memory_equal(pool.share.extranonce, miner.extranonce1, 4);
    assert_false(rig->judged.is_own || rig->judged.is_grain);

    // A share that was under way still earns credit here.
    size_t credited = rig->shares_count;
    struct rig_job foreign = miner.job;
    miner.job = own;
    rig_miner_expect(&miner, &late, "null");
    assert_int_equal(rig->shares_count, credited + 1);
    assert_true(rig->judged.is_own && rig->judged.is_grain);

    rig_work(rig, 0x12, true);
    rig_expect(rig, miner.session, "");
    rig_feed_assign(&miner, nullptr);
    rig_miner_read(&miner);
    assert_true(miner.job.is_clean);
    struct rig_solution solution = rig_miner_mine(&miner, 1e-6);
    rig_miner_expect(&miner, &solution, "null");
    assert_int_equal(rig->shares_count, credited + 2);
    own = miner.job;
    miner.job = foreign;
    assert_true(
        rig_feed_mine(&miner, &pool, RIG_FEED_DIFFICULTY)); // the same in the other direction
    rig_assert_open(rig, miner.session);
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    rig_free(rig);
    assert_int_equal(pool.released_count, 1);
}

UNIT_TEST(only_shares_that_the_pool_wants_are_reported)
{
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool;
    rig_feed_open(&pool, rig, 8);
    struct rig_miner miner = rig_miner_open(rig, "cgminer/4.12");
    rig_feed_work(&pool, 0x55, true);
    rig_feed_assign(&miner, &pool);
    rig_miner_read(&miner);
    assert_true(miner.difficulty < RIG_FEED_DIFFICULTY);
    for (size_t i = 0; i < 50; i++) {
        struct rig_solution solution = rig_miner_mine(&miner, miner.difficulty);
        uint8_t header[80], hash[32];
        rig_header(&miner, &miner.job, &solution, header);
        rig_sha256d(header, sizeof(header), hash);
        size_t before = pool.shares_count;
        rig_miner_expect(&miner, &solution, "null");
        assert_int_equal(pool.shares_count - before,
                         rig_hash_difficulty(hash) >= RIG_FEED_DIFFICULTY);
    }
    // An easier pool needs easier jobs.
    pool.difficulty = 1e-8;
    rig_feed_work(&pool, 0x55, false);
    rig_miner_read(&miner);
    assert_true(miner.difficulty <= 1e-8);
    assert_true(rig_feed_mine(&miner, &pool, miner.difficulty));
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    rig_free(rig);
}

// ckpool begins with a low difficulty, which a large miner keeps until the next job.
UNIT_TEST(flood_of_shares_that_the_pool_wants_is_welcome)
{
    struct rig *rig = rig_new("regtest");
    rig->config.difficulty_fixed = RIG_FEED_DIFFICULTY;
    rig->config.extranonce_max = 8;
    rig->config.lines_per_second = 1;
    rig->config.lines_burst = 10;
    rig_start(rig);
    struct rig_feed pool;
    rig_feed_open(&pool, rig, 8);
    struct rig_miner miner = rig_miner_open(rig, "Antminer S21");
    rig_feed_work(&pool, 0x55, true);
    rig_feed_assign(&miner, &pool);
    rig_miner_read(&miner);
    for (size_t i = 0; i < 50; i++)
        assert_true(rig_feed_mine(&miner, &pool, RIG_FEED_DIFFICULTY));
    rig_assert_open(rig, miner.session);
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    rig_free(rig);
}

UNIT_TEST(miners_wait_connected_while_there_is_no_work)
{
    struct rig *rig = rig_with_fall_back();
    struct rig_miner miner = rig_miner_open(rig, "cgminer/4.12");
    stratum_hold(rig->stratum, "still syncing", rig->now);
    assert_true(rig_totals(rig).is_paused);
    assert_string_equal(rig_totals(rig).pause_reason, "still syncing");
    struct rig_miner late = {.rig = rig, .session = rig_connect(rig, "192.0.2.8")};
    rig_miner_begin(&late, "cgminer/4.12", RIG_ADDRESS ".late", nullptr);
    rig_run_ms(rig, 60000);
    rig_assert_open(rig, late.session);
    assert_int_equal(late.jobs_count, 0);
    struct rig_solution solution = rig_miner_mine(&miner, 1e-6);
    rig_miner_expect(&miner, &solution, "null"); // for its last job

    struct rig_feed pool;
    rig_feed_open(&pool, rig, 8);
    rig_feed_work(&pool, 0x55, true);
    rig_feed_assign(&late, &pool);
    assert_false(rig_totals(rig).is_paused);
    assert_string_equal(rig_totals(rig).pause_reason, "still syncing");
    rig_miner_read(&late);
    assert_true(rig_feed_mine(&late, &pool, RIG_FEED_DIFFICULTY));
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    assert_true(rig_totals(rig).is_paused);

    stratum_pause(rig->stratum, "no pool either", rig->now);
    rig_assert_closed(rig, miner.session, STRATUM_CLOSE_PAUSED);
    uint64_t session;
    assert_int_equal(rig_try_connect(rig, "192.0.2.9", &session), STRATUM_REFUSED_PAUSED);
    rig_free(rig);
}

UNIT_TEST(miner_is_told_which_version_bits_the_pool_allows)
{
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool;
    rig_feed_open(&pool, rig, 8);
    pool.version_fixed = UINT32_MAX;
    struct rig_miner miner = rig_miner_open(rig, "cgminer/4.12");
    rig_send(rig, miner.session,
             "{\"id\":5,\"method\":\"mining.configure\",\"params\":[[\"version-rolling\"],"
             "{\"version-rolling.mask\":\"1fffe000\"}]}");
    rig_take(rig, miner.session);
    rig_feed_work(&pool, 0x55, true);
    rig_feed_assign(&miner, &pool);
    const char *text = rig_miner_read(&miner);
    assert_non_null(strstr(text, "\"mining.set_version_mask\",\"params\":[\"00000000\"]"));
    struct rig_solution solution = rig_miner_mine(&miner, miner.difficulty);
    solution.has_version_bits = true;
    solution.version_mask = 0x1fffe000;
    solution.version_bits = 0x2000;
    rig_miner_expect(&miner, &solution, RIG_BAD_VERSION);
    rig_feed_assign(&miner, nullptr);
    text = rig_miner_read(&miner);
    assert_non_null(strstr(text, "\"mining.set_version_mask\",\"params\":[\"1fffe000\"]"));
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    rig_free(rig);
}

UNIT_TEST(hash_shows_whether_a_miner_has_cleared_a_version_bit_of_the_job)
{
    // The first miner sends all bits of its mask, the others those that differ from the job.
    static const struct {
        uint32_t hashed, sent;
        const char *error;
    } cases[] = {{0x20002000, 0x00002000, RIG_BAD_VERSION},
                 {0x20002000, 0x10002000, RIG_BAD_VERSION},
                 {0x30002000, 0x00002000, "null"}};
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool;
    rig_feed_open(&pool, rig, 8);
    pool.version_fixed = pool.version_bits = 0x10000000;
    struct rig_miner miner = rig_miner_open(rig, "cgminer/4.12");
    rig_send(rig, miner.session,
             "{\"id\":5,\"method\":\"mining.configure\",\"params\":[[\"version-rolling\"],"
             "{\"version-rolling.mask\":\"1fffe000\"}]}");
    rig_take(rig, miner.session);
    rig_feed_work(&pool, 0x55, true);
    rig_feed_assign(&miner, &pool);
    assert_non_null(strstr(rig_miner_read(&miner), "set_version_mask\",\"params\":[\"0fffe000\"]"));
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        miner.job.version = cases[i].hashed;
        struct rig_solution solution = rig_miner_mine(&miner, RIG_FEED_DIFFICULTY);
        solution.has_version_bits = true;
        solution.version_bits = cases[i].sent;
        rig_miner_expect(&miner, &solution, cases[i].error);
        assert_int_equal(pool.shares_count, i + 1);
        struct header header = header_decode(pool.share.header);
        assert_int_equal(header.version, cases[i].hashed);
    }
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    rig_free(rig);
}

// The owner of a closed feed is gone, but a miner can still send a share of its jobs.
UNIT_TEST(closed_feed_reports_no_share)
{
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool;
    rig_feed_open(&pool, rig, 8);
    struct rig_miner miner = rig_miner_open(rig, "cgminer/4.12");
    pool.network_target = u256_max();
    rig_feed_work(&pool, 0x55, true);
    rig_feed_assign(&miner, &pool);
    rig_miner_read(&miner);
    rig_feed_assign(&miner, &pool); // It is there already, and must keep its job.
    assert_string_equal(rig_take(rig, miner.session), "");
    struct rig_solution solution = rig_miner_mine(&miner, RIG_FEED_DIFFICULTY);
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    rig_take(rig, miner.session);
    rig_miner_expect(&miner, &solution, RIG_STALE);
    assert_int_equal(pool.shares_count, 0);
    rig_free(rig);
}

static struct rig_miner begin_waiting(struct rig *rig)
{
    struct rig_miner miner = {.rig = rig, .session = rig_connect(rig, "192.0.2.8")};
    rig_miner_begin(&miner, "Antminer S19", RIG_ADDRESS ".rig", nullptr);
    return miner;
}

static void read_extranonce(struct rig_miner *miner)
{
    const char *text = rig_miner_read(miner);
    unsigned number, size;
    const char *at = strstr(text, "\"mining.set_extranonce\",\"params\":[\"");
    assert_non_null(at);
    at = strchr(at, '[') + 2;
    assert_int_equal(strcspn(at, "\""), 2);
    number = (unsigned)strtoul(at, nullptr, 16);
    size = (unsigned)strtoul(at + 4, nullptr, 10);
    miner->extranonce1_size = 1;
    miner->extranonce1[0] = (uint8_t)number;
    miner->extranonce2_size = size;
}

UNIT_TEST(pool_with_short_extranonce_changes_that_of_the_miner)
{
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool;
    rig_feed_open(&pool, rig, 4);
    struct rig_miner flexible = rig_miner_open(rig, "bosminer");
    struct rig_miner rigid = rig_miner_open(rig, "Antminer S19");
    rig_send(rig, flexible.session,
             "{\"id\":5,\"method\":\"mining.extranonce.subscribe\",\"params\":[]}");
    rig_take(rig, flexible.session);
    rig_feed_work(&pool, 0x55, true);
    rig_feed_assign(&flexible, &pool);
    read_extranonce(&flexible);
    assert_int_equal(flexible.extranonce2_size, 3);
    assert_true(rig_feed_mine(&flexible, &pool, RIG_FEED_DIFFICULTY));
    assert_memory_equal(pool.share.extranonce, flexible.extranonce1, 1);

    stratum_hold(rig->stratum, "no daemon", rig->now);
    rig_feed_assign(&rigid, &pool);
    rig_assert_closed(rig, rigid.session, STRATUM_CLOSE_EXTRANONCE);
    rigid = begin_waiting(rig);
    assert_int_equal(rigid.extranonce2_size, 3);
    rig_feed_assign(&rigid, &pool);
    rig_miner_read(&rigid);
    assert_true(rig_feed_mine(&rigid, &pool, RIG_FEED_DIFFICULTY));

    // The node's own work has room for any extranonce.
    rig_work(rig, 0x12, true);
    rig_feed_assign(&rigid, nullptr);
    rig_miner_read(&rigid);
    struct rig_solution solution = rig_miner_mine(&rigid, 1e-6);
    size_t before = rig->shares_count;
    rig_miner_expect(&rigid, &solution, "null");
    assert_int_equal(rig->shares_count, before + 1);
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    rig_free(rig);
}

// One byte tells the miners apart, and the engine counts connections.
UNIT_TEST(miners_of_a_short_extranonce_never_search_the_same_space)
{
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool;
    rig_feed_open(&pool, rig, 4);
    rig_feed_work(&pool, 0x55, true);
    stratum_hold(rig->stratum, "no daemon", rig->now);
    struct rig_miner first = begin_waiting(rig);
    for (unsigned i = 1; i < 256; i++) {
        char address[32];
        snprintf(address, sizeof(address), "198.51.100.%u", i);
        rig_connect(rig, address);
    }
    struct rig_miner twin = begin_waiting(rig);
    assert_int_equal(twin.extranonce1_size, 1);
    assert_memory_equal(twin.extranonce1, first.extranonce1, 1);
    rig_feed_assign(&first, &pool);
    rig_miner_read(&first);
    rig_feed_assign(&twin, &pool);
    assert_null(rig_view(rig, twin.session).feed);
    assert_false(stratum_feed_has_space(rig->stratum, pool.feed, stratum_v1_channel(twin.session)));
    twin = begin_waiting(rig);
    rig_feed_assign(&twin, &pool);
    rig_miner_read(&twin);
    assert_true(rig_feed_mine(&twin, &pool, RIG_FEED_DIFFICULTY));
    assert_true(rig_feed_mine(&first, &pool, RIG_FEED_DIFFICULTY));
    assert_memory_not_equal(twin.extranonce1, first.extranonce1, 1);

    // The value is free again after the first miner has left.
    stratum_disconnected(rig->stratum, first.session, rig->now);
    for (unsigned i = 1; i < 255; i++) {
        char address[32];
        snprintf(address, sizeof(address), "203.0.113.%u", i);
        rig_connect(rig, address);
    }
    struct rig_miner next = begin_waiting(rig);
    assert_memory_equal(next.extranonce1, first.extranonce1, 1);
    rig_feed_assign(&next, &pool);
    rig_miner_read(&next);
    assert_true(rig_feed_mine(&next, &pool, RIG_FEED_DIFFICULTY));
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    rig_free(rig);
}

// Its feed ends when the only miner leaves to get another extranonce.
UNIT_TEST(only_miner_connects_again_once_for_a_short_extranonce)
{
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool;
    struct rig_miner miner = rig_miner_open(rig, "Antminer S19");
    stratum_hold(rig->stratum, "no daemon", rig->now);
    rig_feed_open(&pool, rig, 4);
    rig_feed_work(&pool, 0x55, true);
    rig_feed_assign(&miner, &pool);
    rig_assert_closed(rig, miner.session, STRATUM_CLOSE_EXTRANONCE);
    stratum_feed_close(rig->stratum, pool.feed, rig->now);

    struct rig_miner again = begin_waiting(rig);
    rig_feed_open(&pool, rig, 4);
    rig_feed_work(&pool, 0x55, true);
    rig_feed_assign(&again, &pool);
    rig_miner_read(&again);
    assert_true(rig_feed_mine(&again, &pool, RIG_FEED_DIFFICULTY));
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    rig_free(rig);
}

static struct rig_v2_channel open_channel(struct rig_v2 *v2, enum v2_message_type type,
                                          struct channel_id *id)
{
    struct rig_v2_channel channel = rig_v2_channel(v2, type, RIG_ADDRESS ".v2");
    *id = v2->rig->authorized_channel;
    return channel;
}

static void share_on_v2(struct rig_v2 *v2, struct rig_v2_channel *channel, struct rig_feed *pool)
{
    rig_v2_read_job(v2, channel, true);
    rig_v2_expect_nothing(v2);
    struct v2_message share = rig_v2_mine(channel, RIG_FEED_DIFFICULTY);
    rig_v2_send(v2, &share);
    rig_v2_expect_acknowledged(v2, channel->id, share.submit.sequence_number, 1);
    assert_int_equal(pool->shares_count, 1);
    pool->shares_count = 0;
}

static bool expects_shares(const struct rig_feed *pool)
{
    return stratum_feed_view(pool->feed, pool->rig->now).expects_shares;
}

UNIT_TEST(feed_expects_shares_under_way_and_accepts_none_after_its_end)
{
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool;
    rig_feed_open(&pool, rig, 8);
    struct rig_miner miner = rig_miner_open(rig, "cgminer/4.12");
    rig_feed_work(&pool, 0x55, true);
    rig_feed_assign(&miner, &pool);
    rig_miner_read(&miner);
    struct rig_job foreign = miner.job;
    assert_int_equal(stratum_feed_move(rig->stratum, pool.feed, nullptr, 8, rig->now), 1);
    rig_miner_read(&miner);
    miner.job = foreign;

    rig_run_ms(rig, 4999);
    assert_true(expects_shares(&pool));
    assert_true(rig_feed_mine(&miner, &pool, RIG_FEED_DIFFICULTY));
    rig_run_ms(rig, 1);
    assert_false(expects_shares(&pool));
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    struct rig_solution late = rig_miner_mine(&miner, RIG_FEED_DIFFICULTY);
    rig_miner_expect(&miner, &late, RIG_STALE);
    assert_int_equal(pool.shares_count, 1);
    rig_free(rig);
}

UNIT_TEST(feed_expects_the_share_whose_hash_is_pending)
{
    struct rig *rig = rig_new("litecoin-regtest");
    rig->config.extranonce_max = 8;
    rig_start(rig);
    struct rig_feed pool;
    rig_feed_open(&pool, rig, 8);
    struct rig_miner miner = {.rig = rig, .session = rig_connect(rig, "192.0.2.8")};
    rig_miner_begin(&miner, "cgminer/4.12", RIG_OTHER_ADDRESS ".rig", nullptr);
    rig_feed_work(&pool, 0x55, true);
    rig_feed_assign(&miner, &pool);
    rig_miner_read(&miner);
    rig_miner_submit(&miner, &(struct rig_solution){.time = miner.job.time});
    stratum_disconnected(rig->stratum, miner.session, rig->now);

    rig_run_ms(rig, 60000);
    assert_true(expects_shares(&pool));
    stratum_hashed(rig->stratum, rig->hash_token, &(struct hash256){{1}}, rig->now);
    assert_int_equal(pool.shares_count, 1);
    assert_false(expects_shares(&pool));
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    rig_free(rig);
}

UNIT_TEST(channels_of_stratum_v2_change_one_by_one)
{
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool;
    rig_feed_open(&pool, rig, 8);
    struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
    struct channel_id ids[3];
    struct rig_v2_channel standard = open_channel(v2, V2_OPEN_STANDARD_CHANNEL, &ids[0]);
    struct rig_v2_channel first = open_channel(v2, V2_OPEN_EXTENDED_CHANNEL, &ids[1]);
    struct rig_v2_channel second = open_channel(v2, V2_OPEN_EXTENDED_CHANNEL, &ids[2]);
    assert_int_equal(first.group, second.group);
    rig_feed_work(&pool, 0x55, true);
    struct rig_v2_channel *channels[] = {&standard, &first, &second};
    for (size_t i = 0; i < 3; i++) {
        stratum_feed_assign(rig->stratum, ids[i], pool.feed, rig->now);
        share_on_v2(v2, channels[i], &pool);
    }
    rig_v2_free(v2);
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    rig_free(rig);
}

enum { FARM = 3 * STRATUM_JOBS_PER_TURN };

// Later miners are larger.
static struct rig *open_farm(uint64_t sessions[FARM])
{
    struct rig *rig = rig_new("regtest");
    rig->grain_target = rig_target(rig, 1e9);
    rig->config.connections_per_second_address = FARM;
    rig->is_work_left = true;
    rig_start(rig);
    for (size_t i = 0; i < FARM; i++) {
        rig->worker_rate = 1e12 * (double)(i + 1);
        sessions[i] = rig_miner_open(rig, "test/1").session;
    }
    return rig;
}

// One third of the farm, 2 for the largest, has received one job that ends so; the rest nothing.
static void assert_served(struct rig *rig, const uint64_t sessions[FARM], size_t third,
                          bool has_transactions, const char *end)
{
    for (size_t i = 0; i < FARM; i++) {
        const char *text = rig_take(rig, sessions[i]);
        size_t count = i / STRATUM_JOBS_PER_TURN == third ? 1 : 0;
        assert_int_equal(rig_count(text, "mining.notify"), count);
        assert_int_equal(rig_count(text, end), count);
        assert_int_equal(rig_count(text, ",[],"), has_transactions ? 0 : count);
    }
}

UNIT_TEST(template_overtakes_the_empty_job_and_miners_on_the_old_block_come_first)
{
    uint64_t sessions[FARM];
    struct rig *rig = open_farm(sessions);
    rig_work_sized(rig, 0x22, true, rig->prefix_size, 0);
    assert_served(rig, sessions, 2, false, ",true]}");
    assert_int_equal(stratum_next_deadline(rig->stratum).ms, rig->now.mono.ms);
    stratum_defer_jobs(rig->stratum, true);
    assert_true(stratum_next_deadline(rig->stratum).ms > rig->now.mono.ms);
    rig_pass_ms(rig, 0);
    assert_served(rig, sessions, SIZE_MAX, false, ",true]}");
    rig_work(rig, 0x22, false);
    stratum_defer_jobs(rig->stratum, false);
    assert_served(rig, sessions, 1, true, ",true]}");
    assert_true(stratum_owes_clean_jobs(rig->stratum));
    rig_pass_ms(rig, 0);
    assert_served(rig, sessions, 0, true, ",true]}");
    assert_false(stratum_owes_clean_jobs(rig->stratum));
    rig_pass_ms(rig, 0);
    assert_served(rig, sessions, 2, true, ",false]}");
    assert_true(stratum_next_deadline(rig->stratum).ms > rig->now.mono.ms);
    rig_free(rig);
}

UNIT_TEST(miners_that_leave_before_their_turn_delay_no_others)
{
    uint64_t sessions[FARM];
    struct rig *rig = open_farm(sessions);
    rig_work(rig, 0x22, true);
    assert_served(rig, sessions, 2, true, ",true]}");
    for (size_t i = 0; i < STRATUM_JOBS_PER_TURN; i++)
        stratum_disconnected(rig->stratum, sessions[STRATUM_JOBS_PER_TURN + i], rig->now);
    rig_pass_ms(rig, 0);
    assert_served(rig, sessions, 0, true, ",true]}");
    rig_free(rig);
}

UNIT_TEST(clean_job_that_is_owed_survives_an_upgrade)
{
    uint64_t sessions[FARM];
    struct rig *rig = open_farm(sessions);
    rig_work(rig, 0x22, true);
    assert_served(rig, sessions, 2, true, ",true]}");
    rig_pass_on(rig, nullptr);
    // The new process has no template yet.
    assert_int_equal(stratum_next_deadline(rig->stratum).ms, rig->now.mono.ms);
    rig_pass_ms(rig, 0);
    assert_served(rig, sessions, 1, true, ",true]}");
    rig_work(rig, 0x22, false);
    assert_served(rig, sessions, 0, true, ",true]}");
    rig_free(rig);
}

// Some pools do not mark the first job on a new block as clean.
UNIT_TEST(work_on_another_block_is_clean_without_the_mark)
{
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool;
    rig_feed_open(&pool, rig, 8);
    struct rig_miner miner = rig_miner_open(rig, "cgminer/4.12");
    rig_feed_work(&pool, 0x55, true);
    rig_feed_assign(&miner, &pool);
    rig_take(rig, miner.session);
    rig_feed_work(&pool, 0x66, false);
    assert_non_null(strstr(rig_take(rig, miner.session), "true]"));
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    rig_free(rig);
}

UNIT_TEST(only_present_miners_move_and_no_more_than_asked)
{
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool;
    rig_feed_open(&pool, rig, 8);
    struct rig_miner miners[3];
    for (size_t i = 0; i < 3; i++)
        miners[i] = rig_miner_open(rig, "cgminer/4.12");
    stratum_disconnected(rig->stratum, miners[0].session, rig->now);
    assert_false(
        stratum_feed_has_space(rig->stratum, pool.feed, stratum_v1_channel(miners[0].session)));
    for (size_t i = 0; i < 3; i++)
        stratum_feed_assign(rig->stratum, stratum_v1_channel(miners[i].session), pool.feed,
                            rig->now);
    assert_int_equal(stratum_feed_move(rig->stratum, pool.feed, nullptr, 1, rig->now), 1);
    assert_int_equal(stratum_feed_view(pool.feed, rig->now).miners, 1);
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    rig_free(rig);
}

static void count_wish(void *context)
{
    (*(size_t *)context)++;
}

UNIT_TEST(owner_of_a_feed_gets_a_suggestion_that_follows_the_login)
{
    size_t wishes = 0;
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool = {.feed = stratum_feed_open(&(struct stratum_feed_events){
                                .context = &wishes, .miner_wished = count_wish})};
    struct rig_miner miner = rig_miner_open(rig, "cgminer/4.12");
    rig_feed_assign(&miner, &pool);
    assert_true(stratum_feed_demand(pool.feed, rig->now).difficulty_wished == 0);
    rig_send(rig, miner.session,
             "{\"id\":5,\"method\":\"mining.suggest_difficulty\",\"params\":[512]}");
    struct stratum_demand demand = stratum_feed_demand(pool.feed, rig->now);
    assert_int_equal(wishes, 1);
    assert_true(demand.difficulty_wished == 512 && demand.needs.difficulty_min == 0);
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    rig_free(rig);
}

UNIT_TEST(drain_outlasts_new_work)
{
    struct rig *rig = rig_with_fall_back();
    stratum_drain(rig->stratum, rig->now);
    rig_work(rig, 0x55, true);
    struct stratum_totals totals = stratum_totals(rig->stratum, rig->now);
    assert_true(totals.is_paused);
    rig_free(rig);
}

UNIT_TEST(first_job_after_a_login_without_work_is_clean)
{
    struct rig *rig = rig_with_fall_back();
    rig_work(rig, 0x11, true);
    stratum_hold(rig->stratum, "no daemon", rig->now);
    struct rig_miner late = {.rig = rig, .session = rig_connect(rig, "192.0.2.8")};
    rig_miner_begin(&late, "cgminer/4.12", RIG_ADDRESS ".late", nullptr);
    rig_work(rig, 0x11, false);
    rig_run_ms(rig, 5000);
    rig_miner_read(&late);
    assert_int_equal(late.jobs_count, 1);
    assert_true(late.job.is_clean);
    rig_free(rig);
}
