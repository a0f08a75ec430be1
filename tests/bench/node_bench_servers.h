// The rivals that node_bench measures beside shoal, with their fastest settings. Each one listens
// on loopback, has quiet logs, pays one address, and connects only to its full node.
#ifndef SHOAL_TESTS_BENCH_NODE_BENCH_SERVERS_H
#define SHOAL_TESTS_BENCH_NODE_BENCH_SERVERS_H

#include "tests/bench/node_bench_process.h"

enum server { SERVER_SHOAL, SERVER_CKPOOL, SERVER_DATUM, SERVERS_COUNT };

#define SERVER_FLAG_SIZE (PROCESS_PATH_SIZE + 64)

struct rival {
    enum server server;
    const char *folder;
    uint16_t port;        // for miners
    uint16_t daemon_port; // for RPC
    uint16_t zmq_port;
    size_t connections; // at most
};

const char *server_name(enum server server);
// The program that SHOAL_CKPOOL or SHOAL_DATUM names, or nullptr.
const char *rival_program(enum server server);
// The argument that makes bitcoind announce blocks in the fastest way that the rival supports.
void rival_daemon_flag(const struct rival *rival, char out[SERVER_FLAG_SIZE]);
pid_t rival_start(const struct rival *rival);
// Prints a note with the versions of shoal, the named rivals and the full node.
void servers_print_versions(const char *folder);

#endif
