// Reading the anchor of a new pool from a daemon, which runs on its own thread here.
#include <math.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/cli/command/line.h"
#include "node/cli/command/table.h"
#include "node/io/daemon/daemon.h"
#include "node/io/pool/daemon.h"
#include "node/mining/trial/daemon.h"
#include "node/setup/survey.h"
#include "sharechain/pool/built_in.h"
#include "tests/support/fake_daemon.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

struct daemon_thread {
    pthread_t thread;
    struct net_loop *loop;
    struct net_wake *end;
    struct fake_daemon *daemon;
};

static void on_end(void *context)
{
    struct daemon_thread *thread = context;
    net_loop_stop(thread->loop);
}

static void *run(void *context)
{
    struct daemon_thread *thread = context;
    net_loop_run(thread->loop);
    return nullptr;
}

static void start(struct daemon_thread *thread, const struct fake_daemon_settings *settings,
                  size_t blocks)
{
    thread->loop = net_loop_new();
    thread->end = net_wake_new(thread->loop, on_end, thread);
    thread->daemon = fake_daemon_new(thread->loop, 0);
    *fake_daemon_settings(thread->daemon) = *settings;
    fake_daemon_mine(thread->daemon, blocks, 1);
    assert_int_equal(pthread_create(&thread->thread, nullptr, run, thread), 0);
}

static void clear(struct daemon_thread *thread)
{
    fake_daemon_free(thread->daemon);
    net_wake_free(thread->end);
    net_loop_free(thread->loop);
}

static bool ask_on(const struct chain_params *chain, struct daemon_thread *thread,
                   struct pool *pool, struct error *error)
{
    char url[64];
    snprintf(url, sizeof(url), "http://127.0.0.1:%u", fake_daemon_port(thread->daemon));
    *pool = (struct pool){.chain = chain};
    bool is_found = pool_daemon_anchor(&(struct pool_daemon){.url = url}, pool, error);
    net_wake_send(thread->end);
    pthread_join(thread->thread, nullptr);
    return is_found;
}

static bool ask_for(const char *chain, struct daemon_thread *thread, struct pool *pool,
                    struct error *error)
{
    return ask_on(chain_params_by_name(chain), thread, pool, error);
}

// The anchor height of a pool created on a chain of this many blocks.
static uint32_t anchor_height(size_t blocks, int64_t early_height)
{
    struct daemon_thread thread;
    struct pool pool;
    struct error error = {};
    start(&thread, &(struct fake_daemon_settings){.early_height = early_height}, blocks);
    if (!ask_for("regtest", &thread, &pool, &error))
        fail_msg("%s", error.text);
    const uint8_t *header = fake_daemon_header(thread.daemon, pool.anchor_height);
    assert_memory_equal(pool.anchor_header, header, HEADER_SIZE);
    clear(&thread);
    return pool.anchor_height;
}

// Runs "shoal pool upgrade" against a daemon of 5000 blocks.
static int upgrade(const char *old_path, const char *new_path)
{
    struct daemon_thread thread;
    char url[64];
    start(&thread, &(struct fake_daemon_settings){}, 5000);
    snprintf(url, sizeof(url), "127.0.0.1:%u", fake_daemon_port(thread.daemon));
    const char *const argv[] = {"upgrade", old_path, new_path, "--daemon", url};
    int status = command_line_run(command_table, command_find(command_table, "pool"), 5, argv);
    net_wake_send(thread.end);
    pthread_join(thread.thread, nullptr);
    clear(&thread);
    return status;
}

