// Chooses the heights for a locator, of links or of coin headers. From a locator, a peer finds a
// common ancestor that is at most twice as deep as the fork. The callers look up the ids.
#ifndef SHOAL_SHARECHAIN_RULES_LOCATOR_H
#define SHOAL_SHARECHAIN_RULES_LOCATOR_H

#include <stddef.h>
#include <stdint.h>

#define LOCATOR_HEIGHTS_MAX 64 // covers any chain

// Heights from newest to lowest: ten consecutive ones, then at doubling distances, ending with
// lowest. heights must hold max entries, at least 2. Returns their number.
size_t locator_heights(int64_t newest, int64_t lowest, int64_t *heights, size_t max);

#endif
