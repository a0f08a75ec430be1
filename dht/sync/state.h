// The state that all files of sync share, and the functions that they call in each other. Only
// dht/sync/ includes it. sync.c explains how the parts work together.
//
// A peer keeps its slot while it is connected, so sets of peers are bit sets.
#ifndef SHOAL_DHT_SYNC_STATE_H
#define SHOAL_DHT_SYNC_STATE_H

#include "dht/gossip/peer_set.h"
#include "dht/sync/sync.h"
#include "node/base/collections/ring.h"
#include "node/base/pacing/token_bucket.h"

#define REQUESTS_PEER_MAX 28 // for batches, a proof and missing objects; a peer queues 32
#define BATCHES_MAX       64 // batches started but not yet added to the share-chain
#define LACKS_MAX         CHAIN_LACKING_MAX // per kind
#define REFUSED_MAX       16                // tips ignored for a while
#define FULL_RETRY_MS     250               // delay before retrying a full queue
#define READY_POLL_MS     4                 // interval of is_ready calls while work waits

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
    uint64_t batch; // serial number of the batch; 0: not for a batch
    size_t ids_count;
    struct mono_time sent;
    struct mono_time deadline;
};

struct request_spec {
    enum purpose purpose;
    const struct hash256 *ids; // the requested ids, or a locator
    size_t ids_count;
    struct hash256 wanted; // for headers
    uint64_t batch;
    size_t bytes_expected;
};

struct sync_peer {
    uint32_t number; // 0: a free slot, which has no claim and no request
    bool is_outbound;

    bool has_claim;
    bool is_checked; // one of its claims was proven, disproved, or no better than the own chain
    struct chain_tip claim;
    bool claims_more;              // it claims more work than the own chain has
    bool claims_far_more;          // it claims a lead of more than SYNC_BEHIND_LINKS links
    struct mono_time better_since; // since when its better claim waits for a proof
    struct mono_time retry_at;     // its claims are not proven before this time
    int64_t retry_ms;
    struct u256 false_work; // a claim that it did not prove, and must retract by retry_at; 0: none
    unsigned chain_changes; // changes of its chain during proofs, since the last complete proof

    unsigned failed_fetches;        // fetches that failed with this peer as prover or supplier
    bool is_supplier;               // it has sent shares that were taken on trust
    struct mono_time avoided_until; // it sent unusable data or was slow, so others are asked first

    struct token_bucket lack_requests;
    bool has_dropped_lacks;   // its open requests name objects that are no longer listed
    bool is_on_lighter_chain; // its last claim is no better, and has a tip that this node lacks
    bool was_asked_for_loose;

    struct mono_time full_until;   // its queue was full; retry at this time
    struct mono_time answered_at;  // INT64_MIN: never
    struct mono_time silent_until; // it has let a request time out, so others are asked first
    unsigned late;                 // timed-out requests whose answers may still arrive
    unsigned late_queued;          // timed-out requests that may still be in its queue
    uint32_t bytes_ms;             // measured rate in bytes per ms; 0: not known
    size_t requests_count;
    struct sync_request requests[REQUESTS_PEER_MAX];
};

// prove.c lists the transitions.
enum proof_step {
    PROOF_NONE,
    PROOF_PAUSED,  // the links proven so far are kept for the next peer
    PROOF_RESUMES, // the next peer is asked to continue the paused proof
    PROOF_WANTS_LINKS,
    PROOF_WANTS_HEADERS, // `remainder` needs state.header
    PROOF_HOLDS_LINKS,   // `remainder` waits for hashes or the disk
    PROOF_HOLDS_HEADERS, // `headers` waits for hashes or the disk
    PROOF_HOLDS_RESULT,  // the complete proof waits for hashes or the disk
};

struct proving {
    enum proof_step step;

    // The proven part of the chain. It survives a pause.
    struct chain_proof *proof;
    struct chain_proof_state state;
    struct hash256 from; // the link after which the proof begins
    uint32_t links;
    uint32_t first_height;
    uint32_t received; // number of skeletons and headers received
    uint32_t known;    // links up to the last one that this node has
    uint32_t charged;  // skeletons charged to the proof budget so far
    bool is_better;    // the proven part is better than the own chain

