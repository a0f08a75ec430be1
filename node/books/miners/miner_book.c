#include "node/books/miners/miner_book.h"
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/script.h"
#include "node/books/miners/miner_book_parts.h"

// Records are saved in turns, so that the load on the disk and the event loop stays even.
#define TURN_MS       INT64_C(1000)
#define TURN_LARGE_MS INT64_C(100)  // between the saves of workers in a large book
#define COUNTS_MS     INT64_C(5000) // for a round of the counts in a large book
#define KEEP_MS       INT64_C(60000)
// A worker is silent after this multiple of its average time between shares.
#define SILENT_SHARES 10
// Time for which a worker that was left out counts as a problem.
#define LEFT_OUT_MS (INT64_C(3600) * 1000)
// After a stall of the loop, a round goes on without catching up.
#define VISITS_MAX    4096
#define SAVED_AT_ONCE 1024 // workers or addresses

struct payout_group *miner_book_group(const struct miner_book *book, const struct script *payout)
{
    const struct work_address *address = work_table_find_address(&book->days->table, payout);
    return address == NULL ? NULL : address->group;
}

void miner_book_see(const struct miner_book *book, struct wall_time *seen_at, struct now now)
{
    if (now.wall.ms > seen_at->ms || book_clock_is_confirmed(book->options.clock))
        *seen_at = now.wall;
}

static struct payout_group *group_new(struct now now)
{
    struct payout_group *group = memory_new(1, sizeof(*group));
    group->seen_at = now.wall;
    rate_init(&group->tally.rate, now.mono);
    rate_init(&group->foreign_rate, now.mono);
    TAILQ_INIT(&group->idle);
    return group;
}

static void group_free(struct payout_group *group)
{
    free(group->best);
    free(group->parts);
    free(group->hour.steps);
    free(group->tally.carried);
    worker_order_clear(&group->workers);
    free(group);
}

static struct group_list *idle_list_of(struct miner_book *book, const struct payout_group *group)
{
    return group->origin == ORIGIN_GUEST ? &book->idle_guest_groups : &book->idle_groups;
}

static void add_idle_group(struct miner_book *book, struct payout_group *group)
{
    struct group_list *list = idle_list_of(book, group);
    if (group->origin == ORIGIN_GUEST && group->tally.work_accepted <= 0)
        TAILQ_INSERT_HEAD(list, group, entry);
    else
        TAILQ_INSERT_TAIL(list, group, entry);
}

void group_set_origin(struct miner_book *book, struct payout_group *group, enum miner_origin origin)
{
    if (group->connections == 0)
        TAILQ_REMOVE(idle_list_of(book, group), group, entry);
    book->guest_groups_count -= group->origin == ORIGIN_GUEST ? 1 : 0;
    book->guest_groups_count += origin == ORIGIN_GUEST ? 1 : 0;
    group->origin = origin;
    if (group->connections == 0)
        add_idle_group(book, group);
}

// Makes the guests' address with the least work idle. Its miners go on mining, without statistics.
static void release_guest_group(struct miner_book *book, struct now now)
{
    const struct payout_group *least = NULL;
    for (size_t i = 0; i < book->groups_count; i++) {
        const struct payout_group *group = book->groups[i];
        if (group->origin == ORIGIN_GUEST && !group->is_evicted &&
            (least == NULL || group->tally.work_accepted < least->tally.work_accepted))
            least = group;
    }
    struct hash256 key;
    void *at;
    for (size_t cursor = 0; map_next(book->sessions, &cursor, &key, &at);) {
        const struct session_owner *owner = at;
        if (owner->group == least)
            miner_book_gone(book, owner->channel, now);
    }
}

static void forget_group(struct miner_book *book, struct payout_group *group)
{
    book->evicted_count -= group->is_evicted ? 1 : 0;
    book->guest_groups_count -= group->origin == ORIGIN_GUEST ? 1 : 0;
    while (!TAILQ_EMPTY(&group->idle))
        worker_forget(book, TAILQ_FIRST(&group->idle));
    // For the node's chart. Addresses without any work could fill the log.
    if (group->tally.work_accepted > 0)
        work_days_log_address(book->days, group->address);
    work_days_release_address(book->days, group->address);
    miner_book_drop_group(book, group);
    if (!group->is_evicted)
        TAILQ_REMOVE(idle_list_of(book, group), group, entry);
    book->groups[group->index] = book->groups[--book->groups_count];
    book->groups[group->index]->index = group->index;
    group_free(group);
}

