// A node with more miners than it visits in one turn of its loop. The linker makes the steps
// short, because the world is slow with thousands of connections.
#include "stratum/stratum.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"

#define MINERS     40
#define STEP       3
#define DIFFICULTY (256 / 4294967296.0)

static bool *has_short_steps(void)
{
    static bool has;
    return &has;
}

static void end_short_steps(void *has)
{
    *(bool *)has = false;
}

struct short_step {
    stratum_line_visitor *visitor;
    void *context;
    size_t lines;
    struct channel_id last;
};

static void visit_if_in_step(void *context, const struct stratum_session_line *line)
{
    struct short_step *step = context;
    if (step->lines++ >= STEP)
        return;
    step->last = line->channel;
    step->visitor(step->context, line);
}

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
typeof(stratum_next_lines) __real_stratum_next_lines, __wrap_stratum_next_lines;

bool __wrap_stratum_next_lines(const struct stratum *stratum, struct stratum_walk *walk,
                               struct now now, stratum_line_visitor *visitor, void *context)
{
    if (!*has_short_steps() || walk->is_done)
        return __real_stratum_next_lines(stratum, walk, now, visitor, context);
    struct short_step step = {.visitor = visitor, .context = context};
    __real_stratum_next_lines(stratum, walk, now, visit_if_in_step, &step);
    if (step.lines > STEP)
        *walk = stratum_walk_behind(step.last);
    return walk->is_done;
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

static void connect_site(const struct scene *scene, struct rig *rigs[MINERS])
{
    for (size_t i = 0; i < MINERS; i++) {
        const char *name = world_text(scene->world, "ana.rig%zu", i);
        rigs[i] = rig_new(scene->node, &(struct rig_options){.name = name, .protocol = RIG_V1});
        rig_dial(rigs[i]);
    }
    world_advance(scene->world, SECOND);
}

static void check_lists(struct client *client, const char *address)
{
    request_abandon(client_begin_get(client, "miners"));
    assert_int_equal(count_at(client_read(client, "miners?from=%d", MINERS - 3), "miners"), 3);
    assert_int_equal(integer_at(client_read(client, "connect?address=%s", address), "connections"),
                     MINERS);
}

static void await_tip(struct world *world, struct rig *rigs[MINERS], const char *tip)
{
    for (size_t i = 0; i < MINERS; i++)
        world_until(world, rig_works_on(rigs[i], tip), 5 * MINUTE);
}

WORLD_TEST(all_miners_are_listed_and_fall_back_and_vote_and_return)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *first = foreign_pool_new(world, "first"),
                        *second = foreign_pool_new(world, "second");
    struct rig *rigs[MINERS];
    foreign_pool_settings(first)->difficulty = DIFFICULTY;
    *has_short_steps() = true;
    world_at_end(world, end_short_steps, has_short_steps());
    shoal_configure(scene.node, "upstream-url = first:3333, second:3333");
    shoal_configure(scene.node, "upstream-after = 5");
    shoal_configure(scene.node, "upstream-back = 5");
    shoal_start(scene.node);
    scene_await_work(scene.node);
    connect_site(&scene, rigs);
    struct client *client = client_with_role(scene.node, "viewer");
    check_lists(client, rig_address(rigs[0]));
    assert_int_equal(integer_at(shoal_ask(scene.node, "miners"), "total"), MINERS);

    coin_daemon_stop(scene.daemon);
    await_tip(world, rigs, foreign_pool_tip(first));
    // A verdict needs two votes, and these are counted in different turns.
    for (int i = 0; !rig_works_on(rigs[0], foreign_pool_tip(second)); i++) {
        struct rig *rig = rigs[i % 2 == 0 ? 0 : MINERS - 1];
        struct rig_share share = rig_find_difficulty(rig, DIFFICULTY);
        foreign_pool_settings(first)->rejected = share.hit.hash;
        assert_string_equal(rig_send(rig, &share), "accepted");
        assert_in_range(i, 0, 30);
        world_advance(world, 3 * SECOND);
    }
    coin_daemon_start(scene.daemon);
    await_tip(world, rigs, coin_daemon_tip(scene.daemon).id);
}
