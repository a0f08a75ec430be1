// The pages, notifications and settings of a node without a daemon.
#include <string.h>
#include <sys/stat.h>
#include "node/io/private_file.h"
#include "tests/world/actors/cheat.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"
#include "tests/world/scenes/notifications/lasting.h"

struct owner {
    struct scene scene; // its node lends
    struct shoal *node;
    struct client *admin;
    struct inbox *hook;
    struct rig *rig;
};

static struct json_value status_of(const struct owner *owner)
{
    return shoal_ask(owner->node, "status");
}

static bool has(const struct owner *owner, const char *path, const char *text)
{
    return json_text_equals(value_at(status_of(owner), path), text);
}

static size_t notified(const struct owner *owner, const char *kind)
{
    return inbox_count(owner->hook, world_text(owner->scene.world, "\"event\":\"%s\"", kind));
}

static const char *save(const struct owner *owner, struct client *admin, const char *card,
                        const char *members)
{
    struct world *world = owner->scene.world;
    world_advance(world, SECOND); // stays below the rate limit
    struct answer answer = client_post(admin, world_text(world, "settings/%s", card),
                                       world_text(world, "{'mode':'save',%s}", members));
    assert_contains(answer.text, "\"is_saved\":true");
    return text_at(answer.json, "result");
}

static struct lasting lasting_of(const struct owner *owner)
{
    return (struct lasting){.node = owner->node, .hook = owner->hook, .span_ms = 3 * MINUTE};
}

// A node with a peer, but without daemons and without permission to borrow.
static struct owner join(struct scene scene)
{
    scene_start(&scene);
    struct owner owner = {.scene = scene,
                          .node = scene_add_node(&scene, "home"),
                          .hook = inbox_new(scene.world, "hook")};
    shoal_configure(owner.node, "daemon =\naux-daemon =\nnotify = http://hook/");
    shoal_seed(owner.node, scene.node);
    shoal_start(owner.node);
    owner.admin = client_with_role(owner.node, "admin");
    world_until(scene.world, node_peers(owner.node) == 1, MINUTE);
    return owner;
}

static const char *id_of(struct shoal *node)
{
    return text_at(shoal_ask(node, "dht"), "own.node_id");
}

static const char *set_lending(const struct owner *owner, bool is_on)
{
    return save(owner, client_with_role(owner->scene.node, "admin"), "templates",
                is_on ? "'lend':'1'" : "'lend':'0'");
}

static void trust(const struct owner *owner, const char *id)
{
    save(owner, owner->admin, "templates", world_text(owner->scene.world, "'lenders':'%s'", id));
}

static void lend(const struct owner *owner)
{
    assert_contains(set_lending(owner, true), "The node lends its templates.");
    trust(owner, id_of(owner->scene.node));
}

static struct owner borrow(struct scene scene)
{
    struct owner owner = join(scene);
    lend(&owner);
    assert_contains(save(&owner, owner.admin, "daemon", "'place':'none'"), "borrows its templates");
    scene_await_work(owner.node);
    world_advance(scene.world, MINUTE); // notifications begin at their next look
    owner.rig = rig_start(owner.node, "bo.rig");
    return owner;
}

static void add_daemon(const struct owner *owner, const char *card, struct coin_daemon *daemon)
{
    save(owner, owner->admin, card,
         world_text(owner->scene.world, "'url':'%s'", coin_daemon_url(daemon)));
}

static void mine_slowly(const struct owner *owner, struct coin_daemon *daemon, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        coin_daemon_mine(daemon, 1);
        world_advance(owner->scene.world, 5 * SECOND);
    }
}

static struct answer get(const struct owner *owner, const char *what)
{
    world_advance(owner->scene.world, 2 * SECOND); // an answer is reused for a second
    return client_get(owner->admin, world_text(owner->scene.world, "addresses/%s%s",
                                               rig_address(owner->rig), what));
}

