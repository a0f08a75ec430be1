// The table of all actions, and what they do, except config/reload.
#include <stdio.h>
#include <string.h>
#include "node/io/daemon/backend.h"
#include "node/coin/address_typed.h"
#include "node/mining/daemons.h"
#include "node/api/notify/notify.h"
#include "node/api/actions/operate.h"
#include "node/books/miners/miner_book.h"
#include "node/mining/swarm/bans.h"
#include "node/mining/swarm/swarm.h"
#include "node/mining/upgrade/upgrade.h"
#include "node/mining/work.h"
#include "stratum/stratum.h"

#define BAN_MIN_S 60
#define BAN_MAX_S 31536000
#define BAN_S     86400

#define MEMBERS(array) .members = (array), .members_count = sizeof(array) / sizeof((array)[0])

// Indexes of the members of each action.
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

static void ban(struct operation *operation, struct json_writer *answer)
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
    json_write_text(answer, "address", operation->values[BAN_ADDRESS].text);
    json_write_i64(answer, "until", until_s);
    if (is_for_miners)
        json_write_u64(answer, "sessions_ended",
                       stratum_ban(operate->mining->miners.stratum, &address, ms, now));
    else
        json_write_u64(answer, "links_ended",
                       network_ban(network_of(operation), &address, ms, now));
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

