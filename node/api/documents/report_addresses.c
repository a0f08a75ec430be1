// The documents "addresses" and "address": all miners of this node by payout address, and one
// address with its workers, expected payouts and past payouts.
#include <math.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/api/notify/notify.h"
#include "node/api/documents/report_parts.h"

#define STRETCH_MIN_S 60 // in shorter periods one lucky share would dominate the chart

void report_write_figures(struct json_writer *writer, const struct miner_figures *figures)
{
    json_write_estimate(writer, "hashrate_1m", figures->hashrates[RATE_1M]);
    json_write_estimate(writer, "hashrate_10m", figures->hashrates[RATE_10M]);
    json_write_estimate(writer, "hashrate_1h", figures->hashrates[RATE_1H]);
    json_write_estimate(writer, "hashrate_24h", figures->hashrates[RATE_1D]);
    report_write_verdicts(writer, figures->shares);
    json_write_estimate(writer, "work_accepted", figures->work_accepted);
    json_write_double(writer, "best_difficulty",
                      figures->best_difficulty > 0 ? figures->best_difficulty : NAN);
    report_write_nonzero(writer, "best_at", (uint64_t)wall_seconds(figures->best_at));
    report_write_nonzero(writer, "last_share_at", (uint64_t)wall_seconds(figures->share_at));
}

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

void report_write_counts(struct json_writer *writer, const struct worker_counts *counts)
{
    json_write_u64(writer, "workers_away", counts->of[WORKER_AWAY]);
    json_write_u64(writer, "workers_silent", counts->of[WORKER_SILENT]);
    json_write_u64(writer, "workers_low", counts->of[WORKER_LOW]);
}

void report_write_idle(const struct report_sources *sources, const struct script *payout,
                       struct json_writer *writer)
{
    struct worker_counts counts =
        miner_book_count_workers(sources->miner_book, payout, net_loop_now(sources->loop));
    report_write_counts(writer, &counts);
}

static void report_addresses(const struct report_sources *sources, struct report_call *call,
                             struct json_writer *writer)
{
    struct now now = net_loop_now(sources->loop);
    struct miner_list list = {
        .items = memory_new(miner_book_count(sources->miner_book), sizeof(*list.items))};
    miner_book_each(sources->miner_book, now, add_miner, &list);
    qsort(list.items, list.count, sizeof(*list.items), compare_miners);
    json_write_u64(writer, "total", list.count);
    report_write_idle(sources, NULL, writer);
    json_begin_array(writer, "addresses");
    struct report_page page = report_page(call, list.count);
    for (size_t i = page.begin; i < page.end; i++) {
        const struct miner_view *view = &list.items[i];
        json_begin_object(writer, NULL);
        report_write_payee(writer, sources, &view->payout);
        json_write_u64(writer, "workers_count", view->workers_count);
        report_write_idle(sources, &view->payout, writer);
        json_write_u64(writer, "connections", view->connections);
        report_write_figures(writer, &view->figures);
        json_end_object(writer);
    }
    json_end_array(writer);
    report_write_next(writer, page.end < list.count, page.end);
    free(list.items);
}

static const struct api_parameter addresses_parameters[] = {{PARAMETER_LIMIT(500, 50)},
                                                            {PARAMETER_SKIPPED}};

const struct report_document report_addresses_document = {
    .route = {.name = "addresses",
              .path = "addresses",
              .summary = "Miners of this node by payout address, the highest hashrate first.",
              .doc = "The figures outlast connections and restarts. The node remembers 4096 "
                     "addresses and 131072 workers; those idle for longest are forgotten first.",
              API_PARAMETERS(addresses_parameters)},
    .life_ms = 1000,
    .write = report_addresses,
};

static void write_stretch(void *context, const struct miner_stretch *stretch)
{
    struct json_writer *writer = context;
    int64_t passed_s = stretch->passed_s > STRETCH_MIN_S ? stretch->passed_s : STRETCH_MIN_S;
    json_begin_array(writer, NULL);
    json_write_i64(writer, NULL, stretch->begins_at);
    json_write_estimate(writer, NULL,
                        stretch->passed_s == 0 ? NAN : stretch->hashes / (double)passed_s);
    json_write_u64(writer, NULL, stretch->accepted);
    json_write_u64(writer, NULL, stretch->rejected);
    json_end_array(writer);
}

void report_write_history(const struct report_sources *sources, const struct script *script,
                          const char *worker, struct json_writer *writer)
{
    struct miner_span span = {MINER_DAY, net_loop_now(sources->loop), worker};
    json_begin_object(writer, "history");
    json_begin_array(writer, "day");
    miner_book_each_stretch(sources->miner_book, script, &span, write_stretch, writer);
    json_end_array(writer);
    json_begin_array(writer, "week");
    span.history = MINER_WEEK;
    miner_book_each_stretch(sources->miner_book, script, &span, write_stretch, writer);
    json_end_array(writer);
    json_end_object(writer);
}

