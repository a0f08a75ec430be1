// Several channels of Stratum V2 on one connection: limits, groups, and the end of single ones.
#include <math.h>
#include <stdlib.h>
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig_v2.h"

#define STANDARD V2_OPEN_STANDARD_CHANNEL
#define EXTENDED V2_OPEN_EXTENDED_CHANNEL
#define NUMBER   1e-7 // the fixed difficulty of rig_calm

struct scene {
    struct rig *rig;
    struct rig_v2 *v2;
    struct rig_v2_channel first;
    struct rig_v2_channel second;
};

// A connection with two channels.
static struct scene open_pair(struct rig *rig, enum v2_message_type first,
                              enum v2_message_type second)
{
    struct scene scene = {.rig = rig, .v2 = rig_v2_open(rig, "proxy", 0)};
    scene.first = rig_v2_channel(scene.v2, first, RIG_ADDRESS ".a");
    scene.second = rig_v2_channel(scene.v2, second, RIG_ADDRESS ".b");
    return scene;
}

static void free_scene(struct scene *scene)
{
    rig_v2_free(scene->v2);
    rig_free(scene->rig);
}

static void expect_closed(struct rig_v2 *v2, uint32_t channel, const char *reason)
{
    const struct v2_channel_reason *close = &rig_v2_expect(v2, V2_CLOSE_CHANNEL)->channel_reason;
    assert_int_equal(close->channel_id, channel);
    assert_int_equal(close->reason_code.size, strlen(reason));
    assert_memory_equal(close->reason_code.data, reason, strlen(reason));
}

static void send_share(struct scene *scene, struct rig_v2_channel *channel)
{
    struct v2_message share = rig_v2_mine(channel, NUMBER);
    rig_v2_send(scene->v2, &share);
    rig_v2_expect_acknowledged(scene->v2, channel->id, share.submit.sequence_number, 1);
}

// The id of the last miner that is reported.
static void pick_last(void *context, const struct stratum_session_line *session)
{
    struct channel_id *last = context;
    *last = session->channel;
}

static struct channel_id last_channel(const struct rig *rig)
{
    struct channel_id last = {};
    stratum_each_line(rig->stratum, rig->now, pick_last, &last);
    return last;
}

UNIT_TEST(channels_of_a_connection_are_miners_of_their_own)
{
    struct rig *rig = rig_calm();
    struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
    struct rig_v2_channel first = rig_v2_channel(v2, STANDARD, RIG_ADDRESS ".a");
    struct rig_v2_channel second = rig_v2_channel(v2, EXTENDED, RIG_OTHER_ADDRESS ".b");
    assert_int_equal(rig->authorized_count, 2);
    assert_int_equal(rig_totals(rig).sessions, 2);
    assert_int_equal(rig_totals(rig).sessions_authorized, 2);
    struct v2_message share = rig_v2_mine(&second, 2e-6);
    rig_v2_send(v2, &share);
    rig_v2_expect_acknowledged(v2, second.id, 0, 1);
    assert_string_equal(rig->shares[0].user, RIG_OTHER_ADDRESS ".b");
    struct v2_message close = {.type = V2_CLOSE_CHANNEL, .channel_reason.channel_id = first.id};
    rig_v2_send(v2, &close);
    assert_int_equal(rig->closed_count, 1);
    assert_int_equal(rig_totals(rig).sessions, 1);
    rig_work(rig, 0x22, true);
    rig_v2_read_job(v2, &second, true);
    rig_v2_expect_nothing(v2);
    share = rig_v2_mine(&first, NUMBER);
    rig_v2_expect_rejected(v2, &share, "invalid-channel-id");
    rig_v2_free(v2);
    rig_free(rig);
}

UNIT_TEST(connection_has_at_most_1024_channels)
{
    struct rig *rig = rig_calm();
    struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
    // Proxies open all at once, and some leave the pool if one is refused.
    for (int i = 0; i < 1024; i++)
        rig_v2_channel(v2, STANDARD, RIG_ADDRESS);
    rig_v2_expect_refused(v2, STANDARD, RIG_ADDRESS, "too-many-channels");
    rig_work(rig, 0x22, true);
    for (int i = 0; i < 1024; i++) {
        rig_v2_expect(v2, V2_NEW_JOB);
        rig_v2_expect(v2, V2_SET_NEW_PREV_HASH);
    }
    rig_v2_free(v2);
    rig_free(rig);
}

