// Connects this node to the other nodes of the pool: drives the network engine
// (dht/network/network.h) with sockets and timers, resolves seeds, maps a port on the router, and
// keeps the node's identity and saved peers. Decides with the engine whether mining may start
// (docs/protocol/protocol.md, section 9).
//
// Files: swarm.c (life cycle), streams.c (sockets), seeds.c (seeds), rendezvous.c (mainline DHT),
// identity.c (keys), chain.c (share-chain), loans.c (borrowed templates), contact.c (the last
// peer), first_node.c (mining without peers), rules.c (changes of rules), problem.c and
// seeds_problem.c (problems and advice). mining.c connects the swarm with the other parts.
#ifndef SHOAL_NODE_MINING_SWARM_SWARM_H
#define SHOAL_NODE_MINING_SWARM_SWARM_H

#include <stddef.h>
#include <stdint.h>
#include "dht/network/network.h"
#include "node/base/error.h"
#include "node/io/net/tcp.h"
#include "node/mining/chain_port/chain_port.h"
#include "node/io/net/udp.h"
#include "node/mining/core.h"

struct stopwatch;
struct swarm;

struct swarm_events {
    void *context;
    // The result of swarm_is_synced or swarm_is_apart may have changed, or this machine's clock was
    // set.
    void (*changed)(void *context);
    // This machine's clock differs from that of most peers.
    void (*clock_wrong)(void *context, int64_t ahead_ms);
    // A block of a peer, of either coin. `share` is the share that proves it.
    void (*block_arrived)(void *context, const struct hash256 *share,
                          const struct chain_block *block);
    // An inbound connection is that of a miner (stratum-public) and begins with these bytes. The
    // receiver takes it over.
    void (*miner_arrived)(void *context, struct net_connection *connection, const uint8_t *data,
                          size_t size);
    struct loan_borrower_events borrower;
    struct loan_lender_events lender;
};

// The value of `rendezvous` in this pool: whether nodes are searched for in the mainline DHT.
bool swarm_wants_rendezvous(const struct config *config, const struct pool *pool);
// secret: the configured secret of a private pool.
void swarm_membership(const struct pool *pool, const char *secret, struct membership *membership);
// A state of rendezvous, as documents name it.
const char *swarm_rendezvous_text(enum rendezvous_state state);

enum router_state {
    ROUTER_OFF, // it is not asked, or the first search still runs
    ROUTER_NO_UPNP,
    ROUTER_DISCONNECTED,
    ROUTER_SECOND, // it is behind another router, or a carrier's NAT
    ROUTER_REFUSED,
    ROUTER_UNCONFIRMED, // it has mapped the peer port
    ROUTER_CONFIRMED,   // and another node has reached that port
    ROUTER_BLOCKED,     // or has failed to reach it
};
enum router_state swarm_router_state(const struct swarm *swarm);
const char *swarm_router_code(enum router_state state);
#define SWARM_ROUTER_SIZE 200
// That state in words, which may contain the node's address; "" for ROUTER_OFF.
void swarm_router_text(const struct swarm *swarm, char out[SWARM_ROUTER_SIZE]);
// False if the peer port is mapped or reachable, or the router has no public address.
bool swarm_could_forwarding_help(const struct swarm *swarm);
// True if the peer port has an IPv4 address other than loopback, to which a router could forward.
bool swarm_listens_outside(const struct swarm *swarm);
// What the owner can do if other nodes cannot connect, in full sentences.
const char *swarm_port_advice(const struct swarm *swarm);

// Until it is open, the swarm has no peers and refuses no work.
struct swarm *swarm_new(const struct node_core *core, struct stopwatch *stopwatch,
                        const struct swarm_events *events);
