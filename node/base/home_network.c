#include "node/base/home_network.h"
#include <stddef.h>
#include <string.h>
#include <strings.h>

bool home_network_has_name(const char *name)
{
    static const char *const endings[] = {".local", ".lan", ".home.arpa", ".internal", ".onion"};
    size_t size = strlen(name);
    if (size > 0 && strchr(name, '.') == NULL)
        return true;
    for (size_t i = 0; i < sizeof(endings) / sizeof(endings[0]); i++) {
        size_t ending_size = strlen(endings[i]);
        if (size > ending_size && strcasecmp(name + size - ending_size, endings[i]) == 0)
            return true;
    }
    return false;
}
