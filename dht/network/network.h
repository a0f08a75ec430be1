// The node's network as one engine: joins DHT, connections, peers, gossip, sync and share-chain
// (docs/protocol/p2p.md).
//
// The caller passes in datagrams, stream data and the time. The engine returns, through callbacks,
// what to send, which peers to connect to, and what happened. node/mining/swarm/swarm.c drives it
// with libuv, tests/sim in the simulator. It does no I/O.
#ifndef SHOAL_DHT_NETWORK_NETWORK_H
#define SHOAL_DHT_NETWORK_NETWORK_H

#include <stddef.h>
#include <stdint.h>
#include "dht/gossip/chain.h"
#include "dht/gossip/gossip.h"
#include "dht/kademlia/dht.h"
#include "dht/loans/loan.h"
#include "dht/mainline/mainline.h"
#include "dht/transport/identity.h"
#include "dht/transport/transport.h"
#include "dht/peers/peers.h"
#include "dht/sync/sync.h"
#include "node/base/env.h"
#include "node/base/time.h"

#define NETWORK_ALONE_MS     120000 // `alone` is reported after this time without a peer
#define NETWORK_CLOCK_MS     30000  // larger clock errors are reported; other nodes accept 60 s
#define NETWORK_CLOCK_LOG_MS 60000  // interval of `clock_wrong` events
#define NETWORK_SWITCH_MS    5000   // interval of counting the votes for `rules_change`
#define NETWORK_SILENT_MS    30000  // if no peer sends a share for this long, dial more peers
#define NETWORK_SAVE_MS      300000 // interval of `save` events
#define NETWORK_TWIN_MS      PEERS_RETRY_MAX_MS
#define NETWORK_PROXY_MS     60000      // time for a proxy to connect; Tor builds a circuit first
#define NETWORK_BLOCK_DEPTH  6          // depth, in levels, of the block that topic keys depend on
#define NETWORK_WRITE_QUEUED (32 << 10) // a connection with more queued gets no more data

struct network;

// Callbacks. Stream numbers are assigned by the network and never reused. The number of an open
// connection is also its peer number and its `source` in the share-chain. Callbacks must not call
// the network, except where a function allows it.
struct network_events {
    void *context;
    // Requests to the caller.
    void (*send_datagram)(void *context, const struct endpoint *to, const uint8_t *data,
                          size_t size);
    // Open a stream. The caller answers later by network_connected or network_closed.
    // is_from_listener: the stream leaves from the port of our listener, if there is one.
    void (*connect)(void *context, uint32_t stream, const struct endpoint *to,
                    bool is_from_listener);
    // Write to a stream; the caller accepts all bytes and returns how many are now queued. It calls
    // network_drained when the queue is empty.
    size_t (*write)(void *context, uint32_t stream, const uint8_t *data, size_t size);
    // Close the stream: after sending what is queued (is_graceful), or at once. The caller does not
    // call network_closed for it.
    void (*close)(void *context, uint32_t stream, bool is_graceful);
    // State to keep over a restart; pass it to network_new next time.
    void (*save)(void *context, const uint8_t *data, size_t size);
    // Rendezvous has no saved node that answers. The caller resolves the bootstrap hosts and passes
    // their addresses to network_add_bootstrap, after this call. May be nullptr without rendezvous.
    void (*bootstrap_wanted)(void *context, struct now now);
    // Events.
    void (*peer_opened)(void *context, uint32_t peer, struct now now);
    void (*peer_closed)(void *context, uint32_t peer, const char *reason, struct now now);
    void (*peer_banned)(void *context, uint32_t peer, const char *reason, struct now now);
    // An inbound connection was rejected or failed its handshake. May be nullptr. May be called
    // very often.
    void (*inbound_refused)(void *context, const struct endpoint *from, const char *reason,
                            struct now now);
    void (*sync_changed)(void *context, enum sync_phase phase, struct now now);
    // No peer for NETWORK_ALONE_MS. Repeated every NETWORK_ALONE_MS while this lasts.
    void (*alone)(void *context, struct now now);
    // The result of network_is_apart has changed. May be nullptr.
    void (*apart_changed)(void *context, struct now now);
    // network_clock_ahead_ms is not 0. Repeated every NETWORK_CLOCK_LOG_MS.
    void (*clock_wrong)(void *context, int64_t ahead_ms, struct now now);
    // Most peers announce a change of rules at this coin level that this node does not implement.
    // Level 0 withdraws the last such warning. May be nullptr.
    void (*rules_change)(void *context, uint32_t level, struct now now);
    // A check of our public address has a result; is_reachable: another node connected to it.
    void (*address_learned)(void *context, const struct endpoint *endpoint, bool is_reachable,
                            struct now now);
    // A peer sent a block. Its share is valid and meets the coin's target: submit it to the
    // daemons.
    void (*block_arrived)(void *context, const struct hash256 *id, const struct chain_block *block);
};

