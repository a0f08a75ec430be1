#include "tests/world/search/shrink.h"
#include <assert.h>
#include <string.h>
#include "tests/world/search/events.h"
#include "tests/world/search/rest.h"
#include "tests/world/search/trial.h"

enum site_cut {
    CUT_SITE,
    CUT_DEVICE_1,
    CUT_DEVICE_2,
    CUT_ROUTER,
    CUT_FALL_BACKS,
    CUT_SPLIT,
    CUT_BORROWING,
    CUT_LENDING,
    SITE_CUTS
};

// The cuts that save the most time come first.
#define CUT_AGE         0
#define FIRST_SITE_CUT  1
#define FIRST_EVENT_CUT (FIRST_SITE_CUT + SITE_CUTS * PLAN_SITES_MAX)
#define CUT_RENDEZVOUS  (FIRST_EVENT_CUT + PLAN_SLOT_ADDRESS + 1) // the further events follow it
#define CUT_RETARGET    (FIRST_EVENT_CUT + PLAN_SLOT_LINE + 1)
#define CUT_HABITS      (CUT_RETARGET + 2)
#define CUT_GRAINS      (CUT_HABITS + 1)
#define CUT_SYNC        (CUT_GRAINS + 1) // the further events follow it
#define CUT_FIRMWARE    (CUT_SYNC + PLAN_SLOT_STRANGER - PLAN_SLOT_SYNC)
#define CUT_STRANGER    (CUT_FIRMWARE + 1)
#define CUTS_COUNT      (CUT_STRANGER + 1)
#define GROUP           4
static_assert(CUTS_COUNT <= 128, "a set of cuts is one number");

// These return true if they change something.

static bool clear_flag(bool *flag)
{
    bool was_set = *flag;
    *flag = false;
    return was_set;
}

static bool clear_count(unsigned *count)
{
    bool was_set = *count > 0;
    *count = 0;
    return was_set;
}

static bool cut_site(struct plan *plan, unsigned number, enum site_cut cut)
{
    struct plan_site *site = &plan->sites[number];
    if (!site->is_present)
        return false;
    switch (cut) {
    case CUT_SITE:
        return number > 0 && clear_flag(&site->is_present);
    case CUT_DEVICE_1:
    case CUT_DEVICE_2:
        return clear_flag(&site->devices[cut - CUT_DEVICE_1].is_present);
    case CUT_ROUTER:
        return clear_flag(&site->is_closed);
    case CUT_FALL_BACKS:
        site->settings.split_percent = 0;
        return clear_count(&site->settings.fall_backs);
    case CUT_SPLIT:
        return clear_count(&site->settings.split_percent);
    case CUT_BORROWING:
        site->settings.lenders = 0;
        return clear_flag(&site->settings.borrows);
    case CUT_LENDING:
        return clear_flag(&site->settings.lends);
    case SITE_CUTS:
        break;
    }
    return false;
}

static bool cut_habits(struct plan *plan)
{
    bool was_set = false;
    for (size_t i = 0; i < PLAN_SITES_MAX; i++)
        was_set |= clear_count(&plan->sites[i].habit_number);
    return was_set;
}

static bool cut_firmware(struct plan *plan)
{
    bool was_set = false;
    for (size_t i = 0; i < (size_t)PLAN_SITES_MAX * PLAN_DEVICES_MAX; i++) {
        struct plan_device *device =
            &plan->sites[i / PLAN_DEVICES_MAX].devices[i % PLAN_DEVICES_MAX];
        was_set |= device->firmware != nullptr;
        device->firmware = nullptr;
    }
    return was_set;
}

