// Saves and loads the book of miners. Keys in STORE_WORKERS:
//   0 || script                             an address
//   1 || size of script || script || name   the history of a worker
//   2 || size of script || script || name   the figures of a worker
// The record of an address also contained its workers before they had records of their own. These
// are small, so that a share in a large farm does not cause the whole farm to be written.
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/books/miners/miner_book_parts.h"

#define RECORD_VERSION  1
#define RECORD_SIZE_MAX (16u << 10)
#define KEY_SIZE_MAX    (1 + SCRIPT_SIZE_MAX)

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

static void write_name(struct buffer *out, const char *text)
{
    size_t size = strlen(text);
    write_u8(out, (uint8_t)size);
    write_bytes(out, text, size);
}

// The monotonic clock restarts with the system, so its times are saved as wall times.
static void write_mono(struct buffer *out, struct mono_time time, struct now now)
{
    write_u64(out, (uint64_t)(now.wall.ms - (now.mono.ms - time.ms)));
}

static void write_tally(struct buffer *out, const struct tally *tally, struct now now)
{
    write_mono(out, tally->rate.started, now);
    write_mono(out, tally->rate.at, now);
    for (int i = 0; i < RATE_SPANS; i++)
        write_double(out, tally->rate.sums[i]);
    for (int i = 0; i < STRATUM_VERDICTS_COUNT; i++)
        write_u64(out, tally->shares[i]);
    write_double(out, tally->work_accepted);
    write_double(out, tally->best_difficulty);
    write_u64(out, (uint64_t)tally->best_at.ms);
    write_u64(out, (uint64_t)tally->share_at.ms);
}

static void write_history(struct buffer *out, const struct history *history)
{
    write_u64(out, (uint64_t)history->number);
    for (int64_t i = 0; i < history->count; i++) {
        const struct bucket none = {.hashes = 0};
        const struct bucket *bucket = history->buckets == NULL ? &none : &history->buckets[i];
        write_double(out, (double)bucket->hashes);
        write_u32(out, bucket->accepted);
        write_u32(out, bucket->rejected);
    }
}

static void put(const struct miner_book *book, const uint8_t *key, size_t key_size,
                struct buffer *value)
{
    if (!value->failed)
        store_put(book->options.store, STORE_WORKERS, key, key_size, value->data, value->size);
    buffer_clear(value);
}

void miner_book_keep(const struct miner_book *book, struct payout_group *miner, struct now now)
{
    uint8_t key[KEY_SIZE_MAX];
    struct buffer out;
    histories_settle(miner->histories);
    buffer_init(&out, RECORD_SIZE_MAX);
    write_u8(&out, RECORD_VERSION);
    write_u8(&out, RATE_SPANS);
    write_u8(&out, STRATUM_VERDICTS_COUNT);
    write_u64(&out, (uint64_t)miner->seen_at.ms);
    write_tally(&out, &miner->tally, now);
    write_history(&out, &miner->histories[MINER_DAY]);
    write_history(&out, &miner->histories[MINER_WEEK]);
    write_u32(&out, 0); // workers in this record
    put(book, key, make_key(&miner->payout, key), &out);
    miner->is_changed = false;
}

void miner_book_drop(const struct miner_book *book, const struct payout_group *miner)
{
    uint8_t key[KEY_SIZE_MAX];
    if (book->options.store != NULL)
        store_remove(book->options.store, STORE_WORKERS, key, make_key(&miner->payout, key));
}

static size_t make_worker_key(enum worker_record record, const struct worker *worker,
                              uint8_t key[WORKER_KEY_SIZE_MAX])
{
    const struct script *payout = &worker->miner->payout;
    size_t size = strlen(worker->name);
    key[0] = (uint8_t)record;
    key[1] = (uint8_t)payout->size;
    memcpy(key + 2, payout->bytes, payout->size);
    memcpy(key + 2 + payout->size, worker->name, size);
    return 2 + (size_t)payout->size + size;
}

