#include "tests/world/scenes/stratum/hosting.h"
#include <math.h>
#include <stdlib.h>
#include "tests/world/client.h"

#define STEP_MS_MAX     (2 * MINUTE)
#define HASHES_PER_STEP 4
#define STEPS_PER_VISIT 4
#define DEVIATIONS      4

void hosting_configure(const struct scene *scene, struct shoal *node, const char *name,
                       unsigned percent)
{
    shoal_configure(node,
                    "stratum-listen-customers = 0.0.0.0:%d\nstratum-fee = %u\n"
                    "stratum-fee-address = %s",
                    CUSTOMER_PORT, percent,
                    owner_address(scene->world, scene->pool.chain->name, name));
    if (scene->aux_daemon != nullptr)
        shoal_configure(node, "stratum-fee-aux-address = %s",
                        owner_address(scene->world, "devchain-aux", name));
}

struct rig *hosting_connect(struct shoal *node, const char *name, const char *password)
{
    struct rig *rig = rig_new(
        node, &(struct rig_options){.name = name, .password = password, .port = CUSTOMER_PORT});
    assert_true(rig_connect(rig));
    world_until(shoal_world(node), rig_has_job(rig), MINUTE);
    return rig;
}

struct member {
    const char *name, *customer;
    struct shoal *node;
    struct rig *rig;
};

static double paid_by(struct shoal *node, const char *chain, const char *name)
{
    const char *path = world_text(shoal_world(node), "addresses/%s/payments?chain=%s",
                                  owner_address(shoal_world(node), chain, name), chain);
    struct json_value sums = value_at(client_get(client_new(node, "visitor"), path).json, "sums");
    double sats = 0;
    for (struct json_value row = json_first(sums); json_exists(row); row = json_next(row))
        sats += strtod(text_at(row, "amount_sats"), nullptr);
    return sats;
}

// The error of sampling follows from the number of grains, and from the steps in which the customer
// hashes: each falls into one slice.
static void assert_part(const struct member *member, struct shoal *witness, const char *chain,
                        unsigned percent, double steps)
{
    double fee = paid_by(witness, chain, member->name), wanted = percent / 100.0;
    double part = fee / (fee + paid_by(witness, chain, member->customer));
    double grains = number_at(shoal_ask(member->node, "status"), "stratum.grains");
    double error = sqrt(wanted * (1 - wanted) * (1 / grains + 1 / steps));
    print_message("%s on %s: %.3f %% of %.0f grains, standard error %.3f %%\n", member->customer,
                  chain, 100 * part, grains, 100 * error);
    assert_true(DEVIATIONS * error < wanted / 2); // else the scene would prove nothing
    assert_true(fabs(part - wanted) < DEVIATIONS * error);
}

void hosting_assert_fee(struct world *world, unsigned percent, int64_t ms)
{
    struct scene scene = scene_prepare_merged(world);
    struct member members[] = {{"olga", "steady", scene.node, nullptr},
                               {"piet", "restless", scene_add_node(&scene, "other"), nullptr}};
    for (size_t i = 0; i < 2; i++)
        hosting_configure(&scene, members[i].node, members[i].name, percent);
    scene_start(&scene);
    shoal_seed(members[1].node, scene.node);
    shoal_start(members[1].node);
    scene_wake_pool(&scene);
    scene_share_payouts(&scene);
    scene_await_work(members[1].node);
    rig_disconnect(scene.rig);
    for (size_t i = 0; i < 2; i++)
        members[i].rig = hosting_connect(members[i].node, members[i].customer, nullptr);
    size_t steps = 0;
    for (int64_t end = world_elapsed(world) + ms; world_elapsed(world) < end; steps++) {
        uint32_t draw;
        env_random_bytes(world_env(world), &draw, sizeof(draw));
        if (steps % STEPS_PER_VISIT == 0) {
            rig_disconnect(members[1].rig);
            assert_true(rig_connect(members[1].rig));
        }
        for (size_t i = 0; i < 2; i++) {
            world_advance(world, SECOND + draw % STEP_MS_MAX / 2);
            rig_mine(members[i].rig, HASHES_PER_STEP);
        }
    }
    world_advance(world, MINUTE);
    for (size_t i = 0; i < 2; i++) {
        assert_part(&members[i], members[1 - i].node, "devchain-scrypt", percent, (double)steps);
        assert_part(&members[i], members[1 - i].node, "devchain-aux", percent, (double)steps);
    }
}
