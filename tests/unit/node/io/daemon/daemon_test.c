// Address and authentication of a daemon: URLs, users, cookie files, and no secret in messages.
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/base/private.h"
#include "node/coin/chain_params.h"
#include "node/io/daemon/daemon.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"
#include "tests/unit/node/io/daemon/harness.h"

static bool is_refused(struct harness *harness)
{
    return strstr(harness_daemon_view(harness, 0).error.text, "rejected the user and password") !=
           nullptr;
}

static bool is_unreached(struct harness *harness)
{
    return strstr(harness_daemon_view(harness, 0).error.text, "connection refused") != nullptr;
}

// The advice contains an option only if the daemon supports it.
UNIT_TEST(advice_fits_the_daemon_of_the_chain)
{
    static const struct {
        const char *chain, *advice;
    } cases[] = {{"regtest", "start Bitcoin Core with server=1, or"},
                 {"bitcoincash-regtest", "start Bitcoin Cash Node with server=1, or"},
                 {"devchain", "start devchain, or"}};
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct harness harness;
        harness_init(&harness, 1);
        harness.config.params = chain_params_by_name(cases[i].chain);
        harness_kill(&harness, 0);
        harness_start(&harness);
        harness_run_until(&harness, is_unreached);
        assert_non_null(strstr(harness_daemon_view(&harness, 0).error.text, cases[i].advice));
        assert_int_equal(strstr(harness_daemon_view(&harness, 0).error.text, "rpcbind") != nullptr,
                         strcmp(cases[i].chain, "devchain") != 0);
        harness_clear(&harness);
    }
}

UNIT_TEST(user_and_password_are_taken_from_the_config)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.daemons[0].user = "alice";
    harness.config.daemons[0].password = "opensesame";
    // echo -n alice:opensesame | base64
    fake_daemon_settings(harness.daemons[0])->authorization = "Basic YWxpY2U6b3BlbnNlc2FtZQ==";
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    harness_clear(&harness);
}

UNIT_TEST(password_without_a_user_is_sent)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.daemons[0].password = "opensesame";
    // echo -n :opensesame | base64
    fake_daemon_settings(harness.daemons[0])->authorization = "Basic Om9wZW5zZXNhbWU=";
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    harness_clear(&harness);
}

UNIT_TEST(user_and_password_are_taken_from_the_url_and_never_shown)
{
    struct harness harness;
    harness_init(&harness, 1);
    snprintf(harness.urls[0], sizeof(harness.urls[0]), "http://alice:opensesame@127.0.0.1:%u",
             harness.ports[0]);
    fake_daemon_settings(harness.daemons[0])->authorization = "Basic YWxpY2U6b3BlbnNlc2FtZQ==";
    harness_hurry(&harness);
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    fake_daemon_settings(harness.daemons[0])->authorization = "Basic b3RoZXI=";
    harness_run_until(&harness, is_refused);
    harness_kill(&harness, 0);
    harness_run_until(&harness, is_unsafe);
    struct daemon_view view = harness_daemon_view(&harness, 0);
    char wanted[64];
    snprintf(wanted, sizeof(wanted), "http://127.0.0.1:%u/", harness.ports[0]);
    assert_string_equal(view.url, private_value("%s", wanted).text);
    assert_null(strstr(view.error.text, "opensesame"));
    assert_null(strstr(harness.unsafe_reason, "opensesame"));
    assert_int_equal(test_log_count(&harness.lines, "opensesame"), 0);
    assert_int_equal(test_log_count(&harness.lines, "alice"), 0);
    assert_true(test_log_count(&harness.lines, wanted) > 0);
    harness_clear(&harness);
}

static void write_file(const char *path, const char *text)
{
    int file = open(path, O_CREAT | O_TRUNC | O_WRONLY, 0600);
    assert_true(file >= 0);
    assert_int_equal(write(file, text, strlen(text)), strlen(text));
    close(file);
}

static bool has_error(struct harness *harness)
{
    return harness_daemon_view(harness, 0).error.text[0] != '\0';
}

static bool has_no_error(struct harness *harness)
{
    return !has_error(harness);
}

