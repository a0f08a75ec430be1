// Jobs and difficulty as sent to miners, and clients that read slowly.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig.h"

UNIT_TEST(job_is_refreshed_after_forty_seconds)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    char id[16];
    uint32_t time = miner.job.time;
    memcpy(id, miner.job.id, sizeof(id));
    rig_run_ms(rig, 40000);
    const char *text = rig_miner_read(&miner);
    assert_int_equal(rig_count(text, "\n"), 1);
    assert_int_equal(miner.jobs_count, 2);
    assert_string_not_equal(miner.job.id, id);
    assert_int_equal(miner.job.time, time + 40);
    assert_false(miner.job.is_clean);
    rig_free(rig);
}

// New work arrives every 30 seconds. An additional notify would only make devices restart their
// work.
UNIT_TEST(new_work_postpones_the_refresh)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    rig_run_ms(rig, 30000);
    rig_work(rig, 0x11, false);
    rig_miner_read(&miner);
    assert_int_equal(miner.jobs_count, 2);
    rig_run_ms(rig, 39999);
    rig_expect(rig, miner.session, "");
    rig_run_ms(rig, 1);
    rig_miner_read(&miner);
    assert_int_equal(miner.jobs_count, 3);
    rig_free(rig);
}

UNIT_TEST(difficulty_is_sent_once_directly_before_the_notify_it_is_for)
{
    struct rig *rig = rig_new("regtest");
    rig->grain_target = rig_target(rig, 1000);
    rig->config.difficulty_start = 300.4;
    rig_start(rig);
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    assert_true(miner.difficulty == 300);
    rig_work(rig, 0x11, false);
    assert_int_equal(rig_count(rig_take(rig, miner.session), "set_difficulty"), 0);
    rig_send(rig, miner.session,
             "{\"id\":5,\"method\":\"mining.suggest_difficulty\",\"params\":[64]}");
    const char *text = rig_take(rig, miner.session);
    static const char wanted[] =
        "{\"id\":5,\"result\":true,\"error\":null}\n"
        "{\"id\":null,\"method\":\"mining.set_difficulty\",\"params\":[64]}\n"
        "{\"id\":null,\"method\":\"mining.notify\"";
    assert_memory_equal(text, wanted, sizeof(wanted) - 1);
    assert_int_equal(rig_count(text, "\n"), 3);
    rig_free(rig);
}

static double difficulty_with(const char *user_and_password, double grain, const char *suggest)
{
    struct rig *rig = rig_new("regtest");
    rig->grain_target = rig_target(rig, grain);
    rig->config.difficulty_start = 512;
    rig_start(rig);
    struct rig_miner miner = {.rig = rig};
    miner.session = rig_connect(rig, "192.0.2.1");
    rig_send(rig, miner.session, "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[]}");
    if (suggest != nullptr)
        rig_send(rig, miner.session, suggest);
    rig_take(rig, miner.session);
    char line[400];
    snprintf(line, sizeof(line), "{\"id\":1,\"method\":\"mining.authorize\",\"params\":[%s]}",
             user_and_password);
    rig_send(rig, miner.session, line);
    rig_miner_read(&miner);
    rig_free(rig);
    return miner.difficulty;
}

UNIT_TEST(miners_wishes_about_difficulty_are_honoured)
{
    static const char suggest[] =
        "{\"id\":null,\"method\":\"mining.suggest_difficulty\",\"params\":[1e+02]}";
    static const char target[] = "{\"id\":null,\"method\":\"mining.suggest_target\",\"params\":["
                                 "\"7fff80000000000000000000000"
                                 "0000000000000000000000000\"]}";
    assert_true(difficulty_with("\"" RIG_ADDRESS "\",\"x\"", 1e6, nullptr) == 512);
    assert_true(difficulty_with("\"" RIG_ADDRESS "\",\"d=77\"", 1e6, suggest) == 77);
    assert_true(difficulty_with("\"" RIG_ADDRESS ".w+33\",\"x\"", 1e6, suggest) == 33);
    assert_true(difficulty_with("\"" RIG_ADDRESS "\",\"sd=20\"", 1e6, suggest) == 20);
    assert_true(difficulty_with("\"" RIG_ADDRESS "\",\"md=2000\"", 1e6, suggest) == 2000);
    assert_true(difficulty_with("\"" RIG_ADDRESS "\",\"x\"", 1e6, suggest) == 100);
    assert_true(difficulty_with("\"" RIG_ADDRESS "\",\"x\"", 1e6, target) == 131072);
    assert_true(difficulty_with("\"" RIG_ADDRESS "\",\"d=0.001\"", 1e6, nullptr) == 0.001);
    // The operator's minimum applies to all miners.
    assert_true(difficulty_with("\"" RIG_ADDRESS "\",\"d=1e-12\"", 1e6, nullptr) == 1e-9);
    // Never above the grain difficulty, because shares with credit would be lost.
    assert_true(difficulty_with("\"" RIG_ADDRESS "\",\"d=77\"", 50.5, nullptr) == 50);
}

