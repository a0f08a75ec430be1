// Internals of the network engine, for dht/network/ only.
//
// Each call into the network has two steps. First the engines process the input; they may mark
// streams to be ended and put shares into the relay queue. Then `settle` in network.c ends those
// streams, sends those shares, dials, answers and writes. So no engine is entered twice, and the
// order is fixed.
#ifndef SHOAL_DHT_NETWORK_STATE_H
#define SHOAL_DHT_NETWORK_STATE_H

#include "dht/gossip/peer_message.h"
#include "dht/gossip/relay_queue.h"
#include "dht/gossip/serve.h"
#include "dht/gossip/throttle.h"
#include "dht/loans/peer_borrower.h"
#include "dht/loans/peer_lender.h"
#include "dht/transport/half_open.h"
#include "dht/transport/stream_knock.h"
#include "dht/network/network.h"
#include "node/base/pacing/token_bucket.h"

#define STREAMS_MAX     640   // enough for half-open streams, connections and dials together
#define CONNECT_MS      5000  // time to open a TCP connection
#define GREETING_MS     10000 // time allowed between handshake and HELLO
#define HALF_OPEN_MS    1000  // a handshake of this age may be replaced by a new one
#define HELLO_AGAIN_MS  10000 // interval between two HELLOs to one peer
#define CLOCK_APART_MS  60000 // a link that is dated further ahead is held back
#define ASSEMBLY_MS     120000
#define WRITE_STUCK_MS  120000 // a peer that does not read its data for this long is disconnected
#define WRITE_PIECE     (16u << 10)  // passed to a connection at once
#define WRITE_TURN      (128u << 10) // per connection, before others get their turn
#define PEER_QUEUE_MAX  (160u << 10) // bytes queued for one peer: one answer, and shares
#define REQUESTS_MAX    (52u << 10)  // bytes of waiting requests of one peer
#define BLOCKS_ARRIVING 2 // memory for arriving blocks of a coin, in blocks of maximum size
#define ANSWERS_TURN    (1u << 20)  // bytes of answers per turn
#define ANSWERS_MAX     (16u << 20) // bytes of outgoing answers to all peers
#define UPLOAD_GUESSED  (512 << 10) // initial rate of answers, in bytes per second
#define RECENT_TIPS_MAX 16          // own best links that are remembered
#define VOTES_MAX       16          // per address family
#define VOTERS_MIN      3           // networks that must agree; fewer are only a hint
#define PUNCHES_MAX     16   // nodes to be dialled from the listening port, including waiting ones
#define PUNCH_LISTEN_MS 1000 // the node with the larger key waits for handshake message 1
#define DISCOVERIES_MAX 8    // parallel searches

enum stream_kind {
    STREAM_INBOUND,
    STREAM_OUTBOUND,
    STREAM_DIAL_BACK,
    STREAM_KNOCK // to a seed; it becomes STREAM_OUTBOUND with the answer
};

enum stream_phase {
    STREAM_CONNECTING,
    STREAM_KNOCKING, // waiting for the answer
    STREAM_HANDSHAKE,
    STREAM_GREETING, // handshake done, waiting for HELLO
    STREAM_OPEN
};

// Why a stream ends, and whether the peer gets a BYE.
struct stream_end {
    const char *reason; // static text; nullptr: the stream continues
    enum peer_bye bye;
    bool sends_bye;
    bool is_gone; // the caller reported it closed
    bool is_banned;
    bool is_postponed; // see network_postponed
    bool is_replaced;  // the stream of a knock has taken over this dial
};

// The first bytes of an accepted stream: a knock, or else handshake message 1.
struct stream_opening {
    bool is_awaited;
    uint8_t size;
    uint8_t bytes[STREAM_KNOCK_SIZE];
};

// Messages of several frames that a peer may be sending; one of each at a time.
enum arriving {
    ARRIVING_ANSWER,
    ARRIVING_LINK, // or a HAND_OVER or EMPTY_BLOCK
    ARRIVING_BLOCK,
    ARRIVING_AUX_BLOCK,
    ARRIVING_COUNT
};

// A GET_ request that waits for its answer.
struct stored_request {
    struct stored_request *next;
    uint8_t type;
    size_t size;
    uint8_t data[] __attribute__((counted_by(size)));
};

