// The recorded payments of every node equal what the chains of both coins have paid.
#include <string.h>
#include "tests/world/actors/inbox.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

#define NODES         3
#define WINDOW_BLOCKS 4
#define PAYMENTS_MAX  2000

enum { OWN, AUX, CHAINS };
static const char *const chain_names[CHAINS] = {"devchain-scrypt", "devchain-aux"};
static const char *const members[NODES] = {"ana", "ben", "cho"};
static const char *const soloists[NODES] = {"dan", "eva", "fay"};

// A node with daemons and miners of its own.
struct site {
    struct shoal *node;
    struct coin_daemon *daemons[CHAINS];
    struct rig *member, *soloist;
};

struct sites {
    struct world *world;
    struct pool pool;
    struct site at[NODES];
    size_t count;
};

static struct shoal *new_node(const struct site *site, const char *name, const struct pool *pool,
                              struct world *world)
{
    struct shoal *node = shoal_new(world, name, pool);
    shoal_configure(node, "daemon = %s\naux-daemon = %s\nstratum-difficulty-min = 1e-9",
                    coin_daemon_url(site->daemons[OWN]), coin_daemon_url(site->daemons[AUX]));
    return node;
}

static void add_site(struct sites *sites)
{
    struct world *world = sites->world;
    struct pool_error error;
    size_t i = sites->count++;
    struct site *site = &sites->at[i];
    for (int chain = OWN; chain < CHAINS; chain++) {
        const char *host = world_text(world, "daemon%zu-%d", i, chain);
        site->daemons[chain] = coin_daemon_new(world, host, chain_names[chain]);
        for (size_t j = 0; j < i; j++)
            coin_daemon_connect(site->daemons[chain], sites->at[j].daemons[chain]);
    }
    if (i == 0) {
        sites->pool = coin_daemon_pool(site->daemons[OWN]);
        sites->pool.aux_chain = aux_chain_by_name(chain_names[AUX]);
        sites->pool.window_blocks = WINDOW_BLOCKS;
        assert_true(pool_finish(&sites->pool, &error));
    }
    site->node = new_node(site, world_text(world, "node%zu", i), &sites->pool, world);
    if (i > 0)
        shoal_seed(site->node, sites->at[0].node);
    shoal_start(site->node);
    scene_await_work(site->node);
    site->member = rig_start(site->node, members[i]);
    site->soloist = rig_start_with(site->node, soloists[i], RIG_ANY, "solo");
}

// Each member has a link, and the window pays them.
static struct sites begin(struct world *world, size_t count)
{
    struct sites sites = {.world = world};
    while (sites.count < count)
        add_site(&sites);
    for (size_t i = 0; i < 9; i++) {
        rig_submit(sites.at[i % count].member, SHARE_LINK);
        coin_daemon_mine(sites.at[0].daemons[OWN], 1);
        world_advance(world, 30 * SECOND);
    }
    return sites;
}

static struct json_value payments_of(const struct site *site, int chain, const char *name)
{
    return shoal_ask(site->node,
                     "{\"command\":\"payments\",\"address\":\"%s\",\"coin\":\"%s\",\"limit\":%d}",
                     owner_address(shoal_world(site->node), chain_names[chain], name),
                     chain == AUX ? "aux" : "own", PAYMENTS_MAX);
}

// True if the node lists exactly the outputs to this miner in the chain of its daemon.
static bool has_payments(const struct site *site, int chain, const char *name)
{
    const struct coin_daemon *daemon = site->daemons[chain];
    const char *address = owner_address(shoal_world(site->node), chain_names[chain], name);
    struct json_value list = value_at(payments_of(site, chain, name), "payments");
    size_t paying = 0;
    for (int64_t height = 1; height <= coin_daemon_height(daemon); height++) {
        int64_t sats = coin_daemon_paid(daemon, height, address);
        if (sats == 0)
            continue;
        const struct coin_block block = coin_daemon_block(daemon, height);
        const char *amount = world_text(shoal_world(site->node), "%lld", (long long)sats);
        struct json_value payment = json_first(list);
        while (json_exists(payment) && !json_text_equals(value_at(payment, "id"), block.id))
            payment = json_next(payment);
        if (!json_exists(payment) || integer_at(payment, "height") != height ||
            !json_text_equals(value_at(payment, "txid"), block.txid) ||
            integer_at(payment, "found_at") != block.time ||
            !json_text_equals(value_at(payment, "amount_sats"), amount))
            return false;
        paying++;
    }
    return json_size(list) == paying;
}