// Opens the ports, and reads or creates the identity. Needs a loaded share-chain. The network
// engine starts later, when identity and seeds are ready. After a failure the swarm can only be
// freed.
bool swarm_open(struct swarm *swarm, struct error *error);
// Adds the seeds of a changed configuration. Earlier ones stay known until the next start.
void swarm_configure(struct swarm *swarm);
// Call before swarm_open if this process takes over from a synced one. The node counts as synced
// until `until`, which gives its peers time to reconnect.
void swarm_continue(struct swarm *swarm, struct mono_time until);
// The tag of this node in new shares, SHARE_NODE_TAG_SIZE bytes; zeros without peer-proof.
const uint8_t *swarm_node_tag(const struct swarm *swarm);
// network_clock_lead_s for new shares. 0 in a built-in pool, whose peers are strangers.
int64_t swarm_clock_lead_s(const struct swarm *swarm);
// Puts the known peers and DHT nodes into the store now, for a process that takes over.
void swarm_save(struct swarm *swarm);
// Sends BYE to all peers. The loop must keep running until the queued data is sent.
void swarm_stop(struct swarm *swarm);
void swarm_free(struct swarm *swarm);
// Call at the end of each turn of the loop: passes changes to the engine and sets its timer.
void swarm_turn_ended(struct swarm *swarm, struct now now);
// Sends new shares to the peers. swarm_turn_ended does so, too.
void swarm_flush(struct swarm *swarm);
// Call it after a reload, which can make the node part of a site, or end that.
void swarm_follow_site(struct swarm *swarm);

#define SWARM_ADVICE_SIZE 1300 // fits the longest advice

// The causes that callers tell apart.
enum swarm_cause {
    SWARM_CAUSE_OTHER,
    SWARM_CAUSE_SEEDS,
    SWARM_CAUSE_NO_DHT,
    SWARM_CAUSE_NONE_FOUND,
    SWARM_CAUSE_CLOSED_PORT,
    SWARM_CAUSE_APART,
    SWARM_CAUSE_BANS,
};

// A problem with the network. The texts are valid as long as the swarm.
struct swarm_problem {
    const char *text;   // no capital letter, no full stop; nullptr: no problem
    const char *advice; // what to do, in full sentences
    enum swarm_cause cause;
    // HOST:PORT of the failing seeds, or nullptr. The texts leave them out, because visitors and
    // miners get the texts.
    const char *seeds;
    bool may_start_alone; // turning on first-node would solve the problem
    bool mines_apart;
    bool has_answer;          // a seed answers, so it is on and has the same secret
    const char *first_advice; // about the other members; may be nullptr
    // Set with a nullptr text if the node cannot rule the problem out.
    bool is_unknown;
    struct wall_time since; // start of the warning about a change of rules
};
struct swarm_problem swarm_problem(const struct swarm *swarm);
// Sentences that precede the advice, with a space after them; "" for most problems.
const char *swarm_first_advice(const struct swarm_problem *problem);
// Sentences that follow the advice, with a space before them; "" for most problems.
const char *swarm_last_resort(const struct swarm_problem *problem);
// The warning that another node has the identity of this one.
struct swarm_problem swarm_twin_problem(const struct swarm *swarm);
// The warning before a change of rules that this version lacks.
struct swarm_problem swarm_rules_problem(const struct swarm *swarm);
// Whether the node has caught up with its peers, or needs none.
bool swarm_is_synced(const struct swarm *swarm);
// As network_is_apart. A node of a site can be apart only in a built-in pool.
bool swarm_is_apart(const struct swarm *swarm);
// Whether the node may mine for the pool as far as peers are concerned: it is synced, and not
// apart. While it may not, swarm_problem has a text.
bool swarm_may_mint(const struct swarm *swarm);
// True while the node mines for the pool without peers.
bool swarm_is_first_node(const struct swarm *swarm);
// Turns that on until the next sync, or ends it. With swarm_has_synced_peer, it ends at once.
void swarm_set_first_node(struct swarm *swarm, bool is_on);
bool swarm_has_synced_peer(const struct swarm *swarm);
// True if setup.conf still has a first-node that has ended.
bool swarm_has_outdated_first_node(const struct swarm *swarm);
// True while a sync lacks so many links that mining starts later than after an ordinary outage.
bool swarm_lacks_many_links(const struct swarm *swarm);
// True if the node joins the pool, and knows no peers from an earlier run.
bool swarm_is_newcomer(const struct swarm *swarm);

// Catching up, as every report shows it.
struct swarm_progress {
    enum sync_phase phase; // never SYNC_DONE while is_behind
    bool is_behind;
    int64_t done_percent; // 0 to 99 while is_behind, else 100
    int64_t remaining_s;  // -1: unknown
    // Since the start; see struct chain_port_stats.
    uint64_t replacements, links_left;
};
struct swarm_progress swarm_progress(const struct swarm *swarm);
struct swarm_progress swarm_progress_of(const struct sync_stats *sync);

