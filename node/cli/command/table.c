#include "node/cli/command/table.h"
#include "node/mining/swarm/identity_file.h"

static const struct command_option json_option[] = {
    {"json", nullptr, "print all fields as JSON", false},
    {},
};

static const struct command_option restore_options[] = {
    {"replace", nullptr, "restore over the node in the data directory, and keep its store", false},
    {"all", nullptr, "take settings, accounts, keys, bans and receivers also from an older backup",
     false},
    {"keep", nullptr, "keep those of the node, also if the backup has other changes", false},
    {"json", nullptr, "print the result as JSON", false},
    {},
};

static const struct command_option reset_options[] = {
    {"yes", nullptr, "do not ask for confirmation", false},
    {},
};

static const struct command_option status_options[] = {
    {"check", nullptr,
     "exit with status 1 if miners get no work or outdated work, or if the node's blocks are "
     "refused or lost",
     false},
    {"json", nullptr, "print all fields as JSON", false},
    {"live", nullptr, "also succeed while the node waits for its setup, for health checks", false},
    {"strict", nullptr,
     "like --check, but also fail on any loss of money, and if your full node has failed", false},
    {},
};

static const struct command_option workers_options[] = {
    {"away", nullptr, "only workers that are not connected", false},
    {"silent", nullptr, "only connected workers that send no shares", false},
    {"low", nullptr, "only workers below half of their usual hashrate", false},
    {"json", nullptr, "print all fields as JSON", false},
    {},
};

static const struct command_option invite_options[] = {
    {"address", "HOST[:PORT]", "name or address at which the other node reaches this one", false},
    {"new-secret", nullptr, "first replace the pool's secret, which disconnects all other nodes",
     false},
    {"json", nullptr, "print all fields as JSON", false},
    {},
};

static const struct command_option audit_options[] = {
    {"limit", "N", "maximum number of entries. Default: 50", false},
    {},
};

static const struct command_option ban_options[] = {
    {"miners", nullptr, "ban miners instead of a node", false},
    {"for", "TIME", "duration, for example 1d, 12h or 30m. Default: 1d", false},
    {"reason", "TEXT", "reason, for the audit log", false},
    {},
};

static const struct command_option unban_options[] = {
    {"miners", nullptr, "remove a ban of miners instead of a node", false},
    {},
};

static const struct command_option help_options[] = {
    {"all", nullptr, "list all commands, not only the common ones", false},
    {},
};

#define JSON_HELP "--json prints all fields for scripts; docs/reference/api.md describes them."
#define WORKER_HELP                                                                                \
    "WORKER is a worker's name, such as rig1. If several payout addresses use that name, write "   \
    "ADDRESS.rig1."
#define ADDRESS_HELP "ADDRESS is a payout address, or the name of one of its workers."