struct network_seed {
    struct endpoint endpoint;
    struct dht_key key; // zeros: not known; a knock finds it
};

struct network_config {
    const struct identity *identity; // borrowed, as are the next two; all outlive the engine
    const struct membership *membership;
    const struct network_chain *chain;
    struct network_events events;
    struct loan_borrower_events borrower;
    struct loan_lender_events lender;
    const struct network_seed *seeds;
    size_t seeds_count;
    const uint8_t *saved; // from `save`, or nullptr
    size_t saved_size;
    uint16_t port; // of our TCP and UDP listener; 0: no inbound connections
    // Public address set by the operator, per family. Without a family: to be found out.
    struct endpoint public_ipv4;
    struct endpoint public_ipv6;
    bool has_ipv4; // a UDP socket of this family
    bool has_ipv6;
    bool is_proxied;        // dials go through a proxy, which is slow and hides this node
    bool is_crowded;        // see dht.h
    bool has_rendezvous;    // find nodes in the mainline DHT; begins with network_set_topic_block
    bool is_entry_point;    // advertise this node as an entry point
    bool serves_miners;     // advertise that this node gives work to miners of others
    bool is_first_node;     // --first-node: first node of a new pool, synced without peers
    bool was_synced;        // the previous process was synced a moment ago
    bool needs_peers;       // after an `alone` event, the node must sync with a peer again
    uint32_t window_levels; // only this many levels count as work; 0: all do
    // Coin level of the newest change of rules that this node implements; 0: none.
    uint32_t switch_level;
    uint32_t warned_level;     // of a warning that continues from the previous process; 0: none
    uint32_t switch_ahead_max; // levels; a peer's claim of a later change is ignored
    size_t inbound_max;        // 0: default of peers.h; same for the next one
    size_t outbound_max;
    size_t gossip_seen_max;
    size_t records_max;
};

// Damaged `saved` bytes are ignored, with a warning in the log.
struct network *network_new(const struct env *env, const struct network_config *config,
                            struct now now);
// Calls `save` now, ahead of its schedule.
void network_save(struct network *network, struct now now);
// Sends BYE to all peers. Bytes written by this call are sent before the streams close.
void network_stop(struct network *network, struct now now);
void network_free(struct network *network);

// A stream was accepted. Returns its number, or 0 to refuse it (banned, too many connections).
uint32_t network_accepted(struct network *network, const struct endpoint *from, struct now now);
void network_connected(struct network *network, uint32_t stream, struct now now);
void network_received(struct network *network, uint32_t stream, const void *data, size_t size,
                      struct now now);
void network_drained(struct network *network, uint32_t stream, struct now now);
// The stream was closed by the other side, or could not be opened.
void network_closed(struct network *network, uint32_t stream, struct now now);
// Call instead of network_closed if the proxy failed. The dial does not count against the node.
void network_postponed(struct network *network, uint32_t stream, struct now now);
void network_datagram(struct network *network, const struct endpoint *from, const void *data,
                      size_t size, struct now now);
void network_tick(struct network *network, struct now now);
struct mono_time network_next_deadline(struct network *network);

// A share became valid; a link is passed with its body. May be called at any time, also from
// functions of network_chain: the bytes are copied and wait for the end of the current call,
// network_flush or the next tick, which is then due. In a flood they wait longer (relay_queue.h).
void network_share_became_valid(struct network *network, const struct new_share *share);
// Sends the shares that wait, and acts on network_chain_moved. The caller does this at the end of
// each turn of its loop, after the answers to miners.
void network_flush(struct network *network, struct now now);
// A miner of this node found a block. It is sent at once.
void network_block_found(struct network *network, const struct new_share *share,
                         const struct chain_block *block, struct now now);
