// What a node counts, and the times between its stages by a clock that the test sets.
#include "node/api/metrics/metrics.h"
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

#define MS UINT64_C(1000000)

static uint64_t *clock_ns(void)
{
    static uint64_t ns;
    return &ns;
}

static uint64_t read_clock(void)
{
    return *clock_ns();
}

static void pass(uint64_t ns)
{
    *clock_ns() += ns;
}

struct test {
    struct node_fixture fixture;
    struct metrics *metrics;
    struct stopwatch *watch;
    struct buffer text;
};

static int set_up_with(void **state, void (*open)(struct node_fixture *fixture))
{
    struct test *test = calloc(1, sizeof(*test));
    open(&test->fixture);
    *clock_ns() = 7 * MS;
    test->metrics = metrics_new(idle_node_sources(&test->fixture.node), nullptr);
    assert_non_null(test->metrics);
    test->fixture.node.metrics = test->metrics;
    test->watch = &test->fixture.node.mining.stopwatch;
    test->watch->clock = read_clock;
    idle_node_sources(&test->fixture.node);
    test->text = buffer_init(METRICS_SIZE_MAX);
    *state = test;
    return 0;
}

static int set_up(void **state)
{
    return set_up_with(state, node_fixture_open);
}

static int set_up_merged(void **state)
{
    return set_up_with(state, node_fixture_open_merged);
}

static int tear_down(void **state)
{
    struct test *test = *state;
    metrics_free(test->metrics);
    buffer_clear(&test->text);
    node_fixture_close(&test->fixture);
    free(test);
    return 0;
}

static const char *write_all(struct test *test)
{
    buffer_reset(&test->text);
    idle_node_sources(&test->fixture.node);
    metrics_write(test->metrics, &(struct http_server_counts){.connections = 0}, &test->text);
    write_u8(&test->text, 0);
    assert_false(test->text.failed);
    return (const char *)test->text.data;
}

// Of one series, as it is written.
static double value_of(struct test *test, const char *series)
{
    char line[128];
    snprintf(line, sizeof(line), "\n%s ", series);
    const char *found = strstr(write_all(test), line);
    if (found == nullptr)
        fail_msg("there is no %s", series);
    return strtod(found + strlen(line), nullptr);
}

static void assert_value(struct test *test, const char *series, double wanted)
{
    double is = value_of(test, series);
    if (!(fabs(is - wanted) < 1e-9))
        fail_msg("%s is %.12g, not %.12g", series, is, wanted);
}

UNIT_TEST(what_engines_count_is_read_when_asked, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->fixture.node;
    assert_value(test, "shoal_chain_height", 0);
    assert_true(isnan(value_of(test, "shoal_chain_tip_age_seconds")));
    node_fixture_grow(&test->fixture, 70, 10);
    struct sharechain_counts counts = sharechain_counts(node->sharechain);
    assert_true(counts.links >= 70);
    assert_value(test, "shoal_chain_height", (double)counts.links);
    assert_value(test, "shoal_chain_links", (double)counts.links);
    assert_value(test, "shoal_chain_shares", (double)counts.shares);
    assert_value(test, "shoal_chain_spacing_seconds", 30);
    assert_value(test, "shoal_store_health{state=\"healthy\"}", 1);
    assert_value(test, "shoal_store_health{state=\"disk_full\"}", 0);
    assert_value(test, "shoal_miners_served", 0);
    assert_value(test, "shoal_daemons{state=\"checking\"}", 1);
    assert_true(isnan(value_of(test, "shoal_daemon_latency_seconds{daemon=\"1\"}")));
    assert_true(isnan(value_of(test, "shoal_template_height")));
    assert_true(value_of(test, "process_open_fds") > 3);
    assert_true(value_of(test, "process_resident_memory_bytes") > 1 << 20);
    assert_true(value_of(test, "shoal_pool_hashrate_hashes_per_second") > 0);
    struct stratum_peer peer = {.ip = {.family = IP_V4}};
    uint64_t session;
    assert_int_equal(stratum_connected(node->stratum, &peer, net_loop_now(node->loop), &session),
                     STRATUM_REFUSED_PAUSED);
    assert_value(test, "shoal_connections_refused_total{reason=\"no_work\"}", 1);
    assert_value(test, "shoal_connections_refused_total{reason=\"full\"}", 0);
}

