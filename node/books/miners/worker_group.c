#include "node/books/miners/worker_group.h"
#include <string.h>

#define SEPARATORS "-_./:# "

size_t worker_group_common(const char *name, const char *other, size_t most)
{
    size_t size = 0;
    while (size < most && name[size] != '\0' && name[size] == other[size])
        size++;
    while (size > 0 && strchr(SEPARATORS, name[size - 1]) == nullptr)
        size--;
    return size;
}

size_t worker_group_size(const char *name, size_t common)
{
    return common + strcspn(name + common, SEPARATORS);
}