// The best link or the waiting objects changed. May be called at any time, like
// network_share_became_valid.
void network_chain_moved(struct network *network);
// Pending disk reads of the share-chain have finished. Continues the answers that wait for them.
void network_disk_answered(struct network *network, struct now now);
// A seed that was not in the configuration, or whose address changed. It is queried at once.
void network_add_seed(struct network *network, const struct network_seed *seed, struct now now);
// The latest response from a seed's address. Valid if the seed was queried in the last half minute,
// as it is while the node has no peer.
enum network_seed_state {
    NETWORK_SEED_UNKNOWN, // the first knock over TCP has not ended
    NETWORK_SEED_SILENT,
    NETWORK_SEED_REFUSES, // its TCP port is open, but a knock got no answer there
    NETWORK_SEED_OTHER_KEY,
    NETWORK_SEED_NO_TCP, // it answers datagrams, but dials to its address do not connect
    NETWORK_SEED_ANSWERS
};
enum network_seed_state network_seed_state(const struct network *network,
                                           const struct network_seed *seed, struct now now);
// Knocks at a seed to find out whether it has another key. A node with another key is not trusted.
void network_check_seed(struct network *network, const struct endpoint *seed, struct now now);
// The coin header that topic keys depend on (docs/protocol/wire.md). `before` is the one that
// preceded it in this role, or nullptr.
void network_set_topic_block(struct network *network, const struct hash256 *block,
                             const struct hash256 *before);
// An address of a bootstrap host of the mainline DHT, see `bootstrap_wanted`. IPv6 is ignored.
void network_add_bootstrap(struct network *network, const struct endpoint *endpoint,
                           struct now now);
// A share of this node was credited; `salt` is that of its node tag. The node record uses it as
// proof of work.
void network_set_work(struct network *network, const struct hash256 *share_id,
                      const uint8_t salt[RECORD_SALT_SIZE], struct now now);
// The IPv4 endpoint that the router has mapped; no family: none. It enters the record at once, and
// leaves it if other nodes cannot connect.
void network_set_mapping(struct network *network, const struct endpoint *endpoint, struct now now);

// Borrowed templates (loans/loan.h). These functions may be called at any time, also by handlers:
// they copy their arguments, and take effect like network_share_became_valid.
//
// Sets which peers may lend, from the borrower's next step on. At first none may.
void network_trust(struct network *network, const struct loan_trust *trust);
// Offers an empty block to all present and later peers, until it is withdrawn.
void network_offer_block(struct network *network, const struct loan_offer *offer);
void network_withdraw_block(struct network *network, const struct hash256 *id);
// Asks some peers for newer headers of the coin. Neither side needs to borrow or lend.
void network_poll_headers(struct network *network);
// Starts or stops borrowing templates for a coin.
void network_borrow(struct network *network, enum coin coin, bool is_wanted);
// Sends a found block to the lender of its template, repeatedly until the lender answers.
void network_hand_over(struct network *network, const struct loan_block *block);
// Asks the present lender of the auxiliary chain about up to LOAN_AUX_IDS_MAX blocks, if there is
// one that supports it. The request is not repeated.
void network_ask_aux_ids(struct network *network, const struct hash256 *ids, size_t count);
// Leaves and avoids a present or former lender that has failed to deliver a block.
void network_leave_lender(struct network *network, enum coin coin, const struct node_id *id);
// The template to lend from now on, of 1 to LOAN_TEMPLATE_MAX bytes. nullptr ends all loans.
void network_lend(struct network *network, enum coin coin, const struct bytes_view *bytes);
// Asks the node again for the receipts that it has delayed by LOAN_RECEIPT_LATER.
void network_send_receipts(struct network *network, struct now now);
struct loan_stats network_loans(const struct network *network, enum coin coin, struct now now);

// Bans an address on behalf of the operator and closes its connections. Returns how many were
// closed. peers_unban lifts the ban.
size_t network_ban(struct network *network, const struct ip *address, int64_t ms, struct now now);