UNIT_TEST(blocks_are_counted_by_fate_and_place, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->fixture.node;
    node_fixture_grow(&test->fixture, 70, 10);
    for (size_t i = 0; i < 5; i++)
        node_fixture_find_block(&test->fixture);
    static const enum block_fate given[] = {BLOCK_ACCEPTED, BLOCK_KNOWN, BLOCK_STALE,
                                            BLOCK_INCONCLUSIVE};
    for (size_t i = 0; i < 4; i++) {
        struct block_report report = {.hash =
                                          ledger_found(node->books.ledger, COIN_OWN).items[i]->id,
                                      .fate = given[i],
                                      .reason = ""};
        blocks_result(&node->mining.coins[COIN_OWN].blocks, &report);
    }
    node_fixture_place(&test->fixture, ledger_found(node->books.ledger, COIN_OWN).items[1], -1);
    node_fixture_place(&test->fixture, ledger_found(node->books.ledger, COIN_OWN).items[3],
                       -1); // lost at once
    assert_value(test, "shoal_blocks_found_total", 5);
    assert_value(test, "shoal_blocks{fate=\"accepted\"}", 1);
    assert_value(test, "shoal_blocks{fate=\"known\"}", 1);
    assert_value(test, "shoal_blocks{fate=\"stale\"}", 1);
    assert_value(test, "shoal_blocks{fate=\"rejected\"}", 0);
    assert_value(test, "shoal_blocks{fate=\"open\"}", 1);
    assert_value(test, "shoal_blocks_placed{place=\"in_chain\"}", 1);
    assert_value(test, "shoal_blocks_placed{place=\"orphaned\"}", 2);
}

UNIT_TEST(tip_changes_that_leave_links_are_reorganisations, set_up, tear_down)
{
    struct test *test = *state;
    metrics_apply(test->metrics,
                  &(struct event){.kind = EVENT_LINK, .link = &(struct new_tip){.depth = 0}});
    assert_value(test, "shoal_chain_reorganisations_total", 0);
    metrics_apply(test->metrics,
                  &(struct event){.kind = EVENT_LINK, .link = &(struct new_tip){.depth = 3}});
    metrics_apply(test->metrics,
                  &(struct event){.kind = EVENT_LINK, .link = &(struct new_tip){.depth = 1}});
    assert_value(test, "shoal_chain_reorganisations_total", 2);
    assert_value(test, "shoal_chain_links_left_total", 4);
}

UNIT_TEST(answer_is_measured_from_the_first_read_of_its_turn_to_the_write, set_up, tear_down)
{
    struct test *test = *state;
    stopwatch_received(test->watch);
    pass(MS);
    stopwatch_received(test->watch); // another miner in the same turn
    uint64_t mark = stopwatch_submit_arrived(test->watch);
    pass(MS);
    stopwatch_submit_answered(test->watch, mark);
    assert_value(test, "shoal_submit_answer_seconds_count", 0);
    pass(MS);
    stopwatch_sent(test->watch);
    assert_value(test, "shoal_submit_answer_seconds_count", 1);
    assert_value(test, "shoal_submit_answer_seconds_sum", 0.003);
    assert_value(test, "shoal_submit_answer_seconds_bucket{le=\"0.0025\"}", 0);
    assert_value(test, "shoal_submit_answer_seconds_bucket{le=\"0.005\"}", 1);
    stopwatch_sent(test->watch); // a job: nothing waits
    assert_value(test, "shoal_submit_answer_seconds_count", 1);
}

