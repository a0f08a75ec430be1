// The ranges that the reader thread has fetched. Keys have one letter.
#include "sharechain/store/lmdb_fetched.h"

#include <stdlib.h>
#include "tests/support/unit.h"

static void add(struct lmdb_fetched *fetched, const char first_and_end[2], uint64_t sequence,
                size_t size)
{
    struct lmdb_range range = {.first = {(uint8_t)first_and_end[0]},
                               .first_size = 1,
                               .end = {(uint8_t)first_and_end[1]},
                               .end_size = 1,
                               .sequence = sequence};
    range.entries = buffer_init(SIZE_MAX);
    assert_true(buffer_reserve(&range.entries, size));
    lmdb_fetched_add(fetched, &range);
    lmdb_fetched_trim(fetched);
}

// For each key from "a" to "h", the sequence number of its range.
static void expect(struct lmdb_fetched *fetched, const char *sequences)
{
    char seen[] = "abcdefgh";
    for (char *key = seen; *key != '\0'; key++) {
        const struct lmdb_range *range = lmdb_fetched_find(fetched, STORE_META, key, 1);
        *key = (char)(range == nullptr ? '-' : '0' + range->sequence);
    }
    assert_string_equal(seen, sequences);
}

static void forget(struct lmdb_fetched *fetched, const char *key, uint64_t sequence)
{
    struct store_entry *entry = store_entry_new(STORE_META, key, 1, nullptr, 0);
    entry->sequence = sequence;
    lmdb_fetched_forget(fetched, entry);
    free(entry);
}

UNIT_TEST(range_that_overlaps_others_takes_no_key_away)
{
    struct lmdb_fetched *fetched = lmdb_fetched_new();
    add(fetched, "ac", 1, 0);
    add(fetched, "de", 2, 0);
    add(fetched, "fh", 3, 0);
    expect(fetched, "11-2-33-");
    add(fetched, "bg", 4, 0);
    expect(fetched, "1144433-");
    add(fetched, "cd", 5, 0);
    expect(fetched, "1144433-");
    lmdb_fetched_free(fetched);
}

UNIT_TEST(range_without_a_put_that_left_memory_is_dropped)
{
    struct lmdb_fetched *fetched = lmdb_fetched_new();
    add(fetched, "ac", 1, 0);
    add(fetched, "ce", 3, 0);
    forget(fetched, "b", 2);
    forget(fetched, "c", 3);
    expect(fetched, "--33----");
    add(fetched, "ac", 1, 0); // the answer was under way
    expect(fetched, "--33----");
    lmdb_fetched_free(fetched);
}

UNIT_TEST(least_recently_used_range_makes_room_and_the_last_one_stays)
{
    struct lmdb_fetched *fetched = lmdb_fetched_new();
    add(fetched, "ab", 1, 8u << 20);
    add(fetched, "bc", 2, 8u << 20);
    assert_non_null(lmdb_fetched_find(fetched, STORE_META, "a", 1));
    add(fetched, "cd", 3, 16u << 20);
    expect(fetched, "1-3-----");
    add(fetched, "de", 4, 64u << 20);
    expect(fetched, "---4----");
    lmdb_fetched_free(fetched);
}
