#include "node/config/values/text_file.h"
#include <errno.h>
#include <stdio.h>
#include <string.h>

bool text_file_read(const char *path, size_t size_max, struct buffer *out, struct error *wrong)
{
    uint8_t chunk[4096];
    size_t size;
    FILE *file = fopen(path, "rbe");
    while (file != NULL && out->size <= size_max && !out->failed &&
           (size = fread(chunk, 1, sizeof(chunk), file)) > 0)
        write_bytes(out, chunk, size);
    bool is_read = file != NULL && ferror(file) == 0;
    bool is_large = is_read && (out->size > size_max || out->failed);
    if (!is_read)
        error_set(wrong, "%s",
                  file != NULL && errno == EISDIR
                      ? "Is a directory; Docker creates one if the file to mount is missing"
                      : strerror(errno));
    else if (is_large)
        error_set(wrong, "too large: at most %zu KiB", size_max / 1024);
    if (file != NULL)
        fclose(file);
    return is_read && !is_large;
}
