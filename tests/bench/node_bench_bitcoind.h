// A real Bitcoin Core on regtest, without peers or wallet. The variable SHOAL_BITCOIND names it.
// Its transactions spend outputs that need no signature, and they stay in the mempool because new
// blocks are empty.
#ifndef SHOAL_TESTS_BENCH_NODE_BENCH_BITCOIND_H
#define SHOAL_TESTS_BENCH_NODE_BENCH_BITCOIND_H

#include "node/base/encoding/hash.h"
#include "tests/bench/node_bench_process.h"

#define BITCOIND_LOGIN "bench" // the RPC user, and also the password

struct bitcoind {
    pid_t pid;
    uint16_t port;
    char log[PROCESS_PATH_SIZE];
    struct hash256 funds; // a transaction with an output for each one in the mempool
};

// `flag` is a further argument, or nullptr. The mempool is empty at first.
void bitcoind_start(struct bitcoind *bitcoind, const char *folder, const char *flag);
// Adds enough transactions for a full block.
void bitcoind_fill_mempool(const struct bitcoind *bitcoind);
// Asks for an empty block, and does not wait for it. The caller closes the returned socket.
int bitcoind_order_block(const struct bitcoind *bitcoind);
// The time of bench_now_ns at which it accepted its tip, which was before it told any client.
double bitcoind_block_ns(const struct bitcoind *bitcoind);

#endif
