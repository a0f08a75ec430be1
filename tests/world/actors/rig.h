// A miner in a world: the Stratum V1 and V2 client of testnet/miner. It hashes only when a test
// asks: until it has one share of the wanted kind, or a given number of times. It reconnects by
// itself only after rig_switch_on.
#ifndef SHOAL_TESTS_WORLD_ACTORS_RIG_H
#define SHOAL_TESTS_WORLD_ACTORS_RIG_H

#include "testnet/miner/channel.h"
#include "tests/world/actors/device_model.h"
#include "tests/world/actors/repeats.h"
#include "tests/world/shoal.h"

// A share of one kind never meets the target of a better kind.
enum rig_share_kind {
    SHARE_TOO_EASY, // misses the target of the job, so the node rejects it
    SHARE_PLAIN,    // meets the target of the job, and is no grain
    SHARE_GRAIN,
    SHARE_LINK,
    SHARE_AUX_BLOCK, // also a link
    SHARE_BLOCK,     // also a link, and a block of the auxiliary chain if there is one
    SHARE_FOREIGN,   // meets FOREIGN_POOL_DIFFICULTY, but not twice that
};

// Each scene runs once for each protocol. RIG_ANY selects the protocol of the current run.
enum rig_protocol { RIG_ANY, RIG_V1, RIG_V2_STANDARD, RIG_V2_EXTENDED };
// Stratum V1, unless the variable WORLD_STRATUM is "standard" or "extended".
enum rig_protocol rig_protocol_of_run(void);

// Only `name` is required. Texts are borrowed.
struct rig_options {
    // "ana" or "ana.worker". The part before the dot selects the addresses: see owner_address.
    const char *name;
    const char *address;     // as it is typed; nullptr: that of `name`
    const char *aux_name;    // selects the address on the auxiliary chain; nullptr: `name` does
    const char *aux_address; // as it is typed; nullptr: that of `aux_name`
    bool has_no_aux_address; // logs in with "doge=none"
    bool omits_aux_address;  // logs in without "doge="
    enum rig_protocol protocol;
    const char *password; // options such as "solo"; a fixed, tiny difficulty unless it has "d="
    bool has_vardiff;     // the node chooses the difficulty
    const char *agent;
    const char *host;          // nullptr: "rigs"
    const char *server;        // the IP address to which it connects; nullptr: that of the node
    uint64_t hashrate;         // the hashrate that a Stratum V2 channel reports
    double suggested;          // by mining.suggest_difficulty; 0: nothing
    uint16_t port;             // of the node; 0: SHOAL_STRATUM_PORT
    uint32_t version_mask;     // bits that it rolls; 0: 1fffe000
    bool has_fixed_version;    // it rolls no version bits
    bool ignores_version_mask; // it ignores mining.set_version_mask, as much firmware does
    bool loses_configure;      // a rental service answers its mining.configure, and drops it
    bool keeps_extranonce;     // sends no mining.extranonce.subscribe
    uint16_t extranonce_min;   // bytes that an extended channel asks for; 0: two
    // It finds shares of any difficulty by cheap_pow.h, each with a hash above half its target.
    // rig_mine then costs only as much as its shares.
    bool has_cheap_pow;
    // The device that it behaves like; copied. It sets the defaults of the members above. nullptr:
    // it can use any job.
    const struct device_model *model;
};

// The requirement of the rig's device model that a job does not meet.
enum rig_lack {
    RIG_LACKS_NOTHING,
    RIG_LACKS_EXTRANONCE_SIZE,
    RIG_LACKS_FIRST_EXTRANONCE,
    RIG_LACKS_DIFFICULTY,
    RIG_LACKS_WHOLE_DIFFICULTY, // this job or an earlier one
    RIG_LACKS_SHORT_COINBASE,
};

struct rig;

// The address of this name on a chain, such as "devchain". It is the same in every world.
const char *owner_address(struct world *world, const char *chain, const char *name);

// A miner that has a job of the node; the test fails if it gets none.
struct rig *rig_start(struct shoal *node, const char *name);
// The same with a protocol and a password as in struct rig_options.
struct rig *rig_start_with(struct shoal *node, const char *name, enum rig_protocol protocol,
                           const char *password);
