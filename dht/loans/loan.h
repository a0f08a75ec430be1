// The interface between network and node for borrowed templates (docs/protocol/p2p.md, Borrowed
// templates). A *loan* is the series of templates of one coin from one lender to one borrower.
//
// Templates and found blocks are bytes to dht/; the node encodes and judges them. The handlers
// below may call the functions of network.h that allow it. They can run inside any call of the
// network, also while a miner's share is processed, so they only record work for the end of the
// turn.
#ifndef SHOAL_DHT_LOANS_LOAN_H
#define SHOAL_DHT_LOANS_LOAN_H

#include <stddef.h>
#include "dht/gossip/peer_message.h"
#include "dht/transport/endpoint.h"
#include "dht/transport/identity.h"
#include "node/base/bytes.h"
#include "node/base/coin.h"
#include "node/base/encoding/hash.h"
#include "node/base/encoding/u256.h"

#define LOAN_TEMPLATE_MAX  PEER_TEMPLATE_MAX  // bytes
#define LOAN_BLOCK_MAX     PEER_HAND_OVER_MAX // bytes of a found block without its transactions
#define LOAN_AUX_IDS_MAX   PEER_IDS_MAX       // auxiliary blocks in one question to a lender
#define LOAN_BORROWERS_MAX 96                 // of one lender, for each coin: all its peers
#define LOAN_NAMED_MAX     8                  // lenders that the owner names
#define LOAN_BARRED_MAX    8                  // entries per coin in loan_trust.barred
#define LOAN_RENEW_MS      20000              // between two requests of a borrower
#define LOAN_EXPIRY_MS     60000              // a loan ends this long after its last request
#define LOAN_SILENT_MS     10000              // a lender has this long to answer a request
#define LOAN_ROTATE_MS     180000 // after this time, the borrower looks for another lender
#define LOAN_BEHIND_MS     60000  // a lender's template may be outdated for this long
#define LOAN_KEPT_MS       300000 // a former lender stays connected, for blocks of its jobs
#define LOAN_HAND_OVER_MS  120000 // a found block is repeated for this long
#define LOAN_PAUSE_MS      10000  // wait before asking a peer again that had nothing to lend
#define LOAN_AVOID_MS      600000 // a peer is avoided this long after a fault; doubles each time
#define LOAN_OFFER_MS      10000  // shortest time between two offers of an empty block to one peer

// A lender remembers a refusal for this long. A borrower with other lenders asks only rarely, and
// the lender's warning must not clear between two requests.
#define LOAN_REFUSAL_KEPT_MS 3600000

// Only a trusted peer may lend, whichever side has dialled.
struct loan_trust {
    bool trusts_all;
    struct node_id named[LOAN_NAMED_MAX]; // trusted, and dialled when a lender is needed
    size_t named_count;
    bool allows_empty_blocks; // the pool's own coin can be mined on the tips of other peers
    // Nodes that may not lend. When a node leaves this list, its faults are forgotten.
    struct node_id barred[COINS_COUNT][LOAN_BARRED_MAX];
    size_t barred_count[COINS_COUNT];
};

// False if no peer could supply work of this coin, whichever peers connect.
static inline bool loan_trust_has_source(const struct loan_trust *trust, enum coin coin)
{
    return trust->trusts_all || trust->named_count > 0 ||
           (coin == COIN_OWN && trust->allows_empty_blocks);
}

static inline bool loan_trust_names(const struct loan_trust *trust, const struct hash256 *id)
{
    for (size_t i = 0; i < trust->named_count; i++) {
        if (hash_equal(&trust->named[i].hash, id))
            return true;
    }
    return false;
}

struct loan_lender {
    struct node_id id;
    struct endpoint endpoint;
};

enum loan_verdict {
    // The template builds on the best known tip.
    LOAN_CURRENT,
    // Usable if no lender has a better one: its prev has less work than the best header, or
    // an auxiliary one is lower than the template in use.
    LOAN_BEHIND,
    LOAN_LACKS_HEADER, // its prev is unknown, and is fetched from the lender
    LOAN_UNUSABLE,     // cannot be used at present; the cause may lie with this node
    LOAN_INVALID,      // no honest lender sends it
};

struct loan_check {
    enum loan_verdict verdict;
    struct hash256 prev; // set for the pool's own coin if CURRENT, BEHIND or LACKS_HEADER
    // Set if CURRENT or BEHIND. Among templates that are not current, the highest rank is best.
    struct u256 rank;
};

// Why a borrower has left a lender.
enum loan_end {
    LOAN_END_ROTATED,
    LOAN_END_NOT_NEEDED, // the node no longer borrows this coin
    LOAN_END_DISCONNECTED,
    LOAN_END_WITHDRAWN, // the lender has no template at present
    LOAN_END_UNUSABLE,  // its template was unusable for LOAN_BEHIND_MS
    LOAN_END_UNTRUSTED, // the owner has changed the trusted lenders
    LOAN_END_SILENT,    // no fault, because the outage may be that of the borrower's own line
    // Faults: the lender is avoided for a time. It gets no penalty points and stays a peer.
    LOAN_END_BEHIND,
    LOAN_END_INVALID,
    LOAN_END_UNDELIVERED,
};

