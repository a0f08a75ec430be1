// The index of headers with heights outside it, and with pages that the store has damaged.
#include "sharechain/headers/index.h"

#include <errno.h>
#include <string.h>
#include "tests/support/seeded.h"
#include "tests/support/unit.h"

#define ANCHOR HEADER_PAGE_HEIGHTS

struct indexed {
    struct seeded seeded;
    struct env env;
    struct header_index *index;
};

static struct header_ref ref_at(int64_t height)
{
    struct header_ref ref = {.height = height};
    memcpy(ref.id.bytes, &height, sizeof height);
    return ref;
}

// The index has two whole pages.
static void open_index(struct indexed *indexed)
{
    const struct header_ref anchor = ref_at(ANCHOR);
    indexed->seeded = (struct seeded){1};
    indexed->env = seeded_env(&indexed->seeded);
    indexed->index = header_index_new(&indexed->env, &anchor);
    for (int64_t height = ANCHOR + 1; height < ANCHOR + 2 * HEADER_PAGE_HEIGHTS; height++) {
        const struct header_ref ref = ref_at(height);
        header_index_add(indexed->index, &ref);
    }
}

static void close_index(struct indexed *indexed)
{
    header_index_free(indexed->index);
    seeded_env_clear(&indexed->env);
}

UNIT_TEST(header_is_found_only_from_the_lowest_height_on)
{
    struct indexed indexed;
    struct header_ref ref = ref_at(ANCHOR + 5);
    open_index(&indexed);
    assert_true(header_index_find(indexed.index, ANCHOR + 5, &ref));
    assert_false(header_index_find(indexed.index, ANCHOR + 6, &ref));
    header_index_cut(indexed.index, 1);
    assert_int_equal(header_index_count(indexed.index), HEADER_PAGE_HEIGHTS);
    ref = ref_at(ANCHOR - 1);
    header_index_set_best(indexed.index, &ref);
    assert_false(header_index_is_best(indexed.index, &ref));
    close_index(&indexed);
}

UNIT_TEST(shorter_best_chain_keeps_its_lower_headers)
{
    struct indexed indexed;
    const struct header_ref lower = ref_at(ANCHOR + 5), higher = ref_at(ANCHOR + 6);
    open_index(&indexed);
    header_index_set_best(indexed.index, &lower);
    header_index_set_best(indexed.index, &higher);
    header_index_clear_best(indexed.index, higher.height);
    assert_true(header_index_is_best(indexed.index, &lower));
    assert_false(header_index_is_best(indexed.index, &higher));
    close_index(&indexed);
}

static bool restores(const struct indexed *indexed, uint32_t number, const uint8_t *bytes,
                     size_t size)
{
    return header_index_restore(indexed->index, number, (struct bytes_view){bytes, size});
}

UNIT_TEST(page_must_be_whole_sorted_of_this_index_and_the_next_one)
{
    struct indexed indexed;
    uint32_t number;
    open_index(&indexed);
    struct buffer page = buffer_init(SIZE_MAX);
    assert_true(header_index_take_changed(indexed.index, INT64_MAX, &number, &page));
    write_u8(&page, 0xff);
    size_t size = page.size - 1;
    uint8_t *last = page.data + size - 8;
    assert_false(restores(&indexed, 2, page.data, 1));
    assert_false(restores(&indexed, 2, page.data, size - 8));
    assert_false(restores(&indexed, 2, page.data, size + 1));
    assert_false(restores(&indexed, 3, page.data, size));
    page.data[0] ^= 1; // the salt
    assert_false(restores(&indexed, 2, page.data, size));
    page.data[0] ^= 1;
    uint8_t kept[8];
    memcpy(kept, last, 8);
    for (int byte = 0; byte <= 0xff; byte += 0xff) { // out of order, and beyond the page
        memset(last, byte, 8);
        assert_false(restores(&indexed, 2, page.data, size));
    }
    memcpy(last, kept, 8);
    assert_true(restores(&indexed, 2, page.data, size));
    buffer_clear(&page);
    close_index(&indexed);
}

UNIT_TEST(freeing_no_index_is_allowed)
{
    errno = EIO; // as in the clean-up after a failure
    header_index_free(nullptr);
    assert_int_equal(errno, EIO);
}
