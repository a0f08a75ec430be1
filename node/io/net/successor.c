#include "node/io/net/successor.h"
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>
#include "node/io/net/inherited.h"
#include "node/base/memory.h"

// "SOCKET LOCK ERRORS", three descriptors. The name does not begin like those of the configuration.
#define VARIABLE      "_SHOAL_PREDECESSOR"
#define COMMAND_MAX   (128u << 10)
#define ARGUMENTS_MAX 1024
#define LISTENERS_MAX 256
#define STACK_SIZE    (256u << 10) // of the process in between
// A disk that does not respond can block the new process, but not this one.
#define SEND_S 10
#define END_MS 1000

// Room for the descriptors, aligned for its header.
union descriptors_room {
    struct cmsghdr header;
    uint8_t bytes[CMSG_SPACE(NET_FILES_MAX * sizeof(int))];
};

bool net_message_send(int socket, const struct net_message *message)
{
    union descriptors_room control = {.bytes = {0}};
    struct net_message copy = *message;
    struct iovec text = {.iov_base = copy.text, .iov_len = strlen(copy.text) + 1};
    struct msghdr header = {.msg_iov = &text, .msg_iovlen = 1};
    size_t size = copy.files_count * sizeof(int);
    if (size > 0) {
        header.msg_control = control.bytes;
        header.msg_controllen = CMSG_SPACE(size);
        struct cmsghdr *rights = CMSG_FIRSTHDR(&header);
        rights->cmsg_level = SOL_SOCKET;
        rights->cmsg_type = SCM_RIGHTS;
        rights->cmsg_len = CMSG_LEN(size);
        memcpy(CMSG_DATA(rights), copy.files, size);
    }
    ssize_t sent;
    while ((sent = sendmsg(socket, &header, MSG_NOSIGNAL)) < 0 && errno == EINTR)
        continue;
    return sent > 0;
}

static bool is_readable(int socket, int64_t wait_ms)
{
    struct pollfd poll_for = {.fd = socket, .events = POLLIN};
    int count;
    while ((count = poll(&poll_for, 1, (int)wait_ms)) < 0 && errno == EINTR)
        continue;
    return count == 1;
}

enum net_message_result net_message_receive(int socket, int64_t wait_ms,
                                            struct net_message *message)
{
    union descriptors_room control;
    struct iovec text = {.iov_base = message->text, .iov_len = sizeof(message->text) - 1};
    struct msghdr header = {.msg_iov = &text,
                            .msg_iovlen = 1,
                            .msg_control = control.bytes,
                            .msg_controllen = sizeof(control.bytes)};
    message->files_count = 0;
    message->text[0] = '\0';
    if (!is_readable(socket, wait_ms))
        return NET_MESSAGE_LATE;
    ssize_t size = recvmsg(socket, &header, MSG_CMSG_CLOEXEC);
    if (size <= 0)
        return NET_MESSAGE_ENDED;
    message->text[size] = '\0';
    const struct cmsghdr *rights = CMSG_FIRSTHDR(&header);
    if (rights != NULL && rights->cmsg_level == SOL_SOCKET && rights->cmsg_type == SCM_RIGHTS) {
        message->files_count = (rights->cmsg_len - CMSG_LEN(0)) / sizeof(int);
        memcpy(message->files, CMSG_DATA(rights), message->files_count * sizeof(int));
    }
    if ((header.msg_flags & MSG_CTRUNC) != 0) { // the limit of open files
        while (message->files_count > 0)
            close(message->files[--message->files_count]);
    }
    return NET_MESSAGE_ARRIVED;
}

static bool write_all(int file, const uint8_t *data, size_t size)
{
    while (size > 0) {
        ssize_t written = write(file, data, size);
        if (written <= 0)
            return false;
        data += written;
        size -= (size_t)written;
    }
    return true;
}

int net_memory_file(const void *data, size_t size)
{
    int file = memfd_create("shoal", MFD_CLOEXEC);
    if (file >= 0 && !write_all(file, data, size)) {
        close(file);
        return -1;
    }
    return file;
}

