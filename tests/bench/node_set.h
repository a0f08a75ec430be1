// Starts and queries `shoal node` processes that share one coin daemon. The first node is the seed
// of the other. Every wait is bounded, and the program ends if a node fails.
#ifndef SHOAL_TESTS_BENCH_NODE_SET_H
#define SHOAL_TESTS_BENCH_NODE_SET_H

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>
#include "node/base/encoding/hash.h"
#include "node/base/json/json.h"
#include "tests/bench/node_bench_process.h"

#define NODES_MAX 2

struct node_process {
    pid_t pid;
    char data[PROCESS_PATH_SIZE];
    uint16_t stratum_port;
    uint16_t peer_port;
};

struct node_set {
    const char *folder;        // borrowed; the pool file is in it
    const char *first_program; // of the first node; nullptr: that of this build
    uint16_t daemon_port;
    pid_t daemon_pid;
    struct node_process nodes[NODES_MAX];
    size_t count;
    char seed[256]; // the first node as a seed for the other
};

// Starts the coin daemon with up to eight further arguments; the list ends with nullptr.
void nodes_start_daemon(struct node_set *set, const char *const *more);
// Starts a node. Its log goes to a file.
struct node_process *nodes_add(struct node_set *set);
// The path of the share-chain store of a node that has not been added yet.
void nodes_store_path(const struct node_set *set, size_t number, char path[PROCESS_PATH_SIZE]);
// Kills all nodes, then the daemon.
void nodes_stop(struct node_set *set);

// The document that `shoal NAME --json` shows.
struct node_answer {
    char *text;
    struct json *json; // views into the text
};
// False if the node does not answer. Otherwise the caller must call nodes_answer_clear.
bool nodes_ask(const struct node_process *node, const char *document, struct node_answer *answer);
void nodes_answer_clear(struct node_answer *answer);
// The number at group.name, or at name if group is nullptr; ends the program if there is none.
uint64_t nodes_number(const struct json *json, const char *group, const char *name);
// Waits until the first node can be a seed.
void nodes_await_seed(struct node_set *set, int wait_ms);

#endif
