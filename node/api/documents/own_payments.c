// The document "own_payments": what blocks have paid to the owner, at every address, in every coin
// and in earlier pools. It has the payments of the file `payments?miners=own`, but keeps test
// coins: each coin has its own sums, so they are never added to real ones.
#include <stdlib.h>
#include <string.h>
#include "node/api/accounts/access.h"
#include "node/api/documents/payment_sums.h"
#include "node/base/collections/sorted.h"
#include "node/base/memory.h"

#define PAYEES_MAX 100

struct own_payee {
    enum coin coin;
    struct script script;
    size_t total;
};

struct own_payment {
    enum coin coin;
    struct script script;
    struct payment payment;
};

// The scripts of one coin that unconfirmed or orphaned blocks pay, sorted. Most blocks pay the same
// ones, and to find the miner of an auxiliary script takes several reads of the store.
struct seen_scripts {
    struct seen_script {
        struct script script;
        bool is_own;
    } *items;
    size_t count, capacity;
};

struct own_page {
    bool has_begun, is_read;
    size_t addresses; // of the owner's miners, at the beginning
    struct document_period period;
    struct payment_walk walk; // its coin is COINS_RECORDED_MAX at the end
    struct document_miner_filter filter;
    struct payment_sums sums[COINS_RECORDED_MAX];
    size_t totals[COINS_RECORDED_MAX];
    struct own_payee payees[PAYEES_MAX], last;
    size_t payees_count; // also those beyond PAYEES_MAX
    struct own_payment *rows;
    size_t rows_count, rows_capacity;
    size_t next;
    struct seen_scripts *seen;       // for each coin; filled while the answer is written
    struct document_scripts payouts; // the owner's, if there is an auxiliary coin
    struct document_left_out left_out;
    struct payment_csv noted; // has only notes
};

bool document_hides_own_payments(const struct document_sources *sources)
{
    return document_has_guests(sources) ||
           (sources->access != nullptr && access_has_account(sources->access));
}

static void clear_page(void *state)
{
    struct own_page *page = state;
    for (size_t i = 0; i < COINS_RECORDED_MAX; i++)
        free(page->sums[i].items);
    for (size_t i = 0; page->seen != nullptr && i < COINS_RECORDED_MAX; i++)
        free(page->seen[i].items);
    free(page->seen);
    free(page->filter.known.items);
    free(page->payouts.items);
    free(page->rows);
    payment_csv_clear(&page->noted);
}

static void count_own(void *count, const struct script *, bool is_own)
{
    *(size_t *)count += is_own;
}

static void begin_coin(const struct document_sources *sources, struct own_page *page, unsigned coin)
{
    while (coin < COINS_RECORDED_MAX && !document_coins_has(sources, (enum coin)coin))
        coin++;
    free(page->filter.known.items);
    page->filter = (struct document_miner_filter){sources, (enum coin)coin, .wants_only_own = true};
    page->walk = (struct payment_walk){.coin = (enum coin)coin,
                                       .filter = document_filter_miners,
                                       .context = &page->filter,
                                       .omits_txids = true};
    document_period_bounds(&page->period, &page->walk.since_s, &page->walk.end_s);
    payment_walk_resume(&page->walk, nullptr);
}

// The newest first, and in a fixed order within a second.
static int compare_rows(const void *a, const void *b)
{
    const struct own_payment *left = a, *right = b;
    if (left->payment.time != right->payment.time)
        return left->payment.time > right->payment.time ? -1 : 1;
    if (left->coin != right->coin)
        return left->coin < right->coin ? -1 : 1;
    if (left->payment.height != right->payment.height)
        return left->payment.height > right->payment.height ? -1 : 1;
    return script_compare(&left->script, &right->script);
}

// A page ends between two seconds, so that a time can be its cursor and new payments do not move
// it.
static void cut_rows(struct own_page *page, size_t limit)
{
    if (page->rows_count > 0)
        qsort(page->rows, page->rows_count, sizeof(*page->rows), compare_rows);
    size_t kept = limit;
    while (kept < page->rows_count &&
           page->rows[kept].payment.time == page->rows[limit - 1].payment.time)
        kept++;
    if (kept >= page->rows_count)
        return;
    page->next = (size_t)page->rows[kept - 1].payment.time;
    page->rows_count = kept;
}

