// Store files with any damage. The first byte chooses a file with checksums, one of schema 1, or
// the rest of the input as the file; for the first two, the rest is a list of changes. A file is
// refused with a message, or it can be read and written and is intact afterwards. A file with
// checksums gives no record that was never put.
#include <assert.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "sharechain/store/copy.h"
#include "tests/fuzz/scratch.h"

#define FILE_NAME   "store.mdb"
#define OLD_FILE    TEST_DATA "/tests/released/7abf79fc/data/node/chain/" FILE_NAME
#define PAGE        4096u
#define RECORDS     160
#define VALUE_MAX   5000
#define CHANGE_SIZE 5
#define CHANGES_MAX 12
#define SETTLE_MS   60000

int LLVMFuzzerInitialize(int *argc, char ***argv);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum origin { SEALED, OLD, INPUT, ORIGINS_COUNT };

static struct buffer *originals(void)
{
    static struct buffer files[INPUT];
    return files;
}

static enum store_table table_of(uint8_t n)
{
    return (enum store_table)(n % 3 == 0 ? n % STORE_TABLES_COUNT : STORE_SHARES);
}

// Every 29th has pages of its own.
static size_t make_value(uint8_t n, uint8_t value[VALUE_MAX])
{
    size_t size = n % 29 == 0 ? VALUE_MAX : (size_t)n * 37 % 400;
    memset(value, n, size);
    return size;
}

static void commit(struct store *store, unsigned first, unsigned step, bool is_removal)
{
    uint8_t value[VALUE_MAX];
    for (unsigned i = first; i < RECORDS; i += step) {
        uint8_t n = (uint8_t)i;
        if (is_removal)
            store_remove(store, table_of(n), &n, 1);
        else
            store_put(store, table_of(n), &n, 1, value, make_value(n, value));
    }
    if (!store_settle(store, SETTLE_MS))
        abort();
}

static struct store *open_store(void)
{
    struct error error = {};
    const struct store_lmdb_options options = {.path = scratch_folder(), .map_size_first = 1 << 20};
    struct store *store = store_lmdb_open(&options, &error);
    assert(store != nullptr || strstr(error.text, FILE_NAME) != nullptr);
    return store;
}

int LLVMFuzzerInitialize(int *, char ***)
{
    char path[SCRATCH_PATH_SIZE];
    struct store *store = open_store();
    commit(store, 0, 1, false);
    commit(store, 5, 40, true);
    commit(store, 0, 58, false);
    store_close(store);
    originals()[SEALED] = scratch_read(scratch_path(FILE_NAME, path));
    originals()[OLD] = scratch_read(OLD_FILE);
    return 0;
}

// Most bytes of a file are values, so most kinds of change aim at LMDB's own.
static void change(struct buffer *file, struct reader *input)
{
    enum { META, HEADER, NODE, ANYWHERE, FILL, COPY, CUT, KINDS_COUNT };
    size_t pages = file->size / PAGE, kind = read_u8(input) % KINDS_COUNT;
    size_t number = read_u8(input) % pages, place = read_u16(input);
    uint8_t *page = file->data + number * PAGE, byte = read_u8(input);
    uint16_t node;
    memcpy(&node, page + 16 + 2 * (place >> 8 & 15), sizeof node);
    switch (kind) {
    case META:
        file->data[(number % 2 * PAGE + place % 152) % file->size] ^= byte;
        break;
    case HEADER:
        page[place % 32] ^= byte;
        break;
    case NODE:
        page[(node + place % 64) % PAGE] ^= byte;
        break;
    case ANYWHERE:
        page[place % PAGE] ^= byte;
        break;
    case FILL:
        memset(page + place % PAGE, byte, PAGE - place % PAGE);
        break;
    case COPY: // a page that states its new number passes more checks
        memmove(page + byte % 2 * 8, file->data + place % pages * PAGE + byte % 2 * 8, PAGE - 8);
        break;
    default:
        file->size = number * PAGE + place % PAGE;
    }
}

struct reading {
    struct store *store;
    enum store_table table;
    bool is_sealed;
};

static bool check_record(void *context, const void *key, size_t key_size, const void *value,
                         size_t value_size)
{
    const struct reading *reading = context;
    uint8_t expected[VALUE_MAX], n = *(const uint8_t *)key;
    bool is_mark = reading->table == STORE_META && key_size == sizeof STORE_DAMAGE_KEY &&
                   memcmp(key, STORE_DAMAGE_KEY, key_size - 1) == 0;
    if (reading->is_sealed && !is_mark && !store_is_schema_record(reading->table, key, key_size))
        assert(key_size == 1 && table_of(n) == reading->table &&
               make_value(n, expected) == value_size && memcmp(value, expected, value_size) == 0);
    if (((const uint8_t *)key)[key_size - 1] % 16 != 0) // each read waits for another thread
        return true;
    struct buffer out = buffer_init(SIZE_MAX);
    enum found found = store_get(reading->store, reading->table, key, key_size, &out);
    assert(found == FOUND_YES && out.size == value_size);
    assert(value_size == 0 || memcmp(out.data, value, value_size) == 0);
    buffer_clear(&out);
    return true;
}

static void read_all(struct store *store, bool is_sealed)
{
    struct reading reading = {.store = store, .is_sealed = is_sealed};
    for (; reading.table < STORE_TABLES_COUNT; reading.table++) {
        const struct store_range range = {
            .table = reading.table, .visitor = check_record, .context = &reading};
        if (store_each(store, &range) == FOUND_LATER)
            abort();
    }
}

static bool is_intact(void)
{
    char path[SCRATCH_PATH_SIZE];
    int fd = open(scratch_path(FILE_NAME, path), O_RDONLY);
    bool is_good = store_lmdb_is_intact(fd);
    close(fd);
    return is_good;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct reader input = reader_init(data, size);
    enum origin origin = (enum origin)(read_u8(&input) % ORIGINS_COUNT);
    struct buffer file = buffer_init(SIZE_MAX);
    if (origin == INPUT) {
        write_bytes(&file, data + 1, size - 1);
    } else {
        write_bytes(&file, originals()[origin].data, originals()[origin].size);
        for (size_t i = 0; i < CHANGES_MAX && input.left >= CHANGE_SIZE && file.size >= PAGE; i++)
            change(&file, &input);
    }
    scratch_write(FILE_NAME, file.data, file.size);
    buffer_clear(&file);
    struct store *store = open_store();
    if (store == nullptr) {
        assert(!is_intact());
        return 0;
    }
    read_all(store, origin == SEALED);
    commit(store, 1, 7, false);
    commit(store, 2, 3, true);
    store_close(store);
    assert(is_intact());
    return 0;
}
