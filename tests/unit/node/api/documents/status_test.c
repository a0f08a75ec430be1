// What the document "status" says in sentences, in the first hours of a pool above all.
#include <math.h>
#include <stdio.h>
#include <string.h>
#include "node/coin/address.h"
#include "node/api/documents/parts.h"
#include "node/mining/swarm/swarm.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"
#include "tests/unit/node/api/documents/ask.h"
#include "node/view/node/network.h"
#include "node/mining/upstream/feeds.h"

// Blocks go on while the pool has found no link yet, or none for long.
UNIT_TEST(status_tells_a_new_pool_from_one_without_links_for_long, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    static const char *const sentences[] = {"This pool is new", "no work for more than five"};
    for (size_t i = 0; i < 2; i++) {
        struct answer answer;
        node_fixture_add_blocks(fixture, 6);
        node_fixture_mint(fixture);
        assert_true(fixture->node.mining.work.mint->is_detached);
        ask(&fixture->node, &answer, "{\"command\":\"status\"}");
        assert_text_has(json_get(answer.root, "job"), "explanation", sentences[i]);
        answer_clear(&answer);
        node_fixture_grow(fixture, 12, 4);
    }
}

// The first link of such a pool credits nobody, and blocks that came since then bring no payout
// nearer.
UNIT_TEST(blocks_left_are_counted_from_the_first_link_that_credits, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct answer answer;
    struct link_view link;
    int64_t left;
    node_fixture_add_blocks(fixture, 6);
    node_fixture_add_link(fixture);
    assert_true(sharechain_link_at(fixture->node.sharechain, 1, &link));
    assert_true(u256_is_zero(&link.credits));
    node_fixture_mint(fixture);
    ask(&fixture->node, &answer, "{\"command\":\"status\"}");
    assert_text_has(json_get(answer.root, "job"), "explanation", "No work is recorded yet");
    answer_clear(&answer);
    node_fixture_add_blocks(fixture, 2);
    node_fixture_add_link(fixture);
    node_fixture_mint(fixture);
    ask(&fixture->node, &answer, "{\"command\":\"status\"}");
    assert_true(json_to_i64(json_get(json_get(answer.root, "job"), "solo_blocks_left"), &left));
    assert_int_equal(left, 6);
    answer_clear(&answer);
}

static void assert_pause_effect(struct idle_node *node, const char *text)
{
    struct answer answer;
    ask(node, &answer, "{\"command\":\"status\"}");
    assert_text_has(json_get(answer.root, "stratum"), "pause_effect", text);
    answer_clear(&answer);
}

static double get_double(struct json_value object, const char *name)
{
    double value = 0;
    assert_true(json_to_double(json_get(object, name), &value));
    return value;
}

static void assert_near(double value, double wanted)
{
    assert_true(fabs(value - wanted) <= 1e-6 * fabs(wanted));
}

UNIT_TEST(income_follows_from_difficulty_and_value_of_a_block, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct answer answer;
    ask(&fixture->node, &answer, "{\"command\":\"status\"}");
    assert_true(json_is_null(json_get(answer.root, "network_difficulty")));
    assert_true(json_is_null(json_get(json_get(answer.root, "income"), "sats_per_day")));
    answer_clear(&answer);
    node_fixture_grow(fixture, 60, 3);
    node_fixture_mint(fixture);
    ask(&fixture->node, &answer, "{\"command\":\"status\"}");
    struct json_value income = json_get(answer.root, "income");
    double hashes = 2; // per block, at the easiest bits
    double value = (double)fixture->node.mining.work.mint->coinbase_value;
    assert_near(get_double(answer.root, "network_difficulty"), 0xffff / (0x7fffff * 0x1p24));
    assert_near(get_double(income, "hashrate"), 1e6);
    assert_near(get_double(income, "sats_per_day"), value * 1e6 * 86400 / hashes);
    assert_true(get_double(income, "first_payment_s") > get_double(income, "counts_after_s"));
    bool is_shown = true;
    assert_true(json_to_bool(json_get(income, "has_estimates"), &is_shown) && !is_shown);
    answer_clear(&answer);
}

