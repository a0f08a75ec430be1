// Reads a whole text file: the configuration or a pool file. plain_text.h decodes it.
#ifndef SHOAL_NODE_CONFIG_VALUES_TEXT_FILE_H
#define SHOAL_NODE_CONFIG_VALUES_TEXT_FILE_H

#include <stdbool.h>
#include "node/base/bytes.h"
#include "node/base/error.h"

// Appends the bytes of the file. False with the reason, without the path; files above size_max
// bytes are refused.
bool text_file_read(const char *path, size_t size_max, struct buffer *out, struct error *wrong);

#endif
