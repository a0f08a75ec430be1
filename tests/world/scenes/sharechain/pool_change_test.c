// Payments belong to the node: they follow it into other pools, also those of another coin.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/coin/address.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/io/damage.h"
#include "tests/world/scenes/fall_back/alerts.h"
#include "tests/world/scenes/loans/loans.h"

// A store that the release b0f5d6d9 has put aside, of a pool on devchain-scrypt.
#define KEPT_FOLDER  TEST_DATA "/tests/released/b0f5d6d9/data/node"
#define KEPT_ID      "ffdb137dee476669"
#define KEPT_ADDRESS "rltc1qw508d6qejxtdg4y5r3zarvary0c5xw7k693xs3"
#define KEPT_COUNT   2

#define SECRET "5b1f0c7e92d4a6389e07f1c2b84d6a35c9e2107f4b8d3a6c0e5f9172d8b4a3c6"

struct owner {
    struct scene scene;
    struct client *admin;
    struct inbox *hook;
    const char *first; // the first pool, as Settings names it
};

static struct owner begin(struct scene scene)
{
    scene_use_setup(&scene);
    scene_start(&scene);
    struct owner owner = {
        scene, client_with_role(scene.node, "admin"), inbox_new(scene.world, "hook"),
        world_text(scene.world, "%.16s", text_at(shoal_ask(scene.node, "status"), "pool.id"))};
    client_post(owner.admin, "notifications/add", "{'url':'http://hook/x'}");
    world_advance(scene.world, MINUTE);
    return owner;
}

// Starts the first node of another pool, and returns its invitation.
static const char *add_pool_with(struct world *world, struct coin_daemon *daemon, const char *name,
                                 const char *settings)
{
    struct pool_error error;
    struct pool pool = coin_daemon_pool(daemon);
    assert_true(pool_set(&pool, "name", name, &error) && pool_finish(&pool, &error));
    struct shoal *node = shoal_new(world, name, &pool);
    shoal_configure(node, "daemon = %s\n%s", coin_daemon_url(daemon), settings);
    shoal_start(node);
    scene_await_work(node);
    return text_at(shoal_ask(node, "{\"command\":\"invitation\",\"address\":\"%s\"}",
                             host_ip(shoal_host(node))),
                   "invitation");
}

static const char *add_pool(struct world *world, struct coin_daemon *daemon, const char *name)
{
    return add_pool_with(world, daemon, name, "");
}

static void change(const struct owner *owner, const char *pool, const struct coin_daemon *daemon)
{
    struct world *world = owner->scene.world;
    const char *body = world_text(world, "{'pool':'%s','url':'%s'}", pool, coin_daemon_url(daemon));
    assert_contains(client_post(owner->admin, "settings/pool", body).text, "\"is_saved\":true");
    world_advance(world, 2 * SECOND);
    scene_await_work(owner->scene.node);
    world_advance(world, MINUTE);
}

// The miner finds a block, which pays it alone in these young pools. Returns its id.
static const char *pay(const struct owner *owner, const char *name, const char *password)
{
    struct rig *rig = rig_start_with(owner->scene.node, name, RIG_ANY, password);
    struct rig_share share = rig_find(rig, SHARE_BLOCK);
    rig_send(rig, &share);
    world_advance(owner->scene.world, MINUTE);
    return share.block_id;
}

static size_t count_in(const char *text, const char *part)
{
    size_t count = 0;
    for (; (text = strstr(text, part)) != nullptr; text++)
        count++;
    return count;
}

static const char *tax_file(struct shoal *node)
{
    return shoal_run(node, "payouts --csv");
}

static struct json_value payments_of(const struct owner *owner, const char *address)
{
    return client_read(owner->admin, "addresses/%s/payments", address);
}

static double work_of(const struct owner *owner, const char *address)
{
    return number_at(client_read(owner->admin, "addresses/%s/statement", address),
                     "workers.0.shares");
}

WORLD_TEST(each_payment_is_listed_once_after_any_changes_of_the_pool)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    struct coin_daemon *daemon = owner.scene.daemon;
    const char *ana = rig_address(owner.scene.rig), *second = add_pool(world, daemon, "second");
    const char *third = add_pool(world, daemon, "third");
    const char *paid[5] = {pay(&owner, "ben", "solo"), pay(&owner, "ana.rig", nullptr)};
    const char *txid = text_at(payments_of(&owner, ana), "payments.0.txid");
    double work = work_of(&owner, ana);

    change(&owner, second, daemon);
    assert_string_equal(text_at(payments_of(&owner, ana), "payments.0.txid"), txid);
    assert_true(work_of(&owner, ana) == work);
    assert_contains(shoal_run(node, "address %s --json", ana), paid[1]);
    assert_int_equal(count_at(client_read(owner.admin, "payouts/history"), "blocks"), 0);
    struct json_value luck = client_read(owner.admin, "luck");
    assert_false(json_is_present(json_get(json_get(luck, "round"), "last_block_at")));
    world_advance(world, 20 * SECOND); // the block's header is older than the pool's first link
    paid[2] = pay(&owner, "ana.rig", nullptr);
    assert_int_equal(integer_at(client_read(owner.admin, "luck"), "spans.2.found"), 1);
    work = work_of(&owner, ana);
    change(&owner, owner.first, daemon);
    assert_true(work_of(&owner, ana) == work);
    assert_int_equal(count_at(client_read(owner.admin, "payouts/history"), "blocks"), 1);
    assert_int_equal(integer_at(client_read(owner.admin, "luck"), "spans.2.found_here"), 1);
    paid[3] = pay(&owner, "ana.rig", nullptr);
    change(&owner, third, daemon);
    paid[4] = pay(&owner, "ana.rig", nullptr);

    const char *file = tax_file(node); // ben has not mined in this pool
    const char *own_file =
        client_get(owner.admin, world_text(world, "addresses/%s/payments.csv", ana)).text;
    for (size_t i = 0; i < 5; i++) {
        assert_int_equal(count_in(file, paid[i]), 1);
        assert_int_equal(count_in(own_file, paid[i]), i == 0 ? 0 : 1);
    }
    assert_contains(file, "the node had left a pool");
    assert_true(truth_at(payments_of(&owner, owner_address(world, "devchain", "ben")),
                         "payments.0.is_solo"));
    assert_int_equal(count_at(shoal_ask(node, "blocks"), "blocks"), 5);
    assert_int_equal(client_metric(owner.admin, "shoal_blocks_found_total"), 4);
    shoal_stop(node);
    shoal_start(node);
    assert_int_equal(shoal_logged(node, "payments of an earlier pool taken in"), 3);
}

