// Miners that work for their own address alone, always or for a part of the time.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "stratum/feeds/feeds.h"
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig_v2.h"

#define HOUR_MS 3600000
#define REFUSAL                                                                                    \
    "Invalid option solo: write solo to mine solo, or a percentage of the time from 1 to 100, as " \
    "in solo=20. To mine for the pool, remove the option. In a user name, write +solo"

// Subscribes and authorizes. Returns the answer and the first job.
static const char *log_in(struct rig *rig, uint64_t session, const char *user, const char *password)
{
    char line[400];
    rig_send(rig, session, "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[\"test/1\"]}");
    rig_take(rig, session);
    snprintf(line, sizeof(line),
             "{\"id\":2,\"method\":\"mining.authorize\",\"params\":[\"%s\",\"%s\"]}", user,
             password);
    rig_send(rig, session, line);
    return rig_take(rig, session);
}

static void assert_part(const char *user, const char *password, unsigned percent)
{
    struct rig *rig = rig_calm();
    uint64_t session = rig_connect(rig, "192.0.2.1");
    const char *answer = log_in(rig, session, user, password);
    if (strstr(answer, "\"result\":true") == nullptr ||
        rig_view(rig, session).solo_percent != percent)
        fail_msg("\"%s\", \"%s\": %u, not %u: %s", user, password,
                 rig_view(rig, session).solo_percent, percent, answer);
    if (percent == 0 || percent == 100)
        assert_int_equal(rig->asked_solo, percent == 100);
    rig_free(rig);
}

