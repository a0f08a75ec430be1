// Prepares the store of a restore, and gives each store of the data directory its place.
#ifndef SHOAL_NODE_API_BACKUP_STORES_H
#define SHOAL_NODE_API_BACKUP_STORES_H

#include "node/api/backup/plan.h"
#include "node/api/backup/replacement.h"

// Adds the store of the backup `from` to the replacement, with the records that stay
// (records.h). It becomes the store in use, or that of an earlier pool. No store is deleted.
bool backup_stores_stage(const char *from, const struct backup_document *document,
                         const struct backup_plan *plan, struct replacement *replacement,
                         struct error *error);

#endif
