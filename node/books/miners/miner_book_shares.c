// Counts each checked share for its address and its worker, and tells when shares are overdue.
#include <math.h>
#include <stdio.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/books/miners/miner_book_parts.h"
#include "node/books/miners/worker_group.h"

// A worker is silent after this multiple of its average time between shares.
#define SILENT_SHARES 10
#define BEFORE_FEE    "(fee(" // sorts just before FEE_WORKER

void tally_count(struct tally *tally, size_t verdict, uint64_t shares)
{
    bool is_good = verdict == STRATUM_ACCEPTED;
    uint64_t sum = shares + (is_good ? tally->accepted : tally->rejected[verdict - 1]);
    if (sum > (is_good ? UINT32_MAX : UINT16_MAX)) {
        if (tally->carried == nullptr)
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
    return worker->visit == VISIT_WORKED ? worker->silent_since : worker->tally.rate.at;
}

bool worker_is_overdue(const struct worker *worker, struct now now)
{
    return is_long_silence(worker, now.mono.ms - worker_worked_at(worker).ms);
}

static void note_work(struct worker *worker, struct now now)
{
    worker->silent_since = now.mono;
    worker->visit = VISIT_WORKED;
}

// Adds a share to the trend of the hashrate, unless it ends a pause. Call it before tally_add,
// which overwrites the time of the previous share.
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
    if (worker == own && !known->is_sent_away && checked->ignored_options == nullptr &&
        known->solo_percent == checked->solo_percent &&
        known->fee_percent == checked->fee_percent &&
        known->split_percent == checked->split_percent &&
        worker->foreign_percent == (float)checked->foreign_percent)
        return;
    struct worker_facts facts = *worker->facts;
    if (worker != own) {
        facts.team = owner->team;
        if (facts.device[0] == '\0' && own != nullptr)
            memcpy(facts.device, own->facts->device, sizeof(facts.device));
    }
    facts.solo_percent = checked->solo_percent;
    facts.fee_percent = checked->fee_percent;
    facts.split_percent = checked->split_percent;
    // The logins of further workers behind a proxy can add ignored options.
    worker_facts_set_text(facts.ignored_options, sizeof(facts.ignored_options),
                          checked->ignored_options);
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
    // A best share gets its own row in the log, unless the worker is about to be saved. That is
    // true of each new worker, so invented names cannot fill the log.
    work_days_count(book->days, worker->entry, checked, is_best && !worker->is_changed, at_s);
    worker->has_new_figures = true;
    uint16_t day = (uint16_t)(book->days->merge.period / CHART_DAY_STEPS);
    if (day < worker->first_day) { // the clock was set back
        worker->first_day = day;
        worker->is_changed = true;
    }
    // A share that the node was too busy to check does not count against the worker.
    if (checked->verdict != STRATUM_BUSY)
        worker_pace_add(&worker->pace, &worker->tally.rate, checked->verdict, is_good ? hashes : 0,
                        now);
    if (!is_good)
        return;
    worker->share_work = (float)hashes;
    note_work(worker, now);
}

// Returns the worker that the share names, or nullptr. A proxy's connection carries the shares of
// many.
static struct worker *worker_of_share(struct miner_book *book, struct session_owner *owner,
                                      const struct stratum_checked_share *checked, struct now now)
{
    // One of the owner's miners has taken the name since this guest logged in.
    if (owner->worker != nullptr && owner->worker->origin != owner->origin) {
        worker_leave(book, owner->worker, now);
        owner->worker = nullptr;
    }
    struct worker *own = owner->worker;
    if (own != nullptr && strncmp(own->entry->name, checked->worker, LIMIT_WORKER_NAME) == 0)
        return own;
    // Clients can invent names: create a worker only for accepted work.
    struct worker *worker =
        group_claim_worker(book, owner, checked->worker, checked->verdict == STRATUM_ACCEPTED, now);
    if (worker != nullptr)
        worker_join_proxy(book, worker, owner, now);
    return worker;
}