static void await_records(const struct sites *sites, size_t i, int64_t limit_ms)
{
    const struct site *site = &sites->at[i];
    for (int chain = OWN; chain < CHAINS; chain++) {
        for (size_t j = 0; j < sites->count; j++) {
            world_until(sites->world, has_payments(site, chain, members[j]), limit_ms);
            world_until(sites->world, has_payments(site, chain, soloists[j]), limit_ms);
        }
    }
}

static void await_all_records(const struct sites *sites, int64_t limit_ms)
{
    for (size_t i = 0; i < sites->count; i++)
        await_records(sites, i, limit_ms);
}

static struct json_value block_page(const struct site *site, const char *id)
{
    return shoal_ask(site->node, "{\"command\":\"block\",\"id\":\"%s\"}", id);
}

static bool is_detached(const struct site *site, const char *id)
{
    struct json_value share = shoal_ask(site->node, "{\"command\":\"share\",\"id\":\"%s\"}", id);
    return json_exists(value_at(share, "is_detached")) && truth_at(share, "is_detached");
}

// False if the node has no work for the miner.
static bool is_ready(const struct site *site, struct rig *rig)
{
    if (!shoal_is_running(site->node) || (!rig_is_connected(rig) && !rig_connect(rig)))
        return false;
    world_advance(shoal_world(site->node), SECOND);
    return rig_is_connected(rig) && rig_has_job(rig);
}

// The share comes after two links of `rival`, so it does not join the best chain. Returns its id;
// nullptr if the node refuses it.
static const char *submit_late(struct rig *rig, enum rig_share_kind kind, struct rig *rival)
{
    struct rig_share block = rig_find(rig, kind);
    for (int i = 0; i < 2 && rig_has_job(rival); i++) {
        struct rig_share link = rig_find(rival, SHARE_LINK);
        rig_send(rival, &link);
    }
    return rig_is_connected(rig) && strcmp(rig_send(rig, &block), "accepted") == 0 ? block.id
                                                                                   : nullptr;
}

// The pool sleeps for seven blocks, so no link ever credits this share.
static const char *find_detached(const struct site *site, enum rig_share_kind kind)
{
    coin_daemon_mine(site->daemons[OWN], 7);
    world_advance(shoal_world(site->node), 6 * SECOND);
    return is_ready(site, site->member) ? submit_late(site->member, kind, site->member) : nullptr;
}

WORLD_TEST(auxiliary_block_of_a_peer_is_paid_when_its_share_is_credited_later)
{
    struct sites sites = begin(world, 2);
    const struct site *finder = &sites.at[0], *peer = &sites.at[1];
    struct inbox *hook = inbox_new(world, "hook");
    shoal_configure(peer->node, "notify = http://hook/");
    shoal_reload(peer->node);
    world_advance(world, 30 * SECOND);
    const char *share = submit_late(finder->member, SHARE_AUX_BLOCK, finder->member);
    const char *id = coin_daemon_tip(peer->daemons[AUX]).id;
    await_all_records(&sites, SECOND);
    world_advance(world, 30 * SECOND);
    rig_submit(finder->member, SHARE_LINK);
    assert_true(node_credits(peer->node, share));
    assert_string_equal(text_at(block_page(peer, id), "pool.place"), "in_chain");
    coin_daemon_mine(peer->daemons[AUX], 5);
    world_until(world, inbox_count(hook, "\"event\":\"payment\"") == 1, MINUTE);

    shoal_stop(peer->node);
    coin_daemon_stop(peer->daemons[AUX]);
    shoal_start(peer->node);
    assert_string_equal(text_at(block_page(peer, id), "pool.place"), "in_chain");
}

