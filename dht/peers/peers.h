// Peer manager: decides which nodes to connect to (docs/protocol/p2p.md, Connections). It keeps a
// book of known nodes, chooses outbound peers, admits and evicts inbound ones, and counts faults
// and bans.
//
// dht/network/ calls it. It opens and sends nothing. All its memory is bounded, and its decisions
// depend on the calls and on env only.
#ifndef SHOAL_DHT_PEERS_PEERS_H
#define SHOAL_DHT_PEERS_PEERS_H

#include <stddef.h>
#include <stdint.h>
#include "dht/transport/endpoint.h"
#include "dht/transport/identity.h"
#include "dht/transport/record.h"
#include "node/base/bytes.h"
#include "node/base/env.h"
#include "node/base/time.h"

#define PEERS_OUTBOUND       8
#define PEERS_NEAREST        3
#define PEERS_KEPT           2
#define PEERS_TRIED          24 // round trips measured before the nearest are chosen
#define PEERS_EXTRA          4  // extra outbound peers: for the trial, or if no shares arrive
#define PEERS_INBOUND        64
#define PEERS_INBOUND_WORK   21 // inbound slots that nodes with proven work can always get
#define PEERS_INBOUND_LIMIT  256
#define PEERS_OUTBOUND_LIMIT 32
#define PEERS_FIXED_MAX      16
#define PEERS_BOOK_MAX       1024
#define PEERS_BOOK_NEAR_MAX  16    // per /24 or /48
#define PEERS_BOOK_WIDE_MAX  64    // per /16 or /32
#define PEERS_RETRY_MIN_MS   30000 // wait after a failure; doubles up to PEERS_RETRY_MAX_MS
#define PEERS_RETRY_MAX_MS   3600000
#define PEERS_SOON_MS        3000
#define PEERS_POSTPONE_MS    5000
#define PEERS_LOST_MS        10000 // interval between early redials of lost peers
#define PEERS_ROTATE_MS      600000
#define PEERS_MEASURE_MS     90000 // a peer without a pong for this long counts as slow
#define PEERS_BAN_MIN_MS     600000
#define PEERS_BAN_MAX_MS     86400000
#define PEERS_BAN_FORGET_MS  172800000 // after this time, the next ban is short again
#define PEERS_BANS_MAX       4096
#define PEERS_SCORE_BAN      100
#define PEERS_SCORE_HALF_MS  600000
#define PEERS_SAVED_SIZE_MAX (PEERS_BOOK_MAX * 300)

struct peers;

enum peer_way { PEER_INBOUND, PEER_OUTBOUND };
// Purpose of an outbound connection.
enum peer_role {
    // NONE: inbound. TRIED: dialled to measure its round trip (drop.c). NEAR: has one of the
    // shortest round trips. RANDOM: drawn from the book. KEPT: one of the best peers of the last
    // run. SEED: a fixed peer (peers_add_fixed).
    PEER_ROLE_NONE,
    PEER_ROLE_TRIED,
    PEER_ROLE_NEAR,
    PEER_ROLE_RANDOM,
    PEER_ROLE_KEPT,
    PEER_ROLE_SEED
};
const char *peer_role_text(enum peer_role role);

struct peers_config {
    struct node_id own;
    const struct membership *membership; // borrowed
    bool is_crowded;     // peers may share addresses: pool on one machine or test network
    size_t inbound_max;  // 0: PEERS_INBOUND; maximum PEERS_INBOUND_LIMIT
    size_t outbound_max; // 0: PEERS_OUTBOUND; maximum PEERS_OUTBOUND_LIMIT
};

// env and config->membership must outlive the manager.
struct peers *peers_new(const struct env *env, const struct peers_config *config);
void peers_free(struct peers *peers);

// Adds a verified record to the book. Private endpoints are left out, except in crowded pools.
// False if the record is outdated, our own, banned, without an endpoint, or if there is no room
// for it. Per network there are PEERS_BOOK_NEAR_MAX and PEERS_BOOK_WIDE_MAX slots. A full book
// first removes nodes that fail, then unreached nodes of the most frequent network.
bool peers_add_record(struct peers *peers, const struct node_record *record, const uint8_t *bytes,
                      size_t size, struct now now);
