// The guests of a public node in each limit that they share with the owner's miners.
#include <stdio.h>
#include <string.h>
#include "stratum/engine.h"
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig_v2.h"

#define ROUTER    "192.0.2.1" // all miners come through it
#define SLOW_USER "rltc1qw508d6qejxtdg4y5r3zarvary0c5xw7k693xs3.w"

enum side { OWNER, GUEST };

static struct rig *start(struct rig *rig, uint32_t places)
{
    rig->config.sessions_max = places;
    rig_start(rig);
    return rig;
}

static enum stratum_refusal try_as(struct rig *rig, enum side side)
{
    uint64_t session;
    rig->is_guest = side == GUEST;
    return rig_try_connect(rig, ROUTER, &session);
}

static struct rig_miner log_in(struct rig *rig, enum side side)
{
    rig->is_guest = side == GUEST;
    struct rig_miner miner = {.rig = rig, .session = rig_connect(rig, ROUTER)};
    bool is_slow = rig->config.chain->pow == POW_SCRYPT;
    rig_miner_begin(&miner, "test/1", is_slow ? SLOW_USER : RIG_ADDRESS, nullptr);
    return miner;
}

UNIT_TEST(guests_get_half_and_idle_ones_give_way_first)
{
    struct rig *rig = start(rig_new("regtest"), 4);
    struct rig_miner working = log_in(rig, GUEST);
    uint64_t idle = log_in(rig, GUEST).session;
    rig_miner_share(&working);
    rig_pass_on(rig, nullptr);
    assert_int_equal(try_as(rig, GUEST), STRATUM_REFUSED_FULL);
    for (int i = 0; i < 3; i++)
        log_in(rig, OWNER);
    rig_assert_closed(rig, idle, STRATUM_CLOSE_GAVE_WAY);
    rig_assert_open(rig, working.session);
    log_in(rig, OWNER);
    rig_assert_closed(rig, working.session, STRATUM_CLOSE_GAVE_WAY);
    assert_int_equal(rig_totals(rig).refusing, STRATUM_CONNECTED);
    assert_int_equal(try_as(rig, OWNER), STRATUM_REFUSED_FULL);
    assert_int_equal(rig_totals(rig).refusing, STRATUM_REFUSED_FULL);
    rig_free(rig);
}

UNIT_TEST(new_guest_replaces_only_one_that_never_mines)
{
    struct rig *rig = start(rig_new("regtest"), 4);
    struct rig_miner working = log_in(rig, GUEST);
    uint64_t idle = log_in(rig, GUEST).session;
    rig_miner_share(&working);
    rig_pass_ms(rig, 120000);
    assert_int_equal(try_as(rig, GUEST), STRATUM_CONNECTED);
    rig_assert_closed(rig, idle, STRATUM_CLOSE_GAVE_WAY);
    assert_int_equal(try_as(rig, GUEST), STRATUM_REFUSED_FULL);
    rig_free(rig);
}

UNIT_TEST(guests_use_up_no_limit_of_the_address_or_the_rate)
{
    for (int is_rate = 0; is_rate < 2; is_rate++) {
        struct rig *rig = rig_new("regtest");
        *(is_rate ? &rig->config.connections_burst : &rig->config.sessions_per_address_max) = 4;
        start(rig, 100);
        for (int i = 0; i < (is_rate ? 2 : 4); i++)
            assert_int_equal(try_as(rig, GUEST), STRATUM_CONNECTED);
        assert_int_equal(try_as(rig, GUEST),
                         is_rate ? STRATUM_REFUSED_RATE : STRATUM_REFUSED_ADDRESS);
        for (int i = 0; i < 4; i++)
            assert_int_equal(try_as(rig, OWNER), STRATUM_CONNECTED);
        rig_free(rig);
    }
}

