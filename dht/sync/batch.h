// The batches of a fetch, and the functions that work on them. Only dht/sync/ includes it.
#ifndef SHOAL_DHT_SYNC_BATCH_H
#define SHOAL_DHT_SYNC_BATCH_H

#include "dht/sync/state.h"

#define BATCH_SHARES_MAX 4096       // fetched by several requests, one after another
#define BATCH_BYTES_MAX  (9u << 20) // one link with the maximum of grains, and more bodies
#define AVOID_FAILED_MS  600000     // how long to avoid a peer whose data was unusable
#define FAILURES_MAX     12         // restarts of a batch: more than there are outbound peers

// Received bytes of a share or of a link's body.
struct item {
    struct hash256 id; // first, for sorted_compare_hashes
    uint32_t offset;   // offset in the batch's bytes
    uint32_t size;     // 0: not received
    uint32_t peer;     // the sender
};

// A body that did not lead to a valid link. Once the link is valid, a comparison shows whether it
// was false.
struct suspect {
    uint32_t peer;
    struct hash256 link;
    struct hash256 hash; // of the body
};

// A batch goes through these stages in order. A restart takes it back to the first one.
enum batch_stage {
    BATCH_WANTS_BODIES,
    BATCH_WANTS_SHARES,      // the links, and the grains that their bodies name
    BATCH_WANTS_SIDE_BODIES, // bodies of the side links on which its grains are anchored
    BATCH_RECEIVED,
    BATCH_ADDING, // its shares are being hashed, and added once it is the first batch
    BATCH_ADDED,  // it waits for its links to become valid
};

// Consecutive links with their grains.
struct batch {
    uint64_t serial;
    enum batch_stage stage;

    uint32_t heights[SYNC_BATCH_LINKS];
    struct item bodies[SYNC_BATCH_LINKS]; // their ids are those of the links
    size_t links_count;
    size_t links_now;   // the first links, with up to BATCH_SHARES_MAX shares; others follow later
    struct item *items; // shares, sorted by id
    size_t items_count;
    size_t missing_count;
    struct item *side_bodies;
    size_t side_bodies_count;
    struct buffer bytes;

    unsigned requests; // number of open requests
    struct peer_set requested;
    struct mono_time requested_at;
    struct peer_set tried;         // peers that did not have everything
    struct peer_set late;          // peers whose request timed out; they are asked last
    struct peer_set failed;        // peers that sent unusable data; they are not asked again
    struct peer_set ended_invalid; // `failed` peers whose data was added and left a link invalid
    struct peer_set suspected; // peers whose body may be false; not asked for bodies in this round
    unsigned time_outs;        // repeated time-outs of peers that are already in `late`
    unsigned failures;
    struct suspect suspects[FAILURES_MAX];
    size_t suspects_count;
    unsigned rounds; // rounds in which no peer was left to ask
    struct mono_time round_at;

    uint64_t hashes; // result of hash_ahead, to pass to is_ready
    size_t link;     // index of the next link to add to the share-chain
    size_t grain;    // index of the next grain of that link
    size_t pending;  // in BATCH_ADDED, the first link that is not valid yet
    struct mono_time pending_since;
};

static inline bool sync_batch_is_received(const struct batch *batch)
{
    return batch->stage >= BATCH_RECEIVED;
}

// How many objects beside the proven chain may be requested at once.
static inline size_t sync_side_count(const struct fetching *fetching, enum missing_kind kind)
{
    int64_t size = kind == MISSING_BODY ? 4096 : 1024;
    int64_t count = (fetching->side_bytes_left + size - 1) / size;
    return count < 0 ? 0 : count < PEER_GET_IDS_MAX ? (size_t)count : PEER_GET_IDS_MAX;
}

// batch.c.
struct batch *sync_batch_new(uint64_t serial);
void sync_batch_free(struct batch *batch);
size_t sync_batch_memory(const struct batch *batch);
// Ids of missing objects, at most PEER_GET_IDS_MAX.
size_t sync_batch_missing(const struct batch *batch, struct hash256 *ids);
// False if the message contains unrequested or malformed bodies. *added is the number of new ones.
bool sync_batch_add_bodies(struct batch *batch, const struct peer_message *message, uint32_t peer,
                           size_t *added);
bool sync_batch_add_shares(struct batch *batch, const struct peer_message *message, uint32_t peer,
                           size_t *added);
// All bodies are present: lists the missing shares.
void sync_batch_list_shares(struct batch *batch, const struct fetching *fetching);
// All shares are present: lists the bodies of their anchors that are beside the proven chain.
void sync_batch_list_side_bodies(struct batch *batch, const struct fetching *fetching);
// nullptr if the batch does not need this share.
struct item *sync_batch_find_share(const struct batch *batch, const struct hash256 *id);
bool sync_batch_has_share_of(const struct batch *batch, uint32_t peer);
// Returns the number of ids in the body of a link.
size_t sync_batch_grains(const struct batch *batch, size_t link, const uint8_t **ids);
// Remembers the body of a link as suspect.
void sync_batch_suspect(struct batch *batch, size_t link);
// Whether the link is valid now, with another body.
bool sync_suspect_is_false(const struct suspect *suspect, const struct network_chain *chain);
// The first link whose body refers to a missing share; false if there is none.
bool sync_batch_find_missing(const struct batch *batch, size_t *link);
// Drops all received data and removes links that have become valid.
void sync_batch_reset(struct batch *batch, const struct network_chain *chain);

// fetch.c.
//
// The peer's data did not lead to a valid link: fetches the whole batch again from other peers. The
// batch may be gone afterwards.
void sync_fetch_batch_failed(struct sync *sync, struct batch *batch, uint32_t number,
                             struct now now);
// Like sync_fetch_batch_failed, but the peer may only be slow, so it can be asked again last.
void sync_fetch_batch_late(struct sync *sync, struct batch *batch, uint32_t number, struct now now);
// The links of the first batch have become valid.
void sync_fetch_batch_done(struct sync *sync, struct now now);

// choice.c.
//
// The peer to ask for a batch now, or nullptr. *is_known: some peer may still have the missing
// data.
struct sync_peer *sync_choice_peer(struct sync *sync, const struct batch *batch, struct now now,
                                   bool *is_known);
// Whether a peer that may have the next links can be asked for their bodies.
bool sync_choice_has_free_peer(struct sync *sync, struct now now);
// Whether a peer other than `except` may have what the batch lacks, and has not timed out.
bool sync_choice_has_source(const struct sync *sync, const struct batch *batch, uint32_t except);
void sync_choice_avoid(struct sync_peer *peer, int64_t ms, struct now now);
// Whether the peer is asked after the others, because it is silent or was marked by
// sync_choice_avoid.
bool sync_choice_is_avoided(const struct sync_peer *peer, struct now now);
// Whether the peer may serve the links of these heights, by its HELLO.
bool sync_choice_serves(const struct sync_peer *peer, uint32_t first, uint32_t last);

// Whether one peer supplies the batches at the moment.
bool sync_supply_is_single(const struct sync *sync);
// Replaces a supplier that has disconnected, has timed out or is slow.
void sync_supply_step(struct sync *sync, struct now now);
void sync_supply_batch_done(struct sync *sync, const struct batch *batch);
// The fetch has ended: the chain is valid, or a coinbase has contradicted it.
void sync_supply_end(struct sync *sync, bool is_contradicted);

#endif