// A miner that is not connected yet.
struct rig *rig_new(struct shoal *node, const struct rig_options *options);
// Advances until the login has ended; true if it succeeded. The node may have no job yet.
bool rig_connect(struct rig *rig);
// The same without advancing.
void rig_dial(struct rig *rig);
void rig_disconnect(struct rig *rig);
// Disconnects, and uses this node from the next rig_connect on.
void rig_move(struct rig *rig, struct shoal *node);
// From now on, the firmware of its model connects, and changes to its backup pool and back.
void rig_switch_on(struct rig *rig, bool has_backup);
void rig_switch_off(struct rig *rig); // also disconnects
bool rig_is_switched_on(const struct rig *rig);
// True if it hashes for its backup pool. It may be connected to the node meanwhile.
bool rig_is_at_backup(const struct rig *rig);
// The world's time at which it last dialled, and at which a connection with a job last ended.
int64_t rig_dialed_ms(const struct rig *rig);
int64_t rig_job_lost_ms(const struct rig *rig);
bool rig_is_connected(const struct rig *rig);
// Why the last connection ended, such as "pool asked to reconnect"; "" while connected.
const char *rig_error(const struct rig *rig);

const char *rig_address(const struct rig *rig);
const char *rig_aux_address(const struct rig *rig); // only in a pool with an auxiliary chain
const char *rig_user(const struct rig *rig);        // "ADDRESS.worker"

bool rig_has_job(const struct rig *rig);
// The current job; the test fails without one.
const struct device_job *rig_job(const struct rig *rig);
// True if it has a job that builds on the block with this id.
bool rig_works_on(const struct rig *rig, const char *block_id);
double rig_difficulty(const struct rig *rig);
// Coinbase size of its last job in bytes, even after a disconnect; 0 for a standard channel.
size_t rig_coinbase_size(const struct rig *rig);
// What its last job lacks, even after a disconnect. Shares for such a job are invalid or not sent.
enum rig_lack rig_lack(const struct rig *rig);
// The same in words, such as "an extranonce2 of 2 bytes"; nullptr if it can use the job.
const char *rig_unusable(const struct rig *rig);
// Increases with each job that makes the miner abandon its work.
uint64_t rig_interruptions(const struct rig *rig);

// A share that was found. It can be sent later, when it is stale, or twice.
struct rig_share {
    struct client_task task;
    struct scan_hit hit;
    // As the API shows them; they last as long as the world.
    const char *id;
    const char *block_id;
};

struct rig_share rig_find(struct rig *rig, enum rig_share_kind kind);
// A share of any kind whose part of the extranonce begins with these bytes, the lowest first.
struct rig_share rig_find_extranonce(struct rig *rig, uint64_t extranonce);
// A share of at least this difficulty and less than twice as much.
struct rig_share rig_find_difficulty(struct rig *rig, double difficulty);
// Finds a share that meets `met_bits`, without querying the node. The share misses `missed_bits`,
// unless that is 0 or the job's target makes it impossible.
struct rig_share rig_find_bits(struct rig *rig, uint32_t met_bits, uint32_t missed_bits);
// Advances until the share is answered and its effects have reached daemons and miners, a tenth of
// a second at least. Returns "accepted", or the node's reason, such as "22 Duplicate share";
// "not sent" if its model is silent on the current job. The usual codes of Stratum V2 get the same
// numbers: "22 duplicate-share".
const char *rig_send(struct rig *rig, const struct rig_share *share);
// Finds and sends a share, and fails the test unless the node accepts it. Returns its id.
const char *rig_submit(struct rig *rig, enum rig_share_kind kind);

// Mining at a hashrate: the test takes nonces of the current job, and has them hashed when it
// wants.
struct client_task rig_take(struct rig *rig, uint64_t count);
// Sends every share of the task, without advancing. `hits` receives them.
void rig_hash(struct rig *rig, const struct client_task *task, struct scan_hits *hits);
// Computes `hashes` hashes and sends the shares, unless rig_is_silent. Does not advance the time.
void rig_mine(struct rig *rig, double hashes);
// True without a job, and while its model warms up or stays at its backup pool.
bool rig_is_silent(const struct rig *rig);
// The time in which it was not silent, and how much of that a real device would have wasted.
struct hashing_time rig_hashing_time(struct rig *rig);
// The counters since the last rig_send.
const struct stats *rig_stats(const struct rig *rig);

#endif
