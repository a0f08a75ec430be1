// Finds out whether a peer shares the own chain (docs/protocol/protocol.md, section 9, The same
// chain). An open connection does not show that, because a line can pass small messages and drop
// shares. A HELLO can be forged, so it is evidence only where a secret keeps strangers out.
//
// Equal work counts like the same link. After an idle window, no chain has recent work, so no node
// fetches another's, and only a new link joins them. Work ages without a new link, so nodes with
// different links tell each other of each change in their work.
#include "dht/network/state.h"

static bool applies(const struct network *network)
{
    return network->config.membership->is_private;
}

static bool shares_chain(const struct stream *stream)
{
    const struct chain_tip *own = &stream->network->tip;
    return stream->phase == STREAM_OPEN && (hash_equal(&stream->tip.id, &own->id) ||
                                            u256_compare(&stream->tip.work, &own->work) == 0);
}

static bool is_chain_shared(const struct network *network)
{
    for (size_t i = 0; i < network->streams_count; i++) {
        if (shares_chain(network->summaries[i].stream))
            return true;
    }
    return false;
}

void network_same_chain_init(struct network *network, struct now now)
{
    const struct network_config *config = &network->config;
    bool is_apart = applies(network) && !config->was_synced && !config->is_first_node;
    network->same_chain = (struct same_chain){is_apart, MONO_NEVER, MONO_NEVER};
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

void network_same_chain_follow(struct network *network, struct now now)
{
    struct same_chain *state = &network->same_chain;
    if (!applies(network))
        return;
    bool is_shared = is_chain_shared(network), was_apart = state->is_apart;
    state->look_at = is_shared || !network_has_peer(network)
                         ? MONO_NEVER
                         : mono_min(state->look_at, mono_after(now.mono, HELLO_AGAIN_MS));
    state->apart_at = is_shared || network->config.is_first_node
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
    return applies(stream->network) && !hash_equal(&stream->tip.id, &own->id) &&
           u256_compare(&stream->sent_work, &own->work) != 0;
}

bool network_is_apart(const struct network *network)
{
    return network->same_chain.is_apart && !network->config.is_first_node;
}
