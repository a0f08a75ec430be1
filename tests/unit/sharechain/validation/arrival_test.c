// Shares, bodies and stored records that arrive in rare forms, and the mints of rare templates.
#include <string.h>
#include "node/base/limits.h"
#include "node/coin/pow/target.h"
#include "sharechain/history/stored_pool.h"
#include "sharechain/store/record.h"
#include "tests/support/hanging_store.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

#define VALUE_MAX (UINT64_C(1) << 53)
#define BITS_AT   72 // in a header

// With 80 more links, blocks pay a window and not only their finder.
static void open_with(struct pair *pair, uint32_t links)
{
    struct pool pool;
    port_pool(&pool);
    pair_open_with(pair, &pool, 1);
    pair_grow(pair, &pair->a, links);
}

static struct mint_spec spec_of(const struct pair *pair, const struct port_node *node)
{
    return (struct mint_spec){.prev = header_chain_best(sharechain_headers(node->chain))->id,
                              .coinbase_value = 50 * UINT64_C(100000000),
                              .now = {pair->clock_s * 1000}};
}

static struct mint *mint_of(struct port_node *node, struct mint_spec spec)
{
    struct mint *mint;
    assert_int_equal(sharechain_mint(node->chain, &spec, &mint), MINT_OK);
    return mint;
}

// Adds a grain of one mint as a share of another one. An altered one has a wrong coinbase.
static enum verdict add_grain(struct pair *pair, const struct mint *source, struct mint *claimed,
                              bool is_altered)
{
    struct made_share made;
    const struct maker_spec spec = {.script = maker_script(1),
                                    .salt = env_random_u64(&pair->a.env)};
    assert_true(maker_share_of(source, &spec, &made));
    made.bytes[share_header_at(&pair->pool) + HEADER_SIZE + 8] ^= is_altered; // the extranonce
    const struct share_arrival arrival = {
        .bytes = made.bytes, .size = made.size, .pow = &made.pow, .mint = claimed};
    enum verdict verdict = sharechain_add_share(pair->a.chain, &arrival);
    made_share_clear(&made);
    return verdict;
}

// Releases `other`, whose coinbase differs from that of `mint`.
static void expect_full_check(struct pair *pair, struct mint *mint, struct mint *other)
{
    mint->is_proven = false;
    assert_int_equal(add_grain(pair, other, mint, false), VERDICT_VALID);
    assert_false(mint->is_proven);
    assert_int_equal(add_grain(pair, mint, mint, false), VERDICT_VALID);
    assert_int_equal(add_grain(pair, mint, mint, true), VERDICT_VALID);
    assert_int_equal(add_grain(pair, other, mint, true), VERDICT_INVALID);
    mint_release(other);
}

UNIT_TEST(only_a_share_with_the_coinbase_of_a_proven_mint_skips_the_check)
{
    struct pair pair;
    uint8_t header[HEADER_SIZE];
    open_with(&pair, 80);
    struct mint_spec spec = spec_of(&pair, &pair.a), other = spec;
    spec.has_witness = true;
    struct mint *mint = mint_of(&pair.a, spec);
    expect_full_check(&pair, mint, mint_of(&pair.a, other));
    other = spec;
    other.witness_commitment.bytes[0] = 1;
    expect_full_check(&pair, mint, mint_of(&pair.a, other));
    struct made_share link = pair_make(&pair, &pair.a, MAKER_LINK);
    assert_int_equal(maker_add(pair.a.chain, &link, SHARECHAIN_OWN), VERDICT_VALID);
    made_share_clear(&link);
    expect_full_check(&pair, mint, mint_of(&pair.a, spec));
    mint_release(mint);
    mint = mint_of(&pair.a, spec);
    maker_header(pair.a.chain, header_chain_best(sharechain_headers(pair.a.chain)),
                 (uint32_t)pair.clock_s, 1, header);
    assert_int_equal(sharechain_add_header(pair.a.chain, header), VERDICT_VALID);
    spec.prev = header_id(header);
    expect_full_check(&pair, mint, mint_of(&pair.a, spec));
    mint_release(mint);
    pair_close(&pair);
}

