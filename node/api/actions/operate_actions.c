// The table of all actions, and what they do, except config/reload.
#include <stdio.h>
#include <string.h>
#include "node/io/daemon/backend.h"
#include "node/coin/address_typed.h"
#include "node/mining/daemons.h"
#include "node/api/notify/notify.h"
#include "node/api/actions/access_action.h"
#include "node/api/actions/operate.h"
#include "node/api/documents/report_parts.h"
#include "node/books/miners/miner_book.h"
#include "node/mining/swarm/bans.h"
#include "node/mining/swarm/swarm.h"
#include "node/mining/upgrade/upgrade.h"
#include "node/mining/work.h"
#include "stratum/stratum.h"

#define BAN_MIN_S 60
#define BAN_MAX_S 31536000
#define BAN_S     86400

// Indexes of the parameters of each action.
enum { BAN_ADDRESS, BAN_SECONDS, BAN_REASON };
enum { RECEIVER_URL, RECEIVER_AUDIENCE };
enum { WORKER_ADDRESS, WORKER_NAME };

static bool read_address(struct operation *operation, struct ip *address)
{
    const char *text = operation->values[BAN_ADDRESS].text;
    if (!ip_parse(text, address))
        return api_problem_set(&operation->task.change.problem, 400, "address",
                               "address: \"%.63s\" is not an IP address. Write it without port and "
                               "brackets, such as 192.0.2.1 or 2001:db8::1.",
                               text);
    return true;
}

static struct network *network_of(struct operation *operation)
{
    struct swarm_view view = {.network = NULL};
    swarm_view(operation->operate->mining->swarm, &view);
    if (view.network == NULL)
        api_problem_set(&operation->task.change.problem, 503, NULL,
                        "The peer network has not started yet. Try again in a few seconds.");
    return view.network;
}

static bool check_ban(struct operation *operation)
{
    struct ip address;
    return read_address(operation, &address) &&
           (operation->action->is_for_miners || network_of(operation) != NULL);
}

struct ban_row {
    const char *address;
    int64_t until;
    size_t closed_count;
};

static const struct column ban_columns[] = {
    COLUMN("address", ban_row, address, TEXT, NULL),
    COLUMN("until", ban_row, until, TIME, "When the ban ends."),
};
static const struct schema ban_schema = SCHEMA(ban_row, ban_columns);

static const struct column peers_ban_columns[] = {
    INLINE_SELF(ban_row, ban_schema),
    COLUMN("links_ended", ban_row, closed_count, COUNT, "Connections that were closed."),
};
static const struct schema peers_ban_schema = SCHEMA(ban_row, peers_ban_columns);

static const struct column miners_ban_columns[] = {
    INLINE_SELF(ban_row, ban_schema),
    COLUMN("sessions_ended", ban_row, closed_count, COUNT, "Connections that were closed."),
};
static const struct schema miners_ban_schema = SCHEMA(ban_row, miners_ban_columns);

static void ban(struct operation *operation, struct sink *answer)
{
    struct node_operate *operate = operation->operate;
    bool is_for_miners = operation->action->is_for_miners;
    struct now now = net_loop_now(operate->core->loop);
    int64_t ms = (int64_t)operation->values[BAN_SECONDS].number * 1000;
    int64_t until_s = (now.wall.ms + ms) / 1000;
    struct ip address;
    read_address(operation, &address);
    bans_keep(operate->core->store, is_for_miners ? BANS_MINERS : BANS_NODES, &address, until_s);
    store_flush(operate->core->store);
    struct ban_row row = {.address = operation->values[BAN_ADDRESS].text, .until = until_s};
    row.closed_count = is_for_miners
                           ? stratum_ban(operate->mining->miners.stratum, &address, ms, now)
                           : network_ban(network_of(operation), &address, ms, now);
    SINK_PUT(answer, &row);
}

static bool check_unban(struct operation *operation)
{
    const struct node_operate *operate = operation->operate;
    bool is_for_miners = operation->action->is_for_miners;
    struct network *network = is_for_miners ? NULL : network_of(operation);
    struct ip address, banned;
    struct mono_time until;
    size_t cursor = 0;
    if ((!is_for_miners && network == NULL) || !read_address(operation, &address))
        return false;
    bool is_banned = is_for_miners && stratum_is_banned(operate->mining->miners.stratum, &address,
                                                        net_loop_now(operate->core->loop));
    while (!is_for_miners && !is_banned &&
           peers_next_ban(network_peers(network), &cursor, &banned, &until))
        is_banned = ip_is_same_host(&banned, &address);
    return is_banned ||
           api_problem_set(&operation->task.change.problem, 404, "address",
                           "address: %.63s is not banned.", operation->values[BAN_ADDRESS].text);
}