// A large farm takes many turns to forget, but gives up its place at once, also in the store.
static void evict_in_steps(struct miner_book *book, struct payout_group *group, struct now now)
{
    TAILQ_REMOVE(idle_list_of(book, group), group, entry);
    group->is_evicted = true;
    group->is_changed = group->has_new_figures = false;
    book->evicted_count++;
    miner_book_drop_group(book, group);
    miner_book_remove(book, &group->payout, NULL, now);
}

// True if more is left.
static bool forget_some(struct miner_book *book)
{
    if (miner_book_forget_removed(book))
        return true;
    for (size_t i = book->groups_count; i > 0 && book->evicted_count > 0; i--) {
        if (book->groups[i - 1]->is_evicted)
            forget_group(book, book->groups[i - 1]);
    }
    return false;
}

// Makes room for an address of this origin. Returns false if none can go.
static bool forget_idlest_group(struct miner_book *book, enum miner_origin origin, struct now now)
{
    if (origin != ORIGIN_GUEST && book->guest_groups_count > 0 &&
        TAILQ_EMPTY(&book->idle_guest_groups))
        release_guest_group(book, now);
    struct payout_group *group = TAILQ_FIRST(&book->idle_guest_groups);
    if (group == NULL && origin != ORIGIN_GUEST) {
        group = TAILQ_FIRST(&book->idle_groups);
        miner_book_left_out(book, group == NULL ? now.wall : group->seen_at, now);
    }
    if (group == NULL)
        return false;
    if (group->workers.count > FORGOTTEN_AT_ONCE)
        evict_in_steps(book, group, now);
    else
        forget_group(book, group);
    return true;
}

// An evicted address that returns needs a place again. False if there is none.
static bool readmit(struct miner_book *book, struct payout_group *group, enum miner_origin origin,
                    struct now now)
{
    if (!forget_idlest_group(book, origin, now))
        return false;
    group->is_evicted = false;
    group->is_changed = true;
    book->evicted_count--;
    add_idle_group(book, group);
    return true;
}

struct payout_group *miner_book_add_group(struct miner_book *book, const struct script *payout,
                                          enum miner_origin origin, struct now now)
{
    size_t most = book->options.addresses_max;
    bool is_full = book->groups_count - book->evicted_count >= most ||
                   (origin == ORIGIN_GUEST && book->guest_groups_count >= most / 2);
    if (is_full && !forget_idlest_group(book, origin, now))
        return NULL;
    struct payout_group *group = group_new(now);
    group->payout = *payout;
    if (book->groups_count == 0) // the time before the first miner does not count as idle
        rate_init(&book->whole->tally.rate, now.mono);
    book->groups = memory_grow(book->groups, book->groups_count, &book->groups_capacity,
                               sizeof(struct payout_group *));
    group->index = book->groups_count++;
    book->groups[group->index] = group;
    add_idle_group(book, group);
    group_set_origin(book, group, origin);
    group->address = work_table_get_address(&book->days->table, payout);
    work_table_set_group(&book->days->table, group->address, group);
    return group;
}

// Zeroes the rest of the field, so that equal facts have equal bytes. NULL changes nothing.
static void set_text(char *field, size_t size, const char *text)
{
    if (text == NULL || strcmp(field, text) == 0)
        return;
    memset(field, 0, size);
    snprintf(field, size, "%s", text);
}