UNIT_TEST(ban_of_a_guest_spares_the_owner_at_the_same_address)
{
    struct rig *rig = rig_started();
    struct ip router;
    assert_true(ip_parse(ROUTER, &router));
    uint64_t guest = log_in(rig, GUEST).session;
    for (int i = 0; i < 50; i++)
        rig_send(rig, guest, "{\"id\":4,\"method\":\"mining.submit\",\"params\":[]}");
    rig_pass_on(rig, nullptr);
    assert_int_equal(try_as(rig, GUEST), STRATUM_REFUSED_BANNED);
    assert_int_equal(try_as(rig, OWNER), STRATUM_CONNECTED);
    assert_true(stratum_unban(rig->stratum, &router, rig->now));
    assert_int_equal(try_as(rig, GUEST), STRATUM_CONNECTED);
    stratum_ban(rig->stratum, &router, 1000, rig->now);
    assert_int_equal(try_as(rig, GUEST), STRATUM_REFUSED_BANNED);
    rig_free(rig);
}

UNIT_TEST(lost_session_of_the_owner_outlasts_those_of_guests)
{
    struct rig *rig = rig_started();
    struct rig_miner lost = log_in(rig, OWNER);
    stratum_disconnected(rig->stratum, lost.session, rig->now);
    for (int i = 0; i < 1030; i++)
        stratum_disconnected(rig->stratum, log_in(rig, GUEST).session, rig->now);
    rig->is_guest = false;
    struct rig_miner back = {.rig = rig, .session = rig_connect(rig, ROUTER)};
    rig_miner_begin(&back, "test/1", RIG_ADDRESS, lost.name);
    assert_true(rig_view(rig, back.session).is_resumed);
    rig_free(rig);
}

static uint64_t submit_slow(struct rig *rig, enum side side)
{
    struct rig_miner miner = log_in(rig, side);
    rig_miner_submit(&miner, &(struct rig_solution){.time = miner.job.time});
    return miner.session;
}

UNIT_TEST(guests_wait_once_half_of_the_hashes_are_pending)
{
    struct rig *rig = rig_new("litecoin-regtest");
    rig->config.hashes_pending_max = 4;
    start(rig, 100);
    submit_slow(rig, GUEST);
    submit_slow(rig, GUEST);
    uint64_t waiting = submit_slow(rig, GUEST);
    submit_slow(rig, OWNER);
    assert_false(rig_tap(rig, submit_slow(rig, OWNER))->is_paused);
    for (size_t i = 0; i < 3; i++) {
        assert_true(rig_tap(rig, waiting)->is_paused);
        stratum_hashed(rig->stratum, rig->hash_tokens[i], &(struct hash256){}, rig->now);
    }
    assert_int_equal(rig->hashes_wanted, 5);
    rig_free(rig);
}

UNIT_TEST(owner_gets_a_new_block_before_faster_guests)
{
    struct rig *rig = rig_started();
    rig->worker_rate = 1e15;
    for (int i = 0; i < STRATUM_JOBS_PER_TURN; i++)
        log_in(rig, GUEST);
    rig->worker_rate = 1;
    uint64_t owner = log_in(rig, OWNER).session;
    rig->is_work_left = true;
    rig_work(rig, 9, true);
    assert_int_equal(rig_count(rig_take(rig, owner), "mining.notify"), 1);
    rig_free(rig);
}

UNIT_TEST(guests_do_not_raise_the_difficulty_of_the_owner)
{
    struct rig *rig = rig_new("regtest");
    rig->config.shares_per_second_max = 1;
    start(rig, 100);
    const struct channel *owner =
        engine_channel(rig->stratum, stratum_v1_channel(log_in(rig, OWNER).session));
    double wanted = owner->vardiff.rate_wanted;
    for (int i = 0; i < 20; i++)
        log_in(rig, GUEST);
    rig_pass_ms(rig, HOUSEKEEPING_MS);
    assert_true(owner->vardiff.rate_wanted == wanted);
    rig_free(rig);
}

// The peer port looks only at the first 16 bytes.
UNIT_TEST(guest_gets_no_handshake)
{
    struct rig *rig = rig_started();
    const char hello[V2_NOISE_HELLO_SIZE] = "{\"id\":1,\"method\":";
    rig->is_guest = rig->are_handshakes_late = true;
    rig_send_bytes(rig, rig_connect(rig, ROUTER), hello, sizeof(hello));
    assert_memory_not_equal(rig->hello, hello, sizeof(hello));
    rig_free(rig);
}