struct unban_row {
    const char *address;
    bool was_banned;
};

static const struct column unban_columns[] = {
    COLUMN("address", unban_row, address, TEXT, NULL),
    COLUMN("was_banned", unban_row, was_banned, BOOL, NULL),
};
static const struct schema unban_schema = SCHEMA(unban_row, unban_columns);

static void unban(struct operation *operation, struct sink *answer)
{
    struct node_operate *operate = operation->operate;
    bool is_for_miners = operation->action->is_for_miners;
    struct ip address;
    read_address(operation, &address);
    bans_forget(operate->core->store, is_for_miners ? BANS_MINERS : BANS_NODES, &address);
    store_flush(operate->core->store);
    struct unban_row row = {operation->values[BAN_ADDRESS].text,
                            is_for_miners
                                ? stratum_unban(operate->mining->miners.stratum, &address,
                                                net_loop_now(operate->core->loop))
                                : peers_unban(network_peers(network_of(operation)), &address)};
    SINK_PUT(answer, &row);
}

struct session_search {
    uint64_t session;
    bool is_found;
};

static void find_session(void *context, const struct stratum_session_view *session)
{
    struct session_search *search = context;
    search->is_found = search->is_found || session->session == search->session;
}

static bool check_disconnect(struct operation *operation)
{
    struct node_operate *operate = operation->operate;
    struct session_search search = {.session = operation->values[0].number};
    stratum_each_session(operate->mining->miners.stratum, net_loop_now(operate->core->loop),
                         find_session, &search);
    return search.is_found ||
           api_problem_set(&operation->task.change.problem, 404, "session",
                           "session: no connected miner has this number; \"shoal miners\" shows "
                           "them.");
}

struct disconnect_row {
    uint64_t session;
    bool was_connected;
};

static const struct column disconnect_columns[] = {
    COLUMN("session", disconnect_row, session, COUNT, NULL),
    COLUMN("was_connected", disconnect_row, was_connected, BOOL, NULL),
};
static const struct schema disconnect_schema = SCHEMA(disconnect_row, disconnect_columns);

static void disconnect_miner(struct operation *operation, struct sink *answer)
{
    struct node_operate *operate = operation->operate;
    uint64_t session = operation->values[0].number;
    struct disconnect_row row = {session,
                                 stratum_disconnect(operate->mining->miners.stratum, session,
                                                    net_loop_now(operate->core->loop))};
    SINK_PUT(answer, &row);
}

static bool read_payout(struct operation *operation, struct script *payout)
{
    const char *text = operation->values[WORKER_ADDRESS].text;
    const struct chain_params *chain = operation->operate->core->pool->chain;
    struct address_typed typed;
    char why[ADDRESS_WHY_SIZE];
    address_typed_read(text, strlen(text), &typed);
    if (address_decode(chain, typed.text, typed.size, payout) == ADDRESS_OK)
        return true;
    address_typed_explain(chain, text, why);
    return api_problem_set(&operation->task.change.problem, 400, "address",
                           "address: \"%.90s\": %s", text, why);
}

struct absentees {
    const char *name; // NULL: all
    size_t known, absent;
};

static void count_absent(void *context, const struct worker_view *worker)
{
    struct absentees *absentees = context;
    if (absentees->name != NULL && strcmp(absentees->name, worker->name) != 0)
        return;
    absentees->known++;
    absentees->absent += worker->connections == 0 ? 1 : 0;
}

static const char *worker_name(const struct operation *operation)
{
    const struct api_value *value = &operation->values[WORKER_NAME];
    return value->is_given ? value->text : NULL;
}

