// Examines one worker: updates its entry in the table, and the stage of each of its troubles.
#include <math.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/notify/detectors/workers_state.h"
#include "node/view/money/earnings.h"
#include "node/view/miners/own_miners.h"

// After an outage of the node, miners return from their backup pools one by one, so they get this
// multiple of away_ms. A worker that the node has sent away, or that may be waiting for an easier
// job, gets the same extra time.
#define RETURN_FACTOR 3
// An ASIC finds a share of this difficulty within minutes.
#define ASIC_BEST 8192
// An absent worker is kept this long, so that its return is reported even after a summer's pause.
#define ABSENT_MS_MAX (INT64_C(400) * 86400 * 1000)
// A smaller relative change of hashrate or power is not worth a write to the store.
#define ENERGY_STEP 0.02

// After each login, an unknown device gets the difficulty of an ASIC for 15 minutes
// (stratum/difficulty/floor.h). A slow device may find no share in that time.
static bool may_await_easier_job(const struct view_worker *worker)
{
    return worker->is_online && worker->book.figures.best_difficulty < ASIC_BEST &&
           strcmp(worker->book.facts->device, "unknown") == 0;
}

// Returns whether the worker has been without work for too long. If it has stopped before the end
// of the node's last outage, it also gets time to return.
static bool is_away(const struct detector_workers *detector, const struct view_worker *worker)
{
    if (worker->book.activity != ACTIVITY_STOPPED)
        return false;
    const struct look *look = &detector->look;
    // The trouble is found early, because it then waits in the stage FOUND for half of away_ms.
    int64_t stopped_ms = look->now.wall.ms - worker->book.stopped_at.ms + look->away_ms / 2;
    int64_t served_ms = look->now.mono.ms - detector->serving_since.ms + look->away_ms / 2;
    bool is_patient = worker->is_sent_away || may_await_easier_job(worker);
    return worker->book.since.ms >= detector->began_at.ms &&
           stopped_ms >= look->absent_ms + (is_patient ? (RETURN_FACTOR - 1) * look->away_ms : 0) &&
           (stopped_ms < served_ms || served_ms >= RETURN_FACTOR * look->away_ms);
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
    trouble->ended_at = next == ENDED ? now.wall : (struct wall_time){};
}

static bool has_trouble(const struct detector_workers *detector,
                        const struct examined_worker *worker)
{
    for (size_t i = 0; i < detector->kinds_count; i++) {
        struct worker_trouble finding = {.is_reported = false};
        detector->kinds[i]->examine(worker, &finding);
        if (finding.is_present)
            return true;
    }
    return false;
}

static bool has_reported(const struct detector_workers *detector, const struct watched *watched)
{
    for (size_t i = 0; i < detector->kinds_count; i++) {
        if (watched_is_reported(watched->troubles[i]))
            return true;
    }
    return false;
}

static bool is_far(double value, double saved)
{
    return fabs(value - saved) > ENERGY_STEP * saved;
}

// Updates the address and the energy use of the worker's device. Returns whether the energy use is
// current.
static bool follow_device(struct detector_workers *detector, struct watched *watched,
                          const struct examined_worker *worker)
{
    const struct view_device *device = &worker->device;
    if (watched->device == nullptr && device->address.family == IP_NONE && isnan(device->watts))
        return false;
    if (watched->device == nullptr)
        watched->device = memory_new(1, sizeof(*watched->device));
    struct watched_device *kept = watched->device;
    const struct energy_use *known = &kept->energy_use, *saved = &kept->saved_energy;
    struct energy_sample sample = {.is_mining = worker->figures->is_mining,
                                   .work = worker->figures->book.figures.work_accepted};
    if (device->address.family != IP_NONE && !ip_equal(&device->address, &kept->address)) {
        kept->address = device->address;
        detector->has_changed = true;
    }
    if (!isnan(device->watts)) {
        sample.watts = device->watts;
        sample.reported_hashrate = device->hashrate;
        sample.aux_part = view_aux_part(detector->look.view, &watched->payout);
    }
    if (!energy_meter_add(&kept->meter, &sample, detector->look.now.mono, &kept->energy_use))
        return false;
    if (has_reported(detector, watched) &&
        (is_far(known->hashrate, saved->hashrate) || is_far(known->watts, saved->watts)))
        detector->has_changed = true;
    return true;
}

static void examine(const struct detector_workers *detector, struct watched *watched,
                    struct examined_worker *worker)
{
    worker->stopped_at = watched->stopped_at;
    worker->margin = margin_of(&watched_device(watched)->energy_use, &detector->market,
                               2 * detector->look.away_ms);
    for (size_t i = 0; i < detector->kinds_count; i++) {
        struct watched_trouble trouble = {.stage = QUIET};
        if (watched->troubles[i] != nullptr)
            trouble = *watched->troubles[i];
        trouble.finding.is_reported = watched_is_reported(&trouble);
        detector->kinds[i]->examine(worker, &trouble.finding);
        // The repeated message is due at once, or an early end of the trouble would go unreported.
        if (trouble.is_doubted && trouble.finding.is_present)
            trouble = (struct watched_trouble){.finding = trouble.finding,
                                               .stage = FOUND,
                                               .since = {INT64_MIN},
                                               .began_at = trouble.began_at};
        advance(&trouble, detector->look.now);
        watched_set_trouble(watched, i, &trouble);
    }
}

