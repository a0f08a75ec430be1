// The table is at the end. Texts are short, for the screen of a phone: the title says what
// happened, the text since when and what to do.
#include "node/notify/messages/kinds.h"
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/notify/messages/draft.h"
#include "node/base/memory.h"
#include "node/base/private.h"
#include "node/coin/chain_names.h"
#include "node/view/problems/kinds.h"
#include "stratum/shares/advice.h"

// A worker whose power costs more than it earns is profitable again from this margin on.
#define PROFIT_FACTOR 1.1
// A slow worker's averages have settled once its hashrate reaches this fraction of them.
#define SETTLED_PART 0.97f

static const char *plural(size_t count)
{
    return count == 1 ? "" : "s";
}

static void duration_since(const struct draft *draft, struct wall_time since,
                           char out[UNITS_TEXT_SIZE])
{
    units_duration((draft->event->at.ms - since.ms) / 1000, out);
}

// Of an interruption that is over.
static void duration_of(const struct notify_fact *fact, char out[UNITS_TEXT_SIZE])
{
    units_duration((fact->until.ms - fact->since.ms) / 1000, out);
}

static void examine_presence(const struct examined_worker *worker, struct worker_trouble *trouble)
{
    trouble->is_present = worker->is_away && !worker->figures->is_sent_away;
    trouble->is_over = worker->has_returned;
    trouble->since = worker->stopped_at;
}

static void examine_return(const struct examined_worker *worker, struct worker_trouble *trouble)
{
    examine_presence(worker, trouble);
    trouble->is_present = worker->is_away && worker->figures->is_sent_away;
    trouble->is_sent_away = true;
}

static void write_sent_away(const struct draft *draft)
{
    char duration[UNITS_TEXT_SIZE];
    bool is_one = draft->count == 1;
    duration_since(draft, draft->message->since, duration);
    draft_head(draft, "has not returned to this node", "have not returned to this node");
    draft_text(draft,
               "The node disconnected %s %s ago. %s at another node or a backup pool. If not, "
               "check %s power and network.",
               is_one ? "it" : "them", duration, is_one ? "It may mine" : "They may mine",
               is_one ? "its" : "their");
}

static void write_away(const struct draft *draft)
{
    const char *cause = draft->facts[0]->cause;
    for (size_t i = 1; i < draft->count; i++) // one banned worker does not explain the others
        cause = draft->facts[i]->cause == nullptr ? nullptr : cause;
    if (draft->facts[0]->is_sent_away && cause == nullptr) {
        write_sent_away(draft);
        return;
    }
    char duration[UNITS_TEXT_SIZE];
    bool is_one = draft->count == 1;
    duration_since(draft, draft->message->since, duration);
    draft_head(draft, "has stopped mining", "have stopped mining");
    if (cause != nullptr)
        draft_text(draft, "No work for %s. %s", duration, cause);
    else if (draft->facts[0]->is_after_outage)
        draft_text(draft,
                   "No work for %s, and this node was interrupted in that time. Check power and "
                   "network, and whether %s still on %s backup pool.",
                   duration, is_one ? "it is" : "they are", is_one ? "its" : "their");
    else if (is_one)
        draft_text(draft, "No work for %s. Check its power and network.", duration);
    else
        draft_text(draft,
                   "No work for %s. Check what they share: power, a switch or the internet "
                   "connection.",
                   duration);
}

static void write_back(const struct draft *draft)
{
    char duration[UNITS_TEXT_SIZE];
    duration_of(draft->facts[0], duration);
    draft_head(draft, "is mining again", "are mining again");
    draft_text(draft, "The interruption lasted %s%s.", draft->count == 1 ? "" : "about ", duration);
}