const struct command command_table[] = {
    {"node", COMMAND_GROUP_RUN, "", "run a node",
     .description =
         "Runs until you press Ctrl-C or send SIGTERM. The node then asks miners to reconnect, "
         "writes all data to disk and exits; a second signal ends it at once. SIGHUP reloads the "
         "configuration, as \"shoal reload\" does. The log goes to standard error.\n\nThe public "
         "pools are bitcoin, bitcoincash, litecoin, testnet4 and chipnet. Without --daemon, shoal "
         "looks for "
         "a full node on this machine.\n\nAny other pool needs its invitation, or its pool file "
         "and a running node (--seed). The first node of a new pool takes --first-node instead of "
         "--seed.",
     .examples = "# Set up a node in your browser\n"
                 "shoal node --setup\n"
                 "# Join the public Bitcoin Cash pool, with a full node on this machine\n"
                 "shoal node --pool bitcoincash\n",
     .keys = COMMAND_KEYS_ALL, .run = command_node},
    {"config", COMMAND_GROUP_RUN, "", "check the configuration and print all settings",
     .description = "Reads the configuration as \"shoal node\" does, with the same flags, and "
                    "prints it as a configuration file without secrets. Fails if the node "
                    "would refuse these settings or their pool. Warns of a missing seed, and if "
                    "this user cannot read the full node's cookie file.",
     .examples = "# Check a configuration file before you use it\n"
                 "shoal config --config shoal.conf\n",
     .keys = COMMAND_KEYS_ALL, .run = command_config},
    {"pool", COMMAND_GROUP_RUN, "", "create, show, check or upgrade a pool file",
     .description = "A pool file contains the rules of a pool. All nodes of the pool need the "
                    "same one. The pool id is the hash of all its values; order and comments do "
                    "not matter. A file with a different value belongs to a different pool.",
     .examples = "# Show the rules of a public pool\n"
                 "shoal pool show bitcoincash\n",
     .verbs = command_pool_verbs, .run = command_pool},
    {"backup", COMMAND_GROUP_RUN, "DIR", "back up the node, even while it runs",
     .description = "Saves everything that the node needs on another machine: share-chain, "
                    "records, keys, accounts, pool file and configuration with its passwords. DIR "
                    "must be a new directory, and only this user can read it. Miners keep working "
                    "during the backup.\n\nThe exit status is 0 if the backup is complete. A "
                    "failed backup is deleted. To use a backup, run \"shoal restore\".",
     .examples = "# Back up the node\n"
                 "shoal backup my-backup\n",
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_backup},
    {"restore", COMMAND_GROUP_RUN, "DIR", "restore a node from a backup",
     .description =
         "Writes a backup to the data directory (--data), from which \"shoal node\" then starts. "
         "Checks all files first, and replaces all or none. Over the node that made the backup, "
         "the pool, settings, accounts, keys, bans and receivers come from the newer of the two. "
         "This machine's configuration file, "
         "environment and flags override the settings in the backup; the command lists the "
         "differences.\n\nNever run two copies of a node: peers connect to only one of them. For a "
         "second node, delete " IDENTITY_FILE_NAME
         " from the restored directory before its first start.",
     .examples = "# Restore a backup into a new data directory\n"
                 "shoal restore my-backup --data new-node\n",
     .keys = COMMAND_KEYS_DATA, .options = restore_options, .replaces_setup = true,
     .run = command_restore},
    {"authority", COMMAND_GROUP_RUN, "", "sign certificates for Stratum V2 on an offline machine",
     .description =
         "Miners with Stratum V2 recognise a node by the authority key, which controls no money. "
         "This command lets that key stay on another machine, and needs no node or network. To "
         "keep the key that miners have, sign with a copy of the node's authority.key.",
     .examples = "# Create an authority key\n"
                 "shoal authority new authority.key\n"
                 "# Sign the server key that a node has printed\n"
                 "shoal authority sign authority.key SERVER-KEY > node.cert\n",
     .verbs = command_authority_verbs, .run = command_authority},
    {"certificate", COMMAND_GROUP_RUN, "", "request or install a certificate for Stratum V2",
     .description = "With a certificate from \"shoal authority sign\", the node needs no "
                    "authority.key, and warns before the certificate expires. Miners stay "
                    "connected. This works even if the node is stopped.",
     .examples = "# Print this node's server key\n"
                 "shoal certificate request\n",
     .keys = COMMAND_KEYS_DATA, .verbs = command_certificate_verbs, .run = command_certificate},
    {"status", COMMAND_GROUP_ASK, "", "show whether everything works, and what to do if not",
     .description = "The first line is the verdict. Any problems follow, each with its remedy. A "
                    "new node also shows its checklist. Then come miners, earnings, blocks, full "
                    "nodes and peers.\n\nThe exit status is 0 whenever the node answers, unless "
                    "you add --check or --strict.\n\n" JSON_HELP,
     .examples = "# See whether everything works\n"
                 "shoal status\n"
                 "# Check the node from a script\n"
                 "shoal status --check --strict > status.txt\n",
     .keys = COMMAND_KEYS_DATA, .options = status_options, .run = command_query},
    {"top", COMMAND_GROUP_ASK, "", "show live status in the terminal",
     .description =
         "Overview, miners, peers, blocks, payouts and workers, updated every second. Keys: 1 to 7 "
         "or Tab select a view, < and > the column to sort by, r reverses the order, h lists all "
         "keys, q or Ctrl-C quits. If the node stops, top waits for it.",
     .keys = COMMAND_KEYS_DATA, .run = command_top},
    {"miners", COMMAND_GROUP_ASK, "[WORKER]", "list connected miners and refused devices",
     .description = "One row per connection, with difficulty, hashrate over one and ten minutes, "
                    "and shares. Refused devices follow, with the reason.\n\n" WORKER_HELP
                    " A payout address selects all its connections.\n\n" JSON_HELP,
     .examples = "# Show the connections of one worker\n"
                 "shoal miners rig1\n",
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"addresses", COMMAND_GROUP_ASK, "", "compare the payout addresses that mine at this node",
     .description = "One row per address, with its workers and hashrate. The highest hashrate "
                    "comes first, and the table has at most 500 rows.\n\n" JSON_HELP,
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"address", COMMAND_GROUP_ASK, "[ADDRESS]", "show your odds, next payment and past payments",
     .description = "Shows the chance and size of the next payment to an address, its workers, and "
                    "the blocks that have paid it.\n\n" ADDRESS_HELP
                    " You can leave it out if only one address mines here. With several addresses "
                    "or with --json, you then get the list of addresses.\n\n" JSON_HELP,
     .examples = "# See when you can expect a payment\n"
                 "shoal address\n"
                 "# Show the address that rig1 mines for\n"
                 "shoal address rig1\n",
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"workers", COMMAND_GROUP_ASK, "[WORKER]", "list workers, those with a problem first",
     .description =
         "Lists all workers and refused devices. To see only some, add a worker's name, a payout "
         "address, or both as ADDRESS.NAME. With --away, --silent or --low, the exit status is 1 "
         "if any worker is listed, so a script can alert you.\n\nA worker counts as away for three "
         "days after it left. \"shoal forget\" removes it earlier.\n\n" JSON_HELP,
     .examples = "# Check one worker\n"
                 "shoal workers rig1\n"
                 "# List the workers that have stopped\n"
                 "shoal workers --away --silent\n",
     .keys = COMMAND_KEYS_DATA, .options = workers_options, .run = command_query},
    {"payouts", COMMAND_GROUP_ASK, "[ADDRESS]",
     "show payouts of the next block, or payments to an address",
     .description = "Without ADDRESS, shows what the next block pays to each miner. The pool pays "
                    "by PPLNS: a block is divided according to recent work. New work is paid from "
                    "the sixth block on, or after an hour if blocks take one minute.\n\nWith "
                    "ADDRESS, shows its past payments by month, in each coin. " ADDRESS_HELP
                    "\n\n--csv lists each payment with its date, block and amount. Without "
                    "ADDRESS, the file covers everyone who has mined at this node.\n\nOnly blocks "
                    "that the full node has accepted count, or without a full node those that "
                    "are mature. Any gaps in the records are reported on standard error, and at "
                    "the end of a spreadsheet file.",
     .examples = "# See what an address has been paid\n"
                 "shoal payouts ADDRESS\n"
                 "# Save a year's payments for your tax return\n"
                 "shoal payouts --csv --from 2026 --to 2026 > payments.csv\n"
                 "# List payments in local time, valued at 90 per coin\n"
                 "shoal payouts --csv --zone Europe/London --price 90\n",
     .keys = COMMAND_KEYS_DATA, .options = command_payouts_options, .run = command_payouts},
    {"statement", COMMAND_GROUP_ASK, "ADDRESS", "divide income among the workers of an address",
     .description =
         "For sites that mine for several owners under one address. The default period "
         "is the current month. Without --sum, it divides what the address was paid in "
         "the period, in the pool's own coin, except with the method fixed. " ADDRESS_HELP
         "\n\n  proportional  The sum is divided in proportion to the work in the "
         "period.\n  pplns         Only the last N shares of the period count.\n  fixed "
         "        Each share earns a fixed price; the site keeps the rest.\n\nThe "
         "amounts add up to the sum exactly. Work is kept for three years, per UTC day.",
     .examples = "# Divide this month's 0.063 coins among groups of workers\n"
                 "shoal statement ADDRESS --sum 0.063 --groups\n",
     .keys = COMMAND_KEYS_DATA, .options = command_statement_options, .run = command_statement},
    {"work", COMMAND_GROUP_ASK, "", "print each worker's work per day as a CSV file",
     .description =
         "One row for each UTC day, payout address and worker, with its accepted work in shares of "
         "difficulty 1. Today's rows are not final yet. By default, the file covers all recorded "
         "days, up to three years.\n\nThe file is complete only if the exit status is 0.",
     .examples = "# Save all recorded work for a database\n"
                 "shoal work --format plain > work.csv\n",
     .keys = COMMAND_KEYS_DATA, .options = command_work_options, .run = command_work},
    {"blocks", COMMAND_GROUP_ASK, "", "list the pool's blocks",
     .description =
         "The newest come first, with this node's solo blocks among them. Luck is the expected "
         "work for a block divided by the work done for it: above 100 % is lucky. With --json, "
         "\"blocks\" has all blocks of this node's miners, and \"others\" the newest of other "
         "nodes.\n\n" JSON_HELP,
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"block", COMMAND_GROUP_ASK, "BLOCK", "show a block's payouts and the work behind them",
     .description =
         "BLOCK is its height, or its hash in 64 hex digits, as \"shoal blocks\" and block "
         "explorers show them. Each address is listed with its work, the amount due for it, its "
         "payout, and its chance if small payouts were drawn by lot. --json prints only the "
         "block and its payouts. The exit status is 1 if the node does not know the "
         "block.\n\n" JSON_HELP,
     .examples = "# Show what a block paid\n"
                 "shoal block 912345\n",
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"evidence", COMMAND_GROUP_ASK, "BLOCK", "print the credits behind a block, for a check",
     .description =
         "BLOCK is its height or hash. The output is always JSON. Save it as a file, from which "
         "the script shoal-check-payout recomputes the block's payouts. The exit status is 1 if "
         "the node has pruned the shares that the block pays.",
     .examples = "# Save the evidence for a block\n"
                 "shoal evidence 912345 > block.json\n",
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"events", COMMAND_GROUP_ASK, "", "list what has happened",
     .description = "Stopped workers, problems, blocks, payments and daily summaries, the newest "
                    "first. The node keeps its last 1,000 notifications, even if it has no "
                    "receiver for them.\n\n" JSON_HELP,
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"luck", COMMAND_GROUP_ASK, "", "compare the pool's blocks with the expected number",
     .description = "For the last day, the last week and all known history. At 100 %, the pool "
                    "found as many blocks as expected.\n\n" JSON_HELP,
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"standings", COMMAND_GROUP_ASK, "", "rank the miners of the whole pool by hashrate",
     .description = "The miners of all nodes over the last day, from the share-chain; at most "
                    "500.\n\n" JSON_HELP,
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"template", COMMAND_GROUP_ASK, "", "show the block being mined",
     .description = "Value, transactions and size, and the largest coinbase that each kind of "
                    "device accepts.\n\n" JSON_HELP,
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"daemons", COMMAND_GROUP_ASK, "", "list full nodes and their problems",
     .description = "Shows whether each full node is reachable and synced, and which one supplies "
                    "the work.\n\n" JSON_HELP,
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"peers", COMMAND_GROUP_ASK, "", "show connected nodes, reachability and synchronisation",
     .description = "\"shoal dht\" and \"shoal chain\" have details.\n\n" JSON_HELP,
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"dht", COMMAND_GROUP_ASK, "", "show peer discovery and this node's --seed line",
     .description = "Shows whether other nodes can reach your peer port, and the seed with which "
                    "they can join through this node.\n\n" JSON_HELP,
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
    {"invite", COMMAND_GROUP_ASK, "", "print an invitation to your pool",
     .description =
         "Your friend pastes the invitation into the setup page, or into the setting pool. It "
         "contains the pool's rules and how to find its nodes. An invitation to a private pool "
         "also contains the pool's secret, so treat it like a password.\n\nThe exit status is 1 if "
         "this node is not reachable and rendezvous is off. A node without peers may not know its "
         "address: set peer-public, or use --address.\n\n--new-secret makes a pool private, or "
         "removes a member. The node restarts. Send the new invitation at once to "
         "the members who stay.",
     .examples = "# Invite a friend on your home network\n"
                 "shoal invite --address 192.168.1.20\n",
     .keys = COMMAND_KEYS_DATA, .options = invite_options, .run = command_invite},
    {"chain", COMMAND_GROUP_ASK, "", "show the share-chain and its synchronisation",
     .description =
         "The share-chain is the pool's common record of everyone's work. Its entries are called "
         "links, and the shares that they credit are called grains.\n\n" JSON_HELP,
     .keys = COMMAND_KEYS_DATA, .options = json_option, .run = command_query},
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
    {"ban", COMMAND_GROUP_OPERATE, "TARGET", "disconnect and ban a worker or an IP address",
     .description = "TARGET is a connected worker's name, or an IP address without a port. A name "
                    "bans all miners at that worker's IP address. An IP address bans the peers "
                    "there, or with --miners the miners. An IPv6 address stands for its /64 "
                    "network. Bans survive a restart of the node.",
     .examples = "# Keep a worker out for an hour\n"
                 "shoal ban rig1 --for 1h\n"
                 "# Ban a peer for a day\n"
                 "shoal ban 192.0.2.7\n",
     .keys = COMMAND_KEYS_DATA, .options = ban_options, .run = command_operate},
    {"unban", COMMAND_GROUP_OPERATE, "IP", "end the ban of an IP address",
     .description = "\"shoal peers\" and \"shoal miners\" list the banned IP addresses. You can "
                    "also end a ban that the node set itself.",
     .examples = "# End a peer's ban\n"
                 "shoal unban 192.0.2.7\n",
     .keys = COMMAND_KEYS_DATA, .options = unban_options, .run = command_operate},
    {"disconnect", COMMAND_GROUP_OPERATE, "WORKER", "disconnect a worker",
     .description =
         "Closes all connections of the worker. It may reconnect at once.\n\n" WORKER_HELP
         "\n\nTo close a single connection, give its session number from \"shoal miners\" instead. "
         "A number always means a session; for a worker named 7, write ADDRESS.7.",
     .examples = "# Make a worker reconnect\n"
                 "shoal disconnect rig1\n",
     .keys = COMMAND_KEYS_DATA, .run = command_disconnect},
    {"forget", COMMAND_GROUP_OPERATE, "WORKER [NAME]", "remove absent workers from all lists",
     .description =
         "Removes a worker that is no longer connected, with its statistics. If it returns, it is "
         "listed again.\n\n" WORKER_HELP
         " A payout address removes all its absent workers, or only the one called NAME.",
     .examples = "# Remove a miner that you have sold\n"
                 "shoal forget old-rig\n",
     .keys = COMMAND_KEYS_DATA, .run = command_operate},
    {"reset-best", COMMAND_GROUP_OPERATE, "WORKER", "reset the best share of a worker or address",
     .description =
         "Asks for confirmation. The standings of the pool do not change.\n\n" WORKER_HELP
         " A payout address resets all its workers, too.",
     .examples = "# Count anew after tuning a miner\n"
                 "shoal reset-best bitaxe\n",
     .options = reset_options, .keys = COMMAND_KEYS_DATA, .run = command_operate},
    {"pair", COMMAND_GROUP_OPERATE, "", "say which Dogecoin addresses are yours",
     .description =
         "The tax file of a Litecoin address has the payments to the Dogecoin addresses that your "
         "own miners have named with it. Add an address that you have used only at another node "
         "or for rented hashrate, and remove one that is not yours. This applies to payments of "
         "any age, and changes no payout.",
     .keys = COMMAND_KEYS_DATA, .verbs = command_pair_verbs, .run = command_pair},
    {"report", COMMAND_GROUP_OPERATE, "", "print a fault report without secrets or addresses",
     .description =
         "Has no secrets, and labels in place of names and addresses. Includes the latest "
         "recording, or the reason why the node does not start. Nothing is sent.",
     .examples = "# Save a report to attach to an issue\n"
                 "shoal report > shoal-report.txt\n",
     .keys = COMMAND_KEYS_DATA, .takes_config_error = true, .run = command_report},
    {"record", COMMAND_GROUP_OPERATE, "DEVICE", "record the Stratum messages of a device",
     .description = "DEVICE is a worker name or an IP address. Waits up to an hour for its next "
                    "connection, then records for ten minutes. Replaces the previous recording.",
     .examples = "# Record a miner that cannot log in\n"
                 "shoal record 192.168.1.50\n",
     .keys = COMMAND_KEYS_DATA, .run = command_operate},
    {"recording", COMMAND_GROUP_OPERATE, "", "print the latest recording, which is private",
     .description = "Passwords are blanked, but addresses and shares are whole. \"shoal report\" "
                    "has a version that you can publish.",
     .examples = "# Read the messages so far\n"
                 "shoal recording\n",
     .keys = COMMAND_KEYS_DATA, .run = command_recording},
    {"log-level", COMMAND_GROUP_OPERATE, "error|warn|info|debug",
     "set the log level until the next reload or restart",
     .description = "The configuration does not change.",
     .examples = "# Log more detail while you look into a problem\n"
                 "shoal log-level debug\n",
     .keys = COMMAND_KEYS_DATA, .run = command_operate},
    {"reload", COMMAND_GROUP_OPERATE, "", "reload the configuration",
     .description =
         "Reads the configuration file and the environment again, as SIGHUP does; the flags of the "
         "running node still apply. Prints whether each changed setting was applied or needs a "
         "restart. If the configuration has an error, nothing changes.",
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
    {"rejoin", COMMAND_GROUP_OPERATE, "", "return to a pool that dropped your shares",
     .description = "If the pool drops clearly more than 5 % of your work, that counts as a "
                    "strike. After repeated strikes in a public pool, the node rests: your miners "
                    "leave the pool for a while. This command ends the rest, and clears all "
                    "strikes and their warnings. Use it only if you have removed the cause: if a "
                    "large miner drops your shares, your miners work for it again.",
     .keys = COMMAND_KEYS_DATA, .run = command_operate},
    {"first-node", COMMAND_GROUP_OPERATE, "on|off", "mine for the pool without other nodes",
     .description =
         "Turn this on if all other members have left your pool for good. It needs no "
         "restart, and holds until the next sync with a peer. If another node still "
         "mines, the pool splits, and the weaker part loses its credit. \"off\" ends it at once.",
     .keys = COMMAND_KEYS_DATA, .run = command_operate},
    {"new-block", COMMAND_GROUP_OPERATE, "HASH",
     "report a new block, for a full node's blocknotify",
     .description =
         "If your full node runs as the same user, add this line to its configuration:\n\n  "
         "blocknotify=shoal new-block %s\n\nshoal then asks the full node for the newest block at "
         "once, unless it has work on HASH already. Prints nothing on success.",
     .keys = COMMAND_KEYS_DATA, .run = command_operate},
    {"notify-test", COMMAND_GROUP_OPERATE, "", "send a test notification to each receiver",
     .description = "A receiver is a place that notifications go to, such as a chat or a mailbox. "
                    "Prints the answer of each. The exit status is 1 if one did not accept the "
                    "message.",
     .keys = COMMAND_KEYS_DATA, .run = command_notify_test},
    {"notify-secret", COMMAND_GROUP_OPERATE, "", "print the secret of the owners' ntfy topics",
     .description = "Set it as notify-secret on the other nodes of a site. Each owner then has one "
                    "topic for all nodes, and subscriptions to the topics of this node stay valid.",
     .keys = COMMAND_KEYS_DATA, .run = command_notify_secret},
    {"account", COMMAND_GROUP_OPERATE, "", "manage dashboard accounts",
     .description = "Roles: a viewer sees addresses of miners and nodes, and the configuration. An "
                    "operator can also control the node. An admin can also manage accounts. "
                    "Passwords are read from the terminal, or as one line from standard input. "
                    "This works even if the node is stopped.",
     .examples = "# Create an account\n"
                 "shoal account add alice --role admin\n"
                 "# Replace a forgotten password\n"
                 "shoal account password alice\n",
     .keys = COMMAND_KEYS_DATA, .verbs = command_account_verbs, .run = command_account},
    {"token", COMMAND_GROUP_OPERATE, "", "manage API tokens",
     .description = "A program sends its token in the header \"Authorization: Bearer TOKEN\". This "
                    "works even if the node is stopped.",
     .examples = "# Give Grafana read access\n"
                 "shoal token create --role viewer --label grafana\n",
     .keys = COMMAND_KEYS_DATA, .verbs = command_token_verbs, .run = command_token},
    {"audit", COMMAND_GROUP_OPERATE, "", "show the latest audit log entries",
     .description = "The log records every change and every sign-in attempt, in the file "
                    "audit.log of the data directory.",
     .keys = COMMAND_KEYS_DATA, .options = audit_options, .run = command_audit},
    {"help", COMMAND_GROUP_ABOUT, "[COMMAND]", "list commands, or explain a command or topic",
     .description = "The same as \"shoal --help\" and \"shoal COMMAND --help\". \"shoal help "
                    "config\" describes all settings. The topics are split, fallback and tor.",
     .examples = "# Learn how to keep most of your hashrate at a fall-back pool\n"
                 "shoal help split\n",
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
    {},
};
