// Refused devices: the limits of their jobs, the remedy that they are told, and whether they change
// to their backup pool. Each model has the retry logic of one firmware.
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig_feed.h"

#define BITAXE_2_14  "bitaxe/BM1370/v2.14.2"
#define BITAXE_2_16  "bitaxe/BM1370/v2.16.0"
#define L3           "cgminer/4.9.0"
#define NERDQAXE     "NerdQAxe++/BM1370/v1.0.37"
#define TYPING_ERROR "bcrt1qw508d6qejxtdg4y5r3zarvary0c5xw7kygt081"
#define ATTEMPTS     3     // of ESP-Miner, before it changes the pool
#define FULL_BLOCK   12    // merkle branches
#define TOO_LARGE    34000 // bytes of a coinbase prefix
#define ROLLS        4     // REQUIRES_VERSION_ROLLING
#define CONFIGURE    "[\"version-rolling\"],{\"version-rolling.mask\":\"ffffffff\"}"

static struct rig *pool_of_version(uint8_t version, size_t prefix_size)
{
    struct rig *rig = rig_new("regtest");
    rig->config.pool_version = version;
    rig->config.difficulty_fixed = 1e-7;
    rig->prefix_size = prefix_size;
    rig_start(rig);
    return rig;
}

static struct rig *pool_with(size_t prefix_size)
{
    return pool_of_version(3, prefix_size);
}

// From 2.16 on, a Bitaxe limits only the bytes before the extranonce, which version 1 puts last.
static struct rig *pool_too_large_for(const char *agent)
{
    return pool_of_version(strcmp(agent, BITAXE_2_16) == 0 ? 1 : 3, TOO_LARGE);
}

static void copy_reason(void *context, const struct stratum_refused_device *device)
{
    *(const char **)context = device->reason;
}

static void assert_listed(const struct rig *rig, const char *text)
{
    const char *reason = "";
    stratum_each_refused(rig->stratum, copy_reason, &reason);
    if (strstr(reason, text) == nullptr)
        fail_msg("\"%s\" is not in \"%s\"", text, reason);
}

struct device {
    struct rig *rig;
    const char *agent;
    const char *user;
    uint64_t session;
    unsigned id;
};

// The firmware does not wait for answers, and each request arrives in a packet of its own.
static void request(struct device *device, const char *method, const char *params)
{
    char line[512];
    snprintf(line, sizeof(line), "{\"id\":%u,\"method\":\"mining.%s\",\"params\":[%s]}",
             ++device->id, method, params);
    rig_send(device->rig, device->session, line);
    rig_run_ms(device->rig, 20);
}

static void begin(struct device *device)
{
    device->session = rig_connect(device->rig, "192.0.2.7");
    device->id = 0;
}

static void subscribe(struct device *device)
{
    char params[128];
    snprintf(params, sizeof(params), "\"%s\"", device->agent);
    request(device, "subscribe", params);
}

static void authorize(struct device *device)
{
    char params[256];
    snprintf(params, sizeof(params), "\"%s\",\"x\"", device->user);
    request(device, "authorize", params);
}

static bool is_closed_soon(struct device *device)
{
    rig_run_ms(device->rig, 1000);
    return rig_tap(device->rig, device->session)->is_closed;
}

static bool has_job(const char *text)
{
    return strstr(text, "\"method\":\"mining.notify\"") != nullptr;
}

// ESP-Miner counts closed connections. Up to 2.15, an answer that is true, false or an error resets
// the count. Old versions suggest a difficulty without waiting.
static bool bitaxe_fails_over(struct device *device, const char *told)
{
    bool resets = strcmp(device->agent, BITAXE_2_16) != 0;
    unsigned failures = 0;
    for (unsigned i = 0; i < 2 * ATTEMPTS && failures < ATTEMPTS; i++) {
        begin(device);
        request(device, "configure", CONFIGURE);
        subscribe(device);
        authorize(device);
        request(device, "suggest_difficulty", "1000");
        if (!is_closed_soon(device))
            return false;
        const char *text = rig_take(device->rig, device->session);
        assert_non_null(strstr(text, told));
        if (resets && (strstr(text, "\"result\":true") != nullptr ||
                       strstr(text, "\"result\":false") != nullptr))
            failures = 0;
        failures++;
    }
    return failures == ATTEMPTS;
}