// A proxy with many miners of one owner receives each coinbase once.
UNIT_TEST(channels_with_one_payout_share_their_jobs)
{
    struct rig *rig = rig_calm();
    struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
    struct rig_v2_channel first = rig_v2_channel(v2, EXTENDED, RIG_ADDRESS ".a");
    struct rig_v2_channel second = rig_v2_channel(v2, EXTENDED, RIG_ADDRESS ".b");
    struct rig_v2_channel stranger = rig_v2_channel(v2, EXTENDED, RIG_OTHER_ADDRESS);
    struct rig_v2_channel standard = rig_v2_channel(v2, STANDARD, RIG_ADDRESS);
    assert_int_equal(first.group, second.group);
    assert_int_not_equal(first.group, stranger.group);
    assert_int_not_equal(first.group, standard.group);
    for (int round = 0; round < 2; round++) {
        size_t asked = rig->commitments_count;
        rig_work(rig, 0x22, round == 0);
        size_t for_group = 0;
        const struct v2_message *message;
        while ((message = rig_v2_next(v2)) != nullptr) {
            assert_int_not_equal(message->type, V2_SET_TARGET);
            for_group += message->type == V2_NEW_EXTENDED_JOB &&
                         message->new_extended_job.channel_id == first.group;
            rig_v2_apply(&first, message);
            rig_v2_apply(&second, message);
        }
        assert_int_equal(for_group, 1);
        assert_int_equal(rig->commitments_count - asked, 3);
        struct v2_message share = rig_v2_mine(&first, 2e-6);
        rig_v2_send(v2, &share);
        rig_v2_expect_acknowledged(v2, first.id, share.submit.sequence_number, 1);
        share = rig_v2_mine(&second, 2e-6);
        rig_v2_send(v2, &share);
        rig_v2_expect_acknowledged(v2, second.id, share.submit.sequence_number, 1);
    }
    assert_int_equal(rig->shares_count, 4);
    assert_string_equal(rig->shares[3].user, RIG_ADDRESS ".b");
    rig_v2_free(v2);
    rig_free(rig);
}

UNIT_TEST(channel_of_a_group_number_closes_all_members)
{
    struct scene scene = open_pair(rig_calm(), EXTENDED, EXTENDED);
    struct rig_v2_channel other = rig_v2_channel(scene.v2, STANDARD, RIG_ADDRESS);
    struct v2_message close = {.type = V2_CLOSE_CHANNEL,
                               .channel_reason.channel_id = scene.first.group};
    rig_v2_send(scene.v2, &close);
    assert_int_equal(rig_totals(scene.rig).sessions, 1);
    send_share(&scene, &other);
    free_scene(&scene);
}

UNIT_TEST(proxy_stays_connected_while_its_miners_are_off)
{
    struct rig *rig = rig_calm();
    struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
    for (int day = 0; day < 2; day++) {
        rig_run_ms(rig, 12 * 3600000);
        struct rig_v2_channel channel = rig_v2_channel(v2, EXTENDED, RIG_ADDRESS);
        rig_run_ms(rig, rig->config.idle_ms - 1);
        while (rig_v2_next(v2) != nullptr)
            continue;
        struct v2_message close = {.type = V2_CLOSE_CHANNEL,
                                   .channel_reason.channel_id = channel.id};
        rig_v2_send(v2, &close);
    }
    rig_v2_channel(v2, EXTENDED, RIG_ADDRESS);
    rig_run_ms(rig, rig->config.idle_ms);
    rig_assert_closed(rig, v2->session, STRATUM_CLOSE_IDLE); // a silent miner
    rig_v2_free(v2);
    rig_free(rig);
}

UNIT_TEST(operator_disconnects_one_miner_of_several)
{
    struct scene scene = open_pair(rig_calm(), STANDARD, STANDARD);
    assert_true(stratum_disconnect(scene.rig->stratum, last_channel(scene.rig), scene.rig->now));
    expect_closed(scene.v2, scene.second.id, "disconnected by the operator");
    assert_int_equal(scene.rig->closed_count, 1);
    send_share(&scene, &scene.first);
    assert_true(stratum_disconnect(scene.rig->stratum, last_channel(scene.rig), scene.rig->now));
    rig_assert_closed(scene.rig, scene.v2->session, STRATUM_CLOSE_OPERATOR);
    free_scene(&scene);
}

