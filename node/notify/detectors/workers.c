// Runs the passes of a look (workers_state.h), and reports workers with the same trouble as
// one event.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/notify/detectors/workers_state.h"
#include "node/view/miners/own_miners.h"
#include "node/view/miners/stratum.h"

// Describes the trouble of a gathered worker.
static struct notify_fact fact_of(const struct watch_workers *watch, const struct watched *watched)
{
    const struct watched_trouble *trouble = watched->troubles[watch->progress.gathered_kind];
    bool shares_cause = watch->has_cause && watched->origin == OF_OWNER;
    struct notify_fact fact = {.payout = watched->payout,
                               .device = watched_device(watched)->address,
                               .is_guest = watched->origin == OF_GUEST,
                               .since = trouble->began_at,
                               .until = trouble->ended_at,
                               .is_after_outage = watched->is_after_outage,
                               .is_sent_away = trouble->finding.is_sent_away,
                               .cause = shares_cause ? watch->cause.text : watched->ban,
                               .value = trouble->finding.value,
                               .usual = trouble->finding.usual};
    memcpy(fact.name, watched->name, strlen(watched->name) + 1);
    return fact;
}

// A reported absence silently ends the troubles that need a running machine. It also ends any other
// kind of absence, so that the return causes only one message.
static void end_troubles_of_absent(const struct watch_workers *watch, struct watched *watched)
{
    for (size_t i = 0; i < watch->kinds_count; i++) {
        const struct notify_kind *kind = watch->kinds[i];
        if (kind->ends_when_away || (kind->is_absence && i != watch->progress.group.kind))
            watched_end_trouble(watched, i);
    }
}

static bool is_in_group(const struct look_progress *progress, const struct watched *watched)
{
    const struct watched_trouble *trouble = watched->troubles[progress->group.kind];
    return watched->origin == progress->group.origin && trouble != NULL &&
           trouble->stage == progress->group.stage;
}

static void begin_pass(struct look_progress *progress, enum look_pass pass)
{
    progress->pass = pass;
    progress->cursor = 0;
}

static bool has_waited(const struct watch_workers *watch, const struct watched_trouble *trouble)
{
    int64_t wait_ms = watch->look.away_ms / (trouble->stage == FOUND ? 2 : 5);
    return trouble->stage != REPORTED && trouble->since.ms <= watch->look.now.mono.ms - wait_ms;
}

static void note_due(struct watch_workers *watch, const struct watched *watched)
{
    for (size_t i = 0; i < watch->kinds_count; i++) {
        const struct watched_trouble *trouble = watched->troubles[i];
        if (trouble != NULL && has_waited(watch, trouble))
            watch->progress.is_due[watched->origin][i][trouble->stage] = true;
    }
}

// Starts to gather the group if this worker is still due. An absence that was reported earlier in
// this look may have ended its trouble.
static void check_waiting(struct watch_workers *watch, const struct watched *watched)
{
    struct look_progress *progress = &watch->progress;
    if (!has_waited(watch, watched->troubles[progress->group.kind]))
        return;
    progress->gathered =
        memory_resize(progress->gathered, map_count(watch->watched), sizeof(struct watched *));
    progress->gathered_kind = progress->group.kind;
    begin_pass(progress, GATHERING);
}

// Adds a worker of the group to the event, and moves its trouble to the next stage.
static void gather(struct watch_workers *watch, struct watched *watched)
{
    struct look_progress *progress = &watch->progress;
    struct watched_trouble *trouble = watched->troubles[progress->group.kind];
    if (trouble->stage == FOUND || !trouble->finding.ends_silently) {
        const struct notify_fact fact = fact_of(watch, watched);
        progress->gathered[progress->digest.count + progress->digest.folded_count] = watched;
        digest_add(&progress->digest, &fact);
    }
    if (trouble->stage == ENDED) {
        trouble->stage = QUIET;
        return;
    }
    trouble->stage = REPORTED;
    trouble->since = watch->look.now.mono;
    if (watch->kinds[progress->group.kind]->is_absence)
        end_troubles_of_absent(watch, watched);
}

static struct notify_fact read_gathered(const void *context, size_t i)
{
    const struct watch_workers *watch = context;
    return fact_of(watch, watch->progress.gathered[i]);
}

