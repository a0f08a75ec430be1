// Sends the answers to shares. An answer waits until its share is on disk, for one second at most:
// a full disk must not stop the miners. Except on a slower disk, a miner that received `true` keeps
// its credit after a crash.
#ifndef SHOAL_STRATUM_SHARES_ANSWERS_H
#define SHOAL_STRATUM_SHARES_ANSWERS_H

#include "stratum/engine.h"

struct answer {
    struct request_id id;
    uint64_t mark;     // The event submit_arrived returned this value.
    double difficulty; // The share is credited with this difficulty.
};

// Accepts a share once the store has saved `sequence`, which is 0 if nothing is being saved.
void answers_accept(struct channel *channel, const struct answer *answer, uint64_t sequence);
// A rejection never waits.
void answers_reject(struct channel *channel, const struct answer *answer,
                    enum stratum_verdict verdict);
// Sends all answers up to this sequence number and those that have waited for the maximum time.
void answers_release(struct stratum *stratum, uint64_t sequence);
struct mono_time answers_deadline(const struct stratum *stratum);

#endif
