// Saves and loads the book of miners. The keys of its records:
//   RECORD_ADDRESS          script
//   RECORD_AUX_ONLY         script; no value. It exists while the address has_only_aux_work, and
//                           follows the node to another pool without the address's record
//   RECORD_WORKER_FIGURES   size of script || script || name
// In earlier releases, the record of an address also had its charts (released_rings.h). In the
// first releases, it had its workers too.
#include <float.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/books/miners/miner_book_parts.h"
#include "node/books/miners/released_rings.h"

#define RECORD_SIZE_MAX 4096

#define ADDRESS_VERSION 2 // 1: of earlier releases
#define FIGURES_VERSION 1

static struct bytes_view group_key(const struct payout_group *group)
{
    return (struct bytes_view){group->payout.bytes, group->payout.size};
}

// False if the key is not that of a worker.
static bool read_worker_key(struct bytes_view key, struct script *payout,
                            char name[MINER_NAME_SIZE])
{
    if (key.size < 1 || key.size < 1 + (size_t)key.data[0] ||
        key.size - 1 - key.data[0] >= MINER_NAME_SIZE ||
        !script_from_bytes(payout, key.data + 1, key.data[0]))
        return false;
    size_t name_size = key.size - 1 - payout->size;
    memcpy(name, key.data + 1 + payout->size, name_size);
    name[name_size] = '\0';
    return true;
}

// The lengths of the arrays in a tally. A record keeps them, so that later versions can add
// verdicts and spans.
struct tally_shape {
    uint8_t version, spans, verdicts;
};

static bool head_fields(struct codec *codec, uint8_t version, struct tally_shape *shape)
{
    *shape = (struct tally_shape){version, RATE_SPANS, STRATUM_VERDICTS_COUNT};
    codec_u8(codec, "version", &shape->version);
    codec_require(codec, shape->version >= 1 && shape->version <= version);
    codec_u8(codec, "spans", &shape->spans);
    codec_u8(codec, "verdicts", &shape->verdicts);
    return codec_is_ok(codec);
}

// The monotonic clock restarts with the system, so its times are saved as wall times. If the clock
// was set back, reading returns a time in the future, which the caller corrects.
static void past_field(struct codec *codec, const char *name, struct mono_time *time,
                       struct now now)
{
    struct wall_time wall = {now.wall.ms - (now.mono.ms - time->ms)};
    codec_wall(codec, name, &wall);
    codec_require(codec, wall.ms > INT64_MIN / 4 && wall.ms < INT64_MAX / 4);
    if (codec_is_reading(codec) && codec_is_ok(codec))
        time->ms = now.mono.ms - (now.wall.ms - wall.ms);
}

static void tally_fields(struct codec *codec, struct tally *tally, struct tally_shape shape,
                         struct now now)
{
    double unknown_sum = 0;
    past_field(codec, "rate_started", &tally->rate.started, now);
    past_field(codec, "rate_at", &tally->rate.at, now);
    rate_move_back(&tally->rate, tally->rate.at.ms - now.mono.ms);
    for (size_t i = 0; i < shape.spans; i++)
        codec_double(codec, "sum", i < RATE_SPANS ? &tally->rate.sums[i] : &unknown_sum);
    for (size_t i = 0; i < shape.verdicts; i++) {
        uint64_t shares = i < STRATUM_VERDICTS_COUNT ? tally_shares(tally, i) : 0;
        codec_u64(codec, "shares", &shares);
        if (codec_is_reading(codec) && i < STRATUM_VERDICTS_COUNT)
            tally_count(tally, i, shares);
    }
    codec_double(codec, "work_accepted", &tally->work_accepted);
    codec_double(codec, "best_difficulty", &tally->best_difficulty);
    codec_wall(codec, "best_at", &tally->best_at);
    codec_wall(codec, "share_at", &tally->share_at);
}

// False at the end of a record of an earlier release.
static bool continues(struct codec *codec)
{
    return !codec_is_reading(codec) || codec_has_more(codec);
}

