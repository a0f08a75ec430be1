// An operator's actions on a node without sockets: what is done, what is refused, and that nothing
// is done without its line in the audit log.
#include "node/api/actions/action.h"
#include <malloc.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/coin/address.h"
#include "node/coin/header.h"
#include "node/mining/swarm/bans.h"
#include "tests/support/test_folder.h"
#include "tests/support/test_log.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

struct test {
    struct node_fixture fixture;
    struct test_folder data;
    struct buffer out;
    char file[CONFIG_TEXT_SIZE + 32]; // the configuration
    char flag[CONFIG_TEXT_SIZE + 64];
    char listen[CONFIG_TEXT_SIZE + 64]; // where miners connect
    const char *argv[4];
    struct error error;
};

static void write_config(struct test *test, const char *text)
{
    FILE *file = fopen(test->file, "wb");
    assert_non_null(file);
    assert_true(fputs(text, file) >= 0);
    fclose(file);
}

// No port: a file in the folder of the test.
static void set_listen(struct test *test, const char *name)
{
    snprintf(test->listen, sizeof(test->listen), "--stratum-listen=unix:%s/%s",
             test->fixture.config.data, name);
}

static int set_up(void **state)
{
    struct test *test = calloc(1, sizeof(*test));
    struct idle_node *node = &test->fixture.node;
    struct error error;
    node_fixture_open(&test->fixture);
    test->data = test_folder_new();
    snprintf(test->fixture.config.data, sizeof(test->fixture.config.data), "%s", test->data.path);
    node->access = access_open(node->config->data, &node->env, &test->error);
    assert_non_null(node->access);
    snprintf(test->file, sizeof(test->file), "%s/shoal.conf", node->config->data);
    snprintf(test->flag, sizeof(test->flag), "--config=%s", test->file);
    test->argv[0] = test->flag;
    test->argv[1] = "--pool=p";
    test->argv[2] = "--daemon=http://127.0.0.1:1";
    set_listen(test, "miners");
    test->argv[3] = test->listen;
    node->actions.argc = 4;
    node->actions.argv = test->argv;
    write_config(test, "");
    struct config *config = malloc(sizeof(*config));
    assert_non_null(config);
    assert_true(config_read(node->actions.argc, node->actions.argv, config, &error));
    snprintf(config->data, sizeof(config->data), "%s", test->fixture.config.data);
    test->fixture.config = *config;
    free(config);
    test->out = buffer_init(1 << 20);
    *state = test;
    return 0;
}

static int tear_down(void **state)
{
    struct test *test = *state;
    miners_close_listeners(&test->fixture.node.mining.miners);
    access_close(test->fixture.node.access);
    test_folder_remove(&test->data);
    node_fixture_close(&test->fixture);
    buffer_clear(&test->out);
    free(test);
    return 0;
}

static void take_answer(struct access_task *task)
{
    struct test *test = task->caller.context;
    if (task->change.problem.status != 0)
        api_problem_write(task->change.problem.detail.text, &test->out);
    else
        write_bytes(&test->out, task->document.data, task->document.size);
}

// The answer to a line of the control socket; nullptr if it is none of ours.
static const char *ask(struct test *test, const char *line)
{
    const struct access_caller caller = {.answer = take_answer, .context = test};
    buffer_reset(&test->out);
    idle_node_sources(&test->fixture.node);
    if (!action_answer(&test->fixture.node.actions, line, strlen(line), &caller))
        return nullptr;
    write_u8(&test->out, '\0');
    return (const char *)test->out.data;
}

static void assert_answers(struct test *test, const char *line, const char *part)
{
    const char *answer = ask(test, line);
    if (answer == nullptr || strstr(answer, part) == nullptr)
        fail_msg("%s: %s, without %s", line, answer == nullptr ? "(not ours)" : answer, part);
}

static bool is_logged(struct test *test, const char *part)
{
    return strstr(ask(test, "{\"command\":\"audit\"}"), part) != nullptr;
}

UNIT_TEST(other_commands_are_left_to_others, set_up, tear_down)
{
    struct test *test = *state;
    assert_null(ask(test, "{\"command\":\"status\"}"));
    assert_null(ask(test, "{\"command\":7}"));
    assert_null(ask(test, "nonsense"));
    assert_null(ask(test, ""));
}

