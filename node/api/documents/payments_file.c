// Builds the CSV file of payments; no other code decides its rows and notes. Three documents serve
// it. The document "payments_csv" is the finished file of one address; "payments_file" has that
// file and its notes, read at the same moment. The document "payment_rows" has the same rows and
// notes in pages, also for all miners; `shoal payouts --csv` joins the pages, so that neither a
// large file nor a large table of prices is ever in the node.
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/documents/records.h"
#include "node/base/memory.h"
#include "node/base/collections/sorted.h"
#include "node/books/payments/payment_walk.h"
#include "node/coin/prices.h"
#include "node/view/node/node.h"

#define TIME_END_S (INT64_C(1) << 32) // after the time of any block

static_assert(ADDRESS_SIZE_MAX <= PAYMENT_CSV_ADDRESS_SIZE, "a row holds any address");

struct guest_row {
    char address[ADDRESS_SIZE_MAX];
};

struct file_page {
    struct payment_csv file;
    const char *chain;                   // of the requested address
    char next[PAYMENT_WALK_CURSOR_SIZE]; // "" on the last page
    const char *text;                    // of the finished file
    char node[CONFIG_NODE_NAME_SIZE];
    struct payment_csv_note scope; // "" for one address, whose payments are the same at all nodes
    bool omits_guests;
    struct guest_row *guests;
    size_t guests_count, guests_capacity;
};

// A script without an address has no rows.
static void add_rows(const struct document_sources *sources, struct view_payee payee,
                     const struct payment *payments, size_t count, struct payment_csv *file)
{
    struct payment_csv_row row;
    snprintf(row.coin, sizeof(row.coin), "%s", document_coin_label(sources, payee.coin));
    if (!address_encode(document_chain_params(sources, payee.coin), payee.script, row.address))
        return;
    for (size_t i = 0; i < count; i++) {
        const struct view_payment paid =
            view_recorded_payment(sources->view, payee.coin, payee.script, &payments[i]);
        row.time_s = paid.time_s;
        row.height = paid.height;
        row.amount_sats = paid.amount_sats;
        row.hash = paid.id;
        row.txid = paid.txid;
        row.is_mature = view_is_mature(paid.maturity);
        payment_csv_add(file, &row);
    }
}

static void add_gap(void *file, const struct document_gap *gap)
{
    payment_csv_add_note(file, "%s", gap->text);
}

// Only the first page lists the gaps. Later pages report just damaged records, because the disk may
// have failed since.
static void add_later_gap(void *file, const struct document_gap *gap)
{
    if (strcmp(gap->cause, gap_cause_word(GAP_DAMAGED)) == 0)
        payment_csv_add_note(file, "The disk has damaged records, so this file may lack payments.");
}

static void add_note(void *file, const struct payment_csv_note *note)
{
    payment_csv_add_note(file, "%s", note->text);
}

// The file of one address

// The file of an auxiliary address has only that coin.
static size_t count_payees(const struct view_payments *paid)
{
    return paid->is_aux ? 1 : paid->count;
}

static bool is_payment_before(const void *payment, const void *time_s)
{
    return ((const struct payment *)payment)->time < *(const int64_t *)time_s;
}

static size_t index_at(const struct payment_list *list, int64_t time_s)
{
    return sorted_index(&time_s, list->items, list->count, sizeof(*list->items), is_payment_before);
}

static size_t count_before(const struct view_payments *paid, int64_t time_s)
{
    size_t count = 0;
    for (size_t i = 0; i < count_payees(paid); i++)
        count += index_at(&paid->payees[i].list, time_s);
    return count;
}

// Adds the payments from from_s until before end_s. The first page (from_s is 0) also gets the
// notes.
static void add_address(const struct document_sources *sources,
                        const struct document_payments *payments, int64_t from_s, int64_t end_s,
                        struct payment_csv *file)
{
    for (size_t i = 0; i < count_payees(&payments->paid); i++) {
        const struct view_paid *paid = &payments->paid.payees[i];
        size_t first = index_at(&paid->list, from_s), end = index_at(&paid->list, end_s);
        if (first < end)
            add_rows(sources, (struct view_payee){paid->coin, &paid->script},
                     &paid->list.items[first], end - first, file);
    }
    document_payments_each_gap(sources, payments, from_s == 0 ? add_gap : add_later_gap, file);
    if (from_s == 0)
        document_payments_each_note(sources, payments, add_note, file);
}

