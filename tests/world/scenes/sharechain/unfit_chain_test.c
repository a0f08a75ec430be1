// A node whose share-chain can take no further shares. Both causes take days to arise, so this file
// replaces the two answers that report them.
#include "sharechain/sharechain.h"
#include "tests/world/actors/scene.h"

static bool is_memory_full, lacks_window;

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
typeof(store_pending_bytes) __real_store_pending_bytes, __wrap_store_pending_bytes;
typeof(sharechain_mint) __real_sharechain_mint, __wrap_sharechain_mint;

uint64_t __wrap_store_pending_bytes(const struct store *store)
{
    return __real_store_pending_bytes(store) + (is_memory_full ? 256u << 20 : 0);
}

enum mint_result __wrap_sharechain_mint(struct sharechain *chain, const struct mint_spec *spec,
                                        struct mint **result)
{
    *result = nullptr;
    return lacks_window && !spec->is_alone ? MINT_WINDOW_INCOMPLETE
                                           : __real_sharechain_mint(chain, spec, result);
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

static void end_fault(void *fault)
{
    *(bool *)fault = false;
}

static struct json_value status_after_a_block(const struct scene *scene)
{
    coin_daemon_mine(scene->daemon, 1);
    world_advance(scene->world, 2 * MINUTE);
    return shoal_ask(scene->node, "status");
}

static void suffer(struct world *world, bool *fault, const char *reason, const char *alert)
{
    struct scene scene = scene_begin(world);
    scene_share_payouts(&scene);
    struct rig *rig = rig_start(scene.node, "ben");
    world_at_end(world, end_fault, fault);
    *fault = true;
    shoal_fill_disk(scene.node, is_memory_full);
    struct json_value status = status_after_a_block(&scene);
    assert_string_equal(text_at(status, "choice.code"), reason);
    assert_string_equal(text_at(status, "alerts.0.code"), alert);
    rig_submit(rig, SHARE_BLOCK);
    const struct coin_block block = coin_daemon_tip(scene.daemon);
    assert_int_equal(coin_daemon_paid(scene.daemon, block.height, rig_address(rig)),
                     block.value_sats);

    *fault = false;
    shoal_fill_disk(scene.node, false);
    world_advance(world, (fault == &lacks_window ? 6 : 40) * SECOND);
    assert_string_equal(text_at(shoal_ask(scene.node, "status"), "choice.jobs"), "pool");

    shoal_configure(scene.node, "site = 1");
    shoal_reload(scene.node);
    world_advance(world, SECOND);
    *fault = true;
    assert_string_equal(text_at(status_after_a_block(&scene), "choice.jobs"), "none");
}

WORLD_TEST(node_whose_disk_can_take_no_more_mines_solo_except_at_a_site)
{
    suffer(world, &is_memory_full, "disk", "disk");
}

WORLD_TEST(node_with_an_incomplete_window_mines_solo_except_at_a_site)
{
    suffer(world, &lacks_window, "no_window", "solo");
}
