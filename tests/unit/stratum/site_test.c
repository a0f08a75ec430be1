// Many miners at one node: the engine spreads its work for them over turns (see also walk_test.c).
// The linker counts the estimates of hashrates and the items that are sorted by comparisons.
#include <stdio.h>
#include <stdlib.h>
#include "stratum/feeds/feeds.h"
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig_feed.h"
#include "tests/unit/stratum/rig_v2.h"

#define MINERS (2 * STRATUM_MINERS_PER_TURN + 50)

typedef int comparison(const void *a, const void *b);
// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
double __real_vardiff_estimate(const struct vardiff *vardiff, struct mono_time now);
double __wrap_vardiff_estimate(const struct vardiff *vardiff, struct mono_time now);
void __real_qsort(void *items, size_t count, size_t size, comparison *compare);
void __wrap_qsort(void *items, size_t count, size_t size, comparison *compare);

static struct work_done {
    size_t estimates, sorted;
} *work_done(void)
{
    static struct work_done done;
    return &done;
}

double __wrap_vardiff_estimate(const struct vardiff *vardiff, struct mono_time now)
{
    work_done()->estimates++;
    return __real_vardiff_estimate(vardiff, now);
}

void __wrap_qsort(void *items, size_t count, size_t size, comparison *compare)
{
    work_done()->sorted += count;
    __real_qsort(items, count, size, compare);
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

// The hashrates are spread over many powers of two, in another order than the sessions.
static double hashrate_of(size_t i)
{
    double rank = (double)(1 + i * 37 % MINERS);
    return 100 * rank * rank * rank;
}

static struct rig *site_new(const char *chain, uint64_t sessions[MINERS])
{
    struct rig *rig = rig_new(chain);
    rig->grain_target = rig_target(rig, 1e12);
    rig_start(rig);
    rig_work(rig, 0x11, true);
    for (size_t i = 0; i < MINERS; i++) {
        rig->worker_rate = hashrate_of(i);
        sessions[i] = rig_miner_open(rig, "test/1").session;
    }
    return rig;
}

static bool is_due(const struct rig *rig)
{
    return stratum_next_deadline(rig->stratum).ms <= rig->now.mono.ms;
}

UNIT_TEST(new_block_orders_all_miners_without_comparing_them)
{
    uint64_t sessions[MINERS];
    double hashrates[MINERS]; // in the order of the jobs
    struct rig *rig = site_new("regtest", sessions);
    uint32_t first_job = rig->stratum->next_job;
    *work_done() = (struct work_done){};
    rig_work(rig, 0x22, true);
    assert_int_equal(work_done()->sorted, 0);
    for (size_t i = 0; i < MINERS; i++) {
        const struct channel *channel =
            engine_channel(rig->stratum, stratum_v1_channel(sessions[i]));
        assert_in_range(channel->jobs.items[0].id - first_job, 0, MINERS - 1);
        hashrates[channel->jobs.items[0].id - first_job] = channel_hashrate(channel);
    }
    for (size_t i = 1; i < MINERS; i++)
        assert_true(hashrates[i] <= hashrates[i - 1]);
    assert_true(hashrates[0] > 1e6 * hashrates[MINERS - 1]);
    rig_free(rig);
}

UNIT_TEST(new_block_at_a_large_site_takes_no_more_turns_and_few_writes)
{
    enum { PROXIES = 8, CHANNELS = 2 * STRATUM_JOBS_PER_TURN * STRATUM_OFFER_TURNS };
    struct rig_v2 *proxies[PROXIES];
    struct rig *rig = rig_new("regtest");
    rig->grain_target = rig_target(rig, 1e12);
    rig->config.sessions_max = rig->config.sessions_per_address_max = CHANNELS + PROXIES;
    rig->is_work_left = true;
    rig_start(rig);
    rig_work(rig, 0x11, true);
    for (size_t i = 0; i < PROXIES; i++)
        proxies[i] = rig_v2_open(rig, "proxy", 0);
    for (size_t i = 0; i < CHANNELS; i++) { // neighbours by hashrate are at different proxies
        rig->worker_rate = 1e9 * (double)(i + 1);
        rig_v2_channel(proxies[i % PROXIES], V2_OPEN_STANDARD_CHANNEL, RIG_ADDRESS);
    }
    size_t turns = 1, sends = rig->sends;
    uint64_t jobs = rig_totals(rig).jobs_sent;
    for (rig_work(rig, 0x22, true); stratum_owes_clean_jobs(rig->stratum); turns++)
        rig_pass_ms(rig, 0);
    assert_int_equal(rig_totals(rig).jobs_sent - jobs, CHANNELS);
    assert_int_equal(turns, STRATUM_OFFER_TURNS);
    assert_in_range(rig->sends - sends, STRATUM_OFFER_TURNS, 2 * STRATUM_OFFER_TURNS);
    for (size_t i = 0; i < PROXIES; i++)
        rig_v2_free(proxies[i]);
    rig_free(rig);
}

UNIT_TEST(jobs_that_are_due_together_take_several_ticks)
{
    uint64_t sessions[MINERS];
    struct rig *rig = site_new("regtest", sessions);
    size_t ticks = 1;
    rig_pass_ms(rig, rig->config.refresh_ms);
    assert_int_equal(rig_totals(rig).jobs_sent, MINERS + STRATUM_MINERS_PER_TURN);
    for (; is_due(rig); ticks++)
        rig_pass_ms(rig, 0);
    assert_int_equal(ticks, 3);
    assert_int_equal(rig_totals(rig).jobs_sent, 2 * MINERS);
    rig_free(rig);
}

UNIT_TEST(silent_connections_close_in_several_ticks)
{
    struct rig *rig = rig_started();
    rig_work(rig, 0x11, true);
    for (size_t i = 0; i < MINERS; i++)
        rig_connect(rig, "192.0.2.1");
    rig_pass_ms(rig, rig->config.first_line_ms);
    assert_int_equal(rig_totals(rig).sessions, MINERS - STRATUM_MINERS_PER_TURN);
    rig_run_ms(rig, 1);
    assert_int_equal(rig_totals(rig).sessions, 0);
    rig_free(rig);
}

UNIT_TEST(miners_are_sent_away_in_several_ticks_and_later_ones_stay)
{
    uint64_t sessions[MINERS];
    struct rig *rig = site_new("regtest", sessions);
    stratum_send_away(rig->stratum, "drained", rig->now);
    assert_int_equal(rig_totals(rig).sessions_authorized, MINERS - STRATUM_CLOSES_PER_TURN);
    rig->is_work_left = true;
    rig_work(rig, 0x22, true);
    uint64_t later = rig_miner_open(rig, "test/1").session;
    while (is_due(rig))
        rig_pass_ms(rig, 0);
    for (size_t i = 0; i < MINERS; i++) {
        assert_int_equal(rig_count(rig_take(rig, sessions[i]), "client.reconnect"), 1);
        rig_assert_closed(rig, sessions[i], STRATUM_CLOSE_DRAINED);
    }
    rig_assert_open(rig, later);
    assert_int_equal(rig_totals(rig).sessions_authorized, 1);
    rig_free(rig);
}

UNIT_TEST(pause_during_a_drain_leaves_no_miner_without_its_request_to_reconnect)
{
    uint64_t sessions[MINERS];
    struct rig *rig = site_new("regtest", sessions);
    stratum_send_away(rig->stratum, "drained", rig->now);
    stratum_pause(rig->stratum, "drained", rig->now);
    while (is_due(rig))
        rig_pass_ms(rig, 0);
    for (size_t i = 0; i < MINERS; i++) {
        assert_int_equal(rig_count(rig_take(rig, sessions[i]), "client.reconnect"), 1);
        rig_assert_closed(rig, sessions[i], STRATUM_CLOSE_DRAINED);
    }
    rig_work(rig, 0x22, true);
    uint64_t later = rig_miner_open(rig, "test/1").session;
    stratum_pause(rig->stratum, "no daemon", rig->now);
    rig_assert_closed(rig, later, STRATUM_CLOSE_PAUSED);
    rig_free(rig);
}

static double wanted_rates(const struct rig *rig, const uint64_t sessions[MINERS])
{
    double sum = 0;
    for (size_t i = 0; i < MINERS; i++)
        sum += engine_channel(rig->stratum, stratum_v1_channel(sessions[i]))->vardiff.rate_wanted;
    return sum;
}

UNIT_TEST(limit_of_shares_grows_with_the_limit_of_miners)
{
    uint64_t sessions[MINERS];
    struct rig *rig = site_new("regtest", sessions);
    // Ten shares a second of each miner, as from forty times as many at the default.
    struct stratum_limits limits = {.sessions_max = 4096, .shares_per_minute = 600};
    stratum_set_limits(rig->stratum, &limits);
    balance_begin(rig->stratum);
    assert_in_range(wanted_rates(rig, sessions), 1990, 2000);
    limits.sessions_max = 40 * MINERS;
    stratum_set_limits(rig->stratum, &limits);
    balance_begin(rig->stratum);
    assert_int_equal(wanted_rates(rig, sessions), 10 * MINERS);
    *work_done() = (struct work_done){};
    balance_begin(rig->stratum);
    assert_int_equal(work_done()->estimates, MINERS); // below the limit, one walk is enough
    rig->stratum->config.shares_per_second_max = 100;
    balance_begin(rig->stratum);
    assert_in_range(wanted_rates(rig, sessions), 98, 100);
    rig_free(rig);
}

UNIT_TEST(limit_of_slow_hashes_follows_the_cores)
{
    struct rig *rig = rig_new("litecoin");
    rig_start(rig);
    const struct {
        uint32_t threads, miners, shares;
    } rows[] = {{1, 100000, 2500}, {4, 100000, 10000}, {12, 100000, 25000}, {12, 4096, 2000}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        rig->stratum->config.hash_threads = rows[i].threads;
        stratum_set_limits(rig->stratum, &(struct stratum_limits){.sessions_max = rows[i].miners});
        assert_int_equal(rig->stratum->config.shares_per_second_max, rows[i].shares);
    }
    rig_free(rig);
}

// A walk over the sessions would read this pointer, and end the test.
UNIT_TEST(totals_and_resuming_read_no_other_session)
{
    struct rig *rig = rig_started();
    rig_work(rig, 0x11, true);
    uint64_t other = rig_miner_open(rig, "test/1").session;
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    struct session *kept = engine_session(rig->stratum, other);
    assert_ptr_equal(rig->stratum->slots[0], kept);
    rig->stratum->slots[0] = (struct session *)(uintptr_t)64;
    for (int i = 0; i < 2; i++) {
        struct rig_miner again = {.rig = rig, .session = rig_connect(rig, "192.0.2.1")};
        rig_miner_begin(&again, "test/1", RIG_ADDRESS ".rig", miner.name);
        rig_assert_closed(rig, miner.session, STRATUM_CLOSE_RESUMED);
        assert_int_equal(rig_totals(rig).sessions_authorized, 2);
        miner = again;
    }
    rig->stratum->slots[0] = kept;
    rig_pass_on(rig, nullptr);
    assert_int_equal(rig_totals(rig).sessions_authorized, 2);
    struct rig_miner again = {.rig = rig, .session = rig_connect(rig, "192.0.2.1")};
    rig_miner_begin(&again, "test/1", RIG_ADDRESS ".rig", miner.name);
    rig_assert_closed(rig, miner.session, STRATUM_CLOSE_RESUMED);
    rig_free(rig);
}

static const struct job *job_of(const struct rig_miner *miner)
{
    return engine_session(miner->rig->stratum, miner->session)->channel.jobs.items[0].job;
}

UNIT_TEST(miners_of_an_address_share_their_job_also_after_an_upgrade)
{
    struct rig *rig = rig_calm();
    rig->has_one_commitment = true;
    rig->session_lost = rig_miner_open(rig, "test/1").session;
    struct rig_miner other = {.rig = rig, .session = rig_connect(rig, "192.0.2.1")};
    rig_miner_begin(&other, "test/1", RIG_OTHER_ADDRESS, nullptr);
    struct rig_miner first = rig_miner_open(rig, "test/1"), second = rig_miner_open(rig, "test/1");
    for (int upgrades = 0; upgrades < 3; upgrades++) {
        assert_ptr_equal(job_of(&first), job_of(&second));
        assert_int_equal(job_of(&first)->refs, 3);
        assert_int_equal(job_of(&other)->refs, 1);
        assert_non_null(strstr(rig_miner_share(&second), "\"result\":true"));
        assert_non_null(strstr(rig_miner_share(&other), "\"result\":true"));
        rig_pass_on(rig, nullptr);
    }
    rig_free(rig);
}

// Commitments are equal for solo jobs, so each other difference has to separate jobs, too.
UNIT_TEST(jobs_that_differ_in_any_value_are_not_shared)
{
    static const uint8_t prefixes[2][100] = {{1}, {2}};
    struct job wanted[] = {{.refs = 0},
                           {.refs = 0},
                           {.refs = 0},
                           {.is_early = true},
                           {.is_complete = true},
                           {.payee.payout.size = 22},
                           {.payee.aux.size = 22},
                           {.commitment.surge_shift = 1},
                           {.commitment.share_info_hash.bytes[31] = 1},
                           {.commitment.grain_target = {{1}}},
                           {.commitment.link_target = {{1}}},
                           {.commitment.grain_shift = 1},
                           {.commitment.is_solo = true},
                           {.commitment.is_fast = true},
                           {.commitment.time_max = 1},
                           {.commitment.tag = 1}};
    enum { COUNT = sizeof(wanted) / sizeof(wanted[0]) };
    struct job *held[2 * COUNT];
    struct rig *rig = rig_calm();
    for (size_t i = 0; i < 2 * COUNT; i++) {
        struct bytes_view prefix = {prefixes[i % 2], i % COUNT < 2 ? sizeof(prefixes[0]) : 0};
        wanted[i % COUNT].work = rig->stratum->own->work;
        held[i] = job_hold(&wanted[i % COUNT], prefix, &rig->stratum->secret);
        assert_int_equal(held[i]->refs, 1 + i / COUNT);
    }
    for (size_t i = 0; i < 2 * COUNT; i++)
        engine_release_job(rig->stratum, held[i]);
    assert_int_equal(rig->stratum->own->work->jobs_count, 0);
    rig_free(rig);
}

// An event handler can replace the work while a job of it is being made.
UNIT_TEST(replaced_work_keeps_its_jobs_without_a_table_and_can_get_further_ones)
{
    enum { COUNT = 100 };
    struct job *held[2 * COUNT];
    struct rig *rig = rig_calm();
    struct workbase *old = rig->stratum->own->work;
    for (size_t i = 0; i < 2 * COUNT; i++) {
        if (i == COUNT) {
            rig_work(rig, 2, true);
            assert_null(old->jobs);
            assert_in_range(rig->stratum->own->work->chains_count, COUNT + 1, 2 * COUNT);
        }
        const struct job wanted = {.work = old, .commitment.tag = i % COUNT};
        held[i] = job_hold(&wanted, (struct bytes_view){}, &rig->stratum->secret);
    }
    for (size_t i = 0; i < COUNT; i++)
        engine_release_job(rig->stratum, held[i]);
    assert_int_equal(old->jobs_count, COUNT);
    for (size_t i = COUNT; i < 2 * COUNT; i++)
        engine_release_job(rig->stratum, held[i]);
    assert_int_equal(rig->stratum->totals.works, 1);
    rig_free(rig);
}

UNIT_TEST(miner_leaves_a_feed_without_a_search)
{
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool;
    uint64_t sessions[3];
    rig_feed_open(&pool, rig, 8);
    rig_feed_work(&pool, 0x33, true);
    for (size_t i = 0; i < 3; i++) {
        struct rig_miner miner = rig_miner_open(rig, "test/1");
        rig_feed_assign(&miner, &pool);
        sessions[i] = miner.session;
    }
    stratum_disconnected(rig->stratum, sessions[0], rig->now);
    assert_int_equal(pool.feed->miners->count, 2);
    for (size_t i = 1; i < 3; i++) {
        const struct channel *channel =
            engine_channel(rig->stratum, stratum_v1_channel(sessions[i]));
        assert_ptr_equal(pool.feed->miners->items[channel->feed_index], channel);
        assert_true(channel->feed_index < 2);
    }
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    rig_free(rig);
}

static struct rig_v2 *open_proxy(struct rig *rig)
{
    struct rig_v2 *proxy = rig_v2_open(rig, "proxy", 0);
    for (size_t i = 0; i < STRATUM_MINERS_PER_TURN; i++)
        rig_v2_channel(proxy, V2_OPEN_EXTENDED_CHANNEL, RIG_ADDRESS);
    return proxy;
}

UNIT_TEST(proxies_that_leave_together_close_in_several_ticks)
{
    struct rig *rig = rig_calm();
    struct rig_v2 *proxies[] = {open_proxy(rig), open_proxy(rig), open_proxy(rig)};
    for (size_t i = 0; i < 3; i++) {
        stratum_disconnected(rig->stratum, proxies[i]->session, rig->now);
        rig_v2_free(proxies[i]);
    }
    for (size_t i = 1; i <= 3; i++) {
        assert_int_equal(rig_totals(rig).sessions, (3 - i) * STRATUM_MINERS_PER_TURN);
        assert_int_equal(rig_totals(rig).closes[STRATUM_CLOSE_DISCONNECTED], i);
        assert_int_equal(is_due(rig), i < 3);
        rig_pass_ms(rig, 0);
    }
    rig_free(rig);
}

UNIT_TEST(member_on_another_feed_costs_its_group_no_walk_for_each_job)
{
    struct rig *rig = rig_with_fall_back();
    struct rig_feed pool;
    struct rig_v2 *proxy = open_proxy(rig);
    rig_feed_open(&pool, rig, 12);
    stratum_feed_assign(rig->stratum, rig->authorized_channel, pool.feed, rig->now);
    uint64_t jobs = rig_totals(rig).jobs_sent;
    *work_done() = (struct work_done){};
    rig_work(rig, 0x22, true);
    assert_int_equal(rig_totals(rig).jobs_sent - jobs, STRATUM_MINERS_PER_TURN - 1);
    assert_true(work_done()->estimates < 4 * STRATUM_MINERS_PER_TURN);
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    rig_v2_free(proxy);
    rig_free(rig);
}

UNIT_TEST(block_of_another_pool_visits_only_its_miners_and_comes_first)
{
    uint64_t sessions[MINERS];
    struct rig *rig = site_new("regtest", sessions);
    struct rig_feed pool;
    rig_feed_open(&pool, rig, 12);
    stratum_feed_assign(rig->stratum, stratum_v1_channel(sessions[0]), pool.feed, rig->now);
    rig_take(rig, sessions[0]); // the smallest miner
    uint64_t jobs = rig_totals(rig).jobs_sent;
    rig->is_work_left = true;
    rig_work(rig, 0x11, false);
    *work_done() = (struct work_done){};
    rig_feed_work(&pool, 0x33, true);
    assert_true(work_done()->estimates < 4 * STRATUM_JOBS_PER_TURN);
    assert_int_equal(rig_count(rig_take(rig, sessions[0]), "mining.notify"), 1);
    assert_false(stratum_owes_clean_jobs(rig->stratum));
    while (is_due(rig))
        rig_pass_ms(rig, 0);
    assert_int_equal(rig_totals(rig).jobs_sent - jobs, MINERS);
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
    rig_free(rig);
}

// The share of an earlier job gets its root from the coinbase again, as a block does.
UNIT_TEST(standard_channels_get_the_roots_of_their_own_coinbases)
{
    enum { CHANNELS = ROOTS_MAX + 3 };
    struct rig *rig = rig_calm();
    struct rig_v2 *proxy = rig_v2_open(rig, "proxy", 0);
    struct rig_v2_channel channels[CHANNELS];
    rig->has_one_commitment = true;
    for (size_t i = 0; i < CHANNELS; i++)
        channels[i] = rig_v2_channel(proxy, V2_OPEN_STANDARD_CHANNEL, RIG_ADDRESS);
    rig_work_sized(rig, 0x22, true, 400, 12);
    for (size_t i = 0; i < CHANNELS; i++)
        rig_v2_read_job(proxy, &channels[i], true);
    assert_memory_not_equal(channels[0].root, channels[1].root, sizeof(channels[0].root));
    rig_work(rig, 0x22, false);
    for (size_t i = 0; i < CHANNELS; i++) {
        struct v2_message share = rig_v2_mine(&channels[i], 1.01e-7);
        rig_v2_send(proxy, &share);
    }
    assert_int_equal(rig_totals(rig).shares[STRATUM_ACCEPTED], CHANNELS);
    rig_v2_free(proxy);
    rig_free(rig);
}