// A TCP connection to another node, in any phase. Frequently used fields come first, as the data of
// thousands of streams does not fit into the cache.
struct stream {
    struct network *network;
    struct transport *transport; // nullptr while connecting or knocking
    uint32_t number;
    enum stream_kind kind;
    enum stream_phase phase;
    uint32_t round_trip_ms;
    struct stream_end end;
    bool is_half_open;    // counted in network->half_open
    bool is_admitted;     // known to network->peers
    bool has_clock;       // the peer has sent its time
    bool is_punch;        // dialled from the listening port, not for network->peers
    bool lets_peer_begin; // with is_punch: waits PUNCH_LISTEN_MS for the peer's first bytes
    bool is_unsolicited;  // accepted by the listener, and no punch has opened the router for it
    bool has_address;     // the peer's own record contains an address
    size_t queued;        // bytes in the connection's queue, as last reported by the caller
    size_t answer_size;   // size of the last answer, until all of it is written
    struct mono_time answered; // time of the last answer
    uint64_t turn; // answers_count at its last answer or when it connected; lowest is served first
    struct mono_time unsent_since; // MONO_NEVER: nothing is waiting
    struct mono_time since;        // start of the phase
    struct mono_time hello_sent;
    struct hash256 sent_tip;         // in our last HELLO
    size_t arriving[ARRIVING_COUNT]; // bytes announced but not complete
    struct mono_time arriving_since;
    enum transport_lane link_lane; // lane of ARRIVING_LINK
    struct arriving_block {
        enum transport_lane lane;
        struct mono_time since;
    } arriving_blocks[COINS_COUNT];
    uint64_t frames; // frames received that the rate limits have counted
    uint64_t bytes;
    struct token_bucket messages;
    struct token_bucket gossip;
    struct token_bucket verdicts;
    struct token_bucket records;
    struct token_bucket notices_sent, notices_received; // see twin.c
    uint64_t record_seq; // of the record that the peer sent about itself; 0: none yet
    struct token_bucket blocks[COINS_COUNT];
    uint32_t capabilities; // of the peer's last HELLO
    struct peer_lender_budget loan_budget;
    struct token_bucket empty_blocks;
    struct throttle throttle; // limits what we send

    struct stored_request *requests; // owned, oldest first
    size_t requests_count;
    size_t requests_bytes;
    struct serve serve;
    struct mono_time disk_until; // the first request waits for the disk, at most until then
    struct work_claim {
        bool is_late; // the check waits for the disk and is then repeated
        struct hash256 share;
        uint8_t node_tag[16];
    } work_claim; // from the record that the peer sent about itself
    unsigned expected[PEER_TYPES_END - PEER_HELLO]; // outstanding answers to our requests, by type
    struct chain_tip tip;                           // from the peer's last HELLO
    struct u256 sent_work;                          // in our last HELLO
    int64_t ahead_ms;      // how far our clock was ahead of the peer's at its last HELLO
    int64_t clock_ms;      // our wall clock less the monotonic one at that time
    int64_t apart_ms;      // ahead_ms if the clocks have been apart for long, else 0
    uint32_t switch_level; // from its last HELLO
    struct mono_time apart_since;
    struct endpoint endpoint;
    struct peers_dial dial;     // of an outbound connection: the node we dialled
    uint64_t ticket;            // of a dial-back
    struct stream_knock *knock; // owned; only in STREAM_KNOCKING
    struct stream_opening opening;
    struct mono_time records_requested; // when we last asked it for records, or greeted it
};

struct address_vote {
    struct address_group voter;
    struct ip address;
    struct mono_time at;
};

// State of our public address in one family.
struct own_address {
    bool is_fixed;             // set by the operator: stays in the record even if checks fail
    bool is_confirmed;         // another node has reached `current`, and no check has failed since
    struct endpoint mapped;    // by the router; no family: none
    struct endpoint candidate; // address to be checked; no family: none
    struct endpoint current;   // address in our record; no family: none
    struct mono_time check_at;
    unsigned failures;        // failed checks in a row
    struct mono_time reached; // last inbound connection to it
    struct mono_time first_vote;
    size_t votes_count;
    struct address_vote votes[VOTES_MAX];
};

