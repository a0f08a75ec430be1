// After a repair of the store, the owner is told, and the tax files are whole or state a gap.
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "sharechain/store/store.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"
#include "tests/world/scenes/notifications/lasting.h"

#define PAYMENT_KEY "payment"
#define PAYMENT     "\"event\":\"payment\""
#define WORKER      "cellar"
#define ALERT       "\"store_repaired\""
#define FORGOTTEN   "has not logged in again"
#define UNPAIRED    "without their miner"

struct owner {
    struct scene scene;
    struct inbox *hook;
    const char *txids[2]; // of a block of each coin
};

static struct owner begin(struct world *world)
{
    struct owner owner = {scene_prepare_merged(world), .hook = inbox_new(world, "hook")};
    struct scene *scene = &owner.scene;
    shoal_configure(scene->node, "notify = http://hook/");
    scene_start(scene);
    rig_submit(rig_start(scene->node, "ana." WORKER), SHARE_BLOCK);
    owner.txids[0] = coin_daemon_tip(scene->daemon).txid;
    owner.txids[1] = coin_daemon_tip(scene->aux_daemon).txid;
    world_advance(world, 2 * MINUTE);
    return owner;
}

// Each record with this text then has a wrong checksum. The changed byte is so far behind its
// start.
static void damage_at(const struct shoal *node, const char *text, size_t offset)
{
    static char bytes[1 << 21];
    size_t count = 0, length = strlen(text);
    FILE *file = fopen(world_text(shoal_world(node), "%s/chain/store.mdb", shoal_data(node)), "r+");
    assert_non_null(file);
    size_t size = fread(bytes, 1, sizeof(bytes), file);
    for (char *at = bytes; (at = memmem(at, size - (size_t)(at - bytes), text, length)); count++)
        (at++)[offset]++;
    rewind(file);
    assert_true(count > 0 && fwrite(bytes, 1, size, file) == size && fclose(file) == 0);
}

static void damage(const struct shoal *node, const char *text)
{
    damage_at(node, text, strlen(text) - 1);
}

static void start(struct shoal *node)
{
    shoal_start(node);
    world_advance(shoal_world(node), 2 * MINUTE);
}

static void restart_damaged(struct shoal *node, const char *text)
{
    shoal_stop(node);
    damage(node, text);
    start(node);
}

static bool has_alert(struct shoal *node)
{
    return strstr(shoal_run(node, "status --json"), ALERT) != nullptr;
}

static struct json_value gaps_of(const struct scene *scene)
{
    return value_at(shoal_ask(scene->node, "{\"command\":\"payments\",\"address\":\"%s\"}",
                              rig_address(scene->rig)),
                    "gaps");
}

static bool has_gap(const struct scene *scene, const char *cause)
{
    return strstr(json_as_text(scene->world, gaps_of(scene)), cause) != nullptr;
}

static void assert_paid(const struct owner *owner)
{
    const char *file = shoal_run(owner->scene.node, "payouts --csv");
    assert_contains(file, owner->txids[0]);
    assert_contains(file, owner->txids[1]);
}

WORLD_TEST(repair_is_told_once_and_is_a_problem_for_a_week)
{
    struct owner owner = begin(world);
    struct shoal *node = owner.scene.node;
    assert_false(has_alert(node));
    restart_damaged(node, PAYMENT_KEY);
    assert_paid(&owner);
    assert_int_equal(json_size(gaps_of(&owner.scene)), 0);
    const struct lasting lasting = {node, owner.hook, .span_ms = 3 * MINUTE};
    lasting_keep("store_repaired", &lasting);
    shoal_stop(node);
    world_advance(world, 6 * DAY);
    start(node);
    assert_true(has_alert(node));
    assert_int_equal(inbox_count(owner.hook, ALERT), 1);
    shoal_stop(node);
    world_advance(world, DAY);
    shoal_start(node);
    lasting_end("store_repaired", &lasting);
    assert_false(has_alert(node));
}

WORLD_TEST(blocks_that_no_daemon_has_are_a_gap_in_each_file)
{
    struct owner owner = begin(world);
    const struct scene *scene = &owner.scene;
    coin_daemon_prune(scene->daemon, coin_daemon_height(scene->daemon) + 1);
    restart_damaged(scene->node, PAYMENT_KEY);
    assert_paid(&owner); // from the records of their blocks
    assert_true(has_gap(scene, "\"damaged\""));
    const char *text = text_at(json_first(gaps_of(scene)), "text");
    const char *const files[] = {"--no-guests", "--all", rig_address(scene->rig)};
    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++)
        assert_contains(shoal_try(scene->node, "payouts --csv --format koinly %s", files[i]).error,
                        text);
    coin_daemon_prune(scene->daemon, 0);
    world_until(world, json_size(gaps_of(scene)) == 0, 10 * MINUTE);
}

