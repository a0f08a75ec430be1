// The document "daemons", and its summary in the document "status".
#include "node/api/documents/report_parts.h"

size_t report_daemons_ready(const struct backend_view *view)
{
    size_t count = 0;
    for (size_t i = 0; i < view->daemons_count; i++)
        count += view->daemons[i].state == DAEMON_READY ? 1 : 0;
    return count;
}

struct daemons_summary {
    struct backend_view view;
    size_t ready;
    const char *active;
};

static const struct column daemons_summary_columns[] = {
    COLUMN("configured", daemons_summary, view.daemons_count, COUNT, NULL),
    COLUMN("ready", daemons_summary, ready, COUNT, "Daemons that are synced and answer."),
    COLUMN("active", daemons_summary, active, TEXT,
           "URL of the daemon whose templates are in use; null: none.", .null = IF_UNSET),
    COLUMN("has_work", daemons_summary, view.has_work, BOOL,
           "True if a template is in use and its chain tip is confirmed."),
    COLUMN("template_height", daemons_summary, view.template_height, INTEGER,
           "Height of the block that it proposes; -1: no template."),
    COLUMN("template_age_ms", daemons_summary, view.template_age_ms, INTEGER,
           "Time since the template was requested.", .unit = UNIT_MS),
    COLUMN("confirmed_ms_ago", daemons_summary, view.confirmed_ms_ago, INTEGER,
           "Time since a daemon confirmed the chain tip; -1: never.", .unit = UNIT_MS),
    COLUMN("submissions_open", daemons_summary, view.submissions_count, COUNT,
           "Submitted blocks without an answer, counted per daemon.",
           .metric = METRIC("shoal_block_submissions_open",
                            "Block submissions without an answer, counted per block and daemon.")),
};
const struct schema report_daemons_summary_schema =
    SCHEMA(daemons_summary, daemons_summary_columns);

void report_put_daemons_summary(struct sink *sink, const void *parent)
{
    (void)parent;
    const struct report_sources *sources = sink->context;
    struct daemons_summary row = {.active = NULL};
    backend_get_view(sources->daemons->backend, &row.view);
    row.ready = report_daemons_ready(&row.view);
    for (size_t i = 0; i < row.view.daemons_count; i++) {
        if (row.view.daemons[i].is_active)
            row.active = row.view.daemons[i].url;
    }
    SINK_PUT(sink, &row);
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
    COLUMN("error", daemon_row, view.error, TEXT, "Problem and solution; null: none.",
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
    if (page.has_aux)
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
