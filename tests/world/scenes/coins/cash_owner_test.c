// An owner comes to Bitcoin Cash: joins or creates a pool, changes from Bitcoin and back, and keeps
// the records of both coins apart.
#include <math.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include "sharechain/pool/built_in.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

struct owner {
    struct scene scene;
    struct client *admin;
};

// The node has pool and daemon from a browser, and is not started.
static struct owner prepare(struct scene scene)
{
    scene_use_setup(&scene);
    shoal_configure(scene.node, "rendezvous-node = 127.0.0.1:6881"); // no DHT node answers
    return (struct owner){scene, nullptr};
}

static void start(struct owner *owner)
{
    shoal_start(owner->scene.node);
    owner->admin = client_with_role(owner->scene.node, "admin");
}

static struct answer post(const struct owner *owner, const char *card, const char *body)
{
    struct world *world = owner->scene.world;
    world_advance(world, SECOND); // stays below the rate limit
    return client_post(owner->admin, world_text(world, "settings/%s", card), body);
}

// `more` has further members of the request, each after a comma. Returns the node's answer.
static const char *change(const struct owner *owner, const char *pool, const char *more)
{
    struct world *world = owner->scene.world;
    const char *text = post(owner, "pool", world_text(world, "{'pool':'%s'%s}", pool, more)).text;
    assert_contains(text, "\"is_saved\":true");
    world_advance(world, 2 * SECOND);
    return text;
}

static const char *with_daemon(struct world *world, const struct coin_daemon *daemon)
{
    return world_text(world, ",'url':'%s'", coin_daemon_url(daemon));
}

static const char *status_at(const struct owner *owner, const char *path)
{
    return text_at(shoal_ask(owner->scene.node, "status"), path);
}

// A private pool on Bitcoin's main chain, whose daemon has this height; 0: that of the anchor.
static struct owner begin_on_bitcoin(struct world *world, int64_t height)
{
    struct pool_error error;
    struct scene scene = {.world = world,
                          .daemon = coin_daemon_new_main(world, "bitcoind", MAIN_BITCOIN, height)};
    assert_true(pool_built_in_find("bitcoin", &scene.pool));
    assert_true(pool_set(&scene.pool, "name", "club", &error) && pool_finish(&scene.pool, &error));
    scene.node = scene_add_node(&scene, "node");
    struct owner owner = prepare(scene);
    shoal_give_identity(scene.node);
    start(&owner);
    return owner;
}

WORLD_TEST(owner_changes_from_bitcoin_and_back)
{
    struct owner owner = begin_on_bitcoin(world, 0);
    struct coin_daemon *cash = coin_daemon_new_main(world, "cash", MAIN_CASH, 0);
    const char *club = world_text(world, "%.16s", status_at(&owner, "pool.id"));
    assert_int_equal(post(&owner, "prices", "{'coin_price':'60000'}").status, 200);
    assert_true(truth_at(client_read(owner.admin, "connect"), "has_segwit"));

    assert_contains(change(&owner, "bitcoincash", with_daemon(world, cash)), "Anyone can list");
    scene_await_work(owner.scene.node);
    assert_string_equal(status_at(&owner, "pool.coin"), "BCH");
    assert_string_equal(status_at(&owner, "pool.coin_name"), "Bitcoin Cash");
    assert_string_equal(status_at(&owner, "pool.explorer"), "https://blockchair.com/bitcoin-cash");
    struct json_value status = shoal_ask(owner.scene.node, "status");
    assert_false(json_is_present(value_at(status, "prices.coin")));
    // 1 TH/s finds a block of 3.125 BCH in 65 years.
    assert_in_range(number_at(status, "income.sats_per_day"), 13000, 13400);
    struct json_value connect = client_read(owner.admin, "connect");
    assert_true(truth_at(connect, "has_cashaddr") && !truth_at(connect, "has_segwit"));

    change(&owner, club, "");
    scene_await_work(owner.scene.node);
    assert_string_equal(status_at(&owner, "pool.coin_name"), "Bitcoin");
    assert_true(number_at(shoal_ask(owner.scene.node, "status"), "prices.coin") == 60000);
    change(&owner, "bitcoincash", ""); // its daemon is remembered
    scene_await_work(owner.scene.node);
}