WORLD_TEST(node_borrows_only_when_asked_and_names_the_remedy_without_a_lender)
{
    struct owner owner = join(scene_prepare(world));
    lend(&owner);
    world_advance(world, 2 * MINUTE);
    assert_true(has(&owner, "borrowing.state", "off") && has(&owner, "banner.code", "daemon"));
    assert_int_equal(client_get(owner.admin, "/healthz").status, 503);

    set_lending(&owner, false);
    save(&owner, owner.admin, "daemon", "'place':'none'");
    world_until(world, has(&owner, "banner.code", "no_lender"), MINUTE);
    struct command_output output = shoal_try(owner.node, "status --check");
    assert_int_not_equal(output.status, 0);
    assert_contains(output.out, "no peer lends it a template");
    assert_contains(text_at(status_of(&owner), "banner.advice"), "enter its URL (set daemon)");
    assert_string_equal(text_at(status_of(&owner), "banner.level"), "error");
    assert_int_equal(client_get(owner.admin, "/healthz").status, 503);
    world_until(world, inbox_count(owner.hook, "no peer lends") == 1, 3 * MINUTE);
    const struct lasting lasting = lasting_of(&owner);
    lasting_keep("no_lender", &lasting);

    set_lending(&owner, true);
    lasting_end("no_lender", &lasting);
    assert_true(has(&owner, "borrowing.state", "active"));
    assert_int_equal(integer_at(shoal_ask(owner.scene.node, "status"), "lending.borrowers"), 1);
    assert_contains(shoal_run(owner.scene.node, "status"), "to 1 node");
}

WORLD_TEST(borrower_is_healthy_and_is_urged_calmly)
{
    struct owner owner = borrow(scene_prepare(world));
    for (int i = 0; i < 6; i++) {
        rig_submit(owner.rig, SHARE_LINK);
        mine_slowly(&owner, owner.scene.daemon, 1);
        world_advance(world, 5 * MINUTE);
    }
    struct answer health = client_get(owner.admin, "/healthz");
    assert_int_equal(health.status, 200);
    assert_string_equal(json_as_text(world, value_at(health.json, "problems")), "[\"borrowing\"]");
    assert_contains(shoal_run(owner.node, "status --check"), "withhold");
    assert_string_equal(text_at(status_of(&owner), "banner.level"), "warning");
    assert_false(truth_at(status_of(&owner), "job.is_stale"));
    assert_int_equal(count_at(shoal_ask(owner.node, "daemons"), "daemons"), 0);
    assert_true(truth_at(shoal_ask(owner.node, "template"), "template.is_borrowed"));
    assert_true(client_metric(owner.admin, "shoal_borrowing{state=\"active\"}") == 1);
    assert_true(json_is_text(value_at(status_of(&owner), "borrowing.lender")));
    assert_true(json_is_null(
        value_at(client_read(client_new(owner.node, "guest"), "status"), "borrowing.lender")));
    assert_int_equal(notified(&owner, "problem"), 1);
    assert_int_equal(shoal_logged(owner.node, "Z error "), 1);
    assert_int_equal(inbox_count(owner.hook, "borrows its devchain templates"), 1);
}

static const char *problems_of(const struct owner *owner)
{
    return json_as_text(owner->scene.world,
                        value_at(client_get(owner->admin, "/healthz").json, "problems"));
}

WORLD_TEST(owner_of_empty_blocks_is_told_of_the_fees_until_a_lender_is_trusted)
{
    struct owner owner = join(scene_prepare(world));
    set_lending(&owner, true);
    assert_contains(save(&owner, owner.admin, "daemon", "'place':'none'"), "earn no fees");
    world_until(world, inbox_count(owner.hook, "gives up the fees") == 1, 5 * MINUTE);
    assert_true(has(&owner, "borrowing.source", "empty")); // though its seed lends
    assert_true(json_is_null(value_at(status_of(&owner), "borrowing.lender")));
    assert_string_equal(problems_of(&owner), "[\"borrowing\"]");
    assert_contains(shoal_run(owner.node, "status --check"), "mines empty devchain blocks");
    assert_contains(text_at(status_of(&owner), "banner.advice"), "enter its URL (set daemon)");
    assert_true(client_metric(owner.admin, "shoal_borrowing_source{source=\"empty\"}") == 1);

    trust(&owner, id_of(owner.scene.node));
    world_until(world, has(&owner, "borrowing.source", "trusted"), MINUTE);
}

