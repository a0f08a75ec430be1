#include "node/notify/watch_workers.h"
#include <assert.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/notify/digest.h"
#include "node/notify/kinds.h"
#include "node/base/map.h"
#include "node/base/memory.h"
#include "node/coin/script.h"
#include "node/view/view_earnings.h"
#include "node/view/view_own_miners.h"
#include "node/view/view_stratum.h"

// After an outage of the node, miners return from their backup pools one by one: they have this
// multiple of the limit.
#define RETURN_FACTOR 3
#define ASIC_BEST     8192 // a difficulty that an ASIC reaches within minutes
#define NAME_CLASSES  16384
#define TROUBLES_MAX  16
// The state is one record. A restart forgets further workers.
#define SAVED_MAX 20000
// A machine that is paused for the summer still gets the end of its trouble.
#define ABSENT_MS_MAX (INT64_C(400) * 86400 * 1000)
// A smaller change of the efficiency is not worth a write to the store.
#define EFFICIENCY_STEP 0.02

// FOUND and ENDED last for a while, to collect workers with the same trouble into one event.
enum stage { QUIET, FOUND, REPORTED, ENDED };

struct watched_trouble {
    struct worker_trouble finding;
    enum stage stage;
    struct mono_time since; // of the stage
    struct wall_time began_at, ended_at;
};

struct watched_device {
    struct ip address; // the last known one
    struct efficiency_meter meter;
    struct efficiency efficiency, saved_efficiency; // the last known one
};

// All workers of a site can stop at once, so each has only the parts that it needs.
struct watched {
    uint64_t key;
    const char *name; // behind `troubles`
    struct script payout;
    bool is_after_outage;
    bool is_guest; // not saved: the next look tells
    struct wall_time stopped_at;
    const char *ban;                    // the sentence on a ban that has stopped it; NULL: none
    uint64_t look;                      // number of the last look that found the worker
    struct watched_device *device;      // NULL: none was ever known
    struct watched_trouble *troubles[]; // one for each of watch_workers.kinds; NULL means QUIET
};

// A look makes these passes in their order, each of which can take several turns:
//
//   LISTED     examines the workers that the node lists, and adds some to `watched`
//   FORGOTTEN  examines the other watched ones, and notes the groups that may be due
//   WAITING    for one trouble and stage, a *group*: searches a worker that has waited long enough
//   GATHERING  if there is one, collects the whole group and reports it; then WAITING for the next
//   DROPPING   frees ended troubles, and removes workers from `watched`
//
// Guests have groups of their own, after the others. Else a guest that has waited long enough would
// raise the alarm for a worker of the owner that is about to return.
//
// No other pass changes `watched`, so its cursor stays valid between turns.
enum look_pass { NOT_LOOKING, LISTED, FORGOTTEN, WAITING, GATHERING, DROPPING };

struct look_progress {
    enum look_pass pass;
    struct worker_place place;        // of LISTED
    size_t cursor;                    // of the other passes
    size_t group;                     // twice the index of its trouble, plus one for ENDED
    bool is_of_guests;                // the group
    bool is_due[2][2 * TROUBLES_MAX]; // by is_of_guests and group
    // Of the last GATHERING
    struct notify_digest digest;
    struct watched **gathered;
    size_t gathered_kind;
};

// The two lists of the record, while they are written. Guests get the places that the owner's
// workers leave.
struct save_progress {
    enum { SAVING_OWN, SAVING_GUESTS, SAVED } pass;
    size_t cursor;
    struct buffer reported, details;
    size_t reported_count, details_count;
};

struct watch_workers {
    notify_happened *happened;
    void *context;
    const struct notify_kind *kinds[TROUBLES_MAX]; // those that examine workers
    size_t kinds_count;
    struct map *watched; // only workers with a trouble or a device
    // Their numbers by name_class. A large site always has some, and this saves a look the search
    // for nearly every other worker.
    uint32_t watched_by_class[NAME_CLASSES];
    struct market_average market;
    bool has_cause;     // in the present look
    struct error cause; // of the absence of all workers
    uint64_t look;
    struct look_progress progress;
    struct save_progress saving;
    struct wall_time began_at; // what happened before is no news
    struct mono_time serving_since;
    bool is_serving;
    bool has_changed;
};

