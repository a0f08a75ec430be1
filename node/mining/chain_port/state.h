// Internals of the port, for this folder only: chain_port.c (queries and objects from peers),
// held.c (links ahead of the clock), block.c (whole blocks), proof.c (chains of skeletons),
// follow.c (proven chains), headers.c (block headers) and hash.c (slow proofs of work).
#ifndef SHOAL_NODE_MINING_CHAIN_PORT_STATE_H
#define SHOAL_NODE_MINING_CHAIN_PORT_STATE_H

#include "node/base/telemetry/log_limit.h"
#include "node/base/collections/map.h"
#include "node/base/collections/ring.h"
#include "node/base/pacing/token_bucket.h"
#include "node/mining/chain_port/chain_port.h"
#include "node/coin/pow/pow.h"

// A link held until its time has come.
struct held_link {
    struct held_link *next; // in order of arrival
    struct hash256 object;  // hash of the share's bytes
    struct hash256 pow;
    uint32_t source;
    uint32_t time; // time of the link, in seconds since 1970
    struct mono_time due;
    bool is_sync;
    size_t share_size;
    size_t body_size; // 0: no body
    uint8_t bytes[];  // share, then body
};

struct port_hashes {
    struct chain_port_hasher hasher;
    struct hash_result *results; // a ring, by token; nullptr without a hasher
    struct map *by_id;
    uint64_t begun, done; // all tokens below `done` have their result
};

struct chain_proof {
    struct chain_port *port;
    struct chain_proof *next; // list of the port
    struct skeleton_walk walk;
    struct trail trail; // begins with `from`, if that is known
    struct hash256 from;
    uint32_t from_height;
    uint32_t served_from;  // the peer has all data for the links above this height
    bool is_from_own;      // the local chain can check what follows `from`
    bool is_from_other;    // the other chain has `from`
    uint32_t first_height; // of its first skeleton
    uint32_t own_lowest;   // lowest link height whose successors the local chain can check
    bool is_memory_only;   // it keeps no more skeletons than fit into memory
    bool is_partial;       // it has dropped its skeletons for that reason
    bool is_beside;        // accepted for the other chain
    bool is_complete;      // that chain has all links, and awaits the daemon until daemon_until
    struct mono_time daemon_until;
    uint32_t serial;         // key of the stored skeletons; 0: they are in `skeletons`
    struct buffer skeletons; // u16 size || bytes
};

// Rate limits for low-work headers from peers (headers.c).
struct header_budget {
    struct token_bucket common, paid;
    struct hash256 link; // the last link of a proof
    size_t link_paid;    // headers charged to that link's work
};

struct chain_port {
    const struct env *env;
    struct sharechain *chain;
    const struct pool *pool;
    struct pow_memory *pow_memory;
    struct held_link *held_first, **held_last;
    size_t held_count, held_bytes;
    struct port_hashes *hashes; // shared with the port in `beside`
    struct mono_time tidy_at;
    struct mono_time retry_at;       // next retry of work that waits for the disk
    struct chain_proof *proofs;      // all open proofs
    uint32_t locator_lowest;         // the last locator has no local link below this height
    uint32_t locator_served;         // served_from for proofs that answer that locator
    bool wants_whole_proof;          // the next proof must begin at the peer's oldest link
    struct hash256 stuck_link;       // clears wants_whole_proof once it is valid; zeros: none
    struct mono_time whole_proof_at; // a stuck fetch may not set wants_whole_proof before this
    bool expects_better;             // a partial proof had more work, so the next ones are stored
    uint64_t refetches;              // times that the other chain was fetched again
    unsigned failures; // versions 1 and 2: fetches that began too high; each doubles the depth
    // The port of the other chain, whose `chain` is nullptr while there is none. It has no
    // `beside`.
    struct chain_port *beside;
    struct network_chain beside_table;
    struct mono_time other_until; // when the other chain is discarded, if it is abandoned
    bool is_contradicted;         // set in `beside`: data accepted on trust has proved wrong
    struct hash256 daemon_tip;    // zeros: not known
    bool has_no_daemon;           // the best header stands in for the daemon's tip
    bool is_daemon_tip_late;      // the header of daemon_tip is being read
    struct aux_tip {
        struct hash256 id;
        uint32_t bits; // of the next block; 0: none
    } aux_tips[CHAIN_PORT_AUX_TIPS];
    struct ring aux_tips_ring;
    struct admitted_block {
        struct hash256 id;
        struct mono_time until; // when this slot becomes free
    } admitted[CHAIN_PORT_EMPTY_BLOCKS];
    struct hash256 relayed; // last block that came with its share, to skip its second copy
    struct u256 easiest_id; // no valid share has a larger id, on chains where the id shows the work
    struct token_bucket waiting_hashes; // see may_hash
    struct header_budget header_budget;
    struct buffer late_headers;     // remaining headers of the last answer that waited for the disk
    struct log_budget follow_lines; // limits log lines that a peer can repeat with one proof
    uint64_t ignored;
    uint64_t deep_forks_refused, deep_forks_logged;
};

