#include "node/api/notify/message.h"
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/plain_text.h"
#include "node/base/text/units.h"

#define NAMES_SHOWN   10
#define ADDRESS_SHOWN 6 // characters at each end of a shortened address

// The facts of one audience, and where the texts go.
struct draft {
    const struct notify_event *event;
    const struct notify_source *source;
    const struct notify_fact **facts; // sorted by name
    size_t count;
    struct notify_message *message;
};

__attribute__((format(printf, 2, 3))) static void set_title(const struct draft *draft,
                                                            const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(draft->message->title, MESSAGE_TITLE_SIZE, format, arguments);
    va_end(arguments);
}

__attribute__((format(printf, 2, 3))) static void add_text(const struct draft *draft,
                                                           const char *format, ...)
{
    va_list arguments;
    char *text = draft->message->text;
    size_t size = strlen(text);
    va_start(arguments, format);
    vsnprintf(text + size, MESSAGE_TEXT_SIZE - size, format, arguments);
    va_end(arguments);
}

// Copies a name without characters that would change how the rest is displayed.
static void clean_name(const char *name, char out[NOTIFY_NAME_SIZE])
{
    size_t size = 0, left = strnlen(name, NOTIFY_NAME_SIZE - 1);
    while (left > 0) {
        uint32_t code = 0;
        size_t step = utf8_read(name, left, &code);
        if (step > 0 && !utf8_is_hidden(code)) {
            memcpy(out + size, name, step);
            size += step;
        }
        name += step > 0 ? step : 1;
        left -= step > 0 ? step : 1;
    }
    out[size] = '\0';
}

static void shorten_address(const struct draft *draft, const struct script *payout, char out[32])
{
    char address[96] = "";
    if (!draft->source->address(draft->source->context, payout, address))
        snprintf(address, sizeof(address), "an address");
    size_t size = strlen(address);
    if (size <= 2 * ADDRESS_SHOWN + 3)
        snprintf(out, 32, "%.31s", address);
    else
        snprintf(out, 32, "%.*s...%s", ADDRESS_SHOWN + 2, address, address + size - ADDRESS_SHOWN);
}

// The name of a worker; without one, its address names it.
static void name_worker(const struct draft *draft, const struct notify_fact *fact,
                        char out[NOTIFY_NAME_SIZE + 32])
{
    char name[NOTIFY_NAME_SIZE], address[32];
    clean_name(fact->name, name);
    shorten_address(draft, &fact->payout, address);
    if (name[0] != '\0')
        snprintf(out, NOTIFY_NAME_SIZE + 32, "%s", name);
    else
        snprintf(out, NOTIFY_NAME_SIZE + 32, "The miner of %s", address);
}

static const char *plural(size_t count)
{
    return count == 1 ? "" : "s";
}

// "rig1, rig2 and 48 more.", with a figure behind each name if `figure` is given.
static void add_names(const struct draft *draft,
                      void (*figure)(const struct notify_fact *fact, char out[UNITS_TEXT_SIZE]))
{
    size_t shown = draft->count <= NAMES_SHOWN + 1 ? draft->count : NAMES_SHOWN;
    for (size_t i = 0; i < shown; i++) {
        char name[NOTIFY_NAME_SIZE + 32], more[UNITS_TEXT_SIZE] = "";
        name_worker(draft, draft->facts[i], name);
        if (figure != NULL)
            figure(draft->facts[i], more);
        const char *separator = i == 0 ? "" : i + 1 == draft->count ? " and " : ", ";
        add_text(draft, "%s%s%s%s", separator, name, more[0] == '\0' ? "" : " ", more);
    }
    if (shown < draft->count)
        add_text(draft, " and %zu more", draft->count - shown);
    add_text(draft, ". ");
}