// The node has no full node, no peer and no work. blocks: of the coin in ten minutes.
static void assert_odds_of_a_newcomer(struct world *world, double blocks)
{
    struct scene scene = {.world = world,
                          .daemon = coin_daemon_new_main(world, "cash", MAIN_CASH, 0)};
    assert_true(pool_built_in_find("bitcoincash", &scene.pool));
    struct shoal *node = scene_add_node(&scene, "node");
    shoal_configure(node, "first-node =\ndaemon =\npool = bitcoincash\nborrow-templates = 1\n"
                          "rendezvous-node = 127.0.0.1:6881");
    shoal_give_identity(node);
    shoal_start(node);
    struct json_value status = shoal_ask(node, "status");
    assert_true(json_is_null(value_at(status, "job")));
    assert_true(fabs(number_at(status, "income.block_work") / 1e12 / 31557600 * blocks - 65) < 1);
    assert_true(fabs(number_at(status, "income.block_sats") / 1e8 * blocks - 3.125) < 1e-4);
    assert_int_equal(integer_at(status, "income.payouts_max"), 60);
    struct json_value settings = client_read(client_with_role(node, "admin"), "settings");
    assert_int_equal(integer_at(settings, "daemons.0.download_gb"), 250);
}

WORLD_TEST(newcomer_learns_the_odds_and_the_size_of_the_download)
{
    assert_odds_of_a_newcomer(world, 1);
}

WORLD_TEST(newcomer_learns_the_odds_of_fast_blocks_from_an_older_anchor)
{
    world_set_start(world, (int64_t)chain_params_by_name("bitcoincash")->fast_time + 86400);
    assert_odds_of_a_newcomer(world, 10);
}

// The blocks of both coins are the same up to 478558.
WORLD_TEST(daemon_of_bitcoin_is_not_taken_over_while_it_has_only_common_blocks)
{
    struct owner owner = begin_on_bitcoin(world, 400000);
    struct answer answer = post(&owner, "pool", "{'pool':'bitcoincash'}");
    assert_contains(answer.text, "is on Bitcoin Cash, but your full node is on Bitcoin.");
    assert_string_equal(text_at(answer.json, "parameter"), "url");
}

// A daemon on the node's machine, with the port and the cookie file that both coins use.
static void add_local_daemon(struct world *world, enum main_coin coin)
{
    const char *folder = world_text(world, "%s/.bitcoin", world_folder(world));
    assert_int_equal(mkdir(folder, 0700), 0);
    FILE *file = fopen(world_text(world, "%s/.cookie", folder), "we");
    assert_non_null(file);
    fputs("__cookie__:a", file);
    assert_int_equal(fclose(file), 0);
    coin_daemon_require(coin_daemon_new_main(world, "node", coin, 0), "__cookie__:a");
}

WORLD_TEST(local_daemon_is_used_for_its_own_coin_only)
{
    world_use_own_home(world);
    struct owner owner = begin_on_bitcoin(world, 0);
    add_local_daemon(world, MAIN_CASH);
    const char *refusal = post(&owner, "daemon", "{'place':'local'}").text;
    assert_contains(refusal, "is a full node of Bitcoin Cash, not of Bitcoin");
    change(&owner, "bitcoincash", "");
    scene_await_work(owner.scene.node);
    assert_string_equal(text_at(client_read(owner.admin, "settings"), "daemons.0.url"),
                        "http://127.0.0.1:8332/");
}

// `address` is as it is typed; nullptr: ana's usual one.
static void find_block(struct shoal *node, const char *chain, const char *address)
{
    struct world *world = shoal_world(node);
    struct pool pool = *shoal_pool(node);
    pool.chain = chain_params_by_name(chain); // a miner gets its address from a pool
    const struct rig_options options = {.name = "ana", .address = address};
    struct rig *rig = rig_new(shoal_new(world, chain, &pool), &options);
    rig_move(rig, node);
    assert_true(rig_connect(rig));
    world_until(world, rig_has_job(rig), MINUTE);
    rig_submit(rig, SHARE_BLOCK);
    world_advance(world, MINUTE);
}

static void found_pool(const struct owner *owner, const struct coin_daemon *daemon)
{
    struct world *world = owner->scene.world;
    change(
        owner, "new",
        world_text(world, ",'pool_name':'club','hashrate':'1 H/s'%s", with_daemon(world, daemon)));
    scene_await_work(owner->scene.node);
    world_advance(world, MINUTE);
}

