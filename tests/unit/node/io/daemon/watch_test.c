// Watching found blocks after they were submitted.
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>
#include "tests/unit/node/io/daemon/harness.h"

static bool has_moved(struct world *world)
{
    return world->moved_count > 0;
}

static bool has_moved_twice(struct world *world)
{
    return world->moved_count > 1;
}

static bool has_moved_three_times(struct world *world)
{
    return world->moved_count > 2;
}

static void accepted_block_is_watched_until_it_is_mature(void **state)
{
    (void)state;
    struct world world;
    world_init(&world, 1);
    fake_daemon_settings(world.daemons[0])->submit_extends = true;
    world_start(&world);
    world_run_until(&world, has_work);
    struct hash256 id = world_submit(&world);
    world_run_until(&world, has_moved);
    assert_int_equal(world.moved[0].state, BLOCK_IN_CHAIN);
    assert_int_equal(world.moved[0].confirmations, 1);
    assert_true(hash_equal(&world.moved[0].hash, &id));
    fake_daemon_mine(world.daemons[0], 98, 1);
    world_run_for(&world, 100);
    assert_int_equal(world.moved_count, 1);
    fake_daemon_mine(world.daemons[0], 1, 1);
    world_run_until(&world, has_moved_twice);
    assert_int_equal(world.moved[1].state, BLOCK_MATURE);
    assert_int_equal(world.moved[1].confirmations, 100);
    world_run_for(&world, 60);
    size_t calls = fake_daemon_calls(world.daemons[0], "getblockhash");
    fake_daemon_mine(world.daemons[0], 1, 1);
    world_run_for(&world, 60);
    assert_int_equal(fake_daemon_calls(world.daemons[0], "getblockhash"), calls); // no more
    world_clear(&world);
}

static void coins_of_an_auxiliary_chain_mature_later(void **state)
{
    (void)state;
    struct world world;
    world_init(&world, 1);
    world.config.maturity = 240;
    fake_daemon_settings(world.daemons[0])->submit_extends = true;
    world_start(&world);
    world_run_until(&world, has_work);
    world_submit(&world);
    world_run_until(&world, has_moved);
    fake_daemon_mine(world.daemons[0], 238, 1);
    world_run_for(&world, 100);
    assert_int_equal(world.moved_count, 1);
    fake_daemon_mine(world.daemons[0], 1, 1);
    world_run_until(&world, has_moved_twice);
    assert_int_equal(world.moved[1].state, BLOCK_MATURE);
    assert_int_equal(world.moved[1].confirmations, 240);
    world_clear(&world);
}

static void orphaned_block_is_told_and_told_when_it_returns(void **state)
{
    (void)state;
    struct world world;
    world_init(&world, 1);
    world_start(&world);
    world_run_until(&world, has_work);
    struct hash256 id = fake_daemon_id(world.daemons[0], 10);
    backend_watch_block(world.backend, &id); // as after a restart
    world_run_until(&world, has_moved);
    assert_int_equal(world.moved[0].state, BLOCK_IN_CHAIN);
    fake_daemon_reorganise(world.daemons[0], 1, 2, 2);
    world_run_until(&world, has_moved_twice);
    assert_int_equal(world.moved[1].state, BLOCK_ORPHANED);
    assert_int_equal(world.moved[1].confirmations, -1);
    fake_daemon_reorganise(world.daemons[0], 2, 4, 1); // the old branch becomes the best chain
    world_run_until(&world, has_moved_three_times);
    assert_int_equal(world.moved[2].state, BLOCK_IN_CHAIN);
    assert_int_equal(world.moved[2].confirmations, 4);
    assert_true(hash_equal(&world.moved[2].hash, &id));
    world_clear(&world);
}

static bool is_missing(struct world *world)
{
    return world->missing_count > 0;
}

// A daemon that crashes right after accepting a block restarts with an older chain from disk.
static void block_that_a_killed_daemon_has_lost_is_told(void **state)
{
    (void)state;
    struct world world;
    world_init(&world, 1);
    fake_daemon_settings(world.daemons[0])->submit_extends = true;
    world_start(&world);
    world_run_until(&world, has_work);
    uint8_t block[100];
    struct hash256 id = world_make_block(&world, block);
    backend_submit_block(world.backend, &id, block, sizeof(block));
    world_run_until(&world, has_moved);
    assert_int_equal(world.moved[0].state, BLOCK_IN_CHAIN);
    assert_int_equal(world.missing_count, 0);

    world_kill(&world, 0);
    world_revive(&world, 0, 10, 1);
    fake_daemon_settings(world.daemons[0])->submit_extends = true;
    world_run_until(&world, is_missing);
    assert_true(hash_equal(&world.missing, &id));
    assert_int_equal(world.moved[1].state, BLOCK_ORPHANED);
    backend_submit_block(world.backend, &id, block, sizeof(block));
    world_run_until(&world, has_moved_three_times);
    assert_int_equal(world.moved[2].state, BLOCK_IN_CHAIN);
    assert_int_equal(world.missing_count, 1);
    world_clear(&world);
}

