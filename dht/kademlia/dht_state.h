// Internals of the DHT engine, for dht*.c only. Files: own queries (dht_query.c), requests of other
// nodes (dht_serve.c), searches (dht_search.c), own knocks (dht_knock.c), joining (dht_fill.c), and
// periodic work (dht_upkeep.c).
#ifndef SHOAL_DHT_KADEMLIA_DHT_STATE_H
#define SHOAL_DHT_KADEMLIA_DHT_STATE_H

#include "dht/kademlia/datagram.h"
#include "dht/kademlia/dht.h"
#include "dht/kademlia/lookup.h"
#include "dht/kademlia/message.h"
#include "dht/kademlia/record_store.h"
#include "dht/kademlia/routing_table.h"
#include "dht/kademlia/token.h"

#define QUERIES_MAX      256
#define QUERIES_UPKEEP   192 // limit for searches; the remaining queries are kept for pings
#define DIALS_MAX        8
#define PROBES_MAX       8
#define RATE_SLOTS       256
#define RATE_SLOT_SECOND 64  // datagrams per second from all addresses of one slot
#define STRANGERS_SECOND 200 // unknown senders without a token: each costs a key exchange
#define TABLES_COUNT     2
#define BOOT_AGAIN_MS    2000 // delay before seeds are queried again; doubles

enum query_purpose {
    QUERY_PING,
    QUERY_BOOT,  // to a seed or a saved node
    QUERY_PROBE, // to a node that sent us a request
    QUERY_FILL,  // to a node that may fill a free slot
    QUERY_SEARCH,
    QUERY_PUT,
    QUERY_DIAL_BACK,
    QUERY_KNOCK, // to an address without a key
    QUERY_PROOF  // the PING after a knock
};

struct dht_search;
struct fill;

struct query {
    enum query_purpose purpose;
    struct transaction transaction;
    struct hint to;
    bool has_id_start; // false for a seed: its id is not known yet
    bool is_known;     // in a table; `id` is proven
    bool is_seed;      // of QUERY_KNOCK and QUERY_PROOF: the operator gave the address
    bool is_for_key;   // of QUERY_KNOCK: see dht_request_key
    struct node_id id;
    unsigned method;
    struct hash256 key;
    uint16_t port;
    struct dht_search *search; // search that gets the answer, or nullptr
    unsigned path;
    bool is_late;
    bool is_repeated; // already sent again with the token from a retry
    struct mono_time sent;
    struct mono_time late_at;
    struct mono_time lost_at;
};

enum search_use { SEARCH_OWNER, SEARCH_JOIN, SEARCH_REFRESH, SEARCH_UPKEEP };

struct dht_search {
    struct dht_search *next;
    uint64_t number;
    enum dht_search_kind kind;
    enum search_use use;
    struct lookup *lookup;
    bool is_putting;
    bool is_due;    // it may have queries to send, or be done
    size_t waiting; // queries in flight
    size_t kept;
    struct mono_time started;
    struct mono_time nearest_at; // when the nearest node so far answered
    uint64_t nearest;            // its distance
    struct node_record records[DHT_RECORDS_MAX];
    size_t records_count;
    // For a search for the record of one node: bit set of the paths that returned the newest one.
    unsigned newest_paths;
    unsigned paths;
};

struct dial_back {
    uint64_t ticket; // 0: free
    struct endpoint requester;
    struct transaction transaction;
    struct pair_key key;
    struct mono_time expires;
};

struct request_rate {
    uint32_t second; // the second being counted
    uint32_t count;
};

struct rates {
    uint8_t hash_key[16];
    struct request_rate unknown;
    struct request_rate slots[RATE_SLOTS];
};

#define REPORTED_TIMES_MAX 16

// The clock difference found in the latest record from one network.
struct reported_time {
    struct address_group from;
    bool is_seed;
    int64_t ahead_ms;       // 0: the record was valid
    int64_t clock_ms;       // our wall clock less the monotonic one at that time
    struct mono_time until; // when this entry expires
};

enum join_state { JOIN_IDLE, JOIN_ASKING, JOIN_FILLING, JOIN_DONE };

struct join {
    enum join_state state;
    struct mono_time since;    // when joining began
    struct mono_time again_at; // next query of the seeds if none has answered
    int64_t wait_ms;           // back-off after the latest round; 0 before the first
};

struct upkeep {
    struct mono_time wake_at; // another tick is needed
    struct mono_time ping_at;
    struct mono_time own_search_at;
    struct mono_time seeds_at;    // next query of a seed or a saved node
    struct mono_time remember_at; // when to add another node of the tables to `saved`
    bool is_seeds_turn;
    struct mono_time publish_at;
    unsigned publish_step; // 0: own id, then topic keys; past the last one: done
};

