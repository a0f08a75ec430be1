#include "tests/bench/life_years.h"

#include <limits.h>
#include <stdio.h>
#include "node/coin/header.h"
#include "sharechain/store/record.h"
#include "tests/bench/filled_ledger.h"
#include "tests/bench/node_bench_process.h"

#define ADDRESSES     1000
#define HEADERS_A_DAY 576
#define PENDING_MAX   (8u << 20)
#define SETTLE_MS     600000

// As in sharechain/headers/store.c: height and id; the header, four numbers, Litecoin's work
// of some years, and the header's part of the index.
#define KEY_SIZE   (4 + sizeof(struct hash256))
#define VALUE_SIZE (HEADER_SIZE + 4 * 4 + 10 + 8)

static void settle(struct store *store)
{
    if (!store_settle(store, SETTLE_MS))
        process_fail("the disk did not take the headers within %d ms", SETTLE_MS);
}

static bool save_header(void *context, struct bytes_view key, struct bytes_view value)
{
    write_bytes(context, key.data, key.size);
    write_u32(context, (uint32_t)value.size);
    write_bytes(context, value.data, value.size);
    return true;
}

static void change_saved(struct store *store, const struct buffer *saved, bool is_removal)
{
    for (struct reader reader = reader_init(saved->data, saved->size); reader.left > 0;) {
        uint8_t key[KEY_SIZE], value[2 * VALUE_SIZE];
        read_bytes(&reader, key, sizeof key);
        size_t size = read_u32(&reader);
        if (size > sizeof value)
            process_fail("the record of a header has %zu bytes", size);
        read_bytes(&reader, value, size);
        if (is_removal)
            record_remove(store, RECORD_HEADER, (struct bytes_view){key, sizeof key});
        else
            record_put(store, RECORD_HEADER, (struct bytes_view){key, sizeof key},
                       (struct bytes_view){value, size});
    }
    settle(store);
}

// Their height is 0, below all that the node reads.
static void put_unread(struct store *store, uint32_t count)
{
    const uint8_t value[VALUE_SIZE] = {};
    for (uint32_t i = 0; i < count; i++) {
        uint8_t key[KEY_SIZE] = {};
        struct buffer id = buffer_init_fixed(key + 4, sizeof key - 4);
        write_u32_be(&id, i);
        record_put(store, RECORD_HEADER, (struct bytes_view){key, sizeof key},
                   (struct bytes_view){value, sizeof value});
        if (store_pending_bytes(store) > PENDING_MAX)
            settle(store);
    }
}

// LMDB fills its pages only if keys arrive in ascending order, as those of real headers do. So the
// pool's own headers are taken out first, and written last.
static void add_headers(const char *path, uint32_t count)
{
    struct error error;
    struct store *store =
        store_lmdb_open(&(struct store_lmdb_options){.path = path, .delay_ms = UINT_MAX}, &error);
    if (store == nullptr)
        process_fail("%s", error.text);
    struct buffer saved = buffer_init(SIZE_MAX);
    const struct record_walk walk = {
        .kind = RECORD_HEADER, .visitor = save_header, .context = &saved};
    if (record_each(store, &walk) == FOUND_LATER)
        process_fail("cannot read %s", path);
    change_saved(store, &saved, true);
    put_unread(store, count);
    change_saved(store, &saved, false);
    buffer_clear(&saved);
    store_close(store);
}

void life_years_add(const char *grown, const char *name, uint32_t years)
{
    char path[2 * PROCESS_PATH_SIZE];
    const uint32_t days = years * BENCH_SIZE(365, 4) + years / 4;
    snprintf(path, sizeof path, "%s/%s", grown, name);
    filled_ledger_make(&(struct filled_spec){.days = days, .addresses = ADDRESSES, .store = name},
                       grown);
    add_headers(path, BENCH_SIZE(days * HEADERS_A_DAY, 0));
}