void miner_book_connected(struct miner_book *book, const struct stratum_session_view *session,
                          struct now now)
{
    if (session->payout == NULL || map_find_number(book->sessions, session->channel.number) != NULL)
        return;
    enum miner_origin origin = session->is_guest ? ORIGIN_GUEST : ORIGIN_OWNER;
    struct payout_group *group = miner_book_group(book, session->payout);
    bool is_new = group == NULL || (group->origin != ORIGIN_OWNER && group->origin != origin);
    if (group == NULL)
        group = miner_book_add_group(book, session->payout, origin, now);
    if (group == NULL || (group->is_evicted && !readmit(book, group, origin, now)))
        return;
    if (is_new) {
        group_set_origin(book, group, origin);
        group->is_changed = true;
    }
    struct session_owner *owner = memory_new(1, sizeof(*owner));
    *owner = (struct session_owner){.channel = session->channel, .group = group, .origin = origin};
    struct worker *worker = group_claim_worker(book, owner, session->worker, true, now);
    owner->worker = worker;
    team_from_text(session->team, strlen(session->team), &owner->team);
    map_set_number(book->sessions, session->channel.number, owner);
    if (group->connections++ == 0)
        TAILQ_REMOVE(idle_list_of(book, group), group, entry);
    miner_book_see(book, &group->seen_at, now);
    group->has_new_figures = true;
    if (worker == NULL)
        return;
    owner->entry = worker->entry;
    // Reconnecting without a share does not end a worker's silence.
    if (worker->connections == 0 && now.wall.ms - worker->seen_at.ms >= SILENT_MS_MIN) {
        worker->silent_since = now.mono;
        worker->has_worked = false;
    }
    if (worker->connections == 0)
        worker_begin(worker, now);
    struct worker_facts facts = *worker->facts;
    set_text(facts.device, sizeof(facts.device), session->kind);
    facts.team = owner->team;
    facts.solo_percent = (uint8_t)session->solo_percent;
    set_text(facts.ignored_options, sizeof(facts.ignored_options), session->ignored_options);
    worker_facts_set(book->facts, &worker->facts, &facts);
    worker_arrive(book, worker, session->address, now);
}

// A worker that was silent before has a fault of its own.
static void note_departure(struct miner_book *book, struct worker *worker, bool is_sent_away,
                           struct now now)
{
    struct worker_facts facts = *worker->facts;
    facts.is_sent_away = is_sent_away && (facts.is_sent_away || !worker_is_silent(worker, now));
    worker_facts_set(book->facts, &worker->facts, &facts);
    worker->has_left_idle |= !is_sent_away && !worker->has_worked;
    worker->is_changed = true;
}

static void end_session(struct miner_book *book, struct channel_id channel, bool is_sent_away,
                        struct now now)
{
    struct session_owner *owner = map_remove_number(book->sessions, channel.number);
    if (owner == NULL)
        return;
    if (--owner->group->connections == 0)
        add_idle_group(book, owner->group);
    miner_book_see(book, &owner->group->seen_at, now);
    owner->group->has_new_figures = true;
    while (!LIST_EMPTY(&owner->proxied)) {
        struct worker *worker = LIST_FIRST(&owner->proxied);
        note_departure(book, worker, is_sent_away, now);
        worker_leave_proxy(worker);
        worker_recount(book, worker, now);
    }
    if (owner->worker != NULL) {
        note_departure(book, owner->worker, is_sent_away, now);
        worker_leave(book, owner->worker, now);
    }
    free(owner);
}

void miner_book_gone(struct miner_book *book, struct channel_id channel, struct now now)
{
    end_session(book, channel, false, now);
}

void miner_book_sent_away(struct miner_book *book, struct channel_id channel, struct now now)
{
    end_session(book, channel, true, now);
}

double miner_book_speed(const struct miner_book *book, struct channel_id channel)
{
    const struct session_owner *owner = map_find_number(book->sessions, channel.number);
    return owner != NULL && owner->worker != NULL ? owner->worker->speed : 0;
}

void miner_book_set_speed(struct miner_book *book, struct channel_id channel, double hashrate)
{
    struct session_owner *owner = map_find_number(book->sessions, channel.number);
    if (owner == NULL || owner->worker == NULL)
        return;
    owner->worker->is_changed |= owner->worker->speed <= 0;
    owner->worker->has_new_figures = true;
    owner->worker->speed = hashrate;
}

void tally_count(struct tally *tally, size_t verdict, uint64_t shares)
{
    bool is_good = verdict == STRATUM_ACCEPTED;
    uint64_t sum = shares + (is_good ? tally->accepted : tally->rejected[verdict - 1]);
    if (sum > (is_good ? UINT32_MAX : UINT16_MAX)) {
        if (tally->carried == NULL)
            tally->carried = memory_new(STRATUM_VERDICTS_COUNT, sizeof(*tally->carried));
        tally->carried[verdict] += sum;
        sum = 0;
    }
    if (is_good)
        tally->accepted = (uint32_t)sum;
    else
        tally->rejected[verdict - 1] = (uint16_t)sum;
}

