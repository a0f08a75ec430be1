#include "node/books/miners/work_table.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/collections/sorted.h"

void work_table_init(struct work_table *table, const struct env *env)
{
    *table = (struct work_table){.addresses = map_new_of_numbered(env)};
    TAILQ_INIT(&table->all);
    TAILQ_INIT(&table->unlisted);
}

void work_table_clear(struct work_table *table)
{
    for (size_t i = map_count(table->addresses); i > 0; i--)
        work_table_remove(table, table->sorted[i - 1]);
    free(table->sorted);
    map_free(table->addresses);
}

static uint64_t key_of(const struct work_table *table, const struct script *payout)
{
    return map_number_of(table->addresses, payout->bytes, payout->size);
}

struct work_address *work_table_find_address(const struct work_table *table,
                                             const struct script *payout)
{
    return map_find_number(table->addresses, key_of(table, payout));
}

static bool is_address_before(const void *address, const void *payout)
{
    return script_compare(&(*(struct work_address *const *)address)->payout, payout) < 0;
}

size_t work_table_seek(const struct work_table *table, const struct script *payout)
{
    return sorted_index(payout, table->sorted, map_count(table->addresses),
                        sizeof(struct work_address *), is_address_before);
}

struct work_address *work_table_get_address(struct work_table *table, const struct script *payout)
{
    struct work_address *address = work_table_find_address(table, payout);
    if (address != nullptr)
        return address;
    address = memory_new(1, sizeof(*address));
    address->key = key_of(table, payout);
    address->payout = *payout;
    for (size_t i = 0; i < OPEN_DAYS; i++)
        address->days[i].number = -1;
    const size_t count = map_count(table->addresses), at = work_table_seek(table, payout);
    table->sorted =
        memory_grow(table->sorted, count, &table->sorted_capacity, sizeof(struct work_address *));
    memmove(table->sorted + at + 1, table->sorted + at,
            (count - at) * sizeof(struct work_address *));
    table->sorted[at] = address;
    map_set_number(table->addresses, address->key, address);
    TAILQ_INSERT_TAIL(&table->all, address, in_all);
    TAILQ_INSERT_TAIL(&table->unlisted, address, in_unlisted);
    table->unlisted_count++;
    return address;
}

static void leave_unlisted(struct work_table *table, struct work_address *address)
{
    if (address->group != nullptr)
        return;
    TAILQ_REMOVE(&table->unlisted, address, in_unlisted);
    table->unlisted_count--;
}

void work_table_set_group(struct work_table *table, struct work_address *address,
                          struct payout_group *group)
{
    leave_unlisted(table, address);
    address->group = group;
    if (group != nullptr)
        return;
    TAILQ_INSERT_TAIL(&table->unlisted, address, in_unlisted);
    table->unlisted_count++;
}

static bool is_up_to(const void *entry, const void *name)
{
    return strncmp((*(struct work_entry *const *)entry)->name, name, LIMIT_WORKER_NAME) <= 0;
}

struct work_entry *work_address_find(const struct work_address *address, const char *name)
{
    size_t after = work_address_seek(address, name);
    struct work_entry *entry = after == 0 ? nullptr : address->entries[after - 1];
    return entry != nullptr && strncmp(entry->name, name, LIMIT_WORKER_NAME) == 0 ? entry : nullptr;
}

struct work_entry *work_address_get(struct work_address *address, const char *name)
{
    struct work_entry *entry = work_address_find(address, name);
    if (entry != nullptr)
        return entry;
    size_t name_size = strnlen(name, LIMIT_WORKER_NAME);
    size_t size = offsetof(struct work_entry, name) + name_size + 1;
    entry = memory_new(1, size > sizeof(*entry) ? size : sizeof(*entry));
    entry->address = address;
    entry->named_day = UINT16_MAX;
    memcpy(entry->name, name, name_size);
    address->entries = memory_grow(address->entries, address->count, &address->capacity,
                                   sizeof(struct work_entry *));
    size_t at = work_address_seek(address, name);
    memmove(address->entries + at + 1, address->entries + at,
            (address->count++ - at) * sizeof(struct work_entry *));
    address->entries[at] = entry;
    return entry;
}

static void entry_free(struct work_entry *entry)
{
    free(entry->periods);
    free(entry);
}

// A name of today stays, so that it counts once against the limits of the day.
static bool is_used(const struct work_table *table, const struct work_entry *entry)
{
    return entry->worker != nullptr || entry->named_day == table->names.day ||
           entry->day_work[0] > 0 || entry->day_work[1] > 0 || !work_sum_is_empty(&entry->unlogged);
}

void work_table_tidy(const struct work_table *table, struct work_address *address, size_t first,
                     size_t end)
{
    size_t kept = first;
    for (size_t i = first; i < end; i++) {
        if (is_used(table, address->entries[i]))
            address->entries[kept++] = address->entries[i];
        else
            entry_free(address->entries[i]);
    }
    if (kept == end)
        return;
    memmove(address->entries + kept, address->entries + end,
            (address->count - end) * sizeof(struct work_entry *));
    kept += address->count - end;
    address->count = kept;
    if (kept >= address->capacity / 4)
        return;
    address->capacity = kept + 1;
    address->entries = memory_resize(address->entries, kept + 1, sizeof(struct work_entry *));
}

void work_table_remove(struct work_table *table, struct work_address *address)
{
    for (size_t i = 0; i < WALKS_COUNT; i++) {
        if (table->cursors[i].address == address)
            table_cursor_move(&table->cursors[i], address->count);
    }
    for (size_t i = 0; i < address->count; i++)
        entry_free(address->entries[i]);
    leave_unlisted(table, address);
    TAILQ_REMOVE(&table->all, address, in_all);
    const size_t at = work_table_seek(table, &address->payout);
    map_remove_number(table->addresses, address->key);
    memmove(table->sorted + at, table->sorted + at + 1,
            (map_count(table->addresses) - at) * sizeof(struct work_address *));
    free(address->periods);
    free(address->entries);
    free(address);
}

size_t work_address_seek(const struct work_address *address, const char *after)
{
    if (after == nullptr)
        return 0;
    return sorted_index(after, address->entries, address->count, sizeof(struct work_entry *),
                        is_up_to);
}

size_t table_cursor_index(const struct table_cursor *cursor)
{
    return work_address_seek(cursor->address, cursor->has_name ? cursor->name : nullptr);
}

void table_cursor_move(struct table_cursor *cursor, size_t count)
{
    if (count == cursor->address->count) {
        *cursor = (struct table_cursor){.address = TAILQ_NEXT(cursor->address, in_all)};
    } else if (count > 0) {
        const char *name = cursor->address->entries[count - 1]->name;
        memcpy(cursor->name, name, strlen(name) + 1);
        cursor->has_name = true;
    }
}
