// A value that one place accepts, all accept: file, environment, flags, Settings and commands.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

// The commands of a world are split at spaces, so the values have this no-break space instead.
#define GAP "\xc2\xa0"

struct key {
    const char *name, *variable;
    const char *card, *member; // of Settings
};

struct value {
    const char *typed;
    const char *read;    // nullptr if it is refused
    const char *refusal; // a part of the message
};

struct places {
    struct scene scene;
    struct client *admin;
};

static struct places begin(struct world *world)
{
    struct scene scene = scene_prepare(world);
    scene_use_setup(&scene);
    scene_start(&scene);
    return (struct places){scene, client_with_role(scene.node, "admin")};
}

static void check_config(const struct places *places, const struct key *key,
                         const struct value *value, const char *flags)
{
    struct command_output output = shoal_try(places->scene.node, "config%s", flags);
    if (value->read == nullptr) {
        assert_contains(output.error, value->refusal);
        return;
    }
    assert_int_equal(output.status, 0);
    // In a section, a key is printed without the first word of its name.
    const char *dash = strrchr(key->name, '-');
    assert_contains(output.out, world_text(places->scene.world, "%s = %s\n",
                                           dash == nullptr ? key->name : dash + 1, value->read));
}

static void check_settings(const struct places *places, const struct key *key,
                           const struct value *value)
{
    struct world *world = places->scene.world;
    world_advance(world, 10 * SECOND); // stays below the rate limit
    struct answer answer = client_post(places->admin, world_text(world, "settings/%s", key->card),
                                       world_text(world, "{'%s':'%s'}", key->member, value->typed));
    assert_contains(answer.text, value->read == nullptr ? value->refusal : "\"is_saved\":true");
    if (value->read != nullptr)
        check_config(places, key, value, "");
}

static void check_key(const struct places *places, const struct key *key, const struct value *value)
{
    struct world *world = places->scene.world;
    const char *path = world_text(world, "%s/typed.conf", world_folder(world));
    FILE *file = fopen(path, "w");
    fprintf(file, "%s = %s\n", key->name, value->typed);
    fclose(file);
    check_config(places, key, value, world_text(world, " --config %s", path));
    check_config(places, key, value, world_text(world, " --%s %s", key->name, value->typed));
    setenv(key->variable, value->typed, 1);
    check_config(places, key, value, "");
    unsetenv(key->variable);
    check_settings(places, key, value);
}

WORLD_TEST(price_names_the_currency_unless_that_is_set)
{
    struct places places = begin(world);
    struct shoal *node = places.scene.node;
    assert_contains(shoal_run(node, "config --coin-price $85"), "currency = $\n");
    assert_contains(shoal_run(node, "config --power-price 0,3" GAP "eur"), "currency = EUR\n");
    assert_contains(shoal_run(node, "config --currency CAD --coin-price $85"), "currency = CAD\n");
    static const char *const cases[][3] = {
        {"{'coin_price':'$85','currency':''}", "is_saved", "$"},
        {"{'coin_price':'86'}", "is_saved", "$"},
        {"{'coin_price':'$85','currency':'CAD'}", "is_saved", "CAD"},
        {"{'coin_price':'$85','currency':'€'}", "is in $, but the currency is", "CAD"},
        {"{'coin_price':'80 €'}", "is_saved", "EUR"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        assert_contains(client_post(places.admin, "settings/prices", cases[i][0]).text,
                        cases[i][1]);
        world_advance(world, 10 * SECOND);
        assert_string_equal(text_at(client_read(places.admin, "status"), "prices.currency"),
                            cases[i][2]);
    }
}

WORLD_TEST(prices_are_read_alike_everywhere)
{
    static const struct key key = {"coin-price", "SHOAL_COIN_PRICE", "prices", "coin_price"};
    static const struct value values[] = {
        {"0,32", "0.32", nullptr},
        {"$85", "85", nullptr},
        {"86,5" GAP "€", "86.5", nullptr},
        {"87" GAP "USD", "87", nullptr},
        {"$61,000.5", "61000.5", nullptr},
        {"62.000,5", "62000.5", nullptr},
        {"63" GAP "000", "63000", nullptr},
        {"64’000", "64000", nullptr},
        {"1234,567", "1234.567", nullptr},
        {"0.125", "0.125", nullptr},
        {"+7.", "7", nullptr},
        {"6.5e004", "65000", nullptr},
        {"85.125", nullptr, "is ambiguous: write 85125 for thousands, or 85.1250 for decimals"},
        {"$1,200", nullptr, "is ambiguous: write 1200 for thousands, or 1.2000 for decimals"},
    };
    struct places places = begin(world);
    struct shoal *node = places.scene.node;
    const char *address = rig_address(places.scene.rig);
    rig_submit(places.scene.rig, SHARE_BLOCK);
    world_advance(world, MINUTE);
    for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++) {
        const struct value *value = &values[i];
        check_key(&places, &key, value);
        struct command_output csv = shoal_try(node, "payouts --csv --price %s", value->typed);
        if (value->read == nullptr) {
            assert_contains(csv.error, value->refusal);
            continue;
        }
        assert_contains(csv.out, world_text(world, ",%s,", value->read));
        assert_string_equal(shoal_run(node, "statement %s --csv --sum %s", address, value->typed),
                            shoal_run(node, "statement %s --csv --sum %s", address, value->read));
    }
    assert_contains(shoal_try(node, "statement %s --sum 1,200", address).error,
                    "write 1200 for thousands, or 1.2000 for decimals");
}

WORLD_TEST(addresses_are_read_alike_everywhere)
{
    static const struct key seed = {"seed", "SHOAL_SEED", "seeds", "seeds"};
    static const struct key daemon = {"daemon", "SHOAL_DAEMON", "daemon", "url"};
    static const struct key contact = {"stratum-address", "SHOAL_STRATUM_ADDRESS", "hosts",
                                       "stratum_address"};
    struct places places = begin(world);
    shoal_start(scene_add_node(&places.scene, "peer"));
    const char *url = coin_daemon_url(places.scene.daemon), *host_port = url + strlen("http://");
    const struct {
        const struct key *key;
        struct value value;
    } cases[] = {
        {&seed, {"peer", "peer:8400", nullptr}},
        {&seed, {"daemon:1,peer", "daemon:1, peer:8400", nullptr}},
        {&seed, {"seed=peer:8400", "peer:8400", nullptr}},
        {&seed, {"peer,2001:db8::1,[::1]", "peer:8400, [2001:db8::1]:8400, [::1]:8400", nullptr}},
        {&seed, {"8400", nullptr, "has no valid host"}},
        {&seed, {"192.0.2.1.8400", nullptr, "has no valid host"}},
        {&seed, {"192.0.2.300", nullptr, "has no valid host"}},
        {&seed, {"peer..example", nullptr, "has no valid host"}},
        {&daemon, {host_port, url, nullptr}},
        {&daemon, {world_text(world, "btcrpc://%s", host_port), url, nullptr}},
        {&daemon, {"8332", nullptr, "is neither a URL nor HOST:PORT"}},
        {&daemon, {"192.0.2.1.8332", nullptr, "is neither a URL nor HOST:PORT"}},
        {&daemon, {world_text(world, "https//%s", host_port), nullptr, "is neither a URL nor"}},
        {&daemon, {world_text(world, "htps://%s", host_port), nullptr, "begins with neither http"}},
        {&daemon, {world_text(world, "tcp://%s", host_port), nullptr, "begins with neither http"}},
        {&contact, {"stratum+tcp://pool.example:3333/", "pool.example:3333", nullptr}},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        check_key(&places, cases[i].key, &cases[i].value);
}