static void examine_hashrate(const struct examined_worker *worker, struct worker_trouble *trouble)
{
    const struct worker_pace *pace = worker->figures->book.pace;
    bool is_mining = worker->figures->is_mining;
    trouble->is_present = is_mining && pace->is_low;
    trouble->is_over = is_mining && pace->is_checked && !pace->is_low;
    trouble->value = pace->hashrate;
    if (!trouble->is_reported)
        trouble->usual = pace->usual;
    // A lower hashrate becomes the usual one after a day: that is no recovery.
    trouble->ends_silently = trouble->value <= trouble->usual * 2 / 3;
}

// The trouble stays open until all averages have followed the lower hashrate. A restart before that
// would find it again.
static void examine_trend(const struct examined_worker *worker, struct worker_trouble *trouble)
{
    const struct worker_pace *pace = worker->figures->book.pace;
    const struct worker_trend *trend = &pace->trend;
    bool is_judged = worker->figures->is_mining && !pace->is_low;
    if (!trouble->is_reported)
        trouble->usual = trend->usual;
    bool has_recovered = trend->hashrate >= WORKER_RECOVERED_PART * (float)trouble->usual;
    bool is_usual = trend->hashrate >= SETTLED_PART * fmaxf(trend->usual, pace->usual);
    trouble->is_present = is_judged && trend->is_slow;
    trouble->is_over =
        is_judged && !trend->is_slow && worker_trend_is_known(trend) && (has_recovered || is_usual);
    trouble->ends_silently = !has_recovered;
    trouble->value = trend->hashrate;
}

static void part_of_usual(const struct notify_fact *fact, char out[UNITS_TEXT_SIZE])
{
    snprintf(out, UNITS_TEXT_SIZE, "%.0f %%", 100 * fact->value / fact->usual);
}

static void write_below(const struct draft *draft, const char *limit)
{
    char name[DRAFT_NAME_SIZE], rate[UNITS_TEXT_SIZE], usual[UNITS_TEXT_SIZE];
    const struct notify_fact *first = draft->facts[0];
    draft_worker_name(draft, first, name);
    units_hashrate(first->value, rate);
    units_hashrate(first->usual, usual);
    if (draft->count == 1) {
        draft_title(draft, "%s mines at %.0f %% of its usual hashrate", name,
                    100 * first->value / first->usual);
        draft_text(draft, "%s instead of %s. ", rate, usual);
    } else {
        draft_title(draft, "%zu workers mine below %s of their usual hashrate", draft->total,
                    limit);
        draft_names(draft, part_of_usual);
    }
    draft_text(draft, "Check temperature, fans and hashboards.");
}

static void write_low(const struct draft *draft)
{
    write_below(draft, "half");
}

static void write_slow(const struct draft *draft)
{
    write_below(draft, "80 %");
}

static void write_usual(const struct draft *draft)
{
    char rate[UNITS_TEXT_SIZE];
    double hashrate = 0;
    for (size_t i = 0; i < draft->count; i++)
        hashrate += draft->facts[i]->value;
    units_hashrate(hashrate, rate);
    draft_head(draft, "is back at its usual hashrate", "are back at their usual hashrate");
    draft_text(draft, "%s at %s.", draft->count == 1 ? "It mines" : "Together they mine", rate);
}

static void examine_rejects(const struct examined_worker *worker, struct worker_trouble *trouble)
{
    const struct worker_pace *pace = worker->figures->book.pace;
    bool is_mining = worker->figures->is_mining;
    trouble->is_present = is_mining && pace->has_rejects;
    trouble->is_over = is_mining && !pace->has_rejects;
    trouble->value = pace->rejected_part;
    trouble->advice = advice_for_reason(pace->reason);
}

static void part_rejected(const struct notify_fact *fact, char out[UNITS_TEXT_SIZE])
{
    snprintf(out, UNITS_TEXT_SIZE, "%.0f %%", 100 * fact->value);
}