// chain_port.c.
void port_tip(void *context, struct chain_tip *tip);

// held.c.
// Holds a link, whose share and pow are set, until the clock is CHAIN_PORT_AHEAD_S before its time.
void port_hold(struct chain_port *port, const struct share_arrival *arrival, struct now now);
bool port_holds(const struct chain_port *port, const struct hash256 *id);
void port_drop_held(struct chain_port *port);
void port_drop_held_of(struct chain_port *port, uint32_t source);
// Adds the held links that are due.
void port_release_held(struct chain_port *port, struct now now);
struct mono_time port_held_deadline(const struct chain_port *port);

// hash.c.
void port_hashes_clear(struct port_hashes *hashes);
// True for a link of the port's chain. Any peer can send its skeleton again, so it is not hashed.
bool port_has_checked(const struct chain_port *port, const struct hash256 *id);
uint64_t port_hash_ahead(void *context, const uint8_t *header);
// The proof of work of a header, if it was computed ahead; else nullptr.
const struct hash256 *port_hash_find(const struct chain_port *port, const uint8_t *header);
void port_hash(struct chain_port *port, const uint8_t *header, struct hash256 *pow);

// headers.c.
enum verdict port_add_headers(void *context, uint32_t source, const uint8_t *headers, size_t count,
                              struct now now);
void port_retry_headers(struct chain_port *port, struct now now);

// block.c.
enum found port_awaits_block(void *context, const struct hash256 *share_id, enum coin coin);
bool port_admit_empty_block(void *context, const struct chain_block *block, struct hash256 *id,
                            struct now now);
enum chain_copy port_check_block(void *context, const struct hash256 *share_id,
                                 const struct chain_block *block);

// proof.c.
struct chain_proof *port_proof_new(void *context, const struct hash256 *from);
enum chain_proof_result port_proof_step(struct chain_proof *proof, const uint8_t *skeleton,
                                        size_t size, struct chain_proof_state *state);
void port_proof_free(struct chain_proof *proof);
bool port_proof_link(const struct chain_proof *proof, uint32_t height, struct hash256 *id);
bool port_proof_work(const struct chain_proof *proof, uint32_t level, struct u256 *work);
bool port_side_anchor(const struct chain_proof *proof, const struct bytes_view *share,
                      struct hash256 *id);
bool port_proof_stuck(struct chain_proof *proof, uint32_t height, struct now now);
size_t port_link_locator(void *context, uint32_t oldest, struct hash256 *ids);
// Whether the proven chain is better than the own one.
bool proof_has_more_work(const struct chain_proof *proof);
// The height of the root for a new node. FOUND_NO, and -1, if the proof does not reach it.
enum found proof_start(const struct chain_proof *proof, int64_t *start);
// Returns false if there is no store.
bool proof_move_to_store(struct chain_proof *proof);
// The lowest header that an open proof needs; INT64_MAX if there is none.
int64_t proofs_lowest_header(const struct chain_port *port);

// follow.c.
enum found port_proof_accept(void *context, const struct chain_proof *proven,
                             struct chain_plan *plan, struct now now);
enum chain_fetch port_proof_fetched(struct chain_proof *proof, struct now now);
// Logs deep forks, and discards the other chain if no proof continues it.
void follow_tick(struct chain_port *port, struct now now);

#endif
