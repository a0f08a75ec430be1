// Internals of sync, for sync*.c only.
//
//   sync_lead.c     compares claims and proofs with the own chain
//   sync_claim.c    chooses the claim to prove next
//   sync_prove.c    fetches the skeletons of one claim
//   sync_fetch.c    divides a proven chain into batches, and handles their failures
//   sync_choice.c   chooses the peer for a batch
//   sync_supply.c   chooses the single supplier after a contradiction
//   sync_batch.c    the data of one batch
//   sync_feed.c     adds the first batch to the share-chain
//   sync_lack.c     requests what waiting objects refer to
//   sync_loose.c    fetches shares that no link has credited yet
//   sync_request.c  sends requests, and times them out
//
// Only proof costs a peer points. A peer that is late, lacks something, or sends a share that does
// not fit what this node took on trust, is merely asked after the others.
//
// A peer keeps its slot while it is connected, so sets of peers are bit sets. All loops run by
// slot, height or id, so the same events give the same actions.
#ifndef SHOAL_DHT_SYNC_SYNC_STATE_H
#define SHOAL_DHT_SYNC_SYNC_STATE_H

#include "dht/gossip/peer_set.h"
#include "dht/sync/sync.h"
#include "node/base/ring.h"
#include "node/base/token_bucket.h"

#define REQUESTS_PEER_MAX 28 // for batches, a proof and missing objects; a peer queues 32
#define BATCHES_MAX       64 // started, not yet added to the share-chain
#define LACKS_MAX         CHAIN_LACKING_MAX // per kind
#define REFUSED_MAX       16                // tips ignored for a while
#define BATCH_SHARES_MAX  4096              // fetched by several requests, one after another
#define BATCH_BYTES_MAX   (9u << 20)        // one link with the maximum of grains, and more bodies
#define FULL_MS           250               // delay before retrying a full queue
#define SHUNNED_FAILED_MS 600000            // a peer whose data could not be used
#define READY_MS          4                 // between two looks at hashes and disk

enum purpose {
    FOR_PROOF_LINKS,
    FOR_PROOF_HEADERS,
    FOR_BATCH_BODIES,
    FOR_BATCH_SHARES,
    FOR_LACKING_SHARES, // in the order of enum missing_kind
    FOR_LACKING_BODIES,
    FOR_LACKING_HEADERS,
    FOR_LOOSE_IDS,
    FOR_LOOSE_BODIES,
    FOR_LOOSE_SHARES,
};

struct sync_request {
    uint32_t number; // 0: none
    enum purpose purpose;
    uint64_t batch; // serial number of the batch; 0: the request is for none
    size_t ids_count;
    struct mono_time sent;
    struct mono_time deadline;
};

struct request_spec {
    enum purpose purpose;
    const struct hash256 *ids; // or the locator
    size_t ids_count;
    struct hash256 wanted; // for headers
    uint64_t batch;
    size_t bytes_expected;
};

struct sync_peer {
    uint32_t number; // 0: free slot
    bool has_claim;
    bool is_chosen;  // outbound
    bool is_checked; // one of its claims was reached, proven or disproved
    struct chain_tip claim;
    bool claims_more;              // than the own chain has
    bool claims_far_more;          // by more than SYNC_BEHIND_LINKS links
    unsigned doubts;               // fetches that failed while it was their prover or supplier
    bool is_supplier;              // it has sent shares that were taken on trust
    struct mono_time better_since; // since when it claims a better tip that was not checked
    struct mono_time retry_at;     // its claims are not checked before
    int64_t retry_ms;
    struct u256 false_work; // a claim that it did not prove, and must retract by retry_at; 0: none
    unsigned moves;         // how often its chain changed during a proof
    struct mono_time full_until;    // its queue was full; retry at this time
    struct mono_time answered_at;   // last answer
    struct mono_time silent_until;  // after a time-out: until then, others are asked first
    struct mono_time shunned_until; // the same after a failed or overtaken answer
    unsigned late;                  // timed-out requests whose answers may still arrive
    unsigned owed;                  // those of them that may still be in its queue
    struct token_bucket lack_requests;
    bool has_dropped_lacks;   // its open requests name objects that are no longer listed
    bool is_apart;            // its last claim was a lighter chain that this node does not have
    uint32_t bytes_ms;        // measured rate in bytes per ms; 0: not known
    bool was_asked_for_loose; // it has been asked for its uncredited shares
    size_t requests_count;    // in use; usually 0
    struct sync_request requests[REQUESTS_PEER_MAX];
};