static bool check_remove_worker(struct operation *operation)
{
    const struct node_operate *operate = operation->operate;
    struct api_problem *problem = &operation->task.change.problem;
    struct absentees found = {.name = worker_name(operation)};
    struct script payout;
    if (!read_payout(operation, &payout))
        return false;
    miner_book_each_worker(operate->mining->books->miner_book, &payout,
                           net_loop_now(operate->core->loop), count_absent, &found);
    if (found.absent > 0)
        return true;
    if (found.name == NULL)
        return api_problem_set(problem, 404, "address", "No worker of this address is absent.");
    if (found.known == 0)
        return api_problem_set(
            problem, 404, "name",
            "name: this address has no worker \"%.63s\"; \"shoal workers\" shows "
            "them.",
            found.name);
    return api_problem_set(problem, 409, "name",
                           "name: \"%.63s\" is connected. Only absent workers can be removed.",
                           found.name);
}

struct removed_row {
    size_t count;
};

static const struct column removed_columns[] = {
    COLUMN("workers_removed", removed_row, count, COUNT, "Number of removed workers.", .min = 1),
};
static const struct schema removed_schema = SCHEMA(removed_row, removed_columns);

static void remove_worker(struct operation *operation, struct sink *answer)
{
    struct node_operate *operate = operation->operate;
    struct script payout;
    if (!read_payout(operation, &payout))
        return;
    struct removed_row row = {miner_book_remove(operate->mining->books->miner_book, &payout,
                                                worker_name(operation),
                                                net_loop_now(operate->core->loop))};
    SINK_PUT(answer, &row);
}

static const struct column level_columns[] = {
    COLUMN("level", api_value, text, TEXT, NULL),
};
static const struct schema level_schema = SCHEMA(api_value, level_columns);

static void set_log_level(struct operation *operation, struct sink *answer)
{
    struct node_operate *operate = operation->operate;
    const char *text = operation->values[0].text;
    enum log_level level;
    if (log_level_from_text(text, &level)) {
        log_set_level(operate->core->log, level);
        operate->config->log_level = level;
    }
    SINK_PUT(answer, &operation->values[0]);
}

static const struct schema empty_schema = {.columns_count = 0};

// The hash does not tell the coin, so both daemons are asked.
static void check_new_block(struct operation *operation, struct sink *answer)
{
    const struct node_operate *operate = operation->operate;
    struct backend *const backends[] = {operate->mining->daemons.backend,
                                        operate->mining->aux_daemons.backend};
    struct hash256 hash;
    (void)answer;
    for (size_t i = 0; i < 2 && hash_from_display(&hash, operation->values[0].text); i++) {
        if (backends[i] != NULL)
            backend_check_tip(backends[i], &hash);
    }
}

static bool check_drain(struct operation *operation)
{
    return !operation->operate->mining->work.is_drained ||
           api_problem_set(&operation->task.change.problem, 409, NULL,
                           "The node is already drained.");
}

struct drain_row {
    bool is_drained;
    size_t miners_count;
};

static const struct column undrain_columns[] = {
    COLUMN("is_drained", drain_row, is_drained, BOOL, NULL),
};
static const struct schema undrain_schema = SCHEMA(drain_row, undrain_columns);

static const struct column drain_columns[] = {
    INLINE_SELF(drain_row, undrain_schema),
    COLUMN("miners_sent_away", drain_row, miners_count, COUNT, "Miners that were connected."),
};
static const struct schema drain_schema = SCHEMA(drain_row, drain_columns);

static void drain(struct operation *operation, struct sink *answer)
{
    struct node_operate *operate = operation->operate;
    struct now now = net_loop_now(operate->core->loop);
    struct stratum_totals totals;
    stratum_totals(operate->mining->miners.stratum, now, &totals);
    work_drain(&operate->mining->work);
    struct drain_row row = {true, totals.sessions};
    SINK_PUT(answer, &row);
}

static bool check_undrain(struct operation *operation)
{
    return operation->operate->mining->work.is_drained ||
           api_problem_set(&operation->task.change.problem, 409, NULL, "The node is not drained.");
}

static void undrain(struct operation *operation, struct sink *answer)
{
    work_undrain(&operation->operate->mining->work);
    struct drain_row row = {.is_drained = false};
    SINK_PUT(answer, &row);
}

static bool check_upgrade(struct operation *operation)
{
    const char *reason = upgrade_refusal(operation->operate->upgrade);
    return reason == NULL ||
           api_problem_set(&operation->task.change.problem, 409, NULL, "%s", reason);
}

struct upgrade_answer {
    struct report_upgrade upgrade;
};

