// Whole blocks from peers: only the complete block of a known share is submitted to a daemon.
#include <stdlib.h>
#include <string.h>
#include "node/coin/header.h"
#include "node/coin/tx.h"
#include "node/coin/pow/sha256.h"
#include "node/coin/pow/target.h"
#include "tests/support/hanging_store.h"
#include "tests/support/unit.h"
#include "tests/unit/node/mining/chain_port/fixture.h"

#define TXS_MAX 4

struct scene {
    struct chain_params params;
    struct pool pool;
    struct port_node node;
    struct share share;
    struct hash256 id;
    uint8_t txs[TXS_MAX][512]; // beginning with the coinbase
    size_t sizes[TXS_MAX];
    size_t count;
    uint8_t block[4096];
    size_t block_size;
    bool is_no_block; // the share lacks the work of a block
};

// A transaction with one input and one output, optionally with a witness.
static void make_tx(struct scene *scene, size_t i, bool has_witness)
{
    struct buffer out = buffer_init_fixed(scene->txs[i], sizeof(scene->txs[i]));
    uint8_t outpoint[36] = {(uint8_t)i};
    write_u32(&out, 2);
    if (has_witness)
        write_bytes(&out, "\x00\x01", 2);
    write_u8(&out, 1);
    write_bytes(&out, outpoint, sizeof(outpoint));
    write_u8(&out, 0);
    write_u32(&out, UINT32_MAX);
    write_u8(&out, 1);
    write_u64(&out, 1000 + i);
    write_bytes(&out, "\x01\x51", 2);
    if (has_witness)
        write_bytes(&out, "\x01\x02\xaa\xbb", 4);
    write_u32(&out, 0);
    scene->sizes[i] = out.size;
}

static struct tx_summary summary_of(const struct scene *scene, size_t i)
{
    struct tx_summary summary;
    struct reader reader = reader_init(scene->txs[i], scene->sizes[i]);
    assert_true(tx_read(&reader, &summary) && reader_is_done(&reader));
    return summary;
}

static void commitment_of(const struct scene *scene, struct hash256 *commitment)
{
    struct hash256 wtxids[TXS_MAX] = {};
    uint8_t bytes[64] = {};
    for (size_t i = 1; i < scene->count; i++)
        wtxids[i] = summary_of(scene, i).wtxid;
    struct hash256 root = merkle_root(wtxids, scene->count);
    memcpy(bytes, root.bytes, 32);
    *commitment = sha256d(bytes, sizeof(bytes));
}

// The coinbase of the share as a transaction; its witness is the nonce of 32 zero bytes.
static void make_coinbase(struct scene *scene, const struct mint *mint, const struct payee *payee)
{
    uint8_t plain[512];
    struct buffer bare = buffer_init_fixed(plain, sizeof(plain));
    mint_write_prefix(mint, payee, &bare);
    struct hash256 hash = share_info_hash(&scene->share.info);
    coinbase_write_tail(&hash, scene->share.extranonce, mint->height, &bare);
    assert_false(bare.failed);
    struct buffer out = buffer_init_fixed(scene->txs[0], sizeof(scene->txs[0]));
    write_bytes(&out, plain, 4);
    if (scene->share.has_witness)
        write_bytes(&out, "\x00\x01", 2);
    write_bytes(&out, plain + 4, bare.size - 8);
    if (scene->share.has_witness) {
        static const uint8_t nonce[34] = {1, 32};
        write_bytes(&out, nonce, sizeof(nonce));
    }
    write_bytes(&out, plain + bare.size - 4, 4);
    scene->sizes[0] = out.size;
}

static void find_header(struct scene *scene, const struct mint *mint)
{
    struct hash256 txids[TXS_MAX];
    struct u256 target;
    for (size_t i = 0; i < scene->count; i++)
        txids[i] = summary_of(scene, i).txid;
    assert_true(merkle_branch_build(txids + 1, scene->count - 1, &scene->share.branch));
    struct header header = {.version = 0x20000000, .prev = mint->prev, .bits = mint->header_bits};
    header.time = mint->info.time;
    header.merkle_root = merkle_root(txids, scene->count);
    assert_true(target_expand(header.bits, &target));
    do {
        header.nonce++;
        header_encode(&header, scene->share.header);
        scene->id = header_id(scene->share.header);
    } while (target_is_met(&scene->id, &target) == scene->is_no_block ||
             !target_is_met(&scene->id, &mint->link_target));
}

