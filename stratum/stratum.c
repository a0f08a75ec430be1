#include "stratum/stratum.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/pow/target.h"
#include "stratum/admission/admission.h"
#include "stratum/connections/connections.h"
#include "stratum/feeds/feeds.h"
#include "stratum/jobs/jobs.h"
#include "stratum/shares/answers.h"
#include "stratum/shares/hashing.h"
#include "stratum/v2/session.h"

#define OUT_SIZE_MAX          (4u << 20)
#define SHARES_PER_MINUTE     15   // of a miner
#define SHARES_PER_SECOND_MAX 2000 // of all, on a small machine
// A scrypt share takes a core 0.3 ms alone, and a third of that among many.
#define SLOW_SHARES_PER_THREAD 2500.0 // per second

struct stratum_config stratum_config_default(const struct chain_params *chain)
{
    return (struct stratum_config){
        .chain = chain,
        .pool_version = 3,
        .pool_name = "shoal",
        .version_mask = 0x1fffe000,
        .extranonce_max = COINBASE_EXTRANONCE_SIZE,
        .sessions_max = 10000,
        .sessions_per_address_max = 2000,
        .connections_per_second = 1000,
        .connections_burst = 4000,
        .connections_per_second_address = 20,
        .lines_per_second = 200,
        .lines_burst = 4000,
        .difficulty_start = 1024,
        .shares_per_minute = SHARES_PER_MINUTE,
        .shares_per_second_max = SHARES_PER_SECOND_MAX,
        .first_line_ms = 10000,
        .authorize_ms = 15000,
        .idle_ms = 7200000,
        .refresh_ms = 40000,
        .blocked_ms = 30000,
        .answer_hold_ms = 1000,
        .resume_ms = 120000,
        .ban_ms = 600000,
        .hashes_pending_max = 4096,
        .hash_threads = 1,
    };
}

static void make_secret(struct stratum *stratum)
{
    struct hash256 hash =
        sha256_tagged("shoal/jobs", stratum->extranonce_key, sizeof(stratum->extranonce_key));
    memcpy(stratum->secret.bytes, hash.bytes, sizeof(stratum->secret.bytes));
}

struct stratum *stratum_new(const struct env *env, const struct stratum_events *events,
                            const struct stratum_config *config)
{
    const struct stratum_feed_events own = {.context = events->context,
                                            .job_commitment = events->job_commitment,
                                            .share_found = events->share_found,
                                            .work_released = events->work_released};
    struct stratum *stratum = memory_new(1, sizeof(*stratum));
    stratum->env = env;
    stratum->events = *events;
    stratum->config = *config;
    stratum->algorithm = pow_algorithm(config->chain->pow);
    struct u256 easiest = target_from_difficulty(1, stratum->algorithm);
    stratum->hashes_per_difficulty = exp2(256) / u256_to_double(&easiest);
    stratum->names_seed = env_random_u64(env);
    stratum->next_extranonce = (uint32_t)env_random_u64(env);
    env_random_bytes(env, stratum->extranonce_key, sizeof(stratum->extranonce_key));
    make_secret(stratum);
    // Jobs of an earlier run of the node must not match new ones.
    stratum->next_job = (uint32_t)env_random_u64(env);
    stratum->next_serial = 1;
    service_init(&stratum->service);
    stratum->send_max = LIMIT_SESSION_SEND_BYTES;
    stratum->now.mono.ms = INT64_MIN;
    stratum->out = buffer_init(OUT_SIZE_MAX);
    stratum->out_spare = buffer_init(OUT_SIZE_MAX);
    stratum->nowhere = buffer_init_fixed(nullptr, 0);
    stratum->payload = buffer_init(V2_FRAME_PAYLOAD_MAX);
    stratum->own = stratum_feed_open(&own);
    stratum->entrance.bans = ban_table_new(env, &stratum->config);
    stratum->guests.entrance.bans = ban_table_new(env, &stratum->config);
    TAILQ_INIT(&stratum->guests.idle);
    TAILQ_INIT(&stratum->guests.working);
    TAILQ_INIT(&stratum->hashing.waiting[false]);
    TAILQ_INIT(&stratum->hashing.waiting[true]);
    stratum->by_resume_key = map_new(env);
    return stratum;
}

