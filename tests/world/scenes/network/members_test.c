// The founder of a private pool replaces its secret. One member follows, and one is left out.
#include <string.h>
#include "sharechain/pool/built_in.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/mainline_dht.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

#define RENDEZVOUS      "rendezvous = 1\nrendezvous-node = " MAINLINE_DHT_NODE
#define BLOCKS_APART    4
#define LINKS_PER_BLOCK 6

enum member { FOUNDER, FOLLOWER, REMOVED, MEMBERS_COUNT };

static const char *invite(struct shoal *node, const char *options)
{
    const char *out = shoal_run(node, "invite%s%s", options[0] == '\0' ? "" : " ", options);
    return world_text(shoal_world(node), "%.*s", (int)strcspn(out, "\n"), out);
}

static void save_seeds(struct shoal *node, const char *members)
{
    struct world *world = shoal_world(node);
    struct answer answer = client_post(client_with_role(node, "admin"), "settings/seeds",
                                       world_text(world, "{'mode':'save',%s}", members));
    assert_true(truth_at(answer.json, "restarts"));
    world_advance(world, 3 * SECOND);
}

static void paste(struct shoal *node, const char *invitation)
{
    save_seeds(node, world_text(shoal_world(node), "'seeds':'%s','first_node':'0'", invitation));
}

static bool mints(struct shoal *node)
{
    return truth_at(shoal_ask(node, "chain"), "may_mint");
}

static void reconnect(struct cluster *club, enum member i)
{
    world_until(club->scene.world,
                !truth_at(shoal_ask(club->nodes[i], "status"), "stratum.is_paused"), MINUTE);
    rig_disconnect(club->rigs[i]);
    assert_true(rig_connect(club->rigs[i]));
    world_until(club->scene.world, rig_has_job(club->rigs[i]), SECOND);
}

static const char *advice_of(struct shoal *node)
{
    return text_at(shoal_ask(node, "status"), "alerts.0.advice");
}

// The follower has joined in a browser, and the other member with `pool`. None is a first node.
static struct cluster begin_in(struct scene scene, const char *settings)
{
    static const char *const names[MEMBERS_COUNT] = {"ana", "ben", "cho"};
    struct cluster club = {.scene = scene, .count = MEMBERS_COUNT};
    for (enum member i = FOUNDER; i < MEMBERS_COUNT; i++) {
        struct scene own = club.scene;
        own.node = club.nodes[i] = i == FOUNDER ? own.node : scene_add_node(&own, names[i]);
        shoal_configure(own.node, "%s", settings);
        if (i == REMOVED)
            break;
        scene_use_setup(&own);
        shoal_start(own.node);
        scene_await_work(own.node);
    }
    const char *invitation = invite(club.nodes[FOUNDER], "--new-secret --address node");
    paste(club.nodes[FOLLOWER], invitation);
    shoal_configure(club.nodes[REMOVED], "pool = %s\nfirst-node =", invitation);
    shoal_start(club.nodes[REMOVED]);
    cluster_await_mesh(&club, 10 * MINUTE);
    for (enum member i = FOUNDER; i < MEMBERS_COUNT; i++) {
        scene_await_work(club.nodes[i]);
        club.rigs[i] = rig_start(club.nodes[i], names[i]);
    }
    club.scene.rig = club.rigs[FOUNDER];
    scene_wake_pool(&club.scene);
    return club;
}

static struct cluster begin(struct world *world, const char *settings)
{
    return begin_in(scene_prepare(world), settings);
}

static void pass_blocks(struct cluster *club, enum member miner, int count)
{
    for (int i = 0; i < count; i++) {
        rig_submit(club->rigs[miner], SHARE_LINK);
        coin_daemon_mine(club->scene.daemon, 1);
        world_advance(club->scene.world, 30 * SECOND);
    }
}

