// The screening with model devices. With --week, 1,000 healthy ones mine for a week, and each
// faulty model is tried with 1,000 seeds.
#include <stdio.h>
#include <string.h>
#include "node/coin/pow/target.h"
#include "stratum/engine.h"
#include "tests/support/unit.h"
#include "tests/unit/stratum/devices/farm.h"

#define FITTING  20 // payouts that a faulty device can process
#define BITAXE   "bitaxe/BM1370/v2.16.0"
#define NAMED_MS (5 * MINUTE)

struct extent {
    unsigned seeds, devices;
    int64_t ms;
};

static const enum stratum_symptom symptoms[FARM_FAULTS] = {
    [FARM_SPOILS] = STRATUM_SYMPTOM_SPOILS,
    [FARM_STOPS] = STRATUM_SYMPTOM_SILENT,
    [FARM_KEEPS_OLD_JOB] = STRATUM_SYMPTOM_SILENT,
    [FARM_HANGS_UP] = STRATUM_SYMPTOM_DISCONNECTS,
    [FARM_CRASHES] = STRATUM_SYMPTOM_DISCONNECTS};

static struct farm_model faulty(enum farm_fault fault)
{
    return (struct farm_model){
        .coinbase_max = FARM_COINBASE(FITTING), .fault = fault, .host = 1, .worker = 1};
}

// Returns the time that it took.
static int64_t await_report(struct farm *farm, enum farm_fault fault, int64_t most_ms)
{
    int64_t ms = 0;
    for (unsigned before = farm->reports; farm->reports == before; ms += SECOND) {
        if (ms >= most_ms)
            fail_msg("fault %d is not reported in time", fault);
        farm_run(farm, SECOND);
    }
    assert_int_equal(farm->report.symptom, symptoms[fault]);
    const bool is_early = miner_kind_find(farm->devices->model.agent, false)->wants_early;
    assert_int_equal(farm->report.coinbase_size + (is_early ? 0 : COINBASE_EARLY_SIZE),
                     FARM_COINBASE(farm->payouts));
    return ms;
}

static struct farm *with_refused(struct farm_model model)
{
    struct farm *farm = farm_new(1, 48);
    farm_add(farm, model);
    await_report(farm, model.fault, NAMED_MS);
    return farm;
}

static void assert_mines_for_the_pool(struct farm *farm, const struct farm_device *device)
{
    uint64_t before = device->shares - device->solo_shares;
    farm_run(farm, 2 * MINUTE);
    assert_true(device->shares - device->solo_shares > before);
}

static uint64_t pool_shares(const struct farm_device *device)
{
    return device->shares - device->solo_shares;
}

// The device keeps its connection, so it has had no job that is too long.
static void assert_mines_solo(struct farm *farm, const struct farm_device *device, int64_t ms)
{
    const struct farm_device before = *device;
    for (int64_t passed = 0; passed < ms; passed += SECOND) {
        farm_run(farm, SECOND);
        assert_int_equal(device->job.size, FARM_COINBASE(1));
    }
    assert_int_equal(device->connections, before.connections);
    assert_int_equal(pool_shares(device), pool_shares(&before));
    assert_true(device->solo_shares > before.solo_shares);
}

static int64_t time_in_growing_pool(uint64_t seed, enum farm_fault fault)
{
    struct farm *farm = farm_new(seed, 5);
    const struct farm_device *device = farm_add(farm, faulty(fault));
    const struct farm_device *healthy = farm_add(farm, (struct farm_model){.host = 1});
    int64_t ms = 0;
    for (unsigned payouts = 6; payouts <= 48; payouts++) {
        farm_run(farm, 2 * MINUTE);
        farm_set_payouts(farm, payouts);
        if (payouts != FITTING + 1)
            continue;
        assert_int_equal(farm->reports, 0);
        ms = await_report(farm, fault, NAMED_MS);
        assert_int_equal(farm->report.coinbase_good, FARM_COINBASE(FITTING));
        assert_int_equal(device->refusals, 1);
    }
    assert_mines_for_the_pool(farm, healthy);
    assert_int_equal(healthy->connections, 1);
    farm_free(farm);
    return ms;
}