void stratum_free(struct stratum *stratum)
{
    if (stratum == nullptr)
        return;
    recording_free(stratum);
    for (size_t i = 0; i < stratum->slots_count; i++) {
        if (stratum->slots[i] != nullptr)
            session_free(stratum->slots[i]);
    }
    resume_expire(stratum, true);
    hashing_free(stratum);
    free(stratum->gathered);
    engine_release_work(stratum, stratum->own->work);
    feed_release(stratum->own);
    free(stratum->offers.queue.items);
    map_free(stratum->by_resume_key);
    free(stratum->answers.items);
    suspects_expire(&stratum->entrance.suspects, MONO_NEVER);
    suspects_expire(&stratum->guests.entrance.suspects, MONO_NEVER);
    ban_table_free(stratum->entrance.bans);
    ban_table_free(stratum->guests.entrance.bans);
    schedule_clear(&stratum->schedule);
    schedule_clear(&stratum->channels_schedule);
    buffer_clear(&stratum->out);
    buffer_clear(&stratum->out_spare);
    buffer_clear(&stratum->payload);
    free(stratum->parked);
    free(stratum->slots);
    free(stratum);
}

static bool take_connection(struct stratum *stratum, const struct stratum_peer *peer)
{
    const struct stratum_config *config = &stratum->config;
    struct token_limit limit = {.count = config->connections_per_second / (peer->is_guest ? 2 : 1),
                                .per_ms = 1000,
                                .burst = guests_part(peer, config->connections_burst)};
    return token_bucket_take(&engine_entrance(stratum, peer->is_guest)->connections, &limit, 1,
                             stratum->now.mono);
}

// Checks the limits of the address first, so that a client that reconnects often does not use up
// the limits of others. Guests are evicted last, so that none is closed for a miner that another
// limit then refuses.
enum stratum_refusal engine_admit(struct stratum *stratum, const struct stratum_peer *peer,
                                  bool is_connection)
{
    struct ban_table *bans = engine_entrance(stratum, peer->is_guest)->bans;
    struct mono_time now = stratum->now.mono;
    if (!service_admits_miners(&stratum->service))
        return STRATUM_REFUSED_PAUSED;
    if (peer->is_guest ? stratum_is_banned(stratum, &peer->ip, stratum->now)
                       : ban_is_banned(bans, &peer->ip, now))
        return STRATUM_REFUSED_BANNED;
    if (!guests_leave_room(stratum, peer, is_connection))
        return STRATUM_REFUSED_FULL;
    if (ban_sessions(bans, &peer->ip) >= stratum->config.sessions_per_address_max &&
        !ban_is_trusted(bans, &peer->ip))
        return STRATUM_REFUSED_ADDRESS;
    if (!ban_take_connection(bans, &peer->ip, now) ||
        (is_connection && !take_connection(stratum, peer)))
        return STRATUM_REFUSED_RATE;
    return guests_give_way(stratum, peer) ? STRATUM_CONNECTED : STRATUM_REFUSED_FULL;
}

void engine_count_refusal(struct stratum *stratum, const struct stratum_peer *peer,
                          enum stratum_refusal refusal)
{
    stratum->totals.refused++;
    stratum->totals.refusals[refusal]++;
    // A limit of the rate only delays a miner until its next attempt.
    if (peer->is_guest ||
        (stratum_refusal_limit(refusal)[0] == '\0' && refusal != STRATUM_REFUSED_FILES))
        return;
    stratum->totals.refusing = refusal;
    stratum->refusing_until = mono_after(stratum->now.mono, STRATUM_REFUSING_MS);
    if (turned_away_is_nearby(peer))
        stratum->refusing_nearby_until = stratum->refusing_until;
}

void stratum_starved(struct stratum *stratum, const struct stratum_peer *peer, struct now now)
{
    engine_enter(stratum, now);
    engine_count_refusal(stratum, peer, STRATUM_REFUSED_FILES);
    engine_leave(stratum);
}

enum stratum_refusal stratum_connected(struct stratum *stratum, const struct stratum_peer *peer,
                                       struct now now, uint64_t *session_id)
{
    engine_enter(stratum, now);
    stratum->totals.has_seen_nearby |= turned_away_is_nearby(peer);
    enum stratum_refusal refusal = engine_admit(stratum, peer, true);
    struct session *session = refusal == STRATUM_CONNECTED ? session_open(stratum, peer) : nullptr;
    recording_note_connection(stratum, peer, refusal, session);
    if (session != nullptr)
        *session_id = session->id;
    else
        engine_count_refusal(stratum, peer, refusal);
    engine_leave(stratum);
    return refusal;
}

void stratum_receive(struct stratum *stratum, uint64_t id, const void *bytes, size_t size,
                     struct now now)
{
    engine_prefetch(stratum, id);
    engine_enter(stratum, now);
    struct session *session = engine_session(stratum, id);
    if (session != nullptr && size > 0) {
        if (session->channel.jobs.count > 0)
            memory_prefetch(session->channel.jobs.items[0].job, sizeof(struct job));
        receive_bytes(session, bytes, size);
        session_reschedule(session);
    }
    engine_leave(stratum);
}