UNIT_TEST(password_or_user_name_names_the_solo_part)
{
    static const struct {
        const char *password;
        unsigned percent;
    } cases[] = {
        {"x", 0},
        {"solo", 100},
        {"SOLO", 100},
        {"x,solo", 100},
        {"solo,d=1", 100},
        {"d=1 Solo", 100},
        {"solo=20", 20},
        {"solo=20%", 20},
        {"solo=100%", 100},
        {"solo = 20 %", 20},
        {"'solo=20%,d=1'", 20},
        {"solo 20", 20},
        {"solo=20%25", 20},
        {"solo\u00a0=\u00a020", 20},
        {"x;solo=1;md=1", 1},
        {"solomon", 0},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_part(RIG_ADDRESS ".rig", cases[i].password, cases[i].percent);
    assert_part(RIG_ADDRESS ".rig+solo", "x", 100);
    assert_part(RIG_ADDRESS ".rig+solo=30@reef", "x", 30);
    assert_part(RIG_ADDRESS ".rig+solo", "solo=10", 10); // the password has priority
    assert_part(RIG_ADDRESS ".rig+1024+solo", "x", 100);
    assert_part(RIG_ADDRESS ".rig+solo=30+1024", "x", 30);
    assert_part(RIG_ADDRESS ".rig+1024@reef+solo", "x", 100);
    assert_part(RIG_ADDRESS ".solo", "x", 0);
}

UNIT_TEST(mistake_in_the_solo_part_is_refused_with_its_cause)
{
    static const char *const passwords[] = {"solo=0.2", "solo=0,2", "solo=",          "solo=101",
                                            "solo=-20", "solo=yes", "solo=20x",       "solo:x",
                                            "solo20",   "solo=0",   "solo=4294967316"};
    for (size_t i = 0; i < sizeof(passwords) / sizeof(passwords[0]); i++) {
        struct rig *rig = rig_calm();
        const char *answer =
            log_in(rig, rig_connect(rig, "192.0.2.1"), RIG_ADDRESS ".rig", passwords[i]);
        if (strcmp(answer, "{\"id\":2,\"result\":false,\"error\":[24,\"" REFUSAL "\",null]}\n") !=
            0)
            fail_msg("%s: %s", passwords[i], answer);
        rig_free(rig);
    }
}

UNIT_TEST(slices_have_their_part_and_last_a_minute)
{
    for (unsigned percent = 1; percent < 100; percent++) {
        struct mono_time now = {.ms = 123456789};
        int64_t end = now.ms + 100 * HOUR_MS, solo = 0;
        struct slice slice = slice_solo_at(percent, percent, now);
        while (slice.until.ms < end) {
            struct slice next = slice_solo_at(percent, percent, slice.until);
            assert_true(next.is_apart != slice.is_apart);
            assert_true(next.until.ms - slice.until.ms >= 59999);
            solo += next.is_apart ? next.until.ms - slice.until.ms : 0;
            slice = next;
        }
        assert_true(llabs(solo - HOUR_MS * (int64_t)percent) <= 120000);
    }
}

UNIT_TEST(miner_has_its_solo_part_of_an_hour_however_jobs_change)
{
    static const unsigned percents[] = {5, 20, 50, 80};
    for (size_t i = 0; i < sizeof(percents) / sizeof(percents[0]); i++) {
        char password[16];
        unsigned solo_s = 0, random = 1;
        struct rig *rig = rig_calm();
        snprintf(password, sizeof(password), "solo=%u", percents[i]);
        log_in(rig, rig_connect(rig, "192.0.2.1"), RIG_ADDRESS, password);
        for (unsigned second = 0; second < 3600; second++) {
            solo_s += rig->asked_solo ? 1 : 0;
            rig_run_ms(rig, 1000);
            random = random * 1103515245 + 12345;
            // Bursts of new work, and minutes without any.
            if ((random >> 16) % (second / 300 % 2 == 0 ? 5 : 200) == 0)
                rig_work(rig, (uint8_t)(1 + second % 200), (random >> 24) % 8 == 0);
        }
        assert_true(abs((int)solo_s - (int)percents[i] * 36) <= 72); // 2 % of the hour
        rig_free(rig);
    }
}

UNIT_TEST(customer_continues_its_slices_after_a_reconnect)
{
    struct rig *rig = rig_calm();
    unsigned solo = 0, fee = 0;
    rig->is_guest = rig->is_customer = true;
    stratum_set_fee(rig->stratum, &(struct stratum_fee){.percent = 50});
    log_in(rig, rig_connect(rig, "192.0.2.1"), RIG_ADDRESS, "solo=50");
    for (unsigned i = 0; i < 24; i++) { // two rounds of slices
        rig_run_ms(rig, 20000);
        bool is_solo = rig->asked_solo, is_fee = rig->asked_fee;
        log_in(rig, rig_connect(rig, "192.0.2.1"), RIG_ADDRESS, "solo=50");
        assert_true(rig->asked_solo == is_solo && rig->asked_fee == is_fee);
        solo += is_solo;
        fee += is_fee;
    }
    assert_int_equal(solo, 12);
    assert_int_equal(fee, 6);
    rig_free(rig);
}

// Also the job of the other slice, which a device may still work on.
UNIT_TEST(shares_of_both_slices_count)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = {.rig = rig, .session = rig_connect(rig, "192.0.2.1")};
    rig_miner_begin(&miner, "test/1", RIG_ADDRESS ".rig+solo=50", nullptr);
    for (int i = 0; i < 3; i++) {
        bool was_solo = rig->asked_solo;
        struct rig_job old = miner.job;
        struct rig_solution solution = rig_miner_mine(&miner, 2e-6); // enough for a grain
        size_t shares = rig->shares_count;
        while (rig->asked_solo == was_solo)
            rig_run_ms(rig, 1000);
        rig_miner_read(&miner);
        struct rig_job new = miner.job;
        miner.job = old;
        rig_miner_expect(&miner, &solution, "null");
        assert_int_equal(rig->shares_count, shares + (was_solo ? 0 : 1));
        assert_int_equal(rig->judged.is_grain, !was_solo);
        miner.job = new;
    }
    rig_free(rig);
}

