// Coin daemons that fail, lag or serve another chain. The node must name the problem, serve stale
// work for at most a minute, lose no block, and recover.
#include "tests/world/actors/scene.h"
#include "tests/world/command.h"

#define UNSAFE_MS  (61 * SECOND)
#define RECOVER_MS (45 * SECOND)

static bool is_refused(struct shoal *node)
{
    return !rig_connect(rig_new(node, &(struct rig_options){.name = "late"}));
}

static const char *daemon_state(struct shoal *node, int index)
{
    return text_at(shoal_ask(node, "daemons"),
                   world_text(shoal_world(node), "daemons.%d.state", index));
}

static void assert_recovers(const struct scene *scene)
{
    world_advance(scene->world, RECOVER_MS);
    rig_submit(rig_start(scene->node, "ben"), SHARE_BLOCK);
    assert_int_equal(coin_daemon_height(scene->daemon), HISTORY + 1);
}

static void assert_fault_is_handled(struct world *world, enum fault_kind fault, const char *problem)
{
    struct scene scene = scene_begin(world);
    int64_t stale_since = world_elapsed(world);
    coin_daemon_break(scene.daemon, fault, nullptr);
    world_until(world, shoal_logged(scene.node, "coin daemon not usable") > 0, 31 * SECOND);
    assert_true(rig_is_connected(scene.rig));

    // Templates of another chain look valid until the node has checked the chain's name.
    if (fault == FAULT_OTHER_CHAIN)
        stale_since = world_elapsed(world);
    world_advance(world, stale_since + UNSAFE_MS - world_elapsed(world));
    assert_false(rig_is_connected(scene.rig));
    assert_true(is_refused(scene.node));
    const char *error = text_at(shoal_ask(scene.node, "daemons"), "daemons.0.error");
    assert_contains(error, problem);
    assert_contains(error, coin_daemon_url(scene.daemon));
    struct json_value banner = value_at(shoal_ask(scene.node, "status"), "banner");
    assert_non_null(strcasestr(text_at(banner, "advice"), problem));

    coin_daemon_break(scene.daemon, FAULT_OFF, nullptr);
    assert_recovers(&scene);
}

WORLD_TEST(daemon_hangs)
{
    assert_fault_is_handled(world, FAULT_HANG, "no answer from");
}

WORLD_TEST(daemon_behind_a_firewall_is_not_said_to_hang)
{
    struct scene scene = scene_prepare(world);
    world_cut(world, world_host(world, "daemon"), nullptr);
    shoal_start(scene.node);
    world_advance(world, 10 * SECOND);
    assert_contains(text_at(shoal_ask(scene.node, "daemons"), "daemons.0.error"), "firewall");
    world_heal(world);
    assert_recovers(&scene);
}

WORLD_TEST(daemon_answers_nonsense)
{
    assert_fault_is_handled(world, FAULT_GARBAGE, "is not JSON-RPC");
}

WORLD_TEST(daemon_answers_with_an_error_page)
{
    assert_fault_is_handled(world, FAULT_ERROR500, "is not JSON-RPC (HTTP 500)");
}

WORLD_TEST(daemon_answers_nothing)
{
    assert_fault_is_handled(world, FAULT_EMPTY, "empty answer from");
}

WORLD_TEST(daemon_loads_its_chain)
{
    assert_fault_is_handled(world, FAULT_WARMUP, "is starting");
}

WORLD_TEST(daemon_changes_its_chain)
{
    assert_fault_is_handled(world, FAULT_OTHER_CHAIN,
                            "is on the chain \"main\", but this pool is on devchain");
}

WORLD_TEST(daemon_of_another_coin_is_named)
{
    struct scene scene = scene_prepare(world);
    struct coin_daemon *wrong = coin_daemon_new(world, "wrong", "devchain-scrypt");
    shoal_configure(scene.node, "daemon = %s", coin_daemon_url(wrong));
    shoal_start(scene.node);
    world_advance(world, 10 * SECOND);

    const char *error = text_at(shoal_ask(scene.node, "daemons"), "daemons.0.error");
    assert_contains(error, "is on the chain \"devchain-scrypt\"");
    assert_contains(error, "correct the URL or the pool file");
    assert_true(is_refused(scene.node));
}

