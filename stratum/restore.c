// Reads what save.c has written.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "stratum/save.h"
#include "stratum/save_tables.h"

#define WORKS_MAX 4096

struct stratum_restore {
    struct stratum *stratum;
    const struct stratum_restorer *restorer;
    struct workbase **works; // by index; NULL if its owner could not be restored
    size_t works_count;
    bool is_serving;
};

static struct workbase *make_work(const struct stratum_restore *restoring, struct reader record)
{
    struct workbase saved = {.era = 0};
    struct reader prefix = reader_init(NULL, 0), owner = prefix;
    struct field field;
    read_members(record, &saved_work, &saved);
    while (field_next(&record, &field)) {
        if (field_is(&field, "prefix"))
            prefix = field.value;
        else if (field_is(&field, "owner"))
            owner = field.value;
    }
    const struct stratum_restorer *restorer = restoring->restorer;
    bool is_usable = saved.branch.count <= MERKLE_BRANCH_MAX && prefix.left > 0;
    void *restored = is_usable ? restorer->restore_owner(restorer->context, owner) : NULL;
    if (restored == NULL)
        return NULL;
    const struct stratum_work source = {.prev = saved.prev,
                                        .height = saved.height,
                                        .version = saved.version,
                                        .bits = saved.bits,
                                        .time = saved.time,
                                        .min_time = saved.min_time,
                                        .branch = saved.branch,
                                        .network_target = saved.network_target,
                                        .aux_target = saved.aux_target,
                                        .has_toy_blocks = saved.has_toy_blocks,
                                        .prefix = prefix.at,
                                        .prefix_size = prefix.left,
                                        .owner = restored};
    struct stratum *stratum = restoring->stratum;
    struct workbase *work = workbase_new(&source, saved.era, saved.made);
    work->feed = feed_hold(stratum->own);
    stratum->totals.works++;
    return work;
}

static bool restore_work(struct stratum_restore *restoring, struct reader record)
{
    if (restoring->works_count == WORKS_MAX)
        return false;
    if (restoring->works == NULL)
        restoring->works = memory_new(WORKS_MAX, sizeof(struct workbase *));
    restoring->works[restoring->works_count++] = make_work(restoring, record);
    return true;
}

// The engine holds one reference to its current work, jobs hold the others.
static void settle_works(struct stratum_restore *restoring)
{
    struct stratum *stratum = restoring->stratum;
    for (size_t i = 0; i < restoring->works_count; i++) {
        if (i == 0 && restoring->is_serving && restoring->works[0] != NULL) {
            stratum->own->work = restoring->works[0];
            size_t two_jobs = 2 * job_notify_size_max(stratum->own->work);
            stratum->send_max = two_jobs > stratum->send_max ? two_jobs : stratum->send_max;
        } else {
            engine_release_work(stratum, restoring->works[i]);
        }
    }
    if (restoring->is_serving && stratum->own->work != NULL)
        stratum->pause_reason = NULL;
    free(restoring->works);
}

static void restore_seen(const struct stratum *stratum, struct reader keys, struct duplicates *seen)
{
    while (keys.left > 0) {
        struct duplicates_key key;
        key.extranonce2 = read_u64(&keys);
        key.time = read_u32(&keys);
        key.nonce = read_u32(&keys);
        key.version = read_u32(&keys);
        if (keys.failed)
            return;
        (void)duplicates_insert(seen, &key, stratum->duplicates_seed);
    }
}

static void restore_job(const struct stratum_restore *restoring, struct reader record,
                        struct channel *channel)
{
    struct job saved = {.id = 0};
    struct reader seen = reader_init(NULL, 0);
    uint32_t index = UINT32_MAX;
    uint8_t prefix_bytes[STRATUM_OWN_PREFIX_MAX];
    struct buffer prefix;
    struct field field;
    buffer_init_fixed(&prefix, prefix_bytes, sizeof(prefix_bytes));
    read_members(record, &saved_job, &saved);
    while (field_next(&record, &field)) {
        if (field_is(&field, "work"))
            index = read_u32(&field.value);
        else if (field_is(&field, "prefix"))
            write_bytes(&prefix, field.value.at, field.value.left);
        else if (field_is(&field, "seen"))
            seen = field.value;
    }
    struct workbase *work = index < restoring->works_count ? restoring->works[index] : NULL;
    if (work == NULL || prefix.failed || channel->jobs_count == LIMIT_SESSION_JOBS)
        return;
    const struct job_options options = {.id = saved.id,
                                        .commitment = &saved.commitment,
                                        .own_prefix = &prefix,
                                        .payee = &saved.payee,
                                        .extranonce = saved.extranonce,
                                        .is_early = saved.is_early,
                                        .difficulty = saved.difficulty,
                                        .target = saved.target};
    struct job *job = job_new(work, &options, saved.made);
    job->time = saved.time;
    restore_seen(restoring->stratum, seen, &job->seen);
    channel->jobs[channel->jobs_count++] = job;
}