static void write_rejects(const struct draft *draft)
{
    char name[DRAFT_NAME_SIZE];
    draft_worker_name(draft, draft->facts[0], name);
    if (draft->count == 1) {
        draft_title(draft, "%s: %.0f %% of its shares are rejected", name,
                    100 * draft->facts[0]->value);
    } else {
        draft_title(draft, "Many rejected shares from %zu workers", draft->total);
        draft_names(draft, part_rejected);
    }
    const char *advice = draft->facts[0]->advice;
    for (size_t i = 1; i < draft->count; i++)
        advice = draft->facts[i]->advice == advice ? advice : nullptr;
    draft_text(draft, "Up to 2 %% is normal. %s",
               advice != nullptr ? advice : "The page of each worker has its reasons.");
}

// A machine that was paused for its cost reports nothing, so its last known energy use decides when
// the trouble ends.
static void examine_margin(const struct examined_worker *worker, struct worker_trouble *trouble)
{
    const struct margin *margin = &worker->margin;
    trouble->is_present = worker->is_measured && margin->income < margin->cost;
    trouble->is_over = margin->income > PROFIT_FACTOR * margin->cost;
    trouble->value = margin->income;
    trouble->usual = margin->cost;
}

// Two decimals, and more for the cents of a small device.
static int decimals_of(double amount)
{
    return amount < 0.1 ? 4 : 2;
}

static void write_margin(const struct draft *draft)
{
    char wait[UNITS_TEXT_SIZE];
    double income = 0, cost = 0, interval_s = 0;
    for (size_t i = 0; i < draft->count; i++) {
        income += draft->facts[i]->value;
        cost += draft->facts[i]->usual;
        interval_s = fmax(interval_s, draft->facts[i]->interval_s);
    }
    draft_text(draft,
               "Power costs %.*f a day, the average income is %.*f, by the configured prices.",
               decimals_of(cost), cost, decimals_of(cost), income);
    units_average(interval_s, wait);
    if (interval_s > 0)
        draft_text(draft, " A payment comes once in %s on average.", wait);
}

static void write_unprofitable(const struct draft *draft)
{
    draft_head(draft, "costs more than it earns", "cost more than they earn");
    write_margin(draft);
    draft_text(draft, " The node switches nothing off.");
}

static void write_profitable(const struct draft *draft)
{
    draft_head(draft, "is profitable again", "are profitable again");
    write_margin(draft);
}

// Size of the first sentence without its full stop; a point inside a number ends none.
static size_t first_sentence(const char *text)
{
    const char *end = strstr(text, ". ");
    size_t size = end == nullptr ? strlen(text) : (size_t)(end - text);
    return size > 0 && text[size - 1] == '.' ? size - 1 : size;
}

static void write_problem(const struct draft *draft)
{
    const struct notify_event *event = draft->event;
    size_t size = first_sentence(event->text);
    const struct error rest =
        private_part(event->text, size + strspn(event->text + size, ". "), strlen(event->text));
    const char *more = rest.text;
    snprintf(draft->message->code, sizeof(draft->message->code), "%s", event->code);
    draft_title(draft, "%s", private_part(event->text, 0, size).text);
    draft_text(draft, "%s%s%s", more, more[0] == '\0' ? "" : " ", event->advice);
    if (draft->message->text[0] == '\0')
        draft_text(draft, "The dashboard has the details.");
    size_t public_size = strlen(draft->message->text);
    if (event->payee != nullptr)
        draft_text(draft, " %s", event->payee);
    draft->message->private_size = strlen(draft->message->text) - public_size;
}

// A phone may show only the title, so it states what is true now and does not repeat the problem.
static const char *good_news_of(enum problem_kind kind)
{
    return kind < PROBLEM_KINDS_COUNT ? view_problem_row(kind)->solved : "The problem is over";
}

