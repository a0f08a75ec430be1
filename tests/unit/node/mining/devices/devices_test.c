// Devices as the node asks them: mocks of AxeOS and of the cgminer API on loopback.
#include "node/mining/devices/devices.h"
#include <arpa/inet.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/io/net/tcp.h"
#include "node/io/net/proxy.h"
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"
#include "tests/unit/node/mining/devices/recorded_replies.h"

#define LIMIT_MS    60000
#define INTERVAL_MS 24

// Answers each connection with one text, then closes it.
struct mock {
    struct net_listener *listener;
    const char *answer;
    size_t answer_size;
    const char *special[2][2]; // requests that get an answer of their own
    char asked[256];           // the first bytes of the last request
    unsigned count;
};

struct farm {
    struct net_loop *loop;
    struct log *log;
    struct env env;
    struct mock axeos, cgminer;
    struct devices *devices;
    struct device_session sessions[4];
    struct net_address addresses[4];
    size_t sessions_count;
    struct script payout;
    struct heat heat;
};

static void on_received(void *context, struct net_connection *connection, const uint8_t *data,
                        size_t size)
{
    struct mock *mock = context;
    snprintf(mock->asked, sizeof(mock->asked), "%.*s", (int)size, (const char *)data);
    mock->count++;
    struct bytes_view reply = {(const uint8_t *)mock->answer, mock->answer_size};
    for (size_t i = 0; i < 2 && mock->special[i][0] != nullptr; i++) {
        const char *text = mock->special[i][1];
        if (strcmp(mock->asked, mock->special[i][0]) == 0)
            reply = (struct bytes_view){(const uint8_t *)text, strlen(text)};
    }
    net_connection_write(connection, reply.data, reply.size);
    net_connection_close(connection);
}

static void on_closed(void *, struct net_connection *, const char *)
{
}

static const struct net_connection_events events = {.received = on_received, .closed = on_closed};

static void on_accepted(void *context, struct net_connection *connection)
{
    net_connection_begin(connection, &events, context);
}

static void mock_open(struct farm *farm, struct mock *mock)
{
    struct error error;
    struct net_listen_options options = {.address = "127.0.0.1:0",
                                         .send_bytes_max = 1u << 20,
                                         .accepted = on_accepted,
                                         .context = mock,
                                         .log = farm->log};
    mock->listener = net_listener_open(farm->loop, &options, &error);
    assert_non_null(mock->listener);
    mock->answer = "";
}

static bool next_sessions(void *context, struct stratum_walk *walk, device_session_seen *seen,
                          void *visitor)
{
    const struct farm *farm = context;
    if (walk->slot < farm->sessions_count) // one in each turn
        seen(visitor, &farm->sessions[walk->slot++]);
    return walk->slot >= farm->sessions_count;
}

static struct net_address address_of(const char *text)
{
    struct net_address address = {.port = 50000};
    assert_true(ip_parse(text, &address.ip));
    return address;
}

static void add_session(struct farm *farm, const char *worker)
{
    size_t i = farm->sessions_count++;
    farm->addresses[i] = address_of("127.0.0.1");
    farm->sessions[i] = (struct device_session){
        .address = &farm->addresses[i], .payout = &farm->payout, .worker = worker};
}

static int set_up(void **state)
{
    struct farm *farm = calloc(1, sizeof(*farm));
    farm->loop = test_loop_new(LIMIT_MS);
    farm->log = log_new_silent();
    assert_true(net_env_init(&farm->env, farm->log));
    farm->payout = (struct script){.size = 3, .bytes = {1, 2, 3}};
    mock_open(farm, &farm->axeos);
    mock_open(farm, &farm->cgminer);
    *state = farm;
    return 0;
}

// Nothing listens at the proxy's port, so the devices are only reached directly.
static int set_up_with_proxy(void **state)
{
    set_up(state);
    net_proxy_set(((struct farm *)*state)->loop, "socks5://127.0.0.1:1");
    return 0;
}