// From its backup pool it probes the first one each minute, for up to five seconds. Up to 2.15 it
// reads once, and returns for two words that the answer to mining.subscribe has, too. Later it
// returns for a result that no error precedes or accompanies.
static bool bitaxe_returns(struct device *device)
{
    rig_run_ms(device->rig, 60000);
    begin(device);
    subscribe(device);
    char *first = strdup(rig_take(device->rig, device->session));
    authorize(device);
    rig_run_ms(device->rig, 5000);
    const char *text = first[0] != '\0' ? first : rig_take(device->rig, device->session);
    bool returns =
        strcmp(device->agent, BITAXE_2_16) != 0
            ? strstr(text, "mining.notify") != nullptr
            : strstr(text, "\"result\"") != nullptr && strstr(text, "\"error\":[") == nullptr;
    free(first);
    stratum_disconnected(device->rig->stratum, device->session, device->rig->now);
    return returns;
}

UNIT_TEST(bitaxe_stays_and_mines_solo_while_the_coinbase_is_too_large)
{
    static const char *const agents[] = {BITAXE_2_14, "bitaxe/BM1370/v2.15.0", BITAXE_2_16};
    for (size_t i = 0; i < sizeof(agents) / sizeof(agents[0]); i++) {
        struct device device = {pool_too_large_for(agents[i]), agents[i], RIG_ADDRESS, 0, 0};
        assert_true(bitaxe_returns(&device));
        assert_false(bitaxe_fails_over(&device, ""));
        assert_true(has_job(rig_take(device.rig, device.session)));
        assert_true(device.rig->asked_solo);
        assert_listed(device.rig, "Use Stratum V2 with a standard channel");
        assert_int_equal(device.rig->refused_count, 1);
        rig_free(device.rig);
    }
}

UNIT_TEST(bitaxe_that_mines_solo_by_choice_is_not_listed)
{
    struct device device = {pool_too_large_for(BITAXE_2_16), BITAXE_2_16, RIG_ADDRESS "+solo", 0,
                            0};
    assert_true(bitaxe_returns(&device));
    assert_false(bitaxe_fails_over(&device, ""));
    assert_true(has_job(rig_take(device.rig, device.session)));
    assert_int_equal(device.rig->refused_count, 0);
    rig_free(device.rig);
}

UNIT_TEST(bitaxe_fails_over_while_its_user_name_is_wrong)
{
    static const char *const agents[] = {BITAXE_2_14, BITAXE_2_16, "LuckyMiner/BM1366/1.2.0"};
    for (size_t i = 0; i < sizeof(agents) / sizeof(agents[0]); i++) {
        struct device device = {pool_with(200), agents[i], TYPING_ERROR, 0, 0};
        assert_true(bitaxe_fails_over(&device, "Invalid user name"));
        for (size_t minute = 0; minute < 5; minute++)
            assert_false(bitaxe_returns(&device));
        device.user = RIG_ADDRESS;
        assert_true(bitaxe_returns(&device));
        rig_free(device.rig);
    }
}

// The node loses its work, and no fall-back pool suits the miner.
static void refuse_while_mining(struct rig *rig, uint64_t session)
{
    const struct stratum_mismatch mismatch = {STRATUM_LACKS_ROOM, .reason = "pool leaves 2"};
    struct rig_feed pool;
    stratum_hold(rig->stratum, "no template", rig->now);
    rig_feed_open(&pool, rig, 2);
    rig_feed_assign(&(struct rig_miner){.rig = rig, .session = session}, &pool);
    stratum_feed_refuse(rig->stratum, pool.feed, &mismatch, rig->now);
    stratum_feed_close(rig->stratum, pool.feed, rig->now);
}

// Each refusal of a name doubles the time for which its connection stays open.
UNIT_TEST(miner_that_is_refused_after_its_login_is_closed_within_seconds)
{
    struct device device = {pool_with(200), "Antminer S19/x", RIG_ADDRESS, 0, 0};
    for (uint8_t block = 0x22; block < 0x2a; block += 2) {
        rig_work_sized(device.rig, block, true, 200, FULL_BLOCK);
        begin(&device);
        subscribe(&device);
        authorize(&device);
        assert_true(has_job(rig_take(device.rig, device.session)));
        refuse_while_mining(device.rig, device.session);
        rig_run_ms(device.rig, 3000);
        assert_true(is_closed_soon(&device));
    }
    rig_free(device.rig);
}

