// The folder of a backup: `shoal backup` writes it, `shoal restore` reads it. It has the files of a
// data directory and BACKUP_DOCUMENT, which is written last: without it, the backup is incomplete.
#ifndef SHOAL_NODE_CLI_COMMAND_BACKUP_FOLDER_H
#define SHOAL_NODE_CLI_COMMAND_BACKUP_FOLDER_H

#include <stdbool.h>
#include "node/base/bytes.h"

#define BACKUP_DOCUMENT   "backup.json"
#define BACKUP_POOL       "pool" // the pool file
#define BACKUP_ERROR_SIZE 640
#define BACKUP_PATH_SIZE  2048

// If root runs the command, uses the rights of the folder's owner from now on: files get that
// owner, and links lead only where the owner may go.
void backup_use_rights_of(const char *folder);
void backup_use_own_rights(void);

// FOLDER/NAME
void backup_path(const char *folder, const char *name, char out[BACKUP_PATH_SIZE]);
// Appends a file of the folder. False with an error.
bool backup_read(const char *folder, const char *name, struct buffer *out,
                 char error[BACKUP_ERROR_SIZE]);
// Writes a file that only the folder's owner can read. False with an error.
bool backup_write(const char *folder, const char *name, const struct buffer *text,
                  char error[BACKUP_ERROR_SIZE]);
// Copies keys, accounts and all other small files from one folder to the other, except
// configuration, pool file and BACKUP_DOCUMENT. False with an error.
bool backup_copy_files(const char *from, const char *to, char error[BACKUP_ERROR_SIZE]);
// Removes all files of the folder and of its subfolders, and the subfolders.
void backup_remove_files(const char *folder);
bool backup_is_empty(const char *folder);

#endif
