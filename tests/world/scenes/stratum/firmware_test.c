// Models of real firmware mine for hours at real difficulties, with the node's default settings.
#include <math.h>
#include <string.h>
#include "sharechain/pool/built_in.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/scale.h"

#define OWN_PROTOCOL "each model has its own protocol"
#define MACHINES_MAX 16
#define STEP_MS      SECOND
#define DIAL_MS      (5 * SECOND)
#define LINK_BITS    0x1f5dd332u // the easiest link of the pool `bitcoin`, scaled
#define BLOCK_BITS   0x1e07ffffu // all machines together find one in ten minutes
#define AUX_BITS     0x1e1fffffu

struct machine_type {
    const char *model; // nullptr ends a list
    enum rig_protocol protocol;
    double hashrate;
};

// Large machines are throttled, because each TH/s costs the test 233 hashes a second.
static const struct machine_type sha256_machines[] = {{"Bitaxe", RIG_V1, 1e12},
                                                      {"Bitaxe", RIG_V2_EXTENDED, 1e12},
                                                      {"Bitaxe", RIG_V2_STANDARD, 1e12},
                                                      {"Avalon", RIG_V1, 2e12},
                                                      {"S9", RIG_V1, 1e12},
                                                      {"S21 Pro", RIG_V1, 1e12},
                                                      {"Whatsminer", RIG_V1, 1e12},
                                                      {"bosminer", RIG_V1, 1e12},
                                                      {"NerdQAxe", RIG_V1, 1e12},
                                                      {nullptr, RIG_ANY, 0}};
// Only the firmware of the L3+ is open. The others stand for what closed firmware may do.
static const struct machine_type scrypt_machines[] = {{"L3+", RIG_V1, 2e12},
                                                      {"Avalon", RIG_V1, 2e12},
                                                      {"Bitaxe", RIG_V2_EXTENDED, 1e12},
                                                      {nullptr, RIG_ANY, 0}};

struct hall {
    struct scene scene;
    struct foreign_pool *other;
    struct machine {
        struct machine_type type;
        struct rig *rig;
        bool is_paused;
    } machines[MACHINES_MAX];
    size_t count;
};

static struct hall with_node(struct scene scene)
{
    scene.node = scene_add_node(&scene, "node");
    shoal_configure(scene.node, "stratum-difficulty-min =");
    return (struct hall){.scene = scene};
}

static struct hall prepare_pool(struct world *world, bool is_merged)
{
    struct pool_error error;
    struct scene scene = {.world = world};
    world_scale_difficulty(world);
    scene.daemon = coin_daemon_new_bits(world, "daemon", is_merged ? "devchain-scrypt" : "devchain",
                                        BLOCK_BITS);
    scene.pool = coin_daemon_pool(scene.daemon);
    scene.pool.easiest_bits = LINK_BITS;
    scene.pool.grains_per_link = 8;
    if (is_merged) {
        scene.aux_daemon = coin_daemon_new_bits(world, "aux-daemon", "devchain-aux", AUX_BITS);
        scene.pool.aux_chain = aux_chain_by_name("devchain-aux");
    }
    assert_true(pool_finish(&scene.pool, &error));
    return with_node(scene);
}

// The first node of the public pool on Bitcoin's main chain.
static struct hall prepare_alone(struct world *world)
{
    struct scene scene = {.world = world,
                          .daemon = coin_daemon_new_main(world, "daemon", MAIN_BITCOIN, 0)};
    assert_true(pool_built_in_find("bitcoin", &scene.pool));
    struct hall hall = with_node(scene);
    shoal_configure(hall.scene.node, "first-node =\nrendezvous-node = 127.0.0.1:6881");
    shoal_give_identity(hall.scene.node);
    return hall;
}

static struct hall prepare_split(struct world *world, unsigned percent)
{
    struct hall hall = prepare_pool(world, false);
    hall.other = foreign_pool_new(world, "other");
    foreign_pool_settings(hall.other)->difficulty = 8192;
    foreign_pool_settings(hall.other)->resends = 1;
    shoal_configure(hall.scene.node, "upstream-url = %s\nupstream-share = %u",
                    foreign_pool_url(hall.other), percent);
    return hall;
}