UNIT_TEST(drained_node_makes_no_work_until_it_is_undrained, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->fixture.node;
    assert_null(work_drain_reason(&node->mining.work));
    assert_answers(test, "{\"command\":\"drain\"}", "\"is_drained\":true");
    assert_non_null(work_drain_reason(&node->mining.work));
    struct stratum_totals totals = stratum_totals(node->stratum, net_loop_now(node->loop));
    assert_string_equal(totals.pause_reason, work_drain_reason(&node->mining.work));
    assert_answers(test, "{\"command\":\"drain\"}", "\"error\":\"The node is already drained");
    assert_answers(test, "{\"command\":\"undrain\"}", "\"is_drained\":false");
    assert_null(work_drain_reason(&node->mining.work));
    assert_true(node->mining.work.is_wanted);
    assert_answers(test, "{\"command\":\"undrain\"}", "\"error\":");
    assert_true(is_logged(test, "\"who\":\"local\",\"token\":null,\"from\":\"this machine\","
                                "\"action\":\"drain\",\"what\":\"\",\"result\":\"done\""));
}

// Only the close reason STRATUM_CLOSE_DRAINED makes the Stratum engine ask miners to reconnect.
UNIT_TEST(drain_sends_miners_away_at_once, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->fixture.node;
    const struct stratum_peer peer = {.ip = {IP_V4, {127, 0, 0, 1}}, .text = "127.0.0.1:9"};
    struct now now = net_loop_now(node->loop);
    uint64_t session;
    node_fixture_serve(node);
    assert_int_equal(stratum_connected(node->stratum, &peer, now, &session), STRATUM_CONNECTED);
    assert_answers(test, "{\"command\":\"drain\"}", "\"is_drained\":true");
    struct stratum_totals totals = stratum_totals(node->stratum, net_loop_now(node->loop));
    assert_int_equal(totals.closes[STRATUM_CLOSE_DRAINED], 1);
}

UNIT_TEST(members_are_checked_before_anything_is_done, set_up, tear_down)
{
    struct test *test = *state;
    assert_answers(test, "{\"command\":\"log-level\"}", "\"error\":\"\\\"level\\\" is missing");
    assert_answers(test, "{\"command\":\"log-level\",\"level\":\"loud\"}", "error warn info debug");
    assert_answers(test, "{\"command\":\"drain\",\"more\":1}", "Unknown field");
    assert_answers(test, "{\"command\":\"peers/ban\",\"address\":\"localhost\"}",
                   "is not an IP address");
    assert_answers(test, "{\"command\":\"peers/ban\",\"address\":\"1.2.3.4\",\"seconds\":5}",
                   "seconds");
    // There is no network in this node.
    assert_answers(test, "{\"command\":\"peers/ban\",\"address\":\"1.2.3.4\"}", "not started yet");
    assert_answers(test, "{\"command\":\"miners/disconnect\",\"session\":77}",
                   "no connected miner");
    assert_null(work_drain_reason(&test->fixture.node.mining.work));
}

UNIT_TEST(new_block_is_reported_without_a_line_in_the_log, set_up, tear_down)
{
    struct test *test = *state;
    assert_answers(test, "{\"command\":\"new-block\",\"hash\":\"7\"}", "64 hex digits");
    assert_answers(test,
                   "{\"command\":\"new-block\",\"hash\":\"00000000000000000000000000000000"
                   "00000000000000000000000000000007\"}",
                   "{\"document\":\"new-block\"");
    assert_false(is_logged(test, "new-block"));
}

