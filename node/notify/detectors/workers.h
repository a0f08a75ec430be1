// Examines each worker for the troubles of kinds.c, and groups the workers: 50 machines behind one
// failed switch are one event. A worker that returns within look.absent_ms causes no event, and
// after an outage of the node it gets time to return. Reported troubles survive a restart and
// a change of pool.
//
// This module does no I/O. detectors.c calls it regularly, and notify.c stores its state.
#ifndef SHOAL_NODE_NOTIFY_DETECTORS_WORKERS_H
#define SHOAL_NODE_NOTIFY_DETECTORS_WORKERS_H

#include "node/base/encoding/codec.h"
#include "node/base/env.h"
#include "node/notify/messages/event.h"
#include "node/notify/detectors/look.h"

struct detector_workers;

struct detector_workers *detector_workers_new(const struct env *env, notify_happened *happened,
                                              void *context, struct now now);
void detector_workers_free(struct detector_workers *detector);
// Begins or continues a look, with at most DETECTOR_WORKERS_AT_ONCE visits of workers. Returns
// false if it needs another call.
#define DETECTOR_WORKERS_AT_ONCE 4096
bool detector_workers_look(struct detector_workers *detector, const struct look *look);
// Notes which workers to await if the next start is in another pool. Call it between looks, before
// the node disconnects its miners.
void detector_workers_stop(struct detector_workers *detector, const struct look *look);
// Call it after loading a record that was written in another pool of the same coin.
void detector_workers_change_pool(struct detector_workers *detector, struct now now);
// Returns whether the state to save has changed since the last call.
bool detector_workers_has_changed(struct detector_workers *detector);
// Encodes some workers ahead of detector_workers_save, which must follow before the next look.
// Returns false if more are left.
bool detector_workers_prepare(struct detector_workers *detector);
void detector_workers_save(struct detector_workers *detector, struct codec *codec);
// Set has_bits for a record of version 2, which has a bit for each trouble instead of its name.
void detector_workers_load(struct detector_workers *detector, struct codec *codec, bool has_bits,
                           bool is_restored, struct now now);

#endif
