// The DHT engine: finds nodes and their records (docs/protocol/p2p.md, Finding nodes). It joins
// through seeds and saved nodes, maintains its routing tables, answers other nodes, publishes this
// node's record, and searches on request. One per pool. It opens no socket; datagrams leave through
// `send`.
#ifndef SHOAL_DHT_KADEMLIA_DHT_H
#define SHOAL_DHT_KADEMLIA_DHT_H

#include <stddef.h>
#include <stdint.h>
#include "dht/transport/contact.h"
#include "dht/transport/identity.h"
#include "dht/transport/record.h"
#include "node/base/bytes.h"
#include "node/base/env.h"
#include "node/base/time.h"

#define DHT_SEEDS_MAX            16
#define DHT_SAVED_ASKED          64 // saved nodes queried at the start
#define DHT_KNOCKS_MAX           64 // unanswered knocks, not counting those at seeds
#define DHT_SEARCHES_MAX         32
#define DHT_RECORDS_MAX          16 // returned by one search
#define DHT_TOPIC_KEYS           4
#define DHT_PATHS_ROUTINE        1
#define DHT_PATHS_CAREFUL        4 // paths of a look-up for joining or for records
#define DHT_SAVED_SIZE_MAX       90000
#define DHT_DIAL_BACK_GIVE_UP_MS 10000
#define DHT_CLOCK_JUMP_MS        1000 // a larger jump against monotonic time: the clock was set

struct dht;

enum dht_search_kind { DHT_SEARCH_NODES, DHT_SEARCH_RECORDS, DHT_SEARCH_PUBLISH };

// Result of a search. Pointers are valid during the call only.
struct dht_found {
    uint64_t search;
    enum dht_search_kind kind;
    const struct contact *contacts; // nearest nodes that answered, nearest first
    size_t contacts_count;
    const struct node_record *records; // verified; the newest of each node
    size_t records_count;
    size_t kept;   // DHT_SEARCH_PUBLISH: number of nodes that stored the record
    unsigned hops; // hops to the nearest node: 1 if it was known, 2 if a known node returned it
    uint32_t nearest_ms; // time until the nearest node had answered
    size_t queries;      // queries sent, without the PUTs of DHT_SEARCH_PUBLISH
};

// Called from dht_receive and dht_tick only (`send` from other functions, too). A handler may call
// any function except dht_free. `node_answered` may be nullptr.
struct dht_events {
    void (*send)(void *context, const struct endpoint *to, const uint8_t *data, size_t size);
    // Joining is complete: the tables are as full as the network allows. Repeated if all nodes were
    // lost and the DHT joined again.
    void (*joined)(void *context, struct now now);
    void (*searched)(void *context, const struct dht_found *found, struct now now);
    // A node that we queried reports the source address of our datagrams.
    void (*address_reported)(void *context, const struct endpoint *teller,
                             const struct endpoint *own);
    // A node requests a dial-back: try to connect to `to`, then call dht_dialled.
    void (*dial_back_requested)(void *context, uint64_t ticket, const struct endpoint *to,
                                struct now now);
    // Result of dht_request_dial_back: the node has dialled `dialled`, the address that it sees.
    // Not called if no answer arrived.
    void (*dialled_back)(void *context, const struct ip *dialled, bool is_reachable,
                         struct now now);
    // A node that was unknown so far has proven its id by this verified record.
    void (*node_answered)(void *context, const struct node_record *record, const uint8_t *bytes,
                          size_t size, struct now now);
    // A seed with a key has proven its id by this record. `seed` is the address that was queried.
    // May be nullptr.
    void (*seed_answered)(void *context, const struct endpoint *seed,
                          const struct node_record *record, struct now now);
    // The node at a knocked address has proven the keys of this record. May be nullptr.
    void (*knock_answered)(void *context, const struct endpoint *knocked,
                           const struct node_record *record, bool is_seed, struct now now);
    // Answer to dht_request_key. The key is not authenticated. May be nullptr.
    void (*key_reported)(void *context, const struct endpoint *knocked, const struct dht_key *key,
                         struct now now);
    // A knock at this address has arrived at this node itself. May be nullptr.
    void (*knock_returned)(void *context, const struct endpoint *knocked);
};

struct dht_config {
    const struct identity *identity; // borrowed, like the next; both must outlive the engine
    const struct membership *membership;
    const struct dht_events *events; // copied
    void *context;                   // passed to the events
    bool has_ipv4;
    bool has_ipv6;
    // Nodes may share an address or use private ones: pool on one machine or test network.
    bool is_crowded;
    size_t records_max; // records stored for other nodes, 1..RECORD_STORE_MAX; 0: the maximum
};

// env is borrowed.
struct dht *dht_new(const struct env *env, const struct dht_config *config, struct now now);
void dht_free(struct dht *dht);

// Adds a seed by endpoint and key; its answer brings its node id. A key of zeros: not known, so a
// knock precedes each query. If there are DHT_SEEDS_MAX, it replaces another address with the same
// key, or the call returns false.
bool dht_add_seed(struct dht *dht, const struct endpoint *endpoint, const struct dht_key *key);
// Adds nodes saved by dht_save; the first DHT_SAVED_ASKED are queried at the start. False if the
// bytes are damaged; then nothing changes.
bool dht_load(struct dht *dht, const void *data, size_t size);
// State to keep over a restart, at most DHT_SAVED_SIZE_MAX bytes. Save it every 5 minutes.
void dht_save(const struct dht *dht, struct buffer *out);
// Starts joining at the next tick. Call once, after adding seeds and saved nodes.
void dht_start(struct dht *dht, struct now now);

