// The document "pool_payments": the payments to all miners of this node, or to the whole pool, from
// which `shoal payouts --csv` makes its file.
#include <stdlib.h>
#include <string.h>
#include "node/api/documents/report_records.h"
#include "node/books/payments/payment_walk.h"
#include "node/view/view_payments.h"

struct pool_page {
    enum coin coin;
    struct report_period period;
    struct payment_page page;
    char next[PAYMENT_WALK_CURSOR_SIZE]; // "" on the last page
};

struct paid_run {
    struct report_paid_payee payee;
    const struct payment *payments;
    size_t count;
};

struct walked_row {
    struct payment payment;
    int64_t found_at;
    struct view_maturity maturity;
};

static void put_payments(struct sink *sink, const void *parent)
{
    const struct paid_run *run = parent;
    const struct report_sources *sources = sink->context;
    for (size_t i = 0; i < run->count; i++) {
        const struct payment *payment = &run->payments[i];
        struct walked_row row = {
            *payment, payment->time,
            view_recorded_maturity(sources->view, run->payee.payee.coin, payment)};
        SINK_PUT(sink, &row);
    }
}

static const struct column payment_columns[] = {
    COLUMN("height", walked_row, payment.height, COUNT, "Height of the block."),
    COLUMN("id", walked_row, payment.id, BLOCK_ID, "Hash of the block."),
    COLUMN_TXID(walked_row, payment.txid),
    COLUMN("amount_sats", walked_row, payment.amount_sats, SATS, NULL),
    COLUMN("found_at", walked_row, found_at, TIME, "Time in the header of the block."),
    COLUMN_BLOCK_STATE(walked_row, maturity.state),
};
static const struct schema payment_schema = SCHEMA(walked_row, payment_columns);

static const struct column run_columns[] = {
    INLINE(paid_run, payee, report_paid_payee_schema),
    LIST("payments", put_payments, payment_schema, "The lowest block first."),
};
static const struct schema run_schema = SCHEMA(paid_run, run_columns);

static void put_runs(struct sink *sink, const void *parent)
{
    const struct pool_page *page = parent;
    for (size_t i = 0; i < page->page.runs_count; i++) {
        const struct payment_run *run = &page->page.runs[i];
        struct paid_run row = {.payee.payee = {page->coin, &run->script},
                               .payments = &page->page.payments.items[run->first],
                               .count = run->count};
        sink_found(sink, report_find_miner(sink->context, &row.payee));
        SINK_PUT(sink, &row);
    }
}

static void put_gaps(struct sink *sink, const void *parent)
{
    const struct pool_page *page = parent;
    report_put_gaps(sink, page->coin, &page->period);
}

static const struct column page_columns[] = {
    LIST("payees", put_runs, run_schema,
         "Ordered by script. The payments of the last one can continue on the next page."),
    COLUMN("next", pool_page, next, TEXT, "`after` of the next page; null: this is the last one.",
           .null = IF_ZERO),
    LIST("gaps", put_gaps, report_gap_schema, "Of this coin, in the requested days."),
};
static const struct schema page_schema = SCHEMA(pool_page, page_columns, .name = "PoolPayments");

struct own_miners {
    const struct report_sources *sources;
    enum coin coin;
    struct report_scripts known;
};

// The order of the keys of payments.
static int compare_scripts(const void *a, const void *b)
{
    const struct script *left = a, *right = b;
    if (left->size != right->size)
        return left->size < right->size ? -1 : 1;
    return memcmp(left->bytes, right->bytes, left->size);
}

static enum found filter_payouts(void *context, const struct script *script, struct script *next)
{
    const struct report_scripts *known = &((const struct own_miners *)context)->known;
    size_t low = 0, high = known->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (compare_scripts(&known->items[middle], script) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    *next = low < known->count ? known->items[low] : (struct script){.size = 0};
    return script_equal(next, script) ? FOUND_YES : FOUND_NO;
}

// An address of which the records name no miner may be that of a miner of this node.
static enum found filter_by_pairs(void *context, const struct script *script, struct script *next)
{
    const struct own_miners *miners = context;
    struct report_paid_payee payee = {.payee = {miners->coin, script}};
    (void)next;
    enum found found = report_find_miner(miners->sources, &payee);
    return found == FOUND_LATER                       ? found
           : found == FOUND_NO || payee.is_known_here ? FOUND_YES
                                                      : FOUND_NO;
}

static void read_page(const struct report_sources *sources, struct report_call *call,
                      struct payment_walk *walk, struct pool_page *page)
{
    struct own_miners miners = {.sources = sources, .coin = page->coin};
    if (strcmp(report_value(call, "miners")->text, "here") == 0) {
        walk->filter = report_coins_is_aux(sources, page->coin) ? filter_by_pairs : filter_payouts;
        walk->context = &miners;
    }
    if (walk->filter == filter_payouts)
        report_list_known_here(sources, &miners.known);
    if (miners.known.count > 0)
        qsort(miners.known.items, miners.known.count, sizeof(struct script), compare_scripts);
    report_found(call, payment_walk_read(sources->store, walk, &page->page));
    if (!walk->is_done)
        payment_walk_write_cursor(walk, page->next);
    free(miners.known.items);
}

static void put_pool_payments(const struct report_sources *sources, struct report_call *call,
                              struct sink *sink)
{
    const struct api_value *after = report_value(call, "after");
    struct pool_page page = {.next = ""};
    if (!report_coins_read(sources, call, &page.coin) || !report_period_read(call, &page.period))
        return;
    struct payment_walk walk = {.coin = page.coin};
    report_period_bounds(&page.period, &walk.since_s, &walk.end_s);
    if (!payment_walk_resume(&walk, after->is_given ? after->text : NULL)) {
        report_fail(call, 400, "after", "\"after\" must be \"next\" of the previous page");
        return;
    }
    read_page(sources, call, &walk, &page);
    if (call->status == 200)
        SINK_PUT(sink, &page);
    payment_page_clear(&page.page);
}

static const struct api_parameter pool_payments_parameters[] = {
    {PARAMETER_CHAIN},
    {PARAMETER_RECORDED_CHAIN},
    {"miners", API_WORD, .words = "here all",
     .meaning = "Those that have ever mined at this node, with the auxiliary addresses of unknown "
                "miners; or also those at other nodes."},
    {"after", API_NAME, .min = 1, .max = PAYMENT_WALK_CURSOR_SIZE - 1,
     .meaning = "`next` of the previous page. Repeat the other parameters."},
    {PARAMETER_SINCE},
    {PARAMETER_UNTIL},
    {PARAMETER_ZONE},
};

const struct report_document report_pool_payments_document = {
    .route = {.name = "pool_payments",
              .path = "payments",
              .role = API_VIEWER,
              .summary = "What blocks have paid in one coin to the miners of this node or pool.",
              .doc = "A page has at most 2000 payments, and can be empty before the last one.",
              API_PARAMETERS(pool_payments_parameters),
              .schema = &page_schema},
    .life_ms = 1000,
    .put = put_pool_payments,
};
