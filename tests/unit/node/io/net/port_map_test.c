// Port mappings with a simulated router that implements a minimum of UPnP.
#include "node/io/net/port_map.h"
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>
#include "node/io/net/router.h"
#include "tests/support/fake_daemon_http.h"
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"

#define LIMIT_MS       8000
#define MAPPINGS_MAX   8
#define STATUS_SKIPPED 77

struct mapping {
    unsigned outside;
    char protocol[4];
    unsigned inside;
    unsigned lease;
    const char *client, *description;
};

struct home_network {
    struct net_loop *loop;
    struct fake_http *router;
    struct net_port_map *map;
    char url[2 * ROUTER_TEXT_SIZE];
    int64_t check_ms;
    // Router
    struct mapping mappings[MAPPINGS_MAX];
    size_t mappings_count;
    unsigned added_count, removed_count, checks_count;
    unsigned udp_error;   // for every mapping of UDP; 0: none
    unsigned lease_error; // for every mapping with a lease; 0: none
    bool refuses_renewals;
    bool is_television;
    bool is_disconnected; // from the internet
    bool is_hanging;
    bool vanishes;       // with the next mapping, before any check can connect
    const char *outside; // its address; nullptr: it refuses the request
    unsigned stop_when_added, stop_when_removed, stop_when_checked;
    // Recorded events
    int mapped_count, failed_count;
    struct net_address told;
    struct net_port_map_failure failure;
};

static const char description[] =
    "<?xml version=\"1.0\"?><root xmlns=\"urn:schemas-upnp-org:device-1-0\"><device>"
    "<deviceType>urn:schemas-upnp-org:device:InternetGatewayDevice:1</deviceType><deviceList>"
    "<device><deviceType>urn:schemas-upnp-org:device:WANDevice:1</deviceType><serviceList><service>"
    "<serviceType>urn:schemas-upnp-org:service:WANCommonInterfaceConfig:1</serviceType>"
    "<controlURL>/cic</controlURL></service></serviceList><deviceList><device>"
    "<deviceType>urn:schemas-upnp-org:device:WANConnectionDevice:1</deviceType><serviceList>"
    "<service><serviceType>urn:schemas-upnp-org:service:WANIPConnection:1</serviceType>"
    "<controlURL>/control</controlURL></service></serviceList></device></deviceList></device>"
    "</deviceList></device></root>";

static const char television[] =
    "<?xml version=\"1.0\"?><root><device><serviceList><service>"
    "<serviceType>urn:schemas-upnp-org:service:AVTransport:1</serviceType>"
    "<controlURL>/control</controlURL></service></serviceList></device></root>";

static void answer(struct fake_http_exchange *exchange, const char *name, const char *inside)
{
    char body[1024];
    int size = snprintf(body, sizeof(body),
                        "<?xml version=\"1.0\"?><s:Envelope><s:Body><u:%sResponse "
                        "xmlns:u=\"urn:schemas-upnp-org:service:WANIPConnection:1\">%s"
                        "</u:%sResponse></s:Body></s:Envelope>",
                        name, inside, name);
    fake_http_answer(exchange, 200, body, (size_t)size);
}

static void refuse(struct fake_http_exchange *exchange, unsigned code)
{
    char body[512];
    int size = snprintf(body, sizeof(body),
                        "<s:Envelope><s:Body><s:Fault><detail><UPnPError><errorCode>%u</errorCode>"
                        "<errorDescription>no</errorDescription></UPnPError></detail></s:Fault>"
                        "</s:Body></s:Envelope>",
                        code);
    fake_http_answer(exchange, 500, body, (size_t)size);
}

static unsigned number_in(const char *body, const char *name)
{
    char tag[64];
    snprintf(tag, sizeof(tag), "<%s>", name);
    const char *at = strstr(body, tag);
    assert_non_null(at);
    return (unsigned)strtoul(at + strlen(tag), nullptr, 10);
}

static struct mapping mapping_of(const char *body)
{
    struct mapping mapping = {.outside = number_in(body, "NewExternalPort")};
    const char *protocol = strstr(body, "<NewProtocol>");
    assert_non_null(protocol);
    snprintf(mapping.protocol, sizeof(mapping.protocol), "%.3s", protocol + 13);
    return mapping;
}

static struct mapping *find(struct home_network *home, const char *body)
{
    const struct mapping wanted = mapping_of(body);
    for (struct mapping *at = home->mappings; at < home->mappings + home->mappings_count; at++) {
        if (at->outside == wanted.outside && strcmp(at->protocol, wanted.protocol) == 0)
            return at;
    }
    return nullptr;
}