// A run continues the previous one if a page of the walk has ended within an address.
static void count_run(struct own_page *page, const struct payment_run *run)
{
    const enum coin coin = page->walk.coin;
    if (page->last.coin != coin || !script_equal(&page->last.script, &run->script)) {
        page->last = (struct own_payee){coin, run->script, 0};
        page->payees_count++;
    }
    page->last.total += run->count;
    page->totals[coin] += run->count;
    if (page->payees_count <= PAYEES_MAX)
        page->payees[page->payees_count - 1] = page->last;
}

static void add_run(const struct document_call *call, struct own_page *page,
                    const struct payment_run *run, const struct payment *payments)
{
    const uint64_t from = document_number(call, "from");
    const enum calendar_unit unit = payment_sums_read_unit(call);
    const enum coin coin = page->walk.coin;
    count_run(page, run);
    for (const struct payment *at = payments; at < payments + run->count; at++) {
        payment_sums_add(&page->sums[coin], &page->period.zone, unit, at);
        if ((from == 0 || (uint64_t)at->time < from) && (size_t)at->time >= page->next)
            MEMORY_APPEND(page->rows, page->rows_count, page->rows_capacity,
                          (struct own_payment){coin, run->script, *at});
    }
}

static void read_page(const struct document_sources *sources, struct document_call *call,
                      struct own_page *page)
{
    struct payment_page read;
    struct payment_walk walk = page->walk;
    document_found(call, payment_walk_read(sources->store, &walk, &read));
    for (size_t i = 0; i < read.runs_count && call->status == 200; i++)
        add_run(call, page, &read.runs[i], &read.payments.items[read.runs[i].first]);
    payment_page_clear(&read);
    if (call->status != 200)
        return;
    cut_rows(page, document_number(call, "limit"));
    page->walk = walk;
    if (walk.is_done)
        begin_coin(sources, page, walk.coin + 1u);
}

// Prepares the search for auxiliary addresses that others have named with the owner's.
static void begin_left_out(const struct document_sources *sources, struct own_page *page)
{
    struct document_scripts *payouts = &page->payouts;
    enum coin aux;
    size_t kept = 0;
    if (!document_coins_find_aux(sources, nullptr, &aux))
        return;
    page->left_out = (struct document_left_out){aux, page->walk.since_s, page->walk.end_s,
                                                .is_of_all_miners = true};
    document_list_known_here(sources, payouts);
    for (size_t i = 0; i < payouts->count; i++) {
        if (!document_is_guest(sources, &payouts->items[i]))
            payouts->items[kept++] = payouts->items[i];
    }
    payouts->count = kept;
}

static void add_note(void *file, const struct payment_csv_note *note)
{
    payment_csv_add_note(file, "%s", note->text);
}

static void find_notes(const struct document_sources *sources, struct document_call *call,
                       struct own_page *page)
{
    struct document_coins coins = {};
    payment_csv_clear(&page->noted);
    memset(&page->noted, 0, sizeof(page->noted));
    page->is_read = document_left_out_read(sources, call, &page->left_out, page->payouts.items,
                                           page->payouts.count);
    if (!page->is_read)
        return;
    document_left_out_each_note(sources, &page->left_out, add_note, &page->noted);
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++) {
        struct payment_csv_note note;
        coins.has[coin] = document_coins_has(sources, coin);
        if (coins.has[coin] && document_write_vouched(sources, coin, &page->period, &note))
            add_note(&page->noted, &note);
    }
    document_note_forgotten(sources, call, &coins, &page->period, &page->noted);
}

// An address in one coin.
struct paid_address {
    struct view_payee payee;
    const char *chain;
    size_t total;
};

static struct paid_address make_payee(const struct sink *sink, enum coin coin,
                                      const struct script *script, size_t total)
{
    return (struct paid_address){
        {coin, script}, document_chain_params(sink->context, coin)->name, total};
}

static const struct column address_columns[] = {
    INLINE(paid_address, payee, document_coin_payee_schema),
    COLUMN("chain", paid_address, chain, TEXT, "One of `coins`."),
};
static const struct schema address_schema = SCHEMA(paid_address, address_columns);

