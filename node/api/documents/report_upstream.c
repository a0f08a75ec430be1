// Fall-back pools: where miners work while this node has no work of its own.
#include <stdio.h>
#include "node/config/pool_url.h"
#include "node/api/documents/report_parts.h"

#define PROBLEM_SIZE 768

bool report_upstream_host(const struct report_sources *sources, char host[REPORT_HOST_SIZE])
{
    struct feeds_view view;
    struct pool_url pool;
    const char *wrong;
    feeds_view(sources->feeds, &view);
    if (view.miners == 0 || view.pool[0] == '\0')
        return false;
    bool is_named = pool_url_parse(view.pool, &pool, &wrong) && !pool.is_own_pool;
    snprintf(host, REPORT_HOST_SIZE, "%s", is_named ? pool.host : "another node of this pool");
    return true;
}

const char *report_pause_effect(const struct report_sources *sources)
{
    struct feeds_view view;
    feeds_view(sources->feeds, &view);
    return view.is_waiting ? "Miners stay connected and wait for work of a fall-back pool."
                           : "Miners switch to their backup pool, if they have one, and return by "
                             "themselves.";
}

// Why miners that need a fall-back pool have none: the failure of the preferred one.
static const char *find_problem(const struct report_sources *sources, const struct feeds_view *view,
                                char text[PROBLEM_SIZE])
{
    struct upstreams_view upstreams;
    if (!view->is_away || view->pool[0] != '\0')
        return NULL;
    upstreams_view(feeds_upstreams(sources->feeds), &upstreams);
    for (size_t i = 0; i < upstreams.pools_count; i++) {
        const struct upstreams_pool *pool = &upstreams.pools[i];
        snprintf(text, PROBLEM_SIZE, "%s: %s", pool->url, pool->error);
        if (pool->error[0] != '\0')
            return text;
    }
    return NULL;
}

// Why a pool does not suit some miners. The pool in use comes first.
static const char *find_warning(const struct report_sources *sources, const struct feeds_view *view,
                                char text[PROBLEM_SIZE])
{
    struct upstreams_view upstreams;
    const struct upstreams_pool *found = NULL;
    upstreams_view(feeds_upstreams(sources->feeds), &upstreams);
    for (size_t i = 0; i < upstreams.pools_count && view->is_away; i++) {
        const struct upstreams_pool *pool = &upstreams.pools[i];
        if (pool->warning[0] != '\0' && (found == NULL || pool->is_current))
            found = pool;
    }
    if (found == NULL)
        return NULL;
    snprintf(text, PROBLEM_SIZE, "%s: %s", found->url, found->warning);
    return text;
}

struct upstream_row {
    struct feeds_view view;
    const char *problem, *warning;
    int64_t back_s;
};

static const struct column upstream_columns[] = {
    COLUMN("is_away", upstream_row, view.is_away, BOOL,
           "True while the node uses a fall-back pool, or tries to."),
    COLUMN("reason", upstream_row, view.reason, TEXT,
           "Why this node has no work of its own; null if it has work.", .null = IF_UNSET),
    COLUMN("pool", upstream_row, view.pool, TEXT, "Address of the fall-back pool in use, or null.",
           .null = IF_ZERO),
    COLUMN("problem", upstream_row, problem, TEXT,
           "Why no fall-back pool provides work; null: one does, or none is needed.",
           .null = IF_UNSET),
    COLUMN("warning", upstream_row, warning, TEXT,
           "Why a fall-back pool does not suit the version rolling or options of miners, or null.",
           .null = IF_UNSET),
    COLUMN("miners", upstream_row, view.miners, COUNT, "Miners that work for fall-back pools.",
           .metric = METRIC("shoal_miners_upstream", "Miners that work for a fall-back pool.")),
    COLUMN("back_s", upstream_row, back_s, INTEGER,
           "Seconds until they return; null: unknown, or no miner is away.", .null = IF_NEGATIVE),
    COLUMN("shares_sent", upstream_row, view.shares.sent, COUNT,
           "Shares sent to fall-back pools since the start.",
           .metric = METRIC("shoal_upstream_shares_sent_total", "Shares sent to fall-back pools.")),
    COLUMN("shares_lost", upstream_row, view.shares.lost, COUNT,
           "Accepted shares whose connection to a fall-back pool failed before they were sent or "
           "answered, since the start.",
           .metric = METRIC("shoal_upstream_shares_lost_total",
                            "Accepted shares lost with a failed connection to a fall-back pool.")),
};
const struct schema report_upstream_schema = SCHEMA(upstream_row, upstream_columns);

void report_put_upstream(struct sink *sink, const void *parent)
{
    (void)parent;
    const struct report_sources *sources = sink->context;
    struct upstream_row row;
    char problem[PROBLEM_SIZE], warning[PROBLEM_SIZE];
    feeds_view(sources->feeds, &row.view);
    if (!row.view.is_configured)
        return;
    row.problem = find_problem(sources, &row.view, problem);
    row.warning = find_warning(sources, &row.view, warning);
    row.back_s = row.view.back_ms < 0 ? -1 : row.view.back_ms / 1000;
    SINK_PUT(sink, &row);
}
