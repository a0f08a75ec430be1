// When Stratum V2 acknowledges shares that wait for the disk.
#include <stdlib.h>
#include "node/base/limits.h"
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig_v2.h"

#define STANDARD V2_OPEN_STANDARD_CHANNEL
#define NUMBER   1e-7 // the fixed difficulty of rig_calm

// One message acknowledges what became durable together.
UNIT_TEST(shares_on_disk_are_acknowledged_together)
{
    struct rig *rig = rig_calm();
    rig->next_sequence = 1;
    struct rig_v2 *v2 = rig_v2_open(rig, "test", 0);
    struct rig_v2_channel channel = rig_v2_channel(v2, STANDARD, RIG_ADDRESS);
    for (int i = 0; i < 3; i++) {
        struct v2_message share = rig_v2_mine(&channel, 2e-6);
        rig_v2_send(v2, &share);
    }
    rig_v2_expect_nothing(v2);
    stratum_release(rig->stratum, 2, rig->now);
    rig_v2_expect_acknowledged(v2, channel.id, 1, 2);
    rig_v2_expect_nothing(v2);
    rig_run_ms(rig, rig->config.answer_hold_ms);
    rig_v2_expect_acknowledged(v2, channel.id, 2, 1);
    rig_v2_free(v2);
    rig_free(rig);
}

// A device forgets all shares up to the acknowledged number.
UNIT_TEST(share_behind_a_grain_waits_until_that_is_on_disk)
{
    struct rig *rig = rig_calm();
    rig->next_sequence = 1;
    struct rig_v2 *v2 = rig_v2_open(rig, "test", 0);
    struct rig_v2_channel channel = rig_v2_channel(v2, STANDARD, RIG_ADDRESS);
    struct v2_message grain = rig_v2_mine(&channel, 2e-6);
    rig->grain_target = rig_target(rig, 1);
    rig_work(rig, 0x22, true);
    rig_v2_read_job(v2, &channel, true);
    struct v2_message share = rig_v2_mine(&channel, NUMBER);
    rig_v2_send(v2, &grain);
    rig_v2_expect_nothing(v2);
    rig_v2_send(v2, &share);
    rig_v2_expect_nothing(v2);
    stratum_release(rig->stratum, 1, rig->now);
    rig_v2_expect_acknowledged(v2, channel.id, 1, 2);
    share = rig_v2_mine(&channel, NUMBER);
    rig_v2_send(v2, &share);
    rig_v2_expect_acknowledged(v2, channel.id, 2, 1);
    assert_int_equal(rig_totals(rig).answers_unsaved, 0);
    rig_v2_free(v2);
    rig_free(rig);
}

// Beyond the limit of waiting answers, a share is acknowledged before the earlier ones.
UNIT_TEST(acknowledged_numbers_never_go_back)
{
    struct rig *rig = rig_calm();
    rig->next_sequence = 1;
    rig->grain_target = rig_target(rig, NUMBER);
    rig_work(rig, 0x22, true);
    struct rig_v2 *v2 = rig_v2_open(rig, "test", 0);
    struct rig_v2_channel channel = rig_v2_channel(v2, STANDARD, RIG_ADDRESS);
    for (int i = 0; i <= LIMIT_SESSION_ANSWERS_HELD; i++) {
        struct v2_message grain = rig_v2_mine(&channel, NUMBER);
        rig_v2_send(v2, &grain);
        rig->shares_count = 0; // the rig has room for fewer
    }
    rig_v2_expect_acknowledged(v2, channel.id, LIMIT_SESSION_ANSWERS_HELD, 1);
    stratum_release(rig->stratum, 1, rig->now);
    rig_v2_expect_acknowledged(v2, channel.id, LIMIT_SESSION_ANSWERS_HELD, 1);
    rig_v2_free(v2);
    rig_free(rig);
}
