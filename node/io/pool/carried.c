// The file chain/carried is a sequence of records. Each has a u32 key size, a u32 value size, the
// key (which begins with the prefix of its record kind) and the value.
#include "node/io/pool/carried.h"
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "sharechain/store/record.h"

#define PATH_FORMAT "%s/chain/carried"
#define SETTLE_MS   5000

struct collection {
    struct bytes_view prefix;
    struct buffer *out;
};

static bool collect_record(void *context, struct bytes_view key, struct bytes_view value)
{
    const struct collection *collection = context;
    write_u32(collection->out, (uint32_t)(collection->prefix.size + key.size));
    write_u32(collection->out, (uint32_t)value.size);
    write_bytes(collection->out, collection->prefix.data, collection->prefix.size);
    write_bytes(collection->out, key.data, key.size);
    write_bytes(collection->out, value.data, value.size);
    return true;
}

static bool collect(struct store *store, enum record_carry carry, struct buffer *out,
                    struct error *error)
{
    for (enum record_kind kind = 0; kind < RECORD_KINDS_COUNT; kind++) {
        struct collection collection = {record_prefix(kind), out};
        const struct record_walk walk = {
            .kind = kind, .visitor = collect_record, .context = &collection};
        if (record_carry(kind) == carry && record_each(store, &walk) == FOUND_LATER)
            return error_set(
                error,
                "data: cannot read the records for the next pool from the store; check the disk");
    }
    return true;
}

static void apply_record(struct store *store, struct bytes_view whole,
                         const struct bytes_view *value)
{
    for (enum record_kind kind = 0; kind < RECORD_KINDS_COUNT; kind++) {
        struct bytes_view prefix = record_prefix(kind);
        if ((record_carry(kind) != CARRY_REPLACE && record_carry(kind) != CARRY_RESET) ||
            whole.size < prefix.size || memcmp(whole.data, prefix.data, prefix.size) != 0)
            continue;
        const struct bytes_view key = {whole.data + prefix.size, whole.size - prefix.size};
        if (value == nullptr)
            record_remove(store, kind, key);
        else
            record_put(store, kind, key, *value);
    }
}

static void apply(struct store *store, const struct buffer *records, bool removes)
{
    struct reader reader = reader_init(records->data, records->size);
    while (!reader_is_done(&reader)) {
        struct bytes_view key = {.size = read_u32(&reader)};
        struct bytes_view value = {.size = read_u32(&reader)};
        key.data = read_view(&reader, key.size);
        value.data = read_view(&reader, value.size);
        if (reader.failed || key.size == 0 || key.size > STORE_KEY_SIZE_MAX)
            return;
        apply_record(store, key, removes ? nullptr : &value);
    }
}

bool pool_carried_save(struct store *store, const char *data, struct error *error)
{
    char path[PRIVATE_FILE_PATH_SIZE];
    snprintf(path, sizeof(path), PATH_FORMAT, data);
    struct buffer records = buffer_init(SIZE_MAX);
    bool is_saved = collect(store, CARRY_REPLACE, &records, error) &&
                    private_file_write(path, records.data, records.size, error);
    buffer_clear(&records);
    return is_saved;
}

static bool replace(struct store *store, const struct buffer *saved, struct error *error)
{
    struct buffer own = buffer_init(SIZE_MAX); // a store cannot be changed during a walk
    bool is_read =
        collect(store, CARRY_REPLACE, &own, error) && collect(store, CARRY_RESET, &own, error);
    if (is_read) {
        apply(store, &own, true);
        apply(store, saved, false);
    }
    buffer_clear(&own);
    return is_read;
}

bool pool_carried_apply(struct store *store, const char *data, struct log *log, struct error *error)
{
    char path[PRIVATE_FILE_PATH_SIZE];
    snprintf(path, sizeof(path), PATH_FORMAT, data);
    struct buffer saved = buffer_init(SIZE_MAX);
    enum private_file state = private_file_read(path, "passwords", log, &saved, error);
    bool is_applied = state == PRIVATE_FILE_READ && replace(store, &saved, error);
    if (is_applied) {
        // Delete the file even if the disk is too full to commit the records. Otherwise the next
        // start would apply it again, and undo any changes made since.
        (void)store_settle(store, SETTLE_MS);
        (void)unlink(path);
    }
    buffer_clear(&saved);
    return is_applied || state == PRIVATE_FILE_MISSING;
}