// A peer given by endpoint and transport key: always dialled first, and again whenever it is lost.
// It replaces one with the same endpoint or key; a new endpoint is dialled at once. False if there
// are already PEERS_FIXED_MAX. A seed is dialled only after its record has arrived.
bool peers_add_fixed(struct peers *peers, const struct endpoint *endpoint,
                     const struct transport_key *key);
// Appends up to count_max encoded records for a PEERS message, each as u16 size || bytes. Private
// addresses are left out, except in crowded pools. Returns how many were appended.
size_t peers_sample(struct peers *peers, size_t count_max, struct now now, struct buffer *out);
// Without the DHT, nothing renews most records. While this is set, a node that was reached stays in
// the book after its record has expired, until it has failed for about two hours and another node
// is connected.
void peers_keep_reached(struct peers *peers, bool is_set);
size_t peers_book_count(const struct peers *peers);
// False without an address, and for a private one unless the pool is crowded.
bool peers_may_dial(const struct peers *peers, const struct endpoint *endpoint);

// Public nodes: those of the book that serve the miners of others (RECORD_MINERS).

#define PEERS_PUBLIC_MAX             10
#define PEERS_PUBLIC_UNCONFIRMED_MAX 3

// Chooses a random public node. False if there is none.
bool peers_find_server(struct peers *peers, struct now now, struct endpoint *endpoint);
struct public_node {
    struct endpoint endpoint;
    bool is_confirmed; // a connection has confirmed the address in the node's record
};
// Lists public nodes for display, one per network, confirmed ones first. The selection changes only
// when the nodes change. Returns their number.
size_t peers_list_public(const struct peers *peers, struct now now,
                         struct public_node nodes[PEERS_PUBLIC_MAX]);

// Saves the known records and marks our best peers; peers_load restores them after a restart. False
// if the bytes are damaged; then nothing changes. Each record is verified again. Best peers are
// dialled even if their record has expired, as the connection proves their key, but their records
// are not passed on.
void peers_save(const struct peers *peers, struct buffer *out);
bool peers_load(struct peers *peers, const void *data, size_t size, struct now now);

struct peers_dial {
    struct endpoint endpoint;
    struct transport_key key;
    enum peer_role role;
    bool has_id; // false for PEER_ROLE_SEED: only its key is known
    struct node_id id;
    struct sign_key sign_key;
};
// The next node to dial. Call it until it returns false. The dial counts as in progress until
// peers_opened, whatever its result, or peers_failed.
bool peers_next_dial(struct peers *peers, struct now now, struct peers_dial *dial);
// Dials a node that is needed now, ahead of its schedule. The connection may exceed the limit, so
// it is held for a minute. False if the node is connected, being dialled, or not in the book.
bool peers_dial_node(struct peers *peers, const struct node_id *id, struct now now,
                     struct peers_dial *dial);
// The node has answered a knock. While there is no peer, that ends its back-off.
void peers_retry_node(struct peers *peers, const struct node_id *id, struct now now);
// Ends the back-off of the fixed peers.
void peers_retry_fixed(struct peers *peers, struct now now);
// Counts a connection that the caller has opened by itself as a dial in progress, unless there is
// one to this node.
void peers_adopt_dial(struct peers *peers, const struct peers_dial *dial);
void peers_failed(struct peers *peers, const struct transport_key *key, struct now now);
// Ends a dial that has not left this machine, without a failure. peers_next_dial then pauses for
// PEERS_POSTPONE_MS. `key` is nullptr if the caller has dialled by itself.
void peers_postpone(struct peers *peers, const struct transport_key *key, struct now now);
// Whether an outbound connection or dial goes to the /16 or /32 of this address. Never in crowded
// pools. A dial to the node with `key`, which may be nullptr, does not count.
bool peers_is_network_taken(const struct peers *peers, const struct ip *address,
                            const struct transport_key *key);
// An outbound connection to close because others are better: the trial has ended, or a rotation is
// due. Call it until it returns false. The peer is removed at once; the caller closes the
// connection with PEER_BYE_NOT_NEEDED.
bool peers_next_drop(struct peers *peers, struct now now, uint32_t *peer);
// When to call peers_next_drop and peers_next_dial again.
struct mono_time peers_next_deadline(const struct peers *peers);

