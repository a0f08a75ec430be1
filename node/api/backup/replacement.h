// Replaces files of a data directory, all or none, even if the disk fails or the process is killed.
//
// 1. Each new file is written beside its place, as NAME.shoal-new. The directory itself is never
//    renamed: it may be a mount point, and its store may be on another disk.
// 2. A journal lists the names, and whether each exists.
// 3. The old files become NAME.shoal-old, and the new ones take their names.
// 4. The removal of the journal commits the change. Then the old store gets a name of its own,
//    because it may have the only copy of a record, and the other old files are deleted.
//
// A journal that remains makes the next command put the old files back. All steps use the rights of
// the directory's owner. Functions return false, nullptr or -1 with an error.
#ifndef SHOAL_NODE_API_BACKUP_REPLACEMENT_H
#define SHOAL_NODE_API_BACKUP_REPLACEMENT_H

#include "node/base/error.h"
#include "node/api/backup/folder.h"

struct replacement;

// Locks store and accounts, which fails if a node runs. Borrows `data`.
struct replacement *replacement_open(const char *data, struct error *error);
const char *replacement_folder(const struct replacement *replacement); // `data`
// Returns a descriptor for the new content of a file. The caller writes, syncs and closes it.
int replacement_add(struct replacement *replacement, const char *name, struct error *error);
// Like replacement_add, for a small file.
bool replacement_write(struct replacement *replacement, const char *name, const struct buffer *text,
                       struct error *error);
bool replacement_has(const struct replacement *replacement, const char *name); // is it added?
// Like replacement_add, but takes over a synced file on the same disk.
bool replacement_adopt(struct replacement *replacement, const char *name, const char *path,
                       struct error *error);
// The commit first gives this store, if it exists, the unused name `to`. Only one store can move.
void replacement_move(struct replacement *replacement, const char *from, const char *to);
// The commit removes this file, if it exists.
void replacement_remove(struct replacement *replacement, const char *name);
bool replacement_commit(struct replacement *replacement, struct error *error);
// Deletes the files that are no longer needed, and releases the locks. Accepts nullptr.
void replacement_close(struct replacement *replacement);
// The name in `data` under which the next replacement keeps the store. Returns `out`.
const char *replacement_kept_name(const char *data, char out[BACKUP_NAME_SIZE]);

enum replacement_recovery {
    REPLACEMENT_WHOLE,  // no file has changed
    REPLACEMENT_UNDONE, // the old files are back
    REPLACEMENT_MIXED,  // with an error: the directory has old and new files, and must not be used
};
// Undoes a replacement that was interrupted between steps 2 and 4.
enum replacement_recovery replacement_recover(const char *data, struct error *error);
// Clears up after an interruption before step 2 or during step 4, unless the directory is in use.
void replacement_tidy(const char *data);

#endif
