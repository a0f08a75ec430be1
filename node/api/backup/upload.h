// A backup that a browser sends, on its way through the data directory:
//
// 1. It is unpacked to the folder restore.upload, checked there, and fitted to this machine. A node
//    may run meanwhile; none of its files changes.
// 2. The commit renames the folder to restore.ready.
// 3. Before the next node is made, backup_upload_restore restores that folder and removes it. After
//    a crash, this step is repeated.
//
// All functions block on the disk. Any thread may call them, one at a time for each upload.
#ifndef SHOAL_NODE_API_BACKUP_UPLOAD_H
#define SHOAL_NODE_API_BACKUP_UPLOAD_H

#include "node/api/backup/settings.h"
#include "node/api/routing/route.h"

#define BACKUP_UPLOAD_GB_MAX 64

struct backup_upload;

// Copies `machine`, and uses no file yet.
struct backup_upload *backup_upload_new(const struct backup_machine *machine);
// Removes its files unless it is committed. Accepts nullptr.
void backup_upload_free(struct backup_upload *upload);

// The steps, in this order. After an error, only backup_upload_free may follow.

// False if the disk lacks room to restore a file of this size.
bool backup_upload_begin(struct backup_upload *upload, uint64_t bytes, struct error *error);
bool backup_upload_add(struct backup_upload *upload, const uint8_t *bytes, size_t size,
                       struct error *error);
// May take minutes. `note` gets sentences for the owner.
bool backup_upload_check(struct backup_upload *upload, struct error *note, struct error *error);
// Valid after the check. If it is undecided, the upload cannot be committed.
const struct backup_plan *backup_upload_plan(const struct backup_upload *upload);
// `who` has asked for the restore.
bool backup_upload_commit(struct backup_upload *upload, const struct api_identity *who,
                          struct error *error);

// True if step 3 is due.
bool backup_upload_is_ready(const char *data);
// Step 3. The upload is removed even if the restore fails; the node's files are then unchanged. The
// audit log gets the result.
bool backup_upload_restore(const char *data, struct error *error);
// Removes a committed upload, and files left by an upload whose process has ended.
void backup_upload_discard(const char *data);

#endif
