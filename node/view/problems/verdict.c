#include "node/view/problems/verdict.h"
#include <string.h>
#include "node/view/work/choice.h"
#include "node/view/miners/own_miners.h"
#include "node/view/state.h"
#include "node/view/miners/stratum.h"

#define CLIENT_REFUSED_MS 180000

struct judging {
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
    struct judging *judging = context;
    struct view_verdict *verdict = judging->verdict;
    judging->is_starting |= strcmp(alert->code, "starting") == 0;
    verdict->has_failed_daemon |= alert->has_failed_daemon;
    if (verdict->is_alert || strcmp(alert->severity, "info") == 0)
        return;
    verdict->is_alert = true;
    set(verdict, alert->code, alert->severity, alert->is_loss ? "Problem" : "Warning");
    error_set(&verdict->title, "%s", alert->title);
}

// Says where the miners work, unless they work for the pool as usual.
static void explain_choice(const struct view *view, struct view_verdict *verdict)
{
    struct view_choice choice = view_choice(view);
    if (strcmp(choice.code, "daemon") != 0 && strcmp(choice.code, "borrowing") != 0)
        verdict->text = choice.reason;
}

static const char *workers_are(size_t count)
{
    return count == 1 ? "worker is" : "workers are";
}

struct refusal_search {
    struct mono_time now;
    struct view_verdict *verdict;
};

// Reports a recently refused remote miner, which may be a stranger's or the owner's first one. A
// refused nearby miner raises an alert instead.
static void see_refusal(void *context, const struct stratum_refused_device *device)
{
    const struct refusal_search *search = context;
    struct view_verdict *verdict = search->verdict;
    if (device->is_guest || device->coinbase_size > 0 || error_is_set(&verdict->text) ||
        search->now.ms - device->refused_at.ms >= CLIENT_REFUSED_MS)
        return;
    set(verdict, "client_refused", "warning", "Warning");
    error_set(&verdict->title, "A miner was refused");
    error_set(&verdict->text, "Reason: %s.", device->reason);
}

static void judge_without_miners(const struct view *view, struct view_verdict *verdict)
{
    bool has_guests = view_stratum_totals(view).sessions_of_guests > 0;
    set(verdict, "ready", "info", "Ready");
    error_set(&verdict->title, "%s",
              has_guests ? "Only guests are connected" : "Connect your miner");
    view_each_refused(view, see_refusal, &(struct refusal_search){view_now(view).mono, verdict});
}

static void judge_stopped(const struct view *view, struct view_own_miners own,
                          struct view_verdict *verdict)
{
    struct stratum_rebuffs nearby = view_turned_away(view).nearby;
    set(verdict, "workers_stopped", "warning", "Warning");
    if (own.mining == 0)
        error_set(&verdict->title, "%zu %s not mining", own.stopped, workers_are(own.stopped));
    else
        error_set(&verdict->title, "%zu of %zu workers %s not mining", own.stopped,
                  own.stopped + own.mining, own.stopped == 1 ? "is" : "are");
    if (view_address_change(view, &verdict->text))
        verdict->code = "address_changed";
    else if (nearby.banned_worker != nullptr && nearby.recent_bans >= own.stopped)
        error_set(&verdict->text, "Worker \"%s\": %s", nearby.banned_worker, nearby.ban_text);
    else
        error_set(
            &verdict->text,
            "%s may mine at another node or a backup pool. If not, check %s power and network.",
            own.stopped == 1 ? "It" : "They", own.stopped == 1 ? "its" : "their");
}

// Stopped and slow workers are no loss: the owner may have switched them off or down.
static void judge_miners(const struct view *view, struct view_verdict *verdict)
{
    struct view_own_miners own = view_own_miners(view);
    if (own.stopped > 0) {
        judge_stopped(view, own, verdict);
    } else if (own.slow > 0) {
        set(verdict, "workers_slow", "warning", "Warning");
        error_set(&verdict->title, "%zu %s slower than usual", own.slow, workers_are(own.slow));
        error_set(&verdict->text, "Check temperature, fans and hashboards.");
    } else if (own.mining > 0) {
        set(verdict, "working", "ok", "Working");
        error_set(&verdict->title, "%zu %s mining", own.mining, workers_are(own.mining));
        explain_choice(view, verdict);
    } else if (own.waiting > 0) {
        set(verdict, "no_shares", "info", "Waiting");
        error_set(&verdict->title, "%zu %s connected, without a share yet", own.waiting,
                  workers_are(own.waiting));
    } else {
        judge_without_miners(view, verdict);
    }
}

void view_verdict(const struct view *view, bool is_private, struct view_verdict *verdict)
{
    struct judging judging = {.verdict = verdict};
    struct stratum_totals totals = view_stratum_totals(view);
    bool has_work =
        view->mining->work.plan.jobs != WORK_JOBS_NONE || totals.sessions_authorized > 0;
    *verdict = (struct view_verdict){};
    view_each_alert(view, is_private, see_alert, &judging);
    if (verdict->is_alert) {
        if (view_own_miners(view).stopped == 0 || !view_address_change(view, &verdict->text))
            explain_choice(view, verdict);
    } else if (judging.is_starting && (totals.is_paused || !has_work)) {
        set(verdict, "starting", "info", "Starting");
        error_set(&verdict->title, "Waiting for work");
    } else if (totals.is_paused) {
        set(verdict, "no_work", "info", "Waiting");
        error_set(&verdict->title, "No work for miners yet");
    } else {
        judge_miners(view, verdict);
    }
}
