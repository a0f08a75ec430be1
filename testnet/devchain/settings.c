#include "testnet/devchain/settings.h"

#include <stdio.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/coin/pow/target.h"
#include "testnet/common/options.h"
#include "testnet/devchain/cash.h"
#include "testnet/devchain/genesis.h"

#define EASIEST_BITS 0x207fffffu
#define NOT_GIVEN    UINT64_MAX

// Options as given on the command line.
struct devchain_options {
    const char *bind;
    uint64_t port;
    const char *user;
    const char *password;
    const char *cookie;
    bool no_auth;
    const char *data;
    bool scrypt;
    bool aux;
    bool cash;
    uint64_t activation_time;
    const char *bits;
    uint64_t hashrate;
    double spacing;
    uint64_t genesis_time;
    uint64_t transactions;
    const char *bip54;
    const char *fault;
    bool print_anchor;
    bool log_json;
    const char *log_level;
};

#define FIELD(name) offsetof(struct devchain_options, name)

static const struct option options[] = {
    {"scrypt", OPTION_FLAG, FIELD(scrypt),
     .help = "use scrypt (chain devchain-scrypt) instead of SHA-256d (chain devchain)"},
    {"aux", OPTION_FLAG, FIELD(aux),
     .help = "auxiliary chain for merged mining with the rules and RPC of Dogecoin (scrypt, chain\n"
             "devchain-aux)"},
    {"cash", OPTION_FLAG, FIELD(cash),
     .help =
         "the rules and RPC of Bitcoin Cash Node on regtest (chain bitcoincash-regtest); every\n"
         "second hash is a block"},
    {"upgrade2027activationtime", OPTION_COUNT, FIELD(activation_time), .min = 1, .max = 4000000000,
     .value_name = "SECONDS",
     .help = "with --cash: the median time from which blocks are fast; default 1810382400"},
    {"bip54", OPTION_CHOICE, FIELD(bip54), .choices = "off|started|active", .fallback = "off",
     .help = "state of the soft fork BIP 54; not with --scrypt, --aux or --cash"},
    {"bits", OPTION_TEXT, FIELD(bits), .value_name = "HEX",
     .help = "difficulty of all blocks in compact form, such as 1e0fffff; 207fffff is the easiest"},
    {"hashrate", OPTION_COUNT, FIELD(hashrate), .min = 1, .max = 1000000000000000, .fallback = "1M",
     .value_name = "N",
     .help = "without --bits: total hashrate of all miners, in hashes per second"},
    {"spacing", OPTION_NUMBER, FIELD(spacing), .min = 0, .max = 86400, .fallback = "5",
     .value_name = "SECONDS",
     .help = "without --bits: target time between blocks at that hashrate; also the period of "
             "--transactions"},
    {"genesis-time", OPTION_COUNT, FIELD(genesis_time), .min = 1, .max = 4000000000,
     .fallback = "1735689600", .value_name = "SECONDS", .help = "Unix time of block 0"},
    {"print-anchor", OPTION_FLAG, FIELD(print_anchor),
     .help = "print the header of block 0 as hex (anchor_header of a pool file) and exit"},
    {"transactions", OPTION_COUNT, FIELD(transactions), .min = 0, .max = 2000, .fallback = "10",
     .value_name = "N", .help = "number of transactions to create in each period of --spacing"},
    {"data", OPTION_TEXT, FIELD(data), .value_name = "DIR",
     .help = "store blocks there and continue with them; default: in memory"},
    {"bind", OPTION_TEXT, FIELD(bind), .fallback = "127.0.0.1", .value_name = "ADDRESS",
     .help = "address of the RPC"},
    {"port", OPTION_COUNT, FIELD(port), .max = 65535, .value_name = "N",
     .help = "port of the RPC; default 18643, with --scrypt 19643, with --aux 20643, with --cash\n"
             "18443; 0: any free port, see the log"},
    {"user", OPTION_TEXT, FIELD(user), .value_name = "NAME",
     .help = "user of the RPC, together with --password"},
    {"password", OPTION_TEXT, FIELD(password), .value_name = "TEXT",
     .help = "password of the RPC, together with --user"},
    {"cookie", OPTION_TEXT, FIELD(cookie), .value_name = "FILE",
     .help = "write a new password to this file at each start; default with --data: DIR/.cookie"},
    {"no-auth", OPTION_FLAG, FIELD(no_auth),
     .help = "no password; only for addresses of this machine"},
    {"fault", OPTION_CHOICE, FIELD(fault), .choices = FAULT_CHOICES, .fallback = "off",
     .help = "start with a deliberate fault; the RPC devfault changes it"},
    {"log-level", OPTION_CHOICE, FIELD(log_level), .choices = "error|warn|info|debug",
     .fallback = "info", .help = "lowest level to log"},
    {"log-json", OPTION_FLAG, FIELD(log_json), .help = "log in JSON format"},
};

