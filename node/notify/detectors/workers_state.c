// Keeps the table of watched workers, and saves and loads it.
#include "node/notify/detectors/workers_state.h"
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"

// Each list has at most this many workers, to fit in one record. A restart forgets the others.
#define SAVED_MAX 20000

static void reset_saving(struct save_progress *saving)
{
    buffer_clear(&saving->reported);
    buffer_clear(&saving->details);
    *saving = (struct save_progress){.origin = OF_OWNER};
    saving->reported = buffer_init(SIZE_MAX);
    saving->details = buffer_init(SIZE_MAX);
}

struct detector_workers *detector_workers_new(const struct env *env, notify_happened *happened,
                                              void *context, struct now now)
{
    struct detector_workers *detector = memory_new(1, sizeof(*detector));
    detector->happened = happened;
    detector->context = context;
    detector->began_at = now.wall;
    detector->watched = map_new_of_numbered(env);
    reset_saving(&detector->saving);
    const struct notify_kind *kind;
    for (size_t i = 0; (kind = notify_kind_row(i)) != nullptr; i++) {
        if (kind->examine == nullptr)
            continue;
        assert(detector->kinds_count < TROUBLES_MAX);
        detector->kinds[detector->kinds_count++] = kind;
    }
    return detector;
}

void detector_workers_free(struct detector_workers *detector)
{
    size_t cursor = 0;
    void *watched;
    if (detector == nullptr)
        return;
    while ((watched = map_next(detector->watched, &cursor)) != nullptr)
        watched_free(detector, watched);
    map_free(detector->watched);
    digest_clear(&detector->progress.digest);
    free(detector->progress.gathered);
    reset_saving(&detector->saving);
    free(detector);
}

void watched_end_trouble(struct watched *watched, size_t kind)
{
    free(watched->troubles[kind]);
    watched->troubles[kind] = nullptr;
}

void watched_set_trouble(struct watched *watched, size_t kind,
                         const struct watched_trouble *trouble)
{
    if (trouble->stage == QUIET)
        watched_end_trouble(watched, kind);
    else if (watched->troubles[kind] == nullptr)
        watched->troubles[kind] = memory_copy(trouble, sizeof(*trouble));
    else
        *watched->troubles[kind] = *trouble;
}

const struct watched_device *watched_device(const struct watched *watched)
{
    static const struct watched_device none = {.address.family = IP_NONE};
    return watched->device != nullptr ? watched->device : &none;
}

size_t watched_name_class(const char *name)
{
    size_t sum = 0;
    for (size_t i = 0; i < NOTIFY_NAME_SIZE - 1 && name[i] != '\0'; i++)
        sum = 31 * sum + (uint8_t)name[i];
    return sum % NAME_CLASSES;
}

void watched_free(struct detector_workers *detector, struct watched *watched)
{
    if (watched == nullptr)
        return;
    for (size_t i = 0; i < detector->kinds_count; i++)
        watched_end_trouble(watched, i);
    detector->watched_by_class[watched_name_class(watched->name)]--;
    free(watched->device);
    free(watched);
}

static uint64_t key_of(const struct detector_workers *detector, const struct script *payout,
                       const char *name)
{
    uint8_t bytes[1 + SCRIPT_SIZE_MAX + NOTIFY_NAME_SIZE] = {payout->size};
    size_t size = strnlen(name, NOTIFY_NAME_SIZE - 1);
    memcpy(bytes + 1, payout->bytes, payout->size);
    memcpy(bytes + 1 + payout->size, name, size);
    return map_number_of(detector->watched, bytes, 1 + (size_t)payout->size + size);
}

struct watched *watched_find(const struct detector_workers *detector, const struct script *payout,
                             const char *name)
{
    return map_find_number(detector->watched, key_of(detector, payout, name));
}

struct watched *watched_add(struct detector_workers *detector, const struct script *payout,
                            const char *name)
{
    size_t size = sizeof(struct watched) + detector->kinds_count * sizeof(struct watched_trouble *);
    size_t name_size = strnlen(name, NOTIFY_NAME_SIZE - 1);
    struct watched *watched = memory_new(1, size + name_size + 1);
    watched->key = key_of(detector, payout, name);
    watched->name = memcpy((char *)watched + size, name, name_size);
    watched->payout = *payout;
    detector->watched_by_class[watched_name_class(name)]++;
    watched_free(detector, map_set_number(detector->watched, watched->key, watched));
    return watched;
}

