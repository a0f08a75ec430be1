// What the network needs from the share-chain, as a table of functions. node/mining/chain_port
// implements it, because dht/ does not depend on sharechain/. The network handles shares only by
// their ids and verdicts.
//
// These functions must not call back into the network, except network_share_became_valid and
// network_chain_moved. Ids are header ids (docs/protocol/protocol.md, section 2).
//
// After FOUND_LATER the network repeats the call, at the latest on network_disk_answered.
#ifndef SHOAL_DHT_GOSSIP_CHAIN_H
#define SHOAL_DHT_GOSSIP_CHAIN_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/coin.h"
#include "node/base/found.h"
#include "node/base/encoding/hash.h"
#include "node/base/time.h"
#include "node/base/encoding/u256.h"
#include "node/coin/share_types.h"

#define CHAIN_LOCATOR_MAX   64   // ids in a locator, newest first
#define CHAIN_HEADERS_MAX   1600 // in one answer
#define CHAIN_SKELETONS_MAX 512  // in one answer, if they fit
#define CHAIN_SHARE_MAX     1536 // bytes of a share
#define CHAIN_BODY_MAX      128003
#define CHAIN_SKELETON_MAX  1024
#define CHAIN_HEADER_SIZE   80
#define CHAIN_LACKING_MAX   128 // missing objects requested at once

// A link and the work of the chain up to it: recent work in version 3, else cumulative work
// (docs/protocol/protocol.md, section 9).
struct chain_tip {
    struct hash256 id;
    uint32_t height;
    struct u256 work;
    uint32_t oldest; // height of the oldest link that the node serves; 0: not stated
    uint32_t level;  // the coin level at which recent work is counted (c in the protocol)
    // These two are set only for this node's own tip.
    struct u256 link_work; // work of the tip link alone
    bool is_damaged;       // the store lost part of the chain, so a chain of equal work is better
};

// Whether a chain with `work` beats this node's chain. Both sums must be counted from the same
// starting point.
static inline bool chain_is_outdone(const struct chain_tip *own, const struct u256 *work,
                                    const struct u256 *own_work)
{
    return u256_compare(work, own_work) >= (own->is_damaged ? 0 : 1);
}

// A whole block. For the auxiliary chain, `data` holds only the transactions after the coinbase,
// preceded by their number. The share contains the other parts.
struct chain_block {
    enum coin coin;
    const uint8_t *data;
    size_t size;
};

// Result of checking a relayed block.
enum chain_copy {
    CHAIN_COPY_WRONG,   // not the block of its share: a fault of the sender
    CHAIN_COPY_ALTERED, // wrong only in a part that no txid covers, which a relay may miss: no ban
    CHAIN_COPY_LIKELY,  // only a daemon can check some parts, so another copy may be the true one
    CHAIN_COPY_FINAL,   // no other copy is needed: this one is the true one, or the daemon has it
    CHAIN_COPY_LATER,   // the disk has not returned the share yet
};

// A chain of skeletons being verified; created and freed by the functions below.
struct chain_proof;

enum chain_proof_result {
    CHAIN_PROOF_OK,
    CHAIN_PROOF_BAD,          // invalid: a fault of the sender
    CHAIN_PROOF_LACKS_HEADER, // repeat the call once `header` has arrived
    CHAIN_PROOF_AGAIN,        // repeat the call: the disk has not answered yet
};

struct chain_proof_state {
    struct chain_tip tip;  // the last proven link, with cumulative work; at first the start
    struct hash256 header; // for CHAIN_PROOF_LACKS_HEADER
    bool is_partial; // its skeletons were not kept: if it shows more work, it must be repeated
};

// How to fetch a proven chain.
struct chain_plan {
    // The chain to add the shares and bodies to, if it is not the own chain. Valid until
    // proof_fetched returns DONE, REFUSED or CONTRADICTED, or until the next proof_accept.
    const struct network_chain *chain;
    uint32_t height;         // the first link to fetch
    uint32_t bodies_only_to; // links up to this height need no grains
    // Set on refusal if the proof is too short or out of date. Its tip may still be valid.
    bool needs_other_proof;
};

