// A file of real chain data: the facts in its name, its content, and its check's result. main.c
// reads the files, and headers.c and blocks.c check them.
#ifndef SHOAL_TESTS_CHAIN_DATA_DATA_FILE_H
#define SHOAL_TESTS_CHAIN_DATA_DATA_FILE_H

#include "node/base/bytes.h"
#include "node/base/env.h"
#include "node/coin/chain_params.h"

struct data_file {
    const struct env *env;
    const char *name;
    const struct chain_params *chain; // nullptr if the name has none
    uint32_t first, last;             // the heights in the name, or 0
    struct buffer content;            // a zero byte follows it
};

// Reads the content, and unpacks it if the name ends in .gz. Prints a failure.
bool data_file_read(struct data_file *file, const char *path);
// Print the result of a check. `pass` returns true and `fail` false, for the check to return.
bool data_file_pass(const struct data_file *file, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
bool data_file_fail(const struct data_file *file, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

#endif
