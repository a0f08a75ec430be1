#include "node/notify/detectors/money.h"
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/collections/map.h"
#include "node/base/memory.h"
#include "node/coin/script.h"
#include "node/notify/detectors/open_news.h"
#include "node/view/work/borrowing.h"
#include "node/view/money/earnings.h"
#include "node/view/money/news.h"
#include "node/view/money/payments.h"
#include "node/view/money/wait.h"
#include "node/view/miners/workers.h"
#include "node/view/problems/verdict.h"
#include "node/view/work/hashrate.h"

#define DAY_S        86400
#define SUMMARY_HOUR 8 // local time
// A miner beats its best share often in its first days; a later record is rare.
#define RECORD_MS (INT64_C(3) * DAY_S * 1000)
// Blocks in quick succession, as on a test chain, are one event.
#define PAUSE_MS (INT64_C(10) * 60 * 1000)
// Where an address works is sampled once a minute, and saved after ten minutes away from the pool.
#define SAMPLE_MS  60000
#define UNSAVED_MS (10 * SAMPLE_MS)
#define NAMES_MAX  12 // of the stopped workers of an address: more than a message shows

// One payout address.
struct payee_day {
    struct hash256 key;
    struct script payout;
    double best_difficulty;
    struct wall_time best_at;
    // Since the last summary, by coin
    uint64_t sats[COINS_COUNT], payments;
    uint64_t solo_ms, foreign_ms; // since the last summary, too
    size_t fact;                  // while a summary is made: its index plus one, or 0 without one
    uint64_t look;                // number of the last look that found the address
};

struct facts {
    struct notify_fact *items;
    size_t count, capacity;
};

// Up to where the blocks of a coin are reported.
struct coin_progress {
    bool has_begun; // with payments, which need the daemon's tip; finds do not wait for that
    struct paid_marks paid, found;
    // The finds up to this number have been checked. Numbers differ between stores, so each process
    // begins at 0 and skips the marked finds. The saved number is used only if there are no marks.
    uint64_t block_number;
    bool has_read_finds;
    int64_t first_find_height; // of the first find that this process has reported; 0: none
    struct mono_time payments_from, blocks_from;
    // This mark is not saved. The payments that a restart skips are reported once confirmed.
    bool is_borrowing;
    int64_t unconfirmed_mark;
    struct mono_time unconfirmed_from;
    struct open_news open;
    struct mono_time losses_from;
};

struct detector_money {
    notify_happened *happened;
    void *context;
    struct map *payees; // SHA-256 of the script -> struct payee_day
    uint64_t look;
    struct coin_progress progress[COINS_COUNT];
    char coins[COINS_COUNT][12]; // names, known from the first payment on
    int64_t summary_day;         // local day of the last summary
    bool has_sampled;
    struct mono_time sampled_at;
    int64_t unsaved_ms; // of samples that have found an address away from the pool
    bool has_changed;
};

struct money_check {
    struct detector_money *detector;
    struct facts facts, unconfirmed, doubted;
    const struct look *look;
    enum coin coin; // whose news is visited
};

struct detector_money *detector_money_new(const struct env *env, notify_happened *happened,
                                          void *context)
{
    struct detector_money *detector = memory_new(1, sizeof(*detector));
    detector->happened = happened;
    detector->context = context;
    detector->payees = map_new(env);
    return detector;
}

void detector_money_free(struct detector_money *detector)
{
    if (detector == nullptr)
        return;
    map_free_with_values(detector->payees);
    free(detector);
}

static struct payee_day *payee_of(struct detector_money *detector, const struct script *payout)
{
    struct hash256 key = worker_key(payout, "");
    struct payee_day *payee = map_find(detector->payees, &key);
    if (payee != nullptr)
        return payee;
    payee = memory_new(1, sizeof(*payee));
    payee->key = key;
    payee->payout = *payout;
    map_set(detector->payees, &payee->key, payee);
    return payee;
}

