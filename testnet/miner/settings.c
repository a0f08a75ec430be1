#include "testnet/miner/settings.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define VERSION_MASK    0x1fffe000u // BIP 320
#define THREADS_MAX     256
#define CONNECTIONS_MAX 100000
#define CHANNELS_MAX    5000   // their requests fit the output buffer of a client
#define DEVICES_MAX     100000 // channels of all connections

#define FIELD(name) offsetof(struct miner_settings, name)

static const struct option options[] = {
    {"url", OPTION_LIST, FIELD(urls), .value_name = "HOST:PORT",
     .help = "pool, also as stratum+tcp://HOST:PORT or, for Stratum V2,\n"
             "stratum2+tcp://HOST:PORT/KEY, where KEY authenticates the pool; repeat it for\n"
             "fail-over, best first"},
    {"user", OPTION_LIST, FIELD(users), .value_name = "ADDRESS[.WORKER]",
     .help = "payout address; %n is replaced by the number of the connection or channel. If\n"
             "repeated, these take turns"},
    {"password", OPTION_TEXT, FIELD(password), .fallback = "x", .value_name = "TEXT",
     .help = "some pools read options from it, such as d=0.001; Stratum V2 has no password,\n"
             "so options follow the user, as in ADDRESS.WORKER+d=0.001"},
    {"doge", OPTION_TEXT, FIELD(doge), .value_name = "ADDRESS",
     .help = "payout address on the auxiliary chain of a pool with merged mining, or none; "
             "added\nto the password as doge=ADDRESS"},
    {"agent", OPTION_TEXT, FIELD(agent), .fallback = "shoal-miner/" SHOAL_VERSION,
     .value_name = "TEXT", .help = "user agent sent to the pool"},
    {"coinbase1-max", OPTION_COUNT, FIELD(coinbase1_max), .max = JOB_COINBASE_MAX, .fallback = "0",
     .value_name = "BYTES",
     .help = "ignore jobs with more bytes before the extranonce, as a Bitaxe does (1024);\n0: no "
             "limit"},
    {"scrypt", OPTION_FLAG, FIELD(is_scrypt), .help = "use scrypt instead of SHA-256d"},
    {"threads", OPTION_COUNT, FIELD(threads), .min = 1, .max = THREADS_MAX, .fallback = "1",
     .value_name = "N", .help = "that hash"},
    {"connections", OPTION_COUNT, FIELD(connections), .min = 1, .max = CONNECTIONS_MAX,
     .fallback = "1", .value_name = "N",
     .help = "number of connections that share the hashrate evenly"},
    {"v2", OPTION_FLAG, FIELD(is_v2),
     .help = "use Stratum V2, encrypted, with each pool given as HOST:PORT"},
    {"channels", OPTION_COUNT, FIELD(channels), .min = 1, .max = CHANNELS_MAX, .fallback = "1",
     .value_name = "N",
     .help = "number of channels on each connection of Stratum V2, as a proxy opens for its\n"
             "devices; they share the hashrate of the connection"},
    {"extended", OPTION_FLAG, FIELD(is_extended),
     .help = "open extended channels instead of standard ones (Stratum V2)"},
    {"hashrate", OPTION_COUNT, FIELD(hashrate), .max = 1000000000000, .fallback = "0",
     .value_name = "N", .help = "total hashes per second, such as 2M; 0: unlimited"},
    {"shares", OPTION_COUNT, FIELD(shares), .max = 1000000000000, .fallback = "0",
     .value_name = "N", .help = "stop after this number of accepted shares; 0: never"},
    {"blocks", OPTION_COUNT, FIELD(blocks), .max = 1000000000000, .fallback = "0",
     .value_name = "N", .help = "stop after sending exactly this number of blocks; 0: never"},
    {"seconds", OPTION_NUMBER, FIELD(seconds), .max = 1000000000, .fallback = "0",
     .value_name = "N", .help = "stop after this time; 0: never"},
    {"report", OPTION_NUMBER, FIELD(report), .max = 86400, .fallback = "10",
     .value_name = "SECONDS", .help = "interval of reports; 0: only at the end"},
    {"json", OPTION_FLAG, FIELD(is_json), .help = "reports as JSON, one object per line"},
    {"no-version-rolling", OPTION_FLAG, FIELD(has_fixed_version),
     .help = "do not request version rolling (mining.configure)"},
    {"extranonce-subscribe", OPTION_FLAG, FIELD(wants_extranonce),
     .help = "allow the pool to change the extranonce"},
    {"suggest-difficulty", OPTION_NUMBER, FIELD(suggest_difficulty), .max = 1000000000000000,
     .fallback = "0", .value_name = "X",
     .help = "request this difficulty; 0: use that of the pool"},
};

