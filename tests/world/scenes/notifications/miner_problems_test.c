// The problems of single miners last as long as their causes. That includes an outage of the full
// node, during which the node sees nothing of its miners.
#include "node/base/shortage.h"
#include "node/books/miners/miner_book.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"
#include "tests/world/scenes/notifications/lasting.h"

#define ONLY_V1 "one protocol is enough"

static size_t addresses_max; // 0: as in the product, which takes thousands of miners to fill

// The linker sets these names. NOLINTBEGIN(bugprone-reserved-identifier)
struct miner_book *__real_miner_book_new(const struct miner_book_options *options, struct now now);
struct miner_book *__wrap_miner_book_new(const struct miner_book_options *options, struct now now);
struct miner_book *__wrap_miner_book_new(const struct miner_book_options *options, struct now now)
{
    struct miner_book_options changed = *options;
    if (addresses_max > 0)
        changed.addresses_max = addresses_max;
    return __real_miner_book_new(&changed, now);
}
// NOLINTEND(bugprone-reserved-identifier)

static void restore_book(void *)
{
    addresses_max = 0;
}

static struct lasting begin(struct world *world, struct scene *scene, const char *settings)
{
    struct inbox *hook = inbox_new(world, "hook");
    *scene = scene_prepare(world);
    shoal_configure(scene->node, "notify = http://hook/\n%s", settings);
    scene_start(scene);
    world_home_host(world, "attic");
    return (struct lasting){
        .node = scene->node, .hook = hook, .step_ms = 30 * SECOND, .span_ms = 17 * MINUTE};
}

static struct rig *add_device(const struct scene *scene, struct rig_options options)
{
    options.name = "ben.attic";
    options.host = "attic";
    return rig_new(scene->node, &options);
}

static void lengthen_coinbase(const struct scene *scene)
{
    scene_wake_pool(scene);
    for (int i = 0; i < 24; i++)
        rig_submit(rig_start(scene->node, world_text(scene->world, "payee%d", i)), SHARE_GRAIN);
    rig_submit(scene->rig, SHARE_LINK);
    scene_share_payouts(scene);
}

static void live(const struct lasting *lasting, int64_t ms)
{
    for (int64_t passed_ms = 0; passed_ms < ms; passed_ms += lasting->step_ms) {
        if (lasting->rig != nullptr && !rig_is_connected(lasting->rig))
            rig_dial(lasting->rig);
        if (lasting->step != nullptr)
            lasting->step(lasting->context);
        world_advance(shoal_world(lasting->node), lasting->step_ms);
    }
}

// lasting_end fails if the problem has ended meanwhile.
static void outlast_outage(const struct scene *scene, const struct lasting *lasting)
{
    coin_daemon_stop(scene->daemon);
    live(lasting, 20 * MINUTE);
    coin_daemon_start(scene->daemon);
    live(lasting, 3 * MINUTE);
}

// The device is switched off.
static void stop_trying(struct lasting *lasting)
{
    rig_disconnect(lasting->rig);
    lasting->rig = nullptr;
    lasting->step = nullptr;
    lasting->limit_ms = 18 * MINUTE;
    lasting->span_ms = 2 * MINUTE;
}

struct pair {
    struct rig *first, *second;
    bool mines;
};

static void connect_both(void *context)
{
    const struct pair *pair = context;
    if (!rig_is_connected(pair->first))
        rig_connect(pair->first);
    if (!rig_is_connected(pair->second))
        rig_connect(pair->second);
    if (pair->mines && rig_is_connected(pair->second) && rig_has_job(pair->second))
        rig_submit(pair->second, SHARE_PLAIN);
}

WORLD_TEST_V1(limit_of_connections_lasts_until_a_miner_gives_up, ONLY_V1)
{
    struct scene scene;
    struct lasting lasting = begin(world, &scene, "stratum-connections = 1");
    struct pair pair = {scene.rig, add_device(&scene, (struct rig_options){}), false};
    lasting.step = connect_both;
    lasting.context = &pair;
    lasting_keep("miners_refused", &lasting);
    outlast_outage(&scene, &lasting);
    lasting.rig = pair.second;
    stop_trying(&lasting);
    lasting_end("miners_refused", &lasting);
}

WORLD_TEST_V1(lack_of_descriptors_is_reported_as_a_limit, ONLY_V1)
{
    struct scene scene;
    struct lasting lasting = begin(world, &scene, "");
    struct rig *rig = add_device(&scene, (struct rig_options){});
    rig_disconnect(rig);
    shoal_exhaust(scene.node, RESOURCE_MINER_SOCKETS);
    for (int i = 0; i < 12; i++) {
        assert_false(rig_connect(rig));
        world_advance(world, 10 * SECOND);
    }
    struct json_value status = shoal_ask(scene.node, "status");
    assert_string_equal(text_at(status, "alerts.0.code"), "miners_refused");
    assert_string_equal(text_at(status, "alerts.0.severity"), "loss");
    assert_int_equal(inbox_count(lasting.hook, "miners_refused"), 1);
    assert_int_equal(inbox_count(lasting.hook, "LimitNOFILE"), 1);
}