// One faulty miner must not stop the others behind its proxy.
UNIT_TEST(miner_with_only_invalid_shares_loses_its_channel)
{
    struct rig *rig = rig_new("regtest");
    rig->config.difficulty_fixed = NUMBER;
    rig->config.refresh_ms = 3600000;
    rig_start(rig);
    struct scene scene = open_pair(rig, STANDARD, STANDARD);
    struct v2_message bad = rig_v2_mine(&scene.second, NUMBER);
    const struct v2_message *message;
    size_t closes = 0;
    bad.submit.job_id += 1000;
    for (int i = 0; i <= 180; i += 20) {
        rig_v2_send(scene.v2, &bad);
        while ((message = rig_v2_next(scene.v2)) != nullptr) {
            assert_int_not_equal(message->type, V2_RECONNECT);
            closes += message->type == V2_CLOSE_CHANNEL;
        }
        rig_pass_ms(rig, 20000);
    }
    assert_int_equal(closes, 1);
    rig_assert_open(rig, scene.v2->session);
    send_share(&scene, &scene.first);
    free_scene(&scene);
}

static unsigned solo_percent_of_share(struct scene *scene, struct rig_v2_channel *channel)
{
    for (const struct v2_message *message; (message = rig_v2_next(scene->v2)) != nullptr;) {
        rig_v2_apply(&scene->first, message);
        rig_v2_apply(&scene->second, message);
    }
    send_share(scene, channel);
    const struct rig *rig = scene->rig;
    assert_true(rig->judged.solo_percent == 0 || rig->refused.is_solo);
    return rig->judged.solo_percent;
}

UNIT_TEST(growing_coinbase_makes_only_extended_channels_mine_solo_until_it_shrinks)
{
    for (int is_group = 0; is_group < 2; is_group++) {
        struct rig *rig = rig_calm();
        struct scene scene = {.rig = rig, .v2 = rig_v2_open(rig, "bitaxe", 0)};
        scene.first = rig_v2_channel(scene.v2, is_group ? EXTENDED : STANDARD, RIG_ADDRESS);
        scene.second = rig_v2_channel(scene.v2, EXTENDED, RIG_ADDRESS);
        rig_work_sized(rig, 0x22, true, 8000, 3);
        assert_int_equal(solo_percent_of_share(&scene, &scene.first), is_group ? 100 : 0);
        assert_int_equal(solo_percent_of_share(&scene, &scene.second), 100);
        rig_work_sized(rig, 0x33, true, 1000, 3);
        rig_run_ms(rig, 160000);
        assert_int_equal(solo_percent_of_share(&scene, &scene.first), 0);
        assert_int_equal(solo_percent_of_share(&scene, &scene.second), 0);
        free_scene(&scene);
    }
}

static void apply_all(struct scene *scene)
{
    for (const struct v2_message *message; (message = rig_v2_next(scene->v2)) != nullptr;) {
        if (message->type == V2_SUBMIT_SUCCESS)
            continue;
        rig_v2_apply(&scene->first, message);
        rig_v2_apply(&scene->second, message);
    }
}

static bool mines_solo(struct scene *scene, struct rig_v2_channel *channel)
{
    struct v2_message share = rig_v2_mine(channel, NUMBER);
    size_t count = scene->rig->shares_count;
    rig_v2_send(scene->v2, &share);
    assert_int_equal(scene->rig->shares_count, count + 1);
    return scene->rig->shares[count].commitment.is_solo;
}

UNIT_TEST(control_is_only_for_the_silent_member_of_a_group)
{
    struct rig *rig = rig_calm();
    rig->prefix_size = 2000;
    rig->network_target = rig_target(rig, NUMBER);
    rig_work(rig, 0x22, true);
    struct scene scene = open_pair(rig, EXTENDED, EXTENDED);
    send_share(&scene, &scene.first);
    rig_run_ms(rig, 31000);
    rig_work(rig, 0x33, true);
    apply_all(&scene);
    assert_false(mines_solo(&scene, &scene.first));
    assert_true(mines_solo(&scene, &scene.second));
    rig_run_ms(rig, 100);
    apply_all(&scene);
    assert_false(mines_solo(&scene, &scene.second));
    free_scene(&scene);
}

