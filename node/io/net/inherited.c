#include "node/io/net/inherited.h"
#include <dirent.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

struct bound {
    int type;
    struct sockaddr_storage address;
};

static bool get_option(int file, int option, int *value)
{
    socklen_t size = sizeof(*value);
    return getsockopt(file, SOL_SOCKET, option, value, &size) == 0;
}

static in_port_t port_of(const struct sockaddr *address)
{
    if (address->sa_family == AF_INET)
        return ((const struct sockaddr_in *)(const void *)address)->sin_port;
    if (address->sa_family == AF_INET6)
        return ((const struct sockaddr_in6 *)(const void *)address)->sin6_port;
    return 0;
}

// True for a socket that listens, or receives datagrams from any address.
static bool is_open_to_others(int file, struct bound *bound)
{
    int is_listening;
    struct sockaddr_storage peer;
    socklen_t size = sizeof(bound->address), peer_size = sizeof(peer);
    memset(&bound->address, 0, sizeof(bound->address));
    if (!get_option(file, SO_TYPE, &bound->type) ||
        getsockname(file, (struct sockaddr *)&bound->address, &size) != 0)
        return false;
    if (bound->type == SOCK_STREAM)
        return get_option(file, SO_ACCEPTCONN, &is_listening) && is_listening != 0;
    return bound->type == SOCK_DGRAM && port_of((const struct sockaddr *)&bound->address) != 0 &&
           getpeername(file, (struct sockaddr *)&peer, &peer_size) != 0;
}

typedef bool file_visitor(void *context, int file); // false: stop

static void each_file(file_visitor *visitor, void *context)
{
    DIR *folder = opendir("/proc/self/fd");
    const struct dirent *entry;
    bool goes_on = folder != nullptr;
    while (goes_on && (entry = readdir(folder)) != nullptr) {
        int file = (int)strtol(entry->d_name, nullptr, 10);
        goes_on = file < 3 || file == dirfd(folder) || visitor(context, file);
    }
    if (folder != nullptr)
        closedir(folder);
}

struct files {
    int *items;
    size_t count, count_max;
};

static bool add_listening(void *context, int file)
{
    struct files *files = context;
    struct bound bound;
    if (is_open_to_others(file, &bound))
        files->items[files->count++] = file;
    return files->count < files->count_max;
}

size_t net_listening(int *files, size_t files_max)
{
    struct files listening = {.items = files, .count_max = files_max};
    each_file(add_listening, &listening);
    return listening.count;
}

static bool keep_file(void *, int file)
{
    fcntl(file, F_SETFD, FD_CLOEXEC);
    return true;
}

void net_keep_files(void)
{
    each_file(keep_file, nullptr);
}

static bool is_inherited(int file, struct bound *bound)
{
    int flags = fcntl(file, F_GETFD);
    return flags >= 0 && (flags & FD_CLOEXEC) == 0 && is_open_to_others(file, bound);
}

static bool is_same(const struct sockaddr *wanted, const struct sockaddr *bound)
{
    in_port_t port = port_of(wanted);
    if (wanted->sa_family != bound->sa_family || (port != 0 && port != port_of(bound)))
        return false;
    if (wanted->sa_family == AF_UNIX)
        return strcmp(((const struct sockaddr_un *)(const void *)wanted)->sun_path,
                      ((const struct sockaddr_un *)(const void *)bound)->sun_path) == 0;
    if (wanted->sa_family == AF_INET)
        return ((const struct sockaddr_in *)(const void *)wanted)->sin_addr.s_addr ==
               ((const struct sockaddr_in *)(const void *)bound)->sin_addr.s_addr;
    return wanted->sa_family == AF_INET6 &&
           memcmp(&((const struct sockaddr_in6 *)(const void *)wanted)->sin6_addr,
                  &((const struct sockaddr_in6 *)(const void *)bound)->sin6_addr,
                  sizeof(struct in6_addr)) == 0;
}

struct socket_search {
    int type;
    const struct sockaddr *address;
    int found;
};

static bool look_at(void *context, int file)
{
    struct socket_search *search = context;
    struct bound bound;
    if (!is_inherited(file, &bound) || bound.type != search->type ||
        !is_same(search->address, (const struct sockaddr *)&bound.address))
        return true;
    search->found = file;
    return false;
}

int net_inherited_take(int type, const struct sockaddr *address)
{
    struct socket_search search = {.type = type, .address = address, .found = -1};
    each_file(look_at, &search);
    if (search.found >= 0)
        fcntl(search.found, F_SETFD, FD_CLOEXEC);
    return search.found;
}

struct same_file {
    struct stat status;
    int found;
};

static bool look_at_file(void *context, int file)
{
    struct same_file *same = context;
    struct stat status;
    int flags = fcntl(file, F_GETFD);
    if (flags < 0 || (flags & FD_CLOEXEC) != 0 || fstat(file, &status) != 0 ||
        status.st_dev != same->status.st_dev || status.st_ino != same->status.st_ino)
        return true;
    same->found = file;
    return false;
}

int net_inherited_file(int file)
{
    struct same_file same = {.found = -1};
    if (fstat(file, &same.status) != 0)
        return -1;
    each_file(look_at_file, &same);
    if (same.found >= 0)
        fcntl(same.found, F_SETFD, FD_CLOEXEC);
    return same.found;
}

void net_inherited_close(void)
{
    int files[256];
    struct bound bound;
    size_t count = net_listening(files, sizeof(files) / sizeof(files[0]));
    for (size_t i = 0; i < count; i++) {
        if (is_inherited(files[i], &bound))
            close(files[i]);
    }
}
