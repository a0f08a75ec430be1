// Reports found blocks, payments, new best shares, and a summary once a day. Events from before the
// first look are not reported. After a restart, reporting continues where it stopped.
#ifndef SHOAL_NODE_NOTIFY_DETECTORS_MONEY_H
#define SHOAL_NODE_NOTIFY_DETECTORS_MONEY_H

#include "node/base/encoding/codec.h"
#include "node/base/coin.h"
#include "node/base/env.h"
#include "node/notify/messages/event.h"
#include "node/notify/detectors/look.h"
#include "node/notify/detectors/paid_marks.h"

struct watch_money;

struct watch_money *watch_money_new(const struct env *env, notify_happened *happened,
                                    void *context);
void watch_money_free(struct watch_money *watch);
// zone_s is the offset of the local time zone, which decides when the summary is due.
void watch_money_look(struct watch_money *watch, const struct look *look, int64_t zone_s);
// Returns the marks of reported payments. Load their separate record before watch_money_load.
struct paid_marks *watch_money_marks(struct watch_money *watch, enum coin coin);
bool watch_money_has_changed(struct watch_money *watch);
void watch_money_save(struct watch_money *watch, struct codec *codec);
void watch_money_load(struct watch_money *watch, struct codec *codec);
// Reads or writes the blocks whose loss would still be reported. They come last in the record,
// because earlier releases lack them.
void watch_money_open_fields(struct codec *codec, struct watch_money *watch);

#endif