// Whether mining may start as far as peers are concerned (docs/protocol/protocol.md, section 9,
// Synced).
bool network_is_synced(const struct network *network);
// True with needs_peers, if no peer has shared the own chain in the last NETWORK_ALONE_MS
// (docs/protocol/protocol.md, section 9, The same chain). A first node is never apart.
bool network_is_apart(const struct network *network);
void network_set_first_node(struct network *network, bool is_first_node);
void network_set_needs_peers(struct network *network, bool needs_peers);
// True if a peer has a public address that is none of this node's, and not in the IPv6 /56 of one.
// `local` lists the addresses of the machine; the network adds those that it has learned.
bool network_has_outside_peer(const struct network *network, const struct ip *local, size_t count);
// Whether enough peers have confirmed, for long enough, that this node lacks no change of rules.
// The mere absence of a `rules_change` event does not prove that.
bool network_has_current_rules(const struct network *network, struct now now);
// Whether a record has proven, within NETWORK_TWIN_MS, that another node runs with our identity.
bool network_has_twin(const struct network *network, struct now now);

// How far this machine's clock is ahead of the clocks of most peers, and of three at least;
// negative if behind. 0 if the difference is below NETWORK_CLOCK_MS or too few peers report it.
// Without peers, the difference comes from records that were refused because of it.
int64_t network_clock_ahead_ms(const struct network *network, struct now now);
// The clock difference, however few peers report it. It must move no miner. With must_last, a peer
// counts only if its HELLOs have shown a difference that puts credit at risk for some minutes.
int64_t network_clock_hint_ms(const struct network *network, bool must_last, struct now now);
// How far this machine's clock is ahead of that of the slowest peer; 0 up to NETWORK_CLOCK_MS. Any
// single peer can raise it.
int64_t network_clock_lead_s(const struct network *network, struct now now);

// The wall clock was set, manually or by NTP. A node that could not join because of it retries at
// once.
void network_clock_was_set(struct network *network, struct now now);

struct network_peer_view {
    struct peers_view peer;
    struct gossip_peer_view gossip;
    struct transport_stats transport;
    struct chain_tip tip; // from its last HELLO
    bool is_open;         // handshake and HELLO are done
};
// Iterates over peers in the order of their numbers. Start with *cursor = 0.
bool network_next_peer(const struct network *network, uint32_t *cursor,
                       struct network_peer_view *view);

// Traffic of one message type, without the frames around it. Bytes count as sent when they enter
// the connection's queue.
#define NETWORK_TYPES_COUNT (PEER_TYPES_END - PEER_HELLO)
struct network_traffic {
    uint64_t messages_received, messages_sent;
    uint64_t bytes_received, bytes_sent;
};

struct network_stats {
    struct dht_stats dht;
    struct gossip_stats gossip;
    struct sync_stats sync;
    size_t inbound, outbound, half_open, book, bans;
    uint64_t accepted, refused, dialled, dial_failures;
    size_t punches;          // nodes that are being dialled from the listening port
    uint64_t punches_failed; // such nodes that were not connected after a minute
    uint64_t bytes_received, bytes_sent;
    struct network_traffic traffic[NETWORK_TYPES_COUNT]; // by type, starting with PEER_HELLO
    struct endpoint own_ipv4, own_ipv6;                  // in the record; no family: none
    bool is_reachable;                                   // another node has connected to this one
    bool is_on_internet;                                 // at a public address
    size_t memory;                                       // of connections and queues, in bytes
};
struct network_stats network_stats(const struct network *network);
// What other nodes have found out about our public IPv4 address.
enum network_reach { NETWORK_UNCONFIRMED, NETWORK_REACHED, NETWORK_NOT_REACHED };
enum network_reach network_reach(const struct network *network);
// Estimated number of reachable nodes, this one included.
size_t network_population(const struct network *network);

// The state of rendezvous. The last three states explain why a node has no peer.
enum rendezvous_state {
    RENDEZVOUS_OFF,
    RENDEZVOUS_CONNECTED,      // the node has a peer
    RENDEZVOUS_LOOKING,        // the first look-ups or the first knocks are under way
    RENDEZVOUS_NO_DHT,         // no DHT node answered the latest look-ups
    RENDEZVOUS_NONE_FOUND,     // no node answers; the DHT may still name addresses, also false ones
    RENDEZVOUS_NONE_REACHABLE, // nodes answer knocks, but no connection succeeds
};
struct rendezvous_view {
    enum rendezvous_state state;
    bool is_searching; // it has reachable outbound peers in fewer than three networks
    struct mainline_stats stats;
};
void network_rendezvous(const struct network *network, struct rendezvous_view *view);

// The engines inside, read-only, for status output.
const struct dht *network_dht(const struct network *network);
struct peers *network_peers(struct network *network);

#endif
