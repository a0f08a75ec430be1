// From templates to work that is served, and when it is served no longer.
#include <stdio.h>
#include <string.h>
#include "node/base/json/json.h"
#include "node/coin/pow/target.h"
#include "node/mining/work/jobs.h"
#include "node/mining/swarm/state.h"
#include "tests/support/share_maker.h"
#include "tests/support/test_log.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"
#include "tests/unit/node/stratum_era.h"

static const struct header_node *best_header(const struct idle_node *node)
{
    return header_chain_best(sharechain_headers(node->sharechain));
}

// A template without transactions at the next height, as the daemon would give it now.
static void bring_template_on(struct node_fixture *fixture, const struct hash256 *id, uint32_t bits)
{
    struct idle_node *node = &fixture->node;
    const struct header_node *best = best_header(node);
    char prev[65];
    char text[512];
    hash_to_display(id, prev);
    snprintf(text, sizeof(text),
             "{\"version\":536870912,\"rules\":[],\"previousblockhash\":\"%s\",\"transactions\":[],"
             "\"coinbasevalue\":5000000000,\"bits\":\"%08x\",\"height\":%lld,\"curtime\":%lld}",
             prev, bits, (long long)best->height + 1,
             (long long)wall_seconds(net_loop_now(node->loop).wall));
    struct json *json = json_parse(text, strlen(text), 64);
    const struct coinbase_needs needs = {.weight = 4000, .sigops = 400};
    struct block_template *made = nullptr;
    const char *field = "";
    enum template_result result =
        block_template_parse(fixture->pool.chain, json_root(json), &needs, &made, &field);
    json_free(json);
    assert_int_equal(result, TEMPLATE_OK);
    const struct block_template *before = node->mining.work.block_template;
    node_fixture_bring(node, COIN_OWN, made, before == nullptr || before->is_provisional);
    block_template_release(made);
}

static void bring_template(struct node_fixture *fixture, uint32_t bits)
{
    bring_template_on(fixture, &best_header(&fixture->node)->id, bits);
}

static int set_up(void **state)
{
    node_fixture_set_up(state);
    node_fixture_grow(*state, 3, 3);
    return 0;
}

static bool is_served(const struct idle_node *node)
{
    return !hash_is_zero(&node->mining.work.prev);
}

UNIT_TEST(memory_of_a_template_counts_once_for_all_its_work, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct node_work *work = &fixture->node.mining.work;
    static struct template_tx tx = {.size = 1000};
    for (size_t i = 1; i <= 2; i++) {
        bring_template(fixture, best_header(&fixture->node)->bits);
        work->block_template->txs = &tx;
        work->block_template->txs_count = 1;
        work_make(work);
        work_make(work);
        assert_int_equal(stratum_templates_size(work->stratum), i * (tx.size + sizeof(tx)));
    }
}

UNIT_TEST(work_outlives_a_template_that_is_out_of_date_for_a_moment, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    uint32_t bits = header_chain_best(sharechain_headers(node->sharechain))->bits;
    bring_template(fixture, bits);
    work_make(&node->mining.work);
    assert_true(is_served(node));

    bring_template(fixture, bits - 1); // as the bits of testnet4 change
    work_make(&node->mining.work);
    assert_true(is_served(node));
    bring_template(fixture, bits);
    work_make(&node->mining.work);
    assert_true(is_served(node));
    assert_int_equal(node->mining.work.stale_since.ms, MONO_NEVER.ms);

    bring_template(fixture, bits - 1);
    work_make(&node->mining.work);
    assert_true(is_served(node));
    node->mining.work.stale_since.ms -= 10000; // it stays so
    work_make(&node->mining.work);
    assert_false(is_served(node));
}

UNIT_TEST(work_waits_a_minute_for_the_next_template_of_a_lender, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct node_work *work = &fixture->node.mining.work;
    bring_template(fixture, best_header(&fixture->node)->bits);
    work->block_template->lender.bytes[0] = 7;
    work_make(work);
    work->block_template->bits--; // as the bits of testnet4 change
    for (int step = 0; step < 3; step++) {
        work_make(work);
        assert_int_equal(is_served(&fixture->node), step < 2);
        work->stale_since.ms -= 30000;
    }
}

