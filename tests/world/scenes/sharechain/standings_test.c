// Standings, teams and milestones of miners behind two nodes.
#include "tests/world/scenes/network/cluster.h"

static struct json_value ask_standings(struct shoal *node, const char *kind, const char *period)
{
    return value_at(shoal_ask(node, "{\"command\":\"standings\",\"kind\":\"%s\",\"period\":\"%s\"}",
                              kind, period),
                    "standings");
}

// All lists of the node, as one text.
static const char *lists_of(struct shoal *node)
{
    static const char *const kinds[] = {"hashrate", "best_share", "streak", "blocks"};
    static const char *const periods[] = {"day", "week", "all"};
    struct world *world = shoal_world(node);
    const char *text = json_as_text(world, value_at(shoal_ask(node, "milestones"), "milestones"));
    for (size_t p = 0; p < 3; p++) {
        struct json_value teams =
            shoal_ask(node, "{\"command\":\"teams\",\"period\":\"%s\"}", periods[p]);
        struct json_value reef = shoal_ask(
            node, "{\"command\":\"team\",\"name\":\"reef\",\"period\":\"%s\"}", periods[p]);
        text = world_text(world, "%s\n%s\n%s", text, json_as_text(world, value_at(teams, "teams")),
                          json_as_text(world, value_at(reef, "members")));
        for (size_t k = 0; k < 4; k++)
            text = world_text(world, "%s\n%s", text,
                              json_as_text(world, ask_standings(node, kinds[k], periods[p])));
    }
    return text;
}

// Miner i finds 5 - i shares: the last of the first miner is a block, all others are links.
static void mine(struct cluster *cluster, struct rig *rigs[4])
{
    static const char *const names[] = {"ana.a@Reef", "ben.b@atoll", "cho.c@<b>", "dan.d"};
    for (size_t i = 0; i < 4; i++) {
        rigs[i] = rig_start(cluster->nodes[i % 2], names[i]);
        for (size_t n = 0; n < 5 - i; n++) {
            rig_submit(rigs[i], i == 0 && n == 4 ? SHARE_BLOCK : SHARE_LINK);
            world_advance(cluster->scene.world, 30 * SECOND);
        }
    }
    cluster_await_agreement(cluster, 0);
}

WORLD_TEST(standings_rank_the_miners_of_all_nodes_with_their_teams)
{
    static const char *const teams[] = {"reef", "atoll", nullptr, nullptr};
    struct rig *rigs[4];
    struct cluster cluster = cluster_begin(world, 2);
    scene_wake_pool(&cluster.scene);
    mine(&cluster, rigs);
    struct json_value list = ask_standings(cluster.nodes[1], "hashrate", "all");
    assert_int_equal(json_size(list), 4);
    struct json_value row = json_first(list);
    for (size_t i = 0; i < 4; i++, row = json_next(row)) {
        assert_string_equal(text_at(row, "address"), rig_address(rigs[i]));
        assert_int_equal(integer_at(row, "shares"), 5 - i);
        assert_int_equal(integer_at(row, "blocks"), i == 0 ? 1 : 0);
        assert_float_equal(number_at(row, "part"), (double)(5 - i) / 14, 0.01);
        assert_true(teams[i] == nullptr ? json_is_null(value_at(row, "team"))
                                        : json_text_equals(value_at(row, "team"), teams[i]));
    }
    struct json_value ranked = shoal_ask(cluster.nodes[1], "teams");
    assert_int_equal(count_at(ranked, "teams"), 2);
    assert_string_equal(text_at(ranked, "teams.0.name"), "reef");
    assert_string_equal(text_at(ranked, "teams.1.name"), "atoll");
    assert_string_equal(text_at(ask_standings(cluster.nodes[1], "best_share", "day"), "0.address"),
                        rig_address(rigs[0]));
    assert_int_equal(shoal_logged(cluster.nodes[0], "invalid team name"), 1);
    assert_contains(shoal_log(cluster.nodes[0]), "a-z");
}

WORLD_TEST(all_nodes_show_the_same_lists_also_after_a_kill)
{
    struct rig *rigs[4];
    struct cluster cluster = cluster_begin(world, 2);
    mine(&cluster, rigs);
    const char *lists = lists_of(cluster.nodes[0]);
    assert_contains(lists, "\"kind\":\"first_grain\"");
    assert_contains(lists, "\"kind\":\"block\"");
    assert_string_equal(lists_of(cluster.nodes[1]), lists);
    shoal_kill(cluster.nodes[1]);
    cluster_revive(&cluster, 1);
    assert_string_equal(lists_of(cluster.nodes[1]), lists);
}
