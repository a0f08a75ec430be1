// Random failures of the coin daemon and of two fall-back pools, while miners of each protocol send
// shares, also ones that they found before a switch. No accepted share may vanish:
//
// - one that meets the grain target is in the share-chain;
// - one that meets a pool's difficulty has reached that pool, or is counted as lost;
// - a share is counted as lost only if its pool has failed at about that time.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"

#define POOLS      2
#define MINERS     4
#define ROUNDS_MAX 400
#define SHARES_MAX 512 // of one round
#define TICK_MS    SECOND
#define QUIET_MS   (25 * SECOND) // the node waits 20 s for the answer to a share
// Miners keep the job of a failed connection for up to a minute, and then may still hold a share.
#define AFTERMATH_MS (2 * MINUTE)

#define HASHES(count)    ((count) / 4294967296.0) // as a difficulty
#define GRAIN_DIFFICULTY HASHES(128)              // half that of the first link
#define POOL_DIFFICULTY  HASHES(128)              // the lowest
#define DOUBLINGS        3                        // of that difficulty, at most
#define FOREIGN_BITS     0x1d00ffffu

// Each of the first ones is the fault of a pool with the same number.
enum incident {
    INCIDENT_POOL_STOPS = FOREIGN_FAULTS_COUNT,
    INCIDENT_ALL_POOLS_STOP,
    INCIDENT_RECONNECT,
    INCIDENT_OTHER_PORT,
    INCIDENT_VERSION_MASK,
    INCIDENT_DROPS_LOGIN,
    INCIDENT_HANGS_UP_OFTEN,
    // These harm no connection.
    INCIDENT_DIFFICULTY,
    INCIDENT_EXTRANONCE,
    INCIDENT_FOREIGN_BLOCK,
    INCIDENT_DAEMON_RETURNS,
    INCIDENT_DAEMON_FLAPS,
    INCIDENTS_COUNT
};

// What a run must have shown, besides each incident.
enum sight {
    SIGHT_LATE_GRAIN,   // sent after the switch to a pool
    SIGHT_LATE_RETURN,  // a share for a working pool, sent after the return to own work
    SIGHT_LATE_FOREIGN, // a share for a working pool, sent after a new block or extranonce
    SIGHT_SECOND_POOL,
    SIGHT_LOSS,
    SIGHTS_COUNT
};

struct found_share {
    struct rig_share share;
    bool is_foreign;
    size_t pool; // POOLS: the job's block is no longer the tip of a pool
    uint64_t interruptions;
    int64_t found_ms;
    bool is_late, is_after_return;
    size_t miner;
};

struct trial_miner {
    struct rig *rig;
    struct found_share held; // until the next job that interrupts the miner
    bool is_holding;
    size_t grains, foreign_shares; // that have arrived
};

struct trial_pool {
    struct foreign_pool *actor;
    bool is_stopped, is_failing;
    int64_t failed_ms; // the last time at which it was failing
};

struct trial {
    struct scene scene;
    struct trial_pool pools[POOLS];
    struct trial_miner miners[MINERS];
    struct found_share accepted[SHARES_MAX]; // in this round
    size_t accepted_count;
    int64_t lost; // the node's count before this round
    bool has_account;
    bool has_met[INCIDENTS_COUNT];
    bool has_seen[SIGHTS_COUNT];
};

static size_t roll(const struct trial *trial, size_t sides)
{
    return (size_t)env_random_below(world_env(trial->scene.world), sides);
}

static bool has_foreign_job(const struct rig *rig)
{
    return rig_has_job(rig) && rig_job(rig)->bits == FOREIGN_BITS;
}

static size_t pool_of(const struct trial *trial, const struct rig *rig)
{
    size_t pool = 0;
    while (pool < POOLS && !rig_works_on(rig, foreign_pool_tip(trial->pools[pool].actor)))
        pool++;
    return pool;
}

static bool may_be_lost(const struct trial *trial, const struct found_share *found)
{
    for (size_t i = 0; i < POOLS; i++) {
        const struct trial_pool *pool = &trial->pools[i];
        if ((found->pool == i || found->pool == POOLS) &&
            (pool->is_failing || found->found_ms - pool->failed_ms < AFTERMATH_MS))
            return true;
    }
    return false;
}

