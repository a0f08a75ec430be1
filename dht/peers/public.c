// Public nodes: the nodes of the book whose records offer work to the miners of others.
//
// A record may name any address, and an identity is cheap, so a stranger can offer hundreds of
// nodes. The displayed list therefore counts what is scarce: networks in which a node has really
// had a connection with this one. Other nodes get the last few places, because a node of a large
// pool connects to only a part of it. The order of the networks is a secret of each node, so that
// no choice of addresses wins everywhere.
#include "dht/peers/peers.h"

#include <stdlib.h>
#include "dht/peers/state.h"
#include "node/base/memory.h"

struct public_candidate {
    struct public_node listed;
    uint64_t network_rank, node_rank;
};

static const struct connected_peer *find_connection(const struct peers *peers,
                                                    const struct book_node *node)
{
    return peers_find_node(peers, &node->record->id, &node->record->key);
}

// An open connection shows that a node runs, even if our own dials to it failed: when two nodes
// dial each other at the same time, one of the two connections is closed immediately.
static bool is_serving(const struct peers *peers, const struct book_node *node, struct now now)
{
    struct node_record record;
    return (int64_t)node->expiry > wall_seconds(now.wall) &&
           record_decode(node->record->bytes, node->record->size, &record) &&
           (record.flags & RECORD_MINERS) != 0 &&
           (node->failures == 0 || find_connection(peers, node) != nullptr);
}

bool peers_find_server(struct peers *peers, struct now now, struct endpoint *endpoint)
{
    size_t count = 0;
    book_expire(peers, now);
    for (size_t i = 0; i < peers->book_count; i++) {
        if (!is_serving(peers, &peers->book[i], now))
            continue;
        count++;
        if (env_random_below(peers->env, count) == 0)
            *endpoint = *book_first_endpoint(peers->book[i].record);
    }
    return count > 0;
}

// A connection confirms only one address of a record; the other may be invented. A node that has
// dialled us is normally not dialled, so an inbound connection counts, too.
static struct public_node describe(const struct peers *peers, const struct book_node *node)
{
    const struct connected_peer *peer = find_connection(peers, node);
    uint8_t confirmed = node->confirmed;
    if (peer != nullptr)
        confirmed |= book_address_of(node->record, &peer->connection.endpoint.address);
    const struct endpoint *endpoint =
        confirmed == BOOK_IPV6 ? &node->record->ipv6 : book_first_endpoint(node->record);
    return (struct public_node){*endpoint, confirmed != 0};
}

static uint64_t network_of(const struct peers *peers, const struct endpoint *endpoint)
{
    return address_group_voter(endpoint, peers->config.is_crowded).value;
}

static int compare_candidates(const void *a, const void *b)
{
    const struct public_candidate *left = a, *right = b;
    if (left->listed.is_confirmed != right->listed.is_confirmed)
        return left->listed.is_confirmed ? -1 : 1;
    if (left->network_rank != right->network_rank)
        return left->network_rank < right->network_rank ? -1 : 1;
    return (left->node_rank > right->node_rank) - (left->node_rank < right->node_rank);
}

// Fills an array for the whole book, the best first. Returns the number of candidates.
static size_t rank_candidates(const struct peers *peers, struct now now,
                              struct public_candidate *candidates)
{
    size_t count = 0;
    for (size_t i = 0; i < peers->book_count; i++) {
        const struct book_node *node = &peers->book[i];
        if (!is_serving(peers, node, now))
            continue;
        struct public_node listed = describe(peers, node);
        candidates[count++] = (struct public_candidate){
            .listed = listed,
            .network_rank = peers_keyed_hash(peers, network_of(peers, &listed.endpoint)),
            .node_rank = peers_keyed_hash(peers, node->key_start),
        };
    }
    if (count > 0)
        qsort(candidates, count, sizeof *candidates, compare_candidates);
    return count;
}

static bool is_network_listed(const struct peers *peers, const struct endpoint *endpoint,
                              const struct public_node *listed, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (network_of(peers, endpoint) == network_of(peers, &listed[i].endpoint))
            return true;
    }
    return false;
}

size_t peers_list_public(const struct peers *peers, struct now now,
                         struct public_node nodes[PEERS_PUBLIC_MAX])
{
    struct public_candidate *candidates = memory_new(peers->book_count, sizeof *candidates);
    size_t candidates_count = rank_candidates(peers, now, candidates);
    size_t count = 0, unconfirmed = 0;
    for (size_t i = 0; i < candidates_count && count < PEERS_PUBLIC_MAX &&
                       unconfirmed < PEERS_PUBLIC_UNCONFIRMED_MAX;
         i++) {
        const struct public_node *next = &candidates[i].listed;
        if (is_network_listed(peers, &next->endpoint, nodes, count))
            continue;
        nodes[count++] = *next;
        unconfirmed += next->is_confirmed ? 0 : 1;
    }
    free(candidates);
    return count;
}
