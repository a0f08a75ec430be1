#include "stratum/miner_kind.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define LATE            .wants_early = false
#define EARLY           .wants_early = true
#define DROPS_LONG_JOBS .drops_long_jobs = true
#define ROLLS_2_4_8     .rolls_powers_of_two = true
#define POWERS_OF_TWO   .wants_powers_of_two = true
#define EXTENDED_ONLY   .is_extended_only = true
#define ESP_MINER       .failover = MINER_FAILS_WITHOUT_ANSWER
#define NERDQAXE        .failover = MINER_FAILS_WITHOUT_JSON
// `size` is SV2_MAX_FRAME_SIZE of the firmware.
#define V2_DEVICE(size)                                                                            \
    .is_v2 = true, .message_max = (size), DROPS_LONG_JOBS, .failover = MINER_FAILS_ON_CLOSE

#define AFTER_EXTRANONCE 16 // bytes of a coinbase from a late extranonce on

// The first matching row applies, so specific patterns come first. Each device has the extranonce
// in the place for which its limit was measured. The late one suits all devices.
// Forks add to the name ("ckpool-lhr/1.0.0") and keep the limits, so a pattern ends with a slash
// only if a longer name is another product.
// clang-format off
static const struct miner_kind kinds[] = {
    // name                match           pattern          bytes en2 H/s   extranonce, others
    {"shoal miner",        MINER_PREFIX,   "shoal-miner/",      0, 8, 0,      LATE},
    // Its miners, while it has no work for them (node/mining/upstream).
    {"shoal node",         MINER_PREFIX,   "shoal/",            0, 8, 0,      LATE},
    {"NiceHash",           MINER_PREFIX,   "NiceHash/",       500, 8, 5e14,   EARLY,
     .difficulty_min = 524288},
    {"Antminer S21",       MINER_PREFIX,   "Antminer S21/",  2250, 8, 200e12, EARLY, POWERS_OF_TWO},
    // Scrypt models. Their limit is unknown: if there is one, their invalid shares show it.
    {"Antminer L",         MINER_PREFIX,   "Antminer L",        0, 8, 0,      LATE, POWERS_OF_TWO},
    {"Antminer (stock)",   MINER_PREFIX,   "Antminer",        755, 8, 100e12, LATE, POWERS_OF_TWO},
    {"Antminer (bmminer)", MINER_PREFIX,   "bmminer",         755, 8, 50e12,  LATE, POWERS_OF_TWO},
    {"Braiins OS",         MINER_CONTAINS, "bosminer-plus",  2250, 8, 80e12,  EARLY},
    {"bosminer",           MINER_PREFIX,   "bosminer",       2250, 8, 80e12,  EARLY},
    {"Whatsminer",         MINER_PREFIX,   "whatsminer",     6500, 8, 100e12, EARLY},
    {"ePIC",               MINER_PREFIX,   "PowerPlay-BM",  16000, 8, 100e12, EARLY},
    {"Vnish",              MINER_PREFIX,   "xminer-",       16000, 8, 100e12, EARLY},
    // Stratum V2, where devices do not report their version. Only ESP-Miner 2.14 asks for six bytes
    // of extranonce. From 2.16 on it accepts 1024 bytes before the extranonce.
    {"bitaxe (2.14)",      MINER_PREFIX,   "bitaxe/BM1397",     0, 7, 1e12,   EARLY,
     V2_DEVICE(2048), .extranonce_asked = 6, EXTENDED_ONLY},
    {"bitaxe (2.14)",      MINER_PREFIX,   "bitaxe",            0, 7, 1e12,   EARLY,
     V2_DEVICE(2048), .extranonce_asked = 6},
    {"bitaxe",             MINER_PREFIX,   "bitaxe/BM1397",     0, 7, 1e12,   EARLY,
     V2_DEVICE(8192), .before_max = 1024, EXTENDED_ONLY},
    {"bitaxe",             MINER_PREFIX,   "bitaxe",            0, 7, 1e12,   EARLY,
     V2_DEVICE(8192), .before_max = 1024},
    // NerdQAxe firmware up to version 1.1. Its boards include Q1370 and Q1373.
    {"NerdAxe family",     MINER_PREFIX,   "Nerd",              0, 7, 2e12,   EARLY,
     V2_DEVICE(2048), EXTENDED_ONLY},
    {"NerdAxe family",     MINER_PREFIX,   "Q137",              0, 7, 2e12,   EARLY,
     V2_DEVICE(2048), EXTENDED_ONLY},
    // MAX_COINBASE_PREFIX_LEN and MAX_JSON_RPC_BUFFER_SIZE. That buffer also holds up to 1024 bytes
    // that follow the line.
    {"bitaxe (from 2.16)", MINER_SINCE,    "bitaxe/v2.16",      0, 7, 1e12,   EARLY,
     .before_max = 1024, .message_max = 32768 - 1024, DROPS_LONG_JOBS,
     .failover = MINER_FAILS_ON_CLOSE},
    {"bitaxe",             MINER_PREFIX,   "bitaxe",         6500, 7, 1e12,   EARLY, ESP_MINER},
    {"NerdMiner",          MINER_PREFIX,   "NerdMiner",       255, 8, 70e3,   LATE, ROLLS_2_4_8},
    {"NerdMiner",          MINER_PREFIX,   "HAN_SOLOminer",   255, 8, 70e3,   LATE, ROLLS_2_4_8},
    {"SparkMiner",         MINER_PREFIX,   "SparkMiner",      255, 8, 70e3,   LATE, ROLLS_2_4_8},
    // NerdMiner firmware with an ASIC.
    {"NerdNOS",            MINER_PREFIX,   "NerdNOS",         255, 8, 2e11,   LATE, ROLLS_2_4_8},
    // Up to version 1.0.36 it stores the coinbase three times on a stack of 8192 bytes, and
    // restarts on overflow.
    {"NerdAxe family",     MINER_PREFIX,   "Nerd",           2250, 7, 2e12,   EARLY, NERDQAXE},
    {"NerdAxe family",     MINER_PREFIX,   "Q137",           2250, 7, 2e12,   EARLY, NERDQAXE},
    // ESP-Miner under other names.
    {"ESP-Miner",          MINER_PREFIX,   "ESP-Miner",      6500, 7, 1e12,   EARLY, ESP_MINER},
    {"LuckyMiner",         MINER_PREFIX,   "LuckyMiner",     6500, 7, 0.5e12, EARLY, ESP_MINER},
    // Avalon controllers identify themselves as plain cgminer and accept slightly more than 6 KiB.
    {"cgminer",            MINER_PREFIX,   "cgminer",        6200, 8, 0,      LATE},
    // A proxy for many miners.
    {"ckpool",             MINER_PREFIX,   "ckpool",            0, 8, 0,      LATE,
     .reads_late = true},
    {"bfgminer",           MINER_PREFIX,   "bfgminer",          0, 8, 0,      LATE},
    {"cpuminer",           MINER_PREFIX,   "cpuminer",          0, 8, 20e6,   LATE},
    {"minerd",             MINER_PREFIX,   "minerd",            0, 8, 20e6,   LATE},
    {"ccminer",            MINER_PREFIX,   "ccminer",           0, 8, 1e9,    LATE},
    {"unknown",            MINER_PREFIX,   "",                  0, 8, 0,      LATE},
};
// clang-format on