static void tally_add(struct tally *tally, const struct stratum_checked_share *checked,
                      double hashes, struct now now)
{
    tally_count(tally, checked->verdict, 1);
    if (checked->verdict != STRATUM_ACCEPTED)
        return;
    // A worker behind a proxy appears with its first share. Its hashrate follows from the later
    // ones.
    if (tally->rate.started.ms != now.mono.ms)
        rate_add(&tally->rate, hashes, now.mono);
    tally->work_accepted += hashes;
    tally->share_at = now.wall;
    if (checked->hash_difficulty <= tally->best_difficulty)
        return;
    tally->best_difficulty = checked->hash_difficulty;
    tally->best_at = now.wall;
}

static bool is_long_silence(const struct worker *worker, int64_t silence_ms)
{
    const struct rate *rate = &worker->tally.rate;
    if (silence_ms < SILENT_MS_MIN)
        return false;
    double hashrate = rate_get(rate, RATE_1H, rate->at);
    double share_ms = hashrate > 0 ? 1000 * (double)worker->share_work / hashrate : 0;
    return (double)silence_ms >= SILENT_SHARES * share_ms;
}

bool worker_is_silent(const struct worker *worker, struct now now)
{
    return is_long_silence(worker, now.mono.ms - worker->silent_since.ms);
}

struct mono_time worker_worked_at(const struct worker *worker)
{
    return worker->has_worked ? worker->silent_since : worker->tally.rate.at;
}

bool worker_is_overdue(const struct worker *worker, struct now now)
{
    return is_long_silence(worker, now.mono.ms - worker_worked_at(worker).ms);
}

static void note_work(struct worker *worker, struct now now)
{
    worker->silent_since = now.mono;
    worker->has_worked = true;
    worker->has_left_idle = false;
}

// Call it before the tally has the share. A pause does not count as a lower hashrate.
static void follow_trend(struct worker *worker, double hashes, struct now now)
{
    int64_t gap_ms = now.mono.ms - worker->tally.rate.at.ms;
    if (!worker->pace.is_low && !is_long_silence(worker, gap_ms))
        worker_trend_add(&worker->pace.trend, (float)hashes, (float)gap_ms / 1000,
                         worker->pace.usual);
}

// Devices with one name can work for different pools, so they get the average of a minute's work.
static uint8_t note_foreign(struct worker *worker, uint8_t percent, double hashes)
{
    double recent = worker->tally.rate.sums[RATE_1M];
    double weight = worker->connections > 1 && recent > hashes ? hashes / recent : 1;
    worker->foreign_percent += (float)weight * ((float)percent - worker->foreign_percent);
    return (uint8_t)lroundf(worker->foreign_percent);
}

// A worker behind a proxy inherits some facts from the proxy's own worker.
static void note_facts(struct miner_book *book, const struct session_owner *owner,
                       struct worker *worker, const struct stratum_checked_share *checked,
                       double hashes)
{
    const struct worker *own = owner->worker;
    const struct worker_facts *known = worker->facts;
    if (worker == own && !known->is_sent_away && checked->ignored_options == NULL &&
        known->split_percent == checked->split_percent &&
        worker->foreign_percent == (float)checked->foreign_percent)
        return;
    struct worker_facts facts = *worker->facts;
    if (worker != own) {
        facts.team = owner->team;
        facts.solo_percent = own == NULL ? 0 : own->facts->solo_percent;
        if (facts.device[0] == '\0' && own != NULL)
            memcpy(facts.device, own->facts->device, sizeof(facts.device));
    }
    facts.split_percent = checked->split_percent;
    // Further workers of a proxy add some.
    set_text(facts.ignored_options, sizeof(facts.ignored_options), checked->ignored_options);
    if (checked->verdict == STRATUM_ACCEPTED) {
        facts.foreign_percent = note_foreign(worker, checked->foreign_percent, hashes);
        worker->is_changed |= facts.is_sent_away;
        facts.is_sent_away = false;
    }
    worker_facts_set(book->facts, &worker->facts, &facts);
}

static void worker_add(const struct miner_book *book, struct worker *worker,
                       const struct stratum_checked_share *checked, double hashes, struct now now)
{
    bool is_good = checked->verdict == STRATUM_ACCEPTED;
    bool is_best = is_good && checked->hash_difficulty > worker->tally.best_difficulty;
    int64_t at_s = wall_seconds(now.wall);
    if (is_good && worker_is_silent(worker, now))
        worker_begin(worker, now);
    if (is_good)
        follow_trend(worker, hashes, now);
    tally_add(&worker->tally, checked, hashes, now);
    // A new worker is saved soon anyway, so invented names cause no rows.
    work_days_count(book->days, worker->entry, checked, is_best && !worker->is_changed, at_s);
    worker->has_new_figures = true;
    uint16_t day = (uint16_t)(book->days->merge.period / CHART_DAY_STEPS);
    if (day < worker->first_day) { // the clock was set back
        worker->first_day = day;
        worker->is_changed = true;
    }
    if (checked->verdict != STRATUM_BUSY) // the fault of this node
        worker_pace_add(&worker->pace, &worker->tally.rate, is_good ? hashes : 0, now);
    if (!is_good)
        return;
    worker->share_work = (float)hashes;
    note_work(worker, now);
}