// Fields needed for every datagram come first: a simulator with thousands of nodes is limited by
// memory access.
struct dht {
    struct dht_config config;
    struct routing_table *tables[TABLES_COUNT]; // IPv4, IPv6; nullptr if the family is not used
    struct pair_keys *pair_keys;
    struct mono_time deadline; // of queries and upkeep, as of the last call
    struct token_keys token_keys;
    struct env env;
    size_t queries_count;
    struct mono_time queries_deadline;
    bool is_queries_deadline_old; // must be computed again
    size_t probes_count;
    struct join join;
    struct upkeep upkeep;
    struct dht_search *searches;
    struct fill *fill;         // nullptr unless joining
    struct mono_time answered; // last answer to any of our queries
    struct dht_stats stats;
    struct reported_time reported[REPORTED_TIMES_MAX];
    struct dht_events events;
    size_t own_size;
    struct mono_time own_signed;
    uint32_t own_expiry_max; // latest expiry ever signed; the clock may be set back
    uint8_t own_bytes[RECORD_SIZE_MAX];
    struct node_record own;
    struct record_store *store;
    size_t searches_count;
    uint64_t next_number;
    struct rates rates;
    struct pair_key knock_key;
    struct query queries[QUERIES_MAX];
    struct dial_back dials[DIALS_MAX];
    struct hint seeds[DHT_SEEDS_MAX];
    size_t seeds_count;
    struct contact saved[DHT_SAVED_ASKED]; // nodes of the last run or of recent days
    size_t saved_count;
    struct hash256 blocks[2]; // current and previous topic block
    bool has_block[2];
};

// The table for the address's family, or nullptr.
struct routing_table *dht_table_of(const struct dht *dht, const struct endpoint *endpoint);
// Signs our record again if it is old or has changed.
void dht_renew_own(struct dht *dht, struct now now);
bool dht_is_reachable(const struct dht *dht);
// Computes when the next tick is due. Call after changing queries or upkeep.
void dht_plan(struct dht *dht);
// Whether a record may be stored under a key: the id of its node, or a topic it publishes under.
bool dht_belongs(const struct dht *dht, const struct node_record *record,
                 const struct hash256 *key);

// Sends a query. Set purpose, to, has_id_start, method, key, port, search and path. False if too
// many queries are waiting or the node's key is invalid.
bool dht_query(struct dht *dht, const struct query *given, struct now now);
void dht_receive_answer(struct dht *dht, const struct endpoint *from,
                        const struct datagram_head *head, struct bytes_view datagram,
                        struct now now);
void dht_receive_retry(struct dht *dht, const struct endpoint *from,
                       const struct datagram_head *head, struct now now);
void dht_queries_tick(struct dht *dht, struct now now);
struct mono_time dht_queries_deadline(struct dht *dht);

// Stores the clock difference of a verified record in the answer to this query (dht_clock.c).
void dht_clock_note(struct dht *dht, const struct query *query, enum record_verdict verdict,
                    const struct node_record *record, struct now now);
// Verifies the record in the answer to a query. For a seed or a saved node, it also records the
// clock difference.
bool dht_verify_record(struct dht *dht, const struct query *query, const struct dht_answer *answer,
                       struct node_record *record, struct now now);

// Knocks, in dht_knock.c.
void dht_knock_at_seed(struct dht *dht, const struct endpoint *seed, struct now now);
// A knock with this node's own key has arrived.
void dht_knock_returned(struct dht *dht, const struct transaction *transaction);
// The knock has ended with this answer.
void dht_knock_answered(struct dht *dht, const struct query *knock, const struct dht_answer *answer,
                        struct now now);
// The PING after a knock has ended with a valid answer. Call before the node enters the table.
void dht_knock_proven(struct dht *dht, const struct query *proof, const struct dht_answer *answer,
                      struct now now);

// Handles a request or a knock.
void dht_receive_request(struct dht *dht, const struct endpoint *from,
                         const struct datagram_head *head, struct bytes_view datagram,
                         struct now now);

struct search_start {
    enum dht_search_kind kind;
    enum search_use use;
    struct hash256 key;
    unsigned paths;
};
uint64_t dht_search(struct dht *dht, const struct search_start *start, struct now now);
void dht_search_late(const struct query *query);
void dht_search_lost(const struct query *query);
void dht_search_answered(struct dht *dht, const struct query *query, const struct contact *contact,
                         const struct dht_answer *answer, struct now now);
// Sends pending queries of all searches, and ends finished searches.
void dht_searches_pump(struct dht *dht, struct now now);
bool dht_has_search(const struct dht *dht, enum search_use use, size_t count);

// Joining, in dht_fill.c.
void dht_fill_begin(struct dht *dht);
void dht_fill_end(struct dht *dht);
// Records that this node was queried.
void dht_fill_queried(struct dht *dht, const struct dht_key *asked);
// Call before the query ends or is marked as overdue (is_late).
void dht_fill_waits_no_more(struct dht *dht, const struct query *query);
// Adds nodes from an answer.
void dht_fill_add(struct dht *dht, const struct hint *hints, size_t count);
// Queries candidates for free slots. True while answers are outstanding.
bool dht_fill_pump(struct dht *dht, struct now now);

// Asks a seed, a saved node or a knocked one for the nodes nearest to us.
void dht_boot_from(struct dht *dht, const struct hint *node, bool has_id_start, struct now now);
// A saved node answered after joining. Queries the unknown nodes in its answer.
void dht_upkeep_answered(struct dht *dht, const struct dht_answer *answer, struct now now);
void dht_upkeep_tick(struct dht *dht, struct now now);
struct mono_time dht_upkeep_deadline(const struct dht *dht);
// Publishes our record at the next tick.
void dht_publish_soon(struct dht *dht, struct now now);

#endif