UNIT_TEST(solo_coinbase_is_always_checked)
{
    struct pair pair;
    open_with(&pair, 0);
    struct mint *mint = mint_of(&pair.a, spec_of(&pair, &pair.a));
    assert_true(mint->is_solo && !mint->is_aux_solo);
    assert_int_equal(add_grain(&pair, mint, mint, false), VERDICT_VALID);
    assert_int_equal(add_grain(&pair, mint, mint, true), VERDICT_INVALID);
    assert_true(mint_is_own(&(struct mint){.is_aux_solo = true}));
    mint_release(mint);
    pair_close(&pair);
}

UNIT_TEST(mint_for_a_node_alone_pays_its_finder_and_credits_no_grain)
{
    struct pair pair;
    open_with(&pair, 80);
    struct mint_spec spec = spec_of(&pair, &pair.a);
    struct mint *mint = mint_of(&pair.a, spec);
    assert_int_equal(add_grain(&pair, mint, nullptr, false), VERDICT_VALID);
    mint_release(mint);
    spec.is_alone = true;
    mint = mint_of(&pair.a, spec);
    assert_true(mint->is_solo && !mint->is_aux_solo && mint->grains_count == 0);
    mint_release(mint);
    pair_close(&pair);
}

UNIT_TEST(values_of_both_templates_are_bounded)
{
    struct pool pool;
    struct aux_chain aux_chain;
    struct port_node node;
    struct mint *mint;
    maker_merged_pool(&pool, &aux_chain);
    port_node_open(&node, &pool, 1);
    struct aux_work aux = {.value = aux_chain.nominal_value - 1};
    struct mint_spec spec = spec_of(&(struct pair){.clock_s = pool.genesis_time + 100}, &node);
    spec.aux_work = &aux;
    assert_int_equal(sharechain_mint(node.chain, &spec, &mint), MINT_VALUE_BAD);
    aux.value = VALUE_MAX + 1;
    assert_int_equal(sharechain_mint(node.chain, &spec, &mint), MINT_VALUE_BAD);
    aux.value--;
    spec.coinbase_value = VALUE_MAX + 1;
    assert_int_equal(sharechain_mint(node.chain, &spec, &mint), MINT_VALUE_BAD);
    spec.coinbase_value--;
    mint_release(mint_of(&node, spec));
    port_node_close(&node);
}

UNIT_TEST(header_time_of_testnet4_stays_on_its_side_of_the_twenty_minutes)
{
    struct pool pool;
    struct port_node node;
    port_pool(&pool);
    pool.chain = chain_params_by_name("testnet4");
    pool.genesis_time = 0;
    port_node_open(&node, &pool, 1);
    int64_t exception = header_chain_best(sharechain_headers(node.chain))->time + 1200;
    struct mint *mint = mint_of(&node, spec_of(&(struct pair){.clock_s = exception}, &node));
    assert_int_equal(mint->header_time_max, exception);
    mint_release(mint);
    mint = mint_of(&node, spec_of(&(struct pair){.clock_s = exception + 1}, &node));
    assert_int_equal(mint->header_time_min, exception + 1);
    mint_release(mint);
    // A template with another clock decides.
    struct mint_spec spec = spec_of(&(struct pair){.clock_s = exception + 30}, &node);
    spec.template_time = (uint32_t)exception;
    mint = mint_of(&node, spec);
    assert_int_equal(mint->header_time_max, exception);
    mint_release(mint);
    port_node_close(&node);
}