// "rig1 is mining again", or "3 workers are mining again" with their names.
static void write_head(const struct draft *draft, const char *of_one, const char *of_many)
{
    char name[NOTIFY_NAME_SIZE + 32];
    name_worker(draft, draft->facts[0], name);
    if (draft->count == 1) {
        set_title(draft, "%s %s", name, of_one);
    } else {
        set_title(draft, "%zu workers %s", draft->count, of_many);
        add_names(draft, NULL);
    }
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

static void write_away(const struct draft *draft)
{
    char duration[UNITS_TEXT_SIZE];
    bool is_one = draft->count == 1;
    struct wall_time since = draft->facts[0]->since;
    for (size_t i = 1; i < draft->count; i++) {
        if (draft->facts[i]->since.ms < since.ms)
            since = draft->facts[i]->since;
    }
    duration_since(draft, since, duration);
    write_head(draft, "has stopped mining", "have stopped mining");
    if (draft->facts[0]->is_after_outage)
        add_text(draft,
                 "No work since this node was interrupted, for %s. Check whether %s still on %s "
                 "backup pool.",
                 duration, is_one ? "it is" : "they are", is_one ? "its" : "their");
    else if (is_one)
        add_text(draft, "No work for %s. Check its power and network.", duration);
    else
        add_text(draft,
                 "No work for %s. Check what they share: power, a switch or the internet "
                 "connection.",
                 duration);
}

static void write_back(const struct draft *draft)
{
    char duration[UNITS_TEXT_SIZE];
    duration_of(draft->facts[0], duration);
    write_head(draft, "is mining again", "are mining again");
    add_text(draft, "The interruption lasted %s%s.", draft->count == 1 ? "" : "about ", duration);
}

static void part_of_usual(const struct notify_fact *fact, char out[UNITS_TEXT_SIZE])
{
    snprintf(out, UNITS_TEXT_SIZE, "%.0f %%", 100 * fact->value / fact->usual);
}

static void write_low(const struct draft *draft)
{
    char name[NOTIFY_NAME_SIZE + 32], rate[UNITS_TEXT_SIZE], usual[UNITS_TEXT_SIZE];
    const struct notify_fact *first = draft->facts[0];
    name_worker(draft, first, name);
    units_hashrate(first->value, rate);
    units_hashrate(first->usual, usual);
    if (draft->count == 1) {
        set_title(draft, "%s mines at %.0f %% of its usual hashrate", name,
                  100 * first->value / first->usual);
        add_text(draft, "%s instead of %s. ", rate, usual);
    } else {
        set_title(draft, "%zu workers mine below half of their usual hashrate", draft->count);
        add_names(draft, part_of_usual);
    }
    add_text(draft, "Check temperature, fans and hashboards.");
}

static void write_usual(const struct draft *draft)
{
    write_head(draft, "is back at its usual hashrate", "are back at their usual hashrate");
}

static void part_rejected(const struct notify_fact *fact, char out[UNITS_TEXT_SIZE])
{
    snprintf(out, UNITS_TEXT_SIZE, "%.0f %%", 100 * fact->value);
}

static void write_rejects(const struct draft *draft)
{
    char name[NOTIFY_NAME_SIZE + 32];
    name_worker(draft, draft->facts[0], name);
    if (draft->count == 1) {
        set_title(draft, "%s: %.0f %% of its shares are rejected", name,
                  100 * draft->facts[0]->value);
    } else {
        set_title(draft, "Many rejected shares from %zu workers", draft->count);
        add_names(draft, part_rejected);
    }
    add_text(draft, "Up to 2 %% is normal. Check network and overclocking.");
}

static void write_unprofitable(const struct draft *draft)
{
    double income = 0, cost = 0;
    for (size_t i = 0; i < draft->count; i++) {
        income += draft->facts[i]->value;
        cost += draft->facts[i]->usual;
    }
    write_head(draft, "costs more than it earns", "cost more than they earn");
    add_text(draft,
             "Power costs %.2f a day, the average income is %.2f, by the configured prices. The "
             "node switches nothing off.",
             cost, income);
}

// Size of the first sentence without its full stop; a point inside a number ends none.
static size_t first_sentence(const char *text)
{
    const char *end = strstr(text, ". ");
    size_t size = end == NULL ? strlen(text) : (size_t)(end - text);
    return size > 0 && text[size - 1] == '.' ? size - 1 : size;
}

static void write_problem(const struct draft *draft)
{
    const struct notify_event *event = draft->event;
    size_t size = first_sentence(event->text);
    const char *more = event->text + size + strspn(event->text + size, ". ");
    snprintf(draft->message->code, sizeof(draft->message->code), "%s", event->code);
    set_title(draft, "%.*s", (int)size, event->text);
    add_text(draft, "%s%s%s", more, more[0] == '\0' ? "" : " ", event->advice);
}

static void write_solved(const struct draft *draft)
{
    char duration[UNITS_TEXT_SIZE];
    const struct notify_event *event = draft->event;
    duration_of(&event->facts[0], duration);
    snprintf(draft->message->code, sizeof(draft->message->code), "%s", event->code);
    set_title(draft, "Solved: %.*s", (int)first_sentence(event->text), event->text);
    add_text(draft, "The problem lasted %s.", duration);
}

static uint64_t sum_sats(const struct draft *draft)
{
    uint64_t sats = 0;
    for (size_t i = 0; i < draft->count; i++)
        sats += draft->facts[i]->sats;
    return sats;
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

static void write_block(const struct draft *draft)
{
    char name[NOTIFY_NAME_SIZE + 32], amount[UNITS_TEXT_SIZE + 12];
    const struct notify_fact *last = draft->facts[draft->count - 1];
    name_worker(draft, last, name);
    write_coins(sum_sats(draft), last->coin, amount);
    if (draft->count == 1 && last->is_solo) {
        bool is_for_owner = draft->message->address[0] != '\0';
        set_title(draft, "Block found");
        add_text(draft,
                 "%s found block %" PRId64
                 ". Its %s %s alone. They count once other blocks follow.",
                 name, last->height, amount, is_for_owner ? "are yours" : "go to this miner");
    } else if (draft->count == 1) {
        set_title(draft, "Block found");
        add_text(draft, "%s found block %" PRId64 ", worth %s. It counts once other blocks follow.",
                 name, last->height, amount);
    } else {
        set_title(draft, "%zu blocks found", draft->count);
        add_text(draft, "Together they are worth %s. They count once other blocks follow.", amount);
    }
}

static void write_payment(const struct draft *draft)
{
    char amount[UNITS_TEXT_SIZE + 12], address[32];
    const struct notify_fact *last = draft->facts[draft->count - 1];
    size_t payees = 0;
    for (size_t i = 0; i < draft->count; i++) {
        size_t j = 0;
        while (j < i && !script_equal(&draft->facts[j]->payout, &draft->facts[i]->payout))
            j++;
        payees += j == i ? 1 : 0;
    }
    shorten_address(draft, &last->payout, address);
    write_coins(sum_sats(draft), last->coin, amount);
    set_title(draft, "Payment received: %s", amount);
    if (payees == 1)
        add_text(draft, "To %s, ", address);
    else
        add_text(draft, "To %zu addresses, ", payees);
    if (draft->facts[0]->height == last->height)
        add_text(draft, "from block %" PRId64 ". ", last->height);
    else
        add_text(draft, "from blocks %" PRId64 " to %" PRId64 ". ", draft->facts[0]->height,
                 last->height);
    add_text(draft, "It can be spent once the block is mature.");
}

static void write_best_share(const struct draft *draft)
{
    char best[UNITS_TEXT_SIZE], block[UNITS_TEXT_SIZE], address[32], duration[UNITS_TEXT_SIZE];
    const struct notify_fact *first = draft->facts[0];
    for (size_t i = 1; i < draft->count; i++)
        first = draft->facts[i]->value > first->value ? draft->facts[i] : first;
    units_count(first->value, best);
    units_count(first->usual, block);
    shorten_address(draft, &first->payout, address);
    duration_since(draft, first->since, duration);
    set_title(draft, "New best share: %s", best);
    add_text(draft, "The last record of %s stood for %s.", address, duration);
    if (first->usual > first->value)
        add_text(draft, " A block needs %s.", block);
}

static void write_summary(const struct draft *draft)
{
    char rate[UNITS_TEXT_SIZE];
    uint64_t workers = 0, mining = 0, payments = 0;
    double hashrate = 0;
    for (size_t i = 0; i < draft->count; i++) {
        const struct notify_fact *fact = draft->facts[i];
        workers += fact->workers;
        mining += fact->mining;
        payments += fact->payments;
        hashrate += fact->value;
    }
    units_hashrate(hashrate, rate);
    set_title(draft, "%" PRIu64 " of %" PRIu64 " worker%s mining", mining, workers,
              plural((size_t)workers));
    add_text(draft, "Last 24 hours: %s, ", rate);
    if (payments == 0) {
        add_text(draft, "no payment.");
        return;
    }
    // "0.063 BTC", or both coins of a merged pool.
    uint64_t aux_sats = 0, sats = sum_sats(draft);
    const struct notify_fact *first = draft->facts[0];
    char amount[UNITS_TEXT_SIZE + 12];
    for (size_t i = 0; i < draft->count; i++)
        aux_sats += draft->facts[i]->aux_sats;
    write_coins(sats, first->coin, amount);
    if (sats > 0)
        add_text(draft, "%s%s", amount, aux_sats > 0 ? " and " : "");
    write_coins(aux_sats, first->aux_coin, amount);
    if (aux_sats > 0)
        add_text(draft, "%s", amount);
    add_text(draft, " in %" PRIu64 " payment%s.", payments, plural((size_t)payments));
}

static void write_chain_replaced(const struct draft *draft)
{
    set_title(draft, "Share-chain replaced");
    add_text(draft, "The node has replaced its chain by that of its peers, which has more work. "
                    "This follows a long outage or a separation from the pool. Work that only the "
                    "old chain credits is not paid; past payments stay.");
}

static void write_deep_fork(const struct draft *draft)
{
    set_title(draft, "Deep fork of the share-chain");
    add_text(draft,
             "The node has left %" PRIu64 " links for a branch with more work. Work that only "
             "these links credit is not paid. Check the node's connection to its peers.",
             draft->facts[0]->links_left);
}

static void write_test(const struct draft *draft)
{
    set_title(draft, "Test message");
    add_text(draft, "Notifications of this node arrive here.");
}

static const struct {
    const char *text;
    enum message_level level;
    void (*write)(const struct draft *draft);
} kinds[NOTIFY_KINDS_COUNT] = {
    [NOTIFY_WORKER_AWAY] = {"worker_away", MESSAGE_BAD, write_away},
    [NOTIFY_WORKER_BACK] = {"worker_back", MESSAGE_GOOD, write_back},
    [NOTIFY_WORKER_LOW] = {"worker_low", MESSAGE_BAD, write_low},
    [NOTIFY_WORKER_USUAL] = {"worker_usual", MESSAGE_GOOD, write_usual},
    [NOTIFY_WORKER_REJECTS] = {"worker_rejects", MESSAGE_BAD, write_rejects},
    [NOTIFY_WORKER_UNPROFITABLE] = {"worker_unprofitable", MESSAGE_BAD, write_unprofitable},
    [NOTIFY_PROBLEM] = {"problem", MESSAGE_BAD, write_problem},
    [NOTIFY_SOLVED] = {"solved", MESSAGE_GOOD, write_solved},
    [NOTIFY_BLOCK] = {"block", MESSAGE_GOOD, write_block},
    [NOTIFY_PAYMENT] = {"payment", MESSAGE_GOOD, write_payment},
    [NOTIFY_BEST_SHARE] = {"best_share", MESSAGE_INFO, write_best_share},
    [NOTIFY_SUMMARY] = {"summary", MESSAGE_INFO, write_summary},
    [NOTIFY_TEST] = {"test", MESSAGE_INFO, write_test},
    [NOTIFY_CHAIN_REPLACED] = {"chain_replaced", MESSAGE_BAD, write_chain_replaced},
    [NOTIFY_DEEP_FORK] = {"deep_fork", MESSAGE_BAD, write_deep_fork},
};

const char *message_event_text(enum notify_kind kind)
{
    return kinds[kind].text;
}

enum message_level message_level(enum notify_kind kind)
{
    return kinds[kind].level;
}

// By name; payments and blocks by height.
static int compare_facts(const void *a, const void *b)
{
    const struct notify_fact *left = *(const struct notify_fact *const *)a;
    const struct notify_fact *right = *(const struct notify_fact *const *)b;
    if (left->height != right->height)
        return left->height < right->height ? -1 : 1;
    int order = strcmp(left->name, right->name);
    return order != 0 ? order : script_compare(&left->payout, &right->payout);
}

static void fill_in(const struct draft *draft, const struct script *payout)
{
    const struct notify_source *source = draft->source;
    struct notify_message *message = draft->message;
    enum notify_kind kind = draft->event->kind;
    bool is_about_workers = kind <= NOTIFY_WORKER_UNPROFITABLE;
    if (draft->count > 0)
        qsort(draft->facts, draft->count, sizeof(*draft->facts), compare_facts);
    if (payout != NULL)
        source->address(source->context, payout, message->address);
    if (is_about_workers) {
        size_t size = 0;
        for (size_t i = 0; i < draft->count && i < MESSAGE_WORKERS_MAX; i++) {
            char name[NOTIFY_NAME_SIZE];
            clean_name(draft->facts[i]->name, name);
            size += (size_t)snprintf(message->workers + size, sizeof(message->workers) - size,
                                     "%s\n", name);
        }
        message->workers_count = draft->count;
    }
    if (kind == NOTIFY_BLOCK || kind == NOTIFY_PAYMENT) {
        message->sats = sum_sats(draft);
        message->height = draft->facts[draft->count - 1]->height;
    }
    kinds[kind].write(draft);
}

bool message_make(const struct notify_event *event, const struct notify_source *source,
                  const struct script *payout, struct notify_message *message)
{
    struct draft draft = {.event = event, .source = source, .message = message};
    bool has_facts = event->kind != NOTIFY_TEST;
    *message = (struct notify_message){.kind = event->kind, .at = event->at};
    draft.facts = memory_new(event->count + 1, sizeof(*draft.facts));
    for (size_t i = 0; i < event->count; i++) {
        if (payout == NULL || script_equal(&event->facts[i].payout, payout))
            draft.facts[draft.count++] = &event->facts[i];
    }
    bool is_news = draft.count > 0 || !has_facts;
    if (is_news)
        fill_in(&draft, payout);
    free(draft.facts);
    return is_news;
}

static int compare_payouts(const void *a, const void *b)
{
    const struct notify_fact *left = a, *right = b;
    return script_compare(&left->payout, &right->payout);
}

// Sorted by address, so that each message reads only its own facts: there can be 16384.
void message_make_each(const struct notify_event *event, const struct notify_source *source,
                       message_made *made, void *context)
{
    struct notify_fact *facts = memory_new(event->count + 1, sizeof(*facts));
    struct notify_event part = *event;
    for (size_t i = 0; i < event->count; i++)
        facts[i] = event->facts[i];
    qsort(facts, event->count, sizeof(*facts), compare_payouts);
    for (part.facts = facts; part.facts < facts + event->count; part.facts += part.count) {
        const struct script *payout = &part.facts->payout;
        struct notify_message message;
        part.count = 1;
        while (part.facts + part.count < facts + event->count &&
               script_equal(&part.facts[part.count].payout, payout))
            part.count++;
        if (payout->size > 0 && message_make(&part, source, payout, &message))
            made(context, payout, &message);
    }
    free(facts);
}
