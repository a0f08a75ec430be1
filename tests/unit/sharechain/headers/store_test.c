// Old coin headers: they leave memory, come back on demand, are served, and are repaired.
#include <limits.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "sharechain/headers/state.h"
#include "tests/support/hanging_store.h"
#include "tests/support/header_counts.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/headers/fixture.h"

#define ANCHOR     2016
#define LENGTH     9000
#define BITS       0x1c0fffff
#define MEMORY_MAX (HEADER_CHAIN_RECENT + 300)

// A Litecoin chain of LENGTH headers above the anchor, with copies of its nodes.
struct scene {
    struct fixture f;
    struct store *store;
    struct header_node *nodes; // by height above the anchor
};

static struct scene *scene_new(void)
{
    struct scene *scene = memory_new(1, sizeof(*scene));
    open_chain(&scene->f, "litecoin", ANCHOR, BITS);
    scene->store = store_memory_new();
    header_chain_use_store(scene->f.chain, scene->store);
    scene->nodes = memory_new(LENGTH + 1, sizeof(struct header_node));
    const struct header_node *node = header_chain_anchor(scene->f.chain);
    scene->nodes[0] = *node;
    for (uint32_t i = 1; i <= LENGTH; i++) {
        node = extend(&scene->f, node, node->time + 100 + i % 50);
        scene->nodes[i] = *node;
        header_chain_keep_from(scene->f.chain, INT64_MAX);
        assert_in_range(header_chain_memory_count(scene->f.chain), 1, MEMORY_MAX);
    }
    return scene;
}

static void scene_free(struct scene *scene)
{
    close_chain(&scene->f);
    store_close(scene->store);
    free(scene->nodes);
    free(scene);
}

static void restart(struct scene *scene)
{
    struct header_chain_events events = {&scene->f, count_good, count_invalid};
    header_chain_free(scene->f.chain);
    scene->f.good_count = 0;
    scene->f.chain = header_chain_new(&scene->f.env, &scene->f.pool, &events);
    header_chain_use_store(scene->f.chain, scene->store);
    assert_true(header_chain_load(scene->f.chain));
    header_chain_keep_from(scene->f.chain, INT64_MAX);
}

static void rewrite(struct scene *scene, size_t i, size_t size)
{
    uint8_t key[36];
    struct buffer buffer = buffer_init_fixed(key, sizeof(key));
    write_u32_be(&buffer, (uint32_t)scene->nodes[i].height);
    write_bytes(&buffer, scene->nodes[i].id.bytes, 32);
    if (size == 0)
        store_remove(scene->store, STORE_HEADERS, key, sizeof(key));
    else
        store_put(scene->store, STORE_HEADERS, key, sizeof(key), scene->nodes[i].bytes, size);
}

static const struct header_node *recall(struct header_chain *chain, const struct hash256 *id)
{
    const struct header_node *node;
    assert_int_not_equal(header_chain_recall(chain, id, &node), FOUND_LATER);
    return node;
}

static void assert_recalled(struct scene *scene, size_t i)
{
    struct header_chain *chain = scene->f.chain;
    const struct header_node *expected = &scene->nodes[i];
    const struct header_node *node = recall(chain, &expected->id);
    assert_non_null(node);
    assert_int_equal(node->height, expected->height);
    assert_int_equal(node->median_time, expected->median_time);
    assert_int_equal(node->child_subsidy, expected->child_subsidy);
    assert_int_equal(u256_compare(&node->chainwork, &expected->chainwork), 0);
    assert_int_equal(header_chain_plain_bits(chain, node), scene->nodes[i - i % 2016].bits);
    assert_int_equal(header_chain_required_bits(chain, node, 0), scene->nodes[i + 1].bits);
}

// The number of headers that a peer with header `has` gets. They must be the following ones.
static size_t serve(struct scene *scene, const struct hash256 *wanted, size_t has, size_t first)
{
    struct hash256 ids[2] = {{{9}}, scene->nodes[has].id};
    struct buffer out = buffer_init(SIZE_MAX);
    enum found found =
        header_chain_after(scene->f.chain, wanted, &(struct locator){ids, 2}, 2000, &out);
    size_t count = out.size / HEADER_SIZE;
    assert_true(found == FOUND_LATER || (found == FOUND_YES) == (count > 0));
    for (size_t i = 0; i < count; i++)
        assert_memory_equal(out.data + i * HEADER_SIZE, scene->nodes[first + i].bytes, HEADER_SIZE);
    buffer_clear(&out);
    return count;
}

