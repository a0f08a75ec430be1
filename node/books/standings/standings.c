// Follows the best chain with two states. The settled one stays some links behind the tip and is
// the one that is saved. The current one continues it up to the tip, and is made from it again
// after a reorganisation. The links between them stay in memory.
#include "node/books/standings/standings.h"
#include <stdlib.h>
#include "node/base/telemetry/log.h"
#include "node/base/memory.h"
#include "node/books/standings/state.h"

#define SETTLED_LINKS  240u // between the settled state and the tip: two hours
#define READ_COUNT     256u // of the newest links: more than SETTLED_LINKS
#define SAVE_LINKS     720u // between two saves: six hours
#define SAVE_LINKS_MIN 15u
// The effort of one step, in shares that are counted. Reading one from the store costs more.
#define STEP_EFFORT 4096u
#define READ_EFFORT 8u

struct standings {
    const struct env *env;
    struct sharechain *chain;
    struct standings_state settled;
    struct standings_state current; // not known while the settled one is far behind
    struct saved_states saved;
    uint32_t links_unsaved; // of the settled state
    bool is_save_wanted;
    int64_t clock_s;
    struct hash256 followed;               // the tip when nothing was left to count
    size_t effort;                         // of this step so far
    struct counted_link *read[READ_COUNT]; // by height
};

const struct standings_state *standings_state(const struct standings *standings)
{
    return standings->current.at.is_known ? &standings->current : &standings->settled;
}

void standings_set_clock(struct standings *standings, int64_t now_s)
{
    standings->clock_s = now_s;
}

// Whole hours, so that nodes whose clocks differ a little nearly always agree.
uint32_t standings_present(const struct standings *standings)
{
    int64_t idle_until = (standings->clock_s / HOUR_S - 1) * HOUR_S;
    uint32_t time = standings_state(standings)->at.time;
    return idle_until > time ? (uint32_t)idle_until : time;
}

const char *milestone_kind_text(enum milestone_kind kind)
{
    static const char *const texts[] = {
        [MILESTONE_FIRST_GRAIN] = "first_grain",
        [MILESTONE_GRAINS] = "grains",
        [MILESTONE_BLOCK] = "block",
        [MILESTONE_BEST_SHARE] = "best_share",
        [MILESTONE_STREAK] = "streak",
    };
    return texts[kind];
}

static void counted_link_free(struct counted_link *link)
{
    if (link != nullptr)
        free(link->shares);
    free(link);
}

static void note_share(void *context, const struct credited_share *credited)
{
    struct counted_link *link = context;
    link->shares = memory_grow(link->shares, link->shares_count, &link->shares_capacity,
                               sizeof(*link->shares));
    struct counted_share *share = &link->shares[link->shares_count++];
    *share = (struct counted_share){
        .id = credited->id,
        .pow = credited->pow,
        .script = credited->payout_script,
        .weight = credited->weight,
        .fee = credited->fee,
        .time = credited->time < link->time ? credited->time : link->time,
        .is_credited = credited->is_credited,
        .is_block = credited->is_block,
    };
    team_from_tag(credited->node_tag, &share->team);
}

// The link of the best chain at this height, from memory or from the chain; nullptr if unavailable.
static const struct counted_link *link_read(struct standings *standings, uint32_t height)
{
    struct link_view view;
    struct counted_link **cached = &standings->read[height % READ_COUNT];
    if (!sharechain_link_at(standings->chain, height, &view))
        return nullptr;
    if (*cached != nullptr && hash_equal(&(*cached)->id, &view.id))
        return *cached;
    struct counted_link *link = memory_new(1, sizeof(*link));
    *link = (struct counted_link){.id = view.id, .height = view.height, .time = view.time};
    if (sharechain_link_shares(standings->chain, &view.id, note_share, link) != FOUND_YES) {
        counted_link_free(link);
        return nullptr;
    }
    standings->effort += READ_EFFORT * link->shares_count;
    counted_link_free(*cached);
    *cached = link;
    return link;
}

// Counting starts after this link; false while it is missing.
static bool begin(struct standings *standings, uint32_t height)
{
    struct link_view below;
    if (!sharechain_link_at(standings->chain, height, &below))
        return false;
    state_clear(&standings->current);
    state_reset(&standings->settled);
    standings->settled.at = (struct standings_view){
        .is_known = true,
        .height = below.height,
        .id = below.id,
        .time = below.time,
        .since = below.height + 1,
        .since_time = below.time,
    };
    return true;
}

// True if the counted links are now a side branch of a chain that is known from the same beginning.
static bool can_count_again(const struct standings *standings)
{
    const struct standings_view *at = &standings->settled.at;
    struct link_view link;
    return sharechain_link(standings->chain, &at->id, &link) &&
           at->since > sharechain_whole_from(standings->chain) &&
           sharechain_link_at(standings->chain, at->since - 1, &link) &&
           link.time == at->since_time;
}

static void settle_current(struct standings *standings)
{
    if (!standings->current.at.is_known)
        return;
    standings->links_unsaved += standings->current.at.height - standings->settled.at.height;
    state_move(&standings->settled, &standings->current);
}

