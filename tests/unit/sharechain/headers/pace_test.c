// Headers across the change to fast blocks: in memory, in the store, and from earlier releases.
#include "sharechain/headers/state.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/headers/fixture.h"

#define BITS      0x1804dafe
#define U         2100 // in the second page of the index
#define FAST_TIME (START + 600 * (U - 5))

struct scene {
    struct fixture f;
    struct chain_params params;
    struct store *store;
};

static const struct header_node *best_of(const struct scene *scene)
{
    return header_chain_best(scene->f.chain);
}

// A chain on schedule, up to U - 1. An earlier release has the fast_time 0.
static void scene_open(struct scene *scene, const char *chain, uint32_t fast_time)
{
    open_chain(&scene->f, chain, 0, BITS);
    scene->params = *scene->f.pool.chain;
    scene->params.fast_time = fast_time;
    scene->params.asert =
        (struct asert_schedule){.bits = BITS, .time = START, .half_life_s = 172800};
    scene->f.pool.chain = &scene->params;
    scene->store = store_memory_new();
    header_chain_use_store(scene->f.chain, scene->store);
    extend_by(&scene->f, best_of(scene), U - 1, 600);
}

static void scene_close(struct scene *scene)
{
    close_chain(&scene->f);
    store_close(scene->store);
}

// Returns whether headers of an earlier release were checked again.
static bool restart(struct scene *scene)
{
    header_chain_free(scene->f.chain);
    scene->params.fast_time = FAST_TIME;
    scene->f.chain = header_chain_new(&scene->f.env, &scene->f.pool, nullptr);
    header_chain_use_store(scene->f.chain, scene->store);
    assert_true(header_chain_load(scene->f.chain));
    assert_false(header_chain_has_found_damage(scene->f.chain));
    return header_chain_has_rechecked(scene->f.chain);
}

static void assert_stored(const struct scene *scene, const struct header_node *node, int64_t u)
{
    const struct header_ref ref = header_ref_of(node);
    struct header_node stored;
    assert_int_equal(header_store_get(scene->f.chain, &ref, &stored), FOUND_YES);
    assert_int_equal(stored.pace.fast_above, u);
    assert_int_equal(stored.pace.stays_slow, node->pace.stays_slow);
    assert_int_equal(stored.child_subsidy, node->child_subsidy);
    assert_int_equal(u256_compare(&stored.chainwork, &node->chainwork), 0);
}

UNIT_TEST(record_keeps_the_pace_of_its_own_branch)
{
    struct scene scene;
    scene_open(&scene, "bitcoincash", FAST_TIME);
    const struct header_node *slow = best_of(&scene);
    assert_stored(&scene, slow, 0);
    assert_stored(&scene, extend_by(&scene.f, slow, 1, 600), U);
    assert_stored(&scene, extend_by(&scene.f, slow, 20, 60), U);
    assert_stored(&scene, extend_by(&scene.f, header_node_ancestor(slow, U - 6), 20, 300), U + 1);
    assert_false(restart(&scene));
    scene_close(&scene);
}

UNIT_TEST(recent_levels_stay_in_memory_and_a_restart_resumes_below_them)
{
    struct scene scene;
    const int64_t recent = HEADER_CHAIN_RECENT * FAST_BLOCKS_PER_LEVEL;
    scene_open(&scene, "bitcoincash", FAST_TIME);
    const struct header_node last =
        *extend_by(&scene.f, best_of(&scene), (size_t)recent + 2500, 60);
    for (size_t i = 0; i < 2; i++) {
        if (i > 0)
            assert_false(restart(&scene));
        header_chain_keep_from(scene.f.chain, INT64_MAX);
        assert_true(hash_equal(&best_of(&scene)->id, &last.id));
        assert_int_equal(best_of(&scene)->pace.fast_above, U);
        assert_int_equal(header_chain_count(scene.f.chain), last.height + 1);
        assert_non_null(header_node_ancestor(best_of(&scene), last.height - recent));
        assert_null(header_node_ancestor(best_of(&scene), last.height - recent - 10));
    }
    scene_close(&scene);
}

// Regtest keeps its bits, so an earlier release follows it, also into saved pages of the index.
UNIT_TEST(good_headers_of_an_earlier_release_get_their_pace_once)
{
    struct scene scene;
    scene_open(&scene, "bitcoincash-regtest", 0);
    extend_by(&scene.f, best_of(&scene), 6501, 60);
    assert_true(restart(&scene));
    for (const struct header_node *node = best_of(&scene); node->height >= U; node = node->parent)
        assert_stored(&scene, node, U);
    assert_false(restart(&scene));
    assert_int_equal(best_of(&scene)->height, U + 6500);
    scene_close(&scene);
}

// The slow branch reaches into saved pages of the index, and the fast one is higher.
UNIT_TEST(slow_headers_of_an_earlier_release_keep_their_branch_slow)
{
    struct scene scene;
    scene_open(&scene, "bitcoincash", 0);
    const struct hash256 at_u = extend_by(&scene.f, best_of(&scene), 1, 600)->id;
    extend_by(&scene.f, best_of(&scene), 4499, 600);
    assert_true(restart(&scene));
    const struct header_node *fork;
    assert_int_equal(header_chain_recall(scene.f.chain, &at_u, &fork), FOUND_YES);
    const struct hash256 fast = extend_by(&scene.f, fork, 6000, 60)->id;
    const struct hash256 last = extend_by(&scene.f, best_of(&scene), 1, 600)->id;
    for (size_t i = 0; i < 2; i++) {
        header_chain_keep_from(scene.f.chain, INT64_MAX);
        assert_false(restart(&scene));
        assert_true(hash_equal(&best_of(&scene)->id, &last));
        assert_true(best_of(&scene)->pace.stays_slow);
        assert_int_equal(header_level(best_of(&scene)).number, U + 4500);
        assert_stored(&scene, best_of(&scene), 0);
        assert_int_equal(header_chain_verdict(scene.f.chain, &fast), VERDICT_VALID);
    }
    scene_close(&scene);
}

UNIT_TEST(lead_counts_the_work_of_levels)
{
    struct scene scene;
    scene_open(&scene, "bitcoincash", FAST_TIME);
    extend_by(&scene.f, best_of(&scene), 1, 600);
    for (size_t i = 0; i < 2; i++) { // over the last slow header, then over a fast one
        const struct header_node *tip = best_of(&scene);
        assert_false(header_node_leads(extend_by(&scene.f, tip, 19, 60), tip, 2));
        assert_true(header_node_leads(extend_by(&scene.f, tip, 21, 60), tip, 2));
    }
    scene_close(&scene);
}
