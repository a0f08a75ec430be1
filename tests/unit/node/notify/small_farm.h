// A node with a few workers, as notifications see it, and a clock that the test moves.
#ifndef SHOAL_TESTS_UNIT_NODE_NOTIFY_SMALL_FARM_H
#define SHOAL_TESTS_UNIT_NODE_NOTIFY_SMALL_FARM_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include "node/notify/event.h"
#include "node/notify/source.h"
#include "tests/support/share_maker.h"

#define FARM_MAX    600
#define MINUTE_MS   (INT64_C(60) * 1000)
#define HOUR_MS     (60 * MINUTE_MS)
#define AWAY_MS     (10 * MINUTE_MS)
#define EVENTS_MAX  32
#define PROBLEM_MAX 4

struct farm_worker {
    char name[16];
    struct script payout;
    bool is_mining, is_low, has_rejects;
    // With a power, it has a device. The prices make its watts its cost of a day, and its 100
    // hashes a second earn farm.income.
    double watts, aux_part;
    double work;
    bool is_forgotten;
    bool is_slow; // at 40 % of its hashrate; low until that is the usual one
    struct wall_time stopped_at, share_at;
};

struct farm {
    struct maker_random random;
    struct env env;
    struct now now;
    struct farm_worker workers[FARM_MAX];
    size_t count;
    bool is_serving;
    double income, aux_income;
    double aux_yield;                  // of the usual one
    const char *problems[PROBLEM_MAX]; // codes
    struct notify_payment payments[8], blocks[8];
    size_t payments_count, blocks_count;
    struct notify_payment aux_blocks[2];
    size_t aux_count;
    double best_difficulty;
    struct wall_time best_at;
    // What was reported
    struct {
        const char *kind;
        size_t count;
        struct notify_fact first;
        char text[200], advice[100];
    } events[EVENTS_MAX];
    size_t events_count;
};

static inline void farm_happened(void *context, const struct notify_event *event)
{
    struct farm *farm = context;
    assert_true(farm->events_count < EVENTS_MAX);
    farm->events[farm->events_count].kind = event->kind;
    farm->events[farm->events_count].count = event->count;
    if (event->count > 0)
        farm->events[farm->events_count].first = event->facts[0];
    if (event->text != NULL) {
        snprintf(farm->events[farm->events_count].text, 200, "%s", event->text);
        snprintf(farm->events[farm->events_count].advice, 100, "%s", event->advice);
    }
    farm->events_count++;
}

// There was one event since the last call, of this kind and with this number of facts.
static inline void farm_expect(struct farm *farm, const char *kind, size_t count)
{
    if (farm->events_count != 1)
        fail_msg("%zu events instead of one", farm->events_count);
    assert_string_equal(farm->events[0].kind, kind);
    assert_int_equal(farm->events[0].count, count);
    farm->events_count = 0;
}

static inline bool farm_is_serving(void *context)
{
    const struct farm *farm = context;
    return farm->is_serving;
}

static inline void farm_each_worker(void *context, notify_worker_seen *seen, void *visitor)
{
    struct farm *farm = context;
    for (size_t i = 0; i < farm->count; i++) {
        struct farm_worker *worker = &farm->workers[i];
        if (worker->is_mining && worker->share_at.ms > 0)
            worker->work += (double)(farm->now.wall.ms - worker->share_at.ms) / 10;
        if (worker->is_mining)
            worker->share_at = farm->now.wall;
        struct notify_worker view = {.payout = &worker->payout,
                                     .name = worker->name,
                                     .is_mining = worker->is_mining,
                                     .stopped_at = worker->stopped_at,
                                     .share_at = worker->share_at,
                                     .work = worker->work,
                                     .watts = worker->watts,
                                     .aux_part = worker->aux_part,
                                     .is_checked = true,
                                     .is_low = worker->is_low,
                                     .has_rejects = worker->has_rejects,
                                     .hashrate = worker->is_slow ? 40 : 100,
                                     .usual = worker->is_slow && !worker->is_low ? 60 : 100,
                                     .rejected_part = worker->has_rejects ? 0.2 : 0};
        if (worker->is_mining && worker->watts > 0)
            view.device = (struct ip){IP_V4, {192, 168, 1, (uint8_t)i}};
        if (!worker->is_forgotten)
            seen(visitor, &view);
    }
}