static void assert_whole(struct scene *scene)
{
    assert_true(hash_equal(&header_chain_best(scene->f.chain)->id, &scene->nodes[LENGTH].id));
    size_t has = 0;
    for (size_t count = 1; count > 0; has += count)
        count = serve(scene, nullptr, has, has + 1);
    assert_int_equal(has, LENGTH);
}

UNIT_TEST(old_header_returns_only_on_demand)
{
    struct scene *scene = scene_new();
    struct header_chain *chain = scene->f.chain;
    const struct hash256 *old = &scene->nodes[100].id;
    assert_int_equal(header_chain_count(chain), LENGTH + 1);
    assert_true(header_chain_has(chain, old));
    assert_null(header_chain_find(chain, old));
    assert_int_equal(header_chain_add(chain, scene->nodes[100].bytes, nullptr), VERDICT_VALID);
    for (size_t i = 1; i < LENGTH; i++)
        assert_recalled(scene, i);
    assert_true(header_chain_has_upkeep(chain));
    const struct header_node *kept = header_chain_find(chain, &scene->nodes[3000].id);
    header_chain_keep_from(chain, kept->height);
    assert_false(header_chain_has_upkeep(chain));
    assert_ptr_equal(header_chain_find(chain, &scene->nodes[3000].id), kept);
    assert_int_equal(header_chain_read(chain, old, &kept), FOUND_NO);
    header_chain_keep_from(chain, ANCHOR + 100);
    assert_null(header_chain_find(chain, old));
    assert_int_equal(header_chain_read(chain, old, &kept), FOUND_YES);
    assert_ptr_equal(header_chain_find(chain, old), kept);
    header_chain_keep_from(chain, INT64_MAX);
    assert_in_range(header_chain_memory_count(chain), 1, MEMORY_MAX);
    scene_free(scene);
}

UNIT_TEST(id_that_resembles_an_old_one_is_no_damage)
{
    struct scene *scene = scene_new();
    struct hash256 id = scene->nodes[100].id;
    id.bytes[20] ^= 1;
    assert_false(header_chain_has(scene->f.chain, &id));
    assert_null(recall(scene->f.chain, &id));
    assert_false(header_chain_lost(scene->f.chain, &id));
    scene_free(scene);
}

UNIT_TEST(restart_reads_only_recent_headers_and_serves_all)
{
    struct scene *scene = scene_new();
    restart(scene);
    struct header_chain *chain = scene->f.chain;
    const struct header_node *best = header_chain_best(chain);
    assert_in_range(scene->f.good_count, HEADER_CHAIN_RECENT, 2 * HEADER_CHAIN_RECENT + 1);
    assert_int_equal(header_chain_count(chain), LENGTH + 1);
    assert_whole(scene);
    assert_int_equal(header_chain_is_on_branch(chain, best, ANCHOR + 7, &scene->nodes[7].id),
                     FOUND_YES);
    assert_int_equal(header_chain_is_on_branch(chain, best, ANCHOR + 7, &scene->nodes[8].id),
                     FOUND_NO);
    struct hash256 ids[64];
    size_t count = header_chain_locator(chain, ids, 64);
    assert_memory_equal(&ids[count - 2], &scene->nodes[LENGTH - 8199].id, 32);
    assert_memory_equal(&ids[count - 1], &scene->nodes[0].id, 32);
    assert_in_range(header_chain_memory_count(chain), 1, MEMORY_MAX);
    scene_free(scene);
}

static void remove_page(struct scene *scene, uint8_t number)
{
    uint8_t key[] = {'h', 'e', 'a', 'd', 'e', 'r', 's', 0, 0, 0, number};
    store_remove(scene->store, STORE_META, key, sizeof(key));
}

UNIT_TEST(records_of_older_releases_are_completed_once)
{
    struct scene *scene = scene_new();
    for (size_t i = 1; i <= LENGTH; i++)
        rewrite(scene, i, HEADER_SIZE);
    for (uint8_t i = 0; i < 3; i++)
        remove_page(scene, i);
    restart(scene);
    assert_int_equal(scene->f.good_count, LENGTH);
    restart(scene);
    assert_in_range(scene->f.good_count, 1, 2 * HEADER_CHAIN_RECENT + 1);
    assert_recalled(scene, 2015);
    assert_whole(scene);
    scene_free(scene);
}

