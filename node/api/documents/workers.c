// The documents "workers" and "worker": all workers of this node, those with a problem first, and
// one of them with its history.
#include <string.h>
#include "node/api/documents/parts.h"
#include "node/view/miners/workers.h"

static const struct column facts_columns[] = {
    COLUMN("device", worker_facts, device, TEXT, "Kind of device at its last connection.",
           .head = "device"),
    COLUMN_TEAM(worker_facts, team.name),
    COLUMN("solo_percent", worker_facts, solo_percent, COUNT,
           "Percentage of its time in which it mines solo; 0: always for the pool.", .max = 100,
           .head = "mode"),
    COLUMN("fee_percent", worker_facts, fee_percent, COUNT,
           "Percentage of its work for the pool that credits the node's operator.", .max = 99),
    COLUMN(
        "split_percent", worker_facts, split_percent, COUNT,
        "Percentage of its time that a split gave to a fall-back pool at its last share; 0: none.",
        .max = 100),
    COLUMN("fall_back_percent", worker_facts, foreign_percent, COUNT,
           "Percentage of its work that went to a fall-back pool at its last share, in a split or "
           "not.",
           .max = 100),
    COLUMN_IGNORED_OPTIONS(worker_facts, ignored_options),
};
static const struct schema facts_schema = SCHEMA(worker_facts, facts_columns);

static const struct column worker_columns[] = {
    INLINE_AT(view_worker, payout, document_payee_schema, .omit = IF_UNSET,
              .doc = "Payout address; it and `script` are only in the document workers."),
    COLUMN("name", view_worker, book.name, TEXT,
           "Worker name, the user name after the address; empty: none.", .head = "worker"),
    INLINE_AT(view_worker, book.facts, facts_schema),
    COLUMN("is_guest", view_worker, book.is_guest, BOOL, "True if only guests have used it."),
    COLUMN("is_online", view_worker, is_online, BOOL, "True if the worker is connected."),
    COLUMN("is_silent", view_worker, is_silent, BOOL, "True in the state silent."),
    COLUMN("is_away", view_worker, is_away, BOOL, "True in the state away."),
    COLUMN("is_sent_away", view_worker, is_sent_away, BOOL,
           "True if it is away because the node has disconnected it, as in a drain or restart."),
    COLUMN("is_slow", view_worker, is_slow, BOOL,
           "True in the state low, and after 1,500 shares below 80 % of its usual hashrate."),
    COLUMN(
        "state", view_worker, state, TEXT,
        "away: not connected, last share within three days. silent: connected, but without a share "
        "for five minutes and ten times the usual interval. low: below half of its usual hashrate. "
        "mining: none of these. inactive: away for more than three days; forgotten after 30.",
        .words = "away silent low mining inactive", .ref = "WorkerState", .head = "state",
        .metric = METRIC_SERIES("shoal_worker_state", "state", nullptr,
                                "1, with the current state of the worker as label.")),
    COLUMN("condition", view_worker, book.condition, TEXT,
           "The state as pages show it, where mining needs valid shares. waiting: connected, no "
           "share yet. rejected: three or more shares, none valid. slow: see is_slow.",
           .words = "away silent low mining inactive waiting rejected slow"),
    COLUMN("state_since", view_worker, book.since, TIME,
           "When the state began; of a mining worker: when it connected.", .head = "since"),
    COLUMN("hashrate_usual", view_worker, hashrate_usual, ESTIMATE,
           "Average of a day that the state low is judged by, in hashes per second; null: "
           "connected for less than six hours.",
           .null = IF_ZERO, .unit = UNIT_HASHRATE),
    COLUMN("connections", view_worker, book.connections, COUNT,
           "Open connections, its own or those of its proxy."),
    INLINE(view_worker, book.figures, document_figures_schema),
};
const struct schema document_worker_schema =
    SCHEMA(view_worker, worker_columns, .name = "Worker", .doc = "One worker of a miner.");

static const struct column group_columns[] = {
    COLUMN("prefix", view_group, prefix, TEXT, "The same beginning, for the parameter prefix."),
    COLUMN("workers_count", view_group, count, COUNT, "Workers of the group."),
    COLUMNS_IDLE(view_group, workers, ", of the group"),
};
static const struct schema group_schema = SCHEMA(view_group, group_columns);

// Sets the states named in a list such as "away,low"; all for an empty one.
static bool read_states(struct document_call *call, bool wanted[WORKER_STATES_COUNT])
{
    const char *text = document_value(call, "state")->text;
    for (size_t i = 0; i < WORKER_STATES_COUNT; i++)
        wanted[i] = text[0] == '\0';
    for (const char *at = text; *at != '\0';) {
        size_t size = strcspn(at, ","), state = 0;
        while (state < WORKER_STATES_COUNT &&
               (strlen(worker_state_text((enum worker_state)state)) != size ||
                strncmp(worker_state_text((enum worker_state)state), at, size) != 0))
            state++;
        if (state == WORKER_STATES_COUNT) {
            document_fail(call, 400, "state",
                          "\"state\" is \"%.60s\", but must be a list of these words, separated by "
                          "commas: away, silent, low, mining, inactive",
                          text);
            return false;
        }
        wanted[state] = true;
        at += size + (at[size] == ',' ? 1 : 0);
    }
    return true;
}

