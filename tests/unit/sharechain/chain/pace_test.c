// Sync waits for hashes of other threads, and for a disk that lags.
#include <stdlib.h>
#include "node/coin/header.h"
#include "sharechain/state.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

#define WAITING_STEPS 50

// Every record that a sync writes changes this.
static uint64_t progress_of(const struct port_node *node)
{
    return store_durable(node->store);
}

// Hashes.
//
// For b the coin uses scrypt, but its hasher answers with the SHA-256d hash, which a has mined. A
// header that b hashed itself would therefore lack its work.

struct hasher {
    struct chain_params scrypt;
    struct pool pool;
    struct job {
        uint64_t token;
        struct hash256 pow;
    } jobs[CHAIN_PORT_HASHES_MAX];
    size_t count;
};

static void on_hash(void *context, uint64_t token, const uint8_t header[HEADER_SIZE])
{
    struct hasher *hasher = context;
    assert_true(hasher->count < CHAIN_PORT_HASHES_MAX);
    struct job *job = &hasher->jobs[hasher->count++];
    job->token = token;
    job->pow = header_id(header);
}

static struct hasher *hasher_for_b(struct pair *pair)
{
    struct hasher *hasher = calloc(1, sizeof(*hasher));
    assert_non_null(hasher);
    hasher->scrypt = *pair->pool.chain;
    hasher->scrypt.pow = POW_SCRYPT;
    hasher->pool = pair->pool;
    hasher->pool.chain = &hasher->scrypt;
    port_node_close(&pair->b);
    port_node_open(&pair->b, &hasher->pool, 2);
    chain_port_set_hasher(pair->b.port, &(struct chain_port_hasher){hasher, on_hash});
    return hasher;
}

// Answers the newest jobs first.
static void hasher_finish(struct hasher *hasher, struct port_node *node, size_t left)
{
    for (; hasher->count > left; hasher->count--) {
        const struct job *job = &hasher->jobs[hasher->count - 1];
        chain_port_hashed(node->port, job->token, &job->pow);
    }
}

TWO_VERSIONS_TEST(sync_waits_for_each_hash_and_computes_none_itself, 1, 3)
{
    struct pair pair;
    size_t waits = 0;
    pair_open(&pair, state, 1);
    pair_grow_far(&pair, &pair.a);
    struct hasher *hasher = hasher_for_b(&pair);
    port_sync_begin(&pair.sync);
    while (port_sync_step(&pair.sync)) {
        if (hasher->count == 0)
            continue;
        hasher_finish(hasher, &pair.b, 1);
        for (size_t i = 0; i < WAITING_STEPS; i++)
            assert_true(port_sync_step(&pair.sync));
        assert_int_equal(port_node_height(&pair.b), 0);
        hasher_finish(hasher, &pair.b, 0);
        waits++;
    }
    port_sync_end(&pair.sync);
    assert_int_equal(pair.sync.faults, 0);
    assert_true(waits >= 4); // for skeletons, headers and shares
    port_assert_equal(&pair.a, &pair.b);
    pair_close(&pair);
    free(hasher);
}

// The results are kept in a ring.
VERSION_TEST(jobs_in_progress_are_bounded_and_results_stay_apart, 3)
{
    struct pair pair;
    uint8_t header[HEADER_SIZE] = {};
    uint32_t number = 0;
    pair_open(&pair, state, 2);
    struct hasher *hasher = hasher_for_b(&pair);
    const struct network_chain *table = &pair.b.table;
    for (size_t round = 0; round < 5; round++) {
        uint64_t hashes = 0;
        for (size_t i = 0; i < CHAIN_PORT_HASHES_MAX + 10; i++) {
            header_encode(&(struct header){.nonce = number++}, header);
            hashes = table->hash_ahead(table->context, header);
            assert_int_equal(table->hash_ahead(table->context, header), hashes);
        }
        assert_int_equal(hasher->count, CHAIN_PORT_HASHES_MAX);
        hasher_finish(hasher, &pair.b, 1);
        assert_false(table->is_ready(table->context, hashes));
        hasher_finish(hasher, &pair.b, 0);
        assert_true(table->is_ready(table->context, hashes));
    }
    pair_close(&pair);
    free(hasher);
}

static uint64_t much_pending(const struct store *)
{
    return 64U << 20;
}

// Half a minute, which is longer than any request may take.
static void lag(struct pair *pair)
{
    const struct store_kind *kind = pair->b.store->kind;
    struct store_kind lagging = *kind;
    lagging.pending_bytes = much_pending;
    pair->b.store->kind = &lagging;
    uint64_t progress = progress_of(&pair->b);
    int64_t until_ms = port_sync_now(&pair->sync).mono.ms + 30000;
    bool is_waiting = true;
    while (is_waiting && port_sync_now(&pair->sync).mono.ms < until_ms)
        is_waiting = port_sync_step(&pair->sync);
    pair->b.store->kind = kind;
    assert_true(is_waiting);
    assert_int_equal(progress_of(&pair->b), progress);
}

TWO_VERSIONS_TEST(sync_pauses_while_the_store_has_much_pending, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 3);
    pair_grow_far(&pair, &pair.a);
    port_sync_begin(&pair.sync);
    lag(&pair); // during the proof
    while (port_node_entries(&pair.b, STORE_SHARES) == 0)
        assert_true(port_sync_step(&pair.sync));
    lag(&pair); // during the fetch
    while (port_sync_step(&pair.sync)) {
    }
    port_sync_end(&pair.sync);
    assert_int_equal(pair.sync.faults, 0);
    assert_int_equal(pair.b.chain->home->generation_last, 1);
    port_assert_equal(&pair.a, &pair.b);
    pair_close(&pair);
}