bool watched_is_reported(const struct watched_trouble *trouble)
{
    return trouble != nullptr && (trouble->stage == REPORTED || trouble->stage == ENDED);
}

// The record has two lists, each with some of these fields. The first has the workers with reported
// troubles. The second, which earlier releases lack, adds devices, moves and the time at which
// each trouble began.
struct saved_worker {
    size_t count;
    struct saved_trouble {
        char kind[NOTIFY_KIND_SIZE];
        double usual;
        struct wall_time began_at;
    } troubles[TROUBLES_MAX];
    struct script payout;
    char name[NOTIFY_NAME_SIZE];
    struct wall_time stopped_at;
    struct ip device;
    struct energy_use energy_use;
    bool has_details;
    bool is_doubted; // at least one of its troubles is
    enum worker_move move;
    bool is_guest, was_sent_away; // only with a move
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

// Reads or writes an entry of the first list. Returns false for the entry without troubles that
// ends the list.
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

// Reads an entry of the first list in version 2, which has a bit for each kind of trouble.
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

// Reads or writes an entry of the second list. Returns false at the end of the list.
static bool details_fields(struct codec *codec, struct saved_worker *saved)
{
    // The two lowest bits are 0 at the end, 1 for an entry, and 2 for a doubted one.
    unsigned state =
        codec_enum(codec, "is_there", saved->has_details + saved->is_doubted + 4u * saved->move,
                   4 * WORKER_MOVES_COUNT);
    saved->has_details = state % 4 > 0;
    saved->is_doubted = state % 4 > 1;
    saved->move = state / 4;
    if (!saved->has_details)
        return false;
    if (saved->move != NOT_MOVING) {
        codec_bool(codec, "is_guest", &saved->is_guest);
        codec_bool(codec, "was_sent_away", &saved->was_sent_away);
    }
    identity_fields(codec, saved);
    saved->device.family = codec_enum(codec, "family", saved->device.family, IP_V6 + 1);
    codec_bytes(codec, "device", saved->device.bytes, sizeof(saved->device.bytes));
    codec_double(codec, "hashrate", &saved->energy_use.hashrate);
    codec_double(codec, "watts", &saved->energy_use.watts);
    codec_double(codec, "aux_part", &saved->energy_use.aux_part);
    codec_count(codec, "troubles", &saved->count, TROUBLES_MAX);
    for (size_t i = 0; i < saved->count; i++) {
        codec_text(codec, "kind", saved->troubles[i].kind, sizeof(saved->troubles[i].kind));
        codec_wall(codec, "began_at", &saved->troubles[i].began_at);
    }
    return codec_is_ok(codec);
}

static void save_watched(struct detector_workers *detector, struct watched *watched)
{
    struct save_progress *saving = &detector->saving;
    struct codec reported = codec_writer(CODEC_PACKED, &saving->reported);
    struct codec details = codec_writer(CODEC_PACKED, &saving->details);
    struct saved_worker saved = {.payout = watched->payout,
                                 .stopped_at = watched->stopped_at,
                                 .device = watched_device(watched)->address,
                                 .energy_use = watched_device(watched)->energy_use,
                                 .move = watched->move,
                                 .is_guest = watched->origin == OF_GUEST,
                                 .was_sent_away = watched->was_sent_away};
    memcpy(saved.name, watched->name, strlen(watched->name) + 1);
    for (size_t i = 0; i < detector->kinds_count; i++) {
        const struct watched_trouble *trouble = watched->troubles[i];
        if (!watched_is_reported(trouble))
            continue;
        saved.is_doubted |= trouble->is_doubted;
        saved.troubles[saved.count].began_at = trouble->began_at;
        add_saved_trouble(&saved, detector->kinds[i]->name, trouble->finding.usual);
    }
    saved.has_details =
        saved.count > 0 || saved.device.family != IP_NONE || saved.move != NOT_MOVING;
    if (watched->device != nullptr)
        watched->device->saved_energy = watched->device->energy_use;
    if (saved.count > 0 && saving->reported_count++ < SAVED_MAX)
        worker_fields(&reported, &saved);
    if (saved.has_details && saving->details_count++ < SAVED_MAX)
        details_fields(&details, &saved);
}

bool detector_workers_prepare(struct detector_workers *detector)
{
    struct save_progress *saving = &detector->saving;
    void *at;
    for (size_t i = 0; i < DETECTOR_WORKERS_AT_ONCE && saving->origin < ORIGINS_COUNT; i++) {
        if ((at = map_next(detector->watched, &saving->cursor)) == nullptr) {
            saving->origin++;
            saving->cursor = 0;
        } else if (((const struct watched *)at)->origin == saving->origin) {
            save_watched(detector, at);
        }
    }
    return saving->origin == ORIGINS_COUNT;
}

void detector_workers_save(struct detector_workers *detector, struct codec *codec)
{
    struct save_progress *saving = &detector->saving;
    while (!detector_workers_prepare(detector))
        continue;
    codec_wall(codec, "began_at", &detector->began_at);
    codec_bytes(codec, "reported", saving->reported.data, saving->reported.size);
    worker_fields(codec, &(struct saved_worker){.count = 0});
    codec_bytes(codec, "details", saving->details.data, saving->details.size);
    reset_saving(saving);
    details_fields(codec, &(struct saved_worker){.has_details = false});
}

// Returns kinds_count if this release has no kind of that name.
static size_t find_kind(const struct detector_workers *detector, const char *name)
{
    size_t i = 0;
    while (i < detector->kinds_count && strcmp(name, detector->kinds[i]->name) != 0)
        i++;
    return i;
}

static void restore(struct detector_workers *detector, const struct saved_worker *saved,
                    struct now now)
{
    struct watched *watched = watched_add(detector, &saved->payout, saved->name);
    watched->stopped_at = saved->stopped_at;
    for (size_t i = 0; i < saved->count; i++) {
        size_t kind = find_kind(detector, saved->troubles[i].kind);
        const struct watched_trouble trouble = {.finding.usual = saved->troubles[i].usual,
                                                .stage = REPORTED,
                                                .is_doubted = saved->is_doubted,
                                                .since = now.mono,
                                                .began_at = saved->stopped_at};
        if (kind < detector->kinds_count)
            watched_set_trouble(watched, kind, &trouble);
    }
}

static void restore_details(struct detector_workers *detector, const struct saved_worker *saved)
{
    struct watched *watched = watched_find(detector, &saved->payout, saved->name);
    if (watched == nullptr)
        watched = watched_add(detector, &saved->payout, saved->name);
    const struct watched_device device = {saved->device, .energy_use = saved->energy_use,
                                          .saved_energy = saved->energy_use};
    free(watched->device);
    watched->device = memory_copy(&device, sizeof(device));
    watched->move = saved->move;
    if (saved->move != NOT_MOVING) {
        watched->origin = saved->is_guest ? OF_GUEST : OF_OWNER;
        watched->was_sent_away = saved->was_sent_away;
        watched->stopped_at = saved->stopped_at;
    }
    for (size_t i = 0; i < saved->count; i++) {
        size_t kind = find_kind(detector, saved->troubles[i].kind);
        if (kind == detector->kinds_count || watched->troubles[kind] == nullptr)
            continue;
        watched->troubles[kind]->began_at = saved->troubles[i].began_at;
        watched->troubles[kind]->is_doubted |= saved->is_doubted;
    }
}

void detector_workers_load(struct detector_workers *detector, struct codec *codec, bool has_bits,
                           bool is_restored, struct now now)
{
    struct saved_worker saved = {.is_doubted = is_restored};
    codec_wall(codec, "began_at", &detector->began_at);
    while (has_bits ? read_worker_with_bits(codec, &saved) : worker_fields(codec, &saved))
        restore(detector, &saved, now);
    struct saved_worker details = {.has_details = false};
    while (codec_has_more(codec) && details_fields(codec, &details))
        restore_details(detector, &details);
}