UNIT_TEST(each_fault_is_named_within_five_minutes_while_the_pool_grows)
{
    const struct extent *extent = *state;
    for (enum farm_fault fault = 0; fault < FARM_FAULTS; fault++) {
        int64_t sum = 0, most = 0;
        for (unsigned seed = 0; seed < extent->seeds; seed++) {
            int64_t ms = time_in_growing_pool(seed, fault);
            sum += ms;
            most = ms > most ? ms : most;
        }
        print_message("fault %d: %d s on average, at most %d s\n", fault,
                      (int)(sum / extent->seeds / SECOND), (int)(most / SECOND));
    }
}

UNIT_TEST(each_fault_is_named_from_the_first_job_on)
{
    static const char *const texts[STRATUM_SYMPTOMS_COUNT] = {
        "", "it sends invalid shares with", "it sends no shares with", "it disconnects with"};
    for (enum farm_fault fault = 0; fault < FARM_FAULTS; fault++) {
        struct farm *farm = with_refused(faulty(fault));
        assert_non_null(strstr(farm->report.reason, texts[symptoms[fault]]));
        assert_non_null(strstr(farm->report.reason, "of 1665 bytes, but works with 208 bytes"));
        farm_free(farm);
    }
}

UNIT_TEST(fault_is_found_despite_solo_slices_or_a_high_difficulty)
{
    static const struct {
        const char *agent, *password;
        double hashrate;
        int64_t ms;
    } cases[] = {{nullptr, "solo=50", 0, 15 * MINUTE},
                 {"ccminer/2.3", "sd=131072", 1e9, 15 * MINUTE},
                 {nullptr, "d=3000000", 0, 6 * HOUR},
                 {"cgminer/4.11.1", "x", 1e12, NAMED_MS},
                 {"cgminer/4.11.1", "x", 200e9, 30 * MINUTE}};
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        for (enum farm_fault fault = 0; fault < FARM_CRASHES; fault++) {
            struct farm *farm = farm_new(i, 48);
            struct farm_model model = faulty(fault);
            model.agent = cases[i].agent;
            model.password = cases[i].password;
            model.hashrate = cases[i].hashrate;
            farm_add(farm, model);
            await_report(farm, fault, cases[i].ms);
            farm_free(farm);
        }
    }
}

UNIT_TEST(healthy_devices_are_never_refused_and_lose_next_to_nothing)
{
    static const struct farm_model models[] = {
        {.errors_permille = 20},
        {.hashrate = 1e6},           // starts with a difficulty that is far too high
        {.password = "d=3000000"},   // a share in a minute
        {.password = "d=100000000"}, // in half an hour
        {.agent = "cpuminer/2.5", .hashrate = 2e7, .switch_ms = MINUTE},
        {.on_ms = 4 * HOUR, .off_ms = 8 * HOUR},
        {.on_ms = 30 * SECOND, .off_ms = 90 * SECOND},
        {.on_ms = HOUR, .off_ms = 30 * MINUTE, .restarts = true, .boot_ms = 3 * MINUTE},
        {.on_ms = 2 * MINUTE, .off_ms = 5 * MINUTE, .restarts = true},
        {.on_ms = 10 * MINUTE,
         .off_ms = 10 * MINUTE,
         .restarts = true,
         .boot_ms = 40 * SECOND,
         .host = 1,
         .worker = 1},
    };
    const struct extent *extent = *state;
    struct farm *farm = farm_new(55, 5);
    double work = 0, solo_work = 0;
    for (size_t i = 0; i < extent->devices; i++)
        farm_add(farm, models[i % (sizeof(models) / sizeof(*models))]);
    for (unsigned payouts = 5; payouts <= 48; payouts++) {
        farm_set_payouts(farm, payouts);
        farm_run(farm, extent->ms / 44 + 1);
        if (farm->reports > 0 || farm_listed(farm) > 0)
            fail_msg("%s: %s", farm->report.user, farm->report.reason);
    }
    for (size_t i = 0; i < farm->count; i++) {
        assert_int_equal(farm->devices[i].refusals, 0);
        work += farm->devices[i].work;
        solo_work += farm->devices[i].solo_work;
    }
    struct stratum_totals totals = stratum_totals(farm->stratum, farm->now);
    print_message("%.0f shares, %.0f connections, %.3f %% of the work on controls\n",
                  (double)farm->submits, (double)totals.connections, 100 * solo_work / work);
    assert_true(totals.shares[STRATUM_ACCEPTED] > farm->submits / 10 * 9);
    // Less than two minutes for each longer coinbase, mostly of the slowest devices.
    assert_true(solo_work / work < 44.0 * 2 * MINUTE / (double)extent->ms);
    farm_free(farm);
}