// Arguments of a look.
struct workers_check {
    struct watch_workers *watch;
    const struct view *view;
    const struct book_clock *clock;
    int64_t away_ms;
    struct now now;
    size_t visits_left; // in this call
    bool is_one_of_several;
};

static void reset_saving(struct save_progress *saving)
{
    buffer_clear(&saving->reported);
    buffer_clear(&saving->details);
    *saving = (struct save_progress){.pass = SAVING_OWN};
    buffer_init(&saving->reported, SIZE_MAX);
    buffer_init(&saving->details, SIZE_MAX);
}

struct watch_workers *watch_workers_new(const struct env *env, notify_happened *happened,
                                        void *context, struct now now)
{
    struct watch_workers *watch = memory_new(1, sizeof(*watch));
    watch->happened = happened;
    watch->context = context;
    watch->began_at = now.wall;
    watch->watched = map_new_of_numbered(env);
    reset_saving(&watch->saving);
    const struct notify_kind *kind;
    for (size_t i = 0; (kind = notify_kind_row(i)) != NULL; i++) {
        if (kind->examine == NULL)
            continue;
        assert(watch->kinds_count < TROUBLES_MAX);
        watch->kinds[watch->kinds_count++] = kind;
    }
    return watch;
}

static void end_trouble(struct watched *watched, size_t kind)
{
    free(watched->troubles[kind]);
    watched->troubles[kind] = NULL;
}

static void set_trouble(struct watched *watched, size_t kind, const struct watched_trouble *trouble)
{
    if (trouble->stage == QUIET)
        end_trouble(watched, kind);
    else if (watched->troubles[kind] == NULL)
        watched->troubles[kind] = memory_copy(trouble, sizeof(*trouble));
    else
        *watched->troubles[kind] = *trouble;
}

static const struct watched_device *device_of(const struct watched *watched)
{
    static const struct watched_device none = {.address.family = IP_NONE};
    return watched->device != NULL ? watched->device : &none;
}

static bool has_address(const struct watched *watched)
{
    return device_of(watched)->address.family != IP_NONE;
}

static size_t name_class(const char *name)
{
    size_t sum = 0;
    for (size_t i = 0; i < NOTIFY_NAME_SIZE - 1 && name[i] != '\0'; i++)
        sum = 31 * sum + (uint8_t)name[i];
    return sum % NAME_CLASSES;
}

static void free_watched(struct watch_workers *watch, struct watched *watched)
{
    if (watched == NULL)
        return;
    for (size_t i = 0; i < watch->kinds_count; i++)
        end_trouble(watched, i);
    watch->watched_by_class[name_class(watched->name)]--;
    free(watched->device);
    free(watched);
}

void watch_workers_free(struct watch_workers *watch)
{
    size_t cursor = 0;
    struct hash256 key;
    void *watched;
    if (watch == NULL)
        return;
    while (map_next(watch->watched, &cursor, &key, &watched))
        free_watched(watch, watched);
    map_free(watch->watched);
    digest_clear(&watch->progress.digest);
    free(watch->progress.gathered);
    reset_saving(&watch->saving);
    free(watch);
}

static uint64_t key_of(const struct watch_workers *watch, const struct script *payout,
                       const char *name)
{
    uint8_t bytes[1 + SCRIPT_SIZE_MAX + NOTIFY_NAME_SIZE] = {payout->size};
    size_t size = strnlen(name, NOTIFY_NAME_SIZE - 1);
    memcpy(bytes + 1, payout->bytes, payout->size);
    memcpy(bytes + 1 + payout->size, name, size);
    return map_number_of(watch->watched, bytes, 1 + (size_t)payout->size + size);
}

static struct watched *find(const struct watch_workers *watch, const struct script *payout,
                            const char *name)
{
    return map_find_number(watch->watched, key_of(watch, payout, name));
}