// The miner still has its job, and the engine does not pause the reading of a refused miner.
UNIT_TEST(slow_hashes_of_a_refused_miner_are_bounded)
{
    struct rig *rig = rig_new("litecoin-regtest");
    rig->config.hashes_pending_max = 2;
    rig_start(rig);
    struct rig_miner miner = {.rig = rig, .session = rig_connect(rig, "192.0.2.7")};
    rig_miner_begin(&miner, "Antminer S19/x", "rltc1qw508d6qejxtdg4y5r3zarvary0c5xw7k693xs3",
                    nullptr);
    refuse_while_mining(rig, miner.session);
    for (uint32_t nonce = 0; nonce < 5; nonce++)
        rig_miner_submit(&miner, &(struct rig_solution){.time = miner.job.time, .nonce = nonce});
    assert_int_equal(rig->hashes_wanted, 2);
    assert_int_equal(rig_totals(rig).shares[STRATUM_BUSY], 3);
    rig_free(rig);
}

// NerdQAxe connects every ten seconds. Each line of JSON makes it leave its backup pool, and it
// goes there only after thirty seconds.
static bool nerdqaxe_fails_over(struct device *device, const char *told)
{
    unsigned silent = 0;
    for (unsigned i = 0; i < 20; i++) {
        begin(device);
        subscribe(device);
        request(device, "configure", CONFIGURE);
        authorize(device);
        request(device, "suggest_difficulty", "1000");
        if (!is_closed_soon(device))
            return false;
        const char *text = rig_take(device->rig, device->session);
        assert_non_null(strstr(text, told));
        silent = strchr(text, '{') == nullptr ? silent + 1 : 0;
        rig_run_ms(device->rig, 10000);
    }
    return silent >= 19;
}

UNIT_TEST(nerdqaxe_fails_over_while_it_is_refused)
{
    static const char *const agents[] = {NERDQAXE, "Q1370/BM1370/v1.0.38", "Q1373/BM1373/v1.1"};
    for (size_t i = 0; i < sizeof(agents) / sizeof(agents[0]); i++) {
        struct device device = {pool_with(3000), agents[i], TYPING_ERROR, 0, 0};
        assert_true(nerdqaxe_fails_over(&device, "Invalid user name"));
        device.user = RIG_ADDRESS;
        assert_false(nerdqaxe_fails_over(&device, ""));
        assert_true(has_job(rig_take(device.rig, device.session)));
        assert_true(device.rig->refused.is_solo);
        assert_int_equal(device.rig->refused.coinbase_max, 2250);
        rig_free(device.rig);
    }
}

UNIT_TEST(client_that_waits_for_each_answer_receives_it)
{
    struct device device = {pool_with(3000), NERDQAXE, TYPING_ERROR, 0, 0};
    begin(&device);
    subscribe(&device);
    assert_false(is_closed_soon(&device));
    assert_non_null(strstr(rig_take(device.rig, device.session), "{\"id\":1,\"result\":[["));
    authorize(&device);
    assert_non_null(strstr(rig_take(device.rig, device.session), "{\"id\":2,\"result\":false"));
    device.user = RIG_ADDRESS "+solo";
    begin(&device);
    subscribe(&device);
    rig_run_ms(device.rig, 500);
    assert_non_null(strstr(rig_take(device.rig, device.session), "{\"id\":1,\"result\":[["));
    authorize(&device);
    assert_true(has_job(rig_take(device.rig, device.session)));
    rig_free(device.rig);
}

static void send_at_once(struct device *device, const char *method, const char *params)
{
    char line[512];
    snprintf(line, sizeof(line), "{\"id\":%u,\"method\":\"mining.%s\",\"params\":[\"%s\"]}",
             ++device->id, method, params);
    rig_send(device->rig, device->session, line);
}