struct proving {
    uint32_t peer;          // 0: none is asked; a proof may wait for the next one
    struct chain_tip claim; // when the proof began
    struct chain_proof *proof;
    struct chain_proof_state state;
    struct hash256 from;
    uint32_t links; // proven so far
    uint32_t first_height;
    uint32_t received; // skeletons and headers
    uint32_t known;    // links up to the last one that this node has
    uint32_t charged;  // to the budget for proofs that show no better chain
    bool is_inherited; // from an earlier peer, and this one has not continued it yet
    bool is_better;    // than the own chain, so far
    bool is_far_ahead; // by more than SYNC_BEHIND_LINKS links of work
    uint32_t request;  // request in progress; 0: none could be sent
    unsigned answers;
    unsigned short_answers;
    unsigned header_rounds;
    bool lacks_header;
    bool has_best_headers;      // all headers of its best chain were received
    struct hash256 best_header; // our best header at the time of the request
    struct buffer rest;         // skeletons that wait for a header, or until the chain is ready
    struct buffer headers;      // that wait until the chain is ready
    bool is_finished;           // the proof, but the disk was too slow to accept it
    bool is_waiting;            // for is_ready with:
    uint64_t hashes;
    struct mono_time waits_since;
    bool is_rest_short; // their answer had fewer than requested
    struct mono_time started;
};

struct refused_tip {
    struct hash256 id;
    struct mono_time until;
};

// Received bytes of a share or of a link's body.
struct item {
    struct hash256 id;
    uint32_t offset; // offset in the batch's bytes
    uint32_t size;   // 0: not received
    uint32_t peer;   // the sender
};

// A body that did not lead to a valid link. Once the link is valid, a comparison shows whether it
// was false.
struct suspect {
    uint32_t peer;
    struct hash256 link;
    struct hash256 hash; // of the body
};

#define FAILURES_MAX 12 // of a batch: more than there are outbound peers

enum batch_stage {
    BATCH_WANTS_BODIES,
    BATCH_WANTS_SHARES,
    BATCH_WANTS_SIDE_BODIES, // of links beside the proven chain on which its grains are anchored
    BATCH_IS_HERE
};

// Consecutive links with their grains.
struct batch {
    uint64_t serial;
    enum batch_stage stage;
    uint32_t heights[SYNC_BATCH_LINKS];
    struct item bodies[SYNC_BATCH_LINKS]; // their ids are those of the links
    size_t links_count;
    size_t links_now; // the first ones, with up to BATCH_SHARES_MAX shares; the others follow later
    struct item *items; // shares, sorted by id
    size_t items_count;
    size_t missing_count;
    struct item *side_bodies;
    size_t side_bodies_count;
    struct buffer bytes;
    unsigned requests; // in progress
    struct peer_set requested;
    struct mono_time requested_at;
    struct peer_set tried;     // peers that did not have everything
    struct peer_set late;      // peers whose request timed out; they are asked last
    unsigned time_outs;        // of peers that were late before
    struct peer_set failed;    // peers that sent data that cannot be used
    struct peer_set doubted;   // peers whose body may be false; not asked for bodies in this round
    struct peer_set witnesses; // peers whose data did not lead to a valid link
    unsigned failures;
    struct suspect suspects[FAILURES_MAX];
    size_t suspects_count;
    unsigned rounds; // rounds in which no peer was left to ask
    struct mono_time round_at;
    bool is_hashing; // its headers were given to hash_ahead, up to:
    uint64_t hashes;
    size_t link;  // the next one to add to the share-chain
    size_t grain; // its next grain
    bool is_fed;
    size_t pending; // then, the first link that is not valid yet
    struct mono_time pending_since;
};

