// The work of the workers of one address, sorted by name, and its form in the store: a version,
// then the name and the work of each worker, then a mark of the log (work_log.h). No I/O.
#ifndef SHOAL_NODE_BOOKS_MINERS_WORK_LIST_H
#define SHOAL_NODE_BOOKS_MINERS_WORK_LIST_H

#include "node/base/bytes.h"
#include "node/base/limits.h"

// A worker on one day, or over several.
struct worker_work {
    char name[LIMIT_WORKER_NAME + 1];
    double shares; // of difficulty 1
};

struct work_list {
    struct worker_work *items; // by name
    size_t count, capacity;
};

// The first workers of a list after a name. A page of a large site needs only a few of them.
struct work_part {
    const char *after; // nullptr: from the beginning
    size_t count_max;
};
#define WORK_WHOLE ((struct work_part){nullptr, SIZE_MAX})

void work_list_clear(struct work_list *list);
// The name must come after all names of the list.
void work_list_append(struct work_list *list, const struct worker_work *work);
// Adds the work of each worker of `more` to that of the same name.
void work_list_add(struct work_list *list, const struct work_list *more);
// As work_list_add, then clears `more`.
void work_list_take(struct work_list *list, struct work_list *more);
// Keeps only this part.
void work_list_cut(struct work_list *list, struct work_part part);

// Encodes the sum of the list and a stored value, which may be empty.
void work_list_encode(const struct work_list *list, struct bytes_view stored, uint64_t mark,
                      struct buffer *out);
// Returns 0 for a value written by an earlier release.
uint64_t work_list_decode_mark(struct bytes_view value);
// Replaces the list by the readable part of the value.
void work_list_decode(struct work_list *list, struct bytes_view value);
void work_list_decode_part(struct work_list *list, struct bytes_view value, struct work_part part);

#endif
