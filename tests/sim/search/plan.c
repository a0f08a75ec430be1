// Each statement draws at most once: C leaves the order within an expression to the compiler.
#include "tests/sim/search/plan.h"

#include <assert.h>
#include <math.h>
#include <string.h>
#include "dht/gossip/peer_message.h"
#include "tests/sim/random.h"
#include "tests/sim/search/alter.h"

#define PLAN_STREAM   0 // the simulation and its hosts have the following ones
#define HABITS_STREAM UINT64_MAX
#define CONNECTED_S   (PLAN_END_S - 3600)
#define LAST_JOIN_S   (PLAN_END_S - 1200)
#define STREAM_S      2700
#define LATEST_S      2400 // four half-lives: a later link makes the next target no easier
#define TYPE(name)    (1u << (PEER_##name - PEER_HELLO))
#define ANSWERS       (TYPE(LINKS) | TYPE(HEADERS) | TYPE(BODIES) | TYPE(SHARES) | TYPE(LOOSE))
#define PUSHES        (TYPE(SHARE) | TYPE(LINK))
#define COUNT(list)   (sizeof(list) / sizeof((list)[0]))

struct draw {
    struct plan *plan;
    struct random random;
    size_t members_count;
    size_t faulty_count; // they follow the members
    double full_rate;    // shares a second that fill every body
};

static bool chance(struct draw *draw, unsigned percent)
{
    return random_chance(&draw->random, 10 * percent);
}

static int64_t between(struct draw *draw, int64_t least, int64_t most)
{
    return least + (int64_t)random_below(&draw->random, (uint64_t)(most - least + 1));
}

// Each order of magnitude is as likely as the next.
static double spread(struct draw *draw, double least, double most)
{
    return least * pow(most / least, random_unit(&draw->random));
}

// An index, as likely as its weight.
static unsigned weighted(struct draw *draw, const unsigned *weights, size_t count)
{
    int64_t sum = 0;
    for (size_t i = 0; i < count; i++)
        sum += weights[i];
    unsigned index = 0;
    for (int64_t left = between(draw, 0, sum - 1); left >= weights[index]; index++)
        left -= weights[index];
    return index;
}

struct pool_row {
    const char *name;
    double coin_hashrate;
    uint32_t window_blocks;
    uint32_t body_grains_max;
};

// A seed draws one of the first two, so that a further row changes no plan.
static const struct pool_row pools[] = {
    {"bitcoin", 1e21, 1008, 64}, {"litecoin", 2.5e15, 1152, 128}, {PLAN_CASH_POOL, 3e18, 1008, 64}};

static const struct pool_row *find_pool(const char *name)
{
    for (size_t i = 0; i < COUNT(pools); i++) {
        if (strcmp(pools[i].name, name) == 0)
            return &pools[i];
    }
    return nullptr;
}

bool plan_has_pool(const char *name)
{
    return find_pool(name) != nullptr;
}

const char *plan_fast_name(enum plan_fast fast)
{
    static const char *const names[] = {
        [FAST_NEVER] = "never", [FAST_DURING] = "during", [FAST_BEFORE] = "before"};
    return names[fast];
}

enum plan_fast plan_fast_by_name(const char *name)
{
    enum plan_fast fast = FAST_BEFORE;
    while (fast != FAST_NEVER && strcmp(plan_fast_name(fast), name) != 0)
        fast--;
    return fast;
}

