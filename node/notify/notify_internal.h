// The state that notify.c shares with the files notify_*.c.
#ifndef SHOAL_NODE_NOTIFY_NOTIFY_INTERNAL_H
#define SHOAL_NODE_NOTIFY_NOTIFY_INTERNAL_H

#include "node/base/pacing/token_bucket.h"
#include "node/notify/detectors/detectors.h"
#include "node/notify/detectors/node.h"
#include "node/notify/messages/backlog.h"
#include "node/notify/notify.h"
#include "node/notify/receivers/delivery.h"

#define NOTIFY_TOPIC_SIZE 65

struct notify {
    struct notify_options options;
    struct delivery_means means;
    struct net_timer *timer;
    struct roster *roster;
    struct detectors *detectors;
    struct notify_history *history;
    // The detectors' state is saved only once this is empty, so that a crash loses no message.
    struct notify_backlog backlog;
    bool is_looking;               // the detectors need another turn
    bool is_saving;                // encoding their record needs another turn
    uint64_t number_before;        // outbox_last_number when the current look began
    struct detector_node failures; // of receivers; the code of each is the receiver's id
    struct notify_delivery *to[NOTIFY_RECEIVERS_MAX];
    size_t to_count;
    uint64_t dropped; // by receivers that are removed, and over guests_limit
    struct token_bucket guests_budget;
    int64_t absent_ms, away_ms; // as in struct look
    bool is_one_of_several;
    struct mono_time look_at;
    uint8_t secret[NOTIFY_SECRET_SIZE]; // of the owners' topics, unless one is configured
};

static inline struct now notify_now(const struct notify *notify)
{
    return book_clock_now(notify->options.clock, net_loop_now(notify->options.loop));
}

// notify_topics.c
bool notify_open_secret(struct notify *notify);
void notify_topic_of(const struct notify *notify, const struct script *payout,
                     char out[NOTIFY_TOPIC_SIZE]);

// notify_dispatch.c. The context is the struct notify.
void notify_dispatch(void *context, const struct notify_event *event);
void notify_dispatch_failure(void *context, const struct notify_event *event);
// Writes the messages of the next few addresses in the backlog.
void notify_dispatch_backlog(struct notify *notify);

// notify_receivers.c
void notify_update_roster(struct notify *notify);
// Makes the configured receivers match `config`.
void notify_configure_receivers(struct notify *notify, const struct config *config);
// Adds the receivers that are in the store. False if it cannot be read.
bool notify_load_receivers(struct notify *notify);

#endif
