#include "node/mining/credit_watch.h"
#include <math.h>
#include <string.h>

#define RIPE_SLOTS       3
#define LOST_SAMPLES_MIN 3
#define LOST_PART_MAX    0.05
#define CHANCE_SIGMAS    4
#define FORGIVE_WINDOWS  13

// The length of a rest in windows, by the number of strikes. Rests must grow: with rests of one
// window, a stranger who fills the window before each return would take half of all income.
static const int64_t rest_windows[CREDIT_COUNT_MAX + 1] = {0, 0, 1, 4, 13};

static int64_t window_of(const struct credit_watch *watch)
{
    return sharechain_pool(watch->chain)->window_blocks;
}

static int64_t levels_since(const struct credit_watch *watch, struct level level)
{
    return levels_above(sharechain_coin_level(watch->chain), level);
}

static int64_t present_slot(const struct credit_watch *watch)
{
    return levels_since(watch, (struct level){}) / CREDIT_SLOT_LEVELS;
}

static int64_t age_of(const struct credit_watch *watch, const struct credit_sample *sample)
{
    return levels_since(watch, (struct level){sample->slot * CREDIT_SLOT_LEVELS});
}

bool credit_watch_applies(const struct credit_watch *watch)
{
    return sharechain_pool(watch->chain)->version >= 3;
}

bool credit_watch_is_resting(const struct credit_watch *watch)
{
    return watch->phase == CREDIT_RESTING;
}

// Verdicts

static void remove_samples(struct credit_set *set, size_t i, size_t count)
{
    set->count -= count;
    memmove(set->samples + i, set->samples + i + count, (set->count - i) * sizeof(*set->samples));
}

static bool is_lost(enum share_credit verdict)
{
    return verdict == SHARE_CREDIT_LOST || verdict == SHARE_CREDIT_NO_AUX;
}

// After a window, the share has been paid and may be pruned, so its verdict stays. Returns true if
// a further sample is lost.
static bool judge(const struct credit_watch *watch, struct credit_set *set)
{
    bool has_new_loss = false;
    for (size_t i = set->count; i-- > 0;) {
        struct credit_sample *sample = &set->samples[i];
        bool is_final = age_of(watch, sample) >= window_of(watch);
        if (is_final && sample->verdict == SHARE_CREDIT_PENDING) {
            remove_samples(set, i, 1);
        } else if (!is_final && present_slot(watch) >= sample->slot + RIPE_SLOTS) {
            bool was_lost = is_lost(sample->verdict);
            sample->verdict = sharechain_share_credit(watch->chain, &sample->id);
            has_new_loss |= is_lost(sample->verdict) && !was_lost;
        }
    }
    return has_new_loss;
}

static struct credit_figures figures_of(const struct credit_watch *watch,
                                        const struct credit_set *set)
{
    struct credit_figures figures = {.is_aux_only = true};
    double all = 0, lost = 0;
    for (const struct credit_sample *at = set->samples; at < set->samples + set->count; at++) {
        if (at->verdict == SHARE_CREDIT_PENDING)
            continue;
        if (figures.samples++ == 0)
            figures.levels = age_of(watch, at);
        figures.lost_samples += is_lost(at->verdict);
        figures.is_aux_only &= at->verdict != SHARE_CREDIT_LOST;
        all += at->weight;
        lost += is_lost(at->verdict) ? at->weight : 0;
    }
    figures.is_aux_only &= figures.lost_samples > 0;
    figures.lost_part = all > 0 ? lost / all : NAN;
    return figures;
}

struct credit_figures credit_watch_figures(const struct credit_watch *watch,
                                           enum credit_group group)
{
    return figures_of(watch, &watch->sets[group]);
}

struct credit_figures credit_watch_present_loss(const struct credit_watch *watch)
{
    struct credit_set set = watch->sets[CREDIT_OWNER];
    while (set.count > 0 && age_of(watch, &set.samples[0]) >= window_of(watch))
        remove_samples(&set, 0, 1);
    for (size_t i = 0; i < set.count; i++) {
        enum share_credit credit = sharechain_share_credit(watch->chain, &set.samples[i].id);
        set.samples[i].verdict = is_lost(credit) ? credit : SHARE_CREDIT_FULL;
    }
    return figures_of(watch, &set);
}

// Samples

static size_t next_credited(const struct credit_set *set, size_t from)
{
    while (from < set->count && set->samples[from].verdict != SHARE_CREDIT_FULL)
        from++;
    return from;
}

static size_t lightest_lost(const struct credit_set *set, size_t except)
{
    size_t lightest = set->count;
    for (size_t i = 0; i < set->count; i++) {
        if (i != except && is_lost(set->samples[i].verdict) &&
            (lightest == set->count || set->samples[i].weight < set->samples[lightest].weight))
            lightest = i;
    }
    return lightest;
}