static void unban(struct operation *operation, struct json_writer *answer)
{
    struct node_operate *operate = operation->operate;
    bool is_for_miners = operation->action->is_for_miners;
    struct ip address;
    read_address(operation, &address);
    bans_forget(operate->core->store, is_for_miners ? BANS_MINERS : BANS_NODES, &address);
    store_flush(operate->core->store);
    json_write_text(answer, "address", operation->values[BAN_ADDRESS].text);
    json_write_bool(answer, "was_banned",
                    is_for_miners ? stratum_unban(operate->mining->miners.stratum, &address,
                                                  net_loop_now(operate->core->loop))
                                  : peers_unban(network_peers(network_of(operation)), &address));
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

static void disconnect_miner(struct operation *operation, struct json_writer *answer)
{
    struct node_operate *operate = operation->operate;
    uint64_t session = operation->values[0].number;
    json_write_u64(answer, "session", session);
    json_write_bool(answer, "was_connected",
                    stratum_disconnect(operate->mining->miners.stratum, session,
                                       net_loop_now(operate->core->loop)));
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

static void remove_worker(struct operation *operation, struct json_writer *answer)
{
    struct node_operate *operate = operation->operate;
    struct script payout;
    if (!read_payout(operation, &payout))
        return;
    json_write_u64(answer, "workers_removed",
                   miner_book_remove(operate->mining->books->miner_book, &payout,
                                     worker_name(operation), net_loop_now(operate->core->loop)));
}

static void set_log_level(struct operation *operation, struct json_writer *answer)
{
    struct node_operate *operate = operation->operate;
    const char *text = operation->values[0].text;
    enum log_level level;
    if (log_level_from_text(text, &level)) {
        log_set_level(operate->core->log, level);
        operate->config->log_level = level;
    }
    json_write_text(answer, "level", text);
}

// The hash does not tell the coin, so both daemons are asked.
static void check_new_block(struct operation *operation, struct json_writer *answer)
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

static void drain(struct operation *operation, struct json_writer *answer)
{
    struct node_operate *operate = operation->operate;
    struct now now = net_loop_now(operate->core->loop);
    struct stratum_totals totals;
    stratum_totals(operate->mining->miners.stratum, now, &totals);
    work_drain(&operate->mining->work);
    json_write_bool(answer, "is_drained", true);
    json_write_u64(answer, "miners_sent_away", totals.sessions);
}

static bool check_undrain(struct operation *operation)
{
    return operation->operate->mining->work.is_drained ||
           api_problem_set(&operation->task.change.problem, 409, NULL, "The node is not drained.");
}

static void undrain(struct operation *operation, struct json_writer *answer)
{
    work_undrain(&operation->operate->mining->work);
    json_write_bool(answer, "is_drained", false);
}

static bool check_upgrade(struct operation *operation)
{
    const char *reason = upgrade_refusal(operation->operate->upgrade);
    return reason == NULL ||
           api_problem_set(&operation->task.change.problem, 409, NULL, "%s", reason);
}

static void begin_upgrade(struct operation *operation, struct json_writer *answer)
{
    upgrade_begin(operation->operate->upgrade);
    upgrade_report(operation->operate->upgrade, answer);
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

static void add_receiver(struct operation *operation, struct json_writer *answer)
{
    char text[2 * API_TEXT_SIZE], id[NOTIFY_ID_SIZE] = "";
    join(operation, text);
    bool is_added = notify_add(operation->operate->notify, text, id);
    explicit_bzero(text, sizeof(text));
    json_write_text(answer, "id", is_added ? id : NULL);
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

static void remove_receiver(struct operation *operation, struct json_writer *answer)
{
    notify_remove(operation->operate->notify, operation->values[0].text);
    json_write_text(answer, "id", operation->values[0].text);
}

static bool check_test_receiver(struct operation *operation)
{
    return has_notify(operation) &&
           (notify_has(operation->operate->notify, operation->values[0].text) ||
            api_problem_set(&operation->task.change.problem, 404, "id",
                            "id: there is no receiver \"%.16s\".", operation->values[0].text));
}

static void test_receiver(struct operation *operation, struct json_writer *answer)
{
    json_write_text(answer, "id", operation->values[0].text);
    json_write_i64(answer, "answers",
                   notify_test(operation->operate->notify, operation->values[0].text));
}

static const struct api_member ban_members[] = {
    [BAN_ADDRESS] = {{"address", API_NAME, 1, 63, 0, NULL,
                      "IP address without port; an IPv6 address stands for its /64 network."},
                     true},
    [BAN_SECONDS] = {{"seconds", API_NUMBER, BAN_MIN_S, BAN_MAX_S, BAN_S, NULL,
                      "Duration of the ban."},
                     false},
    [BAN_REASON] = {{"reason", API_NAME, 1, 128, 0, NULL, "Reason, for the audit log."}, false},
};

static const struct api_member unban_members[] = {
    {{"address", API_NAME, 1, 63, 0, NULL, "IP address that is banned."}, true},
};

static const struct api_member disconnect_members[] = {
    {{"session", API_NUMBER, 1, UINT64_MAX, 0, NULL,
      "Number of the connection, as the document miners shows it."},
     true},
};

static const struct api_member worker_members[] = {
    [WORKER_ADDRESS] = {{"address", API_NAME, 1, 90, 0, NULL, "Payout address of the worker."},
                        true},
    [WORKER_NAME] = {{"name", API_NAME, 1, 63, 0, NULL,
                      "Name of the worker; without it, all absent workers of the address."},
                     false},
};

static const struct api_member level_members[] = {
    {{"level", API_WORD, 0, 0, 0, "error warn info debug", "Lowest level that is logged."}, true},
};

static const struct api_member receiver_members[] = {
    [RECEIVER_URL] = {{"url", API_NAME, 1, API_TEXT_SIZE - 1, 0, NULL,
                       "Receiver, as in the configuration key notify."},
                      true},
    [RECEIVER_AUDIENCE] = {{"audience", API_NAME, 1, 90, 0, NULL,
                            "Payout address whose messages it gets, or owners. Default: all "
                            "messages."},
                           false},
};

static const struct api_member receiver_id_members[] = {
    {{"id", API_NAME, 16, 16, 0, NULL,
      "Id of the receiver, as the document notifications shows it."},
     true},
};

static const struct api_member new_block_members[] = {
    {{"hash", API_HASH, 0, 0, 0, NULL, "Hash of the block, as the coin daemon shows it."}, true},
};

static const struct operate_action actions[] = {
    {.name = "config/reload",
     .path = "config/reload",
     .prepare = operate_reload_prepare,
     .check = operate_reload_check,
     .apply = operate_reload},
    {.name = "peers/ban",
     .path = "peers/ban",
     MEMBERS(ban_members),
     .check = check_ban,
     .apply = ban},
    {.name = "peers/unban",
     .path = "peers/unban",
     MEMBERS(unban_members),
     .check = check_unban,
     .apply = unban},
    {.name = "miners/ban",
     .path = "miners/ban",
     MEMBERS(ban_members),
     .is_for_miners = true,
     .check = check_ban,
     .apply = ban},
    {.name = "miners/unban",
     .path = "miners/unban",
     MEMBERS(unban_members),
     .is_for_miners = true,
     .check = check_unban,
     .apply = unban},
    {.name = "miners/disconnect",
     .path = "miners/{session}/disconnect",
     MEMBERS(disconnect_members),
     .check = check_disconnect,
     .apply = disconnect_miner},
    {.name = "workers/remove",
     .path = "workers/remove",
     MEMBERS(worker_members),
     .check = check_remove_worker,
     .apply = remove_worker},
    {.name = "log-level", .path = "log-level", MEMBERS(level_members), .apply = set_log_level},
    {.name = "notifications/add",
     .path = "notifications/add",
     MEMBERS(receiver_members),
     .has_secret = true,
     .check = check_receiver,
     .apply = add_receiver},
    {.name = "notifications/remove",
     .path = "notifications/{id}/remove",
     MEMBERS(receiver_id_members),
     .check = check_remove_receiver,
     .apply = remove_receiver},
    {.name = "notifications/test",
     .path = "notifications/{id}/test",
     MEMBERS(receiver_id_members),
     .check = check_test_receiver,
     .apply = test_receiver},
    {.name = "new-block",
     .path = "new-block/{hash}",
     MEMBERS(new_block_members),
     .is_notice = true,
     .apply = check_new_block},
    {.name = "drain", .path = "drain", .check = check_drain, .apply = drain},
    {.name = "undrain", .path = "undrain", .check = check_undrain, .apply = undrain},
    {.name = "upgrade", .path = "upgrade", .check = check_upgrade, .apply = begin_upgrade},
};

const struct operate_action *operate_get(size_t i)
{
    return i < sizeof(actions) / sizeof(actions[0]) ? &actions[i] : NULL;
}

const struct operate_action *operate_find(const char *name)
{
    const struct operate_action *action;
    for (size_t i = 0; (action = operate_get(i)) != NULL; i++) {
        if (strcmp(action->name, name) == 0)
            return action;
    }
    return NULL;
}
