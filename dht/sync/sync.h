// Sync engine: catches up with the share-chain of the other nodes (docs/protocol/p2p.md, Catching
// up; docs/protocol/protocol.md, section 9).
//
// It compares the tips of several peers and fetches headers and skeletons from one of them, then
// bodies and shares of the proven chain from all peers in parallel, and finally shares that no link
// has credited yet. It also requests what waiting objects lack, at any time. The top of sync.c
// describes the states, the timers and the penalties.
//
// The engine does no I/O: as for gossip, the caller decodes and sends messages.
#ifndef SHOAL_DHT_SYNC_SYNC_H
#define SHOAL_DHT_SYNC_SYNC_H

#include <stddef.h>
#include <stdint.h>
#include "dht/gossip/chain.h"
#include "dht/gossip/peer_message.h"
#include "dht/transport/transport.h"
#include "node/base/time.h"

#define SYNC_PEERS_MAX         96
#define SYNC_TIPS_COMPARED     3      // number of tips to compare before a chain is fetched
#define SYNC_COMPARE_MS        3000   // after this time, fewer are enough
#define SYNC_UNPROVEN_MS       60000  // unproven claims can delay mining for this long
#define SYNC_BEHIND_LINKS      20     // a chain that leads by more links of work is "far ahead"
#define SYNC_STALLED_MS        600000 // a proven chain that stalls this long may be ignored
#define SYNC_BATCH_LINKS       32
#define SYNC_BATCHES_PEER_MAX  10          // requests for bodies, and for shares, to one peer
#define SYNC_AHEAD_BYTES_MAX   (32u << 20) // downloaded data that waits for earlier batches
#define SYNC_TIMEOUT_MS        10000       // minimum for a request; longer for a slow connection
#define SYNC_LACK_RETRY_MS     1000   // first delay after a failed request for a missing object
#define SYNC_LACK_RETRY_MAX_MS 600000 // the delay doubles up to this

struct sync;

enum sync_phase {
    SYNC_ALONE,     // no peer
    SYNC_COMPARING, // waiting for the tips of peers
    SYNC_PROVING,   // fetching headers and skeletons of a better chain
    SYNC_FETCHING,  // fetching shares and bodies of a proven chain
    SYNC_DONE,      // synced: no proven tip is better
};
const char *sync_phase_text(enum sync_phase phase);

// Called from inside the functions below. Handlers may only queue bytes and record events.
struct sync_events {
    void *context;
    // False if the peer's queue is full or it is gone; then nothing is sent.
    bool (*send)(void *context, uint32_t peer, enum transport_lane lane,
                 enum peer_message_type type, struct shared_bytes *bytes);
    void (*fault)(void *context, uint32_t peer, enum peer_fault fault, struct now now);
    void (*phase_changed)(void *context, enum sync_phase phase, struct now now);
    // Writes the numbers of the peers that have a vote, and returns how many. nullptr: all have
    // one.
    size_t (*voters)(void *context, uint32_t peers[SYNC_PEERS_MAX], struct now now);
};

struct sync_config {
    const struct network_chain *chain; // borrowed, must outlive the engine
    struct sync_events events;
};

struct sync *sync_new(const struct sync_config *config);
void sync_free(struct sync *sync);

// A connection is open. Its number is never 0 and never reused. False if there are SYNC_PEERS_MAX.
bool sync_peer_opened(struct sync *sync, uint32_t number, struct now now);
// Marks a peer that this node has dialled. Attackers are rare among these, so their claims are
// checked first.
void sync_peer_set_outbound(struct sync *sync, uint32_t number);
void sync_peer_closed(struct sync *sync, uint32_t number, struct now now);
// Accepts HELLO (again after each change of the peer's tip), LINKS, HEADERS, BODIES, SHARES and
// LOOSE. The message comes from peer_message_decode, which has checked the number and size of its
// items.
void sync_receive(struct sync *sync, uint32_t number, const struct peer_message *message,
                  struct now now);
// Our tip changed, or new objects are waiting: looks for work at the next tick.
void sync_poke(struct sync *sync, struct now now);
// Does nothing before sync_next_deadline.
void sync_tick(struct sync *sync, struct now now);
struct mono_time sync_next_deadline(const struct sync *sync);

// Whether objects that become valid now were fetched by a node that has just joined, or is far
// behind. They are not relayed, as the other nodes have them.
bool sync_is_catching_up(const struct sync *sync);
// True while a proven chain stops minting (docs/protocol/protocol.md, section 9, Synced). Gossip is
// quiet meanwhile.
bool sync_is_far_behind(const struct sync *sync);

struct sync_stats {
    enum sync_phase phase;
    uint32_t target_height; // of the chain being proven or fetched; 0: none
    uint32_t proven_height;
    uint32_t fetched_height;
    bool is_behind;         // the node is catching up, or most peers have a proven better chain
    uint32_t done_permille; // progress of catching up
    int64_t remaining_ms;   // estimate; -1: not known
    uint64_t links_fetched;
    uint64_t shares_fetched;
    uint64_t bytes_fetched;
    uint64_t requests;
    uint64_t time_outs;
    size_t lacking; // missing objects being requested
    size_t memory;
};
void sync_stats(const struct sync *sync, struct sync_stats *stats);

#endif