static void restore_users(struct reader from, struct channel *channel)
{
    uint32_t hash;
    while (from.left >= sizeof(hash)) {
        read_bytes(&from, &hash, sizeof(hash));
        names_add_hash(&channel->users, hash, channel->session->engine->duplicates_seed);
    }
}

// Texts end with a zero, whatever the record says.
static void terminate_texts(struct session *session)
{
    struct user_name *user = &session->channel.user;
    session->peer.text[sizeof(session->peer.text) - 1] = '\0';
    session->user_agent[sizeof(session->user_agent) - 1] = '\0';
    session->channel.team.name[TEAM_NAME_MAX] = '\0';
    if (user->size > LIMIT_USER_NAME)
        user->size = LIMIT_USER_NAME;
    user->text[user->size] = '\0';
}

static void fill_session(const struct stratum_restore *restoring, struct reader record,
                         struct session *session)
{
    struct field field;
    read_members(record, &saved_session, session);
    read_members(record, &saved_channel, &session->channel);
    terminate_texts(session);
    session->kind = miner_kind_find(session->user_agent, false);
    while (field_next(&record, &field)) {
        if (field_is(&field, "users"))
            restore_users(field.value, &session->channel);
        else if (field_is(&field, "partial") && field.value.left > 0) {
            session->partial = memory_copy(field.value.at, field.value.left);
            session->partial_size = field.value.left;
        } else if (field_is(&field, "job"))
            restore_job(restoring, field.value, &session->channel);
    }
}

// Makes session_open choose the id that the session had.
static bool reserve_id(struct stratum *stratum, uint64_t id)
{
    size_t slot = (size_t)(id & ((UINT64_C(1) << SESSION_SLOT_BITS) - 1));
    if (slot >= stratum->slots_count || stratum->slots[slot] != NULL)
        return false;
    stratum->slots_cursor = slot;
    stratum->next_serial = id >> SESSION_SLOT_BITS;
    return true;
}

static bool restore_session(const struct stratum_restore *restoring, struct reader record)
{
    struct stratum *stratum = restoring->stratum;
    struct session saved = {.id = 0};
    read_members(record, &saved_session, &saved);
    if (!reserve_id(stratum, saved.id))
        return false;
    struct session *session = session_open(stratum, &saved.peer);
    fill_session(restoring, record, session);
    session_reschedule(session);
    channel_reschedule(&session->channel);
    return true;
}

static void restore_lost(const struct stratum_restore *restoring, struct reader record)
{
    struct session *session = memory_new(1, sizeof(*session));
    session->engine = restoring->stratum;
    session->channel.session = session;
    fill_session(restoring, record, session);
    resume_park(session);
}

static void restore_ban(struct stratum *stratum, struct reader record)
{
    struct stratum_peer peer = {.family = 0};
    struct mono_time until = {0};
    struct field field;
    while (field_next(&record, &field)) {
        if (field_is(&field, "family"))
            peer.family = read_u8(&field.value);
        else if (field_is(&field, "bytes"))
            read_bytes(&field.value, peer.bytes, sizeof(peer.bytes));
        else if (field_is(&field, "until"))
            until.ms = (int64_t)read_u64(&field.value);
    }
    if (peer.family == 4 || peer.family == 6)
        ban_set(stratum->bans, &peer, until);
}

// Sessions are saved after this field.
static bool make_slots(struct stratum *stratum, uint32_t count)
{
    if (count == 0)
        return true;
    if (count >> SESSION_SLOT_BITS != 0 || stratum->slots != NULL)
        return false;
    stratum->slots = memory_new(count, sizeof(struct session *));
    stratum->slots_count = count;
    return true;
}

static bool restore_field(struct stratum_restore *restoring, struct field *field)
{
    if (field_is(field, "work"))
        return restore_work(restoring, field->value);
    if (field_is(field, "session"))
        return restore_session(restoring, field->value);
    if (field_is(field, "slots"))
        return make_slots(restoring->stratum, read_u32(&field->value));
    if (field_is(field, "lost"))
        restore_lost(restoring, field->value);
    else if (field_is(field, "ban"))
        restore_ban(restoring->stratum, field->value);
    else if (field_is(field, "is_serving"))
        restoring->is_serving = read_u8(&field->value) != 0;
    return true;
}

bool stratum_restore(struct stratum *stratum, const struct stratum_restorer *restorer,
                     struct reader state, struct now now)
{
    struct stratum_restore restoring = {.stratum = stratum, .restorer = restorer};
    const struct reader whole = state;
    struct field field;
    bool is_whole = true;
    assert(stratum->slots == NULL && stratum->own->work == NULL);
    engine_enter(stratum, now);
    while (is_whole && field_next(&state, &field))
        is_whole = restore_field(&restoring, &field);
    settle_works(&restoring);
    read_members(whole, &saved_feed, stratum->own);
    read_members(whole, &saved_engine, stratum); // last: opening sessions counts, too
    engine_leave(stratum);
    return is_whole && !state.failed;
}
