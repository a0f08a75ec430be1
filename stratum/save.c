#include "stratum/save.h"
#include <stdlib.h>
#include "node/base/memory.h"
#include "stratum/save_tables.h"
#include "stratum/submit.h"

#define ENGINE(path)  MEMBER(struct stratum, path)
#define FEED(path)    MEMBER(struct stratum_feed, path)
#define WORK(path)    MEMBER(struct workbase, path)
#define SESSION(path) MEMBER(struct session, path)
#define CHANNEL(path) MEMBER(struct channel, path)
#define JOB(path)     MEMBER(struct job, path)

static const struct member engine_rows[] = {
    ENGINE(next_serial),
    ENGINE(next_extranonce),
    ENGINE(next_job),
    ENGINE(rate.sums),
    ENGINE(rate.started),
    ENGINE(rate.at),
    ENGINE(pool_rate.sums),
    ENGINE(pool_rate.started),
    ENGINE(pool_rate.at),
    ENGINE(totals.shares),
    ENGINE(totals.grains),
    ENGINE(totals.blocks),
    ENGINE(totals.connections),
    ENGINE(totals.refused),
    ENGINE(totals.refusals),
    ENGINE(totals.closes),
    ENGINE(totals.jobs_sent),
    ENGINE(totals.jobs_replaced),
    ENGINE(totals.answers_unsaved),
    ENGINE(totals.lines),
    ENGINE(totals.lines_junk),
};
const struct members saved_engine = MEMBERS_OF(engine_rows);

static const struct member feed_rows[] = {FEED(prev), FEED(era), FEED(era_begun)};
const struct members saved_feed = MEMBERS_OF(feed_rows);

static const struct member work_rows[] = {
    WORK(era),
    WORK(made),
    WORK(prev),
    WORK(height),
    WORK(version),
    WORK(bits),
    WORK(time),
    WORK(min_time),
    WORK(branch.count),
    WORK(branch.hashes),
    WORK(network_target),
    WORK(aux_target),
    WORK(has_toy_blocks),
};
const struct members saved_work = MEMBERS_OF(work_rows);

static const struct member session_rows[] = {
    SESSION(id),         SESSION(peer.family),   SESSION(peer.bytes),       SESSION(peer.text),
    SESSION(has_line),   SESSION(is_subscribed), SESSION(junk_lines),       SESSION(protocol),
    SESSION(resume_key), SESSION(version_mask),  SESSION(user_agent),       SESSION(line_awaited),
    SESSION(line_at),    SESSION(authorize_by),  SESSION(partial_since),    SESSION(lines.spent),
    SESSION(lines.at),   SESSION(version_sent),  SESSION(takes_extranonce),
};
const struct members saved_session = MEMBERS_OF(session_rows);