bool net_memory_read(int file, struct buffer *out)
{
    struct stat status;
    bool is_read = fstat(file, &status) == 0 && buffer_reserve(out, (size_t)status.st_size);
    for (off_t at = 0; is_read && at < status.st_size;) {
        ssize_t size = pread(file, out->data + out->size, (size_t)(status.st_size - at), at);
        is_read = size > 0;
        at += is_read ? size : 0;
        out->size += is_read ? (size_t)size : 0;
    }
    close(file);
    return is_read;
}

struct start_command {
    char bytes[COMMAND_MAX];
    char *arguments[ARGUMENTS_MAX + 1];
};

// The first argument is the program as it was typed, so a replaced file or link leads to the new
// version.
static bool read_command(struct start_command *command)
{
    int file = open("/proc/self/cmdline", O_RDONLY | O_CLOEXEC);
    size_t size = 0, count = 0;
    ssize_t part = 1;
    while (file >= 0 && part > 0 && size < sizeof(command->bytes) - 1) {
        part = read(file, command->bytes + size, sizeof(command->bytes) - 1 - size);
        size += part > 0 ? (size_t)part : 0;
    }
    if (file >= 0)
        close(file);
    command->bytes[size] = '\0';
    for (size_t at = 0; at < size && count < ARGUMENTS_MAX; at += strlen(command->bytes + at) + 1)
        command->arguments[count++] = command->bytes + at;
    command->arguments[count] = NULL;
    return part == 0 && count > 0 && count < ARGUMENTS_MAX;
}

// The environment with one more variable. The caller frees the array.
static char **environment_with(char *variable)
{
    size_t count = 0;
    while (environ[count] != NULL)
        count++;
    char **all = memory_new(count + 2, sizeof(char *));
    memcpy(all, environ, count * sizeof(char *));
    all[count] = variable;
    return all;
}

// Descriptors that pass on keep their numbers. All others close themselves (net_keep_files).
static bool add_files(posix_spawn_file_actions_t *actions, const int *files, size_t count)
{
    int result = 0;
    for (size_t i = 0; i < count && result == 0; i++)
        result = posix_spawn_file_actions_adddup2(actions, files[i], files[i]);
    return result == 0;
}

struct launch {
    char **arguments, **environment;
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    pid_t pid; // 0 until the program is started
};

static int launch_program(void *context)
{
    struct launch *launch = context;
    pid_t pid;
    if (posix_spawnp(&pid, launch->arguments[0], &launch->actions, &launch->attributes,
                     launch->arguments, launch->environment) == 0)
        launch->pid = pid;
    return 0;
}

// systemd stops a main process in order only if it is systemd's own child when it is announced. So
// a process in between starts the program and ends, and systemd inherits the orphan. That process
// shares the memory of this one, whose thread waits: fork would copy the page tables of a large
// node.
static void launch_orphan(struct launch *launch)
{
    sigset_t all, before;
    uint8_t *stack = memory_resize(NULL, STACK_SIZE, 1);
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    pid_t between =
        clone(launch_program, stack + STACK_SIZE, CLONE_VM | CLONE_VFORK | SIGCHLD, launch);
    if (between > 0)
        waitpid(between, NULL, 0);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    free(stack);
}

