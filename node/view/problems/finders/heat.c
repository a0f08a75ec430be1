// The problem of devices that are hotter than the owner's limit.
#include "node/mining/devices/devices.h"
#include "node/view/miners/misfit.h"
#include "node/view/miners/stratum.h"
#include "node/view/problems/search.h"

static void write_device(struct buffer *text, const struct hot_device *device)
{
    char address[IP_TEXT_SIZE];
    ip_to_text(&device->address, address);
    write_format(text, "\"%s\" at %.4g °C", device->name[0] != '\0' ? device->name : address,
                 device->temperature_c);
}

static enum finding find(struct problem_search *search)
{
    const struct devices *devices = search->mining->miners.devices;
    double limit_c = search->view->config->temperature_limit_c;
    if (limit_c == 0 || devices == NULL)
        return FINDING_ABSENT;
    const struct devices_heat *heat = devices_heat(devices);
    // After a restart, the hot device may be one that has not returned or answered yet.
    if (heat->count == 0)
        return problem_absent_unless(
            heat->heated_at.ms == 0 &&
            (heat->has_unread ||
             view_stratum_totals(search->view).admitting_ms < VIEW_REFUSAL_LASTS_MS));
    write_text(&search->text, "A miner is too hot: ");
    write_device(&search->text, &heat->newest[0]);
    write_format(&search->text, ". The limit is %g °C", limit_c);
    for (size_t i = 1; i < heat->count && i < DEVICES_HOT_LISTED; i++) {
        write_text(&search->text, i == 1 ? ". Also too hot: " : ", ");
        write_device(&search->text, &heat->newest[i]);
    }
    if (heat->count > DEVICES_HOT_LISTED)
        write_format(&search->text, " and %zu more", heat->count - DEVICES_HOT_LISTED);
    write_format(&search->advice,
                 "Check its fans and airflow, or lower its frequency. The alert ends at %g °C.",
                 limit_c - DEVICES_COOLING_C);
    return problem_add(search, (struct view_problem){.is_urgent = true,
                                                     .happened_at = heat->heated_at,
                                                     .may_be_known = !heat->has_news});
}

PROBLEM_ROW(device_hot, "A miner is too hot", "No connected miner is above the temperature limit",
            SUBJECT_OWN, .find = find, .action = SHOW_WORKERS, .is_alert_only = true,
            .is_private = true);