static void add(struct home_network *home, struct fake_http_exchange *exchange, const char *body)
{
    struct mapping mapping = mapping_of(body);
    mapping.inside = number_in(body, "NewInternalPort");
    mapping.lease = number_in(body, "NewLeaseDuration");
    bool is_udp = strcmp(mapping.protocol, "UDP") == 0;
    mapping.client = "127.0.0.1";
    mapping.description = ""; // not every router keeps it
    struct mapping *present = find(home, body);
    if (present != nullptr &&
        (home->refuses_renewals || strcmp(present->client, mapping.client) != 0)) {
        refuse(exchange, 718);
        return;
    }
    if ((is_udp && home->udp_error != 0) || (home->lease_error != 0 && mapping.lease != 0)) {
        refuse(exchange, is_udp && home->udp_error != 0 ? home->udp_error : home->lease_error);
        return;
    }
    assert_non_null(strstr(body, "<NewInternalClient>127.0.0.1<"));
    assert_true(home->mappings_count < MAPPINGS_MAX);
    *(present != nullptr ? present : &home->mappings[home->mappings_count++]) = mapping;
    home->added_count++;
    answer(exchange, "AddPortMapping", "");
    if (home->added_count == home->stop_when_added)
        net_loop_stop(home->loop);
}

static void take_away(struct home_network *home, struct fake_http_exchange *exchange,
                      const char *body)
{
    struct mapping *mapping = find(home, body);
    if (mapping != nullptr) {
        *mapping = home->mappings[--home->mappings_count];
        home->removed_count++;
    }
    answer(exchange, "DeletePortMapping", "");
    if (home->removed_count == home->stop_when_removed)
        net_loop_stop(home->loop);
}

static void look_up(struct home_network *home, struct fake_http_exchange *exchange,
                    const char *body)
{
    const struct mapping *mapping = find(home, body);
    char entry[256];
    if (mapping == nullptr) {
        refuse(exchange, 714);
        return;
    }
    snprintf(entry, sizeof(entry),
             "<NewInternalPort>%u</NewInternalPort><NewInternalClient>%s</NewInternalClient>"
             "<NewPortMappingDescription>%s</NewPortMappingDescription>",
             mapping->inside, mapping->client, mapping->description);
    answer(exchange, "GetSpecificPortMappingEntry", entry);
    if (++home->checks_count == home->stop_when_checked)
        net_loop_stop(home->loop);
}

static void on_request(void *context, struct fake_http_exchange *exchange,
                       const struct fake_http_request *request)
{
    struct home_network *home = context;
    char address[128];
    snprintf(address, sizeof(address), "<NewExternalIPAddress>%s</NewExternalIPAddress>",
             home->outside != nullptr ? home->outside : "");
    if (home->is_hanging) {
        fake_http_misbehave(exchange, FAULT_HANG);
        net_loop_stop(home->loop);
    } else if (home->is_television)
        fake_http_answer(exchange, 200, television, sizeof(television) - 1);
    else if (strcmp(request->method, "GET") == 0)
        fake_http_answer(exchange, 200, description, sizeof(description) - 1);
    else if (strstr(request->body, "GetStatusInfo") != nullptr)
        answer(exchange, "GetStatusInfo",
               home->is_disconnected
                   ? "<NewConnectionStatus>Disconnected</NewConnectionStatus><NewUptime>0"
                     "</NewUptime><NewLastConnectionError>none</NewLastConnectionError>"
                   : "<NewConnectionStatus>Connected</NewConnectionStatus><NewUptime>9"
                     "</NewUptime><NewLastConnectionError>none</NewLastConnectionError>");
    else if (strstr(request->body, "GetExternalIPAddress") != nullptr && home->outside != nullptr)
        answer(exchange, "GetExternalIPAddress", address);
    else if (strstr(request->body, "AddPortMapping") != nullptr)
        add(home, exchange, request->body);
    else if (strstr(request->body, "DeletePortMapping") != nullptr)
        take_away(home, exchange, request->body);
    else if (strstr(request->body, "GetSpecificPortMappingEntry") != nullptr)
        look_up(home, exchange, request->body);
    else
        refuse(exchange, 401);
}

static void on_mapped(void *context, const struct net_address *outside)
{
    struct home_network *home = context;
    home->mapped_count++;
    home->told = *outside;
    if (home->vanishes) {
        fake_http_free(home->router);
        home->router = nullptr;
    }
    if (home->stop_when_added == 0)
        net_loop_stop(home->loop);
}