UNIT_TEST(cookie_file_is_read_and_read_again_when_the_daemon_starts_anew)
{
    struct harness harness;
    char path[64];
    snprintf(path, sizeof(path), "/tmp/shoal-cookie-test-%d", (int)getpid());
    unlink(path);
    harness_init(&harness, 1);
    harness.config.daemons[0].cookie_file = path;
    // echo -n __cookie__:one | base64; the same with two
    fake_daemon_settings(harness.daemons[0])->authorization = "Basic X19jb29raWVfXzpvbmU=";
    harness_start(&harness);
    harness_run_until(&harness, has_error);
    assert_non_null(
        strstr(harness_daemon_view(&harness, 0).error.text, "cannot read the cookie file"));
    assert_non_null(strstr(harness_daemon_view(&harness, 0).error.text, strerror(ENOENT)));
    write_file(path, "\ufeff__cookie__:one\r\n"); // as copied by PowerShell
    harness_run_until(&harness, has_work);

    uint64_t failures = harness_daemon_view(&harness, 0).failures_count;
    write_file(path, "__cookie__:two");
    fake_daemon_settings(harness.daemons[0])->authorization = "Basic X19jb29raWVfXzp0d28=";
    harness_run_for(&harness, 200);
    assert_int_equal(harness.unsafe_count, 0);
    assert_int_equal(harness_daemon_view(&harness, 0).failures_count,
                     failures); // no failure was counted

    fake_daemon_settings(harness.daemons[0])->authorization = "Basic b3RoZXI=";
    harness_run_until(&harness, is_refused);
    assert_non_null(strstr(harness_daemon_view(&harness, 0).error.text,
                           "cookie file belongs to this full node"));
    unlink(path);
    harness_clear(&harness);
}

// A pipe without a writer stands for the disk that does not respond.
UNIT_TEST(blocked_cookie_file_delays_no_other_daemon)
{
    struct harness harness;
    char path[64];
    snprintf(path, sizeof(path), "/tmp/shoal-cookie-test-%d", (int)getpid());
    assert_int_equal(mkfifo(path, 0600), 0);
    harness_init(&harness, 2);
    harness_hurry(&harness);
    harness.config.connect_timeout_ms = 100;
    harness.config.daemons[0].cookie_file = path;
    fake_daemon_settings(harness.daemons[0])->authorization = "Basic X19jb29raWVfXzpvbmU=";
    harness_start(&harness);
    harness_run_until(&harness, has_error);
    assert_non_null(strstr(harness_daemon_view(&harness, 0).error.text, "does not respond"));
    harness_run_until(&harness, has_work); // from the other daemon
    int pipe = open(path, O_WRONLY | O_CLOEXEC);
    assert_int_equal(unlink(path), 0);
    write_file(path, "__cookie__:one");
    close(pipe); // the blocked thread ends
    harness_run_until(&harness, has_no_error);
    unlink(path);
    harness_clear(&harness);
}

