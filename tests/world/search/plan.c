// Faults hide where events meet, and even draws would seldom make them meet. So a seed uses only
// some kinds of events, aims most at one site, and begins many close to the start or end of
// another.
#include "tests/world/search/plan.h"
#include "tests/support/seeded.h"
#include "tests/world/search/events.h"
#include "tests/world/search/pruning.h"
#include "tests/world/search/rest.h"

#define EVENTS_MIN 10
#define EVENTS_MAX PLAN_SLOT_MOVE
#define STARTS_MS  (30 * MINUTE) // all events begin within this time
#define PAYOUT_MS  (15 * MINUTE) // six blocks, until a new miner is in the coinbase

#define RETARGET_BLOCKS_MAX 20 // a short story has about as many

static unsigned below(struct seeded *rng, int64_t bound)
{
    return (unsigned)seeded_below(rng, (uint64_t)bound);
}

static bool chance(struct seeded *rng, unsigned percent)
{
    return below(rng, 100) < percent;
}

#define PICK(rng, values) (values)[below(rng, sizeof(values) / sizeof((values)[0]))]

unsigned plan_coins(const struct plan *plan)
{
    return plan->coin == PLAN_LITECOIN ? 2 : 1;
}

enum router_habit plan_habit(const struct plan *plan, unsigned site)
{
    return habit_select(!plan->sites[site].is_closed, plan->sites[site].habit_number);
}

static void draw_site(struct seeded *rng, struct plan *plan, unsigned number, unsigned count)
{
    static const unsigned fall_backs[] = {0, 0, 1, 1, 2}, splits[] = {0, 0, 0, 0, 50, 90, 100};
    static const unsigned backs_s[] = {30, 60, 300};
    static const enum rig_protocol protocols[] = {RIG_V1, RIG_V1, RIG_V2_STANDARD, RIG_V2_EXTENDED};
    struct plan_site *site = &plan->sites[number];
    struct plan_settings *settings = &site->settings;
    site->is_present = true;
    site->is_closed = number == 1 && chance(rng, 40);
    settings->has_daemon[COIN_OWN] = number == 0 || chance(rng, 60);
    settings->has_daemon[COIN_AUX] =
        plan_coins(plan) == 2 && settings->has_daemon[COIN_OWN] && chance(rng, 65);
    settings->borrows = !settings->has_daemon[COIN_OWN] || chance(rng, 55);
    settings->lends = chance(rng, 85);
    settings->requires_aux = chance(rng, 80);
    settings->lenders = chance(rng, 55) ? below(rng, 1 << count) & ~(1u << number) : 0;
    settings->fall_backs = PICK(rng, fall_backs);
    settings->split_percent = settings->fall_backs > 0 ? PICK(rng, splits) : 0;
    settings->back_s = PICK(rng, backs_s);
    for (unsigned i = 0; i < PLAN_DEVICES_MAX; i++) {
        struct plan_device *device = &site->devices[i];
        device->is_present = chance(rng, 75);
        device->is_solo = chance(rng, 15);
        device->protocol = PICK(rng, protocols);
        device->keeps_extranonce = device->protocol == RIG_V1 && chance(rng, 30);
    }
}

static enum plan_event_kind draw_kind(struct seeded *rng, const unsigned *weights)
{
    unsigned sum = 0;
    for (size_t i = 0; i < PLAN_EVENT_KINDS; i++)
        sum += weights[i];
    enum plan_event_kind kind = 0;
    for (unsigned rest = below(rng, sum); rest >= weights[kind]; kind++)
        rest -= weights[kind];
    return kind;
}

static unsigned draw_part(struct seeded *rng, const struct plan *plan, enum event_part part)
{
    switch (part) {
    case PART_COIN:
        return below(rng, plan_coins(plan));
    case PART_DEVICE:
        return below(rng, PLAN_DEVICES_MAX);
    case PART_FALL_BACK:
        return chance(rng, 75) ? 0 : 1;
    case PART_NONE:
        break;
    }
    return 0;
}

static int64_t draw_start(struct seeded *rng, const struct plan *plan, size_t count)
{
    static const int64_t gaps_ms[] = {100, 2 * SECOND, 30 * SECOND, 3 * MINUTE};
    if (count == 0 || chance(rng, 50))
        return below(rng, STARTS_MS);
    const struct plan_event *other = &plan->events[below(rng, (int64_t)count)];
    int64_t at_ms = other->at_ms + (chance(rng, 30) ? other->lasts_ms : 0);
    return (at_ms + below(rng, PICK(rng, gaps_ms))) % STARTS_MS;
}

static int64_t draw_length(struct seeded *rng, int64_t most_ms)
{
    static const int64_t divisors[] = {1, 1, 1, 3, 10, 100};
    int64_t half_ms = most_ms / PICK(rng, divisors) / 2;
    return half_ms == 0 ? 0 : half_ms + below(rng, half_ms);
}

static bool can_add(const struct plan *plan, const struct plan_event *event, size_t count)
{
    for (const struct plan_event *other = plan->events; other < plan->events + count; other++) {
        if (other->is_present && event->at_ms <= other->at_ms + other->lasts_ms &&
            other->at_ms <= event->at_ms + event->lasts_ms && events_exclude(event, other))
            return false;
    }
    return event_type(event->kind)->part != PART_DEVICE ||
           plan->sites[event->site].devices[event->part].is_present;
}