// The first second after a full page. Pages are cut by time, because a new payment or auxiliary
// address would move an index between two requests, and rows would be repeated.
static int64_t find_page_end(const struct view_payments *paid, int64_t from_s)
{
    const size_t full = count_before(paid, from_s) + PAYMENT_WALK_PAGE_MAX;
    int64_t low = from_s, high = TIME_END_S;
    while (low < high) {
        int64_t middle = low + (high - low) / 2;
        if (count_before(paid, middle) < full)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static void refuse_cursor(struct document_call *call)
{
    document_fail(call, 400, "after", "\"after\" must be \"next\" of the previous page");
}

static void read_address_page(const struct document_sources *sources, struct document_call *call,
                              struct file_page *page)
{
    struct document_payments payments;
    char *remainder;
    int64_t from_s = strtoll(document_value(call, "after")->text, &remainder, 10);
    if (*remainder != '\0' || from_s < 0 || from_s >= TIME_END_S) {
        refuse_cursor(call);
        return;
    }
    if (document_payments_read(sources, call, &payments)) {
        int64_t end_s = find_page_end(&payments.paid, from_s);
        add_address(sources, &payments, from_s, end_s, &page->file);
        page->chain = document_chain_params(sources, payments.paid.payees[0].coin)->name;
        if (end_s < TIME_END_S)
            snprintf(page->next, sizeof(page->next), "%" PRId64, end_s);
    }
    view_payments_clear(&payments.paid);
}

// The file of all miners

struct own_miners {
    const struct document_sources *sources;
    enum coin coin;
    struct document_scripts known;
};

static bool is_script_before(const void *item, const void *key)
{
    return payments_compare_scripts(item, key) < 0;
}

static enum found filter_payouts(void *context, const struct script *script, struct script *next)
{
    const struct document_scripts *known = &((const struct own_miners *)context)->known;
    size_t i = sorted_index(script, known->items, known->count, sizeof(*script), is_script_before);
    *next = i < known->count ? known->items[i] : (struct script){.size = 0};
    return script_equal(next, script) ? FOUND_YES : FOUND_NO;
}

// Accepts the auxiliary addresses that are paired with a miner of this node. An address without any
// recorded miner usually belongs to another shoal pool.
static enum found filter_by_pairs(void *context, const struct script *script, struct script *next)
{
    const struct own_miners *miners = context;
    struct document_paid_payee payee = {.payee = {miners->coin, script}};
    (void)next;
    enum found found = document_find_miner(miners->sources, &payee);
    return found == FOUND_YES && !payee.is_known_here ? FOUND_NO : found;
}

static payment_walk_filter *choose_filter(struct own_miners *miners, enum coin coin)
{
    miners->coin = coin;
    if (document_coins_is_aux(miners->sources, coin))
        return filter_by_pairs;
    document_list_known_here(miners->sources, &miners->known);
    return filter_payouts;
}

static void add_guest(const struct document_sources *sources, struct view_payee payee,
                      struct file_page *page)
{
    page->guests = memory_grow(page->guests, page->guests_count, &page->guests_capacity,
                               sizeof(*page->guests));
    if (address_encode(document_chain_params(sources, payee.coin), payee.script,
                       page->guests[page->guests_count].address))
        page->guests_count++;
}

// Reads the next page of the walk's coin.
static void add_miners(const struct document_sources *sources, struct document_call *call,
                       struct payment_walk *walk, struct file_page *out)
{
    struct payment_csv *file = &out->file;
    struct payment_page page;
    document_found(call, payment_walk_read(sources->store, walk, &page));
    for (size_t i = 0; i < page.runs_count && call->status == 200; i++) {
        const struct payment_run *run = &page.runs[i];
        struct document_paid_payee payee = {.payee = {walk->coin, &run->script}};
        if (walk->filter != NULL)
            document_found(call, document_find_miner(sources, &payee));
        bool is_guest = payee.is_known_here && !payee.is_own;
        if (is_guest)
            add_guest(sources, payee.payee, out);
        if (!is_guest || !out->omits_guests)
            add_rows(sources, payee.payee, &page.payments.items[run->first], run->count, file);
    }
    payment_page_clear(&page);
}

// Resumes the walk at the cursor, trying each recorded coin from `first` on. With a NULL cursor,
// begins at the first such coin. False if none fits.
static bool resume(const struct document_sources *sources, struct payment_walk *walk,
                   enum coin first, const char *cursor)
{
    for (walk->coin = first; walk->coin < COINS_RECORDED_MAX; walk->coin++) {
        if (document_coins_has(sources, walk->coin) && payment_walk_resume(walk, cursor))
            return true;
    }
    return false;
}

static struct payment_csv_note scope_of(const struct document_sources *sources,
                                        const struct document_call *call, bool has_all)
{
    struct payment_csv_note scope;
    char node[DOCUMENT_THIS_NODE_SIZE];
    document_this_node(sources, call, node);
    if (has_all)
        snprintf(scope.text, sizeof(scope.text),
                 "This file covers all miners of shoal pools and all solo miners of shoal as "
                 "recorded by %s. It can include addresses that are not yours.",
                 node);
    else
        snprintf(
            scope.text, sizeof(scope.text),
            "This file covers only the addresses that have mined at %s. Their payments include "
            "work at other nodes: do not add up the files of several nodes.",
            node);
    return scope;
}

static void read_miners_page(const struct document_sources *sources, struct document_call *call,
                             struct file_page *page)
{
    const struct api_value *after = document_value(call, "after");
    struct document_period period;
    struct own_miners miners = {.sources = sources};
    struct payment_walk walk = {.context = &miners};
    if (!document_period_read(call, &period))
        return;
    document_period_bounds(&period, &walk.since_s, &walk.end_s);
    if (!resume(sources, &walk, COIN_OWN, after->is_given ? after->text : NULL)) {
        refuse_cursor(call);
        return;
    }
    page->omits_guests = strcmp(document_value(call, "miners")->text, "own") == 0;
    if (strcmp(document_value(call, "miners")->text, "all") != 0)
        walk.filter = choose_filter(&miners, walk.coin);
    page->scope = scope_of(sources, call, walk.filter == NULL);
    add_miners(sources, call, &walk, page);
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++) {
        if (document_coins_has(sources, coin))
            document_each_gap(sources, coin, &period, after->is_given ? add_later_gap : add_gap,
                              &page->file);
    }
    if (walk.filter != NULL && !after->is_given)
        document_note_forgotten(sources, call, &period, &page->file);
    free(miners.known.items);
    if (!walk.is_done || resume(sources, &walk, walk.coin + 1, NULL))
        payment_walk_write_cursor(&walk, page->next);
}

// The document "payment_rows"

static void put_rows(struct sink *sink, const void *parent)
{
    const struct file_page *page = parent;
    for (size_t i = 0; i < page->file.rows_count; i++)
        SINK_PUT(sink, &page->file.rows[i]);
}

static void put_notes(struct sink *sink, const void *parent)
{
    const struct file_page *page = parent;
    for (size_t i = 0; i < page->file.notes_count; i++)
        SINK_PUT(sink, &page->file.notes[i]);
}

static void put_guests(struct sink *sink, const void *parent)
{
    const struct file_page *page = parent;
    for (size_t i = 0; i < page->guests_count; i++)
        SINK_PUT(sink, &page->guests[i]);
}

static const struct column guest_columns[] = {
    COLUMN("address", guest_row, address, TEXT, "Of either coin."),
};
static const struct schema guest_schema = SCHEMA(guest_row, guest_columns);

static const struct column page_columns[] = {
    COLUMN("chain", file_page, chain, TEXT, "Chain of `address`; null without one.",
           .null = IF_UNSET),
    COLUMN_NODE(file_page, node),
    COLUMN("scope", file_page, scope.text, TEXT,
           "Whose payments the file has; null with `address`.", .null = IF_ZERO),
    LIST("payments", put_rows, payment_csv_row_schema, "By coin and address, not by time."),
    LIST("notes", put_notes, payment_csv_note_schema,
         "Gaps, and what else a reader must know. Collect those of all pages."),
    LIST("guests", put_guests, guest_schema,
         "Paid addresses of this page that only guests have used here. Empty with `address`, and "
         "for all miners."),
    COLUMN("next", file_page, next, TEXT, "`after` of the next page; null: this is the last one.",
           .null = IF_ZERO),
};
static const struct schema page_schema = SCHEMA(file_page, page_columns, .name = "PaymentRows");

static void put_page(const struct document_sources *sources, struct document_call *call,
                     struct sink *sink)
{
    struct file_page page = {.chain = NULL};
    view_node_name(sources->view, document_is_private(call), page.node);
    if (document_value(call, "address")->is_given)
        read_address_page(sources, call, &page);
    else if (document_value(call, "coin")->is_given || document_value(call, "chain")->is_given)
        document_fail(call, 400, "address", "\"coin\" and \"chain\" need \"address\"");
    else
        read_miners_page(sources, call, &page);
    if (call->status == 200)
        SINK_PUT(sink, &page);
    payment_csv_clear(&page.file);
    free(page.guests);
}

static const struct api_parameter page_parameters[] = {
    {"miners", API_WORD, .words = "here all own",
     .meaning = "here: those that have ever mined at this node. all: also those at other nodes "
                "and in other shoal pools, and all solo miners of shoal. "
                "own: as here, without guests."},
    {PARAMETER_ADDRESS("Instead of `miners`: the address whose file is wanted.")},
    {PARAMETER_COIN},
    {PARAMETER_RECORDED_CHAIN},
    {"after", API_NAME, .min = 1, .max = PAYMENT_WALK_CURSOR_SIZE - 1,
     .meaning = "`next` of the previous page. Repeat the other parameters."},
    {PARAMETER_SINCE},
    {PARAMETER_UNTIL},
    {PARAMETER_ZONE},
};

const struct document payment_rows_document = {
    .route = {.name = "payment_rows",
              .path = "payments",
              .role = API_VIEWER,
              .summary = "The rows and notes of the file of payments, for many miners or for one.",
              .doc = "A page has up to about 2000 payments, and can be empty before the last one.",
              API_PARAMETERS(page_parameters),
              .schema = &page_schema},
    .life_ms = 1000,
    .put = put_page,
};

// The documents "payments_csv" and "payments_file"

static void read_price(const struct document_sources *sources, struct document_call *call,
                       const char *parameter, enum coin coin, struct payment_csv *file)
{
    const struct api_value *value = document_value(call, parameter);
    const struct chain_params *chains[COINS_RECORDED_MAX];
    const struct coin_prices_input input = {value->text, "", chains, coin};
    struct error error;
    if (!value->is_given || call->status != 200)
        return;
    for (enum coin each = COIN_OWN; each < COINS_RECORDED_MAX; each++)
        chains[each] =
            document_coins_has(sources, each) ? document_chain_params(sources, each) : NULL;
    if (!coin_prices_read(&file->prices[coin], &input, &error) ||
        !payment_csv_check_prices(file, &error))
        document_fail(call, 400, parameter, "\"%s\": %s", parameter, error.text);
}

// "price" is for the coin of the address. False if the call has failed.
static bool read_prices(const struct document_sources *sources, struct document_call *call,
                        const struct document_payments *payments, struct payment_csv *file)
{
    enum coin coin = payments->paid.payees[0].coin,
              aux = payments->paid.is_aux ? coin : payments->paid.other;
    const struct api_value *price = document_value(call, "price");
    const struct api_value *aux_price = document_value(call, "aux_price");
    if (aux_price->is_given && !payments->paid.is_aux && !payments->paid.has_other)
        document_fail(call, 400, "aux_price", "this coin was mined with no auxiliary chain");
    else if (aux_price->is_given && price->is_given && payments->paid.is_aux)
        document_fail(call, 400, "price",
                      "the file of an auxiliary address has one coin: give only one price");
    read_price(sources, call, "price", coin, file);
    read_price(sources, call, "aux_price", aux, file);
    return call->status == 200;
}

// Leaves the notes in `file`, which the caller clears.
static void make_file(const struct document_sources *sources, struct document_call *call,
                      struct payment_csv *file, struct buffer *out)
{
    struct document_payments payments;
    *file = (struct payment_csv){.csv.zone = &payments.period.zone};
    payment_csv_set_format(file, document_value(call, "format")->text);
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++)
        file->labels[coin] =
            document_coins_has(sources, coin) ? document_coin_label(sources, coin) : NULL;
    if (document_payments_read(sources, call, &payments) &&
        read_prices(sources, call, &payments, file)) {
        add_address(sources, &payments, 0, TIME_END_S, file);
        payment_csv_write(file, out);
    }
    file->csv.zone = NULL;
    view_payments_clear(&payments.paid);
}

