// Small files that only their owner can read: keys, and accounts.json. They are read and replaced
// as a whole: a new file is written beside the old one and renamed when it is on disk. Blocks on
// the disk, so use it only for files that change rarely.
#ifndef SHOAL_NODE_IO_PRIVATE_FILE_H
#define SHOAL_NODE_IO_PRIVATE_FILE_H

#include <stddef.h>
#include "node/base/bytes.h"
#include "node/base/error.h"
#include "node/base/telemetry/log.h"

#define PRIVATE_FILE_PATH_SIZE 2048

enum private_file {
    PRIVATE_FILE_READ,
    PRIVATE_FILE_MISSING, // the file does not exist
    PRIVATE_FILE_FAILED,  // the error names the file, the reason and what to do
};

// Appends the file to `out`, which fails if the file exceeds its limit. If other users have
// access, removes their permissions and logs a warning. Fails instead if the path is a link, if the
// file belongs to another user, or if the log is nullptr or silent. holds: names the content for
// that error, such as "this node's keys".
enum private_file private_file_read(const char *path, const char *holds, struct log *log,
                                    struct buffer *out, struct error *error);

// False with a sentence if a write would destroy a file: PATH or PATH.new. Outside the data
// directory, PATH.new may be an unrelated file of the user.
bool private_file_check_unused(const char *path, struct error *error);
// Writes PATH.new (mode 0600) and waits until it is on disk. On failure returns false with a
// sentence and leaves no file.
bool private_file_prepare(const char *path, const void *data, size_t size, struct error *error);
// Renames PATH.new to PATH. On failure returns false with a sentence and keeps the old file.
bool private_file_commit(const char *path, struct error *error);
// Deletes PATH.new.
void private_file_abandon(const char *path);
// Prepares and commits: writes the file, or keeps the old one and returns false with an error.
bool private_file_write(const char *path, const void *data, size_t size, struct error *error);

#endif