// Frees a place in a full set. Only a long series can show that a loss just above LOST_PART_MAX is
// not bad luck. So while the loss is above that limit, samples are merged instead of dropped: the
// two oldest credited ones, or else the two lightest lost ones. A merged credited sample is later
// dropped together with the lost samples before it.
static void make_room(const struct credit_watch *watch, struct credit_set *set)
{
    bool merges = figures_of(watch, set).lost_part > LOST_PART_MAX;
    size_t first = next_credited(set, 0), second = next_credited(set, first + 1);
    if (merges && second >= set->count) {
        first = lightest_lost(set, set->count);
        second = lightest_lost(set, first);
    }
    if (merges && second < set->count) {
        set->samples[second].weight += set->samples[first].weight;
        remove_samples(set, first, 1);
    } else {
        remove_samples(set, 0, first < set->count ? first + 1 : 1);
    }
}

// The level can fall, as after a change of daemons. The newest sample then takes the shares.
static struct credit_sample *sample_of(const struct credit_watch *watch, struct credit_set *set,
                                       int64_t slot)
{
    if (set->count == 0 || set->samples[set->count - 1].slot < slot) {
        if (set->count == CREDIT_SAMPLES_MAX)
            make_room(watch, set);
        set->samples[set->count++] = (struct credit_sample){.slot = slot};
    }
    return &set->samples[set->count - 1];
}

void credit_watch_add(struct credit_watch *watch, enum credit_group group, const struct hash256 *id)
{
    struct share_view share;
    if (!credit_watch_applies(watch) || credit_watch_is_resting(watch) ||
        !sharechain_share(watch->chain, id, &share) || share.is_detached)
        return;
    struct credit_sample *sample = sample_of(watch, &watch->sets[group], present_slot(watch));
    double weight = u256_to_double(&share.weight);
    sample->weight += weight;
    // Reservoir sampling: in the end, each share's chance is its part of the slot's weight.
    if (ldexp((double)env_random_u64(watch->env), -64) * sample->weight <= weight)
        sample->id = *id;
}

// Strikes and rests

// After all nodes have rested, the chain has no recent work, and a miner with a quarter of all
// hashrate can erase their first third of a window, or more with luck. That must not renew the
// rest. After a rejoin, the first strike only warns, and so need not wait.
static size_t lost_samples_needed(const struct credit_watch *watch)
{
    size_t slots = (size_t)(window_of(watch) / CREDIT_SLOT_LEVELS * 3 / 7);
    bool is_lenient = watch->phase == CREDIT_RETURNED && watch->count > 0;
    return is_lenient && slots > LOST_SAMPLES_MIN ? slots : LOST_SAMPLES_MIN;
}

static void count_strike(struct credit_watch *watch, struct level level)
{
    if (watch->count < CREDIT_COUNT_MAX)
        watch->count++;
    struct level end = level_add(level, rest_windows[watch->count] * window_of(watch));
    watch->forgive_at = level_add(end, FORGIVE_WINDOWS * window_of(watch));
    if (rest_windows[watch->count] == 0)
        return;
    watch->phase = CREDIT_RESTING;
    watch->rest_until = end;
}

// True if bad luck cannot explain the loss. Even if the true loss is below the limit, the sampled
// loss often exceeds it, and such strikes must not add up to rests. This is a binomial test. Half a
// sample is subtracted, so that a single heavy sample cannot decide. Weights differ, so the test
// counts in units of the lost samples' weighted mean weight.
static bool is_beyond_chance(const struct credit_set *set, double lost_part)
{
    double sum = 0, squares = 0;
    for (const struct credit_sample *at = set->samples; at < set->samples + set->count; at++) {
        sum += is_lost(at->verdict) ? at->weight : 0;
        squares += is_lost(at->verdict) ? at->weight * at->weight : 0;
    }
    double lost = sum * sum / squares, allowed = lost / lost_part * LOST_PART_MAX;
    return lost - 0.5 > allowed + CHANCE_SIGMAS * sqrt(allowed * (1 - LOST_PART_MAX));
}

// Records a strike if too much is lost. Returns true if the owner must be notified. Strikes that
// begin no rest are reported only once a window.
static bool find_strike(struct credit_watch *watch, enum credit_group group, struct wall_time now)
{
    struct credit_set *set = &watch->sets[group];
    struct credit_strike *strike = &set->strike;
    const struct credit_figures figures = figures_of(watch, set);
    if (figures.lost_samples < lost_samples_needed(watch) || figures.lost_part <= LOST_PART_MAX)
        return false;
    bool is_certain = is_beyond_chance(set, figures.lost_part);
    bool is_counted = is_certain && group == CREDIT_OWNER && watch->may_rest;
    bool is_news = (is_counted && watch->count > 0) || !strike->is_recent ||
                   levels_since(watch, strike->told_level) >= window_of(watch);
    const struct level level = sharechain_coin_level(watch->chain);
    *strike = (struct credit_strike){.is_recent = true,
                                     .level = level,
                                     .lost_part = figures.lost_part,
                                     .is_aux_only = figures.is_aux_only,
                                     .told_level = is_news ? level : strike->told_level,
                                     .told_at = is_news ? now : strike->told_at};
    if (is_certain)
        set->count = 0; // so that one event counts once
    if (is_counted)
        count_strike(watch, level);
    return is_news;
}

