// The check and the rescue of an LMDB file, with damage that is aimed at one structure at a time.
// damage_test.c has damage at random places.
#include "sharechain/store/store.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "sharechain/store/lmdb_committer.h"
#include "sharechain/store/lmdb_damage.h"
#include "sharechain/store/lmdb_snapshot.h"
#include "tests/support/raw_store.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/store/sample.h"

#define END   400
#define PAGE  ((size_t)sysconf(_SC_PAGESIZE))
#define SHARE 202 // a record of STORE_SHARES, in neither the first nor the last leaf
#define LARGE 58  // a record of STORE_SHARES with pages of its own
// Offsets in a page, in a node, and in the description of a tree.
#define PAGE_FLAGS     10
#define PAGE_SLOTS_END 12
#define PAGE_COUNT     12 // of the pages of a large value
#define PAGE_NODES     14
#define PAGE_SLOTS     16
#define NODE_KEY       8
#define TREE_FLAGS     4
#define TREE_HEIGHT    6
#define TREE_ENTRIES   32
#define TREE_ROOT      40

// Nothing here depends on what survives a power failure. The parameters' names in the system header
// are reserved.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
int fdatasync(int fd)
{
    return fd < 0 ? -1 : 0;
}

int fsync(int fd)
{
    return fdatasync(fd);
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)

// The bytes of a closed store, and where its trees are.
struct image {
    struct buffer file;
    struct lmdb_snapshot snapshot;
};

static struct image close_and_read(struct sample *sample)
{
    sample_close(sample);
    struct image image = {sample_read_file(sample), {.pages.fd = open(sample->path, O_RDONLY)}};
    assert_int_equal(lmdb_snapshot_renew(&image.snapshot), 0);
    close(image.snapshot.pages.fd);
    return image;
}

static void save(const struct sample *sample, struct image *image)
{
    sample_write_file(sample, image->file.data, image->file.size);
    buffer_clear(&image->file);
}

static void open_filled(struct sample *sample)
{
    sample_open(sample);
    sample_put(sample->store, 0, END);
    assert_true(store_settle(sample->store, SETTLE_MS));
}

static uint8_t *root_of(const struct image *image, unsigned tree)
{
    return image->file.data + image->snapshot.trees[tree].root * PAGE;
}

static uint8_t *page_of(const struct image *image, uint32_t record)
{
    return image->file.data + sample_find(&image->file, record) / PAGE * PAGE;
}

static uint8_t *node_of(uint8_t *page, size_t index)
{
    return page + lmdb_number_at(page + PAGE_SLOTS + 2 * index, 2);
}

static uint8_t *description_of(const struct image *image, enum store_table table)
{
    const char *name = lmdb_table_name(table);
    uint8_t *page = root_of(image, LMDB_TREE_NAMES);
    size_t index = 0;
    while (memcmp(node_of(page, index) + NODE_KEY, name, strlen(name)) != 0)
        index++;
    return node_of(page, index) + NODE_KEY + strlen(name);
}

// Adds to a number in LMDB's byte order.
static void add(uint8_t *bytes, size_t size, int64_t difference)
{
    uint64_t number = lmdb_number_at(bytes, size) + (uint64_t)difference;
    const uint16_t small = (uint16_t)number;
    const uint32_t medium = (uint32_t)number;
    const void *const by_size[] = {[2] = &small, [4] = &medium, [8] = &number};
    memcpy(bytes, by_size[size], size);
}

static bool is_intact(const struct sample *sample)
{
    int file = open(sample->path, O_RDONLY);
    bool result = store_lmdb_is_intact(file);
    close(file);
    return result;
}

// The only byte of the value at the key "k"; 0 if there is none.
static uint8_t value_of_k(struct store *store, enum store_table table)
{
    uint8_t value = 0;
    struct buffer out = buffer_init_fixed(&value, 1);
    (void)raw_get(store, table, "k", 1, &out);
    return value;
}

// Without the list of free pages, the rescue also searches the leaves of the commit before.
static void lose_free_pages_and_a_leaf(struct sample *sample)
{
    struct image image = close_and_read(sample);
    memset(root_of(&image, LMDB_TREE_FREE), 0, PAGE);
    memset(page_of(&image, SHARE), 0, PAGE);
    save(sample, &image);
    sample_open(sample);
    assert_non_null(strstr(sample_await_notice(sample, STORE_REPAIRED).lost, "shares: "));
}

UNIT_TEST(rescue_prefers_the_record_of_the_tree_to_an_old_copy, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    open_filled(sample);
    store_put(sample->store, STORE_SHARES, "k", 1, "o", 1);
    assert_true(store_settle(sample->store, SETTLE_MS));
    store_put(sample->store, STORE_SHARES, "k", 1, "n", 1);
    lose_free_pages_and_a_leaf(sample);
    assert_int_equal(value_of_k(sample->store, STORE_SHARES), 'n');
}

