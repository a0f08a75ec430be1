// Parses the command lines of the testnet programs from one table: defaults, ranges, --help and
// error messages. Called once at the start of main. Accepts `--name value`, `--name=value` and
// flags; other arguments are refused with a message that contains the option, its value and what is
// valid.
#ifndef SHOAL_TESTNET_COMMON_OPTIONS_H
#define SHOAL_TESTNET_COMMON_OPTIONS_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/error.h"

#define OPTION_LIST_MAX 64

enum option_kind {
    OPTION_FLAG,   // bool; takes no value
    OPTION_TEXT,   // const char *, a view of argv; nullptr without value and default
    OPTION_LIST,   // struct option_list; may be repeated
    OPTION_COUNT,  // uint64_t in min..max; the suffixes k, M, G, T are powers of 1000
    OPTION_NUMBER, // double in min..max
    OPTION_CHOICE, // const char *, one of `choices`
};

struct option_list {
    const char *items[OPTION_LIST_MAX];
    size_t count;
};

struct option {
    const char *name; // without the dashes
    enum option_kind kind;
    size_t offset; // of the field in the output struct
    uint64_t min;  // OPTION_COUNT and OPTION_NUMBER
    uint64_t max;
    const char *fallback;   // default as typed on the command line; nullptr if none
    const char *choices;    // "a|b|c" of OPTION_CHOICE
    const char *value_name; // shown in --help
    const char *help;       // one or more lines, separated by \n
};

struct option_set {
    const char *program;
    const char *purpose;  // description of the program, at the start of --help
    const char *epilogue; // last lines of --help; may be nullptr
    const struct option *options;
    size_t count;
};

enum options_result { OPTIONS_OK, OPTIONS_HELP, OPTIONS_BAD };

// Fills the zeroed struct at `out` from defaults and argv. OPTIONS_BAD: `error` contains a message.
enum options_result options_parse(const struct option_set *set, int argc, char *const *argv,
                                  void *out, struct error *error);
// Writes the text of --help.
void options_write_help(const struct option_set *set, struct buffer *out);
// Prints the help or the error for any result but OPTIONS_OK. Returns the exit status.
int options_end(const struct option_set *set, enum options_result result, const char *error);

#endif
