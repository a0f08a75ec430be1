// Jobs and shares of Stratum V2, and the other messages that the engine starts.
#include <float.h>
#include <math.h>
#include "node/coin/pow/target.h"
#include "stratum/jobs/ntime.h"
#include "stratum/jobs/jobs.h"
#include "stratum/login/login.h"
#include "stratum/shares/submit.h"
#include "stratum/v2/session.h"

// Seconds by which a job's time may be raised. A larger step back gets a SetNewPrevHash.
// A raised time must leave job_time_choose room for two more jobs with the same content.
#define TIME_RAISE_MAX 200

// Bitaxe 2.14 and NerdQAxe compute the difficulty from the target in floating point and cut off its
// fraction. Where rounding leaves it just below the whole number, they would send shares that are
// too easy. A target without the bits that a double cannot hold avoids that.
static struct u256 exact_target(const struct channel *channel, const struct sent_job *sent)
{
    const struct pow_algorithm *algorithm = channel->session->engine->algorithm;
    struct u256 target = job_target(sent, algorithm);
    unsigned length = u256_bit_length(&target);
    if (sent->difficulty < 1 || length <= DBL_MANT_DIG ||
        target_to_difficulty(&target, algorithm) >= sent->difficulty)
        return target;
    struct u256 top = u256_shift_right(&target, length - DBL_MANT_DIG);
    return u256_shift_left(&top, length - DBL_MANT_DIG);
}

static struct u256 sent_target(const struct channel *channel, const struct sent_job *sent)
{
    const struct u256 *most = &channel->v2->max_target;
    struct u256 target = exact_target(channel, sent);
    return u256_compare(&target, most) > 0 ? *most : target;
}

static bool has_target(const struct channel *channel, const struct sent_job *sent)
{
    struct u256 target = sent_target(channel, sent);
    return u256_compare(&target, &channel->v2->target) == 0;
}

static void write_opened(struct channel *channel, const struct sent_job *sent)
{
    uint8_t prefix[COINBASE_EXTRANONCE_SIZE];
    size_t rolled = channel->is_standard ? 0 : channel->extranonce.rolled;
    size_t total = (size_t)channel->extranonce.fixed + channel->extranonce.rolled;
    extranonce_write(channel->extranonce, channel->number, nullptr, prefix);
    channel->v2->target = sent_target(channel, sent);
    v2_group_join(channel);
    struct v2_message success = {
        .type = channel->is_standard ? V2_OPEN_STANDARD_CHANNEL_SUCCESS
                                     : V2_OPEN_EXTENDED_CHANNEL_SUCCESS,
        .open_channel_success = {.request_id = channel->v2->request,
                                 .channel_id = channel->v2->number,
                                 .target = channel->v2->target,
                                 .extranonce_size = (uint16_t)rolled,
                                 .extranonce_prefix = {prefix, total - rolled},
                                 .group_channel_id = channel->v2->group_id}};
    v2_session_write(channel->session, &success);
}

// `receiver` is the channel or its group, here and below.
static void write_start(struct channel *channel, uint32_t receiver, const struct sent_job *sent)
{
    struct v2_message start = {.type = V2_SET_NEW_PREV_HASH,
                               .set_new_prev_hash = {.channel_id = receiver,
                                                     .job_id = sent->id,
                                                     .prev_hash = sent->job->work->prev,
                                                     .min_ntime = sent->time,
                                                     .nbits = sent->job->work->bits}};
    v2_session_write(channel->session, &start);
}

static void write_standard_job(struct channel *channel, const struct sent_job *sent,
                               const struct hash256 *root, bool is_future)
{
    channel->v2->root = *root;
    channel->v2->root_job = sent->id;
    channel->v2->has_root = true;
    struct v2_message message = {.type = V2_NEW_JOB,
                                 .new_job = {.channel_id = channel->v2->number,
                                             .job_id = sent->id,
                                             .min_ntime = {!is_future, sent->time},
                                             .version = sent->job->work->version,
                                             .merkle_root = channel->v2->root}};
    v2_session_write(channel->session, &message);
    if (is_future)
        write_start(channel, channel->v2->number, sent);
}

void v2_job_write_batch(struct stratum *stratum)
{
    if (stratum->batch.count == 0)
        return;
    const struct job_batch batch = stratum->batch; // events of the writes may begin the next one
    struct roots_message coinbases[ROOTS_MAX];
    struct hash256 roots[ROOTS_MAX];
    stratum->batch.count = 0;
    for (size_t i = 0; i < batch.count; i++) {
        uint8_t extranonce[COINBASE_EXTRANONCE_SIZE];
        job_complete_extranonce(&batch.items[i].sent, batch.items[i].channel->number, extranonce);
        job_coinbase_message(batch.items[i].sent.job, extranonce, &coinbases[i]);
    }
    workbase_roots(batch.items[0].sent.job->work, coinbases, batch.count, roots);
    for (size_t i = 0; i < batch.count; i++) {
        const struct batched_job *item = &batch.items[i];
        write_standard_job(item->channel, &item->sent, &roots[i], item->is_future);
        engine_release_job(stratum, item->sent.job);
    }
}