WORLD_TEST(daemon_whose_chain_lacks_the_anchor_is_named)
{
    struct scene scene = scene_prepare(world);
    struct pool_error error;
    scene.pool.anchor_header[HEADER_SIZE - 1] ^= 1;
    assert_true(pool_finish(&scene.pool, &error));
    struct shoal *node = scene_add_node(&scene, "lost");
    shoal_start(node);
    world_advance(world, 15 * SECOND);

    assert_int_equal(shoal_logged(node, "the daemon's chain lacks the pool's anchor header"), 1);
    assert_contains(text_at(shoal_ask(node, "status"), "banner.text"),
                    "another chain than the one in the pool file");
    assert_true(is_refused(node));
}

WORLD_TEST(node_starts_before_its_daemon)
{
    struct scene scene = scene_prepare(world);
    coin_daemon_stop(scene.daemon);
    shoal_start(scene.node);
    world_advance(world, 10 * MINUTE);
    assert_int_equal(shoal_logged(scene.node, "connection refused by"), 1);
    assert_int_equal(shoal_logged(scene.node, "start devchain"), 1);
    assert_true(is_refused(scene.node));
    assert_int_equal(shoal_try(scene.node, "status").status, 0);
    assert_int_equal(shoal_try(scene.node, "status --check").status, 1);

    coin_daemon_start(scene.daemon);
    assert_recovers(&scene);
    assert_int_equal(shoal_try(scene.node, "status --check").status, 0);
}

static void assert_active(const struct scene *scene, const struct coin_daemon *daemon)
{
    assert_string_equal(text_at(shoal_ask(scene->node, "status"), "daemons.active"),
                        coin_daemon_url(daemon));
}

WORLD_TEST(two_daemons_replace_each_other_and_both_get_a_block)
{
    struct scene scene = scene_prepare(world);
    struct coin_daemon *first = scene.daemon;
    struct coin_daemon *second = coin_daemon_new(world, "second", "devchain");
    shoal_configure(scene.node, "daemon = %s\ndaemon = %s", coin_daemon_url(first),
                    coin_daemon_url(second));
    scene_start(&scene);
    assert_active(&scene, first);

    coin_daemon_stop(first);
    world_advance(world, 2 * MINUTE);
    assert_active(&scene, second);
    coin_daemon_start(first);
    world_advance(world, RECOVER_MS);
    coin_daemon_stop(second);
    world_advance(world, 2 * MINUTE);
    assert_active(&scene, first);

    coin_daemon_start(second);
    world_advance(world, RECOVER_MS);
    assert_string_equal(daemon_state(scene.node, 1), "ready");
    struct rig_share block = rig_find(scene.rig, SHARE_BLOCK);
    assert_string_equal(rig_send(scene.rig, &block), "accepted");
    assert_string_equal(coin_daemon_tip(first).id, block.block_id);
    assert_string_equal(coin_daemon_tip(second).id, block.block_id);
}

WORLD_TEST(miners_get_the_blocks_that_their_daemon_missed_while_it_was_down)
{
    struct scene scene = scene_begin(world);
    struct coin_daemon *remote = coin_daemon_new(world, "remote", "devchain");
    coin_daemon_connect(scene.daemon, remote);
    coin_daemon_stop(scene.daemon);
    coin_daemon_mine(remote, 3);
    world_advance(world, 5 * SECOND);
    assert_int_equal(coin_daemon_height(scene.daemon), HISTORY);

    coin_daemon_start(scene.daemon);
    world_advance(world, RECOVER_MS);
    rig_submit(scene.rig, SHARE_BLOCK);
    assert_true(coin_daemon_paid(remote, HISTORY + 4, rig_address(scene.rig)) > 0);
}

WORLD_TEST(block_found_without_a_daemon_survives_a_kill_of_the_node)
{
    struct scene scene = scene_begin(world);
    struct rig_share block = rig_find(scene.rig, SHARE_BLOCK);
    coin_daemon_stop(scene.daemon);
    assert_string_equal(rig_send(scene.rig, &block), "accepted");
    shoal_kill(scene.node);

    coin_daemon_start(scene.daemon);
    shoal_start(scene.node);
    world_advance(world, 30 * SECOND);
    assert_string_equal(coin_daemon_tip(scene.daemon).id, block.block_id);
    struct json_value found = value_at(shoal_ask(scene.node, "blocks"), "blocks.0");
    assert_string_equal(text_at(found, "fate"), "accepted");
    assert_string_equal(text_at(found, "place"), "in_chain");
}

