// The state behind rig.h, for rig.c and rig_shares.c.
#ifndef SHOAL_TESTS_WORLD_ACTORS_RIG_STATE_H
#define SHOAL_TESTS_WORLD_ACTORS_RIG_STATE_H

#include "tests/world/actors/pool_switch.h"
#include "tests/world/actors/rig.h"
#include "tests/world/actors/v1_habits.h"

struct rig {
    struct world *world;
    struct shoal *node;
    const char *server; // nullptr: the node
    uint16_t port;
    struct net_loop *loop;
    const char *address, *aux_address, *user;
    struct miner_settings settings;
    struct stats stats;
    struct client_config config;
    struct miner_client *client;
    struct scanner *scanner;
    bool has_cheap_pow, loses_configure;
    struct net_connection *connection; // nullptr: none
    const char *error;
    struct device_model model;
    struct extranonce first_extranonce; // of the connection; all zero before its first job
    // Of its last job.
    enum rig_lack lack;
    size_t coinbase_size;
    char job_id[JOB_ID_MAX + 1]; // empty: the connection has had none
    struct net_timer *job_timer;

    struct v1_habits habits;
    struct net_timer *habits_timer;
    struct buffer input;       // an incomplete line, if it has such habits
    struct pool_switch *pools; // nullptr unless it is switched on
    int64_t dialed_ms, job_lost_ms;

    unsigned silence_s; // from its next job on
    int64_t awake_ms;   // the world's time at which its silence ends
    int64_t counted_ms; // up to which `repeats` has its time
    struct repeats repeats;
    uint32_t tasks_count;
    double hashes_owed; // the fraction that rig_mine has left
};

int64_t rig_now_us(const struct rig *rig);
// Sends the client's output.
void rig_flush(struct rig *rig);
// The test fails unless the rig has a job.
const struct device_channel *rig_working_channel(const struct rig *rig);
// True if its last job is too long for it, and its model reacts in this way.
bool rig_overflows(const struct rig *rig, enum device_overflow overflow);

#endif
