// Runs the passes of a look (workers_state.h), and reports workers with the same trouble as
// one event.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/notify/detectors/workers_state.h"
#include "node/view/miners/own_miners.h"
#include "node/view/miners/stratum.h"
#include "node/view/money/earnings.h"

#define WAITS_MAX 16 // looked up for one event: each takes a pass over the pool's addresses

// Describes the trouble of a gathered worker.
static struct notify_fact fact_of(const struct detector_workers *detector,
                                  const struct watched *watched)
{
    const struct watched_trouble *trouble = watched->troubles[detector->progress.gathered_kind];
    bool shares_cause = detector->has_cause && watched->origin == OF_OWNER;
    struct notify_fact fact = {.payout = watched->payout,
                               .device = watched_device(watched)->address,
                               .is_guest = watched->origin == OF_GUEST,
                               .since = trouble->began_at,
                               .until = trouble->ended_at,
                               .is_after_outage = watched->is_after_outage,
                               .is_sent_away = trouble->finding.is_sent_away,
                               .cause = shares_cause ? detector->cause.text : watched->ban,
                               .advice = trouble->finding.advice,
                               .value = trouble->finding.value,
                               .usual = trouble->finding.usual};
    memcpy(fact.name, watched->name, strlen(watched->name) + 1);
    return fact;
}

// A reported absence silently ends the troubles that need a running machine. It also ends any other
// kind of absence, so that the return causes only one message.
static void end_troubles_of_absent(const struct detector_workers *detector, struct watched *watched)
{
    for (size_t i = 0; i < detector->kinds_count; i++) {
        const struct notify_kind *kind = detector->kinds[i];
        if (kind->ends_when_away || (kind->is_absence && i != detector->progress.group.kind))
            watched_end_trouble(watched, i);
    }
}

static bool is_in_group(const struct look_progress *progress, const struct watched *watched)
{
    const struct watched_trouble *trouble = watched->troubles[progress->group.kind];
    return watched->origin == progress->group.origin && trouble != nullptr &&
           trouble->stage == progress->group.stage;
}

static void begin_pass(struct look_progress *progress, enum look_pass pass)
{
    progress->pass = pass;
    progress->cursor = 0;
}

static bool has_waited(const struct detector_workers *detector,
                       const struct watched_trouble *trouble)
{
    int64_t wait_ms = detector->look.away_ms / (trouble->stage == FOUND ? 2 : 5);
    return trouble->stage != REPORTED && trouble->since.ms <= detector->look.now.mono.ms - wait_ms;
}

static void note_due(struct detector_workers *detector, const struct watched *watched)
{
    for (size_t i = 0; i < detector->kinds_count; i++) {
        const struct watched_trouble *trouble = watched->troubles[i];
        if (trouble != nullptr && has_waited(detector, trouble))
            detector->progress.is_due[watched->origin][i][trouble->stage] = true;
    }
}

// Starts to gather the group if this worker is still due. An absence that was reported earlier in
// this look may have ended its trouble.
static void check_waiting(struct detector_workers *detector, const struct watched *watched)
{
    struct look_progress *progress = &detector->progress;
    if (!has_waited(detector, watched->troubles[progress->group.kind]))
        return;
    progress->gathered =
        memory_resize(progress->gathered, map_count(detector->watched), sizeof(struct watched *));
    progress->gathered_kind = progress->group.kind;
    begin_pass(progress, GATHERING);
}

// Adds a worker of the group to the event, and moves its trouble to the next stage.
static void gather(struct detector_workers *detector, struct watched *watched)
{
    struct look_progress *progress = &detector->progress;
    struct watched_trouble *trouble = watched->troubles[progress->group.kind];
    if (trouble->stage == FOUND || !trouble->finding.ends_silently) {
        struct notify_fact fact = fact_of(detector, watched);
        if (detector->kinds[progress->group.kind]->is_about_power &&
            progress->digest.count < WAITS_MAX)
            fact.interval_s = view_payment_interval(detector->look.view, &watched->payout);
        progress->gathered[progress->digest.count + progress->digest.folded_count] = watched;
        digest_add(&progress->digest, &fact);
    }
    if (trouble->stage == ENDED) {
        trouble->stage = QUIET;
        return;
    }
    trouble->stage = REPORTED;
    trouble->since = detector->look.now.mono;
    if (detector->kinds[progress->group.kind]->is_absence)
        end_troubles_of_absent(detector, watched);
}

static struct notify_fact read_gathered(const void *context, size_t i)
{
    const struct detector_workers *detector = context;
    return fact_of(detector, detector->progress.gathered[i]);
}

static void report_group(struct detector_workers *detector)
{
    struct look_progress *progress = &detector->progress;
    const struct notify_kind *kind = detector->kinds[progress->group.kind];
    const char *name =
        detector->look.is_one_of_several || kind->if_alone == nullptr ? kind->name : kind->if_alone;
    struct notify_event event =
        digest_event(&progress->digest, progress->group.stage == FOUND ? name : kind->end,
                     detector->look.now.wall);
    event.all = (struct fact_source){read_gathered, detector};
    if (event.count > 0 && event.kind != nullptr)
        detector->happened(detector->context, &event);
    // The caller reads event.all after this call, so the look must pause until then.
    if (event.folded_count > 0)
        detector->visits_left = 0;
    detector->has_changed = true;
    digest_clear(&progress->digest);
}

