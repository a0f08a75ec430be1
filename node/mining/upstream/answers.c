#include "node/mining/upstream/answers.h"

#define SAMPLE_MS   5000
#define SAMPLES     20
#define BAD_SAMPLES 12
#define FORGET_MS   3600000

void answers_count(struct answers *answers, bool is_lost, struct now now)
{
    if (mono_is_due(answers->ends_at, now)) {
        answers->bad <<= 1;
        answers->surplus = 0;
        answers->ends_at = mono_after(now.mono, SAMPLE_MS);
    }
    answers->surplus += is_lost ? 1 : -1;
    answers->bad = (answers->bad & ~1u) | (answers->surplus > 0 ? 1 : 0);
}

void answers_count_outage(struct answers *answers, int64_t ms, struct now now)
{
    if (ms < SAMPLE_MS)
        return;
    // A small miner may send no share for days, and its rare outages must not add up.
    if (mono_is_due(mono_after(answers->ends_at, FORGET_MS), now))
        answers->bad = 0;
    for (; ms >= SAMPLE_MS; ms -= SAMPLE_MS)
        answers->bad = answers->bad << 1 | 1;
    answers->ends_at = now.mono;
}

bool answers_are_losing(const struct answers *answers)
{
    return (answers->bad & 3) == 3;
}

bool answers_fail(const struct answers *answers)
{
    unsigned count = 0;
    for (unsigned i = 0; i < SAMPLES; i++)
        count += answers->bad >> i & 1;
    return count >= BAD_SAMPLES;
}
