#include "dht/gossip/peer_message.h"
#include "tests/sim/search/alter.h"
#include "tests/sim/search/plan.h"

static void print_nodes_of(uint32_t bits, FILE *out)
{
    for (unsigned i = 0; i < PLAN_NODES_MAX; i++) {
        if (bits >> i & 1)
            fprintf(out, " %u", i);
    }
}

static void print_event(const struct plan_event *event, FILE *out)
{
    static const char *const names[] = {
        [PLAN_JOIN] = "join of node",        [PLAN_RESTART] = "restart of node",
        [PLAN_NODE_PAUSE] = "pause of node", [PLAN_POOL_PAUSE] = "pause of all mining",
        [PLAN_PARTITION] = "partition of",   [PLAN_JUMP] = "jump of the hashrate to",
        [PLAN_RACE] = "race of node 0 and"};
    fprintf(out, "  %4lld..%4lld s  %s", (long long)event->start_s, (long long)event->end_s,
            names[event->kind]);
    if (event->kind == PLAN_PARTITION)
        print_nodes_of(event->side, out);
    else if (event->kind == PLAN_JUMP)
        fprintf(out, " %.2f times the first", event->level);
    else if (event->kind != PLAN_POOL_PAUSE)
        fprintf(out, " %zu", event->node);
    fprintf(out, "\n");
}

static void print_types(const struct plan_fault *fault, FILE *out)
{
    fprintf(out, "; %.0f %% of", fault->permille / 10.0);
    if (fault->types == PLAN_ALL_TYPES) {
        fprintf(out, " all messages");
        return;
    }
    for (unsigned type = PEER_HELLO; type <= PEER_AUX_BLOCK; type++) {
        if (fault->types >> (type - PEER_HELLO) & 1)
            fprintf(out, " %s", peer_message_label(type));
    }
}

static void print_alteration(const struct alter_plan *alter, FILE *out)
{
    static const char *const targets[] = {[ALTER_SHARE] = "a field of the share",
                                          [ALTER_CONTENT] = "a byte of the content",
                                          [ALTER_ELEMENT] = "an element",
                                          [ALTER_LIST] = "the list",
                                          [ALTER_TYPE] = "the type",
                                          [ALTER_ENCODING] = "the encoding"};
    fprintf(out, "; %s",
            alter->field == PLAN_ANY ? targets[alter->target] : alter_field_name(alter->field));
    if (alter->is_of_all && alter->target <= ALTER_CONTENT)
        fprintf(out, " in all items");
    if (alter->is_of_trusted)
        fprintf(out, ", if taken on trust");
}

static void print_claims(unsigned claims, FILE *out)
{
    static const char *const names[] = {"work",   "tip",  "height", "oldest",
                                        "blocks", "time", "switch"};
    fprintf(out, ";");
    for (unsigned i = 0; 1u << i < CLAIMS_END; i++) {
        if (claims >> i & 1)
            fprintf(out, " %s", names[i]);
    }
}

static void print_branch(const struct branch_plan *branch, FILE *out)
{
    static const char *const yields[] = {[YIELD_GRAINS] = "grains",
                                         [YIELD_LINKS] = "links",
                                         [YIELD_BODILESS] = "links without bodies"};
    static const char *const routes[] = {[ROUTE_PUSH] = "pushed",
                                         [ROUTE_SERVE] = "pushed and served",
                                         [ROUTE_GOSSIP] = "relayed",
                                         [ROUTE_SECRET] = "only served"};
    fprintf(out, "; %u deep, %u links %u s late, %s%s, %s, ids with %u zero bits%s", branch->depth,
            branch->late_links, branch->late_s, branch->late_links == 0 ? "detached " : "",
            yields[branch->yield], routes[branch->route], branch->id_bits,
            branch->is_credited ? ", credited by own links" : "");
}

static void print_fault(const struct plan_fault *fault, size_t index, FILE *out)
{
    static const char *const names[] = {[FAULT_ALTER] = "alter",
                                        [FAULT_WITHHOLD] = "withhold",
                                        [FAULT_DELAY] = "delay",
                                        [FAULT_REPLAY] = "replay",
                                        [FAULT_STALE] = "stale answers",
                                        [FAULT_CLAIM] = "false claims",
                                        [FAULT_BRANCH] = "side branch",
                                        [FAULT_INVENT] = "invent shares",
                                        [FAULT_MISDATE] = "misdate shares",
                                        [FAULT_RECONNECT] = "reconnect"};
    fprintf(out, "  %4lld..%4lld s  fault %zu, by", (long long)fault->start_s,
            (long long)fault->end_s, index);
    print_nodes_of(fault->peers, out);
    if (fault->victim != PLAN_ANY && fault->kind < FAULT_MISDATE)
        fprintf(out, " to %d", fault->victim);
    fprintf(out, ": %s%s", names[fault->kind], fault->has_new_address ? " from new addresses" : "");
    if (plan_is_of_messages(fault))
        print_types(fault, out);
    if (fault->kind == FAULT_ALTER)
        print_alteration(&fault->alter, out);
    if (fault->kind == FAULT_CLAIM)
        print_claims(fault->claims, out);
    if (fault->kind == FAULT_BRANCH)
        print_branch(&fault->branch, out);
    if (fault->shift_ms != 0)
        fprintf(out, "; %+.1f s", (double)fault->shift_ms / 1000);
    if (fault->rate > 0)
        fprintf(out, "; %.3g a second", fault->rate);
    if (fault->count != UINT32_MAX)
        fprintf(out, "; at most %u", fault->count);
    fprintf(out, "\n");
}

void plan_print(const struct plan *plan, FILE *out)
{
    static const char *const roles[] = {[ROLE_MEMBER] = "member",
                                        [ROLE_FAULTY] = "faulty",
                                        [ROLE_NEWCOMER] = "newcomer",
                                        [ROLE_SLEEPER] = "sleeper",
                                        [ROLE_CONTROL] = "control"};
    fprintf(out, "pool %s at %.1f times its easiest target, after %u quiet levels and %.1f h%s\n",
            plan->pool, plan->scale, plan->quiet_levels, (double)plan->busy_s / 3600,
            plan->is_pruned ? ", pruned" : "");
    if (plan->fast == FAST_DURING)
        fprintf(out, "  blocks become fast after %u more\n", plan->slow_blocks);
    if (plan->fast == FAST_BEFORE)
        fprintf(out, "  blocks have been fast for %.1f days\n",
                (double)plan->fast_age_s / PLAN_DAY_S);
    fprintf(out,
            "  faulty peers have %.0f %% of the hashrate, and mine normally with %.0f %% of it\n",
            100 * plan->faulty_part, 100 * plan->faulty_mining);
    for (size_t i = 0; i < plan->nodes_count; i++) {
        const struct plan_node *node = &plan->nodes[i];
        fprintf(out, "  node %zu: %s", i, roles[node->role]);
        if (node->part > 0)
            fprintf(out, ", %.1f %% of the honest hashrate", 100 * node->part);
        if (node->role == ROLE_SLEEPER)
            fprintf(out, ", missed %u quiet levels", plan->sleeper_levels);
        fprintf(out, ", %s\n", habit_traits(node->habit)->name);
    }
    for (int64_t second = 0; second <= PLAN_END_S; second++) {
        for (size_t i = 0; i < plan->events_count; i++) {
            if (plan->events[i].start_s == second)
                print_event(&plan->events[i], out);
        }
        for (size_t i = 0; i < plan->faults_count; i++) {
            if (plan->faults[i].start_s == second)
                print_fault(&plan->faults[i], i, out);
        }
    }
    fflush(out);
}