struct fetching {
    struct chain_proof *proof; // NULL: nothing is being fetched
    struct chain_tip tip;
    const struct network_chain *chain; // that takes the links
    uint32_t bodies_only_to;
    uint32_t first_height;
    bool is_waiting;              // until the chain is ready
    bool wants_check;             // of the first batch, because a missing object has arrived
    bool has_failed;              // a peer has sent data that could not be used
    bool is_confirmed;            // as in struct network_chain
    struct mono_time progress_at; // when requested data last arrived
    int64_t side_bytes_left;      // for objects that no body of the proven chain names
    uint32_t peer;                // the peer that proved it
    struct peer_set strangers;    // peers that had none of the bodies of a batch
    uint32_t next_height;         // first height without a batch
    uint32_t fetched_height;
    bool is_far_ahead;                  // only such a chain prolongs a stop of minting
    struct batch *batches[BATCHES_MAX]; // by height
    size_t count;
    uint32_t share_size; // average sizes
    uint32_t body_size;
};

// How many objects beside the proven chain may be requested at once.
static inline size_t sync_side_count(const struct fetching *fetching, enum missing_kind kind)
{
    int64_t size = kind == MISSING_BODY ? 4096 : 1024;
    int64_t count = (fetching->side_bytes_left + size - 1) / size;
    return count < 0 ? 0 : count < PEER_GET_IDS_MAX ? (size_t)count : PEER_GET_IDS_MAX;
}

// After a contradiction, one peer at a time supplies the shares that are taken on trust. Another
// contradiction then shows which peer altered them.
struct supply {
    bool is_single;
    uint32_t peer; // 0: none is chosen
    struct mono_time since;
    uint32_t links; // fetched since then
    double link_ms; // the time that one peer may take for a link; 0: not known
};

// A proven chain that is far ahead. It stays between attempts to fetch it.
struct lead {
    bool is_proven;
    struct u256 work; // counted at:
    uint32_t blocks;
    struct mono_time progress_at; // when it was first proven, or last got a link
    bool has_majority;            // most voters claim a chain that is far ahead
    bool stops_minting;
};

// Of the proof or the fetch in progress.
struct progress {
    struct mono_time started, updated;
    uint32_t done, total; // links
};

struct lack {
    struct hash256 id;
    uint32_t source;
    uint32_t requested; // the peer that was asked; 0: none at the moment
    bool is_listed;     // the share-chain listed it as missing at the last query
    struct mono_time retry_at;
    int64_t retry_ms;
    unsigned attempts;
    unsigned refusals; // answers that did not have it
};

struct lack_list {
    size_t count;
    struct lack lacks[LACKS_MAX]; // sorted by id
};

// What gossip has left waiting, or what the first batch lacks.
struct lack_set {
    uint64_t batch; // its serial number; 0 for gossip
    struct lack_list lists[MISSING_KINDS];
};

struct loose {
    uint32_t peer;       // the peer being asked; 0: none
    uint32_t request;    // its open request; 0: none
    struct hash256 *ids; // shares that it has and we lack
    size_t count;
    size_t next;        // index of the first one not requested before
    size_t requested;   // number of those requested now
    bool has_bodies;    // of those
    unsigned fruitless; // answers without a share that was kept
    struct mono_time next_at;
};

