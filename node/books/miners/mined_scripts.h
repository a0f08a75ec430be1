// The scripts that have done work for the pool's coin at this node. They are loaded from the
// work records at the start, so they include those of earlier pools and those that the
// book of miners has dropped. They stay in memory, because a login cannot wait for the disk.
//
// RECORD_MINED_HERE cannot be used instead. It names no coin, so it also has the scripts of an
// earlier pool of Bitcoin, which are exactly the ones that Litecoin must refuse.
#ifndef SHOAL_NODE_BOOKS_MINERS_MINED_SCRIPTS_H
#define SHOAL_NODE_BOOKS_MINERS_MINED_SCRIPTS_H

#include "node/coin/script.h"
#include "sharechain/store/store.h"

#define MINED_PREFIX_SIZE 11 // eight of these bytes are of the hash or key in any kind of script

// One prefix for each script and day. The list needs no limit of its own: guests can add 2,048
// records a day (work_days.c), which take 25 MB here after three years.
struct mined_scripts {
    uint8_t (*items)[MINED_PREFIX_SIZE]; // sorted
    size_t count, capacity;
};

// Fills a zeroed list. Call it before store_end_start. False if the store cannot be read. In any
// case, the caller frees the items.
bool mined_scripts_load(struct mined_scripts *scripts, struct store *store);
bool mined_scripts_has(const struct mined_scripts *scripts, const struct script *script);

#endif