UNIT_TEST(new_tip_has_empty_work_until_its_template_arrives, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    bring_template(fixture, best_header(node)->bits);
    work_make(&node->mining.work);
    uint64_t era = stratum_era(node->stratum);
    node_fixture_add_blocks(fixture, 1);
    const struct header_node *tip = best_header(node);
    work_tip_changed(&node->mining.work, &tip->id);
    work_follow_sources(&node->mining.work);
    assert_true(node->mining.work.is_wanted);
    work_make(&node->mining.work);
    assert_int_equal(stratum_era(node->stratum), era + 1);
    assert_true(hash_equal(&node->mining.work.prev, &tip->id));
    assert_int_equal(node->mining.work.mint->coinbase_value,
                     chain_subsidy(node->pool->chain, tip->pace, tip->height + 1));
    assert_null(work_draft(&node->mining.work, COIN_OWN)); // no daemon has made this template

    // Its template arrives: shares of the empty block stay valid.
    bring_template(fixture, tip->bits);
    assert_true(node->mining.work.is_wanted);
    node->mining.work.block_template->coinbase_value += 1000;
    work_make(&node->mining.work);
    assert_int_equal(stratum_era(node->stratum), era + 1);
    assert_int_equal(node->mining.work.mint->coinbase_value,
                     chain_subsidy(node->pool->chain, tip->pace, tip->height + 1) + 1000);

    work_tip_changed(&node->mining.work, &tip->id);
    work_follow_sources(&node->mining.work);
    work_tip_changed(&node->mining.work, &tip->parent->id);
    work_follow_sources(&node->mining.work);
    assert_false(node->mining.work.is_wanted);
}

UNIT_TEST(header_of_a_new_tip_is_fetched_first, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    const struct hash256 unknown = {.bytes = {7}};
    bring_template(fixture, best_header(node)->bits);
    work_make(&node->mining.work);
    work_tip_changed(&node->mining.work, &unknown);
    work_follow_sources(&node->mining.work);
    assert_true(node->mining.work.is_fetching_headers);
    assert_false(node->mining.work.is_wanted);
    work_headers_finished(&node->mining.work, &unknown, HEADERS_NO_TIP);
    work_follow_sources(&node->mining.work);
    assert_false(node->mining.work.is_wanted);

    node_fixture_add_blocks(fixture, 1);
    node->mining.work.new_tip = best_header(node)->id; // as if it had just arrived
    work_headers_finished(&node->mining.work, &best_header(node)->id, HEADERS_DONE);
    work_follow_sources(&node->mining.work);
    assert_true(node->mining.work.is_wanted);
    work_make(&node->mining.work);
    assert_true(hash_equal(&node->mining.work.prev, &best_header(node)->id));
}

static void pause_work(struct node_work *work)
{
    work_set_refused(work, COIN_OWN, true);
    work_make(work);
    work_set_refused(work, COIN_OWN, false);
}

// Miners come back with what they found meanwhile, and only a new block makes that worthless.
UNIT_TEST(work_after_a_pause_is_of_the_same_block, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    bring_template(fixture, header_chain_best(sharechain_headers(node->sharechain))->bits);
    work_make(&node->mining.work);
    uint64_t era = stratum_era(node->stratum);
    pause_work(&node->mining.work);
    assert_false(is_served(node));
    work_make(&node->mining.work);
    assert_true(is_served(node));
    assert_int_equal(stratum_era(node->stratum), era);

    pause_work(&node->mining.work);
    node_fixture_grow(fixture, 1, 1);
    bring_template(fixture, header_chain_best(sharechain_headers(node->sharechain))->bits);
    work_make(&node->mining.work);
    assert_int_equal(stratum_era(node->stratum), era + 1);
}

UNIT_TEST(header_of_an_older_template_does_not_interrupt_a_fetch, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct node_work *work = &fixture->node.mining.work;
    const struct hash256 older = {.bytes = {7}}, newer = {.bytes = {8}};
    bring_template_on(fixture, &older, best_header(&fixture->node)->bits);
    work_tip_changed(work, &newer);
    work_make(work);
    assert_true(hash_equal(&work->fetched_tip, &newer));
}