UNIT_TEST(only_absent_workers_are_removed, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->fixture.node;
    struct now now = net_loop_now(node->loop);
    struct script payout = maker_script(1);
    struct stratum_session_view view = {
        .channel = {7}, .worker = "rig", .kind = "bitaxe", .team = "", .payout = &payout};
    struct stratum_checked_share checked = {
        .channel = {7}, .worker = "rig", .verdict = STRATUM_ACCEPTED, .difficulty = 1};
    char address[ADDRESS_SIZE_MAX], remove[256];
    assert_true(address_encode(node->pool->chain, &payout, address));
    snprintf(remove, sizeof(remove),
             "{\"command\":\"workers/remove\",\"address\":\"%s\",\"name\":\"rig\"}", address);
    assert_answers(test, remove, "has no worker");
    miner_book_connected(node->books.miner_book, &view, now);
    miner_book_checked(node->books.miner_book, &checked, now);
    assert_answers(test, remove, "is connected");
    miner_book_gone(node->books.miner_book, (struct channel_id){7}, now);
    char joined[256];
    snprintf(joined, sizeof(joined), "{\"command\":\"workers/remove\",\"address\":\"%s.other\"}",
             address);
    assert_answers(test, joined, "\"error\"");
    assert_answers(test, remove, "\"workers_removed\":1");
    assert_answers(test, "{\"command\":\"workers/remove\",\"address\":\"x\"}", "address");
}

static void restore_bans(struct idle_node *node, struct now now)
{
    struct ban_list bans = {.items = nullptr};
    assert_true(bans_load(node->store, BANS_MINERS, &bans));
    bans_apply_to_miners(&bans, node->stratum, now);
    ban_list_clear(&bans);
}

UNIT_TEST(miners_are_banned_also_after_a_restart_until_it_is_lifted, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->fixture.node;
    const struct stratum_peer peer = {.ip = {IP_V4, {127, 0, 0, 1}}, .text = "127.0.0.1:9"};
    struct now now = net_loop_now(node->loop);
    uint64_t session;
    node_fixture_serve(node);
    assert_int_equal(stratum_connected(node->stratum, &peer, now, &session), STRATUM_CONNECTED);
    assert_answers(test, "{\"command\":\"miners/ban\",\"address\":\"localhost\"}",
                   "is not an IP address");
    assert_answers(test, "{\"command\":\"miners/unban\",\"address\":\"127.0.0.1\"}",
                   "is not banned");
    assert_answers(test, "{\"command\":\"miners/ban\",\"address\":\"127.0.0.1\",\"seconds\":60}",
                   "\"sessions_ended\":1");
    assert_true(stratum_is_banned(node->stratum, &peer.ip, now));
    assert_true(is_logged(test, "\"what\":\"address=127.0.0.1 seconds=60\""));
    stratum_unban(node->stratum, &peer.ip, now); // as an engine that has just begun
    restore_bans(node, now);
    assert_true(stratum_is_banned(node->stratum, &peer.ip, now));
    assert_answers(test, "{\"command\":\"miners/unban\",\"address\":\"::ffff:127.0.0.1\"}",
                   "\"was_banned\":true");
    restore_bans(node, now);
    assert_false(stratum_is_banned(node->stratum, &peer.ip, now));
}

UNIT_TEST(reload_puts_in_force_what_it_can_and_names_the_rest, set_up, tear_down)
{
    struct test *test = *state;
    const struct config *config = test->fixture.node.config;
    write_config(test, "[stratum]\nconnections = 77\n[log]\nlevel = warn\n[peer]\ninbound = 9\n");
    assert_answers(test, "{\"command\":\"config/reload\"}",
                   "\"name\":\"stratum-connections\",\"needs_restart\":false,\"problem\":null}");
    assert_int_equal(config->stratum_connections, 77);
    assert_int_equal(config->log_level, LOG_WARN);
    assert_int_equal(config->peer_inbound, 64);
    assert_answers(test, "{\"command\":\"config/reload\"}",
                   "\"name\":\"peer-inbound\",\"needs_restart\":true,\"problem\":null}");
    assert_null(strstr((const char *)test->out.data, "stratum-connections"));
}

#define PASSWORD "correct horse battery staple"

static _Atomic unsigned *freed_passwords(void)
{
    static _Atomic unsigned count;
    return &count;
}

// The linker puts this function in the place of free.
void real_free(void *memory) __asm__("__real_free");
void watched_free(void *memory) __asm__("__wrap_free");
void watched_free(void *memory)
{
    size_t size = malloc_usable_size(memory);
    if (size >= sizeof(struct config) &&
        memmem(memory, size, PASSWORD, strlen(PASSWORD)) != nullptr)
        ++*freed_passwords();
    real_free(memory);
}