static bool spawn(struct net_successor *successor, const int passed[4])
{
    int listeners[LISTENERS_MAX];
    char variable[96];
    struct start_command *command = memory_new(1, sizeof(*command));
    snprintf(variable, sizeof(variable), VARIABLE "=%d %d %d", passed[0], passed[1], passed[2]);
    struct launch launch = {.arguments = command->arguments,
                            .environment = environment_with(variable)};
    sigset_t none;
    sigemptyset(&none);
    posix_spawn_file_actions_init(&launch.actions);
    posix_spawnattr_init(&launch.attributes);
    posix_spawnattr_setsigmask(&launch.attributes, &none);
    posix_spawnattr_setflags(&launch.attributes, POSIX_SPAWN_SETSIGMASK);
    net_keep_files();
    size_t listeners_count = net_listening(listeners, LISTENERS_MAX);
    bool is_prepared = read_command(command) && add_files(&launch.actions, passed, 4) &&
                       add_files(&launch.actions, listeners, listeners_count) &&
                       posix_spawn_file_actions_adddup2(&launch.actions, successor->errors, 2) == 0;
    if (is_prepared && getenv("NOTIFY_SOCKET") != NULL)
        launch_orphan(&launch);
    else if (is_prepared)
        launch_program(&launch);
    posix_spawnattr_destroy(&launch.attributes);
    posix_spawn_file_actions_destroy(&launch.actions);
    free(launch.environment);
    free(command);
    successor->pid = launch.pid;
    return launch.pid > 0;
}

bool net_successor_start(struct net_successor *successor, int store_lock, int accounts_lock)
{
    int pair[2];
    const struct timeval wait = {.tv_sec = SEND_S};
    *successor = (struct net_successor){.socket = -1, .errors = net_memory_file("", 0)};
    if (successor->errors < 0 || socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) != 0)
        return false;
    successor->socket = pair[0];
    setsockopt(pair[0], SOL_SOCKET, SO_SNDTIMEO, &wait, sizeof(wait));
    int errors = fcntl(2, F_DUPFD_CLOEXEC, 3);
    const int passed[4] = {pair[1], store_lock, errors, accounts_lock};
    bool is_started = errors >= 0 && spawn(successor, passed);
    close(pair[1]);
    if (errors >= 0)
        close(errors);
    return is_started;
}

// The socket shows the end of an orphan, too, for which this process cannot wait.
static bool has_closed(int socket, int wait_ms)
{
    struct pollfd end = {.fd = socket}; // reports POLLHUP in any case
    return poll(&end, 1, wait_ms) == 1;
}

// If a disk blocks the process, it ends later.
static void kill_successor(const struct net_successor *successor)
{
    pid_t waited = waitpid(successor->pid, NULL, WNOHANG);
    bool is_orphan = waited < 0;
    if (is_orphan ? has_closed(successor->socket, 0) : waited > 0)
        return; // its number may belong to another process by now
    kill(successor->pid, SIGKILL);
    if (is_orphan)
        (void)has_closed(successor->socket, END_MS);
    for (int ms = 0; ms < END_MS && waitpid(successor->pid, NULL, WNOHANG) == 0; ms++)
        poll(NULL, 0, 1);
}

void net_successor_end(struct net_successor *successor, struct buffer *errors)
{
    if (successor->pid > 0)
        kill_successor(successor);
    if (successor->errors >= 0)
        (void)net_memory_read(successor->errors, errors);
    if (successor->socket >= 0)
        close(successor->socket);
    *successor = (struct net_successor){.socket = -1, .errors = -1};
}

bool net_predecessor_find(struct net_predecessor *predecessor)
{
    const char *text = getenv(VARIABLE);
    int *const files[3] = {&predecessor->socket, &predecessor->lock, &predecessor->errors};
    if (text == NULL)
        return false;
    for (size_t i = 0; i < 3; i++) {
        char *end;
        *files[i] = (int)strtol(text, &end, 10);
        if (*files[i] < 3 || fcntl(*files[i], F_SETFD, FD_CLOEXEC) != 0)
            return false;
        text = end;
    }
    struct ucred other = {.pid = 0};
    getsockopt(predecessor->socket, SOL_SOCKET, SO_PEERCRED, &other, &(socklen_t){sizeof(other)});
    predecessor->parent = other.pid == getppid() ? other.pid : 0;
    unsetenv(VARIABLE);
    unsetenv("WATCHDOG_PID"); // the service manager expects the messages of this process soon
    return true;
}

void net_predecessor_share_errors(struct net_predecessor *predecessor)
{
    dup2(predecessor->errors, 2);
    close(predecessor->errors);
    predecessor->errors = -1;
}

void net_successor_quit(void)
{
    _exit(EXIT_FAILURE);
}