UNIT_TEST(missing_page_of_the_index_is_rebuilt)
{
    struct scene *scene = scene_new();
    remove_page(scene, 1);
    restart(scene);
    assert_whole(scene);
    restart(scene);
    assert_in_range(scene->f.good_count, 1, 2 * HEADER_CHAIN_RECENT + 1);
    assert_recalled(scene, 3000);
    scene_free(scene);
}

UNIT_TEST(damaged_old_headers_are_requested_and_repaired)
{
    struct scene *scene = scene_new();
    struct scene *peer = scene_new();
    struct hash256 id;
    rewrite(scene, 500, 5);
    for (size_t i = 501; i <= 520; i++)
        rewrite(scene, i, 0);
    restart(scene);
    assert_int_equal(serve(scene, nullptr, 0, 1), 499);
    for (size_t i = 520; i >= 500; i--) {
        assert_true(header_chain_lost(scene->f.chain, &id));
        assert_memory_equal(&id, &scene->nodes[i].id, 32);
        assert_false(header_chain_has(scene->f.chain, &id));
        assert_int_equal(serve(peer, &id, LENGTH, i), 1);
        header_chain_add(scene->f.chain, scene->nodes[i].bytes, &best_pow);
    }
    assert_false(header_chain_lost(scene->f.chain, &id));
    restart(scene);
    assert_whole(scene);
    assert_recalled(scene, 510);
    scene_free(peer);
    scene_free(scene);
}

UNIT_TEST(chain_ends_before_a_damaged_header_that_a_restart_needs)
{
    static const size_t damaged[] = {3 * 2016 - 5, 3 * 2016 - 1, 3 * 2016, 8000};
    for (size_t n = 0; n < sizeof(damaged) / sizeof(damaged[0]); n++) {
        struct scene *scene = scene_new();
        assert_false(header_chain_has_found_damage(scene->f.chain));
        rewrite(scene, damaged[n], 0);
        restart(scene);
        assert_true(header_chain_has_found_damage(scene->f.chain));
        assert_int_equal(header_chain_best(scene->f.chain)->height, ANCHOR + damaged[n] - 1);
        assert_int_equal(header_chain_waiting_count(scene->f.chain), 0);
        for (size_t i = damaged[n]; i <= LENGTH; i++)
            header_chain_add(scene->f.chain, scene->nodes[i].bytes, &best_pow);
        restart(scene);
        assert_whole(scene);
        scene_free(scene);
    }
}

UNIT_TEST(stale_header_that_arrives_late_is_kept_and_served)
{
    struct scene *scene = scene_new();
    const struct header_node *parent = recall(scene->f.chain, &scene->nodes[50].id);
    struct header_node stale = *extend(&scene->f, parent, parent->time + 7);
    assert_int_equal(stale.median_time, scene->nodes[51].median_time);
    assert_whole(scene);
    extend_by(&scene->f, header_chain_best(scene->f.chain), 1, 150);
    restart(scene);
    const struct header_node *best = header_chain_best(scene->f.chain);
    assert_int_equal(header_chain_is_on_branch(scene->f.chain, best, stale.height, &stale.id),
                     FOUND_NO);
    scene->nodes[51] = stale;
    assert_int_equal(serve(scene, &stale.id, LENGTH, 51), 1);
    assert_int_equal(serve(scene, &stale.id, 40, 41), 11);
    scene_free(scene);
}

UNIT_TEST(fork_far_below_the_memory_becomes_the_best_chain)
{
    struct scene *scene = scene_new();
    struct header_chain *chain = scene->f.chain;
    struct hash256 old_id = scene->nodes[200].id;
    for (size_t i = 101; i <= LENGTH; i++) { // faster blocks, so higher difficulty
        const struct header_node *parent = recall(chain, &scene->nodes[i - 1].id);
        scene->nodes[i] = *extend(&scene->f, parent, parent->time + 60);
        header_chain_keep_from(chain, INT64_MAX);
    }
    assert_whole(scene);
    restart(scene);
    assert_whole(scene);
    const struct header_node *best = header_chain_best(scene->f.chain);
    assert_int_equal(header_chain_is_on_branch(scene->f.chain, best, ANCHOR + 200, &old_id),
                     FOUND_NO);
    assert_true(header_chain_has(scene->f.chain, &old_id));
    scene_free(scene);
}

