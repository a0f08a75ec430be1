// A connection to a pool as a feed of the Stratum engine: its jobs go to the miners, and their
// shares go to it. The feed lasts as long as the connection. So each share that the engine accepts
// is either sent, or counted as lost because the connection has failed.
#include <stdlib.h>
#include <string.h>
#include "node/base/log_limit.h"
#include "node/base/memory.h"
#include "node/coin/pow/target.h"
#include "node/mining/upstream/upstreams_state.h"

#define TIME_AHEAD_MAX 7000 // seconds; ckpool accepts no later ntime

// The owner of a work in the engine.
struct foreign_work {
    uint64_t job;
    struct u256 target;
    uint32_t time_max;
    uint32_t version, version_mask;
};

static bool on_job_commitment(void *context, const struct stratum_job_request *request,
                              struct stratum_commitment *commitment, struct buffer *own_prefix)
{
    const struct foreign_work *work = request->owner;
    (void)context;
    (void)own_prefix;
    *commitment = (struct stratum_commitment){.grain_target = work->target, // no link_target
                                              .time_max = work->time_max};
    return true;
}

static void count_lost(const struct pool_connection *connection, uint64_t count)
{
    struct upstreams *upstreams = connection->upstreams;
    upstreams->shares.lost += count;
    if (count > 0 && log_take_turn(&upstreams->lost_log_again_at, upstreams_now(upstreams)))
        log_event(upstreams->options.env->log, LOG_WARN, "upstream",
                  "shares lost with a failed connection to a fall-back pool",
                  LOG_TEXT("host", connection->url.host), LOG_U64("port", connection->url.port),
                  LOG_U64("total", upstreams->shares.lost));
}

static void log_rejected(struct upstreams *upstreams, const char *reason)
{
    upstreams->rejected++;
    if (!log_take_turn(&upstreams->rejected_log_again_at, upstreams_now(upstreams)))
        return;
    log_event(upstreams->options.env->log, LOG_WARN, "upstream", "fall-back pool rejects shares",
              LOG_U64("shares", upstreams->rejected), LOG_TEXT("reason", reason));
    upstreams->rejected = 0;
}

// A miner has rolled version bits that its job forbids: the share counts as rejected by the pool.
static void count_forbidden(struct pool_connection *connection, uint64_t miner, uint32_t bits)
{
    const char *reason = connection->upstreams->pools[connection->pool].warning;
    connection->login->rolled |= bits;
    connections_wake(connection->upstreams);
    if ((bits & ~connection->version_mask) == 0)
        return; // the pool has granted them since
    rolling_warn(connection);
    log_rejected(connection->upstreams, reason);
    connections_judge(connection, miner, reason);
}

static uint64_t on_share_found(void *context, const struct stratum_share *share)
{
    struct pool_connection *connection = context;
    const struct foreign_work *work = share->owner;
    struct header header;
    header_decode(share->header, &header);
    if (share->verdict == STRATUM_VERSION_INVALID && !share->is_block) {
        if (!connection->is_retired)
            count_forbidden(connection, share->session,
                            (header.version ^ work->version) & ~work->version_mask);
        return 0;
    }
    uint8_t extranonce2[UPSTREAM_EXTRANONCE_MAX] = {0};
    memcpy(extranonce2, share->extranonce, sizeof(share->extranonce));
    const struct upstream_share found = {.job = work->job,
                                         .extranonce2 = extranonce2,
                                         .time = header.time,
                                         .nonce = header.nonce,
                                         .version = header.version,
                                         .miner = share->session};
    if (connection->client == NULL || !pool_client_submit(connection->client, &found)) {
        count_lost(connection, 1);
        return 0;
    }
    connection->unanswered++;
    connection->upstreams->shares.unanswered++;
    connection->upstreams->shares.sent++;
    return 0;
}

static void on_work_released(void *context, void *owner)
{
    (void)context;
    free(owner);
}

static void on_miner_left(void *context)
{
    const struct pool_connection *connection = context;
    connections_wake(connection->upstreams);
}

