#include "tests/chain_data/data_file.h"

#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

static bool read_all(int fd, struct buffer *content)
{
    uint8_t piece[65536];
    ssize_t got = 0;
    while (!content->failed && (got = read(fd, piece, sizeof piece)) > 0)
        write_bytes(content, piece, (size_t)got);
    return !content->failed && got == 0;
}

// The program gzip saves the build a library that nothing else needs.
static bool read_packed(int fd, struct buffer *content)
{
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0)
        return false;
    char program[] = "gzip", option[] = "-d";
    char *arguments[] = {program, option, nullptr};
    posix_spawn_file_actions_t actions;
    pid_t child;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, fd, STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
    bool is_started = posix_spawnp(&child, program, &actions, nullptr, arguments, environ) == 0;
    posix_spawn_file_actions_destroy(&actions);
    close(ends[1]);
    bool is_read = read_all(ends[0], content);
    close(ends[0]);
    int status;
    return is_started && waitpid(child, &status, 0) == child && status == 0 && is_read;
}

bool data_file_read(struct data_file *file, const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return data_file_fail(file, "%s", strerror(errno));
    const char *dot = strrchr(file->name, '.');
    bool is_packed = dot != nullptr && strcmp(dot, ".gz") == 0;
    bool is_read = is_packed ? read_packed(fd, &file->content) : read_all(fd, &file->content);
    close(fd);
    if (!is_read || !buffer_reserve(&file->content, 1))
        return data_file_fail(file, "cannot be %s, or is too large",
                              is_packed ? "unpacked with gzip" : "read");
    file->content.data[file->content.size] = '\0';
    return true;
}

bool data_file_pass(const struct data_file *file, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    printf("ok     %s: ", file->name);
    vprintf(format, arguments);
    putchar('\n');
    va_end(arguments);
    return true;
}

bool data_file_fail(const struct data_file *file, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    printf("FAILED %s: ", file->name);
    vprintf(format, arguments);
    putchar('\n');
    va_end(arguments);
    return false;
}