static int tear_down(void **state)
{
    struct farm *farm = *state;
    devices_free(farm->devices);
    map_free_with_values(farm->heat.devices);
    net_listener_close(farm->axeos.listener);
    net_listener_close(farm->cgminer.listener);
    test_loop_free(farm->loop);
    log_free(farm->log);
    free(farm);
    return 0;
}

static void begin(struct farm *farm)
{
    struct devices_options options = {
        .loop = farm->loop,
        .env = &farm->env,
        .next_sessions = next_sessions,
        .context = farm,
        .heat = &farm->heat,
        .http_port = net_listener_port(farm->axeos.listener),
        .cgminer_port = net_listener_port(farm->cgminer.listener),
        .interval_ms = INTERVAL_MS,
        .has_loopback = true,
    };
    farm->heat.devices = map_new(&farm->env);
    farm->devices = devices_new(&options);
    assert_non_null(farm->devices);
}

static void turn(struct farm *farm)
{
    test_loop_run_for(farm->loop, 2);
}

static struct device_figures wait_for_figures(struct farm *farm, const char *worker)
{
    struct device_figures figures;
    while (!devices_find(farm->devices, &farm->payout, worker, net_loop_now(farm->loop), &figures))
        turn(farm);
    return figures;
}

static void answer(struct mock *mock, const char *text)
{
    mock->answer = text;
    mock->answer_size = strlen(text);
}

UNIT_TEST(axeos_tells_power_and_temperature, set_up, tear_down)
{
    struct farm *farm = *state;
    answer(&farm->axeos, "HTTP/1.1 200 OK\r\nContent-Length: 53\r\n\r\n"
                         "{\"power\":17.5,\"voltage\":5.1,\"temp\":58.25,\"vrTemp\":61}");
    add_session(farm, "garage");
    begin(farm);
    struct device_figures figures = wait_for_figures(farm, "garage");
    assert_true(fabs(figures.watts - 17.5) < 1e-9 && fabs(figures.temperature_c - 58.25) < 1e-9);
    assert_non_null(strstr(farm->axeos.asked, "GET /api/system/info HTTP/1.1\r\n"));
    assert_int_equal(farm->cgminer.count, 0);
    farm->sessions_count = 0; // it disconnects
    while (devices_find(farm->devices, &farm->payout, "garage", net_loop_now(farm->loop), &figures))
        turn(farm);
}

UNIT_TEST(cgminer_api_is_asked_without_axeos, set_up, tear_down)
{
    struct farm *farm = *state;
    static const char text[] = "{\"SUMMARY\":[{\"Power Limit\":3600,\"Power\":3420,"
                               "\"Temperature\":71.0}],\"id\":1}"; // with its zero byte
    answer(&farm->axeos, "HTTP/1.1 302 Found\r\nLocation: /api/system/info\r\n"
                         "Content-Length: 0\r\n\r\n");
    farm->cgminer.answer = text;
    farm->cgminer.answer_size = sizeof(text);
    add_session(farm, "m50");
    begin(farm);
    struct device_figures figures = wait_for_figures(farm, "m50");
    assert_true(fabs(figures.watts - 3420) < 1e-9 && fabs(figures.temperature_c - 71) < 1e-9);
    assert_string_equal(farm->cgminer.asked, "{\"command\":\"summary\"}");
    assert_int_equal(farm->axeos.count, 1); // the redirect was not followed
}

UNIT_TEST(temperature_of_the_cgminer_api_is_watched, set_up, tear_down)
{
    struct farm *farm = *state;
    const struct hash256 key = worker_key(&farm->payout, "m50");
    answer(&farm->cgminer, "{\"SUMMARY\":[{\"Power\":3420,\"Temperature\":81.0}]}");
    add_session(farm, "m50");
    farm->heat.limit_c = 80;
    begin(farm);
    while (map_count(farm->heat.devices) == 0)
        turn(farm);
    const struct hot_device *device = map_find(farm->heat.devices, &key);
    assert_string_equal(device->last.name, "m50");
    assert_true(device->last.temperature_c == 81);
}

