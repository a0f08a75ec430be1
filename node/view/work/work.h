// What miners work on: the templates of the daemons, the job, and the coinbase of the next block.
#ifndef SHOAL_NODE_VIEW_WORK_WORK_H
#define SHOAL_NODE_VIEW_WORK_WORK_H

#include "node/coin/block_template.h"
#include "node/view/view.h"
#include "stratum/stratum.h"
#include "sharechain/sharechain.h"

struct view_work {
    const struct block_template *templates[COINS_COUNT]; // the newest; nullptr: none
    const struct mint *mint;                             // the newest; nullptr before the first
    bool is_served;                                      // miners get it
    int64_t behind_ms; // since a new block appeared that has no work yet; else 0
};
struct view_work view_work(const struct view *view);
// The bits for estimates, given those of a block on `prev`. An easy block lasts only a moment, so
// the bits that it would usually have take its place.
uint32_t view_usual_bits(const struct view *view, const struct hash256 *prev, uint32_t bits);

// The payouts of the next block of one coin.
struct view_next_block {
    enum coin coin;
    bool has_work;  // else the members below are zero
    int64_t height; // 0: unknown, because the node has no auxiliary daemon
    uint64_t value_sats;
    bool is_solo; // it pays only its finder
    size_t outputs_count;
    const struct mint *mint; // for mint_outputs
    const char *explanation; // how payouts are split or drawn
};
struct view_next_block view_next_block(const struct view *view, enum coin coin);

struct view_aux_job {
    uint64_t height, value_sats;
    size_t outputs;
    bool is_solo, is_stale;
    double expected_s;
};

struct view_job {
    int64_t height;
    struct hash256 prev;
    uint64_t value_sats;
    uint32_t link_height;
    size_t grains, outputs;
    bool is_stale; // the daemons have failed or are behind, and the node does not borrow
    bool is_solo, is_detached, is_alone;
    bool has_blocks_left;
    int64_t solo_blocks_left; // until credits are paid; -1 while nothing is credited
    char explanation[320];
    double expected_s; // until the pool finds a block; NaN: unknown
    bool has_aux;
    struct view_aux_job aux;
};
// False while miners get no work of this node.
bool view_job(const struct view *view, struct view_job *job);

#define VIEW_DEVICE_LIMITS_MAX 64

struct view_coinbase {
    size_t size, outputs_count;
    // The connected devices by kind and largest coinbase.
    struct view_device_limit {
        const char *kind;
        uint32_t coinbase_max, connections;
    } limits[VIEW_DEVICE_LIMITS_MAX];
    size_t limits_count;
    struct stratum_walk walk; // private
};
// Counts the devices.
bool view_coinbase_step(struct view_coinbase *coinbase, const struct view *view);

struct view_template {
    struct block_template block;
    uint64_t fees_sats, size, weight, sigops;
    bool has_weight_limit;
    bool is_borrowed; // its transactions are unknown
    int64_t age_ms;
    const struct mint *mint;
    struct view_coinbase coinbase;
};
// False before the first work.
bool view_template(const struct view *view, const struct view_coinbase *counted,
                   struct view_template *made);

#endif
