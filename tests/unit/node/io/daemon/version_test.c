// The version of a daemon: the warning about an old one, and daemons that do not report theirs.
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>
#include "tests/unit/node/io/daemon/harness.h"

// Recorded from Debian's litecoind 0.21.2.1 with -uacomment=hello, without the list of networks.
static const char debian[] =
    "{\"result\":{\"version\":210201,\"subversion\":\"/LitecoinCore:0.21.2.1(hello)/\","
    "\"protocolversion\":70016,\"localservices\":\"0000000001000409\",\"localservicesnames\":"
    "[\"NETWORK\",\"WITNESS\",\"NETWORK_LIMITED\",\"MWEB\"],\"localrelay\":true,\"timeoffset\":0,"
    "\"networkactive\":true,\"connections\":0,\"connections_in\":0,\"connections_out\":0,"
    "\"relayfee\":0.00001000,\"incrementalfee\":0.00001000,\"localaddresses\":[],"
    "\"warnings\":\"\"},\"error\":null,\"id\":1}";

#define ANSWER(version) "{\"result\":{\"version\":" #version "},\"error\":null,\"id\":1}"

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

static void only_releases_without_the_newest_rule_get_a_warning(void **state)
{
    (void)state;
    static const struct {
        const char *answer, *warning;
    } cases[] = {
        {debian, "has version 0.21.2.1, which is too old"},
        {ANSWER(210400), "has version 0.21.4, which"},
        {ANSWER(210507), "upgrade to 0.21.5.8 or later"},
        {ANSWER(210508), NULL},
        {ANSWER(240001), NULL},
    };
    struct harness harness;
    begin(&harness, "litecoin", 200, debian);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        answer_with(&harness, 200, cases[i].answer);
        harness_run_until(&harness, has_answered);
        struct daemon_view view = harness_daemon_view(&harness, 0);
        assert_int_equal(view.state, DAEMON_READY);
        if (cases[i].warning == NULL)
            assert_string_equal(view.warning.text, "");
        else
            assert_non_null(strstr(view.warning.text, cases[i].warning));
    }
    assert_int_equal(test_log_count(&harness.lines, "coin daemon is too old"), 3);
    harness_clear(&harness);
}

static void daemon_of_a_test_chain_is_not_asked(void **state)
{
    (void)state;
    struct harness harness;
    const struct fake_daemon_settings *settings = begin(&harness, "litecoin-regtest", 200, debian);
    harness_run_until(&harness, has_probed_often);
    assert_int_equal(settings->recorded_calls, 0);
    harness_clear(&harness);
}

static void daemon_that_denies_the_call_works_and_is_asked_again_after_its_restart(void **state)
{
    (void)state;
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

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_releases_without_the_newest_rule_get_a_warning),
        cmocka_unit_test(daemon_of_a_test_chain_is_not_asked),
        cmocka_unit_test(daemon_that_denies_the_call_works_and_is_asked_again_after_its_restart),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