// Returns the stored origin. The caller applies it, because the book's lists must change with it.
static enum miner_origin origin_field(struct codec *codec, enum miner_origin origin)
{
    uint8_t number = (uint8_t)origin;
    if (continues(codec))
        codec_u8(codec, "origin", &number);
    return number <= ORIGIN_GUEST ? (enum miner_origin)number : ORIGIN_UNKNOWN;
}

// Returns the number of workers that follow: 0, except in the records of earlier releases. Only
// those need `rings`.
static uint32_t address_fields(struct codec *codec, struct payout_group *group,
                               struct tally_shape shape, struct released_rings *rings,
                               struct now now)
{
    uint32_t workers = 0;
    codec_wall(codec, "seen_at", &group->seen_at);
    tally_fields(codec, &group->tally, shape, now);
    if (shape.version < ADDRESS_VERSION) {
        released_rings_fields(codec, rings, true);
        codec_u32(codec, "workers", &workers);
    }
    struct best_shares best =
        group->best == nullptr ? (struct best_shares){.count = 0} : *group->best;
    // The records of earlier releases end here, or continue with their workers.
    if (workers == 0 && continues(codec))
        best_shares_fields(codec, &best);
    for (size_t i = 0; codec_is_reading(codec) && i < best.count; i++)
        group_add_best(group, best.items[i].difficulty, best.items[i].at, best.items[i].worker);
    group->foreign_rate.started = group->tally.rate.started;
    if (workers == 0 && continues(codec)) {
        past_field(codec, "foreign_at", &group->foreign_rate.at, now);
        group->foreign_rate.at = mono_min(group->foreign_rate.at, now.mono);
        codec_double(codec, "foreign_sum", &group->foreign_rate.sums[RATE_1D]);
    }
    return workers;
}

// The fields after the origin in an address's record. Earlier releases have no `is_counted`: they
// have counted each address of the owner from its login on.
static void address_end_fields(struct codec *codec, struct payout_group *group)
{
    if (codec_is_reading(codec))
        group->is_counted = group->origin != ORIGIN_GUEST || group->tally.work_accepted > 0;
    if (continues(codec))
        codec_u64(codec, "mark", &group->mark);
    if (continues(codec))
        codec_bool(codec, "is_counted", &group->is_counted);
}

struct saved_address miner_book_read_address(struct bytes_view value)
{
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    struct tally_shape shape;
    struct payout_group group = {.origin = ORIGIN_UNKNOWN, .is_counted = true};
    struct released_rings rings = {};
    if (head_fields(&codec, ADDRESS_VERSION, &shape) &&
        address_fields(&codec, &group, shape, &rings, (struct now){.wall = {}}) == 0) {
        group.origin = origin_field(&codec, ORIGIN_UNKNOWN);
        address_end_fields(&codec, &group);
    }
    free(group.best);
    free(group.tally.carried);
    return (struct saved_address){group.tally.share_at, group.origin, group.is_counted};
}

// The part of a worker that the record of its address had in earlier releases.
static void worker_base_fields(struct codec *codec, struct worker *worker,
                               struct worker_facts *facts, struct tally_shape shape, struct now now)
{
    struct team team = facts->team;
    codec_text(codec, "device", facts->device, sizeof(facts->device));
    codec_text(codec, "team", team.name, sizeof(team.name));
    team_from_text(team.name, strlen(team.name), &facts->team);
    codec_wall(codec, "seen_at", &worker->seen_at);
    tally_fields(codec, &worker->tally, shape, now);
}

static double hashes_field(struct codec *codec, const char *name, double hashes)
{
    codec_double(codec, name, &hashes);
    return fmin(fmax(hashes, 0), (double)FLT_MAX);
}