static void make_block(struct scene *scene)
{
    struct buffer out = buffer_init_fixed(scene->block, sizeof(scene->block));
    write_bytes(&out, scene->share.header, HEADER_SIZE);
    write_varint(&out, scene->count);
    for (size_t i = 0; i < scene->count; i++)
        write_bytes(&out, scene->txs[i], scene->sizes[i]);
    assert_false(out.failed);
    scene->block_size = out.size;
}

// A valid share and its block with `count` transactions.
static void scene_mine(struct scene *scene, size_t count, bool has_witness)
{
    scene->count = count;
    for (size_t i = 1; i < count; i++)
        make_tx(scene, i, has_witness && i == 1);
    struct mint *mint;
    struct payee payee = {.payout = maker_script(1)};
    struct mint_spec spec = {
        .prev = header_chain_best(sharechain_headers(scene->node.chain))->id,
        .coinbase_value = 50 * UINT64_C(100000000),
        .has_witness = has_witness,
        .now = {((int64_t)scene->pool.genesis_time + 100) * 1000},
    };
    if (has_witness)
        commitment_of(scene, &spec.witness_commitment);
    assert_int_equal(sharechain_mint(scene->node.chain, &spec, &mint), MINT_OK);
    struct share_info info;
    mint_share_info(mint, &payee, 0, &info);
    mint_share(mint, &info, &scene->share);
    make_coinbase(scene, mint, &payee);
    find_header(scene, mint);
    uint8_t bytes[CHAIN_SHARE_MAX];
    struct buffer out = buffer_init_fixed(bytes, sizeof(bytes));
    share_encode(&scene->share, &out);
    struct share_arrival arrival = {.bytes = bytes, .size = out.size};
    assert_int_equal(sharechain_add_share(scene->node.chain, &arrival), VERDICT_VALID);
    mint_release(mint);
    make_block(scene);
}

static void scene_open(struct scene *scene, size_t count, bool has_witness)
{
    memset(scene, 0, sizeof(*scene));
    port_pool(&scene->pool);
    scene->params = *scene->pool.chain; // so that a test can turn on MWEB
    scene->pool.chain = &scene->params;
    port_node_open(&scene->node, &scene->pool, 1);
    scene_mine(scene, count, has_witness);
}

// No share of a test has the work of a block on this chain.
static void open_hard_chain(struct scene *scene)
{
    *scene = (struct scene){.is_no_block = true};
    port_pool(&scene->pool);
    scene->params = *scene->pool.chain;
    scene->pool.chain = &scene->params;
    struct header anchor = header_decode(scene->pool.anchor_header);
    anchor.bits = scene->params.bits_limit = 0x1d00ffff;
    header_encode(&anchor, scene->pool.anchor_header);
    port_node_open(&scene->node, &scene->pool, 1);
}

static enum chain_copy check(struct scene *scene)
{
    const struct network_chain *table = &scene->node.table;
    const struct chain_block block = {COIN_OWN, scene->block, scene->block_size};
    return table->check_block(table->context, &scene->id, &block);
}

static bool is_block(struct scene *scene)
{
    enum chain_copy copy = check(scene);
    assert_true(copy == CHAIN_COPY_FINAL || copy == CHAIN_COPY_WRONG);
    return copy == CHAIN_COPY_FINAL;
}

// Gives a transaction without a witness the flag of a HogEx, which changes neither of its ids.
static void mark_as_hogex(struct scene *scene, size_t i)
{
    uint8_t plain[sizeof(scene->txs[i])];
    memcpy(plain, scene->txs[i], sizeof(plain));
    struct buffer out = buffer_init_fixed(scene->txs[i], sizeof(plain));
    write_bytes(&out, plain, 4);
    write_bytes(&out, "\x00\x08", 2);
    write_bytes(&out, plain + 4, scene->sizes[i] - 8);
    write_u8(&out, 0);
    write_bytes(&out, plain + scene->sizes[i] - 4, 4);
    scene->sizes[i] = out.size;
    make_block(scene);
}