WORLD_TEST(each_block_and_payment_is_notified_once)
{
    struct owner owner = begin(scene_prepare(world));
    struct coin_daemon *daemon = owner.scene.daemon;
    const char *second = add_pool(world, daemon, "second");
    pay(&owner, "ana.rig", nullptr);
    change(&owner, second, daemon);
    pay(&owner, "ana.rig", nullptr);
    coin_daemon_mine(daemon, 6);
    world_advance(world, 11 * MINUTE);
    size_t payments = inbox_count(owner.hook, "\"event\":\"payment\"");
    assert_true(payments > 0);
    assert_int_equal(inbox_count(owner.hook, "\"event\":\"block\""), 2);
    change(&owner, owner.first, daemon);
    world_advance(world, 11 * MINUTE);
    assert_int_equal(inbox_count(owner.hook, "\"event\":\"payment\""), payments);
    assert_int_equal(inbox_count(owner.hook, "\"event\":\"block\""), 2);
}

WORLD_TEST(block_that_is_orphaned_after_the_change_pays_in_no_later_pool)
{
    struct owner owner = begin(scene_prepare(world));
    struct coin_daemon *daemon = owner.scene.daemon;
    struct coin_daemon *scrypt = coin_daemon_new(world, "scrypt", "devchain-scrypt");
    const char *second = add_pool(world, daemon, "second"),
               *third = add_pool(world, scrypt, "third");
    const char *kept = pay(&owner, "ana.rig", nullptr);
    const char *lost[] = {pay(&owner, "ana.rig", nullptr), pay(&owner, "ben", "solo")};
    change(&owner, third, scrypt);
    assert_contains(tax_file(owner.scene.node), lost[0]);
    change(&owner, second, daemon);
    coin_daemon_reorganise(daemon, 2);
    world_advance(world, MINUTE);
    for (int i = 0; i < 2; i++) {
        const char *file = tax_file(owner.scene.node);
        assert_int_equal(count_in(file, kept), 1);
        assert_int_equal(count_in(file, lost[0]) + count_in(file, lost[1]), 0);
        if (i == 0)
            change(&owner, third, scrypt);
    }
}

// The address of a script hash. That of "devchain" is the old form on "devchain-scrypt".
static const char *wrapped(struct world *world, const char *chain, uint8_t number)
{
    char text[ADDRESS_SIZE_MAX];
    const struct script script = script_p2sh((const uint8_t[20]){number});
    assert_true(address_encode(chain_params_by_name(chain), &script, text));
    return world_text(world, "%s", text);
}

// The miner has a job, or nullptr if its login is refused.
static struct rig *log_in(struct shoal *node, const struct coin_daemon *daemon, const char *address,
                          enum rig_protocol protocol)
{
    struct world *world = shoal_world(node);
    const struct pool pool = coin_daemon_pool(daemon); // a miner gets its algorithm from a pool
    const char *name = world_text(world, "unused-%lld", (long long)world_elapsed(world));
    struct rig *rig =
        rig_new(shoal_new(world, name, &pool),
                &(struct rig_options){.name = "old", .address = address, .protocol = protocol});
    rig_move(rig, node);
    if (!rig_connect(rig))
        return nullptr;
    world_until(world, rig_has_job(rig), MINUTE);
    return rig;
}

WORLD_TEST(old_form_mines_after_its_script_has_and_is_always_looked_up)
{
    struct owner owner = begin(scene_prepare_merged(world));
    struct shoal *node = owner.scene.node;
    struct coin_daemon *daemon = coin_daemon_new(world, "scrypt", "devchain-scrypt");
    const char *old = wrapped(world, "devchain", 1);
    const char *present = wrapped(world, "devchain-scrypt", 1);
    change(&owner, add_pool(world, daemon, "second"), daemon);
    struct rig *rig = log_in(node, daemon, present, RIG_ANY); // a login is no work
    for (enum rig_protocol protocol = RIG_V1; protocol <= RIG_V2_EXTENDED; protocol++)
        assert_null(log_in(node, daemon, old, protocol));
    rig_submit(rig, SHARE_BLOCK);
    world_advance(world, MINUTE);
    for (enum rig_protocol protocol = RIG_V1; protocol <= RIG_V2_EXTENDED; protocol++)
        rig_submit(log_in(node, daemon, old, protocol), SHARE_GRAIN);

    assert_true(
        json_is_null(value_at(client_read(owner.admin, "connect?address=%s", old), "address")));
    assert_string_equal(text_at(payments_of(&owner, old), "address"), present);
    assert_int_equal(integer_at(payments_of(&owner, old), "total"), 1);
    assert_true(work_of(&owner, old) > 0);
    assert_contains(shoal_run(node, "payouts --csv %s", old), present);
    const char *receiver = world_text(world, "{'url':'%s http://hook/y'}", old);
    assert_int_equal(client_post(owner.admin, "notifications/add", receiver).status, 200);
    shoal_kill(node);
    shoal_start(node);
    scene_await_work(node);
    assert_non_null(log_in(node, daemon, old, RIG_ANY));
}

static bool admits_without_aux(struct shoal *node, const char *name)
{
    return rig_connect(
        rig_new(node, &(struct rig_options){.name = name, .omits_aux_address = true}));
}