static struct watched *add(struct watch_workers *watch, const struct script *payout,
                           const char *name)
{
    size_t size = sizeof(struct watched) + watch->kinds_count * sizeof(struct watched_trouble *);
    size_t name_size = strnlen(name, NOTIFY_NAME_SIZE - 1);
    struct watched *watched = memory_new(1, size + name_size + 1);
    watched->key = key_of(watch, payout, name);
    watched->name = memcpy((char *)watched + size, name, name_size);
    watched->payout = *payout;
    watch->watched_by_class[name_class(name)]++;
    free_watched(watch, map_set_number(watch->watched, watched->key, watched));
    return watched;
}

// After each login, an unknown device has the difficulty of an ASIC for 15 minutes
// (stratum/floor.h).
static bool may_await_easier_job(const struct view_worker *worker)
{
    return worker->is_online && worker->book.figures.best_difficulty < ASIC_BEST &&
           strcmp(worker->book.facts->device, "unknown") == 0;
}

// Time without work counts from the end of an outage of the node on.
static bool is_away(const struct workers_check *look, const struct view_worker *worker)
{
    if (worker->book.activity != ACTIVITY_STOPPED)
        return false;
    const struct watch_workers *watch = look->watch;
    int64_t away_ms = look->now.wall.ms - worker->book.stopped_at.ms;
    int64_t served_ms = look->now.mono.ms - watch->serving_since.ms;
    bool is_after_outage = away_ms >= served_ms;
    int64_t limit_ms = is_after_outage || worker->is_sent_away || may_await_easier_job(worker)
                           ? RETURN_FACTOR * look->away_ms
                           : look->away_ms;
    int64_t counted_ms = is_after_outage ? served_ms : away_ms;
    // The second half of the limit collects others.
    return worker->book.since.ms >= watch->began_at.ms &&
           counted_ms >= limit_ms - look->away_ms / 2;
}

static bool is_reported(const struct watched_trouble *trouble)
{
    return trouble != NULL && (trouble->stage == REPORTED || trouble->stage == ENDED);
}

static void advance(struct watched_trouble *trouble, struct now now)
{
    enum stage if_reported = trouble->finding.is_over ? ENDED : REPORTED;
    enum stage if_not = trouble->finding.is_present ? FOUND : QUIET;
    enum stage next = is_reported(trouble) ? if_reported : if_not;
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
        if (is_reported(watched->troubles[i]))
            return true;
    }
    return false;
}

static bool is_far(double value, double saved)
{
    return fabs(value - saved) > EFFICIENCY_STEP * saved;
}

// Returns whether the efficiency is current.
static bool follow_device(const struct workers_check *look, struct watched *watched,
                          const struct examined_worker *worker)
{
    struct watch_workers *watch = look->watch;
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
        sample.aux_part = view_aux_part(look->view, &watched->payout);
    }
    if (!efficiency_meter_add(&kept->meter, &sample, look->now.mono, &kept->efficiency))
        return false;
    if (has_reported(watch, watched) &&
        (is_far(known->hashrate, saved->hashrate) || is_far(known->watts, saved->watts)))
        watch->has_changed = true;
    return true;
}

static void examine(const struct workers_check *look, struct watched *watched,
                    struct examined_worker *worker)
{
    const struct watch_workers *watch = look->watch;
    worker->stopped_at = watched->stopped_at;
    worker->margin = margin_of(&device_of(watched)->efficiency, &watch->market, 2 * look->away_ms);
    for (size_t i = 0; i < watch->kinds_count; i++) {
        struct watched_trouble trouble = {.stage = QUIET};
        if (watched->troubles[i] != NULL)
            trouble = *watched->troubles[i];
        trouble.finding.is_reported = is_reported(&trouble);
        watch->kinds[i]->examine(worker, &trouble.finding);
        advance(&trouble, look->now);
        set_trouble(watched, i, &trouble);
    }
}

// A name can pass between a guest and the owner. The owner inherits no trouble, and a guest does
// not take the place of a paused device. Returns false in that case.
static bool follow_origin(struct watch_workers *watch, struct watched *watched, bool is_guest)
{
    if (is_guest && !watched->is_guest && has_address(watched))
        return false;
    if (!is_guest && watched->is_guest) {
        for (size_t i = 0; i < watch->kinds_count; i++)
            end_trouble(watched, i);
        watch->has_changed = true;
    }
    watched->is_guest = is_guest;
    return true;
}