static const struct column upgrade_columns[] = {
    NESTED("upgrade", upgrade_answer, upgrade, report_upgrade_schema, NULL),
};
static const struct schema upgrade_schema = SCHEMA(upgrade_answer, upgrade_columns);

static void begin_upgrade(struct operation *operation, struct sink *answer)
{
    upgrade_begin(operation->operate->upgrade);
    struct upgrade_answer row = {report_upgrade_row(operation->operate->upgrade)};
    SINK_PUT(answer, &row);
}

// Receivers of notifications. Only operators reach them: a receiver makes the node send
// requests to any address.

// "URL", or "AUDIENCE URL" as in the configuration.
static void join(const struct operation *operation, char out[2 * API_TEXT_SIZE])
{
    const struct api_value *audience = &operation->values[RECEIVER_AUDIENCE];
    snprintf(out, 2 * API_TEXT_SIZE, "%s%s%s", audience->is_given ? audience->text : "",
             audience->is_given ? " " : "", operation->values[RECEIVER_URL].text);
}

static bool has_notify(struct operation *operation)
{
    return operation->operate->notify != NULL ||
           api_problem_set(&operation->task.change.problem, 503, NULL,
                           "The node is still starting. Try again in a few seconds.");
}

static bool check_receiver(struct operation *operation)
{
    char text[2 * API_TEXT_SIZE], problem[NOTIFY_PROBLEM_SIZE];
    join(operation, text);
    if (!has_notify(operation))
        return false;
    bool is_valid = notify_check(operation->operate->notify, text, problem);
    explicit_bzero(text, sizeof(text));
    return is_valid || api_problem_set(&operation->task.change.problem, 400, "url", "%s", problem);
}

struct receiver_answer {
    char id[NOTIFY_ID_SIZE];
};

static const struct column added_columns[] = {
    COLUMN("id", receiver_answer, id, TEXT, NULL, .null = IF_ZERO),
};
static const struct schema added_schema = SCHEMA(receiver_answer, added_columns);

static void add_receiver(struct operation *operation, struct sink *answer)
{
    char text[2 * API_TEXT_SIZE];
    struct receiver_answer row = {.id = ""};
    join(operation, text);
    if (!notify_add(operation->operate->notify, text, row.id))
        row.id[0] = '\0';
    explicit_bzero(text, sizeof(text));
    SINK_PUT(answer, &row);
}

static bool check_remove_receiver(struct operation *operation)
{
    return has_notify(operation) &&
           (notify_can_remove(operation->operate->notify, operation->values[0].text) ||
            api_problem_set(&operation->task.change.problem, 404, "id",
                            "id: no receiver \"%.16s\" was added here. Receivers in the "
                            "configuration file are removed there.",
                            operation->values[0].text));
}

static void remove_receiver(struct operation *operation, struct sink *answer)
{
    notify_remove(operation->operate->notify, operation->values[0].text);
    SINK_PUT(answer, &operation->values[0]);
}

static bool check_test_receiver(struct operation *operation)
{
    return has_notify(operation) &&
           (notify_has(operation->operate->notify, operation->values[0].text) ||
            api_problem_set(&operation->task.change.problem, 404, "id",
                            "id: there is no receiver \"%.16s\".", operation->values[0].text));
}

struct test_row {
    const char *id;
    int64_t answers;
};

static const struct column test_columns[] = {
    COLUMN("id", test_row, id, TEXT, NULL),
    COLUMN("answers", test_row, answers, INTEGER,
           "Answers of the receiver so far; the next one is that to the test."),
};
static const struct schema test_schema = SCHEMA(test_row, test_columns);

static void test_receiver(struct operation *operation, struct sink *answer)
{
    struct test_row row = {operation->values[0].text,
                           notify_test(operation->operate->notify, operation->values[0].text)};
    SINK_PUT(answer, &row);
}

static const struct api_parameter ban_parameters[] = {
    [BAN_ADDRESS] = {"address", API_NAME, .min = 1, .max = 63,
                     .meaning =
                         "IP address without port; an IPv6 address stands for its /64 network.",
                     .is_required = true},
    [BAN_SECONDS] = {"seconds", API_NUMBER, .min = BAN_MIN_S, .max = BAN_MAX_S, .number = BAN_S,
                     .meaning = "Duration of the ban."},
    [BAN_REASON] = {"reason", API_NAME, .min = 1, .max = 128,
                    .meaning = "Reason, for the audit log."},
};