WORLD_TEST(repair_by_a_backup_reaches_the_node_and_a_restored_one)
{
    struct owner owner = begin(world);
    struct shoal *node = owner.scene.node;
    shoal_stop(node);
    damage(node, PAYMENT_KEY);
    shoal_run(node, "backup %s/saved --config %s.conf", world_folder(world), shoal_data(node));
    for (int i = 0; i < 2; i++) {
        start(node);
        assert_true(has_alert(node));
        assert_paid(&owner);
        shoal_stop(node);
        shoal_run(node, "restore %s/saved --replace", world_folder(world));
    }
}

// The detectors' other record survives, but does not say which payments are in doubt.
WORLD_TEST(loss_of_the_marks_before_the_summary_of_a_restore_repeats_no_payment)
{
    struct owner owner = begin(world);
    struct shoal *node = owner.scene.node;
    shoal_run(node, "backup %s/saved", world_folder(world));
    coin_daemon_mine(owner.scene.daemon, 7);
    world_until(world, inbox_count(owner.hook, PAYMENT) == 1, HOUR);
    shoal_stop(node);
    coin_daemon_stop(owner.scene.daemon);
    shoal_lose_data(node);
    shoal_run(node, "restore %s/saved", world_folder(world));
    start(node);
    restart_damaged(node, "notify-paid");
    coin_daemon_start(owner.scene.daemon);
    world_advance(world, 15 * MINUTE);
    assert_int_equal(inbox_count(owner.hook, PAYMENT), 1);
    assert_int_equal(inbox_count(owner.hook, "\"event\":\"restored_payments\""), 1);
}

WORLD_TEST(crash_after_a_repair_does_not_hide_it)
{
    struct owner owner = begin(world);
    struct shoal *node = owner.scene.node;
    shoal_stop(node);
    damage(node, PAYMENT_KEY);
    shoal_fill_disk(node, true);
    start(node);
    shoal_kill(node);
    shoal_fill_disk(node, false);
    start(node);
    assert_int_equal(shoal_logged(node, "damaged file repaired"), 1);
    assert_true(has_alert(node));
    assert_paid(&owner);
}

WORLD_TEST(loss_among_the_miners_is_no_gap_but_may_hide_an_address)
{
    struct owner owner = begin(world);
    const struct scene *scene = &owner.scene;
    struct shoal *peer = scene_add_node(scene, "peer");
    shoal_seed(peer, scene->node);
    shoal_start(peer);
    scene_await_work(peer);
    rig_submit(rig_start(peer, "ben"), SHARE_BLOCK);
    world_advance(world, MINUTE);
    assert_null(strstr(shoal_run(scene->node, "payouts --csv"), FORGOTTEN));
    coin_daemon_prune(scene->daemon, coin_daemon_height(scene->daemon) + 1);
    // Only the miners have a worker's software. Its name is also in the state of the notifications.
    restart_damaged(scene->node, "shoal miner");
    assert_true(has_alert(scene->node));
    assert_false(has_gap(scene, "\"damaged\""));
    assert_contains(shoal_run(scene->node, "payouts --csv"), FORGOTTEN);
}

// Returns the file in which the next start keeps the present store.
static const char *change_pool(struct owner *owner, const char *name)
{
    struct scene *scene = &owner->scene;
    struct pool_error error;
    const char *id = text_at(shoal_ask(scene->node, "status"), "pool.id");
    const char *path = world_text(scene->world, "%s/%s.conf", world_folder(scene->world), name);
    coin_daemon_mine(scene->daemon, 1);
    coin_daemon_mine(scene->aux_daemon, 1);
    world_advance(scene->world, MINUTE);
    shoal_stop(scene->node);
    world_advance(scene->world, DAY);
    coin_daemon_mine(scene->daemon, 20);
    coin_daemon_mine(scene->aux_daemon, 20);
    struct pool pool = coin_daemon_pool(scene->daemon);
    pool.aux_chain = scene->pool.aux_chain;
    assert_true(pool_set(&pool, "name", name, &error) && pool_finish(&pool, &error));
    struct buffer text = buffer_init(SIZE_MAX);
    pool_write_text(&pool, &text);
    FILE *file = fopen(path, "w");
    assert_true(fwrite(text.data, text.size, 1, file) == 1 && fclose(file) == 0);
    buffer_clear(&text);
    shoal_configure(scene->node, "pool = %s\nleave-pool = %s", path, id);
    return world_text(scene->world, "%s/chain/%.16s.mdb", shoal_data(scene->node), id);
}

