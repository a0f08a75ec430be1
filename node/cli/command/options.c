// The subcommands and the longer option lists of the commands in table.c.
#include "node/cli/command/table.h"

#define POOL_DAEMON_OPTIONS                                                                        \
    {"daemon-user", "NAME", "RPC user, as for \"shoal node\"", false},                             \
        {"daemon-password", "TEXT",                                                                \
         "RPC password. Flags are visible to all users of the machine: set "                       \
         "SHOAL_DAEMON_PASSWORD instead",                                                          \
         false},                                                                                   \
    {                                                                                              \
        "daemon-cookie", "FILE", "cookie file of the full node, as for \"shoal node\"", false      \
    }

static const struct command_option pool_new_options[] = {
    {"hashrate", "RATE",
     "expected hashrate of the pool, for example 500T. Sets --easiest-bits for a tenth of it, or "
     "for all of it with --link-spacing 1, where that target never becomes harder. Default on test "
     "chains: one processor core",
     false},
    {"daemon", "URL",
     "running full node that provides --anchor-height, --anchor-header and --anchor-prev-time: "
     "the last block at a multiple of 2016 that is at least 144 blocks deep and that the pool "
     "can start from",
     false},
    POOL_DAEMON_OPTIONS,
    {},
};

static const struct command_option pool_upgrade_options[] = {
    {"daemon", "URL", "running full node that provides the new anchor, as for \"pool new\"", true},
    POOL_DAEMON_OPTIONS,
    {"aux-chain", "CHAIN",
     "second coin that the same work mines, as for \"pool new\". Default: that of the previous "
     "pool; after version 1, that of a new pool",
     false},
    {},
};

const struct command_verb command_pool_verbs[] = {
    {"new", "FILE",
     "create a pool file. Flags set its rules. With - as FILE, it is written to standard output. "
     "--genesis-time defaults to the current time",
     pool_new_options, true},
    {"upgrade", "FILE NEW-FILE",
     "create the successor of a pool that uses protocol version 1 or 2, with the new defaults for "
     "grains and otherwise the same settings, and "
     "print how to move to it",
     pool_upgrade_options, false},
    {"show", "POOL", "print and explain the rules of a pool file, built-in pool or invitation",
     nullptr, false},
    {"check", "POOL", "check a pool file, built-in pool or invitation, and print its pool id",
     nullptr, false},
    {"secret", "", "create a secret for a private pool; all its nodes need the same one", nullptr,
     false},
    {},
};

static const struct command_option account_add_options[] = {
    {"role", "viewer|operator|admin", "permissions of the account", true},
    {},
};

static const struct command_option account_totp_options[] = {
    {"remove", nullptr, "turn off two-factor sign-in", false},
    {},
};

const struct command_verb command_account_verbs[] = {
    {"add", "NAME", "create an account; asks for its password", account_add_options, false},
    {"list", "", "list all accounts and their roles", nullptr, false},
    {"remove", "NAME", "remove an account with its sessions and tokens", nullptr, false},
    {"password", "NAME", "change the password of an account and end its sessions", nullptr, false},
    {"totp", "NAME", "turn on two-factor sign-in with time-based codes (TOTP)",
     account_totp_options, false},
    {},
};

static const struct command_option token_create_options[] = {
    {"role", "viewer|operator|admin", "permissions of the token", true},
    {"label", "TEXT", "purpose of the token, shown in lists", true},
    {"expires", "TIME", "lifetime, for example 30d or 12h, or never. Default: 90d", false},
    {},
};

const struct command_verb command_token_verbs[] = {
    {"create", "", "create a token and print it, once only", token_create_options, false},
    {"list", "", "list all tokens, without their secrets", nullptr, false},
    {"revoke", "ID", "revoke a token", nullptr, false},
    {},
};

const struct command_verb command_pair_verbs[] = {
    {"add", "LITECOIN DOGECOIN", "count the second address for the first", nullptr, false},
    {"remove", "LITECOIN DOGECOIN", "stop counting it", nullptr, false},
    {},
};