static void assert_served_without_delay(struct device *device)
{
    begin(device);
    send_at_once(device, "subscribe", device->agent);
    assert_non_null(strstr(rig_take(device->rig, device->session), "{\"id\":1,\"result\":[["));
    send_at_once(device, "authorize", device->user);
    const char *text = rig_take(device->rig, device->session);
    assert_ptr_equal(strstr(text, "{\"id\":2,\"result\":true"), text);
    assert_true(has_job(text));
}

UNIT_TEST(login_that_can_be_served_waits_for_nothing)
{
    static const char *const agents[] = {BITAXE_2_14, NERDQAXE, L3, "newminer/1.0"};
    struct rig *rig = pool_with(200);
    for (size_t i = 0; i < sizeof(agents) / sizeof(agents[0]); i++)
        assert_served_without_delay(&(struct device){rig, agents[i], RIG_ADDRESS, 0, 0});
    // Beside a refused Bitaxe, only firmware of its kind has to log in before it gets an answer.
    assert_true(bitaxe_fails_over(&(struct device){rig, BITAXE_2_14, TYPING_ERROR, 0, 0}, ""));
    assert_served_without_delay(&(struct device){rig, L3, RIG_ADDRESS, 0, 0});
    struct device device = {rig, BITAXE_2_14, RIG_ADDRESS, 0, 0};
    begin(&device);
    send_at_once(&device, "subscribe", device.agent);
    send_at_once(&device, "authorize", device.user);
    assert_true(has_job(rig_take(rig, device.session)));
    rig_run_ms(rig, STRATUM_UNSERVED_MS);
    assert_served_without_delay(&device);
    rig_free(rig);
}

// There are more of them than the list of refused miners holds.
UNIT_TEST(farm_with_a_typing_error_stays_at_its_backup_pool)
{
    struct rig *rig = pool_with(200);
    char agents[100][32];
    size_t count = sizeof(agents) / sizeof(agents[0]);
    for (size_t i = 0; i < count; i++) {
        snprintf(agents[i], sizeof(agents[i]), "bitaxe/BM%zu/v2.14.2", i);
        assert_true(bitaxe_fails_over(&(struct device){rig, agents[i], TYPING_ERROR, 0, 0}, ""));
    }
    for (size_t i = 0; i < count; i++)
        assert_false(bitaxe_returns(&(struct device){rig, agents[i], TYPING_ERROR, 0, 0}));
    rig_free(rig);
}

UNIT_TEST(login_is_answered_only_with_the_first_job)
{
    static const char *const agents[] = {BITAXE_2_14, NERDQAXE, L3, "newminer/1.0"};
    for (size_t i = 0; i < sizeof(agents) / sizeof(agents[0]); i++) {
        struct device device = {pool_with(200), agents[i], RIG_ADDRESS, 0, 0};
        stratum_hold(device.rig->stratum, "no template", device.rig->now);
        begin(&device);
        subscribe(&device);
        authorize(&device);
        request(&device, "suggest_difficulty", "1000");
        rig_run_ms(device.rig, 50000);
        assert_int_equal(rig_count(rig_take(device.rig, device.session), "\n"), i < 2 ? 0 : 1);
        rig_work(device.rig, 0x22, true);
        const char *text = rig_take(device.rig, device.session);
        assert_int_equal(rig_count(text, "\"result\":true"), 2);
        assert_true(has_job(strstr(text, "{\"id\":3,")));
        rig_free(device.rig);
    }
}

// As for a solo miner at a node that can make no solo jobs.
UNIT_TEST(login_for_which_no_job_can_be_made_is_not_answered)
{
    struct device device = {pool_with(200), BITAXE_2_14, RIG_ADDRESS, 0, 0};
    device.rig->has_no_commitment = true;
    assert_true(bitaxe_fails_over(&device, ""));
    assert_false(bitaxe_returns(&device));
    device.rig->has_no_commitment = false;
    assert_true(bitaxe_returns(&device));
    rig_free(device.rig);
}

static struct device waiting_for(struct rig_feed *pool, const char *agent, size_t room)
{
    struct device device = {rig_with_fall_back(), agent, RIG_ADDRESS, 0, 0};
    stratum_hold(device.rig->stratum, "no template", device.rig->now);
    rig_feed_open(pool, device.rig, room);
    begin(&device);
    subscribe(&device);
    authorize(&device);
    rig_feed_assign(&(struct rig_miner){.rig = device.rig, .session = device.session}, pool);
    return device;
}

