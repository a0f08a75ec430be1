#include "tests/support/deaf_stratum.h"

static size_t on_send(void *, uint64_t, const void *, size_t)
{
    return 0;
}

static void on_close(void *, uint64_t, enum stratum_close)
{
}

static bool on_job_commitment(void *, const struct stratum_job_request *,
                              struct stratum_commitment *, struct buffer *)
{
    return false;
}

static uint64_t on_share_found(void *, const struct stratum_share *)
{
    return 0;
}

static void on_share_checked(void *, const struct stratum_checked_share *)
{
}

static uint64_t on_submit_arrived(void *)
{
    return 0;
}

static void on_submit_answered(void *, uint64_t)
{
}

static void on_hash_wanted(void *, uint64_t, const uint8_t[HEADER_SIZE])
{
}

static void on_handshake_wanted(void *, uint64_t, const uint8_t[V2_NOISE_HELLO_SIZE])
{
}

static void on_reading_paused(void *, uint64_t, bool)
{
}

static void on_work_released(void *, void *)
{
}

static void on_session_authorized(void *, const struct stratum_session_view *)
{
}

static void on_session_closed(void *, const struct stratum_session_view *, enum stratum_close)
{
}

static void on_device_refused(void *, const struct stratum_refused_device *)
{
}

static bool has_mined(void *, const struct script *)
{
    return false;
}

static double on_worker_rate_find(void *, struct channel_id)
{
    return 0;
}

static void on_worker_rate_changed(void *, struct channel_id, double)
{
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
