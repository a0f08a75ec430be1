// Answers the GET_ requests of peers from the share-chain. Limits per peer: a byte rate, and
// answers of at most PEER_ANSWER_BYTES_MAX. Used by network_answers.c only.
#ifndef SHOAL_DHT_GOSSIP_SERVE_H
#define SHOAL_DHT_GOSSIP_SERVE_H

#include <stdbool.h>
#include <stdint.h>
#include "dht/gossip/chain.h"
#include "dht/gossip/peer_message.h"
#include "dht/transport/transport.h"
#include "node/base/bytes.h"
#include "node/base/time.h"
#include "node/base/token_bucket.h"

#define SERVE_BYTES_SECOND (16u << 20) // to one peer
#define SERVE_BURST        (32u << 20) // after a pause
#define SERVE_QUEUE_MAX    32          // waiting requests of one peer; then the oldest is dropped

// Whether an answer may be made now. If not, *when is the earliest time for it. Each peer has a
// bucket.
bool serve_is_allowed(struct token_bucket *bucket, struct now now, struct mono_time *when);
// Appends the payload of the answer to *out and charges it; *type is set to the answer's type.
// False if the message is not a GET_ request, or if the disk has not responded in time: the answer
// may be made later (serve_is_allowed).
bool serve_answer(const struct network_chain *chain, const struct peer_message *request,
                  struct token_bucket *bucket, enum peer_message_type *type, struct buffer *out);

#endif
