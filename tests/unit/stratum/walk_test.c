// Tasks for all miners of a site that is too large for one step of a walk.
#include "stratum/feeds/feeds.h"
#include "stratum/jobs/jobs.h"
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig_feed.h"

#define PROXIES  5
#define CHANNELS 830 // so a step ends within a connection
#define MINERS   (PROXIES * CHANNELS + 1)

struct site {
    struct rig *rig;
    struct rig_feed pools[2];
    struct channel_id ids[MINERS];
    struct rig_miner last; // speaks Stratum V1
};

static int set_up(void **state)
{
    static struct site site;
    struct rig *rig = site.rig = rig_new("regtest");
    rig->config.sessions_per_address_max = MINERS;
    rig->config.difficulty_fixed = 1e-7;
    rig->is_work_left = rig->has_one_commitment = true;
    rig_start(rig);
    for (size_t i = 0; i < PROXIES; i++) {
        struct rig_v2 *proxy = rig_v2_open(rig, "proxy", 0);
        for (size_t j = 0; j < CHANNELS; j++) {
            rig_v2_request(proxy, V2_OPEN_STANDARD_CHANNEL, RIG_ADDRESS);
            site.ids[i * CHANNELS + j] = rig->authorized_channel;
        }
        rig_v2_free(proxy);
    }
    site.last = rig_miner_open(rig, "test/1");
    site.ids[MINERS - 1] = rig->authorized_channel;
    for (size_t i = 0; i < 2; i++)
        rig_feed_open(&site.pools[i], rig, 12);
    *state = &site;
    return 0;
}

static int tear_down(void **state)
{
    struct site *site = *state;
    for (size_t i = 0; i < 2; i++)
        stratum_feed_close(site->rig->stratum, site->pools[i].feed, site->rig->now);
    rig_free(site->rig);
    return 0;
}

static struct channel *channel_at(const struct site *site, size_t i)
{
    return engine_channel(site->rig->stratum, site->ids[i]);
}

// Runs the ticks that are due. None may do much.
static void finish(struct rig *rig)
{
    while (mono_is_due(stratum_next_deadline(rig->stratum), rig->now)) {
        struct stratum_totals before = rig_totals(rig);
        rig_pass_ms(rig, 0);
        assert_true(before.sessions - rig_totals(rig).sessions <= STRATUM_MINERS_PER_TURN);
        assert_true(rig_totals(rig).jobs_sent - before.jobs_sent <= 2 * STRATUM_MINERS_PER_TURN);
    }
}

static void assert_all_get_work_of(const struct site *site, const struct stratum_feed *feed)
{
    finish(site->rig);
    for (size_t i = 0; i < MINERS; i++)
        assert_ptr_equal(channel_at(site, i)->jobs.items[0].job->work, feed->work);
}

static struct stratum_feed *assign_all(const struct site *site)
{
    for (size_t i = 0; i < MINERS; i++)
        stratum_feed_assign(site->rig->stratum, site->ids[i], site->pools[0].feed, site->rig->now);
    return site->pools[0].feed;
}

static void count_line(void *count, const struct stratum_session_line *)
{
    ++*(size_t *)count;
}

UNIT_TEST(walk_goes_on_after_miners_that_it_has_passed_leave, set_up, tear_down)
{
    struct site *site = *state;
    struct rig *rig = site->rig;
    struct stratum_walk walk = {};
    size_t count = 0;
    assert_false(stratum_next_lines(rig->stratum, &walk, rig->now, count_line, &count));
    assert_int_equal(count, STRATUM_LINES_AT_ONCE);
    stratum_disconnect(rig->stratum, channel_at(site, 0)->session->channel.id, rig->now);
    stratum_disconnect(rig->stratum, site->ids[count - 1], rig->now);
    for (int again = 0; again < 2; again++)
        assert_true(stratum_next_lines(rig->stratum, &walk, rig->now, count_line, &count));
    assert_int_equal(count, MINERS);
}

UNIT_TEST(job_ahead_of_the_walk_is_clean_and_a_second_block_reaches_all, set_up, tear_down)
{
    struct site *site = *state;
    struct rig *rig = site->rig;
    rig_work(rig, 0x22, true);
    assert_false(channel_at(site, MINERS - 1)->is_offered);
    engine_enter(rig->stratum, rig->now);
    assign_job(channel_at(site, MINERS - 1), false);
    engine_leave(rig->stratum);
    assert_non_null(strstr(rig_take(rig, site->last.session), ",true]"));
    rig_work(rig, 0x33, true);
    assert_all_get_work_of(site, rig->stratum->own);
    assert_false(stratum_owes_clean_jobs(rig->stratum));
}

