#include "stratum/shares/submit.h"

#include <string.h>
#include "node/coin/coinbase.h"
#include "node/coin/pow/sha256.h"
#include "node/coin/pow/target.h"
#include "stratum/admission/admission.h"
#include "stratum/feeds/feeds.h"
#include "stratum/jobs/ntime.h"
#include "stratum/jobs/jobs.h"
#include "stratum/shares/advice.h"
#include "stratum/shares/hashing.h"
#include "stratum/shares/rolling.h"

// Full nodes refuse a block whose time is further ahead of their clocks.
#define TIME_AHEAD_MAX 7200 // seconds

#define SPOILED_SHIFT        16   // a hash that misses by this many bits is that of another header
#define ROUNDING_MAX         1e-9 // relative error of a difficulty, with a wide margin
#define REJECTS_RESEND_MS    60000
#define REJECTS_RECONNECT_MS 120000
#define REJECTS_DROP_MS      180000

// The effect of refused shares on the ban score.
static const struct verdict_row {
    enum ban_offence offence;
    bool is_offence;
} rows[STRATUM_VERDICTS_COUNT] = {
    [STRATUM_MALFORMED] = {BAN_SHARE_MALFORMED, true},
    [STRATUM_TIME_INVALID] = {BAN_SHARE_INVALID, true},
    [STRATUM_VERSION_INVALID] = {BAN_SHARE_INVALID, true},
    [STRATUM_DUPLICATE] = {BAN_SHARE_INVALID, true},
    [STRATUM_LOW_DIFFICULTY] = {BAN_SHARE_INVALID, true},
};

static bool is_time_valid(const struct stratum *stratum, const struct sent_job *sent, uint32_t time)
{
    int64_t now = wall_seconds(stratum->now.wall);
    // The job's time can come from the daemon's clock, which may be ahead of this one.
    int64_t latest = (now > sent->time ? now : sent->time) + TIME_AHEAD_MAX;
    if (sent->job->commitment.is_fast)
        latest = job_time_fast_max(sent->time, stratum->now.wall);
    return time >= sent->job->work->min_time && time <= latest &&
           time <= sent->job->commitment.time_max;
}

// The share-chain fully credits late work on the previous block, so accept shares that were already
// under way when the new block arrived.
static bool is_stale(const struct stratum *stratum, const struct job *job)
{
    const struct stratum_feed *feed = job->work->feed;
    uint64_t blocks = feed->era - job->work->era;
    int64_t passed_ms = stratum->now.mono.ms - feed->era_begun.ms;
    return blocks >= FEED_ERAS_STALE || (blocks > 0 && passed_ms > FEED_UNDER_WAY_MS);
}

// The checks that need no hash, cheapest first.
static enum stratum_verdict submit_check(const struct channel *channel, struct submit *submit)
{
    const struct stratum *stratum = channel->session->engine;
    const struct job_solution *solution = &submit->solution;
    const struct job *job = submit->sent.job;
    if (is_stale(stratum, job))
        return STRATUM_STALE;
    if (!is_time_valid(stratum, &submit->sent, solution->time))
        return STRATUM_TIME_INVALID;
    uint32_t rollable = rolling_allowed(channel->session) & ~job->work->version_fixed;
    if (((solution->version ^ job->work->version) & ~rollable) != 0)
        return STRATUM_VERSION_INVALID;
    return STRATUM_ACCEPTED;
}

static struct duplicates_key key_of(const struct submit *submit)
{
    const struct job_solution *solution = &submit->solution;
    struct duplicates_key key = {
        .time = solution->time, .nonce = solution->nonce, .version = solution->version};
    memcpy(&key.extranonce2, solution->extranonce + submit->sent.extranonce.fixed,
           EXTRANONCE2_SIZE);
    return key;
}

