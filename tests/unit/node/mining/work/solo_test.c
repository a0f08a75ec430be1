// Solo jobs: what their blocks pay on both chains, and that the pool does not count them.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/aux_check.h"
#include "node/coin/pow/target.h"
#include "node/mining/work/jobs.h"
#include "tests/support/raw_store.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

#define VALUE     5000012345
#define AUX_VALUE 1000000000007

static const struct payee ana = {
    .payout = {.size = 22, .bytes = {0x00, 0x14, 1}},
    .aux = {.size = 25, .bytes = {0x76, 0xa9, 0x14, [23] = 0x88, [24] = 0xac}},
};

// A pool that has paid its window to three miners for long, with templates of both chains.
static int set_up(void **state)
{
    struct node_fixture *fixture = malloc(sizeof(*fixture));
    const struct hash256 aux_tip = {{1}};
    node_fixture_open_merged(fixture);
    struct config_list *daemons = &fixture->config.aux_daemon.urls;
    snprintf(daemons->items[0], sizeof(daemons->items[0]), "http://ana:secret@127.0.0.1:1");
    daemons->count = 1;
    assert_true(mining_open_daemons(&fixture->node.mining, COIN_AUX, &fixture->error));
    node_fixture_grow(fixture, 30, 3);
    struct idle_node *node = &fixture->node;
    const struct header_node *best = header_chain_best(sharechain_headers(node->sharechain));
    struct block_template *own =
        node_fixture_template(node->pool->chain, &best->id, best->height + 1, VALUE);
    struct block_template *aux =
        node_fixture_template(&node->pool->aux_chain->params, &aux_tip, 101, AUX_VALUE);
    own->time = (uint32_t)wall_seconds(net_loop_now(node->loop).wall);
    node_fixture_bring(node, COIN_AUX, aux, true);
    node_fixture_bring(node, COIN_OWN, own, true);
    block_template_release(own);
    block_template_release(aux);
    work_make(&node->mining.work);
    assert_non_null(node->mining.work.mint);
    assert_false(node->mining.work.mint->is_solo);
    *state = fixture;
    return 0;
}

struct solo_job {
    struct node_workbase work;
    const struct payee *payee;
    struct stratum_commitment commitment;
    struct buffer prefix;
};

static void job_init(struct solo_job *job, struct idle_node *node, const struct payee *payee)
{
    static const struct team team;
    *job = (struct solo_job){.work = {.mint = node->mining.work.mint,
                                      .block_template = node->mining.work.block_template,
                                      .aux_template = node->mining.merged.block_template},
                             .payee = payee};
    const struct stratum_job_request request = {
        .owner = &job->work, .payee = payee, .team = &team, .is_solo = true, .hashrate = 1};
    job->prefix = buffer_init(STRATUM_OWN_PREFIX_MAX);
    assert_true(jobs_commitment(&node->mining.work, &request, &job->commitment, &job->prefix));
    assert_true(job->commitment.is_solo);
    assert_true(u256_is_zero(&job->commitment.grain_target));
    assert_true(u256_is_zero(&job->commitment.link_target));
}

// Finds a hash for the job that meets the bits of both chains, and reports it. Its id.
static struct hash256 find(struct idle_node *node, struct solo_job *job, bool is_aux_block)
{
    const struct mint *mint = node->mining.work.mint;
    struct coinbase_prefix prefix;
    struct stratum_share found = {.user = "ana.rig",
                                  .owner = &job->work,
                                  .payee = job->payee,
                                  .commitment = &job->commitment,
                                  .prefix = &prefix,
                                  .extranonce = {1},
                                  .is_block = true,
                                  .is_aux_block = is_aux_block};
    struct header header = {.version = 0x20000000,
                            .prev = mint->prev,
                            .time = mint->info.time,
                            .bits = mint->header_bits};
    const struct coinbase_end end = {&job->commitment.share_info_hash, found.extranonce,
                                     mint->height};
    struct u256 target;
    coinbase_prefix_init(&prefix, job->prefix.data, job->prefix.size, false);
    coinbase_txid(&prefix, &end, &header.merkle_root);
    assert_true(target_expand(mint->header_bits, &target));
    struct pow_memory *memory = pow_memory_new(node->pool->chain->pow);
    do {
        header.nonce++;
        header_encode(&header, found.header);
        pow_hash(memory, found.header, &found.hash);
    } while (!target_is_met(&found.hash, &target));
    pow_memory_free(memory);
    own_share_found(&node->mining.own_shares, &found);
    struct hash256 id = header_id(found.header);
    return id;
}

static bool contains(const struct buffer *bytes, const void *what, size_t size)
{
    return memmem(bytes->data, bytes->size, what, size) != nullptr;
}

