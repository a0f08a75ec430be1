// Answers that were recorded from Bitcoin Cash Node 28.0.1 on regtest.
#include <stdio.h>
#include <string.h>
#include "node/io/daemon/activation.h"
#include "tests/support/unit.h"
#include "tests/unit/node/io/daemon/harness.h"

#define PADDING_SIZE 324

// The child precedes its parent. Each has a script of PADDING_SIZE bytes 6a.
static const char template_format[] =
    "{\"result\":{\"capabilities\":[\"proposal\"],\"version\":536870912,\"previousblockhash\":\"6"
    "cd1921f56a2c436e7ec1d434550bcae0731e727edccb6e5258fac66b72a0aff\",\"transactions\":[{\"data"
    "\":\"0200000001e72e6a118e5e0dc2621c40b99144c4622154e8a5c34f3c1f3a0fd58b4b3ddb7a0000000000fff"
    "fffff023ec9fa02000000000502001075510000000000000000fd4401%s00000000\",\"txid\":\"6d0d13613b1"
    "02442e0b25cdeb30a4a67f0943d2c0f36efe7e17ebcd720067eb0\",\"hash\":\"6d0d13613b102442e0b25cdeb"
    "30a4a67f0943d2c0f36efe7e17ebcd720067eb0\",\"fee\":5000,\"sigops\":0},{\"data\":\"0200000001c"
    "8eed0d0b40a0a5f9dadfab23d422a78accae3a2ed4e4788f465c80ef4289afb0000000000ffffffff02c6dcfa020"
    "00000000502001075510000000000000000fd4401%s00000000\",\"txid\":\"7adb3d4b8bd50f3a1f3c4fc3a5e"
    "8542162c44491b9401c62c20d5e8e116a2ee7\",\"hash\":\"7adb3d4b8bd50f3a1f3c4fc3a5e8542162c44491b"
    "9401c62c20d5e8e116a2ee7\",\"fee\":5000,\"sigops\":0}],\"coinbaseaux\":{\"flags\":\"\"},\"coi"
    "nbasevalue\":5000010000,\"longpollid\":\"6cd1921f56a2c436e7ec1d434550bcae0731e727edccb6e5258"
    "fac66b72a0aff112\",\"target\":\"7fffff000000000000000000000000000000000000000000000000000000"
    "0000\",\"mintime\":1798349206,\"mutable\":[\"time\",\"transactions\",\"prevblock\"],\"noncer"
    "ange\":\"00000000ffffffff\",\"sigoplimit\":226950,\"sizelimit\":32000000,\"curtime\":1798349"
    "206,\"bits\":\"207fffff\",\"height\":105},\"error\":null,\"id\":1}";

static const char expiring[] =
    "{\"result\":{\"chain\":\"regtest\",\"blocks\":124,\"headers\":124,\"bestblockhash\":\"5f75ab"
    "d1fcc15d966c65fabeec0f127e216b1ab3a367445e606a909154ce5fb9\",\"difficulty\":4.65654237390692"
    "5e-10,\"mediantime\":1798349610,\"verificationprogress\":1,\"initialblockdownload\":false,\""
    "chainwork\":\"00000000000000000000000000000000000000000000000000000000000000fa\",\"size_on_d"
    "isk\":34853,\"pruned\":false,\"warnings\":\"Warning: This version of Bitcoin Cash Node is ol"
    "d and may fall out of network consensus in 10 day(s). Please upgrade, or add expire=0 to you"
    "r configuration file if you want to continue running this version. If you do nothing, the so"
    "ftware will gracefully degrade by limiting its functionality in 10 day(s).\"},\"error\":null"
    ",\"id\":1}";

static const char expired[] =
    "{\"result\":null,\"error\":{\"code\":-100,\"message\":\"RPC is disabled. This version of Bit"
    "coin Cash Node is old and may be out of consensus with the network. It is recommended that y"
    "ou upgrade. To proceed without upgrading, and re-enable the RPC interface, restart the node "
    "with the configuration option expire=0.\"},\"id\":1}";

// The first three of its branches.
static const char branches[] =
    "{\"result\":[{\"height\":122,\"hash\":\"6c3cd0e875bcf2b0be44d572935ff074257561bd8fd4f7ebffed"
    "b4ab7a69e398\",\"branchlen\":7,\"status\":\"parked\"},{\"height\":119,\"hash\":\"0e5d1094142"
    "22bce4e0f96303f1c7486fceffe7a34a72a383d2e6ff21debae14\",\"branchlen\":0,\"status\":\"active"
    "\"},{\"height\":113,\"hash\":\"7ca72c857d9cbb9ac7ed51b800e6f258634211f3c397add565e1613b076d5"
    "753\",\"branchlen\":3,\"status\":\"valid-fork\"}],\"error\":null,\"id\":1}";

