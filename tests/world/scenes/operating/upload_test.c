// An admin restores a downloaded backup through the API, as Settings does.
#include <unistd.h>
#include "tests/world/actors/scene.h"
#include "tests/world/actors/socks_proxy.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/loans/loans.h"

#define PASSWORD   "correct horse battery"
#define PIECE_SIZE 16000 // the world's server takes no larger body

struct upload {
    struct shoal *node;
    struct client *admin;
    struct answer file;
    const char *path; // with its key
};

static struct upload begin_upload_as(struct client *admin, struct shoal *node, struct answer file,
                                     const char *identity)
{
    struct world *world = shoal_world(node);
    struct upload upload = {node, admin, file, nullptr};
    const char *path = world_text(world, "restore?bytes=%zu&identity=%s", file.size, identity);
    upload.path = world_text(world, "restore?upload=%s",
                             text_at(client_post(upload.admin, path, nullptr).json, "upload"));
    return upload;
}

static struct upload begin_upload(struct shoal *node, struct answer file, const char *identity)
{
    return begin_upload_as(client_with_role(node, "admin"), node, file, identity);
}

static struct answer send_piece(const struct upload *upload, size_t at, size_t size)
{
    const char *path = world_text(shoal_world(upload->node), "%s&offset=%zu", upload->path, at);
    return client_post_bytes(upload->admin, path, upload->file.text + at, size);
}

// Each piece goes twice, as after an answer that was lost. Returns the answer after the check.
static struct answer send_all(const struct upload *upload)
{
    struct world *world = shoal_world(upload->node);
    for (size_t at = 0; at < upload->file.size; at += PIECE_SIZE) {
        size_t size = upload->file.size - at < PIECE_SIZE ? upload->file.size - at : PIECE_SIZE;
        assert_int_equal(integer_at(send_piece(upload, at, size).json, "received"), at + size);
        if (at + size < upload->file.size)
            assert_int_equal(integer_at(send_piece(upload, at, size).json, "received"), at + size);
        world_advance(world, 100); // the rate limit
    }
    shoal_hold_tasks(upload->node, true);
    assert_string_equal(text_at(client_post(upload->admin, upload->path, nullptr).json, "state"),
                        "checking");
    assert_int_equal(client_post(upload->admin, "restore?bytes=1", nullptr).status, 409);
    shoal_hold_tasks(upload->node, false);
    world_advance(world, SECOND);
    return client_post(upload->admin, upload->path, nullptr);
}

static bool has_files(const struct upload *upload)
{
    return access(
               world_text(shoal_world(upload->node), "%s/restore.upload", shoal_data(upload->node)),
               F_OK) == 0;
}

static const char *identity_of(struct shoal *node)
{
    return text_at(shoal_ask(node, "dht"), "own.node_id");
}

WORLD_TEST(restore_keeps_the_proxy_that_the_owner_has_chosen)
{
    struct scene scene = scene_begin(world);
    struct answer file = client_get(client_with_role(scene.node, "admin"), "backup.tar");
    const char *saved = world_text(world, "%s/saved", world_folder(world));
    shoal_run(scene.node, "backup %s", saved);
    socks_proxy_new(world, "tor");
    assert_contains(
        client_post(client_with_role(scene.node, "admin"), "restore?bytes=1&proxy=tor", nullptr)
            .text,
        "the address of the proxy");
    // The setup page sends its proxy with the first request, and the second restore has none.
    static const char *const choices[] = {"keep&proxy=tor:9050", "keep"};
    for (size_t i = 0; i < 2; i++) {
        struct upload upload = begin_upload(scene.node, file, choices[i]);
        assert_string_equal(text_at(send_all(&upload).json, "state"), "restarting");
        world_advance(world, 5 * SECOND);
        assert_true(truth_at(shoal_ask(scene.node, "status"), "proxy.is_up"));
    }
    shoal_stop(scene.node);
    struct command_output restored = shoal_try(scene.node, "restore %s --replace", saved);
    assert_contains(restored.out, "restored to");
    assert_null(strstr(restored.error, "proxy"));
    shoal_start(scene.node);
    assert_true(truth_at(shoal_ask(scene.node, "status"), "proxy.is_up"));
}