void miner_book_keep_worker(const struct miner_book *book, struct worker *worker, struct now now)
{
    uint8_t key[WORKER_KEY_SIZE_MAX];
    struct buffer out;
    buffer_init(&out, RECORD_SIZE_MAX);
    write_u8(&out, FIGURES_VERSION);
    write_u8(&out, RATE_SPANS);
    write_u8(&out, STRATUM_VERDICTS_COUNT);
    write_name(&out, worker->device);
    write_name(&out, worker->team.name);
    write_u64(&out, (uint64_t)worker->seen_at.ms);
    write_tally(&out, &worker->tally, now);
    write_double(&out, worker->speed);
    write_double(&out, worker->share_work);
    put(book, key, make_worker_key(RECORD_FIGURES, worker, key), &out);
    worker->is_changed = false;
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

// 12 bytes, so that a history fits into a page of the disk.
static void write_bucket(struct buffer *out, const struct bucket *bucket)
{
    uint32_t bits;
    memcpy(&bits, &bucket->hashes, sizeof(bits));
    write_u32(out, bits);
    write_u32(out, bucket->accepted);
    write_u32(out, bucket->rejected);
}

static void read_bucket(struct reader *reader, struct bucket *bucket)
{
    uint32_t bits = read_u32(reader);
    memcpy(&bucket->hashes, &bits, sizeof(bits));
    if (!isfinite(bucket->hashes) || bucket->hashes < 0)
        bucket->hashes = 0;
    bucket->accepted = read_u32(reader);
    bucket->rejected = read_u32(reader);
}

void miner_book_keep_history(const struct miner_book *book, struct worker *worker, struct now now)
{
    uint8_t key[WORKER_KEY_SIZE_MAX];
    struct buffer out;
    histories_settle(worker->histories);
    buffer_init(&out, RECORD_SIZE_MAX);
    write_u8(&out, HISTORY_VERSION);
    for (size_t i = 0; i < 2; i++) {
        struct history *history = &worker->histories[i];
        history_open(history);
        write_u64(&out, (uint64_t)history->number);
        for (int64_t j = 0; j < history->count; j++)
            write_bucket(&out, &history->buckets[j]);
    }
    put(book, key, make_worker_key(RECORD_HISTORY, worker, key), &out);
    worker->has_new_history = false;
    worker->history_hour = wall_seconds(now.wall) / 3600;
}

static void read_name(struct reader *reader, char *out, size_t capacity)
{
    size_t size = read_u8(reader);
    if (size >= capacity)
        reader->failed = true;
    else
        read_bytes(reader, out, size);
    out[reader->failed ? 0 : size] = '\0';
}

// If the clock was set back, do not return a time in the future.
static struct mono_time read_mono(struct reader *reader, struct now now)
{
    int64_t ago_ms = now.wall.ms - (int64_t)read_u64(reader);
    return (struct mono_time){now.mono.ms - (ago_ms > 0 ? ago_ms : 0)};
}

static struct wall_time read_wall(struct reader *reader)
{
    return (struct wall_time){(int64_t)read_u64(reader)};
}

static void read_tally(struct reader *reader, struct tally *tally, struct now now)
{
    tally->rate.started = read_mono(reader, now);
    tally->rate.at = read_mono(reader, now);
    for (int i = 0; i < RATE_SPANS; i++)
        tally->rate.sums[i] = read_double(reader);
    for (int i = 0; i < STRATUM_VERDICTS_COUNT; i++)
        tally->shares[i] = read_u64(reader);
    tally->work_accepted = read_double(reader);
    tally->best_difficulty = read_double(reader);
    tally->best_at = read_wall(reader);
    tally->share_at = read_wall(reader);
}

// The number of the newest bucket; makes room for all.
static void read_number(struct reader *reader, struct history *history)
{
    history->number = (int64_t)read_u64(reader);
    if (history->number < 0 || history->number > INT64_MAX / 2) {
        history->number = 0;
        reader->failed = true;
    }
    history_open(history);
}

static void read_history(struct reader *reader, struct history *history)
{
    read_number(reader, history);
    for (int64_t i = 0; !reader->failed && i < history->count; i++) {
        struct bucket *bucket = &history->buckets[i];
        bucket->hashes = (float)read_double(reader);
        bucket->accepted = read_u32(reader);
        bucket->rejected = read_u32(reader);
    }
}

static void read_worker(struct reader *reader, struct worker *worker, struct now now)
{
    char team[TEAM_NAME_MAX + 1];
    read_name(reader, worker->device, sizeof(worker->device));
    read_name(reader, team, sizeof(team));
    team_from_text(team, strlen(team), &worker->team);
    worker->seen_at = read_wall(reader);
    read_tally(reader, &worker->tally, now);
}

// 0 if the field is missing.
static double read_hashes(struct reader *reader)
{
    double hashes = read_double(reader);
    return !reader->failed && isfinite(hashes) && hashes > 0 ? hashes : 0;
}

struct book_load {
    struct miner_book *book;
    struct now now;
    bool has_old_records; // addresses with their workers in one record
};

// Reads an old record. After the workers follow their speeds, then the work of their shares.
static void read_workers(struct reader *reader, struct book_load *load, struct payout_group *miner)
{
    char name[MINER_NAME_SIZE];
    struct worker skipped;
    uint32_t count = read_u32(reader);
    struct reader speeds = *reader;
    for (uint32_t i = 0; i < count && !speeds.failed; i++) {
        read_name(&speeds, name, sizeof(name));
        read_worker(&speeds, &skipped, load->now);
    }
    struct reader works = speeds;
    read_view(&works, count * sizeof(double));
    for (uint32_t i = 0; i < count; i++) {
        read_name(reader, name, sizeof(name));
        if (reader->failed)
            return;
        struct worker *worker = miner_load_worker(load->book, miner, name, load->now);
        read_worker(reader, worker, load->now);
        worker->speed = read_hashes(&speeds);
        worker->share_work = read_hashes(&works);
        load->has_old_records = true;
    }
}

// From an incomplete record (damaged, or of another version) the readable part is used.
static bool load_miner(void *context, const void *key, size_t key_size, const void *value,
                       size_t value_size)
{
    struct book_load *load = context;
    const uint8_t *key_bytes = key;
    struct script payout;
    if (key_bytes[0] != 0)
        return false; // not a record of an address
    if (key_size < 2 || !script_from_bytes(&payout, key_bytes + 1, key_size - 1))
        return true;
    struct reader reader = reader_init(value, value_size);
    if (read_u8(&reader) != RECORD_VERSION || read_u8(&reader) != RATE_SPANS ||
        read_u8(&reader) != STRATUM_VERDICTS_COUNT)
        return true;
    if (load->book->miners_count == load->book->options.addresses_max)
        return false;
    struct payout_group *miner = miner_book_add(load->book, &payout, load->now);
    miner->seen_at = read_wall(&reader);
    read_tally(&reader, &miner->tally, load->now);
    read_history(&reader, &miner->histories[MINER_DAY]);
    read_history(&reader, &miner->histories[MINER_WEEK]);
    read_workers(&reader, load, miner);
    return true;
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

static bool load_figures(void *context, const void *key, size_t key_size, const void *value,
                         size_t value_size)
{
    const struct book_load *load = context;
    struct miner_book *book = load->book;
    struct reader reader = reader_init(value, value_size);
    struct script payout;
    char name[MINER_NAME_SIZE];
    if (!read_key(RECORD_FIGURES, key, key_size, &payout, name) ||
        read_u8(&reader) != FIGURES_VERSION || read_u8(&reader) != RATE_SPANS ||
        read_u8(&reader) != STRATUM_VERDICTS_COUNT || miner_worker(book, &payout, name) != NULL)
        return true;
    struct payout_group *miner = miner_book_miner(book, &payout);
    if (miner == NULL && book->miners_count < book->options.addresses_max)
        miner = miner_book_add(book, &payout, load->now);
    if (miner == NULL)
        return true;
    struct worker *worker = miner_load_worker(book, miner, name, load->now);
    read_worker(&reader, worker, load->now);
    worker->speed = read_hashes(&reader);
    worker->share_work = read_hashes(&reader);
    return true;
}

static bool load_history(void *context, const void *key, size_t key_size, const void *value,
                         size_t value_size)
{
    const struct book_load *load = context;
    struct reader reader = reader_init(value, value_size);
    struct script payout;
    char name[MINER_NAME_SIZE];
    if (!read_key(RECORD_HISTORY, key, key_size, &payout, name))
        return false;
    struct worker *worker = miner_worker(load->book, &payout, name);
    if (worker == NULL || read_u8(&reader) != HISTORY_VERSION)
        return true;
    worker->history_hour = 1; // there is a record
    for (size_t i = 0; i < 2; i++) {
        struct history *history = &worker->histories[i];
        read_number(&reader, history);
        for (int64_t j = 0; !reader.failed && j < history->count; j++)
            read_bucket(&reader, &history->buckets[j]);
    }
    return true;
}

void miner_book_load(struct miner_book *book, struct now now)
{
    static const uint8_t histories = RECORD_HISTORY, figures = RECORD_FIGURES;
    struct book_load load = {.book = book, .now = now};
    struct store *store = book->options.store;
    store_each(store, STORE_WORKERS, NULL, 0, load_miner, &load);
    store_each(store, STORE_WORKERS, &figures, 1, load_figures, &load);
    store_each(store, STORE_WORKERS, &histories, 1, load_history, &load);
    // Workers first: if the node ends meanwhile, the old record still contains all of them.
    for (size_t i = 0; load.has_old_records && i < book->workers.count; i++)
        miner_book_keep_worker(book, book->workers.items[i], now);
    for (size_t i = 0; load.has_old_records && i < book->miners_count; i++)
        miner_book_keep(book, book->miners[i], now);
    miner_book_settle(book, now);
}
