// Internals of the peer manager, for dht/peers/ only.
//
// Files: known nodes (book.c), saved state (saved.c), outbound connections (outbound.c, drop.c),
// inbound ones (inbound.c), faults and bans (bans.c), public nodes (public.c), and the list of
// connections (peers.c).
//
// Arrays grow on demand. Pointers into them are valid until the next element is added.
#ifndef SHOAL_DHT_PEERS_STATE_H
#define SHOAL_DHT_PEERS_STATE_H

#include "dht/transport/contact.h"
#include "dht/peers/peers.h"

#define STABLE_MS        60000 // a shorter connection counts as a failure
#define SAVED_BEST_MAX   8
#define HASH_KEY_SIZE    16
#define SCORES_MAX       64 // scores kept for closed connections
#define UNMEASURED_MS    UINT32_MAX
#define BOOK_NONE        SIZE_MAX
#define LOST_KEPT_S      86400 // how long a lost node's record is kept after its expiry
#define FAILURES_UNKNOWN 3     // failed dials before a node that was never reached can be replaced
#define FAILURES_REACHED 8     // the limit for a node reached before: about two hours of attempts

// Contents of a node's record.
struct book_record {
    struct node_id id;
    struct transport_key key;
    uint64_t seq;
    struct endpoint ipv4; // no family: none to dial. At least one of the two is set
    struct endpoint ipv6;
    size_t size;
    uint8_t bytes[] __attribute__((counted_by(size)));
};

// The addresses of a record, as bits of a set. The numbers are saved.
enum book_address { BOOK_IPV4 = 1, BOOK_IPV6 = 2 };

// The fields that searches of the book need, in one cache line. The others are in the record.
struct book_node {
    struct book_record *record; // owned by the book
    struct address_group near;  // network of the first endpoint, /24 or /48
    struct address_group wide;  // its /16 or /32; see book_keys
    struct mono_time next_dial;
    struct mono_time called; // last failed dial
    uint32_t expiry;
    uint32_t round_trip_ms; // 0: not measured in this run
    uint8_t failures;       // since the last stable connection
    uint8_t kept_rank;      // best peers of the last run have 1 and up; 0: not one of them
    bool is_reached;        // a handshake succeeded, in this run or an earlier one
    uint8_t confirmed;      // bit set (enum book_address): where a handshake succeeded
    bool is_lost;           // reached before, but the last dial failed
    bool is_public;         // the record has no private address
    bool has_both;          // has an IPv4 and an IPv6 endpoint
    uint64_t key_start;     // first 8 bytes of the transport key, for quick searches
};

// Search keys of the nodes, in a small array of their own.
struct book_key {
    struct id_start id;
    struct address_group wide;
};

// The most frequent /16 in the book, cached: while the book is full, each new node needs it, and it
// rarely changes.
struct book_crowd {
    uint64_t group;
    size_t count; // 0: count again
};

struct connected_peer {
    struct peers_connection connection;
    // Also set for an inbound peer that we were dialling: it fills the outbound slot.
    enum peer_role role;
    struct address_group wide;
    uint64_t wide_hash; // keyed with a secret
    struct mono_time since;
    struct mono_time delivered_at;
    uint64_t delivered;
    uint64_t delivered_before; // value of `delivered` at the last rotation
    uint32_t round_trip_ms;    // 0: not measured
    unsigned score;
    struct mono_time scored_at;
    struct mono_time held_until;
    bool is_banned;
    bool is_redialled_soon;
};

struct peer_dial {
    struct transport_key key;
    struct node_id id; // zeros for a fixed peer
    enum peer_role role;
    struct address_group wide;
    struct mono_time held_until; // passed on to the connection; see peers_hold
    bool has_moved;              // the node has another address by now, so a failure does not count
};

struct fixed_peer {
    struct endpoint endpoint;
    struct transport_key key;
    struct mono_time next_dial;
    uint8_t failures;
    bool has_moved; // the endpoint changed since the last dial, so a failure does not count
};

struct ban {
    struct ip address;
    struct node_id id; // zeros, like the next, if only the address is banned
    struct transport_key key;
    struct mono_time until;
    int64_t length_ms; // 0: by the operator; does not lengthen later bans
    bool has_node;
    bool by_address;
};

// A node exempt from an address ban: it was connected from there when another node caused the ban.
struct spared_node {
    struct ip address;
    struct transport_key key;
    struct mono_time until; // the end of that ban
};

// Score of a closed connection.
struct past_score {
    struct ip address;
    struct node_id id;
    struct transport_key key;
    unsigned score;
    struct mono_time scored_at;
};

struct peers {
    struct mono_time dial_look; // no dial is due before this time
    struct mono_time drop_look;
    struct connected_peer *connections;
    size_t connections_count, connections_capacity;
    struct book_node *book;
    struct book_key *book_keys;
    size_t book_count, book_capacity, book_keys_capacity;
    struct book_crowd crowd;
    unsigned failures_max;   // no node of the book has more failures
    uint32_t expiry_min;     // no record of the book expires earlier
    struct peer_dial *dials; // in progress
    size_t dials_count, dials_capacity;
    struct fixed_peer *fixed;
    size_t fixed_count, fixed_capacity;
    struct ban *bans;
    size_t bans_count, bans_capacity;
    struct spared_node *spared;
    size_t spared_count, spared_capacity;
    struct past_score *scores;
    size_t scores_count, scores_capacity;
    unsigned measured;        // nodes measured in this trial
    struct mono_time lost_at; // earliest next dial of a lost node
    struct mono_time rotate_at;
    struct mono_time more_until;   // until then, there are PEERS_EXTRA more random peers
    struct mono_time paused_until; // see peers_postpone
    bool keeps_reached;
    const struct env *env;
    struct peers_config config;
    uint8_t hash_key[HASH_KEY_SIZE];
};

