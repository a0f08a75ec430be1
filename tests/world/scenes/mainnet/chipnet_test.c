// Pools on Bitcoin Cash's chipnet, with its real difficulty. A block that is dated more than two
// block times after its parent is an easy one, which anyone can make.
#include <stdlib.h>
#include "tests/world/actors/mainline_dht.h"
#include "tests/world/scenes/loans/loans.h"
#include "tests/world/scenes/mainnet/mainnet.h"

#define POOL_START_S 1796083200 // of the built-in pool, two weeks after the change of pace
#define SLOW_SUBSIDY 2500000000
#define FAST_MARK_S  120

static const struct mainnet_block *tip_of(const struct mainnet_daemon *daemon)
{
    return mainnet_tip(&daemon->state.chain);
}

static void advance_to(struct world *world, int64_t time_s)
{
    world_advance(world, (time_s - world_start(world)) * SECOND - world_elapsed(world));
}

static struct rig *add_rig(struct shoal *node, size_t address)
{
    return mainnet_rig(node,
                       (struct rig_options){.name = address == 0 ? "ana" : "ben",
                                            .address = mainnet_chipnet()->addresses[address].text});
}

// Two homes, each with a full node, a node and a miner. Only the mainline DHT joins the nodes.
struct strangers {
    struct world *world;
    struct mainnet_daemon *daemons[2];
    struct cluster cluster;
    size_t first_block; // the index of the first one since they have met
    size_t easy_count;
};

static struct strangers meet(const struct mainnet *net)
{
    struct world *world = net->world;
    struct strangers two = {world,
                            {net->daemon, mainnet_daemon_copy(net->daemon, "chipnet2")},
                            {.scene = {.world = world}, .count = 2},
                            .first_block = net->daemon->state.chain.count};
    struct shoal **nodes = two.cluster.nodes;
    mainline_dht_new(world);
    for (size_t i = 0; i < 2; i++) {
        nodes[i] = shoal_new(world, i == 0 ? "ann" : "ben", &net->pool);
        shoal_configure(nodes[i],
                        "first-node =\nrendezvous = 1\nrendezvous-node = " MAINLINE_DHT_NODE
                        "\ndaemon = http://%s",
                        host_ip(two.daemons[i]->host));
        shoal_give_peer_identity(nodes[i], i);
        shoal_start(nodes[i]);
    }
    for (size_t i = 0; i < 2; i++) {
        world_until(world, mainnet_reports(nodes[i], "choice.jobs", "pool"), 10 * MINUTE);
        two.cluster.rigs[i] = add_rig(nodes[i], i);
    }
    return two;
}

static void relay(struct strangers *two, size_t from)
{
    mainnet_daemon_follow(two->daemons[1 - from], two->daemons[from]);
    world_advance(two->world, 3 * SECOND);
}

// The miner of this home finds a block, so many seconds after the time of the last one.
static void find_block(struct strangers *two, size_t home, int64_t after_s, bool is_easy)
{
    struct rig *rig = two->cluster.rigs[home];
    advance_to(two->world, tip_of(two->daemons[home])->time + after_s);
    assert_int_equal(rig_job(rig)->bits == CHIPNET_EASY_BITS, is_easy);
    const struct rig_share share = rig_find_bits(rig, rig_job(rig)->bits, 0);
    assert_string_equal(rig_send(rig, &share), "accepted");
    assert_true(hash_equal(&tip_of(two->daemons[home])->id, &share.hit.hash));
    two->easy_count += is_easy;
    relay(two, home);
}

static void mine_elsewhere(struct strangers *two, int64_t after_s)
{
    advance_to(two->world, tip_of(two->daemons[0])->time + after_s);
    mainnet_daemon_mine(two->daemons[0]);
    relay(two, 0);
}