static void follow_after_four_blocks(struct world *world, enum member strongest)
{
    const char *shares[(BLOCKS_APART + 1) * 2];
    size_t count = 0;
    struct cluster club = begin(world, "upnp = 0");
    pass_blocks(&club, REMOVED, 7);
    const char *invitation = invite(club.nodes[FOUNDER], "--new-secret --address node");
    reconnect(&club, FOUNDER);
    for (int block = 0; block <= BLOCKS_APART; block++) {
        coin_daemon_mine(club.scene.daemon, block > 0);
        for (int i = 0; i < LINKS_PER_BLOCK; i++) {
            world_advance(world, 40 * SECOND);
            rig_submit(club.rigs[strongest], SHARE_LINK);
        }
        assert_false(mints(club.nodes[FOUNDER]));
        shares[count++] = rig_submit(club.rigs[FOLLOWER], SHARE_LINK);
        shares[count++] = rig_submit(club.rigs[FOLLOWER], SHARE_GRAIN);
    }
    assert_int_equal(node_peers(club.nodes[FOUNDER]), 0);
    paste(club.nodes[FOLLOWER], invitation);
    club.count = 2;
    cluster_await_agreement(&club, MINUTE);
    world_advance(world, 40 * SECOND);
    reconnect(&club, FOUNDER); // a node that is far behind pauses for its sync
    rig_submit(club.rigs[FOUNDER], SHARE_LINK);
    for (size_t i = 0; i < count; i++)
        assert_true(node_credits(club.nodes[FOLLOWER], shares[i]));
    pass_blocks(&club, FOUNDER, 6);
    rig_submit(club.rigs[FOUNDER], SHARE_BLOCK);
    for (enum member i = FOUNDER; i < MEMBERS_COUNT; i++)
        assert_true(coin_daemon_paid(club.scene.daemon, coin_daemon_height(club.scene.daemon),
                                     rig_address(club.rigs[i])) > 0);
    assert_int_equal(node_peers(club.nodes[REMOVED]), 0);
}

WORLD_TEST(follower_of_a_stronger_founder_loses_no_credit)
{
    follow_after_four_blocks(world, FOUNDER);
}

WORLD_TEST(follower_loses_no_credit_beside_a_stronger_member_that_is_removed)
{
    follow_after_four_blocks(world, REMOVED);
}

WORLD_TEST(member_that_has_lost_its_secret_does_not_mint_apart)
{
    struct shoal *member = begin(world, "upnp = 0").nodes[REMOVED];
    world_advance(world, 10 * MINUTE);
    shoal_stop(member);
    shoal_configure(member, "pool = %s.pool\nseed = node", shoal_data(member));
    shoal_start(member);
    world_advance(world, MINUTE);
    assert_false(truth_at(shoal_ask(member, "dht"), "is_private"));
    assert_string_equal(text_at(shoal_ask(member, "status"), "choice.jobs"), "solo");
    assert_null(strstr(text_at(shoal_ask(member, "status"), "banner.advice"), "first-node"));
}

WORLD_TEST(founder_mines_solo_until_a_member_has_followed)
{
    struct cluster club = begin(world, "upnp = 0");
    struct shoal *founder = club.nodes[FOUNDER], *follower = club.nodes[FOLLOWER];
    world_until(world, truth_at(shoal_ask(founder, "dht"), "own.is_on_internet"), 30 * MINUTE);
    struct inbox *hook = inbox_new(world, "hook");
    shoal_configure(founder, "notify = http://hook/");
    save_seeds(founder, "'seeds':'cho','private':'1','new_secret':'1'");
    reconnect(&club, FOUNDER);
    assert_false(mints(founder));
    world_advance(world, 20 * MINUTE);
    assert_contains(advice_of(founder), "Each one needs the new invitation");
    assert_true(shoal_upgrade(founder));
    shoal_kill(founder);
    shoal_start(founder);
    reconnect(&club, FOUNDER);
    world_advance(world, 4 * MINUTE);
    assert_int_equal(inbox_count(hook, "new invitation"), 1);
    assert_int_equal(inbox_count(hook, "Solved"), 0);

    // The invitation has the address that peers had confirmed. It overrides the saved secret.
    shoal_stop(follower);
    shoal_configure(follower, "pool = %s", invite(founder, ""));
    shoal_start(follower);
    world_until(world, mints(founder), MINUTE);
}

WORLD_TEST(secret_of_the_configuration_is_replaced_there)
{
    struct cluster club = begin(world, "upnp = 0");
    struct shoal *founder = club.nodes[FOUNDER];
    shoal_stop(founder);
    shoal_configure(founder, "secret = %s", shoal_run(founder, "pool secret"));
    shoal_start(founder);
    reconnect(&club, FOUNDER);
    const char *invitation = invite(founder, "--address node");
    assert_contains(shoal_try(founder, "invite --new-secret --address node").error, "sets secret");
    struct answer answer =
        client_post(client_with_role(club.nodes[REMOVED], "admin"), "settings/seeds",
                    world_text(world, "{'mode':'save','seeds':'%s'}", invitation));
    assert_int_equal(answer.status, 409);
    assert_contains(answer.text, "sets pool");
}

static void restart_with(struct shoal *node, const char *invitation)
{
    shoal_stop(node);
    shoal_configure(node, "pool = %s", invitation);
    shoal_start(node);
}