UNIT_TEST(job_of_a_group_suits_its_largest_miner)
{
    struct rig *rig = rig_started();
    rig->grain_target = rig_target(rig, 1000);
    struct scene scene = open_pair(rig, EXTENDED, EXTENDED);
    struct v2_message update = {.type = V2_UPDATE_CHANNEL,
                                .update_channel = {.channel_id = scene.first.id,
                                                   .nominal_hash_rate = 1e9,
                                                   .maximum_target = u256_max()}};
    rig_v2_send(scene.v2, &update);
    assert_true(rig->asked_hashrate > 5e8);
    size_t asked = rig->commitments_count;
    update.update_channel.channel_id = scene.second.id;
    update.update_channel.nominal_hash_rate = 1e3;
    rig_v2_send(scene.v2, &update);
    assert_true(rig->commitments_count > asked);
    assert_true(rig->asked_hashrate > 5e8);
    free_scene(&scene);
}

static void pick_reason(void *context, const struct stratum_refused_device *device)
{
    struct stratum_refused_device *first = context;
    if (first->reason[0] == '\0')
        *first = *device;
}

static void expect_listed(const struct rig *rig, const char *reason)
{
    struct stratum_refused_device device = {.reason = ""};
    stratum_each_refused(rig->stratum, pick_reason, &device);
    assert_string_equal(device.reason, reason);
}

UNIT_TEST(channels_count_as_connections)
{
    struct rig *rig = rig_new("regtest");
    rig->config.difficulty_fixed = NUMBER;
    rig->config.sessions_per_address_max = 3;
    rig->config.sessions_max = 5;
    rig_start(rig);
    struct scene scene = open_pair(rig, STANDARD, STANDARD);
    assert_int_equal(rig_totals(rig).sessions_authorized, 2);
    rig_v2_channel(scene.v2, STANDARD, RIG_ADDRESS);
    rig_v2_expect_refused(scene.v2, STANDARD, RIG_ADDRESS, "too-many-channels");
    expect_listed(rig, "too many connections from this address");
    uint64_t session;
    assert_int_equal(rig_try_connect(rig, "192.0.2.1", &session), STRATUM_REFUSED_ADDRESS);
    struct v2_message close = {.type = V2_CLOSE_CHANNEL,
                               .channel_reason.channel_id = scene.first.id};
    rig_v2_send(scene.v2, &close);
    rig_v2_channel(scene.v2, STANDARD, RIG_ADDRESS);
    rig_connect(rig, "192.0.2.7");
    rig_connect(rig, "192.0.2.8");
    assert_int_equal(rig_try_connect(rig, "192.0.2.9", &session), STRATUM_REFUSED_FULL);
    stratum_disconnected(rig->stratum, scene.v2->session, rig->now);
    assert_int_equal(rig_totals(rig).sessions, 2);
    rig_connect(rig, "192.0.2.1");
    free_scene(&scene);
}

UNIT_TEST(proxy_keeps_its_place_on_a_full_node)
{
    struct rig *rig = rig_new("regtest");
    rig->config.sessions_max = 2;
    rig_start(rig);
    struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
    struct rig_v2_channel channel = rig_v2_channel(v2, EXTENDED, RIG_ADDRESS);
    struct v2_message close = {.type = V2_CLOSE_CHANNEL, .channel_reason.channel_id = channel.id};
    rig_connect(rig, "192.0.2.7");
    rig_v2_send(v2, &close);
    rig_v2_channel(v2, EXTENDED, RIG_ADDRESS);
    rig_v2_expect_refused(v2, EXTENDED, RIG_ADDRESS, "too-many-channels");
    rig_v2_free(v2);
    rig_free(rig);
}

