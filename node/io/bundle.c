#include "node/io/bundle.h"
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

static bool find_bundled(const char *name, char *path, size_t capacity)
{
    char program[PATH_MAX] = "";
    if (readlink("/proc/self/exe", program, sizeof(program) - 1) <= 0)
        return false;
    int size = snprintf(path, capacity, "%s/../share/shoal/%s", dirname(program), name);
    return (size_t)size < capacity && access(path, F_OK) == 0;
}

void bundle_choose(const char *system, const char *name, char *path, size_t capacity)
{
    if (access(system, F_OK) == 0 || !find_bundled(name, path, capacity))
        snprintf(path, capacity, "%s", system);
}
