// The document "payment_rows": the rows and notes of the CSV file of payments in pages, for one
// address or for all miners. `shoal payouts --csv` joins the pages and adds the prices, so that the
// node never holds a large table of prices.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/documents/file_rows.h"
#include "node/base/memory.h"
#include "node/books/payments/payment_walk.h"
#include "node/view/node/node.h"

struct guest_row {
    char address[ADDRESS_SIZE_MAX];
};

struct file_page {
    struct payment_csv file;
    const char *chain;                   // of the requested address, or the requested one
    char next[PAYMENT_WALK_CURSOR_SIZE]; // "" on the last page
    char node[CONFIG_NODE_NAME_SIZE];
    struct payment_csv_note scope; // "" for one address, whose payments are the same at all nodes
    bool omits_guests;
    struct guest_row *guests;
    size_t guests_count, guests_capacity;
};

// The file of one address

static void refuse_cursor(struct document_call *call)
{
    document_fail(call, 400, "after", "\"after\" must be \"next\" of the previous page");
}

static void read_address_page(const struct document_sources *sources, struct document_call *call,
                              struct file_page *out)
{
    const struct api_value *after = document_value(call, "after");
    struct document_payments *begun = document_state(call, sizeof(*begun), nullptr);
    begun->is_later_page = after->is_given;
    if (!file_rows_begin(sources, call, begun))
        return;
    struct document_payments payments = *begun; // after a late read, the page begins again
    struct view_paid *paid = payments.paid.payees, *end = paid + payments.paid.count;
    out->chain = document_chain_params(sources, paid->coin)->name;
    while (after->is_given && paid < end &&
           !payment_walk_resume_script(&paid->walk, &paid->script, after->text))
        paid++;
    if (paid == end)
        refuse_cursor(call);
    while (paid < end && call->status == 200 && out->file.rows_count < PAYMENT_WALK_PAGE_MAX) {
        struct payment_page page;
        paid->walk.count_max = PAYMENT_WALK_PAGE_MAX - out->file.rows_count;
        document_found(call, payment_walk_read(sources->store, &paid->walk, &page));
        paid->total = page.payments.count;
        file_rows_add(sources, (struct view_payee){paid->coin, &paid->script}, page.payments,
                      nullptr, &out->file);
        payment_page_clear(&page);
        if (!paid->walk.is_done)
            break;
        paid++;
    }
    if (paid < end)
        payment_walk_write_cursor(&paid->walk, out->next);
    file_rows_add_address_notes(sources, &payments, !after->is_given, &out->file);
}

// The file of all miners

static void add_guest(const struct document_sources *sources, struct view_payee payee,
                      struct file_page *page)
{
    page->guests = memory_grow(page->guests, page->guests_count, &page->guests_capacity,
                               sizeof(*page->guests));
    if (address_encode(document_chain_params(sources, payee.coin), payee.script,
                       page->guests[page->guests_count].address))
        page->guests_count++;
}

static void note_login(const struct document_sources *sources, struct view_payee payee,
                       struct payment_csv *file)
{
    char address[ADDRESS_SIZE_MAX];
    if (address_encode(document_chain_params(sources, payee.coin), payee.script, address))
        payment_csv_add_note(file,
                             "This file leaves out the payments to %s, because its miner has only "
                             "logged in here. If the address is yours, make a file for it.",
                             address);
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
        if (walk->filter != nullptr)
            document_found(call, document_find_miner(sources, &payee));
        bool is_guest = payee.is_known_here && !payee.is_own;
        if (is_guest)
            add_guest(sources, payee.payee, out);
        if (walk->filter != nullptr && !payee.is_known_here)
            note_login(sources, payee.payee, file);
        else if (!is_guest || !out->omits_guests)
            file_rows_add(sources, payee.payee,
                          (struct payment_list){.items = &page.payments.items[run->first],
                                                .count = run->count},
                          nullptr, file);
    }
    payment_page_clear(&page);
}

// Resumes the walk at the cursor, trying each of the coins from `first` on. With a nullptr cursor,
// begins at the first such coin. False if none fits.
static bool resume(const struct document_coins *coins, struct payment_walk *walk, enum coin first,
                   const char *cursor)
{
    for (walk->coin = first; walk->coin < COINS_RECORDED_MAX; walk->coin++) {
        if (coins->has[walk->coin] && payment_walk_resume(walk, cursor))
            return true;
    }
    return false;
}

static struct payment_csv_note scope_of(const struct document_sources *sources,
                                        const struct document_call *call,
                                        const struct document_coins *coins, bool has_all)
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
    size_t size = strlen(scope.text);
    if (coins->left_out != nullptr)
        snprintf(scope.text + size, sizeof(scope.text) - size,
                 " It leaves out test coins, such as those of the chain %s, unless you name their "
                 "chain.",
                 coins->left_out);
    return scope;
}

struct miners_left_out {
    struct document_left_out pairs;
    struct document_scripts known;
};

static void clear_left_out(void *state)
{
    free(((struct miners_left_out *)state)->known.items);
}

