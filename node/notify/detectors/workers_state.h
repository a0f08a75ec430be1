// The private state of workers.c, workers_examine.c and workers_state.c: a table of the workers
// that have a trouble or a known device, and the progress of looking at them and of saving them.
#ifndef SHOAL_NODE_NOTIFY_DETECTORS_WORKERS_STATE_H
#define SHOAL_NODE_NOTIFY_DETECTORS_WORKERS_STATE_H

#include "node/base/error.h"
#include "node/base/collections/map.h"
#include "node/notify/messages/digest.h"
#include "node/notify/messages/kinds.h"
#include "node/notify/detectors/workers.h"

#define NAME_CLASSES 16384
#define TROUBLES_MAX 16

// A trouble waits in FOUND before it is reported, and in ENDED before its end is reported. Other
// workers that reach the same stage meanwhile become part of the same event.
enum trouble_stage { QUIET, FOUND, REPORTED, ENDED, TROUBLE_STAGES_COUNT };

enum worker_origin { OF_OWNER, OF_GUEST, ORIGINS_COUNT };

// The book of miners stays with its pool, so the table takes the workers into the next one:
//
//   LEFT_BEHIND  The worker was mining or absent when the node stopped.
//                In the same pool, the next look forgets this.
//   AWAITED      It was left behind in another pool. It counts as stopped until it sends a share,
//                or until a book would call it inactive.
enum worker_move { NOT_MOVING, LEFT_BEHIND, AWAITED, WORKER_MOVES_COUNT };

struct watched_trouble {
    struct worker_trouble finding;
    enum trouble_stage stage;
    bool is_doubted;        // See detectors_load.
    struct mono_time since; // The stage began at this time.
    struct wall_time began_at, ended_at;
};

// The last known values of a device. They are kept while the device is off.
struct watched_device {
    struct ip address;
    struct energy_meter meter;
    struct energy_use energy_use, saved_energy;
};

// A worker in the table. All workers of a large site can stop at once, so the device and the
// troubles are allocated only when they are needed.
struct watched {
    uint64_t key;
    const char *name; // The text follows `troubles` in the same allocation.
    struct script payout;
    bool is_after_outage;      // The worker stopped before the node last began to serve miners.
    enum worker_origin origin; // This is saved only with a move; the next look sets it again.
    enum worker_move move;
    bool was_sent_away; // With a move: the node has disconnected the worker.
    struct wall_time stopped_at;
    const char *ban;               // If a ban has stopped the worker, this sentence explains it.
    uint64_t kept_by_look;         // A look drops the worker unless it has written its number here.
    struct watched_device *device; // This is nullptr until a device is known.
    struct watched_trouble *troubles[]; // The index is that of `kinds`. nullptr means QUIET.
};

// The workers that one event reports. Guests form separate groups. Otherwise, a guest that has
// waited long enough would raise the alarm for a worker of the owner that is about to return.
struct worker_group {
    enum worker_origin origin;
    size_t kind;              // This is an index into `kinds`.
    enum trouble_stage stage; // Only FOUND and ENDED are reported.
};

// A look makes these passes in order. Each can take several calls of detector_workers_look.
//
//   LISTED     examines the workers that the node lists, and adds some to the table.
//   FORGOTTEN  examines the other workers in the table, and marks the groups that are due.
//   WAITING    searches one marked group for a worker that has waited long enough.
//   GATHERING  collects and reports that group if it has one. WAITING follows for the next group.
//   DROPPING   frees ended troubles, and removes workers from the table.
//
// Only the first and the last pass add or remove workers, so the cursor stays valid between calls.
enum look_pass { NOT_LOOKING, LISTED, FORGOTTEN, WAITING, GATHERING, DROPPING };

struct look_progress {
    enum look_pass pass;
    struct worker_place place; // LISTED continues here.
    size_t cursor;             // The other passes continue here.
    struct worker_group group; // WAITING and GATHERING work on this group.
    bool is_due[ORIGINS_COUNT][TROUBLES_MAX][TROUBLE_STAGES_COUNT];
    // GATHERING fills these. Its event still reads `gathered` after `group` has moved on.
    struct notify_digest digest;
    struct watched **gathered;
    size_t gathered_kind;
};

// The two lists of the record, while they are written. Saving makes one pass for each origin, so
// that guests get only the room that the owner's workers leave.
struct save_progress {
    enum worker_origin origin; // ORIGINS_COUNT means that the lists are complete.
    size_t cursor;
    struct buffer reported, details;
    size_t reported_count, details_count;
};

struct detector_workers {
    notify_happened *happened;
    void *context;
    const struct notify_kind *kinds[TROUBLES_MAX]; // These rows of kinds.c examine workers.
    size_t kinds_count;
    struct map *watched;
    // Counts the table's workers by watched_name_class. A count of 0 saves the search in the table,
    // which is the case for nearly every healthy worker.
    uint32_t watched_by_class[NAME_CLASSES];
    struct market_average market;
    bool has_cause; // `cause` explains why all of the owner's workers are absent in this look.
    struct error cause;
    struct look look;   // This is the argument of the current call of detector_workers_look.
    size_t visits_left; // That call returns when this reaches 0.
    uint64_t look_number;
    struct look_progress progress;
    struct save_progress saving;
    struct wall_time began_at; // Absences from before this time are not reported.
    struct mono_time serving_since;
    bool is_serving, has_changed;
};

struct watched *watched_find(const struct detector_workers *detector, const struct script *payout,
                             const char *name);
// Adds a worker to the table. It replaces one with the same payout and name.
struct watched *watched_add(struct detector_workers *detector, const struct script *payout,
                            const char *name);
// Frees a worker. The caller removes it from the map.
void watched_free(struct detector_workers *detector, struct watched *watched);
// Returns a cheap hash of the name, below NAME_CLASSES.
size_t watched_name_class(const char *name);
// Returns an empty device if none is known.
const struct watched_device *watched_device(const struct watched *watched);
// Stores a copy of the trouble, or ends it if it is QUIET.
void watched_set_trouble(struct watched *watched, size_t kind,
                         const struct watched_trouble *trouble);
// Forgets a trouble without reporting its end.
void watched_end_trouble(struct watched *watched, size_t kind);
// Returns true if the trouble was reported and its end was not. nullptr is allowed.
bool watched_is_reported(const struct watched_trouble *trouble);

// Examines a worker that the node lists (workers_examine.c). The context is the detector.
void watched_examine_listed(void *context, const struct view_worker *figures);
// Notes a listed worker as LEFT_BEHIND if the next pool must await it. The context is the detector.
void watched_leave_behind(void *context, const struct view_worker *figures);
// Examines a worker of the table if the node no longer lists it.
void watched_examine_forgotten(struct detector_workers *detector, struct watched *watched);

#endif
