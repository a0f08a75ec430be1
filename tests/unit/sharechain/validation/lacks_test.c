// Missing objects that waiting objects refer to: which are returned, in which order, and that none
// is left out.
#include <stdlib.h>
#include <string.h>
#include "tests/support/share_maker.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"

#define PROVEN 1000 // sources from here on send a proven chain

struct scene {
    struct pool pool;
    struct maker_random random;
    struct env env;
    struct store *store;
    struct sharechain *chain;
    struct made_share made;
};

static void scene_open(struct scene *scene, uint64_t seed)
{
    maker_pool(&scene->pool, 30, 4);
    maker_env_init(&scene->env, &scene->random, seed);
    scene->store = store_memory_new();
    scene->chain = sharechain_new(&scene->env, &scene->pool, scene->store, nullptr);
    assert_non_null(scene->chain);
    struct maker_spec spec = {
        .prev = header_chain_best(sharechain_headers(scene->chain))->id,
        .now = {((int64_t)scene->pool.genesis_time + 100) * 1000},
        .script = maker_script(1),
        .want = MAKER_LINK,
    };
    assert_true(maker_share(scene->chain, &spec, &scene->made));
}

static void scene_close(struct scene *scene)
{
    made_share_clear(&scene->made);
    sharechain_free(scene->chain);
    store_close(scene->store);
    maker_env_clear(&scene->env);
}

// Gives the test share another anchor. An altered copy is judged when the anchor is present.
static void add_altered(struct scene *scene, const struct hash256 *anchor, uint32_t source)
{
    struct share share;
    uint8_t bytes[SHARE_SIZE_MAX];
    struct buffer out = buffer_init_fixed(bytes, sizeof(bytes));
    assert_true(share_decode(&scene->pool, scene->made.bytes, scene->made.size, &share));
    share.info.anchor = *anchor;
    share_encode(&share, &out);
    struct share_arrival arrival = {
        .bytes = bytes, .size = out.size, .source = source, .is_sync = source >= PROVEN};
    assert_int_equal(sharechain_add_share(scene->chain, &arrival), VERDICT_UNKNOWN);
}

static void add_invented(struct scene *scene, uint32_t source, uint8_t count)
{
    for (uint8_t i = 0; i < count; i++)
        add_altered(scene, &(struct hash256){{i, (uint8_t)source, 1}}, source);
}

UNIT_TEST(no_source_displaces_what_another_lacks)
{
    struct scene scene;
    struct hash256 ids[16];
    uint32_t sources[16];
    size_t named[6] = {};
    scene_open(&scene, 1);
    for (uint32_t source = 1; source <= 5; source++)
        add_invented(&scene, source, source == 3 ? 1 : 20);
    assert_int_equal(sharechain_lacking(scene.chain, MISSING_SHARE, ids, sources, 16), 16);
    for (size_t i = 0; i < 16; i++) {
        assert_int_equal(ids[i].bytes[1], sources[i]);
        named[sources[i]]++;
    }
    for (uint32_t source = 1; source <= 5; source++) {
        assert_true(named[source] >= 1);
        sharechain_forget_source(scene.chain, source);
    }
    assert_int_equal(sharechain_lacking(scene.chain, MISSING_SHARE, ids, sources, 1), 0);
    scene_close(&scene);
}

UNIT_TEST(proven_chain_has_a_list_of_its_own)
{
    struct scene scene;
    struct hash256 ids[4];
    uint32_t sources[4];
    const struct hash256 anchor = {{7}};
    scene_open(&scene, 4);
    const struct link_lack wanted = {scene.made.id, PROVEN, MISSING_SHARE};
    add_invented(&scene, 1, 20);
    add_altered(&scene, &anchor, 1); // the same bytes came by gossip before
    add_altered(&scene, &anchor, PROVEN);
    add_invented(&scene, 2, 20);
    assert_int_equal(sharechain_link_lacking(scene.chain, &wanted, ids, sources, 4), 1);
    assert_memory_equal(&ids[0], &anchor, sizeof(anchor));
    assert_int_equal(sources[0], PROVEN);
    sharechain_forget_proven(scene.chain);
    assert_int_equal(sharechain_link_lacking(scene.chain, &wanted, ids, sources, 4), 1);
    assert_memory_equal(&ids[0], &scene.made.id, sizeof(anchor));
    scene_close(&scene);
}

UNIT_TEST(altered_copy_does_not_hide_what_is_missing)
{
    struct scene scene;
    scene_open(&scene, 2);
    // An object waits for the test share, and a peer sends an altered copy of it that waits itself.
    struct hash256 nowhere = {{7}};
    add_altered(&scene, &scene.made.id, 1);
    add_altered(&scene, &nowhere, 2);
    struct hash256 ids[4];
    uint32_t sources[4];
    assert_int_equal(sharechain_lacking(scene.chain, MISSING_SHARE, ids, sources, 4), 2);
    assert_memory_equal(&ids[0], &nowhere, sizeof(nowhere));
    assert_memory_equal(&ids[1], &scene.made.id, sizeof(nowhere));
    assert_int_equal(sources[1], 1);
    assert_int_equal(maker_add(scene.chain, &scene.made, 3), VERDICT_VALID);
    assert_int_equal(sharechain_lacking(scene.chain, MISSING_SHARE, ids, sources, 4), 1);
    scene_close(&scene);
}

UNIT_TEST(nothing_is_lacking_at_first)
{
    struct scene scene;
    scene_open(&scene, 3);
    struct hash256 id;
    uint32_t source;
    assert_int_equal(sharechain_lacking(scene.chain, MISSING_SHARE, &id, &source, 1), 0);
    assert_int_equal(sharechain_lacking(scene.chain, MISSING_BODY, &id, &source, 1), 0);
    assert_int_equal(sharechain_lacking(scene.chain, MISSING_HEADER, &id, &source, 1), 0);
    scene_close(&scene);
}
