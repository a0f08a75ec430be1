// The document "payees", with all addresses that were ever paid, and the parts that it shares with
// the document "payments".
#include "node/api/documents/records.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/collections/sorted.h"
#include "node/base/memory.h"
#include "node/base/text/calendar.h"
#include "node/books/payments/ledger.h"
#include "node/coin/chain_names.h"
#include "node/io/zone_file.h"

#define DAY_S         86400
#define STRANGERS_MAX 50 // seeks that cost about as much as a list of all miners

bool document_days(struct document_call *call, int64_t *first, int64_t *end)
{
    const struct api_value *since = document_value(call, "since");
    const struct api_value *until = document_value(call, "until");
    int64_t ignored;
    *first = INT64_MIN;
    *end = INT64_MAX;
    const char *wrong =
        since->is_given && !calendar_read_days(since->text, first, &ignored) ? "since"
        : until->is_given && !calendar_read_days(until->text, &ignored, end) ? "until"
                                                                             : nullptr;
    if (wrong != nullptr)
        document_fail(call, 400, wrong,
                      "\"%s\" is \"%.40s\", but must be a date such as 2026-12-31, 2026-12 or 2026",
                      wrong, document_value(call, wrong)->text);
    else if (*first >= *end)
        document_fail(call, 400, "until", "\"until\" must not be earlier than \"since\"");
    return call->status == 200;
}

bool document_period_read(struct document_call *call, struct document_period *period)
{
    const struct api_value *zone = document_value(call, "zone");
    struct error error;
    if (!document_days(call, &period->first_day, &period->end_day))
        return false;
    if (zone_file_read(zone->is_given ? zone->text : "UTC", &period->zone, &error))
        return true;
    document_fail(call, 400, "zone", "\"zone\": %s", error.text);
    return false;
}

