// Single shares at the port: their bodies, their hashes, and links that are held for their time.
#include "node/coin/pow/target.h"
#include "node/mining/chain_port/state.h"
#include "tests/support/hanging_store.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

static void open_pair(struct pair *pair)
{
    struct pool pool;
    port_pool(&pool);
    pair_open_with(pair, &pool, 1);
}

static void open_with_scrypt(struct pair *pair, struct chain_params *params)
{
    port_pool(&pair->pool);
    *params = *pair->pool.chain;
    params->pow = POW_SCRYPT;
    pair->pool.chain = params;
    pair->clock_s = pair->pool.genesis_time + 100;
    port_node_open(&pair->a, &pair->pool, 1);
    port_node_open(&pair->b, &pair->pool, 2);
}

// The share maker hashes with SHA256d, so only some of its links and headers have work by scrypt.
static bool has_scrypt_work(const struct pair *pair, const uint8_t *header, uint32_t bits)
{
    struct hash256 pow;
    pow_hash(pair->a.port->pow_memory, header, &pow);
    return target_bits_are_met(&pow, bits);
}

static struct made_share make_scrypt_link(struct pair *pair)
{
    for (;;) {
        struct made_share made = pair_make(pair, &pair->a, MAKER_LINK);
        if (has_scrypt_work(pair, made.bytes + share_header_at(&pair->pool),
                            pair->pool.easiest_bits))
            return made;
        made_share_clear(&made);
    }
}

UNIT_TEST(wrong_body_is_a_fault_until_the_link_has_its_own)
{
    struct pair pair;
    open_pair(&pair);
    struct made_share grain = pair_make(&pair, &pair.a, MAKER_GRAIN);
    assert_int_equal(pair_relay(&pair, &pair.a, &grain), VERDICT_VALID);
    made_share_clear(&grain);
    struct made_share made = pair_make(&pair, &pair.a, MAKER_LINK);
    struct made_share bare = made, wrong = made;
    bare.body = nullptr;
    wrong.body = made.bytes;
    assert_int_equal(pair_relay(&pair, &pair.a, &bare), VERDICT_VALID);
    assert_int_equal(pair_relay(&pair, &pair.a, &bare), VERDICT_VALID);
    assert_int_equal(pair_relay(&pair, &pair.a, &wrong), VERDICT_INVALID);
    wrong.body_size = SIZE_MAX / 2; // it is not even read
    assert_int_equal(pair_relay(&pair, &pair.a, &wrong), VERDICT_INVALID);
    pair.a.table.add_body(pair.a.port, 1, wrong.body, wrong.body_size, true);
    assert_int_equal(pair_relay(&pair, &pair.a, &made), VERDICT_VALID);
    assert_int_equal(pair_relay(&pair, &pair.a, &wrong), VERDICT_VALID);
    made_share_clear(&made);
    pair_close(&pair);
}

UNIT_TEST(only_a_credited_share_with_the_tag_proves_work)
{
    struct pair pair;
    struct hanging_store hanging;
    uint8_t tag[SHARE_NODE_TAG_SIZE];
    open_pair(&pair);
    const struct network_chain *table = &pair.a.table;
    const struct hash256 link = tip_of(&pair.a);
    struct made_share loose = pair_make(&pair, &pair.a, MAKER_GRAIN);
    assert_int_equal(pair_relay(&pair, &pair.a, &loose), VERDICT_VALID);
    assert_int_equal(sharechain_share_tag(pair.a.chain, &link, tag), FOUND_YES);
    assert_int_equal(table->proves_work(pair.a.port, &link, tag), FOUND_YES);
    assert_int_equal(table->proves_work(pair.a.port, &loose.id, tag), FOUND_NO);
    tag[0] ^= 1;
    assert_int_equal(table->proves_work(pair.a.port, &link, tag), FOUND_NO);
    hanging_store_hang(&hanging, pair.a.store);
    assert_int_equal(table->proves_work(pair.a.port, &link, tag), FOUND_LATER);
    hanging_store_respond(&hanging, pair.a.store);
    made_share_clear(&loose);
    pair_close(&pair);
}