UNIT_TEST(minimum_difficulty_may_be_negotiated_while_mining)
{
    struct rig *rig = rig_new("regtest");
    rig->grain_target = rig_target(rig, 1000);
    rig->config.difficulty_start = 4;
    rig_start(rig);
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    assert_true(miner.difficulty == 4);
    rig_send(rig, miner.session,
             "{\"id\":1,\"method\":\"mining.configure\",\"params\":[[\"minimum-difficulty\"],"
             "{\"minimum-difficulty.value\":16}]}");
    rig_work(rig, 0x11, false);
    rig_miner_read(&miner);
    assert_true(miner.difficulty == 16);
    rig_free(rig);
}

static double difficulty_where_every_hash_is_a_block(bool has_toy_blocks)
{
    struct rig *rig = rig_new("regtest");
    rig->grain_target = rig_target(rig, 1000);
    rig->network_target = rig_target(rig, 1e-9);
    rig->has_toy_blocks = has_toy_blocks;
    rig->config.difficulty_start = 4;
    rig_start(rig);
    double difficulty = rig_miner_open(rig, "test/1").difficulty;
    rig_free(rig);
    return difficulty;
}

// Without this, a CPU on regtest finds 240 blocks per second and never a link.
UNIT_TEST(easy_blocks_of_a_test_chain_do_not_hold_the_difficulty_down)
{
    assert_true(difficulty_where_every_hash_is_a_block(false) < 1e-8);
    assert_true(difficulty_where_every_hash_is_a_block(true) == 4);
}

static double difficulty_in_a_surge(double block, double aux_block)
{
    struct rig *rig = rig_new("regtest");
    rig->grain_target = rig_target(rig, 4);
    rig->surge_shift = 5;
    rig->network_target = rig_target(rig, block);
    rig->aux_target = rig_target(rig, aux_block);
    rig->config.difficulty_start = 1024;
    rig_start(rig);
    double difficulty = rig_miner_open(rig, "test/1").difficulty;
    rig_free(rig);
    return difficulty;
}

UNIT_TEST(jobs_of_a_surge_are_harder_than_grains_but_not_than_blocks)
{
    assert_true(difficulty_in_a_surge(1e9, 1e9) == 128);
    assert_true(difficulty_in_a_surge(32, 1e9) == 32);
    assert_true(difficulty_in_a_surge(1e9, 16) == 16);
}

UNIT_TEST(share_that_is_not_kept_is_accepted_at_once_and_is_no_grain)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    struct rig_solution solution = rig_miner_mine(&miner, 1e-6);
    rig->next_sequence = STRATUM_NOT_KEPT;
    rig_miner_expect(&miner, &solution, "null");
    assert_int_equal(rig->shares_count, 1);
    assert_int_equal(rig_totals(rig).grains, 0);
    rig_free(rig);
}

UNIT_TEST(refreshed_job_stays_below_the_latest_time_of_its_commitment)
{
    struct rig *rig = rig_calm();
    rig->time_max = (uint32_t)(rig->now.wall.ms / 1000) + 10;
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    rig_run_ms(rig, 40000);
    rig_miner_read(&miner);
    assert_int_equal(miner.jobs_count, 2);
    assert_int_equal(miner.job.time, rig->time_max);
    rig_free(rig);
}