#define FORK 5000 // in a page of the index that is saved

// Replaces the headers above FORK by others with the same work.
static void add_rival(struct scene *scene)
{
    struct header_chain *chain = scene->f.chain;
    for (size_t i = FORK + 1; i <= LENGTH; i++) {
        const struct header_node *parent = recall(chain, &scene->nodes[i - 1].id);
        scene->nodes[i] = *extend(&scene->f, parent, scene->nodes[i].time + (i == FORK + 1));
    }
    header_chain_keep_from(chain, INT64_MAX);
}

static const struct header_node *overtake(struct scene *scene)
{
    return extend_by(&scene->f, recall(scene->f.chain, &scene->nodes[LENGTH].id), 1, 150);
}

static enum found has_rival(const struct scene *scene)
{
    const struct header_chain *chain = scene->f.chain;
    const struct header_node *first = &scene->nodes[FORK + 1];
    return header_chain_is_on_branch(chain, header_chain_best(chain), first->height, &first->id);
}

static void finish_upkeep(struct scene *scene)
{
    for (size_t i = 0; header_chain_has_upkeep(scene->f.chain); i++) {
        assert_true(i < LENGTH);
        header_chain_keep_from(scene->f.chain, INT64_MAX);
    }
}

UNIT_TEST(deep_reorganisation_resumes_after_late_reads)
{
    struct scene *scene = scene_new();
    struct hanging_store hanging;
    struct hash256 lost;
    add_rival(scene);
    store_end_start(scene->store);
    hanging_store_delay(&hanging, scene->store, 7);
    overtake(scene);
    assert_int_equal(has_rival(scene), FOUND_LATER);
    assert_int_equal(serve(scene, nullptr, FORK, FORK + 1), 0);
    finish_upkeep(scene);
    hanging_store_respond(&hanging, scene->store);
    assert_true(hanging.late_count > 100);
    assert_false(header_chain_lost(scene->f.chain, &lost));
    assert_int_equal(has_rival(scene), FOUND_YES);
    assert_int_equal(serve(scene, nullptr, FORK, FORK + 1), 2000);
    restart(scene);
    assert_int_equal(has_rival(scene), FOUND_YES);
    scene_free(scene);
}

UNIT_TEST(reorganisations_that_interrupt_each_other_do_not_mix_branches)
{
    struct scene *scene = scene_new();
    struct header_chain *chain = scene->f.chain;
    struct hanging_store hanging;
    struct hash256 tips[2] = {scene->nodes[LENGTH].id};
    add_rival(scene);
    tips[1] = overtake(scene)->id; // its marks reach below the memory, but not the fork
    store_end_start(scene->store);
    hanging_store_hang(&hanging, scene->store);
    for (size_t i = 0; i < 2; i++)
        extend_by(&scene->f, recall(chain, &tips[i]), 2, 150); // each takes the lead
    hanging_store_respond(&hanging, scene->store);
    finish_upkeep(scene);
    assert_int_equal(has_rival(scene), FOUND_YES);
    assert_int_equal(serve(scene, nullptr, FORK, FORK + 1), 2000);
    scene_free(scene);
}

// The store returns headers by height, so the lead changes between the two branches again and
// again.
UNIT_TEST(restart_with_a_deep_fork_follows_the_best_branch_once)
{
    struct scene *scene = scene_new();
    struct hanging_store counting;
    add_rival(scene);
    overtake(scene);
    finish_upkeep(scene);
    hanging_store_delay(&counting, scene->store, UINT_MAX);
    restart(scene);
    finish_upkeep(scene);
    hanging_store_respond(&counting, scene->store);
    assert_in_range(counting.reads, 1, 2 * (LENGTH - FORK));
    assert_int_equal(has_rival(scene), FOUND_YES);
    assert_int_equal(serve(scene, nullptr, FORK, FORK + 1), 2000);
    scene_free(scene);
}