UNIT_TEST(tip_of_an_unpruned_chain_serves_from_link_1)
{
    struct pair pair;
    struct chain_tip tip;
    open_pair(&pair);
    port_tip(pair.a.port, &tip);
    assert_int_equal(tip.oldest, 1);
    assert_false(u256_is_zero(&tip.link_work));
    port_node_tidy(&pair.a, pair.clock_s);
    assert_int_equal(chain_port_next_deadline(pair.a.port).ms, MONO_NEVER.ms);
    pair_close(&pair);
}

UNIT_TEST(budget_for_slow_hashes_spares_decidable_and_fetched_shares)
{
    struct pair pair;
    struct chain_params params;
    const struct token_limit limit = {.count = 100, .per_ms = 1000, .burst = 400};
    struct hash256 highest;
    open_with_scrypt(&pair, &params);
    memset(highest.bytes, 0xff, sizeof highest.bytes);
    assert_true(pair.b.table.is_plausible(pair.b.port, &highest));
    struct made_share made = make_scrypt_link(&pair);
    const struct now early = {port_now(pair.clock_s).mono, port_now(pair.clock_s - 300).wall};
    while (token_bucket_take(&pair.b.port->waiting_hashes, &limit, 1, early.mono))
        continue;
    struct share_arrival arrival = {.source = 1, .bytes = made.bytes, .size = made.size};
    assert_int_equal(pair.b.table.add_share(pair.b.port, &arrival, early), VERDICT_IGNORED);
    arrival.is_sync = true;
    assert_int_equal(pair.b.table.add_share(pair.b.port, &arrival, early), VERDICT_UNKNOWN);
    assert_int_equal(pair_relay(&pair, &pair.b, &made), VERDICT_VALID);
    made_share_clear(&made);
    pair_close(&pair);
}

static void count_hash(void *context, uint64_t, const uint8_t[HEADER_SIZE])
{
    ++*(unsigned *)context;
}

UNIT_TEST(fast_hashes_need_no_hasher)
{
    struct pair pair;
    unsigned hashes = 0;
    open_pair(&pair);
    chain_port_set_hasher(pair.a.port, &(struct chain_port_hasher){&hashes, count_hash});
    port_hash_ahead(pair.a.port, pair.pool.anchor_header);
    assert_int_equal(hashes, 0);
    pair_close(&pair);
}

UNIT_TEST(result_of_the_hasher_is_used_once_it_has_arrived)
{
    struct pair pair;
    struct chain_params params;
    struct hash256 no_work;
    unsigned hashes = 0;
    open_with_scrypt(&pair, &params);
    struct chain_port *port = pair.b.port;
    struct made_share made = make_scrypt_link(&pair);
    const uint8_t *header = made.bytes + share_header_at(&pair.pool);
    chain_port_set_hasher(port, &(struct chain_port_hasher){&hashes, count_hash});
    assert_null(port_hash_find(port, header));
    assert_int_equal(port_hash_ahead(port, header), 1);
    assert_null(port_hash_find(port, header));
    memset(no_work.bytes, 0xff, sizeof no_work.bytes);
    chain_port_hashed(port, 0, &no_work);
    const struct share_arrival arrival = {
        .source = 1, .bytes = made.bytes, .size = made.size, .is_sync = true};
    assert_int_equal(pair.b.table.add_share(port, &arrival, port_now(pair.clock_s)),
                     VERDICT_INVALID);
    // A result makes room after 8192 later ones.
    uint8_t other[HEADER_SIZE] = {};
    for (uint32_t token = 1; token <= 8192; token++) {
        memcpy(other, &token, sizeof token);
        port_hash_ahead(port, other);
        chain_port_hashed(port, token, &no_work);
    }
    assert_null(port_hash_find(port, header));
    // A valid link is not hashed again.
    assert_int_equal(maker_add(pair.a.chain, &made, 1), VERDICT_VALID);
    chain_port_set_hasher(pair.a.port, &(struct chain_port_hasher){&hashes, count_hash});
    assert_int_equal(port_hash_ahead(pair.a.port, header), 0);
    made_share_clear(&made);
    pair_close(&pair);
}

