// The kinds of real devices that a story draws: a model for the rig, and the limits that the manual
// lists. With closed firmware the two can differ, and a node can act only on the listed limits.
#ifndef SHOAL_TESTS_WORLD_SEARCH_KINDS_H
#define SHOAL_TESTS_WORLD_SEARCH_KINDS_H

#include <stddef.h>

struct device_kind {
    const char *model;
    // devices.md, "Device limits". 0: the coinbase of a story stays below any limit that it lists.
    size_t listed_coinbase_max;
    size_t listed_extranonce2_min;
    bool is_closed; // its true coinbase limit is unknown, so a story draws one
    bool has_v2;
    const char *firmware[4]; // the models of its versions whose way of changing pools is known
};

extern const struct device_kind device_kinds[];
extern const size_t device_kinds_count;

#endif