    // The exchange with the present peer.
    uint32_t peer;
    struct chain_tip claim; // the peer's claim when the exchange began
    struct mono_time started;
    bool is_far_ahead; // the proof leads by more than SYNC_BEHIND_LINKS links of work
    uint32_t request;  // number of the open request; 0: none
    unsigned answers;
    unsigned short_answers;
    unsigned header_rounds;
    bool has_best_headers;      // all headers of the peer's best chain were received
    struct hash256 best_header; // the own best header when headers were last requested
    struct buffer remainder;    // skeletons that are not checked yet
    bool is_remainder_short;    // the answer in `remainder` had fewer skeletons than requested
    struct buffer headers;
    uint64_t hashes; // result of hash_ahead, to pass to is_ready
    struct mono_time held_since;
};

// Limits the skeletons and headers of proofs that show no better chain.
struct proof_budget {
    struct token_bucket skeletons;
    struct mono_time until; // it is overdrawn until this time
};

struct refused_tip {
    struct hash256 id;
    struct mono_time until;
};

struct fetching {
    struct chain_proof *proof; // nullptr: nothing is being fetched
    struct chain_tip tip;
    uint32_t peer;                     // the peer that proved it
    bool is_far_ahead;                 // only a chain that is far ahead keeps minting stopped
    const struct network_chain *chain; // takes the links: the own chain, or the other chain
    uint32_t bodies_only_to;           // links up to this height need no grains
    uint32_t first_height;
    uint32_t next_height; // first height without a batch
    uint32_t fetched_height;
    struct batch *batches[BATCHES_MAX]; // by height
    size_t count;
    bool is_waiting;               // the first batch waits for hashes, the disk or the daemon
    bool wants_check;              // an object has arrived, so the first batch may be valid now
    bool has_failed;               // a batch had to start again
    bool is_confirmed;             // the shares are no longer taken on trust
    struct mono_time progress_at;  // when requested data last arrived
    int64_t side_bytes_left;       // budget for objects that no body of the proven chain lists
    struct peer_set without_chain; // peers that had none of the bodies of a batch
    uint32_t share_size;           // average sizes, to predict those of answers
    uint32_t body_size;
};

// After a coinbase has contradicted the fetched shares, one peer at a time supplies the shares that
// are taken on trust. Another contradiction then shows which peer altered them.
struct supply {
    bool is_single;
    uint32_t peer; // 0: none is chosen
    struct mono_time since;
    uint32_t links; // links fetched from this peer after `since`
    double link_ms; // the time that one peer may take for a link; 0: not known
};

// A proven chain that is far ahead. It is remembered between attempts to fetch it.
struct lead {
    bool is_proven;
    struct hash256 tip;
    struct u256 work;
    uint32_t level;               // the coin level at which the work is counted
    struct mono_time progress_at; // when it was first proven, or last got a link
    bool has_majority;            // most voters claim a chain that is far ahead
    bool stops_minting;
    struct mono_time wait_until, next_wait_at; // of sync_lead_wait_for_suppliers
};

// The progress of the present proof or fetch.
struct progress {
    struct mono_time started, updated;
    uint32_t done, total; // links
};