const struct option_set settings_options = {
    .program = "miner",
    .purpose = "A Stratum CPU miner and load generator for testing a pool: any number of "
               "connections\nat a given hashrate.",
    .epilogue = "Reports go to standard output, messages to standard error. Exit status: 0 if the "
                "pool\naccepted a share, 1 if it accepted none, 2 if the command line is wrong.",
    .options = options,
    .count = sizeof options / sizeof options[0],
};

static bool read_urls(struct miner_settings *settings, struct error *error)
{
    if (settings->urls.count == 0)
        return error_set(error,
                         "--url is missing: use --url HOST:PORT with the address of the pool");
    if (settings->urls.count > POOLS_MAX)
        return error_set(error, "--url %s: repeated too often, at most %d times",
                         settings->urls.items[POOLS_MAX], POOLS_MAX);
    for (size_t i = 0; i < settings->urls.count; i++) {
        const char *what = pools_add(&settings->pools, settings->urls.items[i], settings->is_v2);
        if (what == nullptr)
            continue;
        return error_set(error, "--url %s: %s", settings->urls.items[i], what);
    }
    return true;
}

// Options of Stratum V2.
static bool check_channels(const struct miner_settings *settings, struct error *error)
{
    bool has_v2 = false;
    for (size_t i = 0; i < settings->pools.count; i++)
        has_v2 = has_v2 || settings->pools.list[i].is_v2;
    if (!has_v2 && (settings->channels > 1 || settings->is_extended))
        return error_set(error, "%s: needs Stratum V2: add --v2",
                         settings->is_extended ? "--extended" : "--channels");
    if (settings->channels * settings->connections > DEVICES_MAX)
        return error_set(
            error, "--channels %" PRIu64 ": limited to %d channels on all connections together",
            settings->channels, DEVICES_MAX);
    return true;
}

static bool check_users(const struct miner_settings *settings, struct error *error)
{
    if (settings->users.count == 0)
        return error_set(
            error,
            "--user is missing: use --user ADDRESS or ADDRESS.WORKER with the payout address");
    for (size_t i = 0; i < settings->users.count; i++) {
        if (strlen(settings->users.items[i]) <= SETTINGS_USER_MAX)
            continue;
        return error_set(error, "--user %.40s...: limited to %d characters",
                         settings->users.items[i], SETTINGS_USER_MAX);
    }
    return true;
}

enum options_result settings_read(int argc, char *const *argv, struct miner_settings *settings,
                                  struct error *error)
{
    *settings = (struct miner_settings){};
    enum options_result result = options_parse(&settings_options, argc, argv, settings, error);
    if (result != OPTIONS_OK)
        return result;
    settings->pow = settings->is_scrypt ? POW_SCRYPT : POW_SHA256D;
    settings->version_mask = settings->has_fixed_version ? 0 : VERSION_MASK;
    bool is_good = read_urls(settings, error) && check_users(settings, error) &&
                   check_channels(settings, error);
    return is_good ? OPTIONS_OK : OPTIONS_BAD;
}

void settings_user(const struct miner_settings *settings, size_t device,
                   char out[SETTINGS_USER_SIZE])
{
    const char *user = settings->users.items[device % settings->users.count];
    const char *mark = strstr(user, "%n");
    if (mark == nullptr)
        snprintf(out, SETTINGS_USER_SIZE, "%s", user);
    else
        snprintf(out, SETTINGS_USER_SIZE, "%.*s%zu%s", (int)(mark - user), user, device + 1,
                 mark + 2);
}

const char *settings_password(const struct miner_settings *settings,
                              char out[SETTINGS_PASSWORD_SIZE])
{
    const char *doge = settings->doge;
    snprintf(out, SETTINGS_PASSWORD_SIZE, "%s%s%s", settings->password,
             doge != nullptr ? ",doge=" : "", doge != nullptr ? doge : "");
    return out;
}