// Both miners find a link and a usual block. Then the miner of `home` and another pool each find an
// easy one.
static void mine_round(struct strangers *two, size_t home)
{
    const struct mainnet_chain *chain = &two->daemons[0]->state.chain;
    for (size_t i = 0; i < 2; i++) {
        rig_submit(two->cluster.rigs[1 - i], SHARE_LINK);
        find_block(two, i, 40, false);
    }
    find_block(two, home, 1200 / mainnet_speed(chain) + 3, true);
    mine_elsewhere(two, 1200 / mainnet_speed(chain) + 3);
    assert_int_equal(mainnet_tip(chain)->bits, CHIPNET_EASY_BITS);
}

static uint64_t paid_by(const struct mainnet_block *block, size_t address)
{
    if (block->bytes.size == 0)
        return 0;
    struct reader reader = reader_init(block->bytes.data, block->bytes.size);
    mainnet_header_read(&reader);
    read_varint(&reader);
    const struct mainnet_tx coinbase = mainnet_tx_read(&reader);
    return mainnet_tx_paid(&coinbase, mainnet_chipnet()->addresses[address].script);
}

// Each node lists exactly what the chain has paid to its miner. Returns the number of easy blocks
// that have paid both.
static size_t assert_all_payments(struct strangers *two)
{
    const struct mainnet_chain *chain = &two->daemons[0]->state.chain;
    size_t shared_count = 0;
    world_advance(two->world, 10 * SECOND);
    cluster_await_agreement(&two->cluster, MINUTE);
    for (size_t home = 0; home < 2; home++) {
        struct shoal *node = two->cluster.nodes[home];
        struct json_value page = shoal_ask(node, "{\"command\":\"payments\",\"address\":\"%s\"}",
                                           mainnet_chipnet()->addresses[home].text);
        struct json_value row = value_at(page, "payments.0");
        for (size_t i = chain->count; i-- > two->first_block;) {
            const struct mainnet_block *block = chain->blocks[i];
            if (paid_by(block, home) == 0)
                continue;
            assert_int_equal(integer_at(row, "height"), block->height);
            assert_int_equal(strtoull(text_at(row, "amount_sats"), nullptr, 10),
                             paid_by(block, home));
            row = json_next(row);
            shared_count += home == 0 && block->bits == CHIPNET_EASY_BITS && paid_by(block, 1) > 0;
        }
        assert_false(json_exists(row));
        assert_int_equal(count_at(page, "orphaned") + count_at(page, "unconfirmed"), 0);
        assert_false(loans_reports_loss(node));
        assert_int_equal(shoal_logged(node, "error "), 0);
        loans_assert_harmless(node);
    }
    return shared_count;
}

// The built-in pool begins after the change, so this one is older. Its links are as hard as those
// of a Bitaxe, and its easy blocks are therefore no shares.
WORLD_TEST(strangers_agree_on_every_payment_across_easy_blocks_and_the_change_of_pace)
{
    struct mainnet net = mainnet_prepare_chipnet(world, CHIPNET_FAST_TIME - 3 * 3600);
    struct pool_error error;
    net.pool.genesis_time = (uint32_t)world_start(world);
    assert_true(pool_set(&net.pool, "easiest_bits", "1b5dd332", &error) &&
                pool_finish(&net.pool, &error));
    struct strangers two = meet(&net);
    const struct mainnet_chain *chain = &net.daemon->state.chain;
    mine_elsewhere(&two, 11 * 60);
    for (size_t round = 0; mainnet_median_time(chain) < CHIPNET_FAST_TIME - 2400; round++)
        mine_round(&two, round % 2);
    assert_int_equal(chain->last_slow, 0);
    assert_int_equal(net.daemon->state.last.subsidy, SLOW_SUBSIDY);
    size_t slow_count = assert_all_payments(&two);
    assert_true(slow_count >= 2);

    while (chain->last_slow == 0)
        find_block(&two, chain->count % 2, 600, false);
    find_block(&two, 1, FAST_MARK_S + 3, true); // as on the real chain, the child of U is easy
    for (size_t round = 0; round < 4; round++)
        mine_round(&two, round % 2);
    assert_int_equal(net.daemon->state.last.subsidy, SLOW_SUBSIDY / 10);
    assert_int_equal(assert_all_payments(&two), slow_count + 5);
}