// Adds the notes on the pairs of this node's miners that do not count. False if the call is
// repeated.
static bool note_left_out(const struct document_sources *sources, struct document_call *call,
                          const struct document_coins *coins, const struct payment_walk *period,
                          struct payment_csv *file)
{
    enum coin aux;
    if (!document_coins_find_aux(sources, coins, &aux))
        return true;
    struct miners_left_out *state = document_state(call, sizeof(*state), clear_left_out);
    if (state->known.count == 0) {
        document_list_known_here(sources, &state->known);
        state->pairs = (struct document_left_out){aux, period->since_s, period->end_s,
                                                  .is_of_all_miners = true};
    }
    if (!document_left_out_read(sources, call, &state->pairs, state->known.items,
                                state->known.count))
        return false;
    document_left_out_each_note(sources, &state->pairs, file_rows_add_note, file);
    return true;
}

static void read_miners_page(const struct document_sources *sources, struct document_call *call,
                             struct file_page *page)
{
    const struct api_value *after = document_value(call, "after");
    struct document_period period;
    struct document_miner_filter miners = {.sources = sources};
    struct payment_walk walk = {.context = &miners,
                                .txids = ledger_export_txids(sources->books->ledger)};
    struct document_coins coins;
    if (!document_period_read(call, &period) || !document_coins_read_all(sources, call, &coins))
        return;
    if (document_value(call, "chain")->is_given && document_coins_read(sources, call, &walk.coin))
        page->chain = document_chain_params(sources, walk.coin)->name;
    document_period_bounds(&period, &walk.since_s, &walk.end_s);
    if (!resume(&coins, &walk, COIN_OWN, after->is_given ? after->text : nullptr)) {
        refuse_cursor(call);
        return;
    }
    page->omits_guests = strcmp(document_value(call, "miners")->text, "own") == 0;
    miners.coin = walk.coin;
    walk.filter =
        strcmp(document_value(call, "miners")->text, "all") == 0 ? nullptr : document_filter_miners;
    if (walk.filter != nullptr && !after->is_given &&
        !note_left_out(sources, call, &coins, &walk, &page->file))
        return;
    page->scope = scope_of(sources, call, &coins, walk.filter == nullptr);
    add_miners(sources, call, &walk, page);
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++) {
        struct payment_csv_note note;
        if (!coins.has[coin])
            continue;
        document_each_gap(sources, coin, &period,
                          after->is_given ? file_rows_add_later_gap : file_rows_add_gap,
                          &page->file);
        if (!after->is_given && document_write_vouched(sources, coin, &period, &note))
            file_rows_add_note(&page->file, &note);
    }
    if (walk.filter != nullptr && !after->is_given)
        document_note_forgotten(sources, call, &coins, &period, &page->file);
    free(miners.known.items);
    if (!walk.is_done || resume(&coins, &walk, walk.coin + 1, nullptr))
        payment_walk_write_cursor(&walk, page->next);
}

// The document "payment_rows"

static void put_rows(struct sink *sink, const void *parent)
{
    const struct file_page *page = parent;
    SINK_PUT_ARRAY(sink, page->file.rows, page->file.rows_count);
}

static void put_guests(struct sink *sink, const void *parent)
{
    const struct file_page *page = parent;
    SINK_PUT_ARRAY(sink, page->guests, page->guests_count);
}

static const struct column guest_columns[] = {
    COLUMN("address", guest_row, address, TEXT, "Of either coin."),
};
static const struct schema guest_schema = SCHEMA(guest_row, guest_columns);

static const struct column page_columns[] = {
    COLUMN("chain", file_page, chain, TEXT, "Chain of `address` or `chain`; null without both.",
           .null = IF_UNSET),
    COLUMN_NODE(file_page, node),
    COLUMN("scope", file_page, scope.text, TEXT,
           "Whose payments the file has; null with `address`.", .null = IF_ZERO),
    LIST("payments", put_rows, payment_csv_row_schema, "By coin and address, not by time."),
    COLUMN("mature_at", file_page, file.mature_at_s, TIME,
           "When all payments of this page should be mature; null: they are.", .null = IF_ZERO),
    LIST("notes", file_rows_put_notes, payment_csv_note_schema,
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
    struct file_page page = {.chain = nullptr};
    view_node_name(sources->view, document_is_private(call), page.node);
    if (document_value(call, "address")->is_given)
        read_address_page(sources, call, &page);
    else if (document_value(call, "coin")->is_given)
        document_fail(call, 400, "address", "\"coin\" needs \"address\"");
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
    .route =
        {.name = "payment_rows",
         .path = "payments",
         .role = API_VIEWER,
         .summary = "The rows and notes of the file of payments, for many miners or for one.",
         .doc =
             "A page has at most 500 payments, and can be empty before the last one. "
             "Without `address` and `chain`, it has all coins, but no test coins beside real ones.",
         API_PARAMETERS(page_parameters),
         .schema = &page_schema},
    .life_ms = 1000,
    .put = put_page,
};
