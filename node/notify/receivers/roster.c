#include "node/notify/receivers/roster.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/codec.h"
#include "node/base/memory.h"

#define VERSION         1
#define ENTRIES_MAX     65536
#define RECORD_SIZE_MAX (4u << 20)
// The value of gone_at for a receiver that was removed while the clock was unconfirmed. Its
// messages are kept for a week from the time at which the clock is confirmed.
#define UNDATED_MS 1

struct roster_entry {
    struct receiver_id id, group, place;
    uint64_t missed;            // it got no message up to this number
    struct wall_time gone_at;   // 0 while it exists
    struct outbox_queue *queue; // during an update; nullptr if it is gone
};

struct roster {
    struct store *store;
    struct outbox *outbox;
    const struct book_clock *clock;
    struct roster_entry *entries; // in the order of their addition
    size_t count, capacity;
    bool has_changed;
};

static bool is_same(struct receiver_id a, struct receiver_id b)
{
    return memcmp(a.bytes, b.bytes, sizeof(a.bytes)) == 0;
}

static void entry_fields(struct codec *codec, struct roster_entry *entry)
{
    codec_bytes(codec, "id", entry->id.bytes, sizeof(entry->id.bytes));
    codec_bytes(codec, "group", entry->group.bytes, sizeof(entry->group.bytes));
    codec_bytes(codec, "place", entry->place.bytes, sizeof(entry->place.bytes));
    codec_u64(codec, "missed", &entry->missed);
    codec_wall(codec, "gone_at", &entry->gone_at);
}

static void append(struct roster *roster, struct roster_entry entry)
{
    MEMORY_APPEND(roster->entries, roster->count, roster->capacity, entry);
}

static void save(struct roster *roster)
{
    struct buffer out = buffer_init(RECORD_SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &out);
    codec_version(&codec, VERSION);
    codec_count(&codec, "count", &roster->count, ENTRIES_MAX);
    for (size_t i = 0; i < roster->count; i++)
        entry_fields(&codec, &roster->entries[i]);
    if (codec_is_ok(&codec))
        record_put(roster->store, RECORD_NOTIFY_ROSTER, RECORD_NO_KEY, buffer_view(&out));
    store_flush(roster->store);
    buffer_clear(&out);
}

static void load(struct roster *roster, const struct buffer *saved)
{
    struct codec codec = codec_reader(CODEC_PACKED, saved->data, saved->size);
    size_t count = 0;
    codec_version(&codec, VERSION);
    codec_count(&codec, "count", &count, ENTRIES_MAX);
    for (size_t i = 0; i < count && codec_is_ok(&codec); i++) {
        struct roster_entry entry = {.queue = nullptr};
        entry_fields(&codec, &entry);
        if (codec_is_ok(&codec))
            append(roster, entry);
    }
}

struct roster *roster_new(struct store *store, struct outbox *outbox,
                          const struct book_clock *clock)
{
    struct roster *roster = memory_new(1, sizeof(*roster));
    *roster = (struct roster){.store = store, .outbox = outbox, .clock = clock};
    struct buffer saved = buffer_init(RECORD_SIZE_MAX);
    enum found found = record_get(store, RECORD_NOTIFY_ROSTER, RECORD_NO_KEY, &saved);
    if (found == FOUND_YES)
        load(roster, &saved);
    buffer_clear(&saved);
    if (found != FOUND_LATER)
        return roster;
    roster_free(roster);
    return nullptr;
}

void roster_free(struct roster *roster)
{
    if (roster == nullptr)
        return;
    free(roster->entries);
    free(roster);
}

static void enter(struct roster *roster, const struct roster_member *member)
{
    size_t i = 0;
    while (i < roster->count && !is_same(roster->entries[i].id, member->queue->id))
        i++;
    if (i == roster->count) {
        append(roster, (struct roster_entry){.id = member->queue->id,
                                             .missed = outbox_last_number(roster->outbox)});
    }
    // The group of a known receiver is updated, too: an earlier release may have taken its URL for
    // another kind.
    struct roster_entry *entry = &roster->entries[i];
    roster->has_changed |= !is_same(entry->group, member->group);
    entry->group = member->group;
    entry->place = member->place;
    entry->queue = member->queue;
}

static void pass_on(struct roster *roster, const struct roster_entry *gone, bool needs_same_place)
{
    uint64_t oldest = outbox_oldest_number(roster->outbox, gone->id);
    for (size_t i = 0; i < roster->count && oldest != 0; i++) {
        struct roster_entry *heir = &roster->entries[i];
        if (heir->queue == nullptr || heir->missed < oldest || !is_same(heir->group, gone->group) ||
            (needs_same_place && !is_same(heir->place, gone->place)))
            continue;
        outbox_pass(roster->outbox, gone->id, heir->missed, heir->queue);
        // The heir must not get the same messages from a second receiver.
        heir->missed = gone->missed < oldest ? gone->missed : oldest - 1;
        roster->has_changed = true;
        return;
    }
}

static void pass_all_on(struct roster *roster, bool needs_same_place)
{
    for (size_t i = 0; i < roster->count; i++) {
        if (roster->entries[i].queue == nullptr)
            pass_on(roster, &roster->entries[i], needs_same_place);
    }
}

// A removed receiver is remembered while its messages wait for an heir.
static struct roster_change forget(struct roster *roster, struct now now)
{
    struct roster_change change = {.dropped = 0};
    struct receiver_id *ids = memory_new(roster->count + 1, sizeof(*ids));
    size_t kept = 0;
    int64_t now_ms = book_clock_is_confirmed(roster->clock) ? now.wall.ms : UNDATED_MS;
    int64_t limit_ms = book_clock_reached(roster->clock, now).ms - ROSTER_KEEP_MS;
    for (size_t i = 0; i < roster->count; i++) {
        struct roster_entry entry = roster->entries[i];
        bool is_gone = entry.queue == nullptr, was_gone = entry.gone_at.ms != 0;
        if (is_gone != was_gone || (entry.gone_at.ms == UNDATED_MS && now_ms != UNDATED_MS)) {
            entry.gone_at.ms = is_gone ? now_ms : 0;
            roster->has_changed = true;
        }
        bool is_over = entry.gone_at.ms != UNDATED_MS && entry.gone_at.ms <= limit_ms;
        if (is_gone && (is_over || outbox_oldest_number(roster->outbox, entry.id) == 0)) {
            roster->has_changed = true;
            continue;
        }
        change.orphaned += is_gone && !was_gone ? 1 : 0;
        entry.queue = nullptr;
        ids[kept] = entry.id;
        roster->entries[kept++] = entry;
    }
    roster->count = kept;
    if (roster->has_changed)
        change.dropped = outbox_keep(roster->outbox, ids, kept);
    free(ids);
    return change;
}

struct roster_change roster_update(struct roster *roster, const struct roster_member *members,
                                   size_t count, struct now now)
{
    for (size_t i = 0; i < count; i++)
        enter(roster, &members[i]);
    pass_all_on(roster, true);
    pass_all_on(roster, false);
    struct roster_change change = forget(roster, now);
    if (roster->has_changed)
        save(roster);
    roster->has_changed = false;
    return change;
}