// Frequently used fields come first, as the simulator runs thousands of nodes.
struct sync {
    const struct network_chain *chain;
    struct mono_time deadline;
    enum sync_phase phase;
    bool is_catching_up; // what becomes valid now is known to the other nodes
    bool is_compared;
    bool was_done;        // since the first peer connected
    bool lacks_are_stale; // query the share-chain in a later step
    struct fetching fetching;
    struct supply supply;
    struct lead lead;
    struct progress progress;
    struct chain_tip own;
    const struct env *env;
    struct sync_events events;
    size_t slots_used; // slots from here on were never used
    size_t peers_count;
    struct mono_time compare_until;
    struct mono_time doubt_until; // then unproven claims no longer count; MONO_NEVER: not started
    struct proving proving;
    // Skeletons of proofs that show no better chain: of inbound, and of outbound peers.
    struct futile {
        struct token_bucket skeletons;
        struct mono_time until; // the budget is overdrawn
    } futile[2];
    struct refused_tip refused[REFUSED_MAX];
    struct ring refused_ring;
    struct loose loose;
    size_t loose_slot;               // slot of the next peer to ask
    struct mono_time loose_again_at; // then that peer is asked even if it was before
    struct mono_time done_since;     // when the phase became SYNC_DONE
    struct mono_time lacks_refresh_at;
    uint32_t last_request;
    uint64_t last_batch;
    struct sync_stats stats;
    struct sync_peer peers[SYNC_PEERS_MAX];
    struct lack_set lacks, batch_lacks;
    struct hash256 ids[PEER_GET_IDS_MAX]; // for the request being written
};

// sync.c.
struct sync_peer *sync_find_peer(struct sync *sync, uint32_t number);
unsigned sync_slot(const struct sync *sync, const struct sync_peer *peer);
void sync_blame(struct sync *sync, uint32_t peer, enum peer_fault fault, struct now now);
// Orders peers by how far their word can be trusted: the lower, the better.
unsigned sync_peer_rank(const struct sync_peer *peer);

// sync_lead.c: claims and proofs, compared with the own chain.
//
// Sets claims_more and claims_far_more.
void sync_lead_weigh(const struct sync *sync, struct sync_peer *peer);
// The work of the own chain, and of the proof in progress, counted at this height of the coin. The
// second returns false if the proof is too short to tell.
struct u256 sync_own_work(const struct sync *sync, uint32_t blocks);
bool sync_proven_work(const struct sync *sync, uint32_t blocks, struct u256 *work);
// The proof in progress has grown.
void sync_lead_proven(struct sync *sync, struct now now);
void sync_lead_step(struct sync *sync, struct now now);
struct mono_time sync_lead_deadline(const struct sync *sync, struct now now);
void sync_progress_set(struct sync *sync, uint32_t done, uint32_t total, struct now now);
void sync_progress_stats(const struct sync *sync, struct sync_stats *stats);

// sync_request.c: requests to peers.
//
// False if the peer's queue is full.
bool sync_request_send(struct sync *sync, struct sync_peer *peer, const struct request_spec *spec,
                       struct now now);
size_t sync_request_count(const struct sync_peer *peer, enum purpose first, enum purpose last);
bool sync_request_has_room(const struct sync_peer *peer);
bool sync_request_can(const struct sync_peer *peer, struct now now);
// Whether it recently left a request without any answer.
bool sync_request_is_silent(const struct sync_peer *peer, struct now now);
// Removes the request that an answer belongs to from the peer's list; false if there is none.
bool sync_request_answered(struct sync *sync, struct sync_peer *peer,
                           const struct peer_message *message, struct now now,
                           struct sync_request *taken);
// Removes the next timed-out request from the peer's list.
bool sync_request_next_overdue(struct sync *sync, struct sync_peer *peer, struct now now,
                               struct sync_request *taken);
struct mono_time sync_request_deadline(const struct sync *sync);
// Calls hash_ahead for an item of an answer, and returns its number or `before`.
uint64_t sync_hash_ahead(const struct sync *sync, enum peer_message_type type,
                         const struct bytes_view *item, uint64_t before);