static void write_file(const struct document_sources *sources, struct document_call *call,
                       struct buffer *out)
{
    struct payment_csv file;
    make_file(sources, call, &file, out);
    call->notes_count = file.notes_count;
    payment_csv_clear(&file);
}

static const struct column file_columns[] = {
    LIST("notes", put_notes, payment_csv_note_schema,
         "Gaps, and what else a reader of this file must know."),
    COLUMN("text", file_page, text, TEXT, "The whole CSV file."),
};
static const struct schema file_schema = SCHEMA(file_page, file_columns, .name = "PaymentsFile");

static void put_file(const struct document_sources *sources, struct document_call *call,
                     struct sink *sink)
{
    struct file_page page = {.text = NULL};
    struct buffer text;
    buffer_init(&text, DOCUMENT_SIZE_MAX);
    make_file(sources, call, &page.file, &text);
    write_u8(&text, 0);
    page.text = (const char *)text.data;
    if (text.failed)
        document_fail(call, 500, NULL, "the document is too large");
    if (call->status == 200)
        SINK_PUT(sink, &page);
    buffer_clear(&text);
    payment_csv_clear(&page.file);
}

static const struct api_parameter payments_csv_parameters[] = {
    {PARAMETER_PAYEE_OF_BOTH},
    {PARAMETER_SINCE},
    {PARAMETER_UNTIL},
    {PARAMETER_ZONE},
    {PARAMETER_COIN},
    {PARAMETER_RECORDED_CHAIN},
    {"format", API_WORD, .words = CSV_FORMS " " TAX_PROGRAMS,
     .meaning = "Separator of the cells; decimal-comma: semicolons, and commas in numbers; plain: "
                "for databases and programs; koinly, cointracking: for these tax programs."},
    {"price", API_NAME, .min = 1, .max = 255,
     .meaning =
         "Price of the coin of the address, or several with the dates from which they apply: "
         "2026-01 61000 2026-02 58000.50. Adds the columns price and value. Koinly needs a "
         "currency: 90 EUR."},
    {"aux_price", API_NAME, .min = 1, .max = 255,
     .meaning = "The same for the coin of the auxiliary chain."},
};

const struct document payments_csv_document = {
    .route =
        {.name = "payments_csv",
         .path = "addresses/{address}/payments.csv",
         .summary = "The same payments as a CSV file, the oldest first.",
         .doc =
             "Columns: date, coin, block, hash, amount, address, with prices also price "
             "and value, and txid. An unknown price or txid is empty. The file of a payout "
             "address also has the payments to its auxiliary addresses. Gaps and notes "
             "follow as rows whose only cell begins with `Note:`. The plain format has the "
             "columns time, coin, height, hash, amount, address, is_mature and txid, and "
             "no such rows; neither have the formats of tax programs. If a file has gaps or notes, "
             "the header field `Shoal-Notes` has their number, and `payments/file` their texts.",
         API_PARAMETERS(payments_csv_parameters),
         .media_type = "text/csv"},
    .life_ms = 1000,
    .write_csv = write_file,
};

const struct document payments_file_document = {
    .route = {.name = "payments_file",
              .path = "addresses/{address}/payments/file",
              .summary = "The CSV file of payments together with its gaps and notes.",
              .doc = "For the formats that have no rows of notes.",
              API_PARAMETERS(payments_csv_parameters),
              .schema = &file_schema},
    .life_ms = 1000,
    .put = put_file,
};
