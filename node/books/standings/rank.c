// Ranked lists, computed from the rows on request.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/books/standings/state.h"
#include "node/coin/pow/target.h"

static uint32_t back(uint32_t number, uint32_t steps)
{
    return number > steps ? number - steps : 0;
}

static uint32_t first_hour(uint32_t present)
{
    return back(present / HOUR_S, HOURS_COUNT - 1);
}

static uint32_t first_day(uint32_t present)
{
    return back(present / DAY_S, DAYS_COUNT - 1);
}

uint32_t standings_period_start(const struct standings *standings, enum standings_period period,
                                uint32_t *seconds)
{
    const struct standings_state *state = standings_state(standings);
    uint32_t present = standings_present(standings);
    uint32_t start = period == STANDINGS_DAY    ? first_hour(present) * HOUR_S
                     : period == STANDINGS_WEEK ? first_day(present) * DAY_S
                                                : 0;
    if (start < state->at.since_time)
        start = state->at.since_time;
    *seconds = present > start ? present - start : 1;
    return start;
}

static struct credited_work sum(const struct credited_work *ring, size_t count, uint32_t first)
{
    struct credited_work all = {.number = 0};
    for (size_t i = 0; i < count; i++) {
        const struct credited_work *tally = &ring[i];
        if (tally->number == 0 || tally->number < first)
            continue;
        all.work = u256_add(&all.work, &tally->work);
        if (tally->shares > 0 && (all.shares == 0 || target_hash_is_lower(&tally->best, &all.best)))
            all.best = tally->best;
        all.shares += tally->shares;
        all.blocks += tally->blocks;
    }
    return all;
}

// The tally of a period that ends at `present`.
static struct credited_work row_tally(uint32_t present, const struct standings_row *row,
                                      enum standings_period period)
{
    return period == STANDINGS_DAY    ? sum(row->hours, HOURS_COUNT, first_hour(present))
           : period == STANDINGS_WEEK ? sum(row->days, DAYS_COUNT, first_day(present))
                                      : row->all;
}

static void fill_entry(const struct standings *standings, const struct standings_row *row,
                       enum standings_period period, struct standings_entry *entry)
{
    uint32_t present = standings_present(standings);
    struct credited_work tally = row_tally(present, row, period);
    uint32_t seconds;
    standings_period_start(standings, period, &seconds);
    *entry = (struct standings_entry){
        .subject = row->subject,
        .script = row->script,
        .team = row->team,
        .work = tally.work,
        .hashrate = u256_to_double(&tally.work) / seconds,
        .shares = tally.shares,
        .blocks = tally.blocks,
        .best = tally.best,
        // A streak ends after a whole day without a share.
        .streak_days = row->streak_day + 1 >= present / DAY_S ? row->streak : 0,
        .streak_longest_days = row->streak_longest,
        .first_at = row->first_at,
        .last_at = row->last_at,
    };
}

bool standings_find(const struct standings *standings, const struct standings_entry *who,
                    enum standings_period period, struct standings_entry *found)
{
    const struct standings_state *state = standings_state(standings);
    const struct standings_row *row = state_find(state, who->subject, &who->script, &who->team);
    if (row != nullptr)
        fill_entry(standings, row, period, found);
    return row != nullptr;
}

size_t standings_members(const struct standings *standings, const struct team *team)
{
    const struct standings_state *state = standings_state(standings);
    size_t count = 0;
    for (size_t i = 0; i < state->rows_count; i++) {
        const struct standings_row *row = state->rows[i];
        count += row->subject == STANDINGS_MEMBERS &&
                         memcmp(row->team.name, team->name, sizeof(team->name)) == 0
                     ? 1
                     : 0;
    }
    return count;
}

bool standings_main_team(const struct standings *standings, const struct script *script,
                         struct team *team)
{
    const struct standings_state *state = standings_state(standings);
    const struct standings_row *main = nullptr;
    for (size_t i = 0; i < state->rows_count; i++) {
        const struct standings_row *row = state->rows[i];
        if (row->subject != STANDINGS_MEMBERS || !script_equal(&row->script, script))
            continue;
        int order = main == nullptr ? 1 : u256_compare(&row->all.work, &main->all.work);
        if (order > 0 || (order == 0 && strcmp(row->team.name, main->team.name) < 0))
            main = row;
    }
    if (main != nullptr)
        *team = main->team;
    return main != nullptr;
}

struct u256 standings_work(const struct standings *standings, enum standings_period period)
{
    const struct standings_state *state = standings_state(standings);
    struct u256 work = u256_from_u64(0);
    for (size_t i = 0; i < state->rows_count; i++) {
        if (state->rows[i]->subject != STANDINGS_ADDRESSES)
            continue;
        struct credited_work tally =
            row_tally(standings_present(standings), state->rows[i], period);
        work = u256_add(&work, &tally.work);
    }
    return work;
}

// What the list is ordered by, the largest first; 0: the entry is not in it.
static struct u256 rank_of(const struct standings_entry *entry, const struct standings_query *query)
{
    uint32_t streak =
        query->period == STANDINGS_ALL ? entry->streak_longest_days : entry->streak_days;
    struct hash256 inverted = {};
    for (size_t i = 0; i < sizeof(inverted.bytes) && entry->shares > 0; i++)
        inverted.bytes[i] = (uint8_t)~entry->best.bytes[i];
    switch (query->kind) {
    case STANDINGS_HASHRATE:
        break;
    case STANDINGS_BEST_SHARE:
        return u256_from_bytes_le(inverted.bytes);
    case STANDINGS_STREAK:
        return u256_from_u64(entry->shares > 0 ? streak : 0);
    case STANDINGS_BLOCKS:
        return u256_from_u64(entry->blocks);
    }
    return entry->work;
}

static int compare_ranks(const void *a, const void *b)
{
    const struct standings_entry *left = a, *right = b;
    int order = u256_compare(&right->rank, &left->rank);
    if (order == 0)
        order = memcmp(left->team.name, right->team.name, sizeof(left->team.name));
    return order != 0 ? order : script_compare(&left->script, &right->script);
}

struct standings_entry *standings_rank(const struct standings *standings,
                                       const struct standings_query *query, size_t *count)
{
    const struct standings_state *state = standings_state(standings);
    *count = 0;
    struct standings_entry *entries = memory_new(state->counts[query->subject], sizeof(*entries));
    for (size_t i = 0; i < state->rows_count; i++) {
        const struct standings_row *row = state->rows[i];
        struct standings_entry *entry = &entries[*count];
        if (row->subject != query->subject ||
            (row->subject == STANDINGS_MEMBERS &&
             memcmp(row->team.name, query->team.name, sizeof(row->team.name)) != 0))
            continue;
        fill_entry(standings, row, query->period, entry);
        entry->rank = rank_of(entry, query);
        *count += u256_is_zero(&entry->rank) ? 0 : 1;
    }
    qsort(entries, *count, sizeof(*entries), compare_ranks);
    return entries;
}