// The header of an old block still proves its work, but every daemon has the block.
UNIT_TEST(old_block_is_not_awaited)
{
    struct scene scene;
    scene_open(&scene, 2, false);
    const struct network_chain *table = &scene.node.table;
    struct header_chain *headers = sharechain_headers(scene.node.chain);
    const struct hash256 unknown = {{1}};
    assert_int_equal(table->awaits_block(table->context, &unknown, COIN_OWN), FOUND_NO);
    for (uint32_t i = 0; i < 3; i++) {
        uint8_t header[HEADER_SIZE];
        const struct header_node *best = header_chain_best(headers);
        // After the first header its height equals that of the best one, after the second it is
        // lower.
        assert_int_equal(table->awaits_block(table->context, &scene.id, COIN_OWN), found_if(i < 2));
        maker_header(scene.node.chain, best, best->time + 60, i, header);
        assert_int_equal(sharechain_add_header(scene.node.chain, header), VERDICT_VALID);
    }
    // Headers that the daemon does not have make no block old.
    struct header header = header_decode(scene.share.header);
    chain_port_set_daemon_tip(scene.node.port, &header.prev);
    assert_int_equal(table->awaits_block(table->context, &scene.id, COIN_OWN), FOUND_YES);
    port_node_close(&scene.node);
}

UNIT_TEST(new_block_is_checked_without_the_disk)
{
    struct scene scene;
    struct hanging_store hanging;
    scene_open(&scene, 2, false);
    const struct network_chain *table = &scene.node.table;
    hanging_store_hang(&hanging, scene.node.store);
    assert_int_equal(table->awaits_block(table->context, &scene.id, COIN_OWN), FOUND_YES);
    assert_true(is_block(&scene));
    hanging_store_respond(&hanging, scene.node.store);
    port_node_close(&scene.node);
}

UNIT_TEST(whole_block_of_a_valid_share_is_one)
{
    for (size_t count = 1; count <= TXS_MAX; count++) {
        for (int has_witness = 0; has_witness < 2; has_witness++) {
            struct scene scene;
            scene_open(&scene, count, has_witness == 1);
            assert_true(is_block(&scene));
            port_node_close(&scene.node);
        }
    }
}

UNIT_TEST(changed_block_is_none)
{
    struct scene scene;
    scene_open(&scene, 3, true);
    // Changes each byte in turn: header, count, transactions and witnesses are all committed to.
    for (size_t i = 0; i < scene.block_size; i++) {
        scene.block[i] ^= 1;
        assert_false(is_block(&scene));
        scene.block[i] ^= 1;
    }
    assert_true(is_block(&scene));
    scene.block_size--;
    assert_false(is_block(&scene));
    scene.block_size += 2;
    assert_false(is_block(&scene));
    scene.block_size = HEADER_SIZE;
    assert_false(is_block(&scene));
    scene.block_size = 0;
    assert_false(is_block(&scene));
    port_node_close(&scene.node);
}

static bool admits_empty(struct scene *scene, int64_t at_ms)
{
    const struct chain_block block = {COIN_OWN, scene->block, scene->block_size};
    struct hash256 id;
    return scene->node.table.admit_empty_block(scene->node.port, &block, &id,
                                               (struct now){.mono = {at_ms}});
}

// Gives the block these bits, and the next nonce that meets or misses them.
static void mine_again(struct scene *scene, uint32_t bits, bool has_work)
{
    struct header header = header_decode(scene->block);
    header.bits = bits;
    do {
        header.nonce++;
        header_encode(&header, scene->block);
        scene->id = header_id(scene->block);
    } while (target_bits_are_met(&scene->id, bits) != has_work);
}

UNIT_TEST(block_without_a_share_must_be_empty_and_have_the_required_work)
{
    struct scene scene;
    scene_open(&scene, 1, false);
    struct header header = header_decode(scene.block);
    for (size_t i = HEADER_SIZE; i < scene.block_size; i++) {
        scene.block[i] ^= 1;
        assert_false(admits_empty(&scene, 0));
        scene.block[i] ^= 1;
    }
    mine_again(&scene, header.bits, false);
    assert_false(admits_empty(&scene, 0));
    mine_again(&scene, header.bits - 1, true);
    assert_false(admits_empty(&scene, 0));
    mine_again(&scene, header.bits, true);
    assert_true(admits_empty(&scene, 0));
    scene.block[4] ^= 1; // its prev is unknown
    mine_again(&scene, header.bits, true);
    assert_false(admits_empty(&scene, 0));
    port_node_close(&scene.node);
}