// The worker named by the share: a proxy's connection carries shares of many.
static struct worker *worker_of_share(struct miner_book *book, struct session_owner *owner,
                                      const struct stratum_checked_share *checked, struct now now)
{
    // One of the owner's miners has taken the name since this guest logged in.
    if (owner->worker != NULL && owner->worker->origin != owner->origin) {
        worker_leave(book, owner->worker, now);
        owner->worker = NULL;
    }
    struct worker *own = owner->worker;
    if (own != NULL && strncmp(own->entry->name, checked->worker, LIMIT_WORKER_NAME) == 0)
        return own;
    // Clients can invent names: create a worker only for accepted work.
    struct worker *worker =
        group_claim_worker(book, owner, checked->worker, checked->verdict == STRATUM_ACCEPTED, now);
    if (worker != NULL)
        worker_join_proxy(book, worker, owner, now);
    return worker;
}

void group_add_best(struct payout_group *group, double difficulty, struct wall_time at,
                    const char *worker)
{
    if (!(difficulty > group->best_bar))
        return;
    struct best_share share = {difficulty, at, ""};
    snprintf(share.worker, sizeof(share.worker), "%s", worker);
    if (group->best == NULL)
        group->best = memory_new(1, sizeof(*group->best));
    best_shares_add(group->best, &share);
    group->best_bar = group->best->bar;
}

static void group_add(struct miner_book *book, struct payout_group *group,
                      const struct stratum_checked_share *checked, double hashes, struct now now)
{
    bool is_good = checked->verdict == STRATUM_ACCEPTED;
    bool is_best = is_good && checked->hash_difficulty > group->best_bar;
    tally_add(&group->tally, checked, hashes, now);
    if (is_good && checked->foreign_percent > 0)
        rate_add(&group->foreign_rate, hashes * checked->foreign_percent / 100, now.mono);
    group_count_in_hour(book, group,
                        (struct bucket){is_good ? checked->difficulty : 0, is_good, !is_good}, now);
    work_days_count_address(book->days, group->address, checked, is_best && !group->is_changed,
                            wall_seconds(now.wall));
    if (is_best)
        group_add_best(group, checked->hash_difficulty, now.wall, checked->worker);
    group->has_new_figures = true;
}

void miner_book_checked(struct miner_book *book, const struct stratum_checked_share *checked,
                        struct now now)
{
    struct session_owner *owner = map_find_number(book->sessions, checked->channel.number);
    bool is_good = checked->verdict == STRATUM_ACCEPTED;
    double hashes = checked->difficulty * book->options.hashes_per_difficulty;
    work_days_see_time(book->days, now);
    if (owner != NULL && owner->worker != NULL) {
        memory_prefetch(&owner->group->address, offsetof(struct payout_group, best) -
                                                    offsetof(struct payout_group, address));
        memory_prefetch(owner->worker, offsetof(struct worker, speed));
        memory_prefetch(owner->entry, sizeof(struct work_entry) + 1);
        memory_prefetch(owner->group->address, offsetof(struct work_address, names));
    }
    if (owner != NULL)
        group_add(book, owner->group, checked, hashes, now);
    else if (is_good && checked->payout != NULL && !checked->is_guest &&
             book->groups_count >= book->options.addresses_max)
        miner_book_left_out(book, now.wall, now); // its connection can last for months
    struct worker *worker = owner == NULL ? NULL : worker_of_share(book, owner, checked, now);
    // Another pool pays for its own work.
    if (is_good && checked->payout != NULL && checked->is_own)
        work_days_add_at(book->days, worker == NULL ? NULL : worker->entry, checked, now);
    if (worker != NULL) {
        worker_add(book, worker, checked, hashes, now);
        note_facts(book, owner, worker, checked, hashes);
        worker_recount(book, worker, now);
    }
    if (owner != NULL && owner->worker != NULL && is_good)
        note_work(owner->worker, now); // a proxy may not mine itself
}

