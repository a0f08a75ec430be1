// The rule by which the names of workers form groups, in lists and in statements. The name of a
// group ends at the first separator after the prefix that all names have in common: "site-hall1-07"
// and "site-hall2-01" are in the groups "site-hall1" and "site-hall2".
#ifndef SHOAL_NODE_BOOKS_MINERS_WORKER_GROUP_H
#define SHOAL_NODE_BOOKS_MINERS_WORKER_GROUP_H

#include <stddef.h>

// The row of the operator's fee in a statement. It is a group of its own, and need not have the
// common prefix.
#define FEE_WORKER "(fee)"

// The size of the common prefix of two names, up to its last separator and at most `most`.
size_t worker_group_common(const char *name, const char *other, size_t most);
// The size of the group's name, without the separator. common: size of the prefix of all names.
size_t worker_group_size(const char *name, size_t common);

#endif