const struct option_set settings_options = {
    .program = "devchain",
    .purpose = "A small coin daemon for testing a pool: bitcoind's JSON-RPC on a chain of its own.",
    .epilogue = "Blocks are checked for everything that a miner can get wrong. There is no "
                "network, no wallet and no\nscript interpreter, so coins paid to miners cannot be "
                "spent. The RPC `help` lists all methods.",
    .options = options,
    .count = sizeof options / sizeof options[0],
};

// Addresses are those of Dogecoin's regtest; there are none for segwit.
static const struct chain_params aux_params = {
    .name = "devchain-aux",
    .pow = POW_SCRYPT,
    .p2pkh_version = 0x6f,
    .p2sh_versions = {0xc4, 0xc4},
    .bech32_prefix = "",
    .rpc_port = 20643,
    .rpc_chain_names = {"devchain-aux"},
};

// Writes the error and returns false, so that a check can return the result.
static bool fail(struct error *error, const char *text)
{
    return error_set(error, "%s", text);
}

static bool read_bits(const struct devchain_options *typed, struct devchain_settings *settings,
                      struct error *error)
{
    uint8_t bytes[4];
    if (typed->bits == nullptr) {
        // The target for which hashrate * spacing hashes are needed on average.
        double hashes = (double)typed->hashrate * typed->spacing;
        struct u256 most = u256_max();
        struct u256 count = u256_from_u64(hashes < 2 ? 2 : (uint64_t)hashes);
        struct u256 target = u256_divide(&most, &count, nullptr);
        struct u256 easiest;
        target_expand(EASIEST_BITS, &easiest);
        bool is_easier = u256_compare(&target, &easiest) > 0;
        settings->daemon.bits = target_compact(is_easier ? &easiest : &target);
        return true;
    }
    bool is_hex = hex_decode(typed->bits, strlen(typed->bits), bytes, sizeof bytes);
    uint32_t bits = is_hex ? (uint32_t)bytes[0] << 24 | (uint32_t)bytes[1] << 16 |
                                 (uint32_t)bytes[2] << 8 | bytes[3]
                           : 0;
    struct u256 target, easiest;
    target_expand(EASIEST_BITS, &easiest);
    settings->daemon.bits = bits;
    if (is_hex && target_bits_are_canonical(bits) && target_expand(bits, &target) &&
        u256_compare(&target, &easiest) <= 0)
        return true;
    return error_set(
        error,
        "--bits %s: must be 8 hex digits of a canonical compact target, not easier than 207fffff",
        typed->bits);
}

