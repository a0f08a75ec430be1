#include "node/cli/command/command_table.h"
#include "node/mining/swarm/identity_file.h"

static const struct command_option json_option[] = {
    {"json", NULL, "print the whole document as JSON", false},
    {0},
};

static const struct command_option restore_options[] = {
    {"replace", NULL, "overwrite the node in the data directory", false},
    {"json", NULL, "print the result as JSON", false},
    {0},
};

static const struct command_option status_options[] = {
    {"check", NULL,
     "exit with status 1 if the node does not serve miners, has no current full node for a chain "
     "that "
     "they mine, or its blocks are refused or lost",
     false},
    {"json", NULL, "print the whole document as JSON", false},
    {"live", NULL, "also succeed while the node waits for its setup, for health checks", false},
    {0},
};

static const struct command_option workers_options[] = {
    {"away", NULL, "only workers that are not connected", false},
    {"silent", NULL, "only connected workers that send no shares", false},
    {"low", NULL, "only workers below half of their usual hashrate", false},
    {"json", NULL, "print the whole document as JSON", false},
    {0},
};

static const struct command_option invite_options[] = {
    {"address", "HOST[:PORT]", "name or address at which the other node reaches this one", false},
    {"json", NULL, "print the whole document as JSON", false},
    {0},
};

static const struct command_option audit_options[] = {
    {"limit", "N", "maximum number of entries. Default: 50", false},
    {0},
};

static const struct command_option ban_options[] = {
    {"miners", NULL, "ban miners instead of a node", false},
    {"for", "TIME", "duration, for example 1d, 12h or 30m. Default: 1d", false},
    {"reason", "TEXT", "reason, for the audit log", false},
    {0},
};

static const struct command_option unban_options[] = {
    {"miners", NULL, "remove a ban of miners instead of a node", false},
    {0},
};

static const struct command_option help_options[] = {
    {"all", NULL, "list all commands, not only the common ones", false},
    {0},
};

#define TABLE_THEN_JSON                                                                            \
    "Prints a table; --json prints the whole document, which docs/api.md describes."

