// Saves and loads the book of miners. Keys in STORE_WORKERS:
//   0 || script                             an address
//   1 || size of script || script || name   the history of a worker
//   2 || size of script || script || name   the figures of a worker
// The record of an address also contained its workers before they had records of their own. These
// are small, so that a share in a large farm does not cause the whole farm to be written.
#include <string.h>
#include "node/base/codec.h"
#include "node/books/miners/miner_book_parts.h"

#define RECORD_SIZE_MAX (16u << 10)
#define KEY_SIZE_MAX    (1 + SCRIPT_SIZE_MAX)

#define ADDRESS_VERSION     1
#define HISTORY_VERSION     1
#define FIGURES_VERSION     1
#define WORKER_KEY_SIZE_MAX (2 + SCRIPT_SIZE_MAX + MINER_NAME_SIZE)

enum worker_record { RECORD_HISTORY = 1, RECORD_FIGURES };

static size_t make_key(const struct script *payout, uint8_t key[KEY_SIZE_MAX])
{
    key[0] = 0;
    memcpy(key + 1, payout->bytes, payout->size);
    return 1 + (size_t)payout->size;
}

static size_t make_worker_key(enum worker_record record, const struct worker *worker,
                              uint8_t key[WORKER_KEY_SIZE_MAX])
{
    const struct script *payout = &worker->group->payout;
    size_t size = strlen(worker->name);
    key[0] = (uint8_t)record;
    key[1] = (uint8_t)payout->size;
    memcpy(key + 2, payout->bytes, payout->size);
    memcpy(key + 2 + payout->size, worker->name, size);
    return 2 + (size_t)payout->size + size;
}

// Reads the key of a worker's record. False if it is another one.
static bool read_key(enum worker_record record, const uint8_t *key, size_t size,
                     struct script *payout, char name[MINER_NAME_SIZE])
{
    if (size < 2 || key[0] != record || size < 2 + (size_t)key[1] ||
        size - 2 - key[1] >= MINER_NAME_SIZE || !script_from_bytes(payout, key + 2, key[1]))
        return false;
    size_t name_size = size - 2 - payout->size;
    memcpy(name, key + 2 + payout->size, name_size);
    name[name_size] = '\0';
    return true;
}

// The lengths of the arrays in a tally. A record keeps them, so that later versions can add
// verdicts and spans.
struct tally_shape {
    uint8_t spans, verdicts;
};

static bool head_fields(struct codec *codec, uint8_t version, struct tally_shape *shape)
{
    *shape = (struct tally_shape){.spans = RATE_SPANS, .verdicts = STRATUM_VERDICTS_COUNT};
    codec_version(codec, version);
    codec_u8(codec, "spans", &shape->spans);
    codec_u8(codec, "verdicts", &shape->verdicts);
    return codec_is_ok(codec);
}

// The monotonic clock restarts with the system, so its times are saved as wall times. If the clock
// was set back, reading returns no time in the future.
static void past_field(struct codec *codec, const char *name, struct mono_time *time,
                       struct now now)
{
    struct wall_time wall = {now.wall.ms - (now.mono.ms - time->ms)};
    codec_wall(codec, name, &wall);
    if (codec_is_reading(codec))
        time->ms = now.mono.ms - (wall.ms < now.wall.ms ? now.wall.ms - wall.ms : 0);
}

static void tally_fields(struct codec *codec, struct tally *tally, struct tally_shape shape,
                         struct now now)
{
    double unknown_sum = 0;
    uint64_t unknown_shares = 0;
    past_field(codec, "rate_started", &tally->rate.started, now);
    past_field(codec, "rate_at", &tally->rate.at, now);
    for (size_t i = 0; i < shape.spans; i++)
        codec_double(codec, "sum", i < RATE_SPANS ? &tally->rate.sums[i] : &unknown_sum);
    for (size_t i = 0; i < shape.verdicts; i++)
        codec_u64(codec, "shares",
                  i < STRATUM_VERDICTS_COUNT ? &tally->shares[i] : &unknown_shares);
    codec_double(codec, "work_accepted", &tally->work_accepted);
    codec_double(codec, "best_difficulty", &tally->best_difficulty);
    codec_wall(codec, "best_at", &tally->best_at);
    codec_wall(codec, "share_at", &tally->share_at);
}

// The bucket of a worker has 12 bytes, so that its histories fit into a page of the disk. That of
// an address is wide.
static void bucket_fields(struct codec *codec, struct bucket *bucket, bool is_wide)
{
    if (is_wide) {
        double hashes = (double)bucket->hashes;
        codec_double(codec, "hashes", &hashes);
        bucket->hashes = (float)hashes;
    } else {
        codec_float(codec, "hashes", &bucket->hashes);
    }
    if (bucket->hashes < 0)
        bucket->hashes = 0;
    codec_u32(codec, "accepted", &bucket->accepted);
    codec_u32(codec, "rejected", &bucket->rejected);
}

