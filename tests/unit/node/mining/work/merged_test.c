// From templates of the auxiliary chain to the jobs of miners and to the blocks found there.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/aux_check.h"
#include "node/mining/chain_port/chain_port.h"
#include "node/coin/pow/sha256.h"
#include "node/coin/pow/target.h"
#include "node/mining/work/jobs.h"
#include "tests/support/raw_store.h"
#include "tests/support/test_log.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

#define EASY_BITS NODE_FIXTURE_BITS

static void bring_own_template(struct node_fixture *fixture)
{
    struct idle_node *node = &fixture->node;
    const struct header_node *best = header_chain_best(sharechain_headers(node->sharechain));
    struct block_template *made =
        node_fixture_template(fixture->pool.chain, &best->id, best->height + 1, 5000000000);
    node_fixture_bring(node, COIN_OWN, made, true);
    block_template_release(made);
}

static void bring_aux_template(struct node_fixture *fixture, uint8_t tip, uint64_t fees)
{
    const struct hash256 id = {{tip}};
    struct node_merged *merged = &fixture->node.mining.merged;
    struct block_template *made = node_fixture_template(&fixture->pool.aux_chain->params, &id,
                                                        100 + tip, 1000000000000 + fees);
    bool is_new =
        merged->block_template == nullptr || !hash_equal(&merged->block_template->prev, &id);
    node_fixture_bring(&fixture->node, COIN_AUX, made, is_new);
    block_template_release(made);
}

static int set_up(void **state)
{
    struct node_fixture *fixture = malloc(sizeof(*fixture));
    node_fixture_open_merged(fixture);
    struct config_list *daemons = &fixture->config.aux_daemon.urls;
    snprintf(daemons->items[0], sizeof(daemons->items[0]), "http://ana:secret@127.0.0.1:1");
    daemons->count = 1;
    fixture->config.aux_required = true;
    assert_true(mining_open_daemons(&fixture->node.mining, COIN_AUX, &fixture->error));
    bring_own_template(fixture);
    *state = fixture;
    return 0;
}

UNIT_TEST(every_job_has_the_newest_auxiliary_template, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    work_make(&node->mining.work);
    assert_null(node->mining.work.mint); // the first template is on its way
    bring_aux_template(fixture, 1, 7);
    assert_true(node->mining.work.is_wanted);
    work_make(&node->mining.work);
    const struct aux_work *aux = &node->mining.work.mint->aux_work;
    assert_int_equal(aux->version, 0x00620104);
    assert_int_equal(aux->prev.bytes[0], 1);
    assert_int_equal(aux->time, 1700000020);
    assert_int_equal(aux->bits, EASY_BITS);
    assert_int_equal(aux->height, 101);
    assert_int_equal(aux->value, 1000000000007);

    bring_aux_template(fixture, 1, 8); // more fees
    assert_false(node->mining.work.is_wanted);
    bring_aux_template(fixture, 2, 0);
    assert_true(node->mining.work.is_wanted);
}

UNIT_TEST(new_auxiliary_tip_is_new_once, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    struct stratum_work work = {.height = 0};
    bring_aux_template(fixture, 1, 0);
    merged_serve(&node->mining.merged, node->mining.merged.block_template, &work);
    assert_true(work.is_urgent);
    assert_false(u256_is_zero(&work.aux_target));
    merged_serve(&node->mining.merged, node->mining.merged.block_template, &work);
    assert_false(work.is_urgent);
    bring_aux_template(fixture, 2, 0);
    merged_serve(&node->mining.merged, node->mining.merged.block_template, &work);
    assert_true(work.is_urgent);
}

static const struct payee payee_of_both = {
    .payout = {.size = 22, .bytes = {0x00, 0x14, 1}},
    .aux = {.size = 25, .bytes = {0x76, 0xa9, 0x14, [23] = 0x88, [24] = 0xac}},
};

static void work_init(const struct idle_node *node, struct node_workbase *work)
{
    *work = (struct node_workbase){.mint = node->mining.work.mint,
                                   .block_template = node->mining.work.block_template,
                                   .aux_template = node->mining.merged.block_template};
}

