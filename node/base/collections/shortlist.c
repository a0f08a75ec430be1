#include "node/base/collections/shortlist.h"
#include <stdlib.h>
#include "node/base/memory.h"

static bool is_before(const struct shortlist_entry *a, const struct shortlist_entry *b)
{
    return a->key < b->key || (!(a->key > b->key) && a->id < b->id);
}

static void replace_top(struct shortlist_entry *heap, size_t count, struct shortlist_entry entry)
{
    size_t at = 0;
    for (size_t child; (child = 2 * at + 1) < count; at = child) {
        if (child + 1 < count && is_before(&heap[child], &heap[child + 1]))
            child++;
        if (!is_before(&entry, &heap[child]))
            break;
        heap[at] = heap[child];
    }
    heap[at] = entry;
}

size_t shortlist_offer(struct shortlist *list, size_t most, double key, uint64_t id)
{
    struct shortlist_entry entry = {key, id, list->count};
    if (list->count == most) {
        if (most == 0 || !is_before(&entry, &list->entries[0]))
            return SHORTLIST_OUT;
        entry.slot = list->entries[0].slot;
        replace_top(list->entries, most, entry);
        return entry.slot;
    }
    list->entries = memory_grow(list->entries, list->count, &list->capacity, sizeof(entry));
    size_t at = list->count++;
    for (; at > 0 && is_before(&list->entries[(at - 1) / 2], &entry); at = (at - 1) / 2)
        list->entries[at] = list->entries[(at - 1) / 2];
    list->entries[at] = entry;
    return entry.slot;
}

void shortlist_sort_from(struct shortlist *list, size_t begin)
{
    for (size_t left = list->count; left > begin; left--) {
        const struct shortlist_entry last = list->entries[0];
        replace_top(list->entries, left - 1, list->entries[left - 1]);
        list->entries[left - 1] = last;
    }
}

void shortlist_clear(struct shortlist *list)
{
    free(list->entries);
    *list = (struct shortlist){.entries = nullptr};
}
