// Decides which receivers get a message about an event, and adds the message to the history.
#include <string.h>
#include "node/base/addresses/url.h"
#include "node/notify/notify_internal.h"
#include "node/notify/messages/compose.h"
#include "node/notify/messages/history.h"
#include "node/view/money/wait.h"
#include "node/view/problems/kinds.h"

#define STEP_ADDRESSES 256 // whose messages are written in one turn of the loop

// ntfy.sh accepts 60 messages at once and 250 a day from one IP address, for all topics together.
// Guests get half of both. The operator can exempt the node from the limits of another server.
#define PUBLIC_NTFY "ntfy.sh"
static const struct token_limit guests_limit = {.count = 95, .per_ms = 86400e3, .burst = 30};

static void add_for_program(void *context, const struct script *,
                            const struct notify_message *message)
{
    delivery_add(context, "", message);
}

// An event about workers may have folded facts, so programs and receivers of one address get it
// from the backlog, like owners.
static bool is_of_workers(const struct notify_event *event)
{
    return notify_kind_find(event->kind)->subject == NOTIFY_OF_WORKERS;
}

// The event has one fact.
static void add_for_worker(void *context, const struct notify_event *event)
{
    const struct notify *notify = context;
    for (size_t i = 0; i < notify->to_count; i++) {
        if (notify->to[i]->receiver.kind == RECEIVER_PROGRAM && is_of_workers(event))
            compose_for_program(event, notify->options.pool, add_for_program, notify->to[i]);
    }
}

static void add_within_budget(struct notify *notify, struct notify_delivery *to, const char *topic,
                              const struct notify_message *message)
{
    if (message->is_guest && url_part_is(url_split(to->receiver.url).host, PUBLIC_NTFY) &&
        !token_bucket_take(&notify->guests_budget, &guests_limit, 1, notify_now(notify).mono))
        notify->dropped++;
    else
        delivery_add(to, topic, message);
}

// The wait of an address is costly, so it is found only for the summaries that are sent.
static bool compose_for(const struct notify *notify, const struct notify_event *event,
                        const struct script *payout, struct notify_message *message)
{
    struct notify_event told = *event;
    if (payout != nullptr && strcmp(event->kind, "summary") == 0)
        told.wait_s = view_expected_wait(notify->options.view, payout);
    return compose_message(&told, notify->options.pool, payout, message);
}

// The event has the facts about one address.
static void add_for_owner(void *context, const struct notify_event *event)
{
    struct notify *notify = context;
    const struct script *payout = &event->facts[0].payout;
    struct notify_message message;
    char topic[NOTIFY_TOPIC_SIZE];
    if (!compose_message(event, notify->options.pool, payout, &message))
        return;
    history_add(notify->history, payout, &message);
    notify_topic_of(notify, payout, topic);
    for (size_t i = 0; i < notify->to_count; i++) {
        if (delivery_is_for_owners(notify->to[i]) && compose_for(notify, event, payout, &message))
            add_within_budget(notify, notify->to[i], topic, &message);
        else if (is_of_workers(event) && script_equal(&notify->to[i]->payout, payout))
            add_within_budget(notify, notify->to[i], "", &message);
    }
}

static void offer(struct notify *notify, struct notify_delivery *to,
                  const struct notify_event *event)
{
    struct notify_message message;
    const struct script *payout = to->payout.size > 0 ? &to->payout : nullptr;
    if (to->receiver.kind == RECEIVER_PROGRAM)
        compose_for_program(event, notify->options.pool, add_for_program, to);
    else if (!delivery_is_for_owners(to) && compose_for(notify, event, payout, &message))
        add_within_budget(notify, to, "", &message);
}

void notify_dispatch(void *context, const struct notify_event *event)
{
    struct notify *notify = context;
    struct notify_message message;
    log_event(notify->options.env->log, LOG_INFO, "notify", "notification",
              LOG_TEXT("about", event->kind), LOG_U64("count", event->count + event->folded_count));
    struct notify_event shown = *event; // visitors read the history
    shown.verdict = event->public_verdict;
    bool is_news = compose_message(&shown, notify->options.pool, nullptr, &message);
    if (is_news)
        history_add(notify->history, nullptr, &message);
    if (is_news && event->verdict.label != nullptr)
        compose_message(event, notify->options.pool, nullptr, &message);
    backlog_add(&notify->backlog, event);
    for (size_t i = 0; i < notify->to_count; i++) {
        struct notify_delivery *to = notify->to[i];
        bool is_selective = to->receiver.kind == RECEIVER_PROGRAM || to->payout.size > 0;
        if (is_selective && !is_of_workers(event))
            offer(notify, to, event);
        else if (!is_selective && !delivery_is_for_owners(to) && is_news)
            delivery_add(to, "", &message); // the same for all receivers of the operator
    }
}

// Reports a failing receiver. The message names it, so it reaches neither owners nor the history.
// Other failing receivers are left out: without internet, each would queue a message about all
// others.
void notify_dispatch_failure(void *context, const struct notify_event *event)
{
    struct notify *notify = context;
    struct notify_event told = *event;
    told.code = view_problem_code(PROBLEM_RECEIVER, COIN_OWN);
    for (size_t i = 0; i < notify->to_count; i++) {
        struct notify_delivery *to = notify->to[i];
        if (!delivery_is_failing(to) && strcmp(to->id, event->code) != 0)
            offer(notify, to, &told);
    }
}

void notify_dispatch_backlog(struct notify *notify)
{
    backlog_take(&notify->backlog, STEP_ADDRESSES,
                 &(struct backlog_readers){add_for_worker, add_for_owner, notify});
}