UNIT_TEST(removed_record_of_an_intact_table_does_not_return, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    open_filled(sample);
    store_put(sample->store, STORE_BLOCKS, "k", 1, "o", 1);
    assert_true(store_settle(sample->store, SETTLE_MS));
    store_remove(sample->store, STORE_BLOCKS, "k", 1);
    lose_free_pages_and_a_leaf(sample);
    assert_int_equal(value_of_k(sample->store, STORE_BLOCKS), 0);
}

// A crash has left the pages of a commit without its meta page.
UNIT_TEST(records_of_an_unfinished_commit_are_not_rescued, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    open_filled(sample);
    struct buffer before = sample_read_file(sample);
    sample_put(sample->store, END, 2 * END);
    struct image image = close_and_read(sample);
    memcpy(image.file.data, before.data, LMDB_META_PAGES * PAGE);
    buffer_clear(&before);
    memset(page_of(&image, SHARE), 0, PAGE);
    save(sample, &image);
    sample_open(sample);
    sample_await_notice(sample, STORE_REPAIRED);
    assert_int_equal(sample_count(sample->store, END, 2 * END), 0);
}

UNIT_TEST(rescue_of_several_megabytes_keeps_all_leaves_of_a_lost_root, sample_set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    sample_open(sample);
    sample_put(sample->store, 0, 20 * END);
    struct image image = close_and_read(sample);
    memset(root_of(&image, STORE_SHARES), 0, PAGE);
    save(sample, &image);
    sample_open(sample);
    assert_string_equal(sample_await_notice(sample, STORE_REPAIRED).lost, "no known record");
    assert_int_equal(sample_count(sample->store, 0, 20 * END), 20 * END);
}

UNIT_TEST(store_without_records_is_rescued_by_its_schema, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    sample_open(sample);
    struct image image = close_and_read(sample);
    add(description_of(&image, STORE_SHARES) + TREE_ENTRIES, 8, INT64_C(1) << 50);
    save(sample, &image);
    sample_open(sample);
    assert_string_equal(sample_await_notice(sample, STORE_REPAIRED).lost, "shares: unknown");
}

struct fault {
    const char *name;
    uint8_t *place;
    size_t size;
    int64_t difference;
};

UNIT_TEST(each_wrong_number_in_a_structure_is_found, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    open_filled(sample);
    struct image image = close_and_read(sample);
    uint8_t *leaf = page_of(&image, SHARE), *large = page_of(&image, LARGE);
    uint8_t *tree = description_of(&image, STORE_SHARES), *branch = root_of(&image, STORE_SHARES);
    uint8_t *free_list = node_of(root_of(&image, LMDB_TREE_FREE), 0) + NODE_KEY + 8;
    const int64_t far = 1 << 20, free_page = (int64_t)lmdb_number_at(free_list + 8, 8);
    const struct fault faults[] = {
        {"number of a page", leaf, 8, 1},
        {"kind of a page", leaf + PAGE_FLAGS, 2, 4},
        {"odd end of the slots", leaf + PAGE_SLOTS_END, 2, 1},
        {"slots behind the page", leaf + PAGE_SLOTS_END, 2, 0x8000},
        {"gap before the nodes", leaf + PAGE_NODES, 2, -2},
        {"flags of a node", node_of(leaf, 0) + 4, 2, 4},
        {"child behind the file", node_of(branch, 1), 4, far},
        {"key of a branch above its child", node_of(branch, 1) + NODE_KEY + 6, 2, 0x0101},
        {"number of a large value", large, 8, 1},
        {"kind of a large value", large + PAGE_FLAGS, 2, -2},
        {"large value behind the file", large + PAGE_COUNT, 4, far},
        {"large value over another page", large + PAGE_COUNT, 4, 1},
        {"flags of a tree", tree + TREE_FLAGS, 2, 4},
        {"height of a tree", tree + TREE_HEIGHT, 2, 1000},
        {"count of records", tree + TREE_ENTRIES, 8, 1},
        {"too many free pages", free_list, 8, far},
        {"too few free pages", free_list, 8, -1},
        {"free page behind the file", free_list + 8, 8, far},
        {"free meta page", free_list + 8, 8, 1 - free_page},
    };
    assert_true(is_intact(sample));
    for (size_t i = 0; i < sizeof faults / sizeof faults[0]; i++) {
        add(faults[i].place, faults[i].size, faults[i].difference);
        sample_write_file(sample, image.file.data, image.file.size);
        add(faults[i].place, faults[i].size, -faults[i].difference);
        if (is_intact(sample))
            fail_msg("not found: %s", faults[i].name);
    }
    buffer_clear(&image.file);
}