UNIT_TEST(refusals_of_the_http_server_name_the_setting_to_change)
{
    static const struct {
        int status;
        const char *text;
        const char *remedy;
    } cases[] = {
        {400, "The plain HTTP request was sent to HTTPS port", "https://"}, // nginx
        {401, nullptr, "check rpcuser and rpcpassword"},
        {403, nullptr, "check rpcallowip and rpcwhitelist"},
        {404, nullptr, "write the URL of Bitcoin Core without a path"},
        {500, "Work queue depth exceeded", "raise rpcthreads and rpcworkqueue"}, // litecoind 0.21
        {503, "Work queue depth exceeded", "raise rpcthreads and rpcworkqueue"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct harness harness;
        harness_init(&harness, 1);
        fake_daemon_settings(harness.daemons[0])->status = cases[i].status;
        fake_daemon_settings(harness.daemons[0])->status_text = cases[i].text;
        harness_start(&harness);
        harness_run_until(&harness, has_error);
        assert_non_null(strstr(harness_daemon_view(&harness, 0).error.text, cases[i].remedy));
        fake_daemon_settings(harness.daemons[0])->status = 0;
        harness_run_until(&harness, has_work);
        harness_clear(&harness);
    }
}

UNIT_TEST(file_that_is_no_cookie_is_told)
{
    struct harness harness;
    char path[64];
    snprintf(path, sizeof(path), "/tmp/shoal-cookie-test-%d", (int)getpid());
    write_file(path, "no colon here\n");
    harness_init(&harness, 1);
    harness.config.daemons[0].cookie_file = path;
    harness_start(&harness);
    harness_run_until(&harness, has_error);
    assert_non_null(
        strstr(harness_daemon_view(&harness, 0).error.text, "does not contain user:password"));
    assert_int_equal(test_log_count(&harness.lines, "no colon here"), 0); // it may be a secret
    assert_int_equal(fake_daemon_requests(harness.daemons[0]), 0);
    unlink(path);
    harness_clear(&harness);
}

static void assert_rule(const struct fake_daemon_settings *settings, const char *part)
{
    struct harness harness;
    harness_init(&harness, 1);
    *fake_daemon_settings(harness.daemons[0]) = *settings;
    harness_start(&harness);
    harness_run_until(&harness, has_error);
    struct daemon_view view = harness_daemon_view(&harness, 0);
    if (strstr(view.error.text, part) == nullptr)
        fail_msg("\"%s\" is not in \"%s\"", part, view.error.text);
    *fake_daemon_settings(harness.daemons[0]) = (struct fake_daemon_settings){.rule = "optional"};
    harness_run_until(&harness, has_work);
    harness_clear(&harness);
}

UNIT_TEST(rule_that_is_not_known_is_named_with_what_to_do)
{
    struct fake_daemon_settings settings = {
        .error_method = "getblocktemplate",
        .error_code = -8,
        .error_message = "Support for 'blake2b' rule requires explicit client support"};
    assert_rule(&settings, "is not on Bitcoin's chain: it is Bitcoin Knots 29.4.1 or later");
    assert_rule(&settings, "Use Bitcoin Core");
    settings.error_message = "Support for 'newer' rule requires explicit client support";
    assert_rule(&settings,
                "requires the consensus rule \"newer\", which this version of shoal does");
    settings.error_message = "Client must support newer."; // bcoin
    assert_rule(&settings, "\"newer\"");
    settings = (struct fake_daemon_settings){.rule = "!newer"};
    assert_rule(&settings, "\"newer\", which this version of shoal does not support: update shoal");
}

// Both call their chain "main", and here "regtest".
UNIT_TEST(litecoind_in_place_of_dogecoind_is_named)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.params = &aux_chain_by_name("dogecoin-regtest")->params;
    *fake_daemon_settings(harness.daemons[0]) = (struct fake_daemon_settings){
        .error_method = "getblocktemplate",
        .error_code = -8,
        .error_message = "getblocktemplate must be called with the segwit & mweb rule sets"};
    harness_start(&harness);
    harness_run_until(&harness, has_error);
    assert_non_null(strstr(harness_daemon_view(&harness, 0).error.text,
                           "is not on dogecoin-regtest: it requires the consensus rule \"segwit\"; "
                           "write the URL of Dogecoin Core"));
    harness_clear(&harness);
}

UNIT_TEST(auxiliary_daemon_on_another_chain_is_named_as_such)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.params = &aux_chain_by_name("dogecoin-regtest")->params;
    harness.config.is_aux = true;
    fake_daemon_settings(harness.daemons[0])->chain = "test";
    harness_start(&harness);
    harness_run_until(&harness, has_error);
    assert_non_null(strstr(harness_daemon_view(&harness, 0).error.text,
                           "is on the chain \"test\", but the auxiliary chain of this pool is "
                           "dogecoin-regtest (\"regtest\"): start Dogecoin Core on that chain"));
    harness_clear(&harness);
}

UNIT_TEST(url_without_a_port_goes_to_the_usual_one)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.daemons[0].url = "http://127.0.0.1";
    harness_start(&harness);
    assert_string_equal(harness_daemon_view(&harness, 0).url,
                        private_value("http://127.0.0.1:18443/").text);
    harness_clear(&harness);
}

static void assert_refused(struct harness *harness, const char *part)
{
    struct error error = {};
    const struct backend_events events = {.context = harness};
    assert_null(backend_new(harness->loop, &harness->env, &harness->config, &events, &error));
    if (strstr(error.text, part) == nullptr)
        fail_msg("'%s' lacks '%s'", error.text, part);
    assert_null(strstr(error.text, "opensesame"));
}

