// Queries of a network_toynet, for tests.
#include <string.h>
#include "tests/support/network_toynet.h"

struct hash256 net_mine(struct net_node *node, bool is_link)
{
    return plain_chain_mine(&node->chain, is_link, (uint32_t)seeded_u64(&node->toynet->seeded));
}

size_t net_count_having(const struct network_toynet *toynet, const struct hash256 *id)
{
    size_t count = 0;
    for (size_t i = 0; i < toynet->nodes_count; i++)
        count += plain_chain_has(&toynet->nodes[i].chain, id);
    return count;
}

size_t net_connections_between(const struct net_node *a, const struct net_node *b)
{
    struct network_peer_view view;
    size_t count = 0;
    for (uint32_t cursor = 0; network_next_peer(a->network, &cursor, &view);)
        count +=
            view.is_open && memcmp(view.peer.connection.key.bytes, b->identity.transport_key.bytes,
                                   sizeof view.peer.connection.key.bytes) == 0;
    return count;
}
