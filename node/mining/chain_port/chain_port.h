// Connects the share-chain to the network: implements the functions of dht/gossip/chain.h and the
// rules between both (docs/protocol/protocol.md, section 9): distance from the tip, times ahead of
// the clock, depth of forks. Used by the node and the simulator. No sockets, files or clocks.
#ifndef SHOAL_NODE_MINING_CHAIN_PORT_CHAIN_PORT_H
#define SHOAL_NODE_MINING_CHAIN_PORT_CHAIN_PORT_H

#include <stddef.h>
#include <stdint.h>
#include "dht/gossip/chain.h"
#include "dht/gossip/gossip.h"
#include "node/base/env.h"
#include "node/base/time.h"
#include "sharechain/sharechain.h"

#define CHAIN_PORT_AHEAD_S     60          // a link's time may be this far ahead of the clock
#define CHAIN_PORT_HOLD_S      600         // a link up to this far ahead is held until its time
#define CHAIN_PORT_HELD_BYTES  (4u << 20)  // held links of all sources
#define CHAIN_PORT_HELD_SOURCE (16u << 10) // held links of one source
#define CHAIN_PORT_HELD_BODY   8192 // larger bodies are requested later, when the link is due
#define CHAIN_PORT_FORK_MAX                                                                        \
    SHARECHAIN_DEEP_FORK             // deeper forks are followed only if the local daemon agrees
#define CHAIN_PORT_WORK_LINKS   2880 // a share credited within these links proves work
#define CHAIN_PORT_HASHES_MAX   4096 // hashes in progress
#define CHAIN_PORT_EMPTY_BLOCKS 16   // most blocks without a share per CHAIN_PORT_EMPTY_MS
#define CHAIN_PORT_EMPTY_MS     8000
#define CHAIN_PORT_AUX_TIPS     3
#define CHAIN_PORT_FAILURES_MAX 5 // times that a failed fetch may double the depth of the next one

struct chain_port;

// chain and env are borrowed and must outlive the port.
struct chain_port *chain_port_new(const struct env *env, struct sharechain *chain);
void chain_port_free(struct chain_port *port);
// Fills in the table; it is valid as long as the port.
void chain_port_table(struct chain_port *port, struct network_chain *table);

// Computes slow proofs of work for sync, on other threads. Each call is answered later by
// chain_port_hashed. Without a hasher the port computes them itself.
struct chain_port_hasher {
    void *context;
    void (*hash)(void *context, uint64_t token, const uint8_t header[HEADER_SIZE]);
};
void chain_port_set_hasher(struct chain_port *port, const struct chain_port_hasher *hasher);
void chain_port_hashed(struct chain_port *port, uint64_t token, const struct hash256 *pow);

// Sets the best valid block of the local daemon, which decides about deep forks and recent work.
// nullptr: the node borrows its templates, and the best header decides.
void chain_port_set_daemon_tip(struct chain_port *port, const struct hash256 *id);

// The block from which the topic keys are derived, according to the node's headers, and the
// previous such block (docs/protocol/p2p.md, Records). In a short chain they are the pool's anchor.
void chain_port_topic_blocks(const struct chain_port *port, struct hash256 blocks[2]);

// The auxiliary chain has a new tip at the local daemon; bits: those that its next block needs.
// Auxiliary blocks of other nodes are accepted on the newest CHAIN_PORT_AUX_TIPS ones.
void chain_port_add_aux_tip(struct chain_port *port, const struct hash256 *id, uint32_t bits);

// Call when pending reads of the store have finished. The next tick retries the waiting work.
void chain_port_disk_answered(struct chain_port *port);
// Retries pending reads, adds held links that are due, and does a step of sharechain_tidy.
void chain_port_tick(struct chain_port *port, struct now now);
struct mono_time chain_port_next_deadline(const struct chain_port *port);

struct chain_port_stats {
    size_t held;
    size_t held_bytes;
    // Shares too far from the tip, ahead of the clock, or with too little work
    // (validation/cheap.c).
    uint64_t ignored;
    uint64_t deep_forks_refused;
    uint64_t replacements; // times that the local chain was replaced by one that does not extend it
    uint64_t deep_forks;   // followed forks of more than CHAIN_PORT_FORK_MAX links
    uint32_t links_left;   // local links abandoned in the last replacement or deep fork
};
void chain_port_stats(const struct chain_port *port, struct chain_port_stats *stats);

#endif
