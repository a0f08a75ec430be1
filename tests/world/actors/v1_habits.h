// What firmware does on a connection of Stratum V1, and the client of testnet/miner does not: it
// logs in without waiting, works on old jobs, and sends old shares. The rig passes each connection
// through this part.
#ifndef SHOAL_TESTS_WORLD_ACTORS_V1_HABITS_H
#define SHOAL_TESTS_WORLD_ACTORS_V1_HABITS_H

#include "testnet/miner/client.h"
#include "tests/world/actors/device_model.h"

// The caller sets the first three members, and zeroes the others.
struct v1_habits {
    const struct device_model *model;
    struct miner_client *client;
    const struct miner_settings *settings;
    struct late_line {
        struct mono_time due;
        char *text;
    } *late; // lines that have not reached the chip yet, the oldest first
    size_t late_count, late_capacity;
    bool has_old_shares; // from the job of an earlier connection
};

// Call it after miner_client_begin. It may rewrite the client's output.
void v1_habits_begin(struct v1_habits *habits, struct mono_time now);
// Takes a line with its newline. False: close the connection.
bool v1_habits_receive(struct v1_habits *habits, const char *line, struct mono_time now);
// Passes on the lines that are due. False: close the connection.
bool v1_habits_tick(struct v1_habits *habits, struct mono_time now);
struct mono_time v1_habits_deadline(const struct v1_habits *habits);
// Call it before miner_client_end.
void v1_habits_end(struct v1_habits *habits);

// The id of the request that a line of the node answers; 0 if the line is no answer.
unsigned long v1_answered_id(const char *line);

#endif