static struct found_share find(const struct trial *trial, size_t miner)
{
    struct rig *rig = trial->miners[miner].rig;
    struct found_share found = {.is_foreign = has_foreign_job(rig),
                                .pool = pool_of(trial, rig),
                                .interruptions = rig_interruptions(rig),
                                .found_ms = world_elapsed(trial->scene.world),
                                .miner = miner};
    // The job of a failing pool may have an earlier difficulty.
    double difficulty = found.is_foreign ? POOL_DIFFICULTY * (1 << DOUBLINGS) : GRAIN_DIFFICULTY;
    if (found.pool < POOLS && !may_be_lost(trial, &found))
        difficulty = foreign_pool_settings(trial->pools[found.pool].actor)->difficulty;
    found.share = rig_find_difficulty(rig, difficulty);
    return found;
}

static void send_share(struct trial *trial, struct found_share found)
{
    struct rig *rig = trial->miners[found.miner].rig;
    found.is_late = rig_interruptions(rig) != found.interruptions;
    found.is_after_return = found.is_foreign && !has_foreign_job(rig);
    bool is_late_grain = !found.is_foreign && has_foreign_job(rig);
    if (strcmp(rig_send(rig, &found.share), "accepted") != 0)
        return;
    trial->has_seen[SIGHT_LATE_GRAIN] |= is_late_grain;
    assert_true(trial->accepted_count < SHARES_MAX);
    trial->accepted[trial->accepted_count++] = found;
}

static void work(struct trial *trial, size_t i)
{
    struct trial_miner *miner = &trial->miners[i];
    if (!rig_is_connected(miner->rig)) {
        miner->is_holding = false;
        if (roll(trial, 5) == 0)
            rig_connect(miner->rig);
    } else if (!rig_has_job(miner->rig)) {
        return;
    } else if (!miner->is_holding) {
        miner->held = find(trial, i);
        miner->is_holding = true;
    } else if (rig_interruptions(miner->rig) != miner->held.interruptions ||
               world_elapsed(trial->scene.world) - miner->held.found_ms > 20 * SECOND ||
               roll(trial, 30) == 0) {
        miner->is_holding = false;
        send_share(trial, miner->held);
    }
}

static void pass(struct trial *trial, int64_t ms)
{
    struct world *world = trial->scene.world;
    for (int64_t end_ms = world_elapsed(world) + ms; world_elapsed(world) < end_ms;) {
        for (size_t i = 0; i < MINERS; i++)
            work(trial, i);
        world_advance(world, TICK_MS);
    }
}

static void check_grain(struct trial *trial, const struct found_share *found)
{
    struct json_value share =
        shoal_ask(trial->scene.node, "{\"command\":\"share\",\"id\":\"%s\"}", found->share.id);
    assert_string_equal(text_at(share, "id"), found->share.id);
    trial->miners[found->miner].grains++;
}

// True if the share has reached a pool. Its hash commits to the pool's job.
static bool check_foreign(struct trial *trial, const struct found_share *found)
{
    const struct hash256 *hash = &found->share.hit.hash;
    bool is_at_second = foreign_pool_has_received(trial->pools[1].actor, hash);
    bool has_arrived = is_at_second || foreign_pool_has_received(trial->pools[0].actor, hash);
    trial->has_seen[SIGHT_SECOND_POOL] |= is_at_second;
    if (may_be_lost(trial, found))
        return has_arrived;
    if (!has_arrived)
        fail_msg("a share that miner %zu found at %lld ms has not reached a pool that works",
                 found->miner, (long long)found->found_ms);
    trial->has_seen[SIGHT_LATE_RETURN] |= found->is_after_return;
    trial->has_seen[SIGHT_LATE_FOREIGN] |= found->is_late && !found->is_after_return;
    trial->miners[found->miner].foreign_shares++;
    return true;
}

static void check_round(struct trial *trial)
{
    int64_t missing = 0, at_risk = 0;
    world_advance(trial->scene.world, QUIET_MS);
    for (size_t i = 0; i < trial->accepted_count; i++) {
        const struct found_share *found = &trial->accepted[i];
        if (!found->is_foreign) {
            check_grain(trial, found);
            continue;
        }
        missing += check_foreign(trial, found) ? 0 : 1;
        at_risk += may_be_lost(trial, found) ? 1 : 0;
    }
    int64_t lost = integer_at(shoal_ask(trial->scene.node, "status"), "upstream.shares_lost");
    assert_in_range(lost - trial->lost, missing, at_risk);
    trial->has_seen[SIGHT_LOSS] |= missing > 0;
    trial->lost = lost;
    trial->accepted_count = 0;
}

