// The problems of the node in documents: those of the view, and after them a failing receiver of
// notifications, which the view cannot see.
#include "node/api/documents/problems.h"
#include <string.h>
#include "node/notify/notify.h"
#include "node/view/problems/checklist.h"
#include "node/view/problems/verdict.h"

static const struct column banner_columns[] = {
    COLUMN("code", view_alert, code, TEXT, "Kind of the problem, as in notifications."),
    COLUMN("level", view_alert, level, TEXT,
           "\"error\" for a loss, and if miners or payouts are affected; otherwise \"warning\".",
           .words = "warning error"),
    COLUMN("text", view_alert, text, TEXT, "The problem, in sentences."),
    COLUMN("advice", view_alert, advice, TEXT, "What to do about it."),
    COLUMN("is_pause_cause", view_alert, is_pause_cause, BOOL,
           "True if its text is the reason to give while `stratum.is_paused`."),
    COLUMN("is_about_seeds", view_alert, is_about_seeds, BOOL,
           "True for a problem of the network that the seeds cause."),
};
const struct schema document_banner_schema =
    SCHEMA(view_alert, banner_columns, .name = "Banner", .doc = "A problem of the node.");

static void put_problem(void *sink, const struct view_problem *problem)
{
    struct view_alert row = {.code = view_problem_code(problem->kind, problem->coin),
                             .level = problem->is_error ? "error" : "warning",
                             .text = problem->text,
                             .advice = problem->advice,
                             .is_pause_cause = problem->is_pause_cause,
                             .is_about_seeds = problem->is_about_seeds};
    SINK_PUT(sink, &row);
}

// Only operators get the name of the receiver.
static void visit_receivers(const struct document_sources *sources, enum api_role role,
                            view_problem_visit *visit, void *context)
{
    struct notify_failure failure;
    struct view_problem problem = {.kind = PROBLEM_RECEIVER,
                                   .text = "A receiver of notifications fails.",
                                   .advice = "Mining is not affected. Operators see the receiver "
                                             "and the reason in Settings (\"shoal status\")."};
    if (sources->notify == nullptr || !notify_find_failure(sources->notify, 0, &failure))
        return;
    if (role >= API_OPERATOR) {
        problem.text = failure.text;
        problem.advice = failure.advice;
    }
    visit(context, &problem);
}

void document_each_problem(const struct document_sources *sources, view_problem_visit *visit,
                           void *context)
{
    view_each_problem(sources->view, false, visit, context);
    visit_receivers(sources, API_PUBLIC, visit, context);
}

struct banner_visit {
    struct sink *sink;
    bool is_found;
};

static void put_worst(void *context, const struct view_alert *alert)
{
    struct banner_visit *banner = context;
    if (banner->is_found || strcmp(alert->severity, "info") == 0)
        return;
    banner->is_found = true;
    SINK_PUT(banner->sink, alert);
}

// Without a loss or warning, the first problem says what a new or starting node waits for.
void document_put_banner_for(struct sink *sink, enum api_role role)
{
    const struct document_sources *sources = sink->context;
    struct banner_visit banner = {.sink = sink};
    document_each_alert(sources, role, put_worst, &banner);
    if (!banner.is_found)
        view_first_problem(sources->view, role >= API_VIEWER, put_problem, sink);
}

void document_put_banner(struct sink *sink, const void *)
{
    document_put_banner_for(sink, API_PUBLIC);
}

void document_put_block_problems(struct sink *sink, const void *)
{
    const struct document_sources *sources = sink->context;
    view_each_problem_in(sources->view, LIST_OF_BLOCKS, put_problem, sink);
}

void document_put_device_problems(struct sink *sink, const void *)
{
    const struct document_sources *sources = sink->context;
    view_each_problem_in(sources->view, LIST_OF_DEVICES, put_problem, sink);
}

static const struct column action_columns[] = {
    COLUMN("words", problem_action, words, TEXT, "Text of the link."),
    COLUMN("href", problem_action, href, TEXT, "Its target, relative to the dashboard."),
};
static const struct schema action_schema = SCHEMA(problem_action, action_columns);

static void put_action(struct sink *sink, const void *parent)
{
    const struct view_alert *alert = parent;
    if (alert->action != nullptr)
        SINK_PUT(sink, alert->action);
}

static const struct column alert_columns[] = {
    COLUMN("code", view_alert, code, TEXT,
           "Kind of the problem, as in notifications, or \"starting\"."),
    COLUMN("severity", view_alert, severity, TEXT,
           "\"loss\" while the owner loses money; \"info\" is only a notice.",
           .words = VIEW_SEVERITIES),
    COLUMN("title", view_alert, title, TEXT, "The cause, in one line."),
    COLUMN("effect", view_alert, effect, TEXT,
           "What happens to the miners; null for a notice, or if the title says it.",
           .null = IF_ZERO),
    COLUMN("text", view_alert, text, TEXT, "The cause and its effects, in sentences."),
    COLUMN("advice", view_alert, advice, TEXT, "What to do about it."),
    COLUMN("is_about_seeds", view_alert, is_about_seeds, BOOL, "True if the seeds are the cause."),
    NESTED_BY("action", put_action, action_schema, "Link to the remedy; null: none.",
              .null = IF_UNSET),
};
const struct schema document_alert_schema =
    SCHEMA(view_alert, alert_columns, .name = "Alert", .doc = "A cause of problems.");

