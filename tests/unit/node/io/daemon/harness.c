#include "tests/unit/node/io/daemon/harness.h"
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include "tests/support/simulated_time.h"
#include "tests/support/test_loop.h"

#define GIVE_UP_MS 8000

static void on_template(void *context, struct block_template *block_template, bool is_new_block)
{
    struct world *world = context;
    bool is_other =
        world->template_height < 0 || !hash_equal(&world->template_prev, &block_template->prev);
    assert_int_equal(is_new_block, is_other);
    world->templates_count++;
    world->new_blocks_count += is_new_block ? 1 : 0;
    world->template_height = block_template->height;
    world->template_prev = block_template->prev;
    world->template_at = net_loop_now(world->loop).mono;
}

static void on_unsafe(void *context, const char *reason)
{
    struct world *world = context;
    assert_true(world->template_height >= 0);
    world->unsafe_count++;
    world->template_height = -1;
    snprintf(world->unsafe_reason, sizeof(world->unsafe_reason), "%s", reason);
}

void world_know_header(struct world *world, const struct hash256 *id)
{
    map_set(world->headers, id, world);
}

static bool has_header(void *context, const struct hash256 *id)
{
    struct world *world = context;
    return map_find(world->headers, id) != NULL;
}

void world_hurry(struct world *world)
{
    world->config.unsafe_after_ms = WORLD_UNSAFE_MS;
    world->config.request_timeout_ms = 100;
    world->config.template_timeout_ms = 150;
}

// Like the share-chain: a header with an unknown parent is an error.
static void on_headers(void *context, const uint8_t *headers, size_t count)
{
    struct world *world = context;
    world->headers_calls++;
    for (size_t i = 0; i < count; i++) {
        struct header header;
        header_decode(headers + i * HEADER_SIZE, &header);
        world->headers_broke_order =
            world->headers_broke_order || map_find(world->headers, &header.prev) == NULL;
        header_id(headers + i * HEADER_SIZE, &world->headers_last);
        world_know_header(world, &world->headers_last);
        world->headers_count++;
    }
}

static void on_tip(void *context, const struct hash256 *tip)
{
    struct world *world = context;
    world->tip = *tip;
    world->tips_count++;
    backend_fetch_headers(world->backend, tip);
}

static void use_provisional(struct world *world)
{
    struct header header = {.version = 4, .prev = world->tip, .bits = 0x207fffff};
    int64_t height = fake_daemon_height(world->daemons[0]) + 1;
    struct block_template *made =
        block_template_new_empty(world->config.params, &header, height, 0);
    backend_use_provisional(world->backend, made);
    block_template_release(made);
    world->provisional_count++;
    world->provisional_after = fake_daemon_calls(world->daemons[0], "getblocktemplate");
}

static void on_headers_finished(void *context, const struct hash256 *tip,
                                enum headers_result result)
{
    struct world *world = context;
    world->headers_finished_count++;
    world->headers_result = result;
    if (world->has_tips && hash_equal(tip, &world->tip) && result == HEADERS_DONE)
        use_provisional(world);
}

static void on_result(void *context, const struct block_report *report)
{
    struct world *world = context;
    assert_true(world->reports_count < WORLD_REPORTS_MAX);
    snprintf(world->reasons[world->reports_count], sizeof(world->reasons[0]), "%s", report->reason);
    world->reports[world->reports_count++] = *report;
}

void world_init(struct world *world, size_t daemons_count)
{
    memset(world, 0, sizeof(*world));
    simulated_time_start();
    world->loop = net_loop_new();
    world->log = test_log_new(&world->lines, LOG_INFO);
    assert_true(net_env_init(&world->env, world->log));
    world->headers = map_new(&world->env);
    world->template_height = -1;
    world->daemons_count = daemons_count;
    world->config = (struct backend_config){
        .params = chain_params_by_name("regtest"),
        .daemons_count = daemons_count,
        .poll_ms = 40,
        .probe_ms = 40,
        .refresh_ms = 150,
        .unsafe_after_ms = 3000,
        .behind_after_ms = 150,
        .return_after_ms = 400,
        .connect_timeout_ms = 200,
        .request_timeout_ms = 500,
        .template_timeout_ms = 500,
        .longpoll_timeout_ms = 3000,
        .backoff_min_ms = 10,
        .backoff_max_ms = 60,
        .submit_for_ms = 1000,
    };
    for (size_t i = 0; i < daemons_count; i++) {
        world->daemons[i] = fake_daemon_new(world->loop, 0);
        world->ports[i] = fake_daemon_port(world->daemons[i]);
        fake_daemon_mine(world->daemons[i], 10, 1);
        snprintf(world->urls[i], sizeof(world->urls[i]), "http://127.0.0.1:%u", world->ports[i]);
        world->config.daemons[i].url = world->urls[i];
    }
}