static void add_to_batch(struct channel *channel, const struct sent_job *sent, bool is_future)
{
    struct stratum *stratum = channel->session->engine;
    struct job_batch *batch = &stratum->batch;
    while (batch->count == ROOTS_MAX ||
           (batch->count > 0 && batch->items[0].sent.job->work != sent->job->work))
        v2_job_write_batch(stratum);
    sent->job->refs++;
    batch->items[batch->count++] = (struct batched_job){channel, *sent, is_future};
}

static void write_extended_job(struct channel *channel, uint32_t receiver,
                               const struct sent_job *sent, bool is_future)
{
    size_t size_max = job_coinbase_size(sent->job);
    struct buffer before = buffer_init(size_max);
    struct buffer after = buffer_init(size_max);
    job_write_coinbase(sent, channel->number, &before, &after);
    const struct merkle_branch *branch = &sent->job->work->branch;
    struct v2_message message = {
        .type = V2_NEW_EXTENDED_JOB,
        .new_extended_job = {.channel_id = receiver,
                             .job_id = sent->id,
                             .min_ntime = {!is_future, sent->time},
                             .version = sent->job->work->version,
                             .version_rolling_allowed =
                                 sent->job->work->version_fixed != UINT32_MAX,
                             .merkle_path = {branch->hashes, 32 * branch->count},
                             .coinbase_tx_prefix = {before.data, before.size},
                             .coinbase_tx_suffix = {after.data, after.size}}};
    if (before.failed || after.failed)
        session_close(channel->session, STRATUM_CLOSE_MEMORY);
    else
        v2_session_write(channel->session, &message);
    buffer_clear(&before);
    buffer_clear(&after);
}

static void write_target(struct channel *channel, const struct sent_job *sent)
{
    struct u256 target = sent_target(channel, sent);
    if (u256_compare(&target, &channel->v2->target) == 0)
        return;
    struct v2_message message = {
        .type = V2_SET_TARGET,
        .set_target = {.channel_id = channel->v2->number, .maximum_target = target}};
    channel->v2->target = target;
    v2_session_write(channel->session, &message);
}

static void note_sent(struct v2_channel *v2, const struct sent_job *sent)
{
    v2->era = sent->job->work->era;
    v2->time = sent->time;
    v2->bits = sent->job->work->bits;
}

// A group's job has one time for all members. It must suit each of them, because any member may
// already have had the same content in a job of its own (ntime.h).
static void choose_group_time(const struct channel *channel, struct sent_job *sent)
{
    const struct v2_group *group = channel->v2->group;
    for (size_t i = 0; i < group->count; i++) {
        const struct channel *other = group->members[i];
        if (other != channel)
            sent->time = job_time_choose(&other->jobs, sent, channel->session->engine->now);
    }
}

// Gives a job of this channel to the others of its group.
static void share_job(struct channel *channel, const struct sent_job *sent)
{
    // An event of a write may close the channel, which then has no group.
    for (size_t i = 0; !channel->is_closed && i < channel->v2->group->count; i++) {
        const struct v2_group *group = channel->v2->group;
        struct channel *other = group->members[i];
        if (i + 2 < group->count) {
            engine_prefetch_channel(group->members[i + 2]);
            sent_jobs_prefetch(&group->members[i + 1]->jobs, LIMIT_SESSION_JOBS - 1);
        }
        if (other == channel)
            continue;
        struct sent_job same = assign_same(other, sent);
        write_target(other, &same);
        other->difficulty_sent = same.difficulty;
        note_sent(other->v2, sent);
    }
}

// True if the job can follow the channel's last one without a SetNewPrevHash. That message sets the
// bits and the earliest time: clients discard shares with an earlier one.
static bool can_follow(const struct v2_channel *v2, const struct sent_job *sent)
{
    return !v2->is_opening && v2->era == sent->job->work->era &&
           v2->bits == sent->job->work->bits && v2->time <= sent->job->commitment.time_max &&
           v2->time <= (uint64_t)sent->time + TIME_RAISE_MAX;
}

