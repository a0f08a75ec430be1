#include "node/mining/upstream/pool_list.h"
#include <assert.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#define NODES_TRIED 4 // The own pool has failed only when so many of its nodes have.
#define STUCK_MS    120000
// Without a new job, the terms of a pool count as unknown after these times, and it is tried again.
#define ROOM_KNOWN_MS 120000
#define MASK_KNOWN_MS 600000

// Returns false for an entry that the list leaves out.
static bool read_url(const struct pool_list *list, const char *text, struct pool_url *url)
{
    struct error wrong;
    bool is_valid = pool_url_parse(text, url, &wrong);
    assert(is_valid); // The configuration has been checked.
    return !(url->is_own_pool && list->skips_own_pool);
}

// True if the owner has put {worker} into a pattern. The default upstream-user does not count.
static bool names_workers(const struct config *config)
{
    return strstr(config->upstream_password, UPSTREAM_WORKER) != nullptr ||
           (strstr(config->upstream_user, UPSTREAM_WORKER) != nullptr &&
            config_has_upstream_user(config));
}

bool pool_list_matches(const struct pool_list *list, const struct config *config)
{
    size_t count = 0;
    for (size_t i = 0; i < config->upstream_url.count; i++) {
        struct pool_url url;
        const char *text = config->upstream_url.items[i];
        if (read_url(list, text, &url) && strcmp(text, list->items[count++].text) != 0)
            return false;
    }
    return count == list->count && strcmp(config->upstream_user, list->patterns.user) == 0 &&
           strcmp(config->upstream_password, list->patterns.password) == 0 &&
           names_workers(config) == list->names_workers;
}

void pool_list_read(struct pool_list *list, const struct config *config, struct now now)
{
    memset(list->items, 0, sizeof(list->items));
    list->count = 0;
    list->has_own_pool = list->has_other_pool = false;
    for (size_t i = 0; i < config->upstream_url.count; i++) {
        struct pool_url url;
        if (!read_url(list, config->upstream_url.items[i], &url))
            continue;
        struct listed_pool *pool = &list->items[list->count++];
        pool->url = url;
        pool->unmarked_at = MONO_NEVER;
        snprintf(pool->text, sizeof(pool->text), "%s", config->upstream_url.items[i]);
        pool->warnings = (struct pool_warnings){.all = &list->warnings, .url = pool->text};
        list->has_own_pool = list->has_own_pool || pool->url.is_own_pool;
        list->has_other_pool = list->has_other_pool || !pool->url.is_own_pool;
    }
    list->names_workers = names_workers(config);
    struct credentials *patterns = &list->patterns;
    snprintf(patterns->user, sizeof(patterns->user), "%s", config->upstream_user);
    snprintf(patterns->password, sizeof(patterns->password), "%s", config->upstream_password);
    if (list->count > 0)
        choice_init(&list->choice, list->count, now);
}

bool pool_list_has_fixed_user(const struct pool_list *list)
{
    return list->has_other_pool && !credentials_pay_miner(&list->patterns);
}

bool pool_list_has_fixed_payee(const struct pool_list *list)
{
    return pool_list_has_fixed_user(list) ||
           (list->has_other_pool && list->payees.settings.names_payee);
}

bool pool_list_bars(const struct pool_list *list, const struct script *payout, struct now now)
{
    return pool_list_has_fixed_payee(list) && !payees_allow(&list->payees, payout, now);
}

void pool_list_note_job(struct pool_list *list, size_t pool, const struct upstream_job *job,
                        bool is_first, struct now now)
{
    struct listed_pool *state = &list->items[pool];
    if (state->terms.version_mask != job->version_mask ||
        state->terms.room != job->extranonce2_size)
        error_clear(&state->warnings.terms);
    state->terms = terms_of(job);
    state->mask_until = mono_after(now.mono, MASK_KNOWN_MS);
    state->room_until = mono_after(now.mono, ROOM_KNOWN_MS);
    if (!is_first)
        return;
    choice_worked(&list->choice, pool, now);
    error_clear(&state->warnings.failure);
    state->nodes_failed = 0;
}