struct peers_connection {
    uint32_t peer; // number of the connection, never reused
    enum peer_way way;
    struct endpoint endpoint;
    struct node_id id; // zeros, like the next, if not known: see peers_dial
    struct sign_key sign_key;
    struct transport_key key; // proven by the handshake
    bool is_punched;          // this node has dialled it too, whichever side began the handshake
    bool has_work; // its record proves recent work; may also be reported later by peers_proved_work
};

enum peers_admission {
    PEERS_ADMITTED,
    PEERS_ADMITTED_EVICTS, // close *evicted with PEER_BYE_EVICTED; it is already removed
    PEERS_FULL,
    PEERS_DUPLICATE,        // an older connection to this node stays
    PEERS_DUPLICATE_EVICTS, // close *evicted, the older connection; already removed
    PEERS_BANNED,
    PEERS_IS_SELF,
};
// The handshake of a connection is complete. Two nodes keep only one connection. If both sides
// dialled, it is the one dialled by the node with the smaller id. If the same side dialled twice,
// we keep the newer one if we were dialled, because the peer has lost the older one; otherwise the
// older one.
enum peers_admission peers_opened(struct peers *peers, const struct peers_connection *connection,
                                  struct now now, uint32_t *evicted);
// Unknown numbers are ignored, here and below.
void peers_closed(struct peers *peers, uint32_t peer, struct now now);
// A verified record that the peer sent about itself. It gives the id of a peer that we dialled by
// its key. False if it contradicts the connection: another transport key, or another node id than
// in the handshake.
bool peers_identify(struct peers *peers, uint32_t peer, const struct node_record *record);
void peers_round_trip(struct peers *peers, uint32_t peer, uint32_t ms);
// The peer was the first to deliver a share. This protects it from eviction.
void peers_delivered(struct peers *peers, uint32_t peer, struct now now);
// No peer delivers shares: adds PEERS_EXTRA random outbound connections for PEERS_ROTATE_MS.
// Afterwards, those with the most deliveries stay.
void peers_add_more(struct peers *peers, struct now now);
// Protects the connection from being dropped or evicted before `until`. Never shortens a hold.
void peers_hold(struct peers *peers, uint32_t peer, struct mono_time until);
// If this connection ends, the node is dialled again after PEERS_SOON_MS, whatever its failures.
void peers_redial_soon(struct peers *peers, uint32_t peer);
// The peer has proven recent work; the caller has checked the work share in its record.
void peers_proved_work(struct peers *peers, uint32_t peer);

// Adds penalty points. They halve every ten minutes and survive a reconnect. True if the peer is
// now banned: close its connection. Bans are by address and node id; in crowded pools and on
// loopback by node id only. Other inbound peers with that address are spared: they stay, and may
// connect again.
bool peers_fault(struct peers *peers, uint32_t peer, unsigned points, struct now now);
// IPv4 addresses are compared whole, IPv6 by /64.
bool peers_is_banned(const struct peers *peers, const struct ip *address, struct now now);
// False if the address is banned, and none of its nodes is spared. Called at accept, before memory
// is allocated.
bool peers_may_accept(const struct peers *peers, const struct ip *address, struct now now);
// Ban by node id or transport key; either may be nullptr.
bool peers_is_banned_node(const struct peers *peers, const struct node_id *id,
                          const struct transport_key *key, struct now now);
// Bans an address on behalf of the operator, also in crowded pools. Does not close connections.
void peers_ban(struct peers *peers, const struct ip *address, int64_t ms, struct now now);
// Lifts all bans of this address and resets the length of the next one. False if there was none.
bool peers_unban(struct peers *peers, const struct ip *address);

struct peers_view {
    struct peers_connection connection;
    enum peer_role role;
    struct mono_time since;
    uint32_t round_trip_ms; // 0: not measured
    unsigned score;         // as of the last fault
    uint64_t delivered;
    bool has_work;
};
bool peers_view(const struct peers *peers, uint32_t peer, struct peers_view *view);
bool peers_is_connected(const struct peers *peers, const struct transport_key *key);
size_t peers_count(const struct peers *peers, enum peer_way way);
// Iterates over the bans, one per node. Start with *cursor = 0. Includes bans that have ended,
// `until` in the past, but still count for the length of the next one.
bool peers_next_ban(const struct peers *peers, size_t *cursor, struct ip *address,
                    struct mono_time *until);

#endif