static void draw_events(struct seeded *rng, struct plan *plan, unsigned sites)
{
    unsigned weights[PLAN_EVENT_KINDS], focus = below(rng, sites);
    for (enum plan_event_kind kind = 0; kind < PLAN_EVENT_KINDS; kind++) {
        weights[kind] = event_type(kind)->weight;
        if (weights[kind] > 0 && kind != DEVICE_FINDS_BLOCK && !chance(rng, 60))
            weights[kind] = 0;
    }
    size_t count = 0;
    for (size_t left = EVENTS_MIN + below(rng, EVENTS_MAX - EVENTS_MIN + 1); left > 0; left--) {
        struct plan_event event = {.is_present = true, .kind = draw_kind(rng, weights)};
        const struct event_type *type = event_type(event.kind);
        event.way = below(rng, event_ways(event.kind));
        if (!type->is_shared)
            event.site = chance(rng, 40) ? focus : below(rng, sites);
        event.part = draw_part(rng, plan, type->part);
        event.at_ms = draw_start(rng, plan, count);
        event.lasts_ms = draw_length(rng, type->lasts_max_ms);
        if (!can_add(plan, &event, count))
            continue;
        size_t at = count++;
        for (; at > 0 && plan->events[at - 1].at_ms > event.at_ms; at--)
            plan->events[at] = plan->events[at - 1];
        plan->events[at] = event;
    }
}

// A move replaces a node's store, by a restore or a change of pool. Records are at risk only if a
// block, or a full disk, comes shortly before, so these are drawn with it.
static void draw_move(struct seeded *rng, struct plan *plan, unsigned sites)
{
    struct plan_event move = {.is_present = true, .site = below(rng, sites)};
    struct plan_event disk = move, block = move;
    move.kind = chance(rng, 65) ? NODE_IS_RESTORED : NODE_CHANGES_POOL;
    move.at_ms = STARTS_MS / 2 + below(rng, STARTS_MS / 2);
    move.lasts_ms = draw_length(rng, STARTS_MS / 2);
    disk.kind = DISK_IS_FULL;
    disk.is_present = move.kind == NODE_IS_RESTORED && chance(rng, 50);
    disk.at_ms = move.at_ms - below(rng, STARTS_MS / 3);
    disk.lasts_ms = move.at_ms - disk.at_ms + below(rng, move.lasts_ms * 5 / 4);
    block.kind = DEVICE_FINDS_BLOCK;
    block.part = below(rng, PLAN_DEVICES_MAX);
    block.at_ms = move.at_ms - STARTS_MS / 2 + below(rng, STARTS_MS / 2 + move.lasts_ms);
    const struct plan_event events[PLAN_MOVE_EVENTS] = {move, disk, block};
    for (size_t i = 0; i < PLAN_MOVE_EVENTS; i++) {
        if (can_add(plan, &events[i], EVENTS_MAX))
            plan->events[EVENTS_MAX + i] = events[i];
    }
}

// The median time trails by up to a quarter of an hour, so the first fast block comes among the
// events. A daemon that disagrees takes the place of the last one before the move.
static void draw_activation(struct seeded *rng, struct plan *plan, unsigned sites)
{
    if (plan->activation == ACTIVATION_BEFORE) {
        plan->activation_ms = -DAY;
        plan->age_ms = plan->age_ms < HOUR ? plan->age_ms : HOUR;
    } else {
        int64_t earliest_ms = plan->age_ms > 0 ? plan->age_ms - 15 * MINUTE : MINUTE;
        plan->activation_ms = earliest_ms + below(rng, STARTS_MS * 2 / 3 / SECOND) * SECOND;
    }
    struct plan_event event = {.is_present = true, .kind = DAEMON_DISAGREES};
    event.site = below(rng, sites);
    event.way = plan->activation == ACTIVATION_BEFORE ? DISAGREES_LATER
                                                      : below(rng, event_ways(event.kind));
    event.at_ms = below(rng, STARTS_MS);
    event.lasts_ms = draw_length(rng, event_type(event.kind)->lasts_max_ms);
    if (chance(rng, 40) && plan->activation != ACTIVATION_DROPPED)
        plan->events[EVENTS_MAX - 1] = event;
}

static void draw_real_device(struct seeded *rng, struct plan_device *device)
{
    if (chance(rng, 35))
        device->protocol = RIG_V1;
    do
        device->kind = &device_kinds[below(rng, (int64_t)device_kinds_count)];
    while (device->protocol != RIG_V1 && !device->kind->has_v2);
    const struct device_model *model = device_model_get(device->kind->model);
    device->keeps_extranonce |= model->keeps_extranonce;
    device->has_vardiff = !device->is_solo && model->difficulty_min == 0 && chance(rng, 30);
    if (device->kind->is_closed && chance(rng, 50)) {
        device->coinbase_max = 500 + below(rng, 600);
        device->overflow = below(rng, DEVICE_OVERFLOWS);
    }
}

