// The document "activity": hashrate, workers and best shares of an address, of the owner or of the
// whole node. Its size does not grow with the number of workers.
#include <string.h>
#include "node/api/documents/parts.h"
#include "node/view/miners/activity.h"

struct activity_page {
    struct view_activity view;
    struct document_history history;
    bool hides_temperatures;
};

static const struct column worker_columns[] = {
    NESTED("worker", view_active_worker, worker, document_worker_schema, nullptr),
    COLUMN("temperature_c", view_active_worker, temperature_c, ESTIMATE,
           "Temperature of its device in degrees Celsius; null: unknown or hidden.",
           .null = IF_UNSET),
    COLUMN("is_hot", view_active_worker, is_hot, BOOL,
           "True while the alert device_hot is about it."),
};
static const struct schema worker_schema = SCHEMA(view_active_worker, worker_columns);

static void put_workers(struct sink *sink, const void *parent)
{
    const struct activity_page *page = parent;
    SINK_PUT_ARRAY(sink, page->view.workers, page->view.workers_count);
}

static const struct column best_columns[] = {
    COLUMN("difficulty", best_share, difficulty, NUMBER, "Difficulty that its hash reached."),
    COLUMN("at", best_share, at, TIME, "When the share came."),
    COLUMN("worker", best_share, worker, TEXT, "Worker name; empty: none."),
    INLINE_AT(best_share, payout, document_payee_schema, .omit = IF_UNSET,
              .doc = "Payout address; it and `script` are missing in a request for one address."),
};
static const struct schema best_schema = SCHEMA(best_share, best_columns);

static void put_best_shares(struct sink *sink, const void *parent)
{
    const struct activity_page *page = parent;
    SINK_PUT_ARRAY(sink, page->view.best.items, page->view.best.count);
}

static const struct column activity_columns[] = {
    INLINE(activity_page, view.figures, document_figures_schema),
    COLUMN("hashrate_here", activity_page, view.hashrate.here, ESTIMATE,
           "The part of `hashrate_10m` that works for this pool or solo, and not for another pool.",
           .unit = UNIT_HASHRATE),
    NESTED("history", activity_page, history, document_fine_history_schema,
           "Hashrate and shares over time, the oldest entry first."),
    LIST("best_shares", put_best_shares, best_schema,
         "The ten best shares since the last reset, the best first.", .max = BEST_SHARES_MAX),
    COLUMN("workers_mining", activity_page, view.workers_mining, COUNT,
           "Workers in the states mining and low (see Worker)."),
    COLUMNS_IDLE(activity_page, view.counts, ""),
    LIST("workers", put_workers, worker_schema,
         "Up to eight workers, those with a problem first, without inactive ones.",
         .max = VIEW_ACTIVE_WORKERS_MAX),
    COLUMN("reads_devices", activity_page, view.reads_devices, BOOL,
           "True if the node reads the temperature of devices."),
    COLUMN("hides_temperatures", activity_page, hides_temperatures, BOOL,
           "True for the public on a node with an admin account."),
};
static const struct schema activity_schema =
    SCHEMA(activity_page, activity_columns, .name = "Activity");

struct activity_state {
    struct view_workers workers;
    struct view_own_sum own;
};

static void clear_activity(void *context)
{
    struct activity_state *state = context;
    view_workers_clear(&state->workers);
    view_own_sum_clear(&state->own);
}

static bool sum_own(const struct document_sources *sources, struct document_call *call,
                    struct view_own_sum *own)
{
    enum own_sum_result result = view_own_sum_step(own, sources->view);
    return document_stepped(call, result != OWN_SUM_STEPPED) &&
           document_found(call, result == OWN_SUM_LATE ? FOUND_LATER : FOUND_YES);
}

static void put_activity(const struct document_sources *sources, struct document_call *call,
                         struct sink *sink)
{
    struct script payout;
    bool has_address = document_value(call, "address")->is_given;
    if (has_address && !document_script(sources, call, "address", &payout))
        return;
    struct activity_state *state = document_state(call, sizeof(*state), clear_activity);
    bool omits_guests = !has_address && strcmp(document_value(call, "miners")->text, "own") == 0 &&
                        miner_book_has_guests(sources->books->miner_book);
    const struct activity_choice chosen = {.payout = has_address ? &payout : nullptr,
                                           .own = omits_guests ? &state->own : nullptr,
                                           .has_temperatures = document_shows_power(sources, call)};
    if (!document_stepped(call, view_activity_step(&state->workers, sources->view, &chosen)) ||
        (omits_guests && !sum_own(sources, call, &state->own)))
        return;
    struct activity_page page = {.history = {.payout = chosen.payout, .own = chosen.own},
                                 .hides_temperatures = !chosen.has_temperatures};
    view_activity(sources->view, &chosen, &state->workers, &page.view);
    SINK_PUT(sink, &page);
}

static const struct api_parameter activity_parameters[] = {
    {PARAMETER_ADDRESS("Only the miners of this address.")},
    {"miners", API_WORD, .words = "here own", .meaning = "own: all addresses but the guests'."},
};

const struct document activity_document = {
    .route = {.name = "activity",
              .path = "activity",
              .summary = "Hashrate over time, workers and best shares of this node's miners.",
              API_PARAMETERS(activity_parameters),
              .schema = &activity_schema},
    .life_ms = 1000,
    .has_private_part = true,
    .put = put_activity,
};
