//   RECORD_OLD_TIPS   no key -> one byte: 1 in the state TIPS_OLD, otherwise 0
#include "node/mining/tip_ages.h"
#include "sharechain/store/record.h"

#define OLD_COUNT_MIN 10
#define STEADY_MIN_S  120 // a shorter series is one late delivery
// Well below TIP_OLD_S, so that ages near that limit do not begin and end the state in turn.
#define CURRENT_S 300

int64_t tip_ages_last_s(const struct tip_ages *ages, struct now now)
{
    return wall_seconds(now.wall) - (now.mono.ms - ages->last.at.ms) / 1000 - ages->last.time_s;
}

bool tip_ages_confirm_clock(const struct tip_ages *ages, struct now now)
{
    return ages->state == TIPS_CURRENT && tip_ages_last_s(ages, now) >= -CURRENT_S;
}

static void count_old_tip(struct tip_ages *ages)
{
    if (ages->old_count++ == 0)
        ages->first_old = ages->last;
    if (ages->old_count < OLD_COUNT_MIN)
        return;
    int64_t arrived_in_s = (ages->last.at.ms - ages->first_old.at.ms) / 1000;
    int64_t mined_in_s = ages->last.time_s - ages->first_old.time_s;
    bool is_catching_up = arrived_in_s < STEADY_MIN_S || 2 * arrived_in_s < mined_in_s;
    if (!is_catching_up) {
        ages->state = TIPS_OLD;
        ages->is_measured = true;
    }
    ages->old_count = 0;
}

void tip_ages_follow(struct tip_ages *ages, int64_t height, int64_t time_s, struct now now)
{
    bool is_first = ages->last.time_s == 0; // it arrived before the node's start
    bool is_new = !is_first && height > ages->last.height;
    if (is_first || is_new)
        ages->last = (struct tip_arrival){height, time_s, now.mono};
    int64_t age_s = tip_ages_last_s(ages, now);
    if (age_s <= CURRENT_S)
        ages->state = TIPS_CURRENT;
    if (age_s <= TIP_OLD_S)
        ages->old_count = 0;
    else if (is_new)
        count_old_tip(ages);
}

void tip_ages_follow_clock(struct tip_ages *ages, struct now now)
{
    if (ages->state == TIPS_OLD)
        tip_ages_follow(ages, ages->last.height, ages->last.time_s, now);
}

static void load(struct tip_ages *ages, struct store *store)
{
    struct buffer value = BUFFER_ON_STACK(1);
    enum found found = record_get(store, RECORD_OLD_TIPS, RECORD_NO_KEY, &value);
    ages->is_loaded = found != FOUND_LATER;
    ages->is_stored_old = found == FOUND_YES && value.size == 1 && value.data[0] == 1;
    if (ages->is_stored_old && ages->state == TIPS_UNDECIDED)
        ages->state = TIPS_OLD;
}

void tip_ages_follow_store(struct tip_ages *ages, struct store *store)
{
    if (!ages->is_loaded)
        load(ages, store);
    if (!ages->is_loaded || ages->is_stored_old == (ages->state == TIPS_OLD))
        return;
    ages->is_stored_old = !ages->is_stored_old;
    const uint8_t value = ages->is_stored_old ? 1 : 0;
    record_put(store, RECORD_OLD_TIPS, RECORD_NO_KEY, (struct bytes_view){&value, 1});
}

static void arrival_record(struct codec *codec, const char *name, struct tip_arrival *arrival)
{
    struct codec record = codec_begin(codec, name, CODEC_NAMED);
    codec_i64(&record, "height", &arrival->height);
    codec_i64(&record, "time_s", &arrival->time_s);
    codec_mono(&record, "at", &arrival->at);
    codec_end(&record);
}

void tip_ages_fields(struct codec *codec, struct tip_ages *ages)
{
    ages->state = codec_enum(codec, "state", ages->state, TIPS_OLD + 1);
    arrival_record(codec, "last", &ages->last);
    arrival_record(codec, "first_old", &ages->first_old);
    codec_u32(codec, "old_count", &ages->old_count);
    codec_bool(codec, "is_measured", &ages->is_measured);
}
