#include "node/mining/upstream/answers.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"

#define SAMPLE_MS       5000
#define SAMPLES         20
#define SUSPECT_SAMPLES 12
// A vote rests on few samples, so that a slow miner soon notices a pool that has turned bad.
#define VOTE_SAMPLES 5
#define VOTE_MS      1800000 // after its last answer, a miner has no vote
// A miner with so many good samples in a row, the last one so recent, proves that the pool works.
#define PROOF_SAMPLES 8
#define PROOF_MS      300000
// A single suspect waits so long for the first answers of the other miners. Some never have any,
// because they are too small for the pool's difficulty.
#define WITNESS_MS 300000

struct miner_answers {
    uint64_t id;
    uint32_t bad;                   // a bit for each sample; the lowest is the newest
    unsigned samples;               // up to SAMPLES
    int64_t surplus;                // rejected less accepted shares in the newest sample
    struct mono_time sample_at;     // when the newest sample began
    struct mono_time suspect_since; // MONO_NEVER: it is no suspect
};

void answers_clear(struct pool_answers *answers)
{
    free(answers->miners);
    *answers = (struct pool_answers){.miners = NULL};
}

static unsigned bad_among_last(const struct miner_answers *miner, unsigned samples)
{
    unsigned count = 0;
    for (unsigned i = 0; i < samples; i++)
        count += miner->bad >> i & 1;
    return count;
}

static bool has_answer_within(const struct miner_answers *miner, int64_t ms, struct now now)
{
    return !mono_is_due(mono_after(miner->sample_at, ms), now);
}

// The position of the miner, or the one at which it belongs.
static size_t position_of(const struct pool_answers *answers, uint64_t id)
{
    size_t low = 0, high = answers->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (answers->miners[middle].id < id)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static struct miner_answers *find(const struct pool_answers *answers, uint64_t id)
{
    size_t i = position_of(answers, id);
    return i < answers->count && answers->miners[i].id == id ? &answers->miners[i] : NULL;
}

// A miner has a new id after each reconnection, so the list would otherwise grow for ever.
static void forget_silent_miners(struct pool_answers *answers, struct now now)
{
    size_t kept = 0;
    for (size_t i = 0; i < answers->count; i++) {
        if (has_answer_within(&answers->miners[i], VOTE_MS, now))
            answers->miners[kept++] = answers->miners[i];
    }
    answers->count = kept;
}

static struct miner_answers *add(struct pool_answers *answers, uint64_t id, struct now now)
{
    if (answers->count == answers->capacity)
        forget_silent_miners(answers, now);
    answers->miners =
        memory_grow(answers->miners, answers->count, &answers->capacity, sizeof(*answers->miners));
    size_t i = position_of(answers, id);
    struct miner_answers *miner = &answers->miners[i];
    memmove(miner + 1, miner, (answers->count++ - i) * sizeof(*miner));
    *miner = (struct miner_answers){.id = id, .suspect_since = MONO_NEVER};
    return miner;
}

bool answers_count(struct pool_answers *answers, uint64_t miner, bool is_rejected, struct now now)
{
    struct miner_answers *own = find(answers, miner);
    if (own == NULL)
        own = add(answers, miner, now);
    if (own->samples == 0 || !has_answer_within(own, SAMPLE_MS, now)) {
        own->bad <<= 1;
        own->samples += own->samples < SAMPLES ? 1 : 0;
        own->surplus = 0;
        own->sample_at = now.mono;
    }
    own->surplus += is_rejected ? 1 : -1;
    own->bad = (own->bad & ~1u) | (own->surplus > 0 ? 1 : 0);
    bool is_suspect = bad_among_last(own, SAMPLES) >= SUSPECT_SAMPLES;
    own->suspect_since = is_suspect ? mono_min(own->suspect_since, now.mono) : MONO_NEVER;
    // A verdict visits all miners, which is too much work for each share.
    if (!is_suspect || !is_rejected || !mono_is_due(answers->judge_at, now))
        return false;
    answers->judge_at = mono_after(now.mono, SAMPLE_MS);
    return true;
}

static bool proves_pool(const struct miner_answers *miner, struct now now)
{
    return miner->samples >= PROOF_SAMPLES && bad_among_last(miner, PROOF_SAMPLES) == 0 &&
           has_answer_within(miner, PROOF_MS, now);
}

bool answers_blame_pool(const struct pool_answers *answers, const uint64_t *miners, size_t count,
                        struct now now)
{
    size_t against = 0, in_favour = 0;
    bool has_waited = count == 1;
    for (size_t i = 0; i < count; i++) {
        const struct miner_answers *miner = find(answers, miners[i]);
        if (miner == NULL || !has_answer_within(miner, VOTE_MS, now))
            continue;
        // A proof outweighs all votes, because a hostile miner can open many connections.
        if (proves_pool(miner, now))
            return false;
        unsigned bad = bad_among_last(miner, VOTE_SAMPLES);
        if (2 * bad > VOTE_SAMPLES)
            against++;
        else if (bad < miner->samples)
            in_favour++;
        has_waited = has_waited || mono_is_due(mono_after(miner->suspect_since, WITNESS_MS), now);
    }
    return against > in_favour && (against > 1 || has_waited);
}