static void assert_luck_without_easy_blocks(const struct strangers *two, struct shoal *node)
{
    struct json_value all = value_at(shoal_ask(node, "luck"), "spans.2");
    double usual = (double)(integer_at(all, "found") - (int64_t)two->easy_count);
    assert_true(usual > 0);
    assert_in_range(100 * number_at(all, "luck") * number_at(all, "expected") / usual, 99, 101);
}

WORLD_TEST(strangers_meet_in_the_built_in_pool_and_share_its_easy_blocks)
{
    const struct mainnet net = mainnet_prepare_chipnet(world, POOL_START_S);
    struct strangers two = meet(&net);
    mine_elsewhere(&two, 11 * 60);
    mine_round(&two, 0);
    for (int i = 0; i < 70; i++) // work counts after six levels
        mainnet_daemon_mine(net.daemon);
    relay(&two, 0);
    mine_round(&two, 0);
    mine_round(&two, 1);
    assert_true(assert_all_payments(&two) > 0);
    for (size_t i = 0; i < 2; i++)
        assert_luck_without_easy_blocks(&two, two.cluster.nodes[i]);
    // The newest find of the second miner is easy, and the one before is not.
    struct json_value found = shoal_ask(two.cluster.nodes[1], "blocks");
    assert_true(json_is_null(value_at(found, "blocks.0.luck")));
    // The last round of the first miner spans an easy block, and so has three links instead of two.
    double luck = number_at(shoal_ask(two.cluster.nodes[0], "blocks"), "blocks.0.luck");
    assert_in_range(100 * number_at(found, "blocks.1.luck") / luck, 130, 170);
    // Its period begins with an easy block, which must not shorten the window.
    struct json_value link = value_at(shoal_ask(two.cluster.nodes[0], "credits"), "links.0");
    assert_string_not_equal(text_at(link, "tip_bits"), "1d00ffff");
}

// The steps depend on WORLD_SEED. A pause can end on either side of the mark.
WORLD_TEST(strangers_agree_on_every_payment_after_random_steps)
{
    const struct mainnet net = mainnet_prepare_chipnet(world, POOL_START_S);
    struct strangers two = meet(&net);
    mine_elsewhere(&two, 11 * 60);
    for (int step = 0; step < 40; step++) {
        uint8_t draws[3];
        env_random_bytes(world_env(world), draws, sizeof(draws));
        size_t home = draws[0] % 2;
        if (draws[1] % 8 == 0)
            assert_true(shoal_upgrade(two.cluster.nodes[home]));
        if (draws[1] % 8 == 2) {
            shoal_stop(two.cluster.nodes[home]);
            cluster_revive(&two.cluster, home);
            world_until(world, mainnet_reports(two.cluster.nodes[home], "choice.jobs", "pool"),
                        10 * MINUTE);
        }
        for (int i = 0; draws[1] % 8 == 1 && i < 30; i++)
            mainnet_daemon_mine(net.daemon);
        relay(&two, 0);
        int64_t age_s =
            world_start(world) + world_elapsed(world) / SECOND - tip_of(net.daemon)->time;
        int64_t after_s = age_s + 1 + draws[2] % 180;
        if (after_s >= FAST_MARK_S - 1 && after_s < FAST_MARK_S + 3)
            after_s = FAST_MARK_S + 3; // the new job is on its way
        if (draws[0] % 3 == 0)
            mine_elsewhere(&two, after_s);
        else
            find_block(&two, home, after_s, after_s > FAST_MARK_S);
    }
    assert_all_payments(&two);
}

