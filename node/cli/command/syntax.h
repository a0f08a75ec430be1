// What a row of the table of commands says: name, arguments, options and help. Read by the parser
// (line.h) and by the commands that print help. `commands` is that table.
#ifndef SHOAL_NODE_CLI_COMMAND_SYNTAX_H
#define SHOAL_NODE_CLI_COMMAND_SYNTAX_H

#include <stddef.h>
#include "node/cli/command/commands.h"
#include "sharechain/pool/pool.h"

// Sections of the help and the man page. The rows of a group are adjacent in the table.
enum command_group {
    COMMAND_GROUP_RUN,     // run or prepare a node
    COMMAND_GROUP_ASK,     // query a running node
    COMMAND_GROUP_OPERATE, // control a running node
    COMMAND_GROUP_ABOUT,   // the program itself
};

// Configuration flags that a command accepts in addition to its options.
enum command_keys {
    COMMAND_KEYS_NONE,
    COMMAND_KEYS_DATA, // uses --data and --config; accepts all
    COMMAND_KEYS_ALL,  // every key of the configuration; the command reads them itself
};

struct command_option {
    const char *name;    // "json" is the flag --json
    const char *value;   // "FILE", "POOL", "DIR" or "a|b" (completed by shells), or another word;
                         // nullptr: no value. "WORD...": the option may be repeated
    const char *meaning; // lower-case first letter, no full stop at the end
    bool is_required;
};

// A subcommand: `new` in `shoal pool new`.
struct command_verb {
    const char *name;
    const char *arguments; // as in struct command
    const char *meaning;
    const struct command_option *options; // in addition to those of the command
    bool takes_pool_keys;                 // keys of pool files are options, too
};

struct command {
    const char *name;
    enum command_group group;
    // Words separated by spaces: "HASH"; "[PAGE]" is optional; "bash|zsh|fish" lists all allowed
    // values; "" for none.
    const char *arguments;
    const char *meaning; // one line in lists: lower-case first letter, no full stop
    // Paragraphs separated by empty lines, wrapped when shown. A line that begins with a space is
    // not wrapped.
    const char *description;
    // Lines for a shell, each command after a line "# its purpose"; nullptr: none. They are not
    // wrapped. tests/e2e/terminal.mjs runs them.
    const char *examples;
    enum command_keys keys;
    bool replaces_setup;                  // see config_read_for_restore
    bool takes_config_error;              // it runs even if the configuration cannot be read
    const struct command_option *options; // ends with a row without a name; nullptr: none
    const struct command_verb *verbs;     // ends like `options`; nullptr: none
    command_run *run;
};

// Key i of pool files as an option, with hyphens in its name.
struct command_pool_key {
    char flag[32];
    char default_text[POOL_RANGE_SIZE]; // default in "pool new"; "" if the flag is required
    struct pool_key_info info;
};
// False past the end.
bool command_pool_key(size_t i, struct command_pool_key *key);

// nullptr if unknown.
const struct command *command_find(const struct command *commands, const char *name);
const struct command_verb *command_verb_find(const struct command *command, const char *name);
// The command with the most similar name; nullptr if none is similar.
const struct command *command_nearest(const struct command *commands, const char *name);
// The heading of the group that begins with this row ("Query a running node"); nullptr if none
// does.
const char *command_group_begins(const struct command *commands, const struct command *command);

#endif