UNIT_TEST(time_as_long_as_a_bound_belongs_to_its_bucket, set_up, tear_down)
{
    struct test *test = *state;
    stopwatch_turn_ended(test->watch, 0);
    pass(25 * MS);
    stopwatch_turn_ended(test->watch, 0);
    pass(25 * MS + 1);
    stopwatch_turn_ended(test->watch, 0);
    pass(11000 * MS);
    stopwatch_turn_ended(test->watch, 0);
    assert_value(test, "shoal_loop_turn_seconds_bucket{le=\"0.01\"}", 0);
    assert_value(test, "shoal_loop_turn_seconds_bucket{le=\"0.025\"}", 1);
    assert_value(test, "shoal_loop_turn_seconds_bucket{le=\"0.05\"}", 2);
    assert_value(test, "shoal_loop_turn_seconds_bucket{le=\"10\"}", 2);
    assert_value(test, "shoal_loop_turn_seconds_bucket{le=\"+Inf\"}", 3);
}

UNIT_TEST(answer_that_waits_for_the_disk_is_measured_over_turns, set_up, tear_down)
{
    struct test *test = *state;
    stopwatch_received(test->watch);
    uint64_t mark = stopwatch_submit_arrived(test->watch);
    stopwatch_turn_ended(test->watch, 0);
    pass(20 * MS);
    stopwatch_received(test->watch);
    stopwatch_submit_answered(test->watch, mark);
    stopwatch_sent(test->watch);
    assert_value(test, "shoal_submit_answer_seconds_sum", 0.02);
}

UNIT_TEST(more_answers_in_one_write_than_are_kept_are_counted_all, set_up, tear_down)
{
    struct test *test = *state;
    stopwatch_received(test->watch);
    for (size_t i = 0; i < 1000; i++)
        stopwatch_submit_answered(test->watch, stopwatch_submit_arrived(test->watch));
    stopwatch_sent(test->watch);
    assert_value(test, "shoal_submit_answer_seconds_count", 1000);
}

// As work.c does it.
static void see_template(struct test *test, bool is_new_block)
{
    metrics_apply(test->metrics,
                  &(struct event){.kind = EVENT_TEMPLATE, .is_new_block = is_new_block});
    if (is_new_block)
        stopwatch_template_seen(test->watch);
}

static void make_work(struct test *test, bool is_new_block)
{
    stopwatch_work_made(test->watch, is_new_block ? &(struct trace_block){.height = 7} : nullptr);
    metrics_apply(test->metrics, &(struct event){.kind = EVENT_JOB, .is_new_block = is_new_block});
}

#define NEW_BLOCK(stage) "shoal_new_block_seconds_" stage

UNIT_TEST(new_block_is_measured_from_its_report_to_the_last_miner, set_up, tear_down)
{
    struct test *test = *state;
    stopwatch_tip_seen(test->watch);
    pass(MS);
    see_template(test, true);
    pass(MS);
    see_template(test, false); // more fees
    pass(MS);
    make_work(test, true);
    for (size_t i = 0; i < 3; i++) {
        pass(MS);
        stopwatch_sent(test->watch);
    }
    stopwatch_work_sent(test->watch);
    pass(MS);
    stopwatch_sent(test->watch); // later jobs are no part of it
    assert_value(test, NEW_BLOCK("sum{stage=\"work_made\"}"), 0.003);
    assert_value(test, NEW_BLOCK("sum{stage=\"first_notified\"}"), 0.004);
    assert_value(test, NEW_BLOCK("sum{stage=\"last_notified\"}"), 0.006);
    assert_value(test, NEW_BLOCK("count{stage=\"last_notified\"}"), 1);
    assert_value(test, "shoal_templates_total{kind=\"new_block\"}", 1);
    assert_value(test, "shoal_templates_total{kind=\"refresh\"}", 1);
}

