#include "tests/support/unit.h"
#include "tests/unit/node/io/daemon/harness.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "tests/support/simulated_time.h"
#include "tests/support/test_loop.h"

#define GIVE_UP_MS 8000

static void on_template(void *context, struct block_template *block_template, bool is_new_block)
{
    struct harness *harness = context;
    bool is_other =
        harness->template_height < 0 || !hash_equal(&harness->template_prev, &block_template->prev);
    assert_int_equal(is_new_block, is_other);
    harness->templates_count++;
    harness->new_blocks_count += is_new_block ? 1 : 0;
    harness->template_height = block_template->height;
    harness->template_prev = block_template->prev;
    harness->template_txs_count = block_template->txs_count;
    harness->template_at = net_loop_now(harness->loop).mono;
}

static void on_unsafe(void *context, const char *reason)
{
    struct harness *harness = context;
    assert_true(harness->template_height >= 0);
    harness->unsafe_count++;
    harness->template_height = -1;
    snprintf(harness->unsafe_reason, sizeof(harness->unsafe_reason), "%s", reason);
}

void harness_know_header(struct harness *harness, const struct hash256 *id)
{
    map_set(harness->headers, id, harness);
}

static bool has_header(void *context, const struct hash256 *id)
{
    struct harness *harness = context;
    return map_find(harness->headers, id) != nullptr;
}

void harness_hurry(struct harness *harness)
{
    harness->config.unsafe_after_ms = HARNESS_UNSAFE_MS;
    harness->config.request_timeout_ms = 100;
    harness->config.template_timeout_ms = 150;
}

// Like the share-chain: a header with an unknown parent is an error.
static void on_headers(void *context, const uint8_t *headers, size_t count)
{
    struct harness *harness = context;
    harness->headers_calls++;
    for (size_t i = 0; i < count; i++) {
        struct header header = header_decode(headers + i * HEADER_SIZE);
        harness->headers_broke_order =
            harness->headers_broke_order || map_find(harness->headers, &header.prev) == nullptr;
        harness->headers_last = header_id(headers + i * HEADER_SIZE);
        harness_know_header(harness, &harness->headers_last);
        harness->headers_count++;
    }
}

static void on_tip(void *context, const struct hash256 *tip)
{
    struct harness *harness = context;
    harness->tip = *tip;
    harness->tips_count++;
    backend_fetch_headers(harness->backend, tip);
}

static void use_provisional(struct harness *harness)
{
    struct header header = {.version = 4, .prev = harness->tip, .bits = 0x207fffff};
    int64_t height = fake_daemon_height(harness->daemons[0]) + 1;
    struct block_template *made =
        block_template_new_empty(harness->config.params, PACE_USUAL, &header, height, 0);
    backend_use_provisional(harness->backend, made);
    block_template_release(made);
    harness->provisional_count++;
    harness->provisional_after = fake_daemon_calls(harness->daemons[0], "getblocktemplate");
}

static void on_headers_finished(void *context, const struct hash256 *tip,
                                enum headers_result result)
{
    struct harness *harness = context;
    harness->headers_finished_count++;
    harness->headers_result = result;
    if (harness->has_tips && hash_equal(tip, &harness->tip) && result == HEADERS_DONE)
        use_provisional(harness);
}

static void on_result(void *context, const struct block_report *report)
{
    struct harness *harness = context;
    assert_true(harness->reports_count < HARNESS_REPORTS_MAX);
    snprintf(harness->reasons[harness->reports_count], sizeof(harness->reasons[0]), "%s",
             report->reason);
    harness->reports[harness->reports_count++] = *report;
}

void harness_init(struct harness *harness, size_t daemons_count)
{
    memset(harness, 0, sizeof(*harness));
    simulated_time_start();
    harness->loop = net_loop_new();
    harness->log = test_log_new(&harness->lines, LOG_INFO);
    assert_true(net_env_init(&harness->env, harness->log));
    harness->headers = map_new(&harness->env);
    harness->template_height = -1;
    harness->daemons_count = daemons_count;
    harness->config = (struct backend_config){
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
        harness->daemons[i] = fake_daemon_new(harness->loop, 0);
        harness->ports[i] = fake_daemon_port(harness->daemons[i]);
        fake_daemon_mine(harness->daemons[i], 10, 1);
        snprintf(harness->urls[i], sizeof(harness->urls[i]), "http://127.0.0.1:%u",
                 harness->ports[i]);
        harness->config.daemons[i].url = harness->urls[i];
    }
}

