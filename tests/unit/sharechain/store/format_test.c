// The store with a library or a file of another LMDB format. This file replaces the function that
// reports the library's version.
#include "sharechain/store/store.h"

#include <lmdb.h>
#include <string.h>
#include <unistd.h>
#include "sharechain/store/lmdb_library.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/store/sample.h"

#define END  40
#define PAGE ((size_t)sysconf(_SC_PAGESIZE))

struct version {
    int major, minor, patch;
};

static struct version *version(void)
{
    static struct version shared = {0, 9, 24};
    return &shared;
}

char *mdb_version(int *major, int *minor, int *patch)
{
    static char text[] = "LMDB";
    *major = version()->major;
    *minor = version()->minor;
    *patch = version()->patch;
    return text;
}

static struct buffer make_file(struct sample *sample)
{
    sample_open(sample);
    sample_put(sample->store, 0, END);
    sample_close(sample);
    return sample_read_file(sample);
}

static void assert_refused(struct sample *sample, const struct buffer *file, const char *cause)
{
    sample_write_file(sample, file->data, file->size);
    assert_false(sample_try_to_open(sample, 0));
    assert_non_null(strstr(sample->error.text, cause));
    assert_null(strstr(sample->error.text, "damaged"));
    assert_null(strstr(sample->error.text, "move it away"));
    struct buffer after = sample_read_file(sample);
    assert_int_equal(after.size, file->size);
    assert_memory_equal(after.data, file->data, file->size);
    buffer_clear(&after);
}

UNIT_TEST(library_1_0_and_its_previews_are_refused_and_change_nothing, sample_set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    *version() = (struct version){1, 0, 0};
    assert_false(sample_try_to_open(sample, 0));
    assert_int_not_equal(access(sample->path, F_OK), 0);
    *version() = (struct version){0, 9, 70}; // the development branch of 0.9
    struct buffer file = make_file(sample);
    *version() = (struct version){1, 0, 2};
    assert_refused(sample, &file, "the library LMDB 1.0.2");
    *version() = (struct version){0, 9, 90};
    assert_refused(sample, &file, "the library LMDB 0.9.90");
    *version() = (struct version){0, 9, 33};
    sample_open(sample);
    assert_int_equal(sample_count(sample->store, 0, END), END);
    buffer_clear(&file);
}

UNIT_TEST(file_of_another_format_is_refused_with_its_name, sample_set_up, sample_tear_down)
{
    static const struct {
        size_t header_size; // of a page
        uint32_t version;
        const char *name;
    } formats[] = {{24, 3, "format of LMDB 1.0 or later (data version 3)"},
                   {12, 1, "format of an LMDB with 32 bits (data version 1)"},
                   {16, 999, "format of another LMDB (data version 999)"}};
    struct buffer file = make_file(*state);
    for (size_t i = 0; i < sizeof formats / sizeof formats[0]; i++) {
        const uint32_t begin[] = {0xbeefc0de, formats[i].version};
        memset(file.data, 0, file.size);
        memcpy(file.data + formats[i].header_size, begin, sizeof begin);
        memcpy(file.data + PAGE + formats[i].header_size, begin, sizeof begin);
        assert_refused(*state, &file, formats[i].name);
    }
    buffer_clear(&file);
}

UNIT_TEST(flipped_bits_in_both_data_versions_are_damage, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    struct buffer file = make_file(sample);
    file.data[20] ^= 2;
    file.data[PAGE + 20] ^= 2;
    sample_write_file(sample, file.data, file.size);
    sample_open(sample);
    sample_await_notice(sample, STORE_REPAIRED);
    assert_int_equal(sample_count(sample->store, 0, END), END);
    buffer_clear(&file);
}

UNIT_TEST(only_the_library_0_9_is_accepted, sample_set_up, sample_tear_down)
{
    struct error error = {};
    *version() = (struct version){1, 9, 0};
    assert_false(lmdb_library_check_version(&error));
    *version() = (struct version){0, 10, 0};
    assert_false(lmdb_library_check_version(&error));
    *version() = (struct version){0, 9, 24};
}

UNIT_TEST(complaints_of_the_library_about_the_file_are_damage, sample_set_up, sample_tear_down)
{
    static const int results[] = {MDB_INVALID, MDB_CORRUPTED, MDB_PAGE_NOTFOUND, MDB_NOTFOUND,
                                  MDB_INCOMPATIBLE};
    for (size_t i = 0; i < sizeof results / sizeof results[0]; i++)
        assert_true(lmdb_result_is_damage(results[i]));
    assert_false(lmdb_result_is_damage(MDB_MAP_FULL));
}

static enum lmdb_record kind_of(enum store_table table, const char *key, size_t value_size,
                                bool is_sealed)
{
    static const uint8_t value[LMDB_CHECKSUM_SIZE];
    struct lmdb_item item = {(const uint8_t *)key, strlen(key), value, value_size};
    return lmdb_checksum_check(table, is_sealed, &item);
}

UNIT_TEST(seal_and_schema_are_known_by_their_table_and_whole_key, sample_set_up, sample_tear_down)
{
    assert_int_equal(kind_of(STORE_META, LMDB_SEAL_KEY, 0, true), LMDB_RECORD_SEAL);
    assert_int_equal(kind_of(STORE_META, STORE_SCHEMA_KEY, 4, true), LMDB_RECORD_SCHEMA);
    assert_int_equal(kind_of(STORE_META, LMDB_SEAL_KEY "2", 0, true), LMDB_RECORD_DAMAGED);
    assert_int_equal(kind_of(STORE_META, "checksumz", 0, true), LMDB_RECORD_DAMAGED);
    assert_int_equal(kind_of(STORE_SHARES, LMDB_SEAL_KEY, 0, true), LMDB_RECORD_DAMAGED);
    assert_int_equal(kind_of(STORE_SHARES, STORE_SCHEMA_KEY, 4, true), LMDB_RECORD_DAMAGED);
    assert_int_equal(kind_of(STORE_META, "sche", 4, true), LMDB_RECORD_DAMAGED);
    assert_int_equal(kind_of(STORE_META, "sche", 4, false), LMDB_RECORD_OLD);
}
