#include "node/books/books.h"
#include "node/books/credited_days.h"
#include "node/books/miners/work_restored.h"
#include "node/books/own_breakdowns.h"
#include "node/books/payments/breakdowns.h"
#include "node/coin/pow/target.h"

// Limits of the statistics. The largest sites have about 100,000 machines. A worker takes 0.6 KB of
// memory, and only a name with accepted work is kept.
#define ADDRESSES_MAX 4096
#define WORKERS_MAX   131072
// The pause between two steps while a book has more work to do.
#define STEP_MS 5
// After a power cut, the router and the internet line may need this long until NTP answers.
#define EARLY_MS    3600000
#define JUMP_MIN_MS 60000

static struct now now_of(const struct books *books)
{
    return book_clock_now(&books->clock, net_loop_now(books->loop));
}

static bool refuse(const char *records, struct error *error)
{
    return error_set(error, "%s" RECORD_UNREADABLE, records);
}

static void note_foreign_pair(void *context, const struct payee *pair)
{
    const struct books *books = context;
    pair_book_add_foreign(ledger_pairs(books->ledger), pair);
}

bool books_open_standings(struct books *books, struct error *error)
{
    books->standings = standings_new(books->env, books->sharechain, books->store);
    if (books->standings == nullptr)
        return refuse("the standings", error);
    standings_follow(books->standings, false);
    return true;
}

bool books_open(struct books *books, struct error *error)
{
    struct u256 target = target_from_difficulty(1, pow_algorithm(books->pool->chain->pow));
    struct u256 work = target_work(&target);
    books->hashes_per_difficulty = u256_to_double(&work);
    const struct miner_book_options options = {
        .env = books->env,
        .store = books->store,
        .clock = &books->clock,
        .hashes_per_difficulty = books->hashes_per_difficulty,
        .addresses_max = ADDRESSES_MAX,
        .workers_max = WORKERS_MAX,
        .loads_mined_scripts =
            chain_has_old_form(books->pool->chain) || books->pool->aux_chain != nullptr,
    };
    books->opened = now_of(books);
    books->miner_book = miner_book_new(&options, now_of(books));
    if (books->miner_book == nullptr)
        return refuse("the statistics of miners", error);
    books->work_days = miner_book_days(books->miner_book);
    books->credited_days = credited_days_new(books->store, books->standings, books->miner_book);
    books->ledger = ledger_new(books->env, books->sharechain, books->store,
                               wall_seconds(net_loop_now(books->loop).wall));
    books->aux_book = aux_book_new(books->env, books->sharechain, note_foreign_pair, books);
    books->breakdowns = breakdowns_new();
    books->own_breakdowns =
        own_breakdowns_new(books->env, books->sharechain, books->store, books->miner_book);
    efficiency_open(&books->efficiency, books->store, now_of(books));
    // The timer only wakes the loop. books_follow does the work at the end of the turn.
    books->timer = net_timer_new(books->loop, nullptr, nullptr);
    return work_restored_renew(books->store, books->work_days, now_of(books)) ||
           refuse("the work of miners", error);
}

void books_close(struct books *books)
{
    if (books->miner_book != nullptr) {
        miner_book_free(books->miner_book, now_of(books));
        efficiency_save(&books->efficiency, now_of(books));
    }
    credited_days_free(books->credited_days);
    own_breakdowns_free(books->own_breakdowns);
    breakdowns_free(books->breakdowns);
    ledger_free(books->ledger);
    aux_book_free(books->aux_book);
    standings_free(books->standings);
    net_timer_free(books->timer);
}

bool books_save(struct books *books, size_t *done)
{
    if (done == nullptr)
        miner_book_save(books->miner_book, now_of(books));
    else if (!miner_book_save_some(books->miner_book, done, now_of(books)))
        return false;
    efficiency_save(&books->efficiency, now_of(books));
    return true;
}

// Noting the pair here also covers shares that no link credits, or that have left the window when
// the node catches up. A grain of this node may be a guest's, so only note_share adds own pairs.
static void note_grain(struct books *books, const struct new_share *grain)
{
    const struct share_info *info = &grain->share->info;
    note_foreign_pair(books, &(struct payee){info->payout_script, info->aux_script});
    ledger_note_share(books->ledger, grain);
}