static const struct member channel_rows[] = {
    CHANNEL(opened),
    CHANNEL(is_authorized),
    CHANNEL(is_mining),
    CHANNEL(is_resumed),
    CHANNEL(is_device_overridden),
    CHANNEL(is_too_easy),
    CHANNEL(is_job_due),
    CHANNEL(is_job_clean),
    CHANNEL(reject_tier),
    CHANNEL(spoiled_shares),
    CHANNEL(number),
    CHANNEL(extranonce.fixed),
    CHANNEL(extranonce.rolled),
    CHANNEL(is_early),
    CHANNEL(rolls_seven),
    CHANNEL(user.size),
    CHANNEL(user.address_size),
    CHANNEL(user.worker_at),
    CHANNEL(user.text),
    CHANNEL(payee.payout.size),
    CHANNEL(payee.payout.bytes),
    CHANNEL(payee.aux.size),
    CHANNEL(payee.aux.bytes),
    CHANNEL(team.name),
    CHANNEL(solo_percent),
    CHANNEL(wishes.fixed),
    CHANNEL(wishes.start),
    CHANNEL(wishes.min),
    CHANNEL(wishes.suggested),
    CHANNEL(wishes.easiest),
    CHANNEL(difficulty_min),
    CHANNEL(difficulty_sent),
    CHANNEL(vardiff.difficulty),
    CHANNEL(vardiff.floor),
    CHANNEL(vardiff.ceiling),
    CHANNEL(vardiff.rate_wanted),
    CHANNEL(vardiff.is_fixed),
    CHANNEL(vardiff.wants_powers_of_two),
    CHANNEL(vardiff.shares),
    CHANNEL(vardiff.seconds),
    CHANNEL(vardiff.shares_first),
    CHANNEL(vardiff.begun),
    CHANNEL(vardiff.updated),
    CHANNEL(vardiff.silent_since),
    CHANNEL(vardiff.burst_begun),
    CHANNEL(vardiff.burst_shares),
    CHANNEL(vardiff.rate_expected),
    CHANNEL(vardiff.proposed),
    CHANNEL(vardiff.proposed_confidence),
    CHANNEL(vardiff.share_check),
    CHANNEL(vardiff.time_check),
    CHANNEL(vardiff.idle_steps),
    CHANNEL(vardiff.is_fast),
    CHANNEL(vardiff.has_shares),
    CHANNEL(job_until),
    CHANNEL(rejects_since),
    {"rate_told_at", offsetof(struct channel, rate_sent_at), sizeof(struct mono_time)},
    CHANNEL(share_at),
    CHANNEL(rate.sums),
    CHANNEL(rate.started),
    CHANNEL(rate.at),
    CHANNEL(shares),
    CHANNEL(grains),
    CHANNEL(blocks),
    CHANNEL(work_accepted),
};
const struct members saved_channel = MEMBERS_OF(channel_rows);

static const struct member job_rows[] = {
    JOB(id),
    JOB(target),
    JOB(difficulty),
    JOB(made),
    JOB(time),
    JOB(extranonce.fixed),
    JOB(extranonce.rolled),
    JOB(commitment.share_info_hash),
    JOB(commitment.grain_target),
    JOB(commitment.link_target),
    JOB(commitment.grain_shift),
    JOB(commitment.time_max),
    JOB(commitment.tag),
    JOB(commitment.is_solo),
    JOB(payee.payout.size),
    JOB(payee.payout.bytes),
    JOB(payee.aux.size),
    JOB(payee.aux.bytes),
    JOB(is_early),
};
const struct members saved_job = MEMBERS_OF(job_rows);

struct stratum_save {
    const struct stratum *stratum;
    const struct stratum_saver *saver;
    struct buffer *out;
    const struct workbase **works; // in the order in which they are saved; jobs have their indexes
    size_t works_count, works_capacity;
};

static void write_prefix(const struct coinbase_prefix *prefix, bool is_whole, struct buffer *out)
{
    size_t place = field_begin(out, "prefix");
    write_bytes(out, prefix->head, prefix->head_size);
    if (is_whole)
        write_bytes(out, prefix->rest, prefix->rest_size);
    field_end(out, place);
}

static void save_work(struct stratum_save *saving, const struct workbase *work)
{
    struct buffer *out = saving->out;
    size_t place = field_begin(out, "work");
    write_members(out, &saved_work, work);
    write_prefix(&work->prefixes[0], true, out);
    size_t owner = field_begin(out, "owner");
    saving->saver->save_owner(saving->saver->context, work->owner, out);
    field_end(out, owner);
    field_end(out, place);
}

// Jobs of other pools end with the connections to them.
static void add_work(struct stratum_save *saving, const struct workbase *work)
{
    if (work->feed != saving->stratum->own)
        return;
    for (size_t i = 0; i < saving->works_count; i++) {
        if (saving->works[i] == work)
            return;
    }
    saving->works = memory_grow(saving->works, saving->works_count, &saving->works_capacity,
                                sizeof(struct workbase *));
    saving->works[saving->works_count++] = work;
    save_work(saving, work);
}

static uint32_t work_index(const struct stratum_save *saving, const struct workbase *work)
{
    uint32_t i = 0;
    while (i < saving->works_count && saving->works[i] != work)
        i++;
    return i;
}

static void add_works_of(struct stratum_save *saving, const struct session *session)
{
    for (size_t i = 0; i < session->channel.jobs_count; i++)
        add_work(saving, session->channel.jobs[i]->work);
}

