#include "node/io/net/program.h"
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>
#include <uv.h>
#include "node/io/net/inherited.h"
#include "node/io/net/message.h"

#define VARIABLES_MAX 5
#define SEARCH_PATH   "PATH=/usr/local/bin:/usr/bin:/bin"
#define POLL_MS       10
#define LINE_SIZE     140
#define PIPE_SIZE     65536

// The last line of the standard error that is not empty, in printable ASCII.
struct last_line {
    char text[LINE_SIZE];
    size_t size;
    bool has_ended;
};

// Passes on only a few variables, so that the program gets no secret such as SHOAL_DAEMON_PASSWORD.
static void select_environment(char *environment[VARIABLES_MAX + 1], char *proxy)
{
    static const char *const kept[] = {"TZ=", "LANG=", "HOME="};
    size_t count = 1;
    if (proxy != nullptr)
        environment[count++] = proxy;
    for (size_t i = 0; i < sizeof(kept) / sizeof(kept[0]); i++) {
        char **entry = environ;
        while (*entry != nullptr && strncmp(*entry, kept[i], strlen(kept[i])) != 0)
            entry++;
        if (*entry != nullptr)
            environment[count++] = *entry;
    }
}

static void set_files(posix_spawn_file_actions_t *actions, int input, int errors)
{
    posix_spawn_file_actions_adddup2(actions, input, STDIN_FILENO);
    posix_spawn_file_actions_adddup2(actions, errors, STDERR_FILENO);
    posix_spawn_file_actions_addopen(actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
#if defined(__GLIBC__) && __GLIBC__ * 100 + __GLIBC_MINOR__ >= 234
    posix_spawn_file_actions_addclosefrom_np(actions, STDERR_FILENO + 1);
#else
    net_keep_files();
#endif
}

// Returns 0 or the number of the error.
static int spawn(const struct program_call *call, int input, int errors, pid_t *pid)
{
    const char *path = call->path;
    char proxy[PATH_MAX];
    char name[PATH_MAX], search_path[] = SEARCH_PATH;
    char *arguments[] = {name, nullptr}, *environment[VARIABLES_MAX + 1] = {search_path};
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    sigset_t none, all;
    snprintf(name, sizeof(name), "%s", path);
    if (call->proxy_url != nullptr)
        snprintf(proxy, sizeof(proxy), "ALL_PROXY=%s", call->proxy_url);
    select_environment(environment, call->proxy_url != nullptr ? proxy : nullptr);
    sigemptyset(&none);
    sigfillset(&all);
    posix_spawn_file_actions_init(&actions);
    set_files(&actions, input, errors);
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setsigmask(&attributes, &none);
    posix_spawnattr_setsigdefault(&attributes, &all); // the node ignores SIGPIPE
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF |
                                              POSIX_SPAWN_SETPGROUP);
    int error = posix_spawn(pid, path, &actions, &attributes, arguments, environment);
    explicit_bzero(proxy, sizeof(proxy));
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    return error;
}

static void add_byte(struct last_line *line, char byte)
{
    if (byte == '\n' || byte == '\r') {
        line->has_ended = true;
        return;
    }
    if (line->has_ended)
        *line = (struct last_line){.size = 0};
    if (line->size < LINE_SIZE - 1)
        line->text[line->size++] = byte >= ' ' && byte <= '~' ? byte : '?';
}

// Waits at most wait_ms. At the end of the pipe it changes errors->fd, so that later calls only
// wait.
static void read_errors(struct pollfd *errors, int wait_ms, struct last_line *line)
{
    char bytes[PIPE_SIZE];
    if (poll(errors, 1, wait_ms) != 1)
        return;
    ssize_t size = read(errors->fd, bytes, sizeof(bytes));
    if (size == 0)
        errors->fd = -1;
    for (ssize_t i = 0; i < size; i++)
        add_byte(line, bytes[i]);
}

// Does not reap the process, so that the id of its process group cannot be reused yet.
static bool has_ended(pid_t pid)
{
    siginfo_t info = {.si_signo = 0};
    return waitid(P_PID, (id_t)pid, &info, WEXITED | WNOHANG | WNOWAIT) != 0 || info.si_pid != 0;
}

static bool is_too_late(const struct program_call *call, uint64_t began_ns)
{
    return (uv_hrtime() - began_ns) / 1000000 >= (uint64_t)call->timeout_ms ||
           (call->is_cancelled != nullptr && atomic_load(call->is_cancelled));
}

static int await(const struct program_call *call, pid_t pid, int errors_file,
                 char answer[PROGRAM_ANSWER_SIZE])
{
    struct pollfd errors = {.fd = errors_file, .events = POLLIN};
    struct last_line line = {.size = 0};
    uint64_t began_ns = uv_hrtime();
    char end[48];
    bool is_in_time;
    while (!(is_in_time = has_ended(pid)) && !is_too_late(call, began_ns))
        read_errors(&errors, POLL_MS, &line);
    read_errors(&errors, 0, &line);
    kill(-pid, SIGKILL);
    kill(pid, SIGKILL); // it may have left its group
    int status = SIGKILL;
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
        continue;
    // As process 1 of a container, the node inherits the program's children.
    while (waitpid(-pid, nullptr, 0) > 0 || errno == EINTR)
        continue;
    if (WIFEXITED(status))
        snprintf(end, sizeof(end), "exit status %d", WEXITSTATUS(status));
    else if (is_in_time)
        snprintf(end, sizeof(end), "ended by signal %d", WTERMSIG(status));
    else
        snprintf(end, sizeof(end), "timed out after %.3g s", (double)call->timeout_ms / 1000);
    snprintf(answer, PROGRAM_ANSWER_SIZE, "%s%s%s", end, line.size > 0 ? ": " : "", line.text);
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

static const char *advice_for(int error)
{
    return error == ENOENT    ? "; check the path, which takes no arguments, and the #! line"
           : error == EACCES  ? "; the user of the node must be allowed to execute it"
           : error == ENOEXEC ? "; a script must begin with a line such as #!/bin/sh"
                              : "";
}

int program_run(const struct program_call *call, char answer[PROGRAM_ANSWER_SIZE])
{
    int errors[2], status = -1;
    pid_t pid = 0;
    // A file instead of a pipe: a program that reads nothing blocks no write.
    int input = net_memory_file(call->input.data, call->input.size);
    bool is_open = input >= 0 && lseek(input, 0, SEEK_SET) == 0 && pipe2(errors, O_CLOEXEC) == 0;
    int error = is_open ? spawn(call, input, errors[1], &pid) : errno;
    if (is_open)
        close(errors[1]);
    if (is_open && error == 0)
        status = await(call, pid, errors[0], answer);
    else
        snprintf(answer, PROGRAM_ANSWER_SIZE, "cannot be started: %s%s", strerror(error),
                 advice_for(error));
    if (is_open)
        close(errors[0]);
    if (input >= 0)
        close(input);
    return status;
}