// Raises the job's time to that of the last job of each receiver, because a new work can be older:
// it has the time of its template. Returns false if a receiver needs a SetNewPrevHash instead.
static bool continue_block(const struct channel *channel, bool is_for_all, struct sent_job *sent)
{
    const struct v2_group *group = channel->v2->group;
    uint32_t time = channel->v2->time;
    if (!can_follow(channel->v2, sent))
        return false;
    for (size_t i = 0; is_for_all && i < group->count; i++) {
        const struct channel *other = group->members[i];
        if (!can_follow(other->v2, sent))
            return false;
        time = other->v2->time > time ? other->v2->time : time;
    }
    sent->time = time > sent->time ? time : sent->time;
    return true;
}

// The first job for a block is a "future job", which SetNewPrevHash then starts. Some clients crash
// on another order.
static void write_job(struct channel *channel, struct sent_job *sent, bool)
{
    struct v2_channel *v2 = channel->v2;
    // Another difficulty within a block concerns one channel only.
    bool is_for_all = v2->group != nullptr &&
                      (!can_follow(v2, sent) || has_target(channel, sent)) &&
                      v2_group_can_share(channel);
    if (is_for_all)
        choose_group_time(channel, sent);
    bool is_future = !continue_block(channel, is_for_all, sent);
    uint32_t receiver = is_for_all ? v2->group_id : v2->number;
    if (is_for_all)
        share_job(channel, sent);
    if (v2->is_opening)
        write_opened(channel, sent);
    else
        write_target(channel, sent);
    if (channel->is_standard)
        add_to_batch(channel, sent, is_future);
    else
        write_extended_job(channel, receiver, sent, is_future);
    if (is_future && !channel->is_standard)
        write_start(channel, receiver, sent);
    v2->is_opening = false;
    note_sent(v2, sent);
}

// True if the channel's extranonce can change. A standard channel receives only merkle roots. An
// extended channel is told its extranonce once, with its first job.
static bool has_changed_extranonce(struct channel *channel)
{
    return channel->is_standard || channel->v2->is_opening;
}

static void write_refused(struct channel *channel, const struct request_id *id, const char *,
                          const char *code)
{
    if (id != nullptr)
        v2_channel_write_error(channel->session, v2_request_number(id), code);
    else
        v2_channel_refuse(channel, code);
}

static void write_message(struct session *, const char *)
{
}

static void write_reconnect(struct session *session)
{
    struct v2_message message = {.type = V2_RECONNECT}; // to the same address
    v2_session_write(session, &message);
}

#define TLV_HEAD_SIZE       5
#define FIELD_WORKER_NAME   1
#define WORKER_IDENTITY_MAX (LIMIT_USER_NAME + 34)

static void write_share_error(struct session *session, uint32_t channel, uint32_t share,
                              const char *code)
{
    struct v2_message error = {.type = V2_SUBMIT_ERROR,
                               .submit_error = {.channel_id = channel,
                                                .sequence_number = share,
                                                .error_code = v2_text(code)}};
    v2_session_write(session, &error);
}

// The name of the worker behind an extended channel, from the fields of extensions. Returns false
// if there is none. The specification's example has big-endian numbers, SRI writes little-endian
// ones.
static bool find_worker(const struct v2_bytes *fields, struct v2_bytes *name)
{
    struct reader reader = reader_init(fields->data, fields->size);
    const uint8_t *head;
    while ((head = read_view(&reader, TLV_HEAD_SIZE)) != nullptr) {
        bool is_little = head[0] != 0;
        name->size = is_little ? head[3] | (size_t)head[4] << 8 : head[4] | (size_t)head[3] << 8;
        name->data = read_view(&reader, name->size);
        if (!reader.failed && (head[0] | head[1]) == V2_EXTENSION_WORKERS &&
            head[2] == FIELD_WORKER_NAME)
            return name->size > 0;
    }
    return false;
}

static const struct user_name *find_user(struct channel *channel, const struct v2_message *message,
                                         struct user_name *other)
{
    const struct user_name *user = &channel->user;
    struct v2_bytes worker;
    char text[WORKER_IDENTITY_MAX];
    if (channel->is_standard || !find_worker(&message->remainder, &worker))
        return user;
    struct buffer identity = buffer_init_fixed(text, sizeof(text));
    write_bytes(&identity, user->text, user->address_size);
    write_u8(&identity, '.');
    write_bytes(&identity, worker.data, worker.size);
    struct line_value value = {.kind = LINE_TEXT, .text = text, .size = (uint32_t)identity.size};
    const struct user_name *found =
        identity.failed ? nullptr : login_find_user(channel, &value, other);
    return found != nullptr ? found : user;
}