// A template for containers may set the key to an empty value, and a backup then has that, too.
WORLD_TEST(empty_proxy_of_an_earlier_backup_does_not_replace_that_of_the_next)
{
    struct scene scene = scene_prepare(world);
    struct shoal *hidden = scene_add_node(&scene, "hidden"), *node = scene_add_node(&scene, "new");
    shoal_configure(scene.node, "proxy = \"\"");
    shoal_configure(hidden, "proxy = %s", socks_proxy_url(socks_proxy_new(world, "tor")));
    scene_start(&scene);
    shoal_start(hidden);
    shoal_start(node);
    struct shoal *const sources[] = {scene.node, hidden};
    for (size_t i = 0; i < 2; i++) {
        struct answer file = client_get(client_with_role(sources[i], "admin"), "backup.tar");
        struct upload upload = begin_upload(node, file, "new");
        assert_string_equal(text_at(send_all(&upload).json, "state"), "restarting");
        world_advance(world, 5 * SECOND);
    }
    assert_true(truth_at(shoal_ask(node, "status"), "proxy.is_up"));
}

WORLD_TEST(uploaded_backup_replaces_the_running_node)
{
    struct scene scene = scene_begin(world);
    const char *grain = rig_submit(scene.rig, SHARE_GRAIN), *identity = identity_of(scene.node);
    struct answer file = client_get(client_with_role(scene.node, "admin"), "backup.tar");
    shoal_stop(scene.node);
    struct shoal *node = scene_add_node(&scene, "other");
    shoal_start(node);
    static const char *const choices[] = {"new", "keep"};
    for (size_t i = 0; i < 2; i++) {
        struct upload upload = begin_upload(node, file, choices[i]);
        assert_string_equal(text_at(send_all(&upload).json, "state"), "restarting");
        world_advance(world, 5 * SECOND);
        assert_int_equal(strcmp(identity_of(node), identity) == 0, i == 1);
        struct json_value entry = json_first(json_get(shoal_ask(node, "audit"), "entries"));
        assert_string_equal(text_at(entry, "action"), "restore");
        assert_string_not_equal(text_at(entry, "token"), "");
        assert_string_equal(text_at(entry, "result"), "done");
        client_read(client_new(node, "visitor"), "shares/%s", grain);
    }
}

// Returns the note.
static const char *restore_as(struct client *admin, struct shoal *node, struct answer file,
                              const char *choices)
{
    struct upload upload = begin_upload_as(admin, node, file, choices);
    struct answer last = send_all(&upload);
    assert_string_equal(text_at(last.json, "state"), "restarting");
    world_advance(shoal_world(node), 5 * SECOND);
    return text_at(last.json, "note");
}

static struct client *sign_in(struct shoal *node)
{
    struct client *ada = client_new(node, "ada");
    assert_int_equal(client_sign_in(ada, "ada", PASSWORD, nullptr).status, 200);
    return ada;
}

static int status_for(struct client *client)
{
    return client_get(client, "audit").status;
}

WORLD_TEST(token_changes_no_account_with_the_backup_of_any_node)
{
    struct scene scene = scene_begin(world);
    struct shoal *node = scene_add_node(&scene, "other");
    shoal_run(scene.node, "account add ada --role admin <" PASSWORD);
    struct answer file = client_get(client_with_role(scene.node, "admin"), "backup.tar");
    shoal_stop(scene.node);
    shoal_start(node);
    struct client *token = client_with_role(node, "admin");
    assert_int_equal(client_post(token, "restore?bytes=1&take=all", nullptr).status, 403);
    for (size_t i = 1; i <= 2; i++) { // the first restore gives it the identity of the backup
        restore_as(token, node, file, "keep");
        assert_int_equal(count_at(shoal_ask(node, "accounts"), "accounts"), 0);
        assert_int_equal(count_at(client_read(token, "audit"), "entries"), 1 + i);
    }
    // The node still lacks the backup's account, so it is not simply the newer side.
    shoal_run(scene.node, "backup %s.saved --config %s.conf", shoal_data(scene.node),
              shoal_data(scene.node));
    shoal_stop(node);
    assert_int_equal(shoal_try(node, "restore %s.saved --replace", shoal_data(scene.node)).status,
                     1);
    shoal_run(node, "restore %s.saved --replace --keep", shoal_data(scene.node));
    shoal_run(node, "restore %s.saved --replace", shoal_data(scene.node));
}

