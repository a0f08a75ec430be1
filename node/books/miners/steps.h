// The shares in numbered steps of time, for the part of a chart that is in memory. Each worker has
// such a list, so it is packed: a step with shares takes about seven bytes, and an empty step takes
// none. No I/O.
#ifndef SHOAL_NODE_BOOKS_MINERS_STEPS_H
#define SHOAL_NODE_BOOKS_MINERS_STEPS_H

#include "node/base/encoding/codec.h"

struct bucket {
    double work; // in shares of difficulty 1
    size_t accepted, rejected;
};
void bucket_add(struct bucket *sum, struct bucket more);
void bucket_fields(struct codec *codec, struct bucket *bucket);

// nullptr is an empty list; release it with free().
struct steps;
void steps_add(struct steps **list, uint32_t number, struct bucket more);
// A new list with the steps from `first` to `last`.
struct steps *steps_copy(const struct steps *list, uint32_t first, uint32_t last);
// Keeps only the steps from `first` to `last`.
void steps_keep(struct steps **list, uint32_t first, uint32_t last);
// Adds `count` steps, starting at `first`, to the buckets.
void steps_read(const struct steps *list, int64_t first, struct bucket *buckets, int64_t count);

// A walk from the newest step to the oldest. The list must not change meanwhile.
struct steps_walk {
    struct codec codec;
    uint32_t number;
    struct bucket bucket;
};
struct steps_walk steps_walk(const struct steps *list);
// Sets number and bucket. False at the end.
bool steps_next(struct steps_walk *walk);

#endif
