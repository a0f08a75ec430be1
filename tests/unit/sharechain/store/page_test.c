// The checks of single pages, on small trees that the tests write by hand. Each page is wrong in
// one way only, which a flipped bit in a real file rarely achieves.
#include "sharechain/store/lmdb_format.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>
#include "tests/support/unit.h"

#define PAGE  4096
#define PAGES 12 // of the file; the last two are behind the end of the snapshot
#define ROOT  2
// Offsets in a page.
#define FLAGS     10
#define SLOTS_END 12
#define NODES     14
#define SLOTS     16

enum page_kind { BRANCH = 1, LEAF = 2, VALUE = 4 };

struct file {
    uint8_t pages[PAGES][PAGE];
    struct lmdb_snapshot snapshot;
    struct lmdb_cache cache;
    size_t visited, visits_max;
};

static int set_up(void **state)
{
    struct file *file = test_calloc(1, sizeof *file);
    file->snapshot.pages =
        (struct lmdb_pages){.fd = memfd_create("pages", 0), .size = PAGE, .count = PAGES - 2};
    *state = file;
    return 0;
}

static int tear_down(void **state)
{
    struct file *file = *state;
    close(file->snapshot.pages.fd);
    lmdb_cache_clear(&file->cache);
    test_free(file);
    return 0;
}

static void set_u16(uint8_t *bytes, size_t number)
{
    memcpy(bytes, &(uint16_t){(uint16_t)number}, 2);
}

static uint8_t *new_page(struct file *file, uint64_t number, enum page_kind kind)
{
    uint8_t *page = memset(file->pages[number], 0, PAGE);
    memcpy(page, &number, sizeof number);
    set_u16(page + FLAGS, kind);
    set_u16(page + SLOTS_END, SLOTS);
    set_u16(page + NODES, PAGE);
    return page;
}

// `target` is the child of a branch, or the page of a leaf's value; 0 in a leaf: an empty value.
static uint8_t *add_node(uint8_t *page, const char *key, uint64_t target)
{
    bool has_value = page[FLAGS] == LEAF && target != 0;
    size_t size = strlen(key), slot = lmdb_number_at(page + SLOTS_END, 2);
    size_t offset = lmdb_number_at(page + NODES, 2) - (8 + size + size % 2 + (has_value ? 8 : 0));
    uint8_t *node = page + offset;
    set_u16(page + slot, offset);
    set_u16(page + SLOTS_END, slot + 2);
    set_u16(page + NODES, offset);
    set_u16(node, page[FLAGS] == BRANCH ? target : 0);
    set_u16(node + 4, has_value);
    set_u16(node + 6, size);
    for (size_t i = 0; i < size; i++)
        node[8 + i] = (uint8_t)key[i];
    if (has_value)
        memcpy(node + 8 + size, &target, sizeof target);
    return node;
}

static uint8_t *new_leaf(struct file *file, uint64_t number, const char *key)
{
    uint8_t *page = new_page(file, number, LEAF);
    add_node(page, key, 0);
    return page;
}

static bool count(void *context, struct lmdb_item *)
{
    struct file *file = context;
    return ++file->visited != file->visits_max;
}

static void save(struct file *file)
{
    assert_int_equal(pwrite(file->snapshot.pages.fd, file->pages, sizeof file->pages, 0),
                     sizeof file->pages);
    file->visited = 0;
}

static int walk_with(struct file *file, struct lmdb_walk walk, uint64_t root, unsigned height)
{
    save(file);
    file->snapshot.trees[walk.tree] =
        (struct lmdb_tree){.is_known = true, .height = height, .root = root};
    walk.visitor = count;
    walk.context = file;
    return lmdb_tree_walk(&file->snapshot, &walk);
}

static bool is_valid(struct file *file, uint64_t root, unsigned height)
{
    int result = walk_with(file, (struct lmdb_walk){.tree = STORE_META}, root, height);
    assert_true(result == 0 || result == LMDB_DAMAGED);
    return result == 0;
}