static enum stratum_verdict read_share(struct channel *channel, const struct v2_message *message,
                                       struct submit *submit)
{
    const struct v2_submit *share = &message->submit;
    struct job_solution *solution = &submit->solution;
    bool is_standard = message->type == V2_SUBMIT_STANDARD;
    size_t rolled = channel->is_standard ? 0 : channel->extranonce.rolled;
    const struct sent_job *sent = sent_jobs_find(&channel->jobs, share->job_id);
    if (sent != nullptr)
        submit->sent = *sent;
    if (is_standard != channel->is_standard || share->extranonce.size != rolled)
        return STRATUM_MALFORMED;
    if (sent == nullptr)
        return STRATUM_JOB_UNKNOWN;
    solution->time = share->ntime;
    solution->nonce = share->nonce;
    solution->version = share->version;
    if (is_standard) {
        const struct v2_channel *v2 = channel->v2;
        job_complete_extranonce(sent, channel->number, solution->extranonce);
        solution->root = v2->has_root && v2->root_job == sent->id ? &v2->root : nullptr;
    } else {
        extranonce_write(submit->sent.extranonce, channel->number, share->extranonce.data,
                         solution->extranonce);
    }
    return STRATUM_ACCEPTED;
}

void v2_share_submit(struct session *session, const struct v2_message *message)
{
    const struct stratum_events *events = &session->engine->events;
    const struct v2_submit *share = &message->submit;
    struct channel *channel = v2_channel_find(session, share->channel_id);
    struct user_name other;
    if (channel == nullptr) {
        gather_check(session->engine); // Earlier shares are answered first.
        if (session->state != SESSION_CLOSED)
            write_share_error(session, share->channel_id, share->sequence_number,
                              "invalid-channel-id");
        return;
    }
    engine_prefetch_channel(channel);
    struct submit submit = {.user = find_user(channel, message, &other),
                            .line = session->engine->totals.lines,
                            .answer = {.id = v2_request_id(share->sequence_number),
                                       .mark = events->submit_arrived(events->context)}};
    enum stratum_verdict verdict = read_share(channel, message, &submit);
    if (verdict == STRATUM_ACCEPTED)
        submit_share(channel, &submit);
    else
        submit_reject(channel, &submit, verdict);
}

// One message acknowledges all shares that are on disk at the same time.
static void write_accepted(struct channel *channel, const struct request_id *id, double difficulty)
{
    struct v2_channel *v2 = channel->v2;
    struct stratum *stratum = channel->session->engine;
    if (v2->shares++ == 0) {
        v2->next_acknowledged = stratum->acknowledged;
        stratum->acknowledged = channel;
    }
    // The order changes if too many answers wait for the disk.
    uint32_t number = v2_request_number(id);
    v2->last_share = number > v2->last_share ? number : v2->last_share;
    v2->difficulty += difficulty;
}

void v2_share_acknowledge(struct stratum *stratum)
{
    while (stratum->acknowledged != nullptr) {
        struct channel *channel = stratum->acknowledged;
        struct v2_channel *v2 = channel->v2;
        double whole = floor(v2->difficulty);
        struct v2_message success = {.type = V2_SUBMIT_SUCCESS,
                                     .submit_success = {.channel_id = v2->number,
                                                        .last_sequence_number = v2->last_share,
                                                        .new_submits_accepted_count = v2->shares,
                                                        .new_shares_sum = (uint64_t)whole}};
        stratum->acknowledged = v2->next_acknowledged;
        v2->shares = 0;
        v2->difficulty -= whole;
        if (!channel->is_closed)
            v2_session_write(channel->session, &success);
    }
}

// The codes of SRI, which devices show to their owners.
static const char *const codes[STRATUM_VERDICTS_COUNT] = {
    [STRATUM_NOT_SUBSCRIBED] = "invalid-channel-id",
    [STRATUM_MALFORMED] = "bad-extranonce-size",
    [STRATUM_JOB_UNKNOWN] = "invalid-job-id",
    [STRATUM_STALE] = "stale-share",
    [STRATUM_TIME_INVALID] = "invalid-share",
    [STRATUM_VERSION_INVALID] = "invalid-non-rollable-version-bit",
    [STRATUM_DUPLICATE] = "duplicate-share",
    [STRATUM_BUSY] = "busy",
    [STRATUM_LOW_DIFFICULTY] = "difficulty-too-low",
    [STRATUM_UNAUTHORIZED] = "unauthorized",
};

static void write_rejected(struct channel *channel, const struct request_id *id,
                           enum stratum_verdict verdict)
{
    write_share_error(channel->session, channel->v2->number, v2_request_number(id), codes[verdict]);
    // The device has tried all values of its job.
    if (verdict == STRATUM_DUPLICATE && channel->is_standard) {
        channel->job_until = channel->session->engine->now.mono;
        channel_reschedule(channel);
    }
}

const struct dialect dialect_v2 = {
    .extranonce = has_changed_extranonce,
    .job = write_job,
    .accepted = write_accepted,
    .rejected = write_rejected,
    .refused = write_refused,
    .message = write_message,
    .reconnect = write_reconnect,
    .accepts_earlier = true,
};
