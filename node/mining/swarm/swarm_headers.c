// Decides when to ask peers for the coin's headers. These usually come with shares. If no other
// node mines, only a poll shows that the own daemon gets no new blocks (node/mining/chain_lag.h).
#include "node/mining/swarm/swarm_state.h"

#define STILL_MS 600000
#define POLL_MS  60000

void swarm_poll_headers(struct swarm *swarm, struct now now)
{
    if (swarm->network == NULL || !mono_is_due(swarm->poll_headers_at, now))
        return;
    swarm->poll_headers_at = mono_after(now.mono, POLL_MS);
    network_poll_headers(swarm->network);
}

void swarm_note_daemon_tip(struct swarm *swarm, const struct hash256 *tip, bool is_of_pool,
                           struct now now)
{
    if (hash_is_zero(&swarm->daemon_tip) || (!is_of_pool && !hash_equal(&swarm->daemon_tip, tip)))
        swarm->daemon_still_at = mono_after(now.mono, STILL_MS);
    swarm->daemon_tip = *tip;
    if (mono_is_due(swarm->daemon_still_at, now))
        swarm_poll_headers(swarm, now);
}
