// The document "daemons", and the daemons' summary and self-check in the document "status".
#include "node/api/documents/parts.h"
#include "node/view/work/daemons.h"

static const struct column summary_columns[] = {
    COLUMN("configured", view_daemons, backend.daemons_count, COUNT, nullptr),
    COLUMN("ready", view_daemons, backend.ready_count, COUNT,
           "Daemons that are synced and answer."),
    COLUMN("is_failing", view_daemons, backend.is_failing, BOOL,
           "True if every daemon has failed."),
    COLUMN("active", view_daemons, active, TEXT,
           "URL of the daemon whose templates are in use, empty for visitors; null: none.",
           .null = IF_UNSET),
    COLUMN("warning", view_daemons, warning, TEXT,
           "Why a daemon is too old for its chain, and what to do; null: none is.",
           .null = IF_UNSET),
    COLUMN("template_size", view_daemons, backend.oversized.text, TEXT,
           "Why miners get empty blocks, and what to do; null: the templates fit into a block.",
           .null = IF_ZERO),
    COLUMN("notice", view_daemons, notice, TEXT,
           "Any other warning that a daemon of Bitcoin Cash reports; null: none.",
           .null = IF_UNSET),
    COLUMN("has_work", view_daemons, backend.has_work, BOOL,
           "True if a template is in use. With `is_failing`, it may be outdated."),
    COLUMN("template_height", view_daemons, backend.template_height, INTEGER,
           "Height of the block that it proposes; -1: no template."),
    COLUMN("template_age_ms", view_daemons, backend.template_age_ms, INTEGER,
           "Time since the template was requested.", .unit = UNIT_MS),
    COLUMN("confirmed_ms_ago", view_daemons, backend.confirmed_ms_ago, INTEGER,
           "Time since a daemon confirmed the chain tip; -1: never.", .unit = UNIT_MS),
    COLUMN("submissions_open", view_daemons, backend.submissions_count, COUNT,
           "Submitted blocks without an answer, counted per daemon."),
};
const struct schema document_daemons_summary_schema = SCHEMA(view_daemons, summary_columns);

static const struct column self_check_columns[] = {
    COLUMN(
        "state", view_self_check, state, TEXT,
        "`not_yet`: no result since the start. `refused`: a daemon has refused a block, and "
        "mining continues. `stopped`: the node has stopped its work for this coin after a refusal. "
        "`unsupported`: the daemon cannot check blocks.",
        .words = "not_yet valid refused stopped unsupported"),
    COLUMN("program", view_self_check, program, TEXT,
           "Usual name of the daemon, such as litecoind."),
    COLUMN("product", view_self_check, product, TEXT, "The same for people: Litecoin Core."),
    COLUMN("checked_at", view_self_check, checked_at, TIME, "Null: not yet.",
           .null = UNLESS(view_self_check, is_answered)),
    COLUMN("daemon", view_self_check, daemon, TEXT,
           "URL of the daemon that answered, empty for visitors; null: none yet.", .null = IF_ZERO),
    COLUMN("reason", view_self_check, reason.text, TEXT,
           "Why the daemon has refused the block, or has not checked it; null: no reason.",
           .null = IF_ZERO),
    COLUMN("user", view_self_check, user, TEXT,
           "User name of the miner whose share made the block; null: it had no share.",
           .null = IF_ZERO),
    COLUMN("height", view_self_check, height, COUNT, "Height of the block; null: not yet.",
           .null = UNLESS(view_self_check, is_answered)),
    COLUMN("payouts", view_self_check, payouts_count, COUNT,
           "Outputs of its coinbase that pay a miner."),
    COLUMN("is_solo", view_self_check, is_solo, BOOL, "True for the block of a solo job."),
};
const struct schema document_self_check_schema =
    SCHEMA(view_self_check, self_check_columns, .name = "SelfCheck",
           .doc = "The last test block that a coin daemon has checked for this node.");

struct daemon_row {
    struct daemon_view view;
    const char *state;
};

