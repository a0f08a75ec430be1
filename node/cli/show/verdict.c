// The beginning of `shoal status` and `shoal top`: the node's verdict and alerts, and the checklist
// of a new node. The dashboard prints the same. Only a loss of money is red.
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include "node/cli/show/parts.h"

// An earlier release has no alerts. Its problems have a level instead of a severity.
static enum show_tone tone_of(struct json_value problem)
{
    struct json_value severity = json_get(problem, "severity");
    if (json_text_equals(severity, "loss") || json_text_equals(json_get(problem, "level"), "error"))
        return SHOW_BAD;
    if (json_text_equals(severity, "ok"))
        return SHOW_GOOD;
    return json_text_equals(severity, "info") ? SHOW_PLAIN : SHOW_WARNING;
}

// The alerts, or else the banner of an earlier release.
static struct json_value first_problem(struct json_value status)
{
    struct json_value alerts = json_get(status, "alerts");
    return json_exists(alerts) ? json_first(alerts) : json_get(status, "banner");
}

static size_t count_alerts(struct json_value status, const char *code)
{
    size_t count = 0;
    if (!json_exists(json_get(status, "alerts")))
        return json_text_equals(json_get(first_problem(status), "code"), code) ? 1 : 0;
    for (struct json_value v = first_problem(status); json_exists(v); v = json_next(v))
        count += json_text_equals(json_get(v, "code"), code) ? 1 : 0;
    return count;
}

bool show_has_alert(struct json_value status, const char *code)
{
    return count_alerts(status, code) > 0;
}

// A node of an earlier release has no verdict, so its worst problem takes that place.
static void show_earlier_headline(struct json_value status, struct show_out *out)
{
    struct json_value problem = first_problem(status);
    struct show_text title = show_get_text(problem, "title");
    if (json_is_object(problem) && tone_of(problem) != SHOW_PLAIN)
        show_headline(out, tone_of(problem), "%s: %s.",
                      tone_of(problem) == SHOW_BAD ? "Problem" : "Warning",
                      title.value[0] != '\0' ? title.value : "The node needs attention");
    else
        show_headline(out, SHOW_PLAIN, "Running: The node reports no problem.");
}

static void show_verdict_line(struct json_value status, struct show_out *out)
{
    struct json_value verdict = json_get(status, "verdict");
    if (!json_is_object(verdict)) {
        show_earlier_headline(status, out);
        return;
    }
    show_headline(out, tone_of(verdict), "%s: %s.", show_get_text(verdict, "label").value,
                  show_get_text(verdict, "title").value);
    if (!show_get_bool(verdict, "is_alert")) // else the alert and the line "work" say more
        show_text_of(out, "", SHOW_PLAIN, verdict, "text");
}

static void show_alert(struct json_value problem, enum show_tone tone, struct show_out *out)
{
    const char *label = tone == SHOW_BAD ? "error" : tone == SHOW_WARNING ? "warning" : "note";
    show_text_of(out, label, tone, problem, "text");
    show_text_of(out, "", SHOW_PLAIN, problem, "advice");
}

// Shows those problems of a list that no alert has covered.
static void show_others(struct json_value status, struct json_value list, struct show_out *out)
{
    for (struct json_value v = json_first(list); json_exists(v); v = json_next(v)) {
        if (!show_has_alert(status, show_get_text(v, "code").value))
            show_alert(v, tone_of(v), out);
    }
}

// The program is newer than the node until `shoal upgrade` has run.
static void show_earlier_release(struct json_value status, struct show_out *out)
{
    show_alert(first_problem(status), tone_of(first_problem(status)), out);
    show_others(status, json_get(status, "block_problems"), out);
    show_others(status, json_get(status, "device_problems"), out);
    if (!show_has_alert(status, "borrowing") && !show_has_alert(status, "no_lender"))
        show_alert(json_get(status, "borrowing"), SHOW_WARNING, out);
    if (!show_has_alert(status, "aux_borrowing") && !show_has_alert(status, "aux_no_lender"))
        show_alert(json_get(status, "aux_borrowing"), SHOW_WARNING, out);
}

// Problems with headers or seeds raise no alert during a start. They are shown as notes, because
// they say what the start is waiting for.
static void show_delay(struct json_value status, struct show_out *out)
{
    struct json_value banner = json_get(status, "banner");
    struct show_text code = show_get_text(banner, "code");
    bool is_delay = strcmp(code.value, "headers") == 0 || show_get_bool(banner, "is_about_seeds");
    if (is_delay && !show_has_alert(status, code.value))
        show_alert(banner, SHOW_PLAIN, out);
}

static void show_alerts(struct json_value status, struct show_out *out)
{
    struct json_value alerts = json_get(status, "alerts");
    if (!json_exists(alerts))
        show_earlier_release(status, out);
    for (struct json_value v = json_first(alerts); json_exists(v); v = json_next(v))
        show_alert(v, tone_of(v), out);
    show_delay(status, out);
    // The alerts cover the first of the failing receivers.
    size_t covered = count_alerts(status, "notify");
    struct json_value failure = json_first(json_get(json_get(status, "notifications"), "failures"));
    for (size_t i = 0; json_exists(failure); failure = json_next(failure), i++) {
        if (i >= covered)
            show_alert(failure, SHOW_WARNING, out);
    }
}

// Prints the links and hints that replace the dashboard's buttons for a checklist step.
static void show_step_action(struct json_value status, struct json_value step, struct show_out *out)
{
    struct json_value code = json_get(step, "code"), state = json_get(step, "state");
    struct show_text site = show_get_text(json_get(status, "borrowing"), "product_url");
    struct show_text dashboard = show_get_text(status, "dashboard_url");
    if (json_text_equals(code, "miner") && json_text_equals(state, "waiting"))
        show_line(out, "", "See \"shoal help fallback\".");
    if (!json_text_equals(code, "install") || !json_text_equals(state, "active"))
        return;
    if (site.value[0] != '\0')
        show_line(out, "", "Download: %s", site.value);
    if (dashboard.value[0] != '\0')
        show_line(out, "", "Instructions: %s#/settings/daemon", dashboard.value);
}

static void show_step(struct json_value step, const char *heading, struct show_out *out)
{
    struct json_value state = json_get(step, "state");
    const char *mark = json_text_equals(state, "done")     ? "[x]"
                       : json_text_equals(state, "active") ? "[>]"
                                                           : "[ ]";
    char label[16], progress[32] = "";
    snprintf(label, sizeof(label), "%-9s%s", heading, mark);
    if (json_is_present(json_get(step, "percent")))
        snprintf(progress, sizeof(progress), ": %" PRId64 " %%", show_get_number(step, "percent"));
    show_line(out, label, "%s%s", show_get_text(step, "title").value, progress);
    show_text_of(out, "", SHOW_PLAIN, step, "text");
}

void show_verdict(struct json_value status, struct show_out *out)
{
    show_verdict_line(status, out);
    show_alerts(status, out);
    struct json_value step = json_first(json_get(status, "checklist"));
    for (const char *heading = "steps"; json_exists(step); step = json_next(step), heading = "") {
        show_step(step, heading, out);
        show_step_action(status, step, out);
    }
}
