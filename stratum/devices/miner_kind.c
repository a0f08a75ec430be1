#include "stratum/devices/miner_kind.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define READ(value)     (value), MINER_READ
#define PRESUMED(value) (value), MINER_PRESUMED
#define LATE            .wants_early = false
#define EARLY           .wants_early = true
#define ASIC            .hardware = MINER_ASIC
#define PROCESSOR       .hardware = MINER_PROCESSOR
#define PROXY           .may_be_proxy = true
#define DROPS_LONG_JOBS .drops_long_jobs = true
#define NERDMINER       .is_nerdminer = true
#define POWERS_OF_TWO   .wants_powers_of_two = true
#define EXTENDED_ONLY   .is_extended_only = true
#define ESP_MINER       .failover = MINER_FAILS_ON_CLOSE
#define NERDQAXE        .failover = MINER_FAILS_WITHOUT_JSON
#define CGMINER         .stalls_at_reconnect = true
#define ANTMINER        POWERS_OF_TWO, CGMINER // presumed for its closed descendants
#define OLD_ANTMINER    LATE, ANTMINER, .devices = "stock Antminer S11 to S19, T15 to T19"
// `size` is SV2_MAX_FRAME_SIZE of the firmware.
#define V2_DEVICE(size) .is_v2 = true, .message_max = (size), DROPS_LONG_JOBS, ESP_MINER
// The later size is SV2_MAX_RECV_SIZE, from 1.0.37.4 and 1.1.1 on.
#define NERDQAXE_V2 V2_DEVICE(2048), .message_max_later = 16384, EXTENDED_ONLY

#define AFTER_EXTRANONCE 16 // bytes of a coinbase from a late extranonce on
// Merkle branches of a full block. A job is measured with at least as many, so that a device is not
// admitted for the empty job of each block and refused for the next one.
#define BRANCHES_LEAST 12
// Bytes of a job beside its coinbase and branches, and those of each branch.
#define V2_JOB_SIZE    23
#define V2_BRANCH_SIZE 32