static void mine_without_aux(struct shoal *node, const char *name)
{
    struct rig *rig =
        rig_new(node, &(struct rig_options){.name = name, .has_no_aux_address = true});
    assert_true(rig_connect(rig));
    world_until(shoal_world(node), rig_has_job(rig), MINUTE);
    rig_submit(rig, SHARE_GRAIN);
}

WORLD_TEST(address_that_has_always_had_a_dogecoin_address_needs_one_in_every_pool)
{
    struct owner owner = begin(scene_prepare_merged(world));
    struct shoal *node = owner.scene.node;
    struct scene second = owner.scene;
    struct pool_error error;
    assert_true(pool_set(&second.pool, "name", "second", &error) &&
                pool_finish(&second.pool, &error));
    second.node = scene_add_node(&second, "second");
    shoal_start(second.node);
    scene_await_work(second.node);
    rig_submit(owner.scene.rig, SHARE_GRAIN);
    rig_submit(rig_start(node, "eve.rig"), SHARE_GRAIN);
    mine_without_aux(node, "ben.rig");
    change(&owner,
           text_at(shoal_ask(second.node, "{\"command\":\"invitation\",\"address\":\"%s\"}",
                             host_ip(shoal_host(second.node))),
                   "invitation"),
           owner.scene.daemon);
    shoal_stop(node); // before the address has a record in this pool
    shoal_start(node);
    scene_await_work(node);
    assert_false(admits_without_aux(node, "ana.reset"));
    rig_submit(rig_start(node, "ana.rig"), SHARE_GRAIN);
    assert_false(admits_without_aux(node, "ana.reset"));
    assert_true(admits_without_aux(node, "ben.rig"));
    mine_without_aux(node, "eve.rig");
    change(&owner, owner.first, owner.scene.daemon);
    assert_false(admits_without_aux(node, "ana.reset"));
    assert_true(admits_without_aux(node, "eve.rig"));
}

WORLD_TEST(first_address_keeps_the_fall_back_user_in_the_pools_of_its_coin)
{
    struct scene scene = scene_prepare(world);
    foreign_pool_new(world, "other");
    shoal_configure(scene.node, "upstream-url = other:3333\nupstream-user = account");
    struct owner owner = begin(scene);
    struct coin_daemon *scrypt = coin_daemon_new(world, "scrypt", "devchain-scrypt");
    rig_submit(owner.scene.rig, SHARE_GRAIN);
    change(&owner, add_pool(world, scene.daemon, "second"), scene.daemon);
    rig_submit(rig_start(scene.node, "ben.rig"), SHARE_GRAIN);
    assert_string_equal(alert_severity(scene.node, "upstream_barred"), "warning");
    change(&owner, add_pool(world, scrypt, "third"), scrypt);
    rig_submit(log_in(scene.node, scrypt, wrapped(world, "devchain-scrypt", 1), RIG_ANY),
               SHARE_GRAIN);
    assert_string_equal(alert_severity(scene.node, "upstream_barred"), "");
}

WORLD_TEST(old_form_counts_work_in_earlier_pools_of_its_own_coin_only)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    struct coin_daemon *scrypt = coin_daemon_new(world, "scrypt", "devchain-scrypt");
    const char *of_bitcoin = wrapped(world, "devchain", 1), *old = wrapped(world, "devchain", 2);
    rig_submit(log_in(node, owner.scene.daemon, of_bitcoin, RIG_ANY), SHARE_GRAIN);
    change(&owner, add_pool(world, scrypt, "second"), scrypt);
    assert_null(log_in(node, scrypt, of_bitcoin, RIG_ANY));
    rig_submit(log_in(node, scrypt, wrapped(world, "devchain-scrypt", 2), RIG_ANY), SHARE_GRAIN);
    shoal_delay_reads(node, SHOAL_ALL_LATE);
    change(&owner, add_pool(world, scrypt, "third"), scrypt);
    assert_non_null(log_in(node, scrypt, old, RIG_ANY));
    assert_null(log_in(node, scrypt, of_bitcoin, RIG_ANY));
    assert_true(shoal_upgrade(node));
    assert_non_null(log_in(node, scrypt, old, RIG_ANY));
}

WORLD_TEST(coins_of_an_earlier_pool_keep_their_unit_and_price)
{
    struct owner owner = begin(scene_prepare_merged(world));
    struct shoal *node = owner.scene.node;
    struct coin_daemon *daemon = coin_daemon_new(world, "sha", "devchain");
    const char *ana = rig_address(owner.scene.rig), *aux = rig_aux_address(owner.scene.rig);
    const char *second = add_pool(world, daemon, "second");
    const char *earlier = pay(&owner, "ana.rig", nullptr);
    const char *earlier_aux = text_at(payments_of(&owner, aux), "payments.0.id");
    double work = work_of(&owner, ana);
    coin_daemon_mine(daemon, 3); // other blocks at the same heights

    change(&owner, second, daemon);
    const char *same_script = owner_address(world, "devchain", "ana");
    assert_int_equal(integer_at(payments_of(&owner, same_script), "total"), 0);
    assert_int_equal(
        count_at(client_read(owner.admin, "addresses/%s/statement", same_script), "workers"), 0);
    const struct pool pool = coin_daemon_pool(daemon); // a miner gets its address from a pool
    struct rig *rig =
        rig_new(shoal_new(world, "unused", &pool), &(struct rig_options){.name = "ana"});
    rig_move(rig, node);
    assert_true(rig_connect(rig));
    world_until(world, rig_has_job(rig), MINUTE);
    rig_submit(rig, SHARE_BLOCK);
    world_advance(world, MINUTE);
    assert_contains(shoal_run(node, "payouts %s", ana), "devchain-scrypt");
    struct json_value page = payments_of(&owner, ana);
    assert_string_equal(text_at(page, "chain"), "devchain-scrypt");
    assert_string_equal(text_at(page, "address"), ana);
    assert_int_equal(integer_at(page, "total"), 1);
    assert_string_equal(text_at(page, "related.0.chain"), "devchain-aux");
    assert_string_equal(text_at(payments_of(&owner, aux), "payments.0.id"), earlier_aux);
    assert_string_equal(
        text_at(client_read(owner.admin, "payees?chain=devchain-scrypt"), "payees.0.address"), ana);
    assert_int_equal(client_get(owner.admin, "payees?chain=litecoin").status, 400);

    struct command_output file = shoal_try(node, "payouts --csv --price 7 --price devchain-aux=3");
    assert_int_equal(count_in(file.out, ",devchain,"), 1);
    assert_int_equal(count_in(file.out, world_text(world, "%s,7,", same_script)), 1);
    assert_int_equal(count_in(file.out, world_text(world, "%s,,", ana)), 1);
    assert_int_equal(count_in(file.out, world_text(world, "%s,3,", aux)), 1);
    assert_contains(file.error, "--price devchain-scrypt=PRICE");
    const char *own_file = shoal_run(node, "payouts --csv %s --price 5", ana);
    assert_contains(own_file, world_text(world, "%s,5,", ana));
    assert_contains(own_file, earlier_aux);
    const char *path = world_text(world, "addresses/%s/payments.csv?price=5", ana);
    assert_string_equal(client_get(owner.admin, path).text, own_file);

    change(&owner, owner.first, owner.scene.daemon);
    assert_int_equal(count_in(tax_file(node), earlier), 1);
    assert_int_equal(count_in(tax_file(node), ",devchain,"), 1);
    assert_int_equal(count_at(shoal_ask(node, "blocks"), "blocks"), 1);
    assert_true(work_of(&owner, ana) == work);
}

