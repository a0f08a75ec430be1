// A device that keeps its factory's payout address gets no work, and its owner learns why.
#include <ctype.h>
#include <string.h>
#include "node/coin/address.h"
#include "node/coin/address_factory.h"
#include "tests/world/actors/scene.h"

#define BITAXE   "bc1qnp980s5fpp8l94p5cvttmtdqy8rvrq74qly2yrfmzkdsntqzlc5qkc4rkq"
#define NERDQAXE "bc1q7n70rumyv6lvu8avpml0c3uggvssfu52egum3q"

// The address of this chain with the same script.
static const char *converted(struct world *world, const struct chain_params *chain,
                             const char *factory)
{
    struct script script;
    char text[ADDRESS_SIZE_MAX];
    assert_int_equal(
        address_decode(chain_params_by_name("bitcoin"), factory, strlen(factory), &script),
        ADDRESS_OK);
    if (!chain_has_segwit(chain)) {
        const struct script segwit = script;
        script = (struct script){.size = 25, .bytes = {0x76, 0xa9, 20, [23] = 0x88, 0xac}};
        memcpy(script.bytes + 3, segwit.bytes + 2, 20);
    }
    assert_true(address_encode(chain, &script, text));
    return world_text(world, "%s", text);
}

static void assert_refused(const struct scene *scene, struct rig_options options)
{
    options.name = "ben.axe";
    options.host = "node"; // the alert has the reason only for a nearby miner
    options.server = "127.0.0.1";
    assert_false(rig_connect(rig_new(scene->node, &options)));
    world_advance(scene->world, 5 * SECOND);
    struct json_value status = shoal_ask(scene->node, "status");
    assert_string_equal(text_at(status, "alerts.0.code"), "login_refused");
    assert_contains(text_at(status, "alerts.0.text"), ADDRESS_FACTORY_WORDS);
}

WORLD_TEST(factory_address_is_refused_in_each_spelling)
{
    struct scene scene = scene_prepare(world);
    char capitals[ADDRESS_SIZE_MAX] = "";
    scene_start(&scene);
    const char *address = converted(world, scene.pool.chain, BITAXE);
    for (size_t i = 0; address[i] != '\0'; i++)
        capitals[i] = (char)toupper((unsigned char)address[i]);
    const char *const spellings[] = {address, capitals, BITAXE,
                                     converted(world, scene.pool.chain, NERDQAXE)};
    for (size_t i = 0; i < sizeof(spellings) / sizeof(spellings[0]); i++)
        assert_refused(&scene, (struct rig_options){.address = spellings[i]});
}

WORLD_TEST(factory_address_is_refused_for_the_second_coin)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    const char *address = converted(world, &scene.pool.aux_chain->params, NERDQAXE);
    assert_refused(&scene, (struct rig_options){.aux_address = address});
}