// One that breaks the pool's rules never comes, however often the daemon delivers it.
UNIT_TEST(header_that_does_not_come_is_asked_for_once_a_second, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    const struct hash256 missing = {.bytes = {7}};
    bring_template_on(fixture, &missing, best_header(node)->bits);
    work_make(&node->mining.work);
    assert_true(node->mining.work.is_fetching_headers);
    work_headers_finished(&node->mining.work, &missing, HEADERS_DONE);
    work_follow_sources(&node->mining.work);
    assert_false(node->mining.work.is_fetching_headers);
    assert_false(node->mining.work.is_wanted); // work_make has set the timer
    work_headers_finished(&node->mining.work, &missing, HEADERS_NO_TIP);
    work_follow_sources(&node->mining.work);
    assert_false(node->mining.work.is_wanted);
    // That of an earlier template came: the one that is needed now is asked for at once.
    work_headers_finished(&node->mining.work, &best_header(node)->id, HEADERS_DONE);
    work_follow_sources(&node->mining.work);
    assert_true(node->mining.work.is_wanted);
}

// Of a miner, for the work that is served.
static void find_block(struct idle_node *node, uint64_t salt)
{
    const struct maker_spec spec = {.script = maker_script(1), .salt = salt, .want = MAKER_LINK};
    struct node_workbase work = {.mint = node->mining.work.mint,
                                 .block_template = node->mining.work.block_template};
    struct made_share made;
    struct share share;
    const struct payee payee = {.payout = spec.script};
    struct coinbase_prefix prefix;
    struct buffer bytes = buffer_init(coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX));
    mint_write_prefix(node->mining.work.mint, &payee, &bytes);
    coinbase_prefix_init(&prefix, bytes.data, bytes.size, false);
    assert_true(maker_share_of(node->mining.work.mint, &spec, &made));
    assert_true(share_decode(node->pool, made.bytes, made.size, &share));
    struct stratum_commitment commitment = {.grain_shift = 0};
    commitment.share_info_hash = share_info_hash(&share.info);
    struct stratum_share found = {.user = "somebody",
                                  .owner = &work,
                                  .payee = &payee,
                                  .commitment = &commitment,
                                  .prefix = &prefix,
                                  .hash = made.pow,
                                  .is_block = true,
                                  .is_link = true,
                                  .is_grain = true};
    memcpy(found.header, share.header, HEADER_SIZE);
    memcpy(found.extranonce, share.extranonce, sizeof(found.extranonce));
    uint64_t links = node->mining.own_shares.links;
    own_share_found(&node->mining.own_shares, &found);
    assert_int_equal(node->mining.own_shares.links, links + 1);
    buffer_clear(&bytes);
    made_share_clear(&made);
}

static uint32_t tip_height(const struct idle_node *node)
{
    struct link_view tip = sharechain_tip(node->sharechain);
    return tip.height;
}

// It would be for the block before, and hold up this one on its way to the daemon.
UNIT_TEST(link_that_is_a_block_brings_no_new_work, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    bring_template(fixture, best_header(node)->bits);
    work_make(&node->mining.work);
    uint32_t height = tip_height(node);
    find_block(node, 1);
    assert_int_equal(tip_height(node), height + 1);
    assert_false(node->mining.work.is_wanted);
    node->mining.work.is_wanted = true; // a template came in the same turn
    find_block(node, 2);
    assert_true(node->mining.work.is_wanted);
}

// The lender may withhold the block.
UNIT_TEST(header_of_a_block_on_a_borrowed_template_is_not_added, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    const struct header_node *best = best_header(node);
    bring_template(fixture, best->bits);
    node->mining.work.block_template->lender.bytes[0] = 7;
    work_make(&node->mining.work);
    find_block(node, 1);
    assert_ptr_equal(best_header(node), best);
    assert_int_equal(node->mining.coins[COIN_OWN].borrowing.blocks_handed_over, 1);
    assert_false(ledger_found(node->books.ledger, COIN_OWN).items[0]->find.is_kept);
}

UNIT_TEST(borrower_makes_no_provisional_template, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct mining *mining = &fixture->node.mining;
    bring_template_on(fixture, &best_header(&fixture->node)->id, NODE_FIXTURE_BITS);
    node_fixture_add_blocks(fixture, 1);
    work_tip_changed(&mining->work, &best_header(&fixture->node)->id);
    work_follow_sources(&mining->work);
    assert_true(mining->work.block_template->is_provisional);

    bring_template_on(fixture, &best_header(&fixture->node)->id, NODE_FIXTURE_BITS);
    fixture->config.borrow = CONFIG_ON;
    sources_template_expired(&mining->coins[COIN_OWN].sources, "no answer");
    work_follow_sources(&mining->work);
    node_fixture_add_blocks(fixture, 1);
    work_tip_changed(&mining->work, &best_header(&fixture->node)->id);
    work_follow_sources(&mining->work);
    assert_false(mining->work.block_template->is_provisional);
}

