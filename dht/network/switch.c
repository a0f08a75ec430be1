// The warning before a change of the pool's rules (docs/protocol/protocol.md, Changes of rules).
// Each HELLO names the coin level of the newest change that its sender knows. Claims cannot be
// checked, so they have no effect except the warning.
//
// The warning outlasts the peers that caused it: after the change, old and new nodes ban each
// other. Only another majority ends it.
#include "dht/network/state.h"

#define MAJORITY_MS 3600000 // a majority counts once it has lasted this long

static void count_later(struct network *network, struct now now)
{
    network->switch_at = mono_min(network->switch_at, mono_after(now.mono, NETWORK_SWITCH_MS));
}

void network_receive_switch(struct stream *stream, uint32_t level, struct now now)
{
    stream->switch_level = level;
    if (level > stream->network->config.switch_level)
        count_later(stream->network, now);
}

static bool is_open(const struct stream *stream, struct now)
{
    return stream->phase == STREAM_OPEN;
}

// The level that this peer votes for. 0 if this node knows the change, or if it is too far ahead
// for any release to announce it. A warning about a past change is never withdrawn, so only
// outbound peers may vote for a past level.
static uint32_t vote_of(const struct stream *stream, uint32_t coin_level)
{
    const struct network_config *config = &stream->network->config;
    uint32_t level = stream->switch_level;
    bool is_credible = level > coin_level ? level - coin_level <= config->switch_ahead_max
                                          : stream->kind == STREAM_OUTBOUND;
    return is_credible && level > config->switch_level ? level : 0;
}

// The greatest level that VOTERS_MIN peers name, and more than half name or exceed: a newer
// release also knows the changes before its own. False if there is none. Level 0 needs a majority
// itself.
static bool find_majority(const struct network *network, uint32_t coin_level, struct now now,
                          uint32_t *found)
{
    struct stream *witnesses[STREAMS_MAX];
    size_t count = network_witnesses(network, is_open, now, witnesses);
    bool is_found = false;
    *found = 0;
    for (size_t i = 0; i < count; i++) {
        uint32_t level = vote_of(witnesses[i], coin_level);
        size_t same = 0;
        size_t later = 0;
        for (size_t j = 0; j < count; j++) {
            uint32_t other = vote_of(witnesses[j], coin_level);
            same += other == level;
            later += other > level && level != 0;
        }
        if (same >= VOTERS_MIN && 2 * (same + later) > count && level >= *found) {
            *found = level;
            is_found = true;
        }
    }
    return is_found;
}

static void warn(struct network *network, uint32_t level, struct now now)
{
    if (level == network->switch_votes.warned)
        return;
    network->switch_votes.warned = level;
    if (network->events.rules_change != nullptr)
        network->events.rules_change(network->events.context, level, now);
}

// A minority becomes the majority when other peers leave, without another HELLO. So the counting
// continues while there is a claim or a warning.
static bool is_contested(const struct network *network)
{
    for (size_t i = 0; i < network->streams_count; i++) {
        if (network->summaries[i].stream->switch_level > network->config.switch_level)
            return true;
    }
    return network->switch_votes.warned != 0;
}

static bool has_stayed(const struct stream *stream, struct now now)
{
    return is_open(stream, now) && mono_is_due(mono_after(stream->since, MAJORITY_MS), now);
}

bool network_has_current_rules(const struct network *network, struct now now)
{
    const struct switch_votes *votes = &network->switch_votes;
    struct stream *witnesses[STREAMS_MAX];
    // Votes are counted only while there is a claim or a warning. Otherwise it is enough that
    // VOTERS_MIN peers have been connected for MAJORITY_MS.
    bool has_majority = is_contested(network)
                            ? votes->has_majority
                            : network_witnesses(network, has_stayed, now, witnesses) >= VOTERS_MIN;
    return votes->warned == 0 && has_majority && votes->level == 0 &&
           mono_is_due(mono_after(votes->since, MAJORITY_MS), now);
}

void network_count_switch(struct network *network, struct now now)
{
    struct switch_votes *votes = &network->switch_votes;
    struct chain_tip tip;
    uint32_t level;
    network->config.chain->tip(network->config.chain->context, &tip);
    bool has_majority = find_majority(network, tip.level, now, &level);
    if (!votes->has_majority || level != votes->level)
        votes->since = now.mono;
    votes->has_majority = has_majority;
    votes->level = level;
    bool has_lasted = has_majority && mono_is_due(mono_after(votes->since, MAJORITY_MS), now);
    // A node that returns after the change cannot follow its peers, and soon bans them.
    bool is_left_behind = level <= tip.level && !network_is_synced(network);
    // A warning for another level ends at once. Once the change has taken effect, a majority for
    // level 0 does not end the warning: the remaining peers all run old releases.
    if (level != 0 && level != votes->warned)
        warn(network, has_lasted || is_left_behind ? level : 0, now);
    else if (level == 0 && has_lasted && votes->warned > tip.level)
        warn(network, 0, now);
    network->switch_at = MONO_NEVER;
    if (is_contested(network))
        count_later(network, now);
}
