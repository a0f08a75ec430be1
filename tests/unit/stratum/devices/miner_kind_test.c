// The table of firmware, with user agents that pools have seen.
#include <math.h>
#include "stratum/stratum.h"
#include "stratum/devices/miner_kind.h"
#include "tests/support/unit.h"

#define R MINER_READ
#define P MINER_PRESUMED

static const struct {
    const char *user_agent;
    const char *name;
    uint32_t coinbase_max; // with a late extranonce
    enum miner_basis coinbase_basis;
    uint8_t extranonce2_min;
    enum miner_basis extranonce2_basis;
} seen[] = {
    {"shoal/0.1.0", "shoal node", 0, R, 2, R},
    {"NiceHash/1.0.0", "NiceHash", 500, P, 4, P},
    {"Antminer S21/Thu Oct  9 17:56:18 CST 2025", "Antminer S21", 0, P, 3, P},
    {"Antminer S21 Pro/Thu Oct  9 17:56:18 CST 2025", "Antminer S21", 0, P, 3, P},
    {"Antminer S21+/Tue Apr 22 15:05:57 CST 2025", "Antminer S21", 0, P, 3, P},
    {"Antminer S21 XP Hyd./Mon Jan 6 15:07:13 CST 2025", "Antminer S21", 0, P, 3, P},
    {"Antminer T21", "Antminer T21", 0, P, 3, P},
    {"Antminer", "Antminer", 0, P, 3, P},
    {"Antminer S21|LUXminer 2026.3.2.193145-42668da4d|BHB68606|", "LuxOS", 0, P, 3, P},
    {"Antminer S19 XP|LUXminer 2025.7.10.152155-6e13fb74|BHB56801|", "LuxOS", 0, P, 3, P},
    {"Antminer S19 XP/Fri Apr 12 14:53:57 CST 2024", "Antminer (stock)", 758, P, 3, P},
    {"Antminer S19k Pro/Tue Jun 24 16:41:27 CST 2025", "Antminer (stock)", 758, P, 3, P},
    {"Antminer BHB42XXX/Mon Dec 22 17:19:30 CST 8888", "Antminer (stock)", 758, P, 3, P},
    {"Antminer L9/Fri Apr 12 14:53:57 CST 2024", "Antminer L", 0, P, 2, P},
    {"bmminer/2.0.0", "Antminer S9", 7650, R, 3, R},
    {"bmminer/2.0.0/Antminer S9/14000", "Antminer S9", 7650, R, 3, R},
    {"bmminer/4.11.1 rwglr", "Antminer (bmminer)", 758, P, 3, P},
    {"2026-04-14-0-912d084c-26.04-plus;bosminer-plus-tuner 0.9.0", "Braiins OS", 2250, P, 3, P},
    {"ckpool/0.9.4", "ckpool", 0, P, 4, P},
    {"ckpool-lhr/1.0.0", "ckpool", 0, P, 4, P},
    {"whatsminer/v1.0", "Whatsminer", 6500, P, 3, P},
    {"PowerPlay-BM/1.0", "ePIC", 16000, P, 3, P},
    {"xminer-1.2.7", "Vnish", 16000, P, 3, P},
    {"Bitaxe", "bitaxe", 6500, P, 2, R},
    {"bitaxe/BM1370/v2.9.0", "bitaxe", 6500, P, 2, R},
    {"bitaxe/BM1370/v2.15.0-12-g0e03517-dirty", "bitaxe", 6500, P, 2, R},
    {"bitaxe/BM1370/v2.16.0", "bitaxe (from 2.16)", 1040, R, 2, R},
    {"NerdMinerV2", "NerdMiner", 255, R, 2, R},
    {"HAN_SOLOminer/V1.8.3", "NerdMiner", 255, R, 2, R},
    {"NerdNOS/V1.0.4", "NerdNOS", 255, P, 2, P},
    {"NerdQAxe++/BM1370/v1.0.36", "NerdAxe family", 2250, P, 3, R},
    {"cgminer/4.11.1", "cgminer", 6200, R, 3, R},
    {"bfgminer/5.5.0", "bfgminer", 0, P, 3, P},
    {"cpuminer/2.5.1", "cpuminer", 0, R, 1, R},
    {"MRR-Hash/1.0.0", "unknown", 0, P, 3, P},
    {"", "unknown", 0, P, 7, P},
};