bool sync_is_ready(const struct sync *sync, uint64_t hashes);

// sync_claim.c.
//
// The peer to ask for a proof now; NULL if there is none.
const struct sync_peer *sync_claim_best(const struct sync *sync, struct now now);
// Whether the peer claims more work, and its claim is due.
bool sync_claim_is_candidate(const struct sync *sync, const struct sync_peer *peer, struct now now);
// Whether a peer other than this one is a candidate.
bool sync_claim_has_candidate(const struct sync *sync, uint32_t except, struct now now);
struct mono_time sync_claim_deadline(const struct sync *sync);
void sync_claim_refuse_tip(struct sync *sync, const struct hash256 *id, struct mono_time until);
// The peer's next claim waits, twice as long as the last one.
void sync_claim_delay(struct sync *sync, uint32_t number, struct now now);
// The peer has not shown this work. Call it before sync_claim_delay.
void sync_claim_mark_false(struct sync_peer *peer, const struct u256 *work);
// Sets the prover's claim to what its proof shows, if that is more.
void sync_claim_raise(struct sync *sync);
// Penalises the peers that have not retracted a false claim in time.
void sync_claim_judge(struct sync *sync, struct now now);

// sync_prove.c: proves the best claim.
void sync_prove_step(struct sync *sync, struct now now);
void sync_prove_links(struct sync *sync, const struct peer_message *message, struct now now);
void sync_prove_headers(struct sync *sync, const struct peer_message *message, struct now now);
// The peer did not answer: it has timed out or disconnected. The next peer may continue the proof.
void sync_prove_pause(struct sync *sync, struct now now);
void sync_prove_clear(struct sync *sync);
// Whether the chain being proven has more work than ours, or may have so soon.
bool sync_prove_is_promising(const struct sync *sync);
struct mono_time sync_prove_deadline(const struct sync *sync, struct now now);

// sync_batch.c: one batch, plain data.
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
// NULL if the batch does not need this share.
struct item *sync_batch_find_share(const struct batch *batch, const struct hash256 *id);
bool sync_batch_has_share_of(const struct batch *batch, uint32_t peer);
// Returns the number of ids in the body of a link.
size_t sync_batch_grains(const struct batch *batch, size_t link, const uint8_t **ids);
// Remembers the body of a link as suspect.
void sync_batch_suspect(struct batch *batch, size_t link);
// Whether the link is valid now, with another body.
bool sync_suspect_is_guilty(const struct suspect *suspect, const struct network_chain *chain);
// The first link whose body refers to a missing share; false if there is none.
bool sync_batch_find_missing(const struct batch *batch, size_t *link);
// Drops all received data and removes links that have become valid.
void sync_batch_reset(struct batch *batch, const struct network_chain *chain);

// sync_fetch.c: creates batches and requests their data.
// Follows the proof, or refuses its tip. False if a read is late: try again.
bool sync_fetch_begin(struct sync *sync, struct now now);
// Ends the fetch if its chain needs no more links. Call it before that chain is used.
bool sync_fetch_lacks_links(struct sync *sync, struct now now);
void sync_fetch_step(struct sync *sync, struct now now);
// `message` is NULL if there was no answer in time. The same holds for missing objects and shares.
void sync_fetch_answer(struct sync *sync, struct sync_peer *peer,
                       const struct sync_request *request, const struct peer_message *message,
                       struct now now);
void sync_fetch_forget_peer(struct sync *sync, const struct sync_peer *peer);
void sync_fetch_clear(struct sync *sync);
// The peer's data did not lead to a valid link: fetches the whole batch again from other peers. The
// batch may be gone afterwards.
void sync_fetch_batch_failed(struct sync *sync, struct batch *batch, uint32_t number,
                             struct now now);
