// In calm times, every node credits every share that has earned it. In other times, this rule
// counts the shares that a peer does not credit, and rule_problems.c demands that the owner is
// told. The owner is also told if the own node has dropped a link that was once its best one.
#include <stdlib.h>
#include <string.h>
#include "node/coin/pow/target.h"
#include "tests/world/search/delays.h"
#include "tests/world/search/events.h"
#include "tests/world/search/judge.h"
#include "tests/world/search/rest.h"

#define WAIT_MS (2 * MINUTE) // after a find; except on a regtest, two links follow by then

struct credit_memory {
    size_t finds_count;              // that are checked
    int64_t troubled_ms;             // when the times were last not calm
    size_t grains_count;             // whose credit was demanded
    int64_t left_ms[PLAN_SITES_MAX]; // when the site last lost all its peers
};

// protocol.md, "Time": outside a public pool, a clock that is minutes ahead dates only the links
// that its node finds without a peer.
static bool may_hold_links(const struct judge *judge)
{
    const struct stage *stage = judge->stage;
    const struct plan_event *clock = &stage->plan->events[PLAN_SLOT_CLOCK];
    return stage_now(stage) < stage->clocks_differ_until_ms &&
           (stage->plan->pool == PLAN_PUBLIC || clock->way != CLOCK_AHEAD ||
            !spell_has_lasted(&judge->sources.sites[clock->site].has_peer, DELAY_LINK_HELD));
}

// protocol.md, section 10, "Credit is certain only".
static bool is_troubled(const struct judge *judge, const struct site *site)
{
    const struct stage *stage = judge->stage;
    const struct site_sources *own = &judge->sources.sites[site->number];
    if (!own->runs.is_on || site->is_elsewhere)
        return false;
    for (const struct site *peer = stage->sites; peer < stage->sites + stage->sites_count; peer++) {
        if (peer != site && judge->sources.sites[peer->number].runs.is_on && !peer->is_elsewhere &&
            !sources_are_peers(&judge->sources, site, peer))
            return true;
    }
    return !spell_has_lasted(&own->runs, DELAY_LOOK) || stage_now(stage) < site->cut_until_ms ||
           stage_was_offline(stage, site, DELAY_MEETING) || own->coins[COIN_OWN].is_astray.is_on ||
           own->coins[COIN_OWN].is_deceived.is_on || may_hold_links(judge) ||
           (site->damaged_ms > site->started_ms && (site->damaged_trees & STAGE_SHARE_TREES) != 0);
}

// protocol.md, section 5.
static bool is_detached(const struct stage *stage, const struct find *find)
{
    struct pace pace = stage_pace(stage->networks[COIN_OWN]);
    return find->best_link_height == 0 ||
           levels_above(pace_level(pace, find->prev_height),
                        pace_level(pace, find->best_link_tip_height)) >= EPOCH_LEVELS;
}

// Chips that lag may still hash the job of a detached share, although a link has followed.
static bool may_be_detached(const struct stage *stage, const struct find *find)
{
    int64_t lag_ms = find->device->model.habits.job_lag_s * SECOND;
    for (const struct find *at = stage->finds; at < find && lag_ms > 0; at++) {
        if (find->at_ms - at->at_ms < lag_ms + SECOND && at->is_for_pool && is_detached(stage, at))
            return true;
    }
    return is_detached(stage, find);
}

// 0 if the document has no link of this height.
static uint32_t link_bits_at(struct json_value credits, int64_t height)
{
    for (struct json_value link = json_first(json_get(credits, "links")); json_exists(link);
         link = json_next(link)) {
        if (integer_at(link, "height") == height)
            return (uint32_t)strtoul(text_at(link, "link_bits"), nullptr, 16);
    }
    return 0;
}

// A device's target is that of the easiest link. After quick links, the true one is harder, as the
// link after the share's anchor shows. Without that link, the judge assumes half the anchor's
// target. A detached share counts only as that link.
static bool has_earned_credit(const struct stage *stage, const struct find *find,
                              struct json_value credits)
{
    uint32_t next = link_bits_at(credits, find->best_link_height + 1);
    uint32_t anchor = link_bits_at(credits, find->best_link_height);
    struct u256 target;
    if (may_be_detached(stage, find) && (find->is_grain || next != 0))
        return false;
    assert_true(target_expand(next != 0     ? next
                              : anchor != 0 ? anchor
                                            : stage->pool.easiest_bits,
                              &target));
    target = u256_shift_right(&target, next == 0);
    target = u256_multiply_u64(&target, find->is_grain ? 2 : 1, nullptr);
    return target_is_met(&find->share.hit.hash, &target);
}

