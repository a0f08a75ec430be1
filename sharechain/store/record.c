#include "sharechain/store/record.h"

#include <assert.h>
#include <string.h>

struct record_row {
    enum store_table table;
    const char *prefix;
    size_t prefix_size;
};

// clang-format off
#define KIND(table, prefix) {table, prefix, sizeof(prefix) - 1}
// clang-format on

// All records of a node. Within a table, no prefix begins with another one. The store itself has
// two more in STORE_META: "schema" and "checksums".
static const struct record_row kinds[RECORD_KINDS_COUNT] = {
    [RECORD_POOL] = KIND(STORE_META, "pool"),
    [RECORD_ROOT] = KIND(STORE_META, "root"),
    [RECORD_OTHER_CHAIN] = KIND(STORE_META, "other"),
    [RECORD_SHARE] = KIND(STORE_SHARES, ""),
    [RECORD_BODY] = KIND(STORE_BODIES, ""),
    [RECORD_SKELETON] = KIND(STORE_SKELETONS, ""),
    [RECORD_OLD_LINK] = KIND(STORE_OLD_LINKS, ""),
    [RECORD_PROOF] = KIND(STORE_META, "proof"),
    [RECORD_HEADER] = KIND(STORE_HEADERS, ""),
    [RECORD_HEADER_INDEX] = KIND(STORE_META, "headers"),
    [RECORD_NETWORK] = KIND(STORE_META, "network"),
    [RECORD_WORK_SALT] = KIND(STORE_META, "work_salt"),
    [RECORD_PEER_BAN] = KIND(STORE_META, "ban"),
    [RECORD_MINER_BAN] = KIND(STORE_META, "miner-ban"),
    [RECORD_ADDRESS] = KIND(STORE_WORKERS, "\0"),
    [RECORD_WORKER_HISTORY] = KIND(STORE_WORKERS, "\1"),
    [RECORD_WORKER_FIGURES] = KIND(STORE_WORKERS, "\2"),
    [RECORD_WORK_DAY] = KIND(STORE_META, "work_day"),
    [RECORD_WORK_REST] = KIND(STORE_META, "work_rest"),
    [RECORD_STANDINGS] = KIND(STORE_META, "standings"),
    [RECORD_FIND] = KIND(STORE_BLOCKS, ""),
    [RECORD_BLOCK] = KIND(STORE_META, "paid"),
    [RECORD_AUX_BLOCK] = KIND(STORE_META, "aux_paid"),
    [RECORD_SCAN] = KIND(STORE_META, "scanned"),
    [RECORD_GAPS] = KIND(STORE_META, "gaps"),
    [RECORD_PAYMENT] = KIND(STORE_META, "payment"),
    [RECORD_PAIR] = KIND(STORE_META, "pair"),
    [RECORD_REVERSE_PAIR] = KIND(STORE_META, "miner_of"),
    [RECORD_UNPAIRED] = KIND(STORE_META, "unpaired"),
    [RECORD_COINBASE] = KIND(STORE_META, "coinbase"),
    [RECORD_COINBASE_SEARCH] = KIND(STORE_META, "searched"),
    [RECORD_UNREAD] = KIND(STORE_META, "unread"),
    [RECORD_NOTIFY_SECRET] = KIND(STORE_META, "notify-key"),
    [RECORD_NOTIFY_STATE] = KIND(STORE_META, "notify-state"),
    [RECORD_NOTIFY_FAILURES] = KIND(STORE_META, "notify-failures"),
    [RECORD_NOTIFY_RECEIVER] = KIND(STORE_META, "notify-to"),
    [RECORD_NOTIFY_ROSTER] = KIND(STORE_META, "notify-roster"),
    [RECORD_NOTIFY_OUTBOX] = KIND(STORE_META, "notify-out"),
    [RECORD_NOTIFY_HISTORY] = KIND(STORE_META, "notified"),
};

struct whole_key {
    uint8_t bytes[STORE_KEY_SIZE_MAX];
    size_t size;
};

static struct whole_key whole_key(enum record_kind kind, struct bytes_view key)
{
    struct whole_key whole = {.size = kinds[kind].prefix_size + key.size};
    assert(whole.size <= sizeof(whole.bytes));
    memcpy(whole.bytes, kinds[kind].prefix, kinds[kind].prefix_size);
    if (key.size > 0)
        memcpy(whole.bytes + kinds[kind].prefix_size, key.data, key.size);
    return whole;
}

uint64_t record_put(struct store *store, enum record_kind kind, struct bytes_view key,
                    struct bytes_view value)
{
    struct whole_key whole = whole_key(kind, key);
    return store_put(store, kinds[kind].table, whole.bytes, whole.size, value.data, value.size);
}

uint64_t record_remove(struct store *store, enum record_kind kind, struct bytes_view key)
{
    struct whole_key whole = whole_key(kind, key);
    return store_remove(store, kinds[kind].table, whole.bytes, whole.size);
}

enum found record_get(struct store *store, enum record_kind kind, struct bytes_view key,
                      struct buffer *out)
{
    struct whole_key whole = whole_key(kind, key);
    return store_find(store, kinds[kind].table, whole.bytes, whole.size, out);
}

static bool visit(void *context, const void *key, size_t key_size, const void *value,
                  size_t value_size)
{
    const struct record_walk *walk = context;
    size_t skipped = kinds[walk->kind].prefix_size;
    const struct bytes_view rest = {(const uint8_t *)key + skipped, key_size - skipped};
    return walk->visitor(walk->context, rest, (struct bytes_view){value, value_size});
}

enum found record_each(struct store *store, const struct record_walk *walk)
{
    struct record_walk context = *walk;
    struct whole_key from = whole_key(walk->kind, walk->from.size > 0 ? walk->from : walk->prefix);
    const struct store_range range = {
        .table = kinds[walk->kind].table,
        .from = from.bytes,
        .from_size = from.size,
        .prefix_size = kinds[walk->kind].prefix_size + walk->prefix.size,
        .count_max = walk->count_max,
        .visitor = visit,
        .context = &context,
    };
    return store_walk(store, &range);
}