// Only a presumed limit makes an owner try a device.
static bool aim_at_presumed_limit(const struct plan *plan, struct plan_event *event)
{
    for (unsigned i = 0; i < PLAN_SITES_MAX * PLAN_DEVICES_MAX; i++) {
        const struct plan_device *device = &plan->sites[event->site].devices[event->part];
        if (device->is_present && device->kind->is_closed && device->kind->listed_coinbase_max > 0)
            return true;
        event->part = (event->part + 1) % PLAN_DEVICES_MAX;
        event->site = (event->site + (event->part == 0)) % PLAN_SITES_MAX;
    }
    return false;
}

// They take the places of the last events before the move.
static void draw_device_events(struct seeded *rng, struct plan *plan, unsigned sites)
{
    static const struct {
        enum plan_event_kind kind;
        unsigned percent;
    } draws[] = {{POOL_GROWS, 100},   {POOL_GROWS, 70},
                 {SPLIT_IS_SET, 50},  {FALL_BACK_CHANGES_TERMS, 40},
                 {DEVICE_PAUSES, 60}, {DEVICE_IS_TRIED, 80}};
    for (size_t i = 0; i < sizeof(draws) / sizeof(draws[0]); i++) {
        struct plan_event event = {.is_present = true, .kind = draws[i].kind};
        const struct event_type *type = event_type(event.kind);
        event.way = below(rng, event_ways(event.kind));
        event.site = type->is_shared ? 0 : below(rng, sites);
        event.part = draw_part(rng, plan, type->part);
        event.at_ms = draw_start(rng, plan, EVENTS_MIN);
        event.lasts_ms = draw_length(rng, type->lasts_max_ms);
        if (event.kind == POOL_GROWS) {
            event.at_ms = (i == 0 ? event.at_ms / 2 : event.at_ms) - PAYOUT_MS;
            event.lasts_ms = type->lasts_max_ms;
        }
        if (event.kind == DEVICE_IS_TRIED && !aim_at_presumed_limit(plan, &event))
            continue;
        if (chance(rng, draws[i].percent) && can_add(plan, &event, EVENTS_MAX))
            plan->events[EVENTS_MAX - 1 - i] = event;
    }
}

static void draw_pool_habits(struct seeded *rng, struct plan_terms *terms)
{
    static const unsigned jobs_s[] = {10, 30, 30, 55, 85};
    terms->habits.suggestion = below(rng, FOREIGN_SUGGESTIONS_COUNT);
    terms->habits.judges_by_present = chance(rng, 50);
    terms->habits.heeds_password = chance(rng, 50);
    terms->habits.bans = chance(rng, 50);
    terms->habits.job_s = PICK(rng, jobs_s);
    terms->pays_address = chance(rng, 50);
}

static void draw_real_devices(struct seeded *rng, struct plan *plan, unsigned sites)
{
    static const size_t sizes[] = {2, 3, 4, 6, 8, 8, 8};
    static const double factors[] = {0.5, 1, 16};
    plan->has_real_devices = true;
    plan->pool = plan->pool == PLAN_PUBLIC ? PLAN_CLUB : plan->pool;
    plan->age_ms = PAYOUT_MS + MINUTE;
    for (size_t i = 0; i < PLAN_FALL_BACKS; i++) {
        plan->terms[i].extranonce2_size = PICK(rng, sizes);
        plan->terms[i].difficulty_factor = PICK(rng, factors);
        plan->terms[i].padding = chance(rng, 30) ? 200 : 0; // too much for a NerdMiner only
    }
    for (unsigned i = 0; i < sites * PLAN_DEVICES_MAX; i++)
        draw_real_device(rng, &plan->sites[i / PLAN_DEVICES_MAX].devices[i % PLAN_DEVICES_MAX]);
    draw_device_events(rng, plan, sites);
}

// A device is switched off just before or after its node is killed, stopped or drained. These two
// events take the places of the last ones before the move.
static void draw_failing_device(struct seeded *rng, struct plan *plan, unsigned sites)
{
    struct plan_event outage = {.is_present = true, .site = below(rng, sites)};
    struct plan_event off = outage;
    struct plan_site *site = &plan->sites[outage.site];
    plan->age_ms = 10 * MINUTE; // for its first shares
    site->is_one_of_several = chance(rng, 50);
    site->devices[0].is_present = site->devices[0].fails = true;
    outage.kind = chance(rng, 60) ? NODE_IS_OFF : NODE_IS_DRAINED;
    outage.way = below(rng, event_ways(outage.kind));
    outage.at_ms = MINUTE + below(rng, STARTS_MS / 2);
    outage.lasts_ms = 10 * SECOND + below(rng, 3 * MINUTE);
    off.kind = DEVICE_IS_OFF;
    off.at_ms = outage.at_ms + (chance(rng, 75) ? 5 : -5) * SECOND;
    off.lasts_ms = event_type(off.kind)->lasts_max_ms - below(rng, STARTS_MS);
    if (can_add(plan, &outage, EVENTS_MAX))
        plan->events[EVENTS_MAX - 2] = outage;
    plan->events[EVENTS_MAX - 1] = off;
}

