#include "tests/world/scenes/mainnet/home.h"
#include "tests/world/client.h"

#define STEP_MS  (15 * SECOND)
#define BLOCK_MS (2 * MINUTE)

static const char *const keys[COINS_COUNT] = {"daemon", "aux-daemon"};

static struct mainnet_daemon *network_of(const struct home *home, enum coin coin)
{
    return coin == COIN_AUX ? home->net.aux_daemon : home->net.daemon;
}

struct home home_prepare(struct world *world, enum mainnet_kind kind, enum home_way own,
                         enum home_way aux)
{
    struct home home = {mainnet_prepare(world, kind, mainnet_coin(kind)->anchor_height + 20),
                        .ways = {own, aux}};
    mainnet_start(&home.net);
    home.node = shoal_new(world, "home", &home.net.pool);
    shoal_give_peer_identity(home.node, 0);
    shoal_seed(home.node, home.net.node);
    shoal_configure(home.node, "rendezvous = 0\nsetup = 1");
    for (enum coin coin = 0; coin < COINS_COUNT && network_of(&home, coin) != nullptr; coin++) {
        const char *host = home.ways[coin] == WAY_FOUND ? "home" : "server";
        home.daemons[coin] = mainnet_daemon_copy(network_of(&home, coin), host);
        mainnet_daemon_stop(home.daemons[coin]);
        if (home.ways[coin] == WAY_FILE)
            shoal_configure(home.node, "%s = http://server", keys[coin]);
    }
    return home;
}

void home_add_pool(struct home *home)
{
    home->pool = foreign_pool_new(home->net.world, "fall-back");
    foreign_pool_settings(home->pool)->pow = home->net.pool.chain->pow;
    foreign_pool_settings(home->pool)->difficulty = 65536;
    shoal_configure(home->node, "upstream-url = %s\nupstream-user = {address}.{worker}",
                    foreign_pool_url(home->pool));
}

void home_start_daemon(struct home *home, enum coin coin)
{
    struct world *world = home->net.world;
    mainnet_daemon_start(home->daemons[coin]);
    if (home->ways[coin] != WAY_BROWSER)
        return;
    home->ways[coin] = WAY_FILE;
    struct answer saved = client_post(
        client_with_role(home->node, "admin"), world_text(world, "settings/%s", keys[coin]),
        "{'mode':'save','place':'url','url':'http://server','user':'ana','password':'secret'}");
    assert_contains(saved.text, "\"is_saved\":true");
}

struct rig *home_add_rig(struct home *home, const char *name, enum home_login login)
{
    const struct rig_options options = {.name = name,
                                        .agent = name,
                                        .host = "home",
                                        .server = "127.0.0.1",
                                        .has_cheap_pow = true,
                                        .has_vardiff = true,
                                        .has_fixed_version = true,
                                        .has_no_aux_address = login == LOGIN_NONE,
                                        .omits_aux_address = login == LOGIN_X};
    assert_true(home->rigs_count < HOME_RIGS_MAX);
    return home->rigs[home->rigs_count++] = rig_new(home->node, &options);
}

void home_remove_rig(struct home *home, struct rig *rig)
{
    rig_disconnect(rig);
    for (size_t i = 0; i < home->rigs_count; i++) {
        if (home->rigs[i] == rig)
            home->rigs[i] = home->rigs[--home->rigs_count];
    }
}

static void follow(const struct home *home, enum coin coin, bool is_block_due)
{
    struct mainnet_daemon *network = network_of(home, coin), *own = home->daemons[coin];
    if (own->state.chain.count > network->state.chain.count)
        mainnet_daemon_follow(network, own);
    if (is_block_due)
        mainnet_daemon_mine(network);
    if (!home->is_stalled[coin])
        mainnet_daemon_follow(own, network);
}

void home_pass(struct home *home, int64_t ms)
{
    struct world *world = home->net.world;
    for (; ms > 0; ms -= STEP_MS) {
        for (enum coin coin = 0; coin < COINS_COUNT && home->daemons[coin] != nullptr; coin++)
            follow(home, coin, world_elapsed(world) % BLOCK_MS < STEP_MS);
        for (size_t i = 0; i < home->rigs_count; i++) {
            if (!rig_is_connected(home->rigs[i]))
                rig_dial(home->rigs[i]);
        }
        world_advance(world, STEP_MS);
    }
}

bool home_has_alert(const struct home *home, const char *code)
{
    for (struct json_value alert = json_first(json_get(shoal_ask(home->node, "status"), "alerts"));
         json_exists(alert); alert = json_next(alert)) {
        if (json_text_equals(json_get(alert, "code"), code))
            return true;
    }
    return false;
}