UNIT_TEST(page_must_lie_within_the_snapshot_and_have_the_kind_of_its_height, set_up, tear_down)
{
    struct file *file = *state;
    for (uint64_t number = 0; number < PAGES; number++) {
        new_leaf(file, number, "a");
        assert_int_equal(is_valid(file, number, 1),
                         number >= LMDB_META_PAGES && number < PAGES - 2);
    }
    set_u16(file->pages[ROOT] + FLAGS, LEAF | VALUE);
    assert_false(is_valid(file, ROOT, 1));
    new_page(file, ROOT, LEAF);
    assert_false(is_valid(file, ROOT, 1));
}

UNIT_TEST(nodes_must_be_aligned_and_lie_in_their_part_of_the_page, set_up, tear_down)
{
    struct file *file = *state;
    for (size_t offset = 100; offset <= PAGE - 11; offset += PAGE - 111) {
        uint8_t *page = new_leaf(file, ROOT, "a");
        add_node(page, "b", 0);
        memmove(page + offset, page + PAGE - 20, 10);
        set_u16(page + SLOTS, offset);
        set_u16(page + SLOTS_END, SLOTS + 2);
        set_u16(page + NODES, offset == 100 ? PAGE - 10 : PAGE - 11);
        assert_false(is_valid(file, ROOT, 1));
    }
    uint8_t *page = new_leaf(file, ROOT, "a");
    add_node(page, "b", 0);
    memmove(page + PAGE - 19, page + PAGE - 20, 9);
    set_u16(page + SLOTS + 2, PAGE - 19);
    assert_false(is_valid(file, ROOT, 1));
}

UNIT_TEST(keys_must_have_an_allowed_size_and_differ, set_up, tear_down)
{
    struct file *file = *state;
    char key[STORE_KEY_SIZE_MAX + 2] = "";
    const struct lmdb_walk free_pages = {.tree = LMDB_TREE_FREE};
    for (size_t size = 0; size <= STORE_KEY_SIZE_MAX + 1; size++) {
        memset(key, 'k', size);
        new_leaf(file, ROOT, key);
        assert_int_equal(is_valid(file, ROOT, 1), size >= 1 && size <= STORE_KEY_SIZE_MAX);
        assert_int_equal(walk_with(file, free_pages, ROOT, 1) == 0, size == 8);
        file->visited = 0;
        assert_int_equal(lmdb_pages_search(&file->snapshot.pages, ROOT, count, file), 0);
        assert_int_equal(file->visited, size >= 1 && size <= STORE_KEY_SIZE_MAX);
    }
    add_node(new_leaf(file, ROOT, "a"), "a", 0);
    assert_false(is_valid(file, ROOT, 1));
}

UNIT_TEST(pages_of_a_value_must_lie_within_the_snapshot, set_up, tear_down)
{
    struct file *file = *state;
    for (uint64_t number = 1; number < PAGES; number++) {
        for (uint32_t pages = 1; pages <= 2 && number != ROOT; pages++) {
            add_node(new_page(file, ROOT, LEAF), "a", number);
            memcpy(new_page(file, number, VALUE) + SLOTS_END, &pages, sizeof pages);
            assert_int_equal(is_valid(file, ROOT, 1), number > ROOT && number + pages <= PAGES - 2);
        }
    }
}

// Page 2 leads to the branches 3 and 4, which lead to the leaves 5 and 6. They part at the key "m".
static void make_tree(struct file *file, const char *low_key, const char *high_key)
{
    add_node(new_page(file, ROOT, BRANCH), "z", 3); // LMDB ignores the first key of a branch
    add_node(file->pages[ROOT], "m", 4);
    add_node(new_page(file, 3, BRANCH), "z", 5);
    add_node(new_page(file, 4, BRANCH), "", 6);
    new_leaf(file, 5, low_key);
    new_leaf(file, 6, high_key);
}

