// The document "daemons", and its summary in the document "status".
#include "node/api/documents/report_parts.h"

bool report_daemons_fail(const struct node_daemons *daemons)
{
    struct backend_view view;
    backend_get_view(daemons->backend, &view);
    return view.is_failing;
}

struct daemons_summary {
    struct backend_view view;
    const char *active, *warning;
};

static const struct column summary_columns[] = {
    COLUMN("configured", daemons_summary, view.daemons_count, COUNT, NULL),
    COLUMN("ready", daemons_summary, view.ready_count, COUNT,
           "Daemons that are synced and answer."),
    COLUMN("is_failing", daemons_summary, view.is_failing, BOOL,
           "True if every daemon has failed."),
    COLUMN("active", daemons_summary, active, TEXT,
           "URL of the daemon whose templates are in use; null: none.", .null = IF_UNSET),
    COLUMN("warning", daemons_summary, warning, TEXT,
           "Why a daemon is too old for its chain, and what to do; null: none is.",
           .null = IF_UNSET),
    COLUMN("has_work", daemons_summary, view.has_work, BOOL,
           "True if a template is in use. With `is_failing`, it may be outdated."),
    COLUMN("template_height", daemons_summary, view.template_height, INTEGER,
           "Height of the block that it proposes; -1: no template."),
    COLUMN("template_age_ms", daemons_summary, view.template_age_ms, INTEGER,
           "Time since the template was requested.", .unit = UNIT_MS),
    COLUMN("confirmed_ms_ago", daemons_summary, view.confirmed_ms_ago, INTEGER,
           "Time since a daemon confirmed the chain tip; -1: never.", .unit = UNIT_MS),
    COLUMN("submissions_open", daemons_summary, view.submissions_count, COUNT,
           "Submitted blocks without an answer, counted per daemon."),
};
const struct schema report_daemons_summary_schema = SCHEMA(daemons_summary, summary_columns);

static void put_summary(struct sink *sink, const struct node_daemons *daemons)
{
    struct daemons_summary row = {.active = NULL};
    if (daemons->backend == NULL)
        return;
    backend_get_view(daemons->backend, &row.view);
    for (size_t i = 0; i < row.view.daemons_count; i++) {
        const struct daemon_view *daemon = &row.view.daemons[i];
        if (daemon->is_active)
            row.active = daemon->url;
        if (row.warning == NULL && error_is_set(&daemon->warning))
            row.warning = daemon->warning.text;
    }
    SINK_PUT(sink, &row);
}

void report_put_daemons_summary(struct sink *sink, const void *parent)
{
    const struct report_sources *sources = sink->context;
    (void)parent;
    put_summary(sink, sources->daemons);
}

void report_put_aux_daemons_summary(struct sink *sink, const void *parent)
{
    const struct report_sources *sources = sink->context;
    (void)parent;
    put_summary(sink, sources->aux_daemons);
}

struct daemon_row {
    struct daemon_view view;
    const char *state;
};

static const struct column daemon_columns[] = {
    COLUMN("url", daemon_row, view.url, TEXT,
           "Address of the RPC server, without user and password.", .head = "daemon"),
    COLUMN("state", daemon_row, state, TEXT, "One of: checking, ready, syncing, wrong chain, down.",
           .head = "state"),
    COLUMN("is_active", daemon_row, view.is_active, BOOL,
           "True if miners work on templates of this daemon.",
           .metric = METRIC_SERIES("shoal_daemon_active", "daemon", NULL,
                                   "1 if the node uses the daemon's templates.")),
    COLUMN("has_longpoll", daemon_row, view.has_longpoll, BOOL,
           "True if the daemon reports new blocks at once; otherwise the node polls."),
    COLUMN("height", daemon_row, view.height, INTEGER, "Height of its best block; -1: unknown.",
           .head = "height",
           .metric = METRIC_SERIES("shoal_daemon_height", "daemon", NULL,
                                   "Height of the daemon's tip; NaN if unknown.")),
    COLUMN("tip", daemon_row, view.tip, BLOCK_ID, "Hash of its best block; null: unknown.",
           .null = IF_ZERO),
    COLUMN("latency_ms", daemon_row, view.latency_ms, INTEGER,
           "Duration of the last small call; -1: unknown.", .unit = UNIT_MS, .head = "latency",
           .metric =
               METRIC_SERIES("shoal_daemon_latency_seconds", "daemon", NULL,
                             "Response time of the daemon's last short call; NaN if unknown.")),
    COLUMN("answered_ms_ago", daemon_row, view.answered_ms_ago, INTEGER,
           "Time since its last answer; -1: it has never answered.", .unit = UNIT_MS,
           .metric =
               METRIC_SERIES("shoal_daemon_silence_seconds", "daemon", NULL,
                             "Time since the daemon's last answer; NaN if it never answered.")),
    COLUMN("failures", daemon_row, view.failures_count, COUNT, "Failed calls since the start.",
           .head = "failures",
           .metric = METRIC_SERIES("shoal_daemon_failures_total", "daemon", NULL,
                                   "Failed calls to the daemon.")),
    COLUMN("error", daemon_row, view.error.text, TEXT, "Problem and solution; null: none.",
           .null = IF_ZERO),
    COLUMN("warning", daemon_row, view.warning.text, TEXT,
           "Why the daemon is too old for its chain, and what to do; null: it is not.",
           .null = IF_ZERO),
};
static const struct schema daemon_schema = SCHEMA(daemon_row, daemon_columns);
static const struct schema aux_daemon_schema =
    SCHEMA(daemon_row, daemon_columns, .name = "Daemons/properties/daemons/items");

struct daemons_page {
    struct backend_view own, aux;
    bool has_aux;
};

static void put_each(struct sink *sink, const struct backend_view *view)
{
    for (size_t i = 0; i < view->daemons_count; i++) {
        struct daemon_row row = {view->daemons[i], daemon_state_text(view->daemons[i].state)};
        SINK_PUT(sink, &row);
    }
}

static void put_own(struct sink *sink, const void *parent)
{
    const struct daemons_page *page = parent;
    put_each(sink, &page->own);
}

static void put_aux(struct sink *sink, const void *parent)
{
    const struct daemons_page *page = parent;
    put_each(sink, &page->aux);
}

static const struct column daemons_columns[] = {
    COLUMN("has_work", daemons_page, own.has_work, BOOL,
           "True if a template is in use and its chain tip is confirmed."),
    LIST("daemons", put_own, daemon_schema, "Coin daemons in the order of preference.",
         .has_metrics = true),
    LIST("aux_daemons", put_aux, aux_daemon_schema,
         "The same for the auxiliary chain; absent if none is configured.",
         .omit = UNLESS(daemons_page, has_aux)),
};
static const struct schema daemons_schema =
    SCHEMA(daemons_page, daemons_columns, .name = "Daemons");

static void put_daemons(const struct report_sources *sources, struct report_call *call,
                        struct sink *sink)
{
    (void)call;
    struct daemons_page page = {.has_aux = sources->aux_daemons->backend != NULL};
    backend_get_view(sources->daemons->backend, &page.own);
    backend_get_view(sources->aux_daemons->backend, &page.aux);
    SINK_PUT(sink, &page);
}

const struct report_document report_daemons_document = {
    .route = {.name = "daemons",
              .path = "daemons",
              .summary = "Coin daemons and their problems.",
              .schema = &daemons_schema},
    .life_ms = 500,
    .put = put_daemons,
};
