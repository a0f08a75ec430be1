// Internals of the swarm, for this folder only (see swarm.h).
#ifndef SHOAL_NODE_MINING_SWARM_STATE_H
#define SHOAL_NODE_MINING_SWARM_STATE_H

#include "node/base/error.h"
#include "node/base/telemetry/log_limit.h"
#include "node/base/collections/ring.h"
#include "node/config/check.h"
#include "node/io/net/port_map.h"
#include "node/io/net/interfaces.h"
#include "node/io/net/resolve.h"
#include "node/mining/hasher.h"
#include "node/mining/swarm/bans.h"
#include "node/mining/swarm/swarm.h"

#define SWARM_SOCKETS_MAX CONFIG_LIST_MAX
#define SWARM_SEEDS_MAX   DHT_SEEDS_MAX
#define SWARM_PEERS_MAX   128
// Own shares that may serve as proof of work.
#define SWARM_OWN_MAX 64

#define SWARM_COPY_ADVICE                                                                          \
    "At one of the two, restore a backup with an identity of its own (or stop it, and delete "     \
    "identity.key and any identity-proxy.key in its data directory). All credits stay valid."

struct swarm_stream {
    struct swarm *swarm;
    struct net_connection *connection;
    uint32_t number; // 0 once the engine has closed it
    bool is_inbound;
    bool is_connected; // an outbound connection is established
    bool has_received;
    uint32_t shares_owed; // for the stopwatch: shares of ours since the last write, one bit each
};

// A connected peer, kept for the log: its stream may be closed before the reason is reported.
struct swarm_peer {
    uint32_t number; // 0: free
    struct endpoint endpoint;
    bool is_inbound;
    struct hash256 id;
};

// State of a seed. With several seeds or addresses, the highest value applies.
enum seed_state {
    SEED_OWN, // it has the key of this node
    SEED_UNRESOLVED,
    SEED_SILENT,
    SEED_REFUSES, // its TCP port is open
    SEED_UNKNOWN, // not queried for long enough
    SEED_OTHER_KEY,
    SEED_NO_TCP,
    SEED_ANSWERS
};

struct swarm_seed {
    struct swarm *swarm;
    struct seed_name name;
    char text[CONFIG_HOST_SIZE + 8];             // HOST:PORT
    struct endpoint endpoints[NET_RESOLVED_MAX]; // of the last lookup that succeeded
    size_t endpoints_count;
    struct mono_time queried_since, queried_until; // the latest series of queries
    enum seed_state logged;
    struct net_resolve *resolve; // lookup in progress, or nullptr
    const char *failure;         // error of the last lookup, or nullptr
};

// A seed's host name behind a proxy, and the address that stands for it in the engine.
struct swarm_name {
    struct ip stand_in;
    char host[CONFIG_HOST_SIZE];
};

// A bootstrap host of the mainline DHT.
struct swarm_bootstrap {
    struct swarm *swarm;
    char name[CONFIG_HOST_SIZE];
    uint16_t port;
    struct net_resolve *resolve; // lookup in progress, or nullptr
    bool has_failed;             // the last lookup has failed
};

#define SWARM_EARLY_BLOCKS_MAX 8

// A block that was handed over before the start of the engine.
struct swarm_early_block {
    struct loan_block block; // with a view of `bytes`
    struct shared_bytes *bytes;
};

// The last time that the node had a peer.
struct swarm_contact {
    bool is_known;
    bool has_new_secret;       // the secret has changed since then
    struct hash256 membership; // a hash of pool and secret
    // These two are also renewed while the node has no peer.
    struct wall_time synced_at;
    char endpoint[ENDPOINT_TEXT_SIZE]; // of this node; "": unknown
};

// See first_node.c. The numbers are stored.
enum first_node {
    FIRST_NODE_AS_SET,
    FIRST_NODE_ENDED_SET,
    FIRST_NODE_ENDED,
    FIRST_NODE_STATES_COUNT
};