UNIT_TEST(repeated_and_cheap_empty_blocks_are_limited)
{
    struct scene scene;
    scene_open(&scene, 1, false);
    struct header header = header_decode(scene.block);
    for (size_t i = 0; i <= CHAIN_PORT_EMPTY_BLOCKS; i++) {
        mine_again(&scene, header.bits, true);
        assert_int_equal(admits_empty(&scene, 0), i < CHAIN_PORT_EMPTY_BLOCKS);
        assert_false(admits_empty(&scene, CHAIN_PORT_EMPTY_MS - 1));
    }
    assert_true(admits_empty(&scene, CHAIN_PORT_EMPTY_MS));
    port_node_close(&scene.node);
}

// Three transactions have the same merkle root as these with the third one repeated.
UNIT_TEST(block_with_a_repeated_end_is_none)
{
    struct scene scene;
    scene_open(&scene, 3, false);
    memcpy(scene.txs[3], scene.txs[2], sizeof(scene.txs[3]));
    scene.sizes[3] = scene.sizes[2];
    scene.count = 4;
    make_block(&scene);
    assert_false(is_block(&scene));
    scene.count = 3;
    make_block(&scene);
    assert_true(is_block(&scene));
    port_node_close(&scene.node);
}

UNIT_TEST(flag_of_mweb_on_another_chain_is_an_alteration)
{
    struct scene scene;
    scene_open(&scene, 3, true);
    mark_as_hogex(&scene, 2);
    assert_int_equal(check(&scene), CHAIN_COPY_ALTERED);
    port_node_close(&scene.node);
}

UNIT_TEST(only_the_mweb_data_of_a_litecoin_block_is_unchecked)
{
    const size_t mweb_size = 20;
    struct scene scene;
    scene_open(&scene, 4, true);
    scene.params.has_mweb = true;
    assert_int_equal(check(&scene), CHAIN_COPY_LIKELY); // its MWEB data may have been cut off
    scene.block_size++;
    assert_int_equal(check(&scene), CHAIN_COPY_ALTERED);
    mark_as_hogex(&scene, 3);
    scene.block_size += mweb_size;
    for (size_t i = 0; i < scene.block_size; i++) {
        scene.block[i] ^= 1;
        assert_int_equal(check(&scene) >= CHAIN_COPY_LIKELY, i >= scene.block_size - mweb_size);
        scene.block[i] ^= 1;
    }
    const struct network_chain *table = &scene.node.table;
    assert_false(table->is_daemon_tip(table->context, &scene.id));
    chain_port_set_daemon_tip(scene.node.port, &scene.id);
    assert_true(table->is_daemon_tip(table->context, &scene.id));
    assert_int_equal(check(&scene), CHAIN_COPY_FINAL);
    scene.txs[1][scene.sizes[1] - 5] ^= 1; // a witness
    make_block(&scene);
    assert_int_equal(check(&scene), CHAIN_COPY_ALTERED);
    scene.txs[1][scene.sizes[1] - 5] ^= 1;
    mark_as_hogex(&scene, 2);
    assert_int_equal(check(&scene), CHAIN_COPY_ALTERED);
    port_node_close(&scene.node);
}

UNIT_TEST(block_of_another_share_is_none)
{
    struct scene scene;
    scene_open(&scene, 2, false);
    struct hash256 id = scene.id;
    scene.id.bytes[0] ^= 1;
    assert_false(is_block(&scene));
    scene.id = id;
    assert_true(is_block(&scene));
    port_node_close(&scene.node);
}