static void stop_pool(struct trial_pool *pool)
{
    foreign_pool_stop(pool->actor);
    pool->is_stopped = pool->is_failing = true;
}

static void heal_pool(const struct trial *trial, struct trial_pool *pool)
{
    struct foreign_settings *settings = foreign_pool_settings(pool->actor);
    if (!pool->is_failing)
        return;
    settings->fault = FOREIGN_WORKS;
    settings->version_mask = 0x1fffe000;
    settings->dropped_user = nullptr;
    settings->lifetime_ms = 0;
    if (pool->is_stopped)
        foreign_pool_start(pool->actor);
    foreign_pool_change_version_mask(pool->actor);
    foreign_pool_send_job(pool->actor, false);
    pool->is_stopped = pool->is_failing = false;
    pool->failed_ms = world_elapsed(trial->scene.world);
}

static void fail_daemon(const struct trial *trial)
{
    static const enum fault_kind faults[] = {FAULT_HANG, FAULT_GARBAGE, FAULT_WARMUP};
    size_t kind = roll(trial, 4);
    if (kind == 3)
        coin_daemon_stop(trial->scene.daemon);
    else
        coin_daemon_break(trial->scene.daemon, faults[kind], nullptr);
}

static bool is_any_away(const struct trial *trial)
{
    for (size_t i = 0; i < MINERS; i++) {
        if (has_foreign_job(trial->miners[i].rig))
            return true;
    }
    return false;
}

// The daemon works again, for a moment or until all miners have returned.
static void interrupt_outage(struct trial *trial, bool is_short)
{
    coin_daemon_stop(trial->scene.daemon);
    coin_daemon_break(trial->scene.daemon, FAULT_OFF, nullptr);
    coin_daemon_start(trial->scene.daemon);
    for (int i = 0; !is_short && is_any_away(trial); i++) {
        assert_in_range(i, 0, 60);
        pass(trial, 10 * SECOND);
    }
    pass(trial, (int64_t)(5 + roll(trial, 20)) * SECOND);
    fail_daemon(trial);
}

static void cause(struct trial *trial, size_t incident, struct trial_pool *pool)
{
    struct foreign_settings *settings = foreign_pool_settings(pool->actor);
    pool->is_failing |= incident != FOREIGN_WORKS && incident < INCIDENT_DIFFICULTY;
    if (incident < FOREIGN_FAULTS_COUNT) {
        settings->fault = (enum foreign_fault)incident;
        // These faults show only at a login.
        if (incident == FOREIGN_REFUSES || incident == FOREIGN_CLOSES ||
            incident == FOREIGN_SILENT) {
            foreign_pool_stop(pool->actor);
            foreign_pool_start(pool->actor);
        }
    } else if (incident == INCIDENT_POOL_STOPS) {
        stop_pool(pool);
    } else if (incident == INCIDENT_ALL_POOLS_STOP) {
        for (size_t i = 0; i < POOLS; i++)
            stop_pool(&trial->pools[i]);
    } else if (incident == INCIDENT_RECONNECT || incident == INCIDENT_OTHER_PORT) {
        foreign_pool_send_reconnect(pool->actor,
                                    incident == INCIDENT_RECONNECT ? "[]" : "[\"\",3334,3]");
    } else if (incident == INCIDENT_VERSION_MASK) {
        settings->version_mask = roll(trial, 2) == 0 ? 0 : 0x1fff0000;
        foreign_pool_change_version_mask(pool->actor);
    } else if (incident == INCIDENT_DROPS_LOGIN) {
        settings->dropped_user =
            trial->has_account ? "account" : rig_user(trial->miners[roll(trial, MINERS)].rig);
    } else if (incident == INCIDENT_HANGS_UP_OFTEN) {
        settings->lifetime_ms = 12 * SECOND;
        foreign_pool_hang_up(pool->actor, nullptr, 0);
    } else if (incident == INCIDENT_DIFFICULTY) {
        settings->difficulty = POOL_DIFFICULTY * (1 << roll(trial, DOUBLINGS + 1));
        foreign_pool_send_job(pool->actor, false);
        world_advance(trial->scene.world, TICK_MS);
    } else if (incident == INCIDENT_EXTRANONCE) {
        settings->extranonce2_size = 4 + 4 * roll(trial, 3);
        foreign_pool_change_extranonce(pool->actor);
    } else if (incident == INCIDENT_FOREIGN_BLOCK) {
        foreign_pool_send_job(pool->actor, true);
    } else {
        interrupt_outage(trial, incident == INCIDENT_DAEMON_FLAPS);
    }
}