static void forget_losses(struct credit_set *set)
{
    for (size_t i = set->count; i-- > 0;) {
        if (is_lost(set->samples[i].verdict))
            remove_samples(set, i, 1);
    }
}

// A deadline that has passed stays so, even if the level falls. Returns true if one has passed.
static bool pass_deadlines(struct credit_watch *watch)
{
    const int64_t window = window_of(watch);
    const enum credit_phase phase = watch->phase;
    bool has_passed = false;
    if (watch->phase == CREDIT_RESTING && levels_since(watch, watch->rest_until) >= 0)
        watch->phase = CREDIT_RETURNED;
    if (watch->phase == CREDIT_RETURNED && levels_since(watch, watch->rest_until) >= window) {
        watch->phase = CREDIT_MINING;
        forget_losses(&watch->sets[CREDIT_OWNER]);
        forget_losses(&watch->sets[CREDIT_GUESTS]);
    }
    for (; watch->count > 0 && levels_since(watch, watch->forgive_at) >= 0; watch->count--) {
        watch->forgive_at = level_add(watch->forgive_at, FORGIVE_WINDOWS * window);
        has_passed = true;
    }
    for (enum credit_group group = 0; group < CREDIT_GROUPS_COUNT; group++) {
        struct credit_strike *strike = &watch->sets[group].strike;
        if (strike->is_recent && levels_since(watch, strike->level) >= window) {
            strike->is_recent = false;
            has_passed = true;
        }
    }
    return has_passed || watch->phase != phase;
}

struct credit_news credit_watch_follow(struct credit_watch *watch, bool is_synced,
                                       struct wall_time now)
{
    bool was_resting = credit_watch_is_resting(watch);
    struct credit_news news = {.wants_save = pass_deadlines(watch)};
    news.has_rest_ended = was_resting && !credit_watch_is_resting(watch);
    if (!is_synced || watch->judged_slot == present_slot(watch))
        return news;
    watch->judged_slot = present_slot(watch);
    for (enum credit_group group = 0; group < CREDIT_GROUPS_COUNT; group++) {
        news.wants_save |= watch->sets[group].count > 0;
        news.has_strike[group] =
            judge(watch, &watch->sets[group]) && find_strike(watch, group, now);
    }
    return news;
}

void credit_watch_rejoin(struct credit_watch *watch)
{
    if (credit_watch_is_resting(watch)) {
        watch->phase = CREDIT_RETURNED;
        watch->rest_until = sharechain_coin_level(watch->chain);
    }
    watch->count = 0;
    for (enum credit_group group = 0; group < CREDIT_GROUPS_COUNT; group++)
        watch->sets[group].strike.is_recent = false;
}

// The record

// The limit keeps sums of levels and slots from overflowing.
static void level_field(struct codec *codec, const char *name, int64_t *number)
{
    codec_i64(codec, name, number);
    codec_require(codec, *number >= 0 && *number <= UINT32_MAX);
}

static void set_fields(struct codec *codec, struct credit_set *set)
{
    struct credit_strike *strike = &set->strike;
    codec_bool(codec, "is_recent", &strike->is_recent);
    level_field(codec, "level", &strike->level.number);
    codec_double(codec, "lost_part", &strike->lost_part);
    codec_bool(codec, "is_aux_only", &strike->is_aux_only);
    level_field(codec, "told_level", &strike->told_level.number);
    codec_wall(codec, "told_at", &strike->told_at);
    codec_count(codec, "samples", &set->count, CREDIT_SAMPLES_MAX);
    for (struct credit_sample *at = set->samples; at < set->samples + set->count; at++) {
        level_field(codec, "slot", &at->slot);
        codec_double(codec, "weight", &at->weight);
        codec_require(codec, at->weight > 0);
        codec_hash(codec, "id", &at->id);
        at->verdict = codec_enum(codec, "verdict", at->verdict, SHARE_CREDITS_COUNT);
    }
}

bool credit_watch_fields(struct codec *codec, struct credit_watch *watch)
{
    codec_version(codec, 1);
    watch->count = (uint8_t)codec_enum(codec, "count", watch->count, CREDIT_COUNT_MAX + 1);
    watch->phase = codec_enum(codec, "phase", watch->phase, CREDIT_PHASES_COUNT);
    level_field(codec, "rest_until", &watch->rest_until.number);
    level_field(codec, "forgive_at", &watch->forgive_at.number);
    level_field(codec, "judged_slot", &watch->judged_slot);
    for (enum credit_group group = 0; group < CREDIT_GROUPS_COUNT; group++)
        set_fields(codec, &watch->sets[group]);
    if (codec_is_reading(codec) && !codec_is_ok(codec))
        *watch = (struct credit_watch){
            .env = watch->env, .chain = watch->chain, .may_rest = watch->may_rest};
    return codec_is_ok(codec);
}
