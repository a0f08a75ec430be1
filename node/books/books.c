#include "node/books/books.h"
#include "node/coin/pow/target.h"

// Limits of the statistics. The largest sites have about 100,000 machines. A worker takes 5 KB of
// memory with its history, and only a name with accepted work is kept.
#define ADDRESSES_MAX 4096
#define WORKERS_MAX   131072
// Between two steps of books that have many links to read.
#define STEP_MS 5
// A longer step has waited for the disk. A pause of PAUSE_FACTOR times that wait leaves half of the
// time for reads (store_limit_reads) to peers and documents.
#define PAUSE_FACTOR 20
#define PAUSE_MAX_MS 4000

void books_open_standings(struct books *books)
{
    books->standings = standings_new(books->env, books->sharechain, books->store);
    standings_follow(books->standings, false);
}

// The end of the turn takes the step.
static void on_timer(void *context, struct now now)
{
    (void)context;
    (void)now;
}

void books_open(struct books *books)
{
    struct u256 target = target_from_difficulty(1, pow_algorithm(books->pool->chain->pow));
    struct u256 work = target_work(&target);
    const struct miner_book_options options = {
        .env = books->env,
        .store = books->store,
        .hashes_per_difficulty = u256_to_double(&work),
        .addresses_max = ADDRESSES_MAX,
        .workers_max = WORKERS_MAX,
    };
    books->miner_book = miner_book_new(&options, net_loop_now(books->loop));
    books->work_days = work_days_new(books->env, books->store);
    books->ledger = ledger_new(books->env, books->sharechain, books->store,
                               wall_seconds(net_loop_now(books->loop).wall));
    books->aux_book = aux_book_new(books->env, books->sharechain, books->store);
    books->timer = net_timer_new(books->loop, on_timer, books);
}

void books_close(struct books *books)
{
    if (books->miner_book != NULL)
        miner_book_free(books->miner_book, net_loop_now(books->loop));
    work_days_free(books->work_days);
    ledger_free(books->ledger);
    aux_book_free(books->aux_book);
    standings_free(books->standings);
    net_timer_free(books->timer);
}

void books_save(struct books *books)
{
    miner_book_save(books->miner_book, net_loop_now(books->loop));
    work_days_save(books->work_days);
}

static void count_share(struct books *books, const struct stratum_checked_share *share)
{
    struct now now = net_loop_now(books->loop);
    miner_book_checked(books->miner_book, share, now);
    // Another pool pays for its own work.
    if (share->verdict == STRATUM_ACCEPTED && share->payout != NULL && share->is_own)
        work_days_add(books->work_days, share, now);
}

// Also of shares that no link credits, or that have left the window when the node catches up.
static void note_pair(struct books *books, const struct share_info *info)
{
    ledger_add_pair(books->ledger, &(struct payee){info->payout_script, info->aux_script});
}

void books_apply(struct books *books, const struct event *event)
{
    if (event->kind == EVENT_SHARE)
        count_share(books, event->share);
    else if (event->kind == EVENT_GRAIN && books->ledger != NULL)
        note_pair(books, &event->grain->share->info);
    else if (event->kind == EVENT_MINER_UP)
        miner_book_connected(books->miner_book, event->miner, net_loop_now(books->loop));
    else if (event->kind == EVENT_MINER_DOWN)
        miner_book_gone(books->miner_book, event->miner->session, net_loop_now(books->loop));
}

// Returns when the next step is due; MONO_NEVER: at any turn.
static struct mono_time follow_standings(struct books *books, bool is_behind, struct now now)
{
    if (!mono_is_due(books->standings_pause, now))
        return books->standings_pause;
    uint64_t reads_refused = store_reads_refused(books->store);
    uint64_t begun_ns = net_clock_ns();
    if (!standings_follow(books->standings, is_behind) &&
        store_reads_refused(books->store) == reads_refused)
        return MONO_NEVER;
    int64_t waited_ms = (int64_t)((net_clock_ns() - begun_ns) / 1000000) - STEP_MS;
    if (store_reads_refused(books->store) != reads_refused && waited_ms < STEP_MS)
        waited_ms = STEP_MS;
    if (waited_ms <= 0)
        return mono_after(now.mono, STEP_MS);
    int64_t pause_ms = PAUSE_FACTOR * waited_ms;
    books->standings_pause =
        mono_after(now.mono, pause_ms < PAUSE_MAX_MS ? pause_ms : PAUSE_MAX_MS);
    return books->standings_pause;
}

void books_follow(struct books *books, const struct books_tips *tips, struct now now)
{
    miner_book_tick(books->miner_book, now);
    work_days_tick(books->work_days, now);
    struct mono_time next = follow_standings(books, tips->is_behind, now);
    bool has_more = ledger_follow(books->ledger);
    aux_book_follow(books->aux_book, tips->aux_prev);
    if (has_more || aux_book_has_more(books->aux_book))
        next = mono_min(next, mono_after(now.mono, STEP_MS));
    net_timer_start(books->timer, next);
}