static bool gets_job(struct idle_node *node, const struct payee *payee, struct share_info *info)
{
    struct node_workbase work;
    work_init(node, &work);
    const struct team team = {.name = ""};
    const struct stratum_job_request request = {
        .owner = &work, .payee = payee, .team = &team, .hashrate = 1};
    struct stratum_commitment commitment;
    struct buffer own_prefix = buffer_init(STRATUM_OWN_PREFIX_MAX);
    bool has_job = jobs_commitment(&node->mining.work, &request, &commitment, &own_prefix);
    if (has_job)
        jobs_share_info(&work, payee, &commitment, info);
    buffer_clear(&own_prefix);
    return has_job;
}

UNIT_TEST(miner_fails_over_without_a_template_unless_the_operator_forbids_it, set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    const struct payee payee_of_one = {.payout = payee_of_both.payout};
    struct share_info info;
    bring_aux_template(fixture, 1, 0);
    work_make(&node->mining.work);
    assert_true(gets_job(node, &payee_of_both, &info));
    assert_true(script_equal(&info.aux_script, &payee_of_both.aux));

    node->mining.work.is_wanted = false;
    sources_template_expired(&node->mining.coins[COIN_AUX].sources, "no answer");
    work_follow_sources(&node->mining.work);
    assert_true(node->mining.work.is_wanted);
    work_make(&node->mining.work);
    assert_true(gets_job(node, &payee_of_both, &info)); // its daemon has never worked
    node->mining.work.facts.has_had_aux_daemon = true;
    work_follow_sources(&node->mining.work);
    assert_int_equal(node->mining.work.mint->aux_work.height, 0);
    assert_int_equal(node->mining.work.mint->aux_work.value,
                     fixture->pool.aux_chain->nominal_value);
    assert_false(gets_job(node, &payee_of_both, &info));
    assert_true(gets_job(node, &payee_of_one, &info));

    fixture->config.aux_required = false;
    work_follow_sources(&node->mining.work);
    assert_true(gets_job(node, &payee_of_both, &info));
    assert_int_equal(info.aux_script.size, 0);
}

UNIT_TEST(daemon_without_an_auxiliary_chain_is_refused, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    fixture->pool.aux_chain = nullptr;
    assert_false(mining_open_daemons(&node->mining, COIN_AUX, &fixture->error));
    assert_non_null(strstr(fixture->error.text, "aux-daemon: this pool has no auxiliary chain"));
    fixture->config.aux_daemon.urls.count = 0;
    assert_true(mining_open_daemons(&node->mining, COIN_AUX, &fixture->error));
}

UNIT_TEST(pool_mines_without_an_auxiliary_daemon, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    bring_aux_template(fixture, 1, 0);
    fixture->config.aux_daemon.urls.count = 0;
    assert_true(mining_open_daemons(&node->mining, COIN_AUX, &fixture->error)); // a reload
    node->mining.coins[COIN_AUX].sources.starting_until.ms = 0;
    work_follow_sources(&node->mining.work);
    struct share_info info;
    work_make(&node->mining.work);
    assert_int_equal(node->mining.work.mint->aux_work.height, 0);
    assert_true(gets_job(node, &payee_of_both, &info));
    assert_int_equal(info.aux_script.size, 0);
}

// Searches the nonce; the first links of a pool are as easy as the blocks of both chains.
static void mine_header(const struct idle_node *node, const struct hash256 *merkle_root,
                        struct stratum_share *found)
{
    const struct mint *mint = node->mining.work.mint;
    struct header header = {.version = 0x20000000,
                            .prev = mint->prev,
                            .merkle_root = *merkle_root,
                            .time = mint->info.time,
                            .bits = mint->header_bits};
    struct pow_memory *memory = pow_memory_new(node->pool->chain->pow);
    do {
        header.nonce++;
        header_encode(&header, found->header);
        pow_hash(memory, found->header, &found->hash);
    } while (!target_is_met(&found->hash, &mint->link_target));
    pow_memory_free(memory);
}

