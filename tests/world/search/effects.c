// Each kind has a *sign*: a number that is read from a node, a device, a daemon or a fall-back
// pool. An event has an effect if its sign rises while it lasts, or shortly after. Reading a sign
// sends no request, so it does not change the story.
#include "tests/world/search/effects.h"
#include <inttypes.h>
#include <stdio.h>
#include "tests/world/search/delays.h"

#define AFTER_MS           (DELAY_LOOK + STAGE_STEP_MS) // until the judge has a new status
#define PAUSE_MS           (5 * MINUTE)                 // hashing.c otherwise finds a block sooner
#define MAJORITY_FINDS_MIN 10

struct subject {
    const struct stage *stage;
    const struct plan_event *event;
    const struct site *site;
    const struct device *device; // nullptr unless `part` is one
    struct json_value status;    // of the site
    bool has_begun;
};

static int64_t count_logged(const struct site *site, const char *text)
{
    return (int64_t)shoal_logged(site->node, text);
}

static int64_t is_off(const struct subject *subject)
{
    return !shoal_is_running(subject->site->node);
}

static int64_t last_restore(const struct subject *subject)
{
    return subject->site->restored.after != nullptr ? subject->site->restored.at_ms : 0;
}

// events.c has asked the node for its pool.
static int64_t is_in_other_pool(const struct subject *subject)
{
    return subject->site->is_elsewhere;
}

static int64_t lacks_block(const struct subject *subject)
{
    const struct site *site = subject->site;
    enum coin coin = subject->event->part;
    return shoal_is_running(site->node) && site->settings.has_daemon[coin] &&
           coin_daemon_height(site->daemons[coin]) <
               coin_daemon_height(subject->stage->networks[coin]);
}

static int64_t count_replaced_blocks(const struct subject *subject)
{
    const struct chain *chain = coin_daemon_chain(subject->stage->networks[subject->event->part]);
    int64_t count = 0;
    size_t cursor = 0;
    for (const struct block_entry *block; (block = chain_next(chain, &cursor)) != nullptr;)
        count += block->was_connected && !block->is_active;
    return count;
}

static int64_t has_old_tip(const struct subject *subject)
{
    const struct stage *stage = subject->stage;
    int64_t time = chain_tip(coin_daemon_chain(stage->networks[COIN_OWN]))->block.header.time;
    return stage_now(stage) - (time - world_start(stage->world)) * SECOND > PAUSE_MS;
}

static int64_t count_failures_of_fall_back(const struct subject *subject)
{
    const struct stage *stage = subject->stage;
    const char *line = world_text(stage->world, "fall-back pool failed pool=%s",
                                  foreign_pool_url(stage->fall_backs[subject->event->part]));
    int64_t count = 0;
    for (size_t i = 0; i < stage->sites_count; i++)
        count += count_logged(&stage->sites[i], line);
    return count;
}

static int64_t count_suspensions(const struct subject *subject)
{
    int64_t count = 0;
    for (size_t i = 0; i < subject->stage->sites_count; i++)
        count += count_logged(&subject->stage->sites[i], "kind=rejecting") +
                 count_logged(&subject->stage->sites[i], "loses the work of one login");
    return count;
}

static int64_t count_refused_logins(const struct subject *subject)
{
    return (int64_t)foreign_pool_counts(subject->stage->fall_backs[0]).refused_logins;
}

static int64_t has_login_without_aux(const struct subject *subject)
{
    for (size_t i = 0; i < subject->stage->devices_count; i++) {
        if (stage_lacks_aux_login(subject->stage, &subject->stage->devices[i]))
            return true;
    }
    return false;
}

static int64_t count_new_terms(const struct subject *subject)
{
    return (int64_t)foreign_pool_counts(subject->stage->fall_backs[subject->event->part])
        .changed_extranonces;
}

static int64_t count_tricks(const struct subject *subject)
{
    return (int64_t)cheat_tricks(subject->site->cheat, subject->event->part);
}

static int64_t has_guest(const struct subject *subject)
{
    for (size_t i = 0; i < STAGE_PLACES; i++) {
        if (subject->site->guests[i] != nullptr && rig_has_job(subject->site->guests[i]))
            return true;
    }
    return false;
}

static int64_t count_fee_links(const struct subject *subject)
{
    const struct customer *customer = &subject->stage->customer;
    int64_t count = 0;
    for (size_t i = 0; i < customer->links_count; i++)
        count += customer->links[i].is_fee;
    return count;
}

static int64_t lacks_job(const struct subject *subject)
{
    return !rig_has_job(subject->device->rig);
}

static int64_t is_missed(const struct subject *subject)
{
    return (int64_t)inbox_count(subject->site->inbox, "\"" STAGE_FAILING_WORKER "\"");
}

static int64_t idles(const struct subject *subject)
{
    return !rig_is_silent(subject->device->rig) &&
           stage_now(subject->stage) - subject->device->shared_ms > DELAY_CONTROL;
}

