// What one message needs of any number of workers, in bounded memory and without a long step: the
// facts of the first ones by name. The others are *folded* into a fact that no text shows alone, so
// that sums of figures, the first beginning and the last end stay the same.
#ifndef SHOAL_NODE_NOTIFY_DIGEST_H
#define SHOAL_NODE_NOTIFY_DIGEST_H

#include "node/notify/event.h"

#define DIGEST_FACTS_MAX 512

// A zeroed struct is empty.
struct notify_digest {
    struct notify_fact *facts;
    size_t count, capacity;
    size_t folded_count;
};

// Folds some facts first if it has DIGEST_FACTS_MAX.
void digest_add(struct notify_digest *digest, const struct notify_fact *fact);
// Folds none: for blocks and payments.
void digest_keep(struct notify_digest *digest, const struct notify_fact *fact);
// The event borrows the facts.
struct notify_event digest_event(const struct notify_digest *digest, const char *kind,
                                 struct wall_time at);
void digest_clear(struct notify_digest *digest);
// The order of facts in a message: by height, then by name, with shed-2 before shed-10.
int digest_compare(const void *a, const void *b);

#endif
