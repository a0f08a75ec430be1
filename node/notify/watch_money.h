// Reports found blocks, payments, new best shares, and a summary once a day. Only what happens from
// its first look on is news; its progress survives a restart.
#ifndef SHOAL_NODE_NOTIFY_WATCH_MONEY_H
#define SHOAL_NODE_NOTIFY_WATCH_MONEY_H

#include "node/base/codec.h"
#include "node/base/coin.h"
#include "node/base/env.h"
#include "node/notify/event.h"
#include "node/notify/look.h"
#include "node/notify/paid_marks.h"

struct watch_money;

struct watch_money *watch_money_new(const struct env *env, notify_happened *happened,
                                    void *context);
void watch_money_free(struct watch_money *watch);
// zone_s: offset of the local time zone, for the hour of the summary.
void watch_money_look(struct watch_money *watch, const struct look *look, int64_t zone_s);
// The marks have a record of their own. Load it before the rest of the state.
struct paid_marks *watch_money_marks(struct watch_money *watch, enum coin coin);
bool watch_money_has_changed(struct watch_money *watch);
void watch_money_save(struct watch_money *watch, struct codec *codec);
void watch_money_load(struct watch_money *watch, struct codec *codec);
// The blocks whose loss would be news. They end the saved state, as earlier releases lack them.
void watch_money_open_fields(struct codec *codec, struct watch_money *watch);

#endif
