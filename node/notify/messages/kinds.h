// The kinds of notifications. One row of the table in kinds.c describes a kind: its name, its text
// and, for a trouble of workers, when it begins and ends. Events, webhooks, the log and the store
// all use the name, so the order of the rows does not matter. docs/development/contributing.md has
// the recipe.
#ifndef SHOAL_NODE_NOTIFY_MESSAGES_KINDS_H
#define SHOAL_NODE_NOTIFY_MESSAGES_KINDS_H

#include "node/notify/messages/margin.h"

#define NOTIFY_KIND_SIZE 32 // of a name

struct draft;

enum notify_level { NOTIFY_BAD, NOTIFY_GOOD, NOTIFY_INFO };
const char *notify_level_text(enum notify_level level); // such as "problem"

// What a message carries for programs, besides its text.
enum notify_subject {
    NOTIFY_OF_NODE,    // nothing
    NOTIFY_OF_WORKERS, // their names
    NOTIFY_OF_COINS,   // amount and height
};

struct examined_worker {
    const struct view_worker *figures;
    struct view_device device;
    bool is_away;                // without work for long enough while the node served miners
    bool has_returned;           // it has sent a share since
    struct wall_time stopped_at; // stays set after its return
    struct margin margin;        // by its last known energy per hash
    bool is_measured;            // that energy per hash is current
};

// One kind of trouble at one worker. It keeps its values from one examination to the next.
struct worker_trouble {
    bool is_reported;         // set by the caller
    bool is_present, is_over; // neither: unknown for now
    bool ends_silently;
    bool is_sent_away;      // for the text
    struct wall_time since; // when it began, if that is earlier than its discovery; else 0
    double value, usual;    // for the text (notify_fact)
    const char *advice;     // the same
};

struct notify_kind {
    const char *name; // public and stored: it never changes
    enum notify_level level;
    enum notify_subject subject;
    void (*write)(const struct draft *draft);
    bool is_about_power; // shown only to those that may see the document "power"
    bool awaits_disk;    // sent only once it is committed, since a restart would report it anew
    // Only for troubles of workers, which detectors/workers.c finds, groups and reports:
    void (*examine)(const struct examined_worker *worker, struct worker_trouble *trouble);
    const char *end;      // the kind that reports its end; nullptr: none
    const char *if_alone; // replaces this kind at a site with one node; nullptr: none
    bool is_absence;      // the worker does not mine here; it replaces another absence
    bool ends_when_away;  // it ends without a message when the worker is away
    bool outlasts_worker; // its end is found also after the node has forgotten the worker
};

// Row i, or nullptr past the end.
const struct notify_kind *notify_kind_row(size_t i);
// nullptr if unknown.
const struct notify_kind *notify_kind_find(const char *name);

#endif
