// Types for shares that both the network (dht/) and the share-chain need: neither includes the
// other. node/mining/chain_port and node/mining/swarm pass them on.
#ifndef SHOAL_NODE_COIN_SHARE_TYPES_H
#define SHOAL_NODE_COIN_SHARE_TYPES_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/encoding/hash.h"

struct mint;  // sharechain/sharechain.h
struct share; // sharechain/rules/share.h

// The result of checking an object. Under the rules of consensus it depends only on the object and
// what it refers to by hash (docs/protocol/protocol.md, section 5).
enum verdict {
    VERDICT_UNKNOWN, // something it refers to is missing; kept at the expense of its source
    VERDICT_VALID,   // stored; announced to other peers
    VERDICT_INVALID, // breaks a rule: a fault of the sender
    VERDICT_IGNORED, // neither kept nor relayed, without penalty: node policy
    VERDICT_LATER,   // headers only: not kept because a disk read is pending; add it again
};

// Kinds of missing objects that waiting objects refer to.
enum missing_kind {
    MISSING_SHARE,  // a share by this id
    MISSING_BODY,   // the body of the valid share with this id
    MISSING_HEADER, // a header by this id
    MISSING_KINDS,
};

// A query for the missing objects of one kind that keep a link from becoming valid.
struct link_lack {
    struct hash256 link;
    uint32_t source; // source of the link's share
    enum missing_kind kind;
};

// Ids from a node's chain, newest first, with which another node finds the newest common one.
struct locator {
    const struct hash256 *ids;
    size_t count;
};

// A share to check, as it arrived.
struct share_arrival {
    uint32_t source; // number of the peer, which is charged for what is kept; 0: this node
    const uint8_t *bytes;
    size_t size;
    const uint8_t *body; // may be nullptr
    size_t body_size;
    // Requested by sync: height limits do not apply, and more such shares may be pending.
    bool is_sync;
    // Results of earlier steps, or nullptr: the decoded bytes, the header's id, and its
    // proof-of-work hash.
    const struct share *share;
    const struct hash256 *id;
    const struct hash256 *pow;
    // The mint that made the share; nullptr if it came from a peer or the disk. The caller, who
    // must set pow too, guarantees that the share belongs to this mint: it has just built the
    // coinbase with mint_outputs and mint_share_info and computed the header's merkle root from it.
    // After one share of a mint has passed the full check, the merkle root is not computed again
    // for its grains. Everything that a miner can change is always checked.
    struct mint *mint;
};

// A share that became valid, to announce to peers. Borrowed for the call.
struct new_share {
    struct hash256 id;
    const struct share *share; // the decoded bytes; the network does not use it
    const uint8_t *bytes;
    size_t size;
    const uint8_t *body; // a link's body, otherwise nullptr
    size_t body_size;
    bool is_own;       // found by our miners
    bool is_announced; // already announced without its body
    bool is_fetched;   // fetched by sync as part of a proven chain, so peers have it
};

#endif