// A check in progress. Nodes are asked one after the other to dial back.
struct address_check {
    struct own_address *own; // nullptr: no check runs
    struct mono_time since;
    unsigned asked;
    unsigned refused;
    bool is_claimed;           // the last node reports a connection that has not arrived yet
    struct mono_time again_at; // when to ask the next node
};

// Votes of peers on a change of rules, see switch.c.
struct switch_votes {
    bool has_majority;
    uint32_t level;         // level that the majority announces; 0: this node lacks no change
    struct mono_time since; // when that majority formed
    uint32_t warned;        // level of the last `rules_change`
};

struct discovery {
    struct mono_time at;
    int64_t wait_ms;                    // back-off after the latest round; 0: start again
    uint64_t searches[DISCOVERIES_MAX]; // 0: free
};

// A node that answered a knock.
struct punch {
    struct peers_dial dial;
    bool is_seed;
    bool has_address;         // in its record, so that it also gets an ordinary dial
    bool begins;              // our dht key is the smaller one, so we begin the handshake
    bool has_answered_again;  // during the present minute of attempts
    bool is_running;          // otherwise it waits for its turn
    uint32_t stream;          // of the last attempt; 0: none yet
    struct mono_time until;   // end of the attempts, or of the wait
    struct mono_time next_at; // earliest start of the next attempt
};

struct punches {
    size_t count;
    struct mono_time wake_at; // end of a pause between two attempts; valid if count > 0
    uint64_t failed;
    struct punch items[PUNCHES_MAX]; // oldest first
};

// The latest answer from the address of a seed.
struct seed_answer {
    struct endpoint endpoint; // no family: free
    struct dht_key key;
    struct mono_time until; // when it no longer counts
    // A seed that has just stopped fails dials, too. So only a later answer shows a closed port.
    bool has_failed_dial, is_tcp_closed;
};

// A seed, and our knocks at its TCP port.
struct seed_door {
    struct network_seed seed;
    uint32_t stream;               // of the last knock; 0: none yet
    struct mono_time knocked;      // when the last knock ended
    struct mono_time first_at;     // no knock before this time
    enum network_seed_state state; // the result of the last knock
    struct transport_key key;      // from its answer; zeros: none yet
    bool is_tcp_only;              // its last answer came over TCP
    bool is_own;                   // this node itself has answered
};

// Rate limit for answers, see answers.c.
struct upload {
    int64_t rate; // bytes per second
    struct token_bucket bytes;
    struct mono_time looked; // last evaluation of the pings
    bool is_late;            // the up-link was saturated at the last evaluation
    bool was_full;           // the up-link has been saturated at least once
    bool was_short;          // the rate held back answers since the last evaluation
};

// The few fields of a stream that each call reads for all streams.
struct stream_summary {
    struct stream *stream;
    struct mono_time deadline; // valid unless is_touched
    uint32_t number;
    bool is_touched; // changed: check for data to write, compute the deadline again
};