UNIT_TEST(node_whose_daemon_lacks_a_block_mints_on_the_best_side_branch)
{
    struct pair pair;
    uint8_t header[HEADER_SIZE];
    struct made_share links[4];
    open_with(&pair, 0);
    const struct mint_spec spec = spec_of(&pair, &pair.a);
    // The first link is the best on the daemon's block, the third is lighter, and the others need
    // the next block.
    const struct maker_spec earlier = {.prev = spec.prev,
                                       .now = {spec.now.ms - 65000},
                                       .script = maker_script(1),
                                       .want = MAKER_LINK};
    links[0] = pair_make(&pair, &pair.a, MAKER_LINK);
    assert_true(maker_share(pair.a.chain, &earlier, &links[2]));
    maker_header(pair.a.chain, header_chain_best(sharechain_headers(pair.a.chain)),
                 (uint32_t)pair.clock_s, 1, header);
    assert_int_equal(sharechain_add_header(pair.a.chain, header), VERDICT_VALID);
    links[1] = pair_make(&pair, &pair.a, MAKER_LINK);
    assert_int_equal(maker_add(pair.a.chain, &links[1], SHARECHAIN_OWN), VERDICT_VALID);
    links[3] = pair_make(&pair, &pair.a, MAKER_LINK);
    port_node_grow(&pair.a, &(struct port_growth){.links = 2, .seconds = 1, .scripts = 1},
                   &pair.clock_s);
    assert_int_equal(maker_add(pair.a.chain, &links[0], SHARECHAIN_OWN), VERDICT_VALID);
    assert_int_equal(maker_add(pair.a.chain, &links[2], SHARECHAIN_OWN), VERDICT_VALID);
    assert_int_equal(maker_add(pair.a.chain, &links[3], SHARECHAIN_OWN), VERDICT_VALID);
    struct mint *mint = mint_of(&pair.a, spec);
    assert_true(hash_equal(&mint->info.anchor, &links[0].id));
    mint_release(mint);
    for (size_t i = 0; i < 4; i++)
        made_share_clear(&links[i]);
    pair_close(&pair);
}

static size_t waiting_bytes(const struct port_node *node)
{
    struct sharechain_counts counts = sharechain_counts(node->chain);
    return counts.waiting_bytes;
}

UNIT_TEST(large_body_without_its_link_is_kept_only_for_a_proven_chain)
{
    struct pair pair;
    struct hash256 ids[1000] = {};
    open_with(&pair, 0);
    for (size_t i = 0; i < 1000; i++)
        ids[i] = (struct hash256){{(uint8_t)(i >> 8), (uint8_t)i}};
    struct buffer body = buffer_init(SIZE_MAX);
    body_encode(ids, 1000, &body);
    sharechain_add_body(pair.b.chain, body.data, body.size, 1);
    assert_int_equal(waiting_bytes(&pair.b), 0);
    sharechain_add_proven_body(pair.b.chain, body.data, body.size, 1);
    assert_true(waiting_bytes(&pair.b) > 0);
    buffer_clear(&body);
    pair_close(&pair);
}

UNIT_TEST(share_on_an_invalid_header_or_on_a_grain_is_invalid_at_once)
{
    struct pair pair;
    uint8_t header[HEADER_SIZE];
    struct share share;
    struct header fields;
    open_with(&pair, 0);
    struct made_share grain = pair_make(&pair, &pair.a, MAKER_GRAIN);
    assert_int_equal(maker_add(pair.a.chain, &grain, 1), VERDICT_VALID);
    maker_header(pair.a.chain, header_chain_best(sharechain_headers(pair.a.chain)), 1, 1, header);
    header[BITS_AT] ^= 1;
    assert_int_equal(sharechain_add_header(pair.a.chain, header), VERDICT_INVALID);
    for (int i = 0; i < 2; i++) {
        uint8_t bytes[SHARE_SIZE_MAX];
        assert_true(share_decode(&pair.pool, grain.bytes, grain.size, &share));
        fields = header_decode(share.header);
        if (i == 0)
            fields.prev = header_id(header);
        else
            share.info.anchor = grain.id;
        header_encode(&fields, share.header);
        struct buffer out = buffer_init_fixed(bytes, sizeof bytes);
        share_encode(&share, &out);
        const struct share_arrival arrival = {.source = 1, .bytes = bytes, .size = out.size};
        assert_int_equal(sharechain_add_share(pair.a.chain, &arrival), VERDICT_INVALID);
    }
    made_share_clear(&grain);
    pair_close(&pair);
}