WORLD_TEST(upload_over_the_same_node_keeps_its_access_unless_all_is_asked_for)
{
    struct scene scene = scene_prepare(world);
    struct shoal *node = scene.node;
    scene_use_setup(&scene);
    scene_start(&scene);
    shoal_run(node, "account add ada --role admin <" PASSWORD);
    struct answer file = client_get(sign_in(node), "backup.tar");
    struct client *later = client_with_role(node, "admin");
    client_post(later, "settings/seeds", "{'mode':'save','private':'1'}");
    world_advance(world, 15 * SECOND);

    assert_contains(restore_as(sign_in(node), node, file, "keep"), "chain/store.replaced (");
    assert_int_equal(status_for(later), 200);
    assert_true(truth_at(shoal_ask(node, "dht"), "is_private"));
    assert_contains(restore_as(sign_in(node), node, file, "keep&take=all"), "store.replaced.2 (");
    assert_int_equal(status_for(later), 401);
    assert_false(truth_at(shoal_ask(node, "dht"), "is_private"));
}

// As the browser does it.
WORLD_TEST(upload_says_which_side_counts_and_waits_for_the_owner)
{
    struct scene scene = scene_begin(world);
    struct shoal *node = scene_add_node(&scene, "moved");
    const char *token = shoal_run(scene.node, "token create --role admin --label both");
    struct client *old = client_new(scene.node, "owner"), *admin = client_new(node, "owner");
    token = world_text(world, "%.*s", (int)strcspn(token, "\n"), token);
    client_set_token(old, token);
    client_set_token(admin, token);
    shoal_run(scene.node, "backup %s.saved", shoal_data(scene.node));
    shoal_run(node, "restore %s.saved", shoal_data(scene.node));
    shoal_run(scene.node, "account add ada --role admin <" PASSWORD);
    struct answer file = client_get(old, "backup.tar");
    shoal_stop(scene.node);
    shoal_start(node);

    struct upload upload = begin_upload_as(admin, node, file, "keep&confirm=1");
    struct json_value ready = send_all(&upload).json;
    assert_string_equal(text_at(ready, "state"), "ready");
    assert_string_equal(text_at(ready, "side"), "backup");
    assert_false(truth_at(ready, "changes_pool"));
    shoal_run(node, "token create --role viewer --label meanwhile");
    const char *confirm = world_text(world, "%s&confirm=1", upload.path);
    assert_int_equal(client_post(admin, confirm, nullptr).status, 400);

    upload = begin_upload_as(admin, node, file, "keep");
    assert_int_equal(send_all(&upload).status, 409);
    upload = begin_upload_as(admin, node, file, "keep&confirm=1");
    assert_string_equal(text_at(send_all(&upload).json, "side"), "undecided");
    upload = begin_upload_as(admin, node, file, "keep&confirm=1&take=keep");
    assert_string_equal(text_at(send_all(&upload).json, "side"), "node");
    assert_int_equal(shoal_logged(node, "restarting"), 0);
    confirm = world_text(world, "%s&confirm=1", upload.path);
    assert_string_equal(text_at(client_post(admin, confirm, nullptr).json, "state"), "restarting");
    world_advance(world, 5 * SECOND);
    assert_int_equal(count_at(shoal_ask(node, "tokens"), "tokens"), 2);
}