static void stop_for_first_pool(struct shoal *node)
{
    const char *id = text_at(shoal_ask(node, "status"), "pool.id");
    shoal_stop(node);
    shoal_configure(node, "pool = %s.pool\nleave-pool = %s", shoal_data(node), id);
}

WORLD_TEST(payments_of_an_earlier_pool_return_from_its_store_or_from_the_chain)
{
    struct owner owner = begin(world);
    struct shoal *node = owner.scene.node;
    const char *kept = change_pool(&owner, "second");
    start(node);
    struct coin_daemon *daemon = owner.scene.daemon;
    for (int i = 0; i < 3; i++) {
        bool has_store = i == 0;
        shoal_stop(node);
        damage(node, "paid"); // the records of their blocks
        damage(node, PAYMENT_KEY);
        coin_daemon_prune(daemon, has_store ? coin_daemon_height(daemon) : 0);
        assert_true(i != 1 || unlink(kept) == 0);
        start(node);
        assert_paid(&owner);
        assert_int_equal(has_gap(&owner.scene, "\"damaged\""), has_store);
        assert_false(has_gap(&owner.scene, "\"not_taken\""));
    }
}

WORLD_TEST(earlier_pool_is_read_again_although_its_record_was_lost_with_its_payments)
{
    struct owner owner = begin(world);
    struct shoal *node = owner.scene.node;
    const char *kept = change_pool(&owner, "second");
    start(node);
    assert_int_equal(unlink(kept), 0);
    for (int is_left = 0; is_left <= 1; is_left++) {
        if (is_left)
            change_pool(&owner, "third");
        else
            shoal_stop(node);
        damage(node, "earlier_gaps");
        damage(node, "paid");
        damage(node, PAYMENT_KEY);
        start(node);
        assert_paid(&owner);
    }
}

WORLD_TEST(addresses_of_an_earlier_pool_that_a_repair_has_lost_are_noted)
{
    struct owner owner = begin(world);
    struct shoal *node = owner.scene.node;
    struct rig *rig = rig_start(node, "ben");
    owner.scene.rig = rig;
    scene_share_payouts(&owner.scene);
    rig_submit(rig_start(node, "ana"), SHARE_BLOCK); // a finder would be known by its block
    const char *kept = change_pool(&owner, "second");
    start(node);
    assert_contains(shoal_run(node, "payouts --csv"), rig_address(rig));
    assert_int_equal(unlink(kept), 0);
    restart_damaged(node, "mined_here");
    const char *file = shoal_run(node, "payouts --csv");
    assert_null(strstr(file, rig_address(rig)));
    assert_contains(file, FORGOTTEN);
    stop_for_first_pool(node);
    start(node);
    assert_contains(shoal_run(node, "payouts --csv"), FORGOTTEN);
}

WORLD_TEST(damaged_store_of_an_earlier_pool_is_read_again_from_the_chain)
{
    struct owner owner = begin(world);
    struct shoal *node = owner.scene.node;
    const char *first = change_pool(&owner, "second");
    start(node);
    assert_int_equal(unlink(first), 0); // only the second store has the payments now
    change_pool(&owner, "third");
    damage(node, "paid");
    damage(node, PAYMENT_KEY);
    start(node);
    assert_true(has_alert(node));
    assert_paid(&owner);
    assert_false(has_gap(&owner.scene, "\"damaged\""));
}

WORLD_TEST(store_that_loses_its_pool_file_at_a_change_of_pool_is_taken_in)
{
    struct owner owner = begin(world);
    struct shoal *node = owner.scene.node;
    change_pool(&owner, "second");
    damage(node, "rules");
    start(node);
    assert_paid(&owner);
    assert_false(has_gap(&owner.scene, "\"damaged\""));
    assert_false(has_gap(&owner.scene, "\"not_taken\""));
}

WORLD_TEST(store_that_loses_both_copies_of_its_pool_file_is_left_only_after_a_start_in_its_pool)
{
    struct owner owner = begin(world);
    struct shoal *node = owner.scene.node;
    change_pool(&owner, "second");
    damage(node, "name = ");
    assert_false(shoal_try_start(node));
    shoal_configure(node, "pool = %s.pool", shoal_data(node));
    start(node);
    change_pool(&owner, "second");
    start(node);
    assert_paid(&owner);
}