UNIT_TEST(headers_of_the_daemon_end_at_an_invalid_one)
{
    struct pair pair;
    uint8_t headers[2][HEADER_SIZE];
    open_with(&pair, 0);
    const struct header_node *best = header_chain_best(sharechain_headers(pair.b.chain));
    maker_header(pair.b.chain, best, 1, 1, headers[0]);
    headers[0][BITS_AT] ^= 1;
    maker_header(pair.b.chain, best, best->time + 1, 1, headers[1]);
    assert_int_equal(sharechain_add_daemon_headers(pair.b.chain, headers[0], 2), VERDICT_INVALID);
    pair_close(&pair);
}

UNIT_TEST(chain_without_a_store_stores_and_prunes_nothing)
{
    struct pair pair;
    struct error error = {};
    open_with(&pair, 0);
    struct sharechain *chain = sharechain_new(&pair.b.env, &pair.pool, nullptr, nullptr);
    struct made_share link = pair_make(&pair, &pair.b, MAKER_LINK);
    assert_true(sharechain_load(chain, &error));
    assert_int_equal(maker_add(chain, &link, SHARECHAIN_OWN), VERDICT_VALID);
    struct buffer out = buffer_init(SIZE_MAX);
    assert_int_equal(sharechain_share_bytes(chain, &link.id, &out), FOUND_NO);
    assert_int_equal(sharechain_skeletons_from(chain, 1, 1, &out), FOUND_NO);
    assert_false(sharechain_is_damaged(chain) || sharechain_disk_is_silent(chain));
    assert_int_equal(sharechain_pending_bytes(chain) + sharechain_proof_begin(chain), 0);
    assert_int_equal(
        sharechain_other_begin(chain, &(struct sharechain_start){.from = pair.pool.id}), FOUND_NO);
    made_share_clear(&link);
    sharechain_free(chain);
    pair_close(&pair);
}

TWO_VERSIONS_TEST(other_chain_needs_its_root_and_in_version_1_a_known_link_to_continue, 1, 3)
{
    struct pair pair;
    const struct trail trail = {.count = 0};
    pair_open(&pair, state, 1);
    struct sharechain_start start = {.trail = &trail, .height = 5, .from = pair.pool.id};
    assert_int_equal(sharechain_other_begin(pair.a.chain, &start), FOUND_NO);
    start = (struct sharechain_start){.from = {{1}}};
    assert_int_equal(sharechain_other_begin(pair.a.chain, &start),
                     found_if(pair.pool.version >= 3));
    pair_close(&pair);
}

UNIT_TEST(missing_body_of_a_link_is_damage_and_that_of_a_grain_is_not)
{
    struct pair pair;
    open_with(&pair, 0);
    struct made_share grain = pair_make(&pair, &pair.a, MAKER_GRAIN);
    const struct hash256 tip = tip_of(&pair.a);
    assert_int_equal(maker_add(pair.a.chain, &grain, 1), VERDICT_VALID);
    sharechain_check_stored(pair.a.chain, &grain.id);
    sharechain_check_stored(pair.a.chain, &tip);
    assert_false(sharechain_is_damaged(pair.a.chain));
    const uint8_t key[8] = {[7] = 12};
    record_remove(pair.a.store, RECORD_BODY, (struct bytes_view){key, sizeof key});
    sharechain_check_stored(pair.a.chain, &tip);
    assert_true(sharechain_is_damaged(pair.a.chain) && !sharechain_can_continue(pair.a.chain));
    made_share_clear(&grain);
    pair_close(&pair);
}