UNIT_TEST(solo_block_is_reported_and_is_no_grain)
{
    struct rig *rig = rig_new("regtest");
    rig->config.difficulty_fixed = 1e-7;
    rig->network_target = rig_target(rig, 1e-5);
    rig_start(rig);
    struct rig_miner miner = {.rig = rig, .session = rig_connect(rig, "192.0.2.1")};
    rig_miner_begin(&miner, "test/1", RIG_ADDRESS ".rig+solo", nullptr);
    struct rig_solution solution = rig_miner_mine(&miner, 1e-5);
    rig_pass_on(rig, nullptr); // an upgrade of the node
    assert_int_equal(rig_view(rig, miner.session).solo_percent, 100);
    rig_miner_expect(&miner, &solution, "null");
    assert_int_equal(rig->shares_count, 1);
    assert_true(rig->shares[0].share.is_block);
    assert_true(rig->shares[0].commitment.is_solo);
    assert_false(rig->shares[0].share.is_grain || rig->shares[0].share.is_link);
    rig_pass_ms(rig, 60000);
    assert_true(rig_totals(rig).hashrate_10m > 0);
    assert_false(rig_totals(rig).pool_hashrate_10m > 0);
    rig_free(rig);
}

// Where blocks can need fewer hashes than a grain, the difficulty follows the device alone.
UNIT_TEST(solo_miner_on_a_test_chain_keeps_its_difficulty)
{
    struct rig *rig = rig_new("regtest");
    rig->config.difficulty_fixed = 1e-5; // harder than a grain
    rig->network_target = rig_target(rig, 1e-9);
    rig->has_toy_blocks = true;
    rig_start(rig);
    struct rig_miner miner = {.rig = rig, .session = rig_connect(rig, "192.0.2.1")};
    rig_miner_begin(&miner, "test/1", RIG_ADDRESS ".rig+solo", nullptr);
    assert_true(miner.difficulty > 9e-6 && miner.difficulty < 2e-5);
    assert_non_null(strstr(rig_miner_share(&miner), "true"));
    assert_true(rig->shares[0].share.is_block);
    rig_free(rig);
}

UNIT_TEST(only_a_device_that_always_mines_solo_needs_no_short_coinbase)
{
    struct rig *rig = rig_calm();
    rig_work_sized(rig, 0x22, true, 2226, 3);
    struct rig_miner miner = {.rig = rig, .session = rig_connect(rig, "192.0.2.1")};
    rig_miner_begin(&miner, "Antminer S19/x", RIG_ADDRESS ".s19+solo", nullptr);
    assert_int_equal(miner.jobs_count, 1);
    assert_int_equal(rig->refused_count, 0);
    rig_work_sized(rig, 0x33, true, 2226, 3);
    rig_miner_read(&miner);
    assert_int_equal(miner.jobs_count, 2);
    // With a part of the time for the pool, the device needs the pool's coinbase, too.
    uint64_t session = rig_connect(rig, "192.0.2.1");
    rig_send(rig, session,
             "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[\"Antminer S19/x\"]}");
    rig_send(rig, session,
             "{\"id\":2,\"method\":\"mining.authorize\",\"params\":[\"" RIG_ADDRESS
             "\",\"solo=20\"]}");
    assert_int_equal(rig->refused_count, 1);
    assert_int_equal(rig_view(rig, session).solo_percent, 100);
    rig_free(rig);
}

UNIT_TEST(solo_channel_has_jobs_of_its_own)
{
    struct rig *rig = rig_calm();
    struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
    struct rig_v2_channel pool = rig_v2_channel(v2, V2_OPEN_EXTENDED_CHANNEL, RIG_ADDRESS ".a");
    assert_false(rig->asked_solo);
    struct rig_v2_channel solo =
        rig_v2_channel(v2, V2_OPEN_EXTENDED_CHANNEL, RIG_ADDRESS ".b+solo");
    assert_true(rig->asked_solo);
    struct rig_v2_channel same =
        rig_v2_channel(v2, V2_OPEN_EXTENDED_CHANNEL, RIG_ADDRESS ".c+solo,sd=1");
    assert_int_not_equal(pool.group, solo.group);
    assert_int_equal(solo.group, same.group);
    rig_v2_channel(v2, V2_OPEN_STANDARD_CHANNEL, RIG_ADDRESS ".d+solo");
    assert_true(rig->asked_solo);
    struct v2_message share = rig_v2_mine(&solo, 2e-6);
    rig_v2_send(v2, &share);
    rig_v2_expect_acknowledged(v2, solo.id, 0, 1);
    assert_int_equal(rig->shares_count, 0);
    rig_v2_free(v2);
    rig_free(rig);
}