#define SWARM_HOST_SIZE 46
// Address of a random known node that gives work to miners of others (stratum-public). False if
// there is none.
bool swarm_find_server(struct swarm *swarm, char host[SWARM_HOST_SIZE], uint16_t *port);

// Events of the share-chain.

void swarm_share_became_valid(struct swarm *swarm, const struct new_share *share);
// Whether the next share should prove that this node mines: one with the whole node_tag and without
// a team.
bool swarm_wants_proof(const struct swarm *swarm);
void swarm_tip_changed(struct swarm *swarm);
void swarm_daemon_tip(struct swarm *swarm, const struct hash256 *id);
// Resumes the work that has waited for reads of the store.
void swarm_store_woken(struct swarm *swarm);
// As swarm_daemon_tip, for the auxiliary chain. bits: those that its next block needs.
void swarm_aux_tip(struct swarm *swarm, const struct hash256 *id, uint32_t bits);
// A miner of this node found a block. Its share is valid and already added.
void swarm_block_found(struct swarm *swarm, const struct hash256 *id,
                       const struct chain_block *block);

// Borrowed templates. These wrap the functions of dht/network/network.h, and may be called at any
// time after swarm_new. A block is handed over at once, or when the network starts. The others take
// effect at the end of the turn.
void swarm_trust(struct swarm *swarm, const struct loan_trust *trust);
void swarm_borrow(struct swarm *swarm, enum coin coin, bool is_wanted);
void swarm_hand_over(struct swarm *swarm, const struct loan_block *block);
void swarm_ask_aux_ids(struct swarm *swarm, const struct hash256 *ids, size_t count);
void swarm_leave_lender(struct swarm *swarm, enum coin coin, const struct node_id *id);
void swarm_lend(struct swarm *swarm, enum coin coin, const struct bytes_view *bytes);
void swarm_send_receipts(struct swarm *swarm, struct now now);
struct loan_stats swarm_loans(const struct swarm *swarm, enum coin coin);
// Offers a whole empty block, with its share if there is one. False while the network has not
// started, or the share is being read.
bool swarm_offer_block(struct swarm *swarm, struct bytes_view block, bool is_solo);
void swarm_withdraw_block(struct swarm *swarm, const struct hash256 *id);

// As network_has_outside_peer.
bool swarm_has_outside_peer(const struct swarm *swarm);
bool swarm_has_peers(const struct swarm *swarm);
// True if a peer has connected since the start.
bool swarm_has_had_peers(const struct swarm *swarm);

struct swarm_view {
    struct network *network;         // nullptr until it has started
    const struct identity *identity; // the id is zero until its proof of work is found
    const struct chain_port *port;
    bool is_private;
    bool has_rendezvous;
    bool is_first_node;
    bool has_had_peers;     // since the start
    bool is_alone;          // no peer for NETWORK_ALONE_MS
    bool is_first;          // the only node of its pool
    int64_t clock_ahead_ms; // compared with most other nodes; negative: behind; 0: correct
    int64_t clock_hint_ms;  // as clock_ahead_ms, but one or two nodes suffice
    int64_t clock_apart_ms; // as clock_hint_ms, if that lasts and puts credit at risk
    uint16_t listen_port;   // 0: no listener
    struct net_udp_stats datagrams;
    uint64_t blocks_arrived; // from peers, of the pool's own coin
};
struct swarm_view swarm_view(struct swarm *swarm);

// Where other nodes reach this one: the configured address, else the one in its record, that the
// router has mapped, or that the node listens on. No address if none of these is known.
struct endpoint swarm_own_endpoint(struct swarm *swarm);

// As endpoint_to_text, but behind a proxy a seed has its host name, shortened to fit.
void swarm_endpoint_text(const struct swarm *swarm, const struct endpoint *endpoint,
                         char out[ENDPOINT_TEXT_SIZE]);

#define SWARM_SEED_TEXT_SIZE 160
// HOST:PORT/KEY, by which other nodes use this one as a seed. HOST is "ADDRESS" until the public
// address is known.
void swarm_seed_text(struct swarm *swarm, char out[SWARM_SEED_TEXT_SIZE]);

// Asks some peers for newer headers of the coin, at most once a minute.
void swarm_poll_headers(struct swarm *swarm, struct now now);

#endif
