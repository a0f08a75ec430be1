// Requirements of the firmware of individual devices.
#include <stdio.h>
#include <string.h>
#include "node/coin/address.h"
#include "node/coin/coinbase.h"
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig.h"

#define SCRYPT_ADDRESS "rltc1qw508d6qejxtdg4y5r3zarvary0c5xw7k693xs3"

// NerdMiner 1.7.0 writes "%16x" and reads a space as 0.
UNIT_TEST(extranonce2_padded_with_blanks_is_the_same_with_zeros)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "NerdMinerV2/V1.7.0");
    miner.next_extranonce2 = (UINT64_C(0x0a) << 56) - 1;
    struct rig_solution solution = rig_miner_mine(&miner, miner.difficulty);
    char line[400];
    snprintf(line, sizeof(line),
             "{\"id\":1,\"method\":\"mining.submit\",\"params\":[\"%s\",\"%s\",\"%16x\",\"%08x\","
             "\"%x\"]}",
             miner.user, miner.job.id, 0x0au, solution.time, solution.nonce);
    rig_send(rig, miner.session, line);
    rig_assert_answer(rig_take(rig, miner.session), 1, "null");
    rig_miner_expect(&miner, &solution, RIG_DUPLICATE);
    rig_free(rig);
}

// ESP-Miner looks for outputs after the extranonce, from the fifth byte on.
UNIT_TEST(device_that_decodes_the_coinbase_gets_a_zero_before_the_locktime)
{
    struct rig *rig = rig_calm_version_1();
    struct rig_miner miner = rig_miner_open(rig, "bitaxe/BM1370/v2.14.2");
    assert_int_equal(miner.extranonce2_size, 7);
    assert_int_equal(miner.job.coinbase2_size, 5);
    const uint8_t end[5] = {0x00, 0xff, 0x34, 0x0c, 0x00}; // 799999
    assert_memory_equal(miner.job.coinbase2, end, 5);
    miner.next_extranonce2 = 0xa1b2c3d4e5f607 - 1;
    struct rig_solution solution = rig_miner_mine(&miner, 1.01e-6);
    rig_miner_expect(&miner, &solution, "null");
    const uint8_t extranonce2[8] = {0x07, 0xf6, 0xe5, 0xd4, 0xc3, 0xb2, 0xa1, 0x00};
    assert_int_equal(rig->shares_count, 1);
    assert_memory_equal(rig->shares[0].share.extranonce + 4, extranonce2, 8);
    rig_miner_expect(&miner, &solution, RIG_DUPLICATE);
    rig_free(rig);
}

// Shares found before would not fit another extranonce size.
UNIT_TEST(session_taken_up_again_keeps_the_size_of_its_extranonce)
{
    struct rig *rig = rig_calm_version_1();
    struct rig_miner miner = rig_miner_open(rig, "bitaxe/BM1370/v2.14.2");
    struct rig_miner old = miner;
    struct rig_solution solution = rig_miner_mine(&miner, miner.difficulty);
    stratum_disconnected(rig->stratum, miner.session, rig->now);
    miner.session = rig_connect(rig, "192.0.2.7");
    rig_miner_begin(&miner, "test/1", old.user, old.name);
    assert_string_equal(miner.name, old.name);
    assert_int_equal(miner.extranonce2_size, 7);
    assert_int_equal(miner.job.coinbase2_size, 5);
    miner.job = old.job;
    rig_miner_expect(&miner, &solution, "null");
    rig_free(rig);
}

#define PAYEES 48
#define VALUE  6500000

// A pool that pays 48 addresses; RIG_ADDRESS is the last one.
static struct rig *large_pool(uint8_t version)
{
    static uint8_t bytes[4096];
    struct coinbase_output outputs[PAYEES];
    struct hash256 commitment = {{1}};
    struct rig *rig = rig_new("regtest");
    for (size_t i = 0; i < PAYEES; i++)
        outputs[i] = (struct coinbase_output){VALUE + i, script_p2pkh((const uint8_t[20]){7})};
    assert_int_equal(address_decode(rig->config.chain, RIG_ADDRESS, strlen(RIG_ADDRESS),
                                    &outputs[PAYEES - 1].script),
                     ADDRESS_OK);
    struct coinbase_spec spec = {.height = 800000,
                                 .outputs = outputs,
                                 .outputs_count = PAYEES,
                                 .witness_commitment = &commitment};
    struct buffer prefix = buffer_init_fixed(bytes, sizeof(bytes));
    coinbase_write_prefix(&spec, &prefix);
    assert_false(prefix.failed);
    rig->prefix = bytes;
    rig->prefix_size = prefix.size;
    rig->config.pool_version = version;
    rig->config.difficulty_fixed = 1e-7;
    rig_start(rig);
    return rig;
}

