// Structured values: URLs, addresses, seeds, secrets, switches. All valid forms and, for the keys
// of the network, all kinds of invalid ones.
#include "node/config/check.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "tests/support/unit.h"

#define KEY "0123456789abcdef0123456789abcdef0123456789ABCDEF0123456789ABCDEF"

struct fixture {
    struct config config;
    struct error error;
};

static int set_up(void **state)
{
    *state = calloc(1, sizeof(struct fixture));
    return *state == nullptr;
}

static int tear_down(void **state)
{
    free(*state);
    return 0;
}

#define READ(fixture, ...)                                                                         \
    config_read((int)(sizeof((const char *const[]){__VA_ARGS__}) / sizeof(char *)),                \
                (const char *const[]){__VA_ARGS__}, &(fixture)->config, &(fixture)->error)
#define REQUIRED "--pool", "p", "--daemon", "http://127.0.0.1:8332"

static void assert_says(const struct fixture *fixture, const char *part)
{
    if (strstr(fixture->error.text, part) == nullptr)
        fail_msg("\"%s\" is not in \"%s\"", part, fixture->error.text);
}

static const struct {
    const char *key;
    const char *value;
    const char *what;
} wrong_values[] = {
    {"seed", "8400", "no valid host"},
    {"seed", KEY, "no valid host"},
    {"seed", "a,b,c,d,e,f,g,h,i", "more than 8 items"},
    {"seed", "2001:db8::5:8400", "no valid host"},
    {"seed", "here:8400/", "no key of 64"},
    {"seed", "here:8400/0123", "no key of 64"},
    {"seed", "here:8400/" KEY "00", "no key of 64"},
    {"seed", "here:0/" KEY, "no valid port"},
    {"seed", "here:70000/" KEY, "no valid port"},
    {"seed", "here:840000/" KEY, "no valid port"},
    {"seed", ":8400/" KEY, "no valid host"},
    {"seed", "::1:8400/" KEY, "no valid host"},
    {"seed", "[here]:8400/" KEY, "no valid host"},
    {"seed", "a b:8400/" KEY, "no valid host"},
    {"first-node", "yes", "must be 0 or 1"},
    {"first-node", "", "must be 0 or 1"},
    {"upnp", "2", "must be 0 or 1"},
    {"peer-listen", "unix:/x", "which other nodes cannot reach"},
    {"peer-listen", "0.0.0.0:0", "no valid port"},
    {"peer-listen", ":0", "no valid port"},
    {"peer-public", "here.example", "not an address with a port"},
    {"peer-public", "203.0.113.5:0", "no valid port"},
    {"peer-public", "2001:db8::1", "no valid IP address"},
    {"http-origin", "homeassistant.local:8123", "not an http:// or https:// URL"},
    {"http-origin", "http://ha.local:8123/lovelace/0", "has a slash after the host"},
    {"http-origin", "https://ha.example:443", "has the default port"},
    {"http-origin", "http://*", "not allowed in a host name"},
    {"http-origin", "http://a; script-src b", "not allowed in a host name"},
    {"peer-entry", "x", "must be 0 or 1"},
    {"peer-proof", "x", "must be 0 or 1"},
    {"peer-inbound", "0", "must be 1 to 80"},
    {"peer-inbound", "81", "must be 1 to 80"},
    {"peer-outbound", "17", "must be 1 to 16"},
};

UNIT_TEST(wrong_value_is_refused_with_key_source_and_value, set_up, tear_down)
{
    struct fixture *fixture = *state;
    for (size_t i = 0; i < sizeof(wrong_values) / sizeof(wrong_values[0]); i++) {
        char flag[64], said[256];
        snprintf(flag, sizeof(flag), "--%s", wrong_values[i].key);
        snprintf(said, sizeof(said), "%s: \"%s\" (flag %s) ", wrong_values[i].key,
                 wrong_values[i].value, flag);
        if (READ(fixture, REQUIRED, flag, wrong_values[i].value))
            fail_msg("%s was taken", said);
        assert_says(fixture, said);
        assert_says(fixture, wrong_values[i].what);
    }
}

UNIT_TEST(urls_and_addresses_of_all_forms_are_taken, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const char *const urls[] = {
        "http://h",          "https://h:1",          "http://u:p@h:8332/wallet/x",
        "http://u:p:@@h:80", "http://[::1]:18443/x", "http://[::1]",
        "http://h/a:b@c",    "http://10.0.0.1:65535"};
    static const char *const addresses[] = {"0.0.0.0:3333", "[::]:3333", "[::ffff:1.2.3.4]:1",
                                            "127.0.0.1:0", "unix:/run/x"};
    for (size_t i = 0; i < sizeof(urls) / sizeof(urls[0]); i++)
        assert_true(READ(fixture, "--pool", "p", "--daemon", urls[i]));
    for (size_t i = 0; i < sizeof(addresses) / sizeof(addresses[0]); i++)
        assert_true(READ(fixture, REQUIRED, "--stratum-listen", addresses[i]));
}

