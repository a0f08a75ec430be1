// Runs a command of the program `shoal` inside the test's process, as a user types it. The world
// advances while the command waits for a node.
#ifndef SHOAL_TESTS_WORLD_COMMAND_H
#define SHOAL_TESTS_WORLD_COMMAND_H

#include "tests/world/shoal.h"

// The texts last as long as the world.
struct command_output {
    int status;
    const char *out, *error;
};

// Runs "shoal WORDS --data DIRECTORY" for the node. Spaces separate the words. A last word that
// begins with "<" is a line of standard input, to the end of the text: "account add ada <secret".
__attribute__((format(printf, 2, 3))) struct command_output shoal_try(struct shoal *shoal,
                                                                      const char *format, ...);
// The same, and returns the standard output. The test fails unless the exit status is 0.
__attribute__((format(printf, 2, 3))) const char *shoal_run(struct shoal *shoal, const char *format,
                                                            ...);

#endif
