// An owner is paid on chipnet, and then changes to the real pool with the same key.
#include <string.h>
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/mainnet/mainnet.h"

#define START_S       1796108400 // 07:00 UTC on the first day of the built-in pools
#define NOTICE_BLOCKS 61         // a payment is reported after six levels

static void earn_test_coins(const struct mainnet *net, const struct inbox *hook)
{
    struct rig *rig = mainnet_rig(
        net->node,
        (struct rig_options){.name = "ana", .address = mainnet_chipnet()->addresses[0].text});
    mainnet_find_block(net, rig);
    rig_disconnect(rig);
    for (int i = 0; i < NOTICE_BLOCKS; i++) {
        world_advance(net->world, 30 * SECOND);
        mainnet_mine(net);
    }
    world_until(net->world, inbox_count(hook, "payment") > 0, 10 * MINUTE);
}

static void change_to_real_pool(struct shoal *node, const struct mainnet_daemon *daemon)
{
    const char *left = text_at(shoal_ask(node, "status"), "pool.id");
    shoal_stop(node);
    shoal_configure(node, "pool = bitcoincash\nleave-pool = %s\ndaemon = http://%s", left,
                    host_ip(daemon->host));
    shoal_start(node);
    world_advance(shoal_world(node), MINUTE);
}

WORLD_TEST(test_coins_have_no_price_and_stay_out_of_the_real_pool)
{
    const char *address = mainnet_coin(MAINNET_CASH)->addresses[0].text;
    const struct mainnet net = mainnet_prepare_chipnet(world, START_S);
    struct inbox *hook = inbox_new(world, "hook");
    shoal_configure(net.node, "notify = http://hook/\ncoin-price = 400");
    mainnet_start(&net);
    earn_test_coins(&net, hook);
    assert_false(json_is_present(value_at(shoal_ask(net.node, "status"), "prices.coin")));
    assert_true(mainnet_reports(net.node, "pool.real.pool", "bitcoincash"));
    assert_true(inbox_count(hook, " test coins") >= 2); // the block and the payment

    struct mainnet_daemon *real =
        mainnet_daemon_new(world, MAINNET_CASH, mainnet_height_at(MAINNET_CASH, START_S));
    change_to_real_pool(net.node, real);
    const size_t before = inbox_count(hook, "2.500");
    assert_true(before >= 2);
    assert_true(number_at(shoal_ask(net.node, "status"), "prices.coin") == 400);
    struct client *admin = client_with_role(net.node, "admin");
    assert_int_equal(integer_at(client_read(admin, "addresses/%s/payments", address), "total"), 0);
    assert_int_equal(count_at(client_read(admin, "addresses/%s/statement", address), "workers"), 0);
    assert_null(strstr(shoal_run(net.node, "payouts --csv --all"), "bchtest:"));
    assert_contains(shoal_run(net.node, "payouts --csv --chain chipnet"), ",bchtest:");
    struct json_value own = client_read(admin, "own-payments");
    assert_int_equal(count_at(own, "coins.0.sums"), 0);
    assert_string_equal(text_at(own, "payments.0.chain"), "chipnet");
    assert_false(truth_at(own, "coins.1.has_price"));
    assert_int_equal(integer_at(own, "coins.1.total"), 1);

    // The summary at 8:00 covers the time of both pools.
    struct rig *rig =
        mainnet_rig(net.node, (struct rig_options){.name = "ana", .address = address});
    rig_submit(rig, SHARE_PLAIN);
    for (int i = 0; i < 4; i++) {
        mainnet_daemon_mine(real);
        world_advance(world, 10 * MINUTE);
    }
    assert_int_equal(inbox_count(hook, "summary"), 1);
    assert_int_equal(inbox_count(hook, "2.500"), before);
}
