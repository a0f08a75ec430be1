// Answers the GET_ requests of peers from the share-chain. Limits per peer: a byte rate, and
// answers of at most PEER_ANSWER_BYTES_MAX. Used by network/answers.c only.
#ifndef SHOAL_DHT_GOSSIP_SERVE_H
#define SHOAL_DHT_GOSSIP_SERVE_H

#include "dht/gossip/chain.h"
#include "dht/gossip/peer_message.h"
#include "dht/transport/transport.h"
#include "node/base/bytes.h"
#include "node/base/time.h"
#include "node/base/pacing/token_bucket.h"

#define SERVE_BYTES_SECOND (16u << 20) // to one peer
#define SERVE_BURST        (32u << 20) // after a pause
#define SERVE_QUEUE_MAX    32          // waiting requests of one peer; then the oldest is dropped

// The state for one peer; all zeros at first.
struct serve {
    struct token_bucket bytes;
    struct serve_draft *draft; // what was read for a request that waits for the disk
};

// Whether an answer may be made now. If not, *when is the earliest time for it.
bool serve_is_allowed(struct serve *serve, struct now now, struct mono_time *when);
// Appends the payload of the answer to *out and charges it; *type is set to the answer's type.
// FOUND_NO: the message is not a GET_ request. FOUND_LATER: a read waits for the disk, and nothing
// is charged. The next call must have the same request, and continues where this one has stopped.
enum found serve_answer(const struct network_chain *chain, const struct peer_message *request,
                        struct serve *serve, enum peer_message_type *type, struct buffer *out);
// Gives up the request that waits for the disk, if any. Its reads are charged, because a peer can
// cause this.
void serve_drop_draft(struct serve *serve);

#endif