// Of a slow miner's job; its difficulty is left in *difficulty.
static uint8_t grain_shift(struct idle_node *node, double difficulty_min, double *difficulty)
{
    struct node_workbase work = {.mint = node->mining.work.mint,
                                 .block_template = node->mining.work.block_template};
    const struct payee payee = {.payout = maker_script(1)};
    const struct team team = {.name = ""};
    const struct stratum_job_request request = {.owner = &work,
                                                .payee = &payee,
                                                .team = &team,
                                                .hashrate = 1e-3,
                                                .difficulty_min = difficulty_min};
    struct stratum_commitment commitment;
    struct buffer own_prefix = buffer_init(STRATUM_OWN_PREFIX_MAX);
    assert_true(jobs_commitment(&node->mining.work, &request, &commitment, &own_prefix));
    buffer_clear(&own_prefix);
    const struct pow_algorithm *algorithm = pow_algorithm(node->pool->chain->pow);
    *difficulty = target_to_difficulty(&commitment.grain_target, algorithm);
    return commitment.grain_shift;
}

UNIT_TEST(grains_are_as_hard_as_a_miners_least_difficulty, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    node_fixture_grow(fixture, 60, 20); // until links are a few times harder than grains
    bring_template(fixture, best_header(node)->bits);
    work_make(&node->mining.work);
    uint8_t shift_max = node->mining.work.mint->grain_shift_max;
    double easiest, harder, hardest;
    assert_true(shift_max >= 2);
    assert_int_equal(grain_shift(node, 0, &easiest), 0);
    assert_int_equal(grain_shift(node, easiest, &harder), 0);
    assert_int_equal(grain_shift(node, 1.5 * easiest, &harder), 1);
    assert_true(harder >= 1.5 * easiest);
    // No grain is harder than a link.
    assert_int_equal(grain_shift(node, 1e9, &hardest), shift_max);
    double link = target_to_difficulty(&node->mining.work.mint->link_target,
                                       pow_algorithm(node->pool->chain->pow));
    assert_true(hardest > link / 2 && hardest <= link);
}

static double link_hashes(const struct mint *mint)
{
    struct u256 work = target_work(&mint->link_target);
    return u256_to_double(&work);
}

// The grains that an address with this part finds per link.
static double grains_per_link(const struct idle_node *node, double part, struct grain_wish wish)
{
    const struct mint *mint = node->mining.work.mint;
    struct u256 target = mint_grain_target(mint, grain_shift_choose(node->pool, mint, &wish));
    struct u256 work = target_work(&target);
    return part * link_hashes(mint) / u256_to_double(&work);
}

UNIT_TEST(address_gets_a_grain_in_twenty_links_once_the_window_is_long, set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    node_fixture_grow(fixture, 60, 20);
    bring_template(fixture, best_header(node)->bits);
    work_make(&node->mining.work);
    const struct mint *mint = node->mining.work.mint;
    const struct grain_wish many_devices = {.part = 0.045, .window_links = 20000, .hashrate = 1e-9};
    assert_true(grain_shift_choose(node->pool, mint, &many_devices) > 0);
    double grains = grains_per_link(node, 0.045, many_devices);
    assert_true(grains >= 0.05 && grains < 0.1);

    struct grain_wish newcomer = many_devices;
    newcomer.part = 0;
    assert_int_equal(grain_shift_choose(node->pool, mint, &newcomer), 0);
    newcomer.hashrate = 0.045 * link_hashes(mint) / node->pool->link_spacing;
    assert_true(grains_per_link(node, 0.045, newcomer) == grains);

    struct grain_wish small = many_devices, young = many_devices, whole = many_devices;
    small.part = 0.001;
    young.window_links = 60;
    whole.part = 1;
    assert_int_equal(grain_shift_choose(node->pool, mint, &small), 0);
    assert_int_equal(grain_shift_choose(node->pool, mint, &young), 0);
    assert_int_equal(grain_shift_choose(node->pool, mint, &whole), mint->grain_shift_max);
}

