// The miners of a large site, from one thread: devices with a connection of Stratum V1 each, and
// proxies with many channels of Stratum V2. Every other proxy has extended channels. Each miner has
// a worker name of its own, and sends a real share every SITE_SHARE_MS. A share that the node
// refuses, or a connection that it closes unasked, ends the program.
#ifndef SHOAL_TESTS_BENCH_SITE_LOAD_H
#define SHOAL_TESTS_BENCH_SITE_LOAD_H

#include "node/coin/address.h"
#include "tests/bench/node_bench_scene.h"

#define SITE_SHARE_MS           4000
#define SITE_MINERS_PER_ADDRESS 25
#define SITE_CHANNELS_PER_PROXY 1000
#define SITE_DIFFICULTY         1e-9 // the least that the node of a scene assigns

// The numbers of miners or shares since site_load_connect.
struct site_counts {
    size_t working; // have a job
    size_t lowered; // have a job of SITE_DIFFICULTY
    size_t told;    // have had a job for a new block since site_load_mark
    size_t closed;  // by the node, after site_load_expect_close
    double told_last_ns;
    uint64_t sent, accepted, stale;
};

struct site_load;

// The first `devices` of the miners have a connection each. The scene is borrowed.
struct site_load *site_load_new(struct scene *scene, size_t miners, size_t devices);
void site_load_free(struct site_load *load);
const struct site_counts *site_load_counts(const struct site_load *load);

// Starts connecting all miners. Connections without a job fill at most half the kernel's queue.
void site_load_connect(struct site_load *load);
// Closes all connections at once.
void site_load_disconnect(struct site_load *load);
void site_load_expect_close(struct site_load *load);
// Starts or stops the shares.
void site_load_mine(struct site_load *load, bool is_mining);
void site_load_mark(struct site_load *load);
// One step opens the connections and sends the shares that are due, then reads all sockets, also
// those of the scene. It waits a millisecond at most, so that shares stay on time.
void site_load_step(struct site_load *load);

// The payout address of the miners from number * SITE_MINERS_PER_ADDRESS on.
void site_address(size_t number, char out[ADDRESS_SIZE_MAX]);
// The sum of the difficulties of all shares that the worker "w<miner>" has sent.
double site_load_work(const struct site_load *load, size_t miner);

#endif