UNIT_TEST(wrong_configs_are_refused_with_what_would_be_right)
{
    struct harness harness;
    char long_text[600];
    memset(long_text, 'a', sizeof(long_text) - 1);
    long_text[sizeof(long_text) - 1] = '\0';
    harness_init(&harness, 1);
    struct backend_config good = harness.config;
    harness.config.daemons_count = 0;
    assert_refused(&harness, "1 to 8 are supported");
    harness.config.daemons_count = LIMIT_DAEMONS + 1;
    assert_refused(&harness, "1 to 8 are supported");
    harness.config = good;
    harness.config.daemons[0].url = "ftp://alice:opensesame@host";
    assert_refused(&harness, "usually http://127.0.0.1:18443");
    harness.config.daemons[0].url = "127.0.0.1:18443";
    assert_refused(&harness, "write http://host:port");
    harness.config = good;
    harness.config.daemons[0].user = long_text;
    assert_refused(&harness, "longer than 255");
    harness.config = good;
    harness.config.daemons[0].cookie_file = long_text;
    assert_refused(&harness, "cookie file is too long");
    harness_clear(&harness);
}

UNIT_TEST(backend_may_be_freed_at_any_moment)
{
    for (int64_t ms = 0; ms < 40; ms++) {
        struct harness harness;
        harness_init(&harness, 2);
        fake_daemon_settings(harness.daemons[0])->fault = ms % 2 == 0 ? FAULT_NONE : FAULT_HANG;
        harness_start(&harness);
        harness_run_for(&harness, ms / 2);
        harness_expect_silent_end(&harness);
        harness_clear(&harness);
    }
}

static void assert_rules(const struct chain_params *params, const char *expected)
{
    char text[64] = "";
    const struct daemon_client client = {.params = params, .program = program_guess(params, "")};
    struct buffer out = buffer_init_fixed(text, sizeof(text) - 1);
    struct json_writer writer = json_writer_init(&out);
    json_begin_object(&writer, nullptr);
    daemon_write_rules(&client, &writer);
    json_end_object(&writer);
    assert_string_equal(text, expected);
}

UNIT_TEST(dogecoind_is_sent_the_rule_segwit_and_bitcoin_cash_none)
{
    assert_rules(&aux_chain_by_name("dogecoin")->params, "{\"rules\":[\"segwit\"]}");
    assert_rules(chain_params_by_name("bitcoincash"), "{}");
}

UNIT_TEST(proxy_may_deny_all_block_ids_but_that_of_the_anchor)
{
    static const int statuses[] = {403, 404};
    for (size_t i = 0; i < 4; i++) {
        struct harness harness;
        bool has_anchor = i >= 2;
        harness_init(&harness, 1);
        harness.config.params = chain_params_by_name("bitcoin");
        harness.config.anchor.bytes[0] = has_anchor;
        *fake_daemon_settings(harness.daemons[0]) =
            (struct fake_daemon_settings){.chain = "mainnet",
                                          .claimed_height = 900000,
                                          .recorded_method = "getblockhash",
                                          .recorded_status = statuses[i % 2],
                                          .recorded_body = "{\"error\":{\"code\":-32601}}"};
        harness_start(&harness);
        harness_run_for(&harness, 100);
        assert_int_equal(has_work(&harness), !has_anchor);
        assert_int_equal(harness_daemon_view(&harness, 0).state,
                         has_anchor ? DAEMON_DOWN : DAEMON_READY);
        harness_clear(&harness);
    }
}

UNIT_TEST(pasted_keys_are_removed_only_if_the_daemon_rejects_them)
{
    // alice:opensesame, and alice:rpcpassword=opensesame
    static const char *const required[] = {"Basic YWxpY2U6b3BlbnNlc2FtZQ==",
                                           "Basic YWxpY2U6cnBjcGFzc3dvcmQ9b3BlbnNlc2FtZQ=="};
    for (size_t i = 0; i < 2; i++) {
        struct harness harness;
        harness_init(&harness, 1);
        harness.config.daemons[0].user = i == 0 ? "rpcuser=alice" : "alice";
        harness.config.daemons[0].password = "rpcpassword=opensesame";
        // A daemon that rejects both forms for a while must not settle the question.
        fake_daemon_settings(harness.daemons[0])->authorization = "Basic none";
        harness_start(&harness);
        harness_run_until(&harness, is_refused);
        fake_daemon_settings(harness.daemons[0])->authorization = required[i];
        harness_run_until(&harness, has_work);
        harness_clear(&harness);
    }
}

