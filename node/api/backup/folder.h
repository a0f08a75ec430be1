// Reads and writes the files of a backup and of a data directory.
#ifndef SHOAL_NODE_API_BACKUP_FOLDER_H
#define SHOAL_NODE_API_BACKUP_FOLDER_H

#include "node/api/actions/backup_files.h"
#include "node/base/error.h"

// If root runs the command, uses the rights of the folder's owner from now on: files get that
// owner, and symbolic links lead only where the owner may go. Calls do not nest.
void backup_use_rights_of(const char *folder);
void backup_use_own_rights(void);
// Like the two functions above, for one file. backup_enter writes a path to FOLDER/NAME that is
// valid until backup_leave. Pass its return value to backup_leave.
int backup_enter(const char *folder, const char *name, char out[BACKUP_PATH_SIZE]);
void backup_leave(int entered);

// FOLDER/NAME. Returns `out`.
const char *backup_path(const char *folder, const char *name, char out[BACKUP_PATH_SIZE]);
bool backup_has(const char *folder, const char *name);
// Writes "cannot VERB "FOLDER/NAME"" and the text of errno as the error. Returns false.
bool backup_fail(const char *verb, const char *folder, const char *name, struct error *error);

// The functions below use the rights of the folder's owner, and return false or -1 with an error.

// Adds the names of keys, accounts and all other small files, except configuration and pool file.
bool backup_list(const char *folder, struct backup_files *files, struct error *error);
// Opens a regular file for reading.
int backup_open(const char *folder, const char *name, struct error *error);
// Makes a new file that only the folder's owner can read.
int backup_create(const char *folder, const char *name, struct error *error);
// Reads the file, and sets its size and hash.
bool backup_measure(const char *folder, struct backup_file *file, struct error *error);
// Like backup_measure, and appends the content to the file `to`, which it syncs and closes.
bool backup_copy(const char *folder, struct backup_file *file, int to, struct error *error);
// Reads a small file or a part of the store (parts.h). Initialises `out` in any case; release it
// with secret_clear.
bool backup_read(const char *folder, const char *name, struct buffer *out, struct error *error);
// Writes a file that only the folder's owner can read. It appears complete or not at all.
bool backup_write(const char *folder, const char *name, const struct buffer *text,
                  struct error *error);
// Syncs the directory FOLDER/NAME to disk.
bool backup_sync(const char *folder, const char *name, struct error *error);

// Removes all files of the folder and of its subfolders, and the subfolders.
void backup_remove_files(const char *folder);
// Like backup_remove_files, and removes the folder itself.
void backup_remove_folder(const char *folder);
bool backup_is_empty(const char *path);

#endif
