// Lets a miner that gets no work here continue at its backup pool. Firmware takes the answer to its
// login as proof that the pool works, so that answer is sent only with the first job. If no job
// comes, the connection ends in the way that the firmware counts as a failure of the pool.
#include <stdlib.h>
#include "node/base/memory.h"
#include "stratum/admission/admission.h"
#include "stratum/devices/devices.h"
#include "stratum/feeds/feeds.h"

#define CLOSE_MS     500 // some firmware reconnects without a pause
#define WITHHOLD_MS  500 // for requests that were sent together to arrive
#define LOGGED_IN_MS 3000

void failover_begin(struct session *session, const char *user)
{
    struct stratum *stratum = session->engine;
    session->is_failing_over = session->kind->failover != MINER_FAILS_ON_ERROR;
    if (session->withheld != nullptr)
        buffer_reset(&session->withheld->answers);
    // For firmware that fails over on an error, the wait doubles with each refusal, so that the
    // miner shows the message and does not reconnect at once.
    int64_t wait_ms =
        session->is_failing_over
            ? CLOSE_MS
            : ban_user_backoff_ms(session_entrance(session)->bans, user, stratum->now.mono);
    // A miner that has logged in gets no error, and would stay for all that time without income.
    if (session->channel.is_mining && wait_ms > LOGGED_IN_MS)
        wait_ms = LOGGED_IN_MS;
    session->channel.is_mining = false;
    session->authorize_by = mono_after(stratum->now.mono, wait_ms);
    session_reschedule(session);
}

static void withhold(struct session *session, struct mono_time until)
{
    if (session->withheld == nullptr) {
        session->withheld = memory_new(1, sizeof(*session->withheld));
        session->withheld->answers = buffer_init(session->engine->send_max);
    }
    session->withheld->until = until;
    session_reschedule(session);
}

void failover_await_login(struct session *session)
{
    if (!session->channel.is_authorized)
        withhold(session, mono_after(session->engine->now.mono, WITHHOLD_MS));
}

void failover_await_job(struct session *session, const struct request_id *login)
{
    withhold(session, MONO_NEVER);
    session->withheld->login = *login;
}

// The user name is not known yet, so the miner may be any that has lately left without work. One
// time for all of them needs no list, which a farm with the same typing error would overflow.
bool failover_is_likely(const struct session *session)
{
    return !split_has_work(&session->channel) || !device_fits(&session->channel) ||
           !mono_is_due(session_entrance(session)->unserved_until, session->engine->now);
}

void failover_note_close(const struct session *session)
{
    if (session->kind->failover != MINER_FAILS_ON_ERROR &&
        (session->is_failing_over || session->withheld != nullptr))
        session_entrance(session)->unserved_until =
            mono_after(session->engine->now.mono, STRATUM_UNSERVED_MS);
}

void failover_release(struct session *session)
{
    struct withheld *withheld = session->withheld;
    if (withheld == nullptr)
        return;
    session->withheld = nullptr;
    if (withheld->answers.failed)
        session_close(session, STRATUM_CLOSE_MEMORY);
    else
        write_bytes(session_out(session), withheld->answers.data, withheld->answers.size);
    withheld_free(withheld);
}

void withheld_free(struct withheld *withheld)
{
    if (withheld != nullptr)
        buffer_clear(&withheld->answers);
    free(withheld);
}
