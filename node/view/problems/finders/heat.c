// The problems of devices that are hotter than their limit, or do not show their temperature.
#include "node/mining/devices/devices.h"
#include "node/view/miners/misfit.h"
#include "node/view/miners/stratum.h"
#include "node/view/problems/search.h"

static void write_device(struct buffer *text, const struct heat_reading *device)
{
    char address[IP_TEXT_SIZE];
    ip_to_text(&device->address, address);
    write_format(text, "\"%s\" at %.4g °C", device->name[0] != '\0' ? device->name : address,
                 device->temperature_c);
}

static enum finding find(struct problem_search *search)
{
    const struct heat *heat = &search->mining->miners.heat;
    double limit_c = heat->newest[0].exceeded_c;
    if (heat->count == 0)
        return problem_absent_unless(!heat->is_loaded);
    write_text(&search->text, "A miner is too hot: ");
    write_device(&search->text, &heat->newest[0].last);
    write_format(&search->text, ". Its limit is %g °C", limit_c);
    for (size_t i = 1; i < heat->count && i < HEAT_LISTED; i++) {
        write_text(&search->text, i == 1 ? ". Also too hot: " : ", ");
        write_device(&search->text, &heat->newest[i].last);
        write_format(&search->text, " (limit %g °C)", heat->newest[i].exceeded_c);
    }
    if (heat->count > HEAT_LISTED)
        write_format(&search->text, " and %zu more", heat->count - HEAT_LISTED);
    write_format(&search->advice,
                 "Check its fans and airflow, or lower its frequency. The alert ends at %g °C.",
                 limit_c - HEAT_COOLING_C);
    return problem_add(search,
                       (struct view_problem){.is_urgent = true, .happened_at = heat->heated_at});
}

PROBLEM_ROW(device_hot, "A miner is too hot", "No connected miner is above its temperature limit",
            SUBJECT_OWN, .find = find, .action = ACTION("Show the temperatures", "#/"),
            .is_private = true);

static enum finding find_locked(struct problem_search *search)
{
    const struct devices *devices = search->mining->miners.devices;
    if (devices == nullptr)
        return FINDING_ABSENT;
    struct locked_devices locked = devices_locked(devices, view_now(search->view));
    if (locked.count == 0)
        return problem_absent_unless(locked.is_recent ||
                                     view_stratum_totals(search->view).admitting_ms <
                                         VIEW_REFUSAL_LASTS_MS ||
                                     problem_is_early(search, VIEW_REFUSAL_LASTS_MS));
    write_text(&search->text, "A miner demands a password for its readings, so the node cannot "
                              "warn you if it overheats.");
    if (locked.worker[0] != '\0')
        write_format(&search->text, " Its worker name is \"%s\".", locked.worker);
    if (locked.count > 1)
        write_text(&search->text, " Other miners are affected, too.");
    write_text(&search->advice, "In AxeOS, turn off \"Require Auth for Read-Only\" under Security. "
                                "The password then still protects the miner's settings.");
    return problem_add(search, (struct view_problem){});
}

PROBLEM_ROW(device_locked, "A miner refuses power readings",
            "No miner has demanded a password for its readings lately", SUBJECT_OWN,
            .find = find_locked, .action = SHOW_WORKERS, .is_notice = true);