static void assert_successor_of(uint8_t version)
{
    const struct test_folder folder = test_folder_new();
    char old_path[TEST_PATH_SIZE], new_path[TEST_PATH_SIZE];
    struct error error;
    struct pool old, successor;
    struct pool_error wrong;
    test_folder_file(&folder, "old", old_path);
    test_folder_file(&folder, "new", new_path);
    pool_defaults(&old);
    static const char *const keys[][2] = {
        {"name", "reef"},  {"chain", "regtest"},   {"easiest_bits", "1f00ffff"},
        {"outputs", "13"}, {"min_payout", "1234"}, {"window_multiple", "4000"},
    };
    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++)
        assert_true(pool_set(&old, keys[i][0], keys[i][1], &wrong));
    old.version = version;
    old.genesis_time = 1;
    old.anchor_header[75] = 0x20; // bits 20000001 without the anchor of a chain
    old.anchor_header[72] = 1;
    assert_true(pool_finish(&old, &wrong));
    assert_true(pool_file_write(old_path, &old, &error));
    assert_int_equal(upgrade(old_path, new_path), EXIT_OK);
    assert_true(pool_file_read(new_path, &successor, &error));
    struct pool_key_info key;
    for (size_t i = 0; pool_key_row(i, &key); i++) {
        char before[161], after[161];
        pool_get(&old, key.name, before, sizeof(before));
        pool_get(&successor, key.name, after, sizeof(after));
        bool is_new = strcmp(key.name, "version") == 0 || strcmp(key.name, "genesis_time") == 0 ||
                      strcmp(key.name, "anchor_height") == 0 ||
                      strcmp(key.name, "anchor_header") == 0 ||
                      strstr(key.name, "grains") != nullptr;
        if ((strcmp(before, after) != 0) != is_new)
            fail_msg("%s: %s, before %s", key.name, after, before);
    }
    assert_int_equal(successor.version, 3);
    assert_int_equal(successor.grains_per_link, 8);
    assert_int_equal(successor.body_grains_max, 64);
    assert_int_equal(successor.anchor_height, 4032);
    // Neither file is replaced, and a successor has none itself.
    assert_int_equal(upgrade(old_path, new_path), EXIT_FAILED);
    assert_int_equal(upgrade(new_path, "/nowhere"), EXIT_FAILED);
    test_folder_remove(&folder);
}

// The chain that the setup detects on an unusual port; with a pool, its verdict on the daemon.
static struct trial_daemon try_daemon(const struct fake_daemon_settings *settings, const char *name)
{
    struct daemon_thread thread;
    struct trial_daemon found = {.chain = nullptr};
    struct pool pool;
    const struct pool_daemon daemon = {.url = found.url};
    start(&thread, settings, 1);
    snprintf(found.url, sizeof(found.url), "http://127.0.0.1:%u", fake_daemon_port(thread.daemon));
    bool is_good = name != nullptr && pool_built_in_find(name, &pool)
                       ? trial_daemon_check_pool(&daemon, &pool, &found)
                       : trial_daemon_detect(&daemon, &found);
    net_wake_send(thread.end);
    assert_int_equal(pthread_join(thread.thread, nullptr), 0);
    clear(&thread);
    assert_int_equal(is_good, found.chain != nullptr);
    return found;
}

UNIT_TEST(first_block_names_the_coin_of_a_syncing_daemon_on_any_port)
{
    const struct fake_daemon_settings settings = {
        .chain = "main",
        .says_syncing = true,
        .first_block = "12a765e31ffd4059bada1e25190f6e98c99d9714d334efa41a195a7e7e04bfe2"};
    assert_string_equal(try_daemon(&settings, nullptr).chain->name, "litecoin");
}

#define CASH_NODE "{\"result\":{\"subversion\":\"/Bitcoin Cash Node:29.0.0(EB32.0)/\"}}"
#define CASH_FORK "000000000000000000651ef99cb9fcbe0dadde1d424bd9f15ff20136191a5eec"
#define OTHER_ID  "0000000000000000000000000000000000000000000000000000000000000001"

// A daemon with Bitcoin's first block that calls itself Bitcoin Cash Node. All its later blocks
// have the same id.
static struct fake_daemon_settings on_main(int64_t height, const char *id)
{
    return (struct fake_daemon_settings){.chain = "main",
                                         .first_block = chain_params_row(0)->first_block,
                                         .claimed_height = height,
                                         .claimed_id = id,
                                         .recorded_method = "getnetworkinfo",
                                         .recorded_status = 200,
                                         .recorded_body = CASH_NODE};
}