// A channel costs log lines and a job, like a connection.
UNIT_TEST(channels_cannot_open_and_close_without_limit)
{
    struct rig *rig = rig_new("regtest");
    rig->config.sessions_per_address_max = 10;
    rig_start(rig);
    struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
    for (int i = 0; i < 20; i++) {
        struct rig_v2_channel channel = rig_v2_channel(v2, STANDARD, RIG_ADDRESS);
        struct v2_message close = {.type = V2_CLOSE_CHANNEL,
                                   .channel_reason.channel_id = channel.id};
        rig_v2_send(v2, &close);
    }
    rig_v2_expect_refused(v2, STANDARD, RIG_ADDRESS, "too-many-channels");
    rig_pass_ms(rig, 1000);
    rig_v2_channel(v2, STANDARD, RIG_ADDRESS);
    rig_v2_free(v2);
    rig_free(rig);
}

static struct scene open_thousand(struct rig *rig)
{
    struct scene scene = open_pair(rig, STANDARD, STANDARD);
    for (int i = 2; i < 1000; i++)
        rig_v2_channel(scene.v2, STANDARD, RIG_ADDRESS);
    return scene;
}

static void drain_queue(struct rig *rig, uint64_t session)
{
    uint64_t jobs = rig_totals(rig).jobs_sent;
    stratum_drained(rig->stratum, session, rig->now);
    assert_true(rig_totals(rig).jobs_sent - jobs <= STRATUM_JOBS_PER_TURN);
    while (mono_is_due(stratum_next_deadline(rig->stratum), rig->now))
        rig_pass_ms(rig, 0);
}

// A network that is slow for a moment must not end the connection of a large proxy.
UNIT_TEST(jobs_of_all_channels_go_out_in_parts)
{
    struct rig *rig = rig_calm();
    struct scene scene = open_thousand(rig);
    size_t jobs = 0;
    rig->is_stuck = true;
    rig_work(rig, 0x22, true);
    while (rig_tap(rig, scene.v2->session)->size > 0) {
        rig_assert_open(rig, scene.v2->session);
        while (rig_v2_next(scene.v2) != nullptr)
            jobs++;
        drain_queue(rig, scene.v2->session);
    }
    assert_int_equal(jobs, 2 * 1000);
    free_scene(&scene);
}

// A full queue holds back the jobs of all channels; the newest follow when it is empty.
UNIT_TEST(slow_proxy_receives_only_the_newest_jobs)
{
    struct rig *rig = rig_started();
    struct scene scene = open_thousand(rig);
    rig->queued = 1000;
    for (uint8_t i = 1; i <= 20; i++)
        rig_work(rig, 0x20 + i, true);
    size_t size = rig_tap(rig, scene.v2->session)->size;
    assert_true(size > 0 && size <= 200 * STRATUM_JOBS_PER_TURN);
    // Meanwhile, the channels need no time.
    rig_pass_ms(rig, 20000);
    for (size_t i = 0; i < 1000 / STRATUM_MINERS_PER_TURN; i++)
        rig_pass_ms(rig, 0);
    assert_true(stratum_next_deadline(rig->stratum).ms - rig->now.mono.ms >= 1000);
    rig->queued = 0;
    drain_queue(rig, scene.v2->session);
    assert_true(stratum_next_deadline(rig->stratum).ms != MONO_NEVER.ms);
    const struct v2_message *message;
    size_t newest = 0, others = 0;
    while ((message = rig_v2_next(scene.v2)) != nullptr) {
        if (message->type != V2_SET_NEW_PREV_HASH)
            continue;
        newest += message->set_new_prev_hash.prev_hash.bytes[0] == 0x34;
        others += message->set_new_prev_hash.prev_hash.bytes[0] != 0x34;
    }
    assert_true(others < 500);
    assert_int_equal(newest, 1000);
    free_scene(&scene);
}

UNIT_TEST(closed_channel_leaves_no_answers_behind)
{
    struct rig *rig = rig_calm();
    rig->next_sequence = 1;
    struct scene scene = open_pair(rig, STANDARD, STANDARD);
    struct v2_message shares[] = {rig_v2_mine(&scene.first, 2e-6),
                                  rig_v2_mine(&scene.second, 2e-6)};
    struct v2_message close = {.type = V2_CLOSE_CHANNEL,
                               .channel_reason.channel_id = scene.first.id};
    rig_v2_send(scene.v2, &shares[0]);
    rig_v2_send(scene.v2, &shares[1]);
    rig_v2_send(scene.v2, &close);
    rig_v2_expect_nothing(scene.v2);
    stratum_release(rig->stratum, 2, rig->now);
    rig_v2_expect_acknowledged(scene.v2, scene.second.id, 0, 1);
    rig_v2_expect_nothing(scene.v2);
    assert_int_equal(rig_totals(rig).answers_held, 0);
    free_scene(&scene);
}

