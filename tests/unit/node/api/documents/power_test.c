// The document "power", with the figures of a mock of AxeOS on loopback.
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/address.h"
#include "node/mining/devices/devices.h"
#include "tests/support/fake_daemon_http.h"
#include "tests/support/unit.h"
#include "tests/unit/node/api/accounts/access_fixture.h"
#include "tests/unit/node/node_fixture.h"
#include "tests/unit/node/api/documents/ask.h"

#define REPLY      "{\"power\":17.5,\"temp\":58.25}"
#define DIFFICULTY 86388558925171.02 // of Bitcoin's block 840,000

static void on_request(void *, struct fake_http_exchange *exchange,
                       const struct fake_http_request *)
{
    fake_http_answer(exchange, 200, REPLY, strlen(REPLY));
}

static bool next_sessions(void *context, struct stratum_walk *, device_session_seen *seen,
                          void *visitor)
{
    const struct script *payout = context;
    struct net_address address = {.ip = {IP_V4, {127, 0, 0, 1}}};
    struct device_session session = {.address = &address, .payout = payout, .worker = "garage"};
    seen(visitor, &session);
    return true;
}

static void on_tick(void *context, struct now)
{
    net_loop_stop(context);
}

static void run(struct idle_node *node, int64_t ms)
{
    struct net_timer *tick = net_timer_new(node->loop, on_tick, node->loop);
    net_timer_start(tick, mono_after(net_loop_now(node->loop).mono, ms));
    net_loop_run(node->loop);
    net_timer_free(tick);
}

static void mine(struct idle_node *node, const struct script *payout)
{
    struct stratum_session_view view = {
        .channel = {1}, .worker = "garage", .kind = "bitaxe", .team = "", .payout = payout};
    struct stratum_checked_share checked = {
        .channel = {1}, .worker = "garage", .verdict = STRATUM_ACCEPTED, .difficulty = 1e3};
    miner_book_connected(node->books.miner_book, &view, net_loop_now(node->loop));
    for (int i = 0; i < 3; i++) {
        run(node, 5);
        miner_book_checked(node->books.miner_book, &checked, net_loop_now(node->loop));
    }
}

static double number_of(struct json_value object, const char *name)
{
    double number = NAN;
    json_to_double(json_get(object, name), &number);
    return number;
}

static void ask_power(struct idle_node *node, const struct script *payout, struct answer *answer)
{
    char address[ADDRESS_SIZE_MAX], request[160];
    assert_true(address_encode(node->pool->chain, payout, address));
    snprintf(request, sizeof(request), "{\"command\":\"power\",\"address\":\"%s\"}", address);
    ask(node, answer, request);
}

static bool sees_power(struct idle_node *node, const struct script *payout, enum api_role role)
{
    char address[ADDRESS_SIZE_MAX];
    struct document_call call;
    assert_true(address_encode(node->pool->chain, payout, address));
    struct buffer out = buffer_init(DOCUMENT_SIZE_MAX);
    document_call_init(&call, document_find("power"), role);
    assert_true(document_set(&call, "address", address, strlen(address)));
    assert_int_equal(report_write(idle_node_sources(node), &call, &out), FOUND_YES);
    struct json *json = json_parse((const char *)out.data, out.size, 100);
    struct json_value root = json_root(json);
    bool has_workers = json_size(json_get(root, "workers")) > 0;
    assert_int_equal(has_workers, json_is_present(json_get(root, "watts")));
    json_free(json);
    buffer_clear(&out);
    return has_workers;
}

static void expect_strangers_see_power_without_accounts_only(struct idle_node *node,
                                                             const struct script *payout)
{
    void *state;
    assert_int_equal(access_fixture_open(&state), 0);
    struct access_fixture *accounts = state;
    node->access = accounts->access;
    assert_true(sees_power(node, payout, API_PUBLIC));
    access_fixture_add(accounts, "ana", API_ADMIN);
    assert_false(sees_power(node, payout, API_PUBLIC));
    assert_true(sees_power(node, payout, API_VIEWER));
    node->access = nullptr;
    access_fixture_close(&state);
}

UNIT_TEST(margin_follows_from_power_hashrate_and_prices, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    struct script payout = maker_script(1);
    struct mint *mint = calloc(1, sizeof(*mint));
    struct answer answer;
    struct device_figures figures;
    struct fake_http_options http = {.handler = on_request};
    struct fake_http *device = fake_http_new(node->loop, &http);
    struct devices_options options = {.loop = node->loop,
                                      .env = &node->env,
                                      .next_sessions = next_sessions,
                                      .context = &payout,
                                      .heat = &node->mining.miners.heat,
                                      .http_port = fake_http_port(device),
                                      .interval_ms = 24,
                                      .has_loopback = true};
    fixture->config.power_price = 0.3;
    fixture->config.coin_price = 61000;
    assert_non_null(mint);
    mint->header_bits = 0x17034219;
    mint->coinbase_value = 312500000;
    node->mining.work.mint = mint;
    node->mining.miners.devices = devices_new(&options);
    mine(node, &payout);
    while (!devices_find(node->mining.miners.devices, &payout, "garage", net_loop_now(node->loop),
                         &figures))
        run(node, 2);
    ask_power(node, &payout, &answer);
    struct json_value worker = json_first(json_get(answer.root, "workers"));
    double hashes = 17.5 / number_of(worker, "joules_per_th") * 1e12 * 86400;
    double income = hashes / (DIFFICULTY * 4294967296) * 3.125 * 61000;
    assert_true(fabs(number_of(worker, "temperature_c") - 58.25) < 1e-6);
    assert_true(income > 0 && fabs(number_of(worker, "income_per_day") / income - 1) < 1e-3);
    assert_true(fabs(number_of(answer.root, "cost_per_day") - 0.0175 * 24 * 0.3) < 1e-6);
    assert_true(fabs(number_of(answer.root, "margin_per_day") - income + 0.126) < 1e-3 * income);
    answer_clear(&answer);
    expect_strangers_see_power_without_accounts_only(node, &payout);
    miner_book_gone(node->books.miner_book, (struct channel_id){1}, net_loop_now(node->loop));
    assert_false(sees_power(node, &payout, API_ADMIN));
    devices_free(node->mining.miners.devices);
    node->mining.miners.devices = nullptr;
    node->mining.work.mint = nullptr;
    free(mint);
    fake_http_free(device);
}

UNIT_TEST(node_without_devices_has_no_figures, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct script payout = maker_script(1);
    struct answer answer;
    mine(&fixture->node, &payout);
    ask_power(&fixture->node, &payout, &answer);
    assert_false(json_exists(json_first(json_get(answer.root, "workers"))));
    assert_true(json_is_null(json_get(answer.root, "watts")));
    answer_clear(&answer);
}