UNIT_TEST(count_of_transactions_must_fit_the_bytes)
{
    struct scene scene;
    scene_open(&scene, 2, false);
    const struct chain_block none = {COIN_OWN, nullptr, 0};
    assert_int_equal(scene.node.table.check_block(scene.node.port, &scene.id, &none),
                     CHAIN_COPY_WRONG);
    scene.block[HEADER_SIZE] = 0;
    assert_false(is_block(&scene));
    memset(scene.block + HEADER_SIZE, 0xff, 8);
    assert_false(is_block(&scene));
    port_node_close(&scene.node);
}

// A witness changes no txid, so the header does not show that it was added or removed.
UNIT_TEST(witnesses_and_their_nonce_must_be_as_the_share_states)
{
    struct scene scene;
    scene_open(&scene, 3, false);
    make_tx(&scene, 1, true);
    make_block(&scene);
    assert_false(is_block(&scene));
    port_node_close(&scene.node);
    scene_open(&scene, 1, true);
    uint8_t *coinbase = scene.txs[0];
    size_t size = scene.sizes[0];
    memmove(coinbase + size - 38, coinbase + size - 4, 4);
    memmove(coinbase + 4, coinbase + 6, size - 40);
    scene.sizes[0] = size - 36;
    make_block(&scene);
    assert_false(is_block(&scene));
    port_node_close(&scene.node);
}

#define AUX_BITS 0x207fffffu