const struct command command_table[] = {
    {"node", COMMAND_GROUP_RUN, "", "run a node",
     .description =
         "Runs until SIGINT or SIGTERM. The node then asks miners to reconnect, writes all data "
         "to disk and exits; a second signal ends it at once. SIGHUP reloads the configuration, "
         "as \"shoal reload\" does. The log goes to standard error.\n\n\"shoal node --pool "
         "litecoin\" joins the public pool of Litecoin; the others are bitcoin, bitcoincash and "
         "testnet4. Without --daemon, the node looks for the full nodes on this machine. "
         "\"shoal node --setup\" asks for pool and full node in a browser instead.\n\nAny other "
         "pool needs its invitation, or its pool file and a running node (--seed). The first node "
         "of a new pool takes --first-node instead of --seed.",
     .keys = COMMAND_KEYS_ALL, .run = command_node},
    {"config", COMMAND_GROUP_RUN, "", "check the configuration and print all values",
     .description = "Reads the configuration as \"shoal node\" does, with the same flags, and "
                    "prints it as a configuration file without secrets. Warns if this user "
                    "cannot read the pool file or the full node's cookie file.",
     .keys = COMMAND_KEYS_ALL, .run = command_config},
    {"pool", COMMAND_GROUP_RUN, "", "create, show, check or upgrade a pool file",
     .description = "A pool file contains the rules of a pool. All nodes of the pool need the "
                    "same one. The pool id is the hash of all its values; order and comments do "
                    "not matter. A file with a different value belongs to a different pool.",
     .verbs = command_pool_verbs, .run = command_pool},
    {"backup", COMMAND_GROUP_RUN, "DIR", "save the node to a new directory, also while it runs",
     .description =
         "Saves everything that the node needs on another machine: share-chain, records, keys, "
         "accounts, pool file and configuration with its passwords. Only this user can read "
         "the directory. Miners continue meanwhile.\n\nThe exit status is 0 if the backup is "
         "complete. A failed backup is deleted. \"shoal restore\" restores it.",
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_backup},
    {"restore", COMMAND_GROUP_RUN, "DIR", "restore a node from a backup",
     .description =
         "Writes a backup to the data directory (--data), from which \"shoal node\" then "
         "starts. Checks all files first, and replaces all or none. "
         "Configuration file, environment and flags of this machine override the "
         "configuration of the backup; differences are reported.\n\nNever run two copies of a "
         "node: peers connect to only one of them. For a second node, delete " IDENTITY_FILE_NAME
         " from the restored directory before its first start.",
     .keys = COMMAND_KEYS_DATA, .options = restore_options, .run = command_restore},
    {"authority", COMMAND_GROUP_RUN, "", "sign certificates for Stratum V2 on an offline machine",
     .description =
         "Miners with Stratum V2 recognise a node by the authority key, which controls no money. "
         "This command lets that key stay on another machine, and needs no node or network. To "
         "keep the key that miners have, sign with a copy of the node's authority.key.\n\n"
         "  shoal authority sign authority.key SERVER-KEY > node.cert",
     .verbs = command_authority_verbs, .run = command_authority},
    {"certificate", COMMAND_GROUP_RUN, "", "request or install a certificate for Stratum V2",
     .description = "With a certificate from \"shoal authority sign\", the node needs no "
                    "authority.key, and warns before the certificate expires. Miners stay "
                    "connected. Works without a running node, too.",
     .keys = COMMAND_KEYS_DATA, .verbs = command_certificate_verbs, .run = command_certificate},
    {"status", COMMAND_GROUP_ASK, "", "show the status of the node",
     .description =
         "The most important problem comes first, then miners, earnings, blocks, full nodes and "
         "peers.\n\nThe exit status is 0 if the node answers. With --check it is 1 if the node "
         "does not serve miners, for example without a full node, or if a full node refuses its "
         "blocks: shoal status --check || mail ...\n\n" TABLE_THEN_JSON,
     .keys = COMMAND_KEYS_DATA, .options = status_options, .run = command_query},
    {"top", COMMAND_GROUP_ASK, "", "show live status in the terminal",
     .description =
         "Overview, miners, peers, blocks, payouts and workers, updated every second. Keys: 1 to 7 "
         "or Tab select a view, < and > the column to sort by, r reverses the order, h lists all "
         "keys, q or Ctrl-C quits. If the node stops, top waits for it.",
     .keys = COMMAND_KEYS_DATA, .run = command_top},
    {"miners", COMMAND_GROUP_ASK, "", "list connected miners and refused devices",
     .description =
         "One row per connection, with difficulty, hashrate over one and ten minutes, and "
         "shares. Refused devices follow, with the reason.\n\n" TABLE_THEN_JSON,
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"addresses", COMMAND_GROUP_ASK, "", "list this node's miners by payout address",
     .description = "The largest come first; at most 500.\n\n" TABLE_THEN_JSON,
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"address", COMMAND_GROUP_ASK, "[ADDRESS]",
     "list payout addresses, or show the odds and payments of one",
     .description =
         "Chance and size of the next payment to a payout address, its workers, and the blocks "
         "that have paid it. Without ADDRESS, the same as \"shoal addresses\".\n\n" TABLE_THEN_JSON,
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"workers", COMMAND_GROUP_ASK, "[ADDRESS]", "list workers, those with a problem first",
     .description =
         "All workers and refused devices of the node, or the workers of one payout address. With "
         "--away, --silent or --low the "
         "exit status is 1 if there are such workers, so that a script can report them: shoal "
         "workers --away --silent || mail ...\n\nA worker counts as away for three days after it "
         "left. \"shoal forget\" removes it earlier.\n\n" TABLE_THEN_JSON,
     .keys = COMMAND_KEYS_DATA, .options = workers_options, .run = command_query},
    {"payouts", COMMAND_GROUP_ASK, "[ADDRESS]",
     "show payouts of the next block, or payments to an address",
     .description =
         "Without ADDRESS: the outputs of the block being mined, the credits that they are "
         "based on, and credits that count from a later block on. New work is paid from the "
         "sixth block on, or after an hour if blocks take one minute.\n\n"
         "With ADDRESS: what blocks have paid to its miner in each coin, by "
         "month. With --csv, each payment with date, block and amount; without ADDRESS those of "
         "all miners that have ever mined at this node.\n\n"
         "  shoal payouts --csv --from 2026 --to 2026 > payments.csv\n"
         "  shoal payouts --csv --zone Europe/London --price 90 --price DOGE=0.2\n\n"
         "Only blocks that the full node has accepted count. Notes state gaps in the records: "
         "on standard error, and at the end of a file for spreadsheets.",
     .keys = COMMAND_KEYS_DATA, .options = command_payouts_options, .run = command_payouts},
    {"statement", COMMAND_GROUP_ASK, "ADDRESS", "divide income among the workers of an address",
     .description =
         "For sites that mine for several owners under one address. Default period: the current "
         "month.\n\n"
         "  proportional  The sum is divided in proportion to the work in the period.\n"
         "  pplns         Only the last N shares of the period count.\n"
         "  fixed         Each worker gets a fixed price for each share; the rest stays with the "
         "site.\n\n"
         "  shoal statement ADDRESS --from 2026-12 --to 2026-12 --sum 0.063 --groups\n\n"
         "The amounts add up to the sum exactly. Work is kept for three years, per UTC day.",
     .keys = COMMAND_KEYS_DATA, .options = command_statement_options, .run = command_statement},
    {"work", COMMAND_GROUP_ASK, "", "print each worker's work per day as a CSV file",
     .description =
         "One row for each UTC day, payout address and worker, with its accepted work in shares "
         "of difficulty 1. Today's rows still grow. Default period: all days that the node has, "
         "at most three years.\n\n"
         "  shoal work --from 2026-12 --format plain > work.csv\n\n"
         "The file is complete only if the exit status is 0.",
     .keys = COMMAND_KEYS_DATA, .options = command_work_options, .run = command_work},
    {"blocks", COMMAND_GROUP_ASK, "", "list blocks found by this node's miners",
     .description =
         "The newest come first; --json prints all blocks. Luck is the expected work for a "
         "block divided by the work done for it: above 100 % is lucky.\n\n" TABLE_THEN_JSON,
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"block", COMMAND_GROUP_ASK, "BLOCK", "show the payouts of one block",
     .description =
         "BLOCK is its height, or its hash in 64 hex digits, as \"shoal blocks\" and block "
         "explorers show them. The exit status is 1 if the node does not know the "
         "block.\n\n" TABLE_THEN_JSON,
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"luck", COMMAND_GROUP_ASK, "", "compare the pool's blocks with the expected number",
     .description = "For the last day, the last week and all known history. At 100 %, the pool "
                    "found as many blocks as expected.\n\n" TABLE_THEN_JSON,
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"standings", COMMAND_GROUP_ASK, "", "rank the miners of the whole pool by hashrate",
     .description = "The miners of all nodes over the last day, from the share-chain; at most "
                    "500.\n\n" TABLE_THEN_JSON,
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"template", COMMAND_GROUP_ASK, "", "show the block being mined",
     .description = "Value, transactions and size, and the largest coinbase that each kind of "
                    "device accepts.\n\n" TABLE_THEN_JSON,
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"daemons", COMMAND_GROUP_ASK, "", "list full nodes and their problems",
     .description = TABLE_THEN_JSON, .keys = COMMAND_KEYS_DATA, .options = json_option,
     .run = command_query},
    {"peers", COMMAND_GROUP_ASK, "", "show connected nodes, reachability and synchronisation",
     .description = "\"shoal dht\" and \"shoal chain\" have details.\n\n" TABLE_THEN_JSON,
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"dht", COMMAND_GROUP_ASK, "", "show peer discovery and this node's --seed line",
     .description = TABLE_THEN_JSON, .keys = COMMAND_KEYS_DATA, .options = json_option,
     .run = command_query},
    {"invite", COMMAND_GROUP_ASK, "", "print an invitation with which another node joins the pool",
     .description =
         "The other node takes it as \"pool\", or on its first-start page. It contains the rules "
         "of the pool, its secret, this node as a seed if it is reachable, and the setting "
         "rendezvous. With a secret it is a password.\n\nThe exit status is 1 if this node is not "
         "reachable and rendezvous is off. A node without peers may not know its address: set "
         "peer-public, or use --address.",
     .keys = COMMAND_KEYS_DATA, .options = invite_options, .run = command_invite},
    {"chain", COMMAND_GROUP_ASK, "", "show the share-chain and its synchronisation",
     .description = TABLE_THEN_JSON, .keys = COMMAND_KEYS_DATA, .options = json_option,
     .run = command_query},
    {"links", COMMAND_GROUP_ASK, "", "print the newest links of the share-chain as JSON",
     .description = "The output is always JSON.", .keys = COMMAND_KEYS_DATA, .options = json_option,
     .run = command_query},
    {"credits", COMMAND_GROUP_ASK, "", "print the share-chain with all credits as JSON",
     .description = "Every link of the best chain with the credits that it assigns. Payouts can "
                    "be recomputed from them. The output is always JSON.",
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"loose", COMMAND_GROUP_ASK, "", "print shares that no link has credited yet, as JSON",
     .description = "The output is always JSON.", .keys = COMMAND_KEYS_DATA, .options = json_option,
     .run = command_query},
    {"ban", COMMAND_GROUP_OPERATE, "ADDRESS", "disconnect and ban an address",
     .description = "ADDRESS is an IP address without port: of a node, as \"shoal peers\" shows "
                    "it, or with --miners of miners, as \"shoal miners\" shows it. An IPv6 "
                    "address stands for its /64 network. Bans survive a restart of the node.",
     .keys = COMMAND_KEYS_DATA, .options = ban_options, .run = command_operate},
    {"unban", COMMAND_GROUP_OPERATE, "ADDRESS", "remove all bans of an address",
     .description = "This includes bans that the node set itself.", .keys = COMMAND_KEYS_DATA,
     .options = unban_options, .run = command_operate},
    {"disconnect", COMMAND_GROUP_OPERATE, "SESSION", "close the connection of one miner",
     .description = "SESSION is the number in the last column of \"shoal miners\", which a "
                    "narrow terminal leaves out. The miner may reconnect at once.",
     .keys = COMMAND_KEYS_DATA, .run = command_operate},
    {"forget", COMMAND_GROUP_OPERATE, "ADDRESS [NAME]", "remove absent workers from all lists",
     .description = "Removes the worker NAME of a payout address, or without NAME all its absent "
                    "workers, with their statistics. A worker that returns is listed again.",
     .keys = COMMAND_KEYS_DATA, .run = command_operate},
    {"log-level", COMMAND_GROUP_OPERATE, "error|warn|info|debug",
     "set the log level until the next reload or restart",
     .description = "The configuration does not change.", .keys = COMMAND_KEYS_DATA,
     .run = command_operate},
    {"reload", COMMAND_GROUP_OPERATE, "", "reload the configuration",
     .description = "Reads file and environment again, as SIGHUP does; the flags of the running "
                    "node still apply. Prints for each changed key whether it was applied or "
                    "needs a restart. If the configuration has an error, nothing changes.",
     .keys = COMMAND_KEYS_DATA, .run = command_operate},
    {"upgrade", COMMAND_GROUP_OPERATE, "",
     "switch to the installed version without disconnecting miners",
     .description = "If the new program does not become ready, the running one continues. "
                    "Miners with TLS reconnect.",
     .keys = COMMAND_KEYS_DATA, .run = command_upgrade},
    {"drain", COMMAND_GROUP_OPERATE, "",
     "send all miners to their backup pool and accept no new ones",
     .description = "Use it before a restart: miners fail over to their backup pool, /readyz "
                    "returns 503, and the node stays connected to its peers.",
     .keys = COMMAND_KEYS_DATA, .run = command_operate},
    {"undrain", COMMAND_GROUP_OPERATE, "", "accept miners again",
     .description = "Reverts \"shoal drain\", as a restart does.", .keys = COMMAND_KEYS_DATA,
     .run = command_operate},
    {"new-block", COMMAND_GROUP_OPERATE, "HASH",
     "request work on a new block, for blocknotify of full nodes",
     .description =
         "For the configuration of a full node that runs as the same user:\n\n  blocknotify=shoal "
         "new-block %s\n\nThe node asks its full node for the newest block at once, unless it has "
         "work on HASH already. Prints nothing on success.",
     .keys = COMMAND_KEYS_DATA, .run = command_operate},
    {"notify-test", COMMAND_GROUP_OPERATE, "",
     "send a test message to each receiver of notifications",
     .description = "Prints the answer of each receiver. The exit status is 1 if one did not "
                    "accept the message.",
     .keys = COMMAND_KEYS_DATA, .run = command_notify_test},
    {"notify-secret", COMMAND_GROUP_OPERATE, "", "print the secret of the owners' ntfy topics",
     .description = "Set it as notify-secret on the other nodes of a site. Each owner then has one "
                    "topic for all nodes, and subscriptions to the topics of this node stay valid.",
     .keys = COMMAND_KEYS_DATA, .run = command_notify_secret},
    {"account", COMMAND_GROUP_OPERATE, "", "manage dashboard accounts",
     .description = "Roles: a viewer sees addresses of miners and nodes, and the configuration. "
                    "An operator can also control the node. An admin can also manage accounts. "
                    "Passwords are read from the terminal, or as one line from standard input. "
                    "Works without a running node, too.",
     .keys = COMMAND_KEYS_DATA, .verbs = command_account_verbs, .run = command_account},
    {"token", COMMAND_GROUP_OPERATE, "", "manage API tokens",
     .description = "A program sends its token in the header \"Authorization: Bearer TOKEN\". "
                    "Works without a running node, too.",
     .keys = COMMAND_KEYS_DATA, .verbs = command_token_verbs, .run = command_token},
    {"audit", COMMAND_GROUP_OPERATE, "", "show the latest audit log entries",
     .description = "The log records every change and every sign-in attempt, in the file "
                    "audit.log of the data directory.",
     .keys = COMMAND_KEYS_DATA, .options = audit_options, .run = command_audit},
    {"help", COMMAND_GROUP_ABOUT, "[COMMAND]", "list commands, or describe one",
     .description = "The same as \"shoal --help\" and \"shoal COMMAND --help\". \"shoal help "
                    "config\" describes all configuration keys.",
     .options = help_options, .run = command_help},
    {"man", COMMAND_GROUP_ABOUT, "[shoal|shoal.conf]", "print a manual page",
     .description = "The output is roff: \"shoal man | man -l -\" displays it. Packages install "
                    "both pages.",
     .run = command_man},
    {"completion", COMMAND_GROUP_ABOUT, "bash|zsh|fish", "print a completion script for a shell",
     .description = "Packages install the scripts. Without a package, add this line to "
                    "~/.bashrc: . <(shoal completion bash)",
     .run = command_completion},
    {"version", COMMAND_GROUP_ABOUT, "", "print version, copyright and licence",
     .description = "The same as \"shoal --version\".", .run = command_version},
    {0},
};
