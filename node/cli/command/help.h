// Parts of `shoal help` that the man page and main.c use, too.
#ifndef SHOAL_NODE_CLI_COMMAND_HELP_H
#define SHOAL_NODE_CLI_COMMAND_HELP_H

#include "node/base/bytes.h"
#include "node/cli/command/syntax.h"

#define COMMAND_SENTENCE_SIZE 1024

// The usage of a command, or of one of its verbs, without "shoal": "block HASH [--json]".
void command_write_usage(const struct command *command, const struct command_verb *verb,
                         struct buffer *out);
// "list all accounts" as "List all accounts."
void command_sentence(const char *text, char out[COMMAND_SENTENCE_SIZE]);
// Reports an unknown command and suggests a similar one. Returns EXIT_MISUSED.
int command_unknown(const struct command *commands, const char *name);

#endif