UNIT_TEST(upgrade_during_the_walk_leaves_no_miner_on_the_old_block, set_up, tear_down)
{
    struct site *site = *state;
    struct rig *rig = site->rig;
    rig_work(rig, 0x22, true);
    rig_pass_on(rig, nullptr);
    assert_all_get_work_of(site, rig->stratum->own);
    assert_non_null(strstr(rig_take(rig, site->last.session), ",true]"));
}

UNIT_TEST(rates_are_lowered_in_steps_and_stay_low_during_the_next_count, set_up, tear_down)
{
    struct site *site = *state;
    struct rig *rig = site->rig;
    double wanted = channel_at(site, 0)->vardiff.rate_wanted;
    for (int round = 0; round < 3; round++) {
        if (round == 2)
            rig_pass_on(rig, nullptr);
        rig->stratum->config.shares_per_second_max = 500;
        balance_begin(rig->stratum);
        assert_int_equal(channel_at(site, 0)->vardiff.rate_wanted < wanted, round > 0);
        finish(rig);
        double sum = 0;
        for (size_t i = 0; i < MINERS; i++)
            sum += channel_at(site, i)->vardiff.rate_wanted;
        assert_in_range(sum, 499, 500);
    }
}

UNIT_TEST(split_begins_in_steps_but_before_each_job, set_up, tear_down)
{
    struct site *site = *state;
    struct rig *rig = site->rig;
    struct stratum_feed *feed = assign_all(site);
    struct channel *last = channel_at(site, MINERS - 1);
    stratum_set_split(rig->stratum, 100, rig->now); // The pool has no work yet.
    assert_ptr_equal(last->feed, feed);
    engine_enter(rig->stratum, rig->now);
    assign_job(last, false);
    engine_leave(rig->stratum);
    assert_ptr_equal(last->feed, rig->stratum->own);
    rig_feed_work(&site->pools[0], 0x33, true);
    assert_true(stratum_owes_clean_jobs(rig->stratum));
    assert_all_get_work_of(site, feed);
}

UNIT_TEST(miners_of_a_closed_feed_show_the_next_one_at_once_and_follow_in_steps, set_up, tear_down)
{
    struct site *site = *state;
    struct rig *rig = site->rig;
    struct stratum_feed *old = assign_all(site), *next = site->pools[1].feed;
    rig_feed_work(&site->pools[1], 0x33, true);
    assert_int_equal(stratum_feed_move(rig->stratum, old, next, SIZE_MAX, rig->now), MINERS);
    stratum_feed_close(rig->stratum, old, rig->now);
    rig_feed_open(&site->pools[0], rig, 12);
    assert_int_equal(rig_totals(rig).jobs_sent, MINERS);
    assert_int_equal(stratum_feed_view(next, rig->now).miners, MINERS);
    assert_ptr_equal(rig_view(rig, site->last.session).feed, next);
    assert_all_get_work_of(site, next);
    stratum_feed_move(rig->stratum, next, nullptr, SIZE_MAX, rig->now);
    assert_null(rig_view(rig, site->last.session).feed);
    assert_all_get_work_of(site, rig->stratum->own);
}

UNIT_TEST(miners_of_a_feed_are_disconnected_in_steps, set_up, tear_down)
{
    struct site *site = *state;
    struct rig *rig = site->rig;
    struct stratum_feed *feed = assign_all(site);
    stratum_feed_disconnect(rig->stratum, feed, rig->now);
    assert_int_equal(stratum_feed_view(feed, rig->now).miners, 0);
    assert_non_null(rig_view(rig, site->last.session).feed); // so it gets no new login
    finish(rig);
    assert_int_equal(rig_totals(rig).sessions, 0);
}

UNIT_TEST(miners_that_no_pool_suits_are_refused_in_steps, set_up, tear_down)
{
    struct site *site = *state;
    struct rig *rig = site->rig;
    char reason[] = "pool leaves 2";
    stratum_hold(rig->stratum, "no daemon", rig->now);
    stratum_feed_refuse(rig->stratum, assign_all(site),
                        &(struct stratum_mismatch){STRATUM_LACKS_ROOM, 0, reason}, rig->now);
    reason[0] = '\0';
    assert_int_equal(rig_totals(rig).sessions, MINERS);
    finish(rig);
    assert_non_null(strstr(rig_take(rig, site->last.session), "pool leaves 2"));
}