// A miner's share for the work in use; its id.
static struct hash256 find_link(struct idle_node *node, uint8_t salt, bool is_block,
                                bool is_aux_block)
{
    struct node_workbase work;
    struct share_info info;
    struct coinbase_prefix prefix;
    struct stratum_commitment commitment = {.grain_shift = 0};
    struct stratum_share found = {.user = "ana.rig",
                                  .owner = &work,
                                  .payee = &payee_of_both,
                                  .commitment = &commitment,
                                  .prefix = &prefix,
                                  .extranonce = {salt},
                                  .is_block = is_block,
                                  .is_aux_block = is_aux_block,
                                  .is_link = true,
                                  .is_grain = true};
    work_init(node, &work);
    jobs_share_info(&work, &payee_of_both, &commitment, &info);
    commitment.share_info_hash = share_info_hash(&info);
    commitment.grain_target = mint_grain_target(node->mining.work.mint, 0);
    struct buffer bytes = buffer_init(coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX));
    mint_write_prefix(node->mining.work.mint, &payee_of_both, &bytes);
    coinbase_prefix_init(&prefix, bytes.data, bytes.size, false);
    const struct coinbase_end end = {&commitment.share_info_hash, found.extranonce,
                                     node->mining.work.mint->height};
    struct hash256 txid;
    coinbase_txid(&prefix, &end, &txid);
    mine_header(node, &txid, &found);
    own_share_found(&node->mining.own_shares, &found);
    buffer_clear(&bytes);
    struct hash256 id = header_id(found.header);
    return id;
}

static struct hash256 find_aux_block(struct idle_node *node, uint8_t salt)
{
    return find_link(node, salt, false, true);
}

static bool is_kept(struct idle_node *node, uint8_t salt, bool is_block, bool is_aux_block)
{
    struct share share;
    struct hash256 pow;
    const struct hash256 id = find_link(node, salt, is_block, is_aux_block);
    return sharechain_share_stored(node->sharechain, &id, &share, &pow) == FOUND_YES;
}

static size_t submissions(struct idle_node *node)
{
    struct backend_view view;
    backend_get_view(node->mining.coins[COIN_AUX].daemons.backend, &view);
    return view.submissions_count;
}

static void read_kept_block(void *context, const void *value, size_t size)
{
    const struct hash256 pow = {};
    size_t *blocks = context;
    assert_null(aux_block_fault(value, size, &pow));
    ++*blocks;
}

static bool visit_kept(void *context, const void *, size_t key_size, const void *value, size_t size)
{
    if (key_size > 8)
        read_kept_block(context, value, size);
    return true;
}

UNIT_TEST(found_block_goes_to_the_auxiliary_daemons, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    bring_aux_template(fixture, 1, 5);
    work_make(&node->mining.work);
    find_aux_block(node, 1);
    assert_int_equal(submissions(node), 1);
    assert_int_equal(ledger_found(node->books.ledger, COIN_OWN).count, 0);
    assert_int_equal(ledger_found(node->books.ledger, COIN_AUX).count, 1);
    const struct ledger_block *block = ledger_found(node->books.ledger, COIN_AUX).items[0];
    assert_int_equal(block->height, 101);
    assert_int_equal(block->value_sats, 1000000000005);
    assert_string_equal(block->find.user, "ana.rig");
    size_t kept = 0;
    assert_true(raw_each(node->store, STORE_BLOCKS, nullptr, 0, visit_kept, &kept));
    assert_int_equal(kept, 1);

    find_aux_block(node, 2); // another proof of the same block
    assert_int_equal(submissions(node), 1);
    assert_int_equal(ledger_found(node->books.ledger, COIN_AUX).count, 1);
}

UNIT_TEST(surge_keeps_the_share_of_a_block_of_either_chain, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    bring_aux_template(fixture, 1, 0);
    work_make(&node->mining.work);
    node->mining.work.surge =
        (struct surge){.work_min = 0x1p200, .at = net_loop_now(node->mining.core->loop).mono};
    assert_false(is_kept(node, 1, false, false));
    assert_true(is_kept(node, 2, false, true));
    assert_false(is_kept(node, 3, false, true)); // a second proof of the same auxiliary block
    assert_true(is_kept(node, 4, true, false));
}

UNIT_TEST(second_proof_is_submitted_after_a_refusal, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    bring_aux_template(fixture, 1, 0);
    work_make(&node->mining.work);
    find_aux_block(node, 1);
    const struct block_report refused = {
        .hash = ledger_found(node->books.ledger, COIN_AUX).items[0]->id,
        .fate = BLOCK_REJECTED,
        .reason = "high-hash",
        .is_final_for_all = true};
    blocks_result(&node->mining.coins[COIN_AUX].blocks, &refused);
    assert_false(ledger_found(node->books.ledger, COIN_AUX).items[0]->find.is_kept);
    find_aux_block(node, 2);
    assert_int_equal(submissions(node), 2);
    assert_int_equal(ledger_found(node->books.ledger, COIN_AUX).count, 1);
    assert_true(ledger_found(node->books.ledger, COIN_AUX).items[0]->find.is_kept);
}