// The check before a commit of this key in STORE_SHARES, while one page is erased.
static int check_put(const struct sample *sample, struct image *image, const uint8_t key[8],
                     const uint8_t *page)
{
    struct store_entry *entry = store_entry_new(STORE_SHARES, key, 8, nullptr, 0);
    uint8_t *zeros = test_calloc(1, PAGE);
    int fd = image->snapshot.pages.fd = open(sample->path, O_RDWR);
    assert_int_equal(pwrite(fd, zeros, PAGE, page - image->file.data), PAGE);
    int result = lmdb_tree_check_paths(&image->snapshot, entry, entry);
    assert_int_equal(pwrite(fd, page, PAGE, page - image->file.data), PAGE);
    close(fd);
    test_free(zeros);
    free(entry);
    return result;
}

// Besides the leaf of the key, LMDB may read its neighbours, its large values and the last leaf.
UNIT_TEST(commit_checks_all_pages_that_lmdb_may_read_and_no_others, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    sample_open(sample);
    sample_put(sample->store, 0, 10 * END);
    struct image image = close_and_read(sample);
    uint8_t *branch = root_of(&image, STORE_SHARES);
    size_t count = (lmdb_number_at(branch + PAGE_SLOTS_END, 2) - PAGE_SLOTS) / 2;
    for (size_t i = 0; i < count; i++) {
        const uint8_t *leaf = image.file.data + lmdb_number_at(node_of(branch, i), 4) * PAGE;
        bool is_read = (i >= 1 && i <= 3) || i >= count - 2;
        assert_int_equal(check_put(sample, &image, node_of(branch, 2) + NODE_KEY, leaf),
                         is_read ? LMDB_DAMAGED : 0);
    }
    const uint8_t large_key[8] = {[7] = LARGE};
    assert_int_equal(check_put(sample, &image, large_key, page_of(&image, LARGE)), LMDB_DAMAGED);
    // A large value with too few pages. The check does not read the erased meta page.
    add(page_of(&image, LARGE) + PAGE_COUNT, 4, -1);
    sample_write_file(sample, image.file.data, image.file.size);
    assert_int_equal(check_put(sample, &image, large_key, image.file.data), LMDB_DAMAGED);
    buffer_clear(&image.file);
}

UNIT_TEST(file_with_a_damaged_record_or_an_unknown_schema_is_not_intact, sample_set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    open_filled(sample);
    struct image image = close_and_read(sample);
    image.file.data[sample_find(&image.file, SHARE)] ^= 1;
    save(sample, &image);
    assert_false(is_intact(sample));
    assert_false(store_lmdb_is_intact(-1));
    for (uint8_t schema = 0; schema <= STORE_SCHEMA + 1; schema++) {
        unlink(sample->path);
        sample_write_old(sample, 0, 10, schema);
        assert_int_equal(is_intact(sample), schema > 0 && schema <= STORE_SCHEMA);
    }
}

// The leaf is valid in itself, so its records would silently stand in for those of the lost one.
UNIT_TEST(branch_that_leads_to_a_cached_leaf_fails_the_read, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    open_filled(sample);
    for (unsigned is_first_lost = 0; is_first_lost < 2; is_first_lost++) {
        struct image image = close_and_read(sample);
        uint8_t *branch = root_of(&image, STORE_SHARES);
        size_t last = (lmdb_number_at(branch + PAGE_SLOTS_END, 2) - PAGE_SLOTS) / 2 - 1;
        const uint32_t ends[] = {STORE_SHARES, END - STORE_TABLES_COUNT + STORE_SHARES};
        sample_open(sample);
        memcpy(node_of(branch, is_first_lost ? 0 : last), node_of(branch, is_first_lost ? last : 0),
               4);
        save(sample, &image);
        assert_true(store_hold(sample->store, true));
        assert_true(sample_has(sample->store, ends[is_first_lost]));
        assert_int_equal(sample_get(sample->store, ends[1 - is_first_lost]), FOUND_LATER);
        store_hold(sample->store, false);
        sample_await_notice(sample, STORE_REPAIRED);
        assert_int_equal(sample_count(sample->store, 0, END), END);
    }
}