WORLD_TEST(node_that_needs_a_lender_never_borrows_from_strangers)
{
    struct owner owner = join(scene_prepare_merged(world));
    set_lending(&owner, true);
    shoal_configure(owner.node, "borrow-templates = 1");
    shoal_ask(owner.node, "config/reload");
    world_advance(world, 5 * MINUTE);
    assert_true(has(&owner, "borrowing.state", "seeking"));
    assert_true(has(&owner, "aux_borrowing.state", "seeking"));
    assert_int_equal(integer_at(shoal_ask(owner.scene.node, "status"), "lending.borrowers"), 0);
    assert_true(has(&owner, "banner.code", "no_lender"));
    assert_contains(problems_of(&owner), "aux_no_lender");
    const char *advice = text_at(status_of(&owner), "banner.advice");
    assert_contains(advice, "(set daemon)");
    assert_contains(advice, "(set lender)");
    assert_contains(advice, "(upstream-url)");
    assert_contains(text_at(status_of(&owner), "aux_borrowing.advice"), "(set lender)");

    // The key of the seed line has the same form, but is not the id of any node.
    trust(&owner, text_at(shoal_ask(owner.scene.node, "dht"), "own.dht_key"));
    world_advance(world, MINUTE);
    assert_contains(text_at(status_of(&owner), "banner.text"), "no trusted lender is connected");
    trust(&owner, id_of(owner.scene.node));
    world_until(world, has(&owner, "aux_borrowing.source", "trusted"), MINUTE);
    world_until(world, strstr(problems_of(&owner), "no_lender") == nullptr, MINUTE);
}

WORLD_TEST(search_for_a_lender_ends_when_the_owner_gives_up_merged_mining)
{
    struct scene scene = scene_prepare_merged(world);
    const struct lasting lasting = {
        .node = scene.node, .hook = inbox_new(world, "hook"), .span_ms = 3 * MINUTE};
    shoal_configure(scene.node, "aux-daemon =\naux-required = 0\nborrow-templates = 1");
    shoal_configure(scene.node, "notify = http://hook/");
    shoal_start(scene.node);
    lasting_keep("aux_no_lender", &lasting);
    shoal_configure(scene.node, "borrow-templates = 0");
    shoal_reload(scene.node);
    lasting_end("aux_no_lender", &lasting);
}

static void mine_aux_block(void *daemon)
{
    coin_daemon_mine(daemon, 1);
}

// After a start, the node uses the daemon until it has stood still for long enough again.
WORLD_TEST(loan_for_a_daemon_without_new_blocks_outlasts_a_restart)
{
    struct owner owner = join(scene_prepare_merged(world));
    struct coin_daemon *stuck = coin_daemon_new(world, "stuck", "devchain-aux");
    coin_daemon_connect(stuck, owner.scene.aux_daemon);
    coin_daemon_isolate(stuck, true);
    lend(&owner);
    shoal_configure(owner.node, "daemon = %s\naux-daemon = %s\nborrow-templates = 1",
                    coin_daemon_url(owner.scene.daemon), coin_daemon_url(stuck));
    shoal_reload(owner.node);
    mine_slowly(&owner, owner.scene.aux_daemon, 3);
    rig_submit(owner.scene.rig, SHARE_LINK);
    struct lasting lasting = lasting_of(&owner);
    lasting.step = mine_aux_block;
    lasting.context = owner.scene.aux_daemon;
    lasting.step_ms = MINUTE;
    lasting_keep("aux_borrowing", &lasting);
    coin_daemon_isolate(stuck, false);
    lasting_end("aux_borrowing", &lasting);
}

WORLD_TEST(end_of_a_loan_is_good_news_only_with_other_work)
{
    struct owner owner = borrow(scene_prepare(world));
    const struct lasting lasting = lasting_of(&owner);
    lasting_keep("borrowing", &lasting);
    owner.admin = client_with_role(owner.node, "admin");
    set_lending(&owner, false);
    world_until(world, inbox_count(owner.hook, "has no devchain work") == 1, 10 * MINUTE);
    save(&owner, owner.admin, "templates", "'borrow':'0'");
    world_advance(world, 3 * MINUTE);
    assert_int_equal(notified(&owner, "solved"), 0);
    add_daemon(&owner, "daemon", owner.scene.daemon);
    lasting_end("borrowing", &lasting);
}

