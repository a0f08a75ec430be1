// Examines one worker: updates its entry in the table, and the stage of each of its troubles.
#include <math.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/notify/detectors/workers_state.h"
#include "node/view/money/earnings.h"
#include "node/view/miners/own_miners.h"

// Some workers may stay away for this multiple of away_ms. After an outage of the node, for
// example, miners return from their backup pools one by one.
#define RETURN_FACTOR 3
// An ASIC finds a share of this difficulty within minutes.
#define ASIC_BEST 8192
// An absent worker is kept this long, so that its return is reported even after a summer's pause.
#define ABSENT_MS_MAX (INT64_C(400) * 86400 * 1000)
// A smaller relative change of hashrate or power is not worth a write to the store.
#define EFFICIENCY_STEP 0.02

// After each login, an unknown device gets the difficulty of an ASIC for 15 minutes
// (stratum/difficulty/floor.h). A slow device may find no share in that time.
static bool may_await_easier_job(const struct view_worker *worker)
{
    return worker->is_online && worker->book.figures.best_difficulty < ASIC_BEST &&
           strcmp(worker->book.facts->device, "unknown") == 0;
}

// Returns whether the worker has been without work for too long. Time before the end of the node's
// last outage does not count.
static bool is_away(const struct watch_workers *watch, const struct view_worker *worker)
{
    if (worker->book.activity != ACTIVITY_STOPPED)
        return false;
    int64_t away_ms = watch->look.now.wall.ms - worker->book.stopped_at.ms;
    int64_t served_ms = watch->look.now.mono.ms - watch->serving_since.ms;
    bool is_after_outage = away_ms >= served_ms;
    int64_t limit_ms = is_after_outage || worker->is_sent_away || may_await_easier_job(worker)
                           ? RETURN_FACTOR * watch->look.away_ms
                           : watch->look.away_ms;
    int64_t counted_ms = is_after_outage ? served_ms : away_ms;
    // The trouble is found early, because it then waits in the stage FOUND for half of away_ms.
    return worker->book.since.ms >= watch->began_at.ms &&
           counted_ms >= limit_ms - watch->look.away_ms / 2;
}

static void advance(struct watched_trouble *trouble, struct now now)
{
    enum trouble_stage if_reported = trouble->finding.is_over ? ENDED : REPORTED;
    enum trouble_stage if_not = trouble->finding.is_present ? FOUND : QUIET;
    enum trouble_stage next = watched_is_reported(trouble) ? if_reported : if_not;
    if (next == trouble->stage)
        return;
    trouble->stage = next;
    trouble->since = now.mono;
    if (next == FOUND)
        trouble->began_at = trouble->finding.since.ms != 0 ? trouble->finding.since : now.wall;
    trouble->ended_at = next == ENDED ? now.wall : (struct wall_time){0};
}

static bool has_trouble(const struct watch_workers *watch, const struct examined_worker *worker)
{
    for (size_t i = 0; i < watch->kinds_count; i++) {
        struct worker_trouble finding = {.is_reported = false};
        watch->kinds[i]->examine(worker, &finding);
        if (finding.is_present)
            return true;
    }
    return false;
}

static bool has_reported(const struct watch_workers *watch, const struct watched *watched)
{
    for (size_t i = 0; i < watch->kinds_count; i++) {
        if (watched_is_reported(watched->troubles[i]))
            return true;
    }
    return false;
}

static bool is_far(double value, double saved)
{
    return fabs(value - saved) > EFFICIENCY_STEP * saved;
}

// Updates the address and the power efficiency of the worker's device. Returns whether that
// efficiency is current.
static bool follow_device(struct watch_workers *watch, struct watched *watched,
                          const struct examined_worker *worker)
{
    const struct view_device *device = &worker->device;
    if (watched->device == NULL && device->address.family == IP_NONE && isnan(device->watts))
        return false;
    if (watched->device == NULL)
        watched->device = memory_new(1, sizeof(*watched->device));
    struct watched_device *kept = watched->device;
    const struct efficiency *known = &kept->efficiency, *saved = &kept->saved_efficiency;
    struct efficiency_sample sample = {.is_mining = worker->figures->is_mining,
                                       .work = worker->figures->book.figures.work_accepted};
    if (device->address.family != IP_NONE && !ip_equal(&device->address, &kept->address)) {
        kept->address = device->address;
        watch->has_changed = true;
    }
    if (!isnan(device->watts)) {
        sample.watts = device->watts;
        sample.reported_hashrate = device->hashrate;
        sample.aux_part = view_aux_part(watch->look.view, &watched->payout);
    }
    if (!efficiency_meter_add(&kept->meter, &sample, watch->look.now.mono, &kept->efficiency))
        return false;
    if (has_reported(watch, watched) &&
        (is_far(known->hashrate, saved->hashrate) || is_far(known->watts, saved->watts)))
        watch->has_changed = true;
    return true;
}