// The daemons supply no blocks, so that only the shares can.
WORLD_TEST(blocks_of_both_coins_are_caught_up_after_an_outage_longer_than_the_window)
{
    struct sites sites = begin(world, 2);
    const struct site *away = &sites.at[1];
    shoal_stop(away->node);
    world_advance(world, SECOND);
    shoal_run(sites.at[0].node, "first-node on");
    world_advance(world, SECOND);
    for (int i = 0; i < 4 * WINDOW_BLOCKS; i++) {
        rig_submit(sites.at[0].member, i % 4 == 0 ? SHARE_BLOCK : SHARE_LINK);
        coin_daemon_mine(sites.at[0].daemons[OWN], 1);
        world_advance(world, 30 * SECOND);
    }
    for (int chain = OWN; chain < CHAINS; chain++)
        coin_daemon_break(away->daemons[chain], FAULT_ERROR500, "getblock");
    shoal_start(away->node);
    await_records(&sites, 1, MINUTE);
    assert_int_equal(integer_at(payments_of(away, AUX, members[0]), "total"), 4);
    world_until(world, shoal_logged(away->node, "records of payments may have a gap") == 2, MINUTE);
    assert_string_equal(text_at(payments_of(away, AUX, members[0]), "gaps.0.cause"), "no_blocks");
}

WORLD_TEST(blocks_of_a_detached_share_are_recorded_also_by_a_node_that_was_away)
{
    struct sites sites = begin(world, 3);
    const struct site *finder = &sites.at[0], *away = &sites.at[2];
    shoal_kill(away->node);
    const char *id = find_detached(finder, SHARE_BLOCK);
    assert_true(is_detached(finder, id));
    rig_submit(finder->member, SHARE_LINK);
    shoal_start(away->node);
    await_all_records(&sites, MINUTE);
    assert_false(is_detached(away, id)); // it lacks the share
    for (int chain = OWN; chain < CHAINS; chain++)
        assert_int_equal(integer_at(payments_of(away, chain, members[0]), "total"), 1);
}

WORLD_TEST(block_of_an_unknown_miner_is_recorded_without_a_gap)
{
    struct sites sites = begin(world, 2);
    struct site finder = sites.at[0];
    const struct site *away = &sites.at[1];
    shoal_stop(away->node);
    finder.member = rig_start(finder.node, "zed");
    coin_daemon_mine(finder.daemons[OWN], 7);
    world_advance(world, 6 * SECOND);
    assert_non_null(submit_late(finder.member, SHARE_AUX_BLOCK, sites.at[0].member));
    world_advance(world, MINUTE);
    shoal_start(away->node);
    world_advance(world, MINUTE);
    assert_true(has_payments(away, AUX, "zed"));
    assert_int_equal(count_at(payments_of(away, AUX, "zed"), "gaps"), 0);
}

// No peer and no share could bring its find back after a crash.
WORLD_TEST(solo_block_is_answered_when_its_record_is_on_disk)
{
    struct scene scene = scene_begin(world);
    struct rig *soloist = rig_start_with(scene.node, soloists[0], RIG_ANY, "solo");
    world_advance(world, MINUTE);
    shoal_hold_disk(scene.node, true);
    int64_t begun_ms = world_elapsed(world);
    rig_submit(soloist, SHARE_BLOCK);
    assert_true(world_elapsed(world) - begun_ms >= SECOND); // the longest wait for the disk
    shoal_hold_disk(scene.node, false);
}

WORLD_TEST(blocks_of_another_shoal_pool_pay_but_are_not_those_of_this_pool)
{
    struct sites sites = begin(world, 1);
    const struct site *site = &sites.at[0];
    struct pool_error error;
    struct pool pool = sites.pool;
    assert_true(pool_set(&pool, "name", "other", &error) && pool_finish(&pool, &error));
    struct shoal *other = new_node(site, "other", &pool, world);
    shoal_start(other);
    scene_await_work(other);
    rig_submit(rig_start(other, "zed"), SHARE_BLOCK);
    world_advance(world, MINUTE);
    const char *own_file = shoal_run(site->node, "payouts --csv");
    const char *whole_file = shoal_run(site->node, "payouts --csv --all");
    for (int chain = OWN; chain < CHAINS; chain++) {
        const char *id = coin_daemon_tip(site->daemons[chain]).id;
        assert_true(has_payments(site, chain, "zed"));
        assert_true(strstr(own_file, id) == nullptr && strstr(whole_file, id) != nullptr);
        assert_true(truth_at(block_page(site, id), "is_from_chain"));
    }
    assert_int_equal(count_at(shoal_ask(site->node, "payouts_history"), "blocks"), 0);
    assert_true(json_is_null(value_at(shoal_ask(site->node, "luck"), "round.last_block_at")));
    for (int chain = OWN; chain < CHAINS; chain++)
        coin_daemon_reorganise(site->daemons[chain], 1);
    world_advance(world, 5 * MINUTE);
    for (int chain = OWN; chain < CHAINS; chain++)
        assert_int_equal(integer_at(payments_of(site, chain, "zed"), "total"), 0);
    assert_int_equal(count_at(shoal_ask(site->node, "blocks"), "lost"), 0);
}

