// Command line of the miner, parsed and validated.
#ifndef SHOAL_TESTNET_MINER_SETTINGS_H
#define SHOAL_TESTNET_MINER_SETTINGS_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/error.h"
#include "node/coin/pow/pow.h"
#include "testnet/common/options.h"
#include "testnet/miner/job.h"
#include "testnet/miner/pools.h"

#define SETTINGS_USER_MAX      1000
#define SETTINGS_USER_SIZE     (SETTINGS_USER_MAX + 24) // with a number for %n
#define SETTINGS_PASSWORD_SIZE 1024

struct miner_settings {
    struct option_list urls;
    struct pools pools;       // parsed from `urls`
    struct option_list users; // device i uses user i modulo their number
    const char *password;
    const char *doge; // address of the auxiliary chain; nullptr: none
    const char *agent;
    uint64_t coinbase1_max; // ignore jobs with more bytes before the extranonce; 0: no limit
    bool is_scrypt;
    enum pow_kind pow;
    uint64_t threads;
    uint64_t connections;
    bool is_v2;        // the pools without a scheme use Stratum V2
    uint64_t channels; // on each connection of Stratum V2
    bool is_extended;  // open extended channels instead of standard ones
    uint64_t hashrate; // total of all threads; 0: unlimited
    uint64_t shares;   // stop after this number of accepted shares; 0: never
    uint64_t blocks;   // stop after sending this number of blocks; 0: never
    double seconds;    // stop after this time; 0: never
    double report;     // seconds between reports; 0: only at the end
    bool is_json;
    bool has_fixed_version;
    uint32_t version_mask;     // 0 with a fixed version
    bool ignores_version_mask; // ignore mining.set_version_mask; set by tests
    bool keeps_counter;        // do not restart the extranonce with each job; set by tests
    bool wants_extranonce;
    uint16_t extranonce_min; // extranonce bytes that a channel requests; 0: two. Set by tests
    double suggest_difficulty;
};

extern const struct option_set settings_options;

// OPTIONS_BAD: `error` contains the option, its value and what is valid. Texts are views of argv.
enum options_result settings_read(int argc, char *const *argv, struct miner_settings *settings,
                                  struct error *error);
// The user of a device: a connection, or a channel of Stratum V2. %n is replaced by its number
// (from 1).
void settings_user(const struct miner_settings *settings, size_t device,
                   char out[SETTINGS_USER_SIZE]);
// The password with the address on the auxiliary chain; returns `out`.
const char *settings_password(const struct miner_settings *settings,
                              char out[SETTINGS_PASSWORD_SIZE]);

#endif
