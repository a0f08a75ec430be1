// Finds out whether a peer shares the own chain (docs/protocol/protocol.md, section 9, The same
// chain). An open connection does not show that, because a line can pass small messages and drop
// shares. A stranger can forge a HELLO, but that only keeps the node minting.
//
// Equal work counts like the same link. After an idle window, no chain has recent work, so no node
// fetches another's, and only a new link joins them. Work ages without a new link, so nodes with
// different links tell each other of each change in their work. A claim that is a whole window old
// needs no such update.
#include "dht/network/state.h"

#define APART_LOOK_MS 1000 // miners wait for the result

static bool has_equal_work(const struct network *network, const struct chain_tip *claim)
{
    const uint64_t window = network->config.window_levels;
    bool has_aged = window > 0 && claim->level > 0 && claim->level + window <= network->tip.level;
    return has_aged ? u256_is_zero(&network->tip.work)
                    : u256_compare(&claim->work, &network->tip.work) == 0;
}

struct comparison {
    bool is_shared;
    bool has_other_link; // a peer has another best link
};

static struct comparison compare_tips(const struct network *network)
{
    struct comparison found = {};
    for (size_t i = 0; i < network->streams_count; i++) {
        const struct stream *stream = network->summaries[i].stream;
        if (stream->phase != STREAM_OPEN)
            continue;
        bool is_same = hash_equal(&stream->tip.id, &network->tip.id);
        found.is_shared |= is_same || has_equal_work(network, &stream->tip);
        found.has_other_link |= !is_same;
    }
    return found;
}

void network_same_chain_init(struct network *network, struct now now)
{
    const struct network_config *config = &network->config;
    bool is_apart = !config->was_synced && !config->is_first_node;
    network->same_chain =
        (struct same_chain){.is_apart = is_apart, .apart_at = MONO_NEVER, .look_at = MONO_NEVER};
    if (is_apart)
        network->same_chain.apart_at = now.mono;
}

void network_same_chain_tick(struct network *network, struct now now)
{
    if (!mono_is_due(network->same_chain.look_at, now))
        return;
    network->same_chain.look_at = MONO_NEVER;
    network->has_moved = true;
}

// If links follow each other faster than messages travel, each HELLO names a link that has just
// ceased to be the best one. Such a HELLO counts, but only at its arrival.
void network_same_chain_receive(struct stream *stream, struct now now)
{
    struct same_chain *state = &stream->network->same_chain;
    for (const struct recent_tip *at = state->recent; at < state->recent + RECENT_TIPS_MAX; at++) {
        if (!mono_is_due(at->until, now) && hash_equal(&at->id, &stream->tip.id))
            state->apart_at = MONO_NEVER;
    }
}

static void note_tip(struct same_chain *state, const struct hash256 *id, struct now now)
{
    if (hash_equal(&state->recent[state->newest].id, id))
        return;
    state->recent[state->newest].until = mono_after(now.mono, HELLO_AGAIN_MS);
    state->newest = (state->newest + 1) % RECENT_TIPS_MAX;
    state->recent[state->newest] = (struct recent_tip){*id, MONO_NEVER};
}

void network_same_chain_follow(struct network *network, struct now now)
{
    struct same_chain *state = &network->same_chain;
    note_tip(state, &network->tip.id, now);
    const struct comparison peers = compare_tips(network);
    bool was_apart = state->is_apart;
    state->look_at =
        peers.has_other_link
            ? mono_min(state->look_at,
                       mono_after(now.mono, was_apart ? APART_LOOK_MS : HELLO_AGAIN_MS))
            : MONO_NEVER;
    state->apart_at = peers.is_shared || network->config.is_first_node
                          ? MONO_NEVER
                          : mono_min(state->apart_at, mono_after(now.mono, NETWORK_ALONE_MS));
    state->is_apart = mono_is_due(state->apart_at, now);
    if (state->is_apart != was_apart && network->events.apart_changed != nullptr)
        network->events.apart_changed(network->events.context, now);
}

struct mono_time network_same_chain_deadline(const struct network *network)
{
    const struct same_chain *state = &network->same_chain;
    return mono_min(state->look_at, state->is_apart ? MONO_NEVER : state->apart_at);
}

bool network_owes_work(const struct stream *stream)
{
    const struct chain_tip *own = &stream->network->tip;
    return !hash_equal(&stream->tip.id, &own->id) &&
           u256_compare(&stream->sent_work, &own->work) != 0;
}

bool network_is_apart(const struct network *network)
{
    const struct network_config *config = &network->config;
    return network->same_chain.is_apart && config->needs_peers && !config->is_first_node;
}
