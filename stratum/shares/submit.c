#include "stratum/shares/submit.h"

#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/coinbase.h"
#include "node/coin/pow/sha256.h"
#include "node/coin/pow/target.h"
#include "stratum/admission/admission.h"
#include "stratum/connections/connections.h"
#include "stratum/feeds/feeds.h"
#include "stratum/jobs/ntime.h"
#include "stratum/jobs/jobs.h"

#define TIME_AHEAD_MAX       7200 // seconds; the consensus limit
#define SPOILED_SHIFT        16   // a hash that misses by this many bits is that of another header
#define ROUNDING_MAX         1e-9 // relative error of a difficulty, with a wide margin
#define REJECTS_RESEND_MS    60000
#define REJECTS_RECONNECT_MS 120000
#define REJECTS_DROP_MS      180000
#define ANSWERS_KEPT         64 // an empty queue with more room frees its memory
#define ANSWERS_MAX          65536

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

// Answers wait until their share is on disk, for one second at most: a full disk must not stop the
// miners. Except on a slower disk, a miner that received `true` keeps its credit after a crash.
// Sequence numbers never decrease and all answers have the same time limit, so one queue serves all
// sessions.
struct held_answer {
    struct channel_id channel;
    uint64_t sequence; // 0: it only waits for the answers before it
    struct mono_time due;
    struct answer answer;
};

static const struct held_answer *oldest(const struct answer_queue *answers)
{
    return &answers->items[answers->order.first];
}

static bool grow(struct answer_queue *answers)
{
    if (answers->capacity >= ANSWERS_MAX)
        return false;
    answers->items =
        ring_grow(&answers->order, answers->items, &answers->capacity, sizeof(*answers->items));
    return true;
}

// Reports by event that an answer was written, unless the session has closed.
static void report_answered(const struct session *session, uint64_t mark)
{
    const struct stratum_events *events = &session->engine->events;
    if (session->state == SESSION_OPEN)
        events->submit_answered(events->context, mark);
}

static void give_answer(struct channel *channel, const struct answer *answer)
{
    channel->session->dialect->accepted(channel, &answer->id, answer->difficulty);
    report_answered(channel->session, answer->mark);
}

static void answer_first(struct stratum *stratum, bool is_saved)
{
    struct answer_queue *answers = &stratum->answers;
    struct held_answer held = answers->items[ring_pop(&answers->order, answers->capacity)];
    struct channel *channel = engine_channel(stratum, held.channel);
    if (channel == NULL)
        return;
    channel->answers_held--;
    stratum->totals.answers_unsaved += is_saved ? 0 : 1;
    give_answer(channel, &held.answer);
}

static void hold_answer(struct channel *channel, const struct answer *answer, uint64_t sequence)
{
    struct stratum *stratum = channel->session->engine;
    struct answer_queue *answers = &stratum->answers;
    if (answer->id.size == 0 || channel->is_closed)
        return;
    // The queue is full: send this answer early rather than another miner's.
    bool has_room = channel->answers_held < LIMIT_SESSION_ANSWERS_HELD &&
                    answers->order.count < guests_part(&channel->session->peer, ANSWERS_MAX) &&
                    (answers->order.count < answers->capacity || grow(answers));
    if (!has_room) {
        stratum->totals.answers_unsaved++;
        give_answer(channel, answer);
        return;
    }
    answers->items[ring_push(&answers->order, answers->capacity)] =
        (struct held_answer){.channel = channel->id,
                             .sequence = sequence,
                             .due = mono_after(stratum->now.mono, stratum->config.answer_hold_ms),
                             .answer = *answer};
    channel->answers_held++;
}

void answers_release(struct stratum *stratum, uint64_t sequence)
{
    struct answer_queue *answers = &stratum->answers;
    while (answers->order.count > 0) {
        const struct held_answer *first = oldest(answers);
        bool is_saved = first->sequence <= sequence;
        if (!is_saved && first->due.ms > stratum->now.mono.ms)
            break;
        answer_first(stratum, is_saved);
    }
    if (answers->order.count == 0 && answers->capacity > ANSWERS_KEPT) {
        free(answers->items);
        *answers = (struct answer_queue){.items = NULL};
    }
}

struct mono_time answers_deadline(const struct stratum *stratum)
{
    return stratum->answers.order.count > 0 ? oldest(&stratum->answers)->due : MONO_NEVER;
}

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
    uint32_t rollable = channel->session->version_mask & ~job->work->version_fixed;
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
// on an old one; client.reconnect after two; disconnect after three.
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
        if (channel->session->channels_count <= 1) // the other miners of the connection go on
            channel->session->dialect->reconnect(channel->session);
    } else if (passed >= REJECTS_RESEND_MS && channel->reject_tier < 1) {
        channel->reject_tier = 1;
        assign_job(channel, true);
    }
}