// Reacts to a miner that sends only rejected shares: a new job after one minute, in case it works
// on an old one; client.reconnect after two, or a disconnect if that message harms the miner;
// disconnect after three.
static void count_reject(struct channel *channel)
{
    int64_t now = channel->session->engine->now.mono.ms;
    if (channel->rejects_since.ms == MONO_NEVER.ms) {
        channel->rejects_since.ms = now;
        channel->reject_tier = 0;
        return;
    }
    int64_t passed = now - channel->rejects_since.ms;
    if (passed >= REJECTS_DROP_MS) {
        channel_end(channel, STRATUM_CLOSE_INVALID_SHARES);
    } else if (passed >= REJECTS_RECONNECT_MS && channel->reject_tier < 2) {
        channel->reject_tier = 2;
        if (channel->session->kind->stalls_at_reconnect)
            channel_end(channel, STRATUM_CLOSE_INVALID_SHARES);
        else if (channel->session->channels_count <= 1) // the other miners of the connection go on
            channel->session->dialect->reconnect(channel->session);
    } else if (passed >= REJECTS_RESEND_MS && channel->reject_tier < 1) {
        channel->reject_tier = 1;
        assign_job(channel, true);
    }
}

static void count(struct stratum *stratum, struct channel *channel, const struct submit *submit,
                  struct stratum_checked_share *checked)
{
    if (checked->difficulty <= 0 && submit->sent.job != nullptr)
        checked->difficulty = submit->sent.difficulty;
    stratum->totals.shares[checked->verdict]++;
    stratum->totals.grains += checked->is_grain ? 1 : 0;
    stratum->totals.blocks += checked->is_block ? 1 : 0;
    checked->worker = "";
    if (channel != nullptr) {
        const struct user_name *user = submit->user != nullptr ? submit->user : &channel->user;
        checked->worker = user->text + user->worker_at;
        checked->ignored_options = channel->ignored_options;
        checked->split_percent = channel->split_percent;
        checked->solo_percent = channel_solo_percent(channel);
        checked->fee_percent = channel_fee_percent(channel);
        checked->foreign_percent = channel_foreign_percent(channel);
        checked->payout = channel->is_authorized ? &channel->payee.payout : nullptr;
        checked->channel = channel->id;
        checked->is_guest = channel->session->peer.is_guest;
        checked->is_nearby = turned_away_is_nearby(&channel->session->peer);
        share_counts_add(&channel->shares, checked->verdict);
        channel->grains += checked->is_grain ? 1 : 0;
        channel->blocks += checked->is_block ? 1 : 0;
        channel->aux_blocks += checked->is_aux_block ? 1 : 0;
        if (channel->session->recorded != nullptr)
            recording_note_verdict(channel->session, submit, checked->verdict);
    }
    stratum->judged = channel;
    stratum->events.share_checked(stratum->events.context, checked);
    stratum->judged = nullptr;
}

static void answer_rejected(struct channel *channel, const struct answer *answer,
                            enum stratum_verdict verdict, bool is_excused)
{
    const struct verdict_row *row = &rows[verdict];
    answers_reject(channel, answer, verdict);
    if (row->is_offence && channel->work_accepted <= 0)
        turned_away_note_invalid(channel, verdict);
    if (row->is_offence && !is_excused)
        session_offend(channel, row->offence, STRATUM_CLOSE_INVALID_SHARES);
    if (verdict != STRATUM_BUSY)
        count_reject(channel);
}

enum stratum_verdict submit_main_offence(const struct share_counts *counts)
{
    double offences[STRATUM_VERDICTS_COUNT];
    for (size_t i = 0; i < STRATUM_VERDICTS_COUNT; i++)
        offences[i] = rows[i].is_offence ? (double)share_counts_get(counts, i) : 0;
    return advice_main_reason(offences);
}

// A faulty chip can report each result hundreds of times. A ban would cost its owner the first
// copies, which are good work.
static void reject_repeat(struct stratum *stratum, struct channel *channel,
                          const struct submit *submit, bool meets_target)
{
    struct stratum_checked_share checked = {.verdict = submit->verdict};
    count(stratum, channel, submit, &checked);
    bool is_excused = meets_target && submit->verdict == STRATUM_DUPLICATE && checked.is_nearby;
    if (channel != nullptr)
        answer_rejected(channel, &submit->answer, submit->verdict, is_excused);
}

void submit_reject(struct channel *channel, const struct submit *submit,
                   enum stratum_verdict verdict)
{
    struct stratum_checked_share checked = {.verdict = verdict};
    gather_check(channel->session->engine);
    if (channel->is_closed)
        return;
    count(channel->session->engine, channel, submit, &checked);
    answer_rejected(channel, &submit->answer, verdict, false);
}