UNIT_TEST(avalon_keeps_its_target_until_it_reports_another_plausible_one, set_up, tear_down)
{
    static const struct {
        const char *text;
        double temperature_c, target_c;
    } steps[] = {
        {AVALON_NANO_3S, 95, 90},
        {AVALON_STATS("TMax[94]"), 94, 90},
        {AVALON_STATS("TMax[93] TarT[0]"), 93, 90},
        {AVALON_STATS("TMax[92] TarT[101]"), 92, 90},
        {AVALON_STATS("TMax[84] TarT[80]"), 84, 80},
    };
    struct farm *farm = *state;
    add_session(farm, "nano");
    begin(farm);
    for (size_t i = 0; i < sizeof(steps) / sizeof(steps[0]); i++) {
        answer(&farm->cgminer, steps[i].text);
        while (wait_for_figures(farm, "nano").temperature_c != steps[i].temperature_c)
            turn(farm);
        assert_true(wait_for_figures(farm, "nano").target_c == steps[i].target_c);
    }
}

UNIT_TEST(axeos_is_asked_beside_a_proxy, set_up_with_proxy, tear_down)
{
    axeos_tells_power_and_temperature(state);
}

UNIT_TEST(cgminer_api_is_asked_beside_a_proxy, set_up_with_proxy, tear_down)
{
    cgminer_api_is_asked_without_axeos(state);
}

static void expect_figures(struct device_figures figures, double watts, double temperature_c)
{
    assert_true(isnan(watts) ? isnan(figures.watts) : fabs(figures.watts - watts) < 1e-9);
    assert_true(isnan(temperature_c) ? isnan(figures.temperature_c)
                                     : fabs(figures.temperature_c - temperature_c) < 1e-9);
}

static void answer_command(struct farm *farm, size_t i, const char *request, const char *text)
{
    answer(&farm->cgminer, ANTMINER_INVALID);
    farm->cgminer.special[i][0] = request;
    farm->cgminer.special[i][1] = text;
}

UNIT_TEST(braiins_os_needs_two_commands_and_later_gets_only_these, set_up, tear_down)
{
    struct farm *farm = *state;
    answer_command(farm, 0, "{\"command\":\"tunerstatus\"}", BRAIINS_TUNER_STATUS);
    answer_command(farm, 1, "{\"command\":\"temps\"}", BRAIINS_TEMPS);
    add_session(farm, "s9");
    begin(farm);
    expect_figures(wait_for_figures(farm, "s9"), 1419, 108.9375);
    while (farm->cgminer.count < 5 + 2 * 3)
        turn(farm);
    assert_int_equal(farm->axeos.count, 1);
}

// No whole answer of an L9 or L11 is published. Pull request 325 of asic-rs names the request and
// the members, as seen on these machines; the numbers are their rated power.
UNIT_TEST(antminer_has_a_temperature_and_with_the_new_api_a_power, set_up, tear_down)
{
    static const char request[] = "{\"command\":\"stats\",\"new_api\":true}";
    struct farm *farm = *state;
    answer_command(farm, 0, "{\"command\":\"stats\"}", ANTMINER_STATS);
    add_session(farm, "shed");
    begin(farm);
    expect_figures(wait_for_figures(farm, "shed"), NAN, 78);
    answer_command(farm, 1, request, "{\"STATS\":[{\"power\":3360}]}");
    while (isnan(wait_for_figures(farm, "shed").watts))
        turn(farm);
    expect_figures(wait_for_figures(farm, "shed"), 3360, 78);
    answer_command(farm, 1, request, "{\"STATS\":[{\"watt\":3680}]}");
    while (wait_for_figures(farm, "shed").watts < 3680)
        turn(farm);
    expect_figures(wait_for_figures(farm, "shed"), 3680, 78);
}

UNIT_TEST(several_miners_behind_one_address_are_not_asked, set_up, tear_down)
{
    struct farm *farm = *state;
    add_session(farm, "a");
    add_session(farm, "b");
    begin(farm);
    for (int i = 0; i < 20; i++)
        turn(farm);
    assert_int_equal(farm->axeos.count + farm->cgminer.count, 0);
}

