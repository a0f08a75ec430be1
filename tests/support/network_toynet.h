// A few network engines in memory, with a virtual clock and seeded randomness, so that every run is
// the same. Data takes 5 to 55 ms, depending on the pair of nodes. Nodes can be partitioned, refuse
// connections, crash and restart.
//
// There is also an attacker: a bare connection that sends whatever a test wants. For unit tests: no
// limited bandwidth, no loss.
#ifndef SHOAL_TESTS_SUPPORT_NETWORK_TOYNET_H
#define SHOAL_TESTS_SUPPORT_NETWORK_TOYNET_H

#include <stddef.h>
#include <stdint.h>
#include "dht/transport/transport.h"
#include "dht/network/network.h"
#include "tests/support/flights.h"
#include "tests/support/plain_chain.h"
#include "tests/support/seeded.h"

#define NET_NODES_MAX   64
#define NET_REASON_SIZE 96

struct network_toynet;

struct net_node {
    struct network_toynet *toynet;
    size_t index;
    struct identity identity;
    struct membership membership;
    struct plain_chain chain;
    struct endpoint endpoint;
    struct network *network;      // nullptr: stopped
    struct network_config config; // for the next start; filled in by net_add
    bool is_said_open;            // dial-backs to it are reported as successful
    bool is_closed_in;            // behind a router: refuses inbound connections
    // Behind a filtering router. It admits only datagrams from nodes that this node has sent to,
    // and a connection between two listening ports that this node is also dialling.
    bool has_filter;
    bool changes_ports;     // its connections never leave from the listening port
    bool blocks_udp;        // no datagram leaves or arrives
    bool is_proxy_down;     // its dials are postponed
    int64_t connect_ms;     // added to the time of each of its dials
    struct ip exit;         // the source of its connections; no family: its own address
    uint64_t sent_to;       // one bit per node
    int64_t clock_error_ms; // of its wall clock
    unsigned side;          // nodes on different sides cannot reach each other
    uint8_t *saved;         // last saved state
    size_t saved_size;
    // Events:
    unsigned peers; // connected now
    unsigned opened, closed, banned, strangers, alone, clock_wrong, saves, blocks;
    unsigned aux_blocks;
    unsigned punches;             // dials from the listening port
    char reason[NET_REASON_SIZE]; // of the last peer that was closed or banned
    struct endpoint learned;      // the last reported public address
    bool was_reachable;
    int64_t learned_ms;
    int64_t written_ms; // time of its first bytes on a stream
    int64_t opened_ms;  // time of the first peer
    enum sync_phase phase;
};

struct net_pipe;

// A program that speaks only the connection protocol, on one connection.
struct net_attacker {
    struct network_toynet *toynet;
    struct net_node *victim;
    struct identity identity;
    struct membership membership;
    struct endpoint endpoint;
    struct transport *transport;
    uint32_t stream; // number at the victim; 0: refused
    bool is_open;    // the handshake is done
    bool is_closed;  // by the victim
    bool reads;      // whether it reads what the victim sends
    size_t unread;
    unsigned bytes_to_us;
    unsigned messages[256]; // received, by type
};

struct network_toynet {
    struct seeded seeded;
    struct env env;
    struct membership membership;
    struct now now;
    bool is_crowded; // nodes share one address, with different ports
    struct net_node nodes[NET_NODES_MAX];
    size_t nodes_count;
    struct flights flights;
    struct net_pipe *pipes;
    size_t pipes_count;
    size_t pipes_capacity;
    struct net_attacker *attackers[NET_NODES_MAX];
    size_t attackers_count;
    uint64_t trace; // hash of everything delivered
    void *context;  // for callbacks of the test
    // If set, called with all data sent; `pipe` is the number of a stream, or nullptr for
    // datagrams.
    void (*watch)(size_t from, size_t to, const size_t *pipe, const void *data, size_t size);
};

struct network_toynet *network_toynet_new(uint64_t seed);
void network_toynet_free(struct network_toynet *toynet);
// Adds a node with node 0 as its seed; it is not started.
struct net_node *net_add(struct network_toynet *toynet);
void net_start(struct net_node *node);
// Adds `count` nodes and starts one every 100 ms.
void net_fill(struct network_toynet *toynet, size_t count);
// Before its start: the node gets a proxy with this exit address, and no port or datagrams.
void net_use_proxy(struct net_node *node, const struct ip *exit);
// Ends the node's connections and sets is_proxy_down.
void net_break_proxy(struct net_node *node);
// Stops the node without notice.
void net_kill(struct net_node *node);
// Stops the node with BYE and keeps its saved state.
void net_stop(struct net_node *node);
void net_run(struct network_toynet *toynet, int64_t ms);
// The time on the node's clocks.
struct now net_now(const struct net_node *node);
// Mines a share at a node and announces it.
struct hash256 net_mine(struct net_node *node, bool is_link);
// Number of nodes that have a share.
size_t net_count_having(const struct network_toynet *toynet, const struct hash256 *id);
// Number of open connections between two nodes, as the first one sees them.
size_t net_connections_between(const struct net_node *a, const struct net_node *b);

// Connects from an address of its own, unless `from` is given, and completes the handshake if
// possible.
struct net_attacker *net_attack(struct net_node *victim, const struct membership *membership,
                                const struct endpoint *from);
// Sends a message of any type and content.
void net_attacker_send(struct net_attacker *attacker, uint8_t type, const void *data, size_t size);
void net_attacker_say(struct net_attacker *attacker, const struct peer_message *message);
void net_attacker_hello(struct net_attacker *attacker, const struct chain_tip *tip);
// Sends raw bytes.
void net_attacker_write(struct net_attacker *attacker, const void *data, size_t size);
void net_attacker_leave(struct net_attacker *attacker);

#endif