UNIT_TEST(any_failed_read_fails_the_load_and_delays_an_answer)
{
    struct scene *scene = scene_new();
    struct hanging_store hanging;
    struct hash256 id;
    store_end_start(scene->store);
    bool was_late = true;
    for (unsigned late = 0; was_late && late < 24; late++) {
        struct header_chain *chain = header_chain_new(&scene->f.env, &scene->f.pool, nullptr);
        header_chain_use_store(chain, scene->store);
        hanging_store_delay(&hanging, scene->store, 100000);
        hanging.reads = 100000 - late;
        bool is_loaded = header_chain_load(chain);
        hanging_store_respond(&hanging, scene->store);
        was_late = hanging.late_count > 0;
        assert_int_equal(is_loaded, !was_late);
        header_chain_free(chain);
    }
    const struct header_node *best = header_chain_best(scene->f.chain);
    hanging_store_hang(&hanging, scene->store);
    assert_int_equal(header_chain_id_at(scene->f.chain, best, scene->nodes[100].height, &id),
                     FOUND_LATER);
    hanging_store_respond(&hanging, scene->store);
    assert_int_equal(header_chain_id_at(scene->f.chain, best, best->height + 1, &id), FOUND_NO);

    // A header in the store is valid without a read, until its record turns out to be lost.
    header_chain_keep_from(scene->f.chain, 0);
    assert_int_equal(header_chain_verdict(scene->f.chain, &scene->nodes[100].id), VERDICT_VALID);
    rewrite(scene, 100, 0);
    assert_null(recall(scene->f.chain, &scene->nodes[100].id));
    assert_int_equal(header_chain_verdict(scene->f.chain, &scene->nodes[100].id), VERDICT_UNKNOWN);
    scene_free(scene);
}

UNIT_TEST(side_branch_below_the_memory_is_read_from_the_store_or_waits_for_it)
{
    struct scene *scene = scene_new();
    struct header_chain *chain = scene->f.chain;
    struct hanging_store hanging;
    const struct header_node *tip;
    const struct header_node first =
        *extend_by(&scene->f, recall(chain, &scene->nodes[100].id), 1, 1);
    const struct hash256 last = extend_by(&scene->f, recall(chain, &first.id), 2, 1)->id;
    header_chain_keep_from(chain, INT64_MAX);
    assert_null(header_chain_find(chain, &first.id));
    assert_int_equal(header_chain_recall(chain, &last, &tip), FOUND_YES);
    const struct locator locator = {&scene->nodes[100].id, 1};
    struct buffer out = buffer_init(SIZE_MAX);
    store_end_start(scene->store);
    hanging_store_hang(&hanging, scene->store);
    assert_int_equal(header_chain_is_on_branch(chain, tip, first.height, &first.id), FOUND_LATER);
    assert_int_equal(header_chain_after(chain, &last, &locator, 10, &out), FOUND_LATER);
    hanging_store_respond(&hanging, scene->store);
    assert_int_equal(header_chain_is_on_branch(chain, tip, first.height, &first.id), FOUND_YES);
    assert_int_equal(header_chain_after(chain, &last, &locator, 10, &out), FOUND_YES);
    assert_int_equal(out.size, 3 * HEADER_SIZE);
    buffer_clear(&out);
    scene_free(scene);
}

// Peers can name any old header.
UNIT_TEST(recalled_headers_are_limited_until_the_next_sweep)
{
    struct scene *scene = scene_new();
    struct header_chain *chain = scene->f.chain;
    const struct header_node *tip;
    chain->cache->recalled = HEADER_CHAIN_RECALLED_MAX - 1;
    assert_int_equal(header_chain_recall(chain, &scene->nodes[10].id, &tip), FOUND_YES);
    assert_int_equal(header_chain_recall(chain, &scene->nodes[20].id, &tip), FOUND_LATER);
    header_chain_keep_from(chain, INT64_MAX);
    assert_int_equal(header_chain_recall(chain, &scene->nodes[20].id, &tip), FOUND_YES);
    scene_free(scene);
}

UNIT_TEST(record_that_is_too_long_or_of_another_header_counts_as_lost)
{
    static const struct {
        size_t from, size; // the header whose record is copied, and the size of the copy
    } cases[] = {{300, HEADER_SIZE + 16 + 33}, {400, 1000}, {1, HEADER_SIZE + 16 + 32}};
    struct scene *scene = scene_new();
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        uint8_t key[HEADER_KEY_SIZE], value[1000] = {};
        const struct header_node *node = &scene->nodes[300 + 100 * i];
        struct hash256 lost;
        memcpy(value, scene->nodes[cases[i].from].bytes, HEADER_SIZE);
        header_store_key(&(struct header_ref){node->height, node->id}, key);
        store_put(scene->store, STORE_HEADERS, key, sizeof(key), value, cases[i].size);
        assert_null(recall(scene->f.chain, &node->id));
        assert_true(header_chain_lost(scene->f.chain, &lost) && hash_equal(&lost, &node->id));
    }
    scene_free(scene);
}

