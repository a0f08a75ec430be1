// The documents "addresses" and "address": all miners of this node by payout address, and one
// address with its workers, expected payouts and past payouts.
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/notify/notify.h"
#include "node/api/documents/report_parts.h"

struct miner_list {
    struct miner_view *items;
    size_t count;
};

static void add_miner(void *context, const struct miner_view *view)
{
    struct miner_list *list = context;
    list->items[list->count++] = *view;
}

// Largest first. Equal (idle) addresses: the last share first.
static int compare_miners(const void *a, const void *b)
{
    const struct miner_view *left = a, *right = b;
    double difference = right->figures.hashrates[RATE_10M] - left->figures.hashrates[RATE_10M];
    if (difference < 0 || difference > 0)
        return difference > 0 ? 1 : -1;
    if (left->figures.share_at.ms != right->figures.share_at.ms)
        return right->figures.share_at.ms > left->figures.share_at.ms ? 1 : -1;
    return script_compare(&left->payout, &right->payout);
}

struct address_row {
    struct miner_view view;
    struct worker_counts workers;
};

static const struct column address_row_columns[] = {
    INLINE(address_row, view.payout, report_payee_schema),
    COLUMN("workers_count", address_row, view.workers_count, COUNT,
           "Workers of this address that the node remembers, connected or not.", .head = "workers"),
    COLUMNS_IDLE(address_row, workers, ""),
    COLUMN("connections", address_row, view.connections, COUNT, "Open connections of its workers.",
           .head = "connections"),
    INLINE(address_row, view.figures, report_figures_schema),
};
static const struct schema address_row_schema = SCHEMA(address_row, address_row_columns);

struct addresses_page {
    struct miner_list list;
    struct worker_counts workers;
    struct report_page page;
};

static void put_page_addresses(struct sink *sink, const void *parent)
{
    const struct report_sources *sources = sink->context;
    const struct addresses_page *page = parent;
    struct now now = net_loop_now(sources->loop);
    for (size_t i = page->page.begin; i < page->page.end; i++) {
        const struct miner_view *view = &page->list.items[i];
        struct address_row row = {
            *view, miner_book_count_workers(sources->miner_book, &view->payout, now)};
        SINK_PUT(sink, &row);
    }
}

static const struct column addresses_columns[] = {
    COLUMN("total", addresses_page, list.count, COUNT, "Addresses on all pages together."),
    COLUMNS_IDLE(addresses_page, workers, ", on all pages together"),
    LIST("addresses", put_page_addresses, address_row_schema,
         "Miners by payout address, the highest hashrate first."),
    COLUMN_NEXT(addresses_page, page.next),
};
static const struct schema addresses_schema =
    SCHEMA(addresses_page, addresses_columns, .name = "Addresses");

static void put_addresses(const struct report_sources *sources, struct report_call *call,
                          struct sink *sink)
{
    struct now now = net_loop_now(sources->loop);
    struct addresses_page page = {.workers =
                                      miner_book_count_workers(sources->miner_book, NULL, now)};
    struct miner_list *list = &page.list;
    list->items = memory_new(miner_book_count(sources->miner_book), sizeof(*list->items));
    miner_book_each(sources->miner_book, now, add_miner, list);
    qsort(list->items, list->count, sizeof(*list->items), compare_miners);
    page.page = report_page(call, list->count);
    SINK_PUT(sink, &page);
    free(list->items);
}

static const struct api_parameter addresses_parameters[] = {{PARAMETER_LIMIT(500, 50)},
                                                            {PARAMETER_SKIPPED}};

const struct report_document report_addresses_document = {
    .route = {.name = "addresses",
              .path = "addresses",
              .summary = "Miners of this node by payout address, the highest hashrate first.",
              .doc = "The figures outlast connections and restarts. The node remembers 4096 "
                     "addresses and 131072 workers; those idle for longest are forgotten first.",
              API_PARAMETERS(addresses_parameters),
              .schema = &addresses_schema},
    .life_ms = 1000,
    .put = put_addresses,
};

// How the next block pays the address: exactly, or by lot (docs/protocol.md, section 8).
struct outlook {
    bool is_decided; // the block has a list of payees that includes the address
    bool is_exact;
    uint64_t drawn_sats; // payout from the next block; 0 for none
    uint64_t expected_sats;
    const char *explanation;
};

