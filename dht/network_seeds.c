// What the answers of seeds tell: where to dial them.
#include "dht/network_state.h"

// A node learns its public address only from reachable peers. While all its peers are behind
// routers, its record has no address, or the one from before a move.
static bool lacks_address(const struct node_record *record, const struct ip *answering)
{
    const struct ip *named =
        answering->family == IP_V4 ? &record->ipv4.address : &record->ipv6.address;
    if (named->family != IP_NONE)
        return !ip_equal(named, answering);
    return (record->flags & (RECORD_HAS_IPV4 | RECORD_HAS_IPV6)) == 0;
}

void network_seed_answered(void *context, const struct endpoint *seed,
                           const struct node_record *record, struct now now)
{
    struct network *network = context;
    (void)now;
    if (lacks_address(record, &seed->address) &&
        peers_add_fixed(network->peers, seed, &record->transport_key))
        network->wants_dial = true;
}
