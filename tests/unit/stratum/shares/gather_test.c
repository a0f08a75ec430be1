// Shares of many connections that are hashed together.
#include <stdlib.h>
#include <string.h>
#include "stratum/feeds/feeds.h"
#include "stratum/shares/gather.h"
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig_v2.h"

static struct rig *working_rig(void)
{
    struct rig *rig = rig_calm();
    rig_work_sized(rig, 0x11, true, 700, 5);
    return rig;
}

static void send_share(struct rig_miner *miner)
{
    struct rig_solution solution = rig_miner_mine(miner, miner->difficulty);
    rig_miner_submit(miner, &solution);
}

UNIT_TEST(shares_of_all_kinds_and_several_works_are_accepted)
{
    enum { ROUNDS = GATHER_SHARES_MAX / 3 + 3 };
    struct rig *rig = working_rig();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    rig_work_sized(rig, 0x11, false, 900, 7); // the miner of V1 stays on the first work
    struct rig_v2 *proxy = rig_v2_open(rig, "proxy", 0);
    struct rig_v2_channel channels[2 * ROUNDS];
    for (size_t i = 0; i < 2 * ROUNDS; i++)
        channels[i] = rig_v2_channel(
            proxy, i % 2 == 0 ? V2_OPEN_STANDARD_CHANNEL : V2_OPEN_EXTENDED_CHANNEL, RIG_ADDRESS);
    gather_begin(rig->stratum);
    for (size_t i = 0; i < 2 * ROUNDS; i++) {
        struct v2_message share = rig_v2_mine(&channels[i], miner.difficulty);
        rig_v2_send(proxy, &share);
        if (i % 2 == 0)
            send_share(&miner);
    }
    assert_int_equal(rig->judged_count, GATHER_SHARES_MAX);
    gather_end(rig->stratum, rig->now);
    assert_int_equal(rig_totals(rig).shares[STRATUM_ACCEPTED], 3 * ROUNDS);
    assert_int_equal(rig_count(rig_miner_read(&miner), "\"result\":true"), ROUNDS);
    rig_v2_free(proxy);
    rig_free(rig);
}

UNIT_TEST(answers_keep_the_order_of_the_requests)
{
    struct rig *rig = working_rig();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    struct rig_solution solution = rig_miner_mine(&miner, miner.difficulty);
    gather_begin(rig->stratum);
    rig_miner_submit(&miner, &solution);
    rig_miner_submit(&miner, &solution);
    rig_send(rig, miner.session, "{\"id\":90,\"method\":\"mining.submit\",\"params\":[]}");
    send_share(&miner);
    rig_send(rig, miner.session, "{\"id\":91,\"method\":\"other\",\"params\":[]}");
    gather_end(rig->stratum, rig->now);
    const char *const answers[] = {"true", RIG_DUPLICATE, RIG_MALFORMED, "true", "\"id\":91"};
    const char *text = rig_take(rig, miner.session);
    for (size_t i = 0; i < sizeof(answers) / sizeof(answers[0]) && text != nullptr; i++)
        text = strstr(text, answers[i]);
    assert_non_null(text);
    rig_free(rig);
}

UNIT_TEST(share_of_an_unknown_channel_overtakes_no_other)
{
    struct rig *rig = working_rig();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    struct rig_v2 *proxy = rig_v2_open(rig, "proxy", 0);
    struct rig_v2_channel channel = rig_v2_channel(proxy, V2_OPEN_STANDARD_CHANNEL, RIG_ADDRESS);
    struct v2_message share = rig_v2_mine(&channel, miner.difficulty);
    gather_begin(rig->stratum);
    rig_v2_send(proxy, &share);
    assert_int_equal(rig->judged_count, 0);
    share.submit.channel_id += 1000;
    rig_v2_send(proxy, &share);
    assert_int_equal(rig->judged_count, 1);
    gather_end(rig->stratum, rig->now);
    rig_v2_free(proxy);
    rig_free(rig);
}

UNIT_TEST(share_counts_for_its_worker_before_the_session_closes)
{
    struct rig *rig = working_rig();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    memcpy(miner.user, RIG_ADDRESS ".second", sizeof(RIG_ADDRESS ".second"));
    gather_begin(rig->stratum);
    send_share(&miner);
    rig_send(rig, miner.session, "a\nb\nc");
    gather_end(rig->stratum, rig->now);
    rig_assert_closed(rig, miner.session, STRATUM_CLOSE_JUNK);
    assert_int_equal(rig_totals(rig).shares[STRATUM_ACCEPTED], 1);
    assert_string_equal(rig->judged_worker, "second");
    rig_free(rig);
}

