// The table of all commands of `shoal`. Dispatch (main.c), help, man pages and shell completions
// are generated from it. To add a command, add a row in table.c and a function in commands.h;
// line.h parses its arguments according to the row.
#ifndef SHOAL_NODE_CLI_COMMAND_TABLE_H
#define SHOAL_NODE_CLI_COMMAND_TABLE_H

#include "node/cli/command/syntax.h"

// Ends with a row without a name.
extern const struct command command_table[];

// The subcommands and longer option lists, defined in options.c.
extern const struct command_verb command_pool_verbs[], command_account_verbs[],
    command_token_verbs[], command_authority_verbs[], command_certificate_verbs[],
    command_pair_verbs[];
extern const struct command_option command_payouts_options[], command_statement_options[],
    command_work_options[];

#endif