UNIT_TEST(leaf_must_keep_to_the_bounds_of_all_its_ancestors, set_up, tear_down)
{
    struct file *file = *state;
    make_tree(file, "a", "m");
    assert_true(is_valid(file, ROOT, 3));
    const struct lmdb_walk first = {.end = {(const uint8_t *)"b", 1}};
    assert_int_equal(walk_with(file, first, ROOT, 3), 0);
    assert_int_equal(file->visited, 1);
    make_tree(file, "m", "n");
    assert_false(is_valid(file, ROOT, 3));
    make_tree(file, "a", "l");
    assert_false(is_valid(file, ROOT, 3));
}

UNIT_TEST(cached_page_is_checked_against_each_claim, set_up, tear_down)
{
    struct file *file = *state;
    make_tree(file, "a", "m");
    file->snapshot.pages.cache = &file->cache;
    assert_true(is_valid(file, ROOT, 3));
    memset(file->pages, 0, sizeof file->pages);
    assert_true(is_valid(file, ROOT, 3));
    assert_int_equal(file->visited, 2);
    assert_false(is_valid(file, 3, 1));
}

UNIT_TEST(only_a_check_of_the_whole_file_goes_on_behind_damage, set_up, tear_down)
{
    struct file *file = *state;
    uint8_t marks[2] = {};
    make_tree(file, "x", "m");
    assert_false(is_valid(file, ROOT, 3));
    assert_int_equal(file->visited, 0);
    assert_int_equal(walk_with(file, (struct lmdb_walk){.marks = marks}, ROOT, 3), LMDB_DAMAGED);
    assert_int_equal(file->visited, 1);
}

UNIT_TEST(visitor_ends_a_walk_and_a_search, set_up, tear_down)
{
    struct file *file = *state;
    add_node(new_leaf(file, ROOT, "a"), "b", 0);
    file->visits_max = 1;
    assert_true(is_valid(file, ROOT, 1));
    assert_int_equal(file->visited, 1);
    file->visited = 0;
    assert_int_equal(lmdb_pages_search(&file->snapshot.pages, ROOT, count, file), 0);
    assert_int_equal(file->visited, 1);
}

UNIT_TEST(search_finds_a_record_if_one_end_of_the_free_space_is_intact, set_up, tear_down)
{
    struct file *file = *state;
    for (size_t end = SLOTS_END; end <= NODES; end += 2) {
        set_u16(new_leaf(file, ROOT, "a") + end, end == NODES ? PAGE : 0);
        save(file);
        assert_int_equal(lmdb_pages_search(&file->snapshot.pages, ROOT, count, file), 0);
        assert_int_equal(file->visited, 1);
    }
}

UNIT_TEST(unknown_tree_and_failed_snapshot_are_neither_read_nor_written, set_up, tear_down)
{
    struct file *file = *state;
    const struct lmdb_walk walk = {.visitor = count, .context = file};
    struct store_entry *entry = store_entry_new(STORE_META, "k", 1, nullptr, 0);
    new_leaf(file, ROOT, "a");
    assert_true(is_valid(file, ROOT, 1));
    assert_int_equal(lmdb_tree_check_paths(&file->snapshot, entry, entry), 0);
    file->snapshot.trees[STORE_META].is_known = false;
    assert_int_equal(lmdb_tree_walk(&file->snapshot, &walk), LMDB_DAMAGED);
    assert_int_equal(lmdb_tree_check_paths(&file->snapshot, entry, entry), LMDB_DAMAGED);
    file->snapshot.error = EIO;
    assert_int_equal(lmdb_tree_walk(&file->snapshot, &walk), EIO);
    free(entry);
}

UNIT_TEST(only_pages_of_the_snapshot_are_marked_and_each_once, set_up, tear_down)
{
    struct file *file = *state;
    uint8_t marks[4] = {};
    const struct lmdb_pages *pages = &file->snapshot.pages;
    assert_false(lmdb_pages_mark(pages, marks, 1, 1));
    assert_false(lmdb_pages_mark(pages, marks, pages->count + 1, 1));
    assert_false(lmdb_pages_mark(pages, marks, pages->count - 1, 2));
    assert_true(lmdb_pages_mark(pages, marks, 3, 1));
    assert_false(lmdb_pages_mark(pages, marks, 3, 2));
}