// These events take the places of the last ones before the move. The stall is long enough for its
// daemon's tip to become half an hour old. With an odd seed, it outlasts Litecoin's limit for a
// pause.
static void draw_main_rules(struct seeded *rng, struct plan *plan, unsigned sites)
{
    static const enum plan_event_kind kinds[] = {DAEMON_STALLS, DAEMON_IS_OUTDATED,
                                                 LOGIN_LACKS_DOGECOIN};
    for (size_t i = 0; i < (plan_coins(plan) == 2 ? 3 : 2); i++) {
        struct plan_event event = {.is_present = true, .kind = kinds[i], .site = below(rng, sites)};
        int64_t most_ms = event_type(event.kind)->lasts_max_ms;
        event.at_ms = draw_start(rng, plan, EVENTS_MIN);
        event.lasts_ms = event.kind == DAEMON_STALLS ? most_ms : draw_length(rng, most_ms);
        if (event.kind == DAEMON_STALLS && plan->coin == PLAN_LITECOIN && plan->seed % 2 == 1)
            event.lasts_ms += 20 * MINUTE;
        plan->sites[event.site].settings.has_daemon[COIN_OWN] |= event.kind != LOGIN_LACKS_DOGECOIN;
        for (struct plan_event *at = plan->events; at < plan->events + EVENTS_MAX; at++)
            at->is_present &= !events_exclude(at, &event);
        plan->events[EVENTS_MAX - 1 - i] = event;
    }
}

// It takes the place of the last event before the move.
static void draw_rest(struct seeded *rng, struct plan *plan, unsigned sites)
{
    struct plan_event rest = {.is_present = true, .kind = NODE_RESTS, .site = below(rng, sites)};
    plan->pool = PLAN_PUBLIC;
    plan->age_ms = 25 * MINUTE;
    rest.at_ms = -REST_DUE_MS - 5 * MINUTE;
    rest.lasts_ms = -rest.at_ms + STARTS_MS / 3 + below(rng, STARTS_MS);
    struct plan_device *small = plan->sites[rest.site].devices,
                       *large = plan->sites[rest_rival(&rest)].devices;
    small->is_present = large->is_present = true;
    small->is_solo = large->is_solo = false;
    plan->events[PLAN_SLOT_REST] = rest;
}

static void draw_block(struct seeded *rng, struct plan *plan, size_t slot, int64_t before_ms)
{
    plan->events[slot] = (struct plan_event){.is_present = true, .kind = DEVICE_FINDS_BLOCK};
    plan->events[slot].at_ms = before_ms - 1 - below(rng, STARTS_MS / 3);
    plan->sites[0].devices[0].is_present = true;
}

// Two blocks give the store payments to lose. These three events take the places of the last ones
// before the move.
static void draw_damage(struct seeded *rng, struct plan *plan, unsigned sites)
{
    struct plan_event damage = {.is_present = true, .kind = STORE_IS_DAMAGED};
    plan->age_ms = 25 * MINUTE;
    damage.site = below(rng, sites);
    damage.way = below(rng, event_ways(damage.kind));
    damage.at_ms = draw_start(rng, plan, EVENTS_MIN);
    plan->sites[damage.site].devices[0].is_present = true;
    // On a full disk, a running node could neither repair nor read the page, and would answer late.
    for (struct plan_event *at = plan->events; at < plan->events + PLAN_EVENTS_MAX; at++) {
        if (at->kind == DISK_IS_FULL && at->site == damage.site && damage.way >= DAMAGE_RUNNING &&
            at->at_ms + at->lasts_ms >= damage.at_ms)
            at->is_present = false;
    }
    plan->events[EVENTS_MAX - 1] = damage;
    draw_block(rng, plan, EVENTS_MAX - 2, damage.at_ms);
    draw_block(rng, plan, EVENTS_MAX - 3, 0);
}

// The first device of the site mines in the pool, on the work of its own daemons.
static void make_steady(struct plan *plan, unsigned number)
{
    struct plan_site *site = &plan->sites[number];
    site->settings.has_daemon[COIN_OWN] = true;
    site->settings.has_daemon[COIN_AUX] = plan_coins(plan) == 2;
    site->settings.split_percent = 0;
    site->devices[0].is_present = true;
    site->devices[0].is_solo = false;
}