static void await_peers(struct shoal *node, int64_t count)
{
    world_advance(shoal_world(node), 2 * MINUTE);
    assert_int_equal(node_peers(node), count);
}

WORLD_TEST(replaced_secret_wins_over_each_invitation_that_had_it)
{
    struct cluster club = begin(world, "upnp = 0");
    struct shoal *founder = club.nodes[FOUNDER], *follower = club.nodes[FOLLOWER];
    struct shoal *invited = club.nodes[REMOVED];
    const char *first = invite(founder, "--address node");
    const char *second = invite(invited, "--new-secret --address cho");
    paste(follower, second);
    await_peers(invited, 1);
    await_peers(founder, 0);

    // Neither a restart, nor an old invitation that is new in the file, readmits the founder.
    restart_with(invited, first);
    restart_with(follower, first);
    await_peers(founder, 0);
    restart_with(invited, second);
    const char *third = invite(invited, "--new-secret --address cho");
    restart_with(invited, first);
    await_peers(invited, 0);
    restart_with(follower, third);
    await_peers(invited, 1);

    const char *fourth = invite(founder, "--new-secret --address node");
    restart_with(invited, fourth);
    await_peers(founder, 1);
    await_peers(follower, 0);
    struct answer answer = client_post(client_with_role(invited, "admin"), "settings/seeds",
                                       "{'mode':'save','private':'0'}");
    assert_int_equal(answer.status, 409);
}

// It would otherwise send its miners away until a member has followed.
WORLD_TEST(site_keeps_mining_with_a_new_secret_unless_its_chain_is_outdated)
{
    struct cluster club = begin(world, "upnp = 0");
    struct shoal *founder = club.nodes[FOUNDER];
    world_advance(world, 10 * MINUTE);
    shoal_stop(founder);
    shoal_configure(founder, "site = 1\nsecret = %s", shoal_run(founder, "pool secret"));
    shoal_start(founder);
    world_advance(world, 5 * MINUTE);
    assert_true(mints(founder));
    shoal_stop(founder);
    world_advance(world, 20 * MINUTE);
    shoal_start(founder);
    world_advance(world, MINUTE);
    assert_false(mints(founder));
}

WORLD_TEST(secret_stays_if_no_member_could_follow)
{
    struct scene scene = scene_begin(world), public = {.world = world};
    assert_int_equal(shoal_try(scene.node, "invite --new-secret").status, 1); // no address
    assert_false(truth_at(shoal_ask(scene.node, "invitation"), "has_secret"));

    assert_true(pool_built_in_find("litecoin-regtest", &public.pool));
    public.daemon = coin_daemon_new_built_in(world, "litecoind", &public.pool);
    struct shoal *node = scene_add_node(&public, "public");
    shoal_configure(node, "first-node =\nrendezvous = 0\nseed = node");
    shoal_start(node);
    struct answer answer = client_post(client_with_role(node, "admin"), "settings/seeds",
                                       "{'mode':'save','new_secret':'1'}");
    assert_string_equal(text_at(answer.json, "parameter"), "new_secret");
}

static void tell_the_member_left_out(struct world *world, const char *settings)
{
    struct cluster club = begin(world, settings);
    struct shoal *left = club.nodes[REMOVED];
    struct inbox *hook = inbox_new(world, "hook");
    shoal_configure(left, "notify = http://hook/");
    shoal_reload(left);
    const char *invitation = invite(club.nodes[FOUNDER], "--new-secret --address node");
    paste(club.nodes[FOLLOWER], invitation);
    pass_blocks(&club, REMOVED, 5);
    world_advance(world, 2 * MINUTE);
    assert_contains(advice_of(left), "secret may have changed");
    assert_false(mints(left));
    assert_null(strstr(text_at(shoal_ask(left, "status"), "alerts.0.text"), "forward"));
    assert_int_equal(inbox_count(hook, "secret may have changed"), 1);
    shoal_stop(left);
    shoal_configure(left, "pool = %s", invitation);
    shoal_start(left);
    world_until(world, node_peers(left) > 0 && count_at(shoal_ask(left, "status"), "alerts") == 0,
                MINUTE);
}

WORLD_TEST(member_with_a_seed_learns_of_the_secret_and_mines_solo)
{
    tell_the_member_left_out(world, "upnp = 0");
}

WORLD_TEST(member_with_rendezvous_learns_the_same)
{
    mainline_dht_new(world);
    tell_the_member_left_out(world, RENDEZVOUS);
}