UNIT_TEST(malformed_records_do_not_stop_the_start)
{
    static const enum record_kind kinds[] = {RECORD_ROOT,  RECORD_OTHER_CHAIN, RECORD_PROOF,
                                             RECORD_SHARE, RECORD_HEADER,      RECORD_HEADER_INDEX};
    const uint8_t key[8] = {[7] = 99};
    uint8_t junk[400];
    struct pair pair;
    open_with(&pair, 0);
    memset(junk, 0x7f, sizeof junk);
    for (size_t size = 1; size <= sizeof junk; size += 57) {
        for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
            const size_t key_size = i < 2 ? 0 : kinds[i] == RECORD_HEADER_INDEX ? 4 : 8;
            record_put(pair.a.store, kinds[i], (struct bytes_view){key, key_size},
                       (struct bytes_view){junk, size});
        }
        port_node_restart(&pair.a);
        assert_int_equal(port_node_height(&pair.a), 12);
        assert_null(sharechain_other(pair.a.chain));
        port_node_tidy(&pair.a, pair.clock_s);
        assert_int_equal(port_node_entries(&pair.a, STORE_SHARES), 12);
    }
    struct hash256 id;
    assert_int_equal(stored_pool_read(pair.a.store, &id), FOUND_YES);
    record_put(pair.a.store, RECORD_POOL, RECORD_NO_KEY, (struct bytes_view){id.bytes, 31});
    assert_int_equal(stored_pool_read(pair.a.store, &id), FOUND_NO);
    pair_close(&pair);
}

UNIT_TEST(any_failed_read_fails_the_load_of_newer_records)
{
    struct pair pair;
    struct hanging_store hanging;
    open_with(&pair, 0);
    store_end_start(pair.a.store);
    bool was_late = true;
    for (unsigned late = 0; was_late; late++) {
        hanging_store_delay(&hanging, pair.a.store, 1000);
        hanging.reads = 1000 - late;
        bool is_loaded = sharechain_load_newer(pair.a.chain);
        hanging_store_respond(&hanging, pair.a.store);
        was_late = hanging.late_count > 0;
        assert_int_equal(is_loaded, !was_late);
    }
    pair_close(&pair);
}

UNIT_TEST(link_that_lost_is_neither_credited_nor_common_with_a_peer)
{
    struct pair pair;
    struct share_view view;
    struct hash256 id;
    uint32_t height;
    open_with(&pair, 0);
    struct made_share lost = pair_make(&pair, &pair.a, MAKER_LINK);
    port_node_grow(&pair.a, &(struct port_growth){.links = 2, .seconds = 1, .scripts = 1},
                   &pair.clock_s);
    assert_int_equal(maker_add(pair.a.chain, &lost, SHARECHAIN_OWN), VERDICT_VALID);
    assert_true(sharechain_share(pair.a.chain, &lost.id, &view));
    assert_true(view.is_link && view.credited_height == 0);
    assert_int_equal(
        sharechain_common_height(pair.a.chain, &(struct locator){&lost.id, 1}, &id, &height),
        FOUND_YES);
    assert_int_equal(height, 0);
    made_share_clear(&lost);
    pair_close(&pair);
}

UNIT_TEST(id_of_a_share_that_breaks_a_rule_is_no_link_for_good)
{
    struct pair pair;
    struct made_share made;
    bool misses_link = true;
    open_with(&pair, 0);
    struct mint *mint = mint_of(&pair.a, spec_of(&pair, &pair.a));
    mint->info.link_height++;
    assert_true(maker_share_of(mint, &(struct maker_spec){.script = maker_script(1)}, &made));
    assert_int_equal(maker_add(pair.a.chain, &made, 1), VERDICT_INVALID);
    assert_int_equal(sharechain_link_verdict(pair.a.chain, &made.id, &misses_link),
                     VERDICT_INVALID);
    assert_false(misses_link);
    mint_release(mint);
    made_share_clear(&made);
    pair_close(&pair);
}

