// Real nodes on a grown pool (grown_pool.h), watched from outside: the first has the whole chain
// and serves it, and one other at a time catches up with it. Any failure ends the program.
#ifndef SHOAL_TESTS_BENCH_LIFE_NODES_H
#define SHOAL_TESTS_BENCH_LIFE_NODES_H

#include "tests/bench/life_probe.h"
#include "tests/bench/node_set.h"

struct life_node {
    const struct node_process *process;
    struct life_counts *counts;
    double memory_mb;    // the highest RssAnon seen
    double disk_peak_mb; // the highest life_disk_mb seen
    // From its start until it had the tip and was idle:
    double cpu_s, seconds, fetched_mb;
};

struct life_scene {
    const char *grown; // borrowed
    char folder[PROCESS_PATH_SIZE];
    struct node_set set;
    uint64_t links;
    struct life_node server, other;
};

// Starts the coin daemon and the serving node, with copies of their data in the new `folder`.
void life_open(struct life_scene *scene, const char *grown, const char *folder);
// Like life_open, but starts only the coin daemon.
void life_prepare(struct life_scene *scene, const char *grown, const char *folder);
// Starts `other`, in place of an earlier one, and waits until it has caught up. It begins with the
// copy of the store at this link; 0: as a new node.
void life_catch_up(struct life_scene *scene, uint32_t link);
// Watches `other` until its store has made its last commit and any compaction.
void life_await_rest(struct life_scene *scene);
// Lets miners work at the serving node for this time, at the pool's hashrate. Returns the number of
// links that reached the other node.
uint64_t life_mine(struct life_scene *scene, int seconds);
// Stops all processes and removes the folder.
void life_close(struct life_scene *scene);

// Restarts the measurement of the longest event loop turn.
void life_forget_turns(struct life_node *node);
double life_longest_turn_ms(const struct life_node *node);
// Size of its store's files.
double life_disk_mb(const struct life_node *node);

#endif
