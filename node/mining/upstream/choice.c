#include "node/mining/upstream/choice.h"
#include <assert.h>
#include "node/base/pacing/backoff.h"

void choice_init(struct pool_choice *choice, size_t count, struct now now)
{
    assert(count >= 1 && count <= CHOICE_POOLS_MAX);
    *choice = (struct pool_choice){.count = count, .since = now.mono};
    for (size_t i = 0; i < count; i++) {
        choice->pools[i].healthy_since = MONO_NEVER;
        choice->pools[i].failed_at.ms = INT64_MIN;
    }
}

static void change(struct pool_choice *choice, size_t pool, struct now now)
{
    choice->has_returned = pool < choice->current;
    choice->current = pool;
    choice->since = now.mono;
    for (size_t i = 0; i < pool; i++)
        choice->pools[i].probe_at = mono_after(now.mono, CHOICE_PROBE_MS);
}

// The best pool that is usable now; else the one that is usable first.
static size_t find_best(const struct pool_choice *choice, uint32_t refusing, struct now now)
{
    size_t best = CHOICE_NONE;
    for (size_t i = 0; i < choice->count; i++) {
        struct mono_time retry_at = choice->pools[i].retry_at;
        if ((refusing >> i & 1) != 0)
            continue;
        if (mono_is_due(retry_at, now))
            return i;
        if (best == CHOICE_NONE || retry_at.ms < choice->pools[best].retry_at.ms)
            best = i;
    }
    return best;
}

void choice_worked(struct pool_choice *choice, size_t pool, struct now now)
{
    struct choice_pool *state = &choice->pools[pool];
    state->failures = 0;
    state->retry_at = (struct mono_time){};
    state->worked_at = now.mono;
    if (state->healthy_since.ms == INT64_MAX)
        state->healthy_since = now.mono;
}

// A pool that fails soon after miners have returned to it must work for longer the next time.
static void leave(struct pool_choice *choice, size_t pool, int64_t wait_ms, struct now now)
{
    struct choice_pool *state = &choice->pools[pool];
    state->failed_at = now.mono;
    state->retry_at = mono_after(now.mono, wait_ms);
    bool was_healthy = state->healthy_since.ms != INT64_MAX;
    state->healthy_since = MONO_NEVER;
    if (pool != choice->current)
        return;
    if (mono_is_due(mono_after(choice->since, CHOICE_LASTING_MS), now))
        state->relapses = 0;
    else if (choice->has_returned && was_healthy && state->relapses < CHOICE_DOUBLINGS)
        state->relapses++;
    size_t best = find_best(choice, 0, now);
    if (best != pool)
        change(choice, best, now);
}

void choice_failed(struct pool_choice *choice, size_t pool, struct mono_time began, struct now now)
{
    struct choice_pool *state = &choice->pools[pool];
    if (began.ms <= state->failed_at.ms)
        return;
    state->failures++;
    leave(choice, pool, backoff_after(state->failures, CHOICE_RETRY_MS, CHOICE_RETRY_MAX_MS), now);
}

void choice_suspend(struct pool_choice *choice, size_t pool, struct now now)
{
    struct choice_pool *state = &choice->pools[pool];
    if (mono_is_due(mono_after(state->suspended_until, CHOICE_LASTING_MS), now))
        state->suspensions = 0;
    state->suspensions++;
    int64_t wait_ms = backoff_after(state->suspensions, CHOICE_SUSPEND_MS, CHOICE_SUSPEND_MAX_MS);
    state->suspended_until = mono_after(now.mono, wait_ms);
    leave(choice, pool, wait_ms, now);
}

bool choice_is_suspended(const struct pool_choice *choice, size_t pool, struct now now)
{
    return !mono_is_due(choice->pools[pool].suspended_until, now);
}

static struct mono_time probe_at(const struct choice_pool *state)
{
    return state->probe_at.ms > state->suspended_until.ms ? state->probe_at
                                                          : state->suspended_until;
}

static struct mono_time return_at(const struct pool_choice *choice, size_t pool)
{
    const struct choice_pool *state = &choice->pools[pool];
    struct mono_time healthy =
        mono_after(state->healthy_since, (int64_t)CHOICE_HEALTHY_MS << state->relapses);
    struct mono_time calm = mono_after(choice->since, CHOICE_SWITCH_MS);
    return healthy.ms > calm.ms ? healthy : calm;
}

bool choice_tick(struct pool_choice *choice, struct now now)
{
    for (size_t i = 0; i < choice->current; i++) {
        // No tests run while the node has work of its own, so the last one may be old.
        if (mono_is_due(mono_after(choice->pools[i].worked_at, CHOICE_KNOWN_MS), now))
            choice->pools[i].healthy_since = MONO_NEVER;
        if (mono_is_due(return_at(choice, i), now)) {
            change(choice, i, now);
            return true;
        }
    }
    return false;
}

struct mono_time choice_next_deadline(const struct pool_choice *choice)
{
    struct mono_time next = MONO_NEVER;
    for (size_t i = 0; i < choice->current; i++)
        next = mono_min(next, mono_min(return_at(choice, i), probe_at(&choice->pools[i])));
    return next;
}

size_t choice_probe(struct pool_choice *choice, struct now now)
{
    for (size_t i = 0; i < choice->current; i++) {
        if (mono_is_due(probe_at(&choice->pools[i]), now)) {
            choice->pools[i].probe_at = mono_after(now.mono, CHOICE_PROBE_MS);
            return i;
        }
    }
    return CHOICE_NONE;
}

size_t choice_pool_for(const struct pool_choice *choice, uint32_t refusing, struct now now)
{
    size_t pool = choice->current;
    if ((refusing >> pool & 1) != 0)
        pool = find_best(choice, refusing, now);
    bool is_usable = pool != CHOICE_NONE && mono_is_due(choice->pools[pool].retry_at, now);
    return is_usable ? pool : CHOICE_NONE;
}

struct mono_time choice_retry_at(const struct pool_choice *choice, uint32_t refusing)
{
    struct mono_time next = MONO_NEVER;
    for (size_t i = 0; i < choice->count; i++) {
        if ((refusing >> i & 1) == 0)
            next = mono_min(next, choice->pools[i].retry_at);
    }
    return next;
}
