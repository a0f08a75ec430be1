// Prints the output of commands: texts, tables and answers of a node, fitted to the terminal.
#ifndef SHOAL_NODE_CLI_COMMAND_TEXT_H
#define SHOAL_NODE_CLI_COMMAND_TEXT_H

#include "node/base/bytes.h"
#include "node/cli/command/commands.h"
#include "node/cli/show/show.h"

#define COMMAND_TEXT_MAX    (1u << 20)
#define CONSOLE_WIDTH_USUAL 80

// Prints to standard output, clears the text and returns the exit status.
int command_print(struct buffer *text);
// Like command_print, for a table. Prints the text `empty` if the table has no rows.
int command_print_table(struct text_table *table, const char *empty);

// A node's answer to a query.
struct command_answer {
    const char *name; // document name
    struct json_value document;
    const struct buffer *text;      // the document as received, without a newline
    const struct show_coins *coins; // units of amounts; nullptr: those that the document names
};
// Prints the text as it is with --json, or if the document has no other form. Returns the exit
// status.
int command_print_answer(const struct command_line *line, const struct command_answer *answer);

// Columns of the terminal behind standard output; 0 for files and pipes, where nothing is cut.
size_t console_width(void);
// True for a terminal whose TERM is set and not "dumb", unless NO_COLOR is set and not empty.
bool console_has_colours(void);

#endif