static const struct column payee_columns[] = {
    INLINE_SELF(paid_address, address_schema),
    COLUMN("total", paid_address, total, COUNT, "Its payments in the requested days."),
};
static const struct schema payee_schema = SCHEMA(paid_address, payee_columns);

static void put_payees(struct sink *sink, const void *parent)
{
    const struct own_page *page = parent;
    for (size_t i = 0; i < page->payees_count && i < PAYEES_MAX; i++) {
        const struct own_payee *payee = &page->payees[i];
        struct paid_address row = make_payee(sink, payee->coin, &payee->script, payee->total);
        SINK_PUT(sink, &row);
    }
}

struct coin_row {
    struct coin_sums sums;
    size_t total;
};

static const struct column coin_columns[] = {
    INLINE(coin_row, sums, document_coin_sums_schema),
    COLUMN("total", coin_row, total, COUNT, "Payments in the requested days."),
};
static const struct schema coin_schema = SCHEMA(coin_row, coin_columns);

static void put_coins(struct sink *sink, const void *parent)
{
    const struct own_page *page = parent;
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++) {
        if (!document_coins_has(sink->context, coin))
            continue;
        struct coin_row row = {payment_sums_of_coin(sink->context, coin, &page->sums[coin]),
                               page->totals[coin]};
        SINK_PUT(sink, &row);
    }
}

struct payment_row {
    struct paid_address payee;
    struct view_payment payment;
};

static const struct column payment_columns[] = {
    INLINE(payment_row, payee, address_schema),
    INLINE(payment_row, payment, document_payment_schema),
};
static const struct schema payment_schema =
    SCHEMA(payment_row, payment_columns, .name = "OwnPayment");

static void put_payment(struct sink *sink, const struct view_payment *payment)
{
    struct payment_row row = {make_payee(sink, payment->coin, &payment->script, 0), *payment};
    SINK_PUT(sink, &row);
}

static void put_payments(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct own_page *page = parent;
    for (const struct own_payment *at = page->rows; at < page->rows + page->rows_count; at++) {
        const struct view_payment payment =
            view_recorded_payment(sources->view, at->coin, &at->script, &at->payment);
        put_payment(sink, &payment);
    }
}

struct unrecorded_list {
    struct sink *sink;
    struct seen_scripts *seen;
};

static bool is_seen_before(const void *item, const void *script)
{
    return script_compare(&((const struct seen_script *)item)->script, script) < 0;
}

static bool pays_owner(const struct unrecorded_list *list, const struct view_payment *payment)
{
    struct seen_scripts *seen = list->seen;
    const size_t size = sizeof(*seen->items);
    const size_t i = sorted_index(&payment->script, seen->items, seen->count, size, is_seen_before);
    if (i < seen->count && script_equal(&seen->items[i].script, &payment->script))
        return seen->items[i].is_own;
    struct document_paid_payee payee = {.payee = {payment->coin, &payment->script}};
    const enum found found = document_find_miner(list->sink->context, &payee);
    if (found == FOUND_LATER)
        return sink_found(list->sink, found);
    seen->items = memory_grow(seen->items, seen->count, &seen->capacity, size);
    memmove(seen->items + i + 1, seen->items + i, (seen->count++ - i) * size);
    seen->items[i] = (struct seen_script){payment->script, payee.is_own};
    return payee.is_own;
}

static bool put_if_own(void *context, const struct view_payment *payment)
{
    const struct unrecorded_list *list = context;
    if (!pays_owner(list, payment))
        return false;
    put_payment(list->sink, payment);
    return true;
}

static void put_unrecorded(struct sink *sink, const struct own_page *page, bool is_orphaned)
{
    const struct document_sources *sources = sink->context;
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++) {
        const struct view_unrecorded wanted = {coin, page->walk.since_s, page->walk.end_s,
                                               is_orphaned};
        if (document_coins_has(sources, coin))
            view_offer_unrecorded(sources->view, &wanted, put_if_own,
                                  &(struct unrecorded_list){sink, &page->seen[coin]});
    }
}

static void put_unconfirmed(struct sink *sink, const void *page)
{
    put_unrecorded(sink, page, false);
}

static void put_orphaned(struct sink *sink, const void *page)
{
    put_unrecorded(sink, page, true);
}

