// Known mining software and firmware, by user agent. The most important property is the largest
// coinbase that it accepts: above that it truncates the coinbase, and all its shares are invalid.
// It can depend on the place of the extranonce, which pools of version 2 choose for each device.
// The values come from the firmware's source or from pool operators' experience. Where versions
// differ, a row has the value that works for all of them.
#ifndef SHOAL_STRATUM_MINER_KIND_H
#define SHOAL_STRATUM_MINER_KIND_H

#include <stdbool.h>
#include <stdint.h>

enum miner_match {
    MINER_PREFIX,
    MINER_CONTAINS,
    MINER_SINCE, // "name/v2.16": begins with the name, and is of this version or a later one
};

// What makes firmware change to its backup pool when it is refused.
enum miner_failover {
    MINER_FAILS_ON_ERROR, // an error in the answer to its login
    // Three closed connections. It returns if the first bytes from the pool contain no error.
    MINER_FAILS_ON_CLOSE,
    // The same, but any answer to mining.authorize, even an error, resets its count.
    MINER_FAILS_WITHOUT_ANSWER,
    // Thirty seconds without a line of JSON. It logs other lines.
    MINER_FAILS_WITHOUT_JSON,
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
    // Bytes of a whole job, with its merkle branches: a line of Stratum V1, or the payload of a
    // message of V2. 0: no limit of its own.
    uint32_t message_max;
    bool drops_long_jobs; // instead of producing invalid shares
    enum miner_failover failover;
    bool wants_powers_of_two;
    bool rolls_powers_of_two; // its extranonce2 must have 2, 4 or 8 bytes
    // It reads lines that arrive together with the answer to mining.authorize only when more data
    // follows, half a minute later.
    bool reads_late;
    double difficulty_min; // as sent to the miner, for every algorithm; 0: none
    bool is_v2;            // the row applies to Stratum V2 only
    bool is_extended_only; // it cannot open a standard channel
    // The row applies only after a request for an extended channel with this min_extranonce_size.
    uint8_t extranonce_asked;
};

// Never returns NULL: the last row, "unknown", matches every user agent.
const struct miner_kind *miner_kind_find(const char *user_agent, bool is_v2);
// The same for a client that requests an extended channel. The request can reveal its version.
const struct miner_kind *miner_kind_find_extended(const char *user_agent, uint16_t extranonce_size);
// Bytes of the largest coinbase that the firmware accepts with the extranonce in this place; 0: no
// known limit. `message_max` is not considered.
uint32_t miner_kind_coinbase_max(const struct miner_kind *kind, bool is_early);
// True if a pattern of a row or of the operator's list matches this user agent.
bool miner_kind_matches(enum miner_match match, const char *pattern, const char *user_agent);

#endif
