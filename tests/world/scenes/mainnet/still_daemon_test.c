// A full node gets no more blocks, and no peer has headers that prove it.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/scenes/loans/loans.h"
#include "tests/world/scenes/mainnet/mainnet.h"

// Only Dogecoin gets blocks.
static void stall(const struct mainnet *net, int64_t ms)
{
    for (; ms > 0; ms -= MINUTE) {
        if (net->aux_daemon != nullptr)
            mainnet_daemon_mine(net->aux_daemon);
        world_advance(net->world, MINUTE);
    }
}

static struct mainnet prepare_club(struct world *world, enum mainnet_kind kind)
{
    struct mainnet net =
        mainnet_prepare(world, kind, mainnet_coin(kind)->anchor_height + MAINNET_PERIOD + 20);
    mainnet_use_recent_anchor(&net);
    return net;
}

static void assert_stalls_after(const struct mainnet *net, int64_t limit_ms)
{
    mainnet_mine(net);
    stall(net, limit_ms - MINUTE);
    assert_true(mainnet_reports(net->node, "choice.jobs", "pool"));
    stall(net, 2 * MINUTE);
    assert_true(mainnet_reports(net->node, "choice.jobs", "solo"));
    assert_true(mainnet_reports(net->node, "choice.code", "daemon_dubious"));
    assert_true(mainnet_reports(net->node, "alerts.0.code", "daemon_behind"));
}

WORLD_TEST(lone_node_mines_solo_after_18_block_times_and_at_least_45_minutes)
{
    static const enum mainnet_kind kinds[] = {MAINNET_LITECOIN, MAINNET_BITCOIN};
    for (size_t i = 0; i < 2; i++, world = world_begin_again(world)) {
        struct mainnet net = prepare_club(world, kinds[i]);
        mainnet_start(&net);
        assert_stalls_after(&net, i == 0 ? 45 * MINUTE : 3 * HOUR);
        struct rig *rig = mainnet_rig(
            net.node,
            (struct rig_options){.name = "ana", .host = "founder", .server = "127.0.0.1"});
        assert_true(rig_has_job(rig) && mainnet_reports(net.node, "alerts.0.severity", "loss"));
        assert_true(shoal_upgrade(net.node));
        world_advance(world, SECOND);
        assert_true(mainnet_reports(net.node, "choice.jobs", "solo"));
        shoal_stop(net.node);
        mainnet_start(&net);
        assert_true(mainnet_reports(net.node, "choice.jobs", "solo"));
        mainnet_mine(&net);
        assert_true(mainnet_reports(net.node, "choice.jobs", "pool"));
    }
}

WORLD_TEST(one_minute_blocks_have_the_least_limit)
{
    struct mainnet net = mainnet_prepare_15_may(world, true);
    mainnet_start(&net);
    mainnet_join(&net, PEER_WITH_DAEMON);
    mainnet_mine(&net);
    assert_stalls_after(&net, 45 * MINUTE);
}

WORLD_TEST(founder_prefers_its_fall_back_pool_and_its_borrower_is_disconnected)
{
    struct mainnet net = mainnet_prepare(world, MAINNET_LITECOIN,
                                         mainnet_coin(MAINNET_LITECOIN)->anchor_height + 20);
    struct foreign_pool *other = foreign_pool_new(world, "other");
    foreign_pool_settings(other)->pow = net.pool.chain->pow;
    foreign_pool_settings(other)->difficulty = 65536;
    shoal_configure(net.node, "upstream-url = %s\nupstream-user = ana.{worker}\n",
                    foreign_pool_url(other));
    mainnet_start(&net);
    mainnet_join(&net, PEER_WITH_LENDER);
    const struct rig_options one_coin = {.name = "ana", .has_no_aux_address = true};
    struct rig *own = mainnet_rig(net.node, one_coin), *borrower = mainnet_rig(net.peer, one_coin);
    assert_stalls_after(&net, 45 * MINUTE);
    assert_true(rig_works_on(own, foreign_pool_tip(other)));
    stall(&net, 3 * MINUTE);
    assert_false(rig_has_job(borrower));
    assert_true(mainnet_reports(net.peer, "choice.jobs", "none"));
}

WORLD_TEST(second_full_node_with_new_blocks_takes_over)
{
    struct mainnet net = prepare_club(world, MAINNET_LITECOIN);
    struct mainnet_daemon *second = mainnet_daemon_copy(net.daemon, "second");
    shoal_configure(net.node, "daemon = http://%s\ndaemon = http://second",
                    host_ip(net.daemon->host));
    mainnet_start(&net);
    stall(&net, 47 * MINUTE);
    assert_true(mainnet_reports(net.node, "choice.jobs", "solo"));
    mainnet_daemon_mine(second);
    world_until(world, mainnet_reports(net.node, "choice.jobs", "pool"), 2 * MINUTE);
}

// One block is too little to prove that the own full node is behind.
WORLD_TEST(lender_that_is_one_block_ahead_takes_over)
{
    struct mainnet net = mainnet_prepare(world, MAINNET_LITECOIN,
                                         mainnet_coin(MAINNET_LITECOIN)->anchor_height + 20);
    struct mainnet_daemon *stalled = mainnet_daemon_copy(net.daemon, "stalled");
    mainnet_start(&net);
    mainnet_join(&net, PEER_WITH_DAEMON);
    shoal_configure(net.peer, "daemon = http://stalled\nborrow-templates = 1\nlender = %s",
                    loans_key(net.node));
    shoal_reload(net.peer);
    mainnet_mine(&net);
    mainnet_daemon_follow(stalled, net.daemon);
    stall(&net, 40 * MINUTE);
    mainnet_mine(&net);
    stall(&net, 4 * MINUTE);
    assert_true(mainnet_reports(net.peer, "choice.source", "daemon"));
    stall(&net, 2 * MINUTE);
    assert_true(mainnet_reports(net.peer, "choice.source", "peers"));
    assert_true(mainnet_reports(net.peer, "choice.jobs", "pool"));
    mainnet_daemon_follow(stalled, net.daemon);
    world_until(world, mainnet_reports(net.peer, "choice.source", "daemon"), MINUTE);
}

WORLD_TEST(neither_a_lower_full_node_nor_one_old_block_ends_the_pause)
{
    struct mainnet net = prepare_club(world, MAINNET_LITECOIN);
    struct mainnet_daemon *lower = mainnet_daemon_copy(net.daemon, "lower");
    mainnet_start(&net);
    assert_stalls_after(&net, 45 * MINUTE);
    shoal_configure(net.node, "daemon = http://lower");
    shoal_reload(net.node);
    for (int gets_old_block = 0; gets_old_block < 2; gets_old_block++) {
        if (gets_old_block)
            mainnet_daemon_follow(lower, net.daemon);
        stall(&net, 2 * MINUTE);
        assert_true(mainnet_reports(net.node, "choice.jobs", "solo"));
    }
    mainnet_daemon_mine(lower);
    world_until(world, mainnet_reports(net.node, "choice.jobs", "pool"), 5 * SECOND);
}
