// Internals of gossip, for dht/gossip/ only: gossip.c (peers, received shares), want.c (requests),
// rank.c (choking), announce.c (relaying) and block.c (blocks).
//
// An id is *announced* once a peer has sent the id, or a copy of the share that cannot be validated
// yet. It is *seen* once a valid copy is stored. Its data then moves from one table to the other.
// Each announced id is charged to one peer and forgotten after a while.
#ifndef SHOAL_DHT_GOSSIP_STATE_H
#define SHOAL_DHT_GOSSIP_STATE_H

#include "dht/gossip/gossip.h"
#include "dht/gossip/seen.h"
#include "dht/gossip/peer_set.h"
#include "node/base/collections/map.h"
#include "node/base/collections/ring.h"
#include "node/base/pacing/token_bucket.h"

#define GOSSIP_ANNOUNCED_MS  30000 // lifetime of an announced id
#define GOSSIP_COPIES_MAX    3     // unvalidated copies of an id before requests slow down
#define GOSSIP_DOUBT_MS      3000
#define GOSSIP_LAST_WAIT_MS  50  // wait before asking an unreliable peer
#define GOSSIP_ROUND_TRIP_MS 200 // assumed if not known
#define GOSSIP_SILENT_MS     250 // delay assumed for a peer that sent nothing
#define GOSSIP_FRESH_MAX     16  // relayed ids that wait for a common announcement
#define GOSSIP_BLOCKS_MAX    4   // blocks remembered, of each coin
#define GOSSIP_LATE_MAX      32  // WANTs that may wait for the disk; further ones get no answer

// A request for an id, stored with the peer it was sent to.
struct want {
    struct hash256 id;
    struct mono_time sent;
    struct mono_time deadline;
    bool is_sent;
};

struct gossip_peer {
    uint32_t number;
    uint8_t slot;
    bool we_choke;
    bool is_choking_us;
    bool is_last;           // it left a WANT unanswered, so other peers are preferred
    bool has_round_trip;    // otherwise the round trip is measured by answers to WANT
    uint32_t round_trip_ms; // 0: not known
    struct token_bucket charged;
    // Average delay behind the first copy, in 1/16 ms, over about 7 shares.
    int32_t delay;
    uint32_t samples_count;
    uint32_t opened_sequence;
    // Recent unanswered WANTs: the share sequence numbers at which they failed.
    uint32_t broken_at[GOSSIP_BROKEN_MAX];
    uint32_t broken_count;
    struct mono_time broken_last;
    bool is_ignored; // its announcements are ignored until ignored_until
    struct mono_time ignored_until;
    struct want *wants;
    uint32_t wants_count;
    size_t wants_capacity;
    uint32_t unsent_count;    // entries at the end of `wants` that are not sent yet
    uint32_t announced_count; // ids charged to it
    uint64_t first_deliveries;
    uint64_t duplicates;
    uint64_t wants_broken;
};

// A recent share, for which the delay of each peer's copy is being measured.
struct recent {
    uint32_t sequence; // 0: none, or settled
    struct mono_time first;
    struct peer_set senders;
};

// The id of a relayed share, and the peers to which it has yet to be announced.
struct fresh {
    struct hash256 id;
    struct peer_set to;
};

// A peer's WANT whose answer waits for the disk.
struct late_want {
    struct hash256 id;
    uint32_t peer;
    unsigned slot;
};

struct gossip_block;

// Frequently used fields come first, as the simulator runs thousands of nodes.
struct gossip {
    struct mono_time deadline; // nothing is due before this time
    const struct network_chain *chain;
    struct gossip_seen *seen;
    struct map *announced;       // id -> struct announced of want.c
    struct gossip_seen *ignored; // ids of ignored copies; `has` are their senders
    bool is_quiet;
    bool has_unsent_wants;
    unsigned steps;        // sent with own shares; also the maximum accepted from others
    unsigned young_credit; // grows with each share, and is spent on young ones
    uint32_t sequence;     // of the latest share that a peer delivered first
    uint32_t ranked_sequence;
    size_t peers_count;
    size_t fresh_count;
    uint32_t numbers[PEER_SET_SLOTS]; // peer numbers by slot; 0: free
    struct gossip_peer *slots[PEER_SET_SLOTS];
    unsigned slots_used; // slots from here on were never used
    struct gossip_events events;
    struct gossip_stats stats;
    struct fresh fresh[GOSSIP_FRESH_MAX];
    struct recent recents[GOSSIP_RANK_SHARES];
    const struct env *env;
    struct peer_set dirty; // free slots that `seen` and `ignored` still refer to
    // By coin: auxiliary blocks are more frequent, and must not displace those of the own chain.
    struct block_list {
        struct gossip_block *entries[GOSSIP_BLOCKS_MAX]; // nullptr: not used yet
        struct ring ring;
    } blocks[COINS_COUNT];
    size_t late_count;
    struct late_want late[GOSSIP_LATE_MAX];
};