WORLD_TEST(founder_keeps_the_payments_of_both_coins_apart_and_invites_a_friend)
{
    struct owner owner = prepare(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    struct inbox *hook = inbox_new(world, "hook");
    struct coin_daemon *cash = coin_daemon_new(world, "cash", COIN_DAEMON_CASH);
    const char *old = owner_address(world, "devchain", "ana");
    const char *address = owner_address(world, COIN_DAEMON_CASH, "ana");
    shoal_configure(node, "notify = http://hook/");
    start(&owner);
    scene_await_work(node);
    find_block(node, "devchain", nullptr);

    found_pool(&owner, cash);
    find_block(node, COIN_DAEMON_CASH, nullptr);
    coin_daemon_mine(cash, 8);
    const char *bare = strchr(address, ':') + 1;
    world_until(world, inbox_count(hook, world_text(world, "To %.8s...", bare)) == 1, 10 * MINUTE);
    const char *file = shoal_run(node, "payouts --csv --price 400 --price devchain=7");
    assert_contains(file, world_text(world, "%s,400,1.", address));
    assert_contains(file, world_text(world, "%s,7,", old));
    assert_string_equal(
        text_at(client_read(owner.admin, "addresses/%s/payments", old), "coin_name"), "devchain");
    assert_int_equal(integer_at(client_read(owner.admin, "addresses/%s/payments", bare), "total"),
                     1);
    assert_int_equal(
        count_at(client_read(owner.admin, "addresses/%s/statement", address), "workers"), 1);

    const char *invitation =
        text_at(shoal_ask(node, "{\"command\":\"invitation\",\"address\":\"%s\"}",
                          host_ip(shoal_host(node))),
                "invitation");
    struct shoal *friend = scene_add_node(&owner.scene, "friend");
    shoal_configure(friend, "first-node =\npool = %s\ndaemon = %s", invitation,
                    coin_daemon_url(cash));
    shoal_start(friend);
    world_until(world, node_peers(friend) == 1 && node_height(friend) == node_height(node), MINUTE);
}

// The payments to an address, as the tax file lists them.
static const char *payments_of(struct shoal *node, const char *address)
{
    return strchr(shoal_run(node, "payouts --csv %s", address), '\n') + 1;
}

// Both addresses have the same script, but are paid in different coins.
WORLD_TEST(old_style_address_and_cashaddr_keep_their_own_payments_also_in_a_backup)
{
    const char *old = "mipcBbFg9gMiCh81Kj8tqqdgoZub1ZJRfn";
    const char *address = "bchreg:qqjr7yu573z4faxw8ltgvjwpntwys08fysvngrclml";
    const char *saved = world_text(world, "%s/saved", world_folder(world));
    struct owner owner = prepare(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    struct coin_daemon *cash = coin_daemon_new(world, "cash", COIN_DAEMON_CASH);
    start(&owner);
    scene_await_work(node);
    find_block(node, "devchain", old);
    found_pool(&owner, cash);
    assert_string_equal(payments_of(node, address), "");
    find_block(node, COIN_DAEMON_CASH, address);
    shoal_run(node, "backup %s", saved);
    shoal_kill(node);

    struct shoal *restored = shoal_new(world, "restored", &owner.scene.pool);
    shoal_configure(restored, "pool =\nfirst-node =\nstratum-listen =");
    shoal_run(restored, "restore %s", saved);
    shoal_start(restored);
    scene_resume_alone(restored);
    assert_contains(payments_of(restored, old), ",devchain,2101,");
    assert_null(strstr(payments_of(restored, old), COIN_DAEMON_CASH));
    assert_contains(payments_of(restored, address), "," COIN_DAEMON_CASH ",2101,");
    assert_null(strstr(payments_of(restored, address), "devchain"));
}

WORLD_TEST(test_coins_enter_no_file_with_real_ones_unless_they_are_named)
{
    struct owner owner = prepare(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    const char *paid = owner_address(world, "devchain", "ana");
    start(&owner);
    scene_await_work(node);
    find_block(node, "devchain", nullptr);
    assert_contains(shoal_run(node, "payouts --csv"), paid);

    // The identity of a test chain does not suffice there.
    shoal_stop(node);
    shoal_give_identity(node);
    start(&owner);
    assert_string_equal(
        text_at(
            post(&owner, "pool", world_text(world, "{'pool':'bitcoincash','address':'%s'}", paid))
                .json,
            "parameter"),
        "address");
    change(&owner, "bitcoincash", ",'place':'none'");
    assert_string_equal(status_at(&owner, "pool.coin"), "BCH");
    assert_null(strstr(shoal_run(node, "payouts --csv"), paid));
    assert_null(strstr(shoal_run(node, "payouts --csv --all --format plain"), paid));
    assert_int_equal(count_at(client_read(owner.admin, "payments"), "payments"), 0);
    assert_contains(shoal_run(node, "payouts --csv --chain devchain --price 7"),
                    world_text(world, "%s,7,", paid));
    assert_contains(payments_of(node, paid), ",devchain,");
    assert_int_not_equal(shoal_try(node, "payouts --csv --chain chipnet").status, 0);
}