void dht_receive(struct dht *dht, const struct endpoint *from, const void *data, size_t size,
                 struct now now);
void dht_tick(struct dht *dht, struct now now);
struct mono_time dht_next_deadline(const struct dht *dht);

// Sets our public endpoint of one family, once it is known to be reachable. Other nodes then add
// this node to their tables, and its record is published. An endpoint of no family: no longer
// reachable.
void dht_set_endpoint(struct dht *dht, const struct endpoint *endpoint, struct now now);
// Sets RECORD_ENTRY_POINT or RECORD_MINERS in our record.
void dht_set_flag(struct dht *dht, enum record_flag flag, struct now now);
// Adds a credited share of ours to the record as proof of work (record.h).
void dht_set_work(struct dht *dht, const struct hash256 *share_id,
                  const uint8_t salt[RECORD_SALT_SIZE], struct now now);
// The block that topic keys depend on (docs/protocol/p2p.md). Records under the keys of the last
// two blocks stay stored.
void dht_set_block(struct dht *dht, const struct hash256 *block);
// Topic key i < DHT_TOPIC_KEYS, under which entry points publish their records.
void dht_topic_key(const struct dht *dht, unsigned i, struct hash256 *key);
// Appends our own encoded record, at most RECORD_SIZE_MAX bytes.
void dht_own_record(struct dht *dht, struct buffer *out, struct now now);
// Signs our record again at its next use, unless it was signed a moment ago.
void dht_refresh_own(struct dht *dht, struct now now);
// Whether another node runs with our identity: the record has our sign key, and is newer than every
// record that this node has signed, even in earlier runs. The caller checks the signature.
bool dht_is_of_twin(const struct dht *dht, const struct node_record *record, struct now now);

// Starts a search for nodes or records over `paths` disjoint paths. Returns its number, or 0 if
// DHT_SEARCHES_MAX are running. `searched` reports the result.
uint64_t dht_find(struct dht *dht, enum dht_search_kind kind, const struct hash256 *key,
                  unsigned paths, struct now now);
// Queries all seeds, even if the tables are full: without peers, the tables may hold only dead or
// partitioned nodes.
void dht_query_seeds(struct dht *dht, struct now now);
// Knocks once at an address where a node of the pool may run (docs/protocol/wire.md, Knock). A node
// that answers and proves its keys is treated like any other; it does not become a seed. False if
// nothing was sent: a knock at this address or DHT_KNOCKS_MAX others are waiting, or the address is
// private and the pool is not crowded.
bool dht_knock(struct dht *dht, const struct endpoint *to, struct now now);
// Knocks at an address only to learn the key of the node there, which is not queried afterwards.
void dht_request_key(struct dht *dht, const struct endpoint *to, struct now now);
// Adds a connected peer, as described by the record it sent: queries it if the tables have a slot
// for it. This way, connections repair a partitioned DHT.
void dht_add_connected(struct dht *dht, const struct contact *contact, struct now now);
// Whether a connection from `from` would show that `own` is reachable. Gets the events' context.
typedef bool dht_can_prove(void *context, const struct ip *from, const struct ip *own);
// Asks a random known node for which `can_prove` holds to connect to the port of `own`, at the
// address that it sees. False if there is no such node.
bool dht_request_dial_back(struct dht *dht, const struct endpoint *own, dht_can_prove *can_prove,
                           struct now now);
// Reports the result of the attempt that `dial_back_requested` asked for. Ignores expired tickets.
void dht_dialled(struct dht *dht, uint64_t ticket, bool is_reachable, struct now now);

// How far our clock is ahead of the seeds and saved nodes that answered recently; negative if
// behind. Accurate to half an hour. Returns 0 unless most of their records were refused because of
// the difference, and those records come from a seed or from voters_min networks.
int64_t dht_clock_ahead_ms(const struct dht *dht, size_t voters_min, struct now now);
// Adds the record of a seed that answered over TCP to the estimate of dht_clock_ahead_ms.
void dht_note_seed_time(struct dht *dht, const struct endpoint *seed, enum record_verdict verdict,
                        const struct node_record *record, struct now now);
// The wall clock was set. A node that has not joined yet tries again at once.
void dht_clock_was_set(struct dht *dht, struct now now);

struct dht_stats {
    bool is_joined;
    size_t nodes_ipv4;
    size_t nodes_ipv6;
    size_t queries; // waiting for an answer
    size_t searches;
    size_t records; // stored for other nodes
    uint64_t requests_sent;
    uint64_t requests_lost;
    uint64_t requests_answered; // requests of other nodes
    uint64_t refused_rate;
    uint64_t refused_puzzle;
    uint64_t refused_sealing; // wrong key, or malformed inside
    uint64_t refused_record;  // the node did not prove its id
    uint64_t retries_sent;
    uint64_t other_pools; // answers of seeds that belong to another pool
    uint64_t knocks_sent;
    uint64_t knocks_answered; // knocks answered by nodes that then proved their keys
};
void dht_stats(const struct dht *dht, struct dht_stats *stats);
// False if no node in the tables answered its last query, for example because UDP is blocked.
bool dht_has_live_node(const struct dht *dht);
// Iterates over the nodes of both tables. Start with *cursor = 0.
bool dht_next_contact(const struct dht *dht, size_t *cursor, struct contact *contact);
// Number of nodes, of both families, whose ids share exactly this many leading bits with ours,
// 0..255.
size_t dht_bucket_count(const struct dht *dht, unsigned bucket);
// Estimated number of reachable nodes, in the larger family. Usually within a third of the true
// number once the table is full.
size_t dht_population(const struct dht *dht);

#endif