// Only the decision: nothing connects to these addresses.
UNIT_TEST(only_private_addresses_of_direct_connections_may_be_asked)
{
    static const struct {
        const char *address;
        bool is_proxied, may;
    } cases[] = {
        {"192.168.1.20", false, true}, {"10.0.0.7", false, true},    {"fd00::7", false, true},
        {"192.168.1.20", true, false}, {"127.0.0.1", false, false},  {"::1", false, false},
        {"203.0.113.5", false, false}, {"172.32.0.1", false, false}, {"2001:db8::1", false, false},
    };
    const struct devices_options options = {.loop = nullptr};
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct net_address address = address_of(cases[i].address);
        struct device_session session = {.address = &address, .is_proxied = cases[i].is_proxied};
        if (devices_may_request(&options, &session) != cases[i].may)
            fail_msg("%s", cases[i].address);
    }
    struct net_address local = {.is_unix = true};
    assert_false(devices_may_request(&options, &(struct device_session){.address = &local}));
}

UNIT_TEST(replies_of_known_firmware_are_read_and_others_are_not)
{
    static const struct {
        const char *text;
        double watts, temperature_c;
    } cases[] = {
        {AVALON_1066, 2834, 74},
        {AVALON_1246, 3504, 77},
        {AVALON_15, 3731, 78},
        {AVALON_Q, 146, 27},
        {AVALON_NANO_3, 126, 92},
        {AVALON_NANO_3S, 133, 95},
        // Presumed from public monitors of the Nano 3S.
        {"{\"Sysinfo\":{\"ITemp\":-273,\"PS\":[0,0,27900,5,0,28000,133]},"
         "\"Hashinfo\":{\"TMax\":88,\"MPO\":140}}",
         133, 88},
        {"{\"Hashinfo\":{\"TMax\":88,\"MPO\":140}}", 140, 88},
        {WHATSMINER_1, 3417, 71.5},
        {WHATSMINER_2, 3200, 72.5},
        {ANTMINER_STATS, NAN, 78},
        // The members of Bitmain's drivers for the S9 and the L3+, with invented values.
        {"{\"temp_num\":3,\"temp6\":62,\"temp2_1\":0,\"temp2_6\":78,\"temp2_16\":105,"
         "\"temp3_6\":0,\"temp_max\":62}",
         NAN, 105},
        {"{\"temp\":62,\"temp2\":74.5}", NAN, 74.5},
        {"{\"temp\":62,\"temp2\":-1}", NAN, 62},
        {"{\"temp\":-1,\"temp2\":58}", NAN, 58},
        {"{\"temp2_6\":78,\"temp3_6\":84}", NAN, 84},
        {"{\"temp1\":55,\"temp2_1\":61,\"temp2_2\":255,\"temp31\":70,\"temp4_1\":64}", NAN, 64},
        {"{\"temp_num\":4,\"temp2\":55,\"temp2_1\":0,\"temp4_1\":0,\"temp_max\":55}", NAN, NAN},
        {"{\"temp2_1\":90,\"temp_chip1\":\"78-50-69-70\"}", NAN, 78},
        {ANTMINER_INVALID, NAN, NAN},
        {"WORKLEVEL[2] MPO[125]", 125, NAN},
        {"{\"SUMMARY\":[{\"Power\": 3400}]}", 3400, NAN},
        {"{\"SUMMARY\":[{\"Power\":-1}]}", NAN, NAN},
        {"{\"SUMMARY\":[{\"Power\":1e300}]}", NAN, NAN},
        {"{\"SUMMARY\":[{\"Power Limit\":3400}]}", NAN, NAN},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct device_figures figures;
        size_t size = strlen(cases[i].text);
        for (size_t cut = 1; cut < size; cut++) { // for the sanitizers
            char *part = memory_copy(cases[i].text, cut);
            (void)device_reply_read(part, cut, &figures);
            free(part);
        }
        assert_int_equal(device_reply_read(cases[i].text, size, &figures),
                         !isnan(cases[i].watts) || !isnan(cases[i].temperature_c));
        expect_figures(figures, cases[i].watts, cases[i].temperature_c);
    }
}
