// The actions "settings/CARD", one for each card of the Settings page. A change (api/settings) runs
// on a lane of its own first, since its tests wait for other machines. Then the action's task
// writes the audit line, puts the new file in place, and applies the changed keys as a reload does.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/accounts/owner_history.h"
#include "node/api/actions/table.h"
#include "node/api/settings/settings.h"
#include "node/base/memory.h"
#include "node/config/table.h"
#include "node/mining/upgrade/upgrade.h"

// Time limit of a test. TEST_MS + ACCESS_TASK_MS must be below DOCUMENT_ANSWER_MS, the time that
// clients wait.
#define TEST_MS 14000

// The change in progress. Only one runs at a time, because each edits the file that the previous
// change has saved.
struct settings_turn {
    struct node_actions *actions;
    struct settings_change *change; // nullptr while the lane has it, or if the lane has given it up
};

static void free_turn(void *files)
{
    struct settings_turn *turn = files;
    turn->actions->changing = nullptr;
    if (turn->change != nullptr)
        settings_change_free(turn->change);
    free(turn);
}

static void run_change(void *data, struct net_call *)
{
    settings_change_run(data);
}

static void free_change(void *data)
{
    settings_change_free(data);
}

static void on_tested(void *context, void *data)
{
    struct operation *operation = context;
    struct settings_turn *turn = operation->task.files;
    turn->change = data;
    access_task_run(operation->actions->access, &operation->task);
}

static struct settings_change *make_change(const struct operation *operation)
{
    const struct node_actions *actions = operation->actions;
    const struct http_request *request = operation->request;
    struct settings_change *change =
        settings_change_new(&operation->action->card, 1, operation->body);
    struct swarm_view swarm = swarm_view(actions->mining->swarm);
    change->has_had_peers = swarm.has_had_peers;
    change->is_first_node = swarm.is_first_node;
    change->has_synced_peer = swarm_has_synced_peer(actions->mining->swarm);
    change->is_test = strcmp(operation->values[0].text, "test") == 0;
    change->argc = actions->argc;
    change->argv = actions->argv;
    change->running = *actions->config;
    change->pool = *actions->core->pool;
    if (request != nullptr) {
        snprintf(change->host, sizeof(change->host), "%s", request->fields[HTTP_HOST]);
        snprintf(change->origin, sizeof(change->origin), "%s", request->fields[HTTP_ORIGIN]);
        snprintf(change->connection, sizeof(change->connection), "%s",
                 request->fields[HTTP_CONNECTION]);
        change->route = (struct http_request){.port = request->port,
                                              .is_loopback = request->is_loopback,
                                              .is_secure = request->is_secure};
    }
    return change;
}

static bool submit(struct operation *operation)
{
    struct node_actions *actions = operation->actions;
    const struct net_task task = {.run = run_change,
                                  .done = on_tested,
                                  .free_data = free_change,
                                  .context = operation,
                                  .data = make_change(operation),
                                  .limit_ms = TEST_MS};
    if (actions->tests == nullptr)
        actions->tests =
            net_lane_new(&(struct net_lane_options){.loop = actions->core->loop, .load_max = 1});
    if (net_lane_submit(actions->tests, &task))
        return true;
    free_change(task.data);
    return false;
}

static void begin(struct operation *operation)
{
    struct node_actions *actions = operation->actions;
    if (actions->changing != nullptr || !submit(operation)) {
        api_problem_set(&operation->task.change.problem, 409, nullptr,
                        "Another test is in progress. Try again in a few seconds.");
        access_task_run(actions->access, &operation->task);
        return;
    }
    struct settings_turn *turn = memory_new(1, sizeof(*turn));
    turn->actions = actions;
    operation->task.files = turn;
    operation->task.free_files = free_turn;
    actions->changing = &operation->task;
}

void action_end_tests(struct node_actions *actions)
{
    if (actions->tests != nullptr)
        net_lane_settle(actions->tests);
    (void)net_lane_free(actions->tests, 0); // a test uses only its own data
    actions->tests = nullptr;
}

struct what_writer {
    const struct config *config;
    struct buffer out;
};

static void write_key(void *context, const char *key)
{
    struct what_writer *writer = context;
    write_format(&writer->out, " %s=", key);
    config_row_write(config_row_find(key), writer->config, &writer->out);
}

// Lists the changed keys for the audit log, with *** for secrets.
static void describe(const struct operation *operation, char what[ACCESS_WHAT_SIZE])
{
    const struct settings_change *change = ((struct settings_turn *)operation->task.files)->change;
    struct what_writer writer;
    writer.out = buffer_init_fixed(what, ACCESS_WHAT_SIZE - 1);
    write_format(&writer.out, "mode=%s", operation->values[0].text);
    if (change != nullptr && change->fresh.data[0] != '\0') {
        writer.config = &change->fresh;
        config_compare(&change->before, &change->fresh, write_key, &writer);
    }
    if (change != nullptr && change->toggles_first_node)
        write_format(&writer.out, " first-node=%d", !change->is_first_node);
    what[writer.out.size] = '\0';
}