// The daemon is down for longer than a block is retried. Ideally no other block exists yet when it
// returns.
static void block_that_was_given_up_is_told_when_the_daemon_is_back(void **state)
{
    (void)state;
    struct world world;
    world_init(&world, 1);
    world.config.submit_for_ms = 200;
    world_start(&world);
    world_run_until(&world, has_work);
    struct hash256 id = world_submit_unheard(&world);
    world_run_until(&world, has_report);
    assert_int_equal(world.reports[0].fate, BLOCK_UNREACHABLE);
    assert_int_equal(world.missing_count, 0);
    world_revive(&world, 0, 10, 1);
    world_run_until(&world, is_missing);
    assert_true(hash_equal(&world.missing, &id));
    world_clear(&world);
}

// The daemon lacks the parent for longer than a block is retried, and has refused nothing.
static void block_whose_parent_the_daemon_lacks_is_told_when_it_has_caught_up(void **state)
{
    (void)state;
    struct world world;
    world_init(&world, 1);
    world.config.submit_for_ms = 200;
    fake_daemon_settings(world.daemons[0])->submit_result = "prev-blk-not-found";
    world_start(&world);
    world_run_until(&world, has_work);
    struct hash256 id = world_submit(&world);
    world_run_until(&world, has_report);
    assert_false(world.reports[0].is_final_for_all);
    world_run_for(&world, 50);
    world.missing_count = 0;
    fake_daemon_mine(world.daemons[0], 1, 1);
    world_run_until(&world, is_missing);
    assert_true(hash_equal(&world.missing, &id));
    world_clear(&world);
}

static bool was_asked_for_header(struct world *world)
{
    return fake_daemon_calls(world->daemons[0], "getblockheader") == 1;
}

static void block_that_no_daemon_knows_counts_as_orphaned(void **state)
{
    (void)state;
    struct world world;
    world_init(&world, 1);
    world_start(&world);
    world_run_until(&world, has_work);
    const struct hash256 id = {.bytes = {7}};
    backend_watch_block(world.backend, &id);
    world_run_until(&world, was_asked_for_header);
    world_run_for(&world, 60);
    assert_int_equal(world.moved_count, 0); // once is not enough
    fake_daemon_mine(world.daemons[0], 1, 1);
    world_run_for(&world, 100);
    fake_daemon_mine(world.daemons[0], 1, 1);
    world_run_until(&world, has_moved);
    assert_int_equal(fake_daemon_calls(world.daemons[0], "getblockheader"), 3);
    assert_int_equal(world.moved[0].state, BLOCK_ORPHANED);
    assert_int_equal(world.missing_count, 3); // reported at each new tip
    world_clear(&world);
}

static bool has_moved_50(struct world *world)
{
    return world->moved_count == 50;
}

static void many_watched_blocks_are_asked_for_together(void **state)
{
    (void)state;
    for (int kind = BATCH_TAKEN; kind <= BATCH_REFUSED; kind++) {
        struct world world;
        world_init(&world, 1);
        fake_daemon_mine(world.daemons[0], 40, 1);
        fake_daemon_settings(world.daemons[0])->batch = (enum fake_batch)kind;
        world_start(&world);
        for (int64_t height = 1; height <= 50; height++) {
            struct hash256 id = fake_daemon_id(world.daemons[0], height);
            backend_watch_block(world.backend, &id);
        }
        world_run_until(&world, has_work);
        world_run_until(&world, has_moved_50);
        for (size_t i = 0; i < 50; i++)
            assert_int_equal(world.moved[i].state, BLOCK_IN_CHAIN);
        world_clear(&world);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(accepted_block_is_watched_until_it_is_mature),
        cmocka_unit_test(coins_of_an_auxiliary_chain_mature_later),
        cmocka_unit_test(orphaned_block_is_told_and_told_when_it_returns),
        cmocka_unit_test(block_that_a_killed_daemon_has_lost_is_told),
        cmocka_unit_test(block_that_was_given_up_is_told_when_the_daemon_is_back),
        cmocka_unit_test(block_whose_parent_the_daemon_lacks_is_told_when_it_has_caught_up),
        cmocka_unit_test(block_that_no_daemon_knows_counts_as_orphaned),
        cmocka_unit_test(many_watched_blocks_are_asked_for_together),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