// A read sees only wrong checksums there. A sweep would remove the records of the other table.
UNIT_TEST(table_that_leads_to_the_leaf_of_another_is_rescued_and_not_swept, sample_set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    struct error error = {};
    struct lmdb_range range = {.table = STORE_BLOCKS};
    sample_open(sample);
    sample_put(sample->store, STORE_BLOCKS, STORE_WORKERS + 1);
    struct image image = close_and_read(sample);
    struct lmdb_committer *committer =
        lmdb_committer_open(&(struct store_lmdb_options){.path = sample->folder.path}, &error);
    memcpy(description_of(&image, STORE_BLOCKS) + TREE_ROOT,
           description_of(&image, STORE_WORKERS) + TREE_ROOT, 8);
    save(sample, &image);
    assert_true(lmdb_committer_reread(committer));
    assert_true(lmdb_view_read(lmdb_committer_view(committer), &range));
    assert_true(lmdb_committer_has_chore(committer));
    lmdb_committer_do_chore(committer);
    lmdb_committer_close(committer);
    assert_true(is_intact(sample));
    sample_open(sample);
    assert_int_equal(sample_count(sample->store, 0, END), 2);
}

// LMDB leaves the slot and the node of the last record of a leaf in its free space.
UNIT_TEST(removed_record_in_the_free_space_of_a_leaf_does_not_return, sample_set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    open_filled(sample);
    store_put(sample->store, STORE_SHARES, "k", 1, "o", 1);
    assert_true(store_settle(sample->store, SETTLE_MS));
    store_remove(sample->store, STORE_SHARES, "k", 1);
    struct image image = close_and_read(sample);
    memset(root_of(&image, STORE_SHARES), 0, PAGE);
    save(sample, &image);
    sample_open(sample);
    assert_int_equal(sample_count(sample->store, 0, END), END);
    assert_int_equal(value_of_k(sample->store, STORE_SHARES), 0);
}

// Whether the snapshot is damaged after this is added to a number of the image.
static bool is_damaged_by(const struct sample *sample, struct image *image, uint8_t *bytes,
                          size_t size, int64_t difference)
{
    struct lmdb_snapshot snapshot = {.pages.fd = open(sample->path, O_RDONLY)};
    add(bytes, size, difference);
    sample_write_file(sample, image->file.data, image->file.size);
    add(bytes, size, -difference);
    assert_int_equal(lmdb_snapshot_renew(&snapshot), 0);
    close(snapshot.pages.fd);
    return snapshot.is_damaged;
}

UNIT_TEST(wrong_number_in_a_meta_page_or_a_table_keeps_lmdb_from_the_file, sample_set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    open_filled(sample);
    struct image image = close_and_read(sample);
    uint8_t *newer = image.file.data + image.snapshot.commit % 2 * PAGE;
    uint8_t *older = image.file.data + (1 - image.snapshot.commit % 2) * PAGE;
    uint8_t *table = description_of(&image, STORE_SHARES);
    assert_false(is_damaged_by(sample, &image, newer, 8, 0));
    assert_true(is_damaged_by(sample, &image, newer, 8, 2));
    assert_true(is_damaged_by(sample, &image, newer + PAGE_FLAGS, 2, 1));
    assert_true(is_damaged_by(sample, &image, newer + 40, 4, 1)); // the size of a page
    assert_true(
        is_damaged_by(sample, &image, newer + 136, 8, 1 - (int64_t)image.snapshot.last_page));
    assert_true(is_damaged_by(sample, &image, older + 144, 8, -2)); // the number of the commit
    assert_true(is_damaged_by(sample, &image, table + TREE_HEIGHT, 2, 32));
    assert_true(is_damaged_by(sample, &image, table + TREE_HEIGHT, 2,
                              -(int64_t)image.snapshot.trees[STORE_SHARES].height));
    assert_true(is_damaged_by(sample, &image, table - strlen("shares") - NODE_KEY, 4, -1));
    buffer_clear(&image.file);
}

UNIT_TEST(free_page_outside_the_file_is_damage, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    open_filled(sample);
    struct image image = close_and_read(sample);
    uint8_t *list = node_of(root_of(&image, LMDB_TREE_FREE), 0) + NODE_KEY + 8;
    add(list + 8, 8, INT64_C(1) << 40);
    save(sample, &image);
    assert_false(is_intact(sample));
}

UNIT_TEST(loss_of_any_table_that_peers_cannot_supply_is_named_as_such, sample_set_up,
          sample_tear_down)
{
    struct store_notice notice;
    for (enum store_table table = 0; table < STORE_TABLES_COUNT; table++) {
        struct lmdb_loss loss = {.may_include_commit = false};
        loss.records[table] = 1;
        lmdb_damage_describe(&loss, &notice);
        assert_int_equal(notice.lost_tables, 1u << table);
        assert_int_equal((notice.lost_tables & STORE_OWN_TABLES) != 0,
                         table == STORE_META || table == STORE_BLOCKS || table == STORE_WORKERS);
    }
    lmdb_damage_describe(&(struct lmdb_loss){.records = {[STORE_SHARES] = 3, [STORE_BLOCKS] = 1}},
                         &notice);
    assert_string_equal(notice.lost, "shares: 3, found blocks: 1");
}