void group_add_best(struct payout_group *group, double difficulty, struct wall_time at,
                    const char *worker)
{
    if (!(difficulty > group->best_bar))
        return;
    struct best_share share = {.difficulty = difficulty, .at = at};
    snprintf(share.worker, sizeof(share.worker), "%s", worker);
    if (group->best == nullptr)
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

// Call it before an accepted share enters the tally. A guest cannot change an owner's address.
static void note_aux_work(const struct miner_book *book, const struct session_owner *owner,
                          struct now now)
{
    struct payout_group *group = owner->group;
    bool begins = owner->has_aux_address && group->tally.work_accepted == 0 &&
                  !mined_scripts_has(&book->mined_scripts, &group->payout);
    bool ends = !owner->has_aux_address && group->has_only_aux_work &&
                (owner->origin != ORIGIN_GUEST || group->origin == ORIGIN_GUEST);
    if (!begins && !ends)
        return;
    group->has_only_aux_work = begins;
    miner_book_keep_aux_only(book, group, now);
}

// The address goes into the next commit, which a found block hastens.
static void count_group(const struct miner_book *book, struct payout_group *group, struct now now)
{
    if (group->is_counted)
        return;
    group->is_counted = true;
    miner_book_keep_group(book, group, now);
}

// The fee's address is the owner's, and its statement gets the work. It gets no worker and no
// hashrate, because the device remains the guest's.
static void add_fee(struct miner_book *book, const struct stratum_checked_share *checked,
                    struct now now)
{
    struct stratum_checked_share fee = *checked;
    fee.payout = &checked->share->payee->payout;
    fee.worker = FEE_WORKER;
    fee.is_guest = false;
    struct payout_group *group = miner_book_claim_group(book, fee.payout, ORIGIN_OWNER, now);
    if (group != nullptr) {
        group_set_connections(book, group, group->connections, now); // it is not the idlest
        count_group(book, group, now);
    }
    work_days_add_at(book->days, nullptr, &fee, now);
}

double miner_book_fee_hashes(const struct miner_book *book, const struct script *payout,
                             int64_t day)
{
    struct work_list list = {};
    const struct work_part part = {.after = BEFORE_FEE, .count_max = 1};
    double work = 0;
    if (work_days_read_part(book->days, payout, day, part, &list) == FOUND_LATER)
        work = HUGE_VAL;
    else if (list.count > 0 && strcmp(list.items[0].name, FEE_WORKER) == 0)
        work = list.items[0].shares;
    work_list_clear(&list);
    return work * book->options.hashes_per_difficulty;
}

// True for the first one.
static bool note_share(const struct miner_book *book, struct session_owner *owner, struct now now)
{
    if (owner->has_share)
        return false;
    owner->has_share = true;
    count_group(book, owner->group, now);
    return true;
}

bool miner_book_checked(struct miner_book *book, const struct stratum_checked_share *checked,
                        struct now now)
{
    bool is_good = checked->verdict == STRATUM_ACCEPTED;
    bool is_fee =
        checked->is_guest && checked->share != nullptr && checked->share->commitment->is_fee;
    double hashes = checked->difficulty * book->options.hashes_per_difficulty;
    work_days_see_time(book->days, now);
    if (is_fee) // This comes first, because the fee's address can take the place of a guest's.
        add_fee(book, checked, now);
    struct session_owner *owner = map_find_number(book->sessions, checked->channel.number);
    if (owner != nullptr && owner->worker != nullptr) {
        memory_prefetch(&owner->group->address, offsetof(struct payout_group, best) -
                                                    offsetof(struct payout_group, address));
        memory_prefetch(owner->worker, offsetof(struct worker, speed));
        memory_prefetch(owner->entry, sizeof(struct work_entry) + 1);
        memory_prefetch(owner->group->address, offsetof(struct work_address, names));
    }
    if (owner != nullptr && is_good)
        note_aux_work(book, owner, now);
    if (owner != nullptr)
        group_add(book, owner->group, checked, hashes, now);
    else if (is_good && checked->payout != nullptr && !checked->is_guest &&
             book->groups_count >= book->options.addresses_max)
        miner_book_left_out(book, now.wall, now); // the login may have been months ago
    struct worker *worker = owner == nullptr ? nullptr : worker_of_share(book, owner, checked, now);
    // Statements leave out work for a fall-back pool, because that pool pays for it.
    if (is_good && checked->payout != nullptr && checked->is_own && !is_fee)
        work_days_add_at(book->days, worker == nullptr ? nullptr : worker->entry, checked, now);
    if (worker != nullptr) {
        worker_add(book, worker, checked, hashes, now);
        note_facts(book, owner, worker, checked, hashes);
        worker_recount(book, worker, now);
    }
    if (owner != nullptr && owner->worker != nullptr && is_good)
        note_work(owner->worker, now); // a proxy may not mine itself
    return owner != nullptr && is_good && note_share(book, owner, now);
}