static void run_shell(const char *line)
{
    assert_int_equal(system(line), 0); // NOLINT(cert-env33-c): copies files
}

// Returns the path of the store.
static const char *give_kept_store(struct shoal *node)
{
    struct world *world = shoal_world(node);
    const char *data = shoal_data(node);
    run_shell(world_text(world,
                         "install -m 600 '" KEPT_FOLDER "/chain/" KEPT_ID ".mdb' '%s/chain' && "
                         "install -m 600 '" KEPT_FOLDER "/pool-" KEPT_ID ".conf' '%s'",
                         data, data));
    return world_text(world, "%s/chain/" KEPT_ID ".mdb", data);
}

static size_t count_kept(struct shoal *node)
{
    return count_in(tax_file(node), KEPT_ADDRESS);
}

WORLD_TEST(live_upgrade_takes_in_a_store_of_the_release_before)
{
    struct scene scene = scene_begin(world);
    const char *store = give_kept_store(scene.node);
    assert_true(shoal_upgrade(scene.node));
    assert_true(rig_is_connected(scene.rig));
    assert_int_equal(count_kept(scene.node), KEPT_COUNT);
    shoal_stop(scene.node);
    shoal_start(scene.node);
    assert_int_equal(shoal_logged(scene.node, "payments of an earlier pool taken in"), 1);
    run_shell(world_text(world, "cmp '" KEPT_FOLDER "/chain/" KEPT_ID ".mdb' '%s'", store));
}

// A miner whose connection is refused changes to its backup pool. An unanswered one waits.
WORLD_TEST(intake_is_announced_and_ends_before_the_node_listens_to_miners)
{
    struct scene scene = scene_begin(world);
    shoal_stop(scene.node);
    give_kept_store(scene.node);
    shoal_start(scene.node);
    const char *log = strstr(shoal_log(scene.node), "taking in the payments of an earlier pool");
    assert_non_null(log);
    log = strstr(log, "payments of an earlier pool taken in");
    assert_non_null(log);
    assert_contains(log, "listening for miners");
}

WORLD_TEST(backup_has_the_payments_and_an_older_one_takes_them_in_again)
{
    struct scene scene = scene_begin(world);
    const char *folder = world_folder(world);
    shoal_run(scene.node, "backup %s/before", folder);
    shoal_stop(scene.node);
    const char *store = give_kept_store(scene.node);
    shoal_start(scene.node);
    shoal_run(scene.node, "backup %s/after", folder);
    const char *const backups[] = {"before", "after"};
    for (size_t i = 0; i < 2; i++) {
        shoal_stop(scene.node);
        if (i == 1)
            assert_int_equal(unlink(store), 0);
        shoal_run(scene.node, "restore %s/%s --replace", folder, backups[i]);
        shoal_start(scene.node);
        assert_int_equal(count_kept(scene.node), KEPT_COUNT);
    }
}

// Changes a bit in the key of one payment, and in the copies that free pages have of it.
static void damage_first_payment(const char *path)
{
    static uint8_t bytes[1 << 19];
    FILE *file = fopen(path, "r+b");
    assert_non_null(file);
    size_t size = fread(bytes, 1, sizeof(bytes), file);
    const uint8_t *first = memmem(bytes, size, "payment\0\26", 9);
    assert_non_null(first);
    uint8_t key[40];
    memcpy(key, first, sizeof(key));
    for (uint8_t *at = bytes; (at = memmem(at, size - (size_t)(at - bytes), key, sizeof(key)));)
        at[sizeof(key) - 1] ^= 1;
    rewind(file);
    assert_true(fwrite(bytes, 1, size, file) == size && fclose(file) == 0);
}

WORLD_TEST(damaged_store_gives_its_intact_payments_and_a_gap_while_no_daemon_has_the_rest)
{
    struct scene scene = scene_begin(world);
    shoal_stop(scene.node);
    damage_first_payment(give_kept_store(scene.node));
    coin_daemon_prune(scene.daemon, coin_daemon_height(scene.daemon) + 1);
    shoal_start(scene.node);
    assert_int_equal(shoal_logged(scene.node, "store of an earlier pool is damaged"), 1);
    assert_int_equal(count_kept(scene.node), KEPT_COUNT - 1);
    assert_contains(tax_file(scene.node), "the disk has damaged records");
}

