#include "tests/world/actors/long_sync.h"
#include <stdlib.h>
#include "node/base/memory.h"
#include "tests/support/seeded.h"

#define STEP_MS      (5 * SECOND) // one block
#define FIRST_HEIGHT 1000
#define FLUSH_GAP_MS (15 * MINUTE) // from the start of one to that of the next
#define CRASH_MS     (40 * MINUTE)
#define RESTART_MS   (30 * SECOND)
#define QUEUE_PLACES 20 // Bitcoin Cash Node 28: four threads, and a queue of 16

enum sync_phase { PHASE_RUNS, PHASE_FLUSHES, PHASE_IS_DOWN, PHASE_LOADS };

struct long_sync {
    struct world *world;
    struct coin_daemon *daemon;
    struct net_loop *loop;
    struct net_timer *timer;
    struct seeded rng;
    enum sync_trouble trouble;
    enum sync_phase phase;
    int64_t height, saved_height;
    int64_t load_ms;
    int64_t until_ms; // end of a phase other than PHASE_RUNS
    int64_t flush_ms, crash_ms;
};

static int64_t draw_ms(struct long_sync *sync, int64_t least_ms, int64_t most_ms)
{
    return least_ms + (int64_t)(seeded_u64(&sync->rng) % (uint64_t)(most_ms - least_ms + 1));
}

static void enter(struct long_sync *sync, enum sync_phase phase, int64_t lasts_ms)
{
    static const enum fault_kind faults[] = {[PHASE_FLUSHES] = FAULT_SLOW,
                                             [PHASE_LOADS] = FAULT_WARMUP};
    coin_daemon_break(sync->daemon, faults[phase], nullptr);
    if (sync->phase == PHASE_IS_DOWN)
        coin_daemon_start(sync->daemon);
    if (phase == PHASE_IS_DOWN) {
        coin_daemon_stop(sync->daemon);
        sync->height = sync->saved_height;
    }
    sync->phase = phase;
    sync->until_ms = world_elapsed(sync->world) + lasts_ms;
}

static void run(struct long_sync *sync, int64_t now_ms)
{
    bool crashes = sync->trouble == SYNC_CRASHES;
    if (sync->trouble == SYNC_FILLS_DISK || (crashes && now_ms >= sync->crash_ms)) {
        enter(sync, PHASE_IS_DOWN, RESTART_MS);
    } else if (sync->trouble == SYNC_HANGS || (!crashes && now_ms >= sync->flush_ms)) {
        enter(sync, PHASE_FLUSHES, draw_ms(sync, MINUTE, 8 * MINUTE));
        sync->flush_ms = now_ms + FLUSH_GAP_MS;
        sync->saved_height = sync->height;
    } else {
        sync->height++;
    }
}

static void plan_crash(struct long_sync *sync)
{
    sync->crash_ms = world_elapsed(sync->world) + draw_ms(sync, CRASH_MS, CRASH_MS + MINUTE);
}

static void end_phase(struct long_sync *sync)
{
    if (sync->phase == PHASE_IS_DOWN) {
        enter(sync, PHASE_LOADS, sync->load_ms);
    } else if (sync->phase == PHASE_LOADS && sync->trouble == SYNC_FILLS_DISK) {
        enter(sync, PHASE_IS_DOWN, RESTART_MS);
    } else if (sync->phase == PHASE_LOADS || sync->trouble != SYNC_HANGS) {
        enter(sync, PHASE_RUNS, 0);
        plan_crash(sync);
    }
}

static void on_step(void *context, struct now now)
{
    struct long_sync *sync = context;
    int64_t now_ms = world_elapsed(sync->world);
    if (sync->phase == PHASE_RUNS)
        run(sync, now_ms);
    else if (now_ms >= sync->until_ms)
        end_phase(sync);
    coin_daemon_set_syncing(sync->daemon, sync->height);
    net_timer_start(sync->timer, mono_after(now.mono, STEP_MS));
}

static void free_sync(void *context)
{
    struct long_sync *sync = context;
    net_timer_free(sync->timer);
    free(sync);
}

struct long_sync *long_sync_begin(struct world *world, struct coin_daemon *daemon, uint64_t seed,
                                  int64_t load_ms)
{
    struct long_sync *sync = memory_new(1, sizeof(*sync));
    *sync = (struct long_sync){.world = world,
                               .daemon = daemon,
                               .loop = coin_daemon_loop(daemon),
                               .rng = {seed},
                               .height = FIRST_HEIGHT,
                               .saved_height = FIRST_HEIGHT,
                               .load_ms = load_ms,
                               .flush_ms = world_elapsed(world) + FLUSH_GAP_MS};
    sync->timer = net_timer_new(sync->loop, on_step, sync);
    world_at_end(world, free_sync, sync);
    coin_daemon_stop(daemon);
    coin_daemon_set_syncing(daemon, sync->height);
    coin_daemon_limit_queue(daemon, QUEUE_PLACES);
    coin_daemon_start(daemon);
    net_timer_start(sync->timer, mono_after(net_loop_now(sync->loop).mono, STEP_MS));
    return sync;
}

void long_sync_set_trouble(struct long_sync *sync, enum sync_trouble trouble)
{
    sync->trouble = trouble;
    plan_crash(sync);
}

void long_sync_reindex(struct long_sync *sync)
{
    sync->saved_height = 1;
    enter(sync, PHASE_IS_DOWN, STEP_MS);
}

int64_t long_sync_height(const struct long_sync *sync)
{
    return sync->height;
}

bool long_sync_is_silent(const struct long_sync *sync)
{
    return sync->phase == PHASE_FLUSHES;
}

void long_sync_end(struct long_sync *sync)
{
    net_timer_stop(sync->timer);
    coin_daemon_set_syncing(sync->daemon, 0);
    coin_daemon_limit_queue(sync->daemon, 0);
    enter(sync, PHASE_RUNS, 0);
}
