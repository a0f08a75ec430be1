#include "node/view/miners/misfit.h"
#include "node/view/state.h"
#include "stratum/devices/miner_kind.h"

struct view_misfit view_misfit(const struct view *view, const struct stratum_refused_device *device)
{
    static const char *const causes[STRATUM_SYMPTOMS_COUNT] = {
        [STRATUM_SYMPTOM_SPOILS] = "invalid_shares",
        [STRATUM_SYMPTOM_SILENT] = "no_shares",
        [STRATUM_SYMPTOM_DISCONNECTS] = "disconnects"};
    const struct config_list *overrides = &view->config->stratum_device_override;
    struct view_misfit misfit = {.cause = causes[device->symptom]};
    if (misfit.cause != nullptr || device->coinbase_size == 0)
        return misfit;
    misfit.cause = device->is_presumed ? "presumed_limit" : "known_limit";
    for (size_t i = 0; i < overrides->count; i++)
        misfit.is_overridden |=
            miner_kind_is_overridden(overrides->items[i], device->user_agent, device->is_presumed);
    return misfit;
}
