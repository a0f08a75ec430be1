// Keeps the top N of entries that arrive one by one, in any order and over any number of loop
// turns. This finds a page of a sorted list without one long step: an offer costs one comparison,
// or O(log N) if the entry is kept.
#ifndef SHOAL_NODE_BASE_COLLECTIONS_SHORTLIST_H
#define SHOAL_NODE_BASE_COLLECTIONS_SHORTLIST_H

#include <stddef.h>
#include <stdint.h>

// A zeroed struct is empty.
struct shortlist {
    struct shortlist_entry {
        double key;  // the lowest comes first
        uint64_t id; // orders equal keys
        size_t slot;
    } *entries; // a max-heap
    size_t count, capacity;
};

#define SHORTLIST_OUT SIZE_MAX
// Keeps the entry if it is among the first `most` so far. Returns its slot, an index at which the
// caller can keep more about it: the next unused one, or that of the entry which it displaces.
// Returns SHORTLIST_OUT if the entry is not kept.
size_t shortlist_offer(struct shortlist *list, size_t most, double key, uint64_t id);
// Sorts the entries from index `begin` on. Call it once, after the last offer.
void shortlist_sort_from(struct shortlist *list, size_t begin);
void shortlist_clear(struct shortlist *list);

#endif
