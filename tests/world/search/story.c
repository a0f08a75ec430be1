#include "tests/world/search/story.h"
#include <stdio.h>
#include <stdlib.h>
#include "tests/world/search/events.h"

struct story_time story_time(int64_t ms)
{
    struct story_time time;
    snprintf(time.text, sizeof(time.text), "%02d:%02d:%02d.%d", (int)(ms / HOUR),
             (int)(ms / MINUTE % 60), (int)(ms / SECOND % 60), (int)(ms / 100 % 10));
    return time;
}

static void print_if(bool is_true, const char *text)
{
    if (is_true)
        printf(", %s", text);
}

static void print_kind(const struct plan_device *device)
{
    static const char *const overflows[] = {[OVERFLOW_SPOILS] = "spoils shares",
                                            [OVERFLOW_SILENT] = "is silent",
                                            [OVERFLOW_DISCONNECTS] = "disconnects"};
    printf(", %s", device->firmware != nullptr ? device->firmware : device->kind->model);
    print_if(device->firmware != nullptr, "has a backup pool");
    print_if(device->has_vardiff, "variable difficulty");
    if (device->coinbase_max > 0)
        printf(", %s above %zu bytes", overflows[device->overflow], device->coinbase_max);
}

static void print_habits(const struct device_habits *habits)
{
    print_if(habits->keeps_counter, "keeps its counter");
    print_if(habits->rolled_s > 0, "rolls the time");
    print_if(habits->fails_below_one, "fails below 1");
    if (habits->ticket_mask > 0)
        printf(", mask %u", habits->ticket_mask);
    if (habits->warm_up_s > 0)
        printf(", warms up for %u s", habits->warm_up_s);
    if (habits->return_s > 0)
        printf(", returns after %u s", habits->return_s);
}

static void print_pool_habits(const struct plan_terms *terms, unsigned number)
{
    static const char *const suggestions[FOREIGN_SUGGESTIONS_COUNT] = {
        [FOREIGN_IGNORES] = "ignores",
        [FOREIGN_ANNOUNCES] = "announces",
        [FOREIGN_RAISES] = "announces higher",
        [FOREIGN_HIDES] = "silently applies",
        [FOREIGN_MISREADS] = "misreads"};
    const struct foreign_habits *habits = &terms->habits;
    printf("  fall-back pool %u: a job every %u s, %s suggestions%s%s%s%s%s\n", number + 1,
           habits->job_s, suggestions[habits->suggestion],
           habits->judges_by_present ? ", judges by the present difficulty" : "",
           habits->heeds_password ? ", heeds d=" : "", habits->bans ? ", bans" : "",
           terms->pays_address ? ", pays the address" : "",
           terms->lacks_merged_mining ? ", lacks merged mining" : "");
}

static void print_site(const struct plan *plan, unsigned number)
{
    static const char *const protocols[] = {
        [RIG_V1] = "V1", [RIG_V2_STANDARD] = "V2 standard", [RIG_V2_EXTENDED] = "V2 extended"};
    const struct plan_site *site = &plan->sites[number];
    const struct plan_settings *settings = &site->settings;
    printf("  node %c: %s", 'a' + number, settings->has_daemon[COIN_OWN] ? "daemon" : "no daemon");
    print_if(settings->has_daemon[COIN_AUX], "Dogecoin daemon");
    print_if(plan_coins(plan) == 2 && !settings->requires_aux, "aux-required = 0");
    print_if(plan->user == PLAN_USER_FIXED, "has a fixed user");
    print_if(plan->user == PLAN_USER_NONE, "has chosen no user");
    print_if(site->is_one_of_several, "is part of a site");
    print_if(site->stays_first, "stays first");
    print_if(plan_habit(plan, number) != HABIT_OPEN, habit_traits(plan_habit(plan, number))->name);
    print_if(settings->lends, "lends");
    print_if(settings->borrows,
             plan_borrows_by_default(plan, number) ? "borrows by default" : "borrows");
    for (unsigned i = 0; i < PLAN_SITES_MAX; i++) {
        if ((settings->lenders >> i & 1) != 0 && plan->sites[i].is_present)
            printf(", trusts %c", 'a' + i);
    }
    if (settings->fall_backs > 0)
        printf(", %s (split %u, back after %u s)",
               settings->fall_backs == 1 ? "fall-back pool 1" : "both fall-back pools",
               settings->split_percent, settings->back_s);
    for (unsigned i = 0; i < PLAN_DEVICES_MAX; i++) {
        const struct plan_device *device = &site->devices[i];
        if (!device->is_present)
            continue;
        printf("; device %c%u: %s", 'a' + number, i + 1, protocols[device->protocol]);
        print_if(device->is_solo, "solo");
        print_if(device->keeps_extranonce, "fixed extranonce");
        if (device->kind != nullptr)
            print_kind(device);
        print_habits(device->firmware != nullptr ? &device_model_get(device->firmware)->habits
                                                 : &device->habits);
    }
    printf("\n");
}

