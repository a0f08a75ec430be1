// For tests of damage, migration and compaction: an LMDB store with numbered records in all tables,
// whose contents a test can check without a model.
#ifndef SHOAL_TESTS_UNIT_SHARECHAIN_STORE_SAMPLE_H
#define SHOAL_TESTS_UNIT_SHARECHAIN_STORE_SAMPLE_H

#include <pthread.h>
#include "sharechain/store/store.h"
#include "tests/support/settle.h"
#include "tests/support/test_folder.h"

struct sample {
    struct test_folder folder;
    char path[300];      // of the data file
    struct store *store; // nullptr: closed
    struct error error;  // of the last attempt to open it
    pthread_mutex_t mutex;
    pthread_cond_t woken;
    unsigned wakes;
};

// For cmocka: *state is a closed sample with an empty directory.
int sample_set_up(void **state);
// The same with the records below `end`.
int sample_set_up_filled(void **state, uint32_t end);
int sample_tear_down(void **state);

// `lock` is as in store_lmdb_options. Puts wait for a flush.
bool sample_try_to_open(struct sample *sample, int lock);
void sample_open(struct sample *sample);
void sample_close(struct sample *sample);
// Waits for the next notice, which must be of this kind.
struct store_notice sample_await_notice(struct sample *sample, enum store_notice_kind kind);

// Record n is in table n % STORE_TABLES_COUNT. Every 29th has pages of its own.
void sample_put(struct store *store, uint32_t first, uint32_t end);
void sample_remove(struct store *store, uint32_t first, uint32_t end);
// Writes these records to a new file in the layout of schema 1, using LMDB directly.
void sample_write_old(const struct sample *sample, uint32_t first, uint32_t end, uint8_t schema);
// The number of records from first to end. Each one in the store must have the right value.
uint32_t sample_count(struct store *store, uint32_t first, uint32_t end);
// Reads one record, which must have the right value.
enum found sample_get(struct store *store, uint32_t n);
// Like sample_get, but a failed read fails the test.
bool sample_has(struct store *store, uint32_t n);
// A bit for each table that any damage mark lists as having lost records; -1 without a mark.
int sample_marks(struct store *store);

// The whole data file. The caller clears the buffer.
struct buffer sample_read_file(const struct sample *sample);
// Overwrites the file in place, and sets its size.
void sample_write_file(const struct sample *sample, const uint8_t *bytes, size_t size);
// The offset of the value of record n in a file that has it once.
size_t sample_find(const struct buffer *file, uint32_t n);

#endif