static void end_wait(struct rig_feed *pool)
{
    stratum_feed_close(pool->rig->stratum, pool->feed, pool->rig->now);
    rig_free(pool->rig);
}

UNIT_TEST(login_that_no_pool_suits_gets_an_error_as_its_answer)
{
    struct rig_feed pool;
    struct device device = waiting_for(&pool, L3, 2);
    const struct stratum_mismatch mismatch = {STRATUM_LACKS_ROOM, .reason = "pool leaves 2"};
    stratum_feed_refuse(device.rig->stratum, pool.feed, &mismatch, device.rig->now);
    const char *text = rig_take(device.rig, device.session);
    assert_non_null(strstr(text, "{\"id\":2,\"result\":false,\"error\":[24,"));
    assert_null(strstr(text, "\"result\":true"));
    end_wait(&pool);
}

// A Bitaxe subscribes to changes only after its login. A cgminer takes a login without an answer
// for a failure of the pool, and would stay away for minutes.
UNIT_TEST(login_is_answered_before_the_extranonce_changes)
{
    for (int subscribes = 0; subscribes < 2; subscribes++) {
        struct rig_feed pool;
        struct device device = waiting_for(&pool, subscribes ? BITAXE_2_14 : L3, 4);
        rig_feed_work(&pool, 0x55, true);
        assert_non_null(strstr(rig_take(device.rig, device.session), "{\"id\":2,\"result\":true"));
        rig_run_ms(device.rig, 200);
        rig_feed_work(&pool, 0x56, true); // A pool may answer a suggestion with a second job.
        if (subscribes)
            request(&device, "extranonce.subscribe", "");
        rig_run_ms(device.rig, 300);
        assert_int_equal(has_job(rig_take(device.rig, device.session)), subscribes);
        assert_int_equal(rig_tap(device.rig, device.session)->is_closed, !subscribes);
        end_wait(&pool);
    }
}

UNIT_TEST(proxy_whose_logins_would_overflow_the_buffer_gets_their_answers)
{
    struct rig_feed pool;
    struct device device = waiting_for(&pool, "proxy/1.0", 8);
    size_t answers = 0;
    for (int i = 0; i < 5000; i++) {
        authorize(&device);
        answers += rig_count(rig_take(device.rig, device.session), "\"result\":true");
    }
    assert_int_equal(answers, 5001);
    assert_false(rig_tap(device.rig, device.session)->is_closed);
    end_wait(&pool);
}

// It takes the first answer after its subscription for that of its login.
UNIT_TEST(refused_l3_gets_no_answer_to_its_extranonce_subscription)
{
    for (int is_wrong = 0; is_wrong < 2; is_wrong++) {
        struct device device = {pool_with(200), L3, is_wrong ? TYPING_ERROR : RIG_ADDRESS, 0, 0};
        begin(&device);
        subscribe(&device);
        request(&device, "extranonce.subscribe", "");
        authorize(&device);
        const char *text = rig_take(device.rig, device.session);
        assert_int_equal(rig_count(text, "\"result\":true"), is_wrong ? 0 : 2);
        assert_int_equal(rig_count(text, "\"result\":false"), is_wrong);
        rig_free(device.rig);
    }
}

// Bitaxe 2.13 sends the shares of its last job on the next connection, and takes the answer to an
// early one for a sign that the pool works.
UNIT_TEST(share_of_a_refused_bitaxe_is_not_answered)
{
    struct device device = {pool_with(200), BITAXE_2_14, TYPING_ERROR, 0, 0};
    begin(&device);
    subscribe(&device);
    authorize(&device);
    rig_take(device.rig, device.session);
    request(&device, "submit", "\"x\",\"1\",\"00000000\",\"6b36ec80\",\"00000000\"");
    assert_string_equal(rig_take(device.rig, device.session), "");
    rig_free(device.rig);
}

UNIT_TEST(stop_sends_no_reconnect_to_a_cgminer)
{
    struct rig *rig = pool_with(200);
    struct rig_miner cgminer = rig_miner_open(rig, L3), bitaxe = rig_miner_open(rig, BITAXE_2_14);
    stratum_drain(rig->stratum, rig->now);
    rig_assert_closed(rig, cgminer.session, STRATUM_CLOSE_DRAINED);
    assert_string_equal(rig_take(rig, cgminer.session), "");
    assert_non_null(strstr(rig_take(rig, bitaxe.session), "client.reconnect"));
    rig_free(rig);
}