UNIT_TEST(worker_begins_at_its_last_known_rate)
{
    struct rig *rig = rig_new("regtest");
    rig->grain_target = rig_target(rig, 1e9);
    rig->worker_rate = 4294967296.0 * 1000 / 4; // difficulty 1000 every four seconds
    rig_start(rig);
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    assert_true(miner.difficulty > 999 && miner.difficulty < 1001);
    assert_true(rig->asked_hashrate > 0.99 * rig->worker_rate &&
                rig->asked_hashrate < 1.01 * rig->worker_rate);
    rig_free(rig);
}

UNIT_TEST(rate_of_a_worker_is_told_when_it_leaves)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    for (size_t i = 0; i < 20; i++) {
        rig_pass_ms(rig, 1000);
        rig_miner_share(&miner);
    }
    stratum_disconnected(rig->stratum, miner.session, rig->now);
    assert_int_equal(rig->told_rate_channel.number, miner.session);
    assert_true(rig->told_rate > 300 && rig->told_rate < 600); // 429.5 hashes a second
    rig_free(rig);
}

UNIT_TEST(rate_of_a_worker_is_told_now_and_then_however_often_work_comes)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    for (size_t i = 0; i < 21; i++) {
        rig_miner_share(&miner);
        rig_run_ms(rig, 30000);
        rig_work(rig, 0x11, false);
    }
    assert_int_equal(rig->told_rate_channel.number, miner.session);
    rig_free(rig);
}

UNIT_TEST(flood_of_easy_shares_makes_the_job_harder_and_clean)
{
    struct rig *rig = rig_new("regtest");
    rig->grain_target = rig_target(rig, 1);
    rig->config.difficulty_start = 1e-7;
    rig_start(rig);
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    for (size_t i = 0; i < 4; i++) {
        rig_pass_ms(rig, 20);
        rig_miner_share(&miner);
    }
    assert_int_equal(miner.jobs_count, 2);
    assert_true(miner.difficulty > 2e-6);
    assert_true(miner.job.is_clean);
    rig_free(rig);
}

// Finds a solution between the first difficulty and the second.
static struct rig_solution mine_between(struct rig_miner *miner, double least, double below)
{
    uint8_t header[80];
    uint8_t hash[32];
    struct rig_solution solution;
    do {
        solution = rig_miner_mine(miner, least);
        rig_header(miner, &miner->job, &solution, header);
        rig_sha256d(header, 80, hash);
    } while (rig_hash_difficulty(hash) >= below);
    return solution;
}

UNIT_TEST(share_of_the_easier_job_before_is_judged_by_its_own_target)
{
    struct rig *rig = rig_new("regtest");
    rig->grain_target = rig_target(rig, 1);
    rig->config.difficulty_start = 1e-7;
    rig_start(rig);
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    struct rig_job easy = miner.job;
    struct rig_solution solution = mine_between(&miner, 1e-7, 1e-6);
    for (size_t i = 0; i < 4; i++) {
        rig_pass_ms(rig, 20);
        rig_miner_share(&miner);
    }
    assert_true(miner.difficulty > 2e-6);
    miner.job = easy;
    rig_miner_submit(&miner, &solution);
    assert_non_null(strstr(rig_take(rig, miner.session), "\"result\":true"));
    rig_free(rig);
}

UNIT_TEST(difficulty_may_be_taken_up_early_or_late)
{
    struct rig *rig = rig_new("regtest");
    rig->grain_target = rig_target(rig, 1);
    rig->config.difficulty_start = 1e-5;
    rig_start(rig);
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    struct rig_job hard = miner.job;
    while (miner.difficulty >= 1e-5) {
        rig_pass_ms(rig, 1000);
        rig_miner_read(&miner);
    }
    assert_true(miner.difficulty > 1e-7);
    struct rig_job easy = miner.job;
    // Early: the miner uses the easier difficulty, just sent, for its present job.
    miner.job = hard;
    struct rig_solution solution = mine_between(&miner, miner.difficulty, miner.difficulty * 1.1);
    rig_miner_submit(&miner, &solution);
    assert_non_null(strstr(rig_miner_read(&miner), "\"result\":true"));
    assert_true(rig->judged.difficulty == miner.difficulty);
    // But never one easier than all difficulties sent.
    solution = mine_between(&miner, 1e-9, miner.difficulty / 10);
    rig_miner_submit(&miner, &solution);
    assert_non_null(strstr(rig_miner_read(&miner), "[23,"));
    // Late: the miner uses the previous difficulty for the new, harder job.
    miner.job = easy;
    double told = miner.difficulty;
    for (size_t i = 0; i < 8 && miner.difficulty <= told; i++) {
        rig_pass_ms(rig, 20);
        rig_miner_share(&miner);
    }
    assert_true(miner.difficulty > told);
    solution = mine_between(&miner, told, told * 1.1);
    rig_miner_submit(&miner, &solution);
    assert_non_null(strstr(rig_miner_read(&miner), "\"result\":true"));
    assert_true(rig->judged.difficulty == told);
    rig_free(rig);
}