static void connect_miner(struct node_fixture *fixture, const struct script *payout)
{
    struct miner_book *book = fixture->node.books.miner_book;
    struct now now = net_loop_now(fixture->node.loop);
    struct stratum_session_view view = {
        .channel = {1}, .worker = "ana", .kind = "bitaxe", .team = "", .payout = payout};
    struct stratum_checked_share checked = {.channel = {1},
                                            .worker = "ana",
                                            .verdict = STRATUM_ACCEPTED,
                                            .difficulty = 1,
                                            .hash_difficulty = 0x1p-33};
    miner_book_connected(book, &view, now);
    now.mono.ms += 1000; // its work since then took a second
    miner_book_checked(book, &checked, now);
}

static void ask_address(struct node_fixture *fixture, uint32_t script, struct answer *answer)
{
    const struct script payout = maker_script(script);
    char address[ADDRESS_SIZE_MAX], request[160];
    assert_true(address_encode(fixture->pool.chain, &payout, address));
    snprintf(request, sizeof(request), "{\"command\":\"address\",\"address\":\"%s\"}", address);
    ask(&fixture->node, answer, request);
}

// No link has recorded its work, but each block pays it.
UNIT_TEST(only_miner_of_a_new_pool_expects_the_whole_block, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct script payout = maker_script(1);
    struct answer answer;
    node_fixture_mint(fixture);
    connect_miner(fixture, &payout);
    ask_address(fixture, 1, &answer);
    struct u256 expected = get_u256(answer.root, "expected_sats");
    assert_int_equal(u256_low_u64(&expected), fixture->node.mining.work.mint->coinbase_value);
    struct json_value earnings = json_get(answer.root, "earnings");
    double hashrate = get_double(earnings, "hashrate");
    assert_true(hashrate > 0);
    assert_near(get_double(earnings, "next_payment_s"), 2 / hashrate);
    assert_near(get_double(earnings, "payment_chance_day"), 1);
    assert_near(get_double(earnings, "best_part"), 0x1p-33 * 0x7fffff * 0x1p24 / 0xffff);
    answer_clear(&answer);
}

// Size times frequency is the address's part of the pool's income, whether it is drawn or not.
UNIT_TEST(payments_below_the_minimum_are_larger_and_rarer, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    node_fixture_grow(fixture, 60, 3);
    for (int is_drawn = 0; is_drawn < 2; is_drawn++) {
        struct answer status, answer;
        node_fixture_mint(fixture);
        double value = (double)fixture->node.mining.work.mint->coinbase_value;
        if (is_drawn)
            fixture->pool.min_payout = chain_subsidy(fixture->pool.chain, PACE_USUAL, 1) / 10 * 9;
        ask(&fixture->node, &status, "{\"command\":\"status\"}");
        ask_address(fixture, 2, &answer);
        struct json_value payment = json_get(json_get(answer.root, "earnings"), "payment");
        double part = get_double(json_get(answer.root, "window"), "part");
        double blocks_part = is_drawn ? part : 1; // the block has room for one such payout
        // The forecast leaves out five minutes of the time since the last link.
        struct link_view first;
        assert_true(sharechain_link_at(fixture->node.sharechain, 1, &first));
        double span_s = get_double(status.root, "now") - first.time;
        double hashrate = get_double(status.root, "pool_hashrate") * span_s / (span_s - 300);
        double wait_s = 2 / hashrate / blocks_part;
        assert_near(get_double(payment, "blocks_part"), blocks_part);
        assert_near(get_double(payment, "sats"), value * part / blocks_part);
        assert_near(get_double(payment, "wait_s"), wait_s);
        answer_clear(&answer);
        answer_clear(&status);
    }
}

