// Builds the CSV file of payments; no other code decides its rows and notes. The document
// "payments_csv" is the finished file of one address, "payments_notes" has its notes, and
// "payments_file" has both. The document "payment_rows" has the same rows and notes in pages, also
// for all miners; `shoal payouts --csv` joins the pages, so that a large table of prices is never
// in the node.
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/documents/records.h"
#include "node/base/memory.h"
#include "node/books/payments/payment_walk.h"
#include "node/coin/prices.h"
#include "node/view/node/node.h"

#define WHOLE_SIZE_MAX (32u << 10) // a larger file is sent in parts

static_assert(ADDRESS_SIZE_MAX <= PAYMENT_CSV_ADDRESS_SIZE, "a row holds any address");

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

// The greatest heights among the rows of a coin, and among the mature ones.
struct row_heights {
    int64_t all, mature;
};

static void raise_heights(struct row_heights *heights, struct row_heights to)
{
    heights->all = to.all > heights->all ? to.all : heights->all;
    heights->mature = to.mature > heights->mature ? to.mature : heights->mature;
}

// A script without an address has no rows. Payments above `limit` count as not yet made, or as not
// yet mature; nullptr: there is none. Returns the heights of the added rows.
static struct row_heights add_rows(const struct document_sources *sources, struct view_payee payee,
                                   struct payment_list payments, const struct row_heights *limit,
                                   struct payment_csv *file)
{
    struct row_heights added = {};
    struct payment_csv_row row;
    const int64_t now_s = wall_seconds(view_now(sources->view).wall);
    snprintf(row.coin, sizeof(row.coin), "%s", document_coin_label(sources, payee.coin));
    if (!address_encode(document_chain_params(sources, payee.coin), payee.script, row.address))
        return added;
    for (size_t i = 0; i < payments.count; i++) {
        const struct view_payment paid =
            view_recorded_payment(sources->view, payee.coin, payee.script, &payments.items[i]);
        if (limit != nullptr && paid.height > limit->all)
            continue;
        row.time_s = paid.time_s;
        row.height = paid.height;
        row.amount_sats = paid.amount_sats;
        row.hash = paid.id;
        row.txid = paid.txid;
        row.is_mature =
            view_is_mature(paid.maturity) && (limit == nullptr || paid.height <= limit->mature);
        if (!row.is_mature && now_s + paid.maturity.spendable_in_s > file->mature_at_s)
            file->mature_at_s = now_s + paid.maturity.spendable_in_s;
        payment_csv_add(file, &row);
        raise_heights(&added, (struct row_heights){row.height, row.is_mature ? row.height : 0});
    }
    return added;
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
static bool begin_file(const struct document_sources *sources, struct document_call *call,
                       struct document_payments *payments)
{
    const bool has_begun = document_payments_begin(sources, call, payments);
    if (has_begun && payments->paid.is_aux)
        payments->paid.count = 1;
    return has_begun;
}

static void add_address_notes(const struct document_sources *sources,
                              const struct document_payments *payments, bool is_first,
                              struct payment_csv *file)
{
    document_payments_each_gap(sources, payments, is_first ? add_gap : add_later_gap, file);
    document_payments_each_note(sources, payments, is_first, add_note, file);
}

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
    if (!begin_file(sources, call, begun))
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
        add_rows(sources, (struct view_payee){paid->coin, &paid->script}, page.payments, nullptr,
                 &out->file);
        payment_page_clear(&page);
        if (!paid->walk.is_done)
            break;
        paid++;
    }
    if (paid < end)
        payment_walk_write_cursor(&paid->walk, out->next);
    add_address_notes(sources, &payments, !after->is_given, &out->file);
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
            add_rows(sources, payee.payee,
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
    document_left_out_each_note(sources, &state->pairs, add_note, file);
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
        document_each_gap(sources, coin, &period, after->is_given ? add_later_gap : add_gap,
                          &page->file);
        if (!after->is_given && document_write_vouched(sources, coin, &period, &note))
            add_note(&page->file, &note);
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

static void put_notes(struct sink *sink, const void *parent)
{
    const struct payment_csv *file = parent; // the first member of each parent
    SINK_PUT_ARRAY(sink, file->notes, file->notes_count);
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

// The finished file. Its notes depend on all rows, and an answer begins with them or their number.
// A first pass therefore finds the notes, and keeps the text only if that is short. Otherwise a
// second pass writes the parts. That can take minutes, so it writes the file as of the first pass:
// with its gaps, and without the payments that have come or matured since.

struct first_pass {
    bool has_ended;
    struct row_heights heights[COINS_RECORDED_MAX];
    struct payment_csv address_notes; // has no rows
    size_t damaged_count;             // gaps of GAP_DAMAGED
};

struct file_pass {
    struct payment_csv file;
    struct document_payments payments;
    struct buffer kept;
    size_t dropped_size;
    const char *text; // `kept` with a terminating zero
    struct first_pass first;
};

static void refuse_change(struct document_call *call)
{
    document_fail(call, 409, nullptr, "the records have changed: try again");
}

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
            document_coins_has(sources, each) ? document_chain_params(sources, each) : nullptr;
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

// Keeps only what the second pass needs of the first.
static void end_pass(struct file_pass *pass)
{
    const struct first_pass first = pass->first;
    payment_csv_clear(&pass->file);
    view_payments_clear(&pass->payments.paid);
    buffer_clear(&pass->kept);
    memset(pass, 0, sizeof(*pass));
    pass->first = first;
    pass->first.has_ended = true;
}

static void clear_pass(void *state)
{
    struct file_pass *pass = state;
    end_pass(pass);
    payment_csv_clear(&pass->first.address_notes);
}

static void count_damaged(void *count, const struct document_gap *gap)
{
    *(size_t *)count += strcmp(gap->cause, gap_cause_word(GAP_DAMAGED)) == 0 ? 1 : 0;
}

// Of the gaps that have begun since the first pass, only damage can have cost this file a row.
static void add_pass_notes(const struct document_sources *sources, struct document_call *call,
                           struct file_pass *pass)
{
    struct first_pass *first = &pass->first;
    size_t damaged_count = 0;
    document_payments_each_gap(sources, &pass->payments, count_damaged, &damaged_count);
    if (!first->has_ended) {
        first->damaged_count = damaged_count;
        add_address_notes(sources, &pass->payments, true, &first->address_notes);
    }
    if (damaged_count > first->damaged_count)
        refuse_change(call);
    for (size_t i = 0; i < first->address_notes.notes_count; i++)
        add_note(&pass->file, &first->address_notes.notes[i]);
}

static bool begin_pass(const struct document_sources *sources, struct document_call *call,
                       struct file_pass *pass)
{
    struct payment_csv *file = &pass->file;
    pass->kept = buffer_init(SIZE_MAX);
    file->csv.zone = &pass->payments.period.zone;
    payment_csv_set_format(file, document_value(call, "format")->text);
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++)
        file->labels[coin] =
            document_coins_has(sources, coin) ? document_coin_label(sources, coin) : nullptr;
    return begin_file(sources, call, &pass->payments) &&
           read_prices(sources, call, &pass->payments, file);
}

// Appends the next batch of rows to `kept`, and the notes after the last. nullptr if the call has
// failed or is late.
static struct file_pass *write_batch(const struct document_sources *sources,
                                     struct document_call *call)
{
    struct file_pass *pass = document_state(call, sizeof(*pass), clear_pass);
    struct view_payments *paid = &pass->payments.paid;
    if ((!pass->payments.has_begun && !begin_pass(sources, call, pass)) ||
        !document_found(call, view_payments_next(sources->view, paid)))
        return nullptr;
    for (const struct view_paid *at = paid->payees; at < paid->payees + paid->count; at++) {
        struct row_heights *heights = &pass->first.heights[at->coin];
        raise_heights(heights,
                      add_rows(sources, (struct view_payee){at->coin, &at->script},
                               (struct payment_list){.items = at->list.items, .count = at->ready},
                               pass->first.has_ended ? heights : nullptr, &pass->file));
    }
    if (paid->is_done)
        add_pass_notes(sources, call, pass);
    (paid->is_done ? payment_csv_write : payment_csv_write_rows)(&pass->file, &pass->kept);
    return pass;
}

// One step of the first pass. nullptr until it has ended.
static struct file_pass *find_notes(const struct document_sources *sources,
                                    struct document_call *call, size_t size_max, bool keeps_text)
{
    struct file_pass *pass = write_batch(sources, call);
    if (pass == nullptr)
        return nullptr;
    if (pass->dropped_size + pass->kept.size > size_max)
        document_fail(call, 400, "since",
                      "the file exceeds %zu MiB: choose a shorter period, or use payments.csv",
                      size_max >> 20);
    if (!keeps_text ||
        (call->accepts_parts && pass->dropped_size + pass->kept.size > WHOLE_SIZE_MAX)) {
        pass->dropped_size += pass->kept.size;
        buffer_clear(&pass->kept);
    }
    if (call->status != 200 || !document_stepped(call, pass->payments.paid.is_done))
        return nullptr;
    call->has_parts = keeps_text && pass->dropped_size > 0;
    call->notes_count = pass->file.notes_count;
    return pass;
}

static void write_file(const struct document_sources *sources, struct document_call *call,
                       struct buffer *out)
{
    struct file_pass *pass = find_notes(sources, call, SIZE_MAX, true);
    if (pass != nullptr)
        write_bytes(out, pass->kept.data, pass->kept.size);
}

// Writes the text as the middle or the end of a document's last member.
static void continue_json(const struct buffer *text, bool is_last, struct buffer *out)
{
    struct json_writer writer = json_writer_init(out);
    json_write_text_sized(&writer, nullptr, text->size == 0 ? "" : (const char *)text->data,
                          text->size);
    buffer_consume(out, 1);
    out->size--;
    write_text(out, is_last ? "\"}" : "");
}

// The answer breaks off if it has announced too few notes, as when older payments have been read.
static void write_part(const struct document_sources *sources, struct document_call *call,
                       struct buffer *out)
{
    struct file_pass *pass = call->progress->state;
    if (pass->payments.paid.is_done)
        end_pass(pass);
    if (write_batch(sources, call) == nullptr || call->status != 200)
        return;
    call->has_parts = !pass->payments.paid.is_done;
    if (pass->file.notes_count > call->notes_count)
        refuse_change(call);
    else if (call->document->write_csv != nullptr)
        write_bytes(out, pass->kept.data, pass->kept.size);
    else
        continue_json(&pass->kept, !call->has_parts, out);
    buffer_clear(&pass->kept);
}

static const struct column file_columns[] = {
    LIST("notes", put_notes, payment_csv_note_schema,
         "Gaps, and what else a reader of this file must know."),
    COLUMN("text", file_pass, text, TEXT, "The whole CSV file."),
};
static const struct schema file_schema = SCHEMA(file_pass, file_columns, .name = "PaymentsFile");

static const struct column notes_columns[] = {
    LIST("notes", put_notes, payment_csv_note_schema, "As in `payments/file`."),
};
static const struct schema notes_schema = SCHEMA(file_pass, notes_columns, .name = "PaymentsNotes");

static void put_file(const struct document_sources *sources, struct document_call *call,
                     struct sink *sink)
{
    const bool has_text = call->document->route.schema == &file_schema;
    struct file_pass *pass =
        find_notes(sources, call, has_text ? DOCUMENT_SIZE_MAX : SIZE_MAX, has_text);
    if (pass == nullptr)
        return;
    write_u8(&pass->kept, 0);
    pass->text = (const char *)pass->kept.data;
    SINK_PUT(sink, pass);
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
             "and value, txid and mature. An unknown price or txid is empty. The file of a payout "
             "address also has the payments to its auxiliary addresses. Gaps and notes "
             "follow as rows whose only cell begins with `Note:`. The plain format has the "
             "columns time, coin, height, hash, amount, address, is_mature and txid, and "
             "no such rows; neither have the formats of tax programs, which leave out immature "
             "payments. If a file has gaps or notes, "
             "the header field `Shoal-Notes` has their number, and `payments/notes` their texts. "
             "A large file is sent in chunks, and a download that breaks off lacks the last chunk.",
         API_PARAMETERS(payments_csv_parameters),
         .media_type = "text/csv"},
    .life_ms = 1000,
    .write_csv = write_file,
    .write_part = write_part,
};

const struct document payments_file_document = {
    .route = {.name = "payments_file",
              .path = "addresses/{address}/payments/file",
              .summary = "The CSV file of payments together with its gaps and notes.",
              .doc = "Above 16 MiB of text, the status is 400.",
              API_PARAMETERS(payments_csv_parameters),
              .schema = &file_schema},
    .life_ms = 1000,
    .put = put_file,
    .write_part = write_part,
};

const struct document payments_notes_document = {
    .route = {.name = "payments_notes",
              .path = "addresses/{address}/payments/notes",
              .summary = "The gaps and notes of the CSV file of payments.",
              API_PARAMETERS(payments_csv_parameters),
              .schema = &notes_schema},
    .life_ms = 1000,
    .put = put_file,
};
