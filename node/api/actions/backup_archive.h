// A backup as a tar file (POSIX ustar), made piece by piece while it is downloaded. It unpacks to a
// folder for `shoal restore`. Tar needs the size of each file in advance, so each part of the store
// (store_copy_next) becomes a file of its own; the restore joins them.
#ifndef SHOAL_NODE_API_ACTIONS_BACKUP_ARCHIVE_H
#define SHOAL_NODE_API_ACTIONS_BACKUP_ARCHIVE_H

#include "node/base/time.h"
#include "node/config/config.h"
#include "sharechain/pool/pool.h"
#include "sharechain/store/copy.h"

#define BACKUP_ARCHIVE_FOLDER    "shoal-backup"
#define BACKUP_ARCHIVE_PIECE_MAX (32u << 20) // most pieces have one or two megabytes

#define TAR_BLOCK_SIZE 512
#define TAR_NAME_MAX   100

struct tar_header {
    char name[TAR_NAME_MAX], mode[8], user[8], group[8], size[12], time[12], checksum[8];
    char type, link[100], magic[6], version[2], owners_and_device[80], prefix[155], unused[12];
};
static_assert(sizeof(struct tar_header) == TAR_BLOCK_SIZE, "a header is one block");

// The value for the field `checksum`.
unsigned backup_archive_checksum(const struct tar_header *header);

struct backup_archive;

// Copies what it needs of its arguments.
struct backup_archive *backup_archive_new(const struct config *config, const struct pool *pool,
                                          struct wall_time now);
void backup_archive_free(struct backup_archive *archive); // accepts nullptr
// Appends the next piece. Blocks on the disk; any thread may call this, one at a time.
enum store_copy_part backup_archive_next(struct backup_archive *archive, struct store_copy *copy,
                                         struct buffer *out);

#endif