enum chain_fetch {
    CHAIN_FETCH_LACKS_LINKS,
    CHAIN_FETCH_WAITS,        // all links are fetched; call again for the result
    CHAIN_FETCH_DONE,         // the own chain is now as good as the proven one
    CHAIN_FETCH_REFUSED,      // all links are fetched, but the node does not follow them
    CHAIN_FETCH_CONTRADICTED, // a peer altered a share; all fetched shares were discarded
};

struct network_chain {
    void *context;
    // Every node has checked the coinbases of this many links below its tip, and of their grains.
    uint32_t checked_links;

    void (*tip)(void *context, struct chain_tip *tip);
    bool (*has_share)(void *context, const struct hash256 *id); // true for a valid share
    bool (*has_link)(void *context, const struct hash256 *id);  // valid as a link, or the pool id
    // Whether the id is a link of the best chain below chain_tip.oldest. If nullptr, no id is.
    enum found (*is_old_link)(void *context, const struct hash256 *id);
    bool (*has_header)(void *context, const struct hash256 *id);
    // Append the bytes of a valid stored object. Only links have a body.
    enum found (*share_bytes)(void *context, const struct hash256 *id, struct buffer *out);
    enum found (*body_bytes)(void *context, const struct hash256 *id, struct buffer *out);
    // Quick check whether an announced id can be a share of this pool. Always true with scrypt,
    // where the id does not depend on the work.
    bool (*is_plausible)(void *context, const struct hash256 *id);

    enum verdict (*add_share)(void *context, const struct share_arrival *arrival, struct now now);
    // Whether a block belongs to this valid share: same header, enough work, and the header commits
    // to the transactions. Checked before megabytes are relayed and submitted.
    enum chain_copy (*check_block)(void *context, const struct hash256 *share_id,
                                   const struct chain_block *block);
    // Whether to submit a block without a share to our daemon now: it is empty, recent, has enough
    // work, and was not submitted a moment ago. If so, sets *id to its id. May be nullptr.
    bool (*admit_empty_block)(void *context, const struct chain_block *block, struct hash256 *id,
                              struct now now);
    // Whether a valid share is a block of this coin that our daemon may lack. Other blocks are not
    // received.
    enum found (*awaits_block)(void *context, const struct hash256 *share_id, enum coin coin);
    // Whether this block of the pool's own coin is the tip of our working daemon. May be nullptr.
    bool (*is_daemon_tip)(void *context, const struct hash256 *id);
    // A body without its share, charged to the source until a share uses it. is_sync: as in struct
    // share_arrival.
    void (*add_body)(void *context, uint32_t source, const uint8_t *bytes, size_t size,
                     bool is_sync);
    // `count` headers of CHAIN_HEADER_SIZE bytes, oldest first. VERDICT_INVALID if one breaks the
    // coin's rules, VERDICT_UNKNOWN if the first one does not connect. VERDICT_IGNORED if one is
    // over a limit of the chain, which is no fault of the peer. VERDICT_LATER if one waits for the
    // disk.
    enum verdict (*add_headers)(void *context, uint32_t source, const uint8_t *headers,
                                size_t count, struct now now);
    void (*forget_source)(void *context, uint32_t source);
    // Drops what was added with is_sync and still waits. nullptr: nothing waits.
    void (*forget_fetched)(void *context);

    // Up to CHAIN_LOCATOR_MAX ids of the best chain of links, or of headers: newest first, with
    // growing distances. The last one is the pool id or the anchor header's id. `oldest` comes from
    // the peer's chain_tip; links that are too old for that peer are left out.
    size_t (*link_locator)(void *context, uint32_t oldest, struct hash256 *ids);
    size_t (*header_locator)(void *context, struct hash256 *ids);
    // Headers after the newest locator id on the branch that ends in `wanted`, or on the best chain
    // if it is nullptr, oldest first. Without a common header, they begin at the anchor. None if
    // `wanted` is unknown; it may be stale, as shares on it are still credited. After FOUND_LATER,
    // out has the headers read so far.
    enum found (*headers_after)(void *context, const struct hash256 *wanted,
                                const struct locator *locator, size_t count_max,
                                struct buffer *out);
    // Skeletons of the best chain after the newest locator link on it, each as u16 size || bytes,
    // oldest first, as many as fit into out. *from is that link, or the anchor of the oldest one.
    // After FOUND_LATER, out has the skeletons read so far. If there are none, *from is undefined.
    enum found (*links_after)(void *context, const struct locator *locator, size_t count_max,
                              struct hash256 *from, struct buffer *out);

