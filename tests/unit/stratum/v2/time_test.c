// Header times of Stratum V2. Clients discard a share whose time is before that of the channel's
// last SetNewPrevHash; rig_v2_apply asserts that no job begins earlier.
#include <stdlib.h>
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig_v2.h"

#define STANDARD V2_OPEN_STANDARD_CHANNEL
#define EXTENDED V2_OPEN_EXTENDED_CHANNEL
#define NUMBER   1e-7 // the fixed difficulty of rig_calm

static const enum v2_message_type types[] = {STANDARD, EXTENDED};

static uint32_t clock_of(const struct rig *rig)
{
    return (uint32_t)(rig->now.wall.ms / 1000);
}

// Work for the block that all tests mine on.
static void set_work(struct rig *rig, uint32_t time, uint32_t bits)
{
    static const uint8_t prefix[200] = {[RIG_SCRIPT_SIG_AT] = 20};
    const struct stratum_work work = {.prev = {{0x22}},
                                      .height = 800000,
                                      .version = rig->version,
                                      .bits = bits,
                                      .time = time,
                                      .min_time = time - 3600,
                                      .prefix = prefix,
                                      .prefix_size = sizeof(prefix)};
    stratum_set_work(rig->stratum, &work, rig->now);
}

static void set_work_at(struct rig *rig, uint32_t time)
{
    set_work(rig, time, 0x1d00ffff);
}

static void assert_mines(struct rig_v2 *v2, struct rig_v2_channel *channel)
{
    struct v2_message share = rig_v2_mine(channel, NUMBER);
    rig_v2_send(v2, &share);
    rig_v2_expect_acknowledged(v2, channel->id, share.submit.sequence_number, 1);
}

// The work after a link has the time of its template.
UNIT_TEST(job_after_a_link_is_not_earlier_than_the_first_one)
{
    for (size_t i = 0; i < 2; i++) {
        struct rig *rig = rig_calm();
        uint32_t template_time = clock_of(rig);
        set_work_at(rig, template_time);
        rig_pass_ms(rig, 4000);
        struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
        struct rig_v2_channel channel = rig_v2_channel(v2, types[i], RIG_ADDRESS);
        set_work_at(rig, template_time);
        rig_v2_read_job(v2, &channel, false);
        assert_int_equal(channel.time, template_time + 4);
        assert_mines(v2, &channel);
        rig_v2_free(v2);
        rig_free(rig);
    }
}

// The empty job of a new block has the node's time, the full job the daemon's. A node whose clock
// is hours ahead must not pass that time on: the block would be refused.
UNIT_TEST(daemon_with_a_clock_behind_the_node_loses_no_share)
{
    for (size_t i = 0; i < 2; i++) {
        struct rig *rig = rig_calm();
        struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
        struct rig_v2_channel channel = rig_v2_channel(v2, types[i], RIG_ADDRESS);
        set_work_at(rig, clock_of(rig));
        rig_v2_read_job(v2, &channel, true);
        set_work_at(rig, clock_of(rig) - 90);
        rig_v2_read_job(v2, &channel, false);
        assert_int_equal(channel.time, clock_of(rig));
        assert_mines(v2, &channel);
        set_work_at(rig, clock_of(rig) - 3 * 3600);
        rig_v2_read_job(v2, &channel, true);
        assert_int_equal(channel.time, clock_of(rig) - 3 * 3600);
        assert_mines(v2, &channel);
        rig_v2_free(v2);
        rig_free(rig);
    }
}

UNIT_TEST(job_of_a_group_suits_the_channel_that_joined_last)
{
    struct rig *rig = rig_calm();
    uint32_t template_time = clock_of(rig);
    set_work_at(rig, template_time);
    struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
    struct rig_v2_channel channels[3];
    for (size_t i = 0; i < 3; i++) {
        channels[i] = rig_v2_channel(v2, EXTENDED, RIG_ADDRESS);
        rig_pass_ms(rig, 5000);
    }
    // The job of a group is made for its largest miner.
    assert_mines(v2, &channels[1]);
    set_work_at(rig, template_time);
    const struct v2_message *job = rig_v2_expect(v2, V2_NEW_EXTENDED_JOB);
    assert_int_equal(job->new_extended_job.channel_id, channels[0].group);
    for (size_t i = 0; i < 3; i++)
        rig_v2_apply(&channels[i], job);
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(channels[i].time, template_time + 10);
        assert_mines(v2, &channels[i]);
    }
    rig_v2_free(v2);
    rig_free(rig);
}

// Some firmware begins each job at the same extranonce.
UNIT_TEST(refreshed_job_differs_from_one_with_a_raised_time)
{
    struct rig *rig = rig_calm();
    rig->has_one_commitment = true;
    uint32_t first = clock_of(rig);
    set_work_at(rig, first);
    struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
    struct rig_v2_channel channel = rig_v2_channel(v2, EXTENDED, RIG_ADDRESS);
    set_work_at(rig, first - 100);
    rig_v2_read_job(v2, &channel, false);
    rig_run_ms(rig, rig->config.refresh_ms);
    rig_v2_read_job(v2, &channel, false);
    assert_int_equal(channel.time, first + 2 * 41); // all three jobs have the same content
    rig_v2_free(v2);
    rig_free(rig);
}

// On testnet4 the limit of the time and the bits change within a block.
UNIT_TEST(job_that_needs_other_header_fields_begins_anew)
{
    struct rig *rig = rig_calm();
    set_work_at(rig, clock_of(rig));
    struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
    struct rig_v2_channel channel = rig_v2_channel(v2, EXTENDED, RIG_ADDRESS);
    rig->time_max = clock_of(rig) - 1;
    set_work_at(rig, clock_of(rig) - 5);
    rig_v2_read_job(v2, &channel, true);
    assert_mines(v2, &channel);
    set_work(rig, clock_of(rig) - 5, 0x1c00ffff);
    rig_v2_read_job(v2, &channel, true);
    assert_int_equal(channel.bits, 0x1c00ffff);
    assert_mines(v2, &channel);
    rig_v2_free(v2);
    rig_free(rig);
}