UNIT_TEST(share_is_acknowledged_before_its_channel_closes)
{
    struct rig *rig = working_rig();
    struct rig_v2 *proxy = rig_v2_open(rig, "proxy", 0);
    struct rig_v2_channel channel = rig_v2_channel(proxy, V2_OPEN_EXTENDED_CHANNEL, RIG_ADDRESS);
    struct v2_message share = rig_v2_mine(&channel, 1e-7);
    gather_begin(rig->stratum);
    rig_v2_send(proxy, &share);
    rig_v2_send(proxy, &(struct v2_message){.type = V2_CLOSE_CHANNEL,
                                            .channel_reason = {channel.id, v2_text("off")}});
    gather_end(rig->stratum, rig->now);
    rig_v2_expect_acknowledged(proxy, channel.id, share.submit.sequence_number, 1);
    rig_v2_free(proxy);
    rig_free(rig);
}

UNIT_TEST(block_is_reported_though_earlier_shares_get_its_miner_banned)
{
    struct rig *rig = rig_calm();
    rig->network_target = rig_target(rig, 1e-7);
    rig_work(rig, 0x22, true);
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    struct rig_solution repeated = rig_miner_mine(&miner, miner.difficulty);
    rig_miner_submit(&miner, &repeated);
    for (size_t blocks = 2; !rig_tap(rig, miner.session)->is_closed; blocks++) {
        assert_true(blocks < RIG_SHARES_MAX);
        gather_begin(rig->stratum);
        for (size_t i = 0; i < GATHER_SHARES_MAX - 1; i++)
            rig_miner_submit(&miner, &repeated);
        send_share(&miner);
        gather_end(rig->stratum, rig->now);
        assert_int_equal(rig->shares_count, blocks);
        assert_true(rig->shares[blocks - 1].share.is_block);
    }
    rig_assert_closed(rig, miner.session, STRATUM_CLOSE_INVALID_SHARES);
    rig_free(rig);
}

UNIT_TEST(grains_that_wait_are_no_flood)
{
    struct rig *rig = working_rig();
    rig->stratum->config.lines_burst = 10;
    rig->grain_target = rig_target(rig, 1e-7);
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    gather_begin(rig->stratum);
    for (size_t i = 0; i < 20; i++)
        send_share(&miner);
    gather_end(rig->stratum, rig->now);
    rig_assert_open(rig, miner.session);
    assert_int_equal(rig_totals(rig).grains, 20);
    rig_free(rig);
}

UNIT_TEST(only_a_large_site_rests_between_reads)
{
    const uint32_t miners[] = {10000, 20000, 1000000, 0}, rests_ms[] = {0, 4, 8, 0};
    struct rig *rig = working_rig();
    for (size_t i = 0; i < sizeof(miners) / sizeof(miners[0]); i++) {
        rig->stratum->channels_authorized = miners[i];
        gather_begin(rig->stratum);
        assert_int_equal(gather_end(rig->stratum, rig->now), rests_ms[i]);
    }
    rig_free(rig);
}

static unsigned yield_with(struct rig *rig, uint32_t miners)
{
    uint32_t before = rig->stratum->channels_authorized;
    rig->stratum->channels_authorized = miners;
    unsigned ms = gather_yield_ms(rig->stratum);
    rig->stratum->channels_authorized = before;
    return ms;
}

UNIT_TEST(shares_of_a_large_site_yield_briefly_to_a_new_block)
{
    enum { CHANNELS = 600, LARGE = 20000 };
    struct rig *rig = rig_new("regtest");
    rig->config.sessions_max = rig->config.sessions_per_address_max = CHANNELS + 1;
    rig->is_work_left = true;
    rig_start(rig);
    rig_work(rig, 0x11, true);
    struct rig_v2 *proxy = rig_v2_open(rig, "proxy", 0);
    for (size_t i = 0; i < CHANNELS; i++)
        rig_v2_channel(proxy, V2_OPEN_STANDARD_CHANNEL, RIG_ADDRESS);
    rig_work(rig, 0x11, false);
    assert_int_equal(yield_with(rig, LARGE), 0);
    rig_work(rig, 0x22, true);
    assert_int_equal(yield_with(rig, LARGE), 4);
    assert_int_equal(yield_with(rig, CHANNELS), 0);
    stratum_defer_jobs(rig->stratum, true);
    rig_pass_ms(rig, FEED_UNDER_WAY_MS / 2);
    assert_true(stratum_owes_clean_jobs(rig->stratum));
    assert_int_equal(yield_with(rig, LARGE), 0);
    rig_v2_free(proxy);
    rig_free(rig);
}
