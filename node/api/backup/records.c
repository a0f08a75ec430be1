#include "node/api/backup/records.h"
#include <string.h>
#include "node/base/secret.h"
#include "node/books/repair.h"
#include "node/io/data_store.h"

#define SMALL_SIZE_MAX 64

static const enum record_side sides[RECORD_KINDS_COUNT] = {
    [RECORD_POOL] = SIDE_BACKUP,
    [RECORD_POOL_SPARE] = SIDE_BACKUP,
    [RECORD_ROOT] = SIDE_BACKUP,
    [RECORD_OTHER_CHAIN] = SIDE_BACKUP,
    [RECORD_SHARE] = SIDE_BACKUP,
    [RECORD_BODY] = SIDE_BACKUP,
    [RECORD_SKELETON] = SIDE_BACKUP,
    [RECORD_OLD_LINK] = SIDE_BACKUP,
    [RECORD_PROOF] = SIDE_BACKUP,
    [RECORD_HEADER] = SIDE_BACKUP,
    [RECORD_HEADER_INDEX] = SIDE_BACKUP,
    [RECORD_NETWORK] = SIDE_BACKUP,
    [RECORD_CONTACT] = SIDE_BACKUP,
    [RECORD_FIRST_NODE] = SIDE_BACKUP,
    [RECORD_RENEWED] = SIDE_BACKUP,
    [RECORD_RULE_WARNING] = SIDE_BACKUP,
    [RECORD_WORK_SALT] = SIDE_BACKUP,
    [RECORD_PEER_BAN] = SIDE_OWNER,
    [RECORD_MINER_BAN] = SIDE_OWNER,
    [RECORD_UPSTREAM_ROOM] = SIDE_BACKUP,
    [RECORD_FIRST_PAYEE] = SIDE_OWNER,
    [RECORD_EARLIER_PAYEE] = SIDE_OWNER,
    [RECORD_ADDRESS] = SIDE_BACKUP,
    [RECORD_AUX_ONLY] = SIDE_BACKUP,
    [RECORD_WORKER_FIGURES] = SIDE_BACKUP,
    [RECORD_WORKER_CHART] = SIDE_BACKUP,
    [RECORD_WORKER_HISTORY] = SIDE_BACKUP,
    [RECORD_WORK_LOG] = SIDE_BACKUP,
    [RECORD_WORK_DAY] = SIDE_BACKUP,
    [RECORD_WORK_REMAINDER] = SIDE_BACKUP,
    [RECORD_WORK_RESTORED] = SIDE_BACKUP,
    [RECORD_STANDINGS] = SIDE_BACKUP,
    [RECORD_CREDITED_DAY] = SIDE_BACKUP,
    [RECORD_FIND] = SIDE_BACKUP,
    [RECORD_BLOCK] = SIDE_BACKUP,
    [RECORD_AUX_BLOCK] = SIDE_BACKUP,
    [RECORD_SCAN] = SIDE_BACKUP,
    [RECORD_GAPS] = SIDE_BACKUP,
    [RECORD_PAYMENT] = SIDE_BACKUP,
    [RECORD_PAIR] = SIDE_BACKUP,
    [RECORD_REVERSE_PAIR] = SIDE_BACKUP,
    [RECORD_FOREIGN_PAIR] = SIDE_BACKUP,
    [RECORD_REVERSE_FOREIGN] = SIDE_BACKUP,
    [RECORD_WAITING_PAIR] = SIDE_BACKUP,
    [RECORD_PAIR_CHOICE] = SIDE_OWNER,
    [RECORD_AUX_LOGIN] = SIDE_BACKUP,
    [RECORD_UNPAIRED] = SIDE_BACKUP,
    [RECORD_COINBASE] = SIDE_BACKUP,
    [RECORD_COINBASE_SEARCH] = SIDE_BACKUP,
    [RECORD_UNREAD] = SIDE_BACKUP,
    [RECORD_LOSS] = SIDE_BACKUP,
    [RECORD_BREAKDOWN] = SIDE_BACKUP,
    [RECORD_HANDED] = SIDE_BACKUP,
    [RECORD_BARRED] = SIDE_BACKUP,
    [RECORD_FIRSTS] = SIDE_BACKUP,
    [RECORD_OLD_TIPS] = SIDE_BACKUP,
    [RECORD_HOME_ADDRESS] = SIDE_BACKUP,
    [RECORD_HOT_DEVICE] = SIDE_BACKUP,
    [RECORD_RULES] = SIDE_BACKUP,
    [RECORD_RULES_SPARE] = SIDE_BACKUP,
    [RECORD_SECRET] = SIDE_BACKUP,
    [RECORD_TAKEN] = SIDE_BACKUP,
    [RECORD_MINED_HERE] = SIDE_BACKUP,
    [RECORD_WORK_ADDED] = SIDE_BACKUP,
    [RECORD_EARLIER_WORK] = SIDE_BACKUP,
    [RECORD_EARLIER_FIND] = SIDE_BACKUP,
    [RECORD_EARLIER_BLOCK] = SIDE_BACKUP,
    [RECORD_EARLIER_GAPS] = SIDE_BACKUP,
    [RECORD_EARLIER_SPARE] = SIDE_BACKUP,
    [RECORD_NOTIFY_SECRET] = SIDE_OWNER,
    [RECORD_NOTIFY_STATE] = SIDE_NEWS,
    [RECORD_NOTIFY_WATCH] = SIDE_NEWS,
    [RECORD_NOTIFY_FOUND] = SIDE_NEWS,
    [RECORD_NOTIFY_FAILURES] = SIDE_NEWS,
    [RECORD_NOTIFY_RECEIVER] = SIDE_OWNER,
    [RECORD_NOTIFY_ROSTER] = SIDE_NEWS,
    [RECORD_NOTIFY_OUTBOX] = SIDE_NEWS,
    [RECORD_NOTIFY_HISTORY] = SIDE_NEWS,
    [RECORD_NOTIFY_PAID] = SIDE_NEWS,
    [RECORD_RESTORED] = SIDE_BACKUP,
    [RECORD_FORGOTTEN] = SIDE_BACKUP,
    [RECORD_EFFICIENCY] = SIDE_BACKUP,
    [RECORD_CREDIT_WATCH] = SIDE_NEWS, // each rest is reported, so this side has the latest one
    [RECORD_DAMAGE] = SIDE_BACKUP,
    [RECORD_REPAIRED] = SIDE_BACKUP,
};