static inline bool loan_end_is_fault(enum loan_end end)
{
    return end >= LOAN_END_BEHIND;
}

// The lender's answer to a found block. The numbers are those of docs/protocol/wire.md.
enum loan_receipt {
    LOAN_RECEIPT_SUBMITTED,   // completed, and stored or answered by a daemon
    LOAN_RECEIPT_KNOWN,       // it was handed over before
    LOAN_RECEIPT_NO_TEMPLATE, // the lender does not have its template
    LOAN_RECEIPT_INVALID,     // it does not match its template, or lacks the work
    LOAN_RECEIPT_NONE,        // never sent: no answer, or one of a later version
    LOAN_RECEIPT_LATER,       // never sent: see block_handed_over
};

// Where the lender's daemon has an auxiliary block. The numbers are those of docs/protocol/wire.md.
enum loan_place {
    LOAN_PLACE_OPEN, // not mature yet, or unknown
    LOAN_PLACE_MATURE,
    LOAN_PLACE_REPLACED,
};

// A block that a miner of the borrower has found.
struct loan_block {
    enum coin coin;
    struct node_id lender;
    struct hash256 id;       // names it in `handed_over`; not sent
    struct bytes_view bytes; // 1 to LOAN_BLOCK_MAX
};

// An empty block that a miner of this node has found.
struct loan_offer {
    struct hash256 id, prev;
    struct bytes_view block; // whole; 1 to LOAN_BLOCK_MAX bytes
    struct bytes_view share; // empty for a solo block
};

// Needed only by a node that calls network_borrow.
struct loan_borrower_events {
    void *context;
    // Checks a template. Called again every second and after new headers, for the present lender,
    // candidates and scouts.
    struct loan_check (*check)(void *context, enum coin coin, const struct bytes_view *bytes);
    // Delivers the template to mine on from now on; `check` has just found it CURRENT or BEHIND.
    // `lender` is now the present lender.
    void (*template_arrived)(void *context, enum coin coin, const struct loan_lender *lender,
                             const struct bytes_view *bytes);
    // A loan has ended. is_lost: `lender` was the present lender, and has no successor. Otherwise
    // its successor's template has arrived already, or the call reports a fault of a candidate or
    // of a former lender.
    void (*lender_left)(void *context, enum coin coin, const struct loan_lender *lender,
                        enum loan_end end, bool is_lost);
    // Called once per network_hand_over; `block` has no bytes. The receipt is not verified.
    void (*handed_over)(void *context, const struct loan_block *block, enum loan_receipt receipt);
    // With allows_empty_blocks, while there is no lender: the headers on which the usable
    // templates of all peers that may not lend build. Called after each change, and every second.
    void (*tips_seen)(void *context, const struct hash256 *tips, size_t count);
    // Called at most once per network_ask_aux_ids, with the answer of a lender that is still
    // trusted. It runs only while input from the network is processed.
    void (*aux_ids_arrived)(void *context, const struct hash256 *ids, const enum loan_place *places,
                            size_t count);
};

// Needed only by a node that calls network_lend.
struct loan_lender_events {
    void *context;
    // The template of the last network_lend goes to its first borrower, so blocks may follow.
    void (*template_lent)(void *context, enum coin coin);
    // A peer hands over a block. After LOAN_RECEIPT_NONE it gets no answer, and repeats the block.
    // Limited to one call a second per peer, after a burst; submitted blocks do not count.
    // LOAN_RECEIPT_LATER: the block is submitted, but not safe yet. For a short time, each
    // network_send_receipts then repeats the call, until it gives a receipt.
    enum loan_receipt (*block_handed_over)(void *context, enum coin coin,
                                           const struct bytes_view *bytes);
    // A peer asks about auxiliary blocks. Sets a place for each, or returns false if the node
    // cannot tell; the peer then gets no answer. Limited like requests for templates.
    bool (*aux_ids_requested)(void *context, const struct hash256 *ids, enum loan_place *places,
                              size_t count);
};

// One coin's loans.
struct loan_stats {
    size_t borrowers;
    size_t candidates; // peers that may lend and are not avoided, the lender included
    size_t avoided;    // peers that may lend but are avoided
    size_t named;      // named lenders that are connected
    // The lender whose bar ends last. The time is past if none is barred.
    struct loan_lender barred;
    struct mono_time barred_until;
    enum loan_end barred_for;
    bool lacks_header; // headers are being fetched for a template
    bool has_refused;  // a peer's request for a template was refused within the last hour
};

#endif
