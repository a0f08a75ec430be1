// Applies the rules; each states its own exceptions. The limits of the whole search:
// - The judge takes these facts from a node itself: the height of its Dogecoin job, its best link,
//   the targets of links, the newest block that it has heard of, its number of payouts, whether
//   it has joined its pool, and whether it has the link on which a peer's share builds.
// - A share's credit is checked once, two minutes after its find. Only a found block shows its
//   weight and payee. Only real devices find grains, and only in a young pool.
// - An outage cuts off one site, which has one node. Its owner and its receiver of notifications
//   are on its LAN.
// - At most one site is unreachable, so no story depends on a punch between two closed routers.
// - Apart from one narrow line, stories have no other partitions, proxies, second daemons, daemons
// that reject blocks,
//   `upstream-url = pool` or earlier releases. Fall-back pools do not retarget, and a full disk
//   affects only the store.
// - A node changes pools only in Settings: to a copy of its pool in which it is alone, and back.
// - Only the operator's receiver is judged, and not after a change of pool and a stop on one full
//   disk: a real node refuses that change.
// - Nothing is required about a late Dogecoin daemon.
// - A Knots that has left Bitcoin shows that only by its name, and still follows the chain.
// - The dashboard's scripts do not run, and of the rules for main chains only those of
// main_rules.h.
#include "tests/world/search/judge.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "tests/world/search/delays.h"

#define DOUBLINGS_MAX 4

static const struct judge_rule *const rules[] = {
    &rule_needs,   &rule_work,     &rule_blocks, &rule_credit,  &rule_problems, &rule_figures,
    &rule_tax,     &rule_backup,   &rule_news,   &rule_absence, &rule_waste,    &rule_payouts,
    &rule_verdict, &rule_rest,     &rule_solo,   &rule_outage,  &rule_reach,    &rule_backup_pool,
    &rule_main,    &rule_dogecoin, &rule_fee};
#define RULES_COUNT (sizeof(rules) / sizeof(rules[0]))

struct judge *judge_new(const struct stage *stage, struct judge_verdict *verdict)
{
    struct judge *judge = memory_new(1, sizeof(*judge) + RULES_COUNT * sizeof(void *));
    judge->stage = stage;
    judge->verdict = verdict;
    world_at_end(stage->world, free, judge);
    for (size_t i = 0; i < RULES_COUNT; i++) {
        judge->memories[i] = memory_new(1, rules[i]->memory_size);
        world_at_end(stage->world, free, judge->memories[i]);
    }
    return judge;
}

static void read_statuses(struct judge *judge)
{
    const struct stage *stage = judge->stage;
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        if (shoal_is_running(site->node))
            judge->statuses[site->number] = shoal_ask(site->node, "status");
    }
}

static unsigned doublings_of(const struct outage_count *outages)
{
    unsigned further = outages->count - (outages->count > 0);
    return further < DOUBLINGS_MAX ? further : DOUBLINGS_MAX;
}

// A bit for each condition whose end can send the site's devices to a fall-back pool.
static unsigned supports_of(const struct judge *judge, size_t site)
{
    const struct site_sources *own = &judge->sources.sites[site];
    unsigned bits = own->may_pool.is_on;
    for (const struct coin_sources *coin = own->coins; coin < own->coins + COINS_COUNT; coin++)
        bits =
            bits << 1 | (coin->is_current.is_on || coin->has_loan.is_on || coin->is_deceived.is_on);
    bits = bits << 1 | !own->may_prefer_pool.is_on;
    return bits << 1 | own->has_work.is_on;
}

// fall-back.md, "When miners switch": the node forgets failures an hour after the devices' return.
static void count_outage(struct judge *judge, size_t number, bool is_new)
{
    const struct site_sources *own = &judge->sources.sites[number];
    struct outage_count *outages = &judge->outages[number];
    int64_t now = stage_now(judge->stage);
    if (is_new || !own->has_work.is_on || !own->may_pool.is_on || own->may_prefer_pool.is_on)
        outages->last_ms = now;
    outages->count += is_new;
    if (now - outages->last_ms > HOUR + (DELAY_FALL_BACK_RETURN << doublings_of(outages)))
        outages->count = 0;
}

