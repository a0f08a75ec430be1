// The request "changes", and which answers may be compressed. tests/e2e/web/changes.mjs applies
// patches, and has gzip on the wire.
#include <string.h>
#include "node/base/json/patch.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"

#define UNKNOWN "0123456789ab"

static size_t *comparisons(void)
{
    static size_t count;
    return &count;
}

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
typeof(json_patch_write) __real_json_patch_write, __wrap_json_patch_write;

bool __wrap_json_patch_write(struct buffer *out, struct json_value before, struct json_value after)
{
    ++*comparisons();
    return __real_json_patch_write(out, before, after);
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

static struct answer renew(struct world *world, struct client *client, const struct answer *read)
{
    return client_get(client, world_text(world, "changes?since=%s", read->reply.version));
}

static bool has_patch(struct answer answer)
{
    assert_int_equal(count_at(answer.json, "changes"), 1);
    return !json_is_null(value_at(answer.json, "changes.0"));
}

WORLD_TEST(full_charts_that_move_on_have_a_small_patch)
{
    struct scene scene = scene_begin(world);
    struct client *client = client_new(scene.node, "visitor");
    for (int i = 0; i < 40; i++) {
        rig_submit(scene.rig, SHARE_PLAIN);
        world_advance(world,
                      3 * MINUTE - (i == 39 ? world_elapsed(world) % MINUTE + 5 * SECOND : 0));
    }
    struct answer whole = client_get(client, "activity");
    rig_submit(scene.rig, SHARE_PLAIN);
    world_advance(world, 10 * SECOND); // into the next step of all three
    struct answer changes = renew(world, client, &whole), next = client_get(client, "activity");
    assert_string_equal(text_at(changes.json, "changes.0.0"), next.reply.version);
    assert_contains(changes.text, "\"shift\":1");
    assert_in_range(changes.size, 1, whole.size / 15);
}

WORLD_TEST(visitors_share_a_patch_until_the_document_changes)
{
    struct scene scene = scene_begin(world);
    struct client *first = client_new(scene.node, "first");
    struct answer status = client_get(first, "status"), workers = client_get(first, "workers");
    const char *path =
        world_text(world, "changes?since=%s,%s", status.reply.version, workers.reply.version);
    for (int round = 0; round < 2; round++) {
        world_advance(world, 3 * SECOND);
        *comparisons() = 0;
        struct answer changes = client_get(first, path);
        for (int i = 0; i < 5; i++) {
            struct client *other = client_new(scene.node, world_text(world, "visitor%d", i));
            assert_string_equal(client_get(other, path).text, changes.text);
        }
        assert_int_equal(*comparisons(), 2);
        workers = client_get(first, "workers");
        assert_string_equal(text_at(changes.json, "changes.1.0"), workers.reply.version);
    }
}

WORLD_TEST(version_serves_only_its_role_and_question_and_expires)
{
    struct scene scene = scene_begin(world);
    struct client *visitor = client_new(scene.node, "visitor");
    struct client *admin = client_with_role(scene.node, "admin");
    struct answer config = client_get(admin, "config");
    struct answer own = renew(world, admin, &config), foreign = renew(world, visitor, &config);
    assert_true(has_patch(own));
    assert_false(has_patch(foreign));
    assert_string_not_equal(text_at(own.json, "session"), text_at(foreign.json, "session"));
    struct answer few = client_get(admin, "links?limit=5"), many = client_get(admin, "links");
    assert_string_not_equal(few.reply.version, many.reply.version);
    world_advance(world, MINUTE);
    client_read(admin, "status");
    assert_false(has_patch(renew(world, admin, &config)));
}

WORLD_TEST(only_what_the_public_may_read_is_compressed)
{
    static const char *const secret[] = {"session", "config", "invitation", "notifications",
                                         "tokens",  "miners", "peers"};
    struct scene scene = scene_begin(world);
    struct client *admin = client_with_role(scene.node, "admin");
    assert_true(client_get(client_new(scene.node, "visitor"), "miners").reply.may_compress);
    assert_true(client_get(admin, "workers").reply.may_compress);
    for (size_t i = 0; i < sizeof(secret) / sizeof(*secret); i++) {
        struct answer answer = client_get(admin, secret[i]);
        assert_int_equal(answer.status, 200);
        assert_false(answer.reply.may_compress);
    }
}

WORLD_TEST(closed_node_compresses_changed_numbers_but_no_texts)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "http-public = 0");
    scene_start(&scene);
    struct client *viewer = client_with_role(scene.node, "viewer");
    struct answer workers = client_get(viewer, "workers");
    assert_false(workers.reply.may_compress);
    assert_int_equal(renew(world, client_new(scene.node, "visitor"), &workers).status, 401);
    world_advance(world, 2 * SECOND);
    assert_true(renew(world, viewer, &workers).reply.may_compress);
    rig_submit(rig_start_with(scene.node, "ben.guess", RIG_ANY, ""), SHARE_PLAIN);
    world_advance(world, 2 * SECOND);
    struct answer changes = renew(world, viewer, &workers);
    assert_contains(changes.text, "guess");
    assert_false(changes.reply.may_compress);
    assert_false(renew(world, viewer, &workers).reply.may_compress); // the kept patch
}

WORLD_TEST(each_version_is_checked_and_counts_as_a_request)
{
    static const char *const wrong[] = {"x", "0123456789AB", (UNKNOWN ","), (UNKNOWN "0"), ""};
    struct client *client = client_new(scene_begin(world).node, "visitor");
    for (size_t i = 0; i < sizeof(wrong) / sizeof(*wrong); i++) {
        struct answer answer = client_get(client, world_text(world, "changes?since=%s", wrong[i]));
        assert_string_equal(text_at(answer.json, "parameter"), "since");
    }
    const char *path = "changes?since=" UNKNOWN;
    for (int i = 1; i < 16; i++)
        path = world_text(world, "%s," UNKNOWN, path);
    assert_int_equal(count_at(client_get(client, path).json, "changes"), 16);
    assert_int_equal(client_get(client, world_text(world, "%s," UNKNOWN, path)).status, 400);
    int served = 0;
    while (served < 30 && client_get(client, path).status == 200)
        served++;
    assert_in_range(served, 5, 20);
}

WORLD_TEST(large_answer_leaves_out_further_patches)
{
    struct scene scene = scene_begin(world);
    struct client *client = client_new(scene.node, "visitor");
    struct answer few = client_get(client, "workers");
    for (int i = 0; i < 40; i++)
        rig_start(scene.node, world_text(world, "ana.rig%d", i));
    world_advance(world, 2 * SECOND);
    const char *path = world_text(world, "changes?since=%s", few.reply.version);
    for (int i = 1; i < 16; i++)
        path = world_text(world, "%s,%s", path, few.reply.version);
    struct answer changes = client_get(client, path);
    assert_in_range(changes.size, 256 << 10, 320 << 10);
    assert_int_equal(count_at(changes.json, "changes"), 16);
    assert_true(json_is_null(value_at(changes.json, "changes.15")));
}
