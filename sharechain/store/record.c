#include "sharechain/store/record.h"

#include <assert.h>
#include <string.h>

struct record_row {
    enum store_table table;
    const char *prefix;
    size_t prefix_size;
    enum record_carry carry;
};

// clang-format off
#define CARRIED(table, prefix, carry) {table, prefix, sizeof(prefix) - 1, carry}
#define KIND(table, prefix)           CARRIED(table, prefix, CARRY_NONE)
// clang-format on

// All records of a node. Within a table, no prefix begins with another one. The store itself has
// two more in STORE_META: "schema" and "checksums".
static const struct record_row kinds[RECORD_KINDS_COUNT] = {
    [RECORD_POOL] = KIND(STORE_META, "pool"),
    [RECORD_POOL_SPARE] = KIND(STORE_WORKERS, "\6"),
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
    [RECORD_CONTACT] = KIND(STORE_META, "contact"),
    [RECORD_FIRST_NODE] = KIND(STORE_META, "founding"),
    [RECORD_RENEWED] = CARRIED(STORE_META, "renewed", CARRY_RESET),
    [RECORD_RULE_WARNING] = KIND(STORE_META, "warned"),
    [RECORD_WORK_SALT] = KIND(STORE_META, "work_salt"),
    [RECORD_PEER_BAN] = KIND(STORE_META, "ban"),
    [RECORD_MINER_BAN] = KIND(STORE_META, "miner-ban"),
    [RECORD_UPSTREAM_ROOM] = CARRIED(STORE_META, "upstream-room", CARRY_REPLACE),
    [RECORD_FIRST_PAYEE] = CARRIED(STORE_META, "upstream-first", CARRY_REPLACE),
    [RECORD_EARLIER_PAYEE] = CARRIED(STORE_META, "upstream-earlier", CARRY_REPLACE),
    [RECORD_ADDRESS] = KIND(STORE_WORKERS, "\0"),
    [RECORD_AUX_ONLY] = CARRIED(STORE_META, "aux-only", CARRY_REPLACE),
    [RECORD_WORKER_HISTORY] = KIND(STORE_WORKERS, "\1"),
    [RECORD_WORKER_FIGURES] = KIND(STORE_WORKERS, "\2"),
    [RECORD_WORKER_CHART] = KIND(STORE_WORKERS, "\3"),
    [RECORD_WORK_LOG] = CARRIED(STORE_WORKERS, "\4", CARRY_MERGE),
    [RECORD_WORK_DAY] = CARRIED(STORE_META, "work_day", CARRY_MERGE),
    [RECORD_WORK_REMAINDER] = CARRIED(STORE_META, "work_rest", CARRY_MERGE),
    [RECORD_WORK_RESTORED] = CARRIED(STORE_META, "work_copy", CARRY_REPLACE),
    [RECORD_STANDINGS] = KIND(STORE_META, "standings"),
    [RECORD_CREDITED_DAY] = KIND(STORE_META, "credited_day"),
    [RECORD_FIND] = CARRIED(STORE_BLOCKS, "", CARRY_MERGE),
    [RECORD_BLOCK] = CARRIED(STORE_META, "paid", CARRY_MERGE),
    [RECORD_AUX_BLOCK] = CARRIED(STORE_META, "aux_paid", CARRY_MERGE),
    [RECORD_SCAN] = KIND(STORE_META, "scanned"),
    [RECORD_GAPS] = KIND(STORE_META, "gaps"),
    [RECORD_PAYMENT] = CARRIED(STORE_META, "payment", CARRY_BY_COIN),
    [RECORD_PAIR] = CARRIED(STORE_META, "pair", CARRY_ADD),
    [RECORD_REVERSE_PAIR] = CARRIED(STORE_META, "miner_of", CARRY_ADD),
    [RECORD_FOREIGN_PAIR] = CARRIED(STORE_META, "foreign-pair", CARRY_ADD),
    [RECORD_REVERSE_FOREIGN] = CARRIED(STORE_META, "foreign-miner", CARRY_ADD),
    [RECORD_WAITING_PAIR] = CARRIED(STORE_META, "waiting-pair", CARRY_ADD),
    [RECORD_PAIR_CHOICE] = CARRIED(STORE_META, "chosen-pair", CARRY_REPLACE),
    [RECORD_AUX_LOGIN] = CARRIED(STORE_META, "aux-login", CARRY_ADD),
    [RECORD_UNPAIRED] = CARRIED(STORE_META, "unpaired", CARRY_MERGE),
    [RECORD_COINBASE] = CARRIED(STORE_META, "coinbase", CARRY_MERGE),
    [RECORD_COINBASE_SEARCH] = KIND(STORE_META, "searched"),
    [RECORD_UNREAD] = KIND(STORE_META, "unread"),
    [RECORD_LOSS] = KIND(STORE_META, "lost"),
    [RECORD_BREAKDOWN] = CARRIED(STORE_META, "breakdown", CARRY_BY_COIN),
    [RECORD_HANDED] = KIND(STORE_META, "handed"),
    [RECORD_BARRED] = KIND(STORE_META, "barred"),
    [RECORD_FIRSTS] = CARRIED(STORE_META, "firsts", CARRY_MERGE),
    [RECORD_OLD_TIPS] = CARRIED(STORE_META, "tips-old", CARRY_REPLACE),
    [RECORD_HOME_ADDRESS] = KIND(STORE_META, "home-address"),
    [RECORD_HOT_DEVICE] = CARRIED(STORE_META, "hot", CARRY_REPLACE),
    [RECORD_RULES] = KIND(STORE_META, "rules"),
    [RECORD_SECRET] = KIND(STORE_META, "secret-hash"),
    [RECORD_RULES_SPARE] = KIND(STORE_WORKERS, "\7"),
    [RECORD_TAKEN] = CARRIED(STORE_META, "taken", CARRY_MERGE),
    [RECORD_MINED_HERE] = CARRIED(STORE_META, "mined_here", CARRY_ADD),
    [RECORD_WORK_ADDED] = CARRIED(STORE_META, "work_added", CARRY_MERGE),
    [RECORD_EARLIER_WORK] = CARRIED(STORE_META, "earlier_work", CARRY_MERGE),
    [RECORD_EARLIER_FIND] = CARRIED(STORE_META, "earlier_find", CARRY_MERGE),
    [RECORD_EARLIER_BLOCK] = CARRIED(STORE_META, "earlier_block", CARRY_MERGE),
    [RECORD_EARLIER_GAPS] = CARRIED(STORE_META, "earlier_gaps", CARRY_MERGE),
    [RECORD_EARLIER_SPARE] = CARRIED(STORE_WORKERS, "\5", CARRY_MERGE),
    [RECORD_NOTIFY_SECRET] = CARRIED(STORE_META, "notify-key", CARRY_REPLACE),
    [RECORD_NOTIFY_STATE] = CARRIED(STORE_META, "notify-state", CARRY_RESET),
    [RECORD_NOTIFY_WATCH] = CARRIED(STORE_META, "notify-watch", CARRY_REPLACE),
    [RECORD_NOTIFY_FAILURES] = CARRIED(STORE_META, "notify-failures", CARRY_REPLACE),
    [RECORD_NOTIFY_RECEIVER] = CARRIED(STORE_META, "notify-to", CARRY_REPLACE),
    [RECORD_NOTIFY_ROSTER] = CARRIED(STORE_META, "notify-roster", CARRY_REPLACE),
    [RECORD_NOTIFY_OUTBOX] = CARRIED(STORE_META, "notify-out", CARRY_REPLACE),
    [RECORD_NOTIFY_HISTORY] = CARRIED(STORE_META, "notified", CARRY_REPLACE),
    [RECORD_NOTIFY_PAID] = CARRIED(STORE_META, "notify-paid", CARRY_REPLACE),
    [RECORD_NOTIFY_FOUND] = CARRIED(STORE_META, "notify-found", CARRY_REPLACE),
    [RECORD_RESTORED] = KIND(STORE_META, "restored"),
    [RECORD_FORGOTTEN] = CARRIED(STORE_META, "forgotten", CARRY_ADD),
    [RECORD_EFFICIENCY] = KIND(STORE_META, "efficiency"),
    [RECORD_CREDIT_WATCH] = KIND(STORE_META, "own-credit"),
    [RECORD_DAMAGE] = KIND(STORE_META, STORE_DAMAGE_KEY),
    [RECORD_REPAIRED] = CARRIED(STORE_META, "repaired", CARRY_REPLACE),
};

