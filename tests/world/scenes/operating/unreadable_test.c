// A disk that fails for one kind of records, at the start or after it.
#include "sharechain/sharechain.h"
#include "sharechain/store/record.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"

static enum record_kind failing = RECORD_KINDS_COUNT; // none
static bool are_links_late;

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
enum found __real_record_get(struct store *store, enum record_kind kind, struct bytes_view key,
                             struct buffer *out);
enum found __wrap_record_get(struct store *store, enum record_kind kind, struct bytes_view key,
                             struct buffer *out);
enum found __real_record_each(struct store *store, const struct record_walk *walk);
enum found __wrap_record_each(struct store *store, const struct record_walk *walk);
enum found __real_sharechain_link_shares(const struct sharechain *chain, const struct hash256 *id,
                                         sharechain_credited_visitor *visit, void *context);
enum found __wrap_sharechain_link_shares(const struct sharechain *chain, const struct hash256 *id,
                                         sharechain_credited_visitor *visit, void *context);
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

enum found __wrap_record_get(struct store *store, enum record_kind kind, struct bytes_view key,
                             struct buffer *out)
{
    return kind == failing ? FOUND_LATER : __real_record_get(store, kind, key, out);
}

enum found __wrap_record_each(struct store *store, const struct record_walk *walk)
{
    return walk->kind == failing ? FOUND_LATER : __real_record_each(store, walk);
}

enum found __wrap_sharechain_link_shares(const struct sharechain *chain, const struct hash256 *id,
                                         sharechain_credited_visitor *visit, void *context)
{
    return are_links_late ? FOUND_LATER : __real_sharechain_link_shares(chain, id, visit, context);
}

static struct json_value page_of(const struct scene *scene)
{
    return client_read(client_with_role(scene->node, "viewer"), "addresses/%s",
                       rig_address(scene->rig));
}

WORLD_TEST(failed_read_refuses_the_start_and_replaces_nothing)
{
    static const enum record_kind kinds[] = {
        RECORD_NETWORK,        RECORD_CONTACT,         RECORD_FIRST_NODE,      RECORD_WORK_SALT,
        RECORD_PEER_BAN,       RECORD_MINER_BAN,       RECORD_ADDRESS,         RECORD_WORK_LOG,
        RECORD_WORKER_FIGURES, RECORD_WORK_REMAINDER,  RECORD_STANDINGS,       RECORD_NOTIFY_SECRET,
        RECORD_NOTIFY_STATE,   RECORD_NOTIFY_FAILURES, RECORD_NOTIFY_RECEIVER, RECORD_NOTIFY_ROSTER,
        RECORD_NOTIFY_OUTBOX,  RECORD_NOTIFY_HISTORY,  RECORD_NOTIFY_PAID,     RECORD_RULE_WARNING,
        RECORD_AUX_ONLY,       RECORD_RENEWED,         RECORD_FIRST_PAYEE,     RECORD_EARLIER_PAYEE,
        RECORD_NOTIFY_FOUND,   RECORD_NOTIFY_WATCH};
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "peer-proof = 1\nnotify = owners ntfy://ntfy");
    scene_start(&scene);
    rig_submit(scene.rig, SHARE_PLAIN);
    struct json_value before = page_of(&scene);
    shoal_stop(scene.node);
    for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
        failing = kinds[i];
        assert_false(shoal_try_start(scene.node));
        assert_int_equal(shoal_logged(scene.node, RECORD_UNREADABLE), i + 1);
    }
    failing = RECORD_KINDS_COUNT;
    shoal_start(scene.node);
    struct json_value after = page_of(&scene);
    assert_string_equal(text_at(after, "notifications_url"), text_at(before, "notifications_url"));
    assert_int_equal(integer_at(after, "shares.accepted"), 1);
}

// The shares tell which miner an auxiliary address belongs to, and a start reads them again.
WORLD_TEST(payment_of_the_auxiliary_coin_is_reported_once_the_shares_are_read)
{
    const char *payment = "\"event\":\"payment\"";
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "notify = http://hook/");
    coin_daemon_mine(scene.daemon, 10);
    coin_daemon_mine(scene.aux_daemon, 10);
    scene_start(&scene);
    scene_share_payouts(&scene);
    world_advance(world, MINUTE);
    rig_submit(scene.rig, SHARE_AUX_BLOCK);
    world_advance(world, MINUTE);
    shoal_stop(scene.node);
    coin_daemon_mine(scene.aux_daemon, 8);
    are_links_late = true; // the ledger gets the share of the block all the same
    shoal_start(scene.node);
    world_advance(world, 2 * MINUTE);
    are_links_late = false;
    world_advance(world, 2 * MINUTE);
    assert_int_equal(inbox_count(hook, payment), 1);
}

WORLD_TEST(block_that_is_submitted_after_a_late_read_is_logged_with_its_cause)
{
    struct scene scene = scene_begin(world);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 10 * SECOND);
    coin_daemon_stop(scene.daemon);
    failing = RECORD_FIND;
    struct coin_daemon *empty = coin_daemon_new(world, "daemon", "devchain");
    world_advance(world, MINUTE);
    failing = RECORD_KINDS_COUNT;
    assert_int_equal(coin_daemon_height(empty), HISTORY);
    world_until(world, coin_daemon_height(empty) == HISTORY + 1, MINUTE);
    assert_contains(shoal_log(scene.node), "not on the full node's chain");
}
