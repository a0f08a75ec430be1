// A record with a wrong checksum must not pass for one of schema 1, whatever has happened to the
// records "checksums" and "schema". Records of schema 1 must not pass for damaged ones either.
#include "sharechain/store/store.h"

#include <lmdb.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "sharechain/store/lmdb_checksum.h"
#include "tests/support/seeded.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/store/sample.h"

#define END         120
#define PAGE        ((size_t)sysconf(_SC_PAGESIZE))
#define SHARE       42 // a record of STORE_SHARES
#define NODE_HEADER 8  // LMDB's sizes and flags, before the key

// Nothing here depends on what survives a power failure, and there are many commits. The
// parameters' names in the system header are reserved.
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

static struct buffer make_file(struct sample *sample, uint32_t first, uint32_t end)
{
    sample_open(sample);
    sample_put(sample->store, first, end);
    sample_close(sample);
    return sample_read_file(sample);
}

// The newest copy: the pages of a second commit follow those of the first.
static size_t find_key(const struct buffer *file, const char *key)
{
    const uint8_t *last = nullptr, *end = file->data + file->size;
    for (const uint8_t *at = file->data;
         (at = memmem(at, (size_t)(end - at), key, strlen(key))) != nullptr; at++)
        last = at;
    assert_non_null(last);
    return (size_t)(last - file->data);
}

static void flip(const struct buffer *file, size_t bit)
{
    file->data[bit / 8] ^= (uint8_t)(1u << bit % 8);
}

// Commits, and opens the store again. Each record that it has must be right, and nothing may be
// left to repair. Returns the number of records, and closes the store.
static uint32_t count_after_commit(struct sample *sample)
{
    struct store_notice notice;
    uint32_t count = sample_count(sample->store, 0, END);
    sample_remove(sample->store, END, END + 1);
    sample_close(sample);
    sample_open(sample);
    assert_false(store_next_notice(sample->store, &notice));
    assert_int_equal(sample_count(sample->store, 0, END), count);
    sample_close(sample);
    return count;
}

static uint32_t count_after_repair(struct sample *sample, const struct buffer *file)
{
    sample_write_file(sample, file->data, file->size);
    sample_open(sample);
    return count_after_commit(sample);
}

// A bit of the node of a mark, of the header or the slots of its page, or of the table's
// description.
static size_t draw_bit_of_mark(const struct buffer *file, struct seeded *seeded)
{
    size_t seal = find_key(file, LMDB_SEAL_KEY);
    const struct {
        size_t offset, size;
    } places[] = {{seal, strlen(LMDB_SEAL_KEY) + LMDB_CHECKSUM_SIZE},
                  {seal - NODE_HEADER, NODE_HEADER},
                  {find_key(file, STORE_SCHEMA_KEY) - NODE_HEADER, NODE_HEADER + 10},
                  {seal / PAGE * PAGE, 32},
                  {find_key(file, "meta") - NODE_HEADER, NODE_HEADER + 4 + 48}};
    size_t i = (size_t)seeded_below(seeded, sizeof places / sizeof places[0]);
    return 8 * places[i].offset + (size_t)seeded_below(seeded, 8 * places[i].size);
}

// The environment can ask for more runs.
UNIT_TEST(two_flipped_bits_never_make_a_damaged_record_valid, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    struct buffer file = make_file(sample, 0, END);
    struct seeded seeded = {37};
    const char *wanted = getenv("STORE_FLIPS");
    for (long run = wanted == nullptr ? 150 : strtol(wanted, nullptr, 10); run > 0; run--) {
        // The header, the key or the first bytes of a record outside STORE_META.
        size_t record = sample_find(&file, (uint32_t)seeded_below(&seeded, END) | 1) - 16;
        const size_t bits[] = {draw_bit_of_mark(&file, &seeded),
                               8 * record + (size_t)seeded_below(&seeded, run % 3 == 0 ? 8 : 256)};
        flip(&file, bits[0]);
        flip(&file, bits[1]);
        sample_write_file(sample, file.data, file.size);
        if (sample_try_to_open(sample, 0)) {
            struct store_notice notice;
            uint32_t count = sample_count(sample->store, 0, END);
            assert_true(count > END * 3 / 4);
            assert_true(count == END || store_next_notice(sample->store, &notice));
            assert_int_equal(count_after_commit(sample), count);
        } else { // the number of the schema has no checksum
            assert_non_null(strstr(sample->error.text, "of a newer shoal"));
        }
        flip(&file, bits[0]);
        flip(&file, bits[1]);
    }
    buffer_clear(&file);
}

UNIT_TEST(overwritten_record_is_damaged_whatever_has_hidden_the_seal, sample_set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    for (size_t run = 0; run < 6; run++) {
        unlink(sample->path);
        struct buffer file =
            run < 3 ? make_file(sample, 0, END) : make_file(sample, SHARE, SHARE + 2);
        size_t seal = find_key(&file, LMDB_SEAL_KEY);
        memset(file.data + sample_find(&file, SHARE), 0, 16);
        if (run % 3 == 0)
            memset(file.data + seal, 'd', strlen(LMDB_SEAL_KEY));
        else if (run % 3 == 1)
            memset(file.data + seal + 8, 0, 1 + LMDB_CHECKSUM_SIZE);
        else
            memset(file.data + seal / PAGE * PAGE, 0, PAGE);
        assert_in_range(count_after_repair(sample, &file), run < 3 ? END * 7 / 8 - 1 : 1, END - 1);
        buffer_clear(&file);
    }
}