// A device that truncates the coinbase hashes another header, so that none of its shares comes
// close to the target.
static enum screening_share classify_miss(const struct stratum *stratum,
                                          const struct sent_job *sent, const struct hash256 *hash)
{
    struct u256 target = job_target(sent, stratum->algorithm);
    struct u256 value = target_of_hash(hash);
    value = u256_shift_right(&value, SPOILED_SHIFT);
    return u256_compare(&value, &target) > 0 ? SCREENING_SPOILED : SCREENING_MISSED;
}

static void describe_share(const struct channel *channel, const struct submit *submit,
                           const struct hash256 *hash, struct stratum_share *share)
{
    const struct job *job = submit->sent.job;
    share->channel = channel != nullptr ? channel->id : (struct channel_id){};
    share->user = channel != nullptr && submit->user != nullptr ? submit->user->text : "";
    share->owner = job->work->owner;
    share->payee = &job->payee;
    share->commitment = &job->commitment;
    share->prefix = job_prefix(job);
    memcpy(share->header, submit->header, HEADER_SIZE);
    memcpy(share->extranonce, submit->solution.extranonce, COINBASE_EXTRANONCE_SIZE);
    share->hash = *hash;
}

// `reached` is the difficulty of the hash. It decides nearly all shares without the long division
// that the exact target needs.
static bool meets(const struct stratum *stratum, const struct sent_job *sent,
                  const struct hash256 *hash, double reached)
{
    if (reached > sent->difficulty * (1 + ROUNDING_MAX))
        return true;
    bool is_far_below = reached < sent->difficulty * (1 - ROUNDING_MAX);
    struct u256 target =
        is_far_below ? job_target_min(sent->job) : job_target(sent, stratum->algorithm);
    return target_is_met(hash, &target);
}

// The difficulty for which a share counts; 0 if it meets none. Miners apply a new difficulty at
// different times, some at once and some with a later job. A share therefore counts if it meets any
// recently sent difficulty.
static double difficulty_met(const struct stratum *stratum, const struct channel *channel,
                             const struct sent_job *sent, const struct hash256 *hash,
                             double reached)
{
    double best = 0;
    if (meets(stratum, sent, hash, reached))
        return sent->difficulty;
    for (size_t i = 0; channel != nullptr && i < channel->jobs.count; i++) {
        const struct sent_job *other = &channel->jobs.items[i];
        if (other->difficulty > best && meets(stratum, other, hash, reached))
            best = other->difficulty;
    }
    return best;
}

static void accept_work(struct stratum *stratum, struct channel *channel,
                        const struct sent_job *sent, const struct stratum_checked_share *checked,
                        bool is_credited)
{
    double hashes = checked->difficulty * stratum->hashes_per_difficulty;
    rate_add(&stratum->rate, hashes, stratum->now.mono);
    if (sent->job->work->feed != stratum->own)
        rate_add(&stratum->foreign_rate, hashes, stratum->now.mono);
    else if (!sent->job->commitment.is_solo)
        rate_add(&stratum->pool_rate, hashes, stratum->now.mono);
    if (channel == nullptr)
        return;
    rate_add(&channel->rate, hashes, stratum->now.mono);
    if (channel->work_accepted <= 0)
        turned_away_note_first_share(channel);
    channel->work_accepted += hashes;
    channel->share_at = stratum->now.wall;
    channel->rejects_since = MONO_NEVER;
    floor_note_share(channel, checked->hash_difficulty);
    guests_note_share(channel->session);
    // Credited shares never count as a flood, even if another pool credits them.
    if (is_credited)
        session_return_token(channel->session);
    // Shares found before a reconnect do not show the present speed.
    if (channel->is_mining && job_made(sent, stratum->now.mono).ms >= channel->opened.ms)
        vardiff_add_share(&channel->vardiff, checked->difficulty, stratum->now.mono);
    if (stratum->now.mono.ms - stratum->offended_at.ms < BAN_SCORE_MS)
        ban_add_offence(session_entrance(channel->session)->bans, &channel->session->peer.ip,
                        BAN_SHARE_GOOD, stratum->now.mono);
}

// A new job has room for more prints.
static void replace_full_job(struct channel *channel, uint32_t id)
{
    if (channel->jobs.count > 0 && id == channel->jobs.items[0].id && !channel->is_job_due)
        assign_job(channel, false);
}

