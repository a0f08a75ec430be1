// Fall-back pools: where miners work while this node has no work of its own.
#include <stdio.h>
#include <string.h>
#include "node/config/pool_url.h"
#include "node/api/documents/report_parts.h"

#define PROBLEM_SIZE 768

// The port is part of the name, because one host can have several pools.
static void write_host(const char *url, char host[REPORT_HOST_SIZE])
{
    struct pool_url pool;
    struct error wrong;
    if (!pool_url_parse(url, &pool, &wrong) || pool.is_own_pool)
        snprintf(host, REPORT_HOST_SIZE, "another node of this pool");
    else if (strchr(pool.host, ':') != NULL)
        snprintf(host, REPORT_HOST_SIZE, "[%s]:%u", pool.host, (unsigned)pool.port);
    else
        snprintf(host, REPORT_HOST_SIZE, "%s:%u", pool.host, (unsigned)pool.port);
}

bool report_upstream_host(const struct report_sources *sources, char host[REPORT_HOST_SIZE])
{
    struct feeds_view view;
    feeds_view(sources->feeds, &view);
    if (view.miners == 0 || view.pool[0] == '\0')
        return false;
    write_host(view.pool, host);
    return true;
}

bool report_upstream_rejecting(const struct report_sources *sources, char host[REPORT_HOST_SIZE],
                               const char **reason)
{
    struct upstreams_view view;
    upstreams_view(feeds_upstreams(sources->feeds), &view);
    for (size_t i = 0; i < view.pools_count; i++) {
        if (view.pools[i].is_suspended) {
            write_host(view.pools[i].url, host);
            *reason = view.pools[i].error;
            return true;
        }
    }
    return false;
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

static const struct column pool_columns[] = {
    COLUMN("url", upstreams_pool, url, TEXT, "Its address, as configured."),
    COLUMN("is_in_use", upstreams_pool, is_in_use, BOOL, "True while it provides work for miners."),
    COLUMN("problem", upstreams_pool, error, TEXT, "Its last failure; null if it has worked since.",
           .null = IF_ZERO),
    COLUMN(
        "shares_accepted", upstreams_pool, accepted, COUNT,
        "Shares that it accepted since the start, an upgrade or a change of the fall-back pools.",
        .metric = METRIC_SERIES("shoal_upstream_shares_accepted_total", "pool", NULL,
                                "Shares accepted by each fall-back pool, numbered from 1.")),
    COLUMN("shares_rejected", upstreams_pool, rejected, COUNT,
           "Shares that it rejected in that time, including stale ones.",
           .metric = METRIC_SERIES("shoal_upstream_shares_rejected_total", "pool", NULL,
                                   "Shares rejected by each fall-back pool, numbered from 1.")),
};
static const struct schema pool_schema = SCHEMA(upstreams_pool, pool_columns);

static void put_pools(struct sink *sink, const void *parent)
{
    (void)parent;
    const struct report_sources *sources = sink->context;
    struct upstreams_view view;
    upstreams_view(feeds_upstreams(sources->feeds), &view);
    for (size_t i = 0; i < view.pools_count; i++)
        SINK_PUT(sink, &view.pools[i]);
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
           "Why a fall-back pool does not suit some miners, or null.", .null = IF_UNSET),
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
    LIST("pools", put_pools, pool_schema, "Fall-back pools in the order of preference.",
         .has_metrics = true),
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
