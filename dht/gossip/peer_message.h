// Messages between peers (docs/protocol/wire.md, Messages). Each one is a frame of its type with a
// msgpack array. Unknown trailing elements are skipped. Everything else that differs from the list
// below is malformed, including bytes after the array, signed numbers, empty shares or items, and
// BODIES or AUX_IDS whose numbers of items and ids differ. Pure functions; decoding returns
// pointers into the bytes and allocates nothing.
//
//   HELLO       [version, height, bin(32) tip id, bin(32) work little-endian, capabilities, port,
//                time, switch, oldest, blocks]
//   SHARE       [bin share, steps]             LINK    [bin share, bin body, steps]
//   HAVE, WANT  [bin(32 n) ids], 1..PEER_IDS_MAX
//   GET_LINKS   [request, max, bin(32 n) locator]   LINKS   [request, bin(32) from, bin skeletons]
//   GET_HEADERS [request, max, bin(32 n) locator, bin(32) wanted]
//                                              HEADERS [request, bin(80 n) headers]
//   GET_BODIES  [request, bin(32 n) ids]            BODIES  [request, bin(32 n) ids, bin bodies]
//   GET_SHARES  [request, bin(32 n) ids]            SHARES  [request, bin shares]
//   GET_LOOSE   [request]                           LOOSE   [request, bin(32 n) ids]
//   CHOKE, UNCHOKE []                          PEERS   [bin records]
//   BLOCK       [bin share, bin block]         BYE     [reason]
//   AUX_BLOCK   [bin share, bin transactions]
//   BORROW      [coin, is_wanted]              TEMPLATE [coin, bin template, which may be empty]
//   HAND_OVER   [request, coin, bin block]     RECEIPT  [request, receipt]
//   EMPTY_BLOCK [bin block]
//   GET_AUX_IDS [bin(32 n) ids], 0..PEER_IDS_MAX    AUX_IDS [bin(32 n) ids, bin(n) places]
//
// wanted: the header at which the answer should end, on any branch; 32 zeros or left out: the best
// chain. time: the sender's clock in seconds since 1970; 0: not given. steps: number of
// further hops that push the share to all their peers; left out if 0.
//
// skeletons, bodies, shares and records are sequences of u16 (bodies: u32) size, little-endian, and
// that many bytes. An answer leaves out what the node does not have and what does not fit; the
// requester has to check what is missing.
#ifndef SHOAL_DHT_GOSSIP_PEER_MESSAGE_H
#define SHOAL_DHT_GOSSIP_PEER_MESSAGE_H

#include <stddef.h>
#include <stdint.h>
#include "dht/gossip/chain.h"
#include "node/base/bytes.h"
#include "node/base/encoding/hash.h"

#define PEER_VERSION          1
#define PEER_IDS_MAX          64   // ids in HAVE, WANT, GET_AUX_IDS or AUX_IDS
#define PEER_GET_IDS_MAX      128  // ids in GET_BODIES or GET_SHARES; answers may hold fewer
#define PEER_LOOSE_IDS_MAX    4096 // ids in LOOSE
#define PEER_RECORDS_MAX      16
#define PEER_ANSWER_BYTES_MAX (130u << 10) // of one answer to a GET_; fits the largest body
#define PEER_ANSWER_OVERHEAD  32           // array, request and the heads of two byte strings
#define PEER_BLOCK_SIZE_MAX   ((8u << 20) - CHAIN_SHARE_MAX - 256)
#define PEER_AUX_SIZE_MAX     1000000 // transactions of an auxiliary block
#define PEER_TEMPLATE_MAX     2048
#define PEER_HAND_OVER_MAX    (128u << 10) // a found block without its transactions
#define PEER_CAN_LOAN         1u // capability: supports the messages from BORROW to RECEIPT
#define PEER_CAN_EMPTY_BLOCK  2u // capability: supports EMPTY_BLOCK
#define PEER_CAN_AUX_IDS      4u // capability: supports GET_AUX_IDS and AUX_IDS

struct shared_bytes;

enum peer_message_type {
    PEER_HELLO = 16, // TRANSPORT_TYPE_MIN
    PEER_SHARE,
    PEER_LINK,
    PEER_HAVE,
    PEER_WANT,
    PEER_GET_LINKS,
    PEER_LINKS,
    PEER_GET_HEADERS,
    PEER_HEADERS,
    PEER_GET_BODIES,
    PEER_BODIES,
    PEER_GET_SHARES,
    PEER_SHARES,
    PEER_CHOKE,
    PEER_UNCHOKE,
    PEER_PEERS,
    PEER_BLOCK,
    PEER_BYE,
    PEER_GET_LOOSE,
    PEER_LOOSE,
    PEER_AUX_BLOCK,
    PEER_BORROW,
    PEER_TEMPLATE,
    PEER_HAND_OVER,
    PEER_RECEIPT,
    PEER_EMPTY_BLOCK,
    PEER_GET_AUX_IDS,
    PEER_AUX_IDS,
    PEER_TYPES_END
};
// Label for logs and metrics, for instance "share".
const char *peer_message_label(enum peer_message_type type);