static const struct column daemon_columns[] = {
    COLUMN("url", daemon_row, view.url, TEXT,
           "Address of the RPC server, without user and password; empty for visitors.",
           .head = "full node"),
    COLUMN("state", daemon_row, state, TEXT, "One of: checking, ready, syncing, wrong chain, down.",
           .head = "state"),
    COLUMN("is_active", daemon_row, view.is_active, BOOL,
           "True if miners work on templates of this daemon.",
           .metric = METRIC_SERIES("shoal_daemon_active", "daemon", nullptr,
                                   "1 if the node uses the daemon's templates.")),
    COLUMN("has_longpoll", daemon_row, view.has_longpoll, BOOL,
           "True if the daemon reports new blocks at once; otherwise the node polls."),
    COLUMN("height", daemon_row, view.height, INTEGER, "Height of its best block; -1: unknown.",
           .head = "height",
           .metric = METRIC_SERIES("shoal_daemon_height", "daemon", nullptr,
                                   "Height of the daemon's tip; NaN if unknown.")),
    COLUMN("tip", daemon_row, view.tip, BLOCK_ID, "Hash of its best block; null: unknown.",
           .null = IF_ZERO),
    COLUMN("version", daemon_row, view.version, COUNT,
           "As getnetworkinfo reports it, such as 270100; null: unknown.", .null = IF_ZERO),
    COLUMN("latency_ms", daemon_row, view.latency_ms, INTEGER,
           "Duration of the last small call; -1: unknown.", .unit = UNIT_MS, .head = "latency",
           .metric =
               METRIC_SERIES("shoal_daemon_latency_seconds", "daemon", nullptr,
                             "Response time of the daemon's last short call; NaN if unknown.")),
    COLUMN("answered_ms_ago", daemon_row, view.answered_ms_ago, INTEGER,
           "Time since its last answer; -1: it has never answered.", .unit = UNIT_MS,
           .metric =
               METRIC_SERIES("shoal_daemon_silence_seconds", "daemon", nullptr,
                             "Time since the daemon's last answer; NaN if it never answered.")),
    COLUMN("failures", daemon_row, view.failures_count, COUNT, "Failed calls since the start.",
           .head = "failures",
           .metric = METRIC_SERIES("shoal_daemon_failures_total", "daemon", nullptr,
                                   "Failed calls to the daemon.")),
    COLUMN("error", daemon_row, view.error.text, TEXT, "Problem and solution; null: none.",
           .null = IF_ZERO),
    COLUMN("warning", daemon_row, view.warning.text, TEXT,
           "Why the daemon is too old for its chain, and what to do; null: it is not.",
           .null = IF_ZERO),
};
static const struct schema daemon_schema = SCHEMA(daemon_row, daemon_columns);
static const struct schema aux_daemon_schema =
    SCHEMA(daemon_row, daemon_columns, .name = "AuxDaemon");

struct daemons_page {
    struct view_daemons own, aux;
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
    put_each(sink, &page->own.backend);
}

static void put_aux(struct sink *sink, const void *parent)
{
    const struct daemons_page *page = parent;
    put_each(sink, &page->aux.backend);
}

static const struct column daemons_columns[] = {
    COLUMN("has_work", daemons_page, own.backend.has_work, BOOL,
           "True if a template is in use and its chain tip is confirmed."),
    COLUMN("headers_fetched", daemons_page, own.backend.headers_fetched, INTEGER,
           "The part of `headers_wanted` that has arrived.",
           .metric = METRIC("shoal_headers_fetched",
                            "The part of shoal_headers_wanted that has arrived.")),
    COLUMN("headers_wanted", daemons_page, own.backend.headers_wanted, INTEGER,
           "Block headers of a long fetch from the daemon, as at the first start; 0: none runs.",
           .metric = METRIC("shoal_headers_wanted",
                            "Block headers of a long fetch from the daemon; 0 if none runs.")),
    LIST("daemons", put_own, daemon_schema, "Coin daemons in the order of preference.",
         .has_metrics = true),
    LIST("aux_daemons", put_aux, aux_daemon_schema,
         "The same for the auxiliary chain; absent if the node has none.",
         .omit = UNLESS(daemons_page, has_aux)),
};
static const struct schema daemons_schema =
    SCHEMA(daemons_page, daemons_columns, .name = "Daemons");

static void put_daemons(const struct document_sources *sources, struct document_call *,
                        struct sink *sink)
{
    struct daemons_page page = {.has_aux = view_has_daemon(sources->view, COIN_AUX)};
    view_daemons(sources->view, COIN_OWN, &page.own);
    view_daemons(sources->view, COIN_AUX, &page.aux);
    SINK_PUT(sink, &page);
}

const struct document daemons_document = {
    .route = {.name = "daemons",
              .path = "daemons",
              .summary = "Coin daemons and their problems.",
              .schema = &daemons_schema},
    .life_ms = 500,
    .has_private_part = true,
    .put = put_daemons,
};