static void claim_too_much(struct block_template *lent)
{
    lent->coinbase_value++;
}

WORLD_TEST(barred_lender_is_named_with_cause_and_time_left)
{
    struct scene scene = scene_prepare_merged(world);
    cheat_lend_edited(cheat_new(scene.node), COIN_AUX, claim_too_much);
    struct owner owner = borrow(scene);
    const char *words =
        world_text(world, "The lender %.12s has spoiled a block, and is barred for another ",
                   id_of(scene.node));
    rig_submit(owner.rig, SHARE_BLOCK);
    world_until(world, inbox_count(owner.hook, words) > 0, 20 * MINUTE);
    const char *text = text_at(status_of(&owner), "aux_borrowing.text");
    assert_contains(text, words);
    world_advance(world, 61 * MINUTE);
    assert_string_not_equal(text_at(status_of(&owner), "aux_borrowing.text"), text);
}

WORLD_TEST(parameter_strangers_has_no_effect)
{
    struct owner owner = join(scene_prepare_merged(world));
    set_lending(&owner, true);
    for (int value = 0; value <= 1; value++) {
        save(&owner, owner.admin, "templates",
             world_text(world, "'borrow':'1','strangers':'%d'", value));
        world_advance(world, MINUTE);
        assert_true(has(&owner, "borrowing.state", "seeking"));
    }
}

WORLD_TEST(borrower_starts_without_an_error_unless_its_configured_daemon_fails)
{
    struct owner owner = borrow(scene_prepare_merged(world));
    const char *unusable = "coin daemon not usable", *calm = "borrowing templates until";
    size_t before = shoal_logged(owner.node, unusable);
    assert_true(before > 0); // it did not borrow at its first start
    shoal_stop(owner.node);
    size_t log_size = strlen(shoal_log(owner.node));
    shoal_start(owner.node);
    scene_await_work(owner.node);
    assert_contains(shoal_log(owner.node) + log_size, calm);
    assert_null(strstr(shoal_log(owner.node) + log_size, unusable));
    assert_null(strstr(shoal_log(owner.node) + log_size, "Z error "));

    struct coin_daemon *own = coin_daemon_new(world, "own", "devchain-scrypt");
    owner.admin = client_with_role(owner.node, "admin");
    coin_daemon_connect(own, owner.scene.daemon);
    add_daemon(&owner, "daemon", own);
    coin_daemon_stop(own);
    world_until(world, strstr(shoal_log(owner.node) + log_size, unusable) != nullptr, MINUTE);
}

WORLD_TEST(summary_reminds_a_borrower_to_add_a_daemon)
{
    world_advance(world, 8 * HOUR - 10 * MINUTE); // the summary is due at 8:00
    struct owner owner = borrow(scene_prepare(world));
    rig_submit(owner.rig, SHARE_LINK);
    mine_slowly(&owner, owner.scene.daemon, 1); // its header confirms the clock
    world_until(world, notified(&owner, "summary") == 1, 25 * HOUR); // in any time zone
    assert_int_equal(inbox_count(owner.hook, "still borrows templates. With a synced full"), 1);
    assert_int_equal(inbox_count(owner.hook, "no confirmed payment"), 1);
}