enum record_side backup_record_side(enum record_kind kind)
{
    return sides[kind];
}

static bool collect_key(void *keys, struct bytes_view key, struct bytes_view)
{
    write_u8(keys, (uint8_t)key.size);
    write_bytes(keys, key.data, key.size);
    return true;
}

struct copying {
    struct store *to;
    enum record_kind kind;
};

static bool copy_record(void *context, struct bytes_view key, struct bytes_view value)
{
    const struct copying *copying = context;
    record_put(copying->to, copying->kind, key, value);
    return true;
}

static bool replace_kind(struct store *to, struct store *from, enum record_kind kind)
{
    struct buffer keys = buffer_init(SIZE_MAX); // a store cannot be changed during its walk
    struct record_walk walk = {.kind = kind, .visitor = collect_key, .context = &keys};
    bool is_read = record_each(to, &walk) != FOUND_LATER;
    struct reader reader = reader_init(keys.data, keys.size);
    while (!reader_is_done(&reader)) {
        struct bytes_view key = {.size = read_u8(&reader)};
        key.data = read_view(&reader, key.size);
        record_remove(to, kind, key);
    }
    buffer_clear(&keys);
    walk.visitor = copy_record;
    walk.context = &(struct copying){to, kind};
    return is_read && record_each(from, &walk) != FOUND_LATER;
}

// Records that follow the node into each pool are newest in its present store.
static struct store *source_of(const struct node_stores *node, enum record_kind kind)
{
    enum record_carry carry = record_carry(kind);
    return carry == CARRY_NONE || carry == CARRY_RESET ? node->twin : node->present;
}

