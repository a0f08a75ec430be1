#include "node/config/values/data_path.h"
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/base/memory.h"

#define PATH_SIZE (2 * PATH_MAX)

// Writes the absolute path, without a trailing slash. Symbolic links are not resolved, so that a
// stored path is read as it was written.
static void make_absolute(const char *path, size_t size, char out[PATH_SIZE])
{
    char *folder = path[0] == '/' ? nullptr : getcwd(nullptr, 0);
    while (size > 0 && path[size - 1] == '/')
        size--;
    snprintf(out, PATH_SIZE, "%s%s%.*s", folder == nullptr ? "" : folder,
             folder == nullptr ? "" : "/", (int)size, path);
    free(folder);
}

void data_path_write(const char *path, const char *data, struct buffer *out)
{
    char whole[PATH_SIZE], folder[PATH_SIZE];
    if (path[0] == '\0')
        return;
    make_absolute(path, strlen(path), whole);
    make_absolute(data, strlen(data), folder);
    size_t size = strlen(folder);
    bool is_inside = data[0] != '\0' && strncmp(whole, folder, size) == 0 && whole[size] == '/';
    write_format(out, "%s%s", is_inside ? "." : "", is_inside ? whole + size : whole);
}

static char *join(const char *folder, const char *remainder)
{
    size_t size = strlen(folder) + strlen(remainder) + 1;
    char *path = memory_new(size, 1);
    snprintf(path, size, "%s%s", folder, remainder);
    return path;
}

char *data_path_read(const char *stored, const char *file)
{
    char folder[PATH_SIZE];
    const char *name = strrchr(file, '/');
    make_absolute(file, name == nullptr ? 0 : (size_t)(name - file), folder);
    if (strncmp(stored, "./", 2) == 0)
        return join(folder, stored + 1);
    bool is_lost = stored[0] == '/' && access(stored, R_OK) != 0;
    // The former place of the directory is unknown, so each suffix of the path is tried.
    for (const char *end = stored; is_lost && (end = strchr(end + 1, '/')) != nullptr;) {
        char *moved = join(folder, end);
        if (end[1] != '\0' && access(moved, R_OK) == 0)
            return moved;
        free(moved);
    }
    return join("", stored);
}
