// The document "hashrate": the pool's hashrate over time, computed from the credits of its links.
// The credits of a link are spread evenly over the time since the previous link.
#include <string.h>
#include "node/api/documents/parts.h"

#define POINTS_MAX 120
// Minimum links per step: with fewer the chart would show only luck.
#define LINKS_PER_STEP 6

#define SPAN_WORDS "hour day week window"
static const struct span {
    const char *name;
    int64_t length_s; // 0: the payout window that ends with the newest link
} spans[] = {{"hour", 3600}, {"day", 86400}, {"week", 7 * 86400}, {"window", 0}};

struct hashrate_history {
    const char *span;
    int64_t begin, end, step_s; // end: the time of the newest link
    int64_t step_links;
    size_t count;
    double work[POINTS_MAX]; // the newest first
};

uint32_t document_first_known(const struct document_sources *sources)
{
    uint32_t root = sharechain_root_height(sources->sharechain);
    uint32_t height = root == 0 ? 1 : root;
    struct link_view next;
    while (sharechain_link_at(sources->sharechain, height + 1, &next) &&
           u256_is_zero(&next.credits))
        height++;
    return height;
}

// The height of the oldest usable link.
static uint32_t first_height(const struct document_sources *sources, const struct span *span,
                             const struct link_view *tip)
{
    uint32_t first = document_first_known(sources);
    struct window_view window;
    if (span->length_s == 0 && sharechain_window(sources->sharechain, &tip->id, &window) &&
        tip->height - window.links_count > first)
        first = tip->height - window.links_count;
    return first;
}

// Adds work, spread evenly between two times.
static void spread(struct hashrate_history *history, int64_t from, int64_t to, double work)
{
    double rate = work / (double)(to - from);
    from = from > history->begin ? from : history->begin;
    while (from < to) {
        size_t step = (size_t)((history->end - to) / history->step_s);
        int64_t begin = history->end - (int64_t)(step + 1) * history->step_s;
        begin = begin > from ? begin : from;
        if (step < history->count)
            history->work[step] += rate * (double)(to - begin);
        to = begin;
    }
}

struct hashrate_step {
    double hashrate;
};

static const struct column step_columns[] = {
    COLUMN(nullptr, hashrate_step, hashrate, ESTIMATE, nullptr, .has_min = true),
};
static const struct schema step_schema = SCHEMA(hashrate_step, step_columns, .shape = SCHEMA_VALUE);

static void put_steps(struct sink *sink, const void *parent)
{
    const struct hashrate_history *history = parent;
    for (size_t i = history->count; i > 0; i--) {
        struct hashrate_step step = {history->work[i - 1] / (double)history->step_s};
        SINK_PUT(sink, &step);
    }
}

static const struct column hashrate_columns[] = {
    COLUMN("span", hashrate_history, span, TEXT, nullptr, .words = SPAN_WORDS),
    COLUMN("step_s", hashrate_history, step_s, COUNT, "Duration of each step."),
    COLUMN("step_links", hashrate_history, step_links, COUNT,
           "Links in an average step: the fewer, the more a step depends on luck."),
    COLUMN("ends_at", hashrate_history, end, TIME,
           "Time of the newest link, where the last step ends."),
    LIST("hashrates", put_steps, step_schema,
         "Hashes per second in each step, the oldest first, as far as known.", .max = POINTS_MAX),
};
static const struct schema hashrate_schema =
    SCHEMA(hashrate_history, hashrate_columns, .name = "Hashrate");

static void put_hashrate(const struct document_sources *sources, struct document_call *call,
                         struct sink *sink)
{
    const struct span *span = spans;
    while (strcmp(document_value(call, "span")->text, span->name) != 0)
        span++; // the parameter is one of these words
    struct link_view before;
    struct hashrate_history history = {.span = span->name};
    struct link_view tip = sharechain_tip(sources->sharechain);
    uint32_t first = first_height(sources, span, &tip);
    history.end = tip.time;
    if (tip.height > first && sharechain_link_at(sources->sharechain, first, &before)) {
        int64_t known_s = history.end - (int64_t)before.time;
        int64_t length_s =
            span->length_s != 0 && span->length_s < known_s ? span->length_s : known_s;
        int64_t least = (int64_t)sources->pool->link_spacing * LINKS_PER_STEP;
        int64_t even = (length_s + POINTS_MAX - 1) / POINTS_MAX;
        history.step_s = even > least ? even : least;
        history.step_links = history.step_s / (int64_t)sources->pool->link_spacing;
        history.count = (size_t)(length_s / history.step_s);
        history.begin = history.end - (int64_t)history.count * history.step_s;
    }
    for (struct link_view link = tip;
         history.count > 0 && link.height > first && (int64_t)link.time > history.begin &&
         sharechain_link_at(sources->sharechain, link.height - 1, &before);
         link = before) {
        if (link.time > before.time)
            spread(&history, before.time, link.time, u256_to_double(&link.credits));
    }
    SINK_PUT(sink, &history);
}

static const struct api_parameter hashrate_parameters[] = {
    {"span", API_WORD, .words = SPAN_WORDS, .meaning = "Time span, back from the newest link."},
};

const struct document hashrate_document = {
    .route = {.name = "hashrate",
              .path = "hashrate",
              .summary = "Hashrate of the whole pool over time, from the credits of its links.",
              .doc = "At most 120 steps, each of at least six links. The span window covers the "
                     "payout window of the newest link.",
              API_PARAMETERS(hashrate_parameters),
              .schema = &hashrate_schema},
    .life_ms = 2000,
    .put = put_hashrate,
};