// The first start creates the key of the notifications, and each change of pool takes it along. So
// a store with another key was begun anew, after the loss of the first one.
static bool is_begun_anew(struct store *store, struct store *other)
{
    struct buffer key = BUFFER_ON_STACK(SMALL_SIZE_MAX), known = BUFFER_ON_STACK(SMALL_SIZE_MAX);
    return record_get(store, RECORD_NOTIFY_SECRET, RECORD_NO_KEY, &key) != FOUND_LATER &&
           record_get(other, RECORD_NOTIFY_SECRET, RECORD_NO_KEY, &known) == FOUND_YES &&
           (key.size != known.size || memcmp(key.data, known.data, key.size) != 0);
}

static bool note_damage(void *has_lost, struct bytes_view key, struct bytes_view)
{
    *(bool *)has_lost |= key.size == 1 && (key.data[0] & 1u << STORE_META) != 0;
    return true;
}

// An empty list counts, unless the store may have lost it. The owner's records are in STORE_META.
static bool may_have_lost(struct store *store, struct store *other)
{
    bool has_lost = false;
    const struct record_walk walk = {
        .kind = RECORD_DAMAGE, .visitor = note_damage, .context = &has_lost};
    return record_each(store, &walk) == FOUND_LATER || has_lost ||
           repair_last_loss_s(store) > repair_last_loss_s(other) || is_begun_anew(store, other);
}

static bool keep_owners(const struct backup_plan *plan, const struct node_stores *node,
                        struct store *restored)
{
    bool is_of_node = backup_plan_node_counts(plan);
    if (node->present == nullptr || (!is_of_node && plan->take != TAKE_NEWER))
        return true;
    bool has_lost = is_of_node ? may_have_lost(node->present, restored)
                               : may_have_lost(restored, node->present);
    // The receivers of the lost store know only its key.
    bool has_lost_receivers =
        has_lost && record_any(node->present, RECORD_NOTIFY_RECEIVER, RECORD_NO_KEY) != FOUND_YES;
    for (enum record_kind kind = 0; kind < RECORD_KINDS_COUNT; kind++) {
        struct store *source = source_of(node, kind);
        if (sides[kind] != SIDE_OWNER || source == nullptr ||
            (kind == RECORD_NOTIFY_SECRET && has_lost_receivers))
            continue;
        bool is_missing = has_lost && record_any(is_of_node ? source : restored, kind,
                                                 RECORD_NO_KEY) != FOUND_YES;
        if (is_of_node != is_missing && !replace_kind(restored, source, kind))
            return false;
    }
    return true;
}

static bool note_number(void *number, struct bytes_view key, struct bytes_view)
{
    struct reader reader = reader_init(key.data, key.size);
    *(uint64_t *)number = read_u64_be(&reader);
    return true;
}

// Reads the number of the last notification (notify/messages/history.c).
static bool count_news(struct store *store, uint64_t *number)
{
    const struct record_walk walk = {
        .kind = RECORD_NOTIFY_HISTORY, .visitor = note_number, .context = number};
    return record_each(store, &walk) != FOUND_LATER;
}

// The owner's changes say nothing about news: after a trial of a move, the old machine goes on
// reporting, and its last backup knows more than the new machine does.
static bool keep_news(const struct node_stores *node, struct store *restored)
{
    struct store *counted = source_of(node, RECORD_NOTIFY_HISTORY);
    uint64_t sent = 0, saved = 0;
    if (counted == nullptr)
        return true;
    if (!count_news(counted, &sent) || !count_news(restored, &saved))
        return false;
    if (sent < saved)
        return true;
    for (enum record_kind kind = 0; kind < RECORD_KINDS_COUNT; kind++) {
        struct store *source = source_of(node, kind);
        if (sides[kind] == SIDE_NEWS && source != nullptr && !replace_kind(restored, source, kind))
            return false;
    }
    if (!node->is_unstarted ||
        record_any(counted, RECORD_RESTORED, DATA_STORE_OWN_NEWS) == FOUND_YES)
        record_put(restored, RECORD_RESTORED, DATA_STORE_OWN_NEWS, RECORD_NO_KEY);
    return true;
}

bool backup_records_keep(const struct backup_plan *plan, const struct node_stores *node,
                         struct store *restored)
{
    // The backup may have been made between a restore and the next start.
    record_remove(restored, RECORD_RESTORED, DATA_STORE_OWN_NEWS);
    return keep_owners(plan, node, restored) && keep_news(node, restored);
}