static void answer_accepted(struct channel *channel, const struct submit *submit, uint64_t sequence)
{
    answers_accept(channel, &submit->answer, sequence);
    if (submit->sent.prints_count >= DUPLICATES_MAX / 4 * 3)
        replace_full_job(channel, submit->sent.id); // before it is full
    assign_adjust(channel);
}

// A solo job without an address on the auxiliary chain has no block there.
static bool is_aux_block(const struct job *job, const struct hash256 *hash)
{
    const struct u256 *target = &job->work->aux_target;
    bool has_block = !job->commitment.is_solo || job->payee.aux.size > 0;
    return has_block && !u256_is_zero(target) && target_is_met(hash, target);
}

struct rolled_bits {
    bool is_forbidden; // the miner may roll them all, but the work forbids some
    bool must_leave;   // they are the first that it has rolled, and its assigned feed forbids some
};

// For a share that meets its target, because only that proves which bits the miner has hashed.
static struct rolled_bits note_rolled_bits(struct channel *channel, const struct submit *submit)
{
    uint32_t rolled = submit->solution.version ^ submit->sent.job->work->version;
    if (channel == nullptr || (rolled & ~rolling_allowed(channel->session)) != 0)
        return (struct rolled_bits){};
    const struct workbase *assigned = channel->assigned->work;
    bool is_news = rolling_note_share(channel->session, rolled);
    return (struct rolled_bits){.is_forbidden = submit->verdict == STRATUM_VERSION_INVALID,
                                .must_leave = is_news && assigned != nullptr &&
                                              (rolled & assigned->version_fixed) != 0};
}

// Returns false if this block has been reported a moment ago.
static bool note_block(struct stratum *stratum, const struct hash256 *hash)
{
    for (size_t i = 0; i < RECENT_BLOCKS; i++) {
        if (hash_equal(&stratum->blocks[i], hash))
            return false;
    }
    if (!hash_is_zero(&stratum->blocks[RECENT_BLOCKS - 1]))
        stratum->blocks_since = mono_after(stratum->now.mono, 1);
    memmove(&stratum->blocks[1], &stratum->blocks[0], (RECENT_BLOCKS - 1) * sizeof(*hash));
    stratum->blocks[0] = *hash;
    return true;
}

// True if the list of recent blocks can show whether this share is a new block. For a repeated
// share it cannot if the work is older than the list, or if a thread is still hashing the first
// copy.
static bool can_tell_if_new(const struct stratum *stratum, const struct submit *submit)
{
    return !submit->is_repeated || (submit->sent.job->work->made.ms >= stratum->blocks_since.ms &&
                                    !hashing_has_header(&stratum->hashing, submit->header));
}

