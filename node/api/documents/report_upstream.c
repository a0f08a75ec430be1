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

void report_write_upstream(const struct report_sources *sources, struct json_writer *writer)
{
    struct feeds_view view;
    char problem[PROBLEM_SIZE];
    feeds_view(sources->feeds, &view);
    if (!view.is_configured) {
        json_write_null(writer, "upstream");
        return;
    }
    json_begin_object(writer, "upstream");
    json_write_bool(writer, "is_away", view.is_away);
    json_write_text(writer, "reason", view.reason);
    json_write_text(writer, "pool", view.pool[0] == '\0' ? NULL : view.pool);
    json_write_text(writer, "problem", find_problem(sources, &view, problem));
    json_write_u64(writer, "miners", view.miners);
    if (view.back_ms < 0)
        json_write_null(writer, "back_s");
    else
        json_write_i64(writer, "back_s", view.back_ms / 1000);
    json_end_object(writer);
}
