// Columns that the documents on miners have in common: shares, hashrates and their history.
#include <math.h>
#include "node/api/documents/parts.h"
#include "node/view/miners/own_sum.h"

// A hashrate is averaged over at least this time, as in stratum/difficulty/rate.c, so that a new
// chart agrees with the hashrate.
#define STRETCH_MIN_S 5

struct verdict_counts {
    uint64_t of[STRATUM_VERDICTS_COUNT];
};

// clang-format off
#define REJECTIONS(VERDICT) \
    VERDICT("not_subscribed", STRATUM_NOT_SUBSCRIBED, "Sent before mining.subscribe."), \
    VERDICT("malformed", STRATUM_MALFORMED, "Parameters missing or not readable."), \
    VERDICT("job_unknown", STRATUM_JOB_UNKNOWN, "For a job that the miner was not given."), \
    VERDICT("stale", STRATUM_STALE, "For a job on an earlier block."), \
    VERDICT("time_invalid", STRATUM_TIME_INVALID, \
            "Time of the header too old, or more than two hours ahead."), \
    VERDICT("version_invalid", STRATUM_VERSION_INVALID, \
            "Version bits changed outside the negotiated mask."), \
    VERDICT("duplicate", STRATUM_DUPLICATE, "Sent before."), \
    VERDICT("busy", STRATUM_BUSY, "Not checked: too many shares of one job."), \
    VERDICT("low_difficulty", STRATUM_LOW_DIFFICULTY, "Hash misses the difficulty of the miner."), \
    VERDICT("unauthorized", STRATUM_UNAUTHORIZED, "For a user name that is not authorized.")
#define UNLESS_ZERO(key, verdict, text) \
    COLUMN(key, verdict_counts, of[verdict], COUNT, text, .omit = IF_ZERO)
// IF_UNSET never omits a count. It only marks the member as optional in OpenAPI, where both schemas
// have the name "Shares" and must agree.
#define ALWAYS(key, verdict, text) \
    COLUMN(key, verdict_counts, of[verdict], COUNT, text, .omit = IF_UNSET, \
           .metric = METRIC_SERIES("shoal_shares_total", "verdict", key, nullptr))
#define SHARES_DOC "Submitted shares by verdict; documents on single miners omit zeros."
// clang-format on

static const struct column shares_columns[] = {
    COLUMN("accepted", verdict_counts, of[STRATUM_ACCEPTED], COUNT, nullptr),
    REJECTIONS(UNLESS_ZERO),
};
static_assert(sizeof(shares_columns) / sizeof(*shares_columns) == STRATUM_VERDICTS_COUNT,
              "each verdict has a column");
const struct schema document_shares_schema =
    SCHEMA(verdict_counts, shares_columns, .name = "Shares", .doc = SHARES_DOC);

static const struct column node_shares_columns[] = {
    COLUMN("accepted", verdict_counts, of[STRATUM_ACCEPTED], COUNT, nullptr,
           .metric = METRIC_SERIES("shoal_shares_total", "verdict", "accepted",
                                   "Shares of this node's miners by verdict.")),
    REJECTIONS(ALWAYS),
};
const struct schema document_node_shares_schema =
    SCHEMA(verdict_counts, node_shares_columns, .name = "Shares", .doc = SHARES_DOC);

// The metrics in these columns are written once for each worker (metrics/workers.c).
static const struct column figures_columns[] = {
    COLUMN("hashrate_1m", miner_figures, hashrates[RATE_1M], ESTIMATE,
           "Hashes per second, averaged over a minute.", .unit = UNIT_HASHRATE),
    COLUMN("hashrate_10m", miner_figures, hashrates[RATE_10M], ESTIMATE,
           "Hashes per second, averaged over ten minutes.", .unit = UNIT_HASHRATE, .head = "10 min",
           .metric = METRIC("shoal_worker_hashrate_hashes_per_second",
                            "Average hashrate of the worker over 10 minutes.")),
    COLUMN("hashrate_1h", miner_figures, hashrates[RATE_1H], ESTIMATE,
           "Hashes per second, averaged over an hour.", .unit = UNIT_HASHRATE),
    COLUMN("hashrate_24h", miner_figures, hashrates[RATE_1D], ESTIMATE,
           "Hashes per second, averaged over a day.", .unit = UNIT_HASHRATE, .head = "24 h"),
    NESTED("shares", miner_figures, shares, document_shares_schema, "Submitted shares by verdict."),
    COLUMN("work_accepted", miner_figures, work_accepted, ESTIMATE,
           "Work of all accepted shares, in hashes."),
    COLUMN("best_difficulty", miner_figures, best_difficulty, NUMBER,
           "Highest difficulty that the hash of a share reached since the last reset; null: no "
           "share yet.",
           .null = IF_ZERO, .unit = UNIT_LARGE, .head = "best"),
    COLUMN("best_at", miner_figures, best_at, TIME,
           "When the share with the best difficulty came; null: no share yet.", .null = IF_ZERO),
    COLUMN(
        "last_share_at", miner_figures, share_at, TIME,
        "When the last accepted share came; null: none yet.", .null = IF_ZERO, .head = "last share",
        .metric = METRIC("shoal_worker_last_share_timestamp_seconds",
                         "Time of its last accepted share, in seconds since 1970; NaN if none.")),
};
const struct schema document_figures_schema = SCHEMA(miner_figures, figures_columns);

struct stretch_row {
    int64_t begins_at;
    double hashrate;
    uint32_t accepted, rejected;
};