UNIT_TEST(work_on_the_same_block_is_not_measured, set_up, tear_down)
{
    struct test *test = *state;
    see_template(test, true); // miners have an empty block already
    make_work(test, false);
    stopwatch_sent(test->watch);
    stopwatch_work_sent(test->watch);
    make_work(test, true); // of a pause that ended: its template is long known
    stopwatch_sent(test->watch);
    stopwatch_work_sent(test->watch);
    assert_value(test, NEW_BLOCK("count{stage=\"work_made\"}"), 0);
    assert_value(test, NEW_BLOCK("count{stage=\"first_notified\"}"), 0);
    assert_value(test, NEW_BLOCK("count{stage=\"last_notified\"}"), 0);
}

UNIT_TEST(new_block_without_miners_has_no_miner_notified, set_up, tear_down)
{
    struct test *test = *state;
    see_template(test, true);
    make_work(test, true);
    stopwatch_work_sent(test->watch);
    stopwatch_sent(test->watch);
    assert_value(test, NEW_BLOCK("count{stage=\"work_made\"}"), 1);
    assert_value(test, NEW_BLOCK("count{stage=\"first_notified\"}"), 0);
    assert_value(test, NEW_BLOCK("count{stage=\"last_notified\"}"), 0);
}

#define PEERS 3

struct peers {
    uint32_t owed[PEERS]; // of their streams
};

static void tell_share(struct test *test, struct peers *peers)
{
    uint32_t *const owed[PEERS] = {&peers->owed[0], &peers->owed[1], &peers->owed[2]};
    test->fixture.node.mining.stopwatch.found_ns = read_clock();
    stopwatch_share_relayed(test->watch, owed, PEERS);
}

#define RELAY(stage) "shoal_share_relay_seconds_" stage

UNIT_TEST(share_is_measured_to_the_first_and_the_last_peer, set_up, tear_down)
{
    struct test *test = *state;
    struct peers peers = {};
    stopwatch_stream_written(test->watch, &peers.owed[0]); // something else, before
    tell_share(test, &peers);
    for (size_t i = 0; i < PEERS; i++) {
        pass(MS);
        stopwatch_stream_written(test->watch, &peers.owed[i]);
        stopwatch_stream_written(test->watch, &peers.owed[i]);
    }
    assert_value(test, RELAY("count{stage=\"first_peer\"}"), 1);
    assert_value(test, RELAY("sum{stage=\"first_peer\"}"), 0.001);
    assert_value(test, RELAY("count{stage=\"last_peer\"}"), 1);
    assert_value(test, RELAY("sum{stage=\"last_peer\"}"), 0.003);
}

UNIT_TEST(shares_overtake_each_other_in_one_write, set_up, tear_down)
{
    struct test *test = *state;
    struct peers peers = {};
    tell_share(test, &peers);
    pass(MS);
    stopwatch_stream_written(test->watch, &peers.owed[0]);
    tell_share(test, &peers);
    pass(MS);
    for (size_t i = 0; i < PEERS; i++) // both shares to the last two
        stopwatch_stream_written(test->watch, &peers.owed[i]);
    assert_value(test, RELAY("sum{stage=\"first_peer\"}"), 0.001 + 0.001);
    assert_value(test, RELAY("count{stage=\"last_peer\"}"), 2);
    assert_value(test, RELAY("sum{stage=\"last_peer\"}"), 0.002 + 0.001);
}

UNIT_TEST(peer_that_goes_is_not_waited_for, set_up, tear_down)
{
    struct test *test = *state;
    struct peers peers = {};
    tell_share(test, &peers);
    pass(MS);
    stopwatch_stream_gone(test->watch, &peers.owed[1]);
    stopwatch_stream_written(test->watch, &peers.owed[0]);
    pass(MS);
    stopwatch_stream_written(test->watch, &peers.owed[2]);
    assert_value(test, RELAY("sum{stage=\"last_peer\"}"), 0.002);
    tell_share(test, &peers);
    for (size_t i = 0; i < PEERS; i++)
        stopwatch_stream_gone(test->watch, &peers.owed[i]);
    assert_value(test, RELAY("count{stage=\"first_peer\"}"), 1);
    assert_value(test, RELAY("count{stage=\"last_peer\"}"), 1);
}