static bool apply_cut(struct plan *plan, unsigned cut)
{
    if (cut == CUT_STRANGER)
        return clear_flag(&plan->events[PLAN_SLOT_STRANGER].is_present);
    if (cut == CUT_FIRMWARE)
        return cut_firmware(plan);
    if (cut >= CUT_SYNC)
        return clear_flag(&plan->events[PLAN_SLOT_SYNC + cut - CUT_SYNC].is_present);
    if (cut == CUT_GRAINS)
        return clear_flag(&plan->has_grains);
    if (cut == CUT_HABITS)
        return cut_habits(plan);
    if (cut == CUT_RENDEZVOUS)
        return clear_flag(&plan->has_rendezvous);
    if (cut == CUT_RETARGET)
        return clear_count(&plan->retarget_block);
    if (cut >= FIRST_EVENT_CUT) {
        unsigned slot = cut - FIRST_EVENT_CUT - (cut > CUT_RENDEZVOUS) - (cut > CUT_RETARGET);
        return clear_flag(&plan->events[slot].is_present);
    }
    if (cut != CUT_AGE)
        return cut_site(plan, (cut - FIRST_SITE_CUT) % PLAN_SITES_MAX,
                        (cut - FIRST_SITE_CUT) / PLAN_SITES_MAX);
    // In that time, a pool grows, earns payments or prunes, or a rest begins.
    if (plan->has_real_devices || plan->store != PLAN_STORE_USUAL ||
        plan->events[PLAN_SLOT_REST].kind == NODE_RESTS)
        return false;
    bool was_old = plan->age_ms > 0;
    struct plan_event *sync = &plan->events[PLAN_SLOT_SYNC];
    if (sync->at_ms < 0) {
        sync->lasts_ms += sync->at_ms;
        sync->at_ms = 0;
    }
    plan->activation_ms -= plan->age_ms;
    plan->age_ms = 0;
    return was_old;
}

struct plan shrink_apply(struct plan_origin origin, u128 cuts)
{
    struct plan plan = plan_draw(origin);
    for (unsigned cut = 0; cut < CUTS_COUNT; cut++) {
        if ((cuts >> cut & 1) != 0)
            apply_cut(&plan, cut);
    }
    for (struct plan_event *event = plan.events; event < plan.events + PLAN_EVENTS_MAX; event++) {
        const struct plan_site *site = &plan.sites[event->site];
        const struct plan_site *rival = &plan.sites[rest_rival(event)];
        bool needs_device = event_type(event->kind)->part == PART_DEVICE;
        bool needs_rival = event->kind == NODE_RESTS || event->kind == POOL_PRUNES;
        if (!site->is_present || (needs_device && !site->devices[event->part].is_present) ||
            (event->kind == NODE_CHANGES_ADDRESS && !plan.has_rendezvous) ||
            (needs_rival && !(rival->is_present && rival->devices[0].is_present)))
            event->is_present = false;
    }
    return plan;
}

static bool fails_alike(struct plan_origin origin, u128 cuts, struct judge_verdict *verdict)
{
    const struct plan plan = shrink_apply(origin, cuts);
    const struct trial trial = trial_begin(&plan);
    const struct judge_verdict next = trial_end(&trial).verdict;
    if (strcmp(next.check, verdict->check) != 0)
        return false;
    *verdict = next;
    return true;
}

// Tries `count` cuts at once, and adds them if the same check still fails.
static bool try_cuts(struct plan_origin origin, u128 *cuts, unsigned first, unsigned count,
                     struct judge_verdict *verdict)
{
    struct plan plan = shrink_apply(origin, *cuts);
    u128 more = *cuts;
    for (unsigned cut = first; cut < first + count && cut < CUTS_COUNT; cut++)
        more |= (u128)apply_cut(&plan, cut) << cut;
    if (more == *cuts || !fails_alike(origin, more, verdict))
        return false;
    *cuts = more;
    return true;
}

// Most events do not matter, so they go in groups first. One cut can make another possible, so the
// search ends only after a whole round without success.
u128 shrink_search(struct plan_origin origin, u128 cuts, struct judge_verdict *verdict)
{
    for (unsigned cut = 0; cut < FIRST_SITE_CUT + PLAN_SITES_MAX; cut++)
        try_cuts(origin, &cuts, cut, 1, verdict);
    for (unsigned end = CUTS_COUNT; end >= FIRST_EVENT_CUT + GROUP; end -= GROUP)
        try_cuts(origin, &cuts, end - GROUP, GROUP, verdict);
    for (unsigned cut = FIRST_EVENT_CUT, left = CUTS_COUNT; left > 0;
         cut = (cut + 1) % CUTS_COUNT, left--) {
        if (try_cuts(origin, &cuts, cut, 1, verdict))
            left = CUTS_COUNT;
    }
    return cuts;
}