WORLD_TEST(syncing_daemon_brings_the_proposal_and_then_shows_its_progress)
{
    struct owner owner = join(scene_prepare(world));
    struct coin_daemon *own = coin_daemon_new(world, "own", "devchain");
    lend(&owner);
    coin_daemon_connect(own, owner.scene.daemon);
    coin_daemon_mine(own, 3);
    coin_daemon_set_headers(own, HISTORY + 900);
    add_daemon(&owner, "daemon", own);
    world_until(world, has(&owner, "borrowing.daemon", "syncing"), MINUTE);
    assert_contains(text_at(status_of(&owner), "banner.advice"), "set borrow-templates = 1");

    save(&owner, owner.admin, "templates", "'borrow':'1'");
    world_until(world, has(&owner, "banner.code", "borrowing"), MINUTE);
    assert_contains(text_at(status_of(&owner), "borrowing.advice"), "at block 2103 of 3000");
    assert_false(truth_at(status_of(&owner), "job.is_stale"));
    assert_true(client_metric(owner.admin, "shoal_daemon_sync_wanted_height") == HISTORY + 900);
    world_advance(world, 2 * MINUTE);

    // A daemon that fails is worth a warning, but miners are served.
    coin_daemon_stop(own);
    world_until(world, has(&owner, "banner.code", "daemon"), MINUTE);
    assert_string_equal(text_at(status_of(&owner), "banner.level"), "warning");
    assert_contains(shoal_run(owner.node, "status --check"), "withhold");

    coin_daemon_set_headers(own, 0);
    coin_daemon_start(own);
    world_until(world, inbox_count(owner.hook, "borrows its devchain templates\\\" lasted") == 1,
                5 * MINUTE);
    assert_true(has(&owner, "borrowing.state", "standby"));
}

WORLD_TEST(block_that_is_first_reported_after_a_restart_is_unconfirmed)
{
    struct owner owner = borrow(scene_prepare(world));
    rig_submit(owner.rig, SHARE_BLOCK);
    world_until(world, notified(&owner, "unconfirmed_block") == 1, MINUTE);
    rig_submit(owner.rig, SHARE_BLOCK); // its notification waits for the end of a pause
    world_advance(world, 2 * SECOND);
    shoal_stop(owner.scene.node);
    shoal_stop(owner.node);
    shoal_start(owner.node);
    world_until(world, notified(&owner, "unconfirmed_block") == 2, 2 * MINUTE);
    assert_int_equal(notified(&owner, "block"), 0);
}

WORLD_TEST(payments_are_unconfirmed_everywhere_until_a_daemon_confirms_or_removes_them)
{
    struct owner owner = borrow(scene_prepare(world));
    struct coin_daemon *daemon = owner.scene.daemon;
    rig_submit(owner.rig, SHARE_BLOCK);
    mine_slowly(&owner, daemon, 6);
    const char *kept = coin_daemon_block(daemon, HISTORY + 1).id;
    world_until(world, notified(&owner, "unconfirmed_payment") == 1, MINUTE);
    world_until(world, notified(&owner, "unconfirmed_block") == 1, MINUTE);
    assert_int_equal(notified(&owner, "block") + notified(&owner, "payment"), 0);
    rig_submit(rig_start_with(owner.node, "bo.solo", RIG_ANY, "solo"), SHARE_BLOCK);
    world_advance(world, 5 * SECOND);
    shoal_stop(owner.node);
    shoal_start(owner.node);
    scene_await_work(owner.node);

    struct json_value payments = get(&owner, "/payments").json;
    assert_int_equal(integer_at(payments, "total") + (int64_t)count_at(payments, "sums"), 0);
    assert_int_equal(count_at(payments, "unconfirmed"), 2);
    assert_string_equal(text_at(payments, "unconfirmed.1.id"), kept);
    assert_true(truth_at(get(&owner, "").json, "paid.0.is_unconfirmed"));
    assert_true(truth_at(shoal_ask(owner.node, "blocks"), "blocks.0.is_unconfirmed"));
    assert_contains(shoal_run(owner.node, "blocks"), "unconfirmed");
    assert_true(truth_at(shoal_ask(owner.node, "luck"), "round.is_unconfirmed"));
    assert_contains(shoal_run(owner.node, "payouts %s", rig_address(owner.rig)), "in block 2101");
    assert_true(client_metric(owner.admin, "shoal_blocks_placed{place=\"unconfirmed\"}") == 2);
    assert_true(client_metric(owner.admin, "shoal_blocks_placed{place=\"in_chain\"}") == 0);
    const char *file = get(&owner, "/payments.csv").text;
    assert_contains(file, "Unconfirmed payments of");
    assert_null(strstr(file, kept));
    assert_null(strstr(shoal_run(owner.node, "payouts --csv --all"), kept));

    // The headers show that the solo block has lost its race.
    coin_daemon_reorganise(daemon, 1);
    world_until(world, count_at(get(&owner, "/payments").json, "unconfirmed") == 1, 2 * MINUTE);
    assert_string_equal(text_at(shoal_ask(owner.node, "blocks"), "blocks.0.place"), "orphaned");

    add_daemon(&owner, "daemon", daemon);
    world_until(world, notified(&owner, "payment") == 1, 2 * MINUTE);
    payments = get(&owner, "/payments").json;
    assert_int_equal(integer_at(payments, "total"), 1);
    assert_int_equal(count_at(payments, "unconfirmed") + count_at(payments, "gaps"), 0);
    assert_contains(get(&owner, "/payments.csv").text, kept);
}

