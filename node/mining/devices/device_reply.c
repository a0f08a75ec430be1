// The answers are searched as text, because some firmware sends invalid JSON, and Avalon has its
// figures in a text of its own: "... TMax[77] ... PS[0 1214 1316 242 3189 1320 3504] ...".
#include "node/mining/devices/device_reply.h"
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/bytes.h"

#define VALUE_SIZE  96
#define NUMBERS_MAX 8
// The range of plausible values. Devices report 0 or -1 for a missing or sleeping sensor.
#define VALUE_MIN       0.1
#define WATTS_MAX       1e5
#define TEMPERATURE_MAX 200
#define TARGET_MAX      100 // a higher one would put the alert near an Avalon's overheating, 113 °C
#define GIGAHASHES_MAX  1e7

// The text before a value, with the quotes of JSON, so that "Power" is not "Power Limit". The first
// one with a plausible value counts.
static const char *const powers[] = {
    "\"power\":",                            // AxeOS; Antminer L9
    "\"watt\":",                             // Antminer L11
    "\"Power\":",                            // Whatsminer
    "\"ApproximateMinerPowerConsumption\":", // Braiins OS
    "WALLPOWER[",                            // Avalon A15
    nullptr,
};
static const char *const temperatures[] = {
    "\"temp\":",          // AxeOS
    "\"Temperature\":",   // Whatsminer, API 1
    "\"Chip Temp Avg\":", // Whatsminer, API 2
    "\"Chip\":",          // Braiins OS
    "\"temp_chip",        // Antminer: "temp_chip1":"78-50-69-70", or "temp_chip":[78,50,69,70]
    "TMax[",              // Avalon
    "\"TMax\":",          // Avalon Nano 3S in JSON; presumed, as there is no capture
    "MTmax[",
    "HBOTemp[", // the board of an Avalon Q, whose TMax is 0 while it sleeps
    nullptr,
};
static const char *const second_sensors[] = {"\"temp2\":", nullptr};
// Antminer S9 and L3+; the hottest counts. "temp1" and "temp31" are boards, not chips.
static const char *const chip_sensors[][2] = {{"\"temp2_"}, {"\"temp3_"}, {"\"temp4_"}};
static const char *const gigahashes[] = {"\"hashRate\":", nullptr}; // AxeOS
// Avalon. The fan target of AxeOS is left out: it shuts down at 75 °C, whatever that setting is.
static const char *const targets[] = {"TarT[", "\"TarT\":", nullptr};

struct reply_value {
    double numbers[NUMBERS_MAX];
    size_t count;
};

// Reads the number or list of numbers behind the next `name`, and moves `remainder` past that name.
// False if there is no such name.
static bool read_next(struct bytes_view *remainder, const char *name, struct reply_value *value)
{
    char text[VALUE_SIZE] = "";
    size_t name_size = strlen(name);
    const uint8_t *found = memmem(remainder->data, remainder->size, name, name_size);
    value->count = 0;
    if (found == nullptr)
        return false;
    remainder->size -= (size_t)(found - remainder->data) + name_size;
    remainder->data = found + name_size;
    memcpy(text, remainder->data, remainder->size < VALUE_SIZE ? remainder->size : VALUE_SIZE - 1);
    char *at = text, *end;
    if (strchr(":[", name[name_size - 1]) == nullptr)
        at += strcspn(at, ":") + (strchr(at, ':') != nullptr); // skip the board's number
    at += strspn(at, " \t\r\n[\"");
    for (; value->count < NUMBERS_MAX; at = end + strspn(end, " \t\r\n,-")) {
        double number = strtod(at, &end);
        if (end == at)
            break;
        value->numbers[value->count++] = number;
    }
    return true;
}

static double plausible(double value, double most)
{
    return value >= VALUE_MIN && value <= most ? value : NAN;
}

// The highest plausible number behind the first name that has one: that of the hottest board.
static double find_highest(struct bytes_view reply, const char *const *names, double most)
{
    double highest = NAN;
    for (; *names != nullptr && isnan(highest); names++) {
        struct reply_value value;
        for (struct bytes_view remainder = reply; read_next(&remainder, *names, &value);) {
            for (size_t i = 0; i < value.count; i++)
                highest = fmax(highest, plausible(value.numbers[i], most));
        }
    }
    return highest;
}

// PS lists the state of an Avalon's power supply. Canaan's "Avalon A10 API manual", 2.9, has six
// numbers: error, two voltages, current, power of the boards, set voltage. Later models add the
// power at the wall. The Nano 3 reports neither voltage, and has its power in the sixth place.
static double find_avalon_power(struct bytes_view reply)
{
    struct reply_value supply;
    struct bytes_view remainder = reply;
    // MPO is the limit of the work mode, also while the device sleeps.
    if (!(read_next(&remainder, " PS[", &supply) || read_next(&remainder, "\"PS\":", &supply)) ||
        supply.count < 6)
        return find_highest(reply, (const char *const[]){" MPO[", "\"MPO\":", nullptr}, WATTS_MAX);
    bool is_nano_3 = supply.numbers[1] == 0 && supply.numbers[2] == 0;
    return plausible(supply.numbers[is_nano_3 ? 5 : supply.count > 6 ? 6 : 4], WATTS_MAX);
}

bool device_reply_read(const void *text, size_t size, struct device_figures *figures)
{
    const struct bytes_view reply = {text, size};
    figures->watts = find_highest(reply, powers, WATTS_MAX);
    if (isnan(figures->watts))
        figures->watts = find_avalon_power(reply);
    figures->temperature_c = find_highest(reply, temperatures, TEMPERATURE_MAX);
    // AxeOS shuts down by the hotter of two sensors. On an Antminer, which has no "temp", this name
    // is that of a board.
    if (memmem(text, size, "\"temp\":", strlen("\"temp\":")) != nullptr)
        figures->temperature_c =
            fmax(figures->temperature_c, find_highest(reply, second_sensors, TEMPERATURE_MAX));
    bool is_unknown = isnan(figures->temperature_c);
    for (size_t i = 0; is_unknown && i < sizeof(chip_sensors) / sizeof(chip_sensors[0]); i++)
        figures->temperature_c =
            fmax(figures->temperature_c, find_highest(reply, chip_sensors[i], TEMPERATURE_MAX));
    figures->target_c = find_highest(reply, targets, TARGET_MAX);
    figures->hashrate = 1e9 * find_highest(reply, gigahashes, GIGAHASHES_MAX);
    return !isnan(figures->watts) || !isnan(figures->temperature_c);
}