UNIT_TEST(answer_has_only_32_new_headers_hashed_on_the_loop)
{
    struct pair pair;
    struct chain_params params;
    uint8_t headers[34][HEADER_SIZE];
    unsigned hashes = 0;
    open_with_scrypt(&pair, &params);
    for (size_t i = 0; i < 34; i++) {
        const struct header_node *best = header_chain_best(sharechain_headers(pair.a.chain));
        do
            maker_header(pair.a.chain, best, best->time + 60, env_random_u64(&pair.a.env),
                         headers[i]);
        while (!has_scrypt_work(&pair, headers[i], best->bits));
        assert_int_equal(sharechain_add_header(pair.a.chain, headers[i]), VERDICT_VALID);
    }
    chain_port_set_hasher(pair.b.port, &(struct chain_port_hasher){&hashes, count_hash});
    for (size_t count = 32; count <= 34; count += 2) {
        assert_int_equal(
            port_add_headers(pair.b.port, 1, headers[0], 34, port_now(pair.clock_s + 3600)),
            VERDICT_VALID);
        assert_int_equal(port_node_entries(&pair.b, STORE_HEADERS), count);
    }
    pair_close(&pair);
}

static uint64_t much_pending(const struct store *)
{
    return 9u << 20;
}

UNIT_TEST(tidying_waits_while_the_disk_lags)
{
    struct pair pair;
    open_pair(&pair);
    const struct store_kind *kind = pair.a.store->kind;
    struct store_kind lagging = *kind;
    lagging.pending_bytes = much_pending;
    pair.a.store->kind = &lagging;
    const struct now now = port_now(pair.clock_s);
    uint32_t serial = sharechain_proof_begin(pair.a.chain);
    sharechain_proof_put(pair.a.chain, serial, 1, &(struct bytes_view){pair.pool.id.bytes, 1});
    sharechain_proof_end(pair.a.chain, serial);
    chain_port_tick(pair.a.port, now);
    assert_int_equal(chain_port_next_deadline(pair.a.port).ms, now.mono.ms + 100);
    pair.a.store->kind = kind;
    chain_port_tick(pair.a.port, now);
    assert_int_equal(chain_port_next_deadline(pair.a.port).ms, now.mono.ms + 100);
    port_assert_clean(&pair.a, pair.clock_s);
    pair_close(&pair);
}

UNIT_TEST(tidying_takes_one_step_a_second_while_the_disk_is_silent)
{
    struct pair pair;
    struct hanging_store hanging;
    open_pair(&pair);
    const struct now now = port_now(pair.clock_s);
    uint32_t serial = sharechain_proof_begin(pair.a.chain);
    sharechain_proof_put(pair.a.chain, serial, 1, &(struct bytes_view){pair.pool.id.bytes, 1});
    sharechain_proof_end(pair.a.chain, serial);
    hanging_store_hang(&hanging, pair.a.store);
    chain_port_tick(pair.a.port, now);
    hanging_store_respond(&hanging, pair.a.store);
    assert_int_equal(chain_port_next_deadline(pair.a.port).ms, now.mono.ms + 1000);
    pair_close(&pair);
}

UNIT_TEST(fetched_share_is_kept_however_far_from_the_tip)
{
    struct pair pair;
    open_pair(&pair);
    pair_grow(&pair, &pair.a, pair.pool.horizon);
    struct made_share made = pair_make(&pair, &pair.a, MAKER_LINK);
    const struct share_arrival arrival = {
        .source = 1, .bytes = made.bytes, .size = made.size, .is_sync = true};
    assert_int_equal(pair_relay(&pair, &pair.b, &made), VERDICT_IGNORED);
    assert_int_equal(pair.b.table.add_share(pair.b.port, &arrival, port_now(pair.clock_s)),
                     VERDICT_UNKNOWN);
    made_share_clear(&made);
    pair_close(&pair);
}