UNIT_TEST(coinbase_pays_the_miner_alone_and_does_not_name_the_pool, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct solo_job job;
    job_init(&job, &fixture->node, &ana);
    struct reader reader = reader_init(job.prefix.data, job.prefix.size);
    read_view(&reader, 41);
    read_view(&reader, read_u8(&reader));
    assert_int_equal(read_u32(&reader), 0xfffffffe);
    assert_int_equal(read_u8(&reader), 2); // no witness commitment in this template
    assert_int_equal(read_u64(&reader), VALUE);
    assert_int_equal(read_u8(&reader), ana.payout.size);
    assert_memory_equal(read_view(&reader, ana.payout.size), ana.payout.bytes, ana.payout.size);
    assert_int_equal(read_u64(&reader), 0);
    assert_int_equal(reader.left, 1 + 6); // the extranonce follows
    assert_false(contains(&job.prefix, "shoal", 5) || contains(&job.prefix, "SHL1", 4));
    assert_true(contains(&job.prefix, "\xfa\xbe\x6d\x6d", 4));
    buffer_clear(&job.prefix);
}

UNIT_TEST(solo_block_goes_to_the_daemons_and_not_into_the_pool, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    struct solo_job job;
    struct sharechain_counts before = sharechain_counts(node->sharechain);
    job_init(&job, node, &ana);
    struct hash256 id = find(node, &job, false);
    buffer_clear(&job.prefix);
    const struct ledger_block *block = ledger_find(node->books.ledger, COIN_OWN, &id);
    assert_non_null(block);
    assert_true(block->is_solo && block->find.is_kept);
    assert_int_equal(block->value_sats, VALUE);
    struct backend_view view;
    backend_get_view(node->mining.coins[COIN_OWN].daemons.backend, &view);
    assert_int_equal(view.submissions_count, 1);
    // Every node has its header sooner or later, and no share that would make it a pool block.
    assert_true(hash_equal(&header_chain_best(sharechain_headers(node->sharechain))->id, &id));
    node_fixture_follow(fixture);
    assert_false(ledger_is_pool_block(block));
    assert_false(sharechain_has_share(node->sharechain, &id));
    struct sharechain_counts after = sharechain_counts(node->sharechain);
    assert_int_equal(after.shares, before.shares);
    assert_int_equal(after.waiting, before.waiting);
    assert_int_equal(node->mining.own_shares.count, 0);
}

// The whole block as it is stored for the daemons; its coinbase is the first transaction.
static bool read_kept(void *context, const void *, size_t key_size, const void *value, size_t size)
{
    if (key_size > 8)
        write_bytes(context, value, size);
    return true;
}

UNIT_TEST(auxiliary_block_pays_the_miner_alone, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    struct solo_job job;
    uint8_t output[8 + 1 + SCRIPT_SIZE_MAX];
    job_init(&job, node, &ana);
    find(node, &job, true);
    buffer_clear(&job.prefix);
    assert_int_equal(ledger_found(node->books.ledger, COIN_AUX).count, 1);
    struct ledger_block block = *ledger_found(node->books.ledger, COIN_AUX).items[0];
    assert_true(block.is_solo);
    assert_int_equal(block.value_sats, AUX_VALUE);
    assert_true(script_equal(&block.outputs[0].script, &ana.aux));
    assert_int_equal(pair_book_find(ledger_pairs(node->books.ledger), &ana), FOUND_YES);

    struct buffer kept = buffer_init(100000);
    raw_each(node->store, STORE_BLOCKS, nullptr, 0, read_kept, &kept);
    const struct hash256 pow = {};
    size_t at = kept.size; // the auxiliary block comes last
    const uint8_t *begin = memmem(kept.data, kept.size, "\x04\x01\x62\x00", 4);
    assert_non_null(begin);
    assert_null(aux_block_fault(begin, (size_t)(kept.data + at - begin), &pow));
    struct buffer expected = buffer_init_fixed(output, sizeof(output));
    write_u64(&expected, AUX_VALUE);
    write_u8(&expected, ana.aux.size);
    write_bytes(&expected, ana.aux.bytes, ana.aux.size);
    assert_true(contains(&kept, expected.data, expected.size));
    assert_false(contains(&kept, "shoal", 5));
    buffer_clear(&kept);

    node_fixture_reopen_ledger(fixture);
    assert_int_equal(ledger_found(node->books.ledger, COIN_AUX).count, 1);
    assert_true(ledger_found(node->books.ledger, COIN_AUX).items[0]->is_solo);
    assert_true(script_equal(&ledger_found(node->books.ledger, COIN_AUX).items[0]->find.aux_script,
                             &ana.aux));
    assert_true(ledger_found(node->books.ledger, COIN_OWN).items[0]->is_solo);
}

UNIT_TEST(miner_that_declines_auxiliary_coins_commits_to_no_auxiliary_block, set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct payee payee = {.payout = ana.payout};
    struct solo_job job;
    job_init(&job, &fixture->node, &payee);
    assert_false(contains(&job.prefix, "\xfa\xbe\x6d\x6d", 4));
    buffer_clear(&job.prefix);
}