UNIT_TEST(device_that_wakes_during_a_control_loses_one_share)
{
    struct farm *farm = farm_new(1, 48);
    struct farm_device *device = farm_add(farm, (struct farm_model){.password = "d=100000"});
    farm_pause(farm, device, true);
    farm_run(farm, 31 * SECOND);
    assert_int_equal(device->job.size, FARM_COINBASE(1));
    farm_pause(farm, device, false);
    assert_mines_for_the_pool(farm, device);
    farm_pause(farm, device, true);
    for (int i = 0; i < 60; i++) {
        farm_run(farm, 10 * SECOND);
        assert_int_equal(device->job.size, FARM_COINBASE(48));
    }
    assert_int_equal(device->solo_shares, 1);
    farm_free(farm);
}

// Its share takes half an hour, so most of its connections end without one.
UNIT_TEST(slow_device_that_reconnects_is_not_kept_on_controls)
{
    static const int lifetimes_s[] = {25, 55, 130, 900};
    for (size_t i = 0; i < sizeof(lifetimes_s) / sizeof(*lifetimes_s); i++) {
        struct farm *farm = farm_new(i, 48);
        struct farm_device *device = farm_add(farm, (struct farm_model){.password = "d=100000000"});
        unsigned solo_s = 0, all_s = 0;
        for (int s = 1; s <= 24 * HOUR / SECOND; s++) {
            farm_run(farm, SECOND);
            all_s += device->job.size > 0;
            solo_s += device->job.size == FARM_COINBASE(1);
            if (s % lifetimes_s[i] == 0)
                farm_hang_up(farm, device);
        }
        assert_true(solo_s < all_s / 10);
        assert_int_equal(farm->reports, 0);
        farm_free(farm);
    }
}

// NiceHash leaves if the grains are too easy for it, but stays on a control, which has no grains.
UNIT_TEST(hang_up_on_too_easy_jobs_is_not_blamed_on_the_coinbase)
{
    static const char *const trusted[] = {"NiceHash"};
    struct farm *farm = farm_new(1, 48);
    struct farm_model model = faulty(FARM_HANGS_UP);
    model.agent = "NiceHash/1.0.0";
    model.hashrate = 5e15;
    farm->stratum->config.devices_trusted = trusted;
    farm->stratum->config.devices_trusted_count = 1;
    farm->grain_target = target_from_difficulty(1000, farm->stratum->algorithm);
    farm_add(farm, model);
    farm_run(farm, 2 * NAMED_MS);
    assert_int_equal(farm->reports, 0);
    assert_int_equal(farm_listed(farm), 1);
    farm->grain_target = target_from_difficulty(1e9, farm->stratum->algorithm);
    await_report(farm, FARM_HANGS_UP, NAMED_MS);
    farm_free(farm);
}

UNIT_TEST(device_without_shares_leaves_the_control_that_it_inherits)
{
    struct farm *farm = farm_new(1, 48);
    struct farm_device *device = farm_add(farm, (struct farm_model){.password = "d=100000"});
    farm_pause(farm, device, true);
    for (int i = 1; i <= 9; i++) {
        farm_run(farm, 25 * SECOND);
        assert_int_equal(device->job.size, FARM_COINBASE(i % 3 == 0 ? 1 : 48));
        farm_hang_up(farm, device);
    }
    farm_free(farm);
}

UNIT_TEST(one_hang_up_does_not_change_the_symptom_of_a_silent_device)
{
    for (int64_t ms = 10 * SECOND; ms < NAMED_MS; ms += 10 * SECOND) {
        struct farm *farm = farm_new(1, 48);
        struct farm_device *device = farm_add(farm, faulty(FARM_STOPS));
        farm_run(farm, ms);
        if (farm->reports == 0) {
            farm_hang_up(farm, device);
            await_report(farm, FARM_STOPS, NAMED_MS);
        }
        farm_free(farm);
    }
}

UNIT_TEST(verdict_meets_each_login_until_it_expires_and_then_lasts_longer)
{
    struct farm *farm = with_refused(faulty(FARM_STOPS));
    struct farm_device *device = farm->devices;
    for (int hours = 1; hours <= 2; hours++) {
        farm_hang_up(farm, device);
        farm_run(farm, 15 * SECOND);
        assert_mines_solo(farm, device, hours * HOUR - MINUTE);
        farm_run(farm, 3 * MINUTE);
        // The log has repeated the verdict, so only the device shows when it is given again.
        for (unsigned before = device->refusals, s = 0; device->refusals == before; s++) {
            assert_true(s * SECOND < NAMED_MS);
            farm_run(farm, SECOND);
        }
    }
    farm_free(farm);
}