static struct notify_fact *add_fact(struct facts *facts, const struct script *payout)
{
    facts->items = memory_grow(facts->items, facts->count, &facts->capacity, sizeof(*facts->items));
    struct notify_fact *fact = &facts->items[facts->count++];
    *fact = (struct notify_fact){.payout = *payout};
    return fact;
}

// A guest's news begins no pause, because that would delay the owner's.
static bool begins_pause(const struct facts *facts)
{
    for (size_t i = 0; i < facts->count; i++) {
        if (!facts->items[i].is_guest)
            return true;
    }
    return false;
}

// Reports the facts, if any, and frees them.
static void notify_of(struct money_check *check, struct facts *facts, struct notify_event event)
{
    event.at = check->look->now.wall;
    event.facts = facts->items;
    event.count = facts->count;
    if (event.count > 0)
        check->detector->happened(check->detector->context, &event);
    free(facts->items);
    *facts = (struct facts){.items = nullptr};
}

static void notify(struct money_check *check, struct facts *facts, const char *kind)
{
    notify_of(check, facts, (struct notify_event){.kind = kind});
}

static void add_news(struct facts *facts, const struct view_news *payment)
{
    struct notify_fact *fact = add_fact(facts, payment->payout);
    fact->loss = payment->loss;
    fact->sats = payment->sats;
    fact->height = payment->height;
    fact->is_guest = payment->is_guest;
    fact->is_solo = payment->is_solo;
    fact->solo_text = payment->solo_text;
    fact->is_repeated = payment->is_repeated;
    if (payment->aux_script != nullptr)
        fact->aux_script = *payment->aux_script;
    snprintf(fact->coin, sizeof(fact->coin), "%s", payment->coin);
    snprintf(fact->name, sizeof(fact->name), "%s", payment->user == nullptr ? "" : payment->user);
}

static struct open_block *follow(const struct money_check *check, const struct view_news *news)
{
    check->detector->has_changed = true;
    return open_news_get(&check->detector->progress[check->coin].open, &news->id);
}

static void see_news(void *context, const struct view_news *news)
{
    struct money_check *check = context;
    add_news(news->is_unconfirmed ? &check->unconfirmed : &check->facts, news);
}

static struct paid_marks *marks_of(const struct money_check *check)
{
    return &check->detector->progress[check->coin].paid;
}

static bool is_unreported(void *context, const struct view_news *block)
{
    const struct money_check *check = context;
    const struct open_news *open = &check->detector->progress[check->coin].open;
    const struct paid_mark *mark = paid_marks_find(marks_of(check), block->height, &block->id);
    if (block->is_unconfirmed)
        return mark == nullptr && !open_news_has_payment(open, &block->id);
    return mark == nullptr || mark->is_doubted;
}

static void add_to_day(const struct money_check *check, const struct view_news *payment)
{
    struct detector_money *detector = check->detector;
    if (payment->is_repeated) // the summary adds up all miners
        return;
    struct payee_day *payee = payee_of(detector, payment->payout);
    payee->sats[check->coin] += payment->sats;
    payee->payments++;
    snprintf(detector->coins[check->coin], sizeof(detector->coins[0]), "%s", payment->coin);
}

static void see_payment(void *context, const struct view_news *payment)
{
    struct money_check *check = context;
    bool is_marked = paid_marks_find(marks_of(check), payment->height, &payment->id) != nullptr;
    bool is_in_doubt = is_marked || payment->height <= marks_of(check)->doubt_height ||
                       payment->at_s < wall_seconds(marks_of(check)->restored_at);
    bool is_recent = payment->at_s > wall_seconds(check->look->now.wall) - DAY_S;
    add_news(is_in_doubt ? &check->doubted : &check->facts, payment);
    follow(check, payment)->is_payment_reported = true;
    // A backup can be months old, and its sums have the marked blocks already.
    if (!is_in_doubt || (is_recent && !is_marked))
        add_to_day(check, payment);
}

static void mark_block(void *context, const struct view_news *block)
{
    const struct money_check *check = context;
    paid_marks_add(marks_of(check), block->height, &block->id, check->look->now.wall);
    check->detector->has_changed = true;
}