UNIT_TEST(password_that_breaks_a_url_is_told_and_not_shown, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const char *const urls[] = {"http://ana:se#cret@127.0.0.1:8332",
                                       "http://ana:123/cret@127.0.0.1", "ana:123?cret@127.0.0.1",
                                       "http://ana:p@se/cret@127.0.0.1", "ana:se://cret@127.0.0.1"};
    for (size_t i = 0; i < sizeof(urls) / sizeof(urls[0]); i++) {
        assert_false(READ(fixture, "--pool", "p", "--daemon", urls[i]));
        assert_says(fixture, "in its password: write %2F, %3F or %23 instead");
        assert_null(strstr(fixture->error.text, "cret"));
    }
    assert_true(READ(fixture, "--pool", "p", "--daemon", "http://127.0.0.1:8332/wallet/ana@home"));
}

UNIT_TEST(seeds_and_addresses_of_nodes_of_all_forms_are_taken, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const char *const seeds[] = {"h:1/" KEY, "203.0.113.5:8400/" KEY, "[::1]:65535/" KEY,
                                        "pool.example.org:8400/" KEY};
    static const char *const publics[] = {"203.0.113.5", "203.0.113.5:1", "[2001:db8::1]",
                                          "[2001:db8::1]:8400"};
    for (size_t i = 0; i < sizeof(seeds) / sizeof(seeds[0]); i++)
        assert_true(READ(fixture, REQUIRED, "--seed", seeds[i]));
    for (size_t i = 0; i < sizeof(publics) / sizeof(publics[0]); i++)
        assert_true(READ(fixture, REQUIRED, "--peer-public", publics[i]));
    assert_true(READ(fixture, REQUIRED, "--peer-listen="));
    assert_int_equal(fixture->config.peer_listen.count, 0);
}

UNIT_TEST(lists_and_numbers_are_read_as_in_settings, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct config *config = &fixture->config;
    assert_true(READ(fixture, REQUIRED, "--seed", "--seed a.example b/" KEY, "--upstream-url",
                     "a:1 b:2", "--http-host", "a.example b.example", "--stratum-connections",
                     "1,005", "--stratum-shares-per-minute", "1,500"));
    assert_string_equal(config->seed.items[0], "a.example:8400");
    assert_string_equal(config->seed.items[1], "b:8400/" KEY);
    assert_string_equal(config->upstream_url.items[1], "b:2");
    assert_string_equal(config->http_host.items[1], "b.example");
    assert_int_equal(config->stratum_connections, 1005);
    assert_true(config->stratum_shares_per_minute == 1.5);
}

UNIT_TEST(user_at_fall_back_pools_is_checked, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_true(READ(fixture, REQUIRED, "--upstream-user", "{worker}-{address}"));
    assert_true(READ(fixture, REQUIRED, "--upstream-user", "me.rig"));
    assert_false(READ(fixture, REQUIRED, "--upstream-user", "{adress}.{worker}"));
    assert_says(fixture, "only {address}, {worker}, {doge} and {options} are replaced");
    assert_false(READ(fixture, REQUIRED, "--upstream-user", ""));
    assert_says(fixture, "upstream-user: empty");
    assert_true(READ(
        fixture, REQUIRED, "--upstream-allow",
        "bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t4 qpm2qsznhks23z7629mms6s4cwef74vcwvy22gdx6a"));
    assert_int_equal(fixture->config.upstream_allow.count, 2);
    assert_false(
        READ(fixture, REQUIRED, "--upstream-allow", "bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t5"));
    assert_says(fixture, "upstream-allow: ");
    assert_true(READ(fixture, REQUIRED, "--upstream-password", "a{7}{,doge={doge},{options}"));
    assert_false(READ(fixture, REQUIRED, "--upstream-password", "hunter2,{dodge}"));
    assert_says(fixture, "upstream-password: has unknown text in braces");
}