#define SLOW_ADDRESS "rltc1qw508d6qejxtdg4y5r3zarvary0c5xw7k693xs3"

// Reading pauses for the whole connection, also if the channel of the pending hashes has closed.
UNIT_TEST(closed_channel_keeps_its_share_and_its_place)
{
    struct rig *rig = rig_new("litecoin-regtest");
    rig->config.hashes_pending_max = 1;
    rig->grain_target = u256_max();
    rig_start(rig);
    struct scene scene = {.rig = rig, .v2 = rig_v2_open(rig, "proxy", 0)};
    scene.first = rig_v2_channel(scene.v2, STANDARD, SLOW_ADDRESS);
    scene.second = rig_v2_channel(scene.v2, STANDARD, SLOW_ADDRESS);
    struct v2_message share = {.type = V2_SUBMIT_STANDARD,
                               .submit = {.channel_id = scene.first.id,
                                          .job_id = scene.first.job.new_job.job_id,
                                          .ntime = scene.first.time,
                                          .version = scene.first.job.new_job.version}};
    struct v2_message close = {.type = V2_CLOSE_CHANNEL,
                               .channel_reason.channel_id = scene.first.id};
    const struct hash256 hash = {};
    rig_v2_send(scene.v2, &share);
    assert_int_equal(rig_totals(rig).hashes_pending, 1);
    rig_v2_send(scene.v2, &close);
    assert_true(rig_tap(rig, scene.v2->session)->is_paused);
    stratum_hashed(rig->stratum, rig->hash_token, &hash, rig->now);
    assert_false(rig_tap(rig, scene.v2->session)->is_paused);
    rig_v2_expect_acknowledged(scene.v2, scene.first.id, 0, 1);
    assert_int_equal(rig_totals(rig).sessions, 1);
    share.submit.channel_id = scene.second.id;
    share.submit.job_id = scene.second.job.new_job.job_id;
    rig_v2_send(scene.v2, &share);
    close.channel_reason.channel_id = scene.second.id;
    stratum_disconnect(rig->stratum, last_channel(rig), rig->now);
    stratum_hashed(rig->stratum, rig->hash_token, &hash, rig->now);
    assert_int_equal(rig->shares_count, 2);
    assert_int_equal(rig_totals(rig).hashes_pending, 0);
    free_scene(&scene);
}

static void disconnect_last(struct rig *rig)
{
    rig->on_share = nullptr;
    stratum_disconnect(rig->stratum, last_channel(rig), rig->now);
}

static void replace_work(struct rig *rig)
{
    rig->on_share = nullptr;
    rig_work(rig, 0x33, true);
    disconnect_last(rig);
}

UNIT_TEST(channel_can_end_inside_its_own_share)
{
    struct rig *rig = rig_calm();
    struct scene scene = open_pair(rig, STANDARD, EXTENDED);
    struct v2_message share = rig_v2_mine(&scene.second, 2e-6);
    rig->on_share = replace_work;
    rig_v2_send(scene.v2, &share);
    assert_int_equal(rig_totals(rig).sessions, 1);
    rig_v2_read_job(scene.v2, &scene.first, true);
    rig_v2_expect(scene.v2, V2_NEW_EXTENDED_JOB);
    rig_v2_expect(scene.v2, V2_SET_NEW_PREV_HASH);
    expect_closed(scene.v2, scene.second.id, "disconnected by the operator");
    rig_v2_expect_nothing(scene.v2);
    share = rig_v2_mine(&scene.first, 2e-6);
    rig->on_share = disconnect_last;
    rig_v2_send(scene.v2, &share);
    rig_assert_closed(rig, scene.v2->session, STRATUM_CLOSE_OPERATOR);
    assert_int_equal(rig_totals(rig).sessions_parked, 0); // there is nothing to resume in V2
    free_scene(&scene);
}