static void count(struct stratum *stratum, struct channel *channel, const struct submit *submit,
                  struct stratum_checked_share *checked)
{
    if (checked->difficulty <= 0 && submit->sent.job != NULL)
        checked->difficulty = submit->sent.difficulty;
    stratum->totals.shares[checked->verdict]++;
    stratum->totals.grains += checked->is_grain ? 1 : 0;
    stratum->totals.blocks += checked->is_block ? 1 : 0;
    checked->worker = "";
    if (channel != NULL) {
        const struct user_name *user = submit->user != NULL ? submit->user : &channel->user;
        checked->worker = user->text + user->worker_at;
        checked->ignored_options = channel->ignored_options;
        checked->split_percent = channel->split_percent;
        checked->foreign_percent = channel_foreign_percent(channel);
        checked->payout = channel->is_authorized ? &channel->payee.payout : NULL;
        checked->channel = channel->id;
        checked->is_guest = channel->session->peer.is_guest;
        checked->is_nearby = turned_away_is_nearby(&channel->session->peer);
        share_counts_add(&channel->shares, checked->verdict);
        channel->grains += checked->is_grain ? 1 : 0;
        channel->blocks += checked->is_block ? 1 : 0;
        if (channel->session->recorded != NULL)
            recording_note_verdict(channel->session, submit, checked->verdict);
    }
    stratum->judged = channel;
    stratum->events.share_checked(stratum->events.context, checked);
    stratum->judged = NULL;
}

static void answer_rejected(struct channel *channel, const struct answer *answer,
                            enum stratum_verdict verdict, bool is_excused)
{
    const struct verdict_row *row = &rows[verdict];
    channel->session->dialect->rejected(channel, &answer->id, verdict);
    report_answered(channel->session, answer->mark);
    if (row->is_offence && channel->work_accepted <= 0)
        turned_away_add(channel, REBUFF_INVALID_SHARE);
    if (row->is_offence && !is_excused)
        session_offend(channel, row->offence, STRATUM_CLOSE_INVALID_SHARES);
    if (verdict != STRATUM_BUSY)
        count_reject(channel);
}