// A guest and the owner can use the same worker name in turn. The owner's worker inherits no
// trouble from the guest. Returns false if a guest would replace a known device of the owner, which
// may only be paused.
static bool follow_origin(struct detector_workers *detector, struct watched *watched, bool is_guest)
{
    if (is_guest && watched->origin == OF_OWNER &&
        watched_device(watched)->address.family != IP_NONE)
        return false;
    if (!is_guest && watched->origin == OF_GUEST) {
        for (size_t i = 0; i < detector->kinds_count; i++)
            watched_end_trouble(watched, i);
        detector->has_changed = true;
    }
    watched->origin = is_guest ? OF_GUEST : OF_OWNER;
    return true;
}

// Makes the figures of an awaited worker show the stop that this pool's book has not seen.
static void show_stop(const struct detector_workers *detector, const struct watched *watched,
                      struct view_worker *figures)
{
    figures->book.activity = ACTIVITY_STOPPED;
    figures->book.stopped_at = watched->stopped_at;
    figures->book.since = detector->look.now.wall;
    figures->is_sent_away = watched->was_sent_away;
}

void watched_examine_listed(void *context, const struct view_worker *figures)
{
    struct detector_workers *detector = context;
    if (figures->book.state == WORKER_INACTIVE)
        return;
    struct examined_worker worker = {
        .figures = figures,
        .device = view_device(detector->look.view, figures, detector->look.now),
        .is_away = is_away(detector, figures)};
    bool is_wanted = worker.device.address.family != IP_NONE || has_trouble(detector, &worker);
    if (!is_wanted && detector->watched_by_class[watched_name_class(figures->book.name)] == 0)
        return; // Most workers are healthy and have no entry.
    struct watched *watched = watched_find(detector, figures->payout, figures->book.name);
    if (watched == nullptr && is_wanted)
        watched = watched_add(detector, figures->payout, figures->book.name);
    if (watched == nullptr || !follow_origin(detector, watched, figures->book.is_guest))
        return;
    watched->kept_by_look = detector->look_number;
    if (watched->move == AWAITED && figures->book.figures.share_at.ms > watched->stopped_at.ms) {
        watched->move = NOT_MOVING;
        detector->has_changed = true;
    }
    struct view_worker awaited;
    if (watched->move == AWAITED) {
        awaited = *figures;
        show_stop(detector, watched, &awaited);
        worker.figures = figures = &awaited;
        worker.is_away = is_away(detector, figures);
    }
    if (figures->book.activity == ACTIVITY_STOPPED) {
        // The reason for a ban is kept here, because the Stratum engine soon forgets it.
        if (watched->ban == nullptr || watched->stopped_at.ms != figures->book.stopped_at.ms)
            watched->ban = view_find_ban(detector->look.view, figures);
        watched->stopped_at = figures->book.stopped_at;
        watched->is_after_outage = detector->look.now.wall.ms - watched->stopped_at.ms >=
                                   detector->look.now.mono.ms - detector->serving_since.ms;
    }
    // A worker has returned only once it has sent a share. Connecting is not enough.
    worker.has_returned =
        figures->is_mining && figures->book.figures.share_at.ms > watched->stopped_at.ms;
    worker.is_measured = follow_device(detector, watched, &worker);
    examine(detector, watched, &worker);
}

void watched_leave_behind(void *context, const struct view_worker *figures)
{
    struct detector_workers *detector = context;
    const struct worker_view *book = &figures->book;
    bool is_working = book->activity == ACTIVITY_MINING || book->activity == ACTIVITY_SLOW;
    bool has_stopped =
        book->activity == ACTIVITY_STOPPED && book->since.ms >= detector->began_at.ms;
    if (!is_working && !has_stopped)
        return;
    struct watched *watched = watched_find(detector, figures->payout, book->name);
    if (watched == nullptr)
        watched = watched_add(detector, figures->payout, book->name);
    if (!follow_origin(detector, watched, book->is_guest) ||
        (watched->move == AWAITED && book->figures.share_at.ms <= watched->stopped_at.ms))
        return;
    watched->move = LEFT_BEHIND;
    watched->stopped_at = is_working ? detector->look.now.wall : book->stopped_at;
    watched->was_sent_away = is_working || figures->is_sent_away;
    detector->has_changed = true;
}

static bool outlasts_worker(const struct detector_workers *detector, const struct watched *watched)
{
    for (size_t i = 0; i < detector->kinds_count; i++) {
        const struct watched_trouble *trouble = watched->troubles[i];
        if (detector->kinds[i]->outlasts_worker && watched_is_reported(trouble) &&
            book_clock_reached(detector->look.clock, detector->look.now).ms - trouble->began_at.ms <
                ABSENT_MS_MAX)
            return true;
    }
    return false;
}

void watched_examine_forgotten(struct detector_workers *detector, struct watched *watched)
{
    if (watched->kept_by_look == detector->look_number)
        return;
    // A clock that is ahead makes all absent workers look inactive. They are kept until the clock
    // is confirmed, so that the end of their troubles can still be reported.
    if (!book_clock_is_confirmed(detector->look.clock) && has_reported(detector, watched))
        watched->kept_by_look = detector->look_number;
    if (watched->move != AWAITED && !outlasts_worker(detector, watched))
        return;
    watched->kept_by_look = detector->look_number;
    struct view_worker absent = {
        .payout = &watched->payout,
        .book = {.name = watched->name, .pace = &(struct worker_pace){.is_checked = false}}};
    if (watched->move == AWAITED) {
        show_stop(detector, watched, &absent);
        watched->is_after_outage = true;
    }
    examine(detector, watched,
            &(struct examined_worker){.figures = &absent,
                                      .is_away = is_away(detector, &absent),
                                      .device = {.watts = NAN, .temperature_c = NAN}});
}