static void worker_fields(struct codec *codec, struct worker *worker, struct worker_facts *facts,
                          struct tally_shape shape, struct now now)
{
    worker_base_fields(codec, worker, facts, shape, now);
    worker->speed = hashes_field(codec, "speed", worker->speed);
    worker->share_work = (float)hashes_field(codec, "share_work", (double)worker->share_work);
    if (!continues(codec))
        return;
    uint8_t percent = facts->foreign_percent;
    codec_u8(codec, "foreign_percent", &percent);
    if (codec_is_reading(codec) && percent <= 100)
        worker->foreign_percent = facts->foreign_percent = percent;
}

// The fields after the origin in a worker's record.
static void worker_end_fields(struct codec *codec, struct worker *worker,
                              struct worker_facts *facts, uint64_t *mark)
{
    worker->is_saved = true;
    if (!continues(codec))
        return;
    codec_u64(codec, "mark", mark);
    codec_u16(codec, "first_day", &worker->first_day);
    codec_bool(codec, "is_sent_away", &facts->is_sent_away);
}

static void put(const struct miner_book *book, enum record_kind kind, struct bytes_view key,
                const struct buffer *value)
{
    if (!value->failed)
        record_put(book->options.store, kind, key, buffer_view(value));
}

void miner_book_keep_group(const struct miner_book *book, struct payout_group *group,
                           struct now now)
{
    struct tally_shape shape;
    work_days_log_address(book->days, group->address);
    group->mark = work_log_mark(&book->days->log);
    struct buffer out = BUFFER_ON_STACK(RECORD_SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &out);
    head_fields(&codec, ADDRESS_VERSION, &shape);
    address_fields(&codec, group, shape, nullptr, now);
    origin_field(&codec, group->origin);
    address_end_fields(&codec, group);
    put(book, RECORD_ADDRESS, group_key(group), &out);
    group->is_changed = group->has_new_figures = false;
}

void miner_book_keep_worker(const struct miner_book *book, struct worker *worker, struct now now)
{
    const struct stored_key key = stored_key_of(&worker->group->payout, worker->entry->name);
    struct tally_shape shape;
    struct worker_facts facts = *worker->facts;
    work_days_log(book->days, worker->entry);
    uint64_t mark = work_log_mark(&book->days->log);
    struct buffer out = BUFFER_ON_STACK(RECORD_SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &out);
    head_fields(&codec, FIGURES_VERSION, &shape);
    worker_fields(&codec, worker, &facts, shape, now);
    origin_field(&codec, worker->origin);
    worker_end_fields(&codec, worker, &facts, &mark);
    put(book, RECORD_WORKER_FIGURES, (struct bytes_view){key.bytes, key.size}, &out);
    worker->is_changed = worker->has_new_figures = false;
}

void miner_book_keep_aux_only(const struct miner_book *book, struct payout_group *group,
                              struct now now)
{
    miner_book_keep_group(book, group, now); // so that the mark is dropped with the address
    if (group->has_only_aux_work)
        record_put(book->options.store, RECORD_AUX_ONLY, group_key(group), RECORD_NO_KEY);
    else
        record_remove(book->options.store, RECORD_AUX_ONLY, group_key(group));
}

void miner_book_drop_group(const struct miner_book *book, const struct payout_group *group)
{
    if (group->has_only_aux_work)
        record_remove(book->options.store, RECORD_AUX_ONLY, group_key(group));
    record_remove(book->options.store, RECORD_ADDRESS, group_key(group));
}

void miner_book_drop_worker(const struct miner_book *book, const struct worker *worker)
{
    const struct stored_key key = stored_key_of(&worker->group->payout, worker->entry->name);
    record_remove(book->options.store, RECORD_WORKER_FIGURES,
                  (struct bytes_view){key.bytes, key.size});
}

struct book_load {
    struct miner_book *book;
    struct now now;
    bool has_old_records; // addresses with their workers in one record
    bool has_new_records; // addresses without rings
    struct released_rings sum;
    struct buffer *rings; // by the index of the group; empty: its record has none
};