static void look_for_payments(struct money_check *check, enum coin coin)
{
    struct coin_progress *progress = &check->detector->progress[coin];
    struct paid_marks *marks = &progress->paid;
    if (!mono_is_due(progress->payments_from, check->look->now))
        return;
    const struct view_news_reader reader = {.wants = is_unreported,
                                            .visit = see_payment,
                                            .finish = mark_block,
                                            .context = check,
                                            .needs_all = marks->doubt_height == INT64_MAX};
    int64_t above = marks->history_height;
    int64_t height = view_each_new_payment(check->look->view, coin, above, &reader);
    if (height < 0)
        return;
    if (height < above) { // history_height came from another chain
        paid_marks_begin(marks, height);
        check->detector->has_changed = true;
    }
    if (height < marks->doubt_height)
        paid_marks_doubt_up_to(marks, height);
    if (begins_pause(&check->facts) || begins_pause(&check->doubted))
        progress->payments_from = mono_after(check->look->now.mono, PAUSE_MS);
    notify(check, &check->doubted, "restored_payments");
    notify(check, &check->facts, "payment");
}

static void see_unconfirmed(void *context, const struct view_news *payment)
{
    see_news(context, payment);
    follow(context, payment)->is_payment_reported = true;
}

// These blocks get no mark, so that a daemon's confirmation is reported, too.
static void look_for_unconfirmed(struct money_check *check, enum coin coin)
{
    struct coin_progress *progress = &check->detector->progress[coin];
    if (!mono_is_due(progress->unconfirmed_from, check->look->now))
        return;
    const struct view_news_reader reader = {
        .wants = is_unreported, .visit = see_unconfirmed, .context = check};
    int64_t above = progress->is_borrowing ? progress->unconfirmed_mark : INT64_MAX;
    int64_t mark = view_each_new_unconfirmed(check->look->view, coin, above, &reader);
    if (mark >= 0) {
        progress->is_borrowing = true;
        progress->unconfirmed_mark = mark;
    }
    if (begins_pause(&check->unconfirmed))
        progress->unconfirmed_from = mono_after(check->look->now.mono, PAUSE_MS);
    notify(check, &check->unconfirmed, "unconfirmed_payment");
}

// Sets the height from which payments are reported; earlier ones are skipped. A borrowed auxiliary
// chain starts at height 0, because only the lender vouches for its height. So all payments that
// the first daemon of that chain finds are reported.
static void begin(struct money_check *check, enum coin coin)
{
    struct coin_progress *progress = &check->detector->progress[coin];
    const struct view *view = check->look->view;
    int64_t height = view_each_new_payment(view, coin, INT64_MAX, nullptr);
    if (height < 0 && progress->is_borrowing)
        height = coin == COIN_AUX ? 0 : progress->unconfirmed_mark;
    if (height < 0)
        return;
    if (progress->first_find_height > 0 && progress->first_find_height <= height)
        height = progress->first_find_height - 1;
    if (!progress->paid.has_begun) // else the marks come from an earlier pool
        paid_marks_begin(&progress->paid, height);
    progress->has_begun = check->detector->has_changed = true;
}

static void mark_find(void *context, const struct view_news *block)
{
    const struct money_check *check = context;
    paid_marks_add(&check->detector->progress[check->coin].found, block->height, &block->id,
                   check->look->now.wall);
}

static void unmark_find(void *context, const struct view_news *block)
{
    const struct money_check *check = context;
    paid_marks_remove(&check->detector->progress[check->coin].found, block->height, &block->id);
}

// Without marks, the finds from before the first look are history, except for those that the saved
// number shows to be unreported.
static void begin_finds(struct money_check *check, enum coin coin)
{
    struct coin_progress *progress = &check->detector->progress[coin];
    if (!progress->found.has_begun) {
        paid_marks_begin(&progress->found, 0);
        view_each_find(check->look->view, coin, 0, mark_find, check);
        if (progress->has_begun)
            view_each_find(check->look->view, coin, progress->block_number, unmark_find, check);
    }
    progress->block_number = 0;
    progress->has_read_finds = true;
}