enum credit { CREDIT_NOT_EARNED, CREDIT_GIVEN, CREDIT_LACKING };

// The next link may come from a job that is older than the share, but the one after it cannot.
static enum credit ask(const struct judge *judge, const struct site *witness,
                       const struct find *find)
{
    const struct stage *stage = judge->stage;
    long long height = integer_at(judge->statuses[witness->number], "tip.height");
    long long from = height - PLAN_SITES_MAX - (stage_now(stage) - find->at_ms) / DELAY_LOOK;
    if (from > find->best_link_height) // links come faster during POOL_PRUNES
        from = find->best_link_height;
    struct json_value credits =
        shoal_ask(witness->node, "{\"command\":\"credits\",\"from\":%lld}", from > 0 ? from : 0);
    if (judge_mentions(credits, find->share.id))
        return CREDIT_GIVEN;
    if (!has_earned_credit(stage, find, credits))
        return CREDIT_NOT_EARNED;
    bool may_wait = height < find->best_link_height + 2 &&
                    judge_mentions(shoal_ask(witness->node, "loose"), find->share.id);
    return may_wait ? CREDIT_GIVEN : CREDIT_LACKING;
}

// protocol.md, "History": without a daemon, a node cannot change to the chain of an outdated one.
static bool can_witness(const struct judge *judge, const struct site *site)
{
    const struct site_sources *own = &judge->sources.sites[site->number];
    return own->runs.is_on && !site->is_elsewhere &&
           (own->may_pool.is_on || rest_is_allowed(site)) &&
           (judge->stage->outdated_site == nullptr || own->has_work.is_on);
}

static void demand_credit(struct judge *judge, const struct find *find,
                          struct credit_memory *memory)
{
    const struct stage *stage = judge->stage;
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        enum credit credit = can_witness(judge, site) ? ask(judge, site, find) : CREDIT_NOT_EARNED;
        if (credit == CREDIT_LACKING)
            judge_fail(judge, "no credit", "node %s does not credit the share %s of device %s",
                       site->name, find->share.id, find->device->name);
        if (credit == CREDIT_GIVEN)
            judge->uncredited[find->device->site->number] = 0;
        memory->grains_count += credit == CREDIT_GIVEN && find->is_grain;
    }
}

// One peer is asked.
static void count_uncredited(struct judge *judge, const struct find *find)
{
    const struct stage *stage = judge->stage;
    unsigned *count = &judge->uncredited[find->device->site->number];
    for (const struct site *peer = stage->sites; peer < stage->sites + stage->sites_count; peer++) {
        const struct site_sources *own = &judge->sources.sites[peer->number];
        if (peer != find->device->site && can_witness(judge, peer) && own->has_work.is_on &&
            spell_has_lasted(&own->has_peer, DELAY_NOTICE)) {
            enum credit credit = ask(judge, peer, find);
            *count = credit == CREDIT_GIVEN ? 0 : *count + (credit == CREDIT_LACKING);
            return;
        }
    }
}

static bool is_far_ahead(const struct find *find)
{
    return find->is_for_pool && find->clock_ahead_ms > DELAY_LINK_HELD;
}

// limits.md, "A fault at the largest member can cost the others": its peers ignore the links of a
// clock that is far ahead. If those are at least half of the pool's, they win once their time has
// come.
static bool is_outweighed_by_fast_clock(const struct stage *stage, const struct find *find)
{
    size_t ahead = 0, all = 0;
    bool leads = false;
    for (const struct find *at = stage->finds; at < stage->finds + stage->finds_count; at++) {
        if (at->is_grain)
            continue;
        ahead += is_far_ahead(at);
        all += ahead > 0 && at->is_for_pool;
        if (is_far_ahead(at))
            leads = 2 * ahead >= all;
    }
    return find->do_clocks_differ && leads;
}