static const struct command_option authority_sign_options[] = {
    {"for", "TIME", "lifetime of the certificate, from 1d to 3650d. Default: 180d", false},
    {},
};

const struct command_verb command_authority_verbs[] = {
    {"new", "FILE", "create an authority key, and print its public key", nullptr, false},
    {"sign", "FILE SERVER-KEY",
     "print a certificate for the server key of a node, signed with the authority key in FILE",
     authority_sign_options, false},
    {},
};

static const struct command_option certificate_install_options[] = {
    {"new-authority", nullptr, "accept a different authority key; miners then need its public key",
     false},
    {},
};

const struct command_verb command_certificate_verbs[] = {
    {"request", "", "print the server key of this node; the first call creates it", nullptr, false},
    {"install", "FILE",
     "check and save a certificate, and reload a running node. With - as FILE, it is read from "
     "standard input",
     certificate_install_options, false},
    {},
};

#define DATE_OPTIONS                                                                               \
    {"from", "DATE", "first day: 2026-12-31, 2026-12 or 2026", false},                             \
    {                                                                                              \
        "to", "DATE", "last day, in the same format", false                                        \
    }

#define FORMATS "comma|semicolon|decimal-comma|plain"
#define FORMATS_HELP                                                                               \
    "CSV format that your spreadsheet expects. Most of Europe and South America: decimal-comma; "  \
    "Switzerland: semicolon; databases and programs: plain. "
#define FORMAT_OPTION {"format", FORMATS, FORMATS_HELP "Default: comma", false}

const struct command_option command_payouts_options[] = {
    {"csv", nullptr, "print all payments as a CSV file, for tax records", false},
    DATE_OPTIONS,
    {"all", nullptr, "with --csv and no ADDRESS: include other nodes' miners and all solo blocks",
     false},
    {"no-guests", nullptr,
     "with --csv and no ADDRESS: leave out the guests of a public node, as the formats of tax "
     "programs do",
     false},
    {"chain", "NAME",
     "only the payments of this chain, such as chipnet. Without it, a file that has real coins "
     "leaves out test coins",
     false},
    {"zone", "ZONE", "time zone of all dates, such as Europe/London or +01:00. Default: UTC",
     false},
    {"price", "PRICE...",
     "price of a coin, or a file of dates and prices, such as an export of CoinGecko, "
     "CoinMarketCap or Yahoo; adds the columns price and "
     "value. It applies to the coin of ADDRESS or --chain, else to the pool's coin. Repeat it for "
     "a second "
     "coin, with the name in front: DOGE=0.2 or DOGE=FILE",
     false},
    {"format", FORMATS "|koinly|cointracking",
     FORMATS_HELP "The last two are imported by the tax programs Koinly, always in UTC, and "
                  "CoinTracking. Default: comma",
     false},
    {"json", nullptr, "print all fields as JSON", false},
    {},
};

const struct command_option command_statement_options[] = {
    DATE_OPTIONS,
    {"sum", "SUM", "sum to divide, such as 1234.50, in any currency", false},
    {"method", "proportional|pplns|fixed",
     "how to divide the sum. Default: proportional, by all work of the period", false},
    {"last", "N", "number of difficulty-1 shares that pplns counts", false},
    {"price", "PRICE", "price of a million difficulty-1 shares, for fixed", false},
    {"decimals", "N", "decimals of the amounts. Default: 8; 2 for most currencies", false},
    {"groups", nullptr, "group workers by name prefix: ana-1 and ana-2 are the group ana", false},
    {"csv", nullptr, "print a CSV file", false},
    FORMAT_OPTION,
    {"json", nullptr, "print all fields as JSON", false},
    {},
};

const struct command_option command_work_options[] = {
    DATE_OPTIONS,
    FORMAT_OPTION,
    {"restored", nullptr, "for databases: print the newest three days of the last restored backup",
     false},
    {"scope", nullptr, "for databases: print your own addresses and the last restore as JSON",
     false},
    {},
};