// An incident counts as met only if it hits the pool of a miner.
static void play_round(struct trial *trial, size_t incident)
{
    pass(trial, (int64_t)(3 + roll(trial, 10)) * SECOND);
    size_t pool = pool_of(trial, trial->miners[roll(trial, MINERS)].rig);
    if (pool < POOLS && !trial->pools[pool].is_stopped) {
        trial->has_met[incident] = true;
        cause(trial, incident, &trial->pools[pool]);
    }
    pass(trial, (int64_t)(30 + roll(trial, 90)) * SECOND);
    if (incident == FOREIGN_STALE) { // the node waits ten minutes for a new job
        check_round(trial);
        world_advance(trial->scene.world, 7 * MINUTE);
        pass(trial, 3 * MINUTE);
    }
    check_round(trial);
    for (size_t i = 0; i < POOLS; i++) {
        if (roll(trial, 3) != 0)
            heal_pool(trial, &trial->pools[i]);
    }
}

static bool is_complete(const struct trial *trial)
{
    bool is_complete = true;
    for (size_t i = 0; i < INCIDENTS_COUNT; i++)
        is_complete = is_complete && trial->has_met[i];
    for (size_t i = 0; i < SIGHTS_COUNT; i++)
        is_complete = is_complete && trial->has_seen[i];
    for (size_t i = 0; i < MINERS; i++)
        is_complete =
            is_complete && trial->miners[i].grains > 0 && trial->miners[i].foreign_shares > 0;
    return is_complete;
}

static void begin(struct trial *trial, struct world *world)
{
    // The first miner keeps its mask, because the client cannot submit a share of an earlier mask.
    static const struct rig_options miners[MINERS] = {
        {.name = "ana.asic", .ignores_version_mask = true},
        {.name = "ana.cpu", .has_fixed_version = true},
        {.name = "ben.standard", .protocol = RIG_V2_STANDARD},
        {.name = "cho.extended", .protocol = RIG_V2_EXTENDED}};
    trial->scene = scene_prepare(world);
    for (size_t i = 0; i < POOLS; i++) {
        trial->pools[i] = (struct trial_pool){
            .actor = foreign_pool_new(world, i == 0 ? "first" : "second"), .failed_ms = -HOUR};
        foreign_pool_settings(trial->pools[i].actor)->difficulty = POOL_DIFFICULTY;
    }
    // With one account, miners share connections.
    trial->has_account = roll(trial, 2) == 0;
    shoal_configure(trial->scene.node,
                    "upstream-url = first:3333\nupstream-url = second:3333\nupstream-back = 15\n"
                    "upstream-user = %s",
                    trial->has_account ? "account" : "{address}.{worker}");
    shoal_start(trial->scene.node);
    scene_await_work(trial->scene.node);
    for (size_t i = 0; i < MINERS; i++) {
        trial->miners[i].rig = rig_new(trial->scene.node, &miners[i]);
        assert_true(rig_connect(trial->miners[i].rig));
    }
    fail_daemon(trial);
}

WORLD_TEST(no_accepted_share_vanishes)
{
    struct trial *trial = memory_new(1, sizeof *trial);
    world_at_end(world, free, trial);
    begin(trial, world);
    for (size_t round = 0; !is_complete(trial); round++) {
        assert_in_range(round, 0, ROUNDS_MAX);
        size_t incident = roll(trial, INCIDENTS_COUNT);
        // Every second round takes one that is still missing.
        for (size_t i = 0; i < INCIDENTS_COUNT && round % 2 == 1 && trial->has_met[incident]; i++)
            incident = (incident + 1) % INCIDENTS_COUNT;
        play_round(trial, incident);
    }
}