// A node with a peer in a pool that begins soon after the change of pace, which saves the
// headers of two weeks. The tip is new.
static struct mainnet begin_fast(struct world *world, enum mainnet_peer peer)
{
    struct mainnet net = mainnet_prepare_chipnet(world, CHIPNET_FAST_TIME + 3 * 3600);
    mainnet_found_club(&net);
    shoal_configure(net.node, "lend-templates = 1");
    mainnet_start(&net);
    mainnet_join(&net, peer);
    mainnet_mine(&net);
    return net;
}

static void assert_crosses_mark(struct world *world, enum mainnet_peer peer, int64_t daemon_ahead_s)
{
    struct mainnet net = begin_fast(world, peer);
    net.daemon->ahead_s = daemon_ahead_s;
    struct rig *rig = add_rig(net.peer, 0);
    world_advance(world, MINUTE);
    mainnet_mine(&net);
    int64_t mark = tip_of(net.daemon)->time + FAST_MARK_S;
    // An empty block has the node's own time.
    int64_t due = mark + 1 - (peer == PEER_WITH_HEADERS ? 0 : daemon_ahead_s);
    advance_to(world, due - 1);
    const struct json_value before = shoal_ask(net.peer, "status");
    uint64_t interruptions = rig_interruptions(rig);
    assert_int_not_equal(rig_job(rig)->bits, CHIPNET_EASY_BITS);
    assert_true(rig_job(rig)->time <= mark);

    advance_to(world, due + 2);
    assert_int_equal(rig_job(rig)->bits, CHIPNET_EASY_BITS);
    assert_true(rig_job(rig)->time > mark);
    assert_int_equal(rig_interruptions(rig), interruptions + 1);
    const struct json_value after = shoal_ask(net.peer, "status");
    assert_true(number_at(before, "network_difficulty") > 10000);
    assert_true(number_at(after, "network_difficulty") == number_at(before, "network_difficulty"));
    mainnet_find_pool_block(&net, rig);
    assert_int_equal(shoal_logged(net.peer, "error "), 0);
}

WORLD_TEST(jobs_become_easy_at_the_mark_by_the_clock_of_their_source)
{
    for (enum mainnet_peer peer = PEER_WITH_DAEMON; peer <= PEER_WITH_HEADERS; peer++) {
        for (int64_t ahead_s = -25; ahead_s <= 25; ahead_s += 50) {
            world = world_begin_again(world);
            assert_crosses_mark(world, peer, ahead_s);
        }
    }
}

WORLD_TEST(estimates_of_income_ignore_an_easy_job)
{
    struct mainnet net = begin_fast(world, PEER_WITH_DAEMON);
    struct rig *rig = add_rig(net.node, 0);
    for (int i = 0; i < 3; i++) {
        rig_submit(rig, SHARE_LINK);
        world_advance(world, 30 * SECOND);
    }
    advance_to(world, tip_of(net.daemon)->time + FAST_MARK_S);
    const struct json_value before = shoal_ask(net.node, "status");
    world_advance(world, 3 * SECOND);
    assert_int_equal(rig_job(rig)->bits, CHIPNET_EASY_BITS);
    const struct json_value after = shoal_ask(net.node, "status");
    static const char *const paths[] = {"job.expected_s", "income.sats_per_day"};
    for (size_t i = 0; i < 2; i++)
        assert_in_range(100 * number_at(after, paths[i]) / number_at(before, paths[i]), 50, 200);
}

// A peer of both nodes whose full node exchanges no blocks with theirs.
struct stranger {
    struct shoal *node;
    struct mainnet_daemon *daemon;
};

static struct stranger add_stranger(const struct mainnet *net)
{
    struct mainnet_daemon *daemon = mainnet_daemon_copy(net->daemon, "apart");
    struct shoal *node = shoal_new(net->world, "stranger", &net->pool);
    shoal_configure(node, "rendezvous = 0\nlend-templates = 1\ndaemon = http://%s",
                    host_ip(daemon->host));
    shoal_give_peer_identity(node, 1);
    shoal_seed(node, net->node);
    shoal_start(node);
    world_until(net->world, node_peers(node) == 2, 5 * MINUTE);
    return (struct stranger){node, daemon};
}

