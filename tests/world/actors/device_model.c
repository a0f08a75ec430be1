#include "tests/world/actors/device_model.h"

#include <string.h>
#include "tests/world/world.h"

#define KEEPS .keeps_extranonce = true

// Closed firmware has no coinbase limit here unless a pool reports one.
// clang-format off
static const struct device_model models[] = {
    // Stock firmware descends from cgminer, which demands two bytes and checks each nonce.
    {"S9",         "bmminer/2.0.0/Antminer S9/14000",             7650, OVERFLOW_SILENT, 2, KEEPS},
    {"S19",        "Antminer S19 XP/Fri Apr 12 14:53:57 CST 2024", 755, OVERFLOW_SILENT, 2, KEEPS},
    {"S21",        "Antminer S21/Fri Oct 11 16:34:48 CST 2024",   2250, OVERFLOW_SILENT, 2, KEEPS},
    {"S21 Pro",    "Antminer S21 Pro/Thu Mar 27 15:00:36 CST 2025",  0, OVERFLOW_SILENT, 2, KEEPS},
    {"S21+",       "Antminer S21+/Tue Apr 22 15:05:57 CST 2025",     0, OVERFLOW_SILENT, 2, KEEPS},
    {"S21 XP",     "Antminer S21 XP/Tue Apr 15 16:46:21 CST 2025",   0, OVERFLOW_SILENT, 2, KEEPS},
    {"T21",        "Antminer T21",                                   0, OVERFLOW_SILENT, 2, KEEPS},
    {"Avalon",     "cgminer/4.11.1",                              6200, OVERFLOW_SILENT, 3, KEEPS},
    {"Whatsminer", "whatsminer/v1.0",                             6500, OVERFLOW_SILENT, 2, KEEPS},
    {"LuxOS",
     "Antminer S19k Pro|LUXminer 2026.4.3.192353-6ab4e5077|BHB56903|BHB56903|BHB56903|",
     .extranonce2_min = 2},
    {"Bitaxe",     "bitaxe/BM1370/v2.13.0", .extranonce2_min = 2},
    // It restarts when its stack overflows. With two bytes it repeats its work within a day.
    {"NerdQAxe",   "NerdQAxe++/BM1370/v1.0.36", 2250, OVERFLOW_DISCONNECTS, .extranonce2_min = 3},
    {"NerdMiner",  "NerdMinerV2/V1.7.0",         255, OVERFLOW_SPOILS, 2, KEEPS},
    // Marketplaces divide the extranonce among their sellers.
    {"NiceHash",   "NiceHash/1.0.0",             500, OVERFLOW_DISCONNECTS, 4,
     .difficulty_min = 524288},
    {"Braiins Hashpower", "", .extranonce2_min = 7, KEEPS},
    {"unknown",    "newminer/1.0", .extranonce2_min = 3},
};
// clang-format on

const struct device_model *device_model_get(const char *name)
{
    for (size_t i = 0; i < sizeof models / sizeof *models; i++) {
        if (strcmp(models[i].name, name) == 0)
            return &models[i];
    }
    fail_msg("there is no device model '%s'", name);
    return NULL;
}
