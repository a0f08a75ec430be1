// A sync engine whose share-chain answers as a test prescribes. The test puts the engine into a
// state, calls one of its steps and checks the decision. This reaches cases that a toynet meets
// only by chance. Share n is also the link at height n, and each link adds SCRIPT_LINK_WORK.
#ifndef SHOAL_TESTS_UNIT_DHT_SYNC_SCRIPT_H
#define SHOAL_TESTS_UNIT_DHT_SYNC_SCRIPT_H

#include "dht/sync/batch.h"
#include "tests/support/unit.h"

#define SCRIPT_PEERS     3   // inbound peers, numbered from 1
#define SCRIPT_HEIGHT    100 // the height that the peers claim
#define SCRIPT_IDS       700
#define SCRIPT_LINK_WORK 10

struct chain_proof {
    struct script *script;
    uint32_t height;
};

struct script {
    struct network_chain chain;
    struct sync *sync;
    struct now now;
    struct sync_peer *a, *b, *c;
    struct hash256 ids[SCRIPT_IDS];
    struct chain_proof proof;
    struct buffer items; // of the last message that the test has made

    // The answers of the share-chain and the network.
    struct chain_tip own;
    enum verdict verdict, verdict_with_body;
    enum found accepted, has_body;
    struct chain_plan plan;
    enum chain_fetch fetch;
    enum chain_proof_result step;
    bool is_busy, is_confirmed, is_full, starts_from_base, is_implausible, is_partial;
    uint32_t side_anchor; // of every share; 0: none
    uint32_t best_header;
    enum missing_kind lacking_kind;
    uint32_t lacking_first, lacking_count, lacking_source;
    uint32_t voters[SCRIPT_PEERS + 1];
    size_t voters_count;

    // The calls that the engine has made.
    unsigned shares_added, bodies_added, headers_added, forgotten, hashed, stuck, queries;
    unsigned voters_listed;
    unsigned sent, sent_to[SCRIPT_PEERS + 1], faults;
    uint32_t last_peer;
    size_t last_ids_count;
    enum peer_fault last_fault;
};

// For cmocka: *state is a script whose own chain is empty.
int script_set_up(void **state);
int script_tear_down(void **state);

struct chain_tip script_tip(const struct script *script, uint32_t height);
void script_set_own(struct script *script, uint32_t height);
void script_claim(struct script *script, struct sync_peer *peer, uint32_t height);
// Makes the engine count recent work. That is the cumulative work plus the height of the coin.
void script_count_recent_work(struct script *script);
// Ends the fetch in progress, and fetches a chain up to SCRIPT_HEIGHT that peer `a` has proven.
void script_fetch(struct script *script);
// Appends a batch that wants the bodies of these links.
struct batch *script_batch(struct script *script, uint32_t first, uint32_t count);
// Appends a batch of links without grains, all of which the peer has sent.
struct batch *script_received(struct script *script, uint32_t first, uint32_t count, uint32_t peer);

// The messages are valid until the next one is made. Each body names `grains` shares from 200 on.
struct peer_message script_bodies(struct script *script, uint32_t first, uint32_t count,
                                  uint32_t grains);
struct peer_message script_shares(struct script *script, uint32_t first, uint32_t count);
// Share n, followed by an item that is too short for a header.
struct peer_message script_share_and_stub(struct script *script, uint32_t n);
// `count` items of `size` zeros.
struct peer_message script_items(struct script *script, enum peer_message_type type, size_t count,
                                 size_t size);
// Sends a request to the peer, and returns it.
struct sync_request script_request(struct script *script, struct sync_peer *peer,
                                   enum purpose purpose);
// Removes the open requests of all peers, and returns one of them.
struct sync_request script_take_requests(struct script *script);

static inline struct mono_time script_in(const struct script *script, int64_t ms)
{
    return mono_after(script->now.mono, ms);
}

#endif
