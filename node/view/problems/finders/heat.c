// The problem of devices that are hotter than their limit.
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
            .health = HEALTH_OMITS, .is_private = true);