// What is beyond the places is not measured; places come back.
UNIT_TEST(shares_that_nobody_takes_do_not_pile_up, set_up, tear_down)
{
    struct test *test = *state;
    struct peers peers = {};
    for (size_t i = 0; i < 100; i++)
        tell_share(test, &peers);
    for (size_t i = 0; i < PEERS; i++)
        stopwatch_stream_written(test->watch, &peers.owed[i]);
    assert_value(test, RELAY("count{stage=\"last_peer\"}"), 32);
    tell_share(test, &peers);
    for (size_t i = 0; i < PEERS; i++)
        stopwatch_stream_written(test->watch, &peers.owed[i]);
    assert_value(test, RELAY("count{stage=\"last_peer\"}"), 33);
}

UNIT_TEST(share_without_peers_is_not_measured, set_up, tear_down)
{
    struct test *test = *state;
    stopwatch_share_relayed(test->watch, nullptr, 0);
    assert_value(test, RELAY("count{stage=\"first_peer\"}"), 0);
    assert_value(test, RELAY("count{stage=\"last_peer\"}"), 0);
}

UNIT_TEST(block_is_measured_to_the_first_answer, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->fixture.node;
    node_fixture_grow(&test->fixture, 70, 10);
    for (size_t i = 0; i < 3; i++)
        node_fixture_find_block(&test->fixture);
    ledger_found(node->books.ledger, COIN_OWN).items[0]->find.found_ns = read_clock();
    ledger_found(node->books.ledger, COIN_OWN).items[1]->find.found_ns = read_clock();
    pass(40 * MS);
    struct block_report report = {.hash = ledger_found(node->books.ledger, COIN_OWN).items[0]->id,
                                  .fate = BLOCK_ACCEPTED,
                                  .reason = ""};
    blocks_result(&node->mining.coins[COIN_OWN].blocks, &report);
    pass(MS);
    blocks_result(&node->mining.coins[COIN_OWN].blocks, &report); // a second daemon
    report.hash = ledger_found(node->books.ledger, COIN_OWN).items[1]->id;
    report.fate = BLOCK_UNREACHABLE; // nobody answered
    blocks_result(&node->mining.coins[COIN_OWN].blocks, &report);
    report.hash = ledger_found(node->books.ledger, COIN_OWN).items[2]->id; // of an earlier life
    report.fate = BLOCK_ACCEPTED;
    blocks_result(&node->mining.coins[COIN_OWN].blocks, &report);
    assert_value(test, "shoal_block_answer_seconds_count", 1);
    assert_value(test, "shoal_block_answer_seconds_sum", 0.04);
}

// Two commits that wait to be told.
static bool next_commit(struct store *, struct store_commit *commit)
{
    static unsigned given;
    *commit = (struct store_commit){.duration_us = 1500, .bytes = 1000};
    given++;
    return given <= 2;
}

UNIT_TEST(commits_are_counted_when_the_store_rings, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->fixture.node;
    struct store *real = node->store;
    const struct store_kind kind = {.next_commit = next_commit};
    struct store told = {.kind = &kind};
    node->store = &told;
    idle_node_sources(node);
    stopwatch_store_woken(test->watch, test->fixture.node.store);
    node->store = real;
    assert_value(test, "shoal_store_commit_seconds_count", 2);
    assert_value(test, "shoal_store_commit_seconds_sum", 0.003);
    assert_value(test, "shoal_store_committed_bytes_total", 2000);
}