// The number of missing objects that `b` lists within this limit, for gossip or for a proven link.
static size_t count_lacking(struct pair *pair, const struct hash256 *link, enum missing_kind kind,
                            size_t count_max)
{
    struct hash256 ids[32];
    uint32_t sources[32];
    if (link == nullptr)
        return sharechain_lacking(pair->b.chain, kind, ids, sources, count_max);
    const struct link_lack wanted = {.link = *link, .source = 1, .kind = kind};
    return sharechain_link_lacking(pair->b.chain, &wanted, ids, sources, count_max);
}

UNIT_TEST(lists_of_missing_objects_keep_to_their_kind_and_their_limit)
{
    struct pair pair;
    open_with(&pair, 0);
    pair_learn(&pair, &pair.a, &pair.b);
    struct mint *mint = mint_of(&pair.a, spec_of(&pair, &pair.a));
    for (size_t i = 0; i < 3; i++)
        assert_int_equal(add_grain(&pair, mint, nullptr, false), VERDICT_VALID);
    mint_release(mint);
    struct made_share link = pair_make(&pair, &pair.a, MAKER_LINK);
    assert_int_equal(count_lacking(&pair, &link.id, MISSING_SHARE, 0), 0);
    const struct share_arrival bare = {
        .source = 1, .bytes = link.bytes, .size = link.size, .is_sync = true};
    assert_int_equal(sharechain_add_share(pair.b.chain, &bare), VERDICT_VALID);
    assert_int_equal(count_lacking(&pair, &link.id, MISSING_BODY, 0), 0);
    assert_int_equal(count_lacking(&pair, &link.id, MISSING_BODY, 9), 1);
    assert_int_equal(count_lacking(&pair, &link.id, MISSING_SHARE, 9), 0);
    sharechain_add_proven_body(pair.b.chain, link.body, link.body_size, 1);
    assert_int_equal(count_lacking(&pair, &link.id, MISSING_BODY, 9), 0);
    for (size_t limit = 0; limit <= 4; limit++) {
        assert_int_equal(count_lacking(&pair, &link.id, MISSING_SHARE, limit),
                         limit < 3 ? limit : 3);
        assert_int_equal(count_lacking(&pair, nullptr, MISSING_SHARE, limit),
                         limit < 3 ? limit : 3);
    }
    made_share_clear(&link);
    pair_close(&pair);
}

UNIT_TEST(all_sources_together_lose_the_objects_of_the_largest_and_never_the_own)
{
    enum { IDS = 4000, SIZE = 3 + 32 * IDS };
    struct pair pair;
    struct pool pool;
    struct hash256 *ids = test_calloc(IDS, sizeof *ids);
    port_pool(&pool);
    pool.body_grains_max = IDS;
    pair_open_with(&pair, &pool, 1);
    for (size_t i = 0; i < IDS; i++)
        ids[i] = (struct hash256){{(uint8_t)(i >> 8), (uint8_t)i}};
    struct buffer body = buffer_init(SIZE_MAX);
    body_encode(ids, IDS, &body);
    // The own source has 100 bodies, source 1 has 20, and the others 10 each.
    for (uint32_t i = 0; i < LIMIT_PENDING_BYTES / SIZE + 5; i++) {
        memcpy(body.data + SIZE - sizeof i, &i, sizeof i);
        sharechain_add_proven_body(pair.b.chain, body.data, body.size,
                                   i < 100   ? SHARECHAIN_OWN
                                   : i < 120 ? 1
                                             : i / 10);
    }
    size_t before = waiting_bytes(&pair.b);
    assert_true(before <= LIMIT_PENDING_BYTES);
    sharechain_forget_source(pair.b.chain, 1);
    assert_in_range((before - waiting_bytes(&pair.b)) / SIZE, 10, 16);
    buffer_clear(&body);
    test_free(ids);
    pair_close(&pair);
}