static void on_failed(void *context, const struct net_port_map_failure *failure)
{
    struct home_network *home = context;
    home->failed_count++;
    home->failure = *failure;
    net_loop_stop(home->loop);
}

static int set_up(void **state)
{
    struct home_network *home = calloc(1, sizeof(*home));
    home->loop = net_loop_new();
    home->outside = "203.0.113.77";
    struct fake_http_options options = {.handler = on_request, .context = home};
    home->router = fake_http_new(home->loop, &options);
    snprintf(home->url, sizeof(home->url), "http://127.0.0.1:%u/root.xml",
             (unsigned)fake_http_port(home->router));
    *state = home;
    return 0;
}

static int tear_down(void **state)
{
    struct home_network *home = *state;
    net_port_map_free(home->map);
    fake_http_free(home->router);
    net_loop_free(home->loop);
    free(home);
    return 0;
}

static void begin(struct home_network *home, uint32_t lease_s)
{
    struct net_port_map_options options = {
        .port = 8400,
        .lease_s = lease_s,
        .check_ms = home->check_ms,
        .router_url = home->url,
        .events = {.context = home, .mapped = on_mapped, .failed = on_failed},
    };
    home->map = net_port_map_new(home->loop, &options);
    assert_non_null(home->map);
}

static void run_until_stopped(struct home_network *home)
{
    int64_t begin_ms = net_loop_now(home->loop).mono.ms;
    test_loop_run_for(home->loop, LIMIT_MS);
    assert_true(net_loop_now(home->loop).mono.ms < begin_ms + LIMIT_MS);
}

static void assert_outside(const struct home_network *home, const char *expected)
{
    char text[NET_ADDRESS_TEXT_SIZE];
    net_address_to_text(&home->told, text);
    assert_string_equal(text, expected);
}

// No test may search the real network.
void forbidden_search(void) __asm__("__wrap_upnpDiscover");
void forbidden_search(void)
{
    abort();
}

// In a process with a network namespace of its own, which has no route. miniupnpc prints errors of
// the socket to standard error, so the search must not reach it.
static void search_in_namespace(struct home_network *home, int errors)
{
    int flags = geteuid() == 0 ? CLONE_NEWNET : CLONE_NEWUSER | CLONE_NEWNET;
    if (unshare(flags) != 0)
        _exit(STATUS_SKIPPED);
    dup2(errors, STDERR_FILENO);
    struct net_loop *loop = net_loop_new();
    struct net_port_map_options options = {
        .port = 8400,
        .events = {.context = home, .mapped = on_mapped, .failed = on_failed},
    };
    home->loop = loop;
    net_port_map_new(loop, &options);
    net_loop_run(loop);
    _exit(home->failed_count == 1 && home->failure.cause == NET_PORT_MAP_NO_UPNP ? 0 : 1);
}

// First: it forks, and later tests leave threads.
UNIT_TEST(machine_without_a_route_is_not_searched, set_up, tear_down)
{
    int pipes[2], status = 0;
    char errors[256];
    assert_int_equal(pipe(pipes), 0);
    pid_t child = fork();
    if (child == 0)
        search_in_namespace(*state, pipes[1]);
    close(pipes[1]);
    ssize_t size = read(pipes[0], errors, sizeof(errors));
    close(pipes[0]);
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(WIFEXITED(status));
    if (WEXITSTATUS(status) == STATUS_SKIPPED)
        skip();
    assert_int_equal(size, 0);
    assert_int_equal(WEXITSTATUS(status), 0);
}

UNIT_TEST(both_protocols_are_led_here_and_taken_away_at_the_end, set_up, tear_down)
{
    struct home_network *home = *state;
    begin(home, 0);
    run_until_stopped(home);
    assert_outside(home, "203.0.113.77:8400");
    assert_int_equal(home->mappings_count, 2);
    assert_int_equal(home->mappings[0].inside, 8400);
    assert_int_equal(home->mappings[0].lease, NET_PORT_MAP_LEASE_S);
    assert_string_equal(home->mappings[0].protocol, "TCP");
    assert_string_equal(home->mappings[1].protocol, "UDP");
    home->stop_when_removed = 2;
    net_port_map_stop(home->map);
    run_until_stopped(home);
    assert_int_equal(home->mappings_count, 0);
}