// The property test. In each round some troubles begin, things happen, and the troubles end.

enum trouble {
    NODE_KILLED,
    NODE_STOPPED,
    NODE_AWAY_LONG,
    OWN_DAEMON_DOWN,
    AUX_DAEMON_DOWN,
    NODE_CUT_OFF,
    TROUBLES
};

// Each comes for both chains: the number is kind * CHAINS + chain.
enum happening { POOL_BLOCK, SOLO_BLOCK, DETACHED_BLOCK, REORGANISATION, HAPPENING_KINDS };
#define HAPPENINGS (HAPPENING_KINDS * CHAINS)

struct run {
    struct sites sites;
    unsigned troubles[TROUBLES], happenings[HAPPENINGS]; // that took effect
    unsigned reorganisations_in_outage;
    size_t victim; // of the round's first trouble
    enum trouble trouble;
};

static unsigned draw(const struct run *run, unsigned count)
{
    return (unsigned)env_random_below(world_env(run->sites.world), count);
}

// One of those that have taken effect least often.
static unsigned draw_rare(const struct run *run, const unsigned *counts, unsigned count)
{
    unsigned first = draw(run, count), rarest = first;
    for (unsigned i = 1; i < count; i++) {
        if (counts[(first + i) % count] < counts[rarest])
            rarest = (first + i) % count;
    }
    return rarest;
}

// True if the site's daemon has accepted the block.
static bool find_block(const struct site *site, struct rig *rig, int chain)
{
    if (!is_ready(site, rig))
        return false;
    int64_t height = coin_daemon_height(site->daemons[chain]);
    struct rig_share share = rig_find(rig, chain == AUX ? SHARE_AUX_BLOCK : SHARE_BLOCK);
    rig_send(rig, &share);
    return coin_daemon_height(site->daemons[chain]) > height;
}

// True if it has replaced a new block of the pool.
static bool reorganise(struct run *run, const struct site *site, int chain)
{
    if (!find_block(site, site->member, chain))
        return false;
    world_advance(run->sites.world, (int64_t)draw(run, 4) * SECOND);
    const struct site *other = &run->sites.at[draw(run, NODES)];
    int64_t height = coin_daemon_height(other->daemons[chain]);
    unsigned depth = 1 + draw(run, 4);
    coin_daemon_reorganise(other->daemons[chain], depth < height ? depth : (unsigned)height);
    run->reorganisations_in_outage += run->trouble != NODE_CUT_OFF ? 1 : 0;
    return other == site || coin_daemon_height(site->daemons[chain]) == height + 1;
}

static bool happen(struct run *run, enum happening kind, int chain)
{
    const struct site *site = &run->sites.at[draw(run, NODES)];
    const char *id;
    switch (kind) {
    case POOL_BLOCK:
        return find_block(site, site->member, chain);
    case SOLO_BLOCK:
        return find_block(site, site->soloist, chain);
    case DETACHED_BLOCK:
        id = find_detached(site, chain == AUX ? SHARE_AUX_BLOCK : SHARE_BLOCK);
        return id != nullptr && is_detached(site, id);
    case REORGANISATION:
    case HAPPENING_KINDS:
        break;
    }
    return reorganise(run, site, chain);
}

