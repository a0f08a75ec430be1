// Runs a command in the test's own process and captures its output. Include it after unit.h.
#ifndef SHOAL_TESTS_UNIT_NODE_CLI_COMMAND_RUN_H
#define SHOAL_TESTS_UNIT_NODE_CLI_COMMAND_RUN_H

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/cli/command/line.h"
#include "node/cli/command/table.h"

#define ARGUMENTS_MAX 40

struct said {
    char out[131072];
    char error[4096];
};

struct run {
    const char *command;
    const char *const *argv;
};

static inline void read_back(int file, char *out, size_t capacity)
{
    ssize_t size = pread(file, out, capacity - 1, 0);
    out[size < 0 ? 0 : size] = '\0';
    close(file);
}

static inline int temporary_file(void)
{
    char path[] = "/tmp/shoal-said-XXXXXX";
    int file = mkstemp(path);
    assert_true(file >= 0);
    unlink(path);
    return file;
}

// Runs a command and captures standard output and standard error. argv ends with nullptr.
static inline int run(const struct run *run, struct said *said)
{
    int out = temporary_file(), error = temporary_file(), argc = 0;
    fflush(nullptr);
    int old_out = dup(STDOUT_FILENO), old_error = dup(STDERR_FILENO);
    dup2(out, STDOUT_FILENO);
    dup2(error, STDERR_FILENO);
    while (run->argv[argc] != nullptr)
        argc++;
    int status =
        command_line_run(command_table, command_find(command_table, run->command), argc, run->argv);
    fflush(nullptr);
    dup2(old_out, STDOUT_FILENO);
    dup2(old_error, STDERR_FILENO);
    close(old_out);
    close(old_error);
    read_back(out, said->out, sizeof(said->out));
    read_back(error, said->error, sizeof(said->error));
    return status;
}

#define ARGV(...)                                                                                  \
    (const char *const[])                                                                          \
    {                                                                                              \
        __VA_ARGS__, nullptr                                                                       \
    }

static inline void assert_fails(const struct run *what, int status, const char *part)
{
    struct said said;
    int found = run(what, &said);
    if (found != status || strstr(said.error, part) == nullptr)
        fail_msg("status %d, \"%s\" instead of %d, \"%s\"", found, said.error, status, part);
    assert_memory_equal(said.error, "shoal: ", 7);
}

// The genesis header of regtest.
#define ANCHOR                                                                                     \
    "0100000000000000000000000000000000000000000000000000000000000000000000003ba3edfd7a7b12b27ac7" \
    "2c3e67768f617fc81bc3888a51323a9fb8aa4b1e5e4adae5494dffff7f2002000000"

#endif