static struct machine *add_machine(struct hall *hall, struct machine_type type, const char *options)
{
    const char *name = world_text(hall->scene.world, "owner%zu.rig%s", hall->count, options);
    const struct rig_options rig = {.name = name,
                                    .protocol = type.protocol,
                                    .has_vardiff = true,
                                    .model = device_model_get(type.model)};
    assert_true(hall->count < MACHINES_MAX);
    hall->machines[hall->count] = (struct machine){type, rig_new(hall->scene.node, &rig), false};
    return &hall->machines[hall->count++];
}

static void add_machines(struct hall *hall, const struct machine_type *types, const char *options)
{
    for (; types->model != nullptr; types++)
        add_machine(hall, *types, options);
}

static void start(const struct hall *hall)
{
    shoal_start(hall->scene.node);
    scene_await_work(hall->scene.node);
}

static void run(const struct hall *hall, int64_t duration_ms)
{
    for (int64_t ms = 0; ms < duration_ms; ms += STEP_MS) {
        for (size_t i = 0; i < hall->count; i++) {
            const struct machine *machine = &hall->machines[i];
            if (!rig_is_connected(machine->rig) && ms % DIAL_MS == 0)
                rig_dial(machine->rig);
            if (!machine->is_paused)
                rig_mine(machine->rig, machine->type.hashrate / SCALE_HASHES * STEP_MS / SECOND);
        }
        world_advance(hall->scene.world, STEP_MS);
    }
}

static void assert_near(const struct machine *machine, double hashrate, double tolerance)
{
    if (fabs(hashrate * SCALE_HASHES / machine->type.hashrate - 1) > tolerance)
        fail_msg("the %s counts as %g of %g H/s", machine->type.model, hashrate * SCALE_HASHES,
                 machine->type.hashrate);
}

static void assert_all_mine(const struct hall *hall, int64_t ms, double tolerance)
{
    double before[MACHINES_MAX] = {};
    for (size_t i = 0; i < hall->count; i++)
        before[i] = rig_stats(hall->machines[i].rig)->accepted_work;
    run(hall, ms);
    for (size_t i = 0; i < hall->count; i++) {
        double work = rig_stats(hall->machines[i].rig)->accepted_work - before[i];
        assert_near(&hall->machines[i], work * SECOND / (double)ms, tolerance);
    }
}

static void assert_no_repeats(const struct hall *hall)
{
    start(hall);
    run(hall, 4 * HOUR);
    for (const struct machine *each = hall->machines; each < hall->machines + hall->count; each++) {
        struct hashing_time time = rig_hashing_time(each->rig);
        if (time.repeated_ms > time.all_ms / 1000)
            fail_msg("the %s repeats %.2f %% of its work", each->type.model,
                     100 * time.repeated_ms / time.all_ms);
        assert_near(each, rig_stats(each->rig)->accepted_work * SECOND / (4 * HOUR), 0.15);
        assert_int_equal(rig_stats(each->rig)->rejected, 0);
    }
}

WORLD_TEST_V1(no_model_repeats_work_in_the_pool, OWN_PROTOCOL)
{
    struct hall hall = prepare_pool(world, false);
    add_machines(&hall, sha256_machines, "");
    assert_no_repeats(&hall);
    assert_int_equal(coin_daemon_tip(hall.scene.daemon).payouts, hall.count);
}

WORLD_TEST_V1(no_model_repeats_solo_work_while_the_pool_finds_links, OWN_PROTOCOL)
{
    struct hall hall = prepare_pool(world, false);
    add_machines(&hall, sha256_machines, "+solo");
    add_machine(&hall, (struct machine_type){"Avalon", RIG_V1, 1e12}, "+solo=50");
    add_machine(&hall, sha256_machines[0], "");
    assert_no_repeats(&hall);
    assert_true(coin_daemon_height(hall.scene.daemon) > HISTORY);
}