static uint64_t read_number(const uint8_t *bytes, size_t size)
{
    uint64_t number = 0;
    for (size_t i = size; i-- > 0;)
        number = number << 8 | bytes[i];
    return number;
}

// What a Bitaxe displays. It finds the outputs by the size of the scriptSig, and from firmware 2.16
// on it refuses anything but a locktime after them.
static void assert_displayed(const struct rig_miner *miner)
{
    const struct rig_job *job = &miner->job;
    size_t remainder = 42u + job->coinbase1[41] - job->coinbase1_size;
    assert_int_equal(job->coinbase1[42], 3);
    assert_int_equal(read_number(job->coinbase1 + 43, 3), 800000);
    assert_int_equal(remainder, 4 + miner->extranonce2_size);
    const uint8_t *at = job->coinbase2 + 4; // the sequence
    assert_int_equal(*at++, PAYEES + 2);
    uint64_t value = 0;
    for (size_t i = 0; i < PAYEES + 2; i++) {
        value = i < PAYEES ? read_number(at, 8) : value;
        at += 9 + at[8];
    }
    assert_int_equal(value, VALUE + PAYEES - 1);
    assert_int_equal(at + 4 - job->coinbase2, job->coinbase2_size);
    assert_int_equal(read_number(at, 4), 799999);
}

UNIT_TEST(device_that_decodes_the_coinbase_finds_its_payout)
{
    static const char *const agents[] = {"bitaxe/BM1370/v2.16.0", "bitaxe/BM1370/v2.14.2", "bitaxe",
                                         "NerdQAxe++/BM1370/v1.0", "LuckyMiner"};
    for (size_t i = 0; i < sizeof(agents) / sizeof(agents[0]); i++) {
        struct rig *rig = large_pool(3);
        struct rig_miner miner = rig_miner_open(rig, agents[i]);
        assert_true(miner.job.coinbase1_size <= 1024);
        assert_displayed(&miner);
        struct rig_solution solution = rig_miner_mine(&miner, 1.01e-6);
        rig_miner_expect(&miner, &solution, "null");
        assert_int_equal(rig->shares_count, 1);
        assert_true(rig->shares[0].share.prefix->is_early);
        rig_free(rig);
    }
}

static void assert_outgrown(uint8_t version, const char *agent, uint32_t coinbase_max)
{
    char line[128];
    struct rig *rig = large_pool(version);
    uint64_t session = rig_connect(rig, "192.0.2.7");
    snprintf(line, sizeof(line), "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[\"%s\"]}",
             agent);
    rig_send(rig, session, line);
    rig_send(rig, session,
             "{\"id\":2,\"method\":\"mining.authorize\",\"params\":[\"" RIG_ADDRESS "\"]}");
    assert_int_equal(rig->refused_count, 1);
    assert_non_null(strstr(rig_take(rig, session), rig->refused.reason));
    assert_true(rig->asked_solo);
    assert_int_equal(rig->refused.coinbase_size, 1796);
    assert_int_equal(rig->refused.coinbase_max, coinbase_max);
    rig_free(rig);
}

UNIT_TEST(device_with_a_limit_for_the_whole_coinbase_is_outgrown)
{
    assert_outgrown(1, "Antminer S19/x", 758);
    assert_outgrown(2, "Antminer S19/x", 758);
}

UNIT_TEST(pool_of_version_1_keeps_the_extranonce_in_the_last_output)
{
    assert_outgrown(1, "bitaxe/BM1370/v2.16.0", 1040);
    struct rig *rig = large_pool(1);
    struct rig_miner miner = rig_miner_open(rig, "bitaxe/BM1370/v2.14.2");
    assert_int_equal(miner.job.coinbase2_size, 5);
    rig_free(rig);
}

UNIT_TEST(unknown_device_gets_the_extranonce_in_the_last_output)
{
    struct rig *rig = large_pool(3);
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    assert_int_equal(miner.job.coinbase2_size, 4);
    rig_free(rig);
}