static bool check(struct operation *operation)
{
    const struct node_actions *actions = operation->actions;
    const struct settings_change *change = ((struct settings_turn *)operation->task.files)->change;
    struct api_problem *problem = &operation->task.change.problem;
    if (change == nullptr)
        return api_problem_set(problem, 503, nullptr,
                               "Nothing was changed: the test got no answer in time. Check the "
                               "address, and that no firewall blocks it.");
    *problem = change->problems[0].problem;
    if (problem->status != 0 || change->is_test)
        return problem->status == 0;
    if (actions->core->is_stopping)
        return api_problem_set(problem, 503, nullptr, "Nothing was changed: the node is stopping.");
    if (change->needs_restart &&
        (actions->upgrade->attempt != nullptr || actions->copy_ticket != 0))
        return api_problem_set(problem, 409, nullptr,
                               "An upgrade or a backup is in progress. Try again when it has "
                               "ended.");
    snprintf(operation->task.change.prepared, sizeof(operation->task.change.prepared), "%s",
             change->path);
    operation->task.change.settings = owner_history_hash(&change->fresh, &change->pool);
    return true;
}

struct settings_answer {
    const char *result;
    bool is_saved, restarts;
    struct error problem;
};

static const struct column answer_columns[] = {
    COLUMN("result", settings_answer, result, TEXT, "What the test has found, in sentences."),
    COLUMN("is_saved", settings_answer, is_saved, BOOL, nullptr),
    COLUMN("restarts", settings_answer, restarts, BOOL,
           "The node restarts itself now. That ends all sessions."),
    COLUMN("problem", settings_answer, problem.text, TEXT,
           "Why a saved value is not in force yet; null: it is.", .null = IF_ZERO),
};
static const struct schema answer_schema = SCHEMA(settings_answer, answer_columns);

static void copy_key(void *context, const char *key)
{
    struct settings_change *change = context;
    config_copy_key(&change->running, &change->fresh, key);
}

static void apply(struct operation *operation, struct sink *answer)
{
    struct node_actions *actions = operation->actions;
    struct settings_change *change = ((struct settings_turn *)operation->task.files)->change;
    struct settings_answer row = {.result = change->result,
                                  .is_saved = !change->is_test,
                                  .restarts = !change->is_test && change->needs_restart};
    if (row.is_saved)
        settings_change_finish(change);
    if (row.is_saved && change->toggles_first_node)
        swarm_set_first_node(actions->mining->swarm, !change->is_first_node);
    if (row.restarts) {
        actions->restart(actions->context);
    } else if (row.is_saved) {
        // The proxy is unchanged, but it may now come from another configuration layer.
        config_copy_key(actions->config, &change->fresh, "proxy");
        // Other edits of the configuration file wait for a reload.
        change->running = *actions->config;
        config_compare(&change->before, &change->fresh, copy_key, change);
        action_apply_config(actions, &change->running, &change->certificate, &row.problem);
    }
    SINK_PUT(answer, &row);
}

// clang-format off
#define MODE \
    {"mode", API_WORD, .words = "save test", .meaning = "`test` only tests; `save` tests first."}, \
    SWITCH("strangers", "Has no effect.")
#define TEXT(name, sentence) {name, API_TEXT, .max = SETTINGS_TEXT_MAX, .meaning = (sentence)}
#define LOGIN \
    TEXT("url", "URL of the full node's RPC port."), TEXT("user", "RPC user."), \
    TEXT("password", "RPC password. Without one, the stored password or cookie file stays if " \
                     "URL and user are unchanged.")
#define SWITCH(name, sentence) \
    {name, API_WORD, .words = "0 1", .has_no_default = true, .meaning = (sentence)}
#define TRUST SWITCH("trust", "1 adds the maker of the invitation to the key lender.")
#define JOINING \
    TEXT("secret", "Secret of a private pool."), \
    SWITCH("private", "1 creates a secret unless there is one; 0 removes it."), \
    SWITCH("rendezvous", "Value of rendezvous.")
#define CARD(word, settings, parameters, sentence) { \
    .route = {.name = "settings/" word, .method = HTTP_POST, .path = "settings/" word, \
              .role = API_ADMIN, .summary = (sentence), \
              .doc = "A value that fails its test is answered with 400, and a key that a flag, " \
                     "the environment or the configuration file sets with 409.", \
              API_PARAMETERS(parameters), .schema = &answer_schema, .problems = {409}, \
              .changes_store = true}, \
    .card = &(settings), .begin = begin, .describe = describe, .check = check, .apply = apply}
// clang-format on

static const struct api_parameter daemon_parameters[] = {
    MODE,
    {"place", API_WORD, .words = "url local none",
     .meaning = "`local`: the full node that the node finds on its machine, with its cookie file. "
                "`none`: no full node yet; it turns on borrow-templates."},
    LOGIN};
static const struct api_parameter templates_parameters[] = {
    MODE, SWITCH("borrow", "Value of borrow-templates. A default with this value stays."),
    TEXT("lenders", "Values of lender."), SWITCH("lend", "Value of lend-templates.")};