static void see(void *context, const struct view_worker *figures)
{
    const struct workers_check *look = context;
    struct watch_workers *watch = look->watch;
    if (figures->book.state == WORKER_INACTIVE)
        return;
    struct examined_worker worker = {.figures = figures,
                                     .device = view_device(look->view, figures, look->now),
                                     .is_away = is_away(look, figures)};
    bool is_wanted = worker.device.address.family != IP_NONE || has_trouble(watch, &worker);
    if (!is_wanted && watch->watched_by_class[name_class(figures->book.name)] == 0)
        return; // the usual case
    struct watched *watched = find(watch, figures->payout, figures->book.name);
    if (watched == NULL && is_wanted)
        watched = add(watch, figures->payout, figures->book.name);
    if (watched == NULL || !follow_origin(watch, watched, figures->book.is_guest))
        return;
    watched->look = watch->look;
    if (figures->book.activity == ACTIVITY_STOPPED) {
        if (watched->ban == NULL || watched->stopped_at.ms != figures->book.stopped_at.ms)
            watched->ban = view_find_ban(look->view, figures); // the engine soon forgets it
        watched->stopped_at = figures->book.stopped_at;
        watched->is_after_outage = look->now.wall.ms - watched->stopped_at.ms >=
                                   look->now.mono.ms - watch->serving_since.ms;
    }
    // A connection alone is no work.
    worker.has_returned =
        figures->is_mining && figures->book.figures.share_at.ms > watched->stopped_at.ms;
    worker.is_measured = follow_device(look, watched, &worker);
    examine(look, watched, &worker);
}

static bool outlasts_worker(const struct workers_check *look, const struct watched *watched)
{
    for (size_t i = 0; i < look->watch->kinds_count; i++) {
        const struct watched_trouble *trouble = watched->troubles[i];
        if (look->watch->kinds[i]->outlasts_worker && is_reported(trouble) &&
            book_clock_reached(look->clock, look->now).ms - trouble->began_at.ms < ABSENT_MS_MAX)
            return true;
    }
    return false;
}

// Examines a worker if the node no longer lists it.
static void see_forgotten(const struct workers_check *look, struct watched *watched)
{
    if (watched->look == look->watch->look)
        return;
    // By a clock that is ahead, all absent workers are inactive. Their troubles still get an end.
    if (!book_clock_is_confirmed(look->clock) && has_reported(look->watch, watched))
        watched->look = look->watch->look;
    if (!outlasts_worker(look, watched))
        return;
    watched->look = look->watch->look;
    const struct view_worker absent = {
        .payout = &watched->payout,
        .book = {.name = watched->name, .pace = &(struct worker_pace){.is_checked = false}}};
    examine(look, watched,
            &(struct examined_worker){.figures = &absent,
                                      .device = {.watts = NAN, .temperature_c = NAN}});
}

static struct notify_fact fact_of(const struct watch_workers *watch, const struct watched *watched,
                                  const struct watched_trouble *trouble)
{
    struct notify_fact fact = {.payout = watched->payout,
                               .device = device_of(watched)->address,
                               .is_guest = watched->is_guest,
                               .since = trouble->began_at,
                               .until = trouble->ended_at,
                               .is_after_outage = watched->is_after_outage,
                               .is_sent_away = trouble->finding.is_sent_away,
                               .cause = watch->has_cause && !watched->is_guest ? watch->cause.text
                                                                               : watched->ban,
                               .value = trouble->finding.value,
                               .usual = trouble->finding.usual};
    memcpy(fact.name, watched->name, strlen(watched->name) + 1);
    return fact;
}

// No news about a machine that is off, and only one message about its return.
static void end_troubles_of_absent(const struct watch_workers *watch, struct watched *watched)
{
    for (size_t i = 0; i < watch->kinds_count; i++) {
        const struct notify_kind *kind = watch->kinds[i];
        if (kind->ends_when_away || (kind->is_absence && i != watch->progress.group / 2))
            end_trouble(watched, i);
    }
}

