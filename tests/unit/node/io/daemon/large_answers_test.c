// Templates and blocks of Bitcoin Cash whose text is longer than any answer that the node keeps.
#include <string.h>
#include "node/coin/block_payouts.h"
#include "node/coin/block_template_sieve.h"
#include "node/io/daemon/chain_query.h"
#include "tests/support/unit.h"
#include "tests/unit/node/io/daemon/harness.h"

#define LONG_MS 600000 // no time limit may end during the transfer

// The daemon answers the method with `head`, too many digits, and `tail`.
static void begin(struct harness *harness, struct buffer *body, const char *method,
                  const char *head, const char *tail)
{
    harness_init(harness, 1);
    *body = buffer_init(SIZE_MAX);
    write_text(body, head);
    assert_true(buffer_reserve(body, SIEVE_REPLY_SIZE + strlen(tail) + 1));
    memset(body->data + body->size, '0', SIEVE_REPLY_SIZE);
    body->size += SIEVE_REPLY_SIZE;
    write_bytes(body, tail, strlen(tail) + 1);
    struct fake_daemon_settings *settings = fake_daemon_settings(harness->daemons[0]);
    settings->recorded_method = method;
    settings->recorded_status = 200;
    settings->recorded_body = (const char *)body->data;
    harness->config.params = chain_params_by_name("bitcoincash-regtest");
    harness->config.request_timeout_ms = harness->config.template_timeout_ms = LONG_MS;
    harness_start(harness);
    harness_run_until(harness, has_work);
}

UNIT_TEST(template_gives_an_empty_block_and_a_warning)
{
    struct harness harness;
    struct buffer body;
    struct backend_view view;
    begin(&harness, &body, "getblocktemplate",
          "{\"result\":{\"version\":536870912,\"previousblockhash\":\"0000000000000000000000000000"
          "000000000000000000000000000000000001\",\"transactions\":[{\"data\":\"",
          "\",\"fee\":1}],\"coinbasevalue\":5000000001,\"mintime\":1,"
          "\"sizelimit\":32000000,\"curtime\":2,"
          "\"bits\":\"207fffff\",\"height\":11},\"error\":null,\"id\":1}");
    backend_get_view(harness.backend, &view);
    assert_int_equal(view.template_height, 11);
    assert_non_null(strstr(view.oversized.text, "add blockmaxsize=4000000"));
    harness_clear(&harness);
    buffer_clear(&body);
}

static void on_block(void *context, const uint8_t *, size_t size, const char *error)
{
    assert_null(error);
    *(size_t *)context = size;
}

static bool is_idle(struct harness *harness)
{
    return !chain_query_is_busy(harness->backend);
}

UNIT_TEST(block_is_read_as_far_as_its_coinbase_can_reach)
{
    struct harness harness;
    struct buffer body;
    size_t size = 0;
    begin(&harness, &body, "getblock", "{\"result\":\"", "\",\"error\":null,\"id\":1}");
    chain_query_request_block(
        harness.backend, 0, &(struct hash256){{7}},
        &(struct chain_query_events){.context = &size, .block_arrived = on_block});
    harness_run_until(&harness, is_idle);
    assert_int_equal(size, BLOCK_PAYOUTS_SIZE_MAX);
    harness_clear(&harness);
    buffer_clear(&body);
}
