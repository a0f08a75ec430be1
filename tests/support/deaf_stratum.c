#include "tests/support/deaf_stratum.h"

static size_t on_send(void *context, uint64_t session, const void *bytes, size_t size)
{
    (void)context;
    (void)session;
    (void)bytes;
    (void)size;
    return 0;
}

static void on_close(void *context, uint64_t session, enum stratum_close reason)
{
    (void)context;
    (void)session;
    (void)reason;
}

static bool on_job_commitment(void *context, const struct stratum_job_request *request,
                              struct stratum_commitment *commitment, struct buffer *own_prefix)
{
    (void)context;
    (void)request;
    (void)commitment;
    (void)own_prefix;
    return false;
}

static uint64_t on_share_found(void *context, const struct stratum_share *share)
{
    (void)context;
    (void)share;
    return 0;
}

static void on_share_checked(void *context, const struct stratum_checked_share *checked)
{
    (void)context;
    (void)checked;
}

static uint64_t on_submit_arrived(void *context)
{
    (void)context;
    return 0;
}

static void on_submit_answered(void *context, uint64_t mark)
{
    (void)context;
    (void)mark;
}

static void on_hash_wanted(void *context, uint64_t token, const uint8_t header[HEADER_SIZE])
{
    (void)context;
    (void)token;
    (void)header;
}

static void on_handshake_wanted(void *context, uint64_t session,
                                const uint8_t hello[V2_NOISE_HELLO_SIZE])
{
    (void)context;
    (void)session;
    (void)hello;
}

static void on_reading_paused(void *context, uint64_t session, bool is_paused)
{
    (void)context;
    (void)session;
    (void)is_paused;
}

static void on_work_released(void *context, void *owner)
{
    (void)context;
    (void)owner;
}

static void on_session_authorized(void *context, const struct stratum_session_view *session)
{
    (void)context;
    (void)session;
}

static void on_session_closed(void *context, const struct stratum_session_view *session,
                              enum stratum_close reason)
{
    (void)context;
    (void)session;
    (void)reason;
}

static void on_device_refused(void *context, const struct stratum_refused_device *device)
{
    (void)context;
    (void)device;
}

static bool has_mined(void *context, const struct script *payout)
{
    (void)context;
    (void)payout;
    return false;
}

static double on_worker_rate_find(void *context, struct channel_id channel)
{
    (void)context;
    (void)channel;
    return 0;
}

static void on_worker_rate_changed(void *context, struct channel_id channel, double hashrate)
{
    (void)context;
    (void)channel;
    (void)hashrate;
}

struct stratum_events deaf_stratum_events(void)
{
    return (struct stratum_events){
        .send = on_send,
        .close = on_close,
        .job_commitment = on_job_commitment,
        .share_found = on_share_found,
        .share_checked = on_share_checked,
        .submit_arrived = on_submit_arrived,
        .submit_answered = on_submit_answered,
        .hash_wanted = on_hash_wanted,
        .handshake_wanted = on_handshake_wanted,
        .reading_paused = on_reading_paused,
        .work_released = on_work_released,
        .session_authorized = on_session_authorized,
        .session_closed = on_session_closed,
        .device_refused = on_device_refused,
        .has_mined = has_mined,
        .has_mined_without_aux = has_mined,
        .worker_rate_find = on_worker_rate_find,
        .worker_rate_changed = on_worker_rate_changed,
    };
}