// gossip.c.

void gossip_fault(struct gossip *gossip, struct gossip_peer *peer, enum peer_fault fault,
                  struct now now);
// Charges the peer's rate limit for a message. False if it is exceeded.
bool gossip_charge(struct gossip_peer *peer, enum peer_message_type type, size_t size,
                   struct now now);
bool gossip_send(struct gossip *gossip, const struct gossip_peer *peer, enum transport_lane lane,
                 const struct peer_message *message);
void gossip_due(struct gossip *gossip, struct mono_time when);

// want.c.

void gossip_want_announced(struct gossip *gossip, struct gossip_peer *peer,
                           const struct bytes_view *ids, struct now now);
// A copy arrived from the peer. Returns whether it had been requested there.
bool gossip_want_answered(struct gossip_peer *peer, const struct hash256 *id, struct now now);
// A valid copy is stored: removes the id and adds the peers that have it to *has. False if the id
// was not announced.
bool gossip_want_arrived(struct gossip *gossip, const struct hash256 *id, struct peer_set *has);
// The peer's copy is invalid, so treat it as not having the share and ask others.
void gossip_want_refused(struct gossip *gossip, const struct gossip_peer *peer,
                         const struct hash256 *id, struct now now);
// The peer's copy waits in the chain for a missing object. An unknown id is added.
void gossip_want_unchecked(struct gossip *gossip, struct gossip_peer *peer,
                           const struct hash256 *id, struct now now);
// The chain has ignored the peer's copy. That copy may be altered, so the id is requested from
// others, until GOSSIP_COPIES_MAX peers have sent such a copy.
void gossip_want_ignored(struct gossip *gossip, const struct gossip_peer *peer,
                         const struct hash256 *id, struct now now);
void gossip_want_peer_closed(struct gossip *gossip, struct gossip_peer *peer, struct now now);
// Sends the planned requests.
void gossip_want_flush(struct gossip *gossip, struct now now);
void gossip_want_tick(struct gossip *gossip, struct now now);
void gossip_want_forget_all(struct gossip *gossip);
size_t gossip_want_memory(const struct gossip *gossip);

// rank.c.

void gossip_rank_opened(struct gossip *gossip, struct gossip_peer *peer);
void gossip_rank_closed(struct gossip *gossip, const struct gossip_peer *peer);
// The first valid copy of a share from peers. `deliverer` sent it; nullptr if it waited here until
// it became valid. `senders` are the peers that sent or announced it before.
void gossip_rank_first(struct gossip *gossip, struct gossip_peer *deliverer,
                       struct seen_entry *entry, const struct peer_set *senders, struct now now);
// The peer sent or announced a share that is already stored.
void gossip_rank_sent(struct gossip *gossip, struct gossip_peer *peer,
                      const struct seen_entry *entry, bool is_copy, struct now now);
uint32_t gossip_rank_delay_ms(const struct gossip_peer *peer);

// announce.c.

void gossip_announce_requested(struct gossip *gossip, const struct gossip_peer *peer,
                               const struct bytes_view *ids);
void gossip_announce_flush(struct gossip *gossip, struct now now);

// block.c.

// As gossip_awaits_block.
enum found gossip_block_is_awaited(struct gossip *gossip, const struct gossip_peer *peer,
                                   const struct hash256 *id, enum coin coin);
// Takes a BLOCK or AUX_BLOCK whose share is valid. False if the block is a fault of the peer.
bool gossip_block_receive(struct gossip *gossip, const struct gossip_peer *peer,
                          const struct peer_message *message, const struct hash256 *id,
                          struct now now);
void gossip_block_flush(struct gossip *gossip, struct now now);
void gossip_block_peer_closed(struct gossip *gossip, const struct gossip_peer *peer);
void gossip_block_free_all(struct gossip *gossip);
size_t gossip_block_memory(const struct gossip *gossip);

#endif
