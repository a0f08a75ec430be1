// Machines that report their power and can be paused, with the script of docs/farms/pausing.md as
// the node's notify-program. A Python process runs that script, and models the commands of the
// firmware (firmware.py). The world's time stands still meanwhile.
#ifndef SHOAL_TESTS_WORLD_ACTORS_MACHINE_ROOM_H
#define SHOAL_TESTS_WORLD_ACTORS_MACHINE_ROOM_H

#include "tests/world/actors/rig.h"

struct machine_room;

struct room_machine {
    const char *ip;
    bool is_paused;
    bool is_unreachable; // set by the test: the script cannot reach the machine
};

// Configures the node, which has not started yet.
struct machine_room *machine_room_new(struct shoal *node);
// Adds a worker of the owner "ana" in the home network. Each firmware may be used once: axeos,
// axeos-2.13, nerdqaxe, avalon, nerdqaxe-otp, avalon-1466, avalon-nano or braiins.
struct room_machine *machine_room_add(struct machine_room *room, const char *firmware,
                                      const char *worker);
// Advances the time. Each machine that is not paused connects, and finds one share a minute.
void machine_room_mine(struct machine_room *room, int minutes);
size_t machine_room_paused(const struct machine_room *room);

#endif
