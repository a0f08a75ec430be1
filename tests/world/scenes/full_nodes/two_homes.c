#include "tests/world/scenes/full_nodes/two_homes.h"
#include <string.h>
#include "tests/world/actors/coin_retarget.h"
#include "tests/world/scale.h"
#include "tests/world/scenes/loans/loans.h"

#define STEP_MS   SECOND
#define ASK_MS    (20 * SECOND)
#define LINK_BITS 0x1f5dd332u // the easiest link of the pool `bitcoin`, scaled
#define ANY_BITS  0x2100ffffu

static struct scene add_daemons(struct world *world, const char *home, enum homes_coin coin)
{
    static const char *const chains[] = {"devchain", "devchain-scrypt", COIN_DAEMON_CASH};
    struct scene scene = {.world = world};
    scene.daemon = coin_daemon_new_bits(world, world_text(world, "%s-daemon", home), chains[coin],
                                        HOMES_BLOCK_BITS);
    if (coin == HOMES_LITECOIN)
        scene.aux_daemon = coin_daemon_new_bits(world, world_text(world, "%s-aux-daemon", home),
                                                "devchain-aux", HOMES_BLOCK_BITS);
    return scene;
}

static struct home_miner *add_miner(struct two_homes *homes, struct shoal *node,
                                    const struct rig_options *options, double hashrate)
{
    assert_true(homes->miners_count < HOMES_MINERS_MAX);
    struct home_miner *miner = &homes->miners[homes->miners_count++];
    *miner = (struct home_miner){.rig = rig_new(node, options), .hashrate = hashrate};
    assert_true(rig_connect(miner->rig));
    return miner;
}

static struct home_miner *start(struct two_homes *homes, struct scene *home, const char *name)
{
    const struct rig_options bitaxe = {
        .name = name, .has_vardiff = true, .model = device_model_get("Bitaxe")};
    shoal_configure(home->node, "stratum-difficulty-min =");
    shoal_start(home->node);
    scene_await_work(home->node);
    struct home_miner *miner = add_miner(homes, home->node, &bitaxe, HOMES_HASHRATE);
    home->rig = miner->rig;
    return miner;
}

struct two_homes homes_prepare(struct world *world, enum homes_coin coin)
{
    static const int64_t block_ms[] = {10 * MINUTE, 150 * SECOND, MINUTE};
    struct pool_error error;
    struct two_homes homes = {.block_ms = block_ms[coin]};
    world_scale_difficulty(world);
    if (coin == HOMES_FAST_CASH) {
        world_set_start(world, CASH_ACTIVATION_TIME + 3600);
        coin_retarget_set(world, HOMES_BLOCK_BITS);
    }
    homes.peer = add_daemons(world, "peer", coin);
    homes.own = add_daemons(world, "own", coin);
    homes.peer.pool = coin_daemon_pool(homes.peer.daemon);
    homes.peer.pool.easiest_bits = LINK_BITS;
    coin_daemon_connect(homes.peer.daemon, homes.own.daemon);
    if (coin == HOMES_FAST_CASH)
        coin_daemon_activate(homes.peer.daemon);
    if (coin == HOMES_LITECOIN) {
        coin_daemon_connect(homes.peer.aux_daemon, homes.own.aux_daemon);
        homes.peer.pool.aux_chain = aux_chain_by_name("devchain-aux");
    }
    assert_true(pool_finish(&homes.peer.pool, &error));
    homes.own.pool = homes.peer.pool;
    homes.peer.node = scene_add_node(&homes.peer, "peer");
    start(&homes, &homes.peer, "ben.rig");
    homes.hook = inbox_new(world, "hook");
    homes.own.node = scene_add_node(&homes.own, "node");
    shoal_seed(homes.own.node, homes.peer.node);
    shoal_configure(homes.own.node, "notify = http://hook/\nlender = %s",
                    loans_key(homes.peer.node));
    return homes;
}

