// Summarises any number of workers for one message, in bounded memory and short steps. It keeps the
// facts of the first workers by name. The others are *folded* into one fact that is never shown
// alone, which preserves the sums, the earliest start and the latest end.
#ifndef SHOAL_NODE_NOTIFY_MESSAGES_DIGEST_H
#define SHOAL_NODE_NOTIFY_MESSAGES_DIGEST_H

#include "node/notify/messages/event.h"

#define DIGEST_FACTS_MAX 512

// A zeroed struct is empty.
struct notify_digest {
    struct notify_fact *facts;
    size_t count, capacity;
    size_t folded_count;
};

// Adds a fact. If the digest has DIGEST_FACTS_MAX facts, it folds some first.
void digest_add(struct notify_digest *digest, const struct notify_fact *fact);
// Adds a fact without folding any: for blocks and payments.
void digest_keep(struct notify_digest *digest, const struct notify_fact *fact);
// The event borrows the facts.
struct notify_event digest_event(const struct notify_digest *digest, const char *kind,
                                 struct wall_time at);
void digest_clear(struct notify_digest *digest);
// The order of facts in a message: by height, then by name, with shed-2 before shed-10.
int digest_compare(const void *a, const void *b);

#endif