UNIT_TEST(auxiliary_blocks_survive_a_restart_in_their_own_list, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    struct ledger_block own = {.id = {{9}}, .height = 5, .payout_script = payee_of_both.payout};
    bring_aux_template(fixture, 1, 0);
    work_make(&node->mining.work);
    find_aux_block(node, 1);
    assert_non_null(blocks_add(&node->mining.coins[COIN_OWN].blocks, &own));
    struct ledger_block found = *ledger_found(node->books.ledger, COIN_AUX).items[0];
    node_fixture_reopen_ledger(fixture);
    assert_int_equal(ledger_found(node->books.ledger, COIN_OWN).count, 1);
    assert_int_equal(ledger_found(node->books.ledger, COIN_AUX).count, 1);
    const struct ledger_block *loaded = ledger_found(node->books.ledger, COIN_AUX).items[0];
    assert_int_equal(loaded->find.number, 1);
    assert_true(loaded->find.is_kept);
    assert_true(hash_equal(&loaded->id, &found.id));
    assert_true(hash_equal(&loaded->share, &found.share));
    assert_true(ledger_find(node->books.ledger, COIN_AUX, &found.id) == loaded);
    assert_null(ledger_find(node->books.ledger, COIN_OWN, &found.id));
    assert_int_equal(submissions(node), 2); // no daemon has accepted it yet
}

static bool is_awaited(const struct network_chain *table, const struct hash256 *share)
{
    return table->awaits_block(table->context, share, COIN_AUX) == FOUND_YES;
}

UNIT_TEST(block_of_a_peer_needs_a_tip_that_the_daemon_knows, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    struct network_chain table;
    struct chain_port *port = chain_port_new(&node->env, node->sharechain);
    chain_port_table(port, &table);
    bring_aux_template(fixture, 1, 0);
    work_make(&node->mining.work);
    struct hash256 share = find_aux_block(node, 1);
    const struct hash256 tip = {{1}}, other_tip = {{2}};
    assert_false(is_awaited(&table, &share));
    chain_port_add_aux_tip(port, &other_tip, EASY_BITS);
    chain_port_add_aux_tip(port, &tip, EASY_BITS - 1);
    assert_false(is_awaited(&table, &share));
    chain_port_add_aux_tip(port, &tip, EASY_BITS);
    assert_true(is_awaited(&table, &share));
    for (int i = 0; i < CHAIN_PORT_AUX_TIPS; i++)
        chain_port_add_aux_tip(port, &other_tip, EASY_BITS);
    assert_false(is_awaited(&table, &share)); // too old
    chain_port_free(port);
}

// Appends a transaction with one input and one output.
static void write_tx(uint8_t number, bool is_hogex, struct buffer *out)
{
    const uint8_t body[1 + 41 + 1 + 10] = {1, number, [42] = 1, [51] = 1, [52] = 0x51};
    write_u32(out, 1);
    if (is_hogex)
        write_bytes(out, "\x00\x08", 2);
    write_bytes(out, body, sizeof(body));
    if (is_hogex)
        write_u8(out, 0);
    write_u32(out, 0);
}

// Checks a block with the transactions 1 and 2, and `count - 2` repetitions of the latter.
static enum chain_copy check_copy(const struct network_chain *table, const struct hash256 *share,
                                  uint8_t count, bool is_hogex)
{
    uint8_t bytes[256];
    struct buffer out = buffer_init_fixed(bytes, sizeof(bytes));
    write_u8(&out, count);
    for (uint8_t i = 1; i <= count; i++)
        write_tx(i < 2 ? i : 2, is_hogex, &out);
    return table->check_block(table->context, share,
                              &(struct chain_block){COIN_AUX, bytes, out.size});
}