// The same, but the peer may be only slow: it is no witness, and is still asked after the others.
void sync_fetch_batch_late(struct sync *sync, struct batch *batch, uint32_t number, struct now now);
// The first batch is complete.
void sync_fetch_batch_done(struct sync *sync, struct now now);
struct mono_time sync_fetch_deadline(const struct sync *sync, struct now now);

// sync_choice.c.
//
// NULL if none can be asked now. *is_known: some peer may still have the missing data.
struct sync_peer *sync_choice_peer(struct sync *sync, const struct batch *batch, struct now now,
                                   bool *is_known);
// Whether a peer that may have the next links can be asked for their bodies.
bool sync_choice_has_free_peer(struct sync *sync, struct now now);
// Whether a peer other than this one may have what the batch lacks, and has not been late.
bool sync_choice_has_prospect(const struct sync *sync, const struct batch *batch, uint32_t except);
// Whether most peers that should have the batch are among its witnesses.
bool sync_choice_is_witnessed(struct sync *sync, const struct batch *batch, struct now now);
// Whether most outbound peers lack the chain being fetched, and wait to prove a heavier one.
bool sync_choice_is_outvoted(const struct sync *sync, struct now now);
void sync_choice_shun(struct sync_peer *peer, int64_t ms, struct now now);
// Whether the peer is asked after the others, because it is silent or shunned.
bool sync_choice_is_avoided(const struct sync_peer *peer, struct now now);
// Whether the peer may serve the links of these heights, by its HELLO.
bool sync_choice_serves(const struct sync_peer *peer, uint32_t first, uint32_t last);

// sync_supply.c.
//
// Whether one peer supplies the batches at the moment.
bool sync_supply_is_single(const struct sync *sync);
// Replaces a supplier that is gone, late or slow.
void sync_supply_step(struct sync *sync, struct now now);
void sync_supply_batch_done(struct sync *sync, const struct batch *batch);
// The fetch has ended: the chain is valid, or a coinbase has contradicted it.
void sync_supply_end(struct sync *sync, bool is_contradicted);

// sync_feed.c: adds the first batch to the share-chain, in small steps.
void sync_feed_step(struct sync *sync, struct now now);
// A batch is being added, so much of what the chain lacks is about to arrive.
bool sync_feed_is_busy(const struct sync *sync);
// Whether an invalid share at this height of the proven chain is the fault of its sender.
bool sync_feed_was_checked(struct sync *sync, uint32_t number, uint32_t height);

// sync_lack.c: missing objects.
void sync_lack_step(struct sync *sync, struct now now);
void sync_lack_answer(struct sync *sync, struct sync_peer *peer, const struct sync_request *request,
                      const struct peer_message *message, struct now now);
// The peer disconnected.
void sync_lack_forget_peer(struct sync *sync, uint32_t peer, struct now now);
// Queries the fetched chain for what this link of the first batch lacks.
void sync_lack_list_link(struct sync *sync, struct link_lack wanted, struct now now);
// Whether the first batch lacked the object at the last query.
bool sync_lack_has(const struct sync *sync, enum missing_kind kind, const struct hash256 *id);
// Of the objects that the first batch lacks, the one with most refusals; NULL if it lacks none.
const struct lack *sync_lack_worst(const struct sync *sync);
bool sync_lack_is_hopeless(const struct sync *sync, const struct lack *lack);
struct mono_time sync_lack_deadline(const struct sync *sync, struct now now);

// sync_loose.c: uncredited shares that gossip has not brought.
void sync_loose_begin(struct sync *sync, struct now now); // we are online again
// A peer has named its tip.
void sync_loose_claim(struct sync *sync, struct sync_peer *peer);
void sync_loose_step(struct sync *sync, struct now now);
void sync_loose_answer(struct sync *sync, const struct sync_request *request,
                       const struct peer_message *message, struct now now);
// The peer disconnected.
void sync_loose_give_up(struct sync *sync, uint32_t peer);
struct mono_time sync_loose_deadline(const struct sync *sync, struct now now);

#endif