WORLD_TEST(miners_get_an_empty_block_while_the_template_is_late)
{
    struct scene scene = scene_begin(world);
    coin_daemon_break(scene.daemon, FAULT_SLOW, "getblocktemplate");
    coin_daemon_mine(scene.daemon, 1);
    world_advance(world, SECOND / 10);
    assert_true(rig_works_on(scene.rig, coin_daemon_tip(scene.daemon).id));
    assert_int_equal(rig_job(scene.rig)->branches_count, 0);

    rig_submit(scene.rig, SHARE_BLOCK);
    struct coin_block block = coin_daemon_tip(scene.daemon);
    assert_int_equal(block.height, HISTORY + 2);
    assert_int_equal(block.transactions, 1);
    assert_int_equal(block.value_sats, chain_subsidy(scene.pool.chain, PACE_USUAL, 2));
}

WORLD_TEST(late_template_does_not_interrupt_the_miners)
{
    struct scene scene = scene_begin(world);
    uint64_t before = rig_interruptions(scene.rig);
    coin_daemon_break(scene.daemon, FAULT_SLOW, "getblocktemplate");
    coin_daemon_mine(scene.daemon, 1);
    world_advance(world, 2 * SECOND);
    assert_int_equal(rig_job(scene.rig)->branches_count, 0);

    coin_daemon_break(scene.daemon, FAULT_OFF, nullptr);
    world_advance(world, SECOND);
    assert_int_equal(rig_interruptions(scene.rig), before + 1);
    rig_submit(scene.rig, SHARE_BLOCK);
    assert_true(coin_daemon_tip(scene.daemon).transactions > 1);
}

WORLD_TEST(reorganisation_orphans_blocks_and_mining_continues_on_the_new_branch)
{
    struct scene scene = scene_begin(world);
    for (int i = 0; i < 3; i++)
        rig_submit(scene.rig, SHARE_BLOCK);
    coin_daemon_reorganise(scene.daemon, 2);
    world_advance(world, 20 * SECOND);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 20 * SECOND);

    struct json_value blocks = value_at(shoal_ask(scene.node, "blocks"), "blocks");
    assert_string_equal(text_at(blocks, "0.id"), coin_daemon_block(scene.daemon, HISTORY + 5).id);
    assert_string_equal(text_at(blocks, "0.place"), "in_chain");
    assert_string_equal(text_at(blocks, "1.place"), "orphaned");
    assert_string_equal(text_at(blocks, "2.place"), "orphaned");
    assert_string_equal(text_at(blocks, "3.place"), "in_chain");
}

static size_t count_on_tip(const struct scene *scene, struct rig *const *rigs, size_t count)
{
    size_t working = 0;
    for (size_t i = 0; i < count; i++)
        working += rig_works_on(rigs[i], coin_daemon_tip(scene->daemon).id);
    return working;
}

enum { FARM = 20 }; // more than one turn serves

// Returns how many miners get a job for a new block while the parser is busy. Afterwards all do.
static size_t count_served_while_parsing(struct world *world)
{
    struct scene scene = scene_begin(world);
    struct rig *rigs[FARM];
    for (size_t i = 0; i < FARM; i++)
        rigs[i] = rig_start(scene.node, world_text(world, "ana.rig%zu", i));
    shoal_hold_tasks(scene.node, true);
    world_advance(world, 31 * SECOND); // the next template arrives
    coin_daemon_mine(scene.daemon, 1);
    world_advance(world, SECOND);
    size_t served = count_on_tip(&scene, rigs, FARM);
    shoal_hold_tasks(scene.node, false);
    world_advance(world, SECOND);
    assert_int_equal(count_on_tip(&scene, rigs, FARM), FARM);
    return served;
}

WORLD_TEST(on_one_core_no_more_empty_jobs_are_sent_while_a_template_is_parsed)
{
    world_use_one_core(world);
    assert_in_range(count_served_while_parsing(world), 1, FARM - 1);
}

WORLD_TEST(on_two_cores_all_miners_leave_the_old_block_while_a_template_is_parsed)
{
    assert_int_equal(count_served_while_parsing(world), FARM);
}
