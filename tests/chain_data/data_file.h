// A file of real chain data: what its name says, its content, and the result of its check. main.c
// reads the files, and headers.c and blocks.c check them.
#ifndef SHOAL_TESTS_CHAIN_DATA_DATA_FILE_H
#define SHOAL_TESTS_CHAIN_DATA_DATA_FILE_H

#include "node/base/bytes.h"
#include "node/base/env.h"
#include "node/coin/chain_params.h"

struct data_file {
    const struct env *env;
    const char *name;
    const struct chain_params *chain; // NULL if the name has none
    uint32_t first, last;             // the heights in the name, or 0
    struct buffer content;            // a zero byte follows it
};

// Reads the content, and unpacks it if the name ends in .gz. Prints a failure.
bool data_file_read(struct data_file *file, const char *path);
// Print the line of a check. They return true and false, so that a check can end with them.
bool data_file_pass(const struct data_file *file, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
bool data_file_fail(const struct data_file *file, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

#endif