// Some firmware starts each job at extranonce2 0, and rolls the time by up to 40 s.
UNIT_TEST(jobs_of_one_work_ask_for_different_headers)
{
    struct rig *rig = rig_new("regtest");
    rig->has_one_commitment = true;
    rig->grain_target = rig_target(rig, 1);
    rig->config.difficulty_start = 1e-7;
    rig_start(rig);
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    struct rig_job first = miner.job;
    for (size_t i = 0; i < 4; i++) {
        rig_pass_ms(rig, 20);
        rig_miner_share(&miner);
    }
    assert_string_not_equal(miner.job.id, first.id);
    assert_int_equal(miner.job.time, first.time + 41);
    rig_free(rig);
}

UNIT_TEST(solution_counts_once_whatever_job_it_is_sent_for)
{
    struct rig *rig = rig_new("regtest");
    rig->has_one_commitment = true;
    rig->config.difficulty_fixed = 1e-7;
    rig_start(rig);
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    struct rig_solution solution = rig_miner_mine(&miner, 1e-7);
    rig_miner_submit(&miner, &solution);
    assert_non_null(strstr(rig_miner_read(&miner), "\"result\":true"));
    rig_run_ms(rig, 40000);
    rig_miner_read(&miner);
    assert_int_equal(miner.jobs_count, 2);
    rig_miner_submit(&miner, &solution);
    assert_non_null(strstr(rig_miner_read(&miner), "[22,"));
    rig_free(rig);
}

UNIT_TEST(fixed_difficulty_gives_way_before_it_becomes_a_flood)
{
    struct rig *rig = rig_new("regtest");
    rig->grain_target = rig_target(rig, 1);
    rig->config.difficulty_start = 1;
    rig_start(rig);
    struct rig_miner miner = {.rig = rig};
    miner.session = rig_connect(rig, "192.0.2.7");
    rig_miner_begin(&miner, "test/1", RIG_ADDRESS ".w+0.0000001", nullptr);
    assert_true(miner.difficulty == 1e-7);
    // A hundred shares per second, until the difficulty rises.
    size_t shares = 0;
    bool is_told = false;
    while (miner.difficulty < 2e-7 && shares < 1000) {
        rig_pass_ms(rig, 10);
        is_told = strstr(rig_miner_share(&miner), "client.show_message") != nullptr || is_told;
        shares++;
    }
    assert_true(shares >= 64 && shares < 200);
    assert_true(is_told);
    assert_true(miner.difficulty > 1e-6);
    rig_assert_open(rig, miner.session);
    rig_free(rig);
}

static uint32_t draw(struct rig *rig, uint32_t below)
{
    uint32_t number;
    rig->env.random(rig->env.context, &number, sizeof(number));
    return number % below;
}