WORLD_TEST(store_that_knows_only_the_first_visit_to_a_pool_does_not_close_the_gap_of_a_repair)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    struct coin_daemon *scrypt = coin_daemon_new(world, "scrypt", "devchain-scrypt");
    change(&owner, add_pool(world, scrypt, "second"), scrypt);
    change(&owner, owner.first, owner.scene.daemon);
    const char *block = pay(&owner, "ana.rig", nullptr);
    change(&owner, add_pool(world, scrypt, "third"), scrypt);
    shoal_stop(node);
    assert_int_equal(unlink(world_text(world, "%s/chain/%s.mdb", shoal_data(node), owner.first)),
                     0);
    assert_true(damage_store(node, DAMAGE_LEDGER, 0));
    shoal_start(node);
    world_advance(world, 2 * MINUTE);
    assert_null(strstr(tax_file(node), block));
    struct json_value payments = shoal_ask(node, "{\"command\":\"payments\",\"address\":\"%s\"}",
                                           rig_address(owner.scene.rig));
    assert_contains(json_as_text(world, payments), "\"damaged\"");
}

WORLD_TEST(unreadable_store_is_a_gap_until_it_is_replaced)
{
    struct scene scene = scene_begin(world);
    shoal_stop(scene.node);
    assert_int_equal(truncate(give_kept_store(scene.node), 100), 0);
    shoal_start(scene.node);
    assert_int_equal(shoal_logged(scene.node, "payments of an earlier pool not taken in"), 1);
    assert_contains(tax_file(scene.node), "could not take in");
    shoal_stop(scene.node);
    give_kept_store(scene.node);
    shoal_start(scene.node);
    assert_int_equal(count_kept(scene.node), KEPT_COUNT);
    assert_int_equal(count_in(tax_file(scene.node), "could not take in"), 0);
}

WORLD_TEST(owner_and_guest_keep_their_roles_in_later_pools)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    struct coin_daemon *daemon = owner.scene.daemon;
    const char *own = pay(&owner, "ana.rig", nullptr);
    shoal_configure(node, "stratum-public = 1");
    change(&owner, add_pool(world, daemon, "second"), daemon);
    struct rig *guest =
        rig_new(node, &(struct rig_options){.name = "ben", .port = SHOAL_PEER_PORT});
    assert_true(rig_connect(guest));
    const struct rig_share foreign = rig_find(guest, SHARE_BLOCK);
    rig_send(guest, &foreign);
    assert_true(
        rig_connect(rig_new(node, &(struct rig_options){.name = "ana", .port = SHOAL_PEER_PORT})));
    world_advance(world, MINUTE);
    shoal_configure(node, "stratum-public = 0");
    change(&owner, add_pool(world, daemon, "third"), daemon);
    const char *file = shoal_run(node, "payouts --csv --no-guests");
    assert_contains(file, own);
    assert_null(strstr(file, foreign.block_id));
    assert_contains(tax_file(node), foreign.block_id);
}

WORLD_TEST(address_that_has_only_logged_in_is_no_income_in_later_pools)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *node = owner.scene.node, *other = scene_add_node(&owner.scene, "other");
    struct coin_daemon *daemon = owner.scene.daemon;
    shoal_seed(other, node);
    shoal_start(other);
    scene_await_work(other);
    rig_submit(rig_start(other, "ben"), SHARE_BLOCK);
    const char *foreign = coin_daemon_tip(daemon).id;
    const char *address = rig_address(rig_start(node, "ben"));
    world_advance(world, MINUTE);
    change(&owner, add_pool(world, daemon, "second"), daemon);
    assert_null(strstr(tax_file(node), foreign));
    assert_contains(tax_file(node), address);
    // The first pool's store still has the address without a share.
    rig_submit(rig_start(node, "ben"), SHARE_PLAIN);
    change(&owner, add_pool(world, daemon, "third"), daemon);
    rig_start(node, "ben");
    change(&owner, owner.first, daemon);
    assert_contains(tax_file(node), foreign);
}

static const char *alerts_of(struct shoal *node)
{
    return json_as_text(shoal_world(node), value_at(shoal_ask(node, "status"), "alerts"));
}

// The node founds a pool of its own, in which it has no peer.
static void go_alone(struct shoal *node, struct pool pool)
{
    struct world *world = shoal_world(node);
    struct pool_error wrong;
    char id[65];
    assert_true(pool_set(&pool, "name", "alone", &wrong) && pool_finish(&pool, &wrong));
    hash_to_hex(&pool.id, id);
    struct shoal *unused = shoal_new(world, "unused", &pool);
    run_shell(world_text(world,
                         "printf 'pool = %s.pool\\nfirst-node = 1\\n' > '%s/pool-%.16s.conf'",
                         shoal_data(unused), shoal_data(node), id));
    struct answer answer = client_post(client_with_role(node, "admin"), "settings/pool",
                                       world_text(world, "{'pool':'%.16s'}", id));
    assert_true(truth_at(answer.json, "is_saved"));
}

// A borrower with a fall-back pool, whose pool is in setup.conf.
static struct shoal *start_borrower(const struct scene *scene)
{
    struct world *world = scene->world;
    struct shoal *node = loans_add_borrower(scene, "borrower", scene->node);
    const char *data = shoal_data(node);
    shoal_configure(node, "pool =\nseed =\nlender =\nupstream-url = %s",
                    foreign_pool_url(foreign_pool_new(world, "old")));
    run_shell(world_text(world,
                         "mkdir -m 700 '%s' && printf 'pool = %s.pool\\nseed = %s\\nlender = "
                         "%s\\n' > '%s/setup.conf'",
                         data, data, host_ip(shoal_host(scene->node)), loans_key(scene->node),
                         data));
    loans_start(scene, node, "ben");
    return node;
}

WORLD_TEST(borrower_is_warned_when_its_lender_stays_behind)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    struct shoal *node = start_borrower(&scene);
    go_alone(node, scene.pool);
    world_advance(world, 3 * MINUTE);
    assert_contains(alerts_of(node), "\"code\":\"no_lender\"");
}