struct home_miner *homes_start(struct two_homes *homes)
{
    return start(homes, &homes->own, "ana.rig");
}

struct home_miner *homes_add_miner(struct two_homes *homes, const struct rig_options *options,
                                   double hashrate)
{
    return add_miner(homes, homes->own.node, options, hashrate);
}

static bool happens(struct world *world, double chance)
{
    return (double)env_random_below(world_env(world), 1u << 30) < chance * (1u << 30);
}

// All difficulties below 1 have the same target in a scaled world, so only the node can tell them.
static double difficulty_of(const struct two_homes *homes, struct home_miner *miner)
{
    if (rig_difficulty(miner->rig) >= 2)
        return rig_difficulty(miner->rig);
    if (miner->low_difficulty > 0 && world_elapsed(homes->own.world) % ASK_MS >= STEP_MS)
        return miner->low_difficulty;
    struct json_value all = value_at(shoal_ask(homes->own.node, "miners"), "miners");
    for (struct json_value each = json_first(all); json_exists(each); each = json_next(each)) {
        if (strcmp(text_at(each, "user"), rig_user(miner->rig)) == 0)
            miner->low_difficulty = number_at(each, "difficulty");
    }
    return miner->low_difficulty;
}

static void mine(const struct two_homes *homes, struct home_miner *miner)
{
    struct world *world = homes->own.world;
    struct rig *rig = miner->rig;
    if (miner->hashrate > 0 && !rig_is_connected(rig))
        rig_dial(rig);
    if (rig_is_silent(rig) || !happens(world, miner->hashrate * STEP_MS / SECOND / SCALE_HASHES /
                                                  difficulty_of(homes, miner)))
        return;
    if (happens(world, miner->duplicates) && miner->has_sent)
        rig_send(rig, &miner->last_share);
    if (!rig_has_job(rig))
        return;
    miner->last_share = rig_find_bits(rig, ANY_BITS, HOMES_BLOCK_BITS);
    miner->has_sent = true;
    rig_send(rig, &miner->last_share);
}

void homes_run(struct two_homes *homes, int64_t duration_ms)
{
    struct world *world = homes->own.world;
    for (int64_t ms = 0; ms < duration_ms; ms += STEP_MS) {
        for (size_t i = 0; i < homes->miners_count; i++)
            mine(homes, &homes->miners[i]);
        if (happens(world, (double)STEP_MS / (double)homes->block_ms))
            coin_daemon_mine(homes->peer.daemon, 1);
        if (homes->peer.aux_daemon != nullptr && happens(world, (double)STEP_MS / MINUTE))
            coin_daemon_mine(homes->peer.aux_daemon, 1);
        world_advance(world, STEP_MS - world_elapsed(world) % STEP_MS);
    }
}

static void run_minute(void *homes)
{
    homes_run(homes, MINUTE);
}

struct lasting homes_lasting(struct two_homes *homes)
{
    return (struct lasting){.node = homes->own.node,
                            .hook = homes->hook,
                            .step = run_minute,
                            .context = homes,
                            .step_ms = 1,
                            .limit_ms = 4 * HOUR,
                            .span_ms = 3 * MINUTE};
}

const char *homes_alert(const struct two_homes *homes, const char *code)
{
    struct json_value alerts = value_at(shoal_ask(homes->own.node, "status"), "alerts");
    for (struct json_value alert = json_first(alerts); json_exists(alert);
         alert = json_next(alert)) {
        if (strcmp(text_at(alert, "code"), code) == 0)
            return text_at(alert, "severity");
    }
    return "";
}

double homes_figure(const struct two_homes *homes, const char *path)
{
    return number_at(shoal_ask(homes->own.node, "status"), path);
}

size_t homes_told(const struct two_homes *homes, const char *code)
{
    return inbox_count(homes->hook, world_text(homes->own.world, "\"code\":\"%s\"", code));
}