static void print_subject(const struct plan_event *event)
{
    const struct event_type *type = event_type(event->kind);
    const char *coin = event->part == COIN_AUX ? "Dogecoin" : "coin";
    if (type->part == PART_FALL_BACK)
        printf("fall-back pool %u", event->part + 1);
    else if (event->kind == POOL_GROWS)
        printf("the pool");
    else if (type->is_shared)
        printf("the %s network", coin);
    else if (type->part == PART_DEVICE)
        printf("device %c%u", 'a' + event->site, event->part + 1);
    else if (type->part == PART_COIN)
        printf("the %s %s of %c", coin, event->kind == LENDER_CHEATS ? "template" : "daemon",
               'a' + event->site);
    else
        printf("node %c", 'a' + event->site);
}

static int compare_starts(const void *a, const void *b)
{
    const struct plan_event *left = a, *right = b;
    return left->at_ms < right->at_ms ? -1 : left->at_ms > right->at_ms;
}

void story_print(const struct plan *plan)
{
    static const char *const coins[] = {"Bitcoin", "Litecoin with Dogecoin", "Bitcoin Cash"};
    static const char *const pools[] = {"club", "private pool", "public pool"};
    printf("  a %s on %s, joined by %s\n", pools[plan->pool], coins[plan->coin],
           plan->has_rendezvous ? "rendezvous" : "a seed");
    if (plan->activation != ACTIVATION_NEVER)
        printf("  blocks %s fast from a median time of %s on\n",
               plan->activation == ACTIVATION_DROPPED ? "are not, as shoal expects," : "are",
               story_time(plan->activation_ms > 0 ? plan->activation_ms : 0).text);
    if (plan->retarget_block > 0)
        printf("  the coin's bits become %s with block %u of the story\n",
               plan->is_retarget_easier ? "easier" : "harder", plan->retarget_block);
    for (unsigned i = 0; i < PLAN_FALL_BACKS && plan->has_real_devices; i++)
        printf("  fall-back pool %u: leaves %zu bytes, %g times the difficulty%s\n", i + 1,
               plan->terms[i].extranonce2_size, plan->terms[i].difficulty_factor,
               plan->terms[i].padding > 0 ? ", long coinbase" : "");
    printf("  the fall-back pools send each job %u and %u times\n", plan->terms[0].resends + 1,
           plan->terms[1].resends + 1);
    for (unsigned i = 0; i < PLAN_FALL_BACKS; i++)
        print_pool_habits(&plan->terms[i], i);
    for (unsigned i = 0; i < PLAN_SITES_MAX; i++) {
        if (plan->sites[i].is_present)
            print_site(plan, i);
    }
    struct plan sorted = *plan;
    qsort(sorted.events, PLAN_EVENTS_MAX, sizeof(sorted.events[0]), compare_starts);
    for (size_t i = 0; i < PLAN_EVENTS_MAX; i++) {
        const struct plan_event *event = &sorted.events[i];
        if (!event->is_present)
            continue;
        int64_t at_ms = plan->age_ms + event->at_ms;
        printf("  %s ", story_time(at_ms).text);
        print_subject(event);
        printf(" %s", event_type(event->kind)->ways[event->way]);
        if (event->lasts_ms > 0)
            printf(" until %s", story_time(at_ms + event->lasts_ms).text);
        printf("\n");
    }
}