UNIT_TEST(lease_is_renewed_at_half_its_time, set_up, tear_down)
{
    struct home_network *home = *state;
    home->stop_when_added = 4; // two for the first time, two for the second
    begin(home, 1);
    run_until_stopped(home);
    assert_int_equal(home->mapped_count, 1); // nothing changed
}

UNIT_TEST(renewal_that_the_router_takes_for_a_conflict_keeps_the_port, set_up, tear_down)
{
    struct home_network *home = *state;
    home->refuses_renewals = true;
    home->stop_when_added = 4;
    begin(home, 1);
    run_until_stopped(home);
    assert_int_equal(home->mappings_count, 2);
    assert_int_equal(home->mappings[0].outside, 8400);
    assert_int_equal(home->mappings[1].outside, 8400);
}

UNIT_TEST(renewal_leaves_a_rule_that_the_owner_has_made_meanwhile, set_up, tear_down)
{
    struct home_network *home = *state;
    home->refuses_renewals = true;
    begin(home, 1);
    run_until_stopped(home);
    home->mappings[0].description = home->mappings[1].description = "by hand";
    run_until_stopped(home);
    assert_int_equal(home->removed_count, 0);
}

static void begin_anew(struct home_network *home)
{
    net_port_map_free(home->map);
    home->mapped_count = home->failed_count = 0;
    begin(home, 0);
    run_until_stopped(home);
}

UNIT_TEST(taken_port_is_passed_over_unless_an_earlier_run_has_left_it, set_up, tear_down)
{
    static const struct mapping entries[] = {
        {8400, "TCP", 8400, 0, "127.0.0.1", "shoal"},
        {8400, "TCP", 8400, 0, "127.0.0.2", "shoal"}, // another machine
        {8400, "TCP", 8500, 0, "127.0.0.1", "shoal"}, // another node on this one
        {8400, "TCP", 8400, 0, "127.0.0.1", "by hand"},
        {8400, "TCP", 8400, 0, "", "shoal"}, // the router does not name the machine
    };
    struct home_network *home = *state;
    home->refuses_renewals = true;
    for (size_t i = 0; i < sizeof(entries) / sizeof(entries[0]); i++) {
        home->mappings[0] = entries[i];
        home->mappings_count = 1;
        begin_anew(home);
        assert_int_equal(home->told.port, i == 0 ? 8400 : 8401);
        assert_int_equal(home->mappings_count, i == 0 ? 2 : 3);
        assert_int_equal(home->mappings[1].inside, 8400);
    }
}

UNIT_TEST(router_that_knows_no_leases_gets_none, set_up, tear_down)
{
    struct home_network *home = *state;
    for (size_t i = 0; i < 2; i++) {
        home->lease_error = i == 0 ? 725 : 402;
        home->mappings_count = 0;
        begin_anew(home);
        assert_int_equal(home->mapped_count, 1);
        assert_int_equal(home->mappings_count, 2);
        assert_int_equal(home->mappings[1].lease, 0);
    }
}

UNIT_TEST(router_behind_another_is_recognised_whether_or_not_it_maps, set_up, tear_down)
{
    static const char *const addresses[] = {"", "0.0.0.0", "192.168.0.2", "100.64.0.2"};
    struct home_network *home = *state;
    for (size_t i = 0; i < sizeof(addresses) / sizeof(addresses[0]); i++) {
        home->outside = addresses[i];
        home->lease_error = 501;
        begin_anew(home);
        assert_int_equal(home->failed_count, 1);
        assert_int_equal(home->failure.cause, NET_PORT_MAP_SECOND_ROUTER);
        home->lease_error = 0;
        begin_anew(home);
        assert_int_equal(home->mapped_count, 1);
        assert_false(ip_is_public(&home->told.ip));
    }
}

UNIT_TEST(television_is_no_router, set_up, tear_down)
{
    struct home_network *home = *state;
    home->is_television = true;
    begin_anew(home);
    assert_int_equal(home->failed_count, 1);
    assert_int_equal(home->failure.cause, NET_PORT_MAP_NO_UPNP);
}

UNIT_TEST(half_a_mapping_is_none, set_up, tear_down)
{
    struct home_network *home = *state;
    home->udp_error = 501;
    begin(home, 0);
    run_until_stopped(home);
    assert_int_equal(home->mapped_count, 0);
    assert_int_equal(home->mappings_count, 0); // the TCP mapping was removed
    assert_int_equal(home->failure.cause, NET_PORT_MAP_REFUSED);
    assert_non_null(strstr(home->failure.reason.text, "501"));
}