UNIT_TEST(reload_wipes_its_copies_of_the_configuration, set_up, tear_down)
{
    struct test *test = *state;
    write_config(test, "[daemon]\nuser = ana\npassword = " PASSWORD "\n");
    for (int i = 0; i < 2; i++) // the second time, the old configuration has the password, too
        assert_answers(test, "{\"command\":\"config/reload\"}", "\"changed\"");
    assert_string_equal(test->fixture.node.config->daemon.password, PASSWORD);
    assert_int_equal(*freed_passwords(), 0);
}

UNIT_TEST(reload_does_not_wait_for_a_pipe, set_up, tear_down)
{
    struct test *test = *state;
    const char *path = test->fixture.config.config_file;
    assert_int_equal(unlink(path), 0);
    assert_int_equal(mkfifo(path, 0600), 0);
    assert_answers(test, "{\"command\":\"config/reload\"}", "shoal.conf\\\" is a pipe");
}

UNIT_TEST(reload_changes_how_many_miners_may_connect, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->fixture.node;
    struct stratum_peer peer = {.ip = {IP_V4, {192, 0, 2, 77}}, .text = "192.0.2.77:4711"};
    struct now now = net_loop_now(node->loop);
    uint64_t session;
    node_fixture_serve(node);
    write_config(test, "[stratum]\nconnections = 1\n");
    assert_answers(test, "{\"command\":\"config/reload\"}", "\"problem\":null");
    assert_int_equal(stratum_connected(node->stratum, &peer, now, &session), STRATUM_CONNECTED);
    assert_int_equal(stratum_connected(node->stratum, &peer, now, &session), STRATUM_REFUSED_FULL);
    write_config(test, "[stratum]\nconnections = 2\n");
    assert_answers(test, "{\"command\":\"config/reload\"}", "\"problem\":null");
    assert_int_equal(stratum_connected(node->stratum, &peer, now, &session), STRATUM_CONNECTED);
}

UNIT_TEST(reload_changes_the_daemons_and_keeps_those_left_for_blocks, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->fixture.node;
    struct backend *old = node->mining.coins[COIN_OWN].daemons.backend;
    struct backend_view view;
    write_config(test, "[daemon]\nuser = somebody\npassword = new\n");
    assert_answers(test, "{\"command\":\"config/reload\"}",
                   "\"name\":\"daemon-password\",\"needs_restart\":false,\"problem\":null}");
    assert_true(node->mining.coins[COIN_OWN].daemons.backend != old);
    assert_int_equal(node->mining.coins[COIN_OWN].daemons.left_count, 1);
    assert_true(node->mining.coins[COIN_OWN].daemons.left[0].backend == old);
    const struct hash256 id = {.bytes = {1}};
    const uint8_t block[HEADER_SIZE + 1] = {};
    daemons_submit_block(&node->mining.coins[COIN_OWN].daemons, &id, block, sizeof(block));
    backend_get_view(old, &view);
    assert_int_equal(view.submissions_count, 1);
    backend_get_view(node->mining.coins[COIN_OWN].daemons.backend, &view);
    assert_int_equal(view.submissions_count, 1);
    // Too many changes at once are refused, and nothing is lost.
    for (int i = 1; i < NODE_DAEMONS_LEFT_MAX; i++) {
        char text[64];
        snprintf(text, sizeof(text), "[daemon]\npassword = %d\n", i);
        write_config(test, text);
        assert_answers(test, "{\"command\":\"config/reload\"}", "\"problem\":null");
    }
    old = node->mining.coins[COIN_OWN].daemons.backend;
    write_config(test, "");
    assert_answers(test, "{\"command\":\"config/reload\"}", "wait ten minutes");
    assert_true(node->mining.coins[COIN_OWN].daemons.backend == old);
    assert_string_equal(node->config->daemon.password, "7");
}

UNIT_TEST(port_that_is_taken_leaves_the_miners_where_they_are, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->fixture.node;
    char path[CONFIG_TEXT_SIZE + 64];
    snprintf(path, sizeof(path), "%s/others", node->config->data);
    set_listen(test, "others");
    assert_answers(test, "{\"command\":\"config/reload\"}",
                   "\"name\":\"stratum-listen\",\"needs_restart\":false,\"problem\":null}");
    assert_int_equal(access(path, F_OK), 0);
    set_listen(test, "nowhere/at/all");
    assert_answers(test, "{\"command\":\"config/reload\"}", "cannot listen on unix:");
    assert_int_equal(access(path, F_OK), 0);
    assert_int_equal(node->mining.miners.listeners_count, 1);
}

