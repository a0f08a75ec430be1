#include "tests/world/command.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/cli/command/line.h"
#include "node/cli/command/table.h"

#define LINE_SIZE 1024
#define WORDS_MAX 32

// A standard stream that is replaced by a file in memory.
struct redirection {
    int number, saved;
};

static struct redirection redirect(int number, const char *content)
{
    struct redirection redirection = {number, dup(number)};
    int file = memfd_create("command", 0);
    assert_int_equal(pwrite(file, content, strlen(content), 0), strlen(content));
    fflush(nullptr);
    dup2(file, number);
    close(file);
    return redirection;
}

// Returns the content of the file.
static const char *restore(struct world *world, struct redirection redirection)
{
    fflush(nullptr);
    size_t size = (size_t)lseek(redirection.number, 0, SEEK_END);
    char *text = memory_new(size + 1, 1);
    world_at_end(world, free, text);
    ssize_t got = pread(redirection.number, text, size, 0);
    dup2(redirection.saved, redirection.number);
    close(redirection.saved);
    assert_int_equal(got, size);
    return text;
}

static struct command_output run(struct shoal *shoal, const char *format, va_list arguments)
{
    struct world *world = shoal_world(shoal);
    char line[LINE_SIZE], *remainder = line;
    const char *words[WORDS_MAX];
    int count = 0;
    assert_in_range(vsnprintf(line, sizeof(line), format, arguments), 1, sizeof(line) - 1);
    while (remainder != nullptr && remainder[0] != '<' && count < WORDS_MAX - 2)
        words[count++] = strsep(&remainder, " ");
    if (strcmp(words[0], "pool") != 0) { // which has no data directory
        words[count++] = "--data";
        words[count++] = shoal_data(shoal);
    }
    const struct command *command = command_find(command_table, words[0]);
    assert_non_null(command);

    struct redirection in = redirect(
        STDIN_FILENO, remainder == nullptr ? "" : world_text(world, "%s\n", remainder + 1));
    struct redirection out = redirect(STDOUT_FILENO, ""), error = redirect(STDERR_FILENO, "");
    struct command_output output = {
        .status = command_line_run(command_table, command, count - 1, words + 1)};
    output.error = restore(world, error);
    output.out = restore(world, out);
    (void)restore(world, in);
    return output;
}

struct command_output shoal_try(struct shoal *shoal, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    struct command_output output = run(shoal, format, arguments);
    va_end(arguments);
    return output;
}

const char *shoal_run(struct shoal *shoal, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    struct command_output output = run(shoal, format, arguments);
    va_end(arguments);
    if (output.status != 0)
        fail_msg("shoal %s: status %d: %s", format, output.status, output.error);
    return output.out;
}
