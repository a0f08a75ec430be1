#include "node/base/collections/map.h"

#include <stdlib.h>
#include <string.h>
#include "tests/support/seeded.h"
#include "tests/support/unit.h"

#define KEYS       5000
#define OPERATIONS 100000

// The reference: an array with one slot for every possible key.
struct model {
    int *values[KEYS];
    size_t count;
};

// Distinct pointers to use as values; only the addresses matter.
static int *value_of(size_t number)
{
    static int values[KEYS * 2];
    return &values[number];
}

static struct map *new_map(uint64_t seed)
{
    struct env env = {.random = seeded_random, .context = &seed};
    return map_new(&env);
}

static struct hash256 key_of(size_t number)
{
    struct hash256 key = {};
    memcpy(key.bytes, &number, sizeof number); // keys that differ in few bits
    return key;
}

static size_t number_of(const struct hash256 *key)
{
    size_t number;
    memcpy(&number, key->bytes, sizeof number);
    return number;
}

static void operate(struct map *map, struct model *model, uint64_t *seed, unsigned removals_in_8)
{
    size_t number = seeded_next(seed) % KEYS;
    struct hash256 key = key_of(number);
    assert_ptr_equal(map_find(map, &key), model->values[number]);
    if (seeded_next(seed) % 8 < removals_in_8) {
        model->count -= model->values[number] != nullptr;
        assert_ptr_equal(map_remove(map, &key), model->values[number]);
        model->values[number] = nullptr;
    } else {
        int *value = value_of(seeded_next(seed) % (KEYS * 2));
        model->count += model->values[number] == nullptr;
        assert_ptr_equal(map_set(map, &key, value), model->values[number]);
        model->values[number] = value;
    }
    assert_int_equal(map_count(map), model->count);
}

static void assert_same_content(const struct map *map, const struct model *model)
{
    for (size_t i = 0; i < KEYS; i++) {
        struct hash256 key = key_of(i);
        assert_ptr_equal(map_find(map, &key), model->values[i]);
    }
    static bool seen[KEYS];
    memset(seen, 0, sizeof seen);
    size_t cursor = 0;
    size_t count = 0;
    struct hash256 key;
    void *value;
    for (; (value = map_next(map, &cursor)) != nullptr; count++) {
        key = map_current_key(map, cursor);
        size_t number = number_of(&key);
        assert_false(seen[number]);
        seen[number] = true;
        assert_ptr_equal(value, model->values[number]);
    }
    assert_int_equal(count, model->count);
}

UNIT_TEST(random_operations_agree_with_a_simple_model)
{
    static struct model model;
    uint64_t seed = 1;
    struct map *map = new_map(99);
    for (int i = 0; i < OPERATIONS; i++) {
        operate(map, &model, &seed, i / 10000 % 2 == 0 ? 2 : 6); // fills and empties in turns
        if (i % 5000 == 0)
            assert_same_content(map, &model);
    }
    assert_same_content(map, &model);
    map_free(map);
}

UNIT_TEST(entry_just_returned_may_be_removed_during_a_walk)
{
    for (uint64_t seed = 0; seed < 50; seed++) {
        struct map *map = new_map(seed);
        bool seen[300] = {false};
        for (size_t i = 0; i < 300; i++) {
            struct hash256 key = key_of(i);
            assert_null(map_set(map, &key, value_of(i)));
        }
        size_t cursor = 0;
        size_t count = 0;
        struct hash256 key;
        void *value;
        for (; (value = map_next(map, &cursor)) != nullptr; count++) {
            key = map_current_key(map, cursor);
            size_t number = number_of(&key);
            assert_false(seen[number]);
            seen[number] = true;
            if ((number * 7 + seed) % 3 != 0)
                assert_ptr_equal(map_remove_current(map, cursor), value_of(number));
        }
        assert_int_equal(count, 300);
        for (size_t i = 0; i < 300; i++) {
            key = key_of(i);
            assert_int_equal(map_find(map, &key) != nullptr, (i * 7 + seed) % 3 == 0);
        }
        map_free(map);
    }
}