void submit_finish(struct stratum *stratum, struct channel *channel, struct submit *submit,
                   const struct hash256 *hash)
{
    const struct job *job = submit->sent.job;
    struct stratum_share share = {
        .is_block = target_is_met(hash, &job->work->network_target),
        .is_aux_block = is_aux_block(job, hash),
        .is_link = target_is_met(hash, &job->commitment.link_target),
        .is_grain = target_is_met(hash, &job->commitment.grain_target),
        .verdict = submit->verdict,
    };
    submit->is_block = share.is_block || share.is_aux_block;
    bool is_new_block =
        submit->is_block && can_tell_if_new(stratum, submit) && note_block(stratum, hash);
    struct u256 value = target_of_hash(hash);
    double reached = target_to_difficulty(&value, stratum->algorithm);
    double difficulty = difficulty_met(stratum, channel, &submit->sent, hash, reached);
    if (submit->is_repeated && !is_new_block) {
        reject_repeat(stratum, channel, submit, difficulty > 0);
        return;
    }
    if (share.verdict == STRATUM_ACCEPTED && difficulty <= 0)
        share.verdict = STRATUM_LOW_DIFFICULTY;
    else if (share.verdict == STRATUM_ACCEPTED && submit->user == nullptr)
        share.verdict = STRATUM_UNAUTHORIZED;
    uint64_t sequence = 0;
    bool is_good = share.verdict == STRATUM_ACCEPTED;
    const struct rolled_bits rolled =
        difficulty > 0 ? note_rolled_bits(channel, submit) : (struct rolled_bits){};
    // The owner would move the feed's other miners, too. That is needless if this one leaves.
    bool misfits =
        rolled.is_forbidden && !rolled.must_leave && job->work->feed == channel->assigned;
    const struct stratum_feed_events *events = &job->work->feed->events;
    describe_share(channel, submit, hash, &share);
    if (submit->is_block || (share.is_grain && is_good) || misfits)
        sequence = events->share_found(events->context, &share);
    bool is_kept = sequence != STRATUM_NOT_KEPT;
    struct stratum_checked_share checked = {
        .verdict = share.verdict,
        .difficulty = is_good ? difficulty : 0,
        .hash_difficulty = reached,
        .is_own = job->work->feed == stratum->own,
        .is_block = share.is_block,
        .is_aux_block = share.is_aux_block,
        .share = is_good ? &share : nullptr,
    };
    checked.is_grain = share.is_grain && is_good && is_kept && checked.is_own;
    count(stratum, channel, submit, &checked);
    if (is_good)
        accept_work(stratum, channel, &submit->sent, &checked, share.is_grain);
    enum screening_share seen =
        difficulty > 0 ? SCREENING_VALID : classify_miss(stratum, &submit->sent, hash);
    if (channel == nullptr)
        return;
    if (is_good) {
        submit->answer.difficulty = difficulty;
        answer_accepted(channel, submit, is_kept ? sequence : 0);
    } else {
        answer_rejected(channel, &submit->answer, share.verdict,
                        rolled.is_forbidden ||
                            (seen == SCREENING_SPOILED && screening_excuses(channel, job)));
        if (share.verdict == STRATUM_BUSY)
            replace_full_job(channel, submit->sent.id);
    }
    screening_note_share(channel, &submit->sent, seen);
    if (rolled.must_leave && !channel->is_closed)
        feed_move(channel, stratum->own); // The owner chooses a feed for its new need.
}

// Sets the verdict as far as it needs no hash, and keeps the share's print with its job.
static void note_share(struct channel *channel, struct sent_job *kept, struct submit *submit)
{
    struct duplicates_key key = key_of(submit);
    uint64_t print = sent_jobs_print(&key, &channel->session->engine->secret);
    submit->verdict = submit_check(channel, submit);
    submit->is_repeated = sent_jobs_has_print(&channel->jobs, kept, print);
    bool is_noted = !submit->is_repeated && sent_jobs_add_print(&channel->jobs, kept, print);
    submit->sent.prints_count = kept->prints_count;
    if (!is_noted && submit->verdict == STRATUM_ACCEPTED)
        submit->verdict = submit->is_repeated ? STRATUM_DUPLICATE : STRATUM_BUSY;
}

void submit_hashed(struct channel *channel, struct submit *submit, const struct hash256 *hash)
{
    struct sent_job *kept = sent_jobs_find(&channel->jobs, submit->sent.id);
    if (kept == nullptr) { // an earlier share has led to a new job, which has replaced it
        submit_reject(channel, submit, STRATUM_JOB_UNKNOWN);
        return;
    }
    // An earlier share may have closed the channel. Then only a block still counts.
    if (channel->is_closed && !target_is_met(hash, &kept->job->work->network_target) &&
        !is_aux_block(kept->job, hash))
        return;
    note_share(channel, kept, submit);
    submit_finish(channel->session->engine, channel->is_closed ? nullptr : channel, submit, hash);
}

// Each share is hashed, because a refused one may be a block. That includes a duplicate: its print
// can be that of another share.
void submit_share(struct channel *channel, struct submit *submit)
{
    struct stratum *stratum = channel->session->engine;
    struct sent_job *kept = sent_jobs_find(&channel->jobs, submit->sent.id);
    struct job *job = submit->sent.job;
    sent_jobs_prefetch(&channel->jobs, (size_t)(kept - channel->jobs.items));
    if (gather_add(channel, submit))
        return;
    job_header(job, &submit->solution, submit->header);
    note_share(channel, kept, submit);
    job->refs++;
    if (!stratum->algorithm->is_slow) {
        struct hash256 hash;
        sha256d_80(submit->header, &hash);
        submit_finish(stratum, channel, submit, &hash);
    } else if (hashing_request(channel, submit)) {
        return;
    } else {
        submit_reject(channel, submit, STRATUM_BUSY);
    }
    engine_release_job(stratum, job);
}