// Removes a worker without trouble or device, or one that the node has forgotten.
static void drop_quiet(struct detector_workers *detector, struct watched *watched)
{
    const struct look *look = &detector->look;
    if (watched->move == LEFT_BEHIND ||
        (watched->move == AWAITED &&
         book_clock_reached(look->clock, look->now).ms - watched->stopped_at.ms >=
             WORKER_INACTIVE_MS)) {
        watched->move = NOT_MOVING;
        detector->has_changed = true;
    }
    bool is_quiet =
        watched->move == NOT_MOVING && watched_device(watched)->address.family == IP_NONE;
    for (size_t i = 0; i < detector->kinds_count; i++) {
        if (watched->troubles[i] != nullptr && watched->troubles[i]->stage == QUIET)
            watched_end_trouble(watched, i);
        is_quiet = is_quiet && watched->troubles[i] == nullptr;
    }
    if (is_quiet || watched->kept_by_look != detector->look_number)
        watched_free(detector, map_remove_number(detector->watched, watched->key));
}

// Selects the next group that is due, and clears its mark. Returns false if there is none.
static bool take_due(struct look_progress *progress, enum worker_origin origin)
{
    for (size_t kind = 0; kind < TROUBLES_MAX; kind++) {
        for (enum trouble_stage stage = FOUND; stage <= ENDED; stage++) {
            if (!progress->is_due[origin][kind][stage])
                continue;
            progress->is_due[origin][kind][stage] = false;
            progress->group = (struct worker_group){origin, kind, stage};
            return true;
        }
    }
    return false;
}

static void end_pass(struct detector_workers *detector)
{
    struct look_progress *progress = &detector->progress;
    if (progress->pass == DROPPING) {
        free(progress->gathered);
        *progress = (struct look_progress){.pass = NOT_LOOKING};
        return;
    }
    if (progress->pass == GATHERING)
        report_group(detector);
    begin_pass(progress,
               take_due(progress, OF_OWNER) || take_due(progress, OF_GUEST) ? WAITING : DROPPING);
}

// Makes one step of a pass over the table.
static void visit_watched(struct detector_workers *detector)
{
    struct look_progress *progress = &detector->progress;
    void *watched;
    detector->visits_left--;
    if ((watched = map_next(detector->watched, &progress->cursor)) == nullptr) {
        end_pass(detector);
    } else if (progress->pass == FORGOTTEN) {
        watched_examine_forgotten(detector, watched);
        note_due(detector, watched);
    } else if (progress->pass == WAITING && is_in_group(progress, watched)) {
        check_waiting(detector, watched);
    } else if (progress->pass == GATHERING && is_in_group(progress, watched)) {
        gather(detector, watched);
    } else if (progress->pass == DROPPING) {
        drop_quiet(detector, watched);
    }
}

// Returns false, and begins no look, if the node serves no miners.
static bool begin_look(struct detector_workers *detector)
{
    const struct now now = detector->look.now;
    bool was_serving = detector->is_serving;
    detector->is_serving = view_is_serving(detector->look.view);
    if (!detector->is_serving)
        return false;
    if (!was_serving)
        detector->serving_since = now.mono;
    if (book_clock_is_confirmed(detector->look.clock) && detector->began_at.ms > now.wall.ms) {
        detector->began_at = now.wall; // The clock was ahead at the first start.
        detector->has_changed = true;
    }
    detector->look_number++;
    detector->has_cause = view_address_change(detector->look.view, &detector->cause);
    struct view_market market = view_market(detector->look.view);
    market_average_add(&detector->market, &market, now.mono);
    detector->progress.pass = LISTED;
    return true;
}

bool detector_workers_look(struct detector_workers *detector, const struct look *look)
{
    struct look_progress *progress = &detector->progress;
    const struct view_step step = {&progress->place, DETECTOR_WORKERS_AT_ONCE, .now = look->now};
    detector->look = *look;
    detector->visits_left = DETECTOR_WORKERS_AT_ONCE;
    if (progress->pass == NOT_LOOKING && !begin_look(detector))
        return true;
    if (progress->pass == LISTED)
        detector->visits_left -=
            view_next_workers(look->view, &step, watched_examine_listed, detector);
    if (progress->pass == LISTED && detector->visits_left > 0)
        begin_pass(progress, FORGOTTEN);
    while (detector->visits_left > 0 && progress->pass != NOT_LOOKING)
        visit_watched(detector);
    return progress->pass == NOT_LOOKING;
}

void detector_workers_stop(struct detector_workers *detector, const struct look *look)
{
    const struct view_step step = {&(struct worker_place){}, DETECTOR_WORKERS_AT_ONCE,
                                   .now = look->now};
    detector->look = *look;
    while (view_next_workers(look->view, &step, watched_leave_behind, detector) == step.most)
        continue;
}

void detector_workers_change_pool(struct detector_workers *detector, struct now now)
{
    struct watched *watched;
    for (size_t cursor = 0; (watched = map_next(detector->watched, &cursor)) != nullptr;) {
        if (watched->move == LEFT_BEHIND &&
            now.wall.ms - watched->stopped_at.ms < WORKER_INACTIVE_MS)
            watched->move = AWAITED;
    }
    // After a return to a pool, its book has absences that the time in other pools has outdated.
    detector->began_at = now.wall;
    detector->has_changed = true;
}

bool detector_workers_has_changed(struct detector_workers *detector)
{
    bool has_changed = detector->has_changed;
    detector->has_changed = false;
    return has_changed;
}
