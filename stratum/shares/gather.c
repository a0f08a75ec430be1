#include "stratum/shares/gather.h"

#include "node/base/memory.h"
#include "stratum/feeds/feeds.h"
#include "stratum/shares/submit.h"

// Reading and answering a single share costs more than checking it. If the node pauses between
// reads, one read and one write serve several shares of a proxy. The pause also delays a share that
// is a block, so only large sites pause, which need to save the processor time.
#define PAUSE_FROM_MINERS   10000
#define PAUSE_MINERS_PER_MS 5000
#define PAUSE_MS_MAX        8

// A miner on the old block loses all of its work, while a share that waits keeps its credit. So
// shares yield to the jobs of a new block, but only while they are far from becoming stale.
#define YIELD_JOBS_PER_MS 128 // about what one core sends, so that the wait ends with the jobs
#define YIELD_MS_MAX      100
#define YIELD_UNTIL_MS    (FEED_UNDER_WAY_MS / 3)

// The channel pointers stay valid: any code that can close a channel calls gather_check first, and
// engine_leave frees no channel before that call.
struct gathered {
    size_t count;
    struct gathered_share {
        struct channel *channel;
        struct submit submit;  // holds its job
        struct user_name user; // if it is not the channel's
        struct hash256 root;
    } shares[GATHER_SHARES_MAX];
};

bool gather_add(struct channel *channel, const struct submit *submit)
{
    struct stratum *stratum = channel->session->engine;
    if (!stratum->is_gathering)
        return false;
    struct gathered_share *share = &stratum->gathered->shares[stratum->gathered->count++];
    share->channel = channel;
    share->submit = *submit;
    submit->sent.job->refs++;
    if (submit->user != nullptr && submit->user != &channel->user) {
        share->user = *submit->user;
        share->submit.user = &share->user;
    }
    if (submit->solution.root != nullptr) {
        share->root = *submit->solution.root;
        share->submit.solution.root = &share->root;
    }
    if (stratum->gathered->count == GATHER_SHARES_MAX)
        gather_check(stratum);
    return true;
}

// Computes the root of the first share, and those of later ones with the same work.
static void find_roots(struct gathered_share *shares, size_t shares_count)
{
    const struct workbase *work = shares->submit.sent.job->work;
    struct gathered_share *chosen[ROOTS_MAX];
    struct roots_message coinbases[ROOTS_MAX];
    struct hash256 roots[ROOTS_MAX];
    size_t count = 0;
    for (size_t i = 0; i < shares_count && count < ROOTS_MAX; i++) {
        const struct submit *submit = &shares[i].submit;
        if (submit->solution.root != nullptr || submit->sent.job->work != work)
            continue;
        job_coinbase_message(submit->sent.job, submit->solution.extranonce, &coinbases[count]);
        chosen[count++] = &shares[i];
    }
    workbase_roots(work, coinbases, count, roots);
    for (size_t i = 0; i < count; i++) {
        chosen[i]->root = roots[i];
        chosen[i]->submit.solution.root = &chosen[i]->root;
    }
}

// Checks the first ROOTS_MAX shares.
static void check_some(struct stratum *stratum, struct gathered_share *shares, size_t shares_count)
{
    size_t count = shares_count < ROOTS_MAX ? shares_count : ROOTS_MAX;
    struct roots_message headers[ROOTS_MAX];
    struct hash256 hashes[ROOTS_MAX];
    for (size_t i = 0; i < count; i++) {
        struct submit *submit = &shares[i].submit;
        if (submit->solution.root == nullptr)
            find_roots(shares + i, shares_count - i);
        job_header(submit->sent.job, &submit->solution, submit->header);
        headers[i] = (struct roots_message){.middle = submit->header, .middle_size = HEADER_SIZE};
        headers[i].begun = sha256_init();
    }
    roots_hash(roots_find_engine(count), headers, count, hashes);
    for (size_t i = 0; i < count; i++) {
        submit_hashed(shares[i].channel, &shares[i].submit, &hashes[i]);
        engine_release_job(stratum, shares[i].submit.sent.job);
    }
}

void gather_check(struct stratum *stratum)
{
    struct gathered *gathered = stratum->gathered;
    if (!stratum->is_gathering)
        return;
    stratum->is_gathering = false; // a verdict can lead here again
    for (size_t i = 0; i < gathered->count; i += ROOTS_MAX)
        check_some(stratum, gathered->shares + i, gathered->count - i);
    gathered->count = 0;
    stratum->is_gathering = true;
}

void gather_begin(struct stratum *stratum)
{
    stratum->is_gathering = !stratum->algorithm->is_slow; // slow hashes run on worker threads
    if (stratum->is_gathering && stratum->gathered == nullptr)
        stratum->gathered = memory_new(1, sizeof(*stratum->gathered));
}

unsigned gather_end(struct stratum *stratum, struct now now)
{
    engine_enter(stratum, now);
    gather_check(stratum);
    stratum->is_gathering = false;
    engine_leave(stratum);
    size_t miners = stratum->channels_authorized;
    size_t ms = miners > PAUSE_FROM_MINERS ? miners / PAUSE_MINERS_PER_MS : 0;
    return ms < PAUSE_MS_MAX ? (unsigned)ms : PAUSE_MS_MAX;
}

unsigned gather_yield_ms(const struct stratum *stratum)
{
    const struct offers *offers = &stratum->offers;
    if (stratum->channels_authorized <= PAUSE_FROM_MINERS ||
        offers->next >= offers->queue.first_count ||
        stratum->now.mono.ms - stratum->own->era_begun.ms >= YIELD_UNTIL_MS)
        return 0;
    size_t ms = (offers->queue.first_count - offers->next) / YIELD_JOBS_PER_MS;
    return ms < YIELD_MS_MAX ? (unsigned)ms : YIELD_MS_MAX;
}