// protocol.md, "Time": in a public pool, peers hold the links of a fast clock, and drop them when
// its node disconnects. That loss ends with the connection, so it is no lasting one.
static bool has_left_while_held(const struct stage *stage, const struct credit_memory *memory,
                                const struct find *find)
{
    int64_t left_ms = memory->left_ms[find->device->site->number];
    return stage->plan->pool == PLAN_PUBLIC && left_ms > find->at_ms &&
           left_ms < find->at_ms + find->clock_ahead_ms - DELAY_LINK_AHEAD;
}

static void look(struct judge *judge, void *context)
{
    struct credit_memory *memory = context;
    const struct stage *stage = judge->stage;
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        if (is_troubled(judge, site))
            memory->troubled_ms = stage_now(stage);
        const struct spell *has_peer = &judge->sources.sites[site->number].has_peer;
        if (!has_peer->is_on)
            memory->left_ms[site->number] = has_peer->since_ms;
    }
    for (; judge->are_statuses_new && memory->finds_count < stage->finds_count;
         memory->finds_count++) {
        const struct find *find = &stage->finds[memory->finds_count];
        // Between clocks that differ, a link is first held back.
        if (stage_now(stage) - find->at_ms < (find->do_clocks_differ ? DELAY_LINK_HELD : WAIT_MS))
            break;
        if (!find->is_for_pool)
            continue;
        if (is_far_ahead(find) || is_outweighed_by_fast_clock(stage, find))
            judge->may_lack_credit[find->device->site->number] = true;
        else if (!find->is_on_tip[COIN_OWN] || has_left_while_held(stage, memory, find))
            continue;
        else if (memory->troubled_ms < find->at_ms - DELAY_LOOK)
            demand_credit(judge, find, memory);
        else
            count_uncredited(judge, find);
    }
}

static bool is_held(const struct site *site, const struct find *find)
{
    for (int64_t from = find->best_link_height;;) {
        struct json_value page =
            shoal_ask(site->node, "{\"command\":\"credits\",\"from\":%lld}", (long long)from);
        if (judge_mentions(page, find->share.id))
            return true;
        if (!json_to_i64(value_at(page, "next"), &from))
            return judge_mentions(shoal_ask(site->node, "loose"), find->share.id);
    }
}

// A link was the best one if a later find of its site has had it as such. A new process forgets a
// loss that it has not reported yet. One link in ten is checked, and each loss covers several.
static void demand_news(struct judge *judge, const struct site *site)
{
    const struct stage *stage = judge->stage;
    const struct find *last = nullptr;
    size_t count = 0;
    if (!shoal_is_running(site->node) || site->is_elsewhere || site->damaged_ms > 0 ||
        stage->outdated_site != nullptr ||
        inbox_count(site->inbox, "deep_fork") + inbox_count(site->inbox, "chain_replaced") > 0)
        return;
    for (const struct find *at = stage->finds; at < stage->finds + stage->finds_count; at++) {
        if (at->device->site != site || !at->is_for_pool || at->at_ms < site->started_ms ||
            at->at_ms < site->upgraded_ms)
            continue;
        if (last != nullptr && !is_detached(stage, last) &&
            strcmp(at->best_link, last->share.id) == 0 && count++ % 10 == 0 && !is_held(site, last))
            judge_fail(judge, "untold loss of credit", "node %s has dropped its link %s",
                       site->name, last->share.id);
        last = at;
    }
}

// Guards this rule: a story without events must be calm for most of its grains.
static void conclude(struct judge *judge, void *context)
{
    const struct credit_memory *memory = context;
    const struct stage *stage = judge->stage;
    size_t found = 0;
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++)
        demand_news(judge, site);
    for (size_t i = 0; i < memory->finds_count; i++)
        found += stage->finds[i].is_grain && stage->finds[i].is_for_pool;
    if (plan_end_ms(stage->plan) == 0 && memory->grains_count < found / 2)
        judge_fail(judge, "unchecked credit", "of %zu grains, only %zu are checked", found,
                   memory->grains_count);
}

const struct judge_rule rule_credit = {sizeof(struct credit_memory), look, conclude};