UNIT_TEST(seal_damaged_while_running_is_written_again, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    struct buffer file = make_file(sample, 0, END);
    sample_open(sample);
    flip(&file, 8 * find_key(&file, LMDB_SEAL_KEY));
    sample_write_file(sample, file.data, file.size);
    buffer_clear(&file);
    sample_put(sample->store, 1, 2);
    assert_true(store_settle(sample->store, SETTLE_MS));
    struct store_notice notice;
    assert_true(store_next_notice(sample->store, &notice));
    assert_string_equal(notice.lost, "no known record");
    sample_close(sample);
    sample_open(sample);
    assert_false(store_next_notice(sample->store, &notice));
}

// Gives a file of schema 2 without the seal, as a migration leaves it when it is interrupted: only
// the records below `first_old` have a checksum.
static struct buffer make_half_migrated(struct sample *sample, uint32_t first_old)
{
    MDB_env *env;
    MDB_txn *txn;
    MDB_dbi meta;
    char name[] = LMDB_SEAL_KEY;
    unlink(sample->path);
    sample_open(sample);
    sample_put(sample->store, 0, first_old);
    sample_close(sample);
    sample_write_old(sample, first_old, END, 2);
    assert_int_equal(mdb_env_create(&env), 0);
    assert_int_equal(mdb_env_set_maxdbs(env, 1), 0);
    assert_int_equal(mdb_env_open(env, sample->path, MDB_NOSUBDIR | MDB_NOLOCK, 0600), 0);
    assert_int_equal(mdb_txn_begin(env, nullptr, 0, &txn), 0);
    assert_int_equal(mdb_dbi_open(txn, "meta", 0, &meta), 0);
    assert_int_equal(mdb_del(txn, meta, &(MDB_val){strlen(name), name}, nullptr), 0);
    assert_int_equal(mdb_txn_commit(txn), 0);
    mdb_env_close(env);
    return sample_read_file(sample);
}

UNIT_TEST(half_migrated_store_opens_whole_also_with_a_damaged_meta_page, sample_set_up,
          sample_tear_down)
{
    static const uint32_t firsts_old[] = {0, 1, END / 2, END - 1, END};
    for (size_t i = 0; i < sizeof firsts_old / sizeof firsts_old[0]; i++) {
        struct buffer file = make_half_migrated(*state, firsts_old[i]);
        assert_int_equal(count_after_repair(*state, &file), END);
        file.data[16] ^= 1; // LMDB's magic number
        assert_int_equal(count_after_repair(*state, &file), END);
        buffer_clear(&file);
    }
}

UNIT_TEST(flipped_bit_in_a_migrated_record_is_damage_before_the_seal_too, sample_set_up,
          sample_tear_down)
{
    struct buffer file = make_half_migrated(*state, END - 1);
    flip(&file, 8 * sample_find(&file, SHARE));
    assert_int_equal(count_after_repair(*state, &file), END - 1);
    buffer_clear(&file);
}

UNIT_TEST(changed_byte_of_key_value_or_checksum_is_damage_without_the_seal, sample_set_up,
          sample_tear_down)
{
    struct seeded seeded = {9};
    uint8_t bytes[128];
    for (size_t size = 1; size + LMDB_CHECKSUM_SIZE <= sizeof bytes; size += 7) {
        size_t key_size = 1 + (size_t)seeded_below(&seeded, size);
        struct lmdb_item item = {bytes, key_size, bytes + key_size, size - key_size};
        seeded_bytes(&seeded, bytes, sizeof bytes);
        uint64_t right = lmdb_checksum_compute(STORE_BLOCKS, &item);
        item.value_size += LMDB_CHECKSUM_SIZE;
        assert_int_equal(lmdb_checksum_check(STORE_BLOCKS, false, &item), LMDB_RECORD_OLD);
        struct buffer checksum = buffer_init_fixed(bytes + size, LMDB_CHECKSUM_SIZE);
        write_u64(&checksum, right);
        for (size_t i = 0; i < size + LMDB_CHECKSUM_SIZE; i++) {
            uint8_t change = (uint8_t)(1 + seeded_below(&seeded, 255));
            bytes[i] ^= change;
            assert_int_equal(lmdb_checksum_check(STORE_BLOCKS, false, &item), LMDB_RECORD_DAMAGED);
            bytes[i] ^= change;
        }
    }
}

UNIT_TEST(store_of_schema_1_keeps_its_records_without_the_page_of_the_schema, sample_set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    sample_write_old(sample, 0, END, 1);
    struct buffer file = sample_read_file(sample);
    memset(file.data + find_key(&file, STORE_SCHEMA_KEY) / PAGE * PAGE, 0, PAGE);
    assert_in_range(count_after_repair(sample, &file), END * 7 / 8, END);
    buffer_clear(&file);
}
