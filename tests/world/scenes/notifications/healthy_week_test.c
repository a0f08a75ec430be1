// Nothing is wrong for a week, so the owner must hear of no problem.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/scenes/network/cluster.h"
#include "tests/world/scenes/full_nodes/two_homes.h"

#define OWN_PROTOCOL "each model has its own protocol"
#define LOOK_MS      (10 * MINUTE)
#define NIGHT_MS     (8 * HOUR)

static void assert_calm(const struct two_homes *homes)
{
    struct world *world = homes->own.world;
    struct json_value status = shoal_ask(homes->own.node, "status");
    assert_string_equal(json_as_text(world, value_at(status, "alerts")), "[]");
    assert_string_equal(text_at(status, "verdict.severity"), "ok");
    assert_string_equal(json_as_text(world, inbox_messages(homes->hook, "\"level\":\"problem\"")),
                        "[]");
}

static void assert_calm_week(struct world *world, enum homes_coin coin)
{
    struct two_homes homes = homes_prepare(world, coin);
    struct foreign_pool *other = foreign_pool_new(world, "other");
    foreign_pool_settings(other)->difficulty = 1024;
    shoal_configure(homes.own.node, "stratum-public = 1\nupstream-url = %s\nupstream-share = 30",
                    foreign_pool_url(other));
    homes_start(&homes);
    coin_daemon_set_delay(homes.own.daemon, 2 * SECOND); // as between any two full nodes
    const struct rig_options tiny = {.name = "ana.tiny", .agent = "cpuminer", .has_vardiff = true};
    const struct rig_options visitor = {.name = "cem.rig",
                                        .host = "guest",
                                        .port = SHOAL_PEER_PORT,
                                        .has_vardiff = true,
                                        .model = device_model_get("Bitaxe")};
    homes_add_miner(&homes, &tiny, 50e3);
    struct home_miner *guest = homes_add_miner(&homes, &visitor, HOMES_HASHRATE);
    for (int64_t ms = 0; ms < 7 * DAY; ms += LOOK_MS) {
        guest->hashrate = ms % DAY < DAY - NIGHT_MS ? HOMES_HASHRATE : 0;
        if (ms % DAY == DAY - NIGHT_MS)
            rig_disconnect(guest->rig);
        homes_run(&homes, LOOK_MS);
        assert_calm(&homes);
    }
    assert_true(homes_figure(&homes, "efficiency.useful_part") > 0.98);
    assert_true(homes_figure(&homes, "efficiency.shares") > 20000); // most are of the tiny miner
    assert_true(foreign_pool_counts(other).accepted > 5000);
}

WORLD_TEST_V1(with_ten_minute_blocks, OWN_PROTOCOL)
{
    assert_calm_week(world, HOMES_BITCOIN);
}

WORLD_TEST_V1(with_one_minute_blocks, OWN_PROTOCOL)
{
    assert_calm_week(world, HOMES_FAST_CASH);
}
