// The share-chain under bad conditions: partitions, and any order of arrival.
#include <stdlib.h>
#include "tests/sim/chain_compare.h"
#include "tests/sim/miner.h"

#define PARTITION_MS 120000
#define CONVERGE_MS  120000

static const struct unit ms = {"ms", 0};
static const struct unit each = {"", 0};
static const struct unit percent = {"%", 2};

// Two chains of equal work remain until the next link, which is made at once here.
static void end_tie(struct full_net *net)
{
    struct link_view first = sharechain_tip(net->nodes[0]->chain);
    struct link_view other = sharechain_tip(net->nodes[2]->chain);
    if (u256_compare(&first.work, &other.work) == 0)
        miner_find(net->nodes[0], MAKER_LINK);
}

void scenario_partition(const struct scenario_run *run)
{
    struct report *report = run->report;
    struct full_net *net = full_net_new(run, nullptr);
    full_net_fill(net, run->nodes);
    miners_warm_up(net);
    sim_run_ms(net->swarm.sim, 300000);
    size_t first = net->made_count;
    for (size_t i = 0; i < net->count; i++)
        net->nodes[i]->swarm_node->host->partition = i % 5 < 2;
    sim_run_ms(net->swarm.sim, PARTITION_MS);
    size_t last = net->made_count;
    size_t third = net->count / 3;
    size_t split = net->count - chain_count_agreeing(net, net->nodes[2]);
    for (size_t i = 0; i < net->count; i++)
        net->nodes[i]->swarm_node->host->partition = 0;
    end_tie(net);
    double healed_ms = chain_converge_ms(net, net->nodes[0], net->count, CONVERGE_MS);
    sim_run_ms(net->swarm.sim, 600000);
    double settled_ms = chain_converge_ms(net, net->nodes[0], net->count, CONVERGE_MS);
    miners_spread(net, 0);
    sim_run_ms(net->swarm.sim, 2000); // wait for the last share to arrive
    net->made_count = last;
    report_at_least(report, "nodes with another tip at the end of the partition", (double)split,
                    each, (double)third);
    report_value(report, "shares made in it, both sides", (double)(last - first), each);
    report_at_most(report, "one tip again after the partition healed", healed_ms, ms, 30000);
    report_at_most(report, "one tip ten minutes later", settled_ms, ms, 5000);
    report_at_least(report, "work of the larger side that is credited",
                    chain_credited(net, first, 0), percent, 99);
    report_at_least(report, "work of the smaller side that is credited",
                    chain_credited(net, first, 1), percent, 99);
    report_at_least(report, "nodes with the same credits and windows",
                    (double)chain_count_states(net, net->nodes[0]), each, (double)net->count);
    full_net_free(net, run);
}

// All objects made in a simulation, as bytes.
struct delivery {
    struct buffer share;
    struct buffer body; // empty: none
};

static struct delivery *collect(const struct full_net *net)
{
    struct delivery *deliveries = calloc(net->made_count, sizeof *deliveries);
    if (deliveries == nullptr)
        abort();
    for (size_t i = 0; i < net->made_count; i++) {
        deliveries[i].share = buffer_init(CHAIN_SHARE_MAX);
        deliveries[i].body = buffer_init(CHAIN_BODY_MAX);
        if (sharechain_share_bytes(net->nodes[0]->chain, &net->made[i].id, &deliveries[i].share) ==
                FOUND_LATER ||
            sharechain_body_bytes(net->nodes[0]->chain, &net->made[i].id, &deliveries[i].body) ==
                FOUND_LATER)
            abort();
    }
    return deliveries;
}

static void deliver(struct full_node *node, const struct delivery *delivery, uint32_t source)
{
    struct share_arrival arrival = {.source = source,
                                    .bytes = delivery->share.data,
                                    .size = delivery->share.size,
                                    .body =
                                        delivery->body.size == 0 ? nullptr : delivery->body.data,
                                    .body_size = delivery->body.size,
                                    .is_sync = true};
    if (delivery->share.size > 0)
        node->table.add_share(node->table.context, &arrival, sim_now(node->swarm_node->host));
}

enum order { ORDER_FORWARD, ORDER_BACKWARD, ORDER_SHUFFLED };

static void shuffle(size_t *places, size_t count, struct random *random)
{
    for (size_t i = count; i > 1; i--) {
        size_t other = (size_t)random_below(random, i);
        size_t swapped = places[i - 1];
        places[i - 1] = places[other];
        places[other] = swapped;
    }
}

// Headers arrive with the shares: all of them first, last, or in between.
static struct full_node *feed(struct full_net *net, const struct delivery *deliveries,
                              enum order order)
{
    const struct host_options options = {};
    struct full_node *node = full_net_add(net, &options);
    size_t headers_count = net->coin.count;
    size_t count = net->made_count + headers_count;
    size_t *places = calloc(count, sizeof *places);
    if (places == nullptr)
        abort();
    node->headers_count = headers_count; // its daemon gets headers late, too
    full_node_open(node);
    for (size_t i = 0; i < count; i++)
        places[i] = order == ORDER_BACKWARD ? count - 1 - i : i;
    if (order == ORDER_SHUFFLED)
        shuffle(places, count, &net->swarm.sim->random);
    for (size_t i = 0; i < count; i++) {
        if (places[i] < headers_count)
            sharechain_add_header(node->chain, net->coin.headers[places[i]]);
        else
            deliver(node, &deliveries[places[i] - headers_count], 1 + (uint32_t)(i % 8));
    }
    free(places);
    return node;
}

void scenario_orders(const struct scenario_run *run)
{
    struct report *report = run->report;
    struct full_net *net = full_net_new(run, nullptr);
    full_net_fill(net, run->nodes);
    miners_warm_up(net);
    sim_run_ms(net->swarm.sim, 3600000);
    miners_spread(net, 0);
    sim_run_ms(net->swarm.sim, 30000);
    struct delivery *deliveries = collect(net);
    static const enum order orders[] = {ORDER_FORWARD,  ORDER_BACKWARD, ORDER_SHUFFLED,
                                        ORDER_SHUFFLED, ORDER_SHUFFLED, ORDER_SHUFFLED};
    struct hash256 state = chain_state(net->nodes[0]->chain);
    size_t same = 0;
    for (size_t i = 0; i < sizeof orders / sizeof orders[0]; i++) {
        struct full_node *node = feed(net, deliveries, orders[i]);
        struct hash256 other = chain_state(node->chain);
        same += hash_equal(&state, &other);
    }
    struct link_view tip = sharechain_tip(net->nodes[0]->chain);
    report_value(report, "links of the best chain", tip.height, each);
    report_value(report, "shares in all", (double)net->made_count, each);
    report_at_least(report, "orders of arrival (of 6) that end in the same state", (double)same,
                    each, 6);
    for (size_t i = 0; i < net->made_count; i++) {
        buffer_clear(&deliveries[i].share);
        buffer_clear(&deliveries[i].body);
    }
    free(deliveries);
    full_net_free(net, run);
}
