#include "node/view/node/network.h"
#include <stdio.h>
#include "node/base/text/units.h"
#include "node/view/node/proxy.h"
#include "node/view/state.h"

// Leaves the statistics as they are until the network has begun.
static struct swarm_view read_swarm(const struct view *view, struct network_stats *stats)
{
    struct swarm_view swarm = swarm_view(view->mining->swarm);
    if (swarm.network != nullptr)
        *stats = network_stats(swarm.network);
    return swarm;
}

// While the proxy fails, advice about seeds would mislead.
static struct swarm_problem find_problem(const struct view *view)
{
    struct swarm_problem problem = swarm_problem(view->mining->swarm);
    struct view_proxy proxy = view_proxy(view);
    if (problem.text == nullptr || proxy.is_up)
        return problem;
    return (struct swarm_problem){.text = proxy.problem, .advice = proxy.advice};
}

struct view_network view_network(const struct view *view)
{
    struct view_network network = {.may_mint = swarm_may_mint(view->mining->swarm),
                                   .problem = find_problem(view).text,
                                   .rule_change = swarm_rules_problem(view->mining->swarm).text};
    struct swarm_view swarm = read_swarm(view, &network.stats);
    struct swarm_progress progress = swarm_progress_of(&network.stats.sync);
    network.peers = network.stats.inbound + network.stats.outbound;
    size_t reachable = swarm.network != nullptr ? network_population(swarm.network) : 0;
    network.nodes = reachable > network.peers ? reachable : network.peers + 1;
    network.progress = (struct view_progress){progress.phase, progress.is_behind,
                                              progress.done_percent, progress.remaining_s};
    network.phase_text = swarm.network != nullptr ? sync_phase_text(progress.phase) : "not begun";
    network.is_synced = !progress.is_behind && network.may_mint;
    network.is_alone = swarm.is_alone;
    network.is_first = swarm.is_first;
    network.blocks_arrived = swarm.blocks_arrived;
    return network;
}

void view_sync_progress(const struct sync_stats *sync, char text[VIEW_PROGRESS_SIZE])
{
    char words[UNITS_PROGRESS_SIZE];
    struct swarm_progress progress = swarm_progress_of(sync);
    text[0] = '\0';
    if (!progress.is_behind)
        return;
    units_progress(progress.done_percent, progress.remaining_s, words);
    snprintf(text, VIEW_PROGRESS_SIZE, "%s. ", words);
}

static void find_stop(const struct view *view, struct view_sharechain *chain)
{
    struct swarm_problem problem = find_problem(view);
    const struct work_plan *plan = &view->mining->work.plan;
    const char *stopped = plan->jobs == WORK_JOBS_NONE ? plan->text : nullptr;
    chain->may_mint = chain->network.may_mint && stopped == nullptr;
    if (!chain->network.may_mint)
        error_set(&chain->problem, "%s. %s%s%s", problem.text, swarm_first_advice(&problem),
                  problem.advice, swarm_last_resort(&problem));
    else if (stopped != nullptr)
        error_set(&chain->problem, "%s; the status has details", stopped);
}

void view_sharechain(const struct view *view, struct view_sharechain *chain)
{
    struct chain_port_stats port = {.held = 0};
    struct swarm_view swarm = swarm_view(view->mining->swarm);
    if (swarm.port != nullptr)
        chain_port_stats(swarm.port, &port);
    *chain = (struct view_sharechain){.held = port.held,
                                      .held_bytes = port.held_bytes,
                                      .ignored = port.ignored,
                                      .deep_forks_refused = port.deep_forks_refused,
                                      .deep_forks = port.deep_forks,
                                      .replacements = port.replacements};
    chain->network = view_network(view);
    find_stop(view, chain);
    chain->tip = sharechain_tip(view->core->sharechain);
    chain->counts = sharechain_counts(view->core->sharechain);
    uint32_t root = sharechain_root_height(view->core->sharechain);
    uint32_t on_chain = root == 0 ? chain->tip.height : chain->tip.height - root + 1;
    chain->links_aside = chain->counts.links > on_chain ? chain->counts.links - on_chain : 0;
}

// Leaves the text of an unknown endpoint as it is.
static void write_endpoint(const struct endpoint *endpoint, char text[ENDPOINT_TEXT_SIZE])
{
    if (endpoint->address.family != IP_NONE)
        endpoint_to_text(endpoint, text);
}

// The work of the own chain in the measure that peers report: in version 3, the recent work.
static double own_work(const struct view *view)
{
    struct u256 work;
    struct link_view tip = sharechain_tip(view->core->sharechain);
    if (!sharechain_work_at(view->core->sharechain, &tip.id,
                            sharechain_coin_level(view->core->sharechain), &work))
        work = tip.work;
    return u256_to_double(&work);
}