static int64_t count_blocks(const struct subject *subject)
{
    const struct stage *stage = subject->stage;
    int64_t count = 0;
    for (const struct find *find = stage->finds; find < stage->finds + stage->finds_count; find++)
        count += find->device == subject->device && find->is_block[COIN_OWN];
    return count;
}

static int64_t count_accepted_newcomers(const struct subject *subject)
{
    int64_t count = 0;
    for (size_t i = 0; i < subject->stage->newcomers_count; i++)
        count += rig_stats(subject->stage->newcomers[i])->accepted > 0;
    return count;
}

static int64_t is_stranger_paid(const struct subject *subject)
{
    return subject->stage->stranger.block != nullptr &&
           subject->site->settings.has_daemon[COIN_AUX];
}

static int64_t knows_new_address(const struct subject *subject)
{
    return subject->has_begun &&
           count_logged(subject->site, host_ip(shoal_host(subject->site->node))) > 0;
}

static int64_t doubts_clock(const struct subject *subject)
{
    return judge_has_alert(subject->status, nullptr, "clock") ||
           judge_has_alert(subject->status, nullptr, "old_tips");
}

static int64_t doubts_activation(const struct subject *subject)
{
    return judge_has_alert(subject->status, nullptr, "daemon_disagrees") ||
           judge_has_alert(subject->status, nullptr, "coin_upgrade");
}

static int64_t doubts_line(const struct subject *subject)
{
    return json_text_equals(value_at(subject->status, "choice.code"), "in_doubt");
}

static int64_t rests(const struct subject *subject)
{
    return json_exists(subject->status) && truth_at(subject->status, "credit.is_resting");
}

// Equal devices give a site at most two thirds, if any other site mines.
static int64_t outweighs_others(const struct subject *subject)
{
    const struct stage *stage = subject->stage;
    size_t own = 0, others = 0;
    for (const struct find *find = stage->finds; find < stage->finds + stage->finds_count; find++) {
        own += find->is_for_pool && find->device->site == subject->site;
        others += find->is_for_pool && find->device->site != subject->site;
    }
    return own >= MAJORITY_FINDS_MIN && others > 0 && own > 3 * others;
}

static int64_t waits_for_flush(const struct subject *subject)
{
    const struct long_sync *sync = subject->stage->sync;
    return subject->has_begun && sync != nullptr && long_sync_is_silent(sync) &&
           coin_daemon_queued(subject->site->daemons[subject->event->part]) > 0;
}

static int64_t has_slow_commit(const struct subject *subject)
{
    return (int64_t)shoal_slow_commits(subject->site->node);
}

// pruning.c has asked the nodes for the link.
static int64_t has_pruned(const struct subject *subject)
{
    return subject->stage->outdated_site != nullptr;
}