// The first matching row applies, so specific patterns come first.
// Forks add to the name ("ckpool-lhr/1.0.0") and keep the limits, so a pattern ends with a slash
// only if a longer name is another product.
// Unless a comment says otherwise, a presumed coinbase size above 255 is the one that the DATUM
// gateway sends to that kind. It shows that this size works, not that a larger one fails.
// Antminers accept two bytes of extranonce2. But an S9 without AsicBoost, or an S17 with its four
// versions, uses these up in 20 seconds.
// clang-format off
static const struct miner_kind kinds[] = {
    // name                match           pattern          coinbase         extranonce2: min, size
    // H/s, place of the extranonce, others
    {"shoal miner",        MINER_PREFIX,   "shoal-miner/",  READ(0),         READ(1),     8,
     0, LATE, PROCESSOR},
    // Another node forwards its miners while it has no work for them (node/mining/upstream).
    {"shoal node",         MINER_PREFIX,   "shoal/",        READ(0),         READ(2),     8,
     0, LATE, PROXY},
    {"NiceHash",           MINER_PREFIX,   "NiceHash/",     PRESUMED(500),   PRESUMED(4), 8,
     5e14, EARLY, ASIC, PROXY, .difficulty_min = 524288, .difficulty_basis = MINER_PRESUMED},
    // Its user agent begins with the model: "Antminer S19 XP|LUXminer 2025.7.10".
    {"LuxOS",              MINER_CONTAINS, "LUXminer",      PRESUMED(0),     PRESUMED(3), 8,
     100e12, EARLY, ASIC, POWERS_OF_TWO},
    // The S21 is reported to work with 2250 bytes. No size is known to fail.
    {"Antminer S21",       MINER_PREFIX,   "Antminer S21",  PRESUMED(0),     PRESUMED(3), 8,
     200e12, EARLY, ASIC, ANTMINER, .devices = "Antminer S21, S21 Pro, S21+, S21 XP"},
    {"Antminer T21",       MINER_PREFIX,   "Antminer T21",  PRESUMED(0),     PRESUMED(3), 8,
     200e12, EARLY, ASIC, ANTMINER},
    {"Antminer L",         MINER_PREFIX,   "Antminer L",    PRESUMED(0),     PRESUMED(2), 8,
     0, LATE, ASIC, ANTMINER, .devices = "Antminer L models"},
    // Coinbase and merkle branches share a buffer of 8192 bytes.
    {"Antminer S9",        MINER_PREFIX,   "bmminer/2.0",   READ(7650),      READ(3),     8,
     14e12, LATE, ASIC, ANTMINER},
    {"Antminer S9",        MINER_PREFIX,   "Antminer S9",   READ(7650),      READ(3),     8,
     14e12, LATE, ASIC, ANTMINER},
    // DATUM sends these a late extranonce after about 160 bytes; here up to 739 precede it. BHB42
    // is a hashboard of the S19j. DATUM's limit is 755 bytes, but its count leaves out three.
    {"Antminer (stock)",   MINER_PREFIX,   "Antminer S1",   PRESUMED(758),   PRESUMED(3), 8,
     100e12, OLD_ANTMINER, ASIC},
    {"Antminer (stock)",   MINER_PREFIX,   "Antminer T1",   PRESUMED(758),   PRESUMED(3), 8,
     100e12, OLD_ANTMINER, ASIC},
    {"Antminer (stock)",   MINER_PREFIX,   "Antminer BHB42",PRESUMED(758),   PRESUMED(3), 8,
     100e12, OLD_ANTMINER, ASIC},
    {"Antminer (bmminer)", MINER_PREFIX,   "bmminer",       PRESUMED(758),   PRESUMED(3), 8,
     50e12, OLD_ANTMINER, ASIC},
    {"Antminer",           MINER_PREFIX,   "Antminer",      PRESUMED(0),     PRESUMED(3), 8,
     200e12, EARLY, ASIC, ANTMINER, .devices = "later Antminers"},
    {"Braiins OS",         MINER_CONTAINS, "bosminer-plus", PRESUMED(2250),  PRESUMED(3), 8,
     80e12, EARLY, ASIC},
    {"bosminer",           MINER_PREFIX,   "bosminer",      PRESUMED(2250),  PRESUMED(3), 8,
     80e12, EARLY, ASIC, .devices = "Braiins OS"},
    {"Whatsminer",         MINER_PREFIX,   "whatsminer",    PRESUMED(6500),  PRESUMED(3), 8,
     100e12, EARLY, ASIC},
    {"ePIC",               MINER_PREFIX,   "PowerPlay-BM",  PRESUMED(16000), PRESUMED(3), 8,
     100e12, EARLY, ASIC},
    {"Vnish",              MINER_PREFIX,   "xminer-",       PRESUMED(16000), PRESUMED(3), 8,
     100e12, EARLY, ASIC},
    // Stratum V2, where devices do not report their version. Only ESP-Miner 2.14 asks for six bytes
    // of extranonce. From 2.16 on it accepts 1024 bytes before the extranonce.
    {"bitaxe (2.14)",      MINER_PREFIX,   "bitaxe/BM1397", READ(0),         READ(2),     7,
     1e12, EARLY, ASIC, V2_DEVICE(2048), .extranonce_asked = 6, EXTENDED_ONLY,
     .devices = "Bitaxe 2.14"},
    {"bitaxe (2.14)",      MINER_PREFIX,   "bitaxe",        READ(0),         READ(2),     7,
     1e12, EARLY, ASIC, V2_DEVICE(2048), .extranonce_asked = 6, .devices = "Bitaxe 2.14"},
    {"bitaxe",             MINER_PREFIX,   "bitaxe/BM1397", READ(0),         READ(2),     7,
     1e12, EARLY, ASIC, V2_DEVICE(8192), .before_max = 1024, EXTENDED_ONLY,
     .devices = "Bitaxe from 2.15"},
    {"bitaxe",             MINER_PREFIX,   "bitaxe",        READ(0),         READ(2),     7,
     1e12, EARLY, ASIC, V2_DEVICE(8192), .before_max = 1024, .devices = "Bitaxe from 2.15"},
    // NerdQAxe firmware. Its boards include Q1370 and Q1373. A ticket mask is the board's
    // m_asicMinDifficulty; that of the NerdOCTAXE is the one of its Gamma model.
    {"NerdAxe family",     MINER_PREFIX,   "NerdEKO",       READ(0),         READ(3),     7,
     15e12, EARLY, ASIC, NERDQAXE_V2, .ticket_mask = 2048, .devices = "NerdEKO"},
    {"NerdAxe family",     MINER_PREFIX,   "NerdOCTAXE",    READ(0),         READ(3),     7,
     10e12, EARLY, ASIC, NERDQAXE_V2, .ticket_mask = 1024, .devices = "NerdOCTAXE"},
    {"NerdAxe family",     MINER_PREFIX,   "NerdHaxe",      READ(0),         READ(3),     7,
     7e12, EARLY, ASIC, NERDQAXE_V2, .ticket_mask = 1024, .devices = "NerdHaxe"},
    {"NerdAxe family",     MINER_PREFIX,   "NerdQX",        READ(0),         READ(3),     7,
     6e12, EARLY, ASIC, NERDQAXE_V2, .ticket_mask = 1024, .devices = "NerdQX"},
    {"NerdAxe family",     MINER_PREFIX,   "Q1373",         READ(0),         READ(3),     7,
     2e12, EARLY, ASIC, NERDQAXE_V2, .ticket_mask = 1024, .devices = "Q1373"},
    {"NerdAxe family",     MINER_PREFIX,   "Nerd",          READ(0),         READ(3),     7,
     2e12, EARLY, ASIC, NERDQAXE_V2},
    {"NerdAxe family",     MINER_PREFIX,   "Q137",          READ(0),         READ(3),     7,
     2e12, EARLY, ASIC, NERDQAXE_V2},
    // MAX_COINBASE_PREFIX_LEN. The part after the extranonce may have a megabyte. ESP-Miner counts
    // its extranonce2 from 0 for each job, up to 50 times a second.
    {"bitaxe (from 2.16)", MINER_SINCE,    "bitaxe/v2.16",  READ(0),         READ(2),     7,
     1e12, EARLY, ASIC, .before_max = 1024, DROPS_LONG_JOBS, ESP_MINER,
     .devices = "Bitaxe from 2.16"},
    {"bitaxe",             MINER_PREFIX,   "bitaxe",        PRESUMED(6500),  READ(2),     7,
     1e12, EARLY, ASIC, ESP_MINER, .devices = "Bitaxe up to 2.15"},
    {"NerdMiner",          MINER_PREFIX,   "NerdMiner",     READ(255),       READ(2),     8,
     70e3, LATE, PROCESSOR, NERDMINER},
    {"NerdMiner",          MINER_PREFIX,   "HAN_SOLOminer", READ(255),       READ(2),     8,
     70e3, LATE, PROCESSOR, NERDMINER, .devices = "HAN SOLOminer"},
    {"SparkMiner",         MINER_PREFIX,   "SparkMiner",    PRESUMED(255),   PRESUMED(2), 8,
     70e3, LATE, PROCESSOR, NERDMINER},
    // These user agents have the same prefixes as ASICs below. Their names and versions suggest
    // forks of NerdMiner.
    {"NerdMiner",          MINER_PREFIX,   "Nerd Miner",    PRESUMED(0),     PRESUMED(2), 8,
     0, LATE, NERDMINER, .devices = "Nerd Miner"},
    {"LuckyMiner",         MINER_PREFIX,   "LuckyMiner/V1.",PRESUMED(0),     PRESUMED(2), 8,
     0, LATE, NERDMINER, .devices = "LuckyMiner without an ASIC"},
    // NerdMiner firmware with an ASIC.
    {"NerdNOS",            MINER_PREFIX,   "NerdNOS",       PRESUMED(255),   PRESUMED(2), 8,
     2e11, LATE, ASIC, NERDMINER},
    // Up to version 1.0.36 it stores the coinbase three times on a stack of 8192 bytes, and
    // restarts on overflow; the other use of that stack is estimated. It never resets its
    // extranonce2, so with two bytes it repeats its work after nine hours.
    {"NerdAxe family",     MINER_PREFIX,   "NerdEKO",       PRESUMED(2250),  READ(3),     7,
     15e12, EARLY, ASIC, NERDQAXE, .ticket_mask = 2048, .devices = "NerdEKO"},
    {"NerdAxe family",     MINER_PREFIX,   "NerdOCTAXE",    PRESUMED(2250),  READ(3),     7,
     10e12, EARLY, ASIC, NERDQAXE, .ticket_mask = 1024, .devices = "NerdOCTAXE"},
    {"NerdAxe family",     MINER_PREFIX,   "NerdHaxe",      PRESUMED(2250),  READ(3),     7,
     7e12, EARLY, ASIC, NERDQAXE, .ticket_mask = 1024, .devices = "NerdHaxe"},
    {"NerdAxe family",     MINER_PREFIX,   "NerdQX",        PRESUMED(2250),  READ(3),     7,
     6e12, EARLY, ASIC, NERDQAXE, .ticket_mask = 1024, .devices = "NerdQX"},
    {"NerdAxe family",     MINER_PREFIX,   "Q1373",         PRESUMED(2250),  READ(3),     7,
     2e12, EARLY, ASIC, NERDQAXE, .ticket_mask = 1024, .devices = "Q1373"},
    {"NerdAxe family",     MINER_PREFIX,   "Nerd",          PRESUMED(2250),  READ(3),     7,
     2e12, EARLY, ASIC, NERDQAXE, .devices = "NerdAxe, NerdQAxe"},
    {"NerdAxe family",     MINER_PREFIX,   "Q137",          PRESUMED(2250),  READ(3),     7,
     2e12, EARLY, ASIC, NERDQAXE, .devices = "Q1370"},
    // ESP-Miner under other names.
    {"ESP-Miner",          MINER_PREFIX,   "ESP-Miner",     PRESUMED(6500),  READ(2),     7,
     1e12, EARLY, ASIC, ESP_MINER},
    {"LuckyMiner",         MINER_PREFIX,   "LuckyMiner",    PRESUMED(6500),  PRESUMED(2), 7,
     0.5e12, EARLY, ASIC, ESP_MINER},
    // Avalon controllers identify themselves as plain cgminer. Their driver skips a job of more
    // than 6208 bytes, or with a shorter extranonce2.
    {"cgminer",            MINER_PREFIX,   "cgminer",       READ(6200),      READ(3),     8,
     0, LATE, ASIC, DROPS_LONG_JOBS, CGMINER, .ignores_ids = true,
     .devices = "Avalon, and others that report `cgminer`"},
    // ckproxy, which is ckpool in proxy mode.
    {"ckpool",             MINER_PREFIX,   "ckpool",        PRESUMED(0),     PRESUMED(4), 8,
     0, LATE, PROXY, .reads_late = true, .stalls_at_reconnect = true},
    {"bfgminer",           MINER_PREFIX,   "bfgminer",      PRESUMED(0),     PRESUMED(3), 8,
     0, LATE, .misreads_low_scrypt = true},
    {"cpuminer",           MINER_PREFIX,   "cpuminer",      READ(0),         READ(1),     8,
     20e6, LATE, PROCESSOR},
    {"minerd",             MINER_PREFIX,   "minerd",        READ(0),         READ(1),     8,
     20e6, LATE, PROCESSOR, .devices = "cpuminer"},
    {"ccminer",            MINER_PREFIX,   "ccminer",       PRESUMED(0),     PRESUMED(2), 8,
     1e9, LATE, PROCESSOR},
    {"MiningRigRentals",   MINER_PREFIX,   "MiningRigRentals/Test", PRESUMED(0), PRESUMED(3), 8,
     0, LATE, PROXY, .awaits_difficulty = true, .devices = "pool test of MiningRigRentals"},
    // Braiins Hashpower divides seven bytes among its machines, and is presumed to send no agent.
    {"unknown",            MINER_EXACT,    "",              PRESUMED(0),     PRESUMED(7), 8,
     0, LATE, PROXY, .devices = "no user agent, as presumed for Braiins Hashpower"},
    // No firmware above needs more than three bytes. Four would rule out every pool that leaves 3.
    {"unknown",            MINER_PREFIX,   "",              PRESUMED(0),     PRESUMED(3), 8,
     0, LATE, PROXY, .devices = "all others"},
};
// clang-format on