// An object that the share-chain needs and does not have.
struct lack {
    struct hash256 id;  // first, for sorted_compare_hashes
    uint32_t source;    // the peer that sent the object that waits for it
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

// The missing objects that shares from gossip wait for, or those that the first batch needs.
struct lack_set {
    uint64_t batch; // serial number of the batch; 0 for gossip
    struct lack_list lists[MISSING_KINDS];
};

// One peer's turn to send its loose shares.
struct loose {
    uint32_t peer;       // the peer being asked; 0: none
    uint32_t request;    // its open request; 0: none
    struct hash256 *ids; // shares that it has and we lack
    size_t count;
    size_t next;              // index of the first one not requested before
    size_t requested;         // number of those requested now
    bool has_bodies;          // their bodies have arrived, so the shares are next
    unsigned useless_answers; // answers without a valid share
    struct mono_time next_at;
};

// Frequently used fields come first, as the simulator runs thousands of nodes.
struct sync {
    const struct network_chain *chain;
    struct mono_time deadline;
    enum sync_phase phase;
    bool is_catching_up;  // what becomes valid now is known to the other nodes
    bool is_compared;     // enough claims have arrived to choose among them
    bool was_done;        // SYNC_DONE was reached since the first peer connected
    bool lacks_are_stale; // query the share-chain in a later step
    struct fetching fetching;
    struct supply supply;
    struct lead lead;
    struct progress progress;
    struct chain_tip own;
    struct sync_events events;
    size_t slots_used; // slots from here on were never used
    size_t peers_count;
    struct mono_time compare_until;
    struct mono_time claims_until; // then unproven claims no longer count; MONO_NEVER: not started
    struct proving proving;
    struct proof_budget proof_budgets[2]; // indexed by is_outbound
    struct refused_tip refused[REFUSED_MAX];
    struct ring refused_ring;
    struct loose loose;
    size_t loose_slot;               // slot of the next peer to ask
    struct mono_time loose_again_at; // when to ask that peer even if it was asked before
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
// Whether the peer must have checked the shares at this height, so that an invalid one is its
// fault.
bool sync_peer_has_checked(struct sync *sync, uint32_t number, uint32_t height);
// Orders peers by how likely they are to be honest: the lower, the better.
unsigned sync_peer_rank(const struct sync_peer *peer);

// lead.c: claims and proofs, compared with the own chain.
//
// Sets claims_more and claims_far_more.
void sync_lead_compare_claim(const struct sync *sync, struct sync_peer *peer);
// The work of the own chain, and of the proof in progress, counted at this level of the coin. The
// second returns false if the proof is too short to tell.
struct u256 sync_own_work(const struct sync *sync, uint32_t level);
bool sync_proven_work(const struct sync *sync, uint32_t level, struct u256 *work);
// Sets is_better and is_far_ahead of the proof after it has grown, and remembers a lead.
void sync_lead_compare_proof(struct sync *sync, struct now now);
// Call it when a link of the leading chain has failed. If few peers have that chain, it begins a
// wait for others to supply the link, and returns true while that wait lasts.
bool sync_lead_wait_for_suppliers(struct sync *sync, struct now now);
void sync_lead_step(struct sync *sync, struct now now);
struct mono_time sync_lead_deadline(const struct sync *sync, struct now now);

// stats.c.
void sync_progress_set(struct sync *sync, uint32_t done, uint32_t total, struct now now);

// request.c: requests to peers.
//
// False if the peer's queue is full.
bool sync_request_send(struct sync *sync, struct sync_peer *peer, const struct request_spec *spec,
                       struct now now);
size_t sync_request_count(const struct sync_peer *peer, enum purpose first, enum purpose last);
bool sync_request_has_room(const struct sync_peer *peer);
// Whether a request to the peer would be sent now.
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
// Calls hash_ahead for an item of an answer. Returns its result, or `before` if nothing is hashed.
uint64_t sync_hash_ahead(const struct sync *sync, enum peer_message_type type,
                         const struct bytes_view *item, uint64_t before);
// Whether the hashes up to this number are computed, and nothing waits for the disk.
bool sync_is_ready(const struct sync *sync, uint64_t hashes);

// claim.c.
//
// The peer to ask for a proof now; nullptr if there is none.
const struct sync_peer *sync_claim_best(const struct sync *sync, struct now now);
// Whether the peer claims more work, and its claim is due.
bool sync_claim_is_candidate(const struct sync *sync, const struct sync_peer *peer, struct now now);
// Whether a peer other than this one is a candidate.
bool sync_claim_has_candidate(const struct sync *sync, uint32_t except, struct now now);
struct mono_time sync_claim_deadline(const struct sync *sync);
void sync_claim_refuse_tip(struct sync *sync, const struct hash256 *id, struct mono_time until);
// Delays the peer's next claim, for twice as long as the last time.
void sync_claim_delay(struct sync *sync, uint32_t number, struct now now);
// Records that the peer failed to prove this work. Call it before sync_claim_delay.
void sync_claim_mark_false(struct sync_peer *peer, const struct u256 *work);
// Sets the prover's claim to what its proof shows, if that is more.
void sync_claim_raise(struct sync *sync);
// Penalises the peers that have not retracted a false claim in time.
void sync_claim_judge(struct sync *sync, struct now now);

// prove.c: proves the best claim.
void sync_prove_step(struct sync *sync, struct now now);
void sync_prove_links(struct sync *sync, const struct peer_message *message, struct now now);
void sync_prove_headers(struct sync *sync, const struct peer_message *message, struct now now);
// The peer did not answer: it has timed out or disconnected. The next peer may continue the proof.
void sync_prove_pause(struct sync *sync, struct now now);
void sync_prove_clear(struct sync *sync);
// Whether the chain being proven has more work than ours, or may soon have more.
bool sync_prove_is_promising(const struct sync *sync);
struct mono_time sync_prove_deadline(const struct sync *sync, struct now now);

// fetch.c: creates batches and requests their data.
//
// Starts to fetch the proven chain, unless the share-chain refuses it. Returns false if a read
// waits for the disk; call it again later.
bool sync_fetch_begin(struct sync *sync, struct now now);
// Whether a fetch is in progress and needs more links. This ends a finished fetch, so call it
// before each use of fetching.chain, which may have been freed.
bool sync_fetch_lacks_links(struct sync *sync, struct now now);
void sync_fetch_step(struct sync *sync, struct now now);
// `message` is nullptr if the request timed out, as in sync_lack_answer and sync_loose_answer.
void sync_fetch_answer(struct sync *sync, struct sync_peer *peer,
                       const struct sync_request *request, const struct peer_message *message,
                       struct now now);
void sync_fetch_forget_peer(struct sync *sync, const struct sync_peer *peer);
void sync_fetch_clear(struct sync *sync);
struct mono_time sync_fetch_deadline(const struct sync *sync, struct now now);

// add.c: adds the first batch to the share-chain, in small steps.
void sync_add_step(struct sync *sync, struct now now);
// A batch is being added, so much of what the chain lacks is about to arrive.
bool sync_add_is_busy(const struct sync *sync);

// lack.c: missing objects.
void sync_lack_step(struct sync *sync, struct now now);
void sync_lack_answer(struct sync *sync, struct sync_peer *peer, const struct sync_request *request,
                      const struct peer_message *message, struct now now);
void sync_lack_forget_peer(struct sync *sync, uint32_t peer, struct now now);
// Queries the fetched chain for what this link of the first batch lacks.
void sync_lack_list_link(struct sync *sync, struct link_lack wanted, struct now now);
// Whether the first batch lacked the object at the last query.
bool sync_lack_has(const struct sync *sync, enum missing_kind kind, const struct hash256 *id);
// Of the objects that the first batch lacks, the one with most refusals; nullptr if it lacks none.
const struct lack *sync_lack_worst(const struct sync *sync);
// Whether so many peers lack the object that no more are asked.
bool sync_lack_is_hopeless(const struct sync *sync, const struct lack *lack);
struct mono_time sync_lack_deadline(const struct sync *sync, struct now now);

// loose.c: uncredited shares that gossip has not brought.
//
// The node has become synced, so all peers are asked again.
void sync_loose_begin(struct sync *sync, struct now now);
// The peer has sent a HELLO.
void sync_loose_claim(struct sync *sync, struct sync_peer *peer);
void sync_loose_step(struct sync *sync, struct now now);
void sync_loose_answer(struct sync *sync, const struct sync_request *request,
                       const struct peer_message *message, struct now now);
void sync_loose_forget_peer(struct sync *sync, uint32_t peer);
struct mono_time sync_loose_deadline(const struct sync *sync, struct now now);

#endif
