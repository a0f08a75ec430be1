// The three watches together: of the node, of its workers and of money. They report each event
// once; their saved state keeps it so over a restart. No I/O: notify.c calls them and stores the
// record.
#ifndef SHOAL_NODE_NOTIFY_WATCHES_H
#define SHOAL_NODE_NOTIFY_WATCHES_H

#include "node/base/coin.h"
#include "node/notify/event.h"
#include "node/notify/look.h"
#include "node/notify/paid_marks.h"
#include "node/base/bytes.h"
#include "node/base/env.h"

struct watches;

// What happened before `now` is no news.
struct watches *watches_new(const struct env *env, notify_happened *happened, void *context,
                            struct now now);
void watches_free(struct watches *watches); // NULL is allowed
// Begins or continues a look. Returns false if it needs another call (watch_workers_look).
bool watches_look(struct watches *watches, const struct look *look);
// Does a part of the work of watches_save, which must follow before the next look. Returns false if
// more is left.
bool watches_prepare(struct watches *watches);
// Writes the record. False if nothing has changed since the last call, or if it does not fit.
bool watches_save(struct watches *watches, struct buffer *out);
// Ignores a record of an unknown version.
void watches_load(struct watches *watches, const void *record, size_t size, struct now now);
// As watch_money_marks.
struct paid_marks *watches_marks(struct watches *watches, enum coin coin);

#endif