// Frequently used fields come first, as the simulator runs thousands of nodes.
struct network {
    struct dht *dht;
    struct peers *peers;
    struct gossip *gossip;
    struct sync *sync;
    struct mono_time seeds_retry_at; // earliest retry of the seeds when no lender is found
    struct peer_borrower *borrower;
    struct peer_lender *lender;
    struct mainline *mainline; // nullptr: no rendezvous
    bool wants_dial;
    bool is_busy; // a call into the network is in progress
    bool is_stopped;
    bool has_moved; // the share-chain changed
    bool is_quiet;  // gossip does not forward for now
    bool was_synced;
    bool has_joined;
    bool has_topic;
    size_t ending_count; // streams marked to be ended
    size_t open_count;   // streams in STREAM_OPEN
    size_t streams_count;
    size_t requests_count; // waiting requests of all streams
    uint64_t answers_count;
    struct relay_queue relay_queue;
    struct upload upload;
    struct mono_time wake_at; // time of the next unfinished work
    struct mono_time deadline;
    bool is_deadline_old; // must be computed again
    struct mono_time save_at;
    size_t saved_count;           // nodes of the book at the last save
    struct mono_time alone_at;    // time of the next `alone`; MONO_NEVER while there is a peer
    struct mono_time silent_at;   // deadline for a share from any peer; MONO_NEVER without peers
    struct mono_time clock_at;    // next comparison of clocks
    struct mono_time switch_at;   // next count of the claims of a change of rules, or MONO_NEVER
    struct mono_time publish_at;  // when to publish our record under new topic keys
    struct mono_time knock_at;    // when to check whether a seed needs a knock over TCP
    struct mono_time request_at;  // earliest next request for records
    struct mono_time standing_at; // earliest next update of mainline_standing
    // While there is no peer: when knocks were last answered, and since when. Zero: no answer.
    struct mono_time answered_at, answered_since;
    struct same_chain {
        bool is_apart;
        struct mono_time apart_at; // MONO_NEVER while a peer shares the chain
        struct mono_time look_at;  // when the own tip is read again; MONO_NEVER: not needed
        struct recent_tip {
            struct hash256 id;
            struct mono_time until; // a HELLO with this link counts until then
        } recent[RECENT_TIPS_MAX];
        size_t newest;
    } same_chain;
    struct switch_votes switch_votes;
    struct discovery discovery;
    struct address_check check;
    struct own_address addresses[2]; // IPv4, IPv6
    struct now now;                  // time of this call, for callbacks without a time argument
    struct chain_tip tip;

    struct network_events events;
    struct network_config config;
    struct env env;
    struct half_open *half_open;
    uint32_t numbers_used;
    uint64_t accepted, refused, dialled, dial_failures;
    uint64_t bytes_received, bytes_sent; // of closed streams
    struct network_traffic traffic[NETWORK_TYPES_COUNT];

    struct punches punches;
    struct seed_answer seed_answers[DHT_SEEDS_MAX];
    struct seed_door doors[DHT_SEEDS_MAX];
    size_t doors_count;
    struct mono_time twin_until; // see network_has_twin
    struct token_bucket twin_redials;
    struct stream_summary summaries[STREAMS_MAX]; // ordered by stream number
};

// network.c.
bool network_has_peer(const struct network *network);

// same_chain.c.
void network_same_chain_init(struct network *network, struct now now);
void network_same_chain_tick(struct network *network, struct now now);
// A HELLO of this peer has arrived.
void network_same_chain_receive(struct stream *stream, struct now now);
// Call it at the end of each step, when the tips are current.
void network_same_chain_follow(struct network *network, struct now now);
struct mono_time network_same_chain_deadline(const struct network *network);
// True if the peer needs the own work again, although it knows the own best link.
bool network_owes_work(const struct stream *stream);

// streams.c.
//
// nullptr if the stream does not exist or is being ended.
struct stream *network_stream(const struct network *network, uint32_t number);
// nullptr if there are STREAMS_MAX streams.
struct stream *network_stream_new(struct network *network, enum stream_kind kind,
                                  const struct endpoint *endpoint, struct now now);
// These implement the functions of the same names in network.h for one stream. network_accept
// returns nullptr if the stream is refused.
struct stream *network_accept(struct network *network, const struct endpoint *from, struct now now);
void network_stream_connected(struct stream *stream, struct now now);
void network_stream_received(struct stream *stream, const void *data, size_t size, struct now now);
// Begins the handshake, or begins it again.
void network_stream_handshake(struct stream *stream, struct now now);
// Writes to a stream before its handshake.
void network_stream_write(struct stream *stream, const uint8_t *data, size_t size);
// Marks a stream as changed; `settle` writes its data and computes its deadline again.
void network_touch(struct stream *stream);
void network_touch_all(struct network *network);
// Marks a stream to be ended at the end of this call. The first reason counts.
void network_end(struct stream *stream, const char *reason);
void network_end_bye(struct stream *stream, enum peer_bye bye, const char *reason);
void network_end_marked(struct network *network, struct now now);
void network_streams_tick(struct network *network, struct now now);
// Earliest deadline of all streams. Clears is_touched, except for streams with more data to write.
struct mono_time network_streams_deadline(struct network *network);
// Writes queued data to the connections, as far as they accept it.
void network_write_all(struct network *network, struct now now);
void network_streams_free(struct network *network);
void network_count_sent(struct network *network, enum peer_message_type type, size_t size);
bool network_send(struct stream *stream, enum transport_lane lane,
                  const struct peer_message *message);