void view_each_peer(const struct view *view, bool has_addresses, view_peer_visit *visit,
                    void *context)
{
    struct now now = view_now(view);
    double own = own_work(view);
    struct network_peer_view next;
    uint32_t cursor = 0;
    struct swarm_view swarm = swarm_view(view->mining->swarm);
    while (swarm.network != nullptr && network_next_peer(swarm.network, &cursor, &next)) {
        struct view_peer peer = {
            .engine = next,
            .way = next.peer.connection.way == PEER_INBOUND ? "inbound" : "outbound",
            .role = peer_role_text(next.peer.role),
            .since = wall_seconds(now.wall) - (now.mono.ms - next.peer.since.ms) / 1000,
            .work_part = own > 0 ? u256_to_double(&next.tip.work) / own : 0,
        };
        if (has_addresses && next.peer.connection.endpoint.address.family != IP_NONE)
            swarm_endpoint_text(view->mining->swarm, &next.peer.connection.endpoint, peer.address);
        visit(context, &peer);
    }
}

void view_each_peer_ban(const struct view *view, view_ban_visit *visit, void *context)
{
    struct now now = view_now(view);
    struct ip banned;
    struct mono_time until;
    size_t cursor = 0;
    struct swarm_view swarm = swarm_view(view->mining->swarm);
    while (swarm.network != nullptr &&
           peers_next_ban(network_peers(swarm.network), &cursor, &banned, &until))
        visit(context, &banned, (struct wall_time){now.wall.ms + until.ms - now.mono.ms});
}

static void add_public_node(struct view_public_nodes *nodes, const struct public_node *node,
                            bool is_own)
{
    char endpoint[ENDPOINT_TEXT_SIZE];
    struct view_public_node *row = &nodes->items[nodes->count++];
    *row = (struct view_public_node){.is_own = is_own, .is_confirmed = node->is_confirmed};
    endpoint_to_text(&node->endpoint, endpoint);
    snprintf(row->url, sizeof(row->url), "stratum+tcp://%s", endpoint);
}

void view_public_nodes(const struct view *view, bool has_address, struct view_public_nodes *nodes)
{
    struct network_stats stats;
    struct public_node others[PEERS_PUBLIC_MAX];
    struct swarm_view swarm = read_swarm(view, &stats);
    *nodes = (struct view_public_nodes){.is_private_pool = swarm.is_private};
    if (swarm.network == nullptr)
        return;
    const struct peers *peers = network_peers(swarm.network);
    const struct public_node own = {
        peers_may_dial(peers, &stats.own_ipv4) ? stats.own_ipv4 : stats.own_ipv6, true};
    if (has_address && view->config->stratum_public && peers_may_dial(peers, &own.endpoint))
        add_public_node(nodes, &own, true);
    size_t count = peers_list_public(peers, view_now(view), others);
    for (size_t i = 0; i < count; i++)
        add_public_node(nodes, &others[i], false);
}

static void add_address(const struct view *view, const struct swarm_view *swarm,
                        struct view_discovery *discovery)
{
    discovery->identity = swarm->identity;
    if (swarm->listen_port != 0) {
        struct endpoint own = swarm_own_endpoint(view->mining->swarm);
        write_endpoint(&own, discovery->endpoint);
        swarm_seed_text(view->mining->swarm, discovery->seed);
    }
    write_endpoint(&discovery->stats.own_ipv4, discovery->ipv4);
    write_endpoint(&discovery->stats.own_ipv6, discovery->ipv6);
    swarm_router_text(view->mining->swarm, discovery->mapping);
}

struct view_discovery view_discovery(const struct view *view, bool has_address)
{
    struct view_discovery discovery = {.seeds = view->config->seed.count,
                                       .is_entry_point = view->config->peer_entry};
    struct swarm_view swarm = read_swarm(view, &discovery.stats);
    discovery.has_identity = swarm.identity != nullptr && !hash_is_zero(&swarm.identity->id.hash);
    discovery.has_begun = swarm.network != nullptr;
    discovery.datagrams = swarm.datagrams;
    discovery.router_state = swarm_router_code(swarm_router_state(view->mining->swarm));
    if (swarm.listen_port != 0 && swarm_listens_outside(view->mining->swarm) &&
        !discovery.stats.is_on_internet)
        discovery.advice = swarm_port_advice(view->mining->swarm);
    discovery.is_private = swarm.is_private;
    discovery.is_first_node = swarm.is_first_node;
    discovery.has_rendezvous = swarm.has_rendezvous;
    discovery.is_behind_proxy = view_proxy(view).is_set;
    discovery.listen_port = swarm.listen_port;
    if (has_address)
        add_address(view, &swarm, &discovery);
    if (discovery.has_begun)
        network_rendezvous(swarm.network, &discovery.rendezvous);
    else if (swarm.has_rendezvous)
        discovery.rendezvous.state = RENDEZVOUS_LOOKING;
    discovery.rendezvous_state = swarm_rendezvous_text(discovery.rendezvous.state);
    return discovery;
}
