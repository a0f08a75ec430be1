#include "node/mining/upstream/answers.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"

#define SAMPLE_MS       5000
#define SAMPLES         20
#define SUSPECT_SAMPLES 12
// A miner's vote uses only its last few samples, so that even a slow miner soon notices a pool that
// has turned bad.
#define VOTE_SAMPLES 5
#define VOTE_MS      1800000 // after its last answer, a miner has no vote
// A miner with so many good samples in a row, the last one so recent, proves that the pool works.
#define PROOF_SAMPLES 8
#define PROOF_MS      300000
// A single suspect waits so long for the first answers of the other miners. Some never have any,
// because they are too small for the pool's difficulty.
#define WITNESS_MS 300000
// The pool can be blamed without a suspect if CROWD_MINERS miners have a bad last sample that is
// younger than CROWD_MS.
#define CROWD_MINERS 12
#define CROWD_MS     300000

#define SECTION_BITS 8
#define SECTIONS     (1u << SECTION_BITS)
#define FORGET_FROM  64 // silent miners are forgotten only from this number of miners on
#define SWEEP_VISITS 16 // least number of sections and miners swept for each new miner

struct miner_answers {
    uint64_t id;
    struct answer_samples samples;
    struct mono_time suspect_since; // MONO_NEVER: it is no suspect
};

// A bucket of the hash table. Inserting a miner moves only the entries of its section. Unlike a
// map, the sections are freed without visiting each miner.
struct answers_section {
    struct miner_answers *miners; // sorted by id
    size_t count, capacity;
};

void answers_clear(struct pool_answers *answers)
{
    for (size_t i = 0; answers->sections != NULL && i < SECTIONS; i++)
        free(answers->sections[i].miners);
    free(answers->sections);
    *answers = (struct pool_answers){.sections = NULL};
}

static unsigned bad_among_last(const struct answer_samples *samples, unsigned last)
{
    unsigned count = 0;
    for (unsigned i = 0; i < last; i++)
        count += samples->bad >> i & 1;
    return count;
}

static bool are_suspect(const struct answer_samples *samples)
{
    return bad_among_last(samples, SAMPLES) >= SUSPECT_SAMPLES;
}

static void sample(struct answer_samples *samples, bool is_rejected, struct now now)
{
    if (samples->count == 0 || mono_is_due(mono_after(samples->began_at, SAMPLE_MS), now)) {
        samples->bad <<= 1;
        samples->count += samples->count < SAMPLES ? 1 : 0;
        samples->surplus = 0;
        samples->began_at = now.mono;
    }
    samples->surplus += is_rejected ? 1 : -1;
    samples->bad = (samples->bad & ~1u) | (samples->surplus > 0 ? 1 : 0);
}

static bool has_answer_within(const struct miner_answers *miner, int64_t ms, struct now now)
{
    return !mono_is_due(mono_after(miner->samples.began_at, ms), now);
}

// Fibonacci hashing: the ids are counters of the node.
static struct answers_section *section_of(const struct pool_answers *answers, uint64_t id)
{
    return &answers->sections[(id * UINT64_C(0x9e3779b97f4a7c15)) >> (64 - SECTION_BITS)];
}

