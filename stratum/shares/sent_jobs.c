#include "stratum/shares/sent_jobs.h"

#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "stratum/engine.h"

#define PRINTS_STEP  8
#define PRINTS_USUAL 128 // at most, at the usual rate of shares
#define PRINTS_SPARE 32  // a miner at the usual rate of shares then rarely resizes its list
// An item inherits prints from removed items until it has this many. That is an hour of shares at
// the usual rate, and far below DUPLICATES_MAX.
#define PRINTS_INHERITED 1024

static_assert(DUPLICATES_MAX <= (UINT16_MAX - PRINTS_STEP) / LIMIT_SESSION_JOBS * 8 / 9,
              "the capacity of the prints has 16 bits");

static void fit_prints(struct sent_jobs *jobs)
{
    size_t part = jobs->prints_count / 8u;
    jobs->prints_capacity =
        (uint16_t)(jobs->prints_count + (part > PRINTS_STEP ? part : PRINTS_STEP));
    jobs->prints = memory_resize(jobs->prints, jobs->prints_capacity, sizeof(*jobs->prints));
}

static struct sent_job *insert(struct sent_jobs *jobs, size_t index, const struct sent_job *sent)
{
    assert(jobs->count < LIMIT_SESSION_JOBS);
    struct sent_job *item = &jobs->items[index];
    memmove(item + 1, item, (jobs->count++ - index) * sizeof(*item));
    *item = *sent;
    item->prints_count = 0;
    return item;
}

struct sent_job *sent_jobs_add(struct sent_jobs *jobs, const struct sent_job *sent)
{
    return insert(jobs, 0, sent);
}

struct sent_job *sent_jobs_add_oldest(struct sent_jobs *jobs, const struct sent_job *sent)
{
    return insert(jobs, jobs->count, sent);
}

size_t sent_jobs_first_print(const struct sent_jobs *jobs, const struct sent_job *item)
{
    size_t first = jobs->prints_count;
    for (const struct sent_job *each = jobs->items; each <= item; each++)
        first -= each->prints_count;
    return first;
}

static void remove_prints(struct sent_jobs *jobs, const struct sent_job *item)
{
    size_t first = sent_jobs_first_print(jobs, item);
    jobs->prints_count = (uint16_t)(jobs->prints_count - item->prints_count);
    memmove(jobs->prints + first, jobs->prints + first + item->prints_count,
            (jobs->prints_count - first) * sizeof(*jobs->prints));
    if (jobs->prints_count == 0) {
        free(jobs->prints);
        jobs->prints = nullptr;
        jobs->prints_capacity = 0;
    } else if (jobs->prints_capacity - jobs->prints_count > PRINTS_SPARE) {
        fit_prints(jobs);
    }
}

// Copies an item's prints to the next newer item with the same merkle roots, because the miner
// could submit the same shares again for that job.
static void pass_prints_on(struct sent_jobs *jobs, size_t index)
{
    const struct sent_job *item = &jobs->items[index];
    while (index > 0 && !job_has_same_roots(&jobs->items[index - 1], item))
        index--;
    if (index == 0)
        return;
    struct sent_job *heir = &jobs->items[index - 1];
    // Adding prints to the heir does not move this item's prints, which come before them.
    size_t first = sent_jobs_first_print(jobs, item);
    for (size_t i = 0; i < item->prints_count && heir->prints_count < PRINTS_INHERITED; i++)
        (void)sent_jobs_add_print(jobs, heir, jobs->prints[first + i]);
}

struct job *sent_jobs_remove(struct sent_jobs *jobs, size_t index)
{
    struct sent_job *item = &jobs->items[index];
    struct job *job = item->job;
    if (item->prints_count > 0) {
        pass_prints_on(jobs, index);
        remove_prints(jobs, item);
    }
    memmove(item, item + 1, (--jobs->count - index) * sizeof(*item));
    return job;
}

struct sent_job *sent_jobs_find(struct sent_jobs *jobs, uint32_t id)
{
    for (size_t i = 0; i < jobs->count; i++) {
        if (jobs->items[i].id == id)
            return &jobs->items[i];
    }
    return nullptr;
}

void sent_jobs_prefetch(const struct sent_jobs *jobs, size_t index)
{
    if (index >= jobs->count)
        return;
    memory_prefetch(jobs->items[index].job, sizeof(struct job));
    if (jobs->prints_count > 0 && jobs->prints_count <= PRINTS_USUAL)
        memory_prefetch(jobs->prints, jobs->prints_count * sizeof(*jobs->prints));
}

void sent_jobs_prefetch_roots(const struct sent_jobs *jobs)
{
    for (size_t i = 0; i < jobs->count; i++) {
        const struct job *job = jobs->items[i].job;
        memory_prefetch(&job->work, 1);
        memory_prefetch(&job->commitment.share_info_hash, 1);
    }
}

uint64_t sent_jobs_print(const struct duplicates_key *key, const struct job_secret *secret)
{
    return job_keyed_hash(secret, key, offsetof(struct duplicates_key, version) + sizeof(uint32_t));
}

// The jobs are compared only after a print has matched, because reading them misses the CPU cache.
bool sent_jobs_has_print(const struct sent_jobs *jobs, const struct sent_job *item, uint64_t print)
{
    size_t end = jobs->prints_count;
    for (const struct sent_job *each = jobs->items; end > 0; each++) {
        size_t place = engine_find_place(jobs->prints, end - each->prints_count, end, print);
        if (place < end && jobs->prints[place] == print &&
            (each == item || job_is_alike(each->job, item->job)))
            return true;
        end -= each->prints_count;
    }
    return false;
}

bool sent_jobs_add_print(struct sent_jobs *jobs, struct sent_job *item, uint64_t print)
{
    if (item->prints_count == DUPLICATES_MAX)
        return false;
    if (jobs->prints_count == jobs->prints_capacity)
        fit_prints(jobs);
    size_t first = sent_jobs_first_print(jobs, item);
    size_t place = engine_find_place(jobs->prints, first, first + item->prints_count, print);
    memmove(jobs->prints + place + 1, jobs->prints + place,
            (jobs->prints_count - place) * sizeof(print));
    jobs->prints[place] = print;
    jobs->prints_count++;
    item->prints_count++;
    return true;
}
