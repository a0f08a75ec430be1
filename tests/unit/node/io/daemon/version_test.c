// The version of a daemon: the warning about an old one, and daemons that do not report theirs.
#include <stdio.h>
#include <string.h>
#include "tests/support/unit.h"
#include "tests/unit/node/io/daemon/harness.h"

// Recorded from Debian's litecoind 0.21.2.1 with -uacomment=hello, without the list of networks.
static const char debian[] =
    "{\"result\":{\"version\":210201,\"subversion\":\"/LitecoinCore:0.21.2.1(hello)/\","
    "\"protocolversion\":70016,\"localservices\":\"0000000001000409\",\"localservicesnames\":"
    "[\"NETWORK\",\"WITNESS\",\"NETWORK_LIMITED\",\"MWEB\"],\"localrelay\":true,\"timeoffset\":0,"
    "\"networkactive\":true,\"connections\":0,\"connections_in\":0,\"connections_out\":0,"
    "\"relayfee\":0.00001000,\"incrementalfee\":0.00001000,\"localaddresses\":[],"
    "\"warnings\":\"\"},\"error\":null,\"id\":1}";

#define NAMED(version, name)                                                                       \
    "{\"result\":{\"version\":" #version ",\"subversion\":\"" name "\"},\"error\":null,\"id\":1}"
#define ANSWER(version) NAMED(version, "/LitecoinCore:0.21/")

static struct fake_daemon_settings *answer_with(struct harness *harness, int status,
                                                const char *body)
{
    struct fake_daemon_settings *settings = fake_daemon_settings(harness->daemons[0]);
    settings->chain = harness->config.params->rpc_chain_names[0];
    settings->recorded_method = "getnetworkinfo";
    settings->recorded_status = status;
    settings->recorded_body = body;
    settings->recorded_calls = 0;
    return settings;
}

static struct fake_daemon_settings *begin(struct harness *harness, const char *chain, int status,
                                          const char *body)
{
    harness_init(harness, 1);
    harness->config.params = chain_params_by_name(chain);
    struct fake_daemon_settings *settings = answer_with(harness, status, body);
    harness_start(harness);
    harness_run_until(harness, has_work);
    return settings;
}

// The second call follows the answer to the first.
static bool has_answered(struct harness *harness)
{
    return fake_daemon_settings(harness->daemons[0])->recorded_calls >= 2;
}

static bool has_probed_often(struct harness *harness)
{
    return fake_daemon_calls(harness->daemons[0], "getblockchaininfo") >= 4;
}

static bool has_warning(struct harness *harness)
{
    return harness_daemon_view(harness, 0).warning.text[0] != '\0';
}

static bool is_down(struct harness *harness)
{
    return harness_daemon_view(harness, 0).state == DAEMON_DOWN;
}

UNIT_TEST(only_releases_without_the_newest_rule_get_a_warning)
{
    static const struct {
        const char *answer, *warning;
        bool lacks_rules;
    } cases[] = {
        {debian, "has version 0.21.2.1, which is too old", true},
        {ANSWER(210400), "has version 0.21.4, which", true},
        {ANSWER(210506), "has version 0.21.5.6, which", true},
        {ANSWER(210507), "upgrade to 0.21.5.8 or later", false},
        {ANSWER(210508), nullptr, false},
        {ANSWER(240001), nullptr, false},
    };
    struct harness harness;
    begin(&harness, "litecoin", 200, debian);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        answer_with(&harness, 200, cases[i].answer);
        harness_run_until(&harness, has_answered);
        struct daemon_view view = harness_daemon_view(&harness, 0);
        assert_int_equal(view.state, DAEMON_READY);
        assert_int_equal(backend_is_outdated(harness.backend), cases[i].lacks_rules);
        if (cases[i].warning == nullptr)
            assert_string_equal(view.warning.text, "");
        else
            assert_non_null(strstr(view.warning.text, cases[i].warning));
    }
    assert_int_equal(test_log_count(&harness.lines, "coin daemon is too old"), 4);
    harness_clear(&harness);
}

UNIT_TEST(only_bitcoin_cash_node_is_compared_with_its_releases)
{
    struct harness harness;
    begin(&harness, "bitcoincash", 200, NAMED(28000100, "/Bitcoin Cash Node:28.0.1(EB32.0)/"));
    harness_run_until(&harness, has_warning);
    struct daemon_view view = harness_daemon_view(&harness, 0);
    assert_non_null(strstr(view.warning.text, "has version 28.0.1, which"));
    assert_non_null(strstr(view.warning.text, "upgrade to 29.0.0 or later"));
    assert_true(backend_is_outdated(harness.backend));
    answer_with(&harness, 200, NAMED(29000000, "/Bitcoin Cash Node:29.0.0(EB32.0)/"));
    harness_run_until(&harness, has_answered);
    assert_false(has_warning(&harness));
    answer_with(&harness, 200, NAMED(220200, "/bchd:0.22.2(EB32.0)/"));
    harness_run_for(&harness, 4 * harness.config.probe_ms);
    assert_int_equal(fake_daemon_settings(harness.daemons[0])->recorded_calls, 1);
    assert_false(has_warning(&harness) || backend_is_outdated(harness.backend));
    harness_clear(&harness);
}

UNIT_TEST(bitcoin_core_without_taproot_is_outdated)
{
    struct harness harness;
    begin(&harness, "bitcoin", 200, NAMED(210000, "/Satoshi:0.21.0/"));
    harness_run_until(&harness, has_warning);
    assert_true(backend_is_outdated(harness.backend));
    answer_with(&harness, 200, NAMED(210100, "/Satoshi:0.21.1/"));
    harness_run_until(&harness, has_answered);
    assert_false(backend_is_outdated(harness.backend));
    harness_clear(&harness);
}