WORLD_TEST(full_node_is_new_only_in_a_pool_of_another_coin)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    struct coin_daemon *scrypt = coin_daemon_new(world, "scrypt", "devchain-scrypt");
    struct coin_daemon *daemons[] = {coin_daemon_new(world, "own", "devchain"), scrypt};
    const char *pools[] = {add_pool(world, owner.scene.daemon, "second"),
                           add_pool(world, scrypt, "third")};
    for (size_t i = 0; i < 2; i++) {
        const char *url = coin_daemon_url(daemons[i]);
        coin_daemon_set_headers(daemons[i], HISTORY + 100);
        client_post(owner.admin, "settings/pool",
                    world_text(world, "{'pool':'%s','url':'%s'}", pools[i], url));
        world_advance(world, 3 * MINUTE);
        assert_int_equal(shoal_logged(node, "pool changed"), i + 1);
        assert_int_equal(strstr(alerts_of(node), "\"code\":\"daemon\"") != nullptr, i == 0);
    }
}

WORLD_TEST(settings_promises_only_a_lender_of_the_new_pool)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    const char *second = add_pool(world, scene.daemon, "second");
    struct client *admin = client_with_role(start_borrower(&scene), "admin");
    const char *results[2];
    for (int trusts = 0; trusts < 2; trusts++) {
        const char *body =
            world_text(world, "{'pool':'%s','trust':'%d','mode':'test'}", second, trusts);
        results[trusts] = text_at(client_post(admin, "settings/pool", body).json, "result");
    }
    assert_string_not_equal(results[0], results[1]);
}

// The node's pool is in its configuration file, and a browser has saved the rest.
static struct scene begin_with_file(struct world *world)
{
    struct scene scene = scene_prepare(world);
    const char *data = shoal_data(scene.node);
    shoal_configure(scene.node, "first-node =\ndaemon =");
    run_shell(world_text(world,
                         "mkdir -m 700 '%s' && printf 'first-node = 1\\nsecret = %s\\ndaemon = "
                         "%s\\n' > '%s/setup.conf'",
                         data, SECRET, coin_daemon_url(scene.daemon), data));
    scene_start(&scene);
    return scene;
}

static const char *pool_id(struct shoal *node)
{
    return text_at(shoal_ask(node, "status"), "pool.id");
}

// The last line "leave-pool = ID" of a text.
static const char *advised_line(struct world *world, const char *text)
{
    const char *line = strstr(text, "leave-pool = ");
    assert_non_null(line);
    while (strstr(line + 1, "leave-pool = ") != nullptr)
        line = strstr(line + 1, "leave-pool = ");
    return world_text(world, "%.29s", line);
}

static void edit_saved(struct shoal *node, const char *script)
{
    run_shell(
        world_text(shoal_world(node), "sed -i '%s' '%s/setup.conf'", script, shoal_data(node)));
}

WORLD_TEST(pool_of_a_file_changes_as_settings_and_the_start_advise)
{
    struct scene scene = begin_with_file(world);
    struct shoal *node = scene.node;
    struct owner owner = {scene, client_with_role(node, "admin"), nullptr, pool_id(node)};
    const char *second = add_pool(world, scene.daemon, "second");
    const char *paid[2] = {pay(&owner, "ana.rig", nullptr)};
    struct answer refusal =
        client_post(owner.admin, "settings/pool", world_text(world, "{'pool':'%s'}", second));
    assert_int_equal(refusal.status, 409);
    assert_contains(refusal.text, "setup.conf");
    shoal_configure(node, "pool = %s\n%s", second, advised_line(world, refusal.text));
    edit_saved(node, "/^first-node/d; /^secret/d");
    assert_false(shoal_upgrade(node));
    shoal_stop(node);
    shoal_start(node);
    world_until(world, node_peers(node) == 1, MINUTE);
    scene_await_work(node);
    paid[1] = pay(&owner, "ana.rig", nullptr);

    shoal_stop(node);
    shoal_configure(node, "pool = %s.pool\nfirst-node = 1", shoal_data(node));
    assert_false(shoal_try_start(node));
    shoal_configure(node, "%s", advised_line(world, shoal_log(node)));
    shoal_start(node);
    assert_string_equal(pool_id(node), owner.first);
    assert_int_equal(node_height(node), 1);
    for (size_t i = 0; i < 2; i++)
        assert_int_equal(count_in(tax_file(node), paid[i]), 1);
}

// With the old secret it would find no peer, and as a first node it would mine apart.
WORLD_TEST(each_saved_key_of_the_old_pool_stops_the_change)
{
    static const char *const lines[] = {("secret = " SECRET), "first-node = 1", "seed = 192.0.2.1",
                                        "pool = regtest"};
    struct scene scene = begin_with_file(world);
    struct shoal *node = scene.node;
    shoal_configure(node, "pool = %s\nleave-pool = %s", add_pool(world, scene.daemon, "second"),
                    world_text(world, "%.16s", pool_id(node)));
    shoal_stop(node);
    edit_saved(node, "/^first-node/d; /^secret/d; $a rendezvous = 0\\ncoin-price = 5");
    for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
        edit_saved(node, world_text(world, "1i %s", lines[i]));
        assert_false(shoal_try_start(node));
        edit_saved(node, "1d");
    }
    assert_int_equal(shoal_logged(node, "pool changed"), 0);
    shoal_start(node);
}

WORLD_TEST(command_of_each_guide_removes_the_saved_keys)
{
    static const char *const guides[] = {"docs/reference/configuration.md",
                                         "node/packaging/compose.yaml"};
    struct scene scene = begin_with_file(world);
    struct shoal *node = scene.node;
    for (size_t i = 0; i < sizeof(guides) / sizeof(guides[0]); i++) {
        const char *next = add_pool(world, scene.daemon, world_text(world, "next%zu", i));
        shoal_configure(node, "pool = %s\nleave-pool = %s", next, pool_id(node));
        shoal_stop(node);
        edit_saved(node, "$a seed = \"192.0.2.1\"\\npool = \"regtest\"");
        assert_false(shoal_try_start(node));
        run_shell(world_text(world,
                             "grep -o ' -i[.].*setup.conf$' '" TEST_DATA "/%s' | "
                             "sed 's|^|sed|; s|/var/lib/shoal|%s|' | sh",
                             guides[i], shoal_data(node)));
        shoal_start(node);
    }
}

