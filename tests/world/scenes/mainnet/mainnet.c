#include "tests/world/scenes/mainnet/mainnet.h"

#include "sharechain/pool/built_in.h"
#include "tests/world/scenes/loans/loans.h"

#define DOGECOIN_BLOCKS 300

static struct shoal *add_node(const struct mainnet *net, const char *name)
{
    struct shoal *node = shoal_new(net->world, name, &net->pool);
    shoal_configure(node, "first-node =\nrendezvous = 0\ndaemon = http://%s",
                    host_ip(net->daemon->host));
    if (net->aux_daemon != nullptr)
        shoal_configure(node, "aux-daemon = http://%s", host_ip(net->aux_daemon->host));
    return node;
}

static void add_pool_and_node(struct mainnet *net)
{
    assert_true(pool_built_in_find(net->daemon->state.chain.coin->name, &net->pool));
    net->node = add_node(net, "node");
    shoal_configure(net->node, "seed = %s:%d", host_ip(world_host(net->world, "peer")),
                    SHOAL_PEER_PORT);
    shoal_give_identity(net->node);
}

struct mainnet mainnet_prepare(struct world *world, enum mainnet_kind kind, int64_t height)
{
    const struct mainnet_coin *coin = mainnet_coin(kind);
    int64_t due = mainnet_anchor(coin).time + (height - coin->anchor_height) * coin->spacing_s;
    if (due > WORLD_START_S)
        world_set_start(world, due);
    struct mainnet net = {.world = world, .daemon = mainnet_daemon_new(world, kind, height)};
    if (kind == MAINNET_LITECOIN)
        net.aux_daemon =
            mainnet_daemon_new(world, MAINNET_DOGECOIN,
                               mainnet_coin(MAINNET_DOGECOIN)->anchor_height + DOGECOIN_BLOCKS);
    add_pool_and_node(&net);
    return net;
}

struct mainnet mainnet_prepare_chipnet(struct world *world, int64_t start)
{
    world_set_start(world, start);
    struct mainnet net = {.world = world, .daemon = mainnet_daemon_new_chipnet(world)};
    add_pool_and_node(&net);
    return net;
}

struct mainnet mainnet_prepare_15_may(struct world *world, bool has_upgrade)
{
    struct mainnet net = mainnet_prepare(world, MAINNET_CASH,
                                         mainnet_height_at(MAINNET_CASH, MAINNET_FAST_TIME - 2));
    net.daemon->state.chain.has_upgrade = has_upgrade;
    world_advance(world, (MAINNET_FAST_TIME - 1 - world_start(world)) * SECOND);
    for (int i = 0; i < 6; i++) {
        mainnet_daemon_mine(net.daemon);
        world_advance(world, i == 0 ? SECOND : 10 * MINUTE);
    }
    return net;
}

int64_t mainnet_height_at(enum mainnet_kind kind, int64_t time)
{
    const struct mainnet_coin *coin = mainnet_coin(kind);
    return coin->anchor_height + (time - mainnet_anchor(coin).time) / coin->spacing_s;
}

void mainnet_use_recent_anchor(struct mainnet *net)
{
    const struct mainnet_chain *chain = &net->daemon->state.chain;
    size_t i = (chain->count - 1) / MAINNET_PERIOD * MAINNET_PERIOD;
    net->pool.anchor_height = (uint32_t)chain->blocks[i]->height;
    net->pool.anchor_prev_time = net->aux_daemon != nullptr ? chain->blocks[i - 1]->time : 0;
    memcpy(net->pool.anchor_header, chain->blocks[i]->header, MAINNET_HEADER_SIZE);
    mainnet_found_club(net);
}

void mainnet_found_club(struct mainnet *net)
{
    struct pool_error error;
    net->pool.genesis_time = mainnet_tip(&net->daemon->state.chain)->time;
    assert_true(pool_set(&net->pool, "name", "club", &error) && pool_finish(&net->pool, &error));
    net->node = add_node(net, "founder");
    shoal_configure(net->node, "first-node = 1");
    shoal_give_identity(net->node);
}

void mainnet_start(const struct mainnet *net)
{
    shoal_start(net->node);
    // A node with a wrong rule fetches the headers again and again, so a long wait is costly.
    world_until(net->world, json_is_present(value_at(shoal_ask(net->node, "status"), "job")),
                20 * SECOND);
}

bool mainnet_reports(struct shoal *node, const char *path, const char *text)
{
    return json_text_equals(value_at(shoal_ask(node, "status"), path), text);
}

void mainnet_join(struct mainnet *net, enum mainnet_peer kind)
{
    net->peer = add_node(net, "peer");
    shoal_give_peer_identity(net->peer, 0);
    shoal_seed(net->peer, net->node);
    if (kind != PEER_WITH_DAEMON)
        shoal_configure(net->peer, "daemon =\naux-daemon =\nborrow-templates = 1");
    if (kind == PEER_WITH_LENDER)
        shoal_configure(net->peer, "lender = %s", loans_key(net->node));
    shoal_start(net->peer);
    world_until(net->world,
                mainnet_reports(net->peer, "choice.jobs", "pool") &&
                    mainnet_reports(net->node, "choice.jobs", "pool"),
                10 * MINUTE);
    world_advance(net->world, 2 * SECOND);
}

struct rig *mainnet_rig(struct shoal *node, struct rig_options options)
{
    options.has_cheap_pow = true;
    options.has_vardiff = options.password == nullptr;
    options.has_fixed_version = shoal_pool(node)->aux_chain != nullptr; // as scrypt devices have
    struct rig *rig = rig_new(node, &options);
    if (!rig_connect(rig))
        fail_msg("the miner %s cannot connect: %s", options.name, rig_error(rig));
    world_until(shoal_world(node), rig_has_job(rig), MINUTE);
    return rig;
}

void mainnet_mine(const struct mainnet *net)
{
    mainnet_daemon_mine(net->daemon);
    if (net->aux_daemon != nullptr)
        mainnet_daemon_mine(net->aux_daemon);
    world_advance(net->world, 2 * SECOND);
}

static size_t count_blocks(const struct mainnet *net)
{
    return net->daemon->state.chain.count +
           (net->aux_daemon != nullptr ? net->aux_daemon->state.chain.count : 0);
}

struct mainnet_judged mainnet_find_block(const struct mainnet *net, struct rig *rig)
{
    size_t before = count_blocks(net);
    const struct rig_share share = rig_find_bits(rig, rig_job(rig)->bits, 0);
    assert_string_equal(rig_send(rig, &share), "accepted");
    world_advance(net->world, 2 * SECOND);
    assert_true(hash_equal(&mainnet_tip(&net->daemon->state.chain)->id, &share.hit.hash));
    assert_int_equal(count_blocks(net) - before, net->aux_daemon != nullptr ? 2 : 1);
    return net->daemon->state.last;
}

struct mainnet_judged mainnet_find_pool_block(const struct mainnet *net, struct rig *rig)
{
    int64_t links = node_height(net->node);
    const struct mainnet_judged block = mainnet_find_block(net, rig);
    assert_int_equal(node_height(net->node), links + 1);
    assert_int_equal(node_height(net->peer), links + 1);
    loans_assert_harmless(net->node);
    loans_assert_harmless(net->peer);
    return block;
}