    // Writes the ids of valid shares that the best chain has not credited but still can, and
    // returns their number. Each share follows the shares that it refers to. May be nullptr.
    size_t (*loose)(void *context, struct hash256 *ids, size_t count_max);

    // Begins a proof after this link, in answer to the last locator. nullptr if none can begin
    // there.
    struct chain_proof *(*proof_new)(void *context, const struct hash256 *from);
    enum chain_proof_result (*proof_step)(struct chain_proof *proof, const uint8_t *skeleton,
                                          size_t size, struct chain_proof_state *state);
    void (*proof_free)(struct chain_proof *proof);
    // Accepts a proven chain as the one to follow, if the rules allow it
    // (docs/protocol/protocol.md, section 9). FOUND_NO: do not follow it.
    enum found (*proof_accept)(void *context, const struct chain_proof *proof,
                               struct chain_plan *plan, struct now now);
    // The state of the fetch. A chain that was fetched beside the own chain replaces it in this
    // call. If nullptr, the fetch is done when the own tip has the proven work.
    enum chain_fetch (*proof_fetched)(struct chain_proof *proof, struct now now);
    // The proven link at a height, from < height <= tip's. False outside this range.
    bool (*proof_link)(const struct chain_proof *proof, uint32_t height, struct hash256 *id);

    // If the share's anchor is not a link of the proven chain, sets *id to it and returns true. The
    // anchor's body must then be fetched too. May be nullptr.
    bool (*side_anchor)(const struct chain_proof *proof, const struct bytes_view *share,
                        struct hash256 *id);
    // Reports that the proven link at this height does not become valid, although most peers serve
    // it. This node's data may be wrong or incomplete, so the next fetch starts from the base.
    // Returns false if that would not help. nullptr counts as false.
    bool (*proof_stuck)(struct chain_proof *proof, uint32_t height, struct now now);
    // False while the chain accepts shares whose coinbases it cannot check, and until later shares
    // have confirmed them. nullptr counts as true.
    bool (*is_confirmed)(void *context);

    // The recent work of an own tip, counted at another level of the coin. nullptr: work is
    // cumulative.
    void (*work_at)(void *context, const struct chain_tip *tip, uint32_t level, struct u256 *work);
    // Like work_at, for the last proven link. False if the proof does not reach back far enough.
    bool (*proof_work)(const struct chain_proof *proof, uint32_t level, struct u256 *work);

    // Starts to compute the proof of work of a header that will be added soon. Returns a number for
    // is_ready. nullptr if the chain needs neither function.
    uint64_t (*hash_ahead)(void *context, const uint8_t *header);
    // Whether the hashes up to this number are computed, the disk keeps up with more data, and no
    // added object waits for the disk.
    bool (*is_ready)(void *context, uint64_t hashes);

    // Whether the share was credited recently and carries this node_tag, which proves that the node
    // mines (docs/protocol/wire.md, Node record). nullptr: never.
    enum found (*proves_work)(void *context, const struct hash256 *id, const uint8_t node_tag[16]);

    // Returns up to count_max, at most CHAIN_LACKING_MAX, ids of missing objects, each with the
    // source of an object that waits for it. For bodies these are the ids of their shares. No
    // source can displace the ids of the others.
    size_t (*lacking)(void *context, enum missing_kind kind, struct hash256 *ids, uint32_t *sources,
                      size_t count_max);
    // Like `lacking`, but for a link that was added with is_sync, and for all waiting objects that
    // were added with is_sync. May be nullptr if nothing ever waits.
    size_t (*link_lacking)(void *context, const struct link_lack *wanted, struct hash256 *ids,
                           uint32_t *sources, size_t count_max);
};

#endif
