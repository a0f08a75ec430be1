// The actions that ban and unban IP addresses, of peers or of miners.
#include "node/api/actions/table.h"
#include "node/mining/swarm/bans.h"
#include "node/mining/swarm/swarm.h"

#define BAN_MIN_S 60
#define BAN_MAX_S 31536000
#define BAN_S     86400

enum { BAN_ADDRESS, BAN_SECONDS, BAN_REASON };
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
    struct swarm_view view = swarm_view(operation->actions->mining->swarm);
    if (view.network == nullptr)
        api_problem_set(&operation->task.change.problem, 503, nullptr,
                        "The peer network has not started yet. Try again in a few seconds.");
    return view.network;
}

static bool check_ban(struct operation *operation)
{
    struct ip address;
    return read_address(operation, &address) &&
           (operation->action->is_for_miners || network_of(operation) != nullptr);
}

struct ban_answer {
    const char *address;
    int64_t until;
    size_t closed_count;
};

static const struct column ban_columns[] = {
    COLUMN("address", ban_answer, address, TEXT, nullptr),
    COLUMN("until", ban_answer, until, TIME, "When the ban ends."),
};
static const struct schema ban_schema = SCHEMA(ban_answer, ban_columns);

static const struct column peers_ban_columns[] = {
    INLINE_SELF(ban_answer, ban_schema),
    COLUMN("links_ended", ban_answer, closed_count, COUNT, "Connections that were closed."),
};
static const struct schema peers_ban_schema = SCHEMA(ban_answer, peers_ban_columns);

static const struct column miners_ban_columns[] = {
    INLINE_SELF(ban_answer, ban_schema),
    COLUMN("sessions_ended", ban_answer, closed_count, COUNT, "Connections that were closed."),
};
static const struct schema miners_ban_schema = SCHEMA(ban_answer, miners_ban_columns);

static void ban(struct operation *operation, struct sink *answer)
{
    struct node_actions *actions = operation->actions;
    bool is_for_miners = operation->action->is_for_miners;
    struct now now = net_loop_now(actions->core->loop);
    int64_t ms = (int64_t)operation->values[BAN_SECONDS].number * 1000;
    int64_t until_s = (book_clock_now(&actions->mining->books->clock, now).wall.ms + ms) / 1000;
    struct ip address;
    read_address(operation, &address);
    bans_keep(actions->core->store, is_for_miners ? BANS_MINERS : BANS_NODES, &address, until_s);
    struct ban_answer row = {.address = operation->values[BAN_ADDRESS].text, .until = until_s};
    row.closed_count = is_for_miners
                           ? stratum_ban(actions->mining->miners.stratum, &address, ms, now)
                           : network_ban(network_of(operation), &address, ms, now);
    SINK_PUT(answer, &row);
}

const struct action action_peers_ban = {
    .route = {.name = "peers/ban",
              .method = HTTP_POST,
              .path = "peers/ban",
              .role = API_OPERATOR,
              .summary = "Ban nodes at an IP address and close their connections.",
              .doc = "The ban survives restarts.",
              API_PARAMETERS(ban_parameters),
              .changes_store = true,
              .schema = &peers_ban_schema,
              .problems = {409}},
    .check = check_ban,
    .apply = ban,
    .is_owners = true,
};

const struct action action_miners_ban = {
    .route = {.name = "miners/ban",
              .method = HTTP_POST,
              .path = "miners/ban",
              .role = API_OPERATOR,
              .summary = "Ban miners at an IP address and close their connections.",
              .doc = "The ban survives restarts. It also applies to loopback addresses and "
                     "trusted networks.",
              API_PARAMETERS(ban_parameters),
              .changes_store = true,
              .schema = &miners_ban_schema,
              .problems = {409}},
    .is_for_miners = true,
    .check = check_ban,
    .apply = ban,
    .is_owners = true,
};

static const struct api_parameter unban_parameters[] = {
    {"address", API_NAME, .min = 1, .max = 63, .meaning = "IP address that is banned.",
     .is_required = true},
};

static bool check_unban(struct operation *operation)
{
    const struct node_actions *actions = operation->actions;
    bool is_for_miners = operation->action->is_for_miners;
    struct network *network = is_for_miners ? nullptr : network_of(operation);
    struct ip address, banned;
    struct mono_time until;
    size_t cursor = 0;
    if ((!is_for_miners && network == nullptr) || !read_address(operation, &address))
        return false;
    bool is_banned = is_for_miners && stratum_is_banned(actions->mining->miners.stratum, &address,
                                                        net_loop_now(actions->core->loop));
    while (!is_for_miners && !is_banned &&
           peers_next_ban(network_peers(network), &cursor, &banned, &until))
        is_banned = ip_is_same_host(&banned, &address);
    return is_banned ||
           api_problem_set(&operation->task.change.problem, 404, "address",
                           "address: %.63s is not banned.", operation->values[BAN_ADDRESS].text);
}

struct unban_answer {
    const char *address;
    bool was_banned;
};

static const struct column unban_columns[] = {
    COLUMN("address", unban_answer, address, TEXT, nullptr),
    COLUMN("was_banned", unban_answer, was_banned, BOOL, nullptr),
};
static const struct schema unban_schema = SCHEMA(unban_answer, unban_columns);

static void unban(struct operation *operation, struct sink *answer)
{
    struct node_actions *actions = operation->actions;
    bool is_for_miners = operation->action->is_for_miners;
    struct ip address;
    read_address(operation, &address);
    bans_forget(actions->core->store, is_for_miners ? BANS_MINERS : BANS_NODES, &address);
    struct unban_answer row = {operation->values[BAN_ADDRESS].text,
                               is_for_miners
                                   ? stratum_unban(actions->mining->miners.stratum, &address,
                                                   net_loop_now(actions->core->loop))
                                   : peers_unban(network_peers(network_of(operation)), &address)};
    SINK_PUT(answer, &row);
}

const struct action action_peers_unban = {
    .route = {.name = "peers/unban",
              .method = HTTP_POST,
              .path = "peers/unban",
              .role = API_OPERATOR,
              .summary = "Lift all bans of nodes at an IP address.",
              API_PARAMETERS(unban_parameters),
              .changes_store = true,
              .schema = &unban_schema,
              .problems = {404, 409}},
    .check = check_unban,
    .apply = unban,
    .is_owners = true,
};

const struct action action_miners_unban = {
    .route = {.name = "miners/unban",
              .method = HTTP_POST,
              .path = "miners/unban",
              .role = API_OPERATOR,
              .summary = "Lift the ban of miners at an IP address, also one for misbehaviour.",
              API_PARAMETERS(unban_parameters),
              .changes_store = true,
              .schema = &unban_schema,
              .problems = {404, 409}},
    .is_for_miners = true,
    .check = check_unban,
    .apply = unban,
    .is_owners = true,
};