static bool read_login(const struct devchain_options *typed, struct devchain_settings *settings,
                       struct error *error)
{
    bool has_user = typed->user != nullptr;
    bool has_password = typed->password != nullptr;
    int ways = (has_user || has_password) + (typed->cookie != nullptr) + typed->no_auth;
    if (ways > 1)
        return fail(error, "--user with --password, --cookie, --no-auth: use only one of these");
    if (has_user != has_password)
        return fail(error, has_user ? "--user: needs --password" : "--password: needs --user");
    if (ways == 0 && typed->data == nullptr)
        return fail(error, "no authentication configured: use --user with --password, --cookie "
                           "FILE, --data DIR (with a cookie) or --no-auth");
    if (typed->no_auth && strncmp(typed->bind, "127.", 4) != 0 && strcmp(typed->bind, "::1") != 0)
        return fail(error, "--no-auth: allowed only with a loopback address in --bind (127.0.0.1, "
                           "::1); otherwise any machine could stop the daemon");
    settings->is_open = typed->no_auth;
    if (has_user && strchr(typed->user, ':') != nullptr)
        return fail(error, "--user: must not contain a colon");
    size_t size = 0;
    if (has_user)
        size = (size_t)snprintf(settings->password, sizeof settings->password, "%s:%s", typed->user,
                                typed->password);
    if (size >= sizeof settings->password)
        return fail(error, "--user, --password: limited to 500 characters together");
    if (ways > 0 && typed->cookie == nullptr)
        return true;
    size = (size_t)snprintf(settings->cookie_path, sizeof settings->cookie_path, "%s%s",
                            typed->cookie != nullptr ? typed->cookie : typed->data,
                            typed->cookie != nullptr ? "" : "/.cookie");
    return size < sizeof settings->cookie_path ||
           fail(error, "--cookie, --data: the path is limited to 4000 characters");
}

// The chain has the bits and block 0 of the real regtest, so that its built-in pool fits.
static bool use_cash(const struct devchain_options *typed, struct daemon_options *daemon,
                     struct error *error)
{
    if (typed->scrypt || typed->aux || typed->bits != nullptr)
        return fail(error, "--cash: its chain has SHA-256d and fixed bits; remove --scrypt, --aux "
                           "and --bits");
    daemon->params = chain_params_by_name("bitcoincash-regtest");
    daemon->kind = BLOCK_CASH;
    daemon->bits = CASH_BITS;
    daemon->activation_time =
        typed->activation_time != 0 ? (uint32_t)typed->activation_time : CASH_ACTIVATION_TIME;
    daemon->genesis_header = genesis_of_regtest;
    return true;
}

static bool check(const struct devchain_options *typed, struct devchain_settings *settings,
                  struct error *error)
{
    *settings =
        (struct devchain_settings){.bind = typed->bind,
                                   .is_print_anchor = typed->print_anchor,
                                   .log_form = typed->log_json ? LOG_FORM_JSON : LOG_FORM_TEXT};
    settings->daemon = (struct daemon_options){
        .params = typed->aux ? &aux_params
                             : chain_params_by_name(typed->scrypt ? "devchain-scrypt" : "devchain"),
        .kind = typed->aux ? BLOCK_AUX : BLOCK_SEGWIT,
        .genesis_time = (uint32_t)typed->genesis_time,
        .bip54 = strcmp(typed->bip54, "active") == 0    ? BIP54_ACTIVE
                 : strcmp(typed->bip54, "started") == 0 ? BIP54_STARTED
                                                        : BIP54_OFF,
        .spacing = typed->spacing,
        .transactions = typed->transactions,
        .directory = typed->data};
    if (typed->cash && !use_cash(typed, &settings->daemon, error))
        return false;
    if (!typed->cash && typed->activation_time != 0)
        return fail(error, "--upgrade2027activationtime: needs --cash");
    settings->port =
        typed->port != NOT_GIVEN ? (uint16_t)typed->port : settings->daemon.params->rpc_port;
    log_level_from_text(typed->log_level, &settings->log_level);
    fault_from_text(typed->fault, &settings->fault);
    if (!(typed->spacing >= 0.001))
        return fail(error, "--spacing: must be at least 0.001 seconds");
    if (settings->daemon.bip54 != BIP54_OFF && settings->daemon.params->bip54_period == 0)
        return fail(error,
                    "--bip54: only the chain devchain has it; remove --scrypt, --aux and --cash");
    if (!typed->cash && !read_bits(typed, settings, error))
        return false;
    return typed->print_anchor || read_login(typed, settings, error);
}

enum options_result settings_read(int argc, char *const *argv, struct devchain_settings *settings,
                                  struct error *error)
{
    struct devchain_options typed = {.port = NOT_GIVEN};
    enum options_result result = options_parse(&settings_options, argc, argv, &typed, error);
    if (result != OPTIONS_OK)
        return result;
    return check(&typed, settings, error) ? OPTIONS_OK : OPTIONS_BAD;
}