// The part of the address in the newest credited work: its chance to find the next block.
static double part_of_newest(const struct report_sources *sources, const struct script *script)
{
    struct link_view tip;
    struct script_weights weights;
    sharechain_tip(sources->sharechain, &tip);
    struct window_view window = {.epoch = tip.id};
    sharechain_window(sources->sharechain, &tip.id, &window);
    sharechain_script_weights(sources->sharechain, script, &tip.id, &weights);
    double sum = u256_to_double(&window.sum);
    return sum > 0 ? u256_to_double(&weights.window) / sum : report_hashrate_part(sources, script);
}

static struct outlook make_outlook(const struct report_sources *sources,
                                   const struct script *script, double part)
{
    const struct mint *mint = sources->work->mint;
    if (mint == NULL)
        return (struct outlook){
            .explanation =
                "No work yet: the node waits for a block template, or is still syncing."};
    double value = (double)mint->coinbase_value;
    struct outlook outlook = {.expected_sats = (uint64_t)(part * value)};
    if (mint->is_alone) {
        outlook.explanation = "Miners mine solo until this node has synced with a peer: a block "
                              "pays only the miner that finds it.";
        return outlook;
    }
    if (mint->is_solo) {
        outlook.expected_sats = (uint64_t)(part_of_newest(sources, script) * value);
        outlook.explanation =
            mint->is_detached
                ? "The pool records no work at the moment: a block pays only the miner that finds "
                  "it."
                : "Shared payouts have not started: a block pays only the miner that finds it.";
        return outlook;
    }
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    size_t count = mint_outputs(mint, COIN_OWN, NULL, outputs), index = 0;
    while (index < count && !script_equal(&outputs[index].script, script))
        index++;
    bool is_paid = index < count;
    outlook.drawn_sats = is_paid ? outputs[index].amount : 0;
    outlook.is_exact = is_paid && index < payout_plan_exact(mint->plan);
    outlook.is_decided = part > 0;
    if (part <= 0 &&
        miner_book_solo_part(sources->miner_book, script, net_loop_now(sources->loop)) >= 1)
        outlook.explanation = "All miners of this address mine solo: only a block that they find "
                              "pays it, and pays it alone.";
    else if (part <= 0)
        outlook.explanation = "No work of this address counts for the pool's next block. New work "
                              "counts after about six blocks of the coin.";
    else if (outlook.is_exact)
        outlook.explanation = "Every block of the pool pays exactly this part.";
    else if (is_paid)
        outlook.explanation = "This part is too small for a payout from every block, so payouts "
                              "are drawn by lot. On average they equal the part. The next block "
                              "pays this address.";
    else
        outlook.explanation = "This part is too small for a payout from every block, so payouts "
                              "are drawn by lot. On average they equal the part. The next block "
                              "does not pay this address.";
    return outlook;
}

struct address_page {
    struct miner_view view;
    bool is_known_here;
    struct worker_counts workers;
    size_t workers_mining, workers_shown;
    struct report_history history;
    struct script_weights weights;
    double part; // of the work in the paying window
    struct outlook outlook;
    char notifications_url[600];
};

static const struct column pending_columns[] = {
    COLUMN("credited", script_weights, credited_after, DECIMAL,
           "Weight credited by links that are newer than the paying window."),
    COLUMN("loose", script_weights, loose, DECIMAL,
           "Weight of shares that no link has credited yet."),
    COLUMN("loose_count", script_weights, loose_count, COUNT, "Number of those shares."),
};
static const struct schema pending_schema = SCHEMA(script_weights, pending_columns);

static const struct column window_columns[] = {
    COLUMN("weight", address_page, weights.window, DECIMAL,
           "Credits of this address in the paying window."),
    COLUMN("part", address_page, part, ESTIMATE,
           "Fraction of the credits of all addresses in the window, from 0 to 1."),
};
static const struct schema window_schema = SCHEMA(address_page, window_columns);

static void put_workers(struct sink *sink, const void *parent)
{
    const struct address_page *page = parent;
    report_put_own_workers(sink, &page->view.payout, page->workers_shown);
}

static void put_earnings(struct sink *sink, const void *parent)
{
    const struct address_page *page = parent;
    report_put_earnings(sink, &page->view, page->part);
}

static void put_aux_earnings(struct sink *sink, const void *parent)
{
    const struct address_page *page = parent;
    report_put_aux_earnings(sink, &page->view);
}

static void put_paid(struct sink *sink, const void *parent)
{
    const struct address_page *page = parent;
    report_put_paid(sink, &page->view.payout);
}