static void report_group(struct watch_workers *watch)
{
    struct look_progress *progress = &watch->progress;
    const struct notify_kind *kind = watch->kinds[progress->group.kind];
    const char *name =
        watch->look.is_one_of_several || kind->if_alone == NULL ? kind->name : kind->if_alone;
    struct notify_event event = digest_event(
        &progress->digest, progress->group.stage == FOUND ? name : kind->end, watch->look.now.wall);
    event.all = (struct fact_source){read_gathered, watch};
    if (event.count > 0 && event.kind != NULL)
        watch->happened(watch->context, &event);
    // The caller reads event.all after this call, so the look must pause until then.
    if (event.folded_count > 0)
        watch->visits_left = 0;
    watch->has_changed = true;
    digest_clear(&progress->digest);
}

// Removes a worker without trouble or device, or one that the node has forgotten.
static void drop_quiet(struct watch_workers *watch, struct watched *watched)
{
    bool is_quiet = watched_device(watched)->address.family == IP_NONE;
    for (size_t i = 0; i < watch->kinds_count; i++) {
        if (watched->troubles[i] != NULL && watched->troubles[i]->stage == QUIET)
            watched_end_trouble(watched, i);
        is_quiet = is_quiet && watched->troubles[i] == NULL;
    }
    if (is_quiet || watched->kept_by_look != watch->look_number)
        watched_free(watch, map_remove_number(watch->watched, watched->key));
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

static void end_pass(struct watch_workers *watch)
{
    struct look_progress *progress = &watch->progress;
    if (progress->pass == DROPPING) {
        free(progress->gathered);
        *progress = (struct look_progress){.pass = NOT_LOOKING};
        return;
    }
    if (progress->pass == GATHERING)
        report_group(watch);
    begin_pass(progress,
               take_due(progress, OF_OWNER) || take_due(progress, OF_GUEST) ? WAITING : DROPPING);
}

// Makes one step of a pass over the table.
static void visit_watched(struct watch_workers *watch)
{
    struct look_progress *progress = &watch->progress;
    struct hash256 key;
    void *watched;
    watch->visits_left--;
    if (!map_next(watch->watched, &progress->cursor, &key, &watched)) {
        end_pass(watch);
    } else if (progress->pass == FORGOTTEN) {
        watched_examine_forgotten(watch, watched);
        note_due(watch, watched);
    } else if (progress->pass == WAITING && is_in_group(progress, watched)) {
        check_waiting(watch, watched);
    } else if (progress->pass == GATHERING && is_in_group(progress, watched)) {
        gather(watch, watched);
    } else if (progress->pass == DROPPING) {
        drop_quiet(watch, watched);
    }
}

// Returns false, and begins no look, if the node serves no miners.
static bool begin_look(struct watch_workers *watch)
{
    const struct now now = watch->look.now;
    bool was_serving = watch->is_serving;
    watch->is_serving = view_is_serving(watch->look.view);
    if (!watch->is_serving)
        return false;
    if (!was_serving)
        watch->serving_since = now.mono;
    if (book_clock_is_confirmed(watch->look.clock) && watch->began_at.ms > now.wall.ms) {
        watch->began_at = now.wall; // The clock was ahead at the first start.
        watch->has_changed = true;
    }
    watch->look_number++;
    watch->has_cause = view_address_change(watch->look.view, &watch->cause);
    struct view_market market = view_market(watch->look.view);
    market_average_add(&watch->market, &market, now.mono);
    watch->progress.pass = LISTED;
    return true;
}

bool watch_workers_look(struct watch_workers *watch, const struct look *look)
{
    struct look_progress *progress = &watch->progress;
    const struct view_step step = {&progress->place, WATCH_WORKERS_AT_ONCE, .now = look->now};
    watch->look = *look;
    watch->visits_left = WATCH_WORKERS_AT_ONCE;
    if (progress->pass == NOT_LOOKING && !begin_look(watch))
        return true;
    if (progress->pass == LISTED)
        watch->visits_left -= view_next_workers(look->view, &step, watched_examine_listed, watch);
    if (progress->pass == LISTED && watch->visits_left > 0)
        begin_pass(progress, FORGOTTEN);
    while (watch->visits_left > 0 && progress->pass != NOT_LOOKING)
        visit_watched(watch);
    return progress->pass == NOT_LOOKING;
}

bool watch_workers_has_changed(struct watch_workers *watch)
{
    bool has_changed = watch->has_changed;
    watch->has_changed = false;
    return has_changed;
}
