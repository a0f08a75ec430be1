// The node's view of the network: sync progress, each peer, and how peers find the node.
#ifndef SHOAL_NODE_VIEW_NODE_NETWORK_H
#define SHOAL_NODE_VIEW_NODE_NETWORK_H

#include "dht/network/network.h"
#include "node/base/error.h"
#include "node/io/net/udp.h"
#include "node/view/view.h"
#include "sharechain/sharechain.h"

struct view_progress {
    enum sync_phase phase; // never SYNC_DONE while is_behind
    bool is_behind;
    int64_t done_percent; // 0 to 99 while is_behind, else 100
    int64_t remaining_s;  // -1: unknown
};

struct view_network {
    struct network_stats stats; // zero until the network has begun
    size_t peers;
    size_t nodes;                  // estimated number of nodes in the pool
    struct view_progress progress; // of catching up
    const char *phase_text;
    bool may_mint;                     // no problem of the network stops the work
    bool is_synced;                    // the node is not behind, and creates work
    bool is_alone;                     // it has had no peer for some time
    bool is_first;                     // it is the only node of its pool
    uint64_t blocks_arrived;           // from peers, of the pool's own coin
    const char *problem, *rule_change; // nullptr: none
};
struct view_network view_network(const struct view *view);

#define VIEW_PROGRESS_SIZE 100
// The sync progress as a sentence with a trailing space; "" unless the node is behind.
void view_sync_progress(const struct sync_stats *sync, char text[VIEW_PROGRESS_SIZE]);

// The share-chain, and what the network has done to it since the start.
struct view_sharechain {
    struct link_view tip;
    struct sharechain_counts counts;
    size_t links_aside;      // not on the best chain
    size_t held, held_bytes; // links whose time is ahead of the clock
    uint64_t ignored, deep_forks_refused, deep_forks, replacements;
    bool may_mint;        // miners get work of the pool
    struct error problem; // why not, and what to do
    struct view_network network;
};
void view_sharechain(const struct view *view, struct view_sharechain *chain);

struct view_peer {
    struct network_peer_view engine;
    const char *way, *role;
    char address[ENDPOINT_TEXT_SIZE]; // "" unless has_addresses
    int64_t since;                    // Unix time
    double work_part;                 // work of its chain, relative to the local chain
};
typedef void view_peer_visit(void *context, const struct view_peer *peer);
void view_each_peer(const struct view *view, bool has_addresses, view_peer_visit *visit,
                    void *context);
void view_each_peer_ban(const struct view *view, view_ban_visit *visit, void *context);

// A node that serves the miners of others.
struct view_public_node {
    char url[ENDPOINT_TEXT_SIZE + 16]; // as entered in a miner
    bool is_own;
    bool is_confirmed; // see struct public_node
};
struct view_public_nodes {
    struct view_public_node items[1 + PEERS_PUBLIC_MAX];
    size_t count;
    bool is_private_pool;
};
// This node comes first, if it is public and reachable; without has_address it is left out.
void view_public_nodes(const struct view *view, bool has_address, struct view_public_nodes *nodes);

// How nodes find each other.
struct view_discovery {
    bool has_identity; // its proof of work is found
    bool has_begun;    // the node takes part in the network
    struct network_stats stats;
    struct net_udp_stats datagrams;
    bool is_private, is_first_node, is_entry_point, has_rendezvous, is_behind_proxy;
    size_t seeds;
    uint16_t listen_port; // 0: none
    struct rendezvous_view rendezvous;
    const char *rendezvous_state, *router_state;
    const char *advice; // on how to open the peer port; nullptr: none is needed
    // The members below reveal the node's address; id and key do so through the DHT. They are empty
    // if unknown, or without has_address.
    const struct identity *identity;
    char seed[160];                                          // HOST:PORT/KEY
    char ipv4[ENDPOINT_TEXT_SIZE], ipv6[ENDPOINT_TEXT_SIZE]; // in the node's record
    char endpoint[ENDPOINT_TEXT_SIZE];                       // the best one for other nodes
    char mapping[200];                                       // state of the port mapping
};
struct view_discovery view_discovery(const struct view *view, bool has_address);

#endif