WORLD_TEST(reload_asks_for_a_restart_only_if_that_accepts_the_pool)
{
    struct scene scene = begin_with_file(world);
    shoal_configure(scene.node, "pool = %s", add_pool(world, scene.daemon, "second"));
    struct json_value key = value_at(shoal_ask(scene.node, "config/reload"), "changed.0");
    assert_false(truth_at(key, "needs_restart"));
    shoal_configure(scene.node, "%s", advised_line(world, text_at(key, "problem")));
    assert_false(truth_at(shoal_ask(scene.node, "config/reload"), "changed.0.needs_restart"));
    edit_saved(scene.node, "/^first-node/d; /^secret/d");
    assert_true(truth_at(shoal_ask(scene.node, "config/reload"), "changed.0.needs_restart"));
}

static bool try_pool(struct shoal *node, const char *pool, const char *left)
{
    shoal_configure(node, "pool = %s\nleave-pool = %s", pool, left);
    return shoal_try_start(node);
}

WORLD_TEST(old_settings_undo_a_change_whose_start_has_failed)
{
    struct scene scene = scene_begin(world);
    struct shoal *node = scene.node;
    const char *first = pool_id(node);
    add_pool(world, scene.daemon, "second");
    rig_submit(scene.rig, SHARE_LINK);
    shoal_stop(node);
    shoal_configure(node, "first-node =");
    for (int i = 0; i < 2; i++) // it has no seed, and a service manager tries again
        assert_false(
            try_pool(node, world_text(world, "%s/second.pool", world_folder(world)), first));
    assert_false(try_pool(node, add_pool(world, scene.daemon, "mistyped"), ""));
    shoal_configure(node, "first-node = 1");
    assert_true(try_pool(node, world_text(world, "%s.pool", shoal_data(node)), ""));
    assert_string_equal(pool_id(node), first);
    assert_int_equal(node_height(node), 1);
}

WORLD_TEST(pool_in_which_the_first_start_has_failed_can_be_left)
{
    struct scene scene = scene_prepare(world);
    const char *second = add_pool(world, scene.daemon, "second");
    shoal_configure(scene.node, "first-node =");
    assert_false(shoal_try_start(scene.node)); // it has no seed
    shoal_configure(scene.node, "pool = %s", second);
    assert_false(shoal_try_start(scene.node));
    shoal_configure(scene.node, "%s", advised_line(world, shoal_log(scene.node)));
    shoal_start(scene.node);
    world_until(world, node_peers(scene.node) == 1, MINUTE);
}

// The start fails at a late step, and with a store that has a link.
WORLD_TEST(failed_return_to_an_earlier_pool_can_be_undone_too)
{
    struct scene scene = scene_begin(world);
    struct shoal *node = scene.node;
    const char *first = world_text(world, "%s.pool", shoal_data(node));
    const char *second = world_text(world, "%s/second.pool", world_folder(world));
    const char *obstacle = world_text(world, "%s/accounts.json", shoal_data(node));
    const char *id = pool_id(node);
    add_pool(world, scene.daemon, "second");
    rig_submit(scene.rig, SHARE_LINK);
    shoal_stop(node);
    assert_true(try_pool(node, second, id));
    id = pool_id(node);
    shoal_stop(node);
    assert_false(try_pool(node, first, ""));
    run_shell(world_text(world, "echo damaged > '%s'", obstacle));
    assert_false(try_pool(node, first, id));
    assert_int_equal(unlink(obstacle), 0);
    assert_true(try_pool(node, second, ""));
    assert_string_equal(pool_id(node), id);
}

WORLD_TEST(wrong_pool_is_refused_also_after_changes_in_settings)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    struct coin_daemon *daemon = owner.scene.daemon;
    const char *second = add_pool(world, daemon, "second");
    change(&owner, second, daemon);
    const char *left = pool_id(node);
    change(&owner, owner.first, daemon);
    shoal_stop(node);
    const char *const mistakes[] = {
        "pool = regtest", world_text(world, "pool = %s", second),
        world_text(world, "pool = %s\nleave-pool = %.16s", second, left)};
    for (size_t i = 0; i < 3; i++) {
        shoal_configure(node, "%s", mistakes[i]);
        assert_false(shoal_try_start(node));
    }
    shoal_configure(node, "pool =\nleave-pool =");
    edit_saved(node, "s/^pool = .*/pool = regtest/; /^first-node/d");
    assert_false(shoal_try_start(node));
    assert_int_equal(shoal_logged(node, "pool changed"), 2);
}

WORLD_TEST(interrupted_change_by_flags_can_be_undone_or_repeated)
{
    struct scene scene = scene_begin(world);
    struct shoal *node = scene.node;
    const char *first = pool_id(node), *second = add_pool(world, scene.daemon, "second");
    const char *obstacle = world_text(world, "%s/chain/carried", shoal_data(node));
    const char *flags = world_text(world, "--pool %s --leave-pool %.16s", second, first);
    for (int repeats = 0; repeats < 2; repeats++) {
        shoal_stop(node);
        assert_int_equal(mkdir(obstacle, 0700), 0);
        shoal_set_flags(node, flags);
        assert_false(shoal_try_start(node));
        assert_int_equal(rmdir(obstacle), 0);
        shoal_set_flags(node, repeats ? flags : "");
        shoal_start(node);
        assert_int_equal(strcmp(pool_id(node), first) != 0, repeats);
    }
}