static void write_solved(const struct draft *draft)
{
    char duration[UNITS_TEXT_SIZE];
    const struct notify_event *event = draft->event;
    enum coin coin;
    // After a restart only the stored code tells the kind of a problem.
    enum problem_kind kind = view_problem_of_code(event->code, &coin);
    bool is_aux = coin == COIN_AUX && draft->pool->aux_chain != nullptr;
    const struct error problem = private_part(event->text, 0, first_sentence(event->text));
    duration_of(&event->facts[0], duration);
    snprintf(draft->message->code, sizeof(draft->message->code), "%s", event->code);
    draft_title(draft, "Solved%s%s: %s", is_aux ? " for " : "",
                is_aux ? chain_title(&draft->pool->aux_chain->params) : "", good_news_of(kind));
    // This problem ends by its age, which must not read as if the block had been accepted.
    if (kind == PROBLEM_BLOCK_REJECTED)
        draft_text(draft, "The node no longer shows \"%s\". A rejected block pays nothing.",
                   problem.text);
    else if (kind == PROBLEM_BLOCK_LOST)
        draft_text(
            draft,
            "The node no longer shows \"%s\". The Blocks page lists the blocks that remain lost.",
            problem.text);
    else if (kind == PROBLEM_UPDATE_REMINDER)
        draft_text(draft, "It ends on the day of the coin's upgrade even without an update. If you "
                          "have not checked for a newer shoal, do so now.");
    else
        draft_text(draft, "The problem \"%s\" lasted %s.", problem.text, duration);
}

// Without zeros at the end: "0.063".
static void write_coins(uint64_t sats, const char *coin, char out[UNITS_TEXT_SIZE + 12])
{
    char text[UNITS_TEXT_SIZE];
    units_coins(sats, text);
    size_t size = strlen(text);
    while (size > 0 && text[size - 1] == '0')
        size--;
    if (size > 0 && text[size - 1] == '.')
        size--;
    snprintf(out, UNITS_TEXT_SIZE + 12, "%.*s %s", (int)size, text, coin);
}

static void write_solo_reason(const struct draft *draft)
{
    for (size_t i = 0; i < draft->count; i++) {
        const struct notify_fact *fact = draft->facts[i];
        if (fact->solo_text != nullptr) {
            draft_text(draft, " Block %" PRId64 " is a solo block, because %s.", fact->height,
                       fact->solo_text);
            return;
        }
    }
}

static void write_block(const struct draft *draft)
{
    char name[DRAFT_NAME_SIZE], amount[UNITS_TEXT_SIZE + 12];
    const struct notify_fact *last = draft->facts[draft->count - 1];
    draft_worker_name(draft, last, name);
    write_coins(draft_sats(draft), last->coin, amount);
    if (draft->count == 1 && last->is_solo) {
        bool is_for_owner = draft->message->address[0] != '\0';
        draft_title(draft, "Block found");
        draft_text(draft,
                   "%s found block %" PRId64
                   ". Its %s %s alone. They count once other blocks follow.",
                   name, last->height, amount, is_for_owner ? "are yours" : "go to this miner");
    } else if (draft->count == 1) {
        draft_title(draft, "Block found");
        draft_text(draft,
                   "%s found block %" PRId64 ", worth %s. It counts once other blocks follow.",
                   name, last->height, amount);
    } else {
        draft_title(draft, "%zu blocks found (%s)", draft->count, last->coin);
        draft_text(draft, "Together they are worth %s. They count once other blocks follow.",
                   amount);
    }
    write_solo_reason(draft);
}

// Only the operator can add a daemon, so the owner of an address gets no such advice.
static void write_unconfirmed(const struct draft *draft)
{
    draft_text(draft, "The node has no synced full node to confirm this.");
    if (draft->message->address[0] == '\0')
        draft_text(draft, " Add one, or let it finish its sync.");
}

static void write_unconfirmed_block(const struct draft *draft)
{
    char name[DRAFT_NAME_SIZE], amount[UNITS_TEXT_SIZE + 12];
    const struct notify_fact *last = draft->facts[draft->count - 1];
    draft_worker_name(draft, last, name);
    write_coins(draft_sats(draft), last->coin, amount);
    if (draft->count == 1) {
        draft_title(draft, "Block found, unconfirmed");
        draft_text(draft, "%s found block %" PRId64 ", worth %s. ", name, last->height, amount);
    } else {
        draft_title(draft, "%zu blocks found (%s), unconfirmed", draft->count, last->coin);
        draft_text(draft, "Together they are worth %s. ", amount);
    }
    write_unconfirmed(draft);
    write_solo_reason(draft);
}

