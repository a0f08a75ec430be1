// The work of the workers of one address, sorted by name, and its form in the store: a version,
// then the name and the work of each worker. No I/O.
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

void work_list_clear(struct work_list *list);
// The name must come after all names of the list.
void work_list_append(struct work_list *list, const struct worker_work *work);
// Adds the work of each worker of `more` to that of the same name.
void work_list_add(struct work_list *list, const struct work_list *more);

void work_list_encode(const struct work_list *list, struct buffer *out);
// Replaces the list by the readable part of the value.
void work_list_decode(struct work_list *list, struct bytes_view value);

#endif