const struct miner_kind *miner_kind_at(size_t index)
{
    return index < sizeof(kinds) / sizeof(kinds[0]) ? &kinds[index] : nullptr;
}

// A version as one number: 2016 for "bitaxe/BM1370/v2.16.1"; 0 if there is none.
static unsigned long version_of(const char *user_agent)
{
    const char *version = strstr(user_agent, "/v");
    char *end;
    if (version == nullptr)
        return 0;
    unsigned long major = strtoul(version + 2, &end, 10);
    return 1000 * major + (*end == '.' ? strtoul(end + 1, nullptr, 10) : 0);
}

bool miner_kind_matches(enum miner_match match, const char *pattern, const char *user_agent)
{
    switch (match) {
    case MINER_PREFIX:
        return strncasecmp(user_agent, pattern, strlen(pattern)) == 0;
    case MINER_CONTAINS:
        return strcasestr(user_agent, pattern) != nullptr;
    case MINER_EXACT:
        return strcasecmp(user_agent, pattern) == 0;
    case MINER_SINCE:
        return strncasecmp(user_agent, pattern, strcspn(pattern, "/")) == 0 &&
               version_of(user_agent) >= version_of(pattern);
    }
    return false;
}

// A login tries most rows, and the first letter rules out nearly all of them. Upper and lower case
// differ in one bit.
static bool begins_differently(const struct miner_kind *kind, const char *user_agent)
{
    return kind->match != MINER_CONTAINS && kind->pattern[0] != '\0' &&
           ((kind->pattern[0] ^ user_agent[0]) & ~('a' ^ 'A')) != 0;
}

static const struct miner_kind *find(const char *user_agent, bool is_v2, uint16_t extranonce_size)
{
    const struct miner_kind *kind = kinds;
    while (begins_differently(kind, user_agent) || (kind->is_v2 && !is_v2) ||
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

uint32_t miner_kind_message_room(const struct miner_kind *kind, bool is_later, size_t branches)
{
    uint32_t most = is_later ? kind->message_max_later : kind->message_max;
    uint32_t count = branches > BRANCHES_LEAST ? (uint32_t)branches : BRANCHES_LEAST;
    return most - V2_JOB_SIZE - count * V2_BRANCH_SIZE;
}

bool miner_kind_is_overridden(const char *entry, const char *user_agent, bool is_presumed)
{
    if (strcmp(entry, "presumed") == 0)
        return is_presumed;
    return strcmp(entry, "*") == 0 ||
           (entry[0] != '\0' && miner_kind_matches(MINER_PREFIX, entry, user_agent));
}