static enum stage stage_of(const struct look_progress *progress)
{
    return progress->group % 2 == 0 ? FOUND : ENDED;
}

static bool is_in_group(const struct look_progress *progress, const struct watched *watched)
{
    const struct watched_trouble *trouble = watched->troubles[progress->group / 2];
    return watched->is_guest == progress->is_of_guests && trouble != NULL &&
           trouble->stage == stage_of(progress);
}

static void begin_pass(struct look_progress *progress, enum look_pass pass)
{
    progress->pass = pass;
    progress->cursor = 0;
}

static bool has_waited(const struct workers_check *look, const struct watched_trouble *trouble)
{
    int64_t wait_ms = look->away_ms / (trouble->stage == FOUND ? 2 : 5);
    return trouble->stage != REPORTED && trouble->since.ms <= look->now.mono.ms - wait_ms;
}

static void note_due(const struct workers_check *look, const struct watched *watched)
{
    bool *is_due = look->watch->progress.is_due[watched->is_guest];
    for (size_t i = 0; i < look->watch->kinds_count; i++) {
        const struct watched_trouble *trouble = watched->troubles[i];
        if (trouble != NULL && has_waited(look, trouble))
            is_due[2 * i + (trouble->stage == ENDED ? 1 : 0)] = true;
    }
}

// The report of an absence may have ended the trouble that was due.
static void check_waiting(const struct workers_check *look, const struct watched *watched)
{
    struct look_progress *progress = &look->watch->progress;
    if (!is_in_group(progress, watched) ||
        !has_waited(look, watched->troubles[progress->group / 2]))
        return;
    progress->gathered = memory_resize(progress->gathered, map_count(look->watch->watched),
                                       sizeof(struct watched *));
    progress->gathered_kind = progress->group / 2;
    begin_pass(progress, GATHERING);
}

static void gather(const struct workers_check *look, struct watched *watched)
{
    struct watch_workers *watch = look->watch;
    struct look_progress *progress = &watch->progress;
    struct watched_trouble *trouble = watched->troubles[progress->group / 2];
    if (!is_in_group(progress, watched))
        return;
    if (trouble->stage == FOUND || !trouble->finding.ends_silently) {
        const struct notify_fact fact = fact_of(watch, watched, trouble);
        progress->gathered[progress->digest.count + progress->digest.folded_count] = watched;
        digest_add(&progress->digest, &fact);
    }
    if (trouble->stage == ENDED) {
        trouble->stage = QUIET;
        return;
    }
    trouble->stage = REPORTED;
    trouble->since = look->now.mono;
    if (watch->kinds[progress->group / 2]->is_absence)
        end_troubles_of_absent(watch, watched);
}

static struct notify_fact read_gathered(const void *context, size_t i)
{
    const struct watch_workers *watch = context;
    const struct look_progress *progress = &watch->progress;
    return fact_of(watch, progress->gathered[i],
                   progress->gathered[i]->troubles[progress->gathered_kind]);
}

static void report_group(struct workers_check *look)
{
    struct watch_workers *watch = look->watch;
    struct look_progress *progress = &watch->progress;
    const struct notify_kind *kind = watch->kinds[progress->group / 2];
    const char *name =
        look->is_one_of_several || kind->if_alone == NULL ? kind->name : kind->if_alone;
    struct notify_event event = digest_event(
        &progress->digest, stage_of(progress) == FOUND ? name : kind->end, look->now.wall);
    event.all = (struct fact_source){read_gathered, watch};
    if (event.count > 0 && event.kind != NULL)
        watch->happened(watch->context, &event);
    if (event.folded_count > 0)
        look->visits_left = 0; // the caller reads `all` before the look goes on
    watch->has_changed = true;
    digest_clear(&progress->digest);
}