static void examine(const struct watch_workers *watch, struct watched *watched,
                    struct examined_worker *worker)
{
    worker->stopped_at = watched->stopped_at;
    worker->margin =
        margin_of(&watched_device(watched)->efficiency, &watch->market, 2 * watch->look.away_ms);
    for (size_t i = 0; i < watch->kinds_count; i++) {
        struct watched_trouble trouble = {.stage = QUIET};
        if (watched->troubles[i] != NULL)
            trouble = *watched->troubles[i];
        trouble.finding.is_reported = watched_is_reported(&trouble);
        watch->kinds[i]->examine(worker, &trouble.finding);
        advance(&trouble, watch->look.now);
        watched_set_trouble(watched, i, &trouble);
    }
}

// A guest and the owner can use the same worker name in turn. The owner's worker inherits no
// trouble from the guest. Returns false if a guest would replace a known device of the owner, which
// may only be paused.
static bool follow_origin(struct watch_workers *watch, struct watched *watched, bool is_guest)
{
    if (is_guest && watched->origin == OF_OWNER &&
        watched_device(watched)->address.family != IP_NONE)
        return false;
    if (!is_guest && watched->origin == OF_GUEST) {
        for (size_t i = 0; i < watch->kinds_count; i++)
            watched_end_trouble(watched, i);
        watch->has_changed = true;
    }
    watched->origin = is_guest ? OF_GUEST : OF_OWNER;
    return true;
}

void watched_examine_listed(void *context, const struct view_worker *figures)
{
    struct watch_workers *watch = context;
    if (figures->book.state == WORKER_INACTIVE)
        return;
    struct examined_worker worker = {.figures = figures,
                                     .device =
                                         view_device(watch->look.view, figures, watch->look.now),
                                     .is_away = is_away(watch, figures)};
    bool is_wanted = worker.device.address.family != IP_NONE || has_trouble(watch, &worker);
    if (!is_wanted && watch->watched_by_class[watched_name_class(figures->book.name)] == 0)
        return; // Most workers are healthy and have no entry.
    struct watched *watched = watched_find(watch, figures->payout, figures->book.name);
    if (watched == NULL && is_wanted)
        watched = watched_add(watch, figures->payout, figures->book.name);
    if (watched == NULL || !follow_origin(watch, watched, figures->book.is_guest))
        return;
    watched->kept_by_look = watch->look_number;
    if (figures->book.activity == ACTIVITY_STOPPED) {
        // The reason for a ban is kept here, because the Stratum engine soon forgets it.
        if (watched->ban == NULL || watched->stopped_at.ms != figures->book.stopped_at.ms)
            watched->ban = view_find_ban(watch->look.view, figures);
        watched->stopped_at = figures->book.stopped_at;
        watched->is_after_outage = watch->look.now.wall.ms - watched->stopped_at.ms >=
                                   watch->look.now.mono.ms - watch->serving_since.ms;
    }
    // A worker has returned only once it has sent a share. Connecting is not enough.
    worker.has_returned =
        figures->is_mining && figures->book.figures.share_at.ms > watched->stopped_at.ms;
    worker.is_measured = follow_device(watch, watched, &worker);
    examine(watch, watched, &worker);
}

static bool outlasts_worker(const struct watch_workers *watch, const struct watched *watched)
{
    for (size_t i = 0; i < watch->kinds_count; i++) {
        const struct watched_trouble *trouble = watched->troubles[i];
        if (watch->kinds[i]->outlasts_worker && watched_is_reported(trouble) &&
            book_clock_reached(watch->look.clock, watch->look.now).ms - trouble->began_at.ms <
                ABSENT_MS_MAX)
            return true;
    }
    return false;
}

void watched_examine_forgotten(struct watch_workers *watch, struct watched *watched)
{
    if (watched->kept_by_look == watch->look_number)
        return;
    // A clock that is ahead makes all absent workers look inactive. They are kept until the clock
    // is confirmed, so that the end of their troubles can still be reported.
    if (!book_clock_is_confirmed(watch->look.clock) && has_reported(watch, watched))
        watched->kept_by_look = watch->look_number;
    if (!outlasts_worker(watch, watched))
        return;
    watched->kept_by_look = watch->look_number;
    const struct view_worker absent = {
        .payout = &watched->payout,
        .book = {.name = watched->name, .pace = &(struct worker_pace){.is_checked = false}}};
    examine(watch, watched,
            &(struct examined_worker){.figures = &absent,
                                      .device = {.watts = NAN, .temperature_c = NAN}});
}