WORLD_TEST(easy_blocks_of_a_stranger_move_no_miner_off_the_chain)
{
    struct mainnet net = begin_fast(world, PEER_WITH_HEADERS);
    struct rig *own = add_rig(net.node, 0), *empty = add_rig(net.peer, 1);
    struct mainnet_daemon *apart = add_stranger(&net).daemon;
    world_advance(world, MINUTE);
    for (size_t block = 0; block < 3; block++) {
        mainnet_mine(&net);
        mainnet_daemon_follow(apart, net.daemon);
        for (apart->ahead_s = 0; apart->ahead_s < 600; mainnet_daemon_mine(apart))
            apart->ahead_s += FAST_MARK_S + 1;
        for (int i = 0; i < 10; i++) {
            world_advance(world, 5 * SECOND);
            assert_true(hash_equal(&rig_job(own)->prev, &tip_of(net.daemon)->id));
            assert_true(hash_equal(&rig_job(empty)->prev, &tip_of(net.daemon)->id));
        }
        assert_int_equal(integer_at(shoal_ask(net.peer, "chain"), "headers"),
                         net.daemon->state.chain.count + 5 * (block + 1));
    }
    mainnet_find_pool_block(&net, empty);
}

// The branch leaves the anchor with a jump to the day of the change. Its difficulty is then 1, and
// its fast blocks begin earlier, so that it can be far higher than the real chain.
WORLD_TEST(newcomer_leaves_a_long_cheap_branch_for_the_real_chain)
{
    struct mainnet net = mainnet_prepare_chipnet(world, CHIPNET_FAST_TIME + 3 * 3600);
    mainnet_found_club(&net);
    shoal_configure(net.node, "lend-templates = 1");
    struct mainnet_daemon *apart = mainnet_daemon_copy(net.daemon, "apart");
    struct mainnet_chain cheap;
    mainnet_chain_init(&cheap, mainnet_chipnet(), world_env(world));
    cheap.has_upgrade = true;
    for (int64_t time = CHIPNET_FAST_TIME; time < world_start(world); time += 2)
        mainnet_chain_mine(&cheap, time);
    mainnet_chain_follow(&apart->state.chain, &cheap);
    mainnet_chain_clear(&cheap);
    mainnet_daemon_mine(apart);
    assert_true(tip_of(apart)->height > tip_of(net.daemon)->height + 1000);

    struct shoal *stranger = shoal_new(world, "stranger", &net.pool);
    shoal_configure(stranger, "rendezvous = 0\nlend-templates = 1\ndaemon = http://%s",
                    host_ip(apart->host));
    shoal_give_peer_identity(stranger, 1);
    shoal_start(stranger);
    struct shoal *node = net.peer = shoal_new(world, "newcomer", &net.pool);
    shoal_configure(node, "rendezvous = 0\ndaemon =\nborrow-templates = 1");
    shoal_give_peer_identity(node, 0);
    shoal_seed(node, stranger);
    shoal_start(node);
    world_until(
        world, integer_at(shoal_ask(node, "chain"), "headers") == (int64_t)apart->state.chain.count,
        5 * MINUTE);
    shoal_seed(net.node, node);
    mainnet_start(&net);
    world_advance(world, 2 * MINUTE);
    mainnet_mine(&net);
    struct rig *rig = add_rig(node, 0);
    world_until(world, hash_equal(&rig_job(rig)->prev, &tip_of(net.daemon)->id), MINUTE);
    mainnet_find_pool_block(&net, rig);
    world_advance(world, 10 * SECOND);
    assert_true(number_at(shoal_ask(node, "status"), "network_difficulty") > 10000);
}