UNIT_TEST(address_for_miners_may_lack_host_or_port)
{
    static const struct {
        const char *text, *host;
        uint16_t port;
    } good[] = {{"", "", 0},
                {"pool.example.org", "pool.example.org", 0},
                {"192.0.2.1:3358", "192.0.2.1", 3358},
                {":3358", "", 3358},
                {"3358", "", 3358},
                {"[2001:db8::1]", "2001:db8::1", 0},
                {"[2001:db8::1]:3", "2001:db8::1", 3}};
    static const char *const bad[][2] = {{"stratum+tcp://host:1", "no valid host"},
                                         {"host:", "no valid port"},
                                         {"70000", "no valid port"},
                                         {"2001:db8::1", "needs brackets"},
                                         {"<b>:1", "no valid host"},
                                         {"0.0.0.0:3333", "to listen on"}};
    char host[CONFIG_HOST_SIZE];
    uint16_t port;
    struct error wrong;
    for (size_t i = 0; i < sizeof(good) / sizeof(good[0]); i++) {
        assert_true(host_port_parse_partly(good[i].text, host, &port, &wrong));
        assert_string_equal(host, good[i].host);
        assert_int_equal(port, good[i].port);
    }
    for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
        assert_false(host_port_parse_partly(bad[i][0], host, &port, &wrong));
        assert_non_null(strstr(wrong.text, bad[i][1]));
    }
}

UNIT_TEST(seed_is_taken_apart, set_up, tear_down)
{
    struct seed_name seed;
    struct error wrong;
    assert_true(seed_name_parse("[2001:db8::6]:8402", &seed, &wrong));
    assert_string_equal(seed.host, "2001:db8::6");
    assert_int_equal(seed.port, 8402);
    assert_false(seed.has_key);
    assert_true(seed_name_parse("[2001:db8::5]:8401/" KEY, &seed, &wrong));
    assert_string_equal(seed.host, "2001:db8::5");
    assert_int_equal(seed.port, 8401);
    assert_int_equal(seed.key[0], 0x01);
    assert_int_equal(seed.key[31], 0xef);
    char text[400], host[257];
    memset(host, 'h', sizeof(host));
    host[256] = '\0';
    snprintf(text, sizeof(text), "%s:8400/" KEY, host);
    assert_false(seed_name_parse(text, &seed, &wrong)); // one character too long
    snprintf(text, sizeof(text), "%s:8400/" KEY, host + 1);
    assert_true(seed_name_parse(text, &seed, &wrong));
}