// The node is off, or has a backup, from before the pruning until some time among the other events.
// These two events take the places of the last ones before the move. On a regtest, each of their
// many links would be a block.
static void draw_pruning(struct seeded *rng, struct plan *plan, unsigned sites)
{
    struct plan_event pruning = {.is_present = true, .site = 1 + below(rng, sites - 1)};
    struct plan_event absence = pruning;
    plan->pool = plan->pool == PLAN_PUBLIC ? PLAN_CLUB : plan->pool;
    plan->age_ms = 10 * MINUTE + PRUNING_DONE_MS; // the nodes meet first
    make_steady(plan, 0);
    make_steady(plan, pruning.site);
    pruning.kind = POOL_PRUNES;
    pruning.at_ms = -PRUNING_DONE_MS;
    pruning.lasts_ms = PRUNING_DONE_MS;
    absence.kind = chance(rng, 50) ? NODE_IS_OFF : NODE_IS_RESTORED;
    absence.way = below(rng, event_ways(absence.kind));
    absence.at_ms = pruning.at_ms + PRUNING_ABSENCE_MS;
    absence.lasts_ms = -absence.at_ms + 1 + draw_start(rng, plan, EVENTS_MIN);
    for (struct plan_event *at = plan->events; at < plan->events + PLAN_EVENTS_MAX; at++) {
        if (at->at_ms <= absence.at_ms + absence.lasts_ms && events_exclude(at, &absence))
            at->is_present = false;
    }
    plan->events[EVENTS_MAX - 2] = absence;
    plan->events[EVENTS_MAX - 1] = pruning;
    // The node has no share of the visitor's block, so only its daemon can supply that again.
    if (plan->seed % 2 == 0)
        plan->events[EVENTS_MAX - 3] =
            (struct plan_event){.is_present = true,
                                .kind = STORE_IS_DAMAGED,
                                .site = pruning.site,
                                .at_ms = absence.at_ms + absence.lasts_ms + 10 * MINUTE};
}

// Open firmware has the habits of its model. Only a known ASIC gets a mask or fails below
// difficulty 1.
static void draw_habits(struct seeded *rng, struct plan_device *device)
{
    static const unsigned masks[] = {32, 64, 256, 512}, silences_s[] = {0, 120, 300};
    struct device_habits *habits = &device->habits;
    if (device->kind != nullptr)
        *habits = device_model_get(device->kind->model)->habits;
    if (device->kind != nullptr && !device->kind->is_closed)
        return;
    habits->keeps_counter = chance(rng, 15);
    habits->rolled_s = chance(rng, 40) ? 40 : 0;
    if (device->kind == nullptr)
        return;
    habits->warm_up_s = PICK(rng, silences_s);
    habits->return_s = PICK(rng, silences_s);
    if (habits->ticket_mask == 0)
        return;
    habits->ticket_mask = PICK(rng, masks);
    habits->fails_below_one = chance(rng, 75);
    device->has_vardiff |= !device->is_solo && chance(rng, 50);
}

// Only these nodes change their address, because a seed has to keep its own.
static void draw_rendezvous(struct seeded *rng, struct plan *plan, unsigned sites)
{
    struct plan_event *event = &plan->events[PLAN_SLOT_ADDRESS];
    plan->has_rendezvous = true;
    event->kind = NODE_CHANGES_ADDRESS;
    event->is_present = chance(rng, 70);
    event->site = below(rng, sites);
    event->at_ms = draw_start(rng, plan, EVENTS_MIN);
}

// These conditions cost only a part of the work, so they last long enough for that to add up.
static struct plan_event draw_condition(struct seeded *rng, const struct plan *plan,
                                        enum plan_event_kind kind, unsigned sites)
{
    struct plan_event event = {.is_present = chance(rng, 25), .kind = kind};
    int64_t half_ms = event_type(kind)->lasts_max_ms / 2;
    event.way = below(rng, event_ways(kind));
    event.site = below(rng, sites);
    event.part = chance(rng, 50) ? draw_part(rng, plan, event_type(kind)->part) : 0;
    event.at_ms = draw_start(rng, plan, EVENTS_MIN);
    event.lasts_ms = half_ms + below(rng, half_ms);
    return event;
}

// The bits of a regtest are part of its pool's rules.
static void draw_retarget(struct seeded *rng, struct plan *plan)
{
    if (plan->pool == PLAN_PUBLIC || plan->coin == PLAN_CASH || !chance(rng, 50))
        return;
    plan->retarget_block = 2 + below(rng, RETARGET_BLOCKS_MAX - 1);
    plan->is_retarget_easier = chance(rng, 50);
}

// A fault costs the others most if it is the majority's, so a node with a stalled daemon is
// preferred. It has its hashrate from the start.
static void draw_majority(struct seeded *rng, struct plan *plan, unsigned sites)
{
    struct plan_event event = {.kind = NODE_HAS_MAJORITY,
                               .site = below(rng, sites),
                               .at_ms = -plan->age_ms,
                               .lasts_ms = plan->age_ms + plan_end_ms(plan)};
    for (const struct plan_event *at = plan->events; at < plan->events + EVENTS_MAX; at++) {
        if (at->kind == DAEMON_STALLS && at->part == COIN_OWN && chance(rng, 50))
            event.site = at->site;
    }
    for (unsigned i = 0; i < PLAN_DEVICES_MAX; i++) {
        const struct plan_device *device = &plan->sites[event.site].devices[i];
        event.is_present |= device->is_present && !device->is_solo;
    }
    if (event.is_present && chance(rng, 50))
        plan->events[PLAN_SLOT_MAJORITY] = event;
}

// An outage costs the others most if it is the majority's. The nodes have met well before it.
static void draw_outage(struct seeded *rng, struct plan *plan, unsigned sites)
{
    const struct plan_event *majority = &plan->events[PLAN_SLOT_MAJORITY];
    struct plan_event *event = &plan->events[PLAN_SLOT_LINE];
    event->kind = LINE_IS_DOWN;
    event->is_present = chance(rng, majority->is_present ? 50 : 25);
    event->site = majority->is_present ? majority->site : below(rng, sites);
    event->at_ms = draw_start(rng, plan, EVENTS_MIN) + (plan->age_ms == 0 ? STARTS_MS / 2 : 0);
    event->lasts_ms = draw_length(rng, event_type(event->kind)->lasts_max_ms);
}

