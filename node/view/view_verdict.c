#include "node/view/view_verdict.h"
#include <string.h>
#include "node/view/view_choice.h"
#include "node/view/view_state.h"
#include "node/view/view_stratum.h"

struct findings {
    struct view_verdict *verdict;
    bool is_starting;
};

static void set(struct view_verdict *verdict, const char *code, const char *severity,
                const char *label)
{
    verdict->code = code;
    verdict->severity = severity;
    verdict->label = label;
}

static void see_alert(void *context, const struct view_alert *alert)
{
    struct findings *findings = context;
    struct view_verdict *verdict = findings->verdict;
    findings->is_starting |= strcmp(alert->code, "starting") == 0;
    verdict->has_failed_daemon |= alert->has_failed_daemon;
    if (verdict->is_alert || strcmp(alert->severity, "info") == 0)
        return;
    verdict->is_alert = true;
    set(verdict, alert->code, alert->severity, alert->is_loss ? "Problem" : "Warning");
    error_set(&verdict->title, "%s", alert->title);
}

// The alert has the cause, so the text says what has become of the miners.
static void explain_alert(const struct view *view, struct view_verdict *verdict)
{
    struct view_choice choice = view_choice(view);
    if (strcmp(choice.code, "daemon") != 0 && strcmp(choice.code, "borrowing") != 0)
        verdict->text = choice.reason;
}

static void judge_miners(const struct view *view, struct view_verdict *verdict)
{
    bool has_miner = view_stratum_totals(view).sessions_authorized > 0;
    set(verdict, has_miner ? "working" : "ready", has_miner ? "ok" : "info",
        has_miner ? "Working" : "Ready");
    error_set(&verdict->title, "%s", has_miner ? "Miners are connected" : "Connect your miner");
}

void view_verdict(const struct view *view, struct view_verdict *verdict)
{
    struct findings findings = {.verdict = verdict};
    struct stratum_totals totals = view_stratum_totals(view);
    bool has_work =
        view->mining->work.plan.jobs != WORK_JOBS_NONE || totals.sessions_authorized > 0;
    *verdict = (struct view_verdict){0};
    view_each_alert(view, false, see_alert, &findings);
    if (verdict->is_alert) {
        explain_alert(view, verdict);
    } else if (findings.is_starting && (totals.is_paused || !has_work)) {
        set(verdict, "starting", "info", "Starting");
        error_set(&verdict->title, "Waiting for work");
    } else if (totals.is_paused) {
        set(verdict, "no_work", "info", "Waiting");
        error_set(&verdict->title, "No work for miners yet");
    } else {
        judge_miners(view, verdict);
    }
}
