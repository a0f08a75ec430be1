// Runs the three sources of notifications: the node's problems, its workers and its money. Each
// event is reported once, even across a restart or a change of pool. This module does no I/O:
// notify.c calls it, and state.c stores its records.
#ifndef SHOAL_NODE_NOTIFY_DETECTORS_DETECTORS_H
#define SHOAL_NODE_NOTIFY_DETECTORS_DETECTORS_H

#include "node/base/coin.h"
#include "node/notify/messages/event.h"
#include "node/notify/detectors/look.h"
#include "node/notify/detectors/paid_marks.h"
#include "node/base/bytes.h"
#include "node/base/env.h"

struct detectors;

// Events from before `now` are not reported.
struct detectors *detectors_new(const struct env *env, notify_happened *happened, void *context,
                                struct now now);
void detectors_free(struct detectors *detectors);
// Begins or continues a look. Returns false if it needs another call (detector_workers_look).
bool detectors_look(struct detectors *detectors, const struct look *look);
// Reports the collected news about money at once, and notes the workers for a change of pool. Call
// it between looks.
void detectors_stop(struct detectors *detectors, const struct look *look);
// Encodes a part of the record, so that saving a large site does not block the event loop. Returns
// false if more is left. detectors_save must follow before the next look.
bool detectors_prepare(struct detectors *detectors);
// Writes the record. Returns false if nothing has changed since the last call, or if the record
// does not fit.
bool detectors_save(struct detectors *detectors, struct buffer *out);
// Ignores a record of an unknown version. What a restored one lists as reported is in doubt: it may
// have been reported as over since, so it is news again once it is found to last.
void detectors_load(struct detectors *detectors, const void *record, size_t size, bool is_restored,
                    struct now now);
// Call it after loading a record that was written in another pool of the same coin.
void detectors_change_pool(struct detectors *detectors, struct now now);
// Returns the marks of reported finds.
struct paid_marks *detectors_finds(struct detectors *detectors, enum coin coin);
// Returns the marks of reported payments. Load their separate record before detectors_load.
struct paid_marks *detectors_marks(struct detectors *detectors, enum coin coin);

#endif
