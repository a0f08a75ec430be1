// A node with a few workers, as notifications see it, and a clock that the test moves.
#ifndef SHOAL_TESTS_UNIT_NODE_NOTIFY_SMALL_FARM_H
#define SHOAL_TESTS_UNIT_NODE_NOTIFY_SMALL_FARM_H

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/books/miners/worker_trend.h"
#include "node/notify/messages/event.h"
#include "node/notify/detectors/look.h"
#include "node/view/money/news.h"
#include "node/view/problems/problems.h"
#include "tests/support/share_maker.h"
#include "tests/support/unit.h"

#define FARM_MAX    4200 // more workers than a single turn can visit
#define MINUTE_MS   (INT64_C(60) * 1000)
#define HOUR_MS     (60 * MINUTE_MS)
#define AWAY_MS     (10 * MINUTE_MS)
#define EVENTS_MAX  32
#define PROBLEM_MAX 4

struct farm_worker {
    char name[16];
    struct script payout;
    bool is_mining, is_low, has_rejects;
    // A worker with `watts` has a device. Prices are set so that its daily cost equals its watts,
    // and its 100 hashes a second earn farm.income.
    double watts, aux_part;
    double work;
    bool is_forgotten, is_guest;
    bool sends_no_share;
    struct worker_trend trend;
    bool is_slow; // runs at 40 % of its hashrate; counts as low until that rate becomes usual
    struct wall_time stopped_at, share_at;
};

// A stand-in for the node's view, implemented in farm_view.c.
struct view {
    struct farm *farm;
};

struct farm {
    struct view view;
    struct maker_random random;
    struct env env;
    struct now now;
    const struct book_clock *clock; // nullptr: the clock is right
    struct farm_worker workers[FARM_MAX];
    size_t count;
    size_t visited; // position of the current walk over the workers
    bool is_serving;
    double income, aux_income;
    double aux_yield; // the auxiliary coin's yield, as a multiple of the usual one
    const struct view_problem *problems[PROBLEM_MAX];
    const char *loss;  // the code of an alert that means a loss; nullptr: none
    bool is_unchecked; // the self-check has no result yet
    // If set, replaces the workers and payments by this many addresses, paid by blocks 1 and 2.
    uint32_t site_addresses;
    struct view_news payments[8], blocks[8];
    size_t payments_count, blocks_count;
    bool is_ledger_behind;          // the payments are not available yet
    struct view_miner *other_miner; // replaces the workers' miner; no script: no miner
    struct view_news aux_blocks[2];
    size_t aux_count;
    double best_difficulty;
    struct wall_time best_at;
    // The reported messages
    struct {
        const char *kind;
        size_t count;
        struct notify_fact first;
        struct fact_source all;
        char text[200], advice[100];
    } events[EVENTS_MAX];
    size_t events_count;
};

static inline void farm_happened(void *context, const struct notify_event *event)
{
    struct farm *farm = context;
    assert_true(farm->events_count < EVENTS_MAX);
    farm->events[farm->events_count].kind = event->kind;
    farm->events[farm->events_count].count = event->count + event->folded_count;
    farm->events[farm->events_count].all = event->all;
    if (event->count > 0)
        farm->events[farm->events_count].first = event->facts[0];
    if (event->text != nullptr) {
        snprintf(farm->events[farm->events_count].text, 200, "%s", event->text);
        snprintf(farm->events[farm->events_count].advice, 100, "%s", event->advice);
    }
    farm->events_count++;
}

// Asserts exactly one event since the last call, of this kind and with this number of facts.
static inline void farm_expect(struct farm *farm, const char *kind, size_t count)
{
    if (farm->events_count != 1)
        fail_msg("%zu events instead of one", farm->events_count);
    assert_string_equal(farm->events[0].kind, kind);
    assert_int_equal(farm->events[0].count, count);
    farm->events_count = 0;
}

// A look at the farm now. Its view is the stand-in of farm_view.c.
struct look farm_look(struct farm *farm);

// A pool on Bitcoin's chain.
static inline const struct pool *farm_pool(void)
{
    static struct pool pool = {.name = "pool"};
    pool.chain = chain_params_by_name("bitcoin");
    return &pool;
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