// The window of its first hours would promise the wrong part for years.
UNIT_TEST(slow_pool_pays_a_new_miner_by_its_hashrate, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct script payout = maker_script(2);
    struct answer answer;
    node_fixture_grow(fixture, 60, 3);
    node_fixture_mint(fixture);
    connect_miner(fixture, &payout);
    ((struct mint *)(uintptr_t)fixture->node.mining.work.mint)->header_bits = 0x1900ffff;
    ask_address(fixture, 2, &answer);
    struct json_value earnings = json_get(answer.root, "earnings");
    struct json_value payment = json_get(earnings, "payment");
    double wait_s = get_double(payment, "wait_s");
    assert_true(get_double(json_get(answer.root, "window"), "part") < 0.5);
    assert_near(get_double(payment, "sats") * 86400 / wait_s, get_double(earnings, "sats_per_day"));
    assert_near(get_double(payment, "chance_month"), 1 - exp(-2629800 / wait_s));
    assert_near(get_double(payment, "chance_year"), 1 - exp(-31557600 / wait_s));
    answer_clear(&answer);
}

UNIT_TEST(banner_says_how_far_the_sync_is)
{
    char text[VIEW_PROGRESS_SIZE];
    struct sync_stats sync = {.phase = SYNC_ALONE};
    view_sync_progress(&sync, text);
    assert_string_equal(text, "");
    sync = (struct sync_stats){.phase = SYNC_PROVING, .is_behind = true, .remaining_ms = -1};
    view_sync_progress(&sync, text);
    assert_string_equal(text, "0 % done. ");
    sync = (struct sync_stats){
        .phase = SYNC_FETCHING, .is_behind = true, .done_permille = 429, .remaining_ms = 44001};
    view_sync_progress(&sync, text);
    assert_string_equal(text, "42 % done, about 45 s left. ");
    // A node that is behind is never reported as done.
    sync = (struct sync_stats){.phase = SYNC_DONE, .is_behind = true, .done_permille = 1000};
    assert_int_not_equal(swarm_progress_of(&sync).phase, SYNC_DONE);
    assert_int_equal(swarm_progress_of(&sync).done_percent, 99);
}

UNIT_TEST(miners_without_work_wait_only_for_a_fall_back_pool, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    struct config_list *pools = &fixture->config.upstream_url;
    assert_pause_effect(node, "switch to their backup pool");
    snprintf(pools->items[0], sizeof(pools->items[0]), "stratum+tcp://127.0.0.1:1");
    pools->count = 1;
    feeds_configure(node->mining.miners.feeds, node->config);
    work_follow_sources(&node->mining.work);
    work_make(&node->mining.work);
    const struct stratum_peer peer = {.ip = {IP_V4, {192, 0, 2, 1}}, .text = "192.0.2.1:7"};
    uint64_t session;
    struct now now = net_loop_now(node->loop);
    assert_int_equal(stratum_connected(node->stratum, &peer, now, &session), STRATUM_CONNECTED);
    assert_pause_effect(node, "stay connected and wait for work of a fall-back pool");
}

// A reason is worded once: as it stands in /readyz and the log, and as a whole sentence on top.
UNIT_TEST(banner_is_the_reason_for_the_pause_as_a_sentence, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct answer answer;
    node_fixture_grow(fixture, 3, 1);
    fixture->pool.genesis_time = UINT32_MAX; // before any clock of today
    work_make(&fixture->node.mining.work);
    ask(&fixture->node, &answer, "{\"command\":\"status\"}");
    struct json_value banner = json_get(answer.root, "banner");
    struct json_value stratum = json_get(answer.root, "stratum");
    assert_text_has(stratum, "pause_reason", "this machine's clock is at least ");
    assert_text_has(banner, "text", "This machine's clock is at least ");
    assert_text_has(banner, "text", " behind.");
    assert_text_has(banner, "advice", "timedatectl set-ntp true");
    answer_clear(&answer);
}