struct workers_page {
    struct view_workers list;
    struct document_page page;
};

static void put_groups(struct sink *sink, const void *parent)
{
    const struct workers_page *page = parent;
    SINK_PUT_ARRAY(sink, page->list.groups, page->list.groups_count);
}

static void put_pick(void *sink, const struct view_worker *worker)
{
    SINK_PUT(sink, worker);
}

static void put_picks(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct workers_page *page = parent;
    view_workers_each(&page->list, sources->view, put_pick, sink);
}

static const struct column workers_columns[] = {
    COLUMN("workers_count", workers_page, list.count, COUNT, "Workers of the address and prefix."),
    COLUMNS_IDLE(workers_page, list.workers, ", of the address and prefix"),
    LIST("groups", put_groups, group_schema,
         "Workers whose names have the same beginning, up to one of the characters - _ . / : # or "
         "a space; at most 100 groups."),
    COLUMN("total", workers_page, list.picks_count, COUNT, "Workers on all pages together."),
    LIST("workers", put_picks, document_worker_schema, "Workers with their addresses."),
    COLUMN_NEXT(workers_page, page.next),
};
static const struct schema workers_schema =
    SCHEMA(workers_page, workers_columns, .name = "Workers");

static void clear_workers(void *list)
{
    view_workers_clear(list);
}

struct view_workers *document_workers_state(struct document_call *call)
{
    return document_state(call, sizeof(struct view_workers), clear_workers);
}

static void put_workers(const struct document_sources *sources, struct document_call *call,
                        struct sink *sink)
{
    struct view_workers *list = document_workers_state(call);
    const struct api_value *name = document_value(call, "name");
    struct worker_choice choice = {.name = name->is_given ? name->text : nullptr,
                                   .prefix = document_value(call, "prefix")->text,
                                   .text = document_value(call, "search")->text,
                                   .order = document_value(call, "sort")->text,
                                   .page = document_range(call),
                                   .wants_groups = true};
    bool has_address = document_value(call, "address")->is_given;
    struct script payout;
    if (!read_states(call, choice.states) ||
        (has_address && !document_script(sources, call, "address", &payout)))
        return;
    if (!document_stepped(
            call, view_workers_step(list, sources->view, has_address ? &payout : nullptr, &choice)))
        return;
    const struct workers_page page = {*list, document_page(call, list->picks_count)};
    SINK_PUT(sink, &page);
}

static const struct api_parameter workers_parameters[] = {
    {PARAMETER_ADDRESS("Only workers of this address.")},
    {"state", API_NAME, .min = 1, .max = 64,
     .meaning = "Only workers in these states, separated by commas, such as \"away,low\"."},
    {"search", API_NAME, .min = 1, .max = 64,
     .meaning = "Only workers whose name or device contains this text."},
    {"prefix", API_NAME, .min = 1, .max = 64,
     .meaning = "Only workers whose name begins with this text."},
    {"name", API_NAME, .max = 63,
     .meaning = "Only workers with this name, in either case of A to Z; empty: without a name."},
    {"sort", API_WORD, .words = "state name hashrate share",
     .meaning = "Order: problems first, by name, highest hashrate first, or longest without a "
                "share first."},
    {PARAMETER_LIMIT(500, 50)},
    {PARAMETER_SKIPPED},
};

const struct document workers_document = {
    .route = {.name = "workers",
              .path = "workers",
              .summary = "Workers of this node, those with a problem first.",
              .doc = "Totals and groups cover the chosen address and prefix; the other parameters "
                     "only choose rows.",
              API_PARAMETERS(workers_parameters),
              .schema = &workers_schema},
    .life_ms = 1000,
    .put = put_workers,
};

struct worker_page {
    struct script payout;
    struct view_worker worker;
    struct document_history history;
};

static const struct column worker_page_columns[] = {
    INLINE(worker_page, payout, document_payee_schema),
    NESTED("worker", worker_page, worker, document_worker_schema, nullptr),
    NESTED("history", worker_page, history, document_worker_history_schema, nullptr),
};
static const struct schema worker_page_schema =
    SCHEMA(worker_page, worker_page_columns, .name = "WorkerPage");

static void put_worker(const struct document_sources *sources, struct document_call *call,
                       struct sink *sink)
{
    const char *name = document_value(call, "name")->text;
    struct worker_page page = {.history = {&page.payout, name}};
    if (!document_script(sources, call, "address", &page.payout))
        return;
    if (!view_find_worker(sources->view, &page.payout, name, &page.worker)) {
        document_fail(call, 404, "name",
                      "No worker \"%.63s\" of this address has mined here in the last 30 days.",
                      name);
        return;
    }
    page.worker.payout = nullptr; // the document has the address
    SINK_PUT(sink, &page);
}

static const struct api_parameter worker_parameters[] = {
    {PARAMETER_PAYEE},
    {"name", API_NAME, .max = 63,
     .meaning = "Name of the worker; if empty or missing, the one without a name."},
};

const struct document worker_document = {
    .route = {.name = "worker",
              .path = "workers/{address}",
              .summary = "One worker with its history.",
              API_PARAMETERS(worker_parameters),
              .problems = {404},
              .schema = &worker_page_schema},
    .life_ms = 1000,
    .put = put_worker,
};