static const struct api_parameter pool_parameters[] = {
    MODE,
    TEXT("pool", "Name of a built-in pool, id of a previous pool, an invitation, or the text of a "
                 "pool file. `public` is the built-in pool of the coin, and `new` creates one. The "
                 "coin is that of the full node at `url`, else the current one."),
    TEXT("invitation", "An invitation, instead of `pool`. One to the current pool adds its seeds."),
    TEXT("pool_name", "Name of a new pool; \"My Club\" becomes my-club."),
    TEXT("hashrate", "Expected hashrate of a new pool, such as 5 TH/s."),
    TEXT("seeds", "Seeds, separated by blanks or commas."),
    JOINING,
    TRUST,
    TEXT("address", "Your payout address. It is only checked: it must be valid in the new pool."),
    {"place", API_WORD, .words = "url none",
     .meaning = "`none`: no full node of the new pool yet; it turns on borrow-templates."},
    LOGIN};
static const struct api_parameter seeds_parameters[] = {
    MODE,
    TEXT("seeds", "Seeds, separated by blanks or commas, or an invitation to the pool."),
    JOINING,
    TRUST,
    SWITCH("first_node",
           "At a site, the value of first-node. Elsewhere as the action `first-node`."),
    SWITCH("new_secret", "1 replaces the secret. The other nodes then need a new invitation.")};
static const struct api_parameter ports_parameters[] = {
    MODE,
    TEXT("stratum_port", "Port of stratum-listen."),
    TEXT("peer_port", "Port of peer-listen."),
    TEXT("http_port", "Port of http-listen."),
    TEXT("peer_public", "Value of peer-public."),
    SWITCH("upnp", "Value of upnp.")};
static const struct api_parameter public_parameters[] = {
    MODE, SWITCH("public", "Value of stratum-public.")};
static const struct api_parameter proxy_parameters[] = {
    MODE, SWITCH("use", "0 removes the proxy."), TEXT("proxy", "Value of proxy; not empty."),
    TEXT("seeds", "As in settings/seeds. A new proxy needs one that answers."), TRUST};
static const struct api_parameter fall_back_parameters[] = {
    MODE,
    TEXT("urls", "Values of upstream-url, separated by blanks or commas."),
    TEXT("user", "Value of upstream-user; not empty with a new pool."),
    TEXT("allow", "Values of upstream-allow, separated by blanks or commas."),
    TEXT("share", "Value of upstream-share."),
    TEXT("password", "Value of upstream-password. Required for a new pool if one is stored. It is "
                     "removed with the last pool.")};
static const struct api_parameter prices_parameters[] = {
    MODE,
    TEXT("power_price", "Value of power-price."),
    TEXT("coin_price", "Value of coin-price."),
    TEXT("aux_coin_price", "Value of aux-coin-price."),
    TEXT("devices", "Value of devices."),
    TEXT("temperature_limit", "Value of temperature-limit."),
    TEXT("currency", "Value of currency.")};
static const struct api_parameter hosts_parameters[] = {
    MODE, TEXT("http_hosts", "Values of http-host. The host of this request must stay valid."),
    TEXT("stratum_address", "Value of stratum-address.")};
static const struct api_parameter tried_devices_parameters[] = {
    MODE, TEXT("agents", "Values of stratum-device-override, separated by commas or line breaks."),
    TEXT("add", "A user agent. Its part before the version is added to these values.")};

const struct action action_settings_daemon =
    CARD("daemon", settings_daemon, daemon_parameters, "Test or change the full node.");
const struct action action_settings_aux_daemon =
    CARD("aux-daemon", settings_aux_daemon, daemon_parameters,
         "Test or change the full node of the second coin; an empty URL removes it.");
const struct action action_settings_templates =
    CARD("templates", settings_templates, templates_parameters,
         "Change whether the node borrows and lends templates.");
const struct action action_settings_pool =
    CARD("pool", settings_pool, pool_parameters,
         "Test, change or create the pool. For another pool, the node restarts.");
const struct action action_settings_seeds =
    CARD("seeds", settings_seeds, seeds_parameters,
         "Test or change how the node finds others. Except for seeds, the node restarts.");
const struct action action_settings_ports =
    CARD("ports", settings_ports, ports_parameters,
         "Test or change the ports. For those of peers, the node restarts.");
const struct action action_settings_public =
    CARD("public", settings_public, public_parameters,
         "Test or change whether the node serves the miners of others. The node restarts.");
const struct action action_settings_proxy =
    CARD("proxy", settings_proxy, proxy_parameters,
         "Test, change or remove the SOCKS5 proxy. The node restarts.");
const struct action action_settings_fall_back = CARD(
    "fall-back", settings_fall_back, fall_back_parameters, "Test or change the fall-back pools.");
const struct action action_settings_prices =
    CARD("prices", settings_prices, prices_parameters, "Test or change prices and `devices`.");
const struct action action_settings_hosts =
    CARD("hosts", settings_hosts, hosts_parameters, "Test or change the node's host names.");
const struct action action_settings_tried_devices =
    CARD("tried-devices", settings_tried_devices, tried_devices_parameters,
         "Change the devices that are admitted despite the coinbase limit of their kind.");
