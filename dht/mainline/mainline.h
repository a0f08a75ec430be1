// Rendezvous engine: finds the nodes of a pool in BitTorrent's mainline DHT, and announces this one
// (docs/protocol/wire.md, Rendezvous).
//
// It is a read-only client (BEP 5, BEP 43): IPv4, no routing table, and it answers no queries.
// Each *round* looks up all info hashes at once, announces, and reports the endpoints to knock at.
//
// The engine does no I/O and resolves no names. dht/network/rendezvous.c drives it.
#ifndef SHOAL_DHT_MAINLINE_MAINLINE_H
#define SHOAL_DHT_MAINLINE_MAINLINE_H

#include <stddef.h>
#include <stdint.h>
#include "dht/mainline/saved.h"
#include "dht/transport/identity.h"
#include "node/base/env.h"
#include "node/base/time.h"

#define MAINLINE_KEYS          2                   // info hashes of one block
#define MAINLINE_ANNOUNCED     (1 + MAINLINE_KEYS) // the fixed info hash and the current block's
#define MAINLINE_BOOTSTRAP_MAX 16

struct mainline;

// Callbacks must not call the engine.
struct mainline_events {
    void *context;
    void (*send)(void *context, const struct endpoint *to, const uint8_t *data, size_t size);
    // A node of the pool may be at this endpoint: knock once.
    void (*knock)(void *context, const struct endpoint *to, struct now now);
    // No saved node answers. Resolve the bootstrap hosts, then call mainline_add_bootstrap.
    void (*bootstrap_wanted)(void *context, struct now now);
};

struct mainline_config {
    const struct membership *membership; // borrowed
    enum mainline_scope scope;
    struct mainline_events events;
};

// The state of this node that determines when rounds run.
struct mainline_standing {
    bool is_searching; // it has reachable outbound peers in fewer than three networks
    bool is_reachable;
    size_t ties;         // the number of those networks, and one more if it has any peer
    size_t population;   // reachable nodes of the pool
    struct endpoint own; // the address, if known, and the public peer port; port 0: never announce
    uint16_t spare_port; // announced as well, in case that port does not work; 0: none
};

// env is borrowed. The engine starts once it has a block.
struct mainline *mainline_new(const struct env *env, const struct mainline_config *config);
void mainline_free(struct mainline *mainline);

// State to keep over a restart, at most MAINLINE_SAVED_SIZE_MAX bytes.
void mainline_save(const struct mainline *mainline, struct buffer *out);
// False if the bytes are damaged; then nothing changes.
bool mainline_load(struct mainline *mainline, const void *data, size_t size);

// The block of the topic keys, and the one before it or nullptr.
void mainline_set_block(struct mainline *mainline, const struct hash256 *block,
                        const struct hash256 *before, struct now now);
void mainline_set_standing(struct mainline *mainline, const struct mainline_standing *standing,
                           struct now now);
// An address of a bootstrap host; it need not be public. IPv6 is ignored. The latest
// MAINLINE_BOOTSTRAP_MAX are kept.
void mainline_add_bootstrap(struct mainline *mainline, const struct endpoint *endpoint,
                            struct now now);
// Reports that a knock at this endpoint arrived at this node, so the endpoint is our own
// announcement. This is needed because not all DHT nodes report our address.
void mainline_knock_returned(struct mainline *mainline, const struct endpoint *knocked);

// Whether a datagram on the shared socket is for this engine.
static inline bool mainline_is_datagram(const void *data, size_t size)
{
    return size > 0 && *(const uint8_t *)data == 'd';
}
void mainline_receive(struct mainline *mainline, const struct endpoint *from, const void *data,
                      size_t size, struct now now);
void mainline_tick(struct mainline *mainline, struct now now);
struct mono_time mainline_next_deadline(const struct mainline *mainline);

// Info hash i < MAINLINE_KEYS of a pool and block.
struct mainline_id mainline_info_hash(const struct membership *membership,
                                      const struct hash256 *block, uint8_t i);
// The info hash for nodes that lack a recent block: without a daemon, headers come only from peers.
struct mainline_id mainline_fixed_info_hash(const struct membership *membership);

struct mainline_stats {
    // Since the start:
    uint64_t rounds; // completed rounds
    uint64_t queries;
    uint64_t answers;
    uint64_t announcements;
    uint64_t knocks;
    // Of the latest round:
    size_t nodes_answered;        // different DHT nodes
    size_t addresses_found;       // addresses of other nodes, after the limits of found.h
    struct mono_time found_since; // all rounds since then found addresses; else MONO_NEVER
    size_t saved_nodes;
};
void mainline_stats(const struct mainline *mainline, struct mainline_stats *stats);

#endif