static void see_block(void *context, const struct view_news *block)
{
    const struct money_check *check = context;
    struct coin_progress *progress = &check->detector->progress[check->coin];
    if (block->height <= progress->found.history_height ||
        paid_marks_find(&progress->found, block->height, &block->id) != nullptr)
        return;
    if (progress->first_find_height == 0)
        progress->first_find_height = block->height;
    mark_find(context, block);
    see_news(context, block);
}

static void look_for_blocks(struct money_check *check, enum coin coin)
{
    struct coin_progress *progress = &check->detector->progress[coin];
    if (!progress->has_read_finds)
        begin_finds(check, coin);
    if (!mono_is_due(progress->blocks_from, check->look->now))
        return;
    uint64_t number =
        view_each_new_block(check->look->view, coin, progress->block_number, see_block, check);
    if (number != progress->block_number)
        check->detector->has_changed = true;
    progress->block_number = number;
    if (check->facts.count + check->unconfirmed.count > 0)
        progress->blocks_from = mono_after(check->look->now.mono, PAUSE_MS);
    notify(check, &check->facts, "block");
    notify(check, &check->unconfirmed, "unconfirmed_block");
}

static void see_find(void *context, const struct view_news *block)
{
    follow(context, block)->is_found_here = true;
}

// The blocks that were lost before the first look are history.
static void follow_finds(struct money_check *check, enum coin coin)
{
    struct open_news *open = &check->detector->progress[coin].open;
    uint64_t after = open->has_begun ? open->find_number : UINT64_MAX;
    open->find_number = view_each_find(check->look->view, coin, after, see_find, check);
    check->detector->has_changed |= !open->has_begun;
    open->has_begun = true;
}

struct loss_check {
    const struct open_block *block;
    struct paid_marks *marks;
    struct facts blocks, payments;
};

static void see_loss(void *context, const struct view_news *news)
{
    struct loss_check *lost = context;
    if (news->user != nullptr && lost->block->is_found_here)
        add_news(&lost->blocks, news);
    if (news->user == nullptr && lost->block->is_payment_reported)
        add_news(&lost->payments, news);
    // If the block reaches the chain after all, its payments are news again.
    paid_marks_remove(lost->marks, news->height, &news->id);
}

static void look_for_losses(struct money_check *check, enum coin coin)
{
    struct coin_progress *progress = &check->detector->progress[coin];
    struct open_news *open = &progress->open;
    struct loss_check lost = {.marks = &progress->paid};
    size_t kept = 0;
    if (!mono_is_due(progress->losses_from, check->look->now))
        return;
    for (size_t i = 0; i < open->count; i++) {
        lost.block = &open->blocks[i];
        if (!view_block_outcome(check->look->view, coin, &lost.block->id, see_loss, &lost))
            open->blocks[kept++] = *lost.block;
    }
    check->detector->has_changed |= kept < open->count;
    open->count = kept;
    if (lost.blocks.count > 0 || begins_pause(&lost.payments))
        progress->losses_from = mono_after(check->look->now.mono, PAUSE_MS);
    notify(check, &lost.blocks, "lost_block");
    notify(check, &lost.payments, "lost_payment");
}

static void see_best(void *context, const struct view_miner *miner)
{
    struct money_check *check = context;
    struct payee_day *payee = payee_of(check->detector, &miner->book.payout);
    payee->look = check->detector->look;
    if (miner->book.figures.best_difficulty == payee->best_difficulty)
        return;
    bool is_record = payee->best_difficulty > 0 && // a lower one follows a reset
                     miner->book.figures.best_difficulty > payee->best_difficulty &&
                     miner->book.figures.best_at.ms - payee->best_at.ms >= RECORD_MS;
    struct notify_fact *fact = is_record ? add_fact(&check->facts, &miner->book.payout) : nullptr;
    if (fact != nullptr) {
        fact->value = miner->book.figures.best_difficulty;
        fact->is_guest = miner->book.is_guest;
        fact->since = payee->best_at;
    }
    payee->best_difficulty = miner->book.figures.best_difficulty;
    payee->best_at = miner->book.figures.best_at;
}