UNIT_TEST(jobs_follow_the_part_of_their_address, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    const struct script miner = maker_script(1), stranger = maker_script(9);
    double difficulty;
    fixture->pool.window_multiple = UINT32_MAX; // the window holds all links
    node_fixture_grow(fixture, 60, 20);
    bring_template(fixture, best_header(node)->bits);
    work_make(&node->mining.work);
    // No credit is in the window yet, but the newest links show the part.
    assert_true(node->mining.work.mint->is_solo);
    assert_float_equal(address_parts_get(&node->mining.work.parts, &miner), 1.0 / 3, 0.05);
    assert_int_equal(grain_shift(node, 0, &difficulty), 0);

    node_fixture_grow(fixture, 300, 20);
    bring_template(fixture, best_header(node)->bits);
    work_make(&node->mining.work);
    assert_true(node->mining.work.parts.window_links > 200);
    assert_float_equal(address_parts_get(&node->mining.work.parts, &miner), 1.0 / 3, 0.05);
    assert_true(address_parts_get(&node->mining.work.parts, &stranger) == 0);
    assert_true(grain_shift(node, 0, &difficulty) > 0);
}

UNIT_TEST(daemon_whose_clock_is_hours_ahead_does_not_date_the_jobs, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    bring_template(fixture, best_header(node)->bits);
    node->mining.work.block_template->time += 3 * 3600;
    work_make(&node->mining.work);
    assert_true(is_served(node));
    assert_int_equal(stratum_header_time(node->stratum), node->mining.work.mint->info.time);
}

UNIT_TEST(short_wait_for_a_fall_back_pool_needs_frequent_polls, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct config *config = &fixture->config;
    config->daemon.poll_s = 5;
    config->upstream_after_s = 2;
    assert_int_equal(daemons_unsafe_after_ms(config), 60000);
    assert_int_equal(daemons_poll_ms(config), 5000);
    config->upstream_url.count = 1;
    assert_int_equal(daemons_unsafe_after_ms(config), 3000);
    assert_int_equal(daemons_poll_ms(config), 1000);
    config->upstream_after_s = 20;
    assert_int_equal(daemons_unsafe_after_ms(config), 20000);
    assert_int_equal(daemons_poll_ms(config), 5000);
    config->daemon.poll_s = 60;
    assert_int_equal(daemons_unsafe_after_ms(config), 20000);
    assert_true(daemons_poll_ms(config) < 7000);
    config->upstream_after_s = 3600;
    assert_int_equal(daemons_unsafe_after_ms(config), 60000);
    assert_int_equal(daemons_poll_ms(config), 60000);
}

UNIT_TEST(best_header_replaces_the_daemons_tip_while_the_node_seeks_peers, set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    fixture->config.borrow = CONFIG_ON;
    node_fixture_add_blocks(fixture, 3);
    node->mining.swarm->port = chain_port_new(&node->env, node->sharechain); // the swarm frees it
    bring_template_on(fixture, &best_header(node)->parent->id, NODE_FIXTURE_BITS);
    assert_int_equal(sharechain_coin_height(node->sharechain), best_header(node)->height - 1);
    sources_template_expired(&node->mining.coins[COIN_OWN].sources, "no answer");
    work_follow_sources(&node->mining.work);
    assert_int_equal(sharechain_coin_height(node->sharechain), best_header(node)->height);
}

UNIT_TEST(failed_daemon_is_not_asked_for_its_header_during_a_loan, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct node_work *work = &fixture->node.mining.work;
    struct coin_sources *sources = &work->coins[COIN_OWN].sources;
    const struct header_node *best = best_header(&fixture->node);
    struct block_template *lent =
        node_fixture_template(fixture->pool.chain, &best->id, best->height + 1, 5000000000);
    lent->lender.bytes[0] = 7;
    fixture->config.borrow = CONFIG_ON;
    bring_template_on(fixture, &(struct hash256){{1}}, best->bits);
    sources->has_failed_since = true;
    assert_true(sources_continue(sources, lent));
    work_follow_sources(work);
    work_make(work);
    assert_ptr_equal(work->block_template, lent);
    assert_false(work->is_fetching_headers);
    block_template_release(lent);
}

UNIT_TEST(solo_jobs_in_a_doubt_cause_no_warning, set_up, node_fixture_tear_down)
{
    static struct test_log lines;
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    bring_template(fixture, best_header(node)->bits);
    work_set_doubts(&node->mining.work, true, false);
    node->core.log = test_log_new(&lines, LOG_WARN);
    work_make(&node->mining.work);
    log_free(node->core.log);
    node->core.log = node->env.log;
    assert_int_equal(node->mining.work.plan.reason, REASON_IN_DOUBT);
    assert_true(is_served(node));
    assert_int_equal(lines.size, 0);
}