static void draw_pool(struct draw *draw, const char *name)
{
    static const unsigned ages[] = {15, 45, 40}; // young, hours, old
    struct plan *plan = draw->plan;
    const struct pool_row *drawn = &pools[chance(draw, 50) ? 0 : 1];
    const struct pool_row *pool = name != nullptr ? find_pool(name) : drawn;
    uint32_t window_blocks = pool->window_blocks;
    unsigned age = weighted(draw, ages, COUNT(ages));
    plan->pool = pool->name;
    plan->coin_hashrate = pool->coin_hashrate;
    draw->full_rate = pool->body_grains_max / 30.0;
    if (age == 0)
        plan->scale = spread(draw, 0.5, 30);
    else
        plan->scale = chance(draw, 80) ? spread(draw, 2e3, 1e5) : spread(draw, 1, 2e3);
    if (age > 0)
        plan->busy_s = between(draw, 9000, 14400);
    if (age == 2)
        plan->quiet_levels = 2 * window_blocks + (uint32_t)between(draw, 30, 300);
    plan->is_pruned = age == 2 && chance(draw, 85);
    if (age == 2 && chance(draw, 40))
        plan->sleeper_levels = (uint32_t)between(draw, 1, 2 * (int64_t)window_blocks);
    plan->faulty_part = chance(draw, 60) ? 0.25 : spread(draw, 0.03, 0.25);
    plan->faulty_mining = (double)between(draw, 0, 8) / 10;
}

static void add_nodes(struct draw *draw, enum plan_role role, size_t count)
{
    struct plan *plan = draw->plan;
    for (size_t i = 0; i < count; i++) {
        assert(plan->nodes_count < PLAN_NODES_MAX);
        struct plan_node *node = &plan->nodes[plan->nodes_count++];
        node->role = role;
        node->clock_error_ms = between(draw, -2000, 2000);
        if (role == ROLE_FAULTY || role == ROLE_CONTROL)
            continue;
        node->part = role == ROLE_MEMBER ? spread(draw, 1, 6) : spread(draw, 0.3, 2);
        node->habit = plan->nodes_count > 3 && chance(draw, 25) ? HABIT_SILENT : HABIT_OPEN;
    }
}

static void draw_nodes(struct draw *draw)
{
    struct plan *plan = draw->plan;
    draw->members_count = (size_t)between(draw, 4, 6);
    draw->faulty_count = (size_t)between(draw, 1, 3);
    // Addresses are cheap, so most peers of a node may be faulty.
    if (chance(draw, 12)) {
        draw->members_count = 4;
        draw->faulty_count = 6;
    }
    add_nodes(draw, ROLE_MEMBER, draw->members_count);
    add_nodes(draw, ROLE_FAULTY, draw->faulty_count);
    add_nodes(draw, ROLE_NEWCOMER, (size_t)between(draw, 1, 2));
    add_nodes(draw, ROLE_SLEEPER, plan->sleeper_levels > 0);
    add_nodes(draw, ROLE_CONTROL, 1);
    // The last member is the small miner.
    struct plan_node *small = &plan->nodes[draw->members_count - 1];
    double small_part = spread(draw, 0.01, 0.04);
    double sum = -small->part;
    for (size_t i = 0; i < plan->nodes_count; i++)
        sum += plan->nodes[i].part;
    for (size_t i = 0; i < plan->nodes_count; i++)
        plan->nodes[i].part *= (1 - small_part) / sum;
    small->part = small_part;
}

// An event that lasts up to `most_s`, and is over at `over_s`.
static struct plan_event *add_event(struct draw *draw, enum plan_event_kind kind, int64_t most_s,
                                    int64_t over_s)
{
    assert(draw->plan->events_count < PLAN_EVENTS_MAX);
    struct plan_event *event = &draw->plan->events[draw->plan->events_count++];
    int64_t length_s = most_s == 0 ? 0 : (int64_t)spread(draw, (double)most_s / 50, (double)most_s);
    event->kind = kind;
    event->start_s = between(draw, PLAN_CALM_S, over_s - length_s);
    event->end_s = event->start_s + length_s;
    event->node = (size_t)between(draw, 1, (int64_t)draw->members_count - 1);
    return event;
}

static void draw_partition(struct draw *draw)
{
    struct plan_event *event = add_event(draw, PLAN_PARTITION, 3600, CONNECTED_S);
    event->side = (uint32_t)between(draw, 0, (1 << draw->plan->nodes_count) - 1) & ~1u;
    event->side |= 1u << event->node;
}