UNIT_TEST(dashboard_that_cannot_be_is_refused_at_once, set_up, tear_down)
{
    struct test *test = *state;
    struct idle_node *node = &test->fixture.node;
    char text[2 * CONFIG_TEXT_SIZE + 128];
    snprintf(text, sizeof(text), "[http]\ntls-cert = %s\ntls-key = %s\n", test->file, test->file);
    write_config(test, text);
    assert_answers(test, "{\"command\":\"config/reload\"}", "is not a PEM certificate");
    assert_string_equal(node->config->http_tls_cert, "");
    assert_null(node->http_port.change);
}

UNIT_TEST(bad_file_changes_nothing_and_is_logged, set_up, tear_down)
{
    struct test *test = *state;
    const struct config *config = test->fixture.node.config;
    write_config(test, "[stratum]\nconnections = 77\nnonsense = 1\n");
    assert_answers(test, "{\"command\":\"config/reload\"}", "\"error\":\"Nothing was changed");
    assert_int_equal(config->stratum_connections, 4096);
    assert_true(is_logged(test, "\"result\":\"refused: Nothing was changed"));
    action_hangup(&test->fixture.node.actions); // the same, told to the log
    assert_true(is_logged(test, "\"from\":\"SIGHUP\""));
    assert_int_equal(config->stratum_connections, 4096);
}

// A limit of the process stands for the full disk.
UNIT_TEST(nothing_is_done_without_its_line, set_up, tear_down)
{
    struct test *test = *state;
    struct rlimit old, none;
    struct test_log lines;
    struct log *silent = test->fixture.node.core.log;
    test->fixture.node.core.log = test_log_new(&lines, LOG_INFO);
    signal(SIGXFSZ, SIG_IGN);
    assert_int_equal(getrlimit(RLIMIT_FSIZE, &old), 0);
    none = (struct rlimit){.rlim_cur = 0, .rlim_max = old.rlim_max};
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &none), 0);
    const char *answer = ask(test, "{\"command\":\"drain\"}");
    bool is_refused = strstr(answer, "audit.log") != nullptr;
    bool is_drained = test->fixture.node.mining.work.facts.is_drained;
    answer = ask(test, "{\"command\":\"log-level\",\"level\":\"error\"}");
    is_refused = is_refused && strstr(answer, "\"error\":\"Nothing was changed") != nullptr;
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &old), 0);
    log_free(test->fixture.node.core.log);
    test->fixture.node.core.log = silent;
    assert_true(is_refused);
    assert_false(is_drained || test_log_count(&lines, "result=done") > 0);
    assert_int_equal(test->fixture.node.config->log_level, LOG_INFO);
    assert_answers(test, "{\"command\":\"drain\"}", "\"is_drained\":true");
}

UNIT_TEST(accounts_are_asked_for_over_the_same_socket, set_up, tear_down)
{
    struct test *test = *state;
    assert_answers(test,
                   "{\"command\":\"accounts/add\",\"name\":\"ada\",\"role\":\"admin\",\"hash\":"
                   "\"$argon2id$v=19$m=65536,t=2,p=1$FsIP5lSNTJR6bD0dBDGYrA$"
                   "M7DkticXtqEzwFRXEvdMlsLP3nKlAjReaVd1bNStzek\"}",
                   "{\"document\":\"accounts/add\"");
    assert_answers(test, "{\"command\":\"accounts\"}", "\"name\":\"ada\",\"role\":\"admin\"");
    assert_answers(test, "{\"command\":\"accounts/totp\",\"name\":\"ada\"}", "otpauth://totp/");
    assert_answers(test, "{\"command\":\"accounts/totp\",\"name\":\"eve\"}", "\"error\":\"name:");
    assert_answers(test, "{\"command\":\"tokens/create\",\"label\":\"x\",\"role\":\"viewer\"}",
                   "\"token\":\"shoal_");
    assert_answers(test, "{\"command\":\"tokens\"}", "\"owner\":\"local\"");
    assert_null(strstr((const char *)test->out.data, "hash"));
}