static const struct api_parameter unban_parameters[] = {
    {"address", API_NAME, .min = 1, .max = 63, .meaning = "IP address that is banned.",
     .is_required = true},
};

static const struct api_parameter disconnect_parameters[] = {
    {"session", API_NUMBER, .min = 1, .max = UINT64_MAX,
     .meaning = "Number of the connection, as the document miners shows it.", .is_required = true},
};

static const struct api_parameter worker_parameters[] = {
    [WORKER_ADDRESS] = {"address", API_NAME, .min = 1, .max = 90,
                        .meaning = "Payout address of the worker.", .is_required = true},
    [WORKER_NAME] = {"name", API_NAME, .min = 1, .max = 63,
                     .meaning =
                         "Name of the worker; without it, all absent workers of the address."},
};

static const struct api_parameter level_parameters[] = {
    {"level", API_WORD, .words = "error warn info debug", .meaning = "Lowest level that is logged.",
     .is_required = true},
};

static const struct api_parameter receiver_parameters[] = {
    [RECEIVER_URL] = {"url", API_NAME, .min = 1, .max = API_TEXT_SIZE - 1,
                      .meaning = "Receiver, as in the configuration key notify.",
                      .is_required = true},
    [RECEIVER_AUDIENCE] = {"audience", API_NAME, .min = 1, .max = 90,
                           .meaning =
                               "Payout address whose messages it gets, or owners. Default: all "
                               "messages."},
};

static const struct api_parameter receiver_id_parameters[] = {
    {"id", API_NAME, .min = 16, .max = 16,
     .meaning = "Id of the receiver, as the document notifications shows it.", .is_required = true},
};

static const struct api_parameter new_block_parameters[] = {
    {"hash", API_HASH, .meaning = "Hash of the block, as the coin daemon shows it.",
     .is_required = true},
};

