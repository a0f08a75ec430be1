// News survives the first seconds of a node, and a change of pool.
#include <stdlib.h>
#include <unistd.h>
#include "node/io/pool/file.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"

#define PAUSE (11 * MINUTE) // between two messages about blocks

struct site {
    struct scene scene;
    struct inbox *hook;
};

static struct site prepare(struct world *world)
{
    struct site site = {scene_prepare(world), inbox_new(world, "hook")};
    shoal_configure(site.scene.node, "notify = http://hook/");
    return site;
}

static struct site begin(struct world *world)
{
    struct site site = prepare(world);
    scene_start(&site.scene);
    world_advance(world, MINUTE);
    return site;
}

static struct json_value messages(const struct site *site, const char *kind)
{
    return inbox_messages(site->hook, world_text(site->scene.world, "\"event\":\"%s\"", kind));
}

static size_t count(const struct site *site, const char *kind)
{
    return json_size(messages(site, kind));
}

static int64_t sum(const struct site *site, const char *kind)
{
    int64_t sats = 0;
    for (struct json_value message = json_first(messages(site, kind)); json_exists(message);
         message = json_next(message))
        sats += strtoll(text_at(message, "body.amount_sats"), nullptr, 10);
    return sats;
}

static int64_t find_block(const struct site *site)
{
    rig_submit(site->scene.rig, SHARE_BLOCK);
    return coin_daemon_tip(site->scene.daemon).value_sats;
}

// The first block is reported, and begins a pause. Two more wait for its end.
static int64_t collect_blocks(const struct site *site)
{
    int64_t sats = find_block(site);
    world_advance(site->scene.world, MINUTE);
    sats += find_block(site);
    sats += find_block(site);
    world_advance(site->scene.world, MINUTE);
    assert_int_equal(count(site, "block"), 1);
    return sats;
}

// Starts the stopped node in another pool on this daemon.
static void move(struct site *site, const struct coin_daemon *daemon, const char *name)
{
    struct pool_error error;
    struct shoal *node = site->scene.node;
    struct pool pool = coin_daemon_pool(daemon);
    char left[65];
    assert_true(pool_set(&pool, "name", name, &error) && pool_finish(&pool, &error));
    hash_to_hex(&site->scene.pool.id, left);
    site->scene.pool = pool;
    const char *path = world_text(site->scene.world, "%s.%s.pool", shoal_data(node), name);
    (void)unlink(path);
    assert_true(pool_file_write(path, &pool, &(struct error){}));
    shoal_configure(node, "pool = %s\nleave-pool = %.16s\ndaemon = %s", path, left,
                    coin_daemon_url(daemon));
    shoal_start(node);
}

WORLD_TEST(first_block_is_news_although_the_daemon_answers_late)
{
    struct site site = prepare(world);
    coin_daemon_stop(site.scene.daemon);
    shoal_start(site.scene.node);
    world_advance(world, SECOND);
    coin_daemon_start(site.scene.daemon);
    scene_await_work(site.scene.node);
    site.scene.rig = rig_start(site.scene.node, "ana.rig");
    int64_t sats = find_block(&site);
    coin_daemon_mine(site.scene.daemon, 7);
    world_advance(world, PAUSE);
    assert_int_equal(sum(&site, "block"), sats);
    assert_int_equal(sum(&site, "payment"), sats);
}

WORLD_TEST(collected_blocks_are_reported_although_the_next_pool_has_another_coin)
{
    struct site site = begin(world);
    int64_t sats = collect_blocks(&site);
    shoal_stop(site.scene.node);
    move(&site, coin_daemon_new(world, "scrypt", "devchain-scrypt"), "other");
    world_advance(world, HOUR);
    assert_int_equal(sum(&site, "block"), sats);
    assert_int_equal(count(&site, "worker_away"), 0);
    size_t listed = 0;
    struct json_value history = client_read(client_with_role(site.scene.node, "admin"), "notified");
    for (struct json_value entry = json_first(value_at(history, "entries")); json_exists(entry);
         entry = json_next(entry))
        listed += strcmp(text_at(entry, "event"), "block") == 0;
    assert_int_equal(listed, 2);
}

WORLD_TEST(collected_blocks_survive_a_kill_before_the_change_and_are_not_repeated)
{
    struct site site = begin(world);
    int64_t sats = collect_blocks(&site);
    shoal_kill(site.scene.node);
    for (int i = 0; i < 3; i++) {
        move(&site, site.scene.daemon, i == 1 ? "third" : "second");
        world_advance(world, PAUSE);
        assert_int_equal(sum(&site, "block"), sats);
        shoal_stop(site.scene.node);
    }
}

WORLD_TEST(loss_of_a_payment_from_before_the_change_is_news)
{
    struct site site = begin(world);
    int64_t sats = find_block(&site);
    coin_daemon_mine(site.scene.daemon, 6);
    world_until(world, sum(&site, "payment") == sats, PAUSE);
    shoal_stop(site.scene.node);
    move(&site, site.scene.daemon, "second");
    world_advance(world, MINUTE);
    coin_daemon_reorganise(site.scene.daemon, 7);
    coin_daemon_mine(site.scene.daemon, 7);
    world_until(world, count(&site, "lost_block") == 1 && sum(&site, "lost_payment") == sats, HOUR);
}

static size_t count_named(const struct site *site, const char *kind, const char *worker)
{
    size_t named = 0;
    for (struct json_value message = json_first(messages(site, kind)); json_exists(message);
         message = json_next(message)) {
        for (struct json_value name = json_first(value_at(message, "body.workers"));
             json_exists(name); name = json_next(name))
            named += strstr(text_at(name, ""), worker) != nullptr;
    }
    return named;
}

static void mine_for(const struct site *site, struct rig *rig, int minutes)
{
    scene_await_work(site->scene.node);
    for (int i = 0; i < minutes; i += 2) {
        assert_true(rig_is_connected(rig) || rig_connect(rig));
        world_until(site->scene.world, rig_has_job(rig), MINUTE);
        rig_submit(rig, SHARE_PLAIN);
        world_advance(site->scene.world, 2 * MINUTE);
    }
}

WORLD_TEST(workers_that_do_not_reach_the_next_pool_raise_one_alarm_each)
{
    static const char *const names[] = {"reported", "stopped", "left"};
    struct site site = begin(world);
    struct rig *rigs[3];
    for (size_t i = 0; i < 3; i++) {
        rigs[i] = rig_start(site.scene.node, world_text(world, "ana.%s", names[i]));
        rig_submit(rigs[i], SHARE_PLAIN);
        if (i < 2)
            rig_disconnect(rigs[i]);
        mine_for(&site, site.scene.rig, i == 0 ? 14 : 2);
    }
    assert_int_equal(count(&site, "worker_away"), 1);
    shoal_stop(site.scene.node);
    move(&site, site.scene.daemon, "second");
    mine_for(&site, site.scene.rig, 4);
    shoal_stop(site.scene.node);
    shoal_start(site.scene.node);
    mine_for(&site, site.scene.rig, 44);
    assert_int_equal(count_named(&site, "worker_away", "rig"), 0);
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(count_named(&site, "worker_away", names[i]), 1);
        mine_for(&site, rigs[i], 4);
        assert_int_equal(count_named(&site, "worker_back", names[i]), 1);
    }
}