WORLD_TEST_V1(lack_of_threads_is_named_as_the_reason_for_no_work, ONLY_V1)
{
    struct scene scene = scene_prepare(world);
    shoal_start(scene.node);
    shoal_exhaust(scene.node, RESOURCE_THREADS);
    world_until(world, shoal_logged(scene.node, SHORTAGE_OF_THREADS) > 0, MINUTE);
    world_advance(world, MINUTE);
    assert_contains(text_at(shoal_ask(scene.node, "status"), "alerts.0.advice"),
                    SHORTAGE_OF_THREADS);
    shoal_exhaust(scene.node, RESOURCE_NONE);
    scene_await_work(scene.node);
}

WORLD_TEST_V1(full_list_lasts_while_an_unlisted_worker_mines, ONLY_V1)
{
    struct scene scene;
    addresses_max = 1;
    world_at_end(world, restore_book, nullptr);
    struct lasting lasting = begin(world, &scene, "");
    struct pair pair = {scene.rig, add_device(&scene, (struct rig_options){}), true};
    lasting.step = connect_both;
    lasting.context = &pair;
    lasting.step_ms = 3 * MINUTE;
    lasting.span_ms = 6 * MINUTE;
    lasting_keep("workers", &lasting);
    live(&lasting, HOUR + 6 * MINUTE);
    lasting.rig = pair.second;
    stop_trying(&lasting);
    lasting.limit_ms = HOUR + 6 * MINUTE;
    lasting_end("workers", &lasting);
}

WORLD_TEST_V1(refused_login_lasts_until_the_miner_gives_up, ONLY_V1)
{
    struct scene scene;
    struct lasting lasting = begin(world, &scene, "");
    lasting.rig = add_device(&scene, (struct rig_options){.address = "typo"});
    lasting_keep("login_refused", &lasting);
    outlast_outage(&scene, &lasting);
    stop_trying(&lasting);
    lasting_end("login_refused", &lasting);
}

static void send_invalid_share(void *rig)
{
    if (!rig_is_connected(rig) || !rig_has_job(rig))
        return;
    struct rig_share share = rig_find(rig, SHARE_TOO_EASY);
    assert_string_not_equal(rig_send(rig, &share), "accepted");
}

WORLD_TEST_V1(invalid_shares_last_until_the_miner_gives_up, ONLY_V1)
{
    struct scene scene;
    struct lasting lasting = begin(world, &scene, "");
    lasting.context = lasting.rig = add_device(&scene, (struct rig_options){});
    lasting.step = send_invalid_share;
    lasting_keep("invalid_shares", &lasting);
    outlast_outage(&scene, &lasting);
    stop_trying(&lasting);
    lasting_end("invalid_shares", &lasting);
}

WORLD_TEST_V1(invalid_shares_of_a_slow_miner_last_until_it_has_sent_enough_again, ONLY_V1)
{
    struct scene scene;
    struct lasting lasting = begin(world, &scene, "");
    lasting.context = lasting.rig = add_device(&scene, (struct rig_options){});
    lasting.step = send_invalid_share;
    lasting.step_ms = 2 * MINUTE;
    lasting.span_ms = 20 * MINUTE;
    lasting.limit_ms = 2 * HOUR;
    lasting_keep("invalid_shares", &lasting);
}

WORLD_TEST_V1(device_limit_lasts_while_all_miners_work_for_a_fall_back_pool, ONLY_V1)
{
    struct scene scene;
    foreign_pool_new(world, "old");
    struct lasting lasting = begin(world, &scene, "upstream-url = old:3333");
    lengthen_coinbase(&scene);
    lasting.rig = add_device(&scene, (struct rig_options){.agent = "NerdMinerV2/V1.7.0"});
    lasting_keep("device_limit", &lasting);
    outlast_outage(&scene, &lasting);
    stop_trying(&lasting);
    lasting_end("device_limit", &lasting);
}

static void send_some_shares(void *rig)
{
    for (int i = 0; i < 5 && rig_is_connected(rig) && rig_has_job(rig); i++) {
        struct rig_share share =
            rig_find(rig, rig_unusable(rig) != nullptr ? SHARE_TOO_EASY : SHARE_PLAIN);
        rig_send(rig, &share);
    }
}

WORLD_TEST_V1(device_that_fails_on_a_long_coinbase_lasts_until_it_gives_up, ONLY_V1)
{
    static const struct device_model model = {.name = "odd", .agent = "odd", .coinbase_max = 600};
    struct scene scene;
    struct lasting lasting = begin(world, &scene, "");
    lengthen_coinbase(&scene);
    lasting.context = lasting.rig = add_device(&scene, (struct rig_options){.model = &model});
    lasting.step = send_some_shares;
    lasting.step_ms = 10 * SECOND;
    lasting_keep("device_fails", &lasting);
    outlast_outage(&scene, &lasting);
    stop_trying(&lasting);
    lasting_end("device_fails", &lasting);
}
