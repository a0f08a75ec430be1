// Any bytes as the answer of a mining device. Each figure is unknown or plausible, and the result
// says whether there is one.
#include <assert.h>
#include <math.h>
#include <stdint.h>
#include "node/mining/devices/device_reply.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct device_figures figures;
    bool has_figure = device_reply_read(data, size, &figures);
    assert(has_figure == !(isnan(figures.watts) && isnan(figures.temperature_c)));
    assert(isnan(figures.watts) || (figures.watts > 0 && figures.watts <= 1e5));
    assert(isnan(figures.temperature_c) ||
           (figures.temperature_c > 0 && figures.temperature_c <= 200));
    assert(isnan(figures.target_c) || (figures.target_c > 0 && figures.target_c <= 100));
    return 0;
}
