// Two homes of a public pool meet by rendezvous, for each pair of the routers in router_habit.h.
// Unlike in the world tests, delays vary, datagrams get lost, and the mainline DHT has dead nodes.
#include "tests/sim/full_node.h"
#include "tests/sim/mainline_net.h"

#define DHT_NODES  100
#define SAMPLE_MS  10000
#define MEETING_MS (5 * MINUTE_MS)
#define CHECKED_MS (40 * MINUTE_MS) // includes the second check of an address

static const struct unit each = {"", 0};

struct pair_counts {
    unsigned late, wrong;
    size_t false_claims;
};

static void run_pair(const struct scenario_run *run, const enum router_habit habits[2],
                     struct pair_counts *counts)
{
    struct full_net *net = full_net_new(run, &(struct full_options){});
    struct sim *sim = net->swarm.sim;
    struct mainline_net dht;
    mainline_net_init(&dht, sim, DHT_NODES);
    swarm_use_rendezvous(&net->swarm, dht.bootstrap, MAINLINE_NET_BOOTSTRAP);
    for (size_t i = 0; i < 2; i++) {
        struct full_node *node = full_net_add(net, &(struct host_options){.habit = habits[i]});
        node->swarm_node->is_learning = true;
        sim_run_ms(sim, (int64_t)random_below(&sim->random, MINUTE_MS));
        full_node_start(node);
    }
    for (int64_t ms = 0; ms < CHECKED_MS; ms += SAMPLE_MS) {
        sim_run_ms(sim, SAMPLE_MS);
        counts->false_claims += swarm_count_false_claims(&net->swarm);
    }
    const struct swarm_node *second = net->nodes[1]->swarm_node;
    int64_t met_ms = second->met_us < 0 ? -1000 : (second->met_us - second->started_us) / 1000;
    counts->late += met_ms > MEETING_MS;
    counts->wrong += (second->peers > 0) != habits_can_meet(habits[0], habits[1]);
    if (run->notes != nullptr)
        fprintf(run->notes, "  %5lld s  %s; %s\n", (long long)met_ms / 1000,
                habit_traits(habits[0])->name, habit_traits(habits[1])->name);
    full_net_free(net, run);
    mainline_net_clear(&dht);
}

void scenario_routers(const struct scenario_run *run)
{
    struct pair_counts counts = {};
    struct scenario_run one = *run;
    one.seed *= HABITS_COUNT * HABITS_COUNT;
    for (enum router_habit a = 0; a < HABITS_COUNT; a++) {
        for (enum router_habit b = 0; b < HABITS_COUNT; b++, one.seed++)
            run_pair(&one, (enum router_habit[]){a, b}, &counts);
    }
    report_at_most(run->report, "pairs with an unexpected result", counts.wrong, each, 0);
    report_at_most(run->report, "pairs that need over five minutes", counts.late, each, 3);
    report_at_most(run->report, "false claims to be reachable", (double)counts.false_claims, each,
                   0);
}
