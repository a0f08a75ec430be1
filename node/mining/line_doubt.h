// Decides whether the node doubts its internet line. It has no clock or I/O.
//
// A node that loses its last outside peer (network_has_outside_peer) cannot tell whether the others
// have left or its own line is down. Without a line, its links cannot become blocks, and if it
// outweighs the others, they would later push the others' links off the best chain. Solo work earns
// the same on average, so the node mines solo until it has a proof of its line.
//
//   state      event                                     next state
//   UNARMED    an outside peer connects                  ARMED
//   ARMED      the last outside peer leaves              IN_DOUBT
//   IN_DOUBT   an outside peer connects                  ARMED; later, if it was an outage
//   IN_DOUBT   the coin has a new level                  PROVEN; later, if it was an outage
//   PROVEN     outside peers stay for LINE_STAY_MS       ARMED
//
// A restart begins with UNARMED, and so forgets a doubt.
#ifndef SHOAL_NODE_MINING_LINE_DOUBT_H
#define SHOAL_NODE_MINING_LINE_DOUBT_H

#include "node/base/encoding/codec.h"
#include "node/coin/pace.h"

// Without this wait, a brief visit after each block would keep a node solo.
#define LINE_STAY_MS INT64_C(600000)
// Time for the peers to reconnect after an outage. A seed is dialled at least every five minutes.
#define LINE_RETURN_MS INT64_C(600000)
// Time for their chain to arrive once they are back. That usually takes three seconds.
#define LINE_FETCH_MS INT64_C(30000)

// The values are handed over in a live upgrade.
enum line_state { LINE_UNARMED, LINE_ARMED, LINE_IN_DOUBT, LINE_PROVEN, LINE_STATES_COUNT };

// Starts zeroed.
struct line_doubt {
    enum line_state state;
    struct level level; // of the coin when the doubt began
    // When the doubt began. In LINE_PROVEN, when the outside peers came; MONO_NEVER without one.
    struct mono_time since;
    struct mono_time until; // when the doubt ends without a peer; MONO_NEVER before a new level
    struct mono_time met;   // since when it has had outside peers; not handed over
};

struct line_evidence {
    bool has_outside_peer;
    int64_t spacing_s;  // of the levels
    struct level level; // of the best header
    bool is_own_block;  // that header may have reached the node without its line
};

// Call at each turn of the loop.
void line_doubt_follow(struct line_doubt *doubt, const struct line_evidence *evidence,
                       struct mono_time now);
// True if the node has been without a peer for hours, which a pause between blocks does not
// explain.
bool line_doubt_is_long(const struct line_doubt *doubt, struct mono_time now);
// The state for the process that takes over, which begins without peers.
struct line_doubt line_doubt_hand_over(struct line_doubt doubt);
void line_doubt_fields(struct codec *codec, struct line_doubt *doubt);

#endif
