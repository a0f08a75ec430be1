#include "node/mining/devices/device_reply.h"
#include <math.h>
#include <stdlib.h>
#include <string.h>

#define NUMBER_SIZE 32

// What stands before the number, with the quotes of JSON, so that "Power" is not "Power Limit". The
// answers are searched as text, because some firmware sends invalid JSON, and Avalon has its
// figures in a text of its own: "... MTmax[84 85] ... WALLPOWER[3350] ...".
struct reply_figure {
    const char *before;
    double least, most; // of plausible values: an unknown power is -1
};
static const struct reply_figure powers[] = {
    {"\"power\":", 0.1, 1e5}, // AxeOS
    {"\"Power\":", 0.1, 1e5}, // Whatsminer, summary
    {"WALLPOWER[", 0.1, 1e5}, // Avalon, stats
};
static const struct reply_figure temperatures[] = {
    {"\"temp\":", -50, 200},
    {"\"Temperature\":", -50, 200},
    {"MTmax[", -50, 200},
};
#define FIGURES_COUNT (sizeof(powers) / sizeof(powers[0]))

// NaN if the text has no plausible number there.
static double find(const char *text, size_t size, const struct reply_figure *figure)
{
    char number[NUMBER_SIZE] = "";
    const char *at = memmem(text, size, figure->before, strlen(figure->before));
    if (at == NULL)
        return NAN;
    at += strlen(figure->before);
    while (at < text + size && *at == ' ')
        at++;
    size_t left = (size_t)(text + size - at);
    memcpy(number, at, left < NUMBER_SIZE ? left : NUMBER_SIZE - 1);
    char *end;
    double value = strtod(number, &end);
    return end != number && value >= figure->least && value <= figure->most ? value : NAN;
}

static double find_any(const char *text, size_t size,
                       const struct reply_figure figures[FIGURES_COUNT])
{
    double value = NAN;
    for (size_t i = 0; i < FIGURES_COUNT && isnan(value); i++)
        value = find(text, size, &figures[i]);
    return value;
}

bool device_reply_read(const void *text, size_t size, struct device_figures *figures)
{
    figures->watts = find_any(text, size, powers);
    figures->temperature_c = find_any(text, size, temperatures);
    return !isnan(figures->watts);
}