static void write_lost_block(const struct draft *draft)
{
    char name[DRAFT_NAME_SIZE], amount[UNITS_TEXT_SIZE + 12];
    const struct notify_fact *last = draft->facts[draft->count - 1];
    draft_inner_name(draft, last, name);
    write_coins(draft_sats(draft), last->coin, amount);
    if (draft->count == 1) {
        draft_title(draft, "Block lost");
        draft_text(draft, "Block %" PRId64 " of %s, worth %s, pays nothing.", last->height, name,
                   amount);
    } else {
        draft_title(draft, "%zu blocks lost (%s)", draft->count, last->coin);
        draft_text(draft, "They were worth %s, and pay nothing. The last is block %" PRId64 ".",
                   amount, last->height);
    }
    if (last->loss != nullptr)
        draft_text(draft, " %s", last->loss);
}

static const struct script *paid_script(const struct notify_fact *fact)
{
    return fact->aux_script.size > 0 ? &fact->aux_script : &fact->payout;
}

static int compare_scripts(const void *a, const void *b)
{
    return script_compare(*(const struct script *const *)a, *(const struct script *const *)b);
}

static size_t count_payees(const struct draft *draft)
{
    const struct script **paid = memory_new(draft->count, sizeof(const struct script *));
    size_t payees = 0;
    for (size_t i = 0; i < draft->count; i++)
        paid[i] = paid_script(draft->facts[i]);
    qsort(paid, draft->count, sizeof(const struct script *), compare_scripts);
    for (size_t i = 0; i < draft->count; i++)
        payees += i == 0 || !script_equal(paid[i - 1], paid[i]) ? 1 : 0;
    free(paid);
    return payees;
}

static void write_paid(const struct draft *draft, const char *title)
{
    char amount[UNITS_TEXT_SIZE + 12], address[32];
    const struct notify_fact *last = draft->facts[draft->count - 1];
    size_t payees = count_payees(draft);
    draft_paid_address(draft, last, address);
    write_coins(draft_sats(draft), last->coin, amount);
    draft_title(draft, "%s: %s", title, amount);
    if (payees == 1)
        draft_text(draft, "To %s, ", address);
    else
        draft_text(draft, "To %zu addresses, ", payees);
    if (draft->facts[0]->height == last->height)
        draft_text(draft, "from block %" PRId64 ". ", last->height);
    else
        draft_text(draft, "from blocks %" PRId64 " to %" PRId64 ". ", draft->facts[0]->height,
                   last->height);
}

static void write_payment(const struct draft *draft)
{
    write_paid(draft, "Payment received");
    draft_text(draft, "It can be spent once the block is mature.");
}

static void write_restored_payments(const struct draft *draft)
{
    write_paid(draft, "Earlier payments");
    draft_text(draft, "The node was restored or repaired, and may have reported them before.");
}

static void write_unconfirmed_payment(const struct draft *draft)
{
    write_paid(draft, "Unconfirmed payment");
    write_unconfirmed(draft);
}

static void write_lost_payment(const struct draft *draft)
{
    write_paid(draft, "Payment lost");
    draft_text(draft, "It was reported earlier, but its block is not in the chain.");
}