UNIT_TEST(walk_that_removes_everything_ends_with_an_empty_map)
{
    struct map *map = new_map(3);
    for (size_t i = 0; i < 1000; i++) {
        struct hash256 key = key_of(i);
        map_set(map, &key, value_of(i));
    }
    size_t cursor = 0;
    void *value;
    while ((value = map_next(map, &cursor)) != nullptr)
        assert_ptr_equal(map_remove_current(map, cursor), value);
    assert_int_equal(map_count(map), 0);
    assert_null(map_next(map, &cursor)); // stays at its end
    cursor = 0;
    assert_null(map_next(map, &cursor));
    map_free(map);
}

UNIT_TEST(values_that_begin_with_their_keys_are_found_after_removals)
{
    uint64_t seed = 5;
    const struct env env = {.random = seeded_random, .context = &seed};
    struct map *map = map_new_of_keyed(&env);
    struct hash256 *values[KEYS];
    for (size_t i = 0; i < KEYS; i++) {
        values[i] = malloc(sizeof *values[i]);
        assert_non_null(values[i]);
        *values[i] = key_of(i);
        assert_null(map_set(map, values[i], values[i]));
    }
    for (size_t i = 0; i < KEYS; i += 3)
        free(map_remove(map, values[i]));
    for (size_t i = 0; i < KEYS; i++) {
        struct hash256 key = key_of(i);
        void *found = map_remove(map, &key);
        assert_ptr_equal(found, i % 3 == 0 ? nullptr : values[i]);
        free(found);
    }
    assert_int_equal(map_count(map), 0);
    map_free(map);
}

UNIT_TEST(values_can_be_as_short_as_their_numbers)
{
    uint64_t seed = 5;
    const struct env env = {.random = seeded_random, .context = &seed};
    struct map *map = map_new_of_numbered(&env);
    uint64_t values[KEYS];
    for (size_t i = 0; i < KEYS; i++) {
        values[i] = map_number_of(map, &i, sizeof(i));
        assert_null(map_set_number(map, values[i], &values[i]));
    }
    for (size_t i = 0; i < KEYS; i++)
        assert_ptr_equal(map_remove_number(map, values[i]), &values[i]);
    map_free(map);
}

UNIT_TEST(numbers_are_keys_with_all_their_bits)
{
    struct map *map = new_map(1);
    const uint64_t high = UINT64_C(1) << 63;
    assert_null(map_set_number(map, 0, value_of(0)));
    assert_null(map_set_number(map, high, value_of(1)));
    assert_ptr_equal(map_set_number(map, high, value_of(2)), value_of(1));
    assert_ptr_equal(map_remove_number(map, 0), value_of(0));
    assert_null(map_find_number(map, 0));
    assert_ptr_equal(map_find_number(map, high), value_of(2));
    map_free(map);
}

UNIT_TEST(absent_keys_are_found_nowhere)
{
    struct map *map = new_map(4);
    struct hash256 key = key_of(1);
    assert_null(map_find(map, &key));
    assert_null(map_remove(map, &key));
    map_set(map, &key, value_of(0));
    key.bytes[31] = 1; // differs in the last byte only
    assert_null(map_find(map, &key));
    assert_null(map_remove(map, &key));
    assert_int_equal(map_count(map), 1);
    map_free(map);
    map_free(nullptr);
}

static struct hash256 numbered(size_t number)
{
    struct hash256 hash = {};
    memcpy(hash.bytes, &number, sizeof number);
    return hash;
}

UNIT_TEST(hash_set_keeps_the_newest_hashes_while_it_grows_and_wraps)
{
    enum { CAPACITY = 100, EMPTIED_AT = 20 };
    uint64_t seed = 1;
    struct hash_set set;
    hash_set_init(&set, &(struct env){.random = seeded_random, .context = &seed}, CAPACITY);
    for (size_t newest = 0; newest < 3 * CAPACITY; newest++) {
        if (newest == EMPTIED_AT)
            hash_set_empty(&set);
        struct hash256 hash = numbered(newest);
        hash_set_add(&set, &hash);
        for (size_t i = 0; i <= newest; i++) {
            bool is_emptied = i < EMPTIED_AT && newest >= EMPTIED_AT;
            hash = numbered(i);
            assert_int_equal(hash_set_has(&set, &hash), !is_emptied && newest - i < CAPACITY);
        }
    }
    hash_set_clear(&set);
}