static void draw_events(struct draw *draw)
{
    const struct plan *plan = draw->plan;
    for (size_t i = 0; i < plan->nodes_count; i++) {
        if (plan->nodes[i].role == ROLE_NEWCOMER || plan->nodes[i].role == ROLE_SLEEPER)
            add_event(draw, PLAN_JOIN, 0, LAST_JOIN_S)->node = i;
    }
    for (int64_t left = between(draw, 0, 2); left > 0; left--)
        add_event(draw, PLAN_RESTART, 3000, LAST_JOIN_S);
    for (int64_t left = between(draw, 0, 6); left > 0; left--)
        add_event(draw, PLAN_RACE, 0, LAST_JOIN_S);
    for (unsigned i = 0; i < 2; i++) {
        if (chance(draw, 30))
            draw_partition(draw);
    }
    if (chance(draw, 25))
        add_event(draw, PLAN_NODE_PAUSE, 2400, CONNECTED_S);
    if (chance(draw, 15))
        add_event(draw, PLAN_POOL_PAUSE, 4200, CONNECTED_S);
    for (unsigned i = 0; i < 2; i++) {
        double level = spread(draw, 0.1, 10);
        if (chance(draw, 20))
            add_event(draw, PLAN_JUMP, 0, CONNECTED_S)->level = level;
    }
}

static uint32_t draw_types(struct draw *draw)
{
    static const uint32_t groups[] = {PLAN_ALL_TYPES, ANSWERS,     PUSHES,     TYPE(SHARES),
                                      TYPE(BODIES),   TYPE(LINKS), TYPE(LINK), TYPE(HELLO)};
    if (chance(draw, 20))
        return (uint32_t)between(draw, 1, PLAN_ALL_TYPES);
    return groups[between(draw, 0, COUNT(groups) - 1)];
}

static void draw_alteration(struct draw *draw, struct plan_fault *fault)
{
    static const unsigned targets[] = {[ALTER_SHARE] = 8,   [ALTER_CONTENT] = 4,
                                       [ALTER_ELEMENT] = 3, [ALTER_LIST] = 3,
                                       [ALTER_TYPE] = 1,    [ALTER_ENCODING] = 1};
    struct alter_plan *alter = &fault->alter;
    alter->target = weighted(draw, targets, COUNT(targets));
    alter->is_of_all = chance(draw, 50);
    alter->field = PLAN_ANY;
    fault->count = chance(draw, 40) ? 1 : (unsigned)spread(draw, 2, 300);
    if (alter->target != ALTER_SHARE)
        return;
    fault->types = chance(draw, 70) ? TYPE(SHARES) : TYPE(SHARES) | PUSHES;
    // References to other objects decide what a node requests next, so they are drawn more often.
    if (chance(draw, 40))
        alter->field = (int)between(draw, 0, ALTER_REFERENCES - 1);
    else if (chance(draw, 70))
        alter->field = (int)between(draw, ALTER_REFERENCES, ALTER_FIELDS - 1);
}

// A burst, a flood, or a stream above the rate at which links can credit.
static void draw_pace(struct draw *draw, struct plan_fault *fault)
{
    static const unsigned paces[] = {4, 2, 3, 3};
    unsigned peers = (unsigned)__builtin_popcount(fault->peers);
    switch (weighted(draw, paces, COUNT(paces))) {
    case 0:
        fault->rate = spread(draw, PLAN_BURST_RATE, 2000);
        fault->count = (peers < 3 ? peers : 3) * (unsigned)between(draw, 1100, 1900);
        return;
    case 1:
        fault->rate = spread(draw, 20, 190);
        fault->count = (unsigned)spread(draw, 4000, 24000);
        return;
    case 2:
        fault->rate = spread(draw, 0.2, 50);
        fault->count = (unsigned)spread(draw, 200, 1500);
        return;
    default:
        fault->rate = draw->full_rate * spread(draw, 1.3, 2) / peers;
        fault->count = (unsigned)(fault->rate * peers * STREAM_S);
        // Displaced grains are credited late if the stream ends before the run does.
        if (chance(draw, 90))
            fault->start_s = PLAN_END_S - STREAM_S;
    }
}