static void update_sources(struct judge *judge)
{
    unsigned supports[PLAN_SITES_MAX];
    for (size_t i = 0; i < PLAN_SITES_MAX; i++)
        supports[i] = supports_of(judge, i);
    sources_update(&judge->sources, judge->stage, judge->statuses);
    for (size_t i = 0; i < PLAN_SITES_MAX; i++) {
        count_outage(judge, i, (supports[i] & ~supports_of(judge, i)) != 0);
        if (supports[i] != supports_of(judge, i))
            judge->changed_ms = stage_now(judge->stage);
        if (!judge->sources.sites[i].runs.is_on)
            judge->statuses[i] = (struct json_value){};
    }
}

// A new block or link can lengthen the coinbase, and the node may lose its job before the next
// status. Both take a moment to arrive, so the statuses are read once more after that.
void judge_note_finds(struct judge *judge)
{
    const struct stage *stage = judge->stage;
    const struct hash256 *tip = stage_tip(stage->networks[COIN_OWN]);
    if (!hash_equal(&judge->tip, tip) || judge->finds_count != stage->finds_count)
        judge->found_ms = stage_now(stage);
    if (!stage->plan->has_real_devices || judge->read_ms > judge->found_ms + SECOND)
        return;
    judge->read_ms = stage_now(stage);
    judge->tip = *tip;
    judge->finds_count = stage->finds_count;
    read_statuses(judge);
    update_sources(judge);
}

void judge_note_event(struct judge *judge)
{
    judge->changed_ms = stage_now(judge->stage);
    update_sources(judge);
}

static enum judge_job job_of(const struct judge *judge, const struct device *device)
{
    if (!rig_has_job(device->rig))
        return JOB_NONE;
    if (hash_equal(&rig_job(device->rig)->prev, stage_tip(judge->stage->networks[COIN_OWN])))
        return JOB_HERE;
    return sources_serve_elsewhere(&judge->sources, judge->stage, device) ? JOB_ELSEWHERE
                                                                          : JOB_WASTED;
}

static void add_waste(struct judge *judge, const struct site *site)
{
    const struct stage *stage = judge->stage;
    bool is_wasted = false;
    for (size_t i = 0; i < stage->devices_count; i++)
        is_wasted |= stage->devices[i].site == site &&
                     (judge->jobs[i] == JOB_WASTED || judge->sources.devices[i].overflows.is_on);
    judge->wasted_ms[site->number][COIN_OWN] += is_wasted ? STAGE_STEP_MS : 0;
    int64_t height;
    if (judge->are_statuses_new &&
        json_to_i64(value_at(judge->statuses[site->number], "job.aux.height"), &height) &&
        height != coin_daemon_height(stage->networks[COIN_AUX]) + 1)
        judge->wasted_ms[site->number][COIN_AUX] += DELAY_LOOK;
}

void judge_look(struct judge *judge)
{
    const struct stage *stage = judge->stage;
    judge->verdict->at_ms = stage_now(stage);
    judge->are_statuses_new = ++judge->looks % (DELAY_LOOK / STAGE_STEP_MS) == 0;
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        if (!shoal_is_running(site->node) &&
            stage_find_event(stage, NODE_IS_OFF, site->number, 0) == nullptr)
            judge_fail(judge, "node ends", "node %s has ended by itself", site->name);
        if (site->refusal != nullptr)
            judge_fail(judge, "refused request", "node %s answers its owner: %s", site->name,
                       site->refusal);
    }
    judge_note_finds(judge);
    if (judge->are_statuses_new)
        read_statuses(judge);
    update_sources(judge);
    for (size_t i = 0; i < stage->devices_count; i++)
        judge->jobs[i] = job_of(judge, &stage->devices[i]);
    for (size_t i = 0; i < stage->sites_count; i++)
        add_waste(judge, &stage->sites[i]);
    for (size_t i = 0; i < RULES_COUNT; i++)
        rules[i]->look(judge, judge->memories[i]);
}