// A sign is a function, an alert of the site's node, or the number of such lines in its log.
static const struct {
    const char *name;
    int64_t (*read)(const struct subject *subject);
    const char *alert, *line;
    int64_t after_ms; // further time in which it may rise
} signs[PLAN_EVENT_KINDS] = {
    [NODE_IS_OFF] = {"a node is off", .read = is_off},
    [NODE_UPGRADES] = {"an upgrade", .line = "took over from the running process"},
    [NODE_RELOADS] = {"a reload", .line = "config: changed"},
    [NODE_IS_RESTORED] = {"a restore", .read = last_restore},
    [NODE_CHANGES_POOL] = {"a change of pool", .read = is_in_other_pool},
    [NODE_IS_DRAINED] = {"a drain", .alert = "drained"},
    [DISK_IS_FULL] = {"a full disk", .alert = "disk"},
    [DAEMON_FAILS] = {"a daemon fails", .line = "coin daemon not usable"},
    [DAEMON_STALLS] = {"a daemon stalls", .read = lacks_block},
    [COIN_REORGANISES] = {"a reorganisation", .read = count_replaced_blocks},
    [COIN_PAUSES] = {"the coin pauses", .read = has_old_tip},
    [FALL_BACK_FAILS] = {"a fall-back pool fails", .read = count_failures_of_fall_back},
    [FALL_BACK_REFUSES_NAME] = {"a fall-back pool refuses a name", .read = count_refused_logins},
    [LENDER_CHEATS] = {"a lender cheats", .read = count_tricks},
    [GUESTS_IDLE] = {"idle guests", .read = has_guest},
    [DEVICE_RECONNECTS] = {"a device reconnects", .read = lacks_job},
    [DEVICE_FINDS_BLOCK] = {"a device finds a block", .read = count_blocks},
    [DAEMON_DISAGREES] = {"a daemon has another activation", .read = doubts_activation},
    [POOL_GROWS] = {"the pool grows", .read = count_accepted_newcomers},
    [SPLIT_IS_SET] = {"a new split", .line = "config: changed key=upstream-share"},
    [FALL_BACK_CHANGES_TERMS] = {"a fall-back pool has new terms", .read = count_new_terms},
    [DEVICE_PAUSES] = {"a device pauses", .read = idles},
    [DEVICE_IS_TRIED] = {"a device is tried anyway", .line = "device accepted despite",
                         .after_ms = 30 * MINUTE},
    [DEVICE_IS_OFF] = {"a device is off", .read = is_missed},
    [NODE_CHANGES_ADDRESS] = {"a new address", .read = knows_new_address,
                              .after_ms = DELAY_MEETING},
    [DAEMON_IS_LATE] = {"a daemon is late", .read = lacks_block},
    [CLOCK_IS_WRONG] = {"a wrong clock", .read = doubts_clock},
    [NODE_RESTS] = {"a rest", .read = rests},
    [NODE_HAS_MAJORITY] = {"a node has the majority", .read = outweighs_others},
    [POOL_PRUNES] = {"the pool prunes", .read = has_pruned},
    [STORE_IS_DAMAGED] = {"a damaged page", .line = STAGE_REPAIR_LINE, .after_ms = 30 * MINUTE},
    [LINE_IS_DOWN] = {"a line is down", .read = doubts_line},
    [LINE_IS_NARROW] = {"a line is narrow", .alert = "apart"},
    [DAEMON_SYNCS] = {"a daemon syncs", .read = waits_for_flush},
    [DAEMON_IS_OUTDATED] = {"a daemon is outdated", .alert = "daemon_version"},
    [LOGIN_LACKS_DOGECOIN] = {"a login lacks Dogecoin", .line = "user name refused"},
    [DAEMON_LEAVES_BITCOIN] = {"a Knots has left Bitcoin", .line = "is not on Bitcoin's chain"},
    [OLD_MINER_LACKS_DOGECOIN] = {"an old miner lacks Dogecoin", .alert = "no_aux_address"},
    [FALL_BACK_REFUSES_DOGECOIN] = {"a fall-back pool refuses Dogecoin",
                                    .read = has_login_without_aux},
    [STRANGER_NAMES_ADDRESS] = {"a stranger names an address", .read = is_stranger_paid},
    [CUSTOMER_MINES] = {"a customer pays a fee", .read = count_fee_links},
    [DISK_IS_SLOW] = {"a slow disk", .read = has_slow_commit},
    [FALL_BACK_TAKES_NO_SHARES] = {"a fall-back pool takes no shares", .read = count_suspensions},
};

static int64_t read_sign(const struct judge *judge, size_t slot)
{
    const struct stage *stage = judge->stage;
    const struct plan_event *event = &stage->plan->events[slot];
    struct subject subject = {stage, event, stage->sites, .status = judge->statuses[event->site],
                              .has_begun = stage->phases[slot] != EVENT_WAITS};
    while (subject.site->number != event->site)
        subject.site++;
    for (size_t i = 0; i < stage->devices_count; i++) {
        if (stage->devices[i].site == subject.site && stage->devices[i].part == event->part)
            subject.device = &stage->devices[i];
    }
    if (signs[event->kind].alert != nullptr)
        return judge_has_alert(subject.status, nullptr, signs[event->kind].alert);
    if (signs[event->kind].line != nullptr)
        return count_logged(subject.site, signs[event->kind].line);
    return signs[event->kind].read(&subject);
}

void effects_note_start(struct effects *effects, const struct judge *judge, size_t slot)
{
    effects->counts->begun[judge->stage->plan->events[slot].kind]++;
    effects->signs[slot] = read_sign(judge, slot);
}

void effects_look(struct effects *effects, const struct judge *judge)
{
    const struct stage *stage = judge->stage;
    for (size_t slot = 0; slot < PLAN_EVENTS_MAX; slot++) {
        const struct plan_event *event = &stage->plan->events[slot];
        int64_t end_ms = stage->plan->age_ms + event->at_ms + event->lasts_ms;
        if (stage->phases[slot] == EVENT_WAITS || effects->has_effect[slot] ||
            stage_now(stage) > end_ms + AFTER_MS + signs[event->kind].after_ms)
            continue;
        effects->has_effect[slot] = read_sign(judge, slot) > effects->signs[slot];
        effects->counts->effective[event->kind] += effects->has_effect[slot];
    }
}

void effects_add(struct effect_counts *sum, const struct effect_counts *counts)
{
    for (size_t kind = 0; kind < PLAN_EVENT_KINDS; kind++) {
        sum->begun[kind] += counts->begun[kind];
        sum->effective[kind] += counts->effective[kind];
    }
}

uint64_t effects_print(const struct effect_counts *counts, bool are_required)
{
    uint64_t failed = 0;
    for (size_t kind = 0; kind < PLAN_EVENT_KINDS; kind++) {
        bool fails = are_required && counts->effective[kind] == 0;
        if (fails || counts->begun[kind] > 0)
            printf("%s%s: %" PRIu64 " of %" PRIu64 " had an effect\n", fails ? "FAILED " : "",
                   signs[kind].name, counts->effective[kind], counts->begun[kind]);
        failed += fails;
    }
    return failed;
}