static void save_seen(const struct duplicates *seen, struct buffer *out)
{
    uint32_t cursor = 0;
    struct duplicates_key key;
    size_t place = field_begin(out, "seen");
    while (duplicates_next(seen, &cursor, &key)) {
        write_u64(out, key.extranonce2);
        write_u32(out, key.time);
        write_u32(out, key.nonce);
        write_u32(out, key.version);
    }
    field_end(out, place);
}

static void save_job(const struct stratum_save *saving, const struct job *job)
{
    struct buffer *out = saving->out;
    uint32_t work = work_index(saving, job->work);
    size_t place = field_begin(out, "job");
    write_members(out, &saved_job, job);
    write_field(out, "work", &work, sizeof(work));
    if (job->own_prefix != NULL) {
        const struct coinbase_prefix *prefix = &job->own_prefix->prefix;
        write_prefix(prefix, prefix->rest == prefix->head + prefix->head_size, out);
    }
    save_seen(&job->seen, out);
    field_end(out, place);
}

static void save_session(const struct stratum_save *saving, const struct session *session,
                         const char *name)
{
    struct buffer *out = saving->out;
    const struct channel *channel = &session->channel;
    size_t place = field_begin(out, name);
    write_members(out, &saved_session, session);
    write_members(out, &saved_channel, channel);
    write_field(out, "users", channel->users.slots,
                channel->users.capacity * sizeof(*channel->users.slots));
    write_field(out, "partial", session->partial, session->partial_size);
    for (size_t i = 0; i < channel->jobs_count; i++)
        save_job(saving, channel->jobs[i]);
    field_end(out, place);
}

static bool is_passed_on(const struct stratum_save *saving, const struct session *session)
{
    return (session->protocol == SESSION_V1 || session->protocol == SESSION_UNKNOWN) &&
           session->unread == NULL && session->hashes_pending == 0 &&
           saving->saver->is_passed_on(saving->saver->context, session->id);
}

static void save_sessions(const struct stratum_save *saving)
{
    const struct stratum *stratum = saving->stratum;
    for (size_t i = 0; i < stratum->parked_count; i++)
        save_session(saving, stratum->parked[i], "lost");
    for (size_t i = 0; i < stratum->slots_count; i++) {
        const struct session *session = stratum->slots[i];
        if (session != NULL && is_passed_on(saving, session))
            save_session(saving, session, "session");
        else if (session != NULL && session->channel.jobs_count > 0)
            save_session(saving, session, "lost");
    }
}

static void save_bans(const struct stratum *stratum, struct buffer *out)
{
    size_t cursor = 0;
    struct stratum_peer peer;
    struct mono_time until;
    while (ban_next(stratum->bans, &cursor, stratum->now.mono, &peer, &until)) {
        size_t place = field_begin(out, "ban");
        write_field(out, "family", &peer.family, sizeof(peer.family));
        write_field(out, "bytes", peer.bytes, sizeof(peer.bytes));
        write_field(out, "until", &until, sizeof(until));
        field_end(out, place);
    }
}

void stratum_save(const struct stratum *stratum, const struct stratum_saver *saver,
                  struct buffer *out)
{
    struct stratum_save saving = {.stratum = stratum, .saver = saver, .out = out};
    const bool is_serving = stratum->pause_reason == NULL;
    const uint32_t slots = (uint32_t)stratum->slots_count;
    write_members(out, &saved_engine, stratum);
    write_members(out, &saved_feed, stratum->own);
    write_field(out, "is_serving", &is_serving, sizeof(is_serving));
    write_field(out, "slots", &slots, sizeof(slots));
    save_bans(stratum, out);
    if (stratum->own->work != NULL)
        add_work(&saving, stratum->own->work); // the current one is the first
    for (size_t i = 0; i < stratum->parked_count; i++)
        add_works_of(&saving, stratum->parked[i]);
    for (size_t i = 0; i < stratum->slots_count; i++) {
        if (stratum->slots[i] != NULL)
            add_works_of(&saving, stratum->slots[i]);
    }
    save_sessions(&saving);
    free(saving.works);
}