// A version as one number: 2016 for "bitaxe/BM1370/v2.16.1"; 0 if there is none.
static unsigned long version_of(const char *user_agent)
{
    const char *version = strstr(user_agent, "/v");
    char *end;
    if (version == NULL)
        return 0;
    unsigned long major = strtoul(version + 2, &end, 10);
    return 1000 * major + (*end == '.' ? strtoul(end + 1, NULL, 10) : 0);
}

bool miner_kind_matches(enum miner_match match, const char *pattern, const char *user_agent)
{
    switch (match) {
    case MINER_PREFIX:
        return strncasecmp(user_agent, pattern, strlen(pattern)) == 0;
    case MINER_CONTAINS:
        return strcasestr(user_agent, pattern) != NULL;
    case MINER_SINCE:
        return strncasecmp(user_agent, pattern, strcspn(pattern, "/")) == 0 &&
               version_of(user_agent) >= version_of(pattern);
    }
    return false;
}

static const struct miner_kind *find(const char *user_agent, bool is_v2, uint16_t extranonce_size)
{
    const struct miner_kind *kind = kinds;
    while ((kind->is_v2 && !is_v2) ||
           (kind->extranonce_asked != 0 && kind->extranonce_asked != extranonce_size) ||
           !miner_kind_matches(kind->match, kind->pattern, user_agent))
        kind++;
    return kind;
}

const struct miner_kind *miner_kind_find(const char *user_agent, bool is_v2)
{
    return find(user_agent, is_v2, 0);
}

const struct miner_kind *miner_kind_find_extended(const char *user_agent, uint16_t extranonce_size)
{
    return find(user_agent, true, extranonce_size);
}

// The bytes before an early extranonce are few, whatever the pool pays.
uint32_t miner_kind_coinbase_max(const struct miner_kind *kind, bool is_early)
{
    return is_early || kind->before_max == 0 ? kind->coinbase_max
                                             : kind->before_max + AFTER_EXTRANONCE;
}