static void history_fields(struct codec *codec, struct history *history, bool is_wide)
{
    int64_t number = history->number;
    codec_i64(codec, "number", &number);
    codec_require(codec, number >= 0 && number <= INT64_MAX / 2);
    if (!codec_is_ok(codec))
        return;
    history->number = number;
    if (codec_is_reading(codec))
        history_open(history);
    for (int64_t i = 0; i < history->count; i++) {
        struct bucket empty = {.hashes = 0};
        bucket_fields(codec, history->buckets == NULL ? &empty : &history->buckets[i], is_wide);
    }
}

static void worker_history_fields(struct codec *codec, struct worker *worker)
{
    codec_version(codec, HISTORY_VERSION);
    history_fields(codec, &worker->histories[MINER_DAY], false);
    history_fields(codec, &worker->histories[MINER_WEEK], false);
}

// Returns the number of workers that follow: 0, except in the records of earlier releases.
static uint32_t address_fields(struct codec *codec, struct payout_group *group,
                               struct tally_shape shape, struct now now)
{
    uint32_t workers = 0;
    codec_wall(codec, "seen_at", &group->seen_at);
    tally_fields(codec, &group->tally, shape, now);
    history_fields(codec, &group->histories[MINER_DAY], true);
    history_fields(codec, &group->histories[MINER_WEEK], true);
    codec_u32(codec, "workers", &workers);
    return workers;
}

// The part of a worker that the record of its address had in earlier releases.
static void worker_base_fields(struct codec *codec, struct worker *worker, struct tally_shape shape,
                               struct now now)
{
    struct team team = worker->facts.team;
    codec_text(codec, "device", worker->facts.device, sizeof(worker->facts.device));
    codec_text(codec, "team", team.name, sizeof(team.name));
    team_from_text(team.name, strlen(team.name), &worker->facts.team);
    codec_wall(codec, "seen_at", &worker->seen_at);
    tally_fields(codec, &worker->tally, shape, now);
}

static void hashes_field(struct codec *codec, const char *name, double *hashes)
{
    codec_double(codec, name, hashes);
    if (*hashes < 0)
        *hashes = 0;
}

static void worker_fields(struct codec *codec, struct worker *worker, struct tally_shape shape,
                          struct now now)
{
    worker_base_fields(codec, worker, shape, now);
    hashes_field(codec, "speed", &worker->speed);
    hashes_field(codec, "share_work", &worker->share_work);
}

static void put(const struct miner_book *book, const uint8_t *key, size_t key_size,
                struct buffer *value)
{
    if (!value->failed)
        store_put(book->options.store, STORE_WORKERS, key, key_size, value->data, value->size);
    buffer_clear(value);
}

void miner_book_keep_group(const struct miner_book *book, struct payout_group *group,
                           struct now now)
{
    uint8_t key[KEY_SIZE_MAX];
    struct tally_shape shape;
    struct buffer out;
    histories_settle(group->histories);
    buffer_init(&out, RECORD_SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &out);
    head_fields(&codec, ADDRESS_VERSION, &shape);
    address_fields(&codec, group, shape, now);
    put(book, key, make_key(&group->payout, key), &out);
    group->is_changed = false;
}

void miner_book_keep_worker(const struct miner_book *book, struct worker *worker, struct now now)
{
    uint8_t key[WORKER_KEY_SIZE_MAX];
    struct tally_shape shape;
    struct buffer out;
    buffer_init(&out, RECORD_SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &out);
    head_fields(&codec, FIGURES_VERSION, &shape);
    worker_fields(&codec, worker, shape, now);
    put(book, key, make_worker_key(RECORD_FIGURES, worker, key), &out);
    worker->is_changed = false;
}

void miner_book_keep_history(const struct miner_book *book, struct worker *worker, struct now now)
{
    uint8_t key[WORKER_KEY_SIZE_MAX];
    struct buffer out;
    histories_settle(worker->histories);
    buffer_init(&out, RECORD_SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &out);
    worker_history_fields(&codec, worker);
    put(book, key, make_worker_key(RECORD_HISTORY, worker, key), &out);
    worker->has_new_history = false;
    worker->history_hour = wall_seconds(now.wall) / 3600;
}

void miner_book_drop_group(const struct miner_book *book, const struct payout_group *group)
{
    uint8_t key[KEY_SIZE_MAX];
    if (book->options.store != NULL)
        store_remove(book->options.store, STORE_WORKERS, key, make_key(&group->payout, key));
}