static struct skeleton skeleton_at_height(struct pair *pair, uint32_t height)
{
    struct skeleton skeleton;
    struct buffer list = buffer_init(SIZE_MAX);
    assert_int_equal(sharechain_skeletons_from(pair->a.chain, height, 1, &list), FOUND_YES);
    assert_true(skeleton_decode(&pair->pool, list.data + 2, list.size - 2, &skeleton));
    buffer_clear(&list);
    return skeleton;
}

static bool begins_walk(struct pair *pair, const struct skeleton *skeleton,
                        struct skeleton_walk *walk)
{
    skeleton_walk_init_anywhere(walk, &pair->pool, sharechain_headers(pair->a.chain));
    return skeleton_walk_step(walk, skeleton, &header_pow_checked);
}

UNIT_TEST(walk_from_anywhere_checks_what_it_can)
{
    for (uint8_t version = 1; version <= 3; version += 2) {
        struct pair pair;
        struct pool pool;
        struct skeleton_walk walk;
        port_pool_version(&pool, version);
        pair_open_with(&pair, &pool, 1);
        struct skeleton first = skeleton_at_height(&pair, 1), second = skeleton_at_height(&pair, 2);
        assert_int_equal(begins_walk(&pair, &second, &walk), version == 3);
        second.info.link_bits = 0x21008000; // easier than the pool allows
        assert_false(begins_walk(&pair, &second, &walk));
        second.info.link_bits = 0x1f00ffff;
        assert_true(begins_walk(&pair, &first, &walk));
        assert_false(skeleton_walk_step(&walk, &second, &header_pow_checked));
        first.info.anchor.bytes[0] ^= 1;
        assert_false(begins_walk(&pair, &first, &walk));
        pair_close(&pair);
    }
}

UNIT_TEST(empty_trail_has_neither_base_nor_work)
{
    struct trail trail = {.count = 0};
    struct pool pool;
    struct u256 work;
    port_pool_version(&pool, 3);
    trail_trim(&trail, 1);
    assert_int_equal(trail.count, 0);
    assert_int_equal(trail_base(&trail, &pool), -1);
    assert_false(trail_recent_work(&trail, (struct level){}, &work));
}

static bool decodes_with(const struct pool *pool, struct share share, struct script payout,
                         struct script aux)
{
    uint8_t bytes[SHARE_SIZE_MAX];
    share.info.payout_script = payout;
    share.info.aux_script = aux;
    share.has_aux_work = pool->aux_chain != nullptr;
    struct buffer out = buffer_init_fixed(bytes, sizeof bytes);
    share_encode(&share, &out);
    assert_memory_equal(bytes + share_header_at(pool), share.header, HEADER_SIZE);
    return share_decode(pool, bytes, out.size, &share);
}

UNIT_TEST(scripts_of_a_share_must_be_payable_on_their_chain)
{
    struct pool pool;
    const struct script none = {.size = 0}, junk = {.size = 1, .bytes = {0x51}};
    const struct share share = {.header = {7},
                                .info = {.version = POOL_VERSION_MAX, .link_bits = 0x1d00ffff}};
    port_pool_aux(&pool);
    assert_true(decodes_with(&pool, share, maker_script(1), maker_aux_script(1)));
    assert_false(decodes_with(&pool, share, maker_script(1), maker_script(1)));
    assert_false(decodes_with(&pool, share, maker_script(1), junk));
    assert_false(decodes_with(&pool, share, junk, none));
    pool.aux_chain = nullptr;
    assert_true(decodes_with(&pool, share, maker_script(1), none));
    assert_false(decodes_with(&pool, share, maker_script(1), maker_aux_script(1)));
}

