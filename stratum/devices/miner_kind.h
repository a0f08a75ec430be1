// Known mining software and firmware, by user agent, and what each kind needs: a coinbase that is
// short enough, enough bytes of extranonce2, and a minimum difficulty. The coinbase limit can
// depend on the place of the extranonce, which pools of version 2 choose for each device. Where
// versions differ, a row has the value that works for all of them. No value was measured on a
// device.
#ifndef SHOAL_STRATUM_DEVICES_MINER_KIND_H
#define SHOAL_STRATUM_DEVICES_MINER_KIND_H

#include <stddef.h>
#include <stdint.h>

enum miner_match {
    MINER_PREFIX,
    MINER_CONTAINS,
    MINER_EXACT,
    MINER_SINCE, // "name/v2.16": begins with the name, and is of this version or a later one
};

// The evidence for a value in the table.
enum miner_basis {
    MINER_PRESUMED, // from reports, from the settings of other pools, or from similar firmware
    MINER_READ,     // read in the firmware's source
};

// What makes firmware change to its backup pool. Firmware of the last two kinds logs in without
// waiting for the answer to mining.subscribe, and returns from its backup pool at that answer.
enum miner_failover {
    MINER_FAILS_ON_ERROR, // an error in the answer to its login, or no answer
    // Three closed connections. Any answer to mining.authorize, even an error, may reset the count.
    MINER_FAILS_ON_CLOSE,
    // Thirty seconds without a line of JSON. It logs other lines.
    MINER_FAILS_WITHOUT_JSON,
};

// What computes the hashes; see floor.h.
enum miner_hardware {
    MINER_ANY_HARDWARE,
    MINER_ASIC,
    MINER_PROCESSOR, // a CPU, a GPU or an ESP32
};

struct miner_kind {
    const char *name; // as shown to users
    enum miner_match match;
    const char *pattern;             // case-insensitive
    uint32_t coinbase_max;           // bytes; 0: no known limit
    enum miner_basis coinbase_basis; // also applies to `before_max` and `message_max`
    // The smallest extranonce2, in bytes, that the firmware accepts with Stratum V1 and does not
    // exhaust before the next job. A V2 channel states its own minimum.
    uint8_t extranonce2_min;
    enum miner_basis extranonce2_basis;
    // Normally 8. It is 7 if the firmware reads the bytes after the extranonce as a sequence and an
    // output count: with fewer than five such bytes, it shows no block height and leaks memory with
    // each job. An early extranonce really is followed by the sequence and the outputs.
    uint8_t extranonce2_size;
    double hashrate_typical; // SHA-256d hashes per second; 0: can be anything
    bool wants_early;        // prefers the extranonce in the scriptSig, if the pool allows it
    uint32_t before_max;     // bytes before the extranonce; 0: no limit of its own
    // Bytes of the payload of a job in Stratum V2, with its merkle branches. 0: no limit of its
    // own.
    uint32_t message_max;
    // It replaces message_max for later versions of the firmware. They report no version, but set
    // REQUIRES_VERSION_ROLLING in SetupConnection. 0: there are none.
    uint32_t message_max_later;
    bool drops_long_jobs; // it ignores a job that is too long, instead of sending invalid shares
    enum miner_failover failover;
    bool may_be_proxy; // it may divide its extranonce2 among many devices
    bool wants_powers_of_two;
    // NerdMiner firmware: its extranonce2 must have 2, 4 or 8 bytes, and it disconnects if
    // extranonce1 is empty.
    bool is_nerdminer;
    // It reads the lines before the answer to mining.authorize at once, and later ones only after
    // seconds. Meanwhile it gives its devices the extranonce1 of its last connection.
    bool reads_late;
    // It logs in right after mining.extranonce.subscribe, and takes the next answer for the result.
    bool ignores_ids;
    // It must not get client.reconnect. If the next attempt fails, cgminer can wait 90 s for input
    // from its terminal. ckproxy can crash.
    bool stalls_at_reconnect;
    // It reads a scrypt difficulty below 16 on the scale of SHA-256, which is 65,536 times harder.
    bool misreads_low_scrypt;
    bool awaits_difficulty; // it logs in only after mining.set_difficulty
    // The least difficulty that its chips report. 0: not above the floor of all ASICs.
    uint16_t ticket_mask;
    enum miner_hardware hardware;
    double difficulty_min; // as sent to the miner, for every algorithm; 0: none
    enum miner_basis difficulty_basis;
    bool is_v2;            // the row applies to Stratum V2 only
    bool is_extended_only; // it cannot open a standard channel
    // The row applies only after a request for an extended channel with this min_extranonce_size.
    uint8_t extranonce_asked;
    const char *devices; // its label in the manual's table; nullptr: the name
};

// The rows in their order; nullptr after the last one.
const struct miner_kind *miner_kind_at(size_t index);
// Never returns nullptr: the last row, "unknown", matches every user agent.
const struct miner_kind *miner_kind_find(const char *user_agent, bool is_v2);
// Like miner_kind_find, after a request for an extended channel, which can reveal the version.
const struct miner_kind *miner_kind_find_extended(const char *user_agent, uint16_t extranonce_size);
// Bytes of the largest coinbase that the firmware accepts with the extranonce in this place; 0: no
// known limit. `message_max` is not considered.
uint32_t miner_kind_coinbase_max(const struct miner_kind *kind, bool is_early);
// Bytes of a coinbase, without its extranonce, that fit `message_max` beside these merkle branches.
// With `is_later`, the limit is `message_max_later`.
uint32_t miner_kind_message_room(const struct miner_kind *kind, bool is_later, size_t branches);
// True if this entry of stratum-device-override applies to a device with this user agent, and with
// a limit that is presumed or not.
bool miner_kind_is_overridden(const char *entry, const char *user_agent, bool is_presumed);
// True if the pattern matches this user agent.
bool miner_kind_matches(enum miner_match match, const char *pattern, const char *user_agent);

#endif