UNIT_TEST(demand_of_a_large_feed_comes_from_the_regular_walk, set_up, tear_down)
{
    struct site *site = *state;
    struct rig *rig = site->rig;
    const struct stratum_feed *feed = assign_all(site);
    channel_at(site, MINERS - 1)->wishes.min = 64;
    for (int round = 0; round <= 2; round++) {
        struct stratum_demand demand = stratum_feed_demand(feed, rig->now);
        assert_in_range(demand.difficulty_here / 1e-7, MINERS - 1, MINERS);
        assert_int_equal(demand.needs.difficulty_min, round < 2 ? 0 : 64);
        balance_begin(rig->stratum);
        finish(rig);
    }
}

UNIT_TEST(proxy_is_drained_in_parts_and_keeps_that_reason_if_it_hangs_up, set_up, tear_down)
{
    struct site *site = *state;
    struct rig *rig = site->rig;
    stratum_disconnected(rig->stratum, channel_at(site, CHANNELS)->session->id, rig->now);
    stratum_send_away(rig->stratum, "drained", rig->now);
    assert_int_equal(rig_totals(rig).sessions, MINERS);
    stratum_disconnected(rig->stratum, channel_at(site, 0)->session->id, rig->now);
    finish(rig);
    assert_int_equal(rig->closed_count, MINERS);
    assert_int_equal(rig_totals(rig).closes[STRATUM_CLOSE_DISCONNECTED], 1);
    assert_int_equal(rig_totals(rig).closes[STRATUM_CLOSE_DRAINED], PROXIES);
}

UNIT_TEST(ban_closes_the_miners_of_an_address_in_steps, set_up, tear_down)
{
    struct site *site = *state;
    struct rig *rig = site->rig;
    const struct ip address = channel_at(site, 0)->session->peer.ip;
    assert_in_range(stratum_ban(rig->stratum, &address, 1000, rig->now), PROXIES, PROXIES + 1);
    assert_true(rig->closed_count <= STRATUM_MINERS_PER_TURN);
    finish(rig);
    assert_true(rig->closed_count >= PROXIES * CHANNELS);
}

UNIT_TEST(ban_reaches_the_last_miner_later_and_spares_those_after_its_end, set_up, tear_down)
{
    struct site *site = *state;
    struct rig *rig = site->rig;
    const struct ip address = {IP_V4, {192, 0, 2, 99}};
    uint64_t early = rig_connect(rig, "192.0.2.99");
    assert_int_equal(stratum_ban(rig->stratum, &address, 1000, rig->now), 1);
    rig_assert_open(rig, early);
    stratum_unban(rig->stratum, &address, rig->now);
    uint64_t late = rig_connect(rig, "192.0.2.99");
    finish(rig);
    rig_assert_closed(rig, early, STRATUM_CLOSE_OPERATOR);
    rig_assert_open(rig, late);
    stratum_ban(rig->stratum, &address, 1000, rig->now);
    rig_pass_on(rig, nullptr);
    assert_null(engine_session(rig->stratum, late));
    assert_int_equal(rig_totals(rig).sessions, MINERS);
}

UNIT_TEST(smaller_room_leaves_one_miner_for_each_space, set_up, tear_down)
{
    struct site *site = *state;
    struct rig *rig = site->rig;
    struct stratum_feed *feed = assign_all(site);
    rig_feed_work(&site->pools[0], 0x33, true);
    assert_all_get_work_of(site, feed);
    stratum_disconnect(rig->stratum, site->ids[MINERS - 1], rig->now);
    site->pools[0].extranonce_size = 4;
    rig_feed_work(&site->pools[0], 0x44, true);
    finish(rig);
    assert_int_equal(feed->miners->count, 256);
    const struct channel *gone = feed->miners->items[7];
    stratum_feed_assign(rig->stratum, gone->id, nullptr, rig->now);
    for (size_t i = 0; i < MINERS - 1; i++) {
        const struct channel *channel = channel_at(site, i);
        assert_int_equal(stratum_feed_has_space(rig->stratum, feed, channel->id),
                         channel->assigned == feed || channel->number[3] == gone->number[3]);
    }
}