// Removes a worker without trouble or device, or one that the node has forgotten.
static void drop_quiet(struct watch_workers *watch, struct watched *watched)
{
    bool is_quiet = !has_address(watched);
    for (size_t i = 0; i < watch->kinds_count; i++) {
        if (watched->troubles[i] != NULL && watched->troubles[i]->stage == QUIET)
            end_trouble(watched, i);
        is_quiet = is_quiet && watched->troubles[i] == NULL;
    }
    if (is_quiet || watched->look != watch->look)
        free_watched(watch, map_remove_number(watch->watched, watched->key));
}

// Moves to the next group that is due. False if there is none.
static bool take_due(struct look_progress *progress, bool is_of_guests)
{
    bool *is_due = progress->is_due[is_of_guests];
    progress->is_of_guests = is_of_guests;
    for (progress->group = 0; progress->group / 2 < TROUBLES_MAX; progress->group++) {
        if (is_due[progress->group]) {
            is_due[progress->group] = false;
            return true;
        }
    }
    return false;
}

static void end_pass(struct workers_check *look)
{
    struct look_progress *progress = &look->watch->progress;
    if (progress->pass == DROPPING) {
        free(progress->gathered);
        *progress = (struct look_progress){.pass = NOT_LOOKING};
        return;
    }
    if (progress->pass == GATHERING)
        report_group(look);
    begin_pass(progress,
               take_due(progress, false) || take_due(progress, true) ? WAITING : DROPPING);
}

// One step of a pass over the watched workers.
static void visit_watched(struct workers_check *look)
{
    struct look_progress *progress = &look->watch->progress;
    struct hash256 key;
    void *watched;
    look->visits_left--;
    if (!map_next(look->watch->watched, &progress->cursor, &key, &watched)) {
        end_pass(look);
    } else if (progress->pass == FORGOTTEN) {
        see_forgotten(look, watched);
        note_due(look, watched);
    } else if (progress->pass == WAITING) {
        check_waiting(look, watched);
    } else if (progress->pass == GATHERING) {
        gather(look, watched);
    } else {
        drop_quiet(look->watch, watched);
    }
}

// False if the node serves no miners.
static bool begin_look(struct watch_workers *watch, const struct look *look)
{
    const struct now now = look->now;
    bool was_serving = watch->is_serving;
    watch->is_serving = view_is_serving(look->view);
    if (!watch->is_serving)
        return false;
    if (!was_serving)
        watch->serving_since = now.mono;
    if (book_clock_is_confirmed(look->clock) && watch->began_at.ms > now.wall.ms) {
        watch->began_at = now.wall; // the clock was ahead at the first start
        watch->has_changed = true;
    }
    watch->look++;
    watch->has_cause = view_address_change(look->view, &watch->cause);
    struct view_market market = view_market(look->view);
    market_average_add(&watch->market, &market, now.mono);
    watch->progress.pass = LISTED;
    return true;
}

bool watch_workers_look(struct watch_workers *watch, const struct look *look)
{
    struct workers_check check = {watch,
                                  look->view,
                                  look->clock,
                                  look->away_ms,
                                  look->now,
                                  WATCH_WORKERS_AT_ONCE,
                                  look->is_one_of_several};
    struct look_progress *progress = &watch->progress;
    const struct view_step step = {&progress->place, check.visits_left, .now = look->now};
    if (progress->pass == NOT_LOOKING && !begin_look(watch, look))
        return true;
    if (progress->pass == LISTED)
        check.visits_left -= view_next_workers(look->view, &step, see, &check);
    if (progress->pass == LISTED && check.visits_left > 0)
        begin_pass(progress, FORGOTTEN);
    while (check.visits_left > 0 && progress->pass != NOT_LOOKING)
        visit_watched(&check);
    return progress->pass == NOT_LOOKING;
}

bool watch_workers_has_changed(struct watch_workers *watch)
{
    bool has_changed = watch->has_changed;
    watch->has_changed = false;
    return has_changed;
}

// A worker in the store, with the troubles that were reported. One without any ends the list.
struct saved_worker {
    size_t count;
    struct saved_trouble {
        char kind[NOTIFY_KIND_SIZE];
        double usual;
    } troubles[TROUBLES_MAX];
    struct script payout;
    char name[NOTIFY_NAME_SIZE];
    struct wall_time stopped_at;
};

