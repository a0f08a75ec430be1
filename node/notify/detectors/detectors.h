// Runs the three sources of notifications: the node's problems, its workers and its money. Each
// event is reported once, even across a restart. This module does no I/O: notify.c calls it and
// stores its record.
#ifndef SHOAL_NODE_NOTIFY_DETECTORS_DETECTORS_H
#define SHOAL_NODE_NOTIFY_DETECTORS_DETECTORS_H

#include "node/base/coin.h"
#include "node/notify/messages/event.h"
#include "node/notify/detectors/look.h"
#include "node/notify/detectors/paid_marks.h"
#include "node/base/bytes.h"
#include "node/base/env.h"

struct watches;

// Events from before `now` are not reported.
struct watches *watches_new(const struct env *env, notify_happened *happened, void *context,
                            struct now now);
void watches_free(struct watches *watches);
// Begins or continues a look. Returns false if it needs another call (watch_workers_look).
bool watches_look(struct watches *watches, const struct look *look);
// Encodes a part of the record, so that saving a large site does not block the event loop. Returns
// false if more is left. watches_save must follow before the next look.
bool watches_prepare(struct watches *watches);
// Writes the record. Returns false if nothing has changed since the last call, or if the record
// does not fit.
bool watches_save(struct watches *watches, struct buffer *out);
// Ignores a record of an unknown version.
void watches_load(struct watches *watches, const void *record, size_t size, struct now now);
// Returns the marks of reported payments. Load their separate record before watches_load.
struct paid_marks *watches_marks(struct watches *watches, enum coin coin);

#endif
