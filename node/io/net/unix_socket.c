// Files of unix sockets. Their folder may be on a disk or network mount that hangs, so the system
// calls run on a thread.
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>
#include "node/io/net/lane.h"
#include "node/io/net/inherited.h"
#include "node/io/net/uv_state.h"
#include "node/base/memory.h"

#define WAIT_MS       500   // time limit of a call while the loop runs
#define WAIT_START_MS 60000 // time limit before the loop runs

struct socket_file {
    struct sockaddr_un address;
    int descriptor; // -1: none
    int result;     // 0, or an error of libuv
};

static struct socket_file *file_new(const char *path)
{
    struct socket_file *file = memory_new(1, sizeof(*file));
    file->address.sun_family = AF_UNIX;
    snprintf(file->address.sun_path, sizeof(file->address.sun_path), "%s", path);
    file->descriptor = -1;
    return file;
}

static void on_done(void *context, void *data)
{
    bool *has_ended = context;
    *has_ended = data != nullptr;
}

// False if the call does not end within wait_ms; free_file then frees the file.
static bool await_call(net_task_run *run, void (*free_file)(void *), struct socket_file *file,
                       int64_t wait_ms)
{
    bool has_ended = false;
    const struct net_task task = {
        .run = run, .done = on_done, .free_data = free_file, .context = &has_ended, .data = file};
    struct net_lane *lane = net_lane_new(&(struct net_lane_options){.load_max = 1});
    if (!net_lane_submit(lane, &task)) { // the system provides no thread
        run(file, nullptr);
        has_ended = true;
    }
    (void)net_lane_wait(lane, wait_ms);
    net_lane_settle(lane);
    (void)net_lane_free(lane, 0); // a blocked thread uses only the file
    return has_ended;
}

static int open_socket(void)
{
    return socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
}

// True if the path is a socket without a listener, left by a process that has crashed.
static bool is_dead(const struct sockaddr_un *address)
{
    struct stat status;
    if (lstat(address->sun_path, &status) != 0 || !S_ISSOCK(status.st_mode))
        return false;
    int probe = open_socket();
    bool is_dead = probe >= 0 &&
                   connect(probe, (const struct sockaddr *)address, sizeof(*address)) != 0 &&
                   errno == ECONNREFUSED;
    if (probe >= 0)
        close(probe);
    return is_dead;
}

static void run_bind(void *data, struct net_call *)
{
    struct socket_file *file = data;
    if (is_dead(&file->address))
        unlink(file->address.sun_path);
    file->descriptor = open_socket();
    // The file gets the mode of the socket, so that no other user can ever connect.
    if (file->descriptor < 0 || fchmod(file->descriptor, 0600) != 0 ||
        bind(file->descriptor, (const struct sockaddr *)&file->address, sizeof(file->address)) != 0)
        file->result = uv_translate_sys_error(errno);
}

static void free_bound(void *data)
{
    struct socket_file *file = data;
    if (file->descriptor >= 0)
        close(file->descriptor);
    if (file->descriptor >= 0 && file->result == 0)
        unlink(file->address.sun_path);
    free(file);
}

int net_unix_bind(const struct net_loop *loop, const char *path, int *descriptor)
{
    struct socket_file *file = file_new(path);
    *descriptor = net_inherited_take(SOCK_STREAM, (const struct sockaddr *)&file->address);
    if (*descriptor >= 0) {
        free(file);
        return 0;
    }
    if (!await_call(run_bind, free_bound, file, loop->is_running ? WAIT_MS : WAIT_START_MS))
        return UV_ETIMEDOUT;
    int result = file->result;
    if (result != 0) {
        free_bound(file);
        return result;
    }
    *descriptor = file->descriptor;
    free(file);
    return 0;
}

static void run_remove(void *data, struct net_call *)
{
    const struct socket_file *file = data;
    unlink(file->address.sun_path);
}

void net_unix_remove(const char *path)
{
    struct socket_file *file = file_new(path);
    if (await_call(run_remove, free, file, WAIT_MS))
        free(file);
}