// A faulty chip can report each result hundreds of times. A ban would cost its owner the first
// copies, which are good work.
static void reject_repeat(struct stratum *stratum, struct channel *channel,
                          const struct submit *submit, bool meets_target)
{
    struct stratum_checked_share checked = {.verdict = submit->verdict};
    count(stratum, channel, submit, &checked);
    bool is_excused = meets_target && submit->verdict == STRATUM_DUPLICATE && checked.is_nearby;
    if (channel != NULL)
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
    share->channel = channel != NULL ? channel->id : (struct channel_id){0};
    share->user = channel != NULL && submit->user != NULL ? submit->user->text : "";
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
    for (size_t i = 0; channel != NULL && i < channel->jobs.count; i++) {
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
    if (channel == NULL)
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
    bool is_behind = channel->answers_held > 0 && channel->session->dialect->accepts_earlier;
    if (sequence > 0 || is_behind)
        hold_answer(channel, &submit->answer, sequence);
    else
        give_answer(channel, &submit->answer);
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

// True if the miner has rolled only version bits that it negotiated, but the work forbids some.
static bool has_forbidden_bits(const struct channel *channel, const struct submit *submit)
{
    uint32_t rolled = submit->solution.version ^ submit->sent.job->work->version;
    return submit->verdict == STRATUM_VERSION_INVALID && channel != NULL &&
           (rolled & ~channel->session->version_mask) == 0;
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

static bool is_header_pending(const struct hashing *hashing, const uint8_t header[HEADER_SIZE]);

// True if the list of recent blocks can show whether this share is a new block. For a repeated
// share it cannot if the work is older than the list, or if a thread is still hashing the first
// copy.
static bool can_tell_if_new(const struct stratum *stratum, const struct submit *submit)
{
    return !submit->is_repeated || (submit->sent.job->work->made.ms >= stratum->blocks_since.ms &&
                                    !is_header_pending(&stratum->hashing, submit->header));
}

// Finishes a submit when its hash is known: reports a block or grain, then answers. channel is NULL
// if it has closed meanwhile.
static void finish(struct stratum *stratum, struct channel *channel, struct submit *submit,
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
    else if (share.verdict == STRATUM_ACCEPTED && submit->user == NULL)
        share.verdict = STRATUM_UNAUTHORIZED;
    uint64_t sequence = 0;
    bool is_good = share.verdict == STRATUM_ACCEPTED;
    bool is_forbidden = difficulty > 0 && has_forbidden_bits(channel, submit);
    const struct stratum_feed_events *events = &job->work->feed->events;
    describe_share(channel, submit, hash, &share);
    if (submit->is_block || (share.is_grain && is_good) || is_forbidden)
        sequence = events->share_found(events->context, &share);
    bool is_kept = sequence != STRATUM_NOT_KEPT;
    struct stratum_checked_share checked = {
        .verdict = share.verdict,
        .difficulty = is_good ? difficulty : 0,
        .hash_difficulty = reached,
        .is_own = job->work->feed == stratum->own,
        .is_block = share.is_block,
        .share = is_good ? &share : NULL,
    };
    checked.is_grain = share.is_grain && is_good && is_kept && checked.is_own;
    count(stratum, channel, submit, &checked);
    if (is_good)
        accept_work(stratum, channel, &submit->sent, &checked, share.is_grain);
    enum screening_share seen =
        difficulty > 0 ? SCREENING_VALID : classify_miss(stratum, &submit->sent, hash);
    if (channel != NULL && is_good) {
        submit->answer.difficulty = difficulty;
        answer_accepted(channel, submit, is_kept ? sequence : 0);
    } else if (channel != NULL) {
        answer_rejected(channel, &submit->answer, share.verdict,
                        is_forbidden ||
                            (seen == SCREENING_SPOILED && screening_excuses(channel, job)));
        if (share.verdict == STRATUM_BUSY)
            replace_full_job(channel, submit->sent.id);
    }
    if (channel != NULL)
        screening_note_share(channel, &submit->sent, seen);
}

static bool request_hash(struct channel *channel, const struct submit *submit);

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
    if (kept == NULL) { // an earlier share has led to a new job, which has replaced it
        submit_reject(channel, submit, STRATUM_JOB_UNKNOWN);
        return;
    }
    // An earlier share may have closed the channel. Then only a block still counts.
    if (channel->is_closed && !target_is_met(hash, &kept->job->work->network_target) &&
        !is_aux_block(kept->job, hash))
        return;
    note_share(channel, kept, submit);
    finish(channel->session->engine, channel->is_closed ? NULL : channel, submit, hash);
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
        finish(stratum, channel, submit, &hash);
    } else if (request_hash(channel, submit)) {
        return;
    } else {
        submit_reject(channel, submit, STRATUM_BUSY);
    }
    engine_release_job(stratum, job);
}

// Pending hashes.
//
// Submits that wait for a worker thread to compute a slow hash. Each holds its job, so a share is
// checked and credited even if the miner has disconnected. Any share can be a block, so none is
// refused because of a high rate. Instead, reading from a miner pauses while it has its maximum of
// pending hashes.

#define SESSION_PENDING_MAX 32

struct pending {
    bool is_used;
    uint32_t serial; // a late result must not match another submit in the same slot
    uint32_t next_free;
    uint64_t session;
    struct channel_id channel;
    struct submit submit;
    struct user_name user; // a copy, because the session can close
    bool is_user_known;
};

static bool is_header_pending(const struct hashing *hashing, const uint8_t header[HEADER_SIZE])
{
    for (uint32_t i = 0; i < hashing->capacity; i++) {
        const struct pending *pending = &hashing->pending[i];
        if (pending->is_used && memcmp(pending->submit.header, header, HEADER_SIZE) == 0)
            return true;
    }
    return false;
}

void hashing_free(struct stratum *stratum)
{
    const struct hashing *hashing = &stratum->hashing;
    for (uint32_t i = 0; i < hashing->capacity; i++) {
        if (hashing->pending[i].is_used)
            engine_release_job(stratum, hashing->pending[i].submit.sent.job);
    }
    free(hashing->pending);
}

static bool grow_pending(struct hashing *hashing, uint32_t capacity_max)
{
    uint32_t capacity = hashing->capacity == 0 ? 16 : hashing->capacity * 2;
    capacity = capacity < capacity_max ? capacity : capacity_max;
    if (capacity <= hashing->capacity)
        return false;
    struct pending *pending = memory_resize(hashing->pending, capacity, sizeof(*pending));
    memset(pending + hashing->capacity, 0, (capacity - hashing->capacity) * sizeof(*pending));
    for (uint32_t i = hashing->capacity; i < capacity; i++) {
        pending[i].next_free = hashing->first_free;
        hashing->first_free = i + 1;
    }
    hashing->pending = pending;
    hashing->capacity = capacity;
    return true;
}

// The limit per session falls as the queue fills, so that heavy users leave room for others. It is
// at least one while the queue has room.
bool hashing_has_room(const struct session *session)
{
    const struct stratum *stratum = session->engine;
    uint64_t most = guests_part(&session->peer, stratum->config.hashes_pending_max);
    uint64_t count = stratum->hashing.count;
    // Submits without a job need no hash.
    if (!stratum->algorithm->is_slow || !session_has_miner(session))
        return true;
    return count < most &&
           session->hashes_pending < (SESSION_PENDING_MAX * (most - count) + most - 1) / most;
}

// Takes ownership of the submit's job. Returns false if too many hashes are pending.
static bool request_hash(struct channel *channel, const struct submit *submit)
{
    struct stratum *stratum = channel->session->engine;
    struct hashing *hashing = &stratum->hashing;
    if (hashing->first_free == 0 && !grow_pending(hashing, stratum->config.hashes_pending_max))
        return false;
    uint32_t index = hashing->first_free - 1;
    struct pending *pending = &hashing->pending[index];
    hashing->first_free = pending->next_free;
    hashing->count++;
    channel->session->hashes_pending++;
    submit->sent.job->work->feed->hashes_pending++;
    pending->is_used = true;
    pending->serial++;
    pending->session = channel->session->id;
    pending->channel = channel->id;
    pending->submit = *submit;
    pending->is_user_known = submit->user != NULL;
    if (submit->user != NULL)
        pending->user = *submit->user;
    uint64_t token = (uint64_t)pending->serial << 32 | (index + 1);
    stratum->events.hash_wanted(stratum->events.context, token, submit->header);
    return true;
}

void hashing_update_waiting(struct session *session)
{
    struct waiting_list *list = &session->engine->hashing.waiting[session->peer.is_guest];
    struct unread_bytes *unread = session->unread;
    if (unread == NULL)
        return;
    if (unread->is_waiting)
        TAILQ_REMOVE(list, unread, waiting);
    unread->is_waiting = session->state != SESSION_CLOSED && unread->at < unread->size &&
                         session->hashes_pending == 0;
    if (unread->is_waiting)
        TAILQ_INSERT_TAIL(list, unread, waiting);
}

// The next session that waits because the queue was full. NULL if none has room.
static struct session *next_waiting(const struct stratum *stratum)
{
    const struct unread_bytes *first = TAILQ_FIRST(&stratum->hashing.waiting[false]);
    if (first == NULL)
        first = TAILQ_FIRST(&stratum->hashing.waiting[true]);
    return first != NULL && hashing_has_room(first->session) ? first->session : NULL;
}

// The queue has room again. Sessions without a pending hash come first, in turn, then the session
// whose hash has arrived.
static void let_in(struct stratum *stratum, struct session *session, uint32_t count_before)
{
    const struct hashing *hashing = &stratum->hashing;
    uint32_t most = stratum->config.hashes_pending_max;
    uint32_t guests_most = guests_part(&(struct stratum_peer){.is_guest = true}, most);
    bool was_full =
        count_before == most || (count_before == guests_most && stratum->guests.count > 0);
    while (was_full && hashing->count < count_before) {
        struct session *next = next_waiting(stratum);
        if (next == NULL)
            break;
        receive_unread(next);
    }
    if (session != NULL && session->unread != NULL && session->state != SESSION_CLOSED)
        receive_unread(session);
}

void hashing_answer(struct stratum *stratum, uint64_t token, const struct hash256 *hash)
{
    struct hashing *hashing = &stratum->hashing;
    uint32_t count_before = hashing->count;
    uint32_t index = (uint32_t)token - 1;
    if (index >= hashing->capacity || !hashing->pending[index].is_used ||
        hashing->pending[index].serial != token >> 32)
        return;
    struct pending pending = hashing->pending[index];
    hashing->pending[index].is_used = false;
    hashing->pending[index].next_free = hashing->first_free;
    hashing->first_free = index + 1;
    hashing->count--;
    struct channel *channel = engine_channel(stratum, pending.channel);
    struct session *session = engine_session(stratum, pending.session);
    if (session != NULL)
        session->hashes_pending--;
    pending.submit.sent.job->work->feed->hashes_pending--;
    pending.submit.user = pending.is_user_known ? &pending.user : NULL;
    finish(stratum, channel, &pending.submit, hash);
    engine_release_job(stratum, pending.submit.sent.job);
    let_in(stratum, session, count_before);
}