void miner_book_drop_worker(const struct miner_book *book, const struct worker *worker)
{
    uint8_t key[WORKER_KEY_SIZE_MAX];
    if (book->options.store == NULL)
        return;
    store_remove(book->options.store, STORE_WORKERS, key,
                 make_worker_key(RECORD_FIGURES, worker, key));
    if (worker->history_hour != 0)
        store_remove(book->options.store, STORE_WORKERS, key,
                     make_worker_key(RECORD_HISTORY, worker, key));
}

struct book_load {
    struct miner_book *book;
    struct now now;
    bool has_old_records; // addresses with their workers in one record
};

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
        worker_base_fields(&speeds, &skipped, shape, load->now);
    }
    struct codec works = speeds;
    for (uint32_t i = 0; i < count && codec_is_ok(&works); i++)
        hashes_field(&works, "speed", &skipped.speed);
    for (uint32_t i = 0; i < count; i++) {
        codec_text(codec, "name", name, sizeof(name));
        if (!codec_is_ok(codec))
            return;
        struct worker *worker = group_load_worker(load->book, group, name, load->now);
        worker_base_fields(codec, worker, shape, load->now);
        hashes_field(&speeds, "speed", &worker->speed);
        hashes_field(&works, "share_work", &worker->share_work);
        load->has_old_records = true;
    }
}

// From an incomplete record (damaged, or of another version) the readable part is used.
static bool load_group(void *context, const void *key, size_t key_size, const void *value,
                       size_t value_size)
{
    struct book_load *load = context;
    const uint8_t *key_bytes = key;
    struct codec codec = codec_reader(CODEC_PACKED, value, value_size);
    struct tally_shape shape;
    struct script payout;
    if (key_bytes[0] != 0)
        return false; // not a record of an address
    if (key_size < 2 || !script_from_bytes(&payout, key_bytes + 1, key_size - 1) ||
        !head_fields(&codec, ADDRESS_VERSION, &shape))
        return true;
    if (load->book->groups_count == load->book->options.addresses_max)
        return false;
    struct payout_group *group = miner_book_add_group(load->book, &payout, load->now);
    uint32_t workers = address_fields(&codec, group, shape, load->now);
    load_old_workers(&codec, load, group, workers, shape);
    return true;
}

static bool load_figures(void *context, const void *key, size_t key_size, const void *value,
                         size_t value_size)
{
    const struct book_load *load = context;
    struct miner_book *book = load->book;
    struct codec codec = codec_reader(CODEC_PACKED, value, value_size);
    struct tally_shape shape;
    struct script payout;
    char name[MINER_NAME_SIZE];
    if (!read_key(RECORD_FIGURES, key, key_size, &payout, name) ||
        !head_fields(&codec, FIGURES_VERSION, &shape) ||
        miner_book_worker(book, &payout, name) != NULL)
        return true;
    struct payout_group *group = miner_book_group(book, &payout);
    if (group == NULL && book->groups_count < book->options.addresses_max)
        group = miner_book_add_group(book, &payout, load->now);
    if (group != NULL)
        worker_fields(&codec, group_load_worker(book, group, name, load->now), shape, load->now);
    return true;
}

static bool load_history(void *context, const void *key, size_t key_size, const void *value,
                         size_t value_size)
{
    const struct book_load *load = context;
    struct codec codec = codec_reader(CODEC_PACKED, value, value_size);
    struct script payout;
    char name[MINER_NAME_SIZE];
    if (!read_key(RECORD_HISTORY, key, key_size, &payout, name))
        return false;
    struct worker *worker = miner_book_worker(load->book, &payout, name);
    if (worker == NULL)
        return true;
    worker->history_hour = 1; // there is a record
    worker_history_fields(&codec, worker);
    return true;
}

void miner_book_load(struct miner_book *book, struct now now)
{
    static const uint8_t histories = RECORD_HISTORY, figures = RECORD_FIGURES;
    struct book_load load = {.book = book, .now = now};
    struct store *store = book->options.store;
    store_each(store, STORE_WORKERS, NULL, 0, load_group, &load);
    store_each(store, STORE_WORKERS, &figures, 1, load_figures, &load);
    store_each(store, STORE_WORKERS, &histories, 1, load_history, &load);
    // Workers first: if the node ends meanwhile, the old record still contains all of them.
    for (size_t i = 0; load.has_old_records && i < book->workers.count; i++)
        miner_book_keep_worker(book, book->workers.items[i], now);
    for (size_t i = 0; load.has_old_records && i < book->groups_count; i++)
        miner_book_keep_group(book, book->groups[i], now);
    miner_book_settle(book, now);
}