void harness_start(struct harness *harness)
{
    struct error error = {};
    const struct backend_events events = {.context = harness,
                                          .headers_context = harness,
                                          .tip_changed = harness->has_tips ? on_tip : nullptr,
                                          .template_changed = on_template,
                                          .work_unsafe = on_unsafe,
                                          .headers_arrived = on_headers,
                                          .has_header = has_header,
                                          .headers_finished = on_headers_finished,
                                          .blocks_context = harness,
                                          .block_result = on_result};
    harness->backend = backend_new(harness->loop, &harness->env, &harness->config, &events, &error);
    if (harness->backend == nullptr)
        fail_msg("%s", error.text);
}

static size_t count_events(const struct harness *harness)
{
    return harness->templates_count + harness->unsafe_count + harness->tips_count +
           harness->headers_calls + harness->headers_finished_count + harness->reports_count;
}

void harness_expect_silent_end(struct harness *harness)
{
    backend_free(harness->backend);
    harness->backend = nullptr;
    size_t before = count_events(harness);
    harness_run_for(harness, 20);
    assert_int_equal(count_events(harness), before);
}

void harness_clear(struct harness *harness)
{
    backend_free(harness->backend);
    for (size_t i = 0; i < harness->daemons_count; i++)
        fake_daemon_free(harness->daemons[i]);
    net_loop_free(harness->loop);
    map_free(harness->headers);
    log_free(harness->log);
}

void harness_kill(struct harness *harness, size_t i)
{
    fake_daemon_free(harness->daemons[i]);
    harness->daemons[i] = nullptr;
}

void harness_revive(struct harness *harness, size_t i, size_t blocks, uint32_t branch)
{
    harness->daemons[i] = fake_daemon_new(harness->loop, harness->ports[i]);
    fake_daemon_mine(harness->daemons[i], blocks, branch);
}

struct awaited {
    struct harness *harness;
    bool (*condition)(struct harness *harness);
};

static bool is_met(void *context)
{
    const struct awaited *awaited = context;
    return awaited->condition(awaited->harness);
}

void harness_run_until(struct harness *harness, bool (*condition)(struct harness *harness))
{
    if (!test_loop_run_until(harness->loop, is_met, &(struct awaited){harness, condition},
                             GIVE_UP_MS))
        fail_msg("waited in vain; log:\n%s", harness->lines.text);
}

void harness_run_for(struct harness *harness, int64_t ms)
{
    test_loop_run_for(harness->loop, ms);
}

struct daemon_view harness_daemon_view(struct harness *harness, size_t i)
{
    struct backend_view view;
    backend_get_view(harness->backend, &view);
    assert_true(i < view.daemons_count);
    return view.daemons[i];
}

size_t harness_active(struct harness *harness)
{
    for (size_t i = 0; i < harness->daemons_count; i++) {
        if (harness_daemon_view(harness, i).is_active)
            return i;
    }
    return SIZE_MAX;
}

struct hash256 harness_make_block_on(struct hash256 prev, uint8_t block[100])
{
    struct header header = {
        .version = 0x20000000, .prev = prev, .time = 1800000000, .bits = 0x207fffff};
    memset(block, 0xab, 100);
    header_encode(&header, block);
    struct hash256 id = header_id(block);
    return id;
}

struct hash256 harness_make_block(struct harness *harness, uint8_t block[100])
{
    return harness_make_block_on(fake_daemon_tip(harness->daemons[harness->daemons_count - 1]),
                                 block);
}

struct hash256 harness_submit(struct harness *harness)
{
    uint8_t block[100];
    struct hash256 id = harness_make_block(harness, block);
    backend_submit_block(harness->backend, &id, block, sizeof(block));
    memset(block, 0, sizeof(block)); // it was copied
    return id;
}

struct hash256 harness_submit_unheard(struct harness *harness)
{
    uint8_t block[100];
    struct hash256 id = harness_make_block(harness, block);
    harness_kill(harness, 0);
    backend_submit_block(harness->backend, &id, block, sizeof(block));
    return id;
}

bool has_work(struct harness *harness)
{
    return harness->template_height >= 0;
}

bool is_unsafe(struct harness *harness)
{
    return harness->unsafe_count > 0;
}

bool is_first_active(struct harness *harness)
{
    return harness_active(harness) == 0;
}

bool is_second_active(struct harness *harness)
{
    return harness_active(harness) == 1;
}

bool has_report(struct harness *harness)
{
    return harness->reports_count > 0;
}

bool has_two_reports(struct harness *harness)
{
    return harness->reports_count == 2;
}