// peers.c.

// Returns the array with room for one more item.
void *peers_grow(void *items, size_t count, size_t *capacity, size_t item_size);
// Something changed: check again which peers to dial or drop.
void peers_look_again(struct peers *peers);
// A hash that other nodes cannot predict, because its key is a secret of this run.
uint64_t peers_keyed_hash(const struct peers *peers, uint64_t value);
bool key_equal(const struct transport_key *a, const struct transport_key *b);
// False if either id is zeros.
bool id_equal(const struct node_id *a, const struct node_id *b);
struct connected_peer *peers_find_connection(const struct peers *peers, uint32_t peer);
// The connection to the node with this id or key, or nullptr.
struct connected_peer *peers_find_node(const struct peers *peers, const struct node_id *id,
                                       const struct transport_key *key);
void peers_remove_connection(struct peers *peers, struct connected_peer *connection,
                             struct now now);

// book.c.

// Creates a node for book_put. False for our own record.
bool book_make_node(const struct peers *peers, const struct node_record *record,
                    const uint8_t *bytes, size_t size, struct book_node *node);
// See peers_add_record. Takes ownership of the node's record.
bool book_put(struct peers *peers, const struct book_node *node, struct now now);
struct book_node *book_find(const struct peers *peers, const struct node_id *id);
// Moves the last node into the free slot.
void book_remove(struct peers *peers, struct book_node *node);
// When the record leaves the book, in seconds since 1970. Connected nodes and best peers of the
// last run stay longer.
int64_t book_end(const struct peers *peers, const struct book_node *node);
// See peers_keep_reached.
bool book_keeps(const struct peers *peers, const struct book_node *node);
void book_expire(struct peers *peers, struct now now);
// The record's IPv4 endpoint if it has one, else that of IPv6.
const struct endpoint *book_first_endpoint(const struct book_record *record);
// Which of the record's addresses (enum book_address) is this host; 0: none.
uint8_t book_address_of(const struct book_record *record, const struct ip *host);
// The endpoint to dial. Alternates between the two families after a failure.
const struct endpoint *book_endpoint(const struct book_node *node);
// The /16 or /32 of book_endpoint.
struct address_group book_wide(const struct book_node *node);
// Removes the nodes that a new ban covers.
void book_remove_banned(struct peers *peers, const struct ban *ban);

// outbound.c.

// Number of outbound connections and dials in progress, by role.
struct outbound_counts {
    size_t fixed; // including dials in progress, like the next four
    size_t kept;
    size_t random;
    size_t near;        // including tried ones
    size_t chosen;      // all except fixed ones
    size_t unmeasured;  // tried ones without a round trip
    size_t connections; // established outbound connections
    size_t slots;       // outbound slots that fixed peers do not use
    size_t more;        // additional random ones
};

struct outbound_counts outbound_count(const struct peers *peers, struct now now);
// How many of each kind there should be.
size_t outbound_near_slots(const struct outbound_counts *counts);
size_t outbound_kept_slots(const struct outbound_counts *counts);
size_t outbound_random_slots(const struct outbound_counts *counts);

// The kind of node to dial: one for each role, or a node that was reached before and is now lost.
enum wish { WISH_KEPT, WISH_RANDOM, WISH_TRIED, WISH_NEAR, WISH_LOST };

// Candidates for one kind of outbound slot (enum wish), as indices into the book.
struct dial_choice {
    uint16_t unreached[PEERS_BOOK_MAX];
    uint16_t reached[PEERS_BOOK_MAX];
    size_t unreached_count;
    size_t reached_count;
    size_t best;            // for kept and near peers; BOOK_NONE: none
    struct mono_time later; // when another candidate becomes available
};

// Finds the candidates for a wish, as if the connection `leaving` (may be nullptr) were closed.
void outbound_find(const struct peers *peers, enum wish wish, const struct connected_peer *leaving,
                   struct now now, struct dial_choice *found);
// A connection that fills an outbound slot was established.
void outbound_opened(struct peers *peers, const struct peers_connection *connection);
// An outbound connection was closed or refused. lasted_ms is 0 if it was never established.
void outbound_lost(struct peers *peers, const struct connected_peer *connection, int64_t lasted_ms,
                   struct now now);
// The last connection has ended. Shortens the waits for peers that dial_lost does not cover.
void outbound_alone(struct peers *peers, struct now now);
// First round trip, or UNMEASURED_MS if the peer did not answer.
void outbound_measured(struct peers *peers, struct connected_peer *connection, uint32_t ms);
// Ends the dial to this key and returns it; its role is PEER_ROLE_NONE if there was none.
struct peer_dial outbound_take_dial(struct peers *peers, const struct transport_key *key);

// inbound.c.

// Whether the address or its network has reached its limit of inbound connections. `replaced` is
// not counted, and may be nullptr.
bool inbound_is_source_full(const struct peers *peers, const struct ip *address,
                            const struct connected_peer *replaced);
// Whether an inbound connection gets a slot, if necessary that of *evicted.
enum peers_admission inbound_admit(const struct peers *peers,
                                   const struct peers_connection *connection, struct now now,
                                   struct connected_peer **evicted);

// bans.c.

bool bans_hit_connection(const struct peers *peers, const struct peers_connection *connection,
                         struct now now);
// Scores outlive connections, so that reconnecting does not reset them.
void scores_keep(struct peers *peers, const struct connected_peer *connection, struct now now);
void scores_restore(struct peers *peers, struct connected_peer *connection, struct now now);

#endif