// Adds a grain of version 1 whose miner commits to other chains. This node makes no such shares.
static enum verdict add_with_aux(struct pair *pair, struct mint *mint, uint8_t commitment,
                                 bool is_altered)
{
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    struct coinbase_prefix prefix;
    struct share share;
    struct made_share made;
    maker_fill(mint, &(struct maker_spec){.script = maker_script(1)}, &share);
    share.info.has_aux = true;
    memcpy(share.info.aux, (uint8_t[]){0xfa, 0xbe, 0x6d, 0x6d, commitment}, 5);
    const struct coinbase_spec spec = {.height = mint->height,
                                       .aux = share.info.aux,
                                       .outputs = outputs,
                                       .outputs_count =
                                           mint_outputs(mint, COIN_OWN, nullptr, outputs)};
    struct buffer bytes = buffer_init(SIZE_MAX);
    coinbase_write_prefix(&spec, &bytes);
    coinbase_prefix_init(&prefix, bytes.data, bytes.size, false);
    struct hash256 info_hash = share_info_hash(&share.info);
    struct header header = header_decode(share.header);
    coinbase_txid(&prefix, &(struct coinbase_end){&info_hash, share.extranonce, mint->height},
                  &header.merkle_root);
    buffer_clear(&bytes);
    do {
        header.nonce++;
        header_encode(&header, share.header);
        made.id = header_id(share.header);
    } while (!target_is_met(&made.id, &mint->grain_target) ||
             target_is_met(&made.id, &mint->link_target));
    share.extranonce[0] ^= is_altered;
    maker_encode(mint, &share, &made);
    const struct share_arrival arrival = {
        .bytes = made.bytes, .size = made.size, .pow = &made.pow, .mint = mint};
    enum verdict verdict = sharechain_add_share(pair->a.chain, &arrival);
    made_share_clear(&made);
    return verdict;
}

VERSION_TEST(own_commitment_of_a_miner_makes_another_coinbase, 1)
{
    struct pair pair;
    pair_open(&pair, state, 1);
    pair_grow(&pair, &pair.a, 80);
    struct mint *mint = mint_of(&pair.a, spec_of(&pair, &pair.a));
    assert_int_equal(add_grain(&pair, mint, mint, false), VERDICT_VALID);
    assert_int_equal(add_with_aux(&pair, mint, 1, false), VERDICT_VALID);
    assert_int_equal(add_with_aux(&pair, mint, 2, false), VERDICT_VALID);
    assert_int_equal(add_with_aux(&pair, mint, 3, true), VERDICT_INVALID);
    mint_release(mint);
    pair_close(&pair);
}

struct listed {
    struct hash256 last;
    size_t count;
};

static void assert_id_rises(void *context, const struct share_view *share)
{
    struct listed *listed = context;
    assert_true(hash_compare(&listed->last, &share->id) < 0);
    listed->last = share->id;
    listed->count++;
}

UNIT_TEST(loose_shares_without_records_are_listed_by_id)
{
    struct pair pair;
    struct error error = {};
    struct listed listed = {.count = 0};
    uint64_t next;
    struct pool pool;
    port_pool(&pool);
    pool.easiest_bits = 0x20100000; // leaves room for grains on link 0
    assert_true(pool_finish(&pool, &(struct pool_error){}));
    pair_open_with(&pair, &pool, 1);
    struct sharechain *chain = sharechain_new(&pair.b.env, &pair.pool, nullptr, nullptr);
    assert_true(sharechain_load(chain, &error));
    for (int i = 0; i < 6; i++) {
        struct made_share grain = pair_make(&pair, &pair.b, MAKER_GRAIN);
        assert_int_equal(maker_add(chain, &grain, SHARECHAIN_OWN), VERDICT_VALID);
        made_share_clear(&grain);
    }
    const struct share_browse wanted = {.count_max = 6};
    assert_int_equal(sharechain_browse(chain, &wanted, assert_id_rises, &listed, &next), FOUND_YES);
    assert_int_equal(listed.count, 6);
    sharechain_free(chain);
    pair_close(&pair);
}