UNIT_TEST(altered_block_with_the_same_merkle_branch_is_refused, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    const struct hash256 tip = {{1}};
    struct hash256 txids[2];
    for (uint8_t i = 0; i < 2; i++) {
        uint8_t bytes[64];
        struct buffer out = buffer_init_fixed(bytes, sizeof(bytes));
        write_tx(i + 1, false, &out);
        txids[i] = sha256d(bytes, out.size);
    }
    struct block_template *made =
        node_fixture_template(&fixture->pool.aux_chain->params, &tip, 101, 1000000000000);
    assert_true(merkle_branch_build(txids, 2, &made->branch));
    node_fixture_bring(node, COIN_AUX, made, true);
    block_template_release(made);
    work_make(&node->mining.work);
    struct hash256 share = find_aux_block(node, 1);
    struct network_chain table;
    struct chain_port *port = chain_port_new(&node->env, node->sharechain);
    chain_port_table(port, &table);
    chain_port_add_aux_tip(port, &tip, EASY_BITS);
    assert_int_equal(check_copy(&table, &share, 2, false), CHAIN_COPY_FINAL);
    assert_int_equal(check_copy(&table, &share, 3, false), CHAIN_COPY_WRONG);
    assert_int_equal(check_copy(&table, &share, 2, true), CHAIN_COPY_ALTERED);
    chain_port_free(port);
}

UNIT_TEST(block_of_a_peer_is_made_from_its_share, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    struct network_chain table;
    struct chain_port *port = chain_port_new(&node->env, node->sharechain);
    chain_port_table(port, &table);
    bring_aux_template(fixture, 1, 0);
    work_make(&node->mining.work);
    struct hash256 share = find_aux_block(node, 1);
    const struct hash256 tip = {{1}};
    chain_port_add_aux_tip(port, &tip, EASY_BITS);
    const uint8_t no_txs[] = {0, 0};
    const struct chain_block block = {COIN_AUX, no_txs, 1}, longer = {COIN_AUX, no_txs, 2};
    assert_int_equal(table.check_block(table.context, &share, &block), CHAIN_COPY_FINAL);
    assert_int_equal(table.check_block(table.context, &share, &longer), CHAIN_COPY_WRONG);

    const struct aux_txs txs = {.count = 0};
    const struct hash256 pow = {};
    struct buffer whole = buffer_init(100000);
    assert_true(sharechain_aux_block(node->sharechain, &share, &txs, &whole) == FOUND_YES);
    assert_null(aux_block_fault(whole.data, whole.size, &pow));
    struct hash256 id = header_id(whole.data);
    assert_non_null(
        ledger_find(node->books.ledger, COIN_AUX, &id)); // the finder made the same block
    buffer_clear(&whole);
    merged_block_arrived(&node->mining.merged, &share, &block);
    assert_int_equal(submissions(node), 2);
    assert_int_equal(node->mining.merged.blocks_arrived, 1);
    chain_port_free(port);
}

// A node with work of both chains, whose own shares are logged into `lines`.
static struct idle_node *serve_with_log(struct node_fixture *fixture, struct test_log *lines)
{
    struct idle_node *node = &fixture->node;
    bring_aux_template(fixture, 1, 0);
    work_make(&node->mining.work);
    node->core.log = test_log_new(lines, LOG_INFO);
    return node;
}

static void end_log(struct idle_node *node)
{
    log_free(node->core.log);
    node->core.log = node->env.log;
}

UNIT_TEST(new_auxiliary_tip_is_logged_once_with_its_id, set_up, node_fixture_tear_down)
{
    static struct test_log lines;
    char id[65];
    struct idle_node *node = serve_with_log(*state, &lines);
    bring_aux_template(*state, 2, 0);
    bring_aux_template(*state, 2, 1000);
    hash_to_display(&(struct hash256){{2}}, id);
    assert_int_equal(test_log_count(&lines, id), 1);
    end_log(node);
}