void stratum_drained(struct stratum *stratum, uint64_t id, struct now now)
{
    engine_enter(stratum, now);
    struct session *session = engine_session(stratum, id);
    if (session != nullptr)
        session_drained(session);
    engine_leave(stratum);
}

void stratum_disconnected(struct stratum *stratum, uint64_t id, struct now now)
{
    engine_enter(stratum, now);
    struct session *session = engine_session(stratum, id);
    if (session != nullptr)
        session_end(session, STRATUM_CLOSE_DISCONNECTED);
    engine_leave(stratum);
}

static void keep_house(struct stratum *stratum)
{
    stratum->housekeeping_at.ms = stratum->now.mono.ms + HOUSEKEEPING_MS;
    resume_expire(stratum, false);
    ban_sweep(stratum->entrance.bans, stratum->now.mono);
    ban_sweep(stratum->guests.entrance.bans, stratum->now.mono);
    suspects_expire(&stratum->entrance.suspects, stratum->now.mono);
    suspects_expire(&stratum->guests.entrance.suspects, stratum->now.mono);
    balance_begin(stratum);
}

static struct schedule_node *next_due(const struct schedule *schedule, struct mono_time now)
{
    struct schedule_node *first = schedule_first(schedule);
    return first != nullptr && first->at.ms <= now.ms ? first : nullptr;
}

// Miners that have connected together have the same deadlines. A tick of one channel can give a job
// to its whole group, so jobs count, too.
static void tick_some(struct stratum *stratum)
{
    struct schedule_node *first;
    for (size_t i = 0;
         i < STRATUM_MINERS_PER_TURN && stratum->channels_ended < STRATUM_MINERS_PER_TURN &&
         (first = next_due(&stratum->schedule, stratum->now.mono)) != nullptr;
         i++)
        session_tick((struct session *)first);
    uint64_t jobs_end = stratum->totals.jobs_sent + STRATUM_MINERS_PER_TURN;
    for (size_t i = 0;
         i < STRATUM_MINERS_PER_TURN && stratum->totals.jobs_sent < jobs_end &&
         (first = next_due(&stratum->channels_schedule, stratum->now.mono)) != nullptr;
         i++)
        channel_tick((struct channel *)first);
}

void stratum_tick(struct stratum *stratum, struct now now)
{
    engine_enter(stratum, now);
    stratum->channels_ended = 0;
    answers_release(stratum, 0);
    walk_continue(stratum);
    if (!stratum->are_jobs_deferred)
        offer_continue(stratum);
    tick_some(stratum);
    if (stratum->housekeeping_at.ms <= stratum->now.mono.ms)
        keep_house(stratum);
    engine_leave(stratum);
}

struct mono_time stratum_next_deadline(const struct stratum *stratum)
{
    if ((stratum->offers.queue.count > 0 && !stratum->are_jobs_deferred) || walk_is_due(stratum))
        return stratum->now.mono;
    const struct schedule_node *first = schedule_first(&stratum->schedule);
    struct mono_time deadline = answers_deadline(stratum);
    if (first != nullptr)
        deadline = mono_min(deadline, first->at);
    const struct schedule_node *channel = schedule_first(&stratum->channels_schedule);
    if (channel != nullptr)
        deadline = mono_min(deadline, channel->at);
    if (first != nullptr || stratum->parked_count > 0)
        deadline = mono_min(deadline, stratum->housekeeping_at);
    return deadline;
}

void stratum_release(struct stratum *stratum, uint64_t sequence, struct now now)
{
    engine_enter(stratum, now);
    answers_release(stratum, sequence);
    engine_leave(stratum);
}

void stratum_handshaken(struct stratum *stratum, uint64_t id,
                        const uint8_t answer[V2_NOISE_ANSWER_SIZE],
                        const struct v2_noise_keys *keys, struct now now)
{
    engine_enter(stratum, now);
    struct session *session = engine_session(stratum, id);
    bool is_waiting = session != nullptr && session->protocol == SESSION_GREETED;
    if (is_waiting && answer == nullptr) {
        session_close(session, STRATUM_CLOSE_BUSY);
    } else if (is_waiting) {
        write_bytes(session_out(session), answer, V2_NOISE_ANSWER_SIZE);
        v2_session_begin(session, keys);
    }
    engine_leave(stratum);
}

void stratum_hashed(struct stratum *stratum, uint64_t token, const struct hash256 *hash,
                    struct now now)
{
    engine_enter(stratum, now);
    hashing_answer(stratum, token, hash);
    engine_leave(stratum);
}

