// Reads one alert from the status of a node.
#ifndef SHOAL_TESTS_WORLD_SCENES_FALL_BACK_ALERTS_H
#define SHOAL_TESTS_WORLD_SCENES_FALL_BACK_ALERTS_H

#include "tests/world/actors/scene.h"

// The severity of the alert with this code; "" if there is none.
static inline const char *alert_severity(struct shoal *node, const char *code)
{
    struct json_value alert = json_first(json_get(shoal_ask(node, "status"), "alerts"));
    while (json_exists(alert) && !json_text_equals(json_get(alert, "code"), code))
        alert = json_next(alert);
    return json_exists(alert) ? text_at(alert, "severity") : "";
}

#endif