UNIT_TEST(turn_is_measured_from_the_end_of_the_last, set_up, tear_down)
{
    struct test *test = *state;
    stopwatch_turn_ended(test->watch, 0); // the start of the first is unknown
    assert_value(test, "shoal_loop_turn_seconds_count", 0);
    pass(30 * MS);
    stopwatch_turn_ended(test->watch, 0);
    assert_value(test, "shoal_loop_turn_seconds_count", 1);
    assert_value(test, "shoal_loop_turn_seconds_sum", 0.03);
}

UNIT_TEST(pool_with_an_odd_name_is_one_series, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->fixture.node;
    metrics_free(test->metrics);
    snprintf(test->fixture.pool.name, sizeof(test->fixture.pool.name), "a\"b\\");
    test->metrics = metrics_new(idle_node_sources(node), nullptr);
    node->metrics = test->metrics;
    idle_node_sources(node);
    assert_value(test, "shoal_build_info{version=\"" SHOAL_VERSION "\",commit=\"unknown\"}", 1);
    assert_value(test, "shoal_pool_info{pool=\"a\\\"b\\\\\"}", 1);
}

UNIT_TEST(each_daemon_has_its_series_and_no_other, set_up, tear_down)
{
    struct test *test = *state;
    assert_null(strstr(write_all(test), "daemon=\"2\""));
    struct config_list *urls = &test->fixture.config.daemon.urls;
    snprintf(urls->items[urls->count++], sizeof(urls->items[0]), "http://ana:secret@127.0.0.1:2");
    assert_true(daemons_open(&test->fixture.node.mining.coins[COIN_OWN].daemons,
                             &test->fixture.error)); // a reload
    assert_value(test, "shoal_daemon_ready{daemon=\"2\"}", 0);
    assert_value(test, "shoal_daemon_failures_total{daemon=\"2\"}", 0);
    assert_null(strstr(write_all(test), "daemon=\"3\""));
}

UNIT_TEST(metric_of_a_null_member_keeps_its_series, set_up, tear_down)
{
    struct test *test = *state;
    assert_value(test, "shoal_miners_upstream", 0); // no fall-back pool is configured
    assert_true(isnan(value_of(test, "shoal_network_difficulty")));
}

// Prometheus refuses a text that has a metric or a series twice.
UNIT_TEST(each_metric_and_series_is_written_once, set_up_merged, tear_down)
{
    struct test *test = *state;
    struct config_list *urls = &test->fixture.config.aux_daemon.urls;
    snprintf(urls->items[urls->count++], sizeof(urls->items[0]), "http://ana:secret@127.0.0.1:2");
    assert_true(mining_open_daemons(&test->fixture.node.mining, COIN_AUX, &test->fixture.error));
    const char *text = write_all(test);
    assert_null(strstr(text, "daemon=\"2\"")); // the auxiliary one has no number
    for (const char *line = text; *line != '\0'; line = strchr(line, '\n') + 1) {
        char key[160];
        size_t size = line[0] == '#' ? strlen("# HELP ") : 0;
        size += strcspn(line + size, " ") + 1;
        snprintf(key, sizeof(key), "\n%.*s", (int)size, line);
        if (strstr(line, key) != nullptr)
            fail_msg("twice: %s", key);
    }
}

UNIT_TEST(pool_without_auxiliary_chain_has_no_metrics_of_one, set_up, tear_down)
{
    assert_null(strstr(write_all(*state), "shoal_aux_"));
}

UNIT_TEST(blocks_of_the_auxiliary_chain_are_counted_apart, set_up_merged, tear_down)
{
    struct test *test = *state;
    const struct ledger_block block = {.coin = COIN_AUX, .id = {{7}}, .height = 5};
    assert_non_null(blocks_add(&test->fixture.node.mining.coins[COIN_AUX].blocks, &block));
    assert_true(value_of(test, "shoal_aux_blocks_found_total") > 0);
    assert_true(value_of(test, "shoal_aux_blocks{fate=\"open\"}") > 0);
    assert_false(value_of(test, "shoal_blocks_found_total") > 0);
}
