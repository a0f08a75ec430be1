// The list of receivers: those of the configuration, and those that an operator has added, which
// are in the store.
#include <string.h>
#include "node/notify/notify_internal.h"
#include "node/notify/messages/compose.h"

void notify_update_roster(struct notify *notify)
{
    struct roster_member members[NOTIFY_RECEIVERS_MAX];
    size_t count = 0;
    for (size_t i = 0; i < notify->to_count; i++) {
        if (notify->to[i]->sender != nullptr)
            members[count++] = notify->to[i]->member;
    }
    struct roster_change change = roster_update(notify->roster, members, count, notify_now(notify));
    notify->dropped += change.dropped;
    if (change.orphaned > 0)
        log_event(notify->options.env->log, LOG_WARN, "notify",
                  "notifications of a removed receiver wait for its replacement",
                  LOG_TEXT("action", "add one of the same kind and payout address within a week"));
    if (change.dropped > 0)
        log_event(notify->options.env->log, LOG_WARN, "notify",
                  "removed receiver has no replacement, dropping its notifications",
                  LOG_U64("count", change.dropped));
}

static struct notify_delivery *find(const struct notify *notify, const char *id)
{
    for (size_t i = 0; i < notify->to_count; i++) {
        if (strcmp(notify->to[i]->id, id) == 0)
            return notify->to[i];
    }
    return nullptr;
}

bool notify_check(const struct notify *notify, const char *text, struct error *problem)
{
    if (notify->to_count < CONFIG_NOTIFY_MAX)
        return delivery_check(notify->options.pool, text, problem);
    return error_set(problem, "There are already %zu receivers; remove one.", notify->to_count);
}

static struct notify_delivery *add(struct notify *notify, const char *text, bool is_configured)
{
    char id[NOTIFY_ID_SIZE];
    delivery_id_of(text, id);
    struct notify_delivery *to = find(notify, id);
    if (to != nullptr || notify->to_count == NOTIFY_RECEIVERS_MAX)
        return to; // the same text twice
    to = delivery_new(&notify->means, text);
    to->is_configured = is_configured;
    notify->to[notify->to_count++] = to;
    return to;
}

static void remove_to(struct notify *notify, size_t i)
{
    notify->dropped += notify->to[i]->queue.dropped;
    delivery_free(notify->to[i], 0);
    notify->to_count--;
    memmove(&notify->to[i], &notify->to[i + 1],
            (notify->to_count - i) * sizeof(struct notify_delivery *));
}

// The record of an added receiver has its id as the key, and its text as the value.
static struct bytes_view view_of(const char *text)
{
    return (struct bytes_view){(const uint8_t *)text, strlen(text)};
}

bool notify_add(struct notify *notify, const char *text, char id[NOTIFY_ID_SIZE])
{
    struct error problem;
    struct notify_delivery *to =
        notify_check(notify, text, &problem) ? add(notify, text, false) : nullptr;
    if (to == nullptr)
        return false;
    memcpy(id, to->id, NOTIFY_ID_SIZE);
    if (!to->is_configured)
        record_put(notify->options.store, RECORD_NOTIFY_RECEIVER, view_of(to->id), view_of(text));
    notify_update_roster(notify);
    store_flush(notify->options.store);
    return true;
}

bool notify_can_remove(const struct notify *notify, const char *id)
{
    const struct notify_delivery *to = find(notify, id);
    return to != nullptr && !to->is_configured;
}

void notify_remove(struct notify *notify, const char *id)
{
    for (size_t i = 0; i < notify->to_count; i++) {
        if (notify->to[i] != find(notify, id))
            continue;
        record_remove(notify->options.store, RECORD_NOTIFY_RECEIVER, view_of(notify->to[i]->id));
        remove_to(notify, i);
        notify_update_roster(notify);
        store_flush(notify->options.store);
        break;
    }
}

bool notify_has(const struct notify *notify, const char *id)
{
    return find(notify, id) != nullptr;
}

int64_t notify_test(struct notify *notify, const char *id)
{
    struct notify_delivery *to = find(notify, id);
    struct now now = notify_now(notify);
    const struct notify_fact fact = {.sats = 0};
    struct notify_event event = {.kind = "test", .at = now.wall, .facts = &fact, .count = 1};
    struct notify_message message;
    if (to == nullptr)
        return -1;
    int64_t answers = to->answers;
    if (compose_message(&event, notify->options.pool, nullptr, &message))
        delivery_test(to, &message, now);
    return answers;
}

static bool is_in_config(const struct notify_delivery *to, const struct config *config)
{
    if (to->receiver.kind == RECEIVER_PROGRAM)
        return strcmp(to->receiver.url, config->notify_program) == 0;
    for (size_t i = 0; i < config->notify.count; i++) {
        if (strcmp(config->notify.items[i], to->text) == 0)
            return true;
    }
    return false;
}

static void add_program(struct notify *notify, const char *path)
{
    for (size_t i = 0; i < notify->to_count; i++) {
        if (notify->to[i]->receiver.kind == RECEIVER_PROGRAM)
            return;
    }
    if (path[0] != '\0' && notify->to_count < NOTIFY_RECEIVERS_MAX)
        notify->to[notify->to_count++] = delivery_new_program(&notify->means, path);
}

void notify_configure_receivers(struct notify *notify, const struct config *config)
{
    for (size_t i = notify->to_count; i > 0; i--) {
        if (notify->to[i - 1]->is_configured && !is_in_config(notify->to[i - 1], config))
            remove_to(notify, i - 1);
    }
    add_program(notify, config->notify_program);
    for (size_t i = 0; i < config->notify.count; i++)
        add(notify, config->notify.items[i], true);
    notify_update_roster(notify);
}

struct notify_totals notify_totals(const struct notify *notify)
{
    struct notify_totals totals = {.dropped = notify->dropped};
    for (size_t i = 0; i < notify->to_count; i++) {
        totals.failing += delivery_is_failing(notify->to[i]) ? 1 : 0;
        totals.waiting += notify->to[i]->queue.waiting;
        totals.dropped += notify->to[i]->queue.dropped;
    }
    return totals;
}

bool notify_find_failure(const struct notify *notify, size_t i, struct notify_failure *failure)
{
    for (size_t j = 0; j < notify->to_count; j++) {
        if (delivery_is_failing(notify->to[j]) && i-- == 0) {
            delivery_explain(notify->to[j], failure);
            return true;
        }
    }
    return false;
}

void notify_put_receivers(const struct notify *notify, struct sink *sink)
{
    for (size_t i = 0; i < notify->to_count; i++)
        delivery_put(notify->to[i], sink);
}

static bool load_receiver(void *context, struct bytes_view, struct bytes_view value)
{
    char text[CONFIG_TEXT_SIZE];
    if (value.size >= sizeof(text))
        return true;
    memcpy(text, value.data, value.size);
    text[value.size] = '\0';
    (void)add(context, text, false);
    explicit_bzero(text, sizeof(text));
    return true;
}

bool notify_load_receivers(struct notify *notify)
{
    const struct record_walk receivers = {
        .kind = RECORD_NOTIFY_RECEIVER, .visitor = load_receiver, .context = notify};
    return record_each(notify->options.store, &receivers) != FOUND_LATER;
}
