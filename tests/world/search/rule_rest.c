// A node whose shares were dropped twice rests until its owner ends that, and no other node does.
// During a rest, the owner is told and no share goes to the pool.
#include <string.h>
#include "tests/world/search/judge.h"
#include "tests/world/search/rest.h"

static void check_site(struct judge *judge, const struct site *site, struct json_value status)
{
    bool is_resting = truth_at(status, "credit.is_resting");
    if (is_resting && !rest_is_allowed(site))
        judge_fail(judge, "false rest", "node %s rests", site->name);
    if (!rest_is_due(judge->stage, site))
        return;
    if (!is_resting || json_text_equals(value_at(status, "choice.jobs"), "pool"))
        judge_fail(judge, "no rest", "node %s works for a pool that has dropped its shares",
                   site->name);
    if (!judge_has_alert(status, nullptr, "not_credited") ||
        inbox_count(site->inbox, "\"code\":\"not_credited\"") == 0)
        judge_fail(judge, "untold rest", "node %s does not report its rest", site->name);
    // An effect has no code: it is a sentence in the alert of its cause.
    for (struct json_value alert = json_first(json_get(status, "alerts")); json_exists(alert);
         alert = json_next(alert)) {
        if (!json_text_equals(json_get(alert, "code"), "not_credited") &&
            strstr(text_at(alert, "text"), "Miners mine solo.") != nullptr)
            judge_fail(judge, "wrong cause", "node %s blames %s for its solo jobs", site->name,
                       text_at(alert, "code"));
    }
}

static void check_find(struct judge *judge, const struct find *find)
{
    if (rest_is_due(judge->stage, find->device->site) && stage_is_link(find))
        judge_fail(judge, "link in a rest", "device %s has found one", find->device->name);
}

static void look(struct judge *judge, void *context)
{
    size_t *finds_count = context;
    const struct stage *stage = judge->stage;
    for (; *finds_count < stage->finds_count; ++*finds_count)
        check_find(judge, &stage->finds[*finds_count]);
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        if (judge->are_statuses_new && json_exists(judge->statuses[site->number]))
            check_site(judge, site, judge->statuses[site->number]);
    }
}

const struct judge_rule rule_rest = {sizeof(size_t), .look = look};