UNIT_TEST(block_that_is_too_large_is_logged_and_not_submitted, set_up, node_fixture_tear_down)
{
    static struct test_log lines;
    struct idle_node *node = serve_with_log(*state, &lines);
    struct block_template *templates[] = {node->mining.work.block_template,
                                          node->mining.merged.block_template};
    struct backend_view view;
    for (size_t i = 0; i < 2; i++) {
        templates[i]->mweb = (uint8_t *)&lines; // not read, because it does not fit
        templates[i]->mweb_size = LIMIT_RPC_REPLY_SIZE;
    }
    find_link(node, 1, true, true);
    templates[0]->mweb = templates[1]->mweb = nullptr;
    assert_int_equal(test_log_count(&lines, "too large"), 2);
    backend_get_view(node->mining.coins[COIN_OWN].daemons.backend, &view);
    assert_int_equal(view.submissions_count + submissions(node), 0);
    assert_false(ledger_found(node->books.ledger, COIN_OWN).items[0]->find.is_kept);
    assert_true(node->mining.work.is_wanted); // no next block will bring new work
    end_log(node);
}

UNIT_TEST(own_share_that_the_chain_refuses_is_logged_as_a_bug, set_up, node_fixture_tear_down)
{
    static struct test_log lines;
    struct idle_node *node = serve_with_log(*state, &lines);
    find_link(node, 1, false, true);
    assert_int_equal(test_log_count(&lines, "bug in shoal"), 0);
    node->mining.work.block_template->branch.count = 1;
    bring_aux_template(*state, 2, 0);
    node->mining.work.mint->aux_work.time++;
    find_link(node, 2, false, true);
    assert_int_equal(test_log_count(&lines, "own auxiliary block is invalid"), 1);
    node->mining.work.mint->info.link_height += 5;
    find_link(node, 3, false, false);
    assert_true(test_log_count(&lines, "own share failed local validation") > 0);
    end_log(node);
}

UNIT_TEST(auxiliary_block_that_a_peer_has_found_first_is_submitted_too, set_up,
          node_fixture_tear_down)
{
    static struct test_log lines;
    struct idle_node *node = serve_with_log(*state, &lines);
    find_link(node, 1, false, false); // as if it came from a peer
    while (ledger_follow(node->books.ledger)) {
    }
    assert_int_equal(ledger_blocks(node->books.ledger, COIN_AUX).count, 1);
    find_aux_block(node, 2);
    assert_int_equal(ledger_blocks(node->books.ledger, COIN_AUX).count, 1);
    assert_true(submissions(node) == 1 && ledger_found(node->books.ledger, COIN_AUX).count == 1);
    end_log(node);
}

UNIT_TEST(repeated_surges_are_logged_once, set_up, node_fixture_tear_down)
{
    static struct test_log lines;
    struct idle_node *node = serve_with_log(*state, &lines);
    struct node_work *work = &node->mining.work;
    const struct mono_time now = net_loop_now(node->loop).mono;
    while (work->surge.work_min == 0) // until the budget is used up
        surge_keeps(&work->surge, node->pool, (struct surge_share){1e70, 1e70}, now);
    for (uint8_t salt = 1; salt <= 2; salt++) {
        work->surge.work_min = 0;
        find_link(node, salt, false, false);
        assert_true(surge_is_on(&work->surge, work->mint, now));
    }
    assert_int_equal(test_log_count(&lines, "hashrate far above"), 1);
    end_log(node);
}

UNIT_TEST(second_proof_of_a_block_is_neither_logged_nor_kept, set_up, node_fixture_tear_down)
{
    static struct test_log lines;
    struct idle_node *node = serve_with_log(*state, &lines);
    find_link(node, 1, true, false);
    assert_true(ledger_found(node->books.ledger, COIN_OWN).items[0]->find.is_kept);
    find_aux_block(node, 2);
    struct ledger_block *block = ledger_found(node->books.ledger, COIN_AUX).items[0];
    assert_non_null(block->outputs);
    ledger_drop_bytes(node->books.ledger, block);
    find_aux_block(node, 3);
    assert_false(block->find.is_kept);
    assert_int_equal(test_log_count(&lines, "block of the auxiliary chain found"), 1);
    assert_int_equal(test_log_count(&lines, "hashrate far above"), 0);
    assert_int_equal(node->mining.own_shares.links, 3);
    end_log(node);
}

UNIT_TEST(block_does_not_postpone_work_that_was_wanted_before_it, set_up, node_fixture_tear_down)
{
    static struct test_log lines;
    struct idle_node *node = serve_with_log(*state, &lines);
    work_want(&node->mining.work);
    find_link(node, 1, true, false);
    assert_true(node->mining.work.is_wanted);
    end_log(node);
}