static void begin_trouble(struct run *run, enum trouble trouble, size_t victim)
{
    const struct site *site = &run->sites.at[victim];
    run->troubles[trouble]++;
    if (trouble == NODE_STOPPED)
        shoal_stop(site->node);
    else if (trouble == NODE_KILLED || trouble == NODE_AWAY_LONG)
        shoal_kill(site->node);
    else if (trouble != NODE_CUT_OFF)
        coin_daemon_stop(site->daemons[trouble == AUX_DAEMON_DOWN ? AUX : OWN]);
    for (size_t i = 1; i < NODES && trouble == NODE_CUT_OFF; i++)
        world_cut(run->sites.world, shoal_host(site->node),
                  shoal_host(run->sites.at[(victim + i) % NODES].node));
}

static void end_trouble(struct run *run, enum trouble trouble, size_t victim)
{
    const struct site *site = &run->sites.at[victim];
    const struct site *other = &run->sites.at[(victim + 2) % NODES];
    for (int i = 0; trouble == NODE_AWAY_LONG && i < 3 * WINDOW_BLOCKS; i++) {
        if (is_ready(other, other->member)) {
            struct rig_share link = rig_find(other->member, SHARE_LINK);
            rig_send(other->member, &link);
        }
        coin_daemon_mine(other->daemons[OWN], 1);
        world_advance(run->sites.world, 30 * SECOND);
    }
    if (trouble == NODE_CUT_OFF)
        world_heal(run->sites.world);
    else if (trouble == OWN_DAEMON_DOWN || trouble == AUX_DAEMON_DOWN)
        coin_daemon_start(site->daemons[trouble == AUX_DAEMON_DOWN ? AUX : OWN]);
    else
        shoal_start(site->node);
}

static void play_round(struct run *run)
{
    struct world *world = run->sites.world;
    run->victim = draw(run, NODES);
    run->trouble = draw_rare(run, run->troubles, TROUBLES);
    begin_trouble(run, run->trouble, run->victim);
    // A second one begins in between, at the next site.
    size_t neighbour = (run->victim + 1) % NODES;
    enum trouble second = draw(run, TROUBLES);
    unsigned second_at = draw(run, 8);
    for (unsigned i = 0; i < 4; i++) {
        unsigned what = draw_rare(run, run->happenings, HAPPENINGS);
        run->happenings[what] += happen(run, what / CHAINS, (int)(what % CHAINS)) ? 1 : 0;
        if (i == second_at)
            begin_trouble(run, second, neighbour);
        world_advance(world, (int64_t)draw(run, 45) * SECOND);
    }
    end_trouble(run, run->trouble, run->victim);
    if (second_at < 4)
        end_trouble(run, second, neighbour);
    world_advance(world, (int64_t)draw(run, 30) * SECOND);
}

static bool has_met_all(const struct run *run)
{
    return run->troubles[draw_rare(run, run->troubles, TROUBLES)] > 0 &&
           run->happenings[draw_rare(run, run->happenings, HAPPENINGS)] > 1 &&
           run->reorganisations_in_outage > 0;
}

WORLD_TEST(records_equal_the_chains_after_outages_partitions_and_reorganisations)
{
    struct run run = {.sites = begin(world, NODES)};
    for (unsigned round = 0; round < 6 || (round < 30 && !has_met_all(&run)); round++) {
        play_round(&run);
        if (round % 3 == 2)
            await_all_records(&run.sites, 5 * MINUTE);
    }
    assert_true(has_met_all(&run));
    await_all_records(&run.sites, 5 * MINUTE);
    // The records also last, and hold when the nodes have read their stores again.
    for (size_t i = 0; i < NODES; i++) {
        shoal_kill(run.sites.at[i].node);
        shoal_start(run.sites.at[i].node);
    }
    // A dispute whose end a kill has undone lasts until the next block (ledger_disputes.c).
    for (int chain = OWN; chain < CHAINS; chain++) {
        world_advance(world, 30 * SECOND);
        coin_daemon_mine(run.sites.at[0].daemons[chain], 1);
    }
    world_advance(world, 5 * SECOND);
    await_all_records(&run.sites, SECOND);
    for (size_t i = 0; i < NODES; i++)
        assert_int_equal(count_at(payments_of(&run.sites.at[i], OWN, members[i]), "gaps"), 0);
}
