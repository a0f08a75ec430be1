// Sums over the workers of an address or of the whole book: their states, and the parts of their
// hashrate. With few workers, each query walks them all. With many, queries return cached counts:
// events update them, and a periodic recount finds the states that time alone has changed.
#include "node/base/memory.h"
#include "node/books/miners/miner_book_parts.h"

static void count(struct miner_book *book, const struct worker *worker, size_t change)
{
    struct payout_group *groups[] = {worker->group, book->whole};
    book->activities.of[worker->counted_activity] += change;
    for (size_t i = 0; i < 2; i++) {
        groups[i]->counts.of[worker->counted_state] += change;
        groups[i]->divided_count += worker->is_divided ? change : 0;
    }
}

void worker_enter_counts(struct miner_book *book, const struct worker *worker)
{
    count(book, worker, 1);
    if (worker->group->parts == nullptr &&
        worker->group->workers.count >= WORKERS_COUNTED_AHEAD / 2)
        worker->group->parts = memory_new(1, sizeof(struct summed_parts));
}

void worker_leave_counts(struct miner_book *book, const struct worker *worker)
{
    count(book, worker, (size_t)-1);
}

static enum worker_activity own_activity(const struct worker *worker, enum worker_state state,
                                         struct now now)
{
    if (worker->origin == ORIGIN_GUEST)
        return ACTIVITY_NONE;
    enum worker_activity activity = worker_activity_of(worker, state, now);
    return activity == ACTIVITY_STOPPED && !worker_has_mined(worker) ? ACTIVITY_REJECTED : activity;
}

void worker_recount(struct miner_book *book, struct worker *worker, struct now now)
{
    enum worker_state state = worker_state_of(worker, now);
    enum worker_activity activity = own_activity(worker, state, now);
    bool is_divided = worker->facts->solo_percent > 0 || worker->facts->foreign_percent > 0 ||
                      worker->facts->fee_percent > 0;
    if (state == worker->counted_state && activity == worker->counted_activity &&
        is_divided == worker->is_divided)
        return;
    worker_leave_counts(book, worker);
    worker->counted_state = state & 7u;
    worker->counted_activity = activity & 7u;
    worker->is_divided = is_divided;
    worker_enter_counts(book, worker);
}

static void add_parts(struct miner_parts *sums, const struct worker *worker, double hashrate)
{
    double solo = worker->facts->solo_percent / 100.0;
    double foreign = worker->facts->foreign_percent / 100.0;
    sums->pool += hashrate * (1 - foreign) * (1 - solo);
    sums->solo_here += hashrate * (1 - foreign) * solo;
    sums->foreign += hashrate * foreign;
    sums->solo += hashrate * solo;
    sums->fee += hashrate * (1 - foreign) * (1 - solo) * worker->facts->fee_percent / 100;
}

static void finish_parts(struct payout_group *group)
{
    for (size_t span = 0; group->parts != nullptr && span < RATE_SPANS; span++) {
        group->parts->last[span] = group->parts->next[span];
        group->parts->next[span] = (struct miner_parts){.pool = 0};
    }
}

void miner_book_recount(struct miner_book *book, size_t visits, struct now now)
{
    struct worker_walk walk = worker_order_walk(&book->workers, book->counts_round.next);
    for (struct worker *worker; visits > 0 && (worker = worker_order_next(&walk)) != nullptr;
         visits--) {
        book->counts_round.next++;
        worker_recount(book, worker, now);
        for (int span = 0; book->whole->divided_count > 0 && span < RATE_SPANS; span++) {
            double hashrate = rate_get(&worker->tally.rate, (enum rate_span)span, now.mono);
            if (worker->group->parts != nullptr)
                add_parts(&worker->group->parts->next[span], worker, hashrate);
            add_parts(&book->whole->parts->next[span], worker, hashrate);
        }
    }
    if (book->counts_round.next < book->workers.count)
        return;
    book->counts_round.next = 0;
    finish_parts(book->whole);
    for (size_t i = 0; i < book->groups_count; i++)
        finish_parts(book->groups[i]);
}

struct miner_parts miner_book_parts(const struct miner_book *book, const struct script *payout,
                                    enum rate_span span, struct now now)
{
    const struct payout_group *group =
        payout == nullptr ? book->whole : miner_book_group(book, payout);
    if (group == nullptr || group->divided_count == 0)
        return (struct miner_parts){.pool = 1};
    struct worker_walk walk =
        worker_order_walk(payout == nullptr ? &book->workers : &group->workers, 0);
    struct miner_parts sums = {.pool = 0};
    if (walk.order->count >= WORKERS_COUNTED_AHEAD) {
        sums = group->parts->last[span];
    } else {
        for (const struct worker *worker; (worker = worker_order_next(&walk)) != nullptr;)
            add_parts(&sums, worker, rate_get(&worker->tally.rate, span, now.mono));
    }
    double all = sums.pool + sums.solo_here + sums.foreign;
    if (!(all > 0))
        return (struct miner_parts){.pool = 1};
    return (struct miner_parts){sums.pool / all, sums.solo_here / all, sums.foreign / all,
                                sums.solo / all, sums.fee / all};
}

struct worker_counts miner_book_count_workers(const struct miner_book *book,
                                              const struct script *payout, struct now now)
{
    const struct payout_group *group =
        payout == nullptr ? book->whole : miner_book_group(book, payout);
    struct worker_counts counts = {};
    if (group == nullptr)
        return counts;
    if (book->workers.count >= WORKERS_COUNTED_AHEAD)
        return group->counts;
    struct worker_walk walk =
        worker_order_walk(payout == nullptr ? &book->workers : &group->workers, 0);
    for (const struct worker *worker; (worker = worker_order_next(&walk)) != nullptr;)
        counts.of[worker_state_of(worker, now)]++;
    return counts;
}

struct activity_counts miner_book_count_own(const struct miner_book *book, struct now now)
{
    struct activity_counts counts = {};
    if (book->workers.count >= WORKERS_COUNTED_AHEAD)
        return book->activities;
    struct worker_walk walk = worker_order_walk(&book->workers, 0);
    for (const struct worker *worker; (worker = worker_order_next(&walk)) != nullptr;)
        counts.of[own_activity(worker, worker_state_of(worker, now), now)]++;
    return counts;
}
