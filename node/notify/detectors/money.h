// Reports found blocks, payments, new best shares, and a summary once a day. Events from before the
// first look are not reported. After a restart or a change of pool, reporting continues where it
// stopped.
#ifndef SHOAL_NODE_NOTIFY_DETECTORS_MONEY_H
#define SHOAL_NODE_NOTIFY_DETECTORS_MONEY_H

#include "node/base/encoding/codec.h"
#include "node/base/coin.h"
#include "node/base/env.h"
#include "node/notify/messages/event.h"
#include "node/notify/detectors/look.h"
#include "node/notify/detectors/paid_marks.h"

struct detector_money;

struct detector_money *detector_money_new(const struct env *env, notify_happened *happened,
                                          void *context);
void detector_money_free(struct detector_money *detector);
// zone_s is the offset of the local time zone, which decides when the summary is due.
void detector_money_look(struct detector_money *detector, const struct look *look, int64_t zone_s);
// Reports the blocks, payments and losses that have waited for the end of a pause.
void detector_money_flush(struct detector_money *detector, const struct look *look);
// Call it after loading a record that was written in another pool.
void detector_money_change_pool(struct detector_money *detector);
// Returns the marks of reported finds.
struct paid_marks *detector_money_finds(struct detector_money *detector, enum coin coin);
// Returns the marks of reported payments. Load their separate record before detector_money_load.
struct paid_marks *detector_money_marks(struct detector_money *detector, enum coin coin);
bool detector_money_has_changed(struct detector_money *detector);
void detector_money_save(struct detector_money *detector, struct codec *codec);
void detector_money_load(struct detector_money *detector, struct codec *codec);
// Reads or writes the blocks whose loss would still be reported. They come late in the record,
// because earlier releases lack them.
void detector_money_open_fields(struct codec *codec, struct detector_money *detector);
// The times that addresses have spent solo or at a fall-back pool. They follow those blocks.
void detector_money_save_times(struct detector_money *detector, struct codec *codec);
void detector_money_load_times(struct detector_money *detector, struct codec *codec);

#endif