struct time_sample {
    struct money_check *check;
    int64_t length_ms;
    bool has_added;
};

// A miner that divides its time counts with its part.
static void see_time(void *context, const struct view_miner *miner)
{
    struct time_sample *sample = context;
    if (miner->book.connections == 0)
        return;
    struct payee_day *payee = payee_of(sample->check->detector, &miner->book.payout);
    struct view_hashrate parts = view_hashrate(sample->check->look->view, &payee->payout, 1);
    payee->solo_ms += (uint64_t)(fmax(parts.solo, 0) * (double)sample->length_ms);
    payee->foreign_ms += (uint64_t)(fmax(1 - parts.here, 0) * (double)sample->length_ms);
    sample->has_added |= parts.solo > 0 || parts.here < 1;
}

static void sample_time(struct money_check *check)
{
    struct detector_money *detector = check->detector;
    const struct now now = check->look->now;
    struct time_sample sample = {check, now.mono.ms - detector->sampled_at.ms, false};
    if (detector->has_sampled && sample.length_ms < SAMPLE_MS)
        return;
    if (detector->has_sampled && sample.length_ms < UNSAVED_MS) // else the machine has slept
        view_each_address(check->look->view, now, see_time, &sample);
    detector->has_sampled = true;
    detector->sampled_at = now.mono;
    detector->unsaved_ms += sample.has_added ? sample.length_ms : 0;
    detector->has_changed |= detector->unsaved_ms >= UNSAVED_MS;
}

static uint32_t whole_minutes_s(uint64_t ms)
{
    return (uint32_t)(ms / 60000 * 60);
}

static void see_day(void *context, const struct view_miner *miner)
{
    struct money_check *check = context;
    struct payee_day *payee = payee_of(check->detector, &miner->book.payout);
    uint64_t workers =
        miner->workers_mining + miner->workers.of[WORKER_SILENT] + miner->workers.of[WORKER_AWAY];
    uint64_t solo_ms = payee->solo_ms, foreign_ms = payee->foreign_ms;
    payee->solo_ms = payee->foreign_ms = payee->fact = 0;
    if (workers == 0 && payee->payments == 0)
        return;
    struct notify_fact *fact = add_fact(&check->facts, &miner->book.payout);
    payee->fact = check->facts.count;
    fact->solo_s = whole_minutes_s(solo_ms);
    fact->foreign_s = whole_minutes_s(foreign_ms);
    fact->is_guest = miner->book.is_guest;
    fact->workers = workers;
    fact->mining = miner->workers_mining;
    fact->value = miner->book.figures.hashrates[RATE_1D];
    fact->foreign_hashrate = miner->book.foreign_hashrate_1d;
    fact->payments = payee->payments;
    fact->is_borrowing = view_is_borrowing(check->look->view, COIN_OWN) ||
                         view_is_borrowing(check->look->view, COIN_AUX);
    fact->sats = payee->sats[COIN_OWN];
    fact->aux_sats = payee->sats[COIN_AUX];
    memcpy(fact->coin, check->detector->coins[COIN_OWN], sizeof(fact->coin));
    memcpy(fact->aux_coin, check->detector->coins[COIN_AUX], sizeof(fact->aux_coin));
    payee->sats[COIN_OWN] = payee->sats[COIN_AUX] = payee->payments = 0;
}

// As in the verdict, a guest that uses an address of the owner is none of his workers.
static void see_worker(void *context, const struct view_worker *worker)
{
    struct money_check *check = context;
    bool is_stopped = worker->book.activity == ACTIVITY_STOPPED;
    size_t number =
        is_stopped || worker->is_slow ? payee_of(check->detector, worker->payout)->fact : 0;
    struct notify_fact *day = number == 0 ? nullptr : &check->facts.items[number - 1];
    if (day == nullptr || day->is_guest != worker->book.is_guest)
        return;
    day->slow += worker->is_slow;
    if (!is_stopped || day->stopped++ >= NAMES_MAX)
        return;
    struct notify_fact *fact = add_fact(&check->facts, worker->payout);
    fact->is_stopped_worker = true;
    fact->is_guest = worker->book.is_guest;
    snprintf(fact->name, sizeof(fact->name), "%s", worker->book.name);
}

