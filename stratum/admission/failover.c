// Ends the connection of a refused miner in the way that its firmware counts as a failure of the
// pool, so that the miner continues at its backup pool. See enum miner_failover.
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

// Firmware with MINER_FAILS_ON_CLOSE probes this pool while it mines at its backup pool, and
// returns if the probe's mining.subscribe succeeds. A probe sends no mining.configure, unlike a
// connection for mining. The latter is not refused before its login, which may ask for solo.
bool failover_refuse_probe(struct session *session, const struct request_id *id)
{
    if (session->kind->failover != MINER_FAILS_ON_CLOSE || session->version_mask != 0 ||
        session->is_subscribed)
        return false;
    struct refused_entry *refusal = device_find_refusal(session);
    if (refusal == NULL || (!device_is_still_refused(&session->channel, refusal) &&
                            !needs_were_unmet(&session->channel)))
        return false;
    if (needs_were_unmet(&session->channel))
        turned_away_add(&session->channel, REBUFF_NO_WORK);
    refusal->refused_at = session->engine->now.mono;
    device_refuse(&session->channel, id, refusal->device.reason, NULL);
    return true;
}

// The firmware sends mining.authorize without waiting for the answer to mining.subscribe, and takes
// that answer as proof that the pool works. A client that does wait receives it a moment later.
void failover_withhold(struct session *session)
{
    struct stratum *stratum = session->engine;
    const struct channel *channel = &session->channel;
    enum miner_failover failover = session->kind->failover;
    if ((failover != MINER_FAILS_ON_CLOSE && failover != MINER_FAILS_WITHOUT_JSON) ||
        session->is_subscribed || channel->is_authorized ||
        (device_fits(channel) && device_find_refusal(session) == NULL))
        return;
    session->withheld = memory_new(1, sizeof(*session->withheld));
    session->withheld->until = mono_after(stratum->now.mono, WITHHOLD_MS);
    buffer_init(&session->withheld->answers, stratum->send_max);
    session_reschedule(session);
}

void failover_release(struct session *session)
{
    struct withheld *withheld = session->withheld;
    if (withheld == NULL)
        return;
    session->withheld = NULL;
    if (withheld->answers.failed)
        session_close(session, STRATUM_CLOSE_MEMORY);
    else
        write_bytes(session_out(session), withheld->answers.data, withheld->answers.size);
    withheld_free(withheld);
}

void withheld_free(struct withheld *withheld)
{
    if (withheld != NULL)
        buffer_clear(&withheld->answers);
    free(withheld);
}