UNIT_TEST(late_reads_are_repeated_once_a_second_or_when_the_disk_answers)
{
    struct pair pair;
    open_pair(&pair);
    struct chain_port *port = pair.a.port;
    const struct now now = port_now(pair.clock_s);
    port_node_tidy(&pair.a, pair.clock_s);
    for (int i = 0; i < 2; i++) {
        port->is_daemon_tip_late = true;
        chain_port_tick(port, now);
    }
    assert_int_equal(chain_port_next_deadline(port).ms, now.mono.ms + 1000);
    chain_port_disk_answered(port);
    chain_port_tick(port, now);
    assert_int_equal(chain_port_next_deadline(port).ms, MONO_NEVER.ms);
    pair_close(&pair);
}

// Holds bytes that begin with this number. They never become due.
static void hold(struct pair *pair, uint32_t number, uint32_t source, size_t body_size)
{
    static const uint8_t body[CHAIN_PORT_HELD_BODY + 1];
    const struct share share = {.info.time = UINT32_MAX};
    uint8_t bytes[2 + HEADER_SIZE] = {};
    memcpy(bytes + share_header_at(&pair->pool), &number, sizeof number);
    const struct share_arrival arrival = {.source = source,
                                          .bytes = bytes,
                                          .size = sizeof bytes,
                                          .share = &share,
                                          .pow = &pair->pool.id,
                                          .body = body,
                                          .body_size = body_size};
    port_hold(pair->b.port, &arrival, port_now(pair->clock_s));
}

static bool holds(const struct pair *pair, uint32_t number)
{
    uint8_t header[HEADER_SIZE] = {};
    memcpy(header, &number, sizeof number);
    struct hash256 id = header_id(header);
    return port_holds(pair->b.port, &id);
}

UNIT_TEST(held_links_are_dropped_from_the_source_that_holds_most)
{
    struct pair pair;
    open_pair(&pair);
    hold(&pair, 1, 1, CHAIN_PORT_HELD_BODY + 1);
    assert_true(stats_of(&pair.b).held_bytes < CHAIN_PORT_HELD_BODY);
    hold(&pair, 2, 2, CHAIN_PORT_HELD_BODY);
    hold(&pair, 3, 2, CHAIN_PORT_HELD_BODY);
    assert_true(holds(&pair, 1) && !holds(&pair, 2) && holds(&pair, 3));
    for (uint32_t source = 4; holds(&pair, 3); source++) {
        assert_true(source < 600);
        hold(&pair, source, source, CHAIN_PORT_HELD_BODY - 1);
    }
    assert_true(holds(&pair, 1) && holds(&pair, 4));
    assert_in_range(stats_of(&pair.b).held_bytes, CHAIN_PORT_HELD_BYTES - CHAIN_PORT_HELD_SOURCE,
                    CHAIN_PORT_HELD_BYTES);
    pair_close(&pair);
}

UNIT_TEST(held_link_lacks_nothing_and_keeps_its_body)
{
    struct pair pair;
    struct hash256 id;
    uint32_t source;
    open_pair(&pair);
    pair_grow(&pair, &pair.a, 1);
    for (int has_body = 1; has_body >= 0; has_body--) {
        struct made_share grain = pair_make(&pair, &pair.a, MAKER_GRAIN);
        assert_int_equal(pair_relay(&pair, &pair.a, &grain), VERDICT_VALID);
        struct made_share made = pair_make(&pair, &pair.a, MAKER_LINK);
        struct made_share sent = made;
        const struct link_lack lack = {.link = made.id, .source = 9, .kind = MISSING_SHARE};
        sent.body = has_body ? made.body : nullptr;
        pair.clock_s -= 300;
        assert_int_equal(pair_relay(&pair, &pair.a, &sent), VERDICT_UNKNOWN);
        assert_int_equal(pair.a.table.link_lacking(pair.a.port, &lack, &id, &source, 1), 0);
        pair.clock_s += 330;
        chain_port_tick(pair.a.port, port_now(pair.clock_s));
        assert_true(sharechain_has_share(pair.a.chain, &made.id));
        assert_int_equal(pair.a.table.has_link(pair.a.port, &made.id), has_body);
        made_share_clear(&grain);
        made_share_clear(&made);
    }
    pair_close(&pair);
}