static void count_by_side(void *context, const struct stratum_refused_device *device)
{
    ((int *)context)[device->is_guest ? GUEST : OWNER]++;
}

UNIT_TEST(refused_miner_of_the_owner_stays_listed)
{
    struct rig *rig = rig_started();
    int counts[2] = {};
    char line[100];
    for (int i = 0; i < 40; i++) {
        rig->is_guest = i > 0;
        snprintf(line, sizeof(line),
                 "{\"id\":2,\"method\":\"mining.authorize\",\"params\":[\"u%d\"]}", i);
        rig_send(rig, rig_connect(rig, ROUTER), line);
    }
    stratum_each_refused(rig->stratum, count_by_side, counts);
    assert_true(counts[OWNER] == 1 && counts[GUEST] == STRATUM_REFUSED_MAX - 1);
    rig_free(rig);
}

static void submit_grains(struct rig *rig, enum side side, int count)
{
    struct rig_miner miner = log_in(rig, side);
    for (int i = 0; i < count; i++) {
        rig_miner_share(&miner);
        rig->shares_count = 0; // the rig has room for fewer
    }
}

UNIT_TEST(guests_get_half_of_the_answers_that_wait_for_the_disk)
{
    struct rig *rig = rig_new("regtest");
    rig->config.difficulty_fixed = 1e-9;
    rig->grain_target = rig_target(rig, 1e-9);
    rig->next_sequence = 1;
    start(rig, 1000);
    for (int i = 0; i < 32768 / LIMIT_SESSION_ANSWERS_HELD; i++)
        submit_grains(rig, GUEST, LIMIT_SESSION_ANSWERS_HELD);
    assert_int_equal(rig_totals(rig).answers_unsaved, 0);
    submit_grains(rig, GUEST, 1);
    assert_int_equal(rig_totals(rig).answers_unsaved, 1);
    submit_grains(rig, OWNER, 1);
    assert_int_equal(rig->stratum->answers.order.count, 32769);
    rig_free(rig);
}

UNIT_TEST(channels_of_customers_get_half_and_give_way)
{
    struct rig *rig = start(rig_new("regtest"), 6);
    rig->is_guest = rig->is_customer = true;
    struct rig_v2 *proxy = rig_v2_open(rig, "proxy", 0);
    for (int i = 0; i < 3; i++)
        rig_v2_channel(proxy, V2_OPEN_STANDARD_CHANNEL, RIG_ADDRESS);
    rig->now.mono.ms += 121000; // Its own connection has now been idle long enough to give way.
    rig_v2_expect_refused(proxy, V2_OPEN_STANDARD_CHANNEL, RIG_ADDRESS, "too-many-channels");
    rig_pass_on(rig, nullptr);
    assert_int_equal(rig_totals(rig).sessions_of_guests, 3);
    rig->is_customer = false;
    for (int i = 0; i < 3; i++)
        log_in(rig, OWNER);
    rig_assert_open(rig, proxy->session);
    log_in(rig, OWNER);
    rig_assert_closed(rig, proxy->session, STRATUM_CLOSE_GAVE_WAY);
    assert_int_equal(rig_totals(rig).sessions_of_guests, 0);
    rig_v2_free(proxy);
    rig_free(rig);
}

UNIT_TEST(customer_is_told_each_new_fee_once)
{
    struct rig *rig = start(rig_new("regtest"), 4);
    uint64_t guest = log_in(rig, GUEST).session;
    rig->is_customer = true;
    uint64_t customer = log_in(rig, GUEST).session;
    for (uint8_t i = 0; i < 4; i++) {
        rig_pass_on(rig, nullptr);
        stratum_set_fee(rig->stratum, &(struct stratum_fee){.percent = 2 + i / 2});
        rig_work(rig, 10 + i, true);
        assert_int_equal(rig_count(rig_take(rig, customer), "client.show_message"), i % 2 == 0);
        assert_int_equal(rig_count(rig_take(rig, guest), "client.show_message"), 0);
    }
    rig_free(rig);
}
