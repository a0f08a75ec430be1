//   RECORD_EFFICIENCY   the coin, one byte -> record_fields
#include "node/books/efficiency.h"
#include <math.h>
#include <string.h>
#include "node/base/encoding/codec.h"
#include "sharechain/store/record.h"

#define HOUR_MS       INT64_C(3600000)
#define PERIOD_BLOCKS 36
#define PERIOD_MIN_MS (2 * HOUR_MS)
#define KEEP_FACTOR   0.75   // scales the thresholds while a finding is active
#define SHARES_MIN    300    // shares in total, before rejects count for a finding
#define LATE_MIN      10     // late shares, before they count for a finding
#define PAUSE_MS      900000 // at most this much time between two shares counts as mining
#define FOLLOW_MS     1000
#define SAVE_MS       600000

void efficiency_add_share(struct efficiency_tally *tally, const struct tallied_share *share)
{
    double *hour = tally->hours[0].of, work = share->work;
    bool is_lost = share->fate == COUNTED_LATE || share->fate == COUNTED_REJECTED;
    hour[share->fate] += work;
    hour[COUNTED_SHARES]++;
    hour[COUNTED_SQUARES] += work * work;
    hour[COUNTED_COMPARED] += share->is_compared ? work : 0;
    hour[COUNTED_REMOTE_LOST] += share->is_remote && is_lost ? work : 0;
    hour[COUNTED_MINING_MS] += fmin((double)tally->quiet_ms, PAUSE_MS);
    tally->quiet_ms = 0;
    tally->is_changed = true;
}

void efficiency_add_forwarded(struct efficiency_tally *tally, uint64_t shares, double difficulty,
                              bool is_lost)
{
    double *hour = tally->hours[0].of, work = (double)shares * difficulty;
    hour[COUNTED_FORWARDED_SHARES] += (double)shares;
    hour[COUNTED_FORWARDED] += work;
    hour[COUNTED_FORWARDED_LOST] += is_lost ? work : 0;
    tally->is_changed = true;
}

void efficiency_mark_late(struct efficiency_tally *tally, double work)
{
    for (size_t i = 0; i < EFFICIENCY_HOURS && work > 0; i++) {
        double *hour = tally->hours[i].of, moved = fmin(work, hour[COUNTED_USEFUL]);
        hour[COUNTED_USEFUL] -= moved;
        hour[COUNTED_LATE] += moved;
        work -= moved;
        tally->is_changed = true;
    }
}

// Each delay is capped, so that one outage does not look like steady lateness. A finding then needs
// at least four late blocks.
void efficiency_add_daemon_delay(struct efficiency_tally *tally, double ms)
{
    tally->hours[0].of[COUNTED_DAEMON_LATE_MS] +=
        fmin(ms, (double)tally->period_ms / PERIOD_BLOCKS);
    tally->is_changed |= ms >= FOLLOW_MS;
}

static struct efficiency_counts sum_of(const struct efficiency_tally *tally, int64_t span_ms)
{
    struct efficiency_counts sum = tally->hours[0];
    int64_t left_ms = span_ms - tally->hour_ms;
    for (size_t i = 1; i < EFFICIENCY_HOURS && left_ms > 0; i++, left_ms -= HOUR_MS) {
        double part = fmin(1, (double)left_ms / HOUR_MS);
        for (size_t k = 0; k < COUNTERS_COUNT; k++)
            sum.of[k] += part * tally->hours[i].of[k];
    }
    return sum;
}

static double work_of(const double sum[COUNTERS_COUNT])
{
    return sum[COUNTED_USEFUL] + sum[COUNTED_LATE] + sum[COUNTED_UPSTREAM] + sum[COUNTED_REJECTED];
}

// A fall-back pool sees only the shares that meet its own difficulty. They are a sample of the work
// for it, and one of them may weigh more than a small miner's whole day.
static struct efficiency_figures figures_of(const double sum[COUNTERS_COUNT], int64_t span_ms)
{
    double all = work_of(sum) > 0 ? work_of(sum) : NAN;
    double refused =
        sum[COUNTED_FORWARDED] > 0 ? sum[COUNTED_FORWARDED_LOST] / sum[COUNTED_FORWARDED] : 0;
    return (struct efficiency_figures){
        .useful_part = (sum[COUNTED_USEFUL] + (1 - refused) * sum[COUNTED_UPSTREAM]) / all,
        .lost_parts = {[WASTE_REJECTED] = sum[COUNTED_REJECTED] / all,
                       [WASTE_UPSTREAM] = refused * sum[COUNTED_UPSTREAM] / all,
                       [WASTE_LATE] = sum[COUNTED_LATE] / all},
        .remote_part = sum[COUNTED_REMOTE_LOST] / all,
        .unchecked_part = fdim(all, sum[COUNTED_COMPARED]) / all,
        .daemon_late_part = fmin(1, sum[COUNTED_DAEMON_LATE_MS] / (double)span_ms),
        .mining_ms = sum[COUNTED_MINING_MS],
        .shares = (uint64_t)ceil(sum[COUNTED_SHARES])};
}

struct efficiency_figures efficiency_figures(const struct efficiency_tally *tally, int64_t span_ms)
{
    const struct efficiency_counts sum = sum_of(tally, span_ms);
    return figures_of(sum.of, span_ms);
}