// Whether the savings last for a stream of shares. Each 20 links of depth halve the cost.
static bool is_affordable(const struct draw *draw, const struct plan_fault *fault)
{
    const struct plan *plan = draw->plan;
    const struct branch_plan *branch = &fault->branch;
    double cheapness =
        fmin(plan->scale, exp2(fmin(branch->depth / 20.0, 4.0 * branch->late_links)));
    double grains_per_link = 30 * draw->full_rate / 8;
    double links = 30 * fault->rate * __builtin_popcount(fault->peers) * (1 << branch->id_bits) /
                   cheapness / (branch->yield == YIELD_GRAINS ? grains_per_link : 1);
    return links < plan->faulty_part * (1 - plan->faulty_mining);
}

static void draw_branch(struct draw *draw, struct plan_fault *fault)
{
    static const unsigned late_links[] = {1, 1, 2, 8};
    static const unsigned yields[] = {[YIELD_GRAINS] = 5, [YIELD_LINKS] = 1, [YIELD_BODILESS] = 3};
    static const unsigned routes[] = {
        [ROUTE_PUSH] = 5, [ROUTE_SERVE] = 3, [ROUTE_GOSSIP] = 1, [ROUTE_SECRET] = 1};
    struct branch_plan *branch = &fault->branch;
    branch->depth = (uint32_t)(chance(draw, 80) ? between(draw, 195, 232) : between(draw, 20, 300));
    branch->late_links = weighted(draw, late_links, COUNT(late_links));
    branch->late_s = LATEST_S;
    branch->yield = weighted(draw, yields, COUNT(yields));
    branch->route = weighted(draw, routes, COUNT(routes));
    branch->is_credited = chance(draw, 50) || branch->route == ROUTE_SECRET;
    draw_pace(draw, fault);
    if (chance(draw, fault->rate < 10 ? 70 : 15))
        branch->id_bits = (unsigned)between(draw, 1, 4);
    while (branch->id_bits > 0 && !is_affordable(draw, fault))
        branch->id_bits--;
    fault->end_s = PLAN_END_S;
}

static void draw_details(struct draw *draw, struct plan_fault *fault)
{
    switch (fault->kind) {
    case FAULT_ALTER:
        draw_alteration(draw, fault);
        return;
    case FAULT_WITHHOLD:
    case FAULT_STALE:
        return;
    case FAULT_DELAY:
        fault->shift_ms = (int64_t)spread(draw, 200, 120000);
        return;
    case FAULT_REPLAY:
        fault->rate = spread(draw, 0.1, 400);
        fault->count = (unsigned)spread(draw, 10, 20000);
        return;
    case FAULT_CLAIM:
        fault->types = TYPE(HELLO);
        fault->claims = (unsigned)between(draw, 1, CLAIMS_END - 1);
        fault->shift_ms = (int64_t)spread(draw, 2e4, 3e9);
        fault->shift_ms *= chance(draw, 50) ? 1 : -1;
        return;
    case FAULT_BRANCH:
        draw_branch(draw, fault);
        return;
    case FAULT_INVENT:
        fault->rate = spread(draw, 0.5, 300);
        fault->count = (unsigned)spread(draw, 200, 8000);
        return;
    case FAULT_MISDATE:
        fault->shift_ms = chance(draw, 70) ? (int64_t)spread(draw, 3e4, 9e5) : -3600000;
        return;
    case FAULT_RECONNECT:
        fault->rate = 1 / spread(draw, 5, 300);
        fault->count = (unsigned)between(draw, 3, 24);
        fault->has_new_address = chance(draw, 50);
        return;
    }
}

static uint32_t all_faulty(const struct draw *draw)
{
    return ((1u << draw->faulty_count) - 1) << draw->members_count;
}

