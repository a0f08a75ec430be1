// Detects that new blocks are consistently old when they reach the node's work. Either this
// machine's clock is ahead, or the source of the templates delivers them with a delay. Unlike
// clock.h this needs no peers, but it cannot tell the two causes apart, so jobs go on as solo jobs.
#ifndef SHOAL_NODE_MINING_TIP_AGES_H
#define SHOAL_NODE_MINING_TIP_AGES_H

#include <stdint.h>
#include "node/base/encoding/codec.h"
#include "sharechain/store/store.h"

// A block has the time of its job, so an age of a minute or two is normal.
#define TIP_OLD_S 600

struct tip_arrival {
    int64_t height;
    int64_t time_s; // of its header
    struct mono_time at;
};

// The values are handed over in a live upgrade.
enum tips_state { TIPS_UNDECIDED, TIPS_CURRENT, TIPS_OLD };

// Starts zeroed.
struct tip_ages {
    enum tips_state state;
    struct tip_arrival last;
    struct tip_arrival first_old;
    uint32_t old_count; // consecutive old tips, starting with first_old
    bool is_measured;   // since the last restart, a series has begun or confirmed TIPS_OLD
    bool is_loaded;     // the store has answered
    bool is_stored_old; // the store has TIPS_OLD
};

// Call at each turn of the loop with the newest block of the work's source, if that was found
// elsewhere.
void tip_ages_follow(struct tip_ages *ages, int64_t height, int64_t time_s, struct now now);
// Call at each turn of the loop, also without work. A corrected clock can make the last tip
// current.
void tip_ages_follow_clock(struct tip_ages *ages, struct now now);
// Call at each turn of the loop, after the other two. Keeps TIPS_OLD across a restart, which does
// not correct a clock, and after which the detection would take another ten blocks.
void tip_ages_follow_store(struct tip_ages *ages, struct store *store);
// The age of the last tip at its arrival, by the present setting of the clock.
int64_t tip_ages_last_s(const struct tip_ages *ages, struct now now);
// True if the last tip was neither old nor dated far ahead.
bool tip_ages_confirm_clock(const struct tip_ages *ages, struct now now);
// Writes or reads the state for a live upgrade.
void tip_ages_fields(struct codec *codec, struct tip_ages *ages);

#endif