// How the next block pays the address: exactly, or by lot (docs/protocol.md, section 8).
struct outlook {
    bool is_decided; // the block has a list of payees that includes the address
    bool is_exact;
    uint64_t drawn_sats; // payout from the next block; 0 for none
    double expected_sats;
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
    struct outlook outlook = {.expected_sats = part * (double)mint->coinbase_value};
    if (mint->is_solo) {
        outlook.expected_sats = part_of_newest(sources, script) * (double)mint->coinbase_value;
        outlook.explanation =
            mint->is_detached
                ? "Until the pool's next link, a block pays only the miner that finds it."
                : "Shared payouts have not started: a block pays only the miner that finds it.";
        return outlook;
    }
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    size_t count = mint_outputs(mint, COIN_OWN, NULL, outputs), place = 0;
    while (place < count && !script_equal(&outputs[place].script, script))
        place++;
    bool is_paid = place < count;
    outlook.drawn_sats = is_paid ? outputs[place].amount : 0;
    outlook.is_exact = is_paid && place < payout_plan_exact(mint->plan);
    outlook.is_decided = part > 0;
    if (part <= 0 &&
        miner_book_solo_part(sources->miner_book, script, net_loop_now(sources->loop)) >= 1)
        outlook.explanation = "All miners of this address mine solo: only a block that they find "
                              "pays it, and pays it alone.";
    else if (part <= 0)
        outlook.explanation = "No work of this address counts for the next block. New work counts "
                              "after about six blocks.";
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

static void write_outlook(const struct report_sources *sources, const struct script *script,
                          double part, struct json_writer *writer)
{
    struct outlook outlook = {.explanation = "No work yet: the node waits for a block template, or "
                                             "is still syncing."};
    if (sources->work->mint != NULL)
        outlook = make_outlook(sources, script, part);
    report_write_sats(writer, "expected_sats", (uint64_t)outlook.expected_sats);
    report_write_sats(writer, "next_block_sats", outlook.drawn_sats);
    if (outlook.is_decided)
        json_write_bool(writer, "is_exact", outlook.is_exact);
    else
        json_write_null(writer, "is_exact");
    json_write_text(writer, "explanation", outlook.explanation);
}

static void write_owed(const struct report_sources *sources, const struct script *script,
                       const struct miner_view *view, struct json_writer *writer)
{
    struct hash256 epoch = sources->work->mint != NULL ? report_epoch(sources, sources->work->mint)
                                                       : sources->pool->id;
    struct window_view window = {.epoch = epoch};
    struct script_weights weights;
    sharechain_window(sources->sharechain, &epoch, &window);
    sharechain_script_weights(sources->sharechain, script, &epoch, &weights);
    double sum = u256_to_double(&window.sum);
    double part = sum > 0 ? u256_to_double(&weights.window) / sum : 0;
    json_begin_object(writer, "pending");
    report_write_u256(writer, "credited", &weights.credited_after);
    report_write_u256(writer, "loose", &weights.loose);
    json_write_u64(writer, "loose_count", weights.loose_count);
    json_end_object(writer);
    json_begin_object(writer, "window");
    report_write_u256(writer, "weight", &weights.window);
    json_write_estimate(writer, "part", part);
    json_end_object(writer);
    write_outlook(sources, script, part, writer);
    report_write_earnings(sources, view, part, writer);
}

static void write_payment(const struct report_sources *sources, const struct paid_block *paid,
                          uint64_t amount, struct json_writer *writer)
{
    int64_t confirmations;
    const char *place = report_paid_place(sources, paid, &confirmations);
    json_begin_object(writer, NULL);
    json_write_i64(writer, "height", paid->height);
    report_write_block_id(writer, "id", &paid->id);
    report_write_sats(writer, "amount_sats", amount);
    json_write_u64(writer, "found_at", paid->time);
    json_write_bool(writer, "is_solo", false);
    report_write_place(writer, sources, COIN_OWN, place, confirmations);
    json_end_object(writer);
}

static void write_paid(const struct report_sources *sources, const struct script *script,
                       struct json_writer *writer)
{
    struct report_solo_paid solo = {.sources = sources, .coin = COIN_OWN, .payout = script};
    json_begin_array(writer, "paid");
    for (size_t i = payout_book_count(sources->payout_book);
         i > 0 && solo.shown < REPORT_PAID_SHOWN; i--) {
        const struct paid_block *paid = payout_book_get(sources->payout_book, i - 1);
        report_write_solo_paid(&solo, paid->height, writer);
        for (size_t j = 0; j < paid->outputs_count; j++) {
            if (!script_equal(&paid->outputs[j].script, script))
                continue;
            write_payment(sources, paid, paid->outputs[j].amount, writer);
            solo.shown++;
        }
    }
    report_write_solo_paid(&solo, -1, writer);
    json_end_array(writer);
}

static void report_address(const struct report_sources *sources, struct report_call *call,
                           struct json_writer *writer)
{
    struct script script;
    struct miner_view view = {.workers_count = 0};
    char url[600];
    if (!report_script(sources, call, "address", &script))
        return;
    struct now now = net_loop_now(sources->loop);
    bool is_known = miner_book_find(sources->miner_book, &script, now, &view);
    struct worker_counts counts = miner_book_count_workers(sources->miner_book, &script, now);
    report_write_payee(writer, sources, &script);
    json_write_bool(writer, "is_known_here", is_known);
    json_write_u64(writer, "workers_count", view.workers_count);
    json_write_u64(writer, "workers_mining", counts.of[WORKER_MINING] + counts.of[WORKER_LOW]);
    report_write_counts(writer, &counts);
    json_write_u64(writer, "connections", view.connections);
    report_write_figures(writer, &view.figures);
    report_write_history(sources, &script, NULL, writer);
    report_write_own_workers(sources, &script, report_number(call, "limit"), writer);
    view.payout = script;
    write_owed(sources, &script, &view, writer);
    report_write_aux_address(sources, &script, writer);
    write_paid(sources, &script, writer);
    bool has_topic = sources->notify != NULL && notify_owner_url(sources->notify, &script, url);
    json_write_text(writer, "notifications_url", has_topic ? url : NULL);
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
              API_PARAMETERS(address_parameters)},
    .life_ms = 1000,
    .write = report_address,
};