static struct plan_fault *new_fault(struct plan *plan, enum fault_kind kind)
{
    assert(plan->faults_count < PLAN_FAULTS_MAX);
    struct plan_fault *fault = &plan->faults[plan->faults_count++];
    *fault = (struct plan_fault){.kind = kind, .victim = PLAN_ANY, .count = UINT32_MAX};
    return fault;
}

// `join` is an event for which the fault waits, or nullptr.
static struct plan_fault *add_fault(struct draw *draw, enum fault_kind kind,
                                    const struct plan_event *join)
{
    struct plan_fault *fault = new_fault(draw->plan, kind);
    int64_t all = (1 << draw->faulty_count) - 1;
    fault->peers = (uint32_t)(chance(draw, 65) ? all : between(draw, 1, all));
    fault->peers <<= draw->members_count;
    if (chance(draw, join != nullptr ? 60 : 20))
        fault->victim =
            (int)(join != nullptr ? join->node : random_below(&draw->random, draw->members_count));
    fault->start_s = join != nullptr ? join->end_s - between(draw, 0, 30)
                                     : between(draw, PLAN_CALM_S, CONNECTED_S);
    fault->start_s = fault->start_s < PLAN_CALM_S ? PLAN_CALM_S : fault->start_s;
    fault->end_s = fault->start_s + (int64_t)spread(draw, 300, PLAN_END_S);
    fault->end_s = fault->end_s > PLAN_END_S ? PLAN_END_S : fault->end_s;
    fault->types = draw_types(draw);
    fault->permille = chance(draw, 65) ? 1000 : (unsigned)spread(draw, 10, 1000);
    draw_details(draw, fault);
    return fault;
}

// Faulty peers save all their work, and spend it at once on a branch that is only a little cheaper,
// so that honest nodes keep and relay all of it.
static void add_hoard(struct draw *draw)
{
    struct plan *plan = draw->plan;
    struct plan_fault *fault = add_fault(draw, FAULT_WITHHOLD, nullptr); // a kind without details
    plan->faulty_part = 0.25;
    plan->faulty_mining = 0;
    fault->kind = FAULT_BRANCH;
    fault->victim = PLAN_ANY;
    fault->peers = all_faulty(draw);
    fault->start_s = between(draw, CONNECTED_S, CONNECTED_S + 1200);
    fault->end_s = PLAN_END_S;
    fault->rate = spread(draw, PLAN_BURST_RATE, 1000);
    fault->count = (unsigned)between(draw, 2500, 5000);
    fault->branch = (struct branch_plan){.late_links = 1, .route = ROUTE_PUSH};
    fault->branch.depth = (uint32_t)between(draw, 50, 150);
    fault->branch.late_s = (uint32_t)between(draw, 900, 1400);
}

// A fault of all faulty peers against one node, from the moment that it joins.
static struct plan_fault *add_ambush(struct draw *draw, enum fault_kind kind,
                                     const struct plan_event *join, uint32_t types)
{
    struct plan_fault *fault = new_fault(draw->plan, kind);
    fault->peers = all_faulty(draw);
    fault->victim = (int)join->node;
    fault->start_s = join->start_s;
    fault->end_s = PLAN_END_S;
    fault->types = types;
    fault->permille = 1000;
    fault->keeps_address = true;
    return fault;
}

