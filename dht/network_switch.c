// The warning before a change of the pool's rules (docs/protocol.md, Changes of rules). Each HELLO
// names the coin height of the newest change that its sender knows. Claims cannot be checked, so
// they have no effect except the warning.
//
// The warning outlasts the peers that caused it: after the change, old and new nodes ban each
// other. Only another majority ends it.
#include "dht/network_state.h"

#define MAJORITY_MS 3600000 // a majority counts once it has lasted this long

static void count_later(struct network *network, struct now now)
{
    network->switch_at = mono_min(network->switch_at, mono_after(now.mono, NETWORK_SWITCH_MS));
}

void network_receive_switch(struct stream *stream, uint32_t height, struct now now)
{
    stream->switch_height = height;
    if (height > stream->network->config.switch_height)
        count_later(stream->network, now);
}

static bool is_open(const struct stream *stream, struct now now)
{
    (void)now;
    return stream->phase == STREAM_OPEN;
}

// 0 if this node knows the change, or if no release can have announced it. Nothing withdraws the
// warning of a change that has passed, so only peers that this node has chosen vote for one.
static uint32_t vote_of(const struct stream *stream, uint32_t blocks)
{
    const struct network_config *config = &stream->network->config;
    uint32_t height = stream->switch_height;
    bool is_credible = height > blocks ? height - blocks <= config->switch_ahead_max
                                       : stream->kind == STREAM_OUTBOUND;
    return is_credible && height > config->switch_height ? height : 0;
}

// The greatest height that VOTERS_MIN peers name, and more than half name or exceed: a newer
// release also knows the changes before its own. False if there is none. Height 0 needs a majority
// itself.
static bool find_majority(const struct network *network, uint32_t blocks, struct now now,
                          uint32_t *found)
{
    struct stream *witnesses[STREAMS_MAX];
    size_t count = network_witnesses(network, is_open, now, witnesses);
    bool is_found = false;
    *found = 0;
    for (size_t i = 0; i < count; i++) {
        uint32_t height = vote_of(witnesses[i], blocks);
        size_t same = 0;
        size_t later = 0;
        for (size_t j = 0; j < count; j++) {
            uint32_t other = vote_of(witnesses[j], blocks);
            same += other == height;
            later += other > height && height != 0;
        }
        if (same >= VOTERS_MIN && 2 * (same + later) > count && height >= *found) {
            *found = height;
            is_found = true;
        }
    }
    return is_found;
}

static void warn(struct network *network, uint32_t height, struct now now)
{
    if (height == network->switch_votes.warned)
        return;
    network->switch_votes.warned = height;
    if (network->events.rules_change != NULL)
        network->events.rules_change(network->events.context, height, now);
}

// A minority becomes the majority when other peers leave, without another HELLO. So the counting
// continues while there is a claim or a warning.
static bool is_contested(const struct network *network)
{
    for (size_t i = 0; i < network->streams_count; i++) {
        if (network->summaries[i].stream->switch_height > network->config.switch_height)
            return true;
    }
    return network->switch_votes.warned != 0;
}

void network_count_switch(struct network *network, struct now now)
{
    struct switch_votes *votes = &network->switch_votes;
    struct chain_tip tip;
    uint32_t height;
    network->config.chain->tip(network->config.chain->context, &tip);
    bool has_majority = find_majority(network, tip.blocks, now, &height);
    if (!votes->has_majority || height != votes->height)
        votes->since = now.mono;
    votes->has_majority = has_majority;
    votes->height = height;
    bool has_lasted = has_majority && mono_is_due(mono_after(votes->since, MAJORITY_MS), now);
    // A node that returns after the change cannot follow its peers, and soon bans them.
    bool is_left_behind = height <= tip.blocks && !network_is_synced(network);
    // A warning for another height ends at once, so that the next one is a new problem, and is
    // notified. From the block of the change on, the remaining peers are old ones and know of none.
    if (height != 0 && height != votes->warned)
        warn(network, has_lasted || is_left_behind ? height : 0, now);
    else if (height == 0 && has_lasted && votes->warned > tip.blocks)
        warn(network, 0, now);
    network->switch_at = MONO_NEVER;
    if (is_contested(network))
        count_later(network, now);
}