static const struct column stretch_columns[] = {
    COLUMN("begins_at", stretch_row, begins_at, TIME, nullptr),
    COLUMN("hashrate", stretch_row, hashrate, ESTIMATE, nullptr, .null = IF_UNSET),
    COLUMN("accepted", stretch_row, accepted, COUNT, nullptr),
    COLUMN("rejected", stretch_row, rejected, COUNT, nullptr),
};
static const struct schema stretch_schema =
    SCHEMA(stretch_row, stretch_columns, .shape = SCHEMA_TUPLE, .name = "Stretch",
           .doc = "Start, hashes per second (null: not here yet), accepted and rejected shares.");

static void put_stretch(void *sink, const struct miner_stretch *stretch)
{
    int64_t passed_s = stretch->passed_s > STRETCH_MIN_S ? stretch->passed_s : STRETCH_MIN_S;
    struct stretch_row row = {
        .begins_at = stretch->begins_at,
        .hashrate = stretch->passed_s == 0 ? NAN : stretch->hashes / (double)passed_s,
        .accepted = stretch->accepted,
        .rejected = stretch->rejected,
    };
    SINK_PUT(sink, &row);
}

// False if a read is pending.
static bool each_stretch(const struct document_sources *sources, const struct document_history *of,
                         const struct miner_span *span,
                         void (*visit)(void *context, const struct miner_stretch *stretch),
                         void *context)
{
    if (of->own == nullptr)
        return miner_book_each_stretch(sources->books->miner_book, of->payout, span, visit,
                                       context);
    const struct view_chart *chart = &of->own->charts[span->history];
    for (size_t i = 0; i < chart->count; i++)
        visit(context, &chart->items[i]);
    return true;
}

static void put_stretches(struct sink *sink, const struct document_history *of,
                          enum miner_history history)
{
    const struct document_sources *sources = sink->context;
    struct miner_span span = {history, view_now(sources->view), of->worker};
    // With a hanging disk, a chart with gaps is better than no page.
    if (!each_stretch(sources, of, &span, put_stretch, sink) && !store_is_silent(sources->store))
        sink_found(sink, FOUND_LATER);
}

static void put_day(struct sink *sink, const void *history)
{
    put_stretches(sink, history, MINER_DAY);
}

static void put_week(struct sink *sink, const void *history)
{
    put_stretches(sink, history, MINER_WEEK);
}

struct hour_walk {
    struct sink *sink;
    int64_t now_s;
};

// Puts one step of the last hour. `begins_at` is when measuring began within the step, so that
// clients can merge these short steps exactly.
static void put_moment(void *context, const struct miner_stretch *stretch)
{
    const struct hour_walk *walk = context;
    int64_t end = stretch->begins_at + stretch->length_s;
    int64_t begin = (end < walk->now_s ? end : walk->now_s) - stretch->passed_s;
    if (stretch->passed_s == 0)
        return;
    struct stretch_row row = {
        .begins_at = begin > stretch->begins_at ? begin : stretch->begins_at,
        .hashrate = stretch->hashes / (double)stretch->passed_s,
        .accepted = stretch->accepted,
        .rejected = stretch->rejected,
    };
    SINK_PUT(walk->sink, &row);
}

static void put_hour(struct sink *sink, const void *history)
{
    const struct document_sources *sources = sink->context;
    const struct document_history *of = history;
    struct miner_span span = {MINER_HOUR, view_now(sources->view), nullptr};
    each_stretch(sources, of, &span, put_moment,
                 &(struct hour_walk){sink, wall_seconds(span.now.wall)});
}

static const struct column times_columns[] = {
    COLUMN("since", miner_times, came_at, TIME, "Start of measuring; 0: none."),
    COLUMN("until", miner_times, share_at, TIME, "Last accepted share; 0: none."),
};
static const struct schema times_schema = SCHEMA(miner_times, times_columns);

static void put_times(struct sink *sink, const void *history)
{
    const struct document_sources *sources = sink->context;
    const struct document_history *of = history;
    struct miner_span span = {.now = view_now(sources->view), .worker = of->worker};
    struct miner_times times =
        of->own != nullptr ? of->own->times
                           : miner_book_times(sources->books->miner_book, of->payout, &span);
    SINK_PUT(sink, &times);
}

static const struct column history_columns[] = {
    NESTED_BY("mined", put_times, times_schema, "When the work began and ended within its steps."),
    LIST("day", put_day, stretch_schema, "The last 24 hours in steps of ten minutes."),
    LIST("week", put_week, stretch_schema, "The last seven days in steps of an hour."),
};
const struct schema document_history_schema = SCHEMA(document_history, history_columns);
const struct schema document_worker_history_schema =
    SCHEMA(document_history, history_columns, .name = "History");

static const struct column fine_history_columns[] = {
    LIST("hour", put_hour, stretch_schema,
         "The last hour in steps of ten seconds, from the first connection on. Steps before a "
         "restart of the node have the average of their ten minutes."),
    INLINE_SELF(document_history, document_history_schema),
};
const struct schema document_fine_history_schema = SCHEMA(document_history, fine_history_columns);

static const struct column maturity_columns[] = {
    COLUMN_BLOCK_STATE(view_maturity, state),
    COLUMN("confirmations", view_maturity, confirmations, COUNT,
           "Blocks from this one to the tip, both included; 0: not in the chain."),
    COLUMN("spendable_in_s", view_maturity, spendable_in_s, COUNT,
           "Expected seconds until the coins of the block can be spent; null: unknown.",
           .null = IF_NEGATIVE, .ref = "SpendableIn"),
    COLUMN_IS_UNCONFIRMED(view_maturity, is_unconfirmed),
    COLUMN("loss", view_maturity, loss, TEXT,
           "Why the block pays nothing (see LostBlock); null: it is not lost.", .null = IF_UNSET,
           .words = DOCUMENT_LOSSES, .ref = "Loss"),
};
const struct schema document_maturity_schema = SCHEMA(view_maturity, maturity_columns);