static const struct operate_action actions[] = {
    {.route = {.name = "config/reload",
               .method = HTTP_POST,
               .path = "config/reload",
               .role = API_OPERATOR,
               .summary = "Reload the configuration.",
               .doc = "A wrong configuration changes nothing and is answered with 409.",
               .schema = &operate_reload_schema,
               .problems = {409}},
     .prepare = operate_reload_prepare,
     .check = operate_reload_check,
     .apply = operate_reload},
    {.route = {.name = "peers/ban",
               .method = HTTP_POST,
               .path = "peers/ban",
               .role = API_OPERATOR,
               .summary = "Ban nodes at an IP address and close their connections.",
               .doc = "The ban survives restarts.",
               API_PARAMETERS(ban_parameters),
               .schema = &peers_ban_schema,
               .problems = {409, 503}},
     .check = check_ban,
     .apply = ban},
    {.route = {.name = "peers/unban",
               .method = HTTP_POST,
               .path = "peers/unban",
               .role = API_OPERATOR,
               .summary = "Lift all bans of nodes at an IP address.",
               API_PARAMETERS(unban_parameters),
               .schema = &unban_schema,
               .problems = {404, 409, 503}},
     .check = check_unban,
     .apply = unban},
    {.route = {.name = "miners/ban",
               .method = HTTP_POST,
               .path = "miners/ban",
               .role = API_OPERATOR,
               .summary = "Ban miners at an IP address and close their connections.",
               .doc = "The ban survives restarts. It also applies to loopback addresses and "
                      "trusted networks.",
               API_PARAMETERS(ban_parameters),
               .schema = &miners_ban_schema,
               .problems = {409}},
     .is_for_miners = true,
     .check = check_ban,
     .apply = ban},
    {.route = {.name = "miners/unban",
               .method = HTTP_POST,
               .path = "miners/unban",
               .role = API_OPERATOR,
               .summary = "Lift the ban of miners at an IP address, also one for misbehaviour.",
               API_PARAMETERS(unban_parameters),
               .schema = &unban_schema,
               .problems = {404, 409}},
     .is_for_miners = true,
     .check = check_unban,
     .apply = unban},
    {.route = {.name = "miners/disconnect",
               .method = HTTP_POST,
               .path = "miners/{session}/disconnect",
               .role = API_OPERATOR,
               .summary = "Close the connection of one miner; it may reconnect.",
               API_PARAMETERS(disconnect_parameters),
               .schema = &disconnect_schema,
               .problems = {404, 409}},
     .check = check_disconnect,
     .apply = disconnect_miner},
    {.route = {.name = "workers/remove",
               .method = HTTP_POST,
               .path = "workers/remove",
               .role = API_OPERATOR,
               .summary = "Remove absent workers from all lists.",
               .doc = "A worker that returns is listed again.",
               API_PARAMETERS(worker_parameters),
               .schema = &removed_schema,
               .problems = {404, 409}},
     .check = check_remove_worker,
     .apply = remove_worker},
    {.route = {.name = "log-level",
               .method = HTTP_POST,
               .path = "log-level",
               .role = API_OPERATOR,
               .summary = "Change the log level until the next reload or restart.",
               API_PARAMETERS(level_parameters),
               .schema = &level_schema,
               .problems = {409}},
     .apply = set_log_level},
    {.route = {.name = "notifications/add",
               .method = HTTP_POST,
               .path = "notifications/add",
               .role = API_OPERATOR,
               .summary = "Add a receiver of notifications.",
               API_PARAMETERS(receiver_parameters),
               .schema = &added_schema,
               .problems = {409}},
     .has_secret = true,
     .check = check_receiver,
     .apply = add_receiver},
    {.route = {.name = "notifications/remove",
               .method = HTTP_POST,
               .path = "notifications/{id}/remove",
               .role = API_OPERATOR,
               .summary = "Remove a receiver that was added by this API or in the dashboard.",
               API_PARAMETERS(receiver_id_parameters),
               .schema = &access_id_schema,
               .problems = {404, 409}},
     .check = check_remove_receiver,
     .apply = remove_receiver},
    {.route = {.name = "notifications/test",
               .method = HTTP_POST,
               .path = "notifications/{id}/test",
               .role = API_OPERATOR,
               .summary = "Send a test message to a receiver.",
               .doc = "The document notifications shows its answer as soon as there is one.",
               API_PARAMETERS(receiver_id_parameters),
               .schema = &test_schema,
               .problems = {404, 409}},
     .check = check_test_receiver,
     .apply = test_receiver},
    {.route = {.name = "new-block",
               .method = HTTP_POST,
               .path = "new-block/{hash}",
               .role = API_VIEWER,
               .summary = "Report a new block of a coin daemon, for its option `blocknotify`.",
               .doc =
                   "The node asks its daemon for the newest block at once, unless it has work on "
                   "this one already. Changes nothing, so the audit log has no line about it.",
               API_PARAMETERS(new_block_parameters),
               .schema = &empty_schema},
     .is_notice = true,
     .apply = check_new_block},
    {.route = {.name = "drain",
               .method = HTTP_POST,
               .path = "drain",
               .role = API_OPERATOR,
               .summary = "Send all miners to their backup pool and accept no new ones.",
               .doc = "The node stays in the pool. A restart ends this, too.",
               .schema = &drain_schema,
               .problems = {409}},
     .check = check_drain,
     .apply = drain},
    {.route = {.name = "undrain",
               .method = HTTP_POST,
               .path = "undrain",
               .role = API_OPERATOR,
               .summary = "Accept miners again after `drain`.",
               .schema = &undrain_schema,
               .problems = {409}},
     .check = check_undrain,
     .apply = undrain},
    {.route = {.name = "upgrade",
               .method = HTTP_POST,
               .path = "upgrade",
               .role = API_OPERATOR,
               .answer_doc = "The new process is starting.",
               .summary = "Switch to the installed version without disconnecting miners.",
               .doc = "The answer arrives at once. The member `upgrade` of the document `status` "
                      "has the result.",
               .schema = &upgrade_schema,
               .problems = {409}},
     .check = check_upgrade,
     .apply = begin_upgrade},
};

const struct api_route *operate_route(size_t i)
{
    return i < sizeof(actions) / sizeof(actions[0]) ? &actions[i].route : NULL;
}

const struct operate_action *operate_find(const char *name)
{
    for (size_t i = 0; i < sizeof(actions) / sizeof(actions[0]); i++) {
        if (strcmp(actions[i].route.name, name) == 0)
            return &actions[i];
    }
    return NULL;
}