UNIT_TEST(user_agents_of_the_field_get_their_needs)
{
    for (size_t i = 0; i < sizeof(seen) / sizeof(seen[0]); i++) {
        const struct miner_kind *kind = miner_kind_find(seen[i].user_agent, false);
        assert_string_equal(kind->name, seen[i].name);
        if (miner_kind_coinbase_max(kind, false) != seen[i].coinbase_max ||
            kind->coinbase_basis != seen[i].coinbase_basis ||
            kind->extranonce2_min != seen[i].extranonce2_min ||
            kind->extranonce2_basis != seen[i].extranonce2_basis)
            fail_msg("\"%s\" has other needs", seen[i].user_agent);
    }
    const struct miner_kind *rented = miner_kind_find("NiceHash/1.0.0", false);
    assert_int_equal((long)rented->difficulty_min, 524288);
    assert_int_equal(rented->difficulty_basis, MINER_PRESUMED);
}

// No version rolling is assumed. Devices are up to twice as fast as their kind's typical one.
UNIT_TEST(least_extranonce_lasts_each_kind_until_the_next_job)
{
    const double job_s =
        (double)stratum_config_default(chain_params_by_name("bitcoin")).refresh_ms / 1000;
    const struct miner_kind *kind;
    for (size_t i = 0; (kind = miner_kind_at(i)) != nullptr; i++) {
        if (2 * kind->hashrate_typical * job_s > ldexp(1, 32 + 8 * kind->extranonce2_min))
            fail_msg("%s runs out of headers", kind->pattern);
    }
}

UNIT_TEST(forks_and_later_versions_keep_their_kind)
{
    assert_string_equal(miner_kind_find("bmminer-fork/2.0", false)->name, "Antminer (bmminer)");
    assert_string_equal(miner_kind_find("whatsminer-fork/v1.0", false)->name, "Whatsminer");
    assert_string_equal(miner_kind_find("CGMiner/4.11.1", false)->name, "cgminer");
    assert_string_equal(miner_kind_find("bitaxe/BM1370/v3.0.0b1", false)->name,
                        "bitaxe (from 2.16)");
}

UNIT_TEST(q1373_reports_no_share_below_1024)
{
    for (int is_v2 = 0; is_v2 < 2; is_v2++) {
        assert_int_equal(miner_kind_find("Q1373/BM1373", is_v2)->ticket_mask, 1024);
        assert_int_equal(miner_kind_find("Q1370/BM1370", is_v2)->ticket_mask, 0);
    }
}

UNIT_TEST(new_antminers_do_not_inherit_the_limit_of_old_ones)
{
    assert_int_equal(miner_kind_find("Antminer S23 Hyd./Mon Jan 5 2026", false)->coinbase_max, 0);
}

UNIT_TEST(every_row_can_be_reached_and_fits_the_own_work)
{
    const struct miner_kind *row;
    for (size_t i = 0; (row = miner_kind_at(i)) != nullptr; i++) {
        const char *agent = miner_kind_at(i + 1) == nullptr ? "something new" : row->pattern;
        assert_ptr_equal(row->is_v2 ? miner_kind_find_extended(agent, row->extranonce_asked)
                                    : miner_kind_find(agent, false),
                         row);
        assert_in_range(row->extranonce2_min, 1, row->extranonce2_size);
        if (row->hashrate_typical > 0)
            assert_int_equal(row->hardware,
                             row->hashrate_typical > 1e10 ? MINER_ASIC : MINER_PROCESSOR);
        assert_true(!row->drops_long_jobs || row->coinbase_basis == MINER_READ);
    }
}
