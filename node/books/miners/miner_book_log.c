// Connects the statistics of miners to the log of work. Saved figures have a mark (work_log.h);
// after a crash, the later rows bring them up to date.
#include "node/books/miners/miner_book_parts.h"

#define ROW_MS 60000 // the usual time that a row covers

static struct wall_time time_of(const struct logged_row *row)
{
    return (struct wall_time){INT64_C(1000) * row->sum.at_s};
}

// Adds a row's work to a rate, dated midway between the previous share (`before`) and the row's
// end.
static void replay_rate(const struct miner_book *book, struct rate *rate, double work,
                        struct wall_time before, const struct logged_row *row)
{
    int64_t end_ms = time_of(row).ms;
    int64_t begin_ms =
        before.ms > end_ms - ROW_MS && before.ms <= end_ms ? before.ms : end_ms - ROW_MS;
    struct mono_time at = {(begin_ms + end_ms) / 2 - book->wall_ahead_ms};
    rate_add(rate, work * book->options.hashes_per_difficulty,
             at.ms < rate->at.ms ? rate->at : mono_min(at, book->loaded_at));
}

static void replay_tally(const struct miner_book *book, struct tally *tally,
                         struct wall_time *seen_at, const struct logged_row *row)
{
    const struct work_sum *sum = &row->sum;
    if (sum->verdict < STRATUM_VERDICTS_COUNT)
        tally_count(tally, sum->verdict, sum->rejected);
    if (sum->accepted == 0)
        return;
    replay_rate(book, &tally->rate, sum->work, tally->share_at, row);
    tally_count(tally, STRATUM_ACCEPTED, sum->accepted);
    tally->work_accepted += sum->work * book->options.hashes_per_difficulty;
    if (time_of(row).ms > tally->share_at.ms)
        tally->share_at = time_of(row);
    if (time_of(row).ms > seen_at->ms)
        *seen_at = time_of(row);
    if (row->best_difficulty > tally->best_difficulty) {
        tally->best_difficulty = row->best_difficulty;
        tally->best_at = time_of(row);
    }
}

static void replay_worker(void *context, struct worker *worker, const struct logged_row *row)
{
    const struct miner_book *book = context;
    if (work_log_is_included(&book->days->log, worker->mark))
        return;
    replay_tally(book, &worker->tally, &worker->seen_at, row);
    worker->has_new_figures = true;
    if (row->sum.accepted > 0)
        worker->share_work =
            (float)(row->sum.work * book->options.hashes_per_difficulty / row->sum.accepted);
}

static void replay_group(void *context, struct payout_group *group, const struct logged_row *row)
{
    const struct miner_book *book = context;
    const struct work_sum *sum = &row->sum;
    if (work_log_is_included(&book->days->log, group->mark))
        return;
    if (sum->work > sum->own_work)
        replay_rate(book, &group->foreign_rate, sum->work - sum->own_work, group->tally.share_at,
                    row);
    group->is_counted |= sum->accepted > 0;
    replay_tally(book, &group->tally, &group->seen_at, row);
    group->has_new_figures = true;
    group_add_best(group, row->best_difficulty, time_of(row), row->name);
}

static void save_worker(void *book, struct worker *worker, struct now now)
{
    if (worker->has_new_figures)
        miner_book_keep_worker(book, worker, now);
}

static void save_group(void *book, struct payout_group *group, struct now now)
{
    if (group->has_new_figures)
        miner_book_keep_group(book, group, now);
}

struct work_days *miner_book_open_days(struct miner_book *book)
{
    const struct work_statistics statistics = {
        .context = book,
        .clock = book->options.clock,
        .replay_worker = replay_worker,
        .replay_group = replay_group,
        .save_worker = save_worker,
        .save_group = save_group,
    };
    return work_days_new_empty(book->options.env, book->options.store, &statistics);
}

struct work_days *miner_book_days(struct miner_book *book)
{
    return book->days;
}