// Keeps all counts and continues with the first link that is later than the last one counted.
// Heights of two chains cannot be compared, but times can. False while there is no such link.
static bool carry_over(struct standings *standings, const struct link_view *tip)
{
    struct link_view link;
    uint32_t time = standings_state(standings)->at.time;
    uint32_t low = sharechain_whole_from(standings->chain), high = tip->height;
    if (tip->time <= time || low >= high)
        return false;
    while (high - low > 1) {
        uint32_t middle = low + (high - low) / 2;
        if (sharechain_link_at(standings->chain, middle, &link) && link.time > time)
            high = middle;
        else
            low = middle;
    }
    if (!sharechain_link_at(standings->chain, low, &link))
        return false;
    settle_current(standings);
    standings->settled.at.height = link.height;
    standings->settled.at.id = link.id;
    standings->is_save_wanted = true;
    return true;
}

// Finds a new starting link for a settled state that cannot continue on the best chain. False if
// the chain has no link to begin at yet.
static bool rebuild(struct standings *standings, const struct link_view *tip)
{
    const struct standings_view *at = &standings->settled.at;
    bool has_begun = standings_state(standings)->rows_count == 0
                         ? begin(standings, sharechain_whole_from(standings->chain))
                     : can_count_again(standings) ? begin(standings, at->since - 1)
                                                  : carry_over(standings, tip);
    if (!has_begun)
        return false;
    log_event(standings->env->log, LOG_DEBUG, "standings", "counting continues",
              LOG_U64("height", at->height), LOG_U64("since", at->since),
              LOG_BOOL("was_kept", standings->settled.rows_count > 0));
    return true;
}

// False if the step ends below this height: its effort is spent, or a read is pending.
static bool count_to(struct standings *standings, struct standings_state *state, uint32_t height)
{
    while (state->at.height < height && standings->effort < STEP_EFFORT) {
        const struct counted_link *link = link_read(standings, state->at.height + 1);
        if (link == nullptr)
            return false;
        state_count(state, link);
        standings->effort += link->shares_count;
        standings->links_unsaved += state == &standings->settled ? 1 : 0;
    }
    return state->at.height >= height;
}

// The number of links whose credits are known. The saved state must stay among them, also in a pool
// with a short history.
static uint32_t known_links(const struct standings *standings, const struct link_view *tip)
{
    return tip->height - sharechain_whole_from(standings->chain);
}

static bool count_step(struct standings *standings, const struct link_view *tip)
{
    struct standings_state *current = &standings->current;
    uint32_t lag = known_links(standings, tip) / 4;
    uint32_t settled_height = tip->height - (lag < SETTLED_LINKS ? lag : SETTLED_LINKS);
    if (current->at.is_known && !state_can_continue(current, standings->chain))
        state_clear(current);
    if (!standings->saved.is_saving) {
        if (current->at.height < settled_height) // far behind: count each link once
            settle_current(standings);
        if (!count_to(standings, &standings->settled, settled_height))
            return false;
    }
    if (!current->at.is_known)
        state_copy(current, &standings->settled);
    return count_to(standings, current, tip->height);
}

static bool is_save_due(const struct standings *standings, const struct link_view *tip,
                        bool is_catching_up)
{
    uint32_t known = known_links(standings, tip);
    if (standings->is_save_wanted)
        return true;
    if (standings->links_unsaved < SAVE_LINKS_MIN)
        return false;
    if (is_catching_up)
        return known < tip->height && standings->links_unsaved >= known / 2;
    return standings->links_unsaved >= SAVE_LINKS || standings->links_unsaved >= known / 4;
}

bool standings_follow(struct standings *standings, bool is_catching_up)
{
    struct saved_states *saved = &standings->saved;
    struct link_view tip = sharechain_tip(standings->chain);
    bool was_saving = saved->is_saving;
    if (was_saving)
        saved_step(saved, &standings->settled);
    if (!hash_equal(&standings->followed, &tip.id)) {
        standings->followed = (struct hash256){};
        standings->effort = 0;
        if (!state_can_continue(&standings->settled, standings->chain) &&
            (saved->is_saving || !rebuild(standings, &tip)))
            return saved->is_saving;
        // A pending read needs no timer: the store causes a turn of the loop when it has the data.
        if (!count_step(standings, &tip))
            return saved->is_saving || standings->effort >= STEP_EFFORT;
        standings->followed = tip.id;
    }
    if (!was_saving && is_save_due(standings, &tip, is_catching_up)) {
        standings->is_save_wanted = false;
        standings->links_unsaved = 0;
        saved_begin(saved, &standings->settled);
    }
    return saved->is_saving;
}

struct standings *standings_new(const struct env *env, struct sharechain *chain,
                                struct store *store)
{
    struct standings *standings = memory_new(1, sizeof(*standings));
    standings->env = env;
    standings->chain = chain;
    standings->saved.store = store;
    standings->settled.env = standings->current.env = env;
    state_reset(&standings->settled);
    if (saved_load(&standings->saved, chain, &standings->settled))
        return standings;
    standings_free(standings);
    return nullptr;
}

void standings_free(struct standings *standings)
{
    if (standings == nullptr)
        return;
    for (size_t i = 0; i < READ_COUNT; i++)
        counted_link_free(standings->read[i]);
    state_clear(&standings->settled);
    state_clear(&standings->current);
    free(standings);
}

struct standings_view standings_view(const struct standings *standings)
{
    return standings_state(standings)->at;
}

bool standings_milestone(const struct standings *standings, size_t i, struct milestone *milestone)
{
    const struct standings_state *state = standings_state(standings);
    if (i >= state->milestones_count || i >= STANDINGS_MILESTONES_MAX)
        return false;
    *milestone = state->milestones[state->milestones_count - 1 - i];
    return true;
}
