// The verdict, the banner, the gauge shoal_alert and `shoal status --check --strict` agree with the
// alerts of the status. rule_problems.c compares those with the truth. A node is checked whenever
// its verdict or its alerts have changed.
#include <string.h>
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/search/delays.h"
#include "tests/world/search/judge.h"

#define SERIES "\nshoal_alert{"

// The lines that the gauge must have.
static const char *list_series(struct world *world, struct json_value status)
{
    const char *lines = "";
    for (struct json_value alert = json_first(json_get(status, "alerts")); json_exists(alert);
         alert = json_next(alert)) {
        const char *line = world_text(world, SERIES "code=\"%s\",severity=\"%s\"} 1",
                                      text_at(alert, "code"), text_at(alert, "severity"));
        if (strstr(lines, line) == nullptr)
            lines = world_text(world, "%s%s", lines, line);
    }
    return lines;
}

static const char *summarise(struct world *world, struct json_value status)
{
    if (!json_is_present(json_get(status, "verdict")))
        return "";
    bool has_banner = json_is_present(json_get(status, "banner"));
    return world_text(world, "%s %s %d %s%s", text_at(status, "verdict.code"),
                      text_at(status, "verdict.severity"),
                      truth_at(status, "verdict.has_failed_daemon"),
                      has_banner ? text_at(status, "banner.code") : "", list_series(world, status));
}

static bool has_all_series(const char *text, const char *wanted)
{
    for (const char *line = wanted; (line = strstr(line, SERIES)) != nullptr; line++) {
        if (memmem(text, strlen(text), line, 1 + strcspn(line + 1, "\n")) == nullptr)
            return false;
    }
    return true;
}

static bool has_same_series(const char *a, const char *b)
{
    return has_all_series(a, b) && has_all_series(b, a);
}

// The request takes some milliseconds, in which an alert can change and change back, as between two
// lenders. So a difference counts only if a second request has it too.
static struct answer read_metrics(const struct judge *judge, const struct site *site)
{
    const char *series = list_series(judge->stage->world, judge->statuses[site->number]);
    struct answer metrics = client_get(client_new(site->node, "owner"), "/metrics");
    if (metrics.status != 200 || has_same_series(metrics.text, series))
        return metrics;
    return client_get(client_new(site->node, "owner"), "/metrics");
}

// False if the node's state has changed while it was read.
static bool check_site(struct judge *judge, const struct site *site, const char *summary)
{
    struct world *world = judge->stage->world;
    struct answer metrics = read_metrics(judge, site);
    bool fails_plain = shoal_try(site->node, "status --check").status != 0;
    bool fails_strict = shoal_try(site->node, "status --check --strict").status != 0;
    struct json_value status = shoal_ask(site->node, "status");
    if (metrics.status != 200 || strcmp(summary, summarise(world, status)) != 0)
        return false;
    const char *series = list_series(world, status), *code = text_at(status, "verdict.code");
    bool is_loss = json_text_equals(value_at(status, "verdict.severity"), "loss");
    if (is_loss != (strstr(series, "\"loss\"") != nullptr))
        judge_fail(judge, "verdict differs", "node %s has the verdict %s", site->name, summary);
    if ((truth_at(status, "verdict.is_alert") &&
         !json_text_equals(value_at(status, "banner.code"), code)) ||
        (is_loss && !json_text_equals(value_at(status, "banner.level"), "error")))
        judge_fail(judge, "banner differs", "node %s has the verdict %s", site->name, summary);
    if (!has_same_series(metrics.text, series))
        judge_fail(judge, "gauge differs", "node %s has other series than its alerts:%s",
                   site->name, series);
    if (fails_strict != (fails_plain || is_loss || truth_at(status, "verdict.has_failed_daemon")))
        judge_fail(judge, "strict check differs", "it %s at node %s, whose verdict is %s",
                   fails_strict ? "fails" : "passes", site->name, code);
    return true;
}

static void check_failed_daemon(struct judge *judge, const struct site *site)
{
    bool is_down = false, may_be_down = false;
    for (enum coin coin = 0; coin < judge->stage->coins; coin++) {
        const struct coin_sources *own = &judge->sources.sites[site->number].coins[coin];
        is_down |= own->has_been_ready && spell_has_lasted(&own->is_down, DELAY_SWITCH);
        may_be_down |= !spell_has_lasted(&own->is_current, DELAY_SWITCH);
    }
    bool has_failed = truth_at(judge->statuses[site->number], "verdict.has_failed_daemon");
    if (has_failed ? !may_be_down
                   : is_down && stage_now(judge->stage) - site->changed_ms > DELAY_SWITCH)
        judge_fail(judge, "wrong verdict", "node %s takes its full node to have %s", site->name,
                   has_failed ? "failed" : "no fault");
}

static void look(struct judge *judge, void *context)
{
    const char **checked = context;
    const struct stage *stage = judge->stage;
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        if (!judge->are_statuses_new || !json_exists(judge->statuses[site->number]))
            continue;
        check_failed_daemon(judge, site);
        const char *summary = summarise(stage->world, judge->statuses[site->number]);
        bool is_new =
            checked[site->number] == nullptr || strcmp(checked[site->number], summary) != 0;
        if (is_new && check_site(judge, site, summary))
            checked[site->number] = summary;
    }
}

const struct judge_rule rule_verdict = {sizeof(const char *[PLAN_SITES_MAX]), .look = look};