// Like network_send, as a callback for gossip and sync; `context` is the network.
bool network_send_shared(void *context, uint32_t peer, enum transport_lane lane,
                         enum peer_message_type type, struct shared_bytes *bytes);

// peers.c.
// Also called by gossip and sync; `context` is the network.
void network_fault(void *context, uint32_t peer, enum peer_fault fault, struct now now);
// Starts the exchange after the handshake. `record` is that of the initiator; nullptr if we
// dialled.
void network_greet(struct stream *stream, const struct node_record *record, struct now now);
void network_send_hello(struct stream *stream, struct now now);
// Repeats the checks of work claims that had to wait for the disk.
void network_check_late_work(struct network *network);
// Opens the peer after its first HELLO.
void network_open_peer(struct stream *stream, struct now now);
void network_receive_records(struct stream *stream, const struct peer_message *message,
                             struct now now);
// Also an event of the DHT; `context` is the network.
void network_add_record_bytes(void *context, const struct node_record *record, const uint8_t *bytes,
                              size_t size, struct now now);
// Like network_add_record_bytes, for a record without its encoded bytes.
void network_add_record(struct network *network, const struct node_record *record, struct now now);
// Verifies a record that another node has sent, and adds it. False if it is not valid.
bool network_receive_record(struct network *network, struct bytes_view bytes,
                            struct node_record *record, struct now now);
// Appends our own record and others, count_max in all, each as u16 size || bytes.
void network_write_records(struct network *network, size_t count_max, struct now now,
                           struct buffer *out);
// Asks the next outbound peer for records, if it is time for that.
void network_request_records(struct network *network, struct now now);
// Sends our changed record to all peers.
void network_announce_record(struct network *network, struct now now);
void network_begin_dial(struct network *network, const struct peers_dial *dial, struct now now);
void network_dial(struct network *network, struct now now);
void network_peers_tick(struct network *network, struct now now);

// messages.c.
void network_receive_message(struct stream *stream, uint8_t type, const uint8_t *data, size_t size,
                             struct now now);
bool network_is_arriving(const struct stream *stream);
bool network_admits(struct stream *stream, const struct transport_announcement *announcement,
                    struct now now);
// Call after a stream has received data. Drops arriving blocks while they use too much memory.
void network_limit_blocks(const struct stream *stream, struct now now);
void network_count_frames(struct stream *stream, struct now now);
void network_make_gossip(struct network *network);
void network_make_sync(struct network *network);

// loans.c.
void network_make_loans(struct network *network);
// Accepts the messages of loans, and the HEADERS that the borrower has requested.
void network_receive_loan(struct stream *stream, const struct peer_message *message,
                          struct now now);
bool network_loans_have_news(const struct network *network);
void network_loans_step(struct network *network, struct now now);

// answers.c.
// Queues a GET_ request that has been decoded once.
void network_receive_request(struct stream *stream, uint8_t type, const uint8_t *data, size_t size);
void network_answer_all(struct network *network, struct now now);
// Lets the requests that wait for the disk continue.
void network_answers_resume(struct network *network);
void network_requests_free(struct stream *stream);

// dht.c.
void network_make_dht(struct network *network, struct now now);
// Searches soon: too few nodes are known, or this node became reachable.
void network_discover_soon(struct network *network, struct now now);
// Looks up the record of this node for the book.
void network_find_node(struct network *network, const struct node_id *id, struct now now);
// The time between two searches for nodes, once the first rounds are over.
int64_t network_discovery_ms(const struct network *network);
void network_dht_tick(struct network *network, struct now now);
struct mono_time network_dht_deadline(const struct network *network);

// seeds.c.
// Events of the DHT; `context` is the network.
void network_seed_answered(void *context, const struct endpoint *seed,
                           const struct node_record *record, struct now now);
void network_seed_key_reported(void *context, const struct endpoint *seed,
                               const struct dht_key *key, struct now now);

// True if the seed's address has answered a datagram lately, with any key.
bool network_seed_has_udp(const struct network *network, const struct endpoint *seed,
                          struct now now);
void network_seed_dialled(struct network *network, const struct endpoint *to, bool has_failed);

