// Loads the book of miners, and saves its changes a few at a time. The events of the Stratum engine
// arrive in miner_book_sessions.c and miner_book_shares.c.
#include "node/books/miners/miner_book.h"
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/books/miners/miner_book_parts.h"

// Records are saved in turns, so that the load on the disk and the event loop stays even.
#define TURN_MS INT64_C(1000)
// A large book saves workers at this shorter interval.
#define TURN_LARGE_MS INT64_C(100)
// A large book recounts the states of all workers once in this time.
#define COUNTS_MS INT64_C(5000)
// Each changed worker or address is saved within this time.
#define KEEP_MS INT64_C(60000)
// The book is reported as full for this long after it has left out a worker or an address.
#define LEFT_OUT_MS (INT64_C(3600) * 1000)
// A turn visits at most so many items, so that catching up after a stall does not stall the loop
// again.
#define VISITS_MAX 4096
// One call of miner_book_save_some visits so many workers, and as many addresses.
#define SAVED_AT_ONCE 1024

void miner_book_see(const struct miner_book *book, struct wall_time *seen_at, struct now now)
{
    if (now.wall.ms > seen_at->ms || book_clock_is_confirmed(book->options.clock))
        *seen_at = now.wall;
}

static void discard(struct miner_book *book)
{
    miner_book_clear_workers(book);
    for (size_t i = 0; i < book->groups_count; i++)
        group_free(book->groups[i]);
    free(book->groups);
    group_free(book->whole);
    work_days_free(book->days);
    map_free(book->facts);
    map_free_with_values(book->hosts);
    map_free_with_values(book->sessions);
    free(book->mined_scripts.items);
    free(book->aux_only);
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
    if (book->days == nullptr || !miner_book_load(book, now)) {
        discard(book); // an incomplete book must not be saved
        return nullptr;
    }
    miner_book_order_groups(book);
    miner_book_derive_hours(book, now);
    miner_book_recount(book, book->workers.count, now);
    return book;
}

// Returns how many of `count` items are due now, so that each is visited once in the period.
static size_t round_take(struct round *round, size_t count, int64_t period_ms, struct now now)
{
    double part = (double)(now.mono.ms - round->at.ms) / (double)period_ms;
    round->at = now.mono;
    size_t visits = part < 1 ? (size_t)ceil(part * (double)count) : count;
    return visits < VISITS_MAX ? visits : VISITS_MAX;
}

// A clock that was ahead has left times in the future, with which a worker would never be away or
// forgotten. Sets such a time to the present, and returns true if it did.
static bool correct_time(const struct miner_book *book, struct wall_time *at, struct now now)
{
    if (at->ms <= now.wall.ms || !book_clock_is_confirmed(book->options.clock))
        return false;
    *at = now.wall;
    return true;
}

static bool correct_times(const struct miner_book *book, struct wall_time *seen_at,
                          struct tally *tally, struct now now)
{
    bool is_corrected = correct_time(book, seen_at, now);
    is_corrected |= correct_time(book, &tally->share_at, now);
    return correct_time(book, &tally->best_at, now) || is_corrected;
}

static void keep_groups(struct miner_book *book, size_t visits, struct now now)
{
    for (; visits > 0; visits--) {
        struct payout_group *group = book->groups[book->groups_round.next++ % book->groups_count];
        for (size_t i = 0; group->best != nullptr && i < group->best->count; i++)
            group->is_changed |= correct_time(book, &group->best->items[i].at, now);
        if (correct_times(book, &group->seen_at, &group->tally, now) || group->is_changed)
            miner_book_keep_group(book, group, now);
    }
}