// The position of the miner, or the one at which it belongs.
static size_t position_of(const struct answers_section *section, uint64_t id)
{
    size_t low = 0, high = section->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (section->miners[middle].id < id)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static struct miner_answers *find(const struct pool_answers *answers, uint64_t id)
{
    if (answers->sections == NULL)
        return NULL;
    const struct answers_section *section = section_of(answers, id);
    size_t i = position_of(section, id);
    return i < section->count && section->miners[i].id == id ? &section->miners[i] : NULL;
}

// A miner has a new id after each reconnection, so the list would otherwise grow for ever.
static void forget_silent_miners(struct pool_answers *answers, struct now now)
{
    for (size_t visits = 0; visits < SWEEP_VISITS;) {
        answers->swept = (answers->swept + 1) % SECTIONS;
        struct answers_section *section = &answers->sections[answers->swept];
        size_t kept = 0;
        for (size_t i = 0; i < section->count; i++) {
            if (has_answer_within(&section->miners[i], VOTE_MS, now))
                section->miners[kept++] = section->miners[i];
        }
        visits += 1 + section->count;
        answers->count -= section->count - kept;
        section->count = kept;
    }
}

static struct miner_answers *add(struct pool_answers *answers, uint64_t id, struct now now)
{
    if (answers->sections == NULL)
        answers->sections = memory_new(SECTIONS, sizeof(*answers->sections));
    struct answers_section *section = section_of(answers, id);
    if (answers->count >= FORGET_FROM)
        forget_silent_miners(answers, now);
    section->miners =
        memory_grow(section->miners, section->count, &section->capacity, sizeof(*section->miners));
    size_t i = position_of(section, id);
    struct miner_answers *miner = &section->miners[i];
    memmove(miner + 1, miner, (section->count++ - i) * sizeof(*miner));
    answers->count++;
    *miner = (struct miner_answers){.id = id, .suspect_since = MONO_NEVER};
    return miner;
}

bool answers_count(struct pool_answers *answers, uint64_t miner, bool is_rejected, struct now now)
{
    struct miner_answers *own = find(answers, miner);
    if (own == NULL)
        own = add(answers, miner, now);
    sample(&own->samples, is_rejected, now);
    sample(&answers->all, is_rejected, now);
    bool is_suspect = are_suspect(&own->samples);
    own->suspect_since = is_suspect ? mono_min(own->suspect_since, now.mono) : MONO_NEVER;
    // A verdict visits all miners, which is too much work for each share.
    if (!(is_suspect || are_suspect(&answers->all)) || !is_rejected ||
        !mono_is_due(answers->judge_at, now))
        return false;
    answers->judge_at = mono_after(now.mono, SAMPLE_MS);
    return true;
}

bool answers_suspect_miner(const struct pool_answers *answers, uint64_t miner)
{
    const struct miner_answers *own = find(answers, miner);
    return own != NULL && are_suspect(&own->samples);
}

static bool proves_pool(const struct miner_answers *miner, struct now now)
{
    return miner->samples.count >= PROOF_SAMPLES &&
           bad_among_last(&miner->samples, PROOF_SAMPLES) == 0 &&
           has_answer_within(miner, PROOF_MS, now);
}

void answers_vote(const struct pool_answers *answers, uint64_t miner, struct now now,
                  struct pool_votes *votes)
{
    const struct miner_answers *own = find(answers, miner);
    votes->miners++;
    if (own == NULL || !has_answer_within(own, VOTE_MS, now))
        return;
    unsigned bad = bad_among_last(&own->samples, VOTE_SAMPLES);
    if (2 * bad > VOTE_SAMPLES)
        votes->against++;
    else if (bad < own->samples.count)
        votes->in_favour++;
    votes->has_proof |= proves_pool(own, now);
    votes->has_waited |= mono_is_due(mono_after(own->suspect_since, WITNESS_MS), now);
    votes->has_suspect |= are_suspect(&own->samples);
    if (has_answer_within(own, CROWD_MS, now)) {
        votes->recent++;
        votes->recent_bad += bad_among_last(&own->samples, 1);
    }
}

bool answers_blame_pool(const struct pool_answers *answers, const struct pool_votes *votes)
{
    // A proof outweighs all votes, because a hostile miner can open many connections.
    if (votes->has_proof)
        return false;
    if (are_suspect(&answers->all) && votes->recent_bad >= CROWD_MINERS &&
        2 * votes->recent_bad > votes->recent)
        return true;
    return votes->has_suspect && votes->against > votes->in_favour &&
           (votes->against > 1 || votes->has_waited || votes->miners == 1);
}
