// The coin's chain of block headers: blocks arrive at random, as the coin's hashrate and target
// imply. The target changes every 2016 blocks as on Bitcoin, or with each block by ASERT. Blocks
// become fast after params.fast_time. The chain has no forks, and none of its blocks is a share of
// the pool.
#ifndef SHOAL_TESTS_SIM_COIN_MODEL_H
#define SHOAL_TESTS_SIM_COIN_MODEL_H

#include "node/coin/chain_params.h"
#include "node/coin/header.h"
#include "tests/sim/sim.h"

#define COIN_PERIOD        2016
#define COIN_ANCHOR_HEIGHT (415 * COIN_PERIOD)
#define COIN_HISTORY       COIN_PERIOD // blocks before a run; a run begins 1,344 before a halving
#define COIN_MEDIAN_DEPTH  5 // times always rise, so the median time is that of this ancestor

struct coin_model {
    struct sim *sim;
    struct chain_params params;
    double hashrate; // per second; 0: blocks come only from coin_model_add_block
    uint8_t anchor[HEADER_SIZE];
    uint8_t (*headers)[HEADER_SIZE]; // after the anchor
    size_t count;
    size_t capacity;
    struct pace pace;
    uint32_t period_time; // of the first block of this period
    int64_t due_us;       // of the next block
    void (*block_found)(void *context);
    void *context;
};

// Makes an anchor whose target fits this hashrate and spacing, and COIN_HISTORY blocks up to now. A
// chain with ASERT keeps its rules, and its schedule begins at the anchor; any other gets
// Bitcoin's. The caller sets block_found.
void coin_model_init(struct coin_model *coin, struct sim *sim, const struct chain_params *chain,
                     double hashrate, uint32_t spacing_s);
void coin_model_clear(struct coin_model *coin);
void coin_model_set_hashrate(struct coin_model *coin, double hashrate);
void coin_model_add_block(struct coin_model *coin);
// The header at the end of the first `count` blocks; the anchor for 0.
const uint8_t *coin_model_header(const struct coin_model *coin, size_t count);
// Height and level of the last block.
int64_t coin_model_height(const struct coin_model *coin);
struct level coin_model_level(const struct coin_model *coin);

// The target that takes this number of hashes on average, in compact form.
uint32_t coin_model_bits(double hashes);
// Random time until the next hash that meets the target, at least a microsecond.
int64_t coin_model_wait_us(struct random *random, double hashrate, const struct u256 *target);

#endif