void pool_feed_open(struct pool_connection *connection)
{
    const struct stratum_feed_events events = {.context = connection,
                                               .job_commitment = on_job_commitment,
                                               .share_found = on_share_found,
                                               .work_released = on_work_released,
                                               .miner_left = on_miner_left};
    connection->feed = stratum_feed_open(&events);
}

static void on_waiting_miner_left(void *context)
{
    connections_wake(context);
}

struct stratum_feed *pool_feed_open_waiting(struct upstreams *upstreams)
{
    return stratum_feed_open(
        &(struct stratum_feed_events){.context = upstreams, .miner_left = on_waiting_miner_left});
}

// The pool's extranonce1 belongs to the first part of the coinbase. Bytes of a long extranonce2
// that no miner needs are zeros in the second part.
void pool_feed_set_job(const struct pool_connection *connection, const struct upstream_job *job)
{
    const struct upstreams_options *options = &connection->upstreams->options;
    struct buffer before, after;
    size_t room = job->extranonce2_size < COINBASE_EXTRANONCE_SIZE ? job->extranonce2_size
                                                                   : COINBASE_EXTRANONCE_SIZE;
    const uint8_t zeros[UPSTREAM_EXTRANONCE_MAX] = {0};
    buffer_init(&before, job->before_size + job->extranonce1_size);
    buffer_init(&after, job->extranonce2_size + job->after_size);
    write_bytes(&before, job->before, job->before_size);
    write_bytes(&before, job->extranonce1, job->extranonce1_size);
    write_bytes(&after, zeros, job->extranonce2_size - room);
    write_bytes(&after, job->after, job->after_size);
    struct foreign_work *owner = memory_new(1, sizeof(*owner));
    *owner = (struct foreign_work){
        .job = job->id,
        .target = target_from_difficulty(job->difficulty, pow_algorithm(options->pow)),
        .time_max = job->time + TIME_AHEAD_MAX,
        .version = job->version,
        .version_mask = job->version_mask};
    const struct stratum_work work = {.feed = connection->feed,
                                      .prev = job->prev,
                                      .version = job->version,
                                      .version_fixed = ~job->version_mask,
                                      .bits = job->bits,
                                      .time = job->time,
                                      .min_time = job->time,
                                      .branch = job->branch,
                                      .is_clean = job->is_clean,
                                      .prefix = before.data,
                                      .prefix_size = before.size,
                                      .suffix = after.data,
                                      .suffix_size = after.size,
                                      .extranonce_size = room,
                                      .owner = owner};
    stratum_set_work(options->stratum, &work, upstreams_now(connection->upstreams));
    buffer_clear(&before);
    buffer_clear(&after);
}

void pool_feed_count_answer(struct pool_connection *connection, const char *rejection)
{
    struct upstreams *upstreams = connection->upstreams;
    connection->unanswered--;
    upstreams->shares.unanswered--;
    if (rejection != NULL)
        log_rejected(upstreams, rejection);
}

void pool_feed_fail(struct pool_connection *connection)
{
    count_lost(connection, connection->unanswered);
    connection->upstreams->shares.unanswered -= connection->unanswered;
    connection->unanswered = 0;
    pool_client_close(connection->client);
    connection->client = NULL;
}

void pool_feed_retire(struct pool_connection *connection)
{
    connection->is_retired = true;
    connection->login = NULL;
    connection->next_retired = connection->upstreams->retired;
    connection->upstreams->retired = connection;
}

// The wait for answers is limited: a pool that leaves a share unanswered fails.
void pool_feed_close_retired(struct upstreams *upstreams, bool is_all)
{
    struct now now = upstreams_now(upstreams);
    for (struct pool_connection **at = &upstreams->retired; *at != NULL;) {
        struct pool_connection *connection = *at;
        bool is_used =
            connection->unanswered > 0 || stratum_feed_view(connection->feed, now).expects_shares;
        if (is_used && !is_all) {
            at = &connection->next_retired;
            continue;
        }
        *at = connection->next_retired;
        stratum_feed_close(upstreams->options.stratum, connection->feed, now);
        pool_feed_fail(connection);
        free(connection);
    }
}
