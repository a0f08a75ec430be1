// Coin headers through the share-chain: long runs from the daemon, and the request for a lost one.
#include <string.h>
#include "node/coin/pow/target.h"
#include "tests/support/share_maker.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"

#define RUN 12

struct scene {
    struct pool pool;
    struct maker_random random;
    struct env env;
    struct store *store;
    struct sharechain *chain;
};

static void scene_open(struct scene *scene, enum chain_code code)
{
    maker_pool(&scene->pool, 30, 8);
    scene->pool.chain = chain_params_by_code(code);
    maker_env_init(&scene->env, &scene->random, 1);
    scene->store = store_memory_new();
    scene->chain = sharechain_new(&scene->env, &scene->pool, scene->store, nullptr);
}

static void scene_close(struct scene *scene)
{
    sharechain_free(scene->chain);
    store_close(scene->store);
    maker_env_clear(&scene->env);
}

// Adds a run in which only the header at `bad` lacks its proof of work. Returns the best height.
static int64_t add_run(enum chain_code code, size_t count, size_t bad)
{
    struct scene scene;
    scene_open(&scene, code);
    const struct header_node *anchor = header_chain_anchor(sharechain_headers(scene.chain));
    struct header header = {.prev = anchor->id, .time = anchor->time, .bits = anchor->bits};
    struct pow_memory *memory = pow_memory_new(scene.pool.chain->pow);
    uint8_t run[RUN][HEADER_SIZE];
    struct u256 target;
    struct hash256 pow;
    assert_true(target_expand(header.bits, &target));
    for (size_t i = 0; i < count; i++) {
        header.time++;
        do {
            header.nonce++;
            header_encode(&header, run[i]);
            pow_hash(memory, run[i], &pow);
        } while (target_is_met(&pow, &target) == (i == bad));
        header.prev = header_id(run[i]);
    }
    enum verdict verdict = sharechain_add_daemon_headers(scene.chain, (uint8_t *)run, count);
    int64_t height = header_chain_best(sharechain_headers(scene.chain))->height;
    assert_int_equal(verdict, height == (int64_t)count ? VERDICT_VALID : VERDICT_INVALID);
    pow_memory_free(memory);
    scene_close(&scene);
    return height;
}

UNIT_TEST(only_the_end_of_a_long_scrypt_run_is_hashed)
{
    assert_int_equal(add_run(CHAIN_DEVCHAIN_SCRYPT, RUN, 3), RUN);
    assert_int_equal(add_run(CHAIN_DEVCHAIN_SCRYPT, RUN, RUN - 1), RUN - 1);
    assert_int_equal(add_run(CHAIN_DEVCHAIN_SCRYPT, 8, 3), 3);
    assert_int_equal(add_run(CHAIN_DEVCHAIN, RUN, 3), 3);
}

UNIT_TEST(damaged_old_header_delays_answers_and_is_requested)
{
    struct scene scene;
    scene_open(&scene, CHAIN_DEVCHAIN);
    struct header_chain *headers = sharechain_headers(scene.chain);
    struct header_node first;
    for (uint32_t i = 1; i <= 2 * HEADER_CHAIN_RECENT; i++) {
        uint8_t bytes[HEADER_SIZE];
        maker_header(scene.chain, header_chain_best(headers), scene.pool.genesis_time + i, i,
                     bytes);
        assert_int_equal(sharechain_add_header(scene.chain, bytes), VERDICT_VALID);
        if (i == 1)
            first = *header_chain_best(headers);
    }
    sharechain_tidy(scene.chain, INT64_MAX);
    uint8_t key[36] = {0, 0, 0, 1};
    memcpy(key + 4, first.id.bytes, 32);
    store_remove(scene.store, STORE_HEADERS, key, sizeof(key));
    struct hash256 id;
    uint32_t source;
    const struct locator none = {nullptr, 0};
    struct buffer out = buffer_init(SIZE_MAX);
    assert_int_equal(sharechain_headers_after(scene.chain, nullptr, &none, 10, &out), FOUND_LATER);
    assert_int_equal(sharechain_lacking(scene.chain, MISSING_HEADER, &id, &source, 1), 1);
    assert_true(hash_equal(&id, &first.id));
    assert_int_equal(sharechain_add_header(scene.chain, first.bytes), VERDICT_VALID);
    assert_int_equal(sharechain_lacking(scene.chain, MISSING_HEADER, &id, &source, 1), 0);
    assert_int_equal(sharechain_headers_after(scene.chain, nullptr, &none, 10, &out), FOUND_YES);
    assert_int_equal(out.size, 10 * HEADER_SIZE);
    buffer_clear(&out);
    scene_close(&scene);
}