WORLD_TEST(second_coin_alone_is_borrowed_and_its_replaced_payment_vanishes)
{
    struct owner owner = join(scene_prepare_merged(world));
    struct coin_daemon *aux = owner.scene.aux_daemon;
    lend(&owner);
    add_daemon(&owner, "daemon", owner.scene.daemon);
    save(&owner, owner.admin, "aux-daemon", "'place':'none'");
    world_until(world, has(&owner, "banner.code", "aux_borrowing"), 2 * MINUTE);
    assert_true(has(&owner, "borrowing.state", "standby"));
    assert_contains(shoal_run(owner.node, "status --check"), "aux-daemon");
    owner.rig = rig_start(owner.node, "bo.rig");
    rig_submit(owner.rig, SHARE_AUX_BLOCK);
    mine_slowly(&owner, aux, 1);
    rig_submit(owner.rig, SHARE_AUX_BLOCK);
    mine_slowly(&owner, aux, 1);
    coin_daemon_reorganise(aux, 2);
    struct json_value payments = get(&owner, "/payments").json;
    assert_int_equal(count_at(payments, "unconfirmed"), 2);
    assert_true(truth_at(payments, "unconfirmed.0.is_aux"));
    assert_int_equal(integer_at(payments, "related.0.total"), 0);

    add_daemon(&owner, "aux-daemon", aux);
    world_until(world, integer_at(get(&owner, "/payments").json, "related.0.total") == 1, MINUTE);
    assert_int_equal(count_at(get(&owner, "/payments").json, "unconfirmed"), 0);
}

static void raise_height(struct block_template *lent)
{
    lent->height += 100;
}

WORLD_TEST(false_height_of_the_second_coin_neither_hides_nor_repeats_a_payment)
{
    struct scene scene = scene_prepare_merged(world);
    struct cheat *cheat = cheat_new(scene.node);
    struct owner owner = join(scene);
    struct coin_daemon *aux = owner.scene.aux_daemon;
    cheat_lend_edited(cheat, COIN_AUX, raise_height);
    lend(&owner);
    save(&owner, owner.admin, "daemon", "'place':'none'");
    world_until(world, has(&owner, "aux_borrowing.state", "active"), 2 * MINUTE);
    world_advance(world, MINUTE);
    cheat_lend_edited(cheat, COIN_AUX, nullptr);
    mine_slowly(&owner, aux, 1);
    owner.rig = rig_start(owner.node, "bo.rig");
    rig_submit(owner.rig, SHARE_LINK);
    world_advance(world, 5 * SECOND);
    rig_submit(owner.rig, SHARE_AUX_BLOCK);
    mine_slowly(&owner, aux, 6);
    world_until(world, notified(&owner, "unconfirmed_payment") == 1, MINUTE);

    cheat_lend_edited(cheat, COIN_AUX, raise_height);
    mine_slowly(&owner, aux, 1);
    shoal_stop(owner.node);
    shoal_start(owner.node);
    world_advance(world, 2 * MINUTE);
    assert_int_equal(notified(&owner, "unconfirmed_payment"), 1);
    owner.admin = client_with_role(owner.node, "admin");
    add_daemon(&owner, "aux-daemon", aux);
    world_until(world, notified(&owner, "payment") == 1, 2 * MINUTE);
}