WORLD_TEST(download_from_a_full_disk_is_whole_and_its_upload_hides_no_setting)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "coin-price = 7");
    scene_start(&scene);
    shoal_fill_disk(scene.node, true);
    const char *link = rig_submit(scene.rig, SHARE_LINK);
    struct answer file = client_get(client_with_role(scene.node, "admin"), "backup.tar");
    shoal_fill_disk(scene.node, false);
    struct upload upload = begin_upload(scene.node, file, "keep");
    assert_string_equal(text_at(send_all(&upload).json, "state"), "restarting");
    world_advance(world, 5 * SECOND);
    client_read(client_new(scene.node, "visitor"), "shares/%s", link);
    shoal_configure(scene.node, "coin-price =");
    assert_contains(shoal_run(scene.node, "reload"), "coin-price");
}

WORLD_TEST(restored_borrower_gets_no_daemon_and_keeps_its_unconfirmed_payment)
{
    struct scene scene = scene_begin(world);
    loans_set_lending(scene.node, true);
    struct shoal *node = loans_add_borrower(&scene, "home", scene.node);
    shoal_configure(node, "setup = 1");
    struct rig *rig = loans_start(&scene, node, "bo");
    assert_true(loans_find_block(&scene, rig));
    struct upload upload =
        begin_upload(node, client_get(client_with_role(node, "admin"), "backup.tar"), "keep");
    assert_string_equal(text_at(send_all(&upload).json, "state"), "restarting");
    world_advance(world, MINUTE);
    scene_await_work(node);
    assert_string_equal(text_at(shoal_ask(node, "status"), "borrowing.daemon"), "none");
    struct client *admin = client_with_role(node, "admin");
    assert_int_equal(
        count_at(client_read(admin, "addresses/%s/payments", rig_address(rig)), "unconfirmed"), 1);
}

WORLD_TEST(upload_that_may_not_or_does_not_end_changes_nothing)
{
    struct scene scene = scene_begin(world);
    struct client *admin = client_with_role(scene.node, "admin");
    struct answer file = client_get(admin, "backup.tar");
    assert_int_equal(
        client_post(client_with_role(scene.node, "operator"), "restore?bytes=1", nullptr).status,
        403);
    assert_contains(client_post(admin, "restore?bytes=64000000001", nullptr).text,
                    "limit is 64 GB");

    struct upload first =
        begin_upload(scene.node, (struct answer){.text = "ab", .size = 1}, "keep");
    assert_int_equal(send_piece(&first, 0, 2).status, 413);
    struct upload paused = begin_upload(scene.node, file, "keep");
    assert_int_equal(send_piece(&first, 0, 1).status, 409);
    assert_int_equal(send_piece(&paused, 0, 1000).status, 200);
    assert_true(has_files(&paused));
    world_advance(world, 6 * MINUTE);
    assert_false(has_files(&paused));
    assert_contains(send_piece(&paused, 1000, 1000).text, "This upload has ended");

    struct upload busy = begin_upload(scene.node, file, "keep");
    shoal_exhaust(scene.node, RESOURCE_THREADS); // its lane takes no task
    assert_int_equal(send_piece(&busy, 0, 1000).status, 503);
    assert_false(has_files(&busy));
    shoal_exhaust(scene.node, RESOURCE_NONE);

    struct net_loop *backup = shoal_ask_and_stay(scene.node, "backup/begin");
    struct upload during = begin_upload(scene.node, file, "keep");
    assert_contains(send_all(&during).text, "a backup is in progress");
    shoal_hang_up(backup);

    struct upload stopped = begin_upload(scene.node, file, "keep");
    shoal_stop(scene.node);
    assert_false(has_files(&stopped));
    assert_int_equal(shoal_logged(scene.node, "restarting"), 0);
}

// The restored node could not start, and would have no page on which to repair that.
WORLD_TEST(backup_with_a_server_key_and_no_certificate_is_refused)
{
    struct scene scene = scene_begin(world);
    shoal_run(scene.node, "certificate request");
    assert_int_equal(unlink(world_text(world, "%s/authority.key", shoal_data(scene.node))), 0);
    struct answer file = client_get(client_with_role(scene.node, "admin"), "backup.tar");
    struct upload upload = begin_upload(scene.node, file, "keep");
    assert_contains(send_all(&upload).text, "does not fit the server key");
}