UNIT_TEST(wrong_url_is_refused_without_its_password, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const char *const cases[][3] = {
        {"--upstream-url", "stratum+tcp://ana:hunter2@pool:3333", "set upstream-user instead"},
        {"--daemon", "https/://ana:hunter2@nas:8332", "is neither a URL nor HOST:PORT"},
        {"--otlp-url", "https?://ana:hunter2@nas", "is neither a URL nor HOST:PORT"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        assert_false(READ(fixture, REQUIRED, cases[i][0], cases[i][1]));
        assert_says(fixture, cases[i][2]);
        assert_null(strstr(fixture->error.text, "hunter2"));
    }
}

UNIT_TEST(secret_of_another_size_is_refused_and_never_shown, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const char zeros[] = "0000000000000000000000000000000000000000000000000000000000000000";
    const char *const secrets[] = {"secretsecret", "0123456789abcdef0123456789abcdef", KEY "00",
                                   zeros};
    for (size_t i = 0; i < sizeof(secrets) / sizeof(secrets[0]); i++) {
        assert_false(READ(fixture, REQUIRED, "--secret", secrets[i]));
        assert_says(fixture, "secret: the value (flag --secret) must be 64 random hex");
        assert_null(strstr(fixture->error.text, secrets[i]));
    }
    assert_true(READ(fixture, REQUIRED, "--secret", KEY));
    assert_int_equal(fixture->config.warnings.count, 1);
    assert_non_null(strstr(fixture->config.warnings.items[0].text, "SHOAL_SECRET"));
    struct buffer values = buffer_init(65536);
    config_write_values(&fixture->config, &values);
    write_u8(&values, '\0');
    assert_null(strstr((const char *)values.data, KEY));
    buffer_clear(&values);
}

UNIT_TEST(password_of_a_url_in_a_flag_is_a_warning, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_true(READ(fixture, "--pool", "p", "--daemon", "http://ana:x@host"));
    assert_int_equal(fixture->config.warnings.count, 1);
    assert_non_null(strstr(fixture->config.warnings.items[0].text, "SHOAL_DAEMON"));
    assert_null(strstr(fixture->config.warnings.items[0].text, "ana"));
    assert_true(READ(fixture, "--pool", "p", "--daemon", "http://host"));
    assert_int_equal(fixture->config.warnings.count, 0);
}

UNIT_TEST(secret_in_a_file_that_others_can_read_is_a_warning, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const char text[] = "pool = p\ndaemon = http://a\nsecret = " KEY "\n";
    char path[] = "/tmp/shoal-config-XXXXXX";
    int file = mkstemp(path);
    assert_int_equal(write(file, text, sizeof(text) - 1), sizeof(text) - 1);
    close(file);
    assert_true(READ(fixture, "--config", path));
    assert_int_equal(fixture->config.warnings.count, 0);
    chmod(path, 0644);
    assert_true(READ(fixture, "--config", path));
    unlink(path);
    assert_non_null(strstr(fixture->config.warnings.items[0].text, "chmod o="));
}

UNIT_TEST(no_in_front_of_a_switch_turns_it_off, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_true(READ(fixture, REQUIRED, "--no-upnp", "--no-http-public"));
    assert_false(fixture->config.upnp);
    assert_false(fixture->config.http_public);
    assert_false(READ(fixture, REQUIRED, "--no-upnp=1"));
    assert_says(fixture, "--no-upnp takes no value");
    assert_false(READ(fixture, REQUIRED, "--upnp", "--no-upnp"));
    assert_says(fixture, "upnp: set twice");
    assert_false(READ(fixture, REQUIRED, "--no-log-level"));
    assert_says(fixture, "no-log-level: unknown setting (flag)");
}

UNIT_TEST(port_alone_listens_on_all_addresses, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct config *config = &fixture->config;
    assert_true(READ(fixture, REQUIRED, "--http-listen", ":8080", "--peer-listen", "8400",
                     "--stratum-listen", "3333, :3334, [::]:3333"));
    assert_string_equal(config->http_listen, "0.0.0.0:8080");
    assert_string_equal(config->peer_listen.items[0], "0.0.0.0:8400");
    assert_string_equal(config->stratum_listen.items[0], "0.0.0.0:3333");
    assert_string_equal(config->stratum_listen.items[1], "0.0.0.0:3334");
    assert_string_equal(config->stratum_listen.items[2], "[::]:3333");
}

UNIT_TEST(certificate_and_key_come_together, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_false(READ(fixture, REQUIRED, "--http-tls-cert", "c"));
    assert_says(fixture, "http-tls-key: missing");
    assert_false(READ(fixture, REQUIRED, "--http-tls-key", "k"));
    assert_says(fixture, "http-tls-cert: missing");
    assert_true(READ(fixture, REQUIRED, "--http-tls-key", "k", "--http-listen", ""));
}

UNIT_TEST(dashboard_at_a_public_address_needs_tls_or_http_plain, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_false(READ(fixture, REQUIRED, "--http-listen", "203.0.113.5:8080"));
    assert_says(fixture, "--http-tls-cert");
    assert_says(fixture, "--http-plain 1");
    assert_false(READ(fixture, REQUIRED, "--http-listen", "[2001:db8::1]:80"));
    assert_true(READ(fixture, REQUIRED, "--http-listen", "203.0.113.5:80", "--http-plain", "1"));
    assert_true(READ(fixture, REQUIRED, "--http-listen", "0.0.0.0:8080", "--http-plain", "1"));
    assert_true(READ(fixture, REQUIRED, "--http-listen", "0.0.0.0:8080", "--http-tls-cert", "c",
                     "--http-tls-key", "k"));
    assert_true(READ(fixture, REQUIRED, "--http-listen", "[::1]:8080"));
    assert_true(READ(fixture, REQUIRED, "--http-listen", "0.0.0.0:8080"));
    assert_true(READ(fixture, REQUIRED, "--http-listen", "[::]:8080"));
    assert_true(READ(fixture, REQUIRED, "--http-listen", "192.168.1.20:8080"));
    assert_true(READ(fixture, REQUIRED, "--http-listen", "[fd00::2]:8080"));
    assert_true(READ(fixture, REQUIRED, "--http-listen", "100.101.102.103:8080")); // Tailscale
    assert_true(READ(fixture, REQUIRED, "--http-listen", ""));
}

UNIT_TEST(switch_needs_no_value_as_a_flag, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_true(READ(fixture, "--first-node", REQUIRED, "--peer-entry"));
    assert_true(fixture->config.is_first_node);
    assert_true(fixture->config.peer_entry);
    assert_true(READ(fixture, REQUIRED, "--first-node", "0", "--upnp=0"));
    assert_false(fixture->config.is_first_node);
    assert_false(fixture->config.upnp);
    assert_false(READ(fixture, REQUIRED, "--first-node", "please"));
    assert_says(fixture, "first-node: \"please\" (flag --first-node) must be 0 or 1");
    assert_false(READ(fixture, REQUIRED, "--first-node", "--first-node"));
    assert_says(fixture, "first-node: set twice");
}