WORLD_TEST_V1(no_model_repeats_work_at_a_node_that_is_alone, OWN_PROTOCOL)
{
    world_scale_difficulty(world);
    struct hall hall = prepare_alone(world);
    add_machines(&hall, sha256_machines, "");
    add_machine(&hall, (struct machine_type){"unknown ASIC", RIG_V1, 1e12}, "");
    assert_no_repeats(&hall);
    assert_true(truth_at(shoal_ask(hall.scene.node, "status"), "job.is_alone"));
}

static void assert_no_repeats_in_split(struct world *world, unsigned percent)
{
    struct hall hall = prepare_split(world, percent);
    add_machines(&hall, sha256_machines, "");
    assert_no_repeats(&hall);
    assert_in_range(foreign_pool_counts(hall.other).accepted, 35 * percent, 45 * percent);
    assert_int_equal(foreign_pool_counts(hall.other).rejected, 0);
}

WORLD_TEST_V1(no_model_repeats_work_in_a_split, OWN_PROTOCOL)
{
    assert_no_repeats_in_split(world, 50);
}

WORLD_TEST_V1(no_model_repeats_work_at_a_pool_that_resends_jobs, OWN_PROTOCOL)
{
    assert_no_repeats_in_split(world, 100);
}

WORLD_TEST_V1(rolled_time_stays_valid_at_a_pool_that_resends_a_job_for_five_minutes, OWN_PROTOCOL)
{
    struct hall hall = prepare_split(world, 100);
    foreign_pool_settings(hall.other)->resends = 9;
    add_machine(&hall, (struct machine_type){"Avalon", RIG_V1, 2e12}, "");
    assert_no_repeats(&hall);
    assert_int_equal(foreign_pool_counts(hall.other).rejected, 0);
}

WORLD_TEST_V1(no_model_repeats_work_with_merged_mining, OWN_PROTOCOL)
{
    struct hall hall = prepare_pool(world, true);
    add_machines(&hall, scrypt_machines, "+solo");
    add_machines(&hall, scrypt_machines, "");
    assert_no_repeats(&hall);
    assert_true(coin_daemon_height(hall.scene.aux_daemon) > 0);
}

static void assert_is_shown(const struct hall *hall)
{
    struct json_value miners = shoal_ask(hall->scene.node, "miners");
    assert_near(&hall->machines[0], number_at(miners, "miners.0.hashrate_1h"), 0.15);
}

// The finest grains of this pool are below the mask.
WORLD_TEST(throttled_bitaxe_is_shown_at_its_rate)
{
    struct hall hall = prepare_pool(world, false);
    add_machine(&hall, (struct machine_type){"Bitaxe", RIG_ANY, 200e9}, "");
    start(&hall);
    run(&hall, 6 * HOUR);
    assert_is_shown(&hall);
}

WORLD_TEST_V1(throttled_board_with_a_high_mask_is_shown_at_its_rate, OWN_PROTOCOL)
{
    struct hall hall = prepare_pool(world, false);
    add_machine(&hall, (struct machine_type){"NerdEKO", RIG_V1, 1.5e12}, "+solo");
    start(&hall);
    run(&hall, 2 * HOUR);
    assert_is_shown(&hall);
}

WORLD_TEST(unknown_asic_is_shown_at_its_rate_after_a_long_pause)
{
    world_scale_difficulty(world);
    struct hall hall = prepare_alone(world);
    struct machine *machine =
        add_machine(&hall, (struct machine_type){"unknown ASIC", RIG_ANY, 200e9}, "");
    start(&hall);
    run(&hall, HOUR);
    machine->is_paused = true;
    run(&hall, 90 * MINUTE);
    assert_true(rig_difficulty(machine->rig) < 256);
    machine->is_paused = false;
    run(&hall, 6 * HOUR);
    assert_is_shown(&hall);
}