// Records an own pair at a session's first share. A small miner may need days for a grain, but its
// payments file must list both coins right away, even after a restore. Each share that can earn
// something does it again, for a session that is older than a repair or a live upgrade. The fee
// has no session, so each of its shares does it.
static void note_share(struct books *books, const struct stratum_checked_share *checked)
{
    bool is_first = miner_book_checked(books->miner_book, checked, now_of(books));
    bool may_earn = checked->is_grain || checked->is_block || checked->is_aux_block;
    if (checked->share == nullptr || books->pool->aux_chain == nullptr)
        return;
    if (checked->is_guest ? checked->share->commitment->is_fee : is_first || may_earn)
        pair_book_add_own(ledger_pairs(books->ledger), checked->share->payee);
}

// A login makes no address the owner's, but the tax file names it.
static void note_login(struct books *books, const struct stratum_session_view *miner)
{
    miner_book_connected(books->miner_book, miner, now_of(books));
    if (!miner->is_guest && miner->aux_payout != nullptr)
        pair_book_add_login(ledger_pairs(books->ledger), miner->aux_payout);
}

void books_apply(struct books *books, const struct event *event)
{
    if (event->kind == EVENT_SHARE)
        note_share(books, event->share);
    else if (event->kind == EVENT_GRAIN && books->ledger != nullptr)
        note_grain(books, event->grain);
    else if (event->kind == EVENT_MINER_UP)
        note_login(books, event->miner);
    else if (event->kind == EVENT_MINER_DOWN && event->is_sent_away)
        miner_book_sent_away(books->miner_book, event->miner->channel, now_of(books));
    else if (event->kind == EVENT_MINER_DOWN)
        miner_book_gone(books->miner_book, event->miner->channel, now_of(books));
}

static void follow_efficiency(struct books *books, struct now now)
{
    const struct pool *pool = books->pool;
    const struct header_node *best = header_chain_best(sharechain_headers(books->sharechain));
    const uint32_t spacings_s[COINS_COUNT] = {
        [COIN_OWN] = chain_block_spacing(pool->chain, best->pace, best->height + 1),
        [COIN_AUX] = pool->aux_chain == nullptr ? 0 : pool->aux_chain->params.spacing};
    efficiency_follow(&books->efficiency, spacings_s, now);
}

// A machine without a real-time clock boots with the time at which it lost power. The averages were
// loaded by that time, and so lack the outage.
static void follow_jump(struct books *books, struct now now)
{
    int64_t running_ms = now.mono.ms - books->opened.mono.ms;
    int64_t jump_ms = now.wall.ms - books->opened.wall.ms - running_ms;
    if (running_ms > EARLY_MS || jump_ms < JUMP_MIN_MS)
        return;
    books->opened.wall.ms += jump_ms;
    miner_book_add_outage(books->miner_book, jump_ms, now);
    efficiency_add_outage(&books->efficiency, jump_ms, now);
}

void books_follow(struct books *books, const struct books_tips *tips, struct now now)
{
    book_clock_follow(&books->clock, tips->block_s, now);
    follow_jump(books, book_clock_now(&books->clock, now));
    struct mono_time next = MONO_NEVER;
    if (miner_book_tick(books->miner_book, book_clock_now(&books->clock, now)))
        next = mono_after(now.mono, STEP_MS);
    standings_set_clock(books->standings, wall_seconds(book_clock_now(&books->clock, now).wall));
    if (standings_follow(books->standings, tips->is_behind))
        next = mono_after(now.mono, STEP_MS);
    credited_days_follow(books->credited_days, book_clock_now(&books->clock, now));
    follow_efficiency(books, book_clock_now(&books->clock, now));
    repair_follow(&books->repair, books->ledger, book_clock_now(&books->clock, now));
    bool has_more = ledger_follow(books->ledger);
    aux_book_follow(books->aux_book, tips->aux);
    has_more |= pair_book_follow(ledger_pairs(books->ledger), books->aux_book);
    has_more |= own_breakdowns_follow(books->own_breakdowns, books->ledger,
                                      book_clock_now(&books->clock, now));
    if (has_more || aux_book_has_more(books->aux_book))
        next = mono_min(next, mono_after(now.mono, STEP_MS));
    net_timer_start(books->timer, next);
}