// The store is already put aside, but not yet taken in. One of 0.4.0 has no spare of its pool file.
// Here, the damage takes both copies.
static void leave_aux_coin_and_lose_pool_file(struct owner *owner, bool has_payments)
{
    struct shoal *node = owner->scene.node;
    owner->scene.pool.aux_chain = nullptr;
    const char *kept = change_pool(owner, "last");
    shoal_configure(node, "aux-daemon =");
    damage(node, "name = ");
    if (!has_payments)
        damage(node, PAYMENT_KEY);
    const char *used = world_text(owner->scene.world, "%s/chain/store.mdb", shoal_data(node));
    assert_int_equal(rename(used, kept), 0);
}

WORLD_TEST(gap_of_a_store_without_its_pool_file_includes_unknown_coins)
{
    struct owner owner = begin(world);
    leave_aux_coin_and_lose_pool_file(&owner, true);
    start(owner.scene.node);
    const char *file = shoal_run(owner.scene.node, "payouts --csv");
    assert_null(strstr(file, owner.txids[1]));
    assert_contains(file, "any earlier coin from 1970");
}

WORLD_TEST(gap_of_a_store_without_its_pool_file_is_stated_for_each_known_coin)
{
    for (int has_payments = 0; has_payments <= 1; has_payments++) {
        struct owner owner = begin(world);
        struct shoal *node = owner.scene.node;
        change_pool(&owner, "second");
        start(node);
        leave_aux_coin_and_lose_pool_file(&owner, has_payments);
        start(node);
        struct json_value page =
            shoal_ask(node, "{\"command\":\"payees\",\"chain\":\"devchain-aux\"}");
        assert_contains(json_as_text(world, value_at(page, "gaps")), "\"damaged\"");
        world = world_begin_again(world);
    }
}

// The second pool's ledger takes over the gap of the first pool, and cannot close it. The third
// pool does not mine that coin.
WORLD_TEST(gap_outlasts_a_return_to_a_pool_whose_store_is_gone)
{
    struct owner owner = begin(world);
    struct shoal *node = owner.scene.node;
    struct coin_daemon *daemon = owner.scene.aux_daemon;
    const char *first = change_pool(&owner, "second");
    start(node);
    assert_int_equal(unlink(first), 0);
    coin_daemon_prune(daemon, coin_daemon_height(daemon) - 5);
    shoal_stop(node);
    damage(node, "paid");
    damage(node, PAYMENT_KEY);
    start(node);
    owner.scene.pool.aux_chain = nullptr;
    const char *second = change_pool(&owner, "third");
    shoal_configure(node, "aux-daemon =");
    start(node);
    assert_int_equal(unlink(second), 0);
    stop_for_first_pool(node);
    shoal_configure(node, "pool = %s/second.conf\naux-daemon = %s", world_folder(world),
                    coin_daemon_url(daemon));
    start(node);
    assert_null(strstr(shoal_run(node, "payouts --csv"), owner.txids[1]));
    assert_true(has_gap(&owner.scene, "\"damaged\""));
    coin_daemon_prune(daemon, 0);
    world_until(world, !has_gap(&owner.scene, "\"damaged\""), 10 * MINUTE);
    assert_paid(&owner);
}

WORLD_TEST(file_whose_request_meets_the_damage_states_a_gap)
{
    struct owner owner = begin(world);
    struct shoal *node = owner.scene.node;
    shoal_stop(node);
    start(node);
    damage_at(node, PAYMENT_KEY "\1", 50);
    coin_daemon_mine(owner.scene.daemon, 1);
    world_advance(world, MINUTE); // a commit empties the store's cache of pages
    const char *file = shoal_run(node, "payouts --csv");
    assert_null(strstr(file, owner.txids[1]));
    assert_contains(file, "disk has damaged records");
    assert_true(has_gap(&owner.scene, "\"damaged\""));
    world_until(world, json_size(gaps_of(&owner.scene)) == 0, 10 * MINUTE);
    assert_paid(&owner);
    assert_true(has_alert(node));
}

WORLD_TEST(repair_is_told_although_the_clock_is_behind_at_the_start)
{
    struct owner owner = begin(world);
    struct shoal *node = owner.scene.node;
    shoal_stop(node);
    world_advance(world, 10 * DAY);
    damage(node, PAYMENT_KEY);
    host_set_clock(shoal_host(node), -30 * DAY);
    start(node);
    host_set_clock(shoal_host(node), 0);
    world_advance(world, 10 * MINUTE);
    assert_true(has_alert(node));
    assert_true(inbox_count(owner.hook, ALERT) > 0);
}