static struct notify_verdict verdict_of(const struct view_verdict *verdict)
{
    return (struct notify_verdict){verdict->label, verdict->title.text,
                                   strcmp(verdict->severity, "ok") == 0, verdict->is_alert};
}

static void send_summary(struct money_check *check)
{
    const struct view *view = check->look->view;
    struct view_verdict verdict, shown;
    view_verdict(view, true, &verdict);
    view_verdict(view, false, &shown);
    view_each_miner(view, check->look->now, see_day, check);
    for (size_t i = 0; i < check->facts.count; i++)
        check->facts.items[i].has_alert = shown.is_alert;
    const struct view_step step = {&(struct worker_place){}, VIEW_WORKERS_AT_ONCE, check->look->now,
                                   false};
    while (view_next_workers(view, &step, see_worker, check) == step.most) {
    }
    notify_of(check, &check->facts,
              (struct notify_event){.kind = "summary",
                                    .verdict = verdict_of(&verdict),
                                    .public_verdict = verdict_of(&shown),
                                    .wait_s = view_expected_wait(view, nullptr)});
}

static void look_for_summary(struct money_check *check, int64_t zone_s)
{
    struct detector_money *detector = check->detector;
    int64_t day = (wall_seconds(check->look->now.wall) + zone_s - SUMMARY_HOUR * 3600) / DAY_S;
    // A clock that was set back over the hour of the summary must not repeat it.
    if (!book_clock_is_confirmed(check->look->clock) || day == detector->summary_day ||
        day + 1 == detector->summary_day)
        return;
    bool is_news = detector->summary_day != 0 && day > detector->summary_day;
    detector->summary_day = day;
    detector->has_changed = true;
    if (is_news)
        send_summary(check);
}

static void look_at_coin(struct money_check *check, enum coin coin)
{
    check->coin = coin;
    follow_finds(check, coin);
    look_for_losses(check, coin);
    look_for_unconfirmed(check, coin);
    look_for_blocks(check, coin);
    if (check->detector->progress[coin].has_begun)
        look_for_payments(check, coin);
    else
        begin(check, coin);
}

void detector_money_look(struct detector_money *detector, const struct look *look, int64_t zone_s)
{
    struct money_check check = {.detector = detector, .look = look};
    detector->look++;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        look_at_coin(&check, coin);
    view_each_address(look->view, look->now, see_best, &check);
    double difficulty = view_network_difficulty(look->view);
    for (size_t i = 0; i < check.facts.count; i++)
        check.facts.items[i].usual = difficulty;
    notify(&check, &check.facts, "best_share");
    sample_time(&check);
    look_for_summary(&check, zone_s);
    // Remove addresses that the node has forgotten: strangers can invent any number. The sums of
    // an earlier pool's miner wait for its return.
    size_t cursor = 0;
    const struct payee_day *payee;
    while ((payee = map_next(detector->payees, &cursor)) != nullptr) {
        if (payee->look != detector->look &&
            (payee->payments == 0 || !view_mines_here(look->view, &payee->payout)))
            free(map_remove(detector->payees, &payee->key));
    }
}

void detector_money_flush(struct detector_money *detector, const struct look *look)
{
    struct money_check check = {.detector = detector, .look = look};
    detector->has_changed |= detector->unsaved_ms > 0;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct coin_progress *progress = &detector->progress[coin];
        progress->blocks_from = progress->payments_from = look->now.mono;
        progress->unconfirmed_from = progress->losses_from = look->now.mono;
        look_at_coin(&check, coin);
    }
}

// The next store numbers the finds differently.
void detector_money_change_pool(struct detector_money *detector)
{
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        detector->progress[coin].open.has_begun = false;
}