WORLD_TEST(leave_pool_that_names_the_present_pool_is_a_warning)
{
    struct scene scene = scene_begin(world);
    assert_int_equal(shoal_logged(scene.node, "leave-pool"), 0);
    shoal_configure(scene.node, "leave-pool = %s", pool_id(scene.node));
    shoal_stop(scene.node);
    shoal_start(scene.node);
    assert_int_equal(shoal_logged(scene.node, "leave-pool"), 1);
}

WORLD_TEST(new_pool_in_the_saved_file_has_the_keys_beside_it)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    add_pool(world, owner.scene.daemon, "second");
    edit_saved(node, world_text(world, "s|^pool.*|pool = %s/second.pool|; 1i leave-pool = %s",
                                world_folder(world), owner.first));
    shoal_stop(node);
    shoal_start(node);
    scene_await_work(node); // as the first node
    assert_int_equal(shoal_logged(node, "pool changed"), 1);
}

WORLD_TEST(variables_lead_into_a_private_pool)
{
    struct scene scene = scene_begin(world);
    struct shoal *node = scene.node;
    const char *second = add_pool_with(world, scene.daemon, "second", "secret = " SECRET);
    const char *first = pool_id(node);
    shoal_stop(node);
    shoal_configure(node, "first-node =");
    assert_true(setenv("SHOAL_POOL", second, 1) == 0 && setenv("SHOAL_LEAVE_POOL", first, 1) == 0);
    bool has_started = shoal_try_start(node);
    assert_true(unsetenv("SHOAL_POOL") == 0 && unsetenv("SHOAL_LEAVE_POOL") == 0 && has_started);
    world_until(world, node_peers(node) == 1, MINUTE);
}

WORLD_TEST(new_pool_after_a_private_one_is_private_unless_the_request_opens_it)
{
    struct owner owner = begin(scene_prepare(world));
    change(&owner, add_pool_with(world, owner.scene.daemon, "club", "secret = " SECRET),
           owner.scene.daemon);
    for (int opens = 0; opens <= 1; opens++) {
        const char *body =
            world_text(world, "{'pool':'new','pool_name':'n%d','hashrate':'1 kH/s'%s}", opens,
                       opens ? ",'private':'0'" : "");
        assert_int_equal(client_post(owner.admin, "settings/pool", body).status, 200);
        world_advance(world, MINUTE);
        struct json_value status = shoal_ask(owner.scene.node, "status");
        assert_string_equal(text_at(status, "pool.name"), opens ? "n1" : "n0");
        assert_int_equal(truth_at(shoal_ask(owner.scene.node, "dht"), "is_private"), !opens);
    }
}

WORLD_TEST(saved_price_stops_a_change_to_another_coin)
{
    struct scene scene = begin_with_file(world);
    struct shoal *node = scene.node;
    struct coin_daemon *scrypt = coin_daemon_new(world, "scrypt", "devchain-scrypt");
    shoal_configure(node, "pool = %s\nleave-pool = %s\ndaemon = %s",
                    add_pool(world, scrypt, "second"), pool_id(node), coin_daemon_url(scrypt));
    shoal_stop(node);
    edit_saved(node, "/^first-node/d; /^secret/d; $a coin-price = 5");
    assert_false(shoal_try_start(node));
    edit_saved(node, "/^coin-price/d");
    shoal_start(node);
    scene_await_work(node);
}

WORLD_TEST(card_that_only_first_node_locks_opens_without_leave_pool)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    const char *second = add_pool(world, owner.scene.daemon, "second");
    shoal_configure(node, "first-node = 1");
    struct answer refusal =
        client_post(owner.admin, "settings/pool", world_text(world, "{'pool':'%s'}", second));
    assert_int_equal(refusal.status, 409);
    assert_null(strstr(refusal.text, owner.first));
    shoal_configure(node, "first-node =");
    change(&owner, second, owner.scene.daemon);
}

WORLD_TEST(failed_start_after_a_change_in_settings_returns_to_the_pool)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    const char *second = add_pool(world, owner.scene.daemon, "second");
    // Without a seed, the start fails after the new store has its pool.
    client_post(owner.admin, "settings/pool", world_text(world, "{'pool':'%s'}", second));
    edit_saved(node, "/^seed/d");
    world_advance(world, MINUTE);
    assert_int_equal(shoal_logged(node, "pool changed"), 2);
    assert_memory_equal(pool_id(node), owner.first, 16);
}

WORLD_TEST(store_that_loses_its_pool_at_a_change_of_coin_is_not_used_for_the_new_one)
{
    struct owner owner = begin(scene_prepare(world));
    struct coin_daemon *scrypt = coin_daemon_new(world, "scrypt", "devchain-scrypt");
    pay(&owner, "ana.rig", nullptr);
    const char *second = add_pool(world, scrypt, "second");
    assert_true(damage_store(owner.scene.node, DAMAGE_PAYMENTS, 0));
    change(&owner, second, scrypt);
    assert_contains(json_as_text(world, payments_of(&owner, rig_address(owner.scene.rig))),
                    "\"damaged\"");
}

WORLD_TEST(gap_that_a_return_has_closed_stays_closed_in_the_pool_of_another_coin)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    struct coin_daemon *scrypt = coin_daemon_new(world, "scrypt", "devchain-scrypt");
    const char *block = pay(&owner, "ana.rig", nullptr),
               *second = add_pool(world, scrypt, "second");
    change(&owner, second, scrypt);
    shoal_stop(node);
    damage_first_payment(world_text(world, "%s/chain/%s.mdb", shoal_data(node), owner.first));
    shoal_start(node);
    scene_await_work(node);
    assert_contains(tax_file(node), "disk has damaged records");
    change(&owner, owner.first, owner.scene.daemon);
    coin_daemon_mine(owner.scene.daemon, 1);
    world_advance(world, 10 * MINUTE);
    change(&owner, second, scrypt);
    assert_contains(tax_file(node), block);
    assert_null(strstr(tax_file(node), "disk has damaged records"));
}