static void encode_rings(struct released_rings *rings, struct buffer *out)
{
    *out = buffer_init(RECORD_SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, out);
    codec_version(&codec, RINGS_VERSION);
    released_rings_fields(&codec, rings, false);
}

static void put_rings(const struct miner_book *book, const struct payout_group *group,
                      struct buffer *rings)
{
    const struct stored_key key = stored_key_of(&group->payout, nullptr);
    put(book, RECORD_WORKER_HISTORY, (struct bytes_view){key.bytes, key.size}, rings);
    buffer_clear(rings);
}

// The first releases kept only one best share, without its worker.
static void derive_best(struct payout_group *group)
{
    const char *name = "";
    struct worker_walk walk = worker_order_walk(&group->workers, 0);
    for (const struct worker *worker; (worker = worker_order_next(&walk)) != nullptr;) {
        if (worker->tally.best_difficulty >= group->tally.best_difficulty)
            name = worker->entry->name;
    }
    group_add_best(group, group->tally.best_difficulty, group->tally.best_at, name);
}

// Converts the records of earlier releases. An address's old record is replaced only after its
// workers and rings are saved separately, so the next start can finish an interrupted migration.
// The node's rings are the sum over all old records, so they are saved before any is replaced.
static void migrate(struct book_load *load)
{
    struct miner_book *book = load->book;
    struct worker_walk walk = worker_order_walk(&book->workers, 0);
    for (struct worker *worker;
         load->has_old_records && (worker = worker_order_next(&walk)) != nullptr;)
        miner_book_keep_worker(book, worker, load->now);
    if (!load->has_new_records && load->sum.of[0].newest > 0) {
        struct buffer sum;
        work_days_see_period(book->days, (uint32_t)load->sum.of[0].newest);
        work_log_put_open_period(&book->days->log, book->days->merge.open_period);
        encode_rings(&load->sum, &sum);
        put_rings(book, book->whole, &sum);
    }
    for (size_t i = 0; i < book->groups_count; i++) {
        if (book->groups[i]->best == nullptr)
            derive_best(book->groups[i]);
        if (load->rings[i].size == 0)
            continue;
        put_rings(book, book->groups[i], &load->rings[i]);
        miner_book_keep_group(book, book->groups[i], load->now);
    }
}

// Reads the workers in the record of an address. After them follow their speeds, then the work of
// their shares; the oldest records lack both.
static void load_old_workers(struct codec *codec, struct book_load *load,
                             struct payout_group *group, uint32_t count, struct tally_shape shape)
{
    char name[MINER_NAME_SIZE];
    struct worker skipped = {.speed = 0};
    struct codec speeds = *codec;
    for (uint32_t i = 0; i < count && codec_is_ok(&speeds); i++) {
        codec_text(&speeds, "name", name, sizeof(name));
        worker_base_fields(&speeds, &skipped, &(struct worker_facts){.device = ""}, shape,
                           load->now);
    }
    struct codec works = speeds;
    for (uint32_t i = 0; i < count && codec_is_ok(&works); i++)
        hashes_field(&works, "speed", 0);
    free(skipped.tally.carried);
    for (uint32_t i = 0; i < count; i++) {
        codec_text(codec, "name", name, sizeof(name));
        if (!codec_is_ok(codec) || miner_book_worker(load->book, &group->payout, name) != nullptr)
            return;
        struct worker *worker = group_load_worker(load->book, group, name, load->now);
        struct worker_facts facts = *worker->facts;
        worker_base_fields(codec, worker, &facts, shape, load->now);
        worker_facts_set(load->book->facts, &worker->facts, &facts);
        worker->speed = hashes_field(&speeds, "speed", worker->speed);
        worker->share_work = (float)hashes_field(&works, "share_work", (double)worker->share_work);
        load->has_old_records = true;
    }
}