WORLD_TEST(payments_whose_blocks_are_no_longer_listed_stay_in_the_file_of_their_days)
{
    struct owner owner = begin(world);
    const struct scene *scene = &owner.scene;
    shoal_stop(scene->node);
    damage(scene->node, "paid");
    damage(scene->node, "coinbase");
    coin_daemon_prune(scene->daemon, coin_daemon_height(scene->daemon) + 1);
    start(scene->node);
    assert_contains(shoal_run(scene->node, "payouts --csv --from 2020 --to 2099"),
                    coin_daemon_tip(scene->daemon).id);
}

static struct rig *log_in_with_second_address(struct shoal *node)
{
    struct rig *rig = rig_new(node, &(struct rig_options){.name = "ana.x", .aux_name = "x"});
    assert_true(rig_connect(rig));
    world_until(shoal_world(node), rig_has_job(rig), MINUTE);
    return rig;
}

// The miner has used a second auxiliary address, of which the share-chain knows nothing.
static const char *pay_second_address(const struct scene *scene)
{
    struct shoal *stranger = scene_add_stranger(scene);
    shoal_start(stranger);
    scene_await_work(stranger);
    struct rig *rig = log_in_with_second_address(scene->node);
    rig_submit(rig, SHARE_PLAIN);
    rig_disconnect(rig);
    rig_submit(log_in_with_second_address(stranger), SHARE_AUX_BLOCK);
    world_advance(scene->world, 2 * MINUTE);
    return coin_daemon_tip(scene->aux_daemon).txid;
}

static const char *file_of_miner(const struct scene *scene)
{
    return shoal_run(scene->node, "payouts --csv %s", rig_address(scene->rig));
}

WORLD_TEST(second_auxiliary_address_that_a_restore_has_lost_is_noted)
{
    struct owner owner = begin(world);
    const struct scene *scene = &owner.scene;
    shoal_run(scene->node, "backup %s/saved", world_folder(world));
    for (int has_second = 0; has_second <= 1; has_second++) {
        if (has_second)
            pay_second_address(scene);
        shoal_stop(scene->node);
        shoal_run(scene->node, "restore %s/saved --replace", world_folder(world));
        start(scene->node);
        assert_int_equal(strstr(file_of_miner(scene), UNPAIRED) != nullptr, has_second);
    }
}

WORLD_TEST(pair_that_a_repair_has_lost_returns_from_its_other_record_or_is_noted)
{
    struct owner owner = begin(world);
    const struct scene *scene = &owner.scene;
    const char *txid = pay_second_address(scene);
    for (int has_other = 1; has_other >= 0; has_other--) {
        shoal_stop(scene->node);
        damage_at(scene->node, "pair\26", 15);
        if (!has_other)
            damage(scene->node, "miner_of");
        start(scene->node);
        assert_int_equal(strstr(file_of_miner(scene), txid) != nullptr, has_other);
        assert_int_equal(strstr(file_of_miner(scene), UNPAIRED) == nullptr, has_other);
    }
}

// A rescue on a file system without hard links moves the store aside for a moment.
WORLD_TEST(store_that_is_moved_aside_gives_way_to_neither_a_new_nor_a_kept_one)
{
    struct owner owner = begin(world);
    struct shoal *node = owner.scene.node;
    const char *chain = world_text(world, "%s/chain", shoal_data(node));
    shoal_run(node, "backup %s/saved", world_folder(world));
    const char *kept = change_pool(&owner, "second");
    start(node);
    stop_for_first_pool(node);
    shoal_run(node, "restore %s/saved --replace --all", world_folder(world));
    start(node);
    assert_int_equal(rename(world_text(world, "%s/store.mdb", chain),
                            world_text(world, "%s/" STORE_OLD_NAME, chain)),
                     0);
    assert_false(shoal_upgrade(node));
    shoal_kill(node);
    start(node);
    assert_int_equal(access(kept, F_OK), 0);
    assert_int_not_equal(access(world_text(world, "%s/" STORE_KEPT_NAME, chain), F_OK), 0);
    assert_paid(&owner);
}

WORLD_TEST(store_that_is_moved_aside_can_be_backed_up)
{
    struct owner owner = begin(world);
    struct shoal *node = owner.scene.node;
    const char *data = shoal_data(node);
    shoal_stop(node);
    assert_int_equal(rename(world_text(world, "%s/chain/store.mdb", data),
                            world_text(world, "%s/chain/" STORE_OLD_NAME, data)),
                     0);
    shoal_run(node, "backup %s/saved --config %s.conf", world_folder(world), data);
    shoal_run(node, "restore %s/saved --replace", world_folder(world));
    start(node);
    assert_paid(&owner);
}