// A part of the answers would end in the middle of a line.
UNIT_TEST(client_whose_withheld_answers_overflow_is_disconnected)
{
    struct device device = {pool_with(3000), NERDQAXE, RIG_ADDRESS, 0, 0};
    begin(&device);
    subscribe(&device);
    for (size_t i = 0; i < 2000; i++) // 74,000 bytes of answers
        rig_send(device.rig, device.session, "{\"id\":1,\"method\":\"mining.ping\"}");
    rig_assert_open(device.rig, device.session);
    rig_run_ms(device.rig, 1000);
    rig_assert_closed(device.rig, device.session, STRATUM_CLOSE_MEMORY);
    assert_string_equal(rig_take(device.rig, device.session), "");
    rig_free(device.rig);
}

UNIT_TEST(bitaxe_2_16_gets_lines_of_any_length)
{
    struct rig *rig = pool_with(200);
    uint64_t session = rig_miner_open(rig, BITAXE_2_16).session;
    rig_work_sized(rig, 0x22, true, TOO_LARGE, FULL_BLOCK);
    const char *text = rig_take(rig, session);
    assert_true(has_job(text) && strlen(text) > (size_t)2 * TOO_LARGE);
    assert_false(rig->asked_solo);
    rig_free(rig);
}

static struct rig_v2 *request_extended(struct rig *rig, const char *agent, uint16_t extranonce_size,
                                       uint32_t flags)
{
    struct rig_v2 *v2 = rig_v2_open(rig, agent, flags);
    struct v2_message open = {.type = V2_OPEN_EXTENDED_CHANNEL,
                              .open_channel = {.user_identity = v2_text(RIG_ADDRESS),
                                               .max_target = u256_max(),
                                               .min_extranonce_size = extranonce_size}};
    rig_v2_send(v2, &open);
    return v2;
}

static size_t payload_size(const struct v2_message *message)
{
    struct v2_frame frame;
    struct buffer payload = buffer_init(SIZE_MAX);
    assert_true(v2_message_encode(message, &payload, &frame));
    buffer_clear(&payload);
    return frame.size;
}

static const struct v2_device {
    const char *agent;
    uint16_t extranonce_size;
    size_t payload_max;
    const char *remedy;
    uint32_t flags; // of SetupConnection
} v2_devices[] = {
    {"bitaxe/BM1370", 6, 2048, "a standard channel", 0},
    {"bitaxe/BM1370", 2, 8192, "a standard channel", ROLLS},
    {"bitaxe/BM1397", 6, 2048, "Use Stratum V1", 0},
    {"bitaxe/BM1397", 2, 8192, "fewer outputs", 0},
    {"NerdQAxe++/BM1370", 6, 2048, "Update its firmware", 0},
    {"Q1370/BM1370", 6, 2048, "Update its firmware", 0},
    {"NerdQAxe++/BM1370", 6, 16384, "fewer outputs", ROLLS},
    {"Q1373/BM1373", 6, 16384, "fewer outputs", ROLLS},
};

// The coinbase grows byte by byte. Once it is too long, a new channel gets solo jobs too, also
// while the job of a new block is still empty.
static void assert_served_up_to_its_buffer(const struct v2_device *device, size_t branches)
{
    size_t size = device->payload_max - 32 * branches - 80;
    struct rig *rig = pool_with(size);
    struct rig_v2 *v2 =
        request_extended(rig, device->agent, device->extranonce_size, device->flags);
    size_t largest = 0;
    rig_v2_expect(v2, V2_OPEN_EXTENDED_CHANNEL_SUCCESS);
    rig_v2_expect(v2, V2_NEW_EXTENDED_JOB);
    rig_v2_expect(v2, V2_SET_NEW_PREV_HASH);
    rig_pass_on(rig, nullptr);
    for (;; size++) {
        rig_work_sized(rig, 0x11, false, size, branches);
        const struct v2_message *message = rig_v2_expect(v2, V2_NEW_EXTENDED_JOB);
        if (rig->asked_solo)
            break;
        largest = payload_size(message);
        assert_true(largest <= device->payload_max);
    }
    assert_int_equal(largest, device->payload_max);
    rig_assert_open(rig, v2->session);
    assert_listed(rig, device->remedy);
    if (branches == FULL_BLOCK)
        rig_work_sized(rig, 0x22, true, size, 0);
    for (size_t i = 0; i < ATTEMPTS; i++) {
        rig_v2_free(v2);
        v2 = request_extended(rig, device->agent, device->extranonce_size, device->flags);
        rig_v2_expect(v2, V2_OPEN_EXTENDED_CHANNEL_SUCCESS);
        assert_true(payload_size(rig_v2_expect(v2, V2_NEW_EXTENDED_JOB)) < 1000);
    }
    assert_int_equal(rig->refused_count, 1);
    rig_v2_free(v2);
    rig_free(rig);
}