struct swarm {
    const struct node_core *core;
    struct stopwatch *stopwatch;
    struct swarm_events events;
    struct mono_time synced_until; // see swarm_continue
    struct membership membership;
    struct swarm_contact contact;
    struct identity identity;
    bool has_identity;
    struct net_lane *identity_lane; // searches and saves a new identity; else nullptr
    struct network *network;        // nullptr until it has started
    struct network_chain chain;
    struct chain_port *port;       // nullptr until the swarm is open
    struct hasher *hasher;         // for the port; nullptr if the proof of work is fast
    struct net_timer *timer;       // deadline of the engine
    struct net_timer *seeds_timer; // next lookup of host names
    bool is_proxied;
    bool is_stopping;
    bool is_alone;
    struct net_addresses local; // of this machine, when a public address last connected
    bool has_had_peers;
    enum first_node first_node;
    bool is_first_renewed;   // as RECORD_RENEWED
    struct mono_time joined; // when the first peer connected, after the start or after is_alone
    bool knew_peers;         // peers were known when the network was created
    struct mono_time peers_awaited_until; // by a first node that knows some
    int64_t clock_ms; // wall clock minus monotonic clock at the end of the last turn
    // Sockets
    struct net_listener *listeners[SWARM_SOCKETS_MAX];
    size_t listeners_count;
    struct net_udp *udp_ipv4[SWARM_SOCKETS_MAX], *udp_ipv6[SWARM_SOCKETS_MAX];
    size_t udp_ipv4_count, udp_ipv6_count;
    uint16_t listen_port;
    struct map *streams; // number -> struct swarm_stream
    struct swarm_peer peers[SWARM_PEERS_MAX];
    uint64_t refusals; // refused since the last log line
    struct mono_time refusals_logged;
    // One for each kind of line, so that a flood of one hides no other.
    struct log_budget inbound_lines, outbound_lines, ban_lines, sync_lines, address_lines;
    // Public addresses
    struct endpoint public_ipv4, public_ipv6; // as configured
    struct net_port_map *port_map;
    struct endpoint mapped;   // by the router; no family: not mapped
    enum router_state router; // by its own word: a mapping is ROUTER_UNCONFIRMED
    char router_reason[SWARM_ROUTER_SIZE];
    char forwarding_advice[200], firewall_advice[200];
    // Seeds
    struct swarm_seed seeds[CONFIG_LIST_MAX];
    size_t seeds_count;
    size_t seeds_pending;
    char seeds_text[160]; // the `text` of all, as far as they fit
    struct network_seed resolved[SWARM_SEEDS_MAX];
    size_t resolved_count;
    struct swarm_name names[SWARM_SEEDS_MAX];
    size_t names_count;
    bool has_saved;
    // Loaded at the start, because the engine may begin later, when reads can return FOUND_LATER.
    struct buffer saved;
    struct ban_list bans;
    // Rendezvous
    bool has_rendezvous;
    struct swarm_bootstrap bootstrap[CONFIG_LIST_MAX];
    size_t bootstrap_count;
    char unreachable_text[64], unanswered_advice[512];
    // The share-chain
    bool proves_work; // the value of peer-proof at the start
    uint8_t work_salt[RECORD_SALT_SIZE];
    uint8_t node_tag[SHARE_NODE_TAG_SIZE];
    struct hash256 own[SWARM_OWN_MAX]; // shares that may prove our work
    struct ring own_ring;
    bool has_own_share; // since the last swarm_flush
    bool has_tip_moved;
    size_t waiting, waiting_bytes; // as last reported to the engine
    struct mono_time work_due;     // when to name a newer share
    struct mono_time proof_due;    // when the next share should serve as proof
    const struct header_node *best;
    struct hash256 topic_block;
    uint64_t blocks_arrived;
    char other_pool_advice[450], no_peer_advice[700], silent_advice[SWARM_ADVICE_SIZE];
    char refusal_advice[SWARM_ADVICE_SIZE];
    char rule_change[64];               // the warning; empty: none
    struct wall_time rule_change_since; // 0: it is from an earlier run, and so is no news
    uint32_t warned_level;              // of the last warning, also from an earlier run; 0: none
    // Loan requests, kept until the engine starts
    struct mono_time poll_headers_at;
    struct loan_trust trust;
    bool borrows[COINS_COUNT];
    struct shared_bytes *to_lend[COINS_COUNT]; // nullptr: no template
    struct swarm_early_block early_blocks[SWARM_EARLY_BLOCKS_MAX];
    size_t early_blocks_count;
};

