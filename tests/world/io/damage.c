#include "tests/world/io/damage.h"
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "sharechain/store/lmdb_snapshot.h"
#include "tests/support/seeded.h"

#define FLAGS_OFFSET 10 // in a page of LMDB
#define FLAG_LEAF    2

static bool continue_walk(void *, struct lmdb_item *)
{
    return true;
}

// A tree is drawn first, because most pages of a young store have headers.
static unsigned draw_tree(const struct lmdb_snapshot *snapshot, struct seeded *rng)
{
    unsigned trees[LMDB_TREES_COUNT] = {STORE_META}, count = 1;
    for (unsigned tree = STORE_META + 1; tree < LMDB_TREES_COUNT; tree++) {
        if (snapshot->trees[tree].height > 0)
            trees[count++] = tree;
    }
    return trees[seeded_below(rng, count)];
}

static bool has_text(const struct lmdb_pages *pages, uint64_t number, const char *text)
{
    uint8_t *page = memory_new(1, pages->size);
    assert_int_equal(lmdb_pages_read(pages, number * pages->size, page, pages->size), 0);
    bool is_found = lmdb_number_at(page + FLAGS_OFFSET, 2) == FLAG_LEAF &&
                    memmem(page, pages->size, text, strlen(text)) != nullptr;
    free(page);
    return is_found;
}

static void overwrite(const struct lmdb_pages *pages, uint64_t number)
{
    uint8_t *zeros = memory_new(1, pages->size);
    assert_int_equal(pwrite(pages->fd, zeros, pages->size, (off_t)(number * pages->size)),
                     pages->size);
    free(zeros);
}

// Free pages keep old copies of records, so only a walk finds those in use.
static unsigned damage_pages(const struct lmdb_snapshot *snapshot, enum damage_target target,
                             struct seeded *rng)
{
    const struct lmdb_pages *pages = &snapshot->pages;
    const struct lmdb_walk walk = {.tree = target == DAMAGE_ANY_PAGE ? draw_tree(snapshot, rng)
                                                                     : STORE_META,
                                   .visitor = continue_walk,
                                   .marks = memory_new(pages->count / 8 + 1, 1)};
    assert_int_equal(lmdb_tree_walk(snapshot, &walk), 0);
    uint64_t chosen = 0, count = 0;
    for (uint64_t number = 0; number < pages->count; number++) {
        if ((walk.marks[number / 8] >> number % 8 & 1) == 0 ||
            !(target == DAMAGE_ANY_PAGE || has_text(pages, number, "payment") ||
              (target == DAMAGE_LEDGER && has_text(pages, number, "paid"))))
            continue;
        if (seeded_below(rng, ++count) == 0)
            chosen = number;
        if (target == DAMAGE_LEDGER)
            overwrite(pages, number);
    }
    free(walk.marks);
    if (count == 0)
        return 0;
    overwrite(pages, chosen);
    return walk.tree == LMDB_TREE_NAMES ? UINT_MAX
                                        : 1u << walk.tree; // the names lead to all tables
}

unsigned damage_store(const struct shoal *node, enum damage_target target, uint64_t seed)
{
    struct seeded rng = {seed};
    const char *path = world_text(shoal_world(node), "%s/chain/store.mdb", shoal_data(node));
    struct lmdb_snapshot snapshot = {.pages.fd = open(path, O_RDWR | O_CLOEXEC)};
    assert_true(snapshot.pages.fd >= 0);
    assert_int_equal(lmdb_snapshot_renew(&snapshot), 0);
    unsigned trees = damage_pages(&snapshot, target, &rng);
    close(snapshot.pages.fd);
    return trees;
}
