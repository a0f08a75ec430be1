// For fuzzers of files: a temporary directory in which a sync costs nothing.
#ifndef SHOAL_TESTS_FUZZ_SCRATCH_H
#define SHOAL_TESTS_FUZZ_SCRATCH_H

#include "node/base/bytes.h"

#define SCRATCH_PATH_SIZE 512

// The same directory at each call. It is removed when the program ends without a failure.
const char *scratch_folder(void);
// The path of a file in it.
const char *scratch_path(const char *name, char out[SCRATCH_PATH_SIZE]);
void scratch_write(const char *name, const void *data, size_t size);
// Reads a whole file of any directory. The caller clears the buffer.
struct buffer scratch_read(const char *path);

#endif