struct paid_marks *detector_money_finds(struct detector_money *detector, enum coin coin)
{
    return &detector->progress[coin].found;
}

struct paid_marks *detector_money_marks(struct detector_money *detector, enum coin coin)
{
    return &detector->progress[coin].paid;
}

bool detector_money_has_changed(struct detector_money *detector)
{
    bool has_changed = detector->has_changed;
    detector->has_changed = false;
    return has_changed;
}

// Earlier releases store only this height, and no marks. If it is above the marks, such a release
// ran last, and all blocks up to the height count as reported.
static void paid_height_field(struct codec *codec, struct coin_progress *progress)
{
    int64_t top = paid_marks_top(&progress->paid), height = top;
    codec_i64(codec, "paid_height", &height);
    if (progress->has_begun && (!progress->paid.has_begun || height > top))
        paid_marks_begin(&progress->paid, height);
}

static void progress_fields(struct codec *codec, struct detector_money *detector)
{
    for (int i = 0; i < COINS_COUNT; i++) {
        struct coin_progress *progress = &detector->progress[i];
        codec_bool(codec, "has_begun", &progress->has_begun);
        paid_height_field(codec, progress);
        codec_u64(codec, "block_number", &progress->block_number);
        codec_text16(codec, "coin", detector->coins[i], sizeof(detector->coins[i]));
    }
    codec_i64(codec, "summary_day", &detector->summary_day);
}

// False at the end of the list, which is an empty script.
static bool payee_fields(struct codec *codec, struct payee_day *payee)
{
    codec_script_or_none(codec, "payout", &payee->payout);
    if (payee->payout.size == 0)
        return false;
    codec_u64(codec, "sats", &payee->sats[COIN_OWN]);
    codec_u64(codec, "aux_sats", &payee->sats[COIN_AUX]);
    codec_u64(codec, "payments", &payee->payments);
    return codec_is_ok(codec);
}

void detector_money_save(struct detector_money *detector, struct codec *codec)
{
    size_t cursor = 0;
    struct payee_day *payee;
    progress_fields(codec, detector);
    while ((payee = map_next(detector->payees, &cursor)) != nullptr) {
        if (payee->payments > 0)
            payee_fields(codec, payee);
    }
    payee_fields(codec, &(struct payee_day){.payments = 0});
}

void detector_money_load(struct detector_money *detector, struct codec *codec)
{
    struct payee_day saved = {.payments = 0};
    progress_fields(codec, detector);
    while (payee_fields(codec, &saved)) {
        struct payee_day *payee = payee_of(detector, &saved.payout);
        saved.key = payee->key;
        *payee = saved;
    }
}

void detector_money_open_fields(struct codec *codec, struct detector_money *detector)
{
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        open_news_fields(codec, &detector->progress[coin].open);
}

// False at the end of the list, which is an empty script.
static bool time_fields(struct codec *codec, struct payee_day *payee)
{
    codec_script_or_none(codec, "payout", &payee->payout);
    if (payee->payout.size == 0)
        return false;
    codec_u64(codec, "solo_ms", &payee->solo_ms);
    codec_u64(codec, "foreign_ms", &payee->foreign_ms);
    return codec_is_ok(codec);
}

void detector_money_save_times(struct detector_money *detector, struct codec *codec)
{
    size_t cursor = 0;
    for (struct payee_day *payee; (payee = map_next(detector->payees, &cursor)) != nullptr;) {
        if (payee->solo_ms + payee->foreign_ms > 0)
            time_fields(codec, payee);
    }
    time_fields(codec, &(struct payee_day){});
    detector->unsaved_ms = 0;
}

void detector_money_load_times(struct detector_money *detector, struct codec *codec)
{
    for (struct payee_day saved = {}; time_fields(codec, &saved);) {
        struct payee_day *payee = payee_of(detector, &saved.payout);
        payee->solo_ms = saved.solo_ms;
        payee->foreign_ms = saved.foreign_ms;
    }
}