static void write_best_share(const struct draft *draft)
{
    char best[UNITS_TEXT_SIZE], block[UNITS_TEXT_SIZE], address[32], duration[UNITS_TEXT_SIZE];
    const struct notify_fact *first = draft->facts[0];
    for (size_t i = 1; i < draft->count; i++)
        first = draft->facts[i]->value > first->value ? draft->facts[i] : first;
    units_count(first->value, best);
    units_count(first->usual, block);
    draft_short_address(draft, &first->payout, address);
    duration_since(draft, first->since, duration);
    draft_title(draft, "New best share: %s", best);
    draft_text(draft, "The last record of %s stood for %s.", address, duration);
    if (first->usual > first->value && draft->pool->aux_chain != nullptr)
        draft_text(draft, " A %s block needs %s.", chain_title(draft->pool->chain), block);
    else if (first->usual > first->value)
        draft_text(draft, " A block needs %s.", block);
}

static void write_day(const struct draft *draft)
{
    char rate[UNITS_TEXT_SIZE];
    uint64_t payments = 0;
    double hashrate = 0, foreign = 0;
    for (size_t i = 0; i < draft->count; i++) {
        const struct notify_fact *fact = draft->facts[i];
        payments += fact->payments;
        hashrate += fact->value;
        foreign += fact->foreign_hashrate;
    }
    units_hashrate(hashrate, rate);
    draft_text(draft, "Last 24 hours: %s, ", rate);
    if (foreign > hashrate / 100) {
        units_hashrate(hashrate > foreign ? hashrate - foreign : 0, rate);
        draft_text(draft, "of which %s worked here, ", rate);
    }
    if (payments == 0) {
        draft_text(draft, "no %spayment.", draft->facts[0]->is_borrowing ? "confirmed " : "");
        return;
    }
    // "0.063 BTC", or both coins of a merged pool.
    uint64_t aux_sats = 0, sats = draft_sats(draft);
    const struct notify_fact *first = draft->facts[0];
    char amount[UNITS_TEXT_SIZE + 12];
    for (size_t i = 0; i < draft->count; i++)
        aux_sats += draft->facts[i]->aux_sats;
    write_coins(sats, first->coin, amount);
    if (sats > 0)
        draft_text(draft, "%s%s", amount, aux_sats > 0 ? " and " : "");
    write_coins(aux_sats, first->aux_coin, amount);
    if (aux_sats > 0)
        draft_text(draft, "%s", amount);
    draft_text(draft, " in %" PRIu64 " payment%s.", payments, plural((size_t)payments));
}

// An address is judged by its own workers. An alert of the node only withholds "All is well".
static void write_verdict(const struct draft *draft, const struct notify_fact *sum)
{
    const struct notify_verdict *verdict = &draft->event->verdict;
    bool is_of_node = draft->message->address[0] == '\0';
    bool has_trouble = sum->stopped + sum->slow > 0;
    bool is_well =
        is_of_node ? verdict->is_well : !has_trouble && sum->mining > 0 && !sum->has_alert;
    const char *label = is_well       ? "All is well"
                        : is_of_node  ? verdict->label
                        : has_trouble ? "Warning"
                                      : nullptr;
    draft_title(draft, "%s%s%" PRIu64 " of %" PRIu64 " worker%s mining",
                label != nullptr ? label : "", label != nullptr ? ": " : "", sum->mining,
                sum->workers, plural((size_t)sum->workers));
    if (is_of_node && label != nullptr && !is_well && (verdict->is_alert || !has_trouble))
        draft_text(draft, "%s. ", verdict->title);
    if (sum->slow > 0)
        draft_text(draft, "%" PRIu32 " worker%s slower than usual. ", sum->slow,
                   sum->slow == 1 ? " is" : "s are");
}

// Of several addresses, it is the longest time.
static void write_time_away(const struct draft *draft, const char *where, uint32_t seconds)
{
    char duration[UNITS_TEXT_SIZE];
    units_duration(seconds, duration);
    if (seconds > 0)
        draft_text(draft, " Time %s: %s%s.", where, draft->count > 1 ? "up to " : "", duration);
}

