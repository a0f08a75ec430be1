// The warning before a change of the pool's rules (docs/protocol.md, Changes of rules). Each HELLO
// names the coin height of the newest change that its sender knows. Claims cannot be checked, so
// they have no effect except the warning.
#include "dht/network_state.h"

static void count_later(struct network *network, struct now now)
{
    network->switch_at = mono_min(network->switch_at, mono_after(now.mono, NETWORK_SWITCH_MS));
}

// The count waits, because the first peer of several that connect would be a majority.
void network_receive_switch(struct stream *stream, uint32_t height, struct now now)
{
    stream->switch_height = height;
    if (height > stream->network->config.switch_height)
        count_later(stream->network, now);
}

// The greatest height that more than half of the peers with a vote name or exceed.
static uint32_t find_majority(const struct network *network, struct now now)
{
    struct stream *witnesses[STREAMS_MAX];
    size_t count = network_witnesses(network, network_is_clock_witness, now, witnesses);
    uint32_t found = 0;
    for (size_t i = 0; i < count; i++) {
        uint32_t height = witnesses[i]->switch_height;
        size_t votes = 0;
        for (size_t j = 0; j < count; j++)
            votes += witnesses[j]->switch_height >= height;
        if (2 * votes > count && height > found)
            found = height;
    }
    return found;
}

void network_count_switch(struct network *network, struct now now)
{
    uint32_t own = network->config.switch_height, height = find_majority(network, now);
    // A minority becomes the majority when other peers leave, without another HELLO.
    network->switch_at = MONO_NEVER;
    for (size_t i = 0; i < network->streams_count; i++) {
        if (network->summaries[i].stream->switch_height > own)
            count_later(network, now);
    }
    if (height <= own || height == network->update_before)
        return;
    network->update_before = height;
    if (network->events.rules_change != NULL)
        network->events.rules_change(network->events.context, height, now);
}