// One share of a random work. A prefix of the miner's own replaces the work's, or only its head.
static void check_random_header(struct rig *rig, bool is_early, uint8_t prev)
{
    static char own[400];
    uint32_t script_sig = 1 + draw(rig, 80);
    uint32_t kind = draw(rig, 3);
    memset(own, 0, sizeof(own));
    memset(own, 'p', 42 + script_sig + (kind == 1 ? 60 + draw(rig, 150) : 0));
    own[RIG_SCRIPT_SIG_AT] = (char)script_sig;
    rig->own_prefix = kind == 0 ? nullptr : own;
    rig->version = 0x20000000 | draw(rig, 256);
    rig_work_sized(rig, prev, true, 80 + draw(rig, 3000), draw(rig, 17));
    struct rig_miner miner = rig_miner_open(rig, is_early ? "bitaxe/BM1370/v2.14.2" : "test/1");
    struct rig_solution solution = {.time = miner.job.time + draw(rig, 7000),
                                    .nonce = draw(rig, UINT32_MAX)};
    for (size_t i = 0; i < miner.extranonce2_size; i++)
        solution.extranonce2[i] = (uint8_t)draw(rig, 256);
    uint8_t header[80];
    rig_header(&miner, &miner.job, &solution, header);
    rig->shares_count = 0;
    rig_miner_expect(&miner, &solution, "null");
    assert_int_equal(rig->shares_count, 1);
    assert_int_equal(rig->shares[0].share.prefix->is_early, is_early);
    assert_memory_equal(rig->shares[0].share.header, header, 80);
    stratum_disconnected(rig->stratum, miner.session, rig->now);
}

UNIT_TEST(engine_and_miner_build_the_same_header)
{
    struct rig *rig = rig_new("regtest");
    rig->config.difficulty_fixed = 1e-10; // each hash is a grain
    rig->config.difficulty_min = 0;
    rig->config.connections_per_second_address = 1e9;
    rig->grain_target = rig_target(rig, 1e-10);
    rig_start(rig);
    for (size_t i = 0; i < 400; i++)
        check_random_header(rig, i % 2 == 1, (uint8_t)i);
    rig_free(rig);
}

UNIT_TEST(slow_reader_gets_only_the_newest_job)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    rig->queued = 1000;
    rig_work(rig, 0x22, true);
    rig_miner_read(&miner);
    assert_int_equal(miner.jobs_count, 2); // this job fills its transport queue
    rig_work(rig, 0x33, true);
    rig_work(rig, 0x33, false);
    rig_work(rig, 0x44, true);
    rig_work(rig, 0x44, false);
    rig_expect(rig, miner.session, "");
    assert_int_equal(rig_totals(rig).jobs_replaced, 3);
    rig->queued = 0;
    stratum_drained(rig->stratum, miner.session, rig->now);
    rig_miner_read(&miner);
    assert_int_equal(miner.jobs_count, 3);
    assert_int_equal(miner.job.prev[0], 0x44);
    assert_true(miner.job.is_clean); // it has missed new blocks
    rig_free(rig);
}

UNIT_TEST(slow_reader_is_closed_after_thirty_seconds)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    rig->queued = 10;
    rig_work(rig, 0x22, true);
    rig_run_ms(rig, 29999);
    rig_assert_open(rig, miner.session);
    rig_run_ms(rig, 1);
    rig_assert_closed(rig, miner.session, STRATUM_CLOSE_SLOW_READER);
    rig_free(rig);
}

UNIT_TEST(reader_that_keeps_up_now_and_then_is_not_closed)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    rig->queued = 10;
    for (size_t i = 0; i < 5; i++) {
        rig_work(rig, 0x22, false);
        rig_run_ms(rig, 20000);
        stratum_drained(rig->stratum, miner.session, rig->now);
    }
    rig_assert_open(rig, miner.session);
    rig_free(rig);
}

UNIT_TEST(transport_that_queues_too_much_is_closed)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    rig->queued = 65537;
    rig_send(rig, miner.session, "{\"id\":1,\"method\":\"mining.ping\",\"params\":[]}");
    rig_assert_closed(rig, miner.session, STRATUM_CLOSE_SLOW_READER);
    rig_free(rig);
}

UNIT_TEST(coinbase_of_a_thousand_outputs_fits_a_transport)
{
    struct rig *rig = rig_new("regtest");
    rig_start(rig);
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    rig->queued = 90000;
    rig_work_sized(rig, 0x22, true, 43000, 16);
    rig_miner_read(&miner);
    assert_int_equal(miner.job.coinbase1_size, 43032);
    assert_int_equal(miner.job.branches_count, 16);
    rig_assert_open(rig, miner.session);
    rig_free(rig);
}
