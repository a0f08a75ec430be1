// The key proxy as people type it, its password, and the keys that it switches off.
#include "node/config/values/proxy_url.h"
#include "node/config/table.h"
#include "tests/support/unit.h"
#include "tests/unit/node/config/fixture.h"

UNIT_TEST(typed_forms_give_one_proxy, set_up, tear_down)
{
    static const char *const forms[][3] = {
        {"127.0.0.1:9050", "socks5://127.0.0.1:9050", "127.0.0.1:9050"},
        {" \"SOCKS5H://LocalHost:9050/\" ", "socks5://LocalHost:9050", "127.0.0.1:9050"},
        {"socks://[::1]:9150", "socks5://[::1]:9150", "[::1]:9150"},
        {"ana:a@b/c#d@tor:1080", "socks5://ana:a@b/c#d@tor:1080", "tor:1080"},
    };
    struct fixture *fixture = *state;
    struct proxy_url proxy;
    char name[PROXY_URL_NAME_SIZE];
    for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++) {
        assert_true(READ(fixture, REQUIRED, "--proxy", forms[i][0]));
        assert_string_equal(fixture->config.proxy, forms[i][1]);
        assert_true(proxy_url_parse(fixture->config.proxy, &proxy, &fixture->error));
        proxy_url_name(&proxy, name);
        assert_string_equal(name, forms[i][2]);
    }
    assert_string_equal(proxy.user, "ana");
    assert_string_equal(proxy.password, "a@b/c#d");
}

UNIT_TEST(refusal_names_the_cause_and_no_password, set_up, tear_down)
{
    static const char *const wrong[][2] = {
        {"http://ana:hidden@127.0.0.1:8118", "is an HTTP proxy"},
        {"socks4a://127.0.0.1:9050", "is a SOCKS4 proxy"},
        {"tor://127.0.0.1:9050", "unknown scheme"},
        {"socks5://127.0.0.1", "has no valid port"},
        {"socks5://127.0.0.1:009050", "has no valid port"},
        {"socks5://127.0.0.1:9050/x", "has a path"},
        {"socks5://::1:9050", "has no valid host"},
        {"socks5://127.0.1:9050", "has no valid host"},
        {"socks5://abc.onion:9050", "is an onion address"},
        {"socks5://hidden@127.0.0.1:9050", "needs both a user and a password"},
        {"socks5://ana:hidden%00@127.0.0.1:9050", "control character"},
        {"203.0.113.7:1080:ana:hidden", "has no valid port"},
        {"socks5://203.0.113.7:1080/?user=ana&pass=hidden", "has a path"},
        {"http://[::1]:8118/", "\"http://[::1]:8118/\""},
    };
    struct fixture *fixture = *state;
    for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
        assert_false(READ(fixture, REQUIRED, "--proxy", wrong[i][0]));
        assert_says(fixture, wrong[i][1]);
        assert_null(strstr(fixture->error.text, "hidden"));
    }
}

UNIT_TEST(password_is_saved_but_not_shown, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char shown[64] = "", saved[64] = "";
    assert_true(READ(fixture, REQUIRED, "--proxy", "ana:hidden@tor:9050"));
    assert_non_null(strstr(fixture->config.warnings.items[0].text, "flags are visible"));
    struct buffer out = buffer_init_fixed(shown, sizeof(shown));
    config_row_write(config_row_find("proxy"), &fixture->config, &out);
    assert_string_equal(shown, "socks5://***@tor:9050");
    out = buffer_init_fixed(saved, sizeof(saved));
    config_row_write_whole(config_row_find("proxy"), &fixture->config, &out);
    assert_string_equal(saved, "socks5://ana:hidden@tor:9050");
}

static void assert_reveals_nothing(const struct config *config)
{
    assert_false(config->upnp || config->peer_entry || config->peer_proof ||
                 config->stratum_public);
    assert_int_equal(config->rendezvous, CONFIG_OFF);
    assert_int_equal(
        config->peer_listen.count + config->peer_public.count + config->rendezvous_node.count, 0);
}

UNIT_TEST(keys_that_reveal_the_node_are_off, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_true(READ(fixture, REQUIRED, "--proxy", "tor:9050", "--upnp=0", "--rendezvous=auto"));
    assert_reveals_nothing(&fixture->config);
    assert_int_equal(fixture->config.warnings.count, 0);
    write_file(fixture, "proxy = tor:9050\nupnp = 1\nrendezvous = 1\nrendezvous-node = a:1\n"
                        "stratum-public = 1\n[peer]\nlisten = 0.0.0.0:1\npublic = 203.0.113.7\n"
                        "entry = 1\nproof = 1\n");
    assert_true(READ(fixture, REQUIRED, "--config", fixture->path));
    assert_reveals_nothing(&fixture->config);
    assert_string_equal(fixture->config.warnings.items[0].text,
                        "peer-listen, peer-public, peer-entry, peer-proof, upnp, rendezvous, "
                        "rendezvous-node, stratum-public: ignored, because proxy is set and hides "
                        "this node");
}