static void put_gaps(struct sink *sink, const void *parent)
{
    const struct own_page *page = parent;
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++) {
        if (document_coins_has(sink->context, coin))
            document_each_gap(sink->context, coin, &page->period, document_put_gap, sink);
    }
}

static void put_notes(struct sink *sink, const void *parent)
{
    const struct own_page *page = parent;
    SINK_PUT_ARRAY(sink, page->noted.notes, page->noted.notes_count);
}

static const struct column own_columns[] = {
    COLUMN("zone", own_page, period.zone.name, TEXT, "Time zone of the periods."),
    LIST("coins", put_coins, coin_schema, "Those of the pool, then those of earlier pools."),
    COLUMN("payees_count", own_page, payees_count, COUNT, "Paid addresses, counted in each coin."),
    LIST("payees", put_payees, payee_schema, "The first hundred of them, by coin."),
    LIST("gaps", put_gaps, document_gap_schema, "In the requested days or the hour after."),
    LIST("notes", put_notes, payment_csv_note_schema, "What else a reader must know."),
    LIST("payments", put_payments, payment_schema,
         "A page, the newest first. It exceeds `limit` to complete its last second."),
    COLUMN_NEXT(own_page, next),
    LIST("unconfirmed", put_unconfirmed, payment_schema,
         "About the newest 100 of each coin that are not confirmed yet. No sum has them."),
    LIST("orphaned", put_orphaned, payment_schema,
         "The same for recent blocks that the chain has replaced."),
};
static const struct schema own_schema = SCHEMA(own_page, own_columns, .name = "OwnPayments");

// The state outlasts a request while no payment is recorded, but a new miner can bring old
// payments.
static struct own_page *find_page(const struct document_sources *sources,
                                  struct document_call *call)
{
    struct own_page *page = document_state(call, sizeof(*page), clear_page);
    size_t addresses = 0;
    if (page->has_begun && !page->is_read)
        return page;
    miner_book_each_payout(sources->books->miner_book, count_own, &addresses);
    if (page->has_begun && page->addresses == addresses)
        return page;
    clear_page(page);
    memset(page, 0, sizeof(*page));
    page->addresses = addresses;
    page->has_begun = document_period_read(call, &page->period);
    if (!page->has_begun)
        return page;
    page->seen = memory_new(COINS_RECORDED_MAX, sizeof(*page->seen));
    begin_coin(sources, page, COIN_OWN);
    begin_left_out(sources, page);
    return page;
}

static void put_own_payments(const struct document_sources *sources, struct document_call *call,
                             struct sink *sink)
{
    if (!document_is_private(call) && document_hides_own_payments(sources)) {
        document_fail(
            call, 401, nullptr,
            "This node has an account or guests, so the owner's payments need a sign-in.");
        return;
    }
    struct own_page *page = find_page(sources, call);
    // A turn reads one page of a coin. A home with merged mining gets its answer in one turn.
    for (size_t i = 0; i < COINS_COUNT && call->status == 200; i++) {
        const enum coin coin = page->walk.coin;
        if (coin < COINS_RECORDED_MAX)
            read_page(sources, call, page);
        if (page->walk.coin == coin)
            break;
    }
    if (call->status == 200 && document_stepped(call, page->walk.coin == COINS_RECORDED_MAX))
        find_notes(sources, call, page);
    if (call->status == 200)
        SINK_PUT(sink, page);
}

static const struct api_parameter own_parameters[] = {
    {PARAMETER_SINCE},
    {PARAMETER_UNTIL},
    {PARAMETER_ZONE},
    {PARAMETER_SUMS_BY},
    {PARAMETER_LIMIT(2000, 50)},
    {PARAMETER_FROM("`next` of the previous page; 0: the newest.")},
};

const struct document own_payments_document = {
    .route = {.name = "own_payments",
              .path = "own-payments",
              .summary = "The owner's payments, of every address, coin and earlier pool.",
              .doc = "Guests are left out. A node with an account or guests answers only after a "
                     "sign-in.",
              API_PARAMETERS(own_parameters),
              .schema = &own_schema},
    .life_ms = 1000,
    .has_private_part = true,
    .has_lasting_state = true,
    .put = put_own_payments,
};