UNIT_TEST(verdict_ends_with_other_firmware)
{
    struct farm *farm = with_refused(faulty(FARM_STOPS));
    farm->devices->model.agent = "Antminer S21 Pro/2";
    farm->devices->model.coinbase_max = 0;
    farm_hang_up(farm, farm->devices);
    assert_mines_for_the_pool(farm, farm->devices);
    farm_free(farm);
}

UNIT_TEST(verdict_ends_when_the_coinbase_is_clearly_shorter)
{
    struct farm *farm = with_refused(faulty(FARM_STOPS));
    farm_set_payouts(farm, 46);
    assert_mines_solo(farm, farm->devices, NAMED_MS);
    assert_int_equal(farm_listed(farm), 1);
    farm_set_payouts(farm, FITTING);
    farm_run(farm, MINUTE);
    assert_mines_for_the_pool(farm, farm->devices);
    assert_int_equal(farm_listed(farm), 0);
    farm_set_payouts(farm, 48);
    assert_int_equal(farm_listed(farm), 1);
    farm_free(farm);
}

UNIT_TEST(healthy_namesake_is_never_refused)
{
    for (enum farm_fault fault = 0; fault < FARM_FAULTS; fault++) {
        struct farm *farm = farm_new(1, 48);
        struct farm_device *healthy = farm_add(farm, (struct farm_model){.host = 1, .worker = 1});
        farm_add(farm, faulty(fault));
        await_report(farm, fault, NAMED_MS);
        for (int i = 0; i < 20; i++) {
            assert_mines_for_the_pool(farm, healthy);
            farm_hang_up(farm, healthy);
        }
        assert_int_equal(healthy->refusals, 0);
        farm_free(farm);
    }
}

UNIT_TEST(site_of_faulty_namesakes_is_listed_and_not_banned)
{
    for (enum farm_fault fault = 0; fault < FARM_FAULTS; fault++) {
        struct farm *farm = farm_new(1, 48);
        for (int i = 0; i < 50; i++)
            farm_add(farm, faulty(fault));
        farm_run(farm, NAMED_MS);
        struct stratum_totals totals = stratum_totals(farm->stratum, farm->now);
        assert_int_equal(totals.bans, 0);
        for (size_t i = 0; i < farm->count; i++)
            assert_true(farm->devices[i].refusals > 0);
        farm_free(farm);
    }
}

UNIT_TEST(guest_gets_no_other_device_refused_by_taking_its_name)
{
    static const struct farm_model victims[] = {
        {.host = 1, .worker = 1},
        {.host = 2, .worker = 1, .is_guest = true},
        {.host = 1, .worker = 1, .is_guest = true, .is_on_loopback = true}};
    for (size_t i = 0; i < 3 * FARM_FAULTS; i++) {
        struct farm_model guest = faulty((enum farm_fault)(i / 3));
        guest.is_guest = true;
        guest.is_on_loopback = victims[i % 3].is_on_loopback;
        struct farm *farm = with_refused(guest);
        const struct farm_device *victim = farm_add(farm, victims[i % 3]);
        assert_mines_for_the_pool(farm, victim);
        assert_int_equal(victim->refusals, 0);
        farm_free(farm);
    }
}

UNIT_TEST(evidence_is_bounded_and_guests_displace_none_of_the_owner)
{
    struct farm *farm = with_refused(faulty(FARM_STOPS));
    struct farm_device *guest = farm_add(
        farm, (struct farm_model){.is_guest = true, .coinbase_max = 600, .fault = FARM_HANGS_UP});
    farm->config.sessions_max = 20;
    farm_upgrade(farm);
    for (; guest->connections < 100; guest->model.worker++)
        farm_run(farm, 10 * SECOND);
    assert_in_range(map_count(farm->stratum->guests.entrance.suspects.by_key), 1, 20);
    farm_hang_up(farm, farm->devices);
    farm_run(farm, 15 * SECOND);
    assert_mines_solo(farm, farm->devices, MINUTE);
    guest->model.coinbase_max = 0;
    farm_run(farm, 25 * HOUR);
    assert_null(farm->stratum->guests.entrance.suspects.by_key);
    farm_free(farm);
}