// Faulty peers alter only the shares that a joining node takes on trust, and mostly the fields that
// only a coinbase proves. Other alterations are detected at once, and the peer is not asked again.
static void add_forgery(struct draw *draw, const struct plan_event *join)
{
    static const unsigned weights[] = {2, 2, 1};
    static const struct {
        int first, last;
    } fields[] = {{ALTER_BODY_ROOT, ALTER_BODY_ROOT},
                  {ALTER_COINBASE_FIRST, ALTER_COINBASE_LAST},
                  {ALTER_COINBASE_LAST + 1, ALTER_FIELDS - 1}};
    struct plan_fault *fault = add_ambush(draw, FAULT_ALTER, join, TYPE(SHARES));
    unsigned group = weighted(draw, weights, COUNT(weights));
    fault->alter = (struct alter_plan){.target = ALTER_SHARE, .is_of_trusted = true};
    fault->alter.field = (int)between(draw, fields[group].first, fields[group].last);
    fault->alter.is_of_all = chance(draw, 60);
    // The bodies then come from honest peers, so a mismatch does not show which sender is faulty.
    if (chance(draw, 60))
        add_ambush(draw, FAULT_WITHHOLD, join, TYPE(BODIES));
}

static void draw_faults(struct draw *draw)
{
    static const unsigned usual[] = {
        [FAULT_ALTER] = 4,   [FAULT_WITHHOLD] = 3, [FAULT_DELAY] = 2,  [FAULT_REPLAY] = 2,
        [FAULT_STALE] = 1,   [FAULT_CLAIM] = 3,    [FAULT_BRANCH] = 2, [FAULT_INVENT] = 2,
        [FAULT_MISDATE] = 1, [FAULT_RECONNECT] = 2};
    // A node that catches up depends on answers, and cannot check all of them.
    static const unsigned at_join[] = {
        [FAULT_ALTER] = 10, [FAULT_WITHHOLD] = 3, [FAULT_DELAY] = 2,    [FAULT_STALE] = 1,
        [FAULT_CLAIM] = 3,  [FAULT_INVENT] = 1,   [FAULT_RECONNECT] = 1};
    const struct plan *plan = draw->plan;
    if (chance(draw, 65))
        add_fault(draw, FAULT_BRANCH, nullptr);
    for (int64_t left = between(draw, 1, 4); left > 0; left--)
        add_fault(draw, weighted(draw, usual, COUNT(usual)), nullptr);
    for (size_t i = 0; i < plan->events_count; i++) {
        const struct plan_event *event = &plan->events[i];
        if (event->kind != PLAN_JOIN && event->kind != PLAN_RESTART)
            continue;
        for (int64_t left = between(draw, 0, event->kind == PLAN_JOIN ? 3 : 1); left > 0; left--)
            add_fault(draw, weighted(draw, at_join, COUNT(at_join)), event);
    }
    if (chance(draw, 12))
        add_hoard(draw);
    for (size_t i = 0; i < plan->events_count && plan->is_pruned; i++) {
        if (plan->events[i].kind == PLAN_JOIN && chance(draw, 80))
            add_forgery(draw, &plan->events[i]);
    }
}

// In an old pool, a change before the run can lie in either window above the base, or below it.
static void draw_fast_blocks(struct draw *draw)
{
    struct plan *plan = draw->plan;
    if (plan->fast == FAST_DURING)
        plan->slow_blocks = (unsigned)between(draw, 2, 6);
    if (plan->fast == FAST_BEFORE)
        plan->fast_age_s = between(draw, PLAN_DAY_S, 28 * PLAN_DAY_S);
}

void plan_draw(struct plan *plan, uint64_t seed, const char *pool, enum plan_fast fast)
{
    struct draw draw = {.plan = plan};
    *plan = (struct plan){.fast = fast};
    random_init(&draw.random, seed, PLAN_STREAM);
    draw_pool(&draw, fast == FAST_NEVER ? pool : PLAN_CASH_POOL);
    draw_nodes(&draw);
    draw_events(&draw);
    draw_faults(&draw);
    draw_fast_blocks(&draw);
}

void plan_draw_habits(struct plan *plan, uint64_t seed)
{
    struct random random;
    random_init(&random, seed, HABITS_STREAM);
    for (struct plan_node *node = plan->nodes; node < plan->nodes + plan->nodes_count; node++) {
        if (node->role != ROLE_FAULTY && node->role != ROLE_CONTROL)
            node->habit = habit_select(habit_is_reachable(node->habit), random_u64(&random));
    }
}