UNIT_TEST(router_without_a_connection_is_said, set_up, tear_down)
{
    struct home_network *home = *state;
    home->is_disconnected = true;
    begin(home, 0);
    run_until_stopped(home);
    assert_int_equal(home->failure.cause, NET_PORT_MAP_DISCONNECTED);
}

UNIT_TEST(router_with_an_address_that_is_none_is_said, set_up, tear_down)
{
    static const char *const addresses[] = {"300.1.2.3", "2001:db8::1", nullptr};
    struct home_network *home = *state;
    home->check_ms = 1;
    home->outside = addresses[0];
    begin_anew(home);
    assert_int_equal(home->mappings_count, 0);
    for (size_t i = 0; i < sizeof(addresses) / sizeof(addresses[0]); i++) {
        home->outside = "203.0.113.77";
        run_until_stopped(home);
        home->outside = addresses[i]; // the same at the check of a mapping
        run_until_stopped(home);
        assert_int_equal(home->mapped_count, 1 + i);
        assert_int_equal(home->failed_count, 2 + i);
    }
}

UNIT_TEST(router_with_too_long_a_url_is_refused, set_up, tear_down)
{
    struct home_network *home = *state;
    unsigned port = fake_http_port(home->router);
    snprintf(home->url, sizeof(home->url), "http://127.0.0.1:%u/%0*d", port, ROUTER_TEXT_SIZE - 20,
             0);
    begin_anew(home);
    assert_int_equal(home->failure.cause, NET_PORT_MAP_REFUSED);
    // This one fits, but not with the path of the control URL.
    snprintf(home->url, sizeof(home->url), "http://127.0.0.1:%0*u/", ROUTER_TEXT_SIZE - 20, port);
    begin_anew(home);
    assert_int_equal(home->failure.cause, NET_PORT_MAP_REFUSED);
    assert_int_equal(home->added_count, 0);
}

UNIT_TEST(router_that_is_not_there_is_said, set_up, tear_down)
{
    struct home_network *home = *state;
    fake_http_free(home->router);
    home->router = nullptr;
    begin(home, 0);
    run_until_stopped(home);
    assert_int_equal(home->failed_count, 1);
    assert_int_equal(home->failure.cause, NET_PORT_MAP_NO_UPNP);
}

UNIT_TEST(nobody_waits_for_a_router_that_hangs, set_up, tear_down)
{
    struct home_network *home = *state;
    home->is_hanging = true;
    begin(home, 0);
    run_until_stopped(home);
    // The thread waits for the answer to its first request for some time.
    net_port_map_stop(home->map);
    net_port_map_free(home->map);
    home->map = nullptr;
    assert_int_equal(home->mapped_count, 0);
}

UNIT_TEST(check_maps_again_only_after_a_new_address_or_a_restart, set_up, tear_down)
{
    struct home_network *home = *state;
    home->check_ms = 1;
    home->stop_when_checked = 2;
    begin(home, 0);
    run_until_stopped(home);
    run_until_stopped(home); // after two checks
    assert_int_equal(home->added_count, 2);
    home->outside = "203.0.113.78";
    run_until_stopped(home);
    assert_outside(home, "203.0.113.78:8400");
    home->mappings_count = 0;
    home->stop_when_added = 6;
    run_until_stopped(home);
    assert_int_equal(home->mappings_count, 2);
    assert_int_equal(home->failed_count, 0);
}

UNIT_TEST(check_notices_that_the_port_leads_to_another_machine, set_up, tear_down)
{
    struct home_network *home = *state;
    home->check_ms = 1;
    begin_anew(home);
    home->mappings[0].client = "127.0.0.2";
    run_until_stopped(home);
    assert_int_equal(home->told.port, 8401);
}

UNIT_TEST(lost_mapping_is_reported_with_its_cause_and_made_anew, set_up, tear_down)
{
    struct home_network *home = *state;
    home->check_ms = 1;
    begin_anew(home);
    home->is_disconnected = true;
    home->outside = "";
    run_until_stopped(home);
    assert_int_equal(home->failure.cause, NET_PORT_MAP_DISCONNECTED);
    home->is_disconnected = false;
    home->outside = "203.0.113.77";
    home->mappings_count = 1; // a check would not notice that UDP is missing
    home->vanishes = true;
    run_until_stopped(home);
    assert_int_equal(home->mappings_count, 2);
    run_until_stopped(home);
    assert_int_equal(home->failure.cause, NET_PORT_MAP_NO_UPNP);
}