bool pool_list_note_block(struct listed_pool *pool, const struct hash256 *block, bool is_old,
                          struct now now)
{
    if (is_old && !hash_equal(block, &pool->old_block)) {
        pool->old_block = *block;
        pool->stuck_at = mono_after(now.mono, STUCK_MS);
    }
    return !hash_is_zero(block) && hash_equal(block, &pool->old_block) &&
           mono_is_due(pool->stuck_at, now);
}

bool pool_list_note_failure(struct pool_list *list, size_t pool, struct mono_time opened_at,
                            bool is_failed_redirect, struct now now)
{
    struct listed_pool *state = &list->items[pool];
    // The own pool has other nodes, and the next connection is to one of them.
    if (state->url.is_own_pool && ++state->nodes_failed % NODES_TRIED != 0)
        return false;
    // Usually a pool has not failed while it serves other logins. But failed redirections hit one
    // login after the other, so that some always have a job.
    if (state->connections == 0 || is_failed_redirect)
        choice_failed(&list->choice, pool, opened_at, now);
    return true;
}

// A pool that takes no shares still sends jobs, so a test would find that it works: only the
// suspension keeps the miners away.
void pool_list_suspend(struct pool_list *list, size_t pool, const char *reason, struct now now)
{
    warnings_failed(&list->items[pool].warnings, UPSTREAM_REJECTING, reason);
    choice_suspend(&list->choice, pool, now);
    list->items[pool].was_suspended = true;
}

// Unknown terms are assumed to suit, so that the login tries the pool.
enum stratum_lack pool_list_find_lack(const struct listed_pool *pool,
                                      const struct pool_needs *needs, struct now now,
                                      struct error *reason)
{
    const struct pool_terms known = {
        .room = mono_is_due(pool->room_until, now) ? SIZE_MAX : pool->terms.room,
        .version_mask = mono_is_due(pool->mask_until, now) ? UINT32_MAX : pool->terms.version_mask,
        .difficulty = INFINITY};
    return terms_find_lack(&known, &needs->miners, needs->rolled, reason);
}

size_t pool_list_choose(const struct pool_list *list, const struct pool_needs *needs,
                        struct now now)
{
    uint32_t excluded = needs->refusing;
    // The present connection suits the login, whatever terms other connections have.
    for (size_t i = 0; i < list->count; i++) {
        if (i != needs->present &&
            pool_list_find_lack(&list->items[i], needs, now, nullptr) != STRATUM_LACKS_NOTHING)
            excluded |= 1u << i;
    }
    // A login that cannot use the chosen pool stays at its present one. Only pools before the
    // chosen one are tested, so it would otherwise return to a failed pool after each wait.
    if ((excluded >> list->choice.current & 1) != 0 && needs->present != CHOICE_NONE)
        excluded |= (excluded >> needs->present & 1) == 0 ? ~(1u << needs->present) : 0;
    return choice_pool_for(&list->choice, excluded, now);
}

// The earlier time, unless `at` has passed.
static struct mono_time sooner(struct mono_time next, struct mono_time at, struct now now)
{
    return mono_is_due(at, now) ? next : mono_min(next, at);
}

struct mono_time pool_list_deadline(const struct pool_list *list, const struct pool_needs *needs,
                                    struct now now)
{
    struct mono_time next = MONO_NEVER;
    for (size_t i = 0; i < list->count; i++) {
        const struct listed_pool *pool = &list->items[i];
        // A pool whose wait ends may be better than the login's present one.
        next = sooner(next, choice_retry_at(&list->choice, needs->refusing | ~(1u << i)), now);
        // The miners of a split wait indefinitely for a suitable pool, so look again when its terms
        // expire.
        if (needs->present == CHOICE_NONE)
            next = sooner(sooner(next, pool->room_until, now), pool->mask_until, now);
    }
    return next;
}