void world_start(struct world *world)
{
    struct error error = {0};
    const struct backend_events events = {.context = world,
                                          .tip_changed = world->has_tips ? on_tip : NULL,
                                          .template_changed = on_template,
                                          .work_unsafe = on_unsafe,
                                          .headers_arrived = on_headers,
                                          .has_header = has_header,
                                          .headers_finished = on_headers_finished,
                                          .blocks_context = world,
                                          .block_result = on_result};
    world->backend = backend_new(world->loop, &world->env, &world->config, &events, &error);
    if (world->backend == NULL)
        fail_msg("%s", error.text);
}

void world_clear(struct world *world)
{
    backend_free(world->backend);
    for (size_t i = 0; i < world->daemons_count; i++)
        fake_daemon_free(world->daemons[i]);
    net_loop_free(world->loop);
    map_free(world->headers);
    log_free(world->log);
}

void world_kill(struct world *world, size_t i)
{
    fake_daemon_free(world->daemons[i]);
    world->daemons[i] = NULL;
}

void world_revive(struct world *world, size_t i, size_t blocks, uint32_t branch)
{
    world->daemons[i] = fake_daemon_new(world->loop, world->ports[i]);
    fake_daemon_mine(world->daemons[i], blocks, branch);
}

struct awaited {
    struct world *world;
    bool (*condition)(struct world *world);
};

static bool is_met(void *context)
{
    const struct awaited *awaited = context;
    return awaited->condition(awaited->world);
}

void world_run_until(struct world *world, bool (*condition)(struct world *world))
{
    if (!test_loop_run_until(world->loop, is_met, &(struct awaited){world, condition}, GIVE_UP_MS))
        fail_msg("waited in vain; log:\n%s", world->lines.text);
}

void world_run_for(struct world *world, int64_t ms)
{
    test_loop_run_for(world->loop, ms);
}

struct daemon_view world_daemon_view(struct world *world, size_t i)
{
    struct backend_view view;
    backend_get_view(world->backend, &view);
    assert_true(i < view.daemons_count);
    return view.daemons[i];
}

size_t world_active(struct world *world)
{
    for (size_t i = 0; i < world->daemons_count; i++) {
        if (world_daemon_view(world, i).is_active)
            return i;
    }
    return SIZE_MAX;
}

struct hash256 world_make_block_on(struct hash256 prev, uint8_t block[100])
{
    struct hash256 id;
    struct header header = {
        .version = 0x20000000, .prev = prev, .time = 1800000000, .bits = 0x207fffff};
    memset(block, 0xab, 100);
    header_encode(&header, block);
    header_id(block, &id);
    return id;
}

struct hash256 world_make_block(struct world *world, uint8_t block[100])
{
    return world_make_block_on(fake_daemon_tip(world->daemons[world->daemons_count - 1]), block);
}

struct hash256 world_submit(struct world *world)
{
    uint8_t block[100];
    struct hash256 id = world_make_block(world, block);
    backend_submit_block(world->backend, &id, block, sizeof(block));
    memset(block, 0, sizeof(block)); // it was copied
    return id;
}

struct hash256 world_submit_unheard(struct world *world)
{
    uint8_t block[100];
    struct hash256 id = world_make_block(world, block);
    world_kill(world, 0);
    backend_submit_block(world->backend, &id, block, sizeof(block));
    return id;
}

bool has_work(struct world *world)
{
    return world->template_height >= 0;
}

bool is_unsafe(struct world *world)
{
    return world->unsafe_count > 0;
}

bool is_first_active(struct world *world)
{
    return world_active(world) == 0;
}

bool is_second_active(struct world *world)
{
    return world_active(world) == 1;
}

bool has_report(struct world *world)
{
    return world->reports_count > 0;
}

bool has_two_reports(struct world *world)
{
    return world->reports_count == 2;
}
