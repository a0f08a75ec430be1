// The scene of node_bench: a coin daemon, a node and the echo server as processes in a temporary
// folder, connections to both servers, and a pool whose targets are chosen so that single shares
// cost nothing to find: a share of the easiest difficulty takes 4 hashes, a grain 256, a link
// 2,048, a block a million. What a hash is worth is therefore ours to choose.
#ifndef SHOAL_TESTS_BENCH_NODE_BENCH_SCENE_H
#define SHOAL_TESTS_BENCH_NODE_BENCH_SCENE_H

#include "node/base/limits.h"
#include "node/base/memory.h"
#include "tests/bench/node_bench_echo.h"
#include "tests/bench/node_bench_load.h"
#include "tests/bench/node_bench_process.h"
#include "tests/bench/node_bench_servers.h"
#include "tests/bench/node_bench_work.h"

#define SCENE_TRANSACTIONS 4000
#define SCENE_SETTLE_MS    BENCH_SIZE(500, 100) // until a server has finished what follows its turn

struct scene {
    enum server server; // the program that runs as the node
    const char *folder; // borrowed
    pid_t daemon_pid;
    pid_t node_pid; // 0 if it does not run
    pid_t echo_pid;
    uint16_t daemon_port;
    uint16_t http_port; // of the node's dashboard; 0: none
    uint16_t peer_port; // of the node; 0: none
    int *log;           // gets all that the node logs, to be read from there; nullptr: a file does
    const char *connections;  // the value of stratum-connections; nullptr: 12,000
    const char *const *flags; // further ones of the node, closed by nullptr; may be nullptr
    size_t nodes_started;
    char data[PROCESS_PATH_SIZE]; // of the node
    struct load node;
    struct load echo;
    struct scene *relay;     // see scene_start_relay; nullptr: none
    struct regtest *regtest; // of node_bench_rivals.c; nullptr: the daemon is devchain
    struct scanner *scanner;
    uint64_t nonce;                   // where the next search begins: no share is found twice
    struct work_band statistics_band; // shares that are no grains
    struct work_band grain_band;      // grains that are no links
    struct work_band link_band;       // links that are no blocks
    struct work_band block_band;
};

// A file in the folder.
void scene_path(const struct scene *scene, const char *name, char out[PROCESS_PATH_SIZE]);

// Starts no process. `folder` exists and is empty.
void scene_init(struct scene *scene, const char *folder);
// Starts the daemon and the echo server, and makes the pool file.
void scene_start_devchain(struct scene *scene);
// Both of these.
void scene_open(struct scene *scene, const char *folder);
// The processes end with the one that started them.
void scene_close(struct scene *scene);

// `flags` name the chain and the anchor, and are closed by nullptr.
void scene_make_pool(const struct scene *scene, const char *const *flags);

// A new node without a past; connections are opened by the caller.
void scene_start_node(struct scene *scene);
void scene_stop_node(struct scene *scene);
// A second node on all processors. It has no daemon, and the first node is its fall-back pool, with
// `user` as upstream-user. Only the node of `scene->relay` and its load may be used.
void scene_start_relay(struct scene *scene, const char *user);
void scene_stop_relay(struct scene *scene);

// Finds one share, or `count` of them, on the newest job of a connection.
void scene_search(struct scene *scene, size_t connection, const struct work_band *band,
                  struct work_lines *lines);
void scene_search_many(struct scene *scene, size_t connection, const struct work_band *band,
                       size_t count, struct work_lines *lines);
// The first connection finds a link, and all have had time to take the job on it.
void scene_find_link(struct scene *scene);
// The first connection finds a block, and `told` of them have been told of the next.
void scene_find_block(struct scene *scene, size_t told);
// Mines until the pool pays as many scripts as a coinbase takes, as one that has run for a while.
void scene_fill_window(struct scene *scene);
// The same on regtest, where each accepted share is a block.
void scene_fill_window_with_blocks(struct scene *scene);
// Finds a block without transactions, so that the next one has all. It is not sent yet.
void scene_search_empty_block(struct scene *scene, struct work_lines *lines);
// Also sends it, and waits until all connections have a job for the next block.
void scene_find_empty_block(struct scene *scene);
// Whether the first connection has a job with thousands of transactions.
bool scene_has_full_job(const struct scene *scene);
// Waits and mines until the jobs have the branches of a full block.
void scene_fill_template(struct scene *scene);

// Replaces the node with a new one that has one connection.
void scene_restart_node(struct scene *scene);
// Leaves the first connection, which finds links and blocks, in a pool that has run for a while.
// The servers are pinned to the first processor, and this process to the last.
void scene_prepare_pool(struct scene *scene);
// The same, and the jobs have all transactions.
void scene_prepare_template(struct scene *scene);

// Times of bench_now_ns, to a millisecond.
struct daemon_times {
    double block_ns;    // it had accepted its tip, and no client knew that yet
    double template_ns; // it had the first template on that tip ready to send
};
struct daemon_times scene_daemon_times(const struct scene *scene);
// How many shares the node has given to its share-chain.
uint64_t scene_shares_found(const struct scene *scene);
// Ends the program if the jobs lack payouts or transactions.
void scene_check_job(const struct scene *scene);
// The same, and prints their size as a note.
void scene_say_job(const struct scene *scene);

#endif
