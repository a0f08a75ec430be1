#include "node/books/miners/work_table.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/sorted.h"

#define UNSORTED_MAX 256 // entries of an address; 100,000 would take a long turn to sort

void work_table_init(struct work_table *table, const struct env *env)
{
    *table = (struct work_table){.addresses = map_new_of_numbered(env)};
    table->entries = map_new_of_numbered(env);
    TAILQ_INIT(&table->all);
    TAILQ_INIT(&table->unlisted);
}

void work_table_clear(struct work_table *table)
{
    for (struct work_address *next = TAILQ_FIRST(&table->all); next != NULL;) {
        struct work_address *address = next;
        next = TAILQ_NEXT(address, in_all);
        work_table_remove(table, address);
    }
    map_free(table->addresses);
    map_free(table->entries);
}

static uint64_t key_of(const struct work_table *table, const struct script *payout,
                       const char *name)
{
    const struct stored_key key = stored_key_of(payout, name);
    return map_number_of(table->entries, key.bytes, key.size);
}

struct work_address *work_table_find_address(const struct work_table *table,
                                             const struct script *payout)
{
    return map_find_number(table->addresses, key_of(table, payout, ""));
}

struct work_address *work_table_get_address(struct work_table *table, const struct script *payout)
{
    struct work_address *address = work_table_find_address(table, payout);
    if (address != NULL)
        return address;
    address = memory_new(1, sizeof(*address));
    address->key = key_of(table, payout, "");
    address->payout = *payout;
    for (size_t i = 0; i < OPEN_DAYS; i++)
        address->days[i].number = -1;
    map_set_number(table->addresses, address->key, address);
    TAILQ_INSERT_TAIL(&table->all, address, in_all);
    TAILQ_INSERT_TAIL(&table->unlisted, address, in_unlisted);
    table->unlisted_count++;
    return address;
}

static void leave_unlisted(struct work_table *table, struct work_address *address)
{
    if (address->group != NULL)
        return;
    TAILQ_REMOVE(&table->unlisted, address, in_unlisted);
    table->unlisted_count--;
}

void work_table_set_group(struct work_table *table, struct work_address *address,
                          struct payout_group *group)
{
    leave_unlisted(table, address);
    address->group = group;
    if (group != NULL)
        return;
    TAILQ_INSERT_TAIL(&table->unlisted, address, in_unlisted);
    table->unlisted_count++;
}

static int compare_entries(const void *a, const void *b)
{
    return strcmp((*(struct work_entry *const *)a)->name, (*(struct work_entry *const *)b)->name);
}

static bool is_up_to(const void *entry, const void *name)
{
    return strcmp((*(struct work_entry *const *)entry)->name, name) <= 0;
}

// Sorts the new entries, and merges them into the others from the end.
static void sort_entries(struct work_address *address)
{
    const size_t size = sizeof(struct work_entry *);
    struct work_entry **entries = address->entries;
    size_t left = address->sorted_count, count = address->count - left;
    if (count == 0)
        return;
    struct work_entry **added = memory_copy(entries + left, count * size);
    qsort(added, count, size, compare_entries);
    for (; count > 0; count--) {
        size_t at = sorted_index(added[count - 1]->name, entries, left, size, is_up_to);
        memmove(entries + at + count, entries + at, (left - at) * size);
        entries[at + count - 1] = added[count - 1];
        left = at;
    }
    free(added);
    address->sorted_count = address->count;
}

struct work_entry *work_table_find(const struct work_table *table, const struct script *payout,
                                   const char *name)
{
    return map_find_number(table->entries, key_of(table, payout, name));
}

struct work_entry *work_table_get(struct work_table *table, struct work_address *address,
                                  const char *name)
{
    uint64_t key = key_of(table, &address->payout, name);
    struct work_entry *entry = map_find_number(table->entries, key);
    if (entry != NULL)
        return entry;
    size_t name_size = strnlen(name, LIMIT_WORKER_NAME);
    size_t size = offsetof(struct work_entry, name) + name_size + 1;
    entry = memory_new(1, size > sizeof(*entry) ? size : sizeof(*entry));
    entry->key = key;
    entry->address = address;
    entry->named_day = UINT16_MAX;
    memcpy(entry->name, name, name_size);
    map_set_number(table->entries, key, entry);
    address->entries = memory_grow(address->entries, address->count, &address->capacity,
                                   sizeof(struct work_entry *));
    address->entries[address->count++] = entry;
    if (address->count - address->sorted_count == UNSORTED_MAX)
        sort_entries(address);
    return entry;
}

static void entry_free(struct work_table *table, struct work_entry *entry)
{
    map_remove_number(table->entries, entry->key);
    free(entry->periods);
    free(entry);
}

// A name of today stays, so that it counts once against the limits of the day.
static bool is_used(const struct work_table *table, const struct work_entry *entry)
{
    return entry->worker != NULL || entry->named_day == table->names.day ||
           entry->day_work[0] > 0 || entry->day_work[1] > 0 || !work_sum_is_empty(&entry->unlogged);
}

void work_table_tidy(struct work_table *table, struct work_address *address)
{
    size_t kept = 0;
    sort_entries(address);
    for (size_t i = 0; i < address->count; i++) {
        if (is_used(table, address->entries[i]))
            address->entries[kept++] = address->entries[i];
        else
            entry_free(table, address->entries[i]);
    }
    address->count = address->sorted_count = kept;
    address->released_count = 0;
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
        entry_free(table, address->entries[i]);
    leave_unlisted(table, address);
    TAILQ_REMOVE(&table->all, address, in_all);
    map_remove_number(table->addresses, address->key);
    free(address->entries);
    free(address);
}

size_t work_address_seek(struct work_address *address, const char *after)
{
    sort_entries(address);
    if (after == NULL)
        return 0;
    return sorted_index(after, address->entries, address->count, sizeof(struct work_entry *),
                        is_up_to);
}

size_t table_cursor_index(const struct table_cursor *cursor)
{
    return work_address_seek(cursor->address, cursor->has_name ? cursor->name : NULL);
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