UNIT_TEST(trusted_device_passes_the_table_and_stays_watched)
{
    static const char *const trusted[] = {"Antminer S19"};
    struct farm *farm = farm_new(1, 48);
    struct farm_device *device =
        farm_add(farm, (struct farm_model){.agent = "Antminer S19/1", .coinbase_max = 2048});
    farm_run(farm, SECOND);
    assert_true(farm->report.is_presumed);
    farm->stratum->config.devices_trusted = trusted;
    for (int i = 0; i < 2; i++) {
        farm->stratum->config.devices_trusted_count = 0;
        farm_set_payouts(farm, 48);
        assert_int_equal(farm_listed(farm), 1);
        farm->stratum->config.devices_trusted_count = 1;
        assert_mines_for_the_pool(farm, device);
        assert_int_equal(farm_listed(farm), 0);
    }
    farm_set_payouts(farm, 70);
    await_report(farm, FARM_SPOILS, NAMED_MS);
    assert_false(farm->report.is_presumed);
    farm_free(farm);
}

// On a testnet, each share of a control is a block, and after six of these the pool's job is short.
UNIT_TEST(short_jobs_do_not_acquit_a_trusted_device)
{
    static const char *const trusted[] = {"presumed"};
    struct farm *farm = farm_new(1, 48);
    struct farm_model model = faulty(FARM_STOPS);
    model.agent = "Antminer S19/1";
    farm->stratum->config.devices_trusted = trusted;
    farm->stratum->config.devices_trusted_count = 1;
    farm_add(farm, model);
    for (unsigned payouts = 2; payouts <= 6; payouts++) {
        farm_run(farm, MINUTE);
        farm_set_payouts(farm, payouts);
        farm_run(farm, 10 * SECOND);
        farm_set_payouts(farm, 48);
    }
    assert_int_equal(farm->report.symptom, STRATUM_SYMPTOM_SILENT);
    farm_free(farm);
}

UNIT_TEST(node_without_solo_jobs_blames_only_invalid_shares)
{
    struct farm *farm = farm_new(1, 48);
    farm->denies_solo = true;
    const struct farm_device *silent = farm_add(
        farm,
        (struct farm_model){.coinbase_max = 600, .fault = FARM_STOPS, .password = "d=100000"});
    farm_add(farm, faulty(FARM_SPOILS));
    await_report(farm, FARM_SPOILS, NAMED_MS);
    assert_non_null(strstr(farm->report.reason, "which its firmware probably truncates"));
    farm_run(farm, 20 * MINUTE);
    assert_int_equal(silent->refusals, 0);
    farm->denies_solo = false;
    farm_run(farm, NAMED_MS);
    assert_true(silent->refusals > 0);
    farm_free(farm);
}

UNIT_TEST(device_with_each_fault_mines_solo_after_its_verdict_and_stays_listed)
{
    for (enum farm_fault fault = 0; fault < FARM_FAULTS; fault++) {
        struct farm_model model = faulty(fault);
        model.agent = BITAXE;
        struct farm *farm = with_refused(model);
        assert_true(farm->report.is_solo);
        assert_mines_solo(farm, farm->devices, 30 * MINUTE);
        assert_int_equal(farm_listed(farm), 1);
        farm_set_payouts(farm, 5);
        farm_run(farm, MINUTE);
        assert_mines_for_the_pool(farm, farm->devices);
        farm_free(farm);
    }
}

UNIT_TEST(test_continues_through_live_upgrades)
{
    for (enum farm_fault fault = 0; fault < FARM_FAULTS; fault++) {
        struct farm *farm = farm_new(1, 48);
        farm_add(farm, faulty(fault));
        for (int64_t ms = 0; ms < NAMED_MS; ms += 7 * SECOND) {
            farm_run(farm, 7 * SECOND);
            farm_upgrade(farm);
        }
        assert_int_equal(farm->report.symptom, symptoms[fault]);
        farm_free(farm);
    }
}

int main(int argc, char **argv)
{
    struct extent extent = {.seeds = 5, .devices = 30, .ms = 8 * HOUR};
    if (argc > 1 && strcmp(argv[1], "--week") == 0)
        extent = (struct extent){.seeds = 1000, .devices = 1000, .ms = 7 * (24 * HOUR)};
    return unit_run("tests", &extent);
}