static int compare_seen(const void *a, const void *b)
{
    int64_t left = (*(struct payout_group *const *)a)->seen_at.ms;
    int64_t right = (*(struct payout_group *const *)b)->seen_at.ms;
    return (left > right) - (left < right);
}

// The store has the addresses in the order of their scripts.
static void order_loaded_groups(struct miner_book *book)
{
    if (book->groups_count > 0)
        qsort(book->groups, book->groups_count, sizeof(struct payout_group *), compare_seen);
    TAILQ_INIT(&book->idle_groups);
    TAILQ_INIT(&book->idle_guest_groups);
    for (size_t i = 0; i < book->groups_count; i++) {
        book->groups[i]->index = i;
        add_idle_group(book, book->groups[i]);
    }
}

static void discard(struct miner_book *book)
{
    size_t cursor = 0;
    struct hash256 key;
    void *owner;
    while (map_next(book->sessions, &cursor, &key, &owner))
        free(owner);
    miner_book_clear_workers(book);
    for (size_t i = 0; i < book->groups_count; i++)
        group_free(book->groups[i]);
    free(book->groups);
    group_free(book->whole);
    work_days_free(book->days);
    map_free(book->facts);
    map_free(book->hosts);
    map_free(book->sessions);
    free(book);
}

struct miner_book *miner_book_new(const struct miner_book_options *options, struct now now)
{
    struct miner_book *book = memory_new(1, sizeof(*book));
    book->options = *options;
    book->whole = group_new(now);
    book->whole->parts = memory_new(1, sizeof(struct summed_parts));
    book->wall_ahead_ms = now.wall.ms - now.mono.ms;
    book->days = miner_book_open_days(book);
    book->facts = map_new_of_numbered(options->env);
    book->hosts = map_new_of_numbered(options->env);
    book->sessions = map_new_of_numbered(options->env);
    book->left_out_until = book->loaded_at = now.mono;
    book->turn_at = book->workers_at = mono_after(now.mono, TURN_MS);
    book->groups_round.at = book->workers_round.at = book->counts_round.at = now.mono;
    TAILQ_INIT(&book->idle_groups);
    TAILQ_INIT(&book->idle_guest_groups);
    TAILQ_INIT(&book->idle_guests);
    if (book->days == NULL || !miner_book_load(book, now)) {
        discard(book); // an incomplete book must not be saved
        return NULL;
    }
    order_loaded_groups(book);
    miner_book_derive_hours(book, now);
    miner_book_recount(book, book->workers.count, now);
    return book;
}

// How many items the round visits now.
static size_t round_take(struct round *round, size_t count, int64_t period_ms, struct now now)
{
    double part = (double)(now.mono.ms - round->at.ms) / (double)period_ms;
    round->at = now.mono;
    size_t visits = part < 1 ? (size_t)ceil(part * (double)count) : count;
    return visits < VISITS_MAX ? visits : VISITS_MAX;
}

// A clock that was ahead has left times in the future, with which a worker would never be away or
// forgotten. True if one was set to the present.
static bool correct_times(const struct miner_book *book, struct wall_time *seen_at,
                          struct tally *tally, struct now now)
{
    struct wall_time *times[] = {seen_at, &tally->share_at, &tally->best_at};
    bool is_corrected = false;
    if (!book_clock_is_confirmed(book->options.clock))
        return false;
    for (size_t i = 0; i < sizeof(times) / sizeof(times[0]); i++) {
        if (times[i]->ms <= now.wall.ms)
            continue;
        *times[i] = now.wall;
        is_corrected = true;
    }
    return is_corrected;
}

// The same for the best shares.
static void correct_best(const struct miner_book *book, struct payout_group *group, struct now now)
{
    for (size_t i = 0; group->best != NULL && i < group->best->count; i++) {
        struct wall_time *at = &group->best->items[i].at;
        if (at->ms <= now.wall.ms || !book_clock_is_confirmed(book->options.clock))
            continue;
        *at = now.wall;
        group->is_changed = true;
    }
}

static void keep_groups(struct miner_book *book, size_t visits, struct now now)
{
    for (; visits > 0; visits--) {
        struct payout_group *group = book->groups[book->groups_round.next++ % book->groups_count];
        correct_best(book, group, now);
        if (correct_times(book, &group->seen_at, &group->tally, now) || group->is_changed)
            miner_book_keep_group(book, group, now);
    }
}