// The minimum grain difficulty requested for a miner of this kind with this password.
static double minimum_asked(const char *chain, const char *user_agent, const char *password)
{
    char line[256];
    struct rig *rig = rig_new(chain);
    const char *address = strcmp(chain, "regtest") == 0 ? RIG_ADDRESS : SCRYPT_ADDRESS;
    rig->config.difficulty_min = 0;
    rig->grain_target = rig_target(rig, 1e9);
    rig_start(rig);
    uint64_t session = rig_connect(rig, "192.0.2.7");
    snprintf(line, sizeof(line), "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[\"%s\"]}",
             user_agent);
    rig_send(rig, session, line);
    snprintf(line, sizeof(line),
             "{\"id\":2,\"method\":\"mining.authorize\",\"params\":[\"%s\",\"%s\"]}", address,
             password);
    rig_send(rig, session, line);
    assert_true(rig_view(rig, session).difficulty >= rig->asked_minimum);
    double minimum = rig->asked_minimum;
    rig_free(rig);
    return minimum;
}

UNIT_TEST(grains_are_wanted_as_hard_as_the_least_difficulty)
{
    assert_true(minimum_asked("regtest", "test/1", "x") == 0);
    assert_true(minimum_asked("regtest", "test/1", "md=3000") == 3000);
    assert_true(minimum_asked("regtest", "test/1", "d=77") == 77);
    assert_true(minimum_asked("regtest", "test/1", "sd=77") == 0);
    assert_true(minimum_asked("regtest", "NiceHash/1.0.0", "x") == 524288);
    assert_true(minimum_asked("litecoin-regtest", "NiceHash/1.0.0", "x") == 524288);
    // It receives powers of two, and none below its minimum.
    assert_true(minimum_asked("regtest", "Antminer S19", "md=1100") == 2048);
}

// NiceHash has usually disconnected before the operator looks.
static void count_too_easy(void *context, const struct stratum_refused_device *device)
{
    size_t *count = context;
    assert_string_equal(device->kind, "NiceHash");
    assert_non_null(strstr(device->reason, "186261"));
    assert_non_null(strstr(device->reason, "minimum of NiceHash is 524288"));
    (*count)++;
}

UNIT_TEST(minimum_that_no_grain_reaches_is_told)
{
    struct rig *rig = rig_new("regtest");
    rig->grain_target = rig_target(rig, 186261.5);
    rig_start(rig);
    struct rig_miner miner = rig_miner_open(rig, "NiceHash/1.0.0");
    assert_true(miner.difficulty == 186261);
    struct stratum_session_view view = rig_view(rig, miner.session);
    assert_true(view.difficulty == 186261 && view.difficulty_min == 524288);
    size_t count = 0;
    stratum_each_refused(rig->stratum, count_too_easy, &count);
    assert_int_equal(count, 1);
    rig_free(rig);
}

UNIT_TEST(miner_is_told_once_that_its_own_minimum_is_not_kept)
{
    static const char configure[] =
        "{\"id\":1,\"method\":\"mining.configure\",\"params\":[[\"minimum-difficulty\"],"
        "{\"minimum-difficulty.value\":150000}]}";
    static const struct {
        const char *first_line, *password;
        size_t messages;
    } cases[] = {{configure, "x", 1},
                 {nullptr, "md=150000", 1},
                 {nullptr, "d=150000", 1},
                 {nullptr, "md=512", 0},
                 {nullptr, "x", 0}};
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char line[256];
        struct rig *rig = rig_new("regtest");
        rig->grain_target = rig_target(rig, 698);
        rig_start(rig);
        uint64_t session = rig_connect(rig, "10.0.0.1");
        if (cases[i].first_line != nullptr)
            rig_send(rig, session, cases[i].first_line);
        rig_send(rig, session, "{\"id\":2,\"method\":\"mining.subscribe\",\"params\":[]}");
        snprintf(line, sizeof(line),
                 "{\"id\":3,\"method\":\"mining.authorize\",\"params\":[\"%s\",\"%s\"]}",
                 RIG_ADDRESS, cases[i].password);
        rig_send(rig, session, line);
        rig_work(rig, 9, true);
        const char *sent = rig_take(rig, session);
        assert_true(rig_count(sent, "\"method\":\"mining.notify") >= 2);
        assert_int_equal(rig_count(sent, "client.show_message"), cases[i].messages);
        rig_free(rig);
    }
}