// streams.c.
bool swarm_listen(struct swarm *swarm, struct error *error);
void swarm_close_listeners(struct swarm *swarm);
void swarm_close_sockets(struct swarm *swarm);
void swarm_fill_io(struct swarm *swarm, struct network_events *events);
struct swarm_stream *swarm_stream_find(const struct swarm *swarm, uint32_t number);
struct endpoint swarm_endpoint(const struct net_address *address);
// Parses "IP" or "IP:PORT". False if malformed. default_port is used if there is no port.
bool swarm_parse_endpoint(const char *text, uint16_t default_port, struct endpoint *endpoint);

// seeds.c.
bool swarm_seeds_init(struct swarm *swarm, struct error *error);
// Must not be called from a callback of the engine.
void swarm_seeds_resolve(struct swarm *swarm);
void swarm_seeds_clear(struct swarm *swarm);
// The host name for which this address stands, or nullptr.
const char *swarm_name_of(const struct swarm *swarm, const struct ip *address);
// The highest state of all seeds, and in *seed a seed that has it. SEED_UNKNOWN without seeds.
enum seed_state swarm_seeds_state(const struct swarm *swarm, const struct swarm_seed **seed);
// Whether the node must not knock (docs/protocol/p2p.md, Knocks).
bool swarm_is_hidden(const struct swarm *swarm);

// seeds_problem.c.
// The stage of a node without peers.
enum swarm_stage {
    STAGE_NEW,    // it has never had a peer
    STAGE_LOST,   // it has had peers, but is not synced
    STAGE_MINING, // it is synced
};
// Needs the advice of swarm_problem_init.
void swarm_seeds_problem_init(struct swarm *swarm);
// Why the seeds bring no peer; no text if their states show no cause.
struct swarm_problem swarm_seeds_problem(const struct swarm *swarm, enum swarm_stage stage);

// reach.c.
// Needs the ports and the public addresses.
void swarm_reach_open(struct swarm *swarm);
// The port that the owner would have to forward.
uint16_t swarm_outside_port(const struct swarm *swarm);
// The engine's event; `context` is the swarm.
void swarm_address_learned(void *context, const struct endpoint *endpoint, bool is_reachable,
                           struct now now);

// rendezvous.c.
// Needs the ports and the public addresses.
void swarm_rendezvous_open(struct swarm *swarm);
void swarm_rendezvous_close(struct swarm *swarm);
// The engine's event; `context` is the swarm.
void swarm_bootstrap_wanted(void *context, struct now now);
// Why rendezvous has found no peer; no text if it is off, has found one, or cannot tell yet.
struct swarm_problem swarm_rendezvous_problem(const struct swarm *swarm);

// contact.c.
// Needs the membership. False if the store cannot be read.
bool swarm_contact_load(struct swarm *swarm);
// A peer has connected.
void swarm_contact_note(struct swarm *swarm);
// Call only after the engine has started.
void swarm_contact_save(struct swarm *swarm);
// True if a node of a site was synced until it restarted with a new secret, which all peers may
// lack. It would otherwise send its miners away.
bool swarm_contact_continues(const struct swarm *swarm);

// first_node.c.
// False if the store cannot be read.
bool swarm_first_node_load(struct swarm *swarm);
// True if the node is first, has no peer, and expects none.
bool swarm_is_only_node(const struct swarm *swarm);

// identity.c.
bool swarm_identity_open(struct swarm *swarm, struct error *error);
void swarm_identity_close(struct swarm *swarm);

// problem.c.
// Needs the seeds.
void swarm_problem_init(struct swarm *swarm);
// True for a while after an upgrade (swarm_continue).
bool swarm_is_continued(const struct swarm *swarm);

// rules.c. swarm_rules_change gets the coin level for which most peers announce a change of rules,
// or 0 if they no longer do.
bool swarm_rules_load(struct swarm *swarm); // false if the store cannot be read
// Shows the stored warning again if it still applies, and returns its level; otherwise 0.
uint32_t swarm_rules_resume(struct swarm *swarm);
void swarm_rules_change(struct swarm *swarm, struct level level);
uint32_t swarm_rules_switch(const struct swarm *swarm); // `switch` of the own HELLO

// loans.c.
// Needs the engine.
void swarm_loans_begin(struct swarm *swarm);
void swarm_loans_clear(struct swarm *swarm);

// chain.c.
void swarm_hasher_open(struct swarm *swarm);
void swarm_chain_turn(struct swarm *swarm, struct now now);

// swarm.c.
// Starts the engine as soon as identity and seeds are ready.
void swarm_begin_if_ready(struct swarm *swarm);
bool swarm_has_failing_proxy(const struct swarm *swarm);

#endif