UNIT_TEST(record_that_is_too_long_ends_an_answer)
{
    struct scene *scene = scene_new();
    const struct header_ref ref = header_ref_of(&scene->nodes[500]);
    uint8_t bytes[HEADER_KEY_SIZE];
    const struct bytes_view key = {bytes, sizeof(bytes)};
    header_store_key(&ref, bytes);
    struct buffer value = buffer_init(SIZE_MAX);
    assert_int_equal(record_get(scene->store, RECORD_HEADER, key, &value), FOUND_YES);
    write_bytes(&value, (uint8_t[33]){}, 33);
    record_put(scene->store, RECORD_HEADER, key, (struct bytes_view){value.data, value.size});
    assert_int_equal(serve(scene, nullptr, 0, 1), 499);
    buffer_clear(&value);
    scene_free(scene);
}

// No event would end its wait, because its parent does not arrive again.
UNIT_TEST(header_whose_known_parent_has_a_damaged_ancestor_does_not_wait)
{
    struct scene *scene = scene_new();
    const struct header_node *parent = &scene->nodes[500];
    uint8_t bytes[HEADER_SIZE];
    rewrite(scene, 499, 0);
    header_make(bytes, &parent->id, parent->time + 7, parent->bits, 0);
    assert_int_equal(header_chain_add(scene->f.chain, bytes, &best_pow), VERDICT_UNKNOWN);
    assert_int_equal(header_chain_waiting_count(scene->f.chain), 0);
    scene_free(scene);
}

UNIT_TEST(chain_without_a_store_reads_no_record)
{
    struct fixture f;
    struct header_node node;
    open_chain(&f, "litecoin", ANCHOR, BITS);
    const struct header_ref ref =
        header_ref_of(extend_by(&f, header_chain_anchor(f.chain), 1, 150));
    struct buffer out = buffer_init(SIZE_MAX);
    assert_int_equal(header_store_get(f.chain, &ref, &node), FOUND_NO);
    assert_int_equal(header_store_read_best(f.chain, ref.height, 1, &out), FOUND_NO);
    close_chain(&f);
}

UNIT_TEST(answer_that_has_failed_gets_no_headers)
{
    struct fixture f;
    open_chain(&f, "litecoin", ANCHOR, BITS);
    const struct locator locator = {&header_chain_anchor(f.chain)->id, 1};
    extend_by(&f, header_chain_anchor(f.chain), 1, 150);
    struct buffer out = buffer_init(SIZE_MAX);
    out.failed = true;
    assert_int_equal(header_chain_after(f.chain, nullptr, &locator, 1, &out), FOUND_NO);
    close_chain(&f);
}

// A parent and its two children.
struct family {
    struct fixture f;
    uint8_t headers[3][HEADER_SIZE];
    unsigned good_count;
};

static void add_second_child_after_the_first(void *context, const struct header_node *)
{
    struct family *family = context;
    if (++family->good_count == 2)
        assert_int_equal(header_chain_add(family->f.chain, family->headers[2], &best_pow),
                         VERDICT_VALID);
}

UNIT_TEST(waiting_header_that_an_event_adds_becomes_good_only_once)
{
    struct family family = {.good_count = 0};
    open_chain(&family.f, "litecoin", ANCHOR, BITS);
    struct header_chain *chain = family.f.chain;
    const struct header_node *anchor = header_chain_anchor(chain);
    chain->events =
        (struct header_chain_events){&family, add_second_child_after_the_first, nullptr};
    header_make(family.headers[0], &anchor->id, anchor->time + 150, BITS, 0);
    struct hash256 parent = header_id(family.headers[0]);
    for (uint32_t i = 1; i <= 2; i++) {
        header_make(family.headers[i], &parent, anchor->time + 300 + i, BITS, 0);
        assert_int_equal(header_chain_add(chain, family.headers[i], &best_pow), VERDICT_UNKNOWN);
    }
    assert_int_equal(header_chain_add(chain, family.headers[0], &best_pow), VERDICT_VALID);
    assert_int_equal(family.good_count, 3);
    close_chain(&family.f);
}
