// Known mining software and firmware, by user agent. The most important property is the largest
// coinbase that it accepts: above that it truncates the coinbase, and all its shares are invalid.
// It can depend on the place of the extranonce, which pools of version 2 choose for each device.
// The values come from pool operators' experience with these devices, not from data sheets. Where
// versions differ, a row has the value that works for all of them.
#ifndef SHOAL_STRATUM_MINER_KIND_H
#define SHOAL_STRATUM_MINER_KIND_H

#include <stdbool.h>
#include <stdint.h>

enum miner_match {
    MINER_PREFIX,
    MINER_CONTAINS,
    MINER_SINCE, // "name/v2.16": begins with the name, and is of this version or a later one
};

struct miner_kind {
    const char *name; // as shown to users
    enum miner_match match;
    const char *pattern;   // case-insensitive
    uint32_t coinbase_max; // bytes; 0: no known limit
    // 7 if the firmware reads the bytes after the extranonce as a sequence and an output count:
    // with fewer than five such bytes it shows no block height and leaks memory with each job. Else
    // 8. After an early extranonce, the sequence and the outputs follow indeed.
    uint8_t extranonce2_size;
    double hashrate_typical; // SHA-256d hashes per second; 0: can be anything
    bool wants_early;        // an extranonce in the scriptSig, if the pool allows it
    uint32_t before_max;     // bytes before the extranonce; 0: no limit of its own
    // It ignores jobs above its limit instead of producing invalid shares. Its connection is closed
    // at once, because it fails over to another pool.
    bool drops_long_jobs;
    bool wants_powers_of_two;
    bool rolls_powers_of_two; // its extranonce2 must have 2, 4 or 8 bytes
    // It reads lines that arrive together with the answer to mining.authorize only when more data
    // follows, half a minute later.
    bool reads_late;
    double difficulty_min; // as sent to the miner, for every algorithm; 0: none
    bool is_v2;            // the row applies to Stratum V2 only
};

// Never returns NULL: the last row, "unknown", matches every user agent.
const struct miner_kind *miner_kind_find(const char *user_agent, bool is_v2);
// Bytes of the largest coinbase that the firmware accepts with the extranonce in this place; 0: no
// known limit.
uint32_t miner_kind_coinbase_max(const struct miner_kind *kind, bool is_early);
// Row i, or NULL after the last one.
const struct miner_kind *miner_kind_row(uint32_t i);
// True if a pattern of a row or of the operator's list matches this user agent.
bool miner_kind_matches(enum miner_match match, const char *pattern, const char *user_agent);

#endif