// Only a main chain presumes that an unknown device is an ASIC.
WORLD_TEST_V1(unknown_asic_can_use_each_job_of_a_split, OWN_PROTOCOL)
{
    world_scale_difficulty(world);
    struct pool_error error;
    // A daemon whose tip is the old built-in anchor would count as stalled.
    const uint32_t height = 2016;
    struct scene scene = {.world = world,
                          .daemon = coin_daemon_new_main(world, "daemon", MAIN_BITCOIN, height)};
    assert_true(pool_built_in_find("bitcoin", &scene.pool));
    memcpy(scene.pool.anchor_header, chain_tip(coin_daemon_chain(scene.daemon))->block.bytes,
           HEADER_SIZE);
    scene.pool.anchor_height = height;
    assert_true(pool_set(&scene.pool, "name", "club", &error) && pool_finish(&scene.pool, &error));
    struct hall hall = with_node(scene);
    shoal_give_identity(hall.scene.node);
    hall.other = foreign_pool_new(world, "other");
    foreign_pool_settings(hall.other)->difficulty = 512;
    foreign_pool_settings(hall.other)->extranonce2_size = 3;
    foreign_pool_settings(hall.other)->habits =
        (struct foreign_habits){FOREIGN_ANNOUNCES, .falls_by = 16};
    shoal_configure(hall.scene.node, "rendezvous = 0\nupstream-url = %s\nupstream-share = 50",
                    foreign_pool_url(hall.other));
    struct rig *rig =
        add_machine(&hall, (struct machine_type){"unknown ASIC", RIG_V1, 1e12}, "")->rig;
    start(&hall);
    for (int64_t ms = 0; ms < HOUR; ms += STEP_MS) {
        run(&hall, STEP_MS);
        assert_null(rig_unusable(rig));
    }
    double all = 1e12 * 3600 / 0x1p32;
    assert_in_range(lround(100 * foreign_pool_counts(hall.other).credited / all), 40, 60);
    assert_near(hall.machines, rig_stats(rig)->accepted_work * SECOND / HOUR, 0.2);
}

WORLD_TEST_V1(each_model_mines_again_after_a_restart_of_the_node, OWN_PROTOCOL)
{
    world_scale_difficulty(world);
    struct hall hall = prepare_alone(world);
    add_machines(&hall, sha256_machines, "");
    add_machine(&hall, scrypt_machines[0], "");
    add_machine(&hall, (struct machine_type){"unknown ASIC", RIG_V1, 1e12}, "");
    start(&hall);
    run(&hall, 20 * MINUTE);
    shoal_stop(hall.scene.node);
    run(&hall, 10 * SECOND);
    start(&hall);
    run(&hall, 5 * MINUTE);
    assert_all_mine(&hall, 20 * MINUTE, 0.25);
}

// This world is not scaled. The test spares the hashes on hard jobs, which could only help.
WORLD_TEST_V1(unknown_slow_device_has_a_share_within_twenty_minutes, "it states no hashrate")
{
    struct hall hall = prepare_alone(world);
    struct rig *rig = add_machine(&hall, (struct machine_type){"unknown", RIG_V1, 0}, "")->rig;
    const struct inbox *phone = inbox_new(world, "phone");
    shoal_configure(hall.scene.node, "notify = http://phone/");
    start(&hall);
    world_advance(world, HOUR);
    assert_true(rig_connect(rig));
    for (int64_t ms = 0; rig_stats(rig)->accepted == 0; ms += SECOND) {
        world_advance(world, SECOND);
        assert_true(ms < 20 * MINUTE);
        assert_true(rig_difficulty(rig) >= 512 || ms >= 15 * MINUTE - SECOND);
        if (rig_difficulty(rig) < 0.01)
            rig_mine(rig, 50e3);
    }
    assert_int_equal(inbox_count(phone, "worker_away"), 0);
    // A silence must last ten of its intervals, which these few shares estimate.
    int64_t silence_ms = 10 * 20 * MINUTE / (int64_t)rig_stats(rig)->accepted;
    world_until(world, inbox_count(phone, "worker_away") == 1,
                silence_ms > HOUR ? silence_ms : HOUR);
}