// The stranger's link is the best one, but no share on the real tip may build on it.
WORLD_TEST(link_on_a_withheld_easy_block_costs_other_miners_no_credit)
{
    struct mainnet net = begin_fast(world, PEER_WITH_DAEMON);
    const struct stranger stranger = add_stranger(&net);
    struct rig *own = add_rig(net.node, 0), *other = add_rig(stranger.node, 1);
    rig_submit(own, SHARE_LINK);
    stranger.daemon->ahead_s = FAST_MARK_S + 1;
    mainnet_daemon_mine(stranger.daemon);
    world_advance(world, 10 * SECOND);
    const char *ids[2];
    for (size_t i = 0; i < 2; i++) {
        ids[i] = rig_submit(i == 0 ? other : own, SHARE_LINK);
        world_advance(world, 10 * SECOND);
    }
    assert_true(hash_equal(&rig_job(own)->prev, &tip_of(net.daemon)->id));
    mainnet_mine(&net);
    for (int i = 0; i < 2; i++) {
        world_advance(world, 10 * SECOND);
        rig_submit(own, SHARE_LINK);
    }
    world_advance(world, 10 * SECOND);
    for (size_t i = 0; i < 2; i++)
        assert_true(node_credits(net.peer, ids[i]));
}

// Its own full node gets no block for over an hour, while that of a peer gets 40 with this spacing.
static bool looks_behind(struct world *world, int64_t spacing_s)
{
    struct mainnet net = begin_fast(world, PEER_WITH_DAEMON);
    struct mainnet_daemon *apart = add_stranger(&net).daemon;
    shoal_configure(net.node, "borrow-templates = 0");
    shoal_reload(net.node);
    world_advance(world, (FAST_MARK_S + 1) * SECOND);
    mainnet_mine(&net); // an easy tip must not lower the measure of a lead
    mainnet_daemon_follow(apart, net.daemon);
    for (int i = 0; i < 40; i++) {
        advance_to(world, tip_of(apart)->time + spacing_s);
        mainnet_daemon_mine(apart);
    }
    world_advance(world, 20 * MINUTE);
    assert_int_equal(integer_at(shoal_ask(net.node, "chain"), "headers"), apart->state.chain.count);
    return !mainnet_reports(net.node, "choice.jobs", "pool");
}

WORLD_TEST(only_blocks_with_work_show_that_a_full_node_is_behind)
{
    assert_false(looks_behind(world, FAST_MARK_S + 1));
    assert_true(looks_behind(world_begin_again(world), FAST_MARK_S));
}

// The other block is dated before the mark and arrives minutes later, but it has more work.
WORLD_TEST(easy_block_that_a_usual_one_replaces_pays_nothing_and_shows_no_fault)
{
    struct mainnet net = begin_fast(world, PEER_WITH_DAEMON);
    struct rig *rig = add_rig(net.node, 0);
    struct mainnet_daemon *apart = mainnet_daemon_copy(net.daemon, "apart");
    mainnet_daemon_mine(apart);
    world_advance(world, 15 * MINUTE);
    assert_int_equal(rig_job(rig)->bits, CHIPNET_EASY_BITS);
    mainnet_find_pool_block(&net, rig);
    mainnet_daemon_follow(net.daemon, apart);
    world_until(world, hash_equal(&rig_job(rig)->prev, &tip_of(apart)->id), 2 * SECOND);
    for (int i = 0; i < 20; i++) {
        world_advance(world, MINUTE);
        mainnet_mine(&net);
    }
    struct json_value page = shoal_ask(net.node, "{\"command\":\"payments\",\"address\":\"%s\"}",
                                       mainnet_chipnet()->addresses[0].text);
    assert_int_equal(integer_at(page, "total"), 0);
    assert_int_equal(count_at(page, "orphaned"), 1);
    assert_string_equal(text_at(page, "orphaned.0.loss"), "race");
    assert_false(loans_reports_loss(net.node) || loans_reports_loss(net.peer));
}