static bool is_syncing(struct harness *harness)
{
    return harness_daemon_view(harness, 0).state == DAEMON_SYNCING;
}

static bool is_serving(struct harness *harness)
{
    return backend_is_serving(harness->backend);
}

#define NEW_KNOTS NAMED(290400, "/Satoshi:29.4.0/Knots:20260508/")
#define OLD_KNOTS NAMED(290300, "/Satoshi:29.3.0/Knots:20260507/")

UNIT_TEST(knots_may_sync_a_test_chain)
{
    struct harness harness;
    struct fake_daemon_settings *settings = begin(&harness, "testnet4", 200, NEW_KNOTS);
    harness_run_until(&harness, has_answered);
    settings->error_code = -10;
    settings->error_method = "getblocktemplate";
    settings->error_message = "in initial sync";
    fake_daemon_mine(harness.daemons[0], 1, 0);
    harness_run_until(&harness, is_syncing);
    harness_clear(&harness);
}

UNIT_TEST(knots_that_has_left_bitcoin_is_down_although_it_gives_templates)
{
    struct harness harness;
    begin(&harness, "bitcoin", 200, OLD_KNOTS);
    answer_with(&harness, 200, NEW_KNOTS);
    harness_run_until(&harness, is_down);
    assert_non_null(strstr(harness_daemon_view(&harness, 0).error.text, "Knots"));
    size_t asked = fake_daemon_calls(harness.daemons[0], "getblocktemplate");
    harness_run_for(&harness, 4 * harness.config.probe_ms);
    assert_true(is_down(&harness));
    assert_int_equal(fake_daemon_calls(harness.daemons[0], "getblocktemplate"), asked);
    answer_with(&harness, 200, OLD_KNOTS);
    harness_run_until(&harness, is_serving);
    harness_clear(&harness);
}

// Knots uses the code for a lack of peers, which is no fault in a sync. Old releases use -1.
UNIT_TEST(expired_knots_is_no_fault_of_the_network)
{
    for (int is_old = 0; is_old <= 1; is_old++) {
        struct harness harness;
        struct fake_daemon_settings *settings = begin(&harness, "bitcoin", 403, "");
        settings->error_code = is_old ? -1 : -9;
        settings->error_method = "getblocktemplate";
        settings->error_message =
            is_old ? "node-expired, node software has expired" : "node software has expired";
        fake_daemon_mine(harness.daemons[0], 1, 0);
        harness_run_until(&harness, is_down);
        struct daemon_view view = harness_daemon_view(&harness, 0);
        assert_int_equal(view.error.code, ERROR_OTHER);
        assert_non_null(strstr(view.error.text, "Knots"));
        harness_clear(&harness);
    }
}

static struct daemon_view warn(struct harness *harness, const char *text)
{
    fake_daemon_settings(harness->daemons[0])->warnings = text;
    harness_run_for(harness, 4 * harness->config.probe_ms);
    return harness_daemon_view(harness, 0);
}

UNIT_TEST(warnings_are_passed_on_without_the_advice_to_ignore_the_expiry)
{
    struct harness harness;
    char text[600];
    begin(&harness, "bitcoincash", 403, "");
    struct daemon_view view = warn(&harness, "It is old. It ends in 9 day(s). Upgrade, or add "
                                             "expire=0 to the file. Or else.");
    assert_non_null(strstr(view.warning.text, "upgrade the full node"));
    assert_null(strstr(view.warning.text, "expire=0"));
    assert_string_equal(view.notice.text, "");
    assert_int_equal(view.state, DAEMON_READY);
    snprintf(text, sizeof(text), "It is old. %0300d expire=0", 0); // longer than a notice
    assert_true(warn(&harness, text).warning.text[0] != '\0');

    // The text reverses its direction on purpose. NOLINTNEXTLINE(misc-misleading-bidirectional)
    view = warn(&harness, "Disk\nspace \xe2\x80\xae is low!");
    assert_string_equal(view.warning.text, "");
    assert_non_null(strstr(view.notice.text, "reports \"Disk space ? is low!\""));
    assert_string_equal(warn(&harness, "").notice.text, "");
    assert_string_equal(warn(&harness, nullptr).notice.text, "");
    assert_int_equal(test_log_count(&harness.lines, "coin daemon reports a warning"), 2);
    harness_clear(&harness);
}

// Those of other coins are mostly about version bits that miners set.
UNIT_TEST(warnings_of_daemons_that_do_not_expire_are_no_problem)
{
    struct harness harness;
    begin(&harness, "bitcoin", 403, "");
    assert_string_equal(warn(&harness, "Unknown new rules activated").notice.text, "");
    harness_clear(&harness);
}

UNIT_TEST(daemon_of_a_test_chain_is_never_too_old)
{
    struct harness harness;
    begin(&harness, "litecoin-regtest", 200, debian);
    harness_run_until(&harness, has_answered);
    assert_false(has_warning(&harness));
    assert_int_equal(harness_daemon_view(&harness, 0).relay, RELAY_ALL);
    harness_clear(&harness);
}

UNIT_TEST(daemon_that_denies_the_call_works_and_is_asked_again_after_its_restart)
{
    struct harness harness;
    const struct fake_daemon_settings *settings = begin(&harness, "litecoin", 403, "");
    harness_run_until(&harness, has_probed_often);
    assert_int_equal(settings->recorded_calls, 1);
    assert_int_equal(harness_daemon_view(&harness, 0).failures_count, 0);
    assert_false(has_warning(&harness));

    harness_kill(&harness, 0);
    harness_run_until(&harness, is_down);
    harness_revive(&harness, 0, 10, 0);
    answer_with(&harness, 200, debian);
    harness_run_until(&harness, has_warning);
    harness_clear(&harness);
}
