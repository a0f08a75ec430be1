// What commands print: tables, answers of a node, and the table of commands as help for terminals,
// man pages and shell completions.
#ifndef SHOAL_NODE_CLI_COMMAND_COMMAND_TEXT_H
#define SHOAL_NODE_CLI_COMMAND_COMMAND_TEXT_H

#include "node/base/bytes.h"
#include "node/cli/command/command_table.h"
#include "node/cli/show/show.h"

#define COMMAND_TEXT_MAX      (1u << 20)
#define COMMAND_SENTENCE_SIZE 1024

// The list of all commands, wrapped to `width` columns.
void command_write_list(struct buffer *out, size_t width);
// The description of one command with its flags.
void command_write_help(const struct command *command, struct buffer *out, size_t width);

// The usage of a command, or of one of its verbs, without "shoal": "block HASH [--json] [--data
// DIR]
// [--config FILE]".
void command_write_usage(const struct command *command, const struct command_verb *verb,
                         struct buffer *out);
// "list all accounts" as "List all accounts."
void command_sentence(const char *text, char out[COMMAND_SENTENCE_SIZE]);
// Prints to standard output, clears the text and returns the exit status.
int command_print(struct buffer *text);
// The same for a table, or the text `empty` if it has no rows.
int command_print_table(struct text_table *table, const char *empty);

// A node's answer to a query.
struct command_answer {
    const char *name; // of the document
    struct json_value document;
    const struct buffer *text;      // the document as received, without a newline
    const struct show_coins *coins; // units of amounts; NULL: those that the document names
};
// Prints the text as it is with --json, or if the document has no other form. Returns the exit
// status.
int command_print_answer(const struct command_line *line, const struct command_answer *answer);

// Reports an unknown command and suggests a similar one. Returns EXIT_MISUSED.
int command_unknown(const char *name);

// Columns of the terminal behind standard output; 0 for files and pipes, where nothing is cut.
size_t console_width(void);
// True for a terminal whose TERM is set and not "dumb", unless NO_COLOR is set and not empty.
bool console_has_colours(void);

#endif