// The sync owns its daemon, so no other event may act on that. Site 0 founds the pool, and needs a
// synced daemon at first.
static void draw_sync(struct seeded *rng, struct plan *plan, unsigned sites)
{
    struct plan_event sync = draw_condition(rng, plan, DAEMON_SYNCS, sites);
    if (sync.site > 0 && chance(rng, 70)) {
        sync.lasts_ms += plan->age_ms;
        sync.at_ms = -plan->age_ms;
    }
    sync.is_present = chance(rng, 60) && plan->sites[sync.site].settings.has_daemon[sync.part];
    for (const struct plan_event *at = plan->events; at < plan->events + PLAN_EVENTS_MAX; at++) {
        bool is_of_daemon = at->kind == DAEMON_FAILS || at->kind == DAEMON_DISAGREES;
        bool needs_work = at->kind == NODE_RESTS || at->kind == POOL_PRUNES;
        if (at->is_present &&
            (needs_work || (is_of_daemon && at->site == sync.site && at->part == sync.part)))
            sync.is_present = false;
    }
    plan->events[PLAN_SLOT_SYNC] = sync;
}

// The judge knows what a process loses at its end only for a disk that keeps up.
static void draw_slow_disk(struct seeded *rng, struct plan *plan, unsigned sites)
{
    struct plan_event slow = draw_condition(rng, plan, DISK_IS_SLOW, sites);
    slow.is_present = chance(rng, 50);
    for (const struct plan_event *at = plan->events; at < plan->events + PLAN_EVENTS_MAX; at++) {
        bool ends_process = at->kind == NODE_IS_OFF || at->kind == NODE_IS_RESTORED ||
                            at->kind == NODE_CHANGES_POOL || at->kind == STORE_IS_DAMAGED;
        if (at->is_present && ends_process && at->site == slow.site &&
            at->at_ms < slow.at_ms + slow.lasts_ms + 2 * MINUTE &&
            slow.at_ms < at->at_ms + at->lasts_ms)
            slow.is_present = false;
    }
    plan->events[PLAN_SLOT_SLOW_DISK] = slow;
}

// Only the first version of a kind has Stratum V2.
static void draw_firmware(struct seeded *rng, struct plan_device *device)
{
    const char *const *names = device->kind->firmware;
    unsigned count = 0;
    while (count < sizeof(device->kind->firmware) / sizeof(*names) && names[count] != nullptr)
        count++;
    if (count > 0 && chance(rng, 80))
        device->firmware = names[device->protocol == RIG_V1 ? below(rng, count) : 0];
}

// Only real devices send shares steadily. The pool has no other fault meanwhile.
static void draw_lost_shares(struct seeded *rng, struct plan *plan, unsigned sites)
{
    struct plan_event event = draw_condition(rng, plan, FALL_BACK_TAKES_NO_SHARES, sites);
    event.site = 0;
    event.is_present = chance(rng, 50);
    for (const struct plan_event *at = plan->events; at < plan->events + PLAN_EVENTS_MAX; at++) {
        if (at->is_present && at->kind == FALL_BACK_FAILS && at->part == event.part &&
            at->at_ms <= event.at_ms + event.lasts_ms && event.at_ms <= at->at_ms + at->lasts_ms)
            event.is_present = false;
    }
    plan->events[PLAN_SLOT_LOST_SHARES] = event;
}

// It takes the place before those of draw_main_rules. A sync owns its daemon.
static void draw_knots(struct seeded *rng, struct plan *plan, unsigned sites)
{
    struct plan_event event = {.is_present = true, .kind = DAEMON_LEAVES_BITCOIN};
    const struct plan_event *sync = &plan->events[PLAN_SLOT_SYNC];
    event.site = below(rng, sites);
    event.at_ms = draw_start(rng, plan, EVENTS_MIN);
    event.lasts_ms = draw_length(rng, event_type(event.kind)->lasts_max_ms);
    if (!sync->is_present || sync->site != event.site)
        plan->events[EVENTS_MAX - 4] = event;
}

// Both events last long, so that they meet restarts and outages. The old miner is a newcomer, and
// these belong to site 0.
static void draw_dogecoin_logins(struct seeded *rng, struct plan *plan)
{
    static const enum plan_event_kind kinds[] = {OLD_MINER_LACKS_DOGECOIN,
                                                 FALL_BACK_REFUSES_DOGECOIN};
    for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
        struct plan_event *event = &plan->events[EVENTS_MAX - 4 - i];
        *event = draw_condition(rng, plan, kinds[i], 1);
        event->is_present = chance(rng, 75);
    }
}

