#include "node/io/file_system.h"
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>
#include "node/base/shortage.h"

bool file_system_check(const char *data, struct error *error)
{
    struct sockaddr_un name = {.sun_family = AF_UNIX};
    snprintf(name.sun_path, sizeof(name.sun_path), "%s/XXXXXX.new", data);
    int file = mkstemps(name.sun_path, 4);
    if (file < 0)
        return true;
    unlink(name.sun_path);
    void *map = mmap(nullptr, 1, PROT_READ, MAP_SHARED, file, 0);
    int code = map == MAP_FAILED ? errno : munmap(map, 1);
    close(file);
    file = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (code == 0 && bind(file, (const struct sockaddr *)&name, sizeof(name)) != 0)
        code = errno == EPERM ? EOPNOTSUPP : errno; // see mknod(2)
    unlink(name.sun_path);
    close(file);
    return shortage_text_of_file(code) == nullptr ||
           error_set(error, "cannot use %s: %s", data, shortage_text_of_file(code));
}