// Finds the first second of a local day by binary search. Zone offsets are below 24 hours, so it
// lies within 24 hours of that day's midnight in UTC.
static int64_t first_second(const struct zone *zone, int64_t day)
{
    if (day == INT64_MIN || day == INT64_MAX)
        return day;
    int64_t low = (day - 1) * DAY_S, high = (day + 1) * DAY_S;
    while (low < high) {
        int64_t middle = low + (high - low) / 2;
        if (zone_day(zone, middle) < day)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

void document_period_bounds(const struct document_period *period, int64_t *since_s, int64_t *end_s)
{
    *since_s = first_second(&period->zone, period->first_day);
    *end_s = first_second(&period->zone, period->end_day);
}

const char *document_coin_label(const struct document_sources *sources, enum coin coin)
{
    return chain_label(document_chain_params(sources, coin));
}

static const struct column gap_columns[] = {
    COLUMN("chain", document_gap, chain, TEXT, "Chain whose payments may be missing."),
    COLUMN("is_aux", document_gap, is_aux, BOOL, "Whether that is the auxiliary chain."),
    COLUMN("since", document_gap, since_s, TIME, "A missing payment may be dated an hour earlier."),
    COLUMN("until", document_gap, until_s, TIME, nullptr),
    COLUMN("cause", document_gap, cause, TEXT, nullptr, .words = GAP_CAUSE_WORDS),
    COLUMN("text", document_gap, text, TEXT, "The same for people, in the requested time zone."),
};
const struct schema document_gap_schema =
    SCHEMA(document_gap, gap_columns, .name = "Gap",
           .doc = "A time in which the records of payments may be incomplete.");

// Blocks and clocks can have wrong times, so a missing payment may be dated before its gap.
#define GAP_LEAD_S 3600

static void write_gap_text(const struct gap *gap, const char *coin, const struct zone *zone,
                           char out[PAYMENT_CSV_NOTE_SIZE])
{
    char since[CALENDAR_TEXT_SIZE], until[CALENDAR_TEXT_SIZE];
    calendar_write_time(gap->since_s, zone_offset(zone, gap->since_s), since);
    calendar_write_time(gap->until_s, zone_offset(zone, gap->until_s), until);
    // A gap without a beginning may be that of an unknown pool, whose coins are unknown too.
    snprintf(out, PAYMENT_CSV_NOTE_SIZE,
             "Gap in the records: payments of %s%s from %s to %s may be missing because %s.%s",
             coin, gap->since_s == 0 ? " or any earlier coin" : "", since, until,
             gap_cause_text(gap->cause),
             gap->since_s == 0 ? "" : " Check the hour before as well.");
}

void document_each_gap(const struct document_sources *sources, enum coin coin,
                       const struct document_period *period, document_gap_seen *seen, void *context)
{
    struct gaps gaps;
    if (coin == COIN_AUX && sources->pool->aux_chain == nullptr)
        return;
    int64_t now_s = wall_seconds(view_now(sources->view).wall);
    ledger_gaps(sources->books->ledger, coin, now_s, &gaps);
    if (repair_is_due(&sources->books->repair))
        gaps_add(&gaps, &(struct gap){GAP_DAMAGED, 0, now_s});
    for (size_t i = 0; i < gaps.count; i++) {
        const struct gap *gap = &gaps.items[i];
        if (zone_day(&period->zone, gap->until_s) < period->first_day ||
            zone_day(&period->zone, gap->since_s - GAP_LEAD_S) >= period->end_day)
            continue;
        struct document_gap row = {.chain = document_chain_params(sources, coin)->name,
                                   .cause = gap_cause_word(gap->cause),
                                   .is_aux = document_coins_is_aux(sources, coin),
                                   .since_s = gap->since_s,
                                   .until_s = gap->until_s};
        write_gap_text(gap, document_coin_label(sources, coin), &period->zone, row.text);
        seen(context, &row);
    }
}

bool document_write_vouched(const struct document_sources *sources, enum coin coin,
                            const struct document_period *period, struct payment_csv_note *note)
{
    int64_t since_s, end_s;
    document_period_bounds(period, &since_s, &end_s);
    if (!ledger_has_vouched(sources->books->ledger, coin, since_s, end_s))
        return false;
    snprintf(note->text, sizeof(note->text),
             "Payments of %s rest on the pool's shares and on %s, as far as no full node of this "
             "node has checked them. Solo blocks found at other nodes are missing for that time. "
             "So is any block whose share never arrived.",
             document_coin_label(sources, coin),
             document_coins_is_aux(sources, coin) ? "the word of a trusted lender"
                                                  : "the coin's block headers");
    return true;
}

void document_put_gap(void *sink, const struct document_gap *gap)
{
    SINK_PUT(sink, gap);
}

static const struct column payee_columns[] = {
    INLINE(document_paid_payee, payee, document_coin_payee_schema),
    COLUMN("is_known_here", document_paid_payee, is_known_here, BOOL,
           "Whether its miner has an accepted share here; null: the records do not tell whose "
           "auxiliary address it is.",
           .null = UNLESS(document_paid_payee, has_miner)),
};
static const struct schema payee_schema = SCHEMA(document_paid_payee, payee_columns);

struct payees_page {
    enum coin coin;
    struct document_period period;
    struct payments_scripts scripts;
    struct document_paid_payee rows[PAYMENTS_SCRIPTS_MAX];
};

static bool has_found_here(const struct ledger *ledger, enum coin coin, const struct script *payout)
{
    struct ledger_list found = ledger_found(ledger, coin);
    for (size_t i = 0; i < found.count; i++) {
        if (script_equal(&found.items[i]->payout_script, payout))
            return true;
    }
    return false;
}

// Found blocks count too, because the book of miners loses its idlest addresses when it is full.
bool document_is_known_here(const struct document_sources *sources, const struct script *payout)
{
    struct miner_view view;
    return (miner_book_find(sources->books->miner_book, payout, view_now(sources->view), &view) &&
            !view.has_only_logins) ||
           earlier_book_has_miner(ledger_earlier(sources->books->ledger), payout) ||
           has_found_here(sources->books->ledger, COIN_OWN, payout) ||
           has_found_here(sources->books->ledger, COIN_AUX, payout);
}

bool document_has_guests(const struct document_sources *sources)
{
    return sources->config->stratum_public || sources->config->stratum_listen_customers.count > 0 ||
           miner_book_has_guests(sources->books->miner_book) ||
           ledger_earlier(sources->books->ledger)->has_guests;
}

// The book forgets all guests before any address of the owner. At a node with guests, a forgotten
// finder of a block therefore counts as a guest.
bool document_is_guest(const struct document_sources *sources, const struct script *payout)
{
    struct miner_view view;
    if (!document_has_guests(sources) ||
        earlier_book_has_owner(ledger_earlier(sources->books->ledger), payout))
        return false;
    return !miner_book_find(sources->books->miner_book, payout, view_now(sources->view), &view) ||
           view.is_guest;
}

static void add_script(struct document_scripts *scripts, const struct script *script)
{
    MEMORY_APPEND(scripts->items, scripts->count, scripts->capacity, *script);
}

static void add_miner(void *scripts, const struct script *payout, bool)
{
    add_script(scripts, payout);
}

void document_list_known_here(const struct document_sources *sources,
                              struct document_scripts *scripts)
{
    const struct earlier_book *earlier = ledger_earlier(sources->books->ledger);
    for (size_t i = 0; i < earlier->miners_count; i++)
        add_script(scripts, &earlier->miners[i]);
    for (size_t i = 0; i < earlier->logins_count; i++)
        add_script(scripts, &earlier->logins[i]);
    miner_book_each_payout(sources->books->miner_book, add_miner, scripts);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct ledger_list found = ledger_found(sources->books->ledger, coin);
        for (size_t i = 0; i < found.count; i++)
            add_script(scripts, &found.items[i]->payout_script);
    }
    if (scripts->count > 0)
        qsort(scripts->items, scripts->count, sizeof(*scripts->items), payments_compare_scripts);
}

static void see_miner(const struct document_sources *sources, const struct script *payout,
                      struct document_paid_payee *row)
{
    const struct earlier_book *earlier = ledger_earlier(sources->books->ledger);
    struct miner_view view;
    row->has_miner = true;
    row->has_logged_in |=
        miner_book_find(sources->books->miner_book, payout, view_now(sources->view), &view);
    for (size_t i = 0; i < earlier->logins_count; i++)
        row->has_logged_in |= script_equal(&earlier->logins[i], payout);
    if (!document_is_known_here(sources, payout))
        return;
    row->is_known_here = true;
    row->is_own = !document_is_guest(sources, payout);
}

struct miner_search {
    const struct document_sources *sources;
    struct document_paid_payee *row;
};

static bool see_paired_miner(void *context, const struct script *payout)
{
    const struct miner_search *search = context;
    see_miner(search->sources, payout, search->row);
    return !search->row->is_own;
}

enum found document_find_miner(const struct document_sources *sources,
                               struct document_paid_payee *row)
{
    const struct pair_book *pairs = ledger_pairs(sources->books->ledger);
    if (!document_coins_is_aux(sources, row->payee.coin)) {
        see_miner(sources, row->payee.script, row);
        return FOUND_YES;
    }
    if (!pair_book_each(pairs, COIN_AUX, row->payee.script, see_paired_miner,
                        &(struct miner_search){sources, row}))
        return FOUND_LATER;
    enum found login =
        row->has_logged_in ? FOUND_YES : pair_book_find_login(pairs, row->payee.script);
    row->has_logged_in = login == FOUND_YES;
    return login == FOUND_NO && row->has_miner ? FOUND_YES : login;
}

static bool is_script_before(const void *item, const void *key)
{
    return payments_compare_scripts(item, key) < 0;
}

// An auxiliary address without any recorded miner usually belongs to another shoal pool. Only a
// page that meets many addresses of strangers lists the miners, to seek past the others.
enum found document_filter_miners(void *context, const struct script *script, struct script *next)
{
    struct document_miner_filter *miners = context;
    struct document_scripts *known = &miners->known;
    struct document_paid_payee payee = {.payee = {miners->coin, script}};
    enum found found = document_find_miner(miners->sources, &payee);
    if (found != FOUND_YES ||
        (miners->wants_only_own ? payee.is_own : payee.is_known_here || payee.has_logged_in))
        return found;
    if (document_coins_is_aux(miners->sources, miners->coin) || ++miners->strangers < STRANGERS_MAX)
        return FOUND_NO;
    if (miners->strangers == STRANGERS_MAX)
        document_list_known_here(miners->sources, known);
    size_t i = sorted_index(script, known->items, known->count, sizeof(*script), is_script_before);
    *next = i < known->count ? known->items[i] : (struct script){.size = 0};
    return FOUND_NO;
}

static void put_page_payees(struct sink *sink, const void *parent)
{
    const struct payees_page *page = parent;
    SINK_PUT_ARRAY(sink, page->rows, page->scripts.count);
}

static void put_page_gaps(struct sink *sink, const void *parent)
{
    const struct payees_page *page = parent;
    document_each_gap(sink->context, page->coin, &page->period, document_put_gap, sink);
}

static const struct column payees_columns[] = {
    LIST("payees", put_page_payees, payee_schema, "A hundred at most, ordered by script."),
    COLUMN("has_more", payees_page, scripts.has_more, BOOL,
           "True: request the next page with the last address as `after`."),
    LIST("gaps", put_page_gaps, document_gap_schema,
         "Of this coin, in the requested days or the hour after."),
};
static const struct schema payees_schema = SCHEMA(payees_page, payees_columns, .name = "Payees");

static bool read_after(const struct document_sources *sources, struct document_call *call,
                       enum coin coin, struct script *after)
{
    const struct api_value *value = document_value(call, "after");
    *after = (struct script){.size = 0};
    if (value->is_given && address_decode(document_chain_params(sources, coin), value->text,
                                          strlen(value->text), after) != ADDRESS_OK)
        document_fail(call, 400, "after", "\"after\" must be an address of the previous page");
    return call->status == 200;
}

static void put_payees(const struct document_sources *sources, struct document_call *call,
                       struct sink *sink)
{
    struct payees_page page;
    struct script after;
    if (!document_coins_read(sources, call, &page.coin) ||
        !read_after(sources, call, page.coin, &after) || !document_period_read(call, &page.period))
        return;
    document_found(call, payments_read_payees(sources->store, page.coin, &after, &page.scripts));
    if (call->status == DOCUMENT_LATE)
        return;
    // Continue after FOUND_LATER, so that the store fetches the records of all rows at once.
    for (size_t i = 0; i < page.scripts.count; i++) {
        page.rows[i] = (struct document_paid_payee){.payee = {page.coin, &page.scripts.items[i]}};
        document_found(call, document_find_miner(sources, &page.rows[i]));
    }
    SINK_PUT(sink, &page);
}

static const struct api_parameter payees_parameters[] = {
    {PARAMETER_CHAIN},
    {PARAMETER_RECORDED_CHAIN},
    {"after", API_NAME, .min = 1, .max = 90, .meaning = "Last address of the previous page."},
    {PARAMETER_SINCE},
    {PARAMETER_UNTIL},
    {PARAMETER_ZONE},
};

const struct document payees_document = {
    .route = {.name = "payees",
              .path = "payees",
              .role = API_VIEWER,
              .summary = "All addresses that blocks have ever paid in one coin.",
              .doc = "Also those of miners at other nodes, and of all solo blocks of shoal. The "
                     "dates select only the gaps.",
              API_PARAMETERS(payees_parameters),
              .schema = &payees_schema},
    .life_ms = 1000,
    .put = put_payees,
};
