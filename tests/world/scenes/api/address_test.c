// A CashAddr in all its forms, and an address of the other coin, wherever a node reads an address.
#include <string.h>
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

#define BARE      "qq063q3wdemv7e5ghgz3wwzm2unetpx8ng7gtellp3"
#define CASH      "bchreg:" BARE
#define TOKEN     "ZQ063Q3WDEMV7E5GHGZ3WWZM2UNETPX8NGEZC83E7Z" // the same payee
#define OF_CASH   "qr6m7j9njldwwzlg9v7v53unlr4jkmx6eylep8ekg2"
#define OLD_STYLE "mv7Lhu7rKv1zRn7SDZZRNhof4Hhvskibfi"

#define COUNT(all) (sizeof(all) / sizeof((all)[0]))

// The texts before and after the address in a request, and a text that the answer has only if it
// is about the payee CASH.
static const char *const paths[][3] = {
    {"addresses/", "", CASH},
    {"addresses/", "/payments", CASH},
    {"addresses/", "/payments.csv", CASH},
    {"addresses/", "/statement", CASH},
    {"addresses/", "/statement.csv", "cellar"},
    {"workers/", "?name=cellar", CASH},
    {"workers?address=", "", CASH},
    {"miners?address=", "", CASH},
    {"shares?address=", "", CASH},
    {"activity?address=", "", "cellar"},
    {"connect?address=", "", CASH},
    {"/api/client/", "", "cellar"},
};
static const char *const commands[][2] = {{"address", CASH},
                                          {"workers", "cellar"},
                                          {"payouts", CASH},
                                          {"payouts --csv", CASH},
                                          {"statement", CASH}};

static struct answer get(struct world *world, struct client *client, size_t path,
                         const char *address)
{
    return client_get(client, world_text(world, "%s%s%s", paths[path][0], address, paths[path][1]));
}

static struct rig *rig_with(const struct scene *scene, const char *address, const char *password)
{
    return rig_new(
        scene->node,
        &(struct rig_options){.name = "ben.cellar", .address = address, .password = password});
}

WORLD_TEST(every_form_of_a_cashaddr_is_the_same_payee)
{
    static const char *const forms[] = {
        CASH, BARE, "bchreg%3A" BARE, "BCHREG:" TOKEN,
        "%20%22" CASH "%3Flabel=a%2520long%2520name%2520of%2520a%2520miner%26amount=0.1%22"};
    struct scene scene = scene_prepare_cash(world);
    scene_start(&scene);
    struct rig *rig = rig_with(&scene, TOKEN, nullptr);
    assert_true(rig_connect(rig));
    world_until(world, rig_has_job(rig), MINUTE);
    rig_submit(rig, SHARE_BLOCK);
    world_advance(world, MINUTE);
    struct client *client = client_with_role(scene.node, "admin");
    assert_contains(client_get(client, "/metrics/workers").text,
                    "address=\"" CASH "\",worker=\"cellar\"");
    for (size_t i = 0; i < COUNT(paths); i++) {
        for (size_t k = 0; k < COUNT(forms); k++) {
            struct answer answer = get(world, client, i, forms[k]);
            assert_contains(answer.text, paths[i][2]);
            assert_int_equal(answer.status, 200);
        }
    }
    for (size_t i = 0; i < COUNT(commands); i++) {
        assert_contains(shoal_run(scene.node, "%s " CASH, commands[i][0]), commands[i][1]);
        assert_contains(shoal_run(scene.node, "%s " TOKEN, commands[i][0]), commands[i][1]);
    }
    rig_disconnect(rig);
    world_advance(world, MINUTE);
    shoal_run(scene.node, "forget " CASH " cellar");
    assert_int_equal(count_at(client_read(client, "workers?address=" BARE), "workers"), 0);
}

WORLD_TEST(owner_with_a_cashaddr_gets_its_notifications_and_refusals)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare_cash(world);
    shoal_configure(scene.node, "notify = " CASH " http://hook/file");
    scene_start(&scene);
    struct rig *rig = rig_with(&scene, BARE, nullptr);
    assert_true(rig_connect(rig));
    world_until(world, rig_has_job(rig), MINUTE);
    rig_submit(rig, SHARE_BLOCK);
    world_until(world, inbox_count(hook, CASH) > 0, HOUR);

    assert_false(rig_connect(rig_with(&scene, TOKEN, "solo=0")));
    struct client *client = client_with_role(scene.node, "admin");
    assert_true(truth_at(client_read(client, "connect?address=" CASH), "refused.0.has_address"));
    const char *other = rig_address(scene.rig);
    assert_false(
        truth_at(client_read(client, "connect?address=%s", other), "refused.0.has_address"));
}

static void assert_refused(const struct scene *scene, const char *address, const char *reason)
{
    struct world *world = scene->world;
    struct client *client = client_with_role(scene->node, "admin");
    for (size_t i = 0; i < COUNT(paths); i++)
        assert_contains(get(world, client, i, address).text, reason);
    const char *path =
        world_text(world, "addresses/%s/payments?chain=%s", address, scene->pool.chain->name);
    assert_contains(client_get(client, path).text, reason);
    const char *body = world_text(world, "{'url':'http://hook/','audience':'%s'}", address);
    assert_contains(client_post(client, "notifications/add", body).text, reason);
    for (size_t i = 0; i < COUNT(commands); i++) {
        const char *error = shoal_try(scene->node, "%s %s", commands[i][0], address).error;
        assert_contains(error, reason);
        assert_contains(error, address);
    }
    assert_contains(shoal_try(scene->node, "forget %s", address).error, reason);
}

WORLD_TEST(address_of_bitcoin_is_named_in_a_pool_of_bitcoin_cash)
{
    struct scene scene = scene_prepare_cash(world);
    scene_start(&scene);
    assert_refused(&scene, owner_address(world, "bitcoin", "ana"), "this is a Bitcoin address");
    assert_refused(&scene, OLD_STYLE, "Bitcoin's format");
}

WORLD_TEST(address_of_bitcoin_cash_is_named_in_another_pool)
{
    struct scene scene = scene_begin(world);
    assert_refused(&scene, OF_CASH, "this is a Bitcoin Cash address");
    assert_refused(&scene, "bitcoincash:" OF_CASH, "this is a Bitcoin Cash address");
    shoal_configure(scene.node, "notify = bitcoincash:" OF_CASH " http://hook/");
    shoal_run(scene.node, "reload");
    assert_contains(client_get(client_with_role(scene.node, "admin"), "notifications").text,
                    "this is a Bitcoin Cash address");
}