static inline void farm_each_problem(void *context, notify_problem_seen *seen, void *visitor)
{
    const struct farm *farm = context;
    for (size_t i = 0; i < PROBLEM_MAX && farm->problems[i] != NULL; i++) {
        char text[64];
        snprintf(text, sizeof(text), "Problem with %s 1.5.", farm->problems[i]);
        seen(visitor,
             &(struct notify_problem){farm->problems[i], text, "Repair it.", NOTIFY_LASTING});
    }
}

static inline void farm_each_miner(void *context, notify_miner_seen *seen, void *visitor)
{
    const struct farm *farm = context;
    struct notify_miner miner = {.payout = &farm->workers[0].payout,
                                 .workers = farm->count,
                                 .mining = farm->count,
                                 .hashrate_day = 1e12,
                                 .best_difficulty = farm->best_difficulty,
                                 .best_at = farm->best_at};
    seen(visitor, &miner);
}

static inline int64_t farm_each_payment(void *context, enum coin coin, int64_t above,
                                        notify_payment_seen *seen, void *visitor)
{
    const struct farm *farm = context;
    int64_t height = 0;
    for (size_t i = 0; coin == COIN_OWN && i < farm->payments_count; i++) {
        height = farm->payments[i].height;
        if (height > above)
            seen(visitor, &farm->payments[i]);
    }
    return height;
}

static inline uint64_t farm_each_block(void *context, enum coin coin, uint64_t after,
                                       notify_payment_seen *seen, void *visitor)
{
    const struct farm *farm = context;
    for (size_t i = 0; coin == COIN_AUX && i < farm->aux_count; i++)
        if (i >= after && after != UINT64_MAX)
            seen(visitor, &farm->aux_blocks[i]);
    if (coin == COIN_AUX)
        return farm->aux_count;
    for (size_t i = 0; after != UINT64_MAX && i < farm->blocks_count; i++) {
        if (i >= after)
            seen(visitor, &farm->blocks[i]);
    }
    return farm->blocks_count;
}

static inline double farm_block_difficulty(void *context)
{
    (void)context;
    return 1e14;
}

static inline struct view_market farm_market(void *context)
{
    const struct farm *farm = context;
    return (struct view_market){
        {0.01, 0.01 * farm->aux_yield}, {farm->income, farm->aux_income}, 1000.0 / 24};
}

static inline bool farm_address(void *context, const struct script *payout, char out[96])
{
    (void)context;
    snprintf(out, 96, "bc1qfarm%02x%02xaddress", payout->bytes[2], payout->bytes[3]);
    return true;
}

static inline struct notify_source farm_source(struct farm *farm)
{
    return (struct notify_source){.context = farm,
                                  .is_serving = farm_is_serving,
                                  .each_worker = farm_each_worker,
                                  .each_problem = farm_each_problem,
                                  .each_miner = farm_each_miner,
                                  .each_payment = farm_each_payment,
                                  .each_block = farm_each_block,
                                  .block_difficulty = farm_block_difficulty,
                                  .market = farm_market,
                                  .address = farm_address};
}

static inline void farm_open(struct farm *farm, size_t count)
{
    memset(farm, 0, sizeof(*farm));
    maker_env_init(&farm->env, &farm->random, 1);
    farm->now = (struct now){{1000000}, {INT64_C(1700000000000)}};
    farm->is_serving = true;
    farm->count = count;
    for (size_t i = 0; i < count; i++) {
        snprintf(farm->workers[i].name, sizeof(farm->workers[i].name), "rig%03zu", i);
        farm->workers[i].payout = maker_script(1);
        farm->workers[i].is_mining = true;
    }
}

static inline void farm_pass(struct farm *farm, int64_t ms)
{
    farm->now.mono.ms += ms;
    farm->now.wall.ms += ms;
}

static inline void farm_stop(struct farm *farm, size_t i)
{
    farm->workers[i].is_mining = false;
    farm->workers[i].stopped_at = farm->workers[i].share_at = farm->now.wall;
}

#endif