UNIT_TEST(fork_block_names_the_coin_and_the_program_only_before_it)
{
    struct fake_daemon_settings settings = on_main(500000, OTHER_ID);
    assert_string_equal(try_daemon(&settings, nullptr).chain->name, "bitcoin");
    settings = on_main(500000, CASH_FORK);
    settings.recorded_method = nullptr;
    assert_string_equal(try_daemon(&settings, nullptr).chain->name, "bitcoincash");
    settings = on_main(600000, CASH_FORK);
    struct trial_daemon found = try_daemon(&settings, nullptr);
    assert_null(found.chain);
    assert_non_null(strstr(found.error.text, "is a full node of Bitcoin SV"));

    settings = on_main(400000, OTHER_ID);
    found = try_daemon(&settings, nullptr);
    assert_string_equal(found.chain->name, "bitcoincash");
    assert_true(found.state.is_syncing);
    found = try_daemon(&settings, "bitcoin");
    assert_true(found.chain != nullptr && found.state.is_syncing);
    settings.recorded_status = 403;
    assert_string_equal(try_daemon(&settings, nullptr).chain->name, "bitcoin");
}

// The hashes for a block, as the setup shows them for a syncing daemon of Bitcoin Cash whose median
// time is 1000.
static double block_work_shown(int64_t height, uint32_t fast_time)
{
    struct chain_params chain = *chain_params_by_name("bitcoincash");
    struct fake_daemon_settings settings = on_main(height, CASH_FORK);
    struct daemon_thread thread;
    struct trial_daemon found = {};
    char url[64], info[256], text[2048] = "";
    chain.fast_time = fast_time;
    snprintf(info, sizeof(info),
             "{\"result\":{\"chain\":\"main\",\"blocks\":%lld,\"difficulty\":50,"
             "\"mediantime\":1000,\"initialblockdownload\":true},\"error\":null}",
             (long long)height);
    settings.recorded_method = "getblockchaininfo";
    settings.recorded_body = info;
    start(&thread, &settings, 0);
    snprintf(url, sizeof(url), "http://127.0.0.1:%u", fake_daemon_port(thread.daemon));
    trial_daemon_check(&(struct pool_daemon){.url = url}, &chain, &found);
    found.chain = &chain; // the check of the coin accepts no copy of its row
    net_wake_send(thread.end);
    pthread_join(thread.thread, nullptr);
    clear(&thread);

    struct buffer out = buffer_init_fixed(text, sizeof(text) - 1);
    struct json_writer writer = json_writer_init(&out);
    setup_survey_write_daemon(&writer, nullptr, &found);
    const char *member = strstr(text, "\"block_work\":");
    assert_non_null(member);
    return strtod(strchr(member, ':') + 1, nullptr);
}

static void assert_refused_for(const char *pool, int64_t height, const char *id, const char *words)
{
    const struct fake_daemon_settings settings = on_main(height, id);
    struct trial_daemon found = try_daemon(&settings, pool);
    assert_true(found.is_of_other_chain);
    if (strstr(found.error.text, words) == nullptr)
        fail_msg("%s", found.error.text);
}

UNIT_TEST(daemon_of_another_coin_than_the_pools_is_named)
{
    assert_refused_for("bitcoin", 500000, CASH_FORK, "but your full node is on Bitcoin Cash.");
    assert_refused_for("bitcoincash", 500000, OTHER_ID, "but your full node is on Bitcoin.");
    assert_refused_for("bitcoincash", 600000, CASH_FORK, "but your full node is on Bitcoin SV.");
    assert_refused_for("bitcoin", 970000, OTHER_ID, "without the pool's anchor block");
}

UNIT_TEST(anchor_that_the_daemon_does_not_show_is_no_other_chain)
{
    const struct fake_daemon_settings settings = on_main(970000, nullptr);
    struct trial_daemon found = try_daemon(&settings, "bitcoin");
    assert_non_null(strstr(found.error.text, "rejected getblockhash"));
}