static bool is_sought_in_vain(struct harness *harness)
{
    return harness_daemon_view(harness, 0).error.text[0] != '\0';
}

// Daemon 0 has the usual port, and daemon 1 that of bitcoin.conf. Neither runs.
static struct test_folder start_search(struct harness *harness, const char *host)
{
    const struct test_folder home = test_folder_new();
    char path[TEST_PATH_SIZE];
    harness_init(harness, 2);
    harness->config.daemons_count = 1;
    harness->config.daemons[0].is_local = true;
    setenv("HOME", home.path, 1);
    test_folder_file(&home, ".bitcoin", path);
    assert_int_equal(mkdir(path, 0700), 0);
    test_folder_file(&home, ".bitcoin/bitcoin.conf", path);
    FILE *file = fopen(path, "w");
    fprintf(file, "rpcconnect=%s\n[regtest]\nrpcport=%u\n", host, (unsigned)harness->ports[1]);
    fclose(file);
    harness_kill(harness, 0);
    harness_kill(harness, 1);
    harness_start(harness);
    harness_run_until(harness, is_sought_in_vain);
    return home;
}

UNIT_TEST(local_daemon_is_found_at_the_port_of_its_configuration)
{
    struct harness harness;
    const struct test_folder home = start_search(&harness, "127.0.0.1");
    harness_revive(&harness, 1, 3, 0);
    harness_run_until(&harness, has_work);
    harness_clear(&harness);
    test_folder_remove(&home);
}

UNIT_TEST(blocked_configuration_of_the_daemon_does_not_block_the_search)
{
    struct harness harness;
    const struct test_folder home = test_folder_new();
    char path[TEST_PATH_SIZE];
    setenv("HOME", home.path, 1);
    test_folder_file(&home, ".bitcoin", path);
    assert_int_equal(mkdir(path, 0700), 0);
    test_folder_file(&home, ".bitcoin/bitcoin.conf", path);
    assert_int_equal(mkfifo(path, 0600), 0);
    harness_init(&harness, 1);
    harness.config.connect_timeout_ms = 100;
    harness.config.daemons[0].is_local = true;
    harness_kill(&harness, 0);
    harness_start(&harness);
    harness_run_until(&harness, is_sought_in_vain);
    harness_revive(&harness, 0, 3, 0);
    harness_run_until(&harness, has_work);
    int pipe = open(path, O_WRONLY | O_CLOEXEC);
    assert_int_equal(unlink(path), 0);
    close(pipe); // the blocked thread ends
    harness_clear(&harness);
    test_folder_remove(&home);
}

UNIT_TEST(failed_search_names_the_setting_for_another_host_that_it_does_not_follow)
{
    static const char *const hosts[] = {"daemon.invalid", "127.0.0.1", "localhost"};
    for (size_t i = 0; i < 3; i++) {
        struct harness harness;
        const struct test_folder home = start_search(&harness, hosts[i]);
        const struct error error = harness_daemon_view(&harness, 0).error;
        assert_int_equal(strstr(error.text, "rpcconnect") != nullptr, i == 0);
        harness_clear(&harness);
        test_folder_remove(&home);
    }
}

UNIT_TEST(daemon_at_the_usual_port_is_found_and_kept_despite_that_configuration)
{
    struct harness harness;
    const struct test_folder home = start_search(&harness, "127.0.0.1");
    harness_revive(&harness, 0, 3, 0);
    harness_run_until(&harness, has_work);
    harness_kill(&harness, 0);
    harness_revive(&harness, 1, 3, 0);
    harness_run_for(&harness, 5000);
    assert_false(has_work(&harness));
    harness_clear(&harness);
    test_folder_remove(&home);
}