static void keep_some(struct miner_book *book, struct worker_walk walk, size_t count,
                      struct now now)
{
    struct worker_walk ahead = walk;
    // Saving a worker ends the current record of the log, so all rows are logged first.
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

static bool has_share_of(const struct best_shares *list, const char *worker)
{
    for (size_t i = 0; list != nullptr && i < list->count; i++) {
        if (strcmp(list->items[i].worker, worker) == 0)
            return true;
    }
    return false;
}

// The list may have had no room for the best shares of the other workers.
void group_drop_best(const struct miner_book *book, struct payout_group *group, const char *dropped)
{
    struct best_shares *old = group->best;
    struct worker_walk walk = worker_order_walk(&group->workers, 0);
    group->best = nullptr;
    group->best_bar = 0;
    for (size_t i = 0; old != nullptr && i < old->count; i++) {
        const struct best_share *share = &old->items[i];
        const struct worker *finder = miner_book_worker(book, &group->payout, share->worker);
        if ((dropped == nullptr || strcmp(share->worker, dropped) != 0) &&
            (finder == nullptr || !finder->is_removed))
            group_add_best(group, share->difficulty, share->at, share->worker);
    }
    for (const struct worker *worker; (worker = worker_order_next(&walk)) != nullptr;) {
        const struct tally *tally = &worker->tally;
        if (!worker->is_removed && !has_share_of(old, worker->entry->name))
            group_add_best(group, tally->best_difficulty, tally->best_at, worker->entry->name);
    }
    const struct best_share best =
        group->best != nullptr ? group->best->items[0] : (struct best_share){};
    group->tally.best_difficulty = best.difficulty;
    group->tally.best_at = best.at;
    free(old);
}

// The records are put at once, because the log of work would bring the old best shares back.
void miner_book_reset_best(struct miner_book *book, const struct script *payout, const char *name,
                           struct now now)
{
    struct payout_group *group = miner_book_group(book, payout);
    const struct worker *named = name == nullptr ? nullptr : miner_book_worker(book, payout, name);
    if (group == nullptr)
        return;
    struct worker_walk walk = worker_order_walk(&group->workers, 0);
    for (struct worker *worker; (worker = worker_order_next(&walk)) != nullptr;) {
        if (name != nullptr && worker != named)
            continue;
        worker->tally.best_difficulty = 0;
        worker->tally.best_at.ms = 0;
        worker->is_changed = true;
    }
    if (name == nullptr && group->best != nullptr)
        group->best->count = 0;
    group_drop_best(book, group, name);
    keep_some(book, worker_order_walk(&group->workers, 0), group->workers.count, now);
    miner_book_keep_group(book, group, now);
}

// Saves workers address by address, which is the order of the store. In any other order, each
// record would rewrite a page.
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

static void tick_workers(struct miner_book *book, struct now now)
{
    size_t workers = book->workers.count;
    book->workers_at =
        mono_after(now.mono, workers >= WORKERS_COUNTED_AHEAD ? TURN_LARGE_MS : TURN_MS);
    keep_workers(book, round_take(&book->workers_round, workers, KEEP_MS, now), now);
    // Counting begins at half the size, so that the counts are right when the book becomes large.
    if (workers >= WORKERS_COUNTED_AHEAD / 2)
        miner_book_recount(book, round_take(&book->counts_round, workers, COUNTS_MS, now), now);
}

// The clock may have started before the tally's last share. That part of the jump was no outage.
static int64_t age_tally(const struct miner_book *book, struct tally *tally, int64_t jump_ms,
                         struct now now)
{
    int64_t lag_ms = now.wall.ms - tally->share_at.ms - (now.mono.ms - tally->rate.at.ms);
    bool has_mined = tally->rate.at.ms > book->loaded_at.ms;
    int64_t age_ms = has_mined || lag_ms > jump_ms ? jump_ms : lag_ms;
    rate_move_back(&tally->rate, age_ms);
    return age_ms;
}

void miner_book_add_outage(struct miner_book *book, int64_t jump_ms, struct now now)
{
    struct rate *whole = &book->whole->tally.rate;
    struct worker_walk walk = worker_order_walk(&book->workers, 0);
    for (struct worker *worker; (worker = worker_order_next(&walk)) != nullptr;)
        age_tally(book, &worker->tally, jump_ms, now);
    for (size_t i = 0; i < book->groups_count; i++) {
        struct payout_group *group = book->groups[i];
        rate_move_back(&group->foreign_rate, age_tally(book, &group->tally, jump_ms, now));
        whole->started = mono_min(whole->started, group->tally.rate.started);
    }
    book->wall_ahead_ms += jump_ms;
}

bool miner_book_tick(struct miner_book *book, struct now now)
{
    if (mono_is_due(book->turn_at, now)) {
        book->turn_at = mono_after(now.mono, TURN_MS);
        miner_book_forget_inactive(book, now);
        keep_groups(book, round_take(&book->groups_round, book->groups_count, KEEP_MS, now), now);
    }
    work_days_tick(book->days, now);
    if (mono_is_due(book->workers_at, now))
        tick_workers(book, now);
    return miner_book_forget_some(book);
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

// Records with new figures are saved too: the log would restore their counts, but their hashrates
// only roughly.
void miner_book_save(struct miner_book *book, struct now now)
{
    while (miner_book_forget_some(book))
        continue;
    struct worker_walk walk = worker_order_walk(&book->workers, 0);
    work_days_save(book->days);
    for (size_t i = 0; i < book->groups_count; i++)
        book->groups[i]->is_changed |= book->groups[i]->has_new_figures;
    for (struct worker *worker; (worker = worker_order_next(&walk)) != nullptr;)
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
    if (book == nullptr)
        return;
    miner_book_save(book, now);
    discard(book);
}