// The lost part of a whole period, without the causes that have too few shares to rule out chance.
static double proven_loss(const double sum[COUNTERS_COUNT], int64_t period_ms, double factor)
{
    if (sum[COUNTED_SQUARES] <= 0)
        return 0;
    const struct efficiency_figures figures = figures_of(sum, period_ms);
    const double *parts = figures.lost_parts;
    // Kish's effective sample size: many light shares say nothing about a few heavy ones.
    double shares = round(work_of(sum) * work_of(sum) / sum[COUNTED_SQUARES]), lost = 0;
    if (shares >= factor * SHARES_MIN)
        lost += parts[WASTE_REJECTED];
    if (sum[COUNTED_FORWARDED_SHARES] >= factor * SHARES_MIN)
        lost += parts[WASTE_UPSTREAM];
    if (shares * parts[WASTE_LATE] >= factor * LATE_MIN)
        lost += parts[WASTE_LATE];
    return lost * fmin(1, sum[COUNTED_MINING_MS] / (double)period_ms);
}

// Returns true if a finding has changed.
static bool judge(struct efficiency_tally *tally)
{
    const struct efficiency_counts sum = sum_of(tally, tally->period_ms);
    bool was_wasting = tally->is_wasting, was_late = tally->is_daemon_late;
    double factor = was_wasting ? KEEP_FACTOR : 1;
    tally->is_wasting =
        proven_loss(sum.of, tally->period_ms, factor) > factor * EFFICIENCY_LOST_MAX;
    tally->is_daemon_late = sum.of[COUNTED_DAEMON_LATE_MS] / (double)tally->period_ms >
                            (was_late ? KEEP_FACTOR : 1) * EFFICIENCY_LOST_MAX;
    return tally->is_wasting != was_wasting || tally->is_daemon_late != was_late;
}

static void pass_time(struct efficiency_tally *tally, int64_t ms)
{
    struct efficiency_counts *hours = tally->hours;
    tally->hour_ms += ms < EFFICIENCY_HOURS * HOUR_MS ? ms : EFFICIENCY_HOURS * HOUR_MS;
    for (; tally->hour_ms >= HOUR_MS; tally->hour_ms -= HOUR_MS) {
        memmove(hours + 1, hours, (EFFICIENCY_HOURS - 1) * sizeof(*hours));
        hours[0] = (struct efficiency_counts){};
    }
}

static void record_fields(struct codec *codec, struct efficiency_tally *tally,
                          struct wall_time *saved_at)
{
    codec_version(codec, 1);
    codec_wall(codec, "saved_at", saved_at);
    codec_i64(codec, "hour_ms", &tally->hour_ms);
    codec_require(codec, saved_at->ms >= 0 && tally->hour_ms >= 0 && tally->hour_ms < HOUR_MS);
    codec_bool(codec, "is_wasting", &tally->is_wasting);
    codec_bool(codec, "is_daemon_late", &tally->is_daemon_late);
    for (size_t i = 0; i < EFFICIENCY_HOURS; i++)
        codec_doubles(codec, "hour", tally->hours[i].of, COUNTERS_COUNT);
}

static void load(struct efficiency_book *book, enum coin coin, struct now now)
{
    const uint8_t key = (uint8_t)coin;
    struct efficiency_tally *tally = &book->coins[coin];
    struct wall_time saved_at = {};
    struct buffer value = buffer_init(SIZE_MAX);
    if (record_get(book->store, RECORD_EFFICIENCY, (struct bytes_view){&key, 1}, &value) ==
        FOUND_YES) {
        struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
        record_fields(&codec, tally, &saved_at);
        if (!codec_is_ok(&codec))
            *tally = (struct efficiency_tally){};
        else if (now.wall.ms > saved_at.ms)
            pass_time(tally, now.wall.ms - saved_at.ms);
    }
    book->saved_at = saved_at.ms > book->saved_at.ms ? saved_at : book->saved_at;
    tally->period_ms = PERIOD_MIN_MS;
    buffer_clear(&value);
}

void efficiency_open(struct efficiency_book *book, struct store *store, struct now now)
{
    *book = (struct efficiency_book){
        .store = store, .followed_at = now.mono, .save_at = mono_after(now.mono, SAVE_MS)};
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        load(book, coin, now);
}

void efficiency_add_outage(struct efficiency_book *book, int64_t jump_ms, struct now now)
{
    int64_t away_ms = now.wall.ms - book->saved_at.ms; // less, if the clock has started in 1970
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT && away_ms > 0; coin++)
        pass_time(&book->coins[coin], away_ms < jump_ms ? away_ms : jump_ms);
}

void efficiency_save(struct efficiency_book *book, struct now now)
{
    book->save_at = mono_after(now.mono, SAVE_MS);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT && book->store != nullptr; coin++) {
        if (!book->coins[coin].is_changed)
            continue;
        const uint8_t key = (uint8_t)coin;
        struct buffer value = buffer_init(SIZE_MAX);
        struct codec codec = codec_writer(CODEC_PACKED, &value);
        record_fields(&codec, &book->coins[coin], &now.wall);
        record_put(book->store, RECORD_EFFICIENCY, (struct bytes_view){&key, 1},
                   buffer_view(&value));
        buffer_clear(&value);
        book->coins[coin].is_changed = false;
    }
}

void efficiency_follow(struct efficiency_book *book, const uint32_t spacings_s[COINS_COUNT],
                       struct now now)
{
    int64_t passed_ms = now.mono.ms - book->followed_at.ms;
    if (passed_ms < FOLLOW_MS)
        return;
    book->followed_at = now.mono;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct efficiency_tally *tally = &book->coins[coin];
        int64_t blocks_ms = INT64_C(1000) * PERIOD_BLOCKS * spacings_s[coin];
        tally->period_ms = blocks_ms > PERIOD_MIN_MS ? blocks_ms : PERIOD_MIN_MS;
        tally->quiet_ms += passed_ms;
        pass_time(tally, passed_ms);
        if (judge(tally)) { // a crash must not undo what the owner is told now
            tally->is_changed = true;
            book->save_at = now.mono;
        }
    }
    if (mono_is_due(book->save_at, now))
        efficiency_save(book, now);
}