static void add_saved_trouble(struct saved_worker *saved, const char *kind, double usual)
{
    struct saved_trouble *trouble = &saved->troubles[saved->count++];
    size_t size = strnlen(kind, sizeof(trouble->kind) - 1);
    memcpy(trouble->kind, kind, size);
    trouble->kind[size] = '\0';
    trouble->usual = usual;
}

static void identity_fields(struct codec *codec, struct saved_worker *saved)
{
    codec_script(codec, "payout", &saved->payout);
    codec_text(codec, "name", saved->name, sizeof(saved->name));
    codec_wall(codec, "stopped_at", &saved->stopped_at);
}

// False at the end of the list.
static bool worker_fields(struct codec *codec, struct saved_worker *saved)
{
    codec_count(codec, "troubles", &saved->count, TROUBLES_MAX);
    if (saved->count == 0)
        return false;
    for (size_t i = 0; i < saved->count; i++) {
        codec_text(codec, "kind", saved->troubles[i].kind, sizeof(saved->troubles[i].kind));
        codec_double(codec, "usual", &saved->troubles[i].usual);
    }
    identity_fields(codec, saved);
    return codec_is_ok(codec);
}

// The same for reading version 2.
static bool read_worker_with_bits(struct codec *codec, struct saved_worker *saved)
{
    static const char *const kinds[] = {"worker_away", "worker_low", "worker_rejects",
                                        "worker_unprofitable"};
    uint8_t bits = 0;
    double usual = 0;
    codec_u8(codec, "troubles", &bits);
    if (bits == 0)
        return false;
    identity_fields(codec, saved);
    codec_double(codec, "usual", &usual);
    saved->count = 0;
    for (unsigned i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
        if ((bits & 1u << i) != 0)
            add_saved_trouble(saved, kinds[i], usual);
    }
    return codec_is_ok(codec);
}

// The second list, which earlier releases lack: devices, and the beginnings of troubles.
struct saved_details {
    bool is_there; // false ends the list
    struct saved_worker worker;
    struct ip device;
    struct efficiency efficiency;
    struct wall_time began_at[TROUBLES_MAX]; // of worker.troubles
};

static bool details_fields(struct codec *codec, struct saved_details *saved)
{
    struct saved_worker *worker = &saved->worker;
    codec_bool(codec, "is_there", &saved->is_there);
    if (!saved->is_there)
        return false;
    identity_fields(codec, worker);
    saved->device.family = codec_enum(codec, "family", saved->device.family, IP_V6 + 1);
    codec_bytes(codec, "device", saved->device.bytes, sizeof(saved->device.bytes));
    codec_double(codec, "hashrate", &saved->efficiency.hashrate);
    codec_double(codec, "watts", &saved->efficiency.watts);
    codec_double(codec, "aux_part", &saved->efficiency.aux_part);
    codec_count(codec, "troubles", &worker->count, TROUBLES_MAX);
    for (size_t i = 0; i < worker->count; i++) {
        codec_text(codec, "kind", worker->troubles[i].kind, sizeof(worker->troubles[i].kind));
        codec_wall(codec, "began_at", &saved->began_at[i]);
    }
    return codec_is_ok(codec);
}

static struct saved_details details_of(const struct watch_workers *watch,
                                       const struct watched *watched)
{
    struct saved_details saved = {
        .worker = {.payout = watched->payout, .stopped_at = watched->stopped_at},
        .device = device_of(watched)->address,
        .efficiency = device_of(watched)->efficiency};
    memcpy(saved.worker.name, watched->name, strlen(watched->name) + 1);
    for (size_t i = 0; i < watch->kinds_count; i++) {
        const struct watched_trouble *trouble = watched->troubles[i];
        if (!is_reported(trouble))
            continue;
        saved.began_at[saved.worker.count] = trouble->began_at;
        add_saved_trouble(&saved.worker, watch->kinds[i]->name, trouble->finding.usual);
    }
    saved.is_there = saved.worker.count > 0 || saved.device.family != IP_NONE;
    return saved;
}

