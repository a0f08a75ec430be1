// Simulated Stratum V1 devices on an engine with default settings, in simulated time. Shares arrive
// at seeded random times. Nothing is hashed: the program is linked so that a share's nonce
// determines whether it is valid.
#ifndef SHOAL_TESTS_UNIT_STRATUM_DEVICES_FARM_H
#define SHOAL_TESTS_UNIT_STRATUM_DEVICES_FARM_H

#include "stratum/schedule.h"
#include "stratum/stratum.h"
#include "tests/sim/random.h"

#define FARM_DEVICES_MAX 1000
#define FARM_SLOTS       4096
#define SECOND           INT64_C(1000)
#define MINUTE           (60 * SECOND)
#define HOUR             (60 * MINUTE)
// Bytes of a coinbase with this many payouts and an early extranonce.
#define FARM_COINBASE(payouts) (177u + 31u * (payouts))

// What a device does with a job that is too long for it.
enum farm_fault {
    FARM_SPOILS,
    FARM_STOPS,
    FARM_KEEPS_OLD_JOB,
    FARM_HANGS_UP,
    FARM_CRASHES, // its connection ends only when the node writes to it again
    FARM_FAULTS
};

// All members are optional. A test may change them later.
struct farm_model {
    const char *agent, *password;
    unsigned host, worker; // 0: a number unique to this device
    bool is_guest;
    bool is_on_loopback;
    double hashrate; // 0: 200 TH/s
    uint32_t coinbase_max;
    enum farm_fault fault;
    unsigned errors_permille; // fraction of its shares that is invalid on any job
    int64_t boot_ms;          // from its login to its first hash
    int64_t switch_ms;        // it looks for a new job only this often
    int64_t on_ms, off_ms;    // mean times of hashing and of a pause; 0: it never pauses
    bool restarts;            // it has no connection during a pause
};

struct farm_job {
    char id[8], time[8];
    uint32_t size; // 0: there is none
    double difficulty;
};

struct farm_device {
    struct schedule_node node; // must be first
    struct farm_model model;
    struct farm_job job, newest;
    double difficulty;
    uint64_t session; // 0: not connected
    bool is_paused, has_news;
    struct mono_time connect_at, share_at, toggle_at, switch_at, awake_at;
    char submit[256]; // common prefix of its submit lines
    size_t submit_size;
    unsigned jobs, connections;
    double work, solo_work; // difficulties of its valid shares
    uint64_t shares, solo_shares;
    unsigned refusals; // messages that it is kept from the pool's jobs
};

struct farm {
    struct env env;
    struct random random;
    struct stratum_config config;
    struct stratum *stratum;
    struct now now;
    unsigned payouts;
    bool denies_solo;
    struct u256 grain_target; // limits the difficulty of the pool's jobs; 0: no limit
    struct mono_time work_at;
    uint32_t height;
    struct schedule schedule;
    struct farm_device devices[FARM_DEVICES_MAX];
    size_t count;
    struct farm_device *by_slot[FARM_SLOTS];
    uint64_t dead[FARM_SLOTS]; // connections of crashed devices that the node has written to
    size_t dead_count;
    uint64_t submits;
    unsigned reports; // number of device_refused events
    struct stratum_refused_device report;
};

struct farm *farm_new(uint64_t seed, unsigned payouts);
void farm_free(struct farm *farm);
// The device connects in the next run, and again 10 seconds after each end of a connection.
struct farm_device *farm_add(struct farm *farm, struct farm_model model);
// A new block whose coinbase has this many payouts.
void farm_set_payouts(struct farm *farm, unsigned payouts);
void farm_run(struct farm *farm, int64_t ms);
void farm_pause(struct farm *farm, struct farm_device *device, bool is_paused);
void farm_hang_up(struct farm *farm, struct farm_device *device);
// Continues in a new engine, as after a live upgrade.
void farm_upgrade(struct farm *farm);
// The number of entries in the list of refused miners.
size_t farm_listed(const struct farm *farm);

#endif