// A crawl lasts long enough to be detected. A sync owns its daemon.
static void draw_crawl(struct seeded *rng, struct plan *plan, unsigned sites)
{
    const struct plan_event *sync = &plan->events[PLAN_SLOT_SYNC];
    struct plan_event crawl = draw_condition(rng, plan, DAEMON_STALLS, sites);
    crawl.way = STALL_CRAWLS;
    crawl.part = COIN_AUX;
    crawl.lasts_ms += 25 * MINUTE;
    crawl.is_present = chance(rng, 50) && can_add(plan, &crawl, PLAN_EVENTS_MAX) &&
                       !(sync->is_present && sync->site == crawl.site && sync->part == COIN_AUX);
    plan->events[PLAN_SLOT_CRAWL] = crawl;
}

// The line becomes narrow during a short outage, so that its node has links to fetch afterwards.
// The event takes the place of the last one before the move.
static void draw_narrow_line(struct seeded *rng, struct plan *plan, unsigned sites)
{
    struct plan_event narrow = draw_condition(rng, plan, LINE_IS_NARROW, sites);
    narrow.is_present = true;
    narrow.at_ms += plan->age_ms == 0 ? STARTS_MS / 2 : 0;
    plan->events[EVENTS_MAX - 1] = narrow;
    plan->events[PLAN_SLOT_LINE] = (struct plan_event){.is_present = true,
                                                       .kind = LINE_IS_DOWN,
                                                       .site = narrow.site,
                                                       .at_ms = narrow.at_ms,
                                                       .lasts_ms = 3 * MINUTE};
}

static void draw_doubtful_pools(struct seeded *rng, struct plan *plan, unsigned sites)
{
    plan->user = chance(rng, 50) ? PLAN_USER_FIXED : PLAN_USER_NONE;
    plan->terms[0].lacks_merged_mining = plan->coin == PLAN_LITECOIN && chance(rng, 50);
    for (struct plan_site *site = plan->sites; site < plan->sites + sites; site++) {
        site->settings.fall_backs += site->settings.fall_backs == 0;
        site->devices[1].is_present |= plan->user == PLAN_USER_FIXED;
    }
}

// Only a node that reads Dogecoin's chain learns of the stranger's block, so one is preferred.
static void draw_stranger(struct seeded *rng, struct plan *plan, unsigned sites)
{
    struct plan_event event = draw_condition(rng, plan, STRANGER_NAMES_ADDRESS, sites);
    for (unsigned i = 0; i < sites && !plan->sites[event.site].settings.has_daemon[COIN_AUX]; i++)
        event.site = (event.site + 1) % sites;
    if (!plan->sites[event.site].devices[event.part].is_present)
        event.part = (event.part + 1) % PLAN_DEVICES_MAX;
    event.is_present = plan->sites[event.site].devices[event.part].is_present;
    plan->events[PLAN_SLOT_STRANGER] = event;
}

// The draws for one kind of story that come after all others; see plan.h.
static void draw_last(struct seeded *rng, struct plan *plan, const struct plan_origin *origin,
                      unsigned sites)
{
    for (unsigned i = 0; i < sites * PLAN_DEVICES_MAX && plan->has_real_devices; i++)
        draw_firmware(rng, &plan->sites[i / PLAN_DEVICES_MAX].devices[i % PLAN_DEVICES_MAX]);
    if (plan->has_real_devices)
        draw_lost_shares(rng, plan, sites);
    if (plan->has_main_rules && plan->coin == PLAN_BITCOIN)
        draw_knots(rng, plan, sites);
    if (plan->has_main_rules && plan->coin == PLAN_LITECOIN)
        draw_dogecoin_logins(rng, plan);
    if (plan->coin == PLAN_LITECOIN)
        draw_crawl(rng, plan, sites);
    plan->sites[0].stays_first = plan->pool != PLAN_PUBLIC && chance(rng, 50);
    if (origin->has_narrow_line)
        draw_narrow_line(rng, plan, sites);
    if (origin->has_doubtful_pools)
        draw_doubtful_pools(rng, plan, sites);
    if (plan->has_main_rules && plan->coin == PLAN_LITECOIN)
        draw_stranger(rng, plan, sites);
    if (origin->has_customer)
        plan->events[PLAN_SLOT_CUSTOMER] =
            (struct plan_event){.is_present = true,
                                .kind = CUSTOMER_MINES,
                                .lasts_ms = event_type(CUSTOMER_MINES)->lasts_max_ms};
}

// This draws nothing, so that the other stories stay as they are. But no cut leaves it out: check
// the kept stories after adding such a way.
static void derive_ways(struct plan *plan)
{
    bool has_plain_bits = plan->coin != PLAN_CASH && plan->retarget_block == 0;
    for (struct plan_event *at = plan->events; at < plan->events + PLAN_EVENTS_MAX; at++) {
        bool is_possible = at->kind != DAEMON_FAILS || (at->part == COIN_OWN && has_plain_bits);
        if (event_type(at->kind)->derives_last_way && at->kind != DAEMON_STALLS &&
            at->way + 1 == event_ways(at->kind))
            at->way += is_possible && at->at_ms % 2 == 1;
    }
}