struct stratum_totals stratum_totals(const struct stratum *stratum, struct now now)
{
    struct stratum_totals totals = stratum->totals;
    totals.sessions = (uint32_t)engine_miners(stratum);
    totals.sessions_parked = (uint32_t)stratum->parked_count;
    totals.answers_held = (uint32_t)stratum->answers.order.count;
    totals.hashes_pending = stratum->hashing.count;
    totals.bans = ban_count(stratum->entrance.bans, now.mono) +
                  ban_count(stratum->guests.entrance.bans, now.mono);
    totals.sessions_of_guests = stratum->guests.count;
    if (mono_is_due(stratum->refusing_until, now))
        totals.refusing = STRATUM_CONNECTED;
    totals.is_refusing_nearby = !mono_is_due(stratum->refusing_nearby_until, now);
    const struct service *service = &stratum->service;
    if (service_admits_miners(service))
        totals.admitting_ms = now.mono.ms - service->admitting_since.ms;
    if (service->state == SERVICE_SERVING)
        totals.own_work_ms = now.mono.ms - service->serving_since.ms;
    totals.has_refused =
        service_admits_miners(service) &&
        stratum->refusing_until.ms - STRATUM_REFUSING_MS >= service->admitting_since.ms;
    totals.is_paused = service_lacks_work(stratum);
    totals.pause_reason = stratum->service.reason;
    totals.hashrate_1m = rate_get(&stratum->rate, RATE_1M, now.mono);
    totals.hashrate_10m = rate_get(&stratum->rate, RATE_10M, now.mono);
    totals.hashrate_1h = rate_get(&stratum->rate, RATE_1H, now.mono);
    totals.pool_hashrate_10m = rate_get(&stratum->pool_rate, RATE_10M, now.mono);
    totals.foreign_hashrate_1h = rate_get(&stratum->foreign_rate, RATE_1H, now.mono);
    totals.sessions_authorized = stratum->channels_authorized;
    return totals;
}

bool stratum_disconnect(struct stratum *stratum, struct channel_id id, struct now now)
{
    engine_enter(stratum, now);
    struct channel *channel = engine_channel(stratum, id);
    if (channel != nullptr)
        channel_end(channel, STRATUM_CLOSE_OPERATOR);
    engine_leave(stratum);
    return channel != nullptr;
}

size_t stratum_ban(struct stratum *stratum, const struct ip *address, int64_t ms, struct now now)
{
    engine_enter(stratum, now);
    ban_lift(stratum->guests.entrance.bans, address, now.mono); // the new ban replaces it
    ban_set(stratum->entrance.bans, address, mono_after(now.mono, ms));
    uint64_t id_end = stratum->next_serial << SESSION_SLOT_BITS;
    size_t count = ban_expel(stratum->entrance.bans, address, id_end);
    count += ban_expel(stratum->guests.entrance.bans, address, id_end);
    if (count > 0)
        walk_begin(stratum, WALK_BAN);
    engine_leave(stratum);
    return count;
}

bool stratum_unban(struct stratum *stratum, const struct ip *address, struct now now)
{
    bool was_guest = ban_lift(stratum->guests.entrance.bans, address, now.mono);
    return ban_lift(stratum->entrance.bans, address, now.mono) || was_guest;
}

bool stratum_is_banned(const struct stratum *stratum, const struct ip *address, struct now now)
{
    return ban_is_banned(stratum->entrance.bans, address, now.mono) ||
           ban_is_banned(stratum->guests.entrance.bans, address, now.mono);
}

void stratum_set_fee(struct stratum *stratum, const struct stratum_fee *fee)
{
    stratum->fee = *fee;
}

void stratum_set_limits(struct stratum *stratum, const struct stratum_limits *limits)
{
    struct stratum_config *config = &stratum->config;
    if (limits->sessions_max > config->sessions_max ||
        limits->sessions_per_address_max > config->sessions_per_address_max)
        stratum->totals.refusing = STRATUM_CONNECTED;
    config->sessions_max = limits->sessions_max;
    config->connections_burst = limits->sessions_max; // all return at once after an outage
    // An operator that admits more miners has chosen a machine for their shares.
    double shares = limits->sessions_max * (SHARES_PER_MINUTE / 60.0);
    if (stratum->algorithm->is_slow)
        shares = fmin(shares, config->hash_threads * SLOW_SHARES_PER_THREAD);
    config->shares_per_second_max = fmax(SHARES_PER_SECOND_MAX, shares);
    config->sessions_per_address_max = limits->sessions_per_address_max;
    config->difficulty_start = limits->difficulty_start;
    config->is_start_chosen = limits->is_start_chosen;
    config->difficulty_min = limits->difficulty_min;
    config->shares_per_minute = limits->shares_per_minute;
    config->version_mask = limits->version_mask;
    config->extranonce_max = limits->extranonce_max;
    config->devices_trusted = limits->devices_trusted;
    config->devices_trusted_count = limits->devices_trusted_count;
}