// A share whose auxiliary block has three transactions behind its coinbase, and the tip {1}.
static void aux_open(struct scene *scene, struct aux_chain *aux_chain, uint32_t bits, size_t count)
{
    struct aux_work aux = {.prev = {{1}}, .bits = bits, .height = 1, .value = 1000000000000};
    struct hash256 txids[TXS_MAX];
    struct made_share made;
    memset(scene, 0, sizeof(*scene));
    maker_merged_pool(&scene->pool, aux_chain);
    port_node_open(&scene->node, &scene->pool, 1);
    for (size_t i = 0; i < count; i++) {
        make_tx(scene, i, false);
        txids[i] = summary_of(scene, i).txid;
    }
    scene->count = count;
    assert_true(merkle_branch_build(txids, count, &aux.branch));
    struct maker_spec spec = {.prev = header_chain_best(sharechain_headers(scene->node.chain))->id,
                              .now = {((int64_t)scene->pool.genesis_time + 100) * 1000},
                              .script = maker_script(1),
                              .aux_script = maker_aux_script(1),
                              .want = MAKER_LINK,
                              .aux_work = &aux};
    for (; spec.salt == 0 || !target_bits_are_met(&made.pow, AUX_BITS); spec.salt++) {
        if (spec.salt > 0)
            made_share_clear(&made);
        assert_true(maker_share(scene->node.chain, &spec, &made));
    }
    assert_int_equal(maker_add(scene->node.chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    scene->id = made.id;
    made_share_clear(&made);
    make_block(scene);
}

static enum chain_copy check_aux(struct scene *scene)
{
    const struct chain_block block = {COIN_AUX, scene->block + HEADER_SIZE,
                                      scene->block_size - HEADER_SIZE};
    return scene->node.table.check_block(scene->node.port, &scene->id, &block);
}

static enum found awaits_aux(struct scene *scene, uint8_t tip, uint32_t bits)
{
    chain_port_add_aux_tip(scene->node.port, &(struct hash256){{tip}}, bits);
    return scene->node.table.awaits_block(scene->node.port, &scene->id, COIN_AUX);
}

UNIT_TEST(auxiliary_block_counts_only_on_a_recent_tip_of_the_daemon_with_its_bits)
{
    struct scene scene;
    struct aux_chain aux_chain;
    aux_open(&scene, &aux_chain, AUX_BITS, 3);
    assert_int_equal(awaits_aux(&scene, 2, AUX_BITS), FOUND_NO);
    assert_int_equal(awaits_aux(&scene, 1, AUX_BITS - 1), FOUND_NO);
    assert_int_equal(check_aux(&scene), CHAIN_COPY_WRONG);
    assert_int_equal(awaits_aux(&scene, 1, AUX_BITS), FOUND_YES);
    for (uint8_t later = 1; later <= CHAIN_PORT_AUX_TIPS; later++)
        assert_int_equal(awaits_aux(&scene, 2, AUX_BITS), found_if(later < CHAIN_PORT_AUX_TIPS));
    port_node_close(&scene.node);
    aux_open(&scene, &aux_chain, 0x1d00ffff, 3);
    assert_int_equal(awaits_aux(&scene, 1, 0x1d00ffff), FOUND_NO);
    port_node_close(&scene.node);
}

UNIT_TEST(changed_auxiliary_block_is_none)
{
    struct scene scene;
    struct aux_chain aux_chain;
    aux_open(&scene, &aux_chain, AUX_BITS, 3);
    assert_int_equal(awaits_aux(&scene, 1, AUX_BITS), FOUND_YES);
    assert_int_equal(check_aux(&scene), CHAIN_COPY_FINAL);
    for (size_t i = HEADER_SIZE; i < scene.block_size; i++) {
        scene.block[i] ^= 1;
        assert_int_equal(check_aux(&scene), CHAIN_COPY_WRONG);
        scene.block[i] ^= 1;
    }
    scene.block_size++;
    assert_int_equal(check_aux(&scene), CHAIN_COPY_WRONG);
    memset(scene.block + HEADER_SIZE, 0xff, 8);
    assert_int_equal(check_aux(&scene), CHAIN_COPY_WRONG);
    scene.block_size = HEADER_SIZE + 1; // it ends inside its count
    assert_int_equal(check_aux(&scene), CHAIN_COPY_WRONG);
    scene.count = 1; // its branch is the beginning of the true one
    make_block(&scene);
    assert_int_equal(check_aux(&scene), CHAIN_COPY_WRONG);
    scene.count = 3;
    make_tx(&scene, 0, true);
    make_block(&scene);
    assert_int_equal(check_aux(&scene), CHAIN_COPY_WRONG);
    make_tx(&scene, 0, false);
    mark_as_hogex(&scene, 0);
    assert_int_equal(check_aux(&scene), CHAIN_COPY_ALTERED);
    port_node_close(&scene.node);
}

UNIT_TEST(share_without_the_work_of_a_block_is_none_and_may_wait_for_the_disk)
{
    struct scene scene;
    struct hanging_store hanging;
    struct made_share made;
    open_hard_chain(&scene);
    const struct maker_spec spec = {.prev =
                                        header_chain_best(sharechain_headers(scene.node.chain))->id,
                                    .now = {((int64_t)scene.pool.genesis_time + 100) * 1000},
                                    .script = maker_script(1),
                                    .want = MAKER_LINK,
                                    .is_no_block = true};
    assert_true(maker_share(scene.node.chain, &spec, &made));
    assert_int_equal(maker_add(scene.node.chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    scene.id = made.id;
    assert_int_equal(scene.node.table.awaits_block(scene.node.port, &scene.id, COIN_OWN), FOUND_NO);
    hanging_store_hang(&hanging, scene.node.store);
    assert_int_equal(scene.node.table.awaits_block(scene.node.port, &scene.id, COIN_OWN),
                     FOUND_LATER);
    assert_int_equal(check(&scene), CHAIN_COPY_LATER);
    hanging_store_respond(&hanging, scene.node.store);
    made_share_clear(&made);
    port_node_close(&scene.node);
}

// With the coinbase there are three leaves, so a copy of the last one gives the same branch.
UNIT_TEST(auxiliary_block_with_a_repeated_end_is_none)
{
    struct scene scene;
    struct aux_chain aux_chain;
    aux_open(&scene, &aux_chain, AUX_BITS, 2);
    assert_int_equal(awaits_aux(&scene, 1, AUX_BITS), FOUND_YES);
    assert_int_equal(check_aux(&scene), CHAIN_COPY_FINAL);
    memcpy(scene.txs[2], scene.txs[1], sizeof scene.txs[1]);
    scene.sizes[2] = scene.sizes[1];
    scene.count = 3;
    make_block(&scene);
    assert_int_equal(check_aux(&scene), CHAIN_COPY_WRONG);
    port_node_close(&scene.node);
}

UNIT_TEST(whole_block_of_a_share_that_lacks_the_work_is_none)
{
    struct scene scene;
    open_hard_chain(&scene);
    scene_mine(&scene, 2, false);
    assert_false(is_block(&scene));
    port_node_close(&scene.node);
}
