// Stores what the detectors have reported. All these records follow the node into another pool:
//
//   RECORD_NOTIFY_PAID, RECORD_NOTIFY_FOUND  the marks of each chain (paid_marks.h)
//   RECORD_NOTIFY_WATCH  the id of the pool, the name of its chain, and the record of detectors.h,
//                        which a pool of another coin ignores
//
// Releases up to 0.9.0 have the detectors' record in RECORD_NOTIFY_STATE, which names no chain and
// therefore stays with its pool.
#ifndef SHOAL_NODE_NOTIFY_STATE_H
#define SHOAL_NODE_NOTIFY_STATE_H

#include "node/notify/detectors/detectors.h"
#include "node/notify/options.h"

#define NOTIFY_STATE_SIZE_MAX (8u << 20)

// False if the store cannot be read.
bool notify_state_load(struct detectors *detectors, const struct notify_options *options,
                       bool is_restored, struct now now);
// Writes only what has changed.
void notify_state_save(struct detectors *detectors, const struct notify_options *options);

#endif