struct alerts_visit {
    const struct document_sources *sources;
    enum api_role role;
    view_alert_visit *visit;
    void *context;
    bool has_seen_receivers;
};

static void visit_receiver_alert(void *context, const struct view_problem *problem)
{
    const struct alerts_visit *alerts = context;
    const struct problem_kind_row *row = view_problem_row(problem->kind);
    alerts->visit(alerts->context, &(struct view_alert){.code = row->code,
                                                        .severity = "warning",
                                                        .level = "warning",
                                                        .action = row->action,
                                                        .title = row->title,
                                                        .effect = "Mining is not affected",
                                                        .text = problem->text,
                                                        .advice = problem->advice});
}

// A failing receiver is the last of the warnings.
static void end_warnings(struct alerts_visit *alerts)
{
    if (!alerts->has_seen_receivers)
        visit_receivers(alerts->sources, alerts->role, visit_receiver_alert, alerts);
    alerts->has_seen_receivers = true;
}

static void visit_alert(void *context, const struct view_alert *alert)
{
    struct alerts_visit *alerts = context;
    if (strcmp(alert->severity, "info") == 0)
        end_warnings(alerts);
    alerts->visit(alerts->context, alert);
}

void document_each_alert(const struct document_sources *sources, enum api_role role,
                         view_alert_visit *visit, void *context)
{
    struct alerts_visit alerts = {
        .sources = sources, .role = role, .visit = visit, .context = context};
    view_each_alert(sources->view, role >= API_VIEWER, visit_alert, &alerts);
    end_warnings(&alerts);
}

static void put_alert(void *sink, const struct view_alert *alert)
{
    SINK_PUT(sink, alert);
}

void document_put_alerts_for(struct sink *sink, enum api_role role)
{
    document_each_alert(sink->context, role, put_alert, sink);
}

static const struct column verdict_columns[] = {
    COLUMN("code", view_verdict, code, TEXT,
           "That of the worst alert. Otherwise starting, no_work, client_refused, workers_stopped, "
           "address_changed, workers_slow, working, no_shares or ready."),
    COLUMN("severity", view_verdict, severity, TEXT,
           "\"loss\" if any alert has it; \"ok\" only while the owner's workers send shares.",
           .words = VIEW_VERDICT_SEVERITIES),
    COLUMN("label", view_verdict, label, TEXT, "One word, such as Working or Problem."),
    COLUMN("title", view_verdict, title.text, TEXT, "One line that follows the label."),
    COLUMN("text", view_verdict, text.text, TEXT, "More about it, in sentences; may be empty."),
    COLUMN("is_alert", view_verdict, is_alert, BOOL, "True if it repeats the first of `alerts`."),
    COLUMN("has_failed_daemon", view_verdict, has_failed_daemon, BOOL,
           "True if a full node of the owner has failed, even if miners have other work."),
};
const struct schema document_verdict_schema = SCHEMA(
    view_verdict, verdict_columns, .name = "Verdict", .doc = "Whether the owner's work earns.");

void document_put_verdict_for(struct sink *sink, enum api_role role)
{
    const struct document_sources *sources = sink->context;
    struct view_verdict verdict;
    view_verdict(sources->view, role >= API_VIEWER, &verdict);
    SINK_PUT(sink, &verdict);
}

static const struct column step_columns[] = {
    COLUMN("code", checklist_step, code, TEXT, "Which step it is.", .words = VIEW_STEP_CODES),
    COLUMN("state", checklist_step, state, TEXT, "\"waiting\": it needs another step first.",
           .words = VIEW_STEP_STATES),
    COLUMN("title", checklist_step, title.text, TEXT, "The step, in one line."),
    COLUMN("text", checklist_step, text.text, TEXT, "More about it; may be empty."),
    COLUMN("percent", checklist_step, percent, COUNT, "Progress of a sync; null: none.",
           .null = IF_NEGATIVE),
};
const struct schema document_step_schema =
    SCHEMA(checklist_step, step_columns, .name = "ChecklistStep", .doc = "A step of a new node.");

void document_put_checklist_for(struct sink *sink, enum api_role role)
{
    const struct document_sources *sources = sink->context;
    struct checklist_step steps[VIEW_STEPS_COUNT];
    if (!view_checklist(sources->view, role >= API_VIEWER, steps))
        return;
    SINK_PUT_ARRAY(sink, steps, VIEW_STEPS_COUNT);
}