// As the setup leaves it: Settings can change pool and seed.
static struct owner set_up_borrower(struct scene scene)
{
    struct error error;
    struct world *world = scene.world;
    struct owner owner = {.scene = scene, .node = scene_add_node(&scene, "home")};
    const char *data = shoal_data(owner.node);
    const char *text = world_text(
        world, "pool = %s.pool\nborrow-templates = 1\nseed = %s:%d%s\nlender = %s\n", data,
        host_ip(shoal_host(scene.node)), SHOAL_PEER_PORT,
        strchr(text_at(shoal_ask(scene.node, "dht"), "own.seed"), '/'), id_of(scene.node));
    shoal_configure(owner.node, "pool =\nfirst-node =\ndaemon =");
    assert_int_equal(mkdir(data, 0700), 0);
    assert_true(
        private_file_write(world_text(world, "%s/setup.conf", data), text, strlen(text), &error));
    shoal_start(owner.node);
    scene_await_work(owner.node);
    owner.admin = client_with_role(owner.node, "admin");
    owner.rig = rig_start(owner.node, "bo.rig");
    return owner;
}

// The lender founds a pool whose anchor is above all blocks so far. Returns its invitation.
static const char *found_younger_pool(const struct owner *owner)
{
    struct shoal *lender = owner->scene.node;
    coin_daemon_mine(owner->scene.daemon, 2200);
    save(owner, client_with_role(lender, "admin"), "pool",
         "'pool':'new','pool_name':'younger','hashrate':'1 MH/s'");
    world_advance(owner->scene.world, MINUTE);
    return text_at(shoal_ask(lender, "{\"command\":\"invitation\",\"address\":\"%s\"}",
                             host_ip(shoal_host(lender))),
                   "invitation");
}

WORLD_TEST(borrower_that_changes_its_pool_keeps_its_block_and_states_the_gap)
{
    struct pool_error error;
    struct scene scene = scene_prepare(world);
    assert_true(pool_set(&scene.pool, "window_blocks", "1", &error) &&
                pool_finish(&scene.pool, &error));
    scene.node = scene_add_node(&scene, "lender");
    shoal_configure(scene.node, "lend-templates = 1");
    scene_use_setup(&scene);
    scene_start(&scene);
    world_advance(world, 80 * MINUTE); // the pool is then older than its window
    struct owner owner = set_up_borrower(scene);
    world_advance(world, 2 * MINUTE);
    rig_submit(owner.rig, SHARE_BLOCK);
    mine_slowly(&owner, scene.daemon, 1);
    int64_t found_at = integer_at(get(&owner, "/payments").json, "unconfirmed.0.found_at");

    save(&owner, owner.admin, "pool", world_text(world, "'pool':'%s'", found_younger_pool(&owner)));
    world_advance(world, 2 * SECOND);
    scene_await_work(owner.node);
    assert_true(has(&owner, "borrowing.state", "active"));
    // The headers have buried the block, and the node has watched the old pool until it left.
    assert_string_equal(text_at(shoal_ask(owner.node, "blocks"), "blocks.0.place"), "mature");
    struct json_value payments = get(&owner, "/payments").json;
    assert_int_equal(integer_at(payments, "total"), 1);
    assert_int_equal(count_at(payments, "notes"), 1);
    assert_string_equal(text_at(payments, "gaps.0.cause"), "no_daemon"); // before it joined
    assert_true(integer_at(payments, "gaps.0.until") < found_at - 70);
    struct json_value gap = json_first(json_get(payments, "gaps"));
    while (!json_text_equals(json_get(gap, "cause"), "left_pool")) {
        gap = json_next(gap);
        assert_true(integer_at(gap, "since") > found_at - 70);
    }
    assert_true(integer_at(gap, "since") > found_at);

    // The store has the block's outputs, so a pruned daemon can confirm it.
    coin_daemon_prune(scene.daemon, HISTORY + 2100);
    add_daemon(&owner, "daemon", scene.daemon);
    world_until(world, count_at(get(&owner, "/payments").json, "notes") == 0, MINUTE);
    assert_int_equal(integer_at(get(&owner, "/payments").json, "total"), 1);
}
