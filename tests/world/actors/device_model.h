// The job requirements and quirks of real devices, for the rig. The values are independent of the
// node's table of device kinds, so that a test can show that table to be wrong. A test copies a
// model to change it.
//
// A model behaves as the source of its firmware says. Closed firmware is presumed to be as awkward.
#ifndef SHOAL_TESTS_WORLD_ACTORS_DEVICE_MODEL_H
#define SHOAL_TESTS_WORLD_ACTORS_DEVICE_MODEL_H

#include <stddef.h>

// What firmware does with a job whose coinbase is too long for it.
enum device_overflow {
    OVERFLOW_SPOILS,      // hashes a part of the coinbase, so all its shares miss the target
    OVERFLOW_SILENT,      // stays connected, and sends no share
    OVERFLOW_DISCONNECTS, // as soon as the job arrives
    DEVICE_OVERFLOWS
};

struct device_habits {
    bool keeps_counter; // otherwise its extranonce2 restarts with each job
    unsigned rolled_s;  // it rolls the job's time forward by up to this many seconds
    // These apply only in a scaled world (scale.h).
    unsigned ticket_mask; // its chips report no hash below this difficulty
    bool fails_below_one; // after a difficulty below 1, it never sends a share again
    unsigned warm_up_s;   // from its first job to its first hash
    unsigned return_s;    // time that it spends at its backup pool after a failed connection
    unsigned job_wait_s;  // it leaves if a job is not replaced in this time
    unsigned job_lag_s;   // until a job that is not clean reaches its chips
};

// The families of firmware, by the way in which they change pools (pool_switch.c). All but cgminer
// log in without waiting for any answer.
enum device_failover {
    FAILOVER_NONE,       // it is not known
    FAILOVER_OLD_BITAXE, // AxeOS 2.6 to 2.13
    FAILOVER_BITAXE,     // from 2.14 on
    FAILOVER_NERDQAXE,
    FAILOVER_CGMINER,
};

// What firmware does when it connects, and when it has lost a connection.
struct device_switching {
    enum device_failover failover;
    unsigned old_shares;     // of its last connection, which it sends on the next one
    unsigned backup_start_s; // from a change to the backup pool to its first hash there
    // These apply only to cgminer.
    unsigned first_retry_s, retry_s; // after a failed login; before and after its first good one
    unsigned racing_logins;          // that follow a lost connection without a pause
    bool subscribes_early;           // it sends any mining.extranonce.subscribe before its login
    bool has_terminal;               // it waits for that after a failed client.reconnect
};

// A limit of 0 means no limit. A device sends no share for a job below one of its minimums.
struct device_model {
    const char *name;
    const char *agent;
    size_t coinbase_max; // bytes, with the extranonce
    enum device_overflow overflow;
    size_t extranonce2_min; // bytes; an extended channel asks for as many
    double difficulty_min;
    bool keeps_extranonce; // in Stratum V1, it can use only the first extranonce of a connection
    struct device_habits habits;
    struct device_switching switching;
    bool needs_extranonce1;   // it cannot use an empty extranonce1
    double extranonces_per_s; // rate at which the real device uses them up; 0: negligible
};

// The test fails unless device_model.c has a model of this name, such as "S21 Pro".
const struct device_model *device_model_get(const char *name);

#endif