enum peer_bye {
    PEER_BYE_STOPPING,   // the node is shutting down
    PEER_BYE_FULL,       // no free slot
    PEER_BYE_EVICTED,    // the slot was given to a better peer
    PEER_BYE_BANNED,     // the peer is banned
    PEER_BYE_DUPLICATE,  // the two nodes are already connected
    PEER_BYE_NOT_NEEDED, // tried, but other peers are closer
    PEER_BYE_UNKNOWN,    // a reason of a later version
};
const char *peer_bye_text(enum peer_bye reason);

// Faults of a peer. network/peers.c assigns the penalties.
enum peer_fault {
    PEER_FAULT_MALFORMED,
    PEER_FAULT_OUT_OF_ORDER,  // a message before HELLO
    PEER_FAULT_INVALID_SHARE, // or link, or block
    PEER_FAULT_JUNK_ID,       // announced an id that cannot be a share
    PEER_FAULT_FLOOD,         // more messages than an honest node can send
    PEER_FAULT_BAD_PROOF,     // invalid skeletons
    PEER_FAULT_BAD_HEADERS,   // headers that break the coin's rules
    PEER_FAULT_BAD_ANSWER,    // an unrequested answer, or one with an invalid share
    PEER_FAULT_FALSE_CLAIM,   // its chain has less work than its HELLO stated
    PEER_FAULTS_COUNT
};

struct peer_message {
    enum peer_message_type type;
    uint32_t request;      // of GET_, HAND_OVER and their answers: chosen by the requester
    uint32_t max;          // GET_LINKS, GET_HEADERS: 1..CHAIN_SKELETONS_MAX, CHAIN_HEADERS_MAX
    uint32_t version;      // of HELLO, like the next five
    uint32_t capabilities; // PEER_CAN_...
    uint16_t port;         // the sender's listening port; 0: none
    uint32_t time;         // the sender's clock, see above
    uint32_t switch_level; // coin level of the sender's newest change of rules; 0: none
    struct chain_tip tip;
    enum peer_bye bye;       // of BYE
    struct hash256 from;     // of LINKS
    struct hash256 wanted;   // of GET_HEADERS; zeros: the best chain
    struct bytes_view ids;   // 32 bytes each; in GET_LINKS and GET_HEADERS the locator
    struct bytes_view share; // of SHARE, LINK, BLOCK, AUX_BLOCK
    uint32_t steps;          // of SHARE, LINK
    struct bytes_view body;  // LINK: the body; AUX_BLOCK: the transactions; else a block
    struct bytes_view items; // headers, skeletons, bodies, shares, records or places; well-formed
    uint32_t coin;      // of BORROW, TEMPLATE and HAND_OVER: enum coin, or one of a later version
    uint32_t is_wanted; // of BORROW; 0 ends the loan
    uint32_t receipt;   // of RECEIPT: enum loan_receipt, or one of a later version
    struct bytes_view block_template; // of TEMPLATE
};

// Appends the payload of a message, which must respect the limits above.
void peer_message_encode(const struct peer_message *message, struct buffer *out);
// Encodes a message into new bytes that several connections can send. nullptr if it is too large.
struct shared_bytes *peer_message_pack(const struct peer_message *message);
// False if the message is malformed or of unknown type. Checks every item of its sequences.
bool peer_message_decode(uint8_t type, const void *data, size_t size, struct peer_message *message);
// Largest payload of this type; 0 for unknown types. Used before memory is allocated.
size_t peer_message_size_max(uint8_t type);

// The cost of a gossip message with this payload size in the rate limits: one token for each id,
// choke, share or block. Large shares and blocks cost more. 0 for other types.
size_t peer_message_tokens(enum peer_message_type type, size_t size);

// The coin of BLOCK or AUX_BLOCK.
enum coin peer_block_coin(enum peer_message_type type);

size_t peer_ids_count(const struct bytes_view *ids);
struct hash256 peer_id_at(const struct bytes_view *ids, size_t i);
// Iterates over the items of a decoded message; headers are items of 80 bytes. Start with *offset =
// 0; false at the end.
bool peer_item_next(const struct peer_message *message, size_t *offset, struct bytes_view *item);
size_t peer_items_count(const struct peer_message *message);
// The block header in an item of HEADERS, LINKS or SHARES; nullptr if the item is too short.
const uint8_t *peer_item_header(enum peer_message_type type, const struct bytes_view *item);
// The id of a share: the double SHA-256 of its header, on every chain (docs/protocol/protocol.md,
// section 0). False if the share is too short to contain a header.
bool peer_share_id(const struct bytes_view *share, struct hash256 *id);
// Whether LINKS, BODIES or SHARES may have been truncated: another item of the largest size would
// not have fitted.
bool peer_answer_is_full(const struct peer_message *answer);
// The type of the answer to a request; PEER_TYPES_END if it has no request number or is no GET_.
enum peer_message_type peer_message_answer(enum peer_message_type request);
// Appends one item of a message of this type to a buffer that becomes its `items`.
void peer_item_write(enum peer_message_type type, const void *data, size_t size,
                     struct buffer *out);

#endif