UNIT_TEST(extended_channel_is_served_while_its_jobs_fit)
{
    for (size_t i = 0; i < sizeof(v2_devices) / sizeof(v2_devices[0]); i++) {
        assert_served_up_to_its_buffer(&v2_devices[i], FULL_BLOCK);
        assert_served_up_to_its_buffer(&v2_devices[i], FULL_BLOCK + 2);
    }
}

UNIT_TEST(channel_that_waits_for_work_is_listed_with_its_first_solo_job)
{
    struct rig *rig = pool_with(200);
    stratum_hold(rig->stratum, "no template", rig->now);
    struct rig_v2 *v2 = request_extended(rig, "bitaxe/BM1370", 6, 0);
    rig_work_sized(rig, 0x22, true, 2000, FULL_BLOCK);
    rig_v2_expect(v2, V2_OPEN_EXTENDED_CHANNEL_SUCCESS);
    assert_true(rig->asked_solo);
    assert_listed(rig, "bitaxe (2.14) accepts at most 1653");
    rig_v2_free(v2);
    rig_free(rig);
}

// As Bitaxe 2.14 and NerdQAxe compute it: 64 bits at a time, without the fraction.
static double difficulty_of_firmware(const struct u256 *target)
{
    double sum = 0;
    for (int i = 3; i >= 0; i--)
        sum += ldexp((double)target->limbs[i], 64 * i);
    return floor(ldexp(0xffff, 208) / sum);
}

UNIT_TEST(firmware_reads_the_difficulty_that_was_meant)
{
    struct rig *rig = pool_with(200);
    rig->grain_target = rig_target(rig, 1e6);
    for (unsigned difficulty = 1; difficulty <= 250; difficulty++) {
        char user[128];
        snprintf(user, sizeof(user), RIG_ADDRESS "+d=%u", difficulty);
        struct rig_v2 *v2 = rig_v2_open(rig, "bitaxe", 0);
        struct rig_v2_channel channel = rig_v2_channel(v2, V2_OPEN_EXTENDED_CHANNEL, user);
        struct u256 accepted = rig_target(rig, difficulty);
        assert_true(difficulty_of_firmware(&channel.target) == difficulty);
        assert_true(u256_compare(&channel.target, &accepted) <= 0);
        stratum_disconnected(rig->stratum, v2->session, rig->now);
        rig_pass_ms(rig, 1000);
        rig_v2_free(v2);
    }
    rig_free(rig);
}

// Only a connection that has not subscribed or logged in can be a probe.
UNIT_TEST(miner_that_works_gets_the_answer_to_a_late_subscription_at_once)
{
    struct rig *rig = pool_with(100);
    struct device wrong = {.rig = rig, .agent = BITAXE_2_16, .user = TYPING_ERROR};
    struct device good = {.rig = rig, .agent = BITAXE_2_16, .user = RIG_ADDRESS};
    begin(&good);
    subscribe(&good);
    begin(&wrong);
    subscribe(&wrong);
    authorize(&wrong);
    rig_take(rig, good.session);
    subscribe(&good);
    assert_string_not_equal(rig_take(rig, good.session), "");

    begin(&good);
    authorize(&good);
    rig_take(rig, good.session);
    subscribe(&good);
    assert_string_not_equal(rig_take(rig, good.session), "");
    rig_free(rig);
}
