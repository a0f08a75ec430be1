// Gossip engine: spreads shares, links and blocks between connected peers (docs/protocol/p2p.md,
// Shares and blocks).
//
// A new share is pushed to the peers that have unchoked us and announced by id to the others, which
// request it if they still need it. The chain validates every copy; an invalid copy does not block
// a valid one with the same id. Valid objects are relayed only when the caller passes them to
// gossip_announce.
//
// The engine does no I/O. The caller decodes messages, sends what the engine returns, and owns
// peers and connections. Peer numbers are never reused; they are the `source` of what a peer sends.
// The engine reads only two parts of a share: the version byte, and the 80-byte header whose hash
// is the id (docs/protocol/protocol.md, section 2).
#ifndef SHOAL_DHT_GOSSIP_GOSSIP_H
#define SHOAL_DHT_GOSSIP_GOSSIP_H

#include <stddef.h>
#include <stdint.h>
#include "dht/gossip/chain.h"
#include "dht/gossip/peer_message.h"
#include "dht/transport/transport.h"
#include "node/base/env.h"
#include "node/base/time.h"

#define GOSSIP_PEERS_MAX        96
#define GOSSIP_UNCHOKED_FASTEST 3
#define GOSSIP_UNCHOKED_RANDOM  1
#define GOSSIP_RANK_SHARES      16  // shares between two rankings
#define GOSSIP_STEPS_MAX        3   // hops after the finder that push a share to all peers
#define GOSSIP_YOUNG_PART       16  // a share is young while at most one node in this many has it
#define GOSSIP_YOUNG_EVERY      8   // at most one in this many shares of others is treated as young
#define GOSSIP_HEDGE_MS         150 // wait before asking another peer; 3 round trips if longer
#define GOSSIP_HEDGE_MAX_MS     2000
// A peer is ignored after this many unanswered WANTs within GOSSIP_RANK_SHARES shares.
#define GOSSIP_BROKEN_MAX     3
#define GOSSIP_IGNORE_MS      600000
#define GOSSIP_WANTS_PEER_MAX 128 // outstanding requests per peer
// Each peer's limit for announced ids and unrequested copies, in tokens per second and as a burst
// (peer_message_tokens). The excess is dropped without a fault: an honest node can cause it.
#define GOSSIP_HAVE_RATE 200
#define GOSSIP_BURST     2000

struct gossip;

// State of a connection's latest ping. LATE: much slower than its fastest ping, answered or not.
enum gossip_pong { GOSSIP_PONG_AWAITED, GOSSIP_PONG_QUICK, GOSSIP_PONG_LATE };
enum gossip_pong gossip_pong_of(const struct transport *transport, struct now now);

// Called from inside the functions below. Handlers may queue bytes and record events, but must not
// close peers; the caller does that afterwards.
struct gossip_events {
    void *context;
    // Queue a message for the peer. False if its queue is full or it is gone; then nothing is sent.
    bool (*send)(void *context, uint32_t peer, enum transport_lane lane,
                 enum peer_message_type type, struct shared_bytes *bytes);
    void (*fault)(void *context, uint32_t peer, enum peer_fault fault, struct now now);
    // This peer delivered a valid share first.
    void (*delivered)(void *context, uint32_t peer, const struct hash256 *id, struct now now);
    // A peer delivered a new copy of a block. Its share is valid, and chain->check_block accepted
    // it. Submit it to the daemons without further checks (docs/protocol/protocol.md, section 9).
    // On Litecoin, several different copies of one block may come.
    void (*block_arrived)(void *context, const struct hash256 *id, const struct chain_block *block);
    // Returns the state of the peer's latest ping, and sends another if that one is answered.
    // nullptr: the up-link is never full.
    enum gossip_pong (*ping)(void *context, uint32_t peer, struct now now);
};

struct gossip_config {
    const struct network_chain *chain; // borrowed, must outlive the engine
    struct gossip_events events;
    size_t seen_max; // number of recently seen ids to remember; 0: 65536
};

// env is borrowed.
struct gossip *gossip_new(const struct env *env, const struct gossip_config *config);
void gossip_free(struct gossip *gossip);

// False if there are GOSSIP_PEERS_MAX peers.
bool gossip_peer_opened(struct gossip *gossip, uint32_t number);
void gossip_peer_closed(struct gossip *gossip, uint32_t number, struct now now);
// The smoothed round-trip time of the connection; call after each change. 0: not known.
void gossip_peer_round_trip(struct gossip *gossip, uint32_t number, uint32_t ms);
// Accepts SHARE, LINK, HAVE, WANT, CHOKE, UNCHOKE, BLOCK and AUX_BLOCK. Returns the verdict on the
// message's share. It is VERDICT_UNKNOWN also for a LINK that is valid only as a share so far, and
// VERDICT_IGNORED if no share was looked at.
enum verdict gossip_receive(struct gossip *gossip, uint32_t number,
                            const struct peer_message *message, struct now now);
// The peer begins to send the block of this share. Returns whether its copy is worth receiving.
bool gossip_awaits_block(struct gossip *gossip, uint32_t number, const struct hash256 *id,
                         enum coin coin);

// A valid share to relay; a link needs its body. It is pushed at once. The announcement follows in
// gossip_tick, which is due immediately, so that shares which become valid together are announced
// together. is_own: found by our miners, goes to all peers. A repeated call does nothing. Must not
// be called from inside another function of the engine.
void gossip_announce(struct gossip *gossip, const struct new_share *share, struct now now);
// Sends a block found by our miners to all peers: the bytes of its share, which was relayed before,
// and the whole block.
void gossip_announce_block(struct gossip *gossip, const struct new_share *share,
                           const struct chain_block *block, struct now now);
// While the node syncs, gossip is quiet: it relays, requests and validates nothing and reports no
// faults, but sends own shares and blocks. Open requests are dropped.
void gossip_set_quiet(struct gossip *gossip, bool is_quiet);

// Estimated number of nodes. Until it is set, no share of others is treated as young.
void gossip_set_population(struct gossip *gossip, size_t nodes);

void gossip_tick(struct gossip *gossip, struct now now);
// Answers the WANTs whose shares the disk had not returned.
void gossip_disk_answered(struct gossip *gossip);
struct mono_time gossip_next_deadline(const struct gossip *gossip);

struct gossip_peer_view {
    bool we_choke;
    bool is_choking_us;
    bool is_ignored; // its announcements are ignored
    uint64_t first_deliveries;
    uint64_t duplicates;
    uint64_t wants_broken;
    uint32_t delay_ms; // smoothed delay of its shares behind the first copy
};
bool gossip_peer(const struct gossip *gossip, uint32_t number, struct gossip_peer_view *view);

struct gossip_stats {
    uint64_t shares_received; // including duplicates
    uint64_t shares_first;
    uint64_t shares_sent;
    uint64_t ids_announced;
    uint64_t wants_sent;
    uint64_t wants_hedged;
    uint64_t wants_unanswered;
    uint64_t invalid;
    uint64_t ignored;
    size_t wants_in_flight;
    size_t memory; // bytes, approximately
};
void gossip_stats(const struct gossip *gossip, struct gossip_stats *stats);

#endif