// Moves the facts that name stopped workers into their own draft, and keeps their order.
static struct draft take_stopped(struct draft *draft)
{
    struct draft stopped = *draft;
    size_t kept = 0;
    stopped.facts = memory_new(draft->count, sizeof(*draft->facts));
    stopped.count = 0;
    for (size_t i = 0; i < draft->count; i++) {
        if (draft->facts[i]->is_stopped_worker)
            stopped.facts[stopped.count++] = draft->facts[i];
        else
            draft->facts[kept++] = draft->facts[i];
    }
    draft->count = kept;
    return stopped;
}

static struct notify_fact sum_up_day(const struct draft *draft)
{
    struct notify_fact sum = {.has_alert = draft->facts[0]->has_alert};
    for (size_t i = 0; i < draft->count; i++) {
        const struct notify_fact *fact = draft->facts[i];
        sum.workers += fact->workers;
        sum.mining += fact->mining;
        sum.stopped += fact->stopped;
        sum.slow += fact->slow;
        sum.solo_s = fact->solo_s > sum.solo_s ? fact->solo_s : sum.solo_s;
        sum.foreign_s = fact->foreign_s > sum.foreign_s ? fact->foreign_s : sum.foreign_s;
    }
    return sum;
}

static void write_summary(const struct draft *whole)
{
    char wait[UNITS_TEXT_SIZE];
    struct draft days = *whole, stopped = take_stopped(&days);
    const struct draft *draft = &days;
    const struct notify_fact sum = sum_up_day(draft);
    write_verdict(draft, &sum);
    stopped.total = sum.stopped;
    if (stopped.count > 0) {
        draft_text(draft, "Stopped: ");
        draft_names(&stopped, nullptr);
    }
    free(stopped.facts);
    write_day(draft);
    write_time_away(draft, "spent solo", sum.solo_s);
    write_time_away(draft, "at a fall-back pool", sum.foreign_s);
    units_average(draft->event->wait_s, wait);
    if (draft->event->wait_s >= 1)
        draft_text(draft, " Average wait for the next payment: %s.", wait);
    if (draft->facts[0]->is_borrowing && draft->message->address[0] == '\0')
        draft_text(draft, " The node still borrows templates. With a synced full node, it chooses "
                          "the transactions of its blocks and confirms payments.");
}

static void write_fork_loss(const struct draft *draft)
{
    const struct notify_fact *fact = draft->facts[0];
    char span[UNITS_TEXT_SIZE];
    units_average((double)(draft->event->at.ms - fact->since.ms) / 1000, span);
    if (isnan(fact->value))
        draft_text(draft, " Work that only the old chain credits will not be paid.");
    else if (fact->value > 0)
        draft_text(draft,
                   " About %.0f %% of your miners' work of the last %s has lost its credit, so "
                   "coming blocks will not pay for it.",
                   fmax(1, 100 * fact->value), span);
    else if (fact->aux_part == 0)
        draft_text(draft, " The node has found no loss in your miners' work of the last %s.", span);
    if (fact->aux_part > 0)
        draft_text(draft,
                   " About %.0f %% of their work of the last %s has lost only its credit for "
                   "merged mining.",
                   fmax(1, 100 * fact->aux_part), span);
    draft_text(draft,
               " Past payments stay. Either two groups of nodes have mined apart, as after "
               "an outage or a change of the secret, or a large miner has built its own chain.");
}

static void write_chain_replaced(const struct draft *draft)
{
    draft_title(draft, "Share-chain replaced");
    draft_text(draft, "The node has replaced its chain by that of its peers, which has more work.");
    write_fork_loss(draft);
}

static void write_deep_fork(const struct draft *draft)
{
    draft_title(draft, "Deep fork of the share-chain");
    draft_text(draft,
               "The node has left %" PRIu64
               " links (batches of shares) for a branch with more work.",
               draft->facts[0]->links_left);
    write_fork_loss(draft);
}

static void write_test(const struct draft *draft)
{
    draft_title(draft, "Test message");
    draft_text(draft, "Notifications of this node arrive here.");
}

