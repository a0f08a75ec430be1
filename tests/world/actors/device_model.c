#include "tests/world/actors/device_model.h"

#include <string.h>
#include "tests/world/world.h"

#define KEEPS .keeps_extranonce = true
// Read in bmminer-mix, except for the warm-up. Closed firmware that descends from cgminer is
// presumed to be as awkward.
#define STOCK(mask)                                                                                \
    KEEPS, .habits = {.ticket_mask = (mask),                                                       \
                      .fails_below_one = true,                                                     \
                      .warm_up_s = 180,                                                            \
                      .return_s = 120,                                                             \
                      .job_wait_s = 90}
#define NERD(mask)                                                                                 \
    .habits = {.keeps_counter = true, .ticket_mask = (mask)},                                      \
    .switching = {.failover = FAILOVER_NERDQAXE}
// Read in ESP-Miner. No version leaves a silent pool within ten minutes.
#define BITAXE(family, lag_s, shares)                                                              \
    .extranonce2_min = 2, .habits = {.ticket_mask = 256, .job_lag_s = (lag_s)},                    \
    .switching = {(family), .old_shares = (shares)}
// Read in cgminer-ltc. Bitmain starts it in a terminal.
#define L3                                                                                         \
    .extranonce2_min = 2,                                                                          \
    .habits = {.ticket_mask = 256, .warm_up_s = 60, .return_s = 300, .job_wait_s = 90},            \
    .switching = {FAILOVER_CGMINER, .old_shares = 22,         .first_retry_s = 5,                  \
                  .retry_s = 30,    .subscribes_early = true, .has_terminal = true}
#define S9                                                                                         \
    .extranonces_per_s = 14e12 / 0x1p32,                                                           \
    .switching = {FAILOVER_CGMINER, .old_shares = 22, .first_retry_s = 30, .retry_s = 5}
// Read in Avalon_Nano3s. The most logins and the longest start are those seen in its own code.
#define NANO                                                                                       \
    .habits = {.rolled_s = 40, .warm_up_s = 60, .return_s = 120, .job_wait_s = 90},                \
    .switching = {FAILOVER_CGMINER, .backup_start_s = 40, .first_retry_s = 5, .retry_s = 5,        \
                  .racing_logins = 1275}

// Closed firmware has no coinbase limit here unless a pool reports one.
// clang-format off
static const struct device_model models[] = {
    // Stock firmware descends from cgminer, which demands two bytes and checks each nonce.
    {"S9",         "bmminer/2.0.0/Antminer S9/14000",             7650, OVERFLOW_SILENT, 2,
     STOCK(64), S9},
    // It hashes four versions with each extranonce2.
    {"S17",        "Antminer S17 Pro/Mon Jun 15 11:16:24 CST 2020", 758, OVERFLOW_SILENT, 2,
     STOCK(256), .extranonces_per_s = 56e12 / 0x1p34},
    {"S19",        "Antminer S19 XP/Fri Apr 12 14:53:57 CST 2024", 758, OVERFLOW_SILENT, 2,
     STOCK(256)},
    {"large S19",  "Antminer S19j Pro/Mon Apr 10 17:01:53 CST 2023",  0, OVERFLOW_SILENT, 2,
     STOCK(256)},
    {"S21",        "Antminer S21/Fri Oct 11 16:34:48 CST 2024",   2250, OVERFLOW_SILENT, 2,
     STOCK(256)},
    {"S21 Pro",    "Antminer S21 Pro/Thu Mar 27 15:00:36 CST 2025",  0, OVERFLOW_SILENT, 2,
     STOCK(256)},
    {"S21+",       "Antminer S21+/Tue Apr 22 15:05:57 CST 2025",     0, OVERFLOW_SILENT, 2,
     STOCK(256)},
    {"S21 XP",     "Antminer S21 XP/Tue Apr 15 16:46:21 CST 2025",   0, OVERFLOW_SILENT, 2,
     STOCK(256)},
    {"T21",        "Antminer T21",                                   0, OVERFLOW_SILENT, 2,
     STOCK(256)},
    {"Avalon",     "cgminer/4.11.1",                              6200, OVERFLOW_SILENT, 3, KEEPS,
     NANO},
    {"L3+",        "cgminer/4.9.0", KEEPS, L3},
    // With #xnsub in the pool's URL, cgminer accepts a new extranonce.
    {"Avalon#xnsub", "cgminer/4.11.1",                            6200, OVERFLOW_SILENT, 3, NANO},
    {"L3+#xnsub",  "cgminer/4.9.0", L3},
    {"Whatsminer", "whatsminer/v1.0",                             6500, OVERFLOW_SILENT, 2,
     STOCK(256)},
    {"LuxOS",
     "Antminer S19k Pro|LUXminer 2026.4.3.192353-6ab4e5077|BHB56903|BHB56903|BHB56903|",
     .extranonce2_min = 2, .habits = {.ticket_mask = 256, .warm_up_s = 180}},
    {"bosminer",   "bosminer/0.2.0", .extranonce2_min = 3,
     .habits = {.ticket_mask = 64, .fails_below_one = true, .warm_up_s = 180, .job_wait_s = 60}},
    // From 2.11 on it holds the coinbase on a stack of 8192 bytes, whose other use is estimated.
    {"Bitaxe",     "bitaxe/BM1370/v2.13.0", 7000, OVERFLOW_DISCONNECTS,
     BITAXE(FAILOVER_OLD_BITAXE, 0, 1)},
    {"Bitaxe 2.10", "bitaxe/BM1370/v2.10.1", BITAXE(FAILOVER_OLD_BITAXE, 5, 0)},
    {"Bitaxe Ultra 2.10", "bitaxe/BM1366/v2.10.1", BITAXE(FAILOVER_OLD_BITAXE, 20, 0)},
    {"Bitaxe 2.15", "bitaxe/BM1370/v2.15.0", 7000, OVERFLOW_DISCONNECTS,
     BITAXE(FAILOVER_BITAXE, 0, 1)},
    // It restarts when its stack overflows. With two bytes it repeats its work within a day.
    {"NerdQAxe",   "NerdQAxe++/BM1370/v1.0.36", 2250, OVERFLOW_DISCONNECTS, 3, NERD(512)},
    {"NerdEKO",    "NerdEKO/BM1370/v1.0.36",    2250, OVERFLOW_DISCONNECTS, 3, NERD(2048)},
    // It closes the connection at a line of more than 16,383 bytes.
    {"NerdQAxe 1.0.37", "NerdQAxe++/BM1370/v1.0.37.1", 7694, OVERFLOW_DISCONNECTS, 3, NERD(512)},
    {"NerdMiner",  "NerdMinerV2/V1.7.0",         255, OVERFLOW_SPOILS, 2, KEEPS,
     .needs_extranonce1 = true},
    // Marketplaces divide the extranonce among their sellers.
    {"NiceHash",   "NiceHash/1.0.0",             500, OVERFLOW_DISCONNECTS, 4,
     .difficulty_min = 524288},
    {"Braiins Hashpower", "", .extranonce2_min = 7, KEEPS},
    {"unknown",    "newminer/1.0", .extranonce2_min = 3},
    {"unknown ASIC", "newasic/1.0", .extranonce2_min = 3, STOCK(256)},
};
// clang-format on

const struct device_model *device_model_get(const char *name)
{
    for (size_t i = 0; i < sizeof models / sizeof *models; i++) {
        if (strcmp(models[i].name, name) == 0)
            return &models[i];
    }
    fail_msg("there is no device model '%s'", name);
    return nullptr;
}