enum record_carry record_carry(enum record_kind kind)
{
    return kinds[kind].carry;
}

struct bytes_view record_prefix(enum record_kind kind)
{
    return (struct bytes_view){(const uint8_t *)kinds[kind].prefix, kinds[kind].prefix_size};
}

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
    store->payment_changes_count += kind >= RECORD_PAYMENT && kind <= RECORD_UNPAIRED;
    return store_put(store, kinds[kind].table, whole.bytes, whole.size, value.data, value.size);
}

uint64_t record_remove(struct store *store, enum record_kind kind, struct bytes_view key)
{
    struct whole_key whole = whole_key(kind, key);
    store->payment_changes_count += kind >= RECORD_PAYMENT && kind <= RECORD_UNPAIRED;
    return store_remove(store, kinds[kind].table, whole.bytes, whole.size);
}

enum found record_get(struct store *store, enum record_kind kind, struct bytes_view key,
                      struct buffer *out)
{
    struct whole_key whole = whole_key(kind, key);
    return store_get(store, kinds[kind].table, whole.bytes, whole.size, out);
}

static bool visit(void *context, const void *key, size_t key_size, const void *value,
                  size_t value_size)
{
    const struct record_walk *walk = context;
    size_t skipped = kinds[walk->kind].prefix_size;
    const struct bytes_view remainder = {(const uint8_t *)key + skipped, key_size - skipped};
    return walk->visitor(walk->context, remainder, (struct bytes_view){value, value_size});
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
    return store_each(store, &range);
}

static bool stop_walk(void *, struct bytes_view, struct bytes_view)
{
    return false;
}

enum found record_any(struct store *store, enum record_kind kind, struct bytes_view prefix)
{
    return record_each(store,
                       &(struct record_walk){
                           .kind = kind, .prefix = prefix, .count_max = 1, .visitor = stop_walk});
}
