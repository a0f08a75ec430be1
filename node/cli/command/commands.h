// The commands of `shoal`, one function each. They receive their parsed arguments and return the
// exit status. table.c has their rows; command_line_run calls them.
#ifndef SHOAL_NODE_CLI_COMMAND_COMMANDS_H
#define SHOAL_NODE_CLI_COMMAND_COMMANDS_H

// Exit statuses, as in docs/reference/commands.md and the man page.
#define EXIT_OK        0
#define EXIT_FAILED    1 // failure, or a negative answer of the node
#define EXIT_MISUSED   2 // wrong arguments or configuration
#define EXIT_UNREACHED 3 // no running node

struct command_line;
typedef int command_run(struct command_line *line);

command_run command_node, command_config, command_pool;
// status, miners, blocks and the other documents of documents/document.h.
command_run command_query;
command_run command_top;
command_run command_invite;
// payouts, also of past blocks.
command_run command_payouts;
// statement: parts of a sum for the workers of an address.
command_run command_statement;
// work: each worker's work per day, as a CSV file.
command_run command_work;
// account, token, audit: through the running node, or in its files if none runs.
command_run command_account, command_token, command_audit;
// ban, unban, forget, record, log-level, reload, drain, undrain, rejoin, first-node, new-block.
command_run command_operate;
command_run command_disconnect;
command_run command_pair;
command_run command_report, command_recording;
// upgrade: the installed version takes over from the running one.
command_run command_upgrade;
// notify-test: a test message to each receiver of notifications.
command_run command_notify_test;
// notify-secret: the secret of the owners' topics.
command_run command_notify_secret;
// backup, restore: a node's data in a folder of its own.
command_run command_backup, command_restore;
// authority, certificate: the two sides of an offline authority key of Stratum V2.
command_run command_authority, command_certificate;
command_run command_help, command_version, command_man, command_completion;

#endif