WORLD_TEST(invitation_without_a_seed_is_accepted_although_the_old_seed_is_silent)
{
    mainline_dht_new(world);
    struct cluster club = begin(world, RENDEZVOUS);
    struct shoal *other = scene_add_node(&club.scene, "other");
    shoal_configure(other, RENDEZVOUS);
    shoal_start(other);
    scene_await_work(other);
    paste(club.nodes[FOLLOWER], invite(other, "--new-secret"));
    world_until(world, node_peers(other) == 1, 20 * MINUTE);
}

// In millionths of the last block.
static int64_t part_paid(const struct coin_daemon *daemon, const char *address)
{
    int64_t height = coin_daemon_height(daemon);
    return coin_daemon_paid(daemon, height, address) /
           (coin_daemon_block(daemon, height).value_sats / 1000000);
}

WORLD_TEST(follower_keeps_its_credit_of_the_auxiliary_coin)
{
    struct cluster club = begin_in(scene_prepare_merged(world), "upnp = 0");
    pass_blocks(&club, REMOVED, 1);
    const char *invitation = invite(club.nodes[FOUNDER], "--new-secret --address node");
    reconnect(&club, FOUNDER);
    rig_submit(club.rigs[FOLLOWER], SHARE_LINK);
    pass_blocks(&club, FOUNDER, BLOCKS_APART);
    paste(club.nodes[FOLLOWER], invitation);
    club.count = 2;
    cluster_await_agreement(&club, MINUTE);
    world_advance(world, 40 * SECOND);
    pass_blocks(&club, FOUNDER, 7);
    rig_submit(club.rigs[FOUNDER], SHARE_BLOCK);
    for (enum member i = FOUNDER; i < MEMBERS_COUNT; i++) {
        int64_t part = part_paid(club.scene.daemon, rig_address(club.rigs[i]));
        assert_true(part > 0);
        assert_in_range(part_paid(club.scene.aux_daemon, rig_aux_address(club.rigs[i])), part - 500,
                        part + 500);
    }
}

WORLD_TEST(founder_that_has_removed_all_members_can_be_a_first_node_again)
{
    struct cluster club = begin(world, "upnp = 0");
    struct shoal *founder = club.nodes[FOUNDER];
    struct inbox *hook = inbox_new(world, "hook");
    shoal_configure(founder, "notify = http://hook/");
    save_seeds(founder, "'new_secret':'1'");
    world_until(world, inbox_count(hook, "new invitation") == 1, 5 * MINUTE);
    assert_contains(advice_of(founder), "shoal first-node on");
    shoal_run(founder, "first-node on");
    reconnect(&club, FOUNDER);
    world_advance(world, 20 * MINUTE);
    assert_true(mints(founder));
    assert_int_equal(count_at(shoal_ask(founder, "status"), "alerts"), 0);
    assert_true(inbox_count(hook, "Solved") > 0);
    assert_int_equal(inbox_count(hook, "reached the pool"), 0);
    paste(club.nodes[FOLLOWER], invite(founder, "--address node"));
    world_until(world, node_peers(founder) == 1, MINUTE);
}

WORLD_TEST(old_invitation_is_not_accepted_without_a_caution)
{
    mainline_dht_new(world);
    struct cluster club = begin(world, RENDEZVOUS);
    struct client *admin = client_with_role(club.nodes[FOLLOWER], "admin");
    const char *body = world_text(world, "{'mode':'test','seeds':'%s'}",
                                  invite(club.nodes[FOUNDER], "--address node"));
    assert_null(strstr(client_post(admin, "settings/seeds", body).text, "newest"));
    invite(club.nodes[FOUNDER], "--new-secret");
    assert_contains(client_post(admin, "settings/seeds", body).text, "newest");
}

WORLD_TEST(secret_that_is_deleted_from_the_file_is_replaced_in_one_restart)
{
    struct cluster club = begin(world, "upnp = 0");
    struct shoal *founder = club.nodes[FOUNDER];
    shoal_stop(founder);
    shoal_configure(founder, "secret = %s", shoal_run(founder, "pool secret"));
    shoal_start(founder);
    const char *old = invite(founder, "--address node");
    paste(club.nodes[FOLLOWER], old);
    world_until(world, node_peers(founder) == 1, MINUTE);
    assert_contains(shoal_try(founder, "invite --new-secret --address node").error,
                    "without a restart");
    shoal_configure(founder, "secret =");
    invite(founder, "--new-secret --address node");
    reconnect(&club, FOUNDER);
    await_peers(founder, 0);
    restart_with(founder, old);
    await_peers(founder, 0);
}