struct plan plan_draw(struct plan_origin origin)
{
    static const enum plan_coin coins[] = {PLAN_BITCOIN, PLAN_BITCOIN, PLAN_LITECOIN, PLAN_LITECOIN,
                                           PLAN_CASH};
    static const enum plan_pool pools[] = {PLAN_CLUB, PLAN_CLUB, PLAN_PRIVATE, PLAN_PUBLIC};
    static const unsigned counts[] = {1, 2, 2, 2, 3, 3, 3, 3, 4};
    struct seeded rng = {origin.seed};
    struct plan plan = {.seed = origin.seed,
                        .activation = origin.activation,
                        .has_main_rules = origin.has_main_rules,
                        .has_grains = origin.has_real_devices,
                        .store = origin.store,
                        .terms = {{8, .difficulty_factor = 1}, {8, .difficulty_factor = 1}}};
    plan.coin = PICK(&rng, coins);
    if (plan.activation != ACTIVATION_NEVER)
        plan.coin = PLAN_CASH;
    if (origin.has_real_devices || (plan.store == PLAN_STORE_OUTDATED && plan.coin == PLAN_CASH))
        plan.coin = PLAN_BITCOIN;
    if ((origin.has_main_rules || origin.has_customer) && plan.coin == PLAN_CASH)
        plan.coin = PLAN_LITECOIN;
    plan.pool = PICK(&rng, pools);
    if (origin.has_narrow_line)
        plan.pool = PLAN_PRIVATE;
    if (chance(&rng, 50))
        plan.age_ms = chance(&rng, 96) ? 25 * MINUTE : 9 * HOUR;
    unsigned sites = PICK(&rng, counts);
    if ((origin.has_rest || origin.has_narrow_line || plan.store == PLAN_STORE_OUTDATED) &&
        sites == 1)
        sites = 2;
    for (unsigned i = 0; i < sites; i++)
        draw_site(&rng, &plan, i, sites);
    draw_events(&rng, &plan, sites);
    if (chance(&rng, 60))
        draw_move(&rng, &plan, sites);
    if (plan.activation != ACTIVATION_NEVER)
        draw_activation(&rng, &plan, sites);
    if (origin.has_real_devices)
        draw_real_devices(&rng, &plan, sites);
    if (origin.has_main_rules)
        draw_main_rules(&rng, &plan, sites);
    if (origin.has_failing_device)
        draw_failing_device(&rng, &plan, sites);
    for (unsigned i = 0; i < sites * PLAN_DEVICES_MAX; i++)
        draw_habits(&rng, &plan.sites[i / PLAN_DEVICES_MAX].devices[i % PLAN_DEVICES_MAX]);
    for (size_t i = 0; i < PLAN_FALL_BACKS; i++)
        plan.terms[i].resends = below(&rng, 3);
    if (chance(&rng, 30))
        draw_rendezvous(&rng, &plan, sites);
    plan.events[PLAN_SLOT_DELAY] = draw_condition(&rng, &plan, DAEMON_IS_LATE, sites);
    plan.events[PLAN_SLOT_CLOCK] = draw_condition(&rng, &plan, CLOCK_IS_WRONG, sites);
    if (origin.has_rest)
        draw_rest(&rng, &plan, sites);
    if (plan.store == PLAN_STORE_OUTDATED)
        draw_pruning(&rng, &plan, sites);
    if (plan.store == PLAN_STORE_DAMAGED)
        draw_damage(&rng, &plan, sites);
    draw_retarget(&rng, &plan);
    if (sites > 1 && !origin.has_rest)
        draw_majority(&rng, &plan, sites);
    for (size_t i = 0; i < PLAN_FALL_BACKS; i++)
        draw_pool_habits(&rng, &plan.terms[i]);
    draw_outage(&rng, &plan, sites);
    for (unsigned i = 0; i < sites; i++)
        plan.sites[i].habit_number = below(&rng, UINT32_MAX);
    draw_sync(&rng, &plan, sites);
    draw_slow_disk(&rng, &plan, sites);
    draw_last(&rng, &plan, &origin, sites);
    derive_ways(&plan);
    return plan;
}

bool plan_serves_guests(const struct plan *plan, unsigned site)
{
    for (const struct plan_event *at = plan->events; at < plan->events + PLAN_EVENTS_MAX; at++) {
        bool has_newcomers =
            at->kind == POOL_GROWS || at->kind == POOL_PRUNES || at->kind == CUSTOMER_MINES;
        if (at->is_present &&
            (has_newcomers ? site == 0 : at->kind == GUESTS_IDLE && at->site == site))
            return true;
    }
    return plan->pool == PLAN_PUBLIC || plan->sites[site].is_one_of_several;
}

bool plan_borrows_by_default(const struct plan *plan, unsigned site)
{
    return plan->pool == PLAN_PRIVATE && (plan->seed + site) % 4 != 0;
}

bool plan_is_first_sync(const struct plan *plan, const struct plan_event *event)
{
    return event->is_present && event->kind == DAEMON_SYNCS && event->at_ms == -plan->age_ms &&
           event->site > 0;
}

int64_t plan_end_ms(const struct plan *plan)
{
    int64_t end_ms = 0;
    for (size_t i = 0; i < PLAN_EVENTS_MAX; i++) {
        const struct plan_event *event = &plan->events[i];
        if (event->is_present && event->at_ms + event->lasts_ms > end_ms)
            end_ms = event->at_ms + event->lasts_ms;
    }
    return end_ms;
}
