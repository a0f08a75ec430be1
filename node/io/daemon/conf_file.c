#include "node/io/daemon/conf_file.h"
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "node/io/daemon/conf.h"

ssize_t daemon_file_read(const char *path, char *bytes, size_t size_max)
{
    int file = open(path, O_RDONLY | O_CLOEXEC);
    ssize_t size = file >= 0 ? read(file, bytes, size_max) : -1;
    int reason = errno;
    if (file >= 0)
        close(file);
    errno = reason;
    return size;
}

ssize_t daemon_conf_read(const char *path, const struct chain_params *params,
                         char bytes[DAEMON_CONF_SIZE_MAX])
{
    static const char no_section[] = "\n[]\n"; // each file begins outside all sections
    const char *network = params->rpc_chain_names[0], *slash = strrchr(path, '/');
    ssize_t first_size = daemon_file_read(path, bytes, DAEMON_CONF_SIZE_MAX);
    if (first_size < 0)
        return -1;
    size_t size = (size_t)first_size;
    const struct text_span first = {bytes, size};
    struct text_span name;
    for (size_t i = 0; (name = daemon_conf_item(first, network, "includeconf", i)).size > 0 &&
                       size + sizeof(no_section) < DAEMON_CONF_SIZE_MAX;
         i++) {
        char included[PATH_MAX];
        // A relative name begins in the folder of this file, even if the file sets datadir.
        snprintf(included, sizeof(included), "%.*s%.*s",
                 name.at[0] == '/' || slash == nullptr ? 0 : (int)(slash + 1 - path), path,
                 (int)name.size, name.at);
        size += (size_t)snprintf(bytes + size, sizeof(no_section), "%s", no_section);
        ssize_t added = daemon_file_read(included, bytes + size, DAEMON_CONF_SIZE_MAX - size);
        size += added > 0 ? (size_t)added : 0;
    }
    return (ssize_t)size;
}