void judge_conclude(struct judge *judge)
{
    update_sources(judge);
    for (size_t i = 0; i < RULES_COUNT && judge_holds(judge->verdict); i++) {
        if (rules[i]->conclude != nullptr)
            rules[i]->conclude(judge, judge->memories[i]);
    }
}

bool judge_holds(const struct judge_verdict *verdict)
{
    return verdict->check[0] == '\0';
}

void judge_fail(struct judge *judge, const char *check, const char *format, ...)
{
    struct judge_verdict *verdict = judge->verdict;
    if (!judge_holds(verdict))
        return;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(verdict->text, sizeof(verdict->text), format, arguments);
    va_end(arguments);
    snprintf(verdict->check, sizeof(verdict->check), "%s", check);
}

const char *judge_banner(const struct judge *judge, const struct site *site, const char *member)
{
    struct json_value banner = json_get(judge->statuses[site->number], "banner");
    return json_is_present(banner) ? text_at(banner, member) : "";
}

bool judge_has_alert(struct json_value status, const char *severity, const char *code)
{
    for (struct json_value alert = json_first(json_get(status, "alerts")); json_exists(alert);
         alert = json_next(alert)) {
        if ((severity == nullptr || json_text_equals(json_get(alert, "severity"), severity)) &&
            (code == nullptr || json_text_equals(json_get(alert, "code"), code)))
            return true;
    }
    return false;
}

bool judge_mentions(struct json_value document, const char *id)
{
    struct text_span text = json_raw(document);
    return memmem(text.at, text.size, id, strlen(id)) != nullptr;
}

// fall-back.md, "When miners switch": each further failure doubles `upstream-back`.
int64_t judge_return_ms(const struct judge *judge, const struct site *site)
{
    return site->settings.back_s * SECOND << doublings_of(&judge->outages[site->number]);
}

bool judge_works_here(const struct judge *judge, const struct device *device)
{
    return judge->jobs[device->number] == JOB_HERE && rig_has_job(device->rig);
}

bool judge_is_owed_work(const struct judge *judge, const struct device *device)
{
    const struct site_sources *own = &judge->sources.sites[device->site->number];
    enum judge_job job = judge->jobs[device->number];
    const struct device_sources *fit = &judge->sources.devices[device->number];
    bool has_fall_back = sources_have_fall_back(&judge->sources, device, DELAY_FALL_BACK_RETRY);
    bool has_source = has_fall_back || own->has_work.is_on;
    bool is_lost =
        job == JOB_NONE || (job == JOB_WASTED && !own->coins[COIN_OWN].is_deceived.is_on);
    // rule_needs.c limits the time that a device loses by a long coinbase.
    return has_source && is_lost && !fit->overflows.is_on && !stage_is_off(judge->stage, device);
}

const struct chain_params *judge_chain(const struct judge *judge, enum coin coin)
{
    const struct pool *pool = &judge->stage->pool;
    return coin == COIN_AUX ? &pool->aux_chain->params : pool->chain;
}

const char *judge_address(const struct device *device, enum coin coin)
{
    return coin == COIN_AUX ? rig_aux_address(device->rig) : rig_address(device->rig);
}

size_t judge_miners_count(const struct judge *judge)
{
    return judge->stage->devices_count + judge->stage->newcomers_count;
}

struct judge_miner judge_miner(const struct judge *judge, size_t i, enum coin coin)
{
    const struct stage *stage = judge->stage;
    if (i < stage->devices_count)
        return (struct judge_miner){stage->devices[i].site,
                                    judge_address(&stage->devices[i], coin)};
    const struct rig *rig = stage->newcomers[i - stage->devices_count];
    return (struct judge_miner){&stage->sites[0],
                                coin == COIN_AUX ? rig_aux_address(rig) : rig_address(rig)};
}
