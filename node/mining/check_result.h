// The result of the self-check of one coin (docs/reference/full-nodes.md#the-self-check), as plain
// data.
#ifndef SHOAL_NODE_MINING_CHECK_RESULT_H
#define SHOAL_NODE_MINING_CHECK_RESULT_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/time.h"

enum self_check_state {
    SELF_CHECK_NOT_YET, // no daemon has judged a block since the start
    SELF_CHECK_VALID,
    // The daemon has refused the block of a miner's share. The node's work continues.
    SELF_CHECK_REFUSED,
    // The daemon has refused the block of a fresh job, so miners get no own work of this coin.
    SELF_CHECK_STOPPED,
    SELF_CHECK_UNSUPPORTED, // the daemon has no proposal mode
};

#define SELF_CHECK_TEXT_SIZE 160
// A refusal that is not repeated ends after this time.
#define SELF_CHECK_REFUSAL_MS 3600000

struct self_check_result {
    enum self_check_state state;
    // The check that has led to the state. SELF_CHECK_NOT_YET has at most the reason why the last
    // try had no result.
    struct wall_time checked_at;
    char daemon[SELF_CHECK_TEXT_SIZE]; // its URL, without user and password
    char reason[SELF_CHECK_TEXT_SIZE]; // the daemon's message, on one line; empty if valid
    char user[SELF_CHECK_TEXT_SIZE];   // of the share's miner; empty for the block of a fresh job
    int64_t height;
    size_t payouts_count; // outputs of the coinbase that pay a miner
    bool is_solo;         // the block is that of a solo job
    // Answers since the start. Inconclusive ones include time-outs.
    uint64_t valid_count, refused_count, inconclusive_count;
};

#endif
