// Counts links in rows, as defined in docs/protocol/standings.md: one row for each address, team
// and member.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/pow/sha256.h"
#include "node/books/standings/state.h"
#include "node/coin/pow/target.h"

static const size_t rows_max[STANDINGS_SUBJECTS_COUNT] = {
    [STANDINGS_ADDRESSES] = STANDINGS_ADDRESSES_MAX,
    [STANDINGS_TEAMS] = STANDINGS_TEAMS_MAX,
    [STANDINGS_MEMBERS] = STANDINGS_ADDRESSES_MAX,
};

void state_clear(struct standings_state *state)
{
    for (size_t i = 0; i < state->rows_count; i++)
        free(state->rows[i]);
    free(state->rows);
    free(state->milestones);
    map_free(state->keys);
    *state = (struct standings_state){.env = state->env};
}

void state_reset(struct standings_state *state)
{
    state_clear(state);
    state->keys = map_new(state->env);
}

static struct hash256 row_key(enum standings_subject subject, const struct script *script,
                              const struct team *team)
{
    struct buffer buffer = BUFFER_ON_STACK(1 + sizeof(struct team) + SCRIPT_SIZE_MAX);
    write_u8(&buffer, (uint8_t)subject);
    if (subject != STANDINGS_ADDRESSES)
        write_bytes(&buffer, team->name, sizeof(team->name));
    if (subject != STANDINGS_TEAMS)
        write_bytes(&buffer, script->bytes, script->size);
    return sha256_once(buffer.data, buffer.size);
}

struct standings_row *state_find(const struct standings_state *state,
                                 enum standings_subject subject, const struct script *script,
                                 const struct team *team)
{
    struct hash256 key = row_key(subject, script, team);
    return map_find(state->keys, &key);
}

struct standings_row *state_row(struct standings_state *state, enum standings_subject subject,
                                const struct script *script, const struct team *team)
{
    struct hash256 key = row_key(subject, script, team);
    struct standings_row *row = map_find(state->keys, &key);
    if (row != nullptr)
        return row;
    row = memory_new(1, sizeof(*row));
    row->subject = subject;
    if (subject != STANDINGS_TEAMS)
        row->script = *script;
    if (subject != STANDINGS_ADDRESSES)
        row->team = *team;
    MEMORY_APPEND(state->rows, state->rows_count, state->rows_capacity, row);
    state->counts[subject]++;
    map_set(state->keys, &key, row);
    return row;
}

void state_copy(struct standings_state *to, const struct standings_state *from)
{
    state_reset(to);
    for (size_t i = 0; i < from->rows_count; i++) {
        const struct standings_row *row = from->rows[i];
        *state_row(to, row->subject, &row->script, &row->team) = *row;
    }
    if (from->milestones_count > 0)
        to->milestones =
            memory_copy(from->milestones, from->milestones_count * sizeof(struct milestone));
    to->milestones_count = to->milestones_capacity = from->milestones_count;
    to->milestones_made = from->milestones_made;
    to->records = from->records;
    to->best = from->best;
    to->at = from->at;
}

void state_move(struct standings_state *to, struct standings_state *from)
{
    state_clear(to);
    *to = *from;
    *from = (struct standings_state){.env = from->env};
}

bool state_can_continue(const struct standings_state *state, const struct sharechain *chain)
{
    struct link_view link;
    return state->at.is_known && state->at.height >= sharechain_whole_from(chain) &&
           sharechain_link_at(chain, state->at.height, &link) &&
           hash_equal(&link.id, &state->at.id);
}

// Sorts the rows to keep first.
static int compare_to_keep(const void *a, const void *b)
{
    const struct standings_row *left = *(struct standings_row *const *)a;
    const struct standings_row *right = *(struct standings_row *const *)b;
    int order = u256_compare(&right->all.work, &left->all.work);
    if (order == 0)
        order = memcmp(left->team.name, right->team.name, sizeof(left->team.name));
    return order != 0 ? order : script_compare(&left->script, &right->script);
}

static void trim_subject(struct standings_state *state, enum standings_subject subject)
{
    qsort(state->rows, state->rows_count, sizeof(struct standings_row *), compare_to_keep);
    size_t kept = 0, seen = 0;
    for (size_t i = 0; i < state->rows_count; i++) {
        struct standings_row *row = state->rows[i];
        if (row->subject != subject || ++seen <= rows_max[subject]) {
            state->rows[kept++] = row;
            continue;
        }
        struct hash256 key = row_key(row->subject, &row->script, &row->team);
        free(map_remove(state->keys, &key));
    }
    state->rows_count = kept;
    state->counts[subject] = rows_max[subject];
}

// When a subject has twice its limit of rows, drops those with least work.
static void state_trim(struct standings_state *state)
{
    for (unsigned i = 0; i < STANDINGS_SUBJECTS_COUNT; i++) {
        if (state->counts[i] > 2 * rows_max[i])
            trim_subject(state, (enum standings_subject)i);
    }
}

// share: nullptr for a fee.
static void tally_add(struct credited_work *tally, const struct u256 *work,
                      const struct counted_share *share)
{
    tally->work = u256_add(&tally->work, work);
    if (share == nullptr)
        return;
    if (tally->shares == 0 || target_hash_is_lower(&share->pow, &tally->best))
        tally->best = share->pow;
    tally->shares++;
    tally->blocks += share->is_block ? 1 : 0;
}