static void keep_some(struct miner_book *book, struct worker_walk walk, size_t count,
                      struct now now)
{
    struct worker_walk ahead = walk;
    // All rows first: each mark would otherwise end a record of the log.
    for (size_t i = 0; i < count; i++) {
        const struct worker *worker = worker_order_next(&ahead);
        if (worker->is_changed)
            work_days_log(book->days, worker->entry);
    }
    for (size_t i = 0; i < count; i++) {
        struct worker *worker = worker_order_next(&walk);
        if (correct_times(book, &worker->seen_at, &worker->tally, now) || worker->is_changed)
            miner_book_keep_worker(book, worker, now);
    }
}

// Address by address, as in the store. In any other order each record would rewrite a page.
static void keep_workers(struct miner_book *book, size_t visits, struct now now)
{
    size_t *next = &book->workers_round.next;
    while (visits > 0 && book->groups_count > 0) {
        book->workers_group %= book->groups_count;
        const struct worker_order *order = &book->groups[book->workers_group]->workers;
        if (*next >= order->count) {
            *next = 0;
            book->workers_group++;
            continue;
        }
        size_t count = order->count - *next < visits ? order->count - *next : visits;
        keep_some(book, worker_order_walk(order, *next), count, now);
        *next += count;
        visits -= count;
    }
}

static void tick_book(struct miner_book *book, struct now now)
{
    book->turn_at = mono_after(now.mono, TURN_MS);
    miner_book_forget_inactive(book, now);
    keep_groups(book, round_take(&book->groups_round, book->groups_count, KEEP_MS, now), now);
}

static void tick_workers(struct miner_book *book, struct now now)
{
    size_t workers = book->workers.count;
    book->workers_at =
        mono_after(now.mono, workers >= WORKERS_COUNTED_AHEAD ? TURN_LARGE_MS : TURN_MS);
    keep_workers(book, round_take(&book->workers_round, workers, KEEP_MS, now), now);
    if (workers >= WORKERS_COUNTED_AHEAD / 2) // the counts are right when the book becomes large
        miner_book_recount(book, round_take(&book->counts_round, workers, COUNTS_MS, now), now);
}

bool miner_book_tick(struct miner_book *book, struct now now)
{
    if (mono_is_due(book->turn_at, now))
        tick_book(book, now);
    work_days_tick(book->days, now);
    if (mono_is_due(book->workers_at, now))
        tick_workers(book, now);
    return forget_some(book);
}

void miner_book_left_out(struct miner_book *book, struct wall_time seen_at, struct now now)
{
    if (now.wall.ms - seen_at.ms < WORKER_INACTIVE_MS)
        book->left_out_until = mono_after(now.mono, LEFT_OUT_MS);
}

bool miner_book_is_full(const struct miner_book *book, struct now now)
{
    return now.mono.ms < book->left_out_until.ms;
}

// The log would restore the counts, but hashrates only roughly.
void miner_book_save(struct miner_book *book, struct now now)
{
    while (forget_some(book))
        continue;
    struct worker_walk walk = worker_order_walk(&book->workers, 0);
    work_days_save(book->days);
    for (size_t i = 0; i < book->groups_count; i++)
        book->groups[i]->is_changed |= book->groups[i]->has_new_figures;
    for (struct worker *worker; (worker = worker_order_next(&walk)) != NULL;)
        worker->is_changed |= worker->has_new_figures;
    keep_groups(book, book->groups_count, now);
    keep_workers(book, book->workers.count, now);
}

bool miner_book_save_some(struct miner_book *book, size_t *done, struct now now)
{
    size_t workers = book->workers.count, groups = book->groups_count;
    if (workers + groups < SAVED_AT_ONCE) {
        miner_book_save(book, now);
        return true;
    }
    bool is_logged = work_days_log_some(book->days, *done == 0);
    keep_groups(book, *done < groups ? SAVED_AT_ONCE : 0, now);
    keep_workers(book, *done < workers ? SAVED_AT_ONCE : 0, now);
    *done += SAVED_AT_ONCE;
    return is_logged && *done >= groups && *done >= workers;
}

bool miner_book_shorten_log(struct miner_book *book)
{
    return work_days_shorten_log(book->days);
}

void miner_book_free(struct miner_book *book, struct now now)
{
    if (book == NULL)
        return;
    miner_book_save(book, now);
    discard(book);
}
