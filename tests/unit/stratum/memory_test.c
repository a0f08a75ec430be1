// Memory use of a session, measured at the allocator.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "stratum/engine.h"
#include "stratum/hand_over/save.h"
#include "tests/support/heap.h"
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig_v2.h"

#define SESSIONS        1000
#define USER_AGENT      "a user agent of a usual length/1.2.3"
#define TRANSPORT_SHARE 2048 // of the 8 KB that an idle connection may cost

static void open_miner(struct rig *rig, const char *user_agent)
{
    struct rig_miner *miner = calloc(1, sizeof(*miner));
    assert_non_null(miner);
    miner->rig = rig;
    miner->session = rig_connect(rig, "192.0.2.7");
    rig_send(rig, miner->session,
             "{\"id\":1,\"method\":\"mining.configure\",\"params\":[[\"version-rolling\"],{}]}");
    rig_take(rig, miner->session);
    rig_miner_begin(miner, user_agent, RIG_ADDRESS ".a-worker-with-a-rather-long-name", nullptr);
    free(miner);
}

static void drop_output(struct rig *rig)
{
    for (size_t i = 0; i < rig->taps_count; i++)
        rig_take(rig, rig->taps[i].session);
}

// The bytes that one more session needs after all have received eight jobs.
static int64_t cost_of_session(struct rig *rig, const char *user_agent)
{
    open_miner(rig, user_agent);
    for (size_t i = 0; i < LIMIT_SESSION_JOBS; i++)
        rig_work_sized(rig, 0x22, false, 2000, 12);
    drop_output(rig);
    int64_t before = heap()->bytes;
    for (size_t i = 0; i < SESSIONS; i++) {
        open_miner(rig, user_agent);
        drop_output(rig);
    }
    for (size_t i = 0; i < LIMIT_SESSION_JOBS; i++) {
        rig_work_sized(rig, 0x22, false, 2000, 12);
        drop_output(rig);
    }
    rig_take(rig, rig->taps[0].session);
    return (heap()->bytes - before) / SESSIONS;
}

static struct rig *large_rig(void)
{
    struct rig *rig = rig_new("regtest");
    rig->config.sessions_max = 2 * SESSIONS;
    rig->config.connections_per_second = 1e9;
    return rig;
}

static bool is_passed_on(void *, uint64_t session)
{
    return session != 0;
}

static void save_owner(void *, void *, struct codec *)
{
}

// Fifteen shares a minute, and a job every 30 s.
// This one is first, because a used heap may answer with a larger free block.
UNIT_TEST(mining_channel_takes_2000_bytes_and_4000_in_a_hand_over)
{
    enum { CHANNELS = 200 };
    struct rig_v2_channel *channels = calloc(CHANNELS, sizeof(*channels));
    struct rig *rig = large_rig();
    rig->has_one_commitment = true;
    rig->config.difficulty_fixed = rig->config.difficulty_min = 1e-10; // every hash is a share
    rig_start(rig);
    struct rig_v2 *proxy = rig_v2_open(rig, "proxy", 0);
    for (size_t i = 0; i < CHANNELS; i++)
        channels[i] = rig_v2_channel(proxy, V2_OPEN_STANDARD_CHANNEL, RIG_ADDRESS);
    for (size_t job = 0; job < LIMIT_SESSION_JOBS + 2; job++) {
        rig_work(rig, 0x11, false);
        for (const struct v2_message *message; (message = rig_v2_next(proxy)) != nullptr;) {
            if (message->type == V2_NEW_JOB)
                rig_v2_apply(&channels[message->new_job.channel_id - 1], message);
        }
        for (size_t i = 0; i < CHANNELS * (7 + job % 2); i++) {
            struct v2_message share = rig_v2_mine(&channels[i % CHANNELS], 1e-10);
            rig_v2_send(proxy, &share);
        }
    }
    assert_int_equal(rig_totals(rig).shares[STRATUM_ACCEPTED], CHANNELS * 75);
    struct buffer saved = buffer_init(SIZE_MAX);
    struct codec codec = codec_writer(CODEC_NAMED, &saved);
    stratum_save(rig->stratum, &(struct stratum_saver){nullptr, save_owner, is_passed_on}, &codec);
    int64_t before = heap()->bytes;
    stratum_disconnected(rig->stratum, proxy->session, rig->now);
    int64_t cost = (before - heap()->bytes) / CHANNELS;
    print_message("a mining channel: %lld bytes, saved %zu\n", (long long)cost,
                  saved.size / CHANNELS);
    assert_in_range(cost, 1000, 2000);
    assert_in_range(saved.size / CHANNELS, 1000, 4000);
    buffer_clear(&saved);
    free(channels);
    rig_v2_free(proxy);
    rig_free(rig);
}

UNIT_TEST(idle_session_with_all_its_jobs_stays_within_its_share)
{
    struct rig *rig = large_rig();
    rig_start(rig);
    int64_t cost = cost_of_session(rig, USER_AGENT);
    print_message("an idle session with %d jobs: %lld bytes\n", LIMIT_SESSION_JOBS,
                  (long long)cost);
    assert_true(cost > 1000 && cost <= 8192 - TRANSPORT_SHARE);
    rig_free(rig);
}

UNIT_TEST(early_extranonce_needs_no_more_memory)
{
    int64_t costs[2];
    for (uint8_t version = 1; version <= 2; version++) {
        struct rig *rig = large_rig();
        rig->config.pool_version = version;
        rig_start(rig);
        costs[version - 1] = cost_of_session(rig, "bitaxe/BM1370/v2.14.2");
        rig_free(rig);
    }
    // malloc sometimes reuses a larger block. A real difference is at least its step of 16 bytes.
    assert_in_range(costs[1], costs[0] - 8, costs[0] + 8);
}

UNIT_TEST(idle_session_with_prefixes_of_its_own_stays_within_it_too)
{
    static char prefix[256];
    struct rig *rig = large_rig();
    memset(prefix, 'p', 240);
    prefix[RIG_SCRIPT_SIG_AT] = 10;
    rig->own_prefix = prefix;
    rig_start(rig);
    int64_t cost = cost_of_session(rig, USER_AGENT);
    print_message("the same with own prefixes: %lld bytes\n", (long long)cost);
    assert_true(cost <= 8192 - TRANSPORT_SHARE);
    rig_free(rig);
}

UNIT_TEST(everything_is_given_back)
{
    int64_t before = heap()->bytes;
    struct rig *rig = large_rig();
    rig_start(rig);
    for (size_t i = 0; i < 50; i++) {
        struct rig_miner miner = rig_miner_open(rig, "test/1");
        rig->next_sequence = 1;
        rig_miner_share(&miner);
        rig_send_bytes(rig, miner.session, "{\"id\":", 6);
        if (i % 2 == 0)
            stratum_disconnected(rig->stratum, miner.session, rig->now);
    }
    rig_free(rig);
    assert_int_equal(heap()->bytes, before);
}

static_assert(sizeof(struct session) <= 2048, "half of what a session may cost is its jobs");
static_assert(sizeof(struct job) <= 384, "a session keeps eight of them");