// A share that is credited late must not displace a newer tally from its place in the ring.
static void ring_add(struct credited_work *ring, size_t count, uint32_t number,
                     const struct u256 *work, const struct counted_share *share)
{
    struct credited_work *tally = &ring[number % count];
    if (tally->number < number)
        *tally = (struct credited_work){.number = number};
    if (tally->number == number)
        tally_add(tally, work, share);
}

static void streak_add(struct standings_row *row, uint32_t day)
{
    if (row->streak > 0 && row->streak_day >= day)
        return;
    row->streak = row->streak > 0 && row->streak_day + 1 == day ? row->streak + 1 : 1;
    row->streak_day = day;
    if (row->streak > row->streak_longest)
        row->streak_longest = row->streak;
}

static void row_add(struct standings_row *row, uint32_t time, const struct u256 *work,
                    const struct counted_share *share)
{
    ring_add(row->hours, HOURS_COUNT, time / HOUR_S, work, share);
    ring_add(row->days, DAYS_COUNT, time / DAY_S, work, share);
    tally_add(&row->all, work, share);
    if (share == nullptr)
        return;
    if (row->first_at == 0 || time < row->first_at)
        row->first_at = time;
    if (time > row->last_at)
        row->last_at = time;
    streak_add(row, time / DAY_S);
}

void state_add_milestone(struct standings_state *state, const struct milestone *milestone)
{
    state->milestones = memory_grow(state->milestones, state->milestones_count,
                                    &state->milestones_capacity, sizeof(*milestone));
    struct milestone *added = &state->milestones[state->milestones_count++];
    *added = *milestone;
    added->number = ++state->milestones_made;
    if (state->milestones_count < 2 * STANDINGS_MILESTONES_MAX)
        return;
    state->milestones_count = STANDINGS_MILESTONES_MAX;
    memmove(state->milestones, state->milestones + STANDINGS_MILESTONES_MAX,
            STANDINGS_MILESTONES_MAX * sizeof(*milestone));
}

static bool is_power_of_ten(uint64_t n)
{
    while (n >= 10 && n % 10 == 0)
        n /= 10;
    return n == 1;
}

static void add_milestone(struct standings_state *state, const struct counted_link *link,
                          const struct counted_share *share, enum milestone_kind kind,
                          uint64_t value)
{
    const struct milestone milestone = {
        .kind = kind,
        .script = share->script,
        .value = value,
        .share = share->id,
        .pow = share->pow,
        .height = link->height,
        .time = share->time,
    };
    state_add_milestone(state, &milestone);
}

// Counts the share for its team and member, if it has a team.
static void team_add(struct standings_state *state, uint32_t time, const struct u256 *work,
                     const struct counted_share *whose, const struct counted_share *share)
{
    if (whose->team.name[0] == '\0')
        return;
    row_add(state_row(state, STANDINGS_TEAMS, &whose->script, &whose->team), time, work, share);
    row_add(state_row(state, STANDINGS_MEMBERS, &whose->script, &whose->team), time, work, share);
}

static void share_count(struct standings_state *state, const struct counted_link *link,
                        const struct counted_share *share)
{
    struct u256 work = u256_subtract(&share->weight, &share->fee);
    struct standings_row *row = state_row(state, STANDINGS_ADDRESSES, &share->script, &share->team);
    uint32_t streak_before = row->streak_longest;
    row_add(row, share->time, &work, share);
    uint32_t streak = row->streak_longest;
    if (row->all.shares == 1)
        add_milestone(state, link, share, MILESTONE_FIRST_GRAIN, 1);
    else if (is_power_of_ten(row->all.shares))
        add_milestone(state, link, share, MILESTONE_GRAINS, row->all.shares);
    if (share->is_block)
        add_milestone(state, link, share, MILESTONE_BLOCK, row->all.blocks);
    if (state->records == 0 || target_hash_is_lower(&share->pow, &state->best)) {
        state->best = share->pow;
        add_milestone(state, link, share, MILESTONE_BEST_SHARE, state->records++);
    }
    if (streak > streak_before &&
        (streak == 7 || streak == 30 || streak == 100 || streak % 365 == 0))
        add_milestone(state, link, share, MILESTONE_STREAK, streak);
    team_add(state, share->time, &work, share, share);
}

static void round_count(struct standings_round *round, const struct counted_link *link)
{
    for (size_t i = 0; i < link->shares_count; i++) {
        if (link->shares[i].is_block) {
            *round = (struct standings_round){.since = link->time};
            return;
        }
        if (link->shares[i].is_credited)
            round->work = u256_add(&round->work, &link->shares[i].weight);
    }
}

void state_count(struct standings_state *state, const struct counted_link *link)
{
    struct u256 fees = u256_from_u64(0);
    for (size_t i = 0; i < link->shares_count; i++) {
        if (link->shares[i].is_credited)
            share_count(state, link, &link->shares[i]);
        if (i > 0)
            fees = u256_add(&fees, &link->shares[i].fee);
    }
    // The fee of a link goes to the link's script and to the team named by the link's own share.
    if (!u256_is_zero(&fees)) {
        const struct counted_share *own = &link->shares[0];
        row_add(state_row(state, STANDINGS_ADDRESSES, &own->script, &own->team), link->time, &fees,
                nullptr);
        team_add(state, link->time, &fees, own, nullptr);
    }
    round_count(&state->at.round, link);
    state->at.height = link->height;
    state->at.id = link->id;
    state->at.time = link->time;
    state_trim(state);
}