static void assert_no_new_pool(const char *chain, struct fake_daemon_settings settings,
                               const char *words)
{
    struct daemon_thread thread;
    struct pool pool;
    struct error error = {};
    start(&thread, &settings, 1);
    assert_false(ask_for(chain, &thread, &pool, &error));
    clear(&thread);
    if (strstr(error.text, words) == nullptr)
        fail_msg("%s", error.text);
}

UNIT_TEST(new_pool_needs_a_synced_daemon_of_its_coin)
{
    assert_no_new_pool("bitcoin", on_main(500000, CASH_FORK), "of Bitcoin Cash, not of Bitcoin:");
    assert_no_new_pool("bitcoincash", on_main(970000, OTHER_ID), "of Bitcoin, not of Bitcoin Cash");
    // bchd and btcd do not report an initial download.
    assert_no_new_pool("bitcoincash", on_main(500000, CASH_FORK), "still downloads the chain");
    struct fake_daemon_settings settings = on_main(900000, OTHER_ID);
    settings.error_method = "getblocktemplate";
    settings.error_code = -10;
    settings.error_message = "Bitcoin is downloading blocks...";
    assert_no_new_pool("bitcoin", settings, "still downloads the chain");
}

UNIT_TEST(expired_daemon_has_accepted_the_password)
{
    const struct fake_daemon_settings settings = {
        .error_method = "getblockchaininfo", .error_code = -100, .error_message = "Use expire=0."};
    struct trial_daemon found = try_daemon(&settings, nullptr);
    assert_true(found.state.is_accepted);
    assert_non_null(strstr(found.error.text, "upgrade the full node"));
    assert_null(strstr(found.error.text, "expire=0"));
}

UNIT_TEST(anchor_is_the_last_one_that_is_deep)
{
    assert_int_equal(anchor_height(100, 0), 0);
    assert_int_equal(anchor_height(4032 + 143, 0), 2016);
    assert_int_equal(anchor_height(4032 + 144, 0), 4032);
}

UNIT_TEST(daemon_that_syncs_slow_blocks_gives_the_odds_of_fast_ones)
{
    double of_anchor = block_work_shown(500000, UINT32_MAX);
    assert_true(of_anchor > 1e20);
    assert_int_equal(lround(of_anchor / block_work_shown(500000, 1001)), 10);
    assert_int_equal(lround(block_work_shown(1000000, 1001) / 0x1p32), 5);
    assert_int_equal(lround(block_work_shown(1000000, 1000) / 0x1p32), 50);
}

// The coin compares a header's time with the eleven headers before it; the pool starts at its
// anchor.
UNIT_TEST(anchor_is_none_that_the_pool_could_not_go_on_from)
{
    assert_int_equal(anchor_height(4300, 4033), 2016);
    assert_int_equal(anchor_height(4300, 4042), 2016);
    assert_int_equal(anchor_height(4300, 4043), 4032);
    assert_int_equal(anchor_height(2300, 2017), 0);
}

// Bitcoin Knots 29.4.1 still reports its chain as "main".
UNIT_TEST(pool_is_not_anchored_in_the_chain_of_other_rules)
{
    struct daemon_thread thread;
    struct pool pool;
    struct error error = {};
    struct fake_daemon_settings settings = {
        .error_method = "getblocktemplate",
        .error_code = -8,
        .error_message = "Support for 'blake2b' rule requires explicit client support"};
    start(&thread, &settings, 300);
    assert_false(ask_for("regtest", &thread, &pool, &error));
    assert_non_null(strstr(error.text, "is not on Bitcoin's chain"));
    assert_non_null(strstr(error.text, "Use Bitcoin Core"));
    clear(&thread);
    settings.error_code = -9;
    settings.error_message = "Bitcoin is not connected!";
    start(&thread, &settings, 300);
    assert_true(ask_for("regtest", &thread, &pool, &error));
    clear(&thread);
}

