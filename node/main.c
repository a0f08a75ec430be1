// Entry point of the program `shoal`: finds the command and runs it.
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "node/cli/command/help.h"
#include "node/cli/command/line.h"
#include "node/cli/command/table.h"
#include "node/io/http/authorities.h"

static bool is_help(const char *word)
{
    return strcmp(word, "--help") == 0 || strcmp(word, "-h") == 0;
}

static bool wants_help(int argc, const char *const *argv)
{
    for (int i = 0; i < argc && strcmp(argv[i], "--") != 0; i++) {
        if (is_help(argv[i]))
            return true;
    }
    return false;
}

static int run(const char *name, int argc, const char *const *argv)
{
    if (is_help(name))
        name = "help";
    if (strcmp(name, "--version") == 0)
        name = "version";
    const struct command *command = command_find(command_table, name);
    if (command == nullptr)
        return command_unknown(command_table, name);
    if (wants_help(argc, argv))
        return command_line_run(command_table, command_find(command_table, "help"), 1,
                                &command->name);
    return command_line_run(command_table, command, argc, argv);
}

// A file or socket that got a closed descriptor's number would receive the log, and libuv aborts
// when it closes one of these numbers. Writes still fail, so that lost output is noticed.
static void open_standard_descriptors(void)
{
    for (int descriptor = 0; descriptor <= STDERR_FILENO; descriptor++) {
        if (fcntl(descriptor, F_GETFD) < 0)
            (void)open("/dev/null", O_RDONLY); // NOLINT(android-cloexec-open): children need it too
    }
}

int main(int argc, char **argv)
{
    open_standard_descriptors();
    authorities_outlast_exit();
    if (argc < 2) {
        command_line_run(command_table, command_find(command_table, "help"), 0, nullptr);
        return EXIT_MISUSED;
    }
    int status = run(argv[1], argc - 2, (const char *const *)(argv + 2));
    // A full disk or a closed pipe behind stdout is a failure with an exit status of its own. A
    // command's own fflush may have met it already.
    if ((fflush(stdout) != 0 || ferror(stdout) != 0) && status == EXIT_OK)
        return EXIT_FAILED;
    return status;
}