static const struct column address_columns[] = {
    INLINE(address_page, view.payout, report_payee_schema),
    COLUMN("is_known_here", address_page, is_known_here, BOOL,
           "False if the address never mined here; the pool may still credit it."),
    COLUMN("workers_count", address_page, view.workers_count, COUNT,
           "Workers of this address that the node remembers, connected or not."),
    COLUMN("workers_mining", address_page, workers_mining, COUNT,
           "Workers in the states mining and low (see Worker)."),
    COLUMNS_IDLE(address_page, workers, ""),
    COLUMN("connections", address_page, view.connections, COUNT,
           "Open connections of its workers."),
    INLINE(address_page, view.figures, report_figures_schema),
    NESTED("history", address_page, history, report_history_schema,
           "Hashrate and shares over time, the oldest entry first."),
    LIST("workers", put_workers, report_worker_schema, NULL),
    NESTED("pending", address_page, weights, pending_schema,
           "Work that counts in the pool but is not in the paying window yet."),
    GROUP("window", address_page, window_schema, "Work that the next block pays for."),
    COLUMN("expected_sats", address_page, outlook.expected_sats, SATS,
           "Average payout of the next block, by its part or by its chance to find the block."),
    COLUMN("next_block_sats", address_page, outlook.drawn_sats, SATS,
           "Payout of the next block as it is drawn now; 0: none."),
    COLUMN("is_exact", address_page, outlook.is_exact, BOOL,
           "True: paid exactly by each block; false: drawn by chance; null: neither yet.",
           .null = UNLESS(address_page, outlook.is_decided)),
    COLUMN("explanation", address_page, outlook.explanation, TEXT,
           "The same for people, in one or two sentences."),
    NESTED_BY("earnings", put_earnings, report_earnings_schema,
              "What it earns on average at its hashrate and the current difficulty. Luck decides "
              "about each block."),
    NESTED_BY("aux", put_aux_earnings, report_aux_earnings_schema,
              "What it earns on the auxiliary chain; only in pools that have one.",
              .omit = IF_UNSET),
    LIST("paid", put_paid, report_payment_schema,
         "Payouts of past blocks, the newest first, 100 at most."),
    COLUMN("notifications_url", address_page, notifications_url, TEXT,
           "Topic of ntfy with the notifications of this address; null: the operator offers none.",
           .null = IF_ZERO),
};
static const struct schema address_schema =
    SCHEMA(address_page, address_columns, .name = "Address");

// Reads the weights of the address and its part of the paying window.
static void weigh(const struct report_sources *sources, struct address_page *page)
{
    struct hash256 epoch = sources->work->mint != NULL ? report_epoch(sources, sources->work->mint)
                                                       : sources->pool->id;
    struct window_view window = {.epoch = epoch};
    sharechain_window(sources->sharechain, &epoch, &window);
    sharechain_script_weights(sources->sharechain, &page->view.payout, &epoch, &page->weights);
    double sum = u256_to_double(&window.sum);
    page->part = sum > 0 ? u256_to_double(&page->weights.window) / sum : 0;
}

static void put_address(const struct report_sources *sources, struct report_call *call,
                        struct sink *sink)
{
    struct script payout;
    if (!report_script(sources, call, "address", &payout))
        return;
    struct now now = net_loop_now(sources->loop);
    struct address_page page = {
        .workers = miner_book_count_workers(sources->miner_book, &payout, now),
        .workers_shown = report_number(call, "limit"),
        .history = {.payout = &payout},
    };
    page.is_known_here = miner_book_find(sources->miner_book, &payout, now, &page.view);
    page.view.payout = payout;
    page.workers_mining = page.workers.of[WORKER_MINING] + page.workers.of[WORKER_LOW];
    weigh(sources, &page);
    page.outlook = make_outlook(sources, &payout, page.part);
    if (sources->notify == NULL ||
        !notify_owner_url(sources->notify, &payout, page.notifications_url))
        page.notifications_url[0] = '\0';
    SINK_PUT(sink, &page);
}

static const struct api_parameter address_parameters[] = {
    {PARAMETER_PAYEE},
    {"limit", API_NUMBER, .min = 1, .max = 2000, .number = 2000,
     .meaning = "Maximum number of workers."},
};

const struct report_document report_address_document = {
    .route = {.name = "address",
              .path = "addresses/{address}",
              .summary = "One miner: its workers, pending work and payouts.",
              API_PARAMETERS(address_parameters),
              .schema = &address_schema},
    .life_ms = 1000,
    .put = put_address,
};