static double difficulty_on_testnet4(int of_tip)
{
    struct daemon_thread thread;
    struct pool_daemon_state found;
    char url[64], info[128];
    struct error error = {};
    snprintf(info, sizeof(info),
             "{\"result\":{\"chain\":\"testnet4\",\"blocks\":7,\"difficulty\":%d},\"error\":null}",
             of_tip);
    const struct fake_daemon_settings settings = {
        .recorded_method = "getblockchaininfo", .recorded_body = info, .recorded_status = 200};
    start(&thread, &settings, 7);
    snprintf(url, sizeof(url), "http://127.0.0.1:%u", fake_daemon_port(thread.daemon));
    if (!pool_daemon_check(&(struct pool_daemon){.url = url}, chain_params_by_name("testnet4"),
                           nullptr, &found, &error))
        fail_msg("%s", error.text);
    net_wake_send(thread.end);
    pthread_join(thread.thread, nullptr);
    clear(&thread);
    return found.difficulty;
}

UNIT_TEST(easy_tip_leaves_the_difficulty_unknown)
{
    assert_true(difficulty_on_testnet4(1) == 0);
    assert_true(difficulty_on_testnet4(2) == 2);
}

UNIT_TEST(check_tells_closed_port_wrong_chain_and_usable_daemon_apart)
{
    struct daemon_thread thread;
    struct pool_daemon_state found;
    char url[64];
    struct error error = {};
    const struct pool_daemon daemon = {.url = url};
    start(&thread, &(struct fake_daemon_settings){}, 7);
    snprintf(url, sizeof(url), "http://127.0.0.1:%u", fake_daemon_port(thread.daemon));
    assert_false(
        pool_daemon_check(&daemon, chain_params_by_name("testnet4"), nullptr, &found, &error));
    assert_true(found.is_reached && found.is_accepted);
    assert_non_null(strstr(error.text, "the pool uses testnet4"));
    assert_true(
        pool_daemon_check(&daemon, chain_params_by_name("regtest"), nullptr, &found, &error));
    assert_int_equal(found.height, 7);
    net_wake_send(thread.end);
    pthread_join(thread.thread, nullptr);
    clear(&thread);
    assert_false(
        pool_daemon_check(&daemon, chain_params_by_name("regtest"), nullptr, &found, &error));
    assert_false(found.is_reached);
}

UNIT_TEST(successor_keeps_all_settings_but_those_of_grains)
{
    assert_successor_of(1);
    assert_successor_of(2);
}

UNIT_TEST(refusal_of_the_settings_is_passed_on_unchanged)
{
    struct error error, cause;
    struct daemon_client client = {.http = nullptr};
    struct pool pool = {.chain = chain_params_by_name("regtest")};
    const struct backend_daemon_config config = {.url = "ftp://127.0.0.1"};
    assert_false(daemon_client_init(&client, &config, pool.chain, &cause));
    daemon_client_clear(&client);
    assert_false(pool_daemon_anchor(&(struct pool_daemon){.url = config.url}, &pool, &error));
    assert_string_equal(error.text, cause.text);
}

// The anchor in a chain of five periods, if blocks become fast so long after the one at `height`.
static uint32_t anchor_before_fast_blocks(int64_t height, uint32_t after_s)
{
    struct daemon_thread thread;
    struct chain_params chain = *chain_params_by_name("regtest");
    struct pool pool;
    struct error error = {};
    start(&thread, &(struct fake_daemon_settings){}, 5 * 2016 + 144);
    struct header header = header_decode(fake_daemon_header(thread.daemon, height));
    chain.fast_time = header.time + after_s;
    if (!ask_on(&chain, &thread, &pool, &error))
        fail_msg("%s", error.text);
    assert_memory_equal(pool.anchor_header, fake_daemon_header(thread.daemon, pool.anchor_height),
                        HEADER_SIZE);
    clear(&thread);
    return pool.anchor_height;
}

UNIT_TEST(anchor_is_the_last_one_over_a_day_before_fast_blocks)
{
    assert_int_equal(anchor_before_fast_blocks(10080, 86401), 10080);
    assert_int_equal(anchor_before_fast_blocks(6048, 86401), 6048);
    assert_int_equal(anchor_before_fast_blocks(6048, 86400), 4032);
    assert_int_equal(anchor_before_fast_blocks(0, 0), 0);
}