// knock.c.
void network_add_door(struct network *network, const struct network_seed *seed, struct now now);
// The index of the door with this address and key; doors_count if there is none.
size_t network_find_door(const struct network *network, const struct network_seed *seed);
// The node has lost its last peer.
void network_knock_soon(struct network *network, struct now now);
// Call at knock_at.
void network_knock_tick(struct network *network, struct now now);
// These three are for a stream of kind STREAM_KNOCK.
void network_knock_connected(struct stream *stream, struct now now);
void network_knock_received(struct stream *stream, struct bytes_view data, struct now now);
void network_knock_ended(const struct stream *stream, struct now now);
// Takes the first bytes of an accepted stream, and answers them if they are a knock. Returns the
// remaining data.
struct bytes_view network_receive_opening(struct stream *stream, struct bytes_view data,
                                          struct now now);

// twin.c.
// Passes the record of an inbound handshake to an older connection with the same key.
void network_notify_twin(struct network *network, const struct node_record *record, struct now now);
// Handles a PEERS message from network_notify_twin. False unless its first record has our key.
bool network_receive_twin(struct stream *stream, const struct peer_message *message,
                          struct now now);

// punch.c.
// Event of the DHT; `context` is the network.
void network_knock_answered(void *context, const struct endpoint *knocked,
                            const struct node_record *record, bool is_seed, struct now now);
// Starts the attempts that are due.
void network_punch(struct network *network, struct now now);
// A handshake with this node is complete, so the attempts to reach it end.
void network_punch_done(struct network *network, const struct transport_key *key);
// Whether this address is being dialled from the listening port.
bool network_is_punching(const struct network *network, const struct endpoint *endpoint);
size_t network_punches_running(const struct network *network);
struct mono_time network_punch_deadline(const struct network *network);

// rendezvous.c.
void network_make_rendezvous(struct network *network);
void network_knock_returned(void *context, const struct endpoint *knocked);
// A node has answered a knock.
void network_rendezvous_answered(struct network *network, struct now now);
// True while the node has reachable outbound peers in fewer than three networks.
bool network_is_searching(const struct network *network);
void network_rendezvous_tick(struct network *network, struct now now);
struct mono_time network_rendezvous_deadline(const struct network *network);

// address.c.
// Events of the DHT; `context` is the network.
void network_vote(void *context, const struct endpoint *teller,
                  const struct endpoint *own_endpoint);
void network_dialled_back(void *context, const struct ip *dialled, bool is_reachable,
                          struct now now);
// An inbound connection arrived.
void network_reached(struct network *network, const struct endpoint *from, struct now now);
// A peer has sent its first HELLO, with this listening port.
void network_peer_arrived(struct stream *stream, uint16_t port, struct now now);
void network_address_tick(struct network *network, struct now now);
struct mono_time network_address_deadline(const struct network *network);
void network_use_mapping(struct network *network, const struct endpoint *endpoint, struct now now);
// Applies the addresses set by the operator.
void network_fix_configured(struct network *network, struct now now);
// Our reachable addresses, saved over a restart. They enter the record at once and are checked
// again soon.
void network_write_addresses(const struct network *network, struct buffer *out);
void network_read_addresses(struct reader *reader, struct ip own[2]);
void network_restore_addresses(struct network *network, const struct ip own[2], struct now now);

// clock.c.
typedef bool network_is_witness(const struct stream *stream, struct now now);
// Collects the streams that have a vote, one per network. Inbound peers have none if there are
// enough outbound ones. Returns the number of votes.
size_t network_witnesses(const struct network *network, network_is_witness *is_witness,
                         struct now now, struct stream *witnesses[STREAMS_MAX]);
// True for peers whose HELLO stated a time that still counts.
bool network_is_clock_witness(const struct stream *stream, struct now now);

// Stores the time of the peer's HELLO; 0: not given.
void network_receive_clock(struct stream *stream, uint32_t seconds, struct now now);
void network_check_clock(struct network *network, struct now now);

// switch.c.

// Stores the element `switch` of the peer's HELLO.
void network_receive_switch(struct stream *stream, uint32_t level, struct now now);
void network_count_switch(struct network *network, struct now now);

#endif