// From an incomplete record (damaged, or of another version) the readable part is used.
static bool load_group(void *context, struct bytes_view key, struct bytes_view value)
{
    struct book_load *load = context;
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    struct tally_shape shape;
    struct script payout;
    if (key.size == 0 || !script_from_bytes(&payout, key.data, key.size) ||
        !head_fields(&codec, ADDRESS_VERSION, &shape))
        return true;
    if (load->book->groups_count == load->book->options.addresses_max)
        return false;
    struct payout_group *group =
        miner_book_add_group(load->book, &payout, ORIGIN_UNKNOWN, load->now);
    struct released_rings rings = {};
    uint32_t workers = address_fields(&codec, group, shape, &rings, load->now);
    load->has_new_records |= shape.version == ADDRESS_VERSION;
    if (shape.version < ADDRESS_VERSION) {
        released_rings_add(&load->sum, &rings);
        encode_rings(&rings, &load->rings[group->index]);
    }
    group->is_counted = true;
    if (workers == 0) {
        group_set_origin(load->book, group, origin_field(&codec, ORIGIN_UNKNOWN));
        address_end_fields(&codec, group);
    }
    load_old_workers(&codec, load, group, workers, shape);
    return true;
}

static bool load_figures(void *context, struct bytes_view key, struct bytes_view value)
{
    const struct book_load *load = context;
    struct miner_book *book = load->book;
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    struct tally_shape shape;
    struct script payout;
    char name[MINER_NAME_SIZE];
    if (!read_worker_key(key, &payout, name) || !head_fields(&codec, FIGURES_VERSION, &shape) ||
        miner_book_worker(book, &payout, name) != nullptr)
        return true;
    struct payout_group *group = miner_book_group(book, &payout);
    if (group == nullptr && book->groups_count < book->options.addresses_max)
        group = miner_book_add_group(book, &payout, ORIGIN_UNKNOWN, load->now);
    if (group == nullptr)
        return true;
    struct worker *worker = group_load_worker(book, group, name, load->now);
    struct worker_facts facts = *worker->facts;
    worker_fields(&codec, worker, &facts, shape, load->now);
    worker_set_origin(book, worker, origin_field(&codec, ORIGIN_UNKNOWN));
    worker_end_fields(&codec, worker, &facts, &worker->mark);
    group->is_counted |= worker->tally.work_accepted > 0; // a repair may have lost its record
    worker_facts_set(book->facts, &worker->facts, &facts);
    return true;
}

static bool load_aux_only(void *context, struct bytes_view key, struct bytes_view)
{
    const struct book_load *load = context;
    struct miner_book *book = load->book;
    struct script payout;
    if (!script_from_bytes(&payout, key.data, key.size))
        return true;
    struct payout_group *group = miner_book_group(book, &payout);
    if (group != nullptr)
        group->has_only_aux_work = true;
    else
        MEMORY_APPEND(book->aux_only, book->aux_only_count, book->aux_only_capacity, payout);
    return true;
}

static bool load_kind(struct book_load *load, enum record_kind kind, record_visitor *visitor)
{
    const struct record_walk walk = {.kind = kind, .visitor = visitor, .context = load};
    return record_each(load->book->options.store, &walk) != FOUND_LATER;
}

bool miner_book_load(struct miner_book *book, struct now now)
{
    struct book_load load = {.book = book, .now = now};
    load.rings = memory_new(book->options.addresses_max, sizeof(*load.rings));
    bool is_read = load_kind(&load, RECORD_ADDRESS, load_group) &&
                   load_kind(&load, RECORD_WORKER_FIGURES, load_figures) &&
                   load_kind(&load, RECORD_AUX_ONLY, load_aux_only) && work_days_load(book->days) &&
                   (!book->options.loads_mined_scripts ||
                    mined_scripts_load(&book->mined_scripts, book->options.store));
    if (is_read) {
        migrate(&load);
        miner_book_settle(book, now);
    }
    for (size_t i = 0; i < book->groups_count; i++)
        buffer_clear(&load.rings[i]);
    free(load.rings);
    return is_read;
}