static struct fake_daemon_settings *begin(struct harness *harness, const char *method, int status,
                                          const char *body)
{
    harness_init(harness, 1);
    harness->config.params = chain_params_by_name("bitcoincash-regtest");
    harness->config.backoff_max_ms = 5000;
    struct fake_daemon_settings *settings = fake_daemon_settings(harness->daemons[0]);
    settings->recorded_method = method;
    settings->recorded_status = status;
    settings->recorded_body = body;
    harness_start(harness);
    return settings;
}

static bool has_error(struct harness *harness)
{
    return harness_daemon_view(harness, 0).error.text[0] != '\0';
}

UNIT_TEST(template_is_mined_whole)
{
    struct harness harness;
    char padding[2 * PADDING_SIZE + 1] = "", body[sizeof template_format + 2 * sizeof padding];
    for (size_t i = 0; i + 1 < sizeof padding; i++)
        padding[i] = "6a"[i % 2];
    snprintf(body, sizeof body, template_format, padding, padding);
    begin(&harness, "getblocktemplate", 200, body);
    harness_run_until(&harness, has_work);
    assert_int_equal(harness.template_height, 105);
    assert_int_equal(harness.template_txs_count, 2);
    harness_clear(&harness);
}

UNIT_TEST(expiry_is_announced_and_reported_without_the_advice_to_ignore_it)
{
    struct harness harness;
    struct fake_daemon_settings *settings = begin(&harness, "getblockchaininfo", 200, expiring);
    harness_run_until(&harness, has_work);
    struct daemon_view view = harness_daemon_view(&harness, 0);
    assert_non_null(strstr(view.warning.text, "upgrade the full node"));
    settings->recorded_status = 500;
    settings->recorded_body = expired;
    harness_run_until(&harness, has_error);
    view = harness_daemon_view(&harness, 0);
    assert_non_null(strstr(view.error.text, "upgrade the full node"));
    assert_int_equal(test_log_count(&harness.lines, "expire=0"), 0);
    harness_clear(&harness);
}

UNIT_TEST(only_headers_of_a_parked_branch_are_ignored)
{
    for (int64_t height = 122; height <= 123; height++) {
        struct harness harness;
        struct fake_daemon_settings *settings = begin(&harness, "getchaintips", 200, branches);
        settings->claimed_height = 119;
        settings->claimed_headers = height;
        harness_run_for(&harness, harness.config.backoff_max_ms / 2);
        assert_int_equal(harness_daemon_view(&harness, 0).state,
                         height == 122 ? DAEMON_READY : DAEMON_SYNCING);
        harness_clear(&harness);
    }
}

#define STATUS(is_activated, time)                                                                 \
    "\"upgrade_status\":{\"mempool_activated\":" #is_activated                                     \
    ",\"mempool_activation_mtp\":" #time "}"

// These members are of later releases, and not recorded.
UNIT_TEST(odd_announcement_never_stops_the_work)
{
    static const struct {
        const char *member;
        bool warns, may_be_early;
    } cases[] = {
        {STATUS(false, 1810382400), false, false}, {STATUS(true, 1778846400), false, false},
        {STATUS(true, 1798349610), false, true},   {STATUS(null, 9223372036854775807), true, false},
        {STATUS(false, -1), false, true},          {STATUS(false, "soon"), false, true},
        {"\"upgrade_status\":[1]", false, true},   {"\"next_target_time\":60", true, true},
        {"\"next_target_time\":-1", false, true},  {"\"next_target_time\":1e99", false, true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct harness harness;
        struct backend_view view;
        char body[sizeof expiring + 128];
        snprintf(body, sizeof body, "{\"result\":{%s,%s", cases[i].member,
                 strstr(expiring, "\"chain\""));
        begin(&harness, "getblockchaininfo", 200, body);
        harness_run_until(&harness, has_work);
        backend_get_view(harness.backend, &view);
        assert_int_equal(error_is_set(&view.activation), cases[i].warns);
        assert_int_equal(activation_may_be_early(harness.backend), cases[i].may_be_early);
        harness_clear(&harness);
    }
}