static const struct notify_kind kinds[] = {
    {"worker_away", NOTIFY_BAD, NOTIFY_OF_WORKERS, .write = write_away, .examine = examine_presence,
     .end = "worker_back", .is_absence = true},
    {"worker_sent_away", NOTIFY_INFO, NOTIFY_OF_WORKERS, .write = write_sent_away,
     .examine = examine_return, .end = "worker_back", .if_alone = "worker_away",
     .is_absence = true},
    {"worker_back", NOTIFY_GOOD, NOTIFY_OF_WORKERS, .write = write_back},
    {"worker_low", NOTIFY_BAD, NOTIFY_OF_WORKERS, .write = write_low, .examine = examine_hashrate,
     .end = "worker_usual", .ends_when_away = true},
    {"worker_slow", NOTIFY_BAD, NOTIFY_OF_WORKERS, .write = write_slow, .examine = examine_trend,
     .end = "worker_usual"},
    {"worker_usual", NOTIFY_GOOD, NOTIFY_OF_WORKERS, .write = write_usual},
    {"worker_rejects", NOTIFY_BAD, NOTIFY_OF_WORKERS, .write = write_rejects,
     .examine = examine_rejects, .ends_when_away = true},
    {"worker_unprofitable", NOTIFY_BAD, NOTIFY_OF_WORKERS, .write = write_unprofitable,
     .is_about_power = true, .examine = examine_margin, .end = "worker_profitable",
     .outlasts_worker = true},
    {"worker_profitable", NOTIFY_GOOD, NOTIFY_OF_WORKERS, .write = write_profitable,
     .is_about_power = true},
    {"problem", NOTIFY_BAD, NOTIFY_OF_NODE, .write = write_problem},
    {"solved", NOTIFY_GOOD, NOTIFY_OF_NODE, .write = write_solved},
    {"chain_replaced", NOTIFY_BAD, NOTIFY_OF_NODE, .write = write_chain_replaced},
    {"deep_fork", NOTIFY_BAD, NOTIFY_OF_NODE, .write = write_deep_fork},
    {"block", NOTIFY_GOOD, NOTIFY_OF_COINS, .write = write_block},
    {"payment", NOTIFY_GOOD, NOTIFY_OF_COINS, .write = write_payment, .awaits_disk = true},
    {"restored_payments", NOTIFY_GOOD, NOTIFY_OF_COINS, .write = write_restored_payments,
     .awaits_disk = true},
    {"unconfirmed_block", NOTIFY_GOOD, NOTIFY_OF_COINS, .write = write_unconfirmed_block},
    {"unconfirmed_payment", NOTIFY_GOOD, NOTIFY_OF_COINS, .write = write_unconfirmed_payment},
    // A lost race is no trouble. A fault has a message of the kind "problem", too.
    {"lost_block", NOTIFY_INFO, NOTIFY_OF_COINS, .write = write_lost_block},
    {"lost_payment", NOTIFY_INFO, NOTIFY_OF_COINS, .write = write_lost_payment,
     .awaits_disk = true},
    {"best_share", NOTIFY_INFO, NOTIFY_OF_NODE, .write = write_best_share},
    {"summary", NOTIFY_INFO, NOTIFY_OF_NODE, .write = write_summary},
    {"test", NOTIFY_INFO, NOTIFY_OF_NODE, .write = write_test},
};

const char *notify_level_text(enum notify_level level)
{
    static const char *const texts[] = {
        [NOTIFY_BAD] = "problem", [NOTIFY_GOOD] = "good", [NOTIFY_INFO] = "info"};
    return texts[level];
}

const struct notify_kind *notify_kind_row(size_t i)
{
    return i < sizeof(kinds) / sizeof(kinds[0]) ? &kinds[i] : nullptr;
}

const struct notify_kind *notify_kind_find(const char *name)
{
    const struct notify_kind *kind;
    for (size_t i = 0; (kind = notify_kind_row(i)) != nullptr; i++) {
        if (strcmp(kind->name, name) == 0)
            return kind;
    }
    return nullptr;
}