static void save_watched(struct watch_workers *watch, struct watched *watched)
{
    struct save_progress *saving = &watch->saving;
    struct codec reported = codec_writer(CODEC_PACKED, &saving->reported);
    struct codec details = codec_writer(CODEC_PACKED, &saving->details);
    struct saved_details saved = details_of(watch, watched);
    if (watched->device != NULL)
        watched->device->saved_efficiency = watched->device->efficiency;
    if (saved.worker.count > 0 && saving->reported_count++ < SAVED_MAX)
        worker_fields(&reported, &saved.worker);
    if (saved.is_there && saving->details_count++ < SAVED_MAX)
        details_fields(&details, &saved);
}

bool watch_workers_prepare(struct watch_workers *watch)
{
    struct save_progress *saving = &watch->saving;
    struct hash256 key;
    void *at;
    for (size_t i = 0; i < WATCH_WORKERS_AT_ONCE && saving->pass != SAVED; i++) {
        if (!map_next(watch->watched, &saving->cursor, &key, &at)) {
            saving->pass = saving->pass == SAVING_OWN ? SAVING_GUESTS : SAVED;
            saving->cursor = 0;
        } else if (((const struct watched *)at)->is_guest == (saving->pass == SAVING_GUESTS)) {
            save_watched(watch, at);
        }
    }
    return saving->pass == SAVED;
}

void watch_workers_save(struct watch_workers *watch, struct codec *codec)
{
    struct save_progress *saving = &watch->saving;
    while (!watch_workers_prepare(watch))
        continue;
    codec_wall(codec, "began_at", &watch->began_at);
    codec_bytes(codec, "reported", saving->reported.data, saving->reported.size);
    worker_fields(codec, &(struct saved_worker){.count = 0});
    codec_bytes(codec, "details", saving->details.data, saving->details.size);
    reset_saving(saving);
    details_fields(codec, &(struct saved_details){.is_there = false});
}

// kinds_count for a kind that this version lacks.
static size_t find_kind(const struct watch_workers *watch, const char *name)
{
    size_t i = 0;
    while (i < watch->kinds_count && strcmp(name, watch->kinds[i]->name) != 0)
        i++;
    return i;
}

static void restore(struct watch_workers *watch, const struct saved_worker *saved, struct now now)
{
    struct watched *watched = add(watch, &saved->payout, saved->name);
    watched->stopped_at = saved->stopped_at;
    for (size_t i = 0; i < saved->count; i++) {
        size_t kind = find_kind(watch, saved->troubles[i].kind);
        const struct watched_trouble trouble = {.finding.usual = saved->troubles[i].usual,
                                                .stage = REPORTED,
                                                .since = now.mono,
                                                .began_at = saved->stopped_at};
        if (kind < watch->kinds_count)
            set_trouble(watched, kind, &trouble);
    }
}

static void restore_details(struct watch_workers *watch, const struct saved_details *saved)
{
    const struct saved_worker *worker = &saved->worker;
    struct watched *watched = find(watch, &worker->payout, worker->name);
    if (watched == NULL)
        watched = add(watch, &worker->payout, worker->name);
    const struct watched_device device = {saved->device, .efficiency = saved->efficiency,
                                          .saved_efficiency = saved->efficiency};
    free(watched->device);
    watched->device = memory_copy(&device, sizeof(device));
    for (size_t i = 0; i < worker->count; i++) {
        size_t kind = find_kind(watch, worker->troubles[i].kind);
        if (kind < watch->kinds_count && watched->troubles[kind] != NULL)
            watched->troubles[kind]->began_at = saved->began_at[i];
    }
}

void watch_workers_load(struct watch_workers *watch, struct codec *codec, bool has_bits,
                        struct now now)
{
    struct saved_worker saved = {.count = 0};
    codec_wall(codec, "began_at", &watch->began_at);
    while (has_bits ? read_worker_with_bits(codec, &saved) : worker_fields(codec, &saved))
        restore(watch, &saved, now);
    struct saved_details details = {.is_there = false};
    while (codec_has_more(codec) && details_fields(codec, &details))
        restore_details(watch, &details);
}
