// Examines each worker for the troubles of kinds.c, and groups the workers: 50 machines behind one
// failed switch are one event. A worker that returns within look.away_ms causes no event, and an
// outage of the node does not count as its absence. Reported troubles survive a restart.
//
// This module does no I/O. detectors.c calls it regularly, and notify.c stores its state.
#ifndef SHOAL_NODE_NOTIFY_DETECTORS_WORKERS_H
#define SHOAL_NODE_NOTIFY_DETECTORS_WORKERS_H

#include "node/base/encoding/codec.h"
#include "node/base/env.h"
#include "node/notify/messages/event.h"
#include "node/notify/detectors/look.h"

struct watch_workers;

struct watch_workers *watch_workers_new(const struct env *env, notify_happened *happened,
                                        void *context, struct now now);
void watch_workers_free(struct watch_workers *watch);
// Begins or continues a look, with at most WATCH_WORKERS_AT_ONCE visits of workers. Returns false
// if it needs another call.
#define WATCH_WORKERS_AT_ONCE 4096
bool watch_workers_look(struct watch_workers *watch, const struct look *look);
// Returns whether the state to save has changed since the last call.
bool watch_workers_has_changed(struct watch_workers *watch);
// Encodes some workers ahead of watch_workers_save, which must follow before the next look. Returns
// false if more are left.
bool watch_workers_prepare(struct watch_workers *watch);
void watch_workers_save(struct watch_workers *watch, struct codec *codec);
// Set has_bits for a record of version 2, which has a bit for each trouble instead of its name.
void watch_workers_load(struct watch_workers *watch, struct codec *codec, bool has_bits,
                        struct now now);

#endif
