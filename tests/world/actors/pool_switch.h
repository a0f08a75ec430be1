// The part of a device's firmware that connects to the node, leaves it for the backup pool, and
// returns. It follows the published source of each family (enum device_failover). The backup pool
// always works, so it is only a state here.
#ifndef SHOAL_TESTS_WORLD_ACTORS_POOL_SWITCH_H
#define SHOAL_TESTS_WORLD_ACTORS_POOL_SWITCH_H

#include "node/io/net/tcp.h"
#include "tests/world/actors/device_model.h"

struct pool_switch_options {
    struct net_loop *loop;
    const struct device_model *model; // borrowed
    bool is_v2;
    bool has_backup;
    const char *probe; // the requests of a probe; borrowed
    void *context;
    struct net_connect_options (*target)(void *context);
    // These begin and end the connection for mining.
    void (*dial)(void *context);
    void (*hang_up)(void *context, const char *reason);
};

struct pool_switch;

// Dials in the next turn of the loop.
struct pool_switch *pool_switch_new(const struct pool_switch_options *options);
void pool_switch_free(struct pool_switch *pools); // Accepts nullptr.

// The events of the connection for mining.
void pool_switch_note_connected(struct pool_switch *pools);
// Takes a line of Stratum V1. False: the firmware closes the connection.
bool pool_switch_note_line(struct pool_switch *pools, const char *line);
void pool_switch_note_job(struct pool_switch *pools);
void pool_switch_note_closed(struct pool_switch *pools, bool was_asked_to_reconnect);

// True if the device has left the node, even if it has a job of the node again.
bool pool_switch_is_away(const struct pool_switch *pools);
// True if it also hashes for the backup pool already.
bool pool_switch_is_at_backup(const struct pool_switch *pools);

#endif
